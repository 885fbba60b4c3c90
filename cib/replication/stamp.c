/* The rules that decide which configuration wins (doc/design/cib-stamps.md). Pure.
 *
 * Upstream takes the copy of the highest version, and so does Quorate, unless it can prove that this copy
 * lacks a change that this cluster made with quorum and that another copy lacks none. The proof uses only the
 * random identities of terms, their node lists and the marks of changes. Numbers prove nothing: they begin
 * again when stamps are lost, and repeat when disks are restored. */
#include "config.h"
#include "cib/replication/stamp.h"

#include <limits.h>
#include <string.h>
#include <glib.h>
#include "lib/common/must_hold.h"

#define FNV_OFFSET 0xcbf29ce484222325ULL
#define FNV_PRIME 0x100000001b3ULL
#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* The managers of an exchange, and what they know together. */
struct meeting {
    const struct offer *offers;
    size_t count;
    unsigned total;
    struct nodelist nodelist;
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

/* The same one in either order. One with hosts was recorded; one without them is a guess. */
static struct nodelist better_known(struct nodelist a, struct nodelist b)
{
    if (a.hosts != b.hosts) {
        return a.hosts > b.hosts ? a : b;
    }
    return a.voters > b.voters ? a : b;
}

/* Each limit of a closed term is a true bound, so the lowest holds. */
static void learn(struct meeting *m, const struct term *term)
{
    struct term *known = known_term(m, term->id);

    if (known == NULL) {
        g_array_append_vals(m->known, term, 1);
        return;
    }
    known->acknowledged = MAX(known->acknowledged, term->acknowledged);
    known->nodelist = better_known(known->nodelist, term->nodelist);
    if (term->state == TERM_CLOSED) {
        known->limit = known->state == TERM_CLOSED ? MIN(known->limit, term->limit) : term->limit;
        known->state = TERM_CLOSED;
    } else if (known->state != TERM_CLOSED) {
        known->limit = MAX(known->limit, term->limit);
    }
}

static void pool_knowledge(struct meeting *m)
{
    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        m->votes += offer->votes;
        m->total = MAX(m->total, offer->total);
        m->nodelist.voters = MAX(m->nodelist.voters, offer->nodelist.voters);
        m->nodelist.hosts = MAX(m->nodelist.hosts, offer->nodelist.hosts);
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
        witnesses += promise->number > 0 && promise->voters == m->nodelist.voters ? offer->votes : 0;
    }
    if (members > (unsigned long long)term->spare || stamp_is_majority(witnesses, m->total)) {
        term->state = TERM_CLOSED;
    } else if (stamp_is_majority(m->votes, m->total)) {
        term->state = TERM_CLOSED;
        term->limit = LLONG_MAX;
    }
}

static void close_terms(const struct meeting *m)
{
    for (guint i = 0; i < m->known->len; i++) {
        struct term *term = &g_array_index(m->known, struct term, i);

        if (term->state == TERM_OPEN) {
            close_term(m, term);
        }
    }
}

/* ---- step 3: the highest version ---- */

static int order_versions(const struct offer *a, const struct offer *b)
{
    int order = cib_version_compare(&a->version, &b->version);

    return order != 0 ? order : g_strcmp0(b->node, a->node);
}

static const struct offer *highest_version(const struct meeting *m)
{
    const struct offer *highest = m->offers;

    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        if (order_versions(offer, highest) > 0) {
            highest = offer;
        }
    }
    return highest;
}

/* No commit outweighs a higher admin_epoch. */
static bool are_rivals(const struct offer *a, const struct offer *b)
{
    return a->version.admin_epoch == b->version.admin_epoch;
}

/* ---- step 4: whether it lacks a commit of this cluster ---- */

/* The last of a copy's commits in that term that counts, or 0. A commit does not count if it is proven that a
 * majority never acknowledged it. A restored disk can spoil that proof, so a recorded acknowledgement
 * outweighs it. */
static long long last_that_counts(const struct term *known, long long committed)
{
    if (known->state != TERM_CLOSED) {
        return committed;
    }
    return MIN(committed, MAX(known->limit, known->acknowledged));
}

/* Hosts that were not recorded are taken to be the same. */
static bool began_under(const struct term *term, const struct nodelist *nodelist)
{
    bool same_voters = term->nodelist.voters != 0 && term->nodelist.voters == nodelist->voters;
    bool same_hosts = term->nodelist.hosts == 0 || term->nodelist.hosts == nodelist->hosts;

    return same_voters && same_hosts;
}

/* The other copy has a commit that counts, and this one has not. under: NULL, or the node list under which it
 * must have been made. */
static bool lacks_commit(const struct meeting *m, const struct stamp *copy, const struct stamp *other,
                         const struct nodelist *under)
{
    if (stamp_has_mark(copy, other->committed)) {
        return false;
    }
    for (const struct term *term = other->terms.term; term < other->terms.term + other->terms.length;
         term++) {
        const struct term *known = known_term(m, term->id);
        long long has = committed_in(copy, term->id);

        must_hold(known != NULL, "term %lld of an offer was not pooled", term->number);
        if (has < last_that_counts(known, term->committed) && (under == NULL || began_under(known, under))) {
            return true;
        }
        if (has > 0 && term->committed > 0) {
            return false; /* two copies that have commits of one term share all earlier ones */
        }
    }
    return false;
}

/* It is not enough that both know of a term: a node keeps that knowledge when its copy is replaced. */
static bool descend_from_common_term(const struct terms *a, const struct terms *b)
{
    for (const struct term *term = a->term; term < a->term + a->length; term++) {
        unsigned i = find(b->term, b->length, term->id);

        if (term->is_ancestor && i < b->length && b->term[i].is_ancestor) {
            return true;
        }
    }
    return false;
}

