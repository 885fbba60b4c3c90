/* Connections to remote nodes, run as resources of the pseudo agent ocf:pacemaker:remote: its operations and
 * the events of a connection (controller.md §5.13). */
#include "pacemaker/crmd/remote/remote_private.h"
#include "lib/common/config/connection.h"
#include "lib/common/config/history_entry.h"

#define CONNECT_TIMEOUT_MS 10000u
#define MIN_RETRY_LEFT_MS 3000
#define RETRY_DELAY_MS 1000u
#define SOON_MS 1u
#define KNOCK_INTERVAL_MS 5000u
#define KNOCK_TIMEOUT_MS 3500u

/* One operation of the pseudo agent. */
struct remote_cmd {
    enum pcmk_task task;
    char *user_data, *reason;
    unsigned interval_ms, timeout_ms;
    int call_id, rc, status;
    long long queued_ms;        /* monotonic time it was asked for */
    bool reported;              /* a success of this recurring monitor was told already */
    bool changed_node;          /* its success has brought the node up or down */
    unsigned timer;             /* start delay or interval, 0 = none */
    struct remote_end end;      /* of a stop */
    GHashTable *params;
};

/* What the digests need of the agent's metadata. It is built in, so no connection waits for a process. */
static const char agent_metadata[] =
    "<resource-agent><version>1.1</version><parameters>"
    "<parameter name='server'/><parameter name='port'/><parameter name='reconnect_interval' reloadable='1'/>"
    "</parameters><actions><action name='reload-agent'/></actions></resource-agent>";

static void remote_lost(struct crmd *c, const char *name);

struct exec_node *remote_find(struct crmd *c, const char *name)
{
    return name ? g_hash_table_lookup(lrm_remotes(c), name) : NULL;
}

static void cmd_free(void *data)
{
    struct remote_cmd *cmd = data;

    g_free(cmd->user_data);
    g_free(cmd->reason);
    if (cmd->params) {
        g_hash_table_unref(cmd->params);
    }
    g_free(cmd);
}

static void disarm(struct crmd *c, unsigned *timer)
{
    if (*timer) {
        c->ops.timer_stop(c->arg, *timer);
        g_hash_table_remove(c->connections->timers, GUINT_TO_POINTER(*timer));
        *timer = 0;
    }
}

static void arm(struct crmd *c, struct remote_conn *conn, unsigned *timer, unsigned ms)
{
    disarm(c, timer);
    *timer = dynamic_timer(c);
    g_hash_table_insert(c->connections->timers, GUINT_TO_POINTER(*timer), conn);
    c->ops.timer_start(c->arg, *timer, ms);
}

static void wake(struct crmd *c, struct remote_conn *conn)
{
    if (conn->wakeup == 0) {
        arm(c, conn, &conn->wakeup, SOON_MS);
    }
}

static void drop_list(struct crmd *c, GList **list)
{
    for (GList *item = *list; item; item = item->next) {
        disarm(c, &((struct remote_cmd *)item->data)->timer);
    }
    g_list_free_full(*list, cmd_free);
    *list = NULL;
}

static void stop_knocking(struct crmd *c, struct remote_conn *conn)
{
    disarm(c, &conn->knock_timer);
    g_clear_pointer(&conn->address, g_hash_table_unref);
}

static void conn_free(struct crmd *c, struct remote_conn *conn)
{
    disarm(c, &conn->timer);
    disarm(c, &conn->wakeup);
    stop_knocking(c, conn);
    drop_list(c, &conn->queue);
    drop_list(c, &conn->recurring);
    drop_list(c, &conn->done);
    if (conn->current) {
        cmd_free(conn->current);
    }
    g_free(conn->rsc_id);
    g_free(conn->life);
    g_free(conn->last_life);
    g_free(conn->life_host);
    g_free(conn->start_state);
    g_free(conn);
}

/* The connection ends, if there is one, and what the executor has not answered fails. */
static void hang_up(struct crmd *c, struct exec_node *node, enum remote_event event)
{
    if (node->connected) {
        node->connected = false;
        c->ops.remote_disconnect(c->arg, node->name);
    }
    proxy_close_node(c, node->name);
    remote_step(node, event);
    exec_calls_end(c, node);
}

