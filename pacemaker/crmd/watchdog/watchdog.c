/* The controller's part in watchdog fencing (controller.md §9.4).
 *
 * A lost node counts as self-fenced after stonith-watchdog-timeout, which is true only if sbd ran there. Two
 * rules make it so:
 *   1. Controllers record each node's sbd in the configuration. A Quorate fencer counts on no node whose
 *      record says that it has none, and waits longer for one whose record is slower than the timeout.
 *   2. A node without a suitable sbd leaves the cluster, because an upstream fencer counts on every node. It
 *      stays only if all fencers are known to follow rule 1, and no cluster node has a suitable sbd.
 * Nodes older than Pacemaker 3.0.2 see only the former names of the options. Rule 2 allows for that.
 * watchdog_left.c has what happens when a node is stopped in good order. */
#include "pacemaker/crmd/watchdog/watchdog_private.h"

#include "lib/common/config/cluster_options.h"
#include "stonithd/devices/cib_devices.h"

#define INTRODUCTION "sbd-recorded"
#define SETTLE_TICKS 3U  /* by then a node has made its own check, or has been asked to probe */
#define STARTUP_TICKS 2U /* by then a remote node's connection has started, and so has its sbd */
#define RETRY_TICKS 10U  /* after a record was refused */

static void record(struct crmd *c, const char *node, const char *id, long long sbd, enum sbd_disk disk);
static void read_configuration(struct crmd *c);

static bool is_expected(struct crmd *c, const char *node)
{
    struct iso_now now = c->ops.rule_time(c->arg);

    return c->watchdog->cib != NULL && self_fencing_expected(c->watchdog->cib, node, now);
}

/* An sbd that was killed has left the watchdog armed, and one that was stopped has disarmed it. Only a node
 * that outlives the watchdog's timeout knows which it was. Until then its record promises a reset.
 * Scenario: watchdog/sbd-killed. */
static void look_for_sbd(struct crmd *c)
{
    struct watchdog *w = c->watchdog;
    long long sbd = c->ops.sbd_timeout_ms(c->arg);

    if (sbd == SBD_NONE && w->sbd > 0) {
        w->armed_until_ms = c->ops.mono_ms(c->arg) + 2 * w->sbd;
    }
    w->sbd = sbd;
}

bool watchdog_may_be_armed(struct crmd *c)
{
    look_for_sbd(c);
    return c->watchdog->sbd == SBD_NONE && c->ops.mono_ms(c->arg) < c->watchdog->armed_until_ms;
}

/* ---- whether this node may take part ---- */

static const char *configured(struct crmd *c, const char *name)
{
    return cluster_option_in(c->watchdog->cib, c->ops.rule_time(c->arg), name);
}

/* Without fencing nobody counts on a remote node's reset, so it is left as upstream leaves it. */
static bool is_remote_expected(struct crmd *c, const char *node)
{
    return is_expected(c, node) && bool_parse(configured(c, "fencing-enabled")) != 0;
}

static bool has_suitable_record(xmlNode *cib, const char *node, void *arg)
{
    const struct crmd *c = arg;
    long long sbd = sbd_recorded(cib, node);

    return sbd != SBD_UNKNOWN && sbd_suits(sbd, c->watchdog->timeout_ms);
}

/* Of a node that is away, a record that it wrote itself shows that its fencer follows rule 1. */
static bool may_count_on_all(xmlNode *cib, const char *node, void *arg)
{
    const struct crmd *c = arg;
    const struct contact *peer = g_hash_table_lookup(c->watchdog->peers, node);

    if (same_name(node, c->name)) {
        return false;
    }
    return peer != NULL ? !peer->reports : sbd_recorded(cib, node) < SBD_NONE;
}

/* Would some fencer count this node as self-fenced too soon if it were lost now? A missing record is about to
 * be written, unless quorum is missing, too. */
static bool is_exposed(struct crmd *c)
{
    xmlNode *cib = c->watchdog->cib;
    long long recorded = sbd_recorded(cib, c->name);
    bool stays_unrecorded = !c->quorate && recorded == SBD_UNKNOWN;
    bool record_promises_more = recorded > 0 && !sbd_suits(c->watchdog->sbd, recorded);

    return stays_unrecorded || record_promises_more || has_suitable_record(cib, c->name, c) ||
           any_cluster_node(cib, may_count_on_all, c);
}

