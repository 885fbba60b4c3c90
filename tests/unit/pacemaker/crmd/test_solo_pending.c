/* An operation is pending when another event comes. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define LAST "//lrm_rsc_op[@id='r_last_0']"
#define FAIL_COUNT "attribute[starts-with(@name, 'fail-count-r#')]"

/* ---- the executor or the connection is lost ---- */

static void a_controller_that_ends_records_no_result(void **state)
{
    for (int loses_executor = 0; loses_executor <= 1; loses_executor++) {
        begin_member();
        hold("run");
        dc_requests("start", "node1");
        if (loses_executor) {
            crmd_exec_lost(solo.core, NULL);
        } else {
            crmd_shutdown_signal(solo.core);
            crmd_shutdown_signal(solo.core);
        }
        settle();
        assert_true(did("quit"));
        assert_true(cib_has(LAST "[@op-status=%d]", EXEC_PENDING));
    }
}

static void connection_drops(void)
{
    crmd_exec_lost(solo.core, "far");
}

static void monitor_times_out(void)
{
    solo.hello.connection_rc = -ECONNREFUSED;
    pass(26000);
}

static void (*const losses[])(void) = {connection_drops, monitor_times_out};

static void begin_monitored(void)
{
    begin_connected();
    carry_out("monitor", "node1", CONNECTION, .interval = 5000);
}

static void the_dc_decides_as_soon_as_a_connection_is_lost(void **state)
{
    static const char *const tasks[] = {"start", "stop", "promote", "demote", "monitor", "migrate_from"};

    for_each(lose, losses) {
        for_each(task, tasks) {
            begin_monitored();
            hold("run");
            carry_out(*task, "far", ROUTED);
            forget();
            (*lose)();
            pass(1000);
            assert_logged("Result of monitor operation for far on node1",
                          "for r on far: Internal communication failure");
            assert_true(did("pe_calc"));
            assert_false(did(FAIL_COUNT));
            assert_int_equal(cib_has(FAR "//lrm_rsc_op[@op-status=%d]", EXEC_NOT_CONNECTED),
                             !same_text(*task, "monitor"));
        }
    }
}

static void a_cancellation_ends_with_the_connection(void **state)
{
    for_each(lose, losses) {
        begin_monitored();
        carry_out("monitor", "far", ROUTED, .interval = 7000);
        hold("cancel");
        carry_out("cancel", "far", ROUTED, .interval = 7000, .meta = "CRM_meta_operation='monitor'");
        forget();
        (*lose)();
        pass(1000);
        assert_logged("Cancellation of r_monitor_7000 on far confirmed");
        assert_true(did("pe_calc"));
    }
}

/* It has no entry of its own whose deletion would confirm that. */
static void a_monitor_that_has_only_failed_is_cancelled_on_a_remote_node(void **state)
{
    begin_connected();
    hold("run");
    carry_out("monitor", "far", ROUTED, .interval = 7000);
    answer(OCF_UNKNOWN_ERROR);
    carry_out("cancel", "far", ROUTED, .interval = 7000, .meta = "CRM_meta_operation='monitor'");
    assert_logged("Cancellation of r_monitor_7000 on far confirmed");
}

/* ---- a cleanup ---- */

static void a_cancelled_monitor_is_no_failure(void **state)
{
    begin_dc();
    record("monitor", "node2", .interval = 5000, .target_rc = OCF_RUNNING_PROMOTED, .uuid = OTHER_UUID,
           .status = EXEC_CANCELLED);
    assert_false(did(FAIL_COUNT));
}

static void a_cleanup_is_answered_while_a_node_joins_amid_a_transition(void **state)
{
    begin_dc();
    node_leaves(3);
    carry_out("start", "node2");
    node_returns(3);
    hear(3, "join_announce", "", "");
    for (int i = 1; i <= 4; i++) {
        client_asks_about_r("lrm_delete", "node1");
        assert_int_equal(logged("Removing resource r from memory"), i);
    }
}

/* ---- a join ---- */

#define REPORT "join_confirm//pending_op"

