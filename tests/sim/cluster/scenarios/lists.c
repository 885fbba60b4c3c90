/* The lists of incidents in cases that random runs seldom reach. The checks of incidents.c judge them. */
#include "tests/sim/cluster/scenarios/common.h"

#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/incidents.h"
#include "tests/sim/cluster/recorders.h"
#include "tools/incidents/incidents.h"

#define SETTLE_S 90

static const struct plan switched = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan unfenced_guest = {.singles = 1, .no_quorum_policy = "stop", .guest = true};
static const struct plan unfenced_remote = {.singles = 1, .no_quorum_policy = "stop", .remote = true};
static const struct fence_plan storage = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}}};
static const struct fence_plan first_wins = {
    .devices = {{.id = "Fencing", .params = "pcmk_delay_base=node1:25s;node2:12s"}}};
static const struct plan delayed = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .fence = &first_wins};
static const struct plan with_storage = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .fence = &storage};

/* A list admits a gap before its recorder's start, so the faults must not be near that. */
static void watch_with_service_on(struct world *c, const struct host *h)
{
    admin_move(dc_of(c), "single1", h->name);
    seconds(c, 30);
    incidents_watch(c);
    seconds(c, SETTLE_S);
    expect(c, host_of(c, "single1") == h, "the service has not moved");
}

static bool lists_pass(struct world *c)
{
    seconds(c, SETTLE_S);
    incidents_unwatch(c);
    return !c->sim->failed;
}

static void await_state(struct host *h, enum service_state state)
{
    const struct service *service = service_find(h, "single1");

    for (unsigned ms = 0; ms < 60000 && service->state != state; ms++) {
        cluster_advance(h->cluster, SIM_MS);
    }
    expect(h->cluster, service->state == state, "the service has not reached the state for the fault");
}

static void shut_down_with_a_hung_stop(struct host *h)
{
    struct world *c = h->cluster;

    c->plan.hangs = 1000;
    c->chaos = true;
    host_stop_pacemaker(h);
    await_state(h, SERVICE_STOPPING);
    c->chaos = false;
    c->plan.hangs = 0;
    seconds(c, 3);
}

static bool fenced_during_shutdown(struct world *c)
{
    struct host *h = &c->host[2];

    watch_with_service_on(c, h);
    c->plan.start_s = 5;
    shut_down_with_a_hung_stop(h);
    admin_fence(h, h->name);
    return lists_pass(c) && expect(c, h->fencings > 0, "the node was not fenced");
}

/* The DC asks after the power cut, and gets the result of the administrator's request. */
static bool merged_after_the_cut(struct world *c)
{
    struct host *h = &c->host[2];

    watch_with_service_on(c, h);
    c->fence->devices[0].waits_s = 15;
    c->plan.boot_ms = 40000;
    admin_fence(&c->host[0], h->name);
    return lists_pass(c) && expect(c, c->fenced_beforehand > 0, "no request came after the power cut");
}

static bool started_during_fencing(struct world *c)
{
    struct host *reader = &c->host[0], *h = &c->host[2];

    watch_with_service_on(c, reader);
    c->fence->devices[0].late_s = 40;
    admin_fence(reader, h->name);
    seconds(c, 15);
    long long moved = host_wall(reader);

    admin_move(reader, "single1", h->name);
    await_state(h, SERVICE_STARTED);
    seconds(c, SETTLE_S);
    XML_AUTO xmlNode *list = recorders_list(reader);
    const xmlNode *service = xml_find(xml_first(list, "incident"), "service", "id", "single1");

    expect(c, event_number(service, "began") >= moved, "the outage counts from before the service's start");
    return lists_pass(c);
}

/* The last fact on its disk is about the link to a node that has left. */
static bool corosync_dies_with_a_full_disk(struct world *c)
{
    struct host *h = &c->host[1];

    watch_with_service_on(c, &c->host[0]);
    host_stop_stack(&c->host[3]);
    seconds(c, 6);
    disk_set_health(h, DISK_FULL);
    seconds(c, 6);
    host_kill_corosync(h);
    seconds(c, 10);
    disk_set_health(h, DISK_GOOD);
    lists_pass(c);
    host_start_stack(&c->host[3]);
    return !c->sim->failed;
}

