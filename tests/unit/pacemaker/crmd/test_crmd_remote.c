/* Stories of controllers that have the connection to a remote node. */
#define _GNU_SOURCE 1
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"

static bool tells(vcluster_t *vc, const char *text)
{
    char *story = vc_story(vc);
    bool found = strstr(story, text) != NULL;

    if (getenv("CRMD_TEST_TELL")) {
        printf("<<<\n%s>>>\n", story);
    }
    free(story);
    return found;
}

/* An operation of the connection on a node, with another action beside it, is asked for. */
static void order_with(vcluster_t *vc, unsigned node, const char *beside, const char *op, unsigned interval,
                       const char *meta)
{
    char *graph = NULL;

    assert_true(
        asprintf(&graph,
                 "%s<synapse id='1'><action_set><rsc_op id='1' operation='%s' operation_key='far_%s_%u' "
                 "on_node='node%u' on_node_uuid='%u'><primitive id='far' class='ocf' provider='pacemaker' "
                 "type='remote'/><attributes crm_feature_set='3.16.1' CRM_meta_timeout='20000' "
                 "CRM_meta_interval='%u' server='far.example' %s/></rsc_op></action_set><inputs/></synapse>",
                 beside, op, op, interval, node, node, interval, meta) > 0);
    vc_next_graph(vc, graph);
    free(graph);
    poke(vc, 1);
}

static void order_on(vcluster_t *vc, unsigned node, const char *beside, const char *op, unsigned interval)
{
    order_with(vc, node, beside, op, interval, "");
}

static void order_beside(vcluster_t *vc, const char *beside, const char *op, unsigned interval)
{
    order_on(vc, 1, beside, op, interval);
}

static void graph_connection(vcluster_t *vc, const char *op, unsigned interval)
{
    order_beside(vc, "", op, interval);
    vc_run(vc, 4000);
}

static void it_comes(vcluster_t *vc)
{
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    graph_connection(vc, "monitor", 5000);
    story_is(vc, "node1 Transition 1 aborted by cluster_property_set.poke 'create': Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating start operation far_start_0 locally on node1\n"
                 "node1 Transition 2 aborted: Pacemaker Remote node integrated\n"
                 "node1 Result of start operation for far on node1: ok\n"
                 "node1 Transition 2 action 1 (far_start_0 on node1) confirmed: ok\n"
                 "node1 Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 3 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
                 "node1 Transition 3 aborted by transient_attributes.far 'create': Transient attribute "
                 "change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
                 "node1 Transition 4 aborted by poke-1 doing modify poke=5: Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating monitor operation far_monitor_5000 locally on node1\n"
                 "node1 Result of monitor operation for far on node1: ok\n"
                 "node1 Transition 5 action 1 (far_monitor_5000 on node1) confirmed: ok\n"
                 "node1 Transition 5 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//node_state[@id='far']", "in_ccm", "true");
    value_is(vc, 1, "//node_state[@id='far']", "remote_node", "true");
}

static void its_client_waits_for_a_sync_point(vcluster_t *vc)
{
    XML_AUTO xmlNode *ack = xml_new("ack");

    vc_remote_message(vc, 1, "far",
                      "<lrmd_ipc_proxy lrmd_ipc_op='new' lrmd_ipc_server='attrd' lrmd_ipc_session='s0'/>");
    vc_remote_message(vc, 1, "far",
                      "<lrmd_ipc_proxy lrmd_ipc_op='request' lrmd_ipc_session='s0' lrmd_ipc_user='u' "
                      "lrmd_ipc_msg_id='6' lrmd_ipc_msg_flags='768'><lrmd_ipc_msg><x task='update' "
                      "attr_name='a' attr_sync_point='cluster'/></lrmd_ipc_msg></lrmd_ipc_proxy>");
    story_is(vc, "node1 relays update for far\n");
    crmd_proxy_event(vc_core(vc, 1), "s0", ack);
    story_is(vc, "node1 tells far: event\n");
    crmd_proxy_response(vc_core(vc, 1), "s0", ack);
    crmd_proxy_response(vc_core(vc, 1), "s0", ack);
    story_is(vc, "node1 tells far: response\n");
}

static void its_clients_are_served(vcluster_t *vc)
{
    XML_AUTO xmlNode *ack = xml_new("ack");

    vc_remote_message(vc, 1, "far",
                      "<lrmd_ipc_proxy lrmd_ipc_op='new' lrmd_ipc_server='attrd' lrmd_ipc_session='s1'/>");
    vc_remote_message(
        vc, 1, "far",
        "<lrmd_ipc_proxy lrmd_ipc_op='request' lrmd_ipc_session='s1' lrmd_ipc_user='u' "
        "lrmd_ipc_msg_id='7' lrmd_ipc_msg_flags='512'><lrmd_ipc_msg><x task='update' attr_name='a'/>"
        "</lrmd_ipc_msg></lrmd_ipc_proxy>");
    crmd_proxy_response(vc_core(vc, 1), "s1", ack);
    vc_remote_message(vc, 1, "far",
                      "<lrmd_ipc_proxy lrmd_ipc_op='new' lrmd_ipc_server='crmd' lrmd_ipc_session='s2'/>");
    vc_remote_message(
        vc, 1, "far",
        "<lrmd_ipc_proxy lrmd_ipc_op='request' lrmd_ipc_session='s2' lrmd_ipc_user='u' "
        "lrmd_ipc_msg_id='8' lrmd_ipc_msg_flags='512'><lrmd_ipc_msg><x t='crmd' crm_task='node-info' "
        "subt='request' crm_sys_to='crmd'/></lrmd_ipc_msg></lrmd_ipc_proxy>");
    vc_remote_message(vc, 1, "far", "<lrmd_ipc_proxy lrmd_ipc_op='request' lrmd_ipc_session='gone'/>");
    vc_remote_message(vc, 1, "far", "<lrmd_ipc_proxy lrmd_ipc_op='shutdown_req' lrmd_ipc_session='0'/>");
    story_is(vc, "node1 relays update for far\n"
                 "node1 tells far: response\n"
                 "node1 tells far: response\n"
                 "node1 tells far: event\n"
                 "node1 tells far: destroy\n"
                 "node1 tells far: shutdown_ack\n");
    assert_non_null(vc_attribute(vc, "far", "shutdown"));
}

