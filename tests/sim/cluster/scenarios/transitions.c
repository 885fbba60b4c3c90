/* Scenarios of a DC that schedules without end, or not at all. */
#include "tests/sim/cluster/scenarios/common.h"

/* Some dozens of scheduler runs are usual after a fault; a DC that spins makes as many in a second. */
#define FEW_RUNS 100u

static const struct plan remote_unfenced = {.singles = 1, .no_quorum_policy = "stop", .remote = true};

static const struct plan with_bundle = {.fencing = true, .no_quorum_policy = "stop", .bundle = true};

/* The connection migrates from a node whose clock is ahead, and its new host restarts. By the clocks, that
 * host's probe is older than the migration, but the scheduler must not assume the connection there. No node
 * may run it any more, so the service's stop would go to a controller that has never heard of it. */
static bool stop_without_a_connection(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *source = remote_router(remote);
    struct host *target = third(c, source, dc_of(c));

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    source->wall_offset += 3600;
    seconds(c, 60);
    admin_move(dc_of(c), REMOTE_NAME, target->name);
    seconds(c, 60);
    admin_standby(dc_of(c), source->name, true);
    admin_standby(dc_of(c), third(c, source, target)->name, true);
    seconds(c, 10);
    uint64_t before = c->scheduler_runs;

    host_kill_corosync(target);
    admin_standby(dc_of(c), target->name, true);
    seconds(c, 30);
    return expect(c, !has_logged(c, "single1_stop_0 'stop' on far: Event failed"), "the stop has failed") &&
           expect(c, c->scheduler_runs - before < FEW_RUNS, "the DC schedules without end");
}

static bool is_migration_recorded(struct host *dc, const struct host *source)
{
    const xmlNode *state = xml_find(xml_first(based_cib(dc), "status"), "node_state", "uname", source->name);
    const xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");
    const xmlNode *history = xml_find(resources, "lrm_resource", "id", REMOTE_NAME);

    return xml_find(history, "lrm_rsc_op", "operation", "migrate_to") != NULL;
}

/* The connection is disabled halfway through its migration. The stop of the service goes to the target, which
 * has not connected. */
static bool stop_after_half_a_migration(struct world *c)
{
    struct host *dc = dc_of(c), *remote = host_find(c, REMOTE_NAME), *source = remote_router(remote);

    admin_move(dc, "single1", REMOTE_NAME);
    seconds(c, 60);
    uint64_t before = c->scheduler_runs;

    admin_move(dc, REMOTE_NAME, third(c, source, NULL)->name);
    for (unsigned i = 0; i < 100000 && !is_migration_recorded(dc, source); i++) {
        cluster_advance(c, 100);
    }
    admin_role(dc, REMOTE_NAME, "Stopped");
    seconds(c, 30);
    return reached(c, "by operation single1_stop_0 'stop' on far: Event failed") &&
           expect(c, c->scheduler_runs - before < FEW_RUNS, "the DC schedules without end");
}

/* The executor in a container announces its end, and the DC plans with the attribute "shutdown". The stop of
 * the connection deletes that attribute, and only a decision without it brings the replica back. */
static bool replica_announces_its_end(struct world *c)
{
    struct host *replica = host_find(c, "box-0");

    remote_ask_to_leave(replica);
    for (unsigned i = 0; i < 60000 && remote_router(replica) != NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    if (!expect(c, remote_router(replica) == NULL, "the connection was not stopped")) {
        return false;
    }
    seconds(c, 60);
    return expect(c, service_active(service_find(replica, "worker")), "the replica's service stays down") &&
           reached(c, "Scheduling again after transition");
}

/* ---- beside a slow start ---- */

static const struct plan two_singles = {.fencing = true, .singles = 2, .no_quorum_policy = "stop"};

static bool is_in_state(struct host *h, const char *name, enum service_state state)
{
    const struct service *service = service_find(h, name);

    return service != NULL && service->state == state;
}

/* single1 runs on another node, and "slow" begins a start of 15 minutes on the DC. */
static bool begin_slow_start(struct world *c)
{
    struct host *dc = dc_of(c);

    admin_move(dc, "single1", not_dc(c)->name);
    seconds(c, 60);
    c->plan.start_s = 900;
    admin_move(dc, "slow", dc->name);
    admin_modify(dc, "resources",
                 "<primitive id='slow' class='ocf' provider='pacemaker' type='Dummy'><operations>"
                 "<op id='slow-monitor' name='monitor' interval='10s'/>"
                 "<op id='slow-start' name='start' interval='0' timeout='1h'/></operations></primitive>");
    seconds(c, 20);
    c->plan.start_s = 0;
    return expect(c, is_in_state(dc, "slow", SERVICE_STARTING), "the slow start has not begun");
}

static bool ends_slow_start(struct world *c, struct host *dc)
{
    if (!expect(c, is_in_state(dc, "slow", SERVICE_STARTING), "the slow start was interrupted")) {
        return false;
    }
    seconds(c, 900);
    return expect(c, is_in_state(dc, "slow", SERVICE_STARTED), "the slow service does not run");
}

static bool node_joins_beside_a_slow_start(struct world *c)
{
    struct host *dc = dc_of(c), *late = third(c, dc, not_dc(c));

    host_stop_stack(late);
    seconds(c, 60);
    if (!begin_slow_start(c)) {
        return false;
    }
    uint64_t elections = c->elections, fencings = c->fencings;

    host_start_stack(late);
    seconds(c, 600);
    return expect(c, dc_of(c) == dc && c->elections <= elections + 1, "the join has caused elections") &&
           ends_slow_start(c, dc) && expect(c, has_joined(c, late), "the node has not joined") &&
           expect(c, c->fencings == fencings, "a node was fenced");
}

const struct scenario transitions_scenarios[] = {
    {"transitions/join-beside-slow-start", 1, 3, &two_singles, node_joins_beside_a_slow_start,
     "a node that joins during a start of 15 minutes disturbs nothing"},
    {"transitions/stop-without-connection", 1, 3, &remote_unfenced, stop_without_a_connection,
     "no stop is sent through a migrated connection whose host has restarted"},
    {"transitions/stop-after-half-migration", 3, 3, &remote_unfenced, stop_after_half_a_migration,
     "a stop through the target of an aborted migration of the connection is not repeated"},
    {"transitions/replica-announces-end", 2, 3, &with_bundle, replica_announces_its_end,
     "a bundle's service returns when the shutdown request of its node is deleted"},
    {0},
};
