/* The scheduler hands the reasons of its decisions to the incident recorder (doc/design/reasons.md). */
#ifndef PE_SCHEDULERD_REASONS_H
#define PE_SCHEDULERD_REASONS_H

#include "lib/common/ipc/ipc.h"
#include "pengine/pengine.h"

void reasons_subscribe(ipc_client_t *client);
void reasons_unsubscribe(ipc_client_t *client);
/* For every decision, once the controller has its graph. It never waits. */
void reasons_publish(pe_sched *s);

#endif
