/* Messages that do not fit into a connection's buffer, between our own parts: their text is handed over in
 * parts, which the client asks for or sends. Other clients and servers never see any of it: each side says in
 * the flags of its messages that it knows how. */
#ifndef PCMK_IPC_LARGE_H
#define PCMK_IPC_LARGE_H

#include <glib.h>
#include "lib/common/ipc/ipc_wire.h"

#define IPC_FLAG_LARGE_CLIENT 0x00400000u   /* this client can fetch and send parts */
#define IPC_FLAG_LARGE_SERVER 0x00800000u   /* so can this server */
#define IPC_FLAG_LARGE        0x01000000u   /* payload: struct ipc_part that names the message's text */
#define IPC_FLAG_PART         0x02000000u   /* payload: struct ipc_part and bytes of a text */
#define IPC_FLAG_FETCH        0x04000000u   /* request for a part. payload: struct ipc_part */
#define IPC_FLAG_EVENT_PARTS  0x08000000u   /* this client takes the parts of an event unasked */
#define IPC_FLAGS_LARGE (IPC_FLAG_LARGE_CLIENT | IPC_FLAG_LARGE_SERVER | IPC_FLAG_LARGE | IPC_FLAG_PART \
                         | IPC_FLAG_FETCH | IPC_FLAG_EVENT_PARTS)

struct ipc_part {
    uint32_t text;              /* number the server gave the text; 0 = the one that is sent unasked */
    uint32_t at;                /* offset of the part; the size of the whole with IPC_FLAG_LARGE */
};

/* The texts on their way between a server and one client, at the server. */
struct ipc_texts {
    GQueue held;                /* struct held_text, for the client to fetch */
    size_t held_size;
    uint32_t last;              /* number given last */
    GByteArray *received;       /* what the client has sent of its text */
};

/* A message made of a part and size bytes after it; the caller frees. */
struct ipc_bytes *ipc_part_message(int32_t id, uint32_t flags, struct ipc_part part, const void *data,
                                   size_t size);
/* For a text that is sent unasked, with its NUL, through a buffer of that size: the message of that number.
 * The parts come first, and the last one announces the whole. NULL: no memory. */
struct ipc_bytes *ipc_text_message(int32_t id, uint32_t flags, const char *text, size_t size, size_t buffer,
                                   unsigned number);
unsigned ipc_text_messages(size_t size, size_t buffer);
/* Take such a message apart; *data points into the payload. -EBADMSG. */
int ipc_part_read(const void *message, size_t message_size, struct ipc_part *part, const char **data,
                  size_t *size);

void ipc_texts_init(struct ipc_texts *texts);
void ipc_texts_clear(struct ipc_texts *texts);
/* Keep text (malloc'ed, size includes its NUL) until it has been fetched. Its number, or 0 when the client
 * has left too much lying about: text is freed. */
uint32_t ipc_texts_hold(struct ipc_texts *texts, char *text, size_t size);
/* The answer to a request for a part, at most limit bytes long; NULL when there is no such part. */
struct ipc_bytes *ipc_texts_answer(struct ipc_texts *texts, int32_t id, uint32_t flags, struct ipc_part part,
                                   size_t limit);
/* A part the client sent. -EBADMSG when it does not continue what is there, -EMSGSIZE. */
int ipc_texts_receive(struct ipc_texts *texts, struct ipc_part part, const char *data, size_t size);
/* What the client sent, complete with size bytes; NULL when it is not. */
xmlNode *ipc_texts_take(struct ipc_texts *texts, size_t size);

#endif
