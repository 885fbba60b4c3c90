/* The values of health checks, and that the controller finds the same ones as the scheduler, which the tools
 * ask. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "lib/common/config/health_check.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pengine/pengine.h"
#include "tests/unit/in_range.h"

static void well_formed_urls(void **)
{
    static const char *const cases[][2] = {
        {"http://127.0.0.1:8080/healthz?full=1#top", "http://127.0.0.1:8080/healthz?full=1"},
        {"HTTP://localhost", "http://localhost:80"},
        {"https://me:p%40ss@[::1]/a%20b", "https://me:p%40ss@[::1]:443/a%20b"},
        {"tcp://10.0.0.1:5432/", "tcp://10.0.0.1:5432/"},
        {"tcp:5432", "tcp://localhost:5432"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autoptr(GUri) uri = health_url_parse(cases[i][0], nullptr);

        assert_non_null(uri);
        g_autofree char *text = g_uri_to_string(uri);

        assert_string_equal(text, cases[i][1]);
    }
}

static void malformed_urls(void **)
{
    g_autofree char *long_one = g_strdup_printf("http://localhost/%2048d", 0);
    const char *const cases[][2] = {
        {long_one, "longer"},
        {"127.0.0.1:80", "begin"},
        {"/usr/bin/check", "begin"},
        {"file:///dev/null", "begin"},
        {"lrm://", "begin"},
        {" http://localhost", "begin"},
        {"http://localhost/a b", "blank"},
        {"http://localhost/\n", "blank"},
        {"http://localhost/\xc3\xa4", "blank"},
        {"http://localhost/%zz", "valid"},
        {"http://localhost:65536", "valid"},
        {"http://localhost:www", "valid"},
        {"tcp:99999999999999999999", "valid"},
        {"http://localhost:0", "port is 0"},
        {"http://shop.example/", "host"},
        {"http://127.1/", "host"},
        {"http://127.0.0.1@shop.example/", "host"},
        {"http:/healthz", "host"},
        {"http://", "host"},
        {"tcp:", "host"},
        {"tcp://localhost", "no port"},
        {"tcp://localhost:1/path", "only"},
        {"tcp://me@localhost:1", "only"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        const char *flaw = nullptr;

        if (health_url_parse(cases[i][0], &flaw) != nullptr || strstr(flaw, cases[i][1]) == nullptr) {
            fail_msg("%s: %s", cases[i][0], text_or(flaw, "accepted"));
        }
    }
}

static void timeouts(void **)
{
    assert_int_equal(health_timeout_parse(nullptr), 15000);
    assert_int_equal(health_timeout_parse("30"), 30000);
    assert_int_equal(health_timeout_parse("PT1M"), 60000);
    assert_int_equal(health_timeout_parse("1s"), 1000);
    assert_int_equal(health_timeout_parse("999ms"), 0);
    assert_int_equal(health_timeout_parse("-5"), 0);
    assert_int_equal(health_timeout_parse("soon"), 0);
    assert_int_equal(health_timeout_parse("99999999h"), INT32_MAX);
}

/* No set, a set with a check of its own, one that takes the check away, or one for a kind of agent. */
static char *some_sets(GRand *dice, int *port)
{
    GString *sets = g_string_new(nullptr);

    while (g_rand_int_range(dice, 0, 5) < 2) {
        int kind = g_rand_int_range(dice, 0, 6), n = ++*port;
        g_autofree char *url = g_strdup_printf("tcp:%d", n);

        g_string_append_printf(sets, "<meta_attributes id='m%d' score='%d'>", n,
                               g_rand_int_range(dice, 0, 2));
        if (kind < 2) {
            g_string_append_printf(sets, "<rule id='r%d'><rsc_expression id='e%d' class='%s'/></rule>", n, n,
                                   kind == 0 ? "ocf" : "lsb");
        }
        g_string_append_printf(sets, "<nvpair id='p%d' name='health-check' value='%s'/></meta_attributes>", n,
                               kind == 2   ? "#default"
                               : kind == 3 ? "none"
                                           : url);
    }
    return g_string_free(sets, false);
}

static void the_controller_inherits_as_the_scheduler_does(void **)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed(1);
    int with_check = 0;

    for (int round = 0, port = 0; round < 500; round++) {
        char *sets[6];

        for (size_t i = 0; i < G_N_ELEMENTS(sets); i++) {
            sets[i] = some_sets(dice, &port);
        }
        g_autofree char *text = g_strdup_printf(
            "<cib validate-with='none'><configuration><nodes><node id='1' uname='a'/></nodes><resources>"
            "<template id='t' class='ocf' provider='p' type='T'>%s</template>"
            "<clone id='c'>%s<group id='g'>%s<primitive id='one' template='t'>%s</primitive>"
            "<primitive id='two' class='lsb' type='T'>%s</primitive></group></clone>"
            "<primitive id='power' class='stonith' type='T'/>"
            "</resources><rsc_defaults>%s</rsc_defaults></configuration><status/></cib>",
            sets[0], sets[1], sets[2], sets[3], sets[4], sets[5]);
        XML_AUTO xmlNode *cib = xml_parse(text, nullptr);
        pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib});
        g_autoptr(GHashTable) checks =
            health_checks_read(xml_first(cib, "configuration"), &(struct rule_context){});

        for (int i = 0; i < 2; i++) {
            const char *url = pe_meta(pe_rsc_by_id(s, i == 0 ? "one:0" : "two:0"), META_HEALTH_CHECK);
            const struct health_check *check = g_hash_table_lookup(checks, i == 0 ? "one" : "two");

            assert_string_equal(check != nullptr ? check->url : "none", text_or(url, "none"));
            with_check += check != nullptr;
        }
        assert_false(g_hash_table_contains(checks, "power"));
        pe_free(s);
        for (size_t i = 0; i < G_N_ELEMENTS(sets); i++) {
            g_free(sets[i]);
        }
    }
    assert_uint_in_range(with_check, 200, 800);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(well_formed_urls),
        cmocka_unit_test(malformed_urls),
        cmocka_unit_test(timeouts),
        cmocka_unit_test(the_controller_inherits_as_the_scheduler_does),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
