/* What the DC makes of the results of actions (controller.md §4.7, §4.8). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define IGNORED "CRM_meta_on_fail='ignore'"
#define FAIL_COUNT "attribute[starts-with(@name, 'fail-count')]"
#define LAST_FAILURE "attribute[starts-with(@name, 'last-failure')]"
#define TO_ENGINE "crm_sys_to='tengine' crm_sys_from='lrmd'"

/* Action 1, and a notification that waits for it. */
static void begin_with(struct op op)
{
    begin_dc();
    plan_op(op);
    plan("notify", "node3", .rsc = "next", .after = 1);
    decide();
}

static const char *direct_answer(struct op op)
{
    return text("<crm_xml>%s</crm_xml>", history_text(op));
}

static void only_the_expected_result_lets_the_transition_go_on(void **state)
{
    static const struct {
        int target_rc, rc;
        bool expected;
    } cases[] = {{0, 0, true},   {0, 1, false},  {7, 7, true},    {7, 0, false},
                 {0, 190, true}, {8, 191, true}, {0, 191, false}, {8, 190, false}};

    for_each(c, cases) {
        begin_with(
            (struct op){.task = "monitor", .node = "node2", .interval = 10, .target_rc = c->target_rc});
        finish(1, c->rc);
        assert_int_equal(sent("notify"), c->expected);
        assert_int_equal(did("pe_calc"), !c->expected);
        assert_int_equal(did(FAIL_COUNT), !c->expected);
    }
}

static void an_ignored_failure_stops_nothing_and_is_not_counted(void **state)
{
    begin_with((struct op){.task = "start", .node = "node2", .meta = IGNORED});
    finish(1, OCF_UNKNOWN_ERROR);
    assert_true(sent("notify") && did(LAST_FAILURE));
    assert_false(did(FAIL_COUNT));
}

static void a_failure_skips_all_but_more_urgent_actions(void **state)
{
    static const struct {
        int failed, other;
        bool runs;
    } priorities[] = {{5, 5, false},
                      {5, 6, true},
                      {1000000, 999999, false},
                      {1000000, 1000000, false},
                      {999999, 1000000, true}};

    for_each(priority, priorities) {
        begin_dc();
        plan("stop", "node2", .priority = priority->failed);
        plan("stop", "node3", .rsc = "other");
        plan("notify", "node3", .rsc = "other", .after = 2, .priority = priority->other);
        decide();
        finish(1, OCF_UNKNOWN_ERROR);
        finish(2, OCF_OK);
        assert_int_equal(sent("notify"), priority->runs);
    }
}

static void no_priority_carries_an_operation_past_the_failure_before_it(void **state)
{
    static const struct {
        const char *failed, *next;
    } pairs[] = {
        {"stop", "start"},    {"stop", "demote"},     {"demote", "stop"},     {"migrate_to", "migrate_from"},
        {"start", "monitor"}, {"promote", "monitor"}, {"migrate_to", "stop"}, {"migrate_from", "stop"}};

    for_each(pair, pairs) {
        begin_dc();
        plan(pair->failed, "node2", .priority = 1000000,
             .meta = "CRM_meta_migrate_source='node2' CRM_meta_migrate_target='node3'");
        plan(pair->next, "node3", .after = 1, .priority = 1000000);
        decide();
        assert_true(sent(pair->failed));
        finish(1, OCF_UNKNOWN_ERROR);
        assert_false(sent(pair->next));
    }
}

static void the_result_of_another_request_confirms_nothing_and_aborts(void **state)
{
    static const struct op others[] = {
        {.action = 1, .transition = 1, .uuid = OTHER_UUID},
        {.action = 1, .transition = 1, .uuid = ""},
        {.action = 1, .transition = 0},
        {.action = 1, .transition = 2},
        {.action = 1, .transition = -1},
        {.action = 9, .transition = 1},
        {.action = -1, .transition = 1},
        {.action = 1, .transition = 0, .interval = 10},
        {.action = 1, .transition = 0, .status = EXEC_CANCELLED},
    };

    for_each(other, others) {
        struct op result = *other;

        begin_with((struct op){.task = "stop", .node = "node2"});
        assert_int_equal(solo.transition, 1);
        result.task = "stop";
        result.node = "node2";
        record_op(result);
        assert_false(did("pe_calc"));
        finish(1, OCF_OK);
        assert_true(did("pe_calc"));
        assert_false(sent("notify"));
    }
}

