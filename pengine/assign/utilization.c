/* Utilization: what a resource and those colocated with it need, and where it fits. */
#include "pengine/assign/assign.h"

#include <stdio.h>

static int limited(long long value)
{
    return (int)CLAMP(value, INT32_MIN, INT32_MAX);
}

static int number(const char *text)
{
    return limited(int_parse(text, 0));
}

static int value_of(const struct pe_table *t, const char *name)
{
    return number(pe_table_get(t, name));
}

/* Adds r's utilization to a table, or subtracts it. A value that the table lacks counts as 0. */
static void add_utilization(pe_sched *s, const pe_rsc *r, int sign, struct pe_table *t)
{
    for (uint32_t i = 0; i < r->utilization.n; i++) {
        const struct pe_pair *p = &r->utilization.pairs[i];

        if (p->value != NULL) {
            int value = limited(value_of(t, p->name) + (long long)sign * number(p->value));

            pe_table_set(s, t, p->name, pe_printf(s, "%d", value));
        }
    }
}

void pe_take_utilization(pe_node *n, pe_rsc *r, int sign, pe_sched *s)
{
    add_utilization(s, r, sign, &n->utilization);
}

/* ---- sets of colocated resources ---- */

static bool contains(const struct pe_rsc_vec *v, const pe_rsc *r)
{
    for (uint32_t i = 0; i < v->n; i++) {
        if (v->v[i] == r) {
            return true;
        }
    }
    return false;
}

static void colocated_set(pe_sched *s, pe_rsc *r, pe_rsc *origin, struct pe_rsc_vec *set);

static void add_colocated(pe_sched *s, pe_rsc *r, pe_rsc *origin, struct pe_rsc_vec *set)
{
    struct pe_colocation_vec primaries = pe_colocations(r, PRIMARIES),
                             dependents = pe_colocations(r, DEPENDENTS);

    for (uint32_t i = 0; i < primaries.n; i++) {
        const pe_colocation *c = primaries.v[i];

        if (c->primary != origin && c->score >= SCORE_INF && pe_colocation_places(r, c->primary, c)) {
            colocated_set(s, c->primary, origin, set);
        }
    }
    for (uint32_t i = 0; i < dependents.n; i++) {
        const pe_colocation *c = dependents.v[i];

        if (c->dependent != origin && c->score >= SCORE_INF &&
            (!pe_is_clone(r) || pe_is_clone(c->dependent)) && pe_colocation_places(c->dependent, r, c)) {
            colocated_set(s, c->dependent, origin, set);
        }
    }
    g_free(primaries.v);
    g_free(dependents.v);
}

static void colocated_set(pe_sched *s, pe_rsc *r, pe_rsc *origin, struct pe_rsc_vec *set)
{
    if (s->priv->depth > PE_MAX_CHAIN || contains(set, r)) {
        return;
    }
    s->priv->depth++;
    PE_PUSH(s, set, r);
    if (r->variant == PE_GROUP && (r->group->colocated || pe_is_clone(r->parent))) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            colocated_set(s, r->children.v[i], origin, set);
        }
    } else {
        add_colocated(s, r, origin, set);
    }
    s->priv->depth--;
}

/* ---- needs ---- */

static void add_needs(pe_sched *s, pe_rsc *r, const struct pe_rsc_vec *set, struct pe_table *sum);

static bool child_in_set(const pe_rsc *child, const struct pe_rsc_vec *set)
{
    if (contains(set, child)) {
        return true;
    }
    for (uint32_t i = 0; i < child->children.n; i++) {
        if (contains(set, child->children.v[i])) {
            return true;
        }
    }
    return false;
}

static void add_clone_needs(pe_sched *s, pe_rsc *r, const struct pe_rsc_vec *set, struct pe_table *sum)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (child_in_set(r->children.v[i], set)) {
            return;             /* that instance counts for itself */
        }
    }
    if (r->children.n > 0) {
        add_needs(s, r->children.v[0], set, sum);
    }
}

static void add_needs(pe_sched *s, pe_rsc *r, const struct pe_rsc_vec *set, struct pe_table *sum)
{
    if (!r->provisional) {
        return;
    }
    switch (r->variant) {
        case PE_GROUP:
            for (uint32_t i = 0; i < r->children.n; i++) {
                if ((r->group->colocated || pe_is_clone(r->parent) || i == 0) &&
                    !contains(set, r->children.v[i])) {
                    add_needs(s, r->children.v[i], set, sum);
                }
            }
            break;
        case PE_CLONE:
            add_clone_needs(s, r, set, sum);
            break;
        case PE_BUNDLE:
            if (r->bundle->n > 0 && r->bundle->replicas[0].container != NULL) {
                add_needs(s, r->bundle->replicas[0].container, set, sum);
            }
            break;
        default:
            add_utilization(s, r, 1, sum);
    }
}

static bool fits(const pe_node *n, const struct pe_table *need)
{
    for (uint32_t i = 0; i < need->n; i++) {
        const struct pe_pair *p = &need->pairs[i];

        if (p->value != NULL && number(p->value) > value_of(&n->utilization, p->name)) {
            return false;
        }
    }
    return true;
}

pe_node *pe_capacity_limits(pe_sched *s, pe_rsc *r)
{
    struct pe_table need = {0};
    struct pe_rsc_vec set = {0};
    pe_node *most = NULL;
    bool any_fits = false;
    GHashTable *nodes;
    GHashTableIter iter;
    gpointer value;

    if (s->placement == PLACE_DEFAULT) {
        return NULL;
    }
    colocated_set(s, r, r, &set);
    for (uint32_t i = 0; i < set.n; i++) {
        if (set.v[i]->provisional) {
            struct pe_rsc_vec others = set;

            add_needs(s, set.v[i], &others, &need);
        }
    }
    nodes = pe_hashed_nodes(s, &r->allowed);
    g_hash_table_iter_init(&iter, nodes);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        pe_node *n = value;

        if (!pe_entry_available(&r->allowed, n, true)) {
            continue;
        }
        any_fits = any_fits || fits(n, &need);
        if (most == NULL || pe_compare_capacity(most, n) > 0) {
            most = n;
        }
    }
    g_hash_table_destroy(nodes);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (pe_own_entry(s, &r->allowed, n) != NULL && pe_entry_available(&r->allowed, n, true) &&
            !fits(n, any_fits ? &need : &r->utilization)) {
            pe_ban(s, r, n, WHY_CAPACITY);
        }
    }
    return any_fits ? NULL : most;
}