static const struct pending_case {
    const char *before, *pending;
} pending_cases[] = {
    {"stop", "start"},     {"start", "stop"},       {"start", "promote"},
    {"promote", "demote"}, {"start", "migrate_to"}, {"stop", "migrate_from"},
};

static void join_during(const struct pending_case *it, const char *dc)
{
    begin_member();
    dc_requests(it->before, "node1", .action = 1);
    hold("run");
    dc_requests(it->pending, "node1", .action = 2);
    hear_offer(2, dc);
    hear_welcome(2, dc);
}

static void a_joining_node_reports_the_last_result_and_the_pending_operation_beside_it(void **state)
{
    static const char *const dcs[] = {"", AS_QUORATE};

    for_each(dc, dcs) {
        for_each(it, pending_cases) {
            join_during(it, *dc);
            assert_int_equal(times("join_confirm//lrm_rsc_op"), 1);
            assert_true(did("join_confirm" LAST "[@operation='%s'][@op-status=0]", it->before));
            assert_true(did(REPORT "[@operation='%s'][@op-status=-1]", it->pending));
        }
    }
}

static void the_dc_awaits_a_reported_operation_until_the_result_is_replaced(void **state)
{
    for_each(it, pending_cases) {
        begin_dc();
        carry_out(it->before, "node1");
        hold("run");
        carry_out(it->pending, "node1");
        take_over();
        assert_true(cib_has("//pending_op[@operation='%s']", it->pending));

        g_autofree char *status = xml_text(xml_first(solo.cib, "status"));

        answer(0);
        decide();
        assert_false(input_has("//pending_op | //lrm_rsc_op[@op-status=-1]"));

        begin_dc();
        cib_modify("status", status);
        decide();
        assert_true(input_has("//lrm_rsc_op[@operation='%s'][@under-way='true']", it->pending));
        assert_false(input_has("//pending_op"));
    }
}

static const char *last_digest(void)
{
    return text("%s", xml_get(xml_find_below(xml_first(solo.cib, "status"), "lrm_rsc_op", 5), "op-digest"));
}

static void a_demotion_keeps_the_digests_of_the_running_service(void **state)
{
    for (int is_refreshed = 0; is_refreshed <= 1; is_refreshed++) {
        const char *before = is_refreshed ? "monitor" : "promote";

        begin_member();
        hold("run");
        dc_requests(before, "node1", .meta = "port='1'",
                    .target_rc = is_refreshed ? OCF_NOT_RUNNING : OCF_OK);
        answer(is_refreshed ? OCF_RUNNING_PROMOTED : OCF_OK);

        const char *kept =
            text(LAST "[@operation='demote'][@op-digest='%s'][@digests-kept='true']", last_digest());

        dc_requests("demote", "node1", .meta = "port='2'");
        dc_requests("demote", "node1", .meta = "port='2'");
        assert_true(cib_has("%s", kept));
        hear_offer(2, "");
        hear_welcome(2, "");
        assert_true(did("join_confirm%s", kept));
    }
}

static void a_demotion_without_a_stop_is_followed_by_a_decision(void **state)
{
    for (int stops = 0; stops <= 1; stops++) {
        begin_dc();
        plan("demote", "node1");
        if (stops) {
            plan("stop", "node1", .after = 1);
        }
        run_plan();
        assert_int_equal(logged("Scheduling again"), !stops);
    }
}

/* A refresh has cancelled the monitor while the DC's own cancellation waits for its turn. */
static void a_cancellation_is_confirmed_only_after_it_was_sent(void **state)
{
    begin_dc();
    record("monitor", "node2", .interval = 10000);
    plan("stop", "node2", .rsc = "other");
    plan("cancel", "node2", .interval = 10000, .after = 1, .priority = 1000000,
         .meta = "CRM_meta_operation='monitor' CRM_meta_call_id='1'");
    run_plan();
    cib_delete("//lrm_rsc_op[@id='r_monitor_10000']");
    assert_int_equal(logged("Cancellation of"), 0);
    finish(1, OCF_OK);
    assert_true(sent("cancel"));
}

