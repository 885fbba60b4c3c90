/* The table of levels (fencer.md §5). */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/devices/topology.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

static bool has_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    return strcmp(node, "node3") == 0 && strcmp(attribute, "rack") == 0 && strcmp(value, "7") == 0;
}

static int begin(void **state)
{
    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL);
    *state = topology_new(has_attribute, NULL);
    return 0;
}

static int end(void **state)
{
    topology_free(*state);
    return 0;
}

static void test_topology_lookup(void **state)
{
    topology_t *t = *state;
    static const char *const texts[] = {
        "<fencing-level id='l1' index='1' target='node1' devices='a'/>",
        "<fencing-level id='l2' index='1' target-pattern='^web' devices='b'/>",
        "<fencing-level id='l3' index='9' target-attribute='rack' target-value='7' devices='c,d'/>",
    };
    static const char *const wrong[] = {
        "<fencing-level index='1' target='x'/>",
        "<fencing-level id='l' index='10' target='x'/>",
        "<fencing-level id='l' index='0' target='x'/>",
        "<fencing-level id='l' index='1'/>",
        "<fencing-level id='l' index='1' target-attribute='x'/>",
    };
    fence_result_t result = {0};

    for (size_t i = 0; i < 3; i++) {
        XML_AUTO xmlNode *xml = xml_parse(texts[i], NULL);
        topology_add(t, xml, &result, NULL);
        assert_true(fence_result_ok(&result));
    }
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        XML_AUTO xmlNode *xml = xml_parse(wrong[i], NULL);
        topology_add(t, xml, &result, NULL);
        assert_int_equal(result.exit_status, CRM_EX_INVALID_PARAM);
        assert_int_equal(fence_result_legacy(&result), -22);
    }
    fence_result_clear(&result);
    assert_string_equal(topology_find(t, "NODE1")->key, "node1");
    assert_string_equal(topology_find(t, "web4")->key, "^web");
    assert_string_equal(topology_find(t, "node3")->key, "rack=7");
    assert_null(topology_find(t, "node4"));
    XML_AUTO xmlNode *remove = xml_parse("<fencing-level index='0' target-pattern='^web'/>", NULL);
    topology_remove(t, remove, &result, NULL);
    assert_null(topology_find(t, "web4"));
    assert_int_equal(topology_size(t), 2);
}

typedef void (*change_fn)(topology_t *, const xmlNode *, fence_result_t *, char **);

/* Returns "DESCRIPTION: ok", or the reason in place of ok. */
static const char *change(change_fn fn, topology_t *t, const char *attributes)
{
    static char answer[200];
    g_autofree char *text = g_strdup_printf("<fencing-level %s/>", attributes), *desc = NULL;
    XML_AUTO xmlNode *xml = xml_parse(text, NULL);
    fence_result_t result = {.exit_status = CRM_EX_ERROR};

    fn(t, xml, &result, &desc);
    g_snprintf(answer, sizeof(answer), "%s: %s", desc, fence_result_ok(&result) ? "ok" : result.exit_reason);
    fence_result_clear(&result);
    return answer;
}

/* Each level's number, followed by its devices. */
static const char *levels_of(const topology_t *t, const char *node)
{
    static char answer[200];
    const topology_entry_t *entry = topology_find(t, node);
    g_autoptr(GString) text = g_string_new(entry == NULL ? "none" : "");

    for (unsigned i = 1; entry != NULL && i <= TOPOLOGY_LEVEL_MAX; i++) {
        for (guint k = 0; entry->levels[i] != NULL && k < entry->levels[i]->len; k++) {
            g_string_append_printf(text, "%u%s ", i, (char *)entry->levels[i]->pdata[k]);
        }
    }
    g_strlcpy(answer, text->str, sizeof(answer));
    return g_strchomp(answer);
}