/* The last fact on its disk is about the link to a node that has left. */
static bool facts_are_lost_with_power(struct world *c)
{
    struct host *h = &c->host[1];

    watch_with_service_on(c, &c->host[0]);
    host_stop_pacemaker(&c->host[3]);
    seconds(c, 6);
    disk_set_health(h, DISK_FAILING);
    seconds(c, 28);
    host_power_off(h, "power fails");
    host_power_on(h, 8 * SIM_SECOND);
    return lists_pass(c);
}

/* The service may run nowhere else, so no other start ends its outage. Its first monitor has not ended
 * at the cut, so the two histories have no later result in common. */
static bool old_start_comes_back(struct world *c)
{
    struct host *h = &c->host[0];

    incidents_watch(c);
    admin_standby(h, "node2", true);
    admin_standby(h, "node3", true);
    admin_role(h, "single1", "Stopped");
    seconds(c, SETTLE_S);
    c->plan.monitor_s = 15;
    admin_role(h, "single1", "Started");
    await_state(h, SERVICE_STARTED);
    seconds(c, 5);
    isolate(h);
    seconds(c, 60);
    c->plan.monitor_s = 0;
    admin_role(&c->host[1], "single1", "Stopped");
    seconds(c, 5);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return lists_pass(c);
}

static bool power_fails_after_a_peer_left(struct world *c)
{
    struct host *h = &c->host[1];

    watch_with_service_on(c, &c->host[0]);
    host_stop_stack(&c->host[3]);
    seconds(c, 30);
    host_power_off(h, "power fails");
    host_power_on(h, 8 * SIM_SECOND);
    seconds(c, SETTLE_S);
    XML_AUTO xmlNode *list = recorders_list(h);
    const xmlNode *hint = xml_find(xml_first(list, "incident"), "trouble", "fact", "unreached");

    expect(c, hint == NULL, "the list suspects the network");
    host_start_stack(&c->host[3]);
    return lists_pass(c);
}

static bool fencing_after_an_old_failed_stop(struct world *c)
{
    struct host *reader = &c->host[0], *h = &c->host[2];

    watch_with_service_on(c, h);
    c->fence->devices[0].health = HANGS;
    c->plan.stop_fails = 1000;
    c->chaos = true;
    admin_role(reader, "single1", "Stopped");
    seconds(c, 15);
    c->chaos = false;
    c->fence->devices[0].health = WORKS;
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails");
        host_power_on(&c->host[i], 60 * SIM_SECOND);
    }
    seconds(c, 90);
    admin_role(reader, "single1", "Started");
    seconds(c, 240);           /* until the check no longer takes the power cut for the loss */
    service_die(h, "single1"); /* a new incident, which takes the loss */
    seconds(c, 20);
    admin_fence(reader, h->name);
    return lists_pass(c);
}

static bool fencing_after_an_old_loss(struct world *c)
{
    struct host *reader = &c->host[0], *h = &c->host[2];

    watch_with_service_on(c, &c->host[1]);
    c->fence->devices[0].health = HANGS;
    host_power_off(h, "power fails");
    seconds(c, 15);
    c->fence->devices[0].health = WORKS;
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails");
        host_power_on(&c->host[i], (&c->host[i] == reader ? 120 : 30) * SIM_SECOND);
    }
    seconds(c, 330);                     /* until the check no longer takes the power cut for the loss */
    service_die(&c->host[1], "single1"); /* a new incident, which takes the loss */
    seconds(c, 20);
    admin_fence(reader, h->name);
    return lists_pass(c);
}

