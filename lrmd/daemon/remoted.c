/* pacemaker-remoted: an executor the cluster reaches over TLS, which also lets local programs talk to the
 * cluster's daemons through that connection (executor.md §13, messaging.md §8). This file: the TLS listener
 * and its clients. */
#include "config.h"
#include "lrmd/core/checks.h"
#include "lrmd/daemon/execd.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <glib.h>
#include <glib-unix.h>

#include "lrmd/client/lrmd_client.h"
#include "lrmd/client/lrmd_remote.h"
#include "lrmd/daemon/remoted.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/listener.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/xml/xml.h"

#define PROTOCOL_WITH_SCHEMAS "1.2"
#define HANDSHAKE_TIMEOUT_MS 10000u
#define QUEUE_BYTES_MAX ((size_t)4 * REMOTE_MSG_MAX) /* beyond that, the daemon waits for the line */
#define SILENCE_S 5u                 /* as long as upstream waits for the attribute manager */
#define CLIENTS_MAX 100u             /* connections at one time; more wait to be accepted */

struct remote_peer {
    char *id;
    char *name;                      /* NULL until it said one */
    int fd;
    remote_stream_t stream;
    bool ready;                      /* handshake done */
    bool provider;                   /* will proxy IPC */
    guint source;
    guint timer;                     /* limits the handshake; later it watches a replaced provider */
    unsigned silent_s;
    guint output;                    /* waits for room in the socket; 0: nothing is queued */
};

static int listener = -1;
static guint listener_source;
static GList *peers;                 /* remote_peer_t; providers that came last first */
static bool shutting_down, acknowledged;

static void accept_while_room(void);

/* ---- one connection ---- */

static void peer_free(remote_peer_t *peer)
{
    if (peer->source != 0) {
        g_source_remove(peer->source);
    }
    if (peer->timer != 0) {
        g_source_remove(peer->timer);
    }
    g_clear_handle_id(&peer->output, g_source_remove);
    remote_stream_clear(&peer->stream);
    close(peer->fd);
    g_free(peer->id);
    g_free(peer->name);
    g_free(peer);
}

/* The connection is over. Its monitors go on for a host that has taken over, which does not ask again. */
static void peer_lost(remote_peer_t *peer)
{
    bool was_host = peer == remoted_provider();

    log_notice("Cleaning up after remote client %s disconnected", peer->name != NULL ? peer->name : peer->id);
    peers = g_list_remove(peers, peer);
    if (peer->provider) {
        remoted_proxy_provider_lost(peer);
    }
    checks_client_gone(lrmd_core_checks(execd_core()), peer->id);
    if (peer->ready && peers == NULL) {
        lrmd_core_drop_all_recurring(execd_core());
    }
    peer_free(peer);
    accept_while_room();
    if (shutting_down && was_host) {    /* a host that it had replaced will stop nothing */
        execd_quit();
    }
}

/* The kernel of a host acknowledges data also while its daemons pause, so this tells dead from slow. */
bool remoted_stays_silent(const remote_peer_t *peer, unsigned *seconds)
{
    struct tcp_info tcp = {0};
    socklen_t size = sizeof(tcp);

    (void)getsockopt(peer->fd, IPPROTO_TCP, TCP_INFO, &tcp, &size);
    bool is_retrying = tcp.tcpi_retransmits > 0 || tcp.tcpi_probes > 0;

    *seconds = is_retrying ? *seconds + 1 : 0;
    return *seconds >= SILENCE_S && tcp.tcpi_last_ack_recv >= SILENCE_S * 1000;
}

/* TCP would keep the sessions with a dead host for a quarter of an hour. The host has something to
 * acknowledge, since it was told of the new client. */
static gboolean watch_replaced(gpointer data)
{
    remote_peer_t *peer = data;

    if (!remoted_stays_silent(peer, &peer->silent_s) || peer == remoted_provider()) {
        return G_SOURCE_CONTINUE;
    }
    log_warn("Disconnecting remote client %s: another host has taken over, and it does not answer", peer->id);
    peer->timer = 0;
    peer_lost(peer);
    return G_SOURCE_REMOVE;
}

