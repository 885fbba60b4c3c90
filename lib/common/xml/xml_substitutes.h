/* The substitutes that Pacemaker 2.1.5 writes for tabs and line ends in attribute values, and for bytes that
 * XML cannot hold (cib.md §5.1). */
#ifndef PCMK_XML_SUBSTITUTES_H
#define PCMK_XML_SUBSTITUTES_H

#include "lib/common/xml/xml.h"

/* As xml_set(), with those substitutes: for text that its readers expect in one line. */
void xml_set_substituted(xmlNode *node, const char *name, const char *value);
/* Whether the substitutes change the value's digest in the spelling of 2.1.5. A node that writes them can
 * neither store nor send a CIB with such a value. */
bool xml_substitutes_change_digest(const char *value);
/* The text with "\ooo" for each byte that is no part of a character that XML has. To g_free(). */
char *xml_characters(const char *text);

#endif
