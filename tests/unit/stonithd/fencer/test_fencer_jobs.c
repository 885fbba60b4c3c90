/* Which devices carry out a request, and who gets the answer (fencer.md §6.1, §6.4, §7.3). */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#define ONCE "pcmk_off_retries=1 pcmk_on_retries=1 pcmk_reboot_retries=1"
#define INCOMPLETE " hears 76/9 of -: Fencer API request missing required information (bug?)\n"

static void add_four_devices(void)
{
    start_over();
    add_device("a", "fence_plain", ONCE);
    add_device("K", "fence_key", ONCE);
    add_device("b", "fence_plain", ONCE);
    add_device("L", "fence_key", ONCE);
}

static void one_device_fences_but_all_required_ones_unfence(void **state)
{
    static const struct {
        const char *order, *runs, *answer; /* runs: each device with its exit status */
    } cases[] = {
        {"", "a0", SUCCEEDED("a")},
        {"", "a1K1b0", SUCCEEDED("b")},
        {"", "a1K1b1L1", FAILED("L")},
        {"st_device_id=b", "b1", FAILED("b")},
        {"st_device_action=on", "a0K0L0", SUCCEEDED("L")},
        {"st_device_action=on", "a1K0L1", FAILED("L")},
        {"st_device_action=on", "a0K1", FAILED("K")},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        add_four_devices();
        order(cases[i].order);
        for (const char *run = cases[i].runs; *run != '\0'; run += 2) {
            assert_null(strstr(take_narration(), "hears"));
            agent_exits((char[]){run[0], '\0'}, run[1] - '0');
        }
        expect(cases[i].answer);
    }
}

static void a_merged_unfencing_still_needs_its_other_devices(void **state)
{
    add_four_devices();
    order("st_device_action=on st_device_id=a");
    order("st_device_action=on st_clientid=c2");
    agent_exits("a", 0);
    expect(RUN("a", "on") SUCCEEDED("a") RUN("K", "on"));
}

static void devices_that_are_removed_meanwhile_are_skipped(void **state)
{
    for (int status = 0; status <= 1; status++) {
        add_four_devices();
        order("st_device_action=on");
        remove_device("a");
        remove_device("K");
        forget();
        agent_exits("a", status);
        expect(status == 0 ? RUN("L", "on") : RUN("b", "on"));
    }
    remove_device("L");
    agent_exits("b", 1);
    expect(FAILED("b"));
}

static void the_requested_delay_is_not_repeated_for_the_next_device(void **state)
{
    add_device("a", "fence_plain", ONCE);
    add_device("b", "fence_plain", "pcmk_delay_base=1");
    order("st_delay=5");
    pass(5);
    agent_exits("a", 1);
    expect(RUN("a", "off"));
    pass(1);
    expect(RUN("b", "off"));
    agent_exits("b", 0);
    order("st_delay=-1");
    agent_exits("a", 1);
    expect(SUCCEEDED("b") RUN("a", "off") RUN("b", "off"));
}

static void an_order_that_cannot_be_carried_out_fails(void **state)
{
    add_device("a", "fence_plain", "pcmk_host_list=node1");
    order("");
    expect("node2 hears 1/10 of -: No device configured for target 'node3'\n");
    order("st_device_id=b");
    expect("node2 hears 1/10 of -: Requested device 'b' not found\n");
    order("st_target");
    order("st_device_action");
    expect("node2" INCOMPLETE "node2" INCOMPLETE);
    order("st_target=node1");
    expect("run a off node1 10s\n");
}

static void the_owner_can_match_the_answer_to_its_order(void **state)
{
    add_device("a", "fence_plain", "");
    order("st_remote_op=id st_callid=7 st_callopt=2");
    agent_exits("a", 0);
    expect_fields(shell.sent, "t=stonith-ng st_op=st_fence st_device_action=st_fence st_origin=node2 "
                              "st_remote_op=id st_callid=7 st_callopt=2 st_clientid=client st_clientname=c1 "
                              "st_target=node3");
    assert_null(shell.notice);
}

