/* Forgetting resources and failures: cleanup, refresh, fail (controller.md §5.9, §5.11). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/left_running.h"
#include "lib/common/transition_key.h"

static bool privileged_user(const char *user)
{
    return user == NULL || strcmp(user, "root") == 0 || strcmp(user, "hacluster") == 0;
}

static bool from_engine(const xmlNode *msg)
{
    return same_text(xml_get(msg, "crm_sys_from"), SYS_TENGINE);
}

/* In a part without quorum this would make our configuration win over what the others change meanwhile. */
static void note_refresh(struct crmd *c)
{
    g_autofree char *now = g_strdup_printf("%lld", c->ops.wall(c->arg));

    cib_set_option(c, "last-lrm-refresh", now, NULL);
}

/* Tell the requester how it ended: 0 or a negative errno. */
static void answer(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *rsc_id, int rc)
{
    const xmlNode *data = message_data(msg);
    bool engine = from_engine(msg);
    const char *key = text_or(xml_get(data, "transition-key"), xml_get(msg, "transition-key"));
    lrmd_event_t event = {
        .node = node ? node->name : NULL, .rsc_id = rsc_id, .op_type = "delete", .task = TASK_DELETE,
        .user_data = key,
        .run_time = c->ops.wall(c->arg), .rcchange_time = c->ops.wall(c->arg),
        .rc = rc == 0 ? OCF_OK : rc == -EACCES ? OCF_INSUFFICIENT_PRIV : OCF_UNKNOWN_ERROR,
        .status = rc == 0 ? EXEC_DONE : EXEC_ERROR,
    };

    lrm_direct_ack(c, engine ? NULL : xml_get(msg, "src"), xml_get(msg, "crm_sys_from"), NULL, &event);
    if (!engine && rc == 0) {
        cib_when_quorate(c, note_refresh);
    }
}

static gboolean pending_of(gpointer id, gpointer value, gpointer rsc_id)
{
    (void)id;
    return same_text(((struct pending_op *)value)->info.id, rsc_id);
}

static void forget_resource(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    log_info("Removing resource %s from memory and history of %s", rsc_id, text_or(node->name, c->name));
    g_hash_table_remove(node->history, rsc_id);
    history_erase(c, text_or(node->name, c->name), rsc_id);
    g_hash_table_foreach_remove(node->pending, pending_of, (gpointer)rsc_id);
}

/* sbd on a remote node takes that node for offline, and resets it, while the CIB lacks the history of its
 * connection. The probe after a refresh can wait for a whole transition. It would find what this controller
 * knows already, so a refresh keeps the successes of such a connection. */
static bool is_needed_by_sbd(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    const struct rsc_history *history = history_get(node, rsc_id, NULL);
    const lrmd_event_t *latest = history != NULL ? history_latest(history) : NULL;

    if (node != c->lrm->local || latest == NULL || latest->rc != OCF_OK) {
        return false;
    }
    return c->lrm->sbd->watches_cib(c, rsc_id);
}

static void erase_matches(struct crmd *c, const char *xpath)
{
    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE, NULL, NULL,
                  NULL);
}

static void forget_only_failures(struct crmd *c, struct rsc_history *history)
{
    g_autofree char *xpath =
        g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource[@id='%s']"
                                   "/lrm_rsc_op[@id='%s_last_failure_0' or @rc-code!='0']",
                        c->name, history->id, history->id);

    log_info("Keeping the history of connection %s, which sbd reads", history->id);
    if (history_latest(history) != history->failed) { /* else it is a probe that has found it running */
        history_drop_failure(history);
    }
    erase_matches(c, xpath);
}

/* 1. A connection has failed once, and has been made again.
 * 2. In maintenance, upstream's library takes that old failure for a present one, and the node for offline.
 * 3. sbd resets the healthy node.
 * So each controller forgets such a failure when the maintenance begins. The fail count stays. */
