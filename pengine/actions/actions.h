/* The third stage of the scheduler: the actions that lead to the chosen state, and their order. */
#ifndef PE_ACTIONS_H
#define PE_ACTIONS_H

#include "pengine/assign/assign.h"

/* ---- internal.c ---- */
void pe_internal_constraints(pe_sched *s, pe_rsc *r);

/* ---- changes.c ---- */
void pe_check_configuration(pe_sched *s);
void pe_schedule_cleanup(pe_sched *s, pe_rsc *r, pe_node *n, bool optional);
pe_action *pe_schedule_cancel(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *n,
                              const char *call);
void pe_schedule_reload(pe_sched *s, pe_rsc *r, pe_node *n);
void pe_deferred_checks(pe_sched *s);

/* ---- create_actions.c ---- */
void pe_create_all_actions(pe_sched *s);
void pe_create_actions(pe_sched *s, pe_rsc *r);
void pe_migration_actions(pe_sched *s, pe_rsc *r, pe_node *current, bool partial);
void pe_clone_pseudo_actions(pe_sched *s, pe_rsc *r, pe_rsc **children, uint32_t n, bool notify);

/* ---- recurring.c ---- */
void pe_recurring_actions(pe_sched *s, pe_rsc *r);

/* ---- probes.c ---- */
void pe_create_probes(pe_sched *s);
pe_action *pe_probe_action(pe_sched *s, pe_rsc *r, pe_node *n); /* whatever is known there */

/* ---- claims.c ---- */
void pe_unpack_claims(pe_sched *s);
/* r or another instance of it, by the history or a claim */
bool pe_may_be_on(pe_sched *s, const pe_rsc *r, const pe_node *n);
void pe_fence_for_claims(pe_sched *s);
void pe_probe_for_claims(pe_sched *s);
bool pe_block_for_claims(pe_sched *s);       /* whether any claim is unsettled */
void pe_report_misnamed_claims(pe_sched *s); /* in the graph */

/* ---- remote.c ---- */
void pe_order_remote_actions(pe_sched *s);
bool pe_host_in_doubt(const pe_rsc *connection);
void pe_fence_if_unreachable(pe_sched *s, pe_node *remote); /* one that is offline */
void pe_probe_before_reconnections(pe_sched *s);            /* when it is known which connections restart */
bool pe_guest_is_connected(const pe_node *guest);
/* A probe that precedes any stop of its node's connection, and so goes through the present host. */
bool pe_probes_before_move(const pe_action *a);
/* Adds that action to the set, and those that it waits for, directly or not. */
void pe_add_with_inputs(pe_sched *s, GHashTable *actions, pe_action *last);
enum pe_remote_state { REMOTE_UNKNOWN, REMOTE_ALIVE, REMOTE_RESTING, REMOTE_FAILED, REMOTE_STOPPED };
enum pe_remote_state pe_remote_state(const pe_node *n);

/* ---- unprobed.c ---- */
void pe_connect_guests(pe_sched *s);        /* before the probes are created */
void pe_probe_before_recovery(pe_sched *s); /* when it is known which actions are required */

/* ---- unmet.c ---- */
void pe_promote_after_pending_nodes(pe_sched *s); /* before the orders are propagated */
void pe_start_after_unmet_guests(pe_sched *s);    /* when it is known which actions are required */

/* ---- probe_waits.c ---- */
/* The top-level resources whose plan may change if one of those is found running, as a new set. */
GHashTable *pe_related_to(const pe_sched *s, const struct pe_rsc_vec *doubted);
/* The stops and demotions of failed resources, and the actions that they wait for. Likewise. */
GHashTable *pe_recovery_steps(const pe_sched *s);

/* ---- fencing.c ---- */
void pe_fence_and_shutdown(pe_sched *s);
/* An unclean remote node that still counts as online, and that a partition without quorum may not fence. */
bool pe_is_left_to_others(pe_sched *s, pe_node *n);

/* ---- notify.c ---- */
struct pe_notify_pseudo *pe_notify_pseudo(pe_sched *s, pe_rsc *clone, enum pcmk_task task, pe_action *action,
                                          pe_action *done);
struct pe_notify_pseudo {
    pe_action *pre, *pre_done, *post, *post_done;
    enum pcmk_task task;
};
void pe_notifications(pe_sched *s, pe_rsc *clone, struct pe_notify_pseudo *n);
void pe_fencing_notifications(pe_sched *s, pe_rsc *r, pe_action *fence, pe_action *stop);

/* ---- links.c ---- */
void pe_apply_orderings(pe_sched *s);

/* ---- propagate.c ---- */
void pe_propagate(pe_sched *s, pe_action *a);
uint32_t pe_variant_flags(pe_sched *s, pe_action *a, const pe_node *node);
void pe_block_action(pe_sched *s, pe_action *a); /* and all that needs it */
void pe_block_dependents(pe_sched *s, pe_action *a);

/* ---- probe_order.c ---- */
void pe_order_probes(pe_sched *s);

/* ---- circles.c ---- */
void pe_open_circles(pe_sched *s);
void pe_drop_circular_migrations(pe_sched *s);

/* ---- eligible.c ---- */
bool pe_input_accepted(pe_sched *s, pe_action *then, struct pe_link *l);
bool pe_eligible(pe_sched *s, const pe_action *a);

#endif
