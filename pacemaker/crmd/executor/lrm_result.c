/* Results of operations: recording, acknowledging, bookkeeping (controller.md §5.5, §5.12). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/transition_key.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/config/secrets.h"
#include "lib/services/services.h"
#include "lib/common/config/op_result.h"

#define CLOCKS_AGREE_S 30 /* clocks that differ by less count as equal */

bool task_is_recorded(enum pcmk_task task)
{
    return task != TASK_CANCEL && task != TASK_DELETE && task != TASK_NOTIFY && task != TASK_META_DATA;
}

/* Whether the history keeps the result as the last failure. That is upstream's format, and not its meaning
 * (op_result.h): a probe that finds a healthy service is kept there too. */
bool op_failed(int rc, int status, int target_rc)
{
    switch (status) {
        case EXEC_TIMEOUT:
        case EXEC_NOT_SUPPORTED:
        case EXEC_ERROR:
        case EXEC_NOT_CONNECTED:
        case EXEC_INVALID:
        case EXEC_NO_FENCE_DEVICE:
        case EXEC_NO_SECRETS:
            return true;
        case EXEC_PENDING:
        case EXEC_CANCELLED:
            return false;
        default:
            return rc != target_rc;
    }
}

int event_target_rc(const char *key)
{
    return transition_key_target_rc(key, 0);
}

/* ---- direct acknowledgement ---- */

void lrm_direct_ack(struct crmd *c, const char *to_host, const char *to_sys, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event)
{
    xmlNode *parent XML_AUTO = xml_new("status");
    xmlNode *state = xml_add(parent, "node_state");
    /* The DC finds its cancellation by the node, because the result has the monitor's transition key. */
    const char *remote = event->status == EXEC_CANCELLED ? event->node : NULL;
    xmlNode *lrm, *resource;

    xml_set(state, "id", text_or(remote, c->uuid));
    xml_set(state, "uname", text_or(remote, c->name));
    xml_set(state, "crm-debug-origin", __func__);
    lrm = xml_add(state, "lrm");
    xml_set(lrm, "id", xml_id(state));
    resource = xml_add(xml_add(lrm, "lrm_resources"), "lrm_resource");
    xml_set(resource, "id", event->rsc_id);
    history_add_op(c, resource, info, event, __func__);

    xmlNode *msg XML_AUTO =
        message_request("lrm_invoke", state, to_host, text_or(to_sys, SYS_TENGINE), SYS_LRMD, NULL);

    log_debug("ACK'ing resource op %s_%s_%u from %s: %s", event->rsc_id, event->op_type, event->interval_ms,
              text_or(event->user_data, "nobody"), text_or(xml_get(msg, "reference"), ""));
    c->lrm->answer(c, msg);
}

/* ---- a result ---- */

static void old_dc_status(const struct crmd *c, lrmd_event_t *event)
{
    if (c->dc_version == NULL || version_compare(c->dc_version, "3.2.0") >= 0) {
        return;
    }
    if (event->status == EXEC_NOT_CONNECTED) {
        event->rc = 189;
        event->status = EXEC_ERROR;
    } else if (event->status == EXEC_INVALID) {
        event->rc = 99;
        event->status = EXEC_ERROR;
    }
}

static void normalise(const struct crmd *c, lrmd_event_t *event)
{
    old_dc_status(c, event);
    if (event->status == EXEC_ERROR && event->rc != OCF_OK && rc_names_role(event->rc)) {
        event->status = EXEC_DONE;
    }
}

static void delete_entry(struct crmd *c, const struct exec_node *node, const char *rsc_id, const char *key)
{
    const char *name = text_or(node->name, c->name);
    char *xpath =
        g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']/lrm_rsc_op[@id='%s']", name, rsc_id, key);

    log_debug("Deleting history entry of %s on %s", key, name);
    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
    g_free(xpath);
}

