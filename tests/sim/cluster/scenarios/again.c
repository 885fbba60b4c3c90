/* Work that upstream leaves to cluster-recheck-interval. The check of an idle DC applies to each case too. */
#include "tests/sim/cluster/claims.h"
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/shapes.h"

static const struct plan ordered = {.fencing = true,
                                    .singles = 1,
                                    .group = true,
                                    .ordering = true,
                                    .no_quorum_policy = "stop",
                                    .boot_ms = 60000};

static const struct plan patient_remote_unfenced = {
    .singles = 1, .no_quorum_policy = "stop", .remote = true, .reconnect_s = 20};

static const struct plan with_guest = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .guest = true};

static const struct plan moving_and_reloading = {.fencing = true,
                                                 .singles = 1,
                                                 .migration = true,
                                                 .reloads = true,
                                                 .no_quorum_policy = "stop",
                                                 .start_s = 15};

static bool node_is_lost_in_maintenance(struct world *c)
{
    struct host *h = not_dc(c);
    g_autofree char *maintenance =
        g_strdup_printf("<node id='%s'><instance_attributes id='away'>"
                        "<nvpair id='away-maintenance' name='maintenance' value='true'/>"
                        "</instance_attributes></node>",
                        h->uuid);

    admin_option(dc_of(c), "stonith-action", "off");
    admin_prefer(dc_of(c), "single1", h->name, "1000");
    seconds(c, 60);
    expect(c, host_of(c, "single1") == h, "the service has not moved");
    admin_modify(dc_of(c), "nodes", maintenance);
    seconds(c, 10);
    host_power_off(h, "power fails");
    seconds(c, 60);
    expect(c, host_of(c, "single1") != nullptr, "the service stays down");
    admin_modify(dc_of(c), "nodes", "<nvpair id='away-maintenance' value='false'/>");
    return !c->sim->failed;
}

/* The group is ordered after single1, and runs on another node. The fenced node is still a member. */
static bool node_of_unmanaged_is_fenced(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    admin_move(dc, "web", dc->name);
    fetch(c, h);
    admin_meta(dc, "single1", "is-managed", "false");
    seconds(c, 10);
    admin_attribute(h, "terminate", "true");
    seconds(c, 45);
    expect(c, host_of(c, "server") == nullptr, "the group runs without what it is ordered after");
    admin_meta(dc, "single1", "is-managed", "true");
    return !c->sim->failed;
}

/* The paused scheduler keeps the guest from being probed before the fencing. */
static bool host_of_unprobed_guest_is_fenced(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(dc_of(c), "single1", dc_of(c)->name);
    admin_prefer(dc_of(c), "vm", h->name, "100");
    admin_option(dc_of(c), "stonith-action", "off");
    seconds(c, 30);
    daemon_pause(daemon_of(dc_of(c), SCHEDULERD), c->sim->now + 10 * SIM_SECOND);
    admin_reprobe(dc_of(c), host_find(c, GUEST_NAME));
    seconds(c, 1);
    admin_attribute(h, "terminate", "true");
    seconds(c, 60);
    const xmlNode *status = xml_first(based_cib(dc_of(c)), "status");
    const xmlNode *lrm = xml_first(xml_find(status, "node_state", "uname", GUEST_NAME), "lrm");

    return expect(c, c->fencings > 0, "the host was not fenced") &&
           expect(c, xml_find(xml_first(lrm, "lrm_resources"), "lrm_resource", "id", "single1") != nullptr,
                  "the guest was not probed");
}

