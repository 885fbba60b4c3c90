/* The index by id changes no result, and with it a change of one entry does not walk along the others. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <string.h>
#include "cib/cib_client.h"
#include "cib/document/patch.h"
#include "cib/document/perform.h"

#define HISTORY "/cib/status/node_state[@uname='n1']"
#define RESULT(resources)                                                                                    \
    "<status><node_state id='1' uname='n1'><lrm id='1'><lrm_resources>" resources                            \
    "</lrm_resources></lrm></node_state></status>"

struct request {
    const char *op, *section;
    uint32_t options;
    const char *input;
};

static xmlNode *parse(const char *text)
{
    xmlNode *tree = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(tree);
    return tree;
}

static xmlNode *document(const char *features, unsigned resources)
{
    g_autoptr(GString) text = g_string_new(NULL);

    g_string_printf(
        text,
        "<cib crm_feature_set='%s' admin_epoch='0' epoch='5' num_updates='3'><configuration>"
        "<crm_config/><nodes/><resources><primitive id='r1'/></resources></configuration><status>",
        features);
    for (unsigned node = 1; node <= 2; node++) {
        g_string_append_printf(text, "<node_state id='%u' uname='n%u'><lrm id='%u'><lrm_resources>", node,
                               node, node);
        for (unsigned i = 0; i < resources; i++) {
            g_string_append_printf(
                text, "<lrm_resource id='r%u'><lrm_rsc_op id='o%u' rc='0'/></lrm_resource>", i, i);
        }
        g_string_append(text, "</lrm_resources></lrm></node_state>");
    }
    g_string_append(text, "</status></cib>");
    return parse(text->str);
}

/* Refuses some changes of the configuration, which are then undone. */
static int validate(void *arg, xmlNode *cib)
{
    (void)arg;
    return child_find(section_find(cib, "resources"), "primitive", "r3") != NULL ? -1 : 0;
}

/* Returns the result, the output and the patch as text. The follower, if any, gets the patch. With an index
 * it goes as in the daemon. */
static char *perform(xmlNode **cib, id_index_t *index, const struct request *request, xmlNode *follower)
{
    XML_AUTO xmlNode *input = request->input != NULL ? parse(request->input) : NULL;
    struct cib_env env = {.validate = validate, .only_sends_output = index != NULL};
    struct cib_change change = {.op = request->op,
                                .section = request->section,
                                .options = request->options,
                                .privileged = true,
                                .count_versions = true,
                                .input = input,
                                .index = index};
    struct cib_result result;

    cib_perform(&env, &change, *cib, &result);
    g_autofree char *output = result.output != NULL ? xml_text(result.output) : g_strdup("");
    g_autofree char *patch = result.patch != NULL ? xml_text(result.patch) : g_strdup("");
    char *text = g_strdup_printf("%d %s %s", result.rc, output, patch);

    if (result.rc == 0 && follower != NULL) {
        static id_index_t *followed;

        followed = followed != NULL ? followed : id_index_new();
        assert_int_equal(patch_follow(follower, result.patch, followed), 0);
    }
    if (result.cib != NULL) {
        xml_free(*cib);
        *cib = g_steal_pointer(&result.cib);
    }
    cib_result_clear(&result);
    return text;
}

/* ---- the same results ---- */

