/* Health checks in the executor's core. The resource r has an agent and a service that answer as the test has
 * set them, and the story has the results and the records that the controller gets. */
#include "config.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "lib/common/config/health_check.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lrmd/core/checks.h"

#define URL "http://me:secret@127.0.0.1:8080/healthz?token=secret"
#define FAILED "monitor: 1 /healthz has answered 500 for 15 s\n"

static constexpr long long NEVER = LLONG_MAX;
static constexpr unsigned MINUTE = 60000;
static constexpr unsigned START_TIMEOUT = 20000;

static struct {
    lrmd_core_t *core;
    checks_t *checks;
    long long now;
    GString *story;
    bool wake;
    int call;
    lrmd_op_t *executing;
    GHashTable *alarms; /* lrmd_op_t -> when, in a long long */
    long long timer_ms, answer_ms;
    struct check_answer answer;
    unsigned attempts, looks;

    /* for tests to set */
    enum check_outcome outcome;
    unsigned answer_takes_ms;
    int monitor_rc, monitor_status;
    bool is_unit, lacks_checker, is_checker_mute;
} world;

static void w_notify(void *, const char *client, const xmlNode *msg)
{
    if (same_text(xml_get(msg, "lrmd_op"), "lrmd_rsc_health")) {
        const char *fault = health_record_read(msg).fault;

        g_string_append_printf(world.story, "%s%s%s%s\n",
                               same_text(client, "controller") ? "" : "other: ", xml_get(msg, "health"),
                               fault[0] != '\0' ? " " : "", fault);
    } else if (xml_int_or(msg, "lrmd_exec_op_status", 0) != EXEC_CANCELLED) {
        const char *reason = xml_get(msg, "lrmd_rsc_exit_reason");

        g_string_append_printf(world.story, "%s: %s%s%s\n", xml_get(msg, "lrmd_rsc_action"),
                               xml_get(msg, "lrmd_exec_rc"), reason != nullptr ? " " : "",
                               text_or(reason, ""));
    }
}

static void w_execute(void *, lrmd_op_t *op)
{
    assert_null(world.executing);
    world.executing = op;
    world.looks += !same_text(op->call.action, op->action);
}

static void w_abort(void *, lrmd_op_t *op)
{
    world.executing = world.executing == op ? nullptr : world.executing;
}

static void w_arm(void *, lrmd_op_t *op, unsigned ms)
{
    g_hash_table_insert(world.alarms, op, g_memdup2(&(long long){world.now + ms}, sizeof(long long)));
}

static void w_disarm(void *, lrmd_op_t *op)
{
    g_hash_table_remove(world.alarms, op);
}

static void w_wake(void *)
{
    world.wake = true;
}

static long long w_now(void *)
{
    return world.now;
}

static void w_save_values(void *, const char *, const xmlNode *)
{
}

static bool w_attempt(void *, unsigned ticket, const char *, unsigned limit_ms)
{
    bool is_slow = world.answer_takes_ms >= limit_ms;

    world.attempts++;
    world.answer = (struct check_answer){ticket, is_slow ? CHECK_SILENT : world.outcome, 500};
    world.answer_ms = world.is_checker_mute || world.lacks_checker
                          ? NEVER
                          : world.now + MIN(limit_ms, world.answer_takes_ms);
    return !world.lacks_checker;
}

static void w_arm_checks(void *, unsigned ms)
{
    world.timer_ms = world.now + ms;
}

static bool w_is_unit(void *, const lrmd_rsc_t *)
{
    return world.is_unit;
}

static const lrmd_core_ops_t effects = {
    .notify = w_notify,
    .execute = w_execute,
    .abort = w_abort,
    .arm = w_arm,
    .disarm = w_disarm,
    .wake = w_wake,
    .now_ms = w_now,
    .epoch = w_now,
    .save_values = w_save_values,
    .checks = &(const struct checks_ops){w_attempt, w_arm_checks, w_is_unit},
};

