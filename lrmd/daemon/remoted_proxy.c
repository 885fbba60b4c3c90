/* The IPC proxy of pacemaker-remoted: serves the cluster daemons' names and hands everything to the cluster
 * (executor.md §13.1). */
#include "config.h"
#include "lrmd/daemon/remoted.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <glib.h>

#include "lrmd/daemon/execd.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* A program of this host that talks to a daemon of the cluster. */
typedef struct {
    remote_peer_t *provider;         /* NULL once it is gone */
    guint watch;                     /* runs while the attribute manager's response is due */
    uint32_t awaited;                /* the id of that request */
    unsigned silent_s;
} session_t;

static const char *const services[] = {
    "cib_ro", "cib_rw", "cib_shm", "attrd", "stonith-ng", "crmd", "pacemakerd",
};

static ipc_server_t *servers[G_N_ELEMENTS(services)];
static bool stopping;

xmlNode *remoted_proxy_message(const char *op, const char *session)
{
    xmlNode *msg = xml_new("lrmd_ipc_proxy");

    xml_set(msg, "lrmd_ipc_op", op);
    xml_set(msg, "lrmd_ipc_session", session);
    return msg;
}

typedef struct {
    bool (*chooses)(ipc_client_t *client, void *arg);
    void *arg;
    GPtrArray *ids; /* char *: clients to disconnect */
} collect_t;

static void collect_client(ipc_client_t *client, void *arg)
{
    collect_t *collect = arg;

    if (collect->chooses(client, collect->arg)) {
        g_ptr_array_add(collect->ids, g_strdup(client->id));
    }
}

static void disconnect_clients(bool (*chooses)(ipc_client_t *client, void *arg), void *arg)
{
    for (size_t i = 0; i < G_N_ELEMENTS(servers); i++) {
        collect_t collect = {chooses, arg, g_ptr_array_new_with_free_func(g_free)};

        if (servers[i] != NULL) {
            ipc_server_foreach(servers[i], collect_client, &collect);
        }
        for (guint n = 0; n < collect.ids->len; n++) {
            ipc_client_t *client = ipc_server_find(servers[i], g_ptr_array_index(collect.ids, n));
            if (client != NULL) {
                ipc_client_disconnect(client);
            }
        }
        g_ptr_array_unref(collect.ids);
    }
}

/* ---- what sbd takes for pacemakerd ---- */

static int on_launcher_accept(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid)
{
    return uid == 0 && execd_serves_sbd(remoted_provider() != NULL) ? 0 : -EREMOTEIO;
}

static ipc_client_t *dismissed; /* the connection for pings of the watcher that is to end */
static bool has_heard;          /* of the shutdown */

static bool is_of_dismissed(ipc_client_t *client, void *arg)
{
    return client != dismissed && client->pid == dismissed->pid;
}

/* An sbd that hears of a shutdown while it still has the CIB takes the end of its watcher for a failure, and
 * resets the node. So the watcher first loses the CIB, gets no new connection, and hears of the shutdown only
 * at its next ping. Returns whether this is that ping. */
static bool dismiss(ipc_client_t *watcher)
{
    has_heard = dismissed == watcher;
    if (!has_heard) {
        log_notice("Ending sbd's watch: the cluster no longer counts on this node's watchdog");
        dismissed = watcher;
        disconnect_clients(is_of_dismissed, NULL);
    }
    return has_heard;
}

/* If the cluster counts on the watchdog again, a watcher that has not heard of the shutdown goes on. */
static bool refuses_as_dismissed(pid_t pid)
{
    if (dismissed == NULL || dismissed->pid != pid) {
        return false;
    }
    if (!has_heard && !execd_dismisses_sbd()) {
        dismissed = NULL;
    }
    return dismissed != NULL;
}

static void on_launcher_closed(ipc_client_t *client)
{
    if (client == dismissed) {
        dismissed = NULL;
    }
}

