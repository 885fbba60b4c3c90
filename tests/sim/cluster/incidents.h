/* Checks of what the lists of incidents state while faults overlap. They do not change a seed's course. */
#ifndef TESTS_SIM_CLUSTER_INCIDENTS_H
#define TESTS_SIM_CLUSTER_INCIDENTS_H

#include "tests/sim/cluster/cluster.h"

/* Starts recorders, and reads their lists at random moments. */
void incidents_watch(struct world *c);
/* Reads them a last time, and stops them; nothing happens if none run. */
void incidents_unwatch(struct world *c);

#endif
