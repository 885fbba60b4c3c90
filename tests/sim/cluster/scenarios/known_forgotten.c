/* Known faults in which the cluster forgets what runs. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"

/* The status and the claims end with the last CIB manager. A node whose controller does not come back then
 * looks like one that is just starting. */
static bool promoted_on_a_pending_node(struct world *c)
{
    struct host *promoted = host_of_promoted(c);

    expect_fault(KNOWN("promoted-on-pending-node"));
    for (unsigned i = 0; i < c->n; i++) {
        daemon_kill(daemon_of(&c->host[i], BASED));
    }
    for (unsigned ms = 0; ms < 60000 && !c->sim->failed; ms++) {
        cluster_advance(c, SIM_MS);
        if (daemon_of(promoted, CONTROLD)->running) {
            daemon_kill(daemon_of(promoted, CONTROLD));
        }
    }
    host_power_off(promoted, "is switched off, because its launcher has given up");
    return true;
}

/* The maintenance only holds the stop back until the controller has ended. */
static bool deleted_without_history(struct world *c)
{
    expect_fault(KNOWN("deleted-without-history"));
    admin_extra(dc_of(c), true);
    seconds(c, 60);
    admin_option(dc_of(c), "maintenance-mode", "true");
    seconds(c, 30);
    admin_extra(dc_of(c), false);
    seconds(c, 30);
    daemon_kill(daemon_of(host_of(c, "extra"), CONTROLD));
    seconds(c, 60);
    admin_option(dc_of(c), "maintenance-mode", "false");
    seconds(c, 60);
    return true;
}

const struct scenario known_forgotten_scenarios[] = {
    {"known/promoted-on-pending-node", 57, 3, &plain, promoted_on_a_pending_node,
     "after a crash on all nodes, a second instance is promoted beside that of a pending node"},
    {"known/deleted-without-history", 1, 3, &plain, deleted_without_history,
     "a deleted resource keeps running if its controller ends before the stop"},
    {0},
};
