/* pacemaker-based: clients that come over TCP, with TLS or in clear text (messaging.md §8.4). */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <glib-unix.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cib/cib_client.h"
#include "cib/daemon/login.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/listener.h"
#include "lib/common/log.h"
#include "lib/common/tls/remote_stream.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/xml/xml.h"

#define DESCRIPTORS_WANTED 65536u
#define STRANGERS_MAX 16u /* connections that have not logged in; more wait to be accepted */
#define LOGIN_TIMEOUT_S 10u
#define LOGIN_BYTES_MAX (16u * 1024)
#define QUEUE_BYTES_MAX (128u * 1024 * 1024) /* for a client that does not read */

enum phase { PHASE_TLS, PHASE_LOGIN, PHASE_CHECK, PHASE_READY };

struct remote {
    enum phase phase;
    int fd;
    remote_stream_t stream;
    guint input, output, timer; /* sources; 0: none */
    login_t *login;
    char *id, *name, *user;
    unsigned subscriptions; /* bits by type */
};

static struct {
    int fd; /* -1: none */
    bool tls;
    guint source;
} listeners[2] = {{.fd = -1, .tls = true}, {.fd = -1}};
static GList *clients;
static unsigned clients_max;

static void accept_while_room(void);

/* ---- the end ---- */

static void remove_source(guint *source)
{
    if (*source != 0) {
        g_source_remove(*source);
        *source = 0;
    }
}

static void drop(struct remote *r)
{
    clients = g_list_remove(clients, r);
    remove_source(&r->input);
    remove_source(&r->output);
    remove_source(&r->timer);
    if (r->login != NULL) {
        login_cancel(r->login);
    }
    remote_stream_clear(&r->stream);
    shutdown(r->fd, SHUT_WR); /* the checks of other logins have inherited the socket */
    close(r->fd);
    g_free(r->id);
    g_free(r->name);
    g_free(r->user);
    g_free(r);
    accept_while_room();
}

static gboolean too_slow(gpointer data)
{
    struct remote *r = data;

    r->timer = 0;
    log_warn("Remote client did not log in within %u s", LOGIN_TIMEOUT_S);
    drop(r);
    return G_SOURCE_REMOVE;
}

static void restart_timer(struct remote *r)
{
    remove_source(&r->timer);
    r->timer = g_timeout_add_seconds(LOGIN_TIMEOUT_S, too_slow, r);
}

/* ---- sending ---- */

static gboolean on_writable(gint fd, GIOCondition condition, gpointer data)
{
    struct remote *r = data;
    int rc = remote_stream_flush(&r->stream);

    (void)fd;
    (void)condition;
    if (rc > 0) {
        return G_SOURCE_CONTINUE;
    }
    r->output = 0;
    if (rc < 0) {
        shutdown(r->fd, SHUT_RDWR); /* the reading side sees the end and cleans up */
    }
    return G_SOURCE_REMOVE;
}

/* Never waits, and never frees r. */
static void send_message(struct remote *r, const xmlNode *message)
{
    int rc = r->stream.queued > QUEUE_BYTES_MAX ? -ENOBUFS : remote_stream_queue(&r->stream, message);

    if (rc == 0 && r->output == 0) {
        rc = remote_stream_flush(&r->stream);
    }
    if (rc > 0) {
        r->output = g_unix_fd_add(r->fd, G_IO_OUT, on_writable, r);
    } else if (rc < 0) {
        log_warn("Remote client %s does not take what it is sent: %s", r->name, strerror(-rc));
        shutdown(r->fd, SHUT_RDWR);
    }
}

/* ---- logging in ---- */

static void logged_in(bool accepted, void *arg)
{
    struct remote *r = arg;
    XML_AUTO xmlNode *answer = xml_new("cib_result");
    char id[37];

    r->login = NULL;
    if (!accepted) {
        drop(r);
        return;
    }
    uuid_text(id);
    r->id = g_strdup(id);
    r->name = g_strdup(id);
    r->phase = PHASE_READY;
    r->stream.limit = REMOTE_MSG_MAX;
    log_info("Remote client %s of user %s connected", r->id, r->user);
    xml_set(answer, "cib_op", "register");
    xml_set(answer, "cib_clientid", r->id);
    send_message(r, answer);
    accept_while_room();
}

/* False: it is no login, or not one that can be tried. */
static bool begin_login(struct remote *r, const xmlNode *message)
{
    const char *op = xml_get(message, "op"), *user = xml_get(message, "user"),
               *password = xml_get(message, "password");

    if (!xml_is(message, "cib_command") || g_strcmp0(op, "authenticate") != 0 || user == NULL ||
        password == NULL) {
        log_warn("Refusing a remote client that does not begin with its name and password");
        return false;
    }
    remove_source(&r->timer); /* the client has done its part */
    r->phase = PHASE_CHECK;
    r->user = g_strdup(user);
    r->login = login_start(user, password, logged_in, r);
    return r->login != NULL;
}

