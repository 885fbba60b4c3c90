/* The last stage of the scheduler: writing the actions as a transition graph. */
#ifndef PE_GRAPH_H
#define PE_GRAPH_H

#include "pengine/actions/actions.h"

/* ---- graph.c ---- */
void pe_make_graph(pe_sched *s);

/* ---- summary.c ---- */
void pe_summary_log_pass(pe_sched *s);

#endif