static bool failure_is_of(const struct exec_node *node, const lrmd_event_t *event)
{
    const struct rsc_history *history = g_hash_table_lookup(node->history, event->rsc_id);

    return history && history->failed && same_text(history->failed->op_type, event->op_type)
           && history->failed->interval_ms == event->interval_ms;
}

static const lrmd_event_t *previous_result(struct exec_node *node, const lrmd_event_t *event)
{
    const struct rsc_history *history = history_get(node, event->rsc_id, NULL);

    for (const GList *item = history && event->interval_ms > 0 ? history->recurring : NULL; item;
         item = item->next) {
        if (((const lrmd_event_t *)item->data)->call_id == event->call_id) {
            return item->data;
        }
    }
    return NULL;
}

/* Whether a recurring operation told its first result already: nobody waits for another. */
static bool has_reported(struct exec_node *node, const struct pending_op *op)
{
    const lrmd_event_t event = {
        .rsc_id = op->info.id, .interval_ms = op->interval_ms, .call_id = op->call_id};

    return op->inherited || previous_result(node, &event) != NULL;
}

/* A scheduler takes a monitor's failure for a monitor that runs, and for its latest result once the success
 * is gone. So the failure goes with the monitor, unless it is still to be recovered. */
static void forget_settled_failure(struct crmd *c, struct exec_node *node, const lrmd_event_t *event,
                                   const struct pending_op *pending)
{
    const lrmd_event_t *last = previous_result(node, event);
    struct rsc_history *history = history_get(node, event->rsc_id, NULL);

    if (last == NULL || history->failed->call_id != event->call_id) {
        return;
    }
    bool has_recovered = !op_failed(last->rc, last->status, event_target_rc(last->user_data));
    bool is_ignored =
        pending->params && same_word(g_hash_table_lookup(pending->params, "CRM_meta_on_fail"), "ignore");

    if (has_recovered || is_ignored) {
        g_autofree char *key = op_key_text(event->rsc_id, "last_failure", 0);

        delete_entry(c, node, event->rsc_id, key);
        history_drop_failure(history);
    }
}

static void record_cancelled(struct crmd *c, struct exec_node *node, const lrmd_event_t *event,
                             const struct pending_op *pending)
{
    if (event->interval_ms == 0) {
        lrm_direct_ack(c, NULL, NULL, NULL, event);
    } else if (pending && pending->remove) {
        bool has_failed = failure_is_of(node, event);

        if (has_failed) { /* first, so that no decision sees the failure alone */
            forget_settled_failure(c, node, event, pending);
        }
        delete_entry(c, node, event->rsc_id, pending->op_key);
        if (has_failed) {
            lrm_direct_ack(c, NULL, NULL, NULL, event);
        }
    } else if (event->rsc_deleted && (pending == NULL || !has_reported(node, pending))) {
        /* the refresh of a whole node has forgotten which monitors the DC still awaits */
        lrm_direct_ack(c, NULL, NULL, NULL, event);
    }
}

static int record_result(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, const struct pending_op *pending)
{
    if (event->status == EXEC_CANCELLED) {
        record_cancelled(c, node, event, pending);
        return 0;
    }
    if (task_is_recorded(event->task) && info) {
        history_write(c, node, info, event, pending ? pending->lock_time : 0);
        return c->lrm->last_history_call;
    }
    if (task_is_recorded(event->task)) {
        if (event->rsc_deleted) {
            log_notice("Not recording %s result in the CIB because resource %s was deleted", event->op_type,
                       event->rsc_id);
        } else {
            log_err("Unable to record %s result of %s in the CIB: the resource is not known", event->op_type,
                    event->rsc_id);
        }
    }
    lrm_direct_ack(c, NULL, NULL, NULL, event);
    return 0;
}

static void log_output(const lrmd_event_t *event)
{
    if (event->output == NULL || event->output[0] == '\0') {
        return;
    }
    if (event->rc != OCF_OK) {
        log_notice("%s_%s_%u@output: %s", event->rsc_id, event->op_type, event->interval_ms, event->output);
    } else {
        log_debug("%s_%s_%u output: %s", event->rsc_id, event->op_type, event->interval_ms, event->output);
    }
}

