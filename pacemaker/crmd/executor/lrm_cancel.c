/* Cancelling recurring operations (controller.md §5.6). */
#include "pacemaker/crmd/executor/executor_private.h"

struct cancel_data {
    struct crmd *c;
    struct exec_node *node;
    const char *rsc_id, *key;
    const xmlNode *request;
    bool in_progress;
};

/* A remote executor goes on with the monitors that a former host has started. This host has to cancel them
 * like its own, or they fail when the resource changes its role. */
void lrm_inherit_recurring(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                           const xmlNode *list)
{
    xml_foreach(rsc, list, "lrmd_rsc") {
        xml_foreach(op, rsc, "lrmd_rsc_op") {
            const char *id = xml_get(rsc, "lrmd_rsc_id"), *task = xml_get(op, "lrmd_rsc_action");
            unsigned interval_ms = xml_get_unsigned(op, "lrmd_rsc_interval");

            if (id == NULL || task == NULL || interval_ms == 0) {
                continue;
            }
            struct pending_op *pending = g_new0(struct pending_op, 1);

            pending->info.id = g_strdup(id);
            pending->op_type = g_strdup(task);
            pending->task = task_named(task);
            pending->op_key = op_key_text(id, task, interval_ms);
            pending->interval_ms = interval_ms;
            pending->inherited = true;
            g_hash_table_replace(node->pending, g_strdup(pending->op_key), pending);
        }
    }
    checks_update(c, node);
}

static gboolean is_cancelled(gpointer id, gpointer value, gpointer op_key)
{
    const struct pending_op *pending = value;

    return pending->cancelled && same_text(pending->op_key, op_key);
}

/* A remote executor had nothing to cancel, so no result will tell the DC. */
static void cancel_answered(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                            const xmlNode *reply)
{
    if (rc != 0) {
        g_hash_table_foreach_remove(node->pending, is_cancelled, (gpointer)call->key);
    }
    if (rc != 0 && call->request) {
        lrm_dispatch(c, node, call->request);
    }
}

/* Ask for the cancellation of one pending operation; false when there was nothing left to cancel.
 * request: the DC's, if it wants the operation removed from the history. */
static bool cancel_pending(struct crmd *c, struct exec_node *node, struct pending_op *pending,
                           const xmlNode *request)
{
    int rc;

    pending->remove = pending->remove || request != NULL;
    if (pending->cancelled) {
        return true;
    }
    pending->cancelled = true;
    if (lrm_is_connection(c, pending->info.id)) {
        rc = c->lrm->connections->cancel(c, pending);
    } else {
        rc = exec_cancel(c, node, pending,
                         &(struct exec_call){cancel_answered, .key = pending->op_key, .request = request});
    }
    if (rc == 0) {
        log_debug("Op %d for %s (%s): cancelled", pending->call_id, pending->info.id, pending->op_key);
        return true;
    }
    log_debug("Op %d for %s (%s): nothing to cancel", pending->call_id, pending->info.id, pending->op_key);
    return false;
}

static gboolean cancel_matching(gpointer id, gpointer value, gpointer data)
{
    struct cancel_data *cancel = data;
    struct pending_op *pending = value;

    (void)id;
    if (!same_text(pending->info.id, cancel->rsc_id) || pending->interval_ms == 0 ||
        (cancel->key && !same_text(pending->op_key, cancel->key))) {
        return FALSE;
    }
    if (cancel_pending(cancel->c, cancel->node, pending, cancel->request)) {
        cancel->in_progress = true;
        return FALSE;
    }
    return TRUE;
}

/* Cancel recurring operations of a resource: one key, or all. */
bool lrm_cancel_recurring(struct crmd *c, struct exec_node *node, const char *rsc_id, const char *key,
                          const xmlNode *request)
{
    struct cancel_data cancel = {c, node, rsc_id, key, request, false};

    g_hash_table_foreach_remove(node->pending, cancel_matching, &cancel);
    return cancel.in_progress;
}

/* A scheduler sorts a history by call, so a probe would outweigh all that an older recurring monitor reports
 * after it. Such a monitor is cancelled, and the removal of its entry makes the DC start it again. */
void lrm_cancel_before_probe(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, node->pending); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct pending_op *pending = value;

        if (same_text(pending->info.id, rsc_id) && pending->interval_ms > 0 && !pending->cancelled) {
            log_info("Cancelling %s before a probe of its resource", pending->op_key);
            pending->remove = true;
        }
    }
    lrm_cancel_recurring(c, node, rsc_id, NULL, NULL);
}

