/* A seed's run: a cluster starts, suffers, and must come together again. */
#include "tests/sim/cluster/fencing.h"

#include <stdarg.h>
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "tests/sim/cluster/busy/busy.h"
#include "tests/sim/cluster/by_hand.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/incidents.h"
#include "tests/sim/cluster/pauses.h"
#include "tests/sim/cluster/shapes.h"
#include "tests/sim/cluster/unattended/unattended.h"

#define START_LIMIT_S 300u
#define CALM_LIMIT_S 1800u
#define DECISIONS_LIMIT 1000u       /* on the way to rest */
#define ROUGH_HOSTS_MAX 5u
#define POLL_US (5 * SIM_SECOND)
#define STEPS_PER_POLL 3000000u     /* more events in a poll interval: something runs in circles */

static struct world *present;

void cluster_fail(struct world *c, const struct host *h, const char *format, ...)
{
    char text[400];
    va_list ap;

    va_start(ap, format);
    vsnprintf(text, sizeof text, format, ap);
    va_end(ap);
    sim_fail(c->sim, h != NULL ? h->node : NULL, "%s", text);
}

uint64_t draw_below(struct world *c, enum stream stream, uint64_t limit)
{
    uint64_t common = c->sim->rng, drawn;

    if (c->streams[stream] == 0) {
        return sim_below(c->sim, limit);
    }
    c->sim->rng = c->streams[stream];
    drawn = sim_below(c->sim, limit);
    c->streams[stream] = c->sim->rng;
    c->sim->rng = common;
    return drawn;
}

bool draw_chance(struct world *c, enum stream stream, unsigned percent)
{
    return draw_below(c, stream, 100) < percent;
}

/* ---- log of the cores ---- */

static void sink(const struct log_site *site, va_list args)
{
    char text[1500];
    const char *who;
    bool names_reason;

    if (present != NULL && site->level == LOG_DEBUG && !present->chaos) {
        g_hash_table_add(present->logged, (gpointer)site->format);
    }
    if (present == NULL || site->level > LOG_INFO) {
        return;
    }
    present->elections += strncmp(site->format, "Unset DC", 8) == 0;
    present->offers += strncmp(site->format, "Sending join-", 13) == 0;
    g_hash_table_add(present->logged, (gpointer)site->format);
    names_reason = !present->chaos && strncmp(site->format, "Transition %d aborted", 21) == 0;
    if (!present->sim->trace && !names_reason) {
        return;
    }
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    vsnprintf(text, sizeof text, site->format, args);
#pragma GCC diagnostic pop
    if (names_reason) {
        g_hash_table_add(present->logged, (gpointer)g_intern_string(text));
    }
    if (!present->sim->trace) {
        return;
    }
    who = present->speaker != NULL ? part_name((int)present->speaker->part) : "launcher";
    sim_note(present->sim, present->speaking_host != NULL ? present->speaking_host->node : NULL, "%s %s: %s",
             who, site->level <= LOG_ERR ? "error" : site->level == LOG_WARNING ? "warning" : "", text);
}

static long long clock_of_speaker(void)
{
    return present != NULL && present->speaking_host != NULL ? host_wall(present->speaking_host) : 0;
}

/* ---- the world ---- */

static void set_token(struct world *c, unsigned token_ms)
{
    struct sim *s = c->sim;
    struct totem_config config;
    char err[256];

    totem_config_defaults(&config);
    config.my_id = 1;
    config.token = token_ms;
    if (totem_config_derive(&config, s->n_nodes, &s->config, err, sizeof err) != 0) {
        cluster_fail(c, NULL, "totem: %s", err);
    }
}

static void configure_ring(struct world *c)
{
    struct sim *s = c->sim;

    set_token(c, 1000);
    s->delay = (uint32_t)(300 + sim_below(s, 1500));
    s->jitter = 300;
    s->loopback_mcast = true;
    s->votes = (struct vq_config){
        .have_nodelist = true, .node_count = c->n, .votes_sum = c->n, .own_votes = 1, .device_timeout = 10000,
        .device_sync_timeout = 30000, .last_man_standing_window = 10000, .two_node = c->n == 2,
        .wait_for_all = c->n == 2, .wait_for_all_set = c->n == 2,
    };
    s->exclusive_quorum = c->n != 2;
}