/* A node that was a cluster of one, or a member of another, brings commits that say nothing of this cluster.
 * A commit is this cluster's if both copies descend from a common term, or if it was made under the node list
 * that the copy's own node has now. */
static bool lacks_commit_of_this_cluster(const struct meeting *m, const struct offer *copy)
{
    for (const struct offer *other = m->offers; other < m->offers + m->count; other++) {
        bool same_cluster = descend_from_common_term(&copy->stamp.terms, &other->stamp.terms);

        if (are_rivals(copy, other) &&
            lacks_commit(m, &copy->stamp, &other->stamp, same_cluster ? NULL : &copy->nodelist)) {
            return true;
        }
    }
    return false;
}

/* ---- step 5: the highest version among the complete copies ---- */

static bool lacks_foreign_change(const struct stamp *copy, const struct stamp *other)
{
    return copy->foreign != other->foreign && !stamp_has_mark(copy, other->foreign) &&
           !stamp_has_mark(copy, other->committed);
}

/* The copy is proven to have all that any other was given with quorum. Here the commits of every cluster
 * count: a cluster of one that is being extended has made all of its own under another node list. */
static bool is_complete(const struct meeting *m, const struct offer *copy)
{
    for (const struct offer *other = m->offers; other < m->offers + m->count; other++) {
        if (!are_rivals(copy, other)) {
            continue;
        }
        if (lacks_foreign_change(&copy->stamp, &other->stamp) ||
            lacks_commit(m, &copy->stamp, &other->stamp, NULL)) {
            return false;
        }
    }
    return true;
}

/* NULL if no rival of the highest is complete. */
static const struct offer *highest_complete(const struct meeting *m, const struct offer *highest)
{
    const struct offer *best = NULL;

    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        bool is_higher = best == NULL || order_versions(offer, best) > 0;

        if (are_rivals(offer, highest) && is_higher && is_complete(m, offer)) {
            best = offer;
        }
    }
    return best;
}

/* ---- step 6: the best status ---- */

static bool same_configuration(const struct offer *a, const struct offer *b)
{
    return a->stamp.marks[0] == b->stamp.marks[0] && a->version.admin_epoch == b->version.admin_epoch &&
           a->version.epoch == b->version.epoch;
}

int stamp_order_statuses(const struct offer *a, const struct offer *b)
{
    if (a->has_status != b->has_status) {
        return ORDER(a->has_status, b->has_status);
    }
    if (a->stamp.promise.number != b->stamp.promise.number) {
        return ORDER(a->stamp.promise.number, b->stamp.promise.number);
    }
    return ORDER(a->had_quorum, b->had_quorum);
}

static int order_statuses(const struct offer *a, const struct offer *b)
{
    int order = stamp_order_statuses(a, b);

    return order != 0 ? order : order_versions(a, b);
}

static const struct offer *best_status(const struct meeting *m, const struct offer *chosen)
{
    const struct offer *best = chosen;

    for (const struct offer *offer = m->offers; offer < m->offers + m->count; offer++) {
        if (same_configuration(offer, chosen) && order_statuses(offer, best) > 0) {
            best = offer;
        }
    }
    return best;
}

/* ---- step 7: the next term ---- */

static void begin_term(struct meeting *m, struct verdict *verdict)
{
    const struct stamp *winner = &verdict->winner->stamp;
    struct term term = {.nodelist = m->nodelist, .is_ancestor = true};

    for (guint i = 0; i < m->known->len; i++) {
        term.number = MAX(term.number, g_array_index(m->known, struct term, i).number);
        g_array_index(m->known, struct term, i).committed = 0;
        g_array_index(m->known, struct term, i).is_ancestor = false;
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
            known->is_ancestor = known->is_ancestor || stamp->terms.term[i].is_ancestor;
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
    verdict->promise = (struct term_promise){term.number, term.id, m->nodelist.voters};
    keep_newest(m->known, &verdict->terms);
}

/* The steps have the numbers that they have in doc/design/cib-stamps.md. */
void stamp_decide(const struct offer *offers, size_t count, struct verdict *verdict)
{
    g_autoptr(GArray) known = g_array_new(FALSE, FALSE, sizeof(struct term));
    struct meeting m = {.offers = offers, .count = count, .known = known};
    const struct offer *highest, *chosen;

    must_hold(count > 0, "an exchange ends without an offer");

    /* 1. Pool what is known of terms. */
    pool_knowledge(&m);

    /* 2. Close the terms that cannot have acknowledged more. */
    close_terms(&m);

    /* 3. Choose the highest version. */
    highest = highest_version(&m);
    chosen = highest;

    /* 4. It stays chosen unless it lacks a commit of this cluster. */
    if (lacks_commit_of_this_cluster(&m, highest)) {
        /* 5. Then choose the highest version among the complete copies, if there is one. */
        const struct offer *complete = highest_complete(&m, highest);

        must_hold(complete != highest, "a copy that lacks a commit counts as complete");
        if (complete != NULL) {
            chosen = complete;
        }
    }
    verdict->overruled = chosen != highest ? highest : NULL;

    /* 6. Of the copies with the chosen configuration, the one with the best status wins. */
    verdict->winner = best_status(&m, chosen);
    must_hold(same_configuration(verdict->winner, chosen), "a status has decided between configurations");
    must_hold(are_rivals(verdict->winner, highest), "a higher admin_epoch has lost");

    /* 7. The next term begins with the winner's copy. */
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

    must_hold(step > 0, "step %lld of term %lld is to be a commit", step, term->number);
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
