/* Scenarios of resources that fail, or are refreshed, cleaned up or removed. */
#include "tests/sim/cluster/scenarios/common.h"

/* Services that take long to start. */
static const struct plan slow = {.fencing = true, .singles = 2, .no_quorum_policy = "stop", .start_s = 15};

/* Failures expire after a minute. */
static const struct plan forgiving = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .start_s = 15, .failure_timeout = true};

static const struct plan forgiving_far = {.fencing = true,
                                          .singles = 1,
                                          .no_quorum_policy = "stop",
                                          .start_s = 15,
                                          .failure_timeout = true,
                                          .remote = true};

static const struct plan slow_far = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .start_s = 15, .remote = true};

static const struct plan with_ticket = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .ticket = true};

/* A cleanup of a removed resource that failed to stop says that the administrator has dealt with it. */
static bool removed_and_cleaned_up(struct world *c)
{
    struct host *h;

    admin_extra(dc_of(c), true);
    seconds(c, 60);
    h = host_of(c, "extra");
    c->chaos = true;
    c->plan.stop_fails = 1000;
    admin_extra(dc_of(c), false);
    seconds(c, 60);
    c->chaos = false;
    if (!expect(c, h != NULL && h->stop_failed_at > 0, "the resource did not fail to stop")) {
        return false;
    }
    admin_cleanup(c, dc_of(c));
    seconds(c, 60);
    return expect(c, service_active(service_find(h, "extra")),
                  "the resource was stopped after its cleanup") &&
           expect(c, !crmd_has_claim(controld_core(dc_of(c)), "extra", h->name, false), "its claim is left");
}

/* Nobody probes a removed resource whose history has no operations, so no result would release its claim. */
static bool removed_with_an_empty_history(struct world *c)
{
    struct host *dc = dc_of(c), *h;

    admin_extra(dc, true);
    seconds(c, 60);
    h = host_of(c, "extra");
    admin_option(dc, "maintenance-mode", "true");
    seconds(c, 30);
    admin_extra(dc, false);
    seconds(c, 30);
    if (!expect(c, h != NULL && crmd_has_claim(controld_core(dc), "extra", h->name, false),
                "there is no claim")) {
        return false;
    }
    h->history_lost_at = h->extra_released_at = c->sim->now;
    admin_delete_operations(dc, "extra");
    admin_option(dc, "maintenance-mode", "false");
    seconds(c, 60);
    return expect(c, !crmd_has_claim(controld_core(dc), "extra", h->name, false), "the claim is left") &&
           reached(c, "Dropping the claim");
}

static const struct plan ordered_unfenced = {
    .singles = 1, .group = true, .ordering = true, .no_quorum_policy = "stop"};

/* The first member of the group fails to stop. Then the second is found running, and single1 is disabled. */
static bool failed_stop_blocks_a_recovery(struct world *c)
{
    struct host *dc = dc_of(c), *h = host_of(c, "ip");

    admin_meta(dc, "server", "is-managed", "false");
    seconds(c, 10);
    service_set_by_hand(h, "server", SERVICE_STOPPED);
    seconds(c, 30);
    agent_file_set(h, "ip", AGENT_NOT_EXECUTABLE);
    seconds(c, 30);
    agent_files_repair(c, "ip");
    admin_option(dc, "maintenance-mode", "true");
    seconds(c, 10);
    service_set_by_hand(h, "server", SERVICE_STARTED);
    admin_refresh_some(dc, h->name, "server");
    admin_meta(dc, "server", "is-managed", "true");
    admin_role(dc, "single1", "Stopped");
    seconds(c, 30);
    admin_option(dc, "maintenance-mode", "false");
    seconds(c, 60);
    return expect(c, host_of(c, "single1") != NULL, "the service was stopped beneath the blocked member");
}

/* No agent is named for it, so each probe failed, was not recorded, and was asked for again at once. */
static bool resource_without_agent(struct world *c)
{
    uint64_t before;

    admin_role(dc_of(c), "incomplete", "Stopped");
    before = c->scheduler_runs;
    seconds(c, 60);
    return expect(c, c->scheduler_runs < before + 5, "the scheduler is asked again and again");
}

