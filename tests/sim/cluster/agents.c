/* Services, and the agents that start, stop, monitor, promote and demote them. While there is chaos an
 * agent now and then fails or hangs, and a service may die by itself. An agent outlives its executor and the
 * connection to it.
 *
 * A service is what its parameters say. Like an IP address, it is found only by the "address" with which it
 * was started: to an agent with another one it is not there. Its "setting" changes with a start or a reload.
 *
 * A live migration is modelled on libvirt's. From its beginning the target has a half-received guest, which
 * the agent calls running. If the migration breaks off, that guest stays until it is stopped. */
#include "tests/sim/cluster/claims.h"
#include "tests/sim/cluster/fencing.h"

#include "lib/common/results.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/busy/busy.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/forecasts/forecasts.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/pending/pending.h"
#include "tests/sim/cluster/truth.h"

#define STREAM STREAM_AGENTS
#define LOOK_US (100 * SIM_MS)      /* at the agent of a former executor */
#define REPORT_US (10 * SIM_SECOND) /* a result that is younger may be lost with its host */

struct agent {
    struct host *host;
    struct service *service;
    char action[16];
    const char *address, *setting;  /* its parameters, interned */
    struct host *migrate_target;    /* of a migrate_to */
    bool runs;                      /* its file can be executed */
    int rc, status;
    const char *reason;
    agent_done done;                /* NULL: its executor has ended */
    void *arg;
    task_id task;
    const lrmd_op_t *waiting_op;    /* while it waits for the agent of a former executor ... */
    uint64_t waits_until;
    bool former_is_killed;          /* ... which does not end in time */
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
        service->seen_stopped_at = 0;
        if (old == SERVICE_STOPPED && h->first_service_at == 0) {
            h->first_service_at = h->cluster->sim->now;
        }
        note(h, "service %s is %s", service->name, state_names[state]);
        invariants_service_changed(h, service, old);
        if (state == SERVICE_STARTED && old != SERVICE_PROMOTED) {
            service->started_at = host_wall(h);
        }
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
        if (h->cluster->sim->now < service->seen_stopped_at + REPORT_US) {
            service->seen_stopped_at = 0;
        }
        truth_service(h, service);
    }
    truth_mishap(h, MISHAP_POWER_OFF);
    g_clear_pointer(&h->orphans, g_list_free);
    g_hash_table_remove_all(h->saved_values);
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
    service->address = service_active(service) ? service->address : NULL; /* any agent finds it */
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

static constexpr long long FAILURE_TIMEOUT_S = 60; /* as config.c sets it */

static void begin_to_receive(struct host *h, struct host *source, const char *name)
{
    struct service *service = h->power ? service_get(h, name) : NULL;

    h->awaits_migration = true;
    claims_see_migration(source, h, name);
    if (service != NULL && service->state == SERVICE_STOPPED) {
        service->half_received = true;
        service->stop_owed_by = NULL;
        service->arrives_since = h->cluster->sim->now;
        service->stop_was_planned = false;
        service->source = source;
        service->source_fencings = source->successes_reported;
        service->seems_older = host_wall(source) < service_find(source, name)->started_at;
    }
}

/* No history shows the migration as pending. A source that joins with a new controller replaces its own.
 * A target that does so, or is refreshed, has no history, and is only probed. */
static bool is_arrival_unseen(const struct host *h, const struct service *service)
{
    const struct host *source = service->source;
    bool is_back_unfenced = source->history_lost_at >= service->arrives_since &&
                            source->successes_reported == service->source_fencings &&
                            source->daemon[host_is_remote(source) ? EXECD : CONTROLD].running;
    uint64_t forgotten_at = MAX(MAX(h->cluster->status_lost_at, h->history_lost_at), service->refreshed_at);
    /* That success erases the source's history, and may come before the first decision. */
    bool is_fenced_by_hand = h->cluster->fence->fenced_by_hand_at[source->index] >= service->arrives_since;

    return forgotten_at >= service->arrives_since || service->seems_older || is_back_unfenced ||
           is_fenced_by_hand;
}

/* Whether only its monitor can end a half-received guest: the cluster has had no cause to stop it, or a
 * controller has ended with that stop. */
