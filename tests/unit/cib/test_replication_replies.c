/* How long the reply to a change waits, and when it warns or fails (doc/design/cib-stamps.md). */
#include "config.h"

#include "tests/unit/cib/one_manager.h"

#define NOT_DURABLE "The change is in effect, but not known to be durable: "
#define expect_warning(why) expect_attributes(last("reply"), "cib_rc='0' cib_warning='" NOT_DURABLE why "'")
#define STATES "<status><node_state id='1' uname='n1'/><node_state id='2' uname='n2'/></status>"

static xmlNode *strict(xmlNode *request)
{
    return with(request, "cib_durable='required'");
}

static xmlNode *no_change(void)
{
    return command(CIB_OP_DELETE, "resources", "<primitive id='gone'/>");
}

static const char *replies_after_exactly(int ms)
{
    pass_ms(ms - 1);
    expect_replies("");
    pass_ms(1);
    return replies();
}

/* n2 keeps no stamps. */
static void boot_beside_upstream(unsigned total)
{
    boot(total);
    regroup("12");
    upstream_speaks("n2");
    echo();
    forget();
}

/* ---- what waits ---- */

static void a_copy_that_lacks_a_setting_of_the_root_warns_its_command(void **state)
{
    boot_beside_upstream(2);
    run_tool(command(CIB_OP_MODIFY, NULL, "<cib remote-tls-port='5560'/>"));
    expect_replies("");
    receive("n2", same_copy("epoch='9' remote-tls-port='-'"));
    expect_replies("warning");
}

static void only_a_change_asks_for_the_disks(void **state)
{
    static const char *const cases[][2] = {
        {"", "cib_durable='wanted'"},
        {"cib_durable='required'", "cib_durable='required'"},
        {"cib_durable='no'", "cib_durable='wanted'"},
        {"cib_op='cib_query' cib_durable='required'", "cib_durable='-'"},
        {"cib_op='cib_master'", "cib_durable='-'"},
        {"cib_op='unknown'", "cib_durable='-'"},
        {"cib_section='status'", "cib_durable='wanted'"}, /* its effect decides */
        {"cib_callopt='16'", "cib_durable='-'"},          /* no reply */
        {"cib_callopt='512'", "cib_durable='-'"},         /* a dry run */
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *request = with(change(), cases[i][0]);

        cib_core_ask(request);
        expect_attributes(request, cases[i][1]);
    }
}

static void failures_the_status_and_the_clients_of_peers_wait_for_nothing(void **state)
{
    boot_into_term(3, "12");
    receive("n2", with(change(), "cib_durable='wanted' cib_terms='true' cib_delegated_from='n2'"));
    run_tool(command(CIB_OP_MODIFY, "resources", "<primitive id='missing'/>"));
    run_tool(command(CIB_OP_MODIFY, NULL, STATES));
    expect_replies("-6 ok");
    assert_int_equal(n1.timer_ms[CIB_TIMER_COMMIT], NOT_ARMED);
}

static void a_repetition_is_no_safer_than_the_change(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    disk_writes(true);
    run_tool(no_change());
    expect_replies("");
    receive("n2", saved(1));
    expect_replies("ok ok");
    meet("1");
    run_tool(no_change());
    expect_replies("ok");
}

static void a_repetition_in_a_new_term_needs_a_commit_of_that_term(void **state)
{
    boot_into_term(3, "1");
    submit(change());
    echo();
    meet("12");
    disk_writes(true);
    receive("n2", saved(0));
    forget();
    run_tool(no_change());
    disk_writes(true);
    expect_replies("");
    receive("n2", saved(1));
    expect_replies("ok");
}

/* ---- how long ---- */

static void a_later_command_does_not_prolong_the_wait(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    pass_ms(100);
    run_tool(strict(change()));
    disk_writes(true);
    assert_string_equal(replies_after_exactly(1900), "warning");
    expect_warning("it is not on the disks of n2");
    assert_string_equal(replies_after_exactly(8000), "-202");
    expect_attributes(below(last("reply"), "failed_update"),
                      "reason='" NOT_DURABLE "it is not on the disks of n2'");
    assert_int_equal(n1.timer_ms[CIB_TIMER_COMMIT], NOT_ARMED);
}

