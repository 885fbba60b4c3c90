/* What the controller concludes when a peer comes or goes, or when another member reports that
 * (doc/design/departures.md). The conclusions are events for the tables in expectation.c and
 * lib/cluster/departure.c. */
#include "pacemaker/crmd/membership/membership_private.h"

static bool is_in_group(const peer_t *peer)
{
    return (peer->processes & PEER_PROC_CPG) != 0;
}

/* ---- an orderly shutdown ---- */

/* The DC expects the node down only when it is gone. Should its attribute "shutdown" get lost, the scheduler
 * would take a member that is expected down for one about to join, and start elsewhere what it still runs. */
void note_shutdown_request(struct crmd *c, peer_t *peer)
{
    expectation_step(peer, crmd_has(c, F_THE_DC) ? ON_ASKS_DC : ON_SHUTDOWN);
}

/* Its controller has asked to shut down, a member has then seen it exit, and it has not been seen since. */
bool has_left_in_order(const struct crmd *c, const peer_t *peer)
{
    return g_hash_table_contains(c->members->left_in_order, GUINT_TO_POINTER(peer->id));
}

/* On the DC, a node that has returned is still expected down until it joins. */
static bool was_shutting_down(const struct crmd *c, const peer_t *peer)
{
    return peer->expectation == EXPECT_DOWN && (!crmd_has(c, F_THE_DC) || peer->join_phase == JOIN_CONFIRMED);
}

void review_left_in_order(struct crmd *c, const peer_t *peer)
{
    if (peer->departure == DEPARTURE_EXITED && was_shutting_down(c, peer)) {
        g_hash_table_add(c->members->left_in_order, GUINT_TO_POINTER(peer->id));
    } else {
        g_hash_table_remove(c->members->left_in_order, GUINT_TO_POINTER(peer->id));
    }
}

/* ---- what this controller sees ---- */

/* Only the DC keeps what it expected of a node that returns. Elsewhere, a loss that fencing has settled must
 * not count against the node a second time. */
void peer_arrived(struct crmd *c, peer_t *peer)
{
    if (crmd_has(c, F_THE_DC)) {
        expectation_step(peer, ON_BACK_AT_DC);
        return;
    }
    if (peer->expectation == EXPECT_DOWN) {
        departure_step(peer, ON_LOSS_SETTLED);
    }
    expectation_step(peer, ON_BACK);
}

/* 1. A node that has asked to shut down is expected down once it is lost, as upstream. The scheduler has it
 *    fenced only for what may still run there.
 * 2. A node that vanishes before it has joined this DC, or while there is no DC, may have been a DC itself.
 *    It is expected as a member, so that it is fenced.
 * 3. The same holds if its controller came from another partition, and exits before it has joined. */
void peer_departed(struct crmd *c, peer_t *peer)
{
    bool follows_a_dc = !crmd_has(c, F_THE_DC) && c->dc != NULL;

    if (peer->state == PEER_LOST) {
        expectation_step(peer, ON_NODE_LOST);
    }
    if (!follows_a_dc && (peer_has_vanished(peer) || peer->joined_by_merge)) {
        expectation_step(peer, ON_MAYBE_UNCLEAN);
    }
    if (!is_in_group(peer)) {
        peer->joined_by_merge = false;
    }
}

/* Of a node whose controller this one has never seen, the CIB knows more. */
void note_absence_from_join(peer_t *peer)
{
    if (peer->state == PEER_LOST && peer_was_seen(peer)) {
        expectation_step(peer, peer_has_vanished(peer) ? ON_MAYBE_UNCLEAN : ON_MAYBE_CLEAN);
    }
}

/* A controller that starts just as the network splits finds nodes in the ring whose controllers it can no
 * longer see. So a node that is lost before the ring is known to work counts as never seen: the CIB says
 * whether it has left in order, and startup fencing applies if the CIB says nothing. A node that is lost
 * later really had no controller, and one that starts there applies this rule to us.
 *
 * Of two nodes both may keep quorum, each with a CIB in which the other is still down. They have to fence. */
void review_lost_at_start(struct crmd *c, peer_t *peer)
{
    bool is_lost_unseen = peer->state == PEER_LOST && !peer_was_seen(peer) && expected_text(peer) == NULL;

    if (!is_lost_unseen || c->first_join_done || c->members->ring == RING_WORKS) {
        g_hash_table_remove(c->members->lost_at_start, GUINT_TO_POINTER(peer->id));
    } else if (peers_count(c->peers, false) == 2) {
        expectation_step(peer, ON_UNCLEAN);
    } else {
        g_hash_table_add(c->members->lost_at_start, GUINT_TO_POINTER(peer->id));
    }
}

bool was_lost_at_start(const struct crmd *c, const peer_t *peer)
{
    return !peer->remote && g_hash_table_contains(c->members->lost_at_start, GUINT_TO_POINTER(peer->id));
}

/* ---- what members report when they join ---- */

bool has_vanished_unfenced(const peer_t *peer)
{
    return peer->state == PEER_LOST && peer_has_vanished(peer) && same_text(expected_text(peer), "member");
}

/* The DC has not seen the loss itself, and would take it for an orderly shutdown. */
void hear_of_vanished(struct crmd *c, peer_t *peer)
{
    if (peer->state == PEER_LOST && !peer_has_vanished(peer) && !has_left_in_order(c, peer)) {
        departure_step(peer, ON_LOSS_REPORTED);
        expectation_step(peer, ON_UNCLEAN);
    }
}

/* 1. Four nodes split two and two, and the administrator stops the cluster on beta. alpha sees that.
 * 2. gamma and delta only saw beta vanish, and would have it fenced after the merge.
 * 3. alpha's report counts, whoever is the DC. If anything may run on beta, its claim still has it fenced.
 * A DC that saw the controller exit knows more than a member, which may have been away since an earlier
 * stop. */
void hear_of_shutdown(struct crmd *c, peer_t *peer)
{
    bool saw_unexpected_exit = peer->departure == DEPARTURE_EXITED && peer->expectation != EXPECT_DOWN;

    if (!is_in_group(peer) && !saw_unexpected_exit) {
        g_hash_table_add(c->members->left_in_order, GUINT_TO_POINTER(peer->id));
        departure_step(peer, ON_LOSS_SETTLED);
        expectation_step(peer, ON_SHUTDOWN);
    }
}
