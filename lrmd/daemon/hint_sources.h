/* Where the executor's hints come from: units, agents' servers and addresses (doc/design/hints.md). */
#ifndef LRMD_HINT_SOURCES_H
#define LRMD_HINT_SOURCES_H

#include "lib/services/watcher.h"
#include "lrmd/core/lrmd_core.h"

void hint_sources_init(lrmd_core_t *core);
void hint_sources_end(void);

/* The operation's next call is about to be made. Returns the watcher that is to run its agent, or NULL. */
watcher_t *hint_sources_prepare(lrmd_op_t *op);
/* The operation is about to be freed. */
void hint_sources_retire(const lrmd_op_t *op);

#endif
