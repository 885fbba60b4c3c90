/*
 * Votequorum: two_node and wait_for_all.
 */
#include "tests/unit/corosync/votequorum/cluster.h"

/* ---- two_node ---- */

static void two_nodes_wait_for_each_other_then_one_suffices(void **state)
{
    struct vq_config config = config_of(2);

    config.two_node = true;
    cluster_start(2, &config);
    form("1");
    expect("1 log: Waiting for all cluster members: 1 of 2 votes are present\n"
           "1 log: Waiting for all cluster members: 1 of 2 votes are present\n"
           "1 blocked: 1\n");
    form("12");
    take_narration();
    assert_true(nodes[1].quorate && nodes[2].quorate);
    assert_int_equal(quorum_of(1), 1);
    form("1");
    form("2");
    expect("1 quorate: 1\n"
           "2 quorate: 2\n");
}

static void a_restarted_node_joins_a_running_pair_half(void **state)
{
    struct vq_config config = config_of(2);

    config.two_node = true;
    cluster_start(2, &config);
    form("12");
    node_crash(2);
    form("1");
    assert_null(node_start(2, &config));
    take_narration();
    form("2");
    assert_false(nodes[2].quorate);
    form("12");
    assert_true(nodes[1].quorate && nodes[2].quorate);
}

static void two_node_does_not_count_among_three(void **state)
{
    struct vq_config config = config_of(3);

    config.two_node = true;
    cluster_start(3, &config);
    form("23");
    assert_false(nodes[2].quorate); /* it still implies wait_for_all */
    form("123");
    take_narration();
    form("1");
    form("23");
    assert_false(nodes[1].quorate);
    assert_true(nodes[2].quorate && nodes[3].quorate);
}

static void two_node_follows_the_size_of_the_nodelist(void **state)
{
    struct vq_config two = config_of(2);
    struct vq_config three = config_of(3);

    two.two_node = three.two_node = true;
    cluster_start(2, &two);
    form("12");
    vq_reconfigure(nodes[1].vq, &three);
    vq_reconfigure(nodes[2].vq, &three);
    deliver();
    assert_int_equal(quorum_of(1), 2);
    assert_true(nodes[1].quorate && nodes[2].quorate);
    vq_reconfigure(nodes[1].vq, &two);
    vq_reconfigure(nodes[2].vq, &two);
    deliver();
    assert_int_equal(quorum_of(1), 1);
}

static void one_vote_is_not_enough_while_an_unlisted_third_node_is_present(void **state)
{
    struct vq_config config = config_of(2);

    config.two_node = true;
    cluster_start(3, &config);
    form("123");
    assert_int_equal(quorum_of(1), 2);
}

static void a_node_stops_waiting_when_two_node_is_removed(void **state)
{
    struct vq_config config = config_of(3);

    config.two_node = true;
    cluster_start(2, &config);
    form("12");
    reload(&config);
    expect_quorate("");
    config.two_node = false;
    reload(&config);
    expect_quorate("12");
    assert_int_equal(nodes[1].published[VQ_VALUE_WAIT_FOR_ALL_STATUS], 0);
}

/* ---- wait_for_all ---- */

static void wait_for_all_needs_everybody_once(void **state)
{
    struct vq_config config = config_of(3);

    config.wait_for_all_set = config.wait_for_all = true;
    cluster_start(3, &config);
    form("12");
    assert_false(nodes[1].quorate || nodes[2].quorate);
    form("123");
    assert_true(nodes[1].quorate && nodes[2].quorate && nodes[3].quorate);
    form("12");
    assert_true(nodes[1].quorate && nodes[2].quorate);
}

static void waiting_can_be_cancelled(void **state)
{
    struct vq_config config = config_of(3);

    config.wait_for_all_set = config.wait_for_all = true;
    cluster_start(3, &config);
    form("12");
    take_narration();
    vq_cancel_wait_for_all(nodes[1].vq);
    deliver();
    expect("1 log: wait_for_all_status reset by user on node 1.\n"
           "1 quorate: 1 2\n"
           "2 log: wait_for_all_status reset by user on node 1.\n"
           "2 quorate: 1 2\n");
}

