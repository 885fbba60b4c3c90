/* crmsh's syntax has no ids for operations, sets and rules, and no order of the resources. So a file that was
 * translated from it gets those of the cluster, and differs only in what it says (configuration.h). Pure. */
#include "config.h"
#include "tools/configuration/configuration.h"

#include "lib/common/text.h"

struct adoption {
    GHashTable *present;    /* id -> element */
    GHashTable *taken;      /* the ids of the file */
    GHashTable *referenced; /* those of them to which it refers */
};

/* Its id is that of another element. */
static bool is_reference(const xmlNode *element)
{
    return xml_is(element, "resource_ref") || xml_is(element, "obj_ref") || xml_is(element, "role");
}

static void index_present(GHashTable *ids, const xmlNode *parent)
{
    xml_foreach(element, parent, nullptr) {
        if (xml_id(element) != nullptr && !is_reference(element)) {
            g_hash_table_insert(ids, (gpointer)xml_id(element), element);
        }
        index_present(ids, element);
    }
}

static void index_file(struct adoption *a, const xmlNode *parent)
{
    xml_foreach(element, parent, nullptr) {
        g_hash_table_add(a->taken, g_strdup(text_or(xml_id(element), "")));
        g_hash_table_add(a->referenced, g_strdup(text_or(xml_get(element, "id-ref"), "")));
        g_hash_table_add(a->referenced, g_strdup(text_or(xml_get(element, "reference"), "")));
        index_file(a, element);
    }
}

/* Whether its id is the name by which a person knows it. */
static bool has_name(const xmlNode *element)
{
    static const char *const sections[] = {"resources", "constraints", "tags", "alerts",
                                           "acls",      "nodes",       nullptr};

    return xml_is(element, "primitive") || xml_is(element, "group") || is_reference(element) ||
           g_strv_contains(sections, xml_name(element->parent));
}

/* Of siblings with the same key, the first stands for the first, and so on. */
static char *key_of(const xmlNode *element)
{
    return g_strjoin("\n", xml_name(element), text_or(xml_get(element, "name"), ""),
                     xml_is(element, "op") ? text_or(xml_get(element, "role"), "") : "", nullptr);
}

static void adopt_id(struct adoption *a, xmlNode *element, const xmlNode *known)
{
    const char *id = xml_id(element), *wanted = xml_id(known);

    if (id != nullptr && wanted != nullptr && !g_hash_table_contains(a->referenced, id) &&
        g_hash_table_add(a->taken, g_strdup(wanted))) {
        xml_set(element, "id", wanted);
    }
}

/* key_of() -> GQueue of the children that the file does not have under their own ids. */
static GHashTable *candidates_in(const struct adoption *a, const xmlNode *known)
{
    GHashTable *queues = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_queue_free);

    xml_foreach(child, known, nullptr) {
        g_autofree char *key = key_of(child);

        if (has_name(child) || (xml_id(child) != nullptr && g_hash_table_contains(a->taken, xml_id(child)))) {
            continue;
        }
        if (!g_hash_table_contains(queues, key)) {
            g_hash_table_insert(queues, g_strdup(key), g_queue_new());
        }
        g_queue_push_tail(g_hash_table_lookup(queues, key), child);
    }
    return queues;
}

/* pcs writes these defaults, and crmsh leaves them out. known may be NULL. */
static void adopt_defaults(xmlNode *element, const xmlNode *known)
{
    static const char *const defaults[][3] = {{"rule", "boolean-op", "and"},
                                              {"resource_set", "sequential", "true"},
                                              {"resource_set", "require-all", "true"}};

    for (size_t i = 0; i < G_N_ELEMENTS(defaults); i++) {
        const char *name = defaults[i][1], *value = defaults[i][2];

        if (xml_is(element, defaults[i][0]) && same_text(xml_get(known, name), value) &&
            xml_get(element, name) == nullptr) {
            xml_set(element, name, value);
        }
    }
}

/* crmsh decides whether a group's sets of attributes come before its members. */
static void adopt_places_of_sets(xmlNode *group, const xmlNode *known)
{
    bool is_behind_member = false;

    xml_foreach(earlier, known, nullptr) {
        xmlNode *set = xml_find(group, xml_name(earlier), "id", text_or(xml_id(earlier), ""));
        xmlNode *first_member = xml_first(group, "primitive");

        if (xml_is(earlier, "primitive")) {
            is_behind_member = true;
        } else if (set != nullptr && first_member != nullptr && !is_behind_member) {
            xmlAddPrevSibling(first_member, set);
        } else if (set != nullptr) {
            xmlUnlinkNode(set);
            xmlAddChild(group, set);
        }
    }
}

/* known: the element of the cluster that stands for the parent; or NULL. */
static void adopt_ids(struct adoption *a, xmlNode *parent, const xmlNode *known)
{
    g_autoptr(GHashTable) candidates = candidates_in(a, known);

    xml_foreach(element, parent, nullptr) {
        const xmlNode *same =
            xml_id(element) != nullptr ? g_hash_table_lookup(a->present, xml_id(element)) : nullptr;

        if (same == nullptr && !has_name(element)) {
            g_autofree char *key = key_of(element);
            GQueue *queue = g_hash_table_lookup(candidates, key);

            same = queue != nullptr ? g_queue_pop_head(queue) : nullptr;
            adopt_id(a, element, same);
        }
        adopt_defaults(element, same);
        adopt_ids(a, element, same);
        if (xml_is(element, "group")) {
            adopt_places_of_sets(element, same);
        }
    }
}

/* What is new comes last. */
static void adopt_order(xmlNode *section, const xmlNode *known)
{
    g_autoptr(GHashTable) by_id = g_hash_table_new(g_str_hash, g_str_equal);
    xmlNode *last = nullptr;

    xml_foreach(element, section, nullptr) {
        g_hash_table_insert(by_id, (gpointer)text_or(xml_id(element), ""), element);
    }
    xml_foreach(earlier, known, nullptr) {
        xmlNode *element = g_hash_table_lookup(by_id, text_or(xml_id(earlier), ""));

        if (element != nullptr && last != nullptr) {
            xmlAddNextSibling(last, element);
        } else if (element != nullptr && element != section->children) {
            xmlAddPrevSibling(section->children, element);
        }
        last = element != nullptr ? element : last;
    }
}

void configuration_adopt(xmlNode *file, const xmlNode *present)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) taken = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    g_autoptr(GHashTable) referenced = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    struct adoption a = {ids, taken, referenced};

    index_present(ids, present);
    index_file(&a, file);
    adopt_ids(&a, file, present);
    adopt_order(xml_first(file, "resources"), xml_first(present, "resources"));
    adopt_order(xml_first(file, "constraints"), xml_first(present, "constraints"));
}
