/* Peers and what the CIB says about them, the election of the DC, and the phases of the join. */
#ifndef PCMK_CRMD_MEMBERSHIP_H
#define PCMK_CRMD_MEMBERSHIP_H

#include "pacemaker/crmd/base/base.h"

/* Phases of a peer's join (peer_t.join_phase). */
enum join_phase {
    JOIN_NACK = -1,
    JOIN_NONE = 0,
    JOIN_WELCOMED = 1,
    JOIN_INTEGRATED = 2,
    JOIN_FINALIZED = 3,
    JOIN_CONFIRMED = 4,
};

/* What is expected of a peer (peer_t.expectation). expectation.c has the table. */
enum expectation {
    EXPECT_UNSET, /* what the CIB says stays */
    EXPECT_MEMBER,
    EXPECT_PENDING,
    EXPECT_BANNED,
    EXPECT_DOWN,
    /* It has asked this DC to shut down, and its services may still run. */
    EXPECT_UNSET_LEAVING,
    EXPECT_MEMBER_LEAVING,
    EXPECT_PENDING_LEAVING,
    EXPECT_BANNED_LEAVING,
    EXPECT_STATES
};

enum expectation_event {
    ON_JOINED,      /* this DC has accepted it, or it has become the DC */
    ON_JOIN_BROKEN, /* it has left between its request to join and the answer */
    ON_REJECTED,
    ON_ASKS_DC,  /* it asks to shut down, and this node is the DC */
    ON_SHUTDOWN, /* it asks that and this node is not the DC, or it is told to stop, or it has stopped */
    ON_FENCED,
    ON_UNCLEAN,       /* it has to be fenced, whatever was expected */
    ON_NODE_LOST,     /* its node is out of the ring */
    ON_MAYBE_UNCLEAN, /* it has to be fenced, unless something is expected already */
    ON_MAYBE_CLEAN,   /* it counts as shut down, unless something is expected already */
    ON_BACK_AT_DC,    /* its node or its controller has appeared, and this node is the DC */
    ON_BACK,          /* the same on any other node */
    EXPECT_EVENTS
};

/* Parts of node_state to write (§2.5). */
enum node_update {
    UPDATE_CLUSTER = 0x10,
    UPDATE_PEER = 0x20,
    UPDATE_JOIN = 0x40,
    UPDATE_EXPECTED = 0x100,
    UPDATE_ALL = UPDATE_CLUSTER | UPDATE_PEER | UPDATE_JOIN | UPDATE_EXPECTED,
};

enum state_section { STATE_LRM, STATE_LRM_UNLOCKED, STATE_ATTRS, STATE_ALL, STATE_ALL_UNLOCKED };

struct membership *membership_new(void);
void membership_free(struct membership *members);

/* ---- peers and the DC ---- */
peer_t *local_peer(struct crmd *c);
const char *node_uuid(struct crmd *c, const char *name); /* NULL when unknown */
bool node_known(const struct crmd *c, const char *name);
const char *peer_state_text(const peer_t *peer);
void set_dc(struct crmd *c, const char *name, const char *version);
bool accept_dc(struct crmd *c, const xmlNode *msg); /* false: refuse the message (§3.6) */
/* How long the next decision is to wait for a controller that may return at once; 0: not at all. */
unsigned missing_controller_wait_ms(struct crmd *c);

/* ---- changes of peers ---- */
/* A peer's controller has come or gone. False: that has no further consequence. */
bool processes_changed(struct crmd *c, peer_t *peer, uint32_t old);
void note_quorate_peers(struct crmd *c); /* for was_quorate_with() */
void forget_gone(struct crmd *c);        /* the peers that have left so far did not leave with the DC */
void node_times_note(struct crmd *c, peer_t *peer);

/* ---- how peers have left, and what is expected of them ---- */
void expectation_step(peer_t *peer, enum expectation_event event); /* ignores NULL and remote nodes */
const char *expected_text(const peer_t *peer);                     /* for node_state; NULL: unset */
void note_shutdown_request(struct crmd *c, peer_t *peer);
void peer_arrived(struct crmd *c, peer_t *peer);         /* of its node or its controller */
void peer_departed(struct crmd *c, peer_t *peer);        /* of either */
void note_absence_from_join(peer_t *peer);               /* DC: it is not active, and gets no offer */
void review_lost_at_start(struct crmd *c, peer_t *peer); /* it has entered or left the ring */
/* A member lists these two kinds of peers in its request to join, and the DC hears of each. */
bool has_vanished_unfenced(const peer_t *peer);
bool has_left_in_order(const struct crmd *c, const peer_t *peer);
void hear_of_vanished(struct crmd *c, peer_t *peer);
void hear_of_shutdown(struct crmd *c, peer_t *peer);

