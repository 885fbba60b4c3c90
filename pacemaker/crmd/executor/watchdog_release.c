/* Nodes that are left in good order while resources stay there (controller.md §9.4).
 *
 * 1. In maintenance, the administrator stops Pacemaker on gamma. The database there runs on.
 * 2. sbd hears that the stop was intended, and no longer resets gamma.
 * 3. The maintenance ends. The DC wants gamma fenced, and the fencer waits for a reset that never comes.
 *
 * So the node is *released* first: its record becomes "none", and no fencer counts on its watchdog until it
 * is back and has been recorded again. A node that cannot be released is reset, as its record promises. The
 * same holds for a remote node whose connection or executor stops.
 * Scenarios: watchdog/left-* and watchdog/remote-left* in the simulator, and test_solo_watchdog.c. */
#include "pacemaker/crmd/executor/watchdog.h"

#include "pacemaker/common/config/connection.h"
#include "pacemaker/common/config/history_entry.h"

/* ---- what stays on a node ---- */

/* Fence devices and connections end with the daemons that hold them. */
static bool outlives_pacemaker(const char *class, const char *provider, const char *type)
{
    return !same_word(class, "stonith") && !agent_is_connection(class, provider, type);
}

static gboolean stays_by_memory(gpointer id, gpointer value, gpointer unused)
{
    const struct rsc_history *history = value;

    return lrm_may_be_left(history) &&
           outlives_pacemaker(history->info.class, history->info.provider, history->info.type);
}

static bool remembers_what_stays(const struct exec_node *node)
{
    return g_hash_table_find(node->history, stays_by_memory, NULL) != NULL;
}

/* The controller remembers only the results that it has seen. The CIB also has those of a connection's
 * earlier host, and the claims of resources that were not probed after a refresh or a join. */
static void read_what_stays(struct crmd *c, const char *name, core_cib_done_fn done)
{
    g_autofree char *xpath =
        g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource | "
                                   "/cib/status/claims/claim[@node='%s'][not(@released)]",
                        name, name);

    core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, done, g_strdup(name), g_free);
}

/* item is a history or a claim of the answer. A claim counts only where there is no history. */
static bool item_stays(const struct exec_node *node, const xmlNode *answer, const xmlNode *item)
{
    const char *id = xml_is(item, "claim") ? xml_get(item, "rsc") : xml_id(item);

    if (id == NULL || g_hash_table_contains(node->history, id)) {
        return false;
    }
    if (xml_is(item, "claim")) {
        return xml_find(answer, "lrm_resource", "id", id) == NULL;
    }
    const struct history_entry latest = entry_latest(item);

    return entry_shows(&latest) != SHOWS_STOPPED &&
           outlives_pacemaker(xml_get(item, "class"), xml_get(item, "provider"), xml_get(item, "type"));
}

/* By the answer to read_what_stays(), which is the item itself if there is only one. */
static bool something_stays(const struct exec_node *node, int rc, const xmlNode *answer)
{
    if (rc != 0) {
        return rc != -ENXIO;
    }
    if (xml_is(answer, "claim") || xml_is(answer, "lrm_resource")) {
        return item_stays(node, answer, answer);
    }
    xml_foreach(item, answer, NULL) {
        if (item_stays(node, answer, item)) {
            return true;
        }
    }
    return false;
}

/* It is written even if our copy of the configuration has it: that copy may be out of date. The record
 * of the disk stays, and tells the tools that the node does not lack sbd.
 * id NULL: a remote node. done must call watchdog_written(). */
static void record_none(struct crmd *c, const char *name, const char *id, core_cib_done_fn done)
{
    struct watchdog *w = c->lrm->watchdog;
    XML_AUTO xmlNode *none = sbd_record_new(w->cib, name, id, SBD_NONE, SBD_DISK_UNKNOWN);

    log_notice("Leaving resources on %s: its watchdog no longer counts", name);
    w->writes++;
    core_cib_call(c, "cib_modify", "nodes", none, CIB_QUORUM_OVERRIDE, done, g_strdup(name), g_free);
}

