/* Requests to the executor: finding the resource, executing, cancelling (controller.md §5.3, §5.4,
 * §5.6). */
#include "pacemaker/crmd/executor/executor_private.h"

#include <stdlib.h>

#define MAX_START_DELAY_MS (5u * 60 * 1000)
#define NO_CONNECTION "Local node has no connection to remote"

static struct exec_node *exec_node_new(const char *name)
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

void lrm_init(struct crmd *c, lrm_answer_fn answer)
{
    c->lrm = g_new0(struct executor, 1);
    c->lrm->answer = answer;
    c->lrm->watchdog = watchdog_new();
    c->lrm->local = exec_node_new(NULL);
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
    g_clear_pointer(&c->lrm, g_free);
}

struct exec_node *lrm_node_add(struct crmd *c, const char *name)
{
    struct exec_node *node = lrm_node_find(c, name);

    if (node == NULL) {
        node = exec_node_new(name);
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

/* ---- the executor, or the pseudo agent for remote connections ---- */

static int rsc_lookup(struct crmd *c, struct exec_node *node, const char *id, struct lrmd_rsc_info *info)
{
    if (id == NULL) {
        return -ENODEV;
    }
    if (node == c->lrm->local && remote_is_connection(c, id)) {
        *info = (struct lrmd_rsc_info){
            .id = g_strdup(id), .class = g_strdup("ocf"), .provider = g_strdup("pacemaker"),
            .type = g_strdup("remote"),
        };
        return 0;
    }
    return exec_rsc_info(c, node, id, info);
}

int lrm_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info)
{
    return remote_agent(info) ? remote_register(c, info) : exec_register(c, node, info);
}

/* What the request says about its resource. */
static bool info_of_request(const xmlNode *data, struct lrmd_rsc_info *info)
{
    const xmlNode *primitive = xml_first(data, "primitive");

    if (xml_id(primitive) == NULL || xml_get(primitive, "class") == NULL
        || xml_get(primitive, "type") == NULL) {
        return false;
    }
    *info = (struct lrmd_rsc_info){
        .id = g_strdup(xml_id(primitive)), .class = g_strdup(xml_get(primitive, "class")),
        .provider = g_strdup(xml_get(primitive, "provider")), .type = g_strdup(xml_get(primitive, "type")),
    };
    return true;
}

/* A call may tell that an executor is gone before its connection does. Without our own we end: what we asked
 * for has not failed, but is left to the next controller. */
static bool ends_with_executor(struct crmd *c, const struct exec_node *node, int rc)
{
    if (rc == -ENOTCONN) {
        crmd_exec_lost(c, node->name);
    }
    return rc == -ENOTCONN && node == c->lrm->local;
}

/* Find the resource of a request, registering it if allowed. 0, -ENODEV unknown, -EINVAL malformed,
 * -ENOTCONN, -ECANCELED: we have no executor any more, and end. */
static int rsc_of_request(struct crmd *c, struct exec_node *node, const xmlNode *data, bool may_register,
                          struct lrmd_rsc_info *info)
{
    const xmlNode *primitive = xml_first(data, "primitive");
    const char *id = xml_id(primitive), *long_id = xml_get(primitive, "long-id");
    int rc;

    if (!node->connected) {
        return -ENOTCONN;
    }
    if (id == NULL) {
        return -EINVAL;
    }
    rc = rsc_lookup(c, node, id, info);
    if (rc < 0 && long_id) {
        rc = rsc_lookup(c, node, long_id, info);
    }
    if (rc == 0 || !may_register) {
        return rc;
    }
    if (!info_of_request(data, info)) {
        return -EINVAL;
    }
    rc = lrm_register(c, node, info);
    if (rc >= 0) {
        return 0;
    }
    lrmd_rsc_info_clear(info);
    if (ends_with_executor(c, node, rc)) {
        return -ECANCELED;
    }
    if (rc != -ENOTCONN) {
        log_err("Could not register resource %s with the executor on %s: %s", id,
                text_or(node->name, c->name), pcmk_strerror(rc));
        rc = -EIO;
    }
    return rc;
}

int lrm_find_resource(struct crmd *c, struct exec_node *node, const xmlNode *data)
{
    struct lrmd_rsc_info info = {0};
    int rc = rsc_of_request(c, node, data, true, &info);

    lrmd_rsc_info_clear(&info);
    return rc;
}

/* ---- parameters of a request ---- */

static void add_param(GHashTable *params, const char *name, const char *value)
{
    if (strcmp(name, "CRM_meta_op_target_rc") != 0 && !g_hash_table_contains(params, name)) {
        g_hash_table_insert(params, g_strdup(name), g_strdup(value));
    }
}

GHashTable *request_params(const xmlNode *data)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    const xmlNode *attributes = xml_first(data, "attributes");

