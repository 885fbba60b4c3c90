/* Values of this node that are in the CIB, although no attribute manager knows them.
 *
 * 1. A node has a transient attribute, such as "shutdown". Another partition, or an administrator, keeps a
 *    copy of the CIB from that time.
 * 2. The node restarts, which ends its attributes.
 * 3. The copy replaces the CIB and brings the value back. A stale "shutdown" would stop the node.
 *
 * The node's own manager knows which values it has, so it has the writer remove the others
 * (test_stale_value_in_the_cib). All scenarios named here are in tests/unit/pacemaker/test_attrd.c. */
#include "config.h"

#include <string.h>
#include "lib/common/config/cib_clients.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_private.h"

#define DIRECT_MAX 10000u

static void note_direct(attrd_t *a, const xmlNode *xml)
{
    const char *name = xml_get(xml, "name"), *value = xml_get(xml, "value");

    if (xml_is(xml, "nvpair") && name != NULL && value != NULL &&
        (g_hash_table_size(a->direct) < DIRECT_MAX || g_hash_table_contains(a->direct, name))) {
        bool is_new = g_hash_table_replace(a->direct, g_strdup(name), g_strdup(value));

        if (is_new && g_hash_table_size(a->direct) == DIRECT_MAX) {
            log_warn("%u attributes of this node were written directly into the CIB: further ones may be "
                     "removed as stale",
                     DIRECT_MAX);
        }
    }
    xml_foreach(child, xml, NULL) {
        note_direct(a, child);
    }
}

/* 1. A client writes a value of this node into the status with cibadmin, so no manager hears of it.
 * 2. The next comparison would remove that value as stale. So such edits are remembered.
 * Scenario: test_value_that_was_written_directly. */
static void note_own_values(attrd_t *a, const xmlNode *patch)
{
    g_autofree char *own = g_strdup_printf("/cib/status/node_state[@id='%u']", (unsigned)a->own_id);

    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");

        if (path != NULL && g_str_has_prefix(path, own)) {
            note_direct(a, change);
        }
    }
}

/* uuid: of the node whose state the element is in. */
static void adopt_value(attrd_t *a, const char *uuid, const xmlNode *pair)
{
    const peer_t *peer = peers_find_uuid(a->peers, uuid);
    struct attribute *attribute = attribute_find(a, xml_get(pair, "name"));
    struct value *value = attribute != NULL ? value_find(attribute, peer != NULL ? peer->name : uuid) : NULL;
    const char *text = xml_get(pair, "value");

    if (value == NULL || attribute->private || text == NULL || same_value(value->current, text)) {
        return;
    }
    XML_AUTO xmlNode *update = xml_new("update");

    log_notice("Taking over %s[%s]=%s from an edit of the CIB", attribute->name, value->node,
               value_shown(attribute->name, text));
    replace_text(&value->current, text);
    note_shutdown(a, attribute, value);
    xml_set(update, "task", "update");
    xml_set(update, "attr_name", attribute->name);
    xml_set(update, "attr_host", value->node);
    xml_set(update, "attr_is_remote", value->remote ? "1" : NULL);
    xml_set(update, "attr_value", text);
    send_message(a, NULL, update);
}

static void adopt_below(attrd_t *a, const char *uuid, const xmlNode *xml)
{
    if (xml_is(xml, "nvpair") && uuid != NULL) {
        adopt_value(a, uuid, xml);
    }
    xml_foreach(child, xml, NULL) {
        adopt_below(a, xml_is(xml, "node_state") ? xml_id(xml) : uuid, child);
    }
}

/* 1. The managers know a value, such as a standby that crm_standby has set.
 * 2. A client sets another value in the status, as "crm node online" does.
 * 3. The next write of that attribute, for any node, would undo the edit. So the writer takes the value over.
 * Scenario: test_edited_value_stays. */
static void adopt_values(attrd_t *a, const xmlNode *patch)
{
    static const char state[] = "/cib/status/node_state[@id='";

    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");

        if (path == NULL || !g_str_has_prefix(path, "/cib/status")) {
            continue;
        }
        const char *id = g_str_has_prefix(path, state) ? path + strlen(state) : NULL;
        g_autofree char *uuid = id != NULL ? g_strndup(id, strcspn(id, "'")) : NULL;

        adopt_below(a, uuid, change);
    }
}

