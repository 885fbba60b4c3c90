/* Whether the aim of a step holds, and why not. The forecast and the running command both ask here. */
#include "analysis/plan/parts.h"

#include "pengine/primitives.h"

static GPtrArray *primitives_named(const pe_sched *s, const char *id)
{
    g_autoptr(GPtrArray) named = resources_named(s, id);
    GPtrArray *primitives = g_ptr_array_new();

    for (guint i = 0; i < named->len; i++) {
        pe_add_primitives(named->pdata[i], primitives);
    }
    return primitives;
}

/* A primitive of that resource for which the test holds; or NULL. */
static const pe_rsc *find_part(const pe_sched *s, const char *id, const pe_node *n,
                               bool (*test)(const pe_rsc *r, const pe_node *n))
{
    g_autoptr(GPtrArray) primitives = primitives_named(s, id);

    for (guint i = 0; i < primitives->len; i++) {
        if (test(primitives->pdata[i], n)) {
            return primitives->pdata[i];
        }
    }
    return NULL;
}

/* n NULL: anywhere. */
static bool is_active_on(const pe_rsc *r, const pe_node *n)
{
    return n != NULL ? pe_runs_on(r, n) && !(r->is_conn && pe_bundled(r)) : r->running.n > 0;
}

static bool serves_on(const pe_rsc *r, const pe_node *n)
{
    return serves(r) && (n == NULL || is_active_on(r, n));
}

static bool is_promoted_on(const pe_rsc *r, const pe_node *n)
{
    const pe_node *at = serving_node(r);
    const pe_node *host = at != NULL && pe_is_bundle_node(at) ? serving_node(pe_node_container(at)) : at;

    return is_promoted(r) && host == n;
}

static bool is_managed(const pe_rsc *r, const pe_node *n)
{
    (void)n;
    return r->managed;
}

/* After a failed stop it is unmanaged too, but no setting says so. */
static bool is_set_unmanaged(const pe_rsc *r, const pe_node *n)
{
    (void)n;
    return !r->managed && !r->blocked;
}

static const char *first_active(const pe_sched *s, const struct aim *aim)
{
    const char *const *ids = aim->resources != NULL ? aim->resources : (const char *[]){aim->resource, NULL};

    for (; *ids != NULL; ids++) {
        if (find_part(s, *ids, NULL, is_active_on) != NULL) {
            return *ids;
        }
    }
    return NULL;
}

bool has_failures(pe_sched *s, const pe_rsc *r)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(r, primitives);
    for (uint32_t k = 0; k < s->nodes.n; k++) {
        for (guint i = 0; s->nodes.v[k]->online && i < primitives->len; i++) {
            if (pe_fail_count(s, primitives->pdata[i], s->nodes.v[k], NULL, 0, NULL) > 0) {
                return true;
            }
        }
    }
    for (uint32_t i = 0; i < s->n_failed; i++) {
        const pe_node *n = pe_node_by_name(s, s->failed[i].node);

        if (n != NULL && n->online && failure_concerns(s, &s->failed[i], r, n)) {
            return true;
        }
    }
    return false;
}

static bool is_managed_as_aimed(const pe_sched *s, const struct aim *aim, const pe_node *n)
{
    bool wanted = aim->kind == AIM_MANAGED;

    if (aim->resource != NULL) {
        return find_part(s, aim->resource, NULL, wanted ? is_set_unmanaged : is_managed) == NULL;
    }
    return (n != NULL ? n->maintenance : s->maintenance_mode) != wanted;
}

static bool runs(diagnosis_t *d, const char *id, const pe_node *n)
{
    return find_part(d->s, id, n, serves_on) != NULL && diagnosis_of_resource(d, id)->active;
}

static bool is_gone(const pe_sched *s, const struct aim *aim)
{
    g_autoptr(GPtrArray) named = aim->resource != NULL ? resources_named(s, aim->resource) : NULL;

    return (named != NULL && named->len == 0) || (aim->node != NULL && pe_node_by_name(s, aim->node) == NULL);
}

bool aim_holds(diagnosis_t *d, const struct aim *aim)
{
    pe_sched *s = d->s;
    const pe_node *n = aim->node != NULL ? pe_node_by_name(s, aim->node) : NULL;

    if (is_gone(s, aim)) {
        return false;
    }
    switch (aim->kind) {
    case AIM_REST: return true;
    case AIM_RUNS:
    case AIM_RUNS_ON: return runs(d, aim->resource, n);
    case AIM_STOPPED: return first_active(s, aim) == NULL;
    case AIM_PROMOTED_ON: return find_part(s, aim->resource, n, is_promoted_on) != NULL;
    case AIM_NOT_ON: return find_part(s, aim->resource, n, is_active_on) == NULL;
    case AIM_NODE_EMPTY: return n != NULL && n->standby && n->running.n == 0;
    case AIM_NODE_ACTIVE: return n != NULL && !n->standby;
    case AIM_NODE_DOWN: return n != NULL && !n->unclean;
    case AIM_MANAGED:
    case AIM_UNMANAGED: return is_managed_as_aimed(s, aim, n);
    case AIM_NO_FAILURE: {
        g_autoptr(GPtrArray) named = resources_named(s, aim->resource);

        return !has_failures(s, pe_top(named->pdata[0]));
    }
    }
    return false;
}

