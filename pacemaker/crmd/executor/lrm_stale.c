/* When parts of a cluster meet again, one part's CIB is taken by all. Each node sends its own history anew,
 * but that of a remote node may be older than what happened there: who has the connection looks again. */
#include "pacemaker/crmd/executor/executor_private.h"
#include "pacemaker/common/config/history_entry.h"

/* An executor that has started again uses the same numbers for its calls. */
static bool has_result(const xmlNode *resource, const lrmd_event_t *result)
{
    xml_foreach(op, resource, "lrm_rsc_op") {
        if (xml_int_or(op, "call-id", -1) == result->call_id && xml_int_or(op, "rc-code", -1) == result->rc &&
            (result->user_data == NULL || same_text(xml_get(op, "transition-key"), result->user_data))) {
            return true;
        }
    }
    return false;
}

/* Is the last result of a resource missing that this node knows of? */
static bool lacks_results(const struct exec_node *node, const xmlNode *resources)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->history);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct rsc_history *history = value;
        const lrmd_event_t *latest = history_latest(history);

        if (latest && !has_result(xml_find(resources, "lrm_resource", "id", history->id), latest)) {
            return true;
        }
    }
    return false;
}

static void add_key(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event, void *keys)
{
    (void)c;
    (void)info;
    g_hash_table_add(keys, g_strdup(text_or(event->user_data, "")));
}

/* The DC records a live migration before it asks for it, and its request may have been lost. */
static bool is_unknown(const struct exec_node *node, const xmlNode *op, GHashTable *under_way, bool inherits)
{
    if (entry_status(op) != EXEC_PENDING) {
        return !inherits && !g_hash_table_contains(node->history, text_or(xml_id(op->parent), ""));
    }
    return !same_text(xml_get(op, "operation"), "monitor") &&
           !g_hash_table_contains(under_way, text_or(xml_get(op, "transition-key"), ""));
}

static bool has_unknown(struct crmd *c, struct exec_node *node, const xmlNode *resources, bool inherits)
{
    g_autoptr(GHashTable) under_way = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    lrm_foreach_pending(c, node, add_key, under_way);
    xml_foreach(resource, resources, "lrm_resource") {
        xml_foreach(op, resource, "lrm_rsc_op") {
            if (is_unknown(node, op, under_way, inherits)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_stale(struct crmd *c, struct exec_node *node, const xmlNode *state)
{
    const xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");

    return lacks_results(node, resources) || has_unknown(c, node, resources, remote_inherits(node, state));
}

static void history_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    struct exec_node *node = g_hash_table_lookup(c->lrm->remotes, name);

    (void)call_id;
    if ((rc == 0 || rc == -ENXIO) && node && node->connected && is_stale(c, node, rc == 0 ? output : NULL)) {
        log_notice("What the CIB has of remote node %s is not what happened there: looking again",
                   node->name);
        lrm_look_again(c, node);
    }
}

void lrm_check_remotes(struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    if (!c->lrm->check_remotes || core_cib_outstanding(c) > 0) {
        return;
    }
    c->lrm->check_remotes = false;
    g_hash_table_iter_init(&iter, c->lrm->remotes);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct exec_node *node = value;

        if (node->connected) {
            char *xpath = g_strdup_printf(STATE_PATH, node->name);

            core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, history_read,
                          g_strdup(node->name), g_free);
            g_free(xpath);
        }
    }
}

void lrm_doubt_remotes(struct crmd *c)
{
    c->lrm->check_remotes = true;
    lrm_check_remotes(c);
}
