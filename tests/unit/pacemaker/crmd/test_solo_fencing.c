/* When a controller takes a node for fenced (controller.md §4.9). */
#include "tests/unit/pacemaker/crmd/solo.h"
#include "tests/unit/in_range.h"

#define notify(...) hear_of_fencing((struct crmd_fence_event){__VA_ARGS__})
#define OWN_REQUEST .client = "pacemaker-controld.1", .origin = "node1"

static const struct {
    int exit_status, status;
    bool success;
} outcomes[] = {
    {CRM_EX_OK, EXEC_DONE, true},
    {CRM_EX_ERROR, EXEC_DONE, false}, /* the agent has exited with 1 */
    {CRM_EX_OK, EXEC_TIMEOUT, false},
    {CRM_EX_ERROR, EXEC_ERROR, false},
};

static void lose_node3(void)
{
    begin_dc();
    record("start", "node3");
    node_vanishes(3);
    forget();
}

static void end_pause(void)
{
    if (solo.timers[CRMD_TIMER_FENCE_PAUSE] > 0) {
        expire(CRMD_TIMER_FENCE_PAUSE);
    }
}

static void request_fencing(void)
{
    end_pause();
    plan("stonith", "node3");
    plan("start", "node2", .after = 1);
    decide();
    assert_int_equal(times("fence"), 1);
}

static void succeed(void)
{
    fencer_answers(CRM_EX_OK, EXEC_DONE);
}

static bool beats_a_busier_node(void)
{
    pass(3000); /* the rank of the last election is kept for 2 s */
    forget();
    hear_vote(2, OWN_CPU_S + 1);
    return !did("no-vote");
}

static void only_the_open_fencing_of_another_node_wins_an_election(void **state)
{
    lose_node3();
    request_fencing();
    assert_true(beats_a_busier_node());

    lose_node3();
    request_fencing();
    succeed();
    assert_false(beats_a_busier_node());

    begin_dc();
    plan("stonith", "node3", .meta = "CRM_meta_stonith_action='on'");
    decide();
    assert_int_equal(times("fence"), 1);
    assert_false(beats_a_busier_node());

    begin_dc();
    plan("stonith", "node3");
    plan("stonith", "node1");
    decide();
    assert_int_equal(times("fence"), 2);
    assert_false(beats_a_busier_node());
}

static void lose_fencer(void)
{
    crmd_fencer_lost(solo.core);
    settle();
}

static bool is_recorded_as_fenced(unsigned node)
{
    bool down = cib_has("//node_state[@id=%u][@expected='down'][@join='down']", node);

    assert_int_equal(cib_has("//node_state[@id=%u]/lrm", node), !down);
    return down;
}

/* ---- the request ---- */

static void the_fencer_gets_the_times_of_the_graph(void **state)
{
    lose_node3();
    plan("stonith", "node3");
    plan("stonith", "node2", .meta = "CRM_meta_stonith_action='off' CRM_meta_priority_fencing_delay='15'");
    decide();
    assert_true(did("fence[@target='node3'][@action='reboot'][@timeout=90][@delay=0]"));
    assert_true(did("fence[@target='node2'][@action='off'][@timeout=90][@delay=15]"));
}

static void only_the_last_node_may_fence_itself(void **state)
{
    for (int alone = 0; alone <= 1; alone++) {
        lose_node3();
        if (alone) {
            node_vanishes(2);
        }
        plan("stonith", "node1");
        decide();
        assert_true(did("fence[@suicide=%d]", alone));
    }
}

static void an_incomplete_action_fences_nobody(void **state)
{
    static const char *const actions[] = {
        "on_node_uuid='3'><attributes CRM_meta_stonith_action='off'/>",
        "on_node='node3'><attributes CRM_meta_stonith_action='off'/>",
        "on_node='node3' on_node_uuid='3'><attributes/>",
    };

    lose_node3();
    for_each(action, actions) {
        solo.graph_children = text("<synapse id='9'><action_set><crm_event id='9' operation='stonith' %s"
                                   "</crm_event></action_set></synapse>",
                                   *action);
        plan("start", "node2", .after = 9);
        decide();
        assert_false(did("fence") || sent("start"));
    }
}