    for (const xmlAttr *attr = attributes ? attributes->properties : NULL; attr; attr = attr->next) {
        const char *value = xml_get(attributes, (const char *)attr->name);

        if (value) {
            add_param(params, (const char *)attr->name, value);
        }
    }
    xml_foreach(param, attributes, "param") {
        if (xml_get(param, "name") && xml_get(param, "value")) {
            add_param(params, xml_get(param, "name"), xml_get(param, "value"));
        }
    }
    return params;
}

static unsigned param_ms(GHashTable *params, const char *name)
{
    long long ms = int_parse(g_hash_table_lookup(params, name), 0);

    return ms < 0 ? 0 : ms > INT32_MAX ? INT32_MAX : (unsigned)ms;
}

/* A stop runs with the instance parameters the resource was started with. */
static void use_stop_params(GHashTable *params, const struct rsc_history *history)
{
    GHashTableIter iter;
    gpointer name, value;

    if (history == NULL || history->stop_params == NULL) {
        return;
    }
    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        if (strncmp(name, "CRM_meta_", 9) != 0) {
            g_hash_table_iter_remove(&iter);
        }
    }
    g_hash_table_iter_init(&iter, history->stop_params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        g_hash_table_replace(params, g_strdup(name), g_strdup(value));
    }
}

/* Fill event from a request; its params are the caller's to destroy. */
static void event_of_request(struct crmd *c, struct exec_node *node, const xmlNode *data, const char *rsc_id,
                             const char *class, const char *op, lrmd_event_t *event)
{
    GHashTable *params = request_params(data);

    (void)c;
    memset(event, 0, sizeof *event);
    event->node = node->name;
    event->rsc_id = rsc_id;
    event->op_type = op;
    event->user_data = xml_get(data, "transition-key");
    event->params = params;
    event->timeout_ms = param_ms(params, "CRM_meta_timeout");
    event->interval_ms = param_ms(params, "CRM_meta_interval");
    event->start_delay_ms = param_ms(params, "CRM_meta_start_delay");
    event->status = EXEC_PENDING;
    event->rc = OCF_UNKNOWN;
    event->call_id = -1;
    if (same_text(class, "stonith") && event->interval_ms > 0 && same_text(op, "monitor")) {
        const char *special = g_hash_table_lookup(params, "pcmk_monitor_timeout");

        event->timeout_ms = special ? interval_parse(special, NULL) : event->timeout_ms;
    }
    if (event->timeout_ms == 0) {
        event->timeout_ms = event->interval_ms;
    }
    if (same_text(op, "stop") || same_text(op, "start")) {
        event->interval_ms = 0;
    }
    if (same_text(op, "stop")) {
        use_stop_params(params, history_get(node, rsc_id, NULL));
    }
}

/* ---- results that were not produced by the executor ---- */

/* A failure that is only acknowledged leaves the scheduler's input as it was, so the DC would ask for the
 * same action again at once. To be recorded it needs the resource's agent, which an executor that is not
 * connected cannot name. The request does. */
static void learn_resource(struct exec_node *node, const xmlNode *data)
{
    struct lrmd_rsc_info info = {0};

    if (op_recordable(xml_get(data, "operation")) && info_of_request(data, &info)) {
        history_get(node, info.id, &info);
    }
    lrmd_rsc_info_clear(&info);
}

