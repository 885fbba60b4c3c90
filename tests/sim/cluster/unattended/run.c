/* A run of --unattended: random faults, then those that stay, then the death of a service. After each of the
 * last two the healthy majority must bring the services back by itself. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

/* The timeouts of config.c, and the defaults that it leaves. */
#define CLUSTER_DELAY_S 60U
#define FENCING_S 30U
#define ELECTION_S 120U
#define INTEGRATION_S 180U

#define BOOT_S 35U
#define STEADY_S 15U     /* so long the services must run without a break */
#define AFTERMATH_S 120U /* so long the random faults can still end Pacemaker on a healthy node */

void plan_unattended(struct world *c)
{
    static const unsigned reconnect_s[] = {0, 0, 15, 150};
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    if (sim_chance(s, 15)) {
        plan_watchdog(c);
    }
    p->unattended = p->fencing = p->clone = true;
    p->remote = c->n < SEED_HOSTS_MAX && sim_chance(s, 50);
    p->remote_unfenced = sim_chance(s, 30);
    p->reconnect_s = reconnect_s[sim_below(s, G_N_ELEMENTS(reconnect_s))];
    p->pending_timeout_s = sim_chance(s, 25) ? 0 : 90;
    p->chaos_s = sim_chance(s, 25) ? 0 : (unsigned)sim_below(s, 90);
    p->fault_interval_ms = (unsigned)(2000 + sim_below(s, 15000));
    p->pause_odds = (unsigned)(50 + sim_below(s, 1000));

    /* the majority can fence, and nothing repairs a link */
    p->fence_fails = p->network_late_ms = 0;
    p->sbd_varies = false;
    /* services.c knows no other reasons for a service to stay down */
    p->threshold = 0;
    p->ticket = p->shapes = p->start_not_fatal = false;
}

/* An election and a join wait for a faulty node. An action there is lost, and so is the stop that follows.
 * That node is fenced, boots and may stay pending. Each node tries to connect to the remote node,
 * which is fenced too. */
static unsigned recovery_limit_s(const struct world *c)
{
    unsigned for_a_node =
        ELECTION_S + INTEGRATION_S + 2 * (OPERATION_S + CLUSTER_DELAY_S) + FENCING_S + BOOT_S;

    return for_a_node + c->plan.pending_timeout_s + c->n * OPERATION_S + FENCING_S + STEADY_S;
}

static void start_healthy_hosts(void *owner, void *data)
{
    struct world *c = owner;

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h->lasting == NO_LASTING_FAULT) {
            host_power_on(h, SIM_SECOND);
        }
    }
}

static void start_after_shutdown(void *owner, void *data)
{
    struct host *h = data;

    if (h->power && h->leaving) {
        world_task(owner, SIM_SECOND, start_after_shutdown, h, NULL);
    } else {
        host_power_on(h, SIM_SECOND);
    }
}

/* A shutdown that the administrator has ordered can outlast the aftermath, as when the scheduler hangs. */
static void follow_shutdowns(void *owner, void *data)
{
    struct world *c = owner;

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h->lasting == NO_LASTING_FAULT && h->power && h->leaving) {
            start_after_shutdown(c, h);
        }
    }
}

static struct host *quorate_dc(struct world *c)
{
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (host_quorate(h) && controld_core(h) != NULL && crmd_is_dc(controld_core(h))) {
            return h;
        }
    }
    return NULL;
}

/* A node whose daemon keeps ending is pending and unclean by turns, and only one of those shows the cause. */
static const struct known_fault *cause_of_stall(struct world *c, unsigned comebacks)
{
    const struct known_fault *cause = stall_exception(c, quorate_dc(c), comebacks);
    bool has_crashing_node = false;

    for (unsigned i = 0; i < c->n; i++) {
        has_crashing_node |= c->host[i].lasting == DAEMON_KEEPS_ENDING;
    }
    for (unsigned s = 0; cause == nullptr && has_crashing_node && s < FENCING_S; s++) {
        seconds(c, 1);
        cause = stall_exception(c, quorate_dc(c), comebacks);
    }
    return cause;
}

static void judge_stall(struct world *c, const char *kind, const char *missing, unsigned comebacks)
{
    struct host *dc = quorate_dc(c);

    if (awaits_unfenceable_remote(dc)) {
        note(dc, "%s waits for the fencing of a remote node that has no device", missing);
        return;
    }
    g_autofree char *faults = lasting_describe(c);
    g_autofree char *text =
        g_strdup_printf("%s is down after %u s; the DC is %s, in %s; faults:%s", missing, recovery_limit_s(c),
                        dc != NULL ? dc->name : "nobody",
                        dc != NULL ? crmd_state_name(controld_core(dc)) : "no state", faults);

    fail_unless_known(c, cause_of_stall(c, comebacks), NULL, "[%s] %s", kind, text);
}

bool unattended_recovers(struct world *c, const char *kind)
{
    unsigned steady_s = 0, comebacks = 0;

    for (unsigned waited_s = 0; steady_s < STEADY_S && !c->sim->failed; waited_s++) {
        const char *missing = services_missing(c);

        if (missing != NULL && waited_s >= recovery_limit_s(c)) {
            judge_stall(c, kind, missing, comebacks);
            return false;
        }
        steady_s = missing == NULL ? steady_s + 1 : 0;
        comebacks += steady_s == 1;
        seconds(c, 1);
    }
    return !c->sim->failed;
}

bool unattended_run(struct world *c)
{
    if (!cluster_start(c)) {
        return false;
    }
    faults_start(c);
    seconds(c, c->plan.chaos_s);
    lasting_begin(c);
    for (unsigned s = 10; s <= AFTERMATH_S; s += 10) {
        world_task(c, s * SIM_SECOND, start_healthy_hosts, NULL, NULL);
    }
    world_task(c, AFTERMATH_S * SIM_SECOND, follow_shutdowns, NULL, NULL);
    if (unattended_recovers(c, "no-takeover")) {
        cluster_advance(c, draw_below(c, STREAM_FAULTS, 240 * SIM_SECOND));
        services_kill_one(c);
        (void)unattended_recovers(c, "no-recovery");
    }
    return !c->sim->failed;
}
