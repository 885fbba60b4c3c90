/* Quorate's own conditions for fencing a guest or a remote node (doc/design/own-rules.md). */
#include "pengine/model/pe.h"

bool own_may_hide(const pe_sched *s, const pe_node *host, const pe_rsc *container)
{
    return s->stonith_enabled && host->type != PE_REMOTE && host->unclean && !host->online &&
           container->running.n == 0 && !pe_known_on(container, host);
}

/* Whether a probe or a fencing can settle the container's claim on that host. This is asked also before
 * own_fence_for_claims() has chosen whom to fence and whom to spare.
 * Scenario: a_guest_is_not_down_while_its_machine_is_claimed_on_a_host_that_is_spared. */
static bool can_settle(pe_sched *s, pe_node *host, const pe_rsc *container)
{
    if (host->pending && !host->unclean) {
        return false;
    }
    if (pe_clean(host) || !pe_waits_for_fencing(s, container)) {
        return true;
    }
    bool is_spared = !host->unclean && !host->reset_needed && (host->maintenance || !container->managed);

    return !is_spared && pe_can_fence(s, host);
}

/* A guest is fenced by stopping its container, wherever that runs or may run. */
bool own_can_fence_guest(pe_sched *s, pe_node *guest)
{
    const pe_rsc *container = guest->conn->container;
    bool can = true;

    if (guest->asked) { /* guests may be recorded as each other's hosts */
        return false;
    }
    guest->asked = true;
    for (uint32_t i = 0; can && i < container->running.n; i++) {
        can = container->running.v[i]->online || pe_can_fence(s, container->running.v[i]);
    }
    for (uint32_t i = 0; can && i < s->nodes.n; i++) {
        can = !own_may_hide(s, s->nodes.v[i], container) || pe_can_fence(s, s->nodes.v[i]);
    }
    for (uint32_t i = 0; can && container->running.n == 0 && i < s->doubts.n; i++) {
        can = s->doubts.v[i].rsc != container || can_settle(s, s->doubts.v[i].node, container);
    }
    /* a_guest_is_not_down_while_its_machine_was_left_running */
    for (uint32_t i = 0; can && i < s->doubts.n; i++) {
        can = s->doubts.v[i].rsc != container || s->doubts.v[i].left_on == NULL;
    }
    guest->asked = false;
    return can;
}

/* A remote node whose connection is on a host out of reach may be at work for the part that has quorum. */
bool own_is_of_another_part(const pe_node *n)
{
    const pe_node *host = n->never_quorate && n->conn != NULL ? pe_current(n->conn, NULL, NULL) : NULL;

    return host != NULL && !host->online;
}

/* A remote node counts as online once its connection is assigned, but any node out of reach that may hold the
 * connection may have taken it over. */
bool own_may_be_taken_over(const pe_sched *s, const pe_node *n)
{
    if (!pe_is_remote(n) || n->conn == NULL || s->fence_remote_without_quorum) {
        return false;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (!s->nodes.v[i]->online && pe_entry_of(&n->conn->allowed, s->nodes.v[i]) != NULL) {
            return true;
        }
    }
    return false;
}
