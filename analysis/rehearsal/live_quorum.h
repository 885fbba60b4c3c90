/* What the CIB does not record about quorum, from corosync on this node. */
#ifndef PE_LIVE_QUORUM_H
#define PE_LIVE_QUORUM_H

#include "analysis/rehearsal/rehearsal.h"

/* Sets votes->error if corosync does not answer. */
void live_quorum(struct rehearsal_votes *votes);
bool live_quorum_same(const struct rehearsal_votes *a, const struct rehearsal_votes *b);

#endif
