/* The mode --pauses. */
#ifndef TESTS_SIM_CLUSTER_PAUSES_H
#define TESTS_SIM_CLUSTER_PAUSES_H

#include "tests/sim/cluster/cluster.h"

void plan_pauses(struct world *c);
void pauses_configure(xmlNode *configuration);
bool pauses_run(struct world *c);
/* That daemon is at work. If the plan has such pauses, one time in `odds` a daemon of its host pauses. */
void pauses_strike(struct daemon *d, unsigned odds);
void pauses_check_service(struct host *h, const struct service *service);

#endif
