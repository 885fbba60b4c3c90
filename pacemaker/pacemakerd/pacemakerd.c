/* pacemakerd: starts and watches the daemons of a node (messaging.md §6). */
#include "config.h"

#include <errno.h>
#include <glib.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/xml/message.h"
#include "lib/common/command/tool.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/pacemakerd/host.h"
#include "pacemaker/pacemakerd/keepalive.h"
#include "pacemaker/pacemakerd/launcher.h"
#include "pacemaker/pacemakerd/service.h"
#include "lib/common/daemon/local_time.h"

#define DAEMON_NAME "pacemakerd"
#define MAP_TRIES 5
#define ADOPT_ROUNDS 4
#define ADOPT_PAUSE_US 250000

static struct {
    GMainLoop *loop;
    launcher_t *launcher;
    guint stop_timer, reconnect_timer;
    bool reconnect_failed;           /* logged once for each loss of corosync */
    crm_exit_t status;
} self;

/* ---- effects of the supervision ---- */

static void child_ended(pid_t pid, int status, int signo, bool timed_out, void *arg)
{
    launcher_child_ended(self.launcher, pid, status, signo);
}

static void adopted_ended(pid_t pid)
{
    launcher_adopted_ended(self.launcher, pid);
}

static pid_t start_child(void *arg, unsigned child)
{
    bool leaving = launcher_state(self.launcher) == LAUNCHER_SHUTTING_DOWN;

    env_option_set("leaving", leaving ? "true" : NULL);
    pid_t pid = host_start_child(child);

    if (pid > 0) {
        child_watch(pid, 0, false, child_defs[child].name, child_ended, NULL);
    }
    return pid;
}

static enum check_result check_child(void *arg, unsigned child, pid_t *pid)
{
    return host_check_child(child, pid);
}

static struct activity child_activity(void *arg, unsigned child)
{
    return host_child_activity(child);
}

static void kill_child(void *arg, unsigned child, pid_t pid, int signum)
{
    host_signal_child(child, signum);
}

static bool cluster_up(void *arg)
{
    return host_cluster_up();
}

static gboolean stop_expired(gpointer data)
{
    self.stop_timer = 0;
    launcher_stop_expired(self.launcher);
    return G_SOURCE_REMOVE;
}

static void arm_stop(void *arg, unsigned ms)
{
    if (self.stop_timer != 0) {
        g_source_remove(self.stop_timer);
        self.stop_timer = 0;
    }
    if (ms > 0) {
        self.stop_timer = g_timeout_add(ms, stop_expired, NULL);
    }
}

static void report(void *arg, enum fact_kind kind, int number, const char *daemon)
{
    fact_report(kind, 0, number, daemon);
}

static void panic_for(const char *cause)
{
    fact_report(FACT_PANIC, 0, 0, cause);
    node_panic(cause);
}

static void panic(void *arg)
{
    panic_for("a failed daemon");
}

/* An operator may want logs to reach the disk before the next reboot. */
static void shutdown_delay(void)
{
    int64_t delay_ms = msec_parse(env_option("shutdown_delay"));

    if (delay_ms > 0) {
        struct timespec delay = {.tv_sec = (time_t)(delay_ms / 1000), .tv_nsec = delay_ms % 1000 * 1000000};

        sync();
        nanosleep(&delay, NULL);
    }
}

static void down(void *arg, bool fatal)
{
    keepalive_send(0);               /* what follows can block for long */
    self.status = fatal ? CRM_EX_FATAL : CRM_EX_OK;
    if (fatal) {
        log_notice("Shutting down and staying down after fatal error");
        host_untrack_corosync();
        host_stop_corosync();
    } else {
        shutdown_delay();
    }
    if (fatal || !service_wait_for_sbd()) {
        g_main_loop_quit(self.loop);
    }
}

static long long now(void *arg)
{
    return epoch_seconds();
}

/* ---- events ---- */

static gboolean tick(gpointer data)
{
    launcher_tick(self.launcher);
    return G_SOURCE_CONTINUE;
}

static gboolean keep_alive(gpointer data)
{
    keepalive_send(launcher_hang_limit_s(self.launcher));
    return G_SOURCE_CONTINUE;
}

static void corosync_lost(void);

static gboolean reconnect(gpointer data)
{
    if (launcher_state(self.launcher) == LAUNCHER_DOWN) {
        self.reconnect_timer = 0;
        return G_SOURCE_REMOVE;
    }
    if (host_configure_from_map(1) < 0 || host_track_corosync(corosync_lost, false) < 0) {
        if (!self.reconnect_failed) {
            log_crit("Could not connect to Corosync CFG: CS_ERR_LIBRARY");
        }
        self.reconnect_failed = true;
        return G_SOURCE_CONTINUE;
    }
    log_notice("Reconnected to corosync");
    self.reconnect_timer = 0;
    self.reconnect_failed = false;
    /* the node was away: its daemons begin a new life, but its services have run on */
    env_option_set("respawned", "false");
    launcher_cluster_restored(self.launcher);
    env_option_set("respawned", "true");
    return G_SOURCE_REMOVE;
}

