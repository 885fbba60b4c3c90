/* Which colocations count for a resource.
 *
 * A colocation is stored with the two resources that it names, and stays there. Those that count for a
 * member, an instance or a container are put together from its own and its ancestors' whenever they are
 * needed, so the answer does not depend on what was assigned before. */
#include "pengine/model/pe.h"

/* ---- order ---- */

static int compare_resources(const pe_rsc *a, const pe_rsc *b)
{
    if (a->priority != b->priority) {
        return a->priority > b->priority ? -1 : 1;
    }
    if (a->variant != b->variant) {
        return a->variant > b->variant ? -1 : 1;
    }
    if (a->variant == PE_CLONE && a->promotable != b->promotable) {
        return a->promotable ? -1 : 1;
    }
    return strcmp(a->id, b->id);
}

/* Moves the last entry to its place: before the first that is not smaller, so newest first among equals. */
static void sort_last(struct pe_colocation_vec *v, enum pe_side side)
{
    pe_colocation *c = v->v[v->n - 1];
    uint32_t low = 0, high = v->n - 1;

    while (low < high) {
        uint32_t mid = (low + high) / 2;

        if (compare_resources(pe_side_of(v->v[mid], side), pe_side_of(c, side)) < 0) {
            low = mid + 1;
        } else {
            high = mid;
        }
    }
    memmove(&v->v[low + 1], &v->v[low], (v->n - 1 - low) * sizeof(pe_colocation *));
    v->v[low] = c;
}

static void store(pe_sched *s, struct pe_colocation_vec *v, pe_colocation *c, enum pe_side side)
{
    if (v->n == v->cap) {
        v->v = pe_grow(s, v->v, &v->cap, v->n, sizeof(pe_colocation *));
    }
    v->v[v->n++] = c;
    sort_last(v, side);
}

void pe_store_colocation(pe_sched *s, pe_colocation *c)
{
    store(s, &c->dependent->this_with, c, PRIMARIES);
    store(s, &c->primary->with_this, c, DEPENDENTS);
}

/* ---- what counts ---- */

struct gathering {
    const pe_rsc *x; /* for whom */
    enum pe_side side;
    struct pe_colocation_vec found;
};

static const struct pe_colocation_vec *stored(const pe_rsc *r, enum pe_side side)
{
    return side == PRIMARIES ? &r->this_with : &r->with_this;
}

static void add(struct gathering *g, pe_colocation *c)
{
    struct pe_colocation_vec *v = &g->found;

    if (v->n == v->cap) {
        v->cap = 2 * v->cap + 4;
        v->v = g_renew(pe_colocation *, v->v, v->cap);
    }
    v->v[v->n++] = c;
    sort_last(v, g->side);
}

static void add_stored(struct gathering *g, const pe_rsc *r)
{
    const struct pe_colocation_vec *list = stored(r, g->side);

    if (g->found.n == 0 && list->n > 0) {
        g->found = (struct pe_colocation_vec){g_memdup2(list->v, list->n * sizeof(pe_colocation *)), list->n,
                                              list->n};
        return;
    }
    for (uint32_t i = 0; i < list->n; i++) {
        add(g, list->v[i]);
    }
}

static void add_explicit(struct gathering *g, const pe_rsc *member)
{
    const struct pe_colocation_vec *list = stored(member, g->side);

    for (uint32_t i = 0; i < list->n; i++) {
        if (list->v[i]->is_explicit) {
            add(g, list->v[i]);
        }
    }
}

static bool follows_unmanaged(const pe_rsc *group, const pe_rsc *member)
{
    for (uint32_t i = 0; i < group->children.n && group->children.v[i] != member; i++) {
        if (!group->children.v[i]->managed) {
            return true;
        }
    }
    return false;
}

static void gather(struct gathering *g, const pe_rsc *from);

/* The first member leads the group to its primaries; the last one stands for it towards its dependents. */
static void gather_from_group(struct gathering *g, const pe_rsc *group)
{
    const struct pe_rsc_vec *members = &group->children;

    if (members->n == 0) {
        return;
    }
    if (g->x == group || g->x == members->v[g->side == PRIMARIES ? 0 : members->n - 1]) {
        add_stored(g, group);
        gather(g, group->parent);
        for (uint32_t i = 0; group->group->colocated && i < members->n; i++) {
            if (members->v[i] != g->x) {
                add_explicit(g, members->v[i]);
            }
        }
    } else if (g->side == PRIMARIES && group->this_with.n > 0 && follows_unmanaged(group, g->x)) {
        /* an unmanaged member stays where it is, and so does not pass the group's obligations on */
        for (uint32_t i = 0; i < group->this_with.n; i++) {
            if (group->this_with.v[i]->score == SCORE_INF) {
                add(g, group->this_with.v[i]);
            }
        }
    }
}

/* A bundle's colocations place its containers. What runs inside has no choice of node, only one of role. */
static bool bundle_counts_for(const pe_rsc *bundle, const pe_rsc *x)
{
    const pe_rsc *inner = bundle->bundle->child;

    if (inner != NULL && pe_top(x) == inner) {
        return inner->promotable && (x == inner ? inner->clone->roles_sorted : !x->provisional);
    }
    return x == bundle || pe_replica_of_container(bundle, x) != NULL;
}

static void gather(struct gathering *g, const pe_rsc *from)
{
    if (from == NULL) {
        return;
    }
    if (from->variant == PE_GROUP) {
        gather_from_group(g, from);
    } else if (from->variant != PE_BUNDLE) {
        add_stored(g, from);
        gather(g, from->parent);
    } else if (stored(from, g->side)->n > 0 && bundle_counts_for(from, g->x)) {
        add_stored(g, from);
    }
}

struct pe_colocation_vec pe_colocations(const pe_rsc *r, enum pe_side side)
{
    struct gathering g = {.x = r, .side = side};

    gather(&g, r);
    return g.found;
}

bool pe_influences(const pe_colocation *c, const pe_rsc *r)
{
    if (c->dependent->nested_ok && !r->failed && r->running.n == 1) {
        return false;
    }
    return c->influence || r->running.n == 0;
}

/* ---- the attribute that a colocation compares ---- */

bool pe_wants_host_attributes(const pe_rsc *r)
{
    const char *target = pe_meta(r, "container-attribute-target");

    return target != NULL && strcasecmp(target, "host") == 0;
}

const char *pe_colocation_value(const pe_colocation *c, const pe_node *n, const pe_rsc *r)
{
    if (n != NULL && pe_is_guest(n) &&
        ((pe_is_bundle_node(n) && pe_is_inner_clone(pe_top(r))) || pe_wants_host_attributes(r))) {
        n = pe_node_container(n)->assigned;
    }
    return n == NULL ? NULL : pe_attr(n, c->node_attr != NULL ? c->node_attr : "#uname");
}