static void a_change_does_not_fail_because_64_others_follow_it(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    for (int i = 0; i < 64; i++) {
        receive("n2", command(CIB_OP_BUMP, NULL, NULL));
    }
    disk_writes(true);
    receive("n2", saved(65));
    expect_replies("ok");
}

static void a_peers_disk_in_trouble_is_not_waited_for_until_it_has_caught_up(void **state)
{
    for (int stalls = 0; stalls < 2; stalls++) {
        boot_into_term(3, "12");
        run_tool(change());
        disk_writes(true);
        if (stalls) {
            pass_ms(2000);
        } else {
            receive("n2", step("unsaved"));
        }
        expect_replies("warning");
        run_tool(change());
        receive("n2", saved(1));
        expect_replies("");
        disk_writes(true);
        expect_replies("warning");
        receive("n2", saved(2));
        run_tool(change());
        disk_writes(true);
        expect_replies("");
    }
}

static void a_disk_that_was_in_time_is_still_waited_for(void **state)
{
    boot_into_term(5, "1234");
    run_tool(change());
    disk_writes(true);
    receive("n2", saved(1));
    assert_string_equal(replies_after_exactly(2000), "warning");
    expect_warning("it is not on the disks of n3, n4");
    receive("n3", saved(1));
    run_tool(change());
    disk_writes(true);
    expect_replies("");
}

static void a_timeout_does_not_make_a_failed_disk_good(void **state)
{
    boot_into_term(5, "123");
    run_tool(strict(change()));
    disk_writes(true);
    receive("n2", saved(1));
    receive("n2", step("unsaved"));
    pass_ms(10000);
    receive("n3", saved(1));
    run_tool(change());
    disk_writes(true);
    expect_replies("-202 warning");

    boot_into_term(3, "1");
    run_tool(strict(change()));
    disk_writes(true);
    disk_writes(false);
    pass_ms(10000);
    run_tool(change());
    expect_replies("-202 warning");
}

static void no_disk_is_blamed_for_the_lack_of_quorum(void **state)
{
    boot_into_term(3, "12");
    n1.votes.device = true;
    n1.votes.quorate = false;
    run_tool(change());
    receive("n2", saved(1));
    disk_writes(true);
    expect_warning("the cluster has no quorum");
    run_tool(strict(change()));
    disk_writes(true);
    pass_ms(10000);
    expect_replies("warning -202");
    n1.votes.quorate = true;
    run_tool(change());
    n1.votes.quorate = false; /* too late to hinder this commit */
    disk_writes(true);
    expect_replies("");
    receive("n2", saved(3));
    expect_replies("ok");
}

static void no_disk_is_blamed_for_a_slow_exchange(void **state)
{
    boot_into_term(3, "123");
    run_tool(change());
    regroup("12");
    disk_writes(true);
    assert_string_equal(replies_after_exactly(2000), "warning");
    offers_of("12");
    run_tool(change());
    disk_writes(true);
    expect_replies("");
}

static void no_disk_is_blamed_for_a_term_that_it_had_no_part_in(void **state)
{
    boot(3);
    regroup("12");
    echo();
    expire(CIB_TIMER_EXCHANGE);
    expire(CIB_TIMER_EXCHANGE);
    run_tool(strict(change()));
    disk_writes(true);
    assert_string_equal(replies_after_exactly(10000), "-202");
    receive("n2", offer());
    run_tool(change());
    disk_writes(true);
    expect_replies("");
}

static void the_own_disk_is_waited_for_unless_it_is_behind(void **state)
{
    boot_into_term(3, "1");
    run_tool(change());
    cib_core_write_begins(n1.core);
    assert_string_equal(replies_after_exactly(2000), "warning");
    expect_warning("it is not on the disks of n1");
    run_tool(change());
    cib_core_write_ends(n1.core, true);
    run_tool(change());
    expect_replies("warning warning");
    disk_writes(true);
    run_tool(change());
    cib_core_write_begins(n1.core);
    run_tool(change());
    expect_replies("");
    cib_core_write_ends(n1.core, true);
    expect_replies("warning");
    expect_warning("Pacemaker runs on too few nodes");
}

static void a_majority_of_other_disks_makes_up_for_the_own(void **state)
{
    boot_into_term(3, "123");
    run_tool(change());
    receive("n2", saved(1));
    receive("n3", saved(1));
    assert_string_equal(replies_after_exactly(2000), "ok");
}

