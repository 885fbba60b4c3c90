/* The CIB manager: the real core, its writer, and the connections of its clients.
 *
 * One write at a time goes to the disk (disks.c); what it writes is the CIB when it began. A write that fails
 * is tried again, as in cib/daemon/based_disk.c. */
#include "tests/sim/cluster/cluster.h"

#include <errno.h>
#include <corosync/votequorum.h>
#include "cib/cib_client.h"
#include "cib/document/version.h"
#include "cib/replication/stamp.h"
#include "lib/common/results.h"
#include "tests/sim/cluster/pending/pending.h"
#include "tests/sim/cluster/recorders.h"

#define JOIN_RETRY_US (200 * SIM_MS)
#define LEAVE_LIMIT_US (10 * SIM_SECOND)
#define COPY_LIMIT_US (2 * SIM_SECOND)
#define RETRY_MAX_S 60u

struct pending_call {
    struct daemon *client;          /* NULL: a tool */
    struct host *host;
    int id;
    cib_done_task done;
    tool_done tool;
    void *arg;
    GDestroyNotify free_arg;
    task_id timeout;
};

struct based {
    cib_core_t *core;
    struct cib_env env;
    task_id digest_timer, timers[CIB_TIMERS];
    bool wanted, writing;
    bool leaving;
    uint64_t draws;
    unsigned retry_s;               /* 0: the last write worked */
    GHashTable *calls;              /* client text:id -> struct pending_call */
    int next_call;
};

static struct daemon *daemon_based(struct host *h)
{
    return daemon_of(h, BASED);
}

const xmlNode *based_cib(struct host *h)
{
    return h->based != NULL && h->based->core != NULL ? cib_core_cib(h->based->core) : NULL;
}

/* ---- answers ---- */

static void call_free(gpointer data)
{
    struct pending_call *call = data;

    task_cancel(call->timeout);
    if (call->free_arg != NULL) {
        call->free_arg(call->arg);
    }
    g_free(call);
}

static void call_over(struct host *h, const char *key, int rc, const xmlNode *output)
{
    struct based *b = h->based;
    gpointer own_key = NULL, value = NULL;

    if (b == NULL || !g_hash_table_steal_extended(b->calls, key, &own_key, &value)) {
        return;
    }
    struct pending_call *call = value;

    if (call->client != NULL && call->done != NULL) {
        call->done(call->client, call->id, rc, output, call->arg);
    } else if (call->tool != NULL) {
        call->tool(h, rc, output, call->arg);
    }
    g_free(own_key);
    call_free(call);
}

struct answer {
    char *key;
    xmlNode *reply;
};

static void answer_free(gpointer data)
{
    struct answer *answer = data;

    g_free(answer->key);
    xml_free(answer->reply);
    g_free(answer);
}

static void take_answer(struct host *h, const struct answer *answer)
{
    long long rc = -EPROTO;

    xml_get_int(answer->reply, "cib_rc", &rc);
    h->was_warned = xml_get(answer->reply, "cib_warning") != NULL;
    call_over(h, answer->key, (int)rc, xml_first(xml_first(answer->reply, "cib_calldata"), NULL));
}

static void daemon_answer(void *owner, void *data)
{
    take_answer(((struct daemon *)owner)->host, data);
}

static void tool_answer(void *owner, void *data)
{
    take_answer(owner, data);
}

/* A client's name: the number of its part and of its life. */
static struct daemon *client_daemon(struct host *h, const char *name)
{
    char *end;
    unsigned long part = strtoul(name, &end, 10);

    if (*end != '/' || part >= PARTS || h->daemon[part].life != strtoul(end + 1, NULL, 10)) {
        return NULL;
    }
    return &h->daemon[part];
}

static void deliver(void *arg, const char *client, const xmlNode *reply, bool sync)
{
    struct host *h = ((struct daemon *)arg)->host;
    struct answer *answer = g_new(struct answer, 1);

    answer->key = g_strdup_printf("%s:%s", client, xml_get(reply, "cib_callid"));
    answer->reply = message_passed(reply);
    if (strncmp(client, "tool", 4) == 0) {
        host_task(h, channel_delay(h, BASED, TOOL), tool_answer, answer, answer_free);
    } else if (client_daemon(h, client) != NULL) {
        daemon_post(client_daemon(h, client), BASED, daemon_answer, answer, answer_free);
    } else {
        answer_free(answer);
    }
}

