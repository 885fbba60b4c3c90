/* Whether access control hides a part of the CIB from this user. What it hides leaves no trace in the answer
 * to a query, and a verdict from the rest can be wrong in any direction. */
#ifndef CIB_VIEW_H
#define CIB_VIEW_H

#include "cib/cib_client.h"

#define CIB_VIEW_IS_PARTIAL "Access control hides a part of the CIB from you"

/* cib_query() for the whole local CIB. *is_partial is also set if that cannot be found out. */
int cib_query_view(cib_t *cib, xmlNode **xml, bool *is_partial);
/* The same on a connection of its own. False for a file, for root, and if the CIB cannot be read at all. */
bool cib_view_is_partial(const char *program);
/* The user whose permissions apply. */
const char *cib_acting_user(void);

#endif