/* Does some fencer count on the timeout being enough for some cluster node? */
static bool in_effect(struct crmd *c)
{
    xmlNode *cib = c->watchdog->cib;

    if (cib == NULL || bool_parse(configured(c, "fencing-enabled")) == 0) {
        return false;
    }
    return any_cluster_node(cib, has_suitable_record, c) || is_exposed(c);
}

static bool lacks_sbd(const struct watchdog *w)
{
    return w->expected && !sbd_suits(w->sbd, w->timeout_ms);
}

/* The new names may turn watchdog fencing off, or allow a slower sbd, without an older fencer knowing. */
static bool fails_older_fencer(struct crmd *c)
{
    const struct watchdog *w = c->watchdog;
    struct iso_now now = c->ops.rule_time(c->arg);

    if (w->former_timeout_ms == 0 || sbd_suits(w->sbd, w->former_timeout_ms) ||
        bool_parse(cluster_option_formerly_in(w->cib, now, "fencing-enabled")) == 0) {
        return false;
    }
    return self_fencing_covers(w->cib, c->name, now) && any_cluster_node(w->cib, may_count_on_all, c);
}

static bool must_leave(struct crmd *c)
{
    return c->first_join_done && ((lacks_sbd(c->watchdog) && in_effect(c)) || fails_older_fencer(c));
}

static void find_vanished(peer_t *peer, void *found)
{
    *(bool *)found = *(bool *)found || (peer->state == PEER_LOST && peer_has_vanished(peer));
}

static bool is_cut_off(struct crmd *c)
{
    bool vanished = false;

    peers_foreach(c->peers, find_vanished, &vanished);
    return vanished && c->ever_quorate && !c->quorate;
}

static enum sbd_disk own_disk(struct crmd *c)
{
    if (c->watchdog->sbd == SBD_NONE) {
        return SBD_DISK_UNKNOWN;
    }
    return c->ops.sbd_has_disk(c->arg) ? SBD_DISK_YES : SBD_DISK_NO;
}

bool watchdog_is_counted_on(struct crmd *c)
{
    const struct watchdog *w = c->watchdog;
    bool has_disk = sbd_disk_recorded(w->cib, c->name) == SBD_DISK_YES;

    return (w->expected || has_disk) && bool_parse(configured(c, "fencing-enabled")) != 0;
}

static void leave(struct crmd *c)
{
    if (is_shutting_down(c)) {
        return;
    }
    log_crit("Shutting down: this node must not run resources without a suitable sbd");
    if (c->quorate && !watchdog_may_be_armed(c)) {
        record(c, c->name, c->uuid, c->watchdog->sbd, own_disk(c)); /* there may be no later chance */
    }
    shut_down_without_sbd(c);
}

static void warn_once(struct crmd *c)
{
    struct watchdog *w = c->watchdog;

    if (lacks_sbd(w) && !w->warned) {
        g_autofree char *problem = self_fencing_problem(c->name, w->sbd, w->timeout_ms);

        log_err("%s", problem);
    }
    w->warned = lacks_sbd(w);
}

/* Rule 2. Only a node that is counted on in error, and can no longer say so, resets itself. */
static void enforce(struct crmd *c)
{
    struct watchdog *w = c->watchdog;
    bool runs_resources = lrm_has_begun(c);
    bool probed = w->joined_ticks >= SETTLE_TICKS && g_hash_table_size(lrm_local(c)->pending) == 0;

    warn_once(c);
    if (!must_leave(c)) {
        w->was_required_late = false;
    } else if (runs_resources && is_exposed(c) && is_cut_off(c)) {
        log_crit("Quorum lost without a suitable sbd while peers count on the watchdog: panicking this host");
        c->ops.panic(c->arg);
    } else if (watchdog_may_be_armed(c)) {
        log_debug("sbd has ended: waiting to see whether the watchdog resets this node");
    } else if (w->was_required_late && !is_exposed(c)) {
        if (sbd_recorded(w->cib, c->name) == w->sbd || !c->quorate) {
            log_crit("Shutting down: stonith-watchdog-timeout is configured but sbd does not run; resources "
                     "are left as they are");
            crmd_quit(c, CRM_EX_FATAL);
        }
    } else if (runs_resources || (c->quorate && probed)) {
        leave(c);
    }
}

