/*
 * The line that says why a fence agent failed: which one it is, its limit, and that no secret is in it.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "stonithd/fencer/agent_error.h"
#include "tests/unit/in_range.h"

/* With one parameter; in_cib is what the CIB has in the place of its value. */
static char *line_of(const char *errors, const char *name, const char *in_cib, const char *value)
{
    g_autoptr(GHashTable) configured = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_autoptr(GHashTable) passed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    g_hash_table_insert(configured, g_strdup(name), g_strdup(in_cib));
    g_hash_table_insert(passed, g_strdup(name), g_strdup(value));
    g_autofree char *shown = agent_output_shown(errors, configured, passed, NULL);

    return agent_error_line(shown, passed);
}

static void expect(const char *errors, const char *name, const char *value, const char *wanted)
{
    g_autofree char *line = line_of(errors, name, value, value);

    assert_string_equal(line != NULL ? line : "(none)", wanted);
}

static void the_last_line_that_says_something(void **state)
{
    expect("", "ip", "bmc", "(none)");
    expect(" \n\n", "ip", "bmc", "(none)");
    expect("trying\n  ERROR: bmc is off\r\n\n", "ip", "bmc", "ERROR: bmc is off");
    expect("ERROR: no plug\n\nERROR: Please use '-h' for usage\n\n", "ip", "bmc", "ERROR: no plug");
    expect("a\033[1mb\tc \xff", "ip", "bmc", "a [1mb c \xef\xbf\xbd");
}

static void no_secret_is_shown(void **state)
{
    g_autofree char *kept = line_of("login admin failed", "login", "lrm://", "admin");
    g_autofree char *script = line_of("-P tiger failed", "password_script", "/bin/p", "/bin/p");

    expect("-P tiger, tiger", "password", "tiger", "-P ****, ****");
    expect("-P x1", "snmp_priv_PASSWD", "x1", "-P ****");
    expect("refused", "passwd", "", "refused");
    expect("u:a%26b@bmc", "password", "a&b", "u:****@bmc");
    expect("'tiger\\'lily7'", "password", "tiger'lily7", "'****\\'****'");
    expect("key one\ntwo", "secret_key", "one\ntwo", "key ****");
    assert_string_equal(kept, "login **** failed");
    assert_null(strstr(script, "tiger"));
}

static void a_long_line_is_cut(void **state)
{
    for (size_t length = AGENT_ERROR_MAX - 12; length < AGENT_ERROR_MAX + 3; length++) {
        g_autofree char *filler = g_strnfill(length, 'x');
        g_autofree char *errors = g_strconcat(filler, "\xc3\xa4tiger and more words", NULL);
        g_autofree char *line = line_of(errors, "password", "tiger", "tiger");

        assert_uint_in_range(strlen(line), AGENT_ERROR_MAX - 1, AGENT_ERROR_MAX);
        assert_true(g_utf8_validate(line, -1, NULL));
        assert_true(g_str_has_suffix(line, "..."));
        assert_null(strchr(line, 't'));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_last_line_that_says_something),
        cmocka_unit_test(no_secret_is_shown),
        cmocka_unit_test(a_long_line_is_cut),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
