/* What a device's parameters and its agent's metadata mean (fencer.md §4.2 to §4.4). */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/xml/xml.h"
#include "stonithd/devices/device.h"

#define params(...) table_of((const char *[]){__VA_ARGS__})

/* Names and values, up to NULL. */
static GHashTable *table_of(const char *const *words)
{
    GHashTable *table = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    for (; *words != NULL; words += 2) {
        g_hash_table_replace(table, g_strdup(words[0]), g_strdup(words[1]));
    }
    return table;
}

static void test_lists(void **state)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);

    parse_target_list("a b,c;d\\ne on OFF\n an invalid line\nf.x-1_y(p) \t g", names);
    g_ptr_array_add(names, NULL);
    char *joined = g_strjoinv(" ", (char **)names->pdata);
    assert_string_equal(joined, "a b c d e f.x-1_y g");
    g_free(joined);
    g_ptr_array_unref(names);
}

static void test_host_map(void **state)
{
    device_t *d = device_new(
        "d", "fence_x", NULL,
        params("pcmk_host_map", "Node1:1,2;node2=p\\ 2 node3:3", "pcmk_host_list", "x", NULL), false);

    assert_string_equal(device_alias(d, "NODE1"), "1,2");
    assert_string_equal(device_alias(d, "node2"), "p 2");
    assert_string_equal(device_alias(d, "node3"), "3");
    assert_null(device_alias(d, "node4"));
    assert_true(device_has_target(d, "X") && device_has_target(d, "3"));
    assert_string_equal(device_host_check(d), "static-list");
    assert_int_equal(device_check_values(d), 0);
    device_free(d);
    d = device_new("d", "fence_x", NULL, params("pcmk_host_map", "a:1;\tb:2; c;:4;d:;", NULL), false);
    assert_string_equal(device_alias(d, "b"), "2");
    assert_int_equal(d->incomplete_mappings, 3);
    assert_int_equal(device_check_values(d), 1);
    device_free(d);
}

static void test_letter_case_changes_a_device(void **state)
{
    device_t *old = device_new("d", "fence_x", NULL, params("plug", "vm-a", NULL), false);
    device_t *same = device_new("d", "fence_x", NULL, params("plug", "vm-a", "CRM_meta_x", "1", NULL), false);
    device_t *changed = device_new("d", "fence_x", NULL, params("plug", "VM-A", NULL), false);

    assert_true(device_equal(old, same));
    assert_false(device_equal(old, changed));
    device_free(old);
    device_free(same);
    device_free(changed);
}

static void test_metadata(void **state)
{
    XML_AUTO xmlNode *metadata = xml_parse(
        "<resource-agent><parameters><parameter name='plug'/><parameter name='nodeid'/></parameters><actions>"
        "<action name='off'/><action name='on' automatic='1' on_target='1'/><action "
        "name='list'/></actions></resource-agent>",
        NULL);
    device_t *d = device_new("d", "fence_x", NULL, params("action", "off", NULL), false);

    device_apply_metadata(d, metadata);
    assert_int_equal(d->flags, DEVICE_PLUG | DEVICE_ON | DEVICE_LIST);
    assert_true(d->automatic_unfencing && d->wants_nodeid);
    assert_string_equal(device_host_check(d), "dynamic-list");
    assert_string_equal(device_real_action(d, "reboot"), "off");
    assert_null(device_param(d, "pcmk_reboot_action"));
    assert_null(device_param(d, "action"));
    assert_true(device_may_do(d, "on", "me", "me", false));
    assert_false(device_may_do(d, "on", "you", "me", true));
    assert_false(device_may_do(d, "off", "me", "me", false));
    assert_true(device_may_do(d, "off", "me", "me", true));
    device_free(d);
}

