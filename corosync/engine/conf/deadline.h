/*
 * The end of a wait for a thread, as pthread_cond_clockwait() takes it with CLOCK_MONOTONIC.
 */
#ifndef COROSYNC_ENGINE_DEADLINE_H
#define COROSYNC_ENGINE_DEADLINE_H

#include <stdint.h>
#include <time.h>

static inline struct timespec deadline_after_ms(uint32_t ms)
{
    struct timespec until;

    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec += ms / 1000;
    until.tv_nsec += (long)(ms % 1000) * 1000000;
    if (until.tv_nsec >= 1000000000) {
        until.tv_sec++;
        until.tv_nsec -= 1000000000;
    }
    return until;
}

#endif
