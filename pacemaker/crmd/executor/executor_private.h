/* The state of the executors, and what only the files of this sub-folder call. */
#ifndef PCMK_CRMD_EXECUTOR_PRIVATE_H
#define PCMK_CRMD_EXECUTOR_PRIVATE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/executor/executor.h"
#include "pacemaker/crmd/membership/membership.h"

/* A resource's results on one executor. */
struct rsc_history {
    char *id;
    struct lrmd_rsc_info info;
    int last_callid;
    lrmd_event_t *last, *failed;
    lrmd_event_t *moved;           /* away, and nobody has said yet that it came to rest */
    lrmd_event_t *before_demotion; /* see result_in_effect(); NULL: unknown */
    GList *recurring;              /* of lrmd_event_t, newest first */
    GHashTable *stop_params;
};

struct pending_op {
    struct lrmd_rsc_info info; /* the executor may have been told to forget the resource meanwhile */
    char *op_type, *op_key, *user_data;
    unsigned interval_ms;
    int call_id;
    long long start_time, lock_time;
    long long request_time; /* by the DC's clock; 0 = unknown */
    bool remove, cancelled;
    bool inherited;      /* from an earlier connection: only its op_key is known, and it is kept under that */
    unsigned unrecorded; /* 0: recorded in the CIB, or needs not be; else how often lrm_record_slow() waits */
    GHashTable *params;
};

/* Of a remote executor; see lrm_calls.c. */
struct exec_calls {
    GQueue sent;           /* of struct exec_call, not answered yet */
    GQueue held;           /* requests and results that wait for those answers */
    GHashTable *resources; /* id -> struct lrmd_rsc_info, or NULL if it lacks that one */
    int unnumbered; /* counts down: stands for the call id of an operation until the executor tells it */
};

struct exec_node {
    char *name; /* NULL = local */
    bool connected;
    GHashTable *history;   /* id -> struct rsc_history */
    GHashTable *pending;   /* "RSC:CALLID" -> struct pending_op */
    GHashTable *deletions; /* reference -> xmlNode request */
    struct exec_calls calls;
    struct remote_conn *remote; /* state of a remote node's connection, NULL for the local one */
    bool in_maintenance;        /* remote: last recorded maintenance state */
};

struct executor {
    lrm_answer_fn answer;
    lrm_claimed_fn claimed;
    struct exec_node *local;
    GHashTable *metadata; /* class:provider:type -> struct agent_metadata */
    GHashTable *waiting;  /* cookie -> struct lrm_waiting */
    unsigned next_cookie;

    /* the history in the CIB */
    int last_history_call;   /* the last update, 0 = none outstanding */
    GPtrArray *late_records; /* since the history was reported to the DC, until it is in the CIB */
    char *report_id;         /* of that history, see lrm_late.c; may be NULL */
    xmlNode *former_history; /* see former.c; may be NULL */

    /* remote nodes */
    GHashTable *remotes;         /* node -> struct exec_node */
    GHashTable *remote_hosts;    /* remote node -> struct remote_host, which holds its connection */
    GHashTable *remote_timers;   /* id -> struct remote_conn */
    GHashTable *remote_sessions; /* proxy session -> struct proxy_session */
    int remote_call_id;          /* last call id of a connection resource */

    GPtrArray *alerts;         /* of struct alert, NULL = none */
    struct watchdog *watchdog; /* watchdog.c */
};

/* ---- lrm_nodes.c ---- */
struct exec_node *lrm_node_new(const char *name);
struct exec_node *lrm_node_find(struct crmd *c, const char *node);
void lrm_node_free(struct exec_node *node);
struct exec_node *lrm_node_add(struct crmd *c, const char *name);
/* The local node and all remote ones. */
void lrm_foreach_node(struct crmd *c, void (*fn)(struct crmd *c, struct exec_node *node));

/* ---- lrm_resources.c ---- */
bool info_of_request(const xmlNode *data, struct lrmd_rsc_info *info);
bool lrm_ends_with_executor(struct crmd *c, const struct exec_node *node, int rc);
int rsc_of_request(struct crmd *c, struct exec_node *node, const xmlNode *data, bool may_register,
                   struct lrmd_rsc_info *info);
/* Tell the executor of the resource: 0 or negative errno. */
int lrm_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info);
/* Find or register the resource of a request: 0 or negative errno. */
int lrm_find_resource(struct crmd *c, struct exec_node *node, const xmlNode *data);

/* ---- lrm_params.c ---- */
unsigned request_param_ms(GHashTable *params, const char *name);
void event_of_request(struct exec_node *node, const xmlNode *data, const char *rsc_id, const char *class,
                      const char *op, lrmd_event_t *event);

/* ---- lrm_fake.c ---- */
void lrm_fake_result(struct crmd *c, struct exec_node *node, const xmlNode *msg, int rc, int status,
                     const char *reason);

/* ---- lrm_cancel.c ---- */
struct exec_call;
void lrm_inherit_recurring(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                           const xmlNode *list);
bool lrm_cancel_recurring(struct crmd *c, struct exec_node *node, const char *rsc_id, const char *key,
                          const xmlNode *request);
