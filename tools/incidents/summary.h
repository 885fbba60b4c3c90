/* What a report says of an entry. It is chosen as a structure, and gets its words last. Pure. */
#ifndef TOOLS_INCIDENTS_SUMMARY_H
#define TOOLS_INCIDENTS_SUMMARY_H

#include "tools/incidents/list_parts.h"

enum reason_source { FROM_SCHEDULER, FROM_LOSS, UNKNOWN_UPSTREAM, UNKNOWN_UNRECORDED };

/* For the resources that share a reason. */
struct reason_line {
    enum reason_source source;
    long long at;                  /* when the first of them began to go */
    const struct event *event;     /* the first of them: a reason, a loss or an operation */
    const struct loss *loss;       /* FROM_LOSS */
    GHashTable *resources, *nodes; /* sets of names */
};

struct summary {
    const struct entry *entry;
    long long at, end;
    GPtrArray *troubles, *actions, *reasons, *outages; /* the first two may be the entry's own */
    unsigned more_troubles, more_actions, more_reasons, more_outages;
    bool has_outage;   /* that has ended */
    long long seconds; /* the most of any of these */
    unsigned not_back;
    bool planned, partial;
    bool of_subject;    /* it is told for one resource or node */
    bool omits_outages; /* they appear only in the heading */
    bool excerpt;       /* the entry has outages of other resources too */
};

/* A resource's or node's part in some entries. */
struct share {
    unsigned downs; /* of the resource that went down most often; of a node, its losses */
    unsigned failures, fencings;
    long long first; /* when it began; 0: it has no part */
    long long first_down, first_failure;
};

/* resources: a set of ids; NULL: all. */
static inline bool is_among(GHashTable *resources, const char *id)
{
    return resources == NULL || g_hash_table_lookup(resources, id) != NULL;
}

/* The node is a bundle's replica, whose outage the summary has. */
static inline bool summary_has_replica(const struct summary *s, GHashTable *resources, const char *node)
{
    return resources != NULL && node != NULL && is_among(resources, node) &&
           outage_find(s->entry->outages, node, false) != NULL;
}

/* ---- summary.c ---- */

/* With the outages and reasons of those resources. */
struct summary summary_of(const incident_list_t *list, const struct entry *e, GHashTable *resources);
void summary_clear(struct summary *s);
bool change_is_routine(const struct event *change);
bool part_concerns(const struct change_event *change, unsigned i, GHashTable *resources);
bool change_concerns(const struct event *change, GHashTable *resources);

/* ---- list_reasons.c ---- */

void summary_add_reasons(struct summary *s, GHashTable *resources);
/* Their number, before that place in the order. */
unsigned list_changes_before(const incident_list_t *list, unsigned index);
/* The changes between the scheduler's decision that first had the reason and the one before it, the latest
 * first. The array is the caller's. */
GPtrArray *list_changes_of(const incident_list_t *list, const struct event *reason);

/* ---- summary_words.c: each adds an element to the report ---- */

void report_add_entry(xmlNode *report, const incident_list_t *list, const struct summary *s);
/* "ada (as root)", or "the agent of db". To g_free(). */
char *change_author(const struct change_event *change);
/* With all parts that concern these resources (or NULL), and so many others. */
void report_add_change(xmlNode *report, const struct event *event, GHashTable *resources, unsigned others);
void report_add_reason(xmlNode *entry, const incident_list_t *list, const struct reason_line *line);
void report_add_gap(xmlNode *report, const struct event *event);
void report_add_lately(xmlNode *report, const struct incident_subject *subject, const struct share *share);

/* ---- outage_words.c ---- */

const char *length_text(long long seconds, char out[48]);
void report_add_outage(xmlNode *entry, const incident_list_t *list, const struct summary *s,
                       const struct outage *outage);
void report_add_heading(xmlNode *entry, const struct summary *s);

#endif
