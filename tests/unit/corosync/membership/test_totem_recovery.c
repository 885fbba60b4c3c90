/*
 * Members that come from one ring deliver the same messages before the next (totem.md 10, 11).
 */
#include "peers.h"

#define CHANGE "transitional 12 left 3, regular 12, token to 1"

static const struct totem_ring old_ring = {1, 5}, other_ring = {4, 5};

/* Frame `seq` of the new ring brings one of an old ring. */
static void recovered(uint32_t seq, uint32_t from, struct totem_ring ring, uint32_t old_seq)
{
    uint8_t p[FRAME_ROOM] = {0};

    hand(p, put_wrapper(p, seq, put_mcast(p + MCAST_SIZE, from, ring, old_seq)));
}

static void receive(uint32_t from, const char *seqs)
{
    for (; *seqs != '\0'; seqs++) {
        message(from, (uint32_t)(*seqs - '0'));
    }
}

/* Node 3 has sent frames and left. Node 2 has got `mine`, and node 1 those up to `aru_of_1`. */
static void recover(const char *mine, uint32_t aru_of_1)
{
    ring_of(2, "123");
    receive(3, mine);
    entry_of[1].aru = aru_of_1;
    leave(3, "12", "3");
    advance_to(TOTEM_RECOVERY);
}

/* ---- what is sent again ---- */

static void every_frame_that_a_companion_may_lack_is_sent_again(void **state)
{
    static const struct {
        const char *mine;
        uint32_t aru_of_1;
        const char *sent;
    } rows[] = {
        {"123", 3, "token to 1"},
        {"123", 4, "token to 1"},
        {"123", 2, "mcast 1 of old 3, token to 1"},
        {"12", 0, "mcast 1 of old 1, mcast 2 of old 2, token to 1"},
        {"135", 3, "mcast 1 of old 3, mcast 2 of old 5, token to 1"},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        recover(rows[i].mine, rows[i].aru_of_1);
        rotate();
        expect(rows[i].sent);
    }
}

static void a_member_that_comes_from_another_ring_has_left_and_joined(void **state)
{
    static const struct totem_ring rings[] = {{1, 6}, {4, 5}};

    for (size_t i = 0; i < ROWS(rings); i++) {
        ring_of(2, "123");
        receive(3, "123");
        entry_of[1] = (struct commit_entry){.ring = rings[i]};
        entry_of[3] = (struct commit_entry){.ring = old_ring, .aru = 2};
        lose_token();
        advance_to(TOTEM_RECOVERY);
        rotate();
        expect("mcast 1 of old 3, token to 3");
        advance_to(TOTEM_OPERATIONAL);
        expect("transitional 23 left 1, regular 123 joined 1, token to 3");
    }
}

static void a_stranger_with_the_same_ring_id_is_no_companion(void **state)
{
    ring_of(2, "12");
    entry_of[3].ring = old_ring;
    join(3, "3", "");
    advance_to(TOTEM_OPERATIONAL);
    expect("transitional 12, regular 123 joined 3, token to 3");
}

static void a_stray_commit_token_makes_no_lost_node_a_companion(void **state)
{
    struct commit stray, real;

    ring_in_state(2, "123", TOTEM_COMMIT);
    stray = next_round();
    leave(3, "12", "3");
    advance_to(TOTEM_COMMIT);
    real = next_round();
    hand_commit(&stray);
    hand_commit(&real);
    advance_to(TOTEM_OPERATIONAL);
    expect(CHANGE);
}

static void a_frame_is_spared_only_if_another_member_has_sent_that_very_frame(void **state)
{
    static const struct {
        const struct totem_ring *ring;
        uint32_t old_seq;
        const char *sent;
    } rows[] = {
        {&old_ring, 1, "mcast 2 of old 2, mcast 3 of old 4, token to 1"},
        {&old_ring, 2, "mcast 2 of old 1, mcast 3 of old 4, token to 1"},
        {&old_ring, 4, "mcast 2 of old 1, mcast 3 of old 2, token to 1"},
        {&old_ring, 3, "mcast 2 of old 1, mcast 3 of old 2, mcast 4 of old 4, token to 1"},
        {&other_ring, 2, "mcast 2 of old 1, mcast 3 of old 2, mcast 4 of old 4, token to 1"},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        recover("124", 0);
        recovered(1, 3, *rows[i].ring, rows[i].old_seq);
        rotate_with(1, 1);
        expect(rows[i].sent);
    }
}

