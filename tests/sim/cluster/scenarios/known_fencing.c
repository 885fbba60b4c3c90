/* The known faults of fencing (tests/faults/fencing.ini). Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/devices.h"

static const struct plan late_switch = {.fencing = true,
                                        .singles = 1,
                                        .no_quorum_policy = "stop",
                                        .switch_late_ms = 12000,
                                        .switch_waits_ms = 10000};

static const struct fence_plan slow_strip = {
    .devices = {{.id = "A", .kind = KIND_STRIP_A},
                {.id = "B",
                 .kind = KIND_STRIP_B,
                 .waits_s = 60,
                 .params = "pcmk_off_timeout=90 pcmk_on_timeout=90"}},
    .levels = {"A,B"}};
static const struct fence_plan storage = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}}};
static const struct fence_plan storage_and_switch = {
    .devices = {{.id = "Storage", .kind = KIND_STORAGE, .naming = BY_AGENT_STATUS}, {.id = "Fencing"}},
    .levels = {"Storage", "Fencing"}};

/* ---- second fencings ---- */

static bool starts_before_the_cut(struct world *c)
{
    struct host *h = not_dc(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    expect_fault(KNOWN("returned-node-serves"));
    check_second_fencings(c);
    admin_fence(dc_of(c), h->name);
    host_power_on(h, SIM_SECOND);
    seconds(c, 90);
    return reached(c, "came back while it was being fenced") && was_fenced_twice(c, h);
}

/* ---- nodes that come and go ---- */

/* The new controller sees the same as in fencing/split-at-start. */
static bool idle_node_leaves(struct world *c)
{
    struct host *starting = &c->host[0], *idle = &c->host[1];

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        h->keeps_corosync = true;
        host_stop_stack(h);
        seconds(c, 30);
    }
    host_start_stack(starting);
    for (unsigned i = 0; i < 60000 && !daemon_of(starting, CONTROLD)->connected; i++) {
        cluster_advance(c, SIM_MS);
    }
    cluster_advance(c, 200 * SIM_MS);
    node_leave(c->sim, idle->node);
    seconds(c, 60);
    return still_happens(c, KNOWN("idle-node-fenced"), idle->fencings > 0);
}

static bool is_listed_as_joined(struct host *dc, const struct host *h)
{
    const xmlNode *state = xml_find(xml_first(based_cib(dc), "status"), "node_state", "uname", h->name);

    return g_strcmp0(xml_get(state, "join"), "member") == 0;
}

/* The node boots behind a broken network, so its ring merges with the others. In the simulator a controller
 * has the same process ID after each boot. */
static bool joins_before_the_last_on(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    c->plan.boot_ms = 5000;
    isolate(h);
    host_power_off(h, "power fails");
    for (unsigned waited = 0; waited < 200 && !daemon_of(h, CONTROLD)->serving; waited++) {
        seconds(c, 1);
    }
    seconds(c, 5);
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 300);
    bool is_pending = has_joined(c, h) && !is_listed_as_joined(dc, h);

    host_stop_stack(h);
    seconds(c, 60);
    host_start_stack(h);
    seconds(c, 60);
    return still_happens(c, KNOWN("joined-before-the-last-on"), is_pending) &&
           expect(c, is_listed_as_joined(dc_of(c), h), "a restart does not help");
}

/* ---- storage ---- */

static bool unfencing_is_missed(struct world *c)
{
    struct host *h = not_dc(c);

    expect_fault(KNOWN("unfencing-missed"));
    host_power_off(h, "power fails");
    await_report(c, h);
    fence_device_find(c, "Storage")->health = FAILS;
    g_hash_table_remove_all(c->logged);
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return reached(c, "Marking complex fencing op") && expect(c, h->cut_off, "the node is unfenced");
}

static bool rejoins_after_a_split(struct world *c)
{
    struct host *h = lose_holder(c);

    expect_fault(KNOWN("rejoins-without-storage"));
    if (!is_recovered(c, h)) {
        return false;
    }
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 30);
    admin_cleanup(c, dc_of(c));
    seconds(c, 30);
    return expect(c, h->cut_off, "the node was unfenced");
}

const struct scenario known_fencing_scenarios[] = {
    {"known/starts-before-the-cut", 4, 3, &late_switch, starts_before_the_cut,
     "a node that starts between the request and the power cut is fenced again"},
    {"known/idle-node-fenced", 1, 2, &plain, idle_node_leaves,
     "a node without Pacemaker is fenced if it leaves the ring just as another node's controller starts"},
    {"known/joined-before-the-last-on", 1, 3, FENCED_BY(&slow_strip), joins_before_the_last_on,
     "a rebooted node stays pending if it joins before the last device of its level has answered"},
    {"known/unfencing-missed", 1, 3, FENCED_BY(&storage_and_switch), unfencing_is_missed,
     "a power switch unfences a node whose fencer does not offer the storage"},
    {"known/rejoins-without-storage", 1, 3, FENCED_BY(&storage), rejoins_after_a_split,
     "a node that was fenced from its storage during a split joins without a restart"},
    {0},
};
