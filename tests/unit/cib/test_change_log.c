/* What the CIB managers of three nodes log of a change. */
#include "config.h"

#include "lib/common/log.h"
#include "tests/unit/cib/cib_managers.h"

#define ALICE "cib_user='alice'"
#define WEB(name, value)                                                                                     \
    "<primitive id='web' class='ocf'><instance_attributes id='set'><nvpair id='pair' name='" name            \
    "' value='" value "'/></instance_attributes></primitive>"

#define SET(tag, name) "<" tag " id='set'><nvpair id='pair' name='" name "' value='$'/></" tag ">"

static const char primitive[] = "<resources><primitive id='web' class='ocf'>*</primitive></resources>";
static GString *system_log, *detail_log;

static void collect(const struct log_site *site, va_list args)
{
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    g_autofree char *line = g_strdup_vprintf(site->format, args);
#pragma GCC diagnostic pop

    g_string_append_printf(site->level <= LOG_NOTICE ? system_log : detail_log, "%s\n", line);
}

static void change(const char *op, const char *section, const char *xml)
{
    g_string_truncate(system_log, 0);
    g_string_truncate(detail_log, 0);
    log_set_sink(collect);
    request(1, op, section, xml, ALICE);
    deliver();
}

static unsigned count(const GString *log, const char *text)
{
    unsigned found = 0;

    for (const char *at = log->str; (at = strstr(at, text)) != NULL; at++) {
        found++;
    }
    return found;
}

static void each_node_logs_the_change_and_its_author(void **state)
{
    change(CIB_OP_CREATE, "resources", WEB("port", "80"));
    assert_int_equal(count(system_log, "by alice with test on n2: added primitive web: class=ocf\n"), 3);
    assert_int_equal(count(system_log, "port"), 0);
    assert_int_equal(count(detail_log, "added port of primitive web\n"), 3);
    change(CIB_OP_MODIFY, "resources", WEB("port", "81"));
    assert_int_equal(count(system_log, "changed port of primitive web\n"), 3);
    assert_int_equal(count(detail_log, "changed port of primitive web from 80 to 81\n"), 3);
    change(CIB_OP_REPLACE, "resources", "<resources><group id='g'>" WEB("port", "81") "</group></resources>");
    assert_int_equal(count(system_log, "moved primitive web into group g\n"), 3);
    assert_int_equal(count(system_log, "removed") + count(system_log, "added primitive"), 0);
    change(CIB_OP_DELETE, "resources", "<group id='g'/>");
    assert_int_equal(count(system_log, "removed primitive web"), 3);
}

static void the_status_is_not_logged(void **state)
{
    change(CIB_OP_CREATE, "status", "<node_state id='9' uname='n9'/>");
    assert_string_equal(system_log->str, "");
}

static void a_refusal_names_the_client(void **state)
{
    change(CIB_OP_CREATE, "resources", "<bogus id='a'/>");
    assert_int_equal(count(system_log, "Refused a change of the CIB (cib_create) by alice with test"), 3);
    assert_int_equal(count(system_log, "added"), 0);
}

static void secrets_are_masked(void **state)
{
    change(CIB_OP_CREATE, "resources", WEB("password", "hidden1"));
    assert_int_equal(count(detail_log, "password of primitive web\n"), 3);
    change(CIB_OP_CREATE, "status",
           "<node_state id='9'><lrm_rsc_op id='o' op-secure-params=' pin '/></node_state>");
    change(CIB_OP_MODIFY, "resources", WEB("pin", "hidden2"));
    change(CIB_OP_MODIFY, "resources", WEB("pin", "hidden3"));
    assert_int_equal(count(detail_log, "changed pin of primitive web: ****\n"), 3);
    assert_int_equal(count(system_log, "hidden") + count(detail_log, "hidden"), 0);
}

/* The value stands in the place of "$"; without one, the part is left out. */
static void replace_with(const char *section, const char *outer, const char *part, const char *value)
{
    g_autoptr(GString) xml = g_string_new(outer);

    g_string_replace(xml, "*", value != NULL ? part : "", 0);
    g_string_replace(xml, "$", value != NULL ? value : "", 0);
    change(CIB_OP_REPLACE, section, xml->str);
}

static void free_text_stays_out_of_the_system_log(void **state)
{
    static const char bundle[] = "<resources><bundle id='box'>*</bundle></resources>";
    static const struct {
        const char *section, *outer, *part;
    } places[] = {
        {"resources", primitive, SET("instance_attributes", "options")},
        {"resources", primitive, SET("instance_attributes", "standby")},
        {"resources", primitive, SET("meta_attributes", "licence")},
        {"resources", primitive, "<operations><op id='o' description='$'/></operations>"},
        {"resources", bundle, "<podman image='i' options='$'/>"},
        {"resources", bundle, "<docker image='i' run-command='$'/>"},
        {"resources", bundle, "<storage><storage-mapping id='m' options='$'/></storage>"},
        {"nodes", "<nodes><node id='1' uname='n1'>*</node></nodes>", SET("instance_attributes", "licence")},
        {"crm_config", "<crm_config>*</crm_config>", SET("cluster_property_set", "licence")},
        {"alerts", "<alerts><alert id='a'>*</alert></alerts>", SET("instance_attributes", "trap_options")},
        {"alerts", "<alerts><alert id='a'><recipient id='r'>*</recipient></alert></alerts>",
         SET("instance_attributes", "hook")},
    };
    static const char *const values[] = {"hidden1", "hidden2", NULL};

    change(CIB_OP_CREATE, "configuration", "<alerts/>");
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        replace_with(places[i].section, places[i].outer, "", NULL);
        for (size_t k = 0; k < G_N_ELEMENTS(values); k++) {
            replace_with(places[i].section, places[i].outer, places[i].part, values[k]);
            assert_int_equal(count(system_log, "Configuration"), 3);
            assert_int_equal(count(system_log, "hidden"), 0);
            assert_true(count(detail_log, "hidden") > 0);
        }
    }
}