static void it_is_lost_and_goes(vcluster_t *vc)
{
    vc_run(vc, MINUTE);
    vc_forget(vc);
    vc_remote(vc, false);
    vc_run(vc, MINUTE);
    story_is(vc, "node1 Result of monitor operation for far on node1: Timed Out (Remote executor did not "
                 "respond)\n"
                 "node1 Transition 6 aborted by operation far_monitor_5000 'monitor' on node1: Change in "
                 "recurring result\n"
                 "node1 Transition 5 action 1 (far_monitor_5000 on node1): expected 'ok' but got 'error' "
                 "(Remote executor did not respond)\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 7 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n"
                 "node1 Transition 7 aborted by status-1-3150553187 doing create "
                 "last-failure-far#monitor_5000=1700000149: Transient attribute change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 Transition 7 aborted by status-1-703631404 doing create "
                 "fail-count-far#monitor_5000=1: Transient attribute change\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 8 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    graph_connection(vc, "stop", 0);
    story_is(vc, "node1 Transition 8 aborted by poke-1 doing modify poke=9: Configuration change\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Initiating stop operation far_stop_0 locally on node1\n"
                 "node1 Transition 9 aborted: Node failure\n"
                 "node1 Result of stop operation for far on node1: ok\n"
                 "node1 Transition 9 aborted by deletion of "
                 "/cib/status/node_state[@id='far']/transient_attributes[@id='far']: Transient attribute "
                 "change\n"
                 "node1 Transition 9 action 1 (far_stop_0 on node1) confirmed: ok\n"
                 "node1 Transition 9 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 10 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//node_state[@id='far']", "in_ccm", "false");
}

static void a_remote_node_comes_and_goes(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    it_comes(vc);
    its_client_waits_for_a_sync_point(vc);
    its_clients_are_served(vc);
    it_is_lost_and_goes(vc);
    vc_free(vc);
}

/* A connection lost in the very second of its monitor's first success:
 * the failure must be the newer of the two. */
static void a_connection_is_lost_at_once(void **state)
{
    static const char op[] = "//lrm_resource[@id='far']/lrm_rsc_op[@id='far_%s']";
    const char *const names[] = {"monitor_60000", "last_failure_0"};
    long long changed[2];
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    order_beside(vc, "", "monitor", 60000);
    while (!tells(vc, "Result of monitor operation for far")) {
        vc_run(vc, 1);
    }
    crmd_exec_lost(vc_core(vc, 1), "far");
    vc_run(vc, 100);
    for (size_t i = 0; i < 2; i++) {
        char xpath[100];
        const char *text;

        snprintf(xpath, sizeof xpath, op, names[i]);
        text = vc_cib_get(vc, 1, xpath, "last-rc-change");
        assert_non_null(text);
        changed[i] = atoll(text);
    }
    assert_true(changed[1] > changed[0]);
    vc_free(vc);
}

/* An operation of db behind the connection, which a node has; more: of its attributes. */
static char *action_behind_it(const char *router, const char *op, unsigned interval, const char *more)
{
    char *graph = NULL;

    assert_true(
        asprintf(&graph,
                 "<synapse id='0'><action_set><rsc_op id='2' operation='%s' operation_key='db_%s_%u' "
                 "on_node='far' on_node_uuid='far' router_node='%s'>"
                 "<primitive id='db' class='ocf' provider='pacemaker' type='Dummy'/>"
                 "<attributes crm_feature_set='3.16.1' CRM_meta_timeout='20000' CRM_meta_interval='%u' "
                 "%s/></rsc_op></action_set><inputs/></synapse>",
                 op, op, interval, router, interval, more) > 0);
    return graph;
}

static void graph_behind_it(vcluster_t *vc, const char *op, unsigned interval)
{
    char *graph = action_behind_it("node1", op, interval, "");

    vc_next_graph(vc, graph);
    free(graph);
    poke(vc, 1);
    vc_run(vc, 4000);
}

/* Before its monitor has begun: the cluster went on to use the node. */
static void a_connection_is_lost_unwatched(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    vc_forget(vc);
    crmd_exec_lost(vc_core(vc, 1), "far");
    vc_run(vc, 1000);
    assert_true(tells(vc, "Result of monitor operation for far on node1: Error (Lost connection to remote"));
    value_is(vc, 1, "//lrm_resource[@id='far']/lrm_rsc_op[@id='far_last_failure_0']", "rc-code", "1");
    /* the failure is cleaned up before anybody has acted on it */
    vc_forget(vc);
    graph_behind_it(vc, "monitor", 0);
    assert_true(tells(vc, "Result of monitor operation for far on node1: Error (Lost connection to remote"));
    vc_free(vc);
}

/* It is the failure of the recurring monitor that has the node fenced. */
static void monitor_failed_last(vcluster_t *vc)
{
    value_is(vc, 1, "//lrm_resource[@id='far']/lrm_rsc_op[@id='far_last_failure_0']", "operation_key",
             "far_monitor_5000");
}

static vcluster_t *connected_and_watched(void)
{
    vcluster_t *vc = cluster_of(2);

    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    graph_connection(vc, "monitor", 5000);
    return vc;
}

static void a_failed_monitor_stays_on_record(void **state)
{
    vcluster_t *vc = connected_and_watched();

    (void)state;
    vc_remote(vc, false);
    vc_run(vc, MINUTE);
    monitor_failed_last(vc);
    vc_forget(vc);
    graph_behind_it(vc, "monitor", 0);
    assert_true(tells(vc, "Not connected to remote executor"));
    monitor_failed_last(vc);
    vc_free(vc);
}

static void the_monitor_notices_the_loss_first(void **state)
{
    vcluster_t *vc = connected_and_watched();

    (void)state;
    vc_executor(vc, 1, false);
    vc_run(vc, MINUTE);
    assert_true(tells(vc, "Could not send to the remote executor"));
    crmd_exec_lost(vc_core(vc, 1), "far");
    vc_run(vc, 1000);
    monitor_failed_last(vc);
    vc_free(vc);
}

/* The connection has not noticed yet. What failed is counted for the remote node. */
static void a_call_tells_that_the_connection_is_lost(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    vc_forget(vc);
    vc_executor(vc, 1, false);
    graph_behind_it(vc, "start", 0);
    assert_true(tells(vc, "Result of monitor operation for far on node1: Error (Lost connection to remote"));
    assert_string_equal(vc_attribute(vc, "far", "fail-count-db#start_0"), "INFINITY");
    assert_null(vc_attribute(vc, "node1", "fail-count-db#start_0"));
    vc_free(vc);
}

#define ASKS_TO_LEAVE "<lrmd_ipc_proxy lrmd_ipc_op='shutdown_req' lrmd_ipc_session='0'/>"
#define FAR_STATE "//node_state[@id='far']"
#define CONNECTION "//node_state[@id='1']//lrm_resource[@id='far']"
#define FAR_SHUTDOWN FAR_STATE "//nvpair[@name='shutdown']"

/* No DC would connect to a node that has the attribute. */
static void a_request_to_leave_ends_with_the_connection(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    it_comes(vc);
    vc_remote_message(vc, 1, "far", ASKS_TO_LEAVE);
    vc_run(vc, 4000);
    assert_non_null(vc_cib_get(vc, 1, FAR_SHUTDOWN, "value"));
    graph_connection(vc, "stop", 0);
    value_is(vc, 1, FAR_STATE, "in_ccm", "false");
    value_is(vc, 1, FAR_SHUTDOWN, "value", NULL);
    vc_free(vc);
}

/* A DC of release 0.5 asks for such probes of a node that has left. No older entry may stay beside them. */
static void a_probe_that_is_to_connect_only_probes(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    it_comes(vc);
    graph_connection(vc, "migrate_to", 0);
    graph_connection(vc, "stop", 0);
    vc_run(vc, MINUTE);
    value_is(vc, 1, CONNECTION "/lrm_rsc_op[@id='far_last_0']", "operation", "stop");
    order_with(vc, 1, "", "monitor", 0, "CRM_meta_op_target_rc='7' CRM_meta_connect='true'");
    vc_run(vc, 4000);
    value_is(vc, 1, CONNECTION "/lrm_rsc_op[@id='far_last_0']", "rc-code", "7");
    value_is(vc, 1, CONNECTION "/lrm_rsc_op[@id!='far_last_0']", "id", NULL);
    value_is(vc, 1, FAR_STATE, "in_ccm", "false");
    vc_free(vc);
}

static void remove_and_restart(const char *request, unsigned restarted)
{
    vcluster_t *vc = cluster_of(3);

    vc_remote(vc, true);
    order_on(vc, 2, "", "start", 0);
    vc_run(vc, 4000);
    order_on(vc, 2, "", "stop", 0);
    vc_run(vc, 4000);
    if (request != NULL) {
        vc_inject(vc, 2, NULL, request);
    }
    vc_cib_delete(vc, 2, FAR_STATE);
    vc_run(vc, 4000);
    value_is(vc, 2, FAR_STATE, "id", NULL);
    vc_crash(vc, restarted);
    vc_run(vc, MINUTE);
    vc_start(vc, restarted);
    vc_run(vc, MINUTE);
    value_is(vc, 2, FAR_STATE, "id", NULL);
    vc_free(vc);
}

static void a_remote_node_that_the_cib_lacks_is_forgotten(void **state)
{
    (void)state;
    remove_and_restart(NULL, 3);
}

/* crm_node --remove; the next DC had the node's connection. */
static void a_removed_remote_node_is_forgotten_everywhere(void **state)
{
    (void)state;
    remove_and_restart("<m t='crmd' subt='request' reference='r' crm_task='rm_node_cache' crm_sys_to='crmd' "
                       "crm_sys_from='c' uname='far'/>",
                       1);
}

/* The connection is away and comes back: the node's attributes are kept when it is the same executor. */
static void attributes_outlive_a_connection(void **state)
{
    static const char colour[] = "//node_state[@id='far']//nvpair[@name='colour']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    vc_remote_life(vc, "first");
    graph_connection(vc, "start", 0);
    vc_cib_modify(vc, 1, "status",
                  "<node_state id='far' uname='far'><transient_attributes id='far'><instance_attributes "
                  "id='status-far'><nvpair id='status-far-colour' name='colour' value='blue'/>"
                  "</instance_attributes></transient_attributes></node_state>");
    vc_run(vc, 1000);
    for (unsigned round = 0; round < 2; round++) {
        value_is(vc, 1, colour, "value", "blue");
        crmd_exec_lost(vc_core(vc, 1), "far");
        graph_connection(vc, "stop", 0);
        value_is(vc, 1, "//node_state[@id='far']", "in_ccm", "false");
        vc_remote_life(vc, round == 0 ? "first" : "second");
        graph_connection(vc, "start", 0);
    }
    value_is(vc, 1, colour, "value", NULL);
    vc_free(vc);
}

static void a_refused_certificate_is_the_exit_reason(void **state)
{
    static const char failure[] = "//lrm_rsc_op[@id='far_last_failure_0']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote_hello(vc)->exit_reason = "The peer's certificate is revoked (CN=far)";
    graph_connection(vc, "start", 0);
    value_is(vc, 1, failure, "exit-reason", NULL);
    vc_run(vc, 20000);
    value_is(vc, 1, failure, "exit-reason", "The peer's certificate is revoked (CN=far)");
    vc_free(vc);
}

/* The connection moves while the node behind it is restarted: what ran there is not taken for running. */
static void a_node_restarts_while_its_connection_moves(void **state)
{
    static const char history[] = "//node_state[@id='far']//lrm_resource[@id='db']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    vc_remote_life(vc, "first");
    graph_connection(vc, "start", 0);
    graph_behind_it(vc, "start", 0);
    graph_connection(vc, "migrate_from", 0);
    value_is(vc, 1, history, "type", "Dummy");
    vc_remote_life(vc, "second");
    graph_connection(vc, "migrate_from", 0);
    value_is(vc, 1, history, "type", NULL);
    value_is(vc, 1, "//node_state[@id='far']", "in_ccm", "true");
    vc_free(vc);
}

/* The new host may have recorded the result before. */
static void who_had_the_connection_does_not_record_what_begins(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    graph_connection(vc, "migrate_to", 0);
    crmd_remote_new_client(vc_core(vc, 1), "far");
    graph_behind_it(vc, "start", 0);
    value_is(vc, 1, "//node_state[@id='far']//lrm_resource[@id='db']", "type", NULL);
    vc_free(vc);
}

static vcluster_t *connected_by_node2(void)
{
    vcluster_t *vc = cluster_of(2);

    vc_remote(vc, true);
    order_on(vc, 2, "", "start", 0);
    vc_run(vc, 4000);
    return vc;
}

static void the_start_state_holds_once_for_each_executor(void **state)
{
    static const char standby[] = "//nodes/node[@uname='far'][@type='remote']//nvpair[@name='standby']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    vc_remote_life(vc, "first");
    vc_remote_hello(vc)->start_state = "standby";
    graph_connection(vc, "start", 0);
    value_is(vc, 1, standby, "value", "on");
    vc_cib_modify(vc, 1, "nodes", "<nvpair id='nodes-far-standby' value='off'/>");
    graph_connection(vc, "stop", 0);
    graph_connection(vc, "start", 0);
    value_is(vc, 1, standby, "value", "off");
    vc_remote_life(vc, "second");
    graph_connection(vc, "stop", 0);
    graph_connection(vc, "start", 0);
    value_is(vc, 1, standby, "value", "on");
    vc_free(vc);
}

/* node2 gets the connection by that operation and is lost; a minute later node3, which is not the DC and may
 * have joined late, connects to an executor that tells only its uptime. */
static bool attributes_outlive_the_host(const char *op, bool late, long long uptime_s)
{
    vcluster_t *vc = cluster_of(3);

    vc_remote(vc, true);
    if (late) {
        vc_shutdown(vc, 3);
        vc_run(vc, 10000);
    }
    order_on(vc, 2, "", op, 0);
    vc_run(vc, 4000);
    vc_cib_modify(vc, 1, "status",
                  "<status><node_state id='far' uname='far'><transient_attributes id='far'>"
                  "<instance_attributes id='status-far'><nvpair id='colour' name='colour' value='blue'/>"
                  "</instance_attributes></transient_attributes></node_state></status>");
    if (late) {
        vc_start(vc, 3);
    }
    vc_run(vc, 10000);
    vc_crash(vc, 2);
    vc_run(vc, 60000);
    value_is(vc, 1, "//nvpair[@id='colour']", "value", "blue");
    vc_remote_hello(vc)->uptime_s = uptime_s;
    order_on(vc, 3, "", "start", 0);
    vc_run(vc, 4000);
    value_is(vc, 1, "//node_state[@id='3']//lrm_resource[@id='far']", "type", "remote");

    bool kept = vc_cib_get(vc, 1, "//nvpair[@id='colour']", "value") != NULL;

    vc_free(vc);
    return kept;
}

static void attributes_stay_if_the_executor_is_older_than_the_loss(void **state)
{
    (void)state;
    assert_true(attributes_outlive_the_host("start", false, 100));
    assert_true(attributes_outlive_the_host("start", true, 100));
    assert_true(attributes_outlive_the_host("migrate_from", false, 100));
    assert_false(attributes_outlive_the_host("start", false, 65)); /* started just before it was noticed */
    assert_false(attributes_outlive_the_host("start", false, 0));
    assert_false(attributes_outlive_the_host("monitor", false, 100)); /* no host is known */
}

/* Its host may be lost at any moment, and nobody else would know that a service was starting behind it. */
static void nothing_begins_behind_it_before_the_cib_knows(void **state)
{
    vcluster_t *vc = connected_by_node2();
    char *starting = action_behind_it("node2", "start", 0, "");

    (void)state;
    /* the DC waits for the timeout of 20 s and the cluster-delay of 60 s */
    for (unsigned seconds = 75; seconds <= 85; seconds += 10) {
        vc_slow_cib(vc, 2, seconds * 1000);
        vc_next_graph(vc, starting);
        poke(vc, 1);
        vc_forget(vc);
        vc_run(vc, (seconds - 1) * 1000);
        assert_false(tells(vc, "Result of start operation for db"));
        vc_run(vc, 4000);
        assert_true(tells(vc, seconds < 80 ? "Result of start operation for db on far: ok"
                                           : "The CIB did not record in time that it begins"));
        vc_run(vc, seconds * 1000);
    }
    free(starting);
    vc_free(vc);
}

static void a_stop_does_not_overtake_a_start_that_waits_for_the_cib(void **state)
{
    vcluster_t *vc = connected_by_node2();
    g_autofree char *starting = action_behind_it("node2", "start", 0, "CRM_meta_op_no_wait='true'");
    g_autofree char *stopping = action_behind_it("node2", "stop", 0, "");

    (void)state;
    vc_slow_cib(vc, 2, 15000);
    vc_next_graph(vc, starting);
    poke(vc, 1);
    vc_forget(vc);
    vc_run(vc, 2000);
    vc_next_graph(vc, stopping);
    poke(vc, 1);
    vc_run(vc, 20000);

    g_autofree char *story = vc_story(vc);
    const char *start = strstr(story, "Result of start operation for db");

    assert_true(start != NULL && strstr(start, "Result of stop operation for db") != NULL);
    vc_free(vc);
}

/* A service leaves the node behind it for one that is out of reach, and may still arrive there. */
static void a_move_to_another_part_is_looked_for(void **state)
{
    static const char known[] = "//node_state[@id='3']//lrm_resource[@id='db']";
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};

    (void)state;
    for (int moves = 0; moves < 2; moves++) {
        vcluster_t *vc = cluster_of(3);
        char *asked = rsc_op(1, "db", "monitor", 0, 7, "3", "");
        char *probe = g_strdup_printf("<synapse><action_set>%s</action_set><inputs/></synapse>", asked);
        char *move =
            action_behind_it("node1", moves ? "migrate_to" : "stop", 0, "CRM_meta_migrate_target='node3'");

        vc_remote(vc, true);
        graph_connection(vc, "start", 0);
        vc_operation(vc, "db", "monitor", 7, 50);
        vc_next_graph(vc, probe);
        poke(vc, 1);
        vc_run(vc, 4000);
        value_is(vc, 1, known, "id", "db");
        vc_partition(vc, split);
        vc_run(vc, MINUTE);
        vc_operation(vc, "db", moves ? "migrate_to" : "stop", -1, 0);
        order_beside(vc, move, "stop", 0);
        vc_run(vc, 4000);
        vc_partition(vc, whole);
        vc_run(vc, MINUTE);
        assert_int_equal(is_claimed(vc, 1, "db", "node3"), moves);
        free(asked);
        g_free(probe);
        free(move);
        vc_free(vc);
    }
}

