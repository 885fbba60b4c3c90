/* The executor: the real core. Agents are those of agents.c; its only client is the controller. */
#include "tests/sim/cluster/cluster.h"

#include <errno.h>
#include "lrmd/client/lrmd_client.h"
#include "lib/common/xml/message.h"
#include "lib/common/results.h"
#include "lib/services/agents.h"
#include "stonithd/client/stonith_client.h"

#define FENCER_RETRY_US (2 * SIM_SECOND)
#define FENCER_TRIES 10

struct execd {
    lrmd_core_t *core;
    int last_call_id;
    GHashTable *timers;             /* lrmd_op_t -> task_id */
    task_id wake;
    GHashTable *fence_ops;          /* number of the call -> struct fence_op */
    int last_fence_call;
    unsigned clients_gone;          /* makes the ID of each local connection unique */
};

/* ---- effects of the core ---- */

static void take_event(void *owner, void *data)
{
    controld_exec_event(owner, NULL, data);
}

static void free_tree(gpointer data)
{
    xml_free(data);
}

static void on_notify(void *arg, const char *client_id, const xmlNode *msg)
{
    struct daemon *controld = daemon_of(((struct daemon *)arg)->host, CONTROLD);

    if (host_is_remote(controld->host)) {
        remote_notify(controld->host, client_id, msg);
    } else if (controld->running) {
        daemon_post(controld, EXECD, take_event, xml_copy(msg), free_tree);
    }
}

static void agent_ended(void *arg, int rc, int status, const char *reason)
{
    lrmd_op_t *op = arg;
    svc_result_t result = {0};

    svc_result_set(&result, rc, status, reason);
    op->data = NULL;
    lrmd_core_ended(op, &result);
}

/* ---- class stonith: the fencer does it ---- */

/* An operation on its way to the fencer. Its tasks know only its number, since it may end before them. */
struct fence_op {
    lrmd_op_t *op;
    int call;
    unsigned tries;
    bool sent;
};

static struct fence_op *fence_op_find(struct daemon *d, int call)
{
    return g_hash_table_lookup(d->host->execd->fence_ops, GINT_TO_POINTER(call));
}

static void fence_op_end(struct daemon *d, struct fence_op *f, int rc, int status, const char *reason)
{
    lrmd_op_t *op = f->op;

    g_hash_table_remove(d->host->execd->fence_ops, op->data);
    agent_ended(op, rc, status, reason);
}

static void fence_op_send(struct daemon *d, struct fence_op *f, const char *request)
{
    const lrmd_rsc_t *rsc = f->op->rsc;
    bool monitors = strcmp(request, "st_execute") == 0;
    XML_AUTO xmlNode *data = xml_new(monitors ? "device_action" : "st_device_id");

    if (monitors) {
        xml_set(data, "st_device_id", rsc->id);
        xml_set(data, "st_device_action", "monitor");
    } else {
        xml_set(data, "id", rsc->id);
        xml_set(data, "agent", rsc->type);
        rsc_params_to_xml(data, f->op->params);
    }
    f->sent = true;
    fenced_call(d->host, EXECD, fenced_command(f->call, request, 0, f->op->timeout_ms / 1000, data));
}

/* A start is a registration and a monitor. */
void execd_fence_reply(struct daemon *d, const xmlNode *reply)
{
    struct fence_op *f = fence_op_find(d, xml_int_or(reply, "st_callid", 0));
    fence_result_t result = {0};

    if (f == NULL) {
        return;
    }
    fence_result_from_xml(reply, &result);
    if (fence_result_ok(&result) && strcmp(xml_get(reply, "st_op"), "st_device_register") == 0) {
        fence_op_send(d, f, "st_execute");
    } else if (result.op_status == EXEC_NO_FENCE_DEVICE) {
        fence_op_end(d, f, f->op->interval_ms > 0 ? OCF_NOT_RUNNING : OCF_UNKNOWN_ERROR, EXEC_ERROR,
                     result.exit_reason);
    } else {
        fence_op_end(d, f, result.exit_status == 0 ? OCF_OK : OCF_UNKNOWN_ERROR, result.op_status,
                     result.exit_reason);
    }
    fence_result_clear(&result);
}

