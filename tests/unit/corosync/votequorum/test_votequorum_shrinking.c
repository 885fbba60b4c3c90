/*
 * Votequorum: how far the expected votes shrink, with last_man_standing, allow_downscale and tracking.
 */
#include "tests/unit/corosync/votequorum/cluster.h"

/* ---- last_man_standing ---- */

static void last_man_standing_shrinks_step_by_step(void **state)
{
    struct vq_config config = config_of(4);

    config.last_man_standing = true;
    cluster_start(4, &config);
    form("1234");
    assert_int_equal(quorum_of(1), 3);
    form("123");
    assert_int_equal(nodes[1].timer[VQ_TIMER_LAST_MAN_STANDING], WINDOW_MS);
    for (uint32_t id = 1; id <= 3; id++) {
        vq_timer_expired(nodes[id].vq, VQ_TIMER_LAST_MAN_STANDING);
    }
    assert_int_equal(quorum_of(1), 2);
    form("12");
    assert_true(nodes[1].quorate);
}

static void last_man_standing_wants_single_votes(void **state)
{
    struct vq_config config = config_of(2);

    config.last_man_standing = true;
    config.own_votes = 2;
    config.votes_sum = 4;
    cluster_start(2, &config);
    form("12");
    assert_int_equal(info_of(1, 0).flags & VOTEQUORUM_INFO_LAST_MAN_STANDING, 0);
}

static void a_timer_that_outlives_its_ring_gives_no_quorum(void **state)
{
    struct vq_config config = config_of(4);

    config.last_man_standing = true;
    cluster_start(4, &config);
    form("1234");
    form("123");
    form("1");
    form("234");
    vq_timer_expired(nodes[1].vq, VQ_TIMER_LAST_MAN_STANDING);
    expect_quorate("234");
    assert_int_equal(info_of(1, 0).expected_votes, 4);
}

static void the_window_opens_only_for_a_ring_that_may_shrink(void **state)
{
    static const struct {
        const char *before, *after;
        bool plain, with_tie_breaker;
    } cases[] = {
        {"123456", "12345", true, true}, {"123456", "2345", true, true},
        {"2345", "2346", true, true},    {"123456", "123", false, true}, /* the lowest id is here */
        {"123456", "234", false, false}, {"1234", "1234", false, true},
        {"1234", "12345", false, false}, {"2", "12", false, false}, /* there has been no majority */
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        for (unsigned options = 0; options < 4; options++) {
            struct vq_config config = config_of(6);

            config.last_man_standing = (options & 1) != 0;
            config.auto_tie_breaker = (options & 2) != 0;
            bool opens = config.auto_tie_breaker ? cases[i].with_tie_breaker : cases[i].plain;

            cluster_start(6, &config);
            form(cases[i].before);
            form(cases[i].after);
            assert_int_equal(nodes[2].timer[VQ_TIMER_LAST_MAN_STANDING],
                             config.last_man_standing && opens ? WINDOW_MS : 0);
        }
    }
}

static void the_last_node_stands_only_with_the_tie_breaker(void **state)
{
    static const char *const rings[] = {"1234", "123", "12", "1"};

    for (int tie_breaker = 0; tie_breaker <= 1; tie_breaker++) {
        struct vq_config config = config_of(4);

        config.last_man_standing = true;
        config.auto_tie_breaker = tie_breaker;
        cluster_start(4, &config);
        for (size_t i = 0; i < COUNT(rings); i++) {
            form(rings[i]);
            timer_ends(VQ_TIMER_LAST_MAN_STANDING);
        }
        assert_int_equal(nodes[1].quorate, tie_breaker);
        assert_int_equal(info_of(1, 0).expected_votes, tie_breaker ? 1 : 2);
    }
}

