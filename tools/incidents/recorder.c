/* The process that keeps a node's record. It is a read-only client of the CIB manager, the scheduler and
 * the fencer: no daemon waits for it, and one that it cannot keep up with drops it. */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <fcntl.h>
#include <glib-unix.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "analysis/reasons/reasons.h"
#include "cib/cib_client.h"
#include "cib/document/patch.h"
#include "corosync/cmap.h"
#include "corosync/quorum.h"
#include "lib/common/daemon/listener.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/message.h"
#include "tools/alerts/alert_service.h"
#include "tools/alerts/process_group.h"
#include "tools/incidents/fact_writer.h"
#include "tools/incidents/witness.h"
#include "lib/common/daemon/local_time.h"

#define CLIENT "crm_incidents"
#define CALL_S 10
#define ALONE_MAX_S 20
#define LAST_MESSAGES 8 /* that are sent before it leaves the group */
#define GROUP "quorate-history-v13"

static struct {
    const char *folder;
    record_t *record;
    exchange_t *exchange; /* NULL until corosync has said which cluster this is */
    witness_t *witness;   /* NULL: not connected */
    char *group_name;
    struct process_group group;
    ipc_conn_t *scheduler;
    long long noticing;
    guint flush_source;
    bool must_sync, has_dropped, has_settled, had_quorum;
    unsigned alone_s;
    cib_t *cib;
    stonith_client_t *fencer, *fencer_events;
    xmlNode *copy;
    id_index_t *ids; /* of the copy */
    bool copy_in_doubt, fencing_unread;
    guint fencing_source, repair_source;

    bool takes_facts;
    fact_writer_t *writer; /* or NULL */
    uint32_t own_id;       /* 0: unknown */
    char *own;             /* this node's name, or NULL */
    long long named_epoch; /* of the CIB whose names the writer has */
    long long last_asked;  /* for a fencing, by this node */
} self;

static gboolean repair(gpointer unused);
static gboolean tick(gpointer unused);

/* A connection or the copy of the CIB is missing. */
static void repair_soon(void)
{
    if (self.repair_source == 0) {
        self.repair_source = g_timeout_add(1000, repair, NULL);
    }
}

static long long now(void)
{
    return g_get_real_time() / G_USEC_PER_SEC;
}

static struct moment moment_now(void)
{
    struct timespec steady;

    clock_gettime(CLOCK_BOOTTIME, &steady);
    return (struct moment){g_get_real_time() / 1000, steady.tv_sec * 1000LL + steady.tv_nsec / 1000000};
}

/* ---- the record ---- */

static gboolean flush(gpointer unused)
{
    self.flush_source = 0;
    if (exchange_flush(self.exchange) && self.must_sync) {
        self.must_sync = !record_sync(self.record);
    }
    return G_SOURCE_REMOVE;
}

/* A node that has just fenced another may be the next to lose its power, as is one whose stop has failed. */
static void record(void *unused, xmlNode *event)
{
    if (!self.has_settled) {
        exchange_defer(self.exchange, event, self.own, moment_now());
    } else if (!exchange_record(self.exchange, event, self.own, moment_now())) {
        self.has_dropped = true;
    }
    self.must_sync = self.must_sync || xml_is(event, "fencing") || xml_is(event, "lost") ||
                     xml_is(event, "begin") ||
                     (xml_is(event, "failed") && same_text(xml_get(event, "task"), "stop"));
    process_group_wake(&self.group);
    if (self.flush_source == 0) {
        self.flush_source = g_timeout_add(0, flush, NULL);
    }
}

static gboolean take_facts(gpointer unused)
{
    if (self.exchange != NULL && self.own != NULL && self.takes_facts && self.has_settled) {
        record_take_facts(self.record, record, NULL);
    }
    return G_SOURCE_REMOVE;
}

/* ---- the other recorders; the group is joined only while there is a witness ---- */

static void ring_changed(cpg_handle_t, struct cpg_ring_id, uint32_t count, const uint32_t *ids)
{
    witness_see_ring(self.witness, ids, count, now());
}

static void see_recorders(const uint32_t *ids, size_t count)
{
    witness_see_recorders(self.witness, ids, count);
    exchange_see_members(self.exchange);
    process_group_wake(&self.group);
}

static void group_changed(cpg_handle_t, const struct cpg_name *, const struct cpg_address *members,
                          size_t count, const struct cpg_address *left, size_t n_left,
                          const struct cpg_address *, size_t)
{
    g_autofree uint32_t *ids = g_new(uint32_t, count);

    for (size_t i = 0; i < count; i++) {
        ids[i] = members[i].nodeid;
    }
    for (size_t i = 0; i < n_left; i++) {
        if (left[i].reason == CPG_REASON_NODEDOWN) {
            witness_see_drop(self.witness, left[i].nodeid, now());
        }
    }
    see_recorders(ids, count);
}