/* The monitors that recur behind it end with a connection that stops;
 * an operation that still runs there has failed. */
static void what_a_stopped_connection_leaves(void **state)
{
    vcluster_t *vc = cluster_of(2);
    char *starting = action_behind_it("node1", "start", 0, "");

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    graph_behind_it(vc, "start", 0);
    graph_behind_it(vc, "monitor", 5000);
    vc_forget(vc);
    graph_connection(vc, "stop", 0);
    assert_false(tells(vc, "db"));
    graph_connection(vc, "start", 0);
    vc_operation(vc, "db", "start", -1, 0);
    vc_forget(vc);
    order_beside(vc, starting, "stop", 0);
    vc_run(vc, 4000);
    assert_true(tells(vc, "Result of start operation for db on far: Internal communication failure"));
    free(starting);
    vc_free(vc);
}

/* The CIB knows db on a node. */
static void db_is_known_on(vcluster_t *vc, const char *id, const char *node)
{
    char *state = NULL;

    assert_true(asprintf(&state,
                         "<node_state id='%s' uname='%s'><lrm id='%s'><lrm_resources><lrm_resource id='db' "
                         "class='ocf' provider='pacemaker' type='Dummy'/></lrm_resources></lrm></node_state>",
                         id, node, id) > 0);
    vc_cib_modify(vc, 1, "status", state);
    free(state);
}

