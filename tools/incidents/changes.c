/* A change of the configuration as an event, and the texts of events. Pure. */
#include "config.h"
#include "tools/incidents/incidents.h"

#include "cib/document/change_words.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"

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
    g_autofree char *line = printable_line(text, characters);

    xml_set(event, name, line);
}

static void add_part(const struct change_part *part, void *change)
{
    if (part->is_detail) {
        return;
    }
    if (xmlChildElementCount(change) < MAX_PARTS) {
        event_set_text(xml_add(change, "part"), "text", part->text);
    } else {
        xml_set_int(change, "more", event_number(change, "more") + 1);
    }
}

xmlNode *change_event(const xmlNode *before, const xmlNode *cib, GHashTable *declared, long long now)
{
    XML_AUTO xmlNode *change = xml_new("change");

    change_words(before, xml_first(cib, "configuration"), declared, add_part, change);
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
