/* Requests, relays, late results and the history (fencer.md §8.9, §8.10, §10). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

#include <errno.h>

/* Who knows only the corosync id means the node with all that is configured for its name. */
static void test_target_by_corosync_id(void **state)
{
    fence_result_t result = {0};

    level("node3", 1, "d1");
    assert_true(request_as("dlm.1", "3", "off", 10, ST_OPT_CS_NODEID, 0, &result));
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    done("node2", "d1", 0, EXEC_DONE);
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 12\n"
           "client dlm.1 may have to wait 12\n"
           "timer device 12\n"
           "ask node2 to off node3 using d1 within 10\n"
           "broadcast off of node3: rc=0 status=0\n");
    /* nobody has that one */
    assert_true(request_as("dlm.1", "33", "off", 10, ST_OPT_CS_NODEID, 0, &result));
    expect("query off of 33\n"
           "timer query 12\n");
}

/* The first device was given up, or the whole operation was, and then it reports success. */
static void test_late_success_counts(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    ring(TIMER_TOTAL);
    deliver();
    forget();
    done("node2", "d1", 1, EXEC_DONE);
    expect("");
    done("node2", "d1", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
    deliver();
    expect("notify off of node3 by node2 state=2\n"); /* the client has its answer */
    done("node2", "d1", 0, EXEC_DONE);
    expect("");
}

/* It was rebooted long ago. */
static void test_late_success_of_a_node_that_is_back(void **state)
{
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    ring(TIMER_TOTAL);
    deliver();
    fencing_peer_joined(world.fencing, "node3");
    forget();
    done("node2", "d1", 0, EXEC_DONE);
    expect("");
}

static void test_confirmation_by_hand(void **state)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", "node3", "off", 0, ST_OPT_MANUAL_ACK | ST_OPT_SYNC_CALL, 0, &result));
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by a human state=2\n");
}

static void test_own_fencing_is_relayed(void **state)
{
    ask("node1", "off", 10);
    expect("relay to node2\n"
           "timer query 12\n");
    ring(TIMER_QUERY);
    expect("broadcast off of node1: rc=1 status=2 because No capable peers replied to device query within "
           "timeout\n");
}

static void test_history_is_agreed(void **state)
{
    XML_AUTO xmlNode *theirs =
        xml_parse("<st_history>"
                  "<st_execute st_remote_op='x1' st_target='n9' st_device_action='off' st_origin='node2' "
                  "st_clientname='c' st_date='900'"
                  " st_state='2' op-status='0' rc-code='0'/>"
                  "<st_execute st_remote_op='x2' st_target='n8' st_device_action='off' st_origin='node1' "
                  "st_clientname='c' st_state='1'"
                  " op-status='-1' rc-code='0'/>"
                  "<st_execute st_target='n7'/></st_history>",
                  NULL);

    ask("node3", "off", 10);
    forget();
    assert_string_equal(hear_history(theirs), "node3"); /* what they do not have */
    expect("broadcast off of n8: rc=110 status=9 because Initiated by earlier fencer process and presumed "
           "failed\n");
    assert_int_equal(fencing_history_size(world.fencing), 3);
    fencing_history_clean(world.fencing, "n9");
    assert_int_equal(fencing_history_size(world.fencing), 2);
}

static void test_history_is_trimmed(void **state)
{
    fence_result_t result = {0};

    for (unsigned i = 0; i < FENCING_HISTORY_MAX * 2; i++) {
        world.now++;
        request_as("admin.1", "node3", "off", 0, ST_OPT_MANUAL_ACK, 0, &result);
        deliver();
        forget();
    }
    assert_true(fencing_history_size(world.fencing) <= FENCING_HISTORY_MAX);
}

static void test_odd_messages(void **state)
{
    static const char *const texts[] = {
        "<st-reply/>",
        "<st-reply st_remote_op='none'/>",
        "<stonith_command st_op='st_query'/>",
        "<st-reply st_remote_op='none' rc-code='0' op-status='0'/>",
        "<st-reply st_remote_op='none' rc-code='x' op-status='y'/>",
        "<a><b><c st_target='t'/></b></a>",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        XML_AUTO xmlNode *msg = xml_parse(texts[i], NULL);

        hear(ST_QUERY, "node2", msg);
        hear(ST_OFFER, "node2", msg);
        hear(ST_JOB_RESULT, "node2", msg);
        hear(ST_RESULT, "node2", msg);
        hear(ST_RELAY, "node2", msg);
        hear_history(msg);
    }
    expect("");
}

