/* Which peer the owner asks, and when. */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

static void test_simple(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    expect("query off of node3\n"
           "timer query 12\n");
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1' st_device_support_flags='63'/>");
    expect("timer total 12\n"
           "client admin.1 may have to wait 12\n"
           "timer device 12\n"
           "ask node2 to off node3 using - within 10\n");
    done("node2", "d1", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
    deliver();
    expect("client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n");
}

static void test_verified_peer_need_not_wait(void **state)
{
    world.peers = 5;
    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='0'/>");
    expect("query off of node3\ntimer query 12\n");
    answer("node4",
           "<st_device_id id='d1' st_monitor_verified='1'/><st_device_id id='d2' st_monitor_verified='1'/>");
    expect("timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 24\n"
           "ask node4 to off node3 using - within 10\n");
}

static void test_nobody_can(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "");
    expect("query off of node3\ntimer query 12\n"
           "broadcast off of node3: rc=1 status=10\n");
    deliver();
    expect("client admin.1 hears rc=1 st_rc=-19\n"
           "notify off of node3 by - state=4\n");
}

static void test_nobody_answers(void **state)
{
    ask("node3", "off", 10);
    forget();
    ring(TIMER_QUERY);
    expect("broadcast off of node3: rc=1 status=2 because No capable peers replied to device query within "
           "timeout\n");
}

static void test_next_peer_after_failure(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "<st_device_id id='d1'/>");
    answer("node2", "<st_device_id id='d1'/>");
    forget();
    done("node2", "d1", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node1 to off node3 using - within 10\n");
    done("node1", "d1", 1, EXEC_DONE);
    expect("broadcast off of node3: rc=1 status=0\n");
}

static void test_peer_is_silent(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "<st_device_id id='d1'/>");
    answer("node2", "<st_device_id id='d1'/>");
    forget();
    ring(TIMER_DEVICE);
    expect("timer device 12\n"
           "ask node1 to off node3 using - within 10\n");
    ring(TIMER_TOTAL);
    expect("broadcast off of node3: rc=1 status=2 because Fencing did not complete in the time allowed "
           "for all its devices together\n");
    done("node1", "d1", 0, EXEC_DONE); /* late, but it is off */
    expect("broadcast off of node3: rc=0 status=0\n");
}

static void test_target_is_asked_last(void **state)
{
    ask("node2", "off", 5);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    expect("query off of node2\ntimer query 6\n");
    answer("node1", "");
    expect("timer total 6\n"
           "client admin.1 may have to wait 6\n"
           "timer device 6\n"
           "ask node2 to off node2 using - within 5\n");
}

static void test_reason_outlives_a_silent_peer(void **state)
{
    ask("node3", "off", 5);
    answer("node2", "<st_device_id id='a'/>");
    ring(TIMER_QUERY);
    forget();
    done_because("node2", "a", 1, EXEC_DONE, "no power");
    expect("broadcast off of node3: rc=1 status=2 because All nodes failed, or are unable, to fence target: "
           "no power\n");
}

enum offer { OFFERS_VERIFIED, OFFERS_UNVERIFIED, OFFERS_FORBIDDEN, OFFERS_NOTHING, OFFERS };

/* Every attempt fails. offers has those of node1 to node3. */
static void check_order_of_attempts(const enum offer offers[3])
{
    static const char *const names[] = {"node1", "node2", "node3"};
    static const char *const devices[] = {
        VERIFIED("a"), DEVICE("a"), DEVICE_WITH("a", "st_monitor_verified='1' st_action_disallowed='true'"),
        ""};
    bool asked[3] = {false};
    int last_rank = 0;

    world.peers = 3;
    ask("node3", "off", 10);
    for (int i = 2; i >= 0; i--) {
        answer(names[i], devices[offers[i]]);
    }
    while (world.broadcast == NULL) {
        assert_string_equal(sent("st_op"), "st_fence");
        int i = world.receiver[strlen("node")] - '1';
        int rank = i == 2 ? OFFERS : (int)offers[i];

        assert_false(asked[i]);
        assert_true(rank >= last_rank);
        asked[i] = true;
        last_rank = rank;
        fails(names[i], "a");
    }
    for (int i = 0; i < 3; i++) {
        assert_int_equal(asked[i], offers[i] <= OFFERS_UNVERIFIED);
    }
    assert_string_equal(sent("rc-code"), "1");
}

static void each_capable_peer_is_asked_once_the_verified_first_and_the_target_last(void **state)
{
    for (unsigned n = 0; n < OFFERS * OFFERS * OFFERS; n++) {
        const enum offer offers[] = {n % OFFERS, n / OFFERS % OFFERS, n / OFFERS / OFFERS};

        start_over();
        check_order_of_attempts(offers);
        start_over();
        for (int index = 1; index <= 3; index++) {
            level("node3", index, "a");
        }
        check_order_of_attempts(offers);
    }
}

static void the_peer_with_more_devices_comes_first(void **state)
{
    under_way("off", DEVICE("a") DEVICE("b"), DEVICE("a"));
    assert_string_equal(world.receiver, "node1");
    under_way("off", DEVICE("a"), DEVICE("a") DEVICE("b"));
    assert_string_equal(world.receiver, "node2");
}

static void only_a_completed_agent_with_status_0_has_fenced(void **state)
{
    for (int status = EXEC_UNKNOWN; status <= EXEC_NO_SECRETS; status++) {
        for (int rc = 0; rc <= 1; rc++) {
            start_over();
            under_way("off", "", DEVICE("a"));
            done("node2", "a", rc, status);
            assert_string_equal(sent("state"), rc == 0 && status == EXEC_DONE ? "2" : "4");
        }
    }
}

