/* Scenarios of several controllers: what the operation history keeps across joins, new DCs and migrations. */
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

    vc_run(vc, 1000);
    value_is(vc, 1, op, "op-status", "-1");
    value_is(vc, 1, op, "operation_key", "r_monitor_0");
    vc_run(vc, 5000);
    value_is(vc, 1, op, "op-status", "0");
    assert_int_equal(status_changes(vc), before + 2);
    vc_free(vc);
}

/* The DC's record of the move does not take the place of the result, however late the CIB gets it. */
static void a_move_is_recorded_before_it_begins(void **state)
{
    vcluster_t *vc = cluster_of(2);
    const char *move = "//node_state[@id='2']//lrm_rsc_op[@id='r_migrate_to_0']";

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

    vc_operation(vc, "r", "stop", -1, 0);
    next_action(vc, rsc_op(1, "r", "stop", 0, 0, "3", ""));
    poke(vc, 1);
    vc_run(vc, 1000);
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    assert_non_null(vc_scheduler_given(vc, "//lrm_rsc_op[@operation='stop']", "under-way"));
    vc_free(vc);
}

/* Somebody has a node forget r. */
static void clean_up(vcluster_t *vc, unsigned by, const char *node)
{
    char *request = g_strdup_printf(
        "<m t='crmd' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd' crm_host_to='%s'>"
        "<crm_xml><rsc_op on_node='%s' transition-key='1:0:0:x'>"
        "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/><attributes/></rsc_op></crm_xml>"
        "</m>",
        node, node);

    vc_inject(vc, by, NULL, request);
    g_free(request);
}

/* At any moment of it: the DC may store later what the node had told before. */
static void a_resource_is_forgotten_during_a_join(void **state)
{
    static const char known[] = "//node_state[@id='3']//lrm_resource[@id='r']";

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

    history_of_r(vc, "3", "migrate_to", 6, "migrate_source='node3' migrate_target='node1'");
    history_of_r(vc, "2", "migrate_to", 5, "migrate_source='node2' migrate_target='node3'");
    value_is(vc, 1, "//node_state[@id='3']//lrm_resource[@id='r']", "id", "r");
    vc_free(vc);
}

/* It was out of reach when the service was to arrive, and returns with what it knew before: "not running". */
static void a_target_returns_after_a_move(void **state)
{
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};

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

    vc_operation(vc, "r", "monitor", 7, 50);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "monitor", 0, 7, "1", "")), 1);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "migrate_to", 0, 0, "2", "")), 1);
    assert_int_equal(decisions_for(vc, rsc_op(1, "r", "monitor", 0, 7, "1", "")), 2);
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_quick_monitor_is_one_change),
        cmocka_unit_test(a_slow_monitor_is_seen_while_it_runs),
        cmocka_unit_test(a_move_is_recorded_before_it_begins),
        cmocka_unit_test(a_result_comes_during_a_join),
        cmocka_unit_test(what_another_dc_asked_for_is_planned_with),
        cmocka_unit_test(a_resource_is_forgotten_during_a_join),
        cmocka_unit_test(a_move_ends_after_a_stop_on_its_target),
        cmocka_unit_test(an_old_move_says_nothing),
        cmocka_unit_test(a_target_returns_after_a_move),
        cmocka_unit_test(a_source_forgets_a_move_out_of_reach),
        cmocka_unit_test(a_target_that_was_asked_again_is_believed),
        cmocka_unit_test(probes_after_a_move_lead_to_another_decision),
        cmocka_unit_test(what_is_being_stopped_is_not_forgotten),
        cmocka_unit_test(one_is_promoted_when_the_other_is_demoted),
        cmocka_unit_test(what_a_remote_node_is_doing_is_awaited),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
