/* Messages over TLS between the cluster and pacemaker-remoted (executor.md §13; messaging.md §8):
 * the side of the client. GLib main loop. */
#ifndef LRMD_REMOTE_H
#define LRMD_REMOTE_H

#include <stdbool.h>
#include <gnutls/gnutls.h>
#include <libxml/tree.h>

#include "lib/common/tls/remote_stream.h"

typedef struct remote_client remote_client_t;

typedef struct {
/* Notifications and proxy traffic; freed after. */
    void (*message)(remote_client_t *client, xmlNode *msg,
                    void *arg);
    void (*reply)(remote_client_t *client, xmlNode *msg, void *arg); /* to remote_client_ask(), in order */
    void (*closed)(remote_client_t *client, int rc, void *arg);
    void (*ready)(remote_client_t *client, int rc, void *arg); /* end of an asynchronous connection attempt */
} remote_client_ops_t;

remote_client_t *remote_client_new(const char *server, int port, const remote_client_ops_t *ops, void *arg);
void remote_client_free(remote_client_t *client);                        /* no callback */
int remote_client_connect(remote_client_t *client, unsigned timeout_ms); /* waits */
void remote_client_connect_async(remote_client_t *client, unsigned timeout_ms);
/* ready() gets 0 if a daemon listens there. No handshake is made, so a host that is connected to that daemon
 * is not displaced. The client is of no other use afterwards. */
void remote_client_knock(remote_client_t *client, unsigned timeout_ms);
bool remote_client_alive(const remote_client_t *client);
/* Why TLS failed in the last attempt to connect; NULL: it did not. */
const char *remote_client_failure(const remote_client_t *client);
/* Requests: 0 or a negative errno. A connection that owes a reply for 10 s is closed. */
int remote_client_call(remote_client_t *client, const xmlNode *msg, xmlNode **reply); /* waits */
int remote_client_ask(remote_client_t *client, const xmlNode *msg);                   /* reply() follows */
int remote_client_send(remote_client_t *client, const xmlNode *msg);                  /* no reply */

#endif
