/* Choosing nodes: the order of resources, primitives, groups. */
#include "pengine/assign/assign.h"

/* ---- score output ---- */

void pe_show_scores(pe_sched *s, pe_rsc *r, const char *function)
{
    if (s->hooks.score == NULL || r->orphan) {
        return;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const struct pe_entry *e = pe_own_entry(s, &r->allowed, s->nodes.v[i]);

        if (e != NULL) {
            s->hooks.score(s->hooks.arg, function, r, s->nodes.v[i], e->score);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_show_scores(s, r->children.v[i], function);
    }
}

/* ---- the result ---- */

static bool same_role_target(const pe_action *a)
{
    const char *rc = pe_table_get(&a->meta, "op_target_rc");

    return rc != NULL && strcmp(rc, "7") == 0;
}

static void unassigned_actions(pe_rsc *r)
{
    for (uint32_t i = r->actions.n; i > 0; i--) {
        pe_action *a = r->actions.v[i - 1];
        const char *interval = pe_table_get(&a->meta, "interval");

        if (a->task == TASK_STOP) {
            a->flags &= ~(uint32_t)AF_OPTIONAL;
        } else if (a->task == TASK_START) {
            a->flags &= ~(uint32_t)AF_RUNNABLE;
        } else if (interval != NULL && strcmp(interval, "0") != 0 && !same_role_target(a)) {
            a->flags &= ~(uint32_t)AF_RUNNABLE;
        }
    }
}

static void drop_assignment(pe_sched *s, pe_rsc *r)
{
    pe_node *old = r->assigned;

    if (old == NULL) {
        return;
    }
    r->assigned = NULL;
    for (uint32_t i = 0; i < old->assigned.n; i++) {
        if (old->assigned.v[i] == r) {
            memmove(&old->assigned.v[i], &old->assigned.v[i + 1],
                    (old->assigned.n - i - 1) * sizeof(pe_rsc *));
            old->assigned.n--;
            break;
        }
    }
    old->n_assigned--;
    pe_take_utilization(old, r, 1, s);
}

void pe_undo_assignment(pe_sched *s, pe_rsc *r)
{
    drop_assignment(s, r);
    r->provisional = true;
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_undo_assignment(s, r->children.v[i]);
    }
}

static void finalise(pe_sched *s, pe_rsc *r, pe_node *node, bool forced, bool final)
{
    struct pe_entry *e = node == NULL ? NULL : pe_entry_of(&r->allowed, node);
    int score = e != NULL ? e->score : node != NULL ? node->score : 0;

    if (!forced && node != NULL &&
        (score < 0 || (!pe_node_available(node, score, false) && !pe_is_guest(node)))) {
        node = NULL;
    }
    drop_assignment(s, r);
    r->provisional = false;
    if (node == NULL) {
        if (final) {
            r->next = ROLE_STOPPED;
            unassigned_actions(r);
        }
        return;
    }
    r->assigned = node;
    /* forced: the node itself, not the resource's entry */
    r->assigned_score = forced ? node->score : score;
    PE_PUSH(s, &node->assigned, r);
    node->n_assigned++;
    if (e != NULL) {
        e->count++;
    }
    pe_take_utilization(node, r, -1, s);
    if (s->hooks.utilization != NULL) {
        s->hooks.utilization(s->hooks.arg, "pcmk__finalize_assignment", r, node);
    }
}

bool pe_unassign(pe_sched *s, pe_rsc *r)
{
    bool changed = false;

    if (r->children.n == 0 || r->variant == PE_PRIMITIVE) {
        changed = r->assigned != NULL;
        finalise(s, r, NULL, true, true);
        return changed;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        changed = pe_unassign(s, r->children.v[i]) || changed;
    }
    return changed;
}

/* ---- primitives ---- */

/* Tells of a choice that constraints do not make. Nodes are counted up to the one where r runs. */
static void report_ties(pe_sched *s, const pe_rsc *r, pe_node *current, const pe_node *chosen)
{
    pe_node **nodes = g_new(pe_node *, s->nodes.n + 1);
    uint32_t n = pe_sort_nodes(s, &r->allowed, current, nodes);
    int ties = 1, best = r->allowed.e[nodes[0]->index].score;

    for (uint32_t i = 1; i < n && r->allowed.e[nodes[i]->index].score == best; i++) {
        ties++;
        if (nodes[i] == current) {
            break;
        }
    }
    g_free(nodes);
    if (ties > 1) {
        pe_message(s, PE_WARNING, "assign_best_node", "Chose %s for %s from %d nodes with score INFINITY",
                   chosen->name, r->id, ties);
    }
}