/* Its vote decides between two halves; before the first host boots. */
static void add_device(struct world *c)
{
    struct vq_config *votes = &c->sim->votes;

    votes->device = votes->device_votes_set = true;
    votes->device_votes = 1;
    votes->two_node = votes->wait_for_all = votes->wait_for_all_set = false;
    c->sim->exclusive_quorum = true;
}

static void tick(void *owner, void *data)
{
    struct world *c = owner;

    invariants_tick(c);
    world_task(c, SIM_SECOND, tick, NULL, NULL);
}

static unsigned pick_size(struct sim *s)
{
    unsigned dice = (unsigned)sim_below(s, 100);

    if (dice < 75) {
        return dice < 20 ? 2 : 3;
    }
    return (unsigned)(dice < 97 ? 4 + sim_below(s, 3) : 7 + sim_below(s, SEED_HOSTS_MAX - 6));
}

void cluster_init(struct world *c, struct sim *s, unsigned nodes)
{
    c->sim = s;
    s->rng = s->seed * 0x2545f4914f6cdd1dull + 7;
    s->upper = c;
    s->on_quorum = group_quorum;
    c->n = nodes > 0 ? nodes : pick_size(s);
    if (nodes == 0 && c->worsen != NULL) {
        c->n = MIN(c->n, ROUGH_HOSTS_MAX);
    }
    if (nodes == 0 && c->worsen == plan_unattended && c->n == 2) {
        c->n = ROUGH_HOSTS_MAX;     /* two nodes have no minority */
    }
    s->n_nodes = c->n;
    c->changes = g_ptr_array_new_with_free_func(g_free);
    c->halves = g_ptr_array_new_with_free_func(g_free);
    c->logged = g_hash_table_new(NULL, NULL);
    c->fence_operations = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    tasks_init();
    present = c;
    log_set_sink(sink);
    message_set_clock(clock_of_speaker);
    for (unsigned i = 0; i < c->n; i++) {
        s->node[i].index = (uint16_t)i;
        s->node[i].id = i + 1;
        s->node[i].mtu = 65536;
        host_init(c, i, &s->node[i]);
    }
    configure_ring(c);
    world_task(c, SIM_SECOND, tick, NULL, NULL);
}

void cluster_end(struct world *c)
{
    struct event e;

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        host_free(&c->host[i]);
    }
    while (events_pop(c->sim, UINT64_MAX, &e)) {
        if (e.kind == EVENT_UPPER) {
            task_free(e.upper);
        }
        packet_unref(e.packet);
    }
    events_free(c->sim);
    tasks_end();
    g_ptr_array_unref(c->changes);
    g_ptr_array_unref(c->halves);
    g_hash_table_destroy(c->logged);
    g_hash_table_destroy(c->fence_operations);
    g_free(c->fence);
    log_set_sink(NULL);
    message_set_clock(NULL);
    present = NULL;
}

/* ---- time ---- */

static void later(struct sim *s, const struct event *e, uint64_t at)
{
    struct event copy = *e;

    copy.at = at;
    if (copy.packet != NULL) {
        copy.packet->refs++;
    }
    events_push(s, copy);
}

static void ring_event(struct sim *s, struct sim_node *n, const struct event *e)
{
    if (!n->alive || e->life != n->life) {
        return;
    }
    switch (e->kind) {
    case EVENT_FRAME:
        node_frame(s, n, e);
        break;
    case EVENT_TIMER:
        node_timer(s, n, e);
        break;
    case EVENT_VOTE_TIMER:
        quorum_timer(s, n, e);
        break;
    case EVENT_DEVICE:
        device_wakeup(s, n);
        break;
    default:
        break;
    }
}

/* Of a guest it is that of its host, with which it stands still. */
static struct sim_node *node_of(struct world *c, unsigned index)
{
    const struct host *h = index < c->n + c->remotes ? &c->host[index] : NULL;

    if (h != NULL && host_is_guest(h)) {
        h = guest_carrier(h);
    }
    return h != NULL && !host_is_remote(h) ? h->node : NULL;
}

