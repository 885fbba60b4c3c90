/* The known faults that a trial may meet. They are recognised by what the model has done,
 * and the trial goes on under all other checks. */
#include "tests/sim/cluster/pending/trial.h"

#include "lib/common/config/history_entry.h"

#define COUNTING_US (300 * SIM_MS) /* from a failure until its fail count is in the CIB */

static void note_exception(struct trial *t, const struct known_fault *fault)
{
    excuse(t->c, fault);
    t->is_excused = true;
}

/* Only the history shows the digest of the parameters with which a service has started. */
static bool is_digest_forgotten(const struct trial *t, const struct call *call)
{
    struct host *router = host_is_remote(call->host) ? remote_router(call->host) : call->host;
    bool is_other_controller = router != t->host || daemon_of(router, CONTROLD)->life != t->first_life;
    bool is_refreshed = t->is_erased || same_text(t->cell.operation->name, "probe");

    return (call->host == t->place && is_other_controller) || is_refreshed;
}

/* No fault: a probe that finds the service accepts its present configuration, as it does upstream. */
void accept_setting(const struct trial *t, const struct call *call, GHashTable *params)
{
    struct service *service = service_find(call->host, call->rsc);
    bool is_found = service_active(service) && same_text(call->action, "monitor") &&
                    same_text(service->address, g_hash_table_lookup(params, "address"));

    if (is_found && is_digest_forgotten(t, call)) {
        service->setting = g_intern_string(g_hash_table_lookup(params, "setting"));
    }
}

/* Only a DC that sees the result arrive counts a failure. It counts none that it learns of in a join. */
bool excuse_fail_count(struct trial *t)
{
    uint64_t ended_at = t->held->ended_at;
    bool is_meanwhile = MAX(ended_at, t->struck_at) - MIN(ended_at, t->struck_at) < COUNTING_US;

    if (t->had_dc && !(t->ends_dc && is_meanwhile)) {
        return false;
    }
    note_exception(t, KNOWN("failure-without-dc"));
    return true;
}

/* A new DC stops the connection of a migrating guest while an earlier DC's operation runs there. */
static bool cuts_guest_short(const struct trial *t, const struct call *call)
{
    return t->cell.has_new_dc && t->is_moving && same_text(call->rsc, t->place->container);
}

/* A refreshed service counts as stopped until its probe has answered. While the lost DC is unclean, the stop
 * of what is colocated with that service does not wait for the probe. */
static bool moves_partner(const struct trial *t, const struct call *call)
{
    return same_text(t->cell.operation->name, "probe") && same_text(call->rsc, PARTNER) &&
           t->lost == node_of_trial(t, DC_NODE);
}

bool excuse_stop(struct trial *t, const struct call *call)
{
    if (t->held == NULL || !call_is_running(t->held)) {
        return false;
    }
    if (cuts_guest_short(t, call)) {
        trial_disturb(t, t->place);
    } else if (moves_partner(t, call)) {
        t->is_released = true;
    } else {
        return false;
    }
    note_exception(t, KNOWN("new-dc-amid-actions"));
    return true;
}

/* The stop of the failed connection has ended its failure, and an abort has skipped the container's stop.
 * The service has no history, so nothing calls for that stop until the connection's start has failed. */
bool excuse_late_recovery(struct trial *t)
{
    struct host *dc = working_dc(t->c);

    if (dc == NULL || t->cell.place != ON_REPLICA || t->lost != t->place) {
        return false;
    }
    const xmlNode *connection = trial_history(based_cib(dc), t->host, t->place->name);
    const xmlNode *start = xml_find(connection, "lrm_rsc_op", "operation", "start");
    bool is_connecting = start != NULL && entry_status(start) == EXEC_PENDING;

    if (!is_connecting || !same_text(t->cell.operation->name, "probe")) {
        return false;
    }
    note_exception(t, KNOWN("replica-recovered-late"));
    return true;
}
