/* A check that meets a known fault names its record in the register (tests/faults/README.md). The check
 * must recognise the fault's cause from the model's state, and never from a daemon's log. */
#ifndef TESTS_SIM_CLUSTER_EXCUSES_H
#define TESTS_SIM_CLUSTER_EXCUSES_H

#include "tests/sim/cluster/cluster.h"

/* The type is never defined. So only this macro makes one, and the linter finds each name. */
struct known_fault;
#define KNOWN(name) ((const struct known_fault *)("" name))

/* The run has met that fault, and goes on under all other checks. */
void excuse(struct world *c, const struct known_fault *fault);

/* As cluster_fail(), for a harm after which the other checks mean nothing. With a fault that is not NULL,
 * a seed ends there and passes. So does a scenario that expects this fault. */
void fail_unless_known(struct world *c, const struct known_fault *fault, const struct host *h,
                       const char *format, ...) __attribute__((format(printf, 4, 5)));

/* The run ends and passes: the outcome is right, but the other checks mean nothing after it. */
void end_early(struct world *c, const char *why);

/* The first step of a scenario that shows a fault: it fails unless a check then excuses that fault. */
void expect_fault(const struct known_fault *fault);

/* For a scenario that sees the fault itself: the run fails unless it happens. Returns `happens`. */
bool still_happens(struct world *c, const struct known_fault *fault, bool happens);

/* ---- for those who start runs, each in a process of its own ---- */

void excuses_init(void); /* before the first fork */
/* Whether the run that has just ended passes. If so, it counts for each fault that it has met. */
bool excuses_judge(struct world *c, bool has_passed);
void excuses_print(void);

#endif
