/* Managers that go and come back. The values of a node end with it, but not with its manager alone: the
 * others keep them aside, and the new manager says whether it replaces one that died. For those whom nobody
 * else can tell, it reads the CIB. */
#include "config.h"

#include <string.h>
#include <strings.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"

struct node {
    attrd_t *a;
    const char *name;
    bool respawned;
    bool spoke;                 /* its manager did since it came: what we had kept aside before is not true */
};

static gboolean keep_aside(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    const struct node *node = arg;
    struct value *value = value_find(attribute, node->name);

    if (node->spoke) {
        g_tree_remove(attribute->left, node->name);
    }
    if (value != NULL) {
        struct value *copy = value_copy(value);

        g_tree_replace(attribute->left, copy->node, copy);
        g_tree_remove(attribute->values, node->name);
    }
    return FALSE;
}

void node_left(attrd_t *a, const char *node)
{
    const struct attribute *protocol = attribute_find(a, PROTOCOL_ATTRIBUTE);
    char *name = g_strdup(node);
    struct node left = {.name = name, .spoke = protocol != NULL && value_find(protocol, name) != NULL};

    log_notice("Removing all %s attributes for peer loss", name);
    g_tree_foreach(a->attributes, keep_aside, &left);
    note_departure(a, name);
    g_free(name);
}

/* Back to what it was, or gone, also from the CIB: a write may have been under way when the node left. */
static gboolean settle(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    const struct node *node = arg;
    struct value *left = g_tree_lookup(attribute->left, node->name);

    if (left == NULL) {
        return FALSE;
    }
    attribute->changed = true;
    if (!node->respawned) {
        left->ended = true;
        return FALSE;
    }
    if (value_find(attribute, node->name) == NULL && strcmp(attribute->name, PROTOCOL_ATTRIBUTE) != 0) {
        struct value *value = value_copy(left);

        value->as_of = node->a->position;
        g_tree_insert(attribute->values, value->node, value);
    }
    g_tree_remove(attribute->left, node->name);
    return FALSE;
}

void node_returned(attrd_t *a, const char *name, bool respawned)
{
    struct node node = {.a = a, .name = name, .respawned = respawned};

    if (strcasecmp(name, a->own_name) == 0) {
        return;
    }
    node_back(a, name);
    g_tree_foreach(a->attributes, settle, &node);
    if (attrd_is_writer(a)) {
        write_attributes(a, false, false);
        if (respawned) {
            sync_later(a, NULL);    /* managers that started meanwhile had nothing to keep aside */
        }
    }
}

/* ---- what the CIB says ---- */

bool is_attribute_set(const xmlNode *element)
{
    return xml_is(element, "instance_attributes") || xml_is(element, "utilization");
}

/* The attribute of a pair there; created when need be. NULL: there are too many, or ids are missing. */
struct attribute *attribute_in_cib(attrd_t *a, const char *uuid, const xmlNode *set, const xmlNode *pair)
{
    const char *name = xml_get(pair, "name");
    struct attribute *attribute = attribute_find(a, name);

    if (attribute != NULL || name == NULL || uuid == NULL || xml_id(set) == NULL || xml_id(pair) == NULL) {
        return attribute;
    }
    XML_AUTO xmlNode *msg = xml_new("attribute");

    xml_set(msg, "attr_name", name);
    xml_set(msg, "attr_set", is_usual_id(xml_id(set), "status", uuid) ? NULL : xml_id(set));
    xml_set(msg, "attr_set_type", (const char *)set->name);
    xml_set(msg, "attr_key", is_usual_id(xml_id(pair), xml_id(set), name) ? NULL : xml_id(pair));
    return attribute_create(a, msg);
}

/* What we wrote while the controllers had erased the node's state has an id only. */
static const char *node_of(const attrd_t *a, const xmlNode *state)
{
    const char *name = xml_get(state, "uname");

    return name == NULL && xml_get_unsigned(state, "id") == a->own_id ? a->own_name : name;
}

static void take_value(attrd_t *a, const xmlNode *state, const xmlNode *set, const xmlNode *pair)
{
    const char *node = node_of(a, state), *text = xml_get(pair, "value");
    bool remote = xml_get_true(state, "remote_node");
    struct attribute *attribute = text != NULL ? attribute_in_cib(a, xml_id(state), set, pair) : NULL;

    if (attribute == NULL || value_find(attribute, node) != NULL) {
        return;
    }
    if (remote) {
        peers_get_remote(a->peers, node);
    }
    struct value *value = value_get(attribute, node, remote);
    value->current = g_strdup(text);
    value->recovered = true;
    value->node_id = remote ? 0 : a->own_id;
    a->orphan = a->orphan && remote;
    note_shutdown(a, attribute, value);
}

void attrd_recover(attrd_t *a, const xmlNode *status)
{
    a->respawned = a->orphan = true;
    xml_foreach(state, status, "node_state") {
        const char *node = node_of(a, state);

        if (node == NULL || xml_id(state) == NULL
            || (strcasecmp(node, a->own_name) != 0 && !xml_get_true(state, "remote_node"))) {
            continue;
        }
        xml_foreach(set, xml_first(state, "transient_attributes"), NULL) {
            if (!is_attribute_set(set)) {
                continue;
            }
            xml_foreach(pair, set, "nvpair") {
                take_value(a, state, set, pair);
            }
        }
    }
}
