/* Connections to remote and guest nodes: the pseudo agent that holds them, the nodes' states, and their
 * clients (doc/design/remote-connections.md). */
#ifndef PCMK_CRMD_REMOTE_H
#define PCMK_CRMD_REMOTE_H

#include "pacemaker/crmd/base/base.h"

void remote_init(struct crmd *c);  /* after lrm_init() */
void remote_clear(struct crmd *c); /* before lrm_clear() */

bool remote_timer(struct crmd *c, unsigned id);
void remote_report_results(struct crmd *c); /* those that have waited for the attribute manager */
void remote_state_message(struct crmd *c, const xmlNode *msg);
void remote_record_maintenance(struct crmd *c, const xmlNode *action);
void remote_guest_down(struct crmd *c, const char *node);
/* The attribute of a noop that names a remote node whose executor is back after a planned stop. */
#define REMOTE_LISTENS "remote-listens"
/* The attribute of the DC's ping that names a remote node which is about to be fenced. */
#define REMOTE_TO_CLOSE "close-connection"
void remote_close_for_fencing(struct crmd *c, const char *node); /* if it is connected here; NULL: none */
void remote_fenced(struct crmd *c, const char *node);
/* The DC deletes the attributes of remote nodes that asked to be shut down, and have no connection now. */
void remote_drop_ended_requests(struct crmd *c, const xmlNode *cib);
/* Else a remote node without a fencing device that is off at the start would hold up everything. */
void remote_assume_unused(struct crmd *c, const char *node);
/* Any message of a controller: remote_state and a positive join_ack_nack name hosts. */
void remote_hosts_learn(struct crmd *c, const xmlNode *msg);
void remote_hosts_add_to_welcome(struct crmd *c, xmlNode *ack);
/* A message of a remote node's proxy. Returns a client's request for this controller, which the caller
 * frees, or NULL. */
xmlNode *remote_proxy_message(struct crmd *c, const char *node, const xmlNode *msg);
bool remote_proxy_reply(struct crmd *c, const char *session, const xmlNode *msg);
const char *remote_host_of(const struct crmd *c, const char *node); /* NULL: unknown */
/* The CIB was replaced or edited, and may have lost the history of a remote node that is connected here. */
void remote_restore_histories(struct crmd *c);
void remote_restore_histories_at_join(struct crmd *c); /* those that had to wait for it */

#endif
