/* Talking to local daemons over libqb (ipc.h, messaging.md §1). */
#include "config.h"

#include <errno.h>
#include <glib-unix.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <qb/qbipcc.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/ipc/ipc_handshake.h"
#include "lib/common/ipc/ipc_internal.h"
#include "lib/common/ipc/ipc_large.h"
#include "lib/common/ipc/ipc_outbox.h"
#include "lib/common/ipc/ipc_wire.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"

#define NO_DEADLINE (-1)
#define EVENTS_PER_DISPATCH 10u
#define RETRY_MAX_MS 50u                /* between two attempts to send what waits */
#define OWN_FLAGS (IPC_FLAG_LARGE_CLIENT | IPC_FLAG_EVENT_PARTS)

struct ipc_conn {
    char *service;
    const ipc_conn_ops_t *ops;
    void *arg;
    struct ipc_handshake handshake;
    qb_ipcc_connection_t *qb;   /* NULL until the handshake has succeeded */
    char *buffer;
    size_t buffer_size;
    guint source;               /* watches the handshake, and then the events */
    bool never_waits;           /* made by ipc_open() */
    bool knows_large;           /* the server takes and gives texts in parts */
    struct ipc_texts event;     /* the parts so far of a large one */
    struct ipc_outbox outbox;
    guint retry_timer;
    unsigned retry_ms;
    int32_t missing_reply;      /* id of a request whose response timed out; 0 = none */
    bool closed;                /* the peer is gone and closed() has been called */
    bool dispatching, freed;    /* a callback may disconnect */
};

size_t ipc_buffer_size(void)
{
    static size_t size;

    if (size == 0) {
        const char *text = env_option("ipc_buffer");
        char *end = NULL;
        long long wanted = text != NULL ? strtoll(text, &end, 10) : 0;

        if (wanted <= 0 || (end != NULL && *end != '\0')) {
            wanted = IPC_BUFFER_DEFAULT;
        }
        size = wanted < IPC_BUFFER_MIN ? IPC_BUFFER_MIN : wanted > UINT32_MAX ? UINT32_MAX : (size_t)wanted;
    }
    return size;
}

static long long monotonic_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static ipc_conn_t *conn_new(const char *service, size_t buffer, const ipc_conn_ops_t *ops, void *arg)
{
    ipc_conn_t *conn = g_new0(ipc_conn_t, 1);

    conn->service = g_strdup(service);
    conn->ops = ops;
    conn->arg = arg;
    conn->buffer_size = MAX(buffer, ipc_buffer_size());     /* the server can only raise it */
    conn->handshake = (struct ipc_handshake){.service = conn->service, .buffer_size = conn->buffer_size};
    return conn;
}

/* As ipc_handshake_continue(). */
static int establish(ipc_conn_t *conn, int limit_ms)
{
    int rc = ipc_handshake_continue(&conn->handshake, limit_ms, &conn->qb);

    if (rc == 0) {
        conn->buffer_size = (size_t)qb_ipcc_get_buffer_size(conn->qb);
        conn->buffer = g_malloc(conn->buffer_size);
        log_debug("Connected to '%s'", conn->service);
    } else if (rc != -ETIME) {
        log_debug("Could not connect to '%s': %s", conn->service, strerror(-rc));
    }
    return rc;
}

int ipc_probe(const char *service, ipc_conn_t **waiting, int limit_ms, pid_t *pid, uid_t *uid)
{
    ipc_conn_t *conn = *waiting != NULL ? g_steal_pointer(waiting) : conn_new(service, 0, NULL, NULL);
    int rc = ipc_handshake_continue(&conn->handshake, limit_ms, &conn->qb);

    *pid = conn->handshake.server_pid;
    *uid = conn->handshake.server_uid;
    if (rc == -ETIME) {
        *waiting = conn;
        return -EAGAIN;
    }
    ipc_disconnect(conn);
    return rc;
}

ipc_conn_t *ipc_connect_within(int limit_ms, const char *service, size_t buffer, const ipc_conn_ops_t *ops,
                               void *arg, int *rc)
{
    ipc_conn_t *conn = conn_new(service, buffer, ops, arg);

    *rc = establish(conn, limit_ms > 0 ? limit_ms : -1);
    if (*rc < 0) {
        g_clear_pointer(&conn, ipc_disconnect);
    }
    return conn;
}

ipc_conn_t *ipc_connect(const char *service, size_t buffer, const ipc_conn_ops_t *ops, void *arg, int *rc)
{
    return ipc_connect_within(IPC_PATIENCE_MS, service, buffer, ops, arg, rc);
}

