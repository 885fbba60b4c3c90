/* Which monitor a hint runs, and when (hint.h). */
#include "config.h"
#include "lrmd/core/hint.h"

#include "lib/common/config/op_result.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"

/* An agent that demotes or reloads may well kill a process. The monitor after that has its usual time. */
static bool is_being_changed(const lrmd_rsc_t *rsc)
{
    return rsc->active != nullptr && !same_word(rsc->active->action, "monitor");
}

/* Of several monitors, the most frequent one is the likeliest to find a crash without a hint. */
lrmd_op_t *hint_monitor(const lrmd_rsc_t *rsc)
{
    lrmd_op_t *chosen = nullptr;

    if (rsc->fencing || is_being_changed(rsc)) {
        return nullptr;
    }
    for (const GList *item = rsc->recurring; item != nullptr; item = item->next) {
        lrmd_op_t *op = item->data;

        if (same_word(op->action, "monitor") &&
            (chosen == nullptr || op->interval_ms < chosen->interval_ms)) {
            chosen = op;
        }
    }
    return chosen;
}

/* A service that crashes soon after each start fails once an interval without hints. Any faster, it would
 * reach its migration threshold on every node before a passing cause has gone, and would then stay down. */
long long hint_due_ms(const lrmd_op_t *monitor, long long now_ms)
{
    long long failed_ms = MAX(monitor->rsc->failed_ms, monitor->rsc->failed_anywhere_ms);

    return failed_ms == 0 ? now_ms : MAX(now_ms, failed_ms + monitor->interval_ms);
}

void hint_note_failure(lrmd_rsc_t *rsc, unsigned ago_ms, long long now_ms)
{
    rsc->failed_anywhere_ms = ago_ms > 0 ? MAX(1, now_ms - ago_ms) : 0;
}

bool hint_is_failure(const lrmd_op_t *op)
{
    int expected = transition_key_target_rc(op->user_data, OCF_OK);

    return result_is_unwanted((struct op_result){false, op->result.status, op->result.rc, expected});
}
