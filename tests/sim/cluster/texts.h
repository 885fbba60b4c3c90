/* Names and values in XML trees: each is kept once, for all trees and to the end of the run. */
#ifndef TESTS_SIM_TEXTS_H
#define TESTS_SIM_TEXTS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

void texts_init(void);
/* The text node that says so. It has no parent, and must not be changed. */
xmlNode *text_shared(const xmlChar *text);
/* Is it such a node, or its content? */
bool text_is_shared(const void *memory);
uint32_t text_hash(const char *text, size_t length);

#endif
