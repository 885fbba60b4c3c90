/* The XML results of crm_ticket. In other formats these do nothing. */
#ifndef TOOLS_CIB_TICKET_XML_H
#define TOOLS_CIB_TICKET_XML_H

#include "lib/common/output/output.h"

/* state: the <ticket_state>, or NULL. last_granted: as text, or NULL. */
void ticket_xml_summary(output_t *out, const char *id, const xmlNode *state, const char *last_granted);
/* found: a <ticket_state>, or the <tickets> with all of them. */
void ticket_xml_states(output_t *out, const xmlNode *found);
/* The children of found are <rsc_ticket>. */
void ticket_xml_constraints(output_t *out, const xmlNode *found);
void ticket_xml_attribute(output_t *out, const char *id, const char *name, const char *value);

#endif
