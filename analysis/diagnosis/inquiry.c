/* The clauses and remedies of one finding, while they are collected. */
#include "analysis/diagnosis/parts.h"
#include "lib/common/shell_words.h"

#define DEPTH_MAX 400u    /* questions in a row; a dependency takes two or three */
#define CLAUSES_MAX 1000u /* of one finding */
#define STEPS_KEPT 5u     /* at each end of a long row of dependencies; more than a text names */

struct asked {
    enum question what;
    const void *about;
    const pe_node *node;
};

static guint asked_hash(gconstpointer data)
{
    const struct asked *a = data;

    return (g_direct_hash(a->about) * 31 + g_direct_hash(a->node)) * 31 + a->what;
}

static gboolean asked_equal(gconstpointer one, gconstpointer other)
{
    const struct asked *a = one, *b = other;

    return a->what == b->what && a->about == b->about && a->node == b->node;
}

void inquiry_begin(struct inquiry *q, diagnosis_t *d)
{
    *q = (struct inquiry){
        .d = d,
        .s = d->s,
        .clauses = g_array_new(FALSE, FALSE, sizeof(struct clause)),
        .remedies = g_array_new(FALSE, FALSE, sizeof(struct offer)),
        .asked = g_hash_table_new_full(asked_hash, asked_equal, g_free, NULL),
        .said = g_hash_table_new(g_str_hash, g_str_equal),
    };
}

void inquiry_end(struct inquiry *q)
{
    g_array_unref(q->clauses);
    g_array_unref(q->remedies);
    g_hash_table_unref(q->asked);
    g_hash_table_unref(q->said);
}

const char *name_of(pe_sched *s, const pe_rsc *r)
{
    return r->unique || strchr(r->id, ':') == NULL ? r->id : pe_base_name(s, r->id);
}

bool has_cause(const struct inquiry *q, enum pe_why why)
{
    for (guint i = 0; i < q->clauses->len; i++) {
        if (clause_at(q, i)->why == why) {
            return true;
        }
    }
    return false;
}

bool awaits_administrator(const struct inquiry *q)
{
    return has_cause(q, WHY_CANNOT_FENCE) || has_cause(q, WHY_FENCING_FAILED);
}

bool same_name_of(pe_sched *s, const pe_rsc *a, const pe_rsc *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(name_of(s, a), name_of(s, b)) == 0);
}

static bool same_clause(pe_sched *s, const struct clause *a, const struct clause *b)
{
    return a->node == b->node && strcmp(a->says, b->says) == 0 && g_strcmp0(a->after, b->after) == 0 &&
           same_name_of(s, a->rsc, b->rsc);
}

static void add_clause(struct inquiry *q, struct clause clause)
{
    bool may_repeat = !g_hash_table_add(q->said, (char *)clause.says);

    q->roots += !clause.step;
    for (guint i = 0; may_repeat && i < q->clauses->len; i++) {
        if (same_clause(q->s, clause_at(q, i), &clause)) {
            q->latest = i;
            return;
        }
    }
    q->latest = G_MAXUINT;
    if (q->clauses->len < CLAUSES_MAX) {
        q->latest = q->clauses->len;
        g_array_append_val(q->clauses, clause);
    }
}

void tell(struct inquiry *q, struct clause clause)
{
    bool leads_to_itself =
        clause.step && clause.rsc != NULL && same_name_of(q->s, clause.rsc, clause.leads_to);

    if (leads_to_itself || is_step_within_bundle(&clause)) {
        return;
    }
    clause = as_of_bundle(clause);
    clause = clause.says != NULL ? clause : in_present(q->s, clause);
    add_clause(q, clause);
    offer_of_row(q, &clause);
}

static bool is_far_from_both_ends(const struct inquiry *q, guint index)
{
    if (index < STEPS_KEPT || index + STEPS_KEPT >= q->clauses->len) {
        return false;
    }
    for (guint i = index - STEPS_KEPT; i <= index + STEPS_KEPT; i++) {
        if (!clause_at(q, i)->step) {
            return false;
        }
    }
    return true;
}

/* Otherwise the findings of a chain would grow with the square of its length. A step stays if it tells more
 * than that one resource needs the next: a node, a remedy, or a kind of dependency that is new. */
void drop_middle_steps(struct inquiry *q)
{
    bool *has_remedy = g_new0(bool, q->clauses->len + 1);
    guint *moved_to = g_new0(guint, q->clauses->len + 1);
    GArray *kept = g_array_new(FALSE, FALSE, sizeof(struct clause));
    bool is_known[WHY_COUNT] = {false};

    for (guint i = 0; i < q->remedies->len; i++) {
        has_remedy[g_array_index(q->remedies, struct offer, i).shown.cause] = true;
    }
    for (guint i = 0; i < q->clauses->len; i++) {
        const struct clause *c = clause_at(q, i);
        bool tells_more = c->node != NULL || c->failed != NULL || has_remedy[i] || !is_known[c->why];

        is_known[c->why] = true;
        moved_to[i] = kept->len;
        if (tells_more || !is_far_from_both_ends(q, i)) {
            g_array_append_vals(kept, c, 1);
        }
    }
    for (guint i = 0; i < q->remedies->len; i++) {
        size_t *cause = &g_array_index(q->remedies, struct offer, i).shown.cause;

        *cause = moved_to[*cause];
    }
    g_array_unref(q->clauses);
    q->clauses = kept;
    g_free(moved_to);
    g_free(has_remedy);
}

static bool is_offered(const struct inquiry *q, const char *command)
{
    for (guint i = 0; i < q->remedies->len; i++) {
        if (strcmp(g_array_index(q->remedies, struct offer, i).shown.command, command) == 0) {
            return true;
        }
    }
    return false;
}

static const char *with_condition(pe_sched *s, const char *when, const struct remedy *remedy)
{
    g_autofree char *condition = remedy_condition(remedy, s);

    if (condition == NULL) {
        return when;
    }
    return when != NULL ? pe_printf(s, "%s, and only if %s", when, condition)
                        : pe_printf(s, "Only if %s", condition);
}

void offer_remedy(struct inquiry *q, const char *when, const struct remedy *remedy)
{
    g_autofree char *command = remedy_command(remedy, q->s);

    if (q->latest != G_MAXUINT && !is_offered(q, command)) {
        struct offer offer = {{with_condition(q->s, when, remedy), pe_strdup(q->s, command), q->latest, NULL},
                              *remedy};

        g_array_append_val(q->remedies, offer);
    }
}

void offer_words(struct inquiry *q, const char *when, const char *const *words)
{
    g_autofree char *command = shell_command(words);

    offer(q, when, REMEDY_OUTSIDE, .command = pe_strdup(q->s, command));
}

bool ask(struct inquiry *q, enum question what, const void *about, const pe_node *node)
{
    if (q->depth >= DEPTH_MAX) {
        tell(q, (struct clause){.why = WHY_LONG_CHAIN});
        return false;
    }
    struct asked asked = {what, about, node};

    if (!g_hash_table_add(q->asked, g_memdup2(&asked, sizeof(asked)))) {
        return false;
    }
    q->depth++;
    return true;
}

void answered(struct inquiry *q)
{
    q->depth--;
}
