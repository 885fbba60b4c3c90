/* Quorate's own rules within the stage of fencing.c (doc/design/own-rules.md). They are no stage of their
 * own, because the order in which actions and links are made is part of the result. */
#include "pengine/actions/actions.h"

bool own_may_be_on(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    const char *id = pe_config_id(s, r);

    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n && same_text(pe_config_id(s, s->doubts.v[i].rsc), id)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < n->running.n; i++) {
        if (same_text(pe_config_id(s, n->running.v[i]), id)) {
            return true;
        }
    }
    return false;
}

/* A service that migrates live may arrive until its source is down: only then a stop finds it.
 * The stop need not wait if the start waits for the fencing of a cluster node, because that fencing aborts
 * the transition, and the target is probed for the migration's claim. */
void own_order_arrival(pe_sched *s, pe_rsc *r, pe_action *fence, pe_node *target)
{
    pe_action **stops;
    uint32_t n = r->arrives_on != NULL && r->arrives_from == target
                     ? pe_find_adopt(s, pe_actions_of(r, TASK_STOP), r->arrives_on, &stops)
                     : 0;

    for (uint32_t i = 0; i < n; i++) {
        pe_link(s, fence, stops[i], LF_SEQ);
    }
}

/* Nobody knows where it runs: perhaps where it is looked for now. A remote node may be asked only when others
 * have started, which wait for this. A probe that cannot run holds nothing back. */
void own_after_probes(pe_sched *s, pe_rsc *container, pe_action *fence)
{
    const struct pe_action_vec *monitors = pe_actions_of(container, TASK_MONITOR);

    for (uint32_t i = 0; i < monitors->n; i++) {
        pe_action *probe = monitors->v[i];

        if (probe->interval == 0 && probe->node != NULL && probe->node->type != PE_REMOTE) {
            pe_link(s, probe, fence, LF_SEQ);
        }
    }
}

void own_after_lost_hosts(pe_sched *s, pe_rsc *container, pe_action *fence)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (own_may_hide(s, s->nodes.v[i], container)) {
            pe_link(s, pe_fence_action(s, s->nodes.v[i], NULL, false, "node is unclean", false), fence,
                    LF_SEQ);
            fence->node->fenced_for_claims |= s->nodes.v[i]->fenced_for_claims;
        }
    }
}

/* A remote node that has no state yet is fenced when the first start of its connection fails. The stop of the
 * connection gives it a state, so the next decision can go on even if no device can fence it. */
bool own_is_unseen_remote(const pe_node *n)
{
    return n->state == NULL && n->conn != NULL && n->conn->failed && n->conn->running.n > 0;
}

bool own_is_left_to_others(pe_sched *s, pe_node *n)
{
    return !s->quorum && pe_is_remote(n) && n->online && n->unclean && !pe_can_fence(s, n);
}

/* They are left out of the graph, so nothing may wait for them. */
void own_drop_actions_on(pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (a->node == n && a->rsc != NULL && !(a->flags & (AF_PSEUDO | AF_ON_DC))) {
            a->flags &= ~(uint32_t)AF_RUNNABLE;
        }
    }
}

/* Neither another fencing nor the end of the DC waits for these. */
void own_fence_for_claims_last(pe_sched *s, const struct pe_action_vec *fencing,
                               const struct pe_action_vec *for_claims)
{
    pe_action *before = fencing->n > 0 ? fencing->v[fencing->n - 1] : NULL;

    for (uint32_t i = 0; !s->concurrent_fencing && i < for_claims->n; i++) {
        pe_link(s, before, for_claims->v[i], LF_SEQ);
        before = for_claims->v[i];
    }
}
