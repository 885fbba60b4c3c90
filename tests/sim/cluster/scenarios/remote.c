/* Scenarios of remote nodes, guest nodes and bundles. */
#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan with_remote = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true};

/* While there is chaos, fencing fails. */
static const struct plan with_remote_out_of_reach = {.fencing = true,
                                                     .singles = 1,
                                                     .no_quorum_policy = "stop",
                                                     .remote = true,
                                                     .remote_cuts = true,
                                                     .fence_fails = 100};

static const struct plan with_remote_unfenced = {.fencing = true,
                                                 .singles = 1,
                                                 .no_quorum_policy = "stop",
                                                 .remote = true,
                                                 .remote_cuts = true,
                                                 .remote_unfenced = true};

static const struct plan with_remote_first = {.singles = 1,
                                              .group = true,
                                              .ordering = true,
                                              .no_quorum_policy = "stop",
                                              .remote = true,
                                              .remote_cuts = true};

static const struct plan with_remote_frozen = {.singles = 2, .no_quorum_policy = "freeze", .remote = true};

static const struct plan with_remote_frozen_and_fenced = {
    .fencing = true, .singles = 1, .no_quorum_policy = "freeze", .remote = true};

static const struct plan with_guests = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .guest = true, .bundle = true};

static const struct plan moving_far = {.fencing = true,
                                       .singles = 1,
                                       .migration = true,
                                       .no_quorum_policy = "stop",
                                       .start_s = 15,
                                       .remote = true,
                                       .guest = true};

static const struct plan moving_out_of_reach = {.fencing = true,
                                                .singles = 1,
                                                .migration = true,
                                                .no_quorum_policy = "stop",
                                                .remote = true,
                                                .remote_cuts = true};

static const struct plan moving_far_slowly = {.fencing = true,
                                              .singles = 1,
                                              .migration = true,
                                              .no_quorum_policy = "stop",
                                              .move_s = 15,
                                              .remote = true};

static const struct plan moving_slowly_to_a_guest = {.fencing = true,
                                                     .singles = 1,
                                                     .migration = true,
                                                     .no_quorum_policy = "stop",
                                                     .move_s = 15,
                                                     .guest = true};

/* First the host with the connection is lost, which moves while the service goes on; then the node itself. */
static bool remote_node_is_lost(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);
    uint64_t before;

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == remote, "the service does not run on the remote node")) {
        return false;
    }
    host_power_off(remote_router(remote), "power fails");
    seconds(c, 120);
    if (!expect(c, remote_router(remote) != NULL && host_of(c, "single1") == remote,
                "the connection did not move")) {
        return false;
    }
    before = c->fencings;
    host_power_off(remote, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings > before, "the remote node was not fenced") &&
           expect(c, host_of(c, "single1") != NULL, "the service does not run");
}

static const xmlNode *history_of(struct host *h, const char *node, const char *rsc)
{
    const xmlNode *state = xml_find(xml_first(based_cib(h), "status"), "node_state", "uname", node);

    return xml_find(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource", "id", rsc);
}

/* The host of the connection had erased what was known of the remote node, and was lost before it had asked
 * again. When nobody could connect, one attempt to fence it was all: the service was started elsewhere. */
static bool remote_node_is_out_of_reach(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router;
    uint64_t before;

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    router = remote_router(remote);
    admin_refresh(router, REMOTE_NAME);
    for (unsigned i = 0; i < 1000 && history_of(third(c, router, NULL), REMOTE_NAME, "single1"); i++) {
        cluster_advance(c, SIM_MS);
    }
    before = c->fencings;
    host_power_off(router, "power fails");
    for (unsigned i = 0; i < c->n; i++) {
        remote->line[i].cut = true;
    }
    for (unsigned i = 0; i < 60 && c->fencings == before; i++) {
        seconds(c, 1);
    }
    c->chaos = true;
    seconds(c, 200);
    return expect(c, host_of(c, "single1") == remote, "the service is gone");
}

static void start_anew_without(struct world *c, struct host *remote)
{
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails");
        remote->line[i].cut = true;
    }
    for (unsigned i = 0; i < c->n; i++) {
        host_power_on(&c->host[i], SIM_SECOND);
    }
    seconds(c, 200);
}

