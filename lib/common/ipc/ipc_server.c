/* Serving local clients over libqb (ipc.h, messaging.md §1). */
#include "config.h"

#include <errno.h>
#include <glib.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <qb/qbdefs.h>
#include <qb/qbipcs.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/ipc/ipc_internal.h"
#include "lib/common/ipc/ipc_large.h"
#include "lib/common/ipc/ipc_parts.h"
#include "lib/common/ipc/ipc_wire.h"
#include "lib/common/log.h"
#include "lib/common/daemon/mainloop.h"
#include "lib/common/xml/xml.h"

#define EVENTS_PER_FLUSH 100u
#define QUEUE_LIMIT_DEFAULT 500u
/* A connection's buffer holds about one part, and libqb does not tell when there is room again. */
#define PART_RETRY_MS 5u
#define PART_RETRIES_MAX 2000u
#define DRAIN_PAUSE_MAX_MS 320u
#define RESPONSES_WAITING_MAX 16u

/* How far the first message of a queue has been sent. */
struct progress {
    unsigned part, retries;
};

struct ipc_server {
    char *name;
    const ipc_server_ops_t *ops;
    void *data;
    qb_ipcs_service_t *qb;
    GHashTable *clients;            /* id -> ipc_client_t */
    unsigned connections;           /* libqb's, those not complete or not yet released included */
    bool closing;                   /* accept nobody */
    bool freed;                     /* goes with its last connection */
};

struct ipc_client_private {
    qb_ipcs_connection_t *qb;
    GQueue events;                  /* struct ipc_bytes, oldest first */
    guint flush_timer, evict_source;
    guint drain_timer;              /* between two flushes, which also judge the backlog */
    unsigned drain_pause_ms;
    unsigned backlog;               /* events left over by the last flush */
    bool has_read;                  /* since then */
    bool knows_large;               /* can fetch what does not fit into a message */
    bool takes_event_parts;         /* and need not fetch an event */
    struct ipc_texts texts;
    bool heard, in_parts;           /* its first message has shown the framing of ipc_parts.h */
    struct ipc_assembly assembly;
    GQueue responses;               /* struct ipc_bytes that wait for room; only with in_parts */
    guint response_timer;
    struct progress event, response;
    bool in_request, unwanted;      /* libqb must not lose a connection while it delivers from it */
};

/* What fits into one message to the client, bytes. */
static size_t send_limit(const ipc_client_t *client)
{
    int32_t size = qb_ipcs_connection_get_buffer_size(client->priv->qb);

    return size > 0 ? (size_t)size : ipc_buffer_size();
}

/* ---- connections ---- */

static char *user_name(uid_t uid)
{
    const struct passwd *entry = getpwuid(uid);

    return g_strdup(entry != NULL ? entry->pw_name : "#unprivileged");
}

static bool uid_is_privileged(uid_t uid)
{
    uid_t daemon = 0;

    return uid == 0 || (daemon_user_ids(&daemon, NULL) == 0 && uid == daemon);
}

static ipc_client_t *client_new(ipc_server_t *server, qb_ipcs_connection_t *c, uid_t uid, gid_t gid)
{
    ipc_client_t *client = g_new0(ipc_client_t, 1);
    char id[37];

    uuid_text(id);
    client->id = g_strdup(id);
    client->uid = uid;
    client->gid = gid;
    client->user = user_name(uid);
    client->privileged = uid_is_privileged(uid);
    client->server = server;
    client->priv = g_new0(struct ipc_client_private, 1);
    client->priv->qb = c;
    g_queue_init(&client->priv->events);
    ipc_texts_init(&client->priv->texts);
    server->connections++;
    return client;
}

static pid_t pid_of(qb_ipcs_connection_t *c)
{
    struct qb_ipcs_connection_stats stats = {};

    qb_ipcs_connection_stats_get(c, &stats, QB_FALSE);
    return stats.client_pid;
}