/* ---- this node ---- */

static void set_own_release(struct crmd *c, enum own_release release)
{
    c->lrm->watchdog->release = release;
    c->ops.wake_fsa(c->arg);
}

static void own_record_is_shared(struct crmd *c)
{
    set_own_release(c, RELEASE_DONE);
}

/* A node that has just been cut off still believes in its quorum, and its own CIB takes the record. */
static void own_record_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    watchdog_written(c, call_id, rc, output, name);
    if (rc == 0) {
        cib_when_quorate(c, own_record_is_shared);
    } else {
        set_own_release(c, RELEASE_FAILED);
    }
}

static void record_self(struct crmd *c)
{
    set_own_release(c, RELEASE_WRITES);
    if (c->quorate) {
        record_none(c, c->name, c->uuid, own_record_written);
    }
}

static void own_resources_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    if (something_stays(c->lrm->local, rc, output)) {
        record_self(c);
    } else {
        set_own_release(c, RELEASE_DONE);
    }
}

/* A controller that has never joined has written no record in this life. One that ends by an error is
 * replaced, and sbd goes on watching. */
static bool has_record_to_withdraw(struct crmd *c)
{
    const struct watchdog *w = c->lrm->watchdog;

    if (w->cib == NULL || !c->first_join_done || !crmd_has(c, F_CIB_CONNECTED) ||
        crmd_has(c, F_IN_RECOVERY)) {
        return false;
    }
    return w->sbd > 0 || sbd_recorded(w->cib, c->name) > 0;
}

static void find_unfenced(peer_t *peer, void *found)
{
    bool has_vanished = peer->state == PEER_LOST && peer->went_dark;

    *(bool *)found = *(bool *)found || (has_vanished && !same_text(peer->expected, "down"));
}

static bool has_lost_unfenced_peer(struct crmd *c)
{
    bool found = false;

    peers_foreach(c->peers, find_unfenced, &found);
    return found && c->ever_quorate;
}

/* Without quorum nothing can be recorded. If the others have left in good order or were fenced, as when the
 * whole cluster stops, nobody is there to count on this node either. What they do after their next start is
 * a condition in doc/safety.md. */
static void settle_without_quorum(struct crmd *c)
{
    struct watchdog *w = c->lrm->watchdog;

    if (w->release == RELEASE_WRITES && !c->quorate) {
        set_own_release(c, has_lost_unfenced_peer(c) ? RELEASE_FAILED : RELEASE_DONE);
    }
}

bool watchdog_release_self(struct crmd *c)
{
    struct watchdog *w = c->lrm->watchdog;

    if (!has_record_to_withdraw(c)) {
        return true;
    }
    if (w->release == RELEASE_NOT_BEGUN && remembers_what_stays(c->lrm->local)) {
        record_self(c);
    } else if (w->release == RELEASE_NOT_BEGUN) {
        w->release = RELEASE_READS;
        read_what_stays(c, c->name, own_resources_read);
    }
    settle_without_quorum(c);
    if (w->release != RELEASE_FAILED) {
        return w->release == RELEASE_DONE;
    }
    if (!w->expected || !option_true(c, "fencing-enabled")) {
        return true;
    }
    /* To keep "shutdown_complete" from sbd would not do: systemd may stop sbd next, which disarms it. */
    log_crit("Resources stay here, and the other nodes still count on the watchdog: panicking this host");
    c->ops.panic(c->arg);
    return false;
}

/* ---- remote nodes ---- */

static void refuse_shutdown(struct crmd *c, const char *name, struct contact *remote)
{
    remote->quits = false;
    proxy_refuse_shutdown(c, name);
}

/* is_released: it is sent 0, and so does not take the end of its connection for a failure. */
static void end_release(struct crmd *c, const char *name, bool is_released)
{
    struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, name);
    const struct exec_node *node = lrm_node_find(c, name);

    if (remote == NULL) {
        return;
    }
    if (is_released && node != NULL && node->connected) {
        c->ops.remote_check_watchdog(c->arg, name, "0");
    }
    if (remote->quits) {
        refuse_shutdown(c, name, remote);
    }
    g_hash_table_remove(c->lrm->watchdog->remotes, name);
}

