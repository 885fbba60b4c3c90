/*
 * Rings that cannot merge stay apart (section 8.10).
 *
 * Any frame of another ring starts a merge, and nothing is delivered until the merge ends. If it must fail,
 * because two nodes do not reach each other or one cannot receive, it fails after the consensus time and
 * starts again at once. So a node notes why others were left out while a ring formed. Once that ring is
 * installed, it pauses for one consensus time, or until there is a sign that the cause is gone. Two rings can
 * each wait for the other's sign, so a longer pause would keep them apart on a sound network.
 *
 * These rules only postpone merges. No node stays in a ring or keeps quorum longer because of them.
 */
#include "internal.h"

#define LONGEST_DEFERRAL 128u /* consensus times */

static void stop_avoiding(struct apart *apart)
{
    node_list_clear(&apart->avoided);
    node_list_clear(&apart->refused);
    node_list_clear(&apart->probed);
    apart->quiet = false;
}

/* ---- while a ring forms ---- */

void apart_begin(struct totem *t)
{
    struct apart *apart = &t->apart;

    apart->since = totem_now(t);
    node_list_clear(&apart->heard);
    node_list_add(&apart->heard, t->my_id);
    node_list_clear(&apart->accused);
    node_list_clear(&apart->deferred);
    stop_avoiding(apart);
    cancel_timer(t, TOTEM_TIMER_APART);
}

/* Whether joins have been repeated so often that a node which has sent none is not just late. */
bool apart_waited_long(const struct totem *t)
{
    uint32_t consensus = silence_consensus(t) > 0 ? silence_consensus(t) : t->cfg.consensus;

    return t->state != TOTEM_OPERATIONAL && totem_now(t) - t->apart.since >= consensus / 2;
}

/* At every join, in every state. */
void apart_note_join(struct totem *t, const struct join *join)
{
    struct apart *apart = &t->apart;

    node_list_add(&apart->heard, join->from);
    for (unsigned i = 0; i < apart->accused.n; i++) {
        if (apart->accuser[i] == join->from && !node_list_has(&join->failed, apart->accused.id[i])) {
            apart->accuser[i] = 0; /* it has restarted, or that list was out of date */
        }
    }
    /* the other ring has dropped a node that was the reason to avoid it */
    if (apart->quiet && node_list_has(&apart->avoided, join->from) &&
        node_list_overlap(&join->failed, &apart->probed)) {
        stop_avoiding(apart);
    }
}

/* A node that goes on with its own ring and answers no join does not hear me, or does not want to merge. */
void apart_note_foreign(struct totem *t, uint32_t from)
{
    if (apart_waited_long(t) && node_list_has(&t->proc, from) && !node_list_has(&t->apart.heard, from)) {
        node_list_add(&t->apart.avoided, from);
    }
}

/*
 * The sender has left me out. If it keeps nodes that I do not hear, they are the reason, and its ring forms
 * now. If that ring is the majority I fail them at once: another consensus time would leave me quorate while
 * it acts on my loss. If it is not, they get their full time, because I may be about to act on theirs.
 */
void apart_excluded(struct totem *t, const struct join *join)
{
    struct apart *apart = &t->apart;
    struct node_list kept, unheard;

    if (!apart_waited_long(t)) {
        return;
    }
    node_list_minus(&kept, &join->proc, &join->failed);
    node_list_minus(&unheard, &kept, &apart->heard);
    node_list_add(&apart->avoided, join->from);
    if (unheard.n == 0) {
        node_list_add(&apart->probed, join->from);
        return;
    }
    if (2 * kept.n > t->proc.n) {
        node_list_add_all(&t->failed, &unheard);
    }
    node_list_add_all(&apart->probed, &unheard);
    apart->quiet = true;
}

/* On whose word a node is left out. */
void apart_accuse(struct totem *t, uint32_t nodeid, uint32_t accuser)
{
    struct apart *apart = &t->apart;

    if (node_list_add(&apart->accused, nodeid)) {
        apart->accuser[apart->accused.n - 1] = accuser;
    }
}

/*
 * An outsider has failed a member of my ring, which starts the merge when the two meet. That member may defer
 * to me in turn, so unlike deferring a refusal ends with the pause.
 */
void apart_refuse(struct totem *t, uint32_t outsider)
{
    node_list_add(&t->apart.avoided, outsider);
    node_list_add(&t->apart.refused, outsider);
}

/* ---- in the installed ring ---- */

/*
 * A node that I hear but a member of my ring does not is left to that member, which starts the merge when it
 * hears the node. The member that was the first to fail the node defers to nobody. Should lost joins hide
 * that members defer to each other, LONGEST_DEFERRAL ends it.
 */
static void defer_to_accusers(struct totem *t)
{
    struct apart *apart = &t->apart;

    apart->deferred_until = totem_now(t) + (uint64_t)LONGEST_DEFERRAL * t->cfg.consensus;
    for (unsigned i = 0; i < apart->accused.n; i++) {
        uint32_t id = apart->accused.id[i];

        if (node_list_has(&apart->heard, id) && node_list_has(&t->memb, apart->accuser[i])) {
            node_list_add(&apart->deferred, id);
            totem_log(t, LOG_WARNING, "Node %u is heard here but was left out by node %u: check their links.",
                      id, apart->accuser[i]);
        }
    }
}

static void drop_members(const struct totem *t, struct node_list *list)
{
    struct node_list all = *list;

    node_list_minus(list, &all, &t->memb);
}

void apart_installed(struct totem *t)
{
    struct apart *apart = &t->apart;
    char text[1024];

    defer_to_accusers(t);
    drop_members(t, &apart->avoided);
    drop_members(t, &apart->probed);
    if (apart->avoided.n == 0) {
        stop_avoiding(apart);
        return;
    }
    totem_log(t, LOG_WARNING,
              "Cannot form a ring with node(s) %s: trying again when the network changes, or in %u ms.",
              node_list_text(&apart->avoided, text, sizeof(text)), t->cfg.consensus);
    apart->until = totem_now(t) + t->cfg.consensus;
    arm_timer(t, TOTEM_TIMER_APART, t->cfg.merge);
}

/* A probe is a merge detect: a node that it reaches starts the merge. The pause ends in any case. */
void apart_expired(struct totem *t)
{
    struct apart *apart = &t->apart;

    if (t->state != TOTEM_OPERATIONAL) {
        return;
    }
    if (totem_now(t) >= apart->until) {
        stop_avoiding(apart);
        return;
    }
    for (unsigned i = 0; i < apart->probed.n; i++) {
        send_merge_detect_to(t, apart->probed.id[i]);
    }
    arm_timer(t, TOTEM_TIMER_APART, t->cfg.merge);
}

/* In OPERATIONAL. The join of an avoided node counts: it shows that something has changed over there. */
bool apart_ignores_join(const struct totem *t, uint32_t from)
{
    const struct apart *apart = &t->apart;
    bool deferred = node_list_has(&apart->deferred, from) && totem_now(t) < apart->deferred_until;

    return deferred || node_list_has(&apart->refused, from);
}

/* In OPERATIONAL: multicasts and merge detects of another ring. */
bool apart_ignores_foreign(const struct totem *t, uint32_t from)
{
    return apart_ignores_join(t, from) || node_list_has(&t->apart.avoided, from);
}

/*
 * Whether this node keeps its multicasts and merge detects to itself. They would make an upstream node try
 * the merge. Only a ring of one can do that.
 */
bool apart_is_quiet(const struct totem *t)
{
    return t->new_memb.n == 1 && t->apart.quiet;
}
