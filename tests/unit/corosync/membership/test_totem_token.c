/*
 * Which token counts, what a visit sends, and when a node that misses frames gives up (totem.md 9).
 * A node starts with four frames a visit.
 */
#include "peers.h"

static void ask_for(uint32_t seq)
{
    token.rtr[token.n_rtr++] = (struct rtr_entry){token.ring, seq};
}

static void ring_with_frames(uint32_t n)
{
    ring_of(2, "123");
    for (uint32_t seq = 1; seq <= n; seq++) {
        message(3, seq);
    }
    token.seq = n;
}

static void only_a_new_token_of_this_ring_keeps_it_alive(void **state)
{
    static const struct {
        struct totem_ring ring;
        uint32_t token_seq, seq;
        bool counts;
    } rows[] = {
        {{1, 5}, 101, 3, true},
        {{1, 1}, 101, 3, false}, /* other rings */
        {{1, 9}, 101, 3, false},
        {{2, 5}, 101, 3, false},
        {{1, 5}, 100, 3, false}, /* copies */
        {{1, 5}, 99, 3, false},
        {{1, 5}, 101, 2, false}, /* it would give out a number twice */
        {{1, 5}, 101, TOTEM_WINDOW, true},
        {{1, 5}, 101, TOTEM_WINDOW + 1, false}, /* the node could not catch up */
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        ring_with_frames(1);
        token.token_seq = 100;
        hand_token(&token);
        assert_int_equal(token.token_seq, 101);
        message(3, 3);
        pass(10);
        hand_token(&(struct token){.ring = rows[i].ring, .token_seq = rows[i].token_seq, .seq = rows[i].seq});
        expect(rows[i].counts ? "token to 3" : "");
        assert_int_equal(due_in(TOTEM_TIMER_TOKEN), rows[i].counts ? TOKEN_MS : TOKEN_MS - 10);
    }
}

static void no_token_passes_a_node_that_is_between_rings(void **state)
{
    for (enum totem_state in = TOTEM_GATHER; in <= TOTEM_COMMIT; in++) {
        ring_in_state(2, "123", in);
        token.token_seq = 100;
        rotate();
        expect("");
    }
}

static void the_token_never_hides_that_somebody_lacks_a_frame(void **state)
{
    /* the node has two frames */
    static const struct {
        uint32_t seq, aru, of, new_aru, new_of;
    } rows[] = {
        {3, 3, 0, 2, 2}, {4, 3, 1, 2, 2}, {3, 2, 1, 2, 1}, {2, 1, 1, 1, 1},
        {3, 1, 2, 2, 2}, {2, 1, 2, 2, 0}, {2, 1, 0, 2, 0},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        ring_with_frames(2);
        token.seq = rows[i].seq;
        token.aru = rows[i].aru;
        token.aru_addr = rows[i].of;
        rotate();
        assert_int_equal(token.aru, rows[i].new_aru);
        assert_int_equal(token.aru_addr, rows[i].new_of);
    }
}

/* ---- retransmissions ---- */

static void a_frame_is_kept_until_two_tokens_show_that_all_have_it(void **state)
{
    ring_with_frames(1);
    ask_for(1);
    rotate_with(1, 1);
    ask_for(1);
    rotate_with(1, 0);
    ask_for(1);
    rotate_with(1, 1);
    expect("mcast 1, token to 3");
    ask_for(1);
    rotate_with(1, 1);
    expect("token to 3");
}

static void a_request_is_served_or_passed_on_unless_it_is_of_another_ring(void **state)
{
    ring_with_frames(6);
    queue_frames(1);
    token.rtr[token.n_rtr++] = (struct rtr_entry){{1, 1}, 1};
    for (uint32_t seq = 7; seq >= 2; seq--) {
        ask_for(seq);
    }
    rotate_with(7, 0);
    expect("mcast 6, mcast 5, mcast 4, mcast 3, token to 3");
    assert_true(token.n_rtr == 2 && token.rtr[0].seq == 7 && token.rtr[1].seq == 2);
    assert_int_equal(token.fcc, 4);
    assert_string_equal(seen.log, "Retransmit List: 1 7 6 5 4 3 2 ");
    rotate();
    token.n_rtr = 0;
    pass(60000);
    rotate();
    assert_string_equal(seen.log, "Retransmit List: 1 more within 60 s");
}

static void a_gap_is_asked_for_once_and_at_the_fifth_visit(void **state)
{
    ring_with_frames(1);
    message(3, 3);
    token.seq = 4;
    rotate_times(4);
    assert_int_equal(token.n_rtr, 0);
    token.rtr[token.n_rtr++] = (struct rtr_entry){{1, 1}, 2};
    for (unsigned i = 0; i < 2; i++) {
        rotate();
        assert_true(token.n_rtr == 2 && token.rtr[0].seq == 2 && token.rtr[1].seq == 4);
    }
    token.seq = 100;
    rotate_times(5);
    assert_int_equal(token.n_rtr, TOTEM_MAX_RTR);
}

