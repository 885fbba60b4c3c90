/* Requests of a daemon to the attribute manager (attrd_queue.h). */
#include "config.h"
#include "pacemaker/attrd/attrd_queue.h"

#include <errno.h>
#include <glib.h>
#include <poll.h>

#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_client.h"

#define RECONNECT_MS 500u
/* pacemakerd replaces a daemon at once, or within 6 s if it has adopted it or could not fork. */
#define REPLACEMENT_MS 10000u
/* Acknowledgements come as events, and the manager evicts a client that leaves 500 events unread. */
#define SENT_MAX 100u
/* This only bounds memory. The manager itself keeps no more attributes than that. */
#define QUEUED_MAX 100000u

struct attrd_queue {
    char *service;
    const struct attrd_queue_ops *ops;
    void *arg;
    ipc_conn_t *conn;
    guint reconnect_timer;
    guint64 absent_ms;
    GQueue requests; /* the oldest first */
    unsigned sent;   /* so many of the oldest were sent on this connection */
};

static void log_failure(const xmlNode *request, int rc)
{
    const char *name = xml_get(request, "attr_name"), *node = xml_get(request, "attr_host");

    log_err("Request '%s' to the attribute manager failed: %s | attribute=%s node=%s",
            xml_get(request, "task"), pcmk_strerror(rc), name != NULL ? name : "all",
            node != NULL ? node : "all");
}

static void send_more(attrd_queue_t *queue)
{
    while (queue->conn != NULL && queue->sent < MIN(queue->requests.length, SENT_MAX)) {
        const xmlNode *request = g_queue_peek_nth(&queue->requests, queue->sent);
        int rc = ipc_ask(queue->conn, request);

        if (rc == 0) {
            queue->sent++;
        } else if (rc == -EMSGSIZE) {
            log_failure(request, rc);
            xml_free(g_queue_pop_nth(&queue->requests, queue->sent));
        } else {
            return; /* the main loop reports the end of the connection */
        }
    }
}

static void acknowledged(ipc_conn_t *conn, xmlNode *ack, void *arg)
{
    attrd_queue_t *queue = arg;

    if (queue->sent == 0) {
        return;
    }
    XML_AUTO xmlNode *request = g_queue_pop_head(&queue->requests);
    int rc = attrd_ack_result(ack);

    if (rc < 0) {
        log_failure(request, rc);
    }
    queue->sent--;
    send_more(queue);
    if (attrd_queue_is_empty(queue)) {
        queue->ops->emptied(queue->arg);
    } else {
        queue->ops->answered(queue->arg);
    }
}

static void closed(ipc_conn_t *conn, void *arg);

static bool open_connection(attrd_queue_t *queue)
{
    static const ipc_conn_ops_t ops = {.closed = closed, .response = acknowledged};

    queue->conn = ipc_open(queue->service, &ops, queue, &(int){0});
    return queue->conn != NULL;
}

static gboolean reconnect(gpointer arg)
{
    attrd_queue_t *queue = arg;

    if (!open_connection(queue)) {
        queue->absent_ms += RECONNECT_MS;
        if (queue->absent_ms >= REPLACEMENT_MS && !attrd_queue_is_empty(queue)) {
            queue->ops->missing(queue->arg);
        }
        return G_SOURCE_CONTINUE;
    }
    queue->reconnect_timer = 0;
    send_more(queue);
    queue->ops->restarted(queue->arg);
    return G_SOURCE_REMOVE;
}

static void await_manager(attrd_queue_t *queue)
{
    log_notice("The attribute manager is gone: our attributes will be set again when it is back");
    queue->absent_ms = 0;
    queue->reconnect_timer = g_timeout_add(RECONNECT_MS, reconnect, queue);
}

static void closed(ipc_conn_t *conn, void *arg)
{
    attrd_queue_t *queue = arg;

    ipc_disconnect(conn);
    queue->conn = NULL;
    queue->sent = 0;
    await_manager(queue);
}

attrd_queue_t *attrd_queue_new(const char *service, const struct attrd_queue_ops *ops, void *arg)
{
    attrd_queue_t *queue = g_new(attrd_queue_t, 1);

    *queue = (attrd_queue_t){.service = g_strdup(service), .ops = ops, .arg = arg};
    return queue;
}

void attrd_queue_add(attrd_queue_t *queue, xmlNode *request)
{
    bool is_first = queue->conn == NULL && queue->reconnect_timer == 0;

    if (queue->requests.length >= QUEUED_MAX) {
        log_failure(request, -ENOBUFS);
        xml_free(request);
        return;
    }
    g_queue_push_tail(&queue->requests, request);
    if (is_first && !open_connection(queue)) {
        await_manager(queue);
    }
    send_more(queue);
}

bool attrd_queue_is_empty(const attrd_queue_t *queue)
{
    return queue->requests.length == 0;
}

void attrd_queue_drain(attrd_queue_t *queue, int limit_ms)
{
    while (queue->sent > 0) {
        struct pollfd acks = {.fd = ipc_conn_fd(queue->conn), .events = POLLIN};

        if (acks.fd < 0 || poll(&acks, 1, limit_ms) == 0) {
            return;
        }
        (void)ipc_conn_dispatch(queue->conn);
    }
}

void attrd_queue_free(attrd_queue_t *queue)
{
    if (queue->requests.length > 0) {
        log_warn("The attribute manager has not acknowledged the last %u requests", queue->requests.length);
    }
    g_queue_clear_full(&queue->requests, (GDestroyNotify)xml_free);
    g_clear_handle_id(&queue->reconnect_timer, g_source_remove);
    ipc_disconnect(queue->conn);
    g_free(queue->service);
    g_free(queue);
}
