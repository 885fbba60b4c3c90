/* When the wait for the target's watchdog is a success (fencer.md §8.11). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

static void test_watchdog_stands_in(void **state)
{
    world.lost = "node3";
    world.watchdog_s = 15;
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "");
    expect("query reboot of node3\ntimer query 12\n"
           "timer total 28\nclient admin.1 may have to wait 28\n"
           "timer device 15\n");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

/* The total timeout would end the operation before the watchdog has had its time. */
static void test_long_watchdog_extends_the_timeouts(void **state)
{
    fence_result_t result = {0};

    world.watchdog_s = 100;
    level("node3", 1, "a");
    level("node3", 2, "watchdog");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='watchdog'/>");
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    world.uuids = 1;
    forget();
    done("node2", "a", 1, EXEC_DONE);
    expect("timer total 144\nclient admin.1 may have to wait 144\n"
           "client other.2 may have to wait 144\n"
           "timer device 100\n"
           "ask node2 to off node3 using watchdog within 10\n");
}

static void wait_for_the_watchdog(const char *then)
{
    g_autofree char *expected = g_strconcat("query reboot of node3\ntimer query 12\ntimer total 28\n"
                                            "client admin.1 may have to wait 28\ntimer device 15\n",
                                            then, NULL);

    world.watchdog_s = 15;
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "");
    expect(expected);
}

static void test_watchdog_is_withdrawn(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    world.watchdog_s = 0;
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=1 status=10 because The target's watchdog can no longer be counted "
           "on\n");
}

static void test_watchdog_turns_out_slower(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    world.now += 15;
    world.watchdog_s = 60;
    ring(TIMER_DEVICE);
    expect("timer total 82\nclient admin.1 may have to wait 82\ntimer device 45\n");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_request_merged_into_a_peers_outlasts_the_watchdog(void **state)
{
    XML_AUTO xmlNode *query =
        xml_parse("<stonith_command st_op='st_query' st_remote_op='theirs' st_origin='node2' "
                  "st_clientname='other.2' st_timeout='10'><st_calldata><q st_remote_op='theirs' "
                  "st_origin='node2' st_target='node3' st_device_action='off'/></st_calldata>"
                  "</stonith_command>",
                  NULL);

    world.watchdog_s = 100;
    hear(ST_QUERY, "node2", query);
    ask("node3", "off", 10);
    expect("client admin.1 may have to wait 132\n");
}

static void test_watchdog_target_that_returns_is_not_fenced(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=1 status=4 because The target rejoined the cluster, and may not "
           "have been reset\n");
}

