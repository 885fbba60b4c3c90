/* Frames over TCP, with or without TLS (messaging.md §8.1). */
#include "config.h"
#include "lib/common/tls/remote_stream.h"

#include <byteswap.h>
#include <bzlib.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/common/log.h"
#include "lib/common/tls/tls_library.h"
#include "lib/common/tls/tls_session.h"
#include "lib/common/xml/xml.h"

#define SEND_PATIENCE_MS 120000 /* with a peer that takes nothing */
#define FRAME_MARK 0xBADADBBDu
#define FRAME_VERSION 1u
#define READ_ROUNDS_MAX 1000u

struct frame {
    uint32_t mark; /* FRAME_MARK in the sender's byte order */
    uint32_t version;
    uint64_t id;
    uint64_t flags;
    uint32_t total; /* header and payload, bytes */
    uint32_t payload_offset;
    uint32_t compressed;   /* bzip2 bytes, 0 = plain */
    uint32_t uncompressed; /* XML text with its NUL, bytes */
} __attribute__((packed));

struct record {
    char *data;
    size_t length, sent;
};

void remote_stream_init(remote_stream_t *stream, gnutls_session_t session)
{
    *stream = (remote_stream_t){.session = session, .fd = -1, .limit = REMOTE_MSG_MAX};
    stream->input = g_byte_array_new();
}

void remote_stream_init_clear(remote_stream_t *stream, int fd)
{
    remote_stream_init(stream, NULL);
    stream->fd = fd;
}

static void record_free(gpointer data)
{
    struct record *record = data;

    free(record->data);
    g_free(record);
}

void remote_stream_clear(remote_stream_t *stream)
{
    if (stream->session != NULL) {
        gnutls()->bye(stream->session, GNUTLS_SHUT_WR);
        tls_session_free(stream->session);
        stream->session = NULL;
    }
    if (stream->input != NULL) {
        g_byte_array_unref(stream->input);
        stream->input = NULL;
    }
    g_queue_clear_full(&stream->output, record_free);
    stream->queued = 0;
    g_clear_pointer(&stream->refusal, g_free);
}

/* ---- sending ---- */

/* Bytes sent; 0: not now, try again with the same bytes; or negative errno. */
static ssize_t put(const remote_stream_t *stream, const void *data, size_t length)
{
    ssize_t n;

    if (stream->session == NULL) {
        n = send(stream->fd, data, length, MSG_NOSIGNAL | MSG_DONTWAIT);
        return n >= 0 ? n : errno == EAGAIN || errno == EINTR ? 0 : -ENOTCONN;
    }
    n = gnutls()->record_send(stream->session, data, length);
    if (n < 0 && n != GNUTLS_E_AGAIN && n != GNUTLS_E_INTERRUPTED) {
        log_info("Cannot send to remote peer: %s", gnutls()->strerror((int)n));
        return -ENOTCONN;
    }
    return MAX(n, 0);
}

int remote_stream_flush(remote_stream_t *stream)
{
    struct record *record;

    while ((record = g_queue_peek_head(&stream->output)) != NULL) {
        ssize_t n = put(stream, record->data + record->sent, record->length - record->sent);

        if (n <= 0) {
            return n == 0 ? 1 : (int)n;
        }
        record->sent += (size_t)n;
        if (record->sent == record->length) {
            stream->queued -= record->length;
            record_free(g_queue_pop_head(&stream->output));
        }
    }
    return 0;
}

static void queue_record(remote_stream_t *stream, char *data, size_t length)
{
    struct record *record = g_new(struct record, 1);

    *record = (struct record){data, length, 0};
    g_queue_push_tail(&stream->output, record);
    stream->queued += length;
}

int remote_stream_queue(remote_stream_t *stream, const xmlNode *msg)
{
    static uint64_t next_id = 0;
    char *text = xml_text(msg);
    size_t length = strlen(text) + 1;
    struct frame *frame = g_malloc(sizeof(*frame));

    if (stream->input == NULL || length > REMOTE_MSG_MAX - sizeof(*frame)) {
        free(text);
        free(frame);
        return stream->input == NULL ? -ENOTCONN : -EMSGSIZE;
    }
    *frame = (struct frame){
        .mark = FRAME_MARK,
        .version = FRAME_VERSION,
        .id = ++next_id,
        .payload_offset = sizeof(*frame),
        .total = (uint32_t)(sizeof(*frame) + length),
        .uncompressed = (uint32_t)length,
    };
    /* the original reader takes one record at a time: header and text in records of their own */
    queue_record(stream, (char *)frame, sizeof(*frame));
    queue_record(stream, text, length);
    return 0;
}

