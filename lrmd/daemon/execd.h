/* The executor daemon's parts: what the local executor and pacemaker-remoted share, and where they differ.
 * execd.c is built twice; EXECD_REMOTE tells the builds apart. */
#ifndef LRMD_EXECD_H
#define LRMD_EXECD_H

#include <stdbool.h>
#include <libxml/tree.h>
#include "lrmd/core/lrmd_core.h"
#include "lib/common/ipc/ipc.h"

#ifdef EXECD_REMOTE
#define EXECD_NAME "pacemaker-remoted"
#define EXECD_KIND "remote"
#else
#define EXECD_NAME "pacemaker-execd"
#define EXECD_KIND "local"
#endif

/* What an executor leaves for the next one. It ends with the boot, as the services do. */
#define EXECD_RUN_DIR "/run/pacemaker-execd"

/* Who sent a request. */
typedef struct {
    const char *id, *name;           /* name NULL: gets no notifications */
    bool privileged;
    void *remote;                    /* pacemaker-remoted: the TLS connection, NULL for IPC clients */
} execd_client_t;

lrmd_core_t *execd_core(void);
/* Handle a request (which gets the client's marks); the reply is the caller's, NULL = none is due. */
xmlNode *execd_request(const execd_client_t *client, xmlNode *request);
/* Tell the others that a client came. */
void execd_announce_client(const char *id);
/* End once the alert agents have. */
void execd_quit(void);
/* lrmd_check: compare the watchdog timeout of the cluster with this host's. */
void execd_check_watchdog(const xmlNode *request);
bool execd_lacks_sbd(void);                                /* that check failed, and this process ends */
bool execd_sbd_ends_with_machine(void);                    /* this node has sbd, and is being shut down */
void execd_expect_sbd_to_stop(void);                       /* together with this process */
bool execd_serves_sbd(bool connected);                     /* may it ping this process as pacemakerd? */
bool execd_dismisses_sbd(void);                            /* should it stop watching the cluster? */
void execd_answer_ping(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *request,
                       bool has_cib);
void execd_report_sbd(xmlNode *reply);                     /* to a controller that connects */

/* ---- the remote side; the local executor has none of it ---- */

void execd_early(int argc, char **argv);                   /* before anything else */
int execd_remote_start(void);
void execd_remote_stop(void);
bool execd_remote_shutdown(void);                          /* true: the end comes later */
/* Sets whether TCP probes the cluster's connection each second, and after what silence it gives it up (0: the
 * default). Returns the milliseconds since that host was heard, or -1 without a connection. */
long long execd_remote_watch(bool probes, long long patience_ms);
void execd_remote_notify(const char *client_id, const xmlNode *msg);
int execd_remote_set_provider(const execd_client_t *client, const char *protocol);
int execd_remote_forward(const execd_client_t *client, const xmlNode *request);

#endif
