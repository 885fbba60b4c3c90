/* Whether an agent holds a replica fit for promotion (fitness.h). */
#include "pengine/fitness.h"

#include "pengine/assign/assign.h"

/* The scores of a group's members add up, as they do for the scheduler. */
static void add_score(pe_sched *s, const pe_rsc *r, const pe_node *n, struct pe_rating *rating)
{
    const char *value = r->variant == PE_PRIMITIVE ? pe_agent_score(s, (pe_rsc *)r, (pe_node *)n) : NULL;

    if (value != NULL) {
        rating->has_score = true;
        rating->score = CLAMP(rating->score + score_parse(value, &s->health), -SCORE_INF, SCORE_INF);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        add_score(s, r->children.v[i], n, rating);
    }
}

static bool has_score_anywhere(pe_sched *s, const pe_rsc *instance)
{
    struct pe_rating any = {0};

    for (uint32_t i = 0; i < s->nodes.n && !any.has_score; i++) {
        add_score(s, instance, s->nodes.v[i], &any);
    }
    return any.has_score;
}

struct pe_rating pe_rate(pe_sched *s, const pe_rsc *instance, const pe_node *n)
{
    struct pe_rating rating = {.instance = instance, .node = n, .host = n};

    if (pe_is_bundle_node(n)) {
        rating.host = pe_current(pe_node_container(n), NULL, NULL);
    }
    add_score(s, instance, n, &rating);
    if (rating.has_score) {
        rating.fitness = rating.score > 0 ? PE_FIT : PE_UNFIT;
    } else {
        rating.fitness = has_score_anywhere(s, instance) ? PE_UNFIT : PE_UNRATED;
    }
    return rating;
}

static int by_host(gconstpointer a, gconstpointer b)
{
    const struct pe_rating *x = a, *y = b;

    return pe_compare_node_names(x->host->name, y->host->name);
}

GArray *pe_ratings(pe_sched *s, const pe_rsc *r)
{
    GArray *ratings = g_array_new(FALSE, FALSE, sizeof(struct pe_rating));
    const pe_rsc *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;

    if (!pe_is_clone(clone) || !clone->promotable) {
        return ratings;
    }
    for (uint32_t i = 0; i < clone->children.n; i++) {
        const pe_node *n = pe_current(clone->children.v[i], NULL, NULL);

        if (n == NULL || !pe_clean(n)) {
            continue;
        }
        struct pe_rating rating = pe_rate(s, clone->children.v[i], n);

        if (rating.host != NULL) {
            g_array_append_val(ratings, rating);
        }
    }
    g_array_sort(ratings, by_host);
    return ratings;
}
