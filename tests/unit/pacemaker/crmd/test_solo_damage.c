/* Messages and graphs that lack a part do not stop a controller. */
#include "tests/unit/pacemaker/crmd/solo.h"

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

/* The peers answer whatever the message has set off. */
static void inject(const xmlNode *msg, bool from_client)
{
    XML_AUTO xmlNode *copy = xml_copy(msg);

    if (from_client) {
        crmd_ipc_request(solo.core, "client", copy);
    } else {
        crmd_cluster_message(solo.core, "node2", copy);
    }
    pass(10);
    if (solo.timers[CRMD_TIMER_ELECTION] > 0) {
        win_election();
    }
    if (solo.timers[CRMD_TIMER_INTEGRATION] > 0 || solo.timers[CRMD_TIMER_FINALIZATION] > 0) {
        complete_join();
    }
    assert_false(solo.has_quit);
    forget();
}

static void damaged_messages_do_no_harm(void **state)
{
    begin_dc();
    for_each(known, known_messages) {
        XML_AUTO xmlNode *whole = parsed(*known);

        for (unsigned part = 0; part < count_parts(whole); part++) {
            XML_AUTO xmlNode *damaged = xml_copy(whole);
            unsigned skip = part;

            assert_true(remove_part(damaged, &skip));
            inject(damaged, false);
            inject(damaged, true);
        }
        inject(whole, false);
    }
    pass(5 * MINUTE);
    assert_state("S_IDLE");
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

    for_each(graph, graphs) {
        begin_dc();
        solo.graph_children = *graph;
        decide();
        pass(5 * MINUTE);
        assert_state("S_IDLE");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(damaged_messages_do_no_harm),
        cmocka_unit_test(damaged_graphs_do_no_harm),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
