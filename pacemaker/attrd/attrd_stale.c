/* Values of this node that the CIB has and no manager knows. They come with a copy of the CIB that others had
 * while they were apart, or that an administrator had kept; the node may have begun a new life since. A stale
 * "shutdown" would stop it. Its own manager knows best what it has, and has the writer remove the others. But
 * when it replaces one that died together with the CIB manager, they are what that one had. What a client
 * has written into the CIB directly in this life of the node is not stale. */
#include "config.h"

#include <string.h>
#include "pacemaker/attrd/attrd_private.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/xml.h"

#define DIRECT_MAX 10000u

static void note_direct(attrd_t *a, const xmlNode *xml)
{
    const char *name = xml_get(xml, "name"), *value = xml_get(xml, "value");

    if (xml_is(xml, "nvpair") && name != NULL && value != NULL &&
        (g_hash_table_size(a->direct) < DIRECT_MAX || g_hash_table_contains(a->direct, name))) {
        g_hash_table_replace(a->direct, g_strdup(name), g_strdup(value));
    }
    xml_foreach(child, xml, NULL) {
        note_direct(a, child);
    }
}

/* A replacement does not count: it may be a saved copy. */
void attrd_cib_changed(attrd_t *a, const char *client, const char *op, const xmlNode *patch)
{
    static const char *const edits[] = {"cib_create", "cib_modify", "cib_apply_diff", NULL};

    if (client == NULL || g_str_has_suffix(client, "attrd") || op == NULL || !g_strv_contains(edits, op)) {
        return;
    }
    g_autofree char *own = g_strdup_printf("/cib/status/node_state[@id='%u']", (unsigned)a->own_id);

    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");

        if (path != NULL && g_str_has_prefix(path, own)) {
            note_direct(a, change);
        }
    }
}

static bool is_known(const attrd_t *a, const xmlNode *pair)
{
    const char *name = xml_get(pair, "name"), *value = xml_get(pair, "value");
    const struct attribute *attribute = attribute_find(a, name);

    return name == NULL || value == NULL || g_strcmp0(g_hash_table_lookup(a->direct, name), value) == 0 ||
           (attribute != NULL && value_find(attribute, a->own_name) != NULL);
}

static bool knows_all(const attrd_t *a, const xmlNode *transient)
{
    xml_foreach(set, transient, NULL) {
        xml_foreach(pair, is_attribute_set(set) ? set : NULL, "nvpair") {
            if (!is_known(a, pair)) {
                return false;
            }
        }
    }
    return true;
}

static void forget_question(attrd_t *a)
{
    xml_free(a->in_cib);
    g_free(a->in_cib_mark);
    a->in_cib = NULL;
    a->in_cib_mark = NULL;
}

/* What was written may still be on its way to us: that is known when a mark that we send now is back. */
void attrd_compare(attrd_t *a, const xmlNode *transient)
{
    attrd_check(a);
    forget_question(a);
    if (!a->shutting_down && !knows_all(a, transient)) {
        a->in_cib = xml_copy(transient);
        a->in_cib_mark = send_mark(a);
    }
}

static void settle(attrd_t *a, const xmlNode *set, const xmlNode *pair, xmlNode *sync)
{
    struct attribute *attribute = attribute_in_cib(a, xml_id(a->in_cib), set, pair);

    if (attribute == NULL) {
        return;
    }
    struct value *value = value_get(attribute, a->own_name, false);

    log_notice("%s %s[%s]: no node had its value '%s' from the CIB", a->orphan ? "Taking over" : "Unsetting",
               attribute->name, a->own_name, xml_get(pair, "value"));
    value->current = a->orphan ? g_strdup(xml_get(pair, "value")) : NULL;
    value->recovered = a->orphan;
    value->node_id = a->own_id;
    value->as_of = a->position;
    note_shutdown(a, attribute, value);
    xml_set_int(value_to_xml(sync, attribute, value, false), "attr_in_cib", 1);
    attribute->changed = true;
    if (a->foreign_writer) {
        restore_value(a, attribute, a->own_name); /* it takes for unset already what it never heard of */
    } else {
        write_or_elect(a, attribute);
    }
}

void settle_unknown(attrd_t *a, const char *mark)
{
    if (a->in_cib == NULL || strcmp(mark, a->in_cib_mark) != 0 || (a->respawned && !a->informed)) {
        return;
    }
    XML_AUTO xmlNode *sync = xml_new("sync");

    xml_set(sync, "task", "sync-response");
    xml_set(sync, "attr_as_of", mark);
    xml_foreach(set, a->in_cib, NULL) {
        xml_foreach(pair, is_attribute_set(set) ? set : NULL, "nvpair") {
            if (!is_known(a, pair)) {
                settle(a, set, pair, sync);
            }
        }
    }
    a->orphan = false;
    if (xml_first(sync, NULL) != NULL) {
        send_message(a, NULL, sync);
    }
    forget_question(a);
}

/* Who replaces a manager that died has now heard what others know of that one. */
void now_informed(attrd_t *a)
{
    if (!a->informed && a->in_cib != NULL) {
        g_free(a->in_cib_mark);
        a->in_cib_mark = send_mark(a);
    }
    a->informed = true;
}
