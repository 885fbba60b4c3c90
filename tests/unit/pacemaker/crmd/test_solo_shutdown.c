/* Controllers that leave: members, the DC, and what may die meanwhile. */
#include "tests/unit/pacemaker/crmd/solo.h"
#include "pacemaker/crmd/membership/membership.h"

#define SHUTDOWN .element = "crm_event", .meta = "CRM_meta_op_no_wait='true'"
#define LAST "//lrm_rsc_op[@id='r_last_0']"

static void terminate(void)
{
    crmd_shutdown_signal(solo.core);
    pass(1000);
}

static void dc_sends_it_away(void)
{
    assert_state("S_NOT_DC");
    assert_true(did("req_shutdown"));
    hear(2, "do_shutdown", "crm_sys_from='tengine'", "");
    assert_true(did("quit[@status=0]"));
}

static void a_member_leaves_when_the_dc_says_so(void **state)
{
    begin_member();
    terminate();
    dc_sends_it_away();
}

static void the_dc_lets_a_member_leave(void **state)
{
    begin_dc();
    pass(MINUTE);
    hear(3, "req_shutdown", "", "");
    assert_true(did("attribute[@node='node3'][@name='shutdown'][@value=%d]", WALL_START + 60));
    carry_out("do_shutdown", "node3", SHUTDOWN);
    assert_true(did("do_shutdown[@to='node3']"));
    node_leaves(3);
    assert_true(cib_has("//node_state[@id=3][@expected='down']"));
    assert_false(did("pe_calc"));
    assert_state("S_IDLE");
}

static void a_member_that_has_asked_to_leave_is_expected_down_once_it_is_lost(void **state)
{
    begin_dc();
    hear(3, "req_shutdown", "", "");
    new_ring();
    assert_true(cib_has("//node_state[@id=3][@expected='member']"));
    node_vanishes(3);
    assert_true(input_has("//node_state[@id=3][@expected='down']"));
}

static void a_wish_to_leave_does_not_outlast_a_reboot(void **state)
{
    begin_member();
    hear(3, "req_shutdown", "", "");
    node_leaves(3);
    node_returns(3);
    node_vanishes(3);
    take_over();
    assert_true(input_has("//node_state[@id=3][@expected='member']"));
}

static void a_wish_to_leave_does_not_outlast_its_controller(void **state)
{
    begin_member();
    hear(3, "req_shutdown", "", "");
    peers_set_processes(solo.peers, peer(3), 0);
    peers_set_processes(solo.peers, peer(3), PEER_PROC_CPG);
    settle();
    node_vanishes(3);
    take_over();
    assert_true(input_has("//node_state[@id=3][@expected='member']"));
}

static void a_leaving_node_whose_controller_dies_is_still_expected(void **state)
{
    begin_dc();
    hear(3, "req_shutdown", "", "");
    peers_set_processes(solo.peers, peer(3), 0);
    settle();
    assert_string_equal(expected_text(peer(3)), "member");
}

static void a_node_leaves_only_when_its_probes_found_nothing(void **state)
{
    for (int found = 0; found <= 1; found++) {
        begin_dc();
        hear(3, "req_shutdown", "", "");
        plan("monitor", "node3", .target_rc = OCF_NOT_RUNNING);
        carry_out("do_shutdown", "node3", SHUTDOWN, .after = 1);
        assert_false(did("do_shutdown"));
        finish(1, found ? OCF_OK : OCF_NOT_RUNNING);
        assert_int_equal(did("do_shutdown"), !found);
    }
}

static void no_probe_is_sent_to_a_node_that_has_left(void **state)
{
    begin_dc();
    hear(3, "req_shutdown", "", "");
    plan("start", "node2", .rsc = "container");
    plan("monitor", "node3", .target_rc = OCF_NOT_RUNNING, .after = 1);
    carry_out("do_shutdown", "node3", SHUTDOWN);
    assert_true(did("do_shutdown[@to='node3']"));
    node_leaves(3);
    finish(1, OCF_OK);
    assert_false(did("lrm_invoke[@to='node3']"));
    assert_true(did("pe_calc"));
}

static void the_dc_leaves_at_the_end_of_its_transition(void **state)
{
    begin_dc();
    terminate();
    assert_true(did("attribute[@node='node1'][@name='shutdown'][@value]"));
    assert_false(solo.has_quit);
    carry_out("do_shutdown", "node1", SHUTDOWN);
    assert_true(did("quit[@status=0]"));
}

/* What it still runs is in its history and in the claims, and the scheduler has it fenced for that. */
static void a_dc_that_fails_while_it_leaves_is_expected_down(void **state)
{
    begin_pending();
    hear_offer(2, AS_QUORATE "dc-leaving='true'");
    hear_welcome(2, "dc-leaving='true'");
    node_vanishes(2);
    take_over();
    assert_true(input_has("//node_state[@id=2][@expected='down']"));
}

