/* Why an action that the scheduler wants cannot be executed. */
#include "analysis/diagnosis/parts.h"

#define LINKS_THAT_BLOCK (LF_RUN_LEFT | LF_PROBE | LF_RESTART | LF_ASYM | LF_ANY_OF)

static void why_action(struct inquiry *q, const pe_rsc *r, const pe_action *a);

/* Whether other is neither r nor a part of it, nor the clone or group around it. */
static bool is_another(const pe_rsc *r, const pe_rsc *other)
{
    return other != NULL && !is_within(r, other) && !is_within(other, r);
}

static void why_earlier(struct inquiry *q, const pe_rsc *r, const pe_action *first)
{
    enum pcmk_task task = pe_task_uncompleted(first->task);
    /* it only stands between the action that the constraint names and the one that waits */
    bool is_notification = first->task == TASK_NOTIFY || first->task == TASK_NOTIFIED;

    if (first->task == TASK_STONITH && first->node != NULL && !node_can_run(first->node)) {
        why_unavailable(q, first->node);
    } else if (first->task == TASK_MONITOR && first->node != NULL && !node_can_run(first->node)) {
        tell(q, (struct clause){WHY_UNPROBED, .rsc = first->rsc, .node = first->node, .step = true,
                                .says = "has yet to be probed on"});
        why_unavailable(q, first->node);
    } else if (!is_another(r, first->rsc) || is_notification) {
        why_action(q, r, first);
    } else {
        unsigned roots = q->roots;

        why_ordered_after(q, r, first->rsc, task);
        if (q->roots == roots) {
            why_action(q, first->rsc, first);
        }
    }
}

/* The flags of a group's or clone's action do not always show what its members cannot do. */
static bool cannot_run(const pe_action *a)
{
    bool of_collective = a->rsc != NULL && a->rsc->variant != PE_PRIMITIVE;

    return !(a->flags & AF_RUNNABLE) || (of_collective && a->task == TASK_STARTED && !will_serve(a->rsc)) ||
           (of_collective && a->task == TASK_PROMOTED && !will_be_promoted(a->rsc));
}

static bool blocks(const struct pe_link *link)
{
    const pe_action *first = link->action;
    bool not_needed = link->flags == LF_RESTART && (first->flags & AF_OPTIONAL);

    return (link->flags & LINKS_THAT_BLOCK) && cannot_run(first) && !not_needed;
}

static void why_linked(struct inquiry *q, const pe_rsc *r, const pe_action *a, unsigned roots)
{
    for (uint32_t i = 0; a != NULL && q->roots == roots && i < a->before.n; i++) {
        if (blocks(&a->before.v[i])) {
            why_earlier(q, r, a->before.v[i].action);
        }
    }
}

/* A mandatory ordering whose first action does not even exist leaves no link behind. */
static void why_first_is_missing(struct inquiry *q, const pe_rsc *r, const pe_action *a, unsigned roots)
{
    for (uint32_t i = 0; i < q->s->n_orderings && q->roots == roots; i++) {
        const pe_ordering *o = q->s->orderings[i];
        const char *first, *task;
        uint32_t interval;

        if (!(o->flags & LF_PULL_THEN) || !is_another(r, o->first_rsc) || o->then_key == NULL ||
            o->then_key->key != a->key || o->first_key == NULL || o->first_key->actions.n > 0 ||
            !pe_parse_op_key(q->s, o->first_key->key, &first, &task, &interval)) {
            continue;
        }
        why_ordered_after(q, r, o->first_rsc, pe_task_uncompleted(task_named(task)));
        if (q->roots == roots) {
            tell(q, (struct clause){WHY_ORDER, o->id, .rsc = o->first_rsc,
                                    .says = pe_printf(q->s, "has no action %s to wait for", task)});
        }
    }
}

/* Unfencing and live migration also hold an action back through weaker links, and through later actions. */
static void why_otherwise_linked(struct inquiry *q, const pe_rsc *r, const pe_action *a, unsigned roots)
{
    for (uint32_t i = 0; q->roots == roots && i < a->before.n + a->after.n; i++) {
        bool later = i >= a->before.n;
        const struct pe_link *link = later ? &a->after.v[i - a->before.n] : &a->before.v[i];
        uint32_t kinds = later ? LF_PULL_FIRST | LF_PULL_FIRST_MIG : LF_PULL_THEN | LF_PULL_THEN_NODE;

        if ((link->flags & kinds) && !(link->action->flags & AF_RUNNABLE)) {
            why_earlier(q, r, link->action);
        }
    }
}