/* A decision after the connection's stop would start a second copy. */
static bool executor_crashes_without_fencing(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_prefer(dc_of(c), "single1", REMOTE_NAME, "1000");
    admin_option(dc_of(c), "transition-delay", "2s"); /* a late fail count would cause a decision */
    seconds(c, 60);
    expect(c, host_of(c, "single1") == remote, "the service has not moved");
    daemon_kill(daemon_of(remote, EXECD));
    for (unsigned second = 0; second < 90; second++) {
        seconds(c, 1);
        for (unsigned i = 0; i < c->n; i++) {
            const struct service *copy = service_find(&c->host[i], "single1");

            if (!expect(c, copy == nullptr || copy->state == SERVICE_STOPPED, "a second copy has started")) {
                return false;
            }
        }
    }
    return expect(c, execd_monitors(remote, "single1"), "the service is not monitored again");
}

static bool fencing_fails_too_often(struct world *c)
{
    struct host *h = not_dc(c);

    admin_prefer(dc_of(c), "single1", h->name, "1000");
    seconds(c, 60);
    c->chaos = true;
    c->plan.fence_fails = 100;
    host_power_off(h, "power fails");
    for (unsigned waited = 0; waited < 600 && !has_logged(c, "giving up"); waited++) {
        seconds(c, 1);
    }
    c->chaos = false;
    seconds(c, 10);
    expect(c, host_of(c, "single1") == nullptr, "the service has started before the pause was over");
    seconds(c, 90);
    return reached(c, "giving up") && expect(c, host_of(c, "single1") != nullptr, "the service stays down");
}

/* The delay lets the change come before the recovery. */
static bool parameter_changes_after_a_failure(struct world *c)
{
    admin_option(dc_of(c), "transition-delay", "20s");
    seconds(c, 30);
    service_die(host_of(c, "single1"), "single1");
    seconds(c, 15);
    admin_parameter(dc_of(c), "single1", "level", "2");
    seconds(c, 120);
    admin_option(dc_of(c), "transition-delay", "0");
    return true;
}

/* ---- a unique clone of three instances becomes an anonymous one of two ---- */

static const struct plan reshaped = {.fencing = true, .shapes = true, .no_quorum_policy = "stop"};

static void reshape(struct world *c, enum cloning cloning)
{
    admin_reshape(dc_of(c), (struct shape){.cloning = cloning});
}

static void stop_and_refresh(struct host *h)
{
    static const char *const instances[] = {"app:0", "app:1", "app:2"};

    for (size_t i = 0; i < G_N_ELEMENTS(instances); i++) {
        if (service_active(service_find(h, instances[i]))) {
            service_set_by_hand(h, instances[i], SERVICE_STOPPED);
            admin_refresh_some(dc_of(h->cluster), h->name, instances[i]);
        }
    }
}

/* The three probes then have one name, and the claims have several. */
static bool claim_is_renamed(struct world *c)
{
    reshape(c, UNIQUE);
    seconds(c, 60);
    reshape(c, ANONYMOUS);
    admin_role(dc_of(c), "app", "Stopped");
    for (unsigned i = 0; i < c->n; i++) {
        stop_and_refresh(&c->host[i]);
    }
    seconds(c, 60);
    return expect(c, claims_at_rest(c) == nullptr, "a claim is left");
}

/* The scheduler reads the last node's history into an orphan, and probes no orphan. */
static bool claim_names_a_surplus_instance(struct world *c)
{
    struct host *last = &c->host[c->n - 1];

    reshape(c, UNIQUE);
    seconds(c, 60);
    admin_option(dc_of(c), "maintenance-mode", "true");
    reshape(c, ANONYMOUS);
    seconds(c, 10);
    stop_and_refresh(last);
    seconds(c, 60);
    admin_option(dc_of(c), "maintenance-mode", "false");
    seconds(c, 60);
    return expect(c, claims_at_rest(c) == nullptr, "a claim is left");
}

/* [reload-after-migration] The change interrupts the transition before the stop on the source. In the next
 * decision that stop displaces the reload. */
static bool parameter_changes_during_a_migration(struct world *c)
{
    struct host *target = third(c, host_of(c, "single1"), nullptr);

    move(c, target);
    admin_parameter(dc_of(c), "single1", "level", "2");
    seconds(c, 30);
    return reached(c, "Scheduling again: %s");
}

