/* What differs between two configurations, in words. Pure. */
#include "config.h"
#include "cib/document/change_words.h"

#include "cib/document/compare.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/secrets.h"
#include "lib/common/output/meta_options.h"
#include "lib/common/text.h"

/* The comparison of two configurations. */
struct change {
    GHashTable *declared;
    GHashTable *before, *after; /* the primitives and groups by their IDs, since they can change parents */
    change_part_fn fn;
    void *arg;
};

static const char *shown(const struct change *change, const xmlNode *element, const char *attribute)
{
    const char *value = xml_get(element, attribute);

    return value == NULL                                            ? "(unset)"
           : secret_attribute(element, attribute, change->declared) ? SECRET_MASK
                                                                    : value;
}

/* The cluster itself reads these values, so they are switches, numbers and names. */
static bool is_cluster_setting(const xmlNode *nvpair)
{
    const xmlNode *set = nvpair->parent;
    const char *name = text_or(xml_get(nvpair, "name"), "");

    if (xml_is(set, "cluster_property_set")) {
        return cluster_option_find(name) != NULL;
    }
    if (xml_is(set, "meta_attributes")) {
        return meta_option_find(name) != NULL;
    }
    if (xml_is(set, "instance_attributes")) {
        return xml_is(set->parent, "node") && (same_text(name, "standby") || same_text(name, "maintenance"));
    }
    return xml_is(set, "utilization");
}

/* No rule can recognise each secret in a command line or a connect string. So free text is never public. */
static bool is_public(const xmlNode *element, const char *attribute)
{
    static const char *const free_text[] = {"value", "options", "run-command", "description", NULL};

    if (xml_is(element, "nvpair") && same_text(attribute, "value")) {
        return is_cluster_setting(element);
    }
    return !g_strv_contains(free_text, attribute);
}

static bool is_set(const xmlNode *element)
{
    return xml_is(element, "instance_attributes") || xml_is(element, "meta_attributes") ||
           xml_is(element, "cluster_property_set") || xml_is(element, "utilization") ||
           xml_is(element, "operations");
}

/* "primitive db", "node alpha", "rsc_defaults"; a set of values goes by what has it. */
static void append_name(GString *text, const xmlNode *element)
{
    if (xml_get(element, "id-ref") != NULL) {
        g_string_append_printf(text, "the reference to %s in ", xml_get(element, "id-ref"));
        element = element->parent;
    } else if (xml_is(element, "nvpair")) {
        g_string_append(text, xml_is(element->parent, "utilization") ? "utilization " : "");
        g_string_append_printf(text, "%s of ",
                               xml_get(element, "name") != NULL ? xml_get(element, "name") : "a value");
        element = element->parent;
    }
    if (is_set(element)) {
        element = element->parent;
    }
    const char *id = xml_get(element, "uname") != NULL ? xml_get(element, "uname") : xml_id(element);

    g_string_append(text, xml_is(element, "crm_config") ? "the cluster" : xml_name(element));
    if (id != NULL) {
        g_string_append_printf(text, " %s", id);
    }
    if (xml_is(element, "resource_ref") && xml_is(element->parent, "resource_set")) {
        g_string_append(text, " of ");
        append_name(text, element->parent->parent);
    }
}

static void add_part(const struct change *change, const xmlNode *element, const GString *public_text,
                     const GString *text, bool is_detail)
{
    change->fn(&(struct change_part){public_text->str, text->str, is_detail, element}, change->arg);
}

/* Every cleanup sets it. */
static bool is_noise(const xmlNode *element)
{
    return xml_is(element, "nvpair") && same_text(xml_get(element, "name"), "last-lrm-refresh");
}

static bool is_movable(const xmlNode *element)
{
    return (xml_is(element, "primitive") || xml_is(element, "group")) && xml_id(element) != NULL;
}