static int send_waiting(ipc_conn_t *conn, long long deadline);

static void conn_destroy(ipc_conn_t *conn)
{
    ipc_outbox_drop_replaceable(&conn->outbox);
    if (!conn->never_waits) {
        (void)send_waiting(conn, monotonic_ms() + IPC_ATTEMPT_MS);
    }
    ipc_outbox_clear(&conn->outbox);
    ipc_texts_clear(&conn->event);
    g_clear_handle_id(&conn->retry_timer, g_source_remove);
    ipc_handshake_abandon(&conn->handshake);
    g_clear_pointer(&conn->qb, qb_ipcc_disconnect);
    g_free(conn->buffer);
    g_free(conn->service);
    g_free(conn);
}

void ipc_disconnect(ipc_conn_t *conn)
{
    if (conn == NULL) {
        return;
    }
    if (conn->source != 0) {
        g_source_remove(conn->source);
        conn->source = 0;
    }
    conn->freed = true;
    if (!conn->dispatching) {
        conn_destroy(conn);
    }
}

bool ipc_is_served(const char *service)
{
    static const ipc_conn_ops_t ops = {0};
    int rc;
    ipc_conn_t *conn = ipc_connect_within(IPC_ATTEMPT_MS, service, 0, &ops, NULL, &rc);

    ipc_disconnect(conn);
    return conn != NULL;
}

bool ipc_conn_alive(const ipc_conn_t *conn)
{
    return conn != NULL && !conn->closed && (conn->qb == NULL || qb_ipcc_is_connected(conn->qb));
}

int ipc_conn_fd(const ipc_conn_t *conn)
{
    int32_t fd = -1;

    if (conn->qb != NULL) {
        qb_ipcc_fd_get(conn->qb, &fd);
    }
    return fd;
}

/* ---- messages ---- */

static int send_bytes(ipc_conn_t *conn, const struct ipc_bytes *bytes, long long deadline)
{
    useconds_t pause = 100;

    for (;;) {
        ssize_t rc = qb_ipcc_send(conn->qb, bytes->data, bytes->size);

        if (rc >= 0) {
            return 0;
        }
        if (rc != -EAGAIN || !qb_ipcc_is_connected(conn->qb)) {
            return rc == -EAGAIN ? -ENOTCONN : (int)rc;
        }
        if (deadline >= 0 && monotonic_ms() >= deadline) {
            return -EAGAIN;
        }
        usleep(pause);
        pause = pause < 100000 ? pause * 2 : pause;
    }
}

/* -EAGAIN: some still waits at the deadline. */
static int send_waiting(ipc_conn_t *conn, long long deadline)
{
    for (const struct ipc_bytes *next; (next = ipc_outbox_next(&conn->outbox)) != NULL;) {
        int rc = send_bytes(conn, next, deadline);

        if (rc < 0) {
            if (rc != -EAGAIN) {
                ipc_outbox_clear(&conn->outbox);
            }
            return rc;
        }
        ipc_outbox_sent(&conn->outbox);
        conn->retry_ms = 0;
    }
    return 0;
}

static int send_soon(ipc_conn_t *conn);

static gboolean on_retry(gpointer data)
{
    ipc_conn_t *conn = data;

    conn->retry_timer = 0;
    (void)send_soon(conn);      /* the main loop tells of a connection that has ended */
    return G_SOURCE_REMOVE;
}

/* Never waits. libqb does not tell when there is room again, so a timer looks. */
static int send_soon(ipc_conn_t *conn)
{
    int rc = send_waiting(conn, 0);

    if (rc == -EAGAIN && conn->retry_timer == 0) {
        conn->retry_ms = MIN(conn->retry_ms + conn->retry_ms / 2 + 1, RETRY_MAX_MS);
        conn->retry_timer = g_timeout_add(conn->retry_ms, on_retry, conn);
    }
    return rc == -EAGAIN ? 0 : rc;
}

static int32_t next_id(void)
{
    static int32_t next_request = 1;
    int32_t id = next_request;

    next_request = next_request == INT32_MAX ? 1 : next_request + 1;
    return id;
}

