/*
 * What a node's transport hears of the others. Links are pinged all the time, whatever the ring does; a few
 * looks without a sign make a node silent. Reports may be wrong.
 */
#include "sim.h"

#define LOOKS   13                          /* in the time after which a node is silent */

static void listen_later(struct sim *s, struct sim_node *n)
{
    events_push(s, (struct event) {
        .at = s->now + TOTEM_SILENT_AFTER(s->config.silence) * SIM_MS / LOOKS, .kind = EVENT_LISTEN,
        .node = n->index, .life = n->life,
    });
}

void silence_boot(struct sim *s, struct sim_node *n)
{
    if (s->config.silence == 0 || n->old) {
        return;
    }
    memset(n->unheard, LOOKS, sizeof(n->unheard));
    for (unsigned i = 0; i < s->n_nodes; i++) {
        totem_peer_silent(n->totem, s->node[i].id, i != n->index);
    }
    listen_later(s, n);
}

static bool passes(struct sim *s, const struct sim_node *from, const struct sim_node *to)
{
    return network_connected(s, from, to) && !sim_chance(s, s->loss) &&
           !sim_chance(s, s->link[from->index][to->index].loss);
}

/* A ping gets there, and its answer back. */
static bool hears(struct sim *s, const struct sim_node *n, const struct sim_node *peer)
{
    return peer->paused_until <= s->now && passes(s, n, peer) && passes(s, peer, n);
}

static void look(struct sim *s, struct sim_node *n, struct sim_node *peer)
{
    bool was_silent = n->unheard[peer->index] >= LOOKS;

    if (hears(s, n, peer)) {
        n->unheard[peer->index] = 0;
    } else if (!was_silent) {
        n->unheard[peer->index]++;
    }
    if ((n->unheard[peer->index] >= LOOKS) != was_silent) {
        totem_peer_silent(n->totem, peer->id, n->unheard[peer->index] >= LOOKS);
    }
}

void silence_listen(struct sim *s, struct sim_node *n)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (i != n->index) {
            look(s, n, &s->node[i]);
        }
    }
    if (!s->calm && sim_chance(s, s->false_silence)) {
        struct sim_node *peer = &s->node[sim_below(s, s->n_nodes)];

        if (peer != n) {
            sim_note(s, n, "wrongly takes %u for silent", peer->id);
            n->unheard[peer->index] = LOOKS;
            totem_peer_silent(n->totem, peer->id, true);
        }
    }
    check_step(s, n);
    listen_later(s, n);
}