void lrm_fake_result(struct crmd *c, struct exec_node *node, const xmlNode *msg, int rc, int status,
                     const char *reason)
{
    const xmlNode *data = message_data(msg);
    const char *rsc_id = xml_id(xml_first(data, "primitive"));
    const char *op = xml_get(data, "operation");
    lrmd_event_t event;
    struct exec_node *target = node ? node : c->lrm->local;
    const struct rsc_history *history;

    if (rsc_id == NULL || op == NULL) {
        log_info("Dropping request without %s", rsc_id ? "operation" : "resource");
        return;
    }
    event_of_request(c, target, data, rsc_id, NULL, op, &event);
    history = history_get(target, rsc_id, NULL);
    event.call_id = history ? history->last_callid + 1 : 999999999;
    event.rc = same_text(op, "notify") ? OCF_OK : rc;
    event.status = same_text(op, "notify") ? EXEC_DONE : status;
    event.exit_reason = reason;
    event.run_time = event.rcchange_time = c->ops.wall(c->arg);
    if (node == NULL) {
        lrm_direct_ack(c, NULL, NULL, NULL, &event);
    } else {
        learn_resource(node, data);
        lrm_handle_result(c, node, &event, NULL);
    }
    g_hash_table_unref(event.params);
}

/* ---- cancelling ---- */

struct cancel_data {
    struct crmd *c;
    struct exec_node *node;
    const char *rsc_id, *key;
    const xmlNode *request;
    bool in_progress;
};

static char *pending_key(const char *rsc_id, int call_id)
{
    return g_strdup_printf("%s:%d", rsc_id, call_id);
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
    if (remote_is_connection(c, pending->info.id)) {
        rc = remote_cancel(c, pending->info.id, pending->op_type, pending->interval_ms);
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
    if (!same_text(pending->info.id, cancel->rsc_id) || pending->interval_ms == 0
        || (cancel->key && !same_text(pending->op_key, cancel->key))) {
        return FALSE;
    }
    if (cancel_pending(cancel->c, cancel->node, pending, cancel->request)) {
        cancel->in_progress = true;
        return FALSE;
    }
    return TRUE;
}

/* Cancel recurring operations of a resource: one key, or all. */
static bool cancel_recurring(struct crmd *c, struct exec_node *node, const char *rsc_id, const char *key,
                             const xmlNode *request)
{
    struct cancel_data cancel = {c, node, rsc_id, key, request, false};

    g_hash_table_foreach_remove(node->pending, cancel_matching, &cancel);
    return cancel.in_progress;
}

/* A scheduler sorts a history by call, so a probe would outweigh all that an older recurring monitor reports
 * after it. Such a monitor is cancelled, and the removal of its entry makes the DC start it again. */
static void cancel_before_probe(struct crmd *c, struct exec_node *node, const char *rsc_id)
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
    cancel_recurring(c, node, rsc_id, NULL, NULL);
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
    event_of_request(c, node, data, info->id, info->class, task, &event);
    event.rc = OCF_OK;
    event.status = EXEC_DONE;
    event.call_id = call_id;
    lrm_direct_ack(c, NULL, xml_get(msg, "crm_sys_from"), info, &event);
    g_hash_table_unref(event.params);
    g_free(full);
    g_free(xpath);
    g_free(key);
}

/* Feature sets up to 3.0.8 do not take the removed entry for the confirmation. */
static bool wants_cancel_ack(const xmlNode *attributes)
{
    const char *version = xml_get(attributes, "crm_feature_set");

    return version && version_compare(version, "3.0.8") <= 0;
}

static void do_cancel(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                      const struct lrmd_rsc_info *info)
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
    if (call_id <= 0) {
        in_progress = cancel_recurring(c, node, info->id, key, msg);
    } else {
        char *id = pending_key(info->id, call_id);
        struct pending_op *pending = g_hash_table_lookup(node->pending, id);

        in_progress = pending && cancel_pending(c, node, pending, msg);
        if (pending && !in_progress) {
            g_hash_table_remove(node->pending, id);
        }
        g_free(id);
    }
    if (!in_progress || remote_is_connection(c, info->id) || wants_cancel_ack(attributes)) {
        cancelled_at_once(c, node, msg, info, task, interval_ms, call_id);
    }
    g_free(key);
}

