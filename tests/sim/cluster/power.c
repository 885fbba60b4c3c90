/* What fence devices do to a host: a power switch, two power strips, and the storage. */
#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/recorders.h"
#include "tests/sim/cluster/truth.h"

#define STREAM STREAM_SWITCH

#define STALE_REQUEST_US (60 * SIM_SECOND)
#define BOOT_MIN_US (5 * SIM_SECOND)
#define BOOT_SPREAD_US (30 * SIM_SECOND)
#define ATTENDED_US (40 * SIM_SECOND)
#define BOTH_STRIPS (1u << KIND_STRIP_A | 1u << KIND_STRIP_B)

struct order {
    enum device_kind kind;
    bool off, on;                   /* a reboot is both */
    struct host *target;
    uint64_t asked_at;
    bool of_itself;
};

bool power_network_is_whole(const struct world *c)
{
    for (unsigned i = 0; i < c->n * c->n; i++) {
        if (c->sim->link[i / c->n][i % c->n].cut) {
            return false;
        }
    }
    return true;
}

static void set_cut(struct world *c, const struct host *h, bool cut)
{
    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut = c->sim->link[i][h->index].cut = cut;
    }
}

static void network_comes_up(void *owner, void *data)
{
    set_cut(owner, data, false);
}

static void boot(struct world *c, struct host *h)
{
    uint64_t us = c->plan.boot_ms > 0 ? c->plan.boot_ms * SIM_MS
                                      : BOOT_MIN_US + draw_below(c, STREAM, BOOT_SPREAD_US);

    if (!h->power && !host_is_remote(h) && c->plan.network_late_ms > 0 && power_network_is_whole(c)) {
        set_cut(c, h, true);
        world_task(c, us + c->plan.network_late_ms * SIM_MS, network_comes_up, h, NULL);
    }
    host_power_on(h, us);
}

static bool has_joined(struct host *h)
{
    const char *state = controld_core(h) != NULL ? crmd_state_name(controld_core(h)) : "S_STARTING";

    return strcmp(state, "S_STARTING") != 0 && strcmp(state, "S_PENDING") != 0;
}

/* A host that has lost its storage has to be rebooted before it takes part again. */
static void end_cut_off_life(struct host *h)
{
    if (h->cut_off && h->cut_boot == h->boot) {
        host_power_off(h, "is rebooted by the administrator");
    }
}

static void attend(void *owner, void *data)
{
    struct world *c = owner;
    struct host *h = data;

    end_cut_off_life(h);
    if (!h->power) {
        c->last_fault_at = c->sim->now;
        boot(c, h);
    }
}

void power_needs_reboot(struct host *h)
{
    h->cut_boot = h->boot;
    if (h->cluster->fence->attended) {
        world_task(h->cluster, ATTENDED_US, attend, h, NULL);
    }
}

static void turn_off(struct host *h, enum device_kind kind)
{
    truth_mishap(h, MISHAP_SWITCHED);
    if (kind == KIND_STRIP_A || kind == KIND_STRIP_B) {
        h->strips_off |= 1u << kind;
        if (h->strips_off != BOTH_STRIPS) {
            return;
        }
    }
    fence_target_is_cut(h);
    h->cluster->fencings++;
    h->fencings++;
    if (kind == KIND_STORAGE) {
        note(h, "loses its storage: fenced");
        h->cut_off = true;
        h->cut_boot = h->boot;
        services_lose_data(h);
    } else {
        recorders_before_fencing(h);
        host_power_off(h, "loses its power: fenced");
    }
}

static void turn_on(struct host *h, enum device_kind kind)
{
    if (kind != KIND_STORAGE) {
        h->strips_off &= ~(1u << kind);
        boot(h->cluster, h);
    } else if (h->cut_off) {
        note(h, "is unfenced");
        h->cut_off = false;
        h->unfenced_at = h->cluster->sim->now;
    }
}

static void work(void *owner, void *data)
{
    struct world *c = owner;
    const struct order *o = data;
    struct host *h = o->target;

    /* a request from before the last boot may strike a node that is at work again: that is a fault */
    if (has_joined(h) && c->sim->now < h->powered_at + STALE_REQUEST_US) {
        c->fence->device_fault_at = c->sim->now;
        truth_mishap(h, MISHAP_LEFT); /* the cluster may long have ended that fencing */
    }
    if (h->power && h->strips_off == BOTH_STRIPS) {
        h->strips_off = 0;          /* whoever has started the host has switched them on */
    }
    if (o->off) {
        turn_off(h, o->kind);
    }
    if (o->on) {
        turn_on(h, o->kind);
    } else if (c->fence->attended) {
        world_task(c, ATTENDED_US, attend, h, NULL);
    }
    if (o->off && o->on) {
        c->fence->rebooted_itself[h->index] = o->of_itself;
        h->fencing_asked_at = o->asked_at;
        h->fenced_boot = h->boot;
    }
}

void power_order(struct host *asker, enum device_kind kind, const char *action, struct host *target,
                 uint64_t us)
{
    const struct order order = {
        .kind = kind, .off = strcmp(action, "on") != 0, .on = strcmp(action, "off") != 0, .target = target,
        .asked_at = asker->cluster->sim->now, .of_itself = asker == target,
    };

    world_task(asker->cluster, us, work, g_memdup2(&order, sizeof order), g_free);
}

void power_repair(struct world *c)
{
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        device->health = WORKS;
        device->late_s = device->waits_s = 0;
    }
    for (unsigned i = 0; i < c->n; i++) {
        end_cut_off_life(&c->host[i]);
    }
}
