/* Named scenarios: each is one fixed sequence of faults. tests/sim/README.md explains how to add one. */
#ifndef TESTS_SIM_CLUSTER_SCENARIOS_H
#define TESTS_SIM_CLUSTER_SCENARIOS_H

#include "tests/sim/cluster/cluster.h"

struct scenario {
    const char *name; /* SUBJECT/CASE; NULL ends a table */
    unsigned seed;    /* for delays and other chance; a race may need exactly this one */
    unsigned nodes;
    const struct plan *plan;
    bool (*run)(struct world *c); /* begins with the cluster at rest */
    const char *description;
};

/* The scenarios that a name or subject selects, or all for NULL. The caller frees the array. */
GPtrArray *scenarios_select(const char *wanted);

/* Starts the cluster, runs the scenario, repairs everything and checks the cluster at rest. */
bool scenario_play(struct world *c, const struct scenario *scenario);

#endif
