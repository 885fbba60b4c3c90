/* Known faults of remote nodes, guest nodes and bundles. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan with_remote = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true};

static const struct plan bundle_and_remote = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .bundle = true};

/* The status is not stored, so the node is unseen, and only a start of its connection would excuse that. */
static bool starts_with_a_disabled_remote(struct world *c)
{
    const struct host *remote = host_find(c, REMOTE_NAME);

    admin_role(dc_of(c), REMOTE_NAME, "Stopped");
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        host_stop_stack(&c->host[i]);
    }
    seconds(c, 60);
    expect(c, remote->fencings == 0, "the remote node was fenced before the start");
    for (unsigned i = 0; i < c->n; i++) {
        host_start_stack(&c->host[i]);
    }
    seconds(c, 60);
    return still_happens(c, KNOWN("disabled-remote-at-start"), remote->fencings > 0);
}

/* The DC's next decision comes so late that no probe precedes what the scenario does next. */
static void erase_history(struct world *c, const char *node)
{
    daemon_pause(daemon_of(dc_of(c), SCHEDULERD), c->sim->now + 10 * SIM_SECOND);
    admin_reprobe(dc_of(c), host_find(c, node));
    seconds(c, 1);
}

static bool unprobed_replica_loses_connection(struct world *c)
{
    struct host *h = not_dc(c), *remote = host_find(c, REMOTE_NAME);

    expect_fault(KNOWN("claim-restarts-replica"));
    admin_prefer(dc_of(c), REMOTE_NAME, h->name, "100");
    admin_prefer(dc_of(c), "box", REMOTE_NAME, "100");
    seconds(c, 60);
    erase_history(c, host_of(c, "box-docker-0") == remote ? "box-0" : "box-1");
    host_power_off(h, "power fails");
    seconds(c, 60);
    return true;
}

static const struct plan with_guest = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .guest = true};

static void others_reboot(struct world *c, const struct host *stays, uint64_t boot_us)
{
    for (struct host *other = c->host; other < c->host + c->n; other++) {
        if (other != stays) {
            host_power_off(other, "power fails");
            host_power_on(other, boot_us);
        }
    }
}

/* The other nodes fail while Pacemaker is down on the guest's host, so no node keeps the claims. */
static bool status_is_lost_in_maintenance(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME);

    expect_fault(KNOWN("guest-unmet-in-maintenance"));
    admin_prefer(dc_of(c), "single1", GUEST_NAME, "100");
    seconds(c, 60);
    struct host *host = guest_carrier(guest);

    admin_node_attribute(dc_of(c), host->name, "maintenance", "true");
    seconds(c, 20);
    host_stop_stack(host);
    seconds(c, 30);
    others_reboot(c, host, 5 * SIM_SECOND);
    host_start_stack(host);
    seconds(c, 120);
    return true;
}

static const struct plan failures_expire = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .failure_timeout = true};

/* A node that starts copies the CIB with the fail count. Its attribute manager is slow, and finds no peer. */
static bool attribute_managers_do_not_meet(struct world *c)
{
    struct host *h = not_dc(c);

    expect_fault(KNOWN("remote-count-unknown"));
    admin_prefer(dc_of(c), "single1", REMOTE_NAME, "100");
    host_stop_stack(h);
    seconds(c, 60);
    service_die(host_find(c, REMOTE_NAME), "single1");
    seconds(c, 20);
    host_start_stack(h);
    while (based_cib(h) == nullptr && !c->sim->failed) {
        cluster_advance(c, SIM_MS);
    }
    daemon_pause(daemon_of(h, ATTRD), c->sim->now + 15 * SIM_SECOND);
    seconds(c, 5);
    others_reboot(c, h, 20 * SIM_SECOND);
    seconds(c, 120);
    return true;
}

const struct scenario known_remote_scenarios[] = {
    {"known/disabled-remote-at-start", 1, 3, &with_remote, starts_with_a_disabled_remote,
     "a remote node whose connection is disabled is fenced when the cluster starts"},
    {"known/claim-restarts-replica", 1, 3, &bundle_and_remote, unprobed_replica_loses_connection,
     "a container on a remote node is restarted for a claim when its connection's host is lost"},
    {"known/guest-unmet-in-maintenance", 1, 3, &with_guest, status_is_lost_in_maintenance,
     "a guest's service starts elsewhere when all nodes lose the status while its host is in maintenance"},
    {"known/remote-count-unknown", 1, 3, &failures_expire, attribute_managers_do_not_meet,
     "a remote node's fail count does not expire if only a new node's CIB manager has copied it"},
    {0},
};