/* The history has the end of a connection's start, where it has the beginning of an agent's. */
static bool connection_starts_slowly(struct world *c)
{
    struct host *reader = &c->host[0], *remote = host_find(c, REMOTE_NAME);

    watch_with_service_on(c, reader);
    admin_role(reader, REMOTE_NAME, "Stopped");
    seconds(c, 5);
    host_power_off(remote, "is rebooted");
    host_power_on(remote, 10 * SIM_SECOND);
    admin_role(reader, REMOTE_NAME, "Started");
    for (unsigned waited = 0; waited < 60 && remote_router(remote) == NULL; waited++) {
        seconds(c, 1);
    }
    seconds(c, 3);
    XML_AUTO xmlNode *list = recorders_list(reader);
    const xmlNode *service = xml_find(xml_first(list, "activity"), "service", "id", REMOTE_NAME);

    expect(c, xml_get(service, "to") != NULL && event_number(service, "at") <= host_wall(reader),
           "the return is not listed, or with a time that is yet to come");
    return lists_pass(c);
}

static bool power_fails_during_shutdown(struct world *c)
{
    struct host *h = &c->host[2];

    watch_with_service_on(c, h);
    shut_down_with_a_hung_stop(h);
    host_power_off(h, "power fails");
    return lists_pass(c);
}

static bool start_is_not_reported(struct world *c)
{
    struct host *h = &c->host[2];

    admin_move(dc_of(c), "single1", h->name);
    admin_role(dc_of(c), "single1", "Stopped");
    seconds(c, 30);
    incidents_watch(c);
    seconds(c, SETTLE_S);
    c->plan.start_s = 1;
    admin_role(dc_of(c), "single1", "Started");
    await_state(h, SERVICE_STARTING);
    isolate(h);
    await_state(h, SERVICE_STARTED);
    host_power_off(h, "power fails");
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, SETTLE_S);
    XML_AUTO xmlNode *list = recorders_list(&c->host[0]);

    return expect(c, xml_find_below(list, "service", 3) != NULL, "no outage is listed") && lists_pass(c);
}

/* The cut comes before the start is reported as pending. The node still records that its links are down. */
static bool start_is_not_announced(struct world *c)
{
    struct host *h = &c->host[2];
    const struct service *service = service_find(h, "single1");

    admin_move(dc_of(c), "single1", h->name);
    admin_role(dc_of(c), "single1", "Stopped");
    seconds(c, 30);
    incidents_watch(c);
    seconds(c, SETTLE_S);
    admin_role(dc_of(c), "single1", "Started");
    for (uint64_t us = 0; us < SIM_SECOND && service->state != SERVICE_STARTING; us += 10) {
        cluster_advance(c, 10);
    }
    isolate(h);
    seconds(c, 2);
    expect(c, service->state == SERVICE_STARTED, "the service has not started");
    c->plan.start_s = 10; /* so the outage is longer than the rounding of times */
    host_power_off(h, "power fails");
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, SETTLE_S);
    XML_AUTO xmlNode *list = recorders_list(&c->host[0]);
    const xmlNode *outage = xml_first(xml_first(list, "incident"), "service");

    return expect(c, outage == NULL, "the start is known") && lists_pass(c);
}

/* The guest has no other host, so no probe finds its service stopped. */
static bool guest_stays_a_member(struct world *c)
{
    struct host *h = &c->host[2];

    admin_modify(h, "constraints",
                 "<constraints><rsc_location id='vm-1' rsc='vm' node='node1' score='-INFINITY'/>"
                 "<rsc_location id='vm-2' rsc='vm' node='node2' score='-INFINITY'/></constraints>");
    seconds(c, 60);
    watch_with_service_on(c, host_find(c, GUEST_NAME));
    host_power_off(h, "power fails");
    return lists_pass(c);
}

/* The history keeps a probe that has found the service running, also after its stop and its next start. */
static bool started_while_away(struct world *c)
{
    struct host *reader = &c->host[0], *h = &c->host[2];

    watch_with_service_on(c, h);
    admin_reprobe(h, h);
    seconds(c, SETTLE_S);
    admin_role(h, "single1", "Stopped");
    seconds(c, SETTLE_S);
    host_stop_stack(reader);
    seconds(c, 30);
    admin_role(h, "single1", "Started");
    seconds(c, 30);
    host_start_stack(reader);
    seconds(c, SETTLE_S);
    XML_AUTO xmlNode *list = recorders_list(reader);
    const xmlNode *service = xml_find_below(list, "service", 3);

    return expect(c, xml_get(service, "recovery") != NULL, "the start is not listed") && lists_pass(c);
}

