/* Brings the reasons of the DC's scheduler to the recorders of all nodes (doc/design/reasons.md). */
#ifndef TOOLS_INCIDENTS_RELAY_H
#define TOOLS_INCIDENTS_RELAY_H

#include "pacemaker/common/xml/xml.h"

/* Connects what is not connected, and sends what had to
 * wait. `receive` gets the <decision> of each node's scheduler, perhaps in parts. `again` asks for
 * another call, about a second later. */
void relay_tick(void (*receive)(const xmlNode *decision), void (*again)(void));

#endif
