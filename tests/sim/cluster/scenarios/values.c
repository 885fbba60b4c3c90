/* Scenarios in which the cluster forgets with which values a service runs, or that it runs at all. The
 * model's agent finds a service only by its address, and a start at a second one fails the run. */
#include "tests/sim/cluster/scenarios/common.h"

#include "lib/common/text.h"

static const struct plan with_remote = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true};

static void set_maintenance(struct world *c, bool on)
{
    admin_option(dc_of(c), "maintenance-mode", on ? "true" : "false");
    seconds(c, on ? 30 : 90);
}

static bool runs_at(struct world *c, const char *rsc, const char *address)
{
    struct host *h = host_of(c, rsc);

    return expect(c, h != nullptr && same_text(service_find(h, rsc)->address, address),
                  "the service does not run at its new address");
}

static struct host *remote_node(struct world *c)
{
    return &c->host[c->n];
}

/* ---- changed values ---- */

static bool changed_after_a_refresh(struct world *c)
{
    admin_refresh(dc_of(c), host_of(c, "single1")->name);
    seconds(c, 30);
    admin_parameter(dc_of(c), "single1", "address", "new");
    seconds(c, 60);
    return runs_at(c, "single1", "new");
}

static bool change_and_forget(struct world *c, void (*forget)(struct host *h))
{
    set_maintenance(c, true);
    admin_parameter(dc_of(c), "single1", "address", "new");
    seconds(c, 10);
    forget(host_of(c, "single1"));
    seconds(c, 60);
    set_maintenance(c, false);
    return runs_at(c, "single1", "new") && reached(c, "with the values of an earlier start");
}

static void refresh(struct host *h)
{
    admin_refresh(dc_of(h->cluster), h->name);
}

static void end_controller(struct host *h)
{
    daemon_kill(daemon_of(host_is_remote(h) ? remote_router(h) : h, CONTROLD));
}

static void end_executor(struct host *h)
{
    daemon_kill(daemon_of(h, EXECD));
}

static bool changed_and_refreshed(struct world *c)
{
    return change_and_forget(c, refresh);
}

static bool changed_and_executor_ends(struct world *c)
{
    return change_and_forget(c, end_executor);
}

static bool changed_on_a_remote_node(struct world *c)
{
    return fetch(c, remote_node(c)) && change_and_forget(c, refresh);
}

static bool changed_after_a_live_migration(struct world *c)
{
    if (!move(c, third(c, host_of(c, "single1"), nullptr))) {
        return false;
    }
    seconds(c, 60);
    return change_and_forget(c, refresh);
}

static const struct plan moving_slowly = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15};

/* No migrate_from follows, so the target's executor never gets the old address. */
static bool changed_during_a_live_migration(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    expect_fault(KNOWN("former-values"));
    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 5);
    admin_parameter(dc_of(c), "single1", "address", "new");
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    refresh(source);
    refresh(target);
    seconds(c, 120);
    return true;
}

/* The target was probed with the first address. The service arrives with the second, and is stopped there. */
static bool changed_before_an_interrupted_migration(struct world *c)
{
    admin_parameter(dc_of(c), "single1", "address", "new");
    seconds(c, 60);
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 5);
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    seconds(c, 120);
    return runs_at(c, "single1", "new") &&
           expect(c, !service_active(service_find(target, "single1")), "the service runs on the target");
}

/* The values of the target's probe are still those of the service. */
static bool changed_during_an_interrupted_migration(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 5);
    admin_parameter(dc_of(c), "single1", "address", "new");
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    seconds(c, 120);
    return runs_at(c, "single1", "new");
}

/* ---- deleted resources ---- */

/* The maintenance only holds the stop back until the history is lost. */
static bool delete_and_forget(struct world *c, struct host *h, void (*forget)(struct host *h))
{
    admin_move(dc_of(c), "single1",
               h->name); /* it is configured, so its values must not count as left over */
    admin_extra(dc_of(c), true);
    admin_move(dc_of(c), "extra", h->name);
    seconds(c, 90);
    if (!expect(c, host_of(c, "extra") == h, "the service is not where it should be")) {
        return false;
    }
    set_maintenance(c, true);
    admin_delete(dc_of(c), "//rsc_location[@rsc='extra']");
    admin_extra(dc_of(c), false);
    seconds(c, 30);
    forget(h);
    seconds(c, 60);
    set_maintenance(c, false);
    return true;
}

static bool is_stopped_as_an_orphan(struct world *c)
{
    return expect(c, host_of(c, "extra") == nullptr, "the deleted service still runs") &&
           reached(c, "although the cluster has not asked about it");
}

