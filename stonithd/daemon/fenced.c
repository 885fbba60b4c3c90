/* pacemaker-fenced: the process, its connection to the cluster, and its clocks (fencer.md §1). */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <signal.h>
#include <unistd.h>

#include "lib/cluster/cluster.h"
#include "lib/common/command/tool.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/daemon/fenced_options.h"

#define TIMER_MAX_S 2000000u

fenced_t fenced;

static GMainLoop *mainloop;
static int exit_status;
static bool uses_cluster, uses_cib;
static cluster_t *connection; /* NULL when stand-alone */
static peers_t *known_peers;

void fenced_quit(int status)
{
    exit_status = status;
    fenced.stopping = true;
    if (g_main_loop_is_running(mainloop)) {
        g_main_loop_quit(mainloop);
    } else {
        daemon_exit((crm_exit_t)status);
    }
}

/* ---- effects ---- */

static void send_to_peer(void *arg, const char *node, const xmlNode *msg)
{
    if (connection == NULL) {
        log_debug("No cluster to send %s to", fence_message_name(msg));
        return;
    }
    const peer_t *to = node != NULL ? peers_find(known_peers, 0, node) : NULL;
    if (node != NULL && to == NULL) {
        log_warn("Cannot send %s to %s: unknown node", fence_message_name(msg), node);
        return;
    }
    int rc = cluster_send(connection, to, CMSG_STONITH_NG, msg);
    if (rc < 0) {
        log_err("Cannot send %s to %s: %s", fence_message_name(msg), node != NULL ? node : "all",
                pcmk_strerror(rc));
    }
}

static gboolean on_timer(gpointer timer)
{
    fencer_on_timer(timer);
    return G_SOURCE_REMOVE;
}

static uint64_t arm(void *arg, fencer_timer_t *timer, unsigned seconds)
{
    const int after_the_ring = G_PRIORITY_DEFAULT + 1;

    return g_timeout_add_full(after_the_ring, MIN(seconds, TIMER_MAX_S) * 1000, on_timer, timer, NULL);
}

static void disarm(void *arg, uint64_t handle)
{
    g_source_remove((guint)handle);
}

static int64_t wall_us(void *arg)
{
    return g_get_real_time();
}

static int64_t monotonic_us(void *arg)
{
    return g_get_monotonic_time();
}

static void new_uuid(void *arg, char out[37])
{
    uuid_text(out);
}

static unsigned random_below(void *arg, unsigned limit)
{
    return (unsigned)g_random_int_range(0, (gint32)limit);
}

static long long own_sbd_ms(void *arg)
{
    return sbd_configured_ms();
}

static void reset_self(void *arg)
{
    node_reset("its fencing by watchdog");
}

static const char *boot_id(void *arg)
{
    static char *id;

    if (id == NULL && g_file_get_contents("/proc/sys/kernel/random/boot_id", &id, NULL, NULL)) {
        g_strchomp(id);
    }
    return id;
}

static bool runs_pacemaker(void *arg, uint32_t id)
{
    return !cluster_group_lacks(connection, "cib", id);
}

static const fencer_effects_t effects = {
    .send = send_to_peer,
    .reply = fenced_reply,
    .notify = fenced_notify,
    .arm = arm,
    .disarm = disarm,
    .wall_us = wall_us,
    .monotonic_us = monotonic_us,
    .uuid = new_uuid,
    .random_below = random_below,
    .agent_exists = fenced_agent_exists,
    .read_metadata = fenced_read_metadata,
    .load_secrets = fenced_load_secrets,
    .run_agent = fenced_run_agent,
    .await_cib = fenced_await_cib,
    .own_sbd_ms = own_sbd_ms,
    .reset_self = reset_self,
    .boot_id = boot_id,
    .runs_pacemaker = runs_pacemaker,
};

/* ---- peers ---- */

static void on_peer_message(cluster_t *cluster, peer_t *from, xmlNode *msg, void *arg)
{
    fencer_on_message(fenced.fencer, from, msg);
}

static void on_cluster_lost(cluster_t *cluster, void *arg)
{
    if (!fenced.stopping) {
        log_crit("Lost connection to cluster layer, shutting down");
        fenced_quit(CRM_EX_OK);
    }
}