static void the_largest_frame_is_recovered_and_a_larger_one_does_no_harm(void **state)
{
    static uint8_t p[TOTEM_MAX_FRAME];

    ring_of(2, "12");
    put_mcast(p, 1, old_ring, 1);
    hand(p, TOTEM_MAX_FRAME - MCAST_SIZE + 1);
    put_mcast(p, 1, old_ring, 2);
    hand(p, TOTEM_MAX_FRAME - MCAST_SIZE);
    lose_token();
    advance_to(TOTEM_RECOVERY);
    rotate();
    expect("mcast 1 of old 2, token to 1");
}

static void a_lost_recovery_frame_is_sent_again(void **state)
{
    recover("12", 1);
    rotate();
    token.rtr[token.n_rtr++] = (struct rtr_entry){token.ring, 1};
    rotate();
    expect("mcast 1 of old 2, token to 1");
}

/* ---- what is delivered ---- */

static void recovered_messages_come_once_in_order_and_before_the_change(void **state)
{
    recover("1", 3);
    recovered(3, 3, old_ring, 2);
    recovered(1, 3, old_ring, 1);
    recovered(2, 3, old_ring, 3);
    expect("");
    rotate_with(3, 3);
    advance_to(TOTEM_OPERATIONAL);
    expect("deliver 2, deliver 3, " CHANGE);
    message(1, 4);
    expect("deliver 4");
}

static void nothing_is_delivered_while_a_ring_forms(void **state)
{
    ring_of(2, "123");
    leave(3, "12", "3");
    message(3, 1);
    advance_to(TOTEM_OPERATIONAL);
    expect("deliver 1, " CHANGE);
}

static void no_message_of_another_partition_is_delivered(void **state)
{
    recover("1", 1);
    recovered(1, 1, other_ring, 2);
    recovered(2, 1, (struct totem_ring){1, 1}, 2);
    recovered(3, 1, old_ring, 2 + TOTEM_WINDOW);
    rotate_with(3, 3);
    advance_to(TOTEM_OPERATIONAL);
    expect(CHANGE);
}

static void behind_a_gap_only_messages_of_companions_are_delivered(void **state)
{
    ring_of(2, "1234");
    message(3, 2);
    message(1, 3);
    message(4, 4);
    message(1, 6);
    entry_of[4].ring = other_ring;
    leave(3, "124", "3");
    advance_to(TOTEM_OPERATIONAL);
    expect("transitional 12 left 34, deliver 3, deliver 6, regular 124 joined 4, token to 4");
}

static void a_gap_that_only_a_companion_knew_of_hides_no_message(void **state)
{
    ring_of(2, "123");
    entry_of[1].received_flg = 0;
    leave(3, "12", "3");
    advance_to(TOTEM_RECOVERY);
    recovered(1, 1, old_ring, 2);
    rotate_with(1, 1);
    advance_to(TOTEM_OPERATIONAL);
    expect("transitional 12 left 3, deliver 2, regular 12, token to 1");
}

static void a_message_of_a_forming_ring_fills_no_gap_of_the_old_one(void **state)
{
    for (enum totem_state in = TOTEM_GATHER; in <= TOTEM_RECOVERY; in++) {
        recover("2", 0);
        lose_token();
        advance_to(in);
        message(1, 1);
        advance_to(TOTEM_OPERATIONAL);
        expect(CHANGE);
    }
}

static void a_late_recovery_frame_takes_no_place_of_a_message(void **state)
{
    ring_of(2, "123");
    recovered(1, 3, other_ring, 7);
    message(1, 1);
    expect("deliver 1");
}

static void a_recovery_frame_without_a_multicast_in_it_is_not_acknowledged(void **state)
{
    static const struct {
        size_t len, damaged;
        uint32_t aru;
    } rows[] = {
        {MCAST_SIZE, MCAST_THIS_SEQNO, 1}, /* a field that nobody reads */
        {MCAST_SIZE - 1, MCAST_THIS_SEQNO, 0},
        {MCAST_SIZE, HDR_MAGIC, 0},
        {MCAST_SIZE, HDR_TYPE, 0},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        uint8_t p[FRAME_ROOM];

        recover("", 0);
        put_mcast(p + MCAST_SIZE, 3, old_ring, 1);
        p[MCAST_SIZE + rows[i].damaged]++;
        hand(p, put_wrapper(p, 1, rows[i].len));
        rotate_with(1, 1);
        assert_int_equal(token.aru, rows[i].aru);
    }
}

static void a_recovery_frame_that_is_not_stored_spares_none(void **state)
{
    recover("1", 0);
    recovered(1, 4, other_ring, 1);
    recovered(1, 3, old_ring, 1);
    recovered(TOTEM_WINDOW, 3, old_ring, 1);
    rotate_with(1, 1);
    expect("mcast 2 of old 1, token to 1");
}

/* ---- the end ---- */

/*
 * Each letter is a visit of the token, and the last one installs the ring.
 *   f  a member has more to send         r  a recovery frame has come, which node 1 lacks
 *   l  node 1 still lacks it             m  a member has installed the ring, and sent a message
 */
