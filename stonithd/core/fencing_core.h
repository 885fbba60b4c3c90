/* The fencing operation: pure. How this node gets a target fenced, and what it remembers of everybody's
 * fencing (fencer.md §7, §8, §10). Devices and agents are elsewhere (stonithd/fencer); the core only asks
 * peers (itself included) to use theirs.
 *
 * Events in: a client's request, messages of peers, expired timers. Effects out: fencing_ops. */
#ifndef STONITHD_FENCING_CORE_H
#define STONITHD_FENCING_CORE_H

#include <stdbool.h>
#include <glib.h>
#include "stonithd/client/fence_message.h"
#include "stonithd/core/fencing_watchdog.h"
#include "stonithd/devices/topology.h"

#define FENCING_HISTORY_MAX 500u         /* operations kept ... */
#define FENCING_HISTORY_KEEP 250u        /* ... of which that many completed ones survive trimming */
#define FENCING_PEER_DEVICES_MAX 1000u   /* devices taken from one query reply */
#define CONTROLLER_CLIENT "pacemaker-controld."  /* and its process id */

typedef struct fencing fencing_t;
typedef struct fencing_op fencing_op_t;

enum fencing_timer {
    TIMER_QUERY,
    TIMER_TOTAL,
    TIMER_DEVICE,
    TIMER_BESIDE,                        /* the wait for a watchdog, while TIMER_DEVICE is a peer's */
    TIMER_CATCH_UP,                      /* 0 s: the ring's waiting messages have been read */
    TIMER_HEARTBEAT,                     /* the owner tells its peers that the operation goes on */
    TIMER_SILENCE,                       /* a request that waits for a peer's operation misses that */
    TIMER_COUNT
};

/* What an action is to the operation: with several devices a level's reboot becomes off, then on. */
enum fencing_phase { PHASE_REQUESTED, PHASE_OFF, PHASE_ON, PHASE_COUNT };

/* What a peer said about one of its devices. */
typedef struct {
    char *id;
    bool verified;                       /* answered to a monitor there */
    bool required;                       /* needs automatic unfencing, action on */
    bool supports_on;
    bool is_sbd;                         /* it writes an order to sbd's disk */
    struct {
        bool executed, disallowed;
        int timeout_s, delay_max_s;      /* 0 = not configured */
    } phase[PHASE_COUNT];
} fencing_device_t;

typedef struct {
    char *host;
    bool tried;                          /* asked without naming a device */
    GPtrArray *devices;                  /* fencing_device_t */
} fencing_peer_t;

struct fencing_op {
    fencing_t *fencing;
    char *id;                            /* UUID */
    char *target;
    char *asked_action, *action;         /* as requested; as wanted now */
    char *originator;                    /* node that owns the operation */
    char *client_id, *client_name, *client_node;
    char *delegate;                      /* node that did it */
    int client_call_id;
    bool client_answered;
    bool result_under_way;               /* this node has broadcast it, and has not received it yet */
    fence_message_t *unreported;         /* the broadcast of its success, until TIMER_CATCH_UP */
    unsigned options;                    /* ST_OPT_* */
    int base_timeout_s, delay_s, total_timeout_s;
    bool owner;                          /* we drive it */
    enum fencing_state state;
    fence_result_t result;
    fence_grounds_t grounds;
    long long created, completed;        /* epoch seconds; completed 0 while pending */
    long completed_nsec;
    long long created_ms;                /* monotonic */
    bool followed;                       /* a peer's: its query came, and its owner has been here since */
    char *target_boot;                   /* the boot id in the target's answer to the query, or NULL */
    bool target_answered;
    bool target_was_member;              /* of the ring, when the operation was created */
    bool has_new_fencer;                 /* the target's has joined the others since it was created */
    bool may_be_outlived;                /* there has been a new ring since then, or an unfencing */
    bool target_joined;                  /* both of these, or the target has joined the ring */
    enum fencing_phase phase;
    unsigned level;                      /* current topology level, 0 = none yet */
    GList *devices;                      /* char *: still to be used in this level, first is current */
    GList *used;                         /* char *: those of this level that are done */
    GList *required;                     /* char *: devices that must unfence in any case */
    GList *peers;                        /* fencing_peer_t, most devices first */
    unsigned replies, replies_expected;
    bool waiting;                        /* for more query replies */
    bool armed[TIMER_COUNT];
    char *asked_peer;                    /* the last one; NULL: only the watchdog is left */
    enum watchdog_state watchdog;        /* of the wait for the target's watchdog */
    unsigned watchdog_s;                 /* the length of that wait */
    char *relay_id;                      /* placeholder at the node that relayed this to us */
    char *successor_id;                  /* an equal operation that began after the target had joined */
    bool awaits_successor;               /* before its own next attempt */
    fencing_op_t *merged_into;           /* the equal operation whose result is ours */
    GList *merged;                       /* fencing_op_t */
    void *timer[TIMER_COUNT];            /* the shell's */
};

