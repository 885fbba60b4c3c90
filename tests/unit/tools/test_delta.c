/* Deltas between configurations, and the record for undo that stores one. The commands on top of them are in
 * test_configuration_files.py. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "tools/configuration/delta.h"
#include "tools/configuration/undo.h"

#define SEEDS 3000
#define RESOURCES(inner) "<configuration><resources>" inner "</resources></configuration>"
#define PRIMITIVE(id, inner) "<primitive id='" id "'>" inner "</primitive>"
#define GROUP(inner) RESOURCES("<group id='g'>" inner "</group>")
#define META(inner) "<meta_attributes id='m'>" inner "</meta_attributes>"
#define PAIR(name, value) "<nvpair id='m-" name "' name='" name "' value='" value "'/>"
#define DB(inner) RESOURCES(PRIMITIVE("db", inner))
#define A PRIMITIVE("a", "")
#define B PRIMITIVE("b", "")
#define C PRIMITIVE("c", "")
#define STOPPED PAIR("target-role", "Stopped")

static xmlNode *parsed(const char *text)
{
    xmlNode *xml = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(xml);
    return xml;
}

static const char *const names[] = {"group", "primitive", "meta_attributes", "nvpair", "operations"};

/* Below the resources, only the order among elements of one kind has a meaning. */
static void sort_by_kind(xmlNode *parent)
{
    g_autoptr(GPtrArray) children = g_ptr_array_new();

    xml_foreach(child, parent, NULL) {
        sort_by_kind(child);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(names) && !xml_is(parent, "resources"); i++) {
        xml_foreach(child, parent, names[i]) {
            g_ptr_array_add(children, child);
        }
    }
    for (guint i = 0; i < children->len; i++) {
        xmlUnlinkNode(children->pdata[i]);
        xmlAddChild(parent, children->pdata[i]);
    }
}

static void assert_alike(const xmlNode *got, const xmlNode *wanted)
{
    XML_AUTO xmlNode *one = xml_copy(got), *other = xml_copy(wanted);

    assert_non_null(got);
    sort_by_kind(one);
    sort_by_kind(other);
    xml_sort_attrs(one);
    xml_sort_attrs(other);
    g_autofree char *got_text = xml_text(one), *wanted_text = xml_text(other);

    assert_string_equal(got_text, wanted_text);
}

/* Through the text of a record, as the command does it. */
static xmlNode *reverted(const xmlNode *before, const xmlNode *after, const xmlNode *present, char **error)
{
    XML_AUTO xmlNode *record = undo_record_new(before, after, "apply x", 1);
    g_autofree char *text = xml_text_pretty(record);
    XML_AUTO xmlNode *read = undo_record_parse(text, error);

    assert_non_null(read);
    return undo_record_revert(read, present, error);
}

/* Few names and values, so that two trees have much in common, and siblings often have the same key. */
static void grow(xmlNode *parent, GRand *random, int depth)
{
    static const char *const values[] = {NULL, "x", "y", "a \"b\"\n\t<ü>&"};

    for (int n = g_rand_int_range(random, 0, 2 * depth + 1); n > 0; n--) {
        xmlNode *child = xml_add(parent, names[g_rand_int_range(random, 0, G_N_ELEMENTS(names))]);

        xml_set(child, "id", values[g_rand_int_range(random, 0, 3)]);
        xml_set(child, "value", values[g_rand_int_range(random, 0, G_N_ELEMENTS(values))]);
        grow(child, random, depth - 1);
    }
}

static xmlNode *generated(GRand *random)
{
    xmlNode *configuration = xml_new("configuration");

    grow(xml_add(configuration, "resources"), random, 3);
    return configuration;
}

static void any_change_is_made_and_taken_back(void **state)
{
    unsigned with_new_order = 0;

    (void)state;
    for (guint32 seed = 0; seed < SEEDS; seed++) {
        g_autoptr(GRand) random = g_rand_new_with_seed(seed);
        XML_AUTO xmlNode *before = generated(random), *after = generated(random);
        XML_AUTO xmlNode *delta = delta_between(before, after), *edited = xml_copy(before);
        g_autoptr(GPtrArray) conflicts = delta_apply(edited, delta), reordered = delta_reordered(delta);
        g_autofree char *error = NULL;

        assert_int_equal(conflicts->len, 0);
        assert_alike(edited, after);
        with_new_order += reordered->len > 0;
        if (xml_first(delta, NULL) != NULL) {
            XML_AUTO xmlNode *back = reverted(before, edited, edited, &error);

            assert_alike(back, before);
        }
    }
    assert_true(with_new_order > SEEDS / 100);
}

