/* What the files of the list share: its entries. */
#ifndef TOOLS_INCIDENTS_LIST_PARTS_H
#define TOOLS_INCIDENTS_LIST_PARTS_H

#include "tools/incidents/incidents.h"

#define QUIET_S 30 /* without an event: the next one begins another entry */
#define RECENT 50  /* entries that a late event may belong to */

/* The time without a service, or without its promoted instance, within one entry. */
struct outage {
    struct entry *entry;
    struct outage *earlier; /* of another entry, and still open when this one began */
    char *resource, *from, *to;
    bool promoted, open, deleted;
    bool of_instances; /* it ran on several nodes, so `from` and `to` make no move */
    unsigned times;
    long long first, since, seconds, unnoticed;

    /* of the latest of these times */
    const xmlNode *loss; /* the <trouble> of the node that took the service with it, or NULL */
    long long last_unnoticed;
};

struct entry {
    bool incident;
    long long at, end;
    long long remembered; /* the outage by the DC's note, of a loss that was not observed; -1: none */
    long long unnoticed;  /* and how much longer that may have been */
    xmlNode *xml;         /* <trouble> and <action> */
    unsigned actions;
    xmlNode *locks;       /* the <trouble> that says that DLM waits for a fencing, or NULL */
    GHashTable *troubles; /* by text */
    GHashTable *outages;  /* by role and resource */

    GHashTable *departures; /* list_reasons.c */
    GPtrArray *reasons;     /* their events */
    GHashTable *multiple;   /* resources that were active on several nodes */
    xmlNode *node_events;   /* <lost>, <recovery> and <fencing>, of which a <trouble> may count several */
};

/* Of the gaps, in the order of their ends. "at" is the earliest beginning of this gap and all later ones. */
struct span {
    long long at, end;
};

struct incident_list {
    GPtrArray *entries, *changes, *gaps, *clusters;
    GArray *unrecorded;   /* struct span */
    long long begin;      /* of what is reported */
    xmlNode *fencing;     /* the latest event of that kind */
    xmlNode *fenced;      /* its <trouble> */
    const xmlNode *loss;  /* the <trouble> of a lost node, while the "down" of its services follow */
    xmlNode *facts;       /* has each <fact> */
    GHashTable *open;     /* outages by role and resource */
    GHashTable *unfenced; /* entries by the node that was lost */
    GHashTable *returned; /* the same, if it has joined again without a fencing */
    GHashTable *known;    /* events: after a restart the recorder may repeat some */
    struct entry *last;   /* of the latest event, which the "down" after it belongs to; or NULL */
};

static inline const char *text_of(const xmlNode *event, const char *name)
{
    return xml_get(event, name) != NULL ? xml_get(event, name) : "";
}

/* ---- list.c ---- */

/* The entry that the event belongs to, which is extended to it; or a new one. */
struct entry *entry_for(incident_list_t *list, const xmlNode *event, bool incident);
/* Takes the text. The same text again is counted. */
xmlNode *add_trouble(struct entry *e, const xmlNode *event, const char *kind, char *text);
/* Forgets the open outages that rest only on the loss of that node, in that entry. */
void list_withdraw_outages(incident_list_t *list, struct entry *e, const char *node);
/* <incident> or <activity>, the caller's. resources: the ids of the services to list; NULL: all. */
xmlNode *entry_report(const incident_list_t *list, const struct entry *e, GHashTable *resources);

/* ---- list_reasons.c ---- */

/* event: an operation of the entry, which may need a reason. */
void list_note_departure(struct entry *e, const xmlNode *event);
/* event: the "down" of a service whose node was lost. */
void list_note_lost_service(struct entry *e, const xmlNode *event);
void list_withdraw_lost_services(struct entry *e, const char *node);
void list_add_reason(incident_list_t *list, const xmlNode *event);
void list_add_multiple(incident_list_t *list, const xmlNode *event);
/* Adds <reason> elements, and the attribute "planned". resources: as for entry_report(). */
void list_report_reasons(xmlNode *report, const incident_list_t *list, const struct entry *e,
                         GHashTable *resources);

/* ---- list_nodes.c: one function for each kind of event ---- */

void list_add_loss(incident_list_t *list, const xmlNode *event);
void list_add_membership(incident_list_t *list, const xmlNode *event);
void list_add_no_quorum(incident_list_t *list, const xmlNode *event);
void list_add_fencing(incident_list_t *list, const xmlNode *event);
void list_add_recovery(incident_list_t *list, const xmlNode *event);

/* ---- list_facts.c ---- */

void list_add_fact(incident_list_t *list, const xmlNode *event);

#endif
