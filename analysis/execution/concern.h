/* Which services a plan concerns, and whether a later forecast still is what was confirmed. Pure. */
#ifndef PE_CONCERN_H
#define PE_CONCERN_H

#include "analysis/plan/plan.h"

/* The ids of top-level resources: the subjects of its steps, each whose definition it changes, and each whose
 * forecast has an action that would not come without it. They live as long as the plan. To
 * g_ptr_array_unref(). */
GPtrArray *plan_concerns(plan_t *plan);

/* Whether the remainder of a plan does to a service or a node what the confirmed plan did not say. */
bool plan_is_worse(plan_t *remainder, const plan_t *confirmed);

/* The top-level resource around the one with that id; NULL if there is none, and for NULL. */
const pe_rsc *outer_named(const pe_sched *s, const char *id);

#endif
