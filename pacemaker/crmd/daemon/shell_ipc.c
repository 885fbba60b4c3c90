/* The controller's own IPC server, its scheduler connection and the attribute manager. */
#include "pacemaker/crmd/daemon/shell.h"

#include <errno.h>
#include "pacemaker/attrd/attrd_client.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/results.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"

#define SCHEDULER_BUFFER (5u * 1024 * 1024)
#define ATTRD_DRAIN_MS 60000    /* pacemakerd replaces no daemon that hangs during a shutdown */

/* ---- clients ---- */

static bool version_ok(const char *text)
{
    return text && text[0] >= '0' && text[0] <= '9' && int_parse(text, -1) >= 0;
}

/* The greeting of a client library: only its own data is checked. */
static void handle_hello(ipc_client_t *client, const xmlNode *msg)
{
    const xmlNode *options = message_data(msg);
    const char *name = xml_get(options, "client_name");

    if (name == NULL || name[0] == '\0' || !version_ok(xml_get(options, "major_version"))
        || !version_ok(xml_get(options, "minor_version"))) {
        log_err("Disconnecting client %s: invalid greeting", client->id);
        ipc_client_disconnect(client);
        return;
    }
    ipc_client_set_name(client, name);
}

static void on_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    struct shell *shell = ipc_server_data(client->server);
    const char *task;

    if (msg == NULL) {
        ipc_ack(client, id, flags, "ack", CRM_EX_PROTOCOL);
        return;
    }
    ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
    ipc_stamp_user(client, msg, "crm_user");
    task = xml_get(msg, "crm_task");
    if (task && g_strcmp0(task, "hello") == 0) {
        handle_hello(client, msg);
        return;
    }
    crmd_ipc_request(shell->core, client->id, msg);
}

static int do_open(void *arg)
{
    static const ipc_server_ops_t ops = {.request = on_request};
    struct shell *shell = arg;
    int rc = 0;

    if (shell->ipc == NULL) {
        shell->ipc = ipc_server_new("crmd", false, &ops, shell, &rc);
    }
    return shell->ipc ? 0 : rc < 0 ? rc : -EIO;
}

static void do_close(void *arg)
{
    struct shell *shell = arg;

    ipc_server_free(shell->ipc);
    shell->ipc = NULL;
}

static bool do_send(void *arg, const char *client_id, const xmlNode *msg)
{
    struct shell *shell = arg;
    ipc_client_t *client = shell->ipc ? ipc_server_find(shell->ipc, client_id) : NULL;

    if (client == NULL) {
        return false;
    }
    if (ipc_send_event(client, msg) < 0) {
        log_warn("Could not deliver %s to client %s", xml_get(msg, "crm_task"),
                 client->name ? client->name : client->id);
    }
    return true;
}

/* ---- the scheduler ---- */

static void on_scheduler_event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    struct shell *shell = arg;

    (void)conn;
    crmd_sched_reply(shell->core, msg);
}

static gboolean scheduler_gone(gpointer data)
{
    struct shell *shell = data;

    if (shell->scheduler && !ipc_conn_alive(shell->scheduler)) {
        ipc_disconnect(shell->scheduler);
        shell->scheduler = NULL;
        crmd_sched_lost(shell->core);
    }
    return G_SOURCE_REMOVE;
}

static void on_scheduler_closed(ipc_conn_t *conn, void *arg)
{
    (void)conn;
    g_idle_add_full(G_PRIORITY_HIGH, scheduler_gone, arg, NULL);
}

static int do_sched_connect(void *arg)
{
    static const ipc_conn_ops_t ops = {.event = on_scheduler_event, .closed = on_scheduler_closed};
    struct shell *shell = arg;
    int rc = 0;

    if (shell->scheduler) {
        return 0;
    }
    for (unsigned attempt = 0; attempt < 5 && shell->scheduler == NULL && rc != -ETIME; attempt++) {
        shell->scheduler = ipc_connect_within(IPC_ATTEMPT_MS, "pengine", SCHEDULER_BUFFER, &ops, shell, &rc);
        if (shell->scheduler == NULL) {
            g_usleep(200 * 1000);
        }
    }
    if (shell->scheduler == NULL) {
        return rc < 0 ? rc : -ENOTCONN;
    }
    rc = ipc_conn_attach(shell->scheduler);
    if (rc < 0) {
        ipc_disconnect(shell->scheduler);
        shell->scheduler = NULL;
    }
    return rc;
}

