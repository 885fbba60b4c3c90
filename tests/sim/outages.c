/*
 * Named scenarios in which a node is neither healthy nor gone: it loses a part of its traffic, or reboots
 * before the others have missed it.
 */
#include "pains.h"

static void start_cluster(struct sim *s, unsigned nodes)
{
    good_cluster(s, nodes);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
}

static uint64_t detection_time(const struct sim *s)
{
    return (s->config.token + s->config.consensus) * SIM_MS;
}

static void expect_quorum_without(struct sim *s, const struct sim_node *lost)
{
    for (unsigned i = 0; i < s->n_nodes && !s->failed; i++) {
        const struct sim_node *n = &s->node[i];

        if (n != lost && (!n->quorate || in_ring(n, lost))) {
            sim_fail(s, n, "is not in a quorate ring without node %u", lost->id);
        }
    }
    if (!s->failed && lost->quorate) {
        sim_fail(s, lost, "is still quorate");
    }
}

static void one_way_loss(struct sim *s, bool outgoing)
{
    struct sim_node *lost = &s->node[1];

    start_cluster(s, 3);
    network_cut_node(s, lost, outgoing, !outgoing);
    scenario_advance(s, s->now + 2 * detection_time(s), NULL);
    expect_quorum_without(s, lost);
    network_cut_node(s, lost, false, false);
    wait_settled(s, 2 * detection_time(s), "after the loss");
}

void cannot_send(struct sim *s)
{
    one_way_loss(s, true);
}

void cannot_receive(struct sim *s)
{
    one_way_loss(s, false);
}

static void reboot(struct sim *s, struct sim_node *n, uint64_t downtime)
{
    node_crash(s, n);
    boot(s, n->index, s->now + downtime);
    scenario_advance(s, s->now + downtime, NULL);
}

/* The second power cut comes at each millisecond of the node's return. */
void rebooted_twice(struct sim *s)
{
    start_cluster(s, 3);
    for (unsigned step = 0; step < 90 && !s->failed; step++) {
        struct sim_node *n = &s->node[step % 3];

        reboot(s, n, s->config.token * SIM_MS / 2);
        scenario_advance(s, s->now + step / 3 * SIM_MS, NULL);
        reboot(s, n, s->config.token * SIM_MS / 2);
        wait_settled(s, 2 * detection_time(s), "after the second reboot");
    }
}
