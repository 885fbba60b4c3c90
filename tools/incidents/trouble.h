/* One statement of an entry about a fault or a node: a <trouble> of the report. Pure. */
#ifndef TOOLS_INCIDENTS_TROUBLE_H
#define TOOLS_INCIDENTS_TROUBLE_H

#include "tools/incidents/event.h"

enum trouble_kind {
    /* from an event */
    TROUBLE_FAILED,
    TROUBLE_MULTIPLE,
    TROUBLE_LOST,
    TROUBLE_OFFLINE,  /* as a loss, but its fencing came first */
    TROUBLE_RETURNED, /* the same, after it had come back from a loss */
    TROUBLE_LOCKS,
    TROUBLE_LEFT,
    TROUBLE_JOINED,
    TROUBLE_NO_QUORUM,
    TROUBLE_FENCING,
    TROUBLE_DOWN, /* these two are plain events */
    TROUBLE_UP,
    /* what the witness of its loss saw of a node */
    SEEN_SHUTDOWN,
    SEEN_LINK_DOWN,
    SEEN_MEMBER,
    SEEN_LEAVE,
    SEEN_SILENCE,
    /* what a node saw of itself */
    OWN_FACT,
    OWN_BOOT,
    OWN_SUDDEN_BOOT,
    OWN_FENCED_ALIVE,
    OWN_UNWRITTEN,
    /* where to look next */
    HINT_REMOTE,
    HINT_AWAITED,
    HINT_HALTED,
    HINT_UNREACHED,
    HINT_UNRECORDED,
    HINT_UNNOTICED,
    HINT_FOUND,
    HINT_ON_FAIL,
    HINT_RACE,
};

struct trouble {
    enum trouble_kind kind;
    long long at;
    const char *node, *resource; /* either may be NULL */
    unsigned count;
    long long last;            /* the time of the latest one that it counts */
    const struct event *event; /* the latest one that it counts; NULL: it rests on facts */
    struct node_fact fact;     /* OWN_*, SEEN_LINK_DOWN, HINT_HALTED, HINT_RACE */

    /* of a loss or fencing; of several, the earliest times */
    long long asked, shutdown;
    bool remote, by_client; /* the latter: not only the controller has asked for the fencing */
    bool incomplete;        /* TROUBLE_LOST: a fencing may have come first */
    bool is_heard;          /* of a boot: a corosync that reports had run before it */
    bool is_effect;         /* of another line, so it is left out */

    GSList *requests; /* TROUBLE_FENCING: an event for each requester */
};

void trouble_free(gpointer trouble);
/* For a hash table of the troubles that an entry lists once, and counts. */
guint trouble_hash(gconstpointer trouble);
gboolean trouble_equal(gconstpointer trouble, gconstpointer other);
/* Unless it has a request of that requester. */
void trouble_add_request(struct trouble *t, const struct event *fencing);
/* A fencing that has succeeded, and is no unfencing. */
bool trouble_is_fenced(const struct trouble *t);
/* A node's loss, or a fencing that was to take it down. */
bool trouble_is_departure(const struct trouble *t);
/* A node's request for its own fencing. */
bool trouble_is_self_fencing(const struct trouble *t);
/* A link that has gone down repeatedly. */
bool trouble_is_flapping(const struct trouble *t);
bool trouble_is_own(const struct trouble *t);

/* ---- list_facts.c ---- */

/* It is an incident by itself. */
bool node_fact_is_fault(const struct node_fact *f);

/* ---- trouble_words.c ---- */

/* " at TIME", without the date if entry_at has the same. To g_free(). */
char *at_words(time_text_fn time_text, long long at, long long entry_at);
void trouble_report(xmlNode *entry, const struct trouble *t, time_text_fn time_text, long long entry_at);
/* A few words on the nodes that were lost or fenced, on the fault with which an incident began, and on the
 * first failure of that resource (which may be NULL): the first two of these that differ. NULL: there is
 * none. To g_free(). */
char *trouble_causes(const GPtrArray *troubles, const char *resource);

#endif
