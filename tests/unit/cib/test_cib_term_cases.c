/* An exhaustive model of terms (doc/design/cib-stamps.md): every order of exchanges, changes, writes,
 * crashes, lost stamps, restored snapshots, disks from another cluster and changes of the node list up to a
 * bound, over the functions of cib/replication/stamp.c. It also shows that a property breaks when a rule is
 * weakened.
 *
 * Partitions that exist at the same time do not affect each other, so the model has them one after the other.
 * EXCHANGES and CHANGES in the environment raise the bounds; EXCHANGES=2 takes two minutes. */
/* check: default, 20 s */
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
#define MAX_CHANGES 6
#define MAX_TERMS 6
/* In a set of changes, which also serves as a mark: the stamp was lost; another cluster's change, which comes
 * before all others. The other bits are this cluster's changes. */
#define EDITED 0x80U
#define STRAY 0x40U
#define STRAY_TERM (MAX_TERMS - 1)
#define EACH(i, set)                                                                                         \
    for (unsigned i = 0; i < world.nodes; i++)                                                               \
        if (((set) >> i & 1) != 0)

enum flaw {
    NONE,
    VERSION_ALONE,
    ONE_DISK,
    NO_PROMISE,
    NEW_DISK_COUNTS,
    NUMBERS_AS_IDS,
    NO_RECORD,
    ANY_CLUSTER_OVERRULES,
    OTHER_CLUSTER_IS_NOTHING,
    KNOWN_TERM_IS_ANCESTOR,
    NO_COMMON_TERM,
    NO_NODE_LIST,
    IGNORE_IS_NO_QUORUM,
};
enum mishap { NO_MISHAP, NEW_DISK, LOST_STAMP, SNAPSHOT, OTHER_CLUSTER, NEW_NODE_LIST };
enum list { FIRST_LIST = 1, SECOND_LIST, OTHER_CLUSTERS_LIST };
enum property { GUARANTEE = 1, RULE = 2, ANY_ORDER = 4 };

static struct world {
    unsigned nodes;
    bool one_is_enough;  /* two_node, or a quorum device: a single node may have quorum */
    bool ignores_quorum; /* no-quorum-policy=ignore: every partition counts as having it */
    unsigned exchanges, changes;
    enum mishap mishap; /* strikes any set of nodes, once */
    enum flaw flaw;
} world;

/* A copy with its stamp, in bytes. */
struct copy {
    struct {
        uint8_t number, state, spare, committed, acknowledged, limit, list : 7, is_ancestor : 1;
    } term[MAX_TERMS]; /* by id; number 0: unknown */
    uint8_t promised, promised_list, committed, foreign, epoch, changes;
    uint8_t recorded; /* changes that its stamp knows to be acknowledged */
};

struct node {
    struct copy memory, disk, snapshot;
    bool in_group; /* gets the messages of the present term */
    uint8_t saved; /* 1 + the last step that it has reported */
};

struct state {
    struct node node[MAX_NODES];
    struct {
        uint8_t id, number, state, spare, step;
        bool quorate;
        uint8_t covered[2 * MAX_CHANGES + 2]; /* by step: the changes that are committed by then */
        uint8_t left[2 * MAX_CHANGES + 2];    /* likewise: reports of nodes that have left the group */
    } term;
    uint8_t exchanges, changes;
    bool had_mishap;
    /* Sets of changes. in_minority: written with quorum, but without a majority. forgotten: by a
     * restored disk. */
    uint8_t acknowledged, with_quorum, in_minority, forgotten;
};

static GHashTable *seen;
static unsigned broken; /* enum property */

/* ---- stamps ---- */

