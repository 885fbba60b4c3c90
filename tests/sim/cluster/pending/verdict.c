/* What must hold after the event of a trial. Nobody repairs or cleans up: the cluster must get there by
 * itself, and before any timer that only looks again. Each complaint begins with its kind. */
#include "tests/sim/cluster/pending/trial.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/results.h"

#define POLL_US (2 * SIM_SECOND)
#define QUIET_US (13 * SIM_SECOND)    /* every monitor has run, and idle.c has had its look */
#define SETTLE_S (2 * TIMEOUT_S + 60) /* less than cluster-recheck-interval */
#define RECOVERY_S 75U                /* a guest's connection has a monitor and a timeout of 30 s each */
#define ANSWER_S 5U

static const char *wrong(const char *format, ...) __attribute__((format(printf, 1, 2)));

static const char *wrong(const char *format, ...)
{
    static char complaint[300];
    va_list ap;

    va_start(ap, format);
    vsnprintf(complaint, sizeof complaint, format, ap);
    va_end(ap);
    return complaint;
}

struct host *working_dc(struct world *c)
{
    static const char *const states[] = {"S_IDLE", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE", NULL};

    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = controld_core(&c->host[i]);

        if (core != NULL && g_strv_contains(states, crmd_state_name(core))) {
            return &c->host[i];
        }
    }
    return NULL;
}

static const xmlNode *state_of(const xmlNode *cib, const struct host *h)
{
    return xml_find(xml_first(cib, "status"), "node_state", "uname", h->name);
}

const xmlNode *trial_history(const xmlNode *cib, const struct host *h, const char *rsc)
{
    return xml_find(xml_first(xml_first(state_of(cib, h), "lrm"), "lrm_resources"), "lrm_resource", "id",
                    rsc);
}

/* ---- after each change of a CIB ---- */

static void check_result(struct trial *t, const xmlNode *cib)
{
    xml_foreach(op, trial_history(cib, t->place, t->subject), "lrm_rsc_op") {
        int rc = xml_int_or(op, "rc-code", OCF_UNKNOWN);
        bool is_result = entry_status(op) != EXEC_PENDING && xml_int_or(op, "call-id", 0) > 0;

        if (!is_result || !same_text(xml_get(op, "transition-key"), t->held->key)) {
            continue;
        }
        if (t->is_recorded && rc != t->recorded_rc) {
            cluster_fail(t->c, t->place, "[two-results] the operation is recorded with %d, then with %d",
                         t->recorded_rc, rc);
        }
        t->is_recorded = true;
        t->recorded_rc = rc;
    }
}

/* A join replaces histories, but an event that needs none must not hide a service for a moment. */
static void check_status(struct trial *t, struct host *reader)
{
    if (t->needs_no_join && t->c->fencings == 0 &&
        trial_history(based_cib(reader), node_of_trial(t, SPARE_NODE), STRANGER) == NULL) {
        cluster_fail(t->c, reader, "[status] the status lacks a service that runs");
    }
}

void pending_see_change(struct host *h)
{
    struct trial *t = h->cluster->trial;

    if (t == NULL || !t->is_armed || based_cib(h) == NULL || !host_quorate(h)) {
        return;
    }
    if (t->held != NULL && t->held->interval_ms == 0) {
        check_result(t, based_cib(h));
    }
    check_status(t, h);
}

/* ---- services ---- */

static const char *check_service(const struct trial *t, const char *name, unsigned least, unsigned most)
{
    bool has_parameters = same_text(name, t->subject) || same_text(name, PARTNER);
    unsigned running = 0, promoted = 0;

    for (unsigned i = 0; i < t->c->n + t->c->remotes; i++) {
        const struct service *service = service_find(&t->c->host[i], name);

        if (!service_active(service)) {
            continue;
        }
        if (most == 0 || (service->state != SERVICE_STARTED && service->state != SERVICE_PROMOTED)) {
            return wrong("[left] %s is %s on %s", name, service_state_name(service->state),
                         t->c->host[i].name);
        }
        if (has_parameters && (service->address != t->address ||
                               (same_text(name, t->subject) && service->setting != t->setting))) {
            return wrong("[outdated] %s runs on %s with its old parameters", name, t->c->host[i].name);
        }
        running++;
        promoted += service->state == SERVICE_PROMOTED;
    }
    if (running < least || running > most) {
        return wrong("[copies] %s runs %u times", name, running);
    }
    bool needs_promotion = most > 0 && same_text(name, INSTANCE) && t->cell.operation->is_promotable;

    return promoted != needs_promotion ? wrong("[copies] %s is promoted %u times", name, promoted) : NULL;
}