static void a_pending_or_repeated_result_changes_nothing(void **state)
{
    begin_with((struct op){.task = "stop", .node = "node2"});
    record("stop", "node2", .action = 1, .transition = solo.transition, .status = EXEC_PENDING,
           .rc = OCF_UNKNOWN);
    assert_false(sent("notify"));
    finish(1, OCF_OK);
    finish(1, OCF_UNKNOWN_ERROR);
    finish(2, OCF_OK);
    assert_false(did("pe_calc | attribute"));
    finish(1, OCF_OK); /* after the transition it is news */
    assert_true(did("pe_calc"));
}

static void a_monitor_that_fails_during_its_transition_is_noticed_once(void **state)
{
    static const struct {
        int rc, status;
        const char *meta;
        bool noticed, counted;
    } cases[] = {
        {OCF_NOT_RUNNING, EXEC_DONE, "", true, true},
        {OCF_NOT_RUNNING, EXEC_DONE, IGNORED, true, false},
        {OCF_NOT_RUNNING, EXEC_CANCELLED, "", false, false},
        {OCF_OK, EXEC_DONE, "", false, false},
    };

    for_each(c, cases) {
        begin_with((struct op){.task = "monitor", .node = "node2", .interval = 10, .meta = c->meta});
        finish(1, OCF_OK);
        solo.planned[1].status = c->status;
        finish(1, c->rc);
        finish(1, c->rc);
        finish(2, OCF_OK);
        assert_int_equal(did("pe_calc"), c->noticed);
        assert_int_equal(times(LAST_FAILURE), c->noticed);
        assert_int_equal(times(FAIL_COUNT), c->counted);
    }
}

/* ---- cancellations ---- */

static void a_cancellation_is_confirmed_by_its_own_node_and_interval(void **state)
{
    begin_with((struct op){.task = "cancel", .node = "node2", .interval = 10});
    record("monitor", "node3", .interval = 10, .status = EXEC_CANCELLED, .rc = 1);
    record("monitor", "node2", .interval = 20, .status = EXEC_CANCELLED, .rc = 1);
    assert_false(sent("notify"));
    record("monitor", "node2", .interval = 10, .status = EXEC_CANCELLED, .rc = 1);
    assert_true(sent("notify"));
    assert_false(did("attribute"));
}

static void nothing_follows_a_cancelled_operation_and_it_counts_as_no_failure(void **state)
{
    static const char *const tasks[] = {"stop", "demote", "start"};

    for_each(task, tasks) {
        begin_with((struct op){.task = *task, .node = "node2"});
        solo.planned[1].status = EXEC_CANCELLED;
        finish(1, OCF_OK);
        assert_false(sent("notify") || did("attribute"));
        assert_true(did("pe_calc"));
    }
}

static void the_end_of_an_old_monitor_does_not_confirm_a_new_one(void **state)
{
    begin_with((struct op){.task = "monitor", .node = "node2", .interval = 10});
    record("monitor", "node2", .interval = 10, .status = EXEC_CANCELLED);
    assert_false(sent("notify"));
}

/* ---- fail counts ---- */

static void resources_wait_for_a_queued_fail_count_and_fencing_does_not(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    plan("stop", "node2");
    plan("stonith", "node3");
    decide();
    assert_true(did("fence"));
    assert_false(sent("stop"));
    solo.attrd_is_slow = false;
    crmd_attrd_caught_up(solo.core);
    settle();
    assert_true(sent("stop"));
}

static void lose_quorum(void)
{
    crmd_quorum(solo.core, false, 1000);
}

static void shut_down(void)
{
    crmd_shutdown_signal(solo.core);
}

static void the_wait_for_a_silent_attribute_manager_ends(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    carry_out("stop", "node2");
    pass(35000);
    assert_logged("is waiting for the attribute manager");
    crmd_attrd_answered(solo.core);
    pass(35000);
    assert_false(sent("stop"));
    pass(6000);
    assert_true(sent("stop"));
    assert_false(solo.has_quit);
}