static void a_change_touches_only_the_level_that_it_names(void **state)
{
    static const struct {
        change_fn fn;
        const char *level, *answer, *levels;
    } steps[] = {
        {topology_remove, "target='n' index='1'", "n[1]: ok", "none"},
        {topology_add, "id='l' target='n' index='1' devices='a,,b'", "n[1]: ok", "1a 1b"},
        {topology_add, "id='l' target='n' index='1' devices='c'", "n[1]: ok", "1a 1b 1c"},
        {topology_add, "id='l' target='n' index='9' devices='d'", "n[9]: ok", "1a 1b 1c 9d"},
        {topology_remove, "target='n' index='1'", "n[1]: ok", "9d"},
        {topology_remove, "target='n' index='2'", "n[2]: ok", "9d"},
        {topology_remove, "index='9'", "<unknown>[9]: ok", "9d"},
        {topology_remove, "id='l' target='n' index='10'",
         "n[10]: Invalid level number '10' for topology level l", "9d"},
        {topology_remove, "target='n' index='-1'",
         "n[-1]: Invalid level number '-1' for topology level without ID", "9d"},
        {topology_add, "id='' target='n' index='1'", "n[1]: Topology level is invalid without ID", "9d"},
        {topology_add, "id='l' target='n' index='0'", "n[0]: Invalid level number '0' for topology level 'l'",
         "9d"},
        {topology_add, "id='l' target-value='7' index='1'",
         "<unknown>[1]: Invalid target for topology level 'l'", "9d"},
        {topology_remove, "target='n' index='9'", "n[9]: ok", "none"},
        {topology_add, "id='l' target='n' index='1'", "n[1]: ok", ""},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        assert_string_equal(change(steps[i].fn, *state, steps[i].level), steps[i].answer);
        assert_string_equal(levels_of(*state, "n"), steps[i].levels);
    }
}

static void a_name_comes_before_the_first_pattern_that_matches(void **state)
{
    change(topology_add, *state, "id='l' index='1' target-pattern='(' devices='broken'");
    change(topology_add, *state, "id='l' index='1' target-pattern='eb[0-9]+' devices='first'");
    change(topology_add, *state, "id='l' index='1' target-pattern='.' devices='any'");
    change(topology_add, *state, "id='l' index='1' target='web1' devices='own'");
    assert_string_equal(levels_of(*state, "web1"), "1own");
    assert_string_equal(levels_of(*state, "web10"), "1first");
    assert_string_equal(levels_of(*state, "db"), "1any");
}

static void replaced_levels_leave_nothing_behind(void **state)
{
    XML_AUTO xmlNode *section = xml_parse("<t><fencing-level id='l' target='n' index='1' devices='a,b'/>"
                                          "<fencing-level id='l' target='n' index='9' devices='a'/></t>",
                                          NULL);
    topology_t *copy = topology_new(NULL, NULL);

    change(topology_add, *state, "id='l' index='1' target='old' devices='x'");
    topology_read(*state, section, NULL, NULL);
    assert_int_equal(topology_size(*state), 1);
    assert_string_equal(levels_of(*state, "old"), "none");
    assert_int_equal(topology_uses(topology_find(*state, "n"), "a"), 2);
    assert_int_equal(topology_uses(topology_find(*state, "n"), "x"), 0);
    topology_set(copy, "old", topology_find(*state, "n"));
    topology_set(copy, "new", topology_find(*state, "n"));
    assert_string_equal(levels_of(copy, "old"), "none");
    assert_string_equal(levels_of(copy, "new"), "1a 1b 9a");
    topology_free(copy);
}

static void levels_and_targets_have_limits(void **state)
{
    XML_AUTO xmlNode *level = xml_parse("<fencing-level id='l' index='1' target='0' devices='a'/>", NULL);
    fence_result_t result = {0};

    for (unsigned i = 0; i < 2000; i++) {
        topology_add(*state, level, &result, NULL);
    }
    assert_int_equal(topology_uses(topology_find(*state, "0"), "a"), 2000); /* a level needs all of them */
    for (unsigned i = 1; i < TOPOLOGY_TARGETS_MAX; i++) {
        xml_set_int(level, "target", i);
        topology_add(*state, level, &result, NULL);
    }
    assert_true(fence_result_ok(&result));
    assert_string_equal(change(topology_add, *state, "id='l' index='2' target='n'"),
                        "n[2]: Too many targets for topology level 'l'");
    assert_string_equal(change(topology_add, *state, "id='l' index='2' target='0'"), "0[2]: ok");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_topology_lookup),
        TEST(a_change_touches_only_the_level_that_it_names),
        TEST(a_name_comes_before_the_first_pattern_that_matches),
        TEST(replaced_levels_leave_nothing_behind),
        TEST(levels_and_targets_have_limits),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
