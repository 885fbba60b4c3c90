/* Finds and applies the differences between two configurations (delta.h). Pure.
 *
 * An <element key="..."> of a delta stands for one element of the configuration. Its <from> has the
 * attributes that the element had, and its <to> those that it gets. With only <to> the element is created,
 * with only <from> it is deleted, and with neither only something below it changes. */
#include "config.h"
#include "tools/configuration/delta.h"

#include "cib/document/compare.h"
#include "lib/common/text.h"

#define MOST_NAMED 5 /* of the elements that have changed since */

/* The child elements of one parent, each with a key that names it among its siblings. */
struct children {
    GPtrArray *keys; /* in the order of the document */
    GHashTable *by_key;
};

static void children_clear(struct children *children)
{
    g_hash_table_unref(children->by_key);
    g_ptr_array_unref(children->keys);
}

#define CHILDREN_AUTO __attribute__((cleanup(children_clear)))

/* A setting goes by its name, because each tool gives it another id. */
static const char *own_name(const xmlNode *element)
{
    const char *name = xml_is(element, "nvpair") ? xml_get(element, "name") : xml_get(element, "uname");

    return text_or(name, text_or(xml_id(element), xml_get(element, "id-ref")));
}

/* Such as "primitive db" or "operations". A second sibling of that name is "operations #2". */
static struct children children_of(const xmlNode *parent)
{
    struct children children = {g_ptr_array_new_with_free_func(g_free),
                                g_hash_table_new(g_str_hash, g_str_equal)};
    g_autoptr(GHashTable) counts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    xml_foreach(child, parent, NULL) {
        g_autofree char *name = g_strjoin(" ", xml_name(child), own_name(child), NULL);
        unsigned n = GPOINTER_TO_UINT(g_hash_table_lookup(counts, name));
        char *key = g_strdup(name);

        while (g_hash_table_contains(children.by_key, key)) {
            g_free(key);
            n = MAX(n, 1) + 1;
            key = g_strdup_printf("%s #%u", name, n);
        }
        if (n > 0) {
            g_hash_table_insert(counts, g_steal_pointer(&name), GUINT_TO_POINTER(n));
        }
        g_ptr_array_add(children.keys, key);
        g_hash_table_insert(children.by_key, key, child);
    }
    return children;
}

static xmlNode *child_named(const struct children *children, const char *key)
{
    return g_hash_table_lookup(children->by_key, key);
}

/* The keys that the filter has too, in their order, as one text. */
static char *order_of(const GPtrArray *keys, GHashTable *filter)
{
    GString *order = g_string_new(NULL);

    for (guint i = 0; i < keys->len; i++) {
        if (g_hash_table_contains(filter, keys->pdata[i])) {
            g_string_append_printf(order, "%s;", (const char *)keys->pdata[i]);
        }
    }
    return g_string_free(order, FALSE);
}

static const char *kind_of(const xmlNode *element)
{
    return xml_is(element->parent, "resources") ? "resource" : xml_name(element);
}

static gint by_kind(gconstpointer a, gconstpointer b, gpointer children)
{
    return strcmp(kind_of(child_named(children, *(char *const *)a)),
                  kind_of(child_named(children, *(char *const *)b)));
}

/* As order_of(), but alike wherever siblings of different kinds stand among each other. */
static char *order_within_kinds(const struct children *children, GHashTable *filter)
{
    g_autoptr(GPtrArray) keys = g_ptr_array_new();

    g_ptr_array_extend(keys, children->keys, NULL, NULL);
    g_ptr_array_sort_with_data(keys, by_kind, (gpointer)children);
    return order_of(keys, filter);
}

/* It means nothing whether a group has its meta-attributes before or after its members, and crmsh moves them.
 * But a new element is placed after a sibling of any kind, so then all must be in their order. */
static bool needs_new_order(const struct children *old, const struct children *new)
{
    bool has_new = false;

    for (guint i = 0; i < new->keys->len; i++) {
        has_new = has_new || child_named(old, new->keys->pdata[i]) == NULL;
    }
    g_autofree char *one = has_new ? order_of(old->keys, new->by_key) : order_within_kinds(old, new->by_key);
    g_autofree char *other =
        has_new ? order_of(new->keys, old->by_key) : order_within_kinds(new, old->by_key);

    return !same_text(one, other);
}

static bool has_attributes_of(const xmlNode *element, const xmlNode *other)
{
    for (const xmlAttr *a = other->properties; a != NULL; a = a->next) {
        if (!same_text(xml_get(element, (const char *)a->name), xml_attr_value(a))) {
            return false;
        }
    }
    return true;
}

