/*
 * Situations in which clusters of this kind are known to suffer, and how they must be got through.
 */
#include "pains.h"

/* Before the nodes boot; the other settings are the defaults. */
void detect_silent_nodes(struct sim *s, bool on)
{
    struct totem_config config;
    char err[256];
    int rc;

    totem_config_defaults(&config);
    config.my_id = 1;
    config.detect_silent_nodes = on;
    rc = totem_config_derive(&config, s->n_nodes, &s->config, err, sizeof(err));
    assert(rc == 0);
}

/* A good network and n nodes that are going to boot at once. */
void good_cluster(struct sim *s, unsigned n)
{
    s->rng = 42;
    s->n_nodes = n;
    detect_silent_nodes(s, false);
    s->delay = 100;
    s->jitter = 50;
    s->app_max_size = 8000;
    s->votes = (struct vq_config) {
        .have_nodelist = true, .node_count = n, .votes_sum = n, .own_votes = 1,
            .last_man_standing_window = 1000,
    };
    s->exclusive_quorum = true;
    for (unsigned i = 0; i < n; i++) {
        s->node[i].index = (uint16_t) i;
        s->node[i].id = i + 1;
        s->node[i].mtu = TOTEM_MAX_FRAME;
    }
}

void boot(struct sim *s, unsigned index, uint64_t at)
{
    events_push(s, (struct event) {.at = at, .kind = EVENT_RESTART, .node = (uint16_t) index});
}

void boot_all(struct sim *s)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        boot(s, i, sim_below(s, 20 * SIM_MS));
    }
}

void wait_settled(struct sim *s, uint64_t limit, const char *when)
{
    uint64_t from = s->now;

    if (!s->failed && !scenario_advance(s, s->now + limit, scenario_settled) && !s->failed) {
        sim_fail(s, NULL, "not settled %s within %llu ms", when, (unsigned long long) (limit / SIM_MS));
    }
    sim_note(s, NULL, "settled %s after %.1f ms", when, (double) (s->now - from) / SIM_MS);
}

/* All nodes send as fast as a budget of bytes per second lets them. */
void load(struct sim *s, uint32_t interval)
{
    s->app_interval = interval;
    s->app_budget = UINT64_MAX;
    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (s->node[i].alive) {
            app_boot(s, &s->node[i]);
        }
    }
}

bool in_ring(const struct sim_node *n, const struct sim_node *peer)
{
    return n->installed != NULL && node_list_has(&n->installed->members, peer->id);
}

/*
 * A node that gets only 0.1 MB/s while the others send far more. The others stay together, whatever becomes
 * of it, and go on.
 */
static void slow_link(struct sim *s)
{
    uint64_t before;

    good_cluster(s, 4);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
    s->node[3].ingress = (struct ingress) {.bytes_per_ms = 100, .queue = 64 * 1024};
    load(s, 2000);
    for (unsigned second = 0; second < 60 && !s->failed; second++) {
        before = s->node[0].delivered_count;
        for (unsigned part = 0; part < 100 && !s->failed; part++) {
            scenario_advance(s, s->now + 100 * SIM_MS, NULL);
            if (!in_ring(&s->node[0], &s->node[1]) || !in_ring(&s->node[0], &s->node[2]) ||
                !in_ring(&s->node[1], &s->node[2])) {
                sim_fail(s, NULL, "the ring of the good nodes fell apart");
            }
        }
        sim_note(s, NULL, "%llu messages in 10 s",
                 (unsigned long long) (s->node[0].delivered_count - before));
        if (s->node[0].delivered_count == before) {
            sim_fail(s, NULL, "nothing delivered for 10 s");
        }
    }
}

static bool everybody_has_all(struct sim *s)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (s->node[i].delivered_count != s->n_messages) {
            return false;
        }
    }
    return true;
}

/*
 * The last messages before silence are lost on the way to one node: holding the token must not keep it
 * waiting.
 */
static void last_message_lost(struct sim *s)
{
    uint64_t from;

    good_cluster(s, 3);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
    scenario_advance(s, s->now + SIM_SECOND, NULL);
    for (unsigned i = 0; i < 5; i++) {
        app_send(s, &s->node[0], 100, false);
    }
    s->link[0][2].loss = 100;
    scenario_advance(s, s->now + SIM_MS, NULL);
    s->link[0][2].loss = 0;
    from = s->now;
    if (!s->failed && !scenario_advance(s, s->now + 50 * SIM_MS, everybody_has_all)) {
        sim_fail(s, NULL, "not sent again within 50 ms");
    }
    sim_note(s, NULL, "sent again after %.1f ms", (double) (s->now - from) / SIM_MS);
    scenario_advance(s, s->now + 2 * SIM_SECOND, NULL);     /* thirty visits, 50 ms after each other */
    if (s->node[0].totem->stats.mcast_retx > 10 || !s->node[0].totem->token_held) {
        sim_fail(s, NULL, "the ring does not come to rest");
    }
}