/* ---- life of a connection resource ---- */

static int remote_register(struct crmd *c, const struct lrmd_rsc_info *info)
{
    struct exec_node *node = lrm_node_add(c, info->id);

    if (metadata_find(c, info) == NULL) {
        metadata_store(c, info, agent_metadata);
    }
    if (node->remote == NULL) {
        node->remote = g_new0(struct remote_conn, 1);
        node->remote->rsc_id = g_strdup(info->id);
    }
    return 0;
}

static void remote_remove(struct crmd *c, struct exec_node *node)
{
    if (node->connected) {
        c->ops.remote_disconnect(c->arg, node->name);
    }
    conn_free(c, node->remote);
    node->remote = NULL;
}

static void remote_unregister(struct crmd *c, const char *rsc_id)
{
    struct exec_node *node = remote_find(c, rsc_id);

    if (node) {
        hang_up(c, node, REMOTE_REMOVED);
        remote_remove(c, node);
        g_hash_table_remove(lrm_remotes(c), rsc_id);
    }
}

/* ---- results ---- */

/* False if the result has none. */
static bool node_effect(struct crmd *c, struct exec_node *node, const struct remote_cmd *cmd)
{
    if (cmd->rc != OCF_OK || cmd->status != EXEC_DONE) {
        return false;
    }
    if (cmd->task == TASK_START) {
        remote_node_up(c, node);
    } else if (cmd->task == TASK_MIGRATE_FROM) {
        remote_node_taken_over(c, node, g_hash_table_lookup(cmd->params, "CRM_meta_migrate_source"));
    } else if (cmd->task == TASK_STOP) {
        remote_node_stopped(c, node, &cmd->end);
    } else {
        return false;
    }
    return true;
}

static void report(struct crmd *c, struct exec_node *node, const struct remote_cmd *cmd)
{
    long long now = c->ops.wall(c->arg);
    long long spent = c->ops.mono_ms(c->arg) - cmd->queued_ms;
    lrmd_event_t event = {
        .rsc_id = node->name,
        .op_type = task_name(cmd->task),
        .task = cmd->task,
        .user_data = cmd->user_data,
        .exit_reason = cmd->reason,
        .interval_ms = cmd->interval_ms,
        .timeout_ms = cmd->timeout_ms,
        .call_id = cmd->call_id,
        .rc = cmd->rc,
        .status = cmd->status,
        .run_time = now,
        .rcchange_time = now,
        .exec_time_ms = spent > 0 && spent < UINT32_MAX ? (unsigned)spent : 0,
        .params = cmd->params,
    };

    lrm_handle_result(c, lrm_local(c), &event, NULL);
}

static void set_result(struct remote_cmd *cmd, int rc, int status, const char *reason)
{
    cmd->rc = rc;
    cmd->status = status;
    replace_text(&cmd->reason, reason);
}

static void report_soon(struct remote_conn *conn, struct remote_cmd *cmd)
{
    conn->failed_call = cmd->interval_ms > 0 && cmd->rc != OCF_OK ? cmd->call_id : 0;
    conn->done = g_list_append(conn->done, cmd);
}

/* The command has its result; it is reported soon. A recurring one that may continue is kept. */
static void finish(struct crmd *c, struct remote_conn *conn, int rc, int status, const char *reason)
{
    struct remote_cmd *cmd = conn->current;

    disarm(c, &conn->timer);
    conn->current = NULL;
    set_result(cmd, rc, status, reason);
    report_soon(conn, cmd);
    wake(c, conn);
}

static struct remote_cmd *cmd_copy(const struct remote_cmd *cmd)
{
    struct remote_cmd *copy = g_new0(struct remote_cmd, 1);

    *copy = *cmd;
    copy->user_data = g_strdup(cmd->user_data);
    copy->reason = g_strdup(cmd->reason);
    copy->params = cmd->params ? g_hash_table_ref(cmd->params) : NULL;
    copy->timer = 0;
    return copy;
}

static const char *server_of(const struct exec_node *node, GHashTable *params)
{
    const char *server = text_or(g_hash_table_lookup(params, "addr"), g_hash_table_lookup(params, "server"));

    return text_or(server, node->name);
}

