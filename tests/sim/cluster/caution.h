/* Claims add caution to a decision, and change nothing else (doc/design/claims.md). */
#ifndef TESTS_SIM_CLUSTER_CAUTION_H
#define TESTS_SIM_CLUSTER_CAUTION_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

/* For a sample of decisions: schedules the input without its claims, and fails the run if that gives a
 * difference which claims must not make. */
void caution_check(struct host *dc, const struct pe_input *input, const pe_sched *decision);

#endif
