/* The record of a change, and how the change is taken back (undo.h). Pure. */
#include "config.h"
#include "tools/configuration/undo.h"

#include "lib/common/config/node_records.h"
#include "lib/common/text.h"
#include "tools/configuration/delta.h"

#define RECORD_VERSION 1

/* What the daemons record of a node is not the user's to take back. */
static void drop_node_records(xmlNode *entries, bool is_in_nodes)
{
    for (xmlNode *entry = xml_first(entries, "element"), *next = NULL; entry != NULL; entry = next) {
        const char *key = text_or(xml_get(entry, "key"), "");

        next = xml_next(entry, "element");
        if (is_in_nodes && g_str_has_prefix(key, "nvpair ") &&
            node_attribute_is_record(strchr(key, ' ') + 1)) {
            xml_free(entry);
        } else if (is_in_nodes || same_text(key, "nodes")) {
            drop_node_records(entry, true);
        }
    }
}

xmlNode *undo_record_new(const xmlNode *before, const xmlNode *after, const char *command, long long now)
{
    xmlNode *record = xml_new("undo");

    xml_set_int(record, "version", RECORD_VERSION);
    xml_set(record, "command", command);
    xml_set_int(record, "at", now);
    xml_add_taken(record, delta_between(after, before));
    return record;
}

xmlNode *undo_record_parse(const char *text, char **error)
{
    XML_AUTO xmlNode *record = xml_parse_strict(text, strlen(text), NULL);
    int version = xml_is(record, "undo") ? xml_int_or(record, "version", 0) : 0;

    if (version > RECORD_VERSION) {
        *error = g_strdup("a later release of Quorate has written it");
        return NULL;
    }
    if (version < 1 || xml_get(record, "command") == NULL || !delta_is_valid(xml_first(record, "delta"))) {
        *error = g_strdup("it is damaged");
        return NULL;
    }
    drop_node_records(xml_first(record, "delta"), false);
    return g_steal_pointer(&record);
}

bool undo_record_is_empty(const xmlNode *record)
{
    return xml_first(xml_first(record, "delta"), "element") == NULL;
}

xmlNode *undo_record_revert(const xmlNode *record, const xmlNode *present, char **error)
{
    const xmlNode *delta = xml_first(record, "delta");
    const char *command = xml_get(record, "command");

    if (undo_record_is_empty(record)) {
        *error = g_strdup_printf("Your last change, `quorate %s`, has left nothing in the configuration that "
                                 "could be taken back.",
                                 command);
        return NULL;
    }
    XML_AUTO xmlNode *reverted = xml_copy(present);
    g_autoptr(GPtrArray) conflicts = delta_apply(reverted, delta);

    if (conflicts->len > 0) {
        g_autofree char *list = delta_conflicts_text(conflicts);

        *error = g_strdup_printf("This has changed since your `quorate %s`: %s.", command, list);
        return NULL;
    }
    return g_steal_pointer(&reverted);
}