/* A broken connection is left to on_readable(), which sees it too. */
static gboolean on_writable(gint fd, GIOCondition condition, gpointer data)
{
    remote_peer_t *peer = data;

    if (remote_stream_flush(&peer->stream) > 0) {
        return G_SOURCE_CONTINUE;
    }
    peer->output = 0;
    return G_SOURCE_REMOVE;
}

static int send_or_queue(remote_peer_t *peer, const xmlNode *msg)
{
    if (peer->stream.queued > QUEUE_BYTES_MAX) {
        return remote_stream_send(&peer->stream, msg);
    }
    int rc = remote_stream_queue(&peer->stream, msg);

    if (rc == 0 && peer->output == 0) {
        rc = remote_stream_flush(&peer->stream);
    }
    if (rc > 0) {
        peer->output = g_unix_fd_add(peer->fd, G_IO_OUT, on_writable, peer);
    }
    return MIN(rc, 0);
}

static int peer_send(remote_peer_t *peer, const xmlNode *msg, long long id, const char *type)
{
    XML_AUTO xmlNode *copy = xml_copy(msg);

    xml_set_int(copy, "lrmd_remote_msg_id", id);
    xml_set(copy, "lrmd_remote_msg_type", type);
    int rc = send_or_queue(peer, copy);
    if (rc < 0) {
        log_warn("Cannot send to remote client %s: %s", peer->name != NULL ? peer->name : peer->id,
                 pcmk_strerror(rc));
    }
    return rc;
}

int remoted_notify_peer(remote_peer_t *peer, const xmlNode *msg)
{
    return peer_send(peer, msg, 0, "notify");
}

static void handle_request(remote_peer_t *peer, xmlNode *msg)
{
    long long id = 0;

    if (xml_get_int(msg, "lrmd_remote_msg_id", &id) != 0) {
        log_warn("Ignoring request of remote client %s without id", peer->id);
        return;
    }
    if (peer->name == NULL && xml_get(msg, "lrmd_clientname") != NULL) {
        peer->name = g_strdup(xml_get(msg, "lrmd_clientname"));
    }
    execd_client_t who = {.id = peer->id, .name = peer->name, .privileged = true, .remote = peer};
    XML_AUTO xmlNode *reply = execd_request(&who, msg);
    if (reply != NULL) {
        peer_send(peer, reply, id, "reply");
    }
}

static gboolean on_readable(gint fd, GIOCondition condition, gpointer data)
{
    remote_peer_t *peer = data;
    int rc = remote_stream_read(&peer->stream), error = 0;

    for (xmlNode *msg; error == 0 && (msg = remote_stream_next(&peer->stream, &error)) != NULL;) {
        handle_request(peer, msg);
        xml_free(msg);
    }
    if (rc < 0 || error < 0) {
        peer->source = 0;
        peer_lost(peer);
        return G_SOURCE_REMOVE;
    }
    return G_SOURCE_CONTINUE;
}

static gboolean on_handshake_timeout(gpointer data)
{
    remote_peer_t *peer = data;

    log_warn("Remote client did not finish the TLS handshake in time");
    peer->timer = 0;
    peer_lost(peer);
    return G_SOURCE_REMOVE;
}

static gboolean on_handshake(gint fd, GIOCondition condition, gpointer data)
{
    remote_peer_t *peer = data;
    int rc = gnutls_handshake(peer->stream.session);
    GIOCondition awaited = tls_handshake_awaits(peer->stream.session, rc);

    if (awaited != 0) {
        peer->source = g_unix_fd_add(fd, awaited | G_IO_HUP | G_IO_ERR, on_handshake, peer);
        return G_SOURCE_REMOVE;
    }
    peer->source = 0;
    if (rc < 0) {
        g_autofree char *reason = tls_handshake_failure(peer->stream.session, rc);

        log_err("TLS handshake with remote client failed: %s", reason);
        peer_lost(peer);
        return G_SOURCE_REMOVE;
    }
    g_source_remove(peer->timer);
    peer->timer = 0;
    peer->ready = true;
    log_notice("Remote client connected | id: %s", peer->id);
    peer->source = g_unix_fd_add(peer->fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, peer);
    execd_announce_client(peer->id);
    return G_SOURCE_REMOVE;
}