/* A change has a higher bit than all before it, so the earlier marks of a set are its lower parts. */
static void unpack(const struct copy *copy, struct stamp *stamp)
{
    unsigned age = 0;

    stamp->terms.length = 0;
    for (unsigned number = MAX_TERMS; number > 0; number--) {
        for (unsigned id = MAX_TERMS - 1; id > 0; id--) {
            if (copy->term[id].number == number) {
                stamp->terms.term[stamp->terms.length++] = (struct term){
                    .number = number,
                    .id = id,
                    .state = copy->term[id].state,
                    .spare = copy->term[id].spare,
                    .committed = copy->term[id].committed,
                    .acknowledged = copy->term[id].acknowledged,
                    .limit = copy->term[id].limit,
                    .nodelist = {copy->term[id].list, copy->term[id].list},
                    .is_ancestor = copy->term[id].is_ancestor,
                };
            }
        }
    }
    memset(stamp->marks, 0, sizeof(stamp->marks));
    for (unsigned mark = copy->changes; mark != 0;) {
        stamp->marks[age++] = mark;
        mark = mark == copy->foreign || mark == STRAY
                   ? 0
                   : mark & ~(1U << g_bit_nth_msf(mark & ~(EDITED | STRAY), -1));
    }
    stamp->promise = (struct term_promise){copy->promised > 0, copy->promised, copy->promised_list};
    if (world.flaw == NEW_DISK_COUNTS) {
        stamp->promise = (struct term_promise){1, copy->promised, FIRST_LIST};
    }
    stamp->committed = copy->committed;
    stamp->foreign = copy->foreign;
}

static void pack(struct copy *copy, const struct stamp *stamp)
{
    memset(copy->term, 0, sizeof(copy->term));
    for (const struct term *term = stamp->terms.term; term < stamp->terms.term + stamp->terms.length;
         term++) {
        copy->term[term->id].number = term->number;
        copy->term[term->id].state = term->state;
        copy->term[term->id].spare = term->spare;
        copy->term[term->id].committed = term->committed;
        copy->term[term->id].acknowledged = term->acknowledged;
        copy->term[term->id].limit = MIN(term->limit, UINT8_MAX);
        copy->term[term->id].list = term->nodelist.voters;
        copy->term[term->id].is_ancestor = term->is_ancestor;
    }
    copy->promised = stamp->promise.id;
    copy->promised_list = stamp->promise.voters;
    copy->committed = stamp->committed;
}

static struct nodelist present_list(const struct state *s)
{
    enum list list = world.mishap == NEW_NODE_LIST && s->had_mishap ? SECOND_LIST : FIRST_LIST;

    return (struct nodelist){list, list};
}

static struct term present_term(const struct state *s)
{
    return (struct term){.number = s->term.number,
                         .id = s->term.id,
                         .state = s->term.state,
                         .spare = s->term.spare,
                         .nodelist = present_list(s),
                         .is_ancestor = true};
}

/* ---- the properties ---- */

/* Every majority has all that was acknowledged, as long as disks keep what they have synced and only
 * majorities have quorum. Each of two nodes has it anyway. */
static bool keeps_guarantee(const struct state *s, unsigned members, unsigned winner)
{
    bool majority = 2 * (unsigned)__builtin_popcount(members) > world.nodes;

    return s->had_mishap || world.ignores_quorum || !majority ||
           (s->acknowledged & ~s->node[winner].memory.changes) == 0;
}

/* What is left of the guarantee otherwise, unless a disk is restored or loses its stamp: an acknowledged
 * change whose commit is here loses only to other commits, never to changes without quorum. */
static bool loses_only_to_commits(const struct state *s, unsigned members, unsigned winner)
{
    unsigned present = 0;
    bool one_has_all = false;

    if (world.mishap == SNAPSHOT || world.mishap == LOST_STAMP) {
        return true;
    }
    EACH(i, members)
    {
        present |= s->node[i].memory.committed;
    }
    EACH(i, members)
    {
        one_has_all = one_has_all || (present & ~s->node[i].memory.changes) == 0;
    }
    return !one_has_all || (s->acknowledged & present & ~s->node[winner].memory.changes) == 0;
}

/* Another copy than upstream's wins only if that one lacks a change that this cluster made with quorum, and
 * the winner lacks none that counts, of any cluster, and whose commit is on one of the disks here. A change
 * that a restored disk has forgotten looks like one that it never had, unless its acknowledgement is on
 * record. */
