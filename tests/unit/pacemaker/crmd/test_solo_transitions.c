/* The DC runs, aborts and replaces transitions (doc/design/transitions.md). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define LAST "//lrm_rsc_op[@id='r_last_0']"
#define FAILURE "//lrm_rsc_op[@id='r_last_failure_0']"
#define MONITOR "//lrm_rsc_op[@id='r_monitor_10000']"

static void a_resource_is_started_and_monitored(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    assert_logged(
        "S_IDLE -> S_POLICY_ENGINE | input=I_PE_CALC",
        "S_POLICY_ENGINE -> S_TRANSITION_ENGINE | input=I_PE_SUCCESS",
        "Initiating start operation r_start_0 locally on node1",
        "Result of start operation for r on node1: ok", "action 1 (r_start_0 on node1) confirmed: ok",
        "Initiating monitor operation r_monitor_10000", "action 2 (r_monitor_10000 on node1) confirmed: ok",
        "(Complete=2, Pending=0, Fired=0, Skipped=0, Incomplete=0, Source=input): Complete",
        "S_TRANSITION_ENGINE -> S_IDLE | input=I_TE_SUCCESS");
    assert_false(did("pe_calc"));
    assert_true(cib_has(LAST "[@operation_key='r_start_0'][@call-id=1][@on_node='node1']"));
    assert_true(cib_has(LAST "[@transition-magic='0:0;1:%d:0:" OWN_UUID "']", solo.transition));
    assert_true(cib_has(LAST "[@op-digest='6c40858de0a9ab143520439e33679af3']"));
    assert_true(cib_has(LAST "[@op-force-restart='  fake passwd  '][@op-secure-params='  passwd  ']"));
    assert_true(cib_has(MONITOR "[@interval=10000][not(@op-force-restart)]"));
    assert_true(cib_has(MONITOR "[@op-digest='68ec1086298c0c3572f7e0f449305a53']"));
}

static void a_probe_logs_the_parameters_as_text_without_secrets(void **state)
{
    begin_dc();
    carry_out("monitor", "node1", .meta = "state='café&#10;error: forged' passwd='hidden'");
    assert_logged("Parameters of r_monitor_0:");
    assert_logged(" state=café error: forged");
    assert_logged(" passwd=****");
    assert_int_equal(logged("hidden"), 0);
}

/* node3 was a DC out of reach, and what it asked for then comes now. */
static void only_the_own_dc_is_obeyed(void **state)
{
    begin_member();
    hear_action(3, (struct op){.task = "start", .node = "node1"});
    assert_false(did("run") || cib_has(LAST));
    dc_requests("start", "node1");
    assert_true(cib_has(LAST "[@operation='start'][@rc-code=0]"));
}

static void a_failed_start_is_recorded_and_counted(void **state)
{
    begin_dc();
    solo.graph_attributes = "failed-start-offset='INFINITY'";
    hold("run");
    start_and_monitor("node1");
    answer(OCF_UNKNOWN_ERROR);
    assert_logged("Result of start operation for r on node1: error",
                  "aborted by operation r_start_0 'start' on node1: Event failed",
                  "expected 'ok' but got 'error'",
                  "(Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=1, Source=input): Complete");
    assert_true(did("attribute[@node='node1'][@name='fail-count-r#start_0'][@value='INFINITY']"));
    assert_true(did("attribute[@name='last-failure-r#start_0']"));
    assert_true(input_has(FAILURE "[@rc-code=1]") && input_has(LAST "[@rc-code=1]"));
}

static void a_monitor_fails_later(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    monitor_finds("r", OCF_NOT_RUNNING);
    assert_logged("Change in recurring result", "expected 'ok' but got 'not running'");
    assert_true(did("attribute[@name='fail-count-r#monitor_10000'][@value='value++']"));
    assert_true(input_has(MONITOR "[@rc-code=0]") && input_has(FAILURE "[@rc-code=7]"));
}

/* Further attempts of the cluster's own would use up migration-threshold. */
static void a_failed_promotion_waits_for_the_recheck(void **state)
{
    begin_dc();
    hold("run");
    carry_out("promote", "node1");
    plan("start", "node1");
    answer(OCF_UNKNOWN_ERROR);
    assert_true(did("run[@task='start']"));
    forget();
    pass(14 * MINUTE);
    assert_false(did("pe_calc"));
    pass(2 * MINUTE);
    assert_int_equal(times("pe_calc"), 1);
}

