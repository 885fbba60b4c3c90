/*
 * Which timers run in which state, and what they do (totem.md 7, 8.2, 9.7).
 */
#include "peers.h"

static void nothing_happens_before_the_start(void **state)
{
    create(2);
    join(1, "1", "");
    totem_timer_expired(node, TOTEM_TIMER_TOKEN);
    totem_force_gather(node);
    totem_iface_changed(node);
    totem_leave(node);
    expect("");
    expect_state(TOTEM_OPERATIONAL);
    assert_true(totem_waiting_trans_ack(node));
    assert_int_equal(totem_level(node), TOTEM_LEVEL_GOOD);
}

static void no_timer_outlives_its_state(void **state)
{
    config.heartbeat = 500;
    for (unsigned visits = 0; visits <= 30; visits += 30) {
        ring_of(1, "123");
        rotate_times(visits);
        hand_token(&token);
        assert_string_equal(armed_timers(), visits == 0 ? "token warn retrans merge heartbeat idle"
                                                        : "token warn retrans hold merge");
        totem_force_gather(node);
        queue_frames(1);
        assert_int_equal(seen.hold_cancels, 0);
        assert_string_equal(armed_timers(), "join consensus");
    }
    for (enum totem_state in = TOTEM_COMMIT; in <= TOTEM_RECOVERY; in++) {
        pass(10);
        advance_to(in);
        assert_string_equal(armed_timers(), "token warn retrans");
        assert_int_equal(due_in(TOTEM_TIMER_TOKEN), TOKEN_MS);
        assert_int_equal(due_in(TOTEM_TIMER_RETRANS), JOIN_MS);
    }
    settle();
    assert_int_equal(due_in(TOTEM_TIMER_MERGE), MERGE_MS);
}

static void a_timer_of_another_state_does_nothing(void **state)
{
    static const struct {
        enum totem_timer timer;
        const char *in[4]; /* OPERATIONAL, GATHER, COMMIT, RECOVERY */
    } rows[] = {
        {TOTEM_TIMER_WARN, {"", "", "", ""}},
        {TOTEM_TIMER_RETRANS, {"token to 2", "", "commit to 2", "commit to 2"}},
        {TOTEM_TIMER_HOLD, {"token to 2", "", "", "commit to 2"}},
        {TOTEM_TIMER_MERGE, {"merge detect", "", "", ""}},
        {TOTEM_TIMER_JOIN, {"", "join 12/", "", ""}},
        {TOTEM_TIMER_CONSENSUS, {"", "join 12/2", "", ""}},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        for (enum totem_state in = TOTEM_OPERATIONAL; in <= TOTEM_RECOVERY; in++) {
            ring_in_state(1, "12", in);
            forget_effects();
            pass(10);
            totem_timer_expired(node, rows[i].timer);
            expect(rows[i].in[in - TOTEM_OPERATIONAL]);
            assert_int_equal(due_in(TOTEM_TIMER_TOKEN), in == TOTEM_GATHER ? NOT_ARMED : TOKEN_MS - 10);
        }
    }
}

static void on_check_iface(void *ctx)
{
    note("check interface");
}

static void on_members(void *ctx, unsigned count)
{
    note("%u members", count);
}

static void a_lost_token_starts_one_round_and_fails_nobody(void **state)
{
    ops.check_iface = on_check_iface;
    ops.members = on_members;
    ring_of(2, "123");
    lose_token();
    expect("check interface, join 123/");
    assert_string_equal(armed_timers(), "join consensus");
    advance_to(TOTEM_COMMIT);
    lose_token();
    expect("join 123/");
    join(4, "4", "");
    advance_to(TOTEM_RECOVERY);
    expect("commit to 3, 4 members");
    lose_token();
    expect("join 1234/");
}

static void each_token_puts_off_the_loss_of_the_ring(void **state)
{
    for (config.heartbeat = 0; config.heartbeat <= 500; config.heartbeat += 500) {
        ring_of(2, "123");
        pass(100);
        rotate();
        assert_int_equal(due_in(TOTEM_TIMER_TOKEN), TOKEN_MS);
        assert_int_equal(due_in(TOTEM_TIMER_HEARTBEAT), config.heartbeat > 0 ? 500 : NOT_ARMED);
    }
    expire(TOTEM_TIMER_HEARTBEAT);
    expect("join 123/");
}

static void a_token_that_waits_here_is_not_lost(void **state)
{
    ring_of(1, "12");
    hand_token(&token);
    expect("");
    lose_token();
    expect("token to 2");
    hand_token(&token);
    expire(TOTEM_TIMER_MERGE);
    expect("token to 2, merge detect");
    hand_token(&token);
    message(2, 1);
    expect("token to 2, deliver 1");
}

static void joins_are_repeated(void **state)
{
    start(2, 0);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(due_in(TOTEM_TIMER_JOIN), JOIN_MS);
        expire(TOTEM_TIMER_JOIN);
        expect("join 2/");
    }
}

static void the_warning_has_the_time_since_the_last_token(void **state)
{
    ring_of(2, "123");
    rotate();
    pass(12345);
    expire(TOTEM_TIMER_WARN);
    assert_non_null(strstr(seen.log, "not been received in 12345 ms"));
}

static void the_warning_is_repeated_until_it_is_turned_off(void **state)
{
    ring_of(2, "123");
    assert_int_equal(due_in(TOTEM_TIMER_WARN), WARNING_MS);
    expire(TOTEM_TIMER_WARN);
    assert_int_equal(due_in(TOTEM_TIMER_WARN), WARNING_MS);
    config.warning = 0;
    totem_set_config(node, &config);
    expire(TOTEM_TIMER_WARN);
    rotate();
    assert_int_equal(due_in(TOTEM_TIMER_WARN), NOT_ARMED);
}

