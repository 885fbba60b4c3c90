/* Scenarios of several controllers: fencing, and the time that a recovery takes. */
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

static long long second_of(vcluster_t *vc, const char *node_state, const char *attribute)
{
    const char *value = vc_cib_get(vc, 2, node_state, attribute);

    return value ? atoll(value) : -1;
}

/* The DC that began is not the one that ends it: what is known of the time survives that. */
static void a_recovery_is_timed(void **state)
{
    static const char dc[] = "//node_state[@id='1']", left[] = "//node_state[@id='4']";
    vcluster_t *vc = cluster_of(4);

    vc_shutdown(vc, 4);
    vc_run(vc, MINUTE);
    vc_operation(vc, "r", "start", 0, 7000);
    graph_start_and_monitor(vc, "r", "3");
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    assert_true(second_of(vc, dc, "lost") > 0);
    assert_true(second_of(vc, dc, "recovered") - second_of(vc, dc, "lost") >= 7);
    assert_true(second_of(vc, dc, "recovered") - second_of(vc, dc, "lost") <= 20);
    value_is(vc, 2, left, "lost", NULL);

    char *recovered = g_strdup(vc_cib_get(vc, 2, dc, "recovered"));

    vc_operation(vc, "r", "start", 0, 50);
    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 2);
    vc_run(vc, MINUTE);
    value_is(vc, 2, dc, "recovered", recovered); /* later starts have nothing to do with it */
    g_free(recovered);
    vc_free(vc);
}

static void graph_fence(vcluster_t *vc, const char *node)
{
    char *graph = NULL;

    assert_true(
        asprintf(&graph,
                 "<synapse id='0'><action_set><crm_event id='1' operation='stonith' "
                 "operation_key='stonith-node%s-reboot' on_node='node%s' on_node_uuid='%s'>"
                 "<attributes CRM_meta_stonith_action='reboot'/><downed><node id='%s'/></downed></crm_event>"
                 "</action_set><inputs/></synapse>",
                 node, node, node, node) > 0);
    vc_next_graph(vc, graph);
    free(graph);
}

static void a_node_is_fenced(void **state)
{
    vcluster_t *vc = cluster_of(3);

    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Requesting fencing (reboot) of node node3\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//node_state[@id='3']", "expected", "down");
    value_is(vc, 1, "//node_state[@id='3']", "join", "down");
    value_is(vc, 1, "//node_state[@id='3']/lrm", "id", NULL);
    vc_free(vc);
}

/* A fence handler of DRBD waits for the fencing only if it finds this pair. */
static void a_lost_node_is_down_but_expected(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//node_state[@id='3']", "join", "down");
    value_is(vc, 1, "//node_state[@id='3']", "expected", "member");
    vc_free(vc);
}

static void no_device_can_fence(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_fencing(vc, false);
    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Requesting fencing (reboot) of node node3\n"
                 "node1 Transition 2 aborted: Stonith failed\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    state_is(vc, 1, "S_IDLE");
    vc_free(vc);
}

/* The transition that asked for the fencing ends without its result, so the node can be put to work again. */
static void returns_before_the_answer(vcluster_t *vc)
{
    crmd_fencer_lost(vc_core(vc, 1));
    vc_start(vc, 3);
    vc_run(vc, 20000);
}

static void fence_slowly(vcluster_t *vc, bool returns)
{
    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, 10000);
    if (returns) {
        returns_before_the_answer(vc);
        value_is(vc, 1, "//node_state[@id='3']", "expected", "member");
        vc_crash(vc, 3);
    }
    vc_run(vc, 2 * MINUTE);
}

/* It was up again when its agent answered, and was lost once more: its services may run. But it is not fenced
 * for ever. */
static void a_fence_agent_answers_late(void **state)
{
    static const char node[] = "//node_state[@id='3']";

    for (int returns = 0; returns < 2; returns++) {
        vcluster_t *vc = cluster_of(3);

        vc_slow_fencing(vc, MINUTE);
        fence_slowly(vc, returns);
        value_is(vc, 1, node, "expected", returns ? "member" : "down");
        fence_slowly(vc, returns);
        value_is(vc, 1, node, "expected", "down");
        vc_free(vc);
    }
}

/* Also the second answer comes late, when the node is at work again. */
static void a_node_outlives_its_second_fencing(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_slow_fencing(vc, MINUTE);
    fence_slowly(vc, true);
    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, 10000);
    returns_before_the_answer(vc);
    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 1);
    vc_run(vc, 2 * MINUTE);
    value_is(vc, 1, "//node_state[@id='3']", "expected", "member");
    value_is(vc, 1, "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']", "operation", "start");
    vc_free(vc);
}

/* A node that returns and gets no offer calls an election. The DC wins it, and gives the node nothing to run
 * before the answer, which therefore counts. */
static void an_election_does_not_end_the_wait_for_a_fencing(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_slow_fencing(vc, MINUTE);
    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, 10000);

    unsigned votes = vc_votes(vc);

    graph_start_and_monitor(vc, "r", "3");
    vc_start(vc, 3);
    vc_run(vc, 30000);
    assert_true(vc_votes(vc) > votes);
    value_is(vc, 1, "//node_state[@id='3']//lrm_resource", "id", NULL);
    vc_next_graph(vc, "");
    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//node_state[@id='3']", "expected", "down");
    state_is(vc, 1, "S_IDLE");
    vc_free(vc);
}

