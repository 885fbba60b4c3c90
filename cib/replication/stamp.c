/* The rules that decide which configuration wins (doc/terms.md). Pure.
 *
 * Upstream takes the copy of the highest version, and so does Quorate, unless it can prove that this copy
 * lacks a change that was made with quorum and that another copy lacks none. The proof uses only the random
 * identities of terms and the marks of changes. Numbers prove nothing: they begin again when stamps are lost,
 * and repeat when disks are restored. */
#include "config.h"
#include "cib/replication/stamp.h"

#include <limits.h>
#include <string.h>
#include <glib.h>

#define FNV_OFFSET 0xcbf29ce484222325ULL
#define FNV_PRIME 0x100000001b3ULL
#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* The managers of an exchange, and what they know together. */
struct meeting {
    const struct offer *offers;
    size_t count;
    unsigned total;
    uint32_t nodelist;
    unsigned long long votes;
    GArray *known; /* struct term */
};

bool stamp_is_majority(unsigned long long votes, unsigned total)
{
    return total > 0 && 2 * votes > total;
}

/* How many changes the copy has had since that one; STAMP_MARKS if it is not known to have it. */
static unsigned age_of(const struct stamp *stamp, uint64_t mark)
{
    unsigned age = 0;

    while (age < STAMP_MARKS && stamp->marks[age] != mark) {
        age++;
    }
    return age;
}

bool stamp_has_mark(const struct stamp *stamp, uint64_t mark)
{
    return mark == 0 || age_of(stamp, mark) < STAMP_MARKS;
}

uint64_t stamp_hash(uint64_t hash, const char *text)
{
    hash ^= FNV_OFFSET;
    for (const char *at = text != NULL ? text : ""; *at != '\0'; at++) {
        hash = (hash ^ (unsigned char)*at) * FNV_PRIME;
    }
    return hash != 0 ? hash : 1;
}

/* ---- lists of terms ---- */

/* Its index, or length. */
static unsigned find(const struct term *terms, unsigned length, uint64_t id)
{
    unsigned i = 0;

    while (i < length && terms[i].id != id) {
        i++;
    }
    return i;
}

static long long committed_in(const struct stamp *stamp, uint64_t id)
{
    unsigned i = find(stamp->terms.term, stamp->terms.length, id);

    return i < stamp->terms.length ? stamp->terms.term[i].committed : 0;
}

static struct term *known_term(const struct meeting *m, uint64_t id)
{
    unsigned i = find((const struct term *)(void *)m->known->data, m->known->len, id);

    return i < m->known->len ? &g_array_index(m->known, struct term, i) : NULL;
}

static int newest_first(gconstpointer a, gconstpointer b)
{
    const struct term *x = a, *y = b;

    return x->number != y->number ? ORDER(y->number, x->number) : ORDER(y->id, x->id);
}

/* Terms without commits come with every change of the membership, and must not push the others out. */
static void keep_newest(GArray *all, struct terms *kept)
{
    unsigned of_kind[2] = {0, 0};

    g_array_sort(all, newest_first);
    kept->length = 0;
    for (guint i = 0; i < all->len; i++) {
        const struct term *term = &g_array_index(all, struct term, i);
        bool has_commits = term->committed > 0;

        if ((has_commits || term->state != TERM_NO_MAJORITY) && of_kind[has_commits]++ < STAMP_TERMS) {
            kept->term[kept->length++] = *term;
        }
    }
}

/* ---- step 1: what the managers know together ---- */

/* Each limit of a closed term is a true bound, so the lowest holds. */
static void learn(struct meeting *m, const struct term *term)
{
    struct term *known = known_term(m, term->id);

    if (known == NULL) {
        g_array_append_vals(m->known, term, 1);
        return;
    }
    known->acknowledged = MAX(known->acknowledged, term->acknowledged);
    if (term->state == TERM_CLOSED) {
        known->limit = known->state == TERM_CLOSED ? MIN(known->limit, term->limit) : term->limit;
        known->state = TERM_CLOSED;
    } else if (known->state != TERM_CLOSED) {
        known->limit = MAX(known->limit, term->limit);
    }
}

static void meet(struct meeting *m)
{
    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        m->votes += offer->votes;
        m->total = MAX(m->total, offer->total);
        m->nodelist = MAX(m->nodelist, offer->nodelist);
        for (unsigned i = 0; i < offer->stamp.terms.length; i++) {
            learn(m, &offer->stamp.terms.term[i]);
        }
    }
}