static void test_watchdog_target_that_is_here_is_told_to_reset(void **state)
{
    wait_for_the_watchdog("ask node3 to reboot node3 using watchdog within 15\n");
    fencing_member_left(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect("timer device 15\nbroadcast reboot of node3: rc=0 status=0\n");
}

static void test_watchdog_target_that_refuses_is_left_to_sbd(void **state)
{
    wait_for_the_watchdog("ask node3 to reboot node3 using watchdog within 15\n");
    done("node3", NULL, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
    expect("");
    fencing_member_left(world.fencing, "node3");
    expect("timer device 15\n");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

#define REJOINED                                                                                             \
    "broadcast off of node3: rc=1 status=4 because The target rejoined the cluster, and may not have been "  \
    "reset\n"

static void a_silent_device_is_not_taken_for_a_watchdog(void **state)
{
    world.watchdog_s = 5;
    level("node3", 1, "watchdog");
    level("node3", 2, "a");
    ask("node3", "off", 10);
    answer("node3", DEVICE("watchdog"));
    answer("node2", DEVICE("a"));
    forget();
    fails("node3", "watchdog");
    ring(TIMER_DEVICE);
    expect("timer device 12\n" ASK("node2", "off", "a") TIMED_OUT("off", SILENT_PEER));
}

static void a_failed_last_level_does_not_fall_back_on_the_watchdog(void **state)
{
    world.watchdog_s = 5;
    level("node3", 1, "a");
    under_way("off", "", DEVICE("a"));
    fails("node2", "a");
    expect(AGENT_FAILED("off"));
}

static void a_target_that_falls_silent_is_fenced_only_with_a_watchdog(void **state)
{
    static const struct {
        const char *action;
        unsigned watchdog_s, wait_s;
        const char *result;
    } cases[] = {
        {"off", 1, 1, SUCCEEDED("off")},
        {"off", 0, 12, TIMED_OUT("off", SILENT_PEER)},
        {"on", 1, 12, TIMED_OUT("on", SILENT_PEER)},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        world.peers = 3;
        world.watchdog_s = cases[i].watchdog_s;
        under_way(cases[i].action, "", "");
        answer("node3", DEVICE("watchdog"));
        assert_int_equal(world.seconds[TIMER_DEVICE], cases[i].wait_s);
        fencing_member_left(world.fencing, "node3");
        forget();
        ring(TIMER_DEVICE);
        expect(cases[i].result);
    }
}

static void an_order_to_another_node_does_not_reset_a_target_that_returns(void **state)
{
    world.watchdog_s = 5;
    level("node3", 1, "watchdog");
    under_way("off", "", DEVICE("watchdog"));
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect(REJOINED);
}

static void a_target_that_answers_the_order_and_returns_was_not_reset(void **state)
{
    world.watchdog_s = 5;
    under_way("off", "", "");
    succeeds("node3", "watchdog");
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect(REJOINED);
}

static void a_devices_late_success_ends_the_wait(void **state)
{
    world.watchdog_s = 5;
    world.lost = "node3";
    under_way("off", "", DEVICE("a"));
    ring(TIMER_DEVICE);
    succeeds("node2", "a");
    expect("timer device 5\n" SUCCEEDED("off"));
}

static void no_other_timer_completes_the_wait(void **state)
{
    world.watchdog_s = 15;
    under_way("off", "", "");
    ring(TIMER_QUERY);
    expect("");
    ring(TIMER_TOTAL);
    expect(TIMED_OUT("off", TOTAL_TIMEOUT));
}

static void the_watchdog_does_not_stand_in_while_an_answer_is_missing(void **state)
{
    world.watchdog_s = 5;
    world.peers = 3;
    under_way("off", "", VERIFIED("a"));
    fails("node2", "a");
    ring(TIMER_QUERY);
    expect(TIMED_OUT("off", MISSING_ANSWER));
}

static void the_total_timeout_never_ends_together_with_the_wait(void **state)
{
    world.watchdog_s = 5;
    for (int used_s = 6; used_s <= 7; used_s++) {
        under_way("off", "", DEVICE("a"));
        world.now += used_s;
        fails("node2", "a");
        assert_int_equal(world.seconds[TIMER_TOTAL], used_s == 6 ? 12 : 18);
    }
}

static void a_request_that_joins_the_wait_does_not_lengthen_it(void **state)
{
    world.watchdog_s = 100;
    under_way("off", "", DEVICE("a"));
    ask_as("other.2", "node3", "off");
    expect("client other.2 may have to wait 12\n");
}

static void ask_the_target_itself(const char *levels, const char *devices)
{
    start_over();
    world.peers = 3;
    world.watchdog_s = 5;
    if (levels != NULL) {
        level("node3", 1, levels);
    }
    under_way("off", "", "");
    answer("node3", devices);
    forget();
}

static void a_target_that_still_waits_for_its_own_device_is_not_fenced(void **state)
{
    static const struct {
        const char *level, *devices;
        bool resets_at_once;
    } cases[] = {
        {NULL, DEVICE("a"), false},
        {NULL, DEVICE("a") DEVICE("watchdog"), false},
        {NULL, DEVICE("watchdog") DEVICE("a"), false},
        {"a", DEVICE("watchdog") DEVICE("a"), false},
        {NULL, DEVICE("watchdog"), true},
        {"watchdog", DEVICE("a") DEVICE("watchdog"), true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        ask_the_target_itself(cases[i].level, cases[i].devices);
        if (!cases[i].resets_at_once) {
            ring(TIMER_DEVICE);
            expect_steps("ask node3 to off node3 using watchdog within 5\n");
        }
        fencing_member_left(world.fencing, "node3");
        ring(TIMER_DEVICE);
        expect_steps(SUCCEEDED("off"));
    }
}

static void a_target_that_returns_may_not_have_run_its_device(void **state)
{
    ask_the_target_itself(NULL, DEVICE("a"));
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect(REJOINED);
}

static void the_wait_for_a_target_that_leaves_counts_from_its_loss(void **state)
{
    ask_the_target_itself(NULL, DEVICE("a"));
    fencing_member_left(world.fencing, "node2");
    expect("");
    world.now += 7;
    fencing_member_left(world.fencing, "node3");
    expect("timer total 18\nclient admin.1 may have to wait 18\ntimer device 5\n");
    ring(TIMER_DEVICE);
    expect(SUCCEEDED("off"));

    ask_the_target_itself(NULL, DEVICE("watchdog"));
    fencing_peer_left(world.fencing, "node3"); /* only its fencer */
    expect("");
    fencing_member_left(world.fencing, "node3");
    expect("timer device 5\n");
}

static void a_target_that_has_left_before_its_turn_gets_one_wait(void **state)
{
    for (int rejoins = 0; rejoins <= 1; rejoins++) {
        start_over();
        world.peers = 3;
        world.watchdog_s = 5;
        under_way("off", "", DEVICE("a"));
        answer("node3", DEVICE("a"));
        forget();
        world.lost = "node3";
        fencing_member_left(world.fencing, "node3");
        expect("");
        fails("node2", "a");
        fencing_peer_joined(world.fencing, rejoins ? "node3" : "node4");
        forget();
        ring(TIMER_DEVICE);
        expect(rejoins ? REJOINED : SUCCEEDED("off"));
    }
}

static void only_another_boot_shows_that_a_returned_target_was_reset(void **state)
{
    static const struct {
        const char *node, *boot, *result;
    } cases[] = {
        {"node3", "second", SUCCEEDED("off")},
        {"node3", "first of node3", REJOINED},
        {"node3", NULL, REJOINED},
        {"node2", "second", REJOINED},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        ask_the_target_itself(NULL, DEVICE("a"));
        fencing_member_left(world.fencing, "node3");
        fencing_peer_joined(world.fencing, "node3");
        fencing_peer_booted(world.fencing, cases[i].node, cases[i].boot);
        forget();
        ring(TIMER_DEVICE);
        expect(cases[i].result);
    }
}

static void a_target_that_returns_late_gets_one_wait_to_report_its_boot(void **state)
{
    for (int reports = 0; reports <= 1; reports++) {
        ask_the_target_itself(NULL, DEVICE("watchdog"));
        fencing_member_left(world.fencing, "node3");
        world.now += 600;
        fencing_peer_joined(world.fencing, "node3");
        ring(TIMER_DEVICE);
        expect_steps("");
        if (reports) {
            fencing_peer_booted(world.fencing, "node3", "second");
        }
        ring(TIMER_DEVICE);
        expect_steps(reports ? SUCCEEDED("off") : REJOINED);
    }
}

static void the_boot_of_a_target_that_was_lost_all_along_shows_nothing(void **state)
{
    world.watchdog_s = 5;
    world.lost = "node3";
    under_way("off", "", "");
    fencing_peer_joined(world.fencing, "node3");
    fencing_peer_booted(world.fencing, "node3", "first of node3");
    ring(TIMER_DEVICE);
    expect(REJOINED);
}

static void only_the_controller_may_leave_a_remote_node_to_its_watchdog(void **state)
{
    world.watchdog_s = 5;
    world.lost = world.remote = "node3";
    under_way("off", "", DEVICE("a"));
    fails("node2", "a");
    expect(
        "broadcast off of node3: rc=1 status=4 because Only the watchdog is left, and a remote node cannot "
        "be told to reset itself\n");
    ask_as("pacemaker-controld.7", "node3", "off");
    answer("node1", "");
    answer("node2", "");
    ring(TIMER_DEVICE);
    expect_steps(QUERY("off") SUCCEEDED("off"));
}

static void a_remote_node_without_a_watchdog_lacks_a_device(void **state)
{
    world.remote = "node3";
    under_way("off", "", "");
    assert_string_equal(sent("op-status"), "10");
}

static void the_loss_of_the_target_revives_no_wait_that_has_ended(void **state)
{
    ask_the_target_itself(NULL, DEVICE("a"));
    ring(TIMER_TOTAL);
    fencing_member_left(world.fencing, "node3");
    expect(TIMED_OUT("off", TOTAL_TIMEOUT));

    ask_the_target_itself(NULL, DEVICE("a"));
    fencing_peer_joined(world.fencing, "node3");
    peer_begins("later", "node2", "node3", "off");
    fails("node3", "a");
    forget();
    fencing_member_left(world.fencing, "node3");
    expect("");
}

static void a_target_that_returns_in_the_same_boot_has_missed_its_order(void **state)
{
    static const struct {
        const char *joins, *boot, *result;
    } cases[] = {
        {"node3", "first of node3", REJOINED},
        {"node3", "second", SUCCEEDED("off")},
        {"node3", NULL, SUCCEEDED("off")},
        {"node4", "first of node3", SUCCEEDED("off")}, /* its poke has crossed the order */
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        ask_the_target_itself(NULL, DEVICE("watchdog"));
        fencing_peer_joined(world.fencing, cases[i].joins);
        fencing_peer_booted(world.fencing, "node3", cases[i].boot);
        fencing_member_left(world.fencing, "node3");
        ring(TIMER_DEVICE);
        expect_steps(cases[i].result);
    }
}

static void a_return_counts_however_the_name_is_capitalized(void **state)
{
    world.watchdog_s = 5;
    world.lost = "node3";
    under_way("off", "", "");
    fencing_peer_joined(world.fencing, "NODE3");
    ring(TIMER_DEVICE);
    expect(REJOINED);
}

#define RESET_ORDER "ask node3 to off node3 using watchdog within 5\n"

static void a_target_that_stays_a_member_was_not_reset(void **state)
{
    world.watchdog_s = 5;
    under_way("off", "", "");
    fails("node3", "watchdog");
    fencing_member_left(world.fencing, "node2");
    world.now += 5;
    ring(TIMER_DEVICE);
    expect_steps(RESET_ORDER);
    world.now += 5;
    ring(TIMER_DEVICE);
    expect("broadcast off of node3: rc=1 status=4 because The target stayed in the cluster instead of "
           "resetting itself\n");
}

static void a_target_that_the_ring_misses_late_is_fenced(void **state)
{
    world.watchdog_s = 5;
    under_way("off", "", "");
    world.now += 10;
    ring(TIMER_DEVICE);
    expect_steps(RESET_ORDER);
    fencing_member_left(world.fencing, "node3");
    expect("timer device 5\n");
    ring(TIMER_DEVICE);
    expect(SUCCEEDED("off"));
}

static void ask_for_a_lost_node(const char *action)
{
    world.watchdog_s = 5;
    world.lost = "node3";
    under_way(action, DEVICE("a"), VERIFIED("a"));
}

static void the_wait_runs_beside_each_peer_until_that_answers(void **state)
{
    world.sbd_is_known = true;
    ask_for_a_lost_node("off");
    fails("node2", "a");
    expect("timer device 12\ntimer beside 5\n" ASK("node1", "off", "-"));
    ring(TIMER_BESIDE);
    expect(SUCCEEDED("off"));
    assert_string_equal(sent("st_by_watchdog"), "true");
}

static void the_wait_beside_a_device_needs_every_condition(void **state)
{
    enum { ALL, NO_RECORD, NOT_COVERED, MEMBER, WAS_BACK, ALONE, REMOTE, LEVELS, UNFENCING, DELAYED, LEFT };

    for (int lacking = ALL; lacking <= LEFT; lacking++) {
        start_over();
        world.lost = "node3";
        world.was_left = lacking == LEFT;
        world.sbd_is_known = lacking != NO_RECORD;
        world.watchdog_s = lacking == NOT_COVERED ? 0 : 5;
        world.lost_is_member = lacking == MEMBER;
        world.peers = lacking == ALONE ? 1 : 2;
        world.remote = lacking == REMOTE ? "node3" : NULL;
        world.asked_delay_s = lacking == DELAYED ? 3 : 2;
        if (lacking == LEVELS) {
            level("node3", 1, "a");
        }
        ask_as("pacemaker-controld.7", "node3", lacking == UNFENCING ? "on" : "off");
        fencing_peer_joined(world.fencing, lacking == WAS_BACK ? "node3" : "node4");
        answer("node1", DEVICE_WITH("a", "st_delay_max='2'"));
        answer("node2", "");
        assert_non_null(world.timers[TIMER_DEVICE]);
        assert_int_equal(world.timers[TIMER_BESIDE] != NULL, lacking == ALL);
    }
}

static void a_device_goes_on_if_the_wait_beside_it_no_longer_counts(void **state)
{
    enum { RETURNS, IS_SLOWER, LACKS_SBD, CASES };

    for (int change = RETURNS; change < CASES; change++) {
        start_over();
        world.sbd_is_known = true;
        ask_for_a_lost_node("off");
        fencing_peer_joined(world.fencing, change == RETURNS ? "node3" : "node4");
        world.watchdog_s = change == IS_SLOWER ? 6 : change == LACKS_SBD ? 0 : 5;
        ring(TIMER_BESIDE);
        expect("");
        succeeds("node2", "a");
        expect(SUCCEEDED("off"));
        assert_string_equal(sent("st_by_watchdog"), "-");
    }
}

#define DISK DEVICE_WITH("disk", "agent='fence_sbd'")

static void a_success_says_whether_it_is_only_an_order_on_the_disk(void **state)
{
    static const struct {
        const char *level, *first, *second; /* level NULL: there are none */
        bool is_member;
        const char *said;
    } cases[] = {{NULL, "disk", NULL, false, "true"}, {NULL, "disk", NULL, true, "-"},
                 {NULL, "a", NULL, false, "-"},       {"disk", "disk", NULL, false, "true"},
                 {"disk,a", "disk", "a", false, "-"}, {"a,disk", "a", "disk", false, "-"}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        world.lost = "node3";
        world.lost_is_member = cases[i].is_member;
        if (cases[i].level != NULL) {
            level("node3", 1, cases[i].level);
        }
        under_way("off", "", DISK VERIFIED("a"));
        succeeds("node2", cases[i].first);
        if (cases[i].second != NULL) {
            succeeds("node2", cases[i].second);
        }
        assert_string_equal(sent("st_by_disk"), cases[i].said);
    }
}

static void a_lost_node_is_left_to_its_watchdog_after_a_timeout(void **state)
{
    for (int of_agent = 0; of_agent <= 1; of_agent++) {
        start_over();
        world.sbd_is_known = true;
        ask_for_a_lost_node("off");
        if (of_agent) {
            done("node2", "a", 1, EXEC_TIMEOUT);
        } else {
            ring(TIMER_TOTAL);
            done("node2", "a", 1, EXEC_TIMEOUT);
        }
        expect("timer device 5\n");
        ring(TIMER_DEVICE);
        expect(SUCCEEDED("off"));
    }
}

static void a_timeout_stays_a_failure_unless_sbd_is_known_to_act(void **state)
{
    enum { REMOTE, MEMBER, NO_RECORD, CASES };

    for (int which = REMOTE; which < CASES; which++) {
        start_over();
        world.remote = which == REMOTE ? "node3" : NULL;
        world.lost_is_member = which == MEMBER;
        world.sbd_is_known = which != NO_RECORD;
        ask_for_a_lost_node("off");
        ring(TIMER_TOTAL);
        expect(TIMED_OUT("off", TOTAL_TIMEOUT));
    }
}

static void nothing_is_merged_after_a_restart_although_the_wait_goes_on(void **state)
{
    world.watchdog_s = 5;
    world.lost = "node3";
    under_way("off", "", "");
    fencing_node_restarted(world.fencing, "node4");
    ask_as("other.2", "node3", "off");
    expect_steps("");
    fencing_node_restarted(world.fencing, "node3");
    ask_as("other.3", "node3", "off");
    ring(TIMER_DEVICE);
    expect_steps(QUERY("off") SUCCEEDED("off"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_watchdog_stands_in),
        TEST(test_long_watchdog_extends_the_timeouts),
        TEST(test_watchdog_is_withdrawn),
        TEST(test_watchdog_turns_out_slower),
        TEST(test_request_merged_into_a_peers_outlasts_the_watchdog),
        TEST(test_watchdog_target_that_returns_is_not_fenced),
        TEST(test_watchdog_target_that_is_here_is_told_to_reset),
        TEST(test_watchdog_target_that_refuses_is_left_to_sbd),
        TEST(a_silent_device_is_not_taken_for_a_watchdog),
        TEST(a_failed_last_level_does_not_fall_back_on_the_watchdog),
        TEST(a_target_that_falls_silent_is_fenced_only_with_a_watchdog),
        TEST(an_order_to_another_node_does_not_reset_a_target_that_returns),
        TEST(a_target_that_answers_the_order_and_returns_was_not_reset),
        TEST(a_devices_late_success_ends_the_wait),
        TEST(no_other_timer_completes_the_wait),
        TEST(the_watchdog_does_not_stand_in_while_an_answer_is_missing),
        TEST(the_total_timeout_never_ends_together_with_the_wait),
        TEST(a_request_that_joins_the_wait_does_not_lengthen_it),
        TEST(a_target_that_still_waits_for_its_own_device_is_not_fenced),
        TEST(a_target_that_returns_may_not_have_run_its_device),
        TEST(the_wait_for_a_target_that_leaves_counts_from_its_loss),
        TEST(a_target_that_has_left_before_its_turn_gets_one_wait),
        TEST(only_another_boot_shows_that_a_returned_target_was_reset),
        TEST(a_target_that_returns_late_gets_one_wait_to_report_its_boot),
        TEST(the_boot_of_a_target_that_was_lost_all_along_shows_nothing),
        TEST(only_the_controller_may_leave_a_remote_node_to_its_watchdog),
        TEST(a_remote_node_without_a_watchdog_lacks_a_device),
        TEST(the_loss_of_the_target_revives_no_wait_that_has_ended),
        TEST(a_target_that_returns_in_the_same_boot_has_missed_its_order),
        TEST(a_return_counts_however_the_name_is_capitalized),
        TEST(a_target_that_stays_a_member_was_not_reset),
        TEST(a_target_that_the_ring_misses_late_is_fenced),
        TEST(the_wait_runs_beside_each_peer_until_that_answers),
        TEST(the_wait_beside_a_device_needs_every_condition),
        TEST(a_device_goes_on_if_the_wait_beside_it_no_longer_counts),
        TEST(a_lost_node_is_left_to_its_watchdog_after_a_timeout),
        TEST(a_success_says_whether_it_is_only_an_order_on_the_disk),
        TEST(a_timeout_stays_a_failure_unless_sbd_is_known_to_act),
        TEST(nothing_is_merged_after_a_restart_although_the_wait_goes_on),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