/* ---- requests ---- */

static void subscribe(struct remote *r, const xmlNode *request)
{
    int bit = based_notify_bit(xml_get(request, "cib_notify_type"));

    if (bit >= 0 && xml_get_true(request, "cib_notify_activate")) {
        r->subscriptions |= 1u << bit;
    } else if (bit >= 0) {
        r->subscriptions &= ~(1u << bit);
    }
}

/* What only the managers of the cluster may say to each other, and who is asking, are not the client's. */
static void stamp(const struct remote *r, xmlNode *request)
{
    static const char *const internal[] = {
        "src", "cib_host", "cib_update", "cib_isreplyto", "cib_delegated_from",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(internal); i++) {
        xml_unset(request, internal[i]);
    }
    xml_set(request, "t", "cib");
    xml_set(request, "cib_clientid", r->id);
    xml_set(request, "cib_clientname", r->name);
    xml_set(request, "cib_user", r->user);
    xml_set(request, "acl_target", r->user);
    if (xml_get(request, "cib_callid") == NULL) {
        xml_set(request, "cib_callid", r->id);
    }
    if (xml_get(request, "cib_callopt") == NULL) {
        xml_set_int(request, "cib_callopt", 0);
    }
}

static bool handle_request(struct remote *r, xmlNode *request)
{
    const char *op = xml_get(request, "cib_op"), *name = xml_get(request, "cib_clientname");

    if (!xml_is(request, "cib_command") && !xml_is(request, "cib-callback")) {
        log_warn("Remote client %s sent a request that cannot be understood", r->name);
        return false;
    }
    if (name != NULL) {
        g_free(r->name);
        r->name = g_strdup(name);
    }
    if (g_strcmp0(op, "register") == 0) {
        return true;
    }
    if (g_strcmp0(op, "cib_notify") == 0) {
        subscribe(r, request);
        return true;
    }
    stamp(r, request);
    if (op != NULL && !based_ipc_refuse_unreadable(request)) {
        cib_core_ask(request);
        cib_core_request(based.core, request, true);
    }
    return op != NULL;
}

static gboolean on_readable(gint fd, GIOCondition condition, gpointer data)
{
    struct remote *r = data;
    int rc = remote_stream_read(&r->stream), error = 0;
    bool good = true;

    (void)fd;
    (void)condition;
    for (xmlNode *message; good && (message = remote_stream_next(&r->stream, &error)) != NULL;) {
        good = r->phase == PHASE_READY ? handle_request(r, message)
                                       : r->phase == PHASE_LOGIN && begin_login(r, message);
        xml_free(message);
    }
    if (rc < 0 || error != 0 || !good) {
        r->input = 0;
        drop(r);
        return G_SOURCE_REMOVE;
    }
    return G_SOURCE_CONTINUE;
}

static gboolean on_handshake(gint fd, GIOCondition condition, gpointer data)
{
    struct remote *r = data;
    int rc = gnutls_handshake(r->stream.session);
    GIOCondition awaited = tls_handshake_awaits(r->stream.session, rc);

    (void)condition;
    if (awaited != 0) {
        r->input = g_unix_fd_add(fd, awaited | G_IO_HUP | G_IO_ERR, on_handshake, r);
        return G_SOURCE_REMOVE;
    }
    r->input = 0;
    if (rc < 0) {
        g_autofree char *reason = tls_handshake_failure(r->stream.session, rc);

        log_warn("TLS handshake with a remote client failed: %s", reason);
        drop(r);
        return G_SOURCE_REMOVE;
    }
    r->phase = PHASE_LOGIN;
    restart_timer(r);
    r->input = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, r);
    return G_SOURCE_REMOVE;
}

/* ---- connections ---- */

static bool room_for_more(void)
{
    unsigned strangers = 0;

    for (GList *item = clients; item != NULL; item = item->next) {
        strangers += ((struct remote *)item->data)->phase != PHASE_READY;
    }
    return strangers < STRANGERS_MAX && g_list_length(clients) < clients_max;
}

