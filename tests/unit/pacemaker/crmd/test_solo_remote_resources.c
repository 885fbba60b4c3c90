/* The resources on a remote node: what the host of its connection runs, records and forgets. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define HISTORY FAR "//lrm_resource"
#define TO_NODE3 "CRM_meta_migrate_source='far' CRM_meta_migrate_target='node3'"

static void a_node_restarts_while_its_connection_moves(void **state)
{
    begin_dc();
    solo.hello.executor_life = "first";
    carry_out("start", "node1", CONNECTION);
    carry_out("start", "far", ROUTED);
    carry_out("migrate_from", "node1", CONNECTION);
    assert_true(cib_has(HISTORY));
    solo.hello.executor_life = "second";
    carry_out("migrate_from", "node1", CONNECTION);
    assert_false(cib_has(HISTORY));
    assert_true(cib_has(FAR "[@in_ccm='true']"));
}

/* The new host may have recorded the result before. */
static void the_former_host_does_not_record_what_begins(void **state)
{
    begin_connected();
    carry_out("migrate_to", "node1", CONNECTION);
    crmd_remote_new_client(solo.core, "far");
    carry_out("start", "far", ROUTED);
    assert_false(cib_has(HISTORY));
}

/* A refresh of the new host erases the arrival, so the DC asks for that again. */
static void a_second_takeover_is_no_failure_on_the_former_host(void **state)
{
    begin_connected();
    carry_out("monitor", "node1", CONNECTION, .interval = 5000);
    carry_out("migrate_to", "node1", CONNECTION);
    crmd_remote_new_client(solo.core, "far");
    crmd_remote_new_client(solo.core, "far");
    pass(1000);
    assert_false(cib_has("//lrm_rsc_op[@id='far_last_failure_0']"));
}

static void a_stop_of_the_connection_fails_what_runs_but_not_what_recurs(void **state)
{
    begin_connected();
    carry_out("start", "far", ROUTED);
    carry_out("monitor", "far", ROUTED, .interval = 5000);
    carry_out("stop", "node1", CONNECTION);
    assert_false(logged("operation for r on far"));
    carry_out("start", "node1", CONNECTION);
    hold("run");
    plan("start", "far", ROUTED);
    carry_out("stop", "node1", CONNECTION);
    assert_logged("Result of start operation for r on far: Internal communication failure");
}

/* ---- monitors that were started through an earlier connection ---- */

static void inherit_a_monitor(const char *connects_by)
{
    begin_connected();
    carry_out("start", "far", ROUTED);
    carry_out("monitor", "far", ROUTED, .interval = 5000);
    carry_out(connects_by, "node1", CONNECTION);
    assert_false(did("cancel"));
}

static void an_inherited_monitor_is_cancelled_on_request(void **state)
{
    for (int by_call = 0; by_call <= 1; by_call++) {
        inherit_a_monitor("migrate_from");
        carry_out("cancel", "far", ROUTED, .interval = 5000,
                  .meta = text("CRM_meta_operation='monitor' %s", by_call ? "CRM_meta_call_id='2'" : ""));
        assert_int_equal(times("cancel[@node='far'][@interval=5000]"), 1);
        assert_false(cib_has(HISTORY "/*[@interval=5000]"));
        assert_state("S_IDLE");
    }
}

static void an_inherited_monitor_ends_before_the_next_operation(void **state)
{
    static const char *const tasks[] = {"promote", "demote", "monitor"};

    for_each(task, tasks) {
        for (int moved = 0; moved <= 1; moved++) {
            inherit_a_monitor(moved ? "migrate_from" : "start");
            carry_out(*task, "far", ROUTED);
            assert_true(did("cancel[@interval=5000]/following-sibling::run[@task='%s']", *task));
        }
    }
}

static void an_inherited_monitor_does_not_fail_with_the_connection(void **state)
{
    inherit_a_monitor("migrate_from");
    carry_out("stop", "node1", CONNECTION);
    assert_false(logged("operation for r on far"));
}

/* ---- a start is recorded first: if the host is lost, nobody else knows of it ---- */

static void start_waits_for_the_cib(void)
{
    begin_member();
    dc_requests("start", "node1", CONNECTION);
    hold("cib_modify[.//lrm_resource/@id='r']");
    dc_requests("start", "far", ROUTED);
}

