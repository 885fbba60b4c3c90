/*
 * Rings that cannot merge: whose failed list counts, and who is then kept apart (totem.md 8.10).
 */
#include "peers.h"

enum {
    LATE_MS = CONSENSUS_MS / 2,
    DISPUTE_MS = 4 * JOIN_MS,
    PAUSE_MS = CONSENSUS_MS,
    LONGEST_DEFERRAL_MS = 128 * CONSENSUS_MS,
};

enum verdict {
    WELCOME, /* any frame starts a merge */
    AVOIDED, /* only a join does */
    IGNORED,
};

/* The ring lasts only if the verdict is IGNORED. */
static enum verdict verdict_on(uint32_t id)
{
    expect_state(TOTEM_OPERATIONAL);
    foreign_merge_detect(id);
    if (totem_state(node) == TOTEM_GATHER) {
        return WELCOME;
    }
    foreign_mcast(id);
    expect("");
    join(id, (char[]){(char)('0' + id), '\0'}, "");
    return totem_state(node) == TOTEM_GATHER ? AVOIDED : IGNORED;
}

/* Whether a representative keeps its merge detects and its multicasts to itself. */
static bool is_quiet(void)
{
    bool quiet;

    rotate_times(2);
    expire(TOTEM_TIMER_MERGE);
    quiet = seen.effects[0] == '\0';
    queue_frames(1);
    rotate();
    assert_int_equal(strstr(seen.effects, "mcast") == NULL, quiet);
    return quiet;
}

/* The ring breaks. Only the nodes in `heard` send a join, in which they name `proc`. */
static void gather_for(uint32_t ms, const char *proc, const char *heard)
{
    lose_token();
    pass(ms);
    for (; *heard != '\0'; heard++) {
        join((uint32_t)(*heard - '0'), proc, "");
    }
}

static void expect_pause(uint32_t ms)
{
    assert_int_equal(due_in(TOTEM_TIMER_APART), MERGE_MS);
    pass(ms - 1);
    expire(TOTEM_TIMER_APART);
    assert_int_equal(due_in(TOTEM_TIMER_APART), MERGE_MS);
    pass(1);
    expire(TOTEM_TIMER_APART);
    assert_int_equal(due_in(TOTEM_TIMER_APART), NOT_ARMED);
}

/* ---- lists that contradict each other ---- */

static void a_failed_list_counts_by_its_sender_and_by_who_is_heard(void **state)
{
    static const struct {
        uint32_t ms;
        const char *ring, *proc, *heard, *failed_by_4, *at_once, *after_the_dispute;
    } rows[] = {
        /* a member */
        {LATE_MS - 1, "1234", "1234", "13", "3", "join 1234/3", ""},
        {LATE_MS, "1234", "1234", "13", "3", "", "join 1234/3"},
        {LATE_MS, "1234", "1234", "1", "3", "join 1234/3", ""},
        {LATE_MS, "1234", "1234", "1", "13", "", "join 1234/13"},
        {LATE_MS, "1234", "1234", "13", "4", "join 1234/4", ""},
        /* an outsider breaks up no majority */
        {LATE_MS - 1, "123", "1234", "13", "3", "", "join 1234/4"},
        {LATE_MS, "123", "12345", "13", "35", "join 12345/4", ""},
        {LATE_MS, "12", "1234", "13", "1", "", "join 1234/1"},
        {LATE_MS, "123", "12345", "135", "5", "", "join 12345/5"},
        /* it shortens no silent member's time */
        {LATE_MS, "123", "12345", "15", "35", "", ""},
        {LATE_MS, "123", "12345", "13", "5", "", ""},
        {LATE_MS, "12", "12345", "13", "35", "", "join 12345/35"},
        /* it must leave a majority */
        {LATE_MS, "12", "1234", "13", "13", "", ""},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        ring_of(2, rows[i].ring);
        gather_for(rows[i].ms, rows[i].proc, rows[i].heard);
        join(4, rows[i].proc, rows[i].failed_by_4);
        expect(rows[i].at_once);
        pass(DISPUTE_MS);
        join(4, rows[i].proc, rows[i].failed_by_4);
        expect(rows[i].after_the_dispute);
    }
}

