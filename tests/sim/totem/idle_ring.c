/*
 * Named scenarios for a ring with few messages, whose token waits at the representative most of the time.
 * A longer wait saves rotations. These scenarios limit its price: the delay of a message when frames are
 * lost, and the part of the token timeout that has passed when a node begins to pause.
 */
#include "pains.h"

#define SIZE 100u             /* bytes of a message */
#define MOMENTS 20u           /* between two messages, at which a fault is tried */
#define SPARE (10 * SIM_MS)   /* for the frames to travel */
#define STEADY SIM_SECOND     /* between messages that keep the long hold from beginning */
#define RARE (4 * SIM_SECOND) /* between messages that do not */

static void pass(struct sim *s, uint64_t time)
{
    scenario_advance(s, s->now + time, NULL);
}

static void send_series(struct sim *s, struct sim_node *sender, unsigned messages, uint64_t gap)
{
    for (unsigned i = 0; i < messages; i++) {
        app_send(s, sender, SIZE, false);
        pass(s, gap);
    }
}

/* The representative learns that all members wake the token, even if it is the only one that sends. */
void only_representative_sends(struct sim *s)
{
    const unsigned messages = 50;
    const struct totem_stats *stats;
    uint64_t before, rotations;

    start_cluster(s, 5);
    stats = &s->node[1].totem->stats;
    send_series(s, &s->node[0], 5, 300 * SIM_MS);
    before = stats->orf_token_rx;
    send_series(s, &s->node[0], messages, 40 * SIM_MS);
    rotations = stats->orf_token_rx - before;
    sim_note(s, NULL, "%.1f rotations for a message", (double)rotations / messages);
    if (!s->failed && rotations > 3ull * messages) {
        sim_fail(s, NULL, "%.1f rotations for a message", (double)rotations / messages);
    }
}

/* Sends a message, and returns the time until its sender has delivered it. */
static uint64_t message_wait(struct sim *s, struct sim_node *sender)
{
    const uint64_t since = s->now;

    app_send(s, sender, SIZE, false);
    while (!s->failed && sender->delivered_count < s->n_messages) {
        pass(s, SIM_MS);
        if (s->now - since > detection_time(s)) {
            sim_fail(s, sender, "has not delivered its own message");
        }
    }
    return s->now - since;
}

/* A lost token or hold cancel must not make a message wait for `token_retransmit` or `hold`. */
void wait_under_loss(struct sim *s)
{
    const unsigned messages = 1000;
    const double limit_ms = 15;

    start_cluster(s, 3);
    s->loss = 3;
    for (unsigned i = 0; i < s->n_nodes && !s->failed; i++) {
        uint64_t waited = 0;
        double mean_ms;

        for (unsigned sent = 0; sent < messages; sent++) {
            waited += message_wait(s, &s->node[i]);
            pass(s, 50 * SIM_MS + sim_below(s, 100 * SIM_MS));
        }
        mean_ms = (double)waited / SIM_MS / messages;
        sim_note(s, &s->node[i], "a message waits %.1f ms on average", mean_ms);
        if (!s->failed && mean_ms > limit_ms) {
            sim_fail(s, &s->node[i], "a message waits %.1f ms on average", mean_ms);
        }
    }
}

/* Each node pauses at each moment between two messages of another, and no new ring may form. */
static void survives_pauses(struct sim *s, uint64_t gap, uint64_t pause)
{
    for (unsigned i = 0; i < s->n_nodes * MOMENTS && !s->failed; i++) {
        struct sim_node *victim = &s->node[i / MOMENTS];
        struct sim_node *sender = &s->node[victim->id % s->n_nodes];
        const uint64_t rings = rings_of(sender), moment = gap * (i % MOMENTS) / MOMENTS;

        send_series(s, sender, 3, gap);
        send_series(s, sender, 1, moment);
        victim->paused_at = s->now;
        victim->paused_until = s->now + pause;
        pass(s, gap - moment);
        send_series(s, sender, (unsigned)(pause / gap) + 2, gap);
        if (!s->failed && rings_of(sender) != rings) {
            sim_fail(s, victim, "breaks the ring by a pause of %.0f ms that begins %.0f ms after a message",
                     (double)pause / SIM_MS, (double)moment / SIM_MS);
        }
    }
}

/* The token timeout counts from the last visit. The token may have waited since, and may wait again. */
void pause_between_messages(struct sim *s)
{
    start_cluster(s, 3);
    survives_pauses(s, RARE, (s->config.token - s->config.hold) * SIM_MS - SPARE);
    survives_pauses(s, STEADY, (s->config.token - 2 * IDLE_LONGEST) * SIM_MS - SPARE);
}

/* A token that waits at the representative restarts its token timeout only when the short wait ends. */
void lost_between_messages(struct sim *s)
{
    start_cluster(s, 3);
    for (unsigned i = 0; i < s->n_nodes * MOMENTS && !s->failed; i++) {
        struct sim_node *victim = &s->node[i / MOMENTS];
        struct sim_node *sender = &s->node[victim->id % s->n_nodes];

        send_series(s, sender, 3, STEADY);
        send_series(s, sender, 1, RARE * (i % MOMENTS) / MOMENTS);
        node_crash(s, victim);
        pass(s, detection_time(s) + IDLE_LONGEST * SIM_MS + SPARE);
        if (!s->failed && in_ring(sender, victim)) {
            sim_fail(s, victim, "is still a member after the token and consensus timeouts");
        }
        node_boot(s, victim);
        wait_settled(s, detection_time(s), "after the restart");
    }
}
