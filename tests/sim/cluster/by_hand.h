/* An administrator who works on services by hand, by upstream's documented procedures. */
#ifndef TESTS_SIM_CLUSTER_BY_HAND_H
#define TESTS_SIM_CLUSTER_BY_HAND_H

#include "tests/sim/cluster/cluster.h"

#define ADOPTED_PREFIX "adopted" /* of the resources that were created for a running service */

/* For some seeds, a few routines in a cluster that is at rest. Returns when it is at rest again. */
bool by_hand_routines(struct world *c);

#endif
