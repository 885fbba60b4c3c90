/* What happens when a timer expires. */
#include "pacemaker/crmd/fsa/fsa_private.h"

static void log_pop(const struct crmd *c, unsigned id)
{
    const char *input = fsa_input_name(fsa_timer_input(c, id));
    const char *name = fsa_timer_name(c, id);
    unsigned period_ms = fsa_timer_period(c, id);

    if (id == CRMD_TIMER_INTEGRATION || id == CRMD_TIMER_ESCALATION) {
        log_err("%s just popped in state %s | input=%s time=%ums", name, fsa_state_name(c->state), input,
                period_ms);
    } else {
        log_info("%s just popped | input=%s time=%ums", name, input, period_ms);
    }
}

static void integration_popped(struct crmd *c)
{
    if (join_count(c, JOIN_WELCOMED) == 0) {
        fsa_error(c, C_TIMER_POPPED, I_ELECTION, NULL, __func__);
    } else {
        fsa_prepend(c, C_TIMER_POPPED, I_INTEGRATED, NULL, __func__);
    }
}

static void election_trigger_popped(struct crmd *c)
{
    if (++c->machine->election_pops > 5) {
        log_notice("We appear to be in an election loop: the wait for a DC has timed out repeatedly");
        c->machine->election_pops = 0;
    }
    fsa_append(c, C_TIMER_POPPED, I_DC_TIMEOUT, NULL, __func__);
}

static void raise_timer_input(struct crmd *c, unsigned id)
{
    enum fsa_input input = fsa_timer_input(c, id);

    if (id == CRMD_TIMER_FINALIZATION && c->state != S_FINALIZE_JOIN) {
        return;
    }
    if (id == CRMD_TIMER_RECHECK && c->state != S_IDLE) {
        return;
    }
    fsa_append(c, C_TIMER_POPPED, input, NULL, __func__);
}

/* The controller leaves without waiting for its operations. If one still runs, only a fencing lets its
 * service recover. A DC would not be fenced, because its peers expect it to be down since it asked to
 * leave. */
static void escalation_popped(struct crmd *c)
{
    end_step(c, ON_ESCALATION);
    if (lrm_is_acting(c) && crmd_has(c, F_HA_CONNECTED)) {
        XML_AUTO xmlNode *msg = message_request("noop", NULL, NULL, SYS_CRMD, SYS_CRMD, NULL);

        xml_set_bool(msg, "leaves-busy", true);
        c->ops.cluster_send(c->arg, NULL, CMSG_CRMD, msg);
    }
    raise_timer_input(c, CRMD_TIMER_ESCALATION);
}

static void fsa_timer_popped(struct crmd *c, unsigned id)
{
    log_pop(c, id);
    switch (id) {
    case CRMD_TIMER_INTEGRATION: integration_popped(c); break;
    case CRMD_TIMER_ELECTION_TRIGGER: election_trigger_popped(c); break;
    case CRMD_TIMER_ESCALATION: escalation_popped(c); break;
    case CRMD_TIMER_WAIT: c->ops.wake_fsa(c->arg); break;
    default: raise_timer_input(c, id); break;
    }
}

static void scheduler_reply_missing(struct crmd *c)
{
    if (crmd_has(c, F_THE_DC)) {
        log_crit("The scheduler did not answer within %d s, giving up", MAX_SCHEDULER_WAIT_MS / 1000);
        crmd_quit(c, CRM_EX_FATAL);
    }
}

static void node_pending_expired(struct crmd *c)
{
    if (node_pending_any(c)) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Node pending timeout", NULL);
    }
    node_pending_review(c);
}

static void other_timer_popped(struct crmd *c, unsigned id)
{
    switch (id) {
    case CRMD_TIMER_ELECTION: elect_timer_expired(c); break;
    case CRMD_TIMER_SCHEDULER: scheduler_reply_missing(c); break;
    case CRMD_TIMER_FENCE_SYNC_SHORT:
    case CRMD_TIMER_FENCE_SYNC_LONG: c->ops.fencer_sync_history(c->arg); break;
    case CRMD_TIMER_FENCE_PAUSE: te_resume(c); break;
    case CRMD_TIMER_DELAYED_ABORT: te_delayed_abort_fire(c); break;
    case CRMD_TIMER_THROTTLE: fsa_timer_run(c, id); break;
    case CRMD_TIMER_JOIN_QUERY: join_query_now(c); break;
    case CRMD_TIMER_PE_QUERY: pe_query_retry(c); break;
    case CRMD_TIMER_ATTRD: crmd_attrd_missing(c); break;
    case CRMD_TIMER_UNDER_WAY: te_abort(c, SCORE_INF, DONE_RESTART, "Pending operation lost", NULL); break;
    case CRMD_TIMER_LONG_WAIT: te_log_wait(c); break;
    case CRMD_TIMER_RECORD: lrm_record_slow(c); break;
    case CRMD_TIMER_WATCHDOG: watchdog_tick(c); break;
    case CRMD_TIMER_JOIN_RETRY: join_sync_retry(c); break;
    case CRMD_TIMER_NODE_PENDING: node_pending_expired(c); break;
    case CRMD_TIMER_FORGOTTEN: forgotten_tick(c); break;
    case CRMD_TIMER_CHECKS: checks_read(c); break;
    default: break;
    }
}

void crmd_timer(crmd_t *c, unsigned id)
{
    if (c->stopped) {
        return;
    }
    if (id >= CRMD_TIMER_DYNAMIC) {
        if (!remote_timer(c, id)) {
            te_action_timeout(c, id);
        }
        return;
    }
    if (!fsa_timer_expire(c, id)) {
        return;
    }
    if (id <= CRMD_TIMER_RECHECK) {
        fsa_timer_popped(c, id);
    } else {
        other_timer_popped(c, id);
    }
}