/* The same resource in the other configuration, or NULL. */
static const xmlNode *counterpart(GHashTable *ids, const xmlNode *element)
{
    const xmlNode *other = is_movable(element) ? g_hash_table_lookup(ids, xml_id(element)) : NULL;

    return xml_is(other, xml_name(element)) ? other : NULL;
}

/* Only its parts are worth a line. */
static bool is_wrapper(const xmlNode *element)
{
    if (is_set(element)) {
        return xml_get(element, "id-ref") == NULL;
    }
    return element->properties == NULL && xml_first(element, NULL) != NULL;
}

static GString *whole_text(const struct change *change, const xmlNode *element, const char *verb,
                           bool only_public)
{
    GString *text = g_string_new(verb);
    const char *separator = ": ";

    append_name(text, element);
    if (xml_get(element, "id-ref") != NULL) {
        return text;
    }
    if (xml_is(element, "nvpair")) {
        if (!only_public || is_public(element, "value")) {
            g_string_append_printf(text, ": %s", shown(change, element, "value"));
        }
        return text;
    }
    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        const char *name = (const char *)a->name;

        if (!same_text(name, "id") && (!only_public || is_public(element, name))) {
            g_string_append_printf(text, "%s%s=%s", separator, name, shown(change, element, name));
            separator = " ";
        }
    }
    return text;
}

static void tell_whole(const struct change *change, const xmlNode *element, const char *verb, bool is_detail)
{
    bool is_new_parameter =
        is_detail && xml_is(element, "nvpair") && xml_is(element->parent, "instance_attributes");
    g_autoptr(GString) public_text = whole_text(change, element, verb, true);
    g_autoptr(GString) text = whole_text(change, element, verb, is_new_parameter);

    add_part(change, element, public_text, text, is_detail);
}

static void compare(const struct change *change, const xmlNode *old, const xmlNode *new);

static void tell_moved(const struct change *change, const xmlNode *old, const xmlNode *new)
{
    bool stands_alone = xml_is(new->parent, "resources");
    g_autoptr(GString) text = g_string_new("moved ");

    append_name(text, new);
    g_string_append(text, stands_alone ? " out of " : " into ");
    append_name(text, stands_alone ? old->parent : new->parent);
    add_part(change, new, text, text, false);
    compare(change, old, new);
}

/* Of a group, a clone or a constraint. */
static bool is_member(const xmlNode *element)
{
    return is_movable(element) || xml_is(element, "resource_ref");
}

static void tell_added(const struct change *change, const xmlNode *element, bool is_detail)
{
    const xmlNode *old = counterpart(change->before, element);

    if (old != NULL) {
        tell_moved(change, old, element);
        return;
    }
    if (!is_wrapper(element) && !is_noise(element)) {
        tell_whole(change, element, "added ", is_detail);
    }
    xml_foreach(child, element, NULL) {
        tell_added(change, child, is_wrapper(element) ? is_detail : !is_member(child));
    }
}

static void tell_removed(const struct change *change, const xmlNode *element)
{
    if (counterpart(change->after, element) != NULL) {
        return;
    }
    if (!is_wrapper(element) && !is_noise(element)) {
        tell_whole(change, element, "removed ", false);
    }
    xml_foreach(child, element, NULL) {
        if (is_wrapper(element) || is_movable(child)) {
            tell_removed(change, child);
        }
    }
}

/* If cibsecret keeps one of the two values, the other is or was that secret. */
static bool is_secret(const struct change *change, const xmlNode *element, const char *name)
{
    return secret_attribute(element, name, change->declared) ||
           same_text(xml_get(element, name), SECRET_MARK);
}