/* False if nothing is due. */
static bool one_event(void)
{
    GHashTableIter iter;
    gpointer op, when;

    if (world.wake) {
        world.wake = false;
        lrmd_core_run(world.core);
        return true;
    }
    if (world.executing != nullptr) {
        bool monitors = same_text(world.executing->call.action, "monitor");
        svc_result_t result = {.rc = monitors ? world.monitor_rc : OCF_OK,
                               .status = monitors ? world.monitor_status : EXEC_DONE};

        lrmd_core_ended(g_steal_pointer(&world.executing), &result);
        return true;
    }
    if (world.answer_ms <= world.now) {
        world.answer_ms = NEVER;
        checks_answer(world.checks, world.answer);
        return true;
    }
    if (world.timer_ms <= world.now) {
        world.timer_ms = NEVER;
        checks_timer(world.checks);
        return true;
    }
    for (g_hash_table_iter_init(&iter, world.alarms); g_hash_table_iter_next(&iter, &op, &when);) {
        if (*(long long *)when <= world.now) {
            g_hash_table_iter_remove(&iter);
            lrmd_core_timer(op);
            return true;
        }
    }
    return false;
}

static void pass(unsigned ms)
{
    for (long long until = world.now + ms;; world.now += 10) {
        for (unsigned events = 0; one_event(); events++) {
            assert_true(events < 100);
        }
        if (world.now >= until) {
            return;
        }
    }
}

static xmlNode *request(xmlNode **data)
{
    xmlNode *msg = xml_new("lrmd_command");

    *data = xml_add(xml_add(msg, "lrmd_calldata"), "lrmd_rsc");
    xml_set_int(msg, "lrmd_callid", ++world.call);
    xml_set_int(msg, "lrmd_callopt", 4);
    xml_set(*data, "lrmd_rsc_id", "r");
    xml_set(*data, "lrmd_class", "lsb");
    xml_set(*data, "lrmd_type", "r");
    return msg;
}

static void tell(int (*handle)(lrmd_core_t *, const xmlNode *), const char *action, unsigned interval_ms)
{
    xmlNode *data;
    XML_AUTO xmlNode *msg = request(&data);

    xml_set(data, "lrmd_rsc_action", action);
    xml_set_int(data, "lrmd_rsc_interval", interval_ms);
    handle(world.core, msg);
    pass(0);
}

static void ask_for(const char *action, unsigned interval_ms, int expected_rc)
{
    xmlNode *data;
    XML_AUTO xmlNode *msg = request(&data);

    xml_set(data, "lrmd_rsc_action", action);
    xml_set_int(data, "lrmd_rsc_interval", interval_ms);
    xml_set_int(data, "lrmd_timeout", START_TIMEOUT);
    xml_setf(data, "lrmd_rsc_userdata_str", "1:1:%d:11111111-0000-8000-0000-000000000000", expected_rc);
    assert_true(lrmd_core_exec(world.core, "controller", msg) > 0);
    pass(0);
}

static void ask(const char *action)
{
    ask_for(action, 0, OCF_OK);
}

static void monitor(void)
{
    ask_for("monitor", MINUTE, OCF_OK);
}

static int set_as(const char *client, const char *url, unsigned timeout_ms)
{
    xmlNode *data;
    XML_AUTO xmlNode *msg = request(&data);

    xml_set(data, "lrmd_health_url", url);
    xml_set_int(data, "lrmd_timeout", timeout_ms);
    int rc = checks_set(world.checks, client, msg);

    pass(0);
    return rc;
}

static void set(const char *url)
{
    assert_int_equal(set_as("controller", url, 15000), 0);
}

#define expect(text) (assert_string_equal(world.story->str, text), (void)g_string_truncate(world.story, 0))

static void forget(void)
{
    g_string_truncate(world.story, 0);
    world.attempts = 0;
}

static int begin(void **)
{
    world = (typeof(world)){.now = 30000, .timer_ms = NEVER, .answer_ms = NEVER};
    world.story = g_string_new(nullptr);
    world.alarms = g_hash_table_new_full(nullptr, nullptr, nullptr, g_free);
    world.core = lrmd_core_new(&effects, nullptr);
    world.checks = lrmd_core_checks(world.core);
    tell(lrmd_core_register, nullptr, 0);
    return 0;
}

static int finish(void **)
{
    lrmd_core_free(world.core);
    g_hash_table_unref(world.alarms);
    g_string_free(world.story, true);
    return 0;
}

