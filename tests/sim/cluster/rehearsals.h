/* The what-if analysis beside what really happens. */
#ifndef TESTS_SIM_CLUSTER_REHEARSALS_H
#define TESTS_SIM_CLUSTER_REHEARSALS_H

#include "tests/sim/cluster/cluster.h"

/* Cuts the power of h. The run fails unless each service then is where the analysis has said, as far as it
 * has committed itself. */
bool rehearsal_is_right(struct world *c, struct host *h);

#endif
