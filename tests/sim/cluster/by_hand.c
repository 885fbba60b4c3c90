/* An administrator who works on services by hand, by upstream's documented procedures: take the service out
 * of the cluster's hands, work on it, let the cluster see the result, and hand it back. The administrator
 * never starts or promotes a second copy, so one that appears is the cluster's fault.
 *
 * Each step waits until the cluster is idle, as an administrator would. A fault may come between two
 * steps. */
#include "tests/sim/cluster/by_hand.h"

#include "tests/sim/cluster/excuses.h"

#define STREAM STREAM_ADMIN

#define SEEDS_PERCENT 50u
#define ROUTINES_MAX 3u
#define MISHAP_PERCENT 15u
#define IDLE_S 10u         /* without a decision, before the administrator goes on */
#define MONITOR_SEES_S 40u /* the longest interval of a monitor, and its timeout */
#define REPAIR_AFTER_S 60u
#define PATIENCE_S 1800u

enum hands_off { UNMANAGED, RESOURCE_MAINTENANCE, NODE_MAINTENANCE, CLUSTER_MAINTENANCE, HANDS_OFF_WAYS };

struct routine {
    struct world *c;
    char rsc[24];
    enum hands_off way;
    struct host *home;  /* where the service ran at the beginning */
    bool needs_refresh; /* no monitor sees all that was done */
};

static uint64_t draw(struct world *c, uint64_t limit)
{
    return draw_below(c, STREAM, limit);
}

static struct host *some_host(struct world *c)
{
    return &c->host[draw(c, c->n)];
}

static void wait_s(struct world *c, uint64_t seconds)
{
    cluster_advance(c, seconds * SIM_SECOND);
}

static enum service_state state_on(struct host *h, const char *rsc)
{
    const struct service *service = service_find(h, rsc);

    return service != NULL ? service->state : SERVICE_STOPPED;
}

/* The first host on which the service is in that state, or NULL. */
static struct host *host_with(struct world *c, const char *rsc, enum service_state state)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (state_on(&c->host[i], rsc) == state) {
            return &c->host[i];
        }
    }
    return NULL;
}

static bool is_active_anywhere(struct world *c, const char *rsc)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (service_active(service_find(&c->host[i], rsc))) {
            return true;
        }
    }
    return false;
}

/* ---- waiting ---- */

/* The connection to a dead container is started again and again if the container is in maintenance. */
static const struct known_fault *cause_of_unrest(const struct routine *r)
{
    struct world *c = r->c;

    for (struct host *h = c->host + c->n; h < c->host + c->n + c->remotes; h++) {
        if (r->way == NODE_MAINTENANCE && host_is_guest(h) && guest_is_container(h) && !h->power) {
            const struct service *container = service_find(r->home, h->container);

            if (container != NULL && container->died) {
                return KNOWN("bundle-stop-repeats");
            }
        }
    }
    return NULL;
}

/* A broken agent can have its node fenced again and again, until it is repaired. */
static bool wait_until_idle(struct routine *r)
{
    struct world *c = r->c;

    wait_s(c, IDLE_S);
    for (unsigned waited = 0; !c->sim->failed && !invariants_idle(c, IDLE_S * SIM_SECOND); waited += 2) {
        if (waited == REPAIR_AFTER_S) {
            agent_files_repair(c, r->rsc);
        }
        if (waited == PATIENCE_S) {
            fail_unless_known(c, cause_of_unrest(r), NULL, "no rest while the administrator works on %s",
                              r->rsc);
        }
        faults_end(c);
        wait_s(c, 2);
    }
    return !c->sim->failed;
}

/* After a fault the administrator no longer relies on a monitor. */
static bool maybe_mishap(struct routine *r)
{
    if (!draw_chance(r->c, STREAM, MISHAP_PERCENT)) {
        return !r->c->sim->failed;
    }
    fault_random(r->c);
    wait_s(r->c, draw(r->c, 30));
    faults_end(r->c);
    r->needs_refresh = true;
    return wait_until_idle(r);
}

/* ---- agents' files ---- */

/* A missing agent's probe says "stopped". So the file is missing only where the service neither runs nor can
 * arrive by a live migration: that is a condition of the guarantee. */
