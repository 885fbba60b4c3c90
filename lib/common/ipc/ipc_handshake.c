/* The opening of a client's connection (ipc_handshake.h, messaging.md §1). */
#include "config.h"
#include "lib/common/ipc/ipc_handshake.h"

#include <errno.h>
#include <glib.h>
#include <poll.h>
#include <sys/socket.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"

/* Only root, the daemon user or the daemon group may serve. */
static int check_server(struct ipc_handshake *handshake)
{
    struct ucred peer = {0};
    socklen_t length = sizeof(peer);
    uid_t user = 0;
    gid_t group = 0;

    if (getsockopt(handshake->fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) < 0) {
        return -errno;
    }
    handshake->server_pid = peer.pid;
    handshake->server_uid = peer.uid;
    if (peer.uid == 0) {
        return 0;
    }
    if (daemon_user_ids(&user, &group) == 0 && (peer.uid == user || peer.gid == group)) {
        return 0;
    }
    log_err("The process serving '%s' is not the cluster's | pid=%d uid=%u gid=%u", handshake->service,
            (int)peer.pid, (unsigned)peer.uid, (unsigned)peer.gid);
    return -ECONNABORTED;
}

/* qb_ipcc_disconnect() leaves the socket open unless qb_ipcc_connect_continue() has run. On a socket that is
 * shut down, that function does not wait, and releases the request if there was no answer. */
void ipc_handshake_abandon(struct ipc_handshake *handshake)
{
    qb_ipcc_connection_t *request = g_steal_pointer(&handshake->request);

    if (request != NULL) {
        (void)shutdown(handshake->fd, SHUT_RDWR);
        if (qb_ipcc_connect_continue(request) == 0) {
            qb_ipcc_disconnect(request);
        }
    }
}

/* -EAGAIN: the server's queue of connections is full. */
static int send_request(struct ipc_handshake *handshake)
{
    handshake->request = qb_ipcc_connect_async(handshake->service, handshake->buffer_size, &handshake->fd);
    if (handshake->request == NULL) {
        return errno == 0 || errno == ENOENT ? -ECONNREFUSED : -errno;
    }
    int rc = check_server(handshake);

    if (rc < 0) {
        ipc_handshake_abandon(handshake);
    }
    return rc;
}

/* As the timeout of poll(). */
static int time_left(gint64 began_us, int limit_ms)
{
    gint64 passed_ms = (g_get_monotonic_time() - began_us) / 1000;

    return limit_ms < 0 ? -1 : (int)MAX(limit_ms - passed_ms, 0);
}

int ipc_handshake_continue(struct ipc_handshake *handshake, int limit_ms, qb_ipcc_connection_t **qb)
{
    gint64 began_us = g_get_monotonic_time();
    int rc = handshake->request == NULL ? send_request(handshake) : 0;

    while (rc == -EAGAIN && time_left(began_us, limit_ms) != 0) {
        g_usleep(IPC_HANDSHAKE_RETRY_MS * G_TIME_SPAN_MILLISECOND);
        rc = send_request(handshake);
    }
    if (rc < 0) {
        return rc == -EAGAIN ? -ETIME : rc;
    }
    struct pollfd answer = {.fd = handshake->fd, .events = POLLIN};

    while (poll(&answer, 1, time_left(began_us, limit_ms)) <= 0) {
        if (time_left(began_us, limit_ms) == 0) {
            return -ETIME;
        }
    }
    qb_ipcc_connection_t *request = g_steal_pointer(&handshake->request);

    rc = qb_ipcc_connect_continue(request);
    *qb = rc == 0 ? request : NULL;
    return rc;
}
