/* Access control for the attribute manager's clients. One write to the CIB carries the values of all nodes,
 * whoever has set them, so the CIB manager cannot judge the writes. It is asked before each request. */
#ifndef ATTRD_ACCESS_H
#define ATTRD_ACCESS_H

#include "cib/cib_client.h"
#include "lib/common/results.h"

/* Finds out whether enable-acl is off. Call it at the start, and when the options may have changed. */
void attrd_access_read_option(cib_t *cib);

/* Whether the request comes from a user whom access control lists may limit. */
bool attrd_access_matters(const xmlNode *request);

/* status: CRM_EX_OK, CRM_EX_INSUFFICIENT_PRIV, or CRM_EX_UNAVAILABLE when there was no answer. */
typedef void (*attrd_access_fn)(xmlNode *request, crm_exit_t status, void *arg);

/* Calls done once, perhaps at once, with a copy of the request. */
void attrd_access_check(cib_t *cib, const char *own_node, const xmlNode *request, attrd_access_fn done,
                        void *arg);

#endif