/* ---- disk ---- */

static void start_writer(struct daemon *d);

static void start_wanted(void *owner, void *data);

static void written(struct daemon *d, bool saved)
{
    struct based *b = d->host->based;

    b->writing = false;
    cib_core_write_ends(b->core, saved);
    if (saved != (b->retry_s == 0)) {
        cib_core_tell_unsaved(b->core, saved ? 0 : host_wall(d->host));
    }
    b->retry_s = saved ? 0 : CLAMP(2 * b->retry_s, 1, RETRY_MAX_S);
    if (!saved) {
        b->wanted = true;
        daemon_task(d, b->retry_s * SIM_SECOND, start_wanted, NULL, NULL);
    } else if (b->wanted) {
        start_writer(d);
    }
}

static void free_tree(gpointer data)
{
    xml_free(data);
}

/* The status is not written. */
static xmlNode *image_of(const xmlNode *cib)
{
    xmlNode *image = xml_new("cib");

    xml_copy_attrs(image, cib);
    xml_add_copy(image, xml_first(cib, "configuration"));
    return image;
}

/* What cib/document/store.c writes as comments after the document is in attributes here. */
static xmlNode *stamped_image(const struct based *b)
{
    xmlNode *image = image_of(cib_core_cib(b->core));
    g_autofree char *stamp = cib_core_stamp(b->core);

    xml_set(image, "stored-stamp", stamp);
    return image;
}

static void start_writer(struct daemon *d)
{
    struct based *b = d->host->based;

    b->wanted = false;
    b->writing = true;
    cib_core_write_begins(b->core);
    disk_write(d, stamped_image(b), written);
}

static void start_wanted(void *owner, void *data)
{
    struct daemon *d = owner;

    if (d->host->based->wanted && !d->host->based->writing) {
        start_writer(d);
    }
}

static void on_write(void *arg)
{
    struct daemon *d = arg;
    struct based *b = d->host->based;

    if ((!b->wanted || b->retry_s > 0) && !b->writing) {
        daemon_task(d, 0, start_wanted, NULL, NULL);
    }
    b->wanted = true;
}

/* ---- effects of the core ---- */

static int on_send(void *arg, const char *node, const xmlNode *message)
{
    struct daemon *d = arg;

    if (node != NULL) {
        peers_get(d->peers, 0, node);
    }
    group_send(d, node, CMSG_CIB, message);
    return 0;
}

struct notice {
    unsigned refs;                  /* one copy for all subscribers */
    char *type;
    xmlNode *message;
};

static void notice_unref(gpointer data)
{
    struct notice *notice = data;

    if (--notice->refs == 0) {
        g_free(notice->type);
        xml_free(notice->message);
        g_free(notice);
    }
}

static void take_notice(void *owner, void *data)
{
    struct daemon *d = owner;
    const struct notice *notice = data;

    if (d->part == CONTROLD) {
        controld_cib_notify(d, notice->type, notice->message);
    } else if (d->part == ATTRD) {
        attrd_cib_notify(d, notice->type, notice->message);
    } else if (d->part == FENCED) {
        fenced_cib_notify(d, notice->type, notice->message);
    }
}

static void on_notify(void *arg, const char *type, const xmlNode *message)
{
    static const enum part subscribers[] = {CONTROLD, ATTRD, FENCED};
    struct host *h = ((struct daemon *)arg)->host;
    struct notice *notice = g_new(struct notice, 1);

    recorders_see_change(h, message);
    pending_see_change(h);
    *notice = (struct notice){1, g_strdup(type), message_passed(message)};
    for (size_t i = 0; i < G_N_ELEMENTS(subscribers); i++) {
        if (h->daemon[subscribers[i]].running) {
            notice->refs++;
            daemon_post(&h->daemon[subscribers[i]], BASED, take_notice, notice, notice_unref);
        }
    }
    notice_unref(notice);
}

