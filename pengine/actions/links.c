/* Orderings become links between actions. */
#include "pengine/actions/actions.h"

/* ---- orderings to links ---- */

static void link_then(pe_sched *s, pe_rsc *then_rsc, pe_action *first, const pe_ordering *o)
{
    uint32_t flags = o->flags;

    if (first != NULL && first->rsc == then_rsc && (first->flags & AF_DANGLE)) {
        flags &= ~(uint32_t)LF_PULL_THEN;
    }
    if (o->then != NULL) {
        if (first != NULL) {
            pe_link(s, first, o->then, flags);
        }
        return;
    }
    for (uint32_t i = 0; o->then_key != NULL && i < o->then_key->actions.n; i++) {
        if (first != NULL) {
            pe_link(s, first, o->then_key->actions.v[i], flags);
        } else if (flags & LF_PULL_THEN) {
            o->then_key->actions.v[i]->flags &= ~(uint32_t)AF_RUNNABLE;
        }
    }
}

static const char *task_in_key(pe_sched *s, const pe_rsc *r, const char *key)
{
    const char *rest = key + strlen(r->id) + 1, *last = strrchr(rest, '_');

    return last == NULL ? rest : pe_strndup(s, rest, (size_t)(last - rest));
}

/* The first action does not exist: create it, unless the resource's state says it never will. */
static pe_action *missing_first(pe_sched *s, const pe_ordering *o)
{
    pe_rsc *r = o->first_rsc;
    enum pcmk_role state;
    const char *name;
    enum pcmk_task task;

    if (r == o->then_rsc || o->first_key == NULL) {
        return NULL;
    }
    name = task_in_key(s, r, o->first_key->key);
    task = task_named(name);
    state = pe_state(r, true);
    if ((state == ROLE_STOPPED && task == TASK_STOP) || (state == ROLE_UNPROMOTED && task == TASK_DEMOTE)) {
        return NULL;
    }
    return pe_action_get(s, r, o->first_key, name, NULL, true, o->id);
}

static void apply_ordering(pe_sched *s, const pe_ordering *o)
{
    uint32_t n;

    if (o->first_rsc == NULL) {
        if (o->then_rsc != NULL) {
            link_then(s, o->then_rsc, o->first, o);
        } else {
            pe_link(s, o->first, o->then, o->flags);
        }
        return;
    }
    if (o->first != NULL) {
        if (o->then_rsc == NULL) {
            pe_link(s, o->first, o->then, o->flags);
        } else {
            link_then(s, o->then_rsc, o->first, o);
        }
        return;
    }
    n = o->first_key == NULL ? 0 : o->first_key->actions.n;
    if (n == 0) {
        pe_action *created = missing_first(s, o);

        if (created == NULL) {
            return;
        }
        n = 1;
    }
    for (uint32_t i = 0; i < n; i++) {
        pe_action *first = o->first_key->actions.v[i];

        if (o->then_rsc == NULL) {
            pe_link(s, first, o->then, o->flags);
        } else {
            link_then(s, o->then_rsc, first, o);
        }
    }
}

/* ---- links that cannot hold ---- */

/* Each action is looked at once: ways that part and meet again would multiply. */
static bool leads_to(pe_sched *s, const pe_action *target, pe_action *then, struct pe_link *l)
{
    pe_action *a = l->action;

    if (a->flags & AF_TRACK || !pe_input_accepted(s, then, l)) {
        return false;
    }
    if (a == target) {
        return true;
    }
    a->flags |= AF_TRACK;
    PE_PUSH(s, &s->priv->tracked, a);
    for (uint32_t i = a->before.n; i > 0; i--) {
        if (leads_to(s, target, a, &a->before.v[i - 1])) {
            return true;
        }
    }
    return false;
}

static bool leads_back(pe_sched *s, pe_action *then, struct pe_link *l)
{
    struct pe_action_vec *tracked = &s->priv->tracked;
    bool found = leads_to(s, then, then, l);

    while (tracked->n > 0) {
        tracked->v[--tracked->n]->flags &= ~(uint32_t)AF_TRACK;
    }
    return found;
}

bool pe_link_is_invalid(const pe_action *then, const struct pe_link *l)
{
    const pe_action *a = l->action;

    return !(l->flags & LF_KEEP) && a->rsc != NULL && then->rsc != NULL && a->node != NULL &&
           pe_node_container(a->node) == then->rsc && l->flags != LF_NONE;
}

static void disable_invalid(pe_sched *s, pe_action *then)
{
    for (uint32_t i = then->before.n; i > 0; i--) {
        struct pe_link *l = &then->before.v[i - 1];
        pe_action *a = l->action;

        if (pe_link_is_invalid(then, l)) {
            pe_message(s, PE_WARNING, "ordering_is_invalid", "Invalid ordering constraint between %s and %s",
                       a->rsc->id, then->rsc->id);
            l->flags = LF_NONE;
        }
        if (l->flags == LF_LOAD && then->task == TASK_MIGRATE_TO && leads_back(s, then, l)) {
            l->flags = LF_NONE;
        }
    }
}

/* ---- large ordered clones ---- */

static bool will_run(pe_sched *s, pe_action *a)
{
    return (pe_variant_flags(s, a, NULL) & (AF_OPTIONAL | AF_RUNNABLE)) == AF_RUNNABLE;
}

/* Each instance that starts, or stops, waits for the one before it that does. */
static void chain_instances(pe_sched *s, const pe_rsc *clone, enum pcmk_task task)
{
    const struct pe_action_vec *previous = NULL;
    uint32_t n = clone->children.n;

    for (uint32_t i = 0; i < n; i++) {
        const struct pe_action_vec *v =
            pe_actions_of(clone->children.v[task == TASK_START ? i : n - 1 - i], task);
        bool acts = false;

        for (uint32_t k = 0; k < v->n; k++) {
            if (!will_run(s, v->v[k])) {
                continue;
            }
            acts = true;
            for (uint32_t j = 0; previous != NULL && j < previous->n; j++) {
                pe_link(s, previous->v[j], v->v[k], LF_SEQ);
            }
            pe_propagate(s, v->v[k]);       /* it waits for the end of a group's action */
        }
        previous = acts ? v : previous;
    }
}

static void order_large_clone(pe_sched *s, pe_rsc *r)
{
    pe_rsc *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;

    if (pe_is_clone(clone) && clone->clone->ordered && clone->children.n > PE_MAX_PAIRED_INSTANCES) {
        pe_sort_by_number(clone->children.v, clone->children.n);
        chain_instances(s, clone, TASK_STOP);
        chain_instances(s, clone, TASK_START);
    }
}

/* ---- the stages ---- */

void pe_propagate_all(pe_sched *s)
{
    for (uint32_t i = s->actions.n; i > 0; i--) {
        pe_propagate(s, s->actions.v[i - 1]);
    }
}

void pe_apply_orderings(pe_sched *s)
{
    for (uint32_t i = 0; i < s->n_orderings; i++) {
        apply_ordering(s, s->orderings[i]);
    }
    for (uint32_t i = s->actions.n; i > 0; i--) {
        pe_block_dependents(s, s->actions.v[i - 1]);
    }
}

void pe_order_large_clones(pe_sched *s)
{
    for (uint32_t i = 0; i < s->resources.n; i++) {
        order_large_clone(s, s->resources.v[i]);
    }
}

void pe_disable_invalid_links(pe_sched *s)
{
    for (uint32_t i = s->actions.n; i > 0; i--) {
        disable_invalid(s, s->actions.v[i - 1]);
    }
}
