/* The framing of local IPC from Pacemaker 3.0.1 on (messaging.md §1.4): no compression, and a long text
 * travels in numbered parts. Only servers speak it, to clients that are linked with those libraries. Pure. */
#ifndef PCMK_IPC_PARTS_H
#define PCMK_IPC_PARTS_H

#include <stdbool.h>
#include "lib/common/ipc/ipc_wire.h"

#define IPC_FLAG_MULTIPART 0x00080000u
#define IPC_FLAG_MULTIPART_END 0x00100000u

struct ipc_parts_header {
    int32_t id __attribute__((aligned(8)));
    int32_t size __attribute__((aligned(8))); /* header and payload, bytes */
    int32_t error __attribute__((aligned(8)));
    uint32_t text_size __attribute__((aligned(8))); /* of this part, with its NUL */
    uint32_t flags;
    uint8_t version;
    uint16_t part;
};

_Static_assert(sizeof(struct ipc_parts_header) == 40, "layout is fixed by the protocol");

/* What a client has sent of a message so far; all zero at first. */
struct ipc_assembly {
    char *text;
    size_t length;
    int32_t id;
    unsigned parts;
    int error; /* the rest of the message is skipped */
};

/* Whether a client's first message has this framing. */
bool ipc_parts_recognize(const void *data, size_t size);

/* Takes a part, or a whole message. -EAGAIN: more parts follow. Anything else ends the message, whose id and
 * flags are then in *header: 0 with *msg, -EBADMSG, -EPROTO, -ENOMEM, or -EMSGSIZE above limit bytes. */
int ipc_parts_receive(struct ipc_assembly *assembly, const void *data, size_t size, size_t limit,
                      struct ipc_header *header, xmlNode **msg);
void ipc_assembly_clear(struct ipc_assembly *assembly);

/* Cuts an uncompressed message of ipc_encode_text() for a buffer of that size. The caller frees the part. */
unsigned ipc_parts_count(const struct ipc_bytes *whole, size_t buffer);
struct ipc_bytes *ipc_parts_cut(const struct ipc_bytes *whole, size_t buffer, unsigned number);

#endif