static void begin_again(void)
{
    finish(nullptr);
    begin(nullptr);
}

/* The next attempt is due in 10 ms. */
static void run_well(void)
{
    set(URL);
    ask("start");
    monitor();
    pass(2990);
    expect("passing\nstart: 0\nmonitor: 0\n");
    forget();
}

static void start_waiting(void)
{
    set(URL);
    world.outcome = CHECK_REFUSED;
    ask("start");
    pass(1500);
    expect("");
}

/* ---- starts ---- */

static void a_start_ends_when_the_check_first_passes(void **)
{
    start_waiting();
    world.outcome = CHECK_PASSED;
    pass(150);
    expect("passing\nstart: 0\n");
    forget();
    pass(MINUTE);
    assert_int_equal(world.attempts, 0); /* there is no monitor */
    assert_int_equal(world.looks, 0);    /* it is no unit */
}

static void a_start_fails_at_its_timeout(void **)
{
    start_waiting();
    pass(START_TIMEOUT - 1510);
    expect("unproven port 8080 has refused connections\n");
    pass(10);
    expect("start: 1 port 8080 has refused connections for 20 s\n");
}

static void a_start_of_a_silent_service_does_not_outlast_its_timeout(void **)
{
    set(URL);
    world.answer_takes_ms = MINUTE;
    ask("start");
    pass(START_TIMEOUT);
    expect("unproven /healthz has not answered\nstart: 1 /healthz has not answered for 20 s\n");
}

static void a_start_fails_when_its_unit_is_down(void **)
{
    world.is_unit = true;
    start_waiting();
    world.monitor_rc = OCF_UNKNOWN;
    world.monitor_status = EXEC_PENDING;
    pass(1000);
    forget();
    world.monitor_rc = OCF_NOT_RUNNING;
    world.monitor_status = EXEC_DONE;
    pass(1000);
    expect("start: 7\n");
}

static void a_check_that_cannot_be_tried_fails_no_start(void **)
{
    set("tcp://10.1.1.1:80");
    world.outcome = CHECK_FOREIGN;
    ask("start");
    expect("unable 10.1.1.1 is no address of that node\nstart: 0\n");
    world.lacks_checker = world.is_unit = true;
    ask("start");
    pass(1990);
    expect("unknown\nunable quorate-health-checker does not work\n");
    pass(10); /* the unit's usual wait */
    expect("start: 0\n");
}

static void a_waiting_start_follows_a_changed_check(void **)
{
    start_waiting();
    world.outcome = CHECK_PASSED;
    set("tcp:8081");
    expect("passing\nstart: 0\n");
    begin_again();
    start_waiting();
    set(nullptr);
    expect("start: 0\n");
}

static void a_stop_and_a_probe_do_not_wait_for_a_check(void **)
{
    start_waiting();
    world.answer_takes_ms = MINUTE;
    pass(400);
    ask("notify");
    expect("");
    ask("stop");
    expect("start: 0\nnotify: 0\nstop: 0\n");
    begin_again();
    start_waiting();
    tell(lrmd_core_unregister, nullptr, 0);
    tell(lrmd_core_register, nullptr, 0);
    expect("");
    ask("monitor");
    expect("start: 0\nmonitor: 0\n");
}

static void a_pause_beyond_its_timeout_fails_no_start(void **)
{
    set(URL);
    world.answer_takes_ms = MINUTE;
    ask("start");
    world.now += MINUTE;
    world.answer_takes_ms = 0;
    pass(0);
    expect("passing\nstart: 0\n");
}

/* ---- monitors ---- */

static void the_monitor_fails_after_the_timeout(void **)
{
    run_well();
    world.outcome = CHECK_BAD_STATUS;
    pass(15000);
    expect("failing /healthz has answered 500\n");
    pass(10);
    expect(FAILED);
    forget();
    pass(5 * MINUTE);
    expect("");
    assert_int_equal(world.attempts, 100);
    world.outcome = CHECK_PASSED;
    pass(MINUTE);
    expect("passing\nmonitor: 0\n");
}

static void a_frozen_service_fails_after_the_timeout(void **)
{
    run_well();
    world.answer_takes_ms = MINUTE;
    pass(15000);
    expect("");
    pass(10);
    expect("failing /healthz has not answered\nmonitor: 1 /healthz has not answered for 15 s\n");
}

