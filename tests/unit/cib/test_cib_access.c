/* Who may change what: requests of users with different permissions on one document. What is refused leaves
 * it as it was, to the byte, also where it is edited in place. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "cib/cib_client.h"
#include "cib/document/acl.h"
#include "cib/document/perform.h"
#include "lib/common/results.h"

static const char document[] =
    "<cib crm_feature_set='3.16.1' validate-with='none' admin_epoch='0' epoch='5' num_updates='3'>"
    "<configuration><crm_config><cluster_property_set id='o'>"
    "<nvpair id='o-acl' name='enable-acl' value='true'/>"
    "</cluster_property_set></crm_config>"
    "<nodes/><resources><primitive id='r1' type='A'/><primitive id='r2' type='A'/></resources>"
    "<constraints/><acls>"
    "<acl_role id='look'><acl_permission id='p1' kind='read' xpath='/cib'/></acl_role>"
    "<acl_role id='resources'><acl_permission id='p2' kind='write' xpath='//resources'/></acl_role>"
    "<acl_role id='state1'><acl_permission id='p3' kind='write' xpath=\"//node_state[@id='1']\"/></acl_role>"
    "<acl_role id='denied'><acl_permission id='p4' kind='deny' xpath='//resources'/>"
    "<acl_permission id='p5' kind='deny' xpath='//acls'/>"
    "<acl_permission id='p6' kind='write' xpath='/cib'/></acl_role>"
    "<acl_target id='reader'><role id='look'/></acl_target>"
    "<acl_target id='writer'><role id='look'/><role id='resources'/></acl_target>"
    "<acl_target id='state1'><role id='look'/><role id='state1'/></acl_target>"
    "<acl_target id='denied'><role id='denied'/></acl_target>"
    "</acls></configuration>"
    "<status><node_state id='1' uname='n1'/><node_state id='2' uname='n2'/></status></cib>";

struct request {
    const char *user, *op, *section, *input;
    uint32_t options;
    int rc;
};

static xmlNode *parse(const char *text)
{
    xmlNode *tree = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(tree);
    return tree;
}

static struct cib_env env;

/* The document's text after the request. */
static char *after(const struct request *request, int *rc)
{
    struct cib_result result;
    XML_AUTO xmlNode *cib = parse(document), *input = parse(request->input);
    struct cib_change change = {
        .op = request->op, .section = request->section, .options = request->options, .user = request->user,
        .privileged = true, .count_versions = true, .input = input,
    };
    char *text;

    cib_perform(&env, &change, cib, &result);
    *rc = result.rc;
    text = xml_text(result.cib != NULL ? result.cib : cib);
    cib_result_clear(&result);
    return text;
}

static void check(const struct request *requests, size_t count)
{
    XML_AUTO xmlNode *cib = parse(document);
    char *before = xml_text(cib);

    for (size_t i = 0; i < count; i++) {
        int rc;
        char *text = after(&requests[i], &rc);

        if (rc != requests[i].rc || (rc == 0) == (strcmp(before, text) == 0)) {
            fail_msg("%s: %s of %s: %d, expected %d, and then:\n%s", requests[i].user, requests[i].op,
                     requests[i].input, rc, requests[i].rc, text);
        }
        free(text);
    }
    free(before);
}

#define ONE "<node_state id='1' uname='x'/>"
#define TWO "<node_state id='2' uname='x'/>"

static void test_status(void **state)
{
    static const struct request requests[] = {
        {"reader", CIB_OP_MODIFY, "status", ONE, 0, -EACCES},
        {"reader", CIB_OP_CREATE, "status", "<ticket_state id='t' granted='true'/>", 0, -EACCES},
        {"reader", CIB_OP_REPLACE, "status", "<node_state id='1'/>", 0, -EACCES},
        {"reader", CIB_OP_DELETE, "status", "<node_state id='1'/>", 0, -EACCES},
        {"state1", CIB_OP_MODIFY, "status", ONE, 0, 0},
        {"state1", CIB_OP_MODIFY, "status", "<status>" ONE TWO "</status>", 0, -EACCES},
        {"state1", CIB_OP_REPLACE, "status", ONE, 0, 0},
        {"state1", CIB_OP_REPLACE, "status", "<status>" ONE "</status>", 0, -EACCES},
        {"state1", CIB_OP_DELETE, "status", "<status><node_state id='1'/><node_state id='2'/></status>", 0,
         -EACCES},
        {NULL, CIB_OP_CREATE, "status", "<status><node_state id='3'/><node_state id='1'/></status>", 0,
         -EEXIST},
        {NULL, CIB_OP_MODIFY, "status", "<node_state id='3'/>", 0, -ENXIO},
        {NULL, CIB_OP_MODIFY, "status", "<node_state id='3'/>", CIB_OPT_CAN_CREATE, 0},
    };

    (void)state;
    check(requests, G_N_ELEMENTS(requests));
}

