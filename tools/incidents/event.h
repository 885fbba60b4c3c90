/* An event of the record as a structure. Only event.c reads an event's XML. Pure. */
#ifndef TOOLS_INCIDENTS_EVENT_H
#define TOOLS_INCIDENTS_EVENT_H

#include "tools/incidents/node_facts.h"

enum event_kind {
    /* with a node and a resource */
    EVENT_DONE,
    EVENT_FAILED,
    EVENT_DOWN,
    EVENT_UP,
    EVENT_REASON,
    EVENT_FOUND,   /* a probe has found a second copy */
    EVENT_ON_FAIL, /* that setting has decided what follows a failure */
    /* with a resource */
    EVENT_DELETED,
    EVENT_MULTIPLE,
    /* with a node */
    EVENT_LOST,
    EVENT_RECOVERY, /* the DC's note of a loss */
    EVENT_LEFT,
    EVENT_JOINED,
    EVENT_FENCING,
    /* with neither */
    EVENT_NO_QUORUM,
    EVENT_CHANGE,
    EVENT_GAP,
    EVENT_CLUSTER,
    EVENT_FACT,
};

struct operation_event {
    const char *task;
    const char *result, *exit_reason, *output; /* of a failure */
    long long call;
    bool by_upstream; /* the DC ran upstream's stack */
    bool is_apart;    /* of no recovery; the list takes that from its reason */
};

struct service_event {
    bool promoted, clone;
    bool found;           /* EVENT_DOWN: it had gone down at an unknown time before */
    long long well;       /* EVENT_DOWN: when the record last had a sign that it ran */
    long long seen_since; /* EVENT_UP: until then it may have run, or stopped, unseen */
    const char *unfenced; /* EVENT_UP: a node that was lost with it, and was not known to be down */
};

/* doc/design/reasons.md has the values. */
struct reason_event {
    const char *text; /* never NULL */
    const char *plan, *cause, *after, *version;
    const char *follows; /* the earlier member of its group that takes it along */
    bool planned;
};

struct on_fail_event {
    const char *task; /* never NULL */
    bool fences;      /* or else it blocks */
};

struct loss_event {
    long long asked;    /* for a fencing of the node that was still under way */
    long long noticing; /* of a note: the seconds in which corosync misses a node */
    bool given_up;      /* a device may still have been at work on an earlier one */
    bool locks;         /* the node ran DLM */
    bool written_off;   /* the CIB had it as a member until it had it as safely down */
    bool watched;       /* of a note: this node was recording at that time */
};

struct fencing_event {
    const char *action, *by, *exit_reason, *passed_over;
    const char *client, *origin; /* NULL: the controller has asked */
    const char *why;             /* the controller's reason */
    long long asked;
    bool unfencing, failed, watchdog;
    bool own, late; /* it has hit this node; which learned of that only after a restart */
};

struct change_event {
    const char *version, *user, *client, *origin;
    const char *login, *agent; /* behind root: the user who has logged in, and the resource of an agent */
    GPtrArray *parts;          /* a text for each difference */
    long long more;            /* differences */
    bool several;
};

enum gap_scope { GAP_OF_ALL, GAP_OF_CHANGES, GAP_OF_CLUSTER };

struct gap_event {
    long long end;
    enum gap_scope scope;
    bool open;
};

struct cluster_event {
    const char *name, *version;
    long long resources;
};

/* A text that the record lacks is NULL, and such a number is 0. */
struct event {
    enum event_kind kind;
    const char *node, *resource;
    long long at, took_ms;
    long long shutdown; /* when a node that is lost or fenced had asked to shut down */
    bool remote;        /* that node is a remote node */
    union {
        struct operation_event operation; /* EVENT_DONE, EVENT_FAILED */
        struct service_event service;     /* EVENT_DOWN, EVENT_UP */
        struct reason_event reason;
        struct on_fail_event on_fail;
        const char *nodes;      /* EVENT_MULTIPLE; never NULL */
        const char *unit;       /* EVENT_FOUND: of systemd */
        struct loss_event loss; /* EVENT_LOST, EVENT_RECOVERY */
        struct fencing_event fencing;
        struct change_event change;
        struct gap_event gap;
        struct cluster_event cluster;
        struct node_fact fact;
    };
};

/* The event's texts go into `texts`. -EINVAL: the line is damaged, because it lacks a required attribute or
 * has a value of the wrong type. -ENOTSUP: it is of a later release. */
int event_read(const xmlNode *line, GStringChunk *texts, struct event **event);
void event_free(gpointer event);

/* The cluster remembers some events, so a recorder may write them again after a restart. */
bool event_may_repeat(const struct event *event);
/* For a hash table of such events. */
guint event_hash(gconstpointer event);
gboolean event_repeats(gconstpointer event, gconstpointer earlier);

#endif