static void corosync_lost(void)
{
    if (launcher_state(self.launcher) != LAUNCHER_DOWN && self.reconnect_timer == 0) {
        self.reconnect_timer = g_timeout_add_seconds(1, reconnect, NULL);
    }
}

static void start_children(void)
{
    launcher_start(self.launcher);
    env_option_set("respawned", "true");
}

static void shut_down(void)
{
    keepalive_send(0);
    launcher_shut_down(self.launcher);
}

static void sbd_read_down(void)
{
    g_main_loop_quit(self.loop);
}

static void on_terminate(int signum)
{
    shut_down();
}

static void on_quit(int signum)
{
    panic_for("signal SIGQUIT");
}

/* ---- start ---- */

#define SHUTDOWN_WAIT_MINUTES 30

struct options {
    struct tool_args common;
    gboolean features, foreground, shutdown, standby;
    char *pid_file;
};

static const char notes[] =
    "Examples:\n"
    "\n"
    "  pacemakerd --features   what this build can do\n"
    "  pacemakerd --shutdown   stop the cluster on this node\n";

static crm_exit_t parse(struct options *options, int argc, char **argv)
{
    const GOptionEntry entries[] = {
        {"features", 'F', 0, G_OPTION_ARG_NONE, &options->features,
         "Print the version, the feature set and the features of this build", NULL},
        {"foreground", 'f', 0, G_OPTION_ARG_NONE, &options->foreground,
         "Has no effect: pacemakerd never detaches", NULL},
        {"pid-file", 'p', 0, G_OPTION_ARG_STRING, &options->pid_file,
         "Has no effect: no such file is written", "FILE"},
        {"shutdown", 'S', 0, G_OPTION_ARG_NONE, &options->shutdown,
         "Make the running pacemakerd stop this node's resources and daemons, and wait for that", NULL},
        {"standby", 's', 0, G_OPTION_ARG_NONE, &options->standby,
         "Join the cluster in standby, so that no resource starts here", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    GOptionContext *context =
        tool_context(&options->common, "text,xml", NULL,
                     "pacemakerd - starts the resource manager's daemons and restarts those that fail",
                     0);
    g_option_context_set_description(context, notes);
    tool_add_group(context, "main", NULL, NULL, entries);

    crm_exit_t rc = tool_parse(context, &options->common, argc, argv, "p", NULL);

    g_option_context_free(context);
    return rc;
}

/* The running instance acknowledges the request of any user, but ignores that of an unprivileged one. */
static bool is_obeyed(void)
{
    return geteuid() == 0 || strcmp(g_get_user_name(), DAEMON_USER) == 0;
}

/* The running instance closes its connections when it ends. */
static int wait_for_end(ipc_conn_t *conn)
{
    const gint64 limit = g_get_monotonic_time() + SHUTDOWN_WAIT_MINUTES * G_TIME_SPAN_MINUTE;
    struct pollfd input = {.fd = ipc_conn_fd(conn), .events = POLLIN};

    while (ipc_conn_dispatch(conn) != -ENOTCONN && ipc_conn_alive(conn)) {
        if (g_get_monotonic_time() >= limit) {
            return -ETIME;
        }
        poll(&input, 1, 1000);
    }
    return 0;
}

/* -S: ask the running instance to stop, and wait until it has. */
static crm_exit_t stop_running(output_t *out)
{
    int rc = 0;
    ipc_conn_t *conn = ipc_connect("pacemakerd", 0, NULL, NULL, &rc);
    bool connected = conn != NULL;
    char uuid[16];

    snprintf(uuid, sizeof(uuid), "%d", (int)getpid());
    if (connected) {
        XML_AUTO xmlNode *request = message_request("quit", NULL, NULL, SYS_PACEMAKERD, DAEMON_NAME, uuid);
        XML_AUTO xmlNode *ack = NULL;

        rc = ipc_call(conn, request, 0, IPC_PATIENCE_MS, &ack);
        if (rc >= 0) {
            rc = is_obeyed() ? wait_for_end(conn) : -EACCES;
        }
        ipc_disconnect(conn);
    }
    if (rc == -ETIME) {
        out_err(out, "Pacemaker is still shutting down after %d minutes", SHUTDOWN_WAIT_MINUTES);
    } else if (rc < 0) {
        out_err(out, "Could not request shutdown of existing Pacemaker instance: %s", pcmk_strerror(rc));
    }
    return connected ? pcmk_rc_to_exit(rc) : CRM_EX_DISCONNECT;
}

/* What is done instead of running; true when there was something. */
static bool only_asked(const struct options *options, crm_exit_t *status)
{
    if (!options->features && !options->common.version && !options->shutdown) {
        return false;
    }
    output_t *out = tool_output(&options->common, "text,xml");

    *status = CRM_EX_OK;
    if (options->shutdown) {
        *status = stop_running(out);
    } else {
        out_version(out, options->features);
    }
    output_finish(out, *status, true);
    output_free(out);
    return true;
}

static void prepare_environment(const struct options *options)
{
    setenv("LC_ALL", "C", 1);
    setenv("OCF_OUTPUT_FORMAT", "text", 1);         /* the daemons hand it on to the agents */
    env_option_set("mcp", "true");
    if (options->standby) {
        env_option_set("node_start_state", "standby");
    }
}

static crm_exit_t connect_corosync(void)
{
    if (host_configure_from_map(MAP_TRIES) < 0) {
        log_crit("Could not connect to corosync: is it running?");
        return CRM_EX_UNAVAILABLE;
    }
    env_option_set("cluster_type", "corosync");
    env_option_set("quorum_type", "corosync");
    return CRM_EX_OK;
}

/* Daemons of an earlier instance may be starting or respawning each other still: look again after finding
 * one. */
static crm_exit_t adopt(void)
{
    int found = 1;

    for (unsigned round = 0; round < ADOPT_ROUNDS && found > 0; round++) {
        if (round > 0) {
            usleep(ADOPT_PAUSE_US);
        }
        found = launcher_adopt(self.launcher);
    }
    return found < 0 ? CRM_EX_CANTCREAT : CRM_EX_OK;
}

static crm_exit_t start(void)
{
    static const launcher_ops_t ops = {
        .start = start_child,
        .check = check_child,
        .kill = kill_child,
        .cluster_up = cluster_up,
        .arm_stop = arm_stop,
        .panic = panic,
        .down = down,
        .now = now,
        .activity = child_activity,
        .report = report,
    };
    static const service_ops_t service_ops = {
        .start = start_children, .shut_down = shut_down, .sbd_done = sbd_read_down};
    crm_exit_t rc = connect_corosync();

    if (rc != CRM_EX_OK) {
        return rc;
    }
    host_raise_core_limit();
    if (host_make_dirs() < 0) {
        return CRM_EX_NOUSER;
    }
    self.launcher = launcher_new(env_option_enabled(NULL, "fail_fast"), &ops, NULL);
    if (service_start(self.launcher, &service_ops) < 0) {
        return CRM_EX_OSERR;
    }
    /* after a signal, the main loop stops what an earlier instance has left */
    if (host_track_corosync(corosync_lost, true) < 0 && mainloop_pause(0)) {
        log_crit("Could not connect to corosync's configuration service");
        return CRM_EX_PROTOCOL;
    }
    setenv("PCMK_watchdog", sbd_pid() > 0 ? "true" : "false", 1);
    host_watch_adopted(adopted_ended);
    return adopt();
}

static crm_exit_t run(void)
{
    /* whoever tells us to end early on means the daemons of an instance before us, too */
    mainloop_add_signal(SIGTERM, on_terminate);
    mainloop_add_signal(SIGINT, on_terminate);
    mainloop_add_signal(SIGQUIT, on_quit);
    signal(SIGHUP, SIG_IGN);

    crm_exit_t rc = start();

    if (rc != CRM_EX_OK) {
        return rc;
    }
    g_timeout_add_seconds(1, tick, NULL);
    g_timeout_add_seconds(KEEPALIVE_INTERVAL_S, keep_alive, NULL);
    keep_alive(NULL);
    if (service_syncs_with_sbd()) {
        launcher_wait_ping(self.launcher);
    } else if (mainloop_pause(0)) {
        start_children();
    }
    log_notice("Pacemaker daemon successfully started and accepting connections");
    g_main_loop_run(self.loop);
    return self.status;
}

int main(int argc, char **argv)
{
    struct options options = {.common = {.is_daemon = true}};
    crm_exit_t rc = parse(&options, argc, argv);

    if (rc != CRM_EX_OK || only_asked(&options, &rc)) {
        tool_args_clear(&options.common);
        g_free(options.pid_file);
        return (int)rc;
    }
    prepare_environment(&options);
    daemon_log_init(DAEMON_NAME, options.common.verbosity);
    message_set_clock(epoch_seconds);
    log_notice("Starting Pacemaker " PACEMAKER_VERSION);
    if (ipc_is_served("pacemakerd")) {
        log_crit("Aborting start-up because another Pacemaker instance is active");
        daemon_exit(CRM_EX_FATAL);
    }
    self.loop = g_main_loop_new(NULL, FALSE);
    rc = run();
    service_stop();
    host_untrack_corosync();
    launcher_free(self.launcher);
    g_main_loop_unref(self.loop);
    tool_args_clear(&options.common);
    g_free(options.pid_file);
    daemon_exit(rc);
}
