/* What is tied to an operation that the DC carries into an early decision (doc/design/transitions.md).
 *
 * The result of that operation is not known yet, so every plan that it could change has to wait. The ties
 * are therefore read from the configuration's relations, whether this decision makes use of them or not.
 * They join units. A unit is a whole top-level resource, or an action that has no resource. */
#include "pengine/graph/graph.h"

struct ties {
    GHashTable *holds;   /* unit -> GPtrArray of the units that wait if it waits */
    GHashTable *holders; /* unit that waits -> the carried resource that it waits for */
};

static const void *unit_of(const pe_rsc *r, const pe_action *a)
{
    return r != NULL ? (const void *)pe_outer(r) : a;
}

static void holds(struct ties *ties, const void *unit, const void *other)
{
    GPtrArray *list = g_hash_table_lookup(ties->holds, unit);

    if (list == NULL) {
        list = g_ptr_array_new();
        g_hash_table_insert(ties->holds, (gpointer)unit, list);
    }
    g_ptr_array_add(list, (gpointer)other);
}

static void tie(struct ties *ties, const void *unit, const void *other)
{
    if (unit != other) {
        holds(ties, unit, other);
        holds(ties, other, unit);
    }
}

/* Many resources are ordered with such an action, and have nothing else in common. */
static bool is_of_node(const pe_action *a)
{
    return a != NULL && (a->task == TASK_STONITH || a->task == TASK_SHUTDOWN);
}

/* ---- the ties ---- */

/* Sets, clone-min, shared capacity and remote connections have all become orderings by now. */
static void tie_ordered(struct ties *ties, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->n_orderings; i++) {
        const pe_ordering *o = s->orderings[i];

        if (!is_of_node(o->first) && !is_of_node(o->then)) {
            tie(ties, unit_of(o->first_rsc, o->first), unit_of(o->then_rsc, o->then));
        }
    }
}

static void tie_colocated(struct ties *ties, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->this_with.n; i++) {
        tie(ties, pe_outer(r), pe_outer(r->this_with.v[i]->primary));
    }
    if (r->container != NULL) {
        tie(ties, pe_outer(r), pe_outer(r->container));
    }
}

/* A fencing erases the node's history, so no later decision could notify anybody of the stops that it has
 * implied. It therefore waits with every resource on that node. It also needs its devices. */
static void tie_fencing(struct ties *ties, const pe_action *fencing, const GPtrArray *resources)
{
    for (uint32_t i = 0; i < fencing->node->running.n; i++) {
        holds(ties, pe_outer(fencing->node->running.v[i]), fencing);
    }
    for (guint i = 0; i < resources->len; i++) {
        const pe_rsc *r = resources->pdata[i];

        if (r->fencedev) {
            holds(ties, pe_outer(r), fencing);
        }
    }
}

/* No unit may begin a plan that it cannot finish. */
static void tie_inputs(struct ties *ties, const pe_action *a)
{
    for (uint32_t i = 0; i < a->n_inputs; i++) {
        const pe_action *input = a->inputs[i].action;

        if (a->inputs[i].accepted) {
            holds(ties, unit_of(input->rsc, input), unit_of(a->rsc, a));
        }
    }
}

/* ---- what waits ---- */

static void hold(struct ties *ties, const void *unit, const pe_rsc *holder)
{
    GQueue open = G_QUEUE_INIT;

    for (; unit != NULL; unit = g_queue_pop_head(&open)) {
        const GPtrArray *others = g_hash_table_lookup(ties->holds, unit);

        if (g_hash_table_contains(ties->holders, unit)) {
            continue;
        }
        g_hash_table_insert(ties->holders, (gpointer)unit, (gpointer)holder);
        for (guint i = 0; others != NULL && i < others->len; i++) {
            g_queue_push_tail(&open, others->pdata[i]);
        }
    }
}

/* A reference to another rule is not followed, and counts as "yes". */
static bool may_read_attributes(const xmlNode *rule)
{
    static const char *const fixed[] = {"#uname", "#id", "#kind", "#cluster-name", NULL};
    const char *name = xml_get(rule, "attribute");

    if (xml_get(rule, "id-ref") != NULL || xml_get(rule, "score-attribute") != NULL) {
        return true;
    }
    xml_foreach(part, rule, NULL) {
        if (may_read_attributes(part)) {
            return true;
        }
    }
    return name != NULL && !g_strv_contains(fixed, name);
}

/* Any agent may be about to set the attribute by which a rule places another resource. */
static void hold_placed_by_attributes(struct ties *ties, const pe_sched *s, const pe_rsc *holder)
{
    for (uint32_t i = 0; i < s->locations.n; i++) {
        const pe_location *location = s->locations.v[i];

        if (location->rule != NULL && may_read_attributes(location->rule)) {
            hold(ties, pe_outer(location->rsc), holder);
        }
    }
}

/* These concern all resources of a node, and recover none. */
static void hold_changes_of_nodes(struct ties *ties, const pe_sched *s, const pe_rsc *holder)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (a->task == TASK_SHUTDOWN || a->task == TASK_MAINTENANCE_NODES) {
            hold(ties, a, holder);
        }
    }
}

static void read_ties(struct ties *ties, const pe_sched *s, const GPtrArray *resources)
{
    tie_ordered(ties, s);
    for (guint i = 0; i < resources->len; i++) {
        tie_colocated(ties, resources->pdata[i]);
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        tie_inputs(ties, a);
        if (a->task == TASK_STONITH && a->node != NULL) {
            tie_fencing(ties, a, resources);
        }
    }
}

void pe_hold_tied(const pe_sched *s, const GPtrArray *resources, const GPtrArray *carried)
{
    struct ties ties = {
        .holds = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref),
        .holders = g_hash_table_new(NULL, NULL),
    };

    read_ties(&ties, s, resources);
    for (guint i = 0; i < carried->len; i++) {
        hold(&ties, pe_outer(carried->pdata[i]), carried->pdata[i]);
    }
    hold_placed_by_attributes(&ties, s, carried->pdata[0]);
    hold_changes_of_nodes(&ties, s, carried->pdata[0]);
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        const pe_rsc *holder = g_hash_table_lookup(ties.holders, unit_of(a->rsc, a));

        if (holder != NULL) {
            pe_hold_action(a, holder);
        }
    }
    g_hash_table_destroy(ties.holds);
    g_hash_table_destroy(ties.holders);
}
