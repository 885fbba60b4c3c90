/* The fencers of the other nodes: which there are, and their messages (fencer.md §7). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>
#include <strings.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"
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

static void forget_node(fencer_t *f, const xmlNode *request)
{
    peers_reap(f->peers, xml_get_unsigned(request, "id"), xml_get(request, "uname"));
}

static bool is_reply(const xmlNode *msg)
{
    return xml_is(msg, "st-reply") || xml_find_below(msg, "st-reply", DATA_DEPTH) != NULL;
}

/* Lets the peers learn this node's name and boot. One poke serves every peer that joins the group before it
 * is delivered. */
static void poke_peers(fencer_t *f)
{
    if (f->poke_under_way) {
        return;
    }
    XML_AUTO xmlNode *poke = xml_new("stonith_command");

    xml_set(poke, "__name__", "stonith_command");
    xml_set(poke, "t", "stonith-ng");
    xml_set(poke, "st_op", "poke");
    xml_set(poke, "st_boot_id", fencer_boot_id(f));
    f->poke_under_way = true;
    fencer_send(f, NULL, poke);
}

void fencer_on_peer_change(fencer_t *f, enum peer_change what, const peer_t *peer, uint32_t old_processes)
{
    bool was_absent = what == PEER_PROCESSES && (old_processes & PEER_PROC_CPG) == 0;

    /* A node without a name in corosync.conf is recognized only by its first message. */
    if ((was_absent || what == PEER_NAME) && active_fencer(peer)) {
        fencing_peer_joined(f->core, peer->name);
        commands_peer_joined(f, peer->name);
    }
    if (what == PEER_REMOVED) { /* a fencer's cache drops every peer that leaves */
        fencing_peer_left(f->core, peer->name);
    }
    if (what != PEER_PROCESSES && what != PEER_REMOVED && !peer->remote) {
        poke_peers(f);
    }
}

static void send_history(fencer_t *f, unsigned option, const xmlNode *data)
{
    XML_AUTO xmlNode *msg = xml_new("stonith_command");

    xml_set(msg, "t", "stonith-ng");
    xml_set(msg, "subt", "broadcast");
    xml_set(msg, "st_op", "st_fence_history");
    xml_set_int(msg, "st_callopt", option | ST_OPT_DISCARD_REPLY);
    message_add_child(msg, "st_calldata", data);
    fencer_send(f, NULL, msg);
}

void fencer_broadcast_cleanup(fencer_t *f, const char *target)
{
    XML_AUTO xmlNode *data = xml_new("stonith_send_broadcast_history");

    xml_set(data, "st_target", target);
    send_history(f, ST_OPT_CLEANUP, data);
}

void fencer_broadcast_history(fencer_t *f)
{
    XML_AUTO xmlNode *history = xml_new("st_history");

    fencing_history_list(f->core, NULL, history, true);
    send_history(f, ST_OPT_BROADCAST, history);
}

static void peer_history(fencer_t *f, const char *from, const xmlNode *msg)
{
    unsigned options = (unsigned)xml_int_or(msg, "st_callopt", 0);
    const xmlNode *data = message_child(msg, "st_calldata");
    const xmlNode *history = xml_find_below(msg, "st_history", 4);

    if ((options & ST_OPT_CLEANUP) != 0) {
        fencing_history_clean(f->core, xml_get(data, "st_target"));
        return;
    }
    if ((options & ST_OPT_BROADCAST) == 0 || strcasecmp(from, f->own_name) == 0) {
        return;
    }
    fencer_notify(f, ST_NOTIFY_HISTORY_SYNCED, NULL, NULL);
    xmlNode *ours = fencing_history_merge(f->core, history);
    if (ours != NULL && !xml_get_true(history, "st_differential")) {
        xml_set(ours, "st_differential", "true");
        send_history(f, ST_OPT_BROADCAST, ours);
    }
    xml_free(ours);
}

/* A peer computed how long fencing may take; our client waits for it. */
static void forward_timeout(fencer_t *f, const xmlNode *msg)
{
    XML_AUTO xmlNode *update = xml_new("st-async-timeout-value");

    xml_set(update, "t", "st-async-timeout-value");
    xml_set(update, "st_callid", xml_get(msg, "st_callid"));
    xml_set(update, "st_timeout", xml_get(msg, "st_timeout"));
    fencer_reply(f, xml_get(msg, "st_clientid"), ST_OPT_NONE, update);
}

