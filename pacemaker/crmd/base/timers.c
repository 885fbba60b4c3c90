/* The state machine's timers. */
#include "pacemaker/crmd/base/base.h"

struct timer_slot {
    const char *name;
    enum fsa_input input;
    unsigned period_ms;
    bool running;
};

static struct timer_slot *slot(const struct crmd *c, unsigned id)
{
    return id > 0 && id < CRMD_TIMER_DYNAMIC ? &c->timers[id] : NULL;
}

void fsa_timers_init(struct crmd *c)
{
    static const struct timer_slot initial[CRMD_TIMER_DYNAMIC] = {
        [CRMD_TIMER_ELECTION_TRIGGER] = {"Election Trigger", I_DC_TIMEOUT, 20 * 1000, false},
        [CRMD_TIMER_INTEGRATION] = {"Integration Timer", I_INTEGRATED, 180 * 1000, false},
        [CRMD_TIMER_FINALIZATION] = {"Finalization Timer", I_ELECTION, 1800 * 1000, false},
        [CRMD_TIMER_TRANSITION] = {"New Transition Timer", I_PE_CALC, 0, false},
        [CRMD_TIMER_ESCALATION] = {"Shutdown Escalation", I_STOP, 1200 * 1000, false},
        [CRMD_TIMER_WAIT] = {"Wait Timer", I_NULL, 2000, false},
        [CRMD_TIMER_RECHECK] = {"Cluster Recheck Timer", I_PE_CALC, 900 * 1000, false},
        [CRMD_TIMER_ELECTION] = {"Election", I_NULL, 60 * 1000, false},
        [CRMD_TIMER_SCHEDULER] = {"Scheduler reply", I_NULL, MAX_SCHEDULER_WAIT_MS, false},
        [CRMD_TIMER_FENCE_SYNC_SHORT] = {"Fence history sync (short)", I_NULL, 5000, false},
        [CRMD_TIMER_FENCE_SYNC_LONG] = {"Fence history sync (long)", I_NULL, 30000, false},
        [CRMD_TIMER_FENCE_PAUSE] = {"Pause between fencing attempts", I_NULL, 1000, false},
        [CRMD_TIMER_DELAYED_ABORT] = {"Delayed abort", I_NULL, 5000, false},
        [CRMD_TIMER_THROTTLE] = {"Throttle", I_NULL, 30000, false},
        [CRMD_TIMER_JOIN_QUERY] = {"Join query", I_NULL, 1000, false},
        [CRMD_TIMER_PE_QUERY] = {"Scheduler query", I_NULL, 1000, false},
        /* most actions end sooner */
        /* pacemakerd replaces a daemon that hangs after about 35 s */
        [CRMD_TIMER_ATTRD] = {"Answer of the attribute manager", I_NULL, 40000, false},
        [CRMD_TIMER_UNDER_WAY] = {"Operations of an earlier DC", I_NULL, 0, false},
        [CRMD_TIMER_LONG_WAIT] = {"Report of a long transition", I_NULL, 30000, false},
        [CRMD_TIMER_RECORD] = {"Record of slow monitors", I_NULL, 200, false},
        [CRMD_TIMER_WATCHDOG] = {"Check of sbd", I_NULL, 1000, false},
        [CRMD_TIMER_JOIN_RETRY] = {"Join retry", I_NULL, 0, false},
        [CRMD_TIMER_NODE_PENDING] = {"Node pending timeout", I_NULL, 0, false},
        [CRMD_TIMER_FORGOTTEN] = {"Look for forgotten resources", I_NULL, 5000, false},
        [CRMD_TIMER_CHECKS] = {"Read of the health checks", I_NULL, 0, false},
    };

    c->timers = g_new(struct timer_slot, CRMD_TIMER_DYNAMIC);
    memcpy(c->timers, initial, sizeof initial);
    c->next_timer = CRMD_TIMER_DYNAMIC;
}

void fsa_timers_clear(struct crmd *c)
{
    g_free(c->timers);
    c->timers = NULL;
}

unsigned dynamic_timer(struct crmd *c)
{
    if (c->next_timer == UINT32_MAX) {
        c->next_timer = CRMD_TIMER_DYNAMIC;
    }
    return c->next_timer++;
}

void fsa_timers_set(struct crmd *c, unsigned id, unsigned period_ms)
{
    slot(c, id)->period_ms = period_ms;
}

unsigned fsa_timer_period(const struct crmd *c, unsigned id)
{
    return slot(c, id)->period_ms;
}

bool fsa_timer_running(const struct crmd *c, unsigned id)
{
    return slot(c, id)->running;
}

void fsa_timer_run_for(struct crmd *c, unsigned id, unsigned ms)
{
    struct timer_slot *timer = slot(c, id);

    if (ms == 0 || timer->running) {
        return;
    }
    timer->running = true;
    c->ops.timer_start(c->arg, id, ms);
}

void fsa_timer_run(struct crmd *c, unsigned id)
{
    fsa_timer_run_for(c, id, slot(c, id)->period_ms);
}

void fsa_timer_halt(struct crmd *c, unsigned id)
{
    struct timer_slot *timer = slot(c, id);

    if (timer->running) {
        timer->running = false;
        c->ops.timer_stop(c->arg, id);
    }
}

bool fsa_timer_expire(struct crmd *c, unsigned id)
{
    if (slot(c, id) == NULL || !slot(c, id)->running) {
        return false;
    }
    slot(c, id)->running = false;
    return true;
}

const char *fsa_timer_name(const struct crmd *c, unsigned id)
{
    return slot(c, id)->name;
}

enum fsa_input fsa_timer_input(const struct crmd *c, unsigned id)
{
    return slot(c, id)->input;
}
