/* What clients ask controllers for, and damaged messages of peers. */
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

static void clients_ask(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_inject(vc, 2, NULL,
              "<m t='crmd' subt='request' reference='r' crm_task='ping' crm_sys_to='dc' crm_sys_from='x'/>");
    vc_run(vc, 100);
    assert_string_equal(xml_get(vc_client_reply(vc, 2), "src"), "node1");
    assert_string_equal(
        xml_get(xml_first(xml_first(vc_client_reply(vc, 2), "crm_xml"), "ping_response"), "crmd_state"),
        "S_IDLE");
    vc_inject(vc, 2, NULL,
              "<m t='crmd' subt='request' reference='r' crm_task='node-info' crm_sys_to='crmd' id='1'/>");
    vc_run(vc, 100);
    assert_string_equal(xml_get(xml_first(xml_first(vc_client_reply(vc, 2), "crm_xml"), "node"), "uname"),
                        "node1");
    vc_inject(vc, 2, NULL,
              "<m t='crmd' subt='request' reference='r' crm_task='list-nodes' crm_sys_to='crmd'/>");
    vc_run(vc, 100);
    assert_non_null(xml_first(xml_first(xml_first(vc_client_reply(vc, 2), "crm_xml"), "nodes"), "node"));
    vc_free(vc);
}

/* Of r, which runs on node2. */
static void clean_up(vcluster_t *vc)
{
    vc_inject(vc, 1, NULL,
              "<m t='crmd' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd' "
              "crm_host_to='node2'><crm_xml><rsc_op on_node='node2' transition-key='1:0:0:x'><primitive "
              "id='r' class='ocf' "
              "provider='pacemaker' type='Dummy'/><attributes/></rsc_op></crm_xml></m>");
    vc_run(vc, 5000);
}

static void start_and_clean_up(vcluster_t *vc)
{
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_forget(vc);
    clean_up(vc);
}

/* It is not probed either, so that it is left running. */
static void a_client_cleans_up_a_removed_resource(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    start_and_clean_up(vc);
    value_is(vc, 1, "//lrm_resource[@id='r']", "id", NULL);
    assert_string_equal(xml_get(vc_client_reply(vc, 1), "crm_task"), "lrm_invoke");
    vc_free(vc);
}

static void a_client_cleans_up(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    vc_cib_modify(vc, 1, "resources", "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/>");
    vc_run(vc, 5000);
    start_and_clean_up(vc);
    story_is(vc, "node1 Transition 3 aborted by deletion of "
                 "/cib/status/node_state[@id='2']/lrm[@id='2']/lrm_resources/lrm_resource[@id='r']: "
                 "Resource state removal\n"
                 "node1 S_IDLE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 4 aborted by cib-bootstrap-options-last-lrm-refresh doing create "
                 "last-lrm-refresh=1700000070: Configuration change\n"
                 "node1 Transition 4 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_POLICY_ENGINE (I_PE_CALC)\n"
                 "node1 S_POLICY_ENGINE -> S_TRANSITION_ENGINE (I_PE_SUCCESS)\n"
                 "node1 Transition 5 (Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, "
                 "Source=input): Complete\n"
                 "node1 S_TRANSITION_ENGINE -> S_IDLE (I_TE_SUCCESS)\n");
    value_is(vc, 1, "//lrm_resource[@id='r']", "id", NULL);
    assert_non_null(vc_cib_get(vc, 1, "//nvpair[@name='last-lrm-refresh']", "value"));
    assert_string_equal(xml_get(vc_client_reply(vc, 1), "crm_task"), "lrm_invoke");
    vc_free(vc);
}