static void compare_attribute(const struct change *change, const xmlNode *old, const xmlNode *new,
                              const char *name)
{
    if (same_text(xml_get(old, name), xml_get(new, name)) || is_noise(new)) {
        return;
    }
    g_autoptr(GString) subject = g_string_new("changed ");

    if (!xml_is(new, "nvpair") || !same_text(name, "value")) {
        g_string_append_printf(subject, "%s of ", name);
    }
    append_name(subject, new);
    g_autoptr(GString) text = g_string_new(subject->str);

    if (is_secret(change, old, name) || is_secret(change, new, name)) {
        g_string_append(text, ": " SECRET_MASK);
    } else {
        g_string_append_printf(text, " from %s to %s", shown(change, old, name), shown(change, new, name));
    }
    add_part(change, new, is_public(old, name) && is_public(new, name) ? text : subject, text, false);
}

/* Siblings can be alike in all that names them, as two references to one resource are. They are then matched
 * in their order. seen counts the earlier siblings by their names. */
static char *key_of(const xmlNode *element, GHashTable *seen)
{
    const char *id = text_or(xml_id(element), text_or(xml_get(element, "id-ref"), ""));
    char *name = g_strconcat(xml_name(element), " ", id, NULL);
    unsigned earlier = GPOINTER_TO_UINT(g_hash_table_lookup(seen, name));
    char *key = g_strdup_printf("%s %u", name, earlier);

    g_hash_table_insert(seen, name, GUINT_TO_POINTER(earlier + 1));
    return key;
}

static void compare_children(const struct change *change, const xmlNode *old, const xmlNode *new)
{
    g_autoptr(GHashTable) places = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) unmatched = g_ptr_array_new();
    unsigned latest = 0;
    bool reordered = false;

    xml_foreach(child, old, NULL) {
        g_ptr_array_add(unmatched, child);
        g_hash_table_insert(places, key_of(child, seen), GUINT_TO_POINTER(unmatched->len));
    }
    g_hash_table_remove_all(seen);
    xml_foreach(child, new, NULL) {
        g_autofree char *key = key_of(child, seen);
        unsigned place = GPOINTER_TO_UINT(g_hash_table_lookup(places, key));

        if (place == 0) {
            tell_added(change, child, false);
            continue;
        }
        compare(change, g_steal_pointer(&unmatched->pdata[place - 1]), child);
        reordered = reordered || place < latest;
        latest = place;
    }
    for (unsigned i = 0; i < unmatched->len; i++) {
        if (unmatched->pdata[i] != NULL) {
            tell_removed(change, unmatched->pdata[i]);
        }
    }
    if (reordered && (xml_is(new, "group") || xml_is(new, "resource_set"))) {
        g_autoptr(GString) text = g_string_new("changed the order in ");

        append_name(text, new);
        add_part(change, new, text, text, false);
    }
}

static void compare(const struct change *change, const xmlNode *old, const xmlNode *new)
{
    if (tree_equal(old, new)) { /* as nearly all are, and that costs less than matching their children */
        return;
    }
    for (const xmlAttr *a = new->properties; a != NULL; a = a->next) {
        compare_attribute(change, old, new, (const char *)a->name);
    }
    for (const xmlAttr *a = old->properties; a != NULL; a = a->next) {
        if (xml_get(new, (const char *)a->name) == NULL) {
            compare_attribute(change, old, new, (const char *)a->name);
        }
    }
    if (old->children != NULL || new->children != NULL) {
        compare_children(change, old, new);
    }
}

static GHashTable *index_resources(GHashTable *ids, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (is_movable(element)) {
            g_hash_table_insert(ids, (gpointer)xml_id(element), element);
        }
        if (!xml_is(element, "primitive")) {
            index_resources(ids, element);
        }
    }
    return ids;
}

void change_words(const xmlNode *before, const xmlNode *after, GHashTable *declared, change_part_fn fn,
                  void *arg)
{
    g_autoptr(GHashTable) old_ids = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) new_ids = g_hash_table_new(g_str_hash, g_str_equal);
    const struct change change = {declared, index_resources(old_ids, xml_first(before, "resources")),
                                  index_resources(new_ids, xml_first(after, "resources")), fn, arg};

    secret_declared_by_references(declared, before);
    secret_declared_by_references(declared, after);
    compare(&change, before, after);
}
