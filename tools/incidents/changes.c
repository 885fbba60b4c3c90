/* A change of the configuration as an event, and the texts of events. Pure. */
#include "config.h"
#include "tools/incidents/incidents.h"

#include <stdlib.h>

#include "cib/document/change_words.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"

#define MAX_TEXT 300 /* characters */
#define MAX_PART_TEXT 16384
#define MAX_CHANGE_BYTES (1024UL * 1024)
#define PART_BYTES 32u /* besides its texts */
#define MAX_NAMES 8u

char *names_text(const GPtrArray *names)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < MIN(names->len, MAX_NAMES); i++) {
        const char *separator = i + 1 < names->len ? ", " : " and ";

        g_string_append_printf(text, "%s%s", i > 0 ? separator : "", (const char *)names->pdata[i]);
    }
    if (names->len > MAX_NAMES) {
        g_string_append_printf(text, " and %u more", names->len - MAX_NAMES);
    }
    return g_string_free(text, FALSE);
}

int names_order(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

void event_set_text(xmlNode *event, const char *name, const char *text)
{
    event_set_long_text(event, name, text, MAX_TEXT);
}

void event_set_long_text(xmlNode *event, const char *name, const char *text, unsigned characters)
{
    if (text == NULL || *text == '\0') {
        return;
    }
    g_autofree char *line = printable_line(text, characters);

    xml_set(event, name, line);
}

/* ---- what a difference concerns ---- */

struct comparison {
    xmlNode *change;
    const xmlNode *configurations[2]; /* before and after */
    GHashTable *declared;
    GHashTable *elements; /* GPtrArray by id, of both; and by "&ID" those that refer to it */
    size_t bytes;
    bool is_within_removal;
};

static bool is_resource(const xmlNode *element)
{
    static const char *const tags[] = {"primitive", "group", "clone", "master", "bundle", NULL};

    return g_strv_contains(tags, xml_name(element)) && xml_id(element) != NULL;
}

static void index_as(GHashTable *elements, const char *prefix, const char *id, xmlNode *element)
{
    if (id == NULL) {
        return;
    }
    g_autofree char *key = g_strconcat(prefix, id, NULL);

    if (!g_hash_table_contains(elements, key)) {
        g_hash_table_insert(elements, g_strdup(key), g_ptr_array_new());
    }
    g_ptr_array_add(g_hash_table_lookup(elements, key), element);
}

static void index_elements(GHashTable *elements, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (is_resource(element) || xml_is(element, "tag") || xml_is(parent, "constraints")) {
            index_as(elements, "", xml_id(element), element);
        }
        index_as(elements, "&", text_or(xml_get(element, "id-ref"), xml_get(element, "template")), element);
        index_elements(elements, element);
    }
}

static void add_concerned(const struct comparison *c, GHashTable *ids, GHashTable *seen,
                          const xmlNode *element);
static void add_below(const struct comparison *c, GHashTable *ids, GHashTable *seen, const xmlNode *element);

/* prefix "": the elements with that id. "&": those that use it as a template or by id-ref. */
static void follow(const struct comparison *c, GHashTable *ids, GHashTable *seen, const char *prefix,
                   const char *id)
{
    char *key = g_strconcat(prefix, id, NULL);
    const GPtrArray *elements = g_hash_table_lookup(c->elements, key);
    bool is_new = g_hash_table_add(seen, key);

    for (unsigned i = 0; id != NULL && is_new && elements != NULL && i < elements->len; i++) {
        (*prefix == '\0' ? add_below : add_concerned)(c, ids, seen, elements->pdata[i]);
    }
}

/* The resources that it contains or names. */
static void add_below(const struct comparison *c, GHashTable *ids, GHashTable *seen, const xmlNode *element)
{
    bool is_reference = xml_is(element, "resource_ref") || xml_is(element, "obj_ref");
    const char *names[] = {xml_get(element, "rsc"), xml_get(element, "with-rsc"), xml_get(element, "first"),
                           xml_get(element, "then"), is_reference ? xml_id(element) : NULL};
    const char *pattern = xml_get(element, "rsc-pattern");

    if (is_resource(element)) {
        g_hash_table_add(ids, (gpointer)xml_id(element));
    }
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        follow(c, ids, seen, "", names[i]);
        follow(c, ids, seen, "&", names[i]);
    }
    for (int i = 0; pattern != NULL && i < 2; i++) {
        xml_foreach(resource, xml_first(c->configurations[i], "resources"), NULL) {
            bool inverts = *pattern == '!';

            if (is_resource(resource) &&
                (bool)g_regex_match_simple(pattern + inverts, xml_id(resource), 0, 0) != inverts) {
                follow(c, ids, seen, "", xml_id(resource));
            }
        }
    }
    xml_foreach(child, element, NULL) {
        add_below(c, ids, seen, child);
    }
}