static bool split_of_two(struct world *c)
{
    struct host *h = &c->host[0];
    uint32_t boot = h->boot;

    watch_with_service_on(c, h);
    admin_standby(h, "node2", false); /* a witness writes its ring with the first change of the CIB */
    seconds(c, 10);
    isolate(h);
    seconds(c, 22);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, h->boot == boot && c->fencings > 0, "the other node has won") && lists_pass(c);
}

/* With the seed 5, the last node has no recorder. */
static bool last_recorder_of_partition_dies(struct world *c)
{
    watch_with_service_on(c, &c->host[2]);
    isolate(&c->host[0]);
    seconds(c, 30);
    host_power_off(&c->host[1], "power fails");
    seconds(c, 40);
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 30);
    host_power_on(&c->host[1], SIM_SECOND);
    return lists_pass(c);
}

const struct scenario lists_scenarios[] = {
    {"lists/fenced-during-shutdown", 1, 3, &with_storage, fenced_during_shutdown,
     "the outage is listed when a node is fenced from its storage during its shutdown"},
    {"lists/merged-after-cut", 1, 3, &switched, merged_after_the_cut,
     "a fencing that two clients have asked for is listed with true times"},
    {"lists/started-during-fencing", 1, 3, &switched, started_during_fencing,
     "an outage by a slow fencing counts no earlier than the service's start on that node"},
    {"lists/corosync-dies-disk-full", 1, 5, &unfenced, corosync_dies_with_a_full_disk,
     "a node that could not record the end of its corosync does not suspect the network"},
    {"lists/facts-lost-with-power", 1, 5, &unfenced, facts_are_lost_with_power,
     "a node that could not record its boot does not say that it was running"},
    {"lists/old-start-comes-back", 1, 3, &unfenced, old_start_comes_back,
     "a node that was cut off takes no older history for the return of a service that it has stopped"},
    {"lists/old-link", 1, 5, &unfenced, power_fails_after_a_peer_left,
     "a node whose power fails soon after another node has left does not suspect the network"},
    {"lists/slow-connection", 1, 3, &unfenced_remote, connection_starts_slowly,
     "the seconds in which a remote node's connection starts are counted once"},
    {"lists/fencing-after-old-stop", 1, 3, &switched, fencing_after_an_old_failed_stop,
     "a fencing is not listed with a failed stop from before a power cut"},
    {"lists/fencing-after-old-loss", 1, 3, &switched, fencing_after_an_old_loss,
     "a fencing is not listed with a loss from before a power cut"},
    {"lists/lost-during-shutdown", 1, 3, &unfenced, power_fails_during_shutdown,
     "without fencing, the list has the outage of a service whose node is lost during its shutdown"},
    {"lists/start-not-reported", 1, 3, &switched, start_is_not_reported,
     "the list has the outage of a service whose node is lost before it reports the start"},
    {"lists/start-not-announced", 1, 3, &switched, start_is_not_announced,
     "the line of a boot stands for a start that a broken ring has kept from every record"},
    {"lists/guest-stays-a-member", 1, 3, &unfenced_guest, guest_stays_a_member,
     "without fencing, the list has the outage of a service whose guest node has lost its host"},
    {"lists/started-while-away", 1, 3, &switched, started_while_away,
     "a node that was down lists the start of a service on a node where a probe had once found it"},
    {"lists/last-recorder-of-partition", 5, 3, &unfenced, last_recorder_of_partition_dies,
     "the list has a gap for a node without a recorder, after its partition has lost the last one"},
    {"lists/split-of-two", 1, 2, &delayed, split_of_two,
     "the services of the node that wins a fence race are not listed as down"},
    {0},
};
