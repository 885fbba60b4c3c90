/* An executor with its operations and results, as the sub-folders executor, watchdog and remote share it.
 * Later sub-folders use executor.h. */
#ifndef PCMK_CRMD_EXEC_NODE_H
#define PCMK_CRMD_EXEC_NODE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/executor/executor.h"
#include "pacemaker/crmd/membership/membership.h"

/* What the latest monitor has found since any other operation; see lrm_note_finding(). */
enum finding { FOUND_NOTHING, FOUND_STOPPED, FOUND_FAILED, FOUND_STARTED, FOUND_PROMOTED };

/* A resource's results on one executor. */
struct rsc_history {
    char *id;
    struct lrmd_rsc_info info;
    int last_callid;
    lrmd_event_t *last, *failed;
    bool has_recovered; /* it was started or promoted since that failure */
    enum finding found;
    lrmd_event_t *moved;           /* away, and nobody has said yet that it came to rest */
    lrmd_event_t *before_demotion; /* see result_in_effect(); NULL: unknown */
    GList *recurring;              /* of lrmd_event_t, newest first */
    GHashTable *stop_params;
};

struct pending_op {
    struct lrmd_rsc_info info; /* the executor may have been told to forget the resource meanwhile */
    char *op_type, *op_key, *user_data;
    enum pcmk_task task; /* what op_type names */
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

/* A migration of a remote node's connection to another host. */
enum takeover { TAKEOVER_NONE, TAKEOVER_EXPECTED, TAKEOVER_COMPLETE };

struct exec_node {
    char *name; /* NULL = local */
    bool connected;
    GHashTable *history;   /* id -> struct rsc_history */
    GHashTable *pending;   /* "RSC:CALLID" -> struct pending_op */
    GHashTable *deletions; /* reference -> xmlNode request */
    struct exec_calls calls;
    bool has_forgotten; /* see forgotten.c */
    GHashTable *checks; /* id -> the health check that it was given; see health_checks.c */

    /* of a remote node; the sub-folder remote sets them */
    struct remote_conn *remote; /* the state of its connection; NULL for the local node */
    enum takeover takeover;
    bool is_quorate;     /* its executor is Quorate's */
    bool guest;          /* by the last start: the node lives in a resource of the cluster */
    bool in_maintenance; /* as last recorded */
};

/* ---- what later sub-folders plug in ---- */

/* The pseudo agent ocf:pacemaker:remote, whose resources are the connections to remote nodes. */
struct connection_agent {
    int (*add)(struct crmd *c, const struct lrmd_rsc_info *info);
    void (*remove)(struct crmd *c, const char *rsc_id);
    /* The call id, or a negative errno. */
    int (*run)(struct crmd *c, const lrmd_event_t *op);
    int (*cancel)(struct crmd *c, const struct pending_op *op);
    void (*answered)(struct crmd *c, struct exec_node *node); /* that executor may owe no more replies */
    void (*lost)(struct crmd *c, const char *node);
    void (*still_lost)(struct crmd *c, const char *node); /* a request has found no connection */
};

/* What sbd means for starts and cleanups. */
struct sbd_rules {
    /* Nothing may start on that remote node, which is about to leave. NULL is the local node. */
    bool (*bars_remote)(struct crmd *c, const char *name);
    /* A resource is about to start here: a node that must not run any begins to leave instead. */
    void (*before_start)(struct crmd *c);
    /* May sbd on that remote node, which is connected here, watch the CIB? */
    bool (*watches_cib)(struct crmd *c, const char *name);
    bool (*knows_sbd)(struct crmd *c, const char *name); /* by its record, wherever it is connected */
};

/* ---- lrm_nodes.c ---- */
void lrm_use_connection_agent(struct crmd *c, const struct connection_agent *agent);
void lrm_use_sbd_rules(struct crmd *c, const struct sbd_rules *rules);
struct exec_node *lrm_local(const struct crmd *c);
GHashTable *lrm_remotes(const struct crmd *c); /* name -> struct exec_node */
struct exec_node *lrm_node_find(struct crmd *c, const char *node);
struct exec_node *lrm_node_add(struct crmd *c, const char *name);
/* The local node and all remote ones. */
void lrm_foreach_node(struct crmd *c, void (*fn)(struct crmd *c, struct exec_node *node));
bool lrm_is_guest(struct crmd *c, const char *name);
/* Results that a former host's operations still produce after the connection moved. */
bool lrm_ignores_results(const struct exec_node *node);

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
void exec_calls_end(struct crmd *c, struct exec_node *node); /* its connection has ended */
bool exec_is_busy(const struct exec_node *node);             /* it owes a reply */
void exec_list_recurring(struct crmd *c, struct exec_node *node, exec_reply_fn then);
void exec_forgotten(struct crmd *c, struct exec_node *node, const char *action, exec_reply_fn then);

/* ---- forgotten.c ---- */
/* The history of that executor is empty, and the DC will probe what is configured. */
void forgotten_count(struct crmd *c, struct exec_node *node);

/* ---- lrm_cancel.c ---- */
void lrm_inherit_recurring(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                           const xmlNode *list);

/* ---- lrm_result.c ---- */
void lrm_drop_pending(struct crmd *c, struct exec_node *node);
void lrm_handle_result(struct crmd *c, struct exec_node *node, const lrmd_event_t *event,
                       struct pending_op *pending);

/* ---- lrm_may_run.c ---- */
/* Which of a resource's results count. */
enum run_evidence {
    BY_LAST_SUCCESS,   /* of the operations that do not recur */
    BY_FAILURES_TOO,   /* also a later failure or monitor, as the status does */
    BY_LATEST_FINDING, /* only the latest result, and only if it is a monitor that has found the service */
};
void lrm_note_finding(struct rsc_history *history, const lrmd_event_t *result);
bool lrm_may_run(const struct rsc_history *history, enum run_evidence evidence);
bool lrm_any_may_run(const struct exec_node *node, enum run_evidence evidence);

/* ---- lrm_delete.c ---- */
void lrm_forget_recovered_loss(struct crmd *c, const char *remote); /* that node goes into maintenance */

/* ---- lrm_history.c ---- */
struct rsc_history *history_get(struct exec_node *node, const char *rsc_id, const struct lrmd_rsc_info *info);
const lrmd_event_t *history_latest(const struct rsc_history *history);
void history_erase(struct crmd *c, const char *node, const char *rsc_id);
/* Adds a node_state with all that is known of the node. Returns its lrm_resources. */
xmlNode *history_add_remote(struct crmd *c, struct exec_node *node, xmlNode *status);

/* ---- lrm_metadata.c ---- */
struct agent_metadata;
const struct agent_metadata *metadata_find(struct crmd *c, const struct lrmd_rsc_info *info);
void metadata_store(struct crmd *c, const struct lrmd_rsc_info *info, const char *text);

#endif
