/* Requests that wait to be sent (ipc_outbox.h). */
#include "config.h"
#include "lib/common/ipc/ipc_outbox.h"

#include <errno.h>
#include <stdlib.h>

#define WAITING_MAX (2 * (size_t)IPC_TEXT_MAX)

struct request {
    GQueue messages;
    size_t size;
    bool is_replaceable, is_begun;
};

static void drop(struct ipc_outbox *outbox, GList *link)
{
    struct request *request = link->data;

    outbox->size -= request->size;
    g_queue_clear_full(&request->messages, free);
    g_free(request);
    g_queue_delete_link(&outbox->requests, link);
}

static void drop_replaceable(struct ipc_outbox *outbox, bool also_begun)
{
    for (GList *link = outbox->requests.head, *next; link != NULL; link = next) {
        const struct request *request = link->data;

        next = link->next;
        if (request->is_replaceable && (also_begun || !request->is_begun)) {
            drop(outbox, link);
        }
    }
}

void ipc_outbox_drop_replaceable(struct ipc_outbox *outbox)
{
    drop_replaceable(outbox, true);
}

int ipc_outbox_add(struct ipc_outbox *outbox, GQueue *messages, bool is_replaceable)
{
    struct request *request = g_new(struct request, 1);

    *request = (struct request){.messages = *messages, .is_replaceable = is_replaceable};
    g_queue_init(messages);
    for (const GList *link = request->messages.head; link != NULL; link = link->next) {
        request->size += ((const struct ipc_bytes *)link->data)->size;
    }
    if (is_replaceable) {
        drop_replaceable(outbox, false);
    }
    outbox->size += request->size;
    g_queue_push_tail(&outbox->requests, request);
    if (outbox->size > WAITING_MAX) {
        drop(outbox, outbox->requests.tail);
        return -ENOBUFS;
    }
    return 0;
}

const struct ipc_bytes *ipc_outbox_next(struct ipc_outbox *outbox)
{
    struct request *request = g_queue_peek_head(&outbox->requests);

    return request != NULL ? g_queue_peek_head(&request->messages) : NULL;
}

void ipc_outbox_sent(struct ipc_outbox *outbox)
{
    struct request *request = g_queue_peek_head(&outbox->requests);

    free(g_queue_pop_head(&request->messages));
    request->is_begun = true;
    if (g_queue_is_empty(&request->messages)) {
        drop(outbox, outbox->requests.head);
    }
}

void ipc_outbox_clear(struct ipc_outbox *outbox)
{
    while (outbox->requests.head != NULL) {
        drop(outbox, outbox->requests.head);
    }
}
