/*
 * The timeout of the watchdog device (wd_timeout.h).
 */
#include "corosync/services/wd_timeout.h"

#include <errno.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <sys/param.h>

#define SHORTEST_S 1U /* no device has a shorter timeout */

struct wd_timeout wd_timeout_set(int device, uint32_t wanted_s)
{
    struct wd_timeout timeout = {0};
    int taken = (int)wanted_s; /* the driver writes back what it made of it */
    int reported = 0;

    if (ioctl(device, WDIOC_SETTIMEOUT, &taken) != 0) {
        timeout.error = errno;
        taken = 0;
    }
    if (ioctl(device, WDIOC_GETTIMEOUT, &reported) == 0 && reported > 0) {
        timeout.actual_s = (uint32_t)reported;
    } else if (taken > 0) {
        timeout.actual_s = (uint32_t)taken;
    }
    timeout.feed_ms = MAX(MIN(timeout.actual_s, wanted_s), SHORTEST_S) * 1000 / 2;
    return timeout;
}