/* crm_resource --fail: it counts as a failure, though no transition asked for the operation. */
/* The monitor failed because the service had moved: its target has to be asked all the same. */
static void a_client_cleans_up_what_has_moved(void **state)
{
    vcluster_t *vc = cluster_of(2);
    char *move = rsc_op(1, "r", "migrate_to", 0, 0, "2",
                        "CRM_meta_name='migrate_to' "
                        "CRM_meta_migrate_source='node2' CRM_meta_migrate_target='node1'");
    char *monitor = rsc_op(2, "r", "monitor", 10000, 0, "2", "CRM_meta_name='monitor'");
    char *graph = g_strdup_printf("<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
                                  "<synapse id='1'><action_set>%s</action_set><inputs><trigger>%s</trigger>"
                                  "</inputs></synapse>",
                                  move, monitor, move);

    (void)state;
    vc_cib_modify(vc, 1, "resources", "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/>");
    history_of_r(vc, "1", "monitor", 1, "");
    vc_next_graph(vc, graph);
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_monitor_result(vc, 2, "r", 7);
    vc_run(vc, 5000);
    clean_up(vc);
    value_is(vc, 1, "//node_state[@id='2']//lrm_resource[@id='r']", "id", NULL);
    assert_true(is_claimed(vc, 1, "r", "node1"));
    g_free(graph);
    free(monitor);
    free(move);
    vc_free(vc);
}

static void a_client_fails_a_resource(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_inject(vc, 1, NULL,
              "<m t='crmd' subt='request' reference='r' crm_task='lrm_fail' crm_sys_to='crmd' "
              "crm_host_to='node2' crm_user='root'><crm_xml><rsc_op on_node='node2' transition-key='1:0:0:x'>"
              "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/><attributes/></rsc_op>"
              "</crm_xml></m>");
    vc_run(vc, 5000);
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "operation_key", "r_asyncmon_0");
    assert_string_equal(vc_attribute(vc, "node2", "fail-count-r#asyncmon_0"), "value++");
    assert_non_null(vc_attribute(vc, "node2", "last-failure-r#asyncmon_0"));
    vc_free(vc);
}

static void probe_again_as(vcluster_t *vc, const char *user)
{
    g_autofree char *request = g_strdup_printf(
        "<m t='crmd' subt='request' reference='r' crm_task='probe_again' crm_sys_to='crmd' crm_user='%s' "
        "crm_host_to='node2'><crm_xml><data_for_probe_again on_node='node2'/></crm_xml></m>",
        user);

    vc_inject(vc, 1, NULL, request);
    vc_run(vc, 5000);
}

static void a_refresh_needs_the_right_to_delete_the_history(void **state)
{
    vcluster_t *vc = cluster_of(2);

    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_cib_modify(vc, 1, "configuration",
                  "<configuration><crm_config><cluster_property_set id='acl'><nvpair id='acl-on' "
                  "name='enable-acl' value='true'/></cluster_property_set></crm_config><acls>"
                  "<acl_role id='reads'><acl_permission id='p' kind='read' xpath='/cib'/></acl_role>"
                  "<acl_role id='cleans'><acl_permission id='q' kind='write' xpath='//lrm'/></acl_role>"
                  "<acl_target id='viewer'><role id='reads'/></acl_target>"
                  "<acl_target id='operator'><role id='cleans'/></acl_target></acls></configuration>");
    vc_run(vc, 5000);
    probe_again_as(vc, "viewer");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_0']", "operation", "start");
    assert_non_null(vc_client_reply(vc, 1));
    probe_again_as(vc, "operator");
    value_is(vc, 1, "//lrm_resource[@id='r']", "id", NULL);
    vc_free(vc);
}

static void a_refresh_of_all_is_for_who_may_write_all_resources(void **state)
{
    vcluster_t *vc = cluster_of(2);

    configure(vc, "r");
    configure(vc, "other");
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_cib_modify(vc, 1, "configuration",
                  "<configuration><crm_config><cluster_property_set id='acl'><nvpair id='acl-on' "
                  "name='enable-acl' value='true'/></cluster_property_set></crm_config><acls>"
                  "<acl_role id='one'><acl_permission id='p' kind='write' object-type='primitive' "
                  "reference='r'/></acl_role>"
                  "<acl_role id='all'><acl_permission id='q' kind='write' xpath='//primitive'/></acl_role>"
                  "<acl_target id='owner'><role id='one'/></acl_target>"
                  "<acl_target id='operator'><role id='all'/></acl_target></acls></configuration>");
    vc_run(vc, 5000);
    probe_again_as(vc, "owner");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_0']", "operation", "start");
    probe_again_as(vc, "operator");
    value_is(vc, 1, "//lrm_resource[@id='r']", "id", NULL);
    vc_free(vc);
}