static void a_request_that_cannot_be_sent_is_retried_like_a_failed_one(void **state)
{
    lose_node3();
    solo.fencer_rc = -ENOTCONN;
    set_option("stonith-max-attempts", "2");
    for (int attempt = 1; attempt <= 2; attempt++) {
        request_fencing();
        assert_false(sent("start") || is_recorded_as_fenced(3));
        assert_int_equal(did("pe_calc"), attempt < 2);
        assert_state("S_IDLE");
    }
}

/* ---- the result ---- */

static void a_failed_fencing_starts_nothing_elsewhere(void **state)
{
    for_each(outcome, outcomes) {
        lose_node3();
        request_fencing();
        assert_false(sent("start"));
        fencer_answers(outcome->exit_status, outcome->status);
        assert_int_equal(sent("start"), outcome->success);
        assert_int_equal(is_recorded_as_fenced(3), outcome->success);
        assert_int_equal(crmd_has_claim(solo.core, "r", "node3", false), !outcome->success);
        assert_int_equal(did("pe_calc"), !outcome->success);
    }
}

/* An abort does not stop pseudo-actions, and this one would declare a guest on the node fenced. */
static void a_failed_fencing_does_not_imply_that_of_a_guest(void **state)
{
    for (int fencer_lost = 0; fencer_lost <= 1; fencer_lost++) {
        lose_node3();
        plan("stonith", "node3");
        plan("stonith", "guest", .element = "pseudo_event", .after = 1);
        decide();
        if (fencer_lost) {
            lose_fencer();
        } else {
            fencer_answers(CRM_EX_ERROR, EXEC_DONE);
        }
        assert_true(did("pe_calc"));
        assert_false(did("purge"));
    }
}

static void a_result_counts_for_its_own_target(void **state)
{
    lose_node3();
    plan("stonith", "node3");
    plan("stonith", "node2");
    decide();
    succeed();
    assert_true(is_recorded_as_fenced(2));
    assert_false(is_recorded_as_fenced(3));
}

static void a_result_that_outlives_its_transition_fences_nobody(void **state)
{
    for (int leads_again = 0; leads_again <= 1; leads_again++) {
        lose_node3();
        request_fencing();
        hear_vote(2, OWN_CPU_S + 1);
        if (leads_again) {
            solo.now_ms += 5000;
            win_election();
            complete_join();
            request_fencing();
        }
        crmd_fence_result(solo.core, 1, CRM_EX_OK, EXEC_DONE, NULL);
        crmd_fence_result(solo.core, 99, CRM_EX_OK, EXEC_DONE, NULL);
        settle();
        assert_false(sent("start") || is_recorded_as_fenced(3));
    }
}

static void an_election_keeps_a_fencing_that_is_awaited_and_begins_none(void **state)
{
    enum { NOT_REQUESTED, AWAITED, ANSWERED };

    for (int fencing = NOT_REQUESTED; fencing <= ANSWERED; fencing++) {
        lose_node3();
        plan("stop", "node2");
        plan("stonith", "node3", .after = fencing == NOT_REQUESTED ? 1 : 0);
        decide();
        if (fencing == ANSWERED) {
            succeed();
        }
        win_election();
        complete_join();
        assert_false(did("pe_calc"));
        finish(1, OCF_OK);
        assert_int_equal(did("pe_calc"), fencing != AWAITED);
        succeed();
        assert_int_equal(is_recorded_as_fenced(3), fencing != NOT_REQUESTED);
    }
}

static void a_dc_that_cannot_record_a_fencing_resigns(void **state)
{
    for (int fails = 0; fails <= 1; fails++) {
        lose_node3();
        request_fencing();
        hold("cib_modify[.//@expected='down']");
        succeed();
        answer(fails ? -EIO : 0);
        finish(2, OCF_OK);
        assert_int_equal(did("quit"), fails);
    }
}

static void an_unfenced_node_is_not_taken_for_down(void **state)
{
    static const char *const nodes[] = {"node3", "far"};

    for_each(node, nodes) {
        const char *attribute = text("attribute[@node='%s'][@remote=%d]", *node, same_text(*node, "far"));

        begin_dc();
        add_remote_node();
        plan("stonith", *node,
             .meta = "CRM_meta_stonith_action='on' CRM_meta_digests_all='a' CRM_meta_digests_secure='s'");
        decide();
        succeed();
        notify(.target = *node, .action = "on");
        notify(.target = "node1", .action = "on");
        assert_true(did("%s[@name='#node-unfenced'][@value=%d]", attribute, WALL_START));
        assert_true(did("%s[@name='#digests-all'][@value='a']", attribute));
        assert_true(did("%s[@name='#digests-secure'][@value='s']", attribute));
        assert_false(did("cib_modify | cib_delete | quit"));
    }
}

