/* The states of a connection to a remote node, and the table of their changes
 * (doc/design/remote-connections.md). */
#include "pacemaker/crmd/remote/remote_private.h"

#include "lib/common/must_hold.h"

#define NEVER REMOTE_STATES

static const char *const names[REMOTE_STATES] = {
    "stopped", "connecting", "up", "lost", "fenced",
};

/* clang-format off */
#define STOPPED  REMOTE_STOPPED
#define STARTING REMOTE_CONNECTING
#define UP       REMOTE_UP
#define LOST     REMOTE_LOST
#define FENCED   REMOTE_FENCED

static const enum remote_state next[REMOTE_STATES][REMOTE_EVENTS] = {
    /*            connects  connected  gave up  dropped   was fenced  stops    removed */
    [STOPPED]  = {STARTING, NEVER,     NEVER,   STOPPED,  STOPPED,    STOPPED, STOPPED},
    [STARTING] = {NEVER,    UP,        STOPPED, STARTING, STARTING,   NEVER,   STOPPED},
    [UP]       = {STARTING, NEVER,     NEVER,   LOST,     FENCED,     STOPPED, STOPPED},
    [LOST]     = {STARTING, NEVER,     NEVER,   LOST,     FENCED,     STOPPED, STOPPED},
    [FENCED]   = {STARTING, NEVER,     NEVER,   FENCED,   FENCED,     STOPPED, STOPPED},
};
/* clang-format on */

void remote_step(struct exec_node *node, enum remote_event event)
{
    struct remote_conn *conn = node->remote;
    enum remote_state state = next[conn->state][event];

    must_hold(state != NEVER, "event %d for the connection to %s, which is %s", (int)event, node->name,
              names[conn->state]);
    /* fencing that only cuts a node off from its storage leaves the connection intact */
    must_hold(state == FENCED || node->connected == (state == UP),
              "after event %d the connection to %s is %s, but the node is %s", (int)event, node->name,
              names[state], node->connected ? "connected" : "not connected");
    if (state != conn->state) {
        log_info("Connection to remote node %s is now %s, was %s", node->name, names[state],
                 names[conn->state]);
    }
    conn->state = state;
}

bool remote_is_wanted(const struct remote_conn *conn)
{
    return conn->state == UP || conn->state == LOST || conn->state == FENCED;
}