/* ---- flow control ---- */

static uint32_t frames_of_a_visit(void)
{
    uint32_t before = token.seq;

    rotate();
    return token.seq - before;
}

static void a_node_keeps_to_the_window_and_to_its_share_of_it(void **state)
{
    /* the window has 50 frames, and 10 wait here */
    static const struct {
        uint32_t others_sent, others_wait, frames;
    } rows[] = {{0, 0, 4}, {48, 0, 2}, {50, 0, 0}, {51, 0, 0}, {0, 240, 2}, {49, 240, 1}, {0, 1000, 4}};

    for (size_t i = 0; i < ROWS(rows); i++) {
        ring_of(2, "123");
        queue_frames(10);
        token.fcc = 50;
        rotate();
        token.fcc = rows[i].others_sent;
        token.backlog += rows[i].others_wait;
        assert_int_equal(frames_of_a_visit(), rows[i].frames);
        assert_int_equal(token.fcc, rows[i].others_sent + rows[i].frames);
        assert_int_equal(token.backlog, rows[i].others_wait + 10);
    }
    rotate_times(3);
    assert_int_equal(token.fcc, 0);
}

static void a_reload_changes_the_frames_of_a_visit_at_once(void **state)
{
    ring_of(2, "123");
    queue_frames(20);
    config.max_messages = 40;
    totem_set_config(node, &config);
    assert_int_equal(frames_of_a_visit(), 10);
}

static void a_node_that_holds_back_leaves_no_room_in_the_window(void **state)
{
    ring_of(2, "123");
    totem_hold_back(node, true);
    rotate();
    assert_int_equal(token.fcc, 50);
    totem_hold_back(node, false);
    rotate();
    assert_int_equal(token.fcc, 0);
}

static void nothing_is_sent_that_a_slow_member_could_not_store(void **state)
{
    static const struct {
        uint32_t window, behind, frames;
    } rows[] = {{50, 300, 4}, {50, 301, 0}, {16000, 382, 2}, {16000, 384, 0}, {16000, 385, 0}};

    for (size_t i = 0; i < ROWS(rows); i++) {
        config.window_size = rows[i].window;
        ring_of(2, "123");
        queue_frames(10);
        rotate_with(rows[i].behind, 0);
        assert_int_equal(token.seq - rows[i].behind, rows[i].frames);
    }
}

static void losses_slow_a_node_down_in_each_ring_but_the_time_between_rings_does_not(void **state)
{
    config.max_messages = config.window_size = 64; /* it starts with 16 */
    config.token_retransmit = 900;
    ring_of(2, "123");
    for (unsigned ring = 0; ring < 3; ring++) {
        queue_frames(20);
        token.seq += 100;
        ask_for(token.seq);
        assert_int_equal(frames_of_a_visit(), ring == 0 ? 8 : 4);
        lose_token();
        pass(TOKEN_MS);
        settle();
    }
}

static void send_from_the_hook(void *ctx, enum totem_hook hook)
{
    note("hook %s", hook == TOTEM_HOOK_RECEIVED ? "received" : "sent");
    if (hook == TOTEM_HOOK_RECEIVED) {
        queue_frames(1);
    }
}

static void the_synchronisation_sends_from_the_hook_and_nobody_overtakes_it(void **state)
{
    start(2, 0);
    advance_to(TOTEM_OPERATIONAL);
    ops.hook = send_from_the_hook;
    rotate();
    queue_frames(1);
    rotate();
    expect("hook received, mcast 2, token to 2, deliver mine, hook sent");
}

static void the_statistics_show_how_long_the_token_takes(void **state)
{
    ring_of(2, "123");
    totem_stats_clear(node);
    rotate();
    pass(7);
    rotate();
    assert_int_equal(stats().mtt_rx_token, 7);
}

/* ---- frames that do not arrive ---- */

static void a_token_that_brings_no_progress_does_not_spin(void **state)
{
    static const uint32_t waits[] = {1, 2, 4, 8, 16, 32, 32};

    for (config.hold = 20; config.hold <= 100; config.hold += 80) {
        ring_with_frames(2);
        rotate_with(2, 0);
        rotate_times(12);
        for (size_t i = 0; i < ROWS(waits); i++) {
            expect("token to 3");
            rotate();
            expect("");
            assert_int_equal(due_in(TOTEM_TIMER_HOLD), waits[i] < config.hold ? waits[i] : config.hold);
            assert_true(due_in(TOTEM_TIMER_RETRANS) > due_in(TOTEM_TIMER_HOLD));
            pass((uint64_t)due_in(TOTEM_TIMER_HOLD));
            expire(TOTEM_TIMER_HOLD);
        }
        pass(33); /* another member has slowed it down */
        rotate();
        expect("token to 3");
        rotate_with(2, 1);
        expect("token to 3");
    }
}

