/* The rules that decide which configuration wins, and when a change is durable (doc/terms.md). Pure. */
#include "config.h"
#include "cib/replication/stamp.h"

#include <inttypes.h>
#include <limits.h>
#include <glib.h>
#include "pacemaker/common/log.h"

#define FNV_OFFSET 0xcbf29ce484222325ULL
#define FNV_PRIME 0x100000001b3ULL
/* Of terms and counts that are read: adding to them cannot overflow. */
#define NUMBER_MAX (LLONG_MAX / 2)

static const char *const kind_names[] = {"majority", "half", "quorum", "foreign"};

static int order(long long a, long long b)
{
    return (a > b) - (a < b);
}

static int order_places(const struct place *a, const struct place *b)
{
    return a->epoch != b->epoch ? order(a->epoch, b->epoch) : order(a->count, b->count);
}

/* A later term has heard of all that an earlier majority acknowledged. It has heard of all that a half did
 * if the copy was committed by a majority since. Nothing of the kind holds between other quorums, or for
 * another list of nodes. */
static int order_terms(const struct term *a, const struct term *b)
{
    const struct term *earlier = a->number < b->number ? a : b, *later = earlier == a ? b : a;
    bool majority_since =
        later->number % 2 == 0 || (later->kind == TERM_HALF && later->after > earlier->number);
    bool heard = earlier->kind == TERM_MAJORITY || (earlier->kind == TERM_HALF && majority_since);

    return heard && a->nodelist == b->nodelist ? order(a->number, b->number) : 0;
}

static void log_verdict(const struct offer *a, const struct offer *b, int verdict, const char *reason)
{
    g_autofree char *of_a = stamp_text(a->promised, &a->stamp, NULL);
    g_autofree char *of_b = stamp_text(b->promised, &b->stamp, NULL);

    log_info("Comparing the CIB of %s (%lld.%lld.%lld, stamp %s) with that of %s (%lld.%lld.%lld, stamp %s): "
             "%s wins by %s",
             a->node, a->version.admin_epoch, a->version.epoch, a->version.num_updates, of_a, b->node,
             b->version.admin_epoch, b->version.epoch, b->version.num_updates, of_b,
             verdict > 0 ? a->node : b->node, reason);
}

