/* Executors, the local one and those of remote nodes: operations, their history, agents' metadata. */
#ifndef PCMK_CRMD_EXECUTOR_H
#define PCMK_CRMD_EXECUTOR_H

#include "pacemaker/crmd/private.h"

/* A resource's results on one executor (§5.1). */
#define CLOCKS_AGREE_S 30 /* a message may be so long on its way */

struct rsc_history {
    char *id;
    struct lrmd_rsc_info info;
    int last_callid;
    lrmd_event_t *last, *failed;
    lrmd_event_t *moved; /* away, and nobody has said yet that it came to rest */
    GList *recurring;    /* of lrmd_event_t, newest first */
    GHashTable *stop_params;
};

struct pending_op {
    struct lrmd_rsc_info info; /* the executor may have been told to forget the resource meanwhile */
    char *op_type, *op_key, *user_data;
    unsigned interval_ms;
    int call_id;
    long long start_time, lock_time;
    bool remove, cancelled;
    unsigned unrecorded; /* 0: recorded in the CIB, or needs not be; else how often lrm_record_slow() waits */
    GHashTable *params;
};

struct exec_node {
    char *name; /* NULL = local */
    bool connected;
    GHashTable *history;        /* id -> struct rsc_history */
    GHashTable *cleaned;        /* the same, of what was cleaned up and may run: see lrm_check_cleaned() */
    GHashTable *pending;        /* "RSC:CALLID" -> struct pending_op */
    GHashTable *deletions;      /* reference -> xmlNode request */
    struct remote_conn *remote; /* state of a remote node's connection, NULL for the local one */
    bool in_maintenance;        /* remote: last recorded maintenance state */
};

/* ---- lrm ---- */
void lrm_init(struct crmd *c);
void lrm_clear(struct crmd *c);
struct exec_node *lrm_node_find(struct crmd *c, const char *node);
void lrm_node_free(struct exec_node *node);
void lrm_invoke(struct crmd *c, const xmlNode *msg); /* §5.3 */
struct exec_node *lrm_node_add(struct crmd *c, const char *name);
GHashTable *request_params(const xmlNode *data); /* parameters of a request; the caller's */
/* Tell the executor of the resource: 0 or negative errno. */
int lrm_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info);
/* Find or register the resource of a request: 0 or negative errno. */
int lrm_find_resource(struct crmd *c, struct exec_node *node, const xmlNode *data);
void lrm_delete(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info);
void lrm_resource_deleted(struct crmd *c, struct exec_node *node, const char *rsc_id);
void lrm_reprobe(struct crmd *c, struct exec_node *node, const xmlNode *msg);
void lrm_look_again(struct crmd *c, struct exec_node *node); /* forget all, so that the DC asks for it */
void lrm_fail(struct crmd *c, struct exec_node *node, const xmlNode *msg);
bool lrm_may_run(const struct rsc_history *history);
bool lrm_has_begun(const struct exec_node *node); /* something that may run now */
bool lrm_verify_stopped(struct crmd *c, struct exec_node *node);
void lrm_drop_pending(struct crmd *c, struct exec_node *node);
void lrm_handle_result(struct crmd *c, struct exec_node *node, const lrmd_event_t *event,
                       struct pending_op *pending);
void lrm_delete_cib_only(struct crmd *c, const xmlNode *msg); /* mode="cib" */
/* known: the CIB has it already if it must. */
void lrm_execute(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info,
                 bool known);
/* Operations under way, or about to begin, that change the state of their resource. */
typedef void (*lrm_pending_fn)(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                               void *arg);
void lrm_foreach_pending(struct crmd *c, struct exec_node *node, lrm_pending_fn fn, void *arg);
/* The local node and all remote ones. */
void lrm_foreach_node(struct crmd *c, void (*fn)(struct crmd *c, struct exec_node *node));
void lrm_record_slow(struct crmd *c); /* monitors that still have no result */
void lrm_fake_result(struct crmd *c, struct exec_node *node, const xmlNode *msg, int rc, int status,
                     const char *reason);
/* key: the transition that asks for it, or NULL */
void lrm_clear_last_failure(struct crmd *c, const char *node, const char *rsc, const char *op,
                            unsigned interval_ms, const char *key);
/* Direct acknowledgement of event to (host, system); info may be NULL. */
void lrm_direct_ack(struct crmd *c, const char *to_host, const char *to_sys, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event);
bool op_failed(int rc, int status, int target_rc);
bool op_recordable(const char *op);
int event_target_rc(const char *key);