static void why_action(struct inquiry *q, const pe_rsc *r, const pe_action *a)
{
    const pe_sched *s = q->s;
    const pe_node *n = a->flags & AF_PSEUDO ? NULL : a->node;
    unsigned roots = q->roots;

    if (!ask(q, ASK_UNRUNNABLE, a, NULL)) {
        return;
    }
    if (a->needs != NEEDS_NOTHING && !s->quorum && s->no_quorum_policy != QUORUM_IGNORE) {
        why_no_quorum(q);
    } else if (n != NULL && (!pe_clean(n) || n->pending || (n->conn != NULL && !will_serve(n->conn)))) {
        if (a->task == TASK_STOP && a->rsc != NULL) {
            tell(q, (struct clause){WHY_ON_LOST_NODE, .rsc = a->rsc, .node = n, .step = true,
                                    .says = "may still be active on"});
        }
        why_unavailable(q, n);
    } else if (a->rsc != NULL && a->rsc->variant == PE_PRIMITIVE && !a->rsc->managed) {
        why_unmanaged(q, a->rsc);
    }
    if (q->roots == roots && a->rsc != NULL && a->rsc->variant == PE_PRIMITIVE) {
        why_claimed(q, a->rsc);
    }
    why_linked(q, r, a, roots);
    /* what a group or clone is ordered after holds its members back directly */
    for (pe_rsc *around = a->rsc != NULL ? a->rsc->parent : NULL; around != NULL; around = around->parent) {
        why_linked(q, r, pe_find_first(around, a->task, NULL), roots);
    }
    why_first_is_missing(q, r, a, roots);
    why_otherwise_linked(q, r, a, roots);
    /* that of a group or clone stands for those of its members */
    for (uint32_t i = 0; q->roots == roots && a->rsc != NULL && i < a->rsc->children.n; i++) {
        const pe_action *part = pe_find_first(a->rsc->children.v[i], pe_task_uncompleted(a->task), NULL);

        if (part != NULL && !(part->flags & AF_RUNNABLE)) {
            why_earlier(q, r, part);
        }
    }
    answered(q);
}

static void why_primaries(struct inquiry *q, const pe_rsc *r)
{
    unsigned roots = q->roots;

    for (const pe_rsc *part = r; part != NULL && q->roots == roots; part = part->parent) {
        for (uint32_t i = 0; i < part->this_with.n && q->roots == roots; i++) {
            why_primary_is_missing(q, r, part->this_with.v[i]);
        }
    }
}

/* member: an action of the circle. */
static void tell_circle(struct inquiry *q, const pe_rsc *r, const pe_action *member)
{
    g_autoptr(GPtrArray) ids = g_ptr_array_new();
    const char *says = "waits for actions that wait for each other";
    const pe_action *then = member;

    do {
        const pe_action *first = awaited_by(then);

        if (then->rsc != NULL && is_another(then->rsc, first->rsc)) {
            add_ordering_ids(&q->d->reader, first->rsc, then->rsc, ids);
        }
        then = first;
    } while (then != member);
    if (ids->len > 0) {
        says = pe_printf(q->s, "%s, in a circle through the ordering%s %s", says, ids->len > 1 ? "s" : "",
                         list_text(q->s, ids));
    }
    tell(q, (struct clause){WHY_CIRCLE, ids->len > 0 ? ids->pdata[0] : NULL, .rsc = r, .says = says});
}

/* At the end of the chain is an action that is not in the graph, unless the chain is a loop. */
static void why_stuck(struct inquiry *q, const pe_rsc *r, const pe_action *a)
{
    for (uint32_t steps = 0; awaited_by(a) != NULL && steps < q->s->actions.n; steps++) {
        a = awaited_by(a);
    }
    if (awaited_by(a) != NULL) {
        tell_circle(q, r, a);
        return;
    }
    const char *what =
        a->rsc != NULL
            ? pe_printf(q->s, "the %s of %s", task_noun(pe_task_uncompleted(a->task)), name_of(q->s, a->rsc))
            : a->key;

    tell(q, (struct clause){WHY_INVALID_TRANSITION, .rsc = r, .value = what});
    if (a->rsc != NULL && !a->rsc->managed) {
        why_unmanaged(q, a->rsc);
    } else if (!(a->flags & AF_RUNNABLE)) {
        why_action(q, r, a);
    }
}

void why_unrunnable(struct inquiry *q, const pe_rsc *r, const pe_action *a)
{
    unsigned roots = q->roots;

    if (a != NULL && (a->flags & AF_STUCK)) {
        why_stuck(q, r, a);
    } else if (a != NULL) {
        why_action(q, r, a);
    }
    if (q->roots == roots) {
        why_primaries(q, r);
    }
    if (q->roots == roots && !q->s->quorum && q->s->no_quorum_policy != QUORUM_IGNORE) {
        why_no_quorum(q);
    }
}

void why_stop_is_blocked(struct inquiry *q, const pe_action *stop)
{
    unsigned roots = q->roots;

    tell(q, (struct clause){WHY_ORDER, .rsc = stop->rsc, .node = stop->node, .step = true,
                            .says = "cannot be stopped on"});
    why_unrunnable(q, stop->rsc, stop);
    /* The stop of a blocked resource holds a later stop back through any link. */
    for (uint32_t i = 0; q->roots == roots && i < stop->before.n; i++) {
        const pe_action *first = stop->before.v[i].action;

        if (first->task == TASK_STOP && is_another(stop->rsc, first->rsc) && first->rsc->blocked) {
            tell(q, (struct clause){WHY_ORDER, .rsc = first->rsc, .step = true, .says = "has to stop first"});
            why_blocked(q, first->rsc);
        }
    }
}

const pe_action *blocked_stop(const pe_rsc *r)
{
    for (uint32_t i = 0; r->managed && i < r->actions.n; i++) {
        const pe_action *a = r->actions.v[i];
        bool is_wanted = a->task == TASK_STOP && !(a->flags & (AF_OPTIONAL | AF_PSEUDO));

        if (is_wanted && a->node != NULL && pe_clean(a->node) && pe_runs_on(r, a->node) && !is_executed(a)) {
            return a;
        }
    }
    return NULL;
}