static bool same_attributes(const xmlNode *a, const xmlNode *b)
{
    return a != NULL && b != NULL && has_attributes_of(a, b) && has_attributes_of(b, a);
}

/* ---- finding ---- */

static void describe_children(xmlNode *entry, const xmlNode *from, const xmlNode *to);

/* from or to is NULL for an element that comes or goes. follows: the key before it, "" for the first place,
 * or NULL if it stays where it is. */
static void describe(xmlNode *parent, const char *key, const xmlNode *from, const xmlNode *to,
                     const char *follows)
{
    if (follows == NULL && tree_equal(from, to)) {
        return;
    }
    xmlNode *entry = xml_add(parent, "element");

    xml_set(entry, "key", key);
    xml_set(entry, "follows", follows);
    if (!same_attributes(from, to)) {
        if (from != NULL) {
            xml_copy_attrs(xml_add(entry, "from"), from);
        }
        if (to != NULL) {
            xml_copy_attrs(xml_add(entry, "to"), to);
        }
    }
    describe_children(entry, from, to);
    if (follows == NULL && entry->children == NULL) {
        xml_free(entry);
    }
}

static void describe_children(xmlNode *entry, const xmlNode *from, const xmlNode *to)
{
    CHILDREN_AUTO struct children old = children_of(from), new = children_of(to);
    bool is_reordered = needs_new_order(&old, &new);

    if (is_reordered) {
        g_autofree char *old_order = order_of(old.keys, new.by_key);

        xml_set(entry, "order", old_order);
    }
    for (guint i = 0; i < old.keys->len; i++) {
        const char *key = old.keys->pdata[i];

        if (child_named(&new, key) == NULL) {
            describe(entry, key, child_named(&old, key), NULL, NULL);
        }
    }
    for (guint i = 0; i < new.keys->len; i++) {
        const char *key = new.keys->pdata[i], *previous = i > 0 ? new.keys->pdata[i - 1] : "";
        bool is_placed = is_reordered || child_named(&old, key) == NULL;

        describe(entry, key, child_named(&old, key), child_named(&new, key), is_placed ? previous : NULL);
    }
}

xmlNode *delta_between(const xmlNode *from, const xmlNode *to)
{
    xmlNode *delta = xml_new("delta");

    describe_children(delta, from, to);
    return delta;
}

static char *element_name(const char *key)
{
    return g_strndup(key, strcspn(key, " "));
}

bool delta_is_valid(const xmlNode *delta)
{
    g_autoptr(GHashTable) keys = g_hash_table_new(g_str_hash, g_str_equal);

    xml_foreach(entry, delta, "element") {
        const char *key = text_or(xml_get(entry, "key"), "");
        g_autofree char *name = element_name(key);

        if (xmlValidateNCName(BAD_CAST name, 0) != 0 || !g_hash_table_add(keys, (gpointer)key) ||
            !delta_is_valid(entry)) {
            return false;
        }
    }
    return delta != NULL;
}

static void collect_reordered(GPtrArray *keys, const xmlNode *parent)
{
    xml_foreach(entry, parent, "element") {
        if (xml_get(entry, "order") != NULL) {
            g_ptr_array_add(keys, g_strdup(xml_get(entry, "key")));
        }
        collect_reordered(keys, entry);
    }
}

GPtrArray *delta_reordered(const xmlNode *delta)
{
    GPtrArray *keys = g_ptr_array_new_with_free_func(g_free);

    collect_reordered(keys, delta);
    return keys;
}

/* ---- applying ---- */

/* It only holds other elements, and several writers share it: whoever needs it first creates it. */
static bool is_shared(const xmlNode *element)
{
    static const char *const sets[] = {"instance_attributes", "meta_attributes", "cluster_property_set",
                                       "utilization",         "operations",      NULL};

    return g_strv_contains(sets, xml_name(element)) || xml_is(element->parent, "configuration");
}

/* Such as "target-role of primitive db". */
static void add_conflict(GPtrArray *conflicts, const xmlNode *entry)
{
    const char *key = text_or(xml_get(entry, "key"), "configuration");
    const char *owner = g_str_has_prefix(key, "nvpair ") ? xml_get(entry->parent->parent, "key") : NULL;

    g_ptr_array_add(conflicts, owner != NULL ? g_strdup_printf("%s of %s", key + strlen("nvpair "), owner)
                                             : g_strdup(key));
}