/* It was cleaned up meanwhile, so that nothing is known of it when the move ends. Where it has arrived it
 * must be looked for: what is recorded there is older. */
static void a_service_is_forgotten_while_it_moves_away(void **state)
{
    char *move = action_behind_it("node1", "migrate_to", 0, "CRM_meta_migrate_target='node2'");
    GHashTable *params = g_hash_table_new(g_str_hash, g_str_equal);
    const lrmd_event_t moved = {
        .node = "far",
        .rsc_id = "db",
        .op_type = "migrate_to",
        .call_id = 9,
        .rc = 0,
        .status = 0,
        .rsc_deleted = true,
        .params = params,
    };
    vcluster_t *vc = cluster_of(2);

    (void)state;
    g_hash_table_insert(params, "CRM_meta_migrate_target", "node2");
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    db_is_known_on(vc, "2", "node2");
    vc_operation(vc, "db", "migrate_to", -1, 0);
    order_beside(vc, move, "monitor", 5000);
    vc_run(vc, 4000);
    crmd_exec_result(vc_core(vc, 1), &moved);
    vc_run(vc, 2 * MINUTE);
    assert_true(is_claimed(vc, 1, "db", "node2"));
    free(move);
    vc_free(vc);
    g_hash_table_destroy(params);
}

/* The history behind it, which alone tells of the move, may lose against that of who has taken it. */
static void a_move_is_looked_for_when_another_part_takes_the_connection(void **state)
{
    char *move = action_behind_it("node1", "migrate_to", 0,
                                  "CRM_meta_migrate_source='far' CRM_meta_migrate_target='node2'");
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    db_is_known_on(vc, "2", "node2");
    order_beside(vc, move, "monitor", 5000);
    vc_run(vc, 4000);
    crmd_remote_new_client(vc_core(vc, 1), "far");
    graph_connection(vc, "start", 0);
    value_is(vc, 1, "//node_state[@id='far']//lrm_resource", "id", NULL);
    assert_true(is_claimed(vc, 1, "db", "node2"));
    free(move);
    vc_free(vc);
}

