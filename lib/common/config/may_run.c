/* Whether a resource may still run on a node, and in which role. test_may_run.c has the table of cases. */
#include "config.h"
#include "lib/common/config/may_run.h"

const struct may_run_rules may_run_strictly = {
    .stopped_codes = RC_BIT(OCF_NOT_RUNNING) | RC_BIT(OCF_NOT_INSTALLED),
};

const struct may_run_rules may_run_after_success = {
    .stopped_codes = RC_BIT(OCF_NOT_RUNNING) | RC_BIT(OCF_NOT_CONFIGURED),
    .any_task_reports = true,
    .ignores_report_status = true,
    .ignores_stop_status = true,
    .move_is_stop = true,
};

const struct may_run_rules may_run_after_failure = {
    .stopped_codes = RC_BIT(OCF_NOT_RUNNING) | RC_BIT(OCF_NOT_INSTALLED) | RC_BIT(OCF_NOT_CONFIGURED) |
                     RC_BIT(OCF_INVALID_PARAM) | RC_BIT(OCF_UNIMPLEMENTED) | RC_BIT(OCF_INSUFFICIENT_PRIV),
    .ignores_report_status = true,
};

const struct may_run_rules may_run_if_found = {
    .needs_finding = true,
};

static bool is_among(int rc, unsigned codes)
{
    return rc >= 0 && rc < (int)(sizeof codes * CHAR_BIT) && (codes & RC_BIT(rc)) != 0;
}

bool entry_may_run(const struct history_entry *entry, const struct may_run_rules *rules)
{
    bool is_answer = entry->status == EXEC_DONE;
    bool is_stop = entry->task == TASK_STOP || (entry->task == TASK_MIGRATE_TO && rules->move_is_stop);

    /* 1. One reader wants evidence that the service runs. All others want evidence that it does not. */
    if (rules->needs_finding) {
        int found = rc_undegraded(entry->rc);

        return entry->task == TASK_MONITOR && (found == OCF_OK || found == OCF_RUNNING_PROMOTED);
    }
    /* 2. A stop has succeeded. */
    if (is_stop && entry->rc == OCF_OK && (is_answer || rules->ignores_stop_status)) {
        return false;
    }
    /* 3. Any other operation but a monitor may leave the service running, however it ends. */
    if (entry->task != TASK_MONITOR && !rules->any_task_reports) {
        return true;
    }
    /* 4. The agent has not answered. That is evidence only if the node has no such agent. */
    if (!is_answer && !rules->ignores_report_status) {
        return entry->status != EXEC_NOT_INSTALLED;
    }
    /* 5. Its code decides. */
    return !is_among(entry->rc, rules->stopped_codes);
}

static enum entry_shows role_found(const struct history_entry *monitor)
{
    if (monitor->status != EXEC_DONE) {
        return SHOWS_NOTHING;
    }
    switch (rc_undegraded(monitor->rc)) {
    case OCF_OK:
    case OCF_UNKNOWN_ERROR: return SHOWS_ACTIVE;
    case OCF_RUNNING_PROMOTED:
    case OCF_FAILED_PROMOTED: return SHOWS_PROMOTED;
    default: return SHOWS_NOTHING;
    }
}

enum entry_shows entry_shows(const struct history_entry *entry)
{
    if (!entry_may_run(entry, &may_run_strictly)) {
        return SHOWS_STOPPED;
    }
    switch (entry->task) {
    case TASK_MONITOR: return role_found(entry);
    case TASK_PROMOTE: return SHOWS_PROMOTED;
    case TASK_START:
    case TASK_DEMOTE:
    case TASK_MIGRATE_TO:
    case TASK_MIGRATE_FROM: return SHOWS_ACTIVE;
    default: return SHOWS_NOTHING;
    }
}
