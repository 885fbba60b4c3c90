/* Inside pacemaker-remoted: TLS connections of the cluster (remoted.c) and the IPC proxy (remoted_proxy.c).
 */
#ifndef LRMD_REMOTED_H
#define LRMD_REMOTED_H

#include <stdbool.h>
#include <libxml/tree.h>

typedef struct remote_peer remote_peer_t;

/* The connection that proxies IPC for new clients, NULL = none. */
remote_peer_t *remoted_provider(void);
int remoted_notify_peer(remote_peer_t *peer, const xmlNode *msg);
/* To be asked each second, with a count that begins at 0: has the peer's machine acknowledged nothing of
 * what was sent for five seconds? */
bool remoted_stays_silent(const remote_peer_t *peer, unsigned *seconds);
/* The cluster answered to our wish to end. */
void remoted_shutdown_answer(bool ack);

xmlNode *remoted_proxy_message(const char *op, const char *session);
int remoted_proxy_start(void);                           /* 0 or negative errno */
void remoted_proxy_stop(void);
void remoted_proxy_provider_lost(remote_peer_t *peer);   /* its clients are disconnected */

/* remoted_schemas.c */
void remoted_schemas_fetch(remote_peer_t *provider);
void remoted_schemas_provider_lost(const remote_peer_t *provider);
/* What the cluster sent for a session (NULL: its end); false: it is another one's. */
bool remoted_schemas_message(const char *session, const xmlNode *payload);

#endif
