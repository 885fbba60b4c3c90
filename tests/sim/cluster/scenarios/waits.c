/* Point 5 of the form of own rules (doc/design/own-rules.md): a rule delays only what it protects.
 *
 * Each row brings the cluster into the wait of one rule, which protects single1 or a clone on one host. Then
 * an unrelated service dies, or in a second run an unrelated node loses its power. That service must be back
 * in the usual time, plus the time for which upstream's controller would wait for the same action. */
#include "tests/sim/cluster/scenarios/common.h"

#include "tests/sim/cluster/fencing.h"

#define SERVICE_BACK_S 15U /* the monitor's interval, a stop and a start */
#define NODE_BACK_S 25U    /* the ring's timeouts, a fencing and a start */
#define PROBE_LOST_S 80U   /* a probe's timeout and cluster-delay */

#define QUICK .fencing = true, .singles = 2, .no_quorum_policy = "stop", .start_s = 1, .monitor_s = 1
#define SBD_ALONE .watchdog_s = 10, .no_switch = true

static const struct plan switched = {QUICK}, with_clone = {QUICK, .clone = true};
static const struct plan with_db = {QUICK, .promotable = true}, with_guest = {QUICK, .guest = true};
static const struct plan with_remote = {QUICK, .remote = true}, with_move = {QUICK, .migration = true};
static const struct plan sbd = {QUICK, SBD_ALONE}, sbd_db = {QUICK, SBD_ALONE, .promotable = true};
static const struct plan sbd_clone = {QUICK, SBD_ALONE, .clone = true};
static const struct plan sbd_remote = {QUICK, SBD_ALONE, .remote = true};
static const struct plan sbd_guest = {QUICK, SBD_ALONE, .guest = true};

struct wait {
    void (*enter)(struct host *h);
    bool (*lasts)(struct host *h); /* NULL: it may have ended when the unrelated service is back */
    unsigned upstream_s;           /* for so long upstream's controller would wait too */
    void (*end)(struct host *h);   /* what the usual repair does not undo, or NULL */
};

/* ---- steps ---- */

static void place(struct world *c, const char *rsc, const char *node)
{
    admin_prefer(dc_of(c), rsc, node, "1000");
    seconds(c, 40);
}

static void set_option(struct world *c, const char *name, const char *value)
{
    admin_option(dc_of(c), name, value);
    seconds(c, 10);
}

static void set_timeout(struct world *c, const char *rsc, const char *task, const char *timeout)
{
    g_autofree char *xml = g_strdup_printf("<primitive id='%s'><operations><op id='%s-%s-0s' name='%s' "
                                           "interval='0s' timeout='%s'/></operations></primitive>",
                                           rsc, rsc, task, task, timeout);

    admin_modify(dc_of(c), "resources", xml);
    seconds(c, 10);
}

/* The next call of that task on that host takes so long, whatever its timeout is. */
static void slow_down(struct host *h, const char *rsc, const char *task, unsigned s)
{
    service_find(h, rsc)->next_call = (struct next_call){.task = task, .seconds = s};
}

static void stop_stack(struct host *h)
{
    host_stop_stack(h);
    seconds(h->cluster, 30);
}

static void stop_in_maintenance(struct host *h, void (*stop)(struct host *h))
{
    set_option(h->cluster, "maintenance-mode", "true");
    stop(h);
    seconds(h->cluster, 30);
    set_option(h->cluster, "maintenance-mode", "false");
    seconds(h->cluster, 60);
}

/* Only the claim still says that single1 runs on that stopped host. */
static void leave_only_a_claim(struct host *h)
{
    admin_meta(dc_of(h->cluster), "single1", "is-managed", "false");
    seconds(h->cluster, 10);
    stop_stack(h);
    admin_delete_operations(dc_of(h->cluster), "single1");
    seconds(h->cluster, 10);
    admin_meta(dc_of(h->cluster), "single1", "is-managed", "true");
    seconds(h->cluster, 40);
}

static bool stays(struct host *h)
{
    return host_of(h->cluster, "single1") == h;
}

/* ---- claims ---- */

/* The probe finds a systemd unit that is activating, and gets no result. */
static void lose_probe(struct host *h)
{
    set_timeout(h->cluster, "single1", "start", "600s");
    service_find(h, "single1")->next_call = (struct next_call){.task = "monitor", .stays_pending = true};
    admin_refresh_some(dc_of(h->cluster), h->name, "single1");
    seconds(h->cluster, 3);
}

