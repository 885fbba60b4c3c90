/* An exhaustive model of terms (doc/terms.md): every order of exchanges, changes, writes and crashes up to a
 * bound, over the functions of cib/replication/stamp.c. It also shows that a change is lost when a rule is
 * weakened.
 *
 * Partitions that exist at the same time do not affect each other, so the model has them one after the other.
 * EXCHANGES, CHANGES and ODD_EPOCHS in the environment raise the bounds. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <string.h>
#include <glib.h>
#include "cib/replication/stamp.h"

#define MAX_NODES 3
#define MAX_CHANGES 8
#define EACH(i, set)                                                                                         \
    for (unsigned i = 0; i < world.nodes; i++)                                                               \
        if (((set) >> i & 1) != 0)

enum flaw {
    NONE,
    EPOCH_BEFORE_TERM,
    ONE_DISK,
    NO_PROMISE,
    QUORUM_RAISES_TERM,
    NEW_DISK_COUNTS,
    UNSAVED_COMMIT
};

static struct world {
    unsigned nodes;
    bool one_is_enough; /* two_node, or a quorum device: a single node may have quorum */
    unsigned exchanges, changes, new_disks;
    bool odd_epochs; /* the first change raises the epoch by 0, 1 or 2 */
    enum flaw flaw;
    unsigned absent; /* further nodes, which never run */
} world;

/* A copy with its stamp, in bytes; changes is a set, and serves as the mark. */
struct copy {
    uint8_t promised, term, kind, after, committed[2], changed[2], epoch, changes;
};

struct node {
    struct copy memory, disk;
    bool in_group;  /* gets the messages of the present term */
    bool confirmed; /* the present round */
};

struct state {
    struct node node[MAX_NODES];
    uint8_t term, kind, offers, confirmations;
    bool quorate, open, in_term;     /* in_term: the last message named the term */
    uint8_t saved[2], saved_changes; /* epoch and changes that all disks of the term are known to have */
    uint8_t covered;                 /* the changes that the last message committed */
    uint8_t exchanges, changes, new_disks;
    uint8_t acknowledged, with_quorum, epoch_of[MAX_CHANGES];
};

static GHashTable *seen;
static bool lost;

static struct stamp stamp_of(const struct copy *copy)
{
    return (struct stamp){.term = {copy->term, copy->kind, 0, copy->after},
                          .committed = {copy->committed[0], copy->committed[1]},
                          .changed = {copy->changed[0], copy->changed[1]},
                          .mark = copy->changes};
}

static void set_stamp(struct copy *copy, const struct stamp *stamp)
{
    copy->term = stamp->term.number;
    copy->kind = stamp->term.kind;
    copy->after = stamp->term.after;
    copy->committed[0] = stamp->committed.epoch;
    copy->committed[1] = stamp->committed.count;
    copy->changed[0] = stamp->changed.epoch;
    copy->changed[1] = stamp->changed.count;
    copy->changes = stamp->mark;
}

static struct offer offer_of(const struct copy *copy)
{
    return (struct offer){.stamp = stamp_of(copy),
                          .promised = world.flaw == NEW_DISK_COUNTS ? MAX(copy->promised, 1) : copy->promised,
                          .version = {0, copy->epoch, 0},
                          .votes = 1,
                          .total = world.nodes + world.absent};
}

/* Offers arrive in any order: by turns, each member's is the first. */
static unsigned winner_of(const struct state *s, unsigned members, unsigned first)
{
    unsigned winner = first;

    EACH(i, members)
    {
        struct offer a = offer_of(&s->node[i].memory), b = offer_of(&s->node[winner].memory);
        bool by_epoch = world.flaw == EPOCH_BEFORE_TERM && a.version.epoch != b.version.epoch;

        winner = (by_epoch ? a.version.epoch > b.version.epoch : stamp_compare(&a, &b) > 0) ? i : winner;
    }
    return winner;
}

/* ---- the guarantee ---- */