/* ---- step 2: closing terms ---- */

/* A commit is acknowledged when a majority of the disks has it. So a term has acknowledged nothing that is
 * unknown here if those of its members that are absent are no majority, or if a majority of the disks is
 * here. A disk that has promised nothing for this list of nodes may have replaced one that had the commit.
 * Where a majority depends on such disks, all commits of the term count for ever. */
static void close_term(const struct meeting *m, struct term *term)
{
    unsigned long long members = 0, witnesses = 0;

    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        const struct term_promise *promise = &offer->stamp.promise;

        members += promise->number > 0 && promise->id == term->id ? offer->votes : 0;
        witnesses += promise->number > 0 && promise->nodelist == m->nodelist ? offer->votes : 0;
    }
    if (members > (unsigned long long)term->spare || stamp_is_majority(witnesses, m->total)) {
        term->state = TERM_CLOSED;
    } else if (stamp_is_majority(m->votes, m->total)) {
        term->state = TERM_CLOSED;
        term->limit = LLONG_MAX;
    }
}

/* ---- step 3: the winner ---- */

/* The other copy has a commit that counts, and this one has not. A commit does not count if it is proven that
 * a majority never acknowledged it. A restored disk can spoil that proof, so a recorded acknowledgement
 * outweighs it. Two copies that have commits of one term share all earlier ones. */
static bool lacks_commit(const struct meeting *m, const struct stamp *copy, const struct stamp *other)
{
    if (stamp_has_mark(copy, other->committed)) {
        return false;
    }
    for (unsigned i = 0; i < other->terms.length; i++) {
        const struct term *known = known_term(m, other->terms.term[i].id);
        long long needed = other->terms.term[i].committed, has = committed_in(copy, known->id);

        if (needed == 0) {
            continue;
        }
        if (known->state == TERM_CLOSED) {
            needed = MIN(needed, MAX(known->limit, known->acknowledged));
        }
        if (has < needed || has > 0) {
            return has < needed;
        }
    }
    return false;
}

static bool is_behind(const struct meeting *m, const struct offer *copy)
{
    for (const struct offer *other = m->offers; other < m->offers + m->count; other++) {
        if (other->version.admin_epoch == copy->version.admin_epoch &&
            lacks_commit(m, &copy->stamp, &other->stamp)) {
            return true;
        }
    }
    return false;
}

/* The copy is proven to have all that any other was given with quorum. */
static bool is_complete(const struct meeting *m, const struct offer *copy)
{
    for (const struct offer *other = m->offers; other < m->offers + m->count; other++) {
        bool has_foreign_change = copy->stamp.foreign == other->stamp.foreign ||
                                  stamp_has_mark(&copy->stamp, other->stamp.foreign) ||
                                  stamp_has_mark(&copy->stamp, other->stamp.committed);

        if (other->version.admin_epoch == copy->version.admin_epoch && !has_foreign_change) {
            return false;
        }
    }
    return !is_behind(m, copy);
}

static int order_versions(const struct offer *a, const struct offer *b)
{
    int order = cib_version_compare(&a->version, &b->version);

    return order != 0 ? order : g_strcmp0(b->node, a->node);
}

/* Of two copies with the same configuration. */
static int order_statuses(const struct offer *a, const struct offer *b)
{
    if (a->has_status != b->has_status) {
        return ORDER(a->has_status, b->has_status);
    }
    if (a->stamp.promise.number != b->stamp.promise.number) {
        return ORDER(a->stamp.promise.number, b->stamp.promise.number);
    }
    return a->had_quorum != b->had_quorum ? ORDER(a->had_quorum, b->had_quorum) : order_versions(a, b);
}

static void choose(const struct meeting *m, struct verdict *verdict)
{
    const struct offer *highest = m->offers, *complete = NULL, *offer, *end = m->offers + m->count;

    for (offer = m->offers; offer < end; offer++) {
        highest = order_versions(offer, highest) > 0 ? offer : highest;
    }
    for (offer = is_behind(m, highest) ? m->offers : end; offer < end; offer++) {
        if (offer->version.admin_epoch == highest->version.admin_epoch && is_complete(m, offer) &&
            (complete == NULL || order_versions(offer, complete) > 0)) {
            complete = offer;
        }
    }
    verdict->overruled = complete != NULL ? highest : NULL;
    verdict->winner = complete != NULL ? complete : highest;
    for (offer = m->offers; offer < end; offer++) {
        const struct offer *best = verdict->winner;
        bool same = offer->stamp.marks[0] == best->stamp.marks[0] &&
                    offer->version.admin_epoch == best->version.admin_epoch &&
                    offer->version.epoch == best->version.epoch;

        verdict->winner = same && order_statuses(offer, best) > 0 ? offer : best;
    }
}

