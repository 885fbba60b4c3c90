/*
 * The core's own state and the functions its files share. Names of variables follow totem.md section 6.1.
 */
#ifndef COROSYNC_TOTEM_INTERNAL_H
#define COROSYNC_TOTEM_INTERNAL_H

#include "node_list.h"
#include "sort_queue.h"
#include "totem.h"
#include "wire.h"

#include <assert.h>
#include <sys/types.h>
#include <syslog.h>

#define STATS_VISITS    100u                /* token visits the means are taken over */
#define NETMTU_MIN      (2 * MCAST_SIZE + 65)
#define WINDOW_SIZE_MAX (TOTEM_WINDOW - RING_NODES_MAX)    /* room for a frame of each node must be left */

/* Why GATHER is entered, 8.1 */
enum gather_reason {
    GATHER_CONSENSUS_TIMEOUT = 0,
    GATHER_TOKEN_LOST = 2,
    GATHER_CONSENSUS_EXPIRED = 3,
    GATHER_COMMIT_LOST = 4,
    GATHER_RECOVERY_LOST = 5,
    GATHER_FAILED_TO_RECEIVE = 6,
    GATHER_FOREIGN_OPERATIONAL = 7,
    GATHER_FOREIGN_GATHER = 8,
    GATHER_MERGE_OPERATIONAL = 9,
    GATHER_MERGE_GATHER = 10,
    GATHER_MERGE_JOIN = 11,
    GATHER_JOIN_OPERATIONAL = 12,
    GATHER_JOIN_COMMIT = 13,
    GATHER_JOIN_RECOVERY = 14,
    GATHER_INTERFACE = 15,
};

/* An ORF token, decoded. */
struct token {
    uint32_t seq;
    uint32_t token_seq;
    uint32_t aru;
    uint32_t aru_addr;
    struct totem_ring ring;
    uint32_t backlog;
    uint32_t fcc;
    uint32_t retrans_flg;
    unsigned n_rtr;
    struct rtr_entry {
        struct totem_ring ring;
        uint32_t seq;
    } rtr[TOTEM_MAX_RTR];
};

/* A member's entry of a commit token. */
struct commit_entry {
    struct totem_ring ring;                 /* its previous ring */
    uint32_t aru;
    uint32_t high_delivered;
    uint32_t received_flg;
};

/* The short times of section 8.9, and how many members have promised to apply them to themselves. */
struct promise {
    uint32_t count;
    uint32_t silence, consensus;            /* ms */
};

/* A commit token, decoded. */
struct commit {
    uint32_t token_seq;
    struct totem_ring ring;
    unsigned index;                         /* entries filled in */
    struct node_list addr;
    struct commit_entry entry[RING_NODES_MAX];
    struct promise promise;
};

/* A join or leave, decoded. */
struct join {
    bool leave;
    uint32_t from;
    uint64_t ring_seq;
    struct node_list proc;
    struct node_list failed;
};

/* Reassembly of one originator's messages, 12.4. */
struct assembly {
    struct assembly *next;
    uint32_t from;
    uint32_t len;                           /* bytes of the unfinished message */
    uint32_t capacity;
    uint16_t last_frag;                     /* what the next frame must continue */
    bool throw_away;
    uint8_t *data;
};

/* A pg frame taken apart. */
struct pg_frame {
    uint8_t fragmented;
    uint8_t continuation;
    uint32_t n;
    const uint8_t *lengths;
    const uint8_t *data;
};

/* Messages being packed into the next frame: data from the front, lengths from the back. */
struct staging {
    uint8_t *buf;                           /* `room` bytes, allocated at first use */
    uint32_t len;                           /* bytes of data */
    uint32_t n;                             /* pieces */
    uint8_t continuation;                   /* of the first piece */
};

/* A message that waits for the end of the synchronisation, pg_send.c. */
struct held {
    struct held *next;
    enum totem_guarantee guarantee;
    size_t len;
    uint8_t data[] __attribute__((counted_by(len)));
};

/* silence.c */
struct silence {
    struct promise times;                   /* of the ring; count 0 = not all members have promised them */
    uint32_t looks;                         /* the clock of the next two */
    uint32_t token_at;                      /* when a token was here last */
    uint32_t heard_at[RING_NODES_MAX];     /* the last sign of each node of new_memb */
    bool asked;                             /* a member waits for my sign */
};