static bool is_left_to_monitor(struct host *h, const struct service *service)
{
    struct host *dc = service->stop_owed_by;

    if (dc == NULL) {
        return !h->cluster->plan.fencing || service->stop_was_planned || is_arrival_unseen(h, service);
    }
    bool has_same_dc =
        daemon_of(dc, CONTROLD)->life == service->stop_owed_life && crmd_is_dc(controld_core(dc));
    bool has_same_controller = daemon_of(h, CONTROLD)->life == service->stop_router_life;

    return !has_same_dc || !has_same_controller;
}

/* The clock that has dated the migration is so far behind the DC's that a failure has expired at once. On a
 * remote node that is the clock of a cluster node, whose connection may be gone by now. */
static bool has_expired_at_once(struct world *c, const struct service *service)
{
    long long dated = LLONG_MAX, judged = 0;

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h == service->source || host_is_remote(service->source)) {
            dated = MIN(dated, host_wall(h));
        }
        if (controld_core(h) != NULL && crmd_is_dc(controld_core(h))) {
            judged = MAX(judged, host_wall(h));
        }
    }
    return c->plan.failure_timeout && judged - dated > FAILURE_TIMEOUT_S;
}

/* The cluster takes a half-received guest for the service. The guest dies when libvirt gives up, and its
 * monitor fails. */
void service_is_monitored(struct host *h, const char *name)
{
    struct service *service = service_find(h, name);

    if (service == NULL || !service->half_received) {
        return;
    }
    bool is_missed = !is_left_to_monitor(h, service);

    if (is_missed && has_expired_at_once(h->cluster, service)) {
        excuse(h->cluster, KNOWN("failed-migration-expires"));
    } else if (is_missed && same_text(h->unheard_arrival, name)) {
        excuse(h->cluster, KNOWN("migration-unheard"));
    } else if (is_missed) {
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

/* As crm_master, which a remote node's connection passes on: the better the later the node. */
void service_set_score(struct host *h, const char *name, bool on)
{
    struct host *router = host_is_remote(h) ? remote_router(h) : h;

    if (router == NULL) {
        return;
    }
    xmlNode *request = xml_new("request");

    xml_set(request, "task", "update");
    xml_setf(request, "attr_name", "master-%s", name);
    if (on) {
        xml_setf(request, "attr_value", "%u", 5 + h->index + h->promotion_bonus);
    }
    xml_set(request, "attr_host", h->name);
    if (router != h) {
        xml_set_int(request, "attr_is_remote", 1);
    }
    attrd_call(router, request, NULL);
}

static bool overlooks_service(const struct agent *a)
{
    return service_active(a->service) && a->service->address != NULL && a->service->address != a->address;
}

/* The service runs at an address that is no longer the configured one. */
static bool has_former_address(const struct agent *a)
{
    struct host *h = host_is_remote(a->host) ? remote_router(a->host) : a->host;
    const xmlNode *cib = h != NULL ? based_cib(h) : NULL;
    const xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");
    const xmlNode *rsc = xml_find(resources, NULL, "id", a->service->name);
    const xmlNode *params = xml_first(rsc, "instance_attributes");

    return !same_text(xml_get(xml_find(params, "nvpair", "name", "address"), "value"), a->service->address);
}

/* Another service runs here without a start. If it has the same values, or only more or fewer, its probe
 * takes this service's set for that of a renamed resource. */
static bool has_discovered_double(const struct agent *a)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, a->host->services); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct service *other = value;
        bool is_alike = other->address == a->service->address || same_text(other->address, "none") ||
                        same_text(a->service->address, "none");

        if (other != a->service && (other->is_unannounced || other->half_received) && is_alike) {
            return true;
        }
    }
    return false;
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

/* The service moves as it runs; it is lost if the target is off, but reaches one that has rebooted. */
static void migrate(struct agent *a)
{
    struct host *to = a->migrate_target;

    if (a->rc != OCF_OK || a->service->state != SERVICE_STARTED || to == NULL || to->cut_off) {
        a->rc = OCF_UNKNOWN_ERROR;
        return;
    }
    set_state(a->host, a->service, SERVICE_STOPPED);
    if (to->power) {
        struct service *arrived = service_get(to, a->service->name);
        bool is_after_reboot = !arrived->half_received;
        uint64_t first_service_at = to->first_service_at;

        arrived->half_received = arrived->was_overlooked = false;
        arrived->is_unannounced = true;
        arrived->address = a->service->address;
        arrived->setting = a->service->setting;
        set_state(to, arrived, SERVICE_STARTED);
        if (is_after_reboot) { /* no fencer can see that, so it is left to the claims */
            to->first_service_at = first_service_at;
        }
    }
}

