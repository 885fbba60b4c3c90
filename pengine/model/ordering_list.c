/* The list of orderings, to which every stage adds. */
#include "pengine/model/pe.h"

static pe_ordering *append(pe_sched *s)
{
    pe_ordering *o = pe_alloc(s, sizeof(*o));

    if (s->n_orderings == s->cap_orderings) {
        s->orderings = pe_grow(s, s->orderings, &s->cap_orderings, s->n_orderings, sizeof(pe_ordering *));
    }
    s->orderings[s->n_orderings++] = o;
    return o;
}

static bool is_ancestor(const pe_rsc *ancestor, const pe_rsc *r)
{
    for (r = r->parent; r != NULL; r = r->parent) {
        if (r == ancestor) {
            return true;
        }
    }
    return false;
}

static enum pcmk_task side_task(const pe_action *a, const struct pe_keyset *key, const pe_rsc *r)
{
    if (a != NULL) {
        return a->task;
    }
    for (int i = 1; key != NULL && i < TASK_COUNT; i++) {
        if (r->fixed[i] == key) {
            return (enum pcmk_task)i;
        }
    }
    return TASK_OTHER;
}

/* What an ordering means when one side moves by live migration. */
static void add_migration_orderings(pe_sched *s, const pe_ordering *o)
{
    pe_rsc *first = o->first_rsc, *then = o->then_rsc;
    enum pcmk_task first_task, then_task;
    uint32_t flags = LF_SEQ;

    if (first == NULL || then == NULL || first == then || (!first->migratable && !then->migratable) ||
        is_ancestor(first, then) || is_ancestor(then, first)) {
        return;
    }
    if (o->first != NULL && (o->first->flags & AF_MIG) && o->first->node != NULL &&
        o->first->node->conn == then) {
        return; /* it needs that connection also if it migrates: before_stop() in actions/remote.c */
    }
    first_task = side_task(o->first, o->first_key, first);
    then_task = side_task(o->then, o->then_key, then);
    if (first->migratable) {
        flags |= LF_NOMIG_FIRST;
    }
    if (first_task == TASK_START && then_task == TASK_START) {
        if (first->migratable && then->migratable) {
            pe_order_full(s, NULL, first, pe_key(s, first, TASK_MIGRATE_FROM), NULL, then,
                          pe_key(s, then, TASK_MIGRATE_TO), NULL, LF_SEQ);
        }
        if (then->migratable) {
            pe_order_full(s, NULL, first, pe_key(s, first, TASK_START), NULL, then,
                          pe_key(s, then, TASK_MIGRATE_TO), NULL, flags);
        }
    } else if (then->migratable && first_task == TASK_STOP && then_task == TASK_STOP) {
        pe_order_full(s, NULL, first, pe_key(s, first, TASK_STOP), NULL, then,
                      pe_key(s, then, TASK_MIGRATE_TO), NULL, flags);
        if (then->partial_target != NULL) {
            pe_order_full(s, NULL, first, pe_key(s, first, TASK_STOP), NULL, then,
                          pe_key(s, then, TASK_MIGRATE_FROM), NULL, flags);
        }
    } else if (first_task == TASK_PROMOTE && then_task == TASK_START && then->migratable) {
        pe_order_full(s, NULL, first, pe_key(s, first, TASK_PROMOTE), NULL, then,
                      pe_key(s, then, TASK_MIGRATE_TO), NULL, LF_SEQ);
    } else if (first_task == TASK_DEMOTE && then_task == TASK_STOP && then->migratable) {
        pe_order_full(s, NULL, first, pe_key(s, first, TASK_DEMOTE), NULL, then,
                      pe_key(s, then, TASK_MIGRATE_TO), NULL, LF_SEQ);
        if (then->partial_target != NULL) {
            pe_order_full(s, NULL, first, pe_key(s, first, TASK_DEMOTE), NULL, then,
                          pe_key(s, then, TASK_MIGRATE_FROM), NULL, LF_SEQ);
        }
    }
}

void pe_order_full(pe_sched *s, const char *id, pe_rsc *first_rsc, struct pe_keyset *first_key,
                   pe_action *first, pe_rsc *then_rsc, struct pe_keyset *then_key, pe_action *then,
                   uint32_t flags)
{
    pe_ordering *o;

    if ((first == NULL && first_rsc == NULL) || (then == NULL && then_rsc == NULL)) {
        return;
    }
    o = append(s);
    *o = (pe_ordering){
        .id = id,
        .first_rsc = first_rsc,
        .then_rsc = then_rsc,
        .first_key = first_key,
        .then_key = then_key,
        .first = first,
        .then = then,
        .flags = flags,
    };
    if (o->first_rsc == NULL && first != NULL) {
        o->first_rsc = first->rsc;
    }
    if (o->then_rsc == NULL && then != NULL) {
        o->then_rsc = then->rsc;
    }
    add_migration_orderings(s, o);
}

void pe_order(pe_sched *s, pe_rsc *first, enum pcmk_task first_task, pe_rsc *then, enum pcmk_task then_task,
              uint32_t flags)
{
    pe_order_full(s, NULL, first, pe_key(s, first, first_task), NULL, then, pe_key(s, then, then_task), NULL,
                  flags);
}