static void a_round_is_not_late_because_the_ring_is_old(void **state)
{
    ring_of(2, "123");
    pass(CONSENSUS_MS);
    join(1, "123", "3");
    expect("join 123/3");
}

static void a_round_with_the_short_times_is_late_sooner(void **state)
{
    config.silence = config.silence_consensus = 400;
    ring_of(2, "123");
    gather_for(200, "123", "13");
    join(1, "123", "3");
    expect("");
}

#define ALL "123456"

static void late_round(const char *heard)
{
    ring_of(6, ALL);
    gather_for(LATE_MS, ALL, heard);
}

static void nodes_that_have_left_are_not_disputed(void **state)
{
    late_round("1234");
    leave(1, "23456", "21");
    expect("join 123456/12");
    join(1, ALL, "1254");
    join(3, ALL, "125");
    expect("join 123456/125");
}

static void all_choose_the_same_list_in_whatever_order_they_hear_them(void **state)
{
    static const struct {
        const char *failed_by[2], *chosen; /* by nodes 2 and 3 */
    } rows[] = {
        {{"3", "2"}, "join 123456/3"},  /* it spares the lower node */
        {{"34", "2"}, "join 123456/2"}, /* it is shorter */
        {{"34", "25"}, "join 123456/34"},
        {{"13", "12"}, "join 123456/13"}, /* both have also lost node 1 */
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        for (unsigned order = 0; order < 4; order++) {
            const unsigned first = order % 2, second = !first, last = order / 2;

            late_round("2345");
            join(2 + first, ALL, rows[i].failed_by[first]);
            pass(DISPUTE_MS - 1);
            join(2 + second, ALL, rows[i].failed_by[second]);
            expect("");
            pass(1);
            join(2 + last, ALL, rows[i].failed_by[last]);
            expect(rows[i].chosen);
        }
    }
}

static void node_1_disputes_node_2(void)
{
    late_round("1234");
    join(1, ALL, "2");
    pass(DISPUTE_MS);
}

static void a_list_that_is_out_of_date_does_not_win(void **state)
{
    node_1_disputes_node_2();
    join(1, ALL, "34");
    expect("join 123456/34");

    node_1_disputes_node_2();
    leave(1, "23456", "1");
    join(3, ALL, "14");
    expect("join 123456/14");

    node_1_disputes_node_2();
    leave(2, "13456", "2");
    join(3, ALL, "24");
    expect("join 123456/24");
}

static void win_dispute(uint32_t from, const char *failed)
{
    join(from, ALL, failed);
    expect("");
    pass(DISPUTE_MS);
    join(from, ALL, failed);
}

static void a_dispute_does_not_decide_the_next_one(void **state)
{
    node_1_disputes_node_2();
    settle();
    gather_for(LATE_MS, ALL, "12345");
    win_dispute(3, "45");
    expect("join 123456/45");
    win_dispute(1, "245");
    expect("join 123456/245");
}

/* ---- a node that a member does not reach ---- */

static void only_the_loser_of_a_dispute_is_kept_out(void **state)
{
    /* 2 has lost it, 3 has left, and 5 is silent */
    static const uint32_t ids[] = {2, 3, 5};

    for (size_t i = 0; i < ROWS(ids); i++) {
        late_round("1234");
        leave(3, "12456", "3");
        win_dispute(1, "532");
        join(4, ALL, "");
        settle();
        assert_int_equal(verdict_on(ids[i]), ids[i] == 2 ? IGNORED : WELCOME);
    }
}

static void node_2_loses_to_node_1(void)
{
    late_round("12345");
    win_dispute(1, "2");
}

static void a_loser_is_not_kept_out_for_ever(void **state)
{
    node_2_loses_to_node_1();
    settle();
    pass(LONGEST_DEFERRAL_MS - 1);
    assert_int_equal(verdict_on(2), IGNORED);
    pass(1);
    assert_int_equal(verdict_on(2), WELCOME);
}