static gboolean on_connection(gint fd, GIOCondition condition, gpointer data)
{
    bool tls = GPOINTER_TO_INT(data);
    int client = accept4(fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK), one = 1;
    gnutls_session_t session = NULL;
    g_autofree char *reason = NULL;
    struct remote *r;

    (void)condition;
    if (client < 0) {
        return G_SOURCE_CONTINUE;
    }
    if (based.stopping) {
        log_warn("Refusing a remote client: shutting down");
        close(client);
        return G_SOURCE_CONTINUE;
    }
    if (tls && tls_session_new(TLS_CIB_SERVER, client, NULL, &session, &reason) < 0) {
        log_err("Refusing a remote client: %s", reason);
        close(client);
        return G_SOURCE_CONTINUE;
    }
    (void)setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
    (void)setsockopt(client, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof(one));
    r = g_new0(struct remote, 1);
    r->fd = client;
    r->phase = tls ? PHASE_TLS : PHASE_LOGIN;
    if (tls) {
        remote_stream_init(&r->stream, session);
    } else {
        remote_stream_init_clear(&r->stream, client);
    }
    r->stream.limit = LOGIN_BYTES_MAX;
    clients = g_list_prepend(clients, r);
    restart_timer(r);
    r->input = g_unix_fd_add(client, G_IO_IN | G_IO_HUP | G_IO_ERR, tls ? on_handshake : on_readable, r);
    accept_while_room();
    return G_SOURCE_CONTINUE;
}

static void accept_while_room(void)
{
    bool has_room = room_for_more();

    for (size_t i = 0; i < G_N_ELEMENTS(listeners); i++) {
        if (!has_room) {
            remove_source(&listeners[i].source);
        } else if (listeners[i].fd >= 0 && listeners[i].source == 0) {
            listeners[i].source = listener_add(G_PRIORITY_DEFAULT, listeners[i].fd, on_connection,
                                               GINT_TO_POINTER(listeners[i].tls), NULL);
        }
    }
}

/* A program keeps its first connection while it waits for its second, so under a small limit a burst of
 * programs would wait for each other. They get half of the descriptors; returns that number. */
static unsigned reserve_descriptors(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < DESCRIPTORS_WANTED) {
        limit.rlim_cur = MIN(limit.rlim_max, DESCRIPTORS_WANTED);
        (void)setrlimit(RLIMIT_NOFILE, &limit);
    }
    return (unsigned)getdtablesize() / 2;
}

static int open_listener(int port)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_port = htons((uint16_t)port),
        .sin_addr.s_addr = htonl(INADDR_ANY),
    };
    int one = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd < 0) {
        return -errno;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    if (bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0 || listen(fd, SOMAXCONN) < 0) {
        int rc = -errno;

        close(fd);
        return rc;
    }
    return fd;
}

void based_remote_start(const xmlNode *cib)
{
    static const char *const names[] = {"remote-tls-port", "remote-clear-port"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        long long port = 0;

        if (xml_get(cib, names[i]) == NULL || (xml_get_int(cib, names[i], &port) == 0 && port == 0)) {
            continue;
        }
        if (port <= 0 || port > UINT16_MAX) {
            log_err("%s=\"%s\" is no TCP port", names[i], xml_get(cib, names[i]));
            continue;
        }
        if (listeners[i].tls) {
            if (tls_server_check(TLS_CIB_SERVER) < 0) {
                log_err("Not listening for remote clients on port %lld: TLS cannot be set up", port);
                continue;
            }
            tls_watch_certificate(TLS_CIB_SERVER);
        }
        listeners[i].fd = open_listener((int)port);
        if (listeners[i].fd < 0) {
            log_err("Could not listen for remote clients on port %lld: %s", port, strerror(-listeners[i].fd));
            continue;
        }
        clients_max = reserve_descriptors();
        accept_while_room();
        log_info("Listening for remote clients on port %lld (%s)", port, names[i]);
    }
}

void based_remote_stop(void)
{
    for (size_t i = 0; i < G_N_ELEMENTS(listeners); i++) {
        remove_source(&listeners[i].source);
        if (listeners[i].fd >= 0) {
            close(listeners[i].fd);
            listeners[i].fd = -1;
        }
    }
    while (clients != NULL) {
        drop(clients->data);
    }
}

/* ---- what the core says ---- */

bool based_remote_deliver(const char *client_id, const xmlNode *reply)
{
    for (GList *item = clients; item != NULL; item = item->next) {
        struct remote *r = item->data;

        if (r->phase == PHASE_READY && strcmp(r->id, client_id) == 0) {
            send_message(r, reply);
            return true;
        }
    }
    return false;
}

void based_remote_notify(int bit, const xmlNode *message)
{
    for (GList *item = clients; item != NULL; item = item->next) {
        struct remote *r = item->data;

        if (r->phase == PHASE_READY && (r->subscriptions & (1u << bit)) != 0) {
            XML_AUTO xmlNode *bare = based_notice_for(r->user, message);

            send_message(r, bare != NULL ? bare : message);
        }
    }
}
