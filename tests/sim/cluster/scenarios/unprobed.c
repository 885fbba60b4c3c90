/* Scenarios in which a healthy cluster loses a part of its history. No service may be restarted for that. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

/* The group "web" is ordered after single1. */
#define SERVICES .singles = 1, .group = true, .ordering = true, .no_quorum_policy = "stop"

static const struct plan with_guest = {SERVICES, .fencing = true, .guest = true};
static const struct plan with_guest_unfenced = {SERVICES, .guest = true};
static const struct plan with_bundle = {SERVICES, .fencing = true, .bundle = true};
static const struct plan with_remote = {SERVICES, .fencing = true, .remote = true};

/* As upstream, the cluster stops what is ordered after a resource whose node in maintenance has left. */
static const struct plan with_guest_unordered = {
    .singles = 1, .group = true, .no_quorum_policy = "stop", .fencing = true, .guest = true};

static const struct plan bundle_and_remote = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .bundle = true};

/* Makes the services depend on the plan's guest, bundle or remote node, and returns that node. */
static struct host *settle(struct world *c)
{
    const char *name = c->plan.guest ? GUEST_NAME : REMOTE_NAME;

    admin_modify(dc_of(c), "configuration",
                 "<configuration><rsc_defaults><meta_attributes id='sticky'>"
                 "<nvpair id='stickiness' name='resource-stickiness' value='100'/>"
                 "</meta_attributes></rsc_defaults></configuration>");
    if (c->plan.bundle) {
        name = "box-0";
        admin_modify(dc_of(c), "constraints",
                     "<constraints><rsc_order id='box-first' first='box' then='single1'/></constraints>");
    } else {
        admin_move(dc_of(c), "single1", name);
    }
    seconds(c, 60);
    return host_find(c, name);
}

static bool is_unharmed(struct host *node, uint64_t starts)
{
    struct world *c = node->cluster;

    seconds(c, 60);
    return expect(c, c->starts == starts, "a service was started again") &&
           expect(c, c->fencings == 0, "a node was fenced") &&
           expect(c, host_of(c, "server") != NULL, "a service was stopped") &&
           expect(c, remote_router(node) != NULL, "the node is not connected") &&
           expect(c, execd_monitors(node, c->plan.bundle ? "worker" : "single1"), "a monitor has ended");
}

static void refresh_everywhere(struct world *c, const char *prefix)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        admin_refresh_some(dc_of(c), c->host[i].name, prefix);
    }
}

/* The connection, the container or everything: first on the host, then on all nodes. */
static bool refreshed(struct world *c)
{
    struct host *node = settle(c);
    const char *const prefixes[] = {node->name, node->container, ""};
    uint64_t starts = c->starts;

    for (size_t i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        admin_refresh_some(dc_of(c), remote_router(node)->name, prefixes[i]);
        if (!is_unharmed(node, starts)) {
            return false;
        }
        refresh_everywhere(c, prefixes[i]);
        if (!is_unharmed(node, starts)) {
            return false;
        }
    }
    return true;
}

static bool controller_crashes(struct world *c)
{
    struct host *node = settle(c);
    uint64_t starts = c->starts;

    /* With this delay the controller is back before the DC decides to fence its node. */
    admin_option(dc_of(c), "transition-delay", "10s");
    seconds(c, 30);
    daemon_kill(daemon_of(remote_router(node), CONTROLD));
    seconds(c, 60);
    return is_unharmed(node, starts);
}

static void restart_stack(struct host *h)
{
    seconds(h->cluster, 20);
    host_stop_stack(h);
    seconds(h->cluster, 60);
    host_start_stack(h);
    seconds(h->cluster, 60);
}

static bool restarted_in_maintenance(struct world *c)
{
    struct host *node = settle(c);
    uint64_t starts = c->starts;

    admin_option(dc_of(c), "maintenance-mode", "true");
    restart_stack(remote_router(node));
    admin_option(dc_of(c), "maintenance-mode", "false");
    return is_unharmed(node, starts);
}

