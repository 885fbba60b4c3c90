/* Scenarios of remote and guest nodes whose executor is stopped in order. */
#include "tests/sim/cluster/scenarios/common.h"

/* Less than cluster-recheck-interval, and more than all hosts need to fail to connect. */
#define QUIET_S 200

static const struct plan fenced = {.fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true};

static const struct plan without_fencing = {.singles = 2, .no_quorum_policy = "stop", .remote = true};

static const struct plan without_a_device = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true, .remote_unfenced = true};

static const struct plan with_guest = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .guest = true, .bundle = true};

static const struct plan with_both = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true, .guest = true};

static struct host *remote_with_a_service(struct world *c)
{
    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    return host_find(c, REMOTE_NAME);
}

static struct host *remote_that_has_left(struct world *c)
{
    struct host *remote = remote_with_a_service(c);

    remote_ask_to_leave(remote);
    for (unsigned i = 0; i < 60000 && remote_router(remote) != NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    host_power_off(remote, "is switched off");
    return remote;
}

static bool has_shutdown_attribute(struct world *c)
{
    const xmlNode *status = xml_first(based_cib(dc_of(c)), "status");
    const xmlNode *state = xml_find(status, "node_state", "uname", REMOTE_NAME);
    const xmlNode *set = xml_first(xml_first(state, "transient_attributes"), "instance_attributes");

    return xml_find(set, "nvpair", "name", "shutdown") != NULL;
}

static void cause_a_transition(struct world *c)
{
    admin_move(dc_of(c), "single2", not_dc(c)->name);
    seconds(c, QUIET_S);
}

static bool is_back(struct world *c, struct host *remote)
{
    return expect(c, remote->fencings == 0, "the remote node was fenced") &&
           expect(c, host_of(c, "single1") == remote, "the service did not return") &&
           expect(c, execd_monitors(remote, "single1"), "the service is not monitored");
}

/* No decision is made while the node is away. */
static bool is_rebooted(struct world *c)
{
    struct host *remote = remote_that_has_left(c);
    uint64_t before = c->scheduler_runs;

    seconds(c, QUIET_S);
    if (!expect(c, c->scheduler_runs == before, "the DC has scheduled after the stop") ||
        !expect(c, host_of(c, "single1") != NULL, "the service does not run") ||
        !expect(c, !has_shutdown_attribute(c), "the request has outlived the connection")) {
        return false;
    }
    host_power_on(remote, SIM_SECOND);
    seconds(c, 60);
    return is_back(c, remote) && reached(c, "listens again");
}

/* It takes a seed with which the last fail count is in the CIB before the connection is stopped. */
static bool stays_off(struct world *c)
{
    struct host *remote = remote_that_has_left(c);

    seconds(c, 30);
    cause_a_transition(c);
    return expect(c, remote->fencings == 0, "the remote node was fenced") &&
           expect(c, host_of(c, "single1") != NULL, "its service does not run");
}

/* The routine of the guide. */
static bool is_disabled_first(struct world *c)
{
    struct host *remote = remote_with_a_service(c);

    admin_role(dc_of(c), REMOTE_NAME, "Stopped");
    seconds(c, 60);
    host_power_off(remote, "is switched off");
    cause_a_transition(c);
    seconds(c, 1000);
    host_power_on(remote, SIM_SECOND);
    seconds(c, 10);
    admin_role(dc_of(c), REMOTE_NAME, "Started");
    seconds(c, 60);
    return is_back(c, remote) && expect(c, !has_logged(c, "listens again"), "a host has knocked");
}

/* The connection ends with its controller, so no stop deletes the attribute "shutdown". Nobody started the
 * connection again, and the service waited for a fencing that no device could do. */
static bool host_dies_before_the_stop(struct world *c)
{
    struct host *remote = remote_with_a_service(c), *router = remote_router(remote);

    remote_ask_to_leave(remote);
    for (unsigned i = 0; i < 60000 && !has_shutdown_attribute(c); i++) {
        cluster_advance(c, 100);
    }
    daemon_kill(daemon_of(router, CONTROLD));
    host_power_off(remote, "is switched off");
    host_power_on(remote, SIM_SECOND);
    seconds(c, QUIET_S);
    return is_back(c, remote) && reached(c, "has ended with its connection");
}

/* The refresh erases the history of a connection that is still up. The DC took that for its end, deleted the
 * request, and kept the service on the node that was shutting down. */
static bool refreshed_while_leaving(struct world *c)
{
    struct host *remote = remote_with_a_service(c), *router = remote_router(remote);

    remote_ask_to_leave(remote);
    for (unsigned i = 0; i < 60000 && service_find(remote, "single1")->state != SERVICE_STOPPING; i++) {
        cluster_advance(c, 100);
    }
    admin_refresh(router, router->name);
    seconds(c, 60);
    bool has_left = remote_router(remote) == NULL && host_of(c, "single1") != remote && c->fencings == 0;

    host_power_off(remote, "is switched off");
    host_power_on(remote, SIM_SECOND);
    return expect(c, has_left, "the node was not allowed to leave");
}

/* The monitor fails before the probe, so the connection counts as stopped, and no stop deletes the attribute.
 * The host's report of the connection was never taken back, and the node stayed offline for ever. */
static bool is_gone_before_the_probe(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", dc_of(c)->name);
    admin_move(dc_of(c), "single2", dc_of(c)->name);
    seconds(c, 60);
    struct host *router = remote_router(remote);

    daemon_pause(daemon_of(dc_of(c), SCHEDULERD), c->sim->now + 10 * SIM_SECOND);
    admin_refresh_some(router, router->name, REMOTE_NAME);
    seconds(c, 1);
    remote_ask_to_leave(remote);
    seconds(c, 1);
    host_power_off(remote, "is switched off");
    seconds(c, 60);
    host_power_on(remote, SIM_SECOND);
    seconds(c, 1000);
    return reached(c, "has ended with its connection") &&
           expect(c, remote_router(remote) != NULL, "the node is not connected");
}

/* The attribute is there although the connection has ended. */
static bool request_is_left_behind(struct world *c)
{
    struct host *remote = remote_that_has_left(c);

    seconds(c, 20);
    host_power_on(remote, SIM_SECOND);
    admin_wish(dc_of(c), remote);
    seconds(c, 60);
    return is_back(c, remote) && reached(c, "has ended with its connection");
}

static void restart_executor(struct host *remote)
{
    daemon_kill(daemon_of(remote, EXECD));
    remote->leaving = false;
}

static bool executor_of_a_guest_is_stopped(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME);