/* Wait for the response to request id; it is in the buffer then. */
static int wait_response(ipc_conn_t *conn, int32_t id, long long deadline, size_t *size)
{
    struct ipc_header header;

    for (;;) {
        long long left = deadline >= 0 ? deadline - monotonic_ms() : 1000;
        ssize_t received = qb_ipcc_recv(conn->qb, conn->buffer, conn->buffer_size,
                                        left > 1000 ? 1000 : left > 0 ? (int)left : 0);

        if (received >= (ssize_t)sizeof(header)) {
            memcpy(&header, conn->buffer, sizeof(header));
            if (header.id == id) {
                *size = (size_t)received;
                return 0;
            }
            /* a late response to an earlier request */
            log_debug("Discarding response %d of '%s' while waiting for %d", (int)header.id, conn->service,
                      (int)id);
            conn->missing_reply = header.id == conn->missing_reply ? 0 : conn->missing_reply;
            continue;
        }
        if (!qb_ipcc_is_connected(conn->qb)) {
            return -ENOTCONN;
        }
        if (received < 0 && received != -EAGAIN && received != -ETIMEDOUT && received != -EINTR) {
            return (int)received;
        }
        if (left <= 0) {
            return -ETIMEDOUT;
        }
    }
}

/* Ask for one part of a large text; the answer is in the buffer then. */
static int fetch_part(ipc_conn_t *conn, struct ipc_part part, long long deadline, size_t *answer_size)
{
    int32_t id = next_id();
    struct ipc_bytes *bytes = ipc_part_message(id, IPC_FLAG_FETCH | OWN_FLAGS | IPC_FLAG_CLIENT_RESPONSE,
                                               part,
                                               NULL, 0);
    int rc = bytes == NULL ? -ENOMEM : send_bytes(conn, bytes, deadline);

    free(bytes);
    return rc == 0 ? wait_response(conn, id, deadline, answer_size) : rc;
}

/* The message whose text the server holds for us. */
static int fetch(ipc_conn_t *conn, struct ipc_part whole, long long deadline, xmlNode **msg)
{
    size_t total = whole.at, got = 0, size = 0, answer_size = 0;
    char *text = total > 0 && total <= IPC_TEXT_MAX ? g_try_malloc(total) : NULL;
    int rc = text != NULL ? 0 : -EBADMSG;

    while (rc == 0 && got < total) {
        struct ipc_part part = {whole.text, (uint32_t)got}, answer;
        const char *data;

        rc = fetch_part(conn, part, deadline, &answer_size);
        if (rc == 0) {
            rc = ipc_part_read(conn->buffer, answer_size, &answer, &data, &size);
        }
        if (rc == 0 && (answer.text != whole.text || answer.at != got || size == 0 || size > total - got)) {
            rc = -EBADMSG;
        }
        if (rc == 0) {
            memcpy(text + got, data, size);
            got += size;
        }
    }
    if (rc == 0 && memchr(text, '\0', total) == text + total - 1) {
        *msg = xml_parse(text, NULL);
    }
    free(text);
    return rc == 0 && *msg == NULL ? -EBADMSG : rc;
}

/* The message of size bytes in the buffer. */
static int decode(ipc_conn_t *conn, size_t size, long long deadline, xmlNode **msg)
{
    struct ipc_header header;
    struct ipc_part whole;
    const char *rest;
    size_t rest_size;

    *msg = NULL;
    if (size < sizeof(header)) {
        return -EBADMSG;
    }
    memcpy(&header, conn->buffer, sizeof(header));
    conn->knows_large = (header.flags & IPC_FLAG_LARGE_SERVER) != 0;
    if ((header.flags & IPC_FLAG_LARGE) == 0) {
        return ipc_decode(conn->buffer, size, &header, msg);
    }
    int rc = ipc_part_read(conn->buffer, size, &whole, &rest, &rest_size);

    if (rc == 0 && whole.text == 0) {
        *msg = ipc_texts_take(&conn->event, whole.at);
        return *msg != NULL ? 0 : -EBADMSG;
    }
    return rc == 0 ? fetch(conn, whole, deadline, msg) : rc;
}

/* ---- events ---- */

static uint32_t buffered_flags(const ipc_conn_t *conn, size_t size)
{
    struct ipc_header header = {0};

    memcpy(&header, conn->buffer, MIN(size, sizeof(header)));
    return header.flags;
}

/* false: the event in the buffer is none. A part that does not fit shows when the whole is announced. */
static bool keep_part(ipc_conn_t *conn, size_t size)
{
    struct ipc_part part;
    const char *data;

    if ((buffered_flags(conn, size) & IPC_FLAG_PART) == 0
        || ipc_part_read(conn->buffer, size, &part, &data, &size) < 0) {
        return false;
    }
    (void)ipc_texts_receive(&conn->event, part, data, size);

    /* If the server does not get this, it tries again by itself a little later. */
    struct ipc_bytes *more = ipc_part_message(next_id(), IPC_FLAG_FETCH | OWN_FLAGS, (struct ipc_part){0},
                                              NULL, 0);

    if (more != NULL) {
        (void)qb_ipcc_send(conn->qb, more->data, more->size);
        free(more);
    }
    return true;
}

