/* What a controller records in its node's history, and when it forgets it (controller.md §5.7, §5.9). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define LAST "//lrm_rsc_op[@id='r_last_0']"
#define FAILURE "//lrm_rsc_op[@id='r_last_failure_0']"
#define WRITE "cib_modify[.//lrm_rsc_op]"

static void only_a_slow_monitor_is_recorded_while_it_runs(void **state)
{
    for (int slow = 0; slow <= 1; slow++) {
        begin_dc();
        hold("run");
        plan("monitor", "node1", .target_rc = OCF_NOT_RUNNING);
        decide();
        pass(slow ? 1000 : 100);
        assert_int_equal(cib_has(LAST "[@op-status=-1][@operation_key='r_monitor_0']"), slow);
        answer(OCF_NOT_RUNNING);
        pass(5000);
        assert_true(cib_has(LAST "[@op-status=0][@rc-code=7]"));
        assert_int_equal(times(WRITE), 1 + slow);
    }
}

/* What the CIB keeps when an executor reports a failure of that class with words and a stream. */
static void words_are(const char *class, const char *task, const char *stream, const char *wanted)
{
    const lrmd_event_t failure = {.rsc_id = "r",
                                  .op_type = task,
                                  .task = task_named(task),
                                  .call_id = 99,
                                  .rc = 1,
                                  .words = "words",
                                  .output = stream};

    begin_member();
    dc_requests("start", "node1", .agent = text("class='%s' type='shop'", class));
    crmd_exec_result(solo.core, &failure);
    settle();
    assert_true(cib_has(FAILURE "[@rc-code=1][%s]",
                        wanted != NULL ? text("@agent-output='%s'", wanted) : "not(@agent-output)"));
}

static void no_journal_reaches_the_history(void **state)
{
    words_are("lsb", "start", "stream", "words");
    words_are("service", "start", "stream", "words");
    words_are("service", "monitor", "systemctl status", NULL);
    words_are("lsb", "monitor", "systemctl status", NULL);
}

/* ---- during a join: the DC stores later what the node has reported before ---- */

static void dc_stores_report(void)
{
    g_autofree char *report =
        xml_text(xml_first(xml_first(xml_first(solo.effects, "join_confirm"), "crm_xml"), NULL));

    cib_modify("status", report);
}

static void a_result_outlasts_the_report_of_its_pending_operation(void **state)
{
    begin_member();
    dc_requests("start", "node1");
    hold("run");
    dc_requests("stop", "node1");
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_true(did("join_confirm//pending_op[@operation='stop']"));
    answer(OCF_OK);
    cib_delete("//lrm");
    dc_stores_report();
    assert_true(cib_has(LAST "[@operation='stop'][@op-status=0]"));
}

/* The DC's transaction changes lrm where an older DC creates it. */
static void a_result_is_recorded_again_after_a_transaction(void **state)
{
    begin_member();
    dc_requests("monitor", "node1", .interval = 10000);
    hear_offer(2, "version='3.20.0'");
    hear_welcome(2, "version='3.20.0'");
    monitor_finds("r", OCF_NOT_RUNNING);
    cib_delete(FAILURE);
    dc_stores_report();
    assert_true(cib_has(FAILURE "[@rc-code=7]"));
}

static void a_cleanup_at_any_step_of_a_join_outlasts_it(void **state)
{
    enum { OFFER, WELCOME, ERASE, STORE, END };

    for (int cleanup = OFFER; cleanup <= END; cleanup++) {
        begin_member();
        dc_requests("stop", "node1");
        assert_true(cib_has("//lrm_resource"));
        for (int step = OFFER; step <= END; step++) {
            if (step == cleanup) {
                client_asks_about_r("lrm_delete", "node1");
            }
            if (step == OFFER) {
                hear_offer(2, "");
            } else if (step == WELCOME) {
                hear_welcome(2, "");
            } else if (step == ERASE) {
                cib_delete("//lrm");
            } else if (step == STORE) {
                dc_stores_report();
            }
        }
        assert_false(cib_has("//lrm_resource"));
    }
}

/* ---- failures that expire ---- */

static void begin_with_a_failure(void)
{
    begin_member();
    dc_requests("start", "node1");
    dc_requests("monitor", "node1", .interval = 10000);
    monitor_finds("r", OCF_NOT_RUNNING);
}

static void clear_failcount(int transition)
{
    hear(2, "clear_failcount",
         text("crm_sys_from='tengine' transition-key='7:%d:0:" OTHER_UUID "'", transition),
         "<crm_xml><crm_event on_node='node1'><primitive id='r'/><attributes/></crm_event></crm_xml>");
}

/* The transition that asks a node to forget a failure may be older than that failure. */
static void a_later_failure_is_not_forgotten(void **state)
{
    begin_with_a_failure();
    monitor_finds("r", OCF_OK);
    clear_failcount(solo.transition);
    assert_true(cib_has(FAILURE));
    clear_failcount(solo.transition + 1);
    assert_false(cib_has(FAILURE));
    assert_true(did("clear_failure[@node='node1'][@rsc='r']"));
}

static bool failure_expires(void)
{
    assert_true(cib_has(FAILURE));
    carry_out("clear_failcount", "node1", .element = "crm_event", .meta = "CRM_meta_op_no_wait='true'");
    return !cib_has(FAILURE);
}

/* An earlier failure expires just as the service fails again. Its monitor will not report that twice. */
static void a_failure_is_forgotten_only_when_it_is_over(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    monitor_finds("r", OCF_NOT_RUNNING);
    assert_false(failure_expires());
    monitor_finds("r", OCF_OK);
    assert_true(failure_expires());
    monitor_finds("r", OCF_UNKNOWN_ERROR);
    carry_out("stop", "node1");
    assert_true(failure_expires());
}

static void only_what_follows_a_recovery_names_the_failure(void **state)
{
    const char *marked =
        LAST "[@recovered-from=concat(" FAILURE "/@call-id, ':', " FAILURE "/@last-rc-change)]";

    begin_dc();
    for (int failures = 0; failures < 2; failures++) {
        start_and_monitor("node1");
        monitor_finds("r", OCF_UNKNOWN_ERROR);
        carry_out("demote", "node1");
        assert_false(cib_has("%s", marked));
        carry_out("stop", "node1");
        carry_out("start", "node1");
        carry_out("demote", "node1");
        assert_true(cib_has("%s", marked));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_slow_monitor_is_recorded_while_it_runs),
        cmocka_unit_test(no_journal_reaches_the_history),
        cmocka_unit_test(a_result_outlasts_the_report_of_its_pending_operation),
        cmocka_unit_test(a_result_is_recorded_again_after_a_transaction),
        cmocka_unit_test(a_cleanup_at_any_step_of_a_join_outlasts_it),
        cmocka_unit_test(a_later_failure_is_not_forgotten),
        cmocka_unit_test(a_failure_is_forgotten_only_when_it_is_over),
        cmocka_unit_test(only_what_follows_a_recovery_names_the_failure),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
