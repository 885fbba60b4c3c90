/* What libxml2 passes to an error callback; it became const in 2.12. */
#ifndef PCMK_XML_ERROR_H
#define PCMK_XML_ERROR_H

#include <libxml/xmlerror.h>
#include <libxml/xmlversion.h>

#if LIBXML_VERSION >= 21200
typedef const xmlError xml_error_t;
#else
typedef xmlError xml_error_t;
#endif

#endif
