/* The wait for a target's watchdog (fencing_watchdog.h, fencer.md §8.11). */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include "lib/common/config/fence_action.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "stonithd/devices/device.h"

#define UNDER_ORDER (WAIT_ORDERED | WAIT_ORDERED_AGAIN)
#define ANY_RETURN (TARGET_RETURNS | UPSTREAM_RETURNS)
#define TIME_ENDS (TIME_UP | TIME_OVERDUE)

/* Only two things show a reset: the target has been outside the ring for the whole wait, so that its sbd has
 * acted, or it has another boot ID. An order shows nothing, because it can be lost or stay unread. Rule 8 is
 * the one assumption: without it, an upstream node that boots within the wait would be reset without end. */
const watchdog_rule_t watchdog_rules[] = {
    /* 1 */ {WAIT_LOST | WAIT_LOST_ORDERED | WAIT_RESET, TIME_ENDS, WAIT_NONE, DO_SUCCEED},
    /* 2 */ {WAIT_BESIDE_DEVICE, TIME_ENDS, WAIT_NONE, DO_SUCCEED},
    /* 3 */ {WAIT_BESIDE_DEVICE, ANY_RETURN, WAIT_NONE, DO_NOTHING},
    /* 4 */ {WAIT_OWN_DEVICE | WAIT_MEMBER | WAIT_BACK_ORDERED, TARGET_LEAVES, WAIT_LOST, DO_RESTART},
    /* 5 */ {UNDER_ORDER, TARGET_LEAVES, WAIT_LOST_ORDERED, DO_RESTART},
    /* 6 */ {WAIT_LOST | WAIT_OWN_DEVICE | WAIT_MEMBER, ANY_RETURN, WAIT_BACK, DO_NOTHING},
    /* 7 */ {UNDER_ORDER | WAIT_LOST_ORDERED, TARGET_RETURNS, WAIT_BACK_ORDERED, DO_NOTHING},
    /* 8 */ {UNDER_ORDER | WAIT_LOST_ORDERED, UPSTREAM_RETURNS, WAIT_RESET, DO_NOTHING},
    /* 9 */ {WAIT_BACK_ORDERED, TARGET_SAME_BOOT, WAIT_BACK, DO_NOTHING},
    /* 10 */ {WAIT_BACK_ORDERED | WAIT_BACK, TARGET_NEW_BOOT, WAIT_RESET, DO_NOTHING},
    /* 11 */ {WAIT_BACK_ORDERED, TIME_UP, WAIT_BACK_ORDERED, DO_RESTART},
    /* 12 */ {WAIT_BACK_ORDERED, TIME_OVERDUE, WAIT_BACK, DO_RESTART},
    /* 13 */ {WAIT_BACK, TIME_ENDS, WAIT_NONE, DO_FAIL_RETURNED},
    /* 14 */ {UNDER_ORDER, TARGET_ANSWERS, WAIT_MEMBER, DO_NOTHING},
    /* 15 */ {WAIT_OWN_DEVICE, TIME_ENDS, WAIT_ORDERED, DO_ORDER},
    /* 16 */ {WAIT_ORDERED, TIME_ENDS, WAIT_ORDERED_AGAIN, DO_ORDER},
    /* 17 */ {WAIT_ORDERED_AGAIN | WAIT_MEMBER, TIME_UP, WAIT_ORDERED_AGAIN, DO_ORDER},
    /* 18 */ {WAIT_ORDERED_AGAIN | WAIT_MEMBER, TIME_OVERDUE, WAIT_NONE, DO_FAIL_STAYED},
    {0},
};

static unsigned needed_s(const fencing_op_t *op)
{
    return op->fencing->ops->watchdog_s(op->fencing->arg, op->target);
}

static bool has_fencer(const fencing_op_t *op)
{
    return op->fencing->ops->peer_active(op->fencing->arg, op->target);
}

static bool is_member(const fencing_op_t *op)
{
    return op->fencing->ops->is_member(op->fencing->arg, op->target);
}

/* A remote node has no fencer that could be told to reset it. Its sbd acts when the cluster has given the
 * node up, and only the controller's request shows that. */
bool watchdog_would_not_act(const fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    return !g_str_has_prefix(op_client(op), CONTROLLER_CLIENT) && f->ops->is_remote(f->arg, op->target);
}

/* Its sbd resets it whatever the devices do. With levels, the administrator has said what counts. A node
 * without a record is only assumed to have sbd, which is not enough while a device may yet work. And an sbd
 * with a disk spares a node that is cut off. */
static bool is_lost_with_sbd(const fencing_op_t *op)
{
    fencing_t *f = op->fencing;
    bool is_lost = !op->target_joined && !is_member(op);

    return action_fences(op->asked_action) && !op_uses_topology(op) && is_lost &&
           f->ops->sbd_is_known(f->arg, op->target);
}

/* Neither the operation nor its clients may give up before a watchdog that takes longer than their timeout,
 * or every attempt would fail. */
static void wait_for(fencing_op_t *op, unsigned seconds)
{
    int allowed_s = op->total_timeout_s > 0 ? op->total_timeout_s : op->base_timeout_s;
    long long now = 0;
    long nsec = 0;

    log_notice("Waiting %us for %s to self-fence (%s) for client %s", seconds, op->target, op->action,
               op_client(op));
    op->fencing->ops->now(op->fencing->arg, &now, &nsec);
    if (now + seconds >= op->created + allowed_s) {
        op_set_total_timer(op, allowed_s + (int)(TIMEOUT_FACTOR * seconds));
    }
    op_arm(op, TIMER_DEVICE, seconds);
}

