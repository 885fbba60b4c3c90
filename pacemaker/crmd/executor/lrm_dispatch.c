/* Passing each request for an executor to the code that handles it (controller.md §5.3). */
#include "pacemaker/crmd/executor/executor_private.h"

#define NO_CONNECTION "Local node has no connection to remote"

/* Nothing recurs without a connection, so a cancellation is done. Its failure could not be recorded. */
static void not_connected(struct crmd *c, struct exec_node *node, const xmlNode *msg, enum pcmk_task task)
{
    struct lrmd_rsc_info info = {0};
    bool is_unknown = lrm_node_find(c, node->name) == NULL;

    if (task == TASK_CANCEL && info_of_request(message_data(msg), &info)) {
        lrm_cancel(c, node, msg, &info);
    } else {
        lrm_fake_result(c, node, msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED,
                        is_unknown ? NO_CONNECTION : "Not connected to remote executor");
    }
    lrmd_rsc_info_clear(&info);
    c->lrm->connections->still_lost(c, node->name);
}

static void operation_request(struct crmd *c, struct exec_node *node, const xmlNode *msg, enum pcmk_task task)
{
    const xmlNode *data = message_data(msg);
    struct lrmd_rsc_info info = {0};
    int rc = rsc_of_request(c, node, data, true, &info);

    switch (rc) {
    case 0:
        if (task == TASK_CANCEL) {
            lrm_cancel(c, node, msg, &info);
        } else {
            lrm_execute_with_metadata(c, node, msg, &info);
        }
        break;
    case -ENOTCONN: not_connected(c, node, msg, task); break;
    case -ECANCELED: break;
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
    struct exec_node *unconnected = lrm_node_new(target);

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
    const char *kind = xml_get(msg, "crm_task");
    enum pcmk_task task = same_text(kind, "lrm_delete") ? TASK_DELETE : request_task(msg);

    if (same_text(kind, "lrm_refresh")) {
        log_debug("Ignoring obsolete refresh request");
    } else if (same_text(kind, "lrm_fail")) {
        lrm_fail(c, node, msg);
    } else if (same_text(kind, "probe_again") || task == TASK_PROBE_AGAIN) {
        lrm_reprobe(c, node, msg);
    } else if (task == TASK_DELETE) {
        struct lrmd_rsc_info info = {0};
        int rc = rsc_of_request(c, node, data, false, &info);

        lrm_delete(c, node, msg, rc == 0 ? &info : NULL);
        lrmd_rsc_info_clear(&info);
    } else if (xml_get(data, "operation") == NULL) {
        log_err("Ignoring executor request '%s' without operation", text_or(kind, "none"));
    } else {
        operation_request(c, node, msg, task);
    }
}
