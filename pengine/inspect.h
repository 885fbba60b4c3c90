/* What others may ask the scheduler about a cluster it has read: constraints, where resources are,
 * their history and the digests of their operations. Texts and lists live as long as the run. */
#ifndef PE_INSPECT_H
#define PE_INSPECT_H

#include "lib/common/config/cluster_options.h"
#include "pengine/pengine.h"

/* ---- constraints ---- */

struct pe_location_node {
    pe_node *node;
    int score;
    enum pe_discover discover;
};
struct pe_location {
    const char *id;
    const xmlNode *constraint; /* NULL: it is implied, as by node health */
    const xmlNode *rule;       /* or NULL */
    pe_rsc *rsc;
    enum pcmk_role role;
    enum pe_discover discover;
    bool has_discover;
    bool any_order; /* made by a rule with boolean-op="or": listed first node first */
    struct pe_location_node *nodes;
    uint32_t n_nodes, cap_nodes;
};

struct pe_colocation {
    const char *id, *node_attr;
    pe_rsc *dependent, *primary;
    int score;
    enum pcmk_role dependent_role, primary_role;
    bool influence;
    bool is_explicit; /* from the constraints section, not implied by a group, container or bundle */
};

/* ---- nodes and options ---- */

int pe_compare_node_names(const char *a, const char *b);
const char *pe_option(const pe_sched *s, const char *name); /* as configured, or the default */

/* ---- where a resource is ---- */

enum pe_where { WHERE_CURRENT, WHERE_NEXT, WHERE_PENDING };
bool pe_blocked_somewhere(const pe_rsc *r);                 /* itself or one of its members */
pe_node *pe_where_is(const pe_rsc *r, enum pe_where where); /* the only node, or NULL */
bool pe_runs_on(const pe_rsc *r, const pe_node *n);
bool pe_known_on(const pe_rsc *r, const pe_node *n);
bool pe_is_guest_conn(const pe_rsc *r);

/* ---- operations ---- */

uint32_t pe_timeout_ms(pe_sched *s, pe_rsc *r, const char *task); /* of one that does not recur */

/* ---- history ---- */

/* One <lrm_resource>. Its entries are read as upstream reads them (ENTRY_AS_UPSTREAM). */
struct pe_history {
    xmlNode *xml;
    const char *rsc; /* its id, or NULL */
    int n;
    const struct history_entry *entries; /* in the order of the CIB */
    /* pe_sort_history() sets the rest. */
    const struct history_entry **by_age; /* oldest first */
    int start; /* the place there of the last start, or else of what shows that there was one; or -1 */
    int stop;  /* of the last stop that the agent has answered, or -1 */
};
struct pe_history pe_read_history(pe_sched *s, const xmlNode *lrm_rsc);
void pe_sort_history(pe_sched *s, struct pe_history *history);
/* It has found that the resource cannot run on the node, which counts as "stopped". */
bool pe_maskable_probe(const struct history_entry *entry);

/* ---- digests of operations ---- */

enum pe_digest_result { DIGEST_MATCH, DIGEST_RESTART, DIGEST_ALL, DIGEST_UNKNOWN };
struct pe_digest {
    struct pe_digest *next;
    pe_rsc *rsc;
    const char *task;
    uint32_t interval;
    const xmlNode *entry; /* the history entry that they were made for, or NULL */
    enum pe_digest_result rc;
    const char *all, *secure, *restart;
    struct pe_table all_params, secure_params, restart_params; /* what they were made from */
};
/* The digests the operation would have now, whether it ever ran or not: entry is its history, or NULL;
 * overrides replace parameters (may be NULL). Not kept. */
struct pe_digest *pe_digest_now(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *node,
                                xmlNode *entry, const struct pe_table *overrides);

/* ---- tables and texts for these questions ---- */

void pe_table_set(pe_sched *s, struct pe_table *t, const char *name, const char *value); /* replace */
char *pe_printf(pe_sched *s, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#endif
