/* Why the scheduler has a node fenced, for the fencer's history and the record of incidents. */
#ifndef PENGINE_FENCE_REASONS_H
#define PENGINE_FENCE_REASONS_H

#include "pengine/pengine.h"

/* NULL for an action that fences no unclean node. */
const char *pe_fence_reason(pe_sched *s, const pe_action *a);
/* The constraint with loss-policy=fence whose ticket r lacks while it is active; or NULL. */
const struct pe_ticket_constraint *pe_deadman_constraint(const pe_rsc *r);
/* "fence" or "block" if r has that on-fail for the failed operation, and not by default; else NULL. */
const char *pe_chosen_on_fail(pe_sched *s, pe_rsc *r, const struct pe_failed_op *failed);
/* The same of the resource that has failed, if the setting has taken effect. */
const char *pe_decisive_on_fail(pe_sched *s, const struct pe_failed_op *failed);
/* Gives each fencing in s->graph the attribute "reason", which upstream's graphs do not have. */
void pe_add_fence_reasons(pe_sched *s);

#endif
