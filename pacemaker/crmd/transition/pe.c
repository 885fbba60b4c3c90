/* From "something changed" to a graph: asking the scheduler (controller.md §4.1). */
#include "pacemaker/crmd/transition/transition_private.h"

void act_pe_start(struct crmd *c, const struct fsa_entry *entry)
{
    if (crmd_has(c, F_PE_CONNECTED)) {
        return;
    }
    crmd_set_flag(c, F_PE_REQUIRED);
    if (c->ops.sched_connect(c->arg) == 0) {
        crmd_set_flag(c, F_PE_CONNECTED);
        c->te->sched_missing_since = 0;
        return;
    }
    if (c->te->sched_missing_since == 0) {
        c->te->sched_missing_since = c->ops.mono_ms(c->arg);
    }
    if (c->ops.mono_ms(c->arg) - c->te->sched_missing_since < MAX_SCHEDULER_WAIT_MS) {
        /* it is just being started again: a failure now would begin the join anew, again and again */
        log_warn("Could not connect to the scheduler, will retry");
        fsa_timer_run(c, CRMD_TIMER_WAIT);
        fsa_stall(c, entry, A_PE_START);
        return;
    }
    log_crit("Could not connect to the scheduler within %d s, giving up", MAX_SCHEDULER_WAIT_MS / 1000);
    crmd_quit(c, CRM_EX_FATAL);
}

void act_pe_stop(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    crmd_clear_flag(c, F_PE_REQUIRED);
    c->te->sched_missing_since = 0;
    if (crmd_has(c, F_PE_CONNECTED)) {
        crmd_clear_flag(c, F_PE_CONNECTED);
        c->ops.sched_disconnect(c->arg);
    }
    pe_query_forget(c);
    sched_clear_expected(c);
}

void sched_clear_expected(struct crmd *c)
{
    g_clear_pointer(&c->te->sched_ref, g_free);
    fsa_timer_halt(c, CRMD_TIMER_SCHEDULER);
}

/* The CIB manager answers superseded queries, too. Without a limit a burst of n failures would have it send
 * the whole document n times, and do nothing else for that long. */
#define MAX_SUPERSEDED_QUERIES 8u

void pe_query_answered(struct crmd *c, int call_id)
{
    bool is_current = c->te->pe_query != 0 && call_id == c->te->pe_query;

    if (c->te->superseded.count > 0 && (is_current || call_id == c->te->superseded.last)) {
        c->te->superseded.count = 0;
        if (c->te->superseded.holds_query) {
            pe_query_retry(c);
        }
    }
}

void pe_query_forget(struct crmd *c)
{
    c->te->superseded.holds_query = false;
    if (c->te->pe_query) {
        c->te->superseded.count++;
        c->te->superseded.last = c->te->pe_query;
        core_cib_forget(c, c->te->pe_query);
        c->te->pe_query = 0;
    }
    fsa_timer_halt(c, CRMD_TIMER_PE_QUERY);
}

void pe_queries_dropped(struct crmd *c)
{
    c->te->pe_query = 0;
    c->te->superseded.count = 0;
}

static void save_core(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    (void)call_id;
    (void)data;
    if (rc == 0 && output) {
        c->ops.write_pe_core(c->arg, output);
    }
}

void crmd_sched_lost(crmd_t *c)
{
    if (c->stopped || !crmd_has(c, F_PE_CONNECTED)) {
        return;
    }
    crmd_clear_flag(c, F_PE_CONNECTED);
    if (!crmd_has(c, F_PE_REQUIRED)) {
        log_info("Connection to the scheduler released");
        return;
    }
    log_ipc_lost("pengine");
    log_crit("Connection to the scheduler failed");
    core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL, save_core, NULL, NULL);
    fsa_error(c, C_FSA_INTERNAL, I_ERROR, NULL, "save_cib_contents");
}

