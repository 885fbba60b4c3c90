/* The elements of a CIB by id (id_index.h). Pure.
 *
 * The index outlives documents and is not told when one is freed. So the document carries a token, in a field
 * that copies do not inherit, and the tables are trusted only while index and document point at each
 * other. */
#include "cib/document/id_index.h"

#include <string.h>
#include "cib/document/track.h"

/* Up to so many children are counted each time. */
#define FEW_CHILDREN 16

struct id_index {
    xmlDoc *doc;
    bool filled;
    GHashTable *elements; /* id -> GPtrArray of xmlNode, in any order */
    GHashTable *counts;   /* parent with many children -> their number */
};

id_index_t *id_index_new(void)
{
    id_index_t *index = g_new0(id_index_t, 1);

    index->elements =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    index->counts = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    return index;
}

void id_index_free(id_index_t *index)
{
    if (index != NULL) {
        g_hash_table_destroy(index->elements);
        g_hash_table_destroy(index->counts);
        g_free(index);
    }
}

id_index_t *id_index_use(id_index_t *index, xmlNode *root)
{
    if (index != NULL && (index->doc != root->doc || root->doc->psvi != index)) {
        g_hash_table_remove_all(index->elements);
        g_hash_table_remove_all(index->counts);
        index->filled = false;
        index->doc = root->doc;
    }
    root->doc->psvi = index;
    return index;
}

void id_index_forget(const xmlNode *node)
{
    node->doc->psvi = NULL;
}

static bool is_valid(const id_index_t *index)
{
    return index != NULL && index->doc->psvi == index;
}

/* ---- following edits ---- */

static void list_element(id_index_t *index, const char *id, xmlNode *node)
{
    GPtrArray *same = g_hash_table_lookup(index->elements, id);

    if (same == NULL) {
        same = g_ptr_array_sized_new(1);
        g_hash_table_insert(index->elements, g_strdup(id), same);
    }
    g_ptr_array_add(same, node);
}

static void unlist_element(id_index_t *index, const char *id, xmlNode *node)
{
    GPtrArray *same = g_hash_table_lookup(index->elements, id);

    if (same != NULL && g_ptr_array_remove_fast(same, node) && same->len == 0) {
        g_hash_table_remove(index->elements, id);
    }
}

/* With namespaces an element can have several attributes of that name. */
static void for_each_id(id_index_t *index, xmlNode *node, void (*fn)(id_index_t *, const char *, xmlNode *))
{
    if (node->type != XML_ELEMENT_NODE) {
        return;
    }
    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        if (attr->name[0] == 'i' && strcmp(attr_name(attr), "id") == 0) {
            fn(index, attr_value(attr), node);
        }
    }
}

static void list_tree(id_index_t *index, xmlNode *node)
{
    for_each_id(index, node, list_element);
    xml_foreach(child, node, NULL) {
        list_tree(index, child);
    }
}

static void unlist_tree(id_index_t *index, xmlNode *node)
{
    for_each_id(index, node, unlist_element);
    g_hash_table_remove(index->counts, node);
    xml_foreach(child, node, NULL) {
        unlist_tree(index, child);
    }
}

static void count_child(id_index_t *index, const xmlNode *node, int delta)
{
    int *count = g_hash_table_lookup(index->counts, node->parent);

    if (count != NULL) {
        *count += delta;
    }
}

void id_index_named(id_index_t *index, xmlNode *node)
{
    if (is_valid(index) && index->filled && node->parent->type == XML_ELEMENT_NODE) {
        for_each_id(index, node, list_element);
    }
}

void id_index_added(id_index_t *index, xmlNode *node)
{
    if (!is_valid(index)) {
        return;
    }
    count_child(index, node, 1);
    if (index->filled) {
        list_tree(index, node);
    }
}

void id_index_removing(id_index_t *index, xmlNode *node)
{
    if (is_valid(index)) {
        count_child(index, node, -1);
        unlist_tree(index, node);
    }
}

/* ---- questions ---- */

bool id_index_all(id_index_t *index, const char *id, const GPtrArray **all)
{
    if (id == NULL || !is_valid(index)) {
        return false;
    }
    if (!index->filled) {
        xml_foreach(section, xmlDocGetRootElement(index->doc), NULL) {
            list_tree(index, section);
        }
        index->filled = true;
    }
    *all = g_hash_table_lookup(index->elements, id);
    return true;
}

bool id_index_find(id_index_t *index, const char *id, id_index_fits_fn fits, const void *arg, xmlNode **found)
{
    const GPtrArray *same;

    if (!id_index_all(index, id, &same)) {
        return false;
    }
    *found = NULL;
    for (guint i = 0; same != NULL && i < same->len; i++) {
        if (!fits(same->pdata[i], arg)) {
            continue;
        }
        if (*found != NULL) {
            return false;
        }
        *found = same->pdata[i];
    }
    return true;
}

static int count_from(const xmlNode *node)
{
    int count = 0;

    for (; node != NULL; node = tree_next(node)) {
        count++;
    }
    return count;
}

int id_index_position(id_index_t *index, const xmlNode *node)
{
    const int *known = is_valid(index) ? g_hash_table_lookup(index->counts, node->parent) : NULL;
    int count = known != NULL ? *known : count_from(tree_first(node->parent));

    if (known == NULL && count > FEW_CHILDREN && is_valid(index)) {
        g_hash_table_insert(index->counts, node->parent, g_memdup2(&count, sizeof count));
    }
    return count - count_from(node);
}

bool tree_is_below(const xmlNode *node, const xmlNode *ancestor)
{
    do {
        node = node->parent;
    } while (node != NULL && node != ancestor);
    return node != NULL;
}
