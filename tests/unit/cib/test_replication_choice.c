/* The rules of doc/design/cib-stamps.md one by one: which copy wins an exchange, and what its stamp keeps. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <limits.h>
#include <string.h>
#include <glib.h>
#include "cib/replication/stamp.h"

static const struct nodelist here = {7, 8}, elsewhere = {5, 6};
static struct offer offers[3];
static struct offer *const a = &offers[0], *const b = &offers[1], *const c = &offers[2];
static struct verdict verdict;

/* Three of nine nodes, each with a change of its own. a has the highest version, and c the lowest. */
static int reset(void **state)
{
    static const char *const names[] = {"a", "b", "c"};

    for (int i = 0; i < 3; i++) {
        offers[i] = (struct offer){.node = names[i], .votes = 1, .total = 9, .nodelist = here};
        offers[i].version.epoch = 9 - i;
        offers[i].nonce = 0x100u << i;
        stamp_change(&offers[i].stamp, 0xa + i);
    }
    return 0;
}

/* Adds an open term of this cluster, older than those that the copy has. */
static struct term *knows(struct offer *copy, int number, long long committed)
{
    struct term *term = &copy->stamp.terms.term[copy->stamp.terms.length++];

    *term = (struct term){.number = number, .id = number, .state = TERM_OPEN, .nodelist = here};
    term->committed = term->limit = committed;
    if (committed > 0) {
        copy->stamp.committed = copy->stamp.marks[0];
    }
    return term;
}

/* Of the first so many offers, in each rotation. Behind them lies one of an earlier exchange. */
static char winner_of(size_t count)
{
    static struct offer order[4];
    char winner = '\0';

    for (size_t first = 0; first < count; first++) {
        for (size_t i = 0; i <= count; i++) {
            order[i] = offers[(first + i) % count];
        }
        order[count].node = "stale";
        order[count].version.num_updates++;
        stamp_decide(order, count, &verdict);
        assert_true(first == 0 || verdict.winner->node[0] == winner);
        winner = verdict.winner->node[0];
    }
    return winner;
}

static const struct term *term_in(const struct terms *terms, uint64_t id)
{
    for (unsigned i = 0; i < terms->length; i++) {
        if (terms->term[i].id == id) {
            return &terms->term[i];
        }
    }
    return NULL;
}

static struct term pooled(size_t count, uint64_t id)
{
    const struct term *term;

    stamp_decide(offers, count, &verdict);
    term = term_in(&verdict.terms, id);
    assert_non_null(term);
    return term != NULL ? *term : (struct term){0};
}

/* Takes one of so many choices out of the number of a case. */
static int pick(int *rest, int choices)
{
    int choice = *rest % choices;

    *rest /= choices;
    return choice;
}

/* ---- marks ---- */

static void a_copy_remembers_exactly_its_last_64_changes(void **state)
{
    for (uint64_t mark = 101; mark <= 165; mark++) {
        stamp_change(&a->stamp, mark);
    }
    for (uint64_t mark = 100; mark <= 166; mark++) {
        assert_int_equal(stamp_has_mark(&a->stamp, mark), mark >= 102 && mark <= 165);
    }
    assert_true(stamp_has_mark(&a->stamp, 0));
}

static void all_releases_make_the_same_marks_and_none_is_empty(void **state)
{
    assert_true(stamp_hash(0, "foobar") == 0x85944171f73967e8ULL); /* the test vector of FNV-1a */
    assert_true(stamp_hash(1, "foobar") != stamp_hash(0, "foobar"));
    assert_true(stamp_hash(1, NULL) == stamp_hash(1, ""));
    assert_true(stamp_hash(stamp_hash(0, ""), "") != 0);
}

/* ---- what is known of terms ---- */

static void the_lowest_proven_limit_holds_and_else_the_highest_seen(void **state)
{
    for (int n = 0; n < 64; n++) {
        long long proven = LLONG_MAX, seen = 0, acknowledged = 0;

        reset(NULL);
        for (int i = 0, rest = n; i < 2; i++) {
            struct term *term = knows(&offers[i], 1, 0);

            term->limit = 2 + pick(&rest, 2);
            term->acknowledged = pick(&rest, 2);
            if (pick(&rest, 2)) {
                term->state = TERM_CLOSED;
                proven = MIN(proven, term->limit);
            }
            seen = MAX(seen, term->limit);
            acknowledged = MAX(acknowledged, term->acknowledged);
        }
        struct term known = pooled(2, 1);

        assert_int_equal(known.state, proven != LLONG_MAX ? TERM_CLOSED : TERM_OPEN);
        assert_int_equal(known.limit, proven != LLONG_MAX ? proven : seen);
        assert_int_equal(known.acknowledged, acknowledged);
    }
}

