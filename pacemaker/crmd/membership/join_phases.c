/* How far each peer has come in the DC's current round of joins (controller.md §3.7). */
#include "pacemaker/crmd/membership/membership_private.h"

int join_round(const struct crmd *c)
{
    return c->members->join_id;
}

void join_round_next(struct crmd *c)
{
    c->members->join_id = c->members->join_id == INT32_MAX ? 1 : c->members->join_id + 1;
}

const char *join_phase_text(int phase)
{
    switch (phase) {
    case JOIN_NACK: return "nack";
    case JOIN_NONE: return "none";
    case JOIN_WELCOMED: return "welcomed";
    case JOIN_INTEGRATED: return "integrated";
    case JOIN_FINALIZED: return "finalized";
    case JOIN_CONFIRMED: return "confirmed";
    default: return "invalid";
    }
}

/* Phases only ever go back to none or one step forward. */
bool join_phase_set(struct crmd *c, peer_t *peer, int phase, const char *why)
{
    int last = peer->join_phase;

    if (phase == last || peer->remote) {
        return true;
    }
    if (phase > JOIN_NONE && phase != last + 1) {
        log_warn("Rejecting join-%d phase update for node %s because can't go from %s to %s (%s)",
                 c->members->join_id, text_or(peer->name, "unknown"), join_phase_text(last),
                 join_phase_text(phase), why);
        return false;
    }
    peer->join_phase = phase;
    log_trace("Node %s join-%d phase is now %s (was %s) by %s", text_or(peer->name, "unknown"),
              c->members->join_id, join_phase_text(phase), join_phase_text(last), why);
    return true;
}

struct phase_count {
    int phase;
    unsigned count;
};

static void count_phase(peer_t *peer, void *arg)
{
    struct phase_count *count = arg;
    bool cannot_answer = peer->join_phase == JOIN_WELCOMED && !peer_active(peer);

    count->count += peer->join_phase == count->phase && !cannot_answer;
}

unsigned join_count(struct crmd *c, int phase)
{
    struct phase_count count = {phase, 0};

    peers_foreach(c->peers, count_phase, &count);
    return count.count;
}
