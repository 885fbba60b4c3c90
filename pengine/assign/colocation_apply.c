/* What one colocation does to its dependent once the primary is assigned. */
#include "pengine/assign/assign.h"
#include "lib/common/text.h"

/* ---- with a primitive ---- */

/* Whose role counts: a bundle's container has that of what runs inside it. */
static const pe_rsc *role_bearer(const pe_rsc *r)
{
    const struct pe_replica *p =
        r->parent != NULL && r->parent->variant == PE_BUNDLE ? pe_replica_of_container(r->parent, r) : NULL;

    return p != NULL && p->child != NULL ? p->child : r;
}

static bool will_have_role(const pe_rsc *r, enum pcmk_role role)
{
    return role == ROLE_UNKNOWN || role_bearer(r)->next == role;
}

static bool affects_role(const pe_rsc *d, const pe_colocation *c)
{
    if (c->dependent_role < ROLE_UNPROMOTED) {
        return false;
    }
    d = role_bearer(d);
    return d->parent != NULL && d->parent->promotable && !d->provisional;
}

bool pe_colocation_places(const pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    return !affects_role(d, c) && will_have_role(d, c->dependent_role) && will_have_role(p, c->primary_role);
}

static void add_score(pe_sched *s, pe_rsc *d, uint32_t node, int score, const pe_colocation *c)
{
    struct pe_entry *e = &d->allowed.e[node];
    int before = e->score;

    e->score = score_add(score, before);
    if (e->score != before) {
        pe_explain_colocation(s, d, s->nodes_by_index.v[node], before, score, e->score, WHY_PRIMARY, c);
    }
}

static int location_effect(const pe_rsc *p, const pe_colocation *c, bool same_value)
{
    if (p->assigned == NULL) {
        return -c->score;
    }
    if (c->score >= SCORE_INF) {
        return same_value ? 0 : -SCORE_INF;
    }
    return same_value ? c->score : 0;
}

/* An optional colocation that would leave the dependent no node is ignored. */
static void affect_location(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    const char *value = pe_colocation_value(c, p->assigned, p);
    bool applies = pe_is_mandatory(c);
    int *effect;

    if (p->assigned == NULL && c->score < 0) {
        return;
    }
    effect = g_new0(int, d->allowed.n);
    for (uint32_t i = 0; i < d->allowed.n; i++) {
        const pe_node *n = s->nodes_by_index.v[i];

        if (d->allowed.e[i].present) {
            effect[i] = location_effect(p, c, same_word(pe_colocation_value(c, n, d), value));
            applies = applies || pe_node_available(n, score_add(effect[i], d->allowed.e[i].score), true);
        }
    }
    for (uint32_t i = 0; applies && i < d->allowed.n; i++) {
        if (effect[i] != 0) {
            add_score(s, d, i, effect[i], c);
        }
    }
    g_free(effect);
}

static int add_priority(pe_rsc *d, int amount)
{
    if (amount != 0) {
        d->priority = score_add(amount, d->priority);
    }
    return amount;
}

static int affect_role(pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    if (d->assigned == NULL || (p->assigned != NULL && !will_have_role(p, c->primary_role))) {
        return 0;
    }
    if (same_word(pe_colocation_value(c, d->assigned, d), pe_colocation_value(c, p->assigned, p))) {
        return add_priority(d, c->dependent_role == ROLE_UNPROMOTED ? -c->score : c->score);
    }
    return c->score >= SCORE_INF && c->dependent_role == ROLE_PROMOTED ? add_priority(d, -SCORE_INF) : 0;
}

static int with_primitive(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    if (affects_role(d, c)) {
        return affect_role(d, p, c);
    }
    if (d->provisional && pe_colocation_places(d, p, c)) {
        affect_location(s, d, p, c);
    }
    return 0;
}

/* ---- compatible instances ---- */

/* What an instance of a clone, or a container of a bundle, must be like to be the partner of another. */
struct partner {
    const pe_rsc *of;    /* the clone or bundle */
    enum pcmk_role role; /* ROLE_UNKNOWN: any */
    enum pe_where where;
    const pe_colocation *by_value; /* its attribute is compared; NULL: the nodes are */
    bool on_host;                  /* a bundle node stands for its host */
};

static uint32_t n_instances(const pe_rsc *r)
{
    return r->variant == PE_BUNDLE ? r->bundle->n : r->children.n;
}

static pe_rsc *instance_at(const pe_rsc *r, uint32_t i)
{
    return r->variant == PE_BUNDLE ? r->bundle->replicas[i].container : r->children.v[i];
}

