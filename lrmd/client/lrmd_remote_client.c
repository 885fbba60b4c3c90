/* The client's side of a connection to pacemaker-remoted: TCP, TLS handshake, calls. */
#include "config.h"
#include "lrmd/client/lrmd_remote.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <glib-unix.h>

#include "lrmd/client/name_lookup.h"
#include "lib/common/log.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/xml/xml.h"

#define REPLY_TIMEOUT_MS 10000u
#define KNOCK_MS 1000u
#define UNSENT_MAX ((size_t)2 * REMOTE_MSG_MAX) /* bytes that wait for a slow reader */
#define WAITING_MAX 10000u           /* messages kept while a call waits for its reply */

enum phase { PHASE_IDLE, PHASE_TCP, PHASE_KNOCKED, PHASE_TLS, PHASE_READY };

struct remote_client {
    char *server;
    int port;
    const remote_client_ops_t *ops;
    void *arg;
    enum phase phase;
    bool knocks;                     /* it only asks whether a daemon listens */
    int fd;                          /* -1 = none */
    char *failure;                   /* of TLS or of the name's lookup, or NULL */
    remote_stream_t stream;
    long long last_id;               /* of our requests */
    GQueue asked;                    /* ids of the requests whose replies are to be handed out */
    GQueue waiting;                  /* messages that came during a call */
    guint source, writer, idle;
    guint timer;                     /* for the connection attempt, or for the next reply */
    name_lookup_t *lookup;
    struct addrinfo *addresses, *address;    /* all, and the one being tried */
    unsigned busy;                   /* callbacks in progress: freeing waits for their end */
    bool freed;
};

remote_client_t *remote_client_new(const char *server, int port, const remote_client_ops_t *ops, void *arg)
{
    remote_client_t *c = g_new0(remote_client_t, 1);

    c->server = g_strdup(server);
    c->port = port;
    c->ops = ops;
    c->arg = arg;
    c->fd = -1;
    g_queue_init(&c->waiting);
    return c;
}

static void remove_source(guint *source)
{
    if (*source != 0) {
        g_source_remove(*source);
        *source = 0;
    }
}

static void disconnect(remote_client_t *c)
{
    g_clear_pointer(&c->lookup, name_lookup_cancel);
    remove_source(&c->source);
    remove_source(&c->writer);
    remove_source(&c->timer);
    remove_source(&c->idle);
    remote_stream_clear(&c->stream);
    if (c->fd >= 0) {
        close(c->fd);
        c->fd = -1;
    }
    if (c->addresses != NULL) {
        freeaddrinfo(c->addresses);
        c->addresses = c->address = NULL;
    }
    for (xmlNode *msg; (msg = g_queue_pop_head(&c->waiting)) != NULL;) {
        xml_free(msg);
    }
    c->phase = PHASE_IDLE;
    g_queue_clear(&c->asked);
}

static void leave(remote_client_t *c)
{
    if (--c->busy == 0 && c->freed) {
        g_free(c->server);
        g_free(c->failure);
        g_free(c);
    }
}

void remote_client_free(remote_client_t *client)
{
    disconnect(client);
    client->busy++;
    client->freed = true;
    leave(client);
}

bool remote_client_alive(const remote_client_t *client)
{
    return client->phase == PHASE_READY;
}

const char *remote_client_failure(const remote_client_t *client)
{
    return client->failure;
}

/* ---- connecting ---- */

/* Begin a TCP connection to the current address; 0 or negative errno. */
static int open_socket(remote_client_t *c)
{
    const struct addrinfo *a = c->address;
    int one = 1;

    c->fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (c->fd < 0) {
        return -errno;
    }
    (void)setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
    if (connect(c->fd, a->ai_addr, a->ai_addrlen) < 0 && errno != EINPROGRESS) {
        return -errno;
    }
    c->phase = PHASE_TCP;
    return 0;
}

/* Try the next address until one takes the connection attempt. */
static int next_address(remote_client_t *c, bool first)
{
    int rc = -EHOSTUNREACH;

    for (bool begin = first; c->address != NULL; begin = true) {
        if (begin) {
            if (c->fd >= 0) {
                close(c->fd);
            }
            rc = open_socket(c);
            if (rc == 0) {
                return 0;
            }
        }
        c->address = c->address->ai_next;
    }
    return rc;
}

static int start_tls(remote_client_t *c)
{
    gnutls_session_t session = NULL;
    int rc = tls_session_new(TLS_NODE_CLIENT, c->fd, NULL, &session, &c->failure);

    if (rc < 0) {
        log_err("Cannot connect to remote node %s: %s", c->server, c->failure);
        return rc;
    }
    remote_stream_init(&c->stream, session);
    c->phase = PHASE_TLS;
    return 0;
}

