/*
 * Who is to be in the next ring: joins, frames of other rings, and consensus (totem.md 8.2 to 8.7).
 */
#include "peers.h"

/* A join for node 2 of the ring 123. */
struct join_row {
    int ring; /* the sender's number, less the node's */
    uint32_t from;
    const char *proc, *failed, *answer;
};

static void try_joins(enum totem_state state, const struct join_row *rows, size_t n)
{
    for (const struct join_row *row = rows; row < rows + n; row++) {
        ring_in_state(2, "123", state);
        join_at(totem_ring(node).seq + (uint64_t)row->ring, row->from, row->proc, row->failed);
        expect(row->answer);
        expect_state(row->answer[0] == '\0' ? state : TOTEM_GATHER);
    }
}

static void a_stale_or_deaf_sender_breaks_no_running_ring(void **state)
{
    static const struct join_row rows[] = {
        {0, 1, "123", "", "join 123/"}, {0, 1, "12", "", "join 123/"},
        {-1, 4, "4", "", "join 1234/"}, {-1, 1, "123", "", ""}, /* sent before this ring */
        {0, 1, "123", "2", ""},                                 /* the sender does not hear the node */
        {0, 4, "24", "2", ""},
    };

    try_joins(TOTEM_OPERATIONAL, rows, ROWS(rows));
}

static void only_a_member_that_has_stayed_gets_others_failed(void **state)
{
    static const struct join_row rows[] = {
        {0, 1, "123", "3", "join 123/3"},  {0, 1, "13", "3", "join 123/3"},
        {1, 1, "123", "3", "join 123/3"}, /* it has only tried to form another ring */
        {1, 1, "13", "3", "join 123/"},   /* it has restarted */
        {0, 4, "1234", "3", "join 1234/"},
    };

    try_joins(TOTEM_OPERATIONAL, rows, ROWS(rows));
}

static void a_join_without_news_is_not_answered(void **state)
{
    static const struct join_row rows[] = {
        {0, 1, "123", "", ""},
        {0, 1, "1", "", ""},
        {1, 1, "13", "3", ""}, /* a list that is not adopted */
        {0, 1, "124", "", "join 1234/"},
        {-1, 1, "123", "3", "join 123/3"},
        {-1, 1, "123", "23", "join 123/1"}, /* it has failed the node */
    };

    try_joins(TOTEM_GATHER, rows, ROWS(rows));
}

static void commit_ends_only_for_a_member_that_will_not_take_the_token(void **state)
{
    static const struct join_row rows[] = {
        {0, 1, "123", "", "join 123/"},
        {-4, 1, "1234", "", "join 1234/"},
        {-4, 1, "123", "3", "join 123/3"},
        {-3, 1, "13", "3", "join 123/"}, /* it has restarted since the installed ring */
        {-1, 1, "123", "", ""},
        {-4, 1, "12", "", ""},
        {0, 2, "123", "", ""},
        {0, 4, "1234", "", ""},
    };

    try_joins(TOTEM_COMMIT, rows, ROWS(rows));
}

static void recovery_ends_only_for_a_member_that_has_given_it_up(void **state)
{
    static const struct join_row rows[] = {
        {0, 1, "123", "", "join 123/"}, {1, 1, "1234", "3", "join 1234/3"},
        {-1, 1, "1234", "3", ""}, /* it has taken the commit token since */
        {0, 2, "123", "", ""},          {0, 4, "1234", "", ""},
    };

    try_joins(TOTEM_RECOVERY, rows, ROWS(rows));
}

static void a_forming_ring_listens_to_its_own_members_and_not_the_old_ones(void **state)
{
    for (enum totem_state in = TOTEM_COMMIT; in <= TOTEM_RECOVERY; in++) {
        ring_of(1, "123");
        join(2, "1234", "3");
        advance_to(in);
        join(3, "123", "");
        expect("");
        join(4, "1234", "3");
        expect("join 1234/3");
    }
}