static void before_start(struct crmd *c)
{
    if (must_leave(c)) {
        leave(c);
    }
}

/* ---- records ---- */

void watchdog_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *node)
{
    c->watchdog->writes--;
    c->ops.wake_fsa(c->arg);
    if (rc < 0) {
        log_warn("Could not record the state of sbd on %s: %s", (const char *)node, pcmk_strerror(rc));
        c->watchdog->pause_ticks = RETRY_TICKS;
    }
}

void watchdog_write(struct crmd *c, const char *node, const char *operation, xmlNode *data)
{
    log_info("Updating the record of sbd on %s", node);
    c->watchdog->writes++;
    core_cib_call(c, operation, "nodes", data, CIB_QUORUM_OVERRIDE, watchdog_written, g_strdup(node), g_free);
    xml_free(data);
}

/* id NULL: a remote node. */
static void record(struct crmd *c, const char *node, const char *id, long long sbd, enum sbd_disk disk)
{
    xmlNode *cib = c->watchdog->cib;
    bool timeout_differs = sbd_recorded(cib, node) != sbd;
    bool disk_differs = sbd_disk_recorded(cib, node) != disk;

    if (disk_differs && disk == SBD_DISK_UNKNOWN) {
        watchdog_write(c, node, "cib_delete", xml_copy(sbd_disk_pair(cib, node)));
    }
    if (timeout_differs && sbd == SBD_UNKNOWN) {
        watchdog_write(c, node, "cib_delete", xml_copy(sbd_record_pair(cib, node)));
    } else if (timeout_differs || (disk_differs && disk != SBD_DISK_UNKNOWN)) {
        watchdog_write(c, node, "cib_modify", sbd_record_new(cib, node, id, sbd, disk));
    }
}

/* Without sbd, the option and an earlier record there is nothing to say. */
static void record_report(struct crmd *c, const char *node, const char *id, long long sbd, enum sbd_disk disk)
{
    struct watchdog *w = c->watchdog;

    if (sbd > 0 || w->timeout_ms != 0 || sbd_recorded(w->cib, node) != SBD_UNKNOWN) {
        record(c, node, id, sbd, disk);
    }
}

/* A node that does not report may have a record from its time with Quorate. That no longer holds once the
 * node has stayed: an upstream controller exits when its sbd does not suit. "assumed" is left alone, since
 * it is the administrator's word. */
static void record_survivor(struct crmd *c, const peer_t *peer, const struct contact *contact)
{
    if (contact->ticks < SETTLE_TICKS) {
        return;
    }
    watchdog_forget_left(c, peer->name, "the node is back");
    if (sbd_recorded(c->watchdog->cib, peer->name) != SBD_ASSUMED) {
        record(c, peer->name, peer->uuid, SBD_UNKNOWN, SBD_DISK_UNKNOWN);
    }
}

/* Under a remote executor that does not report, sbd runs but never resets the node (execd_answer_ping()).
 * Only an administrator who knows better can say "assumed" of it. Nor is a node reset that was sent 0, and
 * it may be out of reach when the cluster begins to expect that. */
static void record_remote(struct crmd *c, const char *name, const struct contact *remote)
{
    left_forget_if_probed(c, lrm_node_find(c, name));
    if (remote->sbd > 0) {
        bool is_armed = remote->expected && !remote->disarmed;

        record_report(c, name, NULL, is_armed ? remote->sbd : SBD_NONE, remote->disk);
    } else if (remote->sbd == SBD_NONE || sbd_recorded(c->watchdog->cib, name) != SBD_ASSUMED) {
        record_report(c, name, NULL, SBD_NONE, SBD_DISK_UNKNOWN);
    }
}

