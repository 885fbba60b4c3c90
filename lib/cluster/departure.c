/* Whether and how a peer's process has left the process group: the states, and the table of their changes
 * (doc/design/departures.md). */
#include "config.h"

#include "lib/cluster/peers.h"

/* clang-format off */
#define UNSEEN   DEPARTURE_NEVER_SEEN
#define PRESENT  DEPARTURE_NONE
#define CUT_OFF  DEPARTURE_CUT_OFF
#define EXITED   DEPARTURE_EXITED
#define VANISHED DEPARTURE_VANISHED
#define REPORTED DEPARTURE_REPORTED

static const enum peer_departure next[DEPARTURE_EVENTS][DEPARTURE_STATES] = {
    /*                       UNSEEN    PRESENT   CUT_OFF   EXITED    VANISHED  REPORTED */
    [ON_PROCESS_JOINED]   = {PRESENT,  PRESENT,  PRESENT,  PRESENT,  PRESENT,  PRESENT},
    [ON_PROCESS_EXITED]   = {UNSEEN,   EXITED,   EXITED,   EXITED,   EXITED,   UNSEEN},
    [ON_PROCESS_VANISHED] = {REPORTED, VANISHED, VANISHED, VANISHED, VANISHED, REPORTED},
    [ON_PROCESS_DROPPED]  = {UNSEEN,   EXITED,   VANISHED, EXITED,   VANISHED, REPORTED},
    [ON_RING_LOST_NODE]   = {UNSEEN,   CUT_OFF,  CUT_OFF,  EXITED,   VANISHED, REPORTED},
    [ON_LOSS_REPORTED]    = {REPORTED, CUT_OFF,  CUT_OFF,  VANISHED, VANISHED, REPORTED},
    [ON_LOSS_SETTLED]     = {UNSEEN,   PRESENT,  PRESENT,  EXITED,   EXITED,   UNSEEN},
};
/* clang-format on */

void departure_step(peer_t *peer, enum departure_event event)
{
    peer->departure = next[event][peer->departure];
}

bool peer_was_seen(const peer_t *peer)
{
    return peer->departure != UNSEEN && peer->departure != REPORTED;
}

bool peer_has_vanished(const peer_t *peer)
{
    return peer->departure == CUT_OFF || peer->departure == VANISHED || peer->departure == REPORTED;
}
