/* Stories of controllers that leave: members, the DC, and what may die meanwhile. */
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

/* beside: further synapses */
static void graph_shutdown_beside(vcluster_t *vc, const char *node, const char *beside)
{
    char *graph = NULL;

    assert_true(
        asprintf(&graph,
                 "<synapse id='0'><action_set><crm_event id='1' operation='do_shutdown' "
                 "operation_key='do_shutdown-node%s' on_node='node%s' on_node_uuid='%s'>"
                 "<attributes CRM_meta_op_no_wait='true'/><downed><node id='%s'/></downed></crm_event>"
                 "</action_set><inputs/></synapse>%s",
                 node, node, node, node, beside) > 0);
    vc_next_graph(vc, graph);
    free(graph);
}

static void graph_shutdown(vcluster_t *vc, const char *node)
{
    graph_shutdown_beside(vc, node, "");
}

/* The exit status of node3 after a graph that probes a resource there and shuts the node down. */
static int leave_beside_probe(int probe_result)
{
    vcluster_t *vc = cluster_of(3);
    char *probe = rsc_op(2, "r", "monitor", 0, 7, "3", "");
    g_autofree char *synapse =
        g_strdup_printf("<synapse id='1'><action_set>%s</action_set><inputs/></synapse>", probe);
    int status;

    vc_shutdown(vc, 3);
    vc_run(vc, 1000);
    vc_operation(vc, "r", "monitor", probe_result, 2000);
    graph_shutdown_beside(vc, "3", synapse);
    poke(vc, 1);
    vc_run(vc, MINUTE);
    status = vc_exit_status(vc, 3);
    free(probe);
    vc_free(vc);
    return status;
}

static void a_node_leaves_only_when_its_probes_found_nothing(void **state)
{
    (void)state;
    assert_int_equal(leave_beside_probe(7), 0);
    assert_int_equal(leave_beside_probe(0), -1);
}

/* The next DC must not take it for one that left in good order, or its services are started a second time. */
static void a_node_vanishes_before_the_dc_leaves(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_crash(vc, 3);
    vc_run(vc, 2000);
    graph_shutdown(vc, "1");
    vc_shutdown(vc, 1);
    vc_run(vc, MINUTE);
    assert_string_equal(dc_of(vc, 2), "node2");
    value_is(vc, 2, "//node_state[@id='3']", "expected", "member");
    vc_free(vc);
}

/* The scheduler fences a member of the ring that has no controller. */
static void the_dc_waits_for_the_controller_of_a_rebooted_node(void **state)
{
    vcluster_t *vc = cluster_of(3);
    unsigned calls = vc_scheduler_calls(vc);

    (void)state;
    vc_reboot(vc, 3);
    vc_run(vc, 2500);
    assert_int_equal(vc_scheduler_calls(vc), calls);
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    assert_string_equal(vc_scheduler_given(vc, "//node_state[@id='3']", "join"), "member");

    vc_reboot(vc, 3);
    vc_run(vc, 3500);
    assert_string_equal(vc_scheduler_given(vc, "//node_state[@id='3']", "crmd"), "offline");
    vc_free(vc);
}

static void the_dc_waits_for_a_controller_that_crashed(void **state)
{
    vcluster_t *vc = cluster_of(3);
    unsigned calls = vc_scheduler_calls(vc);

    (void)state;
    vc_kill_controller(vc, 3);
    vc_run(vc, 1500);
    assert_int_equal(vc_scheduler_calls(vc), calls);
    vc_start(vc, 3);
    vc_run(vc, 1000);
    assert_string_equal(vc_scheduler_given(vc, "//node_state[@id='3']", "crmd"), "online");
    vc_free(vc);
}

static void the_dc_does_not_wait_for_a_lost_node(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_crash(vc, 3);
    vc_run(vc, 500);
    assert_string_equal(vc_scheduler_given(vc, "//node_state[@id='3']", "in_ccm"), "false");
    vc_free(vc);
}

static void a_member_leaves(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_shutdown(vc, 3);
    vc_run(vc, 1000);
    assert_non_null(vc_attribute(vc, "node3", "shutdown"));
    graph_shutdown(vc, "3");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Transition 1 aborted by status-3-4232446817 doing create shutdown=1700000060: "
                 "Transient attribute change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
                 "node1 Transition 2 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node3 S_NOT_DC -> S_STOPPING (I_STOP)\n"
                 "node3 exits with 0\n"
                 "node1 Transition 3 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_int_equal(vc_exit_status(vc, 3), 0);
    value_is(vc, 1, "//node_state[@id='3']", "expected", "down");
    vc_free(vc);
}

/* Its power failed after it had asked to be stopped. Others still remember that when it is back. */
static void a_returning_member_stays(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_shutdown(vc, 3);
    vc_run(vc, 1000);
    assert_string_not_equal(vc_attribute(vc, "node3", "shutdown"), "");
    vc_crash(vc, 3);
    vc_run(vc, 5000);
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    state_is(vc, 3, "S_NOT_DC");
    assert_string_equal(vc_attribute(vc, "node3", "shutdown"), "");
    vc_free(vc);
}

/* Its first controller gave up during the operation, and nobody heard how that ended. The next one joins,
 * says as what r may run there, and wants to leave; the launcher's signal tells it nothing new. */