/* The same happened when the cluster had started anew, and knew nothing of it at all. */
static bool remote_node_is_out_of_reach_at_the_start(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    c->chaos = true;
    start_anew_without(c, remote);
    return expect(c, host_of(c, "single1") == remote, "the service is gone");
}

static const struct plan without_a_device = {.fencing = true,
                                             .singles = 1,
                                             .no_quorum_policy = "stop",
                                             .remote = true,
                                             .remote_cuts = true,
                                             .remote_unfenced = true};

static bool cannot_be_fenced(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    host_power_off(remote, "power fails");
    seconds(c, 300);
    return expect(c, host_of(c, "single1") == NULL, "the service was recovered without a fencing");
}

/* But services do not wait for ever for one that was never seen, and that nothing can fence. */
static bool remote_node_without_a_device_is_off(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_option(dc_of(c), "cluster-recheck-interval", "0");
    seconds(c, 10);
    host_power_off(remote, "power fails");
    start_anew_without(c, remote);
    seconds(c, 1800);
    return expect(c, host_of(c, "single1") != NULL, "the service does not run");
}

/* No node reaches another, and the one with the newest configuration is not the one that has stopped the
 * service on the remote node: in its copy it still ran there, and nobody started it again. */
static bool remote_history_from_another_part(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *apart;

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    apart = third(c, remote_router(remote), dc_of(c));
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned k = 0; k < c->n; k++) {
            c->sim->link[i][k].cut = i != k;
        }
    }
    seconds(c, 60);
    admin_role(remote_router(remote), "single1", "Stopped");
    for (unsigned i = 0; i < 5; i++) {
        admin_role(apart, "single2", i % 2 == 0 ? "Started" : "Stopped");
        seconds(c, 10);
    }
    if (!expect(c, !service_active(service_find(remote, "single1")), "the service was not stopped")) {
        return false;
    }
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 120);
    return expect(c, host_of(c, "single1") != NULL, "the service does not run");
}

/* The host of the connection is cut off, and stops the service. The others have begun to connect when it is
 * back: the connection counted as made and the service as running, and what comes after it was started. */
static bool remote_history_is_old_while_connecting(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router, *other;

    admin_role(dc_of(c), "ip", "Stopped");
    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    router = remote_router(remote);
    other = third(c, router, NULL);
    isolate(router);
    for (unsigned i = 0; i < c->n; i++) {
        remote->line[i].cut = i != router->index;
    }
    seconds(c, 8);
    for (unsigned i = 0; i < 20 && host_of(c, "single1") != NULL; i++) {
        seconds(c, 1);
    }
    if (!expect(c, host_of(c, "single1") == NULL, "the service was not stopped")) {
        return false;
    }
    admin_role(other, "ip", "Started");
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 10);
    for (unsigned i = 0; i < c->n; i++) {
        remote->line[i].cut = false;
    }
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == remote && host_of(c, "ip") != NULL, "the services do not run");
}

/* The part with quorum fences this node, but not the remote one, and takes the service for stopped there.
 * [freeze] */
static bool frozen_part_has_a_remote_node(struct world *c)
{
    struct host *router = remote_router(host_find(c, REMOTE_NAME));

    admin_move(router, REMOTE_NAME, router->name);
    admin_move(router, "single1", router->name);
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != router) {
            host_power_off(&c->host[i], "power fails");
        }
    }
    seconds(c, 60);
    admin_move(router, "single1", REMOTE_NAME);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == router, "the service did not stay");
}

/* Nodes that have left in order run nothing, so the last one moves services as upstream does. [freeze] */
static bool last_node_is_frozen(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router = remote_router(remote);

    admin_move(router, REMOTE_NAME, router->name);
    admin_move(router, "single1", REMOTE_NAME);
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != router) {
            host_stop_pacemaker(&c->host[i]);
            seconds(c, 60);
        }
    }
    if (!expect(c, !host_quorate(router) && host_of(c, "single1") == remote, "the service is not frozen")) {
        return false;
    }
    admin_move(router, "single1", router->name);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == router, "the service did not move");
}

/* It had moved live from a remote node to a guest whose state was not known yet when the remote node's
 * history was read: it was started on the remote node again, and stayed on the guest. */
static bool moves_to_a_guest(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *guest = host_find(c, GUEST_NAME);

    if (!move(c, remote)) {
        return false;
    }
    seconds(c, 60);
    return move(c, guest) && fetch(c, not_dc(c));
}

