/* An event of the record as a structure. Only event.c reads an event's XML. Pure. */
#ifndef TOOLS_INCIDENTS_EVENT_H
#define TOOLS_INCIDENTS_EVENT_H

#include "tools/incidents/node_facts.h"

enum event_kind {
    /* with a node and a resource */
    EVENT_DONE,
    EVENT_FAILED,
    EVENT_HOLDS, /* the node runs it, whoever has started it */
    EVENT_REASON,
    EVENT_FOUND,   /* a probe has found a second copy */
    EVENT_ON_FAIL, /* that setting has decided what follows a failure */
    /* with a resource */
    EVENT_DELETED,
    EVENT_MULTIPLE,
    /* with a node */
    EVENT_BEGIN, /* of its record */
    EVENT_LOST,
    EVENT_LEFT,
    EVENT_JOINED,
    EVENT_FENCING,
    /* with neither */
    EVENT_MEMBERS,
    EVENT_NO_QUORUM,
    EVENT_BREAK, /* in the versions of the witness's CIB */
    EVENT_CHANGE,
    EVENT_GAP,
    EVENT_CLUSTER,
    EVENT_FACT,
    /* only in the files of 0.12 and earlier */
    EVENT_DOWN,
    EVENT_UP,
    EVENT_RECOVERY, /* the DC's note of a loss */
};

/* Also of EVENT_HOLDS, EVENT_DOWN and EVENT_UP. */
struct operation_event {
    const char *task;
    const char *result, *exit_reason, *output; /* of a failure */
    long long call;
    enum role role;             /* afterwards */
    bool by_upstream;           /* the DC ran upstream's stack */
    bool device, clone, guest;  /* the last is said of the node */
    bool orphan;                /* the configuration did not have the resource */
    bool others;                /* the witness knew of an instance on another node */
    bool starting;              /* EVENT_HOLDS: the result of a start has not arrived */
    const struct event *reason; /* order.c */
};

struct begin_event {
    const char *boot;
    long long since;             /* until when the node's record was complete before; or 0 */
    bool late;                   /* its controller was at work already */
    const struct gap_event *gap; /* order.c: the one that it ends, or NULL */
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
    long long asked;   /* for a fencing of the node that was under way */
    bool offline;      /* its fencing came first */
    bool returned;     /* that fencing was of an earlier loss */
    bool given_up;     /* a fencing may have come first */
    bool locks;        /* the node ran DLM */
    bool written_off;  /* the CIB had it as a member until it had it as safely down */
    bool watched;      /* of a note: its reader had the loss too */
    bool is_certain;   /* order.c: it follows a fencing that has succeeded */
    bool being_fenced; /* EVENT_JOINED */
    GPtrArray *held;   /* an EVENT_HOLDS for each of its resources */
};

struct fencing_event {
    const char *action, *by, *exit_reason, *passed_over;
    const char *client, *origin; /* NULL: the controller has asked */
    const char *why;             /* the controller's reason */
    long long asked;
    bool unfencing, failed, watchdog;
    bool late; /* the witness has only found it in the fencer's history */
};

struct change_part_event {
    const char *text;
    const char *resources; /* that it concerns, with spaces between them; or NULL */
};

struct change_event {
    const char *version, *user, *client, *origin;
    const char *login, *agent; /* behind root: the user who has logged in, and the resource of an agent */
    GArray *parts;             /* struct change_part_event */
    long long more;            /* differences */
    bool several;
};

static inline const char *part_text(const struct change_event *change, unsigned i)
{
    return g_array_index(change->parts, struct change_part_event, i).text;
}

enum gap_scope { GAP_OF_ALL, GAP_OF_NODE, GAP_OF_CHANGES, GAP_OF_CLUSTER };

struct gap_event {
    long long end;
    enum gap_scope scope;
    bool open;
    bool is_horizon; /* the files before it have been deleted */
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
    long long noticing; /* the seconds in which corosync misses a node, or a monitor a service */
    const char *witness;
    long long tick;
    long long ahead; /* seconds of the tick over the witness's clock */
    struct {
        uint32_t dc; /* 0: it is of no patch */
        long long epoch, updates;
    } cib;
    const char *transition; /* of an operation or a reason */
    const char *members;    /* of the witness's ring, with spaces between them */
    bool quorum;            /* of that ring */
    bool told;              /* the witness has only had the report of another node */
    bool is_plain;          /* of 0.12 or earlier, so it has no key */
    bool is_void;           /* order.c: a repetition, or the view of a partition that was wrong */
    unsigned index;         /* its place in the order */
    long long shutdown;     /* when a node that is lost or fenced had asked to shut down */
    bool remote;            /* that node is a remote node */
    union {
        struct operation_event operation; /* EVENT_DONE, EVENT_FAILED */
        struct begin_event begin;
        struct reason_event reason;
        struct on_fail_event on_fail;
        const char *nodes;      /* EVENT_MULTIPLE; never NULL */
        const char *unit;       /* EVENT_FOUND: of systemd */
        struct loss_event loss; /* EVENT_LOST, EVENT_JOINED, EVENT_RECOVERY */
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

/* words: with spaces between them, or NULL. */
bool has_word(const char *words, const char *word);

/* ---- order.c ---- */

/* Sorts the events of all witnesses, joins the reasons to their operations, marks what is void, and adds the
 * gaps. */
void events_order(GPtrArray *events);

#endif