static void a_new_controller_leaves(const char *operation, const char *told)
{
    vcluster_t *vc = cluster_of(3);
    char *status = g_strdup_printf(
        "<status><node_state id='3'><lrm id='3'><lrm_resources><lrm_resource id='r'>"
        "<lrm_rsc_op id='r_last_0' operation='%s' operation_key='r_%s_0' call-id='9' "
        "rc-code='1' op-status='8'/></lrm_resource></lrm_resources></lrm></node_state></status>",
        operation, operation);

    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    vc_cib_modify(vc, 1, "status", status);
    vc_run(vc, 1000);
    vc_crash(vc, 3);
    vc_run(vc, 1000);
    vc_start_leaving(vc, 3);
    vc_run(vc, MINUTE);
    vc_shutdown(vc, 3);
    vc_run(vc, MINUTE);
    state_is(vc, 3, "S_NOT_DC");
    assert_string_not_equal(vc_attribute(vc, "node3", "shutdown"), "");
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']", "operation_key", told);
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']", "op-status", "0");
    /* before the first call of a new executor, which may be a live migration */
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']", "call-id", "0");
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_monitor_10000']", "id", NULL);
    graph_shutdown(vc, "3");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    assert_int_equal(vc_exit_status(vc, 3), 0);
    g_free(status);
    vc_free(vc);
}

static void a_new_controller_leaves_after_a_stop(void **state)
{
    (void)state;
    a_new_controller_leaves("stop", "r_start_0");
}

static void a_new_controller_leaves_after_a_demotion(void **state)
{
    (void)state;
    a_new_controller_leaves("demote", "r_promote_0");
}

/* The service may have arrived by live migration since, and who knew of that may be gone. */
static void a_new_controller_does_not_repeat_what_was_not_running(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_cib_modify(vc, 1, "status",
                  "<status><node_state id='3'><lrm id='3'><lrm_resources><lrm_resource id='r'>"
                  "<lrm_rsc_op id='r_last_0' operation='monitor' operation_key='r_monitor_0' call-id='9' "
                  "rc-code='7' op-status='0'/></lrm_resource></lrm_resources></lrm></node_state></status>");
    vc_run(vc, 1000);
    vc_crash(vc, 3);
    vc_run(vc, 1000);
    vc_start_leaving(vc, 3);
    vc_run(vc, MINUTE);
    state_is(vc, 3, "S_NOT_DC");
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']", "id", NULL);
    vc_free(vc);
}

/* A stop has not failed when its call tells that the executor is dead: the next controller asks for it. */
static void the_executor_dies_while_the_dc_leaves(void **state)
{
    vcluster_t *vc = cluster_of(2);
    char *stop = rsc_op(1, "r", "stop", 0, 0, "1", ""), *graph = NULL;

    (void)state;
    graph_start_and_monitor(vc, "r", "1");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    assert_true(asprintf(&graph, "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>", stop) > 0);
    vc_next_graph(vc, graph);
    vc_executor(vc, 1, false);
    vc_shutdown(vc, 1);
    vc_run(vc, MINUTE);
    assert_int_equal(vc_exit_status(vc, 1), 1);
    value_is(vc, 2, "//node_state[@id='1']//lrm_rsc_op[@id='r_last_0']", "operation_key", "r_start_0");
    value_is(vc, 2, "//node_state[@id='1']//lrm_rsc_op[@id='r_last_failure_0']", "id", NULL);
    free(graph);
    free(stop);
    vc_free(vc);
}

/* It may still run what it was to stop first, so it has not left in good order. */
static void the_dc_fails_while_it_leaves(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_shutdown(vc, 1);
    vc_run(vc, 1000);
    vc_crash(vc, 2);
    vc_run(vc, 5000);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    state_is(vc, 2, "S_NOT_DC");
    assert_true(vc_is_leaving(vc, 1));
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    value_is(vc, 2, "//node_state[@id='1']", "expected", "member");
    vc_free(vc);
}

static void the_dc_leaves(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    graph_shutdown(vc, "1");
    vc_shutdown(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_IDLE -> S_POLICY_ENGINE (I_SHUTDOWN)\n"
                 "node1 Transition 1 aborted by status-1-4232446817 doing create shutdown=1700000060: "
                 "Transient attribute change\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_STOPPING (I_STOP)\n"
                 "node1 exits with 0\n"
                 "node2 S_NOT_DC -> S_ELECTION (I_ELECTION)\n"
                 "node2 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
                 "node2 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
                 "node2 Finalizing join-1 for 1 nodes (using our CIB)\n"
                 "node2 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
                 "node2 Transition -1 aborted: Peer Cancelled\n"
                 "node2 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node2 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node2 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_int_equal(vc_exit_status(vc, 1), 0);
    value_is(vc, 2, "//node_state[@id='1']", "expected", "down");
    state_is(vc, 2, "S_IDLE");
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_vanishes_before_the_dc_leaves),
        cmocka_unit_test(the_dc_waits_for_the_controller_of_a_rebooted_node),
        cmocka_unit_test(the_dc_waits_for_a_controller_that_crashed),
        cmocka_unit_test(the_dc_does_not_wait_for_a_lost_node),
        cmocka_unit_test(a_member_leaves),
        cmocka_unit_test(a_node_leaves_only_when_its_probes_found_nothing),
        cmocka_unit_test(a_returning_member_stays),
        cmocka_unit_test(a_new_controller_leaves_after_a_stop),
        cmocka_unit_test(a_new_controller_leaves_after_a_demotion),
        cmocka_unit_test(a_new_controller_does_not_repeat_what_was_not_running),
        cmocka_unit_test(the_executor_dies_while_the_dc_leaves),
        cmocka_unit_test(the_dc_fails_while_it_leaves),
        cmocka_unit_test(the_dc_leaves),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
