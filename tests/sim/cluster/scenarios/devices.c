/* Scenarios of single fence devices: failures, queues, delays and unfencing. */
#include "tests/sim/cluster/scenarios/devices.h"

static const struct fence_plan one_switch = {.devices = {{.id = "Fencing"}}};
static const struct fence_plan patient = {.devices = {{.id = "Fencing", .params = "pcmk_reboot_retries=4"}}};
static const struct fence_plan only_off = {
    .devices = {{.id = "Fencing", .params = "pcmk_reboot_action=off"}}};
static const struct fence_plan run_by_node1 = {
    .devices = {{.id = "Fencing", .banned = ~1U, .params = "pcmk_reboot_timeout=90s"}}};
static const struct fence_plan two_at_once = {
    .devices = {{.id = "Fencing", .banned = ~1U, .params = "pcmk_action_limit=2"}}};
static const struct fence_plan one_for_each = {
    .devices = {{.id = "Listing", .naming = BY_AGENT_LIST, .unwired = ~1U},
                {.id = "Asked", .naming = BY_AGENT_STATUS, .unwired = ~2U},
                {.id = "Mapped", .naming = BY_HOST_MAP, .unwired = ~4U}}};
static const struct fence_plan spares_node2 = {
    .devices = {{.id = "Fencing", .params = "pcmk_delay_base=node2:10s"}}};
static const struct fence_plan at_random = {.devices = {{.id = "Fencing", .params = "pcmk_delay_max=60s"}}};
static const struct fence_plan by_priority = {.devices = {{.id = "Fencing"}}, .priority_delay_s = 15};
static const struct fence_plan storage = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}}};
static const struct fence_plan delayed_watchdog = {
    .devices = {{.id = "watchdog", .kind = KIND_WATCHDOG, .params = "pcmk_delay_base=30s"}}};
static const struct fence_plan cloud = {
    .devices = {{.id = "Fencing", .timeout_s = 900, .params = "pcmk_action_limit=3"}}};
static const struct fence_plan cloud_of_node1 = {
    .devices = {{.id = "Fencing", .timeout_s = 900, .banned = ~1U}}};
static const struct fence_plan dump_first = {.devices = {KDUMP{.id = "Fencing"}},
                                             .levels = {"Dump", "Fencing"}};
static const struct fence_plan patient_storage = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}},
                                                  .long_timeout = true};
static const struct fence_plan parallel_storage = {
    .devices = {{.id = "Storage", .kind = KIND_STORAGE, .params = "pcmk_action_limit=2"}},
    .long_timeout = true};

struct host *lose_holder(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(h, "single1", h->name);
    seconds(c, 30);
    expect(c, host_of(c, "single1") == h, "the service is not where it is wanted");
    isolate(h);
    return h;
}

void await_report(struct world *c, const struct host *target)
{
    unsigned before = target->successes_reported + target->failures_reported;

    for (unsigned i = 0; i < 300000 && !c->sim->failed; i++) {
        cluster_advance(c, SIM_MS);
        if (target->successes_reported + target->failures_reported > before) {
            return;
        }
    }
    expect(c, false, "no fencer has reported a result");
}

bool is_recovered(struct world *c, const struct host *lost)
{
    seconds(c, 120);
    return expect(c, lost->successes_reported > 0, "no fencing has succeeded") &&
           expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != lost,
                  "the service was not recovered");
}

bool is_not_recovered(struct world *c, const struct host *lost)
{
    seconds(c, 120);
    return expect(c, lost->failures_reported > 0 && lost->successes_reported == 0,
                  "the fencing has not failed") &&
           expect(c, host_of(c, "single1") == lost, "the service has left a node that was not fenced");
}

/* ---- failures ---- */

static bool agent_fails(struct world *c)
{
    c->fence->devices[0].health = FAILS;
    return is_not_recovered(c, lose_holder(c));
}

static bool agent_hangs(struct world *c)
{
    c->fence->devices[0].health = HANGS;
    return is_not_recovered(c, lose_holder(c));
}

static bool fourth_attempt_works(struct world *c)
{
    struct fence_device *device = c->fence->devices;
    struct host *h = lose_holder(c);

    device->health = FAILS;
    for (unsigned i = 0; i < 600 && device->orders < 3; i++) {
        cluster_advance(c, 100 * SIM_MS);
    }
    device->health = WORKS;
    return is_recovered(c, h) && reached(c, "Attempt %u to execute") &&
           expect(c, device->orders == 4 && h->failures_reported == 0, "the first request has not sufficed");
}

/* ---- targets and actions ---- */