static void no_ring_is_installed_before_all_have_everything(void **state)
{
    static const char *const rows[] = {"....",  "f....",  ".f....", "...f....", "rl..",     "rll..",
                                       ".rl..", "r..l..", "..m.",   "...m",     "..f.rll.."};

    for (size_t i = 0; i < ROWS(rows); i++) {
        recover("", 0);
        for (const char *visit = rows[i]; *visit != '\0'; visit++) {
            uint32_t seq = token.seq + (*visit == 'r' || *visit == 'm');

            expect_state(TOTEM_RECOVERY);
            if (*visit == 'r') {
                recovered(seq, 4, other_ring, 1);
            }
            token.retrans_flg = *visit == 'f';
            rotate_with(seq, seq - (*visit == 'r' || *visit == 'l'));
        }
        expect(CHANGE);
    }
}

static void a_node_that_lacks_a_recovery_frame_installs_no_ring(void **state)
{
    recover("", 1);
    rotate_with(1, 1);
    rotate_times(8);
    expect_state(TOTEM_RECOVERY);
    recovered(1, 3, old_ring, 1);
    rotate_times(2);
    expect("deliver 1, " CHANGE);
}

static void a_recovery_frame_after_the_end_does_not_abort_the_daemon(void **state)
{
    recover("", 0);
    rotate_times(3);
    recovered(2, 4, other_ring, 1);
    rotate_with(2, 2);
    expect(CHANGE);
    assert_int_equal(token.aru, 0);
}

/* Nine frames take three visits. */
static void only_the_member_that_has_set_the_flag_clears_it(void **state)
{
    static const struct {
        const char *comes, *leaves;
    } rows[] = {{"0111", "1101"}, {"1111", "1111"}, {"1011", "1101"}, {"1101", "1101"}};

    for (size_t i = 0; i < ROWS(rows); i++) {
        recover("123456789", 0);
        for (size_t visit = 0; visit < 4; visit++) {
            token.retrans_flg = rows[i].comes[visit] == '1';
            rotate();
            assert_int_equal(token.retrans_flg, rows[i].leaves[visit] == '1');
        }
    }
}

static void the_first_token_says_that_the_representative_has_frames_to_send(void **state)
{
    struct commit commit;

    ring_of(1, "12");
    message(2, 1);
    entry_of[2].received_flg = 0;
    lose_token();
    advance_to(TOTEM_RECOVERY);
    commit = next_round();
    hand_commit(&commit);
    assert_int_equal(token.retrans_flg, 1);
    rotate();
    assert_int_equal(token.retrans_flg, 0);
    assert_int_equal(token.backlog, 1);
}

static void a_lack_of_memory_does_not_end_the_daemon(void **state)
{
    ring_of(2, "123");
    message(3, 1);
    out_of_memory = true;
    assert_null(totem_new(&config, &ops, NULL));
    message(3, 2);
    leave(3, "12", "3");
    advance_to(TOTEM_RECOVERY);
    assert_int_equal(seen.commit.entry[1].aru, 1);
    out_of_memory = false;
    recovered(1, 3, old_ring, 2);
    out_of_memory = true;
    rotate_with(1, 1);
    advance_to(TOTEM_OPERATIONAL);
}

static void a_shutdown_in_recovery_leaves_no_memory_behind(void **state)
{
    recover("123456789", 0);
    rotate();
    assert_true(blocks_in_use > 0);
    tear_down(state);
}

/* ---- a second attempt ---- */

static void a_flag_set_in_a_failed_recovery_clears_none_in_the_next(void **state)
{
    recover("123456789", 0);
    rotate();
    entry_of[1].ring = other_ring;
    lose_token();
    advance_to(TOTEM_RECOVERY);
    token.retrans_flg = 1;
    rotate();
    expect("token to 1");
    assert_int_equal(token.retrans_flg, 1);
    assert_true(token.fcc == 0 && token.backlog == 0);
}

static void frames_and_visits_of_a_failed_recovery_do_not_count(void **state)
{
    recover("", 1);
    recovered(1, 4, other_ring, 1);
    rotate_with(1, 1);
    rotate_times(2);
    lose_token();
    advance_to(TOTEM_RECOVERY);
    recovered(1, 3, old_ring, 1);
    rotate_with(1, 1);
    rotate_times(3);
    expect("deliver 1, " CHANGE);
}

static void a_failed_recovery_releases_no_frame_of_the_old_ring(void **state)
{
    recover("12", 0);
    rotate_times(3);
    lose_token();
    advance_to(TOTEM_RECOVERY);
    rotate();
    expect("mcast 1 of old 1, mcast 2 of old 2, token to 1");
}

