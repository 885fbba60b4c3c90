/* What a monitor makes of each ActiveState of a systemd unit, and the pace of its jobs (executor.md §8). */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "lib/common/results.h"
#include "lib/services/systemd.h"
#include "lib/services/systemd_pace.h"

static void expect_result(const char *unit_state, int rc, int status)
{
    svc_result_t result = {0};

    systemd_state_result(&result, unit_state);
    assert_int_equal(result.rc, rc);
    assert_int_equal(result.status, status);
    svc_result_clear(&result);
}

/* Since systemd 257, a unit is refreshing while a mount is added to its running service. */
static void a_unit_runs_while_it_is_reloaded_or_refreshed(void **state)
{
    expect_result("active", OCF_OK, EXEC_DONE);
    expect_result("reloading", OCF_OK, EXEC_DONE);
    expect_result("refreshing", OCF_OK, EXEC_DONE);
}

static void no_other_state_counts_as_running(void **state)
{
    expect_result("activating", OCF_UNKNOWN, EXEC_PENDING);
    expect_result("deactivating", OCF_UNKNOWN, EXEC_PENDING);
    expect_result("inactive", OCF_NOT_RUNNING, EXEC_DONE);
    expect_result("failed", OCF_NOT_RUNNING, EXEC_DONE);
    expect_result("maintenance", OCF_NOT_RUNNING, EXEC_DONE);
}

static void a_unit_settles_until_upstream_would_look_next(void **state)
{
    assert_int_equal(systemd_settled_ms(0, 100000), 2000);
    assert_int_equal(systemd_settled_ms(1999, 100000), 3499);
    assert_int_equal(systemd_settled_ms(2000, 100000), 4000);
    assert_int_equal(systemd_settled_ms(10, 5000), 500);
    assert_int_equal(systemd_settled_ms(600, 5000), 1000);
    assert_int_equal(systemd_settled_ms(10, 0), 2000);
    assert_int_equal(systemd_settled_ms(10, 5), 11);
}

static void two_starts_of_a_unit_are_as_far_apart_as_on_upstream(void **state)
{
    assert_int_equal(systemd_start_delay_ms("a.service", 1000, 100000), 0);
    systemd_note_start("a.service", 1000);
    systemd_note_start("b.service", 4500);
    assert_int_equal(systemd_start_delay_ms("a.service", 4500, 100000), 500);
    assert_int_equal(systemd_start_delay_ms("a.service", 5000, 100000), 0);
    assert_int_equal(systemd_start_delay_ms("b.service", 4600, 5000), 900);
    assert_int_equal(systemd_start_delay_ms("c.service", 4600, 100000), 0);
}

static bool promises_readiness(const char *name, const char *type, const char *part)
{
    unit_t *unit = systemd_unit_new(name);

    g_strlcpy(unit->type, type, sizeof(unit->type));
    if (part != nullptr) {
        g_ptr_array_add(unit->related, g_strdup(part));
    }
    bool promises = systemd_promises_readiness(unit);

    systemd_unit_free(unit);
    return promises;
}

static void only_a_service_that_reports_promises_readiness(void **state)
{
    assert_true(promises_readiness("a.service", "notify", nullptr));
    assert_true(promises_readiness("a.service", "notify-reload", nullptr));
    assert_true(promises_readiness("a.service", "dbus", nullptr));
    assert_false(promises_readiness("a.service", "notify", "part.service"));
    assert_false(promises_readiness("a.service", "forking", nullptr));
    assert_false(promises_readiness("a.service", "exec", nullptr));
    assert_false(promises_readiness("a.mount", "notify", nullptr));
}

#define KEY(action, transition) #action ":" #transition ":0:0c2f4b1e-7a53-4d0e-9c11-5b6a0e3d2f48"

static void a_reload_serves_its_transition_for_a_short_time(void **state)
{
    assert_false(systemd_files_are_known(nullptr, 0));
    systemd_files_reload_begins();
    systemd_files_reload_ends(KEY(1, 7), 1000);
    assert_true(systemd_files_are_known(KEY(2, 7), 2999));
    assert_false(systemd_files_are_known(KEY(2, 7), 3000));
    assert_false(systemd_files_are_known(KEY(1, 8), 1000));
    assert_false(systemd_files_are_known("1:7:0:5d1c9a20-3b7e-4f66-8a02-c4e8b7d91f35", 1000));
    assert_false(systemd_files_are_known(nullptr, 1000));
}

static void a_reload_may_miss_what_an_agent_does_meanwhile(void **state)
{
    systemd_files_reload_begins();
    systemd_files_may_have_changed();
    systemd_files_reload_ends(KEY(1, 7), 1000);
    assert_false(systemd_files_are_known(KEY(2, 7), 1000));
}

static void a_failed_unit_may_have_ended_on_request(void **state)
{
    static const struct {
        unit_t unit;
        bool on_request;
    } ends[] = {
        {{.result = "exit-code", .main_code = CLD_EXITED, .main_status = 143}, true},
        {{.result = "exit-code", .main_code = CLD_EXITED, .main_status = 0}, true}, /* ExecStop= has failed */
        {{.result = "exit-code", .main_code = CLD_KILLED, .main_status = SIGTERM}, true},
        {{.result = "exit-code", .main_code = CLD_EXITED, .main_status = 1}, false},
        {{.result = "exit-code", .main_code = CLD_EXITED, .main_status = 137}, false},
        {{.result = "exit-code"}, false},
        {{.result = "signal", .main_code = CLD_KILLED, .main_status = SIGKILL}, false},
        {{.result = "oom-kill", .main_code = CLD_KILLED, .main_status = SIGTERM}, false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        assert_int_equal(systemd_unit_ended_on_request(&ends[i].unit), ends[i].on_request);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_unit_runs_while_it_is_reloaded_or_refreshed),
        cmocka_unit_test(no_other_state_counts_as_running),
        cmocka_unit_test(a_unit_settles_until_upstream_would_look_next),
        cmocka_unit_test(two_starts_of_a_unit_are_as_far_apart_as_on_upstream),
        cmocka_unit_test(only_a_service_that_reports_promises_readiness),
        cmocka_unit_test(a_reload_serves_its_transition_for_a_short_time),
        cmocka_unit_test(a_reload_may_miss_what_an_agent_does_meanwhile),
        cmocka_unit_test(a_failed_unit_may_have_ended_on_request),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