void lrm_cancel_before_probe(struct crmd *c, struct exec_node *node, const char *rsc_id);
void lrm_cancel(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info);

/* ---- lrm_execute.c ---- */
void lrm_execute_with_metadata(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                               const struct lrmd_rsc_info *info);
/* known: the CIB has it already if it must. */
void lrm_execute(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info,
                 bool known);

/* ---- lrm_pending.c ---- */
char *pending_key(const char *rsc_id, int call_id);
bool lrm_records_pending(const struct exec_node *node, const lrmd_event_t *event);
/* Operations under way, or about to begin, that change the state of their resource. */
typedef void (*lrm_pending_fn)(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                               void *arg);
void lrm_foreach_pending(struct crmd *c, struct exec_node *node, lrm_pending_fn fn, void *arg);

/* ---- lrm_dispatch.c ---- */
void lrm_dispatch(struct crmd *c, struct exec_node *node, const xmlNode *msg);

/* ---- lrm_result.c ---- */
bool lrm_may_run(const struct rsc_history *history);
bool lrm_may_be_left(const struct rsc_history *history); /* also after a failure */
void lrm_drop_pending(struct crmd *c, struct exec_node *node);
void lrm_handle_result(struct crmd *c, struct exec_node *node, const lrmd_event_t *event,
                       struct pending_op *pending);
/* Direct acknowledgement of event to (host, system); info may be NULL. */
void lrm_direct_ack(struct crmd *c, const char *to_host, const char *to_sys, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event);
bool op_failed(int rc, int status, int target_rc);
int event_target_rc(const char *key);

/* ---- lrm_delete.c ---- */
void lrm_delete(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info);
void lrm_resource_deleted(struct crmd *c, struct exec_node *node, const char *rsc_id);
void lrm_end_deletions(struct crmd *c, struct exec_node *node);     /* what they wait for is lost */
void lrm_forget_recovered_loss(struct crmd *c, const char *remote); /* that node goes into maintenance */
void lrm_reprobe(struct crmd *c, struct exec_node *node, const xmlNode *msg);
void lrm_fail(struct crmd *c, struct exec_node *node, const xmlNode *msg);

/* ---- lrm_calls.c ---- */
struct exec_call;
/* rc: the executor's, or -ENOTCONN without a reply. */
typedef void (*exec_reply_fn)(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                              const xmlNode *reply);
/* What happens when a remote executor has replied; any member may be NULL. */
struct exec_call {
    exec_reply_fn then;
    const char *rsc_id, *key;
    const xmlNode *request;
};
void exec_calls_init(struct exec_calls *calls);
void exec_calls_clear(struct exec_calls *calls);
void exec_calls_end(struct crmd *c, struct exec_node *node); /* its connection has ended */
bool exec_is_busy(const struct exec_node *node);             /* it owes a reply */
/* True if the request or the result has to wait, and comes back by lrm_dispatch() or lrm_handle_result(). */
bool exec_holds(struct crmd *c, struct exec_node *node, const xmlNode *request, const lrmd_event_t *result);
void exec_foreach_held(struct exec_node *node, void (*fn)(xmlNode *request, void *arg), void *arg);
int exec_rsc_info(struct crmd *c, struct exec_node *node, const char *rsc_id, struct lrmd_rsc_info *info);
/* These return the local executor's answer. For a remote one 0 means that call->then follows. */
int exec_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info);
int exec_unregister(struct crmd *c, struct exec_node *node, const struct exec_call *call);
int exec_run(struct crmd *c, struct exec_node *node, const lrmd_event_t *op, const struct exec_call *call);
int exec_cancel(struct crmd *c, struct exec_node *node, const struct pending_op *op,
                const struct exec_call *call);
void exec_list_recurring(struct crmd *c, struct exec_node *node, exec_reply_fn then);

/* ---- lrm_waiting.c ---- */
struct lrm_waiting {
    char *node;   /* NULL = local */
    xmlNode *msg; /* the request; NULL: no operation waits, see lrm_await_metadata() */
    struct lrmd_rsc_info info;
    long long record_due_ms; /* monotonic; if it waits for the CIB */
    bool behind;             /* it waits only for other operations of its resource */
};
void lrm_waiting_free(void *waiting);
/* Asks the agent again, and records the resource's last result once more when it has answered. */
void lrm_await_metadata(struct crmd *c, const struct exec_node *node, const struct lrmd_rsc_info *info);
/* An operation that is not begun before what is asked for with the cookie is answered. */
unsigned lrm_put_off(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                     const struct lrmd_rsc_info *info);
/* Records the operation as pending, and puts it off until the CIB has answered. */
void lrm_record_first(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                      const struct lrmd_rsc_info *info, const lrmd_event_t *event);
/* True if that is a probe, stop or demotion, and waits for earlier operations of its resource to begin. */
bool lrm_put_behind(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                    const struct lrmd_rsc_info *info);
void lrm_recorded(struct crmd *c, unsigned cookie, bool recorded); /* the answer to history_write_first() */
bool lrm_lacks_witnesses(const struct crmd *c, const xmlNode *msg);

