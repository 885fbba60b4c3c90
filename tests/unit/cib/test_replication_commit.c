/* Which changes are commits, and which reports of the disks count for them (cib.md §7.6). */
#include "config.h"

#include "tests/unit/cib/one_manager.h"

#define POLICY(id, rule, value)                                                                              \
    "<cluster_property_set id='" id "'>" rule "<nvpair id='p' name='no-quorum-policy' " value                \
    "/></cluster_property_set>"
#define SINCE_2020 "<rule id='r'><date_expression id='d' operation='gt' start='2020-01-01'/></rule>"

/* Whether a change that an administrator asked for now would go out as a commit. */
static bool would_commit(void)
{
    submit(with_number(change(), "cib_callopt", CIB_OPT_DRYRUN | CIB_OPT_DISCARD_REPLY));
    return xml_get(last(CIB_OP_CREATE), "cib_term_id") != NULL;
}

static bool is_committed(void)
{
    const struct stamp *stamp = own_stamp();

    return stamp->committed == stamp->marks[0];
}

/* Step 1 is on n1's disk alone, and its client waits. */
static void commit_here(unsigned total, const char *set)
{
    boot_into_term(total, set);
    run_tool(change());
    disk_writes(true);
    expect_sent("cib_create saved");
    expect_replies("");
}

/* ---- who may commit ---- */

static void nothing_is_committed_before_a_majority_has_the_promise(void **state)
{
    boot(4);
    meet("1234");
    assert_int_equal(n1.writes, 1);
    disk_writes(true);
    receive("n2", saved(0));
    assert_false(would_commit());
    receive("n3", saved(0));
    assert_true(would_commit());
    regroup("123");
    assert_false(would_commit());
    offers_of("123");
    assert_false(would_commit());
}

static void nodes_that_run_only_corosync_give_no_quorum_for_a_commit(void **state)
{
    boot(20);
    regroup("12345");
    cib_core_peer_changed(n1.core, NULL, true);
    echo();
    receive("n2", with(offer(), "cib_votes='2'"));
    upstream_speaks("n3");
    receive("n2", with(step(NULL), "cib_term_exchange='close'"));
    /* n1, n2, n3 and the manager without a name have five votes; the silent n4 and n5 have none */
    for (unsigned in_ring = 7; in_ring <= 9; in_ring++) {
        for (unsigned quorum = 4; quorum <= 6; quorum++) {
            n1.votes = (struct cib_votes){.in_ring = in_ring, .spare = in_ring - quorum, .quorate = true};
            assert_int_equal(would_commit(), quorum <= 5);
            n1.votes.quorate = false;
            assert_false(would_commit());
        }
    }
}

static void a_majority_does_not_commit_against_the_quorum_device(void **state)
{
    boot_into_term(3, "12");
    n1.votes.quorate = false;
    assert_true(would_commit());
    n1.votes.device = true;
    assert_false(would_commit());
    n1.votes.quorate = true;
    assert_true(would_commit());
}

static struct iso_now in_2023(void *arg)
{
    return (struct iso_now){.epoch = 1700000000};
}

