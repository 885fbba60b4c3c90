/* Client of the CIB connected to another cluster over TCP (messaging.md §8.4). Of its two connections the
 * first is for calls that wait, the second for all others and notifications. */
#include "config.h"
#include "cib/client/client_private.h"

#include <errno.h>
#include <glib-unix.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/tls/remote_stream.h"
#include "lib/common/results.h"
#include "lib/common/tls/tls_library.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/xml/xml.h"

#define LOGIN_TIMEOUT_MS 60000u /* also for the handshake: either may have to wait for its turn */

struct end {
    int fd;
    remote_stream_t stream;
};

struct cib_remote {
    struct end command, callback;
    guint source;
};

/* ---- what the environment says ---- */

struct target {
    const char *server, *port, *user, *password;
    bool encrypted;
};

static bool is_set(const char *text)
{
    return text != NULL && *text != '\0';
}

static bool says_no(const char *text)
{
    static const char *const words[] = {"false", "off", "no", "n", "0", NULL};
    char *small = g_ascii_strdown(text != NULL ? text : "", -1);
    bool no = g_strv_contains(words, small);

    g_free(small);
    return no;
}

static int read_target(struct target *t)
{

    t->server = is_set(getenv("CIB_server")) ? getenv("CIB_server") : "localhost";
    t->port = getenv("CIB_port");
    t->user = is_set(getenv("CIB_user")) ? getenv("CIB_user") : "hacluster";
    t->password = getenv("CIB_passwd");
    t->encrypted = !says_no(getenv("CIB_encrypted"));
    if (!is_set(t->port)) {
        fprintf(stderr, "CIB_server names another cluster, but CIB_port is not set\n");
        return -EINVAL;
    }
    if (!g_ascii_string_to_unsigned(t->port, 10, 1, UINT16_MAX, NULL, NULL)) {
        fprintf(stderr, "CIB_port=%s is no TCP port\n", t->port);
        return -EINVAL;
    }
    if (t->password == NULL && isatty(STDIN_FILENO)) {
        t->password = getpass("Password: ");
    }
    if (t->password == NULL) {
        fprintf(stderr, "CIB_passwd is not set: %s needs the password of %s\n", t->server, t->user);
        return -EINVAL;
    }
    return 0;
}

/* ---- connecting ---- */

static int wait_for(int fd, short events, gint64 limit)
{
    struct pollfd p = {.fd = fd, .events = events};
    int ready;

    do {
        gint64 left = (limit - g_get_monotonic_time()) / 1000;

        ready = left > 0 ? poll(&p, 1, (int)MIN(left, G_MAXINT)) : 0;
    } while (ready < 0 && errno == EINTR);
    return ready > 0 ? 0 : -ETIME;
}

static gint64 limit_in(unsigned ms)
{
    return g_get_monotonic_time() + (gint64)ms * 1000;
}

static int open_address(const struct addrinfo *address)
{
    int fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), error = 0;
    socklen_t size = sizeof(error);

    if (fd < 0) {
        return -errno;
    }
    if (connect(fd, address->ai_addr, address->ai_addrlen) < 0 && errno != EINPROGRESS) {
        error = errno;
    } else if (wait_for(fd, POLLOUT, G_MAXINT64) != 0) { /* the kernel has a limit */
        error = ETIMEDOUT;
    } else if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0) {
        error = errno;
    }
    if (error != 0) {
        close(fd);
        return -error;
    }
    return fd;
}

static int open_socket(const struct target *t)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *addresses = NULL;
    int rc = getaddrinfo(t->server, t->port, &hints, &addresses), fd = -EHOSTUNREACH;

    if (rc != 0) {
        fprintf(stderr, "CIB_server=%s: %s\n", t->server, gai_strerror(rc));
        return -EHOSTUNREACH;
    }
    for (const struct addrinfo *a = addresses; a != NULL && fd < 0; a = a->ai_next) {
        fd = open_address(a);
    }
    freeaddrinfo(addresses);
    if (fd < 0) {
        fprintf(stderr, "Could not connect to %s port %s: %s\n", t->server, t->port, strerror(-fd));
    }
    return fd;
}

