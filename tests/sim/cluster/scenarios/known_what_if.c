/* Known faults of the what-if analysis: a host loses its power, and the outcome is not the one foreseen. */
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
    bool is_right = rehearsal_foresees(c, host_find(c, "node2"), "web");

    return still_happens(c, KNOWN("what-if-wrong-node"), !is_right && host_of(c, "server") != NULL);
}

const struct scenario known_what_if_scenarios[] = {
    {"known/what-if-wrong-node", 1, 3, &connected, holder_of_a_connection_is_lost,
     "the analysis misplaces a service without stickiness when a connection has to move"},
    {0},
};
