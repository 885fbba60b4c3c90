/* Finds the place at which a CIB violates its schema, by trying variants of it. */
#ifndef CIB_SCHEMA_FAULT_H
#define CIB_SCHEMA_FAULT_H

#include <glib.h>
#include <stdbool.h>

#include "lib/common/xml/xml.h"

/* A reference to a missing id must not count as a violation. */
typedef bool (*schema_violates_fn)(const xmlNode *cib, void *arg);

/* Removes from a CIB that violates its schema the elements that are not needed for the first violation.
 * Returns the attributes (xmlAttr) of which each one, if removed or changed, makes the rest valid. */
GPtrArray *schema_isolate_fault(xmlNode *cib, schema_violates_fn violates, void *arg);

#endif
