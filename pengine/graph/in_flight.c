/* Marks the actions that have to wait for an operation in flight (doc/design/transitions.md). The DC does not
 * run them. It decides again when that operation has ended. */
#include "pengine/graph/graph.h"

static const char *history_name(const pe_rsc *r)
{
    return r->hname != NULL ? r->hname : r->id;
}

void pe_hold_action(const pe_action *a, const pe_rsc *holder)
{
    if (a->triggers != NULL) {
        xml_set(a->triggers->parent, "held-by", history_name(holder));
    }
}

/* Of the actions that the graph lacks, only these pass an order on: they stand for the operation's end in its
 * group or clone, or for clone-min. Any other has been done, and what follows it need not wait. */
static bool marks_the_end(const pe_action *a, const pe_rsc *r)
{
    enum pe_task end = r->activation == TASK_START ? TASK_STARTED : TASK_PROMOTED;

    if (!(a->flags & AF_PSEUDO) || a->rsc == NULL) {
        return (a->flags & AF_PSEUDO) != 0;
    }
    return pe_outer(a->rsc) == pe_outer(r) &&
           (a->task == end || a->task == TASK_NOTIFY || a->task == TASK_NOTIFIED);
}

/* An earlier DC has requested the start or promotion. The history counts it as done, so the graph makes
 * nothing wait for it. The links of the action still show what would have waited. A fencing never waits,
 * because the operation may need it in order to end. */
static void hold_followers(const pe_rsc *r, const struct pe_keyset *awaited, GHashTable *seen)
{
    GQueue open = G_QUEUE_INIT;

    for (uint32_t i = 0; i < awaited->actions.n; i++) {
        g_queue_push_tail(&open, awaited->actions.v[i]);
    }
    for (pe_action *a = g_queue_pop_head(&open); a != NULL; a = g_queue_pop_head(&open)) {
        if (a->task == TASK_STONITH || !g_hash_table_add(seen, a)) {
            continue;
        }
        pe_hold_action(a, r);
        for (uint32_t i = 0; i < a->after.n; i++) {
            pe_action *next = a->after.v[i].action;

            if (a->after.v[i].flags != LF_NONE && ((next->flags & AF_IN_GRAPH) || marks_the_end(next, r))) {
                g_queue_push_tail(&open, next);
            }
        }
    }
}

/* No result comes from a node that is to be fenced. */
static bool activation_will_end(const pe_rsc *r)
{
    return r->activating_on != NULL && pe_clean(r->activating_on);
}

static void list_resources(GPtrArray *list, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        g_ptr_array_add(list, resources->v[i]);
        list_resources(list, &resources->v[i]->children);
    }
}

void pe_hold_for_in_flight(pe_sched *s)
{
    g_autoptr(GPtrArray) resources = g_ptr_array_new();
    g_autoptr(GPtrArray) carried = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    list_resources(resources, &s->resources);
    for (guint i = 0; i < resources->len; i++) {
        pe_rsc *r = resources->pdata[i];

        if (r->carried) {
            g_ptr_array_add(carried, r);
            xml_set(xml_add(s->graph, "carried"), "id", history_name(r));
        } else if (activation_will_end(r)) {
            hold_followers(r, pe_key(s, r, r->activation), seen);
        }
    }
    if (carried->len > 0) {
        pe_hold_tied(s, resources, carried);
    }
}
