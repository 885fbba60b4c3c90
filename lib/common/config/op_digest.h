/* Digests of an operation's parameters: they tell whether these changed since it ran (cib.md §5.5). */
#ifndef PCMK_OP_DIGEST_H
#define PCMK_OP_DIGEST_H

#include <stdbool.h>
#include <stddef.h>
#include "lib/common/xml/xml.h"

/* Whether a parameter is the resource's own and counts. recurring: the operation has an interval. */
bool op_param_counts(const char *name, bool recurring);

/* Lower-case hex MD5 the caller frees. Sorts params; those without a value are left out. */
char *op_digest(struct xml_pair *params, size_t n, enum spelling spelling);
/* Of those attributes of an element that count, as an action of a graph has them. */
char *op_digest_element(const xmlNode *attributes, enum spelling spelling);

#endif
