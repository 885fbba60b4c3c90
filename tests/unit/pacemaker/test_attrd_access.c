/* Who may clear fail counts and change attributes, asked of a CIB in a file. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>
#include <glib.h>

#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_access.h"

#define RESOURCES                                                                                            \
    "<resources><group id='shop'><primitive id='web'/><primitive id='db'/></group>"                          \
    "<clone id='pings'><primitive id='ping'/></clone><bundle id='box'><primitive id='app'/></bundle>"        \
    "<primitive id='box-1'/><primitive id='vm'><meta_attributes id='vm-meta'>"                               \
    "<nvpair id='vm-guest' name='remote-node' value='guest'/></meta_attributes></primitive></resources>"
#define CIB                                                                                                  \
    "<cib validate-with='none' crm_feature_set='3.16.1' admin_epoch='0' epoch='1' num_updates='0'>"          \
    "<configuration><crm_config><cluster_property_set id='o'><nvpair id='acl' name='enable-acl' "            \
    "value='%s'/></cluster_property_set></crm_config><nodes/>" RESOURCES "<constraints/><acls>"              \
    "<acl_role id='r'><acl_permission id='reads' kind='read' xpath='/cib'/>"                                 \
    "<acl_permission id='hides' kind='deny' xpath=\"//nvpair[@name='pin']\"/>"                               \
    "<acl_permission id='writes' kind='write' xpath=\"%s\"/></acl_role>"                                     \
    "<acl_target id='user'><role id='r'/></acl_target></acls></configuration><status>"                       \
    "<node_state id='1' uname='Alpha'><transient_attributes id='1'><instance_attributes id='s'>"             \
    "<nvpair id='l' name='load' value='1'/>"                                                                 \
    "<nvpair id='f' name='fail-count-web#start_0' value='1'/></instance_attributes></transient_attributes>"  \
    "<lrm id='1'><lrm_resources><lrm_resource id='web'/><lrm_resource id='db'/></lrm_resources></lrm>"       \
    "</node_state><node_state id='2' uname='beta'/></status></cib>"
#define NOTHING "/nothing"
#define CLEAN(more) "<r task='clear-failure' " more "/>"
#define UPDATE(more) "<r task='update' " more "/>"

static void keep_status(xmlNode *request, crm_exit_t status, void *result)
{
    *(crm_exit_t *)result = status;
}

static bool may(const char *enabled, const char *writes, const char *request_text)
{
    g_autofree char *text = g_strdup_printf(CIB, enabled, writes), *file = NULL;
    XML_AUTO xmlNode *request = xml_parse(request_text, NULL);
    crm_exit_t status = CRM_EX_ERROR;
    cib_t *cib;

    close(g_file_open_tmp(NULL, &file, NULL));
    assert_true(g_file_set_contents_full(file, text, -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
    cib = cib_new_file(file);
    assert_int_equal(cib_connect(cib, "test", CIB_CHANNEL_RW), 0);
    xml_set(request, "attr_user", "user");
    attrd_access_read_option(cib);
    assert_int_equal(attrd_access_matters(request), g_str_equal(enabled, "true"));
    attrd_access_check(cib, "alpha", request, keep_status, &status);
    cib_free(cib);
    unlink(file);
    assert_true(status == CRM_EX_OK || status == CRM_EX_INSUFFICIENT_PRIV);
    return status == CRM_EX_OK;
}

static void a_reader_clears_no_fail_count(void **state)
{
    static const char *const requests[] = {
        CLEAN(""),
        CLEAN("attr_host='ALPHA' attr_resource='web'"),
        CLEAN("attr_resource='never-probed'"),
        CLEAN("attr_resource=\"it's\""),
        UPDATE("attr_name='fail-count-web#start_0'"),
        UPDATE("attr_regex='^fail'"),
        "<r task='update'><op attr_name='new'/><op attr_name='fail-count-web#start_0'/></r>",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(requests); i++) {
        assert_false(may("true", NOTHING, requests[i]));
        assert_false(may("true", "//constraints", requests[i]));
        assert_true(may("true", "/cib/status", requests[i]));
        assert_true(may("false", NOTHING, requests[i]));
    }
}

static void the_right_to_one_resource_is_enough_for_it(void **state)
{
    static const char *const rights[] = {"//lrm_resource[@id='web']", "//nvpair[@id='f']"};

    for (size_t i = 0; i < G_N_ELEMENTS(rights); i++) {
        assert_true(may("true", rights[i], CLEAN("attr_host='alpha' attr_resource='web'")));
        assert_false(may("true", rights[i], CLEAN("attr_host='alpha' attr_resource='db'")));
    }
}

static bool may_clean(const char *writes, const char *rsc)
{
    g_autofree char *request = g_strdup_printf(CLEAN("attr_resource='%s'"), rsc);

    return may("true", writes, request);
}

static void who_may_write_a_resource_clears_its_failures(void **state)
{
    static const struct {
        const char *writes, *own, *other;
    } cases[] = {
        {"//group", "web", "ping"},
        {"//primitive[@id='db']", "web", "ping"}, /* its cleanup is that of the group */
        {"//primitive[@id='ping']", "ping:1", "web"},
        {"//primitive[@id='ping']//nvpair[@name='target-role']", "ping", "web"},
        {"//meta_attributes[@id='vm-meta']", "vm", "web"},
        {"//primitive[@id='vm']", "guest", "removed"},
        {"//bundle", "app", "box-1"},
        {"//bundle", "box-0", "box-office"},
        {"//bundle", "box-podman-0", "web"},
        {"//bundle", "box-ip-10.0.0.1", "web"},
        {"//resources", "removed", "web|.*"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        assert_true(may_clean(cases[i].writes, cases[i].own));
        assert_false(may_clean(cases[i].writes, cases[i].other));
    }
}

