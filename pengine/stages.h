/* Parts of pe_plan(), for a calculation that needs no graph. */
#ifndef PE_STAGES_H
#define PE_STAGES_H

#include "pengine/pengine.h"

void pe_action_stages(pe_sched *s); /* probes, and the actions of resources */
void pe_link_stages(pe_sched *s);   /* the links between actions, and their effects */

#endif
