/* What several CIB tools print alike, as text or as part of an XML result. */
#ifndef TOOLS_CIB_PRINT_H
#define TOOLS_CIB_PRINT_H

#include "lib/common/output/output.h"

/* A document as indented text; an XML result has that text in the element name. */
void print_document(output_t *out, const char *name, const xmlNode *document);
/* Why a command is not carried out: an error in an XML result, but on standard output as text. */
void print_objection(output_t *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The objection to the words that getopt_long() has left over, if there are any. */
bool print_stray_words(output_t *out, char *const *words);

#endif