void lrm_forget_recovered_loss(struct crmd *c, const char *remote)
{
    struct rsc_history *history = history_get(c->lrm->local, remote, NULL);
    const lrmd_event_t *latest = history != NULL ? history_latest(history) : NULL;
    bool has_recovered = latest != NULL && latest->rc == OCF_OK && latest != history->failed;

    if (has_recovered && history->failed != NULL && c->lrm->sbd->knows_sbd(c, remote)) {
        forget_only_failures(c, history);
    }
}

/* Requests that waited for the executor to let go of the resource. */
static void answer_waiting(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->deletions);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const xmlNode *msg = value;

        if (same_text(xml_id(xml_first(message_data(msg), "primitive")), rsc_id)) {
            answer(c, node, msg, rsc_id, 0);
            g_hash_table_iter_remove(&iter);
        }
    }
}

void lrm_resource_deleted(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    forget_resource(c, node, rsc_id);
    answer_waiting(c, node, rsc_id);
}

void lrm_end_deletions(struct crmd *c, struct exec_node *node)
{
    GHashTableIter iter;
    gpointer msg;

    for (g_hash_table_iter_init(&iter, node->deletions); g_hash_table_iter_next(&iter, NULL, &msg);) {
        const char *rsc_id = xml_id(xml_first(message_data(msg), "primitive"));

        forget_resource(c, node, rsc_id);
        answer(c, node, msg, rsc_id, 0);
        g_hash_table_iter_remove(&iter);
    }
}

static void unregistered(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                         const xmlNode *reply)
{
    const xmlNode *msg = call->request;
    const char *rsc_id = call->rsc_id;

    if (rc == -EINPROGRESS) {
        const char *reference = xml_get(msg, "reference");

        log_info("Deletion of resource %s is pending", rsc_id);
        g_hash_table_replace(node->deletions, g_strdup(text_or(reference, rsc_id)), xml_copy(msg));
        return;
    }
    if (rc < 0) {
        log_warn("Deletion of resource %s failed: %s", rsc_id, pcmk_strerror(rc));
        answer(c, node, msg, rsc_id, rc);
        return;
    }
    forget_resource(c, node, rsc_id);
    answer(c, node, msg, rsc_id, 0);
    answer_waiting(c, node, rsc_id);
}

static void unregister(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *rsc_id)
{
    const struct exec_call call = {unregistered, rsc_id, .request = msg};
    int rc = 0;

    if (!from_engine(msg) && is_needed_by_sbd(c, node, rsc_id)) {
        forget_only_failures(c, history_get(node, rsc_id, NULL));
        answer(c, node, msg, rsc_id, 0);
        return;
    }
    if (lrm_is_connection(c, rsc_id)) {
        if (from_engine(msg)) {
            c->lrm->connections->remove(c, rsc_id);
        }
    } else if (node->connected) {
        rc = exec_unregister(c, node, &call);
        if (rc == 0 && node->name) {
            return;
        }
    }
    unregistered(c, node, &call, rc, NULL);
}

struct checked_delete {
    char *node, *rsc_id;
    xmlNode *msg;
    lrm_vouched_fn vouched; /* only with mode="cib" */
    core_cib_done_fn then;  /* gets the verdict */
};

static void checked_free(void *data)
{
    struct checked_delete *checked = data;

    g_free(checked->node);
    g_free(checked->rsc_id);
    xml_free(checked->msg);
    g_free(checked);
}

/* The engine deletes a history to end a shutdown lock, which says nothing about the resource. */
static void delete_from_cib(struct crmd *c, const xmlNode *msg, const char *node, const char *rsc_id,
                            lrm_vouched_fn vouched)
{
    if (!from_engine(msg)) {
        g_autofree char *who =
            g_strdup_printf("%s on %s", text_or(xml_get(msg, "crm_user"), "root"), c->name);

        log_notice("Forgetting %s on offline node %s by order of %s", rsc_id, node, who);
        vouched(c, rsc_id, node, who);
    }
    history_erase(c, node, rsc_id);
    answer(c, lrm_node_find(c, node), msg, rsc_id, 0);
}

