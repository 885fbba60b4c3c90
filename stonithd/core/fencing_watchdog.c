/* The wait for a target's watchdog (fencing_watchdog.h, fencer.md §8.11). */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "stonithd/devices/device.h"

#define UNDER_ORDER (WAIT_ORDERED | WAIT_ORDERED_AGAIN)
#define TIME_ENDS (TIME_UP | TIME_OVERDUE)

const watchdog_rule_t watchdog_rules[] = {
    {WAIT_LOST | WAIT_LOST_ORDERED | WAIT_BACK_ORDERED | WAIT_RESET, TIME_ENDS, WAIT_NONE, DO_SUCCEED},
    {WAIT_OWN_DEVICE | WAIT_MEMBER, TARGET_LEAVES, WAIT_LOST, DO_RESTART},
    {WAIT_ORDERED, TARGET_LEAVES, WAIT_LOST_ORDERED, DO_NOTHING},
    {WAIT_ORDERED_AGAIN, TARGET_LEAVES, WAIT_LOST_ORDERED, DO_RESTART},
    {WAIT_LOST | WAIT_OWN_DEVICE | WAIT_MEMBER, TARGET_RETURNS, WAIT_BACK, DO_NOTHING},
    {UNDER_ORDER | WAIT_LOST_ORDERED, TARGET_RETURNS, WAIT_BACK_ORDERED, DO_NOTHING},
    {WAIT_BACK_ORDERED, TARGET_SAME_BOOT, WAIT_BACK, DO_NOTHING},
    {WAIT_BACK_ORDERED | WAIT_BACK, TARGET_NEW_BOOT, WAIT_RESET, DO_NOTHING},
    {WAIT_BACK, TIME_ENDS, WAIT_NONE, DO_FAIL_RETURNED},
    {UNDER_ORDER, TARGET_ANSWERS, WAIT_MEMBER, DO_NOTHING},
    {WAIT_OWN_DEVICE, TIME_ENDS, WAIT_ORDERED, DO_ORDER},
    {WAIT_ORDERED, TIME_ENDS, WAIT_ORDERED_AGAIN, DO_ORDER},
    {WAIT_ORDERED_AGAIN | WAIT_MEMBER, TIME_UP, WAIT_ORDERED_AGAIN, DO_ORDER},
    {WAIT_ORDERED_AGAIN | WAIT_MEMBER, TIME_OVERDUE, WAIT_NONE, DO_FAIL_STAYED},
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
    return has_fencer(op);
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
    op->watchdog = !is_member(op) ? WAIT_LOST : has_fencer(op) ? if_asked : WAIT_MEMBER;
    op->watchdog_s = seconds;
    wait_for(op, seconds);
}

void watchdog_end(fencing_op_t *op)
{
    op->watchdog = WAIT_NONE;
}

/* sbd resets a member of the cluster only as long as the CIB shows it unclean, which a new controller there
 * ends; so a target whose fencer is here is told to reset itself. */
void watchdog_take_over(fencing_op_t *op, enum watchdog_state if_ordered, unsigned seconds)
{
    op->state = FENCING_EXEC;
    replace_text(&op->asked_peer, NULL);
    watchdog_begin(op, if_ordered, seconds);
    if (has_fencer(op)) {
        op_send_execute(op, op->target, WATCHDOG_DEVICE, (int)seconds);
    }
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
    if (op->watchdog_s == 0) {
        op_fail(op, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, "The target's watchdog can no longer be counted on");
    } else if (op->watchdog_s > waited_s) {
        wait_for(op, op->watchdog_s - waited_s);
    } else {
        watchdog_event(op, is_overdue ? TIME_OVERDUE : TIME_UP);
    }
}