static void no_second_peer_is_asked_while_the_first_works(void **state)
{
    world.peers = 3;
    under_way("off", "", VERIFIED("a"));
    answer("node4", VERIFIED("a"));
    ring(TIMER_QUERY);
    expect("");
    succeeds("node2", "a");
    expect(SUCCEEDED("off"));
}

static void a_failure_waits_for_peers_that_have_not_answered(void **state)
{
    world.peers = 5;
    under_way("off", DEVICE("a"), VERIFIED("a"));
    fails("node2", "a");
    expect("");
    assert_null(world.timers[TIMER_DEVICE]);
    answer("node4", VERIFIED("a"));
    answer("node5", VERIFIED("a"));
    expect_steps(ASK("node4", "off", "-"));
    fails("node4", "a");
    fails("node5", "a");
    expect_steps(ASK("node5", "off", "-"));
    ring(TIMER_QUERY);
    expect_steps(ASK("node1", "off", "-"));
}

static void a_slow_failure_is_not_blamed_on_missing_answers(void **state)
{
    under_way("off", "", DEVICE("a"));
    ring(TIMER_QUERY);
    fails("node2", "a");
    expect(AGENT_FAILED("off"));
    assert_string_equal(sent("st_delegate"), "-");
}

static void an_agents_timeout_ends_the_search(void **state)
{
    under_way("off", DEVICE("a"), VERIFIED("a"));
    done("node2", "a", 1, EXEC_TIMEOUT);
    expect("broadcast off of node3: rc=1 status=2\n");
}

static void a_silent_peer_has_not_fenced(void **state)
{
    under_way("off", "", DEVICE("a"));
    ring(TIMER_DEVICE);
    expect(TIMED_OUT("off", SILENT_PEER));
}

static void no_answer_is_awaited_from_a_fencer_that_left_or_came_later(void **state)
{
    for (unsigned before = 2; before <= 3; before++) {
        world.peers = before;
        ask("node3", "off", 10);
        world.peers = 5 - before;
        answer("node1", DEVICE("a"));
        expect_steps(QUERY("off"));
        answer("node2", "");
        expect_steps(ASK("node1", "off", "-"));
    }
}

static void an_answer_without_a_named_device_is_no_offer(void **state)
{
    XML_AUTO xmlNode *no_list = xml_new("st-reply");

    world.peers = 4;
    under_way("off", "", "<st_device_id st_monitor_verified='1'/>");
    xml_set(no_list, "st_remote_op", last_id());
    hear(ST_OFFER, "node4", no_list);
    ring(TIMER_QUERY);
    expect(TIMED_OUT("off", "No capable peers replied to device query within timeout"));
}

static void devices_are_found_in_an_answer_down_to_a_limit(void **state)
{
    world.peers = 1;
    for (unsigned depth = FENCE_SEARCH_DEPTH; depth <= FENCE_SEARCH_DEPTH + 1; depth++) {
        XML_AUTO xmlNode *reply = xml_new("st-reply");
        xmlNode *list = reply;

        xml_add(reply, "unknown");
        for (unsigned i = 0; i < depth; i++) {
            list = xml_add(list, "x");
        }
        xml_set(list, "st-available-devices", "1");
        xml_set(xml_add(list, "st_device_id"), "id", "a");
        ask("node3", "off", 10);
        xml_set(reply, "st_remote_op", last_id());
        hear(ST_OFFER, "node1", reply);
    }
    expect_steps(QUERY("off") ASK("node1", "off", "-") QUERY("off") NO_DEVICE("off"));
}

static void a_late_answer_revives_no_operation(void **state)
{
    world.peers = 3;
    under_way("off", "", VERIFIED("a"));
    fails("node2", "a");
    ring(TIMER_TOTAL);
    answer("node4", VERIFIED("a"));
    expect(TIMED_OUT("off", TOTAL_TIMEOUT));
}

static void only_the_owner_drives_an_operation(void **state)
{
    peer_begins(last_id(), "node2", "node3", "off");
    answer("node2", VERIFIED("a"));
    succeeds("node2", "a");
    expect("");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_simple),
        TEST(test_verified_peer_need_not_wait),
        TEST(test_nobody_can),
        TEST(test_nobody_answers),
        TEST(test_next_peer_after_failure),
        TEST(test_peer_is_silent),
        TEST(test_target_is_asked_last),
        TEST(test_reason_outlives_a_silent_peer),
        TEST(each_capable_peer_is_asked_once_the_verified_first_and_the_target_last),
        TEST(the_peer_with_more_devices_comes_first),
        TEST(only_a_completed_agent_with_status_0_has_fenced),
        TEST(no_second_peer_is_asked_while_the_first_works),
        TEST(a_failure_waits_for_peers_that_have_not_answered),
        TEST(a_slow_failure_is_not_blamed_on_missing_answers),
        TEST(an_agents_timeout_ends_the_search),
        TEST(a_silent_peer_has_not_fenced),
        TEST(no_answer_is_awaited_from_a_fencer_that_left_or_came_later),
        TEST(an_answer_without_a_named_device_is_no_offer),
        TEST(devices_are_found_in_an_answer_down_to_a_limit),
        TEST(a_late_answer_revives_no_operation),
        TEST(only_the_owner_drives_an_operation),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
