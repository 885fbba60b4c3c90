/* Transition keys and transition magic: parsing, formatting, and which key came first. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/transition_key.h"

#define UPSTREAM_A "00000001-2222-4333-4444-555555555555"
#define UPSTREAM_B "00000002-2222-4333-4444-555555555555"
#define QUORATE_A "00000001-2222-8333-4444-555555555555"
#define QUORATE_B "00000002-2222-8333-4444-555555555555"

static void a_key_has_three_numbers_and_a_uuid(void **state)
{
    static const struct {
        const char *text;
        struct transition_key parts;
    } cases[] = {
        {"3:412:7:" QUORATE_A, {3, 412, 7, QUORATE_A}},
        {"12:-1:0:" TRANSITION_NO_UUID, {12, -1, 0, TRANSITION_NO_UUID}},
        {"99999999:100000000:2147483647:x", {99999999, 100000000, INT_MAX, "x"}},
        {"4294967297:-99999999999999999999:010:x", {INT_MAX, INT_MIN, 10, "x"}},
        {" 1:+2:3:", {1, 2, 3, ""}},
    };
    struct transition_key key;

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        assert_true(transition_key_parse(cases[i].text, &key));
        assert_int_equal(key.action, cases[i].parts.action);
        assert_int_equal(key.transition, cases[i].parts.transition);
        assert_int_equal(key.target_rc, cases[i].parts.target_rc);
        assert_string_equal(key.uuid, cases[i].parts.uuid);
        assert_int_equal(transition_key_target_rc(cases[i].text, -5), cases[i].parts.target_rc);
    }
}

static void other_texts_are_no_keys(void **state)
{
    static const char *const texts[] = {NULL,     "",        "1",        "1:2:3",   "1:2:x",
                                        "1::3:x", "a:2:3:x", "1:2x:3:x", "1:2:-:x", "0:0;1:2:3:x"};
    struct transition_key key;

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        assert_false(transition_key_parse(texts[i], &key));
        assert_int_equal(transition_key_target_rc(texts[i], -5), -5);
    }
}

static void a_short_uuid_is_padded_and_recognized(void **state)
{
    g_autofree char *text = transition_key_text(3, -1, 7, "short");
    struct transition_key key;

    assert_string_equal(text, "3:-1:7:short                               ");
    assert_true(transition_key_parse(text, &key));
    assert_true(transition_key_is_from(&key, "short"));
    assert_true(transition_key_is_from(&key, key.uuid));
    assert_false(transition_key_is_from(&key, "shor"));
    assert_false(transition_key_is_from(&key, "shorter"));
    assert_false(transition_key_is_from(&key, ""));
}

static void a_magic_contains_its_key(void **state)
{
    static const struct {
        const char *text;
        int numbers;
    } broken[] = {{"", 0}, {"x:0;", 0}, {"0", 1}, {"0:;", 1}, {"0;0;", 1}, {"0:7", 2}, {"1:2:3:x", 2}};
    g_autofree char *magic = transition_magic_text(-1, 193, "3:4:0:" QUORATE_A);
    int numbers;

    assert_string_equal(magic, "-1:193;3:4:0:" QUORATE_A);
    assert_string_equal(transition_magic_key(magic, &numbers), "3:4:0:" QUORATE_A);
    for (size_t i = 0; i < G_N_ELEMENTS(broken); i++) {
        assert_null(transition_magic_key(broken[i].text, &numbers));
        assert_int_equal(numbers, broken[i].numbers);
    }
}

static void transitions_of_one_dc_or_of_quorate_dcs_have_an_order(void **state)
{
    char uuid[] = UPSTREAM_A;
    int order = 9;

    assert_false(transition_uuid_is_marked(uuid));
    transition_uuid_mark(uuid);
    assert_string_equal(uuid, QUORATE_A);

    assert_true(transition_keys_in_order("9:4:0:" UPSTREAM_A, "1:5:0:" UPSTREAM_A, &order) && order < 0);
    assert_true(transition_keys_in_order("9:4:0:" UPSTREAM_A, "1:4:0:" UPSTREAM_A, &order) && order == 0);
    assert_true(transition_keys_in_order("1:5:0:" QUORATE_A, "1:4:0:" QUORATE_B, &order) && order > 0);
    assert_false(transition_keys_in_order("1:4:0:" QUORATE_A, "1:4:0:" QUORATE_B, &order));
    assert_false(transition_keys_in_order("1:4:0:" UPSTREAM_A, "1:5:0:" UPSTREAM_B, &order));
    assert_false(transition_keys_in_order("1:4:0:" QUORATE_A, "1:5:0:" UPSTREAM_B, &order));
    assert_false(transition_keys_in_order("1:4:0:" QUORATE_A, NULL, &order));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_key_has_three_numbers_and_a_uuid),
        cmocka_unit_test(other_texts_are_no_keys),
        cmocka_unit_test(a_short_uuid_is_padded_and_recognized),
        cmocka_unit_test(a_magic_contains_its_key),
        cmocka_unit_test(transitions_of_one_dc_or_of_quorate_dcs_have_an_order),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
