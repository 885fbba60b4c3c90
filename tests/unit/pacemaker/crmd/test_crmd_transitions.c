/* Scenarios of several controllers: the DC runs, aborts and replaces transitions. */
#define _GNU_SOURCE 1
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"

/* Further attempts of the cluster's own would use up migration-threshold. */
static void a_failed_promotion_waits_for_the_recheck(void **state)
{
    vcluster_t *vc = cluster_of(1);
    unsigned calls;

    vc_operation(vc, "r", "promote", 1, 200);
    vc_operation(vc, "r", "start", 0, 500);
    next_action(vc, rsc_op(1, "r", "promote", 0, 0, "1", "CRM_meta_name='promote'"));
    poke(vc, 1);
    vc_run(vc, 100);
    next_action(vc, rsc_op(1, "r", "start", 0, 0, "1", "CRM_meta_name='start'"));
    vc_run(vc, 900);
    calls = vc_scheduler_calls(vc);
    vc_run(vc, 14 * MINUTE);
    assert_int_equal(vc_scheduler_calls(vc), calls);
    vc_run(vc, 2 * MINUTE);
    assert_int_equal(vc_scheduler_calls(vc), calls + 1);
    vc_free(vc);
}

static void a_resource_is_started_and_monitored(void **state)
{
    vcluster_t *vc = cluster_of(2);
    const char *start = "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']";
    const char *monitor = "//node_state[@id='2']//lrm_rsc_op[@id='r_monitor_10000']";

    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating start operation r_start_0 on node2\n"
                 "node2 Result of start operation for r on node2: ok\n"
                 "node1 Transition 2 action 1 (r_start_0 on node2) confirmed: ok\n"
                 "node1 Initiating monitor operation r_monitor_10000 on node2\n"
                 "node2 Result of monitor operation for r on node2: ok\n"
                 "node1 Transition 2 action 2 (r_monitor_10000 on node2) confirmed: ok\n"
                 "node1 Transition 2 (Complete=2, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, start, "operation_key", "r_start_0");
    value_is(vc, 1, start, "transition-magic", "0:0;1:2:0:00000001-0000-8000-0000-000000000000");
    value_is(vc, 1, start, "call-id", "1");
    value_is(vc, 1, start, "on_node", "node2");
    value_is(vc, 1, start, "op-digest", "6c40858de0a9ab143520439e33679af3");
    value_is(vc, 1, start, "op-force-restart", "  fake passwd  ");
    value_is(vc, 1, start, "op-secure-params", "  passwd  ");
    value_is(vc, 1, monitor, "interval", "10000");
    value_is(vc, 1, monitor, "op-digest", "68ec1086298c0c3572f7e0f449305a53");
    value_is(vc, 1, monitor, "op-force-restart", NULL);
    vc_free(vc);
}

/* Node2 was a DC out of reach, and what it asked for then comes now. */
static void only_its_own_dc_is_obeyed(void **state)
{
    vcluster_t *vc = cluster_of(3);

    for (int sender = 2; sender > 0; sender--) {
        g_autofree char *name = g_strdup_printf("node%d", sender);
        g_autofree char *action = rsc_op(1, "r", "start", 0, 0, "3", "");
        g_autofree char *request = g_strdup_printf(
            "<m t='crmd' subt='request' reference='r' crm_task='lrm_invoke' crm_sys_to='lrmd' src='%s' "
            "crm_sys_from='tengine' crm_host_to='node3'><crm_xml>%s</crm_xml></m>",
            name, action);

        vc_inject(vc, 3, name, request);
        vc_run(vc, 5000);
        value_is(vc, 1, "//lrm_rsc_op[@id='r_last_0']", "operation", sender == 1 ? "start" : NULL);
    }
    vc_free(vc);
}

