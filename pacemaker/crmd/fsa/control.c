/* The controller's life: creation, connections at start, orderly shutdown, exit.
 */
#include "pacemaker/crmd/fsa/fsa_private.h"

#define MAX_CIB_ATTEMPTS 30u
#define MAX_LRM_ATTEMPTS 30u

crmd_t *crmd_new(const struct crmd_settings *settings, peers_t *peers, const struct crmd_ops *ops, void *arg)
{
    struct crmd *c = g_new0(struct crmd, 1);

    c->settings = *settings;
    c->settings.node_start_state = g_strdup(settings->node_start_state);
    c->peers = peers;
    c->ops = *ops;
    c->arg = arg;
    c->started_ms = ops->mono_ms(arg);
    c->state = S_STARTING;
    c->queue = g_queue_new();
    fsa_timers_init(c);
    c->members = membership_new();
    lrm_init(c, relay_answer);
    watchdog_init(c, claims_by_node, remote_host_of);
    remote_init(c);
    te_init(c);
    c->join = join_new();
    c->machine = g_new0(struct machine, 1);
    peers_on_change(peers, peer_changed, c);
    return c;
}

void crmd_free(crmd_t *c)
{
    if (c == NULL) {
        return;
    }
    c->stopped = true;
    peers_on_change(c->peers, NULL, NULL);
    cib_calls_clear(c);
    remote_clear(c);
    watchdog_clear(c);
    lrm_clear(c);
    g_free(c->machine);
    join_free(c->join);
    te_clear(c);
    membership_free(c->members);
    fsa_clear(c);
    g_queue_free(c->queue);
    g_clear_pointer(&c->options, g_hash_table_destroy);
    fsa_timers_clear(c);
    g_free((char *)c->settings.node_start_state);
    g_free(c->name);
    g_free(c->uuid);
    g_free(c->dc);
    g_free(c->dc_version);
    g_free(c->dialect);
    g_free(c);
}

void crmd_start(crmd_t *c)
{
    fsa_append(c, C_STARTUP, I_STARTUP, NULL, __func__);
    wishes_renew(c);
    if (c->settings.leaving) {
        shut_down_with_launcher(c);
    }
}

/* ---- start ---- */

void act_startup(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    c->machine->wait_count = 0;
}

/* Try again in two seconds, or give up. */
static void retry_or_fail(struct crmd *c, const struct fsa_entry *entry, uint64_t action, unsigned limit,
                          const char *what)
{
    if (++c->machine->wait_count < limit) {
        log_warn("Could not connect to the %s %u times, will retry", what, c->machine->wait_count);
        fsa_timer_run(c, CRMD_TIMER_WAIT);
        fsa_stall(c, entry, action);
        return;
    }
    log_err("Could not connect to the %s after %u attempts", what, c->machine->wait_count);
    FSA_ERROR(c, I_ERROR);
}

void act_cib_start(struct crmd *c, const struct fsa_entry *entry)
{
    if (c->ops.cib_connect(c->arg) < 0) {
        retry_or_fail(c, entry, A_CIB_START, MAX_CIB_ATTEMPTS, "CIB manager");
        return;
    }
    c->machine->wait_count = 0;
    crmd_set_flag(c, F_CIB_CONNECTED);
}

void act_ha_connect(struct crmd *c, const struct fsa_entry *entry)
{
    int rc = c->ops.cluster_connect(c->arg);

    (void)entry;
    if (rc == -ENOTUNIQ) { /* a new controller would find the same */
        log_err("Staying down until each node in corosync.conf has a name of its own");
        crmd_quit(c, CRM_EX_FATAL);
        return;
    }
    if (rc < 0) {
        log_err("Could not connect to the cluster layer");
        FSA_ERROR(c, I_ERROR);
        return;
    }
    crmd_set_flag(c, F_HA_CONNECTED);
    elect_init(c, fence_is_in_flight);
    write_nodes(c);
}

void act_lrm_connect(struct crmd *c, const struct fsa_entry *entry)
{
    if (crmd_has(c, F_LRM_CONNECTED)) {
        return;
    }
    if (c->ops.exec_connect(c->arg) < 0) {
        retry_or_fail(c, entry, A_LRM_CONNECT, MAX_LRM_ATTEMPTS, "executor");
        return;
    }
    c->machine->wait_count = 0;
    lrm_connected(c);
    crmd_set_flag(c, F_LRM_CONNECTED);
    log_info("Connection to the executor established");
}

/* Name of what start-up still waits for, NULL when complete. */
static const char *start_waits_for(const struct crmd *c)
{
    static const struct {
        unsigned flag;
        const char *what;
    } needs[] = {
        {F_MEMBERSHIP, "membership"},
        {F_LRM_CONNECTED, "executor connection"},
        {F_CIB_CONNECTED, "CIB connection"},
        {F_READ_CONFIG, "configuration"},
        {F_PEER_DATA, "peer data"},
    };

    for (size_t i = 0; i < sizeof needs / sizeof needs[0]; i++) {
        if (!crmd_has(c, needs[i].flag)) {
            return needs[i].what;
        }
    }
    return NULL;
}

