/* Placing the instances of clones and bundles. */
#include "pengine/assign/assign.h"

/* ---- placing one instance ---- */

static void set_entry_tree(pe_sched *s, pe_rsc *r, pe_node *n, int score, enum pe_why why)
{
    struct pe_entry *e = pe_entry_of(&r->allowed, n);

    if (e != NULL && e->score != score) {
        pe_explain(s, r, n, e->score, score, score, why);
        e->score = score;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        set_entry_tree(s, r->children.v[i], n, score, why);
    }
}

static void restrict_to_parent(pe_sched *s, pe_rsc *parent, pe_rsc *child, int per_node)
{
    for (uint32_t i = 0; i < s->nodes_by_index.n; i++) {
        pe_node *n = s->nodes_by_index.v[i];
        struct pe_entry *e = pe_entry_of(&child->allowed, n), *p = pe_entry_of(&parent->allowed, n);

        if (e == NULL) {
            continue;
        }
        if (!pe_node_available(n, e->score, false) || child->orphan) {
            set_entry_tree(s, child, n, -SCORE_INF, child->orphan ? WHY_ORPHAN_INSTANCE : WHY_UNAVAILABLE);
        } else if (p == NULL) {
            pe_message(s, PE_WARNING, "can_run_instance", "%s cannot run on %s: node not allowed", child->id,
                       n->name);
            set_entry_tree(s, child, n, -SCORE_INF, WHY_PARENT_NOT_ALLOWED);
        } else if (p->count >= per_node) {
            set_entry_tree(s, child, n, -SCORE_INF, WHY_ENOUGH_THERE);
        } else if (p->score < 0) {
            set_entry_tree(s, child, n, -SCORE_INF, WHY_PARENT_BANNED);
        }
    }
}

/* The instances of a clone, or the containers of a bundle, while they get their nodes. */
struct distribution {
    pe_rsc *parent;
    int max, per_node;
    int placed;
};

static void count_instance(pe_rsc *parent, const pe_node *n)
{
    struct pe_entry *e = pe_entry_of(&parent->allowed, n);

    if (e != NULL) {
        e->count++;
    }
}

static pe_node *place(pe_sched *s, const struct distribution *d, pe_rsc *child, pe_node *prefer, bool final)
{
    pe_node *chosen;

    if (child->assigning) {
        return NULL;
    }
    restrict_to_parent(s, d->parent, child, d->per_node);
    chosen = pe_assign(s, child, prefer, final);
    if (chosen != NULL) {
        count_instance(d->parent, chosen);
    }
    return chosen;
}

/* An instance keeps its node if that is among those that get an instance at all. Each attempt that ends on
 * a better node books one of the instances that are left for it, until the better nodes are full. They are
 * really filled later, by instances that did not run. */
static bool keep_node(pe_sched *s, const struct distribution *d, pe_rsc *child, pe_node *current)
{
    struct pe_node_table *counts = &d->parent->allowed;
    struct pe_saved_table unbooked = pe_node_table_save(counts);
    uint32_t n_saved = child->children.n + 1;
    struct pe_saved_table *saved = g_new(struct pe_saved_table, n_saved);
    pe_node *chosen = NULL;

    for (uint32_t i = 0; i < n_saved; i++) {
        saved[i] = pe_node_table_save(i == 0 ? &child->allowed : &child->children.v[i - 1]->allowed);
    }
    for (int left = d->max - d->placed; left > 0; left--) {
        chosen = place(s, d, child, current, false);
        if (chosen == current) {
            break;
        }
        for (uint32_t i = 0; i < n_saved; i++) {
            pe_node_table_restore(&saved[i]);
        }
        pe_undo_assignment(s, child);
        if (chosen == NULL) {
            break;
        }
    }
    for (uint32_t i = 0; i < unbooked.was.n; i++) {
        counts->e[i].count = unbooked.entries[i].count;
    }
    for (uint32_t i = 0; i < n_saved; i++) {
        g_free(saved[i].entries);
    }
    g_free(saved);
    g_free(unbooked.entries);
    return chosen == current;
}

/* The node that an instance runs on and might keep, with at most that many on each node; or NULL. */
static pe_node *node_to_keep(const pe_rsc *parent, const pe_rsc *child, int share)
{
    pe_node *current = pe_current(child, NULL, NULL);
    const struct pe_entry *e;

    if (current == NULL || !child->provisional || child->failed ||
        !pe_node_available(current, current->score, true) ||
        !pe_entry_available(&child->allowed, current, true)) {
        return NULL;
    }
    e = pe_entry_of(&parent->allowed, current);
    return e == NULL || e->count < share ? current : NULL;
}

