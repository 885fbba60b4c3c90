/* Scenarios in which sbd does less, or more, than the cluster would expect of a process that simply runs.
 * That no service runs twice is checked throughout. */
#include "tests/sim/cluster/scenarios/common.h"

#include "stonithd/client/stonith_client.h"

#define WITH_SBD .fencing = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "freeze"

static const struct plan sbd_alone = {WITH_SBD, .no_switch = true};
static const struct plan with_remote = {WITH_SBD, .no_switch = true, .remote = true};
static const struct plan with_guest = {WITH_SBD, .no_switch = true, .guest = true};
static const struct plan with_disk = {WITH_SBD, .sbd_disk = true};
static const struct plan slow_switch = {WITH_SBD, .switch_late_ms = 20000};

static bool is_recorded(struct world *c, const struct host *h)
{
    return sbd_records_left(based_cib(dc_of(c)), h, "single1");
}

/* ---- a cluster node is stopped, and its service runs on ---- */

typedef void (*unmanage_fn)(struct host *h, bool on);

static void cluster_maintenance(struct host *h, bool on)
{
    admin_option(dc_of(h->cluster), "maintenance-mode", on ? "true" : "false");
}

static void node_maintenance(struct host *h, bool on)
{
    admin_node_attribute(dc_of(h->cluster), h->name, "maintenance", on ? "true" : "false");
}

static void unmanaged_service(struct host *h, bool on)
{
    admin_meta(dc_of(h->cluster), "single1", "is-managed", on ? "false" : "true");
}

static bool unmanage(struct host *h, unmanage_fn how)
{
    bool is_there = fetch(h->cluster, h);

    how(h, true);
    seconds(h->cluster, 10);
    return is_there;
}

static void stop_stack(struct host *h)
{
    host_stop_stack(h);
    seconds(h->cluster, 60);
}

static void start_stack(struct host *h)
{
    host_start_stack(h);
    seconds(h->cluster, 60);
}

static bool has_stayed(struct host *h)
{
    struct world *c = h->cluster;

    return expect(c, h->sbd.resets == 0 && host_of(c, "single1") == h, "the service has not stayed");
}

/* [left-with-resources] */
static bool is_not_counted_on(struct world *c, struct host *h, unmanage_fn how)
{
    how(h, false);
    seconds(c, 120);
    if (!has_stayed(h) || !expect(c, h->successes_reported > 0, "the node does not count as fenced")) {
        return false;
    }
    start_stack(h);
    seconds(c, 120);
    return has_stayed(h) && expect(c, !is_recorded(c, h), "the record has outlasted the node's return");
}

static bool is_left(struct host *h, unmanage_fn how)
{
    if (!unmanage(h, how)) {
        return false;
    }
    stop_stack(h);
    return is_not_counted_on(h->cluster, h, how);
}

static bool left_in_maintenance(struct world *c)
{
    return is_left(not_dc(c), cluster_maintenance);
}

static bool dc_is_left(struct world *c)
{
    return is_left(dc_of(c), node_maintenance);
}

static bool left_with_unmanaged(struct world *c)
{
    return is_left(not_dc(c), unmanaged_service);
}

static bool pacemaker_alone_stops(struct world *c)
{
    struct host *h = not_dc(c);

    h->keeps_corosync = true;
    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    stop_stack(h);
    isolate(h);
    cluster_maintenance(h, false);
    seconds(c, 120);
    bool is_right = has_stayed(h);

    host_power_off(h, "is switched off by the administrator");
    return is_right;
}

static bool is_recovered(struct host *h)
{
    struct world *c = h->cluster;

    seconds(c, 60);
    return expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != h, "the service stays down") &&
           expect(c, !is_recorded(c, h), "the record is still there");
}

static void confirm(struct host *h)
{
    admin_fence_with(dc_of(h->cluster), h->name, ST_OPT_MANUAL_ACK, 0);
}

static void vouch_for_the_service(struct host *h)
{
    admin_vouch(dc_of(h->cluster), h->name, "single1");
}

