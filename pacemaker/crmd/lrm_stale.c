/* When parts of a cluster meet again, one part's CIB is taken by all. Each node sends its own history anew,
 * but that of a remote node may be older than what happened there: who has the connection looks again. */
#include "pacemaker/crmd/executor.h"

static bool has_call(const xmlNode *resource, int call_id)
{
    xml_foreach(op, resource, "lrm_rsc_op") {
        if (xml_int_or(op, "call-id", -1) == call_id) {
            return true;
        }
    }
    return false;
}

/* Does the CIB have the last operation of each resource that this node knows of? */
static bool up_to_date(const struct exec_node *node, const xmlNode *lrm)
{
    const xmlNode *resources = xml_first(lrm, "lrm_resources");
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->history);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct rsc_history *history = value;
        const lrmd_event_t *latest = history_latest(history);

        if (latest && !has_call(xml_find(resources, "lrm_resource", "id", history->id), latest->call_id)) {
            return false;
        }
    }
    return true;
}

static void history_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    struct exec_node *node = g_hash_table_lookup(c->remotes, name);

    (void)call_id;
    if ((rc == 0 || rc == -ENXIO) && node && node->connected && !up_to_date(node, rc == 0 ? output : NULL)) {
        log_notice("What the CIB has of remote node %s is not what happened there: looking again",
                   node->name);
        lrm_look_again(c, node);
    }
}

void lrm_check_remotes(struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    if (!c->check_remotes || core_cib_outstanding(c) > 0) {
        return;
    }
    c->check_remotes = false;
    g_hash_table_iter_init(&iter, c->remotes);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct exec_node *node = value;

        if (node->connected) {
            char *xpath = g_strdup_printf(STATE_PATH "/lrm", node->name);

            core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, history_read,
                          g_strdup(node->name), g_free);
            g_free(xpath);
        }
    }
}
