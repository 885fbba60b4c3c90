/* When one operation's result answers another request (fencer.md §8.1, §8.3). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

/* The first one may have cut the power long ago. Who hears of its end is told so. */
static void test_no_merge_when_the_target_was_back(void **state)
{
    fence_result_t result = {0};

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    fencing_peer_joined(world.fencing, "node3");
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    forget();
    world.uuids = 1;
    done("node2", "d1", 0, EXEC_DONE);
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n"
           "it was back meanwhile\n");
}

#define RETRY "timer device 12\nask node1 to off node3 using - within 10\n"

/* node2 runs the agent for our request. The target returns, and node2 begins an operation of its own. */
static void begin_two_operations(const char *later_action)
{
    XML_AUTO xmlNode *query =
        xml_parse("<q st_remote_op='later' st_origin='node2' st_target='node3'/>", NULL);

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    answer("node1", "<st_device_id id='d1'/>");
    fencing_peer_joined(world.fencing, "node3");
    xml_set(query, "st_device_action", later_action);
    hear(ST_QUERY, "node2", query);
    forget();
}

static void end_later_operation(int rc)
{
    peer_ends("later", rc, EXEC_DONE, "");
}

static void test_no_retry_after_a_later_success(void **state)
{
    begin_two_operations("off");
    end_later_operation(0);
    expect("notify off of node3 by node2 state=2\n");
    done("node2", "d1", 1, EXEC_DONE);
    expect(SUCCEEDED("off"));
}

static void test_retry_waits_for_a_later_operation(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    expect("timer device 5\n");
    end_later_operation(0);
    expect("notify off of node3 by node2 state=2\n" SUCCEEDED("off"));
}

static void test_retry_when_the_later_operation_fails(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    end_later_operation(1);
    expect("timer device 5\nnotify off of node3 by node2 state=4\n" RETRY);
}

static void test_retry_when_the_later_operation_hangs(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    ring(TIMER_DEVICE);
    expect("timer device 5\n" RETRY);
}

static void test_retry_when_the_target_is_back_again(void **state)
{
    begin_two_operations("off");
    end_later_operation(0);
    fencing_peer_joined(world.fencing, "node3");
    done("node2", "d1", 1, EXEC_DONE);
    expect("notify off of node3 by node2 state=2\n" RETRY);
}

static void test_retry_after_another_action(void **state)
{
    begin_two_operations("on");
    end_later_operation(0);
    done("node2", "d1", 1, EXEC_DONE);
    expect("notify on of node3 by node2 state=2\n" RETRY);
}

static void test_equal_requests_merge(void **state)
{
    fence_result_t result = {0};

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    forget();
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    expect("client other.2 may have to wait 12\n");
    world.uuids = 1;
    done("node2", "d1", 0, EXEC_DONE);
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n"
           "client other.2 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n");
    assert_int_equal(fencing_history_size(world.fencing), 2);
    /* a recent success will do for who tolerates it */
    world.now += 5;
    assert_false(request_as("third.3", "node3", "off", 10, 0, 10, &result));
    assert_true(fence_result_ok(&result));
    assert_true(request_as("third.3", "node3", "off", 10, 0, 3, &result));
    /* its age is not known after the clock was set back */
    world.now -= 500;
    assert_true(request_as("fourth.4", "node3", "off", 10, 0, 10, &result));
}

static bool is_merged(const char *client, const char *target, const char *action)
{
    forget();
    ask_as(client, target, action);
    return take_narration(false)[0] == '\0';
}

/* A ring that has just lost the target may deliver the result only after the DC has asked. */
static void success_that_is_under_way_answers_an_equal_request(void **state)
{
    under_way("reboot", "", DEVICE("a"));
    succeeds("node2", "a");
    assert_true(is_merged("other.2", "node3", "reboot"));
    deliver();
    expect_steps("client admin.1 hears rc=0 st_rc=0\n"
                 "notify reboot of node3 by node2 state=2\n"
                 "client other.2 hears rc=0 st_rc=0\n"
                 "notify reboot of node3 by node2 state=2\n");
    assert_false(is_merged("third.3", "node3", "reboot"));
}

