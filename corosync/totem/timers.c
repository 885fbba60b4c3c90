/*
 * Timers (section 7): arming, and what their expiry does.
 */
#include "internal.h"

void arm_timer(struct totem *t, enum totem_timer timer, uint32_t ms)
{
    t->ops->arm(t->ctx, timer, ms);
}

void cancel_timer(struct totem *t, enum totem_timer timer)
{
    t->ops->cancel(t->ctx, timer);
}

void arm_token(struct totem *t)
{
    arm_timer(t, TOTEM_TIMER_TOKEN, t->cfg.token);
    if (t->cfg.warning > 0) {
        t->token_armed_at = totem_now(t);
        arm_timer(t, TOTEM_TIMER_WARN, t->cfg.warning);
    }
}

void cancel_token(struct totem *t)
{
    cancel_timer(t, TOTEM_TIMER_TOKEN);
    cancel_timer(t, TOTEM_TIMER_WARN);
}

/*
 * While a ring forms: the connection to the successor may have come up only now, so the first tries follow
 * each other as joins do.
 */
void arm_retrans(struct totem *t)
{
    t->retrans_wait = t->cfg.join < t->cfg.token_retransmit ? t->cfg.join : t->cfg.token_retransmit;
    arm_timer(t, TOTEM_TIMER_RETRANS, t->retrans_wait);
}

/* The same after a token has passed, or leaves in `delay` ms: sooner when it should be back soon. */
void arm_retrans_busy(struct totem *t, uint32_t delay)
{
    t->retrans_wait = rotation_limit(t);
    arm_timer(t, TOTEM_TIMER_RETRANS, delay + rotation_patience(t));
}

/* Also the expiry of HEARTBEAT, and a forced gather. 8.2, first row. */
void token_lost(struct totem *t)
{
    switch (t->state) {
    case TOTEM_OPERATIONAL:
        totem_log(t, LOG_NOTICE,
                  "A processor failed, forming new configuration: token timed out (%ums), consensus may take "
                  "%ums.",
                  t->cfg.token, t->cfg.consensus);
        if (t->ops->check_iface != NULL) {
            t->ops->check_iface(t->ctx);
        }
        enter_gather(t, GATHER_TOKEN_LOST);
        t->stats.operational_token_lost++;
        break;
    case TOTEM_GATHER:
        consensus_expired(t);
        enter_gather(t, GATHER_CONSENSUS_EXPIRED);
        t->stats.gather_token_lost++;
        break;
    case TOTEM_COMMIT:
        enter_gather(t, GATHER_COMMIT_LOST);
        t->stats.commit_token_lost++;
        break;
    case TOTEM_RECOVERY:
        abandon_recovery(t);
        enter_gather(t, GATHER_RECOVERY_LOST);
        break;
    }
}

/* In a ring that runs the wait grows slowly: on a lossy link several losses in a row are common. */
static void retrans_expired(struct totem *t)
{
    if (t->state == TOTEM_GATHER) {
        return;
    }
    send_saved_token(t);
    t->retrans_wait += t->state == TOTEM_OPERATIONAL ? t->retrans_wait / 4 : t->retrans_wait;
    if (t->retrans_wait > t->cfg.token_retransmit) {
        t->retrans_wait = t->cfg.token_retransmit;
    }
    arm_timer(t, TOTEM_TIMER_RETRANS, t->retrans_wait);
}

static void hold_expired(struct totem *t)
{
    if (t->state == TOTEM_OPERATIONAL || t->state == TOTEM_RECOVERY) {
        send_saved_token(t);
    }
}

static void merge_expired(struct totem *t)
{
    t->merge_running = false;
    if (t->state == TOTEM_OPERATIONAL && is_rep(t) && !apart_is_quiet(t)) {
        send_merge_detect(t);
    }
}

static void join_expired(struct totem *t)
{
    if (t->state == TOTEM_GATHER) {
        t->join_repeated = true;
        send_join(t);
        arm_timer(t, TOTEM_TIMER_JOIN, t->cfg.join);
    }
}

static void warn_expired(struct totem *t)
{
    totem_log(t, LOG_NOTICE, "Token has not been received in %u ms ",
              (unsigned)(totem_now(t) - t->token_armed_at));
    if (t->cfg.warning > 0) {
        arm_timer(t, TOTEM_TIMER_WARN, t->cfg.warning);
    }
}

void totem_timer_expired(struct totem *t, enum totem_timer timer)
{
    if (!t->started) {
        return;
    }
    if (t->idle_waits) {
        idle_release(t);
        if (timer != TOTEM_TIMER_MERGE && timer != TOTEM_TIMER_SILENCE && timer != TOTEM_TIMER_APART) {
            return;                             /* the token was here: nothing is late */
        }
    }
    switch (timer) {
    case TOTEM_TIMER_TOKEN:
    case TOTEM_TIMER_HEARTBEAT:
        token_lost(t);
        break;
    case TOTEM_TIMER_WARN:
        warn_expired(t);
        break;
    case TOTEM_TIMER_RETRANS:
        retrans_expired(t);
        break;
    case TOTEM_TIMER_HOLD:
        hold_expired(t);
        break;
    case TOTEM_TIMER_MERGE:
        merge_expired(t);
        break;
    case TOTEM_TIMER_JOIN:
        join_expired(t);
        break;
    case TOTEM_TIMER_CONSENSUS:
        if (t->state == TOTEM_GATHER) {
            consensus_tick(t);
        }
        break;
    case TOTEM_TIMER_SILENCE:
        silence_look(t);
        break;
    case TOTEM_TIMER_APART:
        apart_expired(t);
        break;
    case TOTEM_TIMER_IDLE:
    case TOTEM_TIMER_COUNT:
        break;
    }
    order_check(t);
}

void totem_force_gather(struct totem *t)
{
    if (t->started) {
        token_lost(t);
    }
}
