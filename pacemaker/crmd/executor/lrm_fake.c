/* Results for requests that no executor has run. */
#include "pacemaker/crmd/executor/executor_private.h"

/* A failure that is only acknowledged leaves the scheduler's input as it was, so the DC would ask for the
 * same action again at once. To be recorded it needs the resource's agent, which an executor that is not
 * connected cannot name. The request does. */
static void learn_resource(struct exec_node *node, const xmlNode *data, enum pcmk_task task)
{
    struct lrmd_rsc_info info = {0};

    if (task_is_recorded(task) && info_of_request(data, &info)) {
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
    event_of_request(target, data, rsc_id, NULL, op, &event);
    history = history_get(target, rsc_id, NULL);
    event.call_id = history ? history->last_callid + 1 : 999999999;
    event.rc = event.task == TASK_NOTIFY ? OCF_OK : rc;
    event.status = event.task == TASK_NOTIFY ? EXEC_DONE : status;
    event.exit_reason = reason;
    event.run_time = event.rcchange_time = c->ops.wall(c->arg);
    if (node == NULL) {
        lrm_direct_ack(c, NULL, NULL, NULL, &event);
    } else {
        learn_resource(node, data, event.task);
        lrm_handle_result(c, node, &event, NULL);
    }
    g_hash_table_unref(event.params);
}
