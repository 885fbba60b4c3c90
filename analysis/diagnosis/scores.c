/* Which of the noted contributions to the scores has decided between two nodes. */
#include "analysis/diagnosis/reader.h"

#include "analysis/diagnosis/causes.h"

const struct pe_note *scores_ban(struct reader *reader, const pe_rsc *r, const pe_node *n)
{
    reader->work += r->allowed.notes.n;
    for (uint32_t i = 0; i < r->allowed.notes.n; i++) {
        const struct pe_note *note = &r->allowed.notes.v[i];

        if (note->node == NULL || (note->node == n && note->after <= -SCORE_INF)) {
            return note;
        }
    }
    return NULL;
}

/* The factors of one resource in a contest. */
struct tally {
    struct reader *reader;
    const pe_rsc *rsc;
    struct contest contest;
    GArray *factors;
};

static struct tally tally_begin(struct reader *reader, const pe_rsc *r, struct contest contest)
{
    return (struct tally){reader, r, contest, g_array_new(FALSE, FALSE, sizeof(struct factor))};
}

static struct factor *factor_for(struct tally *tally, const struct pe_note *note)
{
    struct factor fresh = {.rsc = tally->rsc, .note = note};

    for (guint i = tally->factors->len; i > 0; i--) {
        struct factor *f = &g_array_index(tally->factors, struct factor, i - 1);

        tally->reader->work++;
        if (f->note->why == note->why && f->note->source == note->source &&
            f->note->colocation == note->colocation) {
            return f;
        }
        if (note->why == WHY_DEPENDENT) { /* there may be thousands, and the notes of each come together */
            break;
        }
    }
    g_array_append_val(tally->factors, fresh);
    return &g_array_index(tally->factors, struct factor, tally->factors->len - 1);
}

/* counts: NULL for all notes. */
static void tally_add(struct tally *tally, const struct pe_notes *notes,
                      bool (*counts)(const struct pe_note *))
{
    tally->reader->work += notes->n;
    for (uint32_t i = 0; i < notes->n; i++) {
        const struct pe_note *note = &notes->v[i];
        bool is_from = note->node == tally->contest.from;
        bool is_to = note->node == tally->contest.to;

        if (note->node != NULL && (is_from || is_to) && (counts == NULL || counts(note))) {
            struct factor *f = factor_for(tally, note);
            int *sum = is_from ? &f->from : &f->to;

            *sum = score_add(*sum, note->added);
        }
    }
}

static struct factor stronger(struct factor a, struct factor b)
{
    return b.to - b.from > a.to - a.from ? b : a;
}

static struct factor tally_end(struct tally *tally)
{
    struct factor best = {0};

    for (guint i = 0; i < tally->factors->len; i++) {
        best = stronger(best, g_array_index(tally->factors, struct factor, i));
    }
    g_array_unref(tally->factors);
    return best;
}

struct factor scores_strongest(struct reader *reader, const pe_rsc *r, struct contest contest)
{
    struct tally tally = tally_begin(reader, r, contest);

    tally_add(&tally, &r->allowed.notes, NULL);
    return tally_end(&tally);
}

/* A dependent is placed after its primary. What is noted then cannot have moved the primary. */
static bool precedes_placement(const struct pe_note *note)
{
    return !cause_row(note->why)->is_of_placement;
}

static struct factor search_colocation(struct reader *reader, const pe_colocation *c, struct contest contest,
                                       GHashTable *seen);

static struct factor search_dependents(struct reader *reader, const pe_rsc *r, struct contest contest,
                                       GHashTable *seen)
{
    if (!g_hash_table_add(seen, (void *)r)) {
        return (struct factor){0};
    }
    struct tally tally = tally_begin(reader, r, contest);
    struct pe_colocation_vec dependents = pe_colocations(r, DEPENDENTS);

    tally_add(&tally, &r->allowed.notes, precedes_placement);
    struct factor best = tally_end(&tally);

    if (r->variant == PE_GROUP && r->children.n > 0) {
        best = stronger(best, search_dependents(reader, r->children.v[0], contest, seen));
    }
    for (uint32_t i = 0; i < dependents.n; i++) {
        const pe_colocation *c = dependents.v[i];

        if (c->score != 0 && pe_influences(c, c->primary)) {
            best = stronger(best, search_colocation(reader, c, contest, seen));
        }
    }
    g_free(dependents.v);
    return best;
}

/* Through a negative colocation, what draws the dependent to a node drives the primary from it. */
static struct factor search_colocation(struct reader *reader, const pe_colocation *c, struct contest contest,
                                       GHashTable *seen)
{
    bool reverses = c->score < 0;
    struct contest reversed = {contest.to, contest.from};
    struct factor f = search_dependents(reader, c->dependent, reverses ? reversed : contest, seen);

    if (f.note != NULL) {
        f.is_reversed = f.is_reversed != reverses;
        f.via = f.via == NULL && c->is_explicit ? c : f.via;
    }
    return f;
}

struct factor scores_of_dependents(struct reader *reader, const pe_colocation *c, struct contest contest)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    g_hash_table_add(seen, c->primary);
    return search_colocation(reader, c, contest, seen);
}

struct factor scores_behind(struct reader *reader, const struct pe_note *note)
{
    struct contest against = {.from = note->node}, in_favour = {.to = note->node};

    return scores_of_dependents(reader, note->colocation, note->added < 0 ? against : in_favour);
}

/* The clone's table also has the sum of each instance's notes. */
static bool is_of_clone_alone(const struct pe_note *note)
{
    return note->why != WHY_PROMOTION_SCORE;
}

struct factor scores_of_promotion(struct reader *reader, const pe_rsc *loser, const pe_rsc *winner,
                                  struct contest contest)
{
    struct tally tally = tally_begin(reader, loser, contest);

    tally_add(&tally, &loser->promotion, NULL);
    if (winner != NULL) {
        tally_add(&tally, &winner->promotion, NULL);
    }
    if (pe_noted_score(&loser->promotion) >= 0) {
        tally_add(&tally, &loser->parent->allowed.notes, is_of_clone_alone);
    }
    return tally_end(&tally);
}