/* Old clients know a failure by a number alone, which is chosen by what the agent wrote on standard error. */
static void test_legacy_codes(void **state)
{
    static const struct {
        int exit_status, op_status;
        char *output, *errors;
        int legacy;
    } cases[] = {
        {0, EXEC_DONE, "timed out", "timed out", 0},
        {1, EXEC_DONE, NULL, NULL, -ENODATA},
        {1, EXEC_DONE, "timed out", NULL, -ENODATA},
        {1, EXEC_DONE, "out", "Connection timed out", -ETIME},
        {2, EXEC_DONE, NULL, "timeout", -ETIME},
        {1, EXEC_DONE, NULL, "unrecognised action", -EOPNOTSUPP},
        {4, EXEC_DONE, NULL, "no", -PCMK_ERR_GENERIC},
        {4, EXEC_INVALID, NULL, NULL, -EACCES},
        {1, EXEC_TIMEOUT, NULL, "no", -ETIME},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const fence_result_t result = {.exit_status = cases[i].exit_status,
                                       .op_status = cases[i].op_status,
                                       .output = cases[i].output,
                                       .errors = cases[i].errors};
        assert_int_equal(fence_result_legacy(&result), cases[i].legacy);
    }
}

#define OFF_NODE3 "st_target='node3' st_device_action='off' "

static void only_a_success_overrules_a_failure(void **state)
{
    for (int first = 0; first <= 1; first++) {
        for (int second = 0; second <= 1; second++) {
            start_over();
            peer_begins("theirs", "node2", "node3", "off");
            peer_ends("theirs", first, EXEC_DONE, OFF_NODE3);
            forget();
            peer_ends("theirs", second, EXEC_DONE, OFF_NODE3);
            expect(first == 1 && second == 0 ? "notify off of node3 by node2 state=2\n" : "");
        }
    }
}

static void a_fencer_that_missed_the_query_still_reports_a_success(void **state)
{
    peer_ends("failed", 1, EXEC_DONE, OFF_NODE3);
    peer_ends("done", 0, EXEC_DONE, OFF_NODE3 "st_target_joined='true'");
    expect("notify off of node3 by node2 state=2\nit was back meanwhile\n");
    assert_string_equal(history("st_date"), "1000");
}

static void a_return_that_the_owner_missed_is_reported(void **state)
{
    peer_begins("theirs", "node2", "node3", "off");
    fencing_peer_joined(world.fencing, "node3");
    peer_ends("theirs", 0, EXEC_DONE, "");
    expect("notify off of node3 by node2 state=2\nit was back meanwhile\n");
}

static void the_history_names_no_node_that_did_not_try(void **state)
{
    static const struct {
        int rc, status;
        const char *delegate;
    } cases[] = {
        {1, EXEC_NO_FENCE_DEVICE, "-"},
        {CRM_EX_EXPIRED, EXEC_INVALID, "-"},
        {CRM_EX_EXPIRED, EXEC_DONE, "node2"},
        {1, EXEC_INVALID, "node2"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        peer_begins("theirs", "node4", "node3", "off");
        peer_ends("theirs", cases[i].rc, cases[i].status, "");
        assert_string_equal(history("st_delegate"), cases[i].delegate);
    }
}

static void a_peer_may_name_the_node_that_has_fenced(void **state)
{
    XML_AUTO xmlNode *reply = xml_parse("<st-reply rc-code='0' op-status='0' st_delegate='node4'/>", NULL);

    for (int late = 0; late <= 1; late++) {
        under_way("off", "", DEVICE("a"));
        if (late) {
            ring(TIMER_TOTAL);
        }
        xml_set(reply, "st_remote_op", last_id());
        hear(ST_JOB_RESULT, "node2", reply);
    }
    assert_string_equal(history("st_delegate"), "node4 node4");
}

static void subscribers_hear_once_of_each_beginning_and_end(void **state)
{
    ask("node3", "off", 10);
    hear(ST_QUERY, "node2", world.sent);
    assert_int_equal(world.history_changes, 1);
    peer_begins("theirs", "node2", "node4", "off");
    assert_int_equal(world.history_changes, 2);
    peer_begins("incomplete", "node2", NULL, "off");
    assert_int_equal(world.history_changes, 2);
    peer_ends("theirs", 0, EXEC_DONE, "");
    assert_int_equal(world.history_changes, 3);
}

static void a_timer_does_not_undo_a_success_from_a_peers_history(void **state)
{
    XML_AUTO xmlNode *theirs =
        xml_parse("<h><e st_state='2' st_date='1000' op-status='0' rc-code='0'/></h>", NULL);

    under_way("off", "", DEVICE("a"));
    xml_set(xml_first(theirs, NULL), "st_remote_op", last_id());
    assert_string_equal(hear_history(theirs), "");
    assert_null(world.timers[TIMER_TOTAL]);
    deliver();
    assert_non_null(strstr(take_narration(false), "client admin.1 hears rc=0"));
    assert_string_equal(history("st_state"), "2");
}

static void a_date_in_a_peers_history_does_not_hide_the_result(void **state)
{
    XML_AUTO xmlNode *theirs = xml_parse(
        "<h><e st_remote_op='theirs' st_origin='node2' st_state='1' st_date='9' " OFF_NODE3 "/></h>", NULL);

    assert_string_equal(hear_history(theirs), "");
    peer_ends("theirs", 0, EXEC_DONE, "");
    expect("notify off of node3 by node2 state=2\n");
}

static void a_confirmation_is_never_relayed(void **state)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", "node1", "off", 0, ST_OPT_MANUAL_ACK, 0, &result));
    expect("broadcast off of node1: rc=0 status=0\n");
}

