/* The scheduler's input: a failed action changes it, and a change of it causes a decision. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define HISTORY_ON_FAR "//node_state[@id='far']//lrm_resource[@id='r']"
#define DELETION(node, what)                                                                                 \
    "<change operation='delete' path=\"/cib/status/node_state[@id='" node "']/" what "[@id='" node "']\"/>"
#define ATTRIBUTES_GO(node) DELETION(node, "transient_attributes")
#define HISTORY_GOES(node) DELETION(node, "lrm")

static void stop_connection(void)
{
    carry_out("stop", "node1", CONNECTION, .downs = "far");
}

/* ---- requests for a remote node that reach a node without the connection ---- */

static void ask_unconnected(const char *task, bool knows_connection)
{
    begin_dc();
    if (knows_connection) {
        stop_connection();
    }
    cib_modify("status", "<node_state id='far' uname='far' remote_node='true'><lrm id='far'><lrm_resources>"
                         "<lrm_resource id='r'><lrm_rsc_op id='r_monitor_10000'/></lrm_resource>"
                         "</lrm_resources></lrm></node_state>");
    assert_true(cib_has(HISTORY_ON_FAR "/lrm_rsc_op"));
    carry_out(task, "far", ROUTED, .meta = "CRM_meta_operation='monitor'",
              .interval = same_text(task, "cancel") ? 10000 : 0);
    assert_state("S_IDLE");
}

static void a_stop_without_a_connection_is_recorded(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        ask_unconnected("stop", knows_connection);
        assert_true(cib_has(HISTORY_ON_FAR "[@type='Dummy']/*[@id='r_last_failure_0'][@op-status=8]"));
    }
}

static void a_cancellation_without_a_connection_removes_the_entry(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        ask_unconnected("cancel", knows_connection);
        assert_false(cib_has(HISTORY_ON_FAR "/lrm_rsc_op"));
    }
}

static void a_deletion_without_a_connection_removes_the_history(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        ask_unconnected("delete", knows_connection);
        assert_false(cib_has(HISTORY_ON_FAR));
    }
}

/* ---- changes of the CIB ---- */

static void shut_node3_down(void)
{
    begin_dc();
    carry_out("do_shutdown", "node3", .element = "crm_event", .meta = "CRM_meta_op_no_wait='true'");
    node_leaves(3);
}

static unsigned decisions_for(const char *changes)
{
    XML_AUTO xmlNode *patch = parsed(text("<diff format='2'>%s</diff>", changes));

    forget();
    crmd_cib_diff(solo.core, 0, patch);
    pass(4000);
    return times("pe_calc");
}

static void what_the_transition_deletes_needs_no_decision(void **state)
{
    shut_node3_down();
    assert_int_equal(decisions_for(ATTRIBUTES_GO("3")), 0);

    begin_dc();
    node_vanishes(3);
    carry_out("stonith", "node3");
    fencer_answers(CRM_EX_OK, EXEC_DONE);
    assert_int_equal(decisions_for(ATTRIBUTES_GO("3") HISTORY_GOES("3")), 0);
}

static void a_change_behind_an_expected_one_counts(void **state)
{
    shut_node3_down();
    assert_int_equal(decisions_for(ATTRIBUTES_GO("3") ATTRIBUTES_GO("2")), 1);
}

/* It may have held a shutdown lock. */
static void a_shutdown_does_not_explain_a_deleted_history(void **state)
{
    shut_node3_down();
    assert_int_equal(decisions_for(HISTORY_GOES("3")), 1);
}

static void a_deletion_counts_while_the_scheduler_works_without_it(void **state)
{
    shut_node3_down();
    hold("pe_calc");
    decide();
    assert_state("S_POLICY_ENGINE");
    decisions_for(ATTRIBUTES_GO("3"));
    answer(0);
    assert_int_equal(times("pe_calc"), 1);
}

