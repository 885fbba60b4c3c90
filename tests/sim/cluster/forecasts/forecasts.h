/* Is the forecast of a plan true? A generated cluster is disturbed, and comes to rest. A random intent is
 * planned, and carried out as the command does it, also if it is refused. All that the agents then do must
 * have been forecast, and all that was forecast as certain must happen. Each seed has several such pairs.
 *   world.c    the configuration, the disturbances, and agents that set scores and pingd
 *   command.c  choosing an intent
 *   access.c   the cluster as the execution of a plan reaches it
 *   compare.c  the forecast against what has happened, and the figures
 *
 * With --results, operations and fencings fail while a plan that is allowed is carried out. The command's
 * result must then be the truth, and what ran before must run afterwards, unless the result says why it
 * cannot.
 *   mishaps.c  what fails
 *   results.c  the result against what has happened, and the figures */
#ifndef TESTS_SIM_FORECASTS_H
#define TESTS_SIM_FORECASTS_H

#include "tests/sim/cluster/cluster.h"

void plan_forecasts(struct world *c);
void plan_results(struct world *c);
bool forecasts_run(struct world *c);
void forecasts_call_ends(struct host *h, const char *rsc, const char *action, int rc);
/* Whether a mishap makes that call of an agent fail. setting: its parameter, or NULL. */
bool mishap_strikes(struct host *h, const char *rsc, const char *action, const char *setting);
bool mishap_breaks_fencing(void);
void results_begin_figures(void);
void results_print_figures(void);
void forecasts_begin_figures(void); /* before the first run */
void forecasts_print_figures(void); /* nothing without such runs */

#endif
