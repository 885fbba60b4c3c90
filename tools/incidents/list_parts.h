/* What the files of the list share: its entries, and what the events so far say of each node and service.
 * They point to events and texts, which the list owns. */
#ifndef TOOLS_INCIDENTS_LIST_PARTS_H
#define TOOLS_INCIDENTS_LIST_PARTS_H

#include "tools/incidents/trouble.h"

/* For the layout only: after such a pause, activity or the same trouble gets a heading of its own. */
#define QUIET_S 30
#define UNTIMED (-1)

/* What is known of a service's first copy, if it was started elsewhere while its lost node was not fenced. */
enum first_copy {
    COPY_ENDED,   /* or there was no such start */
    COPY_MAY_RUN, /* the node has neither returned nor been fenced */
    COPY_RAN_ON,  /* the node has stopped it later, or has returned with it */
};

/* Why an outage has no duration. */
enum doubt {
    DOUBT_NONE,
    DOUBT_UNSEEN, /* nobody saw it go down, or start */
    DOUBT_TOLD,   /* an end was on a node without a recorder */
    DOUBT_CLOCKS, /* its witnesses had different clocks */
};

/* One time that a node went without a shutdown. */
struct loss {
    const struct event *event;
    long long since;             /* the node went at some time since then; or 0 */
    const struct event *fencing; /* the first that has succeeded, or NULL */
    struct trouble *trouble;
    long long earlier_boot; /* the node's facts until then are of another loss */
    GPtrArray *services;    /* the ids of those that it took down */
};

/* One time that a service was down: from when the cluster noticed that until it ran again. */
struct spell {
    const char *from;
    const struct event *down; /* which has shown that */
    const struct loss *loss;  /* of the node that took the service with it, or NULL */
    long long begin, end;
    long long well; /* its last recorded success, or 0 */
    unsigned gaps;  /* of the list, at its beginning */
    enum doubt doubt;
    const char *gap_of;      /* the node whose record lacks an end; or NULL */
    bool is_bound;           /* the service may have run unrecorded for a part of that time */
    bool found;              /* it has not run before, as far as the record knows */
    bool unseen;             /* it went down at some time after `begin` */
    bool resumed;            /* it has ended without a start: the lost node came back with the service */
    const char *to, *beside; /* where it was started, and the lost node that was not fenced then */
    enum first_copy first_copy;
};

/* The time without a service, or without its promoted instance, within one entry. */
struct outage {
    struct entry *entry;
    struct outage *earlier; /* a stop that was to last, if a start after it has failed */
    const char *resource, *from, *to;
    bool promoted, open, deleted;
    bool of_instances; /* it ran on several nodes, so `from` and `to` make no move */
    bool prolonged;    /* it began with other activity, and lasted into this incident */
    GPtrArray *spells; /* never empty */

    /* list_finish_outages() */
    long long since;        /* the beginning of the open spell, or else the end of the last */
    unsigned times, downs;  /* the first is at least 1; the second counts only what ran and has stopped */
    long long first;        /* when it was first noticed */
    long long recovery;     /* the seconds of the last spell, or UNTIMED */
    long long seconds;      /* of all spells that are timed */
    bool has_bound;         /* one of those is an upper bound */
    long long certain;      /* if open: no lost node has run it since then; 0: one may have */
    const char *may_run_on; /* if open: its node, while that is lost and not fenced; or NULL */
};

static inline struct spell *first_spell(const struct outage *outage)
{
    return outage->spells->pdata[0];
}

static inline struct spell *last_spell(const struct outage *outage)
{
    return outage->spells->pdata[outage->spells->len - 1];
}

struct entry {
    bool incident;
    bool disturbed; /* an outage of this activity lasted into an incident */
    bool is_plain;  /* it has events of 0.12 or earlier */
    bool has_told;  /* it has results of a node without a recorder */
    long long at, end;
    long long last_tick;        /* of its events */
    unsigned index, last_index; /* of its first and its last event */
    GPtrArray *troubles;
    GHashTable *distinct; /* the same, as a set */
    GPtrArray *actions;   /* the first few EVENT_DONE */
    unsigned more_troubles, more_actions;
    GHashTable *outages; /* a set, by role and resource */
    GPtrArray *losses;
    GPtrArray *fencings; /* their events */

    GHashTable *departures; /* list_reasons.c */
    GPtrArray *reasons;     /* their events */
    GHashTable *named;      /* the ids of all its resources */
};

struct node_state {
    const char *name;
    GPtrArray *places;
    bool is_absent;      /* it has left or was lost, and has not joined since */
    bool is_down;        /* it has been fenced, or has booted, since then */
    bool awaits_fencing; /* a stop has failed there since it joined */
    bool is_guest;
    bool is_in_ring;        /* of the last one with quorum */
    struct loss *loss;      /* of this absence, or NULL */
    struct entry *incident; /* its latest, or NULL */
    bool incident_lasts;    /* it awaits its fencing or its return */
    struct trouble *fenced; /* its latest fencing in that incident, or NULL */
    const struct event *begin, *last, *joined;
    long long earlier_boot;   /* what it saw before this time is of an earlier boot */
    const struct event *gone; /* with which a peer last saw it go; or NULL */
    const struct event *told; /* it has no recorder, and that of this event watches it; or NULL */
    struct fact_state *facts; /* NULL: it has recorded none */
};

