/* What a controller expects of a peer: the states, the table of their changes, and the attribute "expected"
 * of node_state that follows from them (doc/design/departures.md). */
#include "pacemaker/crmd/membership/membership_private.h"

/* clang-format off */
#define UNSET    EXPECT_UNSET
#define MEMBER   EXPECT_MEMBER
#define PEND     EXPECT_PENDING
#define BANNED   EXPECT_BANNED
#define DOWN     EXPECT_DOWN
#define UNSET_L  EXPECT_UNSET_LEAVING
#define MEMBER_L EXPECT_MEMBER_LEAVING
#define PEND_L   EXPECT_PENDING_LEAVING
#define BANNED_L EXPECT_BANNED_LEAVING

static const char *const texts[EXPECT_STATES] = {
    [MEMBER] = "member",  [MEMBER_L] = "member",
    [PEND]   = "pending", [PEND_L]   = "pending",
    [BANNED] = "banned",  [BANNED_L] = "banned",
    [DOWN]   = "down",
};

static const enum expectation next[EXPECT_EVENTS][EXPECT_STATES] = {
    /*                    UNSET    MEMBER    PEND    BANNED    DOWN    UNSET_L  MEMBER_L  PEND_L  BANNED_L */
    [ON_JOINED]        = {MEMBER,  MEMBER,   MEMBER, MEMBER,   MEMBER, MEMBER,  MEMBER,   MEMBER, MEMBER},
    [ON_JOIN_BROKEN]   = {PEND,    PEND,     PEND,   PEND,     PEND,   PEND,    PEND,     PEND,   PEND},
    [ON_REJECTED]      = {BANNED,  BANNED,   BANNED, BANNED,   BANNED, BANNED,  BANNED,   BANNED, BANNED},
    [ON_ASKS_DC]       = {UNSET_L, MEMBER_L, PEND_L, BANNED_L, DOWN,   UNSET_L, MEMBER_L, PEND_L, BANNED_L},
    [ON_SHUTDOWN]      = {DOWN,    DOWN,     DOWN,   DOWN,     DOWN,   DOWN,    DOWN,     DOWN,   DOWN},
    [ON_FENCED]        = {DOWN,    DOWN,     DOWN,   DOWN,     DOWN,   DOWN,    DOWN,     DOWN,   DOWN},
    [ON_UNCLEAN]       = {MEMBER,  MEMBER,   MEMBER, MEMBER,   MEMBER, MEMBER,  MEMBER,   MEMBER, MEMBER},
    [ON_NODE_LOST]     = {UNSET,   MEMBER,   PEND,   BANNED,   DOWN,   DOWN,    DOWN,     DOWN,   DOWN},
    [ON_MAYBE_UNCLEAN] = {MEMBER,  MEMBER,   PEND,   BANNED,   DOWN,   MEMBER,  MEMBER_L, PEND_L, BANNED_L},
    [ON_MAYBE_CLEAN]   = {DOWN,    MEMBER,   PEND,   BANNED,   DOWN,   DOWN,    MEMBER_L, PEND_L, BANNED_L},
    [ON_BACK_AT_DC]    = {UNSET,   MEMBER,   PEND,   BANNED,   DOWN,   UNSET,   MEMBER,   PEND,   BANNED},
    [ON_BACK]          = {UNSET,   UNSET,    UNSET,  UNSET,    UNSET,  UNSET,   UNSET,    UNSET,  UNSET},
};
/* clang-format on */

const char *expected_text(const peer_t *peer)
{
    return texts[peer->expectation];
}

void expectation_step(peer_t *peer, enum expectation_event event)
{
    if (peer == NULL || peer->remote) {
        return;
    }
    const char *was = expected_text(peer);

    peer->expectation = (int)next[event][peer->expectation];
    if (expected_text(peer) != NULL && !same_text(expected_text(peer), was)) {
        log_info("set_expected: Node %s[%u] - expected state is now %s (was %s)",
                 text_or(peer->name, "unknown"), peer->id, expected_text(peer), text_or(was, "unset"));
    }
}
