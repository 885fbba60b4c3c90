/* The agents' calls in a trial. One is held and gets the cell's outcome; all others succeed at once. A call
 * that takes a running service down needs a reason, and none may run twice. */
#include "tests/sim/cluster/pending/trial.h"

#include "lib/common/results.h"

#define QUICK_MS 5U
#define QUICK_SPREAD_MS 100U

bool call_is_running(const struct call *call)
{
    return call->agent != NULL && call->boot == call->host->boot;
}

bool call_has_failed(const struct call *call)
{
    bool is_monitor = same_text(call->action, "monitor");
    bool is_finding =
        call->rc == OCF_RUNNING_PROMOTED || (call->rc == OCF_NOT_RUNNING && call->interval_ms == 0);

    return call->ended_at != 0 && call->rc != OCF_OK && call->rc != OCF_UNKNOWN &&
           !(is_monitor && is_finding);
}

/* ---- reasons to stop ---- */

static bool is_of_subject(const struct trial *t, const struct call *call)
{
    return same_text(call->rsc, t->subject) || same_text(call->rsc, PARTNER);
}

/* A bundle's containers and addresses go with its instances. */
static bool is_of_bundle(const struct call *call)
{
    return g_str_has_prefix(call->rsc, "box-");
}

static bool has_reason(const struct trial *t, const struct call *call, const struct service *service)
{
    if (is_disturbed(t, call->host) || service->state == SERVICE_FAILED) {
        return true;
    }
    if (is_of_bundle(call)) {
        return t->is_released;
    }
    if (same_text(call->rsc, "vm")) {
        return is_disturbed(t, t->place) || same_text(call->action, "migrate_to");
    }
    if (!is_of_subject(t, call)) {
        return false;
    }
    if (same_text(call->action, "demote") && call->host->promotion_bonus == 0) {
        return true;
    }
    return t->is_released || service->address != t->address;
}

/* One probe or stop may call the agent with several addresses, and check a stop by a monitor. */
static bool looks_further(const struct call *earlier, const struct call *call)
{
    bool is_same_operation = earlier->host == call->host && earlier->call_id == call->call_id;

    return is_same_operation && (earlier->address != call->address || earlier->action != call->action);
}

static void check_call(struct trial *t, const struct call *call)
{
    const struct service *service = service_find(call->host, call->rsc);
    bool takes_down = same_text(call->action, "stop") || same_text(call->action, "demote") ||
                      same_text(call->action, "migrate_to");

    if (takes_down && service_active(service) && !has_reason(t, call, service) && !excuse_stop(t, call)) {
        cluster_fail(t->c, call->host, "[needless] %s of %s", call->action, call->rsc);
    }
    for (guint i = 0; call->interval_ms == 0 && i < t->calls->len; i++) {
        const struct call *earlier = t->calls->pdata[i];

        if (earlier->key == call->key && earlier->rsc == call->rsc && !looks_further(earlier, call)) {
            cluster_fail(t->c, call->host, "[repeated] one request runs %s of %s twice", call->action,
                         call->rsc);
        }
    }
}

/* ---- the held call ---- */

static bool is_wanted(const struct trial *t, const struct call *call)
{
    const struct operation *op = t->cell.operation;

    return call->host == t->place && same_text(call->rsc, t->subject) &&
           same_text(call->action, op->action) && (call->interval_ms > 0) == (op->cause == NULL);
}

static uint64_t hold(struct trial *t, struct call *call, int *rc)
{
    t->held = call;
    note(call->host, "the pending operation begins: %s", call->key);
    if (!ends_well(t) && !same_text(call->action, "notify")) {
        t->is_released = true;
    }
    if (!ends_well(t) && same_text(call->action, "stop")) {
        trial_disturb(t, call->host);
    }
    *rc = ends_well(t) ? OCF_OK : OCF_UNKNOWN_ERROR;
    return t->cell.outcome == HANGS ? UINT64_MAX : duration_of(t) * SIM_SECOND;
}

uint64_t pending_call_begins(struct host *h, struct agent *agent, const lrmd_op_t *op, int *rc)
{
    struct trial *t = h->cluster->trial;

    if (t->is_armed) {
        struct call *call = g_new(struct call, 1);

        *call = (struct call){
            .host = h,
            .boot = h->boot,
            .agent = agent,
            .rsc = g_intern_string(op->rsc->id),
            .action = g_intern_string(op->call.action),
            .key = g_intern_string(op->user_data),
            .address = g_intern_string(g_hash_table_lookup(op->call.params, "address")),
            .call_id = op->call_id,
            .interval_ms = op->interval_ms,
            .began_at = t->c->sim->now,
        };
        accept_setting(t, call, op->call.params);
        check_call(t, call);
        g_ptr_array_add(t->calls, call);
        if (t->held == NULL && is_wanted(t, call)) {
            return hold(t, call, rc);
        }
    }
    return QUICK_MS * SIM_MS + sim_below(t->c->sim, QUICK_SPREAD_MS * SIM_MS);
}

void pending_call_ends(struct host *h, const struct agent *agent, int rc)
{
    struct trial *t = h->cluster->trial;

    for (guint i = t != NULL && t->is_armed ? t->calls->len : 0; i > 0; i--) {
        struct call *call = t->calls->pdata[i - 1];

        if (call->agent == agent) {
            call->agent = NULL;
            call->ended_at = t->c->sim->now;
            call->rc = rc;
            t->had_dc = call == t->held ? working_dc(t->c) != NULL : t->had_dc;
            return;
        }
    }
}
