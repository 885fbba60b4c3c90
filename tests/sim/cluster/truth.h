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
/* It may count as down from then on, because an operation has failed or a demotion has begun. */
void truth_doubt(const struct host *h, const char *name, int64_t at);
/* Until a monitor has found a service dead, the list may count the service as running. */
void truth_found_dead(const struct host *h, const char *name);

/* An agent's call begins or ends. */
void truth_call(const struct host *h, const char *name, const char *action, bool ends);
/* Whether one has begun, or ended, in that period. h and action: NULL for any. */
bool truth_has_call(const struct host *h, const char *name, const char *action, bool ends,
                    struct period period);
/* Whether a start has ended well within that period. */
bool truth_has_start(const char *name, struct period period);
bool truth_has_failed_start(const char *name, struct period period);
/* Those that are sure, and have ended. */
void truth_each_outage(void (*fn)(const char *name, struct period outage, void *arg), void *arg);

/* ---- hosts ---- */

enum mishap {
    MISHAP_FENCED,    /* it has lost its power so */
    MISHAP_SWITCHED,  /* a fence device of any kind has turned it off */
    MISHAP_LEFT,      /* a ring or its corosync, and not by its fencing */
    MISHAP_OUTVOTED,  /* the same, and it was not in a majority */
    MISHAP_UNWRITTEN, /* a fact has not reached its disk, and the record can show that */
    MISHAP_POWER_OFF, /* for any reason */
    MISHAP_RENAMED,   /* its administrator has given the services of shapes.c other names */
};

void truth_mishap(const struct host *h, enum mishap mishap);
/* h: NULL for any. */
bool truth_has_mishap(const struct host *h, enum mishap mishap, struct period period);

#endif
