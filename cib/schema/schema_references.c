/* References (id-ref) during an upgrade. An element may need other changes in each place that uses it, and
 * the place that defines it may be dropped. So every reference first becomes a marked copy of its target,
 * and the copies become references again at the end. Pure. */
#include "cib/schema/schema_to_4_0.h"

#include <errno.h>
#include <string.h>

#define COPY_MARK "upgrade-copy"
/* References to references multiply. This is several times what the largest CIB has. */
#define COPIED_ELEMENTS_MAX 1000000u

xmlNode *schema_walk_past(const xmlNode *node, const xmlNode *top)
{
    while (node != top && xml_next(node, NULL) == NULL) {
        node = node->parent;
    }
    return node != top ? xml_next(node, NULL) : NULL;
}

xmlNode *schema_walk(const xmlNode *node, const xmlNode *top)
{
    xmlNode *child = xml_first(node, NULL);

    return child != NULL ? child : schema_walk_past(node, top);
}

bool schema_is_copy(const xmlNode *node)
{
    return xml_get(node, COPY_MARK) != NULL;
}

unsigned schema_mark_copy(xmlNode *copy)
{
    unsigned count = 0;

    for (xmlNode *node = copy; node != NULL; node = schema_walk(node, copy)) {
        xml_set(node, COPY_MARK, "");
        count++;
    }
    return count;
}

/* The id of some elements names another element. */
static bool has_own_id(const xmlNode *node)
{
    return xml_id(node) != NULL && !xml_is(node, "resource_ref") && !xml_is(node, "obj_ref") &&
           !xml_is(node, "role");
}

GHashTable *schema_index_ids(xmlNode *top)
{
    GHashTable *ids = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (xmlNode *node = top; node != NULL; node = schema_walk(node, top)) {
        if (has_own_id(node) && !schema_is_copy(node) && !g_hash_table_contains(ids, xml_id(node))) {
            g_hash_table_insert(ids, g_strdup(xml_id(node)), node);
        }
    }
    return ids;
}

static unsigned depth_of(const xmlNode *node)
{
    unsigned depth = 0;

    for (; node != NULL; node = node->parent) {
        depth++;
    }
    return depth;
}

static xmlNode *replace_by_copy(xmlNode *reference, const xmlNode *target)
{
    xmlNode *copy = xml_add_copy(reference->parent, target);
    const char *name = xml_get(reference, "name");

    if (name != NULL) { /* a pair that takes only the value */
        xml_setf(copy, "id", SCHEMA_4_0_ID "%s-%s", xml_id(target), name);
        xml_set(copy, "name", name);
    }
    xmlAddPrevSibling(reference, copy);
    xml_free(reference);
    return copy;
}

int schema_expand_references(xmlNode *configuration)
{
    XML_AUTO xmlNode *before = xml_copy(configuration);
    g_autoptr(GHashTable) ids = schema_index_ids(before);
    unsigned copied = 0;

    for (xmlNode *node = configuration; node != NULL; node = schema_walk(node, configuration)) {
        const char *id = xml_get(node, "id-ref");
        const xmlNode *target = id != NULL ? g_hash_table_lookup(ids, id) : NULL;

        if (target == NULL) {
            continue;
        }
        if (copied > COPIED_ELEMENTS_MAX || depth_of(node) > XML_MAX_DEPTH) {
            return -ELOOP;
        }
        node = replace_by_copy(node, target);
        copied += schema_mark_copy(node);
    }
    return 0;
}

static void make_reference(xmlNode *copy)
{
    g_autofree char *id = g_strdup(xml_id(copy));

    while (copy->properties != NULL) {
        xmlRemoveProp(copy->properties);
    }
    while (copy->children != NULL) {
        xml_free(copy->children);
    }
    xml_set(copy, "id-ref", id);
}

void schema_restore_references(xmlNode *configuration)
{
    g_autoptr(GHashTable) defined = schema_index_ids(configuration);
    g_autoptr(GPtrArray) repeated = g_ptr_array_new();

    /* where the original is gone, the first copy takes its place */
    for (xmlNode *node = configuration; node != NULL; node = schema_walk(node, configuration)) {
        if (schema_is_copy(node) && has_own_id(node) &&
            !g_hash_table_insert(defined, g_strdup(xml_id(node)), node)) {
            g_ptr_array_add(repeated, node);
        }
        xml_unset(node, COPY_MARK);
    }
    /* children before their parents */
    for (guint i = repeated->len; i > 0; i--) {
        make_reference(repeated->pdata[i - 1]);
    }
}