static void group_lost(void)
{
    see_recorders(NULL, 0);
    repair_soon();
}

static void message_came(cpg_handle_t, const struct cpg_name *, uint32_t from, uint32_t, void *bytes,
                         size_t length)
{
    exchange_receive(self.exchange, from, bytes, length, moment_now());
    process_group_wake(&self.group);
}

static GString *next_message(void)
{
    return exchange_next(self.exchange, moment_now());
}

/* ---- the cluster ---- */

static bool has_quorum(void *unused)
{
    quorum_handle_t handle;
    uint32_t type = 0;
    int quorate = 0;

    if (quorum_initialize(&handle, NULL, &type) == CS_OK) {
        (void)quorum_getquorate(handle, &quorate);
        quorum_finalize(handle);
    }
    return quorate != 0;
}

static void report_request(void *unused, enum fact_kind kind, int number, const char *text)
{
    fact_report(kind, 0, number, text);
}

/* The other recorders then write this node's results. */
static void end_witness(void)
{
    for (unsigned sent = 0; sent < LAST_MESSAGES && process_group_send_now(&self.group);) {
        sent++;
    }
    process_group_leave(&self.group);
    g_clear_pointer(&self.witness, witness_free);
}

static void drop_copy(void)
{
    xml_free(self.copy);
    self.copy = NULL;
    end_witness();
}

static void disconnect(cib_t *cib, void *arg)
{
    cib_disconnect(cib);
    drop_copy();
    repair_soon();
}

static void see_names(void)
{
    const xmlNode *nodes = xml_first(xml_first(self.copy, "configuration"), "nodes");
    g_autofree char *id = g_strdup_printf("%u", self.own_id);
    const char *own = xml_get(xml_find(nodes, "node", "id", id), "uname");

    self.named_epoch = event_number(self.copy, "epoch");
    if (own == NULL) {
        return;
    }
    bool is_new = !same_text(own, self.own);

    replace_text(&self.own, own);
    if (self.writer != NULL) {
        fact_writer_set_names(self.writer, nodes, own);
    }
    if (self.writer != NULL && is_new) {
        fact_report(FACT_NAMED, 0, 0, NULL);
    }
}

static void decided(ipc_conn_t *, xmlNode *decision, void *)
{
    if (self.witness != NULL) {
        witness_see_decision(self.witness, decision, now());
    }
}

static void scheduler_closed(ipc_conn_t *, void *)
{
    repair_soon();
}

static void ask_for_reasons(void)
{
    static const ipc_conn_ops_t ops = {.event = decided, .closed = scheduler_closed};
    XML_AUTO xmlNode *request = message_request(REASONS_REQUEST, NULL, NULL, SYS_PENGINE, CLIENT, NULL);
    int rc = 0;

    g_clear_pointer(&self.scheduler, ipc_disconnect);
    self.scheduler = ipc_open(SYS_PENGINE, &ops, NULL, &rc);
    if (self.scheduler == NULL || ipc_send(self.scheduler, request, 0) != 0) {
        g_clear_pointer(&self.scheduler, ipc_disconnect);
        repair_soon();
    }
}

/* The peers' first messages set the tick, so the first events and the facts from before a boot wait for
 * those. With a clock that is behind, this node's return would otherwise come before its loss. */
static void settle(void)
{
    self.has_settled = true;
    self.has_dropped = (self.exchange != NULL && !exchange_settle(self.exchange)) || self.has_dropped;
    tick(NULL);
}

/* Every second. After a boot, the node is alone in its ring at first. */
static gboolean await_peers(gpointer unused)
{
    if (!self.had_quorum && ++self.alone_s < ALONE_MAX_S) {
        self.had_quorum = has_quorum(NULL);
        return G_SOURCE_CONTINUE;
    }
    settle();
    return G_SOURCE_REMOVE;
}

/* As soon as the CIB has this node's name. */
static void begin_witness(void)
{
    if (self.copy == NULL || self.own == NULL) {
        return;
    }
    if (self.witness == NULL) {
        g_autofree char *boot = machine_boot_id();
        const struct witness_setup setup = {record,
                                            has_quorum,
                                            report_request,
                                            NULL,
                                            self.own,
                                            self.own_id,
                                            boot,
                                            machine_boot_time(),
                                            record_complete_until(self.folder),
                                            self.noticing};

        self.witness = witness_new(&setup, self.copy, now());
        self.fencing_unread = true;
        self.has_dropped = false;
        self.had_quorum = has_quorum(NULL);
        g_timeout_add(1000, await_peers, NULL);
        tick(NULL);
        repair_soon();
    }
    if (self.witness != NULL && self.group.source == 0 &&
        process_group_join(&self.group, self.group_name) == 0) {
        repair_soon();
    }
    if (self.scheduler == NULL || !ipc_conn_alive(self.scheduler)) {
        ask_for_reasons();
    }
}

