/* Finds the place at which a CIB violates its schema (schema_fault.h).
 *
 * When one element of a list is invalid, libxml2 goes back and reports the first of that list as extra
 * content. It cannot blame an element that is not there, so the sound ones are removed, by bisection.
 *
 * A removal must not be a violation itself. The four mandatory sections may be empty, and no schema asks for
 * two children of one name. So everywhere else one child of each name stays. */
#include "config.h"
#include "cib/schema/schema_fault.h"

#include <stdlib.h>

#define TRIALS_MAX 500u /* validations of one search; after that, the rest stays as it is */

struct search {
    xmlNode *cib;
    schema_violates_fn violates;
    void *arg;
    unsigned trials;
};

static bool still_violates(struct search *search)
{
    search->trials++;
    return search->violates(search->cib, search->arg);
}

/* ---- elements ---- */

static bool may_be_empty(const xmlNode *parent)
{
    static const char *const sections[] = {"crm_config", "nodes", "resources", "constraints", NULL};

    return g_strv_contains(sections, (const char *)parent->name);
}

/* Frees these children of one name, if the violation remains without them. Comments keep their places. */
static bool try_without(struct search *search, xmlNode **children, guint count)
{
    const xmlNode *parent = children[0]->parent;
    xmlNode **places = g_new(xmlNode *, count);

    for (guint i = 0; i < count; i++) {
        places[i] = xmlNewDocComment(parent->doc, BAD_CAST "");
        if (places[i] == NULL) {
            abort();
        }
        xmlReplaceNode(children[i], places[i]);
    }
    bool is_allowed = may_be_empty(parent) || xml_first(parent, (const char *)children[0]->name) != NULL;
    bool are_needless = is_allowed && still_violates(search);

    for (guint i = 0; i < count; i++) {
        if (are_needless) {
            xmlUnlinkNode(places[i]);
            xmlFreeNode(children[i]);
        } else {
            xmlReplaceNode(places[i], children[i]);
        }
        xmlFreeNode(places[i]);
    }
    g_free(places);
    return are_needless;
}

/* The later half goes first, so that of several faults the first one stays. */
static void bisect(struct search *search, xmlNode **children, guint count)
{
    if (search->trials >= TRIALS_MAX || try_without(search, children, count) || count == 1) {
        return;
    }
    bisect(search, children + count / 2, count - count / 2);
    bisect(search, children, count / 2);
}

/* For each name an array of the children that have it. */
static GPtrArray *children_by_name(const xmlNode *parent)
{
    GPtrArray *lists = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) by_name = g_hash_table_new(g_str_hash, g_str_equal);

    xml_foreach(child, parent, NULL) {
        GPtrArray *list = g_hash_table_lookup(by_name, child->name);

        if (list == NULL) {
            list = g_ptr_array_new();
            g_ptr_array_add(lists, list);
            g_hash_table_insert(by_name, (void *)child->name, list);
        }
        g_ptr_array_add(list, child);
    }
    return lists;
}

static void prune(struct search *search, xmlNode *parent)
{
    g_autoptr(GPtrArray) lists = children_by_name(parent);

    for (guint i = lists->len; i > 0; i--) {
        const GPtrArray *list = lists->pdata[i - 1];

        bisect(search, (xmlNode **)list->pdata, list->len);
    }
    for (xmlNode *child = xmlLastElementChild(parent); child != NULL;
         child = xmlPreviousElementSibling(child)) {
        prune(search, child);
    }
}

/* ---- attributes ---- */

/* Tries the element without the attribute and, since that may be mandatory, with a number and with an id. */
static bool is_at_fault(struct search *search, xmlNode *element, const char *name)
{
    static const char *const others[] = {NULL, "1", "an-id-that-is-not-in-use"};
    g_autofree char *value = g_strdup(xml_get(element, name));
    bool is_cured = false;

    for (size_t i = 0; i < G_N_ELEMENTS(others) && !is_cured && search->trials < TRIALS_MAX; i++) {
        xmlUnsetProp(element, BAD_CAST name);
        xml_set(element, name, others[i]);
        is_cured = !still_violates(search);
    }
    xml_set(element, name, value);
    return is_cured;
}

static void find_attributes(struct search *search, xmlNode *element, GPtrArray *found)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);

    for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next) {
        if (attribute->ns == NULL) {
            g_ptr_array_add(names, g_strdup((const char *)attribute->name));
        }
    }
    for (guint i = 0; i < names->len; i++) {
        if (is_at_fault(search, element, names->pdata[i])) {
            g_ptr_array_add(found, xmlHasProp(element, names->pdata[i]));
        }
    }
    xml_foreach(child, element, NULL) {
        find_attributes(search, child, found);
    }
}

GPtrArray *schema_isolate_fault(xmlNode *cib, schema_violates_fn violates, void *arg)
{
    struct search search = {cib, violates, arg, 0};
    GPtrArray *attributes = g_ptr_array_new();

    prune(&search, cib);
    find_attributes(&search, cib, attributes);
    return attributes;
}
