/* TLS sessions for both ends of a remote node's connection and of the remote CIB (messaging.md §8.2): how
 * an end proves who it is, and why a peer was refused. Library lib/common/libremotestream.a. */
#ifndef PCMK_TLS_SESSION_H
#define PCMK_TLS_SESSION_H

#include <glib.h>
#include <gnutls/gnutls.h>

enum tls_end { TLS_NODE_SERVER, TLS_NODE_CLIENT, TLS_CIB_SERVER, TLS_CIB_CLIENT };

/* A session on fd that never waits. The files are read for each one, so that a new certificate or revocation
 * list needs no restart. user: who logs in, for TLS_CIB_CLIENT. Returns 0; or -ENOKEY or -EINVAL, and sets
 * *reason (g_free). */
int tls_session_new(enum tls_end end, int fd, const char *user, gnutls_session_t *session, char **reason);
void tls_session_free(gnutls_session_t session);

/* For a server that starts: can it make sessions? Returns 0, or a negative errno that it has logged. */
int tls_server_check(enum tls_end end);

/* What the socket must be ready for before gnutls_handshake(), which has returned that result, is called
 * again: G_IO_IN or G_IO_OUT. 0: the handshake is complete or has failed. */
GIOCondition tls_handshake_awaits(gnutls_session_t session, int result);
/* The handshake failed with that GnuTLS error. Sends the peer an alert, and returns the reason (g_free). */
char *tls_handshake_failure(gnutls_session_t session, int error);
/* The reason in the peer's alert (g_free). Under TLS 1.3 a client gets it only after its handshake. */
char *tls_alert_reason(gnutls_session_t session);

/* What is wrong with this end's certificate settings, or will be within 30 days (g_free); NULL: nothing. */
char *tls_certificate_warning(enum tls_end end);
/* Logs that warning now and once a day. GLib main loop. */
void tls_watch_certificate(enum tls_end end);

/* Priority string with these additional key exchanges (NULL: none). g_free(). */
char *tls_session_priorities(const char *exchanges);

#endif
