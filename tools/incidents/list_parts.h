/* What the files of the list share: its entries. They point to events and texts, which the list owns. */
#ifndef TOOLS_INCIDENTS_LIST_PARTS_H
#define TOOLS_INCIDENTS_LIST_PARTS_H

#include "tools/incidents/trouble.h"

#define RECENT 50    /* entries that a late event may belong to */
#define STUCK_S 3600 /* as QUIET_S, for an event about what the incident has not recovered yet */
#define UNTIMED (-1)

/* What is known of a service's first copy, if it was started elsewhere while its lost node was not fenced. */
enum first_copy {
    COPY_ENDED,   /* or there was no such start */
    COPY_MAY_RUN, /* the node has neither returned nor been fenced */
    COPY_RAN_ON,  /* the node has returned with it */
};

/* One time that a service was down: from when the cluster noticed that until it ran again. */
struct spell {
    const struct event *down;
    const struct loss *loss;    /* of the node that took the service with it, or NULL */
    long long end, seen_since;  /* of the event that has ended it */
    bool resumed;               /* it has ended without a start: the lost node came back with the service */
    bool unseen;                /* nobody saw it begin, and `down` has the time of this node's last record */
    long long noticed;          /* if unseen: when the DC noted this node's loss; or 0 */
    const struct event *beside; /* the EVENT_UP that has ended it, if that names an unfenced node */
    enum first_copy first_copy; /* list_finish_outages() */
};

/* One time that a node went without a shutdown. A trouble may count several. */
struct loss {
    const struct event *event;
    long long at;
    long long since;                    /* the node went at some time since then; or 0 */
    bool has_note;                      /* `at` is from the DC's note */
    const struct event *joined;         /* the latest join of the node before, or NULL */
    const struct event *fencing;        /* the one that came first, so that the node was not lost; or NULL */
    const struct event *recorded_after; /* the latest fencing in the record before it, or NULL */
    struct spell connection;            /* of a remote or guest node, if that was down already */
    struct trouble *trouble;
    GPtrArray *services; /* the EVENT_DOWN of each that it took with it */
};

static inline long long spell_begin(const struct spell *spell)
{
    const struct loss *loss = spell->loss;

    if (loss == NULL) {
        return spell->down->at;
    }
    /* the service may have started there while a slow fencing was under way */
    return loss->since > 0 ? earliest(MAX(loss->since, spell->down->service.well), loss->at) : loss->at;
}

/* The time without a service, or without its promoted instance, within one entry. */
struct outage {
    struct entry *entry;
    struct outage *earlier; /* of another entry, and still open when this one began */
    const char *resource, *from, *to;
    bool promoted, open, deleted;
    bool of_instances;       /* it ran on several nodes, so `from` and `to` make no move */
    bool prolonged;          /* it began with other activity, and lasted into this incident */
    GArray *spells;          /* never empty */
    long long since;         /* the beginning of the open spell, or else the end of the last */
    const struct loss *loss; /* of the last spell, unless a failure has confirmed that */

    /* list_finish_outages() */
    unsigned times, downs;  /* the first is at least 1; the second counts only what ran and has stopped */
    long long first;        /* when it was first noticed */
    long long recovery;     /* the seconds of the last spell; UNTIMED if this node has not seen all of it */
    long long at_most;      /* the same, also if it may have run for a part of that time unseen */
    long long seconds;      /* of all spells that are timed */
    long long certain;      /* if open: no lost node has run it since then; 0: one may have */
    const char *may_run_on; /* if open: its node, while that is lost and not fenced; or NULL */
};

static inline struct spell *first_spell(const struct outage *outage)
{
    return &g_array_index(outage->spells, struct spell, 0);
}

static inline struct spell *last_spell(const struct outage *outage)
{
    return &g_array_index(outage->spells, struct spell, outage->spells->len - 1);
}

struct entry {
    bool incident;
    bool disturbed;  /* an outage of this activity lasted into an incident */
    bool unobserved; /* this node was fenced or its stack ended, so it has not seen what followed */
    bool restarted;  /* something has been started since its latest fault */
    long long at, end;
    long long faults_end;     /* of the events that make it an incident */
    const struct event *note; /* the DC's, of a loss that was not observed; or NULL */
    GPtrArray *troubles;
    GHashTable *distinct; /* the same, as a set */
    GPtrArray *actions;   /* the first few EVENT_DONE */
    unsigned more_troubles, more_actions;
    GHashTable *outages; /* a set, by role and resource */
    GPtrArray *losses;
    GPtrArray *fencings; /* their events */

    GHashTable *departures; /* list_reasons.c */
    GPtrArray *reasons;     /* their events */
    GHashTable *multiple;   /* resources that were active on several nodes */
};

/* Of the gaps, in the order of their ends. "at" is the earliest beginning of this gap and all later ones. */
struct span {
    long long at, end;
};

