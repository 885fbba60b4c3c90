/* The steps of a plan that lead to a whole configuration, and what a command has written. Pure. */
#ifndef CONFIGURATION_STEPS_H
#define CONFIGURATION_STEPS_H

#include "analysis/plan/plan.h"

/* Adds the steps that stop what the wanted <configuration> deletes, and that write it. text and managed: of
 * the last step. */
void configuration_add_steps(plan_t *plan, const xmlNode *wanted, const char *text,
                             const char *const *managed);

/* The <configuration> that a command has found, and what it has made of that. Others can write between two of
 * its steps, so its own writes are added up on a copy. Both are NULL before the first. */
struct own_writes {
    xmlNode *found, *made;
};
void own_writes_add(struct own_writes *own, const xmlNode *before, const xmlNode *after);
void own_writes_clear(struct own_writes *own);
/* The plan's present <configuration> without them, as a new one. NULL after plan_refuse() if others have
 * changed the same elements. */
xmlNode *own_writes_reverted(const struct own_writes *own, plan_t *plan);

#endif