static void step(struct world *c, struct event *e)
{
    struct sim *s = c->sim;
    struct sim_node *n = node_of(c, e->node);

    if (n != NULL && n->paused_until > s->now) {
        later(s, e, n->paused_until);
    } else if (e->kind == EVENT_UPPER) {
        task_run(c, e->upper);
    } else {
        ring_event(s, n, e);
    }
    packet_unref(e->packet);
}

void cluster_advance(struct world *c, uint64_t us)
{
    struct sim *s = c->sim;
    uint64_t until = s->now + us, steps = 0;
    struct event e;

    while (!s->failed && events_pop(s, until, &e)) {
        s->now = e.at;
        s->steps++;
        c->trail = (c->trail ^ (e.at * 32 + e.kind) ^ ((uint64_t)e.node << 48)) * 0x9e3779b97f4a7c15ull;
        if (++steps > STEPS_PER_POLL * (1 + us / POLL_US)) {
            cluster_fail(c, NULL, "something runs in circles");
        }
        step(c, &e);
    }
    s->now = s->failed ? s->now : until;
}

/* ---- the run ---- */

static void power_on_all(struct world *c)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (!c->host[i].power && !host_is_guest(&c->host[i])) {
            host_power_on(&c->host[i], c->plan.stagger_ms > 0 ? i * c->plan.stagger_ms * SIM_MS
                                                              : sim_below(c->sim, 5 * SIM_SECOND));
        }
    }
}

static bool wait_for_rest(struct world *c, unsigned limit_s, const char *when)
{
    uint64_t end = c->sim->now + limit_s * SIM_SECOND;
    uint64_t decisions = c->scheduler_runs + DECISIONS_LIMIT;
    char why[300] = "the scheduler never stopped";

    while (!c->sim->failed && c->sim->now < end && c->scheduler_runs < decisions) {
        bool moving = false;
        const char *wrong;

        cluster_advance(c, POLL_US);
        wrong = c->sim->failed ? NULL : invariants_rest(c, &moving);
        if (wrong == NULL) {
            if (!c->sim->failed) {
                answers_check(c, true);
            }
            return !c->sim->failed;
        }
        if (!moving) {
            sim_note(c->sim, NULL, "* no rest: %s", wrong);
            g_strlcpy(why, wrong, sizeof why);
        }
    }
    if (!c->sim->failed) {
        cluster_fail(c, NULL, "no rest %s: %s", when, why);
    }
    return false;
}

/* A connection that is tried while its host boots fails for good, until it is cleaned up. */
static void await_remote_hosts(struct world *c)
{
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        struct host *h = &c->host[i];

        while (!c->sim->failed && !host_is_guest(h) && h->power && !daemon_of(h, EXECD)->serving) {
            cluster_advance(c, SIM_SECOND);
        }
    }
}

static bool takes_changes(struct host *h)
{
    return host_quorate(h) && daemon_of(h, BASED)->serving;
}

/* A tidy administrator undoes what was done by hand and forgets failures. False: no node takes that now. */
static bool tidy(struct world *c)
{
    unsigned first = (unsigned)sim_below(c->sim, c->n);
    struct host *h = &c->host[first];

    for (unsigned i = 1; i < c->n && !takes_changes(h); i++) {
        h = &c->host[(first + i) % c->n];
    }
    if (!takes_changes(h)) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        admin_standby(h, c->host[i].name, false);
    }
    admin_tidy(h);
    cluster_advance(c, 10 * SIM_SECOND);
    await_remote_hosts(c);
    admin_cleanup(c, h);
    return true;
}

/* Everybody is up and follows one DC. */
static bool all_joined(struct world *c)
{
    const char *dc = NULL;

    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = c->host[i].power && c->host[i].node->alive ? controld_core(&c->host[i]) : NULL;

        if (core == NULL || c->host[i].leaving || crmd_dc(core) == NULL
            || (dc != NULL && strcmp(dc, crmd_dc(core)) != 0) || !daemon_of(&c->host[i], BASED)->serving) {
            return false;
        }
        dc = crmd_dc(core);
    }
    return true;
}

