/* Texts of messages that travel in parts (ipc_large.h). */
#include "config.h"

#include "lib/common/ipc/ipc_large.h"
#include <errno.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include "lib/common/xml/xml.h"

struct held_text {
    uint32_t number;
    char *text;
    size_t size;
};

struct ipc_bytes *ipc_part_message(int32_t id, uint32_t flags, struct ipc_part part, const void *data,
                                   size_t size)
{
    struct ipc_header header;
    struct ipc_bytes *bytes = g_try_malloc(sizeof(*bytes) + sizeof(header) + sizeof(part) + size);

    if (bytes == NULL) {
        return NULL;
    }
    memset(&header, 0, sizeof(header));
    bytes->size = sizeof(header) + sizeof(part) + size;
    header.id = id;
    header.size = (int32_t)bytes->size;
    header.size_uncompressed = (uint32_t)(sizeof(part) + size);
    header.flags = flags;
    header.version = IPC_PROTOCOL_VERSION;
    memcpy(bytes->data, &header, sizeof(header));
    memcpy(bytes->data + sizeof(header), &part, sizeof(part));
    if (size > 0) {
        memcpy(bytes->data + sizeof(header) + sizeof(part), data, size);
    }
    return bytes;
}

/* Two parts fit into the buffer, so that one is written while the other is read. */
static size_t part_size(size_t buffer)
{
    return buffer / 2 - 2 * (sizeof(struct ipc_header) + sizeof(struct ipc_part));
}

unsigned ipc_text_messages(size_t size, size_t buffer)
{
    return (unsigned)((size + part_size(buffer) - 1) / part_size(buffer)) + 1;
}

struct ipc_bytes *ipc_text_message(int32_t id, uint32_t flags, const char *text, size_t size, size_t buffer,
                                   unsigned number)
{
    size_t at = MIN(number * part_size(buffer), size);
    struct ipc_part part = {.at = (uint32_t)at};

    if (at == size) {
        return ipc_part_message(id, flags | IPC_FLAG_LARGE, part, NULL, 0);
    }
    return ipc_part_message(id, (flags & IPC_FLAGS_LARGE) | IPC_FLAG_PART, part, text + at,
                            MIN(part_size(buffer), size - at));
}

int ipc_part_read(const void *message, size_t message_size, struct ipc_part *part, const char **data,
                  size_t *size)
{
    struct ipc_header header;

    if (message_size < sizeof(header) + sizeof(*part)) {
        return -EBADMSG;
    }
    memcpy(&header, message, sizeof(header));
    if (header.version != IPC_PROTOCOL_VERSION || header.size < 0 || (size_t)header.size != message_size) {
        return -EBADMSG;
    }
    memcpy(part, (const char *)message + sizeof(header), sizeof(*part));
    *data = (const char *)message + sizeof(header) + sizeof(*part);
    *size = message_size - sizeof(header) - sizeof(*part);
    return 0;
}

static void held_free(void *data)
{
    struct held_text *held = data;

    free(held->text);
    g_free(held);
}

void ipc_texts_init(struct ipc_texts *texts)
{
    memset(texts, 0, sizeof(*texts));
    g_queue_init(&texts->held);
}

void ipc_texts_clear(struct ipc_texts *texts)
{
    g_queue_clear_full(&texts->held, held_free);
    texts->held_size = 0;
    g_clear_pointer(&texts->received, g_byte_array_unref);
}

uint32_t ipc_texts_hold(struct ipc_texts *texts, char *text, size_t size)
{
    struct held_text *held;
    size_t total;

    if (ckd_add(&total, texts->held_size, size) || total > IPC_TEXT_MAX) {
        free(text);
        return 0;
    }
    held = g_new0(struct held_text, 1);
    texts->last = texts->last == UINT32_MAX ? 1 : texts->last + 1;
    held->number = texts->last;
    held->text = text;
    held->size = size;
    texts->held_size = total;
    g_queue_push_tail(&texts->held, held);
    return held->number;
}

struct ipc_bytes *ipc_texts_answer(struct ipc_texts *texts, int32_t id, uint32_t flags, struct ipc_part part,
                                   size_t limit)
{
    size_t room = limit - sizeof(struct ipc_header) - sizeof(part) - 1;

    for (GList *link = texts->held.head; link != NULL; link = link->next) {
        struct held_text *held = link->data;
        struct ipc_bytes *bytes;

        if (held->number != part.text || part.at >= held->size) {
            continue;
        }
        room = MIN(room, held->size - part.at);
        bytes = ipc_part_message(id, flags | IPC_FLAG_PART, part, held->text + part.at, room);
        if (part.at + room == held->size) {
            texts->held_size -= held->size;
            held_free(held);
            g_queue_delete_link(&texts->held, link);
        }
        return bytes;
    }
    return NULL;
}

int ipc_texts_receive(struct ipc_texts *texts, struct ipc_part part, const char *data, size_t size)
{
    size_t total;

    if (texts->received == NULL) {
        texts->received = g_byte_array_new();
    }
    if (part.at == 0) {
        g_byte_array_set_size(texts->received, 0);
    }
    if (part.text != 0 || part.at != texts->received->len) {
        return -EBADMSG;
    }
    if (ckd_add(&total, texts->received->len, size) || total > IPC_TEXT_MAX) {
        g_clear_pointer(&texts->received, g_byte_array_unref);
        return -EMSGSIZE;
    }
    g_byte_array_append(texts->received, (const guint8 *)data, (guint)size);
    return 0;
}

xmlNode *ipc_texts_take(struct ipc_texts *texts, size_t size)
{
    GByteArray *text = texts->received;
    xmlNode *msg = NULL;

    texts->received = NULL;
    if (text != NULL && size > 0 && text->len == size
        && memchr(text->data, '\0', size) == text->data + size - 1) {
        msg = xml_parse((const char *)text->data, NULL);
    }
    if (text != NULL) {
        g_byte_array_unref(text);
    }
    return msg;
}
