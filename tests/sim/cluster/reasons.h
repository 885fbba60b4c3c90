/* The check of the scheduler's reasons (scenarios/reasons.c). */
#ifndef TESTS_SIM_CLUSTER_REASONS_H
#define TESTS_SIM_CLUSTER_REASONS_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

/* Of each decision. It does nothing unless the scenario knows the true cause. */
void reasons_check(struct host *dc, pe_sched *s);

#endif