static void act(struct agent *a)
{
    struct service *service = a->service;

    if (is(a, "migrate_from") || (is(a, "stop") && service->source != NULL)) {
        a->host->awaits_migration = false;
    }
    if (a->host->cut_off && (is(a, "start") || is(a, "promote"))) {
        a->rc = OCF_UNKNOWN_ERROR;
    } else if (overlooks_service(a)) {
        service->was_overlooked =
            (service->is_unannounced || has_discovered_double(a)) && has_former_address(a);
        a->rc = a->rc != OCF_OK || is(a, "stop") || is(a, "notify") ? a->rc : OCF_NOT_RUNNING;
    } else if (is(a, "migrate_to")) {
        migrate(a);
    } else if (is(a, "migrate_from")) {
        service->is_unannounced = false;
        a->rc = a->rc == OCF_OK && service->state == SERVICE_STARTED ? OCF_OK : OCF_UNKNOWN_ERROR;
    } else if (is(a, "monitor")) {
        if (a->rc == OCF_OK) {
            a->rc = monitor_rc(service);
        }
        if (service->promotable
            && (service->state == SERVICE_STARTED || service->state == SERVICE_PROMOTED)) {
            service_set_score(a->host, service->name, true);
        }
    } else if (is(a, "reload-agent")) {
        service->setting = a->rc == OCF_OK ? a->setting : service->setting;
    } else if (is(a, "notify") || is(a, "meta-data") || is(a, "validate-all")) {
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
            service_set_score(a->host, service->name, !is(a, "stop"));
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
    bool reports_stopped = is(a, "stop") ? a->rc == OCF_OK : is(a, "monitor") && a->rc == OCF_NOT_RUNNING;

    if (reports_stopped && a->done != NULL && !a->service->start_is_planned && !a->service->died) {
        a->service->seen_stopped_at = a->host->cluster->sim->now;
    }
    if (a->host->cluster->healthy != NULL) {
        healthy_call_ends(a->host, a->service->name, a->rc);
    }
    if (a->host->cluster->plan.busy) {
        busy_call_ends(a->host, a->service->name, a->action, a->rc);
    }
    pending_call_ends(a->host, a, a->rc);
    forecasts_call_ends(a->host, a->service->name, a->action, a->rc);
    guests_follow(a->host->cluster);
    a->host->orphans = g_list_remove(a->host->orphans, a);
    if (a->done != NULL) {
        a->done(a->arg, a->rc, a->status, a->reason);
    }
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

/* UINT64_MAX: it hangs. */
static uint64_t decide(struct world *c, struct agent *a)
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
    } else if (mishap_strikes(a->host, a->service->name, a->action, a->setting)) {
        a->rc = OCF_UNKNOWN_ERROR;
        a->reason = "a mishap";
    }
    return us;
}

