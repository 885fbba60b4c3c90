/* Inside the fencing core: the files fencing_core.c (an operation's life), fencing_op.c (its fields and the
 * table), fencing_messages.c (what is said about it), fencing_peers.c (whom to ask), fencing_watchdog.c
 * (the wait for a watchdog) and fencing_history.c. */
#ifndef STONITHD_FENCING_INTERNAL_H
#define STONITHD_FENCING_INTERNAL_H

#include "stonithd/core/fencing_core.h"
#include "lib/common/text.h"

#define TIMEOUT_FACTOR 1.2           /* what everything gets beyond its own timeout */

struct fencing {
    char *own_name;
    char *own_client_name;           /* what we are called as client of an operation relayed to us */
    const fencing_ops_t *ops;
    void *arg;
    const watchdog_rule_t *watchdog_rules;   /* a test weakens them */
    topology_t *topology;
    GHashTable *by_id;               /* operation id -> fencing_op_t */
    GQueue order;                    /* fencing_op_t, oldest first */
};

/* ---- fencing_op.c ---- */

fencing_op_t *op_create(fencing_t *fencing, const fence_message_t *msg, bool from_peer);
void op_remove(fencing_op_t *op);
bool op_finished(const fencing_op_t *op);
bool op_uses_topology(const fencing_op_t *op);
const char *op_device(const fencing_op_t *op);               /* current topology device, NULL = any */
const char *op_client(const fencing_op_t *op);               /* the client's name, for people */
void op_free_level(fencing_op_t *op);
void op_release_progress(fencing_op_t *op);                  /* what only a running operation needs */
void op_arm(fencing_op_t *op, enum fencing_timer timer, unsigned seconds);
void op_disarm(fencing_op_t *op, enum fencing_timer timer);

/* ---- fencing_messages.c ---- */

void op_send_query(fencing_op_t *op);                        /* arms TIMER_QUERY */
void op_send_execute(fencing_op_t *op, const char *peer, const char *device, int timeout_s);
void op_send_heartbeat(const fencing_op_t *op);
/* tells the client how long it may take in all */
void op_report_timeout(fencing_op_t *op);
void op_notify_end(const fencing_op_t *op, long long age_ms);
void notify_history(fencing_t *fencing);
void op_reply_client(fencing_op_t *op, const fence_message_t *broadcast);
/* The owner's verdict is op->result. This sets the state by it, and sends it to every fencer. */
void op_broadcast_result(fencing_op_t *op, bool merged);

/* ---- fencing_core.c ---- */

/* Go on with the best peer and device, or give up. failed: the last result, NULL at the start. */
void op_continue(fencing_op_t *op, fencing_peer_t *preferred);
bool op_next_level(fencing_op_t *op);
void op_fail(fencing_op_t *op, int exit_status, int op_status, const char *reason);
void op_set_total_timer(fencing_op_t *op, int total_s);
/* The result of a peer's operation will not be broadcast to this node: whoever waits for it here fails. */
void op_stop_following(fencing_op_t *op);

/* ---- fencing_watchdog.c ---- */

/* The wait takes the place of a peer's timeout. if_asked is its state if the target's fencer is present. */
void watchdog_begin(fencing_op_t *op, enum watchdog_state if_asked, unsigned seconds);
/* No device is left. It begins a wait, and orders the target to reset itself. */
void watchdog_take_over(fencing_op_t *op, enum watchdog_state if_ordered, unsigned seconds);
/* The wait runs beside a peer's timeout, if the target is certain to be reset. The peer may
 * wait for delay_s. */
void watchdog_begin_beside(fencing_op_t *op, long long delay_s);
/* The devices have used up their time. True: the target is lost, and the wait for its watchdog has begun. */
bool watchdog_follows_timeout(fencing_op_t *op);
bool watchdog_has_replaced_timeout(const fencing_op_t *op);
bool watchdog_would_not_act(const fencing_op_t *op);
void watchdog_end(fencing_op_t *op);
void watchdog_event(fencing_op_t *op, enum watchdog_event event);
void watchdog_on_timer(fencing_op_t *op);

/* ---- fencing_history.c ---- */

void history_trim(fencing_t *fencing);

/* ---- fencing_peers.c ---- */

void peer_free(fencing_peer_t *peer);
fencing_peer_t *peer_from_reply(const fencing_op_t *op, const fence_message_t *reply);
void op_add_peer(fencing_op_t *op, fencing_peer_t *peer);
bool op_has_all_replies(const fencing_op_t *op);
/* Every device of every level can be had from some peer. */
bool op_topology_covered(const fencing_op_t *op);
/* A peer that has not been asked for it yet has the current device. */
bool op_device_is_left(const fencing_op_t *op);
bool op_device_is_sbd(const fencing_op_t *op, const char *device);   /* by the peers' offers */
bool peer_has_verified(const fencing_op_t *op, const fencing_peer_t *peer);
/* The peer to ask next, its device marked used. NULL: *wait tells whether replies are still to come. */
fencing_peer_t *op_choose_peer(fencing_op_t *op, bool *wait);
/* What the agent itself gets, and how long we wait for it: its delay comes on top. */
int op_agent_timeout(const fencing_op_t *op, const fencing_peer_t *peer, const char *device);
int op_device_timeout(const fencing_op_t *op, const fencing_peer_t *peer, const char *device);
int op_peer_timeout(const fencing_op_t *op, const fencing_peer_t *peer);
long long op_peer_delay(const fencing_op_t *op, const fencing_peer_t *peer);   /* the longest, in all */
int op_total_timeout(const fencing_op_t *op, const fencing_peer_t *peer);
bool op_device_required(const fencing_op_t *op, const char *device);

#endif
