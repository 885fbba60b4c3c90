/* Whether a resource may still run, by what this controller remembers. This file chooses the results that
 * count, and entry_may_run() judges each. */
#include "pacemaker/crmd/executor/executor_private.h"

#include "lib/common/config/may_run.h"

static struct history_entry entry_for(const lrmd_event_t *result)
{
    return (struct history_entry){
        .task = result->task,
        .interval_ms = result->interval_ms,
        .status = result->status,
        .rc = result->rc,
    };
}

/* result NULL: there is none. */
static bool may_run_after(const lrmd_event_t *result, const struct may_run_rules *rules)
{
    if (result == NULL) {
        return false;
    }
    const struct history_entry entry = entry_for(result);

    return entry_may_run(&entry, rules);
}

/* An administrator may start or stop an unmanaged service by hand, and only a monitor then notices. What it
 * has found counts until the next operation, also when a maintenance has cancelled that monitor. An agent
 * that lacks its program or rejects its parameters has not looked for the service, so it changes nothing. */
void lrm_note_finding(struct rsc_history *history, const lrmd_event_t *result)
{
    const struct history_entry entry = entry_for(result);
    bool is_answer = entry.status == EXEC_DONE;

    if (entry.task != TASK_MONITOR) {
        history->found = FOUND_NOTHING;
    } else if (is_answer && entry.rc == OCF_NOT_RUNNING) {
        history->found = FOUND_STOPPED;
    } else if (is_answer && rc_undegraded(entry.rc) == OCF_OK) {
        history->found = FOUND_STARTED;
    } else if (entry_shows(&entry) == SHOWS_PROMOTED) {
        history->found = FOUND_PROMOTED;
    } else if (entry_may_run(&entry, &may_run_after_failure)) {
        history->found = FOUND_FAILED;
    }
}

/* A failure counts until the next success. */
static const lrmd_event_t *failure_in_effect(const struct rsc_history *history)
{
    return history_latest(history) == history->failed ? history->failed : NULL;
}

bool lrm_may_run(const struct rsc_history *history, enum run_evidence evidence)
{
    if (evidence == BY_LATEST_FINDING) {
        return may_run_after(history_latest(history), &may_run_if_found);
    }
    if (evidence == BY_FAILURES_TOO && history->found != FOUND_NOTHING) {
        return history->found != FOUND_STOPPED;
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
