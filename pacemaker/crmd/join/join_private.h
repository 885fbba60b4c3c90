/* The state of the join, and what only its own files call. */
#ifndef PCMK_CRMD_JOIN_PRIVATE_H
#define PCMK_CRMD_JOIN_PRIVATE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/executor/executor.h"
#include "pacemaker/crmd/join/join.h"
#include "pacemaker/crmd/membership/membership.h"
#include "pacemaker/crmd/remote/remote.h"
#include "pacemaker/crmd/transition/transition.h"
#include "pacemaker/crmd/watchdog/watchdog.h"

struct join {
    /* on a member */
    int query, query_id; /* outstanding generation query and the offer it answers */
    char *mark_limit;    /* of the upstream DC whose offer is being answered, or NULL */

    /* on the DC */
    uint64_t seq, seq_raised; /* the ring of the last offers, and the last that raised I_NODE_JOIN */
    char *best_node;
    xmlNode *best_generation;
    unsigned failed_syncs; /* in a row */
};

void join_sync(struct crmd *c, const char *source); /* then join_welcome() */
void join_welcome(struct crmd *c);
int join_generation_compare(const xmlNode *a, const xmlNode *b);

#endif