static void maybe_break_agent(struct routine *r)
{
    struct host *h = host_with(r->c, r->rsc, SERVICE_STARTED);

    if (!draw_chance(r->c, STREAM, 35)) {
        return;
    }
    if (h == NULL || draw_chance(r->c, STREAM, 40)) {
        h = some_host(r->c);
    }
    bool may_be_missing = state_on(h, r->rsc) == SERVICE_STOPPED && !r->c->plan.migration;

    agent_file_set(h, r->rsc,
                   may_be_missing && draw_chance(r->c, STREAM, 50) ? AGENT_MISSING : AGENT_NOT_EXECUTABLE);
}

/* ---- the cluster's commands ---- */

static bool take_hands_off(struct routine *r, bool off)
{
    struct host *h = some_host(r->c);
    const char *yes = off ? "true" : "false", *no = off ? "false" : "true";

    switch (r->way) {
    case UNMANAGED: admin_meta(h, r->rsc, "is-managed", no); break;
    case RESOURCE_MAINTENANCE: admin_meta(h, r->rsc, "maintenance", yes); break;
    case NODE_MAINTENANCE: admin_node_attribute(h, r->home->name, "maintenance", yes); break;
    default: admin_option(h, "maintenance-mode", yes); break;
    }
    return wait_until_idle(r);
}

static bool let_cluster_see(struct routine *r)
{
    struct host *h = some_host(r->c);

    if (!r->needs_refresh) {
        wait_s(r->c, MONITOR_SEES_S);
        return wait_until_idle(r);
    }
    for (unsigned i = 0; i < r->c->n + r->c->remotes; i++) {
        admin_refresh_some(h, r->c->host[i].name, r->rsc);
    }
    return wait_until_idle(r);
}

/* ---- work on the service ---- */

static void stop(struct routine *r)
{
    service_set_by_hand(r->home, r->rsc, SERVICE_STOPPED);
}

/* With only its node in maintenance, a service that the cluster has found stopped is started elsewhere. */
static void stop_and_start_on(struct routine *r, struct host *h)
{
    stop(r);
    wait_s(r->c, draw(r->c, MONITOR_SEES_S));
    if (r->way != NODE_MAINTENANCE && !maybe_mishap(r)) {
        return;
    }
    bool is_instance = service_find(r->home, r->rsc)->promotable;

    if (h->power && state_on(h, r->rsc) == SERVICE_STOPPED &&
        (is_instance || !is_active_anywhere(r->c, r->rsc))) {
        service_set_by_hand(h, r->rsc, SERVICE_STARTED);
    }
}

static void restart(struct routine *r)
{
    stop_and_start_on(r, r->home);
}

static void move(struct routine *r)
{
    r->needs_refresh = true;
    stop_and_start_on(r, some_host(r->c));
}

static void promote_another(struct routine *r)
{
    struct host *h = some_host(r->c);

    service_set_by_hand(r->home, r->rsc, SERVICE_STARTED);
    wait_s(r->c, draw(r->c, MONITOR_SEES_S));
    if (maybe_mishap(r) && state_on(h, r->rsc) == SERVICE_STARTED &&
        host_with(r->c, r->rsc, SERVICE_PROMOTED) == NULL) {
        service_set_by_hand(h, r->rsc, SERVICE_PROMOTED);
    }
}

static bool is_any_stack_stopping(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (c->host[i].stays_on && c->host[i].launcher != NULL) {
            return true;
        }
    }
    return false;
}

/* As for an update of the packages. only: NULL for all nodes. */
static void restart_stacks(struct routine *r, struct host *only)
{
    struct world *c = r->c;

    for (unsigned i = 0; i < c->n; i++) {
        if (only == NULL || only == &c->host[i]) {
            host_stop_stack(&c->host[i]);
            cluster_advance(c, draw(c, SIM_SECOND));
        }
    }
    for (unsigned waited = 0; waited < PATIENCE_S && !c->sim->failed && is_any_stack_stopping(c); waited++) {
        wait_s(c, 1);
    }
    maybe_break_agent(r);
    wait_s(c, draw(c, 20));
    for (unsigned i = 0; i < c->n; i++) {
        host_start_stack(&c->host[i]);
    }
}

static void restart_one_stack(struct routine *r)
{
    restart_stacks(r, r->way == NODE_MAINTENANCE ? r->home : some_host(r->c));
}

