/* Which stops a probe's answer can make needless (doc/design/claims.md).
 *
 * The plan takes a resource for stopped, although it probably runs. It may therefore restart or move others,
 * and those stops have to wait for the probe. Any other stop is due whatever the probe finds. */
#include "pengine/own/own.h"

/* A unit is a whole top-level resource, or an action that has no resource, such as that of a set. */
static const void *unit_of(const pe_rsc *r, const pe_action *a)
{
    return r != NULL ? (const void *)pe_outer(r) : a;
}

static void add_neighbour(GHashTable *neighbours, const void *unit, const void *other)
{
    GPtrArray *list = g_hash_table_lookup(neighbours, unit);

    if (list == NULL) {
        list = g_ptr_array_new();
        g_hash_table_insert(neighbours, (gpointer)unit, list);
    }
    g_ptr_array_add(list, (gpointer)other);
}

static void join(GHashTable *neighbours, const void *unit, const void *other)
{
    if (unit != other) {
        add_neighbour(neighbours, unit, other);
        add_neighbour(neighbours, other, unit);
    }
}

/* Many resources are ordered with such an action, and have nothing else in common. */
static bool is_of_node(const pe_action *a)
{
    return a != NULL && (a->task == TASK_STONITH || a->task == TASK_SHUTDOWN);
}

/* Sets, shared capacity, containers and remote connections have all become orderings by now. */
static void join_ordered(GHashTable *neighbours, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->n_orderings; i++) {
        const pe_ordering *o = s->orderings[i];

        if (!is_of_node(o->first) && !is_of_node(o->then)) {
            join(neighbours, unit_of(o->first_rsc, o->first), unit_of(o->then_rsc, o->then));
        }
    }
}

/* Between nodes of equal score the number of their resources decides, and the probe may change that. */
static bool moves_for_balance(const pe_rsc *r)
{
    if (r->variant != PE_PRIMITIVE || r->assigned == NULL || r->running.n != 1 ||
        pe_runs_on(r, r->assigned)) {
        return false;
    }
    const struct pe_entry *present = pe_entry_of(&r->allowed, r->running.v[0]);

    return pe_entry_available(&r->allowed, r->running.v[0], true) && present->score >= r->assigned_score;
}

static void read_resources(GHashTable *neighbours, const struct pe_rsc_vec *resources, GQueue *open)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        for (uint32_t k = 0; k < r->this_with.n; k++) {
            join(neighbours, pe_outer(r), pe_outer(r->this_with.v[k]->primary));
        }
        if (moves_for_balance(r)) {
            g_queue_push_tail(open, (gpointer)pe_outer(r));
        }
        read_resources(neighbours, &r->children, open);
    }
}

/* The plan leaves it where it is, but no longer places there what is colocated with it. */
static bool stays_only_as_unmanaged(const pe_rsc *r)
{
    return !r->managed && r->running.n == 1 && pe_entry_available(&r->allowed, r->running.v[0], false) &&
           !pe_entry_available(&r->allowed, r->running.v[0], true);
}

/* Many resources depend on one clone, for example. While that stays as it is, it passes nothing on. */
static GHashTable *unchanged_units(const pe_sched *s, const struct pe_rsc_vec *doubted)
{
    GHashTable *units = g_hash_table_new(NULL, NULL);

    for (uint32_t i = 0; i < s->resources.n; i++) {
        g_hash_table_add(units, s->resources.v[i]);
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        bool changes_role = a->task == TASK_START || a->task == TASK_STOP || a->task == TASK_PROMOTE ||
                            a->task == TASK_DEMOTE;

        if (changes_role && a->rsc != NULL &&
            (!(a->flags & AF_OPTIONAL) || stays_only_as_unmanaged(a->rsc))) {
            g_hash_table_remove(units, pe_outer(a->rsc));
        }
    }
    for (uint32_t i = 0; i < doubted->n; i++) {
        g_hash_table_remove(units, pe_outer(doubted->v[i]));
    }
    return units;
}

GHashTable *own_related_to(const pe_sched *s, const struct pe_rsc_vec *doubted)
{
    g_autoptr(GHashTable) neighbours =
        g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) unchanged = unchanged_units(s, doubted);
    GHashTable *related = g_hash_table_new(NULL, NULL);
    GQueue open = G_QUEUE_INIT;

    join_ordered(neighbours, s);
    read_resources(neighbours, &s->resources, &open);
    for (uint32_t i = 0; i < doubted->n; i++) {
        g_queue_push_tail(&open, (gpointer)pe_outer(doubted->v[i]));
    }
    for (gpointer unit = g_queue_pop_head(&open); unit != NULL; unit = g_queue_pop_head(&open)) {
        const GPtrArray *others = g_hash_table_lookup(neighbours, unit);

        if (!g_hash_table_add(related, unit) || others == NULL || g_hash_table_contains(unchanged, unit)) {
            continue;
        }
        for (guint i = 0; i < others->len; i++) {
            g_queue_push_tail(&open, others->pdata[i]);
        }
    }
    return related;
}

GHashTable *own_recovery_steps(const pe_sched *s)
{
    GHashTable *steps = g_hash_table_new(NULL, NULL);
    GQueue open = G_QUEUE_INIT;

    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];
        bool takes_down = a->task == TASK_STOP || a->task == TASK_DEMOTE;

        if (takes_down && a->rsc != NULL && a->rsc->variant == PE_PRIMITIVE && a->rsc->failed) {
            g_queue_push_tail(&open, a);
        }
    }
    for (pe_action *a = g_queue_pop_head(&open); a != NULL; a = g_queue_pop_head(&open)) {
        bool is_planned = !(a->flags & AF_OPTIONAL) || (a->flags & AF_PRINT);

        if (!is_planned || !g_hash_table_add(steps, a)) {
            continue;
        }
        for (uint32_t i = 0; i < a->before.n; i++) {
            if (a->before.v[i].flags != LF_NONE) {
                g_queue_push_tail(&open, a->before.v[i].action);
            }
        }
    }
    return steps;
}

void own_add_with_inputs(pe_sched *s, GHashTable *actions, pe_action *last)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    for (g_ptr_array_add(open, last); open->len > 0;) {
        pe_action *a = g_ptr_array_steal_index(open, open->len - 1);

        if (a == NULL || !pe_eligible(s, a) || !g_hash_table_add(actions, a)) {
            continue;
        }
        for (uint32_t i = 0; i < a->before.n; i++) {
            if (a->before.v[i].flags != LF_NONE) {
                g_ptr_array_add(open, a->before.v[i].action);
            }
        }
    }
}