static void a_peer_with_two_votes_closes_the_window(void **state)
{
    struct vq_config config = config_of(6);

    config.last_man_standing = true;
    cluster_start(5, &config);
    form("12345");
    form("1234");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 2});
    assert_int_equal(nodes[1].timer[VQ_TIMER_LAST_MAN_STANDING], 0);
    vq_timer_expired(nodes[1].vq, VQ_TIMER_LAST_MAN_STANDING);
    assert_int_equal(quorum_of(1), 4);
}

/* ---- allow_downscale ---- */

static void allow_downscale_follows_an_orderly_leave(void **state)
{
    struct vq_config config = config_of(5);

    config.allow_downscale = true;
    config.votes_sum = 5;
    cluster_start(5, &config);
    form("12345");
    assert_int_equal(quorum_of(1), 3);
    assert_int_equal(vq_stop(nodes[5].vq), 0);
    deliver();
    assert_int_equal(info_of(1, 5).state, 3);
    assert_true(nodes[1].quorate);
    node_crash(5);
    form("1234");
    assert_int_equal(info_of(1, 5).state, 2);
    assert_true(nodes[1].quorate);
}

/* expected_votes is how far a cluster may shrink, not what its first nodes begin with. */
/* [allow-downscale] */
static void allow_downscale_ends_at_the_configured_votes(void **state)
{
    struct vq_config config = config_of(5);

    config.allow_downscale = true;
    config.expected_votes = 3;
    cluster_start(5, &config);
    form("12");
    assert_false(nodes[1].quorate);
    form("12345");
    for (uint32_t id = 5; id > 2; id--) {
        assert_int_equal(vq_stop(nodes[id].vq), 0);
        deliver();
    }
    assert_int_equal(quorum_of(1), 2);
}

static void a_plain_leave_sends_nothing(void **state)
{
    struct vq_config config = config_of(2);

    cluster_start(2, &config);
    assert_int_equal(vq_stop(nodes[1].vq), 0);
    expect_sent("");
}

static void leave(uint32_t id)
{
    assert_int_equal(vq_stop(nodes[id].vq), 0);
    deliver();
    assert_int_equal(info_of(id, 0).state, VOTEQUORUM_NODESTATE_LEAVING);
    node_crash(id);
}

static void start_five_that_may_shrink_to_three(void)
{
    struct vq_config config = config_of(5);

    config.allow_downscale = true;
    config.expected_votes = 3;
    cluster_start(5, &config);
    form("12345");
}

static void orderly_leaves_give_no_quorum_below_the_configured_votes(void **state)
{
    start_five_that_may_shrink_to_three();
    leave(5);
    assert_int_equal(quorum_of(1), 3);
    leave(4);
    leave(3);
    expect_quorate("12");
    leave(2);
    expect_quorate("");
}

static void setting_expected_votes_moves_the_lower_limit(void **state)
{
    start_five_that_may_shrink_to_three();
    assert_int_equal(vq_set_expected(nodes[1].vq, 5), CS_OK);
    deliver();
    leave(5);
    leave(4);
    leave(3);
    expect_quorate("");
}

static void lost_nodes_do_not_scale_the_cluster_down(void **state)
{
    start_five_that_may_shrink_to_three();
    form("123");
    assert_int_equal(vq_set_votes(nodes[1].vq, 1, 1), CS_OK);
    deliver();
    assert_int_equal(quorum_of(1), 3);
}

static void the_lower_limit_does_not_forbid_setting_a_lower_one(void **state)
{
    struct vq_config config = config_of(4);

    config.allow_downscale = config.auto_tie_breaker = true;
    cluster_start(4, &config);
    form("1234");
    form("12");
    assert_int_equal(vq_set_expected(nodes[1].vq, 2), CS_OK);
}

static void a_node_does_not_end_before_it_has_announced_that(void **state)
{
    start_five_that_may_shrink_to_three();
    nodes[5].no_room_for = 1;
    assert_int_equal(vq_stop(nodes[5].vq), -1);
    leave(5);
}

