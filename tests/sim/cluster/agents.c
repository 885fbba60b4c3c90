/* Services, and the agents that start, stop, monitor, promote and demote them. While there is chaos an
 * agent now and then fails or hangs, and a service may die by itself. An executor that is killed takes its
 * agents at work with it.
 *
 * A live migration is modelled on libvirt's. From its beginning the target has a half-received guest, which
 * the agent calls running. If the migration breaks off, that guest stays until it is stopped. */
#include "tests/sim/cluster/fencing.h"

#include "pacemaker/common/results.h"
#include "tests/sim/cluster/busy/busy.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/truth.h"

#define STREAM STREAM_AGENTS

struct agent {
    struct host *host;
    struct service *service;
    char action[16];
    struct host *migrate_target;    /* of a migrate_to */
    uint32_t target_boot;           /* of the target when it began */
    bool runs;                      /* its file can be executed */
    int rc, status;
    const char *reason;
    agent_done done;
    void *arg;
    task_id task;
};

static const char *const state_names[] = {"stopped", "starting", "started", "promoted", "stopping", "failed"};

const char *service_state_name(enum service_state state)
{
    return state_names[state];
}

bool service_active(const struct service *service)
{
    return service != NULL && service->state != SERVICE_STOPPED;
}

struct service *service_find(struct host *h, const char *name)
{
    return g_hash_table_lookup(h->services, name);
}

static struct service *service_get(struct host *h, const char *name)
{
    struct service *service = service_find(h, name);

    if (service == NULL) {
        service = g_new0(struct service, 1);
        service->name = g_strdup(name);
        g_hash_table_insert(h->services, service->name, service);
    }
    return service;
}

static void set_state(struct host *h, struct service *service, enum service_state state)
{
    enum service_state old = service->state;

    if (old != state) {
        service->state = state;
        if (old == SERVICE_STOPPED && h->first_service_at == 0) {
            h->first_service_at = h->cluster->sim->now;
        }
        note(h, "service %s is %s", service->name, state_names[state]);
        invariants_service_changed(h, service, old);
    }
    truth_service(h, service);
}

void services_power_off(struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct service *service = value;

        service->state = SERVICE_STOPPED;
        service->died = service->by_hand = service->half_received = false;
        service->agent = NULL;
        truth_service(h, service);
    }
    h->first_service_at = 0;
}

/* Each dies of its I/O errors. */
void services_lose_data(struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct service *service = value;

        service->died = service->died || service_active(service);
        service->half_received = false;
        service->state = SERVICE_STOPPED;
        truth_service(h, service);
    }
    h->first_service_at = 0;
}

void service_die(struct host *h, const char *name)
{
    struct service *service = service_find(h, name);

    if (service != NULL && service->agent == NULL &&
        (service->state == SERVICE_STARTED || service->state == SERVICE_PROMOTED)) {
        note(h, "service %s dies", name);
        service->died = true;
        set_state(h, service, draw_chance(h->cluster, STREAM, 70) ? SERVICE_STOPPED : SERVICE_FAILED);
        guests_follow(h->cluster);
    }
}

/* ---- what an administrator does to them ---- */

void service_set_by_hand(struct host *h, const char *name, enum service_state state)
{
    struct service *service = service_get(h, name);

    note(h, "administrator: %s is %s by hand", name, state_names[state]);
    service->by_hand = true;
    service->died = state == SERVICE_STOPPED;
    set_state(h, service, state);
}

void agent_file_set(struct host *h, const char *name, enum agent_file file)
{
    static const char *const words[] = {"repaired", "not executable", "missing"};
    struct service *service = service_get(h, name);

    if (service->file != file) {
        note(h, "administrator: the agent of %s is %s", name, words[file]);
        service->file = file;
    }
}

void agent_files_repair(struct world *c, const char *name)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (service_find(&c->host[i], name) != NULL) {
            agent_file_set(&c->host[i], name, AGENT_SOUND);
        }
    }
}

/* ---- half-received guests ---- */

static void begin_to_receive(struct host *h, const char *name)
{
    struct service *service = h->power ? service_get(h, name) : NULL;

    if (service != NULL && service->state == SERVICE_STOPPED) {
        service->half_received = true;
        service->stop_owed_by = NULL;
    }
}

static bool is_stop_owed(const struct service *service)
{
    struct host *dc = service->stop_owed_by;

    return dc != NULL && daemon_of(dc, CONTROLD)->life == service->stop_owed_life &&
           crmd_is_dc(controld_core(dc));
}

/* The cluster takes a half-received guest for the service. That is a fault while a DC owes the stop;
 * doc/known-faults.md has other cases. The guest dies when libvirt gives up, and its monitor fails. */
void service_is_monitored(struct host *h, const char *name)
{
    struct service *service = service_find(h, name);

    if (service == NULL || !service->half_received) {
        return;
    }
    if (is_stop_owed(service)) {
        cluster_fail(h->cluster, h, "the half-received %s is taken for running in place of its stop", name);
    }
    note(h, "libvirt gives up on the half-received %s", name);
    service->half_received = false;
    service->died = true;
}

