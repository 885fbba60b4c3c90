/*
 * Named scenarios in which two nodes do not reach each other while the others reach both.
 */
#include "pains.h"

static void cut_pair(struct sim *s, unsigned a, unsigned b, bool both_ways)
{
    s->link[a][b].cut = true;
    s->link[b][a].cut = both_ways;
    sim_note(s, NULL, "%u does not reach %u%s", a + 1, b + 1, both_ways ? ", nor the other way" : "");
}

static uint64_t gathers(const struct sim *s)
{
    uint64_t sum = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        sum += s->node[i].quorate ? s->node[i].totem->stats.gather_entered : 0;
    }
    return sum;
}

static bool has_majority(struct sim *s)
{
    unsigned working = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        const struct sim_node *n = &s->node[i];

        working += n->alive && n->quorate && n->totem->state == TOTEM_OPERATIONAL;
    }
    return 2 * working > s->n_nodes;
}

static const struct sim_node *quorate_outsider(const struct sim *s)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned j = 0; j < s->n_nodes; j++) {
            const struct sim_node *n = &s->node[i], *other = &s->node[j];

            if (n->quorate && other->quorate && !other->old && !in_ring(n, other)) {
                return other;
            }
        }
    }
    return NULL;
}

/* Lets the rings form. A node that is left out loses quorum within the time of a few joins. */
void watch_quorum(struct sim *s, uint64_t time)
{
    unsigned late = 0;

    for (uint64_t end = s->now + time; s->now < end && !s->failed;) {
        const struct sim_node *outsider;

        scenario_advance(s, s->now + s->config.join * SIM_MS, NULL);
        outsider = quorate_outsider(s);
        late = outsider == NULL ? 0 : late + 1;
        if (late > 3) {
            sim_fail(s, outsider, "is still quorate although the majority has left it out");
        }
    }
}

static void expect_stable_majority(struct sim *s)
{
    uint64_t before = gathers(s);

    scenario_advance(s, s->now + 120 * SIM_SECOND, NULL);
    if (!s->failed && (!has_majority(s) || gathers(s) != before)) {
        sim_fail(s, NULL, "no majority that stays");
    }
}

/* For so many seconds the same nodes are quorate. They stand still for at most `most_idle` of them. */
static void expect_same_majority(struct sim *s, unsigned seconds, unsigned most_idle)
{
    bool quorate[SIM_MAX_NODES] = {false};
    unsigned idle = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        quorate[i] = s->node[i].quorate;
    }
    for (unsigned second = 0; second < seconds && !s->failed; second++) {
        scenario_advance(s, s->now + SIM_SECOND, NULL);
        idle += !has_majority(s);
        for (unsigned i = 0; i < s->n_nodes; i++) {
            if (s->node[i].quorate != quorate[i]) {
                sim_fail(s, &s->node[i], "has changed sides");
            }
        }
    }
    if (!s->failed && idle > most_idle) {
        sim_fail(s, NULL, "no working majority for %u s of %u", idle, seconds);
    }
}

/* A merge that fails and the pause after it each take a consensus time. */
static void expect_majority_between_merges(struct sim *s)
{
    expect_same_majority(s, 45, 27);
}

static void expect_whole_ring(struct sim *s)
{
    memset(s->link, 0, sizeof(s->link));
    s->app_budget = 0;
    wait_settled(s, 2 * detection_time(s), "when the network is whole");
}

/* Each pair in turn, or each step of the token, in an idle ring and in a busy one. */
static void each_pair(struct sim *s, bool both_ways, void (*expect_majority)(struct sim *))
{
    load(s, 500000);
    for (unsigned run = 0; run < 2 * s->n_nodes * s->n_nodes && !s->failed; run++) {
        unsigned a = run / 2 / s->n_nodes, b = run / 2 % s->n_nodes;

        if (both_ways ? a != b : b == (a + 1) % s->n_nodes) {
            s->app_budget = run % 2 == 0 ? 0 : UINT64_MAX;
            scenario_advance(s, s->now + sim_below(s, 3 * SIM_SECOND), NULL);
            cut_pair(s, a, b, both_ways);
            watch_quorum(s, 2 * detection_time(s));
            expect_majority(s);
            expect_whole_ring(s);
        }
    }
}

/* Runs a scenario on a cluster of its own. */
static void with_cluster(struct sim *s, unsigned nodes, unsigned old, void (*run)(struct sim *))
{
    struct sim *own = calloc(1, sizeof(*own));

    assert(own != NULL);
    own->trace = s->trace;
    own->out = s->out;
    good_cluster(own, nodes);
    own->rng = sim_random(s);
    own->jitter = 2000; /* so that the nodes hear two joins in different orders */
    for (unsigned i = 0; i < nodes; i++) {
        own->node[i].old = (old >> i & 1) != 0;
    }
    run(own);
    if (own->failed) {
        sim_fail(s, NULL, "%u nodes, old ones %#x: %s", nodes, old, own->reason);
    }
    scenario_end(own);
    check_free(own);
    free(own);
}

