/*
 * Votequorum: counting votes, and changing them by request (services.md 4.4 to 4.6, 4.9).
 */
#include "tests/unit/corosync/votequorum/cluster.h"

/* ---- counting ---- */

static void a_lone_node_is_quorate_at_once(void **state)
{
    struct vq_config config = config_of(1);

    assert_null(node_start(1, &config));
    expect("1 quorate:\n");
    deliver();
    form("1");
    expect("1 quorate: 1\n");
    assert_int_equal(quorum_of(1), 1);
}

static void a_majority_is_needed(void **state)
{
    static const uint32_t quorum[] = {0, 1, 2, 2, 3, 3, 4, 4, 5};

    for (uint32_t n = 1; n <= 8; n++) {
        struct vq_config config = config_of(n);

        cluster_start(n, &config);
        form("1");
        assert_int_equal(quorum_of(1), quorum[n]);
    }
}

static void three_nodes_lose_and_regain_one(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(3, &config);
    form("1");
    expect("1 blocked: 1\n");
    form("12");
    expect("1 quorate: 1 2\n"
           "2 quorate: 1 2\n");
    form("123");
    expect("1 quorate: 1 2 3\n"
           "2 quorate: 1 2 3\n"
           "3 quorate: 1 2 3\n");
    form("1");
    form("23");
    expect("1 blocked: 1\n"
           "2 quorate: 2 3\n"
           "3 quorate: 2 3\n");
    form("123");
    expect("1 quorate: 1 2 3\n"
           "2 quorate: 1 2 3\n"
           "3 quorate: 1 2 3\n");
}

static void votes_may_differ(void **state)
{
    struct vq_config heavy = config_of(3);
    struct vq_config light = config_of(3);

    heavy.votes_sum = light.votes_sum = 5;
    heavy.own_votes = 3;
    assert_null(node_start(1, &heavy));
    assert_null(node_start(2, &light));
    assert_null(node_start(3, &light));
    take_narration();
    form("123");
    take_narration();
    form("1");
    form("23");
    expect("1 quorate: 1\n"
           "2 blocked: 2 3\n"
           "3 blocked: 2 3\n");
}

static void check_partition(const uint32_t votes[3], unsigned part, bool all_have_met)
{
    struct vq_config config = config_of(3);
    uint32_t inside = 0;

    config.votes_sum = votes[0] + votes[1] + votes[2];
    for (uint32_t i = 0; i < 3; i++) {
        config.own_votes = votes[i];
        assert_null(node_start(i + 1, &config));
        inside += (part >> i & 1) * votes[i];
    }
    if (all_have_met) {
        form("123");
    }
    form(subset(3, part));
    for (uint32_t i = 0; i < 3; i++) {
        if ((part >> i & 1) != 0) {
            assert_int_equal(nodes[i + 1].quorate, inside > config.votes_sum - inside);
            assert_int_equal(info_of(i + 1, 0).total_votes, inside);
        }
    }
    cluster_end(NULL);
}

static void only_a_partition_that_outvotes_the_rest_has_quorum(void **state)
{
    for (uint32_t i = 1; i < 2 * 3 * 4; i++) {
        const uint32_t votes[] = {i % 2, i / 2 % 3, i / 6};

        for (unsigned part = 1; part < 8; part++) {
            check_partition(votes, part, false);
            check_partition(votes, part, true);
        }
    }
}

/* ---- expected votes ---- */

static void expected_votes_grow_when_more_nodes_come(void **state)
{
    struct vq_config config = {.expected_votes = 2, .votes = 1};

    cluster_start(3, &config);
    form("12");
    assert_int_equal(quorum_of(1), 2);
    form("123");
    assert_int_equal(info_of(1, 0).expected_votes, 3);
    assert_int_equal(quorum_of(1), 2);
    assert_int_equal(nodes[1].expected_event, 3);
}

static void unexpected_nodes_do_not_make_both_halves_quorate(void **state)
{
    struct vq_config config = config_of(2);

    cluster_start(4, &config);
    form("1234");
    form("12");
    form("34");
    expect_quorate("");
}

static void a_replaced_node_is_not_expected_twice(void **state)
{
    struct vq_config config = config_of(2);

    cluster_start(3, &config);
    form("12");
    form("13");
    assert_int_equal(info_of(1, 0).expected_votes, 2);
    assert_int_equal(nodes[1].expected_event, 0);
}

static void huge_votes_do_not_wrap_the_expected_votes(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(1, &config);
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = UINT32_MAX});
    assert_int_equal(info_of(1, 0).expected_votes, UINT32_MAX);
}