/* The rights of the requesting user are known. */
static void may_delete(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct checked_delete *checked = data;
    struct exec_node *node = lrm_node_find(c, checked->node);

    (void)call_id;
    (void)output;
    if (rc < 0 && rc != -ENXIO) {
        log_err("Not deleting history of %s as the user may not: %s", checked->rsc_id, pcmk_strerror(rc));
        answer(c, node, checked->msg, checked->rsc_id, rc);
    } else if (checked->vouched) {
        delete_from_cib(c, checked->msg, text_or(checked->node, c->name), checked->rsc_id, checked->vouched);
    } else if (node) {
        unregister(c, node, checked->msg, checked->rsc_id);
    }
}

/* Where there is no history to delete, it is the claims that the user must be allowed to change. The record
 * of what was left running outlasts both, and needs the right to change the node's state. */
static char *history_or_claims(const char *history, const char *node, const char *rsc_id)
{
    return g_strdup_printf("%s|/cib/status/claims/claim[@node='%s'][@rsc='%s' or starts-with(@rsc,'%s:')]"
                           "[not(@released)][not(%s)]|" STATE_PATH
                           "[/cib/configuration/nodes/node[@uname='%s']/" LEFT_RUNNING_PAIRS "][not(%s)]",
                           history, node, rsc_id, rsc_id, history, node, node, history);
}

static void ask_as_user(struct crmd *c, struct crmd_cib_call *call, const struct checked_delete *request,
                        core_cib_done_fn done)
{
    struct checked_delete *kept = g_new(struct checked_delete, 1);

    *kept = *request;
    kept->node = g_strdup(request->node);
    kept->rsc_id = g_strdup(request->rsc_id);
    kept->msg = xml_copy(request->msg);
    call->user = xml_get(request->msg, "crm_user");
    core_cib_call_full(c, call, done, kept, checked_free);
}

/* A user who may not write the resource needs the right to delete its history, which a dry run shows. */
static void resource_judged(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct checked_delete *checked = data;
    const char *node = text_or(checked->node, c->name), *rsc_id = checked->rsc_id;

    if (rc != -EACCES) {
        checked->then(c, call_id, rc, output, data);
        return;
    }
    g_autofree char *which = rsc_id ? g_strdup_printf("[@id='%s']", rsc_id) : g_strdup("");
    g_autofree char *history = g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource%s", node, which);
    g_autofree char *xpath = checked->vouched ? history_or_claims(history, node, rsc_id) : g_strdup(history);
    struct crmd_cib_call call = {
        .op = "cib_delete", .section = xpath,
        .options = CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE | CIB_DRYRUN,
    };

    ask_as_user(c, &call, checked, checked->then);
}

/* Asks the CIB manager whether the requesting user may clean up the resource (rsc_id NULL: all of them). */
static void try_as_user(struct crmd *c, const xmlNode *msg, const char *node, const char *rsc_id,
                        lrm_vouched_fn vouched, core_cib_done_fn then)
{
    const struct checked_delete request = {(char *)node, (char *)rsc_id, (xmlNode *)msg, vouched, then};
    XML_AUTO xmlNode *question = xml_new("cleanup");
    struct crmd_cib_call call = {.op = "cib_may_clean_up", .data = question, .options = CIB_SCOPE_LOCAL};

    xml_set(question, "resource", rsc_id);
    ask_as_user(c, &call, &request, resource_judged);
}

/* info NULL: the executor does not know the resource, which is as good as deleted. */
void lrm_delete(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info)
{
    const char *rsc_id = info ? info->id : xml_id(xml_first(message_data(msg), "primitive"));

    if (rsc_id == NULL) {
        log_warn("Ignoring deletion request without resource");
        return;
    }
    if (info == NULL) {
        log_notice("Not registering resource '%s' for a delete event", rsc_id);
    }
    if (privileged_user(xml_get(msg, "crm_user"))) {
        unregister(c, node, msg, rsc_id);
    } else {
        try_as_user(c, msg, node->name, rsc_id, NULL, may_delete);
    }
}