/* One end does not accept the other's key or certificate. A connection that is merely closed says no such
 * thing: a container's port is open before its daemon listens. */
static bool is_refusal(int handshake_rc)
{
    return handshake_rc == GNUTLS_E_FATAL_ALERT_RECEIVED ||
           handshake_rc == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR;
}

/* One step further after the socket became ready. 0: connected; 1: wait on (*writing says for what); else
 * error. */
static int advance(remote_client_t *c, bool *writing)
{
    int error = 0;
    socklen_t size = sizeof(error);

    *writing = true;
    if (c->phase == PHASE_KNOCKED) { /* a daemon would wait for the handshake, so this was a forwarded port */
        return -ECONNRESET;
    }
    if (c->phase == PHASE_TCP) {
        if (getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0 || error != 0) {
            return next_address(c, false) == 0 ? 1 : -(error != 0 ? error : ENOTCONN);
        }
        if (c->knocks) {
            c->phase = PHASE_KNOCKED;
            *writing = false;
            return 1;
        }
        int rc = start_tls(c);
        if (rc < 0) {
            return rc;
        }
    }
    int rc = gnutls_handshake(c->stream.session);
    GIOCondition awaited = tls_handshake_awaits(c->stream.session, rc);
    if (awaited != 0) {
        *writing = awaited == G_IO_OUT;
        return 1;
    }
    if (rc < 0) {
        c->failure = tls_handshake_failure(c->stream.session, rc);
        log_warn("TLS handshake with remote node %s failed: %s", c->server, c->failure);
        return is_refusal(rc) ? -EKEYREJECTED : -EPROTO;
    }
    c->phase = PHASE_READY;
    return 0;
}

static void reset(remote_client_t *c)
{
    disconnect(c);
    g_clear_pointer(&c->failure, g_free);
}

/* With the result of getaddrinfo(). */
static int begin(remote_client_t *c, int lookup_rc, struct addrinfo *addresses)
{
    if (lookup_rc != 0) {
        c->failure = g_strdup_printf("Cannot resolve remote node %s: %s", c->server, gai_strerror(lookup_rc));
        if (!c->knocks) {
            log_warn("%s", c->failure);
        }
        return -ENXIO;
    }
    c->address = c->addresses = addresses;
    return next_address(c, true);
}

/* ---- receiving ---- */

static bool is_reply(const xmlNode *msg, long long *id)
{
    const char *type = xml_get(msg, "lrmd_remote_msg_type");

    return type != NULL && strcmp(type, "reply") == 0 && xml_get_int(msg, "lrmd_remote_msg_id", id) == 0;
}

/* The kernel would go on sending after a close, or after our end: a start that was given up could arrive when
 * the network is back, and the service runs elsewhere. */
static void discard_on_close(const remote_client_t *c, bool discard)
{
    struct linger linger = {.l_onoff = discard, .l_linger = 0};

    if (c->fd >= 0) {
        (void)setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
    }
}

static void give_up(remote_client_t *c, int rc)
{
    g_free(c->failure);
    c->failure = g_strdup(remote_stream_refusal(&c->stream));
    if (!g_queue_is_empty(&c->asked)) {
        log_warn("Remote node %s did not answer: %s", c->server,
                 c->failure != NULL ? c->failure : strerror(-rc));
    }
    disconnect(c);
}

static void lost(remote_client_t *c, int rc)
{
    if (c->phase == PHASE_READY) {
        give_up(c, rc);
    }
    log_info("Connection with remote node %s lost", c->server);
    c->ops->closed(c, rc, c->arg);
}

/* Read and keep whole messages. 0 or negative errno. */
static int collect(remote_client_t *c)
{
    int rc = remote_stream_read(&c->stream);
    int error = 0;

    for (xmlNode *msg; error == 0 && (msg = remote_stream_next(&c->stream, &error)) != NULL;) {
        if (g_queue_get_length(&c->waiting) >= WAITING_MAX) {
            log_err("Remote node %s sends messages faster than they can be handled", c->server);
            xml_free(msg);
            return -ENOBUFS;
        }
        g_queue_push_tail(&c->waiting, msg);
    }
    return error != 0 ? error : rc;
}

static gboolean on_silence(gpointer data);

/* Replies come in the order of the requests, and each has its own time. */
static void await_next_reply(remote_client_t *c)
{
    bool awaited = !g_queue_is_empty(&c->asked);

    remove_source(&c->timer);
    discard_on_close(c, awaited);
    if (awaited) {
        c->timer = g_timeout_add(REPLY_TIMEOUT_MS, on_silence, c);
    }
}