static bool newcomer_synchronised(struct sim *s)
{
    const struct sim_node *n = &s->node[s->n_nodes - 1];

    return n->installed != NULL && n->installed->members.n == s->n_nodes && !sync_in_progress(n->sync);
}

/* A node starts while the others send all the time. */
static void join_under_load(struct sim *s)
{
    uint64_t from;

    good_cluster(s, 4);
    for (unsigned i = 0; i < 3; i++) {
        boot(s, i, 0);
    }
    scenario_advance(s, 2 * SIM_SECOND, NULL);
    load(s, 500);
    scenario_advance(s, s->now + 5 * SIM_SECOND, NULL);
    s->app_interval = 500;
    boot(s, 3, s->now);
    from = s->now;
    if (!s->failed && !scenario_advance(s, s->now + 3 * s->config.token * SIM_MS, newcomer_synchronised) &&
        !s->failed) {
        sim_fail(s, NULL, "not a member within three token times");
    }
    sim_note(s, NULL, "joined after %.1f ms", (double) (s->now - from) / SIM_MS);
}

/* A big cluster starts, and clients on all nodes join groups at once. */
static void storm_of_joins(struct sim *s)
{
    good_cluster(s, 32);
    s->client_interval = 1000;
    boot_all(s);
    scenario_advance(s, 500 * SIM_MS, NULL);
    s->calm = true;
    wait_settled(s, 5 * SIM_SECOND, "after the start");
    if (!s->failed) {
        groups_check_end(s);
        quorum_check_end(s);
    }
}

/*
 * Frames that never get through to one node, as when they are larger than the queue of its link. It drops out
 * and the others go on.
 */
static void blocked_link(struct sim *s)
{
    uint64_t before;

    good_cluster(s, 4);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
    s->node[3].ingress = (struct ingress) {.bytes_per_ms = 100, .queue = 3000};
    load(s, 2000);
    scenario_advance(s, s->now + 60 * SIM_SECOND, NULL);
    before = s->node[0].delivered_count;
    scenario_advance(s, s->now + 120 * SIM_SECOND, NULL);
    if (!in_ring(&s->node[0], &s->node[1]) || !in_ring(&s->node[0], &s->node[2])) {
        sim_fail(s, NULL, "the ring of the good nodes fell apart");
    }
    sim_note(s, NULL, "%llu messages in 120 s", (unsigned long long) (s->node[0].delivered_count - before));
    if (s->node[0].delivered_count - before < 1000) {
        sim_fail(s, NULL, "only %llu messages delivered in 120 s",
                 (unsigned long long) (s->node[0].delivered_count - before));
    }
}

/* A link that loses frames all the time is told in a few lines of the log, not in one for each token. */
static void lossy_link(struct sim *s)
{
    uint64_t resent = 0;
    unsigned lines = 0;

    good_cluster(s, 3);
    boot_all(s);
    wait_settled(s, 2 * SIM_SECOND, "at first");
    s->link[0][2].loss = 50;
    load(s, 20000);
    scenario_advance(s, s->now + 70 * SIM_SECOND, NULL);
    for (unsigned i = 0; i < s->n_nodes && !s->failed; i++) {
        resent += s->node[i].totem->stats.mcast_retx;
        lines += s->node[i].retransmit_lines;
    }
    sim_note(s, NULL, "%llu frames sent again, %u lines", (unsigned long long) resent, lines);
    /* on each node a list and a count for each minute that has begun */
    if (!s->failed && (resent < 500 || lines == 0 || lines > 4 * s->n_nodes)) {
        sim_fail(s, NULL, "%llu frames sent again, %u lines about them", (unsigned long long) resent, lines);
    }
}

/*
 * Many nodes start within a few seconds. A transport lets nothing through to a peer before it has heard of
 * it, and that takes a different time for each pair.
 */