static int port_of(GHashTable *params)
{
    return (int)int_parse(g_hash_table_lookup(params, "port"), 0);
}

/* ---- an executor that was stopped in order ----
 *
 * No decision follows the stop of its connection, so that the node has time to reboot. The former host knocks
 * at the port meanwhile, and tells the DC when an executor listens again. That is no action of a transition,
 * so nothing waits for it, and its failure means nothing. */

void remote_note_leaving(struct crmd *c, const char *name)
{
    const struct exec_node *node = remote_find(c, name);

    if (node != nullptr && node->remote != nullptr) {
        node->remote->asks_to_leave = true;
    }
}

static void await_return(struct crmd *c, struct remote_conn *conn)
{
    stop_knocking(c, conn);
    conn->address = g_hash_table_ref(conn->current->params);
    conn->left_ms = c->ops.mono_ms(c->arg);
    arm(c, conn, &conn->knock_timer, KNOCK_INTERVAL_MS);
}

/* After cluster-recheck-interval the DC has decided again, and has tried the connection if it is wanted. */
static void knock(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;
    long long recheck_ms = fsa_timer_period(c, CRMD_TIMER_RECHECK);
    bool is_rechecked = recheck_ms > 0 && c->ops.mono_ms(c->arg) - conn->left_ms > recheck_ms;

    conn->knock_timer = 0;
    if (is_rechecked || remote_is_reported_up(c, node->name)) {
        stop_knocking(c, conn);
        return;
    }
    arm(c, conn, &conn->knock_timer, KNOCK_INTERVAL_MS);
    c->ops.remote_knock(c->arg, node->name, server_of(node, conn->address), port_of(conn->address),
                        KNOCK_TIMEOUT_MS);
}

void crmd_remote_listens(crmd_t *c, const char *name)
{
    const struct exec_node *node = remote_find(c, name);

    if (c->stopped || node == nullptr || node->remote == nullptr || node->remote->address == nullptr) {
        return;
    }
    XML_AUTO xmlNode *msg = message_request("noop", nullptr, nullptr, SYS_CRMD, SYS_CRMD, nullptr);

    log_notice("Pacemaker Remote node %s listens again", name);
    stop_knocking(c, node->remote);
    xml_set(msg, REMOTE_LISTENS, name);
    c->ops.cluster_send(c->arg, nullptr, CMSG_CRMD, msg);
}

/* ---- running commands ---- */

static long long time_left(struct crmd *c, const struct remote_cmd *cmd)
{
    return cmd->queued_ms + cmd->timeout_ms - c->ops.mono_ms(c->arg);
}

static void connect_now(struct crmd *c, struct exec_node *node)
{
    const struct remote_cmd *cmd = node->remote->current;
    long long left = time_left(c, cmd);
    unsigned ms = left < 1 ? 1 : left > CONNECT_TIMEOUT_MS ? CONNECT_TIMEOUT_MS : (unsigned)left;

    c->ops.remote_connect(c->arg, node->name, server_of(node, cmd->params), port_of(cmd->params), ms);
}

static void forget_history(struct exec_node *node)
{
    g_hash_table_remove_all(node->history);
    g_hash_table_remove_all(node->pending);
    g_hash_table_remove_all(node->deletions);
}

/* The node's attributes then go with the stop, as upstream. A purge after the fencing would also erase those
 * that the fence agent sets, such as the mark by which OpenStack evacuates a compute node. */
static bool calls_for_fencing(struct crmd *c, const struct exec_node *node)
{
    return node->remote->failed_call != 0 && !node->guest && option_true(c, "fencing-enabled");
}

/* The scheduler has marked this stop: the guest's virtual machine is about to migrate, with its executor. */
static bool precedes_migration(const struct remote_cmd *cmd)
{
    return bool_true(g_hash_table_lookup(cmd->params, "CRM_meta_guest_migrates"));
}

