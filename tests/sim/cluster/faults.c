/* What goes wrong, at random. */
#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/incidents.h"
#include "tests/sim/cluster/pauses.h"

#define STREAM STREAM_FAULTS

static struct host *some_host(struct world *c)
{
    return &c->host[draw_below(c, STREAM, c->n)];
}

/* The remote node that is a machine, if the network may part for it. */
static struct host *far_host(struct world *c)
{
    return c->plan.remote && c->plan.remote_cuts ? &c->host[c->n] : NULL;
}

static void heal(struct world *c)
{
    struct sim *s = c->sim;

    memset(s->link, 0, sizeof s->link);
    for (unsigned i = 0; i < c->n && far_host(c) != NULL; i++) {
        far_host(c)->line[i].cut = false;
    }
    sim_note(s, NULL, "* the network is whole");
}

static void partition(struct world *c)
{
    struct sim *s = c->sim;
    uint8_t side[HOSTS_MAX];
    char text[4 * HOSTS_MAX + 1];
    int used = 0;

    for (unsigned i = 0; i < c->n; i++) {
        side[i] = (uint8_t)draw_below(c, STREAM, draw_chance(c, STREAM, 80) ? 2 : 3);
        used += snprintf(text + used, sizeof text - (size_t)used, " %u", side[i]);
    }
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned j = 0; j < c->n; j++) {
            s->link[i][j].cut = side[i] != side[j];
        }
    }
    sim_note(s, NULL, "* the network parts, side of each node:%s", text);
    if (far_host(c) != NULL) {
        uint8_t own = (uint8_t)draw_below(c, STREAM, 2);

        for (unsigned i = 0; i < c->n; i++) {
            far_host(c)->line[i].cut = side[i] != own;
        }
        note(far_host(c), "is on side %u", own);
    }
}

static void cut_off(struct world *c)
{
    struct host *h = some_host(c);
    bool one_way = draw_chance(c, STREAM, 20);

    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut = true;
        c->sim->link[i][h->index].cut = !one_way;
    }
    if (far_host(c) != NULL) {
        far_host(c)->line[h->index].cut = true;
    }
    note(h, one_way ? "is no longer heard" : "is cut off");
}

static void weather(struct world *c)
{
    struct sim *s = c->sim;

    s->loss = draw_chance(c, STREAM, 50) ? 0 : (uint8_t)draw_below(c, STREAM, 10);
    s->jitter = (uint32_t)draw_below(c, STREAM, draw_chance(c, STREAM, 20) ? 5000 : 1000);
    sim_note(s, NULL, "* loss %u %%, delay %u + %u us", s->loss, s->delay, s->jitter);
}

static void pause_host(struct world *c, struct host *h)
{
    struct sim *s = c->sim;

    if (h->power && h->node->alive && h->node->paused_until <= s->now) {
        h->node->paused_at = s->now;
        h->node->paused_until =
            s->now + draw_below(c, STREAM, draw_chance(c, STREAM, 70) ? 2 * SIM_SECOND : 60 * SIM_SECOND);
        note(h, "does not run for %llu ms", (unsigned long long)((h->node->paused_until - s->now) / SIM_MS));
    }
}

static void power_back(void *owner, void *data)
{
    struct host *h = data;

    if (!h->power && !host_is_guest(h)) {
        host_power_on(h, 2 * SIM_SECOND + draw_below(h->cluster, STREAM, 20 * SIM_SECOND));
    }
}

/* Somebody goes and switches a host that is off on again. */
static void someone_returns(struct world *c)
{
    struct host *h = some_host(c);

    if (!h->power) {
        power_back(c, h);
    }
}

static void power_fails(struct world *c, struct host *h)
{
    host_power_off(h, "power fails");
    world_task(c, draw_below(c, STREAM, 60 * SIM_SECOND), power_back, h, NULL);
}

static void all_fail(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        power_fails(c, &c->host[i]);
    }
}

