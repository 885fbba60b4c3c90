/* The exchange of offers: when it begins and ends, and how the copy of the winner spreads (cib.md §7.6). */
#include "config.h"

#include "tests/unit/cib/one_manager.h"

#define STATE "<node_state id='1' uname='n1'/>"

static xmlNode *closing(void)
{
    return with(step(NULL), "cib_term_exchange='close'");
}

static xmlNode *winning_copy(const char *root)
{
    return with(other_copy(root), "cib_term_exchange='copy' cib_terms='true'" OTHER_CHANGES);
}

/* How many majorities n1 has been a member of. */
static long long terms(void)
{
    return own_stamp()->promise.number;
}

static void n2_wins(void)
{
    echo();
    n1.timer_ms[CIB_TIMER_EXCHANGE] = NOT_ARMED;
    receive("n2", with(offer(), "epoch='9' cib_has_status='false'" OTHER_CHANGES));
    forget();
}

static void boot_and_await_copy(void)
{
    boot(3);
    regroup("12");
    n2_wins();
}

/* ---- offers ---- */

static void an_offer_has_all_that_the_peers_decide_by(void **state)
{
    boot_with(with(cib_empty(4), "admin_epoch='3' num_updates='5' have-quorum='1'"), 0, 6);
    n1.votes.own = 2;
    record("status", STATE);
    meet("1");
    expect_attributes(last("offer"),
                      "admin_epoch='3' epoch='4' num_updates='6' cib_votes='2' cib_total_votes='6' "
                      "cib_nodelist='7' cib_hosts='8' cib_has_status='false' have-quorum='false'");
    assert_true(g_str_has_prefix(xml_get(last("offer"), "cib_copy_stamp_7"), "v7 "));
    record(NULL, "<cib have-quorum='1'/>");
    regroup("12");
    expect_attributes(last("offer"), "cib_has_status='true' have-quorum='true'");
    boot_into_term(3, "1");
    regroup("12");
    expect_attributes(last("offer"), "cib_has_status='false'");
    expect_attributes(own_cib(), "have-quorum='-'");
}

/* New nodes that start apart each enter themselves into the section nodes. No stamp records that, and both
 * count the same version. */
static void equal_stamps_and_versions_do_not_hide_another_configuration(void **state)
{
    boot(4);
    regroup("1234");
    g_autofree char *same =
        g_strdup_printf("cib_config_digest='%s'", xml_get(last("offer"), "cib_config_digest"));

    echo();
    forget();
    receive("n2", with(offer(), "cib_config_digest='0123456789abcdef0123456789abcdef'"));
    receive("n3", with(offer(), same));
    receive("n4", offer()); /* without a digest, so it does not wait for a copy */
    expect_sent("copy>n2");
}

/* A winner without a digest sends no copy because of one. */
static void a_loser_with_another_configuration_waits_for_the_copy(void **state)
{
    for (int has_digest = 0; has_digest < 2; has_digest++) {
        boot(3);
        regroup("12");
        receive("n2",
                with(with(offer(), "have-quorum='true'"), has_digest ? "cib_config_digest='0123'" : ""));
        echo();
        assert_int_equal(cib_core_awaits_copy(n1.core), has_digest);
    }
}

static void exactly_one_offer_is_under_way(void **state)
{
    boot(3);
    n1.send_rc = -ENOTCONN;
    regroup("1");
    n1.send_rc = 0;
    regroup("123");
    receive("n2", offer());
    regroup("12");
    expect_sent("offer");
}

static void an_unusable_configuration_is_not_offered(void **state)
{
    boot_with(cib_empty(9), -PCMK_ERR_SCHEMA_VALIDATION, 3);
    regroup("12");
    receive("n2", offer());
    receive("n2", closing());
    receive("n2", command(CIB_OP_PING, NULL, NULL));
    expect_sent("ping>n2");
    expect_attributes(last("ping"), "cib_terms='-' cib_rc='-203'");
    assert_non_null(below(last("ping"), "configuration"));
    assert_false(cib_core_awaits_copy(n1.core));
}