/* Rule 1. A record is a change of the configuration, so only a member of a quorate partition makes one. */
static void update_records(struct crmd *c)
{
    struct watchdog *w = c->watchdog;
    bool member = c->state == S_NOT_DC || c->state == S_IDLE || c->state == S_POLICY_ENGINE ||
                  c->state == S_TRANSITION_ENGINE;
    GHashTableIter iter;
    gpointer name, value;

    if (!member || !c->quorate || w->querying || w->writes > 0 || w->pause_ticks > 0) {
        return;
    }
    if (!watchdog_may_be_armed(c)) {
        record_report(c, c->name, c->uuid, w->sbd, own_disk(c));
    }
    if (!w->has_left) {
        left_forget_if_probed(c, lrm_local(c));
    }
    g_hash_table_iter_init(&iter, w->peers);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        const peer_t *peer = peers_find(c->peers, 0, name);

        if (!((struct contact *)value)->reports && peer != NULL && peer_active(peer) && peer->uuid != NULL) {
            record_survivor(c, peer, value);
        }
    }
    g_hash_table_iter_init(&iter, w->remotes);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        record_remote(c, name, value);
    }
    if (crmd_has(c, F_THE_DC)) {
        watchdog_translate_options(c);
    }
}

/* ---- remote nodes ---- */

static bool is_disconnected(const char *name, struct crmd *c)
{
    const struct exec_node *node = lrm_node_find(c, name);

    return node == NULL || !node->connected || lrm_is_guest(c, name);
}

static gboolean has_lost_contact(gpointer name, gpointer contact, gpointer c)
{
    return is_disconnected(name, c);
}

static bool is_known_to_lack(const struct crmd *c, const struct contact *remote)
{
    return !sbd_suits(remote->sbd, c->watchdog->timeout_ms);
}

/* A remote node leaves when it is given a timeout that its sbd does not suit: rule 2 holds for it, too. */
static bool binds_remote(struct crmd *c, const struct contact *remote)
{
    return remote->expected && (!is_known_to_lack(c, remote) || in_effect(c));
}

static void check_has_arrived(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                              const xmlNode *reply)
{
    struct contact *remote = g_hash_table_lookup(c->watchdog->remotes, node->name);

    if (rc == 0 && remote != NULL && remote->expected && remote->current) {
        remote->disarmed = false;
    }
}

/* sbd does not watch a remote node that was sent 0. So a slow one that may stay is sent its own timeout,
 * since the fencers count on it after a longer wait. */
static void send_check(struct crmd *c, const char *name, struct contact *remote)
{
    g_autofree char *own = g_strdup_printf("%lldms", remote->sbd);
    const char *timeout = remote->expected && remote->sbd > 0 ? own : "0";

    remote->told = binds_remote(c, remote);
    remote->current = true;
    if (remote->told) {
        timeout = configured(c, "fencing-watchdog-timeout");
    }
    c->ops.remote_check_watchdog(c->arg, name, timeout);
    if (!remote->expected) {
        remote->disarmed = true;
    } else if (remote->disarmed && remote->sbd > 0 && !is_disconnected(name, c)) {
        /* The node may be cut off already. The check has no reply, but this harmless call comes after it. */
        exec_list_recurring(c, lrm_node_find(c, name), check_has_arrived);
    }
}

/* One that lacks sbd asks to be shut down. That request would be erased with the node's old attributes while
 * its connection starts. */
static bool may_check(const struct crmd *c, const struct contact *remote)
{
    return !remote->expected || !is_known_to_lack(c, remote) || remote->ticks >= STARTUP_TICKS;
}

static bool bars_remote(struct crmd *c, const char *name)
{
    struct contact *remote = name != NULL ? g_hash_table_lookup(c->watchdog->remotes, name) : NULL;
    bool barred = remote != NULL && is_known_to_lack(c, remote) && binds_remote(c, remote);

    if (barred && !remote->told) {
        send_check(c, name, remote);
    }
    return barred;
}

void watchdog_check_remote(struct crmd *c, const char *name)
{
    struct contact *remote = g_hash_table_lookup(c->watchdog->remotes, name);

    if (remote != NULL && may_check(c, remote)) {
        send_check(c, name, remote);
    }
}