/* Nobody can know that the machine was switched off after the stop. */
static bool waits_for_the_word(struct world *c, void (*word)(struct host *h))
{
    struct host *h = not_dc(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    stop_stack(h);
    host_power_off(h, "is switched off by the administrator");
    cluster_maintenance(h, false);
    seconds(c, 120);
    if (!expect(c, host_of(c, "single1") == NULL, "the service has started without the word")) {
        return false;
    }
    word(h);
    return is_recovered(h);
}

static bool left_and_confirmed(struct world *c)
{
    return waits_for_the_word(c, confirm);
}

static bool left_and_refreshed(struct world *c)
{
    return waits_for_the_word(c, vouch_for_the_service);
}

static void restart_others(struct host *h)
{
    struct world *c = h->cluster;

    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != h) {
            host_shut_down(&c->host[i]);
        }
    }
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_on(&c->host[i], SIM_SECOND);
    }
    seconds(c, 60);
}

static bool outlasts_a_restart(struct host *h, struct host *with_service)
{
    struct world *c = h->cluster;

    cluster_maintenance(h, true);
    seconds(c, 10);
    stop_stack(h);
    restart_others(h);
    cluster_maintenance(h, false);
    seconds(c, 120);
    if (!has_stayed(with_service) || !expect(c, h->successes_reported > 0, "the node was not fenced")) {
        return false;
    }
    start_stack(h);
    return true;
}

static bool left_and_others_restart(struct world *c)
{
    struct host *h = not_dc(c);

    return fetch(c, h) && outlasts_a_restart(h, h);
}

static bool guest_is_left_and_others_restart(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME);

    admin_move(dc_of(c), "single1", GUEST_NAME);
    seconds(c, 60);
    return outlasts_a_restart(guest_carrier(guest), guest);
}

/* The second controller has never connected to the guest. */
static bool guest_is_left_twice(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME), *h = guest_carrier(guest);

    admin_move(dc_of(c), "single1", GUEST_NAME);
    seconds(c, 60);
    cluster_maintenance(h, true);
    seconds(c, 10);
    stop_stack(h);
    start_stack(h);
    return outlasts_a_restart(h, guest);
}

static bool machine_shuts_down(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    host_shut_down(h);
    seconds(c, 30);
    cluster_maintenance(h, false);
    return is_recovered(h) && expect(c, h->sbd.resets == 0, "the node was reset");
}

/* In maintenance too, and although systemd then stops Pacemaker in good order. */
static bool sbd_is_killed(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    c->plan.boot_ms = 300 * 1000;
    sbd_kill(h);
    host_stop_stack(h);
    seconds(c, 30);
    cluster_maintenance(h, false);
    return is_recovered(h) && expect(c, h->sbd.resets == 1, "the node was not reset once");
}

/* A node in maintenance is not probed, so its second controller knows of no service. */
static bool returns_and_is_left_again(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, node_maintenance)) {
        return false;
    }
    stop_stack(h);
    start_stack(h);
    admin_refresh(dc_of(c), h->name);
    seconds(c, 10);
    stop_stack(h);
    return is_not_counted_on(c, h, node_maintenance);
}

static bool left_beside_a_slow_switch(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    stop_stack(h);
    cluster_maintenance(h, false);
    seconds(c, 120);
    return expect(c, h->fencings > 0 && host_of(c, "single1") != NULL, "the switch has not fenced the node");
}

/* The node can tell nobody, and the others count it as fenced. */
static bool shuts_down_while_cut_off(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, unmanaged_service)) {
        return false;
    }
    isolate(h);
    host_shut_down(h);
    seconds(c, 60);
    unmanaged_service(h, false);
    return is_recovered(h);
}

/* [stop-while-cut-off] The machine stays on, and sbd would end with the stop. */
static bool stops_while_cut_off(struct world *c)
{
    struct host *h = not_dc(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    c->plan.boot_ms = 300 * 1000;
    isolate(h);
    stop_stack(h);
    cluster_maintenance(third(c, h, NULL), false);
    return is_recovered(h) && expect(c, h->sbd.resets == 1, "the node was not reset once");
}

/* With its disk, sbd spares the last node although that has no quorum. */
static bool all_stop_in_maintenance(struct world *c)
{
    struct host *h = not_dc(c), *failed = third(c, h, dc_of(c)), *other = dc_of(c);

    if (!unmanage(h, cluster_maintenance)) {
        return false;
    }
    host_power_off(failed, "power fails");
    seconds(c, 30);
    stop_stack(other);
    stop_stack(h);
    bool is_right = has_stayed(h);

    host_power_on(failed, SIM_SECOND);
    host_start_stack(other);
    start_stack(h);
    cluster_maintenance(h, false);
    return is_right;
}

static bool empty_node_stops(struct world *c)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    long long epoch = xml_int_or(based_cib(dc_of(c)), "epoch", 0);

    stop_stack(h);
    bool is_unchanged = xml_int_or(based_cib(dc_of(c)), "epoch", 0) == epoch;

    start_stack(h);
    return expect(c, is_unchanged, "the stop has changed the configuration");
}