/* Until it has passed again, a hang would not be recovered. */
static void a_check_is_tried_at_once_after_a_cleanup(void **)
{
    run_well();
    pass(10);
    tell(lrmd_core_cancel, "monitor", MINUTE);
    forget();
    ask("monitor");
    monitor();
    assert_int_equal(world.attempts, 1);
}

static void an_earlier_failure_does_not_delay_the_monitor(void **)
{
    for (int i = 0; i < 2; i++) {
        world.outcome = CHECK_PASSED;
        run_well();
        world.outcome = CHECK_BAD_STATUS;
        pass(15010);
        assert_true(g_str_has_suffix(world.story->str, FAILED));
        ask("stop");
        world.now += 500 - world.now % 500;
        forget();
    }
}

static void one_bad_answer_and_a_short_restart_are_no_failure(void **)
{
    run_well();
    world.answer_takes_ms = MINUTE;
    pass(10);
    world.answer_takes_ms = 7000;
    pass(5 * MINUTE);
    expect("");
    world.answer_takes_ms = 0;
    for (int i = 0; i < 20; i++) {
        world.outcome = CHECK_REFUSED;
        pass(14900);
        world.outcome = CHECK_PASSED;
        pass(3200);
    }
    assert_null(strstr(world.story->str, "monitor"));
}

static void a_pause_starts_the_count_again(void **)
{
    for (unsigned takes_ms = 0; takes_ms <= MINUTE; takes_ms += MINUTE) { /* between attempts, and in one */
        run_well();
        world.outcome = CHECK_BAD_STATUS;
        world.answer_takes_ms = takes_ms;
        pass(10000);
        world.now += 20000;
        world.answer_takes_ms = 0;
        pass(14990);
        assert_null(strstr(world.story->str, "monitor"));
        pass(10);
        assert_true(g_str_has_suffix(world.story->str, FAILED));
        begin_again();
    }
}

static void trouble_of_the_node_is_no_failure_of_the_service(void **)
{
    run_well();
    world.is_checker_mute = true;
    pass(5 * MINUTE);
    expect("");
    checks_checker_lost(world.checks);
    world.is_checker_mute = false;
    world.outcome = CHECK_FOREIGN;
    pass(5 * MINUTE);
    expect("unable quorate-health-checker does not work\nunable 127.0.0.1 is no address of that node\n");
}

static void expect_no_failure_until_it_passes(void)
{
    forget();
    pass(5 * MINUTE);
    assert_null(strstr(world.story->str, "monitor: 1"));
    assert_true(world.attempts > 0);
    world.outcome = CHECK_PASSED;
    pass(3000);
    world.outcome = CHECK_BAD_STATUS;
    pass(18000);
    assert_non_null(strstr(world.story->str, "monitor: 1"));
    begin_again();
}

static void nearly_fail(void)
{
    run_well();
    world.outcome = CHECK_BAD_STATUS;
    pass(14000);
}

static void a_check_fails_nothing_until_it_has_passed(void **)
{
    static const char *const actions[] = {"monitor", "reload",     "reload-agent",
                                          "promote", "migrate_to", "migrate_from"};

    monitor();
    world.outcome = CHECK_BAD_STATUS;
    set(URL);
    expect("monitor: 0\nunproven /healthz has answered 500\n");
    expect_no_failure_until_it_passes();

    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++) {
        nearly_fail();
        ask(actions[i]);
        expect_no_failure_until_it_passes();
    }
    nearly_fail();
    set("tcp:8081");
    expect_no_failure_until_it_passes();

    nearly_fail();
    checks_client_gone(world.checks, "controller");
    forget();
    pass(MINUTE);
    assert_int_equal(world.attempts, 0);
    set(URL);
    expect_no_failure_until_it_passes();

    nearly_fail();
    tell(lrmd_core_cancel, "monitor", MINUTE); /* maintenance */
    forget();
    pass(MINUTE);
    assert_int_equal(world.attempts, 0);
    monitor();
    expect_no_failure_until_it_passes();
}

