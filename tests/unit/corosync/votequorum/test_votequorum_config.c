/*
 * Votequorum: what a configuration means at the start and at a reload (services.md 4.3, 4.10).
 */
#include "tests/unit/corosync/votequorum/cluster.h"

#define LISTED(count, sum) .have_nodelist = true, .node_count = (count), .votes_sum = (sum), .own_votes = 1
#define DEVICE(n) .device = true, .device_votes_set = true, .device_votes = (n)

/* ---- the start ---- */

static void no_configured_vote_is_missed_or_invented(void **state)
{
    static const struct {
        struct vq_config config;
        uint32_t votes, expected, device;
    } cases[] = {
        {{LISTED(3, 5)}, 1, 5, 0},
        {{LISTED(3, 3), .votes = 2}, 1, 3, 0},
        {{LISTED(5, 5), .expected_votes = 3}, 1, 3, 0},
        {{LISTED(3, 3), .expected_votes = 7}, 1, 7, 0},
        {{LISTED(3, 3), .expected_votes = 7, .expected_votes_tracking = true}, 1, 7, 0},
        {{.expected_votes = 4}, 1, 4, 0},
        {{.expected_votes = 4, .votes = 2}, 2, 4, 0},
        {{.expected_votes = 4, .votes_sum = 9, .expected_votes_tracking = true}, 1, 4, 0},
        {{LISTED(4, 4), .device = true}, 1, 7, 3},
        {{LISTED(4, 4), DEVICE(1)}, 1, 4, 1},
        {{LISTED(4, 4), DEVICE(0)}, 1, 4, 0},
        {{LISTED(4, 6), DEVICE(0), .expected_votes = 1}, 1, 1, 0},
        {{LISTED(2, 2), DEVICE(1), .expected_votes = 3}, 1, 3, 1},
        {{LISTED(4, 4), .device_votes_set = true, .device_votes = 2}, 1, 4, 0}, /* no model */
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_null(vq_config_try(&cases[i].config, 1, NULL));
        cluster_start(1, &cases[i].config);
        assert_int_equal(info_of(1, 0).votes, cases[i].votes);
        assert_int_equal(info_of(1, 0).expected_votes, cases[i].expected);
        assert_int_equal(info_of(1, 0).qdevice_votes, cases[i].device);
        assert_int_equal(nodes[1].published[VQ_VALUE_EV_BARRIER], cases[i].expected);
        assert_int_equal(nodes[1].published[VQ_VALUE_QDEVICE_CAN_OPERATE],
                         cases[i].config.device ? 1 : UNPUBLISHED);
    }
}

static void only_options_that_go_together_take_effect(void **state)
{
    enum {
        TWO = VOTEQUORUM_INFO_TWONODE,
        WAIT = VOTEQUORUM_INFO_WAIT_FOR_ALL,
        TIE = VOTEQUORUM_INFO_AUTO_TIE_BREAKER,
        LAST = VOTEQUORUM_INFO_LAST_MAN_STANDING,
    };
    static const struct {
        struct vq_config config;
        uint32_t flags;
    } cases[] = {
        {{LISTED(2, 2)}, 0},
        {{LISTED(2, 2), .wait_for_all_set = true}, 0},
        {{LISTED(2, 2), .two_node = true}, TWO | WAIT},
        {{LISTED(2, 3), .two_node = true}, TWO | WAIT},
        {{LISTED(3, 3), .two_node = true}, WAIT},
        {{LISTED(2, 2), .two_node = true, .wait_for_all_set = true}, TWO | VOTEQUORUM_INFO_QUORATE},
        {{LISTED(2, 2), .two_node = true, .auto_tie_breaker = true}, TIE | WAIT},
        {{LISTED(3, 4), .auto_tie_breaker = true}, TIE},
        {{LISTED(4, 5), .auto_tie_breaker = true}, 0},
        {{LISTED(3, 3), .last_man_standing = true}, LAST},
        {{LISTED(4, 4), .last_man_standing = true, .auto_tie_breaker = true}, LAST | TIE},
        {{LISTED(3, 3), .allow_downscale = true}, VOTEQUORUM_INFO_ALLOW_DOWNSCALE},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_null(vq_config_try(&cases[i].config, 1, NULL));
        cluster_start(1, &cases[i].config);
        assert_int_equal(info_of(1, 0).flags, cases[i].flags);
        assert_int_equal(nodes[1].published[VQ_VALUE_TWO_NODE], (cases[i].flags & TWO) != 0);
        /* Only the wait_for_all that it implies is left of an ignored two_node. */
        assert_int_equal(vq_config_two_node_ignored(&cases[i].config), cases[i].flags == WAIT);
    }
}