/* A stop has not failed when its call shows that the executor is dead: the next controller asks for it. */
static void the_executor_dies_while_the_dc_leaves(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    terminate();
    solo.executors_are_gone = true;
    carry_out("stop", "node1");
    assert_true(did("quit[@status=1]"));
    assert_true(cib_has(LAST "[@operation_key='r_start_0']"));
    assert_false(cib_has("//lrm_rsc_op[@id='r_last_failure_0']"));
}

/* ---- a new controller on a node that is being stopped ---- */

static void join_after(const char *entries)
{
    start_with((struct crmd_settings){.leaving = true});
    cib_modify("status", text("<node_state id='1' uname='node1'><lrm id='1'><lrm_resources>"
                              "<lrm_resource id='r' class='ocf' type='Dummy'>%s</lrm_resource>"
                              "</lrm_resources></lrm></node_state>",
                              entries));
    hear_offer(2, AS_QUORATE);
    hear_welcome(2, "");
}

/* The call id is below that of a new executor's first operation, which may be a live migration. */
static void an_operation_with_an_unknown_end_counts_as_not_done(void **state)
{
    static const struct {
        const char *task, *reported;
    } cases[] = {{"stop", "r_start_0"}, {"demote", "r_promote_0"}};

    for_each(c, cases) {
        join_after(text("<lrm_rsc_op id='r_monitor_10000' operation='monitor' interval='10000' call-id='2' "
                        "rc-code='0' op-status='0'/><lrm_rsc_op id='r_last_0' operation='%s' interval='0' "
                        "call-id='9' rc-code='1' op-status='8'/>",
                        c->task));
        assert_true(did("join_confirm" LAST "[@operation_key='%s'][@op-status=0][@call-id=0]", c->reported));
        assert_int_equal(times("join_confirm//lrm_rsc_op"), 1);
        terminate();
        dc_sends_it_away();
    }
}

/* The service may have arrived by live migration since, and the nodes that knew of that may be gone. */
static void a_new_controller_does_not_repeat_what_was_not_running(void **state)
{
    join_after("<lrm_rsc_op id='r_last_0' operation='monitor' call-id='9' rc-code='7' op-status='0'/>");
    assert_true(did("join_confirm[not(.//lrm_rsc_op)]"));
}

/* The CIB has no earlier history, so only a probe shows the service, and it ends after the DC's word. */
static void what_a_late_probe_finds_is_left_to_one_more_controller(void **state)
{
    static const struct {
        int found, exit_status;
    } cases[] = {
        {OCF_NOT_RUNNING, CRM_EX_OK},
        {OCF_NOT_INSTALLED, CRM_EX_OK},
        {OCF_OK, CRM_EX_TEMPFAIL},
        {OCF_RUNNING_PROMOTED, CRM_EX_TEMPFAIL},
        {OCF_DEGRADED_PROMOTED, CRM_EX_TEMPFAIL},
    };

    for_each(c, cases) {
        start_with((struct crmd_settings){.leaving = true});
        hear_offer(2, AS_QUORATE);
        hear_welcome(2, "");
        terminate();
        hold("run[@task='monitor']");
        dc_requests("monitor", "node1", .rsc = "r", .target_rc = OCF_NOT_RUNNING);
        hear(2, "do_shutdown", "crm_sys_from='tengine'", "");
        answer(c->found);
        assert_true(did("quit[@status=%d]", c->exit_status));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_member_leaves_when_the_dc_says_so),
        cmocka_unit_test(the_dc_lets_a_member_leave),
        cmocka_unit_test(a_member_that_has_asked_to_leave_is_expected_down_once_it_is_lost),
        cmocka_unit_test(a_wish_to_leave_does_not_outlast_a_reboot),
        cmocka_unit_test(a_wish_to_leave_does_not_outlast_its_controller),
        cmocka_unit_test(a_leaving_node_whose_controller_dies_is_still_expected),
        cmocka_unit_test(a_node_leaves_only_when_its_probes_found_nothing),
        cmocka_unit_test(no_probe_is_sent_to_a_node_that_has_left),
        cmocka_unit_test(the_dc_leaves_at_the_end_of_its_transition),
        cmocka_unit_test(a_dc_that_fails_while_it_leaves_is_expected_down),
        cmocka_unit_test(the_executor_dies_while_the_dc_leaves),
        cmocka_unit_test(an_operation_with_an_unknown_end_counts_as_not_done),
        cmocka_unit_test(a_new_controller_does_not_repeat_what_was_not_running),
        cmocka_unit_test(what_a_late_probe_finds_is_left_to_one_more_controller),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