/* A replica whose start has failed has nowhere else to go, and a reload counts as a start. A failed stop bans
 * it too if a probe then overlooks the service, because its container is not restarted. */
static bool is_replica_banned(const struct trial *t)
{
    if (t->cell.place != ON_REPLICA || t->held == NULL || ends_well(t)) {
        return false;
    }
    return same_text(t->held->action, "start") || same_text(t->held->action, "reload-agent") ||
           (same_text(t->held->action, "stop") && t->is_excused);
}

const char *pending_services(struct world *c)
{
    const struct trial *t = c->trial;
    bool is_single = same_text(t->subject, SUBJECT);
    unsigned most = t->is_deleted ? 0 : is_single ? 1 : 2;
    const char *complaint = check_service(t, t->subject, is_replica_banned(t) ? most / 2 : most, most);

    if (complaint == NULL && is_single && t->cell.operation->tie != NO_PARTNER) {
        complaint = check_service(t, PARTNER, 1, 1);
    }
    complaint = complaint != NULL ? complaint : check_service(t, NEIGHBOUR, 1, 1);
    return complaint != NULL ? complaint : check_service(t, STRANGER, 1, 1);
}

/* ---- waiting ---- */

static const char *is_busy(const struct trial *t)
{
    struct world *c = t->c;

    for (guint i = 0; i < t->calls->len; i++) {
        const struct call *call = t->calls->pdata[i];

        if (call_is_running(call) && (call->interval_ms == 0 || call == t->held)) {
            return wrong("[busy] %s of %s still runs", call->action, call->rsc);
        }
    }
    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];
        const char *state = controld_core(h) != NULL ? crmd_state_name(controld_core(h)) : "no state";
        bool is_away = h->leaving && h->launcher == NULL;

        if (!is_away && !same_text(state, "S_IDLE") && !same_text(state, "S_NOT_DC")) {
            return wrong("[busy] the controller of %s is in %s", h->name, state);
        }
    }
    uint64_t disturbed_at = MAX(t->struck_at, t->held != NULL ? t->held->ended_at : 0);

    if (working_dc(c) == NULL || c->sim->now < MAX(c->last_scheduler_run, disturbed_at) + QUIET_US) {
        return "[busy] the DC does not come to rest";
    }
    return NULL;
}

static const char *is_unsettled(struct trial *t, bool is_final)
{
    const struct table_event *event = t->cell.event;
    bool is_undone = is_final && event->undo != NULL;
    const char *complaint = is_busy(t);

    if (complaint == NULL && !is_undone && event->is_unfinished != NULL && event->is_unfinished(t) != NULL) {
        complaint = wrong("[unfinished] %s", event->is_unfinished(t));
    }
    if (complaint == NULL && (is_final || !t->is_suspended)) {
        complaint = pending_services(t->c);
    }
    if (complaint == NULL && is_final && t->cell.place == ON_REMOTE && remote_router(t->place) == NULL) {
        complaint = "[unfinished] the remote node is not connected";
    }
    if (complaint == NULL && is_final && invariants_records(t->c) != NULL) {
        complaint = wrong("[records] %s", invariants_records(t->c));
    }
    return complaint;
}

/* The stop of its container is the fencing of a guest. */
static bool recovery_has_begun(const struct trial *t)
{
    for (guint i = 0; host_is_guest(t->lost) && i < t->calls->len; i++) {
        const struct call *call = t->calls->pdata[i];

        if (same_text(call->rsc, t->lost->container) && same_text(call->action, "stop")) {
            return true;
        }
    }
    return t->lost->fencings > 0 || (host_is_remote(t->lost) && remote_router(t->lost) != NULL);
}

/* The executor lets go of a resource only when its operation has ended, so that refresh waits for it. */
static bool may_owe_answer(const struct trial *t)
{
    return t->is_erased && t->held != NULL && call_is_running(t->held);
}