static struct vq_config start_waiting(uint32_t n)
{
    struct vq_config config = config_of(n);

    config.wait_for_all_set = config.wait_for_all = true;
    cluster_start(n, &config);
    return config;
}

static void cancelling_gives_a_minority_no_quorum(void **state)
{
    start_waiting(3);
    form("1");
    vq_cancel_wait_for_all(nodes[1].vq);
    deliver();
    expect_quorate("");
}

static void nodes_that_have_lost_quorum_wait_for_all_again(void **state)
{
    start_waiting(3);
    form("123");
    assert_int_equal(nodes[1].published[VQ_VALUE_WAIT_FOR_ALL_STATUS], 0);
    node_crash(3);
    form("1");
    assert_int_equal(nodes[1].said.flags, VQ_FLAG_QUORATE);
    form("2");
    form("12");
    expect_quorate("");
    assert_int_equal(nodes[1].published[VQ_VALUE_WAIT_FOR_ALL_STATUS], 1);
    assert_int_equal(nodes[1].said.flags, VQ_FLAG_WFASTATUS);
}

static void a_node_that_joins_a_quorate_partition_does_not_wait(void **state)
{
    struct vq_config config = start_waiting(5);

    form("12345");
    node_crash(5);
    form("234");
    assert_null(node_start(1, &config));
    form("1234");
    expect_quorate("1234");
}

static void only_a_quorate_peer_that_does_not_wait_ends_the_waiting(void **state)
{
    static const uint32_t flags[] = {0, VQ_FLAG_WFASTATUS, VQ_FLAG_QUORATE,
                                     VQ_FLAG_QUORATE | VQ_FLAG_WFASTATUS};

    for (size_t i = 0; i < COUNT(flags); i++) {
        start_waiting(3);
        sync_begin("12");
        hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .expected_votes = 3, .flags = flags[i]});
        sync_finish("1");
        expect_quorate(flags[i] == VQ_FLAG_QUORATE ? "1" : "");
    }
}

static void a_reload_does_not_end_the_waiting(void **state)
{
    struct vq_config config = start_waiting(3);

    form("12");
    config.wait_for_all_set = config.wait_for_all = false;
    reload(&config);
    expect_quorate("");
}

/* A node that waits decides nothing, so it would keep its quorum. */
static void a_reload_does_not_make_a_quorate_node_wait(void **state)
{
    struct vq_config config = start_waiting(3);

    form("123");
    form("12");
    reload(&config);
    assert_int_equal(nodes[1].published[VQ_VALUE_WAIT_FOR_ALL_STATUS], 0);
    form("1");
    assert_false(nodes[1].quorate);
}

static void without_wait_for_all_no_status_is_published(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(3, &config);
    form("12");
    form("123");
    form("1");
    assert_int_equal(nodes[1].published[VQ_VALUE_WAIT_FOR_ALL_STATUS], UNPUBLISHED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(two_nodes_wait_for_each_other_then_one_suffices),
        TEST(a_restarted_node_joins_a_running_pair_half),
        TEST(two_node_does_not_count_among_three),
        TEST(two_node_follows_the_size_of_the_nodelist),
        TEST(one_vote_is_not_enough_while_an_unlisted_third_node_is_present),
        TEST(a_node_stops_waiting_when_two_node_is_removed),
        TEST(wait_for_all_needs_everybody_once),
        TEST(waiting_can_be_cancelled),
        TEST(cancelling_gives_a_minority_no_quorum),
        TEST(nodes_that_have_lost_quorum_wait_for_all_again),
        TEST(a_node_that_joins_a_quorate_partition_does_not_wait),
        TEST(only_a_quorate_peer_that_does_not_wait_ends_the_waiting),
        TEST(a_reload_does_not_end_the_waiting),
        TEST(a_reload_does_not_make_a_quorate_node_wait),
        TEST(without_wait_for_all_no_status_is_published),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