static void the_system_log_has_the_clusters_own_settings(void **state)
{
    replace_with("resources", primitive, "", NULL);
    replace_with("resources", primitive, SET("meta_attributes", "target-role"), "Stopped");
    assert_int_equal(count(system_log, "added target-role of primitive web: Stopped\n"), 3);
    replace_with("crm_config", "<crm_config>*</crm_config>", SET("cluster_property_set", "batch-limit"), "1");
    replace_with("crm_config", "<crm_config>*</crm_config>", SET("cluster_property_set", "batch-limit"), "2");
    assert_int_equal(count(system_log, "changed batch-limit of the cluster from 1 to 2\n"), 3);
    assert_int_equal(count(detail_log, "batch-limit"), 0);
}

static void a_value_that_cibsecret_takes_or_returns_is_masked(void **state)
{
    change(CIB_OP_CREATE, "resources", WEB("licence", "hidden"));
    change(CIB_OP_MODIFY, "resources", WEB("licence", "lrm://"));
    assert_int_equal(count(detail_log, "changed licence of primitive web: ****\n"), 3);
    change(CIB_OP_MODIFY, "resources", WEB("licence", "hidden"));
    assert_int_equal(count(detail_log, "changed licence of primitive web: ****\n"), 3);
}

static void a_value_that_a_password_refers_to_is_masked(void **state)
{
    static const char outer[] = "<resources><primitive id='web' class='ocf'>*<instance_attributes id='s'>"
                                "<nvpair id-ref='pair' name='password'/></instance_attributes></primitive>"
                                "</resources>";

    replace_with("resources", outer, SET("instance_attributes", "word"), "hidden1");
    replace_with("resources", outer, SET("instance_attributes", "word"), "hidden2");
    assert_int_equal(count(detail_log, "changed word of primitive web: ****\n"), 3);
}

static void siblings_without_an_id_of_their_own_are_told_apart(void **state)
{
    static const char outer[] = "<resources><primitive id='copy' class='ocf'><instance_attributes id='s'>*"
                                "<nvpair id-ref='b'/><nvpair id-ref='c'/><nvpair id-ref='c'/>"
                                "</instance_attributes></primitive></resources>";

    replace_with("resources", outer, "<nvpair id-ref='$'/>", "a");
    replace_with("resources", outer, "", NULL);
    assert_int_equal(count(system_log, "removed the reference to a in primitive copy\n"), 3);
    assert_int_equal(count(system_log, "\n"), 3);
}

static void a_value_cannot_begin_a_line(void **state)
{
    change(CIB_OP_CREATE, "resources", WEB("motto", "a"));
    change(CIB_OP_MODIFY, "resources", WEB("motto", "b&#10;crit: forged&#13;&#x2028;%s"));
    assert_int_equal(count(detail_log, "to b crit: forged"), 3);
    change(CIB_OP_MODIFY, "resources", WEB("b&#10;crit: forged&#13;&#x2028;%s", "a"));
    assert_int_equal(count(system_log, "\n"), 6);
    assert_int_equal(count(system_log, "to b crit: forged"), 3);
}

static void a_large_change_has_few_and_short_lines(void **state)
{
    g_autoptr(GString) xml = g_string_new("<resources>");

    for (int i = 0; i < 500; i++) {
        g_string_append_printf(xml, "<primitive id='r%d' class='ocf' type='%01000d'/>", i, 0);
    }
    change(CIB_OP_REPLACE, "resources", g_string_append(xml, "</resources>")->str);
    assert_int_equal(count(system_log, "460 further changes\n"), 3);
    assert_true(system_log->len < 50000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        story_test(each_node_logs_the_change_and_its_author),
        story_test(the_status_is_not_logged),
        story_test(a_refusal_names_the_client),
        story_test(secrets_are_masked),
        story_test(free_text_stays_out_of_the_system_log),
        story_test(the_system_log_has_the_clusters_own_settings),
        story_test(a_value_that_a_password_refers_to_is_masked),
        story_test(a_value_that_cibsecret_takes_or_returns_is_masked),
        story_test(siblings_without_an_id_of_their_own_are_told_apart),
        story_test(a_value_cannot_begin_a_line),
        story_test(a_large_change_has_few_and_short_lines),
    };

    system_log = g_string_new(NULL);
    detail_log = g_string_new(NULL);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