static int latest_epoch(const struct state *s, unsigned changes)
{
    int latest = -1;

    for (unsigned i = 0; i < MAX_CHANGES; i++) {
        latest = (changes >> i & 1) != 0 ? MAX(latest, s->epoch_of[i]) : latest;
    }
    return latest;
}

/* Where quorums share a disk, every majority keeps all that was acknowledged. Elsewhere an acknowledged
 * change loses only against another change with quorum whose epoch is no lower, as it does upstream. */
static bool keeps_all(const struct state *s, unsigned members, unsigned winner)
{
    unsigned kept = s->node[winner].memory.changes;
    bool good = true;

    if (!world.one_is_enough && s->new_disks == 0) {
        return 2 * (unsigned)__builtin_popcount(members) <= world.nodes || (s->acknowledged & ~kept) == 0;
    }
    EACH(i, members)
    {
        unsigned had = s->node[i].memory.changes;

        good = good && latest_epoch(s, had & s->acknowledged & ~kept) <=
                           latest_epoch(s, kept & s->with_quorum & ~had);
    }
    return good;
}

/* ---- events ---- */

static void explore(struct state s);

static bool saves_first(const struct state *s)
{
    return world.flaw != UNSAVED_COMMIT && stamp_saves_first(&(struct term){.kind = s->kind}, s->offers);
}

/* by_round: the message is no change. */
static void commit(struct state *s, bool by_round)
{
    struct term term = {s->term, s->kind, 0, 0};
    bool up_to_saved = saves_first(s);

    s->in_term = s->quorate && (up_to_saved ? by_round && s->open : s->open || s->kind != TERM_MAJORITY);
    s->confirmations = s->covered = 0;
    for (struct node *node = s->node; node < s->node + world.nodes; node++) {
        struct stamp stamp = stamp_of(&node->memory);

        node->confirmed = false;
        if (node->in_group && s->in_term) {
            stamp_commit_saved(&stamp, &term, node->memory.epoch,
                               up_to_saved ? (struct place){s->saved[0], s->saved[1]} : stamp.changed);
            set_stamp(&node->memory, &stamp);
            s->covered = up_to_saved ? s->saved_changes : node->memory.changes;
            s->with_quorum |= s->covered;
        }
    }
}

static void exchange(struct state s, unsigned members, unsigned winner, bool quorate)
{
    struct offer offers[MAX_NODES];
    struct copy copy = s.node[winner].memory;
    struct stamp stamp = stamp_of(&copy);
    struct term term;
    size_t count = 0;

    EACH(i, members)
    {
        const struct copy *other = &s.node[i].memory;
        bool outnumbers = other->epoch > s.node[winner].memory.epoch ||
                          (other->epoch == s.node[winner].memory.epoch && other->changes != copy.changes);

        offers[count++] = offer_of(other);
        copy.epoch = outnumbers ? MAX(copy.epoch, other->epoch + 1) : copy.epoch;
    }
    term = stamp_next_term(offers, count, &stamp);
    if (world.flaw == QUORUM_RAISES_TERM && quorate) {
        term = (struct term){MAX(term.number, copy.term) + 2, TERM_MAJORITY, 0, 0};
        stamp_commit(&stamp, &term, copy.epoch);
    }
    for (unsigned i = 0; i < world.nodes; i++) {
        struct node *node = &s.node[i];
        long long promised = node->memory.promised;
        struct stamp own = stamp;

        node->in_group = (members >> i & 1) != 0;
        if (node->in_group) {
            stamp_enter_term(&own, &promised, &term, copy.epoch);
            node->memory = copy;
            node->memory.promised = promised;
            set_stamp(&node->memory, &own);
        }
    }
    s.term = term.number;
    s.kind = term.kind;
    s.offers = count;
    s.quorate = quorate;
    s.open = world.flaw == NO_PROMISE || world.flaw == QUORUM_RAISES_TERM;
    s.in_term = false;
    s.exchanges++;
    explore(s);
}