/* ---- executing ---- */

static const char *real_reload(struct crmd *c, const struct lrmd_rsc_info *info, const char *op)
{
    if (!same_text(op, "reload") && !same_text(op, "reload-agent")) {
        return op;
    }
    return metadata_legacy_reload(metadata_find(c, info)) ? "reload" : "reload-agent";
}

/* Where the connection has moved on, its new host gets the result, and may record that before. */
static bool record_pending(const struct exec_node *node, const lrmd_event_t *event)
{
    const char *wanted = g_hash_table_lookup(event->params, "CRM_meta_record_pending");

    return op_recordable(event->op_type) && (wanted == NULL || bool_parse(wanted) != 0)
        && !remote_ignores_results(node);
}

/* Refused without asking the executor: NULL, or why. */
static const char *refusal(struct crmd *c, const struct exec_node *node, const xmlNode *msg, const char *op)
{
    if (same_text(op, "start") && watchdog_bars_remote(c, node->name)) {
        return "Not attempting start on a node without a suitable sbd";
    }
    if (same_text(op, "start")) {
        watchdog_before_start(c);
    }
    if (crmd_has(c, F_SHUTDOWN) && same_text(op, "start")) {
        FSA_INTERNAL(c, I_SHUTDOWN);
        return "Not attempting start due to shutdown in progress";
    }
    if (c->state != S_NOT_DC && c->state != S_POLICY_ENGINE && c->state != S_TRANSITION_ENGINE
        && !same_text(op, "stop")) {
        return "Controller cannot attempt actions at this time";
    }
    return lrm_lacks_witnesses(c, msg) ? "Nodes have left that may not know of it" : NULL;
}

static struct pending_op *remember_pending(struct crmd *c, struct exec_node *node,
                                           const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                                           int call_id, const char *lock)
{
    struct pending_op *pending = g_new0(struct pending_op, 1);

    pending->info = lrmd_rsc_info_copy(info);
    pending->op_type = g_strdup(event->op_type);
    pending->op_key = op_key_text(event->rsc_id, event->op_type, event->interval_ms);
    pending->user_data = g_strdup(event->user_data);
    pending->interval_ms = event->interval_ms;
    pending->call_id = call_id;
    pending->start_time = c->ops.wall(c->arg);
    pending->lock_time = int_parse(lock, 0);
    pending->params = event->params ? g_hash_table_ref(event->params) : NULL;
    g_hash_table_replace(node->pending, pending_key(event->rsc_id, call_id), pending);
    return pending;
}

/* That it has begun must be known of what changes the state of a resource, before it begins. Most monitors
 * end so soon that recording them would only double the changes of the CIB. */
static bool may_record_later(const lrmd_event_t *event)
{
    return same_text(event->op_type, "monitor");
}

/* A node of the cluster is asked what it runs when it returns. A remote node keeps its history when the host
 * of its connection is lost, so nothing that is not there may have begun: the CIB has to know first. */
static bool must_be_known(const struct exec_node *node, const lrmd_event_t *event)
{
    return node->name && record_pending(node, event)
        && (same_text(event->op_type, "start") || same_text(event->op_type, "promote"));
}

/* When the DC made a request, by its clock; 0: unknown. The reference is TASK-tengine-SECONDS-NUMBER. */
static long long request_time(const xmlNode *msg)
{
    static const char sender[] = "-" SYS_TENGINE "-";
    const char *found = strstr(text_or(xml_get(msg, "reference"), ""), sender);

    return found ? MAX(strtoll(found + strlen(sender), NULL, 10), 0) : 0;
}