static void log_result(const struct crmd *c, const struct exec_node *node,
                       const lrmd_event_t *event, int update, bool confirmed)
{
    const char *text = event->status == EXEC_DONE ? ocf_exit_str(event->rc) : exec_status_str(event->status);
    const char *reason = event->exit_reason && event->exit_reason[0] ? event->exit_reason : NULL;
    const char *task = task_word(event->op_type, event->interval_ms);
    char *tail = g_strdup_printf("%s%.0dgraph action %sconfirmed; call=%d key=%s_%s_%u",
                                 update ? "CIB update, " : "", 0, confirmed ? "" : "un", event->call_id,
                                 event->rsc_id, event->op_type, event->interval_ms);
    int level = event->status == EXEC_DONE        ? LOG_NOTICE
                : event->status == EXEC_CANCELLED ? LOG_INFO
                                                  : LOG_ERR;

#define RESULT_ARGS                                                                        \
    task, event->rsc_id, text_or(node->name, c->name), text, reason ? " (" : "", \
        reason ? reason : "", reason ? ")" : "", tail, event->rc
#define RESULT_FORMAT "Result of %s operation for %s on %s: %s%s%s%s | %s rc=%d"
    if (level == LOG_NOTICE) {
        log_notice(RESULT_FORMAT, RESULT_ARGS);
    } else if (level == LOG_INFO) {
        log_info(RESULT_FORMAT, RESULT_ARGS);
    } else {
        log_err(RESULT_FORMAT, RESULT_ARGS);
    }
#undef RESULT_ARGS
#undef RESULT_FORMAT
    g_free(tail);
    log_output(event);
}

/* What is known of the resource: asked from the executor, else remembered. */
static bool find_info(struct crmd *c, struct exec_node *node, const char *rsc_id, struct lrmd_rsc_info *info)
{
    const struct rsc_history *history;

    if (lrm_is_connection(c, rsc_id)) {
        *info = (struct lrmd_rsc_info){
            .id = g_strdup(rsc_id), .class = g_strdup("ocf"), .provider = g_strdup("pacemaker"),
            .type = g_strdup("remote"),
        };
        return true;
    }
    history = g_hash_table_lookup(node->history, rsc_id);
    if (history) {
        *info = lrmd_rsc_info_copy(&history->info);
        return true;
    }
    return node->connected && exec_rsc_info(c, node, rsc_id, info) == 0;
}

/* A result keeps the executor's time, so that the results of one monitor are ordered by one clock. The
 * exception is a failed probe. Other failures expire by their last-failure attribute, which the DC dates; a
 * probe has none. Dated by a clock that is behind, it would expire at once and be repeated without end. */
static void date_failed_probe(lrmd_event_t *event, const struct pending_op *pending)
{
    bool probe = is_probe(event->task, event->interval_ms);

    if (probe && !rc_names_role(event->rc) && pending->request_time - CLOCKS_AGREE_S > event->run_time) {
        event->run_time = pending->request_time;
    }
}

/* The success and the failure of a recurring monitor have one call id, and every scheduler takes the one with
 * the later second for the present state. That must not depend on the clock. So a result is dated after the
 * one before, unless it is a failure after the clock was set back, which would then expire late. True in that
 * case: the success has to go. */
static bool date_after_previous(struct exec_node *node, lrmd_event_t *event)
{
    const lrmd_event_t *previous = event->status != EXEC_CANCELLED ? previous_result(node, event) : NULL;

    if (previous == NULL || history_date(event) > history_date(previous)) {
        return false;
    }
    if (history_date(event) < history_date(previous) &&
        op_failed(event->rc, event->status, event_target_rc(event->user_data))) {
        return true;
    }
    event->rcchange_time = history_date(previous) + 1;
    return false;
}