/* A modification that only creates leaves the epoch alone; the daemons' writes before a change raise it. */
static void change(struct state s, unsigned group, unsigned epochs)
{
    EACH(i, group)
    {
        struct copy *copy = &s.node[i].memory;
        struct stamp stamp = stamp_of(copy);

        copy->epoch += epochs;
        s.epoch_of[s.changes] = copy->epoch;
        stamp_change(&stamp, copy->epoch, copy->changes | 1U << s.changes);
        set_stamp(copy, &stamp);
    }
    s.changes++;
    commit(&s, false);
    explore(s);
}

static void write_to_disk(struct state s, unsigned index)
{
    struct node *node = &s.node[index];
    bool all_suffice = s.kind != TERM_MAJORITY || world.flaw == QUORUM_RAISES_TERM;

    node->disk = node->memory;
    if (node->in_group && !node->confirmed &&
        (s.in_term || saves_first(&s) || (s.kind == TERM_MAJORITY && !s.open))) {
        node->confirmed = true;
        s.confirmations++;
        if (stamp_is_durable(s.confirmations, world.nodes + world.absent,
                             all_suffice && s.confirmations == s.offers) ||
            (s.in_term && world.flaw == ONE_DISK)) {
            s.open = true;
            s.acknowledged |= s.covered;
            if (saves_first(&s)) {
                s.saved[0] = node->memory.epoch;
                s.saved[1] = node->memory.changed[1];
                s.saved_changes = node->memory.changes;
            }
        }
    }
    explore(s);
}

static void leave(struct state s, unsigned index)
{
    s.node[index].in_group = s.node[index].confirmed = false;
    explore(s);
}

static void crash(struct state s, unsigned index)
{
    struct node *node = &s.node[index];

    node->memory = node->disk;
    explore(s);
    if (s.new_disks < world.new_disks) {
        node->memory = node->disk = (struct copy){0};
        s.new_disks++;
        explore(s);
    }
}

static void events_of_the_group(struct state s, unsigned group)
{
    struct state committed = s;

    EACH(i, group)
    {
        write_to_disk(s, i);
        leave(s, i);
    }
    if (s.changes < world.changes) {
        change(s, group, 1);
    }
    if (s.changes == 0 && world.odd_epochs) {
        change(s, group, 0);
        change(s, group, 2);
    }
    commit(&committed, true);
    explore(committed);
}

static void meetings(const struct state *s, unsigned members)
{
    bool most = 2 * (unsigned)__builtin_popcount(members) > world.nodes;

    EACH(first, members)
    {
        unsigned winner = winner_of(s, members, first);

        lost = lost || !keeps_all(s, members, winner);
        if (s->exchanges < world.exchanges) {
            exchange(*s, members, winner, most);
        }
        if (s->exchanges < world.exchanges && !most && world.one_is_enough) {
            exchange(*s, members, winner, true);
        }
    }
}

/* ---- the search ---- */

static int order_nodes(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct node));
}

static guint hash_state(gconstpointer state)
{
    guint hash = 0;

    for (size_t i = 0; i < sizeof(struct state); i++) {
        hash = hash * 16777619U ^ ((const uint8_t *)state)[i];
    }
    return hash;
}

static gboolean same_state(gconstpointer a, gconstpointer b)
{
    return memcmp(a, b, sizeof(struct state)) == 0;
}

