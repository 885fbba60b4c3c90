/* Executors, the local one and those of remote nodes: operations and their history, and alert agents. */
#ifndef PCMK_CRMD_EXECUTOR_H
#define PCMK_CRMD_EXECUTOR_H

#include "pacemaker/crmd/base/base.h"

/* Takes an answer to whoever made a request: the DC or a client, on this node or another. An answer for the
 * local transition engine is processed before the function returns. */
typedef void (*lrm_answer_fn)(struct crmd *c, xmlNode *msg);

void lrm_init(struct crmd *c, lrm_answer_fn answer);
void lrm_clear(struct crmd *c);

/* ---- the local executor ---- */
void lrm_connected(struct crmd *c);
/* The parameters that the agents known here declare as private, as secret_name() takes them; the caller's. */
GHashTable *metadata_private_names(struct crmd *c);
bool lrm_verify_stopped(struct crmd *c);
void lrm_disconnected(struct crmd *c);
bool lrm_is_acting(const struct crmd *c); /* an operation other than a monitor is under way */
bool lrm_has_begun(const struct crmd *c); /* something that may run now */

/* ---- requests ---- */
void lrm_invoke(struct crmd *c, const xmlNode *msg); /* §5.3 */
bool lrm_wants_pending(const char *setting);         /* by an action's record-pending, which may be NULL */
/* An administrator (who: user and node) vouches that the resource is not active on that offline node. */
typedef void (*lrm_vouched_fn)(struct crmd *c, const char *rsc, const char *node, const char *who);
void lrm_delete_cib_only(struct crmd *c, const xmlNode *msg, lrm_vouched_fn vouched); /* mode="cib" */
/* key: the transition that asks for it, or NULL */
void lrm_clear_last_failure(struct crmd *c, const char *node, const char *rsc, const char *op,
                            unsigned interval_ms, const char *key);
/* A node that is cut off gets its record into the CIB as well, when the others have left, who never see it.
 * So a request that must be recorded says how many nodes there are, and is refused among fewer. */
void lrm_count_witnesses(const struct crmd *c, xmlNode *msg);
GHashTable *request_params(const xmlNode *data); /* parameters of a request; the caller's */

/* ---- the history ---- */
bool task_is_recorded(enum pcmk_task task);
void history_add_op(struct crmd *c, xmlNode *parent, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event, const char *origin);
/* This node's, for the join; NULL: not available. */
xmlNode *history_node_state(struct crmd *c);
int history_unanswered_call(const struct crmd *c); /* the last update in the CIB; 0: it is answered */
void history_respell_remotes(struct crmd *c);
void lrm_record_slow(struct crmd *c); /* monitors that still have no result */
/* What is recorded after the history was reported to the DC ... */
void lrm_late_begin(struct crmd *c, xmlNode *lrm);
/* ... is recorded again when that patch has put it into the CIB. */
void lrm_late_stored(struct crmd *c, const xmlNode *patchset);
void recent_failures_note(struct crmd *c, const xmlNode *patchset); /* of any node */

/* ---- operations that were pending when their node joined ---- */
#define PENDING_REPORT "pending_op"
/* Adds a pending <lrm_rsc_op> to an <lrm_resource>, beside the entry that it would replace. */
void pending_report_add(xmlNode *resource, const xmlNode *op);
/* In a copy of an <lrm>: makes ordinary entries of those that are still pending, and drops the rest. */
void pending_reports_unfold(xmlNode *lrm);

/* ---- what an earlier controller left running ---- */
/* What a host's copy of the CIB knows of it; NULL: ours. done gets the host. Returns the call. */
int former_query(struct crmd *c, const char *host, core_cib_done_fn done);
void former_keep(struct crmd *c, const xmlNode *history); /* the answer */
/* The CIB knew nothing, and services were found: the DC may have given us leave before it heard of them. */
bool former_overlooked(const struct crmd *c);

/* ---- deleted resources whose history is lost ---- */
void forgotten_tick(struct crmd *c);
void forgotten_ping_answered(struct crmd *c, const xmlNode *msg);

/* ---- health checks ---- */
void checks_read(struct crmd *c);
void checks_cib_changed(struct crmd *c, const xmlNode *patchset);

/* ---- alerts ---- */
void alerts_read(struct crmd *c, const xmlNode *alerts);
void alert_node(struct crmd *c, const peer_t *peer);
void alert_fencing(struct crmd *c, const struct crmd_fence_event *event);

#endif