static int32_t accept_connection(qb_ipcs_connection_t *c, uid_t uid, gid_t gid)
{
    ipc_server_t *server = qb_ipcs_connection_service_context_get(c);
    gid_t group = 0;
    int rc = 0;

    if (server->closing) {
        log_info("Refusing a new %s client: shutting down | uid=%u", server->name, (unsigned)uid);
        return -EPERM;
    }
    if (server->ops->accept != NULL) {
        rc = server->ops->accept(server, pid_of(c), uid, gid);
    }
    if (rc == 0 && uid != 0 && daemon_user_ids(NULL, &group) == 0) {
        /* members of the cluster's group may use the connection's files */
        qb_ipcs_connection_auth_set(c, (uid_t)-1, group, S_IRUSR | S_IWUSR | S_IRGRP | S_IWGRP);
        ipc_folders_close(pid_of(c), uid);
    }
    if (rc == 0) {
        qb_ipcs_context_set(c, client_new(server, c, uid, gid));
    }
    return rc;
}

static void connection_created(qb_ipcs_connection_t *c)
{
    ipc_server_t *server = qb_ipcs_connection_service_context_get(c);
    ipc_client_t *client = qb_ipcs_context_get(c);

    client->pid = pid_of(c);
    g_hash_table_insert(server->clients, client->id, client);
    log_debug("New %s client %s | pid=%d user=%s", server->name, client->id, (int)client->pid, client->user);
    if (server->ops->connected != NULL) {
        server->ops->connected(client);
    }
}

static void drop_timers(struct ipc_client_private *priv)
{
    if (priv->flush_timer != 0) {
        g_source_remove(priv->flush_timer);
        priv->flush_timer = 0;
    }
    g_clear_handle_id(&priv->drain_timer, g_source_remove);
    g_clear_handle_id(&priv->response_timer, g_source_remove);
    if (priv->evict_source != 0) {
        g_source_remove(priv->evict_source);
        priv->evict_source = 0;
    }
}

static void drop_events(struct ipc_client_private *priv)
{
    g_queue_clear_full(&priv->events, free);
}

static void server_release(ipc_server_t *server)
{
    if (server->freed && server->connections == 0) {
        g_hash_table_destroy(server->clients);
        g_free(server->name);
        g_free(server);
    }
}

/* The client is gone for the daemon; its memory goes with libqb's last reference. */
static int32_t connection_closed(qb_ipcs_connection_t *c)
{
    ipc_client_t *client = qb_ipcs_context_get(c);

    if (client == NULL || !g_hash_table_remove(client->server->clients, client->id)) {
        return 0;
    }
    log_debug("Client %s of %s disconnected | name=%s pid=%d", client->id, client->server->name,
              client->name != NULL ? client->name : "none", (int)client->pid);
    if (client->server->ops->closed != NULL) {
        client->server->ops->closed(client);
    }
    drop_timers(client->priv);
    drop_events(client->priv);
    g_queue_clear_full(&client->priv->responses, free);
    ipc_texts_clear(&client->priv->texts);
    ipc_assembly_clear(&client->priv->assembly);
    return 0;
}

static void connection_destroyed(qb_ipcs_connection_t *c)
{
    ipc_client_t *client = qb_ipcs_context_get(c);

    if (client == NULL) {
        return;
    }
    ipc_server_t *server = client->server;

    connection_closed(c);
    qb_ipcs_context_set(c, NULL);
    g_free(client->priv);
    g_free(client->id);
    g_free(client->name);
    g_free(client->user);
    g_free(client);
    server->connections--;
    server_release(server);
}

/* The disconnection that a daemon asked for while it handled the client's request. */
static gboolean hang_up(gpointer data)
{
    qb_ipcs_connection_t *c = data;
    ipc_client_t *client = qb_ipcs_context_get(c);

    if (g_hash_table_lookup(client->server->clients, client->id) == client) {
        qb_ipcs_disconnect(c);
    }
    qb_ipcs_connection_unref(c);
    return G_SOURCE_REMOVE;
}

static bool send_queued(ipc_client_t *client);

