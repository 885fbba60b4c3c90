/* Why the corosync of this node has no quorum. */
#ifndef TOOLS_LIVE_VOTES_H
#define TOOLS_LIVE_VOTES_H

#include "analysis/diagnosis/diagnosis.h"

/* NULL: it has quorum, or cannot be asked. */
struct diagnosis_quorum *live_votes_read(void);
void live_votes_free(struct diagnosis_quorum *quorum);

#endif