static void an_attribute_manager_that_is_back_is_awaited_again(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    crmd_attrd_missing(solo.core);
    carry_out("start", "node2");
    assert_true(sent("start"));
    crmd_attrd_caught_up(solo.core);
    finish(1, 1);
    carry_out("stop", "node2");
    assert_false(sent("stop") || solo.has_quit);
}

static void a_dc_that_cannot_count_failures_gives_up(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    crmd_attrd_missing(solo.core);
    carry_out("start", "node2");
    assert_false(solo.has_quit);
    finish(1, 1);
    assert_true(did("quit[@status=100]"));
}

static void a_dc_that_cannot_record_a_shutdown_gives_up(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    hear(2, "req_shutdown", "", "");
    crmd_attrd_caught_up(solo.core);
    crmd_attrd_missing(solo.core);
    assert_false(solo.has_quit);
    hear(3, "req_shutdown", "", "");
    assert_true(did("quit[@status=100]"));
}

static void urgent_stops_wait_for_no_fail_count(void **state)
{
    static void (*const causes[])(void) = {lose_quorum, shut_down};

    for_each(cause, causes) {
        begin_dc();
        solo.attrd_is_slow = true;
        plan("stop", "node2");
        (*cause)();
        set_option("batch-limit", "5"); /* any change makes the DC decide */
        assert_true(sent("stop"));
    }
}

static void an_aborted_transition_waits_for_no_fail_count(void **state)
{
    begin_dc();
    solo.attrd_is_slow = true;
    plan("notify", "node2", .priority = 1000000);
    decide();
    assert_false(sent("notify"));
    node_vanishes(3);
    assert_true(sent("notify"));
}

static void each_kind_of_failure_has_its_weight(void **state)
{
    static const struct {
        const char *task;
        int interval, transition;
        const char *graph, *count;
    } cases[] = {
        {"start", 0, 0, "failed-start-offset='INFINITY' failed-stop-offset='1'", "INFINITY"},
        {"stop", 0, 0, "", "value++"},
        {"start", 0, 0, "failed-start-offset='1' failed-stop-offset='INFINITY'", "value++"},
        {"stop", 0, 0, "", "INFINITY"},
        {"promote", 0, 0, "", "value++"},
        {"demote", 0, 0, "", "value++"},
        {"monitor", 1, 0, "", "value++"},
        {"monitor", 0, 0, "", NULL},
        {"migrate_to", 0, 0, "", NULL},
        {"asyncmon", 0, -1, "", "value++"},
    };

    begin_dc();
    for_each(c, cases) {
        const char *name = text("r#%s_%d", c->task, c->interval);

        solo.graph_attributes = c->graph;
        decide();
        record(c->task, "node2", .interval = c->interval, .transition = c->transition, .rc = 1);
        assert_int_equal(times("attribute[@node='node2'][@remote=0]"), c->count != NULL ? 2 : 0);
        if (c->count != NULL) {
            assert_true(did("attribute[@name='fail-count-%s'][@value='%s']", name, c->count));
            assert_true(did("attribute[@name='last-failure-%s'][@value=%d]", name, WALL_START));
        }
    }
}

static void what_is_no_new_failure_of_a_known_node_is_not_counted(void **state)
{
    begin_dc();
    record("start", "node2", .rc = 1, .status = EXEC_INVALID);
    record("start", "node2", .rc = 1, .uuid = "");
    record("start", "node2", .rc = 1, .more = "crm-debug-origin='build_active_RAs'");
    record("start", "node9", .rc = 1);
    assert_false(did("attribute"));
}

static void a_failure_that_nobody_expected_is_counted(void **state)
{
    begin_with((struct op){.task = "stop", .node = "node2"});
    record("start", "node3", .rc = 1, .action = 9, .transition = solo.transition);
    record("start", "node3", .rc = 1, .uuid = OTHER_UUID);
    assert_int_equal(times(FAIL_COUNT), 2);
}

static void an_injected_failure_is_counted_once_for_each_call(void **state)
{
    begin_dc();
    for (unsigned calls = 1; calls <= 2; calls++) {
        const char *result =
            direct_answer((struct op){.task = "asyncmon", .node = "node2", .transition = -1, .rc = 1});

        hear(2, "lrm_invoke", TO_ENGINE, result);
        hear(2, "lrm_invoke", TO_ENGINE, result);
        assert_int_equal(times(FAIL_COUNT), calls);
    }
}

