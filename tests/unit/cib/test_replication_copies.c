/* Marks, and copies outside an exchange: on request, at the start, after a ping (cib.md §7). */
#include "config.h"

#include "tests/unit/cib/one_manager.h"

#define EMPTY "<configuration><crm_config/><nodes/><resources/><constraints/></configuration>"

static uint64_t mark(void)
{
    return own_stamp()->marks[0];
}

/* ---- marks ---- */

static void files_without_a_stamp_are_one_copy_only_if_they_are_equal(void **state)
{
    static const char *const files[] = {
        "<cib>" EMPTY "</cib>",
        "<cib epoch='1'>" EMPTY "</cib>",
        "<cib admin_epoch='1'>" EMPTY "</cib>",
        "<cib><configuration/></cib>",
        "<cib admin_epoch='1'><configuration/></cib>",
        "<cib epoch='2'><configuration/></cib>",
        "<cib/>",
    };
    uint64_t marks[G_N_ELEMENTS(files)] = {0};

    for (size_t i = 0; i < G_N_ELEMENTS(files); i++) {
        boot_with(parse(files[i]), 0, 3);
        marks[i] = mark();
        assert_true(own_stamp()->foreign == marks[i]);
        for (size_t j = 0; j < i; j++) {
            assert_true(marks[i] != marks[j]);
        }
    }
    assert_true(marks[0] == 0);
}

static void different_requests_or_histories_never_leave_the_same_mark(void **state)
{
    static const struct {
        int epoch;
        const char *from, *attributes;
    } cases[] = {
        {1, "n2", ""},
        {2, "n2", ""},
        {1, "n3", ""},
        {1, "n2", "cib_clientid='d'"},
        {1, "n2", "cib_callid='9'"},
        {1, "n2", "cib_op='cib_bump'"},
    };
    uint64_t marks[G_N_ELEMENTS(cases)];

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot_with(cib_empty(cases[i].epoch), 0, 3);
        receive(cases[i].from, with(change(), cases[i].attributes));
        marks[i] = mark();
        assert_true(i == 0 || marks[i] != marks[0]);
    }
}