/* The best node, or the one where r runs when that is as good. */
static pe_node *stay_if_equal(pe_sched *s, const pe_rsc *r, pe_node *current, pe_node *best)
{
    const struct pe_entry *e = current != NULL ? pe_own_entry(s, &r->allowed, current) : NULL;
    int score = r->allowed.e[best->index].score;
    pe_node *chosen;

    if (score <= 0 || !pe_node_available(best, score, true) || current == NULL ||
        !pe_node_available(current, current->score, true)) {
        return best;
    }
    chosen = e != NULL && e->score == score ? current : best;
    if (score >= SCORE_INF) {
        report_ties(s, r, current, chosen);
    }
    return chosen;
}

static pe_node *choose_node(pe_sched *s, pe_rsc *r, pe_node *prefer)
{
    pe_node *chosen, *limited, *current;

    limited = pe_capacity_limits(s, r);
    if (prefer == NULL) {
        prefer = limited;
    }
    current = pe_current(r, NULL, NULL);
    chosen = pe_best_node(s, &r->allowed, current);
    if (prefer != NULL && chosen != NULL) {
        struct pe_entry *e = pe_entry_of(&r->allowed, prefer);

        if (e != NULL && e->score >= r->allowed.e[chosen->index].score &&
            pe_node_available(prefer, e->score, true)) {
            return prefer;
        }
    }
    if (chosen != NULL && !(r->parent != NULL && pe_is_clone(r->parent) && r->parent->unique)) {
        chosen = stay_if_equal(s, r, current, chosen);
    }
    return chosen;
}

/* A colocation of the promoted role, or an optional anti-colocation, must not cost r its last node. */
static void follow_primary(pe_sched *s, pe_rsc *r, const pe_colocation *c)
{
    bool revocable = c->dependent_role == ROLE_PROMOTED || (c->score < 0 && !pe_is_mandatory(c));
    struct pe_saved_table saved = revocable ? pe_node_table_save(&r->allowed) : (struct pe_saved_table){0};

    if (c->primary->provisional) {
        pe_assign(s, c->primary, NULL, true);
    }
    bool may_wait = s->doubts.n > 0 && c->score >= SCORE_INF && !revocable &&
                    (own_stays_held(r) || pe_any_available(s, &r->allowed, true));

    pe_apply_colocation(s, r, c->primary, c);
    if (may_wait) {
        own_wait_with_primary(s, r, c);
    }
    if (revocable && !pe_any_available(s, &r->allowed, true)) {
        pe_node_table_restore(&saved);
    }
    g_free(saved.entries);
}

/* The mandatory ones come first, or an optional one could take away the only node that they accept. */
static void follow_colocations(pe_sched *s, pe_rsc *r)
{
    static const bool mandatory[] = {true, false};
    struct pe_colocation_vec primaries = pe_colocations(r, PRIMARIES),
                             dependents = pe_colocations(r, DEPENDENTS);

    for (size_t round = 0; round < G_N_ELEMENTS(mandatory); round++) {
        for (uint32_t i = 0; i < primaries.n; i++) {
            if (pe_is_mandatory(primaries.v[i]) == mandatory[round]) {
                follow_primary(s, r, primaries.v[i]);
            }
        }
        if (own_stays_held(r)) {
            continue; /* no_other_dependent_draws_away_what_a_waiting_resource_needs */
        }
        for (uint32_t i = 0; i < dependents.n; i++) {
            if (pe_is_mandatory(dependents.v[i]) == mandatory[round]) {
                pe_add_dependent_scores(s, r, dependents.v[i], AC_ACTIVE);
            }
        }
    }
    g_free(primaries.v);
    g_free(dependents.v);
}

bool pe_has_resources(const pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n && s->doubts.v[i].left_on == NULL) {
            return true;
        }
    }
    return n->running.n > 0;
}

static void connection_assigned(pe_rsc *r, pe_sched *s)
{
    pe_node *n = pe_node_by_name(s, r->id);

    if (n == NULL) {
        return;
    }
    if (r->assigned != NULL && r->next != ROLE_STOPPED) {
        n->online = true;
        if (n->unseen) {
            n->unclean = false;
        }
    } else {
        n->shutdown = true;
    }
}