static bool restarted_in_node_maintenance(struct world *c)
{
    struct host *node = settle(c), *host = remote_router(node);
    uint64_t starts = c->starts;

    admin_node_attribute(dc_of(c), host->name, "maintenance", "true");
    restart_stack(host);
    admin_node_attribute(dc_of(c), host->name, "maintenance", "false");
    return is_unharmed(node, starts);
}

/* The attempt to connect fails, and then the guest is recovered after all. */
static bool guest_is_dead_after_maintenance(struct world *c)
{
    struct host *node = settle(c), *host = remote_router(node);
    uint32_t boot = node->boot;

    admin_option(dc_of(c), "maintenance-mode", "true");
    restart_stack(host);
    service_die(host, "vm");
    admin_option(dc_of(c), "maintenance-mode", "false");
    seconds(c, 300);
    return expect(c, node->boot != boot && host_of(c, "single1") == node, "the guest was not recovered");
}

/* The first maintenance is that of the cluster, and the second that of the guest's host. */
static bool executor_restarts_in_maintenance(struct world *c)
{
    struct host *guest = settle(c), *host = remote_router(guest);
    uint64_t starts = c->starts;

    for (int of_host = 0; of_host <= 1; of_host++) {
        for (int begins = 1; begins >= 0; begins--) {
            if (of_host) {
                admin_node_attribute(dc_of(c), host->name, "maintenance", begins ? "true" : "false");
            } else {
                admin_option(dc_of(c), "maintenance-mode", begins ? "true" : "false");
            }
            seconds(c, 20);
            if (begins) {
                remote_closed(guest);
                seconds(c, 20);
            }
        }
    }
    return is_unharmed(guest, starts) &&
           expect(c, remote_router(guest) != NULL, "the guest is not connected");
}

/* The host records the end of the connection and the failed trial alike as a stop. */
static bool guest_dies_in_maintenance(struct world *c)
{
    struct host *guest = settle(c), *host = remote_router(guest);
    uint32_t boot = guest->boot;

    admin_option(dc_of(c), "maintenance-mode", "true");
    seconds(c, 20);
    remote_closed(guest);
    service_die(host, "vm");
    seconds(c, 20);
    admin_option(dc_of(c), "maintenance-mode", "false");
    seconds(c, 120);
    return expect(c, guest->boot != boot && host_of(c, "single1") == guest, "the guest was not recovered");
}

static const struct plan with_migrating_guest = {SERVICES, .fencing = true, .guest = true, .migration = true};

/* A change aborts the transition at ever later points after the stop of the connection. */
static bool guest_migration_is_interrupted(struct world *c)
{
    struct host *guest = settle(c);
    uint32_t boot = guest->boot;

    for (unsigned gap_ms = 0; gap_ms < 1500 && !c->sim->failed; gap_ms += 1 + gap_ms / 3) {
        struct host *target = third(c, guest_carrier(guest), NULL);

        admin_move(dc_of(c), "vm", target->name);
        for (unsigned i = 0; i < 60000 && remote_router(guest) != NULL; i++) {
            cluster_advance(c, SIM_MS);
        }
        cluster_advance(c, gap_ms * SIM_MS);
        admin_change(c, dc_of(c));
        seconds(c, 30);
        expect(c, guest->boot == boot, "the guest was reset");
        expect(c, remote_router(guest) == target && host_of(c, "single1") == guest,
               "the guest has not moved");
    }
    return !c->sim->failed;
}

/* The status and the claims end with the last CIB manager. That host then looks like one that is starting. */
static void crash_and_keep_pending(struct world *c, struct host *pending)
{
    for (unsigned i = 0; i < c->n; i++) {
        daemon_kill(daemon_of(&c->host[i], BASED));
    }
    lasting_strike(pending, DAEMON_CANNOT_START, CONTROLD);
    seconds(c, 60);
}