static void a_peer_without_quorum_cannot_change_what_is_expected(void **state)
{
    static const struct {
        const char *ring;
        bool tracking;
        uint32_t peer_flags, peer_expects;
        uint32_t own_expected, highest_expected, quorum;
    } cases[] = {
        {"1", false, 0, 2, 5, 5, 3},
        {"1", false, 0, 9, 5, 5, 3},
        {"123", false, 0, 9, 5, 5, 3},
        {"1", false, VQ_FLAG_QUORATE, 2, 2, 2, 2}, /* a node that joins follows the cluster */
        {"1", false, VQ_FLAG_QUORATE, 9, 9, 9, 5},
        {"123", false, VQ_FLAG_QUORATE, 2, 5, 5, 3},
        {"123", false, VQ_FLAG_QUORATE, 9, 5, 9, 5},
        {"1", true, 0, 2, 5, 5, 3},
        {"1", true, 0, 9, 5, 9, 5}, /* except that it may have tracked more votes */
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct vq_config config = config_of(5);

        config.expected_votes_tracking = cases[i].tracking;
        cluster_start(3, &config);
        form(cases[i].ring);
        hear(&(struct vq_wire_nodeinfo){
            .nodeid = 4, .votes = 1, .flags = cases[i].peer_flags, .expected_votes = cases[i].peer_expects});
        assert_int_equal(info_of(1, 0).expected_votes, cases[i].own_expected);
        assert_int_equal(info_of(1, 0).highest_expected, cases[i].highest_expected);
        assert_int_equal(info_of(1, 4).highest_expected, cases[i].highest_expected);
        assert_int_equal(quorum_of(1), cases[i].quorum);
    }
}

static void losing_the_node_that_expected_most_does_not_lower_the_quorum(void **state)
{
    struct vq_config config = config_of(3);
    const struct vq_wire_nodeinfo device = {.votes = 1};

    cluster_start(3, &config);
    form("123");
    form("123");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .flags = VQ_FLAG_QUORATE, .expected_votes = 5});
    assert_int_equal(quorum_of(1), 3);
    sync_begin("13");
    sync_finish("1");
    assert_int_equal(info_of(1, 0).highest_expected, 3);
    assert_false(nodes[1].quorate);

    /* Neither do later events that cause a new count. */
    vq_cancel_wait_for_all(nodes[1].vq);
    deliver();
    vq_receive(nodes[1].vq, VQ_FN_NODEINFO, &device, sizeof(device), 3);
    assert_int_equal(quorum_of(1), 3);
}

/* ---- requests ---- */

static void expected_votes_and_votes_can_be_set(void **state)
{
    struct vq_config config = config_of(4);

    cluster_start(4, &config);
    form("12");
    assert_false(nodes[1].quorate);
    assert_int_equal(vq_set_expected(nodes[1].vq, 1), CS_ERR_INVALID_PARAM);
    assert_int_equal(vq_set_expected(nodes[1].vq, 2), CS_OK);
    deliver();
    assert_true(nodes[1].quorate && nodes[2].quorate);
    assert_int_equal(vq_set_expected(nodes[1].vq, 9), CS_ERR_INVALID_PARAM);
    assert_int_equal(vq_set_votes(nodes[1].vq, 7, 1), CS_ERR_NAME_NOT_FOUND);
    assert_int_equal(vq_set_votes(nodes[1].vq, 2, 3), CS_OK);
    deliver();
    assert_int_equal(info_of(1, 2).votes, 3);
    assert_int_equal(quorum_of(2), 3);
}

static void setting_expected_votes_neither_costs_quorum_nor_ignores_present_votes(void **state)
{
    struct vq_config config = config_of(5);

    for (uint32_t present = 1; present <= 5; present++) {
        for (uint32_t wanted = 0; wanted <= 11; wanted++) {
            const char *ring = subset(present, ~0U);
            bool majority_before = present >= 3;
            bool majority_after = 2 * present > wanted;
            bool allowed = wanted >= present && (majority_after || !majority_before);

            cluster_start(present, &config);
            form(ring);
            assert_int_equal(vq_set_expected(nodes[1].vq, wanted), allowed ? CS_OK : CS_ERR_INVALID_PARAM);
            assert_int_equal(info_of(1, 0).expected_votes, allowed ? wanted : 5);
            deliver();
            assert_int_equal(info_of(present, 0).highest_expected, allowed ? wanted : 5);
            assert_int_equal(nodes[present].expected_event, allowed ? wanted : 0);
            assert_int_equal(nodes[present].published[VQ_VALUE_EV_BARRIER], allowed ? wanted : 5);
            expect_quorate((allowed ? majority_after : majority_before) ? ring : "");
        }
    }
}

