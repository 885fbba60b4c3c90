/* The fence devices and levels that a seed chooses, and what goes wrong with them. */
#include "tests/sim/cluster/fencing.h"

#define STREAM STREAM_SWITCH

#define PERCENT_OF_SEEDS 20
#define FAULT_INTERVAL_US (30 * SIM_SECOND)
#define SLOW_MAX_S 45   /* longer than stonith-timeout and the fencer's margin */
#define CLOUD_MAX_S 150 /* until a device with a long timeout acts, and again until it answers */

/* Each can fence every node while its devices work. */
static const struct layout {
    bool needs_sbd;
    struct fence_plan plan;
} layouts[] = {
    {.plan = {.devices = {{.id = "Fencing"}}}},
    {.plan = {.devices = {{.id = "Fencing"}, {.id = "Backup"}}}},
    {.plan = {.devices = {{.id = "Fencing"}, {.id = "Backup"}}, .levels = {"Fencing", "Backup"}}},
    {.plan = {.devices = {TWO_STRIPS}, .levels = {"A,B"}}},
    {.plan = {.devices = {{.id = "Fencing"}, TWO_STRIPS}, .levels = {"Fencing", "A,B"}}},
    {.plan = {.devices = {{.id = "Fencing"}, TWO_STRIPS}, .levels = {"A,B", "Fencing"}}},
    {.plan = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}}}},
    {.plan = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}, {.id = "Fencing"}},
              .levels = {"Storage", "Fencing"}}},
    {.plan = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}, {.id = "Fencing"}},
              .levels = {"Storage,Fencing"}}},
    {.needs_sbd = true, .plan = {.devices = {{.id = "Fencing"}}, .levels = {"Fencing", "watchdog"}}},
    {.needs_sbd = true,
     .plan = {.devices = {{.id = "watchdog", .kind = KIND_WATCHDOG}, TWO_STRIPS},
              .levels = {"A,B", "watchdog"}}},
};

/* As the guides of clouds, of kdump and of sbd have them. */
static const struct layout slow_layouts[] = {
    {.plan = {.devices = {{.id = "Fencing"}}}},
    {.plan = {.devices = {KDUMP{.id = "Fencing"}}, .levels = {"Dump", "Fencing"}}},
    {.plan = {.devices = {TWO_STRIPS}, .levels = {"A,B"}}},
    {.plan = {.devices = {{.id = "Storage", .kind = KIND_STORAGE}}}},
    {.needs_sbd = true, .plan = {.devices = {{.id = "Fencing"}}}},
};

static void pick_params(struct sim *s, struct fence_device *device)
{
    static const struct {
        unsigned percent;
        const char *either, *other;
    } choices[] = {
        {25, "pcmk_delay_base=4s ", "pcmk_delay_base=node1:8s;node2:0s "},
        {25, "pcmk_delay_max=10s ", "pcmk_delay_max=25s "},
        {30, "pcmk_action_limit=2 ", "pcmk_action_limit=-1 "},
        {30, "pcmk_reboot_retries=1 pcmk_off_retries=1 ", "pcmk_reboot_retries=4 pcmk_off_retries=4 "},
        {30, "pcmk_reboot_timeout=10s pcmk_off_timeout=10s ", "pcmk_reboot_timeout=60s "},
        {30, "pcmk_reboot_action=off ", ""},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(choices); i++) {
        bool is_set = device->timeout_s > 0 && strstr(choices[i].either, "_timeout") != NULL;

        if (!is_set && sim_chance(s, choices[i].percent)) {
            g_strlcat(device->params, sim_chance(s, 50) ? choices[i].either : choices[i].other,
                      sizeof device->params);
        }
    }
}

static void pick_device(struct world *c, struct fence_device *device, bool slow)
{
    struct sim *s = c->sim;

    if (device->runs_needed > 0) {
        return;
    }
    if (slow) {
        device->timeout_s = (unsigned)(240 + sim_below(s, 661));
    }
    pick_params(s, device);
    if (device->kind == KIND_WATCHDOG) {
        return;
    }
    device->naming = (enum device_naming)sim_below(s, NAMINGS);
    device->flaky = sim_chance(s, 50) ? 0 : (unsigned)sim_below(s, 30);
    if (device->kind == KIND_STORAGE) { /* it cannot unfence a remote node */
        c->plan.remote = c->plan.guest = c->plan.bundle = false;
    } else if (c->n > 2 && sim_chance(s, 20)) {
        device->banned = 1U << sim_below(s, c->n);
    }
}

