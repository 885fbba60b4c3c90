/* Translates between a configuration and crmsh's syntax, by running crmsh on a copy. Errors are sentences, to
 * g_free(). */
#ifndef TOOLS_QUORATE_CRMSH_H
#define TOOLS_QUORATE_CRMSH_H

#include "lib/common/xml/xml.h"

bool crmsh_is_installed(void);
/* A new <configuration> of that schema. NULL with *error. title: of the text, for the error. */
xmlNode *crmsh_read(const char *text, const char *title, const char *schema, char **error);
/* cib: a whole one, as text. To g_free(); NULL with *error. */
char *crmsh_print(const char *cib, char **error);

#endif
