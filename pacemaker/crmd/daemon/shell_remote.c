/* Connections to pacemaker-remoted on remote nodes, and local connections for their clients. */
#include "pacemaker/crmd/daemon/shell.h"

#include <errno.h>
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/xml/xml.h"
#include "lrmd/client/lrmd_remote.h"

/* ---- executors ---- */

static void on_proxy(lrmd_client_t *client, xmlNode *msg, void *arg);

/* What a remote client's callbacks need to know; lives as long as the shell's table entry. */
struct remote {
    struct shell *shell;
    char *node;
    lrmd_client_t *client;
    remote_client_t *knock; /* the last one, or nullptr */
};

static void remote_free(gpointer data)
{
    struct remote *remote = data;

    lrmd_client_free(remote->client);
    g_clear_pointer(&remote->knock, remote_client_free);
    g_free(remote->node);
    g_free(remote);
}

GHashTable *shell_remotes_new(void)
{
    tls_watch_certificate(TLS_NODE_CLIENT);
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, remote_free);
}

lrmd_client_t *shell_remote_client(struct shell *shell, const char *node)
{
    struct remote *remote = g_hash_table_lookup(shell->remotes, node);

    return remote ? remote->client : NULL;
}

static void do_connect(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    struct shell *shell = arg;
    struct remote *remote = g_new0(struct remote, 1);

    remote->shell = shell;
    remote->node = g_strdup(node);
    g_hash_table_replace(shell->remotes, g_strdup(node), remote);
    remote->client = lrmd_client_new_remote(node, server, port, shell_executor_event, arg);
    lrmd_set_pipelined(remote->client);
    lrmd_set_proxy(remote->client, on_proxy, remote);
    (void)lrmd_connect_async(remote->client, "crmd", timeout_ms);
}

static void do_disconnect(void *arg, const char *node)
{
    lrmd_client_t *client = shell_remote_client(arg, node);

    /* the object stays: this may be called from one of its callbacks */
    if (client) {
        lrmd_disconnect(client);
    }
}

static void on_knocked(remote_client_t *knock, int rc, void *arg)
{
    const struct remote *remote = arg;

    if (rc == 0) {
        crmd_remote_listens(remote->shell->core, remote->node);
    }
}

/* Only a former host knocks, so the node has an entry. */
static void do_knock(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    static const remote_client_ops_t ops = {.ready = on_knocked};
    const struct shell *shell = arg;
    struct remote *remote = g_hash_table_lookup(shell->remotes, node);

    g_clear_pointer(&remote->knock, remote_client_free);
    remote->knock = remote_client_new(server, port > 0 ? port : lrmd_default_port(), &ops, remote);
    remote_client_knock(remote->knock, timeout_ms);
}

static int do_poke(void *arg, const char *node)
{
    lrmd_client_t *client = shell_remote_client(arg, node);

    return client ? lrmd_poke(client) : -ENOTCONN;
}

static void do_check_watchdog(void *arg, const char *node, const char *timeout)
{
    lrmd_client_t *client = shell_remote_client(arg, node);

    if (client) {
        lrmd_check_watchdog(client, timeout);
    }
}

static void do_send(void *arg, const char *node, const xmlNode *msg)
{
    lrmd_client_t *client = shell_remote_client(arg, node);
    int rc = client ? lrmd_forward(client, msg) : -ENOTCONN;

    if (rc < 0) {
        log_warn("Could not send to Pacemaker Remote node %s: %s", node, pcmk_strerror(rc));
    }
}

static void on_proxy(lrmd_client_t *client, xmlNode *msg, void *arg)
{
    struct remote *remote = arg;

    (void)client;
    crmd_remote_proxy(remote->shell->core, remote->node, msg);
}

/* ---- sessions of their clients ---- */

struct session {
    struct shell *shell;
    char *id;
    ipc_conn_t *conn;
    guint idle;
};

static void session_free(gpointer data)
{
    struct session *session = data;

    if (session->idle) {
        g_source_remove(session->idle);
    }
    if (session->conn) {
        ipc_disconnect(session->conn);
    }
    g_free(session->id);
    g_free(session);
}

static void on_event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    struct session *session = arg;

    (void)conn;
    crmd_proxy_event(session->shell->core, session->id, msg);
}

static void on_response(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    struct session *session = arg;

    (void)conn;
    crmd_proxy_response(session->shell->core, session->id, msg);
}

static gboolean tell_closed(gpointer data)
{
    struct session *session = data;
    g_autofree char *id = g_strdup(session->id);        /* the core ends the session */

    session->idle = 0;
    crmd_proxy_closed(session->shell->core, id);
    return G_SOURCE_REMOVE;
}

static void on_closed(ipc_conn_t *conn, void *arg)
{
    struct session *session = arg;

    (void)conn;
    session->idle = g_idle_add(tell_closed, session);
}

static int do_open(void *arg, const char *id, const char *channel)
{
    static const ipc_conn_ops_t ops = {.event = on_event, .closed = on_closed, .response = on_response};
    struct shell *shell = arg;
    struct session *session = g_new0(struct session, 1);
    int rc = 0;

    session->shell = shell;
    session->id = g_strdup(id);
    session->conn = ipc_open(channel, &ops, session, &rc);
    if (rc < 0) {
        session_free(session);
        return rc;
    }
    g_hash_table_replace(shell->proxies, g_strdup(id), session);
    return 0;
}

static void do_close(void *arg, const char *id)
{
    struct shell *shell = arg;

    g_hash_table_remove(shell->proxies, id);
}

static int do_relay(void *arg, const char *id, const xmlNode *msg, bool wants_response)
{
    struct shell *shell = arg;
    struct session *session = g_hash_table_lookup(shell->proxies, id);

    if (session == NULL) {
        return -ENOTCONN;
    }
    return wants_response ? ipc_ask(session->conn, msg) : ipc_send(session->conn, msg, IPC_FLAG_PROXIED);
}

GHashTable *shell_proxies_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, session_free);
}

void shell_remote_ops(struct crmd_ops *ops)
{
    ops->remote_connect = do_connect;
    ops->remote_disconnect = do_disconnect;
    ops->remote_poke = do_poke;
    ops->remote_knock = do_knock;
    ops->remote_check_watchdog = do_check_watchdog;
    ops->remote_send = do_send;
    ops->proxy_open = do_open;
    ops->proxy_close = do_close;
    ops->proxy_send = do_relay;
}
