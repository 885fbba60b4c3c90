/* The state of the membership, and what only its own files call. */
#ifndef PCMK_CRMD_MEMBERSHIP_PRIVATE_H
#define PCMK_CRMD_MEMBERSHIP_PRIVATE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/membership/membership.h"

struct membership {
    GHashTable *known_nodes;  /* name -> uuid of the CIB's nodes section */
    GHashTable *gone;         /* names of peers whose process left since the last FSA run */
    GHashTable *quorate_with; /* nodes that have been here since there was quorum */
    enum { RING_UNTRIED, RING_HEARD, RING_ASKED, RING_WORKS } ring; /* see note_own_message() */
    GHashTable *lost_at_start;    /* ids of nodes that count as never seen, see review_lost_at_start() */
    GHashTable *left_in_order;    /* ids, see has_left_in_order() */
    long long controller_left_at; /* mono_ms: when a peer's controller last left the group */
    long long pending_due;        /* epoch seconds at which CRMD_TIMER_NODE_PENDING runs out */

    long long wishes_from; /* epoch seconds: newer wishes have no earlier time */

    election_t *election;
    bool (*ranks_first)(const struct crmd *c);
    GHashTable *announced; /* names of nodes, this one included, that said they have no DC */

    /* on the DC */
    int join_id;
    GHashTable *generations;  /* node -> what its join request said, see generations.c */
    GHashTable *with_lineage; /* names of nodes whose CIB manager keeps a lineage */
};

void review_left_in_order(struct crmd *c, const peer_t *peer); /* its controller has come or gone */
bool was_lost_at_start(const struct crmd *c, const peer_t *peer);
void dc_version_takeover(struct crmd *c);
void generations_peer_left(struct crmd *c, const char *name);
/* Sets in_ccm and crmd, as flags ask, in the form that the DC reads. */
void node_times_write(struct crmd *c, xmlNode *state, const peer_t *peer, unsigned flags);

#endif
