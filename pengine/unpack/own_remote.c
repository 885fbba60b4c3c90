/* Quorate's own rules for the state of a remote or guest node (doc/design/own-rules.md). */
#include "lib/common/config/claim.h"
#include "pengine/unpack/history.h"

/* Whether the connection has failed since its container's last operation, or the order is not known. */
static bool has_failed_since(const struct pe_history *connection, const struct history_entry *container)
{
    pe_foreach_entry(op, connection) {
        const struct history_entry entry = entry_strictly(op);
        bool is_earlier =
            history_is_numbered_with(op, container) && history_earlier_transition(op, container);

        if (entry_is_failure(&entry) && !is_earlier) {
            return true;
        }
    }
    return false;
}

/* A DC has asked for the stop, or the connection has ended in maintenance. Any other stop is what a failed
 * trial leaves, so that no second one follows. */
static bool is_clean_stop(const struct history_entry *last)
{
    bool is_requested = last->key.uuid != NULL && last->key.transition >= 0;

    return last->task == TASK_STOP && !entry_is_failure(last) &&
           (is_requested || entry_ended_in_maintenance(last->xml));
}

/* Either that node has no record of the connection, because it was refreshed or has a new controller, or the
 * connection has stopped cleanly there, as for a live migration.
 * A stop from before the container was found is of an earlier time, when that node was the host once before
 * (an_old_stop_of_its_connection_does_not_condemn_a_guest). */
bool own_may_try_connection(pe_sched *s, const pe_rsc *connection, const pe_node *router)
{
    const pe_rsc *container = connection->container;
    const struct pe_history *history = pe_history_on(s, router->name, connection->id);
    const struct history_entry last = pe_latest_entry(history);

    if (last.xml == NULL || last.task == TASK_MONITOR) {
        return true;
    }
    const pe_node *host =
        container->partial_source != NULL ? container->partial_source : container->running.v[0];
    const struct history_entry found = pe_latest_entry(pe_history_on(s, host->name, container->id));
    const int stopped = last.task == TASK_STOP ? last.transition : -1;

    if (stopped >= 0 && found.task == TASK_MONITOR && stopped < found.transition) {
        return true;
    }
    return is_clean_stop(&last) && !has_failed_since(history, &found);
}

/* The guest may be well: its container runs, and nothing is wrong with its connection on the cluster node
 * that would hold it. */
bool own_guest_awaits_connection(pe_sched *s, const pe_node *n)
{
    if (!pe_is_guest(n) || n->reset_needed || n->conn->failed || n->conn->running.n > 0) {
        return false;
    }
    const pe_rsc *container = n->conn->container;
    bool is_arriving = container->partial_target != NULL;

    if (container->failed || container->start_pending || container->running.n != (is_arriving ? 2 : 1)) {
        return false;
    }
    const pe_node *host = is_arriving ? container->partial_target : container->running.v[0];
    const pe_node *router = host->conn != NULL ? pe_current(host->conn, NULL, NULL) : host;

    return router != NULL && pe_clean(host) && pe_clean(router) && own_may_try_connection(s, n->conn, router);
}

/* 1. Pacemaker is stopped on the connection's host in maintenance, so its history still has the connection.
 * 2. The remote node is fenced, and no host reports the end of that connection.
 * 3. Upstream would send probes through the absent host. They time out, and get the node fenced again. */
bool own_was_fenced_without_host(const pe_node *n)
{
    const pe_node *host = n->conn->running.n == 1 ? n->conn->running.v[0] : NULL;
    bool host_is_absent = host != NULL && !host->unclean && (!host->online || host->pending);

    return host_is_absent && n->in_use && n->was_fenced && xml_first(n->state, "lrm") == NULL;
}

/* Nothing in such a guest can be stopped, so no plan may count on moving it. Otherwise a promoted instance
 * could be demoted for one that never arrives (what_runs_in_a_machine_that_was_left_keeps_its_place). */
static bool is_in_left_machine(pe_sched *s, const pe_node *guest)
{
    const pe_rsc *machine = guest->conn->container;
    bool runs_elsewhere = machine->running.n > 0 && pe_clean(machine->running.v[0]);

    if (runs_elsewhere || claims_of(s->cib) == NULL || !pe_waits_for_fencing(s, machine)) {
        return false;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *host = s->nodes.v[i];

        if ((!pe_clean(host) || host->pending) && own_was_left_on(s, machine, host)) {
            return true;
        }
    }
    return false;
}

bool own_awaits_connection_unmanaged(pe_sched *s, const pe_node *n)
{
    return own_guest_awaits_connection(s, n) && !n->conn->container->managed;
}

/* The container runs in a guest that counts as in maintenance, so neither of the two can be connected. */
static bool is_in_unconnected_guest(pe_sched *s, const pe_node *guest)
{
    const pe_rsc *container = guest->conn->container;
    const pe_node *host = container->running.n == 1 ? container->running.v[0] : NULL;

    if (host == NULL || container->failed || guest->conn->failed || guest->conn->running.n > 0) {
        return false;
    }
    return own_awaits_connection_unmanaged(s, host);
}

/* An unmanaged container puts its guest in maintenance, as before the connection's history was lost. */
bool own_counts_as_in_maintenance(pe_sched *s, const pe_node *n)
{
    return own_awaits_connection_unmanaged(s, n) ||
           (pe_is_guest(n) && (is_in_left_machine(s, n) || is_in_unconnected_guest(s, n)));
}

/* The guest's own history may not name what another node's says has moved there. Nothing can be stopped
 * through a connection that has failed. For what that history does name, upstream's rules decide. */
void own_fence_guest_out_of_reach(pe_sched *s, pe_node *n)
{
    if (!pe_is_guest(n) || !n->conn->failed || !n->conn->container->managed || n->maintenance) {
        return;
    }
    for (uint32_t i = 0; i < n->running.n && !n->reset_needed; i++) {
        const pe_rsc *r = n->running.v[i];
        const struct history_entry own = pe_latest_entry(pe_history_on(s, n->name, text_or(r->hname, r->id)));

        if (r->managed && entry_shows(&own) < SHOWS_ACTIVE) {
            pe_fence_request(s, n, pe_printf(s, "%s is thought to be active there", r->id), false);
        }
    }
}