/* Nobody waits for the first result of a monitor whose start is delayed that long. */
static void confirm_if_delayed(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                               const struct pending_op *pending)
{
    const struct lrmd_rsc_info *info = &pending->info;
    unsigned delay_ms = param_ms(pending->params, "CRM_meta_start_delay");
    lrmd_event_t ack;

    if (pending->interval_ms == 0 || delay_ms <= MAX_START_DELAY_MS) {
        return;
    }
    event_of_request(c, node, message_data(msg), info->id, info->class, pending->op_type, &ack);
    ack.rc = event_target_rc(ack.user_data);
    ack.status = EXEC_DONE;
    ack.call_id = pending->call_id;
    lrm_direct_ack(c, NULL, NULL, info, &ack);
    g_hash_table_unref(ack.params);
}

static void not_begun(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *rsc_id, int rc)
{
    log_err("Could not initiate %s action for resource %s on %s: %s", xml_get(message_data(msg), "operation"),
            rsc_id, text_or(node->name, c->name), pcmk_strerror(rc));
    lrm_fake_result(c, node, msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED, pcmk_strerror(rc));
}

/* A former host of the connection may have had the resource removed, at the last moment. */
static void run_again(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                      const struct lrmd_rsc_info *info)
{
    xmlNode *again XML_AUTO = xml_copy(msg);

    xml_set_bool(again, "again", true);
    lrm_register(c, node, info);
    lrm_execute(c, node, again, info, true);
}

/* rc is the call id that a remote executor has given the operation. */
static void run_answered(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                         const xmlNode *reply)
{
    struct pending_op *pending = NULL;
    g_autofree char *key = NULL;

    g_hash_table_steal_extended(node->pending, call->key, (gpointer *)&key, (gpointer *)&pending);
    if (rc > 0 && pending) {
        pending->call_id = rc;
        g_hash_table_replace(node->pending, pending_key(call->rsc_id, rc), pending);
        confirm_if_delayed(c, node, call->request, pending);
        return;
    }
    if (rc == -ENODEV && pending && !xml_get_true(call->request, "again")) {
        run_again(c, node, call->request, &pending->info);
    } else if (rc <= 0 && !remote_ignores_results(node)) {
        not_begun(c, node, call->request, call->rsc_id, rc);
    }
    g_clear_pointer(&pending, pending_free);
}

/* 0 or a negative errno. On a remote node *call_id is negative until run_answered(). */
static int run(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info,
               const lrmd_event_t *event, int *call_id)
{
    if (remote_agent(info)) {
        *call_id = remote_exec(c, info->id, event->op_type, event->user_data, event->interval_ms,
                               event->timeout_ms, event->start_delay_ms, event->params);
    } else if (node->name == NULL) {
        *call_id = exec_run(c, node, event, NULL);
    } else {
        *call_id = node->calls.unnumbered = exec_is_busy(node) ? node->calls.unnumbered - 1 : -1;
        g_autofree char *key = pending_key(info->id, *call_id);

        return exec_run(c, node, event, &(struct exec_call){run_answered, info->id, key, msg});
    }
    return *call_id > 0 ? 0 : *call_id < 0 ? *call_id : -EIO;
}

static void start_operation(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                            const struct lrmd_rsc_info *info, lrmd_event_t *event)
{
    bool recorded = record_pending(node, event), later = recorded && may_record_later(event);
    struct pending_op *pending;
    int call_id, rc;

    if (recorded && !later && !must_be_known(node, event)) {
        event->run_time = event->rcchange_time = c->ops.wall(c->arg);
        history_write(c, node, info, event, 0);
    }
    if (event->interval_ms > 0) {
        char *key = op_key_text(info->id, event->op_type, event->interval_ms);

        cancel_recurring(c, node, info->id, key, NULL);
        g_free(key);
    }
    rc = run(c, node, msg, info, event, &call_id);
    if (!remote_agent(info) && ends_with_executor(c, node, rc)) {
        return;
    }
    if (rc < 0) {
        not_begun(c, node, msg, info->id, rc);
        if (node == c->lrm->local && !remote_agent(info)) {
            FSA_INTERNAL(c, I_FAIL);
        }
        return;
    }
    pending = remember_pending(c, node, info, event, call_id, xml_get(message_data(msg), "shutdown-lock"));
    pending->request_time = request_time(msg);
    if (later) {
        pending->unrecorded = 2;
        fsa_timer_run(c, CRMD_TIMER_RECORD);
    }
    if (call_id > 0) {
        confirm_if_delayed(c, node, msg, pending);
    }
}

