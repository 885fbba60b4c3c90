/* Checks of what the lists of incidents state after overlapping faults. They do not change a seed's
 * course. */
#ifndef TESTS_SIM_CLUSTER_INCIDENTS_H
#define TESTS_SIM_CLUSTER_INCIDENTS_H

#include "tests/sim/cluster/cluster.h"

/* Starts recorders. */
void incidents_watch(struct world *c);
/* From now on the lists are only compared with each other. */
void incidents_clock_jumps(void);
/* Checks their lists, and stops them; nothing happens if none run. The faults must have ended. */
void incidents_unwatch(struct world *c);

#endif
