/* Scenarios of an administrator who works on services by hand. The general checks find a second copy. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan one_service = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};

/* It stays by its stickiness, although another node is preferred. Returns its host. */
static struct host *unmanage(struct world *c)
{
    struct host *home = host_of(c, "single1");

    admin_meta(home, "single1", "resource-stickiness", "1000");
    admin_prefer(home, "single1", third(c, home, NULL)->name, "100");
    admin_meta(home, "single1", "is-managed", "false");
    seconds(c, 10);
    return home;
}

static void set_by_hand(struct host *h, enum service_state state)
{
    service_set_by_hand(h, "single1", state);
    seconds(h->cluster, 40);
}

static bool stays_when_managed(struct host *home)
{
    struct world *c = home->cluster;
    uint64_t starts = c->starts;

    admin_meta(home, "single1", "is-managed", "true");
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == home && c->starts == starts, "the service was started again");
}

/* The claim's probe found it stopped, and outweighed the older monitor that saw it start again. */
static bool restarted(struct world *c)
{
    struct host *home = unmanage(c);

    set_by_hand(home, SERVICE_STOPPED);
    set_by_hand(home, SERVICE_STARTED);
    return stays_when_managed(home);
}

static void make_claims_younger_than_monitors(struct world *c)
{
    admin_delete_claims(dc_of(c));
    seconds(c, 1);
    admin_change(c, dc_of(c));
    seconds(c, 10);
}

/* The history does not account for a restored claim. A probe would end the monitor that has to see the
 * start. */
static bool restarted_with_restored_claim(struct world *c)
{
    struct host *home = unmanage(c);

    make_claims_younger_than_monitors(c);
    set_by_hand(home, SERVICE_STOPPED);
    set_by_hand(home, SERVICE_STARTED);
    return reached(c, "Restoring the claim") && stays_when_managed(home);
}

/* A node that has left in order with an open claim would be fenced. */
static bool stopped_and_node_leaves(struct world *c)
{
    struct host *home = unmanage(c), *other = third(c, home, NULL);

    make_claims_younger_than_monitors(c);
    set_by_hand(home, SERVICE_STOPPED);
    host_stop_pacemaker(home);
    seconds(c, 60);
    admin_meta(other, "single1", "is-managed", "true");
    seconds(c, 60);
    return expect(c, c->fencings == 0, "a node was fenced") &&
           expect(c, host_of(c, "single1") == other, "the service was not started elsewhere");
}

/* Whatever has caused a probe, no older monitor goes on beside it. */
static bool probed_beside_a_monitor(struct world *c)
{
    struct host *home = host_of(c, "single1");

    admin_delete_operations(home, "single1");
    seconds(c, 60);
    return reached(c, "before a probe of its resource") &&
           expect(c, execd_monitors(home, "single1"), "the monitor was not started again");
}

static bool is_fenced_first(struct host *h)
{
    struct world *c = h->cluster;

    for (unsigned i = 0; i < 60 && h->fencings == 0; i++) {
        seconds(c, 1);
    }
    return expect(c, h->fencings > 0, "the node on which the service cannot be stopped was not fenced");
}

/* No claim is left after the restart, and the probe that could not be executed counted as "stopped". */
static bool stack_restarts_with_broken_agent(struct world *c)
{
    struct host *home = host_of(c, "single1");
    bool ok;

    admin_option(home, "maintenance-mode", "true");
    seconds(c, 10);
    for (unsigned i = 0; i < c->n; i++) {
        host_stop_stack(&c->host[i]);
    }
    seconds(c, 60);
    agent_file_set(home, "single1", AGENT_NOT_EXECUTABLE);
    for (unsigned i = 0; i < c->n; i++) {
        host_start_stack(&c->host[i]);
    }
    seconds(c, 60);
    ok = expect(c, host_of(c, "single1") == home, "the service did not outlast the restart");
    admin_option(home, "maintenance-mode", "false");
    ok = ok && is_fenced_first(home);
    agent_files_repair(c, "single1");
    return ok;
}

static bool adopted_with_broken_agent(struct world *c)
{
    struct host *home = not_dc(c);
    bool ok;

    service_set_by_hand(home, "extra", SERVICE_STARTED);
    agent_file_set(home, "extra", AGENT_NOT_EXECUTABLE);
    admin_extra(home, true);
    ok = is_fenced_first(home);
    agent_files_repair(c, "extra");
    return ok;
}

const struct scenario by_hand_scenarios[] = {
    {"manual/restarted", 1, 3, &one_service, restarted,
     "an unmanaged service is restarted by hand, and stays when it is managed again"},
    {"manual/restarted-with-restored-claim", 2, 3, &one_service, restarted_with_restored_claim,
     "the same with a claim that is younger than the service's monitor"},
    {"manual/stopped-and-node-leaves", 3, 3, &one_service, stopped_and_node_leaves,
     "an unmanaged service is stopped by hand, and its node shuts down without a fencing"},
    {"manual/probed-beside-monitor", 4, 3, &one_service, probed_beside_a_monitor,
     "a probe replaces the recurring monitor that it would outweigh"},
    {"manual/restart-with-broken-agent", 5, 3, &one_service, stack_restarts_with_broken_agent,
     "all stacks restart in maintenance, and an agent has lost its run bit"},
    {"manual/adoption-with-broken-agent", 6, 3, &one_service, adopted_with_broken_agent,
     "a resource is created for a running service whose agent lacks its run bit"},
    {0},
};
