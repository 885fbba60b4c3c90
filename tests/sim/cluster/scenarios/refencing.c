/* Scenarios in which a node is rightly fenced a second time: the first fencing has left no proof, or a
 * setting asks for it. */
#include "tests/sim/cluster/scenarios/devices.h"

static const struct plan suicidal = {.fencing = true, .singles = 1, .no_quorum_policy = "suicide"};

static const struct plan suicidal_and_hasty = {
    .fencing = true, .singles = 1, .no_quorum_policy = "suicide", .boot_ms = 5000, .switch_waits_ms = 12000};

static const struct fence_plan run_by_node2 = {.devices = {{.id = "Fencing", .banned = ~2U, .waits_s = 10}}};

static const struct fence_plan two_at_once = {
    .devices = {{.id = "Fencing", .banned = ~2U, .waits_s = 10, .params = "pcmk_action_limit=2"}}};

static const struct fence_plan delayed_on_node2 = {
    .devices = {{.id = "Fencing", .banned = ~2U, .params = "pcmk_delay_base=10s"}}};

static const struct plan late_switch = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .watchdog_s = 10, .switch_late_ms = 25000};

static void await_cut(struct world *c, const struct host *h)
{
    for (unsigned waited = 0; waited < 60 && h->fencings == 0; waited++) {
        seconds(c, 1);
    }
}

/* The majority decides late, so that the node is the first to ask the device. */
static bool switches_itself_off(struct world *c)
{
    struct host *h = not_dc(c);

    check_second_fencings(c);
    c->plan.boot_ms = 40000;
    daemon_pause(daemon_of(dc_of(c), SCHEDULERD), c->sim->now + 24 * SIM_SECOND);
    isolate(h);
    await_cut(c, h);
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 60);
    return was_fenced_twice(c, h);
}

static bool returns_to_a_minority(struct world *c)
{
    struct host *dc = dc_of(c), *other = not_dc(c);

    check_second_fencings(c);
    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != dc && &c->host[i] != other) {
            host_power_off(&c->host[i], "power fails");
        }
    }
    seconds(c, 60);
    return reached(c, "has started again since its fencing was requested, and has run nothing") &&
           was_fenced_twice(c, other);
}

static bool agent_answers_too_late(struct world *c)
{
    struct host *h = not_dc(c);

    check_second_fencings(c);
    c->plan.switch_waits_ms = 60000;
    c->plan.boot_ms = 100000;
    host_power_off(h, "power fails");
    await_cut(c, h);
    c->plan.switch_waits_ms = 0;
    seconds(c, 200);
    return reached(c, "Fencing operation %d for %s failed") && was_fenced_twice(c, h);
}

/* The reset of the others is no fault of the run: sbd does that to nodes that have lost quorum. */
static bool others_restart_during_the_boot(struct world *c)
{
    struct host *h = not_dc(c);

    check_second_fencings(c);
    c->plan.boot_ms = 200000;
    admin_fence(dc_of(c), h->name);
    seconds(c, 30);
    for (struct host *other = c->host; other < c->host + c->n; other++) {
        if (other != h) {
            host_power_off(other, "is reset");
            host_power_on(other, 5 * SIM_SECOND);
        }
    }
    seconds(c, 90);
    return was_fenced_twice(c, h);
}

/* node1 is the DC, node2 runs the agent, and node3 is the target. */
static void kill_fencer_after_the_cut(struct world *c, struct host *h)
{
    admin_elect(&c->host[0], &c->host[0]);
    seconds(c, 20);
    c->plan.boot_ms = 100000;
    host_power_off(&c->host[2], "power fails");
    await_cut(c, &c->host[2]);
    daemon_kill(daemon_of(h, FENCED));
    seconds(c, 90);
}

static bool acting_fencer_dies(struct world *c)
{
    check_second_fencings(c);
    kill_fencer_after_the_cut(c, &c->host[1]);
    return was_fenced_twice(c, &c->host[2]);
}

static bool requesting_fencer_dies(struct world *c)
{
    kill_fencer_after_the_cut(c, &c->host[0]);
    return was_fenced_twice(c, &c->host[2]);
}

/* node1 takes the request. Its fencer is gone before node2 runs the agent, so no fault follows the order. */
static bool requesting_fencer_dies_in_the_delay(struct world *c)
{
    check_second_fencings(c);
    c->plan.boot_ms = 100000;
    admin_fence(&c->host[0], c->host[2].name);
    seconds(c, 3);
    daemon_kill(daemon_of(&c->host[0], FENCED));
    seconds(c, 90);
    return was_fenced_twice(c, &c->host[2]);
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
    return expect(c, h->fencings > 0, "the switch has not acted");
}

const struct scenario refencing_scenarios[] = {
    {"refencing/switched-itself-off", 1, 3, &suicidal, switches_itself_off,
     "a node that has switched itself off is fenced by the others, too"},
    {"refencing/returns-to-a-minority", 2, 5, &suicidal_and_hasty, returns_to_a_minority,
     "a node that returns to a partition without quorum is fenced again"},
    {"refencing/answer-after-the-timeout", 1, 3, &plain, agent_answers_too_late,
     "a node whose fence agent succeeds after the request's timeout is fenced again"},
    {"refencing/fencing-forgotten", 1, 3, &plain, others_restart_during_the_boot,
     "a node is fenced again if all others restart before it has booted"},
    {"refencing/fencer-lost", 1, 3, FENCED_BY(&run_by_node2), acting_fencer_dies,
     "a node is fenced again when the fencer that runs the agent dies before the answer"},
    {"refencing/parallel-agent-outlives-fencer", 1, 3, FENCED_BY(&two_at_once), requesting_fencer_dies,
     "a second agent runs beside the first when the DC's fencer dies"},
    {"refencing/requester-lost", 1, 3, FENCED_BY(&delayed_on_node2), requesting_fencer_dies_in_the_delay,
     "a node is fenced again when the fencer that took the request dies during the device's delay"},
    {"refencing/switch-after-watchdog", 92, 3, &late_switch, switch_acts_after_the_return,
     "a slow switch cuts the power of a node that has counted as fenced, and is back"},
    {0},
};
