/* The order in which the instances of a clone or bundle get their nodes. */
#include "pengine/assign/assign.h"

static int instance_number(const pe_rsc *r)
{
    const char *dash;

    if (r->clone_number >= 0) {
        return r->clone_number;
    }
    dash = strrchr(r->id, '-');
    return dash == NULL ? 0 : (int)int_parse(dash + 1, 0);
}

static int by_number(const void *a, const void *b, void *arg)
{
    int x = instance_number(a), y = instance_number(b);

    (void)arg;
    return x < y ? -1 : x > y;
}

void pe_sort_by_number(pe_rsc **v, uint32_t n)
{
    pe_sort((void **)v, n, by_number, NULL);
}

static bool failed(const pe_rsc *r)
{
    if (r->failed) {
        return true;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (r->children.v[i]->failed) {
            return true;
        }
    }
    return false;
}

static unsigned active_nodes(const pe_rsc *r)
{
    unsigned all;

    pe_current(r, &all, NULL);
    return all;
}

/* An instance active on a node where it may not run counts as inactive. */
static bool can_stay(const pe_rsc *r, const pe_node *n)
{
    const struct pe_entry *e = n == NULL ? NULL : pe_entry_of(&r->allowed, n);

    return e != NULL && e->score >= 0;
}

/* An instance while it is compared with others: nothing that its score depends on changes in between. */
struct candidate {
    pe_rsc *r;
    bool scored;
    int score;
};

static int score_of(pe_sched *s, struct candidate *c, pe_node *n)
{
    if (!c->scored) {
        c->score = pe_colocated_score_on(s, c->r, n);
        c->scored = true;
    }
    return c->score;
}

static int compare_candidates(const void *va, const void *vb, void *arg)
{
    struct candidate *ca = (struct candidate *)va, *cb = (struct candidate *)vb;
    pe_rsc *a = ca->r, *b = cb->r;
    pe_sched *s = arg;
    pe_node *node_a = pe_current(a, NULL, NULL), *node_b = pe_current(b, NULL, NULL);
    unsigned active_a = active_nodes(a), active_b = active_nodes(b);
    int score_a, score_b;
    bool stay_a, stay_b;

    if (active_a > 0 && active_b > 0 && active_a != active_b) {
        return active_a < active_b ? -1 : 1;
    }
    stay_a = node_a == NULL || can_stay(a, node_a);
    stay_b = node_b == NULL || can_stay(b, node_b);
    if (stay_a != stay_b) {
        return stay_a ? -1 : 1;
    }
    node_a = stay_a ? node_a : NULL;
    node_b = stay_b ? node_b : NULL;
    if (a->priority != b->priority) {
        return a->priority > b->priority ? -1 : 1;
    }
    if (node_a == NULL && node_b == NULL) {
        return 0;
    }
    if ((node_a == NULL) != (node_b == NULL)) {
        return node_a != NULL ? -1 : 1;
    }
    {
        bool x = pe_node_available(node_a, 0, false), y = pe_node_available(node_b, 0, false);

        if (x != y) {
            return x ? -1 : 1;
        }
    }
    {
        struct pe_entry *x = pe_entry_of(&a->parent->allowed, node_a),
                        *y = pe_entry_of(&b->parent->allowed, node_b);

        if ((x == NULL) != (y == NULL)) {
            return x != NULL ? -1 : 1;
        }
        if (x != NULL && x->count != y->count) {
            return x->count < y->count ? -1 : 1;
        }
    }
    if (failed(a) != failed(b)) {
        return failed(a) ? 1 : -1;
    }
    score_a = score_of(s, ca, node_a);
    score_b = score_of(s, cb, node_b);
    return score_a != score_b ? (score_a > score_b ? -1 : 1) : by_number(a, b, NULL);
}

void pe_sort_instances(pe_sched *s, pe_rsc **v, uint32_t n)
{
    struct candidate *all = g_new0(struct candidate, n), **sorted = g_new(struct candidate *, n);

    for (uint32_t i = 0; i < n; i++) {
        all[i].r = v[i];
        sorted[i] = &all[i];
    }
    pe_sort((void **)sorted, n, compare_candidates, s);
    for (uint32_t i = 0; i < n; i++) {
        v[i] = sorted[i]->r;
    }
    g_free(sorted);
    g_free(all);
}

int pe_compare_instances(pe_sched *s, const pe_rsc *a, const pe_rsc *b)
{
    struct candidate x = {.r = (pe_rsc *)a}, y = {.r = (pe_rsc *)b};

    return compare_candidates(&x, &y, s);
}