static bool connection_has_failed_everywhere(struct world *c)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc_of(c)));
    xpath_result_t *counts = xpath_eval(cib, "//nvpair[@name='fail-count-" REMOTE_NAME "#start_0']", NULL);
    bool everywhere = xpath_count(counts) == c->n;

    xpath_free(counts);
    return everywhere;
}

/* The source's record of the migration stays, while the fencing erases that of the arrival. As upstream, the
 * scheduler fences once more if it sees the last fail count before the connection has been stopped. */
static bool target_of_a_migration_stays_lost(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *now;
    uint64_t before, while_trying = 0;

    if (!fetch(c, dc_of(c)) || !move(c, remote)) {
        return false;
    }
    seconds(c, 60);
    before = c->fencings;
    for (unsigned i = 0; i < c->n; i++) {
        remote->line[i].cut = true;
    }
    host_power_off(remote, "power fails");
    for (unsigned waited = 0; waited < 900 && !connection_has_failed_everywhere(c); waited++) {
        while_trying = c->fencings - before;
        seconds(c, 1);
    }
    seconds(c, 900);
    now = host_of(c, "single1");
    return expect(c, while_trying == 1, "the remote node was not fenced exactly once for its loss") &&
           expect(c, c->fencings <= before + 2, "the remote node is fenced again and again") &&
           expect(c, now != NULL && now != remote, "the service was not recovered");
}

/* Only the source's history told that the service had arrived, so the guest was not taken for lost: a stop
 * was sent through the failed connection, where it could only fail. */
static bool moves_to_a_guest_whose_connection_fails(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME);

    if (host_of(c, "single1") == guest && !fetch(c, dc_of(c))) {
        return false;
    }
    admin_move(dc_of(c), "single1", GUEST_NAME);
    seconds(c, 2);
    daemon_kill(daemon_of(guest, EXECD));
    for (unsigned i = 0; i < 2000; i++) {
        const xmlNode *history = history_of(dc_of(c), GUEST_NAME, "single1");

        if (!expect(c, !xml_find(history, "lrm_rsc_op", "id", "single1_last_failure_0"), "its stop failed")) {
            return false;
        }
        cluster_advance(c, 100 * SIM_MS);
    }
    return expect(c, host_of(c, "single1") == guest, "the service does not run on the guest");
}

/* The next host that connects to the remote node finds out anew what runs there. With what was erased for
 * that went the only trace of the move: the service was started on the remote node again. */
static bool connection_moves_after_a_service(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router, *target;

    if (!move(c, remote)) {
        return false;
    }
    seconds(c, 60);
    router = remote_router(remote);
    target = third(c, router, NULL);
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", REMOTE_NAME);
    cluster_advance(c, 5 * SIM_MS);
    host_power_off(router, "power fails");
    seconds(c, 60);
    return fetch(c, remote);
}

/* The target was asked when the connection had been made anew, long before the service came; and nobody was
 * connected when it did. It was started a second time. */
static bool move_outlasts_two_connections(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *dc = dc_of(c), *router = not_dc(c);

    admin_move(dc, REMOTE_NAME, router->name);
    admin_move(dc, "single1", REMOTE_NAME);
    seconds(c, 90);
    admin_move(dc, "single1", third(c, router, dc)->name);
    seconds(c, 1);
    admin_move(dc, "single1", REMOTE_NAME);
    daemon_kill(daemon_of(router, CONTROLD));
    seconds(c, 12);
    if (!expect(c, remote_router(remote) == router, "the connection was not made anew")) {
        return false;
    }
    host_power_off(router, "power fails");
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == remote, "the service did not come back");
}

/* The host of the connection did not look for the service where it had gone: on itself. */
static bool refreshed_after_a_service_moved(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *router;

    if (!move(c, remote)) {
        return false;
    }
    seconds(c, 60);
    router = remote_router(remote);
    admin_move(dc_of(c), "single1", router->name);
    cluster_advance(c, 25 * SIM_MS);
    admin_move(dc_of(c), "single1", third(c, router, NULL)->name);
    for (unsigned i = 0; i < 20000 && host_of(c, "single1") != router; i++) {
        cluster_advance(c, SIM_MS);
    }
    cluster_advance(c, 5 * SIM_MS);
    admin_refresh(router, REMOTE_NAME);
    return fetch(c, third(c, router, NULL));
}

