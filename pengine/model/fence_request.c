/* Whether a node may be fenced, and what follows when it has to be: it is unclean, or its container or
 * connection has failed. */
#include "pengine/model/pe.h"

#include "pacemaker/common/config/left_running.h"

bool pe_was_left_on(const pe_rsc *r, const pe_node *n)
{
    g_autofree char *name = left_running_name(r->id, NULL);

    return pe_table_get(&n->attrs, name) != NULL;
}

bool pe_may_hide(const pe_sched *s, const pe_node *host, const pe_rsc *container)
{
    return s->stonith_enabled && host->type != PE_REMOTE && host->unclean && !host->online &&
           container->running.n == 0 && !pe_known_on(container, host);
}

/* Whether a probe or a fencing can settle the container's claim on that host. This is asked also before
 * pe_fence_for_claims() has chosen whom to fence and whom to spare.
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

/* 1. A virtual machine may still run on a node that is away, and will not start elsewhere.
 * 2. If it were assigned all the same, its guest would count as a place for other services.
 * 3. Those would wait for the guest. So the machine is banned.
 * Scenario: nothing_is_placed_in_a_guest_whose_machine_is_held_back. */
void pe_ban_held_machines(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];
        pe_rsc *machine = doubt->rsc;

        if (!machine->is_container || !machine->managed) {
            continue;
        }
        if (doubt->left_on != NULL && machine->running.n == (pe_runs_on(machine, doubt->node) ? 1 : 0)) {
            pe_ban(s, machine, NULL, WHY_LEFT_RUNNING);
        } else if (machine->running.n == 0 && !pe_clean(doubt->node) && doubt->node->maintenance &&
                   !can_settle(s, doubt->node, machine)) {
            pe_ban(s, machine, NULL, WHY_CLAIM);
        }
    }
}

/* A guest is fenced by stopping its container, wherever that runs or may run. */
static bool can_fence_guest(pe_sched *s, pe_node *guest)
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
        can = !pe_may_hide(s, s->nodes.v[i], container) || pe_can_fence(s, s->nodes.v[i]);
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
static bool is_of_another_part(const pe_node *n)
{
    const pe_node *host = n->never_quorate && n->conn != NULL ? pe_current(n->conn, NULL, NULL) : NULL;

    return host != NULL && !host->online;
}

/* A remote node counts as online once its connection is assigned, but any node out of reach that may hold the
 * connection may have taken it over. */
static bool may_be_taken_over(const pe_sched *s, const pe_node *n)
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

bool pe_can_fence(pe_sched *s, pe_node *n)
{
    if (pe_is_guest(n)) {
        return can_fence_guest(s, n);
    }
    if (!s->stonith_enabled || !s->fence_device_exists) {
        return false;
    }
    if (s->quorum || s->no_quorum_policy == QUORUM_IGNORE) {
        return true;
    }
    if (is_of_another_part(n) || may_be_taken_over(s, n)) {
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
