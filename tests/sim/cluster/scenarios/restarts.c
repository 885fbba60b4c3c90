/* Scenarios of nodes that stop and start, or reboot. */
#include "tests/sim/cluster/scenarios/common.h"

/* A token time as in clouds. */
static const struct plan patient = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .token_ms = 10000, .network_late_ms = 600};

/* ---- stops and starts around a change of the configuration ---- */

/* Of three hosts; the first two are those of two hosts. */
static const unsigned orders[][3] = {{0, 1, 2}, {1, 0, 2}, {0, 2, 1}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};

static void stop_in_order(struct world *c, struct host *h)
{
    host_stop_pacemaker(h);
    for (unsigned s = 0; s < 300 && h->power && !c->sim->failed; s++) {
        seconds(c, 1);
    }
    seconds(c, 5);
}

static const xmlNode *options_of(const xmlNode *cib)
{
    return xml_first(xml_first(cib, "configuration"), "crm_config");
}

static bool has_change(const xmlNode *cib, unsigned number)
{
    g_autofree char *id = g_strdup_printf("change-%u", number);

    return xml_find(xml_find(options_of(cib), "cluster_property_set", "id", "changes"), "nvpair", "id", id);
}

/* Its number; 0 unless it was acknowledged with quorum. */
static unsigned change_on(struct world *c, struct host *h)
{
    const struct change *change;

    admin_change(c, h);
    change = g_ptr_array_index(c->changes, c->changes->len - 1);
    seconds(c, 2);
    return change->acked_at > 0 && change->rc == 0 && host_quorate(h) ? change->number : 0;
}

/* As after an update of the software: its next DC writes one of its own options, and so raises the epoch. */
static void outdate_dc_option(struct host *h)
{
    xml_foreach(set, options_of(h->disk), "cluster_property_set") {
        xmlNode *option = xml_find(set, "nvpair", "name", "cluster-infrastructure");

        if (option != NULL) {
            xml_set(option, "value", "earlier");
        }
    }
}

enum meanwhile { NOTHING, NEW_SOFTWARE, NEW_DISK };

/* The first to stop misses a change. Each host starts when those before it have come to rest. */
static bool stop_change_start(struct world *c, const unsigned *stops, const unsigned *starts,
                              enum meanwhile meanwhile)
{
    unsigned hosts = c->n == 2 ? 2 : 3, number;
    bool everywhere = true, replaced = false;

    stop_in_order(c, &c->host[stops[0]]);
    number = change_on(c, &c->host[stops[hosts - 1]]);
    for (unsigned i = 1; i < hosts; i++) {
        stop_in_order(c, &c->host[stops[i]]);
    }
    if (meanwhile == NEW_SOFTWARE) {
        outdate_dc_option(&c->host[stops[0]]);
    } else if (meanwhile == NEW_DISK) {
        disk_replace(&c->host[stops[1]]);
    }
    for (unsigned i = 0; i < hosts; i++) {
        host_power_on(&c->host[starts[i]], SIM_SECOND);
        seconds(c, 40);
    }
    for (unsigned i = 0; i < c->n; i++) {
        everywhere = everywhere && has_change(based_cib(&c->host[i]), number);
        replaced = replaced || c->host[i].replaced != NULL;
    }
    return expect(c, number > 0, "the change was not acknowledged with quorum") &&
           expect(c, everywhere, "the change is lost") &&
           expect(c, !replaced, "a configuration that was only outdated is kept as a file");
}

static bool in_every_order(struct world *c, enum meanwhile meanwhile)
{
    unsigned count = c->n == 2 ? 2 : G_N_ELEMENTS(orders);

    for (unsigned i = 0; i < count * count; i++) {
        if (!stop_change_start(c, orders[i / count], orders[i % count], meanwhile)) {
            return false;
        }
    }
    return true;
}

/* Also with two_node, each of two hosts has quorum when it starts alone. */
static void do_not_wait_for_all(struct world *c)
{
    c->sim->votes.wait_for_all = false;
}

static bool nodes_stop_and_start_in_every_order(struct world *c)
{
    do_not_wait_for_all(c);
    return in_every_order(c, NOTHING) && in_every_order(c, NEW_SOFTWARE);
}

static bool nodes_start_in_every_order_with_a_new_disk(struct world *c)
{
    return in_every_order(c, NEW_DISK);
}

/* Both had quorum, and one change must go: that of the lower epoch, as upstream. */
static bool each_node_is_changed_alone(struct world *c)
{
    struct host *first = &c->host[0], *second = &c->host[1];
    unsigned winner, loser;

    do_not_wait_for_all(c);
    stop_in_order(c, first);
    admin_standby(second, first->name, true);
    admin_standby(second, first->name, false);
    admin_standby(second, first->name, true);
    winner = change_on(c, second);
    stop_in_order(c, second);
    host_power_on(first, SIM_SECOND);
    seconds(c, 40);
    loser = change_on(c, first);
    host_power_on(second, SIM_SECOND);
    seconds(c, 40);
    return expect(c, winner > 0 && loser > 0, "a change was not acknowledged with quorum") &&
           expect(c, has_change(based_cib(first), winner), "the higher epoch has lost") &&
           expect(c, has_change(first->replaced, loser), "the configuration that lost is not kept");
}

/* ---- a reboot within the token time ---- */

/* The answer of the fence agent waits for the next ring, which has the node's next controller already. */
static bool is_fenced_once(struct world *c, struct host *h, bool by_administrator)
{
    uint64_t fencings = c->fencings;

    if (!fetch(c, h)) {
        return false;
    }
    if (by_administrator) {
        admin_fence(third(c, h, NULL), h->name);
    } else {
        c->chaos = true;
        c->plan.stop_fails = 1000;
        service_die(h, "single1");
        for (unsigned ms = 0; ms < 60000 && h->stop_failed_at == 0; ms += 10) {
            cluster_advance(c, 10 * SIM_MS);
        }
        c->chaos = false;
    }
    seconds(c, 120);
    return expect(c, c->fencings == fencings + 1, "the node was not fenced once") &&
           expect(c, host_of(c, "single1") != NULL, "the service runs nowhere") && cluster_calm(c);
}

static bool reboots_within_the_token_time(struct world *c)
{
    for (unsigned round = 0; round < 12; round++) {
        c->plan.boot_ms = 1000 + 600 * round;
        if (!is_fenced_once(c, round % 2 == 0 ? not_dc(c) : dc_of(c), round % 4 >= 2)) {
            return false;
        }
    }
    return true;
}

const struct scenario restarts_scenarios[] = {
    {"restarts/two-nodes", 70, 2, &unfenced, nodes_stop_and_start_in_every_order,
     "two nodes stop and start in every order around a change"},
    {"restarts/two-nodes-qdevice", 71, 2, &judged_unfenced, nodes_stop_and_start_in_every_order,
     "two nodes with a quorum device stop and start in every order around a change"},
    {"restarts/three-nodes", 72, 3, &unfenced, nodes_stop_and_start_in_every_order,
     "three nodes stop and start in every order around a change"},
    {"restarts/new-disk", 73, 3, &unfenced, nodes_start_in_every_order_with_a_new_disk,
     "three nodes stop and start in every order around a change, one with a new disk"},
    {"restarts/each-changed-alone", 74, 2, &unfenced, each_node_is_changed_alone,
     "each of two nodes is changed while the other is stopped"},
    {"restarts/within-token-time", 89, 3, &patient, reboots_within_the_token_time,
     "a node that reboots within the token time is fenced once"},
    {0},
};