static void a_start_fails(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_operation(vc, "r", "start", 1, 50);
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating start operation r_start_0 on node2\n"
                 "node2 Result of start operation for r on node2: error\n"
                 "node1 Transition 2 aborted by operation r_start_0 'start' on node2: Event failed\n"
                 "node1 Transition 2 action 1 (r_start_0 on node2): expected 'ok' but got 'error'\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=1, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
                 "node1 Transition 3 aborted by status-2-1866208397 doing create "
                 "last-failure-r#start_0=1700000060: Transient attribute change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 Transition 3 aborted by status-2-3747554422 doing create "
                 "fail-count-r#start_0=INFINITY: Transient attribute change\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_string_equal(vc_attribute(vc, "node2", "fail-count-r#start_0"), "INFINITY");
    assert_non_null(vc_attribute(vc, "node2", "last-failure-r#start_0"));
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "rc-code", "1");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_0']", "rc-code", "1");
    vc_free(vc);
}

/* A call tells that the executor is gone, before the connection does. */
static void a_controller_ends_with_its_executor(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_executor(vc, 1, false);
    graph_start_and_monitor(vc, "r", "1");
    poke(vc, 1);
    vc_run(vc, 5000);
    assert_int_equal(vc_exit_status(vc, 1), 1);
    vc_free(vc);
}

