/* What the files of the observer share. */
#ifndef TOOLS_INCIDENTS_OBSERVER_PARTS_H
#define TOOLS_INCIDENTS_OBSERVER_PARTS_H

#include "tools/incidents/incidents.h"

enum role { STOPPED, STARTED, PROMOTED };

struct node {
    bool known, present, leaving;
    bool remote, own;
    bool unfenced;        /* it is away, and not known to be down */
    bool being_fenced;    /* the fencer's history has a fencing of it that has not ended */
    long long targeted;   /* when its fencing was last seen under way or ending */
    long long joined;     /* when it was last seen to return; 0: never */
    long long asked;      /* for the fencing that is under way; 0: none is */
    long long last_asked; /* for the latest fencing that was seen under way */
    long long given_up;   /* when a fencing of it was last left without its device's answer; 0: never */
    long long shutdown;   /* when it asked for that; 0: it has not since it joined */
    long long lost;       /* the DC's note of its latest loss */
    long long gone_at;    /* when it was last seen to go */
    char *why_fenced;     /* as the scheduler says; NULL: it does not ask for that */
    GHashTable *places;   /* by resource */
};

/* Who is behind the client that has made a change. Either may be NULL. */
struct caller {
    const char *login; /* the user who has become root */
    const char *agent; /* the resource whose agent it is */
};

struct observer {
    event_fn emit;
    void *arg;
    long long since, now, noticing;
    long long watching;              /* since when it sees every change; 0: it does not */
    long long seen_since;            /* until then another partition may have acted */
    GHashTable *nodes;               /* by name */
    GHashTable *instances[PROMOTED]; /* by resource: how many are started at least, and how many promoted */
    GHashTable *fencings;            /* signatures of the finished ones in the fencer's history */
    GHashTable *declared;            /* names of private parameters; they outlast a history that is erased */
    xmlNode *configuration;
    GHashTable *configured; /* its configured_resources(); NULL until they are needed */
    GHashTable *doubled;    /* resources that have become active on a further node */
    long long arrived_at;   /* when a node last became present */
    struct plans *plans;
    struct caller caller; /* of the patch at hand */
    long long epoch;
    int quorum; /* -1: unknown */
    bool fencing_likely, cluster_told;
};

/* ---- observer.c ---- */

struct node_use {
    bool busy;      /* a resource is active there */
    bool has_locks; /* DLM is */
};

/* Adds the node if it is new. */
struct node *observer_node(observer_t *o, const char *name);
struct node_use observer_node_use(const struct node *n);
/* The node has gone, so none of its resources is active. */
void observer_end_resources(observer_t *o, const char *name, bool in_order);
/* Those that the node has kept when it left in order, as in maintenance. */
void observer_end_left_running(observer_t *o, const char *name, long long fenced_at);
xmlNode *event_new(const char *kind, long long at, const char *node, const char *resource);
/* Takes the event. */
void observer_emit(observer_t *o, xmlNode *event);

bool observer_is_active(observer_t *o, const char *node, const char *resource);

/* ---- observer_copies.c ---- */

enum copies { COPIES_UNKNOWN, COPIES_ONE, COPIES_MANY };

/* On how many nodes the configuration lets it run under that name. */
enum copies observer_copies_of(observer_t *o, const char *resource);
/* In the configuration; or NULL. */
const xmlNode *observer_element_of(observer_t *o, const char *resource);
/* Looks at o->doubled. */
void observer_see_copies(observer_t *o, const xmlNode *cib);

/* ---- observer_reasons.c ---- */

struct plans *plans_new(void);
void plans_free(struct plans *plans);
/* op: the new result of an operation for which is_departing_task() holds. */
void observer_see_departure(observer_t *o, const char *node, const char *resource, const xmlNode *op,
                            const xmlNode *cib);

/* ---- observer_nodes.c ---- */

void observer_see_node(observer_t *o, const char *name, const xmlNode *state);
/* Only when the node's transient attributes may have changed. */
void observer_see_shutdown(observer_t *o, const char *name, const xmlNode *state);
/* Keeps the scheduler's reason for each node that it would fence in that CIB, and reports where
 * on-fail has decided. */
void observer_ask_why_fenced(observer_t *o, xmlNode *cib);

#endif