/* What the CIB keeps when an executor reports a failure of that class with words and a stream. */
static void words_are(const char *class, const char *task, const char *stream, const char *wanted)
{
    vcluster_t *vc = cluster_of(1);
    g_autofree char *action = g_strdup_printf(
        "<synapse id='0'><action_set><rsc_op id='1' operation='start' operation_key='r_start_0' "
        "on_node='node1' on_node_uuid='1'><primitive id='r' class='%s' type='shop'/>"
        "<attributes CRM_meta_timeout='20000'/></rsc_op></action_set><inputs/></synapse>",
        class);
    const lrmd_event_t failure = {
        .rsc_id = "r", .op_type = task, .call_id = 99, .rc = 1, .words = "words", .output = stream};

    vc_next_graph(vc, action);
    poke(vc, 1);
    vc_run(vc, 5000);
    crmd_exec_result(vc_core(vc, 1), &failure);
    vc_run(vc, 5000);
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "rc-code", "1");
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "agent-output", wanted);
    vc_free(vc);
}

/* The executor of a remote node may be of release 0.5, whose words of a unit are its journal. */
static void no_journal_reaches_the_history(void **state)
{
    words_are("lsb", "start", "stream", "words");
    words_are("systemd", "start", NULL, NULL);
    words_are("service", "start", NULL, NULL);
    words_are("service", "start", "stream", "stream");
    words_are("service", "monitor", "systemctl status", NULL);
    words_are("lsb", "monitor", "systemctl status", NULL);
}

/* The monitor of r on node2 has found that it does not run. */
static vcluster_t *cluster_with_a_failure(void)
{
    vcluster_t *vc = cluster_of(2);

    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, 5000);
    vc_monitor_result(vc, 2, "r", 7);
    vc_run(vc, 5000);
    return vc;
}

/* The transition that asks a node to forget a failure may be older than that failure. */
static void a_later_failure_is_not_forgotten(void **state)
{
    const char *failure = "//lrm_rsc_op[@id='r_last_failure_0']";
    vcluster_t *vc = cluster_with_a_failure();

    (void)state;
    vc_monitor_result(vc, 2, "r", 0); /* one that still fails is kept in any case */
    vc_run(vc, 5000);
    char *key = g_strdup(vc_cib_get(vc, 1, failure, "transition-key"));
    int action, transition, target_rc, used;
    assert_int_equal(sscanf(key, "%d:%d:%d:%n", &action, &transition, &target_rc, &used), 3);

    for (int later = 0; later < 2; later++) {
        char *request = g_strdup_printf(
            "<m t='crmd' subt='request' reference='r' crm_task='clear_failcount' crm_sys_to='crmd' "
            "crm_sys_from='tengine' transition-key='7:%d:0:%s'><crm_xml><crm_event on_node='node2'>"
            "<primitive id='r'/><attributes/></crm_event></crm_xml></m>",
            transition + later, key + used);

        vc_inject(vc, 2, "node1", request);
        vc_run(vc, 5000);
        value_is(vc, 1, failure, "rc-code", later ? NULL : "7");
        g_free(request);
    }
    g_free(key);
    vc_free(vc);
}

static void decide_on(vcluster_t *vc, char *action)
{
    next_action(vc, action);
    poke(vc, 1);
    vc_run(vc, 5000);
}

static void clear_failcount(vcluster_t *vc)
{
    decide_on(vc, strdup("<crm_event id='1' operation='clear_failcount' operation_key='r_clear_failcount_0' "
                         "on_node='node2' on_node_uuid='2'><primitive id='r'/><attributes "
                         "CRM_meta_op_no_wait='true' crm_feature_set='3.16.1'/></crm_event>"));
}