static int start_tls(struct end *end, const struct target *t)
{
    gint64 limit = limit_in(LOGIN_TIMEOUT_MS);
    gnutls_session_t session = NULL;
    g_autofree char *reason = NULL;
    int rc = tls_session_new(TLS_CIB_CLIENT, end->fd, t->user, &session, &reason);

    if (rc < 0) {
        fprintf(stderr, "%s\n", reason);
        return -EINVAL;
    }
    remote_stream_init(&end->stream, session);
    while (rc == 0 && (rc = gnutls()->handshake(session)) < 0 && !gnutls()->error_is_fatal(rc)) {
        bool writing = gnutls()->record_get_direction(session) == 1;

        rc = wait_for(end->fd, writing ? POLLOUT : POLLIN, limit) == 0 ? 0 : GNUTLS_E_TIMEDOUT;
    }
    if (rc < 0) {
        bool has_tls = rc == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR || rc == GNUTLS_E_FATAL_ALERT_RECEIVED;

        reason = tls_handshake_failure(session, rc);
        fprintf(stderr, "The connection cannot be encrypted: %s%s\n", reason,
                has_tls ? "" : " (CIB_encrypted=false for a port without)");
        return -EPROTO;
    }
    return 0;
}

/* The next message; NULL and *rc when there is none until then. */
static xmlNode *receive(struct end *end, gint64 limit, int *rc)
{
    xmlNode *message;
    int error = 0;

    *rc = 0;
    while ((message = remote_stream_next(&end->stream, &error)) == NULL && error == 0 && *rc == 0) {
        *rc = wait_for(end->fd, POLLIN, limit);
        if (*rc == 0) {
            *rc = remote_stream_read(&end->stream);
            if (*rc < 0 && end->stream.input != NULL && end->stream.input->len > 0) {
                message = remote_stream_next(&end->stream, &error); /* the last words */
                break;
            }
        }
    }
    *rc = message != NULL ? 0 : error != 0 ? -EPROTO : *rc;
    return message;
}

static int login(struct end *end, const struct target *t, char **token)
{
    XML_AUTO xmlNode *request = xml_new("cib_command"), *answer = NULL;
    int rc;

    xml_set(request, "op", "authenticate");
    xml_set(request, "user", t->user);
    xml_set(request, "password", t->password);
    xml_set(request, "hidden", "password");
    rc = remote_stream_send(&end->stream, request);
    if (rc == 0) {
        answer = receive(end, limit_in(LOGIN_TIMEOUT_MS), &rc);
    }
    if (rc == -ETIME) {
        fprintf(stderr, "%s did not answer the login of %s in time\n", t->server, t->user);
        return rc;
    }
    if (answer == NULL || g_strcmp0(xml_get(answer, "cib_op"), "register") != 0) {
        const char *refusal = remote_stream_refusal(&end->stream);

        fprintf(stderr, "%s does not let %s in%s%s\n", t->server, t->user, refusal != NULL ? ": " : "",
                refusal != NULL ? refusal : "");
        return -EACCES;
    }
    g_free(*token);
    *token = g_strdup(xml_get(answer, "cib_clientid"));
    return 0;
}

static int open_end(cib_t *cib, struct end *end, const struct target *t)
{
    int rc;

    end->fd = open_socket(t);
    if (end->fd < 0) {
        return -ENOTCONN;
    }
    if (t->encrypted) {
        rc = start_tls(end, t);
    } else {
        remote_stream_init_clear(&end->stream, end->fd);
        rc = 0;
    }
    return rc != 0 ? rc : login(end, t, &cib->token);
}

/* Tells the other side our name. There is no answer, and the original forgets what follows a message in the
 * same packet: without TLS, which keeps them apart, we stay without a name. */
static int introduce(cib_t *cib)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    if (cib->remote->command.stream.session == NULL) {
        return 0;
    }
    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", "register");
    xml_set(request, "cib_async_id", cib->token);
    xml_set(request, "cib_clientname", cib->name);
    return remote_stream_send(&cib->remote->command.stream, request);
}

static void warn_of_certificate(void)
{
    g_autofree char *warning = tls_certificate_warning(TLS_CIB_CLIENT);

    if (warning != NULL) {
        fprintf(stderr, "warning: %s\n", warning);
    }
}