/* As upstream. A decision would connect it at once, and fence it while it reboots. */
static void a_stopped_remote_node_is_left_alone(void **state)
{
    begin_dc();
    carry_out("start", "node1", CONNECTION);
    stop_connection();
    assert_int_equal(decisions_for(ATTRIBUTES_GO("far")), 0);
}

static void a_permanent_attribute_causes_one_decision(void **state)
{
    begin_dc();
    cib_modify("nodes", "<node id='2'><instance_attributes id='nodes-2'>"
                        "<nvpair id='s' name='standby' value='on'/></instance_attributes></node>");
    assert_logged("aborted by instance_attributes.nodes-2 'create': Configuration change");
    assert_int_equal(times("pe_calc"), 1);
    assert_true(input_has("//nvpair[@name='standby']"));
}

static void each_change_of_a_transient_attribute_causes_one_decision(void **state)
{
    begin_dc();
    cib_modify("status", "<node_state id='2'><transient_attributes id='2'><instance_attributes id='s'/>"
                         "</transient_attributes></node_state>");
    cib_modify("status",
               "<instance_attributes id='s'><nvpair id='n' name='a' value='1'/></instance_attributes>");
    cib_modify("status", "<nvpair id='n' value='2'/>");
    cib_delete("//transient_attributes");
    assert_logged("aborted by transient_attributes.2 'create': Transient attribute change",
                  "aborted by n doing create a=1: Transient attribute change",
                  "aborted by n doing modify a=2",
                  "aborted by deletion of /cib/status/node_state[@id='2']/transient_attributes[@id='2']");
    assert_int_equal(times("pe_calc"), 4);
}

static void an_abort_names_a_parameter_without_its_value(void **state)
{
    begin_dc();
    cib_modify("resources",
               "<primitive id='r' class='ocf' type='Dummy'><instance_attributes id='s'/></primitive>");
    cib_modify(
        "resources",
        "<instance_attributes id='s'><nvpair id='n' name='opts' value='-y old'/></instance_attributes>");
    cib_modify("resources", "<nvpair id='n' value='-y new'/>");
    assert_logged("aborted by n doing create opts=****", "aborted by n doing modify opts=****");
    assert_false(logged("-y "));
}

static void notices_about_disks_are_no_news(void **state)
{
    begin_dc();
    cib_modify("status", "<node_state id='1'><cib_unsaved since='5'/></node_state>");
    cib_modify("status", "<node_state id='1'><cib_unreplicated nodes='a'/></node_state>");
    cib_modify("status", "<node_state id='1'><cib_unreplicated nodes='b'/></node_state>");
    pass(MINUTE);
    assert_true(cib_has("//cib_unreplicated[@nodes='b']"));
    assert_false(did("pe_calc") || logged("Ignoring change"));
}

/* A DC that took the node for lost has erased them. */
static void only_the_own_attributes_are_written_again(void **state)
{
    begin_member();
    decisions_for(ATTRIBUTES_GO("2"));
    assert_false(did("refresh"));
    decisions_for(ATTRIBUTES_GO("1"));
    assert_int_equal(times("refresh"), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stop_without_a_connection_is_recorded),
        cmocka_unit_test(a_cancellation_without_a_connection_removes_the_entry),
        cmocka_unit_test(a_deletion_without_a_connection_removes_the_history),
        cmocka_unit_test(what_the_transition_deletes_needs_no_decision),
        cmocka_unit_test(a_change_behind_an_expected_one_counts),
        cmocka_unit_test(a_shutdown_does_not_explain_a_deleted_history),
        cmocka_unit_test(a_deletion_counts_while_the_scheduler_works_without_it),
        cmocka_unit_test(a_stopped_remote_node_is_left_alone),
        cmocka_unit_test(a_permanent_attribute_causes_one_decision),
        cmocka_unit_test(each_change_of_a_transient_attribute_causes_one_decision),
        cmocka_unit_test(an_abort_names_a_parameter_without_its_value),
        cmocka_unit_test(notices_about_disks_are_no_news),
        cmocka_unit_test(only_the_own_attributes_are_written_again),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