/* Its result will tell again that the executor has let go of it. If we are lost before that, only the history
 * of a remote node tells where the service went. */
static bool is_moving_away(const struct exec_node *node, const char *rsc_id)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct pending_op *op = value;

        if (same_text(op->info.id, rsc_id) && op->task == TASK_MIGRATE_TO) {
            return true;
        }
    }
    return false;
}

/* An executor of upstream hides nothing. */
static char *without_secrets(const lrmd_event_t *event, const char *text, GHashTable *declared)
{
    if (text == NULL || text[0] == '\0') {
        return g_strdup(text);
    }
    g_autoptr(GPtrArray) secrets = secret_values(event->params, NULL, declared);

    return secret_hide(text, secrets);
}

static gboolean is_kept_on_node(gpointer name, gpointer value, gpointer unused)
{
    return same_text(value, SECRET_MARK);
}

/* An executor of upstream sends one of the agent's streams only. It may show what cibsecret keeps, which is
 * not known here. */
static char *stream_of_failure(const lrmd_event_t *event)
{
    bool has_unknown_secret = event->params && g_hash_table_find(event->params, is_kept_on_node, NULL);
    bool is_state = event->rc == OCF_OK || event->rc == OCF_NOT_RUNNING || event->rc == OCF_RUNNING_PROMOTED;

    if (has_unknown_secret || is_state || event->output == NULL) {
        return NULL;
    }
    g_auto(GStrv) lines = g_strsplit(event->output, "\\n", -1); /* as the message has a newline */

    return g_strjoinv("\n", lines);
}

/* Any parameter may be private if the agent is only on a remote node or in a container. */
static GHashTable *private_names(struct crmd *c, const lrmd_event_t *event, const struct lrmd_rsc_info *info)
{
    GHashTable *names = metadata_private_names(c);
    GHashTableIter iter;
    gpointer name;

    if (event->params && info && same_text(info->class, "ocf") && metadata_find(c, info) == NULL) {
        for (g_hash_table_iter_init(&iter, event->params); g_hash_table_iter_next(&iter, &name, NULL);) {
            g_hash_table_add(names, g_strdup(name));
        }
        g_hash_table_remove(names, "crm_feature_set");
    }
    return names;
}

/* A unit's journal must not reach the CIB, which more users may read. The executor sends no words of a
 * unit. But an init script may pass its status action on to systemctl, which prints the journal's end. */
static char *words_of_agent(const lrmd_event_t *event, const struct lrmd_rsc_info *info)
{
    const char *class = info != NULL ? info->class : NULL;
    bool may_be_init_script = class == NULL || same_word(class, "service") || same_word(class, "lsb");
    bool is_status = task_named_in_any_case(event->op_type) == TASK_MONITOR
                     || same_word(event->op_type, "status");

    if (may_be_init_script && is_status) {
        return NULL;
    }
    if (event->words == NULL) {
        return stream_of_failure(event);
    }
    return output_unescape(event->words, OUTPUT_LINE_SENT_MAX);
}

/* What the history keeps of the agent's words; escaped. */
static char *words_to_record(struct crmd *c, const lrmd_event_t *event, const struct lrmd_rsc_info *info)
{
    g_autofree char *written = words_of_agent(event, info);

    if (written == NULL || (event->params && secret_from_script(event->params))) {
        return NULL;
    }
    g_autoptr(GHashTable) declared = private_names(c, event, info);
    g_autoptr(GPtrArray) secrets = secret_values(event->params, NULL, declared);
    g_autofree char *masked = secret_hide(written, secrets);
    g_autofree char *shown = secret_hide_inside(masked);
    g_autofree char *chosen = output_choose((const char *[]){shown}, 1, event->exit_reason, OUTPUT_LINE_MAX);

    return output_escape(chosen);
}