static bool keeps_rule(const struct state *s, unsigned members, unsigned winner)
{
    const struct copy *chosen = &s->node[winner].memory;
    unsigned present = 0, recorded = 0, upstream = winner, counting;

    EACH(i, members)
    {
        present |= s->node[i].memory.committed;
        recorded |= s->node[i].memory.recorded;
        upstream = s->node[i].memory.epoch > s->node[upstream].memory.epoch ? i : upstream;
    }
    counting = ((s->acknowledged & ~s->forgotten) | recorded | s->in_minority | STRAY) & present;
    return upstream == winner ||
           ((chosen->changes & s->with_quorum & ~s->node[upstream].memory.changes) != 0 &&
            (counting & ~chosen->changes) == 0);
}

/* ---- events ---- */

static void explore(struct state s);

static bool is_saved(const struct state *s, unsigned step)
{
    unsigned disks = s->term.left[step];

    for (unsigned i = 0; i < world.nodes; i++) {
        disks += s->node[i].saved > step;
    }
    return s->term.state == TERM_OPEN &&
           (2 * disks > world.nodes || (world.flaw == ONE_DISK && step > 0 && disks > 0));
}

static bool may_commit(const struct state *s)
{
    return s->term.state == TERM_OPEN ? world.flaw == NO_PROMISE || is_saved(s, 0) : s->term.quorate;
}

static void step(struct state *s, unsigned group)
{
    struct term term = present_term(s);
    struct stamp stamp;

    s->term.step++;
    s->term.covered[s->term.step] = s->term.covered[s->term.step - 1];
    EACH(i, may_commit(s) ? group : 0)
    {
        unpack(&s->node[i].memory, &stamp);
        stamp_commit(&stamp, &term, s->term.step);
        pack(&s->node[i].memory, &stamp);
        s->term.covered[s->term.step] = s->node[i].memory.changes & ~EDITED;
    }
    s->with_quorum |= s->term.covered[s->term.step];
}

/* A modification that only creates leaves the epoch alone; the daemons' writes before a change raise it. */
static void change(struct state s, unsigned group, unsigned epochs)
{
    EACH(i, group)
    {
        s.node[i].memory.epoch += epochs;
        s.node[i].memory.changes |= 1U << s.changes;
    }
    s.changes++;
    step(&s, group);
    explore(s);
}

static void report(struct state s, unsigned index, unsigned group)
{
    struct term term = present_term(&s);
    struct stamp stamp;

    s.node[index].disk = s.node[index].memory;
    s.node[index].saved = s.term.step + 1;
    s.in_minority |= s.term.state != TERM_OPEN ? s.term.covered[s.term.step] : 0;
    for (unsigned at = 1; at <= s.term.step && is_saved(&s, at); at++) {
        s.acknowledged |= s.term.covered[at];
        EACH(i, s.term.covered[at] != 0 ? group : 0)
        {
            unpack(&s.node[i].memory, &stamp);
            stamp_acknowledge(&stamp, &term, world.flaw == NO_RECORD ? 0 : at);
            pack(&s.node[i].memory, &stamp);
            s.node[i].memory.recorded |= world.mishap == SNAPSHOT ? s.term.covered[at] : 0;
        }
    }
    explore(s);
}

static void leave(struct state s, unsigned index)
{
    for (unsigned at = 0; at < s.node[index].saved; at++) {
        s.term.left[at]++;
    }
    s.node[index].in_group = false;
    s.node[index].saved = 0;
    explore(s);
}

static void events_of_the_group(struct state s, unsigned group)
{
    const struct copy *copy = &s.node[g_bit_nth_lsf(group, -1)].memory;

    EACH(i, group)
    {
        report(s, i, group);
        leave(s, i);
    }
    if (s.changes < world.changes) {
        change(s, group, s.changes == 0 ? 2 : 1);
    }
    if (s.changes > 0 && s.changes < world.changes) {
        change(s, group, 3);
    }
    /* a command that waits for its commit, or is repeated */
    if (may_commit(&s) && copy->committed != copy->changes) {
        step(&s, group);
        explore(s);
    }
}

