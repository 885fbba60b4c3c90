/* Colocations and orders that lack their other half. Each may be meant, so the advice is a question.
 * Resources count as their outermost ancestors: whatever ties one member of a group ties the group. */
#include "analysis/advice/parts.h"

/* Maps a resource, or the pseudo-action between two sets, to the set of its successors. */
typedef GHashTable graph_t;

struct ties {
    graph_t *before;          /* it starts or is promoted before them */
    graph_t *promoted_before; /* the part of that in which it is promoted */
    graph_t *restarts;        /* the part of it in which its restart makes them restart */
    graph_t *beside;          /* colocated, in both directions */
    graph_t *with_role;       /* it is colocated with one role of them */
    GPtrArray *colocations;   /* pe_colocation: the mandatory ones of the constraints section */
};

static graph_t *graph_new(void)
{
    return g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_hash_table_unref);
}

static void add_edge(graph_t *graph, void *from, void *to)
{
    if (!g_hash_table_contains(graph, from)) {
        g_hash_table_insert(graph, from, g_hash_table_new(NULL, NULL));
    }
    g_hash_table_add(g_hash_table_lookup(graph, from), to);
}

static bool has_edge(graph_t *graph, const void *from, const void *to)
{
    GHashTable *successors = g_hash_table_lookup(graph, from);

    return successors != NULL && g_hash_table_contains(successors, to);
}

/* Whether there is a path with its first step in one graph and the others in the other. */
static bool leads(graph_t *first, graph_t *graph, void *from, const void *to)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) queue = g_ptr_array_new();

    g_ptr_array_add(queue, from);
    for (guint i = 0; i < queue->len; i++) {
        GHashTable *successors = g_hash_table_lookup(i == 0 ? first : graph, g_ptr_array_index(queue, i));
        GHashTableIter each;
        void *next;

        if (successors == NULL) {
            continue;
        }
        if (g_hash_table_contains(successors, to)) {
            return true;
        }
        for (g_hash_table_iter_init(&each, successors); g_hash_table_iter_next(&each, &next, NULL);) {
            if (g_hash_table_add(seen, next)) {
                g_ptr_array_add(queue, next);
            }
        }
    }
    return from == to;
}

static bool is_promotion(const struct pe_keyset *key)
{
    return key != NULL && (key->subject == TASK_PROMOTE || key->subject == TASK_PROMOTED);
}

static bool brings_up(const struct pe_keyset *key)
{
    return key == NULL || key->subject == TASK_START || key->subject == TASK_STARTED || is_promotion(key);
}

static bool is_start_order(const pe_ordering *o)
{
    return o->id != NULL && brings_up(o->first_key) && brings_up(o->then_key);
}

static void read_colocations(struct ties *t, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->this_with.n; i++) {
        pe_colocation *c = r->this_with.v[i];
        pe_rsc *dependent = pe_outer(c->dependent), *primary = pe_outer(c->primary);

        if (c->score <= 0 || dependent == primary) {
            continue;
        }
        add_edge(t->beside, dependent, primary);
        add_edge(t->beside, primary, dependent);
        if (c->primary_role > ROLE_STARTED) {
            add_edge(t->with_role, dependent, primary);
        }
        if (c->is_explicit && c->score >= SCORE_INF) {
            g_ptr_array_add(t->colocations, c);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        read_colocations(t, r->children.v[i]);
    }
}

static void read_ties(struct ties *t, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->n_orderings; i++) {
        const pe_ordering *o = s->orderings[i];

        if (is_start_order(o)) {
            void *first = o->first_rsc != NULL ? (void *)pe_outer(o->first_rsc) : o->first;
            void *then = o->then_rsc != NULL ? (void *)pe_outer(o->then_rsc) : o->then;

            add_edge(t->before, first, then);
            if (is_promotion(o->first_key)) {
                add_edge(t->promoted_before, first, then);
            } else if ((o->flags & LF_PULL_THEN) != 0 && !is_promotion(o->then_key)) {
                add_edge(t->restarts, first, then);
            }
        }
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        read_colocations(t, s->resources.v[i]);
    }
}

static const struct remedy *new_order(struct adviser *a, const pe_rsc *first, const char *action,
                                      const pe_rsc *then)
{
    return edit(a, REMEDY_CONSTRAIN,
                "<rsc_order id=\"%s-%s-then-%s\" first=\"%s\" first-action=\"%s\" then=\"%s\" "
                "then-action=\"start\"/>",
                action, configured_id(first), configured_id(then), configured_id(first), action,
                configured_id(then));
}

