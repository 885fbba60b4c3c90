/* Client of the executor (executor.md §2; messaging.md §3.7, §8): the local one over IPC or a
 * remote one over TLS. Used by the controller, crm_resource and tests. GLib main loop.
 *
 * Also lists agents and reads their metadata: in this protocol that is the client's own work (§9).
 * Functions return 0 (lrmd_exec: the call id, > 0) or a negative errno unless said otherwise. */
#ifndef LRMD_CLIENT_H
#define LRMD_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <glib.h>
#include <libxml/tree.h>

#include "lib/common/task.h"

#define LRMD_PROTOCOL_VERSION "1.2"

/* Call options (lrmd_callopt). */
#define LRMD_OPT_NONE                0u
#define LRMD_OPT_NOTIFY_ORIG_ONLY    2u    /* exec: result event to this client only */
#define LRMD_OPT_DROP_RECURRING      3u    /* register: cancel our recurring operations when we disconnect */
#define LRMD_OPT_NOTIFY_CHANGES_ONLY 4u    /* recurring: first result and changes only */

typedef struct lrmd_client lrmd_client_t;

enum lrmd_event_type {
    LRMD_EVENT_REGISTER,      /* rsc_id was registered */
    LRMD_EVENT_UNREGISTER,    /* rsc_id was removed */
    LRMD_EVENT_EXEC_COMPLETE, /* result of an operation (all fields) */
    LRMD_EVENT_DISCONNECT, /* connection lost; the client object stays, lrmd_connect() may be called again */
    LRMD_EVENT_CONNECT,    /* end of lrmd_connect_async(): connection_rc */
    LRMD_EVENT_POKE,       /* answer to lrmd_poke() */
    LRMD_EVENT_NEW_CLIENT, /* somebody else connected */
    LRMD_EVENT_REPLY,      /* xml is the reply to the oldest request of a pipelined client */
    LRMD_EVENT_HEALTH,     /* xml has what the health check of rsc_id has found (health_check.h) */
};

/* One event; everything is valid only during the callback. Strings may be NULL.
 * For EXEC_COMPLETE this is the one form of a result outside the executor; the controller uses it, too. */
typedef struct {
    enum lrmd_event_type type;
    const char *node;             /* as given to lrmd_client_new_remote(), NULL for the local executor */
    const char *rsc_id;
    const char *op_type;          /* action as requested */
    enum pcmk_task task;          /* what op_type names */
    const char *user_data;        /* transition key given to lrmd_exec() */
    int call_id;                  /* of the (latest merged) lrmd_exec() */
    int connection_rc;            /* LRMD_EVENT_CONNECT: 0 or negative errno */
    const char *executor_life;    /* LRMD_EVENT_CONNECT: the same while that process runs; Debian's: NULL */
    const char *start_state;      /* LRMD_EVENT_CONNECT: its PCMK_node_start_state, or NULL */
    long long uptime_s;           /* LRMD_EVENT_CONNECT: how long it has run; 0: not told */
    long long sbd_ms;             /* LRMD_EVENT_CONNECT: timeout of its sbd; 0: none runs; -1: not told */
    int sbd_disk;                 /* LRMD_EVENT_CONNECT: 1 if that sbd has a disk, 0 if not; -1: not told */
    int rc;                       /* LRMD_EVENT_REGISTER.. : lrmd_rc; exec: enum ocf_exit */
    int status;                   /* enum exec_status */
    unsigned timeout_ms;
    unsigned interval_ms;
    unsigned start_delay_ms;
    bool rsc_deleted;
    long long run_time;           /* epoch seconds, 0 = not applicable */
    long long rcchange_time;      /* epoch seconds, 0 = never changed */
    unsigned exec_time_ms;
    unsigned queue_time_ms;
    const char *exit_reason;      /* also of LRMD_EVENT_CONNECT: why TLS failed */
    const char *output;
    const char *words;            /* of a failure: the agent's last lines, escaped (agent_output.h) */
    GHashTable *params;           /* char * -> char *; parameters as passed, NULL for other events */
    const xmlNode *xml;           /* the notification itself, NULL for CONNECT and DISCONNECT */
} lrmd_event_t;

/* An lrmd_rsc_exec notification as event; what it points to is msg's, but for params: the caller's. */
void lrmd_event_read(lrmd_event_t *event, const xmlNode *msg);
/* Copy that outlives the callback, without output. */
lrmd_event_t *lrmd_event_keep(const lrmd_event_t *event);
void lrmd_event_free(void *kept);

typedef void (*lrmd_event_fn)(lrmd_client_t *client, const lrmd_event_t *event, void *arg);

/* A client of the local executor, not yet connected. event may be NULL. */
lrmd_client_t *lrmd_client_new(lrmd_event_fn event, void *arg);
/* PCMK_remote_port, or 3121: where pacemaker-remoted listens, and where a connection without a port goes. */
int lrmd_default_port(void);
/* A client of pacemaker-remoted on server:port (0 = lrmd_default_port()), called node in events. */
lrmd_client_t *lrmd_client_new_remote(const char *node, const char *server, int port, lrmd_event_fn event,
                                      void *arg);