static void a_fenced_member_is_not_unfenced_while_it_stops(void **state)
{
    begin_dc();
    notify(.target = "node3");
    forget();
    plan("stonith", "node3", .meta = "CRM_meta_stonith_action='on'");
    plan("stonith", "node2", .meta = "CRM_meta_stonith_action='on'", .after = 1);
    decide();
    assert_false(did("fence[@target='node3'] | attribute[@name='#node-unfenced']"));
    assert_true(did("fence[@target='node2']"));
}

static void a_node_that_was_never_seen_is_fenced_only_once(void **state)
{
    for (int by_hand = 0; by_hand <= 1; by_hand++) {
        begin_dc();
        cib_modify("nodes", "<node id='4' uname='node4'/>");
        if (by_hand) {
            notify(.target = "node4");
        } else {
            plan("stonith", "node4");
            decide();
            succeed();
        }
        assert_true(cib_has("//node_state[@id=4][@in_ccm='false'][@expected='down'][not(@node_fenced)]"));
    }
}

static void a_fenced_remote_node_is_soon_looked_at_again(void **state)
{
    begin_dc();
    add_remote_node();
    plan("stonith", "far");
    decide();
    succeed();
    assert_true(cib_has("//node_state[@id='far'][@node_fenced=%d]", WALL_START));
    assert_true(solo.timers[CRMD_TIMER_RECHECK] <= 1000);
    notify(.target = "far", OWN_REQUEST);
    assert_true(cib_has("//node_state[@id='far'][@in_ccm='false']"));
}

