/*
 * Named scenarios in which a node is neither healthy nor gone: it loses a part of its traffic, or reboots
 * before the others have missed it.
 */
#include "pains.h"

void start_cluster(struct sim *s, unsigned nodes)
{
    good_cluster(s, nodes);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
}

uint64_t detection_time(const struct sim *s)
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

static void keep_others_together(struct sim *s, const struct sim_node *apart, uint64_t time)
{
    for (uint64_t end = s->now + time; s->now < end && !s->failed;) {
        scenario_advance(s, s->now + SIM_MS, NULL);
        for (unsigned i = 0; i < s->n_nodes * s->n_nodes && !s->failed; i++) {
            const struct sim_node *n = &s->node[i / s->n_nodes], *other = &s->node[i % s->n_nodes];

            if (n != apart && other != apart && !node_list_has(&n->totem->memb, other->id)) {
                sim_fail(s, n, "has dropped the healthy node %u for node %u", other->id, apart->id);
            }
        }
    }
}

/* The links of a node come up one by one. Here the last one does so only after the consensus timeout. */
static void return_with_late_link(struct sim *s, unsigned nodes)
{
    start_cluster(s, nodes);
    for (unsigned i = 0; i < nodes * nodes && !s->failed; i++) {
        struct sim_node *n = &s->node[i / nodes], *late = &s->node[i % nodes];

        if (n != late) {
            network_cut_node(s, n, true, true);
            reboot(s, n, s->config.token * SIM_MS);
            scenario_advance(s, s->now + s->config.consensus * SIM_MS - SIM_SECOND, NULL);
            network_cut_node(s, n, false, false);
            s->link[n->index][late->index].cut = true;
            keep_others_together(s, n, 2 * SIM_SECOND);
            s->link[n->index][late->index].cut = false;
            keep_others_together(s, n, detection_time(s));
            wait_settled(s, 2 * detection_time(s), "after the return");
        }
    }
}

void late_link_of_three(struct sim *s)
{
    return_with_late_link(s, 3);
}

void late_link_of_five(struct sim *s)
{
    return_with_late_link(s, 5);
}

uint64_t rings_of(const struct sim_node *n)
{
    return n->totem->stats.operational_entered;
}

/* Node 2 misses messages for so long. No ring forms, the token does not spin, and all arrives afterwards. */
static void sit_out(struct sim *s, uint64_t seconds)
{
    const struct sim_node *n = &s->node[1];
    uint64_t rings = rings_of(n), tokens = n->totem->stats.orf_token_rx;

    app_send(s, &s->node[0], 4000, false);
    scenario_advance(s, s->now + seconds * SIM_SECOND, NULL);
    tokens = n->totem->stats.orf_token_rx - tokens;
    if (!s->failed && tokens > 100 * seconds) {
        sim_fail(s, n, "received %llu tokens a second", (unsigned long long)(tokens / seconds));
    }
    memset(s->link, 0, sizeof(s->link));
    s->app_budget = 0;
    wait_settled(s, SIM_SECOND, "after the loss");
    if (!s->failed && (rings_of(n) != rings || n->delivered_count != s->n_messages)) {
        sim_fail(s, n, "was left out of the ring");
    }
}

void short_multicast_loss(struct sim *s)
{
    start_cluster(s, 3);
    load(s, 10000);
    network_drop_multicast(s, &s->node[1], true);
    sit_out(s, 12);
}

void short_loss_of_large_frames(struct sim *s)
{
    start_cluster(s, 3);
    load(s, 100000);
    network_limit_size(s, &s->node[1], 900);
    sit_out(s, 12);
}

void loss_in_quiet_ring(struct sim *s)
{
    start_cluster(s, 3);
    network_drop_multicast(s, &s->node[1], true);
    sit_out(s, 600);
}

/* Each node sends ten messages a second, and each delivers some in every period of three seconds. */
void heavy_loss(struct sim *s)
{
    uint64_t rings;

    start_cluster(s, 5);
    rings = rings_of(&s->node[0]);
    s->loss = 30;
    load(s, 100000);
    for (unsigned period = 0; period < 100 && !s->failed; period++) {
        const struct sim_node *n = &s->node[period % s->n_nodes];
        uint64_t before = n->delivered_count;

        scenario_advance(s, s->now + 3 * SIM_SECOND, NULL);
        if (!s->failed && (n->delivered_count == before || rings_of(&s->node[0]) != rings)) {
            sim_fail(s, n, "delivered nothing for 3 s, or a new ring formed");
        }
    }
    sim_note(s, NULL, "%llu messages delivered", (unsigned long long)s->node[0].delivered_count);
}