/* A wait for frames that do not arrive, stall.c. */
struct stall {
    uint32_t aru;                           /* my aru ... */
    uint64_t since;                         /* ... and when it last changed or was complete, ms */
    uint32_t seq;                           /* of the last token since then */
    uint64_t bursts;                        /* tokens with a new seq since then */
    uint64_t forwarded;                     /* ms; when the token last left this node, or is to leave */
};

/* Why nodes were left out of the ring, and what follows from that; apart.c. */
struct apart {
    uint64_t since;                         /* ms; when this node last left OPERATIONAL */
    struct node_list heard;                 /* have sent a join since then */
    struct node_list accused;               /* failed on the word of ... */
    uint32_t accuser[RING_NODES_MAX];      /* ... the node at the same place here */
    struct node_list deferred;              /* another member starts the merge with these ... */
    uint64_t deferred_until;                /* ... ms */
    struct node_list avoided;               /* only their joins start a merge */
    struct node_list refused;               /* of these, not even their joins do */
    struct node_list probed;                /* get merge detects while others are avoided */
    bool quiet;                             /* the avoided keep a node that I do not hear */
    uint64_t until;                         /* ms; end of avoiding */
};

/* The best of the failed lists that contradict each other, dispute.c. */
struct dispute {
    uint32_t from;                          /* its sender, 0 = there is none */
    struct node_list failed;
    bool is_member;                         /* the sender, of the ring that I have installed */
    bool has_stayed;                        /* that is still its latest ring */
    uint64_t since;                         /* ms; when the first of them came */
};

struct totem {
    struct totem_config cfg;
    const struct totem_ops *ops;
    void *ctx;

    /* membership */
    enum totem_state state;
    uint32_t my_id;
    bool started;
    struct totem_ring ring;                 /* current, possibly being formed */
    struct totem_ring old_ring;             /* last installed, as of the first COMMIT after it */
    uint64_t max_seq_seen;
    struct node_list proc, failed, consensus, memb, new_memb, trans, deliver_memb, leave_seen;
    struct node_list estranged;             /* of memb, but they have been in another ring since */
    bool old_saved;                         /* old_ring, old_aru and old_high_seq are a snapshot */
    uint32_t old_aru, old_high_seq;
    bool settling;                          /* installed, but maybe not yet by all members */
    bool failed_to_recv;
    struct silence silence;
    struct apart apart;
    struct dispute dispute;
    uint32_t consensus_waited;              /* ms in GATHER since somebody last had news */
    bool join_repeated;                     /* since I entered GATHER */
    bool originated_token;
    uint32_t target;                        /* successor on the ring */
    uint32_t commit_sent_seq;               /* token_seq of the commit token's second round */

    /* ordering */
    struct sort_queue regular_q, recovery_q;
    uint32_t aru, high_seq, high_delivered, last_released;
    struct frame_fifo new_q, trans_q, retrans_q;
    bool waiting_trans_ack;                 /* sending side */
    bool waiting_trans_ack_recv;            /* reassembly side */
    uint32_t this_seqno;

    /* token */
    uint32_t last_aru, last_seq, token_seq, seq_unchanged, aru_count;
    uint32_t trc, pbl, cbl;
    uint32_t pace;                          /* frames I send in a visit, times PACE_UNIT; congestion.c */
    uint32_t pace_seq;                      /* until all have this, the pace is not lowered again */
    uint32_t rotation;                      /* ms a busy token takes to come round, times ROTATION_UNIT */
    uint32_t fast_rotation;                 /* the same at its fastest */
    struct stall stall;
    bool hold_back;                         /* nobody is to send: I claim what is left of the window ... */
    uint32_t let_through;                   /* ... but for so many frames, at the next visit only */
    bool busy;                              /* at the last visit the token was not to be held */
    uint32_t retrans_wait;                  /* ms between two tries to send the token; it grows */
    bool settled;                           /* the last token showed that nobody misses a message */
    bool token_held;
    uint32_t quiet;                         /* visits since a token brought something new, idle.c */
    uint32_t busy_visits;                   /* in a row with something new, idle.c */
    uint32_t announcements;                 /* hold cancels sent in this ring to say that I wake it early */
    uint32_t announced_seq;                 /* seq of the ring when the last of them was sent */
    struct node_list wakers;                /* members that wake an idle ring early, as the rep knows */
    uint64_t token_armed_at;                /* ms; for the warning that it has not come back */
    bool wake_sent;                         /* since the token was here */
    bool woken;                             /* somebody wants the token, since it was here */
    bool idle_waits;                        /* idle_token is here and waits */
    struct token idle_token;
    bool merge_running;
    uint32_t retrans_cnt, rotation_cnt, install_seq;
    bool set_retrans;
    size_t saved_token_len;                 /* 0 = none */
    uint8_t saved_token[COMMIT_MAX_SIZE];