/* Also if the node has been sent 0: sbd needs some seconds to stop watching, and with a disk it goes on. */
static bool watches_cib(struct crmd *c, const char *name)
{
    const struct contact *remote = g_hash_table_lookup(c->watchdog->remotes, name);

    return remote != NULL && remote->sbd > 0 && !is_disconnected(name, c);
}

static bool knows_sbd(struct crmd *c, const char *name)
{
    xmlNode *cib = c->watchdog->cib;

    return sbd_recorded(cib, name) > 0 || sbd_disk_pair(cib, name) != NULL;
}

bool watchdog_guards_remote(const struct crmd *c, const char *node)
{
    xmlNode *cib = c->watchdog->cib;

    return cib != NULL && peers_find(c->peers, 0, node) == NULL && sbd_recorded(cib, node) > 0;
}

bool watchdog_is_recording(const struct crmd *c)
{
    return c->watchdog->writes > 0;
}

static void check_remotes(struct crmd *c)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, c->watchdog->remotes);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        const struct contact *remote = value;
        bool ready = remote->sbd != SBD_UNKNOWN || remote->ticks >= STARTUP_TICKS;

        if (ready && (!remote->current || remote->told != binds_remote(c, remote))) {
            watchdog_check_remote(c, name);
        }
    }
}

static void get_involved(struct crmd *c)
{
    if (!c->watchdog->involved) {
        c->watchdog->involved = true;
        read_configuration(c);
        fsa_timer_run(c, CRMD_TIMER_WATCHDOG);
    }
}

void crmd_remote_sbd(crmd_t *c, const char *name, long long sbd_ms, int has_disk)
{
    struct contact remote = {.sbd = sbd_ms < 0 ? SBD_UNKNOWN : sbd_ms, .disk = (enum sbd_disk)has_disk};

    if (c->stopped || is_disconnected(name, c)) {
        return;
    }
    remote.expected = is_remote_expected(c, name);
    g_hash_table_replace(c->watchdog->remotes, g_strdup(name), g_memdup2(&remote, sizeof remote));
    if (remote.sbd > 0) {
        get_involved(c);
    }
    watchdog_review(c);
}

/* ---- peers ---- */

void watchdog_introduce(xmlNode *msg)
{
    xml_set_bool(msg, INTRODUCTION, true);
}

void watchdog_peer_message(struct crmd *c, const char *sender, const xmlNode *msg)
{
    const char *task = xml_get(msg, "crm_task");
    bool first = same_text(task, "hello") || same_text(task, "join_offer") || same_text(task, "join_request");

    if (first && !same_name(sender, c->name) && !g_hash_table_contains(c->watchdog->peers, sender)) {
        struct contact peer = {.reports = xml_get_true(msg, INTRODUCTION)};

        g_hash_table_insert(c->watchdog->peers, g_strdup(sender), g_memdup2(&peer, sizeof peer));
    }
}

void watchdog_peer_left(struct crmd *c, const char *name)
{
    g_hash_table_remove(c->watchdog->peers, name);
}

/* ---- events ---- */

void watchdog_review(struct crmd *c)
{
    struct watchdog *w = c->watchdog;

    if (w->cib == NULL || c->stopped || c->name == NULL || !crmd_has(c, F_CIB_CONNECTED)) {
        return;
    }
    look_for_sbd(c);
    g_hash_table_foreach_remove(w->remotes, has_lost_contact, c);
    update_records(c);
    check_remotes(c);
    enforce(c);
}

static void reconsider_remotes(struct crmd *c, bool timeout_changed)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, c->watchdog->remotes);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        struct contact *contact = value;
        bool expected = is_remote_expected(c, name);

        if (timeout_changed || expected != contact->expected) {
            contact->expected = expected;
            contact->current = false;
            contact->ticks = 0;
        }
    }
}

static bool asks_for_sbd(struct crmd *c)
{
    return c->watchdog->expected && bool_parse(configured(c, "fencing-enabled")) != 0;
}