static bool is_as_found(const xmlNode *element, const xmlNode *from, const xmlNode *to)
{
    if (from != NULL) {
        return same_attributes(element, from);
    }
    if (to != NULL) {
        return element == NULL || (is_shared(element) && same_attributes(element, to));
    }
    return element != NULL;
}

static void set_attributes(xmlNode *element, const xmlNode *to)
{
    for (xmlAttr *a = element->properties, *next = NULL; a != NULL; a = next) {
        next = a->next;
        if (xml_get(to, (const char *)a->name) == NULL) {
            xmlRemoveProp(a);
        }
    }
    xml_copy_attrs(element, to);
}

/* False: the element that it is to follow is gone, and so it stays where it is. */
static bool place(xmlNode *element, const struct children *siblings, const char *follows)
{
    xmlNode *previous = child_named(siblings, follows), *first = xml_first(element->parent, NULL);

    if (previous != NULL && previous != element) {
        xmlAddNextSibling(previous, element);
    } else if (follows[0] == '\0' && first != element) {
        xmlAddPrevSibling(first, element);
    }
    return previous != NULL || follows[0] == '\0';
}

static void apply_children(xmlNode *parent, const xmlNode *entries, GPtrArray *conflicts);

static void apply_entry(xmlNode *parent, struct children *siblings, const xmlNode *entry,
                        GPtrArray *conflicts)
{
    const char *key = xml_get(entry, "key"), *follows = xml_get(entry, "follows");
    const xmlNode *from = xml_first(entry, "from"), *to = xml_first(entry, "to");
    xmlNode *element = child_named(siblings, key);
    bool is_unchanged = is_as_found(element, from, to);

    if (element == NULL && to != NULL) {
        g_autofree char *name = element_name(key);

        element = xml_add(parent, name);
        g_hash_table_insert(siblings->by_key, (gpointer)key, element);
    }
    if (element == NULL) {
        add_conflict(conflicts, entry);
        return;
    }
    if (to != NULL) {
        set_attributes(element, to);
    }
    /* In a group and in a set of a constraint, the place decides what starts first. */
    if (follows != NULL && !place(element, siblings, follows)) {
        is_unchanged = is_unchanged && !xml_is(parent, "group") && !xml_is(parent, "resource_set");
    }
    apply_children(element, entry, conflicts);
    bool is_deleted = from != NULL && to == NULL, has_more = xml_first(element, NULL) != NULL;

    if (is_deleted && !(has_more && is_shared(element))) {
        is_unchanged = is_unchanged && !has_more;
        g_hash_table_remove(siblings->by_key, key);
        xml_free(element);
    }
    if (!is_unchanged) {
        add_conflict(conflicts, entry);
    }
}

/* Whether the children that the entries move are still in the order that the delta has found. */
static bool has_order(const struct children *children, const xmlNode *entries)
{
    g_autoptr(GHashTable) moved = g_hash_table_new(g_str_hash, g_str_equal);

    xml_foreach(entry, entries, "element") {
        if ((xml_first(entry, "from") != NULL) == (xml_first(entry, "to") != NULL)) {
            g_hash_table_add(moved, (gpointer)xml_get(entry, "key"));
        }
    }
    g_autofree char *order = order_of(children->keys, moved);

    return same_text(order, xml_get(entries, "order"));
}

static void apply_children(xmlNode *parent, const xmlNode *entries, GPtrArray *conflicts)
{
    CHILDREN_AUTO struct children children = children_of(parent);

    if (xml_get(entries, "order") != NULL && !has_order(&children, entries)) {
        add_conflict(conflicts, entries);
    }
    xml_foreach(entry, entries, "element") {
        apply_entry(parent, &children, entry, conflicts);
    }
}

GPtrArray *delta_apply(xmlNode *configuration, const xmlNode *delta)
{
    GPtrArray *conflicts = g_ptr_array_new_with_free_func(g_free);

    apply_children(configuration, delta, conflicts);
    return conflicts;
}

char *delta_conflicts_text(const GPtrArray *names)
{
    GString *list = g_string_new(NULL);

    for (guint i = 0; i < MIN(names->len, MOST_NAMED); i++) {
        g_string_append_printf(list, "%s%s", i > 0 ? ", " : "", (const char *)names->pdata[i]);
    }
    if (names->len > MOST_NAMED) {
        g_string_append_printf(list, " and %u more", names->len - MOST_NAMED);
    }
    return g_string_free(list, FALSE);
}