static void the_answer_for_an_earlier_check_proves_nothing(void **)
{
    run_well();
    world.answer_takes_ms = 1000;
    pass(10);
    const struct check_answer late = world.answer;

    world.outcome = CHECK_REFUSED;
    set("tcp:8081");
    checks_answer(world.checks, late);
    pass(MINUTE);
    expect("unproven port 8081 has refused connections\n");
}

static void the_proof_outlasts_a_notification_a_new_timeout_and_a_new_host(void **)
{
    nearly_fail();
    forget();
    ask("notify");
    assert_int_equal(set_as("other", URL, 18000), 0);
    checks_client_gone(world.checks, "controller");
    pass(4000);
    expect("notify: 0\nother: failing /healthz has answered 500\n");
    pass(10);
    expect("monitor: 1 /healthz has answered 500 for 18 s\n");
}

/* An unmanaged service is stopped by hand, and later starts slowly. */
static void the_agent_has_the_first_word(void **)
{
    nearly_fail();
    world.monitor_rc = OCF_NOT_RUNNING;
    pass(2000);
    assert_true(g_str_has_suffix(world.story->str, "monitor: 7\n"));
    world.monitor_rc = OCF_OK;
    expect_no_failure_until_it_passes();
}

static void a_promoted_instance_fails_in_its_role(void **)
{
    set(URL);
    monitor();
    world.monitor_rc = OCF_RUNNING_PROMOTED;
    tell(lrmd_core_cancel, "monitor", MINUTE);
    ask("promote");
    ask_for("monitor", 2 * MINUTE, OCF_RUNNING_PROMOTED);
    ask_for("monitor", 3 * MINUTE, OCF_RUNNING_PROMOTED);
    tell(lrmd_core_cancel, "monitor", 3 * MINUTE);
    forget();
    world.outcome = CHECK_BAD_STATUS;
    pass(18000);
    expect("failing /healthz has answered 500\nmonitor: 9 /healthz has answered 500 for 15 s\n");
}

static void a_monitor_of_the_stopped_role_checks_nothing(void **)
{
    set(URL);
    world.monitor_rc = OCF_NOT_RUNNING;
    ask_for("monitor", MINUTE, OCF_NOT_RUNNING);
    pass(2 * MINUTE);
    assert_int_equal(world.attempts, 0);
}

static void a_malformed_request_changes_nothing(void **)
{
    run_well();
    assert_int_equal(set_as("controller", "http://127.0.0.1/\n1 1 tcp:1", 15000), -EINVAL);
    assert_int_equal(set_as("controller", "tcp:1", 0), -EINVAL);
    pass(MINUTE);
    expect("");
    assert_int_equal(world.attempts, 20);
}

int main(void)
{
#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, finish)
    const struct CMUnitTest tests[] = {
        STORY(a_start_ends_when_the_check_first_passes),
        STORY(a_start_fails_at_its_timeout),
        STORY(a_start_of_a_silent_service_does_not_outlast_its_timeout),
        STORY(a_start_fails_when_its_unit_is_down),
        STORY(a_check_that_cannot_be_tried_fails_no_start),
        STORY(a_waiting_start_follows_a_changed_check),
        STORY(a_stop_and_a_probe_do_not_wait_for_a_check),
        STORY(a_pause_beyond_its_timeout_fails_no_start),
        STORY(the_monitor_fails_after_the_timeout),
        STORY(a_frozen_service_fails_after_the_timeout),
        STORY(a_check_is_tried_at_once_after_a_cleanup),
        STORY(an_earlier_failure_does_not_delay_the_monitor),
        STORY(one_bad_answer_and_a_short_restart_are_no_failure),
        STORY(a_pause_starts_the_count_again),
        STORY(trouble_of_the_node_is_no_failure_of_the_service),
        STORY(a_check_fails_nothing_until_it_has_passed),
        STORY(the_answer_for_an_earlier_check_proves_nothing),
        STORY(the_proof_outlasts_a_notification_a_new_timeout_and_a_new_host),
        STORY(the_agent_has_the_first_word),
        STORY(a_promoted_instance_fails_in_its_role),
        STORY(a_monitor_of_the_stopped_role_checks_nothing),
        STORY(a_malformed_request_changes_nothing),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
