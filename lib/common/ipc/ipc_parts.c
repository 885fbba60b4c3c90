/* The framing of local IPC from Pacemaker 3.0.1 on (ipc_parts.h). */
#include "config.h"

#include "lib/common/ipc/ipc_parts.h"
#include <errno.h>
#include <glib.h>
#include <stdckdint.h>
#include <string.h>
#include "lib/common/xml/xml.h"

#define HEADER_SIZE sizeof(struct ipc_parts_header)
#define FLAGS_OF_PARTS (IPC_FLAG_MULTIPART | IPC_FLAG_MULTIPART_END)

/* Both headers have 40 bytes and the version 1, but the earlier one has its version where this one has
 * padding. */
bool ipc_parts_recognize(const void *data, size_t size)
{
    const uint8_t *bytes = data;

    return size >= HEADER_SIZE && bytes[offsetof(struct ipc_header, version)] == 0 &&
           bytes[offsetof(struct ipc_parts_header, version)] != 0;
}

void ipc_assembly_clear(struct ipc_assembly *assembly)
{
    g_free(assembly->text);
    memset(assembly, 0, sizeof(*assembly));
}

static int append(struct ipc_assembly *assembly, const struct ipc_parts_header *header, const char *payload,
                  size_t size, size_t limit)
{
    bool sizes_agree = (size_t)header->size == HEADER_SIZE + size && header->text_size == size && size > 0;
    size_t total;

    if (header->version > IPC_PROTOCOL_VERSION) {
        return -EPROTO;
    }
    if (!sizes_agree || memchr(payload, '\0', size) != payload + size - 1 ||
        header->part != assembly->parts) {
        return -EBADMSG;
    }
    if (ckd_add(&total, assembly->length, size) || total > limit) {
        return -EMSGSIZE;
    }
    char *text = g_try_realloc(assembly->text, total);

    if (text == NULL) {
        return -ENOMEM;
    }
    memcpy(text + assembly->length, payload, size);
    assembly->text = text;
    assembly->length += size - 1;
    assembly->parts++;
    return 0;
}

int ipc_parts_receive(struct ipc_assembly *assembly, const void *data, size_t size, size_t limit,
                      struct ipc_header *header, xmlNode **msg)
{
    struct ipc_parts_header received;

    *msg = NULL;
    memset(header, 0, sizeof(*header));
    if (size < HEADER_SIZE) {
        ipc_assembly_clear(assembly);
        return -EBADMSG;
    }
    memcpy(&received, data, HEADER_SIZE);
    header->id = received.id;
    header->flags = received.flags & ~FLAGS_OF_PARTS;
    if (received.id != assembly->id) { /* the client has given up the message before */
        ipc_assembly_clear(assembly);
        assembly->id = received.id;
    }
    if (assembly->error == 0) {
        assembly->error =
            append(assembly, &received, (const char *)data + HEADER_SIZE, size - HEADER_SIZE, limit);
    }
    /* A request is answered once, so an error waits for the last part. */
    if ((received.flags & FLAGS_OF_PARTS) == IPC_FLAG_MULTIPART) {
        return -EAGAIN;
    }
    int rc = assembly->error;

    if (rc == 0) {
        *msg = xml_parse(assembly->text, NULL);
        rc = *msg != NULL ? 0 : -EBADMSG;
    }
    ipc_assembly_clear(assembly);
    return rc;
}

static size_t text_length(const struct ipc_bytes *whole)
{
    return whole->size - sizeof(struct ipc_header) - 1;
}

static size_t room_in(size_t buffer)
{
    return buffer - HEADER_SIZE - 1;
}

unsigned ipc_parts_count(const struct ipc_bytes *whole, size_t buffer)
{
    return (unsigned)((text_length(whole) + room_in(buffer) - 1) / room_in(buffer));
}

struct ipc_bytes *ipc_parts_cut(const struct ipc_bytes *whole, size_t buffer, unsigned number)
{
    unsigned count = ipc_parts_count(whole, buffer);
    size_t at = number * room_in(buffer), length = MIN(room_in(buffer), text_length(whole) - at);
    struct ipc_bytes *part = g_malloc0(sizeof(*part) + HEADER_SIZE + length + 1);
    struct ipc_parts_header header;
    struct ipc_header original;

    memcpy(&original, whole->data, sizeof(original));
    part->size = HEADER_SIZE + length + 1;
    memset(&header, 0, sizeof(header));
    header.id = original.id;
    header.size = (int32_t)part->size;
    header.text_size = (uint32_t)length + 1;
    header.flags = original.flags;
    if (count > 1) {
        header.flags |= number + 1 < count ? IPC_FLAG_MULTIPART : FLAGS_OF_PARTS;
    }
    header.version = IPC_PROTOCOL_VERSION;
    header.part = (uint16_t)number;
    memcpy(part->data, &header, HEADER_SIZE);
    memcpy(part->data + HEADER_SIZE, whole->data + sizeof(original) + at, length);
    return part;
}