/* Whoever has no connection to the fencer tries for a while. */
static void fence_op_try(void *owner, void *call)
{
    struct daemon *d = owner;
    struct fence_op *f = fence_op_find(d, GPOINTER_TO_INT(call));

    if (f == NULL) {
        return;
    }
    if (daemon_of(d->host, FENCED)->serving) {
        fence_op_send(d, f, strcmp(f->op->action, "start") == 0  ? "st_device_register"
                            : strcmp(f->op->action, "stop") == 0 ? "st_device_remove" : "st_execute");
    } else if (++f->tries < FENCER_TRIES) {
        daemon_task(d, FENCER_RETRY_US, fence_op_try, call, NULL);
    } else {
        fence_op_end(d, f, OCF_UNKNOWN_ERROR, EXEC_ERROR, "No connection to fencer");
    }
}

static void fence_op_start(struct daemon *d, lrmd_op_t *op)
{
    struct execd *e = d->host->execd;
    struct fence_op *f = g_new(struct fence_op, 1);

    *f = (struct fence_op){.op = op, .call = ++e->last_fence_call};
    op->data = GINT_TO_POINTER(f->call);
    g_hash_table_insert(e->fence_ops, op->data, f);
    daemon_task(d, channel_delay(d->host, EXECD, FENCED) + sim_below(d->host->cluster->sim, 300 * SIM_MS),
                fence_op_try, op->data, NULL);
}

/* ---- executing ---- */

static void on_execute(void *arg, lrmd_op_t *op)
{
    struct daemon *d = arg;

    if (op->rsc->fencing) {
        fence_op_start(d, op);
    } else {
        if (op->interval_ms > 0) {
            service_is_monitored(d->host, op->rsc->id);
        }
        op->data = agent_start(d->host, op, agent_ended, op);
    }
}

static void on_abort(void *arg, lrmd_op_t *op)
{
    struct host *h = ((struct daemon *)arg)->host;

    if (op->data != NULL && op->rsc->fencing) {
        g_hash_table_remove(h->execd->fence_ops, op->data);
    } else if (op->data != NULL && op->interval_ms == 0 && h->power) {     /* the executor ends */
        agent_orphan(op->data);
    } else if (op->data != NULL) {
        agent_kill(op->data);
    }
    op->data = NULL;
}

static void timer(void *owner, void *data)
{
    struct daemon *d = owner;

    g_hash_table_remove(d->host->execd->timers, data);
    lrmd_core_timer(data);
}

static void on_disarm(void *arg, lrmd_op_t *op)
{
    GHashTable *timers = ((struct daemon *)arg)->host->execd->timers;

    task_cancel(GPOINTER_TO_SIZE(g_hash_table_lookup(timers, op)));
    g_hash_table_remove(timers, op);
}

static void on_arm(void *arg, lrmd_op_t *op, unsigned ms)
{
    struct daemon *d = arg;

    on_disarm(arg, op);
    g_hash_table_insert(d->host->execd->timers, op,
                        GSIZE_TO_POINTER(daemon_task(d, ms * SIM_MS, timer, op, NULL)));
}

static void wake(void *owner, void *data)
{
    struct execd *e = ((struct daemon *)owner)->host->execd;

    e->wake = 0;
    lrmd_core_run(e->core);
}

static void on_wake(void *arg)
{
    struct daemon *d = arg;

    if (d->host->execd->wake == 0) {
        d->host->execd->wake = daemon_task(d, 0, wake, NULL, NULL);
    }
}

static long long on_now_ms(void *arg)
{
    return host_mono_ms(((struct daemon *)arg)->host);
}

static long long on_epoch(void *arg)
{
    return host_wall(((struct daemon *)arg)->host);
}

static void on_save_values(void *arg, const char *rsc_id, const xmlNode *record)
{
    GHashTable *files = ((struct daemon *)arg)->host->saved_values;

    if (record != NULL) {
        g_hash_table_replace(files, g_strdup(rsc_id), xml_text(record));
    } else {
        g_hash_table_remove(files, rsc_id);
    }
}

static void load_values(gpointer, gpointer text, gpointer core)
{
    XML_AUTO xmlNode *record = xml_parse(text, NULL);

    lrmd_core_load_values(core, record);
}

static const lrmd_core_ops_t ops = {
    .notify = on_notify, .execute = on_execute, .abort = on_abort, .arm = on_arm, .disarm = on_disarm,
    .wake = on_wake, .now_ms = on_now_ms, .epoch = on_epoch, .save_values = on_save_values,
};

