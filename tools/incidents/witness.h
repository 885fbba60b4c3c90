/* Writes the events that this node has witnessed (doc/design/history.md, rule 1). Pure. */
#ifndef TOOLS_INCIDENTS_WITNESS_H
#define TOOLS_INCIDENTS_WITNESS_H

#include "cib/document/id_index.h"
#include "lib/common/iso8601.h"
#include "lib/facts/facts.h"
#include "stonithd/client/stonith_client.h"
#include "tools/incidents/incidents.h"

typedef struct witness witness_t;

struct witness_setup {
    void (*emit)(void *arg, xmlNode *event); /* may add to the event, which stays the caller's */
    bool (*has_quorum)(void *arg);           /* the CIB learns that late */
    void (*report)(void *arg, enum fact_kind kind, int number, const char *text);
    void *arg;
    const char *node; /* NULL: it reads saved CIBs, so it has witnessed nothing and tells all */
    uint32_t node_id;
    const char *boot; /* the machine's ID for this boot */
    long long booted;
    long long since;    /* until when this node's record is complete; 0: there is none */
    long long noticing; /* the seconds in which corosync misses a node */
};

/* The CIB gives no event, only the state from which the witness begins. */
witness_t *witness_new(const struct witness_setup *setup, xmlNode *cib, long long now);
void witness_free(witness_t *w);

/* The node IDs of the ring, and of the members that have a recorder. A caller passes on these changes before
 * any later patch or fencing. */
void witness_see_ring(witness_t *w, const uint32_t *ids, size_t count, long long now);
void witness_see_recorders(witness_t *w, const uint32_t *ids, size_t count);
/* A node that restarts at once can leave and join in one change of the ring, which is reported after this. */
void witness_see_drop(witness_t *w, uint32_t id, long long now);
/* The CIB has the notification's patch applied. ids: of patch_follow(), or NULL. */
void witness_see_patch(witness_t *w, xmlNode *cib, id_index_t *ids, const xmlNode *notification,
                       long long now);
/* The next of the saved CIBs. */
void witness_see_saved(witness_t *w, xmlNode *cib, long long now);
/* The fencer's history, of stonith_history_t. cib may be NULL. */
void witness_see_fencing(witness_t *w, xmlNode *cib, const GPtrArray *history, long long now);
/* Reports this node's own requests in that history as facts, if they are later than *reported. */
void witness_report_requests(const witness_t *w, xmlNode *cib, const GPtrArray *history, struct iso_now now,
                             long long *reported);
/* Of this node's scheduler (analysis/reasons/reasons.h). Its reasons are written with their results. */
void witness_see_decision(witness_t *w, const xmlNode *decision, long long now);

#endif
