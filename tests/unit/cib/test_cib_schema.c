/* Schemas of the CIB: names and their order, what conforms, what an upgrade makes of a configuration. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <string.h>
#include <glib.h>
#include <libxslt/transform.h>
#include "cib/schema/schema.h"
#include "cib/document/version.h"
#include "lib/common/results.h"

static unsigned reports;

static void count_report(void *arg, const char *place, const char *text)
{
    (void)arg;
    (void)place;
    (void)text;
    reports++;
}

static xmlNode *cib_with(const char *schema, const char *configuration)
{
    char *text = g_strdup_printf(
        "<cib %s%s%s admin_epoch='0' epoch='1' num_updates='0'><configuration>%s</configuration>"
        "<status/></cib>",
        schema != NULL ? "validate-with='" : "", schema != NULL ? schema : "", schema != NULL ? "'" : "",
        configuration);
    xmlNode *cib = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(cib);
    g_free(text);
    return cib;
}

#define EMPTY "<crm_config/><nodes/><resources/><constraints/>"
#define RESOURCES(text) "<crm_config/><nodes/><resources>" text "</resources><constraints/>"

static bool conforms(const char *schema, const char *configuration)
{
    XML_AUTO xmlNode *cib = cib_with(schema, configuration);

    reports = 0;
    return schema_validate(cib, count_report, NULL) == 0;
}

static void test_names(void **state)
{
    (void)state;
    assert_int_equal(schema_index("pacemaker-1.0"), 0);
    assert_string_equal(schema_name(schema_latest()), "pacemaker-3.9");
    assert_true(schema_index("pacemaker-2.10") > schema_index("pacemaker-2.9"));
    assert_true(schema_index("pacemaker-3.0") == schema_index("pacemaker-2.10") + 1);
    assert_true(schema_index("NONE") > schema_index("Pacemaker-Next"));
    assert_int_equal(schema_index("pacemaker-7.7"), -1);
    assert_int_equal(schema_index(NULL), -1);
    assert_null(schema_name(-1));
    assert_true(schema_at_least("pacemaker-1.2", "pacemaker-1.2"));
    assert_false(schema_at_least("pacemaker-1.0", "pacemaker-1.2"));
    assert_true(schema_at_least("none", "pacemaker-3.9"));
}

static void test_every_schema_accepts_an_empty_configuration(void **state)
{
    (void)state;
    for (int i = 0; schema_name(i) != NULL; i++) {
        if (!conforms(schema_name(i), EMPTY)) {
            fail_msg("%s refuses an empty configuration", schema_name(i));
        }
    }
}

static void test_what_conforms(void **state)
{
    static const struct {
        const char *schema, *configuration;
        bool conforms;
    } cases[] = {
        {"pacemaker-3.9", RESOURCES("<primitive id='a' class='ocf' provider='p' type='t'/>"), true},
        {"pacemaker-3.9", RESOURCES("<primitive id='a' class='ocf' type='t'/>"), false},
        {"pacemaker-3.9",
         RESOURCES(
             "<primitive id='a' class='ocf' provider='p' type='t'/><primitive id='a' class='lsb' type='t'/>"),
         false},
        {"pacemaker-3.9", RESOURCES("<bogus/>"), false},
        {"none", RESOURCES("<bogus/>"), true},
        {"NONE", RESOURCES("<bogus/>"), true},
        {"pacemaker-9.9", EMPTY, false},
        {"Pacemaker-3.9", EMPTY, false},
        {"pacemaker-3.9", "<crm_config/><nodes/><resources/>", false},
        {"pacemaker-3.9", "<constraints/><resources/><nodes/><crm_config/>", true},
        {"pacemaker-3.6",
         RESOURCES(
             "<primitive id='a' class='lsb' type='t'><operations><op id='o' name='monitor' interval='1' "
             "role='Promoted'/></operations></primitive>"),
         false},
        {"pacemaker-3.7",
         RESOURCES(
             "<primitive id='a' class='lsb' type='t'><operations><op id='o' name='monitor' interval='1' "
             "role='Promoted'/></operations></primitive>"),
         true},
        {"pacemaker-3.9",
         "<crm_config/><nodes/><resources/><constraints><rsc_location id='l' rsc='nobody' node='n' "
         "score='1'/>"
         "</constraints>",
         false},
        {"pacemaker-3.9",
         "<crm_config><cluster_property_set id='s'><nvpair id='i' name='stonith_enabled' value='1'/>"
         "</cluster_property_set></crm_config><nodes/><resources/><constraints/>",
         false},
        {"pacemaker-4.0", RESOURCES("<clone id='c'><primitive id='p' class='lsb' type='t'/></clone>"), true},
        {"pacemaker-3.10", RESOURCES("<master id='c'><primitive id='p' class='lsb' type='t'/></master>"),
         true},
        {"pacemaker-4.0", RESOURCES("<master id='c'><primitive id='p' class='lsb' type='t'/></master>"),
         false},
        {"pacemaker-4.0", RESOURCES("<primitive id='p' class='nagios' type='t'/>"), false},
        {"pacemaker-2.10",
         "<crm_config><cluster_property_set id='s'><nvpair id='i' name='stonith_enabled' value='1'/>"
         "</cluster_property_set></crm_config><nodes/><resources/><constraints/>",
         true},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        if (conforms(cases[i].schema, cases[i].configuration) != cases[i].conforms) {
            fail_msg("%s, %s", cases[i].schema, cases[i].configuration);
        }
        assert_true(cases[i].conforms || reports > 0);
    }
}

static void test_no_schema_becomes_none(void **state)
{
    XML_AUTO xmlNode *cib = cib_with(NULL, RESOURCES("<bogus/>"));

    (void)state;
    assert_int_equal(schema_validate(cib, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "none");
}

static void test_upgrade_renames(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("pacemaker-3.0", EMPTY);
    int best = -1;

    (void)state;
    assert_int_equal(schema_upgrade(cib, "pacemaker-3.4", true, &best, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-3.4");
    assert_int_equal(schema_upgrade(cib, NULL, true, &best, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-3.9");
    assert_int_equal(best, schema_latest());
}

#define ACLS_1_3 \
    EMPTY "<acls><acl_role id='r'><read id='p' tag='nodes'/></acl_role>" \
          "<acl_user id='u'><role_ref id='r'/></acl_user>" \
          "<acl_user id='v'><write id='q' xpath='//a' attribute='b'/></acl_user></acls>"

static void assert_acls_2_0(const xmlNode *cib)
{
    XML_AUTO xmlNode *acls = xml_copy(xml_first(xml_first(cib, "configuration"), "acls"));
    char *text = xml_text(acls);

    assert_string_equal(
        text,
        "<acls><acl_role id=\"r\"><acl_permission id=\"p\" kind=\"read\" object-type=\"nodes\"/></acl_role>"
        "<acl_target id=\"u\"><role id=\"r\"/></acl_target><acl_target id=\"v\"><role "
        "id=\"auto-v\"/></acl_target>"
        "<acl_role id=\"auto-v\"><acl_permission id=\"q\" kind=\"write\" "
        "xpath=\"//a[@b]\"/></acl_role></acls>");
    free(text);
}

/* Of a newer node: kept as it is, and nothing is upgraded to it, for older nodes could not read that */
static void test_newer_schemas_are_kept(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("pacemaker-4.0", EMPTY);
    int best = -1;

    (void)state;
    assert_int_equal(schema_validate(cib, count_report, NULL), 0);
    assert_int_equal(schema_upgrade(cib, NULL, true, &best, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-4.0");
    assert_int_equal(schema_prepare(&cib, count_report, NULL), SCHEMA_USABLE);
}

static void collect_warning(void *arg, const char *place, const char *text)
{
    assert_string_equal(place, SCHEMA_WARNING);
    g_string_append_printf(arg, "%s\n", text);
}

static void test_upgrade_to_4_0(void **state)
{
    XML_AUTO xmlNode *cib = cib_with(
        "pacemaker-3.9",
        "<crm_config><cluster_property_set id='s'><nvpair id='o' name='remove-after-stop' value='1'/>"
        "</cluster_property_set></crm_config><nodes/><resources><primitive id='n' class='nagios' type='t'/>"
        "<bundle id='b'><rkt image='i'/></bundle><master id='m'><primitive id='p' class='lsb' type='t'/>"
        "</master></resources><constraints><rsc_order id='c' first='n' then='m'/></constraints>");
    g_autoptr(GString) warnings = g_string_new(NULL), repeated = g_string_new(NULL);
    int best = -1;

    (void)state;
    assert_int_equal(schema_upgrade(cib, "pacemaker-3.10", true, &best, collect_warning, warnings), 0);
    schema_report_upgrade(cib, "pacemaker-3.10", collect_warning, warnings);
    assert_string_equal(warnings->str, "");
    schema_report_upgrade(cib, "pacemaker-4.0", collect_warning, repeated);
    assert_int_equal(schema_upgrade(cib, "pacemaker-4.0", true, &best, collect_warning, warnings), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-4.0");
    assert_string_equal(xml_id(xml_find_below(cib, "clone", 3)), "m");
    assert_string_equal(warnings->str,
                        "Dropping remove-after-stop (nvpair o) from s: schema 4.0 does not support it\n"
                        "Dropping primitive n: schema 4.0 does not support the class nagios\n"
                        "Dropping bundle b: schema 4.0 does not support rkt\n"
                        "Dropping constraint c, which is about a dropped resource\n");
    assert_string_equal(repeated->str, warnings->str);
}

static unsigned count_of(xmlNode *cib, const char *path)
{
    xpath_result_t *found = xpath_eval(cib, path, NULL);
    unsigned count = (unsigned)xpath_count(found);

    xpath_free(found);
    return count;
}

static void test_permission_follows_masters(void **state)
{
    XML_AUTO xmlNode *cib = cib_with(
        "pacemaker-3.9",
        "<crm_config/><nodes/><resources><clone id='c'><primitive id='q' class='lsb' type='t'/></clone>"
        "<master id='m'><primitive id='p' class='lsb' type='t'/></master></resources><constraints/><acls>"
        "<acl_role id='r'><acl_permission id='d' kind='deny' object-type='master'/></acl_role></acls>");
    int best = -1;

    assert_int_equal(schema_upgrade(cib, "pacemaker-4.0", true, &best, count_report, NULL), 0);
    const char *path = xml_get(xml_find_below(cib, "acl_permission", 4), "xpath");
    g_autofree char *of_master = g_strdup_printf("%s[@id='m']", path);

    assert_non_null(path);
    assert_int_equal(count_of(cib, path), 1);
    assert_int_equal(count_of(cib, of_master), 1);
}

static void test_shared_requirement_is_upgraded(void **state)
{
    XML_AUTO xmlNode *cib = cib_with(
        "pacemaker-2.10",
        "<crm_config/><nodes/><resources><primitive id='a' class='lsb' type='t'><operations>"
        "<op id='o' name='start' interval='0'><meta_attributes id='m'>"
        "<nvpair id='r' name='requires' value='nothing'/></meta_attributes></op></operations></primitive>"
        "<primitive id='b' class='lsb' type='t'><meta_attributes id-ref='m'/></primitive>"
        "<primitive id='c' class='lsb' type='t'><operations><op id='p' name='start' interval='0'>"
        "<meta_attributes id-ref='m'/></op></operations></primitive></resources><constraints/>");
    int best = -1;

    assert_int_equal(schema_upgrade(cib, NULL, true, &best, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-3.9");
    assert_int_equal(count_of(cib, "//primitive/meta_attributes/*[@name='requires'][@value='nothing']"), 3);
}

static void test_failed_upgrade_to_4_0_changes_nothing(void **state)
{
    static const char *const constraints[][2] = {
        {"<rsc_location id='l' rsc='t' node='n' score='1'/>", "unknown ID \"t\""},
        {"<rsc_location id='l' rsc='p'><rule id='r' score='1'><rule id-ref='r'/></rule></rsc_location>",
         "form a circle"},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(constraints); i++) {
        g_autofree char *text = g_strdup_printf(
            "<crm_config/><nodes/><resources><template id='t' class='upstart' type='t'/>"
            "<primitive id='p' class='lsb' type='t'/></resources><constraints>%s</constraints>",
            constraints[i][0]);
        XML_AUTO xmlNode *cib = cib_with("pacemaker-3.10", text);
        g_autofree char *before = xml_text(cib), *after = NULL;
        g_autoptr(GString) warnings = g_string_new(NULL);
        int best = -1;

        assert_int_equal(schema_upgrade(cib, "pacemaker-4.0", true, &best, collect_warning, warnings),
                         -PCMK_ERR_SCHEMA_VALIDATION);
        after = xml_text(cib);
        assert_string_equal(after, before);
        assert_non_null(strstr(warnings->str, constraints[i][1]));
        assert_null(strstr(warnings->str, "Dropping"));
    }
}

static void add_node_state(xmlNode *cib, const char *join, const char *feature_set)
{
    xmlNode *node = xml_add(xml_first(cib, "status"), "node_state");
    xmlNode *pair = xml_add(xml_add(xml_add(node, "transient_attributes"), "instance_attributes"), "nvpair");

    xml_set(node, "join", join);
    xml_set(pair, "name", feature_set != NULL ? "#feature-set" : "other");
    xml_set(pair, "value", feature_set);
}

static void test_how_far_an_upgrade_goes(void **state)
{
    static const struct {
        const char *schema, *mark, *first, *second;
        unsigned present;
        const char *of_cluster, *of_file;
    } cases[] = {
        {"pacemaker-3.0", "3.16.1", OWN_FEATURE_SET, OWN_FEATURE_SET, 2, "pacemaker-3.9", "pacemaker-3.9"},
        {"pacemaker-3.0", "3.16.1", "3.20.1", "3.20.0", 2, "pacemaker-4.0", "pacemaker-3.9"},
        {"pacemaker-3.0", "3.16.1", "3.20.5", "3.19.6", 2, "pacemaker-3.10", "pacemaker-3.9"},
        {"pacemaker-3.0", "3.20.0", "3.19.0", "3.20.5", 2, "pacemaker-3.9", "pacemaker-4.0"},
        {"pacemaker-3.10", "3.16.1", "3.20.5", "3.20.5", 2, "pacemaker-4.0", "pacemaker-4.0"},
        {"pacemaker-3.10", "3.16.1", "3.20.5", NULL, 2, "pacemaker-3.9", "pacemaker-4.0"},
        {"pacemaker-3.10", "3.16.1", "3.20.5", "3.20.5", 3, "pacemaker-3.9", "pacemaker-4.0"},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].schema, EMPTY);

        xml_set(cib, "crm_feature_set", cases[i].mark);
        add_node_state(cib, "member", cases[i].first);
        add_node_state(cib, "member", cases[i].second);
        add_node_state(cib, "down", NULL);
        assert_string_equal(cib_upgrade_goal_of_cluster(cib, cases[i].present), cases[i].of_cluster);
        assert_string_equal(cib_upgrade_goal(cib), cases[i].of_file);
    }
}

static void test_upgrade_of_access_control(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("pacemaker-1.3", ACLS_1_3);
    int best = -1;

    (void)state;
    assert_int_equal(schema_upgrade(cib, "pacemaker-2.0", true, &best, count_report, NULL), 0);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-2.0");
    assert_acls_2_0(cib);
}

/* What Debian's cibadmin --upgrade makes of it */
static const char old_syntax[] =
    "<configuration><crm_config><cluster_property_set id='opts'>"
    "<nvpair id='o1' name='stonith_enabled' value='false'/>"
    "<nvpair id='o2' name='default_resource_stickiness' value='77'/>"
    "<nvpair id='o3' name='default-migration-threshold' value='3'/>"
    "<nvpair id='o4' name='default-action-timeout' value='99s'/>"
    "<nvpair id='o5' name='default-resource-failure-stickiness' value='-10'/>"
    "<nvpair id='o6' name='expected-quorum-votes' value='2'/></cluster_property_set>"
    "<cluster_property_set id='opts2' score='5'><rule id='ru1' score='INFINITY'>"
    "<date_expression id='de1' operation='gt' start='2001-01-01'/></rule>"
    "<nvpair id='p1' name='is-managed-default' value='false'/>"
    "<nvpair id='p2' name='default-resource-stickiness' value='88'/>"
    "<nvpair id='p3' name='default_action_timeout' value='55s'/></cluster_property_set>"
    "<cluster_property_set id='opts3'><nvpair id='q1' name='default-resource-stickiness' value='99'/>"
    "<nvpair id='q2' name='symmetric_cluster' value='true'/>"
    "<nvpair id='q3' name='stop_orphan_actions'/></cluster_property_set></crm_config><nodes>"
    "<node id='1' uname='node1' type='normal'/><node id='2' uname='node2' type='ping'/></nodes>"
    "<resources><template id='tt' class='ocf' provider='pacemaker' type='Dummy'>"
    "<meta_attributes id='tm'><nvpair id='tm1' name='resource-failure-stickiness' value='-INFINITY'/>"
    "</meta_attributes><operations><op id='top' name='promote' interval='0' requires='quorum'/>"
    "<op id='topm' name='monitor' interval='10' requires='quorum' timeout='3s'>"
    "<instance_attributes id='tia'><nvpair id='tia1' name='timeout' value='4s'/>"
    "<nvpair id='tia2' name='OCF_CHECK_LEVEL' value='10'/></instance_attributes></op></operations>"
    "</template><group id='gg'><meta_attributes id='gm'>"
    "<nvpair id='gm1' name='resource-failure-stickiness' value='-INFINITY'/>"
    "<nvpair id='gm2' name='isolation' value='docker'/></meta_attributes>"
    "<primitive id='r8' class='ocf' provider='pacemaker' type='Dummy'><instance_attributes id='a8'>"
    "<nvpair id='a81' name='x' value='1'/></instance_attributes><operations>"
    "<op id='op1' name='monitor' interval='10s' on-fail='stop'><meta_attributes id='om1'>"
    "<nvpair id='om11' name='timeout' value='9s'/><nvpair id='om12' name='requires' value='fencing'/>"
    "</meta_attributes><instance_attributes id='ia1'><nvpair id='ia11' name='on-fail' value='block'/>"
    "<nvpair id='ia12' name='timeout' value='17s'/><nvpair id='ia13' name='enabled' value='true'/>"
    "</instance_attributes></op><op id='op2' name='start' interval='0'><meta_attributes id='om2'>"
    "<nvpair id='om21' name='requires' value='nothing'/></meta_attributes></op>"
    "<op id='op3' name='stop' interval='0' requires='fencing' timeout='7s'/>"
    "<op id='op4' name='promote' interval='0'><instance_attributes id='om4'>"
    "<nvpair id='om41' name='requires' value='quorum'/></instance_attributes></op></operations>"
    "</primitive></group><primitive id='r9' class='ocf' provider='pacemaker' type='Dummy'>"
    "<meta_attributes id='ma9'><nvpair id='ma91' name='resource_failure_stickiness' value='-5'/>"
    "<nvpair id='ma92' name='isolation-host' value='h'/></meta_attributes><operations>"
    "<op id='op9' name='start' interval='0' requires='fencing'/></operations></primitive>"
    "<primitive id='f1' class='stonith' type='fence_xvm'><meta_attributes id='mf'>"
    "<nvpair id='mf1' name='requires' value='nothing'/></meta_attributes>"
    "<instance_attributes id='iaf'><nvpair id='if1' name='pcmk_reboot_cmd' value='off'/>"
    "<nvpair id='if2' name='pcmk_arg_map' value='port:domain'/>"
    "<nvpair id='if3' name='pcmk_monitor_cmd' value='x'/></instance_attributes><operations>"
    "<op id='opf' name='start' interval='0' requires='quorum'/></operations></primitive></resources>"
    "<constraints><rsc_colocation id='c1' rsc='r9' with-rsc='f1' score-attribute='aa'/></constraints>"
    "<op_defaults><meta_attributes id='opd'><nvpair id='opd1' name='timeout' value='66s'/>"
    "</meta_attributes></op_defaults><rsc_defaults><meta_attributes id='rscd'>"
    "<nvpair id='rscd1' name='migration-threshold' value='4'/></meta_attributes></rsc_defaults>"
    "</configuration>";
static const char new_syntax[] =
    "<configuration><crm_config><cluster_property_set id='opts'>"
    "<nvpair id='o1' name='stonith-enabled' value='false'/></cluster_property_set>"
    "<cluster_property_set id='opts3'><nvpair id='q2' name='symmetric-cluster' value='true'/>"
    "<nvpair id='q3' name='stop-orphan-actions'/></cluster_property_set></crm_config><nodes>"
    "<node id='1' uname='node1' type='member'/><node id='2' uname='node2' type='ping'/></nodes>"
    "<resources><template id='tt' class='ocf' provider='pacemaker' type='Dummy'>"
    "<meta_attributes id='tm'><nvpair id='tm1' name='migration-threshold' value='1'/>"
    "</meta_attributes><operations><op id='top' name='promote' interval='0'/>"
    "<op id='topm' name='monitor' interval='10' timeout='3s'><instance_attributes id='tia'>"
    "<nvpair id='tia2' name='OCF_CHECK_LEVEL' value='10'/></instance_attributes>"
    "<meta_attributes id='_2TO3_topm-meta'><nvpair id='tia1' name='timeout' value='4s'/>"
    "</meta_attributes></op></operations><meta_attributes id='_2TO3_tt-meta'>"
    "<nvpair id='_2TO3_top-meta-requires' name='requires' value='quorum'/></meta_attributes>"
    "</template><group id='gg'><meta_attributes id='gm'>"
    "<nvpair id='gm1' name='resource-failure-stickiness' value='-INFINITY'/>"
    "<nvpair id='gm2' name='isolation' value='docker'/></meta_attributes>"
    "<primitive id='r8' class='ocf' provider='pacemaker' type='Dummy'><instance_attributes id='a8'>"
    "<nvpair id='a81' name='x' value='1'/></instance_attributes><operations>"
    "<op id='op1' name='monitor' interval='10s' on-fail='stop'><meta_attributes id='om1'>"
    "<nvpair id='om11' name='timeout' value='9s'/><nvpair id='ia11' name='on-fail' value='block'/>"
    "<nvpair id='ia12' name='timeout' value='17s'/><nvpair id='ia13' name='enabled' value='true'/>"
    "</meta_attributes></op><op id='op2' name='start' interval='0'/>"
    "<op id='op3' name='stop' interval='0' timeout='7s'/><op id='op4' name='promote' interval='0'/>"
    "</operations><meta_attributes id='_2TO3_om2'><nvpair id='om21' name='requires' value='nothing'/>"
    "</meta_attributes></primitive></group>"
    "<primitive id='r9' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='ma9'>"
    "<nvpair id='ma92' name='target-role' value='Stopped'/></meta_attributes><operations>"
    "<op id='op9' name='start' interval='0'/></operations><meta_attributes id='_2TO3_r9-meta'>"
    "<nvpair id='_2TO3_op9-meta-requires' name='requires' value='fencing'/></meta_attributes>"
    "</primitive><primitive id='f1' class='stonith' type='fence_xvm'><meta_attributes id='mf'>"
    "<nvpair id='mf1' name='requires' value='nothing'/></meta_attributes>"
    "<instance_attributes id='iaf'><nvpair id='if1' name='pcmk_reboot_action' value='off'/>"
    "<nvpair id='if2' name='pcmk_host_argument' value='domain'/>"
    "<nvpair id='if3' name='pcmk_monitor_action' value='x'/></instance_attributes><operations>"
    "<op id='opf' name='start' interval='0'/></operations></primitive></resources><constraints>"
    "<rsc_colocation id='c1' rsc='r9' with-rsc='f1'/></constraints><op_defaults>"
    "<meta_attributes id='opd'><nvpair id='opd1' name='timeout' value='66s'/></meta_attributes>"
    "</op_defaults><rsc_defaults><meta_attributes id='rscd'>"
    "<nvpair id='rscd1' name='migration-threshold' value='4'/>"
    "<nvpair id='o2' name='resource-stickiness' value='77'/>"
    "<nvpair id='q1' name='resource-stickiness' value='99'/></meta_attributes></rsc_defaults>"
    "</configuration>";

static xmlNode *old_cib(void)
{
    XML_AUTO xmlNode *old = xml_parse(old_syntax, NULL);
    xmlNode *cib = xml_new("cib");

    xml_set(cib, "validate-with", "pacemaker-2.10");
    xml_set_int(cib, "epoch", 1);
    xml_set_int(cib, "num_updates", 1);
    xml_set_int(cib, "admin_epoch", 0);
    xml_add_copy(cib, old);
    xml_add(cib, "status");
    return cib;
}

static void assert_new_syntax(const xmlNode *cib)
{
    XML_AUTO xmlNode *configuration = xml_copy(xml_first(cib, "configuration"));
    GString *wanted = g_string_new(new_syntax);
    char *text = xml_text(configuration);

    g_string_replace(wanted, "'", "\"", 0);
    assert_string_equal(text, wanted->str);
    g_string_free(wanted, TRUE);
    free(text);
}

static void test_upgrade_to_3_0(void **state)
{
    XML_AUTO xmlNode *cib = old_cib();
    int best = -1;

    (void)state;
    assert_int_equal(schema_upgrade(cib, NULL, true, &best, count_report, NULL), 0);
    assert_int_equal(best, schema_latest());
    assert_new_syntax(cib);
}

/* The tree that a stylesheet of ours for others' libraries makes of cib */
static xmlNode *by_stylesheet(xmlNode *cib, const char *name)
{
    const char *top = getenv("top_srcdir");
    char *file = g_strdup_printf("%s/xml/%s", top != NULL ? top : ".", name);
    xsltStylesheet *sheet = xsltParseStylesheetFile((const xmlChar *)file);
    xmlDoc *result;
    xmlNode *root;

    assert_non_null(sheet);
    result = xsltApplyStylesheet(sheet, cib->doc, NULL);
    assert_non_null(result);
    root = xml_copy(xmlDocGetRootElement(result));
    xmlFreeDoc(result);
    xsltFreeStylesheet(sheet);
    g_free(file);
    return root;
}

static void test_stylesheets_upgrade_alike(void **state)
{
    XML_AUTO xmlNode *cib = old_cib();
    XML_AUTO xmlNode *upgraded = by_stylesheet(cib, "upgrade-2.10.xsl");
    XML_AUTO xmlNode *acls = cib_with("pacemaker-1.3", ACLS_1_3);
    XML_AUTO xmlNode *acls_upgraded = by_stylesheet(acls, "upgrade-1.3.xsl");

    (void)state;
    assert_string_equal(xml_get(upgraded, "validate-with"), "pacemaker-3.0");
    assert_new_syntax(upgraded);
    assert_string_equal(xml_get(acls_upgraded, "validate-with"), "pacemaker-2.0");
    assert_acls_2_0(acls_upgraded);
}

static int cleanup(void **state)
{
    (void)state;
    schema_cleanup();
    return 0;
}

static void test_without_schemas(void **state)
{
    char *configured = g_strdup(getenv("PCMK_schema_directory"));
    XML_AUTO xmlNode *cib = cib_with("pacemaker-3.0", RESOURCES("<nonsense/>"));

    (void)state;
    /* none: what is to be scheduled is scheduled, what is to be checked is not right */
    schema_cleanup();
    setenv("PCMK_schema_directory", "/nonexistent", 1);
    assert_int_equal(schema_prepare(&cib, count_report, NULL), SCHEMA_MISSING);
    assert_string_equal(xml_get(cib, "validate-with"), "pacemaker-3.0");
    reports = 0;
    assert_int_equal(schema_validate(cib, count_report, NULL), -PCMK_ERR_SCHEMA_VALIDATION);
    assert_int_equal(reports, 1);

    schema_cleanup();
    if (configured != NULL) {
        setenv("PCMK_schema_directory", configured, 1);
    } else {
        unsetenv("PCMK_schema_directory");
    }
    g_free(configured);
}

int main(void)
{
    const char *build = getenv("top_builddir");
    char *dir = g_strdup_printf("%s/xml", build != NULL ? build : ".");
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_without_schemas),
        cmocka_unit_test(test_every_schema_accepts_an_empty_configuration),
        cmocka_unit_test(test_what_conforms),
        cmocka_unit_test(test_no_schema_becomes_none),
        cmocka_unit_test(test_upgrade_renames),
        cmocka_unit_test(test_newer_schemas_are_kept),
        cmocka_unit_test(test_upgrade_of_access_control),
        cmocka_unit_test(test_upgrade_to_3_0),
        cmocka_unit_test(test_upgrade_to_4_0),
        cmocka_unit_test(test_permission_follows_masters),
        cmocka_unit_test(test_shared_requirement_is_upgraded),
        cmocka_unit_test(test_failed_upgrade_to_4_0_changes_nothing),
        cmocka_unit_test(test_how_far_an_upgrade_goes),
        cmocka_unit_test(test_stylesheets_upgrade_alike),
    };

    g_setenv("PCMK_schema_directory", dir, TRUE);
    g_free(dir);
    return cmocka_run_group_tests_name("cib schemas", tests, NULL, cleanup);
}