/* ---- a connection stops, and a service stays on its remote node ---- */

static bool outlasts_the_stop(struct world *c, void (*event)(struct host *far), bool stays)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!unmanage(far, unmanaged_service)) {
        return false;
    }
    event(far);
    seconds(c, 60);
    admin_role(dc_of(c), REMOTE_NAME, "Stopped");
    seconds(c, 60);
    bool is_released = remote_router(far) == NULL && is_recorded(c, far) == stays;

    admin_role(dc_of(c), REMOTE_NAME, "Started");
    seconds(c, 60);
    unmanaged_service(far, false);
    return expect(c, far->sbd.resets == 0, "the node was reset") &&
           expect(c, is_released, "the record disagrees with the status") &&
           expect(c, !is_recorded(c, far), "the record has outlasted the node's return");
}

static bool remote_machine_shuts_down(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!unmanage(far, cluster_maintenance)) {
        return false;
    }
    far->goes_down = true;
    remote_quit(far);
    seconds(c, 10);
    cluster_maintenance(far, false);
    seconds(c, 60);
    return is_recovered(far);
}

static void fail_service(struct host *far)
{
    service_set_by_hand(far, "single1", SERVICE_STOPPED);
}

static void move_connection(struct host *far)
{
    struct world *c = far->cluster;

    admin_move(dc_of(c), REMOTE_NAME, third(c, remote_router(far), NULL)->name);
}

static bool stop_after_a_failure(struct world *c)
{
    return outlasts_the_stop(c, fail_service, false);
}

static bool stop_after_a_move(struct world *c)
{
    return outlasts_the_stop(c, move_connection, true);
}

/* ---- a remote node is fenced although sbd sees nothing wrong ---- */

/* [fenced-remote-is-closed] */
static bool loses_its_ticket(struct world *c, struct host *router)
{
    struct host *far = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), REMOTE_NAME, router->name);
    admin_ticket(dc_of(c), true);
    admin_modify(dc_of(c), "constraints",
                 "<rsc_ticket id='needs-site' rsc='single1' ticket='site' loss-policy='fence'/>");
    seconds(c, 60);
    if (!fetch(c, far) || !expect(c, remote_router(far) == router, "the connection has not moved")) {
        return false;
    }
    admin_ticket(dc_of(c), false);
    seconds(c, 120);
    bool is_fenced = far->sbd.resets == 1 && far->successes_reported > 0 && host_of(c, "single1") == NULL;

    admin_ticket(dc_of(c), true);
    return expect(c, is_fenced, "the node was not reset once, or its fencing has failed");
}

static bool ticket_is_lost(struct world *c)
{
    return loses_its_ticket(c, not_dc(c));
}

static bool ticket_is_lost_through_the_dc(struct world *c)
{
    return loses_its_ticket(c, dc_of(c));
}

/* ---- what sbd reads in the CIB ---- */

/* [refresh-keeps-connection] The probes wait for longer than sbd would. */
static bool remote_node_is_refreshed(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!fetch(c, far)) {
        return false;
    }
    admin_option(dc_of(c), "transition-delay", "20s");
    seconds(c, 60);
    admin_reprobe(dc_of(c), NULL);
    seconds(c, 120);
    admin_refresh(dc_of(c), remote_router(far) != NULL ? remote_router(far)->name : far->name);
    seconds(c, 120);
    admin_option(dc_of(c), "transition-delay", "0");
    return expect(c, far->sbd.resets == 0 && host_of(c, "single1") == far, "the node was reset");
}