/* ---- step 4: the next term ---- */

static void begin_term(struct meeting *m, struct verdict *verdict)
{
    const struct stamp *winner = &verdict->winner->stamp;
    struct term term = {0};

    for (guint i = 0; i < m->known->len; i++) {
        term.number = MAX(term.number, g_array_index(m->known, struct term, i).number);
        g_array_index(m->known, struct term, i).committed = 0;
    }
    term.number++;
    verdict->committed = winner->committed;
    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        const struct stamp *stamp = &offer->stamp;
        bool same_changes = stamp->marks[0] == winner->marks[0];

        term.id += offer->nonce;
        for (unsigned i = 0; same_changes && i < stamp->terms.length; i++) {
            struct term *known = known_term(m, stamp->terms.term[i].id);

            known->committed = MAX(known->committed, stamp->terms.term[i].committed);
        }
        if (same_changes && age_of(winner, stamp->committed) < age_of(winner, verdict->committed)) {
            verdict->committed = stamp->committed;
        }
    }
    if (stamp_is_majority(m->votes, m->total)) {
        term.state = TERM_OPEN;
        term.spare = (long long)(m->votes - m->total / 2 - 1);
        g_array_append_val(m->known, term);
    }
    verdict->term = term;
    verdict->promise = (struct term_promise){term.number, term.id, m->nodelist};
    keep_newest(m->known, &verdict->terms);
}

void stamp_decide(const struct offer *offers, size_t count, struct verdict *verdict)
{
    g_autoptr(GArray) known = g_array_new(FALSE, FALSE, sizeof(struct term));
    struct meeting m = {.offers = offers, .count = count, .known = known};

    meet(&m);
    for (guint i = 0; i < known->len; i++) {
        if (g_array_index(known, struct term, i).state == TERM_OPEN) {
            close_term(&m, &g_array_index(known, struct term, i));
        }
    }
    choose(&m, verdict);
    begin_term(&m, verdict);
}

void stamp_enter_term(struct stamp *stamp, const struct verdict *verdict)
{
    stamp->terms = verdict->terms;
    if (age_of(stamp, verdict->committed) < age_of(stamp, stamp->committed)) {
        stamp->committed = verdict->committed;
    }
    if (verdict->term.state == TERM_OPEN) {
        stamp->promise = verdict->promise;
    }
}

/* ---- within a term ---- */

void stamp_change(struct stamp *stamp, uint64_t mark)
{
    memmove(stamp->marks + 1, stamp->marks, (STAMP_MARKS - 1) * sizeof(stamp->marks[0]));
    stamp->marks[0] = mark;
}

void stamp_change_is_foreign(struct stamp *stamp)
{
    stamp->foreign = stamp->committed = stamp->marks[0];
}

void stamp_commit(struct stamp *stamp, const struct term *term, long long step)
{
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(struct term));
    unsigned i = find(stamp->terms.term, stamp->terms.length, term->id);

    g_array_append_vals(all, stamp->terms.term, stamp->terms.length);
    if (i == all->len) {
        g_array_append_vals(all, term, 1);
    }
    g_array_index(all, struct term, i).committed = step;
    g_array_index(all, struct term, i).limit = step;
    keep_newest(all, &stamp->terms);
    stamp->committed = stamp->marks[0];
}

void stamp_acknowledge(struct stamp *stamp, const struct term *term, long long step)
{
    unsigned i = find(stamp->terms.term, stamp->terms.length, term->id);

    if (i < stamp->terms.length) {
        struct term *own = &stamp->terms.term[i];

        own->acknowledged = MAX(own->acknowledged, MIN(step, own->committed));
    }
}

bool stamp_is_acknowledged(const struct stamp *stamp)
{
    const struct term *last = stamp->terms.term, *end = last + stamp->terms.length;

    while (last < end && last->committed == 0) {
        last++;
    }
    if (stamp->committed != stamp->marks[0]) {
        return false;
    }
    return stamp->committed == stamp->foreign || (last < end && last->acknowledged >= last->committed);
}