/* By the DC's clock its failure had expired when it was recorded, so that the service was probed again. */
static bool probe_fails_in_the_past(struct world *c)
{
    struct host *h = host_of(c, "single1");
    uint64_t before;

    h->wall_offset -= 900;
    c->plan.monitor_fails = 1000;
    c->chaos = true;
    admin_refresh(dc_of(c), h->name);
    seconds(c, 20);
    before = c->scheduler_runs;
    seconds(c, 60);
    c->chaos = false;
    return expect(c, c->scheduler_runs < before + 30, "the scheduler is asked again and again");
}

static bool probe_fails_in_the_past_of_a_remote_node(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == remote, "the service did not move") &&
           probe_fails_in_the_past(c);
}

/* The service is started on a host whose own clock is right, while all other clocks are an hour ahead. They
 * are corrected, and then the service dies: its failure must count as newer than its monitor's success. */
static bool fails_after_clocks_were_ahead(struct world *c, struct host *h)
{
    admin_role(dc_of(c), "single1", "Stopped");
    admin_move(dc_of(c), "single1", h->name);
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        c->host[i].wall_offset = &c->host[i] == h ? 0 : 3600;
    }
    admin_role(dc_of(c), "single1", "Started");
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        c->host[i].wall_offset = 0;
    }
    admin_move(dc_of(c), "single2", h->name); /* a request by the corrected clock */
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == h && host_of(c, "single2") == h, "the services did not move")) {
        return false;
    }
    service_die(h, "single1");
    seconds(c, 60);
    return expect(c, service_find(h, "single1")->state == SERVICE_STARTED, "the service was not recovered");
}

/* Both results of its monitor have one call id, and the failure has the earlier time. */
static bool fails_after_all_clocks_went_back(struct world *c)
{
    static const long long steps[] = {-3600, 3600, -365 * 86400, 365 * 86400};

    for (size_t k = 0; k < G_N_ELEMENTS(steps); k++) {
        struct host *h = host_of(c, "single1");

        for (unsigned i = 0; i < c->n; i++) {
            c->host[i].wall_offset += steps[k];
        }
        service_die(h, "single1");
        seconds(c, 60);
        h = host_of(c, "single1");
        if (!expect(c, h != NULL && service_find(h, "single1")->state == SERVICE_STARTED,
                    "the service was not recovered")) {
            return false;
        }
    }
    return true;
}

static bool dc_was_ahead(struct world *c)
{
    admin_move(dc_of(c), "single2", dc_of(c)->name);
    return fails_after_clocks_were_ahead(c, not_dc(c));
}

static bool host_of_a_connection_was_ahead(struct world *c)
{
    admin_move(dc_of(c), "single2", dc_of(c)->name);
    return fails_after_clocks_were_ahead(c, host_find(c, REMOTE_NAME));
}

/* The executor did not know it any more when its agent's metadata had been read: the controller gave up. */
static bool refreshed_before_it_starts(struct world *c)
{
    struct host *h = host_of(c, "single1");
    unsigned life = daemon_of(h, CONTROLD)->life;

    for (unsigned ms = 20; ms <= 200; ms += 20) {
        admin_role(h, "single1", "Stopped");
        seconds(c, 20);
        admin_role(h, "single1", "Started");
        cluster_advance(c, ms * SIM_MS);
        admin_refresh(h, h->name);
        seconds(c, 20);
    }
    return expect(c, daemon_of(h, CONTROLD)->life == life, "the controller ended");
}

/* What is granted outlives the DC, and what is revoked stops. */
static bool ticket_comes_and_goes(struct world *c)
{
    if (!expect(c, host_of(c, "single2") == NULL, "the service runs without its ticket")) {
        return false;
    }
    admin_ticket(dc_of(c), true);
    seconds(c, 60);
    host_power_off(dc_of(c), "power fails");
    seconds(c, 120);
    if (!expect(c, host_of(c, "single2") != NULL, "the service does not run with its ticket")) {
        return false;
    }
    admin_ticket(dc_of(c), false);
    seconds(c, 60);
    return expect(c, host_of(c, "single2") == NULL, "the service runs though its ticket was revoked");
}

static const struct plan demoting = {
    .fencing = true,
    .promotable = true,
    .failures_demote = true,
    .singles = 1,
    .no_quorum_policy = "stop",
};