static void fault_service(struct world *c)
{
    struct host *h = some_host(c);
    GList *names = g_list_sort(g_hash_table_get_keys(h->services), (GCompareFunc)g_strcmp0);
    guint n = g_list_length(names);

    if (n > 0) {
        service_die(h, g_list_nth_data(names, (guint)draw_below(c, STREAM, n)));
    }
    g_list_free(names);
}

static void kill_daemon(struct world *c)
{
    struct host *h = some_host(c);
    struct daemon *d = &h->daemon[draw_below(c, STREAM, PARTS)];

    if (d->running) {
        note(h, "kill -9 of %s", part_name((int)d->part));
        daemon_kill(d);
    }
}

static void snipe(struct daemon *d)
{
    if (!d->running) {
        return;
    }
    d->host->cluster->last_fault_at = d->host->cluster->sim->now;
    if (draw_chance(d->host->cluster, STREAM, 40)) {
        power_fails(d->host->cluster, d->host);
    } else {
        note(d->host, "kill -9 of %s, right now", part_name((int)d->part));
        daemon_kill(d);
    }
}

/* By up to half an hour, an hour or a year, either way. */
static void jump_clock(struct world *c)
{
    static const long long steps[] = {0, 0, 3600, -3600, 365 * 86400, -365 * 86400};
    struct host *h = some_host(c);
    long long step = steps[draw_below(c, STREAM, G_N_ELEMENTS(steps))];

    incidents_clock_jumps();
    h->wall_offset += step != 0 ? step : (long long)draw_below(c, STREAM, 4000) - 2000;
    note(h, "its clock jumps, it is off by %lld s now", h->wall_offset);
}

static void cut_far(struct world *c)
{
    bool from_all = draw_chance(c, STREAM, 40);

    for (unsigned i = 0; i < c->n; i++) {
        if (from_all || remote_router(far_host(c)) == &c->host[i]) {
            far_host(c)->line[i].cut = true;
        }
    }
    note(far_host(c), from_all ? "is cut off" : "is cut from the host of its connection");
}

/* When the cluster has let go of it, or the faults end. */
static void reboot_remote(void *owner, void *data)
{
    struct host *h = owner;

    if (remote_router(h) != NULL && h->cluster->chaos) {
        host_task(h, SIM_SECOND, reboot_remote, NULL, NULL);
    } else {
        power_fails(h->cluster, h);
    }
}

static void remote_fails(struct world *c)
{
    struct host *h = &c->host[c->n + (c->remotes > 1 ? draw_below(c, STREAM, c->remotes) : 0)];

    if (h == far_host(c) && draw_chance(c, STREAM, 50)) {
        cut_far(c);
    } else if (!host_is_guest(h) && draw_chance(c, STREAM, 50)) {
        power_fails(c, h);
    } else if (!host_is_guest(h) && !h->leaving && remote_router(h) != NULL && draw_chance(c, STREAM, 50)) {
        note(h, "is shut down");
        remote_ask_to_leave(h);
        host_task(h, SIM_SECOND, reboot_remote, NULL, NULL);
    } else if (daemon_of(h, EXECD)->running) {
        note(h, "kill -9 of its executor");
        daemon_kill(daemon_of(h, EXECD));
    }
}

static void split(struct world *c)
{
    draw_chance(c, STREAM, 50) ? partition(c) : cut_off(c);
}

static void lose_power(struct world *c)
{
    draw_chance(c, STREAM, c->plan.disks ? 35 : 6) ? all_fail(c) : power_fails(c, some_host(c));
}

static void kill_corosync(struct world *c)
{
    struct host *h = some_host(c);

    note(h, "kill -9 of corosync");
    host_kill_corosync(h);
}

static void stop_host(struct world *c)
{
    host_stop_pacemaker(some_host(c));
}

static void pause_some_host(struct world *c)
{
    pause_host(c, some_host(c));
}

