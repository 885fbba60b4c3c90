/* The opening of a client's connection, in steps, so that the caller chooses how to wait for the server. */
#ifndef PCMK_IPC_HANDSHAKE_H
#define PCMK_IPC_HANDSHAKE_H

#include <sys/types.h>

#include <qb/qbipcc.h>

/* Between two attempts to enter a full queue of connections. The kernel does not report that it has room. */
#define IPC_HANDSHAKE_RETRY_MS 50

/* The caller sets the first two members, and zeroes the others. */
struct ipc_handshake {
    const char *service;
    size_t buffer_size;
    qb_ipcc_connection_t *request; /* NULL until it is in the server's queue */
    int fd;                        /* readable once the server has answered the request */
    pid_t server_pid;
    uid_t server_uid;
};

/* Continues the handshake for at most limit_ms, or without limit if that is negative. With 0, *qb is the
 * connection. After -ETIME, call this again or abandon the handshake. Any other result ends it. */
int ipc_handshake_continue(struct ipc_handshake *handshake, int limit_ms, qb_ipcc_connection_t **qb);

/* Does nothing if the handshake has ended. */
void ipc_handshake_abandon(struct ipc_handshake *handshake);

#endif
