/* Scenarios of nodes that shut down. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan unfenced_and_busy = {.singles = 1, .no_quorum_policy = "stop", .spread_us = 200000};

static const struct plan frozen = {.singles = 1, .no_quorum_policy = "freeze"};

/* The DC dies while another node is stopping, and that one becomes the DC. It once expected itself down
 * before its wish to stop was in the CIB, and its promoted instance was promoted elsewhere, too. */
static bool stopping_node_becomes_dc(struct world *c)
{
    struct host *dc = dc_of(c), *h = host_of_promoted(c);

    if (h == dc) {
        h = not_dc(c);
        daemon_kill(daemon_of(dc, CONTROLD)); /* another DC is elected */
        h->cpu_us = 20 * SIM_SECOND;
        seconds(c, 60);
        h = dc;
        dc = dc_of(c);
    }
    if (!expect(c, h != NULL && dc != NULL && h != dc, "the DC is where the database is promoted")) {
        return false;
    }
    h->cpu_us = 100 * SIM_SECOND;
    host_power_off(dc, "power fails");
    host_stop_pacemaker(h);
    seconds(c, 120);
    return expect(c, !h->power, "the node did not stop");
}

static bool rolling_stop(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        host_stop_pacemaker(&c->host[i]);
        seconds(c, 60);
        if (!expect(c, !c->host[i].power, "an orderly stop takes more than a minute")) {
            return false;
        }
        host_power_on(&c->host[i], SIM_SECOND);
        seconds(c, 60);
    }
    return expect(c, c->fencings == 0, "a node that stopped in good order was fenced");
}

/* The attribute manager wrote once more that a node wants to leave when it had left. It was sent away when it
 * came back, and stayed down. */
static bool returns_with_an_old_wish(struct world *c)
{
    struct host *h = not_dc(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    admin_wish(dc_of(c), h);
    seconds(c, 10);
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return expect(c, has_joined(c, h), "the node does not serve");
}

/* A daemon of a node that is asked to stop dies after so long. False: its service was not stopped. */
static bool leaves_without(struct world *c, struct host *h, enum part part, unsigned after_ms)
{
    bool active = true;

    cluster_advance(c, after_ms * SIM_MS);
    daemon_kill(daemon_of(h, part));
    for (unsigned i = 0; i < 120000 && h->power && !c->sim->failed; i++) {
        active = service_active(service_find(h, "single1"));
        cluster_advance(c, SIM_MS);
    }
    return expect(c, !h->power, "the node did not stop") &&
           expect(c, !active, "the service still ran when the node had stopped");
}

static bool stops_without(struct world *c, struct host *h, enum part part, unsigned after_ms)
{
    admin_move(h, "single1", h->name);
    seconds(c, 90);
    if (!expect(c, host_of(c, "single1") == h, "the service does not run where it is wanted")) {
        return false;
    }
    host_stop_pacemaker(h);
    if (!leaves_without(c, h, part, after_ms)) {
        return false;
    }
    seconds(c, 30);
    if (!expect(c, host_of(c, "single1") != NULL, "the service runs nowhere")) {
        return false;
    }
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return true;
}

/* The controller gives up with the daemons that it needs, and its services once ran on: without fencing they
 * were started a second time elsewhere. */
static bool stops_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        if (!stops_without(c, not_dc(c), needed[i], 2) || !stops_without(c, not_dc(c), needed[i], 30) ||
            !stops_without(c, dc_of(c), needed[i], 2) || !stops_without(c, dc_of(c), needed[i], 30)) {
            return false;
        }
    }
    return true;
}

static bool all_stop_without(struct world *c, enum part part, unsigned after_ms)
{
    struct host *h = host_of(c, "single1");

    for (unsigned i = 0; i < c->n; i++) {
        host_stop_pacemaker(&c->host[i]);
    }
    if (!leaves_without(c, h, part, after_ms)) {
        return false;
    }
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        if (!expect(c, !c->host[i].power, "not all nodes stopped")) {
            return false;
        }
        host_power_on(&c->host[i], SIM_SECOND);
    }
    seconds(c, 90);
    return expect(c, host_of(c, "single1") != NULL, "the service runs nowhere");
}

static bool all_stop_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        if (!all_stop_without(c, needed[i], 2) || !all_stop_without(c, needed[i], 30)) {
            return false;
        }
    }
    return true;
}

/* Nobody else is left, and there is no quorum. */
static bool last_stops_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        struct host *h = host_of(c, "single1");

        for (unsigned other = 0; other < c->n; other++) {
            if (&c->host[other] != h) {
                host_stop_pacemaker(&c->host[other]);
            }
        }
        seconds(c, 60);
        if (!expect(c, h->power && !host_quorate(h) && host_of(c, "single1") == h,
                    "the service has stopped") ||
            !all_stop_without(c, needed[i], 2)) {
            return false;
        }
    }
    return true;
}

/* single1 needs 15 s to start on the next node, and the node that has left it waits for that. */
static bool loses_power_while_leaving(struct world *c, struct host *h, unsigned fencings)
{
    uint64_t before = c->fencings;

    if (!fetch(c, h)) {
        return false;
    }
    admin_meta(h, "single1", "allow-migrate", "false");
    seconds(c, 60);
    c->plan.hangs = fencings > 0 ? 1000 : 0;
    c->chaos = fencings > 0;
    host_stop_pacemaker(h);
    seconds(c, 5);
    c->chaos = false;
    c->plan.hangs = 0;
    if (!expect(c, h->power, "the node has left too soon")) {
        return false;
    }
    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings - before == fencings, "only a node with a service is to be fenced") &&
           expect(c, host_of(c, "single1") != NULL, "the service is down");
}