/* Configuration shells read a section, edit it and write all of it back. */
static void test_replaced_section(void **state)
{
    const char *start = strstr(document, "<configuration>"), *end = strstr(document, "<status>");
    char *same = g_strndup(start, (gsize)(end - start));
    char *resources = g_strdup(same), *option = g_strdup(same), *permission = g_strdup(same);

    (void)state;
    strstr(resources, "type='A'")[6] = 'B';
    memcpy(strstr(option, "'true'"), "'no'  ", 6);
    memcpy(strstr(permission, "'deny'"), "'read'", 6);

    const struct request requests[] = {
        {"reader", CIB_OP_REPLACE, "configuration", resources, 0, -EACCES},
        {"writer", CIB_OP_REPLACE, "configuration", resources, 0, 0},
        {"writer", CIB_OP_REPLACE, "resources", "<resources><primitive id='r2' type='A'/></resources>", 0, 0},
        {"writer", CIB_OP_REPLACE, "configuration", option, 0, -EACCES},
        {"denied", CIB_OP_REPLACE, "configuration", option, 0, 0},
        {"denied", CIB_OP_REPLACE, "configuration", resources, 0, -EACCES},
        {"denied", CIB_OP_REPLACE, "resources", "<resources/>", 0, -EACCES},
        {"denied", CIB_OP_REPLACE, "configuration", permission, 0, -EACCES},
    };

    check(requests, G_N_ELEMENTS(requests));
    g_free(same);
    g_free(resources);
    g_free(option);
    g_free(permission);
}

static int refuse(void *arg, xmlNode *cib)
{
    (void)arg;
    xml_set(cib, "validate-with", "pacemaker-3.9");
    return -PCMK_ERR_SCHEMA_VALIDATION;
}

/* Of which the document shows nothing, whatever the schema had to say. */
static void test_invalid_change(void **state)
{
    static const struct request requests[] = {
        {NULL, CIB_OP_MODIFY, "resources", "<primitive id='r1' type='B'/>", 0, -PCMK_ERR_SCHEMA_VALIDATION},
        {NULL, CIB_OP_CREATE, "constraints", "<rsc_order id='o'/>", 0, -PCMK_ERR_SCHEMA_VALIDATION},
        {NULL, CIB_OP_DELETE, "resources", "<primitive id='r1'/>", 0, -PCMK_ERR_SCHEMA_VALIDATION},
        {NULL, CIB_OP_DELETE, "//resources", "<resources/>", CIB_OPT_XPATH, -PCMK_ERR_SCHEMA_VALIDATION},
        {NULL, CIB_OP_DELETE, "//node_state[@id='1']", "<a/>", CIB_OPT_XPATH, 0},
    };

    (void)state;
    env.validate = refuse;
    check(requests, G_N_ELEMENTS(requests));
    env.validate = NULL;
}

/* Of the resources r0, r1 and so on, the user "u" may read all but what the role "d0" denies. */
static bool shows_r1(const char *roles, unsigned resources)
{
    g_autoptr(GString) text = g_string_new("<cib><configuration><resources>");

    for (unsigned i = 0; i < resources; i++) {
        g_string_append_printf(text, "<primitive id='r%u' type='T%u'/>", i, i);
    }
    g_string_append_printf(text,
                           "</resources><tags><tag id='t'><obj_ref id='r1'/></tag></tags><acls>%s"
                           "<acl_target id='u'><read xpath='/cib'/><role id='d0'/></acl_target>"
                           "</acls></configuration></cib>",
                           roles);
    XML_AUTO xmlNode *cib = parse(text->str), *view = acl_filtered_copy(&env, cib, cib, "u");
    g_autofree char *shown = xml_text(view);

    assert_non_null(strstr(shown, "\"T2\""));
    return strstr(shown, "\"T1\"") != NULL;
}

static void test_no_limit_skips_a_denial(void **state)
{
    g_autoptr(GString) chain = g_string_new(NULL);

    (void)state;
    assert_true(shows_r1("<acl_role id='d0'/>", 3));
    assert_false(
        shows_r1("<acl_role id='d0'><deny xpath=\"//*[@id=//tag[@id='t']/obj_ref/@id]\"/></acl_role>", 6000));
    for (unsigned i = 0; i < 40; i++) {
        g_string_append_printf(chain, "<acl_role id='d%u'><role id='d%u'/></acl_role>", i, i + 1);
    }
    g_string_append(chain, "<acl_role id='d40'><role id='d0'/><deny ref='r1'/></acl_role>");
    assert_false(shows_r1(chain->str, 3));
}

