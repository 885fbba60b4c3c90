/* How long the owner and its clients wait (fencer.md §9). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

/* Delays come on top of the time that the agent has; upstream's fencers do not say how long theirs are. */
static void test_delays_have_their_own_time(void **state)
{
    world.delay_max_s = 30;
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1' st_delay_max='20' st_delay_base='20'/>");
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 36\n"
           "client admin.1 may have to wait 36\n"
           "timer device 36\n"
           "ask node2 to off node3 using - within 10\n");
    done("node2", "d1", 0, EXEC_DONE);
    ask("node4", "off", 10);
    answer("node1", "");
    forget();
    answer("node2", "<st_device_id id='d1' st_delay_max='0' st_delay_base='0'/>");
    expect("timer total 48\n"
           "client admin.1 may have to wait 48\n"
           "timer device 48\n"
           "ask node2 to off node4 using - within 10\n");
}

/* Who asks for fencing without delays gets that of every device of every level. */
static void test_no_delay_in_any_level(void **state)
{
    world.asked_delay_s = -1;
    world.delay_max_s = 30;
    level("node3", 1, "a");
    level("node3", 2, "b,c");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/><st_device_id id='c'/>");
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 36\n"
           "client admin.1 may have to wait 36\n"
           "timer device 12\n"
           "ask node2 to off node3 using a within 10 at once\n");
    done("node2", "a", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10 at once\n");
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using c within 10 at once\n");
}

