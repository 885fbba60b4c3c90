/* An unfencing needs every required device (fencer.md §8.12). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

#define SWITCH "<st_device_id id='pdu' st_monitor_verified='1'/>"
#define KEY "<st_device_id id='key' st_required='1'/>"

/* Only the target has the device that gives it its key, and it answers last. */
static void test_unfencing_waits_for_all_answers(void **state)
{
    level("node2", 1, "pdu");
    ask("node2", "on", 10);
    answer("node1", SWITCH);
    expect("query on of node2\n"
           "timer query 12\n");
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 0, EXEC_DONE);
    expect("timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 12\n"
           "ask node1 to on node2 using pdu within 10\n"
           "timer device 12\n"
           "ask node2 to on node2 using key within 10\n"
           "broadcast on of node2: rc=0 status=0\n");
}

static void test_unfencing_without_topology(void **state)
{
    ask("node2", "on", 10);
    answer("node1", SWITCH);
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 0, EXEC_DONE);
    expect("query on of node2\n"
           "timer query 12\n"
           "timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 12\n"
           "ask node1 to on node2 using - within 10\n"
           "timer device 12\n"
           "ask node2 to on node2 using key within 10\n"
           "broadcast on of node2: rc=0 status=0\n");
}

static void test_no_level_makes_up_for_a_required_device(void **state)
{
    level("node2", 1, "pdu");
    level("node2", 2, "other");
    ask("node2", "on", 10);
    answer("node1", SWITCH "<st_device_id id='other'/>");
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 1, EXEC_DONE);
    forget();
    done("node1", "other", 0, EXEC_DONE);
    expect("broadcast on of node2: rc=1 status=4 because "
           "Some devices have succeeded, but no node can use the rest\n");
}

static void each_required_device_unfences_once(void **state)
{
    under_way("on", REQUIRED("k1") REQUIRED("k2") REQUIRED("k3"), VERIFIED("pdu") REQUIRED("k1"));
    succeeds("node2", "k1");
    succeeds("node1", "k2");
    succeeds("node1", "k3");
    expect_steps(ASK("node1", "on", "k2") ASK("node1", "on", "k3") SUCCEEDED("on"));
}

static void a_peer_with_all_required_devices_is_enough(void **state)
{
    under_way("on", "", KEY);
    succeeds("node2", "key");
    expect(SUCCEEDED("on"));
}

static void a_required_device_in_a_level_is_not_repeated(void **state)
{
    level("node3", 1, "pdu,key");
    under_way("on", SWITCH KEY, REQUIRED("k2"));
    succeeds("node1", "pdu");
    succeeds("node1", "key");
    succeeds("node2", "k2");
    expect_steps(ASK("node1", "on", "key") ASK("node2", "on", "k2") SUCCEEDED("on"));
}

static void no_peer_makes_up_for_a_required_device(void **state)
{
    under_way("on", REQUIRED("k2"), SWITCH KEY);
    fails("node2", "key");
    succeeds("node1", "k2");
    fails("node2", "key");
    expect_steps(ASK("node1", "on", "-") ASK("node2", "on", "key") AGENT_FAILED("on"));
}

static void a_fencing_does_not_need_the_devices_that_unfence(void **state)
{
    under_way("reboot", STRIP("key", "", "st_required='1'"), SWITCH);
    succeeds("node2", "pdu");
    expect(SUCCEEDED("reboot"));
}

static void a_device_without_on_does_not_unfence(void **state)
{
    under_way("on", "", DEVICE_WITH("a", "st_device_support_flags='31'"));
    assert_string_equal(sent("op-status"), "10");
}

/* From Pacemaker 3.0.1 "on" is 2, 32 says that a monitor has passed, and 64 or 128 is always set. */
static void on_is_read_from_the_flags_of_each_version(void **state)
{
    for (unsigned flags = 0; flags < 256; flags++) {
        g_autofree char *offer = g_strdup_printf(DEVICE_WITH("a", "st_device_support_flags='%u'"), flags);
        bool supports_on = (flags & (flags < 64 ? 32 : 2)) != 0;

        start_over();
        under_way("on", "", offer);
        assert_string_equal(sent("st_op"), supports_on ? "st_fence" : "st_notify");
    }
}

static void one_late_success_is_no_unfencing(void **state)
{
    for (int levels = 0; levels <= 1; levels++) {
        under_way("on", KEY, SWITCH);
        ring(TIMER_TOTAL);
        succeeds("node2", "pdu");
        expect(TIMED_OUT("on", TOTAL_TIMEOUT));
        level("node3", 1, "pdu");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_unfencing_waits_for_all_answers),
        TEST(test_unfencing_without_topology),
        TEST(test_no_level_makes_up_for_a_required_device),
        TEST(each_required_device_unfences_once),
        TEST(a_peer_with_all_required_devices_is_enough),
        TEST(a_required_device_in_a_level_is_not_repeated),
        TEST(no_peer_makes_up_for_a_required_device),
        TEST(a_fencing_does_not_need_the_devices_that_unfence),
        TEST(a_device_without_on_does_not_unfence),
        TEST(on_is_read_from_the_flags_of_each_version),
        TEST(one_late_success_is_no_unfencing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
