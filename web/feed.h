/* quorate-web-feed: the state of the cluster as its user may see it, on standard output, followed by what
 * changes in it. */
#ifndef WEB_FEED_H
#define WEB_FEED_H

#include "pacemaker/common/output/output.h"

/* Add <ring>: votes and links as corosync on this node has them,
 * or an attribute error when it cannot be asked. */
void feed_print_ring(output_t *out);

/* Add <rights read configure cleanup status>, each "true" or "false": what to offer to this process's user,
 * who got cib (NULL: nothing) and rc from a query. The daemons decide, and may refuse what is offered. */
void feed_print_rights(output_t *out, xmlNode *cib, int rc);

/* Add <diagnosis>, <members> with the findings of the members of groups, and <cluster>: its name, the
 * configuration's version, and whether this user sees all its sections. */
void feed_print_diagnosis(output_t *out, xmlNode *cib);

/* The sections that the page shows, with secrets masked. The caller's. */
xmlNode *feed_configuration(const xmlNode *cib);
/* Masks the secrets in an XML result of crm_resource --query-xml. False: that must not be shown. */
bool feed_mask_resource(xmlNode *result, const xmlNode *cib);

#endif
