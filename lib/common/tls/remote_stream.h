/* Messages over TCP as remote nodes and remote clients of the CIB exchange them (messaging.md §8.1), with or
 * without TLS. Library lib/common/libremotestream.a. */
#ifndef PCMK_REMOTE_STREAM_H
#define PCMK_REMOTE_STREAM_H

#include <stdint.h>
#include <glib.h>
#include <gnutls/gnutls.h>
#include <libxml/tree.h>

/* The largest message accepted, bytes, header included. */
#define REMOTE_MSG_MAX (64u * 1024 * 1024)

/* One end of a connection. Owned by its user; zero-initialised. */
typedef struct {
    gnutls_session_t session; /* from tls_session_new(); NULL: clear text */
    int fd;                   /* clear text only */
    GByteArray *input;        /* bytes of the message being received; NULL: closed */
    GQueue output;            /* records to be sent */
    size_t queued;            /* bytes in there */
    uint32_t limit;           /* largest message accepted, bytes */
    char *refusal;            /* the reason in the peer's TLS alert; NULL: none came */
} remote_stream_t;

void remote_stream_init(remote_stream_t *stream, gnutls_session_t session);
void remote_stream_init_clear(remote_stream_t *stream, int fd); /* fd stays the caller's */
void remote_stream_clear(remote_stream_t *stream);              /* ends the session */

/* One whole message: header and text in records of their own. 0 or negative errno; waits while the peer reads
 * slowly, and ends the connection if it takes nothing for two minutes. */
int remote_stream_send(remote_stream_t *stream, const xmlNode *msg);
/* The same without waiting: queue it, then flush; 1: again when the socket takes more. */
int remote_stream_queue(remote_stream_t *stream, const xmlNode *msg);
int remote_stream_flush(remote_stream_t *stream);

/* Read what is there without waiting. 0, or -ENOTCONN / -EBADMSG when the connection must be given up. */
int remote_stream_read(remote_stream_t *stream);
/* Take the next whole message, NULL when there is none yet; *error is set when the input is no message. */
xmlNode *remote_stream_next(remote_stream_t *stream, int *error);

/* For a connection that is given up: the reason that the peer gave, or NULL. Valid until it is cleared. */
const char *remote_stream_refusal(remote_stream_t *stream);

#endif
