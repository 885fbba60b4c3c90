/* Beginning an operation, or refusing it (controller.md §5.4). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/op_result.h"

#include <stdlib.h>

#define MAX_START_DELAY_MS (5u * 60 * 1000)

/* The name under which the agent knows the operation of that request. */
static const char *agent_action(struct crmd *c, const struct lrmd_rsc_info *info, const xmlNode *data)
{
    const char *op = xml_get(data, "operation");

    if (!task_is_reload(task_named(op))) {
        return op;
    }
    return task_name(metadata_legacy_reload(metadata_find(c, info)) ? TASK_LEGACY_RELOAD : TASK_RELOAD);
}

/* An aborted transition still notifies of what it has done, and no later one would make up for that. It
 * outlives an election and a join, so a notification is welcome then. The DC also runs its other actions
 * while it takes a node in. */
static bool state_allows(const struct crmd *c, enum pcmk_task task)
{
    switch (c->state) {
    case S_NOT_DC:
    case S_POLICY_ENGINE:
    case S_TRANSITION_ENGINE:
    case S_INTEGRATION:
    case S_FINALIZE_JOIN: return true;
    case S_ELECTION:
    case S_PENDING: return task == TASK_STOP || task == TASK_NOTIFY;
    default: return task == TASK_STOP;
    }
}

/* Refused without asking the executor: NULL, or why. */
static const char *refusal(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                           enum pcmk_task task)
{
    if (task == TASK_START && c->lrm->sbd->bars_remote(c, node->name)) {
        return "Not attempting start on a node without a suitable sbd";
    }
    if (task == TASK_START) {
        c->lrm->sbd->before_start(c);
    }
    if (is_shutting_down(c) && task == TASK_START) {
        FSA_INTERNAL(c, I_SHUTDOWN);
        return "Not attempting start due to shutdown in progress";
    }
    if (!state_allows(c, task)) {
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
    pending->task = event->task;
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
    return event->task == TASK_MONITOR;
}

/* A node of the cluster is asked what it runs when it returns. A remote node keeps its history when the host
 * of its connection is lost, so nothing that is not there may have begun: the CIB has to know first. */
static bool must_be_known(const struct exec_node *node, const lrmd_event_t *event)
{
    return node->name && lrm_records_pending(node, event) &&
           (event->task == TASK_START || event->task == TASK_PROMOTE);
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
    unsigned delay_ms = request_param_ms(pending->params, "CRM_meta_start_delay");
    lrmd_event_t ack;

    if (pending->interval_ms == 0 || delay_ms <= MAX_START_DELAY_MS) {
        return;
    }
    event_of_request(node, message_data(msg), info->id, info->class, pending->op_type, &ack);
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
    } else if (rc <= 0 && !lrm_ignores_results(node)) {
        not_begun(c, node, call->request, call->rsc_id, rc);
    }
    if (pending != NULL) {
        pending_free(pending);
    }
}

/* 0 or a negative errno. On a remote node *call_id is negative until run_answered(). */
static int run(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info,
               const lrmd_event_t *event, int *call_id)
{
    if (info_is_connection(info)) {
        *call_id = c->lrm->connections->run(c, event);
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
    bool recorded = lrm_records_pending(node, event), later = recorded && may_record_later(event);
    struct pending_op *pending;
    int call_id, rc;

    if (recorded && !later && !must_be_known(node, event)) {
        event->run_time = event->rcchange_time = c->ops.wall(c->arg);
        history_write(c, node, info, event, 0);
    }
    if (event->interval_ms > 0) {
        char *key = op_key_text(info->id, event->op_type, event->interval_ms);

        lrm_cancel_recurring(c, node, info->id, key, NULL);
        g_free(key);
    }
    if (!info_is_connection(info)) {
        checks_before_operation(c, node, event);
    }
    rc = run(c, node, msg, info, event, &call_id);
    if (!info_is_connection(info) && lrm_ends_with_executor(c, node, rc)) {
        return;
    }
    if (rc < 0) {
        not_begun(c, node, msg, info->id, rc);
        if (node == c->lrm->local && !info_is_connection(info)) {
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
    char *xpath = g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']/*[@interval='0' "
                                             "and @op-status='%d' and @transition-key='%s']%s",
                                  text_or(node->name, c->name), event->rsc_id, EXEC_PENDING,
                                  text_or(event->user_data, ""), node->name ? "/.." : "");

    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE, NULL, NULL,
                  NULL);
    g_free(xpath);
}

static void refuse(struct crmd *c, struct exec_node *node, const xmlNode *data,
                   const struct lrmd_rsc_info *info, const char *why)
{
    const char *op = agent_action(c, info, data);
    lrmd_event_t event;

    log_notice("Not initiating %s of %s: %s", op, info->id, why);
    event_of_request(node, data, info->id, info->class, op, &event);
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
    const char *op = agent_action(c, info, data);
    enum pcmk_task task = task_named(op);
    const char *why = refusal(c, node, msg, task);
    lrmd_event_t event;
    char *key;

    if (why) {
        refuse(c, node, data, info, why);
        return;
    }
    event_of_request(node, data, info->id, info->class, op, &event);
    key = op_key_text(info->id, op, event.interval_ms);
    if (!known && must_be_known(node, &event)) {
        xmlNode *later XML_AUTO = xml_copy(msg);

        lrm_count_witnesses(c, later);
        event.run_time = event.rcchange_time = c->ops.wall(c->arg);
        lrm_record_first(c, node, later, info, &event);
    } else {
        if (event.interval_ms == 0 && task != TASK_MONITOR && task != TASK_NOTIFY &&
            !(task == TASK_MIGRATE_TO && info_is_connection(info))) {
            lrm_cancel_recurring(c, node, info->id, NULL, NULL);
        } else if (is_probe(task, event.interval_ms) && !info_is_connection(info)) {
            lrm_cancel_before_probe(c, node, info->id);
        }
        log_notice("Requesting local execution of %s operation for %s on %s | transition_key=%s op_key=%s",
                   task_word(op, event.interval_ms), info->id, text_or(node->name, c->name),
                   text_or(event.user_data, ""), key);
        start_operation(c, node, msg, info, &event);
    }
    g_free(key);
    g_hash_table_unref(event.params);
}

/* What a DC asked for while it was out of reach arrives when the parts of the cluster meet. */
static bool is_of_another_dc(const struct crmd *c, const xmlNode *msg)
{
    const char *sender = xml_get(msg, "src");
    enum pcmk_task task = request_task(msg);

    if (sender == NULL || !same_text(xml_get(msg, "crm_sys_from"), SYS_TENGINE)) {
        return false;
    }
    if (c->dc == NULL) {
        return task != TASK_STOP && task != TASK_NOTIFY;
    }
    return !same_name(sender, c->dc);
}

/* Run it, after the agent's metadata has been read when that is needed. */
void lrm_execute_with_metadata(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                               const struct lrmd_rsc_info *info)
{
    enum pcmk_task task = request_task(msg);
    bool cached = metadata_find(c, info) != NULL && task != TASK_START;

    if (is_of_another_dc(c, msg)) {
        refuse(c, node, message_data(msg), info, "Asked for by a node that is not our DC");
        return;
    }
    if (lrm_put_behind(c, node, msg, info)) {
        return;
    }
    if (cached || info_is_connection(info) || !metadata_wanted(info->class, task)) {
        lrm_execute(c, node, msg, info, false);
        return;
    }
    c->ops.metadata(c->arg, lrm_put_off(c, node, msg, info), info);
}
