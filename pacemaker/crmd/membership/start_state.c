/* PCMK_node_start_state: the permanent standby attribute of a node that starts.
 *
 * The usual pair is written without a query, so that the change precedes the node's arrival in the CIB. If
 * the node has a pair with other ids, that write selects nothing, and a query finds the pair to change. A set
 * with a rule is a schedule, and stays as it is. */
#include "pacemaker/crmd/membership/membership_private.h"

#define NODE_PATH "/cib/configuration/nodes/node[@id='%s']"
#define OTHER_PAIRS                                                                                          \
    "instance_attributes[not(rule)]/nvpair[@name='standby'][@id!='nodes-%s-standby' or ../@id!='nodes-%s']"

static void check_update(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    if (rc != -ENXIO) {
        cib_check_error(c, call_id, rc, output, (void *)"Start state update");
    }
}

static void change_pairs(struct crmd *c, int call_id, int rc, const xmlNode *node, void *value)
{
    check_update(c, call_id, rc, node, NULL);
    if (rc != 0) {
        return;
    }
    xml_foreach(set, node, "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            if (same_text(xml_get(pair, "name"), "standby") && xml_first(set, "rule") == NULL) {
                XML_AUTO xmlNode *change = xml_copy(pair);

                xml_set(change, "value", value);
                core_cib_call(c, "cib_modify", "nodes", change, CIB_QUORUM_OVERRIDE, check_update, NULL,
                              NULL);
            }
        }
    }
}

static void write_standby(struct crmd *c, const char *remote, const char *value)
{
    const char *uuid = text_or(remote, c->uuid);
    g_autofree char *with_others = g_strdup_printf(NODE_PATH "[" OTHER_PAIRS "]", uuid, uuid, uuid);
    g_autofree char *without_others = g_strdup_printf(NODE_PATH "[not(" OTHER_PAIRS ")]", uuid, uuid, uuid);
    XML_AUTO xmlNode *node = xml_new("node");

    core_cib_call(c, "cib_query", with_others, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, change_pairs,
                  g_strdup(value), g_free);
    xml_set(node, "id", uuid);
    xml_set(node, "uname", text_or(remote, c->name));
    xml_set(node, "type", remote ? "remote" : NULL);
    core_cib_call(c, "cib_modify", "nodes", node, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, check_update, NULL,
                  NULL);

    xmlNode *set = xml_add(node, "instance_attributes");
    xmlNode *pair = xml_add(set, "nvpair");

    xml_setf(set, "id", "nodes-%s", uuid);
    xml_setf(pair, "id", "nodes-%s-standby", uuid);
    xml_set(pair, "name", "standby");
    xml_set(pair, "value", value);
    core_cib_call(c, "cib_modify", without_others, node, CIB_XPATH | CIB_QUORUM_OVERRIDE, check_update, NULL,
                  NULL);
}

void apply_start_state(struct crmd *c, const char *remote, const char *wanted)
{
    const char *name = text_or(remote, c->name);

    if (wanted == NULL || same_name(wanted, "default")) {
        return;
    }
    if (!same_name(wanted, "standby") && !same_name(wanted, "online")) {
        log_warn("Unrecognized start state '%s', using 'default' (%s)", wanted, name);
        return;
    }
    log_notice("Forcing node %s into %s state", name, wanted);
    write_standby(c, remote, same_name(wanted, "standby") ? "on" : "off");
}