/* ---- listening ---- */

/* How long data may lack its acknowledgement. With 0 that is half of sbd's timeout, as upstream has it, or
 * the kernel's default without sbd. */
static void set_patience(int fd, long long patience_ms)
{
    int ms = (int)MIN(patience_ms > 0 ? patience_ms : sbd_configured_ms() / 2, G_MAXINT);

    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof(ms));
}

static gboolean on_connection(gint fd, GIOCondition condition, gpointer data)
{
    int client = accept4(fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
    gnutls_session_t session = NULL;
    g_autofree char *reason = NULL;
    char id[37];
    int one = 1;

    if (client < 0) {
        return G_SOURCE_CONTINUE;
    }
    if (shutting_down || tls_session_new(TLS_NODE_SERVER, client, NULL, &session, &reason) < 0) {
        log_warn("Refusing a connection of the cluster: %s", reason != NULL ? reason : "shutting down");
        close(client);
        return G_SOURCE_CONTINUE;
    }
    (void)setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
    set_patience(client, 0);
    remote_peer_t *peer = g_new0(remote_peer_t, 1);
    uuid_text(id);
    peer->id = g_strdup(id);
    peer->fd = client;
    remote_stream_init(&peer->stream, session);
    peers = g_list_prepend(peers, peer);
    peer->timer = g_timeout_add(HANDSHAKE_TIMEOUT_MS, on_handshake_timeout, peer);
    peer->source = g_unix_fd_add(client, G_IO_IN | G_IO_HUP | G_IO_ERR, on_handshake, peer);
    accept_while_room();
    return G_SOURCE_CONTINUE;
}

static void accept_while_room(void)
{
    if (g_list_length(peers) >= CLIENTS_MAX) {
        log_warn("%u remote clients are connected: further ones have to wait", CLIENTS_MAX);
        g_clear_handle_id(&listener_source, g_source_remove);
    } else if (listener >= 0 && listener_source == 0) {
        listener_source = listener_add(G_PRIORITY_DEFAULT, listener, on_connection, NULL, NULL);
    }
}

static int bind_address(const struct addrinfo *address)
{
    int one = 1, zero = 0;
    int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd < 0) {
        return -errno;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    if (address->ai_family == AF_INET6) {
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &zero, sizeof(zero));
    }
    if (bind(fd, address->ai_addr, address->ai_addrlen) < 0 || listen(fd, SOMAXCONN) < 0) {
        int rc = -errno;
        close(fd);
        return rc;
    }
    return fd;
}

/* First IPv6 address that can be bound, else IPv4. */
static int open_listener(const char *host, const char *port)
{
    static const int families[] = {AF_INET6, AF_INET};
    struct addrinfo hints = {.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM};
    struct addrinfo *addresses = NULL;
    int rc = getaddrinfo(host, port, &hints, &addresses);
    int fd = -EADDRNOTAVAIL;

    if (rc != 0) {
        log_err("Cannot listen on %s port %s: %s", host != NULL ? host : "*", port, gai_strerror(rc));
        return fd;
    }
    for (size_t i = 0; fd < 0 && i < G_N_ELEMENTS(families); i++) {
        for (const struct addrinfo *a = addresses; fd < 0 && a != NULL; a = a->ai_next) {
            if (a->ai_family == families[i]) {
                fd = bind_address(a);
            }
        }
    }
    freeaddrinfo(addresses);
    return fd;
}

/* ---- what execd.c calls ---- */

int execd_remote_start(void)
{
    g_autofree char *port = g_strdup_printf("%d", lrmd_default_port());
    int rc = tls_server_check(TLS_NODE_SERVER);

    if (rc < 0) {
        return rc;
    }
    tls_watch_certificate(TLS_NODE_SERVER);
    listener = open_listener(env_option("remote_address"), port);
    if (listener < 0) {
        return listener;
    }
    accept_while_room();
    return remoted_proxy_start();
}

