/*
 * Named scenarios for detect_silent_nodes: every kind of loss, in rings of several sizes and mixtures. What
 * counts is the overlap: for how long a node keeps quorum after a quorate ring has left it out.
 */
#include "pains.h"

#define SAMPLE (20 * SIM_MS)
#define SHORT_TIMES (8700 * SIM_MS) /* 3.65 s without a token, 4.38 s for consensus, and time to agree */
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Of the connections from and to the victims. Pings pass a limit on the size. */
struct loss {
    const char *name;
    struct link out, in;
};

static const struct loss losses[] = {
    {"are cut off", {.cut = true}, {.cut = true}},
    {"cannot send", {.cut = true}, {0}},
    {"cannot receive", {0}, {.cut = true}},
    {"cannot send, and receive only pings", {.cut = true}, {.max_size = 1}},
    {"exchange only pings", {.max_size = 1}, {.max_size = 1}},
    {"exchange only some pings", {.max_size = 1, .loss = 85}, {.max_size = 1}},
};

/* Who has the full times only: an upstream node, or one with the option off. */
enum mixture { NOBODY, VICTIMS, ONE_SURVIVOR, EVERYBODY };

struct outcome {
    uint64_t left_out; /* us after the fault: the first quorate ring without a victim */
    uint64_t resigned; /* the last moment at which a victim had quorum */
};

struct trial {
    unsigned nodes;
    unsigned first, victims; /* indexes */
    enum mixture mixture;
    const struct loss *loss;
};

static bool is_victim(const struct trial *trial, unsigned i)
{
    return i >= trial->first && i < trial->first + trial->victims;
}

static bool is_old(const struct trial *trial, unsigned i)
{
    if (is_victim(trial, i)) {
        return trial->mixture == VICTIMS || trial->mixture == EVERYBODY;
    }
    return trial->mixture == EVERYBODY || (trial->mixture == ONE_SURVIVOR && i + 1 == trial->nodes);
}

static void start(struct sim *s, const struct trial *trial)
{
    uint64_t rng = s->rng;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (s->node[i].alive) {
            node_crash(s, &s->node[i]);
        }
    }
    memset(s->link, 0, sizeof(s->link));
    good_cluster(s, trial->nodes);
    detect_silent_nodes(s, true);
    s->rng += rng;
    for (unsigned i = 0; i < s->n_nodes; i++) {
        s->node[i].old = is_old(trial, i);
        s->node[i].stored_ring_seq = s->now; /* no ring of an earlier trial has the same number */
        boot(s, i, s->now);
    }
    scenario_advance(s, s->now + SAMPLE, NULL);
    wait_settled(s, 10 * SIM_SECOND, "at first");
    scenario_advance(s, s->now + 3 * SIM_SECOND + sim_below(s, 3 * SIM_SECOND), NULL);
}

static void inflict(struct sim *s, const struct trial *trial)
{
    sim_note(s, NULL, "%u of %u nodes %s", trial->victims, trial->nodes, trial->loss->name);
    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned j = 0; j < s->n_nodes; j++) {
            if (is_victim(trial, i) && !is_victim(trial, j)) {
                s->link[i][j] = trial->loss->out;
                s->link[j][i] = trial->loss->in;
            }
        }
    }
}

/* libknet sends no data on a link whose pings are not answered: a cut soon holds in both directions. */
static void take_links_down(struct sim *s)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned j = 0; j < s->n_nodes; j++) {
            s->link[i][j].cut = s->link[i][j].cut || s->link[j][i].cut;
        }
    }
}

static void observe(const struct sim *s, const struct trial *trial, uint64_t since, struct outcome *outcome)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        const struct sim_node *n = &s->node[i];

        if (n->quorate && is_victim(trial, i)) {
            outcome->resigned = s->now - since;
        } else if (n->quorate && outcome->left_out == 0 && n->vote_members.n < s->n_nodes) {
            outcome->left_out = s->now - since;
        }
    }
}

/* Upstream's overlap is up to `hold`: the token's timers begin at different moments while it is held. */
static struct outcome run(struct sim *s, const struct trial *trial)
{
    struct outcome outcome = {0};
    uint64_t since, end;