static void digest_timer(void *owner, void *data)
{
    struct daemon *d = owner;

    d->host->based->digest_timer = 0;
    cib_core_digest_timer(d->host->based->core);
}

static void on_arm_digest_timer(void *arg, unsigned ms)
{
    struct daemon *d = arg;

    task_cancel(d->host->based->digest_timer);
    d->host->based->digest_timer = daemon_task(d, ms * SIM_MS, digest_timer, NULL, NULL);
}

static void on_keep_replaced(void *arg, const xmlNode *cib, const char *by)
{
    struct host *h = ((struct daemon *)arg)->host;

    note(h, "keeps its configuration of epoch %s, which that of %s replaces", xml_get(cib, "epoch"), by);
    xml_free(h->replaced);
    h->replaced = image_of(cib);
}

static void on_options_changed(void *arg)
{
}

static void on_may_leave(void *arg)
{
    daemon_exit_soon(arg, CRM_EX_OK);
}

static void timer_fired(void *owner, void *data)
{
    struct based *b = ((struct daemon *)owner)->host->based;
    task_id *timer = data;

    *timer = 0;
    cib_core_timer(b->core, (enum cib_timer)(timer - b->timers));
}

static void on_arm_timer(void *arg, enum cib_timer timer, unsigned ms)
{
    struct daemon *d = arg;
    task_id *id = &d->host->based->timers[timer];

    task_cancel(*id);
    *id = daemon_task(d, ms * SIM_MS, timer_fired, id, NULL);
}

/* As cib/daemon/based_votes.c. */
static void on_votes(void *arg, struct cib_votes *votes)
{
    struct host *h = ((struct daemon *)arg)->host;
    struct vq_info info;

    if (!h->node->alive || vq_get_info(h->node->vq, 0, &info) != CS_OK) {
        return;
    }
    *votes = (struct cib_votes){
        .own = info.votes,
        .total = h->cluster->n,
        .in_ring =
            info.total_votes - (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE ? info.qdevice_votes : 0),
        .spare = info.total_votes - MIN(info.quorum, info.total_votes),
        .nodelist = 1,
        .hosts = 1,
        .quorate = vq_quorate(h->node->vq),
        .device = info.qdevice_votes > 0,
    };
}

/* Not from the simulator's generator, whose other draws stay as they are. */
static uint64_t on_random(void *arg)
{
    struct daemon *d = arg;
    g_autofree char *text = g_strdup_printf("%u %u %llu", d->host->index, d->life,
                                            (unsigned long long)++d->host->based->draws);

    return stamp_hash(d->host->cluster->sim->now, text);
}

static const struct cib_core_ops ops = {
    .reply = deliver, .send = on_send, .notify = on_notify, .write = on_write,
    .arm_digest_timer = on_arm_digest_timer, .options_changed = on_options_changed, .may_leave = on_may_leave,
    .keep_replaced = on_keep_replaced, .arm_timer = on_arm_timer, .votes = on_votes, .random = on_random,
};

/* ---- the world as operations see it ---- */

static void time_text(void *arg, char *out, size_t size)
{
    snprintf(out, size, "second %lld", host_wall(((struct daemon *)arg)->host));
}

static long long monotonic_seconds(void *arg)
{
    return host_mono_ms(((struct daemon *)arg)->host) / 1000;
}

/* ---- start and end ---- */

/* What a start does to the document from disk (cib/daemon/based_disk.c). */
static xmlNode *load(struct host *h)
{
    xmlNode *cib = disk_read(h) != NULL ? xml_copy(disk_read(h)) : cib_empty(0);

    xml_unset(cib, "stored-stamp");
    xml_free(xml_first(cib, "status"));
    xml_add(cib, "status");
    xml_unset(cib, "dc-uuid");
    return cib;
}

static void serve_anyway(void *owner, void *data)
{
    struct daemon *d = owner;

    if (!d->serving && !d->host->based->leaving) {
        daemon_serves(d);
    }
}