static void a_malformed_offer_does_not_end_the_exchange(void **state)
{
    boot(3);
    regroup("12");
    receive("n2", with(offer(), "cib_terms='-'"));
    receive("n2", with(offer(), "cib_copy_stamp_7='v7'"));
    receive(NULL, offer());
    echo();
    assert_true(cib_core_awaits_copy(n1.core));
    receive("N2", with(offer(), "cib_nonce='-'"));
    assert_false(cib_core_awaits_copy(n1.core));
}

static void impossible_votes_make_no_majority(void **state)
{
    static const char *const votes[] = {"cib_votes='-1'", "cib_votes='4294967297'", "cib_votes='x'"};

    for (size_t i = 0; i < G_N_ELEMENTS(votes); i++) {
        boot(3);
        regroup("12");
        echo();
        receive("n2", with(offer(), votes[i]));
        assert_int_equal(terms(), 0);
        assert_int_equal(n1.writes, 0);
    }
}

static void every_offer_goes_into_the_identity_of_the_term(void **state)
{
    boot(3);
    regroup("12");
    echo();
    receive("n2", with(offer(), "cib_nonce='f0' cib_nodelist='4294967295'"));
    assert_true(own_stamp()->promise.id ==
                g_ascii_strtoull(xml_get(last("offer"), "cib_nonce"), NULL, 16) + 0xf0);
    assert_int_equal(own_stamp()->promise.voters, UINT32_MAX);
}

static void a_second_offer_of_one_node_is_no_second_vote(void **state)
{
    boot(5);
    regroup("123");
    offers_of("122");
    expect_sent("offer offer");
    assert_int_equal(terms(), 0);
    offers_of("13");
    assert_int_equal(terms(), 1);
}

static void the_offer_of_a_node_that_has_left_counts_for_nothing(void **state)
{
    boot(3);
    regroup("1234");
    offers_of("12");
    receive("n3", with(offer(), "epoch='9' cib_total_votes='9'"));
    meet("12");
    expect_sent("offer offer");
    run_tool(change());
    disk_writes(true);
    receive("n2", saved(1));
    expect_sent("cib_create saved commit");
}

static void a_cluster_that_has_shrunk_needs_fewer_disks(void **state)
{
    boot_into_term(3, "12");
    n1.votes.total = 1;
    meet("1");
    disk_writes(true);
    run_tool(change());
    disk_writes(true);
    expect_replies("ok");
}

/* ---- members that make no offer ---- */

static void silent_members_are_pinged_and_then_left_out(void **state)
{
    boot(3);
    regroup("1234");
    upstream_speaks("n4");
    for (int round = 1; round <= 2; round++) {
        offers_of(round == 1 ? "12" : "1");
        assert_int_equal(n1.timer_ms[CIB_TIMER_EXCHANGE], 200);
        expire(CIB_TIMER_EXCHANGE);
        expect_sent("offer ping>n3");
        expect_attributes(last("ping"), "cib_host='n3'");
        assert_int_equal(n1.timer_ms[CIB_TIMER_EXCHANGE], 5000);
        expire(CIB_TIMER_EXCHANGE);
        expect_sent("close");
        assert_int_equal(xmlChildElementCount((xmlNode *)last("close")), 1);
        expect_attributes(below(last("close"), "unstamped"), "uname='n4'");
        echo();
        assert_int_equal(terms(), 1);
        forget();
        regroup("134");
    }
    receive("n3", offer());
    expect_sent("offer");
}

static void a_member_without_a_name_is_pinged_with_all(void **state)
{
    boot(3);
    regroup("12");
    cib_core_peer_changed(n1.core, NULL, true);
    echo();
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("offer ping");
    cib_core_peer_changed(n1.core, NULL, false);
    offers_of("12");
    assert_int_equal(terms(), 1);
}

static void the_first_to_offer_closes_once_when_only_upstream_is_missing(void **state)
{
    boot(3);
    regroup("123");
    echo();
    upstream_speaks("n3");
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("offer ping>n2");
    receive("n2", offer());
    expect_sent("close");
    upstream_speaks("n3");
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("");
}