static uint64_t within_timeout(struct agent *a, uint64_t us, unsigned timeout_ms)
{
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
    if (overlooks_service(a)) {
        if (is(a, "start")) {
            fail_unless_known(a->host->cluster, service->was_overlooked ? KNOWN("former-values") : NULL,
                              a->host, "%s starts at address %s while it runs at %s", service->name,
                              a->address, service->address);
        }
    } else if (is(a, "start") && service->state == SERVICE_STOPPED && !service->half_received
               && !a->host->cut_off) {
        service->is_unannounced = service->was_overlooked = false;
        service->address = a->address;
        service->setting = a->setting;
        set_state(a->host, service, SERVICE_STARTING);
    } else if (is(a, "stop") && service->state != SERVICE_STOPPED) {
        set_state(a->host, service, SERVICE_STOPPING);
    } else if (is(a, "demote")) {
        truth_doubt(a->host, service->name, (int64_t)a->host->cluster->sim->now);
    } else if (is(a, "migrate_to") && service->state == SERVICE_STARTED && a->migrate_target != NULL) {
        begin_to_receive(a->migrate_target, a->host, service->name);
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

static uint64_t as_scenario_wants(struct agent *a, const lrmd_op_t *op, uint64_t us)
{
    struct next_call *next = &a->service->next_call;

    if (next->task == NULL || !is(a, next->task) || op->interval_ms != 0) {
        return us;
    }
    next->task = NULL;
    if (next->stays_pending) {
        a->rc = OCF_UNKNOWN;
        a->status = EXEC_PENDING;
    }
    return next->seconds > 0 ? next->seconds * SIM_SECOND : us;
}

static void launch(struct agent *a, const lrmd_op_t *op)
{
    const char *rsc = op->rsc->id, *action = op->call.action;
    struct host *h = a->host;
    uint64_t us;

    a->service->promotable = strcmp(op->call.agent.type, "Stateful") == 0;
    a->address = g_intern_string(text_or(g_hash_table_lookup(op->call.params, "address"), "none"));
    a->setting = g_intern_string(g_hash_table_lookup(op->call.params, "setting"));
    a->migrate_target = host_find(h->cluster, g_hash_table_lookup(op->params, "CRM_meta_migrate_target"));
    snprintf(a->action, sizeof a->action, "%s", action);
    if (h->cluster->healthy != NULL) {
        us = healthy_call_begins(h, op, &a->rc);
    } else if (h->cluster->plan.busy) {
        us = busy_call_begins(h, op);
    } else {
        us = h->cluster->trial != NULL ? pending_call_begins(h, a, op, &a->rc) : decide(h->cluster, a);
        us = as_scenario_wants(a, op, within_timeout(a, us, op->call.timeout_ms));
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
}

/* ---- the wait for the agent of a former executor, as in lrmd/daemon/former_agents.c ---- */

static struct agent *former_agent(const struct agent *a)
{
    for (GList *item = a->host->orphans; item != NULL && !a->host->cluster->leaves_orphans;
         item = item->next) {
        struct agent *former = item->data;

        if (former->service == a->service && !is(former, "monitor") && !is(former, "notify")) {
            return former;
        }
    }
    return NULL;
}

static void look_at_former(void *owner, void *data)
{
    struct agent *a = data, *former = former_agent(a);
    const lrmd_op_t *op = a->waiting_op;

    if (former != NULL) {
        bool is_overdue = a->host->cluster->sim->now >= a->waits_until;

        a->former_is_killed = is_overdue || former->status == EXEC_TIMEOUT;
        if (is_overdue) {
            agent_kill(former);
        }
        a->task = daemon_task(owner, LOOK_US, look_at_former, a, NULL);
    } else if (a->former_is_killed && op->interval_ms == 0 && strcmp(op->action, "monitor") == 0) {
        a->done(a->arg, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT, "an earlier agent was too slow");
        g_free(a);
    } else {
        a->waiting_op = NULL;
        launch(a, op);
    }
}

struct agent *agent_start(struct host *h, const lrmd_op_t *op, agent_done done, void *arg)
{
    struct agent *a = g_new(struct agent, 1);

    *a = (struct agent){.host = h, .service = service_get(h, op->rsc->id), .done = done, .arg = arg};
    if (former_agent(a) == NULL) {
        launch(a, op);
        return a;
    }
    note(h, "the %s of %s waits for the agent of a former executor", op->action, op->rsc->id);
    a->waiting_op = op;
    a->waits_until = h->cluster->sim->now + op->timeout_ms * SIM_MS;
    a->task = daemon_task(daemon_of(h, EXECD), 0, look_at_former, a, NULL);
    return a;
}

/* ---- an end before the time ---- */

void agent_finish(struct agent *a)
{
    task_cancel(a->task);
    end(a->host, a);
}

void agent_orphan(struct agent *a)
{
    if (a->waiting_op != NULL) {
        agent_kill(a);
        return;
    }
    a->done = NULL;
    a->host->orphans = g_list_append(a->host->orphans, a);
}

void agent_kill(struct agent *a)
{
    task_cancel(a->task);
    if (a->waiting_op != NULL) {
        g_free(a);
        return;
    }
    a->host->orphans = g_list_remove(a->host->orphans, a);
    if (a->service->agent == a) {
        a->service->agent = NULL;
    }
    pending_call_ends(a->host, a, OCF_UNKNOWN);
    if (a->runs && !overlooks_service(a) && (is(a, "start") || is(a, "stop"))) {
        bool down = draw_chance(a->host->cluster, STREAM, 50) || a->service->state == SERVICE_STOPPED;

        set_state(a->host, a->service, down ? SERVICE_STOPPED : SERVICE_FAILED);
        guests_follow(a->host->cluster);
    }
}