/* The way back fails with the remote node, and the former source is probed for its claim. That probe takes
 * the place of its stop, so the first migration looked interrupted: each transition restarted the service. */
static bool former_source_is_probed(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *source = not_dc(c);

    if (!fetch(c, source) || !move(c, remote)) {
        return false;
    }
    seconds(c, 60);
    host_power_off(remote, "power fails");
    admin_move(dc_of(c), "single1", source->name);
    seconds(c, 1);
    admin_standby(dc_of(c), source->name, true);
    seconds(c, 200);

    const xmlNode *history = history_of(dc_of(c), source->name, "single1");

    return expect(c, xml_find(history, "lrm_rsc_op", "operation", "migrate_to") != NULL, "no migration") &&
           expect(c, xml_find(history, "lrm_rsc_op", "operation", "stop") == NULL, "no probe") &&
           expect(c, host_of(c, "single1") != NULL, "the service does not run") &&
           expect(c, idle_at_rest(c) == NULL, "the next transition would restart the service");
}

/* The executor ended the monitors of the host that had given its connection away, and nobody asked again: the
 * service was unwatched for good. */
static bool monitors_outlast_their_connection(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *next = third(c, remote_router(remote), NULL);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    admin_move(dc_of(c), REMOTE_NAME, next->name);
    seconds(c, 30);
    return expect(c, remote_router(remote) == next, "the connection did not move") &&
           expect(c, execd_monitors(remote, "single1"), "the service is not monitored any more");
}

/* Monitors do end with the last connection. Its controller dies, each time a little later in the move. */
static bool connection_ends_before_it_is_taken_over(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);
    bool watched = true;

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    for (unsigned ms = 0; ms < 60 && watched; ms += 3) {
        struct host *router = not_dc(c);

        admin_move(dc_of(c), REMOTE_NAME, router->name);
        seconds(c, 60);
        admin_move(dc_of(c), REMOTE_NAME, dc_of(c)->name);
        cluster_advance(c, ms * SIM_MS);
        daemon_kill(daemon_of(router, CONTROLD));
        seconds(c, 90);
        watched = execd_monitors(remote, "single1");
    }
    return expect(c, watched, "the service is not monitored any more");
}

/* Once the guest's service runs there, first the guest dies by itself, then with its host. */
static bool guest_is_lost(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME);

    admin_move(dc_of(c), "single1", GUEST_NAME);
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == guest, "the service does not run on the guest")) {
        return false;
    }
    service_die(guest_carrier(guest), "vm");
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == guest && c->fencings == 0, "the guest did not recover")) {
        return false;
    }
    host_power_off(guest_carrier(guest), "power fails");
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == guest, "the service does not run on the guest again");
}

/* The container ends with its executor; then its host does. */
static bool replica_is_lost(struct world *c)
{
    struct host *replica = host_find(c, "box-0");

    daemon_kill(daemon_of(replica, EXECD));
    seconds(c, 60);
    if (!expect(c, service_active(service_find(replica, "worker")) && c->fencings == 0,
                "the replica did not recover")) {
        return false;
    }
    host_power_off(guest_carrier(replica), "power fails");
    seconds(c, 120);
    return expect(c, service_active(service_find(replica, "worker")), "the replica is not there again");
}

/* The new connection spares the source its fencing, and erases the history that calls for the stop. */
static bool source_reboots_unseen(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    if (!fetch(c, remote)) {
        return false;
    }
    struct host *router = remote_router(remote), *target = third(c, router, NULL);

    admin_move(target, "single1", target->name);
    seconds(c, 5);
    if (!expect(c, service_find(target, "single1")->half_received, "the migration has not begun")) {
        return false;
    }
    host_power_off(remote, "power fails");
    daemon_kill(daemon_of(router, CONTROLD));
    host_power_on(remote, 5 * SIM_SECOND);
    seconds(c, 200);
    return expect(c, remote->fencings == 0, "the source was fenced") &&
           expect(c, host_of(c, "single1") == target, "the guest was not started on the target") &&
           reached(c, "is under way on");
}

static const struct plan with_remote_retried = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .reconnect_s = 120};