/* The first step that tells the two apart decides; doc/terms.md has the same numbers. */
int stamp_compare(const struct offer *a, const struct offer *b)
{
    const struct stamp *x = &a->stamp, *y = &b->stamp;
    bool stamped = x->term.kind != TERM_FOREIGN && y->term.kind != TERM_FOREIGN;
    const struct {
        int verdict;
        const char *reason;
    } steps[] = {
        {order(a->version.admin_epoch, b->version.admin_epoch), "step 1, a higher admin_epoch"},
        {stamped ? order_terms(&x->term, &y->term) : 0, "step 2, a later term"},
        {stamped ? order_places(&x->committed, &y->committed) : 0, "step 3, a later change with quorum"},
        {stamped ? order_places(&x->changed, &y->changed) : 0, "step 4, a later change without quorum"},
        {order(a->version.epoch, b->version.epoch), "step 5, a higher epoch"},
        {order(a->has_status, b->has_status), "step 6, a status section"},
        {order(a->promised, b->promised), "step 7, the status of a later majority"},
        {order(a->had_quorum, b->had_quorum), "step 8, the status of a partition with quorum"},
        {order(a->version.num_updates, b->version.num_updates), "step 9, more updates"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        if (steps[i].verdict == 0) {
            continue;
        }
        if (a->node != NULL && b->node != NULL) {
            log_verdict(a, b, steps[i].verdict, steps[i].reason);
        }
        return steps[i].verdict;
    }
    return 0;
}

bool stamp_equal(const struct stamp *a, const struct stamp *b)
{
    return a->mark == b->mark && a->term.number == b->term.number && a->term.kind == b->term.kind &&
           a->term.nodelist == b->term.nodelist && order_places(&a->committed, &b->committed) == 0 &&
           order_places(&a->changed, &b->changed) == 0;
}

/* A node that has promised nothing may have lost a disk, and with it what an earlier majority acknowledged.
 * Its votes count only if all nodes are there, or if the cluster is new to everybody.
 *
 * Exactly half of the votes meet every majority, but not the other half. Both halves take the odd number
 * after the last majority's. Fewer have nothing to outrank anybody with, and keep the winner's number. */
struct term stamp_next_term(const struct offer *offers, size_t count, const struct stamp *winner)
{
    unsigned long long present = 0, witnesses = 0, total = 0;
    long long last = 0;
    uint32_t nodelist = 0;

    for (size_t i = 0; i < count; i++) {
        present += offers[i].votes;
        witnesses += offers[i].promised > 0 ? offers[i].votes : 0;
        total = MAX(total, offers[i].total);
        nodelist = MAX(nodelist, offers[i].nodelist);
        last = MAX(last, MAX(offers[i].promised, offers[i].stamp.term.number));
    }
    if (present >= total || (witnesses == 0 && 2 * present > total)) {
        witnesses = present;
    }
    if (total > 0 && 2 * witnesses > total) {
        return (struct term){last - last % 2 + 2, TERM_MAJORITY, nodelist, 0};
    }
    if (total > 0 && 2 * witnesses == total) {
        return (struct term){last - last % 2 + 1, TERM_HALF, nodelist, 0};
    }
    return (struct term){winner->term.number, TERM_QUORUM, nodelist, 0};
}

/* The copy's own term stays: to gain quorum is no reason to outrank anybody. A foreign copy that a majority
 * has agreed on counts as one change, so that the daemons' writes no longer make it newer. */
void stamp_enter_term(struct stamp *stamp, long long *promised, const struct term *term, long long epoch)
{
    if (term->kind != TERM_MAJORITY) {
        return;
    }
    *promised = term->number;
    if (stamp->term.kind == TERM_FOREIGN) {
        stamp_commit(stamp, &(struct term){stamp->term.number, TERM_QUORUM, term->nodelist, 0}, epoch);
    }
}

/* Under a higher admin_epoch the epoch may begin anew. */
void stamp_change(struct stamp *stamp, long long epoch, uint64_t hash)
{
    stamp->committed.epoch = MIN(stamp->committed.epoch, epoch);
    stamp->changed = (struct place){epoch, stamp->changed.count + 1};
    stamp->mark = hash;
}

void stamp_commit(struct stamp *stamp, const struct term *term, long long epoch)
{
    if (stamp->term.kind == TERM_FOREIGN) {
        stamp->changed.epoch = epoch; /* its last change may be as late as that */
    }
    long long after = stamp->term.kind == TERM_MAJORITY ? stamp->term.number
                      : stamp->term.kind == TERM_HALF   ? stamp->term.after
                                                        : 0;

    stamp->term = *term;
    stamp->term.after = term->kind == TERM_HALF ? after : 0;
    stamp->committed = stamp->changed;
}

/* A command that changes nothing counts at the epoch that it found, which is above those of the copies that
 * this one has replaced. */
void stamp_commit_saved(struct stamp *stamp, const struct term *term, long long epoch, struct place saved)
{
    struct place before = stamp->committed;

    if (stamp->term.kind == TERM_FOREIGN || saved.count >= stamp->changed.count) {
        stamp->changed.epoch = MAX(stamp->changed.epoch, saved.epoch);
        stamp_commit(stamp, term, epoch);
        return;
    }
    stamp_commit(stamp, term, epoch);
    saved.epoch = MIN(saved.epoch, stamp->changed.epoch);
    stamp->committed = order_places(&saved, &before) > 0 ? saved : before;
}

/* No promise orders the quorums that are no majority; their epochs do. A commit that only one disk knew of
 * would outrank what the other nodes acknowledge later, under epochs that they take for unused. */
bool stamp_saves_first(const struct term *term, size_t managers)
{
    return term->kind != TERM_MAJORITY && managers > 1;
}

bool stamp_is_durable(unsigned saved, unsigned total, bool all)
{
    return all || (total > 0 && saved > total / 2);
}

uint64_t stamp_hash(uint64_t hash, const char *text)
{
    hash ^= FNV_OFFSET;
    for (const char *at = text != NULL ? text : ""; *at != '\0'; at++) {
        hash = (hash ^ (unsigned char)*at) * FNV_PRIME;
    }
    return hash != 0 ? hash : 1;
}

/* ---- as text ---- */

enum { TERM_WORDS = 3, NUMBER_WORDS = 4, WORDS_BEFORE_MARKS = 1 + TERM_WORDS + NUMBER_WORDS };

char *stamp_text(long long promised, const struct stamp *stamp, const struct past *past)
{
    GString *text = g_string_new(NULL);

    g_string_printf(text, "%lld %lld %s", promised, stamp->term.number, kind_names[stamp->term.kind]);
    if (stamp->term.kind == TERM_HALF) {
        g_string_append_printf(text, ":%lld", stamp->term.after);
    }
    g_string_append_printf(text, " %" PRIx32 " %lld %lld %lld %lld %" PRIx64, stamp->term.nodelist,
                           stamp->committed.epoch, stamp->committed.count, stamp->changed.epoch,
                           stamp->changed.count, stamp->mark);
    for (unsigned i = 0; past != NULL && i < STAMP_MARKS && past->marks[i] != 0; i++) {
        g_string_append_printf(text, " %" PRIx64, past->marks[i]);
    }
    return g_string_free(text, FALSE);
}

static bool read_number(const char *word, long long max, long long *number)
{
    gint64 value = 0;
    bool good = g_ascii_string_to_signed(word, 10, 0, max, &value, NULL);

    *number = value;
    return good;
}

static bool read_hash(const char *word, uint64_t max, uint64_t *hash)
{
    guint64 value = 0;
    bool good = g_ascii_string_to_unsigned(word, 16, 0, max, &value, NULL);

    *hash = value;
    return good;
}

static bool read_term(char *const *words, struct term *term)
{
    g_auto(GStrv) parts = g_strsplit(words[1], ":", 2);
    long long number, after = 0;
    uint64_t nodelist;

    if (parts[0] == NULL || (parts[1] != NULL && !read_number(parts[1], NUMBER_MAX, &after))) {
        return false;
    }
    for (size_t kind = 0; kind < G_N_ELEMENTS(kind_names); kind++) {
        if (g_str_equal(parts[0], kind_names[kind]) && read_number(words[0], NUMBER_MAX, &number) &&
            read_hash(words[2], UINT32_MAX, &nodelist)) {
            *term = (struct term){number, (enum term_kind)kind, (uint32_t)nodelist, after};
            return true;
        }
    }
    return false;
}

static bool read_place(char *const *words, struct place *place)
{
    return read_number(words[0], LLONG_MAX, &place->epoch) &&
           read_number(words[1], NUMBER_MAX, &place->count);
}

bool stamp_parse(const char *text, long long *promised, struct stamp *stamp, struct past *past)
{
    g_auto(GStrv) words = g_strsplit(text != NULL ? text : "", " ", WORDS_BEFORE_MARKS + 1 + STAMP_MARKS);
    unsigned count = g_strv_length(words);
    struct stamp found;
    struct past before = {{0}};
    long long promise = 0;
    bool good = count > WORDS_BEFORE_MARKS && read_number(words[0], NUMBER_MAX, &promise) &&
                read_term(words + 1, &found.term) && read_place(words + 1 + TERM_WORDS, &found.committed) &&
                read_place(words + 3 + TERM_WORDS, &found.changed) &&
                read_hash(words[WORDS_BEFORE_MARKS], UINT64_MAX, &found.mark);

    for (unsigned i = WORDS_BEFORE_MARKS + 1; good && i < count; i++) {
        good = read_hash(words[i], UINT64_MAX, &before.marks[i - WORDS_BEFORE_MARKS - 1]);
    }
    if (good) {
        *promised = promise;
        *stamp = found;
        if (past != NULL) {
            *past = before;
        }
    }
    return good;
}
