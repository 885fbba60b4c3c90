/* The clauses and remedies of one finding, while they are collected. */
#include "pengine/diagnosis/parts.h"

#define DEPTH_MAX 400u    /* questions in a row; a dependency takes two or three */
#define CLAUSES_MAX 1000u /* of one finding */

void inquiry_begin(struct inquiry *q, diagnosis_t *d)
{
    *q = (struct inquiry){
        .d = d,
        .s = d->s,
        .clauses = g_array_new(FALSE, FALSE, sizeof(struct clause)),
        .remedies = g_array_new(FALSE, FALSE, sizeof(struct diagnosis_remedy)),
        .asked = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
    };
}

void inquiry_end(struct inquiry *q)
{
    g_array_unref(q->clauses);
    g_array_unref(q->remedies);
    g_hash_table_unref(q->asked);
}

const char *name_of(pe_sched *s, const pe_rsc *r)
{
    return r->unique || strchr(r->id, ':') == NULL ? r->id : pe_base_name(s, r->id);
}

bool has_code(const struct inquiry *q, enum cause_code code)
{
    for (guint i = 0; i < q->clauses->len; i++) {
        if (clause_at(q, i)->code == code) {
            return true;
        }
    }
    return false;
}

bool awaits_administrator(const struct inquiry *q)
{
    return has_code(q, CAUSE_CANNOT_FENCE) || has_code(q, CAUSE_FENCING_FAILED);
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

void tell(struct inquiry *q, struct clause clause)
{
    q->roots += !clause.step;
    for (guint i = 0; i < q->clauses->len; i++) {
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

static void add_word(GString *command, const char *word)
{
    bool plain = word[0] != '\0';

    for (const char *c = word; plain && *c != '\0'; c++) {
        plain = g_ascii_isalnum(*c) || strchr("-_.:=/+,@", *c) != NULL;
    }
    g_autofree char *quoted = plain ? NULL : g_shell_quote(word);

    g_string_append_printf(command, " %s", plain ? word : quoted);
}

static bool is_offered(const struct inquiry *q, const char *command)
{
    for (guint i = 0; i < q->remedies->len; i++) {
        if (strcmp(g_array_index(q->remedies, struct diagnosis_remedy, i).command, command) == 0) {
            return true;
        }
    }
    return false;
}

void offer_words(struct inquiry *q, const char *when, const char *const *words, const char *const *more)
{
    GString *command = g_string_new(words[0]);

    for (size_t i = 1; words[i] != NULL; i++) {
        add_word(command, words[i]);
    }
    for (size_t i = 0; more != NULL && more[i] != NULL; i++) {
        add_word(command, more[i]);
    }
    if (q->latest != G_MAXUINT && !is_offered(q, command->str)) {
        struct diagnosis_remedy remedy = {when, pe_strdup(q->s, command->str), q->latest, NULL};

        g_array_append_val(q->remedies, remedy);
    }
    g_string_free(command, TRUE);
}

bool ask(struct inquiry *q, enum question what, const void *about, const pe_node *node)
{
    if (q->depth >= DEPTH_MAX) {
        tell(q, (struct clause){CAUSE_LONG_CHAIN,
                                .says = "the chain of dependencies goes on; ask about the last"});
        return false;
    }
    if (!g_hash_table_add(q->asked, g_strdup_printf("%d %p %p", (int)what, about, (const void *)node))) {
        return false;
    }
    q->depth++;
    return true;
}

void answered(struct inquiry *q)
{
    q->depth--;
}