/* The call option 64 says that the device is part of a level. */
static void a_target_that_asked_is_not_announced_as_fenced_after_half_a_level(void **state)
{
    static const struct {
        const char *order;
        int status;
        bool to_all;
    } cases[] = {
        {"", 0, true},
        {"", 1, true},
        {"st_device_action=on", 0, false},
        {"st_target=node2", 0, false},
        {"st_callopt=64", 0, false},
        {"st_callopt=64", 1, true},
        {"st_callopt=64 st_device_action=reboot", 0, true},
    };

    add_device("a", "fence_plain", ONCE);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        peer_asks("node3", "st_fence", cases[i].order);
        forget();
        agent_exits("a", cases[i].status);
        assert_true(g_str_has_prefix(take_narration(), cases[i].to_all ? "everybody" : "node3"));
        expect_fields(shell.sent, cases[i].to_all ? "subt=broadcast st_op=st_notify" : "st_op=st_fence");
    }
}

static void a_client_monitors_only_a_device_that_was_started(void **state)
{
    configure(RESOURCES(PRIMITIVE("a", "fence_plain", "ip", "1")));
    client_asks("st_execute", "");
    client_asks("st_execute", "st_device_id=a st_device_action");
    expect("client" INCOMPLETE "client" INCOMPLETE);
    client_asks("st_execute", "st_device_id=b");
    client_asks("st_execute", "st_device_id=a st_device_action=monitor");
    expect("client hears 1/10 of -: 'b' not found\nclient hears 1/10 of -: 'a' not active\n");
    client_asks("st_execute", "st_device_id=a st_target");
    agent_exits("a", 0);
    expect("run a off - 10s\nclient hears 0/0 of a\n");
    expect_fields(shell.sent, "st_op=st_execute st_origin=fenced_local");
}

static void a_stand_alone_fencer_notifies_of_each_result(void **state)
{
    stand_alone();
    add_device("a", "fence_plain", ONCE);
    for (int status = 0; status <= 1; status++) {
        client_asks("st_fence", "st_remote_op=id");
        forget();
        agent_exits("a", status);
        assert_string_equal(shell.notices->str, "st_notify_fence(-) st_notify_history(-) ");
        expect_fields(shell.notice, status == 0 ? "state=2 rc-code=0" : "state=4 rc-code=1");
        expect_fields(shell.notice, "st_target=node3 st_device_action=off st_delegate=localhost "
                                    "st_remote_op=id st_clientid=client st_clientname=c1");
    }
}

static void a_stand_alone_fencer_refuses_levels_for_attributes(void **state)
{
    XML_AUTO xmlNode *request =
        xml_parse("<r st_op='st_level_add' st_clientid='client'><fencing-level id='l' index='1' "
                  "target-attribute='rack' target-value='7' devices='a'/></r>",
                  NULL);

    stand_alone();
    take_request(request, true);
    expect("client hears 2/9 of -: Invalid target for topology level 'l'\n");
}

static void a_malformed_request_fences_nobody(void **state)
{
    static const char *const flaws[] = {"st_target", "st_device_action", "st_timeout=soon"};

    add_device("a", "fence_plain", ONCE);
    for (size_t i = 0; i < G_N_ELEMENTS(flaws); i++) {
        client_asks("st_fence", flaws[i]);
        peer_asks("node2", "st_relay", flaws[i]);
        expect("client hears 76/9 of -: Fencer API request missing required information (bug?)\n");
        assert_string_equal(field(shell.sent, "st_op"), "st_fence");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(one_device_fences_but_all_required_ones_unfence),
        TEST(a_merged_unfencing_still_needs_its_other_devices),
        TEST(devices_that_are_removed_meanwhile_are_skipped),
        TEST(the_requested_delay_is_not_repeated_for_the_next_device),
        TEST(an_order_that_cannot_be_carried_out_fails),
        TEST(the_owner_can_match_the_answer_to_its_order),
        TEST(a_target_that_asked_is_not_announced_as_fenced_after_half_a_level),
        TEST(a_client_monitors_only_a_device_that_was_started),
        TEST(a_malformed_request_fences_nobody),
        TEST(a_stand_alone_fencer_notifies_of_each_result),
        TEST(a_stand_alone_fencer_refuses_levels_for_attributes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