/* A stopped remote node is rebooted by hand. Returns it when it serves again, before the agent answers. */
static struct host *serve_before_the_answer(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    admin_role(dc_of(c), REMOTE_NAME, "Stopped");
    seconds(c, 60);
    c->fence->devices[0].waits_s = 25;
    c->plan.boot_ms = 2000;
    admin_fence(dc_of(c), REMOTE_NAME);
    seconds(c, 8);
    c->fence->devices[0].waits_s = 0;
    admin_role(dc_of(c), REMOTE_NAME, "Started");
    seconds(c, 12);
    expect(c, far->fencings == 1 && far->successes_reported == 0 && host_of(c, "single1") == far,
           "the node does not serve before the answer");
    return far;
}

static bool answer_comes_after_the_return(struct world *c)
{
    struct host *far = serve_before_the_answer(c);

    seconds(c, 60);
    return reached(c, "came back while it was being fenced") &&
           expect(c, far->fencings == 1 && host_of(c, "single1") == far, "the node was not left alone");
}

static const struct fence_plan two_at_once = {
    .devices = {{.id = "Fencing", .params = "pcmk_action_limit=2"}}};

static const struct plan with_remote_and_two_fencings = {.fencing = true,
                                                         .singles = 1,
                                                         .no_quorum_policy = "stop",
                                                         .remote = true,
                                                         .reconnect_s = 120,
                                                         .fence = &two_at_once};

/* The connection's host is lost at the power cut, so nobody reports the remote node as down. */
static bool return_without_having_left(struct world *c, const struct host *next_router)
{
    struct host *far = host_find(c, REMOTE_NAME), *dc = dc_of(c), *router = not_dc(c);

    admin_move(dc, REMOTE_NAME, router->name);
    admin_move(dc, "single1", REMOTE_NAME);
    seconds(c, 60);
    c->fence->devices[0].waits_s = 55;
    c->plan.boot_ms = 2000;
    admin_fence(dc, REMOTE_NAME);
    for (unsigned waited = 0; waited < 10000 && far->fencings == 0; waited++) {
        cluster_advance(c, SIM_MS);
    }
    host_power_off(router, "power fails");
    c->fence->devices[0].waits_s = 0;
    admin_move(dc, REMOTE_NAME, next_router->name);
    seconds(c, 40);
    expect(c, far->successes_reported == 0 && host_of(c, "single1") == far,
           "the node does not serve before the answer");
    seconds(c, 60);
    return reached(c, "came back while it was being fenced") &&
           expect(c, far->fencings == 1 && host_of(c, "single1") == far, "the node was not left alone");
}

static bool returns_to_the_dc(struct world *c)
{
    return return_without_having_left(c, dc_of(c));
}

static bool returns_to_another_host(struct world *c)
{
    return return_without_having_left(c, third(c, dc_of(c), not_dc(c)));
}

/* The new connection reaches the executor that ran before the fencing was requested. */
static bool connects_before_the_cut(struct world *c, bool is_router_lost)
{
    struct host *far = host_find(c, REMOTE_NAME), *dc = dc_of(c), *router = not_dc(c);

    admin_move(dc, REMOTE_NAME, router->name);
    admin_move(dc, "single1", REMOTE_NAME);
    seconds(c, 60);
    c->fence->devices[0].late_s = 50;
    admin_fence(dc, REMOTE_NAME);
    seconds(c, 2);
    c->fence->devices[0].late_s = 0;
    if (is_router_lost) {
        host_power_off(router, "power fails");
    }
    admin_move(dc, REMOTE_NAME, dc->name);
    seconds(c, 40);
    expect(c, far->fencings == 0 && remote_router(far) == dc, "the connection has not moved in time");
    seconds(c, 100);
    return expect(c, far->fencings == 1, "the node was not fenced exactly once");
}

static bool moves_before_the_cut(struct world *c)
{
    return connects_before_the_cut(c, false);
}

static bool loses_router_before_the_cut(struct world *c)
{
    return connects_before_the_cut(c, true);
}

static bool second_request_comes_before_the_answer(struct world *c)
{
    struct host *far = serve_before_the_answer(c);

    admin_fence(not_dc(c), REMOTE_NAME);
    seconds(c, 60);
    return expect(c, far->fencings == 2, "the earlier reboot has counted for the second request");
}