static void on_ping(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    bool is_sbd = strstr(text_or(xml_get(msg, "crm_sys_from"), ""), "sbd") != NULL;
    bool has_cib = remoted_provider() != NULL;

    if (is_sbd && has_cib && execd_dismisses_sbd()) {
        has_cib = !dismiss(client);
    }
    execd_answer_ping(client, id, flags, msg, has_cib);
}

static const ipc_server_ops_t launcher_ops = {
    .accept = on_launcher_accept, .request = on_ping, .closed = on_launcher_closed};

/* ---- from here to the cluster ---- */

static int on_accept(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid)
{
    if (remoted_provider() == NULL || refuses_as_dismissed(pid)) {
        return -EREMOTEIO;
    }
    return 0;
}

static void on_connected(ipc_client_t *client)
{
    session_t *session = g_new0(session_t, 1);
    XML_AUTO xmlNode *msg = xml_new("lrmd_ipc_proxy");
    char name[128];

    client->data = session;
    session->provider = remoted_provider();
    snprintf(name, sizeof(name), "proxy-%s-%u-%.8s", ipc_server_name(client->server), (unsigned)client->pid,
             client->id);
    ipc_client_set_name(client, name);
    xml_set(msg, "lrmd_ipc_op", "new");
    xml_set(msg, "lrmd_ipc_server", ipc_server_name(client->server));
    xml_set(msg, "lrmd_ipc_session", client->id);
    if (session->provider == NULL || remoted_notify_peer(session->provider, msg) < 0) {
        log_err("No connection with the cluster for %s", client->name);
    }
}

/* Monitors set attributes, and must not time out because the connection's host is lost. Upstream's client
 * gives up after 5 s in any case. Clients of the other daemons outlast a break of the network, as there. */
static gboolean watch_attribute_request(gpointer data)
{
    ipc_client_t *client = data;
    session_t *session = client->data;

    if (!remoted_stays_silent(session->provider, &session->silent_s)) {
        /* The host may have died after it had got the request. It ignores the end of an unknown session. */
        XML_AUTO xmlNode *probe = remoted_proxy_message("destroy", "0");

        remoted_notify_peer(session->provider, probe);
        return G_SOURCE_CONTINUE;
    }
    log_warn("The request of %s has timed out: the connection's host does not answer", client->name);
    session->watch = 0;
    ipc_ack(client, session->awaited, IPC_FLAG_CLIENT_RESPONSE, "ack", CRM_EX_TIMEOUT);
    return G_SOURCE_REMOVE;
}

static void on_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    session_t *session = client->data;

    if (msg == NULL || session->provider == NULL) {
        return;
    }
    XML_AUTO xmlNode *out = remoted_proxy_message("request", client->id);
    xml_set(out, "lrmd_ipc_client", client->name);
    xml_set(out, "lrmd_ipc_user", client->user);
    xml_set_int(out, "lrmd_ipc_msg_id", id);
    xml_set_int(out, "lrmd_ipc_msg_flags", flags | IPC_FLAG_PROXIED);
    xml_add_copy(xml_add(out, "lrmd_ipc_msg"), msg);
    remoted_notify_peer(session->provider, out);
    if ((flags & IPC_FLAG_CLIENT_RESPONSE) != 0 && strcmp(ipc_server_name(client->server), "attrd") == 0) {
        g_clear_handle_id(&session->watch, g_source_remove);
        session->awaited = id;
        session->silent_s = 0;
        session->watch = g_timeout_add(1000, watch_attribute_request, client);
    }
}

static void on_closed(ipc_client_t *client)
{
    session_t *session = client->data;

    if (session != NULL && session->provider != NULL && !stopping) {
        XML_AUTO xmlNode *msg = remoted_proxy_message("destroy", client->id);
        remoted_notify_peer(session->provider, msg);
    }
    if (session != NULL) {
        g_clear_handle_id(&session->watch, g_source_remove);
    }
    g_free(session);
    client->data = NULL;
}

static const ipc_server_ops_t ops = {
    .accept = on_accept, .connected = on_connected, .request = on_request, .closed = on_closed,
};

