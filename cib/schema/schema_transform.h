/* Changes of the configuration's syntax between schemas (cib.md §1.13, transforms). Pure. */
#ifndef CIB_SCHEMA_TRANSFORM_H
#define CIB_SCHEMA_TRANSFORM_H

#include <stdbool.h>
#include "lib/common/xml/xml.h"

/* Is there a transform that leads away from this schema? */
bool schema_has_transform(const char *schema);
/* Rewrite cib in place; 0 or -EINVAL when it cannot be expressed in the next schema's syntax. */
int schema_transform(xmlNode *cib, const char *schema);
/* The step from pacemaker-2.10. */
void schema_to_3_0(xmlNode *cib);

/* The step from pacemaker-3.10, for a CIB that conforms to it. warn (may be NULL) is called once for each
 * thing that is lost or changes its meaning. The result may be invalid. 0, or -ELOOP when references form a
 * circle or multiply beyond the limit. */
typedef void (*schema_warn_fn)(void *arg, const char *text);
int schema_to_4_0(xmlNode *cib, schema_warn_fn warn, void *arg);

#endif