/* An earlier failure expires just as the service fails again. Its monitor will not tell a second time. */
static void a_failure_is_forgotten_only_when_it_is_over(void **state)
{
    vcluster_t *vc = cluster_with_a_failure();
    const char *failure = "//lrm_rsc_op[@id='r_last_failure_0']";

    (void)state;
    clear_failcount(vc);
    value_is(vc, 1, failure, "rc-code", "7");

    vc_monitor_result(vc, 2, "r", 0);
    vc_run(vc, 5000);
    clear_failcount(vc);
    value_is(vc, 1, failure, "rc-code", NULL);

    vc_monitor_result(vc, 2, "r", 1);
    vc_run(vc, 5000);
    decide_on(vc, rsc_op(1, "r", "stop", 0, 0, "2", "CRM_meta_name='stop'"));
    value_is(vc, 1, failure, "rc-code", "1");
    clear_failcount(vc);
    value_is(vc, 1, failure, "rc-code", NULL);
    vc_free(vc);
}

static unsigned votes_in_answer_to(unsigned waiting)
{
    vcluster_t *vc = cluster_of(2);

    vc_run(vc, 30000);
    unsigned votes = vc_votes(vc);

    for (unsigned i = 0; i < waiting; i++) {
        vc_inject(vc, 1, "node2",
                  "<m t='crmd' version='3.99.0' subt='request' reference='r' crm_task='vote' "
                  "crm_sys_to='crmd' crm_sys_from='crmd' quorate-follows='3.99.0' election-owner='2' "
                  "election-id='0' election-age-sec='0' election-age-nano-sec='0'/>");
    }
    vc_run(vc, 5000);
    votes = vc_votes(vc) - votes;
    assert_string_equal(dc_of(vc, 2), "node1");
    vc_free(vc);
    return votes;
}

static void a_busy_controller_answers_all_waiting_votes_with_one(void **state)
{
    assert_int_equal(votes_in_answer_to(1), 1);
    assert_int_equal(votes_in_answer_to(10), 1);
}