static void a_failure_on_a_remote_node_is_not_charged_to_its_host(void **state)
{
    begin_dc();
    add_remote_node();
    plan("stop", "far", .more = "router_node='node2'");
    decide();
    solo.planned[1].node = "node2";
    finish(1, OCF_UNKNOWN_ERROR);
    assert_true(did(FAIL_COUNT "[@node='far'][@remote=1]"));
}

static void set_fail_count(const char *rsc, int count)
{
    cib_modify("status",
               text("<node_state id='3'><transient_attributes id='3'><instance_attributes id='status-3'>"
                    "<nvpair id='status-3-fail-count-%s.monitor_10000' name='fail-count-%s#monitor_10000'"
                    " value='%d'/></instance_attributes></transient_attributes></node_state>",
                    rsc, rsc, count));
}

static bool executor_hears_of_failure(unsigned ago_ms)
{
    forget();
    dc_requests("start", "node1");
    return did("run[@failed_ago=%u]", ago_ms);
}

static void the_executor_hears_when_a_resource_has_failed_elsewhere(void **state)
{
    begin_member();
    set_fail_count("other", 1);
    assert_true(executor_hears_of_failure(0));
    for (int count = 1; count <= 2; count++) {
        set_fail_count("r", count);
        solo.now_ms += 3000;
        assert_true(executor_hears_of_failure(3000));
    }
    cib_delete("//nvpair[@name='fail-count-r#monitor_10000']");
    assert_true(executor_hears_of_failure(0));
}

/* ---- direct answers ---- */

static void only_an_executor_confirms_directly(void **state)
{
    begin_with((struct op){.task = "stop", .node = "node2"});
    const char *result = direct_answer(solo.planned[1]);

    hear(2, "lrm_query", TO_ENGINE, result);
    hear(2, "lrm_invoke", "crm_sys_to='tengine' crm_sys_from='crmd'", result);
    hear(2, "lrm_invoke", TO_ENGINE, "");
    hear(2, "lrm_invoke", TO_ENGINE, text("<crm_xml><node_state>%s", strstr(result, "<lrm ")));
    assert_false(sent("notify"));
    hear(2, "lrm_invoke", TO_ENGINE, result);
    assert_true(sent("notify"));
}

static void a_damaged_result_is_not_counted(void **state)
{
    static const struct {
        const char *attributes;
        bool aborts;
    } cases[] = {
        {"operation_key='r_start_0'", false},
        {"operation_key='r_start_0' transition-key='1:x'", true},
        {"operation_key='r' transition-key='1:-1:0:" OWN_UUID "'", true},
    };

    for_each(c, cases) {
        begin_dc();
        hear(2, "lrm_invoke", TO_ENGINE,
             text("<crm_xml><node_state id='2'><lrm><lrm_resources><lrm_resource>"
                  "<lrm_rsc_op id='x' rc-code='1' op-status='0' %s/>"
                  "</lrm_resource></lrm_resources></lrm></node_state></crm_xml>",
                  c->attributes));
        assert_int_equal(did("pe_calc"), c->aborts);
        assert_false(did("attribute"));
    }
}

/* ---- what the DC corrects before it decides ---- */

static void a_history_without_a_name_is_not_claimed(void **state)
{
    static const char *const states[] = {
        "<node_state id='9'><lrm id='9'><lrm_resources><lrm_resource id='r'>",
        "<node_state id='2'><lrm id='2'><lrm_resources><lrm_resource>",
    };

    for_each(beginning, states) {
        begin_dc();
        cib_modify("status", text("%s<lrm_rsc_op id='o' operation='monitor' op-status='0' rc-code='1' "
                                  "transition-magic='m'/>"
                                  "</lrm_resource></lrm_resources></lrm></node_state>",
                                  *beginning));
        decide();
        assert_false(did("cib_delete | cib_modify"));
    }
}

