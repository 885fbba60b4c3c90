/* What the daemons of this node know beyond the CIB, for the diagnosis. Each is asked once, and only when
 * a finding needs it. */
#ifndef TOOLS_LIVE_FACTS_H
#define TOOLS_LIVE_FACTS_H

#include "analysis/diagnosis/diagnosis.h"

typedef struct live_facts live_facts_t;

/* Lets the diagnosis ask them. NULL if its CIB is not that of the cluster on this node: a file, a shadow,
 * or one that is reached over the network. To be freed after the last finding was made. */
live_facts_t *live_facts_for(diagnosis_t *d, const xmlNode *cib);
/* The DC is idle, and the CIB is still that one. */
bool live_dc_is_idle(const xmlNode *cib);
/* From the fencer's history: a node's name -> the time of its last fencing, as text. To g_hash_table_unref().
 * NULL: it cannot be read. */
GHashTable *live_last_fencings(void);
void live_facts_free(live_facts_t *facts);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(live_facts_t, live_facts_free)

#endif
