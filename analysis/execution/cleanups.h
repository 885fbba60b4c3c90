/* The cleanup of failures that a change has caused, which no person has looked at. Pure. */
#ifndef PE_CLEANUPS_H
#define PE_CLEANUPS_H

#include "analysis/plan/plan.h"

/* Whether the status has a failure or a fail count of that service on that node. */
bool cleanup_is_due(pe_sched *s, const struct cleanup *cleanup);
/* Whether it is due, and the cluster no longer needs that record to stop or fence anything. */
bool cleanup_is_safe(pe_sched *s, const struct cleanup *cleanup);

#endif