static void a_lost_node_does_not_keep_the_expected_votes_up(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(3, &config);
    form("123");
    form("1");
    assert_int_equal(vq_set_expected(nodes[1].vq, 1), CS_OK);
    expect_sent("expected(1)=1");
    deliver();
    assert_true(nodes[1].quorate);
    assert_int_equal(info_of(1, 2).expected_votes, 3);
}

static void votes_are_set_only_if_the_partition_then_has_quorum(void **state)
{
    struct vq_config config = config_of(5);

    for (uint32_t votes = 0; votes <= 6; votes++) {
        bool allowed = votes >= 2;

        cluster_start(2, &config);
        form("12");
        assert_int_equal(vq_set_votes(nodes[1].vq, 2, votes), allowed ? CS_OK : CS_ERR_INVALID_PARAM);
        deliver();
        assert_int_equal(info_of(1, 2).votes, allowed ? votes : 1);
        assert_int_equal(info_of(2, 2).votes, allowed ? votes : 1);
        assert_int_equal(info_of(2, 1).votes, 1);
        assert_true(info_of(2, 0).expected_votes >= 5);
        expect_quorate(allowed ? "12" : "");
    }
}

static void two_node_refuses_votes_that_dwarf_its_quorum(void **state)
{
    struct vq_config config = config_of(2);

    config.two_node = true;
    cluster_start(2, &config);
    form("12");
    assert_int_equal(vq_set_votes(nodes[1].vq, 2, 3), CS_ERR_INVALID_PARAM);
    assert_int_equal(vq_set_votes(nodes[1].vq, 2, 2), CS_OK);
}

static void a_request_that_was_not_sent_is_no_success(void **state)
{
    struct vq_config config = config_of(1);

    cluster_start(1, &config);
    nodes[1].no_room_for = 1;
    assert_int_equal(vq_set_expected(nodes[1].vq, 1), CS_ERR_NO_RESOURCES);
    nodes[1].no_room_for = 1;
    assert_int_equal(vq_set_votes(nodes[1].vq, 1, 2), CS_ERR_NO_RESOURCES);
}

static void clients_see_the_known_nodes_in_order_and_no_others(void **state)
{
    struct vq_config config = config_of(5);
    const struct vq_node_state known[] = {
        {1, VOTEQUORUM_NODESTATE_MEMBER}, {3, VOTEQUORUM_NODESTATE_MEMBER}, {4, VOTEQUORUM_NODESTATE_DEAD}};
    struct vq_node_state list[NODES] = {0};
    struct vq_info info;

    cluster_start(4, &config);
    form("34");
    form("13");
    assert_int_equal(vq_nodes(nodes[3].vq, list, 2), 2);
    assert_int_equal(vq_nodes(nodes[3].vq, list, NODES), 3);
    assert_memory_equal(list, known, sizeof(known));
    assert_int_equal(vq_get_info(nodes[3].vq, 2, &info), CS_ERR_NOT_EXIST);
    assert_int_equal(vq_get_info(nodes[3].vq, 5, &info), CS_ERR_NOT_EXIST);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_lone_node_is_quorate_at_once),
        TEST(a_majority_is_needed),
        TEST(three_nodes_lose_and_regain_one),
        TEST(votes_may_differ),
        TEST(only_a_partition_that_outvotes_the_rest_has_quorum),
        TEST(expected_votes_grow_when_more_nodes_come),
        TEST(unexpected_nodes_do_not_make_both_halves_quorate),
        TEST(a_replaced_node_is_not_expected_twice),
        TEST(huge_votes_do_not_wrap_the_expected_votes),
        TEST(a_peer_without_quorum_cannot_change_what_is_expected),
        TEST(losing_the_node_that_expected_most_does_not_lower_the_quorum),
        TEST(expected_votes_and_votes_can_be_set),
        TEST(setting_expected_votes_neither_costs_quorum_nor_ignores_present_votes),
        TEST(a_lost_node_does_not_keep_the_expected_votes_up),
        TEST(votes_are_set_only_if_the_partition_then_has_quorum),
        TEST(two_node_refuses_votes_that_dwarf_its_quorum),
        TEST(a_request_that_was_not_sent_is_no_success),
        TEST(clients_see_the_known_nodes_in_order_and_no_others),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