    admin_move(dc_of(c), "single1", GUEST_NAME);
    seconds(c, 60);

    uint32_t life = daemon_of(guest, EXECD)->life;

    remote_ask_to_leave(guest);
    seconds(c, QUIET_S);
    expect(c, daemon_of(guest, EXECD)->life == life, "the machine was restarted");
    expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != guest, "the service did not move");
    restart_executor(guest);
    seconds(c, 2);
    life = daemon_of(guest, EXECD)->life;
    seconds(c, 58);
    return expect(c, daemon_of(guest, EXECD)->life == life, "the machine was restarted for the return") &&
           is_back(c, guest);
}

/* The decision for the first one would also start the guest's connection, and restart its machine. */
static bool two_return_in_turn(struct world *c)
{
    struct host *remote = remote_with_a_service(c), *guest = host_find(c, GUEST_NAME);

    admin_move(dc_of(c), "single2", GUEST_NAME);
    seconds(c, 60);

    uint32_t life = daemon_of(guest, EXECD)->life;

    remote_ask_to_leave(remote);
    remote_ask_to_leave(guest);
    seconds(c, 30);
    restart_executor(remote);
    seconds(c, QUIET_S);
    expect(c, daemon_of(guest, EXECD)->life == life, "the machine was restarted");
    restart_executor(guest);
    seconds(c, 60);
    return is_back(c, remote) && expect(c, host_of(c, "single2") == guest, "the guest did not return");
}

/* The connection's history stays on a host whose Pacemaker is stopped, so the remote node is fenced. */
static bool maintenance_ends_without_the_host(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *h = not_dc(c);
    g_autofree char *only_there = g_strdup_printf(
        "<rsc_location id='cli-ban' rsc='" REMOTE_NAME "'><rule id='rule' score='-INFINITY'>"
        "<expression id='e' attribute='#uname' operation='ne' value='%s'/></rule></rsc_location>",
        h->name);

    admin_modify(dc_of(c), "constraints", only_there);
    fetch(c, remote);
    admin_option(dc_of(c), "maintenance-mode", "true");
    seconds(c, 10);
    h->keeps_corosync = true;
    host_stop_stack(h);
    seconds(c, 30);
    admin_option(dc_of(c), "maintenance-mode", "false");
    seconds(c, 600);
    expect(c, remote->fencings == 1, "the remote node was not fenced once");
    expect(c, host_of(c, "single1") != NULL, "its service was not recovered");
    host_start_stack(h);
    return !c->sim->failed;
}

const struct scenario remote_stop_scenarios[] = {
    {"remoted/host-stays-stopped", 1, 3, &fenced, maintenance_ends_without_the_host,
     "a remote node is fenced only once when a maintenance ends without its connection's host"},
    {"remoted/rebooted", 7, 3, &fenced, is_rebooted,
     "a remote node that is rebooted in order is connected within a minute, and not fenced"},
    {"remoted/without-fencing", 7, 3, &without_fencing, is_rebooted,
     "it also returns in a cluster without fencing"},
    {"remoted/stays-off", 3, 3, &fenced, stays_off,
     "a remote node that the next transition cannot connect is not fenced, because it is empty"},
    {"remoted/disabled-first", 7, 3, &fenced, is_disabled_first,
     "a remote node whose connection is disabled may stay off"},
    {"remoted/host-dies", 8, 3, &without_a_device, host_dies_before_the_stop,
     "the controller with the connection dies after the node has asked to be shut down"},
    {"remoted/refreshed", 9, 3, &fenced, refreshed_while_leaving,
     "a remote node still leaves when its connection is refreshed meanwhile"},
    {"remoted/gone-before-the-probe", 1, 3, &fenced, is_gone_before_the_probe,
     "a remote node's request ends if the node is gone before its refreshed connection is probed"},
    {"remoted/request-left-behind", 7, 3, &fenced, request_is_left_behind,
     "a remote node returns although the CIB still has its request to be shut down"},
    {"remoted/guest", 39, 3, &with_guest, executor_of_a_guest_is_stopped,
     "a guest node whose executor is stopped in order is not restarted, and returns within a minute"},
    {"remoted/two-at-once", 1, 3, &with_both, two_return_in_turn,
     "the return of one node restarts no guest that has left with it, and is still away"},
    {0},
};
