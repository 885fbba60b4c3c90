/* Agents that have outlived an earlier executor of this node (doc/design/transitions.md). */
#ifndef LRMD_FORMER_AGENTS_H
#define LRMD_FORMER_AGENTS_H

#include <stdbool.h>
#include <sys/types.h>
#include "lrmd/core/lrmd_core.h"

/* Leaves a record of the operation for the next executor. pid: of its agent, or 0 for a job of systemd. */
void former_agents_note(const lrmd_op_t *op, pid_t pid);
/* The operation has ended, and so has every earlier one of its resource. */
void former_agents_forget(const lrmd_op_t *op);
/* Whether an earlier executor has left an operation of that resource unfinished. */
bool former_agents_left(const lrmd_op_t *op);

/* True if the agent of such an operation still runs. The operation is then passed to run() when that agent
 * has ended, or is ended as timed out. */
bool former_agents_hold(lrmd_op_t *op, void (*run)(lrmd_op_t *op));
/* The operation is aborted. It need not be held. */
void former_agents_abort(const lrmd_op_t *op);

#endif