static void a_lone_node_fences_itself(void **state)
{
    world.peers = 1;
    ask("node1", "off", 10);
    expect_steps("query off of node1\n");
}

static void hear_query_for_relayed_request(const char *id, const char *target)
{
    XML_AUTO xmlNode *query = xml_parse("<q st_origin='node2' st_device_action='off'/>", NULL);

    xml_set(query, "st_remote_op", id);
    xml_set(query, "st_remote_op_relay", last_id());
    xml_set(query, "st_target", target);
    hear(ST_QUERY, "node2", query);
}

static void a_relayed_request_does_not_time_out_once_a_peer_has_it(void **state)
{
    ask("node1", "off", 10);
    assert_string_equal(sent("st_remote_op"), last_id());
    hear_query_for_relayed_request("other", "node3");
    assert_non_null(world.timers[TIMER_QUERY]);
    hear_query_for_relayed_request("theirs", "node1");
    assert_null(world.timers[TIMER_QUERY]);
    assert_string_equal(history("st_remote_op"), "other theirs");
}

static void a_peers_query_removes_no_operation_that_runs_here(void **state)
{
    under_way("off", "", DEVICE("a"));
    hear_query_for_relayed_request("theirs", "node1");
    succeeds("node2", "a");
    expect(SUCCEEDED("off"));
}

static void a_peers_relayed_request_is_carried_out(void **state)
{
    XML_AUTO xmlNode *request = xml_parse("<r st_remote_op='theirs' st_clientname='c' " OFF_NODE3 "/>", NULL);

    hear(ST_RELAY, "node2", request);
    expect_steps(QUERY("off"));
    assert_string_equal(sent("st_remote_op_relay"), "theirs");
    assert_string_equal(sent("st_clientname"), "pacemaker-fenced.1");
}

static void clean_history(void)
{
    fencing_history_clean(world.fencing, NULL);
}

static void overfill_history(void)
{
    for (unsigned i = 0; i < FENCING_HISTORY_MAX; i++) {
        g_autofree char *id = g_strdup_printf("theirs-%u", i);

        peer_begins(id, "node2", "node4", "off");
        peer_ends(id, 1, EXEC_DONE, "");
    }
}

static void an_operation_is_kept_until_its_clients_have_the_result(void **state)
{
    void (*const removals[])(void) = {clean_history, overfill_history};

    for (size_t i = 0; i < G_N_ELEMENTS(removals); i++) {
        start_over();
        under_way("off", "", DEVICE("a"));
        ask_as("other.2", "node3", "off");
        world.uuids = 1;
        succeeds("node2", "a");
        removals[i]();
        forget();
        deliver();
        expect("client admin.1 hears rc=0 st_rc=0\nnotify off of node3 by node2 state=2\n"
               "client other.2 hears rc=0 st_rc=0\nnotify off of node3 by node2 state=2\n");
        clean_history();
        assert_int_equal(fencing_history_size(world.fencing), 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_target_by_corosync_id),
        TEST(test_late_success_counts),
        TEST(test_late_success_of_a_node_that_is_back),
        TEST(test_confirmation_by_hand),
        TEST(test_own_fencing_is_relayed),
        TEST(test_history_is_agreed),
        TEST(test_history_is_trimmed),
        TEST(test_odd_messages),
        TEST(test_legacy_codes),
        TEST(only_a_success_overrules_a_failure),
        TEST(a_fencer_that_missed_the_query_still_reports_a_success),
        TEST(a_return_that_the_owner_missed_is_reported),
        TEST(the_history_names_no_node_that_did_not_try),
        TEST(a_peer_may_name_the_node_that_has_fenced),
        TEST(subscribers_hear_once_of_each_beginning_and_end),
        TEST(a_timer_does_not_undo_a_success_from_a_peers_history),
        TEST(a_date_in_a_peers_history_does_not_hide_the_result),
        TEST(a_confirmation_is_never_relayed),
        TEST(a_lone_node_fences_itself),
        TEST(a_relayed_request_does_not_time_out_once_a_peer_has_it),
        TEST(a_peers_query_removes_no_operation_that_runs_here),
        TEST(a_peers_relayed_request_is_carried_out),
        TEST(an_operation_is_kept_until_its_clients_have_the_result),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
