/* What a user may ask of the attribute manager and the fencer, by the rights to the status section (cib.md
 * §9.8). Pure.
 *
 * A permission selects only what exists. So whatever a request would create is added to a copy of the CIB
 * before the permissions are applied. */
#include "config.h"
#include "cib/document/acl.h"

#include <errno.h>

#include "lib/common/text.h"

static xmlNode *child_with_id(xmlNode *parent, const char *name, const char *id)
{
    xmlNode *child = xml_find(parent, name, "id", id);

    if (child == nullptr) {
        child = xml_add(parent, name);
        xml_set(child, "id", id);
    }
    return child;
}

/* A name that no node has may still reach one, as the plug of a fence device does. So it counts as all nodes
 * and a new one. */
static GPtrArray *states_meant(xmlNode *status, const char *node)
{
    GPtrArray *states = g_ptr_array_new();

    xml_foreach(state, status, "node_state") {
        if (node != nullptr && same_name(xml_get(state, "uname"), node)) {
            g_ptr_array_add(states, state);
        }
    }
    if (states->len > 0) {
        return states;
    }
    if (node != nullptr || xml_first(status, "node_state") == nullptr) {
        xmlNode *fresh = xml_add(status, "node_state");

        xml_set(fresh, "id", node);
        xml_set(fresh, "uname", node);
    }
    xml_foreach(state, status, "node_state") {
        g_ptr_array_add(states, state);
    }
    return states;
}

/* With the ids that the attribute manager gives it. */
static xmlNode *add_pair(xmlNode *state, const xmlNode *attribute)
{
    const char *id = text_or(xml_id(state), ""), *name = xml_get(attribute, "name");
    const char *type = xml_get_true(attribute, "utilization") ? "utilization" : "instance_attributes";
    g_autofree char *usual_set = g_strconcat("status-", id, nullptr);
    const char *set_id = text_or(xml_get(attribute, "set"), usual_set);
    g_autofree char *pair_id = g_strdelimit(g_strconcat(set_id, "-", name, nullptr), ":#", '.');
    xmlNode *set = child_with_id(child_with_id(state, "transient_attributes", id), type, set_id);
    xmlNode *pair = xml_add(set, "nvpair");

    xml_set(pair, "id", pair_id);
    xml_set(pair, "name", name);
    xml_set(pair, "value", xml_get(attribute, "value"));
    return pair;
}

/* An attribute without a name stands for all that the node has, and for a new one. */
static void collect_pairs(GPtrArray *touched, xmlNode *state, const xmlNode *attribute)
{
    const char *name = xml_get(attribute, "name");
    guint before = touched->len;

    xml_foreach(set, xml_first(state, "transient_attributes"), nullptr) {
        xml_foreach(pair, set, "nvpair") {
            if (name == nullptr || same_text(xml_get(pair, "name"), name)) {
                g_ptr_array_add(touched, pair);
            }
        }
    }
    if (name == nullptr || touched->len == before) {
        g_ptr_array_add(touched, add_pair(state, attribute));
    }
}

static GPtrArray *touched_by(const xmlNode *question, xmlNode *status)
{
    GPtrArray *touched = g_ptr_array_new();

    xml_foreach(part, question, nullptr) {
        g_autoptr(GPtrArray) states = states_meant(status, xml_get(part, "node"));

        for (guint i = 0; i < states->len; i++) {
            if (xml_is(part, "attribute")) {
                collect_pairs(touched, states->pdata[i], part);
            } else {
                g_ptr_array_add(touched, states->pdata[i]);
            }
        }
    }
    return touched;
}

/* The nearest permission decides. */
static bool marks_allow_read(const xmlNode *node)
{
    while (node->parent->type == XML_ELEMENT_NODE && !marked(node, MARK_ACL)) {
        node = node->parent;
    }
    return marked(node, MARK_ACL) && !marked(node, MARK_ACL_DENY);
}

int acl_check_status(struct cib_env *env, const xmlNode *cib, const char *user, const xmlNode *question)
{
    if (!acl_applies(env, cib, user)) {
        return 0;
    }
    XML_AUTO xmlNode *copy = xml_copy(cib);
    xmlNode *status = xml_first(copy, "status");
    g_autoptr(GPtrArray) touched = touched_by(question, status != nullptr ? status : xml_add(copy, "status"));
    bool (*allows)(const xmlNode *) = xml_is(question, "read") ? marks_allow_read : marks_allow_write;
    bool is_allowed = acl_mark(env, copy, cib, user);

    for (guint i = 0; i < touched->len && is_allowed; i++) {
        is_allowed = allows(touched->pdata[i]);
    }
    return is_allowed ? 0 : -EACCES;
}