/* A call shows that the executor is gone, before the connection does. */
static void a_controller_ends_with_its_executor(void **state)
{
    begin_dc();
    solo.executors_are_gone = true;
    start_and_monitor("node1");
    assert_true(did("quit[@status=1]"));
}

static void an_action_is_lost_after_its_timeout_and_the_cluster_delay(void **state)
{
    begin_dc();
    start_and_monitor("node2");
    pass(78000);
    assert_false(logged("Action lost"));
    pass(2000);
    assert_logged("Initiating start operation r_start_0 on node2", "aborted: Action lost");
    assert_true(input_has("//node_state[@id=2]" FAILURE "[@op-status=2]"));
    assert_false(sent("monitor"));
    assert_state("S_IDLE");
}

static void a_long_transition_logs_what_it_waits_for(void **state)
{
    begin_dc();
    carry_out("start", "node2");
    assert_false(logged("is waiting"));
    pass(30000);
    assert_logged("is waiting for r_start_0 on node2");
}

static void an_action_on_a_lost_node_is_not_awaited(void **state)
{
    begin_dc();
    start_and_monitor("node3");
    node_vanishes(3);
    assert_logged("aborted: Node failure",
                  "(Complete=0, Pending=0, Fired=0, Skipped=2, Incomplete=0, Source=input): Stopped");
    assert_true(did("pe_calc"));
    assert_state("S_IDLE");
}

/* Maintenance keeps a guest's connection down. The shutdown must not be skipped for the cancellation. */
static void a_monitor_on_an_unconnected_node_is_cancelled_in_the_cib(void **state)
{
    begin_dc();
    add_remote_node();
    record("monitor", "far", .interval = 10000);
    plan("cancel", "far", .interval = 10000, .meta = "CRM_meta_operation='monitor' CRM_meta_call_id='1'");
    carry_out("do_shutdown", "node3", .element = "crm_event", .meta = "CRM_meta_op_no_wait='true'");
    assert_true(did("do_shutdown"));
    assert_true(did("cib_delete[contains(@section, 'r_monitor_10000')]"));
}

/* ---- an election or a join while r is promoted ---- */

static void begin_slow_promotion(void)
{
    begin_dc();
    hold("run");
    plan("promote", "node1");
    plan("start", "node2", .rsc = "app", .after = 1);
    carry_out("notify", "node1", .after = 1, .priority = 1000000);
}

static void a_transition_outlives_an_election_of_the_same_dc(void **state)
{
    begin_slow_promotion();
    crmd_cib_replaced(solo.core, -1);
    settle();
    take_over();
    assert_false(did("pe_calc"));
    answer(OCF_OK);
    assert_true(did("run[@task='notify']") && did("pe_calc"));
    assert_false(sent("start"));
    assert_state("S_IDLE");
}

static void the_dc_notifies_while_a_node_joins(void **state)
{
    begin_slow_promotion();
    hear(3, "join_announce", "", "");
    assert_state("S_INTEGRATION");
    answer(OCF_OK);
    assert_true(did("run[@task='notify']"));
}

static void a_member_notifies_during_an_election(void **state)
{
    begin_member();
    hear_vote(2, 10 * OWN_CPU_S);
    assert_state("S_PENDING");
    dc_requests("start", "node1");
    assert_false(did("run"));
    dc_requests("notify", "node1");
    assert_true(did("run[@task='notify']"));
}

/* ---- what an earlier DC has begun ---- */

#define PENDING .uuid = UPSTREAM_UUID, .status = EXEC_PENDING, .rc = OCF_UNKNOWN

/* What depends on a service must not start while that stops. */
static void what_another_dc_asked_for_is_planned_with(void **state)
{
    begin_member();
    hold("run");
    dc_requests("stop", "node1");
    node_vanishes(2);
    take_over();
    assert_true(input_has("//lrm_rsc_op[@operation='stop'][@under-way]"));
}

#define AWAITED "//lrm_rsc_op[@under-way]"

static void the_dc_decides_by_itself_when_a_result_counts_as_lost(void **state)
{
    begin_dc();
    set_option("cluster-recheck-interval", "0");
    record("start", "node2", PENDING, .more = text("last-rc-change='%d'", WALL_START));
    carry_out("start", "node2", .held_by = "r");
    assert_true(input_has(AWAITED));
    plan("start", "node2");
    pass(9 * MINUTE);
    assert_false(sent("start"));
    pass(MINUTE + 5000);
    assert_true(sent("start") && !input_has(AWAITED));
}

