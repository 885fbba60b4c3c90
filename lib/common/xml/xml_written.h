/* Copies of a tree that will only be sent. */
#ifndef PCMK_XML_WRITTEN_H
#define PCMK_XML_WRITTEN_H

#include "lib/common/xml/xml.h"

/* Like xml_copy() for xml_text(), and for further copies. What is below the element is kept as text, which
 * takes a fraction of a tree's time and memory; no other function can look into it. */
xmlNode *xml_copy_written(const xmlNode *node);

#endif