static void only_the_policy_in_force_lets_a_minority_commit(void **state)
{
    static const struct {
        const char *sets;
        bool has_clock, commits;
    } cases[] = {
        {POLICY("a", "", "value='Ignore'"), false, true},
        {POLICY("a", "", "value='freeze'"), false, false},
        {POLICY("a", "", "value='ignore'") POLICY("cib-bootstrap-options", "", "value='stop'"), false, false},
        /* the last set is read first, and "#default" removes what has been read */
        {POLICY("a", "", "value='ignore'") POLICY("b", "", "value='#default'"), false, true},
        {POLICY("a", "", "value='#default'") POLICY("b", "", "value='ignore'"), false, false},
        {POLICY("a", SINCE_2020, "value='ignore'"), false, false},
        {POLICY("a", SINCE_2020, "value='ignore'"), true, true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *options = g_strdup_printf("<crm_config>%s</crm_config>", cases[i].sets);

        boot_into_term(3, "1");
        n1.env.rule_time = cases[i].has_clock ? in_2023 : NULL;
        record("crm_config", options);
        assert_int_equal(would_commit(), cases[i].commits);
    }
}

static void a_client_cannot_declare_its_change_a_commit(void **state)
{
    boot_into_term(3, "1");
    XML_AUTO xmlNode *forged = step("commit");
    xmlNode *request = with(change(), "cib_step='commit' cib_term_exchange='offer'" OTHER_CHANGES);

    xml_set(request, "cib_term_id", xml_get(forged, "cib_term_id"));
    run_tool(request);
    expect_attributes(last(CIB_OP_CREATE), "cib_copy_stamp_7='-'");
    assert_false(is_committed());
}

static void a_query_is_no_commit(void **state)
{
    boot_into_term(3, "12");
    submit(with(command(CIB_OP_QUERY, NULL, NULL), "cib_host='n2'"));
    expect_attributes(last(CIB_OP_QUERY), "cib_term_id='-'");
}

static void a_change_that_arrives_after_its_term_is_no_commit(void **state)
{
    boot_into_term(3, "123");
    xmlNode *late = step("commit");

    submit(change());
    regroup("1");
    echo_one();
    assert_false(is_committed());
    echo();
    forget();
    receive("n2", late);
    receive(NULL, step("commit"));
    assert_false(is_committed());
    assert_int_equal(n1.writes, 0);
}

static void early_changes_are_committed_by_one_later_step(void **state)
{
    boot(3);
    meet("123");
    run_tool(change());
    run_tool(change());
    disk_writes(true);
    forget();
    receive("n2", saved(2));
    receive("n3", saved(2));
    expect_sent("commit");
    assert_false(is_committed());
    echo();
    assert_true(is_committed());
    assert_int_equal(n1.writes, 1);
    disk_writes(true);
    expect_replies("");
    receive("n2", saved(3));
    expect_replies("ok ok");
}

/* As if it had been sent before n1 could commit. */
static void own_change_arrives_uncommitted(void)
{
    receive("n1", with(change(), "cib_delegated_from='n1' cib_durable='wanted' cib_terms='true'"));
}

static void a_commit_is_asked_for_whenever_none_is_under_way(void **state)
{
    boot_into_term(3, "123");
    n1.send_rc = -ENOTCONN;
    own_change_arrives_uncommitted();
    n1.send_rc = 0;
    expire(CIB_TIMER_COMMIT);
    expect_sent("commit");
    receive("n2", step("commit"));
    own_change_arrives_uncommitted();
    expect_sent("");
    echo();
    receive("n2", step("commit"));
    own_change_arrives_uncommitted();
    expect_sent("commit");
    meet("12");
    disk_writes(true);
    receive("n2", saved(0));
    expect_sent("offer saved commit");
}

/* ---- the disks of the peers ---- */

static void a_change_is_acknowledged_by_votes_and_not_by_disks(void **state)
{
    for (unsigned more = 0; more < 8; more++) { /* n2, n3 and n4 have 1, 2 and 4 of the 8 votes */
        boot(8);
        regroup("1234");
        offers_of("12");
        receive("n3", with(offer(), "cib_votes='2'"));
        receive("n4", with(offer(), "cib_votes='4' cib_total_votes='5'")); /* its corosync.conf is old */
        receive("n3", saved(0));
        receive("n4", saved(0));
        run_tool(change());
        disk_writes(true);
        receive("n2", saved((more & 1) != 0));
        receive("n3", saved((more & 2) != 0));
        receive("n4", saved((more & 4) != 0));
        expect_replies(1 + more >= 5 ? "ok" : "");
        assert_int_equal(stamp_is_acknowledged(own_stamp()), 1 + more >= 5);
    }
}

static void a_doubtful_report_acknowledges_nothing(void **state)
{
    static const struct {
        const char *from, *attributes, *reaction;
    } cases[] = {
        {"n2", "cib_term_id='1'", ""},
        {"n2", "cib_term_id='-'", ""},
        {"n2", "cib_saved_step='0'", ""},
        {"n2", "cib_saved_step='-' cib_saved_mark='b'", ""},
        {"n2", "cib_saved_mark='-'", ""},
        {"n2", "cib_step='unknown'", ""},
        {"n3", "", ""},
        {NULL, "", ""},
        {"n1", "cib_saved_mark='b'", ""},
        {"n2", "cib_saved_mark='b'", "offer"},
        {"n2", "cib_saved_step='2'", "offer"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        commit_here(3, "12");
        receive(cases[i].from, with(saved(1), cases[i].attributes));
        expect_replies("");
        expect_sent(cases[i].reaction);
        assert_false(stamp_is_acknowledged(own_stamp()));
    }
}

static void a_report_after_the_end_of_the_term_acknowledges_nothing(void **state)
{
    commit_here(3, "123");
    regroup("12");
    receive("n2", saved(1));
    offers_of("12");
    receive("n2", with(change(), "cib_terms='true'"));
    disk_writes(true);
    receive("n2", saved(1));
    expect_replies("");
    echo();
    disk_writes(true);
    receive("n2", saved(2));
    expect_replies("ok");
}

static void neither_a_later_commit_nor_an_older_report_holds_up_a_reply(void **state)
{
    commit_here(5, "123");
    run_tool(change());
    receive("n2", saved(1));
    receive("n2", saved(0));
    receive("n3", saved(1));
    expect_replies("ok");
    assert_false(stamp_is_acknowledged(own_stamp()));
}

static void a_disk_that_is_64_steps_behind_has_not_diverged(void **state)
{
    boot_into_term(3, "12");
    for (int i = 0; i < 64; i++) {
        receive("n2", step("commit"));
    }
    receive("n2", with(saved(0), "cib_saved_mark='b'"));
    expect_sent("");
    receive("n2", with(saved(1), "cib_saved_mark='b'"));
    expect_sent("offer");
}

/* ---- the own disk ---- */

static void a_slow_write_of_the_term_before_is_no_step_of_this_one(void **state)
{
    commit_here(5, "1234");
    cib_core_write_begins(n1.core);
    meet("12345");
    receive("n2", saved(0));
    receive("n3", saved(0));
    receive("n4", saved(0));
    echo();
    receive("n2", saved(1));
    receive("n3", saved(1));
    cib_core_write_ends(n1.core, true);
    expect_sent("offer commit");
    expect_replies("");
    disk_writes(true);
    expect_replies("ok");
}

static void a_write_from_before_the_winners_copy_is_no_promise(void **state)
{
    boot(3);
    regroup("12");
    echo();
    receive("n2", with(offer(), "epoch='9'"));
    cib_core_write_begins(n1.core);
    receive("n2", stamped(with(same_copy("epoch='9'"), "cib_term_exchange='copy'"), 0));
    receive("n2", saved(0));
    cib_core_write_ends(n1.core, true);
    expect_sent("offer");
    assert_false(would_commit());
    disk_writes(true);
    assert_true(would_commit());
}

static void a_write_that_ends_during_an_exchange_is_not_reported(void **state)
{
    boot_into_term(4, "123");
    run_tool(change());
    cib_core_write_begins(n1.core);
    regroup("1234");
    offers_of("12");
    cib_core_write_ends(n1.core, true);
    expect_sent("cib_create offer");
}

static void a_write_does_not_vouch_for_what_came_after_its_beginning(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    XML_AUTO xmlNode *expected = saved(1);

    cib_core_write_begins(n1.core);
    run_tool(change());
    receive("n2", saved(2));
    cib_core_write_ends(n1.core, true);
    expect_replies("ok");
    expect_attributes(last("saved"), "cib_op='noop' cib_callopt='16' cib_saved_step='1'");
    assert_string_equal(xml_get(last("saved"), "cib_saved_mark"), xml_get(expected, "cib_saved_mark"));
    assert_string_equal(xml_get(last("saved"), "cib_term_id"), xml_get(expected, "cib_term_id"));
}

static void a_failed_write_is_no_disk(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    receive("n2", saved(1));
    disk_writes(false);
    expect_replies("warning");
    assert_false(stamp_is_acknowledged(own_stamp()));
}

static void peers_hear_of_a_disk_only_what_is_new(void **state)
{
    boot_into_term(3, "12");
    disk_writes(true);
    expect_sent("");
    cib_core_write_begins(n1.core);
    cib_core_write_ends(n1.core, false);
    disk_writes(true);
    disk_writes(true);
    expect_sent("unsaved saved");
    meet("1");
    disk_writes(true);
    disk_writes(false);
    expect_sent("offer");
}

static void a_change_that_arrives_during_a_write_is_not_on_this_disk(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    cib_core_write_begins(n1.core);
    run_tool(change());
    receive("n2", saved(2));
    cib_core_write_ends(n1.core, true);
    echo();
    expect_attributes(last("saved"), "cib_saved_step='1'");
    expect_replies("ok");
    disk_writes(true);
    expect_attributes(last("saved"), "cib_saved_step='2'");
    expect_replies("ok");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        manager_test(nothing_is_committed_before_a_majority_has_the_promise),
        manager_test(nodes_that_run_only_corosync_give_no_quorum_for_a_commit),
        manager_test(a_majority_does_not_commit_against_the_quorum_device),
        manager_test(only_the_policy_in_force_lets_a_minority_commit),
        manager_test(a_client_cannot_declare_its_change_a_commit),
        manager_test(a_query_is_no_commit),
        manager_test(a_change_that_arrives_after_its_term_is_no_commit),
        manager_test(early_changes_are_committed_by_one_later_step),
        manager_test(a_commit_is_asked_for_whenever_none_is_under_way),
        manager_test(a_change_is_acknowledged_by_votes_and_not_by_disks),
        manager_test(a_doubtful_report_acknowledges_nothing),
        manager_test(a_report_after_the_end_of_the_term_acknowledges_nothing),
        manager_test(neither_a_later_commit_nor_an_older_report_holds_up_a_reply),
        manager_test(a_disk_that_is_64_steps_behind_has_not_diverged),
        manager_test(a_slow_write_of_the_term_before_is_no_step_of_this_one),
        manager_test(a_write_from_before_the_winners_copy_is_no_promise),
        manager_test(a_write_that_ends_during_an_exchange_is_not_reported),
        manager_test(a_write_does_not_vouch_for_what_came_after_its_beginning),
        manager_test(a_failed_write_is_no_disk),
        manager_test(peers_hear_of_a_disk_only_what_is_new),
        manager_test(a_change_that_arrives_during_a_write_is_not_on_this_disk),
    };

    return cmocka_run_group_tests_name("replication: commit", tests, NULL, NULL);
}