/* Each direction of one node's links comes and goes by itself, as libknet's do under loss. */
static void flicker(struct sim *s, unsigned node, unsigned changes)
{
    for (unsigned i = 0; i < changes && !s->failed; i++) {
        unsigned peer = (node + 1 + (unsigned)sim_below(s, s->n_nodes - 1)) % s->n_nodes;
        bool cut = sim_chance(s, 60);

        if (sim_chance(s, 50)) {
            s->link[node][peer].cut = cut;
        } else {
            s->link[peer][node].cut = cut;
        }
        scenario_advance(s, s->now + sim_below(s, s->config.token * SIM_MS / 2), NULL);
    }
}

/* A round that has begun may still fail, and one pause may follow it. */
void lossy_node_repaired(struct sim *s)
{
    start_cluster(s, 3);
    load(s, SIM_SECOND);
    for (unsigned run = 0; run < 600 && !s->failed; run++) {
        s->app_budget = run % 2 == 0 ? 0 : UINT64_MAX;
        flicker(s, run % 3, 10 + (unsigned)sim_below(s, 40));
        memset(s->link, 0, sizeof(s->link));
        s->app_budget = 0;
        wait_settled(s, detection_time(s) + s->config.consensus * SIM_MS, "after the repair");
    }
}

/* A ring is no better than its only link. */
void lossy_node_ousts_another(struct sim *s)
{
    const struct sim_node *one = &s->node[0], *two = &s->node[1];

    start_cluster(s, 3);
    load(s, SIM_SECOND);
    for (unsigned change = 0; change < 2000 && !s->failed; change++) {
        flicker(s, 2, 1);
        if ((one->quorate && !in_ring(one, two)) || (two->quorate && !in_ring(two, one))) {
            return;
        }
    }
    sim_fail(s, NULL, "no healthy node was dropped: delete the fault's record");
}

/* Node 2 has a lasting fault. The others work in the pauses between the merges, which is half of the time. */
static void work_without(struct sim *s)
{
    const struct sim_node *n = &s->node[0];
    uint64_t rings = rings_of(n);
    uint64_t most_rings = 1 + 600 * SIM_SECOND / (2 * s->config.consensus * SIM_MS);
    unsigned working = 0;

    for (unsigned second = 0; second < 600 && !s->failed; second++) {
        uint64_t before = n->delivered_count;

        scenario_advance(s, s->now + SIM_SECOND, NULL);
        working += n->quorate && n->delivered_count > before;
    }
    rings = rings_of(n) - rings;
    sim_note(s, n, "worked for %u s, in %llu rings", working, (unsigned long long)rings);
    if (!s->failed && (working < 300 || rings > most_rings)) {
        sim_fail(s, n, "worked for %u s of 600, in %llu rings", working, (unsigned long long)rings);
    }
    memset(s->link, 0, sizeof(s->link));
    s->app_budget = 0;
    wait_settled(s, detection_time(s), "after the fault");
}

void lasting_multicast_loss(struct sim *s)
{
    start_cluster(s, 3);
    load(s, 10000);
    network_drop_multicast(s, &s->node[1], true);
    watch_quorum(s, 30 * SIM_SECOND);
    expect_quorum_without(s, &s->node[1]);
    s->app_interval = 100000;
    work_without(s);
}

void deaf_node(struct sim *s)
{
    start_cluster(s, 3);
    load(s, 100000);
    network_cut_node(s, &s->node[1], false, true);
    work_without(s);
}

/*
 * The node leaves and returns. The frames of the synchronisation are too large as well, and the ring then
 * waits as upstream's does: no node can tell whether it is itself at fault, or the sender.
 */
void large_frames_never_arrive(struct sim *s)
{
    start_cluster(s, 3);
    uint64_t rings = rings_of(&s->node[0]);

    load(s, 100000);
    network_limit_size(s, &s->node[1], 500);
    scenario_advance(s, s->now + 120 * SIM_SECOND, NULL);
    if (!s->failed && (rings_of(&s->node[0]) != rings + 2 || !in_ring(&s->node[0], &s->node[2]))) {
        sim_fail(s, &s->node[0], "has not seen node 2 leave and return once");
    }
    memset(s->link, 0, sizeof(s->link));
    s->app_budget = 0;
    wait_settled(s, SIM_SECOND, "after the fault");
}
