/* The mode --unattended: from some moment on the faults stay, and no administrator comes. Files:
 *   run.c          the cluster, and the course of a run
 *   lasting.c      the faults that stay
 *   services.c     which services must run
 *   exceptions.c   the stalls that are known faults
 */
#ifndef TESTS_SIM_CLUSTER_UNATTENDED_H
#define TESTS_SIM_CLUSTER_UNATTENDED_H

#include "tests/sim/cluster/excuses.h"

#define OPERATION_S 20U /* the timeout in config.c */

void plan_unattended(struct world *c);
bool unattended_run(struct world *c);
/* Waits until all services run. A stall ends the run, as a known fault or as a failure of that kind. */
bool unattended_recovers(struct world *c, const char *kind);

/* The part matters only for a fault of a daemon. */
void lasting_strike(struct host *h, enum lasting fault, enum part part);
/* Ends the random faults. A minority of the nodes, and perhaps the remote node, get one that stays. */
void lasting_begin(struct world *c);
char *lasting_describe(const struct world *c);

const char *services_missing(struct world *c); /* one that could run and does not, or NULL */
void services_kill_one(struct world *c);       /* on a healthy node */

/* Services rightly stay down while a lost remote node has no fence device: they may still run there, or with
 * concurrent-fencing=false their node's fencing waits for that one. */
bool awaits_unfenceable_remote(struct host *dc);

/* The name of the known cause, or NULL. dc is that of the majority, or NULL. */
/* comebacks: how often all services have run for a moment. */
const struct known_fault *stall_exception(struct world *c, struct host *dc, unsigned comebacks);

#endif
