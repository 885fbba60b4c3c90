/* Nodes: creation, and the attributes that the configuration gives them. */
#include "pengine/unpack/unpack.h"
#include "pengine/limits.h"

/* Tables of nodes are keyed by id: of several nodes with one id (a cluster node's id may be a guest's name)
 * all share the entry, which stands for the one that comes first in the list of nodes. */
static void index_node(pe_sched *s, pe_node *n, char *key)
{
    const pe_node *other = g_hash_table_lookup(s->priv->node_ids, key);
    bool shared = other != NULL && strcmp(other->id, n->id) == 0;

    n->index = shared ? other->index : s->nodes_by_index.n;
    if (!shared) {
        PE_PUSH(s, &s->nodes_by_index, n);
    } else if (pe_compare_node_names(other->name, n->name) < 0) {
        g_free(key);
        return;
    } else if (s->resources.n == 0) { /* later there are entries already, which stay what they are */
        s->nodes_by_index.v[n->index] = n;
    }
    g_hash_table_insert(s->priv->node_ids, key, n);
}

pe_node *pe_node_new(pe_sched *s, const char *id, const char *name, enum pe_node_type type, const char *score)
{
    pe_node *n = pe_alloc(s, sizeof(*n));
    uint32_t at = 0, end = s->nodes.n;

    if (pe_node_by_name(s, name) != NULL) {
        pe_config_warn(s, "pe_create_node", "More than one node entry has name '%s'", name);
    }
    n->id = id;
    n->name = name;
    n->type = type;
    n->score = score_parse(score, &s->health);
    n->discovery_enabled = true;
    n->discover = DISCOVER_ALWAYS;
    index_node(s, n, g_ascii_strdown(id, -1));
    if (type == PE_REMOTE) {
        s->have_remotes = true;
    }
    pe_table_set(s, &n->attrs, "#kind", type == PE_REMOTE ? "remote" : "cluster");
    {
        char *key = g_ascii_strdown(name, -1);

        if (g_hash_table_contains(s->priv->node_names, key)) {
            g_free(key);
        } else {
            g_hash_table_insert(s->priv->node_names, key, n);
        }
    }
    while (at < end) {
        uint32_t middle = at + (end - at) / 2;

        if (pe_compare_node_names(s->nodes.v[middle]->name, name) < 0) {
            at = middle + 1;
        } else {
            end = middle;
        }
    }
    PE_PUSH(s, &s->nodes, n);
    memmove(&s->nodes.v[at + 1], &s->nodes.v[at], (s->nodes.n - 1 - at) * sizeof(pe_node *));
    s->nodes.v[at] = n;
    return n;
}

void pe_node_startup_fencing(pe_sched *s, pe_node *n)
{
    if (n->type == PE_REMOTE && n->conn == NULL) {
        return;
    }
    n->unclean = s->startup_fencing;
    n->unseen = true;
}

/* The rules of these sets know no node attributes. overwrite: the sets are transient. Their attributes have
 * precedence over permanent ones, but their capacities do not. */
void pe_node_attributes(pe_sched *s, pe_node *n, xmlNode *element, bool overwrite)
{
    struct rule_context ctx = pe_rule_context(s);
    const char *site;

    pe_table_set(s, &n->attrs, "#uname", n->name);
    pe_table_set(s, &n->attrs, "#id", n->id);
    if (s->dc_uuid != NULL && strcasecmp(n->id, s->dc_uuid) == 0) {
        s->dc = n;
        n->is_dc = true;
    }
    pe_table_set(s, &n->attrs, "#is_dc", n->is_dc ? "true" : "false");
    if (s->cluster_name != NULL) {
        pe_table_set(s, &n->attrs, "#cluster-name", s->cluster_name);
    }
    pe_unpack_table(s, element, "instance_attributes", &ctx, overwrite, &n->attrs);
    pe_unpack_table(s, element, "utilization", &ctx, false, &n->utilization);
    site = pe_table_get(&n->attrs, "#site-name");
    if (site == NULL) {
        site = pe_table_get(&n->attrs, "site-name");
        site = site != NULL ? site : s->cluster_name;
        if (site != NULL) {
            pe_table_set(s, &n->attrs, "#site-name", site);
        }
    }
}

static void report_ping(pe_sched *s, const char *name, const char *type)
{
    if (strcasecmp(type, "ping") != 0) {
        pe_config_warn(s, "pe_create_node", "Node %s has unrecognized type '%s', assuming 'ping'", name,
                       type);
    }
    pe_warn_once(s, PE_ONCE_PING, "pe_create_node",
                 "Node %s has the deprecated type ping: to keep resources off a node, put it in standby",
                 name);
}

bool pe_unpack_node(pe_sched *s, xmlNode *xml)
{
    const char *id = xml_id(xml), *name = xml_get(xml, "uname"), *type = xml_get(xml, "type");
    enum pe_node_type kind = PE_PING;
    pe_node *n;

    if (id == NULL) {
        pe_config_error(s, "unpack_nodes", "Ignoring <node> entry in configuration without id");
        return true;
    }
    if (s->nodes.n >= PE_MAX_NODES) {
        pe_config_error(s, "pe_unpack_nodes", "Ignoring node '%s': more than %u nodes", id, PE_MAX_NODES);
        s->findings |= PE_PAST_LIMIT;
        return false;
    }
    if (type == NULL || strcasecmp(type, "member") == 0) {
        kind = PE_MEMBER;
    } else if (strcasecmp(type, "remote") == 0) {
        kind = PE_REMOTE;
    } else {
        report_ping(s, name != NULL ? name : id, type);
    }
    n = pe_node_new(s, id, name != NULL ? name : id, kind, xml_get(xml, "score"));
    pe_node_startup_fencing(s, n);
    pe_node_attributes(s, n, xml, false);
    return true;
}

void pe_unpack_nodes(pe_sched *s)
{
    xml_foreach(xml, xml_first(s->priv->config, "nodes"), "node") {
        if (!pe_unpack_node(s, xml)) {
            break;
        }
    }
}