/* The executor has queued the probe behind a notification that takes minutes. */
static void queue_probe(struct host *h)
{
    admin_modify(dc_of(h->cluster), "resources",
                 "<clone id='store-clone'><meta_attributes id='store-meta'>"
                 "<nvpair id='store-notifies' name='notify' value='true'/></meta_attributes></clone>");
    set_timeout(h->cluster, "store", "notify", "600s");
    seconds(h->cluster, 30);
    slow_down(h, "store", "monitor", 200);
    admin_refresh_some(dc_of(h->cluster), h->name, "store");
    seconds(h->cluster, 3);
}

static bool instance_is_spared(struct host *h)
{
    return service_active(service_find(h, "store")) && !has_logged(h->cluster, "did not send %s result");
}

static void lack_device(struct host *h)
{
    g_autofree char *targets = NULL;

    h->cluster->fence->devices[0].unwired = 1U << h->index;
    targets = fence_device_targets(h->cluster, &h->cluster->fence->devices[0]);
    admin_parameter(dc_of(h->cluster), "Fencing", "pcmk_host_list", targets);
    seconds(h->cluster, 10);
    leave_only_a_claim(h);
}

static void claim_in_maintenance(struct host *h)
{
    admin_node_attribute(dc_of(h->cluster), h->name, "maintenance", "true");
    leave_only_a_claim(h);
}

static void end_maintenance(struct host *h)
{
    admin_node_attribute(dc_of(h->cluster), h->name, "maintenance", "false");
}

static void claim_on_pending_node(struct host *h)
{
    h->keeps_corosync = true;
    leave_only_a_claim(h);
}

/* The probe for the claim is slow, and the stop of what is ordered after the resource waits for it. */
static void probe_before_stops(struct host *h)
{
    admin_create(dc_of(h->cluster), "after");
    admin_modify(dc_of(h->cluster), "constraints",
                 "<constraints><rsc_order id='then-after' first='single1' then='after'/></constraints>");
    seconds(h->cluster, 30);
    slow_down(h, "single1", "monitor", 18);
    admin_refresh_some(dc_of(h->cluster), h->name, "single1");
    seconds(h->cluster, 1);
}

/* ---- an earlier DC, executor or controller ---- */

static bool is_starting(struct host *h)
{
    return service_find(h, "single1")->state == SERVICE_STARTING;
}

static void begin_slow_start(struct host *h)
{
    set_timeout(h->cluster, "single1", "start", "600s");
    slow_down(h, "single1", "start", 300);
    service_die(h, "single1");
    for (unsigned i = 0; i < 30 && !is_starting(h); i++) {
        seconds(h->cluster, 1);
    }
}

static void lose_dc(struct world *c)
{
    host_power_off(dc_of(c), "power fails");
    seconds(c, 40);
}

static void start_of_earlier_dc(struct host *h)
{
    begin_slow_start(h);
    lose_dc(h->cluster);
}

static void migration_of_earlier_dc(struct host *h)
{
    set_timeout(h->cluster, "single1", "migrate_to", "600s");
    slow_down(h, "single1", "migrate_to", 300);
    admin_prefer(dc_of(h->cluster), "single1", h->name, "-1000");
    seconds(h->cluster, 5);
    lose_dc(h->cluster);
}

static void agent_of_former_executor(struct host *h)
{
    begin_slow_start(h);
    daemon_kill(daemon_of(h, EXECD));
    seconds(h->cluster, 8);
}

static void lose_controller(struct host *h)
{
    daemon_kill(daemon_of(h, CONTROLD));
}

static void queue_fail_count(struct host *h)
{
    daemon_pause(daemon_of(dc_of(h->cluster), ATTRD), h->cluster->sim->now + 24 * SIM_SECOND);
    service_die(h, "single1");
    seconds(h->cluster, 11);
}

/* ---- promotions ---- */

static void promote_on(struct host *h)
{
    g_autofree char *xml = g_strdup_printf("<constraints><rsc_location id='promote-there' rsc='db-clone' "
                                           "role='Promoted' node='%s' score='1000'/></constraints>",
                                           h->name);

    admin_modify(dc_of(h->cluster), "constraints", xml);
    seconds(h->cluster, 60);
}

static bool stays_promoted(struct host *h)
{
    return host_of_promoted(h->cluster) == h;
}

static void keep_promoted(struct host *h)
{
    promote_on(h);
    admin_node_attribute(dc_of(h->cluster), h->name, "maintenance", "true");
    seconds(h->cluster, 10);
    admin_delete(dc_of(h->cluster), "//rsc_location[@id='promote-there']");
    seconds(h->cluster, 10);
}

