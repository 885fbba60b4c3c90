/* What the files of the witness share. */
#ifndef TOOLS_INCIDENTS_WITNESS_PARTS_H
#define TOOLS_INCIDENTS_WITNESS_PARTS_H

#include "tools/incidents/witness.h"

/* A resource on a node, by the results that the witness has seen. */
struct place {
    enum role role;
    struct node *via;   /* the cluster node that has reported the latest result */
    long long call, at; /* of that result */
    bool is_device, is_dlm;
    bool is_pending, is_starting;
    bool has_failed; /* and at most a demotion has followed */
    bool is_written; /* by this witness, since the ring last grew */
    guint latest[4]; /* hashes of the last results, since the history has a failure twice */
};

/* What is known of a node's fencing, by this node's clock. */
struct threat {
    long long asked; /* for one that is under way; 0: none is */
    bool has_succeeded;
    bool is_unknown; /* one may be under way: a device has failed or was given up, or the fencer is unread */
};

struct node {
    char *name;
    uint32_t id; /* 0: a remote node */
    bool known, present, leaving, remote;
    bool has_joined;    /* its DC, by the CIB */
    long long joined;   /* when it was last seen to return; 0: never */
    long long shutdown; /* when it asked for that; 0: it has not since it joined */
    char *why_fenced;   /* as the scheduler says; NULL: it does not ask for that */
    struct threat threat;
    bool is_being_fenced; /* the threat outlasts the request, until the node returns */
    long long last_asked; /* the fencer's time of the latest request that was seen under way */
    long long dropped;    /* when it left the ring since it was present; 0: it has not */
    struct threat when_dropped;
    GHashTable *places; /* by resource */
};

struct witness {
    struct witness_setup setup;
    long long now, began;
    struct node *own;         /* NULL: the CIBs are saved ones */
    GHashTable *nodes;        /* by name */
    GArray *ring, *recorders; /* uint32_t */
    uint32_t dc;
    bool has_lost_dc;     /* from its ring, since the last break: each partition counts its own versions */
    char *version;        /* "DC EPOCH UPDATES" of the patch at hand, or NULL */
    GHashTable *fencings; /* signatures of the finished ones; NULL until the fencer is read */
    GHashTable *declared; /* names of private parameters; they outlast a history that is erased */
    xmlNode *configuration;
    GHashTable *configured; /* its configured_resources() */
    struct plans *plans;
    int quorum; /* by the CIB; -1: unknown */
    bool fencing_likely, cluster_told, states_due, members_due;
};

static inline bool witness_is_guest(const witness_t *w, const struct node *n)
{
    return n->remote && !g_hash_table_contains(w->configured, n->name);
}

/* ---- witness.c ---- */

/* Adds the node if it is new. */
struct node *witness_node(witness_t *w, const char *name);
xmlNode *event_new(const char *kind, long long at, const char *node, const char *resource);
/* Takes the event. */
void witness_emit(witness_t *w, xmlNode *event);
/* <holds>: what a node runs, for a reader that lacks the result. */
xmlNode *witness_state(const witness_t *w, const struct node *n, const char *resource,
                       const struct place *place);

/* ---- witness_nodes.c ---- */

/* It is not in the ring, as far as that is known. */
bool witness_is_cut_off(const witness_t *w, uint32_t id);
/* Whether this recorder writes what concerns the cluster. subject (may be NULL) cannot do that itself. */
bool witness_is_scribe(const witness_t *w, const struct node *subject);
/* Whether it writes the results that this cluster node reports. */
bool witness_speaks_for(const witness_t *w, const struct node *via);
const char *node_state_name(const xmlNode *state);
void witness_see_members(witness_t *w, xmlNode *cib);
/* Only when the node's transient attributes may have changed. */
void witness_see_shutdown(witness_t *w, const xmlNode *state);
/* Keeps the scheduler's reason for each node that it would fence in that CIB, and writes where
 * on-fail has decided. */
void witness_ask_why_fenced(witness_t *w, xmlNode *cib);

/* ---- witness_reasons.c ---- */

struct plans *plans_new(void);
void plans_free(struct plans *plans);
/* The key of the result's transition, to g_free(); or NULL. */
char *transition_of(const xmlNode *op);
/* op: the new result of an operation for which is_departing_task() holds. */
void witness_see_departure(witness_t *w, const char *node, const char *resource, const xmlNode *op);

#endif
