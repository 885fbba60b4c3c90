/* Which actions and links are eligible for the transition graph. */
#include "pengine/actions/actions.h"

bool pe_eligible(pe_sched *s, const pe_action *a)
{
    (void)s;
    if (!(a->flags & AF_RUNNABLE) || ((a->flags & AF_OPTIONAL) && !(a->flags & AF_PRINT))) {
        return false;
    }
    if (a->rsc != NULL && !a->rsc->managed) {
        const char *interval = pe_table_get(&a->meta, "interval");

        if (a->task != TASK_MONITOR && (interval == NULL || strcmp(interval, "0") == 0)) {
            return false;
        }
    }
    if ((a->flags & AF_PSEUDO) || a->task == TASK_STONITH || a->task == TASK_SHUTDOWN) {
        return true;
    }
    if (a->node == NULL) {
        return false;
    }
    if ((a->flags & AF_ON_DC) || (pe_is_guest(a->node) && !a->node->reset_needed)) {
        return true;
    }
    return pe_clean(a->node);
}

/* A link that only keeps utilization in bounds: decided by where the two actions are. */
static bool load_accepted(pe_action *then, struct pe_link *l)
{
    const pe_action *a = l->action;
    bool migrates = then->task == TASK_MIGRATE_TO;
    const pe_node *wanted = !migrates ? then->node : then->rsc != NULL ? then->rsc->assigned : NULL;

    if (migrates ? a->node == NULL || a->node != wanted : a->node != wanted || (a->flags & AF_OPTIONAL)) {
        l->flags = LF_NONE;
        return false;
    }
    return true;
}

/* A link that only keeps two resources apart: decided by where the two actions are, whatever else is known of
 * the first. */
static bool anti_accepted(const pe_action *then, struct pe_link *l)
{
    const pe_action *a = l->action;

    if ((a->node != NULL && then->node != NULL && a->node != then->node) || (a->flags & AF_OPTIONAL)) {
        l->flags = LF_NONE;
        return false;
    }
    return true;
}

/* A connection's stop is ordered after the migrations on its node. One that cannot run is replaced by the
 * resource's stop, for which the connection waits as well. */
static bool awaits_dropped_migration(const pe_action *then, const pe_action *first)
{
    bool is_migration = first->task == TASK_MIGRATE_TO || first->task == TASK_MIGRATE_FROM;

    if (!is_migration || (first->flags & AF_RUNNABLE) || first->node == NULL) {
        return false;
    }
    return then->task == TASK_STOP && then->rsc != NULL && then->rsc == first->node->conn;
}

/* A clone restarts with what it is ordered after, but its unmanaged instances go on running. Their starts and
 * promotions are never sent, so the clone must not wait for them. */
static bool own_is_restart_left_out(const pe_action *then, const pe_action *first)
{
    const pe_rsc *r = first->rsc;

    if (r == NULL || r->managed || r->failed || !(first->flags & AF_RUNNABLE)) {
        return false;
    }
    bool is_in_role = (first->task == TASK_START && r->running.n > 0) ||
                      (first->task == TASK_PROMOTE && r->role == ROLE_PROMOTED);

    return is_in_role && pe_is_clone(pe_outer(r)) && then->rsc == r->parent;
}

bool pe_input_accepted(pe_sched *s, pe_action *then, struct pe_link *l)
{
    const pe_action *a = l->action;

    if (l->accepted) {
        return true;
    }
    if (l->flags == LF_NONE || awaits_dropped_migration(then, a) || own_is_restart_left_out(then, a)) {
        return false;
    }
    if (!(a->flags & AF_RUNNABLE) && (!(l->flags & ~(uint32_t)(LF_SHOW_FIRST | LF_SHOW_THEN | LF_SEQ)) ||
                                      (l->flags & LF_ANY_OF) || (l->flags & LF_PULL_FIRST_MIG))) {
        return false;
    }
    if ((l->flags & LF_NOMIG_FIRST) && (a->flags & AF_MIG)) {
        return false;
    }
    if (l->flags == LF_SEQ && (a->flags & AF_MIG) && a->subject == TASK_STOP) {
        return false;
    }
    if (l->flags == LF_LOAD) {
        return load_accepted(then, l);
    }
    if (l->flags == LF_ANTI) {
        return anti_accepted(then, l);
    }
    if (a->rsc != NULL && a->rsc != then->rsc && a->rsc->failed && !a->rsc->managed &&
        a->subject == TASK_STOP && then->rsc != NULL && then->rsc->variant == PE_CLONE) {
        return false;
    }
    return !(a->flags & AF_OPTIONAL) || (a->flags & (AF_PRINT | AF_IN_GRAPH)) || pe_eligible(s, a);
}