int remote_stream_send(remote_stream_t *stream, const xmlNode *msg)
{
    int rc = remote_stream_queue(stream, msg);

    while (rc == 0 && (rc = remote_stream_flush(stream)) > 0) {
        struct pollfd fd = {.events = POLLOUT};

        fd.fd = stream->session != NULL ? gnutls()->transport_get_int(stream->session) : stream->fd;
        int ready = poll(&fd, 1, SEND_PATIENCE_MS);

        if (ready == 0) {
            (void)shutdown(fd.fd, SHUT_RDWR); /* the rest of a failed request must not arrive later */
            return -ETIMEDOUT;
        }
        rc = ready > 0 || errno == EINTR ? 0 : -errno;
    }
    return rc;
}

/* ---- receiving ---- */

/* Bytes read; 0: nothing there now; negative: the connection has ended. */
static ssize_t get(remote_stream_t *stream, void *buffer, size_t size)
{
    ssize_t n;

    if (stream->session == NULL) {
        n = recv(stream->fd, buffer, size, MSG_DONTWAIT);
        return n > 0 ? n : n < 0 && (errno == EAGAIN || errno == EINTR) ? 0 : -ENOTCONN;
    }
    do {
        n = gnutls()->record_recv(stream->session, buffer, size);
    } while (n == GNUTLS_E_INTERRUPTED || n == GNUTLS_E_REHANDSHAKE);
    if (n == GNUTLS_E_FATAL_ALERT_RECEIVED && stream->refusal == NULL) {
        stream->refusal = tls_alert_reason(stream->session);
    }
    return n > 0 ? n : n == 0 || gnutls()->error_is_fatal((int)n) ? -ENOTCONN : 0;
}

int remote_stream_read(remote_stream_t *stream)
{
    uint8_t buffer[16 * 1024 + 64];

    for (unsigned i = 0; stream->input != NULL && i < READ_ROUNDS_MAX; i++) {
        ssize_t n = get(stream, buffer, sizeof(buffer));

        if (n <= 0) {
            return (int)n;
        }
        g_byte_array_append(stream->input, buffer, (guint)n);
        if (stream->input->len > stream->limit) {
            return 0; /* remote_stream_next() judges it */
        }
    }
    return stream->input != NULL ? 0 : -ENOTCONN;
}

const char *remote_stream_refusal(remote_stream_t *stream)
{
    char byte;

    /* A send can fail before the alert was read. */
    if (stream->session != NULL && stream->refusal == NULL) {
        (void)get(stream, &byte, 1);
    }
    return stream->refusal;
}

static void swap_frame(struct frame *frame)
{
    frame->mark = bswap_32(frame->mark);
    frame->version = bswap_32(frame->version);
    frame->id = bswap_64(frame->id);
    frame->flags = bswap_64(frame->flags);
    frame->total = bswap_32(frame->total);
    frame->payload_offset = bswap_32(frame->payload_offset);
    frame->compressed = bswap_32(frame->compressed);
    frame->uncompressed = bswap_32(frame->uncompressed);
}

/* Header of the message that begins the input; false: it is none. */
static bool parse_frame(const GByteArray *input, uint32_t limit, struct frame *frame)
{
    memcpy(frame, input->data, sizeof(*frame));
    if (frame->mark == bswap_32(FRAME_MARK)) {
        swap_frame(frame);
    }
    if (frame->mark != FRAME_MARK || frame->total > limit || frame->uncompressed > limit ||
        frame->payload_offset < sizeof(*frame) || frame->payload_offset > frame->total) {
        return false;
    }
    uint32_t payload = frame->total - frame->payload_offset;
    return frame->uncompressed > 0 &&
           (frame->compressed != 0 ? frame->compressed : frame->uncompressed) <= payload;
}

static xmlNode *parse_payload(const GByteArray *input, const struct frame *frame)
{
    char *payload = (char *)input->data + frame->payload_offset;
    char *text = g_try_malloc((size_t)frame->uncompressed + 1);
    unsigned length = frame->uncompressed;
    xmlNode *msg = NULL;

    if (text == NULL) {
        return NULL;
    }
    if (frame->compressed == 0) {
        memcpy(text, payload, length);
    } else if (BZ2_bzBuffToBuffDecompress(text, &length, payload, frame->compressed, 1, 0) != BZ_OK) {
        length = 0;
    }
    if (length > 0 && text[length - 1] == '\0') {
        msg = xml_parse(text, NULL);
    }
    free(text);
    return msg;
}

xmlNode *remote_stream_next(remote_stream_t *stream, int *error)
{
    GByteArray *input = stream->input;
    struct frame frame;

    *error = 0;
    if (input == NULL || input->len < sizeof(frame)) {
        return NULL;
    }
    if (!parse_frame(input, stream->limit, &frame)) {
        log_err("Message header of remote peer is invalid");
        *error = -EBADMSG;
        return NULL;
    }
    if (input->len < frame.total) {
        return NULL;
    }
    xmlNode *msg = parse_payload(input, &frame);
    g_byte_array_remove_range(input, 0, frame.total);
    if (msg == NULL) {
        log_err("Message of remote peer (version %u, %u bytes) cannot be parsed", frame.version, frame.total);
        *error = -EBADMSG;
    }
    return msg;
}
