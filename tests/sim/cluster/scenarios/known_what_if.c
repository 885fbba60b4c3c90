/* Known faults of the what-if analysis: a host loses its power, and the outcome is not the one foreseen. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan connected = {.fencing = true,
                                      .singles = 4,
                                      .no_quorum_policy = "stop",
                                      .stays_off = true,
                                      .clone = true,
                                      .migration = true,
                                      .ticket = true,
                                      .remote = true,
                                      .guest = true};

/* The steps before the loss leave a placement in which the connection's new start changes the plan. */
static bool holder_of_a_connection_is_lost(struct world *c)
{
    admin_move(dc_of(c), "single2", "node1");
    seconds(c, 30);
    admin_tidy(dc_of(c));
    seconds(c, 60);
    bool is_right = rehearsal_foresees(c, remote_router(host_find(c, REMOTE_NAME)), "single3");

    return still_happens(c, KNOWN("what-if-wrong-node"), !is_right && host_of(c, "single3") != NULL);
}

const struct scenario known_what_if_scenarios[] = {
    {"known/what-if-wrong-node", 1, 3, &connected, holder_of_a_connection_is_lost,
     "the analysis misplaces a service without stickiness when a connection has to move"},
    {0},
};