/* Its monitor was cancelled for that, and tells first that the executor has let go of it. */
static void a_moving_service_is_not_forgotten_early(void **state)
{
    static const char source[] = "//node_state[@id='far']//lrm_rsc_op[@operation='migrate_to']";
    const lrmd_event_t cancelled = {
        .node = "far",
        .rsc_id = "db",
        .op_type = "monitor",
        .interval_ms = 10000,
        .call_id = 99,
        .status = EXEC_CANCELLED,
        .rsc_deleted = true,
    };
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    vc_operation(vc, "db", "migrate_to", -1, 0);
    graph_behind_it(vc, "migrate_to", 0);
    value_is(vc, 1, source, "op-status", "-1");
    crmd_exec_result(vc_core(vc, 1), &cancelled);
    vc_run(vc, 1000);
    value_is(vc, 1, source, "op-status", "-1");
    vc_free(vc);
}

/* The DC has never had its connection, and knows it from the configuration only. */
static void a_remote_node_is_fenced_that_only_the_configuration_names(void **state)
{
    static const char history[] = "//node_state[@id='far']//lrm_resource";
    const struct crmd_fence_event notice = {
        .target = "far",
        .action = "reboot",
        .client = "stonith_admin.2",
        .id = "by-hand",
        .operation = "st_notify_fence",
        .status = EXEC_DONE,
    };
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_cib_modify(vc, 1, "resources", "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>");
    db_is_known_on(vc, "far", "far");
    poke(vc, 1);
    vc_run(vc, 4000);
    value_is(vc, 1, history, "id", "db");
    crmd_fence_notify(vc_core(vc, 1), &notice);
    vc_run(vc, 4000);
    value_is(vc, 1, history, "id", NULL);
    vc_free(vc);
}