/* When an administrator turns watchdog fencing on and has forgotten sbd on a busy node, its controller exits
 * and leaves the resources running, as upstream's does; but only if no fencer will count on that node. */
static void take_configuration(struct crmd *c, const xmlNode *configuration)
{
    struct watchdog *w = c->watchdog;
    bool was_asked = asks_for_sbd(c);
    long long old_timeout_ms = w->timeout_ms;

    xml_free(w->cib);
    w->cib = xml_new("cib");
    xml_add_copy(w->cib, configuration);
    w->timeout_ms = watchdog_timeout_of(w->cib, c->ops.rule_time(c->arg));
    w->former_timeout_ms = watchdog_timeout_formerly(w->cib, c->ops.rule_time(c->arg));
    w->expected = c->name != NULL && is_expected(c, c->name);
    look_for_sbd(c);
    if (!was_asked && asks_for_sbd(c)) {
        w->was_required_late = w->sbd == SBD_NONE && lrm_has_begun(c);
    }
    reconsider_remotes(c, w->timeout_ms != old_timeout_ms);
}

static void configuration_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    struct watchdog *w = c->watchdog;

    w->querying = false;
    if (rc != 0 || !xml_is(output, "configuration")) {
        log_err("Could not read the configuration for watchdog fencing: %s", pcmk_strerror(rc));
        FSA_ERROR(c, I_ERROR);
        return;
    }
    take_configuration(c, output);
    if (w->query_again) {
        read_configuration(c);
    }
    watchdog_review(c);
}

static void read_configuration(struct crmd *c)
{
    struct watchdog *w = c->watchdog;

    w->query_again = w->querying;
    if (!w->querying) {
        w->querying = true;
        core_cib_call(c, "cib_query", "configuration", NULL, CIB_SCOPE_LOCAL, configuration_read, NULL, NULL);
    }
}

void watchdog_options_read(struct crmd *c, bool recorded)
{
    if (recorded || option_is_set(c, "fencing-watchdog-timeout") || c->ops.sbd_timeout_ms(c->arg) > 0) {
        get_involved(c);
    }
}

void watchdog_cib_changed(struct crmd *c, const xmlNode *patchset)
{
    if (c->watchdog->involved && cib_patch_matters(patchset)) {
        read_configuration(c);
    }
}

static void count_tick(gpointer name, gpointer value, gpointer arg)
{
    struct contact *contact = value;

    contact->ticks = MIN(contact->ticks + 1, SETTLE_TICKS);
}

void watchdog_tick(struct crmd *c)
{
    struct watchdog *w = c->watchdog;

    fsa_timer_run(c, CRMD_TIMER_WATCHDOG);
    g_hash_table_foreach(w->peers, count_tick, NULL);
    g_hash_table_foreach(w->remotes, count_tick, NULL);
    w->joined_ticks = c->dc != NULL && c->first_join_done ? MIN(w->joined_ticks + 1, SETTLE_TICKS) : 0;
    w->pause_ticks -= w->pause_ticks > 0;
    if (is_shutting_down(c)) {
        c->ops.wake_fsa(c->arg); /* watchdog_leave_self() may be waiting for the time to pass */
    }
    watchdog_review(c);
}

/* ---- life of this part ---- */

void watchdog_init(struct crmd *c, watchdog_claimed_fn claimed, watchdog_host_fn host_of)
{
    static const struct sbd_rules rules = {
        .bars_remote = bars_remote,
        .before_start = before_start,
        .watches_cib = watches_cib,
        .knows_sbd = knows_sbd,
    };

    c->watchdog = g_new0(struct watchdog, 1);
    c->watchdog->claimed = claimed;
    c->watchdog->host_of = host_of;
    c->watchdog->peers = name_table(g_free);
    c->watchdog->remotes = name_table(g_free);
    lrm_use_sbd_rules(c, &rules);
}

void watchdog_clear(struct crmd *c)
{
    xml_free(c->watchdog->cib);
    g_hash_table_destroy(c->watchdog->peers);
    g_hash_table_destroy(c->watchdog->remotes);
    g_free(c->watchdog);
    c->watchdog = NULL;
}
