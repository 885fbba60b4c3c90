/* Scenarios of the scheduler's input: a failed action changes it, and a change of it is scheduled for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <glib.h>
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"

#define HISTORY_ON_FAR "//node_state[@id='far']//lrm_resource[@id='r']"
#define DELETION(node, what)                                                                                 \
    "<change operation='delete' path=\"/cib/status/node_state[@id='" node "']/" what "[@id='" node "']\"/>"
#define ATTRIBUTES_GO(node) DELETION(node, "transient_attributes")
#define HISTORY_GOES(node) DELETION(node, "lrm")

static void run_action(vcluster_t *vc, char *action)
{
    next_action(vc, action);
    poke(vc, 1);
    vc_run(vc, 4000);
}

/* ---- requests for a remote node that reach a node without the connection ---- */

static char *connection_op(const char *op)
{
    return g_strdup_printf(
        "<rsc_op id='1' operation='%s' operation_key='far_%s_0' on_node='node2' on_node_uuid='2'>"
        "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>"
        "<attributes CRM_meta_timeout='20000' server='far.example'/>%s</rsc_op>",
        op, op, g_str_equal(op, "stop") ? "<downed><node id='far'/></downed>" : "");
}

/* The CIB says that r is monitored on far, and node2 is asked to do something with it. */
static vcluster_t *ask_unconnected(const char *op, const char *key, bool knows_connection)
{
    vcluster_t *vc = cluster_of(2);

    if (knows_connection) {
        run_action(vc, connection_op("stop"));
    }
    vc_cib_modify(vc, 1, "status",
                  "<node_state id='far' uname='far' remote_node='true'><lrm id='far'><lrm_resources>"
                  "<lrm_resource id='r'><lrm_rsc_op id='r_monitor_10000'/></lrm_resource>"
                  "</lrm_resources></lrm></node_state>");
    vc_run(vc, 4000);
    value_is(vc, 1, HISTORY_ON_FAR "/lrm_rsc_op", "id", "r_monitor_10000");
    run_action(vc, g_strdup_printf("<rsc_op id='1' operation='%s' operation_key='%s' on_node='far' "
                                   "on_node_uuid='far' router_node='node2'>"
                                   "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/>"
                                   "<attributes CRM_meta_timeout='20000' CRM_meta_operation='monitor' "
                                   "CRM_meta_interval='%u'/></rsc_op>",
                                   op, key, g_str_equal(op, "cancel") ? 10000 : 0));
    state_is(vc, 1, "S_IDLE");
    return vc;
}

static void a_stop_without_a_connection_is_recorded(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        vcluster_t *vc = ask_unconnected("stop", "r_stop_0", knows_connection);

        value_is(vc, 1, HISTORY_ON_FAR "/lrm_rsc_op[@id='r_last_failure_0']", "op-status", "8");
        value_is(vc, 1, HISTORY_ON_FAR, "type", "Dummy");
        vc_free(vc);
    }
}

static void a_cancellation_without_a_connection_removes_the_entry(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        vcluster_t *vc = ask_unconnected("cancel", "r_monitor_10000", knows_connection);

        value_is(vc, 1, HISTORY_ON_FAR "/lrm_rsc_op", "id", NULL);
        vc_free(vc);
    }
}

static void a_deletion_without_a_connection_removes_the_history(void **state)
{
    for (int knows_connection = 0; knows_connection <= 1; knows_connection++) {
        vcluster_t *vc = ask_unconnected("delete", "r_delete_0", knows_connection);

        value_is(vc, 1, HISTORY_ON_FAR, "id", NULL);
        vc_free(vc);
    }
}

/* ---- deletions in the state of a node that the last transition took down ---- */

static char *takes_down_node3(const char *op)
{
    return g_strdup_printf("<crm_event id='1' operation='%s' operation_key='%s-node3' on_node='node3' "
                           "on_node_uuid='3'><attributes CRM_meta_op_no_wait='true' "
                           "CRM_meta_stonith_action='off'/><downed><node id='3'/></downed></crm_event>",
                           op, op);
}

static vcluster_t *after_shutdown_of_node3(void)
{
    vcluster_t *vc = cluster_of(3);

    vc_shutdown(vc, 3);
    vc_run(vc, 4000);
    run_action(vc, takes_down_node3("do_shutdown"));
    assert_int_equal(vc_exit_status(vc, 3), 0);
    return vc;
}

/* How often the DC calls the scheduler for a patch with these changes. */
static unsigned decisions_for(vcluster_t *vc, const char *changes)
{
    g_autofree char *text = g_strdup_printf("<diff format='2'>%s</diff>", changes);
    XML_AUTO xmlNode *patch = xml_parse(text, NULL);
    unsigned before = vc_scheduler_calls(vc);

    assert_non_null(patch);
    crmd_cib_diff(vc_core(vc, 1), 0, patch);
    crmd_run_fsa(vc_core(vc, 1));
    vc_run(vc, 4000);
    return vc_scheduler_calls(vc) - before;
}

static void what_the_transition_deletes_needs_no_decision(void **state)
{
    vcluster_t *vc = after_shutdown_of_node3();

    assert_int_equal(decisions_for(vc, ATTRIBUTES_GO("3")), 0);
    vc_free(vc);
    vc = cluster_of(3);
    vc_crash(vc, 3);
    vc_run(vc, 4000);
    run_action(vc, takes_down_node3("stonith"));
    assert_int_equal(decisions_for(vc, ATTRIBUTES_GO("3") HISTORY_GOES("3")), 0);
    vc_free(vc);
}

static void a_change_behind_an_expected_one_counts(void **state)
{
    vcluster_t *vc = after_shutdown_of_node3();

    assert_int_equal(decisions_for(vc, ATTRIBUTES_GO("3") ATTRIBUTES_GO("2")), 1);
    vc_free(vc);
}

/* It may have held a shutdown lock. */
static void a_shutdown_does_not_explain_a_deleted_history(void **state)
{
    vcluster_t *vc = after_shutdown_of_node3();

    assert_int_equal(decisions_for(vc, HISTORY_GOES("3")), 1);
    vc_free(vc);
}

static void a_deletion_counts_while_the_scheduler_works_without_it(void **state)
{
    vcluster_t *vc = after_shutdown_of_node3();

    vc_slow_scheduler(vc, 1000);
    poke(vc, 1);
    vc_run(vc, 500);
    state_is(vc, 1, "S_POLICY_ENGINE");
    assert_int_equal(decisions_for(vc, ATTRIBUTES_GO("3")), 1);
    vc_free(vc);
}

/* As upstream. A decision would connect it at once, and fence it while it reboots. */
static void a_stopped_remote_node_is_left_alone(void **state)
{
    vcluster_t *vc = cluster_of(2);

    vc_remote(vc, true);
    run_action(vc, connection_op("start"));
    run_action(vc, connection_op("stop"));
    assert_int_equal(decisions_for(vc, ATTRIBUTES_GO("far")), 0);
    vc_free(vc);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stop_without_a_connection_is_recorded),
        cmocka_unit_test(a_cancellation_without_a_connection_removes_the_entry),
        cmocka_unit_test(a_deletion_without_a_connection_removes_the_history),
        cmocka_unit_test(what_the_transition_deletes_needs_no_decision),
        cmocka_unit_test(a_change_behind_an_expected_one_counts),
        cmocka_unit_test(a_shutdown_does_not_explain_a_deleted_history),
        cmocka_unit_test(a_deletion_counts_while_the_scheduler_works_without_it),
        cmocka_unit_test(a_stopped_remote_node_is_left_alone),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
