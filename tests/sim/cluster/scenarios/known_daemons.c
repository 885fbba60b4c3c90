/* The known faults of daemons that hang together with pacemakerd, or cannot start. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

static const struct plan with_switch = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan with_sbd = {
    .fencing = true, .no_switch = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan slow_answers = {.fencing = true,
                                         .singles = 1,
                                         .no_quorum_policy = "stop",
                                         .pending_timeout_s = 90,
                                         .switch_waits_ms = 19000};
static const struct plan forgiving = {
    .fencing = true, .singles = 1, .failure_timeout = true, .no_quorum_policy = "stop"};

/* Moves single1 to a node that is not the DC. */
static struct host *busy_member(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(h, "single1", h->name);
    seconds(c, 30);
    return h;
}

static bool stalls(struct world *c, const struct known_fault *fault)
{
    expect_fault(fault);
    return unattended_recovers(c, "no-recovery") && still_happens(c, fault, false);
}

static bool dc_hangs(struct world *c)
{
    service_die(busy_member(c), "single1");
    lasting_strike(dc_of(c), DAEMON_HANGS, CONTROLD);
    return stalls(c, KNOWN("dc-hangs"));
}

static bool member_hangs_in_election(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    lasting_strike(third(c, dc, h), DAEMON_HANGS, CONTROLD);
    daemon_kill(daemon_of(dc, CONTROLD));
    service_die(h, "single1");
    return stalls(c, KNOWN("member-hangs-in-join"));
}

static bool executor_hangs(struct world *c)
{
    struct host *h = busy_member(c);

    lasting_strike(h, DAEMON_HANGS, EXECD);
    service_die(h, "single1");
    return stalls(c, KNOWN("failure-unreported"));
}

static bool dc_fencer_hangs(struct world *c)
{
    lasting_strike(busy_member(c), STAYS_OFF, EXECD);
    lasting_strike(dc_of(c), DAEMON_HANGS, FENCED);
    return stalls(c, KNOWN("dc-without-fencer"));
}

static bool member_fencer_hangs(struct world *c)
{
    struct host *h = busy_member(c);

    lasting_strike(third(c, dc_of(c), h), DAEMON_HANGS, FENCED);
    lasting_strike(h, STAYS_OFF, EXECD);
    return stalls(c, KNOWN("watchdog-awaits-fencer"));
}

static bool scheduler_hangs(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    lasting_strike(dc, DAEMON_HANGS, SCHEDULERD);
    lasting_strike(third(c, dc, h), DAEMON_KEEPS_ENDING, CONTROLD);
    service_die(h, "single1");
    return stalls(c, KNOWN("scheduler-wait-renewed"));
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

    c->plan.boot_ms = 22000;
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
    {"known/dc-hangs", 1, 3, &with_switch, dc_hangs, "nothing is recovered while the DC's controller hangs"},
    {"known/member-hangs-in-join", 1, 3, &with_switch, member_hangs_in_election,
     "a new DC waits for a member whose controller hangs"},
    {"known/failure-unreported", 1, 3, &with_switch, executor_hangs, "a hung executor hides a failure"},
    {"known/dc-without-fencer", 1, 3, &with_switch, dc_fencer_hangs,
     "a lost node is not fenced while the DC's fencer hangs"},
    {"known/watchdog-awaits-fencer", 1, 3, &with_sbd, member_fencer_hangs,
     "with sbd alone, a lost node is not fenced while a member's fencer hangs"},
    {"known/scheduler-wait-renewed", 1, 3, &with_switch, scheduler_hangs,
     "a controller that comes and goes keeps the DC waiting for its hung scheduler"},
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