static void a_guessed_node_list_does_not_replace_a_recorded_one(void **state)
{
    static const struct nodelist from_worst[] = {{0, 0}, {9, 0}, {3, 4}};
    struct term *of_a = knows(a, 1, 0), *of_b = knows(b, 1, 0);

    for (int i = 0; i < 3; i++) {
        for (int j = 0; j < 3; j++) {
            of_a->nodelist = from_worst[i];
            of_b->nodelist = from_worst[j];
            assert_int_equal(pooled(2, 1).nodelist.voters, from_worst[MAX(i, j)].voters);
            assert_int_equal(pooled(2, 1).nodelist.hosts, from_worst[MAX(i, j)].hosts);
        }
    }
}

static void a_term_gets_no_limit_while_absent_disks_may_have_acknowledged_more(void **state)
{
    /* its member, a member of another term, of another node list, and a disk that has promised nothing */
    static const struct term_promise promises[] = {{1, 1, 7}, {1, 2, 7}, {1, 2, 5}, {0, 1, 7}};
    struct term *term = knows(a, 1, 3);

    b->votes = 2;
    c->stamp.promise = promises[0]; /* it is absent */
    for (int n = 0; n < 4 * 3 * 16; n++) {
        int rest = n, total = 3 + pick(&rest, 4), majority = total / 2 + 1, old_disks = 0;

        term->spare = pick(&rest, 3);
        long long absent_members = majority + term->spare;

        for (struct offer *offer = a; offer <= b; offer++) {
            int kind = pick(&rest, 4);

            offer->total = total;
            offer->stamp.promise = promises[kind];
            absent_members -= kind == 0 ? offer->votes : 0;
            old_disks += kind <= 1 ? offer->votes : 0;
        }
        bool proven = absent_members < majority || old_disks >= majority, goes_on = majority <= 3;
        struct term known = pooled(2, 1);

        assert_int_equal(known.state, proven || goes_on ? TERM_CLOSED : TERM_OPEN);
        assert_true(known.limit == (goes_on && !proven ? LLONG_MAX : 3));
    }
}

static void only_open_terms_are_closed(void **state)
{
    a->votes = 5;
    knows(a, 2, 3)->state = TERM_NO_MAJORITY;
    knows(a, 1, 3)->state = TERM_CLOSED;
    assert_int_equal(pooled(1, 2).state, TERM_NO_MAJORITY);
    assert_int_equal(pooled(1, 1).limit, 3);
}

/* ---- the configuration ---- */

static void only_a_commit_that_may_have_been_acknowledged_overrules(void **state)
{
    for (int n = 0; n < 3 * 3 * 3 * 3 * 3; n++) {
        int rest = n;
        bool lacks_one = false;

        reset(NULL);
        struct term *of_a = knows(a, 1, pick(&rest, 3)), *of_b = knows(b, 1, pick(&rest, 3));

        of_a->state = of_b->state = pick(&rest, 3);
        of_a->limit = of_b->limit = pick(&rest, 3);
        of_b->acknowledged = pick(&rest, 3);
        for (long long step = of_a->committed + 1; step <= of_b->committed; step++) {
            lacks_one |= of_b->state != TERM_CLOSED || step <= of_b->limit || step <= of_b->acknowledged;
        }
        assert_int_equal(winner_of(2), lacks_one ? 'b' : 'a');
        assert_int_equal(verdict.overruled != NULL, lacks_one);
    }
}

static void a_copy_that_has_the_change_does_not_lose_for_missing_its_commit(void **state)
{
    knows(b, 1, 1);
    a->stamp.marks[1] = b->stamp.marks[0];
    assert_int_equal(winner_of(2), 'a');
}

static void only_commits_of_a_shared_term_vouch_for_a_forgotten_one(void **state)
{
    for (int n = 0; n < 4; n++) {
        int rest = n;

        reset(NULL);
        struct term *of_a = knows(a, 2, pick(&rest, 2)), *of_b = knows(b, 2, pick(&rest, 2));

        of_a->state = TERM_CLOSED; /* so that the commits of this term decide nothing themselves */
        of_a->limit = 0;
        knows(b, 1, 1);
        assert_int_equal(winner_of(2), of_a->committed + of_b->committed == 2 ? 'a' : 'b');
    }
}