/* [former-name-for-sbd] */
static bool stop_fails_without_fencing(struct world *c)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    admin_option(dc_of(c), "fencing-enabled", "false");
    seconds(c, 10);
    long long epoch = xml_int_or(based_cib(h), "epoch", 0);

    seconds(c, 10);
    if (!expect(c, xml_int_or(based_cib(h), "epoch", 0) == epoch, "the DC keeps changing the options")) {
        return false;
    }
    c->chaos = true;
    c->plan.stop_fails = 1000;
    admin_role(dc_of(c), "single1", "Stopped");
    seconds(c, 60);
    c->chaos = false;
    bool is_spared = h->stop_failed_at > 0 && h->sbd.resets == 0;

    admin_cleanup(c, dc_of(c));
    seconds(c, 60);
    admin_role(dc_of(c), "single1", "Started");
    admin_option(dc_of(c), "fencing-enabled", "true");
    return expect(c, is_spared, "the node was reset, or the stop has not failed");
}

const struct scenario watchdog_left_scenarios[] = {
    {"watchdog/left-in-maintenance", 92, 3, &sbd_alone, left_in_maintenance,
     "the cluster is stopped on a node in maintenance, which ends before that node is back"},
    {"watchdog/left-dc", 92, 3, &sbd_alone, dc_is_left, "the same with the DC, in a maintenance of its own"},
    {"watchdog/left-unmanaged", 92, 3, &sbd_alone, left_with_unmanaged, "the same with an unmanaged service"},
    {"watchdog/left-by-pacemaker", 92, 3, &sbd_alone, pacemaker_alone_stops,
     "only Pacemaker is stopped in maintenance, and the node is then cut off"},
    {"watchdog/left-twice", 92, 3, &sbd_alone, returns_and_is_left_again,
     "a node in maintenance is stopped, returns, and is stopped again without a probe"},
    {"watchdog/left-slow-switch", 92, 3, &slow_switch, left_beside_a_slow_switch,
     "a node that was stopped in maintenance is fenced by a switch that is slower than the wait"},
    {"watchdog/left-cut-off", 92, 3, &sbd_alone, stops_while_cut_off,
     "the cluster is stopped on a node in maintenance just after it was cut off"},
    {"watchdog/left-all", 92, 3, &with_disk, all_stop_in_maintenance,
     "a node fails in maintenance, and the cluster is stopped on the others in turn"},
    {"watchdog/shut-down-cut-off", 92, 3, &sbd_alone, shuts_down_while_cut_off,
     "a node with an unmanaged service is shut down just after it was cut off"},
    {"watchdog/left-confirmed", 92, 3, &sbd_alone, left_and_confirmed,
     "a node that was stopped in maintenance never returns, and is confirmed to be off"},
    {"watchdog/left-refreshed", 92, 3, &sbd_alone, left_and_refreshed,
     "the same, and its resources are refreshed there"},
    {"watchdog/left-others-restart", 92, 3, &sbd_alone, left_and_others_restart,
     "a node is stopped in maintenance, and the others reboot"},
    {"watchdog/left-guest", 92, 3, &with_guest, guest_is_left_and_others_restart,
     "the same with a service in a guest on that node"},
    {"watchdog/left-guest-twice", 92, 3, &with_guest, guest_is_left_twice,
     "the same after a restart of that node in the maintenance"},
    {"watchdog/shut-down", 92, 3, &sbd_alone, machine_shuts_down, "a machine is shut down in maintenance"},
    {"watchdog/remote-shut-down", 99, 3, &with_remote, remote_machine_shuts_down,
     "a remote node's machine is shut down in maintenance"},
    {"watchdog/sbd-killed", 92, 3, &sbd_alone, sbd_is_killed, "sbd is killed in maintenance"},
    {"watchdog/left-empty", 92, 3, &sbd_alone, empty_node_stops, "a node stops, and its service moves away"},
    {"watchdog/remote-left-failed", 99, 3, &with_remote, stop_after_a_failure,
     "a connection stops beside an unmanaged service that has failed"},
    {"watchdog/remote-left-moved", 99, 3, &with_remote, stop_after_a_move,
     "a connection moves and then stops beside an unmanaged service"},
    {"watchdog/remote-ticket", 99, 3, &with_remote, ticket_is_lost,
     "a remote node is fenced for a ticket while it is connected and healthy"},
    {"watchdog/remote-ticket-dc", 99, 3, &with_remote, ticket_is_lost_through_the_dc,
     "the same while the DC holds the connection"},
    {"watchdog/remote-refreshed", 99, 3, &with_remote, remote_node_is_refreshed,
     "everything is refreshed while the transitions are delayed"},
    {"watchdog/fencing-off-by-new-name", 92, 3, &sbd_alone, stop_fails_without_fencing,
     "a stop fails while fencing-enabled is false"},
    {0},
};
