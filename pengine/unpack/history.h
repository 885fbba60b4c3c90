/* Inside of the evaluation of operation histories. */
#ifndef PENGINE_HISTORY_H
#define PENGINE_HISTORY_H

#include "pengine/unpack/unpack.h"

/* The evaluation of one lrm_resource. */
struct evaluation {
    pe_sched *s;
    pe_rsc *r;
    pe_node *node;
    const struct pe_history *history;
    enum pe_on_fail on_fail;
    const struct history_entry *last_failure;
    bool maskable;       /* the entry at hand is of a probe that found that the resource cannot run */
    bool expired;        /* the entry at hand is older than the failure timeout */
    bool last_sound;     /* the latest entry that changed the state is a success */
    bool move_completed; /* the transition of a migration from here went on to the stop */
};

/* ---- history_order.c: the age of entries ---- */

/* < 0: a is older than b; entries that do not say their node are of the same one or not */
int history_compare(const struct history_entry *a, const struct history_entry *b, bool same_node_default);
/* of entries of different nodes */
bool history_surely_later(const struct history_entry *a, const struct history_entry *b);
bool history_earlier_transition(const struct history_entry *a, const struct history_entry *b);
bool history_same_transition(const struct history_entry *a, const struct history_entry *b);
/* their transitions can be compared */
bool history_is_numbered_with(const struct history_entry *a, const struct history_entry *b);
bool history_same_dc(const struct history_entry *a, const struct history_entry *b);

/* ---- history_find.c: the resource a history belongs to ---- */

pe_rsc *history_find_resource(pe_sched *s, pe_node *node, const char *id);
pe_rsc *history_orphan(pe_sched *s, const char *id, xmlNode *lrm_rsc);
void history_connect_fillers(pe_sched *s, xmlNode *list);

/* ---- history_migration.c: migrations ---- */

enum migration_entry { DEPARTED, DEPARTURE_FAILED, ARRIVAL_FAILED };
void history_migration(struct evaluation *e, const struct history_entry *op, enum migration_entry entry);

/* ---- history_step.c: what one entry changes ---- */

void history_step(struct evaluation *e, const struct history_entry *op);

/* ---- history_apply.c: what follows from all entries together ---- */

void history_recurring_actions(struct evaluation *e);
void history_apply(struct evaluation *e);

#endif
