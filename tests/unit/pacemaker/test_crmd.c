/* Stories of controllers: start, join, failure of the DC and of members, partition, transitions, fencing.
 * Each says what is done and then, line by line, what the nodes did. */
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
#include "tests/unit/pacemaker/crmd_story.h"

/* ---- membership ---- */

static void one_node_starts_alone(void **state)
{
    vcluster_t *vc = vc_new(1, NULL);

    (void)state;
    vc_start(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node1 S_PENDING -> S_ELECTION (I_DC_TIMEOUT)\n"
             "node1 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
             "node1 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node1 Finalizing join-1 for 1 nodes (using our CIB)\n"
             "node1 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node1 Transition -1 aborted: Peer Cancelled\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 0 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 0 aborted by transient_attributes.1 'create': Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 1 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "/cib", "dc-uuid", "1");
    value_is(vc, 1, "/cib", "have-quorum", "1");
    value_is(vc, 1, "//node_state", "join", "member");
    value_is(vc, 1, "//node_state", "crmd", "online");
    value_is(vc, 1, "//nvpair[@name='cluster-name']", "value", "test");
    assert_string_equal(vc_attribute(vc, "node1", "#feature-set"), OWN_FEATURE_SET);
    vc_free(vc);
}

static void three_nodes_join(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    for (unsigned i = 1; i <= 3; i++) {
        vc_start(vc, i);
    }
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node2 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node3 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node1 S_PENDING -> S_ELECTION (I_DC_TIMEOUT)\n"
             "node1 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
             "node1 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node1 Finalizing join-1 for 3 nodes (using our CIB)\n"
             "node2 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node3 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node1 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node1 Transition -1 aborted: Peer Cancelled\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 0 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 0 aborted by transient_attributes.1 'create': Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 Transition 0 aborted by transient_attributes.2 'create': Transient attribute change\n"
             "node1 Transition 0 aborted by transient_attributes.3 'create': Transient attribute change\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 1 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    for (unsigned i = 1; i <= 3; i++) {
        assert_string_equal(crmd_dc(vc_core(vc, i)), "node1");
        assert_int_equal(crmd_is_dc(vc_core(vc, i)), i == 1);
    }
    value_is(vc, 2, "//node_state[@id='3']", "expected", "member");
    vc_free(vc);
}

/* Neither had taken the other in, and both took it for one that had left in good order. */
static void two_dcs_that_only_met_fence_each_other(void **state)
{
    const int apart[] = {0, 1}, together[] = {0, 0};
    vcluster_t *vc = vc_new(2, NULL);

    (void)state;
    vc_partition(vc, apart);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    assert_true(crmd_is_dc(vc_core(vc, 1)) && crmd_is_dc(vc_core(vc, 2)));
    vc_slow_cib(vc, 1, 1000);               /* a join begins with its version */
    vc_slow_cib(vc, 2, 1000);
    vc_partition(vc, together);
    vc_run(vc, 100);
    vc_partition(vc, apart);
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//node_state[@id='2']", "expected", "member");
    value_is(vc, 2, "//node_state[@id='1']", "expected", "member");
    vc_free(vc);
}

static void a_complete_cluster_elects_at_once(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    vc_configure(vc);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, 5000);
    assert_string_equal(dc_of(vc, 1), "none");          /* node3 may still come with an older history */
    assert_string_equal(dc_of(vc, 2), "none");
    vc_start(vc, 3);
    vc_run(vc, 3000);
    for (unsigned i = 1; i <= 3; i++) {
        assert_string_equal(dc_of(vc, i), dc_of(vc, 1));
    }
    assert_string_not_equal(dc_of(vc, 1), "none");
    vc_free(vc);
}

static void an_incomplete_cluster_waits_for_its_nodes(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    vc_configure(vc);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, 17000);
    assert_string_equal(dc_of(vc, 1), "none");
    vc_crash(vc, 2);                    /* what it announced is void now */
    vc_start(vc, 3);
    vc_run(vc, 1500);
    assert_string_equal(dc_of(vc, 1), "none");
    vc_run(vc, 10000);
    assert_string_equal(dc_of(vc, 1), "node1");         /* dc-deadtime is over */
    assert_string_equal(dc_of(vc, 3), "node1");
    vc_free(vc);
}

static void a_lone_configured_node_elects_at_once(void **state)
{
    vcluster_t *vc = vc_new(1, NULL);

    (void)state;
    vc_configure(vc);
    vc_start(vc, 1);
    vc_run(vc, 3000);
    assert_true(crmd_is_dc(vc_core(vc, 1)));
    vc_free(vc);
}

static void a_joining_node_does_not_disturb_the_dc(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

    (void)state;
    vc_configure(vc);
    vc_start(vc, 1);
    vc_run(vc, MINUTE);
    vc_forget(vc);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);

    char *story = vc_story(vc);

    assert_null(strstr(story, "S_ELECTION"));
    free(story);
    assert_string_equal(dc_of(vc, 2), "node1");
    vc_free(vc);
}