static bool each_finds_its_target(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        admin_fence(&c->host[(i + 1) % c->n], c->host[i].name);
        seconds(c, 90);
        expect(c, c->host[i].fencings == 1 && c->fence->devices[i].orders == 1,
               "a node was not fenced once by its own device");
    }
    return !c->sim->failed;
}

static bool reboot_is_off(struct world *c)
{
    struct host *h = lose_holder(c);

    return is_recovered(c, h) && expect(c, !h->power, "the node has power again");
}

static bool cut_off_and_unfenced(struct world *c)
{
    struct host *h = lose_holder(c);

    if (!is_recovered(c, h) || !expect(c, h->power && h->cut_off, "the node is not merely cut off")) {
        return false;
    }
    faults_end(c);
    seconds(c, 120);
    return expect(c, !h->cut_off && host_of(c, "single1") == h, "the node does not serve after its reboot");
}

/* The others wait only for stonith-watchdog-timeout, so the target must not delay its reset. */
static bool watchdog_has_a_delay(struct world *c)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    admin_fence(dc_of(c), h->name);
    await_report(c, h);
    return expect(c, h->sbd.resets == 1, "the node was not reset");
}

static bool healthy_remote_is_not_reset(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!fetch(c, far)) {
        return false;
    }
    admin_fence(dc_of(c), far->name);
    return is_not_recovered(c, far);
}

/* ---- the queue ---- */

static unsigned agents_at_once(struct world *c)
{
    struct fence_device *device = c->fence->devices;

    device->late_s = 10;
    admin_fence(&c->host[0], "node4");
    admin_fence(&c->host[0], "node5");
    seconds(c, 5);
    unsigned running = device->orders;

    seconds(c, 60);
    expect(c, c->host[3].fencings > 0 && c->host[4].fencings > 0, "not both nodes were fenced");
    return running;
}

static bool one_agent_at_a_time(struct world *c)
{
    return expect(c, agents_at_once(c) == 1, "not one agent ran at a time");
}

static bool two_agents_at_a_time(struct world *c)
{
    return expect(c, agents_at_once(c) == 2, "not two agents ran at a time");
}

/* The DC misses a node that the administrator has had rebooted. Its request comes after the power cut. */
static bool merged_after_the_cut(struct world *c)
{
    struct host *h = not_dc(c);

    c->fence->devices[0].waits_s = 15;
    c->plan.boot_ms = 40000;
    admin_fence(dc_of(c), h->name);
    seconds(c, 90);
    return reached(c, "with identical request from") &&
           expect(c, h->fencings == 1 && c->fenced_beforehand > 0, "the earlier power cut has not counted");
}

/* The node serves again and is lost while the agent has yet to answer. The command for that loss waits in the
 * same queue, and must not get that answer. A new controller is DC, which knows nothing of the first. */
static bool queued_after_the_return(struct world *c)
{
    struct host *dc = dc_of(c), *h = third(c, dc, &c->host[0]);

    if (!fetch(c, h)) {
        return false;
    }
    c->fence->devices[0].waits_s = 50;
    c->plan.boot_ms = 5000;
    admin_fence(dc, h->name);
    seconds(c, 12);
    c->fence->devices[0].waits_s = 0;
    daemon_kill(daemon_of(dc, CONTROLD));
    seconds(c, 20);
    if (!expect(c, h->fencings == 1 && host_of(c, "single1") == h, "the node does not serve again")) {
        return false;
    }
    isolate(h);
    return is_recovered(c, h) && reached(c, "has joined since the agent began") &&
           expect(c, h->fencings == 2, "the node was not fenced again");
}

/* ---- a fencer that is behind ---- */

/* The device runs on the third node. Returns the rebooted node, which serves again while the DC's fencer has
 * yet to read the result. */
static struct host *reboot_during_a_pause(struct world *c, bool dc_is_owner)
{
    struct host *dc = dc_of(c), *h = not_dc(c), *other = third(c, dc, h);

    admin_prefer(dc, "Fencing", dc->name, "-INFINITY");
    fetch(c, h);
    host_stop_stack(h);
    seconds(c, 60);
    c->plan.boot_ms = 2000;
    admin_fence(dc_is_owner ? dc : other, h->name);
    cluster_advance(c, 250 * SIM_MS);
    daemon_pause(daemon_of(dc, FENCED), c->sim->now + 24 * SIM_SECOND);
    seconds(c, 16);
    expect(c, h->fencings == 1 && host_of(c, "single1") == h && dc_of(c) == dc,
           "the node does not serve again under the same DC");
    return h;
}

