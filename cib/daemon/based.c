/* pacemaker-based: the daemon that keeps the cluster's configuration and status. Start, signals, end. */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>
#include "cib/document/acl.h"
#include "cib/document/env.h"
#include "cib/document/ops.h"
#include "cib/schema/schema.h"
#include "cib/document/store.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/log.h"
#include "lib/common/command/tool.h"
#include "lib/common/results.h"

/* Seconds to wait for leave when the daemon stops. */
#define LEAVE_TIMEOUT 10u
/* So long a start waits for the others. */
#define COPY_TIMEOUT_MS 2000u

struct based based;

/* ---- core operations that belong to the process ---- */

static gboolean digest_timer_fired(gpointer data)
{
    (void)data;
    based.digest_timer = 0;
    cib_core_digest_timer(based.core);
    return G_SOURCE_REMOVE;
}

static void arm_digest_timer(void *arg, unsigned ms)
{
    (void)arg;
    if (based.digest_timer != 0) {
        g_source_remove(based.digest_timer);
    }
    based.digest_timer = g_timeout_add(ms, digest_timer_fired, NULL);
}

static gboolean timer_fired(gpointer data)
{
    guint *timer = data;

    *timer = 0;
    cib_core_timer(based.core, (enum cib_timer)(timer - based.timers));
    return G_SOURCE_REMOVE;
}

static void arm_timer(void *arg, enum cib_timer timer, unsigned ms)
{
    (void)arg;
    g_clear_handle_id(&based.timers[timer], g_source_remove);
    based.timers[timer] = g_timeout_add(ms, timer_fired, &based.timers[timer]);
}

static void options_changed(void *arg)
{
    (void)arg;
    g_free(based.ipc_limit);
    based.ipc_limit = g_strdup(cib_env_option(&based.env, cib_core_cib(based.core), "cluster-ipc-limit"));
    if (!based.alone) {
        based_files_follow_acls(acl_is_enabled(&based.env, cib_core_cib(based.core)));
    }
}

static void may_leave(void *arg)
{
    (void)arg;
    log_info("A peer acknowledged the shutdown");
    based_stop(CRM_EX_OK);
}

/* From the kernel each time: a virtual machine that is restored with its memory would repeat a sequence. */
static uint64_t draw(void *arg)
{
    uint64_t number = 0;

    (void)arg;
    if (getrandom(&number, sizeof(number), GRND_NONBLOCK) != (ssize_t)sizeof(number)) {
        number = (uint64_t)g_random_int() << 32 ^ (uint64_t)g_get_real_time();
    }
    return number;
}

static const struct cib_core_ops core_ops = {
    .reply = based_reply,
    .send = based_send,
    .notify = based_notify,
    .write = based_disk_write,
    .keep_replaced = based_disk_keep_replaced,
    .arm_digest_timer = arm_digest_timer,
    .arm_timer = arm_timer,
    .votes = based_votes,
    .random = draw,
    .options_changed = options_changed,
    .may_leave = may_leave,
};

/* ---- stopping ---- */

void based_stop(crm_exit_t status)
{
    based.exit_status = status;
    g_main_loop_quit(based.loop);
}

static gboolean leave_timed_out(gpointer data)
{
    (void)data;
    based.leave_timer = 0;
    log_err("No peer acknowledged the shutdown: exiting now");
    based_stop(CRM_EX_ERROR);
    return G_SOURCE_REMOVE;
}

static void terminate(int signum)
{
    (void)signum;
    if (based.stopping) {
        return;
    }
    log_info("Shutting down");
    based.stopping = true;
    based_ipc_stop_accepting();
    based_ipc_disconnect_all();
    based_remote_stop();
    if (based.alone || peers_active_count(based.peers) < 2 || cib_core_leave(based.core) != 0) {
        based_stop(CRM_EX_OK);
        return;
    }
    based.leave_timer = g_timeout_add_seconds(LEAVE_TIMEOUT, leave_timed_out, NULL);
}

static void write_now(int signum)
{
    (void)signum;
    based_disk_write(NULL);
}

/* ---- starting ---- */

static void print_metadata(void)
{
    size_t n;
    g_autofree struct option_def *defs = cluster_options_listed(OPTION_CIB_MANAGER, &n);

    option_metadata_print("pacemaker-based", "Options for access to the CIB",
                          "The CIB manager reads these options from the section crm_config.", defs, n);
}