static void many_start(struct sim *s)
{
    uint64_t start[SIM_MAX_NODES], last = 0;

    good_cluster(s, 48);
    for (unsigned i = 0; i < s->n_nodes; i++) {
        start[i] = sim_below(s, 4 * SIM_SECOND);
        boot(s, i, start[i]);
    }
    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned j = 0; j < s->n_nodes; j++) {
            uint64_t both = start[i] > start[j] ? start[i] : start[j];

            s->link[i][j].up_at = both + 50 * SIM_MS + sim_below(s, SIM_SECOND);
            last = s->link[i][j].up_at > last ? s->link[i][j].up_at : last;
        }
    }
    scenario_advance(s, last, NULL);
    wait_settled(s, 5 * SIM_SECOND, "after the last connection came up");
}

static bool ring_of_the_living(struct sim *s)
{
    unsigned living = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        living += s->node[i].alive;
    }
    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (s->node[i].alive && (s->node[i].installed == NULL || s->node[i].installed->members.n != living)) {
            return false;
        }
    }
    return true;
}

/* Nodes first to last lose power: the others are a ring again as soon as a ring of three would be. */
static void power_cut(struct sim *s, unsigned first, unsigned last)
{
    uint64_t from, took;

    good_cluster(s, 48);
    detect_silent_nodes(s, true);
    boot_all(s);
    wait_settled(s, 10 * SIM_SECOND, "at first");
    scenario_advance(s, s->now + 10 * SIM_SECOND + sim_below(s, 5 * SIM_SECOND), NULL);
    if (s->failed) {
        return;
    }
    for (unsigned i = first; i <= last; i++) {
        node_crash(s, &s->node[i]);
    }
    from = s->now;
    scenario_advance(s, s->now + 200 * SIM_SECOND, ring_of_the_living);
    took = s->now - from;
    sim_note(s, NULL, "a ring after %.1f ms", (double) took / SIM_MS);
    /* 3.65 s without a sign and 4.38 s for consensus, and time to look and to agree */
    if (!s->failed && took > 8500 * SIM_MS) {
        sim_fail(s, NULL, "a ring only after %llu ms", (unsigned long long) (took / SIM_MS));
    }
}

static void one_lost(struct sim *s)
{
    power_cut(s, 30, 30);
}

static void representative_lost(struct sim *s)
{
    power_cut(s, 0, 0);
}

static void rack_lost(struct sim *s)
{
    power_cut(s, 10, 29);
}

/* Nobody may be lost: the rings are counted. */
static void stays_together(struct sim *s, uint64_t time)
{
    uint64_t rings = s->node[0].totem->stats.operational_entered;

    scenario_advance(s, s->now + time, NULL);
    if (!s->failed && (!scenario_settled(s) || s->node[0].totem->stats.operational_entered != rings)) {
        sim_fail(s, NULL, "the ring did not stay as it was");
    }
}

/*
 * Two nodes do not hear each other, and frames get lost everywhere: the token comes round all the same, so
 * everybody is there.
 */
static void unheard(struct sim *s)
{
    good_cluster(s, 24);
    detect_silent_nodes(s, true);
    boot_all(s);
    wait_settled(s, 10 * SIM_SECOND, "at first");
    s->link[5][15].cut = s->link[15][5].cut = true;
    stays_together(s, 60 * SIM_SECOND);
    s->link[5][15].cut = s->link[15][5].cut = false;
    s->loss = 10;
    scenario_advance(s, s->now + 60 * SIM_SECOND, NULL);
    s->loss = 0;
    wait_settled(s, 30 * SIM_SECOND, "after the losses");
    stays_together(s, 10 * SIM_SECOND);
    if (!s->failed && s->node[0].totem->stats.gather_entered > 10) {
        sim_fail(s, NULL, "%llu new memberships",
                 (unsigned long long) s->node[0].totem->stats.gather_entered);
    }
}

/* Three nodes started together are one ring within a second. */
static void cold_start(struct sim *s)
{
    good_cluster(s, 3);
    boot_all(s);
    wait_settled(s, SIM_SECOND, "after the start");
}