/* A part of a large message is sent or asked for. */
static void exchange_part(ipc_client_t *client, const struct ipc_header *header, const void *message,
                          size_t message_size)
{
    struct ipc_client_private *priv = client->priv;
    struct ipc_part part;
    const char *data;
    size_t size;
    struct ipc_bytes *answer = NULL;
    int rc = ipc_part_read(message, message_size, &part, &data, &size);

    if (rc == 0 && (header->flags & IPC_FLAG_FETCH) != 0 && part.text == 0) {
        send_queued(client);        /* it has read a part of an event, so there is room for the next */
    } else if (rc == 0 && (header->flags & IPC_FLAG_FETCH) != 0) {
        answer = ipc_texts_answer(&priv->texts, header->id, IPC_FLAG_LARGE_SERVER, part, send_limit(client));
    } else if (rc == 0) {
        rc = ipc_texts_receive(&priv->texts, part, data, size);
    }
    if (answer != NULL) {
        qb_ipcs_response_send(priv->qb, answer->data, answer->size);
        free(answer);
    } else {
        ipc_ack(client, (uint32_t)header->id, header->flags & IPC_FLAG_CLIENT_RESPONSE,
                rc == 0 ? "ack" : "nack",
                rc == 0 ? CRM_EX_OK : CRM_EX_PROTOCOL);
    }
}

/* The message a client sent, or whose text it has sent before. */
static int decode(ipc_client_t *client, const void *data, size_t size, struct ipc_header *header,
                  xmlNode **msg)
{
    struct ipc_part part;
    const char *rest;
    size_t rest_size;

    if ((header->flags & IPC_FLAG_LARGE) == 0) {
        return ipc_decode(data, size, header, msg);
    }
    if (ipc_part_read(data, size, &part, &rest, &rest_size) == 0) {
        *msg = ipc_texts_take(&client->priv->texts, part.at);
    }
    return *msg != NULL ? 0 : -EBADMSG;
}

/* -EAGAIN: it was only a part, and is dealt with. */
static int receive(ipc_client_t *client, const void *data, size_t size, struct ipc_header *header,
                   xmlNode **msg)
{
    struct ipc_client_private *priv = client->priv;

    if (!priv->heard) {
        priv->heard = true;
        priv->in_parts = ipc_parts_recognize(data, size);
    }
    if (priv->in_parts) {
        return ipc_parts_receive(&priv->assembly, data, size, IPC_TEXT_MAX, header, msg);
    }
    memset(header, 0, sizeof(*header));
    memcpy(header, data, MIN(size, sizeof(*header)));
    priv->knows_large = (header->flags & IPC_FLAG_LARGE_CLIENT) != 0;
    priv->takes_event_parts = (header->flags & IPC_FLAG_EVENT_PARTS) != 0;
    if ((header->flags & (IPC_FLAG_PART | IPC_FLAG_FETCH)) != 0) {
        exchange_part(client, header, data, size);
        return -EAGAIN;
    }
    return decode(client, data, size, header, msg);
}

static int32_t message_received(qb_ipcs_connection_t *c, void *data, size_t size)
{
    ipc_client_t *client = qb_ipcs_context_get(c);
    struct ipc_header header;
    XML_AUTO xmlNode *msg = NULL;

    if (client == NULL || client->priv->unwanted ||
        g_hash_table_lookup(client->server->clients, client->id) != client) {
        return 0;
    }
    int rc = receive(client, data, size, &header, &msg);

    if (rc == -EAGAIN) {
        return 0;
    }
    if (rc < 0) {
        log_warn("Unusable %s request of %zu bytes from client %s (pid %d): %s", client->server->name, size,
                 client->name != NULL ? client->name : client->id, (int)client->pid,
                 rc == -EPROTO ? "unsupported protocol version" :
                 rc == -EMSGSIZE ? "its parts are too long together" : "damaged header or payload");
    } else if ((header.flags & IPC_FLAG_PROXIED) != 0) {
        client->proxied = true;
    }
    client->priv->in_request = true;
    client->server->ops->request(client, (uint32_t)header.id, header.flags & ~IPC_FLAGS_LARGE, msg);
    client->priv->in_request = false;
    if (client->priv->unwanted) {
        qb_ipcs_connection_ref(c);
        g_idle_add(hang_up, c);
    }
    return 0;
}

/* ---- service ---- */

static enum qb_ipc_type qb_type(void)
{
    const char *wanted = env_option("ipc_type");

    if (wanted != NULL && strcmp(wanted, "socket") == 0) {
        return QB_IPC_SOCKET;
    }
    if (wanted != NULL && strcmp(wanted, "posix") == 0) {
        return QB_IPC_POSIX_MQ;
    }
    if (wanted != NULL && strcmp(wanted, "sysv") == 0) {
        return QB_IPC_SYSV_MQ;
    }
    return QB_IPC_SHM;
}

