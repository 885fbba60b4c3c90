/* The table of pending operations, as the rest of the simulator sees it. trial.h lists its files. */
#ifndef TESTS_SIM_CLUSTER_PENDING_PENDING_H
#define TESTS_SIM_CLUSTER_PENDING_PENDING_H

#include "tests/sim/cluster/cluster.h"

/* Three run Pacemaker. The fourth runs only corosync until it is to join. */
#define PENDING_NODES 4U

/* ---- for the command line ---- */

struct pending_choice {
    GRegex *names;
    unsigned cells; /* one in so many of those that match */
    struct sweep_points moments;
};

/* Exits if the expression is invalid or matches no cell. */
void pending_choose(struct pending_choice *choice, const char *expression);
void pending_list(const struct pending_choice *choice);
/* Cells that differ only in outcome and event begin with the same cluster. These have numbers. */
unsigned pending_clusters(void);
bool pending_is_chosen(unsigned cluster, const struct pending_choice *choice);
/* False if the cluster did not start. Cells that fail are printed and counted. */
bool pending_run(struct world *c, unsigned cluster, const struct pending_choice *choice);
void pending_report_cluster(unsigned cluster, const char *reason);
/* Prints the counts, and returns whether no cell has failed. */
bool pending_report(const struct pending_choice *choice);

/* ---- for the model ---- */

extern const char pending_metadata[];

void pending_configure(struct world *c, xmlNode *configuration);
bool pending_is_single(const char *service);
/* NULL if all services run as configured, else what does not. */
const char *pending_services(struct world *c);
/* Returns how long the call takes, or UINT64_MAX if it hangs. */
uint64_t pending_call_begins(struct host *h, struct agent *agent, const lrmd_op_t *op, int *rc);
/* These two do nothing in the other modes. rc is OCF_UNKNOWN if the agent was killed. */
void pending_call_ends(struct host *h, const struct agent *agent, int rc);
void pending_see_change(struct host *h);

#endif