/* The connection's failure expires only when the node is fenced. If reconnect_interval has passed before and
 * the connection's stop is recent, the graph clears nothing and names no time at which to look again. */
static void the_scheduler_is_asked_again_after_a_remote_node_was_fenced(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_cib_modify(vc, 1, "resources", "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>");
    vc_run(vc, 4000);

    unsigned calls = vc_scheduler_calls(vc);

    vc_next_graph(vc, "<synapse id='0'><action_set><crm_event id='1' operation='stonith' "
                      "operation_key='stonith-far-reboot' on_node='far' on_node_uuid='far'>"
                      "<attributes CRM_meta_stonith_action='reboot'/><downed><node id='far'/></downed>"
                      "</crm_event></action_set><inputs/></synapse>");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    assert_non_null(vc_cib_get(vc, 1, "//node_state[@id='far']", "node_fenced"));
    assert_int_equal(vc_scheduler_calls(vc), calls + 2);
    vc_free(vc);
}

static void the_connection_to_a_fenced_node_fails_at_once(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    graph_connection(vc, "monitor", MINUTE);
    crmd_fence_notify(vc_core(vc, 1), &(struct crmd_fence_event){.target = "far", .action = "reboot"});
    vc_run(vc, 2000);
    value_is(vc, 1, "//lrm_rsc_op[@id='far_last_failure_0']", "operation", "monitor");
    vc_free(vc);
}