/* ---- what an agent finds out and does ---- */

static bool is(const struct agent *a, const char *action)
{
    return strcmp(a->action, action) == 0;
}

/* As crm_master: the better the later the node. */
static void set_promotion_score(struct host *h, const struct service *service, bool on)
{
    xmlNode *request = xml_new("request");

    xml_set(request, "task", "update");
    xml_setf(request, "attr_name", "master-%s", service->name);
    if (on) {
        xml_setf(request, "attr_value", "%u", 5 + h->index);
    }
    xml_set(request, "attr_host", h->name);
    attrd_call(h, request, NULL);
}

static int monitor_rc(const struct service *service)
{
    switch (service->state) {
    case SERVICE_STARTED: return OCF_OK;
    case SERVICE_PROMOTED: return OCF_RUNNING_PROMOTED;
    case SERVICE_FAILED: return OCF_UNKNOWN_ERROR;
    default: return service->half_received ? OCF_OK : OCF_NOT_RUNNING;
    }
}

/* What a start, stop, promote or demote that goes well leads to. */
static enum service_state goal(const struct agent *a)
{
    if (is(a, "start") || is(a, "demote")) {
        return SERVICE_STARTED;
    }
    return is(a, "stop") ? SERVICE_STOPPED : SERVICE_PROMOTED;
}

/* The service moves as it runs; when the target went down meanwhile it is lost. */
static void migrate(struct agent *a)
{
    struct host *to = a->migrate_target;

    if (a->rc != OCF_OK || a->service->state != SERVICE_STARTED || to == NULL || to->cut_off) {
        a->rc = OCF_UNKNOWN_ERROR;
        return;
    }
    set_state(a->host, a->service, SERVICE_STOPPED);
    if (to->power && to->boot == a->target_boot) {
        struct service *arrived = service_get(to, a->service->name);

        arrived->half_received = false;
        set_state(to, arrived, SERVICE_STARTED);
    }
}

static void act(struct agent *a)
{
    struct service *service = a->service;

    if (a->host->cut_off && (is(a, "start") || is(a, "promote"))) {
        a->rc = OCF_UNKNOWN_ERROR;
    } else if (is(a, "migrate_to")) {
        migrate(a);
    } else if (is(a, "migrate_from")) {
        a->rc = a->rc == OCF_OK && service->state == SERVICE_STARTED ? OCF_OK : OCF_UNKNOWN_ERROR;
    } else if (is(a, "monitor")) {
        if (a->rc == OCF_OK) {
            a->rc = monitor_rc(service);
        }
        if (service->promotable
            && (service->state == SERVICE_STARTED || service->state == SERVICE_PROMOTED)) {
            set_promotion_score(a->host, service, true);
        }
    } else if (is(a, "notify") || is(a, "reload-agent") || is(a, "meta-data") || is(a, "validate-all")) {
        return;
    } else if (a->rc != OCF_OK) {
        if (service->state != SERVICE_STOPPED) {
            bool down = is(a, "start") && draw_chance(a->host->cluster, STREAM, 50);

            set_state(a->host, service, down ? SERVICE_STOPPED : SERVICE_FAILED);
        }
        if (is(a, "stop")) {
            a->host->stop_failed_at = a->host->cluster->sim->now;
        }
    } else if (is(a, "demote") && service->state == SERVICE_STOPPED) {
        a->rc = OCF_NOT_RUNNING;
    } else if (is(a, "start") && service->half_received) {
        return;
    } else {
        service->died = service->by_hand = service->half_received = false;
        set_state(a->host, service, goal(a));
        if (service->promotable && !is(a, "demote")) {
            set_promotion_score(a->host, service, !is(a, "stop"));
        }
    }
}

static void end(void *owner, void *data)
{
    struct agent *a = data;

    if (a->service->agent == a) {
        a->service->agent = NULL;
    }
    truth_call(a->host, a->service->name, a->action, true);
    if (a->runs) {
        act(a);
    }
    if (a->host->cluster->healthy != NULL) {
        healthy_call_ends(a->host, a->service->name, a->rc);
    }
    if (a->host->cluster->plan.busy) {
        busy_call_ends(a->host, a->service->name, a->action, a->rc);
    }
    guests_follow(a->host->cluster);
    a->done(a->arg, a->rc, a->status, a->reason);
}

/* ---- how long it takes and how it ends ---- */

static unsigned fail_rate(const struct plan *p, const char *action)
{
    return strcmp(action, "start") == 0                                         ? p->start_fails
           : strcmp(action, "stop") == 0                                        ? p->stop_fails
           : strcmp(action, "monitor") == 0                                     ? p->monitor_fails
           : strcmp(action, "promote") == 0 || strcmp(action, "demote") == 0 ? p->promote_fails
                                                                                : 0;
}