static bool idle_dc_loses_power(struct world *c)
{
    return loses_power_while_leaving(c, dc_of(c), 0);
}

static bool busy_dc_loses_power(struct world *c)
{
    return loses_power_while_leaving(c, dc_of(c), 1);
}

static bool busy_member_loses_power(struct world *c)
{
    return loses_power_while_leaving(c, not_dc(c), 1);
}

static const struct plan sbd_alone = {
    .fencing = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "freeze", .no_switch = true};

static void stop_with_the_next_controller(struct world *c, struct host *h)
{
    while (!daemon_of(h, CONTROLD)->running && !c->sim->failed) {
        cluster_advance(c, SIM_MS);
    }
    cluster_advance(c, 2 * SIM_MS);
    host_stop_stack(h);
}

/* The new controller left at once. sbd ended too, and the node counted as fenced while its service ran. */
static bool stops_after_corosync_has_crashed(struct world *c)
{
    struct host *h = not_dc(c);

    fetch(c, h);
    host_kill_corosync(h);
    cluster_advance(c, 500 * SIM_MS);
    stop_with_the_next_controller(c, h);
    seconds(c, 120);
    bool has_moved = host_of(c, "single1") != NULL && !host_has_services(h);

    host_power_off(h, "is switched off by the administrator");
    return expect(c, has_moved, "the service has not moved") && reached(c, "Joining before leaving");
}

static const struct plan lasting_alone = {.fencing = true, .singles = 1, .no_quorum_policy = "ignore"};

/* A controller that joined first would become the DC, and fence the node that it has never seen. */
static bool last_node_stops_after_corosync_has_crashed(struct world *c)
{
    struct host *h = dc_of(c), *off = not_dc(c);

    host_stop_stack(off);
    seconds(c, 60);
    host_power_off(off, "is switched off by the administrator");
    host_kill_corosync(h);
    cluster_advance(c, 500 * SIM_MS);
    stop_with_the_next_controller(c, h);
    seconds(c, 120);
    bool has_ended = !daemon_of(h, CONTROLD)->running;

    host_power_off(h, "is switched off by the administrator");
    return expect(c, c->fencings == 0, "a node was fenced") && expect(c, has_ended, "the controller waits");
}

/* The stop comes before the controller has read the options, and nobody offers it a join. */
static bool join_before_the_stop_is_overdue(struct world *c)
{
    struct host *h = not_dc(c);

    admin_option(dc_of(c), "dc-deadtime", "200s");
    admin_option(dc_of(c), "shutdown-escalation", "10s");
    seconds(c, 10);
    isolate(h);
    daemon_pause(daemon_of(h, BASED), c->sim->now + 3 * SIM_SECOND);
    daemon_kill(daemon_of(h, CONTROLD));
    stop_with_the_next_controller(c, h);
    seconds(c, 40);
    bool has_ended = !daemon_of(h, CONTROLD)->running;

    host_power_off(h, "is switched off by the administrator");
    admin_option(dc_of(c), "dc-deadtime", "20s");
    return reached(c, "Joining before leaving") && expect(c, has_ended, "the controller waits");
}

const struct scenario shutdown_scenarios[] = {
    {"shutdown/stopping-node-becomes-dc", 3, 3, &plain, stopping_node_becomes_dc,
     "a stopping node becomes the DC"},
    {"shutdown/idle-dc-loses-power", 3, 3, &moving, idle_dc_loses_power,
     "a leaving DC whose services have stopped loses power, and is not fenced"},
    {"shutdown/busy-dc-loses-power", 3, 3, &moving, busy_dc_loses_power, "the same during a stop"},
    {"shutdown/busy-member-loses-power", 3, 3, &moving, busy_member_loses_power, "the same for another node"},
    {"shutdown/rolling-restart", 8, 4, &plain, rolling_stop, "a rolling stop and start fences nobody"},
    {"shutdown/stale-request", 44, 3, &plain, returns_with_an_old_wish,
     "a shutdown request from before a node's restart is ignored"},
    {"shutdown/daemons-die", 45, 3, &unfenced, stops_though_daemons_die,
     "a node shuts down cleanly though its daemons die"},
    {"shutdown/daemons-die-busy", 46, 3, &unfenced_and_busy, stops_though_daemons_die,
     "a busy node shuts down cleanly though its daemons die"},
    {"shutdown/all-nodes", 47, 3, &unfenced, all_stop_though_daemons_die,
     "all nodes shut down cleanly though daemons die"},
    {"shutdown/last-node", 48, 3, &frozen, last_stops_though_daemons_die,
     "the last node shuts down cleanly though its daemons die"},
    {"shutdown/after-corosync-crash", 92, 3, &sbd_alone, stops_after_corosync_has_crashed,
     "a node stops its services although its controller has just been restarted with corosync"},
    {"shutdown/last-node-after-corosync-crash", 1, 2, &lasting_alone,
     last_node_stops_after_corosync_has_crashed, "without sbd, such a node leaves at once and fences nobody"},
    {"shutdown/join-overdue", 1, 3, &frozen, join_before_the_stop_is_overdue,
     "shutdown-escalation ends the wait of a new controller that cannot join"},
    {0},
};