static void begin(void *owner, void *data)
{
    struct daemon *d = owner;
    struct based *b = d->host->based;
    const xmlNode *file = disk_read(d->host);

    if (!group_ready(d->host) || !group_join(d, true)) {
        daemon_task(d, JOIN_RETRY_US, begin, NULL, NULL);
        return;
    }
    note(d->host, "its disk holds CIB %s.%s.%s", xml_get(file, "admin_epoch"), xml_get(file, "epoch"),
         xml_get(file, "num_updates"));
    b->core = cib_core_new(d->host->name, &ops, d, &b->env, load(d->host), 0);
    cib_core_set_stamp(b->core, xml_get(file, "stored-stamp"));
    on_write(d);
    daemon_task(d, COPY_LIMIT_US, serve_anyway, NULL, NULL);
}

static void serve_if_current(void *owner, void *data)
{
    struct daemon *d = owner;
    struct based *b = d->host->based;

    if (!d->serving && !b->leaving && b->core != NULL && !cib_core_awaits_copy(b->core)
        && peer_active(peers_find(d->peers, d->host->index + 1, NULL))) {
        daemon_serves(d);
    }
}

static void on_peer_change(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                           uint32_t old_processes, void *arg)
{
    struct daemon *d = arg;

    if (what == PEER_PROCESSES && d->host->based->leaving && peers_active_count(peers) < 2) {
        daemon_exit_soon(d, CRM_EX_OK);
    }
    if (what == PEER_PROCESSES && d->host->based->core != NULL) {
        cib_core_peer_changed(d->host->based->core, peer->name, (peer->processes & PEER_PROC_CPG) != 0);
    }
    daemon_task(d, 0, serve_if_current, NULL, NULL);
}

void based_start(struct daemon *d)
{
    struct based *b = d->host->based = g_new0(struct based, 1);

    b->env = (struct cib_env){.arg = d, .time_text = time_text, .monotonic_seconds = monotonic_seconds};
    b->calls = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, call_free);
    d->peers = peers_new(true, NULL);
    peers_on_change(d->peers, on_peer_change, d);
    daemon_task(d, SIM_MS, begin, NULL, NULL);
}

/* The claims, and what a remote node does, are remembered in the status section only. */
static void last_one_ends(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (based_cib(&c->host[i]) != NULL) {
            return;
        }
    }
    c->status_lost_at = c->sim->now;
    for (unsigned i = 0; i < c->n; i++) {
        c->host[i].is_unmet = true;
    }
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        c->host[i].history_lost_at = c->sim->now;
    }
}

void based_stop(struct daemon *d)
{
    struct based *b = d->host->based;

    g_hash_table_destroy(b->calls);
    if (b->core != NULL) {
        cib_core_free(b->core);
    }
    peers_free(d->peers);
    d->peers = NULL;
    g_free(b);
    d->host->based = NULL;
    last_one_ends(d->host->cluster);
}

static void leave_expired(void *owner, void *data)
{
    daemon_exit_soon(owner, CRM_EX_ERROR);
}

void based_terminate(struct daemon *d)
{
    struct based *b = d->host->based;

    d->serving = false;
    b->leaving = true;
    /* what is not written yet is written before the end */
    if (b->core != NULL && (b->wanted || b->writing)) {
        disk_write_now(d->host, stamped_image(b));
    }
    if (b->core == NULL || peers_active_count(d->peers) < 2 || cib_core_leave(b->core) != 0) {
        daemon_exit_soon(d, CRM_EX_OK);
        return;
    }
    daemon_task(d, LEAVE_LIMIT_US, leave_expired, NULL, NULL);
}

/* ---- events ---- */

void based_message(struct daemon *d, peer_t *from, xmlNode *msg)
{
    struct based *b = d->host->based;

    if (b->core == NULL) {
        return;
    }
    cib_core_peer_message(b->core, from->name, msg);
    serve_if_current(d, NULL);
}

static void take_request(void *owner, void *data)
{
    struct daemon *d = owner;
    struct based *b = d->host->based;

    if (b->core == NULL || !d->serving) {
        return;
    }
    cib_core_request(b->core, data, true);
}

struct late {
    struct host *host;
    char *key;
};

static void late_free(gpointer data)
{
    g_free(((struct late *)data)->key);
    g_free(data);
}