static void test_requested_delay_is_for_the_first_device(void **state)
{
    world.asked_delay_s = 20;
    level("node3", 2, "a");
    level("node3", 3, "b");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/>");
    expect("query off of node3\ntimer query 12\n"
           "timer total 44\nclient admin.1 may have to wait 44\n"
           "timer device 32\n"
           "ask node2 to off node3 using a within 10\n");
    done("node2", "a", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10\n");
}

static void test_merged_request_waits_for_the_delay(void **state)
{
    fence_result_t result = {0};

    world.asked_delay_s = 20;
    ask("node3", "off", 10);
    forget();
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    expect("client other.2 may have to wait 32\n");
}

#define TAKES(seconds) "st_action_timeout='" #seconds "' "
#define SLOW_STRIP(id)                                                                                       \
    "<st_device_id id='" id "' " TAKES(100) "><st_device_action id='off' " TAKES(20) "/></st_device_id>"

/* Each timer has a fifth more than the devices may take. node1's own table has delays of 30 s. */
static void no_device_is_given_up_before_its_time(void **state)
{
    static const struct {
        const char *action, *last_level, *of_node1, *of_node2;
        int delay_s;
        unsigned agent_s, device_s, total_s;
    } cases[] = {
        {"off", NULL, "", DEVICE_WITH("a", TAKES(50)) DEVICE("b"), 0, 10, 72, 72},
        {"off", NULL, "", DEVICE_WITH("a", "st_action_disallowed='2'") DEVICE("b"), 0, 10, 12, 12},
        {"off", NULL, "", DEVICE_WITH("a", TAKES(soon)), 1, 10, 13, 13},
        {"off", NULL, "", DEVICE_WITH("a", "st_delay_max='-5'"), 0, 10, 48, 48},
        {"off", NULL, "", DEVICE_WITH("a", "st_delay_base='0'"), 0, 10, 48, 48},
        {"off", NULL, "", DEVICE_WITH("a", "st_delay_max='5'"), -1, 10, 12, 12},
        {"off", NULL, "", DEVICE_WITH("a", TAKES(4294967297)) DEVICE("b"), 0, 10, 120000000, 120000000},
        {"off", "a,b", "", DEVICE_WITH("a", TAKES(4294967297)) DEVICE("b"), 0, 100000000, 120000000,
         120000000},
        {"off", "a,b,c", SLOW_STRIP("b"), SLOW_STRIP("a"), 0, 100, 120, 240},
        {"reboot", "a,b", SLOW_STRIP("b"), SLOW_STRIP("a"), 0, 20, 24, 48},
        {"reboot", "a", SLOW_STRIP("b"), SLOW_STRIP("a"), 0, 100, 120, 120},
        {"reboot", "a,b", DEVICE("b"), STRIP("a", "st_delay_max='0'", ""), 0, 10, 48, 60},
        {"reboot", NULL, STRIP("key", "", "st_required='1'"), VERIFIED("a"), 0, 10, 12, 12},
        {"on", NULL, REQUIRED("k1"), VERIFIED("a") REQUIRED("k2"), 0, 10, 24, 36},
        {"on", NULL, "", DEVICE_WITH("a", "st_delay_max='0'"), 0, 10, 12, 12},
        {"on", "k1", REQUIRED("k1") REQUIRED("k2") REQUIRED("k3"), "", 0, 10, 12, 36},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        world.delay_max_s = 30;
        world.asked_delay_s = cases[i].delay_s;
        if (cases[i].last_level != NULL) {
            level("node3", 9, cases[i].last_level);
        }
        under_way(cases[i].action, cases[i].of_node1, cases[i].of_node2);
        assert_int_equal(xml_get_unsigned(world.sent, "st_timeout"), cases[i].agent_s);
        assert_int_equal(world.seconds[TIMER_DEVICE], cases[i].device_s);
        assert_int_equal(world.seconds[TIMER_TOTAL], cases[i].total_s);
    }
}

/* Pacemaker 3.0 reports it so, and the device may be banned from this node. */
static void a_base_delay_counts_without_a_maximum(void **state)
{
    under_way("off", "", DEVICE_WITH("a", "st_delay_base='20'"));
    assert_int_equal(world.seconds[TIMER_DEVICE], 36);
    assert_int_equal(world.seconds[TIMER_TOTAL], 36);
}

static void the_watchdog_of_a_lost_node_has_time_in_its_level(void **state)
{
    world.watchdog_s = 40;
    world.lost = "node3";
    level("node3", 1, "a");
    level("node3", 2, "watchdog");
    under_way("off", "", DEVICE("a"));
    assert_int_equal(world.seconds[TIMER_DEVICE], 12);
    assert_int_equal(world.seconds[TIMER_TOTAL], 60);
}

static void the_second_strip_is_not_delayed_again(void **state)
{
    world.asked_delay_s = 20;
    world.delay_max_s = 30;
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    under_way("reboot", "", STRIP("a", "", TAKES(5) "st_delay_max='0'") DEVICE("b"));
    assert_string_equal(sent("st_delay"), "20");
    succeeds("node2", "a");
    assert_string_equal(sent("st_delay"), "0");
    forget();
    succeeds("node2", "b");
    expect("timer device 6\nask node2 to on node3 using a within 5\n");
}

static void a_peer_cannot_offer_devices_without_limit(void **state)
{
    g_autoptr(GString) devices = g_string_new(NULL);

    for (unsigned i = 0; i <= FENCING_PEER_DEVICES_MAX; i++) {
        g_string_append(devices, DEVICE("a"));
    }
    under_way("off", "", devices->str);
    assert_int_equal(world.seconds[TIMER_TOTAL], 12 * FENCING_PEER_DEVICES_MAX);
}

static void a_merge_during_the_query_costs_no_client_its_timeout(void **state)
{
    ask("node3", "off", 10);
    ask_as("other.2", "node3", "off");
    world.uuids = 1;
    answer("node1", "");
    forget();
    answer("node2", DEVICE_WITH("a", TAKES(100)));
    expect("timer total 120\nclient admin.1 may have to wait 120\n"
           "client other.2 may have to wait 120\n"
           "timer device 120\n" ASK("node2", "off", "-"));
}

static void a_merged_request_waits_as_long_as_the_first(void **state)
{
    under_way("off", "", DEVICE_WITH("a", TAKES(100)));
    ask_as("other.2", "node3", "off");
    expect("client other.2 may have to wait 120\n");
    ring(TIMER_TOTAL);
    expect(TIMED_OUT("off", TOTAL_TIMEOUT));
}

static void a_result_has_the_age_of_its_operation(void **state)
{
    under_way("off", "", DEVICE("a"));
    world.now += 7;
    succeeds("node2", "a");
    assert_string_equal(sent("st_age_ms"), "7000");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_delays_have_their_own_time),
        TEST(test_no_delay_in_any_level),
        TEST(test_requested_delay_is_for_the_first_device),
        TEST(test_merged_request_waits_for_the_delay),
        TEST(no_device_is_given_up_before_its_time),
        TEST(a_base_delay_counts_without_a_maximum),
        TEST(the_watchdog_of_a_lost_node_has_time_in_its_level),
        TEST(the_second_strip_is_not_delayed_again),
        TEST(a_peer_cannot_offer_devices_without_limit),
        TEST(a_merge_during_the_query_costs_no_client_its_timeout),
        TEST(a_merged_request_waits_as_long_as_the_first),
        TEST(a_result_has_the_age_of_its_operation),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
