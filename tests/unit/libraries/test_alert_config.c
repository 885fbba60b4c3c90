/* Alerts as the CIB describes them: who hears of what, with which options. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/config/alert_config.h"
#include "lib/common/xml/xml.h"

static GPtrArray *parse(const char *text)
{
    xmlNode *alerts = xml_parse(text, NULL);
    GPtrArray *list = alerts_parse(alerts, (struct iso_now){.offset = 2 * 3600});

    xml_free(alerts);
    return list;
}

static void test_plain_alert_hears_all_but_attributes(void **state)
{
    GPtrArray *list = parse("<alerts><alert id='a' path='/bin/a'/></alerts>");
    const struct alert *alert = list->pdata[0];

    (void)state;
    assert_int_equal(list->len, 1);
    assert_string_equal(alert->path, "/bin/a");
    assert_null(alert->recipient);
    assert_int_equal(alert->timeout_ms, 30000);
    assert_int_equal(alert->kinds, ALERT_NODE | ALERT_FENCING | ALERT_RESOURCE);
    assert_false(alert_wants_attribute(alert, "pingd"));
    g_ptr_array_unref(list);
}

static void test_recipient_has_the_last_word(void **state)
{
    GPtrArray *list =
        parse("<alerts><alert id='a' path='/bin/a'>"
              "<meta_attributes id='m'><nvpair id='t' name='timeout' value='5s'/></meta_attributes>"
              "<instance_attributes id='i'><nvpair id='x' name='x' value='1'/>"
              "<nvpair id='y' name='y' value='1'/></instance_attributes>"
              "<recipient id='r1' value='one'/>"
              "<recipient id='r2' value='two'><instance_attributes id='i2'>"
              "<nvpair id='x2' name='x' value='2'/></instance_attributes></recipient>"
              "</alert></alerts>");
    const struct alert *one = list->pdata[0], *two = list->pdata[1];

    (void)state;
    assert_int_equal(list->len, 2);
    assert_string_equal(one->recipient, "one");
    assert_string_equal(g_hash_table_lookup(one->environment, "x"), "1");
    assert_string_equal(two->recipient, "two");
    assert_string_equal(g_hash_table_lookup(two->environment, "x"), "2");
    assert_string_equal(g_hash_table_lookup(two->environment, "y"), "1");
    assert_int_equal(two->timeout_ms, 5000);
    g_ptr_array_unref(list);
}

static void test_disabled_ones_are_left_out(void **state)
{
    GPtrArray *list =
        parse("<alerts><alert id='off' path='/a'>"
              "<meta_attributes id='m1'><nvpair id='e1' name='enabled' value='false'/></meta_attributes>"
              "<recipient id='r' value='r'>"
              "<meta_attributes id='m2'><nvpair id='e2' name='enabled' value='true'/></meta_attributes>"
              "</recipient></alert><alert id='odd' path='/a'>"
              "<meta_attributes id='m3'><nvpair id='e3' name='enabled' value='maybe'/></meta_attributes>"
              "</alert><alert id='nobody' path='/a'><recipient id='s' value='s'>"
              "<meta_attributes id='m4'><nvpair id='e4' name='enabled' value='0'/></meta_attributes>"
              "</recipient></alert><alert id='on' path='/a'>"
              "<meta_attributes id='m5'><nvpair id='e5' name='enabled' value='yes'/></meta_attributes>"
              "<recipient id='t' value='t'>"
              "<meta_attributes id='m6'><nvpair id='e6' name='enabled' value='off'/></meta_attributes>"
              "</recipient><recipient id='u' value='u'/></alert></alerts>");

    (void)state;
    assert_int_equal(list->len, 1);
    assert_string_equal(((struct alert *)list->pdata[0])->recipient, "u");
    g_ptr_array_unref(list);
}

#define SET(tag, attributes, rule, name, value)                                                              \
    "<" tag " " attributes ">" rule "<nvpair name='" name "' value='" value "'/></" tag ">"
#define ENABLED(attributes, rule, value) SET("meta_attributes", attributes, rule, "enabled", value)
#define AT_HOUR(hour)                                                                                        \
    "<rule><date_expression operation='date_spec'><date_spec hours='" hour "'/></date_expression></rule>"

static bool is_enabled_with(const char *sets)
{
    g_autofree char *text = g_strdup_printf("<alerts><alert id='a' path='/a'>%s</alert></alerts>", sets);
    g_autoptr(GPtrArray) list = parse(text);

    return list->len == 1;
}

static void test_sets_rank_as_everywhere(void **state)
{
    assert_true(is_enabled_with(ENABLED("score='10'", "", "true") ENABLED("score='1'", "", "false")));
    assert_true(is_enabled_with(ENABLED("score='1'", "", "false") ENABLED("score='10'", "", "true")));
    assert_false(is_enabled_with(ENABLED("", "", "true") ENABLED("", "", "false")));
}

static void test_hours_are_local(void **state)
{
    assert_false(is_enabled_with(ENABLED("", AT_HOUR("2"), "false")));
    assert_true(is_enabled_with(ENABLED("", AT_HOUR("0"), "false")));
}

static void test_the_first_parameters_stay(void **state)
{
    g_autoptr(GPtrArray) list =
        parse("<alerts><alert id='a' path='/a'>" SET("instance_attributes", "id='i'", "", "x", "1")
                  SET("instance_attributes", "id='j' score='9'", "", "x", "2")
                      SET("instance_attributes", "id='k'", "", "y", "3") "</alert></alerts>");
    const struct alert *alert = list->pdata[0];

    assert_string_equal(g_hash_table_lookup(alert->environment, "x"), "1");
    assert_string_equal(g_hash_table_lookup(alert->environment, "y"), "3");
}

static void test_selected_attributes(void **state)
{
    GPtrArray *list =
        parse("<alerts><alert id='a' path='/bin/a'><select><select_attributes>"
              "<attribute id='n' name='pingd'/></select_attributes></select></alert>"
              "<alert id='b' path='/bin/b'><select><select_attributes/></select></alert></alerts>");

    (void)state;
    assert_int_equal(((struct alert *)list->pdata[0])->kinds, ALERT_ATTRIBUTE);
    assert_true(alert_wants_attribute(list->pdata[0], "pingd"));
    assert_false(alert_wants_attribute(list->pdata[0], "other"));
    assert_true(alert_wants_attribute(list->pdata[1], "other"));
    g_ptr_array_unref(list);
}

static void test_incomplete_ones_are_ignored(void **state)
{
    GPtrArray *list =
        parse("<alerts><alert id='a'/><alert path='/bin/b'/><alert id='c' path='/bin/c'/></alerts>");

    (void)state;
    assert_int_equal(list->len, 1);
    g_ptr_array_unref(list);
    list = alerts_parse(NULL, (struct iso_now){0});
    assert_int_equal(list->len, 0);
    g_ptr_array_unref(list);
}

#define SERVICES(value, delay)                                                                               \
    "<meta_attributes id='m'><nvpair id='s' name='service-alerts' value='" value "'/>"                       \
    "<nvpair id='d' name='service-alert-delay' value='" delay "'/></meta_attributes>"

static void test_services_are_asked_for_by_an_attribute(void **state)
{
    GPtrArray *list =
        parse("<alerts><alert id='a' path='/bin/a'>" SERVICES("true", "2min") //
              "<recipient id='r1' value='1'><select><select_nodes/></select></recipient>"
              "<recipient id='r2' value='2'>" SERVICES("only", "0") "</recipient>" //
                                                                    "<recipient id='r3' value='3'>" SERVICES(
                                                                        "false", "soon") "</recipient>" //
                                                                                         "</alert></alerts>");

    (void)state;
    assert_int_equal(alert_for_recipient(list, "r1")->kinds, ALERT_NODE | ALERT_SERVICE);
    assert_int_equal(alert_for_recipient(list, "r1")->delay_ms, 120000);
    assert_int_equal(alert_for_recipient(list, "r2")->kinds, ALERT_SERVICE);
    assert_int_equal(alert_for_recipient(list, "r2")->delay_ms, 0);
    assert_int_equal(alert_for_recipient(list, "r3")->kinds, ALERT_NODE | ALERT_FENCING | ALERT_RESOURCE);
    assert_int_equal(alert_for_recipient(list, "r3")->delay_ms, 30000);
    g_ptr_array_unref(list);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_plain_alert_hears_all_but_attributes),
        cmocka_unit_test(test_recipient_has_the_last_word),
        cmocka_unit_test(test_disabled_ones_are_left_out),
        cmocka_unit_test(test_sets_rank_as_everywhere),
        cmocka_unit_test(test_hours_are_local),
        cmocka_unit_test(test_the_first_parameters_stay),
        cmocka_unit_test(test_selected_attributes),
        cmocka_unit_test(test_incomplete_ones_are_ignored),
        cmocka_unit_test(test_services_are_asked_for_by_an_attribute),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