static void a_commit_under_another_node_list_does_not_overrule(void **state)
{
    static const struct {
        struct nodelist of_term, of_a;
        char winner;
    } cases[] = {
        {{7, 8}, {7, 8}, 'b'}, {{7, 0}, {7, 8}, 'b'}, {{5, 6}, {5, 6}, 'b'}, {{7, 6}, {7, 8}, 'a'},
        {{5, 8}, {7, 8}, 'a'}, {{0, 0}, {0, 0}, 'a'}, {{7, 8}, {7, 0}, 'a'}, {{7, 8}, {5, 6}, 'a'},
    };
    struct term *term = knows(b, 1, 1);

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        term->nodelist = cases[i].of_term;
        a->nodelist = cases[i].of_a;
        assert_int_equal(winner_of(2), cases[i].winner);
    }
}

static void knowing_of_a_term_does_not_make_two_copies_one_cluster(void **state)
{
    enum { FORGOTTEN, KNOWN, ANCESTOR };

    for (int n = 0; n < 9; n++) {
        int rest = n, descendants = 0;

        reset(NULL);
        knows(b, 2, 1)->nodelist = elsewhere;
        for (struct offer *offer = a; offer <= b; offer++) {
            int relation = pick(&rest, 3);

            knows(offer, 1, 0)->is_ancestor = relation != KNOWN;
            offer->stamp.terms.length -= relation == FORGOTTEN;
            descendants += relation == ANCESTOR;
        }
        assert_int_equal(winner_of(2), descendants == 2 ? 'b' : 'a');
    }
}

static void a_forgotten_commit_proves_nothing(void **state)
{
    knows(a, 1, 1);
    a->stamp.terms.length = 0;
    stamp_decide(a, 1, &verdict);
    assert_int_equal(verdict.terms.length, 0);
    knows(b, 1, 1);
    assert_int_equal(winner_of(2), 'b');
}

static void the_highest_complete_copy_wins_or_else_the_highest(void **state)
{
    knows(b, 2, 1);
    knows(c, 2, 1);
    assert_int_equal(winner_of(3), 'b');
    c->stamp.terms.term[0].committed = 2;
    assert_int_equal(winner_of(3), 'c');
    stamp_decide(offers, 2, &verdict);
    assert_ptr_equal(verdict.winner, b);
    knows(a, 1, 1)->nodelist = elsewhere;
    assert_int_equal(winner_of(3), 'a');
    assert_null(verdict.overruled);
}

static void a_lower_admin_epoch_has_no_say(void **state)
{
    a->version.admin_epoch = b->version.admin_epoch = 1;
    knows(c, 3, 1);
    assert_int_equal(winner_of(3), 'a');
    knows(b, 2, 1);
    assert_int_equal(winner_of(3), 'b');
    knows(a, 1, 1);
    assert_int_equal(winner_of(3), 'a');
}

static void a_commit_does_not_undo_a_foreign_change(void **state)
{
    static const struct {
        uint64_t foreign, mark; /* of b */
        char winner;
    } cases[] = {{0, 0, 'a'}, {0xe, 0xe, 'a'}, {0xf, 0, 'b'}, {0, 0xf, 'b'}, {0, 0xa, 'b'}};

    a->stamp.foreign = 0xf;
    a->stamp.committed = 0xa;
    knows(b, 1, 1);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        b->stamp.foreign = cases[i].foreign;
        b->stamp.marks[1] = cases[i].mark;
        assert_int_equal(winner_of(2), cases[i].winner);
    }
}

/* ---- the status ---- */

/* The bits of a rank are the merits of a status, the weightiest first. */
static void rank_status(struct offer *offer, int rank)
{
    offer->has_status = (rank & 8) != 0;
    offer->stamp.promise.number = (rank & 4) != 0;
    offer->had_quorum = (rank & 2) != 0;
    offer->version = (struct cib_version){1, 1, rank & 1};
    offer->stamp.marks[0] = 0xa;
}

static void a_stale_status_does_not_replace_that_of_the_running_cluster(void **state)
{
    for (int of_a = 0; of_a < 16; of_a++) {
        for (int of_b = 0; of_b < 16; of_b++) {
            rank_status(a, of_a);
            rank_status(b, of_b);
            assert_int_equal(winner_of(2), of_b > of_a ? 'b' : 'a');
            assert_null(verdict.overruled);
        }
    }
}