static void exchange(struct state s, unsigned members, unsigned winner, const struct verdict *verdict,
                     bool quorate)
{
    struct copy copy = s.node[winner].memory;
    unsigned highest = copy.epoch;
    struct stamp stamp;

    EACH(i, members)
    {
        const struct copy *other = &s.node[i].memory;
        bool outnumbers =
            other->epoch > highest || (other->epoch == highest && other->changes != copy.changes);

        copy.epoch = outnumbers ? MAX(copy.epoch, other->epoch + 1) : copy.epoch;
        copy.recorded |= other->recorded;
    }
    EACH(i, members)
    {
        copy.promised = s.node[i].memory.promised;
        copy.promised_list = s.node[i].memory.promised_list;
        s.node[i].memory = copy;
        s.node[i].in_group = true;
        unpack(&copy, &stamp);
        stamp_enter_term(&stamp, verdict);
        pack(&s.node[i].memory, &stamp);
    }
    s.term.id = verdict->term.id;
    s.term.number = verdict->term.number;
    s.term.state = verdict->term.state;
    s.term.spare = verdict->term.spare;
    s.term.quorate = quorate;
    s.exchanges++;
    explore(s);
}

/* Takes from an offer what the flawed rule would not look at. */
static void weaken(struct offer *offer)
{
    struct terms *terms = &offer->stamp.terms;

    if (world.flaw == ANY_CLUSTER_OVERRULES) { /* all copies descend from a term in which nothing happened */
        terms->term[terms->length++] = (struct term){.id = UINT64_MAX, .is_ancestor = true};
    }
    offer->nodelist.hosts = world.flaw == NO_NODE_LIST ? 0 : offer->nodelist.hosts;
    for (struct term *term = terms->term; term < terms->term + terms->length; term++) {
        if ((world.flaw == IGNORE_IS_NO_QUORUM && term->state == TERM_NO_MAJORITY) ||
            (world.flaw == OTHER_CLUSTER_IS_NOTHING && term->id == STRAY_TERM)) {
            term->committed = 0;
        }
        if (world.flaw == KNOWN_TERM_IS_ANCESTOR || world.flaw == NO_COMMON_TERM) {
            term->is_ancestor = world.flaw == KNOWN_TERM_IS_ANCESTOR;
        }
    }
}

/* The winner, with the offers rotated so often. */
static unsigned decide(const struct state *s, unsigned members, unsigned rotation, struct verdict *verdict)
{
    static const char *const names[] = {"0", "1", "2"};
    static struct offer offers[MAX_NODES];
    unsigned count = __builtin_popcount(members), at = rotation;

    EACH(i, members)
    {
        struct offer *offer = &offers[at++ % count];

        unpack(&s->node[i].memory, &offer->stamp);
        offer->node = names[i];
        offer->version.epoch = s->node[i].memory.epoch;
        offer->votes = 1;
        offer->total = world.nodes;
        offer->nodelist = present_list(s);
        offer->nonce = 0;
        weaken(offer);
    }
    offers[0].nonce = s->exchanges + 2;
    stamp_decide(offers, count, verdict);
    if (world.flaw == NUMBERS_AS_IDS) {
        offers[0].nonce = verdict->term.number;
        stamp_decide(offers, count, verdict);
    }
    if (world.flaw == VERSION_ALONE && verdict->overruled != NULL) {
        verdict->winner = verdict->overruled;
    }
    return verdict->winner->node[0] - '0';
}

static void meeting(const struct state *s, unsigned members)
{
    struct verdict verdict;
    unsigned winner = decide(s, members, 0, &verdict);

    for (int rotation = 1; rotation < __builtin_popcount(members); rotation++) {
        broken |= decide(s, members, rotation, &verdict) == winner ? 0 : ANY_ORDER;
    }
    broken |= keeps_guarantee(s, members, winner) ? 0 : GUARANTEE;
    broken |= loses_only_to_commits(s, members, winner) ? 0 : GUARANTEE;
    broken |= keeps_rule(s, members, winner) ? 0 : RULE;
    if (s->exchanges == world.exchanges) {
        return;
    }
    exchange(*s, members, winner, &verdict, world.ignores_quorum);
    if (verdict.term.state != TERM_OPEN && world.one_is_enough) {
        exchange(*s, members, winner, &verdict, true);
    }
}