static void a_monitor_fails_later(void **state)
{
    vcluster_t *vc = cluster_of(2);

    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_forget(vc);
    vc_monitor_result(vc, 2, "r", 7);
    vc_run(vc, 5000);
    story_is(vc,
             "node2 Result of monitor operation for r on node2: not running\n"
             "node1 Transition 2 aborted by operation r_monitor_10000 'monitor' on node2: Change in "
             "recurring result\n"
             "node1 Transition 2 action 2 (r_monitor_10000 on node2): expected 'ok' but got 'not running'\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 3 aborted by status-2-754350472 doing create "
             "last-failure-r#monitor_10000=1700000065: Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 Transition 3 aborted by status-2-2762609713 doing create "
             "fail-count-r#monitor_10000=1: Transient attribute change\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_string_equal(vc_attribute(vc, "node2", "fail-count-r#monitor_10000"), "value++");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_monitor_10000']", "rc-code", "0");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "rc-code", "7");
    vc_free(vc);
}

/* node 3 has much to do: it gets one action at a time, the others go on */
static void a_busy_node_does_not_stop_the_others(void **state)
{
    vcluster_t *vc = cluster_of(3);
    const char *const place[] = {"3", "3", "2", "1"};
    GString *graph = g_string_new("");

    vc_inject(vc, 1, "node3",
              "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='throttle' src='node3' "
              "crm_sys_to='crmd' crm_sys_from='crmd' crm-limit-mode='256' crm-limit-max='8'/>");
    for (int i = 0; i < 4; i++) {
        char name[] = {(char)('a' + i), '\0'};
        char *start = rsc_op(i + 1, name, "start", 0, 0, place[i], "CRM_meta_name='start'");

        vc_operation(vc, name, "start", 0, 1000);
        g_string_append_printf(graph, "<synapse id='%d'><action_set>%s</action_set><inputs/></synapse>", i,
                               start);
        free(start);
    }
    vc_next_graph(vc, graph->str);
    poke(vc, 1);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating start operation a_start_0 on node3\n"
                 "node1 Initiating start operation c_start_0 on node2\n"
                 "node1 Initiating start operation d_start_0 locally on node1\n"
                 "node1 Result of start operation for d on node1: ok\n"
                 "node3 Result of start operation for a on node3: ok\n"
                 "node2 Result of start operation for c on node2: ok\n"
                 "node1 Transition 2 action 4 (d_start_0 on node1) confirmed: ok\n"
                 "node1 Transition 2 action 1 (a_start_0 on node3) confirmed: ok\n"
                 "node1 Transition 2 action 3 (c_start_0 on node2) confirmed: ok\n"
                 "node1 Initiating start operation b_start_0 on node3\n"
                 "node3 Result of start operation for b on node3: ok\n"
                 "node1 Transition 2 action 2 (b_start_0 on node3) confirmed: ok\n"
                 "node1 Transition 2 (Complete=4, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    g_string_free(graph, TRUE);
    vc_free(vc);
}

/* Nobody remembers that it runs, nor what runs in it: that once was started beside it. */
static void a_start_waits_for_probes_of_virtual_machines(void **state)
{
    vcluster_t *vc = cluster_of(2);
    char *probe = rsc_op(1, "vm", "monitor", 0, 7, "2", ""), *start = rsc_op(2, "r", "start", 0, 0, "1", "");
    char *graph = NULL, *story;

    vc_cib_modify(vc, 1, "resources",
                  "<primitive id='vm' class='ocf' provider='heartbeat' type='VirtualDomain'><meta_attributes "
                  "id='vm-meta'><nvpair id='vm-guest' name='remote-node' value='guest'/></meta_attributes>"
                  "</primitive>");
    vc_operation(vc, "vm", "monitor", 0, 2000);
    assert_true(asprintf(&graph,
                         "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
                         "<synapse id='1'><action_set>%s</action_set><inputs/></synapse>",
                         probe, start) > 0);
    vc_run(vc, MINUTE);
    vc_next_graph(vc, graph);
    vc_forget(vc);
    poke(vc, 1);
    vc_run(vc, MINUTE);
    story = vc_story(vc);
    assert_non_null(strstr(story, "Result of monitor operation for vm on node2: ok"));
    assert_null(strstr(story, "r_start_0"));
    free(story);
    free(graph);
    free(start);
    free(probe);
    vc_free(vc);
}

static void an_action_is_lost(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_operation(vc, "r", "start", -1, 0);
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 79000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating start operation r_start_0 on node2\n");
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 2 aborted: Action lost\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=1, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//node_state[@id='2']//lrm_rsc_op[@id='r_last_failure_0']", "op-status", "2");
    vc_free(vc);
}

/* r is being started on node1 when something changes and the scheduler has this graph. */
static vcluster_t *change_while_r_starts(const char *first, const char *then)
{
    vcluster_t *vc = cluster_of(2);
    char *text = NULL;

    vc_operation(vc, "r", "start", 0, 3000);
    graph_start_and_monitor(vc, "r", "1");
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_forget(vc);
    assert_true(asprintf(&text,
                         "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
                         "<synapse id='1'><action_set>%s</action_set><inputs/></synapse>",
                         first, then) > 0);
    vc_next_graph(vc, text);
    free(text);
    poke(vc, 1);
    vc_run(vc, 5000);
    return vc;
}

static void an_action_under_way_goes_on_in_the_next_graph(void **state)
{
    char *start = rsc_op(7, "r", "start", 0, 0, "1", "CRM_meta_under_way='true'");
    char *other = rsc_op(8, "s", "start", 0, 0, "2", "");
    vcluster_t *vc = change_while_r_starts(start, other);

    story_is(vc, "node1 Transition 2 aborted by poke-1 doing modify poke=3: Configuration change\n"
                 "node1 Transition 2 goes on as 3\n"
                 "node1 Transition 2 (Complete=0, Pending=1, Fired=0, Skipped=0, Incomplete=1, "
                 "Source=input): Stopped\n"
                 "node1 Initiating start operation s_start_0 on node2\n"
                 "node2 Result of start operation for s on node2: ok\n"
                 "node1 Transition 3 action 8 (s_start_0 on node2) confirmed: ok\n"
                 "node1 Result of start operation for r on node1: ok\n"
                 "node1 Transition 2 action 1 (r_start_0 on node1) confirmed: ok\n"
                 "node1 Transition 3 (Complete=2, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    free(start);
    free(other);
    vc_free(vc);
}

static void a_start_that_is_not_wanted_ends_before_the_stop(void **state)
{
    char *stop = rsc_op(7, "r", "stop", 0, 0, "1", ""), *other = rsc_op(8, "s", "start", 0, 0, "2", "");
    vcluster_t *vc = change_while_r_starts(stop, other);

    story_is(vc, "node1 Transition 2 aborted by poke-1 doing modify poke=3: Configuration change\n"
                 "node1 Transition 2 goes on as 3\n"
                 "node1 Transition 2 (Complete=0, Pending=1, Fired=0, Skipped=0, Incomplete=1, "
                 "Source=input): Stopped\n"
                 "node1 Initiating start operation s_start_0 on node2\n"
                 "node2 Result of start operation for s on node2: ok\n"
                 "node1 Transition 3 action 8 (s_start_0 on node2) confirmed: ok\n"
                 "node1 Result of start operation for r on node1: ok\n"
                 "node1 Transition 2 action 1 (r_start_0 on node1) confirmed: ok\n"
                 "node1 Initiating stop operation r_stop_0 locally on node1\n"
                 "node1 Result of stop operation for r on node1: ok\n"
                 "node1 Transition 3 action 7 (r_stop_0 on node1) confirmed: ok\n"
                 "node1 Transition 3 (Complete=3, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    free(stop);
    free(other);
    vc_free(vc);
}

/* The scheduler's first graph does not know the start. */
static void a_change_aborts_the_transition(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_operation(vc, "r", "start", 0, 3000);
    graph_start_and_monitor(vc, "r", "1");
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_forget(vc);
    poke(vc, 1);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 2 aborted by poke-1 doing modify poke=3: Configuration change\n"
                 "node1 Result of start operation for r on node1: ok\n"
                 "node1 Transition 2 action 1 (r_start_0 on node1) confirmed: ok\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=1, Incomplete=1, "
                 "Source=input): Stopped\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    vc_free(vc);
}

static void a_node_dies_with_an_action_pending(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_operation(vc, "r", "start", -1, 0);
    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_forget(vc);
    vc_crash(vc, 3);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 2 aborted: Node failure\n"
                 "node1 Transition 2 aborted: Node failure\n"
                 "node1 Transition 2 aborted: Node failure\n"
                 "node1 Transition 2 aborted by deletion of "
                 "/cib/status/node_state[@id='3']/transient_attributes[@id='3']: Transient attribute change\n"
                 "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=2, Incomplete=0, "
                 "Source=input): Stopped\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    vc_free(vc);
}

static void the_scheduler_sees_all_our_writes(void **state)
{
    vcluster_t *vc = cluster_of(3);
    unsigned calls = vc_scheduler_calls(vc);

    vc_cib_modify(vc, 2, "nodes",
                  "<node id='2'><instance_attributes id='nodes-2'>"
                  "<nvpair id='nodes-2-standby' name='standby' value='on'/></instance_attributes></node>");
    vc_run(vc, 3000);
    story_is(vc, "node1 Transition 1 aborted by instance_attributes.nodes-2 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_int_equal(vc_scheduler_calls(vc), calls + 1);
    vc_free(vc);
}

static void notices_about_disks_are_no_news(void **state)
{
    vcluster_t *vc = cluster_of(1);

    vc_cib_modify(vc, 1, "status", "<node_state id='1'><cib_unsaved since='5'/></node_state>");
    vc_cib_modify(vc, 1, "status", "<node_state id='1'><cib_unreplicated nodes='a'/></node_state>");
    vc_cib_modify(vc, 1, "status", "<node_state id='1'><cib_unreplicated nodes='b'/></node_state>");
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//cib_unreplicated", "nodes", "b");
    story_is(vc, "");
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_promotion_waits_for_the_recheck),
        cmocka_unit_test(a_resource_is_started_and_monitored),
        cmocka_unit_test(only_its_own_dc_is_obeyed),
        cmocka_unit_test(a_start_fails),
        cmocka_unit_test(a_controller_ends_with_its_executor),
        cmocka_unit_test(a_monitor_fails_later),
        cmocka_unit_test(a_busy_node_does_not_stop_the_others),
        cmocka_unit_test(a_start_waits_for_probes_of_virtual_machines),
        cmocka_unit_test(an_action_is_lost),
        cmocka_unit_test(an_action_under_way_goes_on_in_the_next_graph),
        cmocka_unit_test(a_start_that_is_not_wanted_ends_before_the_stop),
        cmocka_unit_test(a_change_aborts_the_transition),
        cmocka_unit_test(a_node_dies_with_an_action_pending),
        cmocka_unit_test(the_scheduler_sees_all_our_writes),
        cmocka_unit_test(notices_about_disks_are_no_news),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