static bool is_fenced_for_a_failed_stop(struct world *c, struct host *h)
{
    agent_file_set(h, "single1", AGENT_NOT_EXECUTABLE);
    admin_standby(h, h->name, true);
    seconds(c, 5);
    agent_file_set(h, "single1", AGENT_SOUND);
    c->last_fault_at = c->sim->now;
    return is_recovered(c, h) && reached(c, "may have returned before the request") &&
           expect(c, h->fencings == 2 && c->fencings == 2, "not just that node was fenced again");
}

static bool merged_with_an_earlier_life(struct world *c)
{
    return is_fenced_for_a_failed_stop(c, reboot_during_a_pause(c, true));
}

static bool merged_with_an_unread_result(struct world *c)
{
    return is_fenced_for_a_failed_stop(c, reboot_during_a_pause(c, false));
}

static bool result_is_read_after_the_return(struct world *c)
{
    struct host *h = reboot_during_a_pause(c, false);

    seconds(c, 60);
    return reached(c, "came back while it was being fenced") &&
           expect(c, c->fencings == 1 && host_of(c, "single1") == h, "the node was not left alone");
}

/* ---- slow devices ---- */

/* Returns the owner of a request by hand, with which the DC's own has been merged. */
static struct host *share_a_slow_fencing(struct world *c, struct host *target)
{
    struct host *owner = third(c, dc_of(c), target);

    fetch(c, target);
    c->fence->devices[0].waits_s = 280;
    c->plan.boot_ms = 500000;
    admin_fence(owner, target->name);
    seconds(c, 20);
    c->fence->devices[0].waits_s = 0;
    c->plan.boot_ms = 200000;
    reached(c, "with identical request from");
    return owner;
}

static bool merged_with_a_slow_one(struct world *c)
{
    struct host *h = not_dc(c);

    share_a_slow_fencing(c, h);
    await_report(c, h);
    return is_recovered(c, h) && expect(c, h->fencings == 1, "the node was not fenced once");
}

static bool owner_of_the_shared_one_dies(struct world *c)
{
    struct host *h = not_dc(c);

    daemon_kill(daemon_of(share_a_slow_fencing(c, h), FENCED));
    return is_recovered(c, h);
}

static bool owner_of_the_shared_one_hangs(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(h, "Fencing", dc_of(c)->name);
    struct host *owner = share_a_slow_fencing(c, h);

    for (unsigned i = 0; i < 1200; i++) { /* in steps, so that pacemakerd does not replace it */
        daemon_pause(daemon_of(owner, FENCED), c->sim->now + 200 * SIM_MS);
        cluster_advance(c, 100 * SIM_MS);
    }
    return expect(c, host_of(c, "single1") != NULL, "the service is still down") &&
           reached(c, "has been silent");
}

static bool monitor_waits_for_its_turn(struct world *c)
{
    struct host *h = third(c, dc_of(c), &c->host[0]);

    c->fence->devices[0].waits_s = 280;
    host_power_off(h, "power fails");
    await_report(c, h);
    return expect(c, h->fencings == 1 && !has_logged(c, "after failed %s"), "the device has failed");
}

static bool stop_behind_a_waiting_monitor(struct world *c)
{
    struct host *h = third(c, dc_of(c), &c->host[0]);

    c->fence->devices[0].late_s = 280;
    admin_fence(dc_of(c), h->name);
    seconds(c, 70);
    c->fence->devices[0].late_s = 0;
    admin_standby(dc_of(c), "node1", true);
    seconds(c, 300);
    return expect(c, c->host[0].fencings == 0 && !has_logged(c, "after failed %s"), "the stop has failed");
}

static bool off_has_its_retries(struct world *c)
{
    return is_recovered(c, lose_holder(c)) &&
           expect(c, fence_device_find(c, "Fencing")->orders == 0, "the second level was used");
}

static bool resets_itself_after_its_device(struct world *c)
{
    struct host *h = not_dc(c);

    c->fence->devices[0].health = FAILS;
    c->plan.boot_ms = 15000;
    admin_fence_with(dc_of(c), h->name, ST_OPT_ALLOW_SUICIDE, 120);
    seconds(c, 120);
    return expect(c, h->successes_reported > 0 && h->failures_reported == 0, "the fencing has failed") &&
           expect(c, h->sbd.resets == 1 && has_joined(c, h), "the node does not serve after one reset");
}

/* It is lost so late that its sbd has not acted when the first wait would end. */
static bool is_lost_while_its_device_hangs(struct world *c)
{
    struct host *h = &c->host[0];

    c->fence->devices[0].health = HANGS;
    admin_fence_with(&c->host[1], h->name, ST_OPT_ALLOW_SUICIDE, 120);
    seconds(c, 16);
    isolate(h);
    await_report(c, h);
    return expect(c, h->successes_reported > 0 && h->sbd.resets == 1, "the node was not reset");
}

