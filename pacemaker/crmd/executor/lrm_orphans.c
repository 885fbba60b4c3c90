/* Orphans on a remote node whose history the controller discards as stale. The DC probes only what is
 * configured, so they would run for ever: this node probes them itself. */
#include "pacemaker/crmd/executor/executor_private.h"

#define PROBE_KEY "0:0:7:00000000-0000-0000-0000-000000000000"
#define PROBE_TIMEOUT_MS 20000u

struct question {
    char *node;
    lrm_configured_fn then;
};

static void question_free(void *data)
{
    struct question *question = data;

    g_free(question->node);
    g_free(question);
}

static void resources_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct question *question = data;
    struct exec_node *node = lrm_node_find(c, question->node);

    (void)call_id;
    if (node) {
        question->then(c, node, rc == 0 ? output : NULL);
    }
}

void lrm_ask_configured(struct crmd *c, struct exec_node *node, lrm_configured_fn then)
{
    struct question *question = g_new0(struct question, 1);

    question->node = g_strdup(node->name);
    question->then = then;
    core_cib_call(c, "cib_query", "resources", NULL, CIB_SCOPE_LOCAL, resources_read, question,
                  question_free);
}

/* id without a clone's ":N"; what a bundle consists of is named after it. */
static bool configured(const xmlNode *parent, const char *id, size_t length)
{
    xml_foreach(rsc, parent, NULL) {
        const char *name = text_or(xml_id(rsc), "");
        size_t own = strlen(name);

        if ((own == length && strncmp(name, id, own) == 0) ||
            (xml_is(rsc, "bundle") && own < length && strncmp(name, id, own) == 0 && id[own] == '-') ||
            configured(rsc, id, length)) {
            return true;
        }
    }
    return false;
}

/* A probe that found what it did not expect counts as failed, as one that could not tell. */
static bool may_have_found(const lrmd_event_t *probe)
{
    return probe->rc <= OCF_UNKNOWN_ERROR || probe->rc > OCF_NOT_RUNNING;
}

/* What failed to start or to stop may run as well. */
bool lrm_may_be_left(const struct rsc_history *history)
{
    const lrmd_event_t *failed = history->failed;

    if (lrm_may_run(history)) {
        return true;
    }
    if (failed == NULL || history_latest(history) != failed) {
        return false;
    }
    return strcmp(failed->op_type, "monitor") != 0 || (history->last == NULL && may_have_found(failed));
}

bool lrm_is_orphan(const struct exec_node *node, const char *rsc_id, const xmlNode *resources)
{
    const struct rsc_history *history = g_hash_table_lookup(node->history, rsc_id);

    return resources && history && lrm_may_be_left(history) &&
           !configured(resources, rsc_id, strcspn(rsc_id, ":"));
}

static gboolean copy_param(gpointer name, gpointer value, gpointer params)
{
    g_hash_table_insert(params, g_strdup(name), g_strdup(value));
    return FALSE;
}

void lrm_probe_orphan(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    struct rsc_history *history = g_hash_table_lookup(node->history, rsc_id);
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    unsigned timeout_ms = history_latest(history)->timeout_ms;

    log_notice("Asking whether %s still runs on %s, for it is not configured any more", rsc_id,
               text_or(node->name, c->name));
    if (history->stop_params) {
        g_hash_table_find(history->stop_params, copy_param, params);
    }
    g_hash_table_replace(params, g_strdup("crm_feature_set"), g_strdup(CRM_FEATURE_SET));
    history_drop_failure(history);
    timeout_ms = timeout_ms ? timeout_ms : PROBE_TIMEOUT_MS;
    exec_run(c, node,
             &(lrmd_event_t){.rsc_id = rsc_id,
                             .op_type = "monitor",
                             .user_data = PROBE_KEY,
                             .params = params,
                             .timeout_ms = timeout_ms},
             &(struct exec_call){0});
    g_hash_table_unref(params);
}