ipc_server_t *ipc_server_new(const char *service, bool high_priority,
                             const ipc_server_ops_t *ops, void *data, int *rc)
{
    static const struct qb_ipcs_service_handlers handlers = {
        .connection_accept = accept_connection,
        .connection_created = connection_created,
        .msg_process = message_received,
        .connection_closed = connection_closed,
        .connection_destroyed = connection_destroyed,
    };
    struct qb_ipcs_poll_handlers poll_handlers = mainloop_poll_handlers();
    ipc_server_t *server = g_new0(ipc_server_t, 1);

    server->name = g_strdup(service);
    server->ops = ops;
    server->data = data;
    server->clients = g_hash_table_new(g_str_hash, g_str_equal);
    server->qb = qb_ipcs_create(service, 0, qb_type(), (struct qb_ipcs_service_handlers *)&handlers);
    *rc = server->qb != NULL ? 0 : -ENOMEM;
    if (*rc == 0) {
        qb_ipcs_service_context_set(server->qb, server);
        qb_ipcs_poll_handlers_set(server->qb, &poll_handlers);
        qb_ipcs_enforce_buffer_size(server->qb, (uint32_t)ipc_buffer_size());
        if (high_priority) {
            qb_ipcs_request_rate_limit(server->qb, QB_IPCS_RATE_FAST);
        }
        *rc = qb_ipcs_run(server->qb);
    }
    if (*rc < 0) {
        /* a failed qb_ipcs_run() has released the service */
        g_hash_table_destroy(server->clients);
        g_free(server->name);
        g_free(server);
        return NULL;
    }
    return server;
}

void ipc_server_free(ipc_server_t *server)
{
    if (server == NULL) {
        return;
    }
    server->closing = true;

    GList *clients = g_hash_table_get_values(server->clients);

    for (GList *item = clients; item != NULL; item = item->next) {
        ipc_client_disconnect(item->data);
    }
    g_list_free(clients);
    qb_ipcs_destroy(server->qb);
    /* libqb may release the last connections later */
    server->freed = true;
    server_release(server);
}

void ipc_server_stop_accepting(ipc_server_t *server)
{
    server->closing = true;
}

void *ipc_server_data(const ipc_server_t *server)
{
    return server->data;
}

const char *ipc_server_name(const ipc_server_t *server)
{
    return server->name;
}

ipc_client_t *ipc_server_find(const ipc_server_t *server, const char *client_id)
{
    return client_id != NULL ? g_hash_table_lookup(server->clients, client_id) : NULL;
}

void ipc_server_foreach(ipc_server_t *server, void (*fn)(ipc_client_t *, void *), void *arg)
{
    GPtrArray *ids = g_ptr_array_new_with_free_func(g_free);
    GHashTableIter iter;
    gpointer id = NULL;

    /* fn may disconnect clients */
    g_hash_table_iter_init(&iter, server->clients);
    while (g_hash_table_iter_next(&iter, &id, NULL)) {
        g_ptr_array_add(ids, g_strdup(id));
    }
    for (guint i = 0; i < ids->len; i++) {
        ipc_client_t *client = g_hash_table_lookup(server->clients, ids->pdata[i]);

        if (client != NULL) {
            fn(client, arg);
        }
    }
    g_ptr_array_free(ids, TRUE);
}

void ipc_client_set_name(ipc_client_t *client, const char *name)
{
    char *copy = g_strdup(name);

    g_free(client->name);
    client->name = copy;
}

void ipc_client_disconnect(ipc_client_t *client)
{
    if (client->priv->in_request) {
        client->priv->unwanted = true;
    } else {
        qb_ipcs_disconnect(client->priv->qb);
    }
}

/* ---- sending ---- */

static void flush_events(ipc_client_t *client);

static gboolean flush_timer_expired(gpointer data)
{
    ipc_client_t *client = data;

    client->priv->flush_timer = 0;
    flush_events(client);
    return G_SOURCE_REMOVE;
}

static gboolean evict(gpointer data)
{
    ipc_client_t *client = data;

    client->priv->evict_source = 0;
    ipc_client_disconnect(client);
    return G_SOURCE_REMOVE;
}

