/* The known faults of watchdog fencing. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

#define WITH_SBD .fencing = true, .singles = 1, .no_quorum_policy = "stop"

static const struct plan quick_boot = {WITH_SBD, .no_switch = true, .watchdog_s = 20, .boot_ms = 16000};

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

const struct scenario known_watchdog_scenarios[] = {
    {"known/watchdog-without-fencer", 92, 3, &quick_boot, target_has_no_fencer,
     "a node is back without a fencer before its fencing begins, and never counts as fenced"},
    {"known/watchdog-target-returns", 92, 3, &quick_boot, target_keeps_returning,
     "a node without a controller is back within each wait for its watchdog"},
    {0},
};