/* While it waited, it may have been recorded as under way, in the place of the resource's last result. A node
 * of the cluster tells that anew when it joins; a remote node has to be asked again. */
static void take_back(struct crmd *c, const struct exec_node *node, const lrmd_event_t *event)
{
    char *xpath = g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']/lrm_rsc_op[@interval='0' "
                                  "and @op-status='%d' and @transition-key='%s']%s",
                                  text_or(node->name, c->name), event->rsc_id, EXEC_PENDING,
                                  text_or(event->user_data, ""), node->name ? "/.." : "");

    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
    g_free(xpath);
}

static void refuse(struct crmd *c, struct exec_node *node, const xmlNode *data,
                   const struct lrmd_rsc_info *info, const char *why)
{
    const char *op = real_reload(c, info, xml_get(data, "operation"));
    lrmd_event_t event;

    log_notice("Not initiating %s of %s: %s", op, info->id, why);
    event_of_request(c, node, data, info->id, info->class, op, &event);
    event.rc = OCF_UNKNOWN_ERROR;
    event.status = EXEC_INVALID;
    event.exit_reason = why;
    take_back(c, node, &event);
    lrm_direct_ack(c, NULL, NULL, info, &event);
    g_hash_table_unref(event.params);
}

void lrm_execute(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info,
                 bool known)
{
    const xmlNode *data = message_data(msg);
    const char *op = real_reload(c, info, xml_get(data, "operation"));
    const char *why = refusal(c, node, msg, op);
    lrmd_event_t event;
    char *key;

    if (why) {
        refuse(c, node, data, info, why);
        return;
    }
    event_of_request(c, node, data, info->id, info->class, op, &event);
    key = op_key_text(info->id, op, event.interval_ms);
    if (!known && must_be_known(node, &event)) {
        xmlNode *later XML_AUTO = xml_copy(msg);

        lrm_count_witnesses(c, later);
        event.run_time = event.rcchange_time = c->ops.wall(c->arg);
        lrm_record_first(c, node, later, info, &event);
    } else {
        if (event.interval_ms == 0 && !same_text(op, "monitor") && !same_text(op, "notify")
            && !(same_text(op, "migrate_to") && remote_agent(info))) {
            cancel_recurring(c, node, info->id, NULL, NULL);
        } else if (event.interval_ms == 0 && same_text(op, "monitor") && !remote_agent(info)) {
            cancel_before_probe(c, node, info->id);
        }
        log_notice("Requesting local execution of %s operation for %s on %s | transition_key=%s op_key=%s",
                   op, info->id, text_or(node->name, c->name), text_or(event.user_data, ""), key);
        start_operation(c, node, msg, info, &event);
    }
    g_free(key);
    g_hash_table_unref(event.params);
}

/* What a DC asked for while it was out of reach arrives when the parts of the cluster meet. */
static bool is_of_another_dc(const struct crmd *c, const xmlNode *msg)
{
    const char *sender = xml_get(msg, "src");

    return sender && same_text(xml_get(msg, "crm_sys_from"), SYS_TENGINE) && !same_name(sender, c->dc)
        && (c->dc || !same_text(xml_get(message_data(msg), "operation"), "stop"));
}

/* Run it, after the agent's metadata has been read when that is needed. */
static void execute_with_metadata(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                                  const struct lrmd_rsc_info *info)
{
    const char *op = xml_get(message_data(msg), "operation");
    bool cached = metadata_find(c, info) != NULL && !same_text(op, "start");

    if (is_of_another_dc(c, msg)) {
        refuse(c, node, message_data(msg), info, "Asked for by a node that is not our DC");
        return;
    }
    if (lrm_put_behind(c, node, msg, info)) {
        return;
    }
    if (cached || remote_agent(info) || !metadata_wanted(info->class, op)) {
        lrm_execute(c, node, msg, info, false);
        return;
    }
    c->ops.metadata(c->arg, lrm_put_off(c, node, msg, info), info);
}

