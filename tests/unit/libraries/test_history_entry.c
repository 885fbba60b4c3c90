/* Tasks by their names, and the two readings of a history entry. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/config/history_entry.h"

#define KEY "4:17:8:11111111-2222-8333-4444-555555555555"

static xmlNode *sound_entry(void)
{
    return xml_parse("<lrm_rsc_op id='db_monitor_5000' operation_key='db_monitor_5000' operation='monitor' "
                     "crm-debug-origin='do_update_resource' transition-key='" KEY "' on_node='alpha' "
                     "call-id='31' rc-code='9' op-status='4' interval='5000' last-rc-change='5000000000'/>",
                     NULL);
}

static void each_task_has_a_name_of_its_own(void **state)
{
    for (enum pcmk_task task = TASK_OTHER; task < TASK_COUNT; task++) {
        assert_int_equal(task_named(task_name(task)), task);
    }
    assert_int_equal(task_named(NULL), TASK_OTHER);
    assert_int_equal(task_named("Monitor"), TASK_OTHER);
    assert_int_equal(task_named_in_any_case("Monitor"), TASK_MONITOR);
    assert_true(is_probe(TASK_MONITOR, 0));
    assert_false(is_probe(TASK_MONITOR, 1));
    assert_false(is_probe(TASK_START, 0));
}

static void both_readings_agree_on_a_sound_entry(void **state)
{
    XML_AUTO xmlNode *op = sound_entry();

    for (enum entry_reading reading = ENTRY_STRICT; reading <= ENTRY_AS_UPSTREAM; reading++) {
        const struct history_entry entry = entry_read(op, reading);

        assert_false(entry.is_damaged);
        assert_string_equal(entry.id, "db_monitor_5000");
        assert_string_equal(entry.node, "alpha");
        assert_int_equal(entry.task, TASK_MONITOR);
        assert_int_equal(entry.interval_ms, 5000);
        assert_int_equal(entry.status, EXEC_ERROR);
        assert_int_equal(entry.rc, OCF_FAILED_PROMOTED);
        assert_int_equal(entry.expected, OCF_RUNNING_PROMOTED);
        assert_int_equal(entry.transition, 17);
        assert_int_equal(entry.call_id, 31);
        assert_int_equal(entry.changed, 5000000000);
    }
}

static long long value_of(const xmlNode *op, const char *name, enum entry_reading reading)
{
    const struct history_entry entry = entry_read(op, reading);

    assert_true(entry.is_damaged);
    return same_text(name, "op-status")  ? (long long)entry.status
           : same_text(name, "rc-code")  ? (long long)entry.rc
           : same_text(name, "call-id")  ? entry.call_id
           : same_text(name, "interval") ? (long long)(entry.interval_ms > 0)
                                         : (long long)entry.expected;
}

static void a_damaged_entry_has_two_readings(void **state)
{
    static const struct {
        const char *name, *text;
        long long strict, upstream;
    } rows[] = {
        {"rc-code", "7x", OCF_UNKNOWN, OCF_NOT_RUNNING},
        {"rc-code", NULL, OCF_UNKNOWN, OCF_NONE},
        {"op-status", NULL, EXEC_UNKNOWN, EXEC_UNKNOWN},
        {"op-status", "done", EXEC_UNKNOWN, EXEC_PENDING},
        {"call-id", NULL, 0, ENTRY_NO_CALL},
        {"call-id", "2147483648", 0, 2147483648},
        {"interval", "-1", true, false},
        {"transition-key", "4:17", OCF_OK, OCF_NONE},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        XML_AUTO xmlNode *op = sound_entry();

        xml_unset(op, rows[i].name);
        xml_set(op, rows[i].name, rows[i].text);
        assert_int_equal(value_of(op, rows[i].name, ENTRY_STRICT), rows[i].strict);
        assert_int_equal(value_of(op, rows[i].name, ENTRY_AS_UPSTREAM), rows[i].upstream);
    }
}

static void only_the_count_of_quorate_numbers_an_entry(void **state)
{
    XML_AUTO xmlNode *op = sound_entry();

    xml_set(op, "transition-key", "4:17:8:11111111-2222-4333-4444-555555555555");
    assert_int_equal(entry_of(op).transition, -1);
    xml_set(op, "crm-debug-origin", "crm_simulate");
    assert_int_equal(entry_of(op).transition, INT_MAX);
    assert_int_equal(entry_of(NULL).transition, -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_task_has_a_name_of_its_own),
        cmocka_unit_test(both_readings_agree_on_a_sound_entry),
        cmocka_unit_test(a_damaged_entry_has_two_readings),
        cmocka_unit_test(only_the_count_of_quorate_numbers_an_entry),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