static void deliver_event(ipc_conn_t *conn, size_t size)
{
    XML_AUTO xmlNode *msg = NULL;

    if (keep_part(conn, size)) {
        return;
    }
    bool is_response = (buffered_flags(conn, size) & IPC_FLAG_PROXIED_RELAY) != 0;
    int rc = decode(conn, size, monotonic_ms() + IPC_PATIENCE_MS, &msg);

    if (rc < 0) {
        log_err("Ignoring an unusable event of %zu bytes from '%s'", size, conn->service);
    } else if (conn->ops != NULL && conn->ops->response != NULL && is_response) {
        conn->ops->response(conn, msg, conn->arg);
    } else if (conn->ops != NULL && conn->ops->event != NULL) {
        conn->ops->event(conn, msg, conn->arg);
    }
}

static void note_closed(ipc_conn_t *conn)
{
    if (conn->closed) {
        return;
    }
    conn->closed = true;
    if (conn->source != 0) {
        g_source_remove(conn->source);
        conn->source = 0;
    }
    if (conn->ops != NULL && conn->ops->closed != NULL) {
        conn->ops->closed(conn, conn->arg);
    }
}

/* At most limit events; true when there may be more. */
static bool read_events(ipc_conn_t *conn, unsigned limit)
{
    ssize_t size = 0;

    while (!conn->freed && limit-- > 0) {
        size = qb_ipcc_event_recv(conn->qb, conn->buffer, conn->buffer_size, 0);
        if (size <= 0) {
            return false;
        }
        deliver_event(conn, (size_t)size);
    }
    return true;
}

static int dispatch(ipc_conn_t *conn, unsigned limit)
{
    if (conn->closed) {
        return -ENOTCONN;
    }
    if (conn->dispatching) {
        return 0;
    }
    conn->dispatching = true;
    read_events(conn, limit);
    if (!conn->freed && !qb_ipcc_is_connected(conn->qb)) {
        note_closed(conn);
    }
    conn->dispatching = false;

    int rc = conn->closed ? -ENOTCONN : 0;

    if (conn->freed) {
        conn_destroy(conn);
        return -ENOTCONN;
    }
    return rc;
}

int ipc_conn_dispatch(ipc_conn_t *conn)
{
    return dispatch(conn, UINT32_MAX);
}

static gboolean conn_ready(gint fd, GIOCondition condition, gpointer data)
{
    ipc_conn_t *conn = data;

    if ((condition & (G_IO_HUP | G_IO_NVAL | G_IO_ERR)) != 0 && (condition & G_IO_IN) == 0) {
        conn->dispatching = true;
        read_events(conn, UINT32_MAX);
        conn->source = 0;
        if (!conn->freed) {
            note_closed(conn);
        }
        conn->dispatching = false;
        if (conn->freed) {
            conn_destroy(conn);
        }
        return G_SOURCE_REMOVE;
    }
    /* an ended connection removes this source itself */
    return dispatch(conn, EVENTS_PER_DISPATCH) == 0 ? G_SOURCE_CONTINUE : G_SOURCE_REMOVE;
}

int ipc_conn_attach(ipc_conn_t *conn)
{
    int fd = ipc_conn_fd(conn);

    if (fd < 0) {
        return -ENOTCONN;
    }
    if (conn->source == 0) {
        conn->source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR | G_IO_NVAL, conn_ready, conn);
    }
    return 0;
}

/* ---- a connection that the main loop establishes ---- */

static int continue_opening(ipc_conn_t *conn);

static gboolean on_handshake_due(gpointer data)
{
    ipc_conn_t *conn = data;

    conn->source = 0;
    if (continue_opening(conn) < 0) {
        note_closed(conn);
    }
    return G_SOURCE_REMOVE;
}

static gboolean on_handshake_answered(gint fd, GIOCondition condition, gpointer data)
{
    return on_handshake_due(data);
}

static int continue_opening(ipc_conn_t *conn)
{
    int rc = establish(conn, 0);

    if (rc == -ETIME) {
        conn->source = conn->handshake.request != NULL
                           ? g_unix_fd_add(conn->handshake.fd, G_IO_IN, on_handshake_answered, conn)
                           : g_timeout_add(IPC_HANDSHAKE_RETRY_MS, on_handshake_due, conn);
        return 0;
    }
    rc = rc == 0 ? ipc_conn_attach(conn) : rc;
    return rc == 0 ? send_soon(conn) : rc;
}