static bool promoted_on_a_pending_node(struct world *c)
{
    struct host *promoted = host_of_promoted(c);

    crash_and_keep_pending(c, promoted);
    expect(c, promoted->is_unmet && host_of_promoted(c) == promoted, "the node is not pending");
    promoted->lasting = NO_LASTING_FAULT;
    host_power_off(promoted, "is switched off");
    seconds(c, 120);
    return expect(c, host_of_promoted(c) != NULL, "no instance is promoted");
}

static bool fails_over_beside_a_pending_node(struct world *c)
{
    struct host *promoted = host_of_promoted(c), *pending = third(c, promoted, NULL);

    crash_and_keep_pending(c, pending);
    c->plan.stays_off = true;
    c->plan.switch_holds = true;
    host_power_off(promoted, "power fails");
    seconds(c, 15);
    admin_change(c, dc_of(c)); /* the next decision sees nothing of that instance */
    c->plan.switch_holds = false;
    seconds(c, 60);
    expect(c, pending->is_unmet && pending->fencings == 0, "the node is no longer pending");
    pending->lasting = NO_LASTING_FAULT;
    host_power_off(pending, "is switched off");
    return expect(c, host_of_promoted(c) != NULL, "no instance is promoted");
}

static uint32_t connections_to(const struct host *node)
{
    uint32_t connections = 0;

    for (unsigned i = 0; i < node->cluster->n; i++) {
        connections += node->line[i].connection;
    }
    return connections;
}

static bool reconnects_for(struct host *node, const char *name, const char *value)
{
    uint32_t before = connections_to(node);
    g_autofree char *text =
        g_strdup_printf("<primitive id='%s'><instance_attributes id='parameters'>"
                        "<nvpair id='%s' name='%s' value='%s'/></instance_attributes></primitive>",
                        node->name, name, name, value);

    admin_modify(dc_of(node->cluster), "resources", text);
    seconds(node->cluster, 60);
    return connections_to(node) != before;
}

/* The history needs a restart digest, whether it begins with a start or a migration. */
static bool connection_is_reloaded(struct world *c)
{
    struct host *node = settle(c);
    uint64_t starts = c->starts;

    expect(c, !reconnects_for(node, "reconnect_interval", "60s"), "a started connection was restarted");
    admin_move(dc_of(c), node->name, third(c, remote_router(node), NULL)->name);
    seconds(c, 60);
    expect(c, !reconnects_for(node, "reconnect_interval", "70s"), "a moved connection was restarted");
    return is_unharmed(node, starts) &&
           expect(c, reconnects_for(node, "port", "3122"), "another port did not restart the connection");
}

/* A replica runs on the remote node. The fencing erases the history of both connections. */
static bool host_of_a_connection_is_lost(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router = remote_router(remote);

    admin_move(router, REMOTE_NAME, router->name);
    for (unsigned i = 0; i < c->n; i++) {
        admin_standby(router, c->host[i].name, &c->host[i] != router);
    }
    seconds(c, 120);
    for (unsigned i = 0; i < c->n; i++) {
        admin_standby(router, c->host[i].name, false);
    }
    seconds(c, 120);
    c->plan.stays_off = true;
    return expect(c, rehearsal_foresees(c, router, "box"), "the analysis has misplaced a replica");
}

/* The second refresh comes at different points of the decision and the probes that the first one causes. */
static bool refreshed_with_its_host(struct world *c)
{
    struct host *remote = settle(c);
    uint64_t starts = c->starts;

    for (unsigned gap_ms = 1; gap_ms < 400; gap_ms *= 2) {
        admin_reprobe(dc_of(c), remote);
        cluster_advance(c, gap_ms * SIM_MS);
        admin_reprobe(dc_of(c), remote_router(remote));
        seconds(c, 15); /* for the check of an idle DC */
    }
    return is_unharmed(remote, starts);
}

