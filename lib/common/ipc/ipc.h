/* Local IPC of the pacemaker daemons, both ends (messaging.md §1). GLib main loop on the server side;
 * a client may live in a main loop or poll by itself. */
#ifndef PCMK_IPC_H
#define PCMK_IPC_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>
#include <libxml/tree.h>

#define IPC_FLAG_COMPRESSED      0x00000001u
#define IPC_FLAG_PROXIED         0x00000100u
#define IPC_FLAG_CLIENT_RESPONSE 0x00000200u
#define IPC_FLAG_SERVER_EVENT    0x00010000u
#define IPC_FLAG_PROXIED_RELAY   0x00040000u

/* ---- server ---- */

typedef struct ipc_server ipc_server_t;

/* A connected client. Fields are read-only for the daemon unless noted. */
typedef struct ipc_client {
    char *id;                   /* random UUID */
    char *name;                 /* set by the daemon through ipc_client_set_name(), or NULL */
    char *user;                 /* login name of uid, "#unprivileged" when unknown */
    uid_t uid;
    gid_t gid;
    pid_t pid;                  /* 0 when unknown */
    bool privileged;            /* root or the daemon user */
    bool proxied;               /* set once a request carried IPC_FLAG_PROXIED: responses become events */
    unsigned queue_limit;       /* daemon may set: events that may wait before eviction (0 = default 500) */
    bool stays_while_reading;   /* daemon may set: not evicted even then, if it has read some of them */
    ipc_server_t *server;
    void *data;                 /* daemon's own; freed by the daemon in closed() */
    struct ipc_client_private *priv;
} ipc_client_t;

typedef struct {
    /* 0 or negative errno to refuse; may be NULL */
    int (*accept)(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid);
    void (*connected)(ipc_client_t *client);                       /* may be NULL */
    /* One request. msg NULL = unparsable (daemon answers ack/nack with CRM_EX_PROTOCOL or drops it).
     * The message belongs to the caller and is freed after the call. */
    void (*request)(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg);
    void (*closed)(ipc_client_t *client);                          /* may be NULL; client is freed after */
} ipc_server_ops_t;

/* Start serving; NULL and *rc (negative errno) on failure. */
ipc_server_t *ipc_server_new(const char *service, bool high_priority,
                             const ipc_server_ops_t *ops, void *data, int *rc);
void ipc_server_free(ipc_server_t *server);      /* disconnects all clients */
void ipc_server_stop_accepting(ipc_server_t *server);
void *ipc_server_data(const ipc_server_t *server);
const char *ipc_server_name(const ipc_server_t *server);
ipc_client_t *ipc_server_find(const ipc_server_t *server, const char *client_id);
void ipc_server_foreach(ipc_server_t *server, void (*fn)(ipc_client_t *, void *), void *arg);
void ipc_client_set_name(ipc_client_t *client, const char *name);
void ipc_client_disconnect(ipc_client_t *client);

/* Exactly one response per request that carries IPC_FLAG_CLIENT_RESPONSE (a proxied client gets it as event).
 */
int ipc_respond(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *msg);
/* The same; the client gets instead (NULL: a nack) when msg is larger than it can receive: -EMSGSIZE. */
int ipc_respond_or(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *msg,
                   const xmlNode *instead);
/* Queue an event; evicts a client that does not read (messaging.md §1.7). */
int ipc_send_event(ipc_client_t *client, const xmlNode *msg);
/* <name function= line= status=/>, only if flags carry IPC_FLAG_CLIENT_RESPONSE; name "ack" or "nack". */
void ipc_ack(ipc_client_t *client, uint32_t id, uint32_t flags, const char *name, int status);
/* An ack in any case, with ipc-protocol-version when it is not NULL (attrd). */
void ipc_ack_full(ipc_client_t *client, uint32_t id, uint32_t flags, const char *name, int status,
                  const char *protocol_version);
