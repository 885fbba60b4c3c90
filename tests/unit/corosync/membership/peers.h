/*
 * One totem core, "the node", for which a test plays all peers, the clock and the timers.
 *
 * Node ids have one digit, so "123" is a list. expect() compares what the last input has caused:
 *
 *     join 123/3                       a join that considers 1, 2 and 3, and has failed 3
 *     store 9, commit to 3             the ring's number goes to disk, then the commit token to node 3
 *     mcast 1 of old 4, token to 3     frame 1 of this ring carries frame 4 of the old one
 *     deliver 4                        the message in a peer's frame 4
 *
 * The node's first ring has the number 5, and the next one 9.
 */
#ifndef TESTS_UNIT_COROSYNC_MEMBERSHIP_PEERS_H
#define TESTS_UNIT_COROSYNC_MEMBERSHIP_PEERS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "corosync/totem/internal.h" /* for the codec */

enum {
    TOKEN_MS = 1000,
    WARNING_MS = 750,
    RETRANSMIT_MS = 238,
    HOLD_MS = 180,
    JOIN_MS = 50,
    CONSENSUS_MS = 1200,
    MERGE_MS = 200,
    PATIENCE_MS = 4 * TOKEN_MS, /* for a frame that does not arrive ... */
    PATIENCE_VISITS = 2500 / 8, /* ... and the visits of the token that must not bring it */
    NOT_ARMED = -1,
};

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
#define ROWS(table) (sizeof(table) / sizeof((table)[0]))
#define expect(text) assert_string_equal(seen.effects, text)
#define expect_state(state) assert_int_equal(totem_state(node), state)

extern struct totem *node;
extern struct totem_config config; /* of the next node that starts */
extern struct totem_ops ops;
extern struct token token;               /* as the node has passed it on; rotate() brings it back */
extern struct commit_entry entry_of[10]; /* what each peer writes into a commit token */

extern int blocks_in_use; /* a test fails if the core leaves any behind */
extern bool out_of_memory;

extern struct seen {
    char effects[1024], log[1024]; /* of the last input */
    unsigned hold_cancels;         /* likewise */
    struct join join;              /* the last one that the node has sent */
    struct commit commit;          /* likewise */
} seen;

int set_up(void **state);
int tear_down(void **state);
void note(const char *format, ...) __attribute__((format(printf, 1, 2)));
void forget_effects(void);
struct node_list list_of(const char *ids);
struct totem_stats stats(void);

/* ---- time: the clock moves only by pass(), and a timer fires only by expire() ---- */

void pass(uint64_t ms);
void expire(enum totem_timer timer);
int due_in(enum totem_timer timer);
const char *armed_timers(void);

/* ---- single inputs ---- */

void create(uint32_t id); /* replaces the node */
void start(uint32_t id, uint64_t stored_ring_seq);
void lose_token(void);
void queue_frames(unsigned n); /* each with one message, "mine" */

void hand(const void *frame, size_t len);
void hand_join(const struct join *join, unsigned flags);
void hand_commit(const struct commit *commit);
void hand_token(const struct token *handed);
void join_at(uint64_t ring_seq, uint32_t from, const char *proc, const char *failed);
void join(uint32_t from, const char *proc, const char *failed); /* with the number of the node's ring */
void leave(uint32_t from, const char *proc, const char *failed);
void merge_detect(uint32_t from, struct totem_ring ring);
void mcast(uint32_t from, struct totem_ring ring, uint32_t seq);
void message(uint32_t from, uint32_t seq); /* in the node's ring */
void foreign_merge_detect(uint32_t from);
void foreign_mcast(uint32_t from);

/* Both return the length of the frame. put_wrapper() leaves room for one of `inner_len` behind its header. */
#define FRAME_ROOM 128
size_t put_mcast(uint8_t *p, uint32_t from, struct totem_ring ring, uint32_t seq);
size_t put_wrapper(uint8_t *p, uint32_t seq, size_t inner_len);

/* ---- peers that follow the protocol ---- */

/* A commit token as it reaches the node. Peers promise the times of `config`. */
struct commit first_round(const char *members);
struct commit next_round(void);
void rotate(void);
void rotate_times(unsigned n);
void rotate_with(uint32_t seq, uint32_t aru); /* node 1 has the frames up to aru */
/* All whom the node has not failed agree with it, and form a ring as far as that. */
void advance_to(enum totem_state state);
void settle(void); /* the same, until all have installed the ring and synchronised */
void ring_of(uint32_t id, const char *members);
void ring_in_state(uint32_t id, const char *members, enum totem_state state); /* after a lost token */
void fail_to_receive(void);                                                   /* takes PATIENCE_MS + 1 */

#endif