/* Under which the operation of that result is pending. An inherited one has no call id here. */
static char *key_of_result(const struct exec_node *node, const lrmd_event_t *event)
{
    g_autofree char *key = pending_key(event->rsc_id, event->call_id);

    if (g_hash_table_contains(node->pending, key)) {
        return g_steal_pointer(&key);
    }
    return op_key_text(event->rsc_id, event->op_type, event->interval_ms);
}

/* An agent's meta-data action may need something that only its start provides, or may have timed out. */
static bool lacks_metadata(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event)
{
    bool is_active = event->status == EXEC_DONE && event->rc == OCF_OK;

    return is_active && event->interval_ms == 0 && task_is_recorded(event->task) && info != NULL &&
           metadata_wanted(info->class, event->task) && metadata_find(c, info) == NULL;
}

void lrm_handle_result(struct crmd *c, struct exec_node *node, const lrmd_event_t *given,
                       struct pending_op *pending)
{
    lrmd_event_t event = *given;
    struct lrmd_rsc_info found = {0};
    const struct lrmd_rsc_info *info;
    char *id = key_of_result(node, &event);
    bool over = event.interval_ms == 0 || event.status == EXEC_CANCELLED;
    int update;

    info = find_info(c, node, event.rsc_id, &found) ? &found : NULL;
    g_autoptr(GHashTable) declared = metadata_private_names(c);
    g_autoptr(GHashTable) may_be_private = private_names(c, &event, info);
    g_autofree char *output = without_secrets(&event, event.output, may_be_private);
    g_autofree char *reason = without_secrets(&event, event.exit_reason, declared);

    event.output = output;
    event.exit_reason = reason;
    g_autofree char *words = words_to_record(c, &event, info);

    event.words = words;
    event.node = node->name;
    normalise(c, &event);
    if (pending == NULL) {
        pending = g_hash_table_lookup(node->pending, id);
    }
    if (pending) {
        pending->unrecorded = 0;
        event.user_data = text_or(event.user_data, pending->user_data);
        date_failed_probe(&event, pending);
    }
    bool replaces_success = date_after_previous(node, &event);

    update = record_result(c, node, info, &event, pending);
    if (replaces_success) {
        g_autofree char *key = op_key_text(event.rsc_id, event.op_type, event.interval_ms);

        delete_entry(c, node, event.rsc_id, key);
    }
    log_result(c, node, &event, update, pending != NULL || over);
    alert_resource(c, text_or(node->name, c->name), &event);
    history_update(node, info, &event);
    if (over) {
        g_hash_table_remove(node->pending, id);
    }
    if (lacks_metadata(c, info, &event)) {
        lrm_await_metadata(c, node, info);
    }
    if (event.rsc_deleted && !is_moving_away(node, event.rsc_id)) {
        lrm_resource_deleted(c, node, event.rsc_id);
    }
    lrmd_rsc_info_clear(&found);
    g_free(id);
    c->ops.wake_fsa(c->arg);
}

void crmd_exec_result(crmd_t *c, const lrmd_event_t *event)
{
    struct exec_node *node = lrm_node_find(c, event->node);

    if (c->stopped || node == NULL || event->rsc_id == NULL || event->op_type == NULL) {
        return;
    }
    if (!node->connected) {
        log_info("Ignoring result of %s for %s after the executor was disconnected", event->op_type,
                 event->rsc_id);
        return;
    }
    if (!lrm_ignores_results(node) && !exec_holds(c, node, NULL, event)) {
        lrm_handle_result(c, node, event, NULL);
    }
}

/* ---- stopping ---- */

static gboolean is_no_monitor(gpointer id, gpointer pending, gpointer unused)
{
    return ((const struct pending_op *)pending)->task != TASK_MONITOR;
}

bool lrm_is_acting(const struct crmd *c)
{
    return g_hash_table_find(c->lrm->local->pending, is_no_monitor, NULL) != NULL;
}

bool lrm_has_begun(const struct crmd *c)
{
    return lrm_any_may_run(c->lrm->local, BY_LAST_SUCCESS) || lrm_is_acting(c);
}

