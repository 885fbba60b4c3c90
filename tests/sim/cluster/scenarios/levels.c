/* Scenarios of fencing levels. A and B are the power strips of a host's two supplies. */
#include "tests/sim/cluster/scenarios/devices.h"

static const struct fence_plan two_levels = {.devices = {{.id = "Fencing"}, {.id = "Backup"}},
                                             .levels = {"Fencing", "Backup"}};
static const struct fence_plan strips = {.devices = {TWO_STRIPS}, .levels = {"A,B"}};
static const struct fence_plan then_watchdog = {.devices = {{.id = "Fencing"}},
                                                .levels = {"Fencing", "watchdog"}};
static const struct fence_plan no_watchdog = {.devices = {{.id = "Fencing"}}, .levels = {"Fencing"}};
static const struct fence_plan storage_and_power = {
    .devices = {{.id = "Storage", .kind = KIND_STORAGE}, {.id = "Fencing"}}, .levels = {"Storage,Fencing"}};
/* Only node1 runs the first device of these, so a command for it waits behind any other. */
static const struct fence_plan busy_switch = {.devices = {{.id = "Fencing", .banned = ~1U}, {.id = "Backup"}},
                                              .levels = {"Fencing", "Backup"}};
static const struct fence_plan busy_strip = {.devices = {{.id = "A", .kind = KIND_STRIP_A, .banned = ~1U},
                                                         {.id = "B", .kind = KIND_STRIP_B},
                                                         {.id = "Backup"}},
                                             .levels = {"A,B", "Backup"}};
/* Only node1 runs these, and an off may take 4 s. */
static const struct fence_plan quick_strips = {
    .devices = {{.id = "A", .kind = KIND_STRIP_A, .banned = ~1U, .params = "pcmk_off_timeout=4s"},
                {.id = "B", .kind = KIND_STRIP_B, .banned = ~1U, .params = "pcmk_off_timeout=4s"}},
    .levels = {"A,B", "B,A"}};

static bool second_level_works(struct world *c)
{
    struct host *h = lose_holder(c);

    fence_device_find(c, "Fencing")->health = HANGS;
    return is_recovered(c, h) &&
           expect(c,
                  fence_device_find(c, "Fencing")->orders == 1 && fence_device_find(c, "Backup")->orders == 1,
                  "not each level was tried once");
}

/* ---- two devices in one level ---- */

static bool both_strips_work(struct world *c)
{
    struct host *h = lose_holder(c);

    return is_recovered(c, h) && expect(c, h->fencings == 1, "the strips were not off together once") &&
           expect(c, h->power && h->strips_off == 0, "not both strips are on again");
}

static const struct fence_plan far_strips = {.devices = {{.id = "A", .kind = KIND_STRIP_A, .banned = ~1U},
                                                         {.id = "B", .kind = KIND_STRIP_B, .banned = ~1U}},
                                             .levels = {"A,B"}};
static const struct fence_plan far_strips_for_off = {
    .devices = {{.id = "A", .kind = KIND_STRIP_A, .banned = ~1U, .params = "pcmk_reboot_action=off"},
                {.id = "B", .kind = KIND_STRIP_B, .banned = ~1U, .params = "pcmk_reboot_action=off"}},
    .levels = {"A,B"}};

/* [reboot-by-banned-devices] Only node1 runs the strips, and node2 asks. */
static bool is_on_after_reboot(struct world *c, bool is_wanted)
{
    const struct host *h = &c->host[2];

    admin_fence(&c->host[1], h->name);
    seconds(c, 60);
    return expect(c, h->fencings == 1, "the node was not fenced once") &&
           expect(c, (h->strips_off == 0) == is_wanted, is_wanted ? "it has stayed off" : "it was turned on");
}

static bool banned_strips_turn_on(struct world *c)
{
    return is_on_after_reboot(c, true);
}

static bool banned_strips_stay_off(struct world *c)
{
    return is_on_after_reboot(c, false);
}

static bool second_strip_fails(struct world *c)
{
    fence_device_find(c, "B")->health = FAILS;
    return is_not_recovered(c, lose_holder(c));
}

static bool strips_stay_off(struct world *c)
{
    struct host *h = lose_holder(c);

    for (unsigned i = 0; i < 600 && fence_device_find(c, "B")->orders == 0; i++) {
        cluster_advance(c, 100 * SIM_MS);
    }
    fence_device_find(c, "A")->health = fence_device_find(c, "B")->health = FAILS;
    return is_recovered(c, h) && reached(c, "after successful 'off'") &&
           expect(c, !h->power, "the node has power");
}

/* The DC has no peer that could fence it. The result of the first strip is not that of the level. */
static bool last_node_fences_itself(struct world *c)
{
    struct host *h = dc_of(c);

    host_stop_pacemaker(not_dc(c));
    seconds(c, 60);
    agent_file_set(h, "single1", AGENT_NOT_EXECUTABLE); /* so its stop fails */
    seconds(c, 60);
    agent_files_repair(c, "single1");
    return expect(c, h->fencings == 1, "the node has not switched both strips off");
}

