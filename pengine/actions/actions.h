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

/* ---- remote.c ---- */
void pe_order_remote_actions(pe_sched *s);
void pe_fence_if_unreachable(pe_sched *s, pe_node *remote); /* one that is offline */
/* The action needs the start of that connection or container. extra: more flags of the link. */
void pe_after_start(pe_sched *s, pe_rsc *x, pe_action *a, uint32_t extra);
enum pe_remote_state { REMOTE_UNKNOWN, REMOTE_ALIVE, REMOTE_RESTING, REMOTE_FAILED, REMOTE_STOPPED };
enum pe_remote_state pe_remote_state(const pe_node *n);

/* ---- own_remote.c ---- */
bool own_host_in_doubt(const pe_rsc *connection);
bool own_is_still_to_be_fenced(pe_sched *s, pe_node *n);
bool own_is_known_empty(const pe_sched *s, const pe_node *n);
bool own_can_do_without_fencing(pe_sched *s, pe_node *n);
bool own_connection_works(const pe_rsc *connection);
bool own_guest_is_connected(const pe_node *guest);
/* A probe that precedes any stop of its node's connection, and so goes through the present host. */
bool own_probes_before_move(const pe_action *a);
bool own_is_reconnected(const pe_rsc *connection);
void own_move_after_connection(pe_sched *s, pe_action *migrate_to);

/* ---- fencing.c ---- */
void pe_fence_and_shutdown(pe_sched *s);

/* ---- own_fencing.c ---- */
/* r or another instance of it, by the history or a claim */
bool own_may_be_on(pe_sched *s, const pe_rsc *r, const pe_node *n);
void own_order_arrival(pe_sched *s, pe_rsc *r, pe_action *fence, pe_node *target);
void own_after_probes(pe_sched *s, pe_rsc *container, pe_action *fence);
void own_after_lost_hosts(pe_sched *s, pe_rsc *container, pe_action *fence);
bool own_is_unseen_remote(const pe_node *n);
/* An unclean remote node that still counts as online, and that a partition without quorum may not fence. */
bool own_is_left_to_others(pe_sched *s, pe_node *n);
void own_drop_actions_on(pe_sched *s, const pe_node *n);
void own_fence_for_claims_last(pe_sched *s, const struct pe_action_vec *fencing,
                               const struct pe_action_vec *for_claims);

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
void pe_propagate_all(pe_sched *s);
void pe_order_large_clones(pe_sched *s);
/* A guest's virtual machine is to wait for an action within that guest. */
bool pe_link_is_invalid(const pe_action *then, const struct pe_link *l);
void pe_disable_invalid_links(pe_sched *s);

/* ---- propagate.c ---- */
void pe_propagate(pe_sched *s, pe_action *a);
uint32_t pe_variant_flags(pe_sched *s, pe_action *a, const pe_node *node);
void pe_block_action(pe_sched *s, pe_action *a); /* and all that needs it */
void pe_block_dependents(pe_sched *s, pe_action *a);

/* ---- probe_order.c ---- */
void pe_order_probes(pe_sched *s);

/* ---- eligible.c ---- */
bool pe_input_accepted(pe_sched *s, pe_action *then, struct pe_link *l);
bool pe_eligible(pe_sched *s, const pe_action *a);

#endif