static void a_failed_node_gets_nobody_else_failed(void **state)
{
    ring_of(2, "123");
    join(1, "123", "3");
    join(3, "1234", "1");
    expect("");
}

static void a_restarted_member_is_believed_again_in_the_next_ring(void **state)
{
    ring_of(2, "123");
    join_at(6, 1, "1", "");
    join_at(6, 1, "123", "3");
    expect("");
    settle();
    join(1, "123", "3");
    expect("join 123/3");
}

static void a_member_that_leaves_is_not_waited_for(void **state)
{
    for (enum totem_state in = TOTEM_OPERATIONAL; in <= TOTEM_RECOVERY; in++) {
        ring_in_state(3, "123", in);
        forget_effects();
        totem_leave(node);
        expect("leave 12/3");

        ring_in_state(2, "123", in);
        leave(3, "12", "3");
        expect("join 123/3");
    }
}

static void the_log_tells_a_crash_from_a_shutdown(void **state)
{
    for (unsigned flags = 0; flags <= TOTEM_FRAME_FLUSH; flags += TOTEM_FRAME_FLUSH) {
        ring_of(2, "1234");
        hand_join(&(struct join){true, 3, 5, list_of("124"), list_of("43")}, flags);
        hand_join(&(struct join){false, 1, 5, list_of("1234"), list_of("34")}, flags);
        join(1, "1234", "34");
        advance_to(TOTEM_OPERATIONAL);
        assert_non_null(strstr(seen.log, "leave message. failed: 4\n"));
    }
    join(1, "123", "");
    settle();
    join(1, "123", "3");
    advance_to(TOTEM_OPERATIONAL);
    assert_non_null(strstr(seen.log, "leave message. failed: 3\n"));
}

static void a_join_that_the_driver_has_marked_breaks_no_ring(void **state)
{
    struct join marked = {true, 1, 5, list_of("123"), list_of("")};

    ring_of(2, "123");
    hand_join(&marked, TOTEM_FRAME_STALE);
    hand_join(&marked, TOTEM_FRAME_FLUSH);
    expect_state(TOTEM_OPERATIONAL);
}

/* ---- frames of other rings ---- */

static void first_mcast(uint32_t from, struct totem_ring ring)
{
    mcast(from, ring, 1);
}

static void another_ring_starts_a_merge_unless_one_is_under_way(void **state)
{
    static const struct {
        enum totem_state in;
        uint32_t from;
        struct totem_ring ring;
        const char *answer;
    } rows[] = {
        {TOTEM_OPERATIONAL, 4, {4, 5}, "join 1234/"},
        {TOTEM_OPERATIONAL, 1, {1, 9}, "join 123/"},
        {TOTEM_OPERATIONAL, 0, {4, 5}, ""}, /* no node has this id */
        {TOTEM_GATHER, 4, {4, 5}, "join 1234/"},
        {TOTEM_GATHER, 1, {1, 9}, ""},
        {TOTEM_COMMIT, 4, {4, 5}, ""},
        {TOTEM_RECOVERY, 4, {4, 5}, ""},
    };

    for (size_t i = 0; i < ROWS(rows); i++) {
        for (int by_mcast = 0; by_mcast <= 1; by_mcast++) {
            ring_in_state(2, "123", rows[i].in);
            (by_mcast ? first_mcast : merge_detect)(rows[i].from, rows[i].ring);
            expect(rows[i].answer);
            assert_int_equal(stats().rx_msg_dropped, by_mcast && rows[i].in >= TOTEM_COMMIT);
        }
    }
}

static void a_truncated_frame_starts_no_merge(void **state)
{
    uint8_t p[FRAME_ROOM];

    ring_of(2, "123");
    put_mcast(p, 4, (struct totem_ring){4, 5}, 1);
    hand(p, MCAST_SIZE - 1);
    p[HDR_TYPE] = WIRE_MERGE_DETECT;
    hand(p, MERGE_SIZE - 1);
    p[HDR_TYPE] = WIRE_TYPES;
    hand(p, MCAST_SIZE);
    expect_state(TOTEM_OPERATIONAL);
    assert_int_equal(stats().rx_msg_dropped, 3);
}