/* After a reboot, a controller may well get the process id of the last one. */
static void the_shutdown_request_of_a_remote_node_ends_with_the_controller_of_its_host(void **state)
{
    enum { RUNS, RESTARTED, REBOOTED, LOST };

    for (int host = RUNS; host <= LOST; host++) {
        begin_dc();
        peer(2)->pid = 50;
        add_remote_node();
        peer(2)->pid += host == RESTARTED;
        peer(2)->life += host == REBOOTED;
        if (host == LOST) {
            node_vanishes(2);
        }
        cib_modify("status",
                   "<node_state id='far'><transient_attributes id='far'><instance_attributes id='a'>"
                   "<nvpair id='n' name='shutdown' value='5'/>"
                   "</instance_attributes></transient_attributes></node_state>");
        assert_int_equal(input_has("//nvpair[@name='shutdown']"), host == RUNS);
    }
}

static void an_operation_that_cannot_begin_on_the_dc_ends_no_other_monitor(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    solo.run_rc = -ETIMEDOUT;
    carry_out("start", "node1", .rsc = "other");
    assert_logged("Could not initiate start");
    assert_false(did("cancel"));
    assert_true(cib_has("//lrm_rsc_op[@id='other_last_failure_0']"));
}

/* The executor has known r as an instance of a unique clone. */
static void a_start_goes_on_after_a_cleanup_of_the_former_name(void **state)
{
    begin_member();
    dc_requests("monitor", "node1", .rsc = "r:0");
    hold("metadata");
    dc_requests("start", "node1", .agent = "long-id='r:0' class='ocf' provider='pacemaker' type='Dummy'");
    client_asks(
        "lrm_delete", "crm_host_to='node1' crm_user='root'",
        "<rsc_op on_node='node1' transition-key='1:0:0:x'><primitive id='r:0'/><attributes/></rsc_op>");
    answer(0);
    assert_true(did("run[@rsc='r'][@task='start']"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_expected_result_lets_the_transition_go_on),
        cmocka_unit_test(an_ignored_failure_stops_nothing_and_is_not_counted),
        cmocka_unit_test(a_failure_skips_all_but_more_urgent_actions),
        cmocka_unit_test(no_priority_carries_an_operation_past_the_failure_before_it),
        cmocka_unit_test(the_result_of_another_request_confirms_nothing_and_aborts),
        cmocka_unit_test(a_pending_or_repeated_result_changes_nothing),
        cmocka_unit_test(a_monitor_that_fails_during_its_transition_is_noticed_once),
        cmocka_unit_test(a_cancellation_is_confirmed_by_its_own_node_and_interval),
        cmocka_unit_test(nothing_follows_a_cancelled_operation_and_it_counts_as_no_failure),
        cmocka_unit_test(the_end_of_an_old_monitor_does_not_confirm_a_new_one),
        cmocka_unit_test(resources_wait_for_a_queued_fail_count_and_fencing_does_not),
        cmocka_unit_test(the_wait_for_a_silent_attribute_manager_ends),
        cmocka_unit_test(an_attribute_manager_that_is_back_is_awaited_again),
        cmocka_unit_test(a_dc_that_cannot_count_failures_gives_up),
        cmocka_unit_test(a_dc_that_cannot_record_a_shutdown_gives_up),
        cmocka_unit_test(urgent_stops_wait_for_no_fail_count),
        cmocka_unit_test(an_aborted_transition_waits_for_no_fail_count),
        cmocka_unit_test(each_kind_of_failure_has_its_weight),
        cmocka_unit_test(what_is_no_new_failure_of_a_known_node_is_not_counted),
        cmocka_unit_test(a_failure_that_nobody_expected_is_counted),
        cmocka_unit_test(an_injected_failure_is_counted_once_for_each_call),
        cmocka_unit_test(a_failure_on_a_remote_node_is_not_charged_to_its_host),
        cmocka_unit_test(the_executor_hears_when_a_resource_has_failed_elsewhere),
        cmocka_unit_test(only_an_executor_confirms_directly),
        cmocka_unit_test(a_damaged_result_is_not_counted),
        cmocka_unit_test(a_history_without_a_name_is_not_claimed),
        cmocka_unit_test(the_shutdown_request_of_a_remote_node_ends_with_the_controller_of_its_host),
        cmocka_unit_test(an_operation_that_cannot_begin_on_the_dc_ends_no_other_monitor),
        cmocka_unit_test(a_start_goes_on_after_a_cleanup_of_the_former_name),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
