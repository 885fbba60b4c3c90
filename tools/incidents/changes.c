/* What differs between two configurations, in words and without secrets. Pure. */
#include "config.h"
#include "tools/incidents/incidents.h"

#include "pacemaker/common/config/secrets.h"
#include "pacemaker/common/text.h"

#define MAX_TEXT 300 /* characters */
#define MAX_PARTS 40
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

void event_set_text(xmlNode *event, const char *name, const char *text)
{
    event_set_long_text(event, name, text, MAX_TEXT);
}

void event_set_long_text(xmlNode *event, const char *name, const char *text, unsigned characters)
{
    if (text == NULL || *text == '\0') {
        return;
    }
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    GString *kept = g_string_new(NULL);
    const char *c = valid;

    for (unsigned n = 0; *c != '\0' && n < characters; c = g_utf8_next_char(c), n++) {
        gunichar character = g_utf8_get_char(c);

        g_string_append_unichar(kept, g_unichar_isprint(character) ? character : ' ');
    }
    g_string_append(kept, *c != '\0' ? "..." : "");
    xml_set(event, name, kept->str);
    g_string_free(kept, TRUE);
}

/* The comparison of two configurations. */
struct change {
    xmlNode *xml;
    GHashTable *declared; /* secrets.h */
};

static const char *shown(const struct change *change, const xmlNode *element, const char *attribute)
{
    const char *value = xml_get(element, attribute);

    return value == NULL                                            ? "(unset)"
           : secret_attribute(element, attribute, change->declared) ? SECRET_MASK
                                                                    : value;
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
    if (xml_is(element, "nvpair")) {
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
}

/* Takes the text. */
static void add_part(const struct change *change, GString *text)
{
    if (xmlChildElementCount(change->xml) < MAX_PARTS) {
        event_set_text(xml_add(change->xml, "part"), "text", text->str);
    } else {
        xml_set_int(change->xml, "more", event_number(change->xml, "more") + 1);
    }
    g_string_free(text, TRUE);
}

/* Every cleanup sets it. */
static bool is_noise(const xmlNode *element)
{
    return xml_is(element, "nvpair") && same_text(xml_get(element, "name"), "last-lrm-refresh");
}

static void tell_whole(const struct change *change, const xmlNode *element, const char *verb)
{
    if (is_set(element) || (element->properties == NULL && xml_first(element, NULL) != NULL)) {
        xml_foreach(child, element, NULL) {
            tell_whole(change, child, verb);
        }
        return;
    }
    if (is_noise(element)) {
        return;
    }
    GString *text = g_string_new(verb);
    const char *separator = ": ";

    append_name(text, element);
    if (xml_is(element, "nvpair")) {
        g_string_append_printf(text, ": %s", shown(change, element, "value"));
        add_part(change, text);
        return;
    }
    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        if (!same_text((const char *)a->name, "id")) {
            g_string_append_printf(text, "%s%s=%s", separator, a->name,
                                   shown(change, element, (const char *)a->name));
            separator = " ";
        }
    }
    add_part(change, text);
    xml_foreach(child, element, "primitive") {
        tell_whole(change, child, verb);
    }
}

static void compare_attribute(const struct change *change, const xmlNode *old, const xmlNode *new,
                              const char *name)
{
    if (same_text(xml_get(old, name), xml_get(new, name)) || is_noise(new)) {
        return;
    }
    GString *text = g_string_new("changed ");

    if (!xml_is(new, "nvpair") || !same_text(name, "value")) {
        g_string_append_printf(text, "%s of ", name);
    }
    append_name(text, new);
    if (secret_attribute(old, name, change->declared) || secret_attribute(new, name, change->declared)) {
        g_string_append(text, ": " SECRET_MASK);
    } else {
        g_string_append_printf(text, " from %s to %s", shown(change, old, name), shown(change, new, name));
    }
    add_part(change, text);
}

static char *key_of(const xmlNode *element)
{
    return g_strconcat(xml_name(element), " ", xml_id(element), NULL);
}

static void compare(const struct change *change, const xmlNode *old, const xmlNode *new);

static void compare_children(const struct change *change, const xmlNode *old, const xmlNode *new)
{
    g_autoptr(GHashTable) places = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) unmatched = g_ptr_array_new();
    unsigned latest = 0;
    bool reordered = false;

    xml_foreach(child, old, NULL) {
        g_ptr_array_add(unmatched, child);
        g_hash_table_insert(places, key_of(child), GUINT_TO_POINTER(unmatched->len));
    }
    xml_foreach(child, new, NULL) {
        g_autofree char *key = key_of(child);
        unsigned place = GPOINTER_TO_UINT(g_hash_table_lookup(places, key));

        if (place == 0 || unmatched->pdata[place - 1] == NULL) {
            tell_whole(change, child, "added ");
            continue;
        }
        compare(change, g_steal_pointer(&unmatched->pdata[place - 1]), child);
        reordered = reordered || place < latest;
        latest = place;
    }
    for (unsigned i = 0; i < unmatched->len; i++) {
        if (unmatched->pdata[i] != NULL) {
            tell_whole(change, unmatched->pdata[i], "removed ");
        }
    }
    if (reordered && (xml_is(new, "group") || xml_is(new, "resource_set"))) {
        GString *text = g_string_new("changed the order in ");

        append_name(text, new);
        add_part(change, text);
    }
}

static void compare(const struct change *change, const xmlNode *old, const xmlNode *new)
{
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

xmlNode *change_event(const xmlNode *before, const xmlNode *cib, GHashTable *declared, long long now)
{
    XML_AUTO xmlNode *change = xml_new("change");

    compare(&(struct change){change, declared}, before, xml_first(cib, "configuration"));
    if (xml_first(change, "part") == NULL) {
        return NULL;
    }
    xml_set_int(change, "at", now);
    xml_setf(change, "version", "%lld.%lld", event_number(cib, "admin_epoch"), event_number(cib, "epoch"));
    event_set_text(change, "user", xml_get(cib, "update-user"));
    event_set_text(change, "client", xml_get(cib, "update-client"));
    event_set_text(change, "origin", xml_get(cib, "update-origin"));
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

bool has_fence_delay(const xmlNode *xml)
{
    static const char *const names[] = {"pcmk_delay_base", "pcmk_delay_max", "priority-fencing-delay",
                                        "delay", NULL};

    xml_foreach(child, xml, NULL) {
        if (has_fence_delay(child)) {
            return true;
        }
    }
    return xml_is(xml, "nvpair") && g_strv_contains(names, text_or(xml_get(xml, "name"), "")) &&
           strpbrk(text_or(xml_get(xml, "value"), ""), "123456789") != NULL;
}
