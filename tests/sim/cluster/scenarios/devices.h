/* What the scenarios of fence devices and of levels share. */
#ifndef TESTS_SIM_CLUSTER_SCENARIOS_DEVICES_H
#define TESTS_SIM_CLUSTER_SCENARIOS_DEVICES_H

#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/scenarios/common.h"

/* The plan with those devices and any further fields. Without quorum its service keeps running, so that only
 * a fencing ends it. */
#define FENCED_BY(...)                                                                                       \
    (&(const struct plan){.fencing = true, .singles = 1, .no_quorum_policy = "freeze", .fence = __VA_ARGS__})

extern const struct scenario devices_scenarios[], known_fencing_scenarios[], levels_scenarios[];

struct host *lose_holder(struct world *c); /* moves single1 away from the DC, and cuts that host off */
void await_report(struct world *c, const struct host *target); /* of a success or a failure */
/* Both let two minutes pass. */
bool is_recovered(struct world *c, const struct host *lost);
bool is_not_recovered(struct world *c, const struct host *lost);

/* Turns on the check of fence_repeats.c, which otherwise applies only during the faults of a random run. */
void check_second_fencings(struct world *c);
bool was_fenced_twice(struct world *c, const struct host *h); /* or the run fails */

#endif