static void a_node_joins_an_existing_dc(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

    (void)state;
    vc_start(vc, 1);
    vc_run(vc, MINUTE);
    vc_forget(vc);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_IDLE -> S_INTEGRATION (I_NODE_JOIN)\n"
             "node1 Transition 1 aborted: Peer Halt\n"
             "node2 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node1 Transition 1 aborted: Node join\n"
             "node1 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node1 Finalizing join-1 for 2 nodes (using our CIB)\n"
             "node2 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node1 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node1 Transition 1 aborted: Peer Cancelled\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 2 aborted by transient_attributes.2 'create': Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    vc_free(vc);
}

/* Its copy becomes everybody's, without the history of the others: they tell it again. */
static void a_newcomer_has_the_newest_configuration(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    xml_set(vc_cib(vc, 3), "admin_epoch", "1");
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    state_is(vc, 1, "S_IDLE");
    value_is(vc, 1, "/cib", "admin_epoch", "1");
    value_is(vc, 1, "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']", "operation_key", "r_start_0");
    vc_free(vc);
}

static void the_dc_fails(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    story_is(vc, "node2 S_NOT_DC -> S_ELECTION (I_ELECTION)\n"
             "node3 S_NOT_DC -> S_ELECTION (I_ELECTION)\n"
             "node3 S_ELECTION -> S_PENDING (I_PENDING)\n"
             "node2 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
             "node2 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node2 Finalizing join-1 for 2 nodes (using our CIB)\n"
             "node3 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node2 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node2 Transition -1 aborted: Peer Cancelled\n"
             "node2 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node2 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node2 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 2, "/cib", "dc-uuid", "2");
    value_is(vc, 2, "//node_state[@id='1']", "in_ccm", "false");
    value_is(vc, 2, "//node_state[@id='1']", "crmd", "offline");
    value_is(vc, 2, "//node_state[@id='1']", "join", "down");
    value_is(vc, 2, "//node_state[@id='1']", "expected", "member");
    vc_free(vc);
}

static long long second_of(vcluster_t *vc, const char *node_state, const char *attribute)
{
    const char *value = vc_cib_get(vc, 2, node_state, attribute);

    return value ? atoll(value) : -1;
}

/* Further attempts of the cluster's own would use up migration-threshold. */
static void a_failed_promotion_waits_for_the_recheck(void **state)
{
    vcluster_t *vc = cluster_of(1);
    unsigned calls;

    (void)state;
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

/* The DC that began is not the one that ends it: what is known of the time survives that. */
static void a_recovery_is_timed(void **state)
{
    static const char dc[] = "//node_state[@id='1']", left[] = "//node_state[@id='4']";
    vcluster_t *vc = cluster_of(4);

    (void)state;
    vc_shutdown(vc, 4);
    vc_run(vc, MINUTE);
    vc_operation(vc, "r", "start", 0, 7000);
    graph_start_and_monitor(vc, "r", "3");
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    assert_true(second_of(vc, dc, "lost") > 0);
    assert_in_range(second_of(vc, dc, "recovered") - second_of(vc, dc, "lost"), 7, 20);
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

static void a_member_fails_and_returns(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Transition 1 aborted: Node failure\n"
             "node1 Transition 1 aborted: Node failure\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 Transition 1 aborted by deletion of "
             "/cib/status/node_state[@id='3']/transient_attributes[@id='3']: Transient attribute change\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_IDLE -> S_INTEGRATION (I_NODE_JOIN)\n"
             "node1 Transition 2 aborted: Peer Halt\n"
             "node3 S_STARTING -> S_PENDING (I_PENDING)\n"
             "node1 Transition 2 aborted: Node join\n"
             "node1 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node1 Finalizing join-1 for 2 nodes (using our CIB)\n"
             "node3 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node1 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node1 Transition 2 aborted: Peer Cancelled\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 3 aborted by transient_attributes.3 'create': Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//node_state[@id='3']", "join", "member");
    vc_free(vc);
}

/* Whatever moment of its join a node fails at: nothing is left to wait for, so the DC goes on at once. */
static void a_node_fails_while_it_joins(void **state)
{
    (void)state;
    for (unsigned moment = 0; moment < 3000; moment += moment < 50 ? 5 : 100) {
        vcluster_t *vc = cluster_of(3);

        vc_crash(vc, 3);
        vc_run(vc, MINUTE);
        vc_start(vc, 3);
        vc_run(vc, moment);
        vc_crash(vc, 3);
        vc_run(vc, MINUTE / 2);
        if (strcmp(crmd_state_name(vc_core(vc, 1)), "S_IDLE") != 0) {
            print_error("failure after %u ms\n", moment);
        }
        state_is(vc, 1, "S_IDLE");
        state_is(vc, 2, "S_NOT_DC");
        vc_free(vc);
    }
}

static void a_partition_and_its_end(void **state)
{
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_partition(vc, split);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Transition 1 aborted: Node failure\n"
             "node1 Transition 1 aborted: Node failure\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node3 S_NOT_DC -> S_ELECTION (I_ELECTION)\n"
             "node1 Transition 1 aborted by deletion of "
             "/cib/status/node_state[@id='3']/transient_attributes[@id='3']: Transient attribute change\n"
             "node3 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node3 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node3 Finalizing join-1 for 1 nodes (using our CIB)\n"
             "node3 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node3 Transition -1 aborted: Peer Cancelled\n"
             "node3 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node3 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node3 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_true(crmd_is_dc(vc_core(vc, 1)));
    assert_true(crmd_is_dc(vc_core(vc, 3)));
    value_is(vc, 3, "/cib", "have-quorum", "0");
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 S_IDLE -> S_INTEGRATION (I_NODE_JOIN)\n"
             "node1 Transition 2 aborted: Peer Halt\n"
             "node3 S_IDLE -> S_INTEGRATION (I_NODE_JOIN)\n"
             "node3 Transition 3 aborted: Peer Halt\n"
             "node3 Another DC detected: node1 (op=noop)\n"
             "node3 S_INTEGRATION -> S_ELECTION (I_ELECTION)\n"
             "node3 Another DC detected: node1 (op=join_offer)\n"
             "node1 Another DC detected: node3 (op=noop)\n"
             "node1 S_INTEGRATION -> S_ELECTION (I_ELECTION)\n"
             "node1 Another DC detected: node3 (op=join_offer)\n"
             "node2 S_NOT_DC -> S_PENDING (I_JOIN_OFFER)\n"
             "node2 S_PENDING -> S_ELECTION (I_ELECTION)\n"
             "node2 S_ELECTION -> S_PENDING (I_PENDING)\n"
             "node3 S_ELECTION -> S_RELEASE_DC (I_RELEASE_DC)\n"
             "node3 S_RELEASE_DC -> S_PENDING (I_RELEASE_SUCCESS)\n"
             "node1 S_ELECTION -> S_INTEGRATION (I_ELECTION_DC)\n"
             "node1 S_INTEGRATION -> S_FINALIZE_JOIN (I_INTEGRATED)\n"
             "node1 Finalizing join-2 for 3 nodes (sync'ing CIB from node3)\n"
             "node2 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node3 S_PENDING -> S_NOT_DC (I_NOT_DC)\n"
             "node1 S_FINALIZE_JOIN -> S_POLICY_ENGINE (I_FINALIZED)\n"
             "node1 Transition -1 aborted: Peer Cancelled\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
             "node1 Transition 4 aborted by transient_attributes.1 'create': Transient attribute change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 Transition 4 aborted by transient_attributes.2 'create': Transient attribute change\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 5 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
             "Source=input): Complete\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    assert_true(crmd_is_dc(vc_core(vc, 1)));
    assert_false(crmd_is_dc(vc_core(vc, 3)));
    value_is(vc, 3, "/cib", "have-quorum", "1");
    vc_free(vc);
}

/* Its copy of the CIB may be the one that all get later, when the others have begun a new life. */
static void who_is_cut_off_erases_the_attributes_of_all_others(void **state)
{
    (void)state;
    for (unsigned alone = 1; alone <= 4; alone++) {
        vcluster_t *vc = cluster_of(4);
        int groups[] = {0, 0, 0, 0};

        value_is(vc, alone, "//transient_attributes[@id!='1']", "id", "2");
        groups[alone - 1] = 1;
        vc_partition(vc, groups);
        vc_run(vc, MINUTE);
        for (unsigned other = 1; other <= 4; other++) {
            char path[60], id[12];

            snprintf(id, sizeof id, "%u", other);
            snprintf(path, sizeof path, "//transient_attributes[@id='%s']", id);
            value_is(vc, alone, path, "id", other == alone ? id : NULL);
        }
        vc_free(vc);
    }
}

/* The attribute manager writes a node's id, and the first DC its name. */
static void attributes_of_a_node_without_a_name_are_erased(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

    (void)state;
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_cib_modify(vc, 1, "status", "<node_state id='2'><transient_attributes id='2'/></node_state>");
    vc_run(vc, 1000);
    value_is(vc, 1, "//node_state[@id='2']", "uname", NULL);
    value_is(vc, 1, "//transient_attributes", "id", "2");
    vc_crash(vc, 2);
    vc_run(vc, 1000);
    value_is(vc, 1, "//node_state[@id='2']", "id", "2");
    value_is(vc, 1, "//transient_attributes", "id", NULL);
    vc_free(vc);
}

/* All controllers ended, and one did not come back: the new DC never saw it, but the CIB has it online. */
static void a_node_lost_without_a_dc_is_offline(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    vc_configure(vc);
    for (unsigned i = 1; i <= 3; i++) {
        vc_start(vc, i);
    }
    vc_run(vc, MINUTE);
    value_is(vc, 2, "//node_state[@id='1']", "in_ccm", "true");
    for (unsigned i = 1; i <= 3; i++) {
        vc_crash(vc, i);
    }
    vc_start(vc, 2);
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    value_is(vc, 2, "//node_state[@id='1']", "in_ccm", "false");
    value_is(vc, 2, "//node_state[@id='1']", "crmd", "offline");
    value_is(vc, 2, "//node_state[@id='1']", "expected", "member");
    value_is(vc, 2, "//node_state[@id='2']", "in_ccm", "true");
    vc_free(vc);
}

/* node 2 was cut off alone, and fenced meanwhile for all that the others know. */
static void who_comes_to_a_part_without_quorum_is_marked(void **state)
{
    static const int split[] = {1, 2, 3, 3, 3}, met[] = {1, 1, 3, 3, 3}, whole[] = {1, 1, 1, 1, 1};
    vcluster_t *vc = cluster_of(5);

    (void)state;
    vc_partition(vc, split);
    vc_run(vc, MINUTE);
    vc_partition(vc, met);
    vc_run(vc, MINUTE);
    poke(vc, 1);
    vc_run(vc, MINUTE);
    assert_null(vc_scheduler_given(vc, "//node_state[@id='1']", "never-quorate"));
    assert_string_equal(vc_scheduler_given(vc, "//node_state[@id='2']", "never-quorate"), "true");
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    assert_null(vc_scheduler_given(vc, "//node_state[@id='2']", "never-quorate"));
    vc_free(vc);
}

/* ---- transitions ---- */

static void a_resource_is_started_and_monitored(void **state)
{
    vcluster_t *vc = cluster_of(2);
    const char *start = "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']";
    const char *monitor = "//node_state[@id='2']//lrm_rsc_op[@id='r_monitor_10000']";

    (void)state;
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

static int status_changes(vcluster_t *vc)
{
    return atoi(vc_cib_get(vc, 1, "/cib", "num_updates"));
}

/* A node looks whether a resource runs there, which takes so long. */
static vcluster_t *probing(unsigned ms)
{
    vcluster_t *vc = cluster_of(2);
    char *probe = rsc_op(1, "r", "monitor", 0, 7, "2", "CRM_meta_name='monitor'");
    char *graph = g_strdup_printf("<synapse id='0'><action_set>%s</action_set><inputs/></synapse>", probe);

    vc_next_graph(vc, graph);
    vc_operation(vc, "r", "monitor", 7, ms);
    poke(vc, 1);
    vc_run(vc, 50);
    g_free(graph);
    free(probe);
    return vc;
}

static void a_quick_monitor_is_one_change(void **state)
{
    vcluster_t *vc = probing(100);
    int before = status_changes(vc);

    (void)state;
    vc_run(vc, 5000);
    value_is(vc, 1, "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']", "rc-code", "7");
    assert_int_equal(status_changes(vc), before + 1);
    vc_free(vc);
}

static void a_slow_monitor_is_seen_while_it_runs(void **state)
{
    vcluster_t *vc = probing(3000);
    int before = status_changes(vc);
    const char *op = "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']";

    (void)state;
    vc_run(vc, 1000);
    value_is(vc, 1, op, "op-status", "-1");
    value_is(vc, 1, op, "operation_key", "r_monitor_0");
    vc_run(vc, 5000);
    value_is(vc, 1, op, "op-status", "0");
    assert_int_equal(status_changes(vc), before + 2);
    vc_free(vc);
}

/* It is freed. */
/* The DC's record of the move does not take the place of the result, however late the CIB gets it. */
static void a_move_is_recorded_before_it_begins(void **state)
{
    vcluster_t *vc = cluster_of(2);
    const char *move = "//node_state[@id='2']//lrm_rsc_op[@id='r_migrate_to_0']";

    (void)state;
    next_action(vc, rsc_op(1, "r", "migrate_to", 0, 0, "2", "CRM_meta_name='migrate_to'"));
    vc_slow_cib(vc, 1, 500);
    poke(vc, 1);
    vc_run(vc, 10000);
    value_is(vc, 1, move, "op-status", "0");
    value_is(vc, 1, move, "call-id", "1");
    vc_free(vc);
}

/* While the DC stored what the node had told when it joined: the stop was still under way. */
static void a_result_comes_during_a_join(void **state)
{
    vcluster_t *vc = cluster_of(3);
    const char *last = "//node_state[@id='3']//lrm_rsc_op[@id='r_last_0']";

    (void)state;
    graph_start_and_monitor(vc, "r", "3");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_operation(vc, "r", "stop", 0, 2500);
    next_action(vc, rsc_op(1, "r", "stop", 0, 0, "3", "CRM_meta_name='stop'"));
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_slow_cib(vc, 2, 500);
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    assert_string_equal(dc_of(vc, 3), "node2");
    value_is(vc, 2, last, "operation", "stop");
    value_is(vc, 2, last, "op-status", "0");
    vc_free(vc);
}

/* Of three nodes, where r does not run on the third. */
static vcluster_t *cluster_that_probed_r(void)
{
    vcluster_t *vc = cluster_of(3);

    vc_operation(vc, "r", "monitor", 7, 50);
    next_action(vc, rsc_op(1, "r", "monitor", 0, 7, "3", ""));
    poke(vc, 1);
    vc_run(vc, 5000);
    return vc;
}

/* What depends on a service must not start while that stops. */
static void what_another_dc_asked_for_is_planned_with(void **state)
{
    vcluster_t *vc = cluster_that_probed_r();

    (void)state;
    vc_operation(vc, "r", "stop", -1, 0);
    next_action(vc, rsc_op(1, "r", "stop", 0, 0, "3", ""));
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    assert_non_null(vc_scheduler_given(vc, "//lrm_rsc_op[@operation='stop']", "under-way"));
    vc_free(vc);
}

/* Node2 was a DC out of reach, and what it asked for then comes now. */
static void only_its_own_dc_is_obeyed(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    for (int sender = 2; sender > 0; sender--) {
        g_autofree char *name = g_strdup_printf("node%d", sender);
        g_autofree char *action = rsc_op(1, "r", "start", 0, 0, "3", "");
        g_autofree char *request = g_strdup_printf(
            "<m t='crmd' subt='request' reference='r' crm_task='lrm_invoke' crm_sys_to='lrmd' src='%s' "
            "crm_sys_from='tengine' crm_host_to='node3'><crm_xml>%s</crm_xml></m>", name, action);

        vc_inject(vc, 3, name, request);
        vc_run(vc, 5000);
        value_is(vc, 1, "//lrm_rsc_op[@id='r_last_0']", "operation", sender == 1 ? "start" : NULL);
    }
    vc_free(vc);
}

/* Somebody has a node forget r. */
static void clean_up(vcluster_t *vc, unsigned by, const char *node)
{
    char *request = g_strdup_printf(
        "<m t='crmd' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd' crm_host_to='%s'>"
        "<crm_xml><rsc_op on_node='%s' transition-key='1:0:0:x'>"
        "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/><attributes/></rsc_op></crm_xml>"
        "</m>", node, node);

    vc_inject(vc, by, NULL, request);
    g_free(request);
}

/* At any moment of it: the DC may store later what the node had told before. */
static void a_resource_is_forgotten_during_a_join(void **state)
{
    static const char known[] = "//node_state[@id='3']//lrm_resource[@id='r']";

    (void)state;
    for (unsigned ms = 0; ms < 3000; ms += 100) {
        vcluster_t *vc = cluster_that_probed_r();

        value_is(vc, 2, known, "id", "r");
        vc_slow_cib(vc, 2, 500);
        vc_crash(vc, 1);
        vc_run(vc, ms);
        clean_up(vc, 2, "node3");
        vc_run(vc, MINUTE);
        value_is(vc, 2, known, "id", NULL);
        vc_free(vc);
    }
}

/* The stop was requested later, but may have come first. The migration is that of an earlier DC. */
static void a_move_ends_after_a_stop_on_its_target(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    history_of_r(vc, "3", "stop", 6, "");
    assert_false(is_claimed(vc, 1, "r", "node3"));
    history_of_r(vc, "2", "migrate_to", 5, "migrate_source='node2' migrate_target='node3'");
    assert_true(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

/* A node that joins tells of moves of long ago: the service has left the target since. */
static void an_old_move_says_nothing(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    history_of_r(vc, "3", "migrate_to", 6, "migrate_source='node3' migrate_target='node1'");
    history_of_r(vc, "2", "migrate_to", 5, "migrate_source='node2' migrate_target='node3'");
    value_is(vc, 1, "//node_state[@id='3']//lrm_resource[@id='r']", "id", "r");
    vc_free(vc);
}

/* It was out of reach when the service was to arrive, and returns with what it knew before: "not running". */
static void a_target_returns_after_a_move(void **state)
{
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};

    (void)state;
    for (int moved = 0; moved < 2; moved++) {
        vcluster_t *vc = cluster_that_probed_r();

        vc_operation(vc, "r", "migrate_to", -1, 0);
        next_action(vc, moved ? rsc_op(1, "r", "migrate_to", 0, 0, "2", "CRM_meta_migrate_target='node3'")
                              : rsc_op(1, "x", "start", 0, 0, "1", ""));
        poke(vc, 1);
        vc_run(vc, 1000);
        vc_partition(vc, split);
        vc_run(vc, MINUTE);
        vc_partition(vc, whole);
        vc_run(vc, MINUTE);
        assert_int_equal(is_claimed(vc, 1, "r", "node3"), moved);
        vc_free(vc);
    }
}

/* Who knew that it moved was cut off, and forgot it: nobody could ask the target. */
static void a_source_forgets_a_move_out_of_reach(void **state)
{
    static const int split[] = {1, 2, 1}, whole[] = {1, 1, 1};

    (void)state;
    for (int forgotten = 0; forgotten < 2; forgotten++) {
        vcluster_t *vc = cluster_that_probed_r();

        next_action(vc, rsc_op(1, "r", "migrate_to", 0, 0, "2", "CRM_meta_migrate_target='node3'"));
        poke(vc, 1);
        vc_run(vc, 5000);
        vc_partition(vc, split);
        vc_run(vc, MINUTE);
        if (forgotten) {
            clean_up(vc, 2, "node2");
        }
        vc_run(vc, 1000);
        vc_partition(vc, whole);
        vc_run(vc, MINUTE);
        assert_true(is_claimed(vc, 1, "r", "node3"));
        vc_free(vc);
    }
}

/* The source was lost, so the target was probed again: that counts in later joins. */
static void a_target_that_was_asked_again_is_believed(void **state)
{
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};
    vcluster_t *vc = cluster_that_probed_r();

    (void)state;
    next_action(vc, rsc_op(1, "r", "migrate_to", 0, 0, "2", "CRM_meta_migrate_target='node3'"));
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_crash(vc, 2);
    vc_run(vc, MINUTE);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    assert_true(is_claimed(vc, 1, "r", "node3"));
    next_action(vc, rsc_op(1, "r", "monitor", 0, 7, "3", ""));
    poke(vc, 1);
    vc_run(vc, 5000);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_partition(vc, split);
    vc_run(vc, MINUTE);
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

static unsigned decisions_for(vcluster_t *vc, char *action)
{
    unsigned before = vc_scheduler_calls(vc);

    next_action(vc, action);
    poke(vc, 1);
    vc_run(vc, 5000);
    return vc_scheduler_calls(vc) - before;
}

/* "Not running" is what probes are expected to find, but it may mean that a live migration never arrived. */
static void probes_after_a_move_lead_to_another_decision(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_operation(vc, "r", "monitor", 7, 50);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "monitor", 0, 7, "1", "")), 1);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "migrate_to", 0, 0, "2", "")), 1);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "monitor", 0, 7, "1", "")), 2);
    vc_free(vc);
}