static void expect_retransmissions(const int *waits)
{
    for (; *waits != 0; waits++) {
        assert_int_equal(due_in(TOTEM_TIMER_RETRANS), *waits);
        expire(TOTEM_TIMER_RETRANS);
    }
}

static void a_token_is_sent_again_soon_and_never_later_than_configured(void **state)
{
    ring_in_state(2, "123", TOTEM_COMMIT);
    expect_retransmissions((int[]){JOIN_MS, 2 * JOIN_MS, 4 * JOIN_MS, RETRANSMIT_MS, RETRANSMIT_MS, 0});
    settle();
    rotate_with(1, 0);
    expect_retransmissions((int[]){10, 12, 15, 18, 0});

    config.join = 2 * RETRANSMIT_MS;
    ring_in_state(2, "123", TOTEM_COMMIT);
    expect_retransmissions((int[]){RETRANSMIT_MS, RETRANSMIT_MS, 0});
}

static void a_quiet_ring_keeps_making_itself_known(void **state)
{
    for (uint32_t id = 1; id <= 2; id++) {
        ring_of(id, "123");
        pass(10);
        rotate();
        assert_int_equal(due_in(TOTEM_TIMER_MERGE), MERGE_MS - 10);
        expire(TOTEM_TIMER_MERGE);
        expect(id == 1 ? "merge detect" : "");
        rotate();
        assert_int_equal(due_in(TOTEM_TIMER_MERGE), MERGE_MS);
        rotate_with(1, 1);
        assert_int_equal(due_in(TOTEM_TIMER_MERGE), NOT_ARMED);
        rotate();
        assert_int_equal(due_in(TOTEM_TIMER_MERGE), MERGE_MS);
    }
}

static void the_representative_holds_the_token_only_after_30_quiet_visits(void **state)
{
    ring_of(1, "123");
    for (uint32_t seq = 1; seq <= 2; seq++) {
        message(3, seq);
        rotate_with(seq, seq);
        rotate_times(30);
        expect("token to 2");
        assert_int_equal(due_in(TOTEM_TIMER_HOLD), NOT_ARMED);
        rotate();
        expect("");
        assert_int_equal(due_in(TOTEM_TIMER_HOLD), HOLD_MS);
    }
}

/* These peers send no early hold cancels. Upstream would count each copy as an idle rotation. */
static void an_idle_token_is_not_sent_again_early_beside_upstream(void **state)
{
    ring_of(2, "123");
    message(3, 1);
    rotate_with(1, 1);
    rotate();
    assert_int_equal(due_in(TOTEM_TIMER_RETRANS), RETRANSMIT_MS);
}

static void a_member_does_not_take_a_held_token_for_lost(void **state)
{
    ring_of(2, "123");
    message(3, 1);
    rotate_with(1, 1);
    assert_true(due_in(TOTEM_TIMER_RETRANS) < HOLD_MS);
    rotate_times(30);
    expect("token to 3");
    assert_int_equal(due_in(TOTEM_TIMER_RETRANS), RETRANSMIT_MS);
    assert_int_equal(due_in(TOTEM_TIMER_HOLD), NOT_ARMED);
}

static void the_token_is_not_held_while_somebody_waits_for_a_frame(void **state)
{
    config.seqno_unchanged_const = 1;
    for (unsigned choice = 0; choice < 16; choice++) {
        const bool i_lack = choice & 1, peer_lacks = choice & 2, asked_for = choice & 4;

        config.cancel_token_hold_on_retransmit = choice & 8;
        ring_of(1, "123"); /* nor in its recovery */
        if (!i_lack) {
            message(3, 1);
        }
        rotate_with(1, 1);
        rotate();
        token.aru = peer_lacks ? 0 : 1;
        token.aru_addr = peer_lacks ? 2 : 0;
        token.rtr[0] = (struct rtr_entry){token.ring, 1};
        token.n_rtr = asked_for;
        rotate();
        assert_int_equal(strstr(seen.effects, "token to 2") != NULL, i_lack || peer_lacks || asked_for);
    }
    lose_token();
    advance_to(TOTEM_OPERATIONAL);
    assert_non_null(strstr(seen.effects, "token to 2"));
}

static void a_member_says_in_each_ring_that_it_wakes_an_idle_token(void **state)
{
    ring_in_state(2, "123", TOTEM_GATHER);
    advance_to(TOTEM_OPERATIONAL);
    rotate();
    assert_int_equal(seen.hold_cancels, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(nothing_happens_before_the_start),
        TEST(no_timer_outlives_its_state),
        TEST(a_timer_of_another_state_does_nothing),
        TEST(a_lost_token_starts_one_round_and_fails_nobody),
        TEST(each_token_puts_off_the_loss_of_the_ring),
        TEST(a_token_that_waits_here_is_not_lost),
        TEST(joins_are_repeated),
        TEST(the_warning_has_the_time_since_the_last_token),
        TEST(the_warning_is_repeated_until_it_is_turned_off),
        TEST(a_token_is_sent_again_soon_and_never_later_than_configured),
        TEST(a_quiet_ring_keeps_making_itself_known),
        TEST(the_representative_holds_the_token_only_after_30_quiet_visits),
        TEST(an_idle_token_is_not_sent_again_early_beside_upstream),
        TEST(a_member_does_not_take_a_held_token_for_lost),
        TEST(the_token_is_not_held_while_somebody_waits_for_a_frame),
        TEST(a_member_says_in_each_ring_that_it_wakes_an_idle_token),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