static void send_to_scheduler(struct crmd *c, const xmlNode *stored)
{
    xmlNode *msg XML_AUTO = message_request("pe_calc", NULL, NULL, SYS_PENGINE, "pacemaker-controld",
                                            c->uuid);
    xmlNode *cib = xml_add_moved(xml_add(msg, "crm_xml"), (xmlNode *)stored);

    pe_input_prepare(c, cib);
    xml_set_int(msg, "next-transition", c->te->next_transition);
    xml_set_bool(msg, "fence-reasons", true);

    int rc = c->ops.sched_send(c->arg, msg);

    sched_clear_expected(c);
    if (rc < 0) {
        log_err("Could not contact the scheduler: %s", pcmk_strerror(rc));
        FSA_ERROR(c, I_ERROR);
        return;
    }
    replace_text(&c->te->sched_ref, xml_get(msg, "reference"));
    fsa_timer_run(c, CRMD_TIMER_SCHEDULER);
    log_debug("Invoking the scheduler: query=%d ref=%s seq=%" PRIu64 " quorate=%d", c->te->pe_query,
              c->te->sched_ref, c->peer_seq, c->quorate);
}

static void query_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    (void)data;
    if (call_id != c->te->pe_query) {
        return;
    }
    if (rc != 0 || output == NULL) {
        log_err("Could not retrieve the CIB: %s | call=%d", pcmk_strerror(rc), call_id);
        c->te->pe_query = 0;
        FSA_ERROR(c, I_ERROR);
        return;
    }
    if (!crmd_has(c, F_THE_DC) || !crmd_has(c, F_PE_CONNECTED) || c->state != S_POLICY_ENGINE) {
        log_debug("No need to invoke the scheduler in state %s", fsa_state_name(c->state));
        c->te->pe_query = 0;
        return;
    }
    if (core_cib_outstanding(c) > 1) {
        log_debug("Re-asking for the CIB: %u other peer updates still pending", core_cib_outstanding(c) - 1);
        c->te->pe_query = 0;
        fsa_timer_run(c, CRMD_TIMER_PE_QUERY);
        return;
    }
    send_to_scheduler(c, output);
    c->te->pe_query = 0;
}

void pe_query_retry(struct crmd *c)
{
    if (c->state == S_POLICY_ENGINE) {
        fsa_add_actions(c, A_PE_INVOKE);
    }
}

/* All our writes are answered: no need to wait for the timer. */
void pe_query_ready(struct crmd *c)
{
    if (fsa_timer_running(c, CRMD_TIMER_PE_QUERY)) {
        fsa_timer_halt(c, CRMD_TIMER_PE_QUERY);
        pe_query_retry(c);
    }
}

/* Whether everything the scheduler needs is there. */
static bool may_invoke(struct crmd *c, const struct fsa_entry *entry)
{
    if (!crmd_has(c, F_THE_DC)) {
        log_err("Not invoking the scheduler: not the DC | state=%s", fsa_state_name(c->state));
        return false;
    }
    if (!crmd_has(c, F_PE_CONNECTED)) {
        if (is_shutting_down(c)) {
            log_err("Cannot shut down gracefully without the scheduler");
            FSA_INTERNAL(c, I_TERMINATE);
        } else {
            log_info("Waiting for the scheduler to connect");
            fsa_stall(c, entry, A_PE_INVOKE);
            fsa_add_actions(c, A_PE_START);
        }
        return false;
    }
    if (c->state != S_POLICY_ENGINE) {
        log_notice("Not invoking the scheduler because in state %s", fsa_state_name(c->state));
        return false;
    }
    if (quit_without_attrd(c)) {
        return false;
    }
    if (!crmd_has(c, F_HAVE_CIB)) {
        log_err("Attempted to invoke the scheduler without a consistent copy of the CIB");
        fsa_prepend(c, C_FSA_INTERNAL, I_ELECTION, NULL, __func__);
        return false;
    }
    return true;
}