static void start(struct sim *s)
{
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
}

static void cut_both_ways(struct sim *s)
{
    start(s);
    each_pair(s, true, expect_stable_majority);
}

void pair_cut(struct sim *s)
{
    for (unsigned nodes = 3; nodes <= 5 && !s->failed; nodes++) {
        with_cluster(s, nodes, 0, cut_both_ways);
    }
}

/* An old node in the majority tries the merge whenever the other side's pause ends. */
static void cut_beside_old_node(struct sim *s)
{
    start(s);
    each_pair(s, true, expect_majority_between_merges);
}

void pair_cut_in_mixed_ring(struct sim *s)
{
    for (unsigned old = 0; old < 3 && !s->failed; old++) {
        with_cluster(s, 3, 1u << old, cut_beside_old_node);
    }
}

static void start_with_cut(struct sim *s)
{
    unsigned a = (unsigned)sim_below(s, s->n_nodes);

    cut_pair(s, a, (a + 1) % s->n_nodes, true);
    for (unsigned i = 0; i < s->n_nodes; i++) {
        boot(s, i, sim_below(s, sim_chance(s, 50) ? SIM_MS : 5 * SIM_SECOND));
    }
    scenario_advance(s, 3 * detection_time(s), NULL);
    expect_majority_between_merges(s);
    expect_whole_ring(s);
}

void pair_cut_from_the_start(struct sim *s)
{
    for (unsigned run = 0; run < 60 && !s->failed; run++) {
        with_cluster(s, 3 + run % 3, 0, start_with_cut);
    }
}

/* The network was split into halves, and all of it but one pair comes back. */
static void halves_meet(struct sim *s)
{
    unsigned a = (unsigned)sim_below(s, s->n_nodes), b = (a + 1) % s->n_nodes;
    unsigned with_a = (b + 1 + (unsigned)sim_below(s, 2)) % s->n_nodes;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned j = 0; j < s->n_nodes; j++) {
            s->link[i][j].cut = (i == a || i == with_a) != (j == a || j == with_a);
        }
    }
    boot_all(s);
    scenario_advance(s, 2 * SIM_SECOND, NULL);
    memset(s->link, 0, sizeof(s->link));
    cut_pair(s, a, b, true);
    scenario_advance(s, s->now + 2 * detection_time(s), NULL);
    expect_same_majority(s, 300, 30);
    expect_whole_ring(s);
}

void pair_cut_between_halves(struct sim *s)
{
    for (unsigned run = 0; run < 16 && !s->failed; run++) {
        with_cluster(s, 4, 0, halves_meet);
    }
}

/* The node that is to join is an old one, so only the others can keep it out. */
static void old_node_starts_with_cut(struct sim *s)
{
    unsigned late = s->node[0].old ? 0 : s->node[1].old ? 1 : 2;

    cut_pair(s, late, (late + 1 + (unsigned)sim_below(s, 2)) % 3, true);
    for (unsigned i = 0; i < 3; i++) {
        boot(s, i, i == late ? SIM_SECOND : 0);
    }
    scenario_advance(s, 2 * detection_time(s), NULL);
    expect_majority_between_merges(s);
    expect_whole_ring(s);
}

void pair_cut_when_old_node_starts(struct sim *s)
{
    for (unsigned run = 0; run < 18 && !s->failed; run++) {
        with_cluster(s, 3, 1u << run % 3, old_node_starts_with_cut);
    }
}

static void cut_one_way(struct sim *s)
{
    start(s);
    each_pair(s, false, expect_majority_between_merges);
}

void pair_cut_one_way(struct sim *s)
{
    with_cluster(s, 3, 0, cut_one_way);
}

static void cut_then_power_cut(struct sim *s)
{
    unsigned a = (unsigned)sim_below(s, 3), b = (a + 1) % 3;

    start(s);
    cut_pair(s, a, b, true);
    watch_quorum(s, 2 * detection_time(s));
    if (!s->failed) {
        node_crash(s, &s->node[s->node[a].quorate ? a : b]);
        wait_settled(s, detection_time(s) + SIM_SECOND, "after the power cut");
    }
}

void pair_cut_then_power_cut(struct sim *s)
{
    for (unsigned run = 0; run < 10 && !s->failed; run++) {
        with_cluster(s, 3, 0, cut_then_power_cut);
    }
}