void watchdog_begin(fencing_op_t *op, enum watchdog_state if_asked, unsigned seconds)
{
    watchdog_end(op);
    op->watchdog = !is_member(op) ? WAIT_LOST : has_fencer(op) ? if_asked : WAIT_MEMBER;
    op->watchdog_s = seconds;
    wait_for(op, seconds);
}

void watchdog_end(fencing_op_t *op)
{
    op->watchdog = WAIT_NONE;
    op_disarm(op, TIMER_BESIDE);
}

/* This wait can end before a device that works has cut the power, so it needs a second node on this side.
 * One node of two may have lost nothing but its peer. And it must outlast the peer's delay, because nothing
 * withdraws a command: the agent would hit the node in its next life. If resources were left running
 * on the target, only the device can end them. */
void watchdog_begin_beside(fencing_op_t *op, long long delay_s)
{
    fencing_t *f = op->fencing;
    bool is_certain =
        is_lost_with_sbd(op) && f->ops->active_peers(f->arg) > 1 && !f->ops->is_remote(f->arg, op->target);
    unsigned seconds = is_certain && !f->ops->was_left(f->arg, op->target) ? needed_s(op) : 0;

    if (seconds > delay_s) {
        log_notice(
            "%s has left the cluster: it counts as fenced by its watchdog in %us, unless %s answers first",
            op->target, seconds, op->asked_peer);
        op->watchdog = WAIT_BESIDE_DEVICE;
        op->watchdog_s = seconds;
        op_arm(op, TIMER_BESIDE, seconds);
    }
}

bool watchdog_has_replaced_timeout(const fencing_op_t *op)
{
    return op->watchdog != WAIT_NONE && op->watchdog != WAIT_BESIDE_DEVICE;
}

/* sbd resets a member of the cluster only as long as the CIB shows it unclean, which a new controller there
 * ends; so a target whose fencer is here is told to reset itself. */
void watchdog_take_over(fencing_op_t *op, enum watchdog_state if_ordered, unsigned seconds)
{
    op->state = FENCING_EXEC;
    op->waiting = false;
    replace_text(&op->asked_peer, NULL);
    watchdog_begin(op, if_ordered, seconds);
    if (has_fencer(op)) {
        op_send_execute(op, op->target, WATCHDOG_DEVICE, (int)seconds);
    }
}

bool watchdog_follows_timeout(fencing_op_t *op)
{
    bool has_its_turn = !watchdog_has_replaced_timeout(op) && is_lost_with_sbd(op);
    unsigned seconds = has_its_turn ? needed_s(op) : 0;

    if (seconds == 0 || watchdog_would_not_act(op)) {
        return false;
    }
    watchdog_take_over(op, WAIT_ORDERED, seconds);
    return true;
}

static void succeed(fencing_op_t *op)
{
    log_notice("Self-fencing (%s) by %s for %s assumed complete", op->action, op->target, op_client(op));
    op->grounds.by_watchdog = true;
    fence_result_set(&op->result, CRM_EX_OK, EXEC_DONE, NULL);
    op_broadcast_result(op, false);
}

static const watchdog_rule_t *rule_for(const fencing_op_t *op, enum watchdog_event event)
{
    for (const watchdog_rule_t *rule = op->fencing->watchdog_rules; rule->states != 0; rule++) {
        if ((rule->states & op->watchdog) != 0 && (rule->events & event) != 0) {
            return rule;
        }
    }
    return NULL;
}

void watchdog_event(fencing_op_t *op, enum watchdog_event event)
{
    const watchdog_rule_t *rule = rule_for(op, event);

    if (rule == NULL) {
        return;
    }
    op->watchdog = rule->next;
    switch (rule->action) {
    case DO_NOTHING: break;
    case DO_RESTART: wait_for(op, op->watchdog_s); break;
    case DO_ORDER:
        log_warn("%s is still a member after the wait for its watchdog", op->target);
        watchdog_take_over(op, rule->next, op->watchdog_s);
        break;
    case DO_SUCCEED: succeed(op); break;
    case DO_FAIL_STAYED:
        op_fail(op, CRM_EX_ERROR, EXEC_ERROR, "The target stayed in the cluster instead of resetting itself");
        break;
    case DO_FAIL_RETURNED:
        op_fail(op, CRM_EX_ERROR, EXEC_ERROR, "The target rejoined the cluster, and may not have been reset");
        break;
    }
}

/* The target's record may have changed during the wait, so it is read again. */
void watchdog_on_timer(fencing_op_t *op)
{
    fencing_t *f = op->fencing;
    bool is_overdue = f->ops->monotonic_ms(f->arg) - op->created_ms >= op->base_timeout_s * 1000LL;
    unsigned waited_s = op->watchdog_s;

    op->watchdog_s = needed_s(op);
    if (!watchdog_has_replaced_timeout(op) && (op->watchdog_s == 0 || op->watchdog_s > waited_s)) {
        watchdog_end(op); /* the device goes on */
    } else if (op->watchdog_s == 0) {
        op_fail(op, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, "The target's watchdog can no longer be counted on");
    } else if (op->watchdog_s > waited_s) {
        wait_for(op, op->watchdog_s - waited_s);
    } else {
        watchdog_event(op, is_overdue ? TIME_OVERDUE : TIME_UP);
    }
}