/* Nodes are unfenced the moment a device that needs it is configured, and only once: it must not be missed.
 * Other queries wait only for the first copy of the CIB. */
static void peer_query(fencer_t *f, xmlNode *query, const char *from)
{
    bool unfences = g_strcmp0(message_value(query, "st_device_action"), "on") == 0;

    if (unfences && f->fx->await_cib != NULL && f->fx->await_cib(f->arg)) {
        g_queue_push_tail(&f->awaiting_cib, xml_copy(query));
    } else if (!fencer_postpone(f, query, from, peer_query)) {
        query_answer(f, query, from);
    }
}

void fencer_on_cib_current(fencer_t *f)
{
    XML_AUTO xmlNode *query = g_queue_pop_head(&f->awaiting_cib);

    query_answer(f, query, xml_get(query, "src"));
}

static void peer_relay(fencer_t *f, xmlNode *request, const char *from)
{
    if (!fencer_postpone(f, request, from, peer_relay)) {
        fencing_on_relay(f->core, request);
    }
}

static void peer_request(fencer_t *f, const char *from, xmlNode *msg, const char *op)
{
    fencing_name_target(f->core, msg);
    if (strcmp(op, "st_query") == 0) {
        fencing_on_query(f->core, msg);
        peer_query(f, msg, from);
    } else if (strcmp(op, "st_fence") == 0) {
        job_fence(f, msg, from);
    } else if (strcmp(op, "st_relay") == 0) {
        peer_relay(f, msg, from);
    } else if (strcmp(op, "st_timeout_update") == 0) {
        forward_timeout(f, msg);
    } else if (strcmp(op, "st_fence_history") == 0) {
        peer_history(f, from, msg);
    } else if (strcmp(op, "rm_node_cache") == 0) {
        forget_node(f, msg);
    } else if (strcmp(op, "poke") == 0) {
        fencing_on_heartbeat(f->core, xml_get(msg, "st_remote_op"));
        fencing_peer_booted(f->core, from, xml_get(msg, "st_boot_id"));
        f->poke_under_way = f->poke_under_way && strcasecmp(from, f->own_name) != 0;
    } else {
        log_warn("Ignoring unknown request '%s' of %s", op, from);
    }
}

/* The age in a result lacks the time that the message has waited, and a ring stands still while a member
 * reboots. If an earlier boot of this node has answered the query, the operation is older than this boot. */
static void correct_age(fencer_t *f, xmlNode *result)
{
    xmlNode *data = xml_first(xml_first(result, "st_calldata"), NULL);
    const char *then = xml_get(data, "st_target_boot"), *now = fencer_boot_id(f);
    bool is_target = same_word(xml_get(data, "st_target"), f->own_name);

    if (is_target && then != NULL && now != NULL && strcmp(then, now) != 0) {
        int64_t uptime_ms = f->fx->monotonic_us(f->arg) / 1000;

        xml_set_int(data, "st_age_ms", MIN(uptime_ms, G_MAXINT));
    }
}

static void peer_reply(fencer_t *f, const char *from, xmlNode *msg, const char *op)
{
    if (strcmp(op, "st_notify") == 0) {
        correct_age(f, msg);
        fencing_on_broadcast(f->core, from, msg);
    } else if (strcmp(op, "st_query") == 0) {
        fencing_on_query_reply(f->core, from, msg);
    } else if (strcmp(op, "st_fence") == 0) {
        fencing_on_exec_reply(f->core, from, msg);
    } else {
        log_warn("Ignoring unknown reply '%s' of %s", op, from);
    }
}

void fencer_on_message(fencer_t *f, const peer_t *from, xmlNode *msg)
{
    const char *op = xml_get(msg, "st_op");

    if (from->name == NULL || op == NULL) {
        log_debug("Ignoring message of node %u: %s is unknown", from->id,
                  op == NULL ? "what it asks" : "its name");
        return;
    }
    xml_set(msg, "src", from->name);
    if (is_reply(msg)) {
        peer_reply(f, from->name, msg, op);
    } else {
        peer_request(f, from->name, msg, op);
    }
}