static void pick_devices(struct world *c, bool slow)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;
    const struct layout *layout;

    do {
        layout = slow ? &slow_layouts[sim_below(s, G_N_ELEMENTS(slow_layouts))]
                      : &layouts[sim_below(s, G_N_ELEMENTS(layouts))];
    } while (layout->needs_sbd && c->n == 2);
    p->fencing = true;
    p->no_switch = p->sbd_varies = false;
    p->switch_waits_ms = 0; /* each device has its own */
    p->watchdog_s = layout->needs_sbd ? 20 : 0;
    p->device = p->device && !layout->needs_sbd;
    c->fence = g_memdup2(&layout->plan, sizeof layout->plan);
    c->fence->priority_delay_s = sim_chance(s, c->n == 2 ? 50 : 10) ? 15 : 0;
    c->fence->attended = true;
    c->fence->by_hand = slow || sim_chance(s, 50);
    c->fence->long_timeout = slow && sim_chance(s, 40);
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        pick_device(c, device, slow);
    }
}

void plan_fencing(struct world *c)
{
    struct plan *p = &c->plan;

    p->power = p->partitions = true;
    p->fault_interval_ms = (unsigned)(3000 + sim_below(c->sim, 15000));
    p->chaos_s = (unsigned)(100 + sim_below(c->sim, 150));
    bool slow = sim_chance(c->sim, 50);

    if (slow) { /* the same number of faults, with time for an agent between them */
        p->fault_interval_ms *= 3;
        p->chaos_s *= 3;
    }
    pick_devices(c, slow);
}

/* Out of a stream of its own, so that the other seeds keep their course. */
void plan_pick_fencing(struct world *c)
{
    struct sim *s = c->sim;
    uint64_t others = s->rng;

    s->rng = s->seed * 0x9e3779b97f4a7c15ULL + 29;
    if (c->plan.fencing && c->plan.watchdog_s == 0 && sim_chance(s, PERCENT_OF_SEEDS)) {
        pick_devices(c, false);
    }
    s->rng = others;
}

/* ---- faults ---- */

static void change_health(struct world *c, struct fence_device *device)
{
    unsigned max_s = device->timeout_s > 0 ? CLOUD_MAX_S : SLOW_MAX_S;

    device->health = draw_chance(c, STREAM, 65) ? WORKS : (enum device_health)draw_below(c, STREAM, HEALTHS);
    device->late_s = draw_chance(c, STREAM, 80) ? 0 : (unsigned)draw_below(c, STREAM, max_s);
    device->waits_s = draw_chance(c, STREAM, 60) ? 0 : (unsigned)draw_below(c, STREAM, max_s);
}

static void fence_by_hand(struct world *c)
{
    struct host *asked = &c->host[draw_below(c, STREAM, c->n)];
    const struct host *target = &c->host[draw_below(c, STREAM, c->n + c->plan.remote)];

    if (!admin_can_work(asked)) {
        return;
    }
    c->last_fault_at = c->sim->now;
    if (!host_is_remote(target) && draw_chance(c, STREAM, 30)) { /* as dlm_stonith */
        admin_fence_with(asked, target->uuid, ST_OPT_ALLOW_SUICIDE | ST_OPT_SYNC_CALL | ST_OPT_CS_NODEID,
                         300);
    } else {
        admin_fence_with(asked, target->name, ST_OPT_ALLOW_SUICIDE, 120);
    }
}

static void next_fault(void *owner, void *data)
{
    struct world *c = owner;

    if (!c->chaos) {
        return;
    }
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        if (device->runs_needed == 0 && draw_chance(c, STREAM, 50)) {
            change_health(c, device);
        }
    }
    if (c->fence->by_hand && draw_chance(c, STREAM, 50)) {
        fence_by_hand(c);
    }
    world_task(c, draw_below(c, STREAM, 2 * FAULT_INTERVAL_US), next_fault, NULL, NULL);
}

void fence_faults_start(struct world *c)
{
    if (c->fence->attended) {
        world_task(c, 0, next_fault, NULL, NULL);
    }
}
