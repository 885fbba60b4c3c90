/* What is made of the output of journalctl, which has the latest entry first. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/services/journal.h"

#define STARTED(second)                                                                                      \
    second ".000009 systemd[1]: Started web.service.\n" second ".000002 systemd[1]: Starting web.service...\n"
#define FAILED(second) second ".000001 systemd[1]: web.service: Failed with result 'exit-code'.\n"

static void messages_are_in_order_and_whole(void **state)
{
    const char *printed = "12.000001 Db(db:0)[7]: ERROR: no answer\n"
                          "    it said: go away\n"
                          "11.000001 Db(db:0)[6]: INFO: asking\n";
    g_autofree char *plain = journal_lines(printed, false), *whole = journal_lines(printed, true);

    assert_string_equal(plain, "INFO: asking\nERROR: no answer\n    it said: go away\n");
    assert_true(g_str_has_prefix(whole, "Db(db:0)[6]: INFO: asking\nDb(db:0)[7]: ERROR"));
    assert_null(journal_lines("", true));
}

static void the_recovery_begins_with_the_start_after_the_last_end(void **state)
{
    assert_int_equal(journal_recovery_time(STARTED("13") FAILED("12") STARTED("11")), 13000002);
}

static void the_run_that_failed_is_no_recovery(void **state)
{
    assert_int_equal(journal_recovery_time(STARTED("11")), 0);
    assert_int_equal(journal_recovery_time(FAILED("14") STARTED("13") FAILED("12")), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(messages_are_in_order_and_whole),
        cmocka_unit_test(the_recovery_begins_with_the_start_after_the_last_end),
        cmocka_unit_test(the_run_that_failed_is_no_recovery),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