/* What was asked for after the stop is still answered: the controller could not leave before. */
static void stop_now(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;
    struct remote_end *end = &conn->current->end;

    if (exec_is_busy(node)) {
        hang_up(c, node, REMOTE_DROPPED);
    }
    end->handed_over = node->takeover == TAKEOVER_COMPLETE;
    bool is_left = node->connected && !end->handed_over && !conn->was_fenced && !calls_for_fencing(c, node);

    if (is_left) {
        watchdog_leave_remote(c, node);
    }
    if (is_left && conn->asks_to_leave) {
        await_return(c, conn);
    }
    if (end->handed_over) {
        forget_history(node);
    } else {
        lrm_drop_pending(c, node);
    }
    bool is_released = node->connected && !precedes_migration(conn->current);

    if (is_released || end->handed_over || conn->was_fenced || calls_for_fencing(c, node)) {
        replace_text(&conn->life, NULL);
    }
    /* the connection may come back to the same executor: the next start finds out */
    end->keeps_attrs = conn->life != NULL;
    /* what was cleaned up there and has yet to be probed is not in the history, but it has a claim */
    end->empty = node->connected && !node->guest && !lrm_any_may_run(node, BY_FAILURES_TOO);
    hang_up(c, node, end->handed_over ? REMOTE_REMOVED : REMOTE_STOPS);
    node->takeover = TAKEOVER_NONE;
    drop_list(c, &conn->recurring);
    finish(c, conn, OCF_OK, EXEC_DONE, NULL);
}

static void run_monitor(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;

    if (!node->connected) {
        finish(c, conn, OCF_NOT_RUNNING, EXEC_DONE, "Remote connection inactive");
    } else if (c->ops.remote_poke(c->arg, node->name) < 0) {
        finish(c, conn, OCF_UNKNOWN_ERROR, EXEC_ERROR, "Could not send to the remote executor");
    } else {
        arm(c, conn, &conn->timer, conn->current->timeout_ms ? conn->current->timeout_ms : 20000);
    }
}

static void run_stop(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;

    if (node->takeover == TAKEOVER_EXPECTED) {
        arm(c, conn, &conn->timer, conn->current->timeout_ms / 2 + 1);
    } else {
        stop_now(c, node);
    }
}

static void run_start(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;

    node->takeover = TAKEOVER_NONE;
    conn->asks_to_leave = false;
    stop_knocking(c, conn);
    conn->taken_over = conn->current->task == TASK_MIGRATE_FROM;
    hang_up(c, node, REMOTE_CONNECTS);
    node->guest = g_hash_table_lookup(conn->current->params, "CRM_meta_container") != NULL;
    remote_read_last_life(c, node);
    connect_now(c, node);
}

static void run_command(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;
    enum pcmk_task task = conn->current->task;

    if (task == TASK_START || task == TASK_MIGRATE_FROM) {
        run_start(c, node);
    } else if (task == TASK_MONITOR) {
        run_monitor(c, node);
    } else if (task == TASK_STOP) {
        run_stop(c, node);
    } else {
        if (task == TASK_MIGRATE_TO) {
            node->takeover = TAKEOVER_EXPECTED;
        }
        finish(c, conn, OCF_OK, EXEC_DONE, NULL);
    }
}

/* Whether the executor is still there, and what runs there, is known when it has answered. */
static bool waits_for_executor(const struct exec_node *node, const struct remote_cmd *cmd)
{
    return cmd->task == TASK_STOP && exec_is_busy(node);
}

static void remote_answered(struct crmd *c, struct exec_node *node)
{
    if (node->remote && node->remote->queue && !exec_is_busy(node)) {
        wake(c, node->remote);
    }
}

void remote_report_results(struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, lrm_remotes(c));
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct exec_node *node = value;

        if (node->remote && node->remote->done) {
            wake(c, node->remote);
        }
    }
}

/* Report what is done, then take the next command. */
static void work(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;

    while (conn->done) {
        struct remote_cmd *cmd = conn->done->data;

        /* A purge of the node's attributes that came after the result would erase those of its next life. */
        cmd->changed_node = cmd->changed_node || node_effect(c, node, cmd);
        if (cmd->changed_node && attrd_await(c)) {
            return;
        }
        conn->done = g_list_delete_link(conn->done, conn->done);
        report(c, node, cmd);
        cmd_free(cmd);
    }
    /* after the monitor's failure, so that the DC's next decision knows why they have failed */
    if (conn->state == REMOTE_LOST && !lrm_ignores_results(node)) {
        lrm_drop_pending(c, node);
    }
    if (conn->current == NULL && conn->queue && !waits_for_executor(node, conn->queue->data)) {
        conn->current = conn->queue->data;
        conn->queue = g_list_delete_link(conn->queue, conn->queue);
        run_command(c, node);
    }
}