/* ---- why not ---- */

static const pe_action *blocked_action(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->actions.n; i++) {
        const pe_action *a = r->actions.v[i];
        bool ends_role = a->task == TASK_STOP || a->task == TASK_DEMOTE;

        if (ends_role && a->node != NULL && pe_runs_on(r, a->node) && !(a->flags & AF_OPTIONAL)) {
            return a;
        }
    }
    return NULL;
}

/* Among all that the stop waits for in vain. */
static const pe_rsc *unmanaged_successor(const pe_action *stop)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    g_ptr_array_add(open, (gpointer)stop);
    for (guint next = 0; next < open->len; next++) {
        const pe_action *a = open->pdata[next];

        if (a->rsc != NULL && !a->rsc->managed && a->rsc->running.n > 0) {
            return a->rsc;
        }
        for (uint32_t i = 0; i < a->before.n; i++) {
            pe_action *first = a->before.v[i].action;

            if (a->before.v[i].flags != LF_NONE && !is_executed(first) && g_hash_table_add(seen, first)) {
                g_ptr_array_add(open, first);
            }
        }
    }
    return NULL;
}

const char *blocked_text(diagnosis_t *d, const pe_rsc *r)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(r, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *part = primitives->pdata[i];
        const pe_action *a = blocked_action(part);

        if (part->blocked && part->failed && part->running.n > 0) {
            return text_or(finding_of(d, pe_outer(part))->reason, "it is blocked");
        }
        if (a == NULL || is_executed(a)) {
            continue;
        }
        const pe_rsc *blocker = unmanaged_successor(a);
        const char *name = name_of(d->s, part);

        if (blocker != NULL) {
            return pe_printf(d->s, "%s cannot stop before %s does, which is %s", name, name_of(d->s, blocker),
                             blocker->blocked && blocker->failed ? "blocked after a failure" : "not managed");
        }
        const char *reason = diagnosis_of_node(d, a->node->name)->reason;

        return pe_printf(d->s, "%s cannot stop on %s%s%s", name, a->node->name, reason != NULL ? ": " : "",
                         text_or(reason, ""));
    }
    return NULL;
}

static const char *why_active(diagnosis_t *d, const pe_rsc *part)
{
    const char *blocked = text_or(blocked_text(d, pe_outer(part)), deferral_text(d, pe_outer(part)));

    return blocked != NULL ? blocked : finding_of(d, part->managed ? pe_outer(part) : part)->reason;
}

static const char *why_elsewhere(diagnosis_t *d, const struct aim *aim)
{
    const struct diagnosis_finding *absence = diagnosis_of_absence(d, aim->resource, aim->node);
    const struct diagnosis_finding *f = diagnosis_of_resource(d, aim->resource);
    const char *blocked = blocked_text(d, pe_rsc_by_id(d->s, f->subject));

    return absence != NULL && f->should_run ? absence->reason : text_or(blocked, f->reason);
}

/* r, and what is colocated with it or with such a resource in turn. */
static void add_followers(const pe_rsc *r, GHashTable *followers)
{
    g_autoptr(GPtrArray) parts = g_ptr_array_new();

    if (!g_hash_table_add(followers, (gpointer)r)) {
        return;
    }
    pe_add_primitives(r, parts);
    g_ptr_array_add(parts, (gpointer)r);
    for (guint i = 0; i < parts->len; i++) {
        const pe_rsc *part = parts->pdata[i];

        for (uint32_t k = 0; k < part->with_this.n; k++) {
            const pe_colocation *c = part->with_this.v[k];

            if (c->score > 0 && (promotable_of(r) == NULL || c->primary_role == ROLE_PROMOTED)) {
                add_followers(pe_outer(c->dependent), followers);
            }
        }
    }
}

/* The strongest location by which r or a follower prefers the one node to the other; or NULL. */
static const char *holding_location(pe_sched *s, const pe_rsc *r, const pe_node *from, const pe_node *to)
{
    g_autoptr(GHashTable) followers = g_hash_table_new(NULL, NULL);
    const char *text = NULL;
    int strongest = 0;

    add_followers(r, followers);
    for (uint32_t i = 0; i < s->locations.n; i++) {
        const pe_location *c = s->locations.v[i];
        const pe_rsc *subject = pe_outer(c->rsc);
        int lead = 0;

        for (uint32_t k = 0; g_hash_table_contains(followers, subject) && k < c->n_nodes; k++) {
            lead += c->nodes[k].node == from ? c->nodes[k].score : 0;
            lead -= c->nodes[k].node == to ? c->nodes[k].score : 0;
        }
        if (lead > strongest && c->constraint != NULL) {
            strongest = lead;
            text = pe_printf(s, "%s%s prefers %s to %s (location %s)", subject != r ? "its follower " : "",
                             subject->id, from->name, to->name, xml_id(c->constraint));
        }
    }
    return text;
}

