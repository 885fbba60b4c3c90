/* The known faults of tests/faults/resources.ini. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/scenarios/common.h"

/* ---- a live migration whose source is lost ---- */

static const struct plan long_migration = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15};

static bool migration_breaks_with_the_quorum(struct world *c)
{
    expect_fault(KNOWN("open-migration"));
    struct host *target = break_migration(c);

    host_power_off(dc_of(c), "power fails");
    seconds(c, 30);
    admin_delete_operations(target, "single1");
    seconds(c, 90);
    return true;
}

/* ---- work that is left to the next decision ---- */

static const struct plan patient_remote_unfenced = {
    .singles = 1, .no_quorum_policy = "stop", .remote = true, .reconnect_s = 300};

static bool remote_is_lost_without_fencing(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    expect_fault(KNOWN("remote-lost-without-fencing"));
    fetch(c, remote);
    host_power_off(remote, "power fails");
    seconds(c, 120);
    return true;
}

/* ---- a role that only a monitor shows ---- */

static const struct plan reloading = {
    .fencing = true, .singles = 1, .promotable = true, .reloads = true, .no_quorum_policy = "stop"};

static bool status_has_promoted(struct world *c)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc_of(c)));
    pe_sched *s = idle_decide(dc_of(c), cib);
    const pe_node *node = pe_node_by_name(s, host_of_promoted(c)->name);
    bool has_promoted = false;

    for (uint32_t i = 0; i < node->running.n; i++) {
        has_promoted |= node->running.v[i]->role == ROLE_PROMOTED;
    }
    pe_free(s);
    return has_promoted;
}

static bool maintenance_follows_a_reload(struct world *c)
{
    admin_parameter(dc_of(c), "db", "level", "2");
    seconds(c, 30);
    expect(c, status_has_promoted(c), "the reload alone has hidden the role");
    admin_option(dc_of(c), "maintenance-mode", "true");
    seconds(c, 30);
    admin_option(dc_of(c), "maintenance-mode", "false");
    return still_happens(c, KNOWN("probe-after-cancellation"), !status_has_promoted(c));
}

const struct scenario known_resources_scenarios[] = {
    {"known/open-migration", 1, 3, &long_migration, migration_breaks_with_the_quorum,
     "without quorum, each decision probes the target of a broken migration"},
    {"known/remote-lost-without-fencing", 2, 3, &patient_remote_unfenced, remote_is_lost_without_fencing,
     "without fencing, the service of a lost remote node waits for the next decision"},
    {"known/probe-after-cancellation", 1, 3, &reloading, maintenance_follows_a_reload,
     "a reloaded instance loses its role in the status when a maintenance cancels its monitor"},
    {0},
};