static void result_that_is_under_way_answers_no_request_after_a_failure_or_return(void **state)
{
    under_way("reboot", "", DEVICE("a"));
    done("node2", "a", 1, EXEC_TIMEOUT);
    assert_non_null(world.broadcast);
    assert_false(is_merged("other.2", "node3", "reboot"));

    start_over();
    under_way("reboot", "", DEVICE("a"));
    succeeds("node2", "a");
    fencing_peer_joined(world.fencing, "node3");
    assert_false(is_merged("other.2", "node3", "reboot"));
}

static void only_another_clients_equal_request_is_merged(void **state)
{
    static const struct {
        const char *client, *target, *action, *joined;
        int after_s;
        bool merged;
    } cases[] = {
        {"other.2", "NODE3", "reboot", "node4", 24, true},
        {"other.2", "node3", "reboot", "node4", 9000, true},
        {"other.2", "node3", "reboot", "node3", 0, false},
        {"other.2", "node3", "off", "node4", 0, false},
        {"other.2", "node3", "on", "node4", 0, false},
        {"other.2", "node4", "reboot", "node4", 0, false},
        {"admin.1", "node3", "reboot", "node4", 0, false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        level("node3", 1, "a,b");
        under_way("reboot", "", DEVICE("a") DEVICE("b"));
        fencing_peer_joined(world.fencing, cases[i].joined);
        fencing_peer_joined(world.fencing, "node5");
        world.now += cases[i].after_s;
        assert_int_equal(is_merged(cases[i].client, cases[i].target, cases[i].action), cases[i].merged);
    }
}

static void a_request_without_a_name_is_not_merged_with_itself(void **state)
{
    assert_false(is_merged(NULL, "node3", "off"));
}

static void nothing_is_merged_into_an_operation_that_has_ended(void **state)
{
    for (int rc = 0; rc <= 1; rc++) {
        start_over();
        under_way("off", "", DEVICE("a"));
        done("node2", "a", rc, EXEC_DONE);
        deliver();
        assert_false(is_merged("other.2", "node3", "off"));
    }
}

static void nobody_relies_on_a_target_that_fences_itself(void **state)
{
    peer_begins("theirs", "node3", "node3", "off");
    assert_false(is_merged("admin.1", "node3", "off"));
}

static void nobody_relies_on_a_lost_owner(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    world.now += 5;
    assert_true(is_merged("admin.1", "node3", "off"));
    world.lost = "node2";
    assert_false(is_merged("other.2", "node3", "off"));
    assert_string_equal(history("st_state"), "4 3 0");
}

static void merged_requests_share_a_failure(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    ask_as("admin.1", "node3", "off");
    ask_as("other.2", "node3", "off");
    peer_ends("theirs", 1, EXEC_TIMEOUT, "");
    expect_steps("notify off of node3 by node2 state=4\n"
                 "client admin.1 hears rc=1 st_rc=-62\nnotify off of node3 by node2 state=4\n"
                 "client other.2 hears rc=1 st_rc=-62\nnotify off of node3 by node2 state=4\n");
    assert_null(world.timers[TIMER_TOTAL]);
}

static void a_merged_request_that_was_cleaned_up_gets_no_result(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    ask("node3", "off", 10);
    fencing_peer_left(world.fencing, "node2");
    deliver();
    fencing_history_clean(world.fencing, NULL);
    forget();
    peer_ends("theirs", 0, EXEC_DONE, "");
    expect("notify off of node3 by node2 state=2\n");
}

static void only_a_recent_equal_success_is_tolerated(void **state)
{
    static const struct {
        const char *target, *action;
        int rc, age_s;
        unsigned tolerance_s;
        bool tolerated;
    } cases[] = {
        {"NODE3", "off", 0, 0, 1, true},   {"node3", "off", 0, 5, 5, true},  {"node3", "off", 0, 6, 5, false},
        {"node3", "off", 0, -1, 5, false}, {"node3", "off", 0, 0, 0, false}, {"node3", "off", 1, 0, 5, false},
        {"node3", "on", 0, 0, 5, false},   {"node4", "off", 0, 0, 5, false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        fence_result_t result = {.exit_status = CRM_EX_ERROR};

        start_over();
        peer_begins("theirs", "node2", cases[i].target, cases[i].action);
        world.now += 100;
        peer_ends("theirs", cases[i].rc, EXEC_DONE, "");
        world.now += cases[i].age_s;
        assert_int_equal(request_as("admin.1", "node3", "off", 10, 0, cases[i].tolerance_s, &result),
                         !cases[i].tolerated);
        assert_int_equal(fence_result_ok(&result), cases[i].tolerated);
    }
}

static void only_a_later_fencing_of_the_returned_target_replaces_a_retry(void **state)
{
    static const struct {
        const char *action, *joined, *later_target, *next, *delegate;
    } cases[] = {
        {"off", "node3", "node3", SUCCEEDED("off"), "node5"},
        {"off", "node3", "node4", ASK("node1", "off", "-"), "-"},
        {"off", "node4", "node3", ASK("node1", "off", "-"), "-"},
        {"on", "node3", "node3", ASK("node1", "on", "-"), "-"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        under_way(cases[i].action, DEVICE("a"), VERIFIED("a"));
        fencing_peer_joined(world.fencing, cases[i].joined);
        peer_begins("later", "node2", cases[i].later_target, cases[i].action);
        peer_ends("later", 0, EXEC_DONE, "st_delegate='node5'");
        forget();
        ring(TIMER_DEVICE);
        expect_steps(cases[i].next);
        assert_string_equal(sent("st_delegate"), cases[i].delegate);
    }
}

static void an_unrelated_result_does_not_prolong_the_wait_for_a_later_operation(void **state)
{
    begin_two_operations("off");
    fails("node2", "d1");
    peer_begins("unrelated", "node2", "node4", "off");
    peer_ends("unrelated", 0, EXEC_DONE, "");
    expect("timer device 5\nnotify off of node4 by node2 state=2\n");
}

static void a_later_operation_is_awaited_only_once(void **state)
{
    begin_two_operations("off");
    fails("node2", "d1");
    ring(TIMER_DEVICE);
    forget();
    ring(TIMER_DEVICE);
    expect(TIMED_OUT("off", SILENT_PEER));
}

static void a_later_operation_revives_none_that_has_timed_out(void **state)
{
    begin_two_operations("off");
    fails("node2", "d1");
    ring(TIMER_TOTAL);
    forget();
    end_later_operation(1);
    expect("notify off of node3 by node2 state=4\n");
}

static void the_timer_for_a_later_operation_ends_with_it(void **state)
{
    world.peers = 3;
    begin_two_operations("off");
    fails("node2", "d1");
    end_later_operation(1);
    assert_null(world.timers[TIMER_DEVICE]);
}

#define LOST_CONTACT "Lost contact with the fencer that was in charge of the operation"
#define OWNER_LOST "broadcast off of node3: rc=1 status=4 because " LOST_CONTACT "\n"

static void merged_requests_end_with_the_owner(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    assert_true(is_merged("admin.1", "node3", "off"));
    assert_true(is_merged("other.2", "node3", "off"));
    assert_null(world.timers[TIMER_TOTAL]);
    fencing_peer_left(world.fencing, "node3");
    expect("");
    fencing_peer_left(world.fencing, "node2");
    expect(OWNER_LOST OWNER_LOST);
    fencing_peer_joined(world.fencing, "node2");
    assert_false(is_merged("third.3", "node3", "off"));
}

static void history_reports(const char *id, enum fencing_state op_state)
{
    XML_AUTO xmlNode *list =
        xml_parse("<h><e st_origin='node2' st_target='node3' st_device_action='off'/></h>", NULL);

    xml_set(xml_first(list, NULL), "st_remote_op", id);
    xml_set_int(xml_first(list, NULL), "st_state", op_state);
    hear_history(list);
}

static void a_peers_history_leaves_no_request_without_an_end(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    assert_true(is_merged("admin.1", "node3", "off"));
    history_reports("theirs", FENCING_FAILED);
    expect(OWNER_LOST);
    history_reports("hearsay", FENCING_EXEC);
    under_way("off", "", DEVICE("a"));
    history_reports(last_id(), FENCING_FAILED);
    fails("node2", "a");
    expect(AGENT_FAILED("off"));
}

static void a_request_on_the_target_is_merged_there(void **state)
{
    peer_begins("theirs", "node2", "node1", "off");
    assert_true(is_merged("admin.1", "node1", "off"));
    assert_null(world.timers[TIMER_QUERY]);
}

static void a_relayed_request_ends_with_its_owner(void **state)
{
    XML_AUTO xmlNode *query = xml_parse("<q st_remote_op='theirs' st_origin='node2' st_target='node1' "
                                        "st_device_action='off' st_clientid='admin.1' st_callid='2'/>",
                                        NULL);

    hear(ST_QUERY, "node2", query);
    fencing_peer_left(world.fencing, "node2");
    expect("client admin.1 hears rc=1 st_rc=-61\n");
    peer_begins("unrelated", "node2", "node3", "off");
    fencing_peer_left(world.fencing, "node2");
    assert_string_equal(history("exit-reason"), LOST_CONTACT " -");
}

static void a_request_that_overtakes_the_targets_return_gets_its_own_fencing(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    world.behind = true;
    ask("node3", "off", 10);
    peer_ends("theirs", 0, EXEC_DONE, "");
    fencing_peer_joined(world.fencing, "node3");
    world.peers = 3;
    catch_up();
    expect_steps(QUERY("off") "notify off of node3 by node2 state=2\nit was back meanwhile\n");
    assert_null(world.timers[TIMER_SILENCE]);
    fencing_history_clean(world.fencing, NULL);
    answer("node1", "");
    answer("node2", "");
    answer("node3", DEVICE("a"));
    succeeds("node3", "a");
    expect_steps(ASK("node3", "off", "-") SUCCEEDED("off"));
    assert_string_equal(sent("st_target_joined"), "-");
}

static void a_return_after_the_request_does_not_undo_its_merge(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    ask("node3", "off", 10);
    fencing_peer_joined(world.fencing, "node3");
    peer_ends("theirs", 0, EXEC_DONE, "");
    assert_string_equal(history("st_state"), "2 2");
}

/* f: the target's fencer joins. r: a new ring forms. u: the target's unfencing begins; U: it ends. */
static bool counts_as_return(const char *events)
{
    start_over();
    if (strchr(events, 'u') == NULL) {
        peer_begins("unfencing", "node2", strchr(events, 'U') != NULL ? "node3" : "node4", "on");
    }
    under_way("off", "", DEVICE("a"));
    const fencing_op_t *op = fencing_find(world.fencing, last_id());

    for (const char *event = events; *event != '\0'; event++) {
        switch (*event) {
        case 'f': fencing_fencer_joined(world.fencing, "node3"); break;
        case 'r': fencing_ring_changed(world.fencing); break;
        case 'u': peer_begins("unfencing", "node2", "node3", "on"); break;
        default: peer_ends("unfencing", 0, EXEC_DONE, "");
        }
    }
    return op->target_joined;
}

static void a_new_fencer_is_a_return_only_beside_a_new_ring_or_an_unfencing(void **state)
{
    assert_false(counts_as_return("f") || counts_as_return("ff"));
    assert_false(counts_as_return("r") || counts_as_return("uU"));
    assert_true(counts_as_return("rf") && counts_as_return("fr"));
    assert_true(counts_as_return("uf") && counts_as_return("fu") && counts_as_return("fU"));
}

static void a_success_that_is_not_reported_yet_is_not_lost(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    ask("node3", "off", 10);
    world.behind = true;
    peer_ends("theirs", 0, EXEC_DONE, "");
    fencing_history_clean(world.fencing, NULL);
    fencing_peer_left(world.fencing, "node2");
    ring(TIMER_SILENCE);
    catch_up();
    assert_string_equal(history("st_state"), "2 2");
}

static void an_owner_sends_heartbeats_until_the_end(void **state)
{
    under_way("off", "", DEVICE("a"));
    ring(TIMER_HEARTBEAT);
    ring(TIMER_HEARTBEAT);
    assert_string_equal(sent("st_op"), "poke");
    assert_string_equal(sent("st_remote_op"), last_id());
    assert_true(is_merged("other.2", "node3", "off"));
    world.uuids = 1;
    fencing_on_heartbeat(world.fencing, last_id());
    assert_null(world.timers[TIMER_SILENCE]);
    succeeds("node2", "a");
    assert_null(world.timers[TIMER_HEARTBEAT]);
}

static void a_merged_request_ends_when_the_heartbeats_do(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    assert_null(world.timers[TIMER_SILENCE]);
    assert_true(is_merged("admin.1", "node3", "off"));
    assert_int_equal(world.seconds[TIMER_SILENCE], 72);
    world.seconds[TIMER_SILENCE] = 1;
    fencing_on_heartbeat(world.fencing, "theirs");
    assert_int_equal(world.seconds[TIMER_SILENCE], 72);
    ring(TIMER_SILENCE);
    expect(OWNER_LOST);
    assert_false(is_merged("admin.1", "node3", "off"));
}

static void a_relayed_request_ends_when_the_heartbeats_do(void **state)
{
    peer_begins("theirs", "node2", "node1", "off");
    ring(TIMER_SILENCE);
    assert_string_equal(history("exit-reason"), LOST_CONTACT);
}

static void only_the_unfencing_of_a_remote_node_is_merged(void **state)
{
    world.remote = "node3";
    peer_begins("off", "node2", "node3", "off");
    peer_begins("on", "node2", "node3", "on");
    assert_false(is_merged("admin.1", "node3", "off"));
    assert_true(is_merged("admin.1", "node3", "on"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_no_merge_when_the_target_was_back),
        TEST(test_no_retry_after_a_later_success),
        TEST(test_retry_waits_for_a_later_operation),
        TEST(test_retry_when_the_later_operation_fails),
        TEST(test_retry_when_the_later_operation_hangs),
        TEST(test_retry_when_the_target_is_back_again),
        TEST(test_retry_after_another_action),
        TEST(test_equal_requests_merge),
        TEST(only_another_clients_equal_request_is_merged),
        TEST(success_that_is_under_way_answers_an_equal_request),
        TEST(result_that_is_under_way_answers_no_request_after_a_failure_or_return),
        TEST(a_request_without_a_name_is_not_merged_with_itself),
        TEST(nothing_is_merged_into_an_operation_that_has_ended),
        TEST(nobody_relies_on_a_target_that_fences_itself),
        TEST(nobody_relies_on_a_lost_owner),
        TEST(merged_requests_share_a_failure),
        TEST(a_merged_request_that_was_cleaned_up_gets_no_result),
        TEST(only_a_recent_equal_success_is_tolerated),
        TEST(only_a_later_fencing_of_the_returned_target_replaces_a_retry),
        TEST(an_unrelated_result_does_not_prolong_the_wait_for_a_later_operation),
        TEST(a_later_operation_is_awaited_only_once),
        TEST(a_later_operation_revives_none_that_has_timed_out),
        TEST(the_timer_for_a_later_operation_ends_with_it),
        TEST(merged_requests_end_with_the_owner),
        TEST(a_peers_history_leaves_no_request_without_an_end),
        TEST(a_request_on_the_target_is_merged_there),
        TEST(a_relayed_request_ends_with_its_owner),
        TEST(a_request_that_overtakes_the_targets_return_gets_its_own_fencing),
        TEST(a_return_after_the_request_does_not_undo_its_merge),
        TEST(a_new_fencer_is_a_return_only_beside_a_new_ring_or_an_unfencing),
        TEST(a_success_that_is_not_reported_yet_is_not_lost),
        TEST(an_owner_sends_heartbeats_until_the_end),
        TEST(a_merged_request_ends_when_the_heartbeats_do),
        TEST(a_relayed_request_ends_when_the_heartbeats_do),
        TEST(only_the_unfencing_of_a_remote_node_is_merged),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