/* ---- from the cluster to here ---- */

static ipc_client_t *find_session(const char *id)
{
    ipc_client_t *client = NULL;

    for (size_t i = 0; id != NULL && client == NULL && i < G_N_ELEMENTS(servers); i++) {
        client = servers[i] != NULL ? ipc_server_find(servers[i], id) : NULL;
    }
    return client;
}

static void forward_event(ipc_client_t *client, const xmlNode *payload)
{
    int rc = payload != NULL ? ipc_send_event(client, payload) : -EBADMSG;

    if (rc < 0) {
        log_warn("Could not pass an event to %s: %s", client->name, pcmk_strerror(rc));
    }
}

static void forward_response(ipc_client_t *client, const xmlNode *msg, const xmlNode *payload)
{
    session_t *session = client->data;
    long long id = 0;
    int rc = -EBADMSG;

    if (payload != NULL && xml_get_int(msg, "lrmd_ipc_msg_id", &id) == 0 && id > 0 && id <= INT32_MAX) {
        if (session != NULL && session->awaited == id) {
            g_clear_handle_id(&session->watch, g_source_remove);
        }
        rc = ipc_respond(client, (uint32_t)id, IPC_FLAG_CLIENT_RESPONSE, payload);
    }
    if (rc < 0) {
        log_warn("Could not pass a response to %s: %s", client->name, pcmk_strerror(rc));
    }
}

int execd_remote_forward(const execd_client_t *from, const xmlNode *msg)
{
    const char *op = xml_get(msg, "lrmd_ipc_op"), *id = xml_get(msg, "lrmd_ipc_session");
    const xmlNode *payload = xml_first(xml_first(msg, "lrmd_ipc_msg"), NULL);

    if (op == NULL) {
        return -EINVAL;
    }
    if (strcmp(op, "shutdown_ack") == 0 || strcmp(op, "shutdown_nack") == 0) {
        remoted_shutdown_answer(strcmp(op, "shutdown_ack") == 0);
        return 0;
    }
    if (remoted_schemas_message(id, payload)) {
        return 0;
    }
    ipc_client_t *client = find_session(id);
    if (client == NULL) {
        if (from->remote != NULL && id != NULL) {
            XML_AUTO xmlNode *destroy = remoted_proxy_message("destroy", id);
            remoted_notify_peer(from->remote, destroy);
        }
        return 0;
    }
    if (strcmp(op, "event") == 0) {
        forward_event(client, payload);
    } else if (strcmp(op, "response") == 0) {
        forward_response(client, msg, payload);
    } else if (strcmp(op, "destroy") == 0) {
        ipc_client_disconnect(client);
    } else {
        log_warn("Ignoring unknown proxy message '%s'", op);
    }
    return 0;
}

/* ---- start and end ---- */

int remoted_proxy_start(void)
{
    int rc = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(services); i++) {
        const ipc_server_ops_t *its = strcmp(services[i], "pacemakerd") == 0 ? &launcher_ops : &ops;

        servers[i] = ipc_server_new(services[i], false, its, NULL, &rc);
        if (servers[i] == NULL) {
            log_err("Could not create IPC server '%s': %s", services[i], pcmk_strerror(rc));
            return rc;
        }
    }
    return 0;
}

void remoted_proxy_stop(void)
{
    stopping = true;
    for (size_t i = 0; i < G_N_ELEMENTS(servers); i++) {
        if (servers[i] != NULL) {
            ipc_server_free(servers[i]);
            servers[i] = NULL;
        }
    }
}

static bool loses_provider(ipc_client_t *client, void *provider)
{
    session_t *session = client->data;

    if (session == NULL || session->provider != provider) {
        return false;
    }
    session->provider = NULL;
    g_clear_handle_id(&session->watch, g_source_remove);
    return true;
}

void remoted_proxy_provider_lost(remote_peer_t *peer)
{
    remoted_schemas_provider_lost(peer);
    disconnect_clients(loses_provider, peer);
}
