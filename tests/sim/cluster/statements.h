/* Checks of what the diagnosis states while faults overlap. */
#ifndef TESTS_SIM_CLUSTER_STATEMENTS_H
#define TESTS_SIM_CLUSTER_STATEMENTS_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

/* Of each decision, when the DC has no more use for it. It draws no random number. */
void statements_check(struct host *dc, pe_sched *s);

/* The first two are of the diagnosis, the others of the lists of incidents. */
enum statement {
    OF_NODES,
    OF_ACTIONS,
    OF_TIMES,
    OF_OUTAGES,
    OF_DURATIONS,
    OF_PLANS,
    OF_LOSSES,
    OF_ABSENCES,
    STATEMENTS
};

struct tally {
    uint64_t checked[STATEMENTS], vague[STATEMENTS];
};

void statements_count(enum statement statement, bool is_vague);
/* Of this process. */
struct tally statements_tally(void);
void tally_add(struct tally *sum, const struct tally *part);
void tally_print(const struct tally *tally);

#endif
