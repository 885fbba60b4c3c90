/* The known faults of watchdog fencing. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

#define WITH_SBD .fencing = true, .singles = 1, .no_quorum_policy = "stop"

static const struct plan quick_boot = {WITH_SBD, .no_switch = true, .watchdog_s = 20, .boot_ms = 16000};
static const struct plan late_switch = {WITH_SBD, .watchdog_s = 10, .switch_late_ms = 25000};

/* The service's node crashes, and comes back without that daemon. */
static bool stalls_without(struct world *c, enum part part, unsigned off_s)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    host_power_off(h, "crashes");
    lasting_strike(h, DAEMON_CANNOT_START, part);
    host_power_on(h, off_s * SIM_SECOND);
    seconds(c, 200);
    if (host_of(c, "single1") == NULL) {
        fail_unless_known(c, stall_exception(c, dc_of(c), 0), NULL, "the service was not recovered");
    }
    return true;
}

static bool target_has_no_fencer(struct world *c)
{
    expect_fault(KNOWN("watchdog-target-without-fencer"));
    return stalls_without(c, BASED, 1);
}

/* A boot and the next reset take as long as a fencing, so each request finds the node off. */
static bool target_keeps_returning(struct world *c)
{
    expect_fault(KNOWN("watchdog-target-returns"));
    return stalls_without(c, CONTROLD, 12);
}

static bool switch_acts_after_the_return(struct world *c)
{
    struct host *h = not_dc(c);

    host_power_off(h, "power fails");
    for (unsigned waited = 0; waited < 60 && h->successes_reported == 0; waited++) {
        seconds(c, 1);
    }
    host_power_on(h, SIM_SECOND);
    seconds(c, 8);
    if (!expect(c, has_joined(c, h) && h->fencings == 0, "the node is not back before the switch acts")) {
        return false;
    }
    seconds(c, 10);
    return still_happens(c, KNOWN("device-acts-after-watchdog"), h->fencings > 0);
}

const struct scenario known_watchdog_scenarios[] = {
    {"known/watchdog-without-fencer", 92, 3, &quick_boot, target_has_no_fencer,
     "a node is back without a fencer before its fencing begins, and never counts as fenced"},
    {"known/watchdog-target-returns", 92, 3, &quick_boot, target_keeps_returning,
     "a node without a controller is back within each wait for its watchdog"},
    {"known/switch-after-watchdog", 92, 3, &late_switch, switch_acts_after_the_return,
     "a slow switch cuts the power of a node that has counted as fenced, and is back"},
    {0},
};