/* The DC waits for the timeout of 20 s and the cluster-delay of 60 s. */
static void nothing_begins_before_the_cib_knows_or_after_the_dc_has_given_up(void **state)
{
    for (int late = 0; late <= 1; late++) {
        start_waits_for_the_cib();
        pass(late ? 84000 : 74000);
        assert_false(did("run"));
        answer(0);
        assert_int_equal(did("run"), !late);
        assert_logged(late ? "The CIB did not record in time that it begins"
                           : "Result of start operation for r on far: ok");
    }
}

static void a_stop_does_not_overtake_a_start_that_waits_for_the_cib(void **state)
{
    start_waits_for_the_cib();
    dc_requests("stop", "far", ROUTED);
    answer(0);
    assert_true(did("run[1][@task='start']") && did("run[2][@task='stop']"));
}

/* Its record has replaced that of the stop. Without both, the old monitor would say that the service runs. */
static void a_start_is_refused_after_it_was_recorded(void **state)
{
    start_waits_for_the_cib();
    crmd_shutdown_signal(solo.core);
    settle();
    hold("cib_delete");
    answer(0);
    assert_true(cib_has(HISTORY "/*[@op-status=-1]"));
    answer(0);
    assert_false(cib_has(HISTORY) || did("run"));
}

/* ---- live migration from the remote node ---- */

static void a_migration_to_another_partition_outlasts_the_connection(void **state)
{
    for (int migrates = 0; migrates <= 1; migrates++) {
        begin_connected();
        node_vanishes(3);
        hold("run");
        plan(migrates ? "migrate_to" : "stop", "far", ROUTED, .meta = TO_NODE3);
        carry_out("stop", "node1", CONNECTION);
        node_comes(3);
        join_node(3);
        record("monitor", "node3", .rc = OCF_NOT_RUNNING, .target_rc = OCF_NOT_RUNNING);
        assert_int_equal(input_claims("r", "node3"), migrates);
    }
}

static void executor_forgets_r_during_its_migration(lrmd_event_t result)
{
    begin_connected();
    hold("run");
    carry_out("migrate_to", "far", ROUTED, .meta = TO_NODE3);
    result.node = "far";
    result.rsc_id = "r";
    result.call_id = 99;
    result.rsc_deleted = true;
    result.task = task_named(result.op_type);
    crmd_exec_result(solo.core, &result);
    settle();
}

static void a_cleanup_during_a_migration_leaves_the_claim_on_the_target(void **state)
{
    executor_forgets_r_during_its_migration((lrmd_event_t){.op_type = "migrate_to"});
    pass(2 * MINUTE);
    assert_true(input_claims("r", "node3"));
}

/* Its monitor was cancelled for the migration, and reports first that the executor has let go of it. */
static void a_migrating_service_is_not_forgotten_early(void **state)
{
    executor_forgets_r_during_its_migration(
        (lrmd_event_t){.op_type = "monitor", .interval_ms = 10000, .status = EXEC_CANCELLED});
    assert_true(cib_has(HISTORY "/*[@operation='migrate_to'][@op-status=-1]"));
}

static void the_claim_outlasts_the_history_when_another_partition_takes_the_connection(void **state)
{
    begin_connected();
    plan("migrate_to", "far", ROUTED, .meta = TO_NODE3);
    carry_out("monitor", "node1", CONNECTION, .interval = 5000);
    crmd_remote_new_client(solo.core, "far");
    carry_out("start", "node1", CONNECTION);
    assert_false(cib_has(HISTORY));
    assert_true(input_claims("r", "node3"));
}

/* ---- the CIB of another partition ---- */

static void cib_is_replaced(void)
{
    crmd_cib_replaced(solo.core, -1);
    settle();
    take_over();
    pass(30000);
}

/* It has a start from before the node was fenced, or a migration that this host was never asked for. */
static void what_never_happened_there_is_forgotten(void **state)
{
    static const struct op entries[] = {
        {.task = "start", .node = "far"},
        {.task = "migrate_to", .node = "far", .status = EXEC_PENDING},
    };

    begin_connected();
    for_each(entry, entries) {
        record_op(*entry);
        assert_true(cib_has(HISTORY));
        cib_is_replaced();
        assert_false(cib_has(HISTORY));
    }
    carry_out("start", "far", ROUTED);
    cib_is_replaced();
    assert_true(cib_has(HISTORY "/*[@operation='start']"));
}