static void restart_all_stacks(struct routine *r)
{
    restart_stacks(r, NULL);
    r->needs_refresh = false; /* all nodes are probed when they join */
}

typedef void (*work_fn)(struct routine *r);

static work_fn choose_work(const struct routine *r)
{
    bool is_promoted = state_on(r->home, r->rsc) == SERVICE_PROMOTED;
    bool is_off_everywhere = r->way != NODE_MAINTENANCE;
    bool has_sbd = r->c->plan.watchdog_s != 0 || r->c->plan.sbd; /* it resets a node without quorum */
    const struct {
        work_fn work;
        bool fits;
    } works[] = {
        {stop, true},
        {restart, true},
        {restart, true},
        {move, is_off_everywhere && !is_promoted},
        {promote_another, is_off_everywhere && is_promoted},
        {restart_one_stack, r->way == NODE_MAINTENANCE || r->way == CLUSTER_MAINTENANCE},
        {restart_all_stacks, !has_sbd && r->way == CLUSTER_MAINTENANCE},
        {restart_all_stacks, !has_sbd && r->way == CLUSTER_MAINTENANCE},
    };
    uint64_t row;

    do {
        row = draw(r->c, G_N_ELEMENTS(works));
    } while (!works[row].fits);
    return works[row].work;
}

/* ---- the routines ---- */

/* The service stays by its stickiness, although another node is preferred. */
static bool prefer_another_node(struct routine *r)
{
    struct host *h = some_host(r->c);

    admin_meta(h, r->rsc, "resource-stickiness", "1000");
    admin_prefer(h, r->rsc, some_host(r->c)->name, "100");
    return wait_until_idle(r);
}

static bool work_on_a_service(struct routine *r)
{
    struct world *c = r->c;
    bool takes_db = c->plan.promotable && draw_chance(c, STREAM, 30);
    enum service_state state = takes_db ? SERVICE_PROMOTED : SERVICE_STARTED;

    if (takes_db) {
        g_strlcpy(r->rsc, "db", sizeof r->rsc);
    } else {
        snprintf(r->rsc, sizeof r->rsc, "single%u", (unsigned)(1 + draw(c, c->plan.singles)));
    }
    if (!takes_db && draw_chance(c, STREAM, 50) && !prefer_another_node(r)) {
        return false;
    }
    r->home = host_with(c, r->rsc, state);
    if (r->home == NULL) {
        return true;
    }
    r->way = (enum hands_off)draw(c, HANDS_OFF_WAYS);
    if (r->way == NODE_MAINTENANCE && host_is_remote(r->home)) {
        r->way = UNMANAGED;
    }
    r->needs_refresh = r->way != UNMANAGED; /* maintenance cancels the monitors */
    if (!take_hands_off(r, true) || !maybe_mishap(r)) {
        return false;
    }
    if (state_on(r->home, r->rsc) == state) {
        choose_work(r)(r);
    }
    if (!wait_until_idle(r) || !maybe_mishap(r)) {
        return false;
    }
    maybe_break_agent(r);
    return let_cluster_see(r) && take_hands_off(r, false);
}

static bool adopt_a_service(struct routine *r)
{
    struct world *c = r->c;

    snprintf(r->rsc, sizeof r->rsc, ADOPTED_PREFIX "%u", ++c->adopted);
    service_set_by_hand(some_host(c), r->rsc, SERVICE_STARTED);
    maybe_break_agent(r);
    admin_create(some_host(c), r->rsc);
    return wait_until_idle(r);
}

static bool one_routine(struct world *c)
{
    struct routine r = {.c = c};
    bool ok = draw_chance(c, STREAM, 15) ? adopt_a_service(&r) : work_on_a_service(&r);

    if (ok) {
        agent_files_repair(c, r.rsc);
        admin_cleanup(c, some_host(c));
    }
    return ok && wait_until_idle(&r);
}

bool by_hand_routines(struct world *c)
{
    if (!draw_chance(c, STREAM, SEEDS_PERCENT)) {
        return true;
    }
    for (uint64_t left = 1 + draw(c, ROUTINES_MAX); left > 0; left--) {
        if (!one_routine(c)) {
            return false;
        }
    }
    return cluster_calm(c);
}