static void a_majority_that_has_ended_acknowledges_nothing(void **state)
{
    boot_into_term(5, "1234");
    run_tool(change());
    receive("n2", saved(1));
    receive("n3", saved(1));
    receive("n4", saved(1));
    regroup("12345"); /* the copy of n5 may yet win */
    disk_writes(true);
    assert_string_equal(replies_after_exactly(2000), "warning");
}

static void the_wait_ends_when_the_majority_is_lost(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    disk_writes(true);
    meet("1");
    expect_replies("warning");
}

static void a_manager_outside_the_term_asks_for_a_new_one_for_its_client(void **state)
{
    boot_into_term(3, "12");
    n1.send_rc = -ENOTCONN;
    receive("n2", saved(7));
    n1.send_rc = 0;
    run_tool(change());
    expect_sent("cib_create offer");
}

/* ---- without confirmations ---- */

static void upstream_is_trusted_only_where_it_completes_a_majority(void **state)
{
    boot_beside_upstream(3);
    run_tool(change());
    expect_replies("");
    disk_writes(true);
    expect_replies("ok");
    run_tool(change());
    disk_writes(false);
    expect_warning("it is not on the disks of n1");
    boot_beside_upstream(4);
    run_tool(change());
    disk_writes(true);
    expect_warning("Pacemaker runs on too few nodes");
}

static void a_stand_alone_manager_answers_for_its_own_disk(void **state)
{
    boot(0);
    cib_core_set_alone(n1.core, true);
    record("nodes", "<node id='2' uname='n2'/>");
    run_tool(no_change());
    run_tool(change());
    expect_replies("ok");
    disk_writes(false);
    run_tool(no_change());
    expect_replies("warning warning");
    expect_warning("it is not on the disks of n1");
    run_tool(strict(change()));
    assert_string_equal(replies_after_exactly(10000), "-210");
    run_tool(strict(change()));
    disk_writes(true);
    expect_replies("ok");
    expect_sent("");
}

/* ---- other copies ---- */

static void a_change_that_a_copy_may_lack_warns(void **state)
{
    boot_into_term(3, "12");
    run_tool(change());
    xmlNode *with_the_first = stamped(same_copy("admin_epoch='1'"), 1);

    run_tool(change());
    run_tool(strict(change()));
    receive("n2", with_the_first);
    expect_replies("warning -202");
    assert_string_equal(replies_after_exactly(2000), "warning");
}

static void a_change_that_a_copy_has_too_waits_for_the_write_of_that_copy(void **state)
{
    boot_beside_upstream(3);
    run_tool(change());
    cib_core_write_begins(n1.core);
    receive("n3", with(same_copy("admin_epoch='1'"), OTHER_CHANGES));
    echo();
    xmlNode *with_the_first = stamped(same_copy("admin_epoch='2'"), 0);

    run_tool(change());
    receive("n3", with_the_first);
    echo();
    cib_core_write_ends(n1.core, true);
    expect_replies("warning");
    disk_writes(true);
    expect_replies("ok");
}

/* ---- notices in the status ---- */

static const char *notice(void)
{
    echo();
    const char *nodes = xml_get(below(own_cib(), "cib_unreplicated"), "nodes");

    return nodes != NULL ? nodes : "none";
}

static void the_warning_names_each_cluster_node_that_lacks_the_change_once(void **state)
{
    boot_into_term(9, "124");
    record("nodes", "<nodes><node id='5' uname='n5'/><node id='4' uname='n4'/><node id='6'/>"
                    "<node id='r' uname='r' type='remote'/></nodes>");
    run_tool(change());
    receive("n2", saved(1));
    receive("n3", saved(1)); /* it is not in the term */
    disk_writes(true);
    expect_warning("it is not on the disks of n3, n4, n5");
}

static void the_notice_follows_the_disks_until_a_majority_has_all(void **state)
{
    boot_into_term(5, "1234");
    run_tool(change());
    disk_writes(true);
    pass_ms(2000);
    expect_sent("cib_create saved");
    record("status", STATES);
    receive("n2", saved(0));
    assert_string_equal(notice(), "n2, n3, n4");
    run_tool(change());
    disk_writes(true);
    expect_sent("cib_modify cib_create saved");
    receive("n2", saved(2));
    assert_string_equal(notice(), "n3, n4");
    regroup("123");
    disk_writes(true);
    assert_string_equal(notice(), "n3, n4");
    offers_of("123");
    disk_writes(true);
    receive("n2", saved(0));
    assert_string_equal(notice(), "n3");
    receive("n3", saved(0));
    assert_string_equal(notice(), "none");
    meet("12");
    assert_string_equal(notice(), "none");
}