static void a_loser_is_not_kept_out_for_an_accuser_that_has_gone_or_relented(void **state)
{
    node_2_loses_to_node_1();
    leave(1, "23456", "21");
    settle();
    assert_int_equal(verdict_on(2), WELCOME);

    node_2_loses_to_node_1();
    join(1, ALL, "");
    settle();
    assert_int_equal(verdict_on(2), WELCOME);
}

static void a_loser_is_left_to_its_first_accuser_and_not_to_one_that_repeats_it(void **state)
{
    node_1_disputes_node_2();
    join(3, ALL, "2");
    leave(1, "23456", "21");
    settle();
    assert_int_equal(verdict_on(2), WELCOME);
}

static void a_lost_dispute_counts_in_one_ring_only(void **state)
{
    node_2_loses_to_node_1();
    settle();
    join(1, ALL, "2");
    join(2, "2", "");
    settle();
    assert_int_equal(verdict_on(2), WELCOME);
}

static void an_outsider_that_fails_a_member_is_refused_for_one_pause(void **state)
{
    ring_of(2, "123");
    gather_for(LATE_MS, "1234", "13");
    join(4, "1234", "3");
    settle();
    assert_int_equal(verdict_on(4), IGNORED);
    expect_pause(PAUSE_MS);
    assert_int_equal(verdict_on(4), WELCOME);
}

/* ---- a node that answers no join ---- */

static void only_a_node_that_had_time_to_answer_is_avoided(void **state)
{
    static const struct {
        uint32_t ms;
        const char *proc, *heard;
        enum verdict verdict;
    } rows[] = {
        {LATE_MS, "123", "1", AVOIDED},
        {LATE_MS - 1, "123", "1", WELCOME},
        {LATE_MS, "12", "1", WELCOME}, /* it has only just appeared */
        {LATE_MS, "123", "3", WELCOME},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        for (int by_mcast = 0; by_mcast <= 1; by_mcast++) {
            ring_of(2, "12");
            gather_for(rows[i].ms, rows[i].proc, rows[i].heard);
            (by_mcast ? foreign_mcast : foreign_merge_detect)(3);
            expire(TOTEM_TIMER_CONSENSUS);
            settle();
            assert_int_equal(verdict_on(3), rows[i].verdict);
        }
    }
}

static void a_node_that_joins_after_all_is_neither_avoided_nor_probed(void **state)
{
    ring_of(2, "123");
    gather_for(LATE_MS, "123", "1");
    foreign_merge_detect(3);
    settle();
    assert_int_equal(verdict_on(3), WELCOME);

    ring_of(1, "1234");
    gather_for(LATE_MS, "1234", "2");
    join(3, "1234", "12");
    settle();
    expire(TOTEM_TIMER_APART);
    expect("");
}

/* ---- the node itself is left out ---- */

static void a_node_that_a_majority_leaves_out_does_not_stay_quorate(void **state)
{
    static const struct {
        uint32_t ms;
        const char *ring, *heard, *failed_by_2, *answer;
    } rows[] = {
        {LATE_MS, "123", "", "3", "join 123/12"},
        {LATE_MS - 1, "123", "", "3", "join 123/2"},
        {LATE_MS, "123", "1", "3", "join 123/2"},
        {LATE_MS, "1234", "", "34", "join 1234/2"}, /* half is no majority */
        {LATE_MS, "12345", "1", "34", "join 12345/25"},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        ring_of(3, rows[i].ring);
        gather_for(rows[i].ms, rows[i].ring, rows[i].heard);
        join(2, rows[i].ring, rows[i].failed_by_2);
        expect(rows[i].answer);
    }
}

/* Node 3 does not reach node 1, and node 2 stays with node 1. */
static void be_left_out(void)
{
    gather_for(LATE_MS, "123", "2");
    join(2, "123", "3");
    settle();
}

static void a_node_that_is_left_out_does_not_disturb_the_majority(void **state)
{
    ring_of(3, "123");
    be_left_out();
    assert_true(is_quiet());
    rotate_times(2);
    hand_token(&token); /* it is idle, and waits here */
    expire(TOTEM_TIMER_APART);
    expect("token to 3, probe to 1");
    assert_int_equal(verdict_on(2), AVOIDED);
    assert_int_equal(due_in(TOTEM_TIMER_APART), NOT_ARMED);
}

