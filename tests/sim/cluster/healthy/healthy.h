/* The runs of --healthy, in which nothing fails or one thing at a time: what the simulator calls of them. */
#ifndef TESTS_SIM_CLUSTER_HEALTHY_H
#define TESTS_SIM_CLUSTER_HEALTHY_H

#include "tests/sim/cluster/cluster.h"

void plan_healthy(struct world *c);
void plan_one_failure(struct world *c);
bool healthy_run(struct world *c);

/* These are called only while c->healthy is set. */
void healthy_configure(struct world *c, xmlNode *configuration);
void healthy_see_decision(struct host *dc, const xmlNode *cib);
/* Returns how long the agent takes, and sets *rc if it is to fail. */
uint64_t healthy_call_begins(struct host *h, const lrmd_op_t *op, int *rc);
void healthy_call_ends(struct host *h, const char *rsc, int rc);
extern const char healthy_metadata[];

#endif
