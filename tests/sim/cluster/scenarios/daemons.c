/* Scenarios of daemons that die while their node keeps running. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

/* A promotable service that takes long to say whether it runs. */
static const struct plan pensive = {
    .fencing = true, .promotable = true, .singles = 1, .no_quorum_policy = "stop", .monitor_s = 8};

/* A controller dies, and the next one does before the agents have said what runs there, while the node stops.
 * An instance was once promoted elsewhere, too; and the node did not stop, for its attribute manager did not
 * know that it was to. */
static bool forgotten_twice(struct world *c)
{
    struct host *h = host_of_promoted(c);

    if (h == dc_of(c)) {
        not_dc(c)->cpu_us = 100 * SIM_SECOND;
        daemon_kill(daemon_of(h, CONTROLD)); /* another DC is elected */
        seconds(c, 60);
    }
    if (!expect(c, h != NULL && h != dc_of(c), "the DC is where the database is promoted")) {
        return false;
    }
    daemon_kill(daemon_of(h, CONTROLD));
    seconds(c, 7);
    host_stop_pacemaker(h);
    seconds(c, 1);
    host_kill_corosync(h);
    for (unsigned i = 0; i < 120 && h->power; i++) {
        seconds(c, 1);
    }
    return expect(c, !h->power, "the node did not stop");
}

/* A new DC whose scheduler is not there for a moment once began the join anew without a pause until it
 * was. */
static bool scheduler_is_away(struct world *c)
{
    struct host *h = not_dc(c);
    uint64_t before = c->offers;

    h->cpu_us = 100 * SIM_SECOND;
    daemon_kill(daemon_of(dc_of(c), CONTROLD));
    for (unsigned i = 0; i < 80 && !c->sim->failed; i++) {
        daemon_kill(daemon_of(h, SCHEDULERD));
        cluster_advance(c, i % 2 == 0 ? SIM_MS : 20 * SIM_MS);
    }
    seconds(c, 60);
    return expect(c, dc_of(c) != NULL && c->offers < before + 5 * c->n,
                  "the join began anew again and again");
}

static bool every_daemon_dies(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned part = 0; part < PARTS; part++) {
            daemon_kill(&c->host[i].daemon[part]);
            seconds(c, 45);
        }
    }
    return true;
}

/* The new DC did not ask for the start that is under way, and asked another node for one. */
static bool dc_dies_in_a_start(struct world *c)
{
    struct host *dc = dc_of(c), *h = third(c, dc, NULL);

    admin_role(dc, "single1", "Stopped");
    admin_move(dc, "single1", h->name);
    seconds(c, 60);
    admin_role(dc, "single1", "Started");
    for (unsigned i = 0; i < 20000 && host_of(c, "single1") == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    admin_move(h, "single1", third(c, dc, h)->name);
    daemon_kill(daemon_of(dc, CONTROLD));
    seconds(c, 60);
    return fetch(c, third(c, dc, h));
}

/* A node that had started alone met the one with the services, whose controller died before it had joined.
 * When that node was lost, too, it counted as one that had never run anything. */
static bool dies_when_it_is_met(struct world *c)
{
    struct host *active = host_of(c, "single1"), *other = third(c, active, NULL);

    host_power_off(other, "power fails");
    isolate(other);
    seconds(c, 90);
    memset(c->sim->link, 0, sizeof c->sim->link);
    for (unsigned i = 0; i < 600000 && !host_quorate(other); i++) {
        cluster_advance(c, SIM_MS / 10);
    }
    for (unsigned i = 0; i < 100; i++) {
        if (daemon_of(active, BASED)->running) {
            daemon_kill(daemon_of(active, BASED));
        }
        cluster_advance(c, SIM_MS);
    }
    active->node->paused_at = c->sim->now;
    active->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    seconds(c, 70);
    return true;
}

/* The last graph still had the node's fencing, so the DC ignored the end of its new controller. It waited for
 * the answer to its join offer until both timeouts of the join were over, which takes 33 minutes. The paused
 * scheduler keeps the decision after the fencing from replacing that graph. */
static bool ends_in_join_after_fencing(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    host_power_off(h, "power fails");
    for (unsigned i = 0; i < 60000 && c->fencings == 0; i++) {
        cluster_advance(c, SIM_MS);
    }
    daemon_pause(daemon_of(dc, SCHEDULERD), c->sim->now + 20 * SIM_SECOND);
    for (unsigned i = 0; i < 1200000 && strcmp(crmd_state_name(controld_core(dc)), "S_INTEGRATION") != 0;
         i++) {
        cluster_advance(c, SIM_MS / 10);
    }
    uint64_t starts = c->starts;

    lasting_strike(h, DAEMON_CANNOT_START, CONTROLD);
    seconds(c, 30);
    h->lasting = NO_LASTING_FAULT;
    return expect(c, strcmp(crmd_state_name(controld_core(dc)), "S_IDLE") == 0,
                  "the DC waits for the join") &&
           reached(c, "has left during its join") &&
           expect(c, c->fencings == 1 && c->starts == starts,
                  "a node was fenced again, or a service restarted");
}

/* The request was never recorded, so the member kept its services until shutdown-escalation. */
static bool shuts_down_without_attributes(struct world *c, enum lasting fault)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    lasting_strike(dc, fault, ATTRD);
    host_stop_pacemaker(h);
    seconds(c, 120);
    dc->lasting = NO_LASTING_FAULT;
    return expect(c, !daemon_of(h, CONTROLD)->running && h->fencings == 0, "the member has not shut down") &&
           reached(c, "without the attribute manager, giving up");
}

static bool attribute_manager_cannot_start(struct world *c)
{
    return shuts_down_without_attributes(c, DAEMON_CANNOT_START);
}

static bool attribute_manager_hangs(struct world *c)
{
    return shuts_down_without_attributes(c, DAEMON_HANGS);
}

const struct scenario daemons_scenarios[] = {
    {"daemons/scheduler-away", 4, 3, &plain, scheduler_is_away, "the scheduler of a new DC is away"},
    {"daemons/each-dies", 7, 3, &plain, every_daemon_dies, "each daemon of each node dies"},
    {"daemons/dc-dies-during-start", 17, 3, &moving, dc_dies_in_a_start,
     "the DC dies while a service starts"},
    {"daemons/controller-dies-twice", 49, 3, &pensive, forgotten_twice,
     "a controller dies twice where a service is promoted"},
    {"daemons/dies-before-join", 59, 2, &quick, dies_when_it_is_met,
     "a controller from another partition dies before it has joined"},
    {"daemons/ends-in-join-after-fencing", 1, 3, &plain, ends_in_join_after_fencing,
     "the controller of a fenced node returns, and ends for good before it has joined"},
    {"daemons/shutdown-without-attrd", 1, 3, &plain, attribute_manager_cannot_start,
     "a member shuts down while the DC's attribute manager cannot start"},
    {"daemons/shutdown-with-hung-attrd", 1, 3, &plain, attribute_manager_hangs,
     "a member shuts down while the DC's attribute manager hangs with pacemakerd"},
    {0},
};
