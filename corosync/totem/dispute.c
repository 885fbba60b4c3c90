/*
 * Whose failed list is adopted (sections 8.3 and 8.10).
 *
 * The problem: two nodes that do not reach each other fail each other at the same moment. If each of the
 * others believes the one that it hears first, the cluster can split into halves. If it believes only members
 * of its own ring, as upstream does, rings that cannot merge whole never form a majority.
 *
 * The rule: late in a round, a list that fails a node which is heard here is not adopted on sight. Such lists
 * are collected for a few join times, and the best is adopted. All who hear both sides choose the same.
 */
#include "internal.h"

#define DISPUTE_JOINS 4u /* join times for which lists are collected */

static bool is_member(const struct totem *t, uint32_t nodeid)
{
    return node_list_has(&t->memb, nodeid) && !node_list_has(&t->estranged, nodeid);
}

/*
 * 1. The shorter list.
 * 2. Of two members, that of the one which has joined no other ring since. Its rival may have restarted, and
 *    only answers the accusation of a member that its links do not reach yet (scenario outages/late-link).
 *    An outsider is not compared so, because the nodes of its ring would choose otherwise.
 * 3. The one that spares the lower node.
 */
static bool is_better(const struct dispute *a, const struct dispute *b)
{
    struct node_list spared_by_a, spared_by_b;

    if (a->failed.n != b->failed.n) {
        return a->failed.n < b->failed.n;
    }
    if (a->is_member && b->is_member && a->has_stayed != b->has_stayed) {
        return a->has_stayed;
    }
    node_list_minus(&spared_by_a, &b->failed, &a->failed);
    node_list_minus(&spared_by_b, &a->failed, &b->failed);
    return node_list_min(&spared_by_a) < node_list_min(&spared_by_b);
}

static void collect(struct totem *t, const struct join *join)
{
    struct dispute *best = &t->dispute;
    bool withdrawn = best->from == join->from || node_list_has(&t->failed, best->from) ||
                     node_list_subset(&best->failed, &t->failed);
    const struct dispute offered = {
        .from = join->from,
        .failed = join->failed,
        .is_member = is_member(t, join->from),
        .has_stayed = join->ring_seq == t->old_ring.seq,
        .since = best->from == 0 ? totem_now(t) : best->since,
    };

    if (best->from == 0 || withdrawn || is_better(&offered, best)) {
        *best = offered;
    }
    if (totem_now(t) - best->since >= (uint64_t)DISPUTE_JOINS * t->cfg.join) {
        for (unsigned i = 0; i < best->failed.n; i++) {
            if (node_list_add(&t->failed, best->failed.id[i])) {
                apart_accuse(t, best->failed.id[i], best->from);
            }
        }
        best->from = 0;
    }
}

/* What the sender's list would add to mine. A node that fails itself is never in doubt. */
struct accused {
    bool heard;
    bool heard_member;
    bool unheard_member;
};

static struct accused look_at_list(const struct totem *t, const struct join *join)
{
    struct accused accused = {false, false, false};

    for (unsigned i = 0; i < join->failed.n; i++) {
        uint32_t id = join->failed.id[i];
        bool heard = node_list_has(&t->apart.heard, id);

        if (id != join->from && !node_list_has(&t->failed, id)) {
            accused.heard |= heard;
            accused.heard_member |= heard && is_member(t, id);
            accused.unheard_member |= !heard && is_member(t, id);
        }
    }
    return accused;
}

/*
 * The list of an outsider may be out of date, so it counts only late in a round. It never shortens the time
 * that a silent member gets, and it does not break up a majority.
 */
static void judge_outsider(struct totem *t, const struct join *join, struct accused accused)
{
    bool in_majority = 2 * t->memb.n > t->proc.n;
    bool leaves_majority = 2 * join->failed.n < t->proc.n;

    if (in_majority && accused.heard_member) {
        node_list_add(&t->failed, join->from);
        apart_refuse(t, join->from);
    } else if (accused.heard && !accused.unheard_member && leaves_majority) {
        collect(t, join);
    }
}

/* A join with news whose failed list does not name this node. */
void dispute_judge(struct totem *t, const struct join *join)
{
    bool late = apart_waited_long(t) && !join->leave;
    struct accused accused = look_at_list(t, join);

    if (!is_member(t, join->from)) {
        if (late) {
            judge_outsider(t, join, accused);
        }
    } else if (late && accused.heard) {
        collect(t, join);
    } else {
        node_list_add_all(&t->failed, &join->failed);
    }
}
