/* Applying updates that came back from, or were sent to, the process group (messaging.md §5.7). */
#include "config.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/config/acl_user.h"
#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"

static bool is_one(const xmlNode *msg, const char *name)
{
    long long value = 0;

    return xml_get_int(msg, name, &value) == 0 && value == 1;
}

const char *value_shown(const char *attribute, const char *text)
{
    return text != NULL ? secret_node_attribute_shown(attribute, text) : "(unset)";
}

/* Our own value wins over what another node remembers of it. */
static void insist(attrd_t *a, const struct origin *origin, const struct attribute *attribute,
                   const struct value *value)
{
    XML_AUTO xmlNode *sync = xml_new("sync");

    xml_set(sync, "task", "sync-response");
    xml_set(sync, "attr_as_of", origin->mark);
    value_to_xml(sync, attribute, value, false);
    log_notice("%s[%s]: local value '%s' takes priority over that of the writer", attribute->name,
               value->node, value_shown(attribute->name, value->current));
    send_message(a, NULL, sync);
}

void note_shutdown(attrd_t *a, const struct attribute *attribute, const struct value *value)
{
    if (strcasecmp(value->node, a->own_name) == 0 && strcmp(attribute->name, "shutdown") == 0) {
        a->shutdown_requested = value->current != NULL && strcmp(value->current, "0") != 0;
    }
}

static void change_value(attrd_t *a, const peer_t *from, struct attribute *attribute, struct value *value,
                         const char *text)
{
    char delay[24] = "no";

    if (attribute->dampening > 0) {
        snprintf(delay, sizeof(delay), "%ums", attribute->dampening);
    }
    log_notice("Setting %s[%s]: %s -> %s | from %s with %s write delay", attribute->name, value->node,
               value_shown(attribute->name, value->current), value_shown(attribute->name, text),
               from->name != NULL ? from->name : "unknown peer", delay);
    g_free(value->current);
    value->current = g_strdup(text);
    attribute->changed = true;
    note_shutdown(a, attribute, value);
    if (attribute->dampening > 0) {
        attribute->timer_running = true;
        attribute->retry_timer = false;
        a->ops->arm(a->arg, attribute->name, attribute->dampening);
    } else {
        write_or_elect(a, attribute);
    }
}

static void learn_node_id(attrd_t *a, struct value *value, const xmlNode *msg)
{
    long long id = 0;

    /* From Pacemaker 3.0.1 it is the XML id: a remote node's name, which may look like a number. */
    if (is_one(msg, "attr_is_remote")) {
        return;
    }
    if (value->remote || value->node_id != 0 || xml_get_int(msg, "attr_host_id", &id) != 0 || id <= 0 ||
        id > UINT32_MAX) {
        return;
    }
    value->node_id = (uint32_t)id;
    peers_get(a->peers, value->node_id, value->node);
    log_trace("Learned id %u of node %s", (unsigned)value->node_id, value->node);
    if (attrd_is_writer(a)) {
        write_attributes(a, false, false);
    }
}

static void note_protocol(attrd_t *a, const struct attribute *attribute, const struct value *value,
                          const char *text)
{
    if (strcmp(attribute->name, PROTOCOL_ATTRIBUTE) != 0 || text == NULL) {
        return;
    }
    int version = (int)int_parse(text, -1);

    if (version > 0 && (a->minimum_protocol == -1 || version < a->minimum_protocol)) {
        a->minimum_protocol = version;
        log_trace("Set minimum attribute protocol version to %d because of %s", version, value->node);
    }
}

/* May another manager tell us this value of our own node? */
static bool may_learn(const attrd_t *a, bool known, const struct value *value)
{
    return a->respawned && (!known || value->recovered);
}

/* What is remembered elsewhere, against what is known here; false: ours stays. */
static bool prevails(attrd_t *a, const struct origin *origin, const struct attribute *attribute,
                     struct value *value, bool known, const xmlNode *msg)
{
    bool equal = same_value(value->current, xml_get(msg, "attr_value"));

    if (!equal && strcasecmp(value->node, a->own_name) == 0 && !may_learn(a, known, value)) {
        insist(a, origin, attribute, value);
        value->seen = true;
        return false;
    }
    if (known && !value->recovered && xml_get(msg, "attr_recovered") != NULL) {
        return false;                   /* and we tell ours */
    }
    if (known && value->as_of > origin->as_of) {
        value->seen = true;             /* the sender has got the newer one, too */
        return false;
    }
    return true;
}

/* A value is unset for the sender, but maybe not in the CIB. The sender may have seen it there. */
static void learn_unset(attrd_t *a, struct attribute *attribute, const xmlNode *msg)
{
    if (attrd_is_writer(a) && is_deleted(attribute) && !is_one(msg, "attr_in_cib")) {
        look_for_deleted(a);
    } else {
        attribute->changed = true;
        write_or_elect(a, attribute);
    }
}

