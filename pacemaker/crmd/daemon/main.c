/* pacemaker-controld: the daemon around the controller's core (controller.md §0.1). */
#include "config.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include "lib/identity/identity.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/command/daemon_args.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/score.h"
#include "lib/common/command/tool.h"
#include "lib/common/places.h"
#include "pacemaker/crmd/daemon/shell.h"
#include "lib/services/proc.h"
#include "lib/common/daemon/local_time.h"

static struct shell shell;

static void print_metadata(void)
{
    size_t n;
    g_autofree struct option_def *defs = cluster_options_listed(OPTION_CONTROLLER, &n);

    option_metadata_print("pacemaker-controld", "Options for elections, joining, load and fencing",
                          "The controller reads these options from the CIB's section crm_config.", defs, n);
}

static void print_version(void)
{
    out_info(daemon_output(), "CRM Version: %s (%s)", PACEMAKER_VERSION, quorate_build);
}

static void on_sigterm(int signum)
{
    (void)signum;
    crmd_shutdown_signal(shell.core);
}

static int positive_option(const char *name)
{
    const char *text = env_option(name);
    long long value = text ? int_parse(text, 0) : 0;

    return value > 0 && value <= INT32_MAX ? (int)value : 0;
}

static void create_core(void)
{
    static char dc_version[128];
    struct crmd_ops ops = {0};
    struct crmd_settings settings = {
        .dc_version = dc_version,
        .node_start_state = env_option("node_start_state"),
        .node_action_limit = env_option("node_action_limit"),
        .cib_timeout_s = (unsigned)positive_option("cib_timeout"),
        .cores = (unsigned)sysconf(_SC_NPROCESSORS_ONLN),
        .pid = (int)getpid(),
        .lead_newer = bool_parse(env_option("lead_newer")) == 1,
        .first_life = bool_parse(env_option("respawned")) != 1,
        .follows_corosync = bool_parse(env_option("respawned")) == 0,
        .leaving = bool_parse(env_option("leaving")) == 1,
    };

    snprintf(dc_version, sizeof(dc_version), "%s-%s", PACEMAKER_VERSION, quorate_build);
    settings.cib_timeout_s = settings.cib_timeout_s < 30 ? 30 : settings.cib_timeout_s;
    settings.cores = settings.cores < 1 ? 1 : settings.cores;
    shell_host_ops(&ops);
    shell_cluster_ops(&ops);
    shell_cib_ops(&ops);
    shell_ipc_ops(&ops);
    shell_exec_ops(&ops);
    shell_fencer_ops(&ops);
    shell_remote_ops(&ops);
    shell.timers = g_hash_table_new(g_direct_hash, g_direct_equal);
    shell.remotes = shell_remotes_new();
    shell.proxies = shell_proxies_new();
    shell.agents = shell_agents_new();
    shell.peers = peers_new(false, NULL);
    shell.core = crmd_new(&settings, shell.peers, &ops, &shell);
}

static void destroy_all(void)
{
    shell_fencer_free(&shell);
    shell_ipc_free(&shell);
    shell_exec_free(&shell);
    if (shell.cluster) {
        cluster_disconnect(shell.cluster);
    }
    shell_cib_free(&shell);
    crmd_free(shell.core);
    g_hash_table_destroy(shell.remotes);
    g_hash_table_destroy(shell.proxies);
    g_hash_table_destroy(shell.agents);
    peers_free(shell.peers);
    shell_host_free(&shell);
    g_main_loop_unref(shell.loop);
}

int main(int argc, char **argv)
{
    static const struct daemon_command commands[] = {
        {"metadata", print_metadata}, {"version", print_version}, {NULL, NULL}};
    static const char summary[] = "pacemaker-controld - coordinates the cluster's actions";
    unsigned verbosity = daemon_parse(argc, argv, summary, NULL, commands);

    daemon_log_init("pacemaker-controld", verbosity);
    proc_raise_descriptor_limit();      /* one for each remote node, and for each of their clients */
    log_notice("Starting Pacemaker controller");
    if (ipc_is_served("crmd")) {
        log_crit("Aborting start-up because another controller instance is already active");
        daemon_exit(CRM_EX_OK);
    }
    message_set_clock(epoch_seconds);
    setenv("OCF_OUTPUT_FORMAT", "log", 1);          /* for agents that we ask for their metadata */
    signal(SIGPIPE, SIG_IGN);
    process_merge_freed_memory();
    shell.loop = g_main_loop_new(NULL, FALSE);
    create_core();
    mainloop_add_signal(SIGTERM, on_sigterm);
    crmd_start(shell.core);
    g_main_loop_run(shell.loop);
    destroy_all();
    log_info("[pacemaker-controld] stopped (%d)", shell.exit_status);
    daemon_exit((crm_exit_t)shell.exit_status);
}