typedef struct {
    /* To a node's fencer, or to all (node NULL, ourselves included). */
    void (*send)(void *arg, const char *node, const fence_message_t *msg);
    /* To the message's caller; nothing if that is no client of this node. */
    void (*reply)(void *arg, const fence_message_t *msg);
    void (*notify)(void *arg, const fence_message_t *notice);    /* to the clients that have subscribed */
    /* Replaces that timer if it runs. It expires only after the ring's waiting messages have been read. */
    void (*arm)(void *arg, fencing_op_t *op, enum fencing_timer timer, unsigned seconds);
    void (*disarm)(void *arg, fencing_op_t *op, enum fencing_timer timer);
    void (*now)(void *arg, long long *seconds, long *nsec);      /* wall clock */
    long long (*monotonic_ms)(void *arg);
    void (*uuid)(void *arg, char out[37]);
    unsigned (*active_peers)(void *arg);                         /* fencers, ours included */
    bool (*peer_active)(void *arg, const char *node);
    bool (*is_member)(void *arg, const char *node);              /* of the ring, with or without a fencer */
    const char *(*other_peer)(void *arg); /* name of an active fencer but us, NULL = none */
    /* Name of the cluster node with that corosync id, lost ones included, NULL = unknown. */
    const char *(*node_name)(void *arg, unsigned id);
    /* By its configuration (§8.7): may the device turn a node back on? */
    bool (*may_turn_on)(void *arg, const char *device);
    /* ... how long may it delay the action? Seconds. */
    int (*delay_max_s)(void *arg, const char *device, const char *action, const char *target);
    /* Does the CIB give that node the attribute value? NULL: there is no CIB. */
    bool (*node_has_attribute)(void *arg, const char *node, const char *attribute, const char *value);
    /* Seconds until the target's watchdog has surely fired, 0 = it is not fenced by watchdog. */
    unsigned (*watchdog_s)(void *arg, const char *target);
    bool (*sbd_is_known)(void *arg, const char *node);           /* by its record, sbd runs without a disk */
    bool (*was_left)(void *arg, const char *node);               /* by its record, with resources running */
    bool (*is_remote)(void *arg, const char *node);              /* a remote or guest node */
} fencing_ops_t;

/* own_client_name: whose request a relayed operation is said to be, NAME.PID. */
fencing_t *fencing_new(const char *own_name, const char *own_client_name, const fencing_ops_t *ops,
                       void *arg);
void fencing_free(fencing_t *fencing);
topology_t *fencing_topology(fencing_t *fencing);

/* Every request of a client or peer comes here first: a corosync id as target becomes the node's name. */
void fencing_name_target(fencing_t *fencing, fence_message_t *request);

/* st_fence of a client of ours. true: the core takes it, the client is answered later; false: *result is the
 * answer now. */
bool fencing_request(fencing_t *fencing, const fence_message_t *request, fence_result_t *result);

/* Well-formed messages of peers. */
void fencing_on_query(fencing_t *fencing, const fence_message_t *query);     /* before it is answered */
void fencing_on_query_reply(fencing_t *fencing, const fence_message_t *reply);
void fencing_on_exec_reply(fencing_t *fencing, const fence_message_t *reply);
void fencing_on_broadcast(fencing_t *fencing, const fence_message_t *msg);
void fencing_on_relay(fencing_t *fencing, const fence_message_t *request);
void fencing_on_heartbeat(fencing_t *fencing, const char *id);               /* id may be NULL */
void fencing_on_timer(fencing_op_t *op, enum fencing_timer timer);

void fencing_peer_joined(fencing_t *fencing, const char *node);      /* the ring */
void fencing_fencer_joined(fencing_t *fencing, const char *node);    /* the other fencers */
/* Also one with the same members: a node that reboots within the token time is never missed. */
void fencing_ring_changed(fencing_t *fencing);
/* A node was lost together with its fencer, and is back in the ring without Pacemaker. Had it only been cut
 * off, Pacemaker would be back too. So a wait for its watchdog goes on. */
void fencing_node_restarted(fencing_t *fencing, const char *node);
void fencing_peer_left(fencing_t *fencing, const char *node);    /* its fencer */
void fencing_member_left(fencing_t *fencing, const char *node);  /* the ring */
/* A node's fencer reports the id of its kernel's boot; NULL: it does not. */
void fencing_peer_booted(fencing_t *fencing, const char *node, const char *boot_id);

/* History (§10), as new arrays of fence_record_t. */
GPtrArray *fencing_history_list(fencing_t *fencing, const char *target);
void fencing_history_clean(fencing_t *fencing, const char *target);
unsigned fencing_history_size(const fencing_t *fencing);
/* Takes a peer's history, and returns what only we have. */
GPtrArray *fencing_history_merge(fencing_t *fencing, const GPtrArray *remote);

fencing_op_t *fencing_find(fencing_t *fencing, const char *id);

#endif