/* Every message a controller understands, whole; each attribute and element is then left out in turn. */
static const char *const known_messages[] = {
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='join_announce' crm_sys_to='dc' "
    "crm_sys_from='crmd'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='join_request' crm_sys_to='dc' "
    "crm_sys_from='crmd' "
    "join_id='1' crm_feature_set='3.16.1'><crm_xml><generation_tuple epoch='1' num_updates='1' "
    "admin_epoch='0'/></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='join_confirm' crm_sys_to='dc' "
    "crm_sys_from='crmd' "
    "join_id='1'><crm_xml><node_state id='2' uname='node2'><lrm "
    "id='2'><lrm_resources/></lrm></node_state></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='vote' crm_sys_to='crmd' "
    "crm_sys_from='crmd' "
    "election-owner='2' election-id='1' election-age-sec='0' election-age-nano-sec='0'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='no-vote' crm_sys_to='crmd' "
    "crm_sys_from='crmd' "
    "election-owner='2' election-id='1'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='throttle' crm_sys_to='crmd' "
    "crm_sys_from='crmd' "
    "crm-limit-mode='1' crm-limit-max='8'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='noop' crm_sys_to='crmd' "
    "crm_sys_from='crmd'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='clear_failcount' "
    "crm_sys_to='crmd' "
    "crm_sys_from='tengine'><crm_xml><crm_event on_node='node1'><primitive id='r'/><attributes "
    "CRM_meta_clear_failure_op='start' CRM_meta_clear_failure_interval='0'/></crm_event></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='lrm_invoke' crm_sys_to='lrmd' "
    "crm_sys_from='tengine'><crm_xml><rsc_op id='3' operation='monitor' operation_key='r_monitor_0' "
    "on_node='node1' "
    "on_node_uuid='1' transition-key='3:1:7:00000001-0000-8000-0000-000000000000'><primitive id='r' "
    "class='ocf' "
    "provider='pacemaker' type='Dummy'/><attributes crm_feature_set='3.16.1' "
    "CRM_meta_timeout='20000'/></rsc_op></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='lrm_invoke' crm_sys_to='lrmd' "
    "crm_sys_from='tengine'><crm_xml><rsc_op id='3' operation='cancel' operation_key='r_cancel_0' "
    "on_node='node1' "
    "on_node_uuid='1'><primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/><attributes "
    "CRM_meta_operation='monitor' CRM_meta_interval='10000' CRM_meta_call_id='4'/></rsc_op></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='lrm_invoke' crm_sys_to='tengine' "
    "crm_sys_from='lrmd'><crm_xml><node_state id='2' uname='node2'><lrm "
    "id='2'><lrm_resources><lrm_resource id='r'>"
    "<lrm_rsc_op id='r_last_0' operation_key='r_start_0' operation='start' transition-key='1:9:0:x' "
    "call-id='1' "
    "rc-code='1' op-status='0' "
    "interval='0'/></lrm_resource></lrm_resources></lrm></node_state></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='lrm_fail' crm_sys_to='crmd' "
    "crm_sys_from='c'>"
    "<crm_xml><rsc_op on_node='node1'><primitive id='r' class='ocf' provider='pacemaker' "
    "type='Dummy'/><attributes/></rsc_op>"
    "</crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd' "
    "crm_sys_from='c'>"
    "<crm_xml><rsc_op on_node='node1' mode='cib'><primitive id='r' class='ocf' provider='pacemaker' "
    "type='Dummy'/>"
    "<attributes/></rsc_op></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='probe_again' crm_sys_to='crmd' "
    "crm_sys_from='c'>"
    "<crm_xml><data_for_probe_again on_node='node1'/></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='rm_node_cache' crm_sys_to='crmd' "
    "crm_sys_from='c' id='9' uname='nobody'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='remote_state' crm_sys_to='dc' "
    "crm_sys_from='crmd' id='remote1' in_ccm='true'/>",
    "<m t='crmd' version='3.16.1' subt='request' reference='r' crm_task='maintenance_nodes' "
    "crm_sys_to='crmd' "
    "crm_sys_from='tengine'><crm_xml><pseudo_event id='1'><maintenance><node id='remote1' "
    "node_in_maintenance='1'/>"
    "</maintenance></pseudo_event></crm_xml></m>",
    "<m t='crmd' version='3.16.1' subt='response' reference='r' crm_task='pe_calc' crm_sys_to='crmd' "
    "crm_sys_from='pengine'><crm_xml><transition_graph transition_id='1' "
    "cluster-delay='60s'/></crm_xml></m>",
};

static unsigned count_parts(const xmlNode *node)
{
    unsigned count = 0;

    for (const xmlAttr *attr = node->properties; attr; attr = attr->next) {
        count++;
    }
    xml_foreach(child, node, NULL) {
        count += 1 + count_parts(child);
    }
    return count;
}

/* Remove the n-th attribute or element below node; true when done. */
static bool remove_part(xmlNode *node, unsigned *n)
{
    for (xmlAttr *attr = node->properties; attr; attr = attr->next) {
        if ((*n)-- == 0) {
            xmlRemoveProp(attr);
            return true;
        }
    }
    xml_foreach(child, node, NULL) {
        if ((*n)-- == 0) {
            xml_free(child);
            return true;
        }
        if (remove_part(child, n)) {
            return true;
        }
    }
    return false;
}

static void inject_damaged(vcluster_t *vc, const char *text, unsigned part)
{
    xmlNode *msg = xml_parse(text, NULL);
    char *damaged;

    assert_non_null(msg);
    assert_true(remove_part(msg, &part));
    damaged = xml_text(msg);
    vc_inject(vc, 1, "node2", damaged);
    vc_run(vc, 10);
    if (vc_core(vc, 1)) {
        vc_inject(vc, 1, NULL, damaged);
        vc_run(vc, 10);
    }
    free(damaged);
    xml_free(msg);
}

