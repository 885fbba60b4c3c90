/* Which monitor a hint runs, and when (doc/design/hints.md). */
#ifndef LRMD_HINT_H
#define LRMD_HINT_H

#include "lrmd/core/lrmd_core.h"

/* The recurring monitor that a hint for this resource runs early, or NULL. */
lrmd_op_t *hint_monitor(const lrmd_rsc_t *rsc);
/* When that monitor may run, by the monotonic clock; not before now_ms. */
long long hint_due_ms(const lrmd_op_t *monitor, long long now_ms);
/* The controller says that the resource has failed on some node that long ago; 0: it knows of no failure. */
void hint_note_failure(lrmd_rsc_t *rsc, unsigned ago_ms, long long now_ms);
/* Whether the operation's last result is one that the cluster counts as a failure. */
bool hint_is_failure(const lrmd_op_t *op);

#endif
