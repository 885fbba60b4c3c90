/*
 * Votequorum: auto_tie_breaker, and the last majority on which it relies.
 */
#include "tests/unit/corosync/votequorum/cluster.h"

static struct vq_config with_tie_breaker(uint32_t n, const char *node)
{
    struct vq_config config = config_of(n);

    config.auto_tie_breaker = true;
    config.tie_breaker_node = node;
    return config;
}

/* ---- who wins ---- */

static void the_half_with_the_lowest_node_survives(void **state)
{
    struct vq_config config = config_of(4);

    config.auto_tie_breaker = true;
    cluster_start(4, &config);
    form("1234");
    take_narration();
    form("13");
    form("24");
    expect("1 quorate: 1 3\n"
           "3 quorate: 1 3\n"
           "2 blocked: 2 4\n"
           "4 blocked: 2 4\n");
}

static void exactly_one_side_of_any_split_has_quorum(void **state)
{
    static const struct {
        const char *setting;
        char winner;
    } cases[] = {{NULL, '1'},  {"lowest", '1'}, {"highest", '4'}, {"2 1", '2'},
                 {"3 1", '3'}, {"7 3", '3'},    {"3 7 1", '3'},   {"4294967295 2", '2'}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vq_config config = with_tie_breaker(4, cases[i].setting);

        for (unsigned part = 1; part < 15; part++) {
            const char *side = subset(4, part);
            bool wins = strlen(side) == 3 || (strlen(side) == 2 && strchr(side, cases[i].winner) != NULL);

            cluster_start(4, &config);
            form("1234");
            form(subset(4, part));
            form(subset(4, ~part));
            expect_quorate(subset(4, wins ? part : ~part));
        }
    }
}

static void a_tie_is_won_only_with_the_right_history(void **state)
{
    static const struct {
        const char *setting;
        const char *rings[4];
        bool quorate; /* the last ring */
    } cases[] = {
        {"lowest", {"1234", "234", "23"}, true},
        {"lowest", {"1234", "234", "34"}, false},
        {"highest", {"1234", "123", "23"}, true},
        {"highest", {"1234", "123", "12"}, false},
        {"lowest", {"1234", "12", "1"}, false},   /* less than half */
        {"lowest", {"1234", "34", "34"}, false},  /* a half is no majority, whether it loses ... */
        {"highest", {"1234", "34", "23"}, false}, /* ... or wins */
        {"lowest", {"12"}, false},
        {"lowest", {"123", "34"}, false}, /* node 4 has never seen node 1 */
        {"3 1", {"12"}, true},
        {"4 1", {"1234", "123", "12"}, true},
        {"4", {"1234", "123", "12"}, false},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vq_config config = with_tie_breaker(4, cases[i].setting);
        const char *last = "";

        cluster_start(4, &config);
        for (size_t step = 0; cases[i].rings[step] != NULL; step++) {
            last = cases[i].rings[step];
            form(last);
        }
        for (const char *id = last; *id != '\0'; id++) {
            assert_int_equal(nodes[*id - '0'].quorate, cases[i].quorate);
        }
    }
}

static void the_smaller_side_of_an_odd_cluster_wins_no_tie_against_a_majority(void **state)
{
    struct vq_config config = with_tie_breaker(5, "lowest");

    config.wait_for_all_set = config.wait_for_all = true;
    cluster_start(5, &config);
    form("12345");
    form("12");
    form("345");
    expect_quorate("345");
    form("12345");
    node_crash(5);
    form("1234");
    form("12");
    form("34");
    expect_quorate("12");
}

static void a_tie_is_one_of_votes_and_not_of_nodes(void **state)
{
    struct vq_config config = with_tie_breaker(4, "lowest");

    config.votes_sum = 6;
    cluster_start(4, &config);
    config.own_votes = 3;
    assert_null(node_start(1, &config));
    form("1234");
    form("1");
    form("234");
    expect_quorate("1");
}

static void the_tie_breaker_does_not_override_a_peer_that_expects_more(void **state)
{
    struct vq_config config = with_tie_breaker(4, "lowest");

    cluster_start(3, &config);
    form("123");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .flags = VQ_FLAG_QUORATE, .expected_votes = 8});
    assert_false(nodes[1].quorate);
}

/* ---- the last majority ---- */

/* Node 1 remembers that it was the lowest of the last majority; node 4 knows of a later one without it. */
/* [tie-breaker-remembers] */
static void who_comes_back_learns_of_the_last_majority(void **state)
{
    struct vq_config config = config_of(4);

    config.auto_tie_breaker = true;
    cluster_start(4, &config);
    form("1234");
    form("234");
    form("1");
    form("23");
    form("14");
    assert_true(nodes[2].quorate && nodes[3].quorate);
    assert_false(nodes[1].quorate || nodes[4].quorate);
}

