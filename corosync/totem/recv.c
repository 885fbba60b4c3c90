/*
 * Frames from the network: header checks, counting, dispatch (sections 3.2 and 4).
 */
#include "internal.h"

#define RING_SEQ_STEP   (UINT64_C(1) << 40)

/*
 * The next ring gets a higher number than anybody has, and there must always be one. So near the end a single
 * frame, damaged or made up, takes the numbers on by a small step only.
 */
static bool ring_seq_plausible(const struct totem *t, uint64_t seq)
{
    uint64_t known = t->max_seq_seen > TOTEM_RING_SEQ_MAX ? t->max_seq_seen : TOTEM_RING_SEQ_MAX;

    return seq <= known || seq - known <= RING_SEQ_STEP;
}

static void dispatch_join(struct totem *t, const uint8_t *p, size_t len, unsigned flags)
{
    struct join join;

    t->stats.memb_join_rx++;
    if (!join_decode(&join, p, len) || !ring_seq_plausible(t, join.ring_seq)) {
        t->stats.rx_msg_dropped++;
        return;
    }
    if ((flags & TOTEM_FRAME_STALE) != 0) {
        return;
    }
    if ((flags & TOTEM_FRAME_FLUSH) != 0) {
        if (join.leave && join.failed.n > 0) {
            node_list_add(&t->leave_seen, join.failed.id[join.failed.n - 1]);
        }
        return;
    }
    recv_join(t, &join);
}

static void dispatch_token(struct totem *t, const uint8_t *p, size_t len)
{
    struct token token;

    t->stats.orf_token_rx++;
    if (!token_decode(&token, p, len)) {
        t->stats.rx_msg_dropped++;
    } else if (!idle_take(t, &token)) {
        recv_token(t, &token);
    }
}

static void dispatch_commit(struct totem *t, const uint8_t *p, size_t len)
{
    struct commit commit;

    t->stats.memb_commit_token_rx++;
    if (commit_decode(&commit, p, len) && ring_seq_plausible(t, commit.ring.seq)) {
        recv_commit(t, &commit);
    } else {
        t->stats.rx_msg_dropped++;
    }
}

void totem_recv(struct totem *t, const void *frame, size_t len, unsigned flags)
{
    const uint8_t *p = frame;
    static const uint16_t least[WIRE_TYPES] = {
        [WIRE_MCAST] = MCAST_SIZE,
        [WIRE_MERGE_DETECT] = MERGE_SIZE,
        [WIRE_HOLD_CANCEL] = CANCEL_SIZE,
    };

    if (!t->started || !header_valid(p, len)) {
        return;
    }
    if (p[HDR_TYPE] >= WIRE_TYPES || len < least[p[HDR_TYPE]]) {
        t->stats.rx_msg_dropped++;
        return;
    }
    idle_release(t);
    switch ((enum wire_type) p[HDR_TYPE]) {
    case WIRE_ORF_TOKEN:
        dispatch_token(t, p, len);
        break;
    case WIRE_MCAST:
        t->stats.mcast_rx++;
        recv_mcast(t, p, len);
        break;
    case WIRE_MERGE_DETECT:
        t->stats.memb_merge_detect_rx++;
        recv_merge(t, p);
        break;
    case WIRE_JOIN:
        dispatch_join(t, p, len, flags);
        break;
    case WIRE_COMMIT_TOKEN:
        dispatch_commit(t, p, len);
        break;
    case WIRE_HOLD_CANCEL:
        if (!silence_recv_sign(t, p, len)) {
            t->stats.token_hold_cancel_rx++;
            recv_cancel(t, p);
        }
        break;
    case WIRE_TYPES:
        break;
    }
    order_check(t);
}