static const struct {
    struct vq_config config;
    const char *error;
} mistakes[] = {
    {{.votes = 1}, "nodelist or quorum.expected_votes must be configured!"},
    {{LISTED(3, 3), .auto_tie_breaker = true, .last_man_standing = true},
     "auto_tie_breaker & last_man_standing not available in odd sized cluster"},
    {{LISTED(2, 2), .device = true, .two_node = true},
     "two_node and quorum device cannot be configured at the same time!"},
    {{LISTED(2, 2), .device = true, .last_man_standing = true},
     "quorum.device is not compatible with last_man_standing"},
    {{LISTED(2, 2), .device = true, .auto_tie_breaker = true},
     "quorum.device is not compatible with auto_tie_breaker"},
    {{LISTED(2, 2), .device = true, .auto_tie_breaker = true, .tie_breaker_node = "2"},
     "quorum.device is not compatible with auto_tie_breaker"},
    {{LISTED(2, 2), .device = true, .allow_downscale = true},
     "quorum.device is not compatible with allow_downscale"},
    {{LISTED(2, 2), .device = true, .expected_votes = 3},
     "quorum.device.votes must be specified when quorum.expected_votes is set"},
    {{LISTED(2, 3), .device = true, .expected_votes = 3}, /* the first of two */
     "quorum.device.votes must be specified when quorum.expected_votes is set"},
    {{LISTED(2, 3), .device = true}, "quorum.device.votes must be specified when not all nodes votes 1"},
    {{LISTED(3, 2), .device = true}, "quorum.device.votes must be specified when not all nodes votes 1"},
    {{LISTED(2, 2), DEVICE(2), .expected_votes = 3},
     "quorum.device.votes is too high or expected_votes is too low"},
    {{LISTED(2, 2), DEVICE(1), .expected_votes = 2},
     "quorum.device.votes is too high or expected_votes is too low"},
    {{LISTED(2, 2), DEVICE(5), .expected_votes = 3},
     "quorum.device.votes is too high or expected_votes is too low"},
};

static void errors_of_the_configuration_are_fatal(void **state)
{
    for (size_t i = 0; i < COUNT(mistakes); i++) {
        char error[200];
        const char *said = NULL;

        snprintf(error, sizeof(error), "configuration error: %s", mistakes[i].error);
        assert_string_equal(vq_config_try(&mistakes[i].config, 1, NULL), error);
        assert_string_equal(node_start(1, &mistakes[i].config), error);
        said = take_narration();
        assert_null(strstr(said, "has been disabled"));
        assert_null(strstr(said, "Turning auto_tie_breaker off"));
        expect_sent("");
    }
}

static uint32_t splits(uint32_t count, uint32_t device_votes, uint32_t expected)
{
    struct vq_config config = config_of(count);

    config.device = config.device_votes_set = true;
    config.device_votes = device_votes;
    config.expected_votes = expected;
    return vq_config_splits(&config);
}

/* Two parts with the device's votes in one of them: found by trying all. */
static bool two_quorate_parts(uint32_t count, uint32_t device_votes, uint32_t expected)
{
    uint32_t quorum = (expected != 0 ? expected : count) / 2 + 1;

    for (uint32_t part = 1; part < count; part++) {
        if (part + device_votes >= quorum && count - part >= quorum) {
            return true;
        }
    }
    return false;
}

static void votes_of_the_device_that_are_not_expected_are_told(void **state)
{
    struct vq_config config = config_of(3);

    assert_int_equal(splits(3, 1, 0), 4);
    assert_int_equal(splits(2, 1, 0), 0);
    assert_int_equal(splits(4, 3, 0), 7);
    for (uint32_t count = 1; count <= 9; count++) {
        for (uint32_t votes = 0; votes <= count; votes++) {
            for (uint32_t expected = 0; expected <= 20; expected++) {
                assert_int_equal(splits(count, votes, expected) != 0,
                                 two_quorate_parts(count, votes, expected));
            }
            assert_int_equal(splits(count, votes, count + votes), 0);
        }
    }
    config.device = true; /* the votes follow from the number of nodes and are expected */
    assert_int_equal(vq_config_splits(&config), 0);
}

