/* Which nodes are counted on to reset themselves, and when (fencer.md §8.11). */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/xml/xml.h"
#include "stonithd/devices/self_fencing.h"

#define PAIR(name, value)                                                                                    \
    "<instance_attributes id='set'><nvpair id='pair' name='" name "' value='" value                          \
    "'/></instance_attributes>"
#define WATCHDOG_FOR(list)                                                                                   \
    "<primitive id='watchdog' class='stonith' type='fence_watchdog'>" PAIR("pcmk_host_list",                 \
                                                                           list) "</primitive>"
#define BAN(node) "<rsc_location id='l' rsc='watchdog' node='" node "' score='-INFINITY'/>"
#define LACKS_SBD                                                                                            \
    " cannot be fenced by watchdog: stonith-watchdog-timeout is set, but sbd does not run there or "         \
    "does not watch Pacemaker"

static const struct iso_now now = {.epoch = 1000};

/* Node a, the remote node r and the guest g have the record. Node b has none. */
static xmlNode *cib_with(const char *timeout, const char *record, const char *device, const char *constraint)
{
    g_autofree char *sets =
        g_strdup_printf("<instance_attributes id='e'/>" PAIR(SBD_ATTRIBUTE, "%s"), record);
    g_autofree char *text = g_strdup_printf(
        "<cib><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='o1' name='stonith-watchdog-timeout' value='%s'/></cluster_property_set></crm_config>"
        "<nodes><node id='2' uname='b' type='member'/><node id='1' uname='a'>%s</node><node id='3'/>"
        "<node id='r' uname='r' type='remote'>%s</node><node id='g' uname='g' type='remote'>%s</node></nodes>"
        "<resources><primitive id='r' class='ocf' provider='pacemaker' type='remote'/>%s</resources>"
        "<constraints>%s</constraints></configuration><status/></cib>",
        timeout, sets, sets, sets, device, constraint);

    return xml_parse(text, NULL);
}

static unsigned wait_for_a(xmlNode *cib, long long own_sbd_ms)
{
    return self_fencing_wait_s(cib, "a", watchdog_timeout_of(cib, (struct iso_now){0}), own_sbd_ms);
}

/* The fencer must wait as long as the scheduler and the controller expect. */
static void the_timeout_follows_rules_and_scores(void **state)
{
    XML_AUTO xmlNode *cib =
        xml_parse("<cib><configuration><crm_config>"
                  "<cluster_property_set score='1'><nvpair name='stonith-watchdog-timeout' value='10s'/>"
                  "</cluster_property_set><cluster_property_set score='2'>"
                  "<rule><date_expression operation='lt' end='2001-01-01'/></rule>"
                  "<nvpair name='stonith-watchdog-timeout' value='20s'/></cluster_property_set>"
                  "</crm_config></configuration></cib>",
                  NULL);

    assert_int_equal(watchdog_timeout_of(cib, (struct iso_now){.epoch = 0}), 20000);
    assert_int_equal(watchdog_timeout_of(cib, (struct iso_now){.epoch = 1700000000}), 10000);
}

/* The table of doc/guide/watchdog.md. */
static void no_node_counts_as_reset_before_its_sbd_has_acted(void **state)
{
    static const struct {
        const char *option, *record;
        long long own_ms;
        unsigned wait_s;
    } cases[] = {
        {"0", "5s", 5000, 0},
        {"soon", "5s", 5000, 10},
        {"10s", "none", 5000, 0},
        {"-1", "none", 5000, 0},
        {"10s", "5s", 60000, 10},
        {"10s", "10s", 0, 10},
        {"10001ms", "5s", 0, 11},
        {"10s", "10001ms", 0, 21},
        {"10s", "30s", 0, 60},
        {"2s", "3s", 0, 13},
        {"10s", "assumed", 0, 10},
        {"10s", "0", 0, 10},
        {"10s", "", 0, 10},
        {"-1", "7s", 5000, 14},
        {"-1", "3s", 5000, 10},
        {"-1", "assumed", 5000, 10},
        {"-1", "", 0, 0},
        {"9999999s", "", 0, 1000000},
        {"1s", "9999999s", 0, 2000000},
        {"-1", "9999999s", 0, 2000000},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].option, cases[i].record, "", "");

        assert_int_equal(wait_for_a(cib, cases[i].own_ms), cases[i].wait_s);
    }
    assert_int_equal(watchdog_timeout_parse(NULL), 0);
    assert_int_equal(watchdog_timeout_parse(""), 0);
}

static void a_value_that_is_no_time_counts_as_negative(void **state)
{
    static const char *const values[] = {"auto", "-1s", "PT20S"};

    for (size_t i = 0; i < G_N_ELEMENTS(values); i++) {
        XML_AUTO xmlNode *cib = cib_with(values[i], "7s", "", "");

        assert_int_equal(wait_for_a(cib, 5000), 14);
    }
}

static void only_a_missing_or_slow_sbd_is_unsuitable(void **state)
{
    for (long long timeout_ms = -1; timeout_ms <= 2; timeout_ms++) {
        assert_true(sbd_suits(SBD_UNKNOWN, timeout_ms));
        assert_true(sbd_suits(SBD_ASSUMED, timeout_ms));
        assert_false(sbd_suits(SBD_NONE, timeout_ms));
        assert_int_equal(sbd_suits(2, timeout_ms), timeout_ms == -1 || timeout_ms == 2);
    }
    assert_null(self_fencing_problem("a", 5000, 5000));
}

