/* Checks of what the diagnosis states while faults overlap. */
#ifndef TESTS_SIM_CLUSTER_STATEMENTS_H
#define TESTS_SIM_CLUSTER_STATEMENTS_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

/* Of each decision, when the DC has no more use for it. It draws no random number. */
void statements_check(struct host *dc, pe_sched *s);

#endif
