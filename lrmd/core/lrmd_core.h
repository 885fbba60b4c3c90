/* The executor's core: pure. Resources, their queues of operations, recurring operations, cancellation, and
 * what is told to whom (executor.md §2-§5, §10).
 *
 * Events in: requests of clients, ends of executions, expired timers, lost connections.
 * Effects out: the functions of lrmd_core_ops, called while an event is handled. Times come from now(). */
#ifndef LRMD_CORE_H
#define LRMD_CORE_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>

#include "lrmd/core/search.h"
#include "lib/services/services.h"

/* Bounds on what clients can make us keep. */
#define LRMD_RESOURCES_MAX 100000u
#define LRMD_QUEUE_MAX 10000u            /* operations of one resource */
#define LRMD_PARAMS_MAX 10000u           /* parameters of one operation */

typedef struct lrmd_core lrmd_core_t;
typedef struct lrmd_rsc lrmd_rsc_t;

/* One operation. Read-only for the shell, but for data. */
typedef struct lrmd_op {
    lrmd_rsc_t *rsc;
    int call_id;
    char *client_id;                     /* who asked */
    char *user_data;                     /* or NULL */
    unsigned options;                    /* LRMD_OPT_* */
    char *action;
    unsigned interval_ms;
    unsigned timeout_ms;                 /* of this execution */
    unsigned asked_timeout_ms;
    unsigned start_delay_ms;
    GHashTable *params;
    char *private_names;                 /* as in svc_request_t */

    struct lrmd_call call;               /* while it executes: what the shell is to run now */
    search_t *search;                    /* chooses those calls; NULL for a fence device */
    bool is_unasked;                     /* the probe of a forgotten resource; only a finding is reported */

    svc_result_t result;                 /* the last one */

    bool executing;                      /* handed to execute() */
    bool blocked;                        /* due, but another operation of the resource is executing */
    bool cancelled;
    bool repeated;                       /* a start that is run again until its check succeeds */
    bool delayed;                        /* the timer is its start delay */
    bool is_hinted;                      /* a hint came after this run of a monitor had begun */
    bool has_waited;                     /* a start whose wait for its health check is over */
    bool notified;                       /* since the last merge */
    int notified_rc, notified_status;

    long long queued_ms, first_start_ms; /* monotonic */
    long long started_ms;                /* monotonic; 0 = not through the queue */
    long long ended_ms;
    long long due_ms;                    /* monotonic; of the next run of a recurring operation */
    long long run_time;                  /* epoch seconds, 0 = not through the queue */
    long long rcchange_time;             /* epoch seconds, 0 = never */
    void *data;                          /* the shell's: what executes it */
} lrmd_op_t;

struct lrmd_rsc {
    lrmd_core_t *core;
    char *id, *standard, *provider, *type;   /* provider NULL when it has none */
    bool fencing;                            /* class stonith */
    unsigned options;                        /* of the registration */
    char *asker;                             /* the client that has last requested an operation, or NULL */
    bool deleted;                            /* unregistered; kept until its last execution has ended */
    long long failed_ms;                     /* monotonic; of its last failure, 0 = none since a cleanup */
    long long failed_anywhere_ms;            /* the same on any node, as far as the controller knows */
    lrmd_op_t *active;                       /* came through the queue and executes */
    GQueue pending;                          /* lrmd_op_t, first come first served */
    GList *recurring;                        /* lrmd_op_t, executed at least once */
    svc_result_t probe;                      /* class stonith: answer to a probe */
};

typedef struct {
    /* Send msg to that client, or to everybody with a name (client_id NULL). */
    void (*notify)(void *arg, const char *client_id, const xmlNode *msg);
    /* Start the operation's call; must end with lrmd_core_ended(), never from inside this function. */
    void (*execute)(void *arg, lrmd_op_t *op);
    /* Stop executing now, without lrmd_core_ended(). */
    void (*abort)(void *arg, lrmd_op_t *op);
    /* (Re)start or stop the operation's one timer; expiry is lrmd_core_timer(). */
    void (*arm)(void *arg, lrmd_op_t *op, unsigned ms);
    void (*disarm)(void *arg, lrmd_op_t *op);
    /* Call lrmd_core_run() soon, after the current event. */
    void (*wake)(void *arg);
    long long (*now_ms)(void *arg);      /* monotonic */
    long long (*epoch)(void *arg);       /* seconds */
    value_store_save_fn save_values;
    /* The operation is about to be freed. May be NULL. */
    void (*retire)(void *arg, lrmd_op_t *op);
    const struct checks_ops *checks;     /* checks.h; NULL if the shell never sets a check */
} lrmd_core_ops_t;

lrmd_core_t *lrmd_core_new(const lrmd_core_ops_t *ops, void *arg);
void lrmd_core_free(lrmd_core_t *core);                      /* cancels everything, telling nobody */
/* Takes a record that an earlier executor has saved. 0 or -EBADMSG. */
int lrmd_core_load_values(lrmd_core_t *core, const xmlNode *record);

/* ---- requests; client_id is the sender's. Each returns lrmd_rc ---- */

int lrmd_core_register(lrmd_core_t *core, const xmlNode *request);
int lrmd_core_unregister(lrmd_core_t *core, const xmlNode *request);     /* 0, -EINPROGRESS, -ENODEV */
int lrmd_core_exec(lrmd_core_t *core, const char *client_id, const xmlNode *request);   /* call id or error */
int lrmd_core_cancel(lrmd_core_t *core, const xmlNode *request);
/* The number of resources that may be active, and for which that client has requested nothing. If the request
 * says so, each is probed or released. */
int lrmd_core_forgotten(lrmd_core_t *core, const char *client_id, const xmlNode *request);
/* Fill in reply. */
int lrmd_core_info(lrmd_core_t *core, const xmlNode *request, xmlNode *reply);
int lrmd_core_recurring(lrmd_core_t *core, const xmlNode *request, xmlNode *reply);
/* The lrmd_rsc element of a request, NULL when there is none. */
const xmlNode *lrmd_request_rsc(const xmlNode *request);

/* ---- events ---- */

void lrmd_core_run(lrmd_core_t *core);                       /* start what can start */
/* The result becomes the operation's: it is empty afterwards. */
void lrmd_core_ended(lrmd_op_t *op, svc_result_t *result);
void lrmd_core_timer(lrmd_op_t *op);
/* The service may have crashed, for the reason given: run its monitor early (doc/design/hints.md). */
void lrmd_core_hint(lrmd_rsc_t *rsc, const char *reason);
void lrmd_core_client_gone(lrmd_core_t *core, const char *client_id);
/* Cancel recurring operations of every resource registered to be dropped with its client (all clients gone).
 */
void lrmd_core_drop_all_recurring(lrmd_core_t *core);
/* The fencer is gone: end every operation of fence devices. */
void lrmd_core_fencer_lost(lrmd_core_t *core);

/* Whether that result would be notified, and is not what the client asked for. */
bool lrmd_op_reports_failure(const lrmd_op_t *op, const svc_result_t *result);

/* Whether a resource may be active: an operation has run for it, and no stop or probe has since shown it to
 * be stopped. Fence devices do not count. */
bool lrmd_core_has_active(const lrmd_core_t *core);

lrmd_rsc_t *lrmd_core_find(lrmd_core_t *core, const char *rsc_id);

#endif
