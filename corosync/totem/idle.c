/*
 * A token that has nothing to carry waits at the representative, until anybody has something to send.
 *
 * The original lets it wait only after seqno_unchanged_const rotations, thirty by default, each as fast as
 * the network goes; messages that come one by one keep all nodes busy with them. Here it waits as soon as it
 * has been round once more and everybody has everything. A member with a message wakes the representative
 * with a hold cancel, and must know that it has to so early. Those that do say so: each sends a cancel when a
 * new ring is idle for the first few times, long before the original would. While a member has not been heard
 * to do so, the token waits for a millisecond only.
 *
 * After news the token waits only when the rotation before was quiet. From another place of the ring the same
 * may look like several rotations with news, so a member gives up waking only when the ring is busy for long.
 */
#include "internal.h"

#define NEWS_VISITS 30u  /* in a row, after which nobody reckons with a token that waits */
#define ANNOUNCEMENTS 3u /* in each ring; one may get lost */
#define UNSURE_WAIT 1u   /* ms */

/* Whether the token may wait at the representative before it comes here again. */
bool idle_may_wait(const struct totem *t)
{
    return t->state == TOTEM_OPERATIONAL && t->settled && t->busy_visits <= NEWS_VISITS;
}

/* The same for who has a message: what somebody seemed to miss here may have been late only. */
bool idle_wants_waking(const struct totem *t)
{
    return t->state == TOTEM_OPERATIONAL && t->busy_visits <= NEWS_VISITS;
}

/* Whether all members besides the representative have been heard to send early cancels. */
bool idle_all_wake(const struct totem *t)
{
    return t->wakers.n + 1 >= t->memb.n;
}

/* A cancel so early in a pause can come only from a member that knows of this. */
static bool is_early(const struct totem *t)
{
    return t->quiet > 0 && t->quiet + 1 < t->cfg.seqno_unchanged_const;
}

/*
 * The representative counts an announcement only if its own last visit was quiet. When it has sent the last
 * message, that is so only from a member's second quiet visit on.
 */
static bool can_announce(const struct totem *t)
{
    return t->quiet > 1 && is_early(t);
}

/* At every accepted token, when it is known whether somebody misses a message. */
void idle_visit(struct totem *t, bool news)
{
    t->quiet = news ? 0 : t->quiet + 1;
    t->busy_visits = news ? t->busy_visits + 1 : 0;
    t->woken = t->wake_sent = false;
    if (!is_rep(t) && idle_may_wait(t) && can_announce(t) && t->announcements < ANNOUNCEMENTS &&
        (t->announcements == 0 || t->announced_seq != t->last_seq)) {
        t->announcements++;
        t->announced_seq = t->last_seq;
        send_hold_cancel_to_all(t);
    }
}

void idle_new_ring(struct totem *t)
{
    t->quiet = t->announcements = 0;
    t->busy_visits = NEWS_VISITS;
    t->woken = false;
    node_list_clear(&t->wakers);
}

void idle_cancel(struct totem *t, uint32_t from)
{
    t->woken = true;
    if (t->state == TOTEM_OPERATIONAL && is_early(t) && node_list_has(&t->memb, from)) {
        node_list_add(&t->wakers, from);
    }
}

static bool has_work(const struct totem *t, const struct token *token)
{
    return token->seq != t->last_seq || token->aru != token->seq || token->n_rtr > 0 || token->backlog > 0 ||
           t->new_q.n > 0 || t->stage.n > 0 || t->waiting_trans_ack || t->hold_back;
}

/* Takes a token that may wait; false if it is to be handled now. */
bool idle_take(struct totem *t, const struct token *token)
{
    uint32_t longest = t->cfg.hold < IDLE_LONGEST ? t->cfg.hold : IDLE_LONGEST;

    if (!is_rep(t) || !idle_may_wait(t) || t->busy_visits > 1 || t->woken ||
        t->seq_unchanged + 1 >= t->cfg.seqno_unchanged_const || !token_acceptable(t, token) ||
        has_work(t, token)) {
        return false;
    }
    t->idle_token = *token;
    t->idle_waits = true;
    arm_timer(t, TOTEM_TIMER_IDLE, idle_all_wake(t) ? longest : UNSURE_WAIT);
    return true;
}

/* Whatever happens ends the wait, before it is looked at. */
void idle_release(struct totem *t)
{
    if (t->idle_waits) {
        t->idle_waits = false;
        cancel_timer(t, TOTEM_TIMER_IDLE);
        recv_token(t, &t->idle_token);
    }
}

/* The ring breaks, and with it goes its token. */
void idle_drop(struct totem *t)
{
    t->idle_waits = false;
    cancel_timer(t, TOTEM_TIMER_IDLE);
}

/* Somebody here wants the token: soon, not now, because the message is still to be queued. */
bool idle_wake(struct totem *t)
{
    if (t->idle_waits) {
        arm_timer(t, TOTEM_TIMER_IDLE, 0);
    }
    return t->idle_waits;
}
