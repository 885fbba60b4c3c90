/* The CIB daemon, pacemaker-based: what its files share. The deciding is done by the core (cib_core.h); here
 * are its clients, peers, disk and life cycle. */
#ifndef CIB_BASED_H
#define CIB_BASED_H

#include <stdbool.h>
#include <glib.h>
#include "cib/replication/cib_core.h"
#include "lib/cluster/cluster.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/results.h"

struct based {
    cib_core_t *core;
    struct cib_env env;
    cluster_t *cluster;             /* NULL when stand-alone */
    peers_t *peers;
    GMainLoop *loop;
    const char *dir;                /* of cib.xml */
    char *node_name;
    bool alone, stopping, serving;
    crm_exit_t exit_status;
    guint digest_timer, leave_timer, serve_timer, timers[CIB_TIMERS];
    char *ipc_limit;                /* cluster-ipc-limit, NULL = default */
};

extern struct based based;

/* based.c */
void based_stop(crm_exit_t status);
/* Clients are served as soon as we know what the others know. */
void based_serve_if_current(void);

/* based_ipc.c */
int based_ipc_start(void);
void based_ipc_stop_accepting(void);
void based_ipc_disconnect_all(void);
void based_ipc_free(void);
/* core operations */
void based_reply(void *arg, const char *client_id, const xmlNode *reply, bool sync);
void based_notify(void *arg, const char *type, const xmlNode *message);
int based_notify_bit(const char *type);              /* for sets of types; -1: there is no such type */
/* What that user gets in the place of a notification; NULL: the notification itself. */
xmlNode *based_notice_for(const char *user, const xmlNode *message);
/* True when the configuration would become too large for the cluster's own daemons; the client was told. */
bool based_ipc_refuse_unreadable(const xmlNode *request);

/* based_remote.c */
void based_remote_start(const xmlNode *cib);         /* on the ports that the configuration names */
void based_remote_stop(void);
bool based_remote_deliver(const char *client_id, const xmlNode *reply);      /* false: no such client */
void based_remote_notify(int bit, const xmlNode *message);

/* based_disk.c */
/* Read the configuration; *status: 0 or why it cannot be used. NULL: cannot run at all. */
xmlNode *based_disk_load(int *status);
void based_disk_write(void *arg);           /* core operation: write soon */
void based_disk_keep_replaced(void *arg, const xmlNode *cib, const char *by);    /* core operation */
void based_disk_finish(void);               /* write what is outstanding now, waiting for it */

/* based_files.c */
void based_files_follow_acls(bool enabled);

/* based_peers.c */
int based_peers_start(void);
int based_send(void *arg, const char *node, const xmlNode *message);

/* based_votes.c */
void based_votes(void *arg, struct cib_votes *votes);      /* core operation */
void based_votes_finish(void);

#endif
