/*
 * Inside of the cfg service: its clients, reloads, and the negotiation before a shutdown.
 */
#ifndef COROSYNC_SERVICES_CFG_H
#define COROSYNC_SERVICES_CFG_H

#include <sys/queue.h>

#include "corosync/client/proto_cfg.h"
#include "corosync/engine/service.h"

enum cfg_vote {
    CFG_VOTE_NONE = 0, /* not asked */
    CFG_VOTE_WAITING,  /* asked, no answer yet */
    CFG_VOTE_YES,
    CFG_VOTE_NO,
};

/* Private data of a connection. */
struct cfg_client {
    LIST_ENTRY(cfg_client) entry;
    struct ipc_conn *ipc;
    bool reloading;                  /* waits for the answer to its reload request */

    LIST_ENTRY(cfg_client) tracker;  /* while tracking */
    bool tracking;                   /* is asked before a shutdown */
    enum cfg_vote vote;              /* in the negotiation that is running */
};

/* Multicasts that this node shuts down. 0, or -1 when there is no room. */
int cfg_shutdown_send(void);

enum cfg_reload_state {
    CFG_RELOAD_DONE = 1,
    CFG_RELOAD_REFUSED = 2,
    CFG_RELOAD_RESOLVING = 3,  /* waits for a name server */
    CFG_RELOAD_UNRESOLVED = 4, /* has waited in vain */
};

/* Between nodes: what became of a reload on the sender. */
struct cfg_reload_report {
    proto_request header;
    struct proto_source source; /* of the reload */
    uint64_t digest;            /* of the sender's file */
    mar_u32 state;              /* enum cfg_reload_state */
};
PROTO_SIZE(struct cfg_reload_report, 48);

/* Fills in the header and multicasts. 0, or -1 when there is no room. */
int cfg_reload_report_send(struct cfg_reload_report *report);
/* Answers a client, if it waits for a reload. */
void cfg_reload_answer(struct ipc_conn *conn, cs_error_t error);
/* The members of the ring. */
size_t cfg_members(const uint32_t **ids);

/* ---- cfg_reload.c ---- */

/* That client of that node has requested a reload. Whether the keys of the encryption have changed. */
bool cfg_reload_begin(uint32_t nodeid, uint64_t conn);
void cfg_reload_reported(const struct cfg_reload_report *report, uint32_t nodeid);
/* Gives up a reload that waits for a name. */
void cfg_reload_stop(void);

/* ---- cfg_shutdown.c ---- */

void cfg_lib_try_shutdown(struct ipc_conn *conn, const void *msg, size_t size);
void cfg_lib_replyto_shutdown(struct ipc_conn *conn, const void *msg, size_t size);
void cfg_lib_trackstart(struct ipc_conn *conn, const void *msg, size_t size);
void cfg_lib_trackstop(struct ipc_conn *conn, const void *msg, size_t size);
void cfg_shutdown_client_gone(struct cfg_client *client);

#endif