/* The cancellation is done without a result to come: remove the entry and tell the requester. */
static void cancelled_at_once(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                              const struct lrmd_rsc_info *info, const char *task, unsigned interval_ms,
                              int call_id)
{
    const xmlNode *data = message_data(msg);
    lrmd_event_t event;
    char *key = op_key_text(info->id, task, interval_ms);
    char *xpath = g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']/lrm_rsc_op[@id='%s'%s",
                                  text_or(node->name, c->name), info->id, key, "");
    char *full = call_id > 0 ? g_strdup_printf("%s and @call-id='%d']", xpath, call_id)
                             : g_strdup_printf("%s]", xpath);

    core_cib_call(c, "cib_delete", full, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
    event_of_request(node, data, info->id, info->class, task, &event);
    event.rc = OCF_OK;
    event.status = EXEC_DONE;
    event.call_id = call_id;
    lrm_direct_ack(c, NULL, xml_get(msg, "crm_sys_from"), info, &event);
    g_hash_table_unref(event.params);
    g_free(full);
    g_free(xpath);
    g_free(key);
}

/* The entry of a monitor's failure outlasts the cancellation, and may be all that shows a running monitor. So
 * the history says that the call has ended. The entry itself must not change: a DC would count it again. */
static void record_end_of_call(struct crmd *c, const struct exec_node *node, const char *rsc_id, int call_id)
{
    XML_AUTO xmlNode *change = xml_new("lrm_resource");
    g_autofree char *xpath =
        g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']", text_or(node->name, c->name), rsc_id);

    xml_set(change, "id", rsc_id);
    xml_set_int(change, "cancelled-call", call_id);
    core_cib_call(c, "cib_modify", xpath, change, CIB_QUORUM_OVERRIDE | CIB_XPATH, nullptr, nullptr, nullptr);
}

/* A host that has taken a connection over does not know the earlier failures. */
static bool may_be_last_failure(struct exec_node *node, const char *rsc_id, int call_id)
{
    const struct rsc_history *history = history_get(node, rsc_id, nullptr);

    if (history == nullptr || history->failed == nullptr) {
        return node->name != nullptr && (history == nullptr || history->last == nullptr);
    }
    return history->failed->call_id == call_id;
}

/* The call of that recurring operation, if it still runs and its failure is the last one; or else 0. */
static int failed_call_of(struct exec_node *node, const char *rsc_id, const char *task, unsigned interval_ms)
{
    const struct rsc_history *history = history_get(node, rsc_id, nullptr);
    const lrmd_event_t *failed = history != nullptr ? history->failed : nullptr;

    if (failed == nullptr || failed->interval_ms != interval_ms || !same_text(failed->op_type, task)) {
        return 0;
    }
    g_autofree char *id = pending_key(rsc_id, failed->call_id);

    return g_hash_table_contains(node->pending, id) ? failed->call_id : 0;
}

/* Feature sets up to 3.0.8 do not take the removed entry for the confirmation. */
static bool wants_cancel_ack(const xmlNode *attributes)
{
    const char *version = xml_get(attributes, "crm_feature_set");

    return version && version_compare(version, "3.0.8") <= 0;
}

void lrm_cancel(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info)
{
    const xmlNode *attributes = xml_first(message_data(msg), "attributes");
    const char *task = xml_get(attributes, "CRM_meta_operation");
    const char *interval = xml_get(attributes, "CRM_meta_interval");
    int call_id = (int)int_parse(xml_get(attributes, "CRM_meta_call_id"), 0);
    bool in_progress = false;
    unsigned interval_ms;
    char *key;

    if (task == NULL || interval == NULL) {
        log_warn("Ignoring cancel request without %s", task ? "interval" : "operation");
        return;
    }
    interval_ms = (unsigned)int_parse(interval, 0);
    key = op_key_text(info->id, task, interval_ms);
    log_debug("The DC requested that op %s be cancelled (call %d)", key, call_id);
    struct pending_op *inherited = g_hash_table_lookup(node->pending, key);
    int ending_call = call_id > 0 ? call_id : failed_call_of(node, info->id, task, interval_ms);

    if (inherited != NULL) {
        /* It is confirmed at once, for this host does not know whether it has an entry to remove. */
        inherited->remove = true;
        lrm_cancel_recurring(c, node, info->id, key, NULL);
    } else if (call_id <= 0) {
        in_progress = lrm_cancel_recurring(c, node, info->id, key, msg);
    } else {
        char *id = pending_key(info->id, call_id);
        struct pending_op *pending = g_hash_table_lookup(node->pending, id);

        in_progress = pending && cancel_pending(c, node, pending, msg);
        if (pending && !in_progress) {
            g_hash_table_remove(node->pending, id);
        }
        g_free(id);
    }
    if (ending_call > 0 && may_be_last_failure(node, info->id, ending_call)) {
        record_end_of_call(c, node, info->id, ending_call);
    }
    if (!in_progress || lrm_is_connection(c, info->id) || wants_cancel_ack(attributes)) {
        cancelled_at_once(c, node, msg, info, task, interval_ms, call_id);
    }
    g_free(key);
}