static void distribute(pe_sched *s, pe_rsc *r, pe_rsc **children, uint32_t n, int max, int per_node)
{
    struct distribution d = {.parent = r, .max = max, .per_node = per_node};
    int available = 0, share;

    pe_sort_instances(s, children, n);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        struct pe_entry *e = pe_own_entry(s, &r->allowed, s->nodes.v[i]);

        if (e != NULL) {
            e->count = 0;
            available += pe_node_available(s->nodes.v[i], e->score, false);
        }
    }
    share = available > 0 && max > available ? max / available : 1;
    for (uint32_t i = 0; i < n && d.placed < max; i++) {
        pe_node *current = node_to_keep(r, children[i], share);

        if (current != NULL && keep_node(s, &d, children[i], current)) {
            count_instance(r, current);
            d.placed++;
        }
    }
    for (uint32_t i = 0; i < n; i++) {
        pe_node *current = pe_current(children[i], NULL, NULL);

        if (current != NULL && pe_entry_of(&r->allowed, current) == NULL) {
            pe_message(s, PE_ERROR, "distribute_children", "%s is running on %s which isn't allowed",
                       children[i]->id, current->name);
        }
        if (!children[i]->provisional) {
            continue;
        }
        if (d.placed >= max) {
            pe_ban(s, children[i], NULL, WHY_ENOUGH);
        } else if (place(s, &d, children[i], NULL, true) != NULL) {
            d.placed++;
        }
    }
}

/* ---- clones ---- */

pe_node *pe_assign_clone(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final)
{
    struct pe_colocation_vec primaries, dependents;

    if (!r->provisional || r->assigning) {
        return NULL;
    }
    if (r->promotable) {
        pe_add_promotion_scores(s, r);
    }
    r->assigning = true;
    primaries = pe_colocations(r, PRIMARIES);
    for (uint32_t i = 0; i < primaries.n; i++) {
        pe_assign(s, primaries.v[i]->primary, prefer, final);
    }
    g_free(primaries.v);
    dependents = pe_colocations(r, DEPENDENTS);
    for (uint32_t i = 0; i < dependents.n; i++) {
        pe_add_dependent_scores(s, r, dependents.v[i], AC_ACTIVE | AC_NONNEG);
    }
    g_free(dependents.v);
    pe_show_scores(s, r, "pcmk__clone_allocate");
    distribute(s, r, r->children.v, r->children.n, r->clone->max, r->clone->node_max);
    if (r->promotable) {
        pe_assign_roles(s, r);
    }
    r->assigning = r->provisional = false;
    return NULL;
}

/* ---- bundles ---- */

static void place_replica(pe_sched *s, pe_rsc *r, struct pe_replica *p, pe_node *prefer, bool final)
{
    pe_node *host = p->container->assigned;

    if (p->ip != NULL) {
        pe_assign(s, p->ip, prefer, final);
    }
    if (p->remote != NULL) {
        if (host != NULL && host->type == PE_REMOTE) {
            pe_colocate(s, "child-remote-with-docker-remote", NULL, SCORE_INF, p->remote, host->conn,
                        ROLE_UNKNOWN, ROLE_UNKNOWN, true);
        }
        pe_assign(s, p->remote, prefer, final);
    }
    if (p->child == NULL) {
        return;
    }
    for (uint32_t i = 0; i < p->child->allowed.n; i++) {
        struct pe_entry *e = &p->child->allowed.e[i];
        pe_node *n = s->nodes_by_index.v[i];
        pe_rsc *banned;

        if (!e->present) {
            continue;
        }
        if (n != p->node) {
            e->score = -SCORE_INF;
        } else if (!pe_threshold_reached(s, p->child, n, &banned)) {
            e->score = SCORE_INF;
        }
    }
    r->bundle->child->assigning = true;
    pe_assign(s, p->child, p->node, final);
    r->bundle->child->assigning = false;
}

pe_node *pe_assign_bundle(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final)
{
    struct pe_bundle_data *b = r->bundle;
    pe_rsc **containers;

    if (s->priv->depth > PE_MAX_BUNDLE_DEPTH) {
        return NULL;
    }
    s->priv->depth++;
    r->assigning = true;        /* a bundle is assigned again for each clone that is colocated with it */
    pe_show_scores(s, r, "pcmk__bundle_allocate");
    containers = g_new(pe_rsc *, b->n + 1);
    for (uint32_t i = 0; i < b->n; i++) {
        containers[i] = b->replicas[i].container;
    }
    distribute(s, r, containers, b->n, b->n_replicas, b->per_host);
    g_free(containers);
    for (uint32_t i = 0; i < b->n; i++) {
        place_replica(s, r, &b->replicas[i], prefer, final);
    }
    if (b->child != NULL) {
        for (uint32_t i = 0; i < b->child->allowed.n; i++) {
            if (b->child->allowed.e[i].present) {
                b->child->allowed.e[i].score =
                    pe_replica_on_node(r, s->nodes_by_index.v[i]) != NULL ? 0 : -SCORE_INF;
            }
        }
        pe_assign(s, b->child, prefer, final);
    }
    r->assigning = r->provisional = false;
    s->priv->depth--;
    return NULL;
}
