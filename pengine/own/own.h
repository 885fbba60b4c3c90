/* Stages that upstream's scheduler does not have (doc/design/own-rules.md). Only stages.c calls them. */
#ifndef PE_OWN_H
#define PE_OWN_H

#include "pengine/graph/graph.h"

/* ---- absent.c ---- */
void own_block_behind_absent_nodes(pe_sched *s);

/* ---- arrivals.c ---- */
void own_stop_arrivals(pe_sched *s);
void own_mark_stops_of_arrivals(pe_sched *s);

/* ---- claims.c ---- */
void own_unpack_claims(pe_sched *s);
void own_fence_for_claims(pe_sched *s);
void own_probe_for_claims(pe_sched *s);
void own_block_for_claims(pe_sched *s);
void own_report_misnamed_claims(pe_sched *s); /* in the graph */
/* Whether that probe answers a claim of an anonymous clone that still has an instance's number there. */
bool own_answers_under_other_name(pe_sched *s, const pe_action *probe);
/* The primitive that corresponds to r in instance i of its clone. A resource outside a clone is its own
 * only instance. NULL after the last instance. */
pe_rsc *own_instance_of(pe_sched *s, pe_rsc *r, uint32_t i);
/* The nodes with an open doubt like that one: for the same primitive of a clone, and the same role. */
int own_count_doubted_nodes(pe_sched *s, const struct pe_doubt *like,
                            bool (*is_open)(pe_sched *, const struct pe_doubt *));
/* The history still has r there, but its place is counted as a doubt. */
bool own_runs_where_left(const pe_sched *s, const pe_rsc *r);

/* ---- holds.c ---- */
void own_hold_for_claims(pe_sched *s);

/* ---- second_look.c ---- */
void own_ask_for_second_look(pe_sched *s);

/* ---- trials.c ---- */
void own_connect_guests(pe_sched *s);
void own_mark_trials(pe_sched *s);
void own_mark_migrating_guests(pe_sched *s);

/* ---- unprobed.c ---- */
void own_probe_before_promotions(pe_sched *s);
void own_probe_before_shutdowns(pe_sched *s);
void own_probe_missing_nodes_first(pe_sched *s);
void own_probe_claimed_resources_first(pe_sched *s);

/* ---- unmet.c ---- */
void own_promote_after_pending_nodes(pe_sched *s);
void own_start_after_unmet_guests(pe_sched *s);

/* ---- reconnections.c ---- */
void own_probe_before_reconnections(pe_sched *s);

/* ---- circles.c ---- */
void own_drop_circular_migrations(pe_sched *s);
void own_open_circles(pe_sched *s);

/* ---- in_flight.c ---- */
void own_hold_for_in_flight(pe_sched *s);

/* ---- kept_failures.c ---- */
void own_keep_failures(pe_sched *s);

/* ---- probe_waits.c: what these stages share ---- */
/* The top-level resources whose plan may change if one of those is found running, as a new set. */
GHashTable *own_related_to(const pe_sched *s, const struct pe_rsc_vec *doubted);
/* The stops and demotions of failed resources, and the actions that they wait for. Likewise. */
GHashTable *own_recovery_steps(const pe_sched *s);
/* Adds that action to the set, and those that it waits for, directly or not. */
void own_add_with_inputs(pe_sched *s, GHashTable *actions, pe_action *last);

#endif
