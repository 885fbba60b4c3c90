/* What the files on connections to remote nodes share (doc/design/remote-connections.md). */
#ifndef PCMK_CRMD_REMOTE_PRIVATE_H
#define PCMK_CRMD_REMOTE_PRIVATE_H

#ifdef PCMK_CRMD_ONE_EXECUTOR_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_EXECUTOR_PART

#include "pacemaker/crmd/executor/exec_node.h"
#include "pacemaker/crmd/remote/remote.h"
#include "pacemaker/crmd/watchdog/watchdog.h"

struct connections {
    GHashTable *hosts;    /* remote node -> struct remote_host, which holds its connection */
    GHashTable *timers;   /* id -> struct remote_conn */
    GHashTable *sessions; /* proxy session -> struct proxy_session */
    int call_id;          /* last call id of a connection resource */
};

enum remote_state {
    REMOTE_STOPPED,    /* not started here, stopped, or moved to another host */
    REMOTE_CONNECTING, /* a start is under way */
    REMOTE_UP,
    REMOTE_LOST,   /* the connection ended without being asked to, and is not stopped yet */
    REMOTE_FENCED, /* the node was fenced, and the connection is not stopped yet */
    REMOTE_STATES
};

enum remote_event {
    REMOTE_CONNECTS,
    REMOTE_CONNECTED,
    REMOTE_GAVE_UP,
    REMOTE_DROPPED,
    REMOTE_WAS_FENCED,
    REMOTE_STOPS,
    REMOTE_REMOVED, /* another host has taken it over, or it is deleted */
    REMOTE_EVENTS
};

struct remote_conn {
    char *rsc_id;
    enum remote_state state;

    /* operations of the pseudo agent */
    GList *queue, *recurring, *done; /* of struct remote_cmd: waiting; between runs; results to report */
    struct remote_cmd *current;
    unsigned timer;   /* of the current command: retry, answer or takeover; 0 = none */
    unsigned wakeup;  /* soon: report results, take the next command */
    int failed_call;  /* of a recurring monitor whose failure is the latest result; 0 = none */
    bool lacks_state; /* the CIB has lost the node's state; its history is recorded at the next join */

    /* from the last start */
    bool taken_over; /* from another host, with the history that the CIB had */

    /* the executor there */
    char *life;         /* NULL: unknown, or it was left in order */
    char *last_life;    /* that the CIB has its node's attributes from */
    char *life_host;    /* the host that has recorded last_life; NULL = unknown */
    char *start_state;  /* what it asks for; NULL = nothing */
    long long uptime_s; /* when it was connected; 0 = unknown */
    bool was_fenced;    /* since the node was last up, so the CIB has lost its attributes */

    /* a planned stop of that executor */
    bool asks_to_leave;
    GHashTable *address;  /* the parameters of the stop while its return is awaited; else nullptr */
    long long left_ms;    /* monotonic */
    unsigned knock_timer; /* 0 = none */
};

/* What the stop of a connection has found. */
struct remote_end {
    bool handed_over; /* another host has the node now */
    bool keeps_attrs; /* its executor may still run */
    bool empty;       /* nothing runs there that the cluster would have to know of */
};

struct exec_node *remote_find(struct crmd *c, const char *name);
void remote_note_leaving(struct crmd *c, const char *name); /* its executor has asked to be shut down */

/* ---- remote_hosts.c ---- */
/* A controller that still runs has reported that it is connected to that node, and not the end of that. */
bool remote_is_reported_up(const struct crmd *c, const char *node);
/* Was the node's former host lost, and has its executor, of that uptime, run since well before? */
bool remote_outlived_host(struct crmd *c, const char *node, long long uptime_s);

/* ---- remote_proxy.c ---- */
void proxy_clear(struct crmd *c);
void proxy_close_node(struct crmd *c, const char *node);

/* ---- remote_state.c ---- */
void remote_step(struct exec_node *node, enum remote_event event);
bool remote_is_wanted(const struct remote_conn *conn); /* it was started, and not stopped since */

/* ---- remote_node.c ---- */
void remote_read_last_life(struct crmd *c, struct exec_node *node);
void remote_node_up(struct crmd *c, struct exec_node *node);
void remote_node_taken_over(struct crmd *c, struct exec_node *node, const char *source);
void remote_node_stopped(struct crmd *c, struct exec_node *node, const struct remote_end *end);

#endif
