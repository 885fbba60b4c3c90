/*
 * Votequorum: the decision after a loss that has not happened. This file only restores a state and reports
 * the loss to it; the counting is votequorum_core.c's.
 */
#include "corosync/services/votequorum_forecast.h"

#include <errno.h>

#include <corosync/votequorum.h>

#include "corosync/services/votequorum_internal.h"

/* ---- effects: only the timer of last_man_standing matters ---- */

static void on_timer_start(void *ctx, enum vq_timer timer, uint32_t ms)
{
    bool *window_runs = ctx;

    if (timer == VQ_TIMER_LAST_MAN_STANDING) {
        *window_runs = true;
    }
}

static void on_quorum(void *ctx, bool quorate, const uint32_t *members, size_t count,
                      const struct totem_ring *ring)
{
}

static void on_notify(void *ctx)
{
}

static void on_expected_votes(void *ctx, uint32_t expected_votes)
{
}

static void on_publish(void *ctx, enum vq_value value, uint32_t number)
{
}

static void on_majority(void *ctx, const struct vq_majority *majority)
{
}

/* ---- the present state ---- */

static uint32_t node_flags(const struct vq_voter *voter)
{
    uint32_t flags = VQ_FLAG_QUORATE;

    if ((voter->flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) == 0) {
        return flags;
    }
    flags |= VQ_FLAG_QDEVICE_REGISTERED;
    flags |= (voter->flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) != 0 ? VQ_FLAG_QDEVICE_ALIVE : 0;
    flags |= (voter->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0 ? VQ_FLAG_QDEVICE_CAST_VOTE : 0;
    flags |= (voter->flags & VOTEQUORUM_INFO_QDEVICE_MASTER_WINS) != 0 ? VQ_FLAG_QDEVICE_MASTER_WINS : 0;
    return flags;
}

static int restore(struct vq *vq, const struct vq_census *census)
{
    for (size_t i = 0; i < census->n_members; i++) {
        const struct vq_voter *voter = &census->members[i];
        struct vq_node *node = voter->nodeid == vq->nodeid ? vq_us(vq) : vq_node_add(vq, voter->nodeid);

        if (node == NULL) {
            return -ENOMEM;
        }
        node->state = VQ_MEMBER;
        node->votes = voter->votes;
        node->expected_votes = voter->expected_votes;
        node->flags = node_flags(voter);
        node->had_majority = true;
        vq->members[vq->n_members++] = voter->nodeid;
    }
    vq->quorate = true;
    vq->quorum = census->needed;
    vq->two_node = (census->flags & VOTEQUORUM_INFO_TWONODE) != 0;
    vq->wait_for_all = (census->flags & VOTEQUORUM_INFO_WAIT_FOR_ALL) != 0;
    vq->last_man_standing = (census->flags & VOTEQUORUM_INFO_LAST_MAN_STANDING) != 0;
    vq->qdevice_votes = census->device_votes;
    vq->qdevice_master_wins = (vq_us(vq)->flags & VQ_FLAG_QDEVICE_MASTER_WINS) != 0;
    vq->majority = (struct vq_majority){.lowest_id = census->lowest_id, .highest_id = census->highest_id};
    if ((census->flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER) != 0) {
        vq_tie_breaker_parse(vq, census->tie_breaker);
    }
    return 0;
}

/* ---- the loss ---- */

/* A ring forms without those that have left, unless nobody has. */
static void form_ring(struct vq *vq, const struct vq_census *census, bool with_those_that_leave)
{
    bool *window_runs = vq->ops.ctx;
    uint32_t members[RING_NODES_MAX];
    size_t count = 0;

    for (size_t i = 0; i < census->n_members; i++) {
        const struct vq_voter *voter = &census->members[i];

        if (voter->fate == VQ_STAYS || (voter->fate == VQ_LEAVES && with_those_that_leave)) {
            members[count++] = voter->nodeid;
        }
    }
    if (count == vq->n_members) {
        return;
    }
    *window_runs = false;
    vq_sync_init(vq, members, count, &(struct totem_ring){.rep = vq->nodeid, .seq = vq->ring.seq + 1});
    vq_sync_activate(vq);
    if (*window_runs) {
        vq_timer_expired(vq, VQ_TIMER_LAST_MAN_STANDING);
    }
}

static void add_decision(const struct vq *vq, struct vq_forecast *forecast)
{
    struct vq_info info;

    if (!forecast->some_inquorate && vq_get_info(vq, 0, &info) == CS_OK) {
        forecast->votes = info.total_votes;
        forecast->needed = info.quorum;
    }
    if (vq_quorate(vq)) {
        forecast->some_quorate = true;
    } else {
        forecast->some_inquorate = true;
    }
}

static int decide_on(uint32_t nodeid, const struct vq_census *census, struct vq_forecast *forecast)
{
    bool window_runs = false;
    const struct vq_ops ops = {
        .ctx = &window_runs,
        .timer_start = on_timer_start,
        .quorum = on_quorum,
        .notify_quorum = on_notify,
        .notify_expected_votes = on_expected_votes,
        .publish = on_publish,
        .majority = on_majority,
    };
    struct vq *vq = vq_new(nodeid, &ops);
    int rc = vq != NULL ? restore(vq, census) : -ENOMEM;

    if (rc == 0) {
        form_ring(vq, census, true);
        form_ring(vq, census, false);
        add_decision(vq, forecast);
    }
    vq_free(vq);
    return rc;
}

/* Of a node's own entry, its decision depends only on these. */
static bool decide_alike(const struct vq_voter *a, const struct vq_voter *b)
{
    return a->flags == b->flags && a->expected_votes == b->expected_votes;
}

int vq_forecast(const struct vq_census *census, struct vq_forecast *forecast)
{
    const struct vq_voter *last = NULL;
    int rc = 0;

    *forecast = (struct vq_forecast){0};
    for (size_t i = 0; rc == 0 && i < census->n_members; i++) {
        const struct vq_voter *voter = &census->members[i];

        if (voter->fate == VQ_STAYS && (last == NULL || !decide_alike(last, voter))) {
            rc = decide_on(voter->nodeid, census, forecast);
            last = voter;
        }
    }
    return rc;
}