static void its_own_merge_detect_breaks_no_ring(void **state)
{
    ring_of(2, "123");
    merge_detect(1, totem_ring(node));
    expect("");
}

static void no_outsider_breaks_a_ring_before_all_have_installed_it(void **state)
{
    ring_in_state(2, "123", TOTEM_RECOVERY);
    advance_to(TOTEM_OPERATIONAL);
    join(4, "4", "");
    foreign_merge_detect(4);
    foreign_mcast(4);
    expect_state(TOTEM_OPERATIONAL);
    join(1, "123", "");
    expect("join 123/");
    foreign_merge_detect(4);
    expect("join 1234/");
}

/* ---- consensus ---- */

static void no_ring_forms_before_all_have_sent_the_same_lists(void **state)
{
    ring_of(1, "1234");
    join(2, "1234", "4");
    join(2, "1234", "4");
    join(3, "1234", "");
    join(3, "123", "4");
    leave(3, "1234", "4");
    expire(TOTEM_TIMER_JOIN);
    join(1, "1234", "4");
    expect_state(TOTEM_GATHER);
    join(3, "4321", "4");
    expect("store 9, commit to 2");
}

static void a_leave_that_names_nobody_is_no_agreement(void **state)
{
    ring_in_state(1, "12", TOTEM_GATHER);
    leave(2, "12", "");
    expect("");
}

static void an_agreement_does_not_outlive_its_lists(void **state)
{
    ring_in_state(1, "123", TOTEM_GATHER);
    join(2, "123", "");
    join(4, "4", "");
    join(3, "1234", "");
    join(4, "1234", "");
    expect_state(TOTEM_GATHER);
    join(2, "1234", "");
    expect_state(TOTEM_COMMIT);
}

static void only_the_lowest_live_node_forms_the_ring(void **state)
{
    ring_in_state(2, "123", TOTEM_GATHER);
    join(1, "123", "");
    join(3, "123", "");
    expect_state(TOTEM_GATHER);
    leave(1, "23", "1");
    join(3, "123", "1");
    expect("store 9, commit to 3");
    assert_int_equal(seen.commit.ring.rep, 2);
}

static void who_has_not_agreed_in_time_is_left_out(void **state)
{
    ring_of(2, "123");
    join(4, "4", "");
    join(1, "1234", "");
    pass(CONSENSUS_MS - 1);
    join(3, "123", "");
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), 1);
    expire(TOTEM_TIMER_CONSENSUS);
    expect("join 1234/34");
    assert_int_equal(due_in(TOTEM_TIMER_CONSENSUS), CONSENSUS_MS);
}

static void wait_for_the_commit_token(void)
{
    ring_in_state(2, "123", TOTEM_GATHER);
    join(1, "123", "");
    join(3, "123", "");
    expire(TOTEM_TIMER_CONSENSUS);
    expect("");
    assert_string_equal(armed_timers(), "token warn join");
}

static void a_representative_that_dies_after_agreeing_is_left_out(void **state)
{
    wait_for_the_commit_token();
    join(3, "123", "");
    lose_token();
    assert_non_null(strstr(seen.effects, "join 123/1"));
    assert_int_equal(seen.join.failed.n, 1);
}

static void a_lost_commit_token_gets_nobody_failed(void **state)
{
    wait_for_the_commit_token();
    join(1, "123", "");
    join(3, "123", "");
    lose_token();
    expect("join 123/");
    assert_int_equal(stats().continuous_gather, 1);
}

/* ---- alone ---- */

static void lone_nodes_do_not_fail_each_other_for_old_joins(void **state)
{
    ring_in_state(2, "2", TOTEM_GATHER);
    join_at(4, 1, "12", "2");
    expect("");
    join_at(4, 3, "3", "");
    expect("join 23/");
    join_at(5, 3, "23", "2");
    expect("join 23/3");
    expire(TOTEM_TIMER_JOIN);
    join_at(4, 1, "12", "2");
    expect("join 123/13");
}