void fault_random(struct world *c)
{
    const struct plan *p = &c->plan;
    /* Where one is drawn that the plan does not have, nothing happens. */
    const struct {
        void (*strike)(struct world *c);
        unsigned weight;
        bool planned;
    } faults[FAULTS] = {
        [FAULT_SPLIT] = {split, 1, p->partitions},
        [FAULT_HEAL] = {heal, 2, true},
        {lose_power, 2, p->power},
        {someone_returns, 1, true},
        {weather, 1, true},
        {pause_some_host, 1, p->pauses},
        {fault_service, 2, true},
        {kill_daemon, 2, p->daemon_kills},
        {jump_clock, 1, p->clocks},
        {kill_corosync, 1, p->corosync_kills},
        {stop_host, 1, p->power},
        {remote_fails, 1, c->remotes > 0},
    };
    unsigned total = 0, row = 0;

    for (unsigned i = 0; i < FAULTS; i++) {
        total += p->spared[i] ? 0 : faults[i].weight;
    }
    for (uint64_t left = draw_below(c, STREAM, total); p->spared[row] || left >= faults[row].weight; row++) {
        left -= p->spared[row] ? 0 : faults[row].weight;
    }
    c->last_fault_at = c->sim->now;
    if (faults[row].planned) {
        faults[row].strike(c);
    }
}

static void next_fault(void *owner, void *data)
{
    struct world *c = owner;

    if (c->chaos) {
        for (unsigned burst = draw_chance(c, STREAM, 10) ? 4 : 1; burst > 0; burst--) {
            fault_random(c);
        }
        world_task(c, draw_below(c, STREAM, 2 * c->plan.fault_interval_ms * SIM_MS), next_fault, NULL, NULL);
    }
}

static void next_act(void *owner, void *data)
{
    struct world *c = owner;

    if (c->chaos) {
        admin_act(c);
        world_task(c, draw_below(c, STREAM, (c->plan.disks ? 3 : 10) * SIM_SECOND), next_act, NULL, NULL);
    }
}

static void meddle(void *owner, void *data)
{
    struct world *c = owner;

    if (c->chaos) {
        draw_chance(c, STREAM, 60) ? fault_random(c) : admin_act(c);
    }
}

/* A cluster is at work for moments only, which faults that come by the clock seldom meet. */
void faults_after_event(struct daemon *d)
{
    struct world *c = d->host->cluster;

    pauses_strike(d, c->plan.pause_odds);
    if (c->plan.snipe > 0 && draw_below(c, STREAM, c->plan.snipe) == 0) {
        snipe(d);
    }
    if (c->plan.meddle > 0 && draw_below(c, STREAM, c->plan.meddle) == 0) {
        world_task(c, 0, meddle, NULL, NULL);
    }
}

static void lose_in_migration(void *owner, void *data)
{
    struct world *c = owner;

    if (c->chaos) {
        c->last_fault_at = c->sim->now;
        power_fails(c, data);
    }
}

/* Nor do they often meet a live migration. It takes `us`. */
void faults_migration_begins(struct host *source, struct host *target, uint64_t us)
{
    struct world *c = source->cluster;

    if (c->chaos && c->plan.power && draw_chance(c, STREAM, 35)) {
        struct host *lost = draw_chance(c, STREAM, 70) ? source : target;

        if (!host_is_guest(lost)) {
            world_task(c, draw_below(c, STREAM, us), lose_in_migration, lost, NULL);
        }
    }
}

void faults_start(struct world *c)
{
    c->chaos = true;
    c->sim->calm = false;
    world_task(c, draw_below(c, STREAM, c->plan.fault_interval_ms * SIM_MS), next_fault, NULL, NULL);
    if (c->plan.admin) {
        world_task(c, 0, next_act, NULL, NULL);
    }
    disks_start_faults(c);
    fence_faults_start(c);
}

void faults_end(struct world *c)
{
    c->chaos = false;
    c->sim->calm = true;
    c->sim->loss = 0;
    c->sim->jitter = 300;
    heal(c);
    sbd_repair(c);
    power_repair(c);
    disks_repair(c);
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        power_back(c, &c->host[i]);
    }
}
