/* Why a decision stops, moves, restarts or demotes resources (doc/design/reasons.md). Pure. */
#ifndef PE_REASONS_H
#define PE_REASONS_H

#include "pengine/pengine.h"

#define REASONS_REQUEST "quorate_reasons" /* the crm_task with which a client of the daemon subscribes */
#define REASON_MAX_TEXT 1200              /* characters */

/* Remembers the previous decision, to tell what is new in the next one. */
typedef struct reasons reasons_t;

reasons_t *reasons_new(void);
void reasons_free(reasons_t *reasons);
/* To be called with each decision in turn, made with pe_input.keep_notes. Returns the caller's
 * <decision transition dc> with a <reason resources node plan cause text planned after version follows> for
 * the resources that share one; NULL if there is none. */
xmlNode *reasons_of(reasons_t *reasons, pe_sched *s);

#endif
