/* Which of an agent's lines are kept, and how they travel. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "lib/common/config/agent_output.h"
#include "lib/common/config/secrets.h"

static void assert_chosen(const char *err, const char *log, const char *reason, const char *wanted)
{
    g_autofree char *chosen = output_choose((const char *[]){err, log}, 2, reason, OUTPUT_LINE_MAX);

    assert_string_equal(chosen != NULL ? chosen : "(none)", wanted);
}

static void a_talkative_stream_hides_no_other(void **state)
{
    (void)state;
    assert_chosen("1\n2\n3\n4\n5\n6\n7\n8\n9\n", "ERROR: typo\nINFO: a\nINFO: b\n", NULL,
                  "3\n4\n5\n6\n7\n8\n9\nERROR: typo");
    assert_chosen(NULL, "ERROR: typo\nINFO: a\nINFO: b\nINFO: c\n", NULL, "ERROR: typo\nINFO: b\nINFO: c");
}

static void nothing_is_said_twice(void **state)
{
    (void)state;
    assert_chosen("busy\nocf-exit-reason:no\nbusy\n", "ERROR: no\n", NULL, "busy\nERROR: no");
    assert_chosen("ocf-exit-reason:no\n\n", "ERROR: no\n", "no", "(none)");
}

static void lines_are_short_and_printable(void **state)
{
    g_autofree char *long_line = g_strnfill(100000, 'x');
    g_autofree char *chosen = output_choose((const char *[]){long_line}, 1, NULL, OUTPUT_LINE_MAX);

    (void)state;
    assert_int_equal(strlen(chosen), OUTPUT_LINE_MAX);
    assert_chosen("a\033[2Jb\377\r\n", NULL, NULL, "a [2Jb\xef\xbf\xbd");
}

static void the_escaped_form_is_ascii(void **state)
{
    static const char output[] = "ferm\xc3\xa9 C:\\new \"x\"\nsecond";
    g_autofree char *escaped = output_escape(output), *back = output_unescape(escaped, OUTPUT_LINE_MAX);
    g_autofree char *foreign = output_unescape("1\\n2\\n3\\n4\\n5\\n6\\n7\\n8\\n\\033x\\", OUTPUT_LINE_MAX);

    (void)state;
    assert_true(g_str_is_ascii(escaped) && strchr(escaped, '\n') == NULL);
    assert_string_equal(back, output);
    assert_string_equal(foreign, "2\n3\n4\n5\n6\n7\n8\nx");
}

static void a_later_result_does_not_inherit_the_words(void **state)
{
    XML_AUTO xmlNode *history = xml_parse("<lrm_resource><lrm_rsc_op call-id='5' rc-code='1'/>"
                                          "<lrm_rsc_op call-id='5' rc-code='1'/></lrm_resource>",
                                          NULL);
    xmlNode *failure = xml_first(history, NULL), *last = xml_next(failure, NULL);

    (void)state;
    output_to_history(failure, "words");
    g_autofree char *shared = output_of_history(last);

    assert_string_equal(shared, "words");
    xml_set(failure, "call-id", "9");
    assert_null(output_of_history(failure));
}

static void secrets_inside_a_line_are_masked_in_place(void **state)
{
    g_autofree char *shown = secret_hide_inside("pg://me:pg@host refused password=me");

    (void)state;
    assert_string_equal(shown, "pg://me:****@host refused password=****");
}

static void quoted_names_hide_and_paths_do_not(void **state)
{
    g_autofree char *shown =
        secret_hide_inside("{'password': 'one', \"api_token\": \"two\"}\n/etc/passwd: Permission denied\n"
                           "Enter password:\nfailed");

    (void)state;
    assert_string_equal(shown,
                        "{'password': '****', \"api_token\": \"****\"}\n/etc/passwd: Permission denied\n"
                        "Enter password:\nfailed");
}

static void the_forms_of_programs_are_masked(void **state)
{
    static const char *const forms[] = {
        "mysqladmin -uroot -pHUSH ping",
        "-p'HUSH'",
        "sh -c \"-pHUSH",
        "ipmitool -U a -P HUSH -y HUSH",
        "isql -Usa -PHUSH",
        "vers=3.0,user=svc%HUSH,ro",
        "smbclient -U dom/svc%HUSH",
        "curl --user admin:HUSH host",
        "pw=HUSH bindpw=HUSH psk=HUSH",
        "plink -pw HUSH",
        "sshpass -p HUSH ssh",
        "fence_apc -l admin -p HUSH -o status",
        "redis-cli -s /run/redis -a HUSH info",
        "ldapsearch -D cn=admin -w HUSH",
        "snmpget -c HUSH -A HUSH -X HUSH",
        "-u mon -l authPriv -a SHA -A HUSH -x AES -X HUSH",
        "sqlplus -S scott/HUSH@db",
        "connect \"mon\"/\"HUSH\"",
        "CREATE USER a IDENTIFIED BY 'HUSH'",
        "-H 'Authorization: Bearer HUSH",
        "IncomingUser ada HUSH",
        "-y hmac-sha256:name:HUSH",
        "-e DSN=root:HUSH@tcp(127.0.0.1:3306)/db",
        "-Durl=jdbc:oracle:thin:scott/HUSH@db:1521:x",
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
        g_autofree char *shown = secret_hide_inside(forms[i]);
        g_autoptr(GString) wanted = g_string_new(forms[i]);

        g_string_replace(wanted, "HUSH", SECRET_MASK, 0);
        assert_string_equal(shown, wanted->str);
        assert_true(secret_inside(forms[i]));
    }
    assert_true(secret_name("pw", NULL) && secret_name("rootpw", NULL) && secret_name("pasword", NULL));
    assert_true(secret_name("webhook_url", NULL));
}

static void ordinary_options_are_no_secrets(void **state)
{
    static const char *const texts[] = {
        "mkdir -p /srv/a",   "-p 8080:80 --user 1000:1000", "-P /run/a.pid",
        "find . -print -P",  "--port=5432 -port 80",        "web-primary is 9%",
        "ssh -p 22 -a -w 5", "cannot connect to a/b",       "upwards=1"};

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        assert_string_equal(secret_inside(texts[i]) ? "a secret" : texts[i], texts[i]);
    }
}

static void a_node_attribute_is_masked_unless_it_counts_for_a_resource(void **state)
{
    (void)state;
    assert_string_equal(secret_node_attribute_shown("db_password", "1234"), SECRET_MASK);
    assert_string_equal(secret_node_attribute_shown("source", "pg://me:word@host"), SECRET_MASK);
    assert_string_equal(secret_node_attribute_shown("master-password", "1word"), SECRET_MASK);
    assert_string_equal(secret_node_attribute_shown("master-valkey", "-INFINITY"), "-INFINITY");
    assert_string_equal(secret_node_attribute_shown("fail-count-passenger#start_0", "2"), "2");
    assert_string_equal(secret_node_attribute_shown("rack", "left"), "left");
    assert_null(secret_node_attribute_shown("db_password", NULL));
}

static void the_death_of_a_talkative_unit_is_kept(void **state)
{
    const char *journal = "a\nb\nc\nd\ne\nf\ng\nh\n"
                          "systemd[1]: web.service: Main process exited, code=killed, status=11/SEGV\n";
    g_autofree char *output = output_choose(&journal, 1, NULL, OUTPUT_LINE_MAX);

    (void)state;
    assert_non_null(strstr(output, "SEGV"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_talkative_stream_hides_no_other),
        cmocka_unit_test(nothing_is_said_twice),
        cmocka_unit_test(lines_are_short_and_printable),
        cmocka_unit_test(the_escaped_form_is_ascii),
        cmocka_unit_test(a_later_result_does_not_inherit_the_words),
        cmocka_unit_test(secrets_inside_a_line_are_masked_in_place),
        cmocka_unit_test(quoted_names_hide_and_paths_do_not),
        cmocka_unit_test(the_forms_of_programs_are_masked),
        cmocka_unit_test(ordinary_options_are_no_secrets),
        cmocka_unit_test(a_node_attribute_is_masked_unless_it_counts_for_a_resource),
        cmocka_unit_test(the_death_of_a_talkative_unit_is_kept),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