/* Decide about a client that leaves events unread (messaging.md §1.7). */
static void check_backlog(ipc_client_t *client)
{
    struct ipc_client_private *priv = client->priv;
    unsigned left = g_queue_get_length(&priv->events);
    unsigned limit = client->queue_limit > QUEUE_LIMIT_DEFAULT ? client->queue_limit : QUEUE_LIMIT_DEFAULT;
    const char *name = client->name != NULL ? client->name : client->id;

    if (left > limit) {
        if (priv->backlog <= 1 || left < priv->backlog || (client->stays_while_reading && priv->has_read)) {
            log_warn("Client %s with process ID %d has a backlog of %u messages | %p", name, (int)client->pid,
                     left, (void *)client);
        } else {
            log_err("Evicting client %s with process ID %d due to backlog of %u messages | %p", name,
                    (int)client->pid, left, (void *)client);
            drop_events(priv);
            priv->backlog = 0;
            if (priv->evict_source == 0) {
                priv->evict_source = g_idle_add(evict, client);
            }
            return;
        }
    }
    priv->backlog = left;
    priv->has_read = false;
    priv->flush_timer = g_timeout_add(left < 5 ? 1000 + 100 * left : 1500, flush_timer_expired, client);
}

static struct ipc_bytes *cut(const ipc_client_t *client, const struct ipc_bytes *bytes, size_t buffer,
                             unsigned number)
{
    struct ipc_header header;

    if (client->priv->in_parts) {
        return ipc_parts_cut(bytes, buffer, number);
    }
    memcpy(&header, bytes->data, sizeof(header));
    return ipc_text_message(header.id, header.flags, (const char *)bytes->data + sizeof(header),
                            bytes->size - sizeof(header), buffer, number);
}

/* Sends a message, or as many of its remaining parts as there is room for. 0 when it is complete. */
static int transmit(ipc_client_t *client, const struct ipc_bytes *bytes, struct progress *progress,
                    ssize_t (*send)(qb_ipcs_connection_t *, const void *, size_t))
{
    bool in_parts = client->priv->in_parts;
    size_t buffer = in_parts ? MIN(send_limit(client), IPC_BUFFER_DEFAULT) : send_limit(client);

    if (!in_parts && bytes->size <= buffer) {
        ssize_t sent = send(client->priv->qb, bytes->data, bytes->size);

        return sent < 0 ? (int)sent : 0;
    }
    unsigned count = in_parts ? ipc_parts_count(bytes, buffer)
                              : ipc_text_messages(bytes->size - sizeof(struct ipc_header), buffer);

    for (; progress->part < count; progress->part++) {
        g_autofree struct ipc_bytes *part = cut(client, bytes, buffer, progress->part);
        ssize_t sent = part != NULL ? send(client->priv->qb, part->data, part->size) : -ENOMEM;

        if (sent < 0) {
            return (int)sent;
        }
        progress->retries = 0;
    }
    progress->part = 0;
    return 0;
}

static gboolean flush_responses(gpointer data)
{
    ipc_client_t *client = data;
    struct ipc_client_private *priv = client->priv;
    const struct ipc_bytes *next;

    priv->response_timer = 0;
    while ((next = g_queue_peek_head(&priv->responses)) != NULL &&
           transmit(client, next, &priv->response, qb_ipcs_response_send) == 0) {
        free(g_queue_pop_head(&priv->responses));
    }
    if (g_queue_is_empty(&priv->responses) || priv->evict_source != 0) {
        return G_SOURCE_REMOVE;
    }
    bool is_reading = priv->response.retries++ < PART_RETRIES_MAX;

    priv->response_timer =
        g_timeout_add(is_reading ? PART_RETRY_MS : DRAIN_PAUSE_MAX_MS, flush_responses, client);
    return G_SOURCE_REMOVE;
}

/* Takes bytes. */
static int send_response(ipc_client_t *client, struct ipc_bytes *bytes)
{
    struct ipc_client_private *priv = client->priv;
    int rc = 0;

    if (!priv->in_parts) {
        rc = transmit(client, bytes, &priv->response, qb_ipcs_response_send);
    } else if (g_hash_table_lookup(client->server->clients, client->id) != client) {
        rc = -ENOTCONN;
    } else if (g_queue_get_length(&priv->responses) >= RESPONSES_WAITING_MAX) {
        rc = -EAGAIN;
    } else {
        g_queue_push_tail(&priv->responses, g_steal_pointer(&bytes));
        if (priv->response_timer == 0) {
            flush_responses(client);
        }
    }
    free(bytes);
    return rc;
}