static void without_a_clock_no_token_is_slowed_down(void **state)
{
    ops.stat_now = NULL;
    ring_with_frames(1);
    rotate_with(1, 0);
    rotate_times(20);
    expect("token to 3");
}

static void expect_to_give_up_after(uint32_t ms)
{
    rotate_times(PATIENCE_VISITS + 2);
    pass(ms);
    rotate();
    assert_int_not_equal(totem_state(node), TOTEM_GATHER);
    pass(1);
    rotate();
    expect("join 123/2");
}

static void a_node_leaves_after_its_patience_where_upstream_would_not_hold_the_token(void **state)
{
    ring_of(2, "123");
    token.seq = 301;
    expect_to_give_up_after(PATIENCE_MS);
    assert_int_equal(stats().recovery_token_lost, 0);

    config.cancel_token_hold_on_retransmit = true;
    ring_of(2, "123");
    token.seq = 1;
    expect_to_give_up_after(PATIENCE_MS);
}

/* The sender's link may be the one that is at fault. */
static void a_node_that_has_seldom_seen_the_token_does_not_leave(void **state)
{
    ring_of(2, "123");
    token.seq = 301;
    rotate();
    pass(100 * PATIENCE_MS);
    rotate_times(PATIENCE_VISITS - 1);
    expect_state(TOTEM_OPERATIONAL);
    rotate_times(2);
    expect_state(TOTEM_GATHER);
}

static void a_node_waits_as_long_as_upstream_in_a_new_ring(void **state)
{
    static const enum totem_state states[] = {TOTEM_RECOVERY, TOTEM_OPERATIONAL /* synchronising */};

    for (size_t i = 0; i < ROWS(states); i++) {
        ring_in_state(2, "123", TOTEM_COMMIT);
        advance_to(states[i]);
        token.seq = 1;
        expect_to_give_up_after((2501 - 31) * HOLD_MS - 1);
    }
}

static void a_node_that_lacks_nothing_or_catches_up_does_not_leave(void **state)
{
    ring_of(2, "123");
    pass(1000 * PATIENCE_MS);
    rotate();
    token.seq = 1000;
    for (uint32_t seq = 1; seq <= 3; seq++) {
        pass(2 * PATIENCE_MS);
        message(3, seq);
        rotate();
    }
    expect_to_give_up_after(PATIENCE_MS);
}

/* Upstream counts 31 rotations for each new message and one for each hold time, and bears 2500. */
static void a_node_waits_as_long_as_upstream(void **state)
{
    ring_of(2, "123");
    rotate_with(1, 1);
    message(3, 1);
    rotate();
    rotate_with(2, 2);
    rotate_with(3, 3);
    expect_to_give_up_after((2501 - 2 * 31) * HOLD_MS - 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(only_a_new_token_of_this_ring_keeps_it_alive),
        TEST(no_token_passes_a_node_that_is_between_rings),
        TEST(the_token_never_hides_that_somebody_lacks_a_frame),
        TEST(a_frame_is_kept_until_two_tokens_show_that_all_have_it),
        TEST(a_request_is_served_or_passed_on_unless_it_is_of_another_ring),
        TEST(a_gap_is_asked_for_once_and_at_the_fifth_visit),
        TEST(a_node_keeps_to_the_window_and_to_its_share_of_it),
        TEST(a_reload_changes_the_frames_of_a_visit_at_once),
        TEST(a_node_that_holds_back_leaves_no_room_in_the_window),
        TEST(nothing_is_sent_that_a_slow_member_could_not_store),
        TEST(losses_slow_a_node_down_in_each_ring_but_the_time_between_rings_does_not),
        TEST(the_synchronisation_sends_from_the_hook_and_nobody_overtakes_it),
        TEST(the_statistics_show_how_long_the_token_takes),
        TEST(a_token_that_brings_no_progress_does_not_spin),
        TEST(without_a_clock_no_token_is_slowed_down),
        TEST(a_node_leaves_after_its_patience_where_upstream_would_not_hold_the_token),
        TEST(a_node_that_has_seldom_seen_the_token_does_not_leave),
        TEST(a_node_waits_as_long_as_upstream_in_a_new_ring),
        TEST(a_node_that_lacks_nothing_or_catches_up_does_not_leave),
        TEST(a_node_waits_as_long_as_upstream),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
