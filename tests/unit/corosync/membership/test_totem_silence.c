/*
 * The short times of detect_silent_nodes: all members of a ring use them, or none (totem.md 8.9).
 */
#include "peers.h"

enum { SILENCE_MS = 320, LOOK_MS = SILENCE_MS / 16, SHORT_MS = 500 };

static void short_ring(uint32_t id, const char *members, enum totem_state state)
{
    config.silence = SILENCE_MS;
    config.silence_consensus = SHORT_MS;
    ring_in_state(id, members, state);
}

static void put_sign(uint8_t *p, uint32_t from, enum wire_sign kind)
{
    put_header(p, WIRE_HOLD_CANCEL, 0, from);
    put_ring(p + CANCEL_RING, totem_ring(node));
    put32(p + SIGN_TAG, SIGN_TAG_VALUE);
    p[SIGN_KIND] = (uint8_t)kind;
}

static void sign(uint32_t from, enum wire_sign kind)
{
    uint8_t p[SIGN_SIZE];

    put_sign(p, from, kind);
    hand(p, sizeof(p));
}

static void look(unsigned times, const char *each_causes)
{
    for (unsigned i = 0; i < times; i++) {
        assert_int_equal(due_in(TOTEM_TIMER_SILENCE), LOOK_MS);
        pass(LOOK_MS);
        expire(TOTEM_TIMER_SILENCE);
        expect(each_causes);
    }
}

static void until_the_last_look(void)
{
    look(7, "");
    look(8, "sign asks");
}

/* ---- the promise ---- */

static void a_node_promises_only_what_it_and_all_before_it_keep(void **state)
{
    static const struct {
        uint32_t my_silence;
        struct promise comes;
        uint32_t count;
    } rows[] = {
        {SILENCE_MS, {2, SILENCE_MS, SHORT_MS}, 3},
        {SILENCE_MS, {1, SILENCE_MS, SHORT_MS}, 0}, /* an upstream node has passed it on unread */
        {SILENCE_MS, {3, SILENCE_MS, SHORT_MS}, 0},
        {SILENCE_MS, {0, 0, 0}, 0},
        {SILENCE_MS, {2, SILENCE_MS + 1, SHORT_MS}, 0},
        {SILENCE_MS, {2, SILENCE_MS, SHORT_MS - 1}, 0},
        {0, {2, SILENCE_MS, SHORT_MS}, 0},
        {0, {2, 0, SHORT_MS}, 0},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        struct commit commit;

        config.silence = rows[i].my_silence;
        config.silence_consensus = SHORT_MS;
        ring_in_state(3, "1234", TOTEM_GATHER);
        commit = first_round("1234");
        commit.promise = rows[i].comes;
        hand_commit(&commit);
        assert_int_equal(seen.commit.promise.count, rows[i].count);
    }
}

static void one_member_without_the_promise_gives_all_the_full_times(void **state)
{
    for (uint32_t count = 0; count <= 4; count++) {
        struct commit commit;

        short_ring(2, "123", TOTEM_COMMIT);
        commit = next_round();
        commit.promise.count = count;
        hand_commit(&commit);
        settle();
        look(1, ""); /* the timer of the ring before */
        assert_int_equal(due_in(TOTEM_TIMER_SILENCE), count == 3 ? LOOK_MS : NOT_ARMED);
        lose_token();
        assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), count == 3 ? SHORT_MS : CONSENSUS_MS);
    }
}

static void a_lone_node_has_the_full_times(void **state)
{
    short_ring(1, "1", TOTEM_GATHER);
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), CONSENSUS_MS);
    short_ring(1, "12", TOTEM_GATHER);
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), SHORT_MS);
}

static void a_promise_is_kept_until_a_new_ring_has_the_new_times(void **state)
{
    short_ring(2, "123", TOTEM_RECOVERY);
    config.silence *= 2;
    config.silence_consensus *= 2;
    totem_set_config(node, &config);
    look(1, "");
    settle();
    sign(1, SIGN_ASKS);
    look(1, "join 123/");
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), SHORT_MS);
}

static void a_held_token_does_not_look_lost(void **state)
{
    for (config.hold = 30; config.hold <= 50; config.hold += 20) {
        short_ring(1, "123", TOTEM_OPERATIONAL);
        rotate_times(30);
        assert_int_equal(due_in(TOTEM_TIMER_HOLD), config.hold == 30 ? 30 : SILENCE_MS / 8);
    }
}

/* ---- signs ---- */

static void a_node_that_is_cut_off_gives_up_in_the_promised_time(void **state)
{
    for (enum totem_state in = TOTEM_OPERATIONAL; in <= TOTEM_RECOVERY; in++) {
        if (in == TOTEM_GATHER) {
            continue;
        }
        short_ring(2, "123", in);
        until_the_last_look();
        look(1, "join 123/");
        assert_int_equal(stats().recovery_token_lost, in == TOTEM_RECOVERY);
        assert_int_equal(strstr(seen.log, "nothing came from node 1") != NULL, in == TOTEM_OPERATIONAL);
    }
}

static void each_token_and_commit_token_begins_the_wait_again(void **state)
{
    short_ring(2, "123", TOTEM_OPERATIONAL);
    until_the_last_look();
    rotate();
    until_the_last_look();
    lose_token();
    advance_to(TOTEM_COMMIT);
    until_the_last_look();
    advance_to(TOTEM_RECOVERY);
    until_the_last_look();
    pass(1);
    advance_to(TOTEM_OPERATIONAL);
    until_the_last_look();
}