static void undo_keeps_what_others_have_written(void **state)
{
    static const struct {
        const char *before, *after, *present, *wanted;
    } cases[] = {
        /* another resource */
        {DB(""), DB(META(STOPPED)), RESOURCES(A PRIMITIVE("db", META(STOPPED))),
         RESOURCES(A PRIMITIVE("db", ""))},
        /* a value in a set that the change has created */
        {DB(""), DB(META(STOPPED)), DB(META(STOPPED PAIR("x", "1"))), DB(META(PAIR("x", "1")))},
        /* a set that the change has deleted */
        {DB(META(STOPPED)), DB(""), DB(META(PAIR("x", "1"))), DB(META(STOPPED PAIR("x", "1")))},
        /* a comment */
        {DB(META(STOPPED)), DB(META("")), DB(META("<!--c-->")), DB(META("<!--c-->" STOPPED))},
        /* a neighbour whose place means nothing */
        {RESOURCES(A B C), RESOURCES(A C), RESOURCES(C), RESOURCES(C B)},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *before = parsed(cases[i].before), *after = parsed(cases[i].after);
        XML_AUTO xmlNode *present = parsed(cases[i].present), *wanted = parsed(cases[i].wanted);
        g_autofree char *error = NULL;
        XML_AUTO xmlNode *got = reverted(before, after, present, &error);

        assert_alike(got, wanted);
    }
}

static void undo_names_what_has_changed_since(void **state)
{
    static const struct {
        const char *before, *after, *present, *named;
    } cases[] = {
        {DB(""), DB(META(STOPPED)), DB(META(PAIR("target-role", "Started"))), "target-role of primitive db"},
        {DB(""), DB(META(STOPPED)), DB(META("")), "target-role of primitive db"},
        {DB(""), DB(META(STOPPED)), RESOURCES(""), "primitive db"},
        /* set again, under another id */
        {DB(META(STOPPED)), DB(META("")), DB(META("<nvpair id='z' name='target-role' value='Started'/>")),
         "target-role of primitive db"},
        /* a new resource has got a setting, and a deleted one is back */
        {RESOURCES(""), DB(""), DB(META(STOPPED)), "primitive db"},
        {DB(""), RESOURCES(""), DB(""), "primitive db"},
        /* the order of a group */
        {GROUP(A B C), GROUP(B A C), GROUP(C B A), "group g"},
        {GROUP(A B C), GROUP(A C), GROUP(C), "primitive b"},
        {DB(""), DB(""), DB(""), "has left nothing"},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *before = parsed(cases[i].before), *after = parsed(cases[i].after);
        XML_AUTO xmlNode *present = parsed(cases[i].present);
        g_autofree char *error = NULL;

        assert_null(reverted(before, after, present, &error));
        assert_non_null(strstr(error, cases[i].named));
    }
}

/* This text must keep its meaning in every later release. */
static void a_record_of_version_1_is_read(void **state)
{
    static const char text[] =
        "<undo version='1' command='stop db' at='1700000000'><delta><element key='resources'>"
        "<element key='primitive db'><element key='meta_attributes m'><from id='m'/>"
        "<element key='nvpair target-role'><from id='m-target-role' name='target-role' value='Stopped'/>"
        "</element></element></element></element></delta></undo>";
    g_autofree char *error = NULL;
    XML_AUTO xmlNode *record = undo_record_parse(text, &error), *present = parsed(DB(META(STOPPED)));
    XML_AUTO xmlNode *got = undo_record_revert(record, present, &error), *wanted = parsed(DB(""));

    (void)state;
    assert_alike(got, wanted);
}

static void other_texts_are_no_record(void **state)
{
    static const struct {
        const char *text, *reason;
    } cases[] = {
        {"", "damaged"},
        {"<undo version='1' command='x'><delta>", "damaged"},
        {"<undo version='1' command='x'/>", "damaged"},
        {"<undo version='1'><delta/></undo>", "damaged"},
        {"<undo version='1' command='x'><delta><element/></delta></undo>", "damaged"},
        {"<undo version='1' command='x'><delta><element key='a'/><element key='a'/></delta></undo>",
         "damaged"},
        {"<undo version='2'/>", "later release"},
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *error = NULL;

        assert_null(undo_record_parse(cases[i].text, &error));
        assert_non_null(strstr(error, cases[i].reason));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_change_is_made_and_taken_back),
        cmocka_unit_test(undo_keeps_what_others_have_written),
        cmocka_unit_test(undo_names_what_has_changed_since),
        cmocka_unit_test(a_record_of_version_1_is_read),
        cmocka_unit_test(other_texts_are_no_record),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
