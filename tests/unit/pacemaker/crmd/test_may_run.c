/* Whether a resource may still run: by one result under each reader's rules, and by a controller's memory. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/config/may_run.h"
#include "pacemaker/crmd/executor/exec_node.h"

#define Y true
#define N false

static const struct may_run_rules *const readers[] = {
    &may_run_strictly,
    &may_run_after_success,
    &may_run_after_failure,
    &may_run_if_found,
};

/* clang-format off */
static const struct row {
    enum pcmk_task task;
    enum exec_status status;
    int rc;
    bool may_run[G_N_ELEMENTS(readers)]; /* strictly, after a success, after a failure, if found */
    enum entry_shows shows;
} rows[] = {
    {TASK_START,        EXEC_DONE,          OCF_OK,                {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_START,        EXEC_PENDING,       OCF_UNKNOWN,           {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_START,        EXEC_DONE,          OCF_NOT_RUNNING,       {Y, N, Y, N}, SHOWS_ACTIVE},
    {TASK_START,        EXEC_NOT_INSTALLED, OCF_NOT_INSTALLED,     {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_PROMOTE,      EXEC_TIMEOUT,       OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_PROMOTED},
    {TASK_DEMOTE,       EXEC_DONE,          OCF_OK,                {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_RELOAD,       EXEC_DONE,          OCF_OK,                {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_OTHER,        EXEC_DONE,          OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_STOP,         EXEC_DONE,          OCF_OK,                {N, N, N, N}, SHOWS_STOPPED},
    {TASK_STOP,         EXEC_TIMEOUT,       OCF_OK,                {Y, N, Y, N}, SHOWS_NOTHING},
    {TASK_STOP,         EXEC_DONE,          OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_STOP,         EXEC_DONE,          OCF_NOT_CONFIGURED,    {Y, N, Y, N}, SHOWS_NOTHING},
    {TASK_MIGRATE_TO,   EXEC_DONE,          OCF_OK,                {Y, N, Y, N}, SHOWS_ACTIVE},
    {TASK_MIGRATE_TO,   EXEC_DONE,          OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_MIGRATE_FROM, EXEC_DONE,          OCF_OK,                {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_MONITOR,      EXEC_DONE,          OCF_OK,                {Y, Y, Y, Y}, SHOWS_ACTIVE},
    {TASK_MONITOR,      EXEC_DONE,          OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_ACTIVE},
    {TASK_MONITOR,      EXEC_DONE,          OCF_INVALID_PARAM,     {Y, Y, N, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_DONE,          OCF_UNIMPLEMENTED,     {Y, Y, N, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_DONE,          OCF_INSUFFICIENT_PRIV, {Y, Y, N, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_DONE,          OCF_NOT_INSTALLED,     {N, Y, N, N}, SHOWS_STOPPED},
    {TASK_MONITOR,      EXEC_DONE,          OCF_NOT_CONFIGURED,    {Y, N, N, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_DONE,          OCF_NOT_RUNNING,       {N, N, N, N}, SHOWS_STOPPED},
    {TASK_MONITOR,      EXEC_DONE,          OCF_RUNNING_PROMOTED,  {Y, Y, Y, Y}, SHOWS_PROMOTED},
    {TASK_MONITOR,      EXEC_DONE,          OCF_FAILED_PROMOTED,   {Y, Y, Y, N}, SHOWS_PROMOTED},
    {TASK_MONITOR,      EXEC_DONE,          OCF_DEGRADED,          {Y, Y, Y, Y}, SHOWS_ACTIVE},
    {TASK_MONITOR,      EXEC_DONE,          OCF_DEGRADED_PROMOTED, {Y, Y, Y, Y}, SHOWS_PROMOTED},
    {TASK_MONITOR,      EXEC_DONE,          32 + OCF_NOT_RUNNING,  {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_DONE,          OCF_NOT_RUNNING - 32,  {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_TIMEOUT,       OCF_UNKNOWN_ERROR,     {Y, Y, Y, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_TIMEOUT,       OCF_NOT_RUNNING,       {Y, N, N, N}, SHOWS_NOTHING},
    {TASK_MONITOR,      EXEC_NOT_INSTALLED, OCF_UNKNOWN_ERROR,     {N, Y, Y, N}, SHOWS_STOPPED},
};

/* A call id of 0: there is no such result. */
#define RESULT(call, what, code) {.call_id = (call), .task = TASK_##what, .rc = OCF_##code}
#define RECURRING(call, code) {.call_id = (call), .task = TASK_MONITOR, .interval_ms = 1, .rc = OCF_##code}

static const struct memory {
    lrmd_event_t last, failed;
    bool may_run[BY_LATEST_FINDING + 1]; /* by the last success, by failures too, by the latest finding */
} memories[] = {
    {{0},                             {0},                                  {N, N, N}},
    {RESULT(1, START, OK),            {0},                                  {Y, Y, N}},
    {RESULT(1, MONITOR, OK),          {0},                                  {Y, Y, Y}},
    {RESULT(1, MIGRATE_TO, OK),       {0},                                  {N, N, N}},
    {RESULT(1, START, OK),            RESULT(2, MONITOR, NOT_RUNNING),      {Y, N, N}},
    {RESULT(1, START, OK),            RECURRING(2, NOT_RUNNING),            {Y, N, N}},
    {RESULT(1, START, OK),            RECURRING(2, NOT_INSTALLED),          {Y, Y, N}},
    {RESULT(1, MONITOR, NOT_RUNNING), RESULT(2, START, NOT_CONFIGURED),     {N, Y, N}},
    {RESULT(2, STOP, OK),             RESULT(1, START, UNKNOWN_ERROR),      {N, N, N}},
    {RESULT(2, STOP, OK),             RESULT(1, MONITOR, OK),               {N, N, N}},
    {RESULT(1, STOP, OK),             RESULT(2, MONITOR, OK),               {N, Y, Y}},
    {RESULT(1, STOP, OK),             RESULT(2, MONITOR, UNKNOWN_ERROR),    {N, Y, N}},
    {RESULT(1, STOP, OK),             RECURRING(2, OK),                     {N, Y, Y}},
    {{0},                             RESULT(1, MONITOR, OK),               {N, Y, Y}},
    {{0},                             RESULT(1, MONITOR, RUNNING_PROMOTED), {N, Y, Y}},
    {{0},                             RESULT(1, MONITOR, INVALID_PARAM),    {N, N, N}},
};
/* clang-format on */

static struct history_entry entry_in(const struct row *row)
{
    return (struct history_entry){.task = row->task, .status = row->status, .rc = row->rc};
}

static void each_reader_answers_as_the_table_says(void **state)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const struct history_entry entry = entry_in(&rows[i]);

        for (size_t reader = 0; reader < G_N_ELEMENTS(readers); reader++) {
            if (entry_may_run(&entry, readers[reader]) != rows[i].may_run[reader]) {
                fail_msg("row %zu, reader %zu", i, reader);
            }
        }
        if (entry_shows(&entry) != rows[i].shows) {
            fail_msg("row %zu shows %d", i, entry_shows(&entry));
        }
    }
}

static bool differs_from_strict(const struct may_run_rules *rules)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const struct history_entry entry = entry_in(&rows[i]);

        if (entry_may_run(&entry, rules) != rows[i].may_run[0]) {
            return true;
        }
    }
    return false;
}

static void each_rule_decides_a_row_by_itself(void **state)
{
    struct may_run_rules rules = may_run_strictly;
    bool *const each[] = {&rules.any_task_reports, &rules.ignores_report_status, &rules.ignores_stop_status,
                          &rules.move_is_stop, &rules.needs_finding};

    for (size_t i = 0; i < G_N_ELEMENTS(each); i++) {
        assert_false(differs_from_strict(&rules));
        *each[i] = true;
        assert_true(differs_from_strict(&rules));
        *each[i] = false;
    }
}

static void note_in_order(struct rsc_history *history)
{
    const lrmd_event_t *latest = history_latest(history);
    const lrmd_event_t *results[] = {latest == history->last ? history->failed : history->last, latest};

    for (size_t i = 0; i < G_N_ELEMENTS(results); i++) {
        if (results[i] != NULL) {
            lrm_note_finding(history, results[i]);
        }
    }
}

static void the_evidence_chooses_the_results(void **state)
{
    for (size_t i = 0; i < G_N_ELEMENTS(memories); i++) {
        struct memory memory = memories[i];
        struct rsc_history unknown = {0};
        struct rsc_history history = {
            .last = memory.last.call_id != 0 ? &memory.last : NULL,
            .failed = memory.failed.call_id != 0 ? &memory.failed : NULL,
        };
        g_autoptr(GHashTable) histories = g_hash_table_new(g_str_hash, g_str_equal);
        const struct exec_node node = {.history = histories};

        note_in_order(&history);
        g_hash_table_insert(histories, (gpointer) "web", &unknown);
        g_hash_table_insert(histories, (gpointer) "db", &history);
        for (enum run_evidence evidence = BY_LAST_SUCCESS; evidence <= BY_LATEST_FINDING; evidence++) {
            if (lrm_may_run(&history, evidence) != memory.may_run[evidence] ||
                lrm_any_may_run(&node, evidence) != memory.may_run[evidence]) {
                fail_msg("memory %zu, evidence %d", i, evidence);
            }
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_reader_answers_as_the_table_says),
        cmocka_unit_test(each_rule_decides_a_row_by_itself),
        cmocka_unit_test(the_evidence_chooses_the_results),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
