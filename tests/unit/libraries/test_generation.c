/* The table of Pacemaker's generations, and digests in both spellings. The digests are those that cibadmin
 * of Pacemaker 2.1.5 and of 3.0.0 prints. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <glib.h>
#include "lib/common/xml/xml.h"

static void test_traits_begin_with_their_release(void **state)
{
    assert_false(generation_has("3.17.4", TRAIT_NODE_STATE_TIMES));
    assert_true(generation_has("3.19.0", TRAIT_NODE_STATE_TIMES));
    assert_false(generation_has("3.18.0", TRAIT_TRANSACTIONS));
    assert_true(generation_has("3.20.5", TRAIT_TRANSACTIONS));
    assert_false(generation_has("3.20.1", TRAIT_FENCING_NAMES));
    assert_int_equal(generation_spelling("3.19.0"), SPELLING_2_1_5);
    assert_int_equal(generation_spelling("3.19.5"), SPELLING_2_1_8);
    assert_string_equal(generation_schema("3.19.0"), "pacemaker-3.9");
    assert_string_equal(generation_schema("3.19.6"), "pacemaker-3.10");
    assert_string_equal(generation_schema("3.20.0"), "pacemaker-4.0");
    assert_string_equal(generation_release("3.17.4"), "2.1.6");
}

static void test_nonsense_has_no_trait(void **state)
{
    assert_false(generation_has(NULL, TRAIT_SYNC_POINTS));
    assert_false(generation_has("new", TRAIT_SYNC_POINTS));
    assert_null(generation_release("3.9.0"));
}

static void test_which_dc_is_followed(void **state)
{
    assert_true(generation_followed("3.16.9"));
    assert_true(generation_followed(OWN_FEATURE_SET));
    assert_false(generation_followed("3.21.0"));
    assert_false(generation_followed("4.0.0"));
    assert_false(generation_followed(NULL));
}

static void expect_digests(const char *value, enum spelling spelling, const char *v1, const char *v2)
{
    g_autofree char *text = g_strdup_printf("<cib crm_feature_set=\"3.16.1\"><x d=\"%s\"/></cib>", value);
    XML_AUTO xmlNode *cib = xml_parse(text, NULL);
    g_autofree char *first = xml_digest_v1(cib, false, false, spelling);
    g_autofree char *second = xml_digest_v2(cib, true, spelling);

    assert_string_equal(first, v1);
    assert_string_equal(second, v2);
    assert_int_equal(xml_spellings_differ(cib), !g_str_equal(value, "plain"));
}

static void test_both_spellings(void **state)
{
    const enum spelling old = SPELLING_2_1_5, new = SPELLING_2_1_8;

    expect_digests("plain", old, "cbad7ea1e203b64e5f1f0a164a16689f", "b6c9b49836b22c56d2a803ad3e63b9c6");
    expect_digests("plain", new, "cbad7ea1e203b64e5f1f0a164a16689f", "b6c9b49836b22c56d2a803ad3e63b9c6");
    expect_digests("it&apos;s", old, "5e14d52fb971b2843f4e6d0c55d11a6e", "fb7d9042386563bc0d256ae53ace03f4");
    expect_digests("it&apos;s", new, "161df9c7cca4be1c395386c127d20cd3", "73efbaeb1f54ab40118144c9e79371e0");
    expect_digests("a&#9;b", old, "5dfbdef2857c2d63a5a6e96e7adc5812", "c8168d5fb5f329fb1e3ed29ebd76d48b");
    expect_digests("a&#9;b", new, "a9eb49af5764ebf98ccbc8ecd1c50c14", "dd988ba501af5c855f4f4ba4a4b9fc66");
    expect_digests("a&#10;b", old, "eefe46fa76d8f227012f5e4071d1c7c2", "66d93a31d7a3350e6bd2c5db9a609d09");
    expect_digests("a&#10;b", new, "a369ca5cf0e94078845275b6221dbe40", "410ccb994f1ceb02b6c473f56847a2a5");
    expect_digests("Zoë &quot;x&quot;", old, "33d5ca7a3692c2bae3995cc37f939ba7",
                   "e5dba5d38c8939b4302cc45e291f4b64");
    expect_digests("Zoë &quot;x&quot;", new, "fc5dbd994b878fe2b5bd295e6d53412d",
                   "40af557ae4832ae4aa6c9ae7278d31bc");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_traits_begin_with_their_release),
        cmocka_unit_test(test_nonsense_has_no_trait),
        cmocka_unit_test(test_which_dc_is_followed),
        cmocka_unit_test(test_both_spellings),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