/* ---- what is under way ---- */

static bool changes_state(const char *op, unsigned interval_ms)
{
    return interval_ms == 0 && op_recordable(op) && !same_text(op, "monitor");
}

static void tell_started(struct crmd *c, struct exec_node *node, const struct pending_op *pending,
                         lrm_pending_fn fn, void *arg)
{
    const lrmd_event_t event = {
        .node = node->name, .rsc_id = pending->info.id, .op_type = pending->op_type,
        .user_data = pending->user_data, .interval_ms = pending->interval_ms, .call_id = -1,
        .rc = OCF_UNKNOWN, .status = EXEC_PENDING,
        .run_time = pending->start_time, .rcchange_time = pending->start_time, .params = pending->params,
    };

    fn(c, &pending->info, &event, arg);
}

struct listener {
    struct crmd *c;
    struct exec_node *node;
    lrm_pending_fn fn;
    void *arg;
};

static void tell_waiting(const struct listener *to, const xmlNode *msg, const struct lrmd_rsc_info *info)
{
    const xmlNode *data = message_data(msg);
    const char *op = xml_get(data, "operation");
    lrmd_event_t event;

    event_of_request(to->c, to->node, data, info->id, info->class, op, &event);
    if (changes_state(op, event.interval_ms)) {
        event.run_time = event.rcchange_time = to->c->ops.wall(to->c->arg);
        to->fn(to->c, info, &event, to->arg);
    }
    g_hash_table_unref(event.params);
}

static void tell_held(xmlNode *msg, void *listener)
{
    struct lrmd_rsc_info info = {0};

    if (same_text(xml_get(msg, "crm_task"), "lrm_invoke") && info_of_request(message_data(msg), &info)) {
        tell_waiting(listener, msg, &info);
    }
    lrmd_rsc_info_clear(&info);
}

void lrm_foreach_pending(struct crmd *c, struct exec_node *node, lrm_pending_fn fn, void *arg)
{
    struct listener listener = {c, node, fn, arg};
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct pending_op *pending = value;

        if (changes_state(pending->op_type, pending->interval_ms)) {
            tell_started(c, node, pending, fn, arg);
        }
    }
    g_hash_table_iter_init(&iter, c->lrm->waiting);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct lrm_waiting *waiting = value;

        if (same_text(waiting->node, node->name)) {
            tell_waiting(&listener, waiting->msg, &waiting->info);
        }
    }
    exec_foreach_held(node, tell_held, &listener);
}

static void record(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                   void *node)
{
    history_write(c, node, info, event, 0);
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

static void record_if_wanted(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                             void *node)
{
    const struct rsc_history *history = history_get(node, info->id, NULL);

    if (record_pending(node, event)) {
        history_write(c, node, history ? &history->info : info, event, 0);
    }
}

/* The DC can decide anew beside an action only if that is recorded (doc/design/transitions.md). */
static void record_held(xmlNode *msg, void *listener)
{
    if (!xml_get_true(msg, "recorded")) {
        xml_set_bool(msg, "recorded", true);
        tell_held(msg, listener);
    }
}

static void record_slow(struct crmd *c, struct exec_node *node)
{
    GHashTableIter iter;
    gpointer value;

    exec_foreach_held(node, record_held, &(struct listener){c, node, record_if_wanted, node});
    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct pending_op *pending = value;

        if (pending->unrecorded == 0 || pending->cancelled) {
            continue;
        }
        pending->unrecorded--;
        if (pending->unrecorded == 0) {
            tell_started(c, node, pending, record, node);
        } else {
            fsa_timer_run(c, CRMD_TIMER_RECORD);
        }
    }
}