/* The loss interrupts the transition before migrate_from. */
static void lose_quorum_during_a_migration(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, nullptr);

    c->plan.move_s = 15;
    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 2);
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h != source && h != target) {
            host_power_off(h, "power fails");
        }
    }
    seconds(c, 60);
}

/* [migration-without-quorum] */
static bool quorum_is_lost_during_a_migration(struct world *c)
{
    lose_quorum_during_a_migration(c);
    return expect(c, host_of(c, "single1") == nullptr, "the service runs without quorum") &&
           reached(c, "Scheduling again: %s");
}

static const struct plan moving_or_frozen = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "freeze", .start_s = 15};

static bool cluster_freezes_during_a_migration(struct world *c)
{
    lose_quorum_during_a_migration(c);
    return expect(c, host_of(c, "single1") != nullptr, "the service has stopped") &&
           expect(c, !has_logged(c, "Scheduling again: %s"), "the DC has decided a second time");
}

static const struct plan with_remote = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true};

/* The stop leaves the entry of the monitor in the remote node's history. */
static bool node_is_fenced_after_a_stop_on_remote(struct world *c)
{
    struct host *dc = dc_of(c), *remote = &c->host[c->n];

    admin_move(dc, "single1", remote->name);
    seconds(c, 30);
    expect(c, host_of(c, "single1") == remote, "the service has not moved");
    admin_move(dc, "single1", dc->name);
    seconds(c, 30);
    host_power_off(third(c, dc, remote_router(remote)), "power fails");
    seconds(c, 60);
    return reached(c, "Fencing operation %d for %s passed") &&
           expect(c, !has_logged(c, "Deleting %s of remote node %s from the CIB: it is out of date"),
                  "a deletion has interrupted the recovery");
}

const struct scenario again_scenarios[] = {
    {"again/lost-in-maintenance", 1, 3, &plain, node_is_lost_in_maintenance,
     "the service of a node that is lost in maintenance starts after the fencing"},
    {"again/unmanaged-on-fenced-node", 1, 3, &ordered, node_of_unmanaged_is_fenced,
     "what is ordered after an unmanaged resource stops when that resource's node is fenced"},
    {"again/restarted-guest", 1, 3, &with_guest, host_of_unprobed_guest_is_fenced,
     "a guest node without a history is probed when it has started on another host"},
    {"again/not-without-fencing", 2, 3, &patient_remote_unfenced, executor_crashes_without_fencing,
     "without fencing, a service stays on a remote node whose daemon has only crashed"},
    {"again/fencing-given-up", 1, 3, &quick, fencing_fails_too_often,
     "a DC that has given up a fencing tries again after a pause"},
    {"again/change-after-failure", 1, 3, &plain, parameter_changes_after_a_failure,
     "a change of parameters erases a failure whose recovery had not begun"},
    {"again/reload-after-migration", 1, 3, &moving_and_reloading, parameter_changes_during_a_migration,
     "a parameter that changes during a live migration is reloaded on the target"},
    {"again/migration-without-quorum", 1, 4, &moving, quorum_is_lost_during_a_migration,
     "a service that arrives after the loss of quorum is stopped on the target"},
    {"again/not-when-frozen", 1, 4, &moving_or_frozen, cluster_freezes_during_a_migration,
     "with no-quorum-policy=freeze, a live migration ends without a second decision"},
    {"again/not-for-old-monitor", 1, 3, &with_remote, node_is_fenced_after_a_stop_on_remote,
     "a monitor that has ended on a remote node does not interrupt the recovery from a fencing"},
    {"again/claim-renamed", 1, 3, &reshaped, claim_is_renamed,
     "a renamed claim is released when its probe has run under another name"},
    {"again/claim-of-surplus-instance", 1, 3, &reshaped, claim_names_a_surplus_instance,
     "a probe releases the claim of an instance beyond clone-max"},
    {0},
};