static void a_node_that_fails_to_receive_in_recovery_keeps_its_own_messages(void **state)
{
    ring_of(2, "123");
    queue_frames(1);
    rotate_with(1, 1);
    lose_token();
    advance_to(TOTEM_RECOVERY);
    fail_to_receive();
    assert_int_equal(stats().recovery_token_lost, 1);
    advance_to(TOTEM_OPERATIONAL);
    assert_int_equal(seen.commit.entry[0].received_flg, 0);
    expect("transitional 2 left 13, deliver mine, regular 2, token to 2");
}

/* ---- the services' synchronisation ---- */

static void send_state(void *ctx, const struct totem_confchg *change)
{
    if (!change->transitional) {
        queue_frames(1);
    }
}

static void only_the_synchronisation_sends_in_a_new_ring(void **state)
{
    recover("", 0);
    ops.confchg = send_state;
    advance_to(TOTEM_OPERATIONAL);
    queue_frames(1);
    rotate();
    expect("mcast 1, token to 1, deliver mine");
    totem_trans_ack(node);
    rotate();
    expect("mcast 2, token to 1, deliver mine");
}

static void a_message_cut_by_a_change_takes_no_other_with_it(void **state)
{
    uint8_t p[FRAME_ROOM];
    size_t len = put_mcast(p, 1, old_ring, 1);

    p[MCAST_SIZE + PG_FRAGMENTED] = 1;
    ring_of(2, "12");
    hand(p, len);
    entry_of[1].aru = 1;
    lose_token();
    advance_to(TOTEM_OPERATIONAL);
    message(1, 1); /* of the synchronisation */
    expect("deliver 1");

    entry_of[1].ring = other_ring; /* the sender has restarted */
    lose_token();
    settle();
    message(1, 1);
    expect("deliver 1");
}

static void a_cut_message_begins_again_only_for_newcomers(void **state)
{
    static char body[6000] = "five frames";

    for (int newcomer = 0; newcomer <= 1; newcomer++) {
        ring_of(2, "12");
        totem_send(node, TOTEM_GROUP_A, &(struct iovec){body, sizeof(body)}, 1, TOTEM_AGREED);
        rotate();
        entry_of[1].aru = 3;
        join(1, newcomer ? "123" : "12", "");
        advance_to(TOTEM_OPERATIONAL);
        lose_token(); /* before the synchronisation has ended */
        settle();
        rotate_times(3);
        assert_true(newcomer ? token.seq >= 5 : token.seq == 1);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(every_frame_that_a_companion_may_lack_is_sent_again),
        TEST(a_member_that_comes_from_another_ring_has_left_and_joined),
        TEST(a_stranger_with_the_same_ring_id_is_no_companion),
        TEST(a_stray_commit_token_makes_no_lost_node_a_companion),
        TEST(a_frame_is_spared_only_if_another_member_has_sent_that_very_frame),
        TEST(the_largest_frame_is_recovered_and_a_larger_one_does_no_harm),
        TEST(a_lost_recovery_frame_is_sent_again),
        TEST(recovered_messages_come_once_in_order_and_before_the_change),
        TEST(nothing_is_delivered_while_a_ring_forms),
        TEST(no_message_of_another_partition_is_delivered),
        TEST(behind_a_gap_only_messages_of_companions_are_delivered),
        TEST(a_gap_that_only_a_companion_knew_of_hides_no_message),
        TEST(a_message_of_a_forming_ring_fills_no_gap_of_the_old_one),
        TEST(a_late_recovery_frame_takes_no_place_of_a_message),
        TEST(a_recovery_frame_without_a_multicast_in_it_is_not_acknowledged),
        TEST(a_recovery_frame_that_is_not_stored_spares_none),
        TEST(no_ring_is_installed_before_all_have_everything),
        TEST(a_node_that_lacks_a_recovery_frame_installs_no_ring),
        TEST(a_recovery_frame_after_the_end_does_not_abort_the_daemon),
        TEST(only_the_member_that_has_set_the_flag_clears_it),
        TEST(the_first_token_says_that_the_representative_has_frames_to_send),
        TEST(a_lack_of_memory_does_not_end_the_daemon),
        TEST(a_shutdown_in_recovery_leaves_no_memory_behind),
        TEST(a_flag_set_in_a_failed_recovery_clears_none_in_the_next),
        TEST(frames_and_visits_of_a_failed_recovery_do_not_count),
        TEST(a_failed_recovery_releases_no_frame_of_the_old_ring),
        TEST(a_node_that_fails_to_receive_in_recovery_keeps_its_own_messages),
        TEST(only_the_synchronisation_sends_in_a_new_ring),
        TEST(a_message_cut_by_a_change_takes_no_other_with_it),
        TEST(a_cut_message_begins_again_only_for_newcomers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