static void only_an_administrators_change_leaves_a_mark(void **state)
{
    static const struct {
        const char *attributes;
        bool is_marked, is_written;
    } cases[] = {
        {"", true, true},
        {"cib_clientname='-'", true, true},
        {"cib_clientname='crmd' cib_durable='wanted'", true, true},
        {"cib_op='cib_bump' cib_section='-'", true, true},
        {"cib_op='cib_modify' cib_callopt='8'", true, true}, /* creates, and leaves the epoch alone */
        {"cib_clientname='crmd'", false, true},
        {"cib_clientname='pacemaker-attrd'", false, true},
        {"cib_clientname='crmd' cib_op='cib_bump' cib_section='-'", false, false},
        {"cib_section='status'", false, false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot_into_term(1, "1");
        uint64_t before = mark();

        submit(with(change(), cases[i].attributes));
        echo();
        assert_int_equal(mark() != before, cases[i].is_marked);
        assert_int_equal(xml_get(last(sent()), "cib_term_id") != NULL, cases[i].is_marked);
        assert_int_equal(n1.writes, cases[i].is_written);
        assert_true(own_stamp()->foreign == before);
    }
}

static void a_change_that_is_acknowledged_without_a_commit_is_foreign(void **state)
{
    boot(3);
    receive("n2", change());
    assert_true(stamp_is_acknowledged(own_stamp()));
    cib_core_set_alone(n1.core, true);
    submit(with(change(), "cib_terms='true'"));
    assert_true(stamp_is_acknowledged(own_stamp()));
}

/* ---- copies that come ---- */

static void boot_and_commit(void)
{
    boot_into_term(3, "12");
    submit(change());
    echo();
    forget();
}

static void a_copy_that_lacks_a_commit_is_refused(void **state)
{
    boot_and_commit();
    receive("n2", with(other_copy("epoch='9'"), "cib_isreplyto='n1' cib_clientid='c'" OTHER_CHANGES));
    expect_replies("-205");
    expect_attributes(own_cib(), "epoch='2'");
}

static void a_copy_with_other_changes_inherits_no_commit_and_ends_the_term(void **state)
{
    for (int has_stamp = 0; has_stamp < 2; has_stamp++) {
        boot_and_commit();
        uint64_t before = mark();

        receive("n2", with(other_copy("admin_epoch='1'"), has_stamp ? OTHER_CHANGES : ""));
        const struct stamp *stamp = own_stamp();

        expect_sent("offer");
        assert_int_equal(n1.kept, 1);
        assert_false(stamp_has_mark(stamp, before));
        assert_true(stamp->marks[0] == (has_stamp ? 0xb : stamp->foreign));
        assert_int_equal(stamp->promise.number, 1);
        assert_int_equal(stamp->terms.length, 1);
        assert_int_equal(stamp->terms.term[0].committed, 0);
        assert_false(stamp->terms.term[0].is_ancestor);
    }
}

static void a_copy_with_the_same_changes_leaves_the_stamp_and_the_term_alone(void **state)
{
    boot_and_commit();
    g_autofree char *before = cib_core_stamp(n1.core);

    receive("n2", same_copy("epoch='8'"));
    receive("n2", with(stamped(other_copy("epoch='9'"), 0), "cib_clientname='cibadmin'"));
    g_autofree char *after = cib_core_stamp(n1.core);

    expect_attributes(own_cib(), "epoch='9' num_updates='0'");
    assert_string_equal(after, before);
    assert_int_equal(n1.kept, 0);
    assert_int_equal(n1.writes, 2);
    expect_sent("");
}

static void nothing_is_set_aside_where_no_change_is_lost(void **state)
{
    boot_with(cib_empty(0), 0, 3);
    receive("n2", other_copy(""));
    assert_true(mark() != 0);
    receive("n2", with(same_copy(""), OTHER_CHANGES));
    assert_true(mark() == 0xb);
    assert_int_equal(n1.kept, 0);
    expect_sent("");
}

/* ---- the start beside upstream ---- */

static void a_starting_manager_serves_nobody_before_it_has_upstreams_answer(void **state)
{
    static const struct {
        const char *version, *addressee, *sent;
        bool still_waits;
    } cases[] = {
        {"epoch='2'", "cib_isreplyto='n1'", "", false},
        {"epoch='1'", "cib_isreplyto='n1'", "cib_sync_one>n2", true},
        {"epoch='0'", "cib_isreplyto='n1'", "cib_replace", false},
        {"epoch='0'", "cib_isreplyto='n3'", "", true},
        {"epoch='2'", "cib_update='-'", "", true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot(3);
        regroup("123");
        upstream_speaks("n2");
        upstream_speaks("n3");
        echo();
        expect_sent("offer close cib_sync_one>n2");
        expect_attributes(last(CIB_OP_SYNC_ONE), "cib_host='n2' cib_delegated_from='n1'");
        record("nodes", "<node id='1'/>"); /* epoch 2 */
        receive("n2", with(same_copy(cases[i].version), cases[i].addressee));
        expect_sent(cases[i].sent);
        assert_int_equal(cib_core_awaits_copy(n1.core), cases[i].still_waits);
    }
    boot(3);
    receive("n2", with(same_copy("epoch='0'"), "cib_isreplyto='n1'"));
    expect_sent("");
}

/* ---- copies that go ---- */

static void a_copy_answers_the_call_that_asked_for_it(void **state)
{
    boot(3);
    receive("n2", with(command(CIB_OP_SYNC_ONE, NULL, NULL), "cib_host='n1'"));
    expect_sent("cib_replace>n2 cib_sync_one>n2");
    expect_attributes(last(CIB_OP_REPLACE),
                      "cib_isreplyto='n2' cib_clientid='c' cib_callid='1' cib_host='n1' "
                      "original_cib_op='cib_sync_one' crm_feature_set='" CRM_FEATURE_SET "'");
    assert_true(cib_has_digest(own_cib(), CRM_FEATURE_SET, xml_get(last(CIB_OP_REPLACE), "digest")));
    receive("n2", with(command(CIB_OP_SYNC, NULL, NULL), "cib_host='n1'"));
    expect_sent("cib_replace cib_sync>n2");
    expect_attributes(last(CIB_OP_REPLACE), "cib_host='-'");
    n1.send_rc = -EAGAIN;
    submit(command(CIB_OP_SYNC, NULL, NULL));
    assert_int_equal(xml_int_or(last("reply"), "cib_rc", 0), -ENOTCONN);
    cib_core_set_alone(n1.core, true);
    submit(command(CIB_OP_SYNC, NULL, NULL));
    expect_attributes(last("reply"), "cib_rc='0'");
}

/* How often n1 sends its copy if a change overtakes each. */
static int overtaken_copies(const char *op)
{
    int copies = 0;

    forget();
    submit(command(op, NULL, NULL));
    for (; copies < 10 && strstr(sent(), CIB_OP_REPLACE) != NULL; copies++) {
        receive(NULL, change());
        echo_one();
    }
    return copies;
}

static void an_overtaken_copy_is_repeated_five_times_unless_all_are_equal(void **state)
{
    boot(3);
    assert_int_equal(overtaken_copies(CIB_OP_SYNC), 6);
    meet("12");
    assert_int_equal(overtaken_copies(CIB_OP_SYNC), 1);
    regroup("123");
    upstream_speaks("n3");
    offers_of("12");
    echo();
    assert_int_equal(overtaken_copies(CIB_OP_SYNC), 6);
    assert_int_equal(overtaken_copies(CIB_OP_SYNC_ONE), 1);
    run_tool(command(CIB_OP_SYNC, NULL, NULL));
    expect_sent("cib_replace");
    run_tool(with(same_copy("epoch='0'"), "t='cib' original_cib_op='-'"));
    expect_sent("cib_replace");
}

/* Upstream's nodes have taken it, and with it lost the change that had overtaken it. [forced-copy] */
static void a_forced_copy_that_is_older_is_answered_with_the_newer_one(void **state)
{
    boot(3);
    forget();
    receive("n2", same_copy("epoch='0'"));
    expect_sent("");
    receive("n2", with(same_copy("epoch='0'"), "cib_force_replace='true'"));
    expect_sent("cib_replace");
    receive("n2", with(same_copy("epoch='9'"), "cib_force_replace='true'"));
    expect_sent("");
}

/* ---- digests ---- */

static xmlNode *answer(const char *response, const char *version)
{
    xmlNode *message = command(CIB_OP_PING, NULL, "<ping_response digest='other' cib_ping_id='1'/>");
    xmlNode *data = with(xml_find_below(message, "ping_response", 1), response);

    with(xml_add(xml_add(data, "cib_calldata"), "cib"), version);
    return with(message, "cib_isreplyto='n1'");
}

static void boot_as_primary(void)
{
    boot_into_term(3, "123");
    submit(command(CIB_OP_PRIMARY, NULL, NULL));
    forget();
}

static void ping_all(void)
{
    cib_core_digest_timer(n1.core);
    expect_attributes(last("ping"), "crm_feature_set='" CRM_FEATURE_SET "'");
    echo();
    expect_sent("ping ping>n1");
}

static void only_the_primary_of_a_cluster_pings(void **state)
{
    boot(3);
    cib_core_digest_timer(n1.core);
    submit(command(CIB_OP_PRIMARY, NULL, NULL));
    cib_core_set_alone(n1.core, true);
    cib_core_digest_timer(n1.core);
    expect_sent("");
}

static void of_two_different_copies_the_higher_version_spreads(void **state)
{
    static const struct {
        const char *from, *response, *version, *sent;
    } cases[] = {
        {"n2", "", "epoch='0'", "cib_replace>n2"},
        {"n2", "", "epoch='1'", "cib_replace>n2"},
        {NULL, "", "epoch='2'", "cib_replace"},
        {"n2", "digest='-'", "", ""},
        {"n2", "cib_ping_id='-'", "", ""},
        {"n2", "cib_ping_id='0'", "", ""},
        {"n2", "cib_ping_id='2'", "", ""},
        {"n2", "", "epoch='1' num_updates='1'", "cib_sync>n2"},
        {"n3", "", "epoch='2'", ""}, /* one copy is enough */
    };

    boot_as_primary();
    ping_all();
    expect_attributes(below(last("ping"), "ping_response"), "crm_feature_set='" CRM_FEATURE_SET "'");
    expect_attributes(below(last("ping"), "cib"), "epoch='1'");
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        receive(cases[i].from, answer(cases[i].response, cases[i].version));
        expect_sent(cases[i].sent);
    }
    expect_replies("");
}

static void answers_are_compared_with_the_copy_at_the_time_of_their_ping(void **state)
{
    boot_as_primary();
    ping_all();
    ping_all();
    xmlNode *equal = xml_copy(last("ping"));

    receive("n2", change());
    receive("n2", with(command(CIB_OP_PING, NULL, NULL), "cib_ping_id='2'"));
    receive("n1", with(command(CIB_OP_PING, NULL, NULL), "cib_ping_id='1'"));
    forget();
    receive("n3", equal);
    expect_sent("");
}

static void no_answer_brings_a_copy_in_place_of_an_exchange(void **state)
{
    boot_as_primary();
    receive("n1", with(command(CIB_OP_PING, NULL, NULL), "cib_ping_id='0'")); /* it looks for upstream */
    receive("n2", answer("cib_ping_id='0'", "epoch='9'"));
    echo();
    expect_sent("ping>n1");
    ping_all();
    regroup("12");
    receive("n2", answer("", "epoch='9'"));
    expect_sent("offer");
}

/* ---- patches ---- */

static const char *result_of_patch_for(int epoch)
{
    g_autofree char *patch =
        g_strdup_printf("<diff format='2'><version><source admin_epoch='0' epoch='%d' num_updates='0'/>"
                        "<target admin_epoch='0' epoch='%d' num_updates='0'/></version></diff>",
                        epoch, epoch + 1);

    receive("n1", with(command(CIB_OP_APPLY_DIFF, NULL, patch), "cib_delegated_from='n1'"));
    return replies();
}

static void a_patch_keeps_a_digest_on_which_all_agree(void **state)
{
    static const char patch[] =
        "<diff format='2'><version><source admin_epoch='0' epoch='1' num_updates='0'/>"
        "<target admin_epoch='0' epoch='2' num_updates='0'/></version></diff>";

    boot(3);
    g_autofree char *digest = cib_digest(own_cib(), CRM_FEATURE_SET, SPELLING_2_1_5);
    xmlNode *request = command(CIB_OP_APPLY_DIFF, NULL, patch);

    xml_set(xml_find_below(request, "diff", 1), "digest", digest);
    submit(request);
    echo();
    expect_replies("ok");
    assert_non_null(xml_get(below(last(CIB_OP_APPLY_DIFF), "diff"), "digest"));
}

static void a_patch_that_is_ahead_fails_everywhere_and_hinders_no_other(void **state)
{
    boot(3);
    assert_string_equal(result_of_patch_for(7), "-206");
    assert_string_equal(result_of_patch_for(0), "-205");
    assert_string_equal(result_of_patch_for(1), "ok");
    expect_sent("");
    submit(command(CIB_OP_PRIMARY, NULL, NULL));
    forget();
    assert_string_equal(result_of_patch_for(9), "-206");
    expect_sent("");
}

/* n2 and n3 have published these feature sets. */
static void boot_beside(const char *of_n2, const char *n2_says, const char *of_n3)
{
    const char *const features[] = {of_n2, of_n3};

    shut_down(NULL);
    boot(3);
    regroup("123");
    receive("n2", with(command(CIB_OP_NOOP, NULL, NULL), n2_says));
    upstream_speaks("n3");
    for (int i = 0; i < 2; i++) {
        g_autofree char *node = g_strdup_printf(
            "<node_state id='%d' uname='n%d'><transient_attributes><instance_attributes>"
            "<nvpair name='#feature-set' value='%s'/></instance_attributes></transient_attributes>"
            "</node_state>",
            i + 2, i + 2, features[i]);

        receive("n3", command(CIB_OP_CREATE, "status", node));
    }
}

/* Does replacing a section by itself raise the epoch? */
static bool idle_replacement_counts(const char *of_n2, const char *n2_says, const char *of_n3)
{
    boot_beside(of_n2, n2_says, of_n3);
    receive("n3", command(CIB_OP_REPLACE, "nodes", "<nodes/>"));
    return xml_int_or(own_cib(), "epoch", 0) > 1;
}

static void changes_count_as_on_the_oldest_upstream_member(void **state)
{
    assert_true(idle_replacement_counts("3.20.0", "", "3.20.5"));
    assert_true(idle_replacement_counts("3.19.6", "", "3.20.5"));
    assert_false(idle_replacement_counts("3.19.5", "", "3.20.5"));
    assert_false(idle_replacement_counts("3.20.5", "", "3.16.1"));
    assert_true(idle_replacement_counts("3.16.1", "cib_terms='true'", "3.20.0"));
}

/* The feature sets of 2.1.5, 2.1.6, 2.1.7, 2.1.8, 2.1.9 to 2.1.11, and 3.0.0. */
static const char *const releases[] = {"3.16.1", "3.17.4", "3.19.0", "3.19.5", "3.19.6", "3.20.0"};

/* What those releases did: they raise the epoch (e), only num_updates (u), or nothing (-). */
static void changes_count_as_on_each_release(void **state)
{
    static const struct {
        const char *raises, *op, *section, *options, *data;
    } changes[] = {
        {"uuueee", CIB_OP_MODIFY, "nodes", "cib_callopt='8'", "<node id='2' uname='n2'/>"},
        {"uuueee", CIB_OP_MODIFY, "constraints", "cib_callopt='8'", "<rsc_location id='l'/>"},
        {"---eee", CIB_OP_CREATE, "configuration", "", "<op_defaults/>"},
        {"---eee", CIB_OP_MODIFY, "configuration", "", "<configuration><fencing-topology/></configuration>"},
        {"uuueee", CIB_OP_MODIFY, "resources", "", "<resources><!-- why --></resources>"},
        {"----ee", CIB_OP_REPLACE, "resources", "", "<resources/>"},
        {"----ee", CIB_OP_REPLACE, "constraints", "", "<constraints/>"},
        {"----uu", CIB_OP_REPLACE, "configuration", "", NULL},
        {"----uu", CIB_OP_REPLACE, "status", "", NULL},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(changes); i++) {
        char raised[G_N_ELEMENTS(releases) + 1] = "";

        for (size_t k = 0; k < G_N_ELEMENTS(releases); k++) {
            boot_beside(releases[k], "", releases[k]);

            g_autofree char *same = xml_text(below(own_cib(), changes[i].section));
            const char *data = changes[i].data != NULL ? changes[i].data : same;
            int updates = xml_int_or(own_cib(), "num_updates", 0);

            submit(with(command(changes[i].op, changes[i].section, data), changes[i].options));
            echo();
            raised[k] = xml_int_or(own_cib(), "num_updates", 0) > updates ? 'u' : '-';
            raised[k] = xml_int_or(own_cib(), "epoch", 0) > 1 ? 'e' : raised[k];
        }
        assert_string_equal(raised, changes[i].raises);
    }
}

static bool any_schema_will_do(void *arg, const char *name, const char *least)
{
    return true;
}

static void the_client_is_named_as_on_each_release(void **state)
{
    for (size_t k = 0; k < G_N_ELEMENTS(releases); k++) {
        boot_beside(releases[k], "", releases[k]);
        n1.env.schema_at_least = any_schema_will_do;
        submit(with(change(), "cib_user='root'"));
        echo();
        assert_string_equal(xml_get(own_cib(), "update-client"), k < 2 ? "cibadmin" : "root");
    }
}

static xmlNode *commented(void)
{
    return command(CIB_OP_CREATE, "resources",
                   "<resources><!-- a --><primitive id='p'><!-- b --><!-- b --></primitive>"
                   "<!-- a --></resources>");
}

static bool has_the_comments(void)
{
    g_autofree char *text = xml_text(below(own_cib(), "resources"));

    return strstr(text, "<!-- a --><primitive id=\"p\"><!-- b --><!-- b --></primitive><!-- a -->") != NULL;
}

static void created_comments_stay_unless_a_member_makes_elements_of_them(void **state)
{
    for (size_t k = 0; k < G_N_ELEMENTS(releases); k++) {
        boot_beside(releases[k], "", releases[k]);
        run_tool(with(commented(), "cib_keeps_comments='true'")); /* no client has a say in it */
        assert_int_equal(has_the_comments(), k >= 3);
    }
    boot(3);
    regroup("123");
    echo();
    expect_attributes(last("offer"), "cib_keeps_comments='true'");
    receive("n2", with(offer(), "cib_keeps_comments='true'"));
    receive("n3", with(offer(), "cib_keeps_comments='true'"));
    run_tool(commented());
    assert_true(has_the_comments());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        manager_test(files_without_a_stamp_are_one_copy_only_if_they_are_equal),
        manager_test(different_requests_or_histories_never_leave_the_same_mark),
        manager_test(only_an_administrators_change_leaves_a_mark),
        manager_test(a_change_that_is_acknowledged_without_a_commit_is_foreign),
        manager_test(a_copy_that_lacks_a_commit_is_refused),
        manager_test(a_copy_with_other_changes_inherits_no_commit_and_ends_the_term),
        manager_test(a_copy_with_the_same_changes_leaves_the_stamp_and_the_term_alone),
        manager_test(nothing_is_set_aside_where_no_change_is_lost),
        manager_test(a_starting_manager_serves_nobody_before_it_has_upstreams_answer),
        manager_test(a_copy_answers_the_call_that_asked_for_it),
        manager_test(a_forced_copy_that_is_older_is_answered_with_the_newer_one),
        manager_test(an_overtaken_copy_is_repeated_five_times_unless_all_are_equal),
        manager_test(only_the_primary_of_a_cluster_pings),
        manager_test(of_two_different_copies_the_higher_version_spreads),
        manager_test(answers_are_compared_with_the_copy_at_the_time_of_their_ping),
        manager_test(no_answer_brings_a_copy_in_place_of_an_exchange),
        manager_test(changes_count_as_on_the_oldest_upstream_member),
        manager_test(changes_count_as_on_each_release),
        manager_test(the_client_is_named_as_on_each_release),
        manager_test(created_comments_stay_unless_a_member_makes_elements_of_them),
        manager_test(a_patch_keeps_a_digest_on_which_all_agree),
        manager_test(a_patch_that_is_ahead_fails_everywhere_and_hinders_no_other),
    };

    return cmocka_run_group_tests_name("replication: copies", tests, NULL, NULL);
}