/* Bytes that the largest message to the client may have after compression; SIZE_MAX: no matter how many. */
size_t ipc_client_limit(const ipc_client_t *client);
/* Stamp acl_target and the legacy field (e.g. "crm_user") on a request (§1.5); returns the effective user. */
const char *ipc_stamp_user(ipc_client_t *client, xmlNode *msg, const char *legacy_field);

/* ---- client ---- */

typedef struct ipc_conn ipc_conn_t;

typedef struct {
    void (*event)(ipc_conn_t *conn, xmlNode *msg, void *arg);     /* msg freed after the call */
    void (*closed)(ipc_conn_t *conn, void *arg);                  /* peer went away; conn still to be freed */
    void (*response)(ipc_conn_t *conn, xmlNode *msg, void *arg);  /* to ipc_ask(); NULL: event() gets it */
} ipc_conn_ops_t;

/* A slow daemon has not failed, so a client waits well beyond the time in which pacemakerd replaces one that
 * hangs. The limit is for a pacemakerd that hangs too. Only a caller that tries again, or that ends a report
 * without the daemon's part, waits for one attempt. A call without a limit needs another end. */
#define IPC_PATIENCE_MS 120000
#define IPC_NO_LIMIT 0
#define IPC_ATTEMPT_MS 5000

/* Connect and check the server's credentials. buffer: minimum bytes wanted, 0 = default.
 * NULL and *rc: -ECONNREFUSED not running, -EACCES, -ECONNABORTED not our daemon, -ETIME no answer. */
ipc_conn_t *ipc_connect(const char *service, size_t buffer, const ipc_conn_ops_t *ops, void *arg, int *rc);
/* The same, with limit_ms in the place of IPC_PATIENCE_MS. */
ipc_conn_t *ipc_connect_within(int limit_ms, const char *service, size_t buffer, const ipc_conn_ops_t *ops,
                               void *arg, int *rc);
/* An attached connection that never makes its owner wait, and so is not for ipc_call(). Requests are queued
 * until the server has accepted it, and ipc_disconnect() drops those. A later refusal calls closed(). */
ipc_conn_t *ipc_open(const char *service, const ipc_conn_ops_t *ops, void *arg, int *rc);
/* The process that serves, if it is ours to trust: does it answer within limit_ms? 0, or -EAGAIN,
 * with its id in *pid and its user in *uid; or another errno of ipc_connect(). After -EAGAIN the request
 * stays in *waiting (at first NULL), and the next call waits for the answer to that one. */
int ipc_probe(const char *service, ipc_conn_t **waiting, int limit_ms, pid_t *pid, uid_t *uid);
/* Is there a process that serves this name already? */
bool ipc_is_served(const char *service);
void ipc_disconnect(ipc_conn_t *conn);                 /* frees; no closed() callback */
int ipc_conn_attach(ipc_conn_t *conn); /* dispatch events from the default GLib main context */
int ipc_conn_fd(const ipc_conn_t *conn);               /* poll for input, then ipc_conn_dispatch() */
int ipc_conn_dispatch(ipc_conn_t *conn); /* all pending events; -ENOTCONN when the peer is gone */
bool ipc_conn_alive(const ipc_conn_t *conn);
/* Send without waiting for a response (flags without CLIENT_RESPONSE). 0 or negative errno. What finds no
 * room in the buffer is queued if the connection is attached; any other waits for room. */
int ipc_send(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags);
/* The same, for a request that makes the earlier ones of this function needless if they are still queued. */
int ipc_send_latest(ipc_conn_t *conn, const xmlNode *msg);
/* As ipc_send(), for a request that must ask for a reply. It comes as an event, as do all later ones. */
int ipc_ask(ipc_conn_t *conn, const xmlNode *msg);
/* Send with CLIENT_RESPONSE and wait; timeout_ms may be IPC_NO_LIMIT. *reply (may be NULL pointer) is the
 * caller's. */
int ipc_call(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags, int timeout_ms, xmlNode **reply);

#endif