/* The other cluster has acknowledged one change. */
static void from_other_cluster(struct state s, unsigned victims, unsigned epoch)
{
    const struct copy stray = {
        .term[STRAY_TERM] = {1, TERM_OPEN, 0, 1, 1, 1, OTHER_CLUSTERS_LIST, true},
        .promised = STRAY_TERM,
        .promised_list = OTHER_CLUSTERS_LIST,
        .committed = STRAY,
        .changes = STRAY,
        .epoch = epoch,
    };

    EACH(i, victims)
    {
        s.node[i].memory = s.node[i].disk = stray;
    }
    explore(s);
}

static void damage(struct state s, unsigned victims)
{
    EACH(i, victims)
    {
        struct node *node = &s.node[i];
        struct copy old = node->disk;

        node->disk = world.mishap == SNAPSHOT ? node->snapshot : (struct copy){0};
        if (world.mishap == LOST_STAMP) {
            node->disk.changes = node->disk.committed = node->disk.foreign = old.changes | EDITED;
            node->disk.epoch = old.epoch + 1;
        }
        s.forgotten |= world.mishap == SNAPSHOT ? old.changes & ~node->disk.changes : 0;
        node->memory = node->disk;
    }
    for (unsigned i = 0; i < world.nodes; i++) {
        s.node[i].snapshot = (struct copy){0};
    }
    explore(s);
}

static void mishap(struct state s, unsigned victims)
{
    s.had_mishap = true;
    if (world.mishap == NEW_NODE_LIST) {
        explore(s);
    } else if (world.mishap == OTHER_CLUSTER) {
        from_other_cluster(s, victims, 1); /* below this cluster's first change */
        from_other_cluster(s, victims, 3); /* above it */
    } else {
        damage(s, victims);
    }
}

static void events_between_terms(struct state s)
{
    for (unsigned i = 0; i < world.nodes; i++) {
        struct state written = s, crashed = s;

        written.node[i].disk = s.node[i].memory;
        explore(written);
        crashed.node[i].memory = s.node[i].disk;
        explore(crashed);
    }
    for (unsigned set = 1; set < 1U << world.nodes; set++) {
        meeting(&s, set);
        if (world.mishap != NO_MISHAP && !s.had_mishap) {
            mishap(s, set);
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
    uint64_t words[sizeof(struct state) / sizeof(uint64_t) + 1] = {0}, hash = 0;

    memcpy(words, state, sizeof(struct state));
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        hash = (hash ^ hash >> 29 ^ words[i]) * 0x9e3779b97f4a7c15ULL;
    }
    return hash >> 32;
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
        memset(&s.term, 0, sizeof(s.term));
    }
    if (broken != 0 || g_hash_table_contains(seen, &s)) {
        return;
    }
    g_hash_table_add(seen, g_memdup2(&s, sizeof(s)));
    if (group != 0) {
        events_of_the_group(s, group);
    } else {
        events_between_terms(s);
    }
}

static unsigned bound(const char *name, unsigned usual, unsigned most)
{
    const char *text = getenv(name);

    return text != NULL ? CLAMP((unsigned)strtoul(text, NULL, 10), usual, most) : usual;
}

/* All nodes are in one term, have its promise on disk, and are in the snapshot like that. */
static unsigned what_breaks(struct world chosen, enum flaw flaw)
{
    struct copy first = {
        .promised = 1,
        .promised_list = FIRST_LIST,
        .term[1] = {1, TERM_OPEN, chosen.nodes - chosen.nodes / 2 - 1, .list = FIRST_LIST,
                    .is_ancestor = true},
    };
    struct state start = {.term = {.id = 1, .number = 1, .state = TERM_OPEN, .spare = first.term[1].spare}};

    world = chosen;
    world.exchanges = bound("EXCHANGES", chosen.exchanges, MAX_TERMS - 3);
    world.changes = bound("CHANGES", chosen.changes, MAX_CHANGES);
    world.flaw = flaw;
    for (unsigned i = 0; i < world.nodes; i++) {
        start.node[i] = (struct node){.memory = first, .disk = first, .in_group = true, .saved = 1};
        if (world.mishap == SNAPSHOT) {
            start.node[i].snapshot = first;
        }
    }
    broken = 0;
    seen = g_hash_table_new_full(hash_state, same_state, g_free, NULL);
    explore(start);
    print_message("%u states\n", g_hash_table_size(seen));
    g_hash_table_unref(seen);
    return broken;
}