ipc_conn_t *ipc_open(const char *service, const ipc_conn_ops_t *ops, void *arg, int *rc)
{
    ipc_conn_t *conn = conn_new(service, 0, ops, arg);

    conn->never_waits = true;
    *rc = continue_opening(conn);
    if (*rc < 0) {
        g_clear_pointer(&conn, ipc_disconnect);
    }
    return conn;
}

/* ---- requests ---- */

/* Wait for the response to request id; *reply NULL when its content is unusable. */
static int receive_reply(ipc_conn_t *conn, int32_t id, long long deadline, xmlNode **reply)
{
    size_t size = 0;
    int rc = wait_response(conn, id, deadline, &size);

    if (rc == 0) {
        rc = decode(conn, size, deadline, reply);
        rc = rc == -EBADMSG || rc == -EPROTO ? -ENOMSG : rc;
    }
    return rc;
}

/* The request goes into the outbox, in parts if it is too large for one message. */
static int post(ipc_conn_t *conn, const xmlNode *msg, int32_t id, uint32_t flags, bool is_replaceable)
{
    GQueue messages = G_QUEUE_INIT;
    struct ipc_bytes *bytes = NULL;
    char *text = xml_text(msg);
    size_t length = strlen(text) + 1;
    int rc = 0;

    if (!conn->knows_large || sizeof(struct ipc_header) + length < conn->buffer_size
        || length > IPC_TEXT_MAX) {
        rc = ipc_encode_text(text, length, xml_name(msg), id, flags | OWN_FLAGS, conn->buffer_size, &bytes);
        g_queue_push_tail(&messages, bytes);
    } else {
        for (unsigned i = 0, count = ipc_text_messages(length, conn->buffer_size); rc == 0 &&
             i < count; i++) {
            bytes = ipc_text_message(id, flags | OWN_FLAGS, text, length, conn->buffer_size, i);
            rc = bytes != NULL ? 0 : -ENOMEM;
            g_queue_push_tail(&messages, bytes);
        }
    }
    free(text);
    rc = rc == 0 ? ipc_outbox_add(&conn->outbox, &messages, is_replaceable) : rc;
    g_queue_clear_full(&messages, free);
    return rc;
}

/* Waits until it is sent. What the deadline leaves is not sent later. */
static int transmit(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags, long long deadline, int32_t *id)
{
    XML_AUTO xmlNode *late = NULL;

    if (!ipc_conn_alive(conn)) {
        return -ENOTCONN;
    }
    int rc = send_waiting(conn, deadline);

    if (rc < 0) {
        return rc;
    }
    if (conn->missing_reply != 0) {
        rc = receive_reply(conn, conn->missing_reply, deadline, &late);
        if (rc == -ETIMEDOUT) {
            return -EALREADY;
        }
        conn->missing_reply = 0;
        if (rc == -ENOTCONN) {
            return rc;
        }
    }
    *id = next_id();
    rc = post(conn, msg, *id, flags, false);
    rc = rc == 0 ? send_waiting(conn, deadline >= 0 ? deadline + 1000 : -1) : rc;
    ipc_outbox_clear(&conn->outbox);
    return rc;
}

static int send_request(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags, bool is_replaceable)
{
    int32_t id = 0;

    if (!ipc_conn_alive(conn) || conn->source == 0) {
        return transmit(conn, msg, flags, monotonic_ms() + IPC_PATIENCE_MS, &id);
    }
    int rc = post(conn, msg, next_id(), flags, is_replaceable);

    return rc == 0 && conn->qb != NULL ? send_soon(conn) : rc;
}

int ipc_send(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags)
{
    return send_request(conn, msg, flags & ~IPC_FLAG_CLIENT_RESPONSE, false);
}

int ipc_send_latest(ipc_conn_t *conn, const xmlNode *msg)
{
    return send_request(conn, msg, 0, true);
}

int ipc_ask(ipc_conn_t *conn, const xmlNode *msg)
{
    return send_request(conn, msg, IPC_FLAG_CLIENT_RESPONSE | IPC_FLAG_PROXIED, false);
}

int ipc_call(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags, int timeout_ms, xmlNode **reply)
{
    long long deadline = timeout_ms > 0 ? monotonic_ms() + timeout_ms : NO_DEADLINE;
    xmlNode *answer = NULL;
    int32_t id = 0;
    int rc = transmit(conn, msg, flags | IPC_FLAG_CLIENT_RESPONSE, deadline, &id);

    if (rc == 0) {
        rc = receive_reply(conn, id, deadline, &answer);
    }
    if (rc == -ETIMEDOUT) {
        conn->missing_reply = id;
    }
    if (rc == 0 && reply != NULL) {
        *reply = answer;
    } else {
        xml_free(answer);
    }
    return rc;
}
