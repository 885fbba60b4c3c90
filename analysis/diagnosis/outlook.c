/* What runs now, and what will run when the transition that was decided is done. */
#include "analysis/diagnosis/parts.h"

uint32_t instances_of(const pe_rsc *r)
{
    return r->variant == PE_BUNDLE ? r->bundle->n : r->children.n;
}

const pe_rsc *instance_of(const pe_rsc *r, uint32_t i)
{
    const struct pe_replica *replica = r->variant == PE_BUNDLE ? &r->bundle->replicas[i] : NULL;

    if (replica == NULL) {
        return r->children.v[i];
    }
    return replica->child != NULL ? replica->child : replica->container;
}

const pe_rsc *promotable_of(const pe_rsc *r)
{
    const pe_rsc *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;

    return pe_is_clone(clone) && clone->promotable ? clone : NULL;
}

const pe_rsc *first_leaf(const pe_rsc *r)
{
    while (r->variant != PE_PRIMITIVE && instances_of(r) > 0) {
        r = instance_of(r, 0);
    }
    return r;
}

/* Asks the primitives of r: all members of a group must agree, and one instance of a clone or bundle. */
static bool holds(const pe_rsc *r, bool (*of_primitive)(const pe_rsc *))
{
    bool all = r->variant == PE_GROUP;

    if (r->variant == PE_PRIMITIVE) {
        return of_primitive(r);
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        if (holds(instance_of(r, i), of_primitive) != all) {
            return !all;
        }
    }
    return all && r->children.n > 0;
}

#define NESTING_MAX 4u /* the scheduler nests no guests, but a damaged status may have one inside itself */

static bool is_nested_too_deep(const pe_node *n, unsigned depth)
{
    bool is_so = depth > NESTING_MAX;

    for (uint32_t i = 0; !is_so && pe_is_guest(n) && i < n->conn->container->running.n; i++) {
        is_so = is_nested_too_deep(n->conn->container->running.v[i], depth + 1);
    }
    return is_so;
}

static const pe_node *first_clean(const struct pe_node_vec *nodes)
{
    for (uint32_t i = 0; i < nodes->n; i++) {
        const pe_node *n = nodes->v[i];

        if (pe_clean(n) && (!pe_is_guest(n) || (!is_nested_too_deep(n, 0) && serves(n->conn->container)))) {
            return n;
        }
    }
    return NULL;
}

/* The scheduler keeps a failure on any node as one of the resource. */
const pe_node *serving_node(const pe_rsc *r)
{
    if (r->role <= ROLE_STOPPED || r->blocked) {
        return NULL;
    }
    return first_clean(r->failed || r->supposed || r->start_pending ? &r->sound_on : &r->running);
}

static bool is_planned(const pe_action *a)
{
    return (a->flags & (AF_RUNNABLE | AF_OPTIONAL)) == AF_RUNNABLE;
}

const pe_action *awaited_by(const pe_action *a)
{
    for (uint32_t i = 0; (a->flags & AF_STUCK) && i < a->n_inputs; i++) {
        const pe_action *input = a->inputs[i].action;

        if (a->inputs[i].accepted && (input->flags & (AF_IN_GRAPH | AF_STUCK)) != AF_IN_GRAPH) {
            return input;
        }
    }
    return NULL;
}

/* All are stuck at first. One that waits for none that is can begin, and may free those after it. */
void mark_stuck_actions(pe_sched *s)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    for (uint32_t i = 0; i < s->actions.n; i++) {
        if (s->actions.v[i]->flags & AF_IN_GRAPH) {
            s->actions.v[i]->flags |= AF_STUCK;
            g_ptr_array_add(open, s->actions.v[i]);
        }
    }
    for (guint next = 0; next < open->len; next++) {
        pe_action *a = open->pdata[next];

        if (!(a->flags & AF_STUCK) || awaited_by(a) != NULL) {
            continue;
        }
        a->flags &= ~(uint32_t)AF_STUCK;
        for (uint32_t i = 0; i < a->after.n; i++) {
            g_ptr_array_add(open, a->after.v[i].action);
        }
    }
}

static bool primitive_serves(const pe_rsc *r)
{
    return serving_node(r) != NULL;
}

bool is_executed(const pe_action *a)
{
    return a != NULL && is_planned(a) && !(a->flags & AF_STUCK);
}

/* The action is executed, or it is not needed because nothing undoes what it did. */
static bool ends_with(const pe_rsc *r, enum pcmk_task task, enum pcmk_task undoing, bool is_so)
{
    if (is_executed(pe_find_first((pe_rsc *)r, task, r->assigned))) {
        return true;
    }
    return is_so && !is_executed(pe_find_first((pe_rsc *)r, undoing, r->assigned));
}

bool is_stopped_everywhere_first(const pe_rsc *r)
{
    const pe_action *start = r->stop_unexpected ? pe_find_first((pe_rsc *)r, TASK_START, r->assigned) : NULL;

    if (start == NULL || !(start->flags & AF_PSEUDO) || r->assigned == NULL) {
        return false;
    }
    /* The start stands for a copy that stays, but a failure can have that one stopped too. */
    const pe_action *stop = pe_find_first((pe_rsc *)r, TASK_STOP, r->assigned);

    return !pe_runs_on(r, r->assigned) || (is_executed(stop) && !(stop->flags & AF_PSEUDO));
}

static bool primitive_will_serve(const pe_rsc *r)
{
    bool there = r->assigned != NULL && pe_runs_on(r, r->assigned) && pe_clean(r->assigned) &&
                 (primitive_serves(r) || r->start_pending || (r->failed && !r->stop_wanted && r->managed));

    return r->assigned != NULL && r->next > ROLE_STOPPED && !is_stopped_everywhere_first(r) &&
           ends_with(r, TASK_START, TASK_STOP, there);
}

static bool primitive_is_promoted(const pe_rsc *r)
{
    return r->role == ROLE_PROMOTED && primitive_serves(r);
}

static bool primitive_will_be_promoted(const pe_rsc *r)
{
    return r->next == ROLE_PROMOTED && primitive_will_serve(r) &&
           ends_with(r, TASK_PROMOTE, TASK_DEMOTE,
                     primitive_is_promoted(r) && serving_node(r) == r->assigned);
}

bool serves(const pe_rsc *r)
{
    return holds(r, primitive_serves);
}

bool will_serve(const pe_rsc *r)
{
    return holds(r, primitive_will_serve);
}

bool is_promoted(const pe_rsc *r)
{
    return holds(r, primitive_is_promoted);
}

bool will_be_promoted(const pe_rsc *r)
{
    return holds(r, primitive_will_be_promoted);
}