static uint64_t duration(struct world *c)
{
    unsigned dice = (unsigned)draw_below(c, STREAM, 100);

    if (c->slow_s > 0 && dice < 40) {
        return draw_below(c, STREAM, c->slow_s * SIM_SECOND);
    }
    return dice < 75 ? 5 * SIM_MS + draw_below(c, STREAM, 100 * SIM_MS)
           : dice < 97 ? draw_below(c, STREAM, SIM_SECOND) : draw_below(c, STREAM, 8 * SIM_SECOND);
}

static uint64_t decide(struct world *c, struct agent *a, unsigned timeout_ms)
{
    unsigned seconds = is(a, "start") ? c->plan.start_s :
                       is(a, "monitor") ? c->plan.monitor_s :
                       is(a, "migrate_to") ? c->plan.move_s : 0;
    uint64_t us = seconds > 0 ? seconds * SIM_SECOND : duration(c);

    a->rc = OCF_OK;
    a->status = EXEC_DONE;
    if (c->chaos && draw_below(c, STREAM, 1000) < c->plan.hangs && !is(a, "notify")) {
        us = UINT64_MAX;
    } else if (is(a, "monitor") && a->service->state == SERVICE_STOPPED) {
        a->rc = OCF_OK;             /* what does not run is seen not to */
    } else if (c->chaos && draw_below(c, STREAM, 1000) < fail_rate(&c->plan, a->action)) {
        a->rc = OCF_UNKNOWN_ERROR;
        a->reason = "bad luck";
    }
    if (timeout_ms > 0 && us > timeout_ms * SIM_MS) {
        us = timeout_ms * SIM_MS;
        a->rc = OCF_UNKNOWN_ERROR;
        a->status = EXEC_TIMEOUT;
        a->reason = "too slow";
    } else if (us == UINT64_MAX) {
        us = 20 * SIM_SECOND;
    }
    return us;
}

static void begin(struct agent *a, uint64_t us)
{
    struct service *service = a->service;

    if (is(a, "start")) {
        reports_check_not_barred(a->host, "starts a service");
    }
    if (is(a, "start") && service->state == SERVICE_STOPPED && !service->half_received && !a->host->cut_off) {
        set_state(a->host, service, SERVICE_STARTING);
    } else if (is(a, "stop") && service->state != SERVICE_STOPPED) {
        set_state(a->host, service, SERVICE_STOPPING);
    } else if (is(a, "demote")) {
        truth_doubt(a->host, service->name, (int64_t)a->host->cluster->sim->now);
    } else if (is(a, "migrate_to") && service->state == SERVICE_STARTED && a->migrate_target != NULL) {
        begin_to_receive(a->migrate_target, service->name);
        faults_migration_begins(a->host, a->migrate_target, us);
    }
}

/* As the executor reports it. */
static void fail_to_execute(struct agent *a)
{
    bool is_missing = a->service->file == AGENT_MISSING;

    a->rc = is_missing ? OCF_NOT_INSTALLED : OCF_INSUFFICIENT_PRIV;
    a->status = is_missing ? EXEC_NOT_INSTALLED : EXEC_DONE;
    a->reason = is_missing ? "No such file or directory" : "Permission denied";
    if (is(a, "stop")) {
        a->host->stop_failed_at = a->host->cluster->sim->now;
    }
}

struct agent *agent_start(struct host *h, const lrmd_op_t *op, agent_done done, void *arg)
{
    const char *rsc = op->rsc->id, *action = op->action;
    struct agent *a = g_new0(struct agent, 1);
    uint64_t us;

    a->host = h;
    a->service = service_get(h, rsc);
    a->service->promotable = strcmp(op->rsc->type, "Stateful") == 0;
    a->done = done;
    a->arg = arg;
    a->migrate_target = host_find(h->cluster, g_hash_table_lookup(op->params, "CRM_meta_migrate_target"));
    a->target_boot = a->migrate_target != NULL ? a->migrate_target->boot : 0;
    snprintf(a->action, sizeof a->action, "%s", action);
    if (h->cluster->healthy != NULL) {
        us = healthy_call_begins(h, op, &a->rc);
    } else {
        us = h->cluster->plan.busy ? busy_call_begins(h, op) : decide(h->cluster, a, op->timeout_ms);
    }
    if (!is(a, "monitor")) {
        note(h, "agent %s %s", rsc, action);
        a->service->agent = a;
        h->cluster->starts += is(a, "start");
    }
    truth_call(h, rsc, action, false);
    a->runs = a->service->file == AGENT_SOUND;
    if (a->runs) {
        begin(a, us);
    } else {
        fail_to_execute(a);
    }
    a->task = task_after(h->cluster, h, &h->boot, us, end, h, a, g_free);
    task_needs(a->task, daemon_of(h, EXECD));
    return a;
}

void agent_abandon(struct agent *a)
{
    task_cancel(a->task);
    if (a->service->agent == a) {
        a->service->agent = NULL;
    }
    if (a->runs && (is(a, "start") || is(a, "stop"))) {
        bool down = draw_chance(a->host->cluster, STREAM, 50) || a->service->state == SERVICE_STOPPED;

        set_state(a->host, a->service, down ? SERVICE_STOPPED : SERVICE_FAILED);
        guests_follow(a->host->cluster);
    }
}