static void beside_upstream_the_notice_lasts_until_the_own_disk_has_all(void **state)
{
    boot_beside_upstream(3);
    record("status", STATES);
    run_tool(change());
    disk_writes(false);
    assert_string_equal(notice(), "n1");
    disk_writes(true);
    assert_string_equal(notice(), "none");
}

static void one_node_removes_a_notice_that_comes_too_late(void **state)
{
    static const char late[] = "<node_state id='2'><cib_unreplicated nodes='n3'/></node_state>";

    boot_into_term(3, "12");
    record("status", STATES);
    receive("n2", with(command(CIB_OP_MODIFY, "status", late), "cib_clientname='pacemaker-based'"));
    assert_string_equal(notice(), "none");
    expect_sent("cib_delete");
    receive("n2", with(offer(), "cib_has_status='true'")); /* n2 leads from now on */
    echo();
    disk_writes(true);
    receive("n2", saved(0));
    receive("n2", with(command(CIB_OP_MODIFY, "status", late), "cib_clientname='pacemaker-based'"));
    assert_string_equal(notice(), "n3");
}

static void a_node_reports_the_first_failure_of_its_own_disk_alone(void **state)
{
    boot_into_term(3, "12");
    record("status", "<status><node_state id='1' uname='n1'/>"
                     "<node_state id='2' uname='n2'><cib_unsaved since='2'/></node_state></status>");
    for (int since = 5; since <= 6; since++) {
        cib_core_tell_unsaved(n1.core, since);
        echo();
        expect_attributes(below(own_cib(), "cib_unsaved"), "since='5'");
    }
    cib_core_tell_unsaved(n1.core, 0);
    echo();
    cib_core_tell_unsaved(n1.core, 0);
    expect_sent("cib_modify cib_delete");
    expect_attributes(below(own_cib(), "cib_unsaved"), "since='2'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        manager_test(a_copy_that_lacks_a_setting_of_the_root_warns_its_command),
        manager_test(only_a_change_asks_for_the_disks),
        manager_test(failures_the_status_and_the_clients_of_peers_wait_for_nothing),
        manager_test(a_repetition_is_no_safer_than_the_change),
        manager_test(a_repetition_in_a_new_term_needs_a_commit_of_that_term),
        manager_test(a_later_command_does_not_prolong_the_wait),
        manager_test(a_change_does_not_fail_because_64_others_follow_it),
        manager_test(a_peers_disk_in_trouble_is_not_waited_for_until_it_has_caught_up),
        manager_test(a_disk_that_was_in_time_is_still_waited_for),
        manager_test(a_timeout_does_not_make_a_failed_disk_good),
        manager_test(no_disk_is_blamed_for_the_lack_of_quorum),
        manager_test(no_disk_is_blamed_for_a_slow_exchange),
        manager_test(no_disk_is_blamed_for_a_term_that_it_had_no_part_in),
        manager_test(the_own_disk_is_waited_for_unless_it_is_behind),
        manager_test(a_majority_of_other_disks_makes_up_for_the_own),
        manager_test(a_majority_that_has_ended_acknowledges_nothing),
        manager_test(the_wait_ends_when_the_majority_is_lost),
        manager_test(a_manager_outside_the_term_asks_for_a_new_one_for_its_client),
        manager_test(upstream_is_trusted_only_where_it_completes_a_majority),
        manager_test(a_stand_alone_manager_answers_for_its_own_disk),
        manager_test(a_change_that_a_copy_may_lack_warns),
        manager_test(a_change_that_a_copy_has_too_waits_for_the_write_of_that_copy),
        manager_test(the_warning_names_each_cluster_node_that_lacks_the_change_once),
        manager_test(the_notice_follows_the_disks_until_a_majority_has_all),
        manager_test(beside_upstream_the_notice_lasts_until_the_own_disk_has_all),
        manager_test(one_node_removes_a_notice_that_comes_too_late),
        manager_test(a_node_reports_the_first_failure_of_its_own_disk_alone),
    };

    return cmocka_run_group_tests_name("replication: replies", tests, NULL, NULL);
}