/* ... and nobody may be there to tell. */
static void the_last_majority_is_known_after_a_restart(void **state)
{
    struct vq_config config = config_of(4);

    config.auto_tie_breaker = true;
    cluster_start(4, &config);
    form("1234");
    form("234");
    form("1");
    node_crash(4);
    form("23");
    assert_null(node_start(4, &config));
    form("14");
    assert_true(nodes[2].quorate && nodes[3].quorate);
    assert_false(nodes[1].quorate || nodes[4].quorate);
}

static void half_of_the_nodes_wait_after_a_cold_start(void **state)
{
    static const char *const breakers[] = {"lowest", "highest"};

    for (size_t b = 0; b < 2; b++) {
        struct vq_config config = config_of(4);

        config.auto_tie_breaker = true;
        config.tie_breaker_node = breakers[b];
        cluster_start(4, &config);
        form("1234");
        for (uint32_t id = 1; id <= 4; id++) {
            node_crash(id);
            assert_null(node_start(id, &config));
        }
        form("14");
        assert_false(nodes[1].quorate || nodes[4].quorate);
        form("124");
        form("14");
        assert_true(nodes[1].quorate && nodes[4].quorate);
    }
}

static void a_restarted_node_shares_the_tie_of_one_that_stayed(void **state)
{
    for (uint32_t restarted = 1; restarted <= 2; restarted++) {
        struct vq_config config = config_of(4);

        config.auto_tie_breaker = true;
        cluster_start(4, &config);
        form("1234");
        form("12");
        node_crash(restarted);
        form(restarted == 1 ? "2" : "1");
        assert_null(node_start(restarted, &config));
        form("12");
        assert_true(nodes[1].quorate && nodes[2].quorate);
    }
}

/* The ring may break before node 1 has reported: it is the lowest of that ring nevertheless. */
static void a_silent_member_breaks_ties(void **state)
{
    static const char *const first_rings[] = {"1234", "234"};
    struct vq_config config = with_tie_breaker(4, "lowest");

    for (size_t i = 0; i < COUNT(first_rings); i++) {
        cluster_start(4, &config);
        form(first_rings[i]);
        form("234");
        assert_int_equal(disk[4].lowest_id, 2);
        sync_begin("1234");
        assert_int_equal(vq_sync_process(nodes[4].vq), 0);
        deliver();
        assert_int_equal(disk[4].lowest_id, 1);
    }
}

static void a_node_that_leaves_breaks_no_ties(void **state)
{
    struct vq_config config = with_tie_breaker(4, "lowest");

    config.allow_downscale = true;
    cluster_start(4, &config);
    form("1234");
    assert_int_equal(vq_stop(nodes[1].vq), 0);
    deliver();
    assert_int_equal(disk[3].lowest_id, 2);
}

static void only_news_of_a_later_majority_ends_a_tie(void **state)
{
    struct vq_config config = with_tie_breaker(4, "lowest");

    for (uint64_t seq = 1; seq <= 3; seq++) {
        cluster_start(4, &config);
        form("123");
        form("1234");
        assert_int_equal(disk[1].seq, 2);
        form("12");
        struct vq_wire_nodeinfo news = nodes[2].said;

        news.majority_seq = seq;
        news.lowest_id = 3;
        hear(&news);
        assert_int_equal(nodes[1].quorate, seq <= 2);
        assert_int_equal(disk[1].lowest_id, seq <= 2 ? 1 : 3);
        assert_int_equal(disk[1].highest_id, 4);
    }
}

static void a_restarted_node_wins_a_tie_only_beside_one_that_was_in_a_majority(void **state)
{
    struct vq_config config = with_tie_breaker(4, "lowest");

    cluster_start(4, &config);
    form("1234");
    assert_null(node_start(1, &config));
    assert_null(node_start(3, &config));
    form("12");
    assert_true(nodes[1].quorate);
    form("1");
    form("13");
    assert_false(nodes[1].quorate);
    hear(&(struct vq_wire_nodeinfo){.nodeid = 3, .votes = 1}); /* an upstream node does not say */
    assert_false(nodes[1].quorate);
    hear(&(struct vq_wire_nodeinfo){.nodeid = 3, .votes = 1, .majority_seq = disk[1].seq});
    assert_true(nodes[1].quorate);
}

static void an_old_message_of_its_own_does_not_cost_a_node_the_tie(void **state)
{
    struct vq_config config = with_tie_breaker(2, "lowest");

    cluster_start(2, &config);
    struct vq_wire_nodeinfo at_the_start = nodes[1].said;

    form("12");
    sync_begin("1");
    hear(&at_the_start);
    sync_finish("1");
    assert_true(nodes[1].quorate);
}

static void the_majority_is_stored_only_where_it_breaks_ties(void **state)
{
    static const struct {
        const char *setting;
        bool stored;
    } cases[] = {{"lowest", true}, {"highest", true}, {"2", false}, {"nonsense", false}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vq_config config = with_tie_breaker(4, cases[i].setting);

        cluster_start(4, &config);
        form("342");
        assert_int_equal(disk[3].seq, cases[i].stored ? nodes[3].ring.seq : 0);
        assert_int_equal(nodes[3].published[VQ_VALUE_LOWEST_NODE_ID], 2);
        assert_int_equal(nodes[3].published[VQ_VALUE_HIGHEST_NODE_ID], 4);
    }
}