static bool promoted_instance_fails(struct world *c)
{
    struct host *h = host_of_promoted(c);

    service_set_by_hand(h, "db", SERVICE_STARTED);
    seconds(c, 60);
    return expect(c, host_of_promoted(c) == h, "the instance was not promoted again") &&
           expect(c, execd_monitors(h, "db"), "it is not monitored any more");
}

/* The controller asks for the stop with the old address, which would miss the half-started service. */
static bool start_with_new_address_fails(struct world *c)
{
    admin_role(dc_of(c), "single1", "Stopped");
    seconds(c, 10);
    admin_parameter(dc_of(c), "single1", "address", "old");
    admin_role(dc_of(c), "single1", "Started");
    seconds(c, 30);
    struct host *h = host_of(c, "single1");

    c->chaos = true;
    c->plan.start_fails = 1000;
    admin_parameter(dc_of(c), "single1", "address", "new");
    seconds(c, 10);
    c->chaos = false;
    for (unsigned i = 0; i < 20000 && service_find(h, "single1")->state == SERVICE_STARTING; i++) {
        cluster_advance(c, SIM_MS);
    }
    if (!expect(c, service_find(h, "single1")->state == SERVICE_FAILED,
                "the start has left nothing behind")) {
        return false;
    }
    seconds(c, 60);
    return true;
}

/* Its start was sent although the stop before it had failed. */
static bool stop_fails_with_the_highest_priority(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    admin_meta(dc, "single1", "priority", "INFINITY");
    fetch(c, h);
    c->chaos = true;
    c->plan.stop_fails = 1000;
    admin_move(dc, "single1", dc->name);
    seconds(c, 10);
    c->chaos = false;
    return fetch(c, dc) && expect(c, h->fencings > 0, "the stop has not failed");
}

/* [infinite-priority] */
static bool fencing_fails_with_the_highest_priority(struct world *c)
{
    struct host *h = not_dc(c);

    admin_meta(dc_of(c), "single1", "priority", "INFINITY");
    fetch(c, h);
    c->chaos = true;
    c->plan.fence_fails = 100;
    host_power_off(h, "power fails");
    seconds(c, 30);
    c->chaos = false;
    return reached(c, "Fencing operation %d for %s failed") &&
           expect(c, host_of(c, "single1") == NULL, "the service has started without a fencing");
}

/* ---- a failure that has been recovered ---- */

static const struct plan slow_promotable = {
    .fencing = true, .promotable = true, .start_s = 10, .no_quorum_policy = "stop"};

static struct host *fail_promoted_until_it_starts(struct world *c)
{
    struct host *h = host_of_promoted(c);

    service_die(h, "db");
    for (unsigned waited = 0; waited < 60 && !service_active(service_find(h, "db")); waited++) {
        seconds(c, 1);
    }
    return h;
}

/* The decision at the end would restart the instance, if the old failure counted again. */
static bool stays_unpromoted(struct world *c, struct host *h)
{
    bool runs = true;

    for (unsigned tenths = 0; tenths < 1200; tenths++) {
        cluster_advance(c, 100 * SIM_MS);
        runs = runs && service_active(service_find(h, "db"));
        if (tenths == 900) {
            admin_option(h, "any-change", "1");
        }
    }
    expect(c, host_of_promoted(c) == nullptr, "an instance is promoted");
    admin_role(h, "db", "Started");
    return expect(c, runs, "the recovered instance was restarted");
}

static bool is_demoted_after_a_recovery(struct world *c)
{
    struct host *h = fail_promoted_until_it_starts(c);

    seconds(c, 60);
    expect(c, host_of_promoted(c) == h, "the instance was not promoted again");
    admin_role(h, "db", "Unpromoted");
    return stays_unpromoted(c, h);
}

/* The DC has claimed the promotion that would end the recovery, and its controller dies during the start. */
static bool claim_is_probed_after_a_recovery(struct world *c)
{
    struct host *h = fail_promoted_until_it_starts(c);

    admin_role(h, "db", "Unpromoted");
    seconds(c, 1);
    daemon_kill(daemon_of(dc_of(c), CONTROLD));
    return stays_unpromoted(c, h);
}