static bool is_near(const struct partner *wanted, const pe_rsc *instance, const pe_node *n)
{
    const pe_node *own = pe_where_is(instance, wanted->where);
    const pe_colocation *c = wanted->by_value;

    if (own == NULL || c == NULL) {
        return own == n;
    }
    return same_word(pe_colocation_value(c, own, instance), pe_colocation_value(c, n, instance));
}

static const pe_node *meant_node(const struct partner *wanted, const pe_node *n)
{
    return n != NULL && wanted->on_host && pe_is_bundle_node(n) ? pe_node_container(n)->assigned : n;
}

static pe_rsc *partner_on(const struct partner *wanted, const pe_node *n)
{
    for (uint32_t i = 0; n != NULL && i < n_instances(wanted->of); i++) {
        pe_rsc *instance = instance_at(wanted->of, i);

        if (is_near(wanted, instance, n) && !pe_blocked_somewhere(instance) &&
            (wanted->role == ROLE_UNKNOWN ||
             pe_state(instance, wanted->where == WHERE_CURRENT) == wanted->role)) {
            return instance;
        }
    }
    return NULL;
}

static pe_rsc *find_partner(pe_sched *s, const pe_rsc *d, const struct partner *wanted)
{
    const pe_node *n = meant_node(wanted, pe_where_is(d, wanted->where));
    pe_rsc *found = NULL;
    pe_node **nodes;
    uint32_t count;

    if (n != NULL) {
        return partner_on(wanted, n);
    }
    nodes = g_new(pe_node *, s->nodes.n + 1);
    count = pe_sort_nodes(s, &d->allowed, NULL, nodes);
    for (uint32_t i = 0; found == NULL && i < count; i++) {
        found = partner_on(wanted, meant_node(wanted, nodes[i]));
    }
    g_free(nodes);
    return found;
}

pe_rsc *pe_compatible(pe_sched *s, pe_rsc *d, pe_rsc *x, enum pcmk_role role, bool current)
{
    struct partner wanted = {.of = x, .role = role, .where = current ? WHERE_CURRENT : WHERE_NEXT};

    return find_partner(s, d, &wanted);
}

/* ---- with a clone or bundle ---- */

static int with_each(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    int sum = 0;

    for (uint32_t i = 0; i < n_instances(p); i++) {
        sum = score_add(sum, pe_apply_colocation(s, d, instance_at(p, i), c));
    }
    return sum;
}

static int with_partner(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    struct partner wanted = {.of = p, .where = WHERE_NEXT, .on_host = p->variant == PE_BUNDLE};
    pe_rsc *instance = find_partner(s, d, &wanted);

    if (instance != NULL) {
        return pe_apply_colocation(s, d, instance, c);
    }
    if (c->score >= SCORE_INF) {
        pe_message(s, PE_NOTICE,
                   p->variant == PE_BUNDLE ? "pcmk__bundle_apply_coloc_score"
                                           : "pcmk__clone_apply_coloc_score",
                   "Cannot pair %s with instance of %s", d->id, p->id);
        pe_explain_no_node(s, d, &(struct pe_note){.why = WHY_PRIMARY, .colocation = c});
        pe_unassign(s, d);
    }
    return 0;
}

/* The effect on each node, by index, of a colocation that leaves the dependent only some. For limit_to(). */
static int *all_forbidden(const pe_sched *s)
{
    int *effect = g_new0(int, s->nodes_by_index.n);

    for (uint32_t i = 0; i < s->nodes_by_index.n; i++) {
        effect[i] = -SCORE_INF;
    }
    return effect;
}

static void limit_to(pe_sched *s, pe_rsc *d, int *effect, const pe_colocation *c)
{
    for (uint32_t i = 0; i < d->allowed.n; i++) {
        if (d->allowed.e[i].present) {
            add_score(s, d, i, effect[i], c);
        }
    }
    g_free(effect);
}

/* Mandatory: the dependent keeps the nodes where some instance or container will run. */
static void with_any(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    bool promoted_only = p->variant == PE_BUNDLE && c->primary_role == ROLE_PROMOTED;
    int *effect = all_forbidden(s);

    for (uint32_t i = 0; i < n_instances(p); i++) {
        const pe_rsc *instance = instance_at(p, i);
        const pe_node *n = pe_where_is(instance, WHERE_NEXT);

        if (n != NULL && !pe_blocked_somewhere(instance) &&
            (!promoted_only || will_have_role(instance, ROLE_PROMOTED))) {
            effect[n->index] = 0;
        }
    }
    limit_to(s, d, effect, c);
}

static int location_score(const pe_rsc *r)
{
    while (r->variant != PE_PRIMITIVE && r->children.n > 0) {
        r = r->children.v[0];
    }
    return r->assigned != NULL ? r->assigned_score : 0;
}