void lrm_delete_cib_only(struct crmd *c, const xmlNode *msg, lrm_vouched_fn vouched)
{
    const xmlNode *data = message_data(msg);
    const char *node = xml_get(data, "on_node");
    const char *rsc_id = xml_id(xml_first(data, "primitive"));
    const char *user = xml_get(msg, "crm_user");

    if (node == NULL || rsc_id == NULL) {
        log_err("Ignoring deletion request without %s", node ? "resource" : "node");
    } else if (privileged_user(user)) {
        delete_from_cib(c, msg, node, rsc_id, vouched);
    } else {
        try_as_user(c, msg, node, rsc_id, vouched, may_delete);
    }
}

/* ---- probe again ---- */

static void reprobe_node(struct crmd *c, struct exec_node *node)
{
    GList *names = g_hash_table_get_keys(node->history);
    g_autoptr(GString) others = g_string_new(NULL); /* a condition for the histories that are not kept */

    for (GList *item = names; item; item = item->next) {
        g_autofree char *rsc_id = g_strdup(item->data);

        if (is_needed_by_sbd(c, node, rsc_id)) {
            forget_only_failures(c, history_get(node, rsc_id, NULL));
            g_string_append_printf(others, "[@id!='%s']", rsc_id);
            continue;
        }
        if (node->connected && !lrm_is_connection(c, rsc_id)) {
            exec_unregister(c, node, &(struct exec_call){.rsc_id = rsc_id});
        }
        forget_resource(c, node, rsc_id);
    }
    g_list_free(names);
    forgotten_release(c, node);
    if (others->len == 0) {
        erase_node_state(c, text_or(node->name, c->name), STATE_LRM, CIB_SCOPE_LOCAL);
        return;
    }
    g_autofree char *xpath =
        g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource%s", c->name, others->str);

    erase_matches(c, xpath);
}

/* The remote nodes whose connections are in the history of node. */
static void reprobe_remotes(struct crmd *c, struct exec_node *node)
{
    GList *names = g_hash_table_get_keys(node->history);

    for (GList *item = names; item; item = item->next) {
        struct exec_node *remote = lrm_is_connection(c, item->data) ? lrm_node_find(c, item->data) : NULL;

        if (remote && remote != node) {
            reprobe_node(c, remote);
        }
    }
    g_list_free(names);
}

static void reprobe(struct crmd *c, struct exec_node *node, const xmlNode *msg)
{
    const char *from = xml_get(msg, "crm_sys_from");
    const char *name = text_or(node->name, c->name);
    struct crmd_attr probed = {"probe_complete", NULL};

    log_notice("Forcing the status of all resources to be redetected");
    if (xml_get(message_data(msg), "on_node") == NULL) {
        reprobe_remotes(c, node);
    }
    reprobe_node(c, node);
    c->ops.attr_update(c->arg, name, node->name != NULL, &probed, 1);
    if (!same_text(from, SYS_PENGINE) && !same_text(from, SYS_TENGINE)) {
        xmlNode *reply XML_AUTO =
            message_request("lrm_invoke", NULL, xml_get(msg, "src"), from, SYS_LRMD, c->uuid);

        c->lrm->answer(c, reply);
    }
}

static void may_reprobe(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct checked_delete *checked = data;
    struct exec_node *node = lrm_node_find(c, checked->node);

    if (rc < 0 && rc != -ENXIO) {
        log_err("Not probing %s again for %s: %s", text_or(checked->node, c->name),
                xml_get(checked->msg, "crm_user"), pcmk_strerror(rc));
        answer(c, node, checked->msg, "all", rc);
    } else if (node) {
        reprobe(c, node, checked->msg);
    }
}

void lrm_reprobe(struct crmd *c, struct exec_node *node, const xmlNode *msg)
{
    if (privileged_user(xml_get(msg, "crm_user"))) {
        reprobe(c, node, msg);
    } else {
        try_as_user(c, msg, node->name, NULL, NULL, may_reprobe);
    }
}

/* ---- pretend a failure ---- */

static void fail_answer(struct crmd *c, const xmlNode *msg, lrmd_event_t *event, int rc, int status,
                        const char *reason)
{
    event->rc = rc;
    event->status = status;
    event->exit_reason = reason;
    lrm_direct_ack(c, xml_get(msg, "src"), xml_get(msg, "crm_sys_from"), NULL, event);
}

