/* What has really happened to services and hosts in a random run. Times are virtual microseconds. */
#ifndef TESTS_SIM_CLUSTER_TRUTH_H
#define TESTS_SIM_CLUSTER_TRUTH_H

#include "tests/sim/cluster/cluster.h"

/* Outside these two, nothing is noted. */
void truth_start(void);
void truth_stop(void);

struct period {
    int64_t from, to;
};

/* ---- services ---- */

/* Its state has changed, or an agent has confirmed it. */
void truth_service(const struct host *h, const struct service *service);
/* It has just begun to run, but may count as down still: it has failed before, or its stop is under way. */
void truth_unconfirmed(const struct host *h, const char *name);
/* It may count as down from then on, because an operation has failed or a demotion has begun. */
void truth_doubt(const struct host *h, const char *name, int64_t at);
/* Until a reader hears that a monitor has found a service dead, it may count the service as running. */
void truth_found_dead(const struct host *reader, const struct host *h, const char *name);

/* Of the outages that reach into a period. The two ends differ by the times of doubt. */
struct downtime {
    int64_t least, most;
    unsigned fewest_times, most_times;
    bool start_failed; /* within the period */
};

/* False: no agent has managed such a service. */
bool truth_downtime(const struct host *reader, const char *name, bool promoted, struct period period,
                    struct downtime *downtime);
/* Those that are sure, and have ended. */
void truth_each_outage(const struct host *reader,
                       void (*fn)(const char *name, struct period outage, void *arg), void *arg);

/* ---- hosts ---- */

enum mishap {
    MISHAP_FENCED,    /* it has lost its power so */
    MISHAP_LEFT,      /* a ring or its corosync, and not by its fencing */
    MISHAP_OUTVOTED,  /* the same, and it was not in a majority */
    MISHAP_APART,     /* it is paused, or lacks quorum or a CIB manager; noted every few seconds */
    MISHAP_UNWRITTEN, /* a fact has not reached its disk, and the record can show that */
};

void truth_mishap(const struct host *h, enum mishap mishap);
bool truth_has_mishap(const struct host *h, enum mishap mishap, struct period period);

#endif