    /* pg */
    uint32_t mtu;
    uint32_t room;                          /* bytes of length table and data in my largest frames */
    uint32_t slots;                         /* N of 13.1 */
    uint32_t reserved;
    enum totem_level level;
    struct staging stage;
    bool sync_may_send;                     /* in a callback from which the synchronisation sends */
    struct held *held, *held_last;
    size_t held_bytes;
    struct assembly *assembly[2];           /* normal, transitional */
    struct assembly begun;                  /* what the ring has of my message that is not sent to its end */
    bool newcomers;                         /* who has joined since I could send has not got that */
    struct {
        uint8_t *data;
        uint32_t capacity;
    } spare;                                /* buffer for the next assembly */

    /* statistics */
    uint32_t lists;                         /* retransmit lists since ... */
    uint64_t lists_since;                   /* ... the last one that was logged, ms */
    struct totem_stats stats;
    struct {
        uint64_t rx, tx;
        uint32_t backlog;
    } visit[STATS_VISITS];
    uint32_t visits;                        /* since the start, wraps */
    uint32_t visits_valid;
};

static inline bool is_rep(const struct totem *t)
{
    return t->ring.rep == t->my_id;
}

/* Monotonic ms; always 0 with a driver that has no clock. */
static inline uint64_t totem_now(const struct totem *t)
{
    return t->ops->stat_now == NULL ? 0 : t->ops->stat_now(t->ctx);
}

/* log.c */
void totem_log(struct totem *t, int priority, const char *format, ...) __attribute__((format(printf, 3, 4)));

/* codec.c: decoding checks everything section 4 asks for; false means drop. */
bool token_decode(struct token *token, const uint8_t *p, size_t len);
size_t token_encode(const struct token *token, uint32_t nodeid, uint8_t *p);
bool commit_decode(struct commit *commit, const uint8_t *p, size_t len);
size_t commit_encode(const struct commit *commit, uint32_t nodeid, uint8_t *p);
bool join_decode(struct join *join, const uint8_t *p, size_t len);
size_t join_encode(const struct join *join, uint8_t *p);

/* send.c */
void send_join(struct totem *t);
void send_leave(struct totem *t);
void send_merge_detect(struct totem *t);
void send_merge_detect_to(struct totem *t, uint32_t nodeid);
void send_mcast(struct totem *t, const struct frame *f);
void send_hold_cancel(struct totem *t);
void send_hold_cancel_to_all(struct totem *t);
void send_saved_token(struct totem *t);
void save_token(struct totem *t, const struct token *token);

/* idle.c */
#define IDLE_LONGEST    50u                 /* ms; what a message waits when its cancel got lost */
bool idle_may_wait(const struct totem *t);
bool idle_wants_waking(const struct totem *t);
bool idle_all_wake(const struct totem *t);
void idle_visit(struct totem *t, bool news);
void idle_new_ring(struct totem *t);
void idle_cancel(struct totem *t, uint32_t from);
bool idle_take(struct totem *t, const struct token *token);
void idle_release(struct totem *t);
void idle_drop(struct totem *t);
bool idle_wake(struct totem *t);

/* silence.c */
void silence_promise(const struct totem *t, struct commit *commit);
void silence_adopt(struct totem *t, const struct commit *commit);
uint32_t silence_hold(const struct totem *t);
bool silence_recv_sign(struct totem *t, const uint8_t *p, size_t len);
void silence_look(struct totem *t);
uint32_t silence_consensus(const struct totem *t);
void silence_restart(struct totem *t);
void silence_token(struct totem *t);
bool silence_excludes(struct totem *t);

/* timers.c */
void token_lost(struct totem *t);
void arm_timer(struct totem *t, enum totem_timer timer, uint32_t ms);
void cancel_timer(struct totem *t, enum totem_timer timer);
void arm_token(struct totem *t);
void cancel_token(struct totem *t);
void arm_retrans(struct totem *t);
void arm_retrans_busy(struct totem *t, uint32_t delay);