static bool deleted_on_the_dc(struct world *c)
{
    return delete_and_forget(c, dc_of(c), end_controller) && is_stopped_as_an_orphan(c);
}

static bool deleted_and_executor_ends(struct world *c)
{
    return delete_and_forget(c, not_dc(c), end_executor) && is_stopped_as_an_orphan(c);
}

static bool deleted_on_a_remote_node(struct world *c)
{
    return delete_and_forget(c, remote_node(c), end_controller) &&
           expect(c, host_of(c, "extra") == nullptr, "the deleted service still runs");
}

/* The move is asked for as soon as the next host has connected, so the DC does not rest in between. */
static void end_controller_and_move(struct host *remote)
{
    struct world *c = remote->cluster;
    struct host *former = remote_router(remote);

    admin_option(dc_of(c), "maintenance-mode", "false");
    host_power_off(former, "power fails");
    for (unsigned i = 0; i < 12000 && remote_router(remote) == nullptr; i++) {
        cluster_advance(c, 10 * SIM_MS);
    }
    admin_move(dc_of(c), remote->name, third(c, former, remote_router(remote))->name);
}

static bool deleted_and_connection_moves(struct world *c)
{
    expect_fault(KNOWN("deleted-on-moving-remote"));
    return delete_and_forget(c, remote_node(c), end_controller_and_move);
}

static void release_and_end_executor(struct host *h)
{
    refresh(h);
    seconds(h->cluster, 30);
    end_executor(h);
}

static bool released_by_a_cleanup(struct world *c)
{
    struct host *h = not_dc(c);

    return delete_and_forget(c, h, release_and_end_executor) &&
           expect(c, host_of(c, "extra") == h, "the released service was stopped");
}

/* The cleanup comes before the executor has reported the service, so no history names it. */
static void end_executor_and_clean_up(struct host *h)
{
    end_executor(h);
    seconds(h->cluster, 2);
    admin_reprobe(h, h);
}

static bool released_before_the_report(struct world *c)
{
    struct host *h = not_dc(c);

    return delete_and_forget(c, h, end_executor_and_clean_up) &&
           expect(c, host_of(c, "extra") == h, "the released service was stopped") &&
           expect(c, !has_logged(c, "although the cluster has not asked"), "the report came first");
}

const struct scenario values_scenarios[] = {
    {"values/changed-after-refresh", 1, 3, &plain, changed_after_a_refresh,
     "a service is refreshed, and gets another address later"},
    {"values/changed-and-refreshed", 1, 3, &plain, changed_and_refreshed,
     "an address changes in maintenance, and the service is refreshed"},
    {"values/changed-executor-ends", 1, 3, &plain, changed_and_executor_ends,
     "an address changes in maintenance, and the executor is replaced"},
    {"values/changed-remote", 1, 3, &with_remote, changed_on_a_remote_node,
     "an address changes on a remote node, which is refreshed"},
    {"values/changed-after-migration", 1, 3, &moving, changed_after_a_live_migration,
     "the address of a service changes that has arrived by live migration"},
    {"values/changed-during-migration", 1, 3, &moving_slowly, changed_during_a_live_migration,
     "the target of a live migration misses a service whose address has changed on the way"},
    {"values/changed-before-migration", 1, 3, &moving_slowly, changed_before_an_interrupted_migration,
     "an address changes, and a later live migration is interrupted"},
    {"values/changed-on-the-way", 1, 3, &moving_slowly, changed_during_an_interrupted_migration,
     "an address changes during a live migration, whose target has the history of the former one"},
    {"values/deleted-controller-ends", 1, 3, &plain, deleted_on_the_dc,
     "a resource is deleted, and its controller ends before the stop"},
    {"values/deleted-executor-ends", 1, 3, &plain, deleted_and_executor_ends,
     "a resource is deleted, and its executor ends before the stop"},
    {"values/deleted-remote", 1, 3, &with_remote, deleted_on_a_remote_node,
     "a resource of a remote node is deleted, and the connection's host is replaced before the stop"},
    {"values/deleted-remote-moves", 1, 3, &with_remote, deleted_and_connection_moves,
     "the connection then migrates before the DC is idle, so the deleted service runs on"},
    {"values/released", 1, 3, &plain, released_by_a_cleanup,
     "a deleted resource that was cleaned up keeps running when the executor is replaced"},
    {"values/released-early", 1, 3, &plain, released_before_the_report,
     "a cleanup of the node releases a deleted resource that the executor has not reported yet"},
    {0},
};
