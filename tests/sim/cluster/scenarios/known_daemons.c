/* The known faults of daemons that hang, keep crashing, or cannot start. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

static const struct plan with_switch = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan slow_answers = {.fencing = true,
                                         .singles = 1,
                                         .no_quorum_policy = "stop",
                                         .pending_timeout_s = 90,
                                         .switch_waits_ms = 19000};
static const struct plan forgiving = {
    .fencing = true, .singles = 1, .failure_timeout = true, .no_quorum_policy = "stop"};

static bool stalls(struct world *c, const struct known_fault *fault)
{
    expect_fault(fault);
    return unattended_recovers(c, "no-recovery") && still_happens(c, fault, false);
}

static bool dc_fencer_keeps_ending(struct world *c)
{
    lasting_strike(busy_member(c), STAYS_OFF, EXECD);
    lasting_strike(dc_of(c), DAEMON_KEEPS_ENDING, FENCED);
    return stalls(c, KNOWN("dc-without-fencer"));
}

static bool two_controllers_keep_ending(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    c->plan.boot_ms = 2000;
    lasting_strike(h, DAEMON_KEEPS_ENDING, CONTROLD);
    lasting_strike(third(c, dc, h), DAEMON_KEEPS_ENDING, CONTROLD);
    service_die(h, "single1");
    return stalls(c, KNOWN("crashing-nodes-take-turns"));
}

static bool crashing_node_beside_pending_one(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    c->plan.boot_ms = 15000;
    lasting_strike(h, DAEMON_KEEPS_ENDING, CONTROLD);
    lasting_strike(third(c, dc, h), DAEMON_CANNOT_START, CONTROLD);
    service_die(h, "single1");
    return stalls(c, KNOWN("crashing-nodes-take-turns"));
}

static bool controller_cannot_start(struct world *c)
{
    admin_role(dc_of(c), "single1", "Stopped");
    lasting_strike(not_dc(c), DAEMON_CANNOT_START, CONTROLD);
    seconds(c, 120);
    admin_role(dc_of(c), "single1", "Started");
    return stalls(c, KNOWN("pending-node"));
}

static bool failure_does_not_expire(struct world *c)
{
    struct host *h = busy_member(c);

    expect_fault(KNOWN("clearing-unread"));
    service_die(h, "single1");
    seconds(c, 30);
    lasting_strike(h, DAEMON_HANGS, CONTROLD);
    seconds(c, 120);
    h->lasting = NO_LASTING_FAULT;
    host_power_off(h, "the administrator switches it off");
    return true;
}

const struct scenario known_daemons_scenarios[] = {
    {"known/dc-without-fencer", 1, 3, &with_switch, dc_fencer_keeps_ending,
     "a lost node is not fenced while the DC's fencer keeps ending"},
    {"known/crashing-nodes-take-turns", 1, 5, &with_switch, two_controllers_keep_ending,
     "nothing starts while two nodes are fenced in turns, because their controllers keep crashing"},
    {"known/crashing-and-pending-nodes", 1, 5, &slow_answers, crashing_node_beside_pending_one,
     "the same if the controller of one of them cannot start"},
    {"known/pending-node", 1, 3, &with_switch, controller_cannot_start,
     "a start waits for a member whose controller cannot start"},
    {"known/clearing-unread", 1, 3, &forgiving, failure_does_not_expire,
     "an expired failure stays while its node's controller hangs"},
    {0},
};