/* gather.c */
void enter_gather(struct totem *t, enum gather_reason reason);
void consensus_expired(struct totem *t);
void consensus_tick(struct totem *t);
bool consensus_agreed(const struct totem *t);
bool i_am_lowest(const struct totem *t);

/* recv_join.c, recv_commit.c, recv_token.c, recv_mcast.c, recv_merge.c, recv_cancel.c */
void recv_join(struct totem *t, const struct join *join);
void recv_commit(struct totem *t, struct commit *commit);
void recv_token(struct totem *t, struct token *token);
bool token_acceptable(const struct totem *t, const struct token *token);
void recv_mcast(struct totem *t, const uint8_t *p, size_t len);
void recv_merge(struct totem *t, const uint8_t *p);
void recv_cancel(struct totem *t, const uint8_t *p);

/* commit.c */
void create_commit(struct totem *t, struct commit *commit);
void enter_commit(struct totem *t, struct commit *commit);

/* recovery.c */
void enter_recovery(struct totem *t, struct commit *commit);
bool recovery_progress(struct totem *t, struct token *token);
void recovery_seen(struct totem *t, const struct frame *f);
void abandon_recovery(struct totem *t);

/* operational.c */
void enter_operational(struct totem *t);

/* congestion.c */
#define PACE_UNIT       16u
void pace_reset(struct totem *t);
void pace_new_ring(struct totem *t);
void pace_adapt(struct totem *t, const struct token *token);
uint32_t pace_limit(const struct totem *t, uint32_t allowed);
bool pace_stop(const struct totem *t, const struct token *token);
uint32_t pace_room(const struct totem *t);
#define ROTATION_UNIT   16u
void rotation_measure(struct totem *t, uint32_t ms);
uint32_t rotation_limit(const struct totem *t);
uint32_t rotation_patience(const struct totem *t);
uint32_t claim_window(struct totem *t, uint32_t fcc);

/* apart.c */
void apart_begin(struct totem *t);
bool apart_waited_long(const struct totem *t);
void apart_note_join(struct totem *t, const struct join *join);
void apart_note_foreign(struct totem *t, uint32_t from);
void apart_accuse(struct totem *t, uint32_t nodeid, uint32_t accuser);
void apart_excluded(struct totem *t, const struct join *join);
void apart_refuse(struct totem *t, uint32_t outsider);
void apart_installed(struct totem *t);
void apart_expired(struct totem *t);
bool apart_ignores_join(const struct totem *t, uint32_t from);
bool apart_ignores_foreign(const struct totem *t, uint32_t from);
bool apart_is_quiet(const struct totem *t);

/* dispute.c */
void dispute_judge(struct totem *t, const struct join *join);

/* stall.c */
uint32_t stall_delay(struct totem *t);
void stall_reset(struct totem *t);
bool stall_gives_up(struct totem *t, const struct token *token);

/* order.c */
void store_mcast(struct totem *t, struct sort_queue *q, uint32_t seq, struct frame *f);
void update_aru(struct totem *t);
void deliver_up_to(struct totem *t, uint32_t end, bool skip);
void release_messages(struct totem *t, uint32_t token_aru);
void order_check(const struct totem *t);

/* pg_send.c */
void pg_flush(struct totem *t);
void pg_set_waiting(struct totem *t);
/* A message with its group header. */
void pg_pack(struct totem *t, const uint8_t *message, size_t len, enum totem_guarantee guarantee);
void pg_send_free(struct totem *t);
struct frame_fifo *active_queue(struct totem *t);

/* pg_cut.c */
void pg_note_sent(struct totem *t, const struct frame *f);
void pg_resend_cut(struct totem *t);

/* pg_recv.c */
void pg_deliver(struct totem *t, uint32_t from, const uint8_t *payload, size_t len);
void pg_forget(struct totem *t, const struct node_list *left);
void pg_recv_free(struct totem *t);
bool pg_parse(struct pg_frame *f, const uint8_t *p, size_t len);
bool assembly_append(struct assembly *a, const uint8_t *data, uint32_t len);

/* stats.c */
void stats_token_received(struct totem *t);
void stats_token_sent(struct totem *t, uint32_t backlog);

#endif