/* Nodes differ in nothing but their state. Events of one outside the group can wait for its end. */
static void explore(struct state s)
{
    unsigned group = 0;

    qsort(s.node, world.nodes, sizeof(s.node[0]), order_nodes);
    for (unsigned i = 0; i < world.nodes; i++) {
        group |= (unsigned)s.node[i].in_group << i;
    }
    if (group == 0) {
        s.term = s.kind = s.offers = s.confirmations = s.quorate = s.open = s.in_term = 0;
        s.saved[0] = s.saved[1] = s.saved_changes = s.covered = 0;
    }
    if (lost || g_hash_table_contains(seen, &s)) {
        return;
    }
    g_hash_table_add(seen, g_memdup2(&s, sizeof(s)));
    if (group != 0) {
        events_of_the_group(s, group);
        return;
    }
    for (unsigned i = 0; i < world.nodes; i++) {
        write_to_disk(s, i);
        crash(s, i);
    }
    for (unsigned members = 1; members < 1U << world.nodes; members++) {
        meetings(&s, members);
    }
}

static unsigned bound(const char *name, unsigned usual)
{
    const char *text = getenv(name);

    return text != NULL ? CLAMP((unsigned)strtoul(text, NULL, 10), usual, MAX_CHANGES) : usual;
}

/* All nodes have been in one term together. */
static bool loses_a_change(struct world chosen, enum flaw flaw)
{
    struct state start = {0};

    world = chosen;
    world.exchanges = bound("EXCHANGES", chosen.exchanges);
    world.changes = bound("CHANGES", chosen.changes);
    world.odd_epochs = chosen.odd_epochs || getenv("ODD_EPOCHS") != NULL;
    world.flaw = flaw;
    for (unsigned i = 0; i < world.nodes; i++) {
        start.node[i].memory.promised = start.node[i].disk.promised = 2;
    }
    lost = false;
    seen = g_hash_table_new_full(hash_state, same_state, g_free, NULL);
    explore(start);
    print_message("%u states\n", g_hash_table_size(seen));
    g_hash_table_unref(seen);
    return lost;
}

static const struct world three = {.nodes = 3, .exchanges = 2, .changes = 3};
static const struct world two = {.nodes = 2, .one_is_enough = true, .exchanges = 2, .changes = 3};
/* With the vote of a quorum device, any two of these three have quorum, and are half of the nodes. */
static const struct world halves = {.nodes = 3, .absent = 1, .exchanges = 2, .changes = 3};

/* Fewer changes leave room for more else. */
static struct world varied(struct world base, unsigned exchanges, unsigned new_disks, bool odd_epochs)
{
    return (struct world){base.nodes, base.one_is_enough, exchanges, 2,
                          new_disks,  odd_epochs,         NONE,      base.absent};
}

static void three_nodes_lose_nothing(void **state)
{
    assert_false(loses_a_change(three, NONE));
}

static void two_nodes_that_have_quorum_alone_lose_no_more_than_upstream(void **state)
{
    assert_false(loses_a_change(two, NONE));
    assert_false(loses_a_change(varied(two, 3, 0, true), NONE));
}

static void halves_that_share_a_node_lose_nothing(void **state)
{
    assert_false(loses_a_change(halves, NONE));
}

static void a_new_disk_loses_no_more_than_upstream(void **state)
{
    assert_false(loses_a_change(varied(three, 2, 1, false), NONE));
    assert_false(loses_a_change(varied(two, 3, 1, false), NONE));
}

static void every_rule_is_needed(void **state)
{
    assert_true(loses_a_change(three, EPOCH_BEFORE_TERM));
    assert_true(loses_a_change(three, ONE_DISK));
    assert_true(loses_a_change(three, NO_PROMISE));
    assert_true(loses_a_change(two, QUORUM_RAISES_TERM));
    assert_true(loses_a_change(varied(two, 3, 1, false), NEW_DISK_COUNTS));
    assert_true(loses_a_change(halves, UNSAVED_COMMIT));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_nodes_lose_nothing),
        cmocka_unit_test(two_nodes_that_have_quorum_alone_lose_no_more_than_upstream),
        cmocka_unit_test(halves_that_share_a_node_lose_nothing),
        cmocka_unit_test(a_new_disk_loses_no_more_than_upstream),
        cmocka_unit_test(every_rule_is_needed),
    };

    return cmocka_run_group_tests_name("cib terms, all cases", tests, NULL, NULL);
}
