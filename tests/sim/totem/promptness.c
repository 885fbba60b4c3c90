/*
 * What watchdog fencing relies on: when a majority leaves a node out, that node has already given their
 * ring up, and is on its way to losing quorum. With upstream's times this holds because `consensus` is longer
 * than `token`. It must hold with the short times of detect_silent_nodes too, whoever applies them.
 */
#include "sim.h"

/* A node that did not run cannot have noticed anything. */
static bool was_paused(const struct sim *s, const struct sim_node *n)
{
    return n->paused_until > 0 && n->paused_until + s->config.token * SIM_MS > s->now;
}

/* An administrator who forces a gather during one ends the wait for consensus, as with upstream. */
static bool was_forced(const struct sim *s)
{
    return s->forced_at > 0 && s->forced_at + s->config.token * SIM_MS > s->now;
}

static bool is_still_in(const struct sim_node *n, const struct ring_info *ring)
{
    return n->alive && n->installed == ring && n->totem->state == TOTEM_OPERATIONAL;
}

/* Before check_confchg(): n->installed is the ring that n leaves. */
void promptness_check(struct sim *s, const struct sim_node *n, const struct totem_confchg *change)
{
    if (!change->transitional || 2 * change->n_members <= s->n_nodes || was_forced(s)) {
        return;
    }
    for (unsigned i = 0; i < change->n_left; i++) {
        const struct sim_node *lost = sim_find(s, change->left[i]);

        if (is_still_in(lost, n->installed) && !was_paused(s, lost)) {
            sim_fail(s, n, "leaves out node %u, which has not noticed anything yet", lost->id);
        }
    }
}