/* ---- requests ---- */

static bool supported(enum pcmk_task task)
{
    return task == TASK_START || task == TASK_STOP || task == TASK_MONITOR || task_is_migration(task)
        || task_is_reload(task);
}

static struct remote_cmd *find_monitor(GList *list, enum pcmk_task task, unsigned interval_ms)
{
    for (GList *item = list; item; item = item->next) {
        struct remote_cmd *cmd = item->data;

        if (cmd->interval_ms == interval_ms && cmd->task == task) {
            return cmd;
        }
    }
    return NULL;
}

/* The same recurring monitor again: it goes on under the new key. */
static int merge_monitor(struct crmd *c, struct remote_conn *conn, struct remote_cmd *cmd,
                         const char *user_data)
{
    replace_text(&cmd->user_data, user_data);
    if (cmd->reported) {
        cmd->reported = false;
        cmd->call_id = ++c->connections->call_id;
    }
    if (g_list_find(conn->recurring, cmd)) {
        disarm(c, &cmd->timer);
        conn->recurring = g_list_remove(conn->recurring, cmd);
        cmd->queued_ms = c->ops.mono_ms(c->arg);
        conn->queue = g_list_append(conn->queue, cmd);
        wake(c, conn);
    }
    return cmd->call_id;
}

static int remote_exec(struct crmd *c, const lrmd_event_t *op)
{
    struct exec_node *node = remote_find(c, op->rsc_id);
    struct remote_cmd *cmd;

    if (node == NULL || node->remote == NULL) {
        return -EINVAL;
    }
    if (!supported(op->task)) {
        return -EOPNOTSUPP;
    }
    cmd = op->interval_ms ? find_monitor(node->remote->recurring, op->task, op->interval_ms) : NULL;
    if (cmd == NULL && op->interval_ms) {
        cmd = find_monitor(node->remote->queue, op->task, op->interval_ms);
    }
    if (cmd) {
        return merge_monitor(c, node->remote, cmd, op->user_data);
    }
    cmd = g_new0(struct remote_cmd, 1);
    cmd->task = op->task;
    cmd->user_data = g_strdup(op->user_data);
    cmd->interval_ms = op->interval_ms;
    cmd->timeout_ms = op->timeout_ms;
    cmd->call_id = ++c->connections->call_id;
    cmd->queued_ms = c->ops.mono_ms(c->arg) + op->start_delay_ms;
    cmd->params = op->params ? g_hash_table_ref(op->params) : g_hash_table_new(g_str_hash, g_str_equal);
    if (op->start_delay_ms) {
        node->remote->recurring = g_list_append(node->remote->recurring, cmd);
        arm(c, node->remote, &cmd->timer, op->start_delay_ms);
    } else {
        node->remote->queue = g_list_append(node->remote->queue, cmd);
        wake(c, node->remote);
    }
    return cmd->call_id;
}

static int remote_cancel(struct crmd *c, const struct pending_op *op)
{
    struct exec_node *node = remote_find(c, op->info.id);
    struct remote_conn *conn = node ? node->remote : NULL;
    GList **lists[] = {conn ? &conn->recurring : NULL, conn ? &conn->queue : NULL};

    if (conn == NULL) {
        return -EINVAL;
    }
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        struct remote_cmd *cmd = find_monitor(*lists[i], op->task, op->interval_ms);

        if (cmd) {
            disarm(c, &cmd->timer);
            *lists[i] = g_list_remove(*lists[i], cmd);
            set_result(cmd, OCF_OK, EXEC_CANCELLED, NULL);
            report_soon(conn, cmd);
            wake(c, conn);
            return 0;
        }
    }
    if (conn->current && conn->current->interval_ms == op->interval_ms && conn->current->task == op->task) {
        if (conn->state == REMOTE_CONNECTING) {
            remote_step(node, REMOTE_GAVE_UP);
        }
        finish(c, conn, OCF_OK, EXEC_CANCELLED, NULL);
        return 0;
    }
    return -EOPNOTSUPP;
}