static void cancel_all_recurring(struct crmd *c, struct exec_node *node)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct pending_op *pending = value;

        if (pending->interval_ms == 0) {
            continue;
        }
        if (!pending->cancelled) {
            pending->cancelled = true;
            exec_cancel(c, node, pending, &(struct exec_call){0});
        }
        g_hash_table_iter_remove(&iter);
    }
}

/* Whether the executor may be left: nothing but what is lost anyway is still running there. */
bool lrm_verify_stopped(struct crmd *c)
{
    struct exec_node *node = c->lrm->local;
    unsigned pending, active = 0;
    GHashTableIter iter;
    gpointer value;

    cancel_all_recurring(c, node);
    pending = g_hash_table_size(node->pending);
    if (pending && c->state != S_TERMINATE && !shutdown_is_escalated(c)) {
        log_notice("%u pending executor operations at shutdown, waiting", pending);
        return false;
    }
    g_hash_table_iter_init(&iter, node->history);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        if (lrm_may_run(value, BY_LAST_SUCCESS)) {
            log_notice("Recurring or active resource at shutdown: %s", ((struct rsc_history *)value)->id);
            active++;
        }
    }
    if (active) {
        log_err("%u resource%s active at shutdown", active, active == 1 ? " was" : "s were");
    }
    return true;
}

/* ---- operations whose executor or connection is lost (doc/design/transitions.md) ---- */

/* The connection to a remote node is gone, and nothing pending will be answered. Whoever waits is told so.
 * What recurs there just ends. */
void lrm_drop_pending(struct crmd *c, struct exec_node *node)
{
    GHashTable *pending = node->pending;
    GHashTableIter iter;
    gpointer value;

    node->pending = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, pending_free);
    g_hash_table_iter_init(&iter, pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct pending_op *op = value;
        lrmd_event_t event = {
            .node = node->name, .rsc_id = op->info.id, .op_type = op->op_type, .task = op->task,
            .user_data = op->user_data,
            .exit_reason = "Action was pending when executor connection was dropped",
            .interval_ms = op->interval_ms, .call_id = op->call_id, .rc = OCF_UNKNOWN_ERROR,
            .status = EXEC_NOT_CONNECTED, .run_time = op->start_time, .rcchange_time = op->start_time,
            .params = op->params,
        };

        /* A probe without a history is only acknowledged: as a failure, it would make its resource count as
         * active here too, and restart it where it runs. */
        if (task_is_recorded(op->task) && op->task != TASK_MONITOR) {
            history_get(node, op->info.id, &op->info);
        }
        if (op->cancelled && op->remove) {
            event.rc = OCF_OK;
            event.status = EXEC_CANCELLED;
        }
        if (event.status == EXEC_CANCELLED || !has_reported(node, op)) {
            lrm_handle_result(c, node, &event, op);
        }
    }
    g_hash_table_destroy(pending);
    lrm_end_deletions(c, node);
}

void lrm_connected(struct crmd *c)
{
    c->lrm->local->connected = true;
    forgotten_count(c, c->lrm->local);
}

/* The controller ends with its own executor, which tells the DC not to wait. A result would be a false
 * one. */
void lrm_disconnected(struct crmd *c)
{
    g_hash_table_remove_all(c->lrm->local->pending);
    c->lrm->local->connected = false;
}

void crmd_exec_lost(crmd_t *c, const char *node)
{
    struct exec_node *target = lrm_node_find(c, node);

    if (c->stopped || target == NULL || !target->connected) {
        return;
    }
    if (target == c->lrm->local) {
        if (!crmd_has(c, F_LRM_CONNECTED)) {
            return;
        }
        log_ipc_lost("lrmd");
        log_crit("Connection to executor failed");
        crmd_clear_flag(c, F_LRM_CONNECTED);
        target->connected = false;
        fsa_error(c, C_FSA_INTERNAL, I_ERROR, NULL, "lrm_connection_destroy");
        return;
    }
    c->lrm->connections->lost(c, node);
}
