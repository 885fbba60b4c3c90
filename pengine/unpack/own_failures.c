/* Quorate's own rules for the entry of a last failure (doc/design/own-rules.md). */
#include "pengine/unpack/unpack.h"

/* Whether the service may still be as a recurring monitor found it: nothing was done about it and no monitor
 * has succeeded since. Such a failure does not expire, for the executor tells only changes: nobody would look
 * after the service again. But if the failure is all that is recorded of that monitor, the monitor is started
 * again once the failure is forgotten, and reports what it finds. */
bool own_awaits_recovery(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history,
                         const struct history_entry *failure)
{
    long long call = failure->call_id;
    bool recorded = false;
    enum pcmk_role role;

    if (failure->interval_ms == 0 || call < 0 || failure->rc == failure->expected ||
        rc_is_degraded(failure->rc)) {
        return false;
    }
    enum pe_on_fail on_fail = pe_entry_on_fail(s, r, failure, &role);

    if (on_fail == ONFAIL_IGNORE || on_fail == ONFAIL_BLOCK) { /* no recovery will come */
        return false;
    }
    /* an expired failure that stays in the history has its monitor started again in each transition */
    bool is_clearable = r->managed && !n->maintenance && pe_fail_count(s, r, n, NULL, 0, failure) != 0;

    pe_foreach_entry(op, history) {
        const struct history_entry result = entry_strictly(op);
        bool has_same_interval = op->interval_ms == failure->interval_ms;
        bool is_new_success = op->call_id > call && has_same_interval && result.status == EXEC_DONE &&
                              !entry_is_failure(&result);
        bool is_new_action = op->interval_ms == 0 && (op->call_id < 0 || op->call_id > call);

        if ((is_new_success && is_clearable) || is_new_action ||
            (op->call_id == call && op->changed > failure->changed)) {
            return false;
        }
        recorded = recorded || (op != failure && has_same_interval);
    }
    return recorded;
}

bool own_has_open_failure(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history)
{
    pe_foreach_entry(op, history) {
        if (pe_is_last_failure(op)) {
            return own_awaits_recovery(s, r, n, history, op);
        }
    }
    return false;
}

/* Whether the entry has replaced a start or promotion that had ended that failure, which may be nullptr. */
bool own_has_recovered(const struct history_entry *op, const struct history_entry *failure)
{
    const char *mark = xml_get(op->xml, "recovered-from");

    if (mark == nullptr || failure == nullptr) {
        return false;
    }
    g_autofree char *name = g_strdup_printf("%lld:%lld", failure->call_id, failure->changed);

    return same_text(mark, name);
}

/* A probe has found the resource active. That is recorded as the last failure, although it is none. */
bool own_is_finding(const struct history_entry *op)
{
    return entry_is_probe(op) && pe_is_last_failure(op) && !entry_is_failure(op);
}

/* The entry of a finding has no restart digest. That of the last operation has one, which is also the probe's
 * if the parameters were the same. The controller does not write it into both entries, because it would stay
 * there for every later failure. When the node joins a DC, the last operation is the start or reload before
 * the finding, if the node remembers one. Other operations may have kept an older restart digest. */
const struct history_entry *own_with_restart_digest(const struct pe_history *history,
                                                    const struct history_entry *op)
{
    if (!own_is_finding(op)) {
        return op;
    }
    pe_foreach_entry(last, history) {
        bool is_that_probe = entry_is_probe(last) && last->call_id >= op->call_id;
        bool is_start = last->task == TASK_START && !entry_is_failure(last);

        if ((is_that_probe || is_start) && xml_get(last->xml, "op-restart-digest") != nullptr &&
            same_text(xml_get(last->xml, "op-digest"), xml_get(op->xml, "op-digest"))) {
            return last;
        }
    }
    return op;
}

/* The entry is only the record of a failure, and its monitor runs no more. */
bool own_is_cancelled(const struct history_entry *op)
{
    return pe_is_last_failure(op) && op->call_id > 0 &&
           xml_int_or(op->xml->parent, "cancelled-call", 0) == op->call_id;
}

/* The entry keeps the connection stopped until its reconnect_interval is over. Upstream sets the time of the
 * next decision only by the fail count, which a restart of Pacemaker may have lost. */
void own_note_reconnection(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    if (r->reconnect_ms != 0 && entry_is_failure(op) && pe_fail_count(s, r, n, nullptr, 0, op) == 0) {
        pe_note_recheck(s, op->changed + r->failure_timeout + 1);
    }
}
