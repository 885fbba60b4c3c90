/* Resources that are left running on a node with sbd (doc/design/fencing.md).
 *
 * 1. In maintenance, the administrator stops Pacemaker on gamma. The database there runs on.
 * 2. sbd hears that the stop was intended, and no longer resets gamma.
 * 3. The maintenance ends. The fencing of gamma relies on that sbd, and only seems to succeed.
 *
 * So a controller that stops records what stays on its node, and a connection's host does that for a remote
 * node. The fencing counts as it does upstream, but the scheduler starts none of these resources elsewhere.
 * Nothing is recorded for a machine that is shutting down, since its services end with it. A node that is cut
 * off can record nothing, so it resets itself, as sbd would have done without the stop.
 * Scenarios: watchdog/left-* and watchdog/remote-left* in the simulator, and test_solo_watchdog.c. */
#include "pacemaker/crmd/watchdog/watchdog_private.h"

#include "lib/common/config/connection.h"
#include "lib/common/config/left_running.h"
#include "lib/common/op_key.h"
#include "lib/common/task.h"
#include "stonithd/devices/cib_devices.h"

/* ---- what stays on a node ---- */

/* Fence devices and connections end with the daemons that hold them. */
static bool stays(const struct rsc_history *history)
{
    const struct lrmd_rsc_info *agent = &history->info;

    return lrm_may_run(history, BY_FAILURES_TOO) && !same_word(agent->class, "stonith") &&
           !agent_is_connection(agent->class, agent->provider, agent->type);
}

static bool knows_state(const struct rsc_history *history)
{
    return history->found != FOUND_NOTHING || history_latest(history) != NULL;
}

/* history may be NULL. No claim follows a promotion or a demotion by hand at once, but a monitor finds it. */
static const char *role_of(const struct rsc_history *history, const char *claimed_role)
{
    switch (history != NULL ? history->found : FOUND_NOTHING) {
    case FOUND_STARTED: return "Started";
    case FOUND_PROMOTED: return "Promoted";
    default: return claimed_role;
    }
}

static void add_item(GTree *left, const char *rsc, const char *guest, const char *role)
{
    g_tree_insert(left, left_running_name(rsc, guest), (gpointer)role);
}

/* The results that this controller has seen are the newest facts. The claims add what a connection's earlier
 * host has started, and what was not probed after a refresh. node and claims may be NULL. */
static void add_what_stays(GTree *left, const struct exec_node *node, GHashTable *claims, const char *guest)
{
    GHashTableIter iter;
    gpointer id, value;

    if (node != NULL) {
        for (g_hash_table_iter_init(&iter, node->history); g_hash_table_iter_next(&iter, &id, &value);) {
            if (stays(value)) {
                add_item(left, id, guest, role_of(value, "Started"));
            }
        }
    }
    if (claims == NULL) {
        return;
    }
    for (g_hash_table_iter_init(&iter, claims); g_hash_table_iter_next(&iter, &id, &value);) {
        const struct rsc_history *history = node != NULL ? g_hash_table_lookup(node->history, id) : NULL;

        if (history == NULL || !knows_state(history) || stays(history)) {
            add_item(left, id, guest, role_of(history, value));
        }
    }
}

/* After a restart in maintenance a guest is not connected, so any node without a host may be one of ours. The
 * scheduler passes over those whose virtual machine was not left here. */
static bool may_be_own_guest(struct crmd *c, const char *name)
{
    const char *host = c->watchdog->host_of(c, name);

    if (lrm_node_find(c, name) != NULL && lrm_node_find(c, name)->connected) {
        return lrm_is_guest(c, name);
    }
    return peers_find(c->peers, 0, name) == NULL && (host == NULL || same_name(host, c->name));
}

static int by_name(const void *a, const void *b, void *unused)
{
    return strcmp(a, b);
}

/* From each attribute to its value. The services of guests are recorded too, because a restart of the other
 * nodes would lose their history. */