void execd_start(struct daemon *d)
{
    struct execd *e = d->host->execd = g_new0(struct execd, 1);

    e->timers = g_hash_table_new(g_direct_hash, g_direct_equal);
    e->fence_ops = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, g_free);
    e->core = lrmd_core_new(&ops, d);
    g_hash_table_foreach(d->host->saved_values, load_values, e->core);
    daemon_serves(d);
}

void execd_stop(struct daemon *d)
{
    struct execd *e = d->host->execd;

    lrmd_core_free(e->core);
    g_hash_table_destroy(e->timers);
    g_hash_table_destroy(e->fence_ops);
    g_free(e);
    d->host->execd = NULL;
}

static char *connection_id(const struct execd *e, const char *client)
{
    return g_strdup_printf("%s#%u", client, e->clients_gone);
}

void execd_client_gone(struct host *h, const char *client)
{
    g_autofree char *id = connection_id(h->execd, client);

    lrmd_core_client_gone(h->execd->core, id);
    h->execd->clients_gone++;
}

void execd_last_client_gone(struct host *h)
{
    lrmd_core_drop_all_recurring(h->execd->core);
}

void execd_fencer_lost(struct host *h)
{
    struct daemon *d = daemon_of(h, EXECD);

    lrmd_core_fencer_lost(h->execd->core);
    for (int call = 1; call <= h->execd->last_fence_call; call++) {
        struct fence_op *f = fence_op_find(d, call);

        if (f != NULL && f->sent) {
            fence_op_end(d, f, OCF_UNKNOWN_ERROR, EXEC_ERROR, "Lost connection to fencer");
        }
    }
}

bool execd_has_active(const struct host *h)
{
    return h->execd != NULL && lrmd_core_has_active(h->execd->core);
}

bool execd_monitors_every(const struct host *h, const char *rsc, unsigned interval_ms)
{
    const lrmd_rsc_t *found = h->execd != NULL ? lrmd_core_find(h->execd->core, rsc) : NULL;

    for (const GList *item = found != NULL ? found->recurring : NULL; item != NULL; item = item->next) {
        if (interval_ms == 0 || ((const lrmd_op_t *)item->data)->interval_ms == interval_ms) {
            return true;
        }
    }
    return false;
}

bool execd_monitors(const struct host *h, const char *rsc)
{
    return execd_monitors_every(h, rsc, 0);
}

/* ---- requests; the client waits for the answer ---- */

static int perform(struct execd *e, const char *client, const char *op, const xmlNode *request,
                   xmlNode *reply)
{
    if (strcmp(op, "lrmd_rsc_register") == 0) {
        return lrmd_core_register(e->core, request);
    }
    if (strcmp(op, "lrmd_rsc_unregister") == 0) {
        return lrmd_core_unregister(e->core, request);
    }
    if (strcmp(op, "lrmd_rsc_info") == 0) {
        return lrmd_core_info(e->core, request, reply);
    }
    if (strcmp(op, "lrmd_get_recurring") == 0) {
        return lrmd_core_recurring(e->core, request, reply);
    }
    if (strcmp(op, "lrmd_forgotten") == 0) {
        return lrmd_core_forgotten(e->core, client, request);
    }
    if (strcmp(op, "lrmd_rsc_exec") == 0) {
        return lrmd_core_exec(e->core, client, request);
    }
    return strcmp(op, "lrmd_rsc_cancel") == 0 ? lrmd_core_cancel(e->core, request) : -EOPNOTSUPP;
}

xmlNode *execd_call(struct host *h, const char *client, const char *op, const xmlNode *data,
                    unsigned options)
{
    struct execd *e = h->execd;
    XML_AUTO xmlNode *request = NULL;
    xmlNode *reply;

    if (e == NULL || !daemon_of(h, EXECD)->serving) {
        return NULL;
    }
    request = xml_new("lrmd_command");
    reply = xml_new("lrmd_reply");
    xml_set(request, "lrmd_op", op);
    xml_set_int(request, "lrmd_callopt", options);
    xml_set(request, "lrmd_clientid", client);
    xml_set(request, "lrmd_clientname", client);
    xml_set_int(request, "lrmd_callid", ++e->last_call_id);
    message_add_child(request, "lrmd_calldata", data);
    g_autofree char *id = connection_id(e, client);

    xml_set_int(reply, "lrmd_rc", perform(e, id, op, request, reply));
    return reply;
}