static void test_delays_and_limits(void **state)
{
    static const struct {
        const char *action, *target;
        int base_s, max_s;
    } delays[] = {
        {"off", "node1", 5, 60}, {"off", "OTHER", 10, 60}, {"off", "node10", 20, 60},
        {"off", "else", 0, 60},  {"reboot", NULL, 0, 60},  {"on", "node1", 0, 0},
    };
    device_t *d = device_new("d", "fence_x", NULL,
                             params("pcmk_delay_base", "nod:5;other:10s;node10:20", "pcmk_delay_max", "1m",
                                    "pcmk_off_timeout", "2min", "pcmk_reboot_timeout", "1500ms",
                                    "pcmk_action_limit", "0", NULL),
                             false);

    for (size_t i = 0; i < sizeof(delays) / sizeof(delays[0]); i++) {
        int base_s = -1, max_s = -1;

        device_delays(d, delays[i].action, delays[i].target, &base_s, &max_s);
        assert_int_equal(base_s, delays[i].base_s);
        assert_int_equal(max_s, delays[i].max_s);
    }
    assert_int_equal(device_own_timeout(d, "off"), 120);
    assert_int_equal(device_own_timeout(d, "reboot"), 2);
    assert_int_equal(device_own_timeout(d, "on"), 0);
    assert_int_equal(device_action_limit(d), 1);
    assert_int_equal(device_retries(d, "off"), 2);
    assert_int_equal(device_check_values(d), 0);
    device_free(d);
}

/* A value that nobody can read is told, and what holds is what holds without it. */
static void test_unreadable_values(void **state)
{
    device_t *d = device_new("d", "fence_x", NULL,
                             params("pcmk_off_timeout", "soon", "pcmk_off_retries", "3x", "pcmk_action_limit",
                                    "many", "pcmk_delay_base", "node1:5;node2", "pcmk_delay_max", "-4",
                                    "timeout", "its own", NULL),
                             false);
    int base_s = -1, max_s = -1;

    assert_int_equal(device_check_values(d), 5);
    assert_int_equal(device_own_timeout(d, "off"), 0);
    assert_int_equal(device_retries(d, "off"), 2);
    assert_int_equal(device_action_limit(d), 1);
    device_delays(d, "off", "node2", &base_s, &max_s);
    assert_int_equal(base_s, 0);
    assert_int_equal(max_s, 0);
    device_free(d);
}

/* An agent that knows 60,000 machines prints a name and an id of each. */
static void test_long_list(void **state)
{
    GString *list = g_string_new(NULL);
    device_t *d = device_new("d", "fence_x", NULL, params("x", "y", NULL), false);

    for (unsigned i = 1; i <= 60000; i++) {
        g_string_append_printf(list, "machine-%u,4210ab5c-1d1e-7f1a-9a53-%012u\n", i, i);
    }
    assert_true(device_set_targets(d, list->str, 1));
    assert_true(device_has_target(d, "machine-60000"));
    for (unsigned i = 0; i < DEVICE_TARGETS_MAX; i++) {
        g_string_append(list, "m ");
    }
    assert_false(device_set_targets(d, list->str, 1));
    g_string_free(list, TRUE);
    device_free(d);
}

static void a_parameter_action_replaces_no_action(void **state)
{
    device_t *d = device_new("d", "fence_x", NULL, params("action", "status", NULL), false);

    assert_int_equal(g_hash_table_size(d->params), 0);
    device_free(d);
}

static void a_comma_separates_no_entries_of_a_map(void **state)
{
    device_t *d = device_new("d", "fence_x", NULL, params("pcmk_host_map", "a:1,b:2;c:vm:3,4", NULL), false);

    assert_false(device_names_target(d, "a") || device_names_target(d, "b"));
    assert_string_equal(device_alias(d, "c"), "vm:3,4");
    assert_int_equal(device_check_values(d), 1);
    device_free(d);
}

static void a_first_word_is_the_delay_of_all_other_nodes(void **state)
{
    static const struct {
        const char *value;
        int base_s;
    } cases[] = {{"6;", 6}, {"6 other:0", 6}, {"6\tother:0", 6}, {"6;node1:0", 0}, {"6 s", 6}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        device_t *d =
            device_new("d", "fence_x", NULL, params("pcmk_delay_base", cases[i].value, NULL), false);
        int base_s = -1, max_s = -1;

        device_delays(d, "off", "node1", &base_s, &max_s);
        assert_int_equal(base_s, cases[i].base_s);
        assert_int_equal(device_check_values(d), 0);
        device_free(d);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lists),
        cmocka_unit_test(test_host_map),
        cmocka_unit_test(test_letter_case_changes_a_device),
        cmocka_unit_test(test_metadata),
        cmocka_unit_test(test_delays_and_limits),
        cmocka_unit_test(test_unreadable_values),
        cmocka_unit_test(test_long_list),
        cmocka_unit_test(a_parameter_action_replaces_no_action),
        cmocka_unit_test(a_comma_separates_no_entries_of_a_map),
        cmocka_unit_test(a_first_word_is_the_delay_of_all_other_nodes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