const struct scenario remote_scenarios[] = {
    {"remote/unnoticed-reboot-dc", 1, 3, &with_remote_and_two_fencings, returns_to_the_dc,
     "a remote node that nobody saw down connects to the DC before its fencing ends, and is left alone"},
    {"remote/unnoticed-reboot-peer", 1, 3, &with_remote_and_two_fencings, returns_to_another_host,
     "the same if another node takes the connection"},
    {"remote/moved-before-the-cut", 1, 3, &with_remote_and_two_fencings, moves_before_the_cut,
     "a remote node's connection moves while a slow device has yet to act: that fencing counts"},
    {"remote/reconnected-before-the-cut", 1, 3, &with_remote_and_two_fencings, loses_router_before_the_cut,
     "the same if the connection's host is lost"},
    {"remote/migration-source-reboots", 52, 3, &moving_far_slowly, source_reboots_unseen,
     "a half-received guest is stopped although its source is connected again, and not fenced"},
    {"remote/lost", 35, 3, &with_remote, remote_node_is_lost,
     "a remote node and the host of its connection are lost"},
    {"remote/history-from-partition", 36, 3, &with_remote_frozen, remote_history_from_another_part,
     "the history of a remote node comes from another partition"},
    {"remote/migration-to-guest", 38, 3, &moving_far, moves_to_a_guest,
     "a service has migrated from a remote node to a guest node"},
    {"remote/guest-lost", 39, 3, &with_guests, guest_is_lost, "a guest node is lost, and then its host"},
    {"remote/replica-lost", 40, 3, &with_guests, replica_is_lost,
     "a replica of a bundle is lost, and then its host"},
    {"remote/migration-connection-lost", 42, 3, &moving_far, connection_moves_after_a_service,
     "a service has migrated from a remote node when the host of its connection is lost"},
    {"remote/migration-refreshed", 43, 3, &moving_far, refreshed_after_a_service_moved,
     "a service has migrated from a remote node that is refreshed"},
    {"remote/migration-two-connections", 52, 3, &moving_far_slowly, move_outlasts_two_connections,
     "a live migration from a remote node outlasts two connections"},
    {"remote/frozen-partition", 53, 3, &with_remote_frozen_and_fenced, frozen_part_has_a_remote_node,
     "a partition without quorum moves nothing to a remote node"},
    {"remote/frozen-last-node", 53, 3, &with_remote_frozen_and_fenced, last_node_is_frozen,
     "a service moves from a remote node without quorum if the other nodes have left in order"},
    {"remote/migration-source-probed", 44, 3, &moving_far, former_source_is_probed,
     "the source of an earlier migration to a remote node is probed for a claim"},
    {"remote/unreachable", 56, 3, &with_remote_out_of_reach, remote_node_is_out_of_reach,
     "a remote node whose state is unknown is unreachable"},
    {"remote/unreachable-at-start", 60, 3, &with_remote_out_of_reach,
     remote_node_is_out_of_reach_at_the_start, "a remote node is unreachable when the cluster starts"},
    {"remote/lost-without-device", 3, 3, &without_a_device, cannot_be_fenced,
     "the service of a lost remote node that nothing can fence stays down"},
    {"remote/off-without-device", 61, 3, &with_remote_unfenced, remote_node_without_a_device_is_off,
     "a remote node that nothing can fence is off when the cluster starts"},
    {"remote/monitors-after-move", 65, 3, &with_remote, monitors_outlast_their_connection,
     "a service on a remote node is monitored after its connection has moved"},
    {"remote/ends-before-takeover", 66, 3, &with_remote, connection_ends_before_it_is_taken_over,
     "a connection ends just before another host takes it over"},
    {"remote/guest-connection-fails", 68, 3, &moving_slowly_to_a_guest,
     moves_to_a_guest_whose_connection_fails,
     "a guest node's connection fails while a service migrates there"},
    {"remote/ordering-while-connecting", 69, 3, &with_remote_first, remote_history_is_old_while_connecting,
     "a resource ordered after one on a remote node waits for the pending connection"},
    {"remote/migration-target-stays-lost", 109, 3, &moving_out_of_reach, target_of_a_migration_stays_lost,
     "a remote node to which a service has migrated is lost and does not return"},
    {"remote/back-before-the-answer", 110, 3, &with_remote_retried, answer_comes_after_the_return,
     "a remote node that was rebooted by hand serves again when the agent answers"},
    {"remote/fenced-again", 110, 3, &with_remote_retried, second_request_comes_before_the_answer,
     "that node is to be fenced again before the agent has answered"},
    {0},
};
