/* Keys of operations, taken apart. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "lib/common/op_key.h"

/* "RSC|TASK|INTERVAL", or "none". */
static void expect_parts(const char *text, const char *expected)
{
    struct op_key key;
    char parts[200] = "none";

    if (op_key_parse(text, &key)) {
        snprintf(parts, sizeof(parts), "%.*s|%.*s|%u", (int)key.rsc_length, key.rsc, (int)key.task_length,
                 key.task, key.interval_ms);
    }
    assert_string_equal(parts, expected);
}

static void test_parts(void **state)
{
    (void)state;
    expect_parts("web_start_0", "web|start|0");
    expect_parts("my_web:1_monitor_10000", "my_web:1|monitor|10000");
    expect_parts("web_migrate_to_0", "web|migrate_to|0");
    expect_parts("my_web_migrate_from_0", "my_web|migrate_from|0");
    expect_parts("cl_pre_notify_start_0", "cl|pre_notify_start|0");
    expect_parts("my_cl_post_notify_promote_0", "my_cl|post_notify_promote|0");
    expect_parts("cl_confirmed-pre_notify_start_0", "cl_confirmed-pre_notify|start|0");
    expect_parts("web_monitor_99999999999", "web|monitor|4294967295");
}

static void test_no_key(void **state)
{
    static const char *const texts[] = {
        NULL, "", "_", "web", "web_0", "_start_0", "web_start_", "web_start_-1", "web_start_5s", "web__0"};

    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        expect_parts(texts[i], "none");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_parts), cmocka_unit_test(test_no_key)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
