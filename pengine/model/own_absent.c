/* The conditions of the rule in pengine/own/absent.c, for the steps of upstream's that it changes. */
#include "pengine/model/pe.h"

bool own_has_left_in_maintenance(const pe_node *n)
{
    return n->maintenance && n->type != PE_REMOTE && (!n->online || n->pending) && !n->unclean;
}

bool own_quorum_lets_run(const pe_sched *s)
{
    return s->quorum || s->no_quorum_policy == QUORUM_IGNORE || s->no_quorum_policy == QUORUM_FREEZE;
}

bool own_is_done_on_absent_node(const pe_sched *s, const pe_action *a)
{
    if (a->rsc == nullptr || a->node == nullptr || !own_has_left_in_maintenance(a->node)) {
        return false;
    }
    bool is_done = a->task == TASK_START || (a->task == TASK_PROMOTE && a->rsc->role == ROLE_PROMOTED);

    return is_done && own_quorum_lets_run(s) && !a->rsc->failed && pe_runs_on(a->rsc, a->node);
}

/* The node's connection has to move or restart, and cannot start again. */
static bool loses_connection(const pe_node *n)
{
    if (n == nullptr || n->conn == nullptr) {
        return false;
    }
    const pe_action *start = pe_find_first(n->conn, TASK_START, nullptr);

    return start != nullptr && !(start->flags & (AF_OPTIONAL | AF_RUNNABLE));
}

bool own_goes_on_running(const pe_sched *s, const pe_action *start)
{
    return s->priv->blocks_only_starts && (start->flags & AF_OPTIONAL) && !loses_connection(start->node);
}

/* What goes on running is still monitored, and a guest in it can still be probed. But nothing can be sent
 * through a connection on the absent node itself. */
bool own_needs_no_start(const pe_sched *s, const pe_action *first, const pe_action *then)
{
    bool activates = then->task == TASK_START || then->task == TASK_PROMOTE || task_is_migration(then->task);
    bool is_present = first->node != nullptr && first->node->online && !first->node->pending;

    return own_goes_on_running(s, first) && is_present && !activates && !(then->flags & AF_PSEUDO);
}
