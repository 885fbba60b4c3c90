/* Known faults of the what-if analysis: a host loses its power, and the outcome is not the one foreseen. */
#include "tests/sim/cluster/scenarios/common.h"

#include "stonithd/client/stonith_client.h"
#include "tests/sim/cluster/fencing.h"

static const struct plan switched = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .stays_off = true};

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

static bool stays_down_unforeseen(struct world *c)
{
    return !rehearsal_foresees(c, host_of(c, "single1"), "single1") && host_of(c, "single1") == NULL;
}

static bool agent_is_too_slow(struct world *c)
{
    c->fence->devices[0].waits_s = 100;
    return still_happens(c, KNOWN("what-if-slow-agent"), stays_down_unforeseen(c));
}

/* As stonith_admin on each node. */
static void change_level(struct world *c, const char *op, const struct host *target)
{
    XML_AUTO xmlNode *level = xml_new("fencing-level");

    xml_set(level, "id", "by-hand");
    xml_set(level, "target", target->name);
    xml_set_int(level, "index", 1);
    xml_set(level, "devices", "Missing");
    for (unsigned i = 0; i < c->n; i++) {
        (void)fenced_call(&c->host[i], TOOL, fenced_command(2, op, 0, 60, level));
    }
    seconds(c, 1);
}

static bool level_is_registered_by_hand(struct world *c)
{
    const struct host *target = host_of(c, "single1");

    change_level(c, ST_NOTIFY_LEVEL_ADD, target);
    bool is_wrong = stays_down_unforeseen(c);

    change_level(c, ST_NOTIFY_LEVEL_REMOVE, target);
    return still_happens(c, KNOWN("what-if-misjudges-fencing"), is_wrong);
}

const struct scenario known_what_if_scenarios[] = {
    {"known/what-if-slow-agent", 1, 3, &switched, agent_is_too_slow,
     "the analysis counts on a fence agent that needs longer than its timeout"},
    {"known/what-if-misjudges-fencing", 1, 3, &switched, level_is_registered_by_hand,
     "the analysis overlooks a fencing level that is not in the CIB"},
    {"known/what-if-wrong-node", 1, 3, &connected, holder_of_a_connection_is_lost,
     "the analysis misplaces a service without stickiness when a connection has to move"},
    {0},
};