static void on_ring(cluster_t *cluster, const uint32_t *ids, const char *const *names, size_t count,
                    void *arg)
{
    fencer_on_ring(fenced.fencer, ids, names, count);
}

static const cluster_ops_t cluster_ops = {
    .message = on_peer_message, .lost = on_cluster_lost, .ring = on_ring};

static void on_peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                            uint32_t old_processes, void *arg)
{
    if (fenced.fencer != NULL) {
        fencer_on_peer_change(fenced.fencer, what, peer, old_processes);
    }
}

/* ---- process ---- */

static void on_sigterm(int signum)
{
    fenced_quit(CRM_EX_OK);
}

static unsigned parse_options(int argc, char **argv)
{
    static const struct daemon_command commands[] = {{"metadata", fenced_print_metadata}, {NULL, NULL}};
    static gboolean stand_alone, without_cib, without_cluster;
    static const GOptionEntry options[] = {
        {"stand-alone", 's', 0, G_OPTION_ARG_NONE, &stand_alone,
         "Without the CIB, and without a cluster unless Corosync runs; for tests", NULL},
        {"stand-alone-w-cpg", 'c', 0, G_OPTION_ARG_NONE, &without_cib, "Without the CIB, for tests", NULL},
        {"without-cluster", 0, 0, G_OPTION_ARG_NONE, &without_cluster,
         "Without the CIB and without a cluster, for tests", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    unsigned verbosity = daemon_parse(
        argc, argv, FENCED_NAME " - fences nodes for the cluster, which starts it", options, commands);

    /* With -s, Pacemaker 3.0 needs Corosync and Pacemaker 2.1.5 does without it. */
    uses_cluster = !without_cluster && (!stand_alone || cluster_is_running());
    uses_cib = !without_cib && !stand_alone && !without_cluster;
    return verbosity;
}

static void join_cluster(void)
{
    int rc = 0;

    known_peers = peers_new(true, NULL);
    peers_on_change(known_peers, on_peer_changed, NULL);
    connection = cluster_connect("stonith-ng", known_peers, &cluster_ops, NULL, &rc);
    if (connection == NULL) {
        log_crit("Cannot sign in to the cluster: %s", pcmk_strerror(rc));
        daemon_exit(daemon_start_status(rc));
    }
}

static void start_serving(void)
{
    if (uses_cluster) {
        join_cluster();
    }
    const char *name = uses_cluster ? cluster_local_name(connection) : "localhost";

    fenced.fencer = fencer_new(name, (int)getpid(), known_peers, &effects, NULL);
    int rc = fenced_clients_start();

    if (rc != 0) {
        log_crit("Could not create IPC server 'stonith-ng': %s", pcmk_strerror(rc));
        daemon_exit(daemon_start_status(rc));
    }
    if (uses_cib && fenced_cib_start() < 0) {
        daemon_exit(CRM_EX_OK); /* to be started again, when the CIB is there */
    }
}

static void stop_serving(void)
{
    fenced.stopping = true;
    fenced_cib_stop();
    if (connection != NULL) {
        cluster_disconnect(connection);
        connection = NULL;
    }
    fencer_free(fenced.fencer);
    fenced.fencer = NULL;
    xml_free(fenced.cib);
    fenced_agents_stop();
    fenced_clients_stop();
    if (known_peers != NULL) {
        peers_free(known_peers);
    }
    g_main_loop_unref(mainloop);
}

int main(int argc, char **argv)
{
    unsigned verbosity = parse_options(argc, argv);

    daemon_log_init(FENCED_NAME, verbosity);
    log_notice("Starting Pacemaker fencer");
    if (ipc_is_served("stonith-ng")) {
        log_crit("Aborting start-up: a fencer instance is already active");
        daemon_exit(CRM_EX_OK);
    }
    mainloop = g_main_loop_new(NULL, FALSE);
    mainloop_add_signal(SIGTERM, on_sigterm);
    start_serving();
    log_notice("Pacemaker fencer successfully started and accepting connections");
    g_main_loop_run(mainloop);
    log_notice("Stopping Pacemaker fencer");
    stop_serving();
    daemon_exit((crm_exit_t)exit_status);
}