static const char *const invalid_xpaths[] = {
    "//nvpair[@name='password'",
    "//primitive[start-with(@id, 'r')]",
    "//nvpair/@name='password'",
    "",
};

/* Gives the permission of the user "denied" for the resources that XPath. */
static xmlNode *with_denial(const char *xpath)
{
    xmlNode *cib = parse(document);
    const xmlNode *acls = xml_first(xml_first(cib, "configuration"), "acls");

    xml_set(xml_first(xml_find(acls, "acl_role", "id", "denied"), "acl_permission"), "xpath", xpath);
    return cib;
}

static int admission(xmlNode *cib, const char *user, const char *op, const xmlNode *input)
{
    struct cib_change change = {.op = op, .user = user, .privileged = true, .input = input};
    g_autofree char *why = NULL;
    int rc = acl_admit(&env, &change, cib, &why);

    assert_int_equal(rc != 0, why != NULL);
    return rc;
}

static void test_new_invalid_permission(void **state)
{
    XML_AUTO xmlNode *cib = parse(document), *rule = parse("<acl_permission id='p1'/>");
    XML_AUTO xmlNode *valid = with_denial("//nvpair[@name='absent']");

    for (size_t i = 0; i < G_N_ELEMENTS(invalid_xpaths); i++) {
        XML_AUTO xmlNode *whole = with_denial(invalid_xpaths[i]);

        xml_set(rule, "xpath", invalid_xpaths[i]);
        assert_int_equal(admission(cib, "root", CIB_OP_MODIFY, rule), -PCMK_ERR_BAD_NVPAIR);
        assert_int_equal(admission(cib, "root", CIB_OP_REPLACE, whole), -PCMK_ERR_BAD_NVPAIR);
        assert_int_equal(admission(whole, "root", CIB_OP_MODIFY, rule), -PCMK_ERR_BAD_NVPAIR);
    }
    assert_int_equal(admission(cib, "root", CIB_OP_REPLACE, valid), 0);
}

static void test_stored_invalid_denial(void **state)
{
    XML_AUTO xmlNode *valid = parse(document), *other = parse("<acl_permission id='p1' xpath='/*'/>");
    XML_AUTO xmlNode *fencing = parse("<write><state node='n1'/></write>"), *cleanup = parse("<cleanup/>");

    assert_int_equal(acl_check_status(&env, valid, "denied", fencing), 0);
    for (size_t i = 0; i < G_N_ELEMENTS(invalid_xpaths); i++) {
        XML_AUTO xmlNode *cib = with_denial(invalid_xpaths[i]), *same = xml_copy(cib);

        assert_null(acl_filtered_copy(&env, cib, cib, "denied"));
        assert_int_equal(admission(cib, "denied", CIB_OP_MODIFY, other), -EACCES);
        assert_int_equal(acl_check_status(&env, cib, "denied", fencing), -EACCES);
        assert_int_equal(acl_check_cleanup(&env, cib, "denied", cleanup), -EACCES);
        assert_int_equal(acl_check_status(&env, cib, "state1", fencing), 0);
        assert_int_equal(admission(cib, "root", CIB_OP_MODIFY, other), 0);
        assert_int_equal(admission(cib, "root", CIB_OP_REPLACE, same), 0);
        assert_int_equal(admission(cib, "root", CIB_OP_REPLACE, valid), 0);
    }
}

static void test_who_gets_whole_notifications(void **state)
{
    XML_AUTO xmlNode *cib = parse(document);

    assert_true(acl_hides_nothing(&env, cib, "root"));
    assert_true(acl_hides_nothing(&env, cib, "writer"));
    assert_false(acl_hides_nothing(&env, cib, "denied"));
    assert_false(acl_hides_nothing(&env, cib, "stranger"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_status),
        cmocka_unit_test(test_replaced_section),
        cmocka_unit_test(test_invalid_change),
        cmocka_unit_test(test_no_limit_skips_a_denial),
        cmocka_unit_test(test_new_invalid_permission),
        cmocka_unit_test(test_stored_invalid_denial),
        cmocka_unit_test(test_who_gets_whole_notifications),
    };

    return cmocka_run_group_tests_name("access to the cib", tests, NULL, NULL);
}