/* ---- events of the connection ---- */

/* No transition has asked for this stop. */
static void record_stop(struct crmd *c, struct exec_node *node, const char *reason)
{
    struct remote_conn *conn = node->remote;
    lrmd_event_t event = {
        .rsc_id = node->name,
        .op_type = task_name(TASK_STOP),
        .task = TASK_STOP,
        .exit_reason = reason,
        .run_time = c->ops.wall(c->arg),
        .rcchange_time = c->ops.wall(c->arg),
        .call_id = ++c->connections->call_id,
    };

    lrm_drop_pending(c, node);
    remote_step(node, REMOTE_STOPS);
    drop_list(c, &conn->recurring);
    remote_node_stopped(c, node, &(struct remote_end){.keeps_attrs = conn->life, .empty = !node->guest});
    lrm_handle_result(c, lrm_local(c), &event, NULL);
}

/* A start that only asks whether a guest without a connection is well (doc/design/remote-connections.md). */
static bool is_trial(const struct remote_cmd *cmd)
{
    return bool_true(g_hash_table_lookup(cmd->params, "CRM_meta_trial"));
}

/* A trial leaves no failure in the history. The scheduler recovers the guest because of the stop. */
static void give_up(struct crmd *c, struct exec_node *node, int rc, int status, const char *reason)
{
    remote_step(node, REMOTE_GAVE_UP);
    if (is_trial(node->remote->current)) {
        record_stop(c, node, NULL);
        status = EXEC_CANCELLED;
    }
    finish(c, node->remote, rc, status, reason);
}

void crmd_remote_connected(crmd_t *c, const char *name, const lrmd_event_t *event)
{
    struct exec_node *node = remote_find(c, name);
    struct remote_conn *conn = node ? node->remote : NULL;
    int rc = event->connection_rc;

    if (c->stopped || conn == NULL || conn->state != REMOTE_CONNECTING) {
        return;
    }
    if (rc == 0) {
        forget_history(node);
        node->connected = true;
        remote_step(node, REMOTE_CONNECTED);
        replace_text(&conn->life, event->executor_life);
        node->is_quorate = event->executor_life != NULL;
        replace_text(&conn->start_state, event->start_state);
        conn->uptime_s = event->uptime_s;
        finish(c, conn, OCF_OK, EXEC_DONE, NULL);
    } else if (rc == -ENOKEY || rc == -EKEYREJECTED) {
        give_up(c, node, OCF_INVALID_PARAM, EXEC_ERROR, text_or(event->exit_reason, pcmk_strerror(rc)));
    } else if (is_trial(conn->current)) {
        give_up(c, node, OCF_UNKNOWN_ERROR, EXEC_ERROR, text_or(event->exit_reason, pcmk_strerror(rc)));
    } else if (rc != -ENXIO && time_left(c, conn->current) > MIN_RETRY_LEFT_MS) { /* ENXIO: unknown name */
        log_info("Could not connect to Pacemaker Remote node %s, will retry: %s", name, pcmk_strerror(rc));
        arm(c, conn, &conn->timer, RETRY_DELAY_MS);
    } else if (event->exit_reason) {
        give_up(c, node, OCF_UNKNOWN_ERROR, EXEC_ERROR, event->exit_reason);
    } else {
        char *reason = g_strdup_printf("%s without enough time to retry", pcmk_strerror(rc));

        give_up(c, node, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT, reason);
        g_free(reason);
    }
}