static bool storage_stays_closed(struct world *c)
{
    struct host *h = lose_holder(c);

    await_report(c, h);
    return expect(c, h->fencings == 2, "not both devices have acted") &&
           expect(c, h->power && h->cut_off, "the reboot has not turned only the power on") &&
           is_recovered(c, h);
}

/* ---- results that come late ---- */

/* The first device is busy with a node that has left, for so long that its next command ends after the owner
 * has gone on to the second level. That one hangs. */
static struct host *lose_behind_another(struct world *c)
{
    struct host *dc = dc_of(c), *gone = third(c, dc, &c->host[0]), *h = gone + 1 == dc ? dc + 1 : gone + 1;

    host_stop_pacemaker(gone);
    fetch(c, h);
    c->fence->devices[0].late_s = 22;
    fence_device_find(c, "Backup")->health = HANGS;
    admin_fence(dc, gone->name);
    isolate(h);
    await_report(c, h);
    return h;
}

static bool late_switch_counts(struct world *c)
{
    struct host *h = lose_behind_another(c);

    return reached(c, "after its time limit") && is_recovered(c, h);
}

static bool late_strip_does_not_count(struct world *c)
{
    struct host *h = lose_behind_another(c);

    return reached(c, "Ignoring outdated result") &&
           expect(c, h->successes_reported == 0, "the fencing has succeeded");
}

/* The owner's host stalls while A is switched. It then goes on to the second level, and the total timeout
 * ends. A long token time keeps that host in the ring. */
static bool timeout_between_the_strips(struct world *c)
{
    struct host *owner = &c->host[0], *h = &c->host[1];

    if (!fetch(c, h)) {
        return false;
    }
    fence_device_find(c, "B")->health = HANGS;
    admin_fence(owner, h->name);
    for (unsigned i = 0; i < 60000 && fence_device_find(c, "A")->orders == 0; i++) {
        cluster_advance(c, SIM_MS);
    }
    owner->node->paused_at = c->sim->now;
    owner->node->paused_until = c->sim->now + 20 * SIM_SECOND;
    await_report(c, h);
    return expect(c, h->successes_reported == 0 && h->strips_off != 0,
                  "the fencing has not failed after one strip");
}

/* ---- the watchdog ---- */

static bool watchdog_follows(struct world *c)
{
    fence_device_find(c, "Fencing")->health = FAILS;
    return is_recovered(c, lose_holder(c)) && reached(c, "assumed complete");
}

static bool watchdog_does_not_follow(struct world *c)
{
    struct host *h = lose_holder(c);

    fence_device_find(c, "Fencing")->health = FAILS;
    seconds(c, 120);
    return expect(c, h->failures_reported > 0 && h->successes_reported == 0, "the fencing has not failed") &&
           expect(c, host_of(c, "single1") == NULL, "the service was recovered");
}

const struct scenario levels_scenarios[] = {
    {"levels/second", 1, 3, FENCED_BY(&two_levels), second_level_works,
     "the first level hangs, and the second works"},
    {"levels/strips", 1, 3, FENCED_BY(&strips), both_strips_work,
     "a reboot turns two power strips off, and then on"},
    {"levels/banned-strips", 1, 3, FENCED_BY(&far_strips), banned_strips_turn_on,
     "also if the strips are banned from the node that asks"},
    {"levels/banned-strips-off", 1, 3, FENCED_BY(&far_strips_for_off), banned_strips_stay_off,
     "but not with pcmk_reboot_action=off"},
    {"levels/strip-fails", 1, 3, FENCED_BY(&strips), second_strip_fails,
     "one power strip of two is no fencing"},
    {"levels/strips-stay-off", 1, 3, FENCED_BY(&strips), strips_stay_off,
     "a reboot succeeds although the strips cannot be turned on again"},
    {"levels/strips-time-out", 1, 3, FENCED_BY(&quick_strips, .token_ms = 30000), timeout_between_the_strips,
     "the total timeout of a reboot ends while only one strip is off"},
    {"levels/strips-by-the-target", 1, 2, FENCED_BY(&strips), last_node_fences_itself,
     "the last node fences itself through two power strips"},
    {"levels/storage-and-power", 1, 3, FENCED_BY(&storage_and_power), storage_stays_closed,
     "a reboot through storage and power does not unfence the node"},
    {"levels/late-switch", 1, 5, FENCED_BY(&busy_switch), late_switch_counts,
     "the late success of a level's only device counts"},
    {"levels/late-strip", 1, 5, FENCED_BY(&busy_strip), late_strip_does_not_count,
     "the late success of one strip does not"},
    {"levels/watchdog", 1, 3, FENCED_BY(&then_watchdog, .watchdog_s = 10), watchdog_follows,
     "the watchdog is the level after a switch that fails"},
    {"levels/no-watchdog", 1, 3, FENCED_BY(&no_watchdog, .watchdog_s = 10), watchdog_does_not_follow,
     "the watchdog does not make up for a last level that fails"},
    {0},
};
