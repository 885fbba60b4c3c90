/* A recorder of incidents on each cluster node. */
#ifndef TESTS_SIM_CLUSTER_RECORDERS_H
#define TESTS_SIM_CLUSTER_RECORDERS_H

#include "tests/sim/cluster/cluster.h"

/* With empty records. */
void recorders_start(struct world *c);
void recorders_stop(struct world *c);
/* What the launcher reports; nothing happens while no recorders run. */
void recorders_report(void *host, enum fact_kind kind, int number, const char *text);
/* <incidents> of that host, the caller's; once for each start. */
xmlNode *recorders_list(const struct host *h);

/* fenced.c: of stonith_history_t, or NULL if the fencer does not run. */
GPtrArray *fenced_history(struct host *h);

#endif