static void check_role(struct adviser *a, const struct ties *t, const pe_colocation *c)
{
    pe_rsc *dependent = pe_outer(c->dependent), *primary = pe_outer(c->primary);
    const char *id = configured_id(c->dependent), *with = configured_id(c->primary);

    if (c->primary_role == ROLE_PROMOTED && !leads(t->promoted_before, t->before, primary, dependent)) {
        advise(
            a, "order-without-role", c->id, new_order(a, c->primary, "promote", c->dependent),
            "%s runs with the promoted %s (colocation %s), but waits only for its start. Should it wait for "
            "the promotion?",
            id, with, c->id);
    } else if (c->primary_role <= ROLE_STARTED && !has_edge(t->with_role, dependent, primary)) {
        const xmlNode *xml = xml_find(cib_section(a->cib, "constraints"), "rsc_colocation", "id", c->id);

        advise(
            a, "colocation-without-role", c->id,
            xml_get(xml, "with-rsc") != NULL
                ? edit(a, REMEDY_MODIFY, "<rsc_colocation id=\"%s\" with-rsc-role=\"%s\"/>", c->id,
                       promoted_word(a))
                : edit(a, REMEDY_CONSTRAIN,
                       "<rsc_colocation id=\"%s-with-promoted-%s\" rsc=\"%s\" with-rsc=\"%s\" "
                       "with-rsc-role=\"%s\" score=\"INFINITY\"/>",
                       id, with, id, with, promoted_word(a)),
            "The colocation %s lets %s run with any instance of %s, also an unpromoted one. Is the promoted "
            "one meant?",
            c->id, id, with);
    }
}

static void check_colocation(struct adviser *a, const struct ties *t, const pe_colocation *c)
{
    pe_rsc *dependent = pe_outer(c->dependent), *primary = pe_outer(c->primary);
    bool promoted = c->primary_role == ROLE_PROMOTED;
    bool needs_order = promoted || is_storage(c->primary);
    bool single = dependent->variant < PE_CLONE;

    if (needs_order && !leads(t->before, t->before, primary, dependent) &&
        !leads(t->before, t->before, dependent, primary)) {
        advise(a, "colocation-without-order", c->id,
               new_order(a, c->primary, promoted ? "promote" : "start", c->dependent),
               "%s runs with %s (colocation %s), but may start before that is %s. Should it wait?",
               configured_id(c->dependent), configured_id(c->primary), c->id,
               promoted ? "promoted" : "started");
    } else if (single && pe_is_clone(primary) && primary->promotable &&
               (!promoted || has_edge(t->before, primary, dependent))) {
        check_role(a, t, c);
    }
    if (pe_is_clone(dependent) && pe_is_clone(primary) && dependent->clone->max > 1 &&
        primary->clone->max > 1 && !promoted && has_edge(t->restarts, primary, dependent) &&
        pe_meta(dependent, "interleave") == NULL) {
        advise(
            a, "not-interleaved", dependent->id,
            cure(a, REMEDY_META, .resource = dependent->id, .name = "interleave", .value = "true"),
            "%s starts after %s and is not interleaved: when one instance of %s restarts, it restarts on all "
            "nodes. Is the instance on its own node enough?",
            dependent->id, primary->id, primary->id);
    }
}

static void check_order(struct adviser *a, const struct ties *t, const pe_ordering *o)
{
    if (!is_start_order(o) || (o->flags & LF_RUN_LEFT) == 0 || o->first_rsc == NULL || o->then_rsc == NULL) {
        return;
    }
    pe_rsc *first = pe_outer(o->first_rsc), *then = pe_outer(o->then_rsc);

    if (first->variant < PE_CLONE && then->variant < PE_CLONE && is_storage(o->first_rsc) &&
        !leads(t->beside, t->beside, then, first)) {
        const char *id = o->then_rsc->id, *with = o->first_rsc->id;

        advise(a, "order-without-colocation", o->id,
               edit(a, REMEDY_CONSTRAIN,
                    "<rsc_colocation id=\"%s-with-%s\" rsc=\"%s\" with-rsc=\"%s\" score=\"INFINITY\"/>", id,
                    with, id, with),
               "%s starts after %s (order %s), but no colocation keeps it from another node than that of the "
               "storage. Should they run together?",
               id, with, o->id);
    }
}

void advise_on_dependencies(struct adviser *a)
{
    struct ties t = {graph_new(), graph_new(), graph_new(), graph_new(), graph_new(), g_ptr_array_new()};

    read_ties(&t, a->s);
    for (guint i = 0; i < t.colocations->len; i++) {
        check_colocation(a, &t, g_ptr_array_index(t.colocations, i));
    }
    for (uint32_t i = 0; a->s->nodes.n > 1 && i < a->s->n_orderings; i++) {
        check_order(a, &t, a->s->orderings[i]);
    }
    g_hash_table_unref(t.before);
    g_hash_table_unref(t.promoted_before);
    g_hash_table_unref(t.restarts);
    g_hash_table_unref(t.beside);
    g_hash_table_unref(t.with_role);
    g_ptr_array_unref(t.colocations);
}