static void stop_listening(void)
{
    if (listener_source != 0) {
        g_source_remove(listener_source);
        listener_source = 0;
    }
    if (listener >= 0) {
        close(listener);
        listener = -1;
    }
}

void execd_remote_stop(void)
{
    stop_listening();
    while (peers != NULL) {
        remote_peer_t *peer = peers->data;
        peers = g_list_remove(peers, peer);
        if (peer->provider) {
            remoted_proxy_provider_lost(peer);
        }
        peer_free(peer);
    }
    remoted_proxy_stop();
}

remote_peer_t *remoted_provider(void)
{
    for (GList *item = peers; item != NULL; item = item->next) {
        remote_peer_t *peer = item->data;

        if (peer->provider) {
            return peer;
        }
    }
    return NULL;
}

int execd_remote_set_provider(const execd_client_t *client, const char *protocol)
{
    remote_peer_t *peer = client->remote;

    if (peer == NULL) {
        return -EACCES;
    }
    remote_peer_t *earlier = remoted_provider();

    if (earlier != NULL && earlier != peer && earlier->timer == 0) {
        earlier->timer = g_timeout_add(1000, watch_replaced, earlier);
    }
    peer->provider = true;
    peers = g_list_remove(peers, peer);
    peers = g_list_prepend(peers, peer);
    if (feature_set_compare(protocol, PROTOCOL_WITH_SCHEMAS) >= 0) {
        remoted_schemas_fetch(peer);
    }
    return 0;
}

void execd_remote_notify(const char *client_id, const xmlNode *msg)
{
    GList *copies = g_list_copy(peers);

    for (GList *item = copies; item != NULL; item = item->next) {
        remote_peer_t *peer = item->data;

        if (peer->ready && peer->name != NULL && (client_id == NULL || strcmp(client_id, peer->id) == 0)) {
            peer_send(peer, msg, 0, "notify");
        }
    }
    g_list_free(copies);
}

long long execd_remote_watch(bool probes, long long patience_ms)
{
    const remote_peer_t *provider = remoted_provider();
    int seconds = 1, on = probes;
    struct tcp_info tcp = {0};
    socklen_t size = sizeof(tcp);

    if (provider == NULL) {
        return -1;
    }
    (void)setsockopt(provider->fd, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
    (void)setsockopt(provider->fd, IPPROTO_TCP, TCP_KEEPINTVL, &seconds, sizeof(seconds));
    (void)setsockopt(provider->fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
    set_patience(provider->fd, patience_ms);
    (void)getsockopt(provider->fd, IPPROTO_TCP, TCP_INFO, &tcp, &size);
    return MIN(tcp.tcpi_last_ack_recv, tcp.tcpi_last_data_recv);
}

/* ---- shutdown (§13.2) ---- */

/* The wait ends with the host's refusal, or with its connection. A limit of time would leave the services
 * running when the controller is only slow, and get this node fenced. */
bool execd_remote_shutdown(void)
{
    remote_peer_t *provider = remoted_provider();

    if (shutting_down) {
        log_notice("Waiting for the cluster to stop resources before ending");
        return true;
    }
    if (provider == NULL) {
        return false;
    }
    XML_AUTO xmlNode *msg = xml_new("lrmd_ipc_proxy");
    xml_set(msg, "lrmd_ipc_op", "shutdown_req");
    xml_set(msg, "lrmd_ipc_session", "0");
    xml_set(msg, "machine_stops", execd_sbd_ends_with_machine() ? "true" : NULL);
    shutting_down = true;
    if (peer_send(provider, msg, 0, "notify") < 0) {
        return false;
    }
    log_notice("Asking the cluster to stop resources on this node");
    stop_listening();
    return true;
}

void remoted_shutdown_answer(bool ack)
{
    if (!shutting_down || acknowledged) {
        return;
    }
    if (!ack) {
        log_notice("The cluster does not manage this node now, ending at once");
        shutting_down = false;          /* the host may close the connection before alerts have ended */
        execd_quit();
        return;
    }
    log_info("The cluster acknowledged our shutdown");
    acknowledged = true;
}