static void a_start_fails(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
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

    (void)state;
    vc_daemons(vc, 1, false, true);
    graph_start_and_monitor(vc, "r", "1");
    poke(vc, 1);
    vc_run(vc, 5000);
    assert_int_equal(vc_exit_status(vc, 1), 1);
    vc_free(vc);
}

static void a_monitor_fails_later(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_forget(vc);
    vc_monitor_result(vc, 2, "r", 7);
    vc_run(vc, 5000);
    story_is(vc, "node2 Result of monitor operation for r on node2: not running\n"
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

    (void)state;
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

    (void)state;
    vc_cib_modify(vc, 1, "resources",
                  "<primitive id='vm' class='ocf' provider='heartbeat' type='VirtualDomain'><meta_attributes "
                  "id='vm-meta'><nvpair id='vm-guest' name='remote-node' value='guest'/></meta_attributes>"
                  "</primitive>");
    vc_operation(vc, "vm", "monitor", 0, 2000);
    assert_true(asprintf(&graph, "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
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

    (void)state;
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
    assert_true(asprintf(&text, "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
                         "<synapse id='1'><action_set>%s</action_set><inputs/></synapse>", first, then) > 0);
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

    (void)state;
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

    (void)state;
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

/* What an earlier DC had asked node2 for: its last operation of that resource. */
static void earlier_operation(vcluster_t *vc, const char *rsc, const char *op, int status, int rc, int call)
{
    static const char key[] = "9:1:0:11111111-1111-1111-1111-111111111111";
    char *text = g_strdup_printf(
        "<node_state id='2' uname='node2'><lrm id='2'><lrm_resources>"
        "<lrm_resource id='%s' class='ocf' provider='pacemaker' type='Dummy'><lrm_rsc_op id='r_last_0' "
        "operation='%s' operation_key='r_%s_0' op-status='%d' rc-code='%d' call-id='%d' transition-key='%s' "
        "transition-magic='%d:%d;%s'/></lrm_resource></lrm_resources></lrm></node_state>",
        rsc, op, op, status, rc, call, key, status, rc, key);

    vc_cib_modify(vc, 1, "status", text);
    vc_run(vc, 1000);
    g_free(text);
}

/* When the stop fails the resource may still run. */
static void what_is_being_stopped_is_not_forgotten(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    earlier_operation(vc, "r", "stop", -1, 193, -1);
    vc_forget(vc);
    next_action(vc, rsc_op(1, "r", "delete", 0, 0, "2", ""));
    poke(vc, 1);
    vc_run(vc, 5000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
             "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
             "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
             "node1 Transition 2 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=1, "
             "Source=input): Terminated\n"
             "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");

    unsigned calls = vc_scheduler_calls(vc);

    earlier_operation(vc, "r", "stop", 4, 1, 7);
    assert_true(vc_scheduler_calls(vc) > calls);
    value_is(vc, 1, "//node_state[@id='2']//lrm_rsc_op[@id='r_last_0']", "rc-code", "1");
    vc_free(vc);
}

static void one_is_promoted_when_the_other_is_demoted(void **state)
{
    static const char promoted[] = "//node_state[@id='1']//lrm_rsc_op[@operation='promote']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    earlier_operation(vc, "r:0", "demote", -1, 193, -1);
    decisions_for(vc, rsc_op(1, "r:1", "promote", 0, 0, "1", "CRM_meta_clone='1'"));
    value_is(vc, 1, promoted, "rc-code", NULL);
    earlier_operation(vc, "r:0", "demote", 0, 0, 7);
    decisions_for(vc, rsc_op(1, "r:1", "promote", 0, 0, "1", "CRM_meta_clone='1'"));
    value_is(vc, 1, promoted, "rc-code", "0");
    vc_free(vc);
}

/* The state of a remote node does not tell of a controller. */
static void what_a_remote_node_is_doing_is_awaited(void **state)
{
    static const char started[] = "//node_state[@id='1']//lrm_rsc_op[@operation='start']";
    static const char leaving[] =
        "<node_state id='far' uname='far' remote_node='true' in_ccm='true'><lrm id='far'><lrm_resources>"
        "<lrm_resource id='r' class='ocf' provider='pacemaker' type='Dummy'><lrm_rsc_op id='r_last_0' "
        "operation='stop' operation_key='r_stop_0' op-status='%d' rc-code='%d' call-id='%d' "
        "transition-key='9:1:0:11111111-1111-1111-1111-111111111111'/></lrm_resource></lrm_resources></lrm>"
        "</node_state>";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    for (int done = 0; done < 2; done++) {
        char *text = g_strdup_printf(leaving, done ? 0 : -1, done ? 0 : 193, done ? 7 : -1);

        vc_cib_modify(vc, 1, "status", text);
        vc_run(vc, 1000);
        decisions_for(vc, rsc_op(1, "r", "start", 0, 0, "1", ""));
        value_is(vc, 1, started, "rc-code", done ? "0" : NULL);
        g_free(text);
    }
    vc_free(vc);
}

/* The scheduler's first graph does not know the start. */
static void a_change_aborts_the_transition(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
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

    (void)state;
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

    (void)state;
    vc_cib_modify(vc, 2, "nodes", "<node id='2'><instance_attributes id='nodes-2'>"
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

/* ---- fencing ---- */

static void graph_fence(vcluster_t *vc, const char *node)
{
    char *graph = NULL;

    assert_true(
        asprintf(
            &graph,
            "<synapse id='0'><action_set><crm_event id='1' operation='stonith' "
            "operation_key='stonith-node%s-reboot' on_node='node%s' on_node_uuid='%s'>"
            "<attributes CRM_meta_stonith_action='reboot'/><downed><node id='%s'/></downed></crm_event>"
            "</action_set><inputs/></synapse>",
            node, node, node, node)
        > 0);
    vc_next_graph(vc, graph);
    free(graph);
}

static void a_node_is_fenced(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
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

static void no_device_can_fence(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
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

    (void)state;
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

    (void)state;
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

    (void)state;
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
        .target = "node3", .action = "reboot", .client = "pacemaker-controld.1", .origin = "node2", .id = "x",
        .operation = "st_notify_fence",
    };
    vcluster_t *vc = cluster_of(3);

    (void)state;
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
        .target = "node3", .action = "reboot", .client = "pacemaker-controld.1", .origin = "node1", .id = "x",
        .operation = "st_notify_fence", .target_joined = true,
    };
    vcluster_t *vc = cluster_of(3);

    (void)state;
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

/* After more than the fencing timeout, no agent can still be answering for the node's earlier life. */
static void an_idle_node_is_told_of_its_fencing(void **state)
{
    const struct crmd_fence_event notice = {
        .target = "node3", .action = "off", .client = "stonith_admin.1", .origin = "node2", .id = "x",
        .operation = "st_notify_fence",
    };

    (void)state;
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

/* Each loss counts, however soon after the one before. */
static void a_node_is_lost_twice(void **state)
{
    static const char lost[] = "//node_state[@id='3']";
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_crash(vc, 3);
    vc_run(vc, 10000);
    vc_start(vc, 3);
    vc_run(vc, 10000);

    long long first = second_of(vc, lost, "lost");

    assert_true(first > 0);
    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    assert_in_range(second_of(vc, lost, "lost"), first + 10, first + 30);
    assert_true(second_of(vc, lost, "recovered") >= second_of(vc, lost, "lost"));
    vc_free(vc);
}

/* A DC that took a node for lost has erased them. */
static void attributes_of_a_running_node_are_written_again(void **state)
{
    XML_AUTO xmlNode *patch = xml_parse("<diff format='2'><change operation='delete' path=\"/cib/status/"
                                        "node_state[@id='2']/transient_attributes[@id='2']\"/></diff>", NULL);
    vcluster_t *vc = cluster_of(2);
    unsigned before = vc_refreshes(vc);

    (void)state;
    crmd_cib_diff(vc_core(vc, 1), 0, patch);
    assert_int_equal(vc_refreshes(vc), before);
    crmd_cib_diff(vc_core(vc, 2), 0, patch);
    assert_int_equal(vc_refreshes(vc), before + 1);
    vc_free(vc);
}

/* Something else that starts meanwhile does not end it. */
static void a_recovery_waits_for_fencing(void **state)
{
    static const char lost[] = "//node_state[@id='3']";
    vcluster_t *vc = cluster_of(3);

    (void)state;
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

static void notices_about_disks_are_no_news(void **state)
{
    vcluster_t *vc = cluster_of(1);

    (void)state;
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
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_node_starts_alone),
        cmocka_unit_test(three_nodes_join),
        cmocka_unit_test(two_dcs_that_only_met_fence_each_other),
        cmocka_unit_test(a_complete_cluster_elects_at_once),
        cmocka_unit_test(an_incomplete_cluster_waits_for_its_nodes),
        cmocka_unit_test(a_lone_configured_node_elects_at_once),
        cmocka_unit_test(a_joining_node_does_not_disturb_the_dc),
        cmocka_unit_test(a_node_joins_an_existing_dc),
        cmocka_unit_test(a_node_fails_while_it_joins),
        cmocka_unit_test(a_newcomer_has_the_newest_configuration),
        cmocka_unit_test(the_dc_fails),
        cmocka_unit_test(a_failed_promotion_waits_for_the_recheck),
        cmocka_unit_test(a_recovery_is_timed),
        cmocka_unit_test(a_member_fails_and_returns),
        cmocka_unit_test(a_partition_and_its_end),
        cmocka_unit_test(who_is_cut_off_erases_the_attributes_of_all_others),
        cmocka_unit_test(attributes_of_a_node_without_a_name_are_erased),
        cmocka_unit_test(a_node_lost_without_a_dc_is_offline),
        cmocka_unit_test(who_comes_to_a_part_without_quorum_is_marked),
        cmocka_unit_test(a_resource_is_started_and_monitored),
        cmocka_unit_test(a_quick_monitor_is_one_change),
        cmocka_unit_test(a_slow_monitor_is_seen_while_it_runs),
        cmocka_unit_test(a_result_comes_during_a_join),
        cmocka_unit_test(a_resource_is_forgotten_during_a_join),
        cmocka_unit_test(a_move_is_recorded_before_it_begins),
        cmocka_unit_test(a_move_ends_after_a_stop_on_its_target),
        cmocka_unit_test(an_old_move_says_nothing),
        cmocka_unit_test(a_target_returns_after_a_move),
        cmocka_unit_test(a_source_forgets_a_move_out_of_reach),
        cmocka_unit_test(a_target_that_was_asked_again_is_believed),
        cmocka_unit_test(probes_after_a_move_lead_to_another_decision),
        cmocka_unit_test(a_start_fails),
        cmocka_unit_test(a_controller_ends_with_its_executor),
        cmocka_unit_test(a_monitor_fails_later),
        cmocka_unit_test(a_busy_node_does_not_stop_the_others),
        cmocka_unit_test(a_start_waits_for_probes_of_virtual_machines),
        cmocka_unit_test(an_action_is_lost),
        cmocka_unit_test(a_change_aborts_the_transition),
        cmocka_unit_test(notices_about_disks_are_no_news),
        cmocka_unit_test(an_action_under_way_goes_on_in_the_next_graph),
        cmocka_unit_test(what_is_being_stopped_is_not_forgotten),
        cmocka_unit_test(one_is_promoted_when_the_other_is_demoted),
        cmocka_unit_test(what_a_remote_node_is_doing_is_awaited),
        cmocka_unit_test(a_start_that_is_not_wanted_ends_before_the_stop),
        cmocka_unit_test(a_node_dies_with_an_action_pending),
        cmocka_unit_test(the_scheduler_sees_all_our_writes),
        cmocka_unit_test(a_node_is_fenced),
        cmocka_unit_test(no_device_can_fence),
        cmocka_unit_test(a_fence_agent_answers_late),
        cmocka_unit_test(a_node_outlives_its_second_fencing),
        cmocka_unit_test(an_election_does_not_end_the_wait_for_a_fencing),
        cmocka_unit_test(fencing_for_another_client_ends_late),
        cmocka_unit_test(an_earlier_request_of_the_dc_ends_late),
        cmocka_unit_test(an_idle_node_is_told_of_its_fencing),
        cmocka_unit_test(a_node_is_lost_twice),
        cmocka_unit_test(attributes_of_a_running_node_are_written_again),
        cmocka_unit_test(a_recovery_waits_for_fencing),
        cmocka_unit_test(what_another_dc_asked_for_is_planned_with),
        cmocka_unit_test(only_its_own_dc_is_obeyed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