void act_started(struct crmd *c, const struct fsa_entry *entry)
{
    const char *missing = start_waits_for(c);

    if (c->state != S_STARTING) {
        log_err("Start-up ended in state %s", fsa_state_name(c->state));
        return;
    }
    if (missing) {
        log_info("Delaying start, waiting for %s", missing);
        fsa_stall(c, entry, A_STARTED);
        return;
    }
    if (c->ops.ipc_open(c->arg) < 0) {
        log_err("Could not create the controller's IPC server");
        FSA_ERROR(c, I_ERROR);
        return;
    }
    crmd_set_flag(c, F_IPC_OPEN | F_ST_REQUIRED);
    log_notice("Pacemaker controller successfully started and accepting connections");
    fence_connect(c);
    FSA_INTERNAL(c, I_PENDING);
}

void act_dc_timer_start(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    fsa_timer_run(c, CRMD_TIMER_ELECTION_TRIGGER);
    if (crmd_has(c, F_THE_DC)) {
        FSA_INTERNAL(c, I_ELECTION);
    }
}

/* ---- connections that break ---- */

void crmd_cib_lost(crmd_t *c)
{
    if (c->stopped || !crmd_has(c, F_CIB_CONNECTED)) {
        return;
    }
    log_ipc_lost("cib_shm");
    log_crit("Lost connection to the CIB manager, shutting down");
    crmd_clear_flag(c, F_CIB_CONNECTED);
    fsa_error(c, C_FSA_INTERNAL, I_ERROR, NULL, "crmd_cib_connection_destroy");
}

void crmd_cluster_lost(crmd_t *c)
{
    if (c->stopped || !crmd_has(c, F_HA_CONNECTED)) {
        return;
    }
    log_crit("Lost connection to cluster layer, shutting down");
    crmd_quit(c, CRM_EX_DISCONNECT);
}

/* ---- shutdown ---- */

void act_shutdown_req(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    log_info("Sending a shutdown request to the DC (%s)", text_or(c->dc, "not set"));
    end_step(c, ON_STOPPING);
    send_shutdown_req(c);
}

void act_recover(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    crmd_set_flag(c, F_IN_RECOVERY);
    log_warn("Fast-tracking shutdown in response to errors");
    fsa_append(c, C_FSA_INTERNAL, I_TERMINATE, NULL, "do_recover");
}

void act_shutdown(struct crmd *c, const struct fsa_entry *entry)
{
    end_step(c, ON_STOPPING);
    if (crmd_has(c, F_CIB_CONNECTED) && !crmd_has(c, F_IN_RECOVERY)) {
        watchdog_leave_unmanaged(c);
        if (watchdog_is_recording(c)) {
            fsa_stall(c, entry, A_SHUTDOWN);
            return;
        }
    }
    crmd_clear_flag(c, F_ST_REQUIRED);
    c->ops.fencer_disconnect(c->arg);
}

void act_lrm_disconnect(struct crmd *c, const struct fsa_entry *entry)
{
    if (!crmd_has(c, F_LRM_CONNECTED)) {
        return;
    }
    if (!lrm_verify_stopped(c)) {
        fsa_stall(c, entry, A_LRM_DISCONNECT);
        return;
    }
    crmd_clear_flag(c, F_LRM_CONNECTED);
    c->ops.exec_disconnect(c->arg);
    lrm_disconnected(c);
    log_notice("Disconnected from the executor");
}

void act_ha_disconnect(struct crmd *c, const struct fsa_entry *entry)
{
    if (crmd_has(c, F_HA_CONNECTED)) {
        if (!watchdog_leave_self(c)) { /* all results are in, and the quorum is still known */
            fsa_stall(c, entry, A_HA_DISCONNECT);
            return;
        }
        crmd_clear_flag(c, F_HA_CONNECTED);
        c->ops.cluster_disconnect(c->arg);
        log_info("Disconnected from the cluster layer");
    }
}

void act_cib_stop(struct crmd *c, const struct fsa_entry *entry)
{
    if (!crmd_has(c, F_CIB_CONNECTED)) {
        return;
    }
    if (history_unanswered_call(c) || watchdog_is_recording(c)) {
        log_info("Waiting for the last updates of the CIB to complete");
        fsa_stall(c, entry, A_CIB_STOP);
        return;
    }
    crmd_clear_flag(c, F_CIB_CONNECTED);
    elect_local_secondary(c);
    c->ops.cib_disconnect(c->arg);
    cib_calls_clear(c);
    pe_queries_dropped(c);
    log_notice("Disconnected from the CIB manager");
}

void act_stop(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (crmd_has(c, F_IPC_OPEN)) {
        crmd_clear_flag(c, F_IPC_OPEN);
        c->ops.ipc_close(c->arg);
    }
    FSA_INTERNAL(c, I_TERMINATE);
}

void act_exit_0(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (former_overlooked(c)) {
        log_warn("Services of an earlier controller still run here: the next one has them stopped");
        crmd_quit(c, CRM_EX_TEMPFAIL);
        return;
    }
    log_info("Performing A_EXIT_0 - gracefully exiting the controller");
    crmd_quit(c, c->end.reason == END_NO_SBD ? CRM_EX_FATAL : CRM_EX_OK);
}

void act_exit_1(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    log_err("Performing A_EXIT_1 - forcefully exiting the controller");
    crmd_quit(c, CRM_EX_ERROR);
}
