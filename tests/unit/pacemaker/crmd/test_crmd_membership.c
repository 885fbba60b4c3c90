/* Scenarios of several controllers: nodes start, join, fail and are cut off. */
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

static void one_node_starts_alone(void **state)
{
    vcluster_t *vc = vc_new(1, NULL);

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

    vc_partition(vc, apart);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    assert_true(crmd_is_dc(vc_core(vc, 1)) && crmd_is_dc(vc_core(vc, 2)));
    vc_slow_cib(vc, 1, 1000); /* a join begins with its version */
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

    vc_configure(vc);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, 5000);
    assert_string_equal(dc_of(vc, 1), "none"); /* node3 may still come with an older history */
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

    vc_configure(vc);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, 17000);
    assert_string_equal(dc_of(vc, 1), "none");
    vc_crash(vc, 2); /* what it announced is void now */
    vc_start(vc, 3);
    vc_run(vc, 1500);
    assert_string_equal(dc_of(vc, 1), "none");
    vc_run(vc, 10000);
    assert_string_equal(dc_of(vc, 1), "node1"); /* dc-deadtime is over */
    assert_string_equal(dc_of(vc, 3), "node1");
    vc_free(vc);
}

static void a_lone_configured_node_elects_at_once(void **state)
{
    vcluster_t *vc = vc_new(1, NULL);

    vc_configure(vc);
    vc_start(vc, 1);
    vc_run(vc, 3000);
    assert_true(crmd_is_dc(vc_core(vc, 1)));
    vc_free(vc);
}

static void a_joining_node_does_not_disturb_the_dc(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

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

static void a_member_fails_and_returns(void **state)
{
    vcluster_t *vc = cluster_of(3);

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

/* A DC that took a node for lost has erased them. */
static void attributes_of_a_running_node_are_written_again(void **state)
{
    XML_AUTO xmlNode *patch = xml_parse("<diff format='2'><change operation='delete' path=\"/cib/status/"
                                        "node_state[@id='2']/transient_attributes[@id='2']\"/></diff>",
                                        NULL);
    vcluster_t *vc = cluster_of(2);
    unsigned before = vc_refreshes(vc);

    crmd_cib_diff(vc_core(vc, 1), 0, patch);
    assert_int_equal(vc_refreshes(vc), before);
    crmd_cib_diff(vc_core(vc, 2), 0, patch);
    assert_int_equal(vc_refreshes(vc), before + 1);
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_node_starts_alone),
        cmocka_unit_test(three_nodes_join),
        cmocka_unit_test(two_dcs_that_only_met_fence_each_other),
        cmocka_unit_test(a_complete_cluster_elects_at_once),
        cmocka_unit_test(an_incomplete_cluster_waits_for_its_nodes),
        cmocka_unit_test(a_lone_configured_node_elects_at_once),
        cmocka_unit_test(a_joining_node_does_not_disturb_the_dc),
        cmocka_unit_test(a_node_joins_an_existing_dc),
        cmocka_unit_test(a_newcomer_has_the_newest_configuration),
        cmocka_unit_test(the_dc_fails),
        cmocka_unit_test(a_member_fails_and_returns),
        cmocka_unit_test(a_node_fails_while_it_joins),
        cmocka_unit_test(a_partition_and_its_end),
        cmocka_unit_test(who_is_cut_off_erases_the_attributes_of_all_others),
        cmocka_unit_test(attributes_of_a_node_without_a_name_are_erased),
        cmocka_unit_test(a_node_lost_without_a_dc_is_offline),
        cmocka_unit_test(who_comes_to_a_part_without_quorum_is_marked),
        cmocka_unit_test(attributes_of_a_running_node_are_written_again),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