static void do_sched_disconnect(void *arg)
{
    struct shell *shell = arg;

    if (shell->scheduler) {
        ipc_disconnect(shell->scheduler);
        shell->scheduler = NULL;
    }
}

static int do_sched_send(void *arg, const xmlNode *msg)
{
    struct shell *shell = arg;

    return shell->scheduler ? ipc_send_latest(shell->scheduler, msg) : -ENOTCONN;
}

/* ---- attributes ---- */

static void on_attrd_restarted(void *arg)
{
    struct shell *shell = arg;

    crmd_attrd_restarted(shell->core);
}

static void on_caught_up(void *arg)
{
    struct shell *shell = arg;

    if (!shell->quitting) {
        crmd_attrd_caught_up(shell->core);
    }
}

static void on_attrd_answered(void *arg)
{
    struct shell *shell = arg;

    if (!shell->quitting) {
        crmd_attrd_answered(shell->core);
    }
}

static void on_attrd_missing(void *arg)
{
    struct shell *shell = arg;

    crmd_attrd_missing(shell->core);
}

static void tell_attrd(struct shell *shell, xmlNode *request)
{
    static const struct attrd_queue_ops ops = {.restarted = on_attrd_restarted, .answered = on_attrd_answered,
                                               .emptied = on_caught_up, .missing = on_attrd_missing};

    if (shell->attrd == NULL) {
        shell->attrd = attrd_queue_new(ATTRD_SERVICE, &ops, shell);
    }
    attrd_queue_add(shell->attrd, request);
}

static void do_attr_update(void *arg, const char *node, bool remote, const struct crmd_attr *attrs, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        const struct attrd_update update = {.node = node, .name = attrs[i].name, .value = attrs[i].value,
                                            .flags = remote ? ATTRD_REMOTE : ATTRD_NONE};

        tell_attrd(arg, attrd_update_request(&update));
    }
}

static void do_attr_clear(void *arg, const char *node, bool remote, const char *rsc, const char *op,
                          const char *interval)
{
    unsigned flags = remote ? ATTRD_REMOTE : ATTRD_NONE;

    tell_attrd(arg, attrd_clear_request(node, rsc, op, interval, NULL, flags));
}

static void do_attr_purge(void *arg, const char *node)
{
    tell_attrd(arg, attrd_peer_remove_request(node, 0));
}

static void do_attr_refresh(void *arg)
{
    xmlNode *request = attrd_refresh_request();

    xml_set_bool(request, "attr_keep_delays", true);
    tell_attrd(arg, request);
}

static bool do_attr_pending(void *arg)
{
    const struct shell *shell = arg;

    return shell->attrd != NULL && !attrd_queue_is_empty(shell->attrd);
}

void shell_ipc_ops(struct crmd_ops *ops)
{
    ops->ipc_open = do_open;
    ops->ipc_close = do_close;
    ops->ipc_send = do_send;
    ops->sched_connect = do_sched_connect;
    ops->sched_disconnect = do_sched_disconnect;
    ops->sched_send = do_sched_send;
    ops->attr_update = do_attr_update;
    ops->attr_clear_failure = do_attr_clear;
    ops->attr_purge = do_attr_purge;
    ops->attr_refresh = do_attr_refresh;
    ops->attr_pending = do_attr_pending;
}

void shell_ipc_free(struct shell *shell)
{
    do_sched_disconnect(shell);
    do_close(shell);
    /* After an error the controller must be back soon, or its node is fenced. */
    if (shell->attrd != NULL && shell->exit_status == CRM_EX_OK) {
        attrd_queue_drain(shell->attrd, ATTRD_DRAIN_MS);
    }
    g_clear_pointer(&shell->attrd, attrd_queue_free);
}
