/* Known faults in which the cluster forgets what runs. Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"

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
    {"known/deleted-without-history", 1, 3, &plain, deleted_without_history,
     "a deleted resource keeps running if its controller ends before the stop"},
    {0},
};
