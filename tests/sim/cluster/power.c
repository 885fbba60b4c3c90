/* The power switch that fence agents use: it takes a while, and now and then it fails. */
#include "tests/sim/cluster/cluster.h"

#define STREAM STREAM_SWITCH

#define SWITCH_MIN_US (300 * SIM_MS)
#define SWITCH_SPREAD_US (3 * SIM_SECOND)
#define STALE_REQUEST_US (60 * SIM_SECOND)
#define BOOT_MIN_US (5 * SIM_SECOND)
#define BOOT_SPREAD_US (30 * SIM_SECOND)

struct order {
    char action[8], target[16];
    switch_done done;
    void *arg;
    GDestroyNotify free_arg;
    struct daemon *who;
    uint64_t asked_at;
    bool ok, of_itself;
};

static void order_free(gpointer data)
{
    struct order *o = data;

    if (o->free_arg != NULL) {
        o->free_arg(o->arg);
    }
    g_free(o);
}

static void answer(void *owner, void *data)
{
    struct order *o = data;

    if (o->who->host->cluster->plan.switch_holds) {
        daemon_task(o->who, 100, answer, g_memdup2(o, sizeof *o), order_free);
        o->free_arg = NULL;
        return;
    }
    /* a switch that fails is a fault, and the fencer tries again */
    if (!o->ok) {
        o->who->host->cluster->last_fault_at = o->who->host->cluster->sim->now;
    }
    o->done(o->arg, o->ok);
}

static bool is_network_whole(const struct world *c)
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

    if (!h->power && !host_is_remote(h) && c->plan.network_late_ms > 0 && is_network_whole(c)) {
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

static void work(void *owner, void *data)
{
    struct world *c = owner;
    const struct order *o = data;
    struct host *h = host_find(c, o->target);

    if (h == NULL) {
        return;
    }
    /* a request from before the last boot may strike a node that is at work again: that is a fault */
    if (has_joined(h) && c->sim->now < h->powered_at + STALE_REQUEST_US) {
        c->last_fault_at = c->sim->now;
    }
    if (strcmp(o->action, "on") != 0) {
        c->fencings++;
        h->fencings++;
        host_power_off(h, "loses its power: fenced");
    }
    if (strcmp(o->action, "off") != 0) {
        boot(c, h);
    }
    /* of a node that switches itself off nobody learns the result (known/switched-itself-off) */
    if (strcmp(o->action, "reboot") == 0 && !o->of_itself) {
        h->fencing_asked_at = o->asked_at;
        h->fenced_boot = h->boot;
    }
}

/* Nothing has gone wrong since then, and nothing was wrong with the network or a host. */
static bool is_undisturbed_since(const struct world *c, uint64_t since)
{
    const struct sim *s = c->sim;
    bool disturbed = c->last_fault_at == 0 || c->last_fault_at >= since || s->loss > 0;

    for (unsigned i = 0; i < c->n; i++) {
        disturbed = disturbed || c->host[i].node->paused_until >= since;
    }
    return c->chaos && !disturbed && is_network_whole(c);
}

/* Then also a node that has just come back is to be fenced (known/returns-to-a-minority). */
static bool policy_fences_all(struct host *h)
{
    return g_strcmp0(h->cluster->plan.no_quorum_policy, "suicide") == 0 && !host_quorate(h);
}

/* One reboot that works is enough. */
static void check_not_again(struct world *c, const struct host *h)
{
    bool rebooted = h != NULL && !host_is_remote(h) && h->fenced_boot == h->boot && h->fencing_asked_at > 0;

    if (rebooted && h->stop_failed_at == 0 && !c->plan.failures_fence
        && is_undisturbed_since(c, h->fencing_asked_at)) {
        cluster_fail(c, h, "is fenced again although the last fencing worked");
    }
}

void power_switch(struct daemon *who, const char *action, const char *target, switch_done done, void *arg,
                  GDestroyNotify free_arg)
{
    struct world *c = who->host->cluster;
    uint64_t us = SWITCH_MIN_US + draw_below(c, STREAM, SWITCH_SPREAD_US);
    struct order *o = g_new0(struct order, 1), *effect;

    us += c->plan.switch_late_ms * SIM_MS;
    g_strlcpy(o->action, action, sizeof o->action);
    g_strlcpy(o->target, target, sizeof o->target);
    o->who = who;
    o->of_itself = host_find(c, target) == who->host;
    o->asked_at = c->sim->now;
    if (strcmp(action, "on") != 0 && !policy_fences_all(who->host)) {
        check_not_again(c, host_find(c, target));
    }
    o->ok = host_find(c, target) != NULL && !(c->chaos && draw_chance(c, STREAM, c->plan.fence_fails));
    effect = g_memdup2(o, sizeof *o);
    o->done = done;
    o->arg = arg;
    o->free_arg = free_arg;
    note(who->host, "asks the power switch: %s %s%s", action, target, o->ok ? "" : " (it will fail)");
    /* the switch does it whatever becomes of who asked */
    if (o->ok) {
        world_task(c, us + c->plan.power_lasts_ms * SIM_MS, work, effect, g_free);
    } else {
        g_free(effect);
    }
    daemon_task(who, us + SIM_MS + c->plan.switch_waits_ms * SIM_MS, answer, o, order_free);
}
