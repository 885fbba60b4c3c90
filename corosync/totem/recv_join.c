/*
 * Joins and leaves (section 8.2, 8.3).
 */
#include "internal.h"

static void form_ring(struct totem *t)
{
    struct commit commit;

    create_commit(t, &commit);
    enter_commit(t, &commit);
}

/*
 * I was alone, and am to be alone again because others called me failed. A ring of one is formed in no time,
 * and so it would be again and again by what the others had sent before they were alone like me: that has
 * arrived when my join is repeated.
 */
static bool alone_again(const struct totem *t)
{
    return t->memb.n == 1 && t->failed.n > 0 && t->proc.n == t->failed.n + 1 && !t->join_repeated;
}

/*
 * I have failed to receive, and have said so twice. The others drop me as soon as they hear it, so I must not
 * stay quorate while I wait for answers that I may not receive either.
 */
static bool has_withdrawn(const struct totem *t)
{
    return t->failed_to_recv && t->join_repeated;
}

/* 8.3 step 2: the sender sees the same processors and the same failures. True if that formed a ring. */
static bool sender_agrees(struct totem *t, const struct join *join)
{
    if (!join->leave) {
        node_list_add(&t->consensus, join->from);
    }
    if (t->state != TOTEM_GATHER || !(consensus_agreed(t) || has_withdrawn(t))) {
        return false;
    }
    if (t->failed_to_recv) {
        t->failed_to_recv = false;
        node_list_clear(&t->proc);
        node_list_add(&t->proc, t->my_id);
        node_list_clear(&t->failed);
        form_ring(t);
        return true;
    }
    if (i_am_lowest(t) && !alone_again(t)) {
        form_ring(t);
        return true;
    }
    return false;
}

/*
 * 8.3 step 5: what the sender knows more than I. In GATHER, a join that teaches nothing (a failed list I do
 * not adopt) must not make me answer with another join: two such nodes would keep each other busy for ever.
 */
static void learn(struct totem *t, const struct join *join)
{
    unsigned known = t->proc.n + t->failed.n;

    node_list_add_all(&t->proc, &join->proc);
    if (node_list_has(&join->failed, t->my_id)) {
        node_list_add(&t->failed, join->from);
        apart_excluded(t, join);
    } else {
        dispute_judge(t, join);
    }
    if (t->state == TOTEM_OPERATIONAL ||
        (t->state == TOTEM_GATHER && t->proc.n + t->failed.n > known)) {
        enter_gather(t, GATHER_MERGE_JOIN);
    }
}

/* J. In COMMIT and RECOVERY the caller enters GATHER afterwards. */
static void process_join(struct totem *t, const struct join *join)
{
    if (node_list_same(&join->proc, &t->proc) && node_list_same(&join->failed, &t->failed)) {
        if (sender_agrees(t, join)) {
            return;
        }
    } else if (!(node_list_subset(&join->proc, &t->proc) && node_list_subset(&join->failed, &t->failed)) &&
               !node_list_has(&t->failed, join->from)) {
        learn(t, join);
        return;
    }
    if (t->state == TOTEM_OPERATIONAL) {
        enter_gather(t, GATHER_JOIN_OPERATIONAL);
    }
}

static bool knows_more(const struct totem *t, const struct join *join)
{
    return !node_list_subset(&join->proc, &t->proc) || !node_list_subset(&join->failed, &t->failed);
}

/*
 * The ring I am forming will not come about: a member has given up on it, or, in COMMIT, has learned of
 * processors or failures after it agreed with me and will not take the commit token. The latter saves a token
 * timeout.
 */
static bool abandons_ring(const struct totem *t, const struct join *join)
{
    return node_list_has(&t->new_memb, join->from) && join->from != t->my_id &&
           (join->ring_seq >= t->ring.seq || (t->state == TOTEM_COMMIT && knows_more(t, join)));
}

/*
 * Old news, or a processor that cannot hear me. And until the token has been round a new ring once, its last
 * members are still about to install it: breaking it up for somebody who is not one of them would leave these
 * with their old failed lists, and two rings could keep each other from merging for ever. Whoever wants to
 * join asks again.
 */
static bool ignored_when_operational(const struct totem *t, const struct join *join)
{
    bool member = node_list_has(&t->memb, join->from);

    return node_list_has(&join->failed, t->my_id) || (member && join->ring_seq < t->ring.seq) ||
           (!member && (t->settling || apart_ignores_join(t, join->from)));
}

/*
 * I have a ring of one, and the sender called me failed before that. If it is about to be alone as well, it
 * says otherwise by the time my join is repeated. Lone nodes that failed each other for such joins would all
 * be alone again at the same moment, and so on.
 */
static bool is_old_grudge(const struct totem *t, const struct join *join)
{
    return t->memb.n == 1 && !t->join_repeated && join->ring_seq < t->ring.seq &&
           node_list_has(&join->failed, t->my_id);
}

/* Members of a ring name each other in every join: this one has started anew, or been in another ring. */
static bool has_left_my_ring(const struct totem *t, const struct join *join)
{
    return !join->leave && join->ring_seq > t->old_ring.seq && node_list_has(&t->memb, join->from) &&
           !node_list_subset(&t->memb, &join->proc);
}

void recv_join(struct totem *t, const struct join *join)
{
    if (join->ring_seq > t->max_seq_seen) {
        t->max_seq_seen = join->ring_seq;
    }
    if (join->leave && join->failed.n > 0) {
        node_list_add(&t->leave_seen, join->failed.id[join->failed.n - 1]);
    }
    if (has_left_my_ring(t, join)) {
        node_list_add(&t->estranged, join->from);
    }
    apart_note_join(t, join);
    switch (t->state) {
    case TOTEM_OPERATIONAL:
        if (!ignored_when_operational(t, join)) {
            process_join(t, join);
        }
        break;
    case TOTEM_GATHER:
        if (!is_old_grudge(t, join)) {
            process_join(t, join);
        }
        break;
    case TOTEM_COMMIT:
        if (abandons_ring(t, join)) {
            process_join(t, join);
            enter_gather(t, GATHER_JOIN_COMMIT);
        }
        break;
    case TOTEM_RECOVERY:
        if (abandons_ring(t, join)) {
            process_join(t, join);
            abandon_recovery(t);
            enter_gather(t, GATHER_JOIN_RECOVERY);
        }
        break;
    }
}