static bool is_awaited(remote_client_t *c, long long id)
{
    return !g_queue_is_empty(&c->asked) && GPOINTER_TO_INT(g_queue_peek_head(&c->asked)) == id;
}

/* Hand out what was kept; stops when the owner disconnects. */
static void deliver(remote_client_t *c)
{
    xmlNode *msg;
    long long id;

    while (c->phase == PHASE_READY && (msg = g_queue_pop_head(&c->waiting)) != NULL) {
        if (!is_reply(msg, &id)) {
            c->ops->message(c, msg, c->arg);
        } else if (is_awaited(c, id)) {
            g_queue_pop_head(&c->asked);
            await_next_reply(c);
            c->ops->reply(c, msg, c->arg);
        }
        xml_free(msg);
    }
}

/* The reply may be there already, if it is this process that was held up. */
static gboolean on_silence(gpointer data)
{
    remote_client_t *c = data;
    int rc = collect(c);

    c->timer = 0;
    c->busy++;
    deliver(c);
    if (c->phase == PHASE_READY && (rc < 0 || (c->timer == 0 && !g_queue_is_empty(&c->asked)))) {
        lost(c, rc < 0 ? rc : -ETIMEDOUT);
    }
    leave(c);
    return G_SOURCE_REMOVE;
}

static gboolean on_idle(gpointer data)
{
    remote_client_t *c = data;

    c->idle = 0;
    c->busy++;
    deliver(c);
    leave(c);
    return G_SOURCE_REMOVE;
}

/* A call gave up on the connection: say so once the caller is done. */
static gboolean on_idle_lost(gpointer data)
{
    remote_client_t *c = data;

    c->idle = 0;
    c->busy++;
    lost(c, -ENOTCONN);
    leave(c);
    return G_SOURCE_REMOVE;
}

static gboolean on_readable(gint fd, GIOCondition condition, gpointer data)
{
    remote_client_t *c = data;
    int rc = collect(c);

    c->busy++;
    deliver(c);
    if (rc < 0 && c->phase == PHASE_READY) {
        lost(c, rc);                 /* removes this source */
    }
    gboolean go_on = c->source != 0 && c->fd == fd;
    leave(c);
    return go_on;
}

static void attach(remote_client_t *c)
{
    if (c->source == 0) {
        c->source = g_unix_fd_add(c->fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, c);
    }
}

/* ---- connecting, both ways ---- */

int remote_client_connect(remote_client_t *client, unsigned timeout_ms)
{
    gint64 limit = g_get_monotonic_time() + (gint64)timeout_ms * 1000;
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    g_autofree char *port = g_strdup_printf("%d", client->port);
    struct addrinfo *addresses = NULL;
    bool writing = true;

    reset(client);
    int rc = getaddrinfo(client->server, port, &hints, &addresses);

    rc = begin(client, rc, addresses);
    while (rc == 0 && client->phase != PHASE_READY) {
        struct pollfd fd = {.fd = client->fd, .events = writing ? POLLOUT : POLLIN};
        gint64 left = (limit - g_get_monotonic_time()) / 1000;

        if (left <= 0 || (poll(&fd, 1, (int)left) == 0)) {
            rc = -ETIMEDOUT;
        } else {
            rc = advance(client, &writing);
            rc = rc > 0 ? 0 : rc;
        }
    }
    if (rc == 0) {
        attach(client);
    } else {
        disconnect(client);
    }
    return rc;
}

static void finish_connect(remote_client_t *c, int rc)
{
    remove_source(&c->timer);
    if (rc == 0 && !c->knocks) {
        attach(c);
    } else {
        disconnect(c);
    }
    c->busy++;
    c->ops->ready(c, rc, c->arg);
    leave(c);
}

static gboolean on_connect_timeout(gpointer data)
{
    remote_client_t *c = data;

    c->timer = 0;
    if (!c->knocks) {
        log_warn("Connection to remote node %s timed out", c->server);
    }
    finish_connect(c, c->phase == PHASE_KNOCKED ? 0 : -ETIMEDOUT);
    return G_SOURCE_REMOVE;
}

static gboolean on_connect_ready(gint fd, GIOCondition condition, gpointer data)
{
    remote_client_t *c = data;
    bool writing = true;
    int rc = advance(c, &writing);

    c->source = 0;
    if (rc > 0 && c->phase == PHASE_KNOCKED) {
        remove_source(&c->timer);
        c->timer = g_timeout_add(KNOCK_MS, on_connect_timeout, c);
    }
    if (rc > 0) {
        c->source =
            g_unix_fd_add(c->fd, (writing ? G_IO_OUT : G_IO_IN) | G_IO_HUP | G_IO_ERR, on_connect_ready, c);
    } else {
        finish_connect(c, rc);
    }
    return G_SOURCE_REMOVE;
}

