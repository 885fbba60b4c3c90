/* Unpacks only what decides who may use a fence device. A whole cluster costs nodes times resources, and
 * each fencer asks at every change of the configuration. */
#include "pengine/unpack/unpack.h"

#include "lib/common/text.h"

/* Their names have to stay valid, because exclusive discovery on one of them bans all other nodes. */
static void leave_out_other_nodes(pe_sched *s, const xmlNode *nodes)
{
    pe_node *stand_in = pe_alloc(s, sizeof(*stand_in));

    *stand_in = (pe_node){.id = "", .name = "", .index = s->nodes_by_index.n};
    PE_PUSH(s, &s->nodes_by_index, stand_in);
    xml_foreach(xml, nodes, "node") {
        const char *name = xml_get(xml, "uname");

        if (name != NULL && pe_node_by_name(s, name) == NULL) {
            g_hash_table_insert(s->priv->node_names, g_ascii_strdown(name, -1), stand_in);
        }
    }
}

void pe_unpack_fencers(pe_sched *s, const char *name)
{
    const xmlNode *nodes = xml_first(s->priv->config, "nodes");

    xml_foreach(xml, nodes, "node") {
        bool is_wanted = name == NULL || same_word(xml_get(xml, "uname"), name);

        if (is_wanted && !same_word(xml_get(xml, "type"), "remote") && !pe_unpack_node(s, xml)) {
            break;
        }
    }
    /* A fencer starts before the DC has added its node to the configuration. Until then the node has no
     * attributes, as upstream. */
    if (name != NULL && s->nodes.n == 0) {
        pe_node_new(s, name, name, PE_MEMBER, NULL);
    }
    leave_out_other_nodes(s, nodes);
}

/* What is inside a bundle runs on the bundle's own nodes, which have no fencer. */
static bool holds_device(pe_sched *s, const xmlNode *xml, unsigned depth)
{
    if (xml_is(xml, "primitive")) {
        const char *template = xml_get(xml, "template");

        return same_word(xml_get(template != NULL ? pe_template(s, template) : xml, "class"), "stonith");
    }
    if (depth < PE_MAX_DEPTH && (xml_is(xml, "group") || xml_is(xml, "clone") || xml_is(xml, "master"))) {
        xml_foreach(child, xml, NULL) {
            if (holds_device(s, child, depth + 1)) {
                return true;
            }
        }
    }
    return false;
}

/* The name has to stay valid, because a reference to nothing ends a resource set. */
static void leave_out(pe_sched *s, const xmlNode *xml)
{
    if (xml_id(xml) != NULL && !g_hash_table_contains(s->priv->rsc_ids, xml_id(xml))) {
        g_hash_table_insert(s->priv->rsc_ids, (char *)xml_id(xml), s->priv->left_out);
    }
}

void pe_unpack_devices(pe_sched *s)
{
    s->priv->left_out = pe_alloc(s, sizeof(pe_rsc));
    s->priv->left_out->id = "";
    pe_unpack_templates(s);
    xml_foreach(xml, s->priv->resources, NULL) {
        if (holds_device(s, xml, 0)) {
            pe_unpack_top(s, xml);
        } else if (xml_is(xml, "group")) {
            leave_out(s, xml);
            xml_foreach(member, xml, "primitive") {
                leave_out(s, member);
            }
        } else if (!xml_is(xml, "template")) {
            leave_out(s, xml);
        }
    }
}
