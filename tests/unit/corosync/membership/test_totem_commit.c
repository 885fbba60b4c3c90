/*
 * The ring's number, and the rounds of the commit token (totem.md 5.2, 8.6, 8.8).
 */
#include "peers.h"

static void a_restart_reuses_no_ring_number(void **state)
{
    start(3, 100);
    expect("join 3/");
    assert_int_equal(seen.join.ring_seq, 101);
    join_at(1, 3, "3", "");
    expect("store 105, commit to 3");
    assert_true(ring_equal(seen.commit.entry[0].ring, (struct totem_ring){3, 101}));
}

static void a_new_ring_is_numbered_above_every_join(void **state)
{
    ring_in_state(1, "123", TOTEM_GATHER);
    join_at(40, 2, "123", "");
    join_at(20, 3, "123", "");
    expect("store 44, commit to 2");
    assert_int_equal(seen.commit.ring.seq, 44);
}

static void the_number_of_a_failed_ring_is_not_used_again(void **state)
{
    ring_in_state(1, "12", TOTEM_COMMIT);
    lose_token();
    assert_int_equal(seen.join.ring_seq, 9);
    join_at(5, 2, "12", "");
    expect("store 13, commit to 2");
}

static void no_single_frame_uses_up_the_ring_numbers(void **state)
{
    const uint64_t step = UINT64_C(1) << 40;
    struct commit commit;

    ring_of(2, "123");
    join_at(TOTEM_RING_SEQ_MAX + step + 1, 1, "123", "");
    expect("");
    join_at(TOTEM_RING_SEQ_MAX + step, 1, "123", "");
    expect("join 123/");
    commit = first_round("123");
    commit.ring.seq = TOTEM_RING_SEQ_MAX + 2 * step + 1;
    hand_commit(&commit);
    expect("");
    commit.ring.seq--;
    hand_commit(&commit);
    expect_state(TOTEM_COMMIT);
}

struct commit_row {
    const char *members;
    uint64_t ring_seq;
    unsigned index;
    const char *answer;
};

/* For node 2, which agrees on the ring 123 and has failed node 4. */
static void try_commits(enum totem_state state, const struct commit_row *rows, size_t n)
{
    for (const struct commit_row *row = rows; row < rows + n; row++) {
        struct commit commit;

        ring_of(2, "1234");
        leave(4, "123", "4");
        advance_to(state);
        commit = first_round(row->members);
        commit.ring.seq = row->ring_seq;
        commit.index = row->index;
        commit.token_seq = 100;
        hand_commit(&commit);
        expect(row->answer);
    }
}

static void a_node_commits_only_to_a_newer_ring_of_those_it_agreed_on(void **state)
{
    static const struct commit_row rows[] = {
        {"123", 6, 1, "store 6, commit to 3"},
        {"123", 5, 1, ""}, /* old numbers */
        {"123", 4, 1, ""},
        {"12", 9, 1, ""}, /* other members */
        {"124", 9, 1, ""},
        {"1234", 9, 1, ""},
        {"123", 9, 0, ""}, /* not its turn */
        {"123", 9, 2, ""},
        {"123", 9, 3, ""},
    };

    try_commits(TOTEM_GATHER, rows, ROWS(rows));
}

static void recovery_begins_only_when_all_have_committed_to_this_ring(void **state)
{
    static const struct commit_row rows[] = {
        {"123", 9, 3, "commit to 3"},
        {"123", 9, 1, ""}, /* copies of the first round */
        {"123", 9, 2, ""},
        {"123", 5, 3, ""}, /* other rings */
        {"123", 13, 3, ""},
        {"123", 13, 1, ""},
        {"12", 9, 2, ""},
        {"124", 9, 3, ""},
    };

    try_commits(TOTEM_COMMIT, rows, ROWS(rows));
}

static void a_stray_commit_token_disturbs_no_member(void **state)
{
    static const struct commit_row rows[] = {{"123", 9, 3, ""}, {"123", 13, 1, ""}};

    try_commits(TOTEM_RECOVERY, rows, ROWS(rows));
    try_commits(TOTEM_OPERATIONAL, rows, ROWS(rows));
}

static void a_node_that_has_failed_itself_enters_no_ring_of_the_others(void **state)
{
    struct commit with_it, without_it;

    ring_of(3, "123");
    fail_to_receive();
    with_it = first_round("123");
    without_it = first_round("12");
    hand_commit(&with_it);
    hand_commit(&without_it);
    expect_state(TOTEM_GATHER);
    assert_int_equal(stats().token_hold_cancel_rx, 0);
}

static void the_ring_is_ordered_by_id_and_not_by_arrival(void **state)
{
    ring_of(1, "13");
    join(2, "2", "");
    advance_to(TOTEM_COMMIT);
    expect("store 9, commit to 2");
}

static void a_late_second_round_revives_no_abandoned_ring(void **state)
{
    struct commit late;

    ring_in_state(2, "123", TOTEM_COMMIT);
    late = next_round();
    lose_token();
    hand_commit(&late);
    expect("");
}