    start(s, trial);
    inflict(s, trial);
    since = s->now;
    scenario_advance(s, s->now + s->config.silence / 2 * SIM_MS, NULL);
    take_links_down(s);
    end = since + 2 * SIM_MS * (s->config.token + s->config.consensus);
    while (!s->failed && s->now < end && (outcome.left_out == 0 || outcome.resigned == s->now - since)) {
        scenario_advance(s, s->now + SAMPLE, NULL);
        observe(s, trial, since, &outcome);
    }
    sim_note(s, NULL, "left out after %.0f ms, without quorum after %.0f ms",
             (double)outcome.left_out / SIM_MS, (double)outcome.resigned / SIM_MS);
    if (!s->failed &&
        (outcome.left_out == 0 || outcome.resigned > outcome.left_out + s->config.hold * SIM_MS + SAMPLE)) {
        sim_fail(s, NULL, "%u of %u nodes %s: left out after %.0f ms, quorate until %.0f ms", trial->victims,
                 trial->nodes, trial->loss->name, (double)outcome.left_out / SIM_MS,
                 (double)outcome.resigned / SIM_MS);
    }
    return outcome;
}

/* The representative, a node in the middle, and the largest minority. */
static void run_all(struct sim *s, enum mixture mixture)
{
    static const unsigned sizes[] = {4, 5, 8, 16};

    for (unsigned i = 0; i < COUNT(sizes) * COUNT(losses) * 3 && !s->failed; i++) {
        unsigned nodes = sizes[i / 3 / COUNT(losses)];
        struct trial trial = {.nodes = nodes,
                              .first = i % 3 != 0,
                              .victims = i % 3 == 2 ? (nodes - 1) / 2 : 1,
                              .mixture = mixture,
                              .loss = &losses[i / 3 % COUNT(losses)]};
        struct outcome outcome = run(s, &trial);
        uint64_t left_out = outcome.left_out;

        if (!s->failed && mixture == NOBODY && left_out > SHORT_TIMES) {
            sim_fail(s, NULL, "nodes that %s are left out after %.0f ms only", trial.loss->name,
                     (double)left_out / SIM_MS);
        }
        if (!s->failed && mixture != NOBODY && left_out < s->config.consensus * SIM_MS) {
            sim_fail(s, NULL, "nodes that %s did not get the full time", trial.loss->name);
        }
        if (!s->failed && mixture != NOBODY && outcome.resigned < s->config.consensus * SIM_MS) {
            sim_fail(s, NULL, "nodes that %s gave up quorum before the full time", trial.loss->name);
        }
    }
}

void lost_with_short_times(struct sim *s)
{
    run_all(s, NOBODY);
}

void lost_with_full_times(struct sim *s)
{
    run_all(s, VICTIMS);
    run_all(s, ONE_SURVIVOR);
    run_all(s, EVERYBODY);
}

/* A rotation takes longer than the short time while all members hear each other. */
void late_token(struct sim *s)
{
    const struct trial trial = {.nodes = 16};
    uint64_t gathers;

    start(s, &trial);
    gathers = s->node[0].totem->stats.gather_entered;
    for (unsigned i = 0; i < s->n_nodes; i++) {
        s->link[i][(i + 1) % s->n_nodes].extra_delay = 400 * SIM_MS;
    }
    scenario_advance(s, s->now + 60 * SIM_SECOND, NULL);
    if (!s->failed && s->node[0].totem->stats.gather_entered != gathers) {
        sim_fail(s, NULL, "the ring did not stay as it was");
    }
}

/* After a reload that turns the option off, a pause beyond the short times is tolerated. */
void option_turned_off(struct sim *s)
{
    const struct trial trial = {.nodes = 16};
    struct totem_config config;
    uint64_t rings;

    start(s, &trial);
    config = s->config;
    config.silence = 0;
    totem_set_config(s->node[3].totem, &config);
    scenario_advance(s, s->now + SIM_SECOND, NULL);
    rings = s->node[0].totem->stats.operational_entered;
    s->node[3].paused_at = s->now;
    s->node[3].paused_until = s->now + 10 * SIM_SECOND;
    scenario_advance(s, s->now + 30 * SIM_SECOND, NULL);
    if (!s->failed && s->node[0].totem->stats.operational_entered != rings) {
        sim_fail(s, NULL, "the ring did not stay as it was");
    }
}
