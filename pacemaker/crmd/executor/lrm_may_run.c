/* Whether a resource may still run, by what this controller remembers. This file chooses the results that
 * count, and entry_may_run() judges each. */
#include "pacemaker/crmd/executor/executor_private.h"

#include "pacemaker/common/config/may_run.h"

/* result NULL: there is none. */
static bool may_run_after(const lrmd_event_t *result, const struct may_run_rules *rules)
{
    if (result == NULL) {
        return false;
    }
    const struct history_entry entry = {
        .task = result->task,
        .interval_ms = result->interval_ms,
        .status = result->status,
        .rc = result->rc,
    };

    return entry_may_run(&entry, rules);
}

/* A failure counts until the next success. After a success, that of a monitor counts only if it is a probe
 * that has found the service: a recurring monitor may have recovered since, which replaces no failure. */
static const lrmd_event_t *failure_in_effect(const struct rsc_history *history)
{
    const lrmd_event_t *failed = history->failed;

    if (failed == NULL || history_latest(history) != failed) {
        return NULL;
    }
    bool is_finding = failed->interval_ms == 0 && may_run_after(failed, &may_run_if_found);

    return failed->task != TASK_MONITOR || history->last == NULL || is_finding ? failed : NULL;
}

bool lrm_may_run(const struct rsc_history *history, enum run_evidence evidence)
{
    if (evidence == BY_LATEST_FINDING) {
        return may_run_after(history_latest(history), &may_run_if_found);
    }
    if (may_run_after(history->last, &may_run_after_success)) {
        return true;
    }
    return evidence == BY_FAILURES_TOO && may_run_after(failure_in_effect(history), &may_run_after_failure);
}

bool lrm_any_may_run(const struct exec_node *node, enum run_evidence evidence)
{
    GHashTableIter iter;
    gpointer history;

    for (g_hash_table_iter_init(&iter, node->history); g_hash_table_iter_next(&iter, NULL, &history);) {
        if (lrm_may_run(history, evidence)) {
            return true;
        }
    }
    return false;
}