/* ---- lrm_waiting.c ---- */
struct lrm_waiting {
    char *node;   /* NULL = local */
    xmlNode *msg; /* the request */
    struct lrmd_rsc_info info;
    long long since; /* by the wall clock */
};
void lrm_waiting_free(void *waiting);
/* An operation that is not begun before what is asked for with the cookie is answered. */
unsigned lrm_put_off(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                     const struct lrmd_rsc_info *info);
void lrm_recorded(struct crmd *c, unsigned cookie, bool recorded); /* the answer to history_write_first() */
/* A node that is cut off gets its record into the CIB as well, when the others have left, who never see it.
 * So a request that must be recorded says how many nodes there are, and is refused among fewer. */
void lrm_count_witnesses(const struct crmd *c, xmlNode *msg);
bool lrm_lacks_witnesses(const struct crmd *c, const xmlNode *msg);

/* ---- lrm_orphans.c ---- */
/* resources: of the configuration, NULL when it could not be read. */
typedef void (*lrm_configured_fn)(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                                  const char *rsc_id, const xmlNode *resources);
void lrm_ask_configured(struct crmd *c, struct exec_node *node, const xmlNode *msg, const char *rsc_id,
                        lrm_configured_fn then);
bool lrm_may_be_left(const struct rsc_history *history);
bool lrm_is_orphan(const struct exec_node *node, const char *rsc_id, const xmlNode *resources);
/* Its failure is forgotten; the answer of its agent becomes its history. 0 or negative errno. */
int lrm_probe_orphan(struct crmd *c, struct exec_node *node, const char *rsc_id);

/* The DC looks for what was cleaned up, unless it was removed from the configuration before: then we do. */
void lrm_check_cleaned(struct crmd *c);

/* ---- lrm_late.c ---- */
/* What is recorded after lrm_late_begin(), when our history was told to the DC, ... */
void lrm_late_begin(struct crmd *c, xmlNode *lrm);
void lrm_late_end(struct crmd *c);
void lrm_late_note(struct crmd *c, const struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time);
void lrm_late_forget(struct crmd *c, const char *node, const char *rsc_id, const char *user);
/* ... is recorded again when that patch has put it into the CIB. */
void lrm_late_stored(struct crmd *c, const xmlNode *patchset);

/* ---- lrm_stale.c ---- */
/* Once all our writes are answered, and check_remotes is set. */
void lrm_check_remotes(struct crmd *c);

/* ---- lrm_history.c ---- */
struct rsc_history *history_get(struct exec_node *node, const char *rsc_id, const struct lrmd_rsc_info *info);
void history_update(struct exec_node *node, const struct lrmd_rsc_info *info, const lrmd_event_t *event);
const lrmd_event_t *history_latest(const struct rsc_history *history);
void history_free(void *history);
void history_drop_failure(struct rsc_history *history);
void pending_free(void *pending);
void history_write(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time);
/* The operation with that cookie waits for it. */
void history_write_first(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, unsigned cookie);
void history_add_op(struct crmd *c, xmlNode *parent, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event, const char *origin);
/* Whole history of one executor as node_state (join confirm). */
xmlNode *history_node_state(struct crmd *c, struct exec_node *node);
void history_respell_remotes(struct crmd *c);
void history_erase(struct crmd *c, const char *node, const char *rsc_id, const char *user);

/* ---- former.c ---- */
bool former_may_run(const struct crmd *c); /* and we have not joined yet */
/* What a host's copy of the CIB knows of it; NULL: ours. done gets the host. Returns the call. */
int former_query(struct crmd *c, const char *host, core_cib_done_fn done);
void former_keep(struct crmd *c, const xmlNode *history);  /* the answer */
void former_add(const struct crmd *c, xmlNode *resources); /* those that are not there yet */
/* The CIB knew nothing, and services were found: the DC may have given us leave before it heard of them. */
bool former_overlooked(const struct crmd *c);
char *op_key_text(const char *rsc, const char *op, unsigned interval_ms);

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
void remote_still_lost(struct crmd *c, const char *name);
void remote_leaves(struct crmd *c, const char *node); /* it asks to be shut down */
bool remote_is_guest(struct crmd *c, const char *name);
/* May the node's state in the CIB have results that are true, and that only a former host has seen? */
bool remote_inherits(const struct exec_node *node, const xmlNode *state);
bool remote_ignores_results(const struct exec_node *node);
void proxy_clear(struct crmd *c);
void proxy_close_node(struct crmd *c, const char *node);
void remote_record_maintenance(struct crmd *c, const xmlNode *action);
bool remote_timer(struct crmd *c, unsigned id);
void remote_guest_down(struct crmd *c, const char *node);
void remote_fenced(struct crmd *c, const char *node);
/* In the scheduler's input: what may run on a remote node is not known before it was connected. */
void remote_mark_unseen(xmlNode *cib);
/* Else a remote node without a fencing device that is off at the start would hold up everything. */
void remote_assume_unused(struct crmd *c, const char *node);
/* ---- remote_proxy.c ---- */
bool remote_proxy_reply(struct crmd *c, const char *session, const xmlNode *msg);
void remote_state_message(struct crmd *c, const xmlNode *msg);

#endif