static void apply_to_node(attrd_t *a, const struct origin *origin, struct attribute *attribute,
                          const xmlNode *msg, const char *node)
{
    const char *text = xml_get(msg, "attr_value");
    bool remote = is_one(msg, "attr_is_remote"), known = value_find(attribute, node) != NULL;

    if (origin->sync && !known && departed_since(a, node, origin)) {
        return;
    }
    if (remote) {
        peers_get_remote(a->peers, node);
    }
    struct value *value = value_get(attribute, node, remote);

    if (origin->sync && !known && strcasecmp(node, a->own_name) == 0) {
        a->orphan = false;
    }
    if (!origin->sync || prevails(a, origin, attribute, value, known, msg)) {
        if (!same_value(value->current, text)) {
            change_value(a, origin->from, attribute, value, text);
        } else if (origin->sync && !known) {
            learn_unset(a, attribute, msg);
        } else if (is_one(msg, "attrd_is_force_write") && attribute->dampening > 0) {
            attribute->force_write = true;
        }
        value->as_of = origin->as_of;
        value->recovered = false;
        value->seen = true;
    }
    if (origin->sync && same_name(origin->from->name, node)) {
        value->confirmed_at = a->position;
    }
    learn_node_id(a, value, msg);
    note_protocol(a, attribute, value, text);
}

/* Take the dampening of a message that carries one. False: the message is invalid. */
static bool apply_dampening(attrd_t *a, struct attribute *attribute, const xmlNode *msg)
{
    const char *text = xml_get(msg, "attr_dampening");
    int64_t ms = text != NULL ? msec_parse(text) : -1;

    if (ms < 0 || ms > INT32_MAX) {
        log_warn("Could not update %s: invalid delay %s", attribute->name, text != NULL ? text : "(none)");
        return false;
    }
    if (attribute->dampening != (unsigned)ms) {
        log_notice("Setting write delay of %s: %u ms -> %u ms", attribute->name, attribute->dampening,
                   (unsigned)ms);
        attribute->dampening = (unsigned)ms;
        if (attribute->timer_running) {
            a->ops->cancel(a->arg, attribute->name);
            attribute->timer_running = attribute->retry_timer = false;
        }
        write_or_elect(a, attribute);
    }
    return true;
}

/* Upstream's nodes pass on a user's update unchecked, and the attribute is then written with that user's
 * rights. Those must not keep a later update of root out of the CIB. */
static void lift_limits(struct attribute *attribute, const xmlNode *msg)
{
    if (acl_binds(attribute->user) && !acl_binds(xml_get(msg, "attr_user"))) {
        g_clear_pointer(&attribute->user, g_free);
    }
}

static void apply_one(attrd_t *a, const struct origin *origin, xmlNode *msg)
{
    const char *name = xml_get(msg, "attr_name"), *task = xml_get(msg, "task");
    const char *node = xml_get(msg, "attr_host");
    bool delay_only = task != NULL && strcmp(task, "update-delay") == 0;
    bool with_delay = task == NULL || delay_only || strcmp(task, "update-both") == 0;
    struct attribute *attribute = attribute_find(a, name);

    if (name == NULL) {
        log_warn("Ignoring an update without attribute name from %s",
                 origin->from->name != NULL ? origin->from->name : "unknown peer");
        return;
    }
    if (attribute == NULL && delay_only) {
        log_warn("Could not update %s: attribute does not exist", name);
        return;
    }
    if (attribute == NULL) {
        attribute = attribute_create(a, msg);
    }
    if (attribute == NULL || (with_delay && !apply_dampening(a, attribute, msg)) || delay_only) {
        return;
    }
    if (!origin->sync && node != NULL) {
        lift_limits(attribute, msg);
    }
    if (node != NULL) {
        apply_to_node(a, origin, attribute, msg, node);
        return;
    }
    GPtrArray *nodes = node_names(attribute);

    xml_unset(msg, "attr_host_id");
    for (guint i = 0; i < nodes->len; i++) {
        apply_to_node(a, origin, attribute, msg, nodes->pdata[i]);
    }
    g_ptr_array_free(nodes, TRUE);
}

/* A part of a batch has what the whole has, unless it says otherwise. */
static void inherit(xmlNode *part, const xmlNode *whole)
{
    for (const xmlAttr *attr = whole->properties; attr != NULL; attr = attr->next) {
        const char *name = (const char *)attr->name;

        if (xml_get(part, name) == NULL) {
            xml_set(part, name, xml_get(whole, name));
        }
    }
}

void apply_message(attrd_t *a, const struct origin *origin, xmlNode *msg)
{
    if (origin->sync) {
        xml_foreach(entry, msg, NULL) {
            apply_one(a, origin, entry);
        }
        return;
    }
    if (xml_first(msg, NULL) == NULL) {
        apply_one(a, origin, msg);
        return;
    }
    xml_foreach(part, msg, "op") {
        inherit(part, msg);
        apply_one(a, origin, part);
    }
}
