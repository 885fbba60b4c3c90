/*
 * A member receives the token but not the messages, and retransmissions do not help (section 9.8).
 *
 * Upstream holds the token of such a ring as if it were idle. Quorate does not, because the retransmission
 * would wait for seconds. So two things that the hold gives to upstream are done here: the token slows down,
 * and the member's patience does not depend on how fast the token rotates.
 */
#include "internal.h"

#define FAST_RETRIES 8u    /* rotations at full speed in which the missing frame is sent again */
#define SLOWEST_SHIFT 5u   /* then the time of a rotation doubles, from 1 ms to 2^5 ms */
#define PATIENCE_TOKENS 4u /* token times for which a member always waits ... */
#define PATIENCE_SHARE 8u  /* ... and the share of fail_recv_const rotations that the slow token must make */

/*
 * How long the token stays here before it is forwarded, in ms. The rule is a least time for a rotation, so
 * the ring is equally slow whether one member applies it or all.
 */
uint32_t stall_delay(struct totem *t)
{
    uint64_t now = totem_now(t), due = now;
    uint64_t fast_visits = (uint64_t)t->cfg.miss_count_const + FAST_RETRIES;

    if (t->aru_count > fast_visits && t->ops->stat_now != NULL) {
        uint64_t slow_visits = t->aru_count - fast_visits - 1;
        uint32_t rotation = 1u << (slow_visits < SLOWEST_SHIFT ? slow_visits : SLOWEST_SHIFT);

        due = t->stall.forwarded + (rotation < t->cfg.hold ? rotation : t->cfg.hold);
    }
    t->stall.forwarded = due > now ? due : now;
    return (uint32_t)(t->stall.forwarded - now);
}

/* This node misses nothing, or has just received what it missed. */
void stall_reset(struct totem *t)
{
    t->stall.aru = t->aru;
    t->stall.since = totem_now(t);
    t->stall.bursts = 0;
}

/* Upstream's token rotates freely after each new message until it is held, and then once in a hold time. */
static uint64_t upstream_rotations(const struct totem *t, uint64_t waited)
{
    return t->stall.bursts * ((uint64_t)t->cfg.seqno_unchanged_const + 1) + waited / t->cfg.hold;
}

/*
 * At every accepted token: whether this node gives up and leaves the ring. It does so when an upstream node
 * would, but time alone is no reason: on a sender's lossy link the token is rare too, and the frame has
 * hardly been asked for. Where pace_stop() keeps new messages back, upstream's token would not be held.
 */
bool stall_gives_up(struct totem *t, const struct token *token)
{
    uint64_t waited = totem_now(t) - t->stall.since;
    bool has_asked_often = t->aru_count > t->cfg.fail_recv_const / PATIENCE_SHARE;
    bool has_waited = waited > (uint64_t)PATIENCE_TOKENS * t->cfg.token;
    bool upstream_spins = pace_stop(t, token) || t->cfg.cancel_token_hold_on_retransmit;

    if (t->aru != t->stall.aru || t->aru == token->seq) {
        stall_reset(t);
        return false;
    }
    if (token->seq != t->stall.seq) {
        t->stall.seq = token->seq;
        t->stall.bursts++;
    }
    return has_asked_often && has_waited &&
           (upstream_spins || upstream_rotations(t, waited) > t->cfg.fail_recv_const);
}
