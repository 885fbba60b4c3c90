/* Rings that have lived so long that their sequence numbers pass 2^31 and 2^32. */
#include "pains.h"

#include <string.h>

#define NODES 5
#define ROUNDS 12
#define LEAD 40 /* frames before the boundary, for each round */

static bool rests_at_representative(struct sim *s)
{
    return scenario_settled(s) && s->node[0].totem->token_held;
}

static void add_to_field(uint8_t *field, uint32_t amount)
{
    put32(field, get32(field) + amount);
}

/* As if so many more frames and tokens had gone round without loss. */
static void age_node(struct totem *t, uint32_t frames, uint32_t tokens)
{
    uint32_t *numbers[] = {&t->aru,      &t->high_seq,      &t->high_delivered, &t->last_aru,
                           &t->last_seq, &t->announced_seq, &t->stall.aru,      &t->stall.seq};

    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        *numbers[i] += frames;
    }
    t->last_released = t->aru;
    sort_queue_reset(&t->regular_q, t->aru + 1);
    t->token_seq += tokens;
    add_to_field(t->saved_token + TOKEN_SEQ, frames);
    add_to_field(t->saved_token + TOKEN_ARU, frames);
    add_to_field(t->saved_token + TOKEN_TOKEN_SEQ, tokens);
}

/* In steps, between which the ring runs: what it remembers of its numbers may follow them. */
static void age_ring(struct sim *s, uint32_t to)
{
    const struct totem *first = s->node[0].totem;
    uint32_t step = 0;

    do {
        scenario_advance(s, s->now + SIM_SECOND, NULL);
        if (!scenario_advance(s, s->now + 10 * SIM_SECOND, rests_at_representative)) {
            sim_fail(s, NULL, "the ring does not come to rest");
            return;
        }
        step = to - first->aru < (1u << 30) ? to - first->aru : 1u << 30;

        uint32_t tokens = step < (1u << 30) ? to - first->token_seq : step;

        for (unsigned i = 0; i < s->n_nodes; i++) {
            age_node(s->node[i].totem, step, tokens);
        }
    } while (step == 1u << 30);
    /* the check that a number names one frame: the old frames are gone, and their numbers free */
    memset(s->wire, 0, s->wire_capacity * sizeof *s->wire);
    s->wire_n = 0;
}

static void end_load(struct sim *s)
{
    s->loss = 0;
    s->app_budget = 0;
    wait_settled(s, 60 * SIM_SECOND, "after the load");
}

/* Frames are lost while the numbers pass the boundary. The ring goes on, and slows down as a young one. */
static void pass_with_loss(struct sim *s, uint32_t boundary)
{
    const struct totem *t = s->node[0].totem;
    uint64_t rings = rings_of(&s->node[0]);
    uint32_t pace;
    bool slowed = false;

    age_ring(s, boundary - LEAD);
    pace = t->pace;
    s->loss = 10;
    load(s, 2000);
    for (unsigned i = 0; i < 3000; i++) {
        scenario_advance(s, s->now + SIM_MS, NULL);
        slowed = slowed || t->pace < pace;
    }
    end_load(s);
    if (!s->failed && (!seq_lt(boundary, t->aru) || rings_of(&s->node[0]) != rings || !slowed)) {
        sim_fail(s, NULL, "the numbers are at %x, a new ring has formed, or none slowed down", t->aru);
    }
}

/* A node dies a little later in each round, so that some recoveries span the boundary. */
static void pass_in_recovery(struct sim *s, uint32_t boundary)
{
    for (unsigned round = 0; round < ROUNDS && !s->failed; round++) {
        age_ring(s, boundary - LEAD);
        s->loss = 10;
        load(s, 2000);
        for (unsigned i = 0; i < 100000 && seq_lt(s->node[1].totem->high_seq, boundary - ROUNDS + 2 * round);
             i++) {
            scenario_advance(s, s->now + SIM_MS / 10, NULL);
        }
        node_crash(s, &s->node[NODES - 1]);
        end_load(s);
        boot(s, NODES - 1, s->now);
        scenario_advance(s, s->now + SIM_MS, NULL);
        wait_settled(s, 60 * SIM_SECOND, "with the node back");
    }
}

static void pass(struct sim *s, uint32_t boundary)
{
    start_cluster(s, NODES);
    pass_with_loss(s, boundary);
    node_crash(s, &s->node[NODES - 1]);
    boot(s, NODES - 1, s->now + SIM_SECOND);
    scenario_advance(s, s->now + 2 * SIM_SECOND, NULL);
    wait_settled(s, 60 * SIM_SECOND, "in a new ring");
    pass_in_recovery(s, boundary);
    if (!s->failed) {
        check_end(s);
    }
}

void numbers_pass_half(struct sim *s)
{
    pass(s, 1u << 31);
}

void numbers_are_high(struct sim *s)
{
    start_cluster(s, NODES);
    pass_with_loss(s, 3u << 30);
}

void numbers_wrap(struct sim *s)
{
    pass(s, 0);
}