/* It is an earlier DC, with the process id of this one. */
static void fencing_for_another_client_ends_late(void **state)
{
    struct crmd_fence_event notice = {
        .target = "node3",
        .action = "reboot",
        .client = "pacemaker-controld.1",
        .origin = "node2",
        .id = "x",
        .operation = "st_notify_fence",
    };
    vcluster_t *vc = cluster_of(3);

    vc_crash(vc, 3);
    vc_run(vc, 10000);
    for (int returned = 1; returned >= 0; returned--) {
        notice.target_joined = returned;
        crmd_fence_notify(vc_core(vc, 1), &notice);
        vc_run(vc, 4000);
        value_is(vc, 1, "//node_state[@id='3']", "expected", returned ? "member" : "down");
    }
    vc_free(vc);
}

/* The DC has asked again for a node that was back and is lost again. The first answer proves nothing. */
static void an_earlier_request_of_the_dc_ends_late(void **state)
{
    const struct crmd_fence_event earlier = {
        .target = "node3",
        .action = "reboot",
        .client = "pacemaker-controld.1",
        .origin = "node1",
        .id = "x",
        .operation = "st_notify_fence",
        .target_joined = true,
    };
    vcluster_t *vc = cluster_of(3);

    vc_slow_fencing(vc, MINUTE);
    graph_fence(vc, "3");
    poke(vc, 1);
    vc_run(vc, 10000);
    crmd_fence_notify(vc_core(vc, 1), &earlier);
    vc_run(vc, 4000);
    value_is(vc, 1, "//node_state[@id='3']", "expected", "member");
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//node_state[@id='3']", "expected", "down");
    vc_free(vc);
}

/* A fencing that began after the node had started is not meant for its earlier life. */
static void an_idle_node_is_told_of_its_fencing(void **state)
{
    const struct crmd_fence_event notice = {
        .target = "node3",
        .action = "off",
        .client = "stonith_admin.1",
        .origin = "node2",
        .id = "x",
        .operation = "st_notify_fence",
        .age_ms = MINUTE,
    };

    for (int late = 0; late <= 1; late++) {
        vcluster_t *vc = cluster_of(3);

        vc_crash(vc, 3);
        vc_run(vc, 2 * MINUTE);
        vc_start_first(vc, 3);
        vc_run(vc, late ? MINUTE + 10000 : 10000);
        crmd_fence_notify(vc_core(vc, 3), &notice);
        vc_run(vc, 1000);
        assert_int_equal(vc_exit_status(vc, 3), late ? 100 : 75);
        vc_free(vc);
    }
}

/* The others start its services elsewhere now. */
static void a_fenced_node_that_runs_a_service_does_not_join_again(void **state)
{
    vcluster_t *vc = cluster_of(3);

    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    vc_start_first(vc, 3);
    vc_run(vc, 10000);
    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_fence_by_hand(vc, 3);
    assert_int_equal(vc_exit_status(vc, 3), 100);
    vc_free(vc);
}

/* Each loss counts, however soon after the one before. */
static void a_node_is_lost_twice(void **state)
{
    static const char lost[] = "//node_state[@id='3']";
    vcluster_t *vc = cluster_of(3);

    vc_crash(vc, 3);
    vc_run(vc, 10000);
    vc_start(vc, 3);
    vc_run(vc, 10000);

    long long first = second_of(vc, lost, "lost");

    assert_true(first > 0);
    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    assert_true(second_of(vc, lost, "lost") >= first + 10);
    assert_true(second_of(vc, lost, "lost") <= first + 30);
    assert_true(second_of(vc, lost, "recovered") >= second_of(vc, lost, "lost"));
    vc_free(vc);
}

/* Something else that starts meanwhile does not end it. */
static void a_recovery_waits_for_fencing(void **state)
{
    static const char lost[] = "//node_state[@id='3']";
    vcluster_t *vc = cluster_of(3);

    vc_fencing(vc, false);
    graph_fence(vc, "3");
    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//lrm_resource[@id='r']", "id", "r");
    value_is(vc, 1, lost, "recovered", NULL);

    vc_fence_by_hand(vc, 3);
    vc_run(vc, MINUTE);
    assert_true(second_of(vc, lost, "recovered") - second_of(vc, lost, "lost") >= 100);
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_recovery_is_timed),
        cmocka_unit_test(a_node_is_fenced),
        cmocka_unit_test(a_lost_node_is_down_but_expected),
        cmocka_unit_test(no_device_can_fence),
        cmocka_unit_test(a_fence_agent_answers_late),
        cmocka_unit_test(a_node_outlives_its_second_fencing),
        cmocka_unit_test(an_election_does_not_end_the_wait_for_a_fencing),
        cmocka_unit_test(fencing_for_another_client_ends_late),
        cmocka_unit_test(an_earlier_request_of_the_dc_ends_late),
        cmocka_unit_test(an_idle_node_is_told_of_its_fencing),
        cmocka_unit_test(a_fenced_node_that_runs_a_service_does_not_join_again),
        cmocka_unit_test(a_node_is_lost_twice),
        cmocka_unit_test(a_recovery_waits_for_fencing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