void lrm_record_slow(struct crmd *c)
{
    lrm_foreach_node(c, record_slow);
}

/* ---- dispatch ---- */

/* Nothing recurs without a connection, so a cancellation is done. Its failure could not be recorded. */
static void not_connected(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *op)
{
    struct lrmd_rsc_info info = {0};
    bool is_unknown = lrm_node_find(c, node->name) == NULL;

    if (same_text(op, "cancel") && info_of_request(message_data(msg), &info)) {
        do_cancel(c, node, msg, &info);
    } else {
        lrm_fake_result(c, node, msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED,
                        is_unknown ? NO_CONNECTION : "Not connected to remote executor");
    }
    lrmd_rsc_info_clear(&info);
    remote_still_lost(c, node->name);
}

static void operation_request(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *op)
{
    const xmlNode *data = message_data(msg);
    struct lrmd_rsc_info info = {0};
    int rc = rsc_of_request(c, node, data, true, &info);

    switch (rc) {
        case 0:
            if (same_text(op, "cancel")) {
                do_cancel(c, node, msg, &info);
            } else {
                execute_with_metadata(c, node, msg, &info);
            }
            break;
        case -ENOTCONN:
            not_connected(c, node, msg, op);
            break;
        case -ECANCELED:
            break;
        case -EINVAL:
            log_err("Invalid resource definition for %s",
                    text_or(xml_id(xml_first(data, "primitive")), "a resource"));
            lrm_fake_result(c, node, msg, OCF_NOT_CONFIGURED, EXEC_ERROR, "Invalid resource definition");
            break;
        default:
            lrm_fake_result(c, node, msg, OCF_INVALID_PARAM, EXEC_ERROR,
                            "Could not register resource with executor");
            if (node == c->lrm->local) {
                FSA_INTERNAL(c, I_FAIL);
            }
            break;
    }
    lrmd_rsc_info_clear(&info);
}

/* The DC's request is handled as for a node that is not connected, so that its outcome reaches the CIB. */
static void no_such_node(struct crmd *c, const xmlNode *msg, const char *target)
{
    log_err("Failing action because local node has no connection to remote node %s", target);
    if (!same_text(xml_get(msg, "crm_sys_from"), SYS_TENGINE)) {
        lrm_fake_result(c, NULL, msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED, NO_CONNECTION);
        return;
    }
    struct exec_node *unconnected = exec_node_new(target);

    lrm_dispatch(c, unconnected, msg);
    lrm_node_free(unconnected);
}

void lrm_invoke(struct crmd *c, const xmlNode *msg)
{
    const char *target = xml_get(message_data(msg), "on_node");
    struct exec_node *node = lrm_node_find(c, target);

    if (node == NULL) {
        no_such_node(c, msg, target);
    } else if (exec_holds(c, node, msg, NULL)) {
        fsa_timer_run(c, CRMD_TIMER_RECORD);
    } else {
        lrm_dispatch(c, node, msg);
    }
}

void lrm_dispatch(struct crmd *c, struct exec_node *node, const xmlNode *msg)
{
    const xmlNode *data = message_data(msg);
    const char *task = xml_get(msg, "crm_task");
    const char *op = xml_get(data, "operation");

    if (same_text(task, "lrm_delete")) {
        op = "delete";
    }
    if (same_text(task, "lrm_refresh")) {
        log_debug("Ignoring obsolete refresh request");
    } else if (same_text(task, "lrm_fail")) {
        lrm_fail(c, node, msg);
    } else if (same_text(task, "probe_again") || same_text(op, "probe_again")) {
        lrm_reprobe(c, node, msg);
    } else if (op == NULL) {
        log_err("Ignoring executor request '%s' without operation", text_or(task, "none"));
    } else if (same_text(op, "delete")) {
        struct lrmd_rsc_info info = {0};
        int rc = rsc_of_request(c, node, data, false, &info);

        lrm_delete(c, node, msg, rc == 0 ? &info : NULL);
        lrmd_rsc_info_clear(&info);
    } else {
        operation_request(c, node, msg, op);
    }
}