void lrmd_client_free(lrmd_client_t *client); /* disconnects; NULL allowed; not from inside its callback */

/* Connect and register as name, waiting. timeout_ms: remote connection and handshake (0 = 10000). */
int lrmd_connect(lrmd_client_t *client, const char *name, unsigned timeout_ms);
/* Remote clients: the same without waiting; ends with LRMD_EVENT_CONNECT. Local clients connect at once and
 * get the event before the call returns. */
int lrmd_connect_async(lrmd_client_t *client, const char *name, unsigned timeout_ms);
/* A remote client's requests no longer wait: they return 0 and nothing else, and LRMD_EVENT_REPLY follows. */
void lrmd_set_pipelined(lrmd_client_t *client);
void lrmd_disconnect(lrmd_client_t *client);               /* no event */
bool lrmd_connected(const lrmd_client_t *client);

/* A resource and its agent. */
struct lrmd_rsc_info {
    char *id, *class, *provider, *type;                    /* provider NULL when the class has none */
};
struct lrmd_rsc_info lrmd_rsc_info_copy(const struct lrmd_rsc_info *info);
/* From the reply to lrmd_get_rsc_info(); its lrmd_rc, or -EBADMSG. */
int lrmd_rsc_info_read(struct lrmd_rsc_info *info, const char *rsc_id, const xmlNode *reply);
void lrmd_rsc_info_clear(struct lrmd_rsc_info *info);      /* frees what it holds */

int lrmd_register_rsc(lrmd_client_t *client, const char *rsc_id, const char *standard, const char *provider,
                      const char *type, unsigned options);
/* -EINPROGRESS: an operation is in flight. */
int lrmd_unregister_rsc(lrmd_client_t *client,
                        const char *rsc_id);
/* -ENODEV unknown. */
int lrmd_get_rsc_info(lrmd_client_t *client, const char *rsc_id, struct lrmd_rsc_info *info);
/* What only Quorate's executor reads of a request to run an action. */
struct lrmd_exec_notes {
    const char *private_names;    /* as in svc_request_t */
    unsigned failed_ago_ms;       /* since the resource's last failure on any node; 0: none is known */
};
void lrmd_exec_notes_write(xmlNode *data, const struct lrmd_exec_notes *notes);
/* Run action; params char * -> char * (may be NULL, stays the caller's). Returns the call id. */
int lrmd_exec(lrmd_client_t *client, const char *rsc_id, const char *action, const char *user_data,
              unsigned interval_ms, unsigned timeout_ms, unsigned start_delay_ms, unsigned options,
              GHashTable *params, const struct lrmd_exec_notes *notes);
/* -EOPNOTSUPP: none. */
int lrmd_cancel(lrmd_client_t *client, const char *rsc_id, const char *action,
                unsigned interval_ms);
int lrmd_exec_alert(lrmd_client_t *client, const char *alert_id, const char *path, unsigned timeout_ms,
                    GHashTable *params);
int lrmd_poke(lrmd_client_t *client); /* keep-alive; never waits on a remote connection */
/* Hand stonith-watchdog-timeout to a remote executor for its own check; never answered. */
int lrmd_check_watchdog(lrmd_client_t *client, const char *watchdog_timeout);
/* Only for Quorate's executor. The number of resources that may be active there, and for which this client
 * has requested nothing. With the action "monitor", each of them that is active is reported as the result
 * of a probe. "delete" releases them, and NULL only counts. */
int lrmd_forgotten(lrmd_client_t *client, const char *action);
/* Only for Quorate's executor. Sets the resource's health check until this client leaves; url NULL removes
 * it. */
int lrmd_set_health_check(lrmd_client_t *client, const char *rsc_id, const char *url, unsigned timeout_ms);

typedef struct {
    char *rsc_id, *action;
    unsigned interval_ms, timeout_ms;
} lrmd_recurring_t;
/* Recurring operations of rsc_id (NULL = all). *list: GPtrArray of lrmd_recurring_t, freed with
 * g_ptr_array_unref(). */
int lrmd_get_recurring(lrmd_client_t *client, const char *rsc_id, GPtrArray **list);

/* ---- IPC proxy of a remote node (executor.md §13.1) ---- */

/* Announce ourselves as IPC provider at the next connect; proxy gets each lrmd_ipc_proxy element (freed
 * after). */
typedef void (*lrmd_proxy_fn)(lrmd_client_t *client, xmlNode *msg, void *arg);
void lrmd_set_proxy(lrmd_client_t *client, lrmd_proxy_fn proxy, void *arg);
/* Send an lrmd_ipc_proxy element to the remote executor without waiting. */
int lrmd_forward(lrmd_client_t *client, const xmlNode *proxy_msg);

#endif