static void no_result_counts_as_lost_before_its_timeout(void **state)
{
    begin_dc();
    cib_modify("resources", "<primitive id='r' class='ocf' type='Dummy'><operations>"
                            "<op id='o' name='start' interval='0' timeout='1h'/></operations></primitive>");
    record("start", "node2", PENDING, .more = text("last-rc-change='%d'", WALL_START));
    pass(59 * MINUTE);
    run_plan();
    assert_true(input_has(AWAITED));
    pass(12 * MINUTE);
    run_plan();
    assert_false(input_has(AWAITED));
}

static void a_held_action_is_skipped_and_the_result_brings_a_decision(void **state)
{
    begin_dc();
    record("stop", "node2", PENDING);
    carry_out("delete", "node2", .held_by = "r");
    assert_false(sent("delete") || did("pe_calc"));
    assert_logged("Skipped=1, Incomplete=0, Source=input): Stopped");
    record("stop", "node2", .uuid = UPSTREAM_UUID, .status = EXEC_ERROR, .rc = 1);
    assert_true(input_has("//lrm_rsc_op[@rc-code=1]"));
}

/* The state of a remote node names no controller. */
static void what_a_remote_node_is_doing_is_awaited(void **state)
{
    begin_dc();
    add_remote_node();
    record("stop", "far", PENDING);
    run_plan();
    assert_true(input_has(AWAITED));
    record("stop", "far", .uuid = UPSTREAM_UUID);
    assert_false(input_has(AWAITED));
}

/* The scheduler holds starts and shutdowns for probes only for a DC that keeps claims. */
static void the_input_says_that_claims_are_kept_although_there_is_none(void **state)
{
    begin_dc();
    run_plan();
    assert_true(input_has("//claims[@dc=../../@dc-uuid][not(claim)]"));
}

/* Whatever began now, the next failure would have to wait for it. */
static void a_recovery_waits_for_the_actions_in_flight(void **state)
{
    begin_dc();
    carry_out("start", "node2");
    record("start", "node2", .status = EXEC_PENDING, .rc = OCF_UNKNOWN);
    record("monitor", "node3", .rsc = "s", .interval = 10000, .rc = OCF_NOT_RUNNING, .uuid = UPSTREAM_UUID);
    pass(10000);
    assert_false(did("pe_calc"));
    finish(1, OCF_OK);
    assert_true(did("pe_calc"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_resource_is_started_and_monitored),
        cmocka_unit_test(a_probe_logs_the_parameters_as_text_without_secrets),
        cmocka_unit_test(only_the_own_dc_is_obeyed),
        cmocka_unit_test(a_failed_start_is_recorded_and_counted),
        cmocka_unit_test(a_monitor_fails_later),
        cmocka_unit_test(a_failed_promotion_waits_for_the_recheck),
        cmocka_unit_test(a_controller_ends_with_its_executor),
        cmocka_unit_test(an_action_is_lost_after_its_timeout_and_the_cluster_delay),
        cmocka_unit_test(a_long_transition_logs_what_it_waits_for),
        cmocka_unit_test(an_action_on_a_lost_node_is_not_awaited),
        cmocka_unit_test(a_monitor_on_an_unconnected_node_is_cancelled_in_the_cib),
        cmocka_unit_test(a_transition_outlives_an_election_of_the_same_dc),
        cmocka_unit_test(the_dc_notifies_while_a_node_joins),
        cmocka_unit_test(a_member_notifies_during_an_election),
        cmocka_unit_test(the_dc_decides_by_itself_when_a_result_counts_as_lost),
        cmocka_unit_test(no_result_counts_as_lost_before_its_timeout),
        cmocka_unit_test(what_another_dc_asked_for_is_planned_with),
        cmocka_unit_test(a_held_action_is_skipped_and_the_result_brings_a_decision),
        cmocka_unit_test(the_input_says_that_claims_are_kept_although_there_is_none),
        cmocka_unit_test(a_recovery_waits_for_the_actions_in_flight),
        cmocka_unit_test(what_a_remote_node_is_doing_is_awaited),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
