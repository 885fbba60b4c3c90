/* The executors that a controller knows: its own, and those of remote nodes. */
#include "pacemaker/crmd/executor/executor_private.h"

struct exec_node *lrm_node_new(const char *name)
{
    struct exec_node *node = g_new0(struct exec_node, 1);

    node->name = g_strdup(name);
    node->history = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, history_free);
    node->pending = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, pending_free);
    node->deletions = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)xml_free);
    exec_calls_init(&node->calls);
    return node;
}

void lrm_node_free(struct exec_node *node)
{
    g_hash_table_destroy(node->history);
    g_hash_table_destroy(node->pending);
    g_hash_table_destroy(node->deletions);
    exec_calls_clear(&node->calls);
    g_free(node->name);
    g_free(node);
}

void lrm_init(struct crmd *c, lrm_answer_fn answer, lrm_claimed_fn claimed)
{
    c->lrm = g_new0(struct executor, 1);
    c->lrm->answer = answer;
    c->lrm->claimed = claimed;
    c->lrm->watchdog = watchdog_new();
    c->lrm->local = lrm_node_new(NULL);
    c->lrm->remotes = name_table((GDestroyNotify)lrm_node_free);
    c->lrm->remote_hosts = name_table(g_free);
    c->lrm->remote_timers = g_hash_table_new(NULL, NULL);
    c->lrm->metadata = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, metadata_free);
    c->lrm->waiting = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, lrm_waiting_free);
}

void lrm_clear(struct crmd *c)
{
    remote_clear(c);
    lrm_late_end(c);
    alerts_clear(c);
    watchdog_free(c->lrm->watchdog);
    xml_free(c->lrm->former_history);
    g_hash_table_destroy(c->lrm->waiting);
    g_hash_table_destroy(c->lrm->metadata);
    g_hash_table_destroy(c->lrm->remotes);
    g_hash_table_destroy(c->lrm->remote_hosts);
    g_hash_table_destroy(c->lrm->remote_timers);
    lrm_node_free(c->lrm->local);
    g_free(c->lrm);
    c->lrm = NULL;
}

struct exec_node *lrm_node_add(struct crmd *c, const char *name)
{
    struct exec_node *node = lrm_node_find(c, name);

    if (node == NULL) {
        node = lrm_node_new(name);
        g_hash_table_insert(c->lrm->remotes, g_strdup(name), node);
    }
    return node;
}

struct exec_node *lrm_node_find(struct crmd *c, const char *node)
{
    if (node == NULL || same_name(node, c->name)) {
        return c->lrm->local;
    }
    return g_hash_table_lookup(c->lrm->remotes, node);
}

void lrm_foreach_node(struct crmd *c, void (*fn)(struct crmd *c, struct exec_node *node))
{
    GHashTableIter iter;
    gpointer node;

    fn(c, c->lrm->local);
    g_hash_table_iter_init(&iter, c->lrm->remotes);
    while (g_hash_table_iter_next(&iter, NULL, &node)) {
        fn(c, node);
    }
}