static const pe_node *node_in_role(const pe_rsc *instance, enum pcmk_role role)
{
    return pe_state(instance, false) == role ? pe_where_is(instance, WHERE_NEXT) : NULL;
}

static void prefer_role(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    for (uint32_t i = 0; i < p->children.n; i++) {
        const pe_node *n = node_in_role(p->children.v[i], c->primary_role);
        const char *value = pe_colocation_value(c, n, p);

        for (uint32_t k = 0; n != NULL && k < d->allowed.n; k++) {
            if (d->allowed.e[k].present &&
                same_word(pe_colocation_value(c, s->nodes_by_index.v[k], d), value)) {
                add_score(s, d, k, c->score, c);
            }
        }
    }
}

static void require_role(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    int *effect = all_forbidden(s);

    for (uint32_t i = 0; i < p->children.n; i++) { /* of several on a node, the last counts */
        const pe_node *n = node_in_role(p->children.v[i], c->primary_role);

        if (n != NULL) {
            effect[n->index] = location_score(p->children.v[i]);
        }
    }
    limit_to(s, d, effect, c);
}

static void place_with_role(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    if (c->score < SCORE_INF) {
        prefer_role(s, d, p, c);
    } else if (c->dependent_role != ROLE_PROMOTED || c->primary_role != ROLE_PROMOTED) {
        require_role(s, d, p, c);
    }
}

static int promote_with_role(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    struct partner wanted = {.of = p, .role = c->primary_role, .where = WHERE_NEXT, .by_value = c};

    if (find_partner(s, d, &wanted) != NULL) {
        return add_priority(d, c->score);
    }
    return c->score >= SCORE_INF ? add_priority(d, -SCORE_INF) : 0;
}

static int per_node(const pe_rsc *r)
{
    return r->variant == PE_CLONE ? r->clone->node_max : r->bundle->per_host;
}

static bool pairs_instances(const pe_rsc *p, const pe_colocation *c)
{
    if (c->dependent->variant != PE_CLONE && c->dependent->variant != PE_BUNDLE) {
        return false;
    }
    return p->variant == PE_BUNDLE ||
           (pe_is_true_meta(c->dependent, "interleave") && per_node(c->dependent) == per_node(p));
}

static int with_instances(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    bool with_role = p->variant == PE_CLONE && p->promotable && c->primary_role != ROLE_UNKNOWN;

    if (with_role && d->provisional) {
        place_with_role(s, d, p, c);
        return 0;
    }
    if (with_role && c->dependent_role == ROLE_PROMOTED) {
        return promote_with_role(s, d, p, c);
    }
    if (pairs_instances(p, c)) {
        return with_partner(s, d, p, c);
    }
    if (c->score < SCORE_INF) {
        return with_each(s, d, p, c);
    }
    with_any(s, d, p, c);
    return 0;
}

/* ---- groups ---- */

static int with_group(pe_sched *s, pe_rsc *d, const pe_rsc *p, const pe_colocation *c)
{
    if (p->children.n == 0) {
        return 0;
    }
    if (p->group->colocated) {
        return pe_apply_colocation(s, d, p->children.v[c->score >= SCORE_INF ? p->children.n - 1 : 0], c);
    }
    if (c->score >= SCORE_INF) {
        pe_config_error(s, __func__, "%s cannot be colocated mandatorily with the non-colocated group %s",
                        d->id, p->id);
        return 0;
    }
    return with_each(s, d, p, c);
}

/* Promotion goes by the priority of the group, so it gets what its members got. */
static int group_with(pe_sched *s, pe_rsc *d, pe_rsc *p, const pe_colocation *c)
{
    uint32_t members = d->group->colocated ? MIN(d->children.n, 1) : d->children.n;
    int sum = 0;

    if (members > 0 && !d->group->colocated && c->score >= SCORE_INF) {
        pe_config_error(s, __func__, "The non-colocated group %s cannot be colocated mandatorily with %s",
                        d->id, p->id);
        return 0;
    }
    for (uint32_t i = 0; i < members; i++) {
        sum = score_add(sum, pe_apply_colocation(s, d->children.v[i], p, c));
    }
    return add_priority(d, sum);
}

int pe_apply_colocation(pe_sched *s, pe_rsc *d, pe_rsc *p, const pe_colocation *c)
{
    if (d->variant == PE_GROUP) {
        return group_with(s, d, p, c);
    }
    if (p->provisional) {
        return 0;
    }
    switch (p->variant) {
    case PE_PRIMITIVE: return with_primitive(s, d, p, c);
    case PE_GROUP: return with_group(s, d, p, c);
    default: return with_instances(s, d, p, c);
    }
}