/* A new node's first probe is slow. A promotion and that node's shutdown would wait for it. */
static void probe_before_promotion(struct host *h)
{
    slow_down(h, "db", "monitor", 18);
    admin_refresh_some(dc_of(h->cluster), h->name, "db");
    host_stop_stack(h);
    seconds(h->cluster, 1);
}

/* ---- remote and guest nodes ---- */

static struct host *use_guest(struct host *h)
{
    place(h->cluster, "vm", h->name);
    admin_prefer(dc_of(h->cluster), "single1", GUEST_NAME, "5000");
    seconds(h->cluster, 40);
    return host_find(h->cluster, GUEST_NAME);
}

static struct host *use_remote(struct host *h)
{
    place(h->cluster, REMOTE_NAME, h->name);
    admin_prefer(dc_of(h->cluster), "single1", REMOTE_NAME, "5000");
    seconds(h->cluster, 40);
    return host_find(h->cluster, REMOTE_NAME);
}

static bool stays_in_guest(struct host *h)
{
    return stays(host_find(h->cluster, GUEST_NAME));
}

static bool stays_on_remote(struct host *h)
{
    return stays(host_find(h->cluster, REMOTE_NAME));
}

/* The guest's fencing waits for the probe of its machine. */
static void probe_machine(struct host *h)
{
    use_guest(h);
    slow_down(h, "vm", "monitor", 18);
    admin_refresh(dc_of(h->cluster), h->name);
    seconds(h->cluster, 1);
}

/* The guest counts as down only when its machine's claim is settled. */
static void claim_machine(struct host *h)
{
    use_guest(h);
    admin_node_attribute(dc_of(h->cluster), h->name, "maintenance", "true");
    seconds(h->cluster, 10);
    stop_stack(h);
    admin_delete_operations(dc_of(h->cluster), "vm");
    seconds(h->cluster, 40);
}

/* Stops and probes on the remote node wait for its new connection. */
static void connect_again(struct host *h)
{
    use_remote(h);
    daemon_kill(daemon_of(h, CONTROLD));
    seconds(h->cluster, 4);
}

/* ---- sbd ---- */

static void leave_service(struct host *h)
{
    stop_in_maintenance(h, host_stop_stack);
}

static void leave_with_corosync(struct host *h)
{
    h->keeps_corosync = true;
    leave_service(h);
}

static void leave_promoted(struct host *h)
{
    promote_on(h);
    leave_service(h);
}

static void switch_off(struct host *h)
{
    stop_in_maintenance(h, host_shut_down);
}

static void leave_guest(struct host *h)
{
    use_guest(h);
    leave_service(h);
}

static void leave_remote(struct host *h)
{
    stop_in_maintenance(use_remote(h), remote_quit);
    seconds(h->cluster, 120); /* as upstream, each node first tries to connect */
}

static void kill_sbd(struct host *h)
{
    h->cluster->plan.boot_ms = 600 * 1000;
    sbd_kill(h);
    seconds(h->cluster, 40);
}

/* ---- the frame ---- */

static void switch_off_stopped(struct world *c)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (c->host[i].stays_on && c->host[i].power) {
            host_power_off(&c->host[i], "is switched off by the administrator");
        }
    }
}

static bool is_back(struct world *c, const char *rsc)
{
    const struct host *h = host_of(c, rsc);

    return h != NULL && service_find((struct host *)h, rsc)->state == SERVICE_STARTED;
}

static bool run(struct world *c, const struct wait *wait, bool loses_node)
{
    struct host *protected = not_dc(c), *unrelated = third(c, protected, dc_of(c));

    admin_modify(dc_of(c), "configuration",
                 "<configuration><rsc_defaults><meta_attributes id='sticky'>"
                 "<nvpair id='stickiness' name='resource-stickiness' value='100'/>"
                 "</meta_attributes></rsc_defaults></configuration>");
    admin_prefer(dc_of(c), "single2", unrelated->name, "1000");
    place(c, "single1", protected->name);
    wait->enter(protected);
    if (!expect(c, host_of(c, "single2") == unrelated, "the unrelated service was disturbed")) {
        return false;
    }
    if (loses_node) {
        host_power_off(unrelated, "power fails");
    } else {
        service_die(unrelated, "single2");
    }
    unsigned left_s = (loses_node ? NODE_BACK_S : SERVICE_BACK_S) + wait->upstream_s;

    for (; left_s > 0 && !is_back(c, "single2"); left_s--) {
        seconds(c, 1);
    }
    bool is_right = expect(c, is_back(c, "single2"), "the unrelated service waits") &&
                    expect(c, wait->lasts == NULL || wait->lasts(protected), "the rule's wait has ended");

    switch_off_stopped(c);
    if (wait->end != NULL) {
        wait->end(protected);
    }
    return is_right;
}

