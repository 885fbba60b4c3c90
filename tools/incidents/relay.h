/* Brings the reasons of the DC's scheduler to the recorders of all nodes (doc/design/reasons.md). */
#ifndef TOOLS_INCIDENTS_RELAY_H
#define TOOLS_INCIDENTS_RELAY_H

#include "pacemaker/common/xml/xml.h"

/* To be called every second while the cluster runs: connects what is not connected, and sends what had to
 * wait. `receive` gets the <decision> of each node's scheduler, perhaps in parts. */
void relay_tick(void (*receive)(const xmlNode *decision));

#endif