/* Faults are over; hosts that went down meanwhile are started again. */
bool cluster_calm(struct world *c)
{
    uint64_t end = c->sim->now + CALM_LIMIT_S * SIM_SECOND;

    faults_end(c);
    do {
        cluster_advance(c, POLL_US);
        faults_end(c);
    } while (!c->sim->failed && (!all_joined(c) || c->sim->now < c->fence->busy_until) && c->sim->now < end);
    cluster_advance(c, 60 * SIM_SECOND);
    if (!c->sim->failed && invariants_standing(c)) { /* with the failures and orders that are left */
        answers_check(c, false);
    }
    bool is_tidy = tidy(c);

    for (unsigned i = 0; i < 12 && !c->sim->failed; i++) {
        cluster_advance(c, POLL_US);
        faults_end(c);
    }
    if (sbd_confirm_remote(c) || !is_tidy) {
        tidy(c);
    }
    return wait_for_rest(c, CALM_LIMIT_S, "after the faults ended");
}

static void power_cycle(struct world *c)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    cluster_advance(c, SIM_SECOND);
    power_on_all(c);
}

static void add_guests(struct world *c)
{
    if (c->plan.guest) {
        remote_add(c, GUEST_NAME, "vm");
    }
    for (unsigned i = 0; c->plan.bundle && i < REPLICAS; i++) {
        char name[16], container[24];

        snprintf(name, sizeof name, "box-%u", i);
        snprintf(container, sizeof container, "box-docker-%u", i);
        remote_add(c, name, container);
    }
}

void cluster_begin(struct world *c)
{
    c->sim->calm = true;
    if (c->plan.token_ms > 0) {
        set_token(c, c->plan.token_ms);
        if (c->plan.watchdog_s > 0) {   /* rule 4 of doc/guide/watchdog.md */
            c->plan.watchdog_s += (int)(c->sim->config.consensus / 1000);
        }
    }
    if (c->plan.device) {
        add_device(c);
    }
    if (c->plan.remote) {
        remote_add(c, REMOTE_NAME, "");
    }
    add_guests(c);
    fence_plan_begin(c);
    for (unsigned i = 0; i < c->n; i++) {
        c->host[i].disk = i + 1 == c->n && c->plan.newcomer ? NULL : config_new(c);
    }
    power_on_all(c);
}

bool cluster_start(struct world *c)
{
    cluster_begin(c);
    return wait_for_rest(c, START_LIMIT_S, "after the start");
}

bool cluster_rests(struct world *c)
{
    return wait_for_rest(c, START_LIMIT_S, "in the end");
}

bool scenario_seed(struct world *c)
{
    for (unsigned i = 0; i < STREAMS; i++) {
        c->streams[i] = (c->sim->seed * 0x9e3779b97f4a7c15ull) ^ ((i + 1) * 0xd1b54a32d192ed03ull);
    }
    plan_pick(c);
    plan_pick_watchdog(c);
    plan_pick_shapes(c);
    if (c->worsen != NULL) {
        c->worsen(c);
    } else {
        plan_pick_fencing(c);
    }
    if (c->plan.only_pauses) {
        return pauses_run(c);
    }
    if (c->plan.healthy) {
        return healthy_run(c);
    }
    if (c->plan.unattended) {
        return unattended_run(c);
    }
    if (c->plan.busy) {
        return busy_run(c);
    }
    if (c->plan.early) {
        cluster_begin(c);
    } else if (!cluster_start(c)) {
        return false;
    }
    faults_start(c);
    shapes_start_changes(c);
    incidents_watch(c);
    cluster_advance(c, c->plan.chaos_s * SIM_SECOND);
    bool is_calm = !c->sim->failed && cluster_calm(c);

    incidents_unwatch(c);
    if (!is_calm || c->sim->failed || !changes_are_kept(c) || !by_hand_routines(c)) {
        return false;
    }
    if (draw_chance(c, STREAM_FAULTS, 30)) {
        power_cycle(c);
        return wait_for_rest(c, START_LIMIT_S, "after power failed everywhere") && changes_are_kept(c);
    }
    return !c->sim->failed;
}