/* A start of a service that the record had as running. */
struct restart {
    const struct event *before, *up; /* both EVENT_UP */
    long long recording;             /* since when this node had been recording */
};

struct incident_list {
    GStringChunk *texts;
    GPtrArray *events;
    GPtrArray *changes, *gaps, *clusters, *found; /* the events of these kinds */
    GArray *facts;                                /* struct node_fact */
    GHashTable *known;                            /* the events that may repeat */
    unsigned damaged;
    bool replayed; /* there is no record: the events come from saved CIBs */

    GPtrArray *entries;
    GArray *unrecorded; /* struct span */
    long long begin;    /* of what is reported */
    time_text_fn time_text;

    const struct event *fencing;  /* the latest event of that kind */
    struct trouble *fenced;       /* its trouble */
    struct entry *fenced_in;      /* and its entry */
    struct loss *loss;            /* while the EVENT_DOWN of its services follow */
    GHashTable *open;             /* outages, a set as in an entry */
    GHashTable *running[2];       /* the EVENT_UP by resource; [1] of the promoted role */
    GHashTable *departed;         /* the latest EVENT_DONE of a stop or demotion by resource */
    GArray *restarts;             /* struct restart */
    long long recording;          /* the end of the latest gap */
    GHashTable *unfenced;         /* entries by the node that was lost */
    GHashTable *returned;         /* the same, if it has joined again without a fencing */
    GHashTable *joins;            /* the latest EVENT_JOINED by node */
    const struct event *done;     /* the latest event of that kind */
    long long fault_at;           /* of the latest event that makes an incident; it ends earlier activity */
    struct entry *last;           /* of the latest event, which the EVENT_DOWN after it belongs to; or NULL */
    const struct event *repeated; /* the latest event that was in the list already */
};

/* ---- list.c ---- */

/* The entry that the event belongs to, which is extended to it; or a new one. */
struct entry *entry_for(incident_list_t *list, const struct event *event, bool incident);
/* Adds a copy, or counts it if the entry has an equal one. */
struct trouble *entry_add(struct entry *e, const struct trouble *trouble);
struct trouble *entry_add_event(struct entry *e, enum trouble_kind kind, const struct event *event);
bool list_meets_gap(const incident_list_t *list, long long at, long long end);

/* ---- list_outages.c ---- */

void outage_free(gpointer outage);
GHashTable *outage_set_new(GDestroyNotify free_outage);
struct outage *outage_find(GHashTable *set, const char *resource, bool promoted);
void list_begin_outage(incident_list_t *list, const struct event *down);
void list_end_outage(incident_list_t *list, const struct event *event, bool promoted);
/* After list_finish_losses(). */
void list_finish_outages(incident_list_t *list);
/* e: the entry of a boot without a shutdown. alive: the last record before it. */
void list_add_outages_of_boot(incident_list_t *list, struct entry *e, const char *node, long long alive,
                              long long boot);
/* Forgets the open outages that rest only on a loss of that node, in that entry and before that time. */
void list_withdraw_outages(incident_list_t *list, struct entry *e, const char *node, long long before);

/* ---- list_copies.c ---- */

/* up: an EVENT_UP that names an unfenced node. */
enum first_copy list_first_copy(const incident_list_t *list, const struct event *up);

/* ---- list_reasons.c ---- */

GHashTable *departures_new(void);
/* event: an operation of the entry, which may need a reason. */
void list_note_departure(struct entry *e, const struct event *event);
/* Whether the scheduler took the resource from that node in order to run it again. */
bool entry_plans_return(const struct entry *e, const char *resource, const char *node);
bool entry_has_stop_after(const struct entry *e, const struct event *failure); /* that has succeeded */
/* Whether an administrator had asked for the stop with which it last went down, and for no start. */
bool outage_was_to_last(const struct outage *outage);
/* Before the events are grouped, because a reason follows its operation. */
void list_mark_apart(incident_list_t *list);
void list_join_found(incident_list_t *list);
void list_add_reason(incident_list_t *list, const struct event *event);
void list_add_multiple(incident_list_t *list, const struct event *event);

/* ---- list_nodes.c: one function for each kind of event ---- */

void loss_free(gpointer loss);
void list_add_loss(incident_list_t *list, const struct event *event);
void list_add_membership(incident_list_t *list, const struct event *event);
void list_add_fencing(incident_list_t *list, const struct event *event);
void list_add_recovery(incident_list_t *list, const struct event *event);

/* ---- list_losses.c ---- */

void list_finish_losses(incident_list_t *list);

/* ---- list_facts.c ---- */

/* The fact with which the node left this node's ring at that loss, or NULL. */
const struct node_fact *list_leaving_of(incident_list_t *list, const struct loss *loss);
void list_join_facts(incident_list_t *list);

#endif