static void the_others_close_only_when_the_first_has_not(void **state)
{
    boot(3);
    regroup("123");
    receive("n2", offer());
    upstream_speaks("n3");
    echo();
    expect_sent("offer");
    assert_int_equal(n1.timer_ms[CIB_TIMER_EXCHANGE], 5000);
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("close");
}

static void a_timer_that_outlives_its_exchange_closes_nothing(void **state)
{
    boot_into_term(3, "12");
    expire(CIB_TIMER_EXCHANGE);
    assert_int_equal(n1.timer_ms[CIB_TIMER_EXCHANGE], NOT_ARMED);
    expect_sent("");
    boot_into_term(3, "12");
    regroup("123");
    upstream_speaks("n3");
    receive("n2", offer());
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("offer");
}

static void a_close_that_outlives_its_exchange_begins_no_term(void **state)
{
    boot(3);
    regroup("123");
    offers_of("12");
    receive("n3", closing());
    assert_int_equal(n1.writes, 0);
    receive("n2", closing());
    receive("n2", closing());
    assert_int_equal(n1.writes, 1);
}

static void a_manager_whose_offer_is_late_promises_nothing(void **state)
{
    boot(3);
    regroup("123");
    receive("n2", offer());
    receive("n3", offer());
    receive("n2", closing());
    echo();
    assert_int_equal(terms(), 0);
    offers_of("23");
    assert_int_equal(terms(), 1);
    expect_sent("offer");
}

