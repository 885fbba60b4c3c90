/* An idle DC must have nothing to do. */
#ifndef TESTS_SIM_CLUSTER_IDLE_H
#define TESTS_SIM_CLUSTER_IDLE_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

void idle_see_decision(struct host *dc, const pe_sched *s);
/* A new decision on a copy of the DC's CIB, which is completed as the controller does it. */
pe_sched *idle_decide(struct host *dc, xmlNode *cib);
void idle_check(struct host *h);           /* every second */
const char *idle_at_rest(struct world *c); /* NULL, or an action that a new decision would run */

#endif
