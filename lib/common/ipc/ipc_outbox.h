/* The requests of a client that wait for room in its connection's buffer, in order. Pure. */
#ifndef PCMK_IPC_OUTBOX_H
#define PCMK_IPC_OUTBOX_H

#include <glib.h>
#include <stdbool.h>

#include "lib/common/ipc/ipc_wire.h"

/* All zero at first. */
struct ipc_outbox {
    GQueue requests;
    size_t size; /* bytes */
};

/* Takes the request: its struct ipc_bytes in the order of sending. A replaceable one takes the place of the
 * earlier ones of its kind of which nothing was sent. -ENOBUFS: too much is waiting. */
int ipc_outbox_add(struct ipc_outbox *outbox, GQueue *messages, bool is_replaceable);
void ipc_outbox_drop_replaceable(struct ipc_outbox *outbox);        /* also one that is sent in part */
const struct ipc_bytes *ipc_outbox_next(struct ipc_outbox *outbox); /* NULL: it is empty */
void ipc_outbox_sent(struct ipc_outbox *outbox);                    /* that message is */
void ipc_outbox_clear(struct ipc_outbox *outbox);

#endif