static bool idle_node_stays_cut_off(struct world *c)
{
    struct host *h = third(c, host_of(c, "single1"), NULL);

    admin_standby(h, h->name, true);
    seconds(c, 30);
    admin_fence(third(c, h, NULL), h->name);
    seconds(c, 60);
    return reached(c, "allegedly just fenced") && expect(c, h->cut_off, "the node is unfenced");
}

/* ---- a target with a new fencer ---- */

static bool is_fenced_once_with_a_new_fencer(struct world *c)
{
    struct host *h = not_dc(c);
    uint32_t life = daemon_of(h, FENCED)->life;

    admin_fence(dc_of(c), h->name);
    seconds(c, 1);
    daemon_kill(daemon_of(h, FENCED));
    seconds(c, 3);
    expect(c, h->power && daemon_of(h, FENCED)->serving && daemon_of(h, FENCED)->life != life,
           "the node has no new fencer before the power cut");
    seconds(c, 90);
    return expect(c, h->fencings == 1, "the node was not fenced once");
}

/* The node never leaves the ring. It is unfenced, and runs its service when the first agent answers. */
static bool restarts_pacemaker_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c);

    fetch(c, h);
    c->fence->devices[0].waits_s = 120;
    admin_fence_with(dc_of(c), h->name, 0, 900);
    seconds(c, 5);
    c->fence->devices[0].waits_s = 0;
    h->keeps_corosync = true;
    host_stop_stack(h);
    seconds(c, 30);
    host_start_stack(h);
    seconds(c, 60);
    expect(c, host_of(c, "single1") == h && h->successes_reported == 0, "the node does not serve in time");
    seconds(c, 60);
    return reached(c, "came back while it was being fenced");
}

/* ---- races of two nodes ---- */

/* NULL: both were fenced, or neither. */
static struct host *winner_of_a_split(struct world *c)
{
    struct host *a = &c->host[0], *b = &c->host[1];

    isolate(a);
    seconds(c, 120);
    if (a->fencings + b->fencings != 1) {
        return NULL;
    }
    struct host *winner = a->fencings == 0 ? a : b;

    expect(c, host_of(c, "single1") == winner, "the service does not run on the winner");
    return winner;
}

static bool race_without_a_delay(struct world *c)
{
    return expect(c, winner_of_a_split(c) == NULL && c->fencings == 2, "not both nodes were fenced");
}

static bool race_with_a_base_delay(struct world *c)
{
    return expect(c, winner_of_a_split(c) == &c->host[1], "the node with the delay has not won");
}

/* With some seeds the two delays are too close. */
static bool race_with_a_random_delay(struct world *c)
{
    return expect(c, winner_of_a_split(c) != NULL, "no node has won");
}

static bool race_by_priority(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(h, "Fencing", h->name);
    return fetch(c, h) && expect(c, winner_of_a_split(c) == h, "the node with the resources has not won");
}

void check_second_fencings(struct world *c)
{
    c->chaos = true;
    c->last_fault_at = c->sim->now;
    cluster_advance(c, SIM_MS);
}

bool was_fenced_twice(struct world *c, const struct host *h)
{
    return expect(c, h->fencings > 1, "the node was not fenced twice");
}

