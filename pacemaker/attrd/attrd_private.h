/* Inside of the attribute manager's core. */
#ifndef PCMK_ATTRD_PRIVATE_H
#define PCMK_ATTRD_PRIVATE_H

#include <glib.h>
#include "pacemaker/attrd/attrd_core.h"
#include "lib/cluster/election.h"

struct value {
    char *node;                 /* name */
    char *current, *requested;  /* NULL = unset; requested: in the write under way */
    uint32_t node_id;           /* 0 = unknown */
    bool remote;
    bool seen;                  /* in the writer's last sync */
    bool recovered;             /* read from the CIB: whoever remembers it knows better */
    bool ended;                 /* in "left": not true any more; the writer removes it from the CIB */
    uint64_t as_of;             /* position that the value is from, see struct attrd */
    uint64_t confirmed_at;      /* position at which its own node last listed it in a sync */
};

struct attribute {
    char *name, *set, *key, *user;      /* the last three NULL when not given */
    bool private;
    bool utilization;           /* the type of its set; else instance_attributes */
    unsigned dampening;         /* ms */
    bool timer_running, retry_timer;
    bool changed, unknown_uuid, force_write;
    int call;                   /* CIB call under way, 0 = none */
    int removal_call, removal_rc;       /* the deletion that went before that call, if any */
    GTree *values;              /* node name, any case -> struct value */
    GTree *left;                /* the same for nodes whose manager is gone, in case only that died */
};

/* A message that a sync refers to. */
struct mark {
    char *id;                   /* NODE:NUMBER */
    uint64_t position;
};
#define MARKS_MAX 64u

/* A node whose values have ended: its manager was lost, or it was removed. */
struct departure {
    char *node;
    uint64_t position;          /* of the last message before that */
};
#define DEPARTURES_MAX 256u
#define PROTOCOL_ATTRIBUTE "#attrd-protocol"     /* private; each manager announces itself with it */

/* Where a change comes from. */
struct origin {
    const peer_t *from;
    bool sync;                  /* what another manager remembers: ours may be newer */
    const char *mark;           /* ... as of that message; NULL = as of now */
    uint64_t as_of;             /* its position here */
};

struct attrd {
    peers_t *peers;
    uint32_t own_id;
    char *own_name;
    const attrd_ops_t *ops;
    void *arg;
    election_t *election;
    GTree *attributes;          /* name -> struct attribute */
    char *writer;               /* NULL = unknown */
    int last_call_done;
    int minimum_protocol;       /* of all managers that told theirs, -1 = none did */
    bool shutting_down;         /* this process */
    bool shutdown_requested;    /* attribute shutdown of this node is set */
    bool stand_alone;           /* there is no CIB */
    bool respawned;             /* we replace a manager that died, and take back what it knew */
    bool orphan;                /* ... but the CIB had nothing of it, nor had others */
    /* All managers get the same messages in the same order, and each counts them. A sync is put together
     * when its sender gets back a mark that it sent. Who gets the sync thus knows which of its own values
     * are newer: those that changed after the mark. */
    uint64_t position;
    struct mark marks[MARKS_MAX];       /* the last ones, a ring */
    unsigned marks_seen, marks_sent;
    struct departure departures[DEPARTURES_MAX];        /* the last ones, a ring */
    unsigned departures_seen;
    bool mark_under_way, sync_all;
    GPtrArray *sync_to;         /* char *: nodes that wait for a sync */
    bool informed;              /* we got the writer's list, or are the writer */
    bool awaits_writer;         /* we have just started, and have put off our vote */
    bool foreign_writer;        /* it had no mark: the writer is not one of ours */
    xmlNode *in_cib;            /* what the CIB has of this node, while we find out whether that is true */
    char *in_cib_mark;          /* then we know */
    GHashTable *direct;         /* name -> value that a client has written into the CIB for this node */
    bool reading_status;        /* to find deleted attributes there */
    bool read_status_again;     /* ... and the answer may be outdated */
    GPtrArray *gone;            /* nodes whose attributes are to be erased from the CIB */
    unsigned erase_pause;       /* ms until the next attempt */
    GPtrArray *waits;           /* requests that wait for a sync point */
    int last_wait;              /* its call number, 0 = none yet */
    bool name_ids;              /* a manager of Pacemaker 3.0 has spoken: make ids as it does */
};