static void a_ring_with_a_slow_token_lasts_while_every_member_gives_signs(void **state)
{
    for (uint32_t stays = 1; stays <= 3; stays += 2) {
        short_ring(2, "1234", TOTEM_OPERATIONAL);
        leave(4, "123", "4");
        advance_to(TOTEM_RECOVERY);
        until_the_last_look();
        for (unsigned i = 0; i < 3; i++) {
            sign(1, SIGN_ANSWERS);
            sign(3, SIGN_ASKS);
            look(8, "sign asks");
        }
        sign(stays, SIGN_ANSWERS);
        look(1, "join 1234/4");
    }
}

static void only_a_whole_sign_of_this_ring_and_member_counts(void **state)
{
    static const struct {
        size_t len, changed;
    } rows[] = {
        {SIGN_SIZE, CANCEL_RING}, {SIGN_SIZE, CANCEL_RING + 4}, {SIGN_SIZE, HDR_NODEID},
        {SIGN_SIZE, SIGN_TAG},    {SIGN_SIZE - 1, SIGN_KIND},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        uint8_t p[SIGN_SIZE];

        short_ring(2, "12", TOTEM_OPERATIONAL);
        until_the_last_look();
        put_sign(p, 1, SIGN_ANSWERS);
        p[rows[i].changed] += 4;
        hand(p, rows[i].len);
        look(1, "join 12/");
    }
}

static void a_member_that_asks_gets_one_answer(void **state)
{
    short_ring(2, "123", TOTEM_OPERATIONAL);
    sign(1, SIGN_ASKS);
    sign(3, SIGN_ANSWERS);
    look(1, "sign answers");
    sign(3, SIGN_ANSWERS);
    sign(4, SIGN_ASKS);
    sign(0, SIGN_ASKS);
    look(1, "");
}

static void a_node_that_has_given_the_ring_up_keeps_nobody_in_it(void **state)
{
    short_ring(2, "123", TOTEM_GATHER);
    sign(1, SIGN_ASKS);
    look(1, "");
}

static void a_sign_is_no_hold_cancel(void **state)
{
    uint8_t p[SIGN_SIZE];

    short_ring(1, "123", TOTEM_OPERATIONAL);
    rotate_times(30);
    put_sign(p, 2, SIGN_ASKS);
    hand(p, SIGN_SIZE);
    expect("");
    hand(p, CANCEL_SIZE);
    expect("token to 2");
}

static void an_idle_token_does_not_end_the_looks(void **state)
{
    short_ring(1, "123", TOTEM_OPERATIONAL);
    hand_token(&token);
    look(1, "token to 2");
    look(1, "");
}

/* ---- consensus ---- */

static void wait_for_consensus(int ms, const char *causes)
{
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), ms);
    pass((uint64_t)ms);
    expire(TOTEM_TIMER_CONSENSUS);
    expect(causes);
}

static void a_newcomer_does_not_delay_the_loss_of_quorum(void **state)
{
    short_ring(2, "123", TOTEM_OPERATIONAL);
    join(4, "4", "");
    join(1, "1234", "");
    wait_for_consensus(SHORT_MS, "join 1234/34");
}

static void a_newcomer_gets_the_full_time_if_no_member_is_missing(void **state)
{
    short_ring(2, "12", TOTEM_OPERATIONAL);
    join(3, "3", "");
    join(1, "123", "");
    wait_for_consensus(SHORT_MS, "");
    wait_for_consensus(SHORT_MS, "");
    wait_for_consensus(CONSENSUS_MS - 2 * SHORT_MS, "join 123/3");
}

static void a_representative_that_dies_after_agreeing_is_missed_in_the_short_time(void **state)
{
    short_ring(2, "123", TOTEM_GATHER);
    for (unsigned i = 0; i < 4; i++) {
        join(1, "123", "");
        join(3, "123", "");
        wait_for_consensus(SHORT_MS, "");
    }
    join(3, "123", "");
    wait_for_consensus(SHORT_MS, "join 123/1");
}

static void a_node_that_does_not_hear_itself_does_not_wait_for_ever(void **state)
{
    short_ring(2, "123", TOTEM_GATHER);
    wait_for_consensus(SHORT_MS, "join 123/13");
    wait_for_consensus(SHORT_MS, "");
    wait_for_consensus(SHORT_MS, "");
    wait_for_consensus(CONSENSUS_MS - 2 * SHORT_MS, "");
    assert_int_equal(due_in(TOTEM_TIMER_TOKEN), TOKEN_MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_node_promises_only_what_it_and_all_before_it_keep),
        TEST(one_member_without_the_promise_gives_all_the_full_times),
        TEST(a_lone_node_has_the_full_times),
        TEST(a_promise_is_kept_until_a_new_ring_has_the_new_times),
        TEST(a_held_token_does_not_look_lost),
        TEST(a_node_that_is_cut_off_gives_up_in_the_promised_time),
        TEST(each_token_and_commit_token_begins_the_wait_again),
        TEST(a_ring_with_a_slow_token_lasts_while_every_member_gives_signs),
        TEST(only_a_whole_sign_of_this_ring_and_member_counts),
        TEST(a_member_that_asks_gets_one_answer),
        TEST(a_node_that_has_given_the_ring_up_keeps_nobody_in_it),
        TEST(a_sign_is_no_hold_cancel),
        TEST(an_idle_token_does_not_end_the_looks),
        TEST(a_newcomer_does_not_delay_the_loss_of_quorum),
        TEST(a_newcomer_gets_the_full_time_if_no_member_is_missing),
        TEST(a_representative_that_dies_after_agreeing_is_missed_in_the_short_time),
        TEST(a_node_that_does_not_hear_itself_does_not_wait_for_ever),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