/* Patches that were under way when the copy was read are too old for it: one that fits ends the doubt. */
static void cib_changed(cib_t *cib, const char *event, xmlNode *message, void *arg)
{
    int rc = 0;
    const xmlNode *patch = cib_notify_patch(message, &rc);

    if (rc < 0 || patch == NULL || self.copy == NULL) {
        return;
    }
    process_group_dispatch(&self.group);
    self.ids = self.ids != NULL ? self.ids : id_index_new();
    rc = patch_follow(self.copy, patch, self.ids);
    self.copy_in_doubt = rc != 0;
    if (rc == 0) {
        if (self.witness != NULL) {
            witness_see_patch(self.witness, self.copy, self.ids, message, now());
        }
        if (event_number(self.copy, "epoch") != self.named_epoch) {
            see_names();
        }
        if (self.witness == NULL) {
            begin_witness();
        }
        return;
    }
    if (rc != -PCMK_ERR_OLD_DATA) {
        drop_copy();
    }
    repair_soon();
}

static void see_corosync(void)
{
    cmap_handle_t map;
    uint32_t token_ms, consensus_ms;
    char *cluster = NULL;

    if (cmap_initialize(&map) == CS_OK) {
        if (cmap_get_uint32(map, "runtime.config.totem.token", &token_ms) == CS_OK &&
            cmap_get_uint32(map, "runtime.config.totem.consensus", &consensus_ms) == CS_OK) {
            self.noticing = ((long long)token_ms + consensus_ms + 999) / 1000;
        }
        (void)cmap_get_uint32(map, "runtime.votequorum.this_node_id", &self.own_id);
        (void)cmap_get_string(map, "totem.cluster_name", &cluster);
        cmap_finalize(map);
    }
    if (self.exchange == NULL && self.own_id != 0) {
        self.exchange = exchange_new(&record_ops, self.record, cluster, self.own_id, g_random_int());
        record_offer(self.record, self.exchange);
    }
    free(cluster);
    see_names();
}

static void read_cib(void)
{
    xmlNode *copy = NULL;

    if (!cib_connected(self.cib) &&
        (cib_connect(self.cib, CLIENT, CIB_CHANNEL_RO) != 0 || cib_attach(self.cib) != 0 ||
         cib_subscribe(self.cib, CIB_NOTIFY_DIFF, cib_changed, NULL) != 0)) {
        disconnect(self.cib, NULL);
        return;
    }
    if (cib_call(self.cib, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL, CALL_S, &copy) != 0 ||
        copy == NULL) {
        xml_free(copy);
        disconnect(self.cib, NULL);
        return;
    }
    /* the patches between the two copies are lost, so the record has a gap */
    if (self.copy != NULL && (!same_text(xml_get(copy, "num_updates"), xml_get(self.copy, "num_updates")) ||
                              !same_text(xml_get(copy, "epoch"), xml_get(self.copy, "epoch")))) {
        end_witness();
    }
    xml_free(self.copy);
    self.copy = copy;
    self.copy_in_doubt = false;
    see_corosync();
}

static gboolean read_fencing(gpointer unused)
{
    g_autoptr(GPtrArray) history = NULL;

    self.fencing_source = 0;
    if (self.witness != NULL &&
        (stonith_connected(self.fencer) || stonith_connect(self.fencer, CLIENT, false) == 0)) {
        if (stonith_history(self.fencer, ST_OPT_SYNC_CALL, NULL, CALL_S, &history) != 0) {
            stonith_disconnect(self.fencer);
            return G_SOURCE_REMOVE;
        }
        self.fencing_unread = false;
    }
    if (history != NULL && self.witness != NULL) {
        witness_report_requests(self.witness, self.copy, history, local_time_now(), &self.last_asked);
        stonith_history_sort(history);
        process_group_dispatch(&self.group);
        witness_see_fencing(self.witness, self.copy, history, now());
    }
    return G_SOURCE_REMOVE;
}

static void fencing_changed(stonith_client_t *client, const stonith_event_t *event, void *arg)
{
    self.fencing_unread = true;
    if (self.fencing_source == 0) {
        self.fencing_source = g_timeout_add(0, read_fencing, NULL);
    }
    repair_soon(); /* in case the fencer has gone */
}