/* The check of an idle DC finds a cancellation that is planned again. */
static bool failure_is_followed_by_maintenance(struct world *c)
{
    struct host *h = host_of(c, "single1");

    admin_meta(dc_of(c), "single1", "is-managed", "false");
    seconds(c, 10);
    service_die(h, "single1");
    seconds(c, 30);
    admin_option(dc_of(c), "maintenance-mode", "true");
    seconds(c, 30);
    expect(c, !execd_monitors(h, "single1"), "the monitor goes on in maintenance");
    admin_option(dc_of(c), "maintenance-mode", "false");
    admin_meta(dc_of(c), "single1", "is-managed", "true");
    return !c->sim->failed;
}

/* The same for a monitor that is cancelled because of its role. */
static bool role_is_changed_by_hand(struct world *c)
{
    struct host *h = host_of_promoted(c);

    admin_meta(dc_of(c), "db", "is-managed", "false");
    seconds(c, 10);
    service_set_by_hand(h, "db", SERVICE_STOPPED);
    seconds(c, 30);
    service_set_by_hand(third(c, h, nullptr), "db", SERVICE_PROMOTED);
    seconds(c, 60);
    admin_meta(dc_of(c), "db", "is-managed", "true");
    return !c->sim->failed;
}

const struct scenario resources_scenarios[] = {
    {"resources/removed-stop-failed", 26, 3, &unfenced, removed_and_cleaned_up,
     "a removed resource that failed to stop is cleaned up"},
    {"resources/removed-empty-history", 1, 3, &plain, removed_with_an_empty_history,
     "the history of a removed resource is there, but has no operations"},
    {"resources/failed-stop-blocks", 1, 3, &ordered_unfenced, failed_stop_blocks_a_recovery,
     "without fencing, a failed stop in a group holds back the stop of what the group needs"},
    {"resources/no-agent", 30, 3, &plain, resource_without_agent, "a resource names no agent"},
    {"resources/probe-clock-behind", 31, 3, &forgiving, probe_fails_in_the_past,
     "a probe fails on a node whose clock is behind"},
    {"resources/remote-probe-clock-behind", 32, 3, &forgiving_far, probe_fails_in_the_past_of_a_remote_node,
     "a probe fails on a remote node whose clock is behind"},
    {"resources/all-clocks-step", 36, 3, &plain, fails_after_all_clocks_went_back,
     "a service fails after all clocks were stepped by an hour or a year"},
    {"resources/dc-clock-corrected", 34, 3, &slow, dc_was_ahead,
     "a service fails after the DC's fast clock was corrected"},
    {"resources/remote-host-clock-corrected", 35, 3, &slow_far, host_of_a_connection_was_ahead,
     "a service on a remote node fails after the fast clock of the connection's host was corrected"},
    {"resources/refresh-before-start", 33, 3, &plain, refreshed_before_it_starts,
     "a resource is refreshed when it is about to start"},
    {"resources/promoted-again", 3, 3, &demoting, promoted_instance_fails,
     "an instance with on-fail=demote is demoted and promoted again"},
    {"resources/new-address-fails", 1, 3, &slow, start_with_new_address_fails,
     "a start with a changed address fails halfway"},
    {"resources/priority-stop-fails", 1, 3, &slow, stop_fails_with_the_highest_priority,
     "a service with priority=INFINITY waits for the fencing after its failed stop"},
    {"resources/priority-fencing-fails", 1, 3, &slow, fencing_fails_with_the_highest_priority,
     "a service with priority=INFINITY does not start after a failed fencing"},
    {"resources/ticket", 41, 3, &with_ticket, ticket_comes_and_goes, "a ticket is granted and revoked"},
    {"resources/demoted-after-recovery", 1, 3, &slow_promotable, is_demoted_after_a_recovery,
     "an instance that has recovered from a failure is not restarted after its demotion"},
    {"resources/probed-after-recovery", 1, 3, &slow_promotable, claim_is_probed_after_a_recovery,
     "nor after the probe for a claimed promotion"},
    {"resources/role-changed-by-hand", 1, 3, &slow_promotable, role_is_changed_by_hand,
     "a monitor that has found the other role is cancelled once"},
    {"resources/failed-in-maintenance", 1, 3, &plain, failure_is_followed_by_maintenance,
     "a monitor that has failed is cancelled once in maintenance"},
    {0},
};
