/* What the files of this folder share (forecasts.h). */
#ifndef TESTS_SIM_FORECASTS_PARTS_H
#define TESTS_SIM_FORECASTS_PARTS_H

#include "analysis/execution/execution.h"
#include "tests/sim/cluster/forecasts/forecasts.h"

bool forecasts_have_mishaps(void);
struct host *forecasts_dc(struct world *c); /* or NULL */
bool forecasts_wait_for_rest(struct world *c);
/* "RESOURCE TASK NODE" of the agents' calls since it was last emptied. */
GHashTable *forecasts_calls(void);
#define FORECASTS_FAILURE "failure" /* among them, if one has failed */
/* Plans one intent, carries it out, and compares. */
void forecasts_try_one(struct world *c);
/* As quorate on that host. */
struct execution_result forecasts_execute(struct host *seat, plan_t *plan,
                                          const struct execution_options *options);
/* Such as " node1(2) node2(2)*": the hosts, their working primitives of that service, and the promoted one.
 * To g_free(). */
char *forecasts_truth(struct world *c, const pe_sched *s, const char *id);

#define FORECASTS_NEW "new" /* the beginning of each value that an apply gives the parameter "setting" */

struct mishap_facts {
    const char *name;
    bool spares_the_past; /* all that ran before can run again where it did, and as it was configured */
    bool needs_watching;  /* only a later monitor finds it */
};
/* Chooses one for that plan, whose command runs on that host. */
struct mishap_facts mishap_begin(struct host *seat, const plan_t *plan);
/* The way back begins. What happens only once, and has not happened yet, no longer does. */
void mishap_turn(void);
/* Whether a fencing has begun, or was made due, before that. */
bool mishap_explains_fencing(void);
void mishap_end(void);
/* False: the plan is refused. */
bool results_try(struct world *c, plan_t *plan, const char *words, bool goes_back);

struct forecast_trial {
    const struct change_plan *plan;
    const char *words;  /* of the command */
    bool is_done;       /* the command has ended with success */
    const char *ending; /* otherwise, with what text */
    uint64_t fencings;  /* meanwhile */
};
void forecasts_compare(struct world *c, const struct forecast_trial *trial);

#endif
