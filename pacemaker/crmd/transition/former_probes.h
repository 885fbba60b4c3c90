/* Probes that release 0.5 has marked as not executed. */
#ifndef PCMK_CRMD_FORMER_PROBES_H
#define PCMK_CRMD_FORMER_PROBES_H

#include "pacemaker/crmd/transition/transition_private.h"

/* Erases the histories that end with one, in the CIB and in this copy of it for the scheduler. */
void former_probes_forget(struct crmd *c, xmlNode *cib);

#endif