/* name, plan, the members of its struct wait, and the situation */
#define WAITS(ROW)                                                                                           \
    ROW(lost_probe, "lost-probe", switched, (lose_probe, NULL, PROBE_LOST_S),                                \
        "a claim's probe gets no result")                                                                    \
    ROW(queued_probe, "queued-probe", with_clone, (queue_probe, instance_is_spared, PROBE_LOST_S),           \
        "a claim's probe is queued")                                                                         \
    ROW(related_stops, "related-stops", switched, (probe_before_stops, stays, 18),                           \
        "a stop waits for a claim's probe")                                                                  \
    ROW(unfenceable_claim, "unfenceable-claim", switched, (lack_device, stays),                              \
        "a claimed node cannot be fenced")                                                                   \
    ROW(spared_claim, "spared-claim", switched, (claim_in_maintenance, stays, 0, end_maintenance),           \
        "a claimed node is off in maintenance")                                                              \
    ROW(pending_claim, "pending-claim", switched, (claim_on_pending_node, stays),                            \
        "a claimed node is pending")                                                                         \
    ROW(earlier_start, "earlier-start", switched, (start_of_earlier_dc, is_starting),                        \
        "an earlier DC's start is under way")                                                                \
    ROW(earlier_migration, "earlier-migration", with_move, (migration_of_earlier_dc, stays),                 \
        "an earlier DC's migration is under way")                                                            \
    ROW(former_agent, "former-agent", switched, (agent_of_former_executor, NULL, 20),                        \
        "a probe waits for a former executor's agent")                                                       \
    ROW(lost_controller, "lost-controller", switched, (lose_controller, stays),                              \
        "a member's controller is missing")                                                                  \
    ROW(fail_count, "fail-count", switched, (queue_fail_count, NULL, 13), "a fail count is queued")          \
    ROW(kept_promotion, "kept-promotion", with_db, (keep_promoted, stays_promoted, 0, end_maintenance),      \
        "a promoted instance is in maintenance")                                                             \
    ROW(first_probe, "first-probe", with_db, (probe_before_promotion, NULL, 18),                             \
        "a shutdown waits for a probe")                                                                      \
    ROW(machine_probe, "machine-probe", with_guest, (probe_machine, stays_in_guest, 18),                     \
        "a guest waits for a probe")                                                                         \
    ROW(machine_claim, "machine-claim", with_guest, (claim_machine, stays_in_guest, 0, end_maintenance),     \
        "a guest's machine is claimed on a spared node")                                                     \
    ROW(new_connection, "new-connection", with_remote, (connect_again, stays_on_remote),                     \
        "a connection is made again")                                                                        \
    ROW(left_service, "left-service", sbd_clone, (leave_service, stays), "a service was left running")       \
    ROW(left_member, "left-member", sbd, (leave_with_corosync, stays),                                       \
        "the same on a node that still runs corosync")                                                       \
    ROW(left_promoted, "left-promoted", sbd_db, (leave_promoted, stays_promoted),                            \
        "a promoted instance was left running")                                                              \
    ROW(left_guest, "left-guest", sbd_guest, (leave_guest, stays_in_guest), "a guest was left running")      \
    ROW(left_remote, "left-remote", sbd_remote, (leave_remote, stays_on_remote),                             \
        "a service was left on a remote node")                                                               \
    ROW(switched_off, "switched-off", sbd_clone, (switch_off), "a machine was shut down in maintenance")     \
    ROW(sbd_killed, "sbd-killed", sbd, (kill_sbd), "sbd was killed")

#define MEMBERS(...) __VA_ARGS__
#define FUNCTIONS(name, title, plan, members, situation)                                                     \
    static const struct wait name##_wait = {.enter = MEMBERS members};                                       \
    static bool name##_service(struct world *c)                                                              \
    {                                                                                                        \
        return run(c, &name##_wait, false);                                                                  \
    }                                                                                                        \
    static bool name##_node(struct world *c)                                                                 \
    {                                                                                                        \
        return run(c, &name##_wait, true);                                                                   \
    }
#define SCENARIOS(name, title, plan, members, situation)                                                     \
    {"waits/" title "-service", 1, 5, &(plan), name##_service, situation ", and a service dies"},            \
        {"waits/" title "-node", 1, 5, &(plan), name##_node, situation ", and a node is lost"},

WAITS(FUNCTIONS)

const struct scenario waits_scenarios[] = {WAITS(SCENARIOS){0}};