void lrm_fail(struct crmd *c, struct exec_node *node, const xmlNode *msg)
{
    const xmlNode *data = message_data(msg);
    const char *rsc_id = xml_id(xml_first(data, "primitive"));
    GHashTable *params = request_params(data);
    lrmd_event_t event = {
        .node = node->name, .rsc_id = text_or(rsc_id, "unknown"), .op_type = "asyncmon", .params = params,
        .run_time = c->ops.wall(c->arg), .rcchange_time = c->ops.wall(c->arg),
    };

    if (!privileged_user(xml_get(msg, "crm_user"))) {
        log_err("%s is not permitted to fail %s", xml_get(msg, "crm_user"), event.rsc_id);
        fail_answer(c, msg, &event, OCF_INSUFFICIENT_PRIV, EXEC_ERROR,
                    "Unprivileged user cannot fail resources");
    } else if (rsc_id == NULL || lrm_find_resource(c, node, data) != 0) {
        fail_answer(c, msg, &event, OCF_UNKNOWN_ERROR, EXEC_ERROR, "Cannot fail unknown resource");
    } else {
        const struct rsc_history *history = history_get(node, rsc_id, NULL);

        log_info("Failing resource %s", rsc_id);
        event.call_id = history ? history->last_callid + 1 : 999999999;
        event.rc = OCF_UNKNOWN_ERROR;
        event.status = EXEC_DONE;
        event.exit_reason = "Simulated failure";
        lrm_handle_result(c, node, &event, NULL);
        fail_answer(c, msg, &event, OCF_OK, EXEC_DONE, NULL);
    }
    g_hash_table_unref(params);
}

/* ---- the last failure alone ---- */

/* The service may have failed again before the request to forget its failure arrived. */
static bool failed_again(const struct rsc_history *history, const char *key)
{
    int order;

    return history != NULL && history->failed != NULL
        && transition_keys_in_order(history->failed->user_data, key, &order) && order >= 0;
}

/* Whether the monitor that failed goes on, and has found nothing better since. The executor tells only
 * changes: without this record nobody would look after the service again. */
static bool still_fails(const struct rsc_history *history)
{
    for (GList *item = history && history->failed ? history->recurring : NULL; item; item = item->next) {
        const lrmd_event_t *latest = item->data;

        if (latest->call_id == history->failed->call_id) {
            return op_failed(latest->rc, latest->status, event_target_rc(latest->user_data));
        }
    }
    return false;
}

static void forget_failure(struct rsc_history *history, const char *op, unsigned interval_ms)
{
    if (history == NULL || history->failed == NULL) {
        return;
    }
    if (op && (!same_text(history->failed->op_type, op) || history->failed->interval_ms != interval_ms)) {
        return;
    }
    history_drop_failure(history);
}

void lrm_clear_last_failure(struct crmd *c, const char *node, const char *rsc, const char *op,
                            unsigned interval_ms, const char *key)
{
    struct exec_node *executor = lrm_node_find(c, node);
    struct rsc_history *history = executor ? g_hash_table_lookup(executor->history, rsc) : NULL;

    if (failed_again(history, key)) {
        log_info("Keeping the last failure of %s on %s: it is later than the request to forget it", rsc,
                 node);
        return;
    }
    /* A connection's monitor ends with its failure, and remote_still_lost() reports the loss again. */
    if (!lrm_is_connection(c, rsc) && still_fails(history)) {
        log_info("Keeping the last failure of %s on %s: nothing has been done about it yet", rsc, node);
        return;
    }

    char *base =
        g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource[@id='%s']"
                        "/lrm_rsc_op[@id='%s_last_failure_0'",
                        node, rsc, rsc);
    char *xpath = op ? g_strdup_printf("%s and @operation_key='%s_%s_%u']", base, rsc, op, interval_ms)
                     : g_strdup_printf("%s]", base);

    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
    forget_failure(history, op, interval_ms);
    g_free(xpath);
    g_free(base);
}