/* The fencing erases the node's history, and its connection counts as started until the host reports. */
static bool host_reports_fencing_late(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *h = not_dc(c);

    admin_move(dc_of(c), REMOTE_NAME, h->name);
    admin_move(dc_of(c), "single1", dc_of(c)->name);
    seconds(c, 60);
    uint64_t starts = c->starts;

    admin_fence(dc_of(c), REMOTE_NAME);
    for (unsigned waited_ms = 0; waited_ms < 10000 && remote->fencings == 0; waited_ms++) {
        cluster_advance(c, SIM_MS);
    }
    daemon_pause(daemon_of(h, CONTROLD), c->sim->now + 500 * SIM_MS);
    seconds(c, 60);
    return expect(c, remote->fencings == 1, "the remote node was not fenced once") &&
           expect(c, c->starts == starts, "a service was started again");
}

const struct scenario unprobed_scenarios[] = {
    {"unprobed/guest-refreshed", 1, 3, &with_guest, refreshed, "a guest node is refreshed in every way"},
    {"unprobed/guest-refreshed-unfenced", 2, 3, &with_guest_unfenced, refreshed,
     "a guest node is refreshed in a cluster without fencing"},
    {"unprobed/bundle-refreshed", 3, 3, &with_bundle, refreshed, "a bundle is refreshed in every way"},
    {"unprobed/remote-refreshed", 4, 3, &with_remote, refreshed, "a remote node is refreshed in every way"},
    {"unprobed/guest-controller", 5, 3, &with_guest, controller_crashes,
     "the controller of a guest's host crashes"},
    {"unprobed/bundle-controller", 6, 3, &with_bundle, controller_crashes,
     "the controller of a bundle's host crashes"},
    {"unprobed/guest-maintenance", 7, 3, &with_guest, restarted_in_maintenance,
     "the stack of a guest's host is restarted in maintenance mode"},
    {"unprobed/bundle-maintenance", 8, 3, &with_bundle, restarted_in_maintenance,
     "the stack of a bundle's host is restarted in maintenance mode"},
    {"unprobed/remote-maintenance", 9, 3, &with_remote, restarted_in_maintenance,
     "the stack of a connection's host is restarted in maintenance mode"},
    {"unprobed/guest-host-maintenance", 10, 3, &with_guest_unordered, restarted_in_node_maintenance,
     "the stack of a guest's host is restarted while that host is in maintenance"},
    {"unprobed/bundle-host-maintenance", 11, 3, &with_bundle, restarted_in_node_maintenance,
     "the stack of a bundle's host is restarted while that host is in maintenance"},
    {"unprobed/guest-dead", 12, 3, &with_guest, guest_is_dead_after_maintenance,
     "a guest that has died without a connection is recovered"},
    {"unprobed/guest-executor-restarted", 1, 3, &with_guest_unordered, executor_restarts_in_maintenance,
     "a guest whose connection has ended in maintenance is connected again"},
    {"unprobed/guest-dies-in-maintenance", 1, 3, &with_guest, guest_dies_in_maintenance,
     "a guest that has died in maintenance is recovered after its trial"},
    {"unprobed/guest-migration-interrupted", 1, 3, &with_migrating_guest, guest_migration_is_interrupted,
     "the live migration of a guest is finished although a change interrupts it"},
    {"unprobed/promoted-on-pending-node", 57, 3, &plain, promoted_on_a_pending_node,
     "after a crash on all nodes, no instance is promoted beside that of a pending node"},
    {"unprobed/failover-beside-pending-node", 57, 4, &plain, fails_over_beside_a_pending_node,
     "a later failover does not wait for that node"},
    {"unprobed/connection-reloaded", 13, 3, &with_remote, connection_is_reloaded,
     "a change of reconnect_interval reloads the connection"},
    {"unprobed/what-if-lost-connection", 1, 3, &bundle_and_remote, host_of_a_connection_is_lost,
     "the what-if analysis places a replica when the host of a remote node's connection is lost"},
    {"unprobed/two-refreshes", 1, 3, &with_remote, refreshed_with_its_host,
     "a remote node and the host of its connection are refreshed, one right after the other"},
    {"unprobed/fenced-remote", 1, 3, &with_remote, host_reports_fencing_late,
     "a fenced remote node is not probed, although its connection fails half a second late"},
    {0},
};