/* Otherwise an upstream node would choose another tie breaker. */
static void ids_compare_as_signed_numbers(void **state)
{
    static const uint32_t members[] = {1, 0x80000001};
    struct vq_config config = with_tie_breaker(2, "lowest");

    cluster_start(1, &config);
    vq_sync_init(nodes[1].vq, members, 2, &(struct totem_ring){.rep = 1, .seq = 1});
    hear(&(struct vq_wire_nodeinfo){.nodeid = members[1], .votes = 1});
    assert_int_equal(disk[1].lowest_id, members[1]);
    assert_int_equal(disk[1].highest_id, 1);
}

/* ---- the setting ---- */

static void a_tie_breaker_in_an_odd_cluster_needs_wait_for_all(void **state)
{
    struct vq_config config = config_of(3);

    config.auto_tie_breaker = true;
    assert_null(node_start(1, &config));
    assert_int_equal(info_of(1, 0).flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER, 0);
    node_crash(1);
    config.wait_for_all_set = config.wait_for_all = true;
    assert_null(node_start(1, &config));
    assert_int_equal(info_of(1, 0).flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER,
                     VOTEQUORUM_INFO_AUTO_TIE_BREAKER);
}

static void a_setting_that_names_no_node_breaks_no_ties(void **state)
{
    static const struct {
        const char *setting;
        uint32_t type;
    } cases[] = {{"lowest", 1}, {"highest", 2}, {"1 x", 3},       {"", 0},
                 {"x 1", 0},    {"0 1", 0},     {"4294967297", 0}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vq_config config = with_tie_breaker(4, cases[i].setting);

        assert_null(node_start(1, &config));
        assert_int_equal(strstr(take_narration(), "takes lowest, highest") != NULL, cases[i].type == 0);
        assert_int_equal(nodes[1].published[VQ_VALUE_ATB_TYPE], cases[i].type);
    }
}

static void a_list_ends_at_the_size_of_a_ring(void **state)
{
    for (size_t position = RING_NODES_MAX; position <= RING_NODES_MAX + 1; position++) {
        char list[2 * RING_NODES_MAX + 3];

        for (size_t i = 0; i <= RING_NODES_MAX; i++) {
            snprintf(list + 2 * i, 3, "%c ", i + 1 == position ? '1' : '7');
        }
        struct vq_config config = with_tie_breaker(2, list);

        cluster_start(1, &config);
        form("1");
        expect_quorate(position == RING_NODES_MAX ? "1" : "");
        assert_true(shows(1, VOTEQUORUM_INFO_AUTO_TIE_BREAKER));
    }
}

static void the_tie_breaker_rests_while_reloads_make_the_votes_odd(void **state)
{
    struct vq_config config = with_tie_breaker(4, "highest");

    config.last_man_standing = true; /* with odd votes, that is an error only at the start */
    cluster_start(4, &config);
    form("1234");
    config.node_count = config.votes_sum = 5;
    reload(&config);
    assert_int_equal(nodes[1].published[VQ_VALUE_ATB_TYPE], 0);
    node_crash(4);
    form("123");
    assert_int_equal(disk[1].highest_id, 3);
    form("1");
    form("23");
    expect_quorate("");
    config.node_count = config.votes_sum = 4;
    reload(&config);
    assert_int_equal(nodes[1].published[VQ_VALUE_ATB_TYPE], 2);
    expect_quorate("23");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_half_with_the_lowest_node_survives),
        TEST(exactly_one_side_of_any_split_has_quorum),
        TEST(a_tie_is_won_only_with_the_right_history),
        TEST(the_smaller_side_of_an_odd_cluster_wins_no_tie_against_a_majority),
        TEST(a_tie_is_one_of_votes_and_not_of_nodes),
        TEST(the_tie_breaker_does_not_override_a_peer_that_expects_more),
        TEST(who_comes_back_learns_of_the_last_majority),
        TEST(the_last_majority_is_known_after_a_restart),
        TEST(half_of_the_nodes_wait_after_a_cold_start),
        TEST(a_restarted_node_shares_the_tie_of_one_that_stayed),
        TEST(a_silent_member_breaks_ties),
        TEST(a_node_that_leaves_breaks_no_ties),
        TEST(only_news_of_a_later_majority_ends_a_tie),
        TEST(a_restarted_node_wins_a_tie_only_beside_one_that_was_in_a_majority),
        TEST(an_old_message_of_its_own_does_not_cost_a_node_the_tie),
        TEST(the_majority_is_stored_only_where_it_breaks_ties),
        TEST(ids_compare_as_signed_numbers),
        TEST(a_tie_breaker_in_an_odd_cluster_needs_wait_for_all),
        TEST(a_setting_that_names_no_node_breaks_no_ties),
        TEST(a_list_ends_at_the_size_of_a_ring),
        TEST(the_tie_breaker_rests_while_reloads_make_the_votes_odd),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
