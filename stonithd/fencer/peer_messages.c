/* The fencers of the other nodes: which there are, and their messages (fencer.md §7). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>
#include <strings.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "stonithd/devices/cib_devices.h"

static bool active_fencer(const peer_t *peer)
{
    return peer->name != NULL && (peer->processes & PEER_PROC_CPG) != 0;
}

static void count_peer(peer_t *peer, void *arg)
{
    *(unsigned *)arg += active_fencer(peer);
}

unsigned fencer_active_peers(void *arg)
{
    fencer_t *f = arg;
    unsigned count = 0;

    if (f->peers != NULL) {
        peers_foreach(f->peers, count_peer, &count);
    }
    return count;
}

bool fencer_peer_active(void *arg, const char *node)
{
    fencer_t *f = arg;
    const peer_t *peer = node != NULL && f->peers != NULL ? peers_find(f->peers, 0, node) : NULL;

    return peer != NULL && active_fencer(peer);
}

struct other_peer {
    const char *own_name, *found;
};

static void find_other(peer_t *peer, void *arg)
{
    struct other_peer *other = arg;

    if (other->found == NULL && active_fencer(peer) && strcasecmp(peer->name, other->own_name) != 0) {
        other->found = peer->name;
    }
}

const char *fencer_other_peer(void *arg)
{
    fencer_t *f = arg;

    struct other_peer other = {.own_name = f->own_name};

    if (f->peers != NULL) {
        peers_foreach(f->peers, find_other, &other);
    }
    return other.found;
}

const char *fencer_node_name(void *arg, unsigned id)
{
    fencer_t *f = arg;
    const peer_t *peer = f->peers != NULL ? peers_find(f->peers, id, NULL) : NULL;

    return peer != NULL && peer->name != NULL ? peer->name : cib_node_name(f->cib, id);
}

unsigned fencer_node_id(fencer_t *f, const char *name)
{
    const peer_t *peer = name != NULL && f->peers != NULL ? peers_find(f->peers, 0, name) : NULL;

    return peer != NULL && peer->id > 0 ? peer->id : cib_node_id(f->cib, name);
}

static const char *member_name(fencer_t *f, gconstpointer id, const char *in_corosync)
{
    return in_corosync != NULL ? in_corosync : fencer_node_name(f, GPOINTER_TO_UINT(id));
}

bool fencer_is_member(void *arg, const char *node)
{
    fencer_t *f = arg;
    GHashTableIter iter;
    gpointer id, name;

    g_hash_table_iter_init(&iter, f->ring);
    while (g_hash_table_iter_next(&iter, &id, &name)) {
        if (same_word(member_name(f, id, name), node)) {
            return true;
        }
    }
    return fencer_peer_active(f, node);
}

static void member_joined(fencer_t *f, gpointer id, const char *node)
{
    if (g_hash_table_remove(f->went_dark, id) && !f->fx->runs_pacemaker(f->arg, GPOINTER_TO_UINT(id))) {
        fencing_node_restarted(f->core, node);
    } else {
        fencing_peer_joined(f->core, node);
    }
    commands_peer_joined(f, node);
}

static void member_left(fencer_t *f, gpointer id, const char *node)
{
    fencing_member_left(f->core, node);
}

static void report_missing(fencer_t *f, GHashTable *ring, GHashTable *other,
                           void (*report)(fencer_t *f, gpointer id, const char *node))
{
    GHashTableIter iter;
    gpointer id, name;

    g_hash_table_iter_init(&iter, ring);
    while (g_hash_table_iter_next(&iter, &id, &name)) {
        if (!g_hash_table_contains(other, id) && member_name(f, id, name) != NULL) {
            report(f, id, member_name(f, id, name));
        }
    }
}

void fencer_on_ring(fencer_t *f, const uint32_t *ids, const char *const *names, size_t count)
{
    g_autoptr(GHashTable) before = f->ring;

    f->ring = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    for (size_t i = 0; i < count; i++) {
        g_hash_table_insert(f->ring, GUINT_TO_POINTER(ids[i]), g_strdup(names[i]));
    }
    report_missing(f, before, f->ring, member_left);
    report_missing(f, f->ring, before, member_joined);
    fencing_ring_changed(f->core);
}

/* Lets the peers learn this node's name and boot. One poke serves every peer that joins the group before it
 * is delivered. */
static void poke_peers(fencer_t *f)
{
    if (f->poke_under_way) {
        return;
    }
    f->poke_under_way = true;
    fencer_send(f, NULL, &(fence_message_t){.kind = ST_POKE, .boot_id = fencer_boot_id(f)});
}

void fencer_on_peer_change(fencer_t *f, enum peer_change what, const peer_t *peer, uint32_t old_processes)
{
    bool was_absent = what == PEER_PROCESSES && (old_processes & PEER_PROC_CPG) == 0;

    /* A node without a name in corosync.conf is recognized only by its first message. */
    if ((was_absent || what == PEER_NAME) && active_fencer(peer)) {
        g_hash_table_remove(f->went_dark, GUINT_TO_POINTER(peer->id));
        fencing_fencer_joined(f->core, peer->name);
        commands_peer_joined(f, peer->name);
    }
    if (what == PEER_PROCESSES && peer_has_vanished(peer)) {
        g_hash_table_add(f->went_dark, GUINT_TO_POINTER(peer->id));
    }
    if (what == PEER_REMOVED) { /* a fencer's cache drops every peer that leaves */
        fencing_peer_left(f->core, peer->name);
    }
    if (what != PEER_PROCESSES && what != PEER_REMOVED && !peer->remote) {
        poke_peers(f);
    }
}

