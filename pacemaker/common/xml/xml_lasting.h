/* Parsing for a program that keeps a large tree until it ends. */
#ifndef PCMK_XML_LASTING_H
#define PCMK_XML_LASTING_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Whether the allocator that the program gave to libxml2 ignores a request to free this block. */
typedef bool (*xml_lasting_fn)(const void *block);

/* As xml_parse_input(), but attributes with equal values share one lasting text node, which nearly halves
 * the tree of a CIB. That is safe because the text node of an attribute is replaced and never edited, and
 * because nodes of a parsed tree reach another document only as copies. The parent of such a text node is
 * any one of its attributes. */
xmlNode *xml_parse_lasting(const char *text, xml_lasting_fn lasting, char **error);

#endif