static void on_resolved(int lookup_rc, struct addrinfo *addresses, void *arg)
{
    remote_client_t *c = arg;
    int rc = begin(c, lookup_rc, addresses);

    c->lookup = NULL;
    if (rc < 0) {
        finish_connect(c, rc);
    } else {
        c->source = g_unix_fd_add(c->fd, G_IO_OUT | G_IO_HUP | G_IO_ERR, on_connect_ready, c);
    }
}

void remote_client_connect_async(remote_client_t *client, unsigned timeout_ms)
{
    reset(client);
    client->lookup = name_lookup_start(client->server, client->port, on_resolved, client);
    client->timer = g_timeout_add(timeout_ms, on_connect_timeout, client);
}

void remote_client_knock(remote_client_t *client, unsigned timeout_ms)
{
    client->knocks = true;
    remote_client_connect_async(client, timeout_ms);
}

/* ---- requests ---- */

/* The owner is told once the caller is done. */
static void break_off(remote_client_t *c, int rc)
{
    give_up(c, rc);
    c->idle = g_idle_add(on_idle_lost, c);
}

static gboolean on_writable(gint fd, GIOCondition condition, gpointer data)
{
    remote_client_t *c = data;
    int rc = remote_stream_flush(&c->stream);

    if (rc > 0) {
        return G_SOURCE_CONTINUE;
    }
    c->writer = 0;
    if (rc < 0) {
        break_off(c, rc);
    }
    return G_SOURCE_REMOVE;
}

int remote_client_send(remote_client_t *client, const xmlNode *msg)
{
    if (client->phase != PHASE_READY) {
        return -ENOTCONN;
    }
    XML_AUTO xmlNode *request = xml_copy(msg);

    client->last_id = client->last_id % INT32_MAX + 1;
    xml_set_int(request, "lrmd_remote_msg_id", client->last_id);
    xml_set(request, "lrmd_remote_msg_type", "request");
    int rc = remote_stream_queue(&client->stream, request);

    if (rc < 0) {
        return rc;
    }
    rc = client->stream.queued > UNSENT_MAX ? -ENOBUFS : remote_stream_flush(&client->stream);
    if (rc < 0) {
        break_off(client, rc);
        return -ENOTCONN;
    }
    if (rc > 0 && client->writer == 0) {
        client->writer = g_unix_fd_add(client->fd, G_IO_OUT, on_writable, client);
    }
    return 0;
}

int remote_client_ask(remote_client_t *client, const xmlNode *msg)
{
    int rc = remote_client_send(client, msg);

    if (rc == 0) {
        g_queue_push_tail(&client->asked, GINT_TO_POINTER(client->last_id));
    }
    if (rc == 0 && client->asked.length == 1) {
        await_next_reply(client);
    }
    return rc;
}

/* Take the reply with that id out of the kept messages. */
static xmlNode *take_reply(remote_client_t *c, long long wanted)
{
    for (GList *item = c->waiting.head; item != NULL; item = item->next) {
        long long id = 0;

        if (is_reply(item->data, &id) && id == wanted) {
            xmlNode *msg = item->data;
            g_queue_delete_link(&c->waiting, item);
            return msg;
        }
    }
    return NULL;
}

int remote_client_call(remote_client_t *client, const xmlNode *msg, xmlNode **reply)
{
    gint64 limit = g_get_monotonic_time() + (gint64)REPLY_TIMEOUT_MS * 1000;
    int rc = remote_client_ask(client, msg);

    *reply = NULL;
    if (rc < 0) {
        return rc;
    }
    while (rc == 0 && (*reply = take_reply(client, client->last_id)) == NULL) {
        struct pollfd fd = {.fd = client->fd, .events = POLLIN | (client->stream.queued > 0 ? POLLOUT : 0)};
        gint64 left = (limit - g_get_monotonic_time()) / 1000;

        if (left <= 0) {
            rc = -ETIMEDOUT;
        } else if (poll(&fd, 1, (int)left) > 0) {
            rc = remote_stream_flush(&client->stream);
            rc = rc < 0 ? rc : collect(client);
        }
    }
    if (rc < 0) {
        break_off(client, rc);
        return rc;
    }
    g_queue_pop_tail(&client->asked);
    await_next_reply(client);
    if (!g_queue_is_empty(&client->waiting) && client->idle == 0) {
        client->idle = g_idle_add(on_idle, client);
    }
    return 0;
}
