/* Scores that colocations carry from one resource's table to another's. */
#include "pengine/assign/assign.h"
#include "lib/common/text.h"

#define MARKER (-100000000)      /* a node preferred by nobody, but not forbidden (nonneg) */
#define FEW_NODES 64u            /* whose entries are kept on the stack */
#define LONG_WALKS_MAX 10u       /* of one decision that meet a limit */
#define SHORT_WALK_STEPS 10000u  /* the limit for the walks after them */

_Static_assert(PE_MAX_MEMBERS < PE_MAX_CHAIN, "a group is a chain of colocations");

/* Entries of some nodes in a row: of a whole table, or of one node. */
struct span {
    struct pe_entry *e;
    uint32_t from, n;                /* from: index of the first node */
};

/* One step of a walk along colocations. */
struct step {
    const pe_rsc *target;            /* whose table is being made */
    enum pe_side towards;
    const pe_colocation *by;         /* NULL: the walk starts here, and the table is this resource's */
    float factor;
    unsigned flags;
};

/* ---- what one resource thinks of the nodes ---- */

/* A group's location scores are given to its first member only. Where a later member speaks for itself, it
 * has to speak for the group, too. Returns false if r is no such member; else *t is to be freed. */
static bool with_group_locations(const pe_sched *s, const pe_rsc *r, const pe_colocation *c,
                                 struct pe_node_table *t)
{
    const pe_rsc *group = r->parent;

    if (r != c->dependent || !c->is_explicit || group == NULL || group->variant != PE_GROUP ||
        r == group->children.v[0] || group->locations.n == 0) {
        return false;
    }
    *t = (struct pe_node_table){.e = g_new0(struct pe_entry, s->nodes_by_index.n), .n = s->nodes_by_index.n};
    for (uint32_t i = 0; i < r->allowed.n; i++) {
        t->e[i] = r->allowed.e[i];
    }
    for (uint32_t i = group->locations.n; i > 0; i--) {
        const pe_location *location = group->locations.v[i - 1];
        bool applies = location->role == ROLE_UNKNOWN || location->role == r->next;

        for (uint32_t k = 0; applies && k < location->n_nodes; k++) {
            struct pe_entry *e = &t->e[location->nodes[k].node->index];

            e->score = score_add(e->present ? e->score : 0, location->nodes[k].score);
            e->present = true;
        }
    }
    return true;
}

static int usable_score(const struct pe_node_table *t, const pe_node *n)
{
    const struct pe_entry *e = pe_entry_of(t, n);

    return e != NULL && pe_node_available(n, 0, false) && e->score > -SCORE_INF ? e->score : -SCORE_INF;
}

/* Best score in r's table t among the available nodes whose attribute has this value. */
static int best_matching(const pe_sched *s, const pe_rsc *r, const struct pe_node_table *t,
                         const pe_colocation *c, const char *value)
{
    int best = -SCORE_INF;

    for (uint32_t i = 0; i < t->n; i++) {
        const pe_node *n = s->nodes_by_index.v[i];
        int score = usable_score(t, n);

        if (score > best && same_word(value, pe_colocation_value(c, n, r))) {
            best = score;
        }
    }
    return best;
}

/* Whether the nodes are told apart by name, and none stands for its host. */
static bool by_own_name(const pe_sched *s, const pe_rsc *r, const struct step *step)
{
    const pe_rsc *const sides[] = {r, step->target};

    for (size_t i = 0; s->have_remotes && i < G_N_ELEMENTS(sides); i++) {
        if (pe_is_inner_clone(pe_top(sides[i])) || pe_wants_host_attributes(sides[i])) {
            return false;
        }
    }
    return step->by->node_attr == NULL || strcmp(step->by->node_attr, "#uname") == 0;
}

/* An anti-colocated dependent that has one node left draws the primary to where it cannot run itself. */
static bool needs_room(const pe_colocation *c)
{
    const struct pe_node_table *t = &c->dependent->allowed;
    uint32_t left = 0;

    for (uint32_t i = 0; i < t->n; i++) {
        left += t->e[i].present && t->e[i].score >= 0;
    }
    return left == 1 && pe_influences(c, c->primary);
}