static const struct {
    const char *name;                   /* SUBJECT/CASE */
    void (*run)(struct sim *s);
    const char *description;
} pains[] = {
    {"start/under-load", join_under_load, "a node starts under load: it joins soon"},
    {"start/storm-of-joins", storm_of_joins, "a storm of joins on a cold start settles"},
    {"start/three-nodes", cold_start, "three nodes form a ring within a second"},
    {"start/48-nodes", many_start, "48 nodes whose connections come up one by one are soon a ring"},
    {"links/slow", slow_link, "a slow link under load: the others stay together"},
    {"links/blocked", blocked_link, "frames never reach a node: the others go on"},
    {"links/last-message-lost", last_message_lost, "the last message is lost: it is sent again at once"},
    {"links/lossy", lossy_link, "a link that loses frames: few lines in the log"},
    {"idle/representative-sends", only_representative_sends,
     "only the representative sends: the token waits between its messages"},
    {"idle/loss", wait_under_loss, "3 % of all frames are lost: single messages hardly wait"},
    {"idle/pause", pause_between_messages, "a node pauses while the token waits: the ring stays"},
    {"idle/lost-node", lost_between_messages, "a node is lost while the token waits: it is missed in time"},
    {"lost/one-of-48", one_lost, "a lost node of 48 is noticed as soon as one of 3"},
    {"lost/representative", representative_lost,
     "a lost representative of 48 nodes is noticed as soon as one of 3"},
    {"lost/many", rack_lost, "many of 48 nodes that are lost at once are noticed as soon as one of 3"},
    {"lost/short-times", lost_with_short_times,
     "a lost node loses quorum when it is left out, whatever it still hears"},
    {"lost/full-times", lost_with_full_times,
     "a node that has not promised the short times gets the full ones"},
    {"lost/late-token", late_token, "a slow token does not break a ring whose members hear each other"},
    {"lost/option-turned-off", option_turned_off,
     "a reload that turns detect_silent_nodes off takes effect at once"},
    {"lost/unheard", unheard, "a node that another one does not hear is not lost"},
    {"numbers/half", numbers_pass_half, "sequence numbers pass 2^31, with loss and with a lost node"},
    {"numbers/high", numbers_are_high, "a ring slows down at its first loss after 2^31 frames"},
    {"numbers/wrap", numbers_wrap, "sequence numbers wrap, with loss and with a lost node"},
    {"outages/cannot-send", cannot_send, "a node that cannot send is left out, and returns"},
    {"outages/cannot-receive", cannot_receive, "a node that cannot receive is left out, and returns"},
    {"outages/rebooted-twice", rebooted_twice, "a node reboots within the token time and loses power again"},
    {"outages/late-link", late_link_of_three, "a rebooted node with a late link ousts no healthy node"},
    {"outages/late-link-of-five", late_link_of_five, "nor in a ring of five"},
    {"outages/short-multicast-loss", short_multicast_loss,
     "12 s without multicast: nobody is left out, and the token slows down"},
    {"outages/short-large-frame-loss", short_loss_of_large_frames,
     "a short loss of large frames: nobody is left out, and the token slows down"},
    {"outages/quiet-ring", loss_in_quiet_ring, "a quiet ring waits for minutes, as upstream's does"},
    {"outages/heavy-loss", heavy_loss, "30 % of all frames are lost: the ring keeps delivering"},
    {"outages/lasting-multicast-loss", lasting_multicast_loss,
     "a node that fails to receive loses quorum when the others drop it"},
    {"outages/deaf-node", deaf_node, "a node that cannot receive does not keep the others from working"},
    {"outages/no-large-frames", large_frames_never_arrive,
     "a node that receives no large frames leaves once, and the ring recovers after the fault"},
    {"outages/repaired", lossy_node_repaired, "a node is soon back when its lossy link is repaired"},
    {"outages/healthy-node-dropped", lossy_node_ousts_another,
     "a node with a lossy link forms a majority without a healthy node"},
    {"waits/device", device_is_slow, "the token rests while the ring waits for a quorum device"},
    {"waits/full-queue", full_queue, "the membership changes beside a full send queue: nothing is dropped"},
    {"pairs/cut", pair_cut, "two nodes do not reach each other: a stable majority, then the whole ring"},
    {"pairs/mixed-ring", pair_cut_in_mixed_ring, "a pair is cut while some nodes try every merge"},
    {"pairs/from-the-start", pair_cut_from_the_start, "a pair is cut when the nodes start"},
    {"pairs/old-node-starts", pair_cut_when_old_node_starts,
     "a pair is cut when a node that tries every merge starts"},
    {"pairs/one-way", pair_cut_one_way, "a pair is cut in one direction only"},
    {"pairs/then-power-cut", pair_cut_then_power_cut,
     "the node that was left out takes the place of one that dies"},
    {"pairs/between-halves", pair_cut_between_halves,
     "halves that meet again but for one pair form a majority"},
};

unsigned pains_count(void)
{
    return sizeof(pains) / sizeof(pains[0]);
}

const char *pains_name(unsigned pain)
{
    return pains[pain].name;
}

const char *pains_description(unsigned pain)
{
    return pains[pain].description;
}

bool pains_run(struct sim *s, unsigned pain)
{
    pains[pain].run(s);
    scenario_end(s);
    return !s->failed;
}