static void the_later_of_two_equally_good_statuses_wins(void **state)
{
    rank_status(a, 1);
    rank_status(b, 8);
    rank_status(c, 9);
    assert_int_equal(winner_of(3), 'c');
}

static void a_status_does_not_decide_between_configurations(void **state)
{
    for (int difference = 0; difference < 3; difference++) {
        rank_status(a, 1);
        rank_status(b, 14);
        b->stamp.marks[0] += difference == 0;
        b->version.epoch -= difference == 1;
        b->version.admin_epoch -= difference == 2;
        assert_int_equal(winner_of(2), 'a');
    }
}

/* ---- the next term ---- */

static void half_of_the_votes_promise_nothing(void **state)
{
    static const int spare_of_four[] = {-1, 3, 2, 2, 1, 1, 0, 0, -1, -1}; /* by the total; -1: no majority */

    knows(a, 4, 0);
    knows(b, 6, 0);
    knows(b, 5, 0);
    a->votes = 3;
    b->total = 0; /* votequorum has not answered there */
    b->nodelist = (struct nodelist){0};
    for (a->total = 0; a->total < G_N_ELEMENTS(spare_of_four); a->total++) {
        struct stamp stamp = {.promise = {1, 2, 3}};
        bool majority = spare_of_four[a->total] >= 0;

        stamp_decide(offers, 2, &verdict);
        stamp_enter_term(&stamp, &verdict);
        assert_int_equal(verdict.term.state, majority ? TERM_OPEN : TERM_NO_MAJORITY);
        assert_int_equal(verdict.term.spare, MAX(spare_of_four[a->total], 0));
        assert_int_equal(verdict.term.nodelist.hosts, here.hosts);
        assert_true(verdict.term.is_ancestor);
        assert_int_equal(stamp.terms.term[0].id, majority ? 0x300 : 6);
        assert_int_equal(stamp.promise.number, majority ? 7 : 1);
        assert_int_equal(stamp.promise.id, majority ? 0x300 : 2);
        assert_int_equal(stamp.promise.voters, majority ? here.voters : 3);
    }
}

static void the_winner_inherits_commits_only_from_copies_with_its_changes(void **state)
{
    for (int n = 0; n < 4; n++) {
        int rest = n, first = pick(&rest, 2), same = pick(&rest, 2);
        struct offer *winner = &offers[first], *loser = &offers[1 - first];

        reset(NULL);
        winner->version.admin_epoch = 1;
        knows(winner, 1, 1);
        uint64_t older = winner->stamp.committed;

        stamp_change(&winner->stamp, 0xd);
        stamp_change(&loser->stamp, 0xd);
        knows(loser, 1, 2)->is_ancestor = true;
        if (!same) {
            stamp_change(&loser->stamp, 0xe);
        }
        assert_int_equal(pooled(2, 1).committed, same ? 2 : 1);
        assert_int_equal(pooled(2, 1).is_ancestor, same);
        stamp_enter_term(&winner->stamp, &verdict);
        assert_int_equal(winner->stamp.committed, same ? 0xd : older);
    }
}

static void a_commit_that_is_too_old_for_its_mark_is_not_exchanged_for_another(void **state)
{
    b->stamp = a->stamp;
    a->stamp.committed = 0x1a;
    b->stamp.committed = 0x1b;
    stamp_decide(offers, 2, &verdict);
    assert_int_equal(verdict.committed, 0x1a);
    stamp_enter_term(&b->stamp, &verdict);
    assert_int_equal(b->stamp.committed, 0x1b);
}

static void terms_without_commits_do_not_push_out_those_with(void **state)
{
    for (int i = 33; i > 0; i--) {
        knows(a, i, 1);
        knows(b, 100 + i, 0)->id = 200 - i;
    }
    knows(c, 300, 0)->state = TERM_NO_MAJORITY;
    stamp_decide(offers, 3, &verdict);
    assert_int_equal(verdict.terms.length, 64);
    for (int i = 0; i < 32; i++) {
        assert_int_equal(verdict.terms.term[i].number, 133 - i);
        assert_int_equal(verdict.terms.term[32 + i].number, 33 - i);
    }
}

static void terms_of_one_number_have_one_order_on_all_nodes(void **state)
{
    knows(a, 1, 0);
    knows(b, 1, 0)->id = 2;
    *c = *a;
    stamp_decide(a, 2, &verdict);
    uint64_t first = verdict.terms.term[0].id;

    stamp_decide(b, 2, &verdict);
    assert_int_equal(verdict.terms.term[0].id, first);
}

