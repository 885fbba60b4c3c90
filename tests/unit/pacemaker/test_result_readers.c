/* One table of results, read by the scheduler, by the DC's claims and by the incident recorder. */
#include "pengine/pengine.h"
#include "tests/unit/pacemaker/crmd/solo.h"
#include "tools/incidents/witness.h"

enum meaning {
    ACTIVE,
    INACTIVE,
    FAILED,
    PERHAPS_STOPPED, /* stopped, but the claim stays: may_run_strictly */
};

#define PROBE .task = "monitor", .target_rc = OCF_NOT_RUNNING
#define MONITOR .task = "monitor", .interval = 10000

static const struct row {
    struct op op;
    enum meaning meaning;
} rows[] = {
    {{PROBE, .rc = OCF_OK}, ACTIVE},
    {{PROBE, .rc = OCF_DEGRADED}, ACTIVE},
    {{PROBE, .rc = OCF_RUNNING_PROMOTED}, ACTIVE},
    {{PROBE, .rc = OCF_DEGRADED_PROMOTED}, ACTIVE},
    {{PROBE, .rc = OCF_NOT_RUNNING}, INACTIVE},
    {{PROBE, .rc = OCF_NOT_INSTALLED}, INACTIVE},
    {{PROBE, .rc = OCF_UNKNOWN_ERROR, .status = EXEC_NOT_INSTALLED}, INACTIVE},
    {{PROBE, .rc = OCF_INVALID_PARAM}, PERHAPS_STOPPED},
    {{PROBE, .rc = OCF_UNKNOWN_ERROR}, FAILED},
    {{PROBE, .rc = OCF_NOT_CONFIGURED}, FAILED},
    {{PROBE, .rc = OCF_FAILED_PROMOTED}, FAILED},
    {{PROBE, .rc = OCF_NOT_RUNNING, .status = EXEC_TIMEOUT}, FAILED},
    {{.task = "monitor", .target_rc = OCF_RUNNING_PROMOTED, .rc = OCF_OK}, FAILED},
    {{MONITOR, .rc = OCF_OK}, ACTIVE},
    {{MONITOR, .rc = OCF_DEGRADED}, ACTIVE},
    {{MONITOR, .rc = OCF_DEGRADED_PROMOTED, .target_rc = OCF_RUNNING_PROMOTED}, ACTIVE},
    {{MONITOR, .rc = OCF_RUNNING_PROMOTED}, FAILED},
    {{MONITOR, .rc = OCF_INVALID_PARAM}, FAILED},
    {{MONITOR, .rc = OCF_NOT_RUNNING}, FAILED},
    {{MONITOR, .rc = OCF_UNKNOWN_ERROR, .status = EXEC_TIMEOUT}, FAILED},
    {{.task = "start", .rc = OCF_OK}, ACTIVE},
    {{.task = "start", .rc = OCF_NOT_INSTALLED}, FAILED},
    {{.task = "stop", .rc = OCF_OK}, INACTIVE},
    {{.task = "stop", .rc = OCF_UNKNOWN_ERROR}, FAILED},
};

static void expect(const struct row *row, const char *question, bool answer, bool wanted)
{
    if (answer != wanted) {
        fail_msg("row %d: %s: %s", (int)(row - rows) + 1, question, answer ? "yes" : "no");
    }
}

/* The DC has started r on node3. That history is erased, and a later transition gets this result. */
static void record_row(const struct row *row)
{
    struct op op = row->op;

    begin_dc();
    cib_modify("resources", "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'/>");
    plan("start", "node3");
    decide();
    finish(1, OCF_OK);
    cib_delete("//lrm_resource");
    op.node = "node3";
    plan_op(op);
    decide();
    op.action = 1;
    op.transition = solo.transition;
    record_op(op);
}

static void the_scheduler_reads_the_table(void **state)
{
    for_each(row, rows) {
        record_row(row);
        XML_AUTO xmlNode *cib = xml_copy(solo.cib);
        pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = {.epoch = WALL_START}});
        const pe_rsc *r = s->resources.v[0];

        expect(row, "failed", r->failed, row->meaning == FAILED);
        expect(row, "active", r->running.n > 0, row->meaning == ACTIVE || row->meaning == FAILED);
        pe_free(s);
    }
}

static void the_claims_read_the_table(void **state)
{
    for_each(row, rows) {
        record_row(row);
        expect(row, "claimed", input_claims("r", "node3"), row->meaning != INACTIVE);
    }
}

static void keep_event(void *events, xmlNode *event)
{
    xml_add_copy(events, event);
}

static void the_recorder_reads_the_table(void **state)
{
    for_each(row, rows) {
        XML_AUTO xmlNode *events = xml_new("events");

        record_row(row);
        witness_free(witness_new(&(struct witness_setup){keep_event, .arg = events}, solo.cib, WALL_START));
        expect(row, "failed", xml_first(events, "failed") != NULL, row->meaning == FAILED);
        if (row->meaning != FAILED) {
            expect(row, "active", xml_get(xml_first(events, "done"), "role") != NULL, row->meaning == ACTIVE);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_scheduler_reads_the_table),
        cmocka_unit_test(the_claims_read_the_table),
        cmocka_unit_test(the_recorder_reads_the_table),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