/* The mark moves only when all before it is on the disk. Any gap begins there. */
static gboolean tick(gpointer unused)
{
    if (self.copy != NULL && self.own_id == 0) {
        see_corosync();
        repair_soon();
    }
    if (self.exchange == NULL) {
        return G_SOURCE_CONTINUE;
    }
    exchange_tick(self.exchange);
    process_group_wake(&self.group);
    take_facts(NULL);
    record_set_ahead(self.record, exchange_ahead(self.exchange, moment_now()));
    bool is_written = exchange_flush(self.exchange) && record_sync(self.record);

    if (is_written && self.has_dropped) {
        end_witness();
        repair_soon();
    } else if (is_written && self.witness != NULL) {
        record_set_complete(self.record, now());
    }
    return G_SOURCE_CONTINUE;
}

/* The socket's folder may be missing until pacemakerd has made it. */
static void start_writer(void)
{
    if (self.takes_facts && self.writer == NULL) {
        self.writer = fact_writer_start(self.folder, FACTS_SOCKET, take_facts);
        if (self.writer == NULL && errno != ENOENT) {
            g_printerr("Cannot receive this node's facts at " FACTS_SOCKET ": %s\n", g_strerror(errno));
            self.takes_facts = false;
        }
    }
}

static gboolean repair(gpointer unused)
{
    self.repair_source = 0;
    start_writer();
    if (self.copy == NULL || self.copy_in_doubt) {
        read_cib();
    }
    if (self.copy == NULL) {
        return G_SOURCE_REMOVE;
    }
    begin_witness();
    if (!stonith_connected(self.fencer_events) && stonith_connect(self.fencer_events, CLIENT, true) == 0) {
        stonith_subscribe(self.fencer_events, ST_NOTIFY_FENCE, true);
        stonith_subscribe(self.fencer_events, ST_NOTIFY_HISTORY, true);
        stonith_subscribe(self.fencer_events, ST_NOTIFY_HISTORY_SYNCED, true);
        self.fencing_unread = true;
    }
    if (self.fencing_unread) {
        fencing_changed(NULL, NULL, NULL);
    }
    if (!stonith_connected(self.fencer_events)) {
        repair_soon();
    }
    return G_SOURCE_REMOVE;
}

static gboolean reader_came(gint listener, GIOCondition condition, gpointer unused)
{
    access_answer(listener, self.folder, self.copy);
    return G_SOURCE_CONTINUE;
}

static gboolean quit(gpointer loop)
{
    g_main_loop_quit(loop);
    return G_SOURCE_CONTINUE;
}

static void serve(int listener)
{
    g_autoptr(GMainLoop) loop = g_main_loop_new(NULL, FALSE);

    self.record = record_new(self.folder);
    self.group =
        (struct process_group){message_came, .members_changed = group_changed, .ring_changed = ring_changed,
                               .next = next_message, .lost = group_lost};
    self.cib = cib_new_daemon();
    self.fencer = stonith_client_new(NULL, NULL);
    self.fencer_events = stonith_client_new(fencing_changed, NULL);
    cib_connect_briefly(self.cib);
    stonith_connect_briefly(self.fencer);
    stonith_connect_briefly(self.fencer_events);
    cib_on_lost(self.cib, disconnect, NULL);
    listener_add(G_PRIORITY_DEFAULT, listener, reader_came, NULL, NULL);
    g_unix_signal_add(SIGTERM, quit, loop);
    g_unix_signal_add(SIGINT, quit, loop);
    g_timeout_add(RECORD_TICK_S * 1000, tick, NULL);
    if (self.takes_facts) {
        alert_service_start(self.folder, &self.copy);
    }
    repair(NULL);
    g_main_loop_run(loop);

    alert_service_stop();
    fact_writer_stop(self.writer);
    settle();
    disconnect(self.cib, NULL);
    exchange_free(self.exchange);
    g_free(self.own);
    g_free(self.group_name);
    cib_free(self.cib);
    stonith_client_free(self.fencer);
    stonith_client_free(self.fencer_events);
    record_free(self.record);
}

int recorder_run(const char *folder, bool is_own)
{
    int lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC), listener;

    if (lock < 0) {
        return -errno;
    }
    listener = flock(lock, LOCK_EX | LOCK_NB) < 0 ? -EBUSY : access_listen(folder);
    if (listener >= 0) {
        self.folder = folder;
        self.takes_facts = is_own;
        self.group_name = is_own ? g_strdup(GROUP) : g_strdup_printf(GROUP "-%08x", g_str_hash(folder));
        serve(listener);
        close(listener);
    }
    close(lock);
    return MIN(listener, 0);
}
