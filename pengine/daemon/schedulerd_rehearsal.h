/* While the cluster is at rest, a process beside the scheduler rehearses the loss of each node. Its result is
 * the attribute "survives-node-loss" of the node where the scheduler decides, the DC. */
#ifndef PE_SCHEDULERD_REHEARSAL_H
#define PE_SCHEDULERD_REHEARSAL_H

#include "lib/common/iso8601.h"
#include "pengine/pengine.h"

#define REHEARSAL_OPTION "rehearse-node-loss"

/* There is something new to decide: a process at work ends. */
void rehearsal_outdated(void);
/* s has decided: rehearse what it leads to when that is wanted, take an answer back when it is not any more.
 * Does nothing when asked again before rehearsal_outdated(). */
void rehearsal_request(const pe_sched *s, struct iso_now now);

#endif