static void damaged_messages_do_no_harm(void **state)
{
    vcluster_t *vc = cluster_of(2);

    (void)state;
    for (size_t i = 0; i < sizeof known_messages / sizeof known_messages[0]; i++) {
        xmlNode *whole = xml_parse(known_messages[i], NULL);
        unsigned parts = count_parts(whole);

        xml_free(whole);
        for (unsigned part = 0; part < parts; part++) {
            inject_damaged(vc, known_messages[i], part);
            assert_non_null(vc_core(vc, 1));
        }
        vc_inject(vc, 1, "node2", known_messages[i]);
        vc_run(vc, 100);
    }
    vc_run(vc, 5 * MINUTE);
    state_is(vc, 1, "S_IDLE");
    state_is(vc, 2, "S_NOT_DC");
    vc_free(vc);
}

static void damaged_graphs_do_no_harm(void **state)
{
    static const char *const graphs[] = {
        "<synapse/>",
        "<synapse id='0'><action_set><rsc_op/></action_set></synapse>",
        "<synapse id='0'><action_set><rsc_op id='1'/></action_set></synapse>",
        "<synapse id='0'><action_set><crm_event id='1' operation='stonith'/></action_set></synapse>",
        "<synapse id='0'><action_set><crm_event id='1'/></action_set></synapse>",
        "<synapse id='0'><action_set><other id='1'/></action_set></synapse>",
        "<synapse id='0'><action_set><rsc_op id='1' operation='start' "
        "on_node='nowhere'/></action_set></synapse>",
        "<synapse id='0'><action_set><crm_event id='1' operation='lrm_delete' "
        "mode='cib'/></action_set></synapse>",
    };

    (void)state;
    for (size_t i = 0; i < sizeof graphs / sizeof graphs[0]; i++) {
        vcluster_t *vc = cluster_of(1);

        vc_next_graph(vc, graphs[i]);
        poke(vc, 1);
        vc_run(vc, 5 * MINUTE);
        state_is(vc, 1, "S_IDLE");
        vc_free(vc);
    }
}

/* A new value raises the epoch, with which an outdated copy could replace that of an upstream node. */
static void dc_version_changes_when_all_nodes_keep_a_lineage(void **state)
{
    static const char option[] = "//nvpair[@name='dc-version']";
    vcluster_t *vc = vc_new(3, NULL);

    (void)state;
    vc_configure(vc);
    vc_upstream(vc, 3, true);
    vc_start(vc, 1);
    vc_run(vc, MINUTE);
    value_is(vc, 1, option, "value", "2.1.5-test");
    vc_cib_modify(vc, 1, "crm_config", "<nvpair id='cib-bootstrap-options-dc-version' value='other'/>");
    vc_run(vc, MINUTE);
    vc_kill_controller(vc, 1);
    vc_start(vc, 1);
    for (unsigned node = 2; node <= 3; node++) {
        vc_run(vc, MINUTE);
        value_is(vc, 1, option, "value", "other");
        vc_start(vc, node);
    }
    vc_run(vc, MINUTE);
    value_is(vc, 1, option, "value", "other");

    vc_kill_controller(vc, 3);
    vc_run(vc, MINUTE);
    vc_upstream(vc, 3, false);
    vc_start(vc, 3);
    vc_run(vc, MINUTE);
    value_is(vc, 1, option, "value", "2.1.5-test");
    vc_free(vc);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(clients_ask),
        cmocka_unit_test(a_client_cleans_up),
        cmocka_unit_test(a_client_cleans_up_a_removed_resource),
        cmocka_unit_test(a_client_cleans_up_what_has_moved),
        cmocka_unit_test(a_client_fails_a_resource),
        cmocka_unit_test(a_refresh_needs_the_right_to_delete_the_history),
        cmocka_unit_test(a_refresh_of_all_is_for_who_may_write_all_resources),
        cmocka_unit_test(no_journal_reaches_the_history),
        cmocka_unit_test(a_later_failure_is_not_forgotten),
        cmocka_unit_test(a_failure_is_forgotten_only_when_it_is_over),
        cmocka_unit_test(dc_version_changes_when_all_nodes_keep_a_lineage),
        cmocka_unit_test(a_busy_controller_answers_all_waiting_votes_with_one),
        cmocka_unit_test(damaged_messages_do_no_harm),
        cmocka_unit_test(damaged_graphs_do_no_harm),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