const struct scenario devices_scenarios[] = {
    {"devices/fails", 1, 3, FENCED_BY(&one_switch), agent_fails,
     "nothing is recovered while the fence agent exits with 1"},
    {"devices/hangs", 1, 3, FENCED_BY(&one_switch), agent_hangs,
     "nothing is recovered while the fence agent hangs"},
    {"devices/retries", 1, 3, FENCED_BY(&patient), fourth_attempt_works,
     "a fence agent succeeds at its fourth attempt"},
    {"devices/targets", 1, 3, FENCED_BY(&one_for_each), each_finds_its_target,
     "devices know their targets by the agent's list, its status and a map"},
    {"devices/reboot-is-off", 1, 3, FENCED_BY(&only_off), reboot_is_off,
     "pcmk_reboot_action=off leaves the node off"},
    {"devices/unfencing", 1, 3, FENCED_BY(&storage), cut_off_and_unfenced,
     "a node is cut off from its storage, and unfenced after its reboot"},
    {"devices/delayed-watchdog", 1, 3, FENCED_BY(&delayed_watchdog, .watchdog_s = 10), watchdog_has_a_delay,
     "the watchdog device has a delay that is longer than the wait for it"},
    {"devices/limit-of-one", 1, 5, FENCED_BY(&run_by_node1), one_agent_at_a_time,
     "a device fences two nodes one after the other"},
    {"devices/limit-of-two", 1, 5, FENCED_BY(&two_at_once), two_agents_at_a_time,
     "pcmk_action_limit lets it fence both at once"},
    {"devices/merged-after-cut", 1, 3, FENCED_BY(&one_switch), merged_after_the_cut,
     "a request for a node that is booting shares the result of its reboot"},
    {"devices/queued-after-return", 1, 3, FENCED_BY(&run_by_node1), queued_after_the_return,
     "a request for a node that has served again does not share that result"},
    {"devices/behind-own-reboot", 1, 3, FENCED_BY(&one_switch), merged_with_an_earlier_life,
     "a paused fencer takes a request before it reads that the target of its reboot is back"},
    {"devices/behind-peers-reboot", 1, 3, FENCED_BY(&one_switch), merged_with_an_unread_result,
     "the same with a peer's reboot, which has ended before the target's return"},
    {"devices/behind-result", 1, 3, FENCED_BY(&one_switch), result_is_read_after_the_return,
     "a paused fencer reads the result of a reboot when the target serves again"},
    {"devices/merged-with-slow", 1, 3, FENCED_BY(&cloud), merged_with_a_slow_one,
     "the DC's request shares another node's, whose agent takes minutes"},
    {"devices/shared-owner-dies", 1, 3, FENCED_BY(&cloud), owner_of_the_shared_one_dies,
     "a merged request ends with the fencer whose operation it shares"},
    {"devices/shared-owner-hangs", 1, 3, FENCED_BY(&cloud), owner_of_the_shared_one_hangs,
     "a merged request ends when that fencer hangs and stays a member"},
    {"devices/monitor-waits", 1, 3, FENCED_BY(&cloud_of_node1), monitor_waits_for_its_turn,
     "a device's monitor waits behind a slow fencing"},
    {"devices/stop-behind-monitor", 1, 3, FENCED_BY(&cloud_of_node1), stop_behind_a_waiting_monitor,
     "a device is stopped while its monitor waits"},
    {"devices/off-retries", 1, 3, FENCED_BY(&dump_first), off_has_its_retries,
     "an agent without reboot has the retries of off"},
    {"devices/watchdog-after-device", 1, 3, FENCED_BY(&one_switch, .watchdog_s = 20),
     resets_itself_after_its_device,
     "a target whose device fails resets itself, and is back before the result"},
    {"devices/lost-during-own-device", 1, 3, FENCED_BY(&run_by_node1, .watchdog_s = 20),
     is_lost_while_its_device_hangs,
     "a target that uses its own device is lost at the end of the wait for it"},
    {"devices/stays-cut-off", 1, 3, FENCED_BY(&patient_storage), idle_node_stays_cut_off,
     "an idle node is cut off from its storage soon after its start"},
    {"devices/target-fencer-restarts", 1, 3, FENCED_BY(&one_switch, .switch_late_ms = 5000, .boot_ms = 60000),
     is_fenced_once_with_a_new_fencer, "the target's fencer restarts between the request and the power cut"},
    {"devices/target-fencer-restarts-and-is-missed", 1, 3,
     FENCED_BY(&one_switch, .switch_late_ms = 5000, .switch_waits_ms = 15000, .boot_ms = 60000),
     is_fenced_once_with_a_new_fencer, "the same, and the ring misses the node before the agent answers"},
    {"devices/unfenced-before-the-answer", 1, 3, FENCED_BY(&parallel_storage),
     restarts_pacemaker_before_the_answer,
     "a node that is cut off from its storage restarts Pacemaker, and serves before the agent answers"},
    {"devices/race", 1, 2, FENCED_BY(&one_switch), race_without_a_delay,
     "without a delay two nodes fence each other"},
    {"devices/race-base-delay", 1, 2, FENCED_BY(&spares_node2), race_with_a_base_delay,
     "pcmk_delay_base decides the race of two nodes"},
    {"devices/race-random-delay", 2, 2, FENCED_BY(&at_random), race_with_a_random_delay,
     "pcmk_delay_max decides the race of two nodes"},
    {"devices/race-priority", 1, 2, FENCED_BY(&by_priority), race_by_priority,
     "priority-fencing-delay decides the race of two nodes"},
    {"devices/watchdog-healthy-remote", 1, 3,
     FENCED_BY(NULL, .no_switch = true, .watchdog_s = 10, .remote = true), healthy_remote_is_not_reset,
     "a request by hand fails if only the watchdog could fence a remote node"},
    {0},
};