static GTree *what_stays(struct crmd *c, const struct exec_node *node)
{
    g_autoptr(GHashTable) claims = c->watchdog->claimed(c);
    GTree *left = g_tree_new_full(by_name, NULL, g_free, NULL);
    GHashTableIter iter;
    gpointer name, of_guest;

    add_what_stays(left, node, g_hash_table_lookup(claims, text_or(node->name, c->name)), NULL);
    if (node != lrm_local(c) || g_tree_nnodes(left) == 0) {
        return left;
    }
    for (g_hash_table_iter_init(&iter, claims); g_hash_table_iter_next(&iter, &name, &of_guest);) {
        if (!same_name(name, c->name) && may_be_own_guest(c, name)) {
            add_what_stays(left, lrm_node_find(c, name), of_guest, name);
        }
    }
    return left;
}

/* ---- ending a record ---- */

static void delete_record(struct crmd *c, const char *node, const char *why)
{
    struct watchdog *w = c->watchdog;
    g_autoptr(GPtrArray) pairs = left_running_pairs(w->cib, node);

    if (pairs->len == 0) {
        return;
    }
    g_autofree char *xpath = g_strdup_printf("/cib/configuration/nodes/node[@id='%s']/" LEFT_RUNNING_PAIRS,
                                             xml_id(cib_node_entry(w->cib, node)));

    log_notice("Deleting the record of what was left running on %s: %s", node, why);
    w->writes++;
    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE,
                  watchdog_written, g_strdup(node), g_free);
}

static gboolean probes(gpointer key, gpointer value, gpointer unused)
{
    const struct pending_op *op = value;

    return is_probe(op->task, op->interval_ms);
}

/* The record makes the DC probe the node, also in maintenance. What a probe finds gets a claim. */
void left_forget_if_probed(struct crmd *c, const struct exec_node *node)
{
    if (g_hash_table_size(node->history) > 0 && g_hash_table_find(node->pending, probes, NULL) == NULL) {
        delete_record(c, text_or(node->name, c->name), "the node is back, and has been probed");
    }
}

void watchdog_forget_left(struct crmd *c, const char *node, const char *why)
{
    if (c->watchdog->cib != NULL) {
        delete_record(c, node, why);
    }
}

static void rule_out_renaming(struct crmd *c, const char *node, const char *rsc)
{
    g_autofree char *id = g_strndup(rsc, rsc_id_length(rsc));
    xmlNode *update = left_running_without(c->watchdog->cib, node, id);

    if (update != NULL) {
        watchdog_write(c, node, "cib_modify", update);
    }
}

void watchdog_forget_left_resource(struct crmd *c, const char *node, const char *rsc)
{
    g_autoptr(GPtrArray) pairs = left_running_pairs(c->watchdog->cib, node);
    guint deleted = 0;

    for (guint i = 0; i < pairs->len; i++) {
        if (left_running_is_for(xml_get(pairs->pdata[i], "name"), rsc)) {
            watchdog_write(c, node, "cib_delete", xml_copy(pairs->pdata[i]));
            deleted++;
        }
    }
    if (deleted == pairs->len) {
        delete_record(c, node, "its last resource was released"); /* for LEFT_RUNNING_CONFIGURED */
    } else if (rsc != NULL) {
        rule_out_renaming(c, node, rsc);
    }
}

/* ---- whether another partition may count on this node's reset ---- */

static void count_absent(peer_t *peer, void *arg)
{
    struct absent_peers *absent = arg;

    if (peer->state != PEER_LOST) {
        return;
    }
    if (peer_has_vanished(peer) && peer->expectation != EXPECT_DOWN) {
        absent->unfenced++;
    } else {
        absent->down++;
    }
}

static struct absent_peers absent_now(struct crmd *c)
{
    struct absent_peers absent = {0};

    peers_foreach(c->peers, count_absent, &absent);
    return absent;
}

void watchdog_quorum_reported(struct crmd *c)
{
    if (c->quorate) {
        c->watchdog->absent_with_quorum = absent_now(c);
    }
    watchdog_review(c);
}

/* Nobody is fenced during a maintenance, so a node that has failed then stays unfenced. It gains no quorum
 * when the others are stopped one by one, and so the last of them is not cut off. */
static bool is_cut_off_from_quorum(struct crmd *c)
{
    const struct absent_peers now = absent_now(c), before = c->watchdog->absent_with_quorum;
    bool others_were_stopped = now.down > before.down && now.unfenced <= before.unfenced;

    return c->ever_quorate && !c->quorate && now.unfenced > 0 && !others_were_stopped;
}

/* ---- leaving ---- */