static void a_cleanup_of_all_needs_the_resources_that_have_failed(void **state)
{
    assert_true(may("true", "//group", CLEAN("")));
    assert_false(may("true", "//clone", CLEAN("")));
    assert_false(may("true", "//clone", CLEAN("attr_host='alpha'")));
}

static void who_may_write_a_resource_changes_no_other_attribute(void **state)
{
    assert_true(may("true", "//group", UPDATE("attr_name='fail-count-web#start_0'")));
    assert_false(may("true", "//clone", UPDATE("attr_name='fail-count-web#start_0'")));
    assert_false(may("true", "//resources", UPDATE("attr_name='load'")));
    assert_false(may("true", "//resources", UPDATE("attr_regex='.*'")));
    assert_false(may("true", "//resources", CLEAN("attr_resource='web' attr_clear_operation='a)|(.*'")));
}

static void what_is_not_in_the_cib_needs_the_right_too(void **state)
{
    static const char *const requests[] = {
        UPDATE("attr_name='standby' attr_value='on'"),  UPDATE("attr_name='load' attr_host='beta'"),
        UPDATE("attr_name='load' attr_host='unknown'"), UPDATE("attr_name='mine' attr_is_private='1'"),
        UPDATE("attr_regex='^none' attr_host='beta'"),  "<r task='refresh'/>",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(requests); i++) {
        assert_false(may("true", NOTHING, requests[i]));
        assert_true(may("true", "/cib/status", requests[i]));
        assert_true(may("true", "//transient_attributes", requests[i]));
        assert_true(may("false", NOTHING, requests[i]));
    }
    assert_true(may("true", "//nvpair[@name='standby']", requests[0]));
    assert_false(may("true", "//nvpair[@name='standby']", requests[1]));
}

static void the_right_to_one_node_reaches_no_other(void **state)
{
    static const char *const alpha = "//node_state[@uname='Alpha']";
    static const char *const wider[] = {
        UPDATE("attr_name='a' attr_host='beta'"),
        UPDATE("attr_name='a' attr_is_private='1'"),
        UPDATE("attr_name='a' attr_set='other'"),
        "<r task='update-delay' attr_name='load' attr_dampening='1h'/>",
        "<r task='update' attr_dampening='1h'><op attr_name='a'/></r>",
        "<r task='update'><op attr_name='a'/><op attr_name='a' attr_host='beta'/></r>",
        "<r task='peer-remove' attr_host='beta'/>",
        "<r task='peer-remove' attr_host_id='2'/>",
    };

    assert_true(may("true", alpha, UPDATE("attr_name='a' attr_is_private='0'")));
    assert_true(may("true", alpha, "<r task='peer-remove' attr_host='alpha'/>"));
    for (size_t i = 0; i < G_N_ELEMENTS(wider); i++) {
        assert_false(may("true", alpha, wider[i]));
        assert_true(may("true", "/cib/status", wider[i]));
    }
    assert_false(may("true", "//group", UPDATE("attr_name='fail-count-db#stop_0' attr_is_private='1'")));
}

static void a_query_needs_the_right_to_read(void **state)
{
    assert_true(may("true", NOTHING, "<r task='query' attr_name='load' attr_host='localhost'/>"));
    assert_true(may("true", NOTHING, "<r task='query' attr_name='absent'/>"));
    assert_false(may("true", NOTHING, "<r task='query' attr_name='pin'/>"));
}

static void daemons_wait_for_no_check(void **state)
{
    static const char *const requests[] = {CLEAN("attr_user='root'"), UPDATE("attr_user='hacluster'"),
                                           "<r attr_user='user'/>"};

    for (size_t i = 0; i < G_N_ELEMENTS(requests); i++) {
        XML_AUTO xmlNode *request = xml_parse(requests[i], NULL);

        assert_false(attrd_access_matters(request));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_reader_clears_no_fail_count),
        cmocka_unit_test(the_right_to_one_resource_is_enough_for_it),
        cmocka_unit_test(who_may_write_a_resource_clears_its_failures),
        cmocka_unit_test(a_cleanup_of_all_needs_the_resources_that_have_failed),
        cmocka_unit_test(who_may_write_a_resource_changes_no_other_attribute),
        cmocka_unit_test(what_is_not_in_the_cib_needs_the_right_too),
        cmocka_unit_test(the_right_to_one_node_reaches_no_other),
        cmocka_unit_test(a_query_needs_the_right_to_read),
        cmocka_unit_test(daemons_wait_for_no_check),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
