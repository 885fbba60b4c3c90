/*
 * The timeout of the watchdog device. A device may refuse or round what it is asked for, so all times follow
 * from the timeout that it reports afterwards (services.md 7.6).
 */
#ifndef COROSYNC_SERVICES_WD_TIMEOUT_H
#define COROSYNC_SERVICES_WD_TIMEOUT_H

#include <stdint.h>

struct wd_timeout {
    int error;         /* errno with which the device refused, or 0 */
    uint32_t actual_s; /* after which it resets the node; 0 = unknown */
    uint32_t feed_ms;  /* between two feedings */
};

/* Asks the open device for a timeout. */
struct wd_timeout wd_timeout_set(int device, uint32_t wanted_s);

#endif
