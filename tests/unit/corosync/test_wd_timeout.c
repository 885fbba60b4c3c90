/*
 * A watchdog device is fed within the timeout that it has, whatever it was asked for. The device is a mock of
 * ioctl(); nothing is opened.
 */
#include <errno.h>
#include <linux/watchdog.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/ioctl.h>

#include <cmocka.h>

#include "corosync/services/wd_timeout.h"

static struct device {
    int timeout; /* s */
    int longest; /* it refuses more */
    int step;    /* it rounds down to a multiple */
    bool mute;   /* it has no WDIOC_GETTIMEOUT */
} device;

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): the C library's names are reserved */
int ioctl(int fd, unsigned long request, ...)
{
    va_list args;

    va_start(args, request);
    int *seconds = va_arg(args, int *);

    va_end(args);
    if (request == WDIOC_SETTIMEOUT && *seconds <= device.longest) {
        device.timeout = *seconds - *seconds % device.step;
    } else if (request != WDIOC_GETTIMEOUT || device.mute) {
        errno = EINVAL;
        return -1;
    }
    *seconds = device.timeout;
    return 0;
}

static void expect(uint32_t wanted_s, int error, uint32_t actual_s, uint32_t feed_ms)
{
    struct wd_timeout timeout = wd_timeout_set(-1, wanted_s);

    assert_int_equal(timeout.error, error);
    assert_int_equal(timeout.actual_s, actual_s);
    assert_int_equal(timeout.feed_ms, feed_ms);
}

static void a_refused_timeout_leaves_the_one_before(void **state)
{
    device = (struct device){.timeout = 15, .longest = 15, .step = 1};
    expect(60, EINVAL, 15, 7500);
    expect(6, 0, 6, 3000);
    expect(60, EINVAL, 6, 3000);
}

static void a_rounded_timeout_counts(void **state)
{
    device = (struct device){.longest = 120, .step = 16};
    expect(31, 0, 16, 8000);
    device.mute = true;
    expect(47, 0, 32, 16000);
}

static void a_longer_timeout_does_not_slow_the_feeding(void **state)
{
    device = (struct device){.timeout = 600, .step = 1};
    expect(6, EINVAL, 600, 3000);
}

static void an_unknown_timeout_is_taken_for_the_shortest(void **state)
{
    device = (struct device){.timeout = 1, .step = 1, .mute = true};
    expect(60, EINVAL, 0, 500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_refused_timeout_leaves_the_one_before),
        cmocka_unit_test(a_rounded_timeout_counts),
        cmocka_unit_test(a_longer_timeout_does_not_slow_the_feeding),
        cmocka_unit_test(an_unknown_timeout_is_taken_for_the_shortest),
    };

    return cmocka_run_group_tests_name("watchdog timeout", tests, NULL, NULL);
}