struct service_state {
    GPtrArray *places;
    unsigned count[PROMOTED + 1]; /* of the instances that have at least that role */
    struct outage *open[PROMOTED + 1];
    struct entry *incident, *latest; /* its latest trouble, and its latest entry of any kind; or NULL */
    long long fenced_at;             /* the last node that may have run it */
    long long deleted_at;
    bool is_clone, is_deleted;
};

/* A time in which a node may have witnessed more than any record has. */
struct tail {
    long long at, end;
};

/* A record is marked as complete every 10 s, unless the disk is full, hangs or is read-only. */
constexpr long long UNMARKED_S = 15;

/* From that mark until a peer sees the node go. */
static inline long long longest_silence(const struct event *gone)
{
    return UNMARKED_S + (gone->kind == EVENT_LEFT ? 0 : gone->noticing > 0 ? gone->noticing : QUIET_S);
}

struct incident_list {
    GStringChunk *texts;
    GPtrArray *events;
    GPtrArray *changes, *gaps, *clusters; /* the events of these kinds */
    GArray *tails;
    unsigned damaged;

    GPtrArray *entries;
    long long begin; /* of what is reported */
    time_text_fn time_text;

    GHashTable *nodes, *services; /* their states, by name */
    GHashTable *transitions;      /* list.c */
    struct entry *activity;       /* the latest, unless an incident has begun since */
    struct entry *incident;       /* the latest */
    struct entry *troubled;       /* the incident with the latest event; it may have begun earlier */
    struct entry *blackout;       /* the latest of nodes that went down unseen */
    const struct event *loss;     /* the latest */
    unsigned gaps_ended;
    bool is_cut; /* its oldest events have been deleted */
};

/* ---- list.c ---- */

/* Each adds the state if it is new. */
struct node_state *list_node(incident_list_t *list, const char *name);
struct service_state *list_service(incident_list_t *list, const char *id);
/* e may be NULL. */
bool entry_is_recent(const struct entry *e, const struct event *event);
/* Extends e to the event. If e is NULL, it returns a new incident, or the present activity. */
struct entry *entry_take(incident_list_t *list, struct entry *e, const struct event *event, bool incident);
/* Adds a copy, or counts it if the entry has an equal one. */
struct trouble *entry_add(struct entry *e, const struct trouble *trouble);
struct trouble *entry_add_event(struct entry *e, enum trouble_kind kind, const struct event *event);
/* A copy of that gap. */
void list_add_gap(incident_list_t *list, const struct event *gap);
bool list_meets_gap(const incident_list_t *list, long long at, long long end);

/* ---- list_outages.c ---- */

GHashTable *outage_set_new(void);
struct outage *outage_find(GHashTable *set, const char *resource, bool promoted);
/* The incident from which the resource has yet to recover, anywhere or on the event's node; or NULL. */
struct entry *list_awaiting(incident_list_t *list, const struct event *operation);
/* The incident of a failure on that node, or of its connection, that nothing has followed; or NULL. */
struct entry *list_failure_on(incident_list_t *list, const struct node_state *n);
/* Whether the operation is worth a line. */
bool list_is_news(incident_list_t *list, const struct event *operation);
/* e: NULL if it has no entry. */
void list_apply_operation(incident_list_t *list, struct entry *e, const struct event *event);
void list_apply_state(incident_list_t *list, const struct event *holds);
void list_apply_deletion(incident_list_t *list, const struct event *event);
/* node: the only one that nobody has watched; NULL: all. */
void list_apply_gap(incident_list_t *list, const char *node);
/* What each of these means for the node's services. */
void list_apply_loss(incident_list_t *list, struct node_state *n);
void list_apply_leaving(incident_list_t *list, struct node_state *n, const struct event *event);
void list_apply_return(incident_list_t *list, struct node_state *n);
/* They have stopped since that time, and nobody saw when. */
void list_apply_unseen_end(incident_list_t *list, struct node_state *n, const struct event *event,
                           long long since);
void list_finish_outages(incident_list_t *list);

/* ---- list_reasons.c ---- */

GHashTable *departures_new(void);
/* event: an operation of the entry, which may have a reason. */
void list_note_departure(struct entry *e, const struct event *event);
/* Whether the scheduler's reason for that operation is none that a fault gives. */
bool is_apart_from_faults(const struct event *operation);
/* Whether an administrator had asked for the stop with which it last went down, and for no start. */
bool outage_was_to_last(const struct outage *outage);

/* ---- list_nodes.c ---- */

void loss_free(gpointer loss);
/* The node's incident, if that goes on; or NULL. */
struct entry *node_incident(const struct node_state *n, const struct event *event);
/* That, or one for the nodes that went down unseen. */
struct entry *list_take_unseen(incident_list_t *list, struct node_state *n, const struct event *event);
void list_add_node_event(incident_list_t *list, const struct event *event);

/* ---- list_facts.c ---- */

void fact_state_free(struct fact_state *facts);
void list_add_fact(incident_list_t *list, const struct event *event);
/* Adds what the node itself, and the witness of its loss or fencing, had seen before that. */
void list_add_facts_of(incident_list_t *list, struct entry *e, const struct event *event);
/* Those of an earlier boot, if the disk has refused the fact of this one. */
void list_forget_facts(struct node_state *n, const char *boot);
/* That node has joined, so a request for its fencing explains no later loss of the node that made it. */
void list_forget_requests(incident_list_t *list, const char *target);
void list_finish_facts(incident_list_t *list);

#endif
