/* The last stage of the scheduler: writing the actions as a transition graph. */
#ifndef PE_GRAPH_H
#define PE_GRAPH_H

#include "pengine/actions/actions.h"

/* ---- graph.c ---- */
void pe_make_graph(pe_sched *s);

/* ---- in_flight.c ---- */
void pe_hold_for_in_flight(pe_sched *s);
void pe_hold_action(const pe_action *a, const pe_rsc *holder);

/* ---- ties.c ---- */
/* resources: all, with their members. carried: at least one of them. */
void pe_hold_tied(const pe_sched *s, const GPtrArray *resources, const GPtrArray *carried);

/* ---- summary.c ---- */
void pe_summary_log_pass(pe_sched *s);

#endif