/* ---- nodes in the CIB ---- */
xmlNode *node_state_add(struct crmd *c, xmlNode *parent, const peer_t *peer, unsigned flags,
                        const char *source);
void write_node_states(struct crmd *c, unsigned flags, const char *source);
/* A node that has left the ring and corosync.conf is no longer written, so its entries can be deleted. */
void note_retired_nodes(struct crmd *c);
void write_nodes(struct crmd *c);
void erase_node_state(struct crmd *c, const char *node, enum state_section what, int extra_options);
void erase_lost_attributes(struct crmd *c);
void apply_start_state(struct crmd *c, const char *remote, const char *wanted); /* NULL: this node */

/* ---- nodes in the scheduler's input ---- */
void refresh_node_caches(struct crmd *c, xmlNode *cib);
/* A node may be lost while there is no DC: one whose controller started later never saw it, and the CIB still
 * has it as a member. */
void correct_unseen_states(struct crmd *c, xmlNode *cib);
void note_own_message(struct crmd *c, const xmlNode *msg); /* it has come back from the ring */
void note_first_announcement(struct crmd *c);
/* Whether that node has been in this partition while it had quorum. */
bool was_quorate_with(const struct crmd *c, const char *node);
/* DC: brings in_ccm and crmd into its own form, in the scheduler's input and in the CIB. */
void node_times_convert(struct crmd *c, xmlNode *cib);

/* ---- node-pending-timeout ---- */
void node_pending_review(struct crmd *c);
bool node_pending_restart(struct crmd *c, peer_t *peer); /* false: no timeout was running for it */
bool node_pending_any(struct crmd *c); /* it is set, and some node's controller has not come yet */

/* ---- wishes to leave ---- */
void update_attr_shutdown(struct crmd *c, const char *node);
void wishes_renew(struct crmd *c); /* later wishes get another time than earlier ones */

/* ---- the election ---- */
/* While ranks_first() holds, this controller beats every other of its generation for which it does not. */
void elect_init(struct crmd *c, bool (*ranks_first)(const struct crmd *c));
void elect_options(struct crmd *c);
void elect_stop_timer(struct crmd *c);
void elect_timer_expired(struct crmd *c);
void elect_note_sender(struct crmd *c, const xmlNode *msg);
/* No controller of upstream that lacks the trait has spoken since it came. */
bool elect_peers_have(const struct crmd *c, enum trait trait);
void elect_peer_lost(struct crmd *c, const char *name);
void elect_announced(struct crmd *c, const char *name); /* that node has no DC */
void elect_if_complete(struct crmd *c);
void elect_take_over(struct crmd *c);
void elect_local_secondary(struct crmd *c);
void act_election_vote(struct crmd *c, const struct fsa_entry *entry);
void act_election_count(struct crmd *c, const struct fsa_entry *entry);
void act_election_check(struct crmd *c, const struct fsa_entry *entry);

/* ---- what the DC knows of those who join ---- */
int join_round(const struct crmd *c);
void join_round_next(struct crmd *c);
bool join_phase_set(struct crmd *c, peer_t *peer, int phase, const char *why);
unsigned join_count(struct crmd *c, int phase);
const char *join_phase_text(int phase);
void generations_note_request(struct crmd *c, const char *name, const xmlNode *request);
/* DC: the lowest feature set among the nodes that it has taken in. */
const char *generations_oldest(struct crmd *c);
/* DC: it has taken in upstream nodes, and all of them have that trait. */
bool generations_upstream_has(struct crmd *c, enum trait trait);
/* DC: that node's CIB cannot be used here. A foreign node is refused for it until it leaves. */
void generations_refuse_cib(struct crmd *c, const char *name);
bool generations_cib_refused(const struct crmd *c, const char *name);
/* The change of the CIB's feature set that nodes down to limit need; NULL when there is none. */
xmlNode *generations_mark_change(const xmlNode *cib, const char *limit, bool as_dc);
void dc_version_introduce(xmlNode *confirmation);
void dc_version_node_joined(struct crmd *c, const char *name, const xmlNode *confirmation);
void dc_version_join_done(struct crmd *c);

#endif
