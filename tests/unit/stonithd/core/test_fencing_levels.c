/* Levels, and the reboot through several devices. */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

static void test_late_success_of_a_level(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/>");
    ring(TIMER_DEVICE);
    forget();
    done("node2", "a", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
}

/* With two devices a level both must succeed. */
static void test_late_success_of_half_a_level(void **state)
{
    level("node3", 1, "a,b");
    level("node3", 2, "c");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/><st_device_id id='c'/>");
    ring(TIMER_DEVICE);
    forget();
    done("node2", "a", 0, EXEC_DONE);
    expect("");
}

static void test_levels(void **state)
{
    level("node3", 1, "a,b");
    level("node3", 3, "c");
    ask("node3", "off", 5);
    answer("node1", "");
    answer("node2",
           "<st_device_id id='a'/><st_device_id id='b' st_action_timeout='10'/><st_device_id id='c'/>");
    expect("query off of node3\n"
           "timer query 6\n"
           "timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 6\n"
           "ask node2 to off node3 using a within 5\n");
    done("node2", "z", 0, EXEC_DONE); /* about something else */
    expect("");
    done("node2", "a", 0, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10\n");
    done("node2", "b", 1, EXEC_DONE);
    expect("timer device 6\n"
           "ask node2 to off node3 using c within 5\n");
    done("node2", "c", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
    assert_string_equal(sent("st_passed_over"), "b failed");
}

static void test_reason_outlives_a_level_without_devices(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    ask("node3", "off", 5);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/>");
    forget();
    done_because("node2", "a", 1, EXEC_DONE, "no power");
    expect("broadcast off of node3: rc=1 status=0 because no power\n");
}

static const char *const two_devices =
    "<st_device_id id='a' st_device_support_flags='63'><st_device_action id='off' "
    "st_action_timeout='1'/><st_device_action id='on'/></st_device_id>"
    "<st_device_id id='b' st_device_support_flags='63'><st_device_action id='off' "
    "st_action_timeout='2'/><st_device_action id='on'/></st_device_id>";

static void test_reboot_becomes_off_and_on(void **state)
{
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", two_devices);
    expect("query reboot of node3\n"
           "timer query 12\n"
           "timer total 3\n"
           "client admin.1 may have to wait 3\n"
           "timer device 1\n"
           "ask node2 to off node3 using a within 1\n");
    done("node2", "a", 0, EXEC_DONE);
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 2\n"
           "ask node2 to off node3 using b within 2\n"
           "timer device 12\n"
           "ask node2 to on node3 using a within 10\n");
    done("node2", "a", 1, EXEC_DONE); /* it was off: that is what counts */
    expect("timer device 12\n"
           "ask node2 to on node3 using b within 10\n");
    done("node2", "b", 0, EXEC_DONE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_reboot_stays_off(void **state)
{
    level("node3", 1, "a,b");
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", two_devices);
    forget();
    done("node2", "a", 0, EXEC_DONE);
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 2\n"
           "ask node2 to off node3 using b within 2\n"
           "broadcast reboot of node3: rc=0 status=0\n");
}

/* The levels are a,b then c then d,e. A bit of broken stands for each device, the lowest for a. */
static void check_levels(const char *action, unsigned broken, bool silently)
{
    unsigned off = 0;

    start_over();
    level("node3", 1, "a,b");
    level("node3", 2, "");
    level("node3", 5, "c");
    level("node3", 9, "d,e");
    under_way(action, DEVICE("a") DEVICE("e"), DEVICE("b") DEVICE("c") DEVICE("d"));
    while (world.broadcast == NULL) {
        const char id[] = {sent("st_device_id")[0], '\0'};
        unsigned bit = 1U << (id[0] - 'a');

        assert_true(bit > off);
        assert_string_equal(sent("st_device_action"), id[0] == 'c' ? action : "off");
        if ((broken & bit) == 0) {
            off |= bit;
            succeeds(world.receiver, id);
        } else if (silently) {
            ring(TIMER_DEVICE);
        } else {
            fails(world.receiver, id);
        }
    }
    unsigned first_whole = (broken & 0x3) == 0    ? 0x3
                           : (broken & 0x4) == 0  ? 0x4
                           : (broken & 0x18) == 0 ? 0x18
                                                  : 0;

    assert_string_equal(sent("st_device_action"), action);
    assert_string_equal(sent("rc-code"), first_whole != 0 ? "0" : "1");
    assert_string_equal(sent("op-status"), first_whole == 0 && silently ? "2" : "0");
    assert_int_equal(off & first_whole, first_whole);
    assert_true(first_whole == 0 || g_bit_storage(off) == g_bit_storage(first_whole));
}

static void a_node_is_fenced_by_the_first_level_whose_devices_all_work(void **state)
{
    for (unsigned broken = 0; broken < 32; broken++) {
        check_levels("off", broken, false);
        check_levels("reboot", broken, false);
        check_levels("reboot", broken, true);
    }
}

static void reboot_through_two_strips(void)
{
    start_over();
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    level("node3", 2, "c");
    under_way("reboot", "", DEVICE("a") DEVICE("b") DEVICE("c"));
}

static void a_reboot_that_times_out_before_all_strips_are_off_has_failed(void **state)
{
    for (int steps = 0; steps <= 3; steps++) {
        reboot_through_two_strips();
        for (int i = 0; i < steps; i++) {
            done("node2", i == 1 ? "b" : "a", i == 2, EXEC_DONE);
        }
        forget();
        ring(TIMER_TOTAL);
        expect(steps < 2 ? TIMED_OUT("reboot", TOTAL_TIMEOUT) : SUCCEEDED("reboot"));
    }
}

static void a_silent_switching_on_does_not_fence_again(void **state)
{
    reboot_through_two_strips();
    succeeds("node2", "a");
    succeeds("node2", "b");
    forget();
    ring(TIMER_DEVICE);
    ring(TIMER_DEVICE);
    expect_steps(ASK("node2", "on", "b") SUCCEEDED("reboot"));
}

static void a_whole_reboot_after_a_failed_level_needs_no_switching_on(void **state)
{
    reboot_through_two_strips();
    fails("node2", NULL);
    succeeds("node2", "c");
    expect_steps(ASK("node2", "reboot", "c") SUCCEEDED("reboot"));
}

static void a_node_that_was_to_be_off_is_not_switched_on(void **state)
{
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    under_way("off", "", DEVICE("a") DEVICE("b"));
    succeeds("node2", "a");
    succeeds("node2", "a");
    expect_steps(ASK("node2", "off", "b"));
    succeeds("node2", "b");
    expect(SUCCEEDED("off"));
}

static void a_reboot_switches_on_only_what_another_node_may(void **state)
{
    static const struct {
        const char *node, *device;
    } cases[] = {
        {"node1", STRIP("a", "", "st_required='1'")},
        {"node1", STRIP("a", "", "st_action_disallowed='true'")},
        {"node1", DEVICE_WITH("a", "st_device_support_flags='31'")},
        {"node3", DEVICE("a")},
    };

    world.may_turn_on = true;
    level("node3", 1, "a,b");
    level("node3", 2, "c");
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        ask("node3", "reboot", 10);
        answer(cases[i].node, cases[i].device);
        answer("node2",
               "<st_device_id id='b'><st_device_action id='unknown' st_required='1'/></st_device_id>" DEVICE(
                   "c"));
        forget();
        succeeds(cases[i].node, "a");
        succeeds("node2", "b");
        succeeds("node2", "b");
        expect_steps(ASK("node2", "off", "b") ASK("node2", "on", "b") SUCCEEDED("reboot"));
    }
}

static void switching_on_waits_for_a_peer_that_can(void **state)
{
    world.peers = 3;
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    under_way("reboot", VERIFIED("b"),
              DEVICE_WITH("a", "st_monitor_verified='1' st_device_support_flags='0'"));
    succeeds("node2", "a");
    succeeds("node1", "b");
    answer("node4", DEVICE("a"));
    expect_steps(ASK("node1", "off", "b") ASK("node4", "on", "a"));
}

static void a_strip_that_no_peer_has_is_not_taken_for_off(void **state)
{
    level("node3", 1, "a,b");
    under_way("reboot", DEVICE("other"), DEVICE("a"));
    succeeds("node2", "a");
    expect("broadcast reboot of node3: rc=1 status=4 because "
           "Some devices have succeeded, but no node can use the rest\n");
}

/* After "no fence device" the DC would give up. */
static void a_level_that_times_out_is_not_reported_as_no_device(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    under_way("off", "", DEVICE("a"));
    done_because("node2", "a", 1, EXEC_TIMEOUT, "slow");
    expect(TIMED_OUT("off", "slow"));
    under_way("off", "", DEVICE("a"));
    ring(TIMER_DEVICE);
    expect(TIMED_OUT("off", SILENT_PEER));
}

/* b is disabled while a runs. */
static void a_device_that_is_gone_does_not_hide_one_that_was_tried(void **state)
{
    const int of_a[] = {EXEC_TIMEOUT, EXEC_ERROR, EXEC_NO_FENCE_DEVICE};

    level("node3", 1, "a");
    level("node3", 2, "b");
    for (size_t i = 0; i < 2 * G_N_ELEMENTS(of_a); i++) {
        int status = of_a[i % G_N_ELEMENTS(of_a)];

        if (i == G_N_ELEMENTS(of_a)) {
            level("node3", 3, "c"); /* which no peer has */
        }
        under_way("off", "", DEVICE("a") DEVICE("b"));
        done("node2", "a", 1, status);
        done("node2", "b", 1, EXEC_NO_FENCE_DEVICE);
        assert_int_equal(g_ascii_strtoll(sent("op-status"), NULL, 10),
                         status == EXEC_NO_FENCE_DEVICE ? status : EXEC_ERROR);
    }
}

static void levels_whose_devices_no_peer_has_are_skipped(void **state)
{
    level("node3", 1, "a,c");
    level("node3", 2, "b");
    level("node3", 3, "c");
    under_way("reboot", "", DEVICE("c"));
    assert_string_equal(sent("st_device_id"), "c");
    assert_string_equal(sent("st_device_action"), "reboot");
}

static void a_request_that_only_claims_to_have_levels_fails(void **state)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", "node3", "off", 10, ST_OPT_TOPOLOGY, 0, &result));
    answer("node1", "");
    answer("node2", DEVICE("a"));
    expect_steps(QUERY("off") NO_DEVICE("off"));
}

static void levels_without_devices_fence_nothing(void **state)
{
    level("node3", 1, "");
    ask("node3", "off", 10);
    expect("broadcast off of node3: rc=1 status=4 because All topology levels failed\n");
}

static void levels_begin_early_only_when_others_have_all_their_devices(void **state)
{
    world.peers = 6;
    level("node3", 1, "a");
    level("node3", 9, "b,c");
    ask("node3", "off", 10);
    answer("node1", VERIFIED("a") DEVICE("b"));
    answer("node3", VERIFIED("c"));
    answer("node4", DEVICE_WITH("c", "st_action_disallowed='true'"));
    expect_steps(QUERY("off"));
    answer("node2", DEVICE("c"));
    expect_steps(ASK("node1", "off", "a"));
}

static void a_level_is_not_skipped_while_answers_are_missing(void **state)
{
    world.peers = 3;
    level("node3", 1, "a");
    level("node3", 2, "b");
    under_way("off", DEVICE("a"), VERIFIED("b"));
    answer("node4", "");
    expect_steps(ASK("node1", "off", "a"));
}

static void deleting_the_levels_does_not_make_half_a_level_enough(void **state)
{
    reboot_through_two_strips();
    topology_clear(fencing_topology(world.fencing));
    ring(TIMER_DEVICE);
    succeeds("node2", "a");
    expect(TIMED_OUT("reboot", SILENT_PEER));
}

static void a_level_that_is_deleted_is_still_completed(void **state)
{
    world.may_turn_on = true;
    world.peers = 3;
    level("node3", 1, "a,b");
    ask("node3", "reboot", 10);
    topology_clear(fencing_topology(world.fencing));
    answer("node2", VERIFIED("a") VERIFIED("b"));
    expect_steps(QUERY("reboot"));
    ring(TIMER_QUERY);
    succeeds("node2", "a");
    succeeds("node2", "b");
    expect_steps(ASK("node2", "off", "a") ASK("node2", "off", "b") ASK("node2", "on", "a"));
    succeeds("node2", "a");
    succeeds("node2", "b");
    expect_steps(ASK("node2", "on", "b") SUCCEEDED("reboot"));
}

static void levels_that_are_added_leave_a_running_operation_alone(void **state)
{
    ask("node3", "off", 10);
    level("node3", 1, "a,b");
    answer("node1", DEVICE("a") DEVICE("b"));
    answer("node2", VERIFIED("c"));
    assert_int_equal(world.seconds[TIMER_TOTAL], 12);
    ring(TIMER_DEVICE);
    fails("node1", "b");
    expect_steps(QUERY("off") ASK("node2", "off", "-") ASK("node1", "off", "-") AGENT_FAILED("off"));
}

static void levels_follow_a_nodes_attribute(void **state)
{
    XML_AUTO xmlNode *section = xml_parse(
        "<t><fencing-level id='l' index='1' target-attribute='rack' target-value='7' devices='b'/></t>",
        NULL);

    topology_read(fencing_topology(world.fencing), section, NULL, NULL);
    under_way("off", "", DEVICE("a") DEVICE("b"));
    assert_string_equal(sent("st_device_id"), "b");
}

static void a_late_success_of_the_last_level_counts(void **state)
{
    level("node3", 9, "a");
    under_way("off", "", DEVICE("a"));
    ring(TIMER_DEVICE);
    succeeds("node2", "a");
    expect(TIMED_OUT("off", SILENT_PEER) SUCCEEDED("off"));
}

static void the_last_of_two_equal_levels_counts(void **state)
{
    XML_AUTO xmlNode *section = xml_parse("<t><fencing-level id='k' index='1' target='node3' devices='a'/>"
                                          "<fencing-level id='l' index='1' target='node3' devices='b'/></t>",
                                          NULL);

    topology_read(fencing_topology(world.fencing), section, NULL, NULL);
    under_way("reboot", "", DEVICE("a") DEVICE("b"));
    assert_string_equal(sent("st_device_id"), "b");
    succeeds("node2", "b");
    expect_steps(SUCCEEDED("reboot"));
}

static void another_peer_is_asked_for_the_device_of_a_silent_one(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    under_way("off", DEVICE("a"), VERIFIED("a") DEVICE("b"));
    ring(TIMER_DEVICE);
    fails("node2", "a"); /* too late to end the level */
    expect_steps(ASK("node1", "off", "a"));
    ring(TIMER_DEVICE);
    expect_steps(ASK("node2", "off", "b"));
}

static void another_peer_switches_on_in_place_of_a_silent_one(void **state)
{
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    under_way("reboot", DEVICE("a"), VERIFIED("a") VERIFIED("b"));
    succeeds("node2", "a");
    succeeds("node2", "b");
    forget();
    ring(TIMER_DEVICE);
    ring(TIMER_DEVICE);
    expect_steps(ASK("node1", "on", "a") ASK("node2", "on", "b"));
}

static void a_failure_names_the_node_that_has_run_the_agent(void **state)
{
    under_way("off", "", DEVICE("a"));
    done("node2", "a", 1, EXEC_TIMEOUT);
    assert_string_equal(sent("st_delegate"), "node2");
    level("node3", 1, "a");
    under_way("off", "", DEVICE("a"));
    fails("node2", "a");
    assert_string_equal(sent("st_delegate"), "node2");
    under_way("off", "", DEVICE("a"));
    done("node2", "a", 1, EXEC_NO_FENCE_DEVICE);
    assert_string_equal(sent("st_delegate"), "-");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_late_success_of_a_level),
        TEST(test_late_success_of_half_a_level),
        TEST(test_levels),
        TEST(test_reason_outlives_a_level_without_devices),
        TEST(test_reboot_becomes_off_and_on),
        TEST(test_reboot_stays_off),
        TEST(a_node_is_fenced_by_the_first_level_whose_devices_all_work),
        TEST(a_reboot_that_times_out_before_all_strips_are_off_has_failed),
        TEST(a_silent_switching_on_does_not_fence_again),
        TEST(a_whole_reboot_after_a_failed_level_needs_no_switching_on),
        TEST(a_node_that_was_to_be_off_is_not_switched_on),
        TEST(a_reboot_switches_on_only_what_another_node_may),
        TEST(switching_on_waits_for_a_peer_that_can),
        TEST(a_strip_that_no_peer_has_is_not_taken_for_off),
        TEST(a_level_that_times_out_is_not_reported_as_no_device),
        TEST(a_device_that_is_gone_does_not_hide_one_that_was_tried),
        TEST(levels_whose_devices_no_peer_has_are_skipped),
        TEST(a_request_that_only_claims_to_have_levels_fails),
        TEST(levels_without_devices_fence_nothing),
        TEST(levels_begin_early_only_when_others_have_all_their_devices),
        TEST(a_level_is_not_skipped_while_answers_are_missing),
        TEST(deleting_the_levels_does_not_make_half_a_level_enough),
        TEST(a_level_that_is_deleted_is_still_completed),
        TEST(levels_that_are_added_leave_a_running_operation_alone),
        TEST(levels_follow_a_nodes_attribute),
        TEST(a_late_success_of_the_last_level_counts),
        TEST(the_last_of_two_equal_levels_counts),
        TEST(another_peer_is_asked_for_the_device_of_a_silent_one),
        TEST(another_peer_switches_on_in_place_of_a_silent_one),
        TEST(a_failure_names_the_node_that_has_run_the_agent),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
