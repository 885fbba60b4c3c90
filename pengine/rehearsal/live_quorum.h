/* What the CIB does not tell about quorum, from corosync on this node. */
#ifndef PE_LIVE_QUORUM_H
#define PE_LIVE_QUORUM_H

#include "pengine/rehearsal/rehearsal.h"

/* REHEARSAL_MAJORITY only where it makes a difference: with two nodes and without two_node.
 * REHEARSAL_TIE_BREAKER with a quorum device or auto_tie_breaker. */
enum rehearsal_quorum live_quorum(void);

#endif
