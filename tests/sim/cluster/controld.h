/* Inside of the simulated controller: controld.c and controld_parts.c. */
#ifndef TESTS_SIM_CLUSTER_CONTROLD_H
#define TESTS_SIM_CLUSTER_CONTROLD_H

#include "tests/sim/cluster/cluster.h"

struct controld {
    crmd_t *core;
    bool fsa;                       /* the state machine has something to do */
    task_id graph;
    GHashTable *timers;             /* id -> task_id */
    bool quorate;
    bool cib, executor, scheduler;  /* connected to them */
    bool fencer, fencer_wanted;
    task_id fencer_retry, attrd_retry;
    unsigned attrd_unread;          /* requests that wait for the end of its pause */
    GQueue for_attrd;               /* requests that wait until it is back */
    int state_query;                /* the last call that asks for a node_state, until it is answered */
    int fence_call;                 /* number of the last call */
    GHashTable *fence_calls;        /* number -> the target's host, of those without an answer */
    unsigned fencings_failed[HOSTS_MAX + REMOTES_MAX]; /* of each host, since it last heard of a success */
};

static inline struct controld *controld_of(void *daemon)
{
    return ((struct daemon *)daemon)->host->controld;
}

#endif
