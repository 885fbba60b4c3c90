/* Whether a node may be fenced, and what follows when it has to be: it is unclean, or its container or
 * connection has failed. */
#include "pengine/model/pe.h"

bool pe_can_fence(pe_sched *s, pe_node *n)
{
    if (pe_is_guest(n)) {
        return own_can_fence_guest(s, n);
    }
    if (!s->stonith_enabled || !s->fence_device_exists) {
        return false;
    }
    if (s->quorum || s->no_quorum_policy == QUORUM_IGNORE) {
        return true;
    }
    if (own_is_of_another_part(n) || own_may_be_taken_over(s, n)) {
        return false;
    }
    if (n->online) {
        pe_message(s, PE_NOTICE, "pe_can_fence",
                   "We can fence %s without quorum because they're in our "
                   "membership",
                   n->name);
    }
    return n->online;
}

static bool dangling_guest(const pe_node *n)
{
    return n->conn != NULL && n->conn->container == NULL && n->conn->filler_orphan;
}

static const char *fate(pe_sched *s, pe_node *n)
{
    return pe_can_fence(s, n) ? "will be fenced" : "is unclean";
}

void pe_fence_request(pe_sched *s, pe_node *n, const char *reason, bool priority)
{
    n->fenced_for_claims = false;
    if (pe_is_guest(n)) {
        pe_rsc *container = n->conn->container;

        if (!container->failed && !container->managed) {
            pe_message(s, PE_NOTICE, "pe_fence_node",
                       "Not fencing guest node %s although %s: that would stop %s, which is unmanaged",
                       n->name, reason, container->id);
        } else if (!container->failed) {
            pe_message(s, PE_WARNING, "pe_fence_node",
                       "Guest node %s will be fenced (by recovering its "
                       "guest resource %s): %s",
                       n->name, container->id, reason);
            n->reset_needed = true;
            container->failed = container->stop_wanted = true;
        }
    } else if (dangling_guest(n)) {
        n->conn->failed = n->conn->stop_wanted = true;
    } else if (pe_is_remote(n)) {
        if (n->conn != NULL && !n->conn->managed) {
            pe_message(s, PE_NOTICE, "pe_fence_node",
                       "Not fencing remote node %s (otherwise would because "
                       "%s): connection is unmanaged",
                       n->name, reason);
        } else if (n->conn != NULL ? !n->reset_needed : !n->unclean) {
            n->reset_needed = n->conn != NULL;
            pe_message(s, PE_WARNING, "pe_fence_node", "Remote node %s %s: %s", n->name, fate(s, n), reason);
        }
        n->unclean = true;
        pe_fence_action(s, n, NULL, true, reason, false);
    } else if (!n->unclean) {
        pe_message(s, PE_WARNING, "pe_fence_node", "Cluster node %s %s: %s", n->name, fate(s, n), reason);
        n->unclean = true;
        pe_fence_action(s, n, NULL, true, reason, priority);
    }
}
