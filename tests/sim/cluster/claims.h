/* The invariant of claims (doc/design/claims.md). */
#ifndef TESTS_SIM_CLUSTER_CLAIMS_H
#define TESTS_SIM_CLUSTER_CLAIMS_H

#include "tests/sim/cluster/cluster.h"

void claims_check(struct world *c, const struct daemon *d); /* after every event; d: whose it was, or NULL */
/* Sets the target's unheard_arrival if that applies. It ends when the claim reaches the target. */
void claims_see_migration(struct host *source, struct host *target, const char *rsc);
const char *claims_at_rest(struct world *c); /* NULL, or what is wrong */

#endif