int remote_connect(cib_t *cib)
{
    struct target target;
    int rc = read_target(&target);

    if (rc != 0) {
        return rc;
    }
    cib->remote = g_new0(struct cib_remote, 1);
    cib->remote->command.fd = cib->remote->callback.fd = -1;
    rc = open_end(cib, &cib->remote->command, &target);
    if (rc != -EINVAL) { /* else the settings were refused, with their fault */
        warn_of_certificate();
    }
    rc = rc != 0 ? rc : open_end(cib, &cib->remote->callback, &target);
    rc = rc != 0 ? rc : introduce(cib);
    if (rc == 0 && cib->attached) {
        rc = remote_attach(cib);
    }
    if (rc != 0) {
        remote_disconnect(cib);
    }
    return rc;
}

static void close_end(struct end *end)
{
    remote_stream_clear(&end->stream);
    if (end->fd >= 0) {
        close(end->fd);
    }
}

void remote_disconnect(cib_t *cib)
{
    struct cib_remote *r = cib->remote;

    if (r == NULL) {
        return;
    }
    cib->remote = NULL;
    if (r->source != 0) {
        g_source_remove(r->source);
    }
    close_end(&r->command);
    close_end(&r->callback);
    g_free(r);
    g_clear_pointer(&cib->token, g_free);
}

/* ---- calls ---- */

int remote_call(cib_t *cib, const struct cib_call_args *args, xmlNode **output)
{
    int call_id = cib_next_call(cib), rc;
    XML_AUTO xmlNode *request = cib_request_new(cib, call_id, args);
    struct end *end = &cib->remote->command;

    rc = remote_stream_send(&end->stream, request);
    gint64 limit = limit_in(MIN(args->timeout, 2000000u) * 1000);

    while (rc == 0 && (args->options & CIB_OPT_DISCARD_REPLY) == 0) {
        XML_AUTO xmlNode *reply = receive(end, limit, &rc);
        long long id = -1, result = -EPROTO;

        /* another one is the late answer to a call that was given up */
        if (reply != NULL && xml_get_int(reply, "cib_callid", &id) == 0 && id == call_id) {
            const xmlNode *data = xml_first(xml_first(reply, "cib_calldata"), NULL);

            cib_show_warning(reply);
            *output = data != NULL ? xml_copy(data) : NULL;
            return xml_get_int(reply, "cib_rc", &result) == 0 ? (int)result : -EPROTO;
        }
    }
    return rc;
}

int remote_send(cib_t *cib, const struct cib_call_args *args, int call_id)
{
    XML_AUTO xmlNode *request = cib_request_new(cib, call_id, args);

    return remote_stream_send(&cib->remote->callback.stream, request);
}

int remote_set_notify(cib_t *cib, const char *event, bool on)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    if (!cib->connected) {
        return -ENOTCONN;
    }
    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", "cib_notify");
    xml_set(request, "cib_notify_type", event);
    xml_set_int(request, "cib_notify_activate", on ? 1 : 0);
    return remote_stream_send(&cib->remote->callback.stream, request);
}

/* ---- events ---- */

static int remote_dispatch(cib_t *cib)
{
    struct end *end = &cib->remote->callback;
    int rc = remote_stream_read(&end->stream), error = 0;
    xmlNode *message;

    while (cib->remote != NULL && (message = remote_stream_next(&end->stream, &error)) != NULL) {
        cib_handle_event(cib, message);
        xml_free(message);
    }
    return error != 0 ? error : rc;
}

static gboolean on_readable(gint fd, GIOCondition condition, gpointer data)
{
    cib_t *cib = data;
    gboolean more;

    (void)fd;
    (void)condition;
    cib_enter(cib);
    if (remote_dispatch(cib) < 0 && cib->remote != NULL) {
        cib->remote->source = 0;
        if (cib->lost != NULL) {
            cib->lost(cib, cib->lost_arg);
        }
    }
    more = cib->remote != NULL && cib->remote->source != 0;
    cib_leave(cib);
    return more;
}

int remote_attach(cib_t *cib)
{
    if (cib->remote->source == 0) {
        cib->remote->source =
            g_unix_fd_add(cib->remote->callback.fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, cib);
    }
    return 0;
}