/* attrd_values.c */
GTree *attributes_new(void);
struct attribute *attribute_find(const attrd_t *a, const char *name);
struct attribute *attribute_create(attrd_t *a, const xmlNode *msg);
struct value *value_find(const struct attribute *attribute, const char *node);
struct value *value_get(struct attribute *attribute, const char *node, bool remote);
struct value *value_copy(const struct value *value);
bool same_value(const char *a, const char *b);
char *expand_value(const attrd_t *a, const char *attribute, const char *node, const char *text);
char *failure_pattern(const char *resource, const char *operation, const char *interval_spec);
GPtrArray *attributes_matching(const attrd_t *a, const char *pattern);
xmlNode *value_to_xml(xmlNode *parent, const struct attribute *attribute, const struct value *value,
                      bool force);
GPtrArray *node_names(const struct attribute *attribute);

/* attrd_write.c */
/* Is id what a writer of some generation makes of PREFIX-NAME for an attribute that was given none? */
bool is_usual_id(const char *id, const char *prefix, const char *name);
char *xpath_literal(const char *text);
void write_or_elect(attrd_t *a, struct attribute *attribute);
void write_attribute(attrd_t *a, struct attribute *attribute, bool ignore_delay);
void write_attributes(attrd_t *a, bool all, bool ignore_delay);
void restore_value(attrd_t *a, struct attribute *attribute, const char *node);
void restore_attributes(attrd_t *a);    /* all, but while a delay runs only the value of this node */

/* attrd_peer.c */
void attrd_check(const attrd_t *a);              /* what holds between two events */
void send_message(attrd_t *a, const char *to, xmlNode *msg);
void elect_if_needed(attrd_t *a);
void attrd_peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                  uint32_t old_processes, void *arg);

/* attrd_sync.c */
char *send_mark(attrd_t *a);                            /* its id; the caller frees it */
void note_mark(attrd_t *a, const peer_t *from, const xmlNode *msg);
void note_departure(attrd_t *a, const char *node);
bool departed_since(const attrd_t *a, const char *node, const struct origin *sync);
void sync_later(attrd_t *a, const char *to);            /* to NULL: everybody */
void handle_sync(attrd_t *a, const peer_t *from, xmlNode *msg);
void announce(attrd_t *a, const char *mark);
bool is_us(const attrd_t *a, const peer_t *from);
void set_writer(attrd_t *a, const char *name);

/* attrd_return.c */
void node_left(attrd_t *a, const char *node);
void node_returned(attrd_t *a, const char *node, bool respawned);

bool is_attribute_set(const xmlNode *element);
struct attribute *attribute_in_cib(attrd_t *a, const char *uuid, const xmlNode *set, const xmlNode *pair);

/* attrd_deleted.c */
bool is_deleted(const struct attribute *attribute);     /* set on no node, and no write of it is pending */
void look_for_deleted(attrd_t *a);                      /* in the CIB, if this is the writer */
void forget_deleted(attrd_t *a);

/* attrd_erase.c */
GPtrArray *gone_nodes_new(void);
void node_gone(attrd_t *a, const char *name);
void node_back(attrd_t *a, const char *name);
void erase_gone_nodes(attrd_t *a);                      /* if this is the writer */
void node_erased(attrd_t *a, int call, int rc);

/* attrd_wait.c */
enum sync_point { SYNC_NONE, SYNC_LOCAL, SYNC_CLUSTER };

GPtrArray *waits_new(void);
int wait_for(attrd_t *a, enum sync_point point, xmlNode *msg);      /* before msg is sent; the call */
void message_processed(attrd_t *a, const peer_t *from, const xmlNode *msg);
void handle_confirmation(attrd_t *a, const peer_t *from, const xmlNode *msg);
void review_waits(attrd_t *a);                          /* a peer has left, or told its protocol */

/* attrd_stale.c */
void settle_unknown(attrd_t *a, const char *mark);
void now_informed(attrd_t *a);

/* attrd_update.c */
void apply_message(attrd_t *a, const struct origin *origin, xmlNode *msg);
void note_shutdown(attrd_t *a, const struct attribute *attribute, const struct value *value);

/* A value of the attribute as the log may have it. */
const char *value_shown(const char *attribute, const char *text);

#endif