/* A DC restarts a service whose digest is not in its own spelling. */
static void digests_behind_it_follow_the_dc(void **state)
{
    static const char start[] = "//node_state[@id='far']//lrm_rsc_op[@operation='start']";
    vcluster_t *vc = connected_by_node2();
    g_autofree char *starting = action_behind_it("node2", "start", 0, "fake=\"it's\"");

    vc_next_graph(vc, starting);
    poke(vc, 1);
    vc_run(vc, 4000);

    g_autofree char *before = g_strdup(vc_cib_get(vc, 1, start, "op-digest"));

    vc_generation(vc, 1, "3.20.0");
    vc_inject(vc, 1, "node2", "<m t='crmd' subt='request' crm_task='join_announce' crm_sys_to='dc'/>");
    vc_run(vc, 4000);
    assert_string_not_equal(vc_cib_get(vc, 1, start, "op-digest"), before);
    vc_free(vc);
}

/* Its record has replaced that of the stop. Without both, the old monitor would say that the service runs. */
static void a_start_behind_it_is_refused_after_it_was_recorded(void **state)
{
    vcluster_t *vc = connected_by_node2();
    char *starting = action_behind_it("node2", "start", 0, "");

    (void)state;
    vc_slow_cib(vc, 2, 5000);
    vc_next_graph(vc, starting);
    poke(vc, 1);
    vc_run(vc, 3000);
    vc_shutdown(vc, 2);
    vc_run(vc, 4000);
    value_is(vc, 1, "//node_state[@id='far']//lrm_rsc_op", "op-status", "-1");
    vc_run(vc, 20000);
    value_is(vc, 1, "//node_state[@id='far']//lrm_resource", "id", NULL);
    free(starting);
    vc_free(vc);
}

static void a_new_dc_is_joined(vcluster_t *vc)
{
    crmd_cib_replaced(vc_core(vc, 1), -1);
    poke(vc, 1);
    vc_run(vc, 30000);
}

/* The CIB of another part of the cluster has what never happened on this connection: a start before the node
 * was fenced, or a move that its host was never asked for. */
static void what_never_happened_there_is_forgotten(void **state)
{
    static const char history[] = "//node_state[@id='far']//lrm_resource";
    static const char *const entries[] = {
        "id='db_last_0' operation='start' call-id='5' rc-code='0' op-status='0'",
        "id='db_migrate_to_0' operation='migrate_to' call-id='-1' rc-code='193' op-status='-1'",
    };
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    for (size_t i = 0; i < sizeof entries / sizeof entries[0]; i++) {
        char text[300];

        snprintf(text, sizeof text,
                 "<node_state id='far'><lrm id='far'><lrm_resources><lrm_resource id='db'><lrm_rsc_op %s/>"
                 "</lrm_resource></lrm_resources></lrm></node_state>",
                 entries[i]);
        vc_cib_modify(vc, 1, "status", text);
        vc_run(vc, 4000);
        value_is(vc, 1, history, "id", "db");
        a_new_dc_is_joined(vc);
        value_is(vc, 1, history, "id", NULL);
    }
    graph_behind_it(vc, "start", 0);
    a_new_dc_is_joined(vc);
    value_is(vc, 1, "//node_state[@id='far']//lrm_rsc_op[@id='db_last_0']", "operation", "start");
    vc_free(vc);
}

/* Its history is forgotten, and the connection stops before anybody has looked again. */
static void a_node_is_in_use_until_it_is_known_to_be_empty(void **state)
{
    static const char far[] = "//node_state[@id='far']";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    configure(vc, "db");
    graph_connection(vc, "start", 0);
    graph_behind_it(vc, "start", 0);
    graph_connection(vc, "stop", 0);
    value_is(vc, 1, far, "in_use", "true");
    graph_connection(vc, "start", 0);
    graph_behind_it(vc, "stop", 0);
    graph_connection(vc, "stop", 0);
    value_is(vc, 1, far, "in_use", "false");
    assert_false(is_claimed(vc, 1, "db", "far"));
    for (int under_way = 0; under_way < 2; under_way++) {
        graph_connection(vc, "start", 0);
        graph_behind_it(vc, "stop", 0);
        vc_operation(vc, "db", "start", under_way ? -1 : 0, 0);
        graph_behind_it(vc, "start", 0);
        vc_cib_modify(vc, 1, "status",
                      "<node_state id='far'><lrm id='far'><lrm_resources><lrm_resource id='other'>"
                      "<lrm_rsc_op id='other_last_0' operation='start' call-id='5' op-status='0'/>"
                      "</lrm_resource></lrm_resources></lrm></node_state>");
        vc_run(vc, 4000);
        a_new_dc_is_joined(vc);
        graph_connection(vc, "stop", 0);
        assert_true(is_claimed(vc, 1, "db", "far")); /* its history is forgotten */
    }
    vc_free(vc);
}