/* Those of the resource, constraint or tag that has the element, as it was and as it is. */
static void add_concerned(const struct comparison *c, GHashTable *ids, GHashTable *seen,
                          const xmlNode *element)
{
    const char *name = text_or(xml_get(element, "name"), "");

    if (xml_is(element, "nvpair") && g_str_has_prefix(name, "master-")) {
        follow(c, ids, seen, "", name + strlen("master-"));
    }
    for (; element != NULL && element->type == XML_ELEMENT_NODE; element = element->parent) {
        follow(c, ids, seen, "&", xml_id(element));
        if (is_resource(element) || xml_is(element, "tag") || xml_is(element->parent, "constraints")) {
            follow(c, ids, seen, "", xml_id(element));
            return;
        }
    }
}

/* ---- changes ---- */

static void add_part(const struct change_part *part, void *arg);

/* change_words() names only the whole of what is removed, but its values may be needed again. */
static void add_removed_details(struct comparison *c, const xmlNode *element)
{
    XML_AUTO xmlNode *empty = xml_new(xml_name(element));
    bool was_within = c->is_within_removal;

    xml_copy_attrs(empty, element);
    c->is_within_removal = true;
    change_words(element, empty, c->declared, add_part, c);
    c->is_within_removal = was_within;
}

static void add_part(const struct change_part *part, void *arg)
{
    struct comparison *c = arg;
    bool has_own_line = xml_is(part->element, "primitive") || xml_is(part->element, "group");

    if (part->is_detail || (c->is_within_removal && has_own_line)) {
        return;
    }
    if (c->bytes > MAX_CHANGE_BYTES) {
        xml_set_int(c->change, "more", event_number(c->change, "more") + 1);
        return;
    }
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xmlNode *xml = xml_add(c->change, "part");
    guint count = 0;

    add_concerned(c, ids, seen, part->element);
    g_autofree char **names = (char **)g_hash_table_get_keys_as_array(ids, &count);

    qsort(names, count, sizeof(*names), names_order);
    g_autofree char *resources = g_strjoinv(" ", names);

    event_set_long_text(xml, "text", part->text, MAX_PART_TEXT);
    event_set_long_text(xml, "resources", resources, MAX_CHANGE_BYTES);
    c->bytes += MIN(strlen(part->text), MAX_PART_TEXT) + strlen(resources) + PART_BYTES;
    if (g_str_has_prefix(part->text, "removed ") && xml_first(part->element, NULL) != NULL) {
        add_removed_details(c, part->element);
    }
}

xmlNode *change_event(const xmlNode *before, const xmlNode *cib, GHashTable *declared, long long now)
{
    XML_AUTO xmlNode *change = xml_new("change");
    g_autoptr(GHashTable) elements =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    struct comparison c = {change, {before, xml_first(cib, "configuration")}, declared, .elements = elements};

    if (c.configurations[1] == NULL) {
        return NULL;
    }
    index_elements(elements, before);
    index_elements(elements, c.configurations[1]);
    change_words(before, c.configurations[1], declared, add_part, &c);
    if (xml_first(change, "part") == NULL) {
        return NULL;
    }
    xml_set_int(change, "at", now);
    xml_setf(change, "version", "%lld.%lld", event_number(cib, "admin_epoch"), event_number(cib, "epoch"));
    return g_steal_pointer(&change);
}

static void add_resources(GHashTable *ids, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if ((xml_is(element, "primitive") || xml_is(element, "bundle")) && xml_id(element) != NULL) {
            g_hash_table_insert(ids, (gpointer)xml_id(element), element);
        }
        if (!xml_is(element, "primitive")) {
            add_resources(ids, element);
        }
    }
}

GHashTable *configured_resources(const xmlNode *configuration)
{
    GHashTable *ids = g_hash_table_new(g_str_hash, g_str_equal);

    add_resources(ids, xml_first(configuration, "resources"));
    return ids;
}

/* An instance is called ID:NUMBER, and a part of a bundle ID-SOMETHING. */
bool is_configured(GHashTable *ids, const char *resource)
{
    g_autofree char *id = g_strndup(resource, strcspn(resource, ":"));
    bool found = g_hash_table_contains(ids, id) || g_hash_table_contains(ids, resource);

    for (char *dash; !found && (dash = strrchr(id, '-')) != NULL;) {
        *dash = '\0';
        found = xml_is(g_hash_table_lookup(ids, id), "bundle");
    }
    return found;
}