/* The diagnosis of a replica only says that another one has the role. NULL: no more is known. */
static const char *why_primary_stays(diagnosis_t *d, const pe_rsc *r, const GArray *ratings,
                                     const pe_node *to)
{
    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (!is_promoted(one->instance)) {
            continue;
        }
        const pe_rsc *leaf = first_leaf(one->instance);
        const char *reason =
            leaf->managed ? holding_location(d->s, r, one->host, to) : finding_of(d, leaf)->reason;

        if (reason != NULL) {
            return pe_printf(d->s, "it stays promoted on %s, because %s", one->host->name, reason);
        }
    }
    return NULL;
}

static const char *why_not_promoted(diagnosis_t *d, const struct aim *aim)
{
    const pe_rsc *r = pe_rsc_by_id(d->s, aim->resource);
    g_autoptr(GArray) ratings = pe_ratings(d->s, r);
    const char *blocked = blocked_text(d, r);

    for (guint i = 0; blocked == NULL && i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (same_name(one->host->name, aim->node)) {
            return text_or(why_primary_stays(d, r, ratings, one->host), finding_of(d, one->instance)->reason);
        }
    }
    return blocked != NULL ? blocked : why_elsewhere(d, aim);
}

/* What is missed, after "would" or "does", and the reason or NULL. */
struct miss {
    const char *subject, *would, *is, *reason;
};

static struct miss miss_of_node(diagnosis_t *d, const struct aim *aim, const pe_node *n)
{
    const char *reason = diagnosis_of_node(d, n->name)->reason;

    if (aim->kind == AIM_NODE_EMPTY && n->running.n > 0) {
        const pe_rsc *left = n->running.v[0];

        return (struct miss){pe_outer(left)->id, pe_printf(d->s, "stay on %s", n->name),
                             pe_printf(d->s, "is still on %s", n->name), why_active(d, left)};
    }
    switch (aim->kind) {
    case AIM_NODE_EMPTY: return (struct miss){n->name, "not be in standby", "is not in standby", NULL};
    case AIM_NODE_ACTIVE: return (struct miss){n->name, "stay in standby", "is still in standby", reason};
    case AIM_NODE_DOWN: return (struct miss){n->name, "stay unclean", "is still unclean", reason};
    case AIM_MANAGED: return (struct miss){n->name, "stay in maintenance", "is still in maintenance", reason};
    default: return (struct miss){n->name, "stay managed", "is still managed", NULL};
    }
}

static struct miss miss_of_resource(diagnosis_t *d, const struct aim *aim, const pe_node *n)
{
    pe_sched *s = d->s;
    const char *id = aim->kind == AIM_STOPPED ? first_active(s, aim) : aim->resource, *node = aim->node;
    const struct diagnosis_finding *f = diagnosis_of_resource(d, id);

    switch (aim->kind) {
    case AIM_RUNS: return (struct miss){id, "not run", "does not run", f->reason};
    case AIM_STOPPED:
        return (struct miss){id, "not stop", "has not stopped",
                             why_active(d, find_part(s, id, n, is_active_on))};
    case AIM_RUNS_ON:
        return (struct miss){id, pe_printf(s, "not run on %s", node),
                             pe_printf(s, "does not run on %s", node), why_elsewhere(d, aim)};
    case AIM_PROMOTED_ON:
        return (struct miss){id, pe_printf(s, "not be promoted on %s", node),
                             pe_printf(s, "is not promoted on %s", node), why_not_promoted(d, aim)};
    case AIM_NOT_ON:
        return (struct miss){id, pe_printf(s, "stay on %s", node), pe_printf(s, "is still on %s", node),
                             why_active(d, find_part(s, id, n, is_active_on))};
    case AIM_MANAGED: return (struct miss){id, "stay unmanaged", "is still unmanaged", f->reason};
    case AIM_NO_FAILURE:
        return (struct miss){id, "keep a failure", "has a failure",
                             f->n_failures > 0 ? f->failures[0].text : NULL};
    default: return (struct miss){id, "stay managed", "is still managed", NULL};
    }
}

const char *aim_obstacle(diagnosis_t *d, const struct aim *aim, bool is_forecast)
{
    const pe_node *n = aim->node != NULL ? pe_node_by_name(d->s, aim->node) : NULL;
    struct miss miss = {"The cluster", "keep its maintenance-mode", "has kept its maintenance-mode", NULL};

    if (is_gone(d->s, aim)) {
        return "The resource or node has been removed from the cluster.";
    }
    if (aim->resource != NULL || aim->resources != NULL) {
        miss = miss_of_resource(d, aim, n);
    } else if (n != NULL) {
        miss = miss_of_node(d, aim, n);
    }
    return pe_printf(d->s, "%s %s%s%s%s.", miss.subject, is_forecast ? "would " : "",
                     is_forecast ? miss.would : miss.is, miss.reason != NULL ? ": " : "",
                     text_or(miss.reason, ""));
}
