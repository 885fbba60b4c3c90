/* Name/value pairs as the commands that change settings see them.
 *
 * A pair or a set may be a reference (id-ref), which has no id. The CIB manager takes an element without an
 * id for any element of that type, so such a pair must never be named by its own attributes. All elements
 * here belong to the document of a whole CIB, unless no pair or set lacks an id. */
#ifndef TOOLS_CIB_PAIRS_H
#define TOOLS_CIB_PAIRS_H

#include <stdbool.h>
#include <libxml/tree.h>

#include "cib/cib_client.h"

/* The pair's own, or else that of the pair which it refers to. NULL: neither has one. */
const char *pair_name(const xmlNode *pair);
const char *pair_value(const xmlNode *pair);

/* The attribute by which a message names the pair, and its value. A reference has only an "id-ref". */
const char *pair_key(const xmlNode *pair);
const char *pair_key_value(const xmlNode *pair);

/* An id for a new pair in a set, which may be NULL: the wanted one, unless another pair has it. g_free(). */
char *pair_free_id(const xmlNode *set, const char *wanted);

/* The first pair of that name in a set, which may be NULL. */
const xmlNode *pair_in_set(const xmlNode *set, const char *name);
/* The same for the owner's sets of a type, including the sets that it refers to. */
const xmlNode *pair_in_sets(const xmlNode *owner, const char *tag, const char *name);

/* The pair that would always win over one of that name in the owner's set set_id, which need not exist yet.
 * NULL: none. first_id: as for nvsets_unpack(). */
const xmlNode *pair_outranking(const xmlNode *owner, const char *tag, const char *name, const char *set_id,
                               const char *first_id);

/* Each is one change, which meets this pair and no other. section: the pair's. */
[[nodiscard]] int pair_delete(cib_t *cib, const char *section, const xmlNode *pair, uint32_t options);
[[nodiscard]] int pair_replace(cib_t *cib, const xmlNode *pair, const xmlNode *replacement, uint32_t options);

#endif
