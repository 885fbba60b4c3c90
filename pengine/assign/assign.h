/* The second stage of the scheduler: choosing a node and a role for each resource. */
#ifndef PE_ASSIGN_H
#define PE_ASSIGN_H

#include "pengine/unpack/unpack.h"

/* ---- criteria.c ---- */
void pe_node_criteria(pe_sched *s);
bool pe_threshold_reached(pe_sched *s, pe_rsc *r, pe_node *n, pe_rsc **banned);

/* ---- assign.c ---- */
/* An assignment that is not final is an attempt: finding no node does not stop the resource. */
void pe_assign_all(pe_sched *s);
bool pe_has_resources(const pe_sched *s, const pe_node *n); /* by its history or by a claim */
pe_node *pe_assign(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final);
void pe_undo_assignment(pe_sched *s, pe_rsc *r); /* back to undecided, members too */
bool pe_unassign(pe_sched *s, pe_rsc *r);        /* forced to none, recursively; whether something changed */
void pe_show_scores(pe_sched *s, pe_rsc *r, const char *function);

/* ---- assign_instances.c ---- */
pe_node *pe_assign_clone(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final);
pe_node *pe_assign_bundle(pe_sched *s, pe_rsc *r, pe_node *prefer, bool final);

/* ---- instance_order.c ---- */
int pe_compare_instances(pe_sched *s, const pe_rsc *a, const pe_rsc *b);
void pe_sort_instances(pe_sched *s, pe_rsc **v, uint32_t n);
void pe_sort_by_number(pe_rsc **v, uint32_t n);

/* ---- colocated_scores.c ---- */
enum {
    AC_NONNEG = 1, /* a score that is not negative stays so */
    AC_ACTIVE = 2, /* without effect if no node would be left */
};
/* Adds to r's scores those of c's dependent, and of what depends on that. */
void pe_add_dependent_scores(pe_sched *s, pe_rsc *r, const pe_colocation *c, unsigned flags);
/* The score of the node an instance runs on, with what its primaries and dependents think of that node. */
int pe_colocated_score_on(pe_sched *s, const pe_rsc *instance, const pe_node *n);
/* A copy of r's scores with those of its primaries added. The caller g_free()s .e. */
struct pe_node_table pe_scores_with_primaries(pe_sched *s, pe_rsc *r);

/* ---- colocation_apply.c ---- */
/* Changes the dependent's node scores, or its priority for promotion; returns what that gained. */
int pe_apply_colocation(pe_sched *s, pe_rsc *dependent, pe_rsc *primary, const pe_colocation *c);
/* Whether c is about the dependent's node, going by the roles that are known so far. */
bool pe_colocation_places(const pe_rsc *dependent, const pe_rsc *primary, const pe_colocation *c);
pe_rsc *pe_compatible(pe_sched *s, pe_rsc *d, pe_rsc *x, enum pcmk_role role, bool current);

/* ---- promotable.c ---- */
const char *pe_agent_score(pe_sched *s, pe_rsc *r, pe_node *n); /* of a primitive, as it is set; or NULL */
int pe_promotion_score(pe_sched *s, pe_rsc *r, pe_node *n, bool *is_default);
void pe_add_promotion_scores(pe_sched *s, pe_rsc *r);
bool pe_is_switched_off(const pe_sched *s, const pe_node *n);
void pe_assign_roles(pe_sched *s, pe_rsc *r);

/* ---- discovery.c ---- */
bool pe_lacks_probe(const pe_rsc *r, const pe_node *n); /* whether or not the node can be asked */
bool pe_may_probe(pe_sched *s, pe_rsc *r, pe_node *n);
bool pe_known_anywhere(const pe_rsc *r, const pe_node *n); /* r or one of its members */
bool pe_is_discovered(const pe_rsc *r, const pe_node *n);  /* by resource-discovery */
bool pe_guest_allows_probe(pe_sched *s, pe_rsc *r, const pe_node *n);
/* Is it still to be looked for on a node that is up, and whose controller has never joined? */

/* ---- utilization.c ---- */
pe_node *pe_capacity_limits(pe_sched *s, pe_rsc *r);
void pe_take_utilization(pe_node *n, pe_rsc *r, int sign, pe_sched *s);

/* ---- own_holds.c ---- */
pe_node *own_node_to_keep(const pe_rsc *r); /* where a primitive runs, and need not be stopped; or NULL */
void own_allow_held_node(pe_sched *s, pe_rsc *r);
bool own_stays_held(const pe_rsc *r); /* after its colocations were applied */
/* After a mandatory colocation was applied to r, which had a node before. */
void own_wait_with_primary(pe_sched *s, pe_rsc *r, const pe_colocation *c);
/* It has never run, and waits because it may be a left resource under a new name. A group: some member. */
bool own_is_new_and_waits(const pe_rsc *r);
bool own_order_is_deferred(const pe_action *first, const pe_action *then);
bool own_has_held_part(const pe_rsc *r);               /* which is assigned, and stays where it is */
bool own_is_promoted_in_place(const pe_rsc *instance); /* and is assigned to that node */
bool own_may_keep_role(pe_sched *s, pe_rsc *instance);
/* Whether it may be promoted beside that many others, and those in doubt. */
bool own_doubts_leave_place(const pe_rsc *instance, int taken);

/* ---- own_placement.c ---- */
void own_freeze_out(pe_sched *s, pe_rsc *r);
bool own_stays_promoted(pe_sched *s, const pe_rsc *r);
bool own_never_on_guest(const pe_rsc *r, const pe_node *guest);

#endif
