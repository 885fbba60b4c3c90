/* The state of the executors, and what only the files of this sub-folder call. */
#ifndef PCMK_CRMD_EXECUTOR_PRIVATE_H
#define PCMK_CRMD_EXECUTOR_PRIVATE_H

#ifdef PCMK_CRMD_ONE_EXECUTOR_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_EXECUTOR_PART

#include "pacemaker/crmd/executor/exec_node.h"

struct executor {
    lrm_answer_fn answer;
    const struct connection_agent *connections;
    const struct sbd_rules *sbd;
    struct exec_node *local;
    GHashTable *remotes;  /* node -> struct exec_node */
    GHashTable *metadata; /* class:provider:type -> struct agent_metadata */
    GHashTable *waiting;  /* cookie -> struct lrm_waiting */
    unsigned next_cookie;

    /* the history in the CIB */
    int last_history_call;   /* the last update, 0 = none outstanding */
    GPtrArray *late_records; /* since the history was reported to the DC, until it is in the CIB */
    char *report_id;         /* of that history, see lrm_late.c; may be NULL */
    xmlNode *former_history; /* see former.c; may be NULL */

    GHashTable *recent_failures; /* resource -> monotonic time, see recent_failures.c */

    bool has_asked_dc; /* since the last tick of forgotten.c */

    GHashTable *checks; /* id -> struct health_check; NULL: the configuration names none */
    enum { CHECKS_READ_DONE, CHECKS_READ_UNDER_WAY, CHECKS_READ_OUTDATED } checks_read;

    GPtrArray *alerts; /* of struct alert, NULL = none */
};

/* ---- recent_failures.c ---- */
unsigned recent_failure_age_ms(const struct crmd *c, const char *rsc_id); /* 0: none is known */

/* ---- lrm_nodes.c ---- */
struct exec_node *lrm_node_new(const char *name);
void lrm_node_free(struct exec_node *node);
bool lrm_is_connection(struct crmd *c, const char *rsc_id); /* a remote connection resource known here */

/* ---- forgotten.c ---- */
void forgotten_release(struct crmd *c, struct exec_node *node); /* the whole node is cleaned up */

/* ---- health_checks.c ---- */
GHashTable *given_checks_new(void);
void checks_before_operation(struct crmd *c, struct exec_node *node, const lrmd_event_t *op);
void checks_update(struct crmd *c, struct exec_node *node);              /* for all its starts and monitors */
void checks_add_record(const struct exec_node *node, xmlNode *resource); /* to that <lrm_resource> */
void checks_record_late(struct crmd *c); /* the DC has stored the history that we reported */

/* ---- lrm_resources.c ---- */
bool info_is_connection(const struct lrmd_rsc_info *info); /* ocf:pacemaker:remote */
bool info_of_request(const xmlNode *data, struct lrmd_rsc_info *info);
bool lrm_ends_with_executor(struct crmd *c, const struct exec_node *node, int rc);
int rsc_of_request(struct crmd *c, struct exec_node *node, const xmlNode *data, bool may_register,
                   struct lrmd_rsc_info *info);
/* Tell the executor of the resource: 0 or negative errno. */
int lrm_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info);
/* Find or register the resource of a request: 0 or negative errno. */
int lrm_find_resource(struct crmd *c, struct exec_node *node, const xmlNode *data);

/* ---- lrm_params.c ---- */
enum pcmk_task request_task(const xmlNode *msg);
unsigned request_param_ms(GHashTable *params, const char *name);
void event_of_request(struct exec_node *node, const xmlNode *data, const char *rsc_id, const char *class,
                      const char *op, lrmd_event_t *event);

/* ---- lrm_fake.c ---- */
void lrm_fake_result(struct crmd *c, struct exec_node *node, const xmlNode *msg, int rc, int status,
                     const char *reason);

/* ---- lrm_cancel.c ---- */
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
/* Direct acknowledgement of event to (host, system); info may be NULL. */
void lrm_direct_ack(struct crmd *c, const char *to_host, const char *to_sys, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event);
bool op_failed(int rc, int status, int target_rc);
int event_target_rc(const char *key);

/* ---- lrm_delete.c ---- */
void lrm_delete(struct crmd *c, struct exec_node *node, const xmlNode *msg, const struct lrmd_rsc_info *info);
void lrm_resource_deleted(struct crmd *c, struct exec_node *node, const char *rsc_id);
void lrm_end_deletions(struct crmd *c, struct exec_node *node); /* what they wait for is lost */
void lrm_reprobe(struct crmd *c, struct exec_node *node, const xmlNode *msg);
void lrm_fail(struct crmd *c, struct exec_node *node, const xmlNode *msg);

/* ---- lrm_calls.c ---- */
void exec_calls_init(struct exec_calls *calls);
void exec_calls_clear(struct exec_calls *calls);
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
void exec_health(struct crmd *c, struct exec_node *node, const char *rsc_id, const char *url,
                 unsigned timeout_ms);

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
void history_update(struct exec_node *node, const struct lrmd_rsc_info *info, const lrmd_event_t *event);
long long history_date(const lrmd_event_t *event); /* its last-rc-change */
void history_free(void *history);
void history_drop_failure(struct rsc_history *history);
void pending_free(void *pending);
void history_write(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time);
/* The operation with that cookie waits for it. */
void history_write_first(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, unsigned cookie, unsigned timeout_s);

/* ---- former.c ---- */
void former_add(const struct crmd *c, xmlNode *resources); /* those that are not there yet */

/* ---- lrm_metadata.c ---- */
struct agent_metadata *metadata_parse(const char *text, const char *class);
void metadata_free(void *metadata);
bool metadata_legacy_reload(const struct agent_metadata *metadata);
void digests_add(struct crmd *c, xmlNode *op, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                 const char *feature_set);
bool class_has_params(const char *class);
/* Operation needs the agent's metadata for its digests. */
bool metadata_wanted(const char *class, enum pcmk_task task);
/* The operation's own digest. */
void digest_add(const struct crmd *c, xmlNode *op, GHashTable *params);

/* ---- alerts.c ---- */
void alerts_clear(struct crmd *c);
void alert_resource(struct crmd *c, const char *node, const lrmd_event_t *event);

#endif
