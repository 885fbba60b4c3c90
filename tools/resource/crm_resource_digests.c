/* crm_resource --digests: the hashes that tell whether a resource's parameters have changed. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <string.h>

#include "lib/common/table_order.h"
#include "pengine/inspect.h"

/* NAME=VALUE words as a table. CRM_meta_interval is the operation's interval, and only a recurring
 * operation's time-out counts in a digest. */
static void read_overrides(struct res *r, struct pe_table *overrides, uint32_t *interval)
{
    for (char **word = r->words; *word != NULL; word++) {
        const char *value = strchr(*word, '=') + 1;

        if (g_str_has_prefix(*word, "CRM_meta_interval=")) {
            *interval = (uint32_t)CLAMP(int_parse(value, 0), 0, UINT32_MAX);
        }
    }
    for (char **word = r->words; *word != NULL; word++) {
        const char *equals = strchr(*word, '=');

        if (!g_str_has_prefix(*word, "CRM_meta_") ||
            (*interval > 0 && g_str_has_prefix(*word, "CRM_meta_timeout="))) {
            pe_table_set(r->s, overrides, pe_printf(r->s, "%.*s", (int)(equals - *word), *word), equals + 1);
        }
    }
}

/* The newest entry of an operation in the resource's history on the node. */
static xmlNode *newest_entry(const struct res *r, const char *operation)
{
    xmlNode *state = xml_find(xml_first(r->doc, "status"), "node_state", "uname", r->node->name);
    xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");
    const char *id = r->rsc->hname != NULL ? r->rsc->hname : r->rsc->id;
    xmlNode *found = NULL;
    long long newest = -1;

    xml_foreach(entry, xml_find(resources, "lrm_resource", "id", id), "lrm_rsc_op") {
        long long call = 0;

        xml_get_int(entry, "call-id", &call);
        if (g_strcmp0(xml_get(entry, "operation"), operation) == 0 && call > newest) {
            newest = call;
            found = entry;
        }
    }
    return found;
}

/* As attributes, in the order of a table. */
static void add_params(xmlNode *list, const struct pe_table *params)
{
    GHashTable *order = g_hash_table_new(table_order_hash, g_str_equal);
    GHashTableIter iter;
    gpointer name, value;

    for (uint32_t i = 0; i < params->n; i++) {
        g_hash_table_insert(order, (gpointer)params->pairs[i].name, (gpointer)params->pairs[i].value);
    }
    g_hash_table_iter_init(&iter, order);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        xml_set(list, name, value);
    }
    g_hash_table_destroy(order);
}

static void show(struct res *r, const char *type, const char *text, const char *hash,
                 const struct pe_table *params)
{
    if (hash == NULL) {
        return;
    }
    if (r->out->kind != OUTPUT_XML) {
        out_info(r->out, "%s (%s parameters)", hash, text);
        return;
    }
    out_xml_push(r->out, "digest", "type", type, "hash", hash, NULL);
    add_params(out_xml(r->out, "parameters", NULL), params);
    out_xml_pop(r->out);
}

crm_exit_t res_cmd_digests(struct res *r)
{
    struct pe_table overrides = {0};
    const struct pe_digest *d;
    const char *task = "start";
    xmlNode *entry;
    uint32_t interval = 0;
    char shown[24];

    if (r->rsc->variant != PE_PRIMITIVE) {
        out_tool_err(r->out, "'%s' is a collection: name one of its primitives", r->rsc->id);
        return CRM_EX_UNIMPLEMENT_FEATURE;
    }
    entry = newest_entry(r, task);
    if (entry == NULL && newest_entry(r, "monitor") != NULL) {
        /* it never started here */
        task = "monitor";
        entry = newest_entry(r, task);
        interval = (uint32_t)int_parse(xml_get(entry, "interval"), 0);
    }
    read_overrides(r, &overrides, &interval);
    d = pe_digest_now(r->s, r->rsc, task, interval, r->node, entry, &overrides);
    snprintf(shown, sizeof(shown), "%ums", interval);
    out_xml_push(r->out, "digests", "resource", r->rsc->id, "node", r->node->name, "task", task,
                 "interval", shown, NULL);
    show(r, "all", "all", d->all, &d->all_params);
    show(r, "nonprivate", "non-private", d->secure, &d->secure_params);
    show(r, "nonreloadable", "non-reloadable", d->restart, &d->restart_params);
    out_xml_pop(r->out);
    return CRM_EX_OK;
}