static void add_weighted(struct pe_entry *e, int score, const struct step *step)
{
    bool nonneg = (step->flags & AC_NONNEG) != 0;
    float exact = step->factor * (float)score;
    int weight = (int)(exact < 0 ? exact - 0.5 : exact + 0.5), sum;

    if (weight == 0 && score != 0) {
        weight = step->factor > 0 ? 1 : step->factor < 0 ? -1 : 0;
    }
    sum = score_add(weight, e->score);
    if (nonneg && sum < 0 && e->score > 0) {
        e->score = MARKER;
    } else if (!(nonneg && sum < 0 && e->score == 0)) {
        e->score = sum;
    }
}

static void match(pe_sched *s, struct span *w, const pe_rsc *r, const struct step *step)
{
    const pe_colocation *c = step->by;
    struct pe_node_table scratch = {0};
    const struct pe_node_table *t = with_group_locations(s, r, c, &scratch) ? &scratch : &r->allowed;
    bool by_name = by_own_name(s, r, step), make_room = step->factor < 0 && needs_room(c);

    for (uint32_t i = 0; i < w->n; i++) {
        const pe_node *n = s->nodes_by_index.v[w->from + i];
        int score;

        if (!w->e[i].present || w->e[i].score <= -SCORE_INF) {      /* nothing changes that, or MARKER */
            continue;
        }
        /* remote nodes without status have no attributes, not even a name, and match one another */
        if (by_name && (n->type != PE_REMOTE || pe_attr(n, "#uname") != NULL)) {
            score = usable_score(t, n);
        } else {
            score = best_matching(s, r, t, c, pe_colocation_value(c, n, step->target));
        }
        if (score != 0 &&
            (step->factor >= 0 || score > 0 || (make_room && c->primary->stickiness < -score))) {
            add_weighted(&w->e[i], score, step);
        }
    }
    g_free(scratch.e);
}

/* ---- the walk ---- */

/* Ways along colocations may be very long, and where they part and join again very many: 2^n among n
 * resources that are all kept apart. What a step adds depends on the steps before it, so no result can be
 * used again, and the walk has to end somewhere. That only leaves out preferences of distant resources. Each
 * colocation is still enforced when its dependent is assigned, so the configuration is valid. */
static bool may_go_on(pe_sched *s, const pe_rsc *r)
{
    struct pe_private *p = s->priv;
    unsigned steps = p->chains_cut < LONG_WALKS_MAX ? PE_MAX_CHAIN_STEPS : SHORT_WALK_STEPS;

    if (p->chain_depth == 0) {
        p->chain_steps = 0;
        p->chain_cut = false;
    }
    if (p->chain_depth < PE_MAX_CHAIN && p->chain_steps < steps) {
        p->chain_steps++;
        return true;
    }
    if (p->chains_cut == 0) {
        pe_message(s, PE_WARNING, __func__, "Colocations are followed only as far as %s: more than %u "
                   "resources depend on one another, or they do in more than %u ways. All colocations hold, "
                   "but the preferences of further dependents are not considered", r->id, PE_MAX_CHAIN,
                   PE_MAX_CHAIN_STEPS);
    }
    if (!p->chain_cut) {
        p->chain_cut = true;
        p->chains_cut++;
    }
    return false;
}

static bool any_available(const pe_sched *s, const struct span *w)
{
    for (uint32_t i = 0; i < w->n; i++) {
        if (w->e[i].present && pe_node_available(s->nodes_by_index.v[w->from + i], w->e[i].score, true)) {
            return true;
        }
    }
    return false;
}

static void carry(pe_sched *s, pe_rsc *r, struct span *t, const struct step *step);

static void follow(pe_sched *s, const pe_rsc *r, struct span *w, const struct step *step)
{
    struct pe_colocation_vec list = pe_colocations(r, step->towards);

    for (uint32_t i = 0; i < list.n; i++) {
        const pe_colocation *c = list.v[i];
        float factor = step->factor * (float)c->score / (float)SCORE_INF;
        struct step next = {step->target, step->towards, c, factor, step->flags | AC_ACTIVE};

        if (step->towards == PRIMARIES || pe_influences(c, c->primary)) {
            carry(s, pe_side_of(c, step->towards), w, &next);
        }
    }
    g_free(list.v);
}

