/* The invariant of claims (doc/design/claims.md). */
#ifndef TESTS_SIM_CLUSTER_CLAIMS_H
#define TESTS_SIM_CLUSTER_CLAIMS_H

#include "tests/sim/cluster/cluster.h"

void claims_check(struct world *c, const struct daemon *d); /* after every event; d: whose it was, or NULL */
const char *claims_at_rest(struct world *c);                /* NULL, or what is wrong */

#endif