/* Whether any has left the queue. */
static bool send_queued(ipc_client_t *client)
{
    struct ipc_client_private *priv = client->priv;
    struct ipc_bytes *bytes = NULL;
    unsigned sent = 0;

    for (; sent < EVENTS_PER_FLUSH && (bytes = g_queue_peek_head(&priv->events)) != NULL; sent++) {
        int rc = transmit(client, bytes, &priv->event, qb_ipcs_event_send);

        if (rc < 0) {
            log_trace("Event of %zu bytes for client %s must wait: %s", bytes->size, client->id,
                      strerror(-rc));
            break;
        }
        free(g_queue_pop_head(&priv->events));
    }
    if (g_queue_is_empty(&priv->events)) {
        priv->backlog = 0;
        g_clear_handle_id(&priv->flush_timer, g_source_remove);
    }
    priv->has_read = priv->has_read || sent > 0;
    return sent > 0;
}

/* A client that reads gets its events as fast as it reads. By the flushes alone, one that was late for a
 * moment would get 100 in 1.5 s, and never catch up with a busy cluster. */
static gboolean drain(gpointer data)
{
    ipc_client_t *client = data;
    struct ipc_client_private *priv = client->priv;

    priv->drain_timer = 0;
    priv->drain_pause_ms = send_queued(client) ? PART_RETRY_MS : 2 * priv->drain_pause_ms;
    if (!g_queue_is_empty(&priv->events) && priv->drain_pause_ms <= DRAIN_PAUSE_MAX_MS) {
        priv->drain_timer = g_timeout_add(priv->drain_pause_ms, drain, client);
    }
    return G_SOURCE_REMOVE;
}

static void flush_events(ipc_client_t *client)
{
    struct ipc_client_private *priv = client->priv;

    send_queued(client);
    if (g_queue_is_empty(&priv->events)) {
        return;
    }
    if (priv->drain_timer == 0) {
        priv->drain_pause_ms = PART_RETRY_MS;
        priv->drain_timer = g_timeout_add(priv->drain_pause_ms, drain, client);
    }
    if (priv->event.part > 0 && priv->event.retries++ < PART_RETRIES_MAX) {
        priv->flush_timer = g_timeout_add(PART_RETRY_MS, flush_timer_expired, client);
        return;
    }
    check_backlog(client);
}

static size_t queued_size(const struct ipc_client_private *priv)
{
    size_t size = 0;

    for (const GList *link = priv->events.head; link != NULL; link = link->next) {
        size += ((const struct ipc_bytes *)link->data)->size;
    }
    return size;
}

/* The message for the client, which transmit() may have to cut, or one that tells it to fetch the text. */
static int encode(ipc_client_t *client, const xmlNode *msg, int32_t id, uint32_t flags,
                  struct ipc_bytes **out)
{
    size_t limit = client->priv->in_parts ? SIZE_MAX : send_limit(client);
    char *text = xml_text(msg);
    size_t length = strlen(text) + 1;
    struct ipc_part part = {.at = (uint32_t)length};
    int rc;

    flags |= client->priv->in_parts ? 0 : IPC_FLAG_LARGE_SERVER;
    bool is_large = client->priv->knows_large && sizeof(struct ipc_header) + length >= limit;

    if (is_large && (flags & IPC_FLAG_SERVER_EVENT) != 0 && client->priv->takes_event_parts
        && sizeof(struct ipc_header) + length > limit && queued_size(client->priv) + length <= IPC_TEXT_MAX) {
        limit = SIZE_MAX;
    } else if (is_large) {
        part.text = ipc_texts_hold(&client->priv->texts, text, length);
        if (part.text == 0) {
            log_err("Could not send <%s> of %zu bytes to client %s: it has not fetched earlier messages",
                    xml_name(msg), length, client->name != NULL ? client->name : client->id);
            return -EMSGSIZE;
        }
        *out = ipc_part_message(id, flags | IPC_FLAG_LARGE, part, NULL, 0);
        return *out != NULL ? 0 : -ENOMEM;
    }
    rc = ipc_encode_text(text, length, xml_name(msg), id, flags, limit, out);
    free(text);
    return rc;
}