static struct contact *find_leaving(const struct crmd *c, const char *name)
{
    struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, name);

    return remote != NULL && remote->leaving ? remote : NULL;
}

/* If the record has failed, the fencers may still count on the node, so it must reset itself. One that is
 * about to quit could not, so that is kept waiting. */
static void remote_record_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    struct contact *remote = find_leaving(c, name);

    watchdog_written(c, call_id, rc, output, name);
    if (remote != NULL && remote->quits && rc != 0) {
        remote->leaving = false;
    } else if (remote != NULL) {
        end_release(c, name, rc == 0);
    }
    remote_resume_stop(c, name);
}

/* An executor without active resources does not reset its node, so it needs no 0. */
static void remote_resources_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    const struct exec_node *node = lrm_node_find(c, name);
    bool is_leaving = node != NULL && find_leaving(c, name) != NULL;

    if (is_leaving && something_stays(node, rc, output)) {
        record_none(c, name, NULL, remote_record_written);
        return;
    }
    if (is_leaving) {
        end_release(c, name, false);
    }
    c->ops.wake_fsa(c->arg);
    remote_resume_stop(c, name);
}

static bool is_counted_on(const struct contact *remote)
{
    return remote != NULL && remote->sbd > 0 && remote->expected;
}

bool watchdog_release_remote(struct crmd *c, const struct exec_node *node)
{
    struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, node->name);

    if (remote != NULL && remote->leaving) {
        return false;
    }
    if (!is_counted_on(remote) || !c->quorate) {
        return true;
    }
    if (remote_is_known_empty(node) && !node->in_maintenance) {
        end_release(c, node->name, true);
        return true;
    }
    remote->leaving = true;
    if (remembers_what_stays(node)) {
        record_none(c, node->name, NULL, remote_record_written);
    } else {
        read_what_stays(c, node->name, remote_resources_read);
    }
    return false;
}

static gboolean awaits_cib(gpointer name, gpointer remote, gpointer unused)
{
    return ((const struct contact *)remote)->leaving;
}

bool watchdog_release_unmanaged(struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, c->lrm->remotes);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct exec_node *node = value;
        const struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, node->name);

        if (node->connected && node->in_maintenance && remote != NULL && !remote->quits) {
            (void)watchdog_release_remote(c, node);
        }
    }
    return g_hash_table_find(c->lrm->watchdog->remotes, awaits_cib, NULL) == NULL;
}

/* systemd stops sbd together with the executor, which ends as soon as it has the refusal. While the cluster
 * counts on that sbd, the refusal waits for the record, and so for quorum. If the connection breaks
 * meanwhile, the executor resets its node. */
static void answer_quitting(struct crmd *c, const struct exec_node *node, struct contact *remote)
{
    if (remote->leaving) {
        return;
    }
    if (!is_counted_on(remote)) {
        refuse_shutdown(c, node->name, remote);
    } else if (c->quorate && c->lrm->watchdog->pause_ticks == 0) {
        (void)watchdog_release_remote(c, node);
    }
}

bool watchdog_delays_refusal(struct crmd *c, const struct exec_node *node)
{
    struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, node->name);

    if (!is_counted_on(remote)) {
        return false;
    }
    remote->quits = true;
    answer_quitting(c, node, remote);
    return true;
}

void watchdog_resume_releases(struct crmd *c)
{
    GHashTableIter iter;
    gpointer name, node;

    settle_without_quorum(c);
    g_hash_table_iter_init(&iter, c->lrm->remotes);
    while (g_hash_table_iter_next(&iter, &name, &node)) {
        struct contact *remote = g_hash_table_lookup(c->lrm->watchdog->remotes, name);

        if (remote != NULL && remote->quits) {
            answer_quitting(c, node, remote);
        }
    }
}
