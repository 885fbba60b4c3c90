/* Runs of a cluster that is never at rest, in which time counts (tests/sim/README.md).
 *   run.c    the configuration, the agents' durations, and what happens
 *   delay.c  when the DC has to begin the first step for a failure, a lost node or a shutdown */
#ifndef TESTS_SIM_CLUSTER_BUSY_H
#define TESTS_SIM_CLUSTER_BUSY_H

#include "tests/sim/cluster/cluster.h"

/* ---- run.c ---- */

void plan_busy(struct world *c);
void busy_configure(xmlNode *configuration);
uint64_t busy_call_begins(struct host *h, const lrmd_op_t *op); /* returns how long it takes */
void busy_call_ends(struct host *h, const char *rsc, const char *action, int rc);
bool busy_run(struct world *c);

/* ---- delay.c ---- */

enum trouble_kind { SERVICE_HAS_FAILED, NODE_IS_LOST, NODE_WANTS_TO_LEAVE };

struct delays *delays_new(void);
void delays_free(struct delays *delays);
/* family: of a failed service, the name of its group, or its own. The text must last. */
void delays_see_trouble(struct host *h, enum trouble_kind kind, const char *family);
void delays_see_failed_action(struct world *c);
void delays_see_call(struct host *h, const char *family, const char *action, uint64_t us);
void delays_check(struct world *c);            /* every DELAYS_POLL_US */
unsigned delays_judged(const struct world *c); /* first steps that were seen in time */
#define DELAYS_POLL_US (50 * SIM_MS)

#endif