/* ---- lrm_late.c ---- */
void lrm_late_end(struct crmd *c);
void lrm_late_note(struct crmd *c, const struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time);
void lrm_late_forget(struct crmd *c, const char *node, const char *rsc_id);

/* ---- lrm_history.c ---- */
char *op_key_text(const char *rsc, const char *op, unsigned interval_ms);
struct rsc_history *history_get(struct exec_node *node, const char *rsc_id, const struct lrmd_rsc_info *info);
void history_update(struct exec_node *node, const struct lrmd_rsc_info *info, const lrmd_event_t *event);
const lrmd_event_t *history_latest(const struct rsc_history *history);
long long history_date(const lrmd_event_t *event); /* its last-rc-change */
void history_free(void *history);
void history_drop_failure(struct rsc_history *history);
void pending_free(void *pending);
void history_write(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time);
/* The operation with that cookie waits for it. */
void history_write_first(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, unsigned cookie, unsigned timeout_s);
void history_erase(struct crmd *c, const char *node, const char *rsc_id);
/* Adds a node_state with all that is known of the node. Returns its lrm_resources. */
xmlNode *history_add_remote(struct crmd *c, struct exec_node *node, xmlNode *status);

/* ---- former.c ---- */
void former_add(const struct crmd *c, xmlNode *resources); /* those that are not there yet */

/* ---- lrm_metadata.c ---- */
struct agent_metadata;
struct agent_metadata *metadata_parse(const char *text, const char *class);
void metadata_free(void *metadata);
const struct agent_metadata *metadata_find(struct crmd *c, const struct lrmd_rsc_info *info);
void metadata_store(struct crmd *c, const struct lrmd_rsc_info *info, const char *text);
bool metadata_legacy_reload(const struct agent_metadata *metadata);
void digests_add(struct crmd *c, xmlNode *op, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                 const char *op_type, const char *feature_set);
bool class_has_params(const char *class);
/* Operation needs the agent's metadata for its digests. */
bool metadata_wanted(const char *class, const char *op);
/* The operation's own digest. */
void digest_add(const struct crmd *c, xmlNode *op, GHashTable *params);

/* ---- remote.c ---- */
bool remote_is_connection(struct crmd *c, const char *rsc_id); /* a remote connection resource known here */
bool remote_agent(const struct lrmd_rsc_info *info);           /* ocf:pacemaker:remote */
int remote_register(struct crmd *c, const struct lrmd_rsc_info *info);
void remote_unregister(struct crmd *c, const char *rsc_id);
int remote_exec(struct crmd *c, const char *rsc_id, const char *action, const char *user_data,
                unsigned interval_ms, unsigned timeout_ms, unsigned start_delay_ms, GHashTable *params);
int remote_cancel(struct crmd *c, const char *rsc_id, const char *action, unsigned interval_ms);
void remote_clear(struct crmd *c);
void remote_lost(struct crmd *c, const char *node);
void remote_answered(struct crmd *c, struct exec_node *node); /* it may owe no more replies */
void remote_still_lost(struct crmd *c, const char *name);
bool remote_is_guest(struct crmd *c, const char *name);
bool remote_ignores_results(const struct exec_node *node);
void proxy_clear(struct crmd *c);
void proxy_close_node(struct crmd *c, const char *node);

/* ---- remote_hosts.c ---- */
const char *remote_host_of(const struct crmd *c, const char *node); /* NULL: unknown */
/* A controller that still runs has reported that it is connected to that node, and not the end of that. */
bool remote_is_reported_up(const struct crmd *c, const char *node);
/* Was the node's former host lost, and has its executor, of that uptime, run since well before? */
bool remote_outlived_host(struct crmd *c, const char *node, long long uptime_s);

/* ---- alerts.c ---- */
void alerts_clear(struct crmd *c);
void alert_resource(struct crmd *c, const char *node, const lrmd_event_t *event);

/* ---- watchdog.c ---- */
struct watchdog *watchdog_new(void);
void watchdog_free(struct watchdog *watchdog);
/* Have a remote node compare stonith-watchdog-timeout with its sbd. */
void watchdog_check_remote(struct crmd *c, const char *name);
/* Its connection is about to be ended on purpose. */
void watchdog_leave_remote(struct crmd *c, const struct exec_node *node);
/* That remote node asks to be shut down. goes_down: so does its machine. */
void watchdog_remote_quits(struct crmd *c, const char *name, bool goes_down);
/* May sbd on that remote node, which is connected here, watch the CIB? */
bool watchdog_watches_cib(struct crmd *c, const char *name);
bool watchdog_knows_sbd(struct crmd *c, const char *name); /* by its record, wherever it is connected */
/* Nothing may start on that remote node, which is about to leave. NULL is the local node. */
bool watchdog_bars_remote(struct crmd *c, const char *name);
/* A resource is about to start here: a node that must not run any begins to leave instead. */
void watchdog_before_start(struct crmd *c);

#endif