static bool deletes_values(const xmlNode *patch)
{
    xml_foreach(change, patch, "change") {
        if (same_text(xml_get(change, "operation"), "delete") &&
            strstr(text_or(xml_get(change, "path"), ""), "/transient_attributes") != NULL) {
            return true;
        }
    }
    return false;
}

/* A replacement of the CIB or of its status may be a saved copy, so its values are not remembered. After
 * other edits from outside the writer writes all values again, as in Pacemaker 3.0, if the edit may have
 * deleted one that a service needs (test_edit_from_outside). */
void attrd_cib_changed(attrd_t *a, const xmlNode *notification, const xmlNode *patch)
{
    const char *client = xml_get(notification, "cib_clientname");
    const char *object = xml_get(notification, "cib_object_type");
    bool replaced = same_text(xml_get(notification, "cib_op"), "cib_replace");
    bool may_be_old = replaced && (same_text(object, "cib") || same_text(object, "status"));
    bool is_whole_cib = same_text(object, "cib"); /* a saved copy, whose status is not meant */
    bool may_have_lost = !replaced && !cib_is_trusted_name(client) && (is_whole_cib || deletes_values(patch));

    if (!cib_is_daemon_name(client) && !may_be_old) {
        note_own_values(a, patch);
        if (attrd_is_writer(a) && !is_whole_cib) {
            adopt_values(a, patch);
        }
    }
    if (may_have_lost || cib_edit_needs_repair(notification, patch)) {
        attrd_cib_replaced(a);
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
        if (!is_attribute_set(set)) {
            continue;
        }
        xml_foreach(pair, set, "nvpair") {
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

/* 1. Another node sets a value for this one, and the writer stores it.
 * 2. This manager reads the CIB before it has read the message with that value, so the value seems stale.
 * 3. So it sends a mark through the ring. When that is back, all earlier messages have been read.
 * Scenario: test_new_value_in_the_cib. */
void attrd_compare(attrd_t *a, const xmlNode *transient)
{
    attrd_check(a);
    forget_question(a);
    if (!a->shutting_down && !knows_all(a, transient)) {
        a->in_cib = xml_copy(transient);
        a->in_cib_mark = send_mark(a);
    }
}

/* Removes the value, with one exception.
 * 1. This node's attribute manager and its CIB manager die together, and no peer knows the values.
 * 2. The new attribute manager finds no status when it starts, so it is an orphan.
 * 3. The values that a later CIB brings are those of the manager that died, so it takes them over.
 * Scenario: test_manager_is_replaced_without_cib. */
static void settle(attrd_t *a, const xmlNode *set, const xmlNode *pair, xmlNode *sync)
{
    struct attribute *attribute = attribute_in_cib(a, xml_id(a->in_cib), set, pair);

    if (attribute == NULL) {
        return;
    }
    struct value *value = value_get(attribute, a->own_name, false);

    log_notice("%s %s[%s]: no node had its value '%s' from the CIB", a->orphan ? "Taking over" : "Unsetting",
               attribute->name, a->own_name, value_shown(attribute->name, xml_get(pair, "value")));
    value->current = a->orphan ? g_strdup(xml_get(pair, "value")) : NULL;
    value->recovered = a->orphan;
    value->node_id = a->own_id;
    value->as_of = a->position;
    note_shutdown(a, attribute, value);
    xml_set_int(value_to_xml(sync, attribute, value, false), "attr_in_cib", 1);
    attribute->changed = true;
    if (a->foreign_writer) {
        /* An upstream writer has never heard of the value. It would take the removal for no change, and
         * write nothing (test_stale_value_and_a_foreign_writer). */
        restore_value(a, attribute, a->own_name);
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
        if (!is_attribute_set(set)) {
            continue;
        }
        xml_foreach(pair, set, "nvpair") {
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

/* 1. This manager replaces one that has died, and compares the CIB before its peers have answered.
 * 2. All values of the node would seem stale, so settle_unknown() has ignored the first mark.
 * 3. The peers have now sent their values, and a new mark repeats the comparison.
 * Scenario: test_replaced_manager_compares_later. */
void now_informed(attrd_t *a)
{
    if (!a->informed && a->in_cib != NULL) {
        g_free(a->in_cib_mark);
        a->in_cib_mark = send_mark(a);
    }
    a->informed = true;
}
