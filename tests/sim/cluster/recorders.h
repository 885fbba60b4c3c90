/* A recorder of incidents on each cluster node. */
#ifndef TESTS_SIM_CLUSTER_RECORDERS_H
#define TESTS_SIM_CLUSTER_RECORDERS_H

#include "pengine/pengine.h"
#include "tests/sim/cluster/cluster.h"

/* With empty records. */
void recorders_start(struct world *c);
/* Only on the first hosts, and with less exact times of the modelled facts. */
void recorders_start_some(struct world *c, unsigned hosts);
/* Lets them finish their exchange, while no time passes. */
void recorders_settle(struct world *c);
void recorders_stop(struct world *c);
/* What the daemons and the power switch report; nothing happens while no recorders run. */
void recorders_report(void *host, enum fact_kind kind, int number, const char *text);
void recorders_see_change(struct host *h, const xmlNode *notification);
void recorders_see_fencer(const struct host *h);
void recorders_see_decision(const struct host *dc, pe_sched *s);
void recorders_corosync_ends(const struct host *h);
void recorders_before_fencing(const struct host *h);

/* The virtual time at which that second of the host's clock began. */
int64_t recorders_moment(const struct host *h, long long epoch);
/* Whether its recorder runs, and can write. */
bool recorders_include(const struct host *h);
/* <incidents> of that host, the caller's. */
xmlNode *recorders_list(const struct host *h);

/* fenced.c: of stonith_history_t, or NULL if the fencer does not run. */
GPtrArray *fenced_history(struct host *h);

#endif