static void check_meanwhile(struct trial *t)
{
    struct world *c = t->c;
    uint64_t passed = c->sim->now - t->struck_at;

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (c->host[i].fencings > 0 && !is_disturbed(t, &c->host[i])) {
            cluster_fail(c, &c->host[i], "[fenced] it is fenced without a reason");
        }
    }
    if (t->lost != NULL && recovery_has_begun(t)) {
        t->lost = NULL;
    } else if (t->lost != NULL && passed > RECOVERY_S * SIM_SECOND && !excuse_late_recovery(t)) {
        cluster_fail(c, t->lost, "[late] its recovery has not begun");
    }
    t->is_unanswered = t->is_unanswered || c->fencings > 0;
    if (c->replies >= c->requests || may_owe_answer(t) || t->is_unanswered) {
        t->answered_at = c->sim->now;
    } else if (c->sim->now > MAX(t->answered_at, t->struck_at) + ANSWER_S * SIM_SECOND) {
        cluster_fail(c, NULL, "[unanswered] a command has had no answer");
    }
}

static bool settle(struct trial *t, bool is_final)
{
    struct world *c = t->c;
    uint64_t end = c->sim->now + SETTLE_S * SIM_SECOND;

    while (!c->sim->failed) {
        cluster_advance(c, POLL_US);
        check_meanwhile(t);
        bool is_awaited = t->lost != NULL || t->answered_at < c->sim->now || c->sim->now < t->commands_end;
        const char *complaint = is_unsettled(t, is_final);

        if (complaint == NULL && !is_awaited) {
            break;
        }
        if (complaint != NULL && c->sim->now >= end) {
            cluster_fail(c, NULL, "%s", complaint);
        }
    }
    return !c->sim->failed;
}

/* ---- results and fail counts ---- */

/* A start or stop that fails counts as INFINITY, which is one failure here. */
static unsigned fail_count(const xmlNode *cib, const struct host *h, const char *rsc)
{
    g_autofree char *prefix = g_strdup_printf("fail-count-%s#", rsc);
    unsigned count = 0;

    xml_foreach(set, xml_first(state_of(cib, h), "transient_attributes"), "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            if (g_str_has_prefix(xml_get(pair, "name"), prefix) && xml_get(pair, "value") != NULL) {
                count += same_text(xml_get(pair, "value"), "INFINITY")
                             ? 1
                             : (unsigned)xml_int_or(pair, "value", 0);
            }
        }
    }
    return count;
}

static unsigned failures(const struct trial *t, const struct host *h, const char *rsc)
{
    unsigned count = 0;

    for (guint i = 0; i < t->calls->len; i++) {
        const struct call *call = t->calls->pdata[i];

        count += call->host == h && same_text(call->rsc, rsc) && call_has_failed(call);
    }
    return count;
}

/* An operation that is lost with the connection to a remote node counts as failed, as upstream. */
static void check_fail_counts(struct trial *t, const xmlNode *cib)
{
    const char *const names[] = {t->subject, PARTNER, NEIGHBOUR, STRANGER};

    for (unsigned i = 0; i < t->c->n + t->c->remotes; i++) {
        const struct host *h = &t->c->host[i];
        bool may_lose = host_is_remote(h) && (is_disturbed(t, h) || is_disturbed(t, t->host));

        for (size_t k = 0; k < G_N_ELEMENTS(names); k++) {
            unsigned counted = fail_count(cib, h, names[k]), real = failures(t, h, names[k]);

            if (counted > real + may_lose) {
                cluster_fail(t->c, h, "[overcounted] %s has %u failures and a fail count of %u", names[k],
                             real, counted);
            }
        }
    }
}

static void check_held(struct trial *t, const xmlNode *cib)
{
    const struct call *held = t->held;
    bool is_heard = held != NULL && held->ended_at != 0 && held->rc != OCF_UNKNOWN && !t->is_erased &&
                    !is_disturbed(t, t->host) && !is_disturbed(t, t->place);

    if (!is_heard) {
        return;
    }
    if (held->interval_ms == 0 && !same_text(held->action, "notify") &&
        (!t->is_recorded || t->recorded_rc != held->rc)) {
        cluster_fail(t->c, t->place, "[unrecorded] the result of the operation was not recorded");
    }
    if (call_has_failed(held) && t->cell.operation->is_counted && !t->is_uncounted &&
        held->boot == t->place->boot && fail_count(cib, t->place, t->subject) == 0 && !excuse_fail_count(t)) {
        cluster_fail(t->c, t->place, "[uncounted] the failure of the operation is not in its fail count");
    }
}

void trial_judge(struct trial *t)
{
    const struct table_event *event = t->cell.event;

    if (event->undo != NULL) {
        if (!settle(t, false)) {
            return;
        }
        event->undo(t);
    }
    if (settle(t, true)) {
        check_fail_counts(t, based_cib(working_dc(t->c)));
        check_held(t, based_cib(working_dc(t->c)));
    }
}