static void only_a_monitor_that_a_later_stop_has_ended_is_kept(void **state)
{
    static const struct {
        const char *latest;
        int call_id, rc;
        bool is_kept;
    } cases[] = {
        {"stop", 1, OCF_OK, true},
        {"start", 1, OCF_OK, false},
        {"stop", 1000, OCF_OK, false}, /* from an earlier life of the executor */
        {"stop", 1, OCF_NOT_RUNNING, false},
    };

    for_each(c, cases) {
        begin_connected();
        carry_out("start", "far", ROUTED);
        carry_out(c->latest, "far", ROUTED);
        record("monitor", "far", .interval = 10000, .rc = c->rc);
        cib_modify("status", text("<node_state id='far'><lrm id='far'><lrm_resources><lrm_resource id='r'>"
                                  "<lrm_rsc_op id='r_monitor_10000' call-id='%d'/>"
                                  "</lrm_resource></lrm_resources></lrm></node_state>",
                                  c->call_id));
        cib_is_replaced();
        assert_int_equal(cib_has(HISTORY "/*[@id='r_monitor_10000']"), c->is_kept);
    }
}

/* That host was cut off, and has returned for a moment without knowing that it had lost the connection. */
static void what_a_fenced_former_host_has_written_is_corrected(void **state)
{
    begin_connected();
    carry_out("start", "far", ROUTED);
    record("stop", "far", .status = EXEC_PENDING);
    assert_true(cib_has(HISTORY "/*[@operation='stop']"));
    node_vanishes(3);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_false(cib_has(HISTORY "/*[@operation='stop']"));
    assert_true(cib_has(HISTORY "/*[@operation='start']"));
}

static void a_node_is_in_use_until_it_is_known_to_be_empty(void **state)
{
    begin_connected();
    add_resource("r");
    carry_out("start", "far", ROUTED);
    carry_out("stop", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_use='true']"));
    carry_out("start", "node1", CONNECTION);
    carry_out("stop", "far", ROUTED);
    carry_out("stop", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_use='false']"));
    assert_false(input_claims("r", "far"));
}

/* The connection stops before anybody has probed again. */
static void a_claim_outlasts_a_forgotten_history(void **state)
{
    for (int under_way = 0; under_way <= 1; under_way++) {
        begin_connected();
        add_resource("r");
        carry_out("stop", "far", ROUTED);
        if (under_way) {
            hold("run");
        }
        carry_out("start", "far", ROUTED);
        record("start", "far", .rsc = "other");
        cib_is_replaced();
        pass(MINUTE); /* the DC gives up on a start without a result */
        carry_out("stop", "node1", CONNECTION);
        assert_true(input_claims("r", "far"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_restarts_while_its_connection_moves),
        cmocka_unit_test(the_former_host_does_not_record_what_begins),
        cmocka_unit_test(a_second_takeover_is_no_failure_on_the_former_host),
        cmocka_unit_test(a_stop_of_the_connection_fails_what_runs_but_not_what_recurs),
        cmocka_unit_test(an_inherited_monitor_is_cancelled_on_request),
        cmocka_unit_test(an_inherited_monitor_ends_before_the_next_operation),
        cmocka_unit_test(an_inherited_monitor_does_not_fail_with_the_connection),
        cmocka_unit_test(nothing_begins_before_the_cib_knows_or_after_the_dc_has_given_up),
        cmocka_unit_test(a_stop_does_not_overtake_a_start_that_waits_for_the_cib),
        cmocka_unit_test(a_start_is_refused_after_it_was_recorded),
        cmocka_unit_test(a_migration_to_another_partition_outlasts_the_connection),
        cmocka_unit_test(a_cleanup_during_a_migration_leaves_the_claim_on_the_target),
        cmocka_unit_test(a_migrating_service_is_not_forgotten_early),
        cmocka_unit_test(the_claim_outlasts_the_history_when_another_partition_takes_the_connection),
        cmocka_unit_test(what_never_happened_there_is_forgotten),
        cmocka_unit_test(only_a_monitor_that_a_later_stop_has_ended_is_kept),
        cmocka_unit_test(what_a_fenced_former_host_has_written_is_corrected),
        cmocka_unit_test(a_node_is_in_use_until_it_is_known_to_be_empty),
        cmocka_unit_test(a_claim_outlasts_a_forgotten_history),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
