/* Finding things: elements by id, resources and nodes by name. */
#include "pengine/model/pe.h"

static char ambiguous;

static void index_ids(GHashTable *ids, xmlNode *root)
{
    xmlNode *node = root;

    while (node != NULL) {
        if (node->type == XML_ELEMENT_NODE) {
            const char *id = xml_id(node);

            if (id != NULL) {
                char *key = g_strconcat(xml_name(node), " ", id, NULL);

                g_hash_table_replace(ids, key, g_hash_table_contains(ids, key) ? (void *)&ambiguous : node);
            }
            if (node->children != NULL) {
                node = node->children;
                continue;
            }
        }
        while (node != NULL && node != root && node->next == NULL) {
            node = node->parent;
        }
        node = node == NULL || node == root ? NULL : node->next;
    }
}

xmlNode *pe_resolve(void *arg, const char *tag, const char *id)
{
    pe_sched *s = arg;
    char *key = g_strconcat(tag, " ", id, NULL);
    xmlNode *found;

    if (s->priv->ids == NULL) {
        s->priv->ids = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        if (s->priv->config != NULL) {
            index_ids(s->priv->ids, s->priv->config);
        }
    }
    found = g_hash_table_lookup(s->priv->ids, key);
    if (found == NULL || (void *)found == (void *)&ambiguous) {
        pe_message(s, PE_ERROR, "get_xpath_object", "No match for //%s[@id='%s'] in /cib", tag, id);
        pe_message(s, PE_ERROR, "expand_idref", "No match for //%s[@id='%s'] found in /cib: Invalid "
                   "configuration", tag, id);
        found = NULL;
    }
    g_free(key);
    return found;
}

/* A rule is evaluated for many nodes and resources, and reported once. */
static void report_condition(void *arg, const xmlNode *element, const char *attribute)
{
    pe_sched *s = arg;
    const char *id = xml_id(element) != NULL ? xml_id(element) : "without id";
    const char *value = xml_get(element, attribute);

    if (pe_table_get(&s->priv->invalid_conditions, id) != NULL) {
        return;
    }
    pe_table_add(s, &s->priv->invalid_conditions, pe_strdup(s, id), attribute);
    if (value == NULL) {
        pe_config_error(s, __func__, "Treating %s %s as not passing because it has no %s", xml_name(element),
                        id, attribute);
    } else {
        pe_config_error(s, __func__, "Treating %s %s as not passing because '%s' is not valid for %s",
                        xml_name(element), id, value, attribute);
    }
}

struct rule_context pe_rule_context(pe_sched *s)
{
    return (struct rule_context){.now = s->now, .resolve = pe_resolve, .resolve_arg = s,
                                 .invalid = report_condition, .invalid_arg = s,
                                 .meaning_3_0 = s->meaning_3_0};
}

void pe_note_recheck(pe_sched *s, int64_t when)
{
    if (when > s->now.epoch && (s->recheck_by == 0 || when < s->recheck_by)) {
        s->recheck_by = when;
    }
}

void pe_unpack_table(pe_sched *s, xmlNode *parent, const char *tag, struct rule_context *ctx, bool overwrite,
                     struct pe_table *table)
{
    struct pe_table own = {0};      /* the blocks rank among themselves first, as everywhere */
    struct pe_table_target target = {s, overwrite ? &own : table};
    struct nvset_sink sink = {pe_table_sink, &target};

    ctx->next_change = 0;
    nvsets_unpack(parent, tag, ctx, NULL, &sink);
    for (uint32_t i = 0; i < own.n; i++) {
        if (own.pairs[i].value != NULL) {
            pe_table_set(s, table, own.pairs[i].name, own.pairs[i].value);
        }
    }
    if (ctx->next_change != 0) {
        pe_note_recheck(s, ctx->next_change);
    }
}

pe_node *pe_node_by_id(const pe_sched *s, const char *id)
{
    char *key = id == NULL ? NULL : g_ascii_strdown(id, -1);
    pe_node *n = key == NULL ? NULL : g_hash_table_lookup(s->priv->node_ids, key);

    g_free(key);
    return n;
}

pe_node *pe_node_by_name(const pe_sched *s, const char *name)
{
    char *key = name == NULL ? NULL : g_ascii_strdown(name, -1);
    pe_node *n = key == NULL ? NULL : g_hash_table_lookup(s->priv->node_names, key);

    g_free(key);
    return n;
}

pe_rsc *pe_rsc_by_id(const pe_sched *s, const char *id)
{
    pe_rsc *r = id == NULL ? NULL : g_hash_table_lookup(s->priv->rsc_ids, id), *renamed;

    if (id == NULL || (r != NULL && !r->orphan)) {
        return r;
    }
    renamed = g_hash_table_lookup(s->priv->rsc_hnames, id);
    return r == NULL || (renamed != NULL && !renamed->orphan) ? renamed : r;    /* orphans come last */
}
