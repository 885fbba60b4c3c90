/* What a monitor makes of each ActiveState of a systemd unit, and when a start may end (executor.md §8). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "lib/common/results.h"
#include "lib/services/systemd.h"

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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_unit_runs_while_it_is_reloaded_or_refreshed),
        cmocka_unit_test(no_other_state_counts_as_running),
        cmocka_unit_test(a_unit_settles_until_upstream_would_look_next),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