/* Adds what r thinks. False: no node is left, and with AC_ACTIVE the scores are as they were. */
static bool add_opinion(pe_sched *s, const pe_rsc *r, struct span *t, const struct step *step)
{
    struct pe_entry few[FEW_NODES], *before = t->n <= FEW_NODES ? few : g_new(struct pe_entry, t->n);
    bool usable;

    for (uint32_t i = 0; i < t->n; i++) {
        before[i] = t->e[i];
    }
    if (step->by != NULL) {
        match(s, t, r, step);
    }
    usable = any_available(s, t);
    for (uint32_t i = 0; !usable && (step->flags & AC_ACTIVE) && i < t->n; i++) {
        t->e[i] = before[i];
    }
    if (before != few) {
        g_free(before);
    }
    return usable;
}

static void merge(pe_sched *s, const pe_rsc *r, struct span *t, const struct step *step)
{
    if (add_opinion(s, r, t, step)) {
        follow(s, r, t, step);
    } else if (step->flags & AC_ACTIVE) {
        return;
    }
    for (uint32_t i = 0; (step->flags & AC_NONNEG) && i < t->n; i++) {
        t->e[i].score = t->e[i].score == MARKER ? 1 : t->e[i].score;
    }
}

/* A group has no say of its own: the member at one end brings its colocations, and leads to the others. */
static pe_rsc *speaker(pe_rsc *r, bool at_start)
{
    return r->variant == PE_GROUP && r->children.n > 0 ? r->children.v[at_start ? r->children.n - 1 : 0] : r;
}

static void carry(pe_sched *s, pe_rsc *r, struct span *t, const struct step *step)
{
    if (r->merging || (r->variant == PE_GROUP && r->children.n == 0) || !may_go_on(s, r)) {
        return;
    }
    r->merging = true;
    s->priv->chain_depth++;
    if (r->variant == PE_GROUP) {
        carry(s, speaker(r, step->by == NULL), t, step);
    } else {
        merge(s, r, t, step);
    }
    r->merging = false;
    s->priv->chain_depth--;
}

static void start_along(pe_sched *s, const pe_rsc *target, struct span *t, const pe_colocation *c,
                        enum pe_side side, unsigned flags)
{
    struct step first = {target, DEPENDENTS, c, (float)c->score / (float)SCORE_INF, flags};

    carry(s, pe_side_of(c, side), t, &first);
}

/* The walk works on a copy, since it may come back to r and ask for its scores. */
void pe_add_dependent_scores(pe_sched *s, pe_rsc *r, const pe_colocation *c, unsigned flags)
{
    struct span all = {NULL, 0, r->allowed.n};

    if (!pe_influences(c, c->primary)) {
        return;
    }
    all.e = g_memdup2(r->allowed.e, all.n * sizeof(*all.e));
    start_along(s, r, &all, c, DEPENDENTS, flags);
    for (uint32_t i = 0; i < all.n; i++) {
        int before = r->allowed.e[i].score, after = all.e[i].score;

        if (before != after) {
            r->allowed.e[i].score = after;
            pe_explain_colocation(s, r, s->nodes_by_index.v[i], before, after - before, after, WHY_DEPENDENT,
                                  c);
        }
    }
    g_free(all.e);
}

int pe_colocated_score_on(pe_sched *s, const pe_rsc *instance, const pe_node *n)
{
    /* starts with the node's own score: -INFINITY when it is offline or shuts down */
    struct pe_entry e = {.score = n->score, .present = true};
    struct span one = {&e, n->index, 1};
    struct pe_colocation_vec primaries = pe_colocations(instance, PRIMARIES),
                             dependents = pe_colocations(instance, DEPENDENTS);

    for (uint32_t i = 0; i < primaries.n; i++) {
        start_along(s, instance, &one, primaries.v[i], PRIMARIES, 0);
    }
    for (uint32_t i = 0; i < dependents.n; i++) {
        if (pe_influences(dependents.v[i], instance)) {
            start_along(s, instance, &one, dependents.v[i], DEPENDENTS, AC_NONNEG);
        }
    }
    g_free(primaries.v);
    g_free(dependents.v);
    return e.score;
}

struct pe_node_table pe_scores_with_primaries(pe_sched *s, pe_rsc *r)
{
    struct pe_node_table t = speaker(r, true)->allowed;
    struct step start = {r, PRIMARIES, NULL, 1, 0};

    t.e = g_memdup2(t.e, t.n * sizeof(*t.e));
    carry(s, r, &(struct span){t.e, 0, t.n}, &start);
    return t;
}