/* A record is a change of the configuration, so it needs quorum. id NULL: a remote node. */
static void record_what_stays(struct crmd *c, const struct exec_node *node, const char *id, bool goes_down)
{
    const char *name = text_or(node->name, c->name);
    g_autoptr(GTree) left = what_stays(c, node);
    bool has_something = !goes_down && g_tree_nnodes(left) > 0;

    if (!c->quorate) {
        if (has_something) {
            log_warn("Without quorum, nothing records that resources are left running on %s", name);
        }
        return;
    }
    if (goes_down) {
        delete_record(c, name, "its machine is shutting down");
    } else {
        left_forget_if_probed(c, node);
    }
    if (has_something) {
        log_notice("Recording that resources are left running on %s, which sbd no longer resets", name);
        watchdog_write(c, name, "cib_modify", left_running_new(c->watchdog->cib, name, id, left));
    }
}

/* A controller that has never joined knows of nothing that runs here. One that ends by an error is replaced,
 * and sbd goes on watching. */
static bool disarms_own_sbd(struct crmd *c)
{
    const struct watchdog *w = c->watchdog;

    if (w->cib == NULL || !c->first_join_done || !crmd_has(c, F_CIB_CONNECTED) ||
        crmd_has(c, F_IN_RECOVERY)) {
        return false;
    }
    return w->sbd > 0 || sbd_recorded(w->cib, c->name) > 0;
}

static bool something_stays(struct crmd *c)
{
    g_autoptr(GTree) left = what_stays(c, lrm_local(c));

    return g_tree_nnodes(left) > 0;
}

/* systemd also stops Pacemaker when sbd has been killed. The watchdog then resets the node, so its services
 * must not be recorded. The controller outlives that time only if the watchdog was disarmed. */
static bool may_be_reset_yet(struct crmd *c)
{
    return watchdog_may_be_armed(c) && something_stays(c);
}

/* The others have no record, count this node as fenced, and start its services. This is asked after the
 * write, because a node learns that it is cut off only while it waits for that answer.
 * Scenario: watchdog/left-cut-off. */
static bool must_reset_itself(struct crmd *c)
{
    return is_cut_off_from_quorum(c) && watchdog_is_counted_on(c) && something_stays(c) &&
           !c->ops.machine_is_stopping(c->arg);
}

bool watchdog_leave_self(struct crmd *c)
{
    struct watchdog *w = c->watchdog;

    if (!w->has_left && disarms_own_sbd(c)) {
        bool goes_down = c->ops.machine_is_stopping(c->arg);

        if (!goes_down && may_be_reset_yet(c)) {
            return false;
        }
        w->has_left = true;
        record_what_stays(c, lrm_local(c), c->uuid, goes_down);
    }
    if (!w->has_left) {
        return true;
    }
    if (w->writes > 0) {
        return false;
    }
    if (must_reset_itself(c)) {
        log_crit("This node is cut off, and would count as fenced while resources stay on it: panicking");
        c->ops.panic(c->arg);
        return false;
    }
    return true;
}

/* The timeout 0 tells the executor that the end of its connection is no failure. A host that only closes the
 * connection for lack of quorum, or stops while it is cut off, sends none: the majority may be counting on
 * the reset. */
void watchdog_leave_remote(struct crmd *c, const struct exec_node *node)
{
    const struct contact *remote = g_hash_table_lookup(c->watchdog->remotes, node->name);

    if (remote == NULL || remote->sbd <= 0 || c->watchdog->cib == NULL) {
        return;
    }
    bool is_on_request = remote->quits || (is_shutting_down(c) && !is_cut_off_from_quorum(c));

    if (c->quorate || is_on_request) {
        record_what_stays(c, node, NULL, remote->goes_down);
        c->ops.remote_check_watchdog(c->arg, node->name, "0");
        g_hash_table_remove(c->watchdog->remotes, node->name);
    }
}

void watchdog_leave_unmanaged(struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, lrm_remotes(c));
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct exec_node *node = value;

        if (node->connected && node->in_maintenance) {
            watchdog_leave_remote(c, node);
        }
    }
}

void watchdog_remote_quits(struct crmd *c, const char *name, bool goes_down)
{
    struct contact *remote = g_hash_table_lookup(c->watchdog->remotes, name);

    if (remote != NULL) {
        remote->quits = true;
        remote->goes_down = goes_down;
    }
}