/* Each # becomes a number, and $ the last one again. */
static const struct request patterns[] = {
    {CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='r#'><lrm_rsc_op id='o$' rc='#'/></lrm_resource>")},
    {CIB_OP_MODIFY, "status", 0,
     RESULT("<lrm_resource id='r#' a='#'/><lrm_resource id='r#' a='#'/><lrm_resource id='r#' a='#'/>")},
    {CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='r#'><lrm_resource id='r#'/></lrm_resource>")},
    {CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='id+=#'/><other id='r#'/>")},
    {CIB_OP_MODIFY, "status", 0,
     RESULT("<lrm_resource id='r#' replace='lrm_rsc_op'><x id='#'/></lrm_resource>")},
    {CIB_OP_MODIFY, "status", CIB_OPT_CAN_CREATE, "<lrm_resource id='r#' b='#'/>"},
    {CIB_OP_MODIFY, "status", CIB_OPT_MIXED_UPDATE,
     RESULT("<lrm_resource id='r#' a='#'/><lrm_resource id='r#' __delete__='1'/>")},
    {CIB_OP_CREATE, "status", 0, "<status><lrm_resource id='r#'/><lrm_resource id='r#'/></status>"},
    {CIB_OP_DELETE, "status", 0, "<lrm_resource id='r#'/>"},
    {CIB_OP_DELETE, "status", 0, "<LRM_RSC_OP id='o#' rc='0'/>"},
    {CIB_OP_REPLACE, "status", 0, "<lrm_resource id='r#'><lrm_rsc_op id='o#'/></lrm_resource>"},
    {CIB_OP_DELETE, HISTORY "//lrm_resource[@id='r#']/lrm_rsc_op[@id='o$' and @rc='0']", CIB_OPT_XPATH, NULL},
    {CIB_OP_DELETE, HISTORY "/lrm/lrm_resources/lrm_resource[@id=\"r#\"]", CIB_OPT_XPATH, NULL},
    {CIB_OP_DELETE, "//lrm_resource[@id='#']", CIB_OPT_XPATH | CIB_OPT_MULTIPLE, NULL},
    {CIB_OP_MODIFY, HISTORY "//lrm_rsc_op[@id='o#']", CIB_OPT_XPATH, "<lrm_rsc_op id='o$' c='#'/>"},
    {CIB_OP_MODIFY, "resources", CIB_OPT_CAN_CREATE, "<primitive id='r#' type='#'/>"},
    {CIB_OP_DELETE, "resources", 0, "<primitive id='r#'/>"},
    {CIB_OP_QUERY, NULL, 0, NULL},
    {CIB_OP_QUERY, "//primitive[@id='r#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "//lrm_resource[@id='r#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/status/node_state/lrm//lrm_resource[@id='r#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, HISTORY "//lrm_resource[@id='r#']/..", CIB_OPT_XPATH | CIB_OPT_NO_CHILDREN, NULL},
    {CIB_OP_QUERY, HISTORY "//lrm_resource[@id='r#' or @id='r#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, HISTORY "//lrm_resource[@id='r#']|//primitive", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/status/node_state[@uname='n#' or @id='1']/*/*/*[@id='r#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/status/node_state[@uname='n#' or @id='#'][lrm][1]/@id", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/status/node_state[@uname='n#' or @id='#' and @x='y']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/*/status/*[@id='#']//*[@id='o#']", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/configuration/resources/*", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib/nothing/*[", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, HISTORY "//lrm_resource[@id='r#'", CIB_OPT_XPATH, NULL},
    {CIB_OP_QUERY, "/cib[@epoch='#']", CIB_OPT_XPATH | CIB_OPT_NO_CHILDREN, NULL},
};

static char *fill_in(const char *pattern, GRand *random, int *last)
{
    GString *text = pattern != NULL ? g_string_new(NULL) : NULL;

    for (; text != NULL && *pattern != '\0'; pattern++) {
        *last = *pattern == '#' ? g_rand_int_range(random, 0, 40) : *last;
        if (*pattern == '#' || *pattern == '$') {
            g_string_append_printf(text, "%d", *last);
        } else {
            g_string_append_c(text, *pattern);
        }
    }
    return text != NULL ? g_string_free(text, FALSE) : NULL;
}

static void assert_same_trees(const xmlNode *a, const xmlNode *b)
{
    g_autofree char *first = xml_text(a), *second = xml_text(b);

    assert_string_equal(first, second);
}

static void compare_on(const char *features, guint32 seed)
{
    XML_AUTO xmlNode *indexed = document(features, 24), *plain = document(features, 24);
    g_autoptr(GRand) random = g_rand_new_with_seed(seed);
    id_index_t *index = id_index_new();
    int last = 0;

    for (unsigned i = 0; i < 300; i++) {
        struct request request = patterns[g_rand_int_range(random, 0, G_N_ELEMENTS(patterns))];
        g_autofree char *section = fill_in(request.section, random, &last);
        g_autofree char *input = fill_in(request.input, random, &last);

        request.section = section;
        request.input = input;
        g_autofree char *expected = perform(&plain, NULL, &request, NULL);
        g_autofree char *got = perform(&indexed, i % 50 == 49 ? NULL : index, &request, NULL);

        assert_string_equal(got, expected);
        assert_same_trees(indexed, plain);
    }
    id_index_free(index);
}

static void test_random_requests_give_the_same_results(void **state)
{
    (void)state;
    for (guint32 seed = 0; seed < 4; seed++) {
        compare_on(seed % 2 == 0 ? "3.16.1" : "3.20.0", seed);
    }
}

/* Permissions are marked in this way. */
static void test_unordered_matches_are_those_of_libxml2(void **state)
{
    static const struct {
        const char *path;
        unsigned count;
    } cases[] = {
        {"//*[@id='r1']", 3},
        {"//lrm_resource[@id='r1']", 2},
        {"//*[@id='1' and @uname='n1']", 1},
        {"//*[@id='o1' or @id='o2']", 4},
        {"//*[@id='r1']/lrm_rsc_op", 2},
        {"//*[@id='r1'][1]", 3},
        {"/primitive[@id='r1']", 0},
        {"//*[@id='none']", 0},
        {"//*[@id='r2']", 3}, /* the root is one */
    };
    XML_AUTO xmlNode *cib = document("3.16.1", 24);
    id_index_t *index = id_index_use(id_index_new(), cib);

    (void)state;
    xml_set(cib, "id", "r2");
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autoptr(GPtrArray) expected = id_index_xpath(NULL, cib, cases[i].path, NULL);
        g_autoptr(GPtrArray) got = id_index_xpath_unordered(index, cib, cases[i].path, NULL);

        assert_int_equal(got->len, expected->len);
        for (guint k = 0; k < expected->len; k++) {
            assert_true(g_ptr_array_find(got, expected->pdata[k], NULL));
        }
        assert_int_equal(got->len, cases[i].count);
    }
    id_index_free(index);
}

/* The walk to touched children begins at any of them, so the order of the request must not matter. */
static void test_a_patch_has_all_changed_siblings(void **state)
{
    XML_AUTO xmlNode *cib = document("3.16.1", 24), *follower = document("3.16.1", 24);
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    id_index_t *index = id_index_new();
    int last = 0;

    (void)state;
    for (unsigned i = 0; i < 200; i++) {
        g_autofree char *input = fill_in(patterns[1].input, random, &last);

        g_free(perform(&cib, index, &(struct request){CIB_OP_MODIFY, "status", 0, input}, follower));
        assert_same_trees(cib, follower);
    }
    id_index_free(index);
}

/* ---- no walk along the siblings ---- */

static void succeeds(xmlNode **cib, id_index_t *index, struct request request, const char *part)
{
    g_autofree char *text = perform(cib, index, &request, NULL);

    assert_true(g_str_has_prefix(text, "0 "));
    assert_non_null(strstr(text, part));
}

/* A walk past the fiftieth entry, from either side, ends this test with a segmentation fault. */
static void test_one_entry_is_changed_without_a_walk(void **state)
{
    XML_AUTO xmlNode *cib = document("3.16.1", 100);
    id_index_t *index = id_index_new();
    xmlNode *trap = xml_find_below(cib, "lrm_resource", 4), saved;

    (void)state;
    succeeds(&cib, index, (struct request){CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='a'/>")},
             "position=\"100\"");
    for (unsigned i = 0; i < 50; i++) {
        trap = trap->next;
    }
    saved = *trap;
    trap->next = trap->prev = GSIZE_TO_POINTER(sizeof(xmlNode));

    succeeds(&cib, index, (struct request){CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='b'/>")},
             "position=\"101\"");
    succeeds(&cib, index,
             (struct request){CIB_OP_MODIFY, "status", 0,
                              RESULT("<lrm_resource id='r80' a='1'/><lrm_resource id='r70' a='1'/>")},
             "[@id=&apos;r70&apos;]");
    succeeds(&cib, index, (struct request){CIB_OP_MODIFY, "status", 0, "<node_state id='2' a='1'/>"},
             "modify");
    succeeds(&cib, index,
             (struct request){CIB_OP_DELETE, HISTORY "//lrm_resource[@id='r90']/lrm_rsc_op[@id='o90']",
                              CIB_OPT_XPATH, NULL},
             "delete");
    succeeds(&cib, index, (struct request){CIB_OP_DELETE, "status", 0, "<lrm_resource id='a'/>"}, "delete");
    succeeds(&cib, index, (struct request){CIB_OP_MODIFY, "status", 0, RESULT("<lrm_resource id='c'/>")},
             "position=\"101\"");
    succeeds(&cib, index, (struct request){CIB_OP_QUERY, "//lrm_resource[@id='c']", CIB_OPT_XPATH, NULL},
             "<lrm_resource");
    *trap = saved;
    id_index_free(index);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_requests_give_the_same_results),
        cmocka_unit_test(test_unordered_matches_are_those_of_libxml2),
        cmocka_unit_test(test_a_patch_has_all_changed_siblings),
        cmocka_unit_test(test_one_entry_is_changed_without_a_walk),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