static void no_warning_recommends_votes_that_cannot_be_known_or_set(void **state)
{
    static const struct vq_config cases[] = {
        {LISTED(3, 3), .device_votes_set = true, .device_votes = 1},
        {LISTED(3, 3), .device = true, .device_votes = 1},
        {.votes_sum = 3, DEVICE(1)},
        {LISTED(3, 3), DEVICE(UINT32_MAX)},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_int_equal(vq_config_splits(&cases[i]), 0);
    }
    assert_int_equal(splits(3, UINT32_MAX - 3, 0), UINT32_MAX);
}

/* ---- a reload ---- */

static void a_new_configuration_reaches_everybody(void **state)
{
    struct vq_config config = config_of(2);

    cluster_start(2, &config);
    form("12");
    config = config_of(3);
    vq_reconfigure(nodes[1].vq, &config);
    vq_reconfigure(nodes[2].vq, &config);
    deliver();
    assert_int_equal(info_of(1, 0).expected_votes, 3);
    assert_int_equal(info_of(2, 0).expected_votes, 3);
    assert_int_equal(quorum_of(1), 2);
}

static void a_reload_orders_the_peers_to_change_only_what_has_changed(void **state)
{
    static const struct {
        struct vq_config config;
        const char *sent;
    } cases[] = {
        {{LISTED(3, 3)}, "node 1, device=0"},
        {{LISTED(2, 2)}, "node 1, device=0, expected(1)=2"},
        {{LISTED(3, 3), .device = true}, "node 1, device=2, expected(1)=5"},
        {{.expected_votes = 3, .votes = 2}, "node 1, device=0, votes(1)=2"},
        {{.have_nodelist = true, .votes_sum = 2}, "node 1, device=0, votes(1)=0, expected(1)=2"},
        /* Mistakes: */
        {{.votes = 2}, "node 1, device=0"},
        {{LISTED(3, 3), .device = true, .expected_votes = 3}, "node 1, device=0"},
        {{LISTED(2, 3), .device = true}, "node 1, device=0"},
    };
    struct vq_config config = config_of(3);

    for (size_t i = 0; i < COUNT(cases); i++) {
        cluster_start(1, &config);
        vq_reconfigure(nodes[1].vq, &cases[i].config);
        expect_sent(cases[i].sent);
    }
}

static void a_device_that_a_reload_adds_by_mistake_cannot_register(void **state)
{
    for (size_t i = 0; i < COUNT(mistakes); i++) {
        struct vq_config without = mistakes[i].config;

        if (!without.device) {
            continue;
        }
        without.device = false;
        cluster_start(1, &without);
        reload(&mistakes[i].config);
        assert_non_null(strstr(take_narration(), mistakes[i].error));
        assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), CS_ERR_ACCESS);
        assert_int_equal(nodes[1].published[VQ_VALUE_QDEVICE_CAN_OPERATE], 0);
        assert_int_equal(shows(1, VOTEQUORUM_INFO_TWONODE), without.two_node);
    }
}

static void a_reload_can_take_the_votes_of_the_device_away(void **state)
{
    static const struct vq_config before = {LISTED(3, 3), DEVICE(2)};
    static const struct vq_config cases[] = {{LISTED(3, 3)}, {LISTED(3, 3), DEVICE(0)}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        cluster_start(1, &before);
        reload(&cases[i]);
        assert_int_equal(info_of(1, 0).qdevice_votes, 0);
    }
}

static void a_reload_switches_on_no_option_that_is_read_at_the_start(void **state)
{
    struct vq_config config = config_of(4);

    cluster_start(1, &config);
    config.wait_for_all_set = config.wait_for_all = true;
    config.auto_tie_breaker = config.last_man_standing = config.allow_downscale = true;
    reload(&config);
    assert_int_equal(info_of(1, 0).flags, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(no_configured_vote_is_missed_or_invented),
        TEST(only_options_that_go_together_take_effect),
        TEST(errors_of_the_configuration_are_fatal),
        TEST(votes_of_the_device_that_are_not_expected_are_told),
        TEST(no_warning_recommends_votes_that_cannot_be_known_or_set),
        TEST(a_new_configuration_reaches_everybody),
        TEST(a_reload_orders_the_peers_to_change_only_what_has_changed),
        TEST(a_device_that_a_reload_adds_by_mistake_cannot_register),
        TEST(a_reload_can_take_the_votes_of_the_device_away),
        TEST(a_reload_switches_on_no_option_that_is_read_at_the_start),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