static void send_history(fencer_t *f, GPtrArray *records, bool differential)
{
    const fence_message_t msg = {
        .kind = ST_PEER_HISTORY,
        .caller.options = ST_OPT_BROADCAST | ST_OPT_DISCARD_REPLY,
        .records = records,
        .differential = differential,
    };

    fencer_send(f, NULL, &msg);
}

void fencer_broadcast_cleanup(fencer_t *f, const char *target)
{
    const fence_message_t msg = {
        .kind = ST_PEER_HISTORY, .caller.options = ST_OPT_CLEANUP | ST_OPT_DISCARD_REPLY, .target = target};

    fencer_send(f, NULL, &msg);
}

void fencer_broadcast_history(fencer_t *f)
{
    g_autoptr(GPtrArray) records = fencing_history_list(f->core, NULL);

    send_history(f, records, false);
}

static void peer_history(fencer_t *f, const fence_message_t *msg)
{
    if ((msg->caller.options & ST_OPT_CLEANUP) != 0) {
        fencing_history_clean(f->core, msg->target);
        return;
    }
    if ((msg->caller.options & ST_OPT_BROADCAST) == 0 || same_name(msg->from, f->own_name)) {
        return;
    }
    fencer_notify_history(f, ST_NOTIFY_HISTORY_SYNCED);
    g_autoptr(GPtrArray) ours = fencing_history_merge(f->core, msg->records);

    if (ours->len > 0 && !msg->differential) {
        send_history(f, ours, true);
    }
}

/* A peer computed how long fencing may take; our client waits for it. */
static void forward_timeout(fencer_t *f, fence_message_t *msg)
{
    msg->kind = ST_TIMEOUT;
    msg->caller.options = ST_OPT_NONE;
    fencer_reply(f, msg);
}

/* Nodes are unfenced the moment a device that needs it is configured, and only once: it must not be missed.
 * Other queries wait only for the first copy of the CIB. */
static void peer_query(fencer_t *f, fence_message_t *query)
{
    if (same_text(query->action, "on") && f->fx->await_cib != NULL && f->fx->await_cib(f->arg)) {
        g_queue_push_tail(&f->awaiting_cib, fence_message_copy(query));
    } else if (!fencer_postpone(f, query, peer_query)) {
        query_answer(f, query);
    }
}

void fencer_on_cib_current(fencer_t *f)
{
    g_autoptr(fence_message_t) query = g_queue_pop_head(&f->awaiting_cib);

    query_answer(f, query);
}

static void peer_relay(fencer_t *f, fence_message_t *request)
{
    if (!fencer_postpone(f, request, peer_relay)) {
        fencing_on_relay(f->core, request);
    }
}

static void peer_poke(fencer_t *f, const fence_message_t *poke)
{
    fencing_on_heartbeat(f->core, poke->operation);
    fencing_peer_booted(f->core, poke->from, poke->boot_id);
    f->poke_under_way = f->poke_under_way && !same_name(poke->from, f->own_name);
}

/* The age in a result lacks the time that the message has waited, and a ring stands still while a member
 * reboots. If an earlier boot of this node has answered the query, the operation is older than this boot. */
static void peer_result(fencer_t *f, fence_message_t *result)
{
    const char *then = result->boot_id, *now = fencer_boot_id(f);

    if (same_word(result->target, f->own_name) && then != NULL && now != NULL && strcmp(then, now) != 0) {
        result->age_ms = MIN(f->fx->monotonic_us(f->arg) / 1000, G_MAXINT);
    }
    fencing_on_broadcast(f->core, result);
}

void fencer_on_message(fencer_t *f, const peer_t *from, const xmlNode *xml)
{
    if (from->name == NULL) {
        log_debug("Ignoring message of node %u: its name is unknown", from->id);
        return;
    }
    g_autoptr(fence_message_t) msg = fence_message_read(xml, SENT_BY_PEER, from->name);

    if (msg->bad_field != NULL && msg->kind != ST_ORDER) { /* the owner of an order hears why it fails */
        return;
    }
    fencing_name_target(f->core, msg);
    switch (msg->kind) {
    case ST_QUERY:
        fencing_on_query(f->core, msg);
        peer_query(f, msg);
        break;
    case ST_ORDER: job_fence(f, msg); break;
    case ST_RELAY: peer_relay(f, msg); break;
    case ST_PEER_TIMEOUT: forward_timeout(f, msg); break;
    case ST_PEER_HISTORY: peer_history(f, msg); break;
    case ST_FORGET_NODE: peers_reap(f->peers, msg->node_id, msg->target); break;
    case ST_POKE: peer_poke(f, msg); break;
    case ST_OFFER: fencing_on_query_reply(f->core, msg); break;
    case ST_JOB_RESULT: fencing_on_exec_reply(f->core, msg); break;
    case ST_RESULT: peer_result(f, msg); break;
    default: log_warn("Ignoring unknown message '%s' of %s", msg->op, msg->from); break;
    }
}