static const struct world three = {.nodes = 3, .exchanges = 2, .changes = 2};
static const struct world two = {.nodes = 2, .one_is_enough = true, .exchanges = 2, .changes = 3};
static const struct world ignoring = {.nodes = 3, .ignores_quorum = true, .exchanges = 1, .changes = 2};

static struct world with(struct world base, enum mishap mishap)
{
    base.mishap = mishap;
    base.changes = 2;
    base.exchanges = base.nodes == 2 ? 2 : 1;
    return base;
}

static void three_nodes_lose_nothing(void **state)
{
    assert_int_equal(what_breaks(three, NONE), 0);
}

static void two_nodes_that_have_quorum_alone_keep_the_rule(void **state)
{
    assert_int_equal(what_breaks(two, NONE), 0);
}

static void new_disks_lost_stamps_and_snapshots_keep_the_rule(void **state)
{
    for (enum mishap mishap = NEW_DISK; mishap <= SNAPSHOT; mishap++) {
        assert_int_equal(what_breaks(with(two, mishap), NONE), 0);
        assert_int_equal(what_breaks(with(three, mishap), NONE), 0);
    }
}

static void other_clusters_and_new_node_lists_keep_the_rule(void **state)
{
    for (enum mishap mishap = OTHER_CLUSTER; mishap <= NEW_NODE_LIST; mishap++) {
        assert_int_equal(what_breaks(with(two, mishap), NONE), 0);
        assert_int_equal(what_breaks(with(three, mishap), NONE), 0);
    }
}

static void partitions_that_ignore_quorum_keep_the_rule(void **state)
{
    assert_int_equal(what_breaks(ignoring, NONE), 0);
}

static void every_rule_is_needed(void **state)
{
    assert_true(what_breaks(three, VERSION_ALONE) & GUARANTEE);
    assert_true(what_breaks(three, ONE_DISK) & GUARANTEE);
    assert_true(what_breaks(three, NO_PROMISE) & GUARANTEE);
    assert_true(what_breaks(with(three, NEW_DISK), NEW_DISK_COUNTS) & RULE);
    assert_true(what_breaks(with(two, SNAPSHOT), NO_RECORD) & RULE);
    assert_true(what_breaks(with(two, SNAPSHOT), NUMBERS_AS_IDS) & RULE);
    assert_true(what_breaks(with(two, OTHER_CLUSTER), ANY_CLUSTER_OVERRULES) & RULE);
    assert_true(what_breaks(with(two, OTHER_CLUSTER), OTHER_CLUSTER_IS_NOTHING) & RULE);
    assert_true(what_breaks(with(two, OTHER_CLUSTER), KNOWN_TERM_IS_ANCESTOR) & RULE);
    assert_true(what_breaks(with(three, NEW_NODE_LIST), NO_COMMON_TERM) & GUARANTEE);
    assert_true(what_breaks(with(three, NEW_DISK), NO_NODE_LIST) & GUARANTEE);
    assert_true(what_breaks(ignoring, IGNORE_IS_NO_QUORUM) & RULE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_nodes_lose_nothing),
        cmocka_unit_test(two_nodes_that_have_quorum_alone_keep_the_rule),
        cmocka_unit_test(new_disks_lost_stamps_and_snapshots_keep_the_rule),
        cmocka_unit_test(other_clusters_and_new_node_lists_keep_the_rule),
        cmocka_unit_test(partitions_that_ignore_quorum_keep_the_rule),
        cmocka_unit_test(every_rule_is_needed),
    };

    return cmocka_run_group_tests_name("cib terms, all cases", tests, NULL, NULL);
}