static void a_rejected_lone_node_does_not_form_rings_without_end(void **state)
{
    ring_in_state(1, "1", TOTEM_GATHER);
    join(2, "12", "1");
    join(1, "12", "2");
    expect("");
    expire(TOTEM_TIMER_JOIN);
    join(1, "12", "2");
    expect("store 9, commit to 1");
}

static void other_rings_do_not_wait_for_a_second_join(void **state)
{
    ring_in_state(1, "1", TOTEM_GATHER);
    join(1, "1", "");
    expect_state(TOTEM_COMMIT);

    ring_in_state(1, "12", TOTEM_GATHER);
    join(2, "12", "1");
    join(1, "12", "2");
    expect_state(TOTEM_COMMIT);

    ring_in_state(1, "1", TOTEM_GATHER);
    join(2, "123", "1");
    join(3, "123", "2");
    expect_state(TOTEM_COMMIT);
}

static void a_node_that_cannot_receive_does_not_stay_in_its_ring(void **state)
{
    ring_of(2, "123");
    fail_to_receive();
    expect("join 123/2");
    join(2, "123", "2");
    expect("");
    expire(TOTEM_TIMER_JOIN);
    join(2, "123", "2");
    expect("store 9, commit to 2");
    settle();
    join(1, "13", "");
    advance_to(TOTEM_OPERATIONAL);
    expect("transitional 2, regular 123 joined 13, token to 3");
}

static void an_old_join_is_no_news_to_a_node_that_has_failed_itself(void **state)
{
    ring_of(2, "123");
    fail_to_receive();
    join(1, "12", "2");
    expect("");
}

static void a_node_that_has_failed_all_and_itself_still_gets_a_ring(void **state)
{
    ring_of(2, "123");
    fail_to_receive();
    expire(TOTEM_TIMER_CONSENSUS);
    join(2, "123", "123");
    expect("store 9, commit to 2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_stale_or_deaf_sender_breaks_no_running_ring),
        TEST(only_a_member_that_has_stayed_gets_others_failed),
        TEST(a_join_without_news_is_not_answered),
        TEST(commit_ends_only_for_a_member_that_will_not_take_the_token),
        TEST(recovery_ends_only_for_a_member_that_has_given_it_up),
        TEST(a_forming_ring_listens_to_its_own_members_and_not_the_old_ones),
        TEST(a_failed_node_gets_nobody_else_failed),
        TEST(a_restarted_member_is_believed_again_in_the_next_ring),
        TEST(a_member_that_leaves_is_not_waited_for),
        TEST(the_log_tells_a_crash_from_a_shutdown),
        TEST(a_join_that_the_driver_has_marked_breaks_no_ring),
        TEST(another_ring_starts_a_merge_unless_one_is_under_way),
        TEST(a_truncated_frame_starts_no_merge),
        TEST(its_own_merge_detect_breaks_no_ring),
        TEST(no_outsider_breaks_a_ring_before_all_have_installed_it),
        TEST(no_ring_forms_before_all_have_sent_the_same_lists),
        TEST(a_leave_that_names_nobody_is_no_agreement),
        TEST(an_agreement_does_not_outlive_its_lists),
        TEST(only_the_lowest_live_node_forms_the_ring),
        TEST(who_has_not_agreed_in_time_is_left_out),
        TEST(a_representative_that_dies_after_agreeing_is_left_out),
        TEST(a_lost_commit_token_gets_nobody_failed),
        TEST(lone_nodes_do_not_fail_each_other_for_old_joins),
        TEST(a_rejected_lone_node_does_not_form_rings_without_end),
        TEST(other_rings_do_not_wait_for_a_second_join),
        TEST(a_node_that_cannot_receive_does_not_stay_in_its_ring),
        TEST(an_old_join_is_no_news_to_a_node_that_has_failed_itself),
        TEST(a_node_that_has_failed_all_and_itself_still_gets_a_ring),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
