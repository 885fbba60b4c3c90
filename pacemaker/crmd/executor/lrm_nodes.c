/* The executors that a controller knows: its own, and those of remote nodes. */
#include "pacemaker/crmd/executor/executor_private.h"

struct exec_node *lrm_node_new(const char *name)
{
    struct exec_node *node = g_new0(struct exec_node, 1);

    node->name = g_strdup(name);
    node->history = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, history_free);
    node->pending = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, pending_free);
    node->deletions = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)xml_free);
    node->checks = given_checks_new();
    exec_calls_init(&node->calls);
    return node;
}

void lrm_node_free(struct exec_node *node)
{
    g_hash_table_destroy(node->history);
    g_hash_table_destroy(node->pending);
    g_hash_table_destroy(node->deletions);
    g_hash_table_destroy(node->checks);
    exec_calls_clear(&node->calls);
    g_free(node->name);
    g_free(node);
}

void lrm_init(struct crmd *c, lrm_answer_fn answer)
{
    c->lrm = g_new0(struct executor, 1);
    c->lrm->answer = answer;
    c->lrm->local = lrm_node_new(NULL);
    c->lrm->remotes = name_table((GDestroyNotify)lrm_node_free);
    c->lrm->metadata = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, metadata_free);
    c->lrm->waiting = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, lrm_waiting_free);
    c->lrm->recent_failures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
}

void lrm_clear(struct crmd *c)
{
    lrm_late_end(c);
    alerts_clear(c);
    g_clear_pointer(&c->lrm->checks, g_hash_table_unref);
    xml_free(c->lrm->former_history);
    g_hash_table_destroy(c->lrm->recent_failures);
    g_hash_table_destroy(c->lrm->waiting);
    g_hash_table_destroy(c->lrm->metadata);
    g_hash_table_destroy(c->lrm->remotes);
    lrm_node_free(c->lrm->local);
    g_free(c->lrm);
    c->lrm = NULL;
}

void lrm_use_connection_agent(struct crmd *c, const struct connection_agent *agent)
{
    c->lrm->connections = agent;
}

void lrm_use_sbd_rules(struct crmd *c, const struct sbd_rules *rules)
{
    c->lrm->sbd = rules;
}

struct exec_node *lrm_local(const struct crmd *c)
{
    return c->lrm->local;
}

GHashTable *lrm_remotes(const struct crmd *c)
{
    return c->lrm->remotes;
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

bool lrm_is_connection(struct crmd *c, const char *rsc_id)
{
    return rsc_id != NULL && g_hash_table_contains(c->lrm->remotes, rsc_id);
}

bool lrm_is_guest(struct crmd *c, const char *name)
{
    const struct exec_node *node = name != NULL ? g_hash_table_lookup(c->lrm->remotes, name) : NULL;

    return node != NULL && node->guest;
}

bool lrm_ignores_results(const struct exec_node *node)
{
    return node->takeover == TAKEOVER_COMPLETE;
}