static void call_timed_out(void *owner, void *data)
{
    struct late *late = data;
    struct pending_call *call =
        late->host->based != NULL ? g_hash_table_lookup(late->host->based->calls, late->key) : NULL;

    if (call != NULL) {
        call->timeout = 0;
        call_over(late->host, late->key, -ETIME, NULL);
    }
}

static xmlNode *request_new(const char *client, int id, const char *op, const char *host, const char *section,
                            const xmlNode *data, uint32_t options)
{
    xmlNode *request = xml_new("cib_command");

    xml_set(request, "__name__", "cib_command");
    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", op);
    xml_set(request, "cib_host", host);
    xml_set(request, "cib_section", section);
    xml_set_int(request, "cib_callid", id);
    xml_set_int(request, "cib_callopt", (int)options);
    xml_set(request, "cib_clientid", client);
    if (data != NULL) {
        xml_add_copy(xml_add(request, "cib_calldata"), data);
    }
    return request;
}

int based_call(struct daemon *client, const char *op, const char *host, const char *section,
               const xmlNode *data, uint32_t options, unsigned timeout_s, cib_done_task done, void *arg,
               GDestroyNotify free_arg)
{
    struct host *h = client->host;
    struct based *b = h->based;
    char name[32], *key;
    xmlNode *request;
    struct pending_call *call;

    if (b == NULL || !daemon_based(h)->serving) {
        if (free_arg != NULL) {
            free_arg(arg);
        }
        return -ENOTCONN;
    }
    snprintf(name, sizeof name, "%u/%u", (unsigned)client->part, client->life);
    call = g_new(struct pending_call, 1);
    *call = (struct pending_call){
        .client = client, .host = h, .id = ++b->next_call, .done = done, .arg = arg, .free_arg = free_arg,
    };
    key = g_strdup_printf("%s:%d", name, call->id);
    if (timeout_s > 0) {
        struct late *late = g_new(struct late, 1);

        *late = (struct late){h, g_strdup(key)};
        call->timeout = daemon_task(client, timeout_s * SIM_SECOND, call_timed_out, late, late_free);
    }
    g_hash_table_insert(b->calls, key, call);
    request = request_new(name, call->id, op, host, section, data, options);
    xml_set(request, "cib_clientname", client->part == CONTROLD ? "crmd" : part_name((int)client->part));
    daemon_post(daemon_based(h), (int)client->part, take_request, request, free_tree);
    return call->id;
}

static bool call_as(const char *tool, struct host *h, const char *op, const char *section,
                    const xmlNode *data, uint32_t options, tool_done done, void *arg)
{
    struct based *b = h->based;
    struct pending_call *call;
    char name[32];
    xmlNode *request;

    if (b == NULL || !daemon_based(h)->serving) {
        return false;
    }
    snprintf(name, sizeof name, "tool%u", ++h->cluster->next_tool);
    call = g_new(struct pending_call, 1);
    *call = (struct pending_call){.host = h, .id = ++b->next_call, .tool = done, .arg = arg};
    g_hash_table_insert(b->calls, g_strdup_printf("%s:%d", name, call->id), call);
    request = request_new(name, call->id, op, NULL, section, data, options | CIB_OPT_SYNC_CALL);
    xml_set(request, "cib_clientname", tool);
    cib_core_ask(request);
    daemon_post(daemon_based(h), TOOL, take_request, request, free_tree);
    return true;
}

bool based_tool_call(struct host *h, const char *op, const char *section, const xmlNode *data,
                     uint32_t options, tool_done done, void *arg)
{
    return call_as("crm_attribute", h, op, section, data, options, done, arg);
}

static void ignore_answer(struct host *h, int rc, const xmlNode *reply, void *arg)
{
}

bool based_cibadmin_delete(struct host *h, const char *xpath)
{
    return call_as("cibadmin", h, CIB_OP_DELETE, xpath, NULL, CIB_OPT_XPATH, ignore_answer, NULL);
}

bool based_cibadmin_modify(struct host *h, const char *section, const char *text)
{
    XML_AUTO xmlNode *xml = xml_parse(text, NULL);

    note(h, "administrator: cibadmin %s", text);
    return call_as("cibadmin", h, CIB_OP_MODIFY, section, xml, CIB_OPT_CAN_CREATE, ignore_answer, NULL);
}