static void a_pending_reload_does_not_replace_the_start(void **state)
{
    begin_member();
    dc_requests("start", "node1");
    hold("run");
    dc_requests("reload-agent", "node1");
    assert_true(cib_has(LAST "[@operation='start'][@op-status=0]"));
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_true(did("join_confirm" LAST "[@operation='start'][@op-status=0]"));
}

/* With shutdown-lock, the DC deletes only the entries, and keeps the element lrm. */
static void a_result_outlasts_a_history_that_is_stored_in_place(void **state)
{
    begin_member();
    hold("run");
    dc_requests("start", "node1");
    hear_offer(2, "");
    hear_welcome(2, "");
    XML_AUTO xmlNode *reported =
        xml_copy(xml_find_below(xml_first(solo.effects, "join_confirm"), "node_state", 3));
    g_autofree char *history = xml_text(reported);

    answer(0);
    cib_delete("//lrm_resource");
    cib_modify("status", history);
    assert_true(cib_has(LAST "[@operation='start'][@op-status=0]"));
}

/* ---- the history of a remote node ---- */

static void a_busy_remote_node_keeps_its_history(void **state)
{
    begin_connected();
    carry_out("start", "far", ROUTED, .rsc = "other");
    carry_out("start", "far", ROUTED);
    hold("run");
    carry_out("stop", "far", ROUTED);
    crmd_cib_replaced(solo.core, -1);
    settle();
    take_over();
    assert_false(did("cib_delete[contains(@section, 'far')]"));
    answer(0);
    assert_true(cib_has(FAR LAST "[@operation='stop'][@op-status=0]"));
}

static void what_the_cib_has_lost_of_a_remote_node_is_recorded_again(void **state)
{
    begin_connected();
    carry_out("start", "far", ROUTED);
    carry_out("monitor", "far", ROUTED, .interval = 5000);
    cib_delete(FAR "/lrm");
    record("monitor", "far", .interval = 9000, .rc = OCF_NOT_RUNNING);
    forget();
    crmd_cib_replaced(solo.core, -1);
    settle();
    assert_true(cib_has(FAR LAST "[@operation='start']") && cib_has(FAR "//*[@interval=5000]"));
    assert_false(cib_has(FAR "//*[@interval=9000]") || did("run"));
}

static void the_host_does_not_create_a_state_before_the_dc(void **state)
{
    begin_member();
    dc_requests("start", "node1", CONNECTION);
    dc_requests("start", "far", ROUTED);
    cib_delete(FAR);
    crmd_cib_replaced(solo.core, -1);
    settle();
    assert_false(cib_has(FAR));
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_true(cib_has(FAR LAST "[@operation='start']"));
}

/* The memory keeps both as the last failure, so the second has replaced the first. */
static void a_probe_that_found_the_service_outlasts_a_failed_monitor(void **state)
{
    begin_connected();
    carry_out("monitor", "far", ROUTED, .target_rc = OCF_NOT_RUNNING);
    hold("run");
    carry_out("monitor", "far", ROUTED, .interval = 5000);
    answer(OCF_UNKNOWN_ERROR);
    crmd_cib_replaced(solo.core, -1);
    settle();
    assert_true(cib_has(FAR LAST));
}

/* ---- the connection in a mixed cluster ---- */

static void a_life_counts_only_if_the_source_has_recorded_it(void **state)
{
    for (int from_recorder = 0; from_recorder <= 1; from_recorder++) {
        begin_dc();
        cib_modify("status",
                   "<node_state id='far' uname='far' executor_life='first' executor_host='node2'/>");
        record("start", "far");
        solo.hello.executor_life = "second";
        carry_out("migrate_from", "node1", CONNECTION,
                  .meta =
                      from_recorder ? "CRM_meta_migrate_source='node2'" : "CRM_meta_migrate_source='node3'");
        assert_int_equal(cib_has(FAR "//lrm_resource"), !from_recorder);
        assert_true(cib_has(FAR "[@executor_life='second'][@executor_host='node1']"));
    }
}