static void the_last_member_does_not_skip_the_second_round(void **state)
{
    ring_in_state(3, "123", TOTEM_COMMIT);
    expect("store 9, commit to 1");
    assert_int_equal(seen.commit.token_seq, 3);
}

static void a_ring_gets_one_token_and_not_before_all_recover(void **state)
{
    struct commit commit;

    ring_in_state(1, "123", TOTEM_RECOVERY);
    commit = next_round();
    for (commit.token_seq = 3; commit.token_seq < 6; commit.token_seq++) {
        hand_commit(&commit);
        expect("");
    }
    commit.ring.seq = 5;
    hand_commit(&commit);
    expect("");
    commit.ring.seq = 9;
    pass(10);
    hand_commit(&commit);
    expect("token to 2");
    assert_true(token.seq == 0 && token.token_seq == 0 && token.retrans_flg == 0);
    assert_true(token.aru == UINT32_MAX && token.aru_addr == 1);
    assert_int_equal(due_in(TOTEM_TIMER_TOKEN), TOKEN_MS);
    assert_int_equal(due_in(TOTEM_TIMER_RETRANS), JOIN_MS);
    hand_commit(&commit);
    expect("");

    lose_token();
    advance_to(TOTEM_RECOVERY);
    commit = next_round();
    hand_commit(&commit);
    expect("token to 2");
}

/* Node 3 has two frames. Nodes 1 and 2 have one to three, of the same ring or of another. */
static void a_member_is_marked_if_another_of_its_old_ring_has_more(void **state)
{
    for (unsigned choice = 0; choice < 36; choice++) {
        const uint32_t has[] = {1 + choice % 3, 1 + choice / 3 % 3, 2};
        const bool same_ring[] = {choice / 9 % 2, choice / 18, true};

        ring_of(3, "1234");
        message(4, 1);
        message(4, 2);
        for (unsigned i = 0; i < 2; i++) {
            entry_of[i + 1].aru = has[i];
            entry_of[i + 1].ring.rep = same_ring[i] ? 1 : 7 + i;
        }
        lose_token();
        advance_to(TOTEM_COMMIT);
        for (unsigned i = 0; i < 3; i++) {
            bool lacks = false;

            for (unsigned other = 0; other < 3; other++) {
                lacks |= same_ring[i] && same_ring[other] && has[other] > has[i];
            }
            assert_int_equal(seen.commit.entry[i].received_flg, !lacks);
        }
    }
}

static void by_a_join(void)
{
    join(1, "123", "");
}

static void by_the_interface(void)
{
    totem_iface_changed(node);
}

static void by_force(void)
{
    totem_force_gather(node);
}

static void expect_entry_after(void (*give_up)(void), enum totem_state in, bool gap)
{
    const struct commit_entry *mine = &seen.commit.entry[1];

    ring_of(2, "123");
    message(1, 1);
    give_up();
    message(1, 2);
    expect("");
    if (gap) {
        message(1, 4);
    }
    for (unsigned attempt = 0; attempt < 3; attempt++) {
        advance_to(in);
        assert_true(ring_equal(mine->ring, (struct totem_ring){1, 5}));
        assert_int_equal(mine->aru, 2);
        assert_int_equal(mine->high_delivered, 1);
        assert_int_equal(mine->received_flg, !gap);
        give_up();
        expect_state(TOTEM_GATHER);
    }
    assert_int_equal(stats().recovery_token_lost, in == TOTEM_RECOVERY ? 3 : 0);
}

static void a_failed_ring_does_not_change_what_the_node_has_of_the_old_one(void **state)
{
    static void (*const ways[])(void) = {lose_token, by_a_join, by_the_interface, by_force};

    for (size_t i = 0; i < ROWS(ways); i++) {
        for (enum totem_state in = TOTEM_COMMIT; in <= TOTEM_RECOVERY; in++) {
            expect_entry_after(ways[i], in, false);
            expect_entry_after(ways[i], in, true);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_restart_reuses_no_ring_number),
        TEST(a_new_ring_is_numbered_above_every_join),
        TEST(the_number_of_a_failed_ring_is_not_used_again),
        TEST(no_single_frame_uses_up_the_ring_numbers),
        TEST(a_node_commits_only_to_a_newer_ring_of_those_it_agreed_on),
        TEST(recovery_begins_only_when_all_have_committed_to_this_ring),
        TEST(a_stray_commit_token_disturbs_no_member),
        TEST(a_node_that_has_failed_itself_enters_no_ring_of_the_others),
        TEST(the_ring_is_ordered_by_id_and_not_by_arrival),
        TEST(a_late_second_round_revives_no_abandoned_ring),
        TEST(the_last_member_does_not_skip_the_second_round),
        TEST(a_ring_gets_one_token_and_not_before_all_recover),
        TEST(a_member_is_marked_if_another_of_its_old_ring_has_more),
        TEST(a_failed_ring_does_not_change_what_the_node_has_of_the_old_one),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
