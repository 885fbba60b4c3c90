/* Words or times in in_ccm and crmd of node_state, and node-pending-timeout (generations.md §5).
 *
 * Under a DC that writes times, so do we. As DC we write words, which every reader knows: an sbd that is
 * linked with Pacemaker 2.1.5 takes a time for "offline". The exception is a node whose controller has not
 * come yet. The scheduler needs to know since when, and to those readers that node is offline anyway. */
#include "lib/common/config/node_state.h"
#include "pacemaker/crmd/membership/membership_private.h"

/* In place of the time: a member whose controller was here and has left. It is not waited for. */
#define CONTROLLER_LEFT 1

void node_times_note(struct crmd *c, peer_t *peer)
{
    bool online = (peer->processes & PEER_PROC_CPG) != 0;
    long long now = MAX(c->ops.wall(c->arg), CONTROLLER_LEFT + 1);

    if (peer->state != PEER_MEMBER) {
        peer->when_member = 0;
    } else if (!online && peer->when_online > 0) {
        peer->when_member = CONTROLLER_LEFT;
    } else if (peer->when_member == 0 || (online && peer->when_member == CONTROLLER_LEFT)) {
        peer->when_member = now;
    }
    if (!online) {
        peer->when_online = 0;
    } else if (peer->when_online == 0) {
        peer->when_online = now;
    }
}

static bool awaits_controller(const peer_t *peer)
{
    return peer != NULL && !peer->remote && peer->when_member > CONTROLLER_LEFT && peer->when_online == 0;
}

/* Seconds; 0 unless we are the DC and every member reads times. */
static long long pending_timeout(struct crmd *c)
{
    if (!crmd_has(c, F_THE_DC) || !generation_has(generations_oldest(c), TRAIT_NODE_STATE_TIMES)) {
        return 0;
    }
    return option_ms(c, "node-pending-timeout") / 1000;
}

static bool has_times(struct crmd *c, const peer_t *peer)
{
    if (crmd_has(c, F_THE_DC)) {
        return awaits_controller(peer) && pending_timeout(c) > 0;
    }
    return generation_has(c->dc_version, TRAIT_NODE_STATE_TIMES);
}

/* The flag decides; a peer's time may be missing when nobody reported its change. */
static void write_time(xmlNode *state, const char *name, bool holds, long long since)
{
    xml_set_int(state, name, holds ? MAX(since, CONTROLLER_LEFT) : 0);
}

void node_times_write(struct crmd *c, xmlNode *state, const peer_t *peer, unsigned flags)
{
    bool member = peer->state == PEER_MEMBER, online = (peer->processes & PEER_PROC_CPG) != 0;
    bool times = has_times(c, peer);

    if ((flags & UPDATE_CLUSTER) && times) {
        write_time(state, "in_ccm", member, peer->when_member);
    } else if (flags & UPDATE_CLUSTER) {
        xml_set_bool(state, "in_ccm", member);
    }
    if (peer->remote || !(flags & UPDATE_PEER)) {
        return;
    }
    if (times) {
        write_time(state, "crmd", online, peer->when_online);
    } else {
        xml_set(state, "crmd", online ? "online" : "offline");
    }
}

/* ---- what an earlier DC wrote ---- */

/* The host of a remote node may have written since we read: the path matches only the value that we saw. */
static void convert(struct crmd *c, xmlNode *state, const char *name, const char *value)
{
    const char *seen = xml_get(state, name);

    if (seen == NULL || same_text(seen, value) || strchr(seen, '\'') || strchr(xml_id(state), '\'')) {
        return;
    }
    g_autofree char *path =
        g_strdup_printf("/cib/status/node_state[@id='%s' and @%s='%s']", xml_id(state), name, seen);
    xmlNode *change XML_AUTO = xml_new("node_state");

    xml_set(change, "id", xml_id(state));
    xml_set(change, name, value);
    core_cib_call(c, "cib_modify", path, change, CIB_XPATH | CIB_QUORUM_OVERRIDE, NULL, NULL, NULL);
    xml_set(state, name, value);
}

static bool is_time(const xmlNode *state, const char *name)
{
    return g_ascii_isdigit(text_or(xml_get(state, name), "")[0]);
}

void node_times_convert(struct crmd *c, xmlNode *cib)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (xml_id(state) == NULL) {
            continue;
        }
        const peer_t *peer = peers_find_uuid(c->peers, xml_id(state));

        if (has_times(c, peer) && node_state_is_member(state)) {
            g_autofree char *since = g_strdup_printf("%lld", peer->when_member);

            convert(c, state, "in_ccm", since);
            continue;
        }
        if (is_time(state, "in_ccm")) {
            convert(c, state, "in_ccm", node_state_is_member(state) ? "true" : "false");
        }
        if (is_time(state, "crmd")) {
            convert(c, state, "crmd", node_state_controller_online(state) ? "online" : "offline");
        }
    }
}

/* ---- the timer ---- */

struct deadline {
    long long timeout, now;
    long long left; /* seconds until the next one; 0: there is none */
};

static void find_deadline(peer_t *peer, void *arg)
{
    struct deadline *next = arg;
    long long left = peer->when_member + next->timeout - next->now;

    if (awaits_controller(peer) && left > 0 && (next->left == 0 || left < next->left)) {
        next->left = left;
    }
}

/* One timer serves all nodes. It is never put off: the time of its node may have come this very second. */
void node_pending_review(struct crmd *c)
{
    struct deadline next = {pending_timeout(c), c->ops.wall(c->arg), 0};

    if (next.timeout > 0) {
        peers_foreach(c->peers, find_deadline, &next);
    }
    if (next.left > 0 && next.now + next.left < c->members->pending_due) {
        fsa_timer_halt(c, CRMD_TIMER_NODE_PENDING);
    }
    if (next.left > 0 && !fsa_timer_running(c, CRMD_TIMER_NODE_PENDING)) {
        c->members->pending_due = next.now + next.left;
        fsa_timer_run_for(c, CRMD_TIMER_NODE_PENDING, (unsigned)MIN(next.left, next.timeout) * 1000);
    }
}

bool node_pending_restart(struct crmd *c, peer_t *peer)
{
    if (!awaits_controller(peer) || pending_timeout(c) == 0) {
        return false;
    }
    peer->when_member = 0;
    node_times_note(c, peer);
    node_pending_review(c);
    return true;
}

static void find_awaited(peer_t *peer, void *found)
{
    *(bool *)found = *(bool *)found || awaits_controller(peer);
}

bool node_pending_any(struct crmd *c)
{
    bool found = false;

    peers_foreach(c->peers, find_awaited, &found);
    return found && pending_timeout(c) > 0;
}
