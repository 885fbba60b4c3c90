/* Inside of the evaluation of operation histories. */
#ifndef PENGINE_HISTORY_H
#define PENGINE_HISTORY_H

#include "pengine/unpack/unpack.h"

/* The evaluation of one lrm_resource. */
struct evaluation {
    pe_sched *s;
    pe_rsc *r;
    pe_node *node;
    enum pe_on_fail on_fail;
    xmlNode *last_failure;
    /* the entry at hand is of a probe that found that the resource cannot run */
    bool maskable;
    bool expired;           /* the entry at hand is older than the failure timeout */
    bool last_sound;        /* the latest entry that changed the state is a success */
    bool move_completed;    /* the transition of a migration from here went on to the stop */
};

/* ---- history_order.c: attributes and age of entries ---- */

/* What is asked of every entry; the numbers as pe_history_rc(), history_status() and pe_op_target_rc(). */
struct history_result {
    const char *id, *task;
    int rc, status, target;
    bool recurring;
};

/* Which attribute the entry before had at each place. Entries mostly have the same attributes in the same
 * order, and a parsed document has each name at one address, so that few names need to be read. It starts
 * as zeros, and is valid while the CIB does not change. */
enum history_field { FIELD_ID, FIELD_TASK, FIELD_KEY, FIELD_RC, FIELD_STATUS, FIELD_INTERVAL, FIELD_OTHER };
struct history_layout {
    struct history_place {
        const xmlChar *name;
        enum history_field field;
    } places[32];
};

struct history_result history_result(const xmlNode *op, struct history_layout *layout);
int history_status(const xmlNode *op);
bool history_is_probe(const xmlNode *op);
bool history_maskable_probe(const xmlNode *op, int rc, int status);     /* rc and status: those of op */
/* < 0: a is older than b; entries that do not say their node are of the same one or not */
int history_compare(const xmlNode *a, const xmlNode *b, bool same_node_default);
bool history_surely_later(const xmlNode *a, const xmlNode *b);      /* entries of different nodes */
bool history_earlier_transition(const xmlNode *a, const xmlNode *b);
bool history_same_transition(const xmlNode *a, const xmlNode *b);
bool history_is_numbered_with(const xmlNode *a, const xmlNode *b); /* their transitions can be compared */
bool history_same_dc(const xmlNode *a, const xmlNode *b);

/* For who goes through all histories of a node: how far their memory has been prefetched, at first zeros. */
struct history_prefetch {
    uintptr_t elements, attributes;
};
void history_prefetch(struct history_prefetch *done, const xmlNode *lrm_rsc);

/* ---- history_find.c: the resource a history belongs to ---- */

pe_rsc *history_find_resource(pe_sched *s, pe_node *node, const char *id);
pe_rsc *history_orphan(pe_sched *s, const char *id, xmlNode *lrm_rsc);
void history_connect_fillers(pe_sched *s, xmlNode *list);

/* ---- history_migration.c: migrations ---- */

enum migration_entry { DEPARTED, DEPARTURE_FAILED, ARRIVAL_FAILED };
void history_migration(struct evaluation *e, const xmlNode *op, enum migration_entry entry);

/* ---- history_apply.c: what follows from all entries together ---- */

void history_recurring_actions(struct evaluation *e, xmlNode **ops, int n, int start, int stop);
void history_apply(struct evaluation *e);

#endif
