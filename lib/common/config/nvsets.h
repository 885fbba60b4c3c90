/* Name/value blocks (meta_attributes, instance_attributes, ...) under one
 * element. Pure. */
#ifndef PCMK_NVSETS_H
#define PCMK_NVSETS_H

#include <stdbool.h>
#include <libxml/tree.h>

#include "lib/common/config/rules.h"

/* Where values go. set() is called for each pair in order of decreasing precedence, so it keeps an entry
 * that exists. value NULL asks to remove that entry ("#default"). */
struct nvset_sink {
    void (*set)(void *arg, const char *name, const char *value);
    void *arg;
};
/* The set() for a GHashTable that owns its keys and values. */
void nvset_put(void *table, const char *name, const char *value);

/* Reads all blocks named tag below parent whose rules pass: the one with first_id (may be NULL), then by
 * falling score, then in reverse document order. Names and values point into the tree. */
void nvsets_unpack(const xmlNode *parent, const char *tag, struct rule_context *ctx, const char *first_id,
                   const struct nvset_sink *sink);
/* The same, as if the primitive began with the blocks of its template, which may be NULL. */
void nvsets_unpack_templated(const xmlNode *template, const xmlNode *primitive, const char *tag,
                             struct rule_context *ctx, const struct nvset_sink *sink);
/* Whether any of these blocks holds a rule (its values then depend on the context). */
bool nvsets_have_rules(const xmlNode *parent, const char *tag, const struct rule_context *ctx);

#endif
