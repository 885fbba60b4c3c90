/* quorate-web-feed: the state of the cluster as its user may see it, on standard output, followed by what
 * changes in it. */
#ifndef WEB_FEED_H
#define WEB_FEED_H

#include <stdint.h>

#include "lib/common/output/output.h"

/* Add <ring>: votes and links as corosync on this node has them,
 * or an attribute error when it cannot be asked. */
void feed_print_ring(output_t *out);

/* Add <rights read configure cleanup status>, each "true" or "false": what to offer to this process's user,
 * who got cib (NULL: nothing) and rc from a query. The daemons decide, and may refuse what is offered. */
void feed_print_rights(output_t *out, xmlNode *cib, int rc, bool is_partial);

/* Add the judgement: <services> and <nodes>, each with its JSON, and <problems>. Also <diagnosis>, <members>
 * with the findings of the members of groups, and <cluster>: its name, the CIB's version, and the verdict. */
void feed_print_judgement(output_t *out, xmlNode *cib, bool is_partial);

/* Add <zone name offset>: this machine's time zone, and its present distance from UTC in seconds. */
void feed_print_zone(output_t *out);
/* The size of this node's record of incidents, which changes with each new entry. */
int64_t feed_record_size(void);

/* The configuration, with secrets masked. Its first child, <cib>, has the settings of the CIB's root. The
 * caller's. */
xmlNode *feed_configuration(const xmlNode *cib);
/* The caller's pe_dependencies(). */
xmlNode *feed_dependencies(xmlNode *cib);
/* Masks the secrets in an XML result of crm_resource --query-xml. False: that must not be shown. */
bool feed_mask_resource(xmlNode *result, const xmlNode *cib);
/* Masks the secrets in an XML result of crm_mon. */
void feed_mask_node_attributes(xmlNode *result);

#endif