static void a_close_names_upstream_members_but_invents_none(void **state)
{
    static const struct {
        bool has_nameless_member;
        const char *unstamped, *sent;
    } cases[] = {
        {false, "n3", "offer cib_sync_one>n3"},
        {true, "n4", "offer cib_sync_one>n4"},
        {false, "n4", "offer"},
        {false, "n2", "offer"},
        {true, NULL, "offer"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        xmlNode *message = closing();

        boot(3);
        regroup("123");
        if (cases[i].has_nameless_member) {
            cib_core_peer_changed(n1.core, NULL, true);
        }
        offers_of("12");
        xml_set(xml_add(message, "unstamped"), "uname", cases[i].unstamped);
        receive("n2", message);
        expect_sent(cases[i].sent);
    }
}

static void copies_are_compared_at_once_only_after_a_join_beside_upstream(void **state)
{
    boot_into_term(5, "1");
    meet("14");
    assert_int_equal(n1.digest_ms, 5000);
    regroup("123");
    upstream_speaks("n2");
    upstream_speaks("n3");
    run_tool(change());
    run_tool(change());
    assert_int_equal(n1.digest_ms, 0);
    cib_core_digest_timer(n1.core);
    forget();
    regroup("12");
    echo();
    assert_int_equal(n1.digest_ms, NOT_ARMED);
    run_tool(change());
    assert_int_equal(n1.digest_ms, 5000);
}

/* ---- the winner ---- */

static void the_winner_reaches_all_who_differ_under_a_version_that_they_accept(void **state)
{
    /* n1 has 0.2.1 with a commit and a status */
    static const struct {
        const char *of_n2, *of_n3, *sent, *version;
    } cases[] = {
        {"", "", "offer", NULL},
        {"", "num_updates='0'", "offer copy>n3", "epoch='2' num_updates='1'"},
        {"cib_has_status='false'", "epoch='1'" OTHER_CHANGES, "offer copy>n2 copy>n3", "epoch='2'"},
        {"num_updates='0'" OTHER_CHANGES, "", "offer copy>n2", "epoch='2' num_updates='1'"},
        {OTHER_CHANGES, "", "offer copy", "epoch='3' num_updates='0'"},
        {"epoch='7'" OTHER_CHANGES, "epoch='5'" OTHER_CHANGES, "offer copy", "epoch='8' num_updates='0'"},
        {"num_updates='4' cib_has_status='false'", "", "offer copy", "epoch='2' num_updates='1004'"},
        {"epoch='9223372036854775807'" OTHER_CHANGES, "", "offer copy", "epoch='9223372036854775807'"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot_into_term(3, "12");
        run_tool(change());
        record("status", STATE);
        regroup("123");
        echo();
        receive("n2", with(offer(), cases[i].of_n2));
        receive("n3", with(offer(), cases[i].of_n3));
        echo();
        expect_sent(cases[i].sent);
        assert_int_equal(terms(), 2);
        if (cases[i].version != NULL) {
            expect_attributes(below(last("copy"), "cib"), cases[i].version);
            expect_attributes(last("copy"), "original_cib_op='cib_sync'");
            expect_attributes(own_cib(), cases[i].version);
        }
    }
}

/* ---- the losers ---- */

static void changes_that_overtake_the_winners_copy_are_made_on_it(void **state)
{
    boot_and_await_copy();
    receive("n2", command(CIB_OP_CREATE, "nodes", "<node id='1'/>"));
    receive("n2", command(CIB_OP_MODIFY, "nodes", "<node id='1' uname='n1'/>"));
    receive("n3", winning_copy("epoch='20'"));
    receive(NULL, winning_copy("epoch='20'"));
    expect_attributes(own_cib(), "epoch='1'");
    assert_int_equal(terms(), 0);
    receive("n2", winning_copy("epoch='9'"));
    expect_attributes(own_cib(), "epoch='11'");
    expect_attributes(below(own_cib(), "node"), "uname='n1'");
    assert_int_equal(terms(), 1);
    expect_sent("");
}

static void a_foreign_change_is_learnt_from_the_winner_and_not_forgotten(void **state)
{
    static const char foreign[] = "cib_copy_stamp_7='v7 promise=0:0:0 committed=b foreign=b terms= marks=b'";

    boot(3);
    receive("n2", with(other_copy(""), "cib_terms='true'" OTHER_CHANGES));
    regroup("12");
    n2_wins();
    receive("n2", with(winning_copy("epoch='9'"), foreign));
    assert_int_equal(own_stamp()->foreign, 0xb);
    receive("n2", with(other_copy("epoch='10'"), OTHER_CHANGES));
    assert_int_equal(own_stamp()->foreign, 0xb);
}

static void a_change_is_not_lost_with_the_winner(void **state)
{
    boot_and_await_copy();
    submit(change());
    echo();
    expect_replies("");
    regroup("1");
    expect_replies("ok");
    expect_sent("cib_create offer");
}

static void miss_the_copy(int times)
{
    for (int i = 0; i < times; i++) {
        assert_int_equal(n1.timer_ms[CIB_TIMER_EXCHANGE], 5000);
        expire(CIB_TIMER_EXCHANGE);
        expect_sent("offer");
        n2_wins();
    }
}

static void a_missing_copy_is_asked_for_five_times_in_a_row(void **state)
{
    boot_and_await_copy();
    miss_the_copy(5);
    expire(CIB_TIMER_EXCHANGE);
    expect_sent("");
    regroup("1");
    regroup("12");
    n2_wins();
    miss_the_copy(5);
    receive("n2", winning_copy("epoch='8'"));
    receive("n2", saved(7)); /* begins an exchange */
    n2_wins();
    miss_the_copy(1);
}

static void giving_up_on_a_copy_does_not_undo_the_next_exchange(void **state)
{
    boot_and_await_copy();
    receive("n2", offer());
    expire(CIB_TIMER_EXCHANGE);
    echo();
    assert_int_equal(terms(), 1);
}

static void a_manager_that_cannot_take_the_copy_stays_out_of_the_term(void **state)
{
    boot_and_await_copy();
    receive("n2", winning_copy("epoch='0'"));
    expect_sent("offer");
    assert_int_equal(terms(), 0);

    boot_into_term(3, "1");
    record("status", STATE);
    regroup("12");
    n2_wins();
    receive("n2", with(step(NULL), "cib_term_exchange='copy'")); /* another try would be no better */
    expect_sent("");
    assert_int_equal(terms(), 0);
    record("nodes", "<node id='1'/>");
}

static void the_verdict_of_all_holds_against_a_comparison_of_two(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    regroup("123");
    n2_wins();
    receive("n3", with(offer(), "cib_copy_stamp_7='v7 promise=0:0:0 committed=c foreign=c terms= marks=c'"));
    expect_sent("");
    receive("n2", winning_copy("epoch='9'"));
    expect_attributes(own_cib(), "epoch='9'");
    assert_int_equal(n1.kept, 1);
}

static void a_winner_that_has_just_started_does_not_erase_the_status(void **state)
{
    boot_into_term(3, "1");
    record(NULL, "<cib have-quorum='1' dc-uuid='1'><status>" STATE "</status></cib>");
    regroup("12");
    n2_wins();
    xmlNode *copy = winning_copy("epoch='9' num_updates='2'");
    g_autofree char *digest = cib_digest(below(copy, "cib"), CRM_FEATURE_SET, SPELLING_2_1_5);

    xml_set(copy, "digest", digest);
    receive("n2", with(copy, "crm_feature_set='" CRM_FEATURE_SET "'"));
    expect_attributes(own_cib(), "epoch='9' num_updates='1002' have-quorum='1' dc-uuid='1'");
    assert_non_null(xml_first(below(own_cib(), "status"), "node_state"));
    assert_int_equal(terms(), 1);
    expect_sent("offer");
    echo();
    receive("n2", with(offer(), "epoch='10'")); /* it has a status now */
    receive("n2", winning_copy("epoch='10'"));
    assert_null(below(own_cib(), "node_state"));
    expect_sent("");
}

static void at_most_10000_messages_wait_for_a_copy(void **state)
{
    xmlNode *message = xml_new("message");

    boot_and_await_copy();
    for (int i = 1; i < 10000; i++) {
        cib_core_peer_message(n1.core, NULL, message);
    }
    expect_sent("");
    receive(NULL, message);
    expect_sent("offer");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        manager_test(an_offer_has_all_that_the_peers_decide_by),
        manager_test(equal_stamps_and_versions_do_not_hide_another_configuration),
        manager_test(a_loser_with_another_configuration_waits_for_the_copy),
        manager_test(exactly_one_offer_is_under_way),
        manager_test(an_unusable_configuration_is_not_offered),
        manager_test(a_malformed_offer_does_not_end_the_exchange),
        manager_test(impossible_votes_make_no_majority),
        manager_test(every_offer_goes_into_the_identity_of_the_term),
        manager_test(a_second_offer_of_one_node_is_no_second_vote),
        manager_test(the_offer_of_a_node_that_has_left_counts_for_nothing),
        manager_test(a_cluster_that_has_shrunk_needs_fewer_disks),
        manager_test(silent_members_are_pinged_and_then_left_out),
        manager_test(a_member_without_a_name_is_pinged_with_all),
        manager_test(the_first_to_offer_closes_once_when_only_upstream_is_missing),
        manager_test(the_others_close_only_when_the_first_has_not),
        manager_test(a_timer_that_outlives_its_exchange_closes_nothing),
        manager_test(a_close_that_outlives_its_exchange_begins_no_term),
        manager_test(a_manager_whose_offer_is_late_promises_nothing),
        manager_test(a_close_names_upstream_members_but_invents_none),
        manager_test(copies_are_compared_at_once_only_after_a_join_beside_upstream),
        manager_test(the_winner_reaches_all_who_differ_under_a_version_that_they_accept),
        manager_test(changes_that_overtake_the_winners_copy_are_made_on_it),
        manager_test(a_foreign_change_is_learnt_from_the_winner_and_not_forgotten),
        manager_test(a_change_is_not_lost_with_the_winner),
        manager_test(a_missing_copy_is_asked_for_five_times_in_a_row),
        manager_test(giving_up_on_a_copy_does_not_undo_the_next_exchange),
        manager_test(a_manager_that_cannot_take_the_copy_stays_out_of_the_term),
        manager_test(the_verdict_of_all_holds_against_a_comparison_of_two),
        manager_test(a_winner_that_has_just_started_does_not_erase_the_status),
        manager_test(at_most_10000_messages_wait_for_a_copy),
    };

    return cmocka_run_group_tests_name("replication: exchange", tests, NULL, NULL);
}