/* The monitor's answer: told the first time, then silently repeated. */
void crmd_remote_poked(crmd_t *c, const char *name)
{
    struct exec_node *node = remote_find(c, name);
    struct remote_conn *conn = node ? node->remote : NULL;
    struct remote_cmd *cmd = conn ? conn->current : NULL;

    if (c->stopped || cmd == NULL || cmd->task != TASK_MONITOR) {
        return;
    }
    disarm(c, &conn->timer);
    if (cmd->interval_ms == 0) {
        finish(c, conn, OCF_OK, EXEC_DONE, NULL);
        return;
    }
    conn->current = NULL;
    if (!cmd->reported) {
        struct remote_cmd *first = cmd_copy(cmd);

        cmd->reported = true;
        set_result(first, OCF_OK, EXEC_DONE, NULL);
        report_soon(conn, first);
    }
    conn->recurring = g_list_append(conn->recurring, cmd);
    arm(c, conn, &cmd->timer, cmd->interval_ms);
    wake(c, conn);
}

void crmd_remote_new_client(crmd_t *c, const char *name)
{
    struct exec_node *node = remote_find(c, name);
    struct remote_conn *conn = node ? node->remote : NULL;

    if (c->stopped || conn == NULL || !node->connected) {
        return;
    }
    if (node->takeover == TAKEOVER_NONE) {
        log_err("Disconnecting from Pacemaker Remote node %s due to unexpected client takeover", name);
        replace_text(&conn->life, NULL);
        remote_lost(c, name);
        return;
    }
    node->takeover = TAKEOVER_COMPLETE;
    if (conn->current && conn->current->task == TASK_STOP) {
        stop_now(c, node);
    }
}

/* Every recurring monitor of the connection fails. */
static void fail_monitors(struct crmd *c, struct remote_conn *conn, const char *reason)
{
    while (conn->recurring) {
        struct remote_cmd *cmd = conn->recurring->data;

        conn->recurring = g_list_delete_link(conn->recurring, conn->recurring);
        disarm(c, &cmd->timer);
        set_result(cmd, OCF_UNKNOWN_ERROR, EXEC_ERROR, reason);
        report_soon(conn, cmd);
    }
    wake(c, conn);
}

static bool is_in_monitor(const struct remote_conn *conn)
{
    return conn->current && conn->current->task == TASK_MONITOR;
}

void remote_fenced(struct crmd *c, const char *name)
{
    struct exec_node *node = remote_find(c, name);

    if (node == NULL || node->remote == NULL) {
        return;
    }
    node->remote->was_fenced = true;
    if (remote_is_wanted(node->remote)) {
        fail_monitors(c, node->remote, "Lost connection to remote executor");
    }
    if (exec_is_busy(node) || is_in_monitor(node->remote)) { /* no answer will come */
        remote_lost(c, name);
    }
    remote_step(node, REMOTE_WAS_FENCED);
}

void remote_close_for_fencing(struct crmd *c, const char *name)
{
    const struct exec_node *node = remote_find(c, name);

    if (node != NULL && node->connected) {
        log_notice("Closing the connection to %s, so that its watchdog can fence it", name);
        remote_lost(c, name);
    }
}

/* Only the last failure is on record, and only that of a recurring monitor has the node fenced. */
static bool failure_is_told(struct crmd *c, const struct remote_conn *conn)
{
    const struct rsc_history *history = history_get(lrm_local(c), conn->rsc_id, NULL);

    return conn->failed_call != 0 && history && history->failed
        && history->failed->call_id == conn->failed_call;
}

static void remote_lost(struct crmd *c, const char *name)
{
    struct exec_node *node = remote_find(c, name);
    struct remote_conn *conn = node ? node->remote : NULL;

    if (conn == NULL) {
        return;
    }
    bool in_monitor = is_in_monitor(conn);
    bool unexpected = conn->current == NULL && remote_is_wanted(conn);

    if (in_monitor) {
        finish(c, conn, OCF_UNKNOWN_ERROR, EXEC_ERROR,
               "Remote connection unexpectedly dropped during monitor");
    } else if (unexpected && !node->in_maintenance) {
        log_err("Lost connection to Pacemaker Remote node %s", name);
        fail_monitors(c, conn, "Lost connection to remote executor");
    }
    hang_up(c, node, REMOTE_DROPPED);
    if (unexpected && node->in_maintenance) {
        record_stop(c, node, lrm_is_guest(c, name) ? ENTRY_ENDED_IN_MAINTENANCE : NULL);
    }
    wake(c, conn);
}