static void a_leave_does_not_halve_the_quorum_of_heavy_nodes(void **state)
{
    struct vq_config config = config_of(3);

    config.allow_downscale = true;
    config.own_votes = config.expected_votes = 2;
    config.votes_sum = 6;
    cluster_start(3, &config);
    form("123");
    leave(3);
    assert_int_equal(quorum_of(1), 3);
}

static void a_leave_keeps_the_device_among_the_expected_votes(void **state)
{
    struct vq_config config = config_of(4);

    config.device = config.device_votes_set = true;
    config.device_votes = 1;
    cluster_start(4, &config);
    form("1234");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 4, .votes = 1, .flags = VQ_FLAG_LEAVING});
    assert_int_equal(info_of(1, 0).expected_votes, 4);
}

/* ---- expected_votes_tracking ---- */

/* Three nodes have met, two more are configured, and all start anew: what was tracked is less than what is
 * configured now, and both halves were quorate. */
static void tracked_votes_are_a_minimum(void **state)
{
    struct vq_config config = config_of(5);

    config.expected_votes_tracking = true;
    config.tracking_barrier = 3;
    cluster_start(5, &config);
    form("12");
    form("345");
    assert_true(nodes[3].quorate && !nodes[1].quorate);
}

/* [votes-tracking] */
static void a_restart_does_not_forget_the_tracked_votes(void **state)
{
    for (unsigned options = 0; options < 4; options++) {
        struct vq_config config = config_of(3);

        config.expected_votes_tracking = (options & 1) != 0;
        config.allow_downscale = (options & 2) != 0;
        config.tracking_barrier = 5;
        cluster_start(2, &config);
        form("12");
        expect_quorate(options != 0 ? "" : "12");
        assert_int_equal(nodes[1].published[VQ_VALUE_EV_TRACKING_BARRIER], options != 0 ? 5 : UNPUBLISHED);
    }
}

static void the_tracked_votes_only_grow(void **state)
{
    struct vq_config config = config_of(3);
    uint32_t *stored = &nodes[1].published[VQ_VALUE_EV_TRACKING_BARRIER];

    config.expected_votes_tracking = true;
    cluster_start(4, &config);
    form("1234");
    assert_int_equal(*stored, 4);
    *stored = UNPUBLISHED;
    form("12");
    assert_int_equal(vq_set_expected(nodes[1].vq, 2), CS_OK);
    deliver();
    assert_false(nodes[1].quorate || nodes[2].quorate);
    assert_int_equal(*stored, UNPUBLISHED); /* each write waits for the disk */
    assert_int_equal(vq_set_expected(nodes[2].vq, 6), CS_OK);
    deliver();
    assert_int_equal(*stored, 6);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(last_man_standing_shrinks_step_by_step),
        TEST(last_man_standing_wants_single_votes),
        TEST(a_timer_that_outlives_its_ring_gives_no_quorum),
        TEST(the_window_opens_only_for_a_ring_that_may_shrink),
        TEST(the_last_node_stands_only_with_the_tie_breaker),
        TEST(a_peer_with_two_votes_closes_the_window),
        TEST(allow_downscale_follows_an_orderly_leave),
        TEST(allow_downscale_ends_at_the_configured_votes),
        TEST(a_plain_leave_sends_nothing),
        TEST(orderly_leaves_give_no_quorum_below_the_configured_votes),
        TEST(setting_expected_votes_moves_the_lower_limit),
        TEST(lost_nodes_do_not_scale_the_cluster_down),
        TEST(the_lower_limit_does_not_forbid_setting_a_lower_one),
        TEST(a_node_does_not_end_before_it_has_announced_that),
        TEST(a_leave_does_not_halve_the_quorum_of_heavy_nodes),
        TEST(a_leave_keeps_the_device_among_the_expected_votes),
        TEST(tracked_votes_are_a_minimum),
        TEST(a_restart_does_not_forget_the_tracked_votes),
        TEST(the_tracked_votes_only_grow),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
