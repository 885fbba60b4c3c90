/* The peer cache: pure. Who the other nodes are, whether they are members, and whether the same
 * daemon runs there (messaging.md §2.7). */
#ifndef PCMK_PEERS_H
#define PCMK_PEERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PEER_PROC_CPG 0x04000000u    /* the same daemon on that node is in our process group */

enum peer_state { PEER_UNKNOWN, PEER_MEMBER, PEER_LOST };

/* Whether and how the peer's process has left the group. departure.c has the table. */
enum peer_departure {
    DEPARTURE_NEVER_SEEN, /* no process of that node has been in the group with this one */
    DEPARTURE_NONE,       /* it is in the group */
    DEPARTURE_CUT_OFF,    /* the ring has lost its node, and the group has not reported that yet */
    DEPARTURE_EXITED,     /* it left while its node was a member, or its loss is settled */
    DEPARTURE_VANISHED,   /* it was lost together with its node, and may still run */
    DEPARTURE_REPORTED,   /* it was never seen here, but is reported to have vanished */
    DEPARTURE_STATES
};

enum departure_event {
    ON_PROCESS_JOINED,
    ON_PROCESS_EXITED,   /* the group reports that it has left, although its node is up */
    ON_PROCESS_VANISHED, /* the group reports that its node is down */
    ON_PROCESS_DROPPED,  /* PEER_PROC_CPG is cleared: after one of these two, or after a fencing */
    ON_RING_LOST_NODE,
    ON_LOSS_REPORTED, /* another member saw it vanish */
    ON_LOSS_SETTLED,  /* another member saw it shut down, or its node is back after it was expected down */
    DEPARTURE_EVENTS
};

typedef struct peer {
    uint32_t id;                 /* corosync node id, 0 for remote nodes or while unknown */
    char *name;                  /* node name or NULL while unknown */
    char *uuid;                  /* decimal id, or the name of a remote node; NULL while unknown */
    enum peer_state state;
    bool remote;
    bool configured;             /* in corosync's node list */
    bool retired;                /* it has been found missing there, and has not been a member since */
    uint32_t processes;          /* PEER_PROC_* */
    enum peer_departure departure; /* changed only by departure_step() */
    bool node_was_lost;          /* its node has been out of the ring since its process last joined */
    bool joined_by_merge;        /* its last process came from another partition */
    uint32_t pid;                /* of that process */
    unsigned life;               /* counts the losses after which its node came back with another process */
    uint64_t last_seen;          /* membership sequence */
    long long when_lost;         /* epoch seconds, 0 = not lost */
    long long when_member;       /* controld: epoch seconds, 0 = no member (node_times.c) */
    long long when_online;       /* controld: the same for the process group */
    int join_phase;              /* controld: enum join_phase (crmd/membership/membership.h) */
    int expectation;             /* controld: enum expectation (the same header) */
    void *data;                  /* owner's; freed through peers_new()'s free_data */
} peer_t;

typedef struct peers peers_t;

enum peer_change { PEER_NAME, PEER_STATE, PEER_PROCESSES, PEER_REMOVED };
/* old_processes/old_state: value before. Called after the entry changed; PEER_REMOVED before it is freed. */
typedef void (*peer_changed_fn)(peers_t *peers, enum peer_change what, peer_t *peer,
                                enum peer_state old_state, uint32_t old_processes, void *arg);

/* autoreap: cpg bit drives the state, lost entries are removed (on in based, attrd, fenced; off in controld).
 */
peers_t *peers_new(bool autoreap, void (*free_data)(void *));
void peers_free(peers_t *peers);
void peers_on_change(peers_t *peers, peer_changed_fn fn, void *arg);

peer_t *peers_get(peers_t *peers, uint32_t id, const char *name); /* find or create */
peer_t *peers_find(const peers_t *peers, uint32_t id,
                   const char *name); /* cluster nodes; id 0 / name NULL = not compared */
peer_t *peers_find_uuid(const peers_t *peers, const char *uuid);           /* cluster and remote nodes */
peer_t *peers_get_remote(peers_t *peers, const char *name);                /* find or create a remote node */
peer_t *peers_find_remote(const peers_t *peers, const char *name);
void peers_forget_remote(peers_t *peers, const char *name);
/* Remove inactive entries with that id, or with that name when id is 0; returns how many. */
unsigned peers_reap(peers_t *peers, uint32_t id, const char *name);
void peers_set_state(peers_t *peers, peer_t *peer, enum peer_state state, uint64_t membership, long long now);
void peers_set_processes(peers_t *peers, peer_t *peer, uint32_t processes);
bool peer_active(const peer_t *peer);             /* not remote, member, cpg bit */
unsigned peers_active_count(const peers_t *peers);
unsigned peers_count(const peers_t *peers, bool remote);
void peers_foreach(peers_t *peers, void (*fn)(peer_t *peer, void *arg), void *arg);   /* cluster nodes */
void peers_foreach_remote(peers_t *peers, void (*fn)(peer_t *peer, void *arg), void *arg);

/* ---- departure.c ---- */
void departure_step(peer_t *peer, enum departure_event event);
bool peer_was_seen(const peer_t *peer);     /* its process is in the group, or was earlier */
bool peer_has_vanished(const peer_t *peer); /* its process was lost together with its node */

#endif