/* The cluster uses a node whose connection was lost. That had no monitor, or the failure was cleaned up
 * before anybody could act on it. So a monitor is failed that never ran: the cluster would else go on using
 * the node as if it were connected. No DC has asked for that monitor, and none raises a fail count for the
 * status EXEC_INVALID. */
static void remote_still_lost(struct crmd *c, const char *name)
{
    const struct exec_node *node = remote_find(c, name);
    struct remote_conn *conn = node ? node->remote : NULL;

    if (conn && remote_is_wanted(conn) && !node->connected && conn->current == NULL && conn->queue == NULL
        && conn->recurring == NULL && conn->done == NULL && !failure_is_told(c, conn)) {
        struct remote_cmd *cmd = g_new0(struct remote_cmd, 1);

        cmd->task = TASK_MONITOR;
        cmd->call_id = ++c->connections->call_id;
        cmd->queued_ms = c->ops.mono_ms(c->arg);
        set_result(cmd, OCF_UNKNOWN_ERROR, EXEC_INVALID, "Lost connection to remote executor");
        report_soon(conn, cmd);
        wake(c, conn);
    }
}

/* ---- timers ---- */

static void command_timer(struct crmd *c, struct exec_node *node)
{
    struct remote_conn *conn = node->remote;

    conn->timer = 0;
    if (conn->current == NULL) {
        return;
    }
    if (conn->state == REMOTE_CONNECTING) {
        connect_now(c, node);
    } else if (conn->current->task == TASK_STOP) {
        log_warn("No other node took over the connection to %s", node->name);
        node->takeover = TAKEOVER_NONE;
        stop_now(c, node);
    } else if (conn->current->task == TASK_MONITOR) {
        finish(c, conn, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT, "Remote executor did not respond");
        hang_up(c, node, REMOTE_DROPPED);
    }
}

static void interval_timer(struct crmd *c, struct remote_conn *conn, unsigned id)
{
    for (GList *item = conn->recurring; item; item = item->next) {
        struct remote_cmd *cmd = item->data;

        if (cmd->timer == id) {
            cmd->timer = 0;
            cmd->queued_ms = c->ops.mono_ms(c->arg);
            conn->recurring = g_list_delete_link(conn->recurring, item);
            conn->queue = g_list_append(conn->queue, cmd);
            wake(c, conn);
            return;
        }
    }
}

bool remote_timer(struct crmd *c, unsigned id)
{
    struct remote_conn *conn = g_hash_table_lookup(c->connections->timers, GUINT_TO_POINTER(id));

    if (conn == NULL) {
        return false;
    }
    g_hash_table_remove(c->connections->timers, GUINT_TO_POINTER(id));
    if (conn->wakeup == id) {
        conn->wakeup = 0;
        work(c, remote_find(c, conn->rsc_id));
    } else if (conn->timer == id) {
        command_timer(c, remote_find(c, conn->rsc_id));
    } else if (conn->knock_timer == id) {
        knock(c, remote_find(c, conn->rsc_id));
    } else {
        interval_timer(c, conn, id);
    }
    return true;
}

/* ---- life of this part ---- */

void remote_init(struct crmd *c)
{
    static const struct connection_agent agent = {
        .add = remote_register,
        .remove = remote_unregister,
        .run = remote_exec,
        .cancel = remote_cancel,
        .answered = remote_answered,
        .lost = remote_lost,
        .still_lost = remote_still_lost,
    };

    c->connections = g_new0(struct connections, 1);
    c->connections->hosts = name_table(g_free);
    c->connections->timers = g_hash_table_new(NULL, NULL);
    lrm_use_connection_agent(c, &agent);
}

void remote_clear(struct crmd *c)
{
    GHashTableIter iter;
    gpointer node;

    g_hash_table_iter_init(&iter, lrm_remotes(c));
    while (g_hash_table_iter_next(&iter, NULL, &node)) {
        remote_remove(c, node);
    }
    g_hash_table_remove_all(lrm_remotes(c));
    proxy_clear(c);
    g_hash_table_destroy(c->connections->hosts);
    g_hash_table_destroy(c->connections->timers);
    g_free(c->connections);
    c->connections = NULL;
}
