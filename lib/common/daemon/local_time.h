/* A moment in this machine's time zone, which is how every daemon and tool evaluates the CIB's rules. */
#ifndef PCMK_LOCAL_TIME_H
#define PCMK_LOCAL_TIME_H

#include <time.h>
#include "lib/common/iso8601.h"

static inline struct iso_now local_time_at(time_t epoch)
{
    struct tm fields = {0};

    localtime_r(&epoch, &fields);
    return (struct iso_now){.epoch = epoch, .offset = (int32_t)fields.tm_gmtoff};
}

/* For message_set_clock(). */
static inline long long epoch_seconds(void)
{
    return (long long)time(NULL);
}

static inline struct iso_now local_time_now(void)
{
    return local_time_at(time(NULL));
}

#endif
