/*
 * OPERATIONAL: installing a recovered ring (section 11.4).
 */
#include "internal.h"

/* Step 2: recovered old-ring frames go where they would have been. */
static void unwrap_recovered(struct totem *t)
{
    for (uint32_t seq = t->recovery_q.base; seq_le(seq, t->aru); seq++) {
        struct frame *f = sort_queue_get(&t->recovery_q, seq), *inner;
        const uint8_t *p;
        uint32_t inner_seq;

        if (f == NULL || f->data[HDR_ENCAPSULATED] != WIRE_ENCAPSULATED) {
            continue;
        }
        p = f->data + MCAST_SIZE;
        inner_seq = get32(p + MCAST_SEQ);
        if (!ring_equal(get_ring(p + MCAST_RING), t->old_ring) ||
            !sort_queue_in_range(&t->regular_q, inner_seq) ||
            sort_queue_get(&t->regular_q, inner_seq) != NULL) {
            continue;
        }
        inner = frame_copy(p, f->len - MCAST_SIZE);
        if (inner != NULL && sort_queue_put(&t->regular_q, inner_seq, inner)) {
            t->old_high_seq = seq_max(t->old_high_seq, inner_seq);
        }
        frame_unref(inner);
    }
}

static void call_confchg(struct totem *t, bool transitional, const struct node_list *members,
                         const struct node_list *left, const struct node_list *joined)
{
    struct totem_confchg change = {
        .transitional = transitional,
        .ring = t->ring,
        .members = members->id,
        .n_members = members->n,
        .left = left == NULL ? NULL : left->id,
        .n_left = left == NULL ? 0 : left->n,
        .joined = joined == NULL ? NULL : joined->id,
        .n_joined = joined == NULL ? 0 : joined->n,
    };

    t->sync_may_send = true;
    t->ops->confchg(t->ctx, &change);
    t->sync_may_send = false;
}

/* Step 12: the recovery messages become the start of the new ring's sequence, all delivered. */
static void adopt_recovery_queue(struct totem *t)
{
    t->high_delivered = t->last_released = t->aru;
    sort_queue_reset(&t->regular_q, t->aru + 1);
    sort_queue_reset(&t->recovery_q, 0);
}

bool totem_saw_leave(const struct totem *t, uint32_t nodeid)
{
    return node_list_has(&t->leave_seen, nodeid);
}

static void log_membership(struct totem *t, const struct node_list *joined, const struct node_list *left)
{
    char j[1024] = "", l[1024] = "", m[1024];
    struct node_list missed;

    if (left->n > 0) {
        node_list_minus(&missed, left, &t->leave_seen);
        if (missed.n > 0) {
            totem_log(t, LOG_NOTICE, "Failed to receive the leave message. failed: %s",
                      node_list_text(&missed, m, sizeof(m)));
        }
    }
    totem_log(t, LOG_NOTICE, "A new membership (%x.%llx) was formed. Members%s%s%s%s", t->ring.rep,
              (unsigned long long) t->ring.seq, joined->n > 0 ? " joined: " : "",
              node_list_text(joined, j, sizeof(j)), left->n > 0 ? " left: " : "",
              node_list_text(left, l, sizeof(l)));
}

/* O */
void enter_operational(struct totem *t)
{
    struct node_list left, joined;

    t->old_saved = false;
    unwrap_recovered(t);
    deliver_up_to(t, t->old_high_seq, false);

    node_list_minus(&left, &t->memb, &t->trans);
    node_list_minus(&joined, &t->new_memb, &t->trans);
    t->memb = t->new_memb;
    pg_forget(t, &left);
    call_confchg(t, true, &t->trans, &left, NULL);
    pg_set_waiting(t);
    deliver_up_to(t, t->old_high_seq, true);
    t->waiting_trans_ack_recv = true;
    t->newcomers |= joined.n > 0;
    call_confchg(t, false, &t->memb, NULL, &joined);

    t->last_aru = 0;
    t->proc = t->memb;
    node_list_clear(&t->failed);
    node_list_clear(&t->estranged);
    adopt_recovery_queue(t);
    log_membership(t, &joined, &left);
    node_list_clear(&t->leave_seen);
    apart_installed(t);

    t->state = TOTEM_OPERATIONAL;
    t->settling = true;
    silence_restart(t);
    t->stats.operational_entered++;
    t->stats.continuous_gather = 0;
    t->old_ring = t->ring;
}
