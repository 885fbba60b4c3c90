/* Which resources may run on a node. The scheduler places the configuration as if that node were the last one
 * left, so that all kinds of constraints count as they do in the cluster. Pure. */
#ifndef PE_CANDIDATES_H
#define PE_CANDIDATES_H

#include "pengine/pengine.h"

enum pe_prerequisite { PREREQUISITE_STORAGE, PREREQUISITE_UNIT, PREREQUISITE_KINDS };

/* A primitive that is assigned to the node. It is valid during the callback only. */
struct pe_candidate {
    const pe_rsc *rsc;
    const struct pe_table *params;
    const xmlNode *start; /* its start, as the transition graph would have it */
    bool is_kept_off;     /* by a rule on a transient node attribute, which may change at any time */
    /* of each kind, one that has to start before it on the same node; or NULL */
    const pe_rsc *prerequisite[PREREQUISITE_KINDS];
};

struct pe_candidate_query {
    const xmlNode *cib;
    const xmlNode *status; /* or NULL. Only its node attributes are read, and the CIB's own is ignored. */
    struct iso_now now;
    const char *node;
    bool (*is_prerequisite)(const pe_rsc *primitive, enum pe_prerequisite kind);
    void (*found)(const struct pe_candidate *candidate, void *arg);
    void *arg;
};

/* Reports each configured primitive at most once. What only keeps a resource from running for now does not
 * count: target-role, maintenance, standby, failures, node health, tickets, capacity and anti-colocation. */
void pe_candidates(const struct pe_candidate_query *query);

#endif
