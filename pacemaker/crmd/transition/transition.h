/* The transition engine: asking the scheduler, running its graphs, claims, fencing, and job limits. */
#ifndef PCMK_CRMD_TRANSITION_H
#define PCMK_CRMD_TRANSITION_H

#include "pacemaker/crmd/base/base.h"

/* What follows when a graph is complete; a stronger one replaces a weaker one. */
enum completion { DONE_DONE, DONE_WAIT, DONE_RESTART, DONE_SHUTDOWN };

struct te_action;

void te_init(struct crmd *c);
void te_clear(struct crmd *c);

/* ---- the scheduler ---- */
void act_pe_start(struct crmd *c, const struct fsa_entry *entry);
void act_pe_stop(struct crmd *c, const struct fsa_entry *entry);
void act_pe_invoke(struct crmd *c, const struct fsa_entry *entry);
void sched_clear_expected(struct crmd *c);
void pe_query_retry(struct crmd *c);
void pe_query_ready(struct crmd *c);
void pe_query_answered(struct crmd *c, int call_id); /* any call, forgotten or not */
void pe_queries_dropped(struct crmd *c);             /* with the connection to the CIB manager */
void recheck_timer_run(struct crmd *c);
void pe_input_add_view(struct crmd *c, xmlNode *cib); /* the one pass that changes nothing but the input */

/* ---- the running transition ---- */
void act_te_start(struct crmd *c, const struct fsa_entry *entry);
void act_te_stop(struct crmd *c, const struct fsa_entry *entry);
void act_te_invoke(struct crmd *c, const struct fsa_entry *entry);
void act_te_halt(struct crmd *c, const struct fsa_entry *entry);
void act_te_cancel(struct crmd *c, const struct fsa_entry *entry);
bool te_has_run(const struct crmd *c); /* a graph of the scheduler, since this node became the DC */
/* Adds an <awaited> element for each running action. */
void te_list_awaited(const struct crmd *c, xmlNode *answer);
void te_trigger(struct crmd *c);
void te_log_wait(struct crmd *c);          /* what the transition waits for, if anything */
void te_resume(struct crmd *c);            /* if an action is held back */
void te_remote_integrated(struct crmd *c); /* aborts */
/* The executor of that remote node is back after a planned stop. */
void te_remote_listens(struct crmd *c, const char *node);
/* detail: text between "aborted" and ": text" with its leading blank, or NULL. */
void te_abort(struct crmd *c, int priority, enum completion completion, const char *text, const char *detail);
void te_delayed_abort(struct crmd *c, const char *text, unsigned ms);
void te_delayed_abort_fire(struct crmd *c);
void te_action_timeout(struct crmd *c, unsigned timer);
void te_process_message(struct crmd *c, const xmlNode *msg);
void te_cib_changed(struct crmd *c, const xmlNode *patchset);

/* ---- nodes that go down ---- */
void te_fail_incompletable(struct crmd *c, const char *uuid);
struct te_action *te_find_downed(struct crmd *c, const char *uuid);
int te_id(const struct te_action *action);
enum pcmk_task te_task(const struct te_action *action);
void te_confirm(struct crmd *c, struct te_action *action);   /* stop timer, confirm, update the graph */
void recovery_node_lost(struct crmd *c, const peer_t *peer); /* or its process: only the former counts */
void recovery_forget_returned(struct crmd *c);               /* while another node is the DC */
void recovery_node_fenced(struct crmd *c, const char *name);
void recovery_at_rest(struct crmd *c);
void recovery_loss_free(void *loss);

/* ---- claims ---- */
void claims_cib_changed(struct crmd *c, const xmlNode *patchset);
/* The DC writes its uuid with this change of the <cib> element. */
void claims_take_over(struct crmd *c, xmlNode *cib);
GHashTable *claims_by_node(struct crmd *c); /* an lrm_claimed_fn */
/* who, a user and a node, has refreshed the resource on that offline node. rsc NULL: all resources. */
void claims_release_by_order(struct crmd *c, const char *rsc, const char *node, const char *who);
void claims_node_left(struct crmd *c,
                      const char *node); /* in order; what it still claims may get it fenced */
void claims_announce(xmlNode *welcome);
void claims_joined(struct crmd *c, const xmlNode *welcome);
void claims_report(struct crmd *c, xmlNode *confirmation);
void claims_merge(struct crmd *c, const xmlNode *confirmation);

/* ---- fencing ---- */
void fence_connect(struct crmd *c);
bool fence_is_in_flight(const struct crmd *c); /* this controller has asked to fence another node */
bool fence_voids_join_request(struct crmd *c, const peer_t *peer);
/* The present graph has fenced that node, which was back before the result. */
bool fence_counted_as_reboot(struct crmd *c, const peer_t *peer);
void fence_cleanup_execute(struct crmd *c);
void fence_cleanup_purge(struct crmd *c);
void fence_cleanup_remove(struct crmd *c, const char *target);
void fence_reset_count(struct crmd *c, const char *target);

/* ---- job limits ---- */
void throttle_init(struct crmd *c);
void throttle_options(struct crmd *c);
void throttle_message(struct crmd *c, const xmlNode *msg);

#endif
