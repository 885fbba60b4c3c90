/*
 * Missing a lost node of a large ring as soon as in a ring of three (section 8.9).
 *
 * The problem: watchdog fencing counts from the moment at which the others leave a node out, and assumes that
 * the node loses quorum at about the same moment. So it is not enough to miss a node early. That node must
 * miss the others as early, whatever it still receives.
 *
 * The rule: the short times are used only in a ring whose members have all promised them in the commit token.
 * When the token is late, a member stays in such a ring only while every other member keeps saying that it is
 * still in it. A member that gives the ring up stops saying so; hence all give it up within half of `silence`
 * of each other, and all then wait the same short time for consensus.
 *
 * Any other ring has the full times.
 *
 * Looks are counted, not time: when this process did not run, nobody else is to blame.
 */
#include "internal.h"

#define LOOKS 16u              /* in `silence` */
#define LOOKS_LATE (LOOKS / 2) /* without the token: signs are asked for. Also how long a sign counts. */
#define HOLDS 8u               /* in `silence`, at least: members see the last token at about the same time */

static bool is_promised(const struct totem *t)
{
    return t->silence.times.count > 0;
}

static struct promise my_promise(const struct totem *t)
{
    return (struct promise){.silence = t->cfg.silence, .consensus = t->cfg.silence_consensus};
}

static bool same_times(struct promise a, struct promise b)
{
    return a.silence == b.silence && a.consensus == b.consensus;
}

/* ---- the promise ---- */

/* The commit token's first round; commit->index is my place. One member that does not promise ends it. */
void silence_promise(const struct totem *t, struct commit *commit)
{
    if (commit->index == 0) {
        commit->promise = my_promise(t);
    }
    if (t->cfg.silence > 0 && commit->promise.count == commit->index &&
        same_times(commit->promise, my_promise(t))) {
        commit->promise.count++;
    } else {
        commit->promise = (struct promise){0};
    }
}

/* The second round: every member reads the same result, before any of them installs the ring. */
void silence_adopt(struct totem *t, const struct commit *commit)
{
    bool by_all = commit->addr.n > 1 && commit->promise.count == commit->addr.n;

    t->silence.times = by_all ? commit->promise : (struct promise){0};
}

uint32_t silence_hold(const struct totem *t)
{
    uint32_t longest = t->silence.times.silence / HOLDS;

    return is_promised(t) && longest < t->cfg.hold ? longest : t->cfg.hold;
}

/* ---- signs of life ---- */

static void send_sign(struct totem *t, enum wire_sign kind)
{
    uint8_t p[SIGN_SIZE];

    put_header(p, WIRE_HOLD_CANCEL, 0, t->my_id);
    put_ring(p + CANCEL_RING, t->ring);
    put32(p + SIGN_TAG, SIGN_TAG_VALUE);
    p[SIGN_KIND] = (uint8_t)kind;
    t->ops->send_all(t->ctx, p, sizeof(p), 0);
}

/* False if the frame is an ordinary hold cancel. */
bool silence_recv_sign(struct totem *t, const uint8_t *p, size_t len)
{
    if (len < SIGN_SIZE || get32(p + SIGN_TAG) != SIGN_TAG_VALUE) {
        return false;
    }
    if (!ring_equal(get_ring(p + CANCEL_RING), t->ring)) {
        return true;
    }
    for (unsigned i = 0; i < t->new_memb.n; i++) {
        if (t->new_memb.id[i] == get32(p + HDR_NODEID)) {
            t->silence.heard_at[i] = t->silence.looks;
            t->silence.asked = t->silence.asked || p[SIGN_KIND] == SIGN_ASKS;
        }
    }
    return true;
}

/* A member without a recent sign, 0 if there is none. */
static uint32_t unheard_member(const struct totem *t)
{
    for (unsigned i = 0; i < t->new_memb.n; i++) {
        if (t->new_memb.id[i] != t->my_id && t->silence.looks - t->silence.heard_at[i] > LOOKS_LATE) {
            return t->new_memb.id[i];
        }
    }
    return 0;
}

/* ---- while there is a token ---- */

static void look_later(struct totem *t)
{
    if (is_promised(t)) {
        arm_timer(t, TOTEM_TIMER_SILENCE, t->silence.times.silence / LOOKS);
    }
}

/* A token is here, or a commit token. */
void silence_token(struct totem *t)
{
    t->silence.token_at = t->silence.looks;
}

/* A ring begins to form, or has formed. */
void silence_restart(struct totem *t)
{
    silence_token(t);
    for (unsigned i = 0; i < t->new_memb.n; i++) {
        t->silence.heard_at[i] = t->silence.looks;
    }
    look_later(t);
}

static void ring_lost(struct totem *t, uint32_t nodeid)
{
    if (t->state != TOTEM_OPERATIONAL) {
        token_lost(t);
        return;
    }
    totem_log(t, LOG_NOTICE,
              "A processor failed, forming new configuration: nothing came from node %u for "
              "%u ms, waiting %u ms for consensus.",
              nodeid, t->silence.times.silence, t->silence.times.consensus);
    enter_gather(t, GATHER_TOKEN_LOST);
    t->stats.operational_token_lost++;
}

/* Keeps the promise. Returns a member that is missed, else 0. */
static uint32_t look_at_signs(struct totem *t)
{
    uint32_t late = t->silence.looks - t->silence.token_at;
    uint32_t missed = late >= LOOKS ? unheard_member(t) : 0;

    if (missed == 0 && (late >= LOOKS_LATE || t->silence.asked)) {
        t->silence.asked = false;
        send_sign(t, late >= LOOKS_LATE ? SIGN_ASKS : SIGN_ANSWERS);
    }
    return missed;
}

void silence_look(struct totem *t)
{
    uint32_t missed;

    if (t->state == TOTEM_GATHER || !is_promised(t)) {
        return;
    }
    if (t->state == TOTEM_OPERATIONAL && !same_times(t->silence.times, my_promise(t))) {
        totem_log(t, LOG_NOTICE, "The times of detect_silent_nodes have changed, forming new configuration.");
        enter_gather(t, GATHER_INTERFACE);
        return;
    }
    t->silence.looks++;
    missed = look_at_signs(t);
    if (missed != 0) {
        ring_lost(t, missed);
    } else {
        look_later(t);
    }
}

/* ---- in GATHER ---- */

/* ms after which silence_excludes() is to be asked, 0 = never. */
uint32_t silence_consensus(const struct totem *t)
{
    return is_promised(t) ? t->silence.times.consensus : 0;
}

/*
 * The short time for consensus has passed. True if nodes have been added to the failed ones. Those that only
 * want to join get the full time, unless members are missing too: then this node may have a quorum to lose.
 */
bool silence_excludes(struct totem *t)
{
    unsigned before = t->failed.n;
    struct node_list missing;

    assert(is_promised(t));
    if (consensus_agreed(t)) {
        /* all are asked again: the representative may have been lost before it sent the commit token */
        node_list_clear(&t->consensus);
        node_list_add(&t->consensus, t->my_id);
        return false;
    }
    if (!node_list_subset(&t->memb, &t->consensus)) {
        node_list_minus(&missing, &t->proc, &t->consensus);
        node_list_add_all(&t->failed, &missing);
    }
    return t->failed.n > before;
}
