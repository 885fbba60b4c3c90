/* Scenarios of the what-if analysis: a host loses its power, and the outcome is compared with the answer. */
#include "tests/sim/cluster/rehearsals.h"
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan connected = {.fencing = true,
                                      .singles = 1,
                                      .no_quorum_policy = "stop",
                                      .stays_off = true,
                                      .group = true,
                                      .ordering = true,
                                      .remote = true,
                                      .bundle = true};

/* The lost host has a replica, and with it the connection to that replica. */
static bool holder_of_a_connection_is_lost(struct world *c)
{
    admin_move(dc_of(c), "single1", "node2");
    seconds(c, 60);
    return rehearsal_is_right(c, host_find(c, "node2"));
}

const struct scenario what_if_scenarios[] = {
    {"whatif/connection-moves", 1, 3, &connected, holder_of_a_connection_is_lost,
     "the analysis leaves the node of a service without stickiness open when a connection has to move"},
    {0},
};