/* 1. A remote node is fenced, which erases its history.
 * 2. Until its host reports the failure of the connection, the scheduler would probe the node.
 * 3. The failed probes would get it fenced again, and restart those resources where they run.
 * Upstream decides a second after it has recorded a fencing. That second is not cut short here
 * (unprobed/fenced-remote). */
void pe_await_remote_report(struct crmd *c)
{
    c->te->remote_report_due = c->ops.mono_ms(c->arg) + fsa_timer_period(c, CRMD_TIMER_PE_QUERY);
}

void act_pe_invoke(struct crmd *c, const struct fsa_entry *entry)
{
    if (!may_invoke(c, entry)) {
        return;
    }
    pe_query_forget(c);
    sched_clear_expected(c);

    unsigned wait_ms = missing_controller_wait_ms(c);

    if (wait_ms > 0) {
        log_info("Waiting up to %ums for a lost controller to return", wait_ms);
        fsa_timer_run_for(c, CRMD_TIMER_PE_QUERY, wait_ms);
        return;
    }
    long long report_ms = c->te->remote_report_due - c->ops.mono_ms(c->arg);

    if (report_ms > 0) {
        fsa_timer_run_for(c, CRMD_TIMER_PE_QUERY, (unsigned)report_ms);
        return;
    }
    if (c->te->superseded.count >= MAX_SUPERSEDED_QUERIES) {
        log_debug("Waiting for the answers to superseded queries");
        c->te->superseded.holds_query = true;
        return;
    }
    c->te->pe_query = core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL, query_done, NULL, NULL);
    log_debug("Query %d: requesting the current CIB: %s", c->te->pe_query, fsa_state_name(c->state));
}

void crmd_sched_reply(crmd_t *c, const xmlNode *msg)
{
    const char *ref = xml_get(msg, "reference");

    if (c->stopped || !same_text(xml_get(msg, "crm_task"), "pe_calc")
        || !same_text(xml_get(msg, "subt"), "response")) {
        return;
    }
    if (!crmd_has(c, F_THE_DC) || ref == NULL || !same_text(ref, c->te->sched_ref)) {
        log_info("%s calculation is obsolete", text_or(ref, "unnamed"));
        return;
    }
    fsa_timer_halt(c, CRMD_TIMER_SCHEDULER);
    xml_free(c->te->sched_reply);
    c->te->sched_reply = xml_copy(msg);
    fsa_append(c, C_IPC_MESSAGE, I_PE_SUCCESS, NULL, "handle_response");
}

/* Until a fencing that was given up is tried again; 0: there is none. The wait grows with the time since the
 * first one, so it doubles with each attempt, and not with the decisions that other changes cause. */
static unsigned fencing_retry_ms(struct crmd *c)
{
    constexpr long long first_ms = 30 * 1000LL;
    constexpr long long longest_ms = 15 * 60 * 1000LL;
    long long now = c->ops.mono_ms(c->arg);

    if (c->te->graph == nullptr || !c->te->graph->gave_up) {
        c->te->retries_since = 0;
        return 0;
    }
    if (c->te->retries_since == 0) {
        c->te->retries_since = now;
    }
    return (unsigned)MIN(first_ms + now - c->te->retries_since, longest_ms);
}

/* The period is the interval, or the time until the scheduler wants to look again when that is sooner. */
void recheck_timer_run(struct crmd *c)
{
    unsigned ms = fsa_timer_period(c, CRMD_TIMER_RECHECK), retry_ms = fencing_retry_ms(c);

    if (c->te->recheck_by > 0 && ms > 0) {
        long long left = (c->te->recheck_by - c->ops.wall(c->arg)) * 1000;

        if (left < 500) {
            left = 500;
        }
        ms = left < (long long)ms ? (unsigned)left : ms;
    }
    if (retry_ms > 0 && (ms == 0 || retry_ms < ms)) {
        ms = retry_ms;
    }
    fsa_timer_run_for(c, CRMD_TIMER_RECHECK, ms);
}
