/* Name/value blocks under one element. */
#include "lib/common/config/nvsets.h"

#include <glib.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/xml/xml.h"

struct block {
    xmlNode *xml;
    int score;
    bool first;
    unsigned position;
};

/* Precedence: the special block, then higher score, then later in the document. */
static int compare_blocks(const void *a, const void *b)
{
    const struct block *x = a, *y = b;

    if (x->first != y->first) {
        return x->first ? -1 : 1;
    }
    if (x->score != y->score) {
        return x->score > y->score ? -1 : 1;
    }
    return x->position > y->position ? -1 : x->position < y->position;
}

void nvset_put(void *table, const char *name, const char *value)
{
    if (value == NULL) {
        g_hash_table_remove(table, name);
    } else if (!g_hash_table_contains(table, name)) {
        g_hash_table_insert(table, g_strdup(name), g_strdup(value));
    }
}

static void unpack_block(xmlNode *block, struct rule_context *ctx, const struct nvset_sink *sink)
{
    xmlNode *list = xml_first(block, NULL);

    list = xml_is(list, "attributes") ? list : block;
    xml_foreach(pair, list, "nvpair") {
        xmlNode *ref = rule_dereference(pair, ctx);
        const char *name = xml_get(pair, "name"), *value = xml_get(pair, "value");

        if (ref == NULL) {
            continue;
        }
        name = name != NULL ? name : xml_get(ref, "name");
        value = value != NULL ? value : xml_get(ref, "value");
        if (name == NULL || value == NULL) {
            continue;
        }
        sink->set(sink->arg, name, strcasecmp(value, "#default") == 0 ? NULL : value);
    }
}

/* The children of parent follow those of before. child NULL: the first. */
static xmlNode *next_block(const xmlNode *before, const xmlNode *parent, const xmlNode *child,
                           const char *tag)
{
    xmlNode *next = child != NULL ? xml_next(child, tag) : xml_first(before, tag);
    bool is_before = child == NULL || child->parent == before;

    return next == NULL && is_before ? xml_first(parent, tag) : next;
}

static void unpack_blocks(const xmlNode *before, const xmlNode *parent, const char *tag,
                          struct rule_context *ctx, const char *first_id, const struct nvset_sink *sink)
{
    struct block small[8], *blocks = small;
    size_t n = 0, cap = 8;

    for (xmlNode *child = NULL; (child = next_block(before, parent, child, tag)) != NULL;) {
        xmlNode *block = rule_dereference(child, ctx);
        const char *id = block != NULL ? xml_id(block) : NULL;

        if (block == NULL) {
            continue;
        }
        if (n == cap) {
            struct block *more = g_malloc(2 * cap * sizeof(*more));

            memcpy(more, blocks, n * sizeof(*more));
            if (blocks != small) {
                free(blocks);
            }
            blocks = more;
            cap *= 2;
        }
        blocks[n] = (struct block){block, score_parse(xml_get(block, "score"), NULL),
                                   first_id != NULL && id != NULL && strcmp(id, first_id) == 0, (unsigned)n};
        n++;
    }
    if (n > 1) {
        qsort(blocks, n, sizeof(*blocks), compare_blocks);
    }
    for (size_t i = 0; i < n; i++) {
        if (rules_pass(blocks[i].xml, ctx)) {
            unpack_block(blocks[i].xml, ctx, sink);
        }
    }
    if (blocks != small) {
        free(blocks);
    }
}

void nvsets_unpack(const xmlNode *parent, const char *tag, struct rule_context *ctx, const char *first_id,
                   const struct nvset_sink *sink)
{
    unpack_blocks(NULL, parent, tag, ctx, first_id, sink);
}

void nvsets_unpack_templated(const xmlNode *template, const xmlNode *primitive, const char *tag,
                             struct rule_context *ctx, const struct nvset_sink *sink)
{
    unpack_blocks(template, primitive, tag, ctx, NULL, sink);
}

bool nvsets_have_rules(const xmlNode *parent, const char *tag, const struct rule_context *ctx)
{
    xml_foreach(child, parent, tag) {
        xmlNode *block = rule_dereference(child, ctx);

        if (block != NULL && xml_first(block, "rule") != NULL) {
            return true;
        }
    }
    return false;
}