static void a_record_replaces_the_old_one_and_keeps_the_node(void **state)
{
    static const struct {
        const char *node, *id;
        long long sbd;
        const char *entry, *set, *pair, *value;
    } cases[] = {
        {"a", "1", 5000, "id='1' uname='a'", "set", "pair", "5s"},
        {"b", "2", 1500, "id='2' uname='b' type='member'", "nodes-2", "nodes-2-" SBD_ATTRIBUTE, "1500ms"},
        {"c", "7", SBD_NONE, "id='7' uname='c'", "nodes-7", "nodes-7-" SBD_ATTRIBUTE, "none"},
        {"s", NULL, 1000, "id='s' uname='s' type='remote'", "nodes-s", "nodes-s-" SBD_ATTRIBUTE, "1s"},
    };
    XML_AUTO xmlNode *cib = cib_with("10s", "assumed", "", "");

    assert_true(sbd_recorded(cib, "a") == SBD_ASSUMED);
    assert_true(sbd_recorded(cib, "b") == SBD_UNKNOWN);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *update =
            sbd_record_new(cib, cases[i].node, cases[i].id, cases[i].sbd, SBD_DISK_UNKNOWN);
        g_autofree char *text = xml_text(update);
        g_autofree char *expected =
            g_strdup_printf("<nodes><node %s><instance_attributes id='%s'><nvpair id='%s' name='%s' "
                            "value='%s'/></instance_attributes></node></nodes>",
                            cases[i].entry, cases[i].set, cases[i].pair, SBD_ATTRIBUTE, cases[i].value);

        assert_string_equal(g_strdelimit(text, "\"", '\''), expected);
    }
}

/* Release 0.9 records only the timeout, and upstream nothing. */
static void a_reset_is_certain_only_if_the_record_denies_a_disk(void **state)
{
    for (enum sbd_disk disk = SBD_DISK_UNKNOWN; disk <= SBD_DISK_YES; disk++) {
        for (long long sbd = SBD_NONE; sbd <= 5000; sbd += 5000) {
            XML_AUTO xmlNode *cib = xml_parse("<cib><configuration/></cib>", NULL);
            XML_AUTO xmlNode *nodes = sbd_record_new(cib, "a", "1", sbd, disk);

            xml_add_copy(xml_first(cib, "configuration"), nodes);
            assert_int_equal(sbd_disk_recorded(cib, "a"), disk);
            assert_int_equal(self_fencing_is_certain(cib, "a"), sbd > 0 && disk == SBD_DISK_NO);
            assert_false(self_fencing_is_certain(cib, "b"));
        }
    }
}

static void a_node_must_self_fence_if_any_fencer_counts_on_it(void **state)
{
    static const struct {
        const char *option, *device, *constraint;
        bool expected;
    } cases[] = {
        {"0", "", "", false},
        {"-1", "", "", true},
        {"10s", WATCHDOG_FOR(""), "", true},
        {"10s", WATCHDOG_FOR("b A"), "", true},
        {"10s", WATCHDOG_FOR("b"), "", false},
        {"10s", WATCHDOG_FOR("b"), BAN("a"), true},
        {"10s", "<primitive id='d' class='stonith' type='x'>" PAIR("pcmk_host_list", "b") "</primitive>", "",
         true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].option, "", cases[i].device, cases[i].constraint);

        assert_int_equal(self_fencing_expected(cib, "a", now), cases[i].expected);
    }
}

static void expect_sentences(GPtrArray *sentences, const char *expected)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (guint i = 0; i < sentences->len; i++) {
        g_string_append_printf(text, "%s\n", (char *)sentences->pdata[i]);
    }
    g_ptr_array_unref(sentences);
    assert_string_equal(text->str, expected);
}

static void the_administrator_is_warned_of_each_covered_machine_with_a_bad_record(void **state)
{
    static const struct {
        const char *option, *record, *device, *problems, *delays;
    } cases[] = {
        {"0", "none", "", "", ""},
        {"10s", "10s", "", "", ""},
        {"10s", "none", "", "a" LACKS_SBD "\nr" LACKS_SBD "\n", ""},
        {"10s", "30s", WATCHDOG_FOR("a b"), "",
         "a takes 60s to fence by watchdog: its SBD_WATCHDOG_TIMEOUT (30s) is longer than "
         "stonith-watchdog-timeout (10s)\n"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].option, cases[i].record, cases[i].device, "");

        expect_sentences(self_fencing_problems(cib, now), cases[i].problems);
        expect_sentences(self_fencing_delays(cib, now), cases[i].delays);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_timeout_follows_rules_and_scores),
        cmocka_unit_test(no_node_counts_as_reset_before_its_sbd_has_acted),
        cmocka_unit_test(a_value_that_is_no_time_counts_as_negative),
        cmocka_unit_test(only_a_missing_or_slow_sbd_is_unsuitable),
        cmocka_unit_test(a_record_replaces_the_old_one_and_keeps_the_node),
        cmocka_unit_test(a_reset_is_certain_only_if_the_record_denies_a_disk),
        cmocka_unit_test(a_node_must_self_fence_if_any_fencer_counts_on_it),
        cmocka_unit_test(the_administrator_is_warned_of_each_covered_machine_with_a_bad_record),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
