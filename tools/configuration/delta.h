/* What turns one configuration into another, element by element. Pure.
 *
 * Both `quorate apply` and `quorate undo` edit the configuration with a delta, and so leave all else as it
 * is: comments, the order of attributes, and what others have written meanwhile. A delta is XML, and the
 * record for undo stores it (doc/design/configuration-files.md). */
#ifndef CONFIGURATION_DELTA_H
#define CONFIGURATION_DELTA_H

#include <glib.h>

#include "lib/common/xml/xml.h"

/* A new <delta>, without children if the two are alike. from and to: <configuration>. */
xmlNode *delta_between(const xmlNode *from, const xmlNode *to);

/* Whether a delta from a file has the form that delta_apply() relies on. */
bool delta_is_valid(const xmlNode *delta);

/* Edits the configuration. Returns the names of the elements that were no longer as the delta has found
 * them, in an array that owns them. They are edited nevertheless, as far as their parents exist. */
GPtrArray *delta_apply(xmlNode *configuration, const xmlNode *delta);
/* The first of those names, as a list. To g_free(). */
char *delta_conflicts_text(const GPtrArray *names);

/* The elements whose children the delta puts into another order, such as "group web". */
GPtrArray *delta_reordered(const xmlNode *delta);

#endif