static void a_ring_of_two_is_never_quiet(void **state)
{
    ring_of(1, "12345");
    gather_for(LATE_MS, "12345", "2");
    join(3, "12345", "12");
    settle();
    assert_false(is_quiet());
    expire(TOTEM_TIMER_APART);
    expect("probe to 4, probe to 5");
    assert_int_equal(verdict_on(4), WELCOME);
}

static void the_looks_for_silent_nodes_send_no_probes(void **state)
{
    config.silence = config.silence_consensus = 400;
    ring_of(1, "123");
    gather_for(LATE_MS, "123", "2");
    join(3, "123", "12");
    settle();
    expire(TOTEM_TIMER_SILENCE);
    expect("");
}

static void a_node_that_does_not_hear_this_one_is_probed_itself(void **state)
{
    ring_of(3, "123");
    be_left_out(); /* nothing of that lasts into the next ring */
    gather_for(LATE_MS, "34", "4");
    join(4, "34", "3");
    settle();
    assert_false(is_quiet());
    join(4, "34", "34");
    expire(TOTEM_TIMER_APART);
    expect("probe to 4");
    assert_int_equal(verdict_on(2), WELCOME);
}

static void a_node_returns_when_the_majority_has_lost_the_one_it_cannot_reach(void **state)
{
    ring_of(3, "123");
    be_left_out();
    join(2, "123", "3");
    join(4, "1234", "13");
    assert_true(is_quiet());
    join(2, "123", "13");
    assert_false(is_quiet());
    assert_int_equal(verdict_on(2), WELCOME);
}

static void the_pause_does_not_grow(void **state)
{
    ring_of(3, "123");
    for (unsigned i = 0; i < 3; i++) {
        be_left_out();
        expect_pause(PAUSE_MS);
    }
    assert_int_equal(verdict_on(2), WELCOME);
    settle();
    assert_int_equal(due_in(TOTEM_TIMER_APART), NOT_ARMED);
}

/* ---- the node fails to receive ---- */

static void a_node_that_keeps_failing_returns_at_once(void **state)
{
    ring_of(2, "2");
    for (unsigned i = 0; i < 3; i++) {
        join(1, "13", "");
        expect_state(TOTEM_GATHER);
        settle();
        fail_to_receive();
        settle();
    }
    assert_false(is_quiet());
    assert_int_equal(verdict_on(1), WELCOME);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_failed_list_counts_by_its_sender_and_by_who_is_heard),
        TEST(a_round_is_not_late_because_the_ring_is_old),
        TEST(a_round_with_the_short_times_is_late_sooner),
        TEST(nodes_that_have_left_are_not_disputed),
        TEST(all_choose_the_same_list_in_whatever_order_they_hear_them),
        TEST(a_list_that_is_out_of_date_does_not_win),
        TEST(a_dispute_does_not_decide_the_next_one),
        TEST(only_the_loser_of_a_dispute_is_kept_out),
        TEST(a_loser_is_not_kept_out_for_ever),
        TEST(a_loser_is_not_kept_out_for_an_accuser_that_has_gone_or_relented),
        TEST(a_loser_is_left_to_its_first_accuser_and_not_to_one_that_repeats_it),
        TEST(a_lost_dispute_counts_in_one_ring_only),
        TEST(an_outsider_that_fails_a_member_is_refused_for_one_pause),
        TEST(only_a_node_that_had_time_to_answer_is_avoided),
        TEST(a_node_that_joins_after_all_is_neither_avoided_nor_probed),
        TEST(a_node_that_a_majority_leaves_out_does_not_stay_quorate),
        TEST(a_node_that_is_left_out_does_not_disturb_the_majority),
        TEST(a_ring_of_two_is_never_quiet),
        TEST(the_looks_for_silent_nodes_send_no_probes),
        TEST(a_node_that_does_not_hear_this_one_is_probed_itself),
        TEST(a_node_returns_when_the_majority_has_lost_the_one_it_cannot_reach),
        TEST(the_pause_does_not_grow),
        TEST(a_node_that_keeps_failing_returns_at_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