/* The attribute manager has written them into a CIB that does not know the node's name. */
static void attributes_of_an_earlier_life_go(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_cib_modify(vc, 1, "status", "<node_state id='far'><transient_attributes id='old'/></node_state>");
    vc_run(vc, 4000);
    value_is(vc, 1, "//transient_attributes[@id='old']", "id", "old");
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    value_is(vc, 1, "//transient_attributes[@id='old']", "id", NULL);
    vc_free(vc);
}

static void what_is_asked_for_after_a_stop_is_answered(void **state)
{
    static const char stop[] =
        "<synapse id='0'><action_set><rsc_op id='2' operation='stop' operation_key='far_stop_0' "
        "on_node='node1' on_node_uuid='1'><primitive id='far' class='ocf' provider='pacemaker' "
        "type='remote'/><attributes CRM_meta_timeout='20000'/></rsc_op></action_set><inputs/></synapse>";
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    order_beside(vc, stop, "monitor", 0);
    vc_run(vc, 4000);
    assert_true(tells(vc, "Result of monitor operation for far on node1: not running"));
    vc_free(vc);
}

/* A client such as sbd, which follows the CIB, cannot say goodbye over a connection that has ended. */
static void the_sessions_of_its_clients_end_with_the_connection(void **state)
{
    vcluster_t *vc = cluster_of(2);
    XML_AUTO xmlNode *event = xml_new("notify");

    vc_remote(vc, true);
    graph_connection(vc, "start", 0);
    vc_remote_message(vc, 1, "far",
                      "<lrmd_ipc_proxy lrmd_ipc_op='new' lrmd_ipc_server='attrd' lrmd_ipc_session='s'/>");
    crmd_proxy_event(vc_core(vc, 1), "s", event);
    assert_true(tells(vc, "node1 tells far: event"));
    graph_connection(vc, "stop", 0);
    vc_forget(vc);
    crmd_proxy_event(vc_core(vc, 1), "s", event);
    assert_false(tells(vc, "node1 tells far"));
    vc_free(vc);
}

static void a_start_ends_when_the_former_attributes_are_purged(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_remote(vc, false);
    graph_connection(vc, "start", 0);
    vc_slow_attributes(vc, true);
    vc_remote(vc, true);
    vc_run(vc, 4000);
    value_is(vc, 1, "//node_state[@id='far']", "in_ccm", "true");
    assert_false(tells(vc, "Result of start operation for far"));
    vc_slow_attributes(vc, false);
    crmd_attrd_caught_up(vc_core(vc, 1));
    vc_run(vc, 4000);
    assert_true(tells(vc, "Result of start operation for far on node1: ok"));
    vc_free(vc);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_remote_node_comes_and_goes),
        cmocka_unit_test(a_connection_is_lost_at_once),
        cmocka_unit_test(a_connection_is_lost_unwatched),
        cmocka_unit_test(a_failed_monitor_stays_on_record),
        cmocka_unit_test(the_monitor_notices_the_loss_first),
        cmocka_unit_test(a_call_tells_that_the_connection_is_lost),
        cmocka_unit_test(a_node_restarts_while_its_connection_moves),
        cmocka_unit_test(who_had_the_connection_does_not_record_what_begins),
        cmocka_unit_test(nothing_begins_behind_it_before_the_cib_knows),
        cmocka_unit_test(a_stop_does_not_overtake_a_start_that_waits_for_the_cib),
        cmocka_unit_test(a_move_to_another_part_is_looked_for),
        cmocka_unit_test(attributes_outlive_a_connection),
        cmocka_unit_test(a_refused_certificate_is_the_exit_reason),
        cmocka_unit_test(the_start_state_holds_once_for_each_executor),
        cmocka_unit_test(attributes_stay_if_the_executor_is_older_than_the_loss),
        cmocka_unit_test(a_request_to_leave_ends_with_the_connection),
        cmocka_unit_test(a_probe_that_is_to_connect_only_probes),
        cmocka_unit_test(a_remote_node_that_the_cib_lacks_is_forgotten),
        cmocka_unit_test(a_removed_remote_node_is_forgotten_everywhere),
        cmocka_unit_test(what_a_stopped_connection_leaves),
        cmocka_unit_test(a_service_is_forgotten_while_it_moves_away),
        cmocka_unit_test(a_move_is_looked_for_when_another_part_takes_the_connection),
        cmocka_unit_test(a_moving_service_is_not_forgotten_early),
        cmocka_unit_test(a_remote_node_is_fenced_that_only_the_configuration_names),
        cmocka_unit_test(the_scheduler_is_asked_again_after_a_remote_node_was_fenced),
        cmocka_unit_test(the_connection_to_a_fenced_node_fails_at_once),
        cmocka_unit_test(digests_behind_it_follow_the_dc),
        cmocka_unit_test(what_never_happened_there_is_forgotten),
        cmocka_unit_test(a_node_is_in_use_until_it_is_known_to_be_empty),
        cmocka_unit_test(a_start_behind_it_is_refused_after_it_was_recorded),
        cmocka_unit_test(attributes_of_an_earlier_life_go),
        cmocka_unit_test(what_is_asked_for_after_a_stop_is_answered),
        cmocka_unit_test(a_start_ends_when_the_former_attributes_are_purged),
        cmocka_unit_test(the_sessions_of_its_clients_end_with_the_connection),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