static void the_pause_after_giving_up_doubles_until_a_fencing_succeeds(void **state)
{
    lose_node3();
    for (unsigned pause_ms = 30000; pause_ms <= 120000; pause_ms *= 2) {
        forget();
        request_fencing();
        fencer_answers(CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
        assert_uint_in_range(solo.timers[CRMD_TIMER_RECHECK], pause_ms - 10000, pause_ms + 10000);
        pass(solo.timers[CRMD_TIMER_RECHECK] - 1);
    }
    plan("stonith", "node3");
    decide();
    succeed();
    pass(MINUTE);
    assert_int_equal(solo.timers[CRMD_TIMER_RECHECK], 15 * MINUTE);
}

static void a_remote_node_that_has_connected_since_the_request_is_not_down(void **state)
{
    begin_dc();
    add_remote_node();
    pass(10000);
    notify(.target = "far", .age_ms = 12000);
    assert_true(cib_has("//node_state[@id='far'][@in_ccm='true'][not(@node_fenced)]"));
    notify(.target = "far", .age_ms = 10000);
    assert_true(cib_has("//node_state[@id='far'][@in_ccm='false'][@node_fenced]"));
}

/* ---- failures ---- */

static void a_node_is_assumed_unused_only_if_unseen_and_without_a_device(void **state)
{
    for (int unseen = 0; unseen <= 1; unseen++) {
        for (int device = 0; device <= 1; device++) {
            begin_dc();
            add_remote_node();
            plan("stonith", "far",
                 .meta = unseen ? "CRM_meta_stonith_action='off' CRM_meta_unseen='true'" : NULL);
            plan("stop", "node2");
            plan("start", "node2", .after = 2);
            decide();
            fencer_answers(CRM_EX_ERROR, device ? EXEC_DONE : EXEC_NO_FENCE_DEVICE);
            finish(2, OCF_OK);
            assert_false(sent("start"));
            assert_int_equal(cib_has("//node_state[@in_use='false']"), unseen && !device);
            assert_int_equal(did("pe_calc"), unseen || device);
        }
    }
}

static bool is_retried_after_a_failure(const char *node)
{
    end_pause();
    plan("stonith", node);
    decide();
    fencer_answers(CRM_EX_ERROR, EXEC_DONE);
    end_pause();
    return did("pe_calc");
}

static void attempts_are_limited_for_each_target_until_one_succeeds(void **state)
{
    lose_node3();
    set_option("stonith-max-attempts", "2");
    assert_true(is_retried_after_a_failure("node3"));
    assert_false(is_retried_after_a_failure("node3"));
    notify(.target = "node2", .exit_status = CRM_EX_ERROR, OWN_REQUEST); /* the same failure as the next */
    assert_true(is_retried_after_a_failure("node2"));
    plan("stonith", "node3");
    decide();
    succeed();
    assert_true(is_retried_after_a_failure("node3"));
}

/* [attempts-renewed] */
static void a_fencing_by_hand_renews_the_attempts(void **state)
{
    lose_node3();
    set_option("stonith-max-attempts", "2");
    assert_true(is_retried_after_a_failure("node3"));
    assert_false(is_retried_after_a_failure("node3"));
    notify(.target = "node3");
    assert_true(is_retried_after_a_failure("node3"));
}

static void a_new_dc_knows_the_failures_under_the_last(void **state)
{
    for (int succeeded = 0; succeeded <= 1; succeeded++) {
        begin_member();
        set_option("stonith-max-attempts", "2");
        notify(.target = "node3", .exit_status = CRM_EX_ERROR);
        if (succeeded) {
            notify(.target = "node3");
        }
        win_election();
        complete_join();
        assert_int_equal(is_retried_after_a_failure("node3"), succeeded);
    }
}

/* ---- the connection to the fencer ---- */

static void a_lost_fencer_fails_the_fencings_and_nothing_else(void **state)
{
    lose_node3();
    plan("stonith", "node3");
    plan("stop", "node2");
    decide();
    lose_fencer();
    assert_true(did("fencer_connect"));
    succeed();
    assert_false(is_recorded_as_fenced(3) || did("pe_calc"));
    finish(2, OCF_OK);
    assert_true(did("pe_calc"));

    plan("stop", "node2");
    plan("stonith", "node3", .after = 1);
    decide();
    lose_fencer();
    finish(1, OCF_OK);
    assert_true(did("fence"));
}

static void a_lost_fencer_confirms_no_fencing_that_was_not_requested(void **state)
{
    lose_node3();
    plan("stonith", "node3");
    plan("stonith", "node2", .after = 1);
    plan("stonith", "guest", .element = "pseudo_event", .after = 2);
    decide();
    lose_fencer();
    assert_false(did("purge"));
}

static void a_lost_fencer_does_not_lift_the_limit_of_attempts(void **state)
{
    static const char *const nodes[] = {"node2", "node3"};

    for_each(exhausted, nodes) {
        lose_node3();
        set_option("stonith-max-attempts", "2");
        assert_true(is_retried_after_a_failure("node2") && is_retried_after_a_failure("node3"));
        assert_false(is_retried_after_a_failure(*exhausted));
        request_fencing();
        lose_fencer();
        assert_false(did("pe_calc"));
    }
}

static void the_fencing_history_is_synchronized_once(void **state)
{
    begin_pending();
    assert_true(did("fencer_connect"));
    crmd_fencer_connected(solo.core);
    solo.timers[CRMD_TIMER_FENCE_SYNC_LONG] = 1; /* it has almost run out */
    lose_fencer();
    assert_int_equal(times("fencer_connect"), 2);
    crmd_fencer_connected(solo.core);
    assert_int_equal(solo.timers[CRMD_TIMER_FENCE_SYNC_LONG], 30000);
    assert_int_equal(solo.timers[CRMD_TIMER_FENCE_SYNC_SHORT], 5000);
    crmd_history_synced(solo.core);
    assert_int_equal(solo.timers[CRMD_TIMER_FENCE_SYNC_LONG] + solo.timers[CRMD_TIMER_FENCE_SYNC_SHORT], 0);
}

static void a_controller_that_does_not_run_ignores_the_fencer(void **state)
{
    create((struct crmd_settings){0});
    lose_fencer();
    assert_false(did("fencer_connect"));

    begin_dc();
    set_option("fence-reaction", "panic");
    solo.now_ms += 100000;
    plan("stonith", "node3", .meta = "CRM_meta_stonith_action='on'");
    decide();
    crmd_cluster_lost(solo.core);
    forget();
    succeed();
    notify(.target = "node1");
    lose_fencer();
    crmd_fencer_connected(solo.core);
    assert_false(did("*"));
    assert_int_equal(solo.timers[CRMD_TIMER_FENCE_SYNC_LONG], 0);
}

/* ---- a target that is back before the answer ---- */

static void a_quick_reboot_counts_once_and_the_node_joins_again(void **state)
{
    for (int notified_first = 0; notified_first <= 1; notified_first++) {
        lose_node3();
        request_fencing();
        node_returns(3);
        if (notified_first) {
            notify(.target = "node3", OWN_REQUEST);
            assert_true(is_recorded_as_fenced(3));
        }
        succeed();
        assert_false(crmd_has_claim(solo.core, "r", "node3", false));
        assert_true(did("join_offer[@to='node3']"));
        hear_request(3, 1);
        hold("pe_calc");
        hear_confirmation(3, "");
        if (!notified_first) {
            notify(.target = "node3", OWN_REQUEST);
        }
        assert_true(cib_has("//node_state[@id=3][@crmd='online'][@join='member'][@expected='member']/lrm"));
    }
}

/* After a device's success the same signs mean a node that was only cut off, and has just been fenced. */
static void a_node_that_is_back_with_its_old_process_id_after_a_reset_joins_again(void **state)
{
    for (int by_watchdog = 0; by_watchdog <= 1; by_watchdog++) {
        lose_node3();
        request_fencing();
        node_comes(3);
        succeed();
        notify(.target = "node3", OWN_REQUEST, .target_joined = true, .by_watchdog = by_watchdog);
        assert_int_equal(peer_active(peer(3)), by_watchdog);
    }
}

static void a_node_that_was_back_for_a_moment_does_not_delay_the_recovery(void **state)
{
    for (int notified_first = 0; notified_first <= 1; notified_first++) {
        lose_node3();
        request_fencing();
        peer(3)->life++;
        if (notified_first) {
            notify(.target = "node3", OWN_REQUEST);
        }
        succeed();
        assert_true(is_recorded_as_fenced(3) && sent("start"));
    }
}

/* It has joined during an election, in which the DC kept the transition. */
static void a_node_whose_history_the_fencing_erases_is_asked_for_it_again(void **state)
{
    lose_node3();
    request_fencing();
    hear_vote(2, 0);
    node_returns(3);
    win_election();
    complete_join();
    forget();
    succeed();
    assert_true(did("join_offer[@to='node3']"));
}

static void a_join_request_from_before_the_fencing_causes_no_second_one(void **state)
{
    lose_node3();
    request_fencing();
    hear_vote(2, 0);
    node_returns(3);
    win_election();
    solo.busy = true;
    hear_request(3, 100);
    solo.busy = false;
    succeed();
    node_vanishes(3);
    assert_true(is_recorded_as_fenced(3));
}

static void the_join_does_not_wait_for_a_fenced_node_whose_controller_has_ended(void **state)
{
    for (int has_asked = 0; has_asked <= 1; has_asked++) {
        lose_node3();
        request_fencing();
        node_returns(3);
        succeed();
        if (has_asked) {
            hear_request(3, 1);
        }
        assert_state(has_asked ? "S_FINALIZE_JOIN" : "S_INTEGRATION");
        forget();
        peers_set_processes(solo.peers, peer(3), 0);
        settle();
        pass(5000);
        assert_true(did("pe_calc"));
    }
}

/* The transition ends without the result, so the node can be put to work. */
static void node3_outlives_a_request(void)
{
    request_fencing();
    lose_fencer();
    if (peer_active(peer(3))) {
        node_vanishes(3);
    }
    node_returns(3);
    hear_request(3, 1);
    hear_confirmation(3, "");
    assert_state("S_IDLE");
}

enum presence { PRESENT, VANISHED, LEFT, REBOOTING };

static bool late_answer_counts(enum presence presence)
{
    node3_outlives_a_request();
    if (presence == VANISHED || presence == REBOOTING) {
        node_vanishes(3);
    }
    if (presence == LEFT) {
        node_leaves(3);
    } else if (presence == REBOOTING) {
        peers_set_state(solo.peers, peer(3), PEER_MEMBER, 0, 0);
        solo.now_ms += 5000;
    }
    notify(.target = "node3", OWN_REQUEST);
    return is_recorded_as_fenced(3);
}

static void a_late_answer_counts_only_when_the_node_is_lost_for_the_second_time(void **state)
{
    for (enum presence first = PRESENT; first <= VANISHED; first++) {
        for (enum presence second = PRESENT; second <= REBOOTING; second++) {
            lose_node3();
            assert_false(late_answer_counts(first));
            assert_int_equal(late_answer_counts(second), first != PRESENT && second != PRESENT);
        }
    }
}

static void an_answer_that_did_not_count_does_not_count_after_a_further_loss(void **state)
{
    lose_node3();
    assert_false(late_answer_counts(VANISHED));
    assert_false(late_answer_counts(PRESENT));
    node_vanishes(3);
    notify(.target = "node3", OWN_REQUEST);
    assert_false(is_recorded_as_fenced(3));
}

static void the_end_of_an_earlier_request_is_not_taken_for_that_of_the_last(void **state)
{
    enum { OPEN, FAILED, OTHER_SUCCEEDED, SUCCEEDED };

    for (int last = OPEN; last <= SUCCEEDED; last++) {
        begin_dc();
        plan("stonith", "node3");
        plan("stonith", "node2");
        decide();
        if (last != OPEN) {
            crmd_fence_result(solo.core, last == OTHER_SUCCEEDED ? 2 : 1, last == FAILED, EXEC_DONE, NULL);
        }
        notify(.target = "node3", .target_joined = true, OWN_REQUEST);
        assert_int_equal(is_recorded_as_fenced(3), last == SUCCEEDED);
        assert_int_equal(peer_active(peer(3)), last != SUCCEEDED);
    }
}

static void a_deposed_dc_does_not_erase_a_node_that_is_back(void **state)
{
    lose_node3();
    request_fencing();
    hear_vote(2, OWN_CPU_S + 1);
    node_returns(3);
    notify(.target = "node3", .executioner = "node1", OWN_REQUEST);
    assert_false(is_recorded_as_fenced(3));
    assert_true(peer_active(peer(3)));
}

/* ---- notifications ---- */

static void only_a_success_for_the_present_life_takes_a_node_down(void **state)
{
    for_each(outcome, outcomes) {
        for (int returned = 0; returned <= 1; returned++) {
            bool down = outcome->success && !returned;

            begin_dc();
            notify(.target = "node3", .exit_status = outcome->exit_status, .status = outcome->status,
                   .target_joined = returned);
            assert_int_equal(is_recorded_as_fenced(3), down);
            new_ring();
            assert_int_equal(cib_has("//node_state[@id=3][@in_ccm='true'][@crmd='offline']"), down);
        }
    }
}

static void only_the_fencing_of_another_client_aborts_the_transition(void **state)
{
    static const struct {
        struct crmd_fence_event event;
        bool aborts;
    } cases[] = {
        {{.target = "node3", OWN_REQUEST}, false},
        {{.target = "node3", .client = "pacemaker-controld.1", .origin = "node2"}, true},
        {{.target = "node3", .client = "pacemaker-controld.2", .origin = "node1"}, true},
        {{.target = "stranger"}, false},
        {{.target = NULL}, false},
    };

    for_each(c, cases) {
        lose_node3();
        request_fencing();
        hear_of_fencing(c->event);
        assert_int_equal(is_recorded_as_fenced(3), same_text(c->event.target, "node3"));
        succeed();
        assert_int_equal(sent("start"), !c->aborts);
    }
}

static void the_request_of_an_earlier_controller_with_the_same_pid_counts(void **state)
{
    lose_node3();
    notify(.target = "node3", OWN_REQUEST);
    assert_true(is_recorded_as_fenced(3));
}

static void a_former_dc_records_the_fencing_of_a_node_that_only_the_cib_names(void **state)
{
    begin_dc();
    cib_modify("nodes", "<node id='4' uname='node4'/>");
    hear_vote(2, OWN_CPU_S + 1);
    notify(.target = "node4");
    solo.now_ms += 5000;
    win_election();
    assert_true(is_recorded_as_fenced(4));
}

static void a_fencing_is_alerted(void **state)
{
    begin_member();
    cib_modify("configuration", "<configuration><alerts><alert id='a' path='/a'/></alerts></configuration>");
    notify(.target = "node3", .exit_status = CRM_EX_ERROR);
    notify(.target = NULL);
    assert_int_equal(times("alert[@kind='fencing']"), 1);
}

static void give_history(unsigned node)
{
    cib_modify("status",
               text("<node_state id='%u' uname='node%u'><lrm id='%u'/></node_state>", node, node, node));
}

static void a_fencing_that_no_dc_records_is_not_lost(void **state)
{
    static const struct {
        void (*begin)(void);
        unsigned target;
        const char *executioner;
        bool at_once, at_takeover;
    } cases[] = {
        {begin_member, 2, "node1", true, true},   {begin_member, 2, "node3", false, true},
        {begin_pending, 3, "node1", true, true},  {begin_pending, 3, "node2", false, true},
        {begin_member, 3, "node1", false, false},
    };

    for_each(c, cases) {
        c->begin();
        give_history(c->target);
        notify(.target = text("node%u", c->target), .executioner = c->executioner);
        assert_int_equal(is_recorded_as_fenced(c->target), c->at_once);
        win_election();
        assert_int_equal(is_recorded_as_fenced(c->target), c->at_takeover);

        forget();
        win_election();
        assert_false(did("cib_modify//node_state"));
    }
}

static void a_takeover_does_not_erase_a_node_that_is_back(void **state)
{
    begin_pending();
    give_history(2);
    give_history(3);
    add_remote_node();
    peers_get_remote(solo.peers, "far");
    notify(.target = "far");
    notify(.target = "node2");
    notify(.target = "node3");
    notify(.target = "node3");
    node_returns(3);
    win_election();
    assert_true(is_recorded_as_fenced(2));
    assert_false(is_recorded_as_fenced(3) || cib_has("//@node_fenced"));
}

static void a_takeover_does_not_bring_a_removed_node_back(void **state)
{
    begin_pending();
    notify(.target = "node3");
    hear(2, "rm_node_cache", "uname='node3'", "");
    win_election();
    assert_null(peers_find(solo.peers, 0, "node3"));
}

static void an_outage_lasts_until_the_fencing(void **state)
{
    lose_node3();
    node_returns(3);
    hear_request(3, 1);
    hear_confirmation(3, "");
    solo.now_ms = 100000;
    plan("stonith", "node3");
    node_vanishes(3);
    solo.now_ms += 20000;
    succeed();
    assert_true(cib_has("//node_state[@id=3][@recovered - @lost = 20]"));

    begin_member();
    node_vanishes(3);
    solo.now_ms += 20000;
    notify(.target = "node3");
    win_election();
    complete_join();
    assert_true(cib_has("//node_state[@id=3][@recovered - @lost = 20][@expected='down']"));
}

static void a_fenced_node_stays_down_unless_it_has_started_since(void **state)
{
    static const struct {
        bool first_life;
        int age_ms; /* of the fencing; the controller has run for 5 s */
        int exit_status;
        const char *reaction, *effect;
    } cases[] = {
        {true, 5001, CRM_EX_OK, "panic", "quit[@status=75]"},
        {true, 5000, CRM_EX_OK, "panic", "panic"},
        {true, 0, CRM_EX_OK, "stop", "quit[@status=100]"},
        {false, 5001, CRM_EX_OK, "stop", "quit[@status=100]"},
        {true, 0, CRM_EX_ERROR, "stop", NULL},
    };

    for_each(c, cases) {
        start_with((struct crmd_settings){.first_life = c->first_life});
        set_option("fence-reaction", c->reaction);
        solo.now_ms = 5000;
        forget();
        notify(.target = "node1", .age_ms = c->age_ms, .exit_status = c->exit_status);
        assert_int_equal(times("*"), c->effect != NULL);
        assert_true(c->effect == NULL || did("%s", c->effect));
    }
}

static void a_fencing_without_a_device_is_not_retried_at_once(void **state)
{
    lose_node3();
    request_fencing();
    fencer_answers(CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
    pass(MINUTE / 3);
    assert_logged("Requesting fencing (reboot) of node node3", "aborted: Stonith failed");
    assert_false(did("pe_calc"));
    assert_state("S_IDLE");
}

/* The others start its services elsewhere now. */
static void a_fenced_node_that_runs_a_service_does_not_join_again(void **state)
{
    for (int runs = 0; runs <= 1; runs++) {
        begin_member();
        if (runs) {
            dc_requests("start", "node1");
        }
        notify(.target = "node1", .age_ms = MINUTE);
        assert_true(did("quit[@status=%d]", runs ? 100 : 75));
    }
}

static void only_the_next_attempt_for_that_target_pauses(void **state)
{
    lose_node3();
    request_fencing();
    fencer_answers(CRM_EX_ERROR, EXEC_ERROR);
    plan("stonith", "node3");
    plan("stonith", "node2");
    decide();
    assert_true(did("fence[@target='node2']"));
    succeed();
    pass(999);
    assert_false(did("fence[@target='node3']"));
    pass(1);
    assert_true(did("fence[@target='node3']"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_fencer_gets_the_times_of_the_graph),
        cmocka_unit_test(only_the_last_node_may_fence_itself),
        cmocka_unit_test(an_incomplete_action_fences_nobody),
        cmocka_unit_test(a_request_that_cannot_be_sent_is_retried_like_a_failed_one),
        cmocka_unit_test(a_failed_fencing_starts_nothing_elsewhere),
        cmocka_unit_test(a_failed_fencing_does_not_imply_that_of_a_guest),
        cmocka_unit_test(a_result_counts_for_its_own_target),
        cmocka_unit_test(a_result_that_outlives_its_transition_fences_nobody),
        cmocka_unit_test(an_election_keeps_a_fencing_that_is_awaited_and_begins_none),
        cmocka_unit_test(a_dc_that_cannot_record_a_fencing_resigns),
        cmocka_unit_test(an_unfenced_node_is_not_taken_for_down),
        cmocka_unit_test(a_fenced_member_is_not_unfenced_while_it_stops),
        cmocka_unit_test(a_node_that_was_never_seen_is_fenced_only_once),
        cmocka_unit_test(a_fenced_remote_node_is_soon_looked_at_again),
        cmocka_unit_test(the_pause_after_giving_up_doubles_until_a_fencing_succeeds),
        cmocka_unit_test(a_remote_node_that_has_connected_since_the_request_is_not_down),
        cmocka_unit_test(a_node_is_assumed_unused_only_if_unseen_and_without_a_device),
        cmocka_unit_test(attempts_are_limited_for_each_target_until_one_succeeds),
        cmocka_unit_test(a_fencing_by_hand_renews_the_attempts),
        cmocka_unit_test(a_new_dc_knows_the_failures_under_the_last),
        cmocka_unit_test(a_lost_fencer_fails_the_fencings_and_nothing_else),
        cmocka_unit_test(a_lost_fencer_confirms_no_fencing_that_was_not_requested),
        cmocka_unit_test(a_lost_fencer_does_not_lift_the_limit_of_attempts),
        cmocka_unit_test(the_fencing_history_is_synchronized_once),
        cmocka_unit_test(a_controller_that_does_not_run_ignores_the_fencer),
        cmocka_unit_test(a_quick_reboot_counts_once_and_the_node_joins_again),
        cmocka_unit_test(a_node_that_is_back_with_its_old_process_id_after_a_reset_joins_again),
        cmocka_unit_test(a_node_that_was_back_for_a_moment_does_not_delay_the_recovery),
        cmocka_unit_test(a_node_whose_history_the_fencing_erases_is_asked_for_it_again),
        cmocka_unit_test(a_join_request_from_before_the_fencing_causes_no_second_one),
        cmocka_unit_test(the_join_does_not_wait_for_a_fenced_node_whose_controller_has_ended),
        cmocka_unit_test(a_late_answer_counts_only_when_the_node_is_lost_for_the_second_time),
        cmocka_unit_test(an_answer_that_did_not_count_does_not_count_after_a_further_loss),
        cmocka_unit_test(the_end_of_an_earlier_request_is_not_taken_for_that_of_the_last),
        cmocka_unit_test(a_deposed_dc_does_not_erase_a_node_that_is_back),
        cmocka_unit_test(only_a_success_for_the_present_life_takes_a_node_down),
        cmocka_unit_test(only_the_fencing_of_another_client_aborts_the_transition),
        cmocka_unit_test(the_request_of_an_earlier_controller_with_the_same_pid_counts),
        cmocka_unit_test(a_former_dc_records_the_fencing_of_a_node_that_only_the_cib_names),
        cmocka_unit_test(a_fencing_is_alerted),
        cmocka_unit_test(only_the_open_fencing_of_another_node_wins_an_election),
        cmocka_unit_test(a_fencing_that_no_dc_records_is_not_lost),
        cmocka_unit_test(a_takeover_does_not_erase_a_node_that_is_back),
        cmocka_unit_test(a_takeover_does_not_bring_a_removed_node_back),
        cmocka_unit_test(an_outage_lasts_until_the_fencing),
        cmocka_unit_test(a_fenced_node_stays_down_unless_it_has_started_since),
        cmocka_unit_test(a_fencing_without_a_device_is_not_retried_at_once),
        cmocka_unit_test(a_fenced_node_that_runs_a_service_does_not_join_again),
        cmocka_unit_test(only_the_next_attempt_for_that_target_pauses),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