static unsigned parse_options(int argc, char **argv)
{
    static const struct daemon_command commands[] = {{"metadata", print_metadata}, {NULL, NULL}};
    static gboolean alone, written;
    static char *dir;
    const GOptionEntry options[] = {
        {"stand-alone", 's', 0, G_OPTION_ARG_NONE, &alone, "Run without a cluster", NULL},
        {"disk-writes", 'w', 0, G_OPTION_ARG_NONE, &written, "Write changes to disk (the default)", NULL},
        {"cib-root", 'r', 0, G_OPTION_ARG_FILENAME, &dir,
         "Keep the configuration in DIR instead of " CIB_DIR, "DIR"},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    static const char summary[] = "pacemaker-based - keeps the cluster's configuration and status";
    unsigned verbosity = daemon_parse(argc, argv, summary, options, commands);

    based.alone = alone;
    based.dir = dir != NULL ? dir : CIB_DIR;
    return verbosity;
}

static void remove_timers(void)
{
    for (int i = 0; i < CIB_TIMERS; i++) {
        g_clear_handle_id(&based.timers[i], g_source_remove);
    }
    if (based.digest_timer != 0) {
        g_source_remove(based.digest_timer);
    }
    if (based.leave_timer != 0) {
        g_source_remove(based.leave_timer);
    }
    if (based.serve_timer != 0) {
        g_source_remove(based.serve_timer);
    }
}

static void clean_up(void)
{
    remove_timers();
    based_remote_stop();
    based_ipc_free();
    based_disk_finish();
    if (based.cluster != NULL) {
        cluster_disconnect(based.cluster);
    }
    peers_free(based.peers);
    cib_core_free(based.core);
    based_votes_finish();
    g_main_loop_unref(based.loop);
    g_free(based.node_name);
    g_free(based.ipc_limit);
    schema_cleanup();
}

/* The core with the configuration from disk. */
static bool start_core(void)
{
    int status;
    xmlNode *cib = based_disk_load(&status);
    g_autofree char *stamp = store_stamp(based.dir);

    if (cib == NULL) {
        return false;
    }
    based.core = cib_core_new(based.node_name, &core_ops, NULL, &based.env, cib, status);
    cib_core_set_stamp(based.core, stamp);
    cib_core_set_alone(based.core, based.alone);
    options_changed(NULL);
    based_disk_write(NULL);
    return true;
}

static void serve(void)
{
    int rc = based_ipc_start();

    if (based.serve_timer != 0) {
        g_source_remove(based.serve_timer);
        based.serve_timer = 0;
    }
    if (rc != 0) {
        daemon_exit(daemon_start_status(rc));
    }
    based.serving = true;
    based_remote_start(cib_core_cib(based.core));
    log_notice("The CIB daemon has started%s", based.alone ? " stand-alone" : "");
    log_notice("Pacemaker CIB manager successfully started and accepting connections"); /* for log scanners */
}

void based_serve_if_current(void)
{
    const peer_t *self = peers_find(based.peers, cluster_local_id(based.cluster), NULL);

    if (!based.serving && !based.stopping && peer_active(self) && !cib_core_awaits_copy(based.core)) {
        serve();
    }
}

static gboolean serve_anyway(gpointer data)
{
    (void)data;
    based.serve_timer = 0;
    if (!based.stopping) {
        log_warn("Starting with the configuration from disk: no other node has offered one");
        serve();
    }
    return G_SOURCE_REMOVE;
}

static void start(void)
{
    cib_env_init(&based.env, false);
    based.env.only_sends_output = true;
    based.env.unreadable_schema = sbd_unreadable_schema;
    based.peers = peers_new(true, NULL);
    int rc = based.alone ? 0 : based_peers_start();

    if (rc != 0) {
        daemon_exit(daemon_start_status(rc));
    }
    based.node_name = g_strdup(based.alone ? g_get_host_name() : cluster_local_name(based.cluster));
    if (!start_core()) {
        daemon_exit(CRM_EX_FATAL);      /* a restart would find the same files */
    }
    if (based.alone) {
        serve();
    } else {
        based.serve_timer = g_timeout_add(COPY_TIMEOUT_MS, serve_anyway, NULL);
    }
}

int main(int argc, char **argv)
{
    daemon_log_init("pacemaker-based", parse_options(argc, argv));
    if (ipc_is_served("cib_ro")) {
        log_crit("The CIB daemon is already running");
        daemon_exit(CRM_EX_OK);
    }
    if (access(based.dir, R_OK | X_OK) != 0) {      /* a write that fails is reported, and tried again */
        log_crit("Could not use directory %s: %s", based.dir, strerror(errno));
        daemon_exit(CRM_EX_FATAL);
    }
    log_notice("Starting Pacemaker CIB manager");
    process_merge_freed_memory();
    based.loop = g_main_loop_new(NULL, FALSE);
    mainloop_add_signal(SIGTERM, terminate);
    mainloop_add_signal(SIGINT, terminate);
    mainloop_add_signal(SIGPIPE, write_now);
    start();
    g_main_loop_run(based.loop);
    clean_up();
    daemon_exit(based.exit_status);
}
