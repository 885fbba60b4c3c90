/* Is the forecast of a plan true? A generated cluster is disturbed, and comes to rest. A random intent is
 * planned, and carried out as the command does it, also if it is refused. All that the agents then do must
 * have been forecast, and all that was forecast as certain must happen. Each seed has several such pairs.
 *   world.c    the configuration, the disturbances, and agents that set scores and pingd
 *   command.c  choosing an intent, and carrying out its plan
 *   compare.c  the forecast against what has happened, and the figures */
#ifndef TESTS_SIM_FORECASTS_H
#define TESTS_SIM_FORECASTS_H

#include "tests/sim/cluster/cluster.h"

/* ---- for the rest of the simulator ---- */

void plan_forecasts(struct world *c);
bool forecasts_run(struct world *c);
void forecasts_call_ends(struct host *h, const char *rsc, const char *action, int rc);
void forecasts_begin_figures(void); /* before the first run */
void forecasts_print_figures(void); /* nothing without such runs */

/* ---- among these files ---- */

struct change_plan;

struct host *forecasts_dc(struct world *c); /* or NULL */
bool forecasts_wait_for_rest(struct world *c);
/* "RESOURCE TASK NODE" of the agents' calls since it was last emptied. */
GHashTable *forecasts_calls(void);
#define FORECASTS_FAILURE "failure" /* among them, if one has failed */
/* Plans one intent, carries it out, and compares. */
void forecasts_try_one(struct world *c);

struct forecast_trial {
    const struct change_plan *plan;
    const char *words;  /* of the command */
    bool is_done;       /* the command has ended with success */
    const char *ending; /* otherwise, with what text */
    uint64_t fencings;  /* meanwhile */
};
void forecasts_compare(struct world *c, const struct forecast_trial *trial);

#endif