static int send_event(ipc_client_t *client, uint32_t flags, const xmlNode *msg)
{
    static int32_t next_event = 1;
    struct ipc_client_private *priv = client->priv;
    struct ipc_bytes *bytes = NULL;

    if (priv->evict_source != 0 || g_hash_table_lookup(client->server->clients, client->id) != client) {
        return -ENOTCONN;
    }
    int rc = encode(client, msg, next_event, flags | IPC_FLAG_SERVER_EVENT | IPC_FLAG_SERVER_FREE, &bytes);

    if (rc < 0) {
        return rc;
    }
    next_event = next_event == INT32_MAX ? 1 : next_event + 1;
    g_queue_push_tail(&priv->events, bytes);
    if (priv->flush_timer == 0) {
        flush_events(client);
    }
    return 0;
}

int ipc_send_event(ipc_client_t *client, const xmlNode *msg)
{
    return send_event(client, 0, msg);
}

static int respond(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *msg)
{
    struct ipc_bytes *bytes = NULL;

    if (client->proxied) {
        return send_event(client, IPC_FLAG_PROXIED_RELAY, msg);
    }
    int rc = encode(client, msg, (int32_t)id, (flags & ~IPC_FLAG_COMPRESSED) | IPC_FLAG_SERVER_FREE, &bytes);

    if (rc < 0) {
        return rc;
    }
    rc = send_response(client, bytes);
    if (rc < 0) {
        log_warn("Response %u to client %s with process ID %d is lost: %s", (unsigned)id,
                 client->name != NULL ? client->name : client->id, (int)client->pid, strerror(-rc));
    }
    return rc;
}

int ipc_respond_or(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *msg,
                   const xmlNode *instead)
{
    XML_AUTO xmlNode *nack = NULL;
    int rc = respond(client, id, flags, msg);

    if (rc == -EMSGSIZE && instead == NULL) {
        nack = xml_new("nack");
        xml_set_int(nack, "status", CRM_EX_PROTOCOL);
        instead = nack;
    }
    if (rc == -EMSGSIZE) {
        respond(client, id, flags, instead);
    }
    return rc;
}

int ipc_respond(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *msg)
{
    return ipc_respond_or(client, id, flags, msg, NULL);
}

size_t ipc_client_limit(const ipc_client_t *client)
{
    bool unlimited = client->priv->knows_large || client->priv->in_parts;

    return unlimited ? SIZE_MAX : send_limit(client) - sizeof(struct ipc_header);
}

void ipc_ack_full(ipc_client_t *client, uint32_t id, uint32_t flags, const char *name, int status,
                  const char *protocol_version)
{
    XML_AUTO xmlNode *ack = xml_new(name);

    xml_set(ack, "function", __func__);
    xml_set_int(ack, "line", __LINE__);
    xml_set(ack, "ipc-protocol-version", protocol_version);
    xml_set_int(ack, "status", status);
    ipc_respond(client, id, flags, ack);
}

void ipc_ack(ipc_client_t *client, uint32_t id, uint32_t flags, const char *name, int status)
{
    if ((flags & IPC_FLAG_CLIENT_RESPONSE) != 0) {
        ipc_ack_full(client, id, flags, name, status, NULL);
    }
}

const char *ipc_stamp_user(ipc_client_t *client, xmlNode *msg, const char *legacy_field)
{
    static char *own_user;
    const char *requested = xml_get(msg, "acl_target");
    const char *user = client->user;

    if (own_user == NULL) {
        own_user = user_name(geteuid());
    }
    if (requested == NULL) {
        requested = xml_get(msg, legacy_field);
    }
    if (!uid_is_privileged(geteuid())) {
        user = own_user;
    } else if (client->privileged && requested != NULL) {
        user = requested;
    }
    char *copy = g_strdup(user);    /* requested lives in the attributes set now */

    xml_set(msg, "acl_target", copy);
    xml_set(msg, legacy_field, copy);
    g_free(copy);
    return xml_get(msg, "acl_target");
}