static pe_node *assign_primitive(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final)
{
    bool frozen = !s->quorum && s->no_quorum_policy == QUORUM_FREEZE;

    if (r->parent != NULL && !r->parent->assigning) {
        pe_assign(s, r->parent, prefer, final);
    }
    if (!r->provisional) {
        return r->assigned;
    }
    if (r->assigning) {
        return NULL;
    }
    r->assigning = true;
    own_allow_held_node(s, r);
    follow_colocations(s, r);
    if (frozen && s->may_be_split && (pe_waits_for_fencing(s, r) || (s->stonith_enabled && r->is_conn))) {
        own_freeze_out(s, r);
    }
    if (r->next == ROLE_STOPPED) {
        pe_ban(s, r, NULL, WHY_TO_BE_STOPPED);
    } else if (r->next > r->role && frozen) {
        r->next = r->role;
    }
    pe_show_scores(s, r, "pcmk__primitive_assign");
    if (s->stonith_enabled && !s->fence_device_exists) {
        r->managed = false;
    }
    if (!r->managed) {
        r->next = r->role;
        finalise(s, r, pe_current(r, NULL, NULL), true, final);
    } else if (s->stop_all) {
        finalise(s, r, NULL, true, final);
    } else if (r->provisional && own_stays_held(r)) {
        finalise(s, r, r->held_on, true, final);
    } else if (r->provisional) {
        finalise(s, r, choose_node(s, r, prefer), false, final);
        if (r->assigned == NULL && final && !r->orphan) {
            pe_message(s, PE_INFO, "pcmk__primitive_assign", "Resource %s cannot run anywhere", r->id);
        }
    }
    r->assigning = false;
    if (r->is_conn) {
        connection_assigned(r, s);
    }
    return r->assigned;
}

/* ---- groups ---- */

static pe_node *assign_group(pe_sched *s, pe_rsc *g, pe_node *prefer, bool final)
{
    pe_node *result = NULL;

    if (!g->provisional) {
        return g->assigned;
    }
    if (g->assigning) {
        return NULL;
    }
    if (g->children.n == 0) {
        g->provisional = false;
        return NULL;
    }
    g->assigning = true;
    g->role = g->children.v[0]->role;
    pe_show_scores(s, g, "pcmk__group_assign");
    for (uint32_t i = 0; i < g->children.n; i++) {
        pe_node *n = pe_assign(s, g->children.v[i], prefer, final);

        result = result != NULL ? result : n;
    }
    g->next = g->children.v[0]->next;
    g->assigning = g->provisional = false;
    return g->group->colocated ? result : NULL;
}

/* ---- all ---- */

pe_node *pe_assign(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final)
{
    switch (r->variant) {
        case PE_GROUP: return assign_group(s, r, prefer, final);
        case PE_CLONE: return pe_assign_clone(s, r, prefer, final);
        case PE_BUNDLE: return pe_assign_bundle(s, r, prefer, final);
        default: return assign_primitive(s, r, prefer, final);
    }
}

struct processing_order {
    pe_sched *s;
    pe_node **nodes;
    uint32_t n;
};

static int score_on(const struct pe_node_table *t, const pe_node *n)
{
    struct pe_entry *e = n == NULL ? NULL : pe_entry_of(t, n);

    return e == NULL ? -SCORE_INF : e->score;
}

static int compare_processing(const void *va, const void *vb, void *arg)
{
    pe_rsc *a = (pe_rsc *)va, *b = (pe_rsc *)vb;
    struct processing_order *o = arg;
    struct pe_node_table ta, tb;
    int x, y;

    if (a->priority != b->priority) {
        return a->priority > b->priority ? -1 : 1;
    }
    ta = pe_scores_with_primaries(o->s, a);
    tb = pe_scores_with_primaries(o->s, b);
    x = score_on(&ta, pe_current(a, NULL, NULL));
    y = score_on(&tb, pe_current(b, NULL, NULL));
    for (uint32_t i = 0; x == y && i < o->n; i++) {
        x = score_on(&ta, o->nodes[i]);
        y = score_on(&tb, o->nodes[i]);
    }
    g_free(ta.e);
    g_free(tb.e);
    return x == y ? 0 : x > y ? -1 : 1;
}

/* With utilization the resources that want their nodes most come first. */
static void order_resources(pe_sched *s)
{
    struct pe_node_table all = {0};
    struct processing_order order = {.s = s, .nodes = g_new(pe_node *, s->nodes.n + 1)};

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_entry_add(s, &all, s->nodes.v[i]);
        order.nodes[order.n++] = s->nodes.v[i];
    }
    pe_sort_node_list(s, &all, NULL, order.nodes, order.n);
    pe_sort((void **)s->resources.v, s->resources.n, compare_processing, &order);
    g_free(order.nodes);
}

static void show_capacities(pe_sched *s, const char *comment)
{
    for (uint32_t i = 0; s->hooks.capacity != NULL && i < s->nodes.n; i++) {
        s->hooks.capacity(s->hooks.arg, comment, s->nodes.v[i]);
    }
}

void pe_assign_all(pe_sched *s)
{
    if (s->placement != PLACE_DEFAULT) {
        order_resources(s);
    }
    show_capacities(s, "Original");
    for (uint32_t i = 0; s->have_remotes && i < s->resources.n; i++) {
        if (s->resources.v[i]->is_conn) {
            pe_assign(s, s->resources.v[i], s->resources.v[i]->partial_target, true);
        }
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        if (!s->resources.v[i]->is_conn) {
            pe_assign(s, s->resources.v[i], NULL, true);
        }
    }
    show_capacities(s, "Remaining");
}
