/* What the two files of the rehearsal share: rehearse.c chooses the fencers, rehearse_shell.c runs them. */
#ifndef STONITHD_REHEARSE_INTERNAL_H
#define STONITHD_REHEARSE_INTERNAL_H

#include "stonithd/fencer/rehearse.h"

struct rehearser {
    xmlNode *excerpt;    /* the CIB that the fencers get: the options, and the target's entry */
    GHashTable *entries; /* a node's name in lower case -> its entry in the whole CIB */
    device_map_t *map;
    topology_t *topology;
    long long watchdog_ms;
    fence_metadata_fn metadata;
    void *arg;
};

/* One request, and the nodes that take part in it. */
typedef struct {
    const rehearser_t *rehearser;
    const fence_question_t *question;
    const topology_entry_t *levels; /* or NULL */
    GPtrArray *devices;             /* shared_device_t whose host lists do not leave the target out */
    GPtrArray *nodes;               /* device_user_t; the first gets the request */
    bool allow_suicide;
} trial_t;

static inline enum fence_agent_mode agent_mode(const fence_question_t *q, const device_t *device,
                                               const char *node)
{
    return q->agent != NULL ? q->agent(q->arg, device, node) : FENCE_AGENT_WORKS;
}

/* Sets is_fenced, devices, level, by and failed. */
void trial_run(const trial_t *trial, fence_answer_t *answer);

#endif