static void every_peer_hears_of_a_connection_unless_one_is_too_old(void **state)
{
    for (int has_old = 0; has_old <= 1; has_old++) {
        begin_member();
        hear(3, "hello", has_old ? "version='3.16.1'" : "version='3.20.0'", "");
        hear_offer(2, AS_QUORATE);
        hear_welcome(2, AS_QUORATE);
        dc_requests("start", "node1", CONNECTION);
        assert_true(did("remote_state[@crm_sys_to='%s']", has_old ? "dc" : "crmd"));
    }
}

static void a_new_dc_does_not_write_a_state_that_another_host_has_changed(void **state)
{
    begin_member();
    dc_requests("start", "node1", CONNECTION);
    dc_requests("stop", "node1", CONNECTION);
    cib_modify("status", "<node_state id='far' in_ccm='true'/>");
    hear(3, "remote_state", "id='far' in_ccm='true' connection_host='node3' crm_sys_to='dc'", "");
    node_vanishes(2);
    take_over();
    assert_true(input_has(FAR "[@in_ccm='true']"));
}

/* ---- a shutdown ---- */

static void the_escalation_ends_the_wait_for_a_stop(void **state)
{
    for (int is_dc = 0; is_dc <= 1; is_dc++) {
        is_dc ? begin_dc() : begin_member();
        crmd_shutdown_signal(solo.core);
        pass(1000);
        hold("run");
        is_dc ? carry_out("stop", "node1") : dc_requests("stop", "node1");
        expire(CRMD_TIMER_ESCALATION);
        assert_true(did("quit") && did("noop[@leaves-busy='true']"));
        assert_true(cib_has(LAST "[@op-status=%d]", EXEC_PENDING));
        assert_false(cib_has("//node_state[@id=1][@expected='down']"));
    }
}

static void a_dc_that_leaves_amid_a_stop_is_still_expected(void **state)
{
    begin_member();
    hear(2, "req_shutdown", "", "");
    hear(2, "noop", "leaves-busy='true'", "");
    peers_set_processes(solo.peers, peer(2), 0);
    settle();
    take_over();
    pass(5000);
    assert_true(input_has("//node_state[@id=2][@expected='member'][@crmd='offline']"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_controller_that_ends_records_no_result),
        cmocka_unit_test(the_dc_decides_as_soon_as_a_connection_is_lost),
        cmocka_unit_test(a_cancellation_ends_with_the_connection),
        cmocka_unit_test(a_monitor_that_has_only_failed_is_cancelled_on_a_remote_node),
        cmocka_unit_test(a_cancelled_monitor_is_no_failure),
        cmocka_unit_test(a_cleanup_is_answered_while_a_node_joins_amid_a_transition),
        cmocka_unit_test(a_joining_node_reports_the_last_result_and_the_pending_operation_beside_it),
        cmocka_unit_test(the_dc_awaits_a_reported_operation_until_the_result_is_replaced),
        cmocka_unit_test(a_demotion_keeps_the_digests_of_the_running_service),
        cmocka_unit_test(a_demotion_without_a_stop_is_followed_by_a_decision),
        cmocka_unit_test(a_cancellation_is_confirmed_only_after_it_was_sent),
        cmocka_unit_test(a_pending_reload_does_not_replace_the_start),
        cmocka_unit_test(a_result_outlasts_a_history_that_is_stored_in_place),
        cmocka_unit_test(a_busy_remote_node_keeps_its_history),
        cmocka_unit_test(what_the_cib_has_lost_of_a_remote_node_is_recorded_again),
        cmocka_unit_test(the_host_does_not_create_a_state_before_the_dc),
        cmocka_unit_test(a_probe_that_found_the_service_outlasts_a_failed_monitor),
        cmocka_unit_test(a_life_counts_only_if_the_source_has_recorded_it),
        cmocka_unit_test(every_peer_hears_of_a_connection_unless_one_is_too_old),
        cmocka_unit_test(a_new_dc_does_not_write_a_state_that_another_host_has_changed),
        cmocka_unit_test(the_escalation_ends_the_wait_for_a_stop),
        cmocka_unit_test(a_dc_that_leaves_amid_a_stop_is_still_expected),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