/* ---- within a term ---- */

static void a_copy_is_acknowledged_only_when_its_last_commit_is(void **state)
{
    const struct term term = {.number = 1, .id = 1}, other = {.number = 2, .id = 2};
    struct stamp *stamp = &a->stamp;

    assert_false(stamp_is_acknowledged(stamp));
    stamp_change_is_foreign(stamp);
    assert_true(stamp_is_acknowledged(stamp));
    knows(a, 2, 0);
    for (long long step = 2; step <= 4; step += 2) {
        stamp_change(stamp, step);
        assert_false(stamp_is_acknowledged(stamp));
        stamp_commit(stamp, &term, step);
        assert_int_equal(stamp->terms.length, 2);
        assert_int_equal(stamp->terms.term[1].limit, step);
        stamp_acknowledge(stamp, &term, step - 1);
        stamp_acknowledge(stamp, &other, step);
        assert_false(stamp_is_acknowledged(stamp));
        stamp_acknowledge(stamp, &term, 9);
        stamp_acknowledge(stamp, &term, 1);
        assert_true(stamp_is_acknowledged(stamp));
    }
    stamp->terms.length = 1;
    assert_false(stamp_is_acknowledged(stamp));
}

static void acknowledging_an_unknown_term_does_not_damage_a_full_stamp(void **state)
{
    for (int i = 64; i > 0; i--) {
        stamp_change(&a->stamp, 65 - i);
        knows(a, i, i % 2);
    }
    memcpy(b, a, sizeof(*b));
    stamp_acknowledge(&a->stamp, &(struct term){.id = 99}, 99);
    assert_memory_equal(a, b, sizeof(*a));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_copy_remembers_exactly_its_last_64_changes, reset),
        cmocka_unit_test_setup(all_releases_make_the_same_marks_and_none_is_empty, reset),
        cmocka_unit_test_setup(the_lowest_proven_limit_holds_and_else_the_highest_seen, reset),
        cmocka_unit_test_setup(a_guessed_node_list_does_not_replace_a_recorded_one, reset),
        cmocka_unit_test_setup(a_term_gets_no_limit_while_absent_disks_may_have_acknowledged_more, reset),
        cmocka_unit_test_setup(only_open_terms_are_closed, reset),
        cmocka_unit_test_setup(only_a_commit_that_may_have_been_acknowledged_overrules, reset),
        cmocka_unit_test_setup(a_copy_that_has_the_change_does_not_lose_for_missing_its_commit, reset),
        cmocka_unit_test_setup(only_commits_of_a_shared_term_vouch_for_a_forgotten_one, reset),
        cmocka_unit_test_setup(a_commit_under_another_node_list_does_not_overrule, reset),
        cmocka_unit_test_setup(knowing_of_a_term_does_not_make_two_copies_one_cluster, reset),
        cmocka_unit_test_setup(a_forgotten_commit_proves_nothing, reset),
        cmocka_unit_test_setup(the_highest_complete_copy_wins_or_else_the_highest, reset),
        cmocka_unit_test_setup(a_lower_admin_epoch_has_no_say, reset),
        cmocka_unit_test_setup(a_commit_does_not_undo_a_foreign_change, reset),
        cmocka_unit_test_setup(a_stale_status_does_not_replace_that_of_the_running_cluster, reset),
        cmocka_unit_test_setup(the_later_of_two_equally_good_statuses_wins, reset),
        cmocka_unit_test_setup(a_status_does_not_decide_between_configurations, reset),
        cmocka_unit_test_setup(half_of_the_votes_promise_nothing, reset),
        cmocka_unit_test_setup(the_winner_inherits_commits_only_from_copies_with_its_changes, reset),
        cmocka_unit_test_setup(a_commit_that_is_too_old_for_its_mark_is_not_exchanged_for_another, reset),
        cmocka_unit_test_setup(terms_without_commits_do_not_push_out_those_with, reset),
        cmocka_unit_test_setup(terms_of_one_number_have_one_order_on_all_nodes, reset),
        cmocka_unit_test_setup(a_copy_is_acknowledged_only_when_its_last_commit_is, reset),
        cmocka_unit_test_setup(acknowledging_an_unknown_term_does_not_damage_a_full_stamp, reset),
    };

    return cmocka_run_group_tests_name("replication: choice", tests, NULL, NULL);
}
