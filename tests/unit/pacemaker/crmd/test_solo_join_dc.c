/* The join as the DC sees it (controller.md §3.7, §3.8). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define WELCOME "join_ack_nack[@join_ack_nack='true']"
#define REFUSAL "join_ack_nack[@join_ack_nack='false']"
#define VERSION_QUERY "cib_query[not(@section)]"
#define OLD_CIB "<crm_xml><generation_tuple admin_epoch='0' epoch='1'/></crm_xml>"

enum { OLDER = 1, NEWER = 100 }; /* epochs */

static void hear_request_with(unsigned from, const char *attributes, const char *children)
{
    hear(from, "join_request", text("join_id='%d' %s", solo.round, attributes), children);
}

static void all_request(int epoch_of_node3)
{
    hear_request(2, OLDER);
    hear_request(3, epoch_of_node3);
}

static bool is_expected(unsigned node, const char *as)
{
    return cib_has("//node_state[@id=%u][@expected='%s']", node, as);
}

static void no_step_begins_before_all_nodes_have_done_the_last(void **state)
{
    begin_elected();
    assert_int_equal(times("join_offer[@crm_feature_set='3.16.1'][@dc-leaving='false'][@quorate-follows]"
                           "[@sbd-recorded]"),
                     3);
    hold("cib_sync");
    hear_request(2, OLDER);
    assert_false(did("cib_sync"));
    hear_request(3, OLDER);
    assert_false(did(WELCOME));
    answer(0);
    assert_int_equal(times(WELCOME "[@keeps-claims='true']"), 3);
    assert_true(cib_has("//node[@id=3][@uname='node3']"));
    hear_confirmation(2, "");
    hold("cib_modify[.//lrm]");
    hear_confirmation(3, "");
    assert_state("S_FINALIZE_JOIN");
    forget();
    answer(0);
    assert_int_equal(matches(solo.input, "//node_state[@join='member'][@expected='member']/lrm"), 3);
    assert_false(did("vote | join_offer"));
}

/* ---- offers ---- */

static void a_leaving_dc_says_so_and_remains_a_member(void **state)
{
    begin_pending();
    crmd_shutdown_signal(solo.core);
    win_election();
    complete_join();
    assert_int_equal(times("*[@dc-leaving='true']"), 6);
    assert_true(is_expected(1, "member"));
}

static void an_absent_node_is_expected_if_its_controller_was_lost(void **state)
{
    begin_member();
    node_comes(4);
    node_comes(5);
    node_leaves(4);
    node_vanishes(5);
    peers_set_state(solo.peers, peer(6), PEER_LOST, 0, 0); /* its controller was never met */
    peers_set_state(solo.peers, peer(7), PEER_MEMBER, 0, 0);
    node_leaves(2); /* the DC, which did not say that it would */
    win_election();
    assert_int_equal(times("join_offer"), 2);
    complete_join();
    assert_true(is_expected(4, "down"));
    assert_true(is_expected(5, "member") && is_expected(2, "member"));
    assert_true(cib_has("//node_state[@id=6][not(@expected)]"));
    assert_true(cib_has("//node_state[@id=7][not(@expected)]"));
}

static void a_node_without_a_name_does_not_block_the_join(void **state)
{
    begin_pending();
    peer_t *nameless = peers_get(solo.peers, 4, NULL);

    peers_set_state(solo.peers, nameless, PEER_MEMBER, 0, 0);
    peers_set_processes(solo.peers, nameless, PEER_PROC_CPG);
    win_election();
    complete_join();
    assert_int_equal(times("join_offer"), 3);
    assert_state("S_IDLE");
}

static void a_newcomer_is_compared_with_the_dc_and_disturbs_nobody_else(void **state)
{
    for (unsigned node = 3; node <= 4; node++) {
        begin_dc();
        if (node == 3) {
            hear(node, "join_announce", "", "");
        } else {
            node_comes(node);
        }
        assert_int_equal(times("join_offer"), 2);
        assert_true(did("join_offer[@to='node1']") && did("join_offer[@to='node%u']", node));
        hear_request(node, OLDER);
        assert_int_equal(times(WELCOME), 2);
        hear_confirmation(node, "");
        assert_state("S_IDLE");
    }
}

static void the_dc_gets_no_second_offer_before_it_has_answered(void **state)
{
    begin_dc();
    hold("join_offer");
    hear(2, "join_announce", "", "");
    hear(3, "join_announce", "", "");
    assert_int_equal(times("join_offer[@to='node1']"), 1);
}

static void a_node_that_joins_again_stops_the_transition(void **state)
{
    begin_dc();
    plan("stop", "node2");
    plan("start", "node3", .after = 1);
    decide();
    hear_request(3, OLDER);
    finish(1, OCF_OK);
    assert_false(sent("start"));
}

static void a_lost_node_is_not_awaited(void **state)
{
    for (int steps = 0; steps <= 2; steps++) {
        begin_elected();
        forget();
        hear_request(2, OLDER);
        if (steps >= 1) {
            hear_request(3, OLDER);
        }
        if (steps == 2) {
            hear_confirmation(2, "");
        }
        node_vanishes(3);
        if (steps < 2) {
            hear_confirmation(2, "");
        }
        assert_false(did("join_offer"));
        assert_int_equal(times("cib_sync"), 1);
        assert_state("S_IDLE");
        assert_true(cib_has("//node_state[@id=3][@join='down'][@expected='member']"));
    }
}

static void an_offer_from_an_earlier_term_is_not_awaited(void **state)
{
    begin_elected();
    hear_vote(2, OWN_CPU_S + 1);
    peers_set_processes(solo.peers, peer(3), 0);
    solo.now_ms += 5000;
    win_election();
    complete_join();
    assert_state("S_IDLE");
}

static void a_new_ring_neither_stalls_nor_repeats_the_join(void **state)
{
    begin_elected();
    hear_request(2, OLDER);
    new_ring();
    hear_request(3, OLDER);
    assert_int_equal(times("cib_sync"), 1);
    hear_confirmation(2, "");
    new_ring();
    hear_confirmation(3, "");
    assert_state("S_IDLE");
    new_ring();
    decide();
    assert_false(did("cib_modify"));
}

static void no_cib_is_chosen_before_all_of_a_new_ring_are_asked(void **state)
{
    for (int stale = 0; stale <= 1; stale++) {
        begin_elected();
        hear_request_with(3, "", ""); /* it is refused */
        new_ring();
        forget();
        solo.round -= stale;
        hear_request(2, OLDER);
        assert_true(did("join_offer[@to='node3']"));
        assert_false(did("cib_sync[following-sibling::join_offer] | " WELCOME));
    }
}

static void a_silent_node_is_not_left_out_at_the_timeout(void **state)
{
    begin_elected();
    hear_request(2, OLDER);
    expire(CRMD_TIMER_INTEGRATION);
    assert_false(did("cib_sync"));

    begin_dc();
    hear(1, "join_announce", "", "");
    hold("join_offer");
    hear(3, "join_announce", "", "");
    expire(CRMD_TIMER_INTEGRATION);
    peers_set_processes(solo.peers, peer(3), 0);
    settle();
    assert_state("S_FINALIZE_JOIN");
}

/* ---- requests ---- */

static void a_stranger_takes_no_part(void **state)
{
    begin_elected();
    forget();
    hear(9, "join_announce", "", "");
    hear_request(9, NEWER);
    hear_confirmation(9, "");
    assert_false(did("*"));
}

static void a_lost_node_is_not_asked_for_its_cib(void **state)
{
    begin_elected();
    hear_request(3, NEWER);
    node_vanishes(3);
    forget();
    hear_request(2, OLDER);
    assert_false(did("cib_sync"));
    assert_true(did("vote"));
    take_over();
    assert_state("S_IDLE");
}

static void a_request_of_an_earlier_round_does_not_count(void **state)
{
    begin_elected();
    hear_request(3, NEWER);
    win_election();
    hear_request(2, OLDER);
    hear(3, "join_request", "join_id='1' crm_feature_set='3.16.1'", OLD_CIB);
    assert_false(did("cib_sync"));
    hear_request(3, OLDER);
    assert_true(did("cib_sync[@host='node1']"));
}

static void the_best_cib_of_an_earlier_round_hides_no_other(void **state)
{
    begin_elected();
    hear_request(2, NEWER + 1);
    win_election();
    all_request(NEWER);
    assert_true(did("cib_sync[@host='node3']"));
}

static void an_unfit_node_is_refused_and_the_others_go_on(void **state)
{
    static const struct {
        const char *attributes, *cib;
        bool fit;
    } cases[] = {
        {"crm_feature_set='3.16.0'", OLD_CIB, true},  {"crm_feature_set='3.15.9'", OLD_CIB, false},
        {"crm_feature_set='4.16.1'", OLD_CIB, false}, {"crm_feature_set='3'", OLD_CIB, false},
        {"crm_feature_set='3.16.1'", "", false},      {"", OLD_CIB, false},
    };

    for_each(c, cases) {
        begin_elected();
        hear_request(2, OLDER);
        hear_request_with(3, c->attributes, c->cib);
        assert_int_equal(did(WELCOME "[@to='node3']"), c->fit);
        assert_int_equal(did(REFUSAL "[@to='node3']"), !c->fit);
        hear_confirmation(3, "");
        hear_confirmation(2, "");
        assert_state("S_IDLE");
        assert_true(is_expected(3, c->fit ? "member" : "banned"));
        assert_int_equal(cib_has("//lrm[@id=3]"), c->fit);

        forget();
        new_ring();
        expire(CRMD_TIMER_RECHECK); /* in another ring it gets another chance */
        assert_int_equal(did("join_offer[@to='node3']"), !c->fit);
    }
}

static void a_refused_node_needs_a_new_offer(void **state)
{
    begin_elected();
    hear_request_with(3, "", "");
    hear_request(3, OLDER);
    hear_request(2, OLDER);
    assert_int_equal(times(WELCOME), 2);
}

/* A refusal would keep the node down when it comes back. */
static void a_late_request_of_a_lost_node_is_neither_used_nor_refused(void **state)
{
    begin_elected();
    solo.busy = true;
    hear_request(3, NEWER);
    solo.busy = false;
    node_vanishes(3);
    hear_request(2, OLDER);
    assert_true(did("cib_sync[@host='node1']"));
    assert_false(did("join_ack_nack[@to='node3']"));
}

static void a_node_that_has_asked_to_join_is_fenced_if_it_goes(void **state)
{
    begin_elected();
    hear_request(3, OLDER);
    node_leaves(3);
    assert_true(is_expected(3, "member"));
}

/* The DC has seen the shutdown, or has seen the node vanish. The members' reports come in either order. */
static void a_node_that_a_member_saw_shut_down_is_not_fenced(void **state)
{
    static const struct {
        bool dc_saw_it;
        const char *first, *second;
    } cases[] = {{true, "vanished='4'", "vanished='4'"},
                 {false, "left-in-order='4'", "vanished='4'"},
                 {false, "vanished='4'", "left-in-order='4'"}};

    for_each(c, cases) {
        begin_pending();
        node_comes(4);
        if (c->dc_saw_it) {
            hear(4, "req_shutdown", "", "");
            node_leaves(4);
        } else {
            node_vanishes(4);
        }
        win_election();
        hear_request_with(2, text("crm_feature_set='3.16.1' %s", c->first), OLD_CIB);
        hear_request_with(3, text("crm_feature_set='3.16.1' %s", c->second), OLD_CIB);
        new_ring();
        assert_true(is_expected(4, "down"));
    }
}

static void an_earlier_shutdown_does_not_excuse_what_the_dc_has_seen(void **state)
{
    for (int has_crashed = 0; has_crashed <= 1; has_crashed++) {
        begin_dc();
        if (has_crashed) {
            peers_set_processes(solo.peers, peer(3), 0);
        }
        hear(2, "join_announce", "", "");
        hear_request_with(2, "crm_feature_set='3.16.1' left-in-order='3'", OLD_CIB);
        new_ring();
        assert_true(is_expected(3, "member"));
    }
}

static void a_node_that_another_saw_vanish_is_fenced_but_not_twice(void **state)
{
    static const unsigned left[] = {4, 5, 7, UINT32_MAX - 1, UINT32_MAX};

    begin_pending();
    for_each(id, left) {
        node_comes(*id);
        node_leaves(*id);
    }
    peers_set_state(solo.peers, peer(6), PEER_MEMBER, 0, 0);
    win_election();
    hear_request_with(2, "crm_feature_set='3.16.1' vanished='7'", OLD_CIB);
    hear_of_fencing((struct crmd_fence_event){.target = "node7"});
    /* -2 and 4294967301 are ids of other nodes when cut to 32 bits */
    hear_request_with(3, "crm_feature_set='3.16.1' vanished='x 99 -2 4294967301 4 6 7 4294967295'", OLD_CIB);
    new_ring();
    assert_true(is_expected(4, "member") && is_expected(UINT32_MAX, "member"));
    assert_true(is_expected(5, "down") && is_expected(UINT32_MAX - 1, "down") && is_expected(7, "down"));
    assert_false(is_expected(6, "member"));
}

/* ---- the best CIB ---- */

/* A version has three digits here: admin_epoch, epoch and num_updates. */
static void offer_version(unsigned from, int version)
{
    hear_request_with(
        from, "crm_feature_set='3.16.1'",
        text("<crm_xml><generation_tuple admin_epoch='%d' epoch='%d' num_updates='%d'/></crm_xml>",
             version / 100, version / 10 % 10, version % 10));
}

static void the_newest_cib_wins_and_that_of_the_dc_among_equals(void **state)
{
    static const int versions[] = {199, 219, 221, 222, 223, 230, 300};

    for_each(version, versions) {
        for (unsigned first = 1; first <= 2; first++) {
            begin_pending();
            hold("join_request");
            win_election();
            offer_version(first, first == 1 ? 222 : *version);
            offer_version(3 - first, first == 1 ? *version : 222);
            offer_version(3, 100);
            assert_true(did("cib_sync[@host='%s']", *version > 222 ? "node2" : "node1"));
        }
    }
}

static void a_lone_dc_does_not_overwrite_the_newer_cib_of_a_newcomer(void **state)
{
    begin_dc();
    node_vanishes(2);
    node_vanishes(3);
    node_returns(3);
    hear_request(3, NEWER);
    assert_true(did("cib_sync[@host='node3']"));
}

static void newcomer_seems_newer(void)
{
    begin_dc();
    hear(3, "join_announce", "", "");
    hold(VERSION_QUERY);
    hear_request(3, NEWER);
}

static void the_cib_of_a_newcomer_does_not_erase_the_history_of_members(void **state)
{
    static const struct {
        int epoch_now, rc;
        bool all_join_again;
    } cases[] = {{NEWER, 0, false}, {NEWER - 1, 0, true}, {NEWER, -EIO, true}};

    for_each(c, cases) {
        newcomer_seems_newer();
        xml_set_int(solo.cib, "epoch", c->epoch_now);
        answer(c->rc);
        assert_false(did("cib_sync[@host='node3']"));
        assert_int_equal(did("cib_sync[@host='node1']"), !c->all_join_again);
        assert_int_equal(did("vote"), c->all_join_again);
    }
}

static void lose_election(void)
{
    hear_vote(2, OWN_CPU_S + 1);
}

static void begin_election(void)
{
    hear_vote(2, 0);
}

static void node2_announces(void)
{
    hear(2, "join_announce", "", "");
}

static void reach_the_next_round(void)
{
    win_election();
    all_request(OLDER);
}

static void a_version_that_outlives_its_round_decides_nothing(void **state)
{
    void (*const interruptions[])(void) = {lose_election, node2_announces, reach_the_next_round};

    for_each(interrupt, interruptions) {
        newcomer_seems_newer();
        (*interrupt)();
        forget();
        answer(0);
        assert_false(did("cib_sync | vote"));
    }
}

static void only_the_requested_replacement_of_the_cib_is_no_news(void **state)
{
    static const struct {
        int epoch;
        bool synced, news;
    } cases[] = {{NEWER, false, false}, {NEWER, true, true}, {OLDER, false, true}};

    for_each(c, cases) {
        begin_elected();
        hold("cib_sync");
        all_request(NEWER); /* a round that is given up */
        win_election();
        hold(c->synced ? NULL : "cib_sync");
        all_request(c->epoch);
        forget();
        crmd_cib_replaced(solo.core, -1);
        settle();
        assert_int_equal(did("vote"), c->news);
    }
}

static void a_loss_during_the_sync_does_not_end_the_join(void **state)
{
    begin_elected();
    hold("cib_sync");
    all_request(OLDER);
    peers_set_processes(solo.peers, peer(3), 0);
    settle();
    assert_state("S_FINALIZE_JOIN");
    answer(0);
    assert_int_equal(times(WELCOME), 2);
}

/* The end of its controller is then no surprise, and does not take it out of the join. */
static void begin_to_fence_node3(void)
{
    begin_dc();
    plan("stonith", "node3");
    decide();
}

static void a_node_that_has_lost_its_controller_is_not_welcomed(void **state)
{
    begin_to_fence_node3();
    win_election();
    hold("cib_sync");
    all_request(OLDER);
    peers_set_processes(solo.peers, peer(3), 0);
    answer(0);
    assert_int_equal(times(WELCOME), 2);
    hear_confirmation(2, "");
    assert_string_not_equal(crmd_state_name(solo.core), "S_FINALIZE_JOIN");
    new_ring();
    assert_true(is_expected(3, "pending"));
}

static void a_node_that_has_lost_its_controller_does_not_stay_joined(void **state)
{
    begin_to_fence_node3();
    peers_set_processes(solo.peers, peer(3), 0);
    fencer_answers(CRM_EX_ERROR, EXEC_DONE);
    assert_true(did("vote"));
}

/* ---- the sync ---- */

static void sync_ends(int rc)
{
    hold("cib_sync");
    all_request(NEWER);
    forget();
    answer(rc);
}

static void a_failing_sync_welcomes_nobody_and_backs_off(void **state)
{
    static const unsigned pauses_s[] = {0, 0, 1, 2, 4, 8, 16, 30, 30};

    begin_elected();
    for_each(pause_s, pauses_s) {
        sync_ends(-ETIME);
        assert_false(did("join_ack_nack"));
        assert_int_equal(solo.timers[CRMD_TIMER_JOIN_RETRY], *pause_s * 1000);
        if (*pause_s > 0) {
            assert_false(did("join_offer"));
            expire(CRMD_TIMER_JOIN_RETRY);
        }
        assert_int_equal(times("join_offer"), 3);
    }
    sync_ends(0);
    assert_int_equal(times(WELCOME), 3);
    hear_vote(2, 0);
    win_election();
    sync_ends(-ETIME);
    assert_int_equal(times("join_offer"), 3);
}

static void begin_pause(void)
{
    begin_elected();
    while (solo.timers[CRMD_TIMER_JOIN_RETRY] == 0) {
        assert_true(solo.round < 5);
        sync_ends(-ETIME);
    }
}

static void the_end_of_a_pause_wins_no_election(void **state)
{
    void (*const interruptions[])(void) = {begin_election, lose_election, node2_announces};

    for_each(interrupt, interruptions) {
        begin_pause();
        (*interrupt)();
        forget();
        expire(CRMD_TIMER_JOIN_RETRY);
        assert_int_equal(times("join_offer"), *interrupt == node2_announces ? 3 : 0);
    }
}

static void a_pause_does_not_outlive_its_reason(void **state)
{
    begin_pause();
    win_election();
    assert_int_equal(solo.timers[CRMD_TIMER_JOIN_RETRY], 0);

    begin_pause();
    node2_announces();
    hear_request(2, OLDER);
    assert_true(did(WELCOME));
    assert_int_equal(solo.timers[CRMD_TIMER_JOIN_RETRY], 0);
}

static void a_sync_that_fails_after_new_offers_begins_a_new_round_at_once(void **state)
{
    begin_pause();
    expire(CRMD_TIMER_JOIN_RETRY);
    hold("cib_sync");
    all_request(NEWER);
    node2_announces();
    forget();
    hold("join_offer");
    answer(-ETIME);
    assert_int_equal(times("join_offer"), 3);
    assert_null(crmd_dc(solo.core));
}

static void a_node_with_an_unusable_cib_does_not_block_the_cluster(void **state)
{
    static const int errors[] = {-PCMK_ERR_SCHEMA_VALIDATION, -EPROTONOSUPPORT, -PCMK_ERR_OLD_DATA};

    for_each(rc, errors) {
        begin_elected();
        sync_ends(*rc);
        all_request(NEWER);
        assert_int_equal(did(REFUSAL "[@to='node3']"), *rc != -PCMK_ERR_OLD_DATA);
    }
}

/* The best CIB has a feature set that the nodes cannot take. The DC needs these calls to spread it. */
static const char *const lowering[] = {"cib_sync[@host='node3']", VERSION_QUERY, "cib_modify[cib]",
                                       "cib_sync[@host='node1']"};

static void lower_feature_set_until(const char *step)
{
    begin_elected();
    hear_request(2, OLDER);
    xml_set(solo.cib, "crm_feature_set", "3.19.0");
    hold(step);
    offer_version(3, 100);
    assert_false(did(WELCOME));
}

static void nobody_is_welcomed_before_all_can_take_the_cib(void **state)
{
    for_each(step, lowering) {
        lower_feature_set_until(*step);
        answer(0);
        assert_true(cib_has("/cib[@crm_feature_set='3.16.1']"));
        assert_int_equal(times(WELCOME), 3);

        lower_feature_set_until(*step);
        forget();
        answer(-EIO);
        assert_false(did(WELCOME " | cib_sync | cib_modify[cib]"));
        assert_true(g_str_has_prefix(*step, "cib_sync") ? did("join_offer") : did("quit"));

        lower_feature_set_until(*step);
        begin_election();
        forget();
        answer(0);
        assert_false(did(WELCOME " | cib_sync | cib_modify[cib]"));
    }
}

static void a_cib_that_all_can_take_is_sent_once(void **state)
{
    begin_elected();
    hear_request(2, OLDER);
    offer_version(3, 100);
    assert_int_equal(times("cib_sync"), 1);
    assert_int_equal(times(WELCOME), 3);
}

/* ---- confirmations ---- */

static void a_confirmation_out_of_turn_stores_no_history(void **state)
{
    static const char history[] = "<crm_xml><node_state id='3'><lrm id='3'/></node_state></crm_xml>";

    for (int wrong_round = 0; wrong_round <= 1; wrong_round++) {
        begin_elected();
        hear_confirmation(3, "");
        all_request(OLDER);
        hear(3, "join_confirm", wrong_round ? "join_id='7'" : "", history);
        hear_confirmation(2, "");
        assert_false(cib_has("//lrm[@id=3]"));
        assert_state(wrong_round ? "S_IDLE" : "S_FINALIZE_JOIN");
        assert_false(cib_has("//node_state[@id=3][@join='member']"));
    }
}

static void the_dc_waits_for_its_own_confirmation_and_stores_its_present_history(void **state)
{
    begin_elected();
    hold("join_confirm");
    complete_join();
    assert_state("S_FINALIZE_JOIN");
    hear(1, "join_confirm", "join_id='1'",
         text("<crm_xml>%s</crm_xml>", history_text((struct op){.task = "start", .node = "node1"})));
    assert_true(input_has("//lrm[@id=1][not(.//lrm_rsc_op)]"));
}

static void a_renamed_node_loses_the_history_of_its_old_name(void **state)
{
    static const char *const locks[] = {"false", "true"};

    for_each(lock, locks) {
        begin_dc();
        set_option("shutdown-lock", *lock);
        record("monitor", "node2", .rc = 7, .target_rc = 7);
        record("monitor", "node3", .rc = 7, .target_rc = 7);
        node_leaves(3);
        node_returns(3);
        cib_modify("status", "<node_state id='3' uname='former'/>");
        assert_true(cib_has("//node_state[@uname='former']//lrm_rsc_op"));
        join_node(3);
        assert_true(input_has("//node_state[@id=3][@uname='node3'][not(.//lrm_resource)]"));
        assert_true(input_has("//node_state[@id=2]//lrm_rsc_op"));
    }
}

static void a_confirmation_without_a_history_does_not_stall_the_join(void **state)
{
    begin_elected();
    all_request(OLDER);
    hear_confirmation(2, "");
    hear(3, "join_confirm", "join_id='1'", "<crm_xml><other/></crm_xml>");
    assert_state("S_IDLE");
    assert_false(cib_has("//other"));
}

static void a_join_replaces_the_history_but_keeps_shutdown_locks(void **state)
{
    for (int locks = 0; locks <= 1; locks++) {
        begin_dc();
        set_option("shutdown-lock", locks ? "true" : "false");
        record("stop", "node3", .agent = "shutdown-lock='5'");
        win_election();
        complete_join();
        assert_false(cib_has("//lrm_rsc_op"));
        assert_int_equal(cib_has("//lrm_resource[@shutdown-lock]"), locks);
    }
}

static void nothing_is_scheduled_without_the_history_of_a_node(void **state)
{
    begin_elected();
    hold("cib_modify[.//lrm[@id=3]]");
    complete_join();
    answer(-EIO);
    assert_true(did("quit[@status=%d]", CRM_EX_ERROR));
    assert_false(did("pe_calc"));
}

static void a_newcomer_learns_where_remote_nodes_are_connected(void **state)
{
    begin_dc();
    add_remote_node();
    node_comes(4);
    hear_request(4, OLDER);
    assert_true(did(WELCOME "[@to='node4']//node[@id='far'][@connection_host='node2']"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_step_begins_before_all_nodes_have_done_the_last),
        cmocka_unit_test(a_leaving_dc_says_so_and_remains_a_member),
        cmocka_unit_test(an_absent_node_is_expected_if_its_controller_was_lost),
        cmocka_unit_test(a_node_without_a_name_does_not_block_the_join),
        cmocka_unit_test(a_newcomer_is_compared_with_the_dc_and_disturbs_nobody_else),
        cmocka_unit_test(the_dc_gets_no_second_offer_before_it_has_answered),
        cmocka_unit_test(a_node_that_joins_again_stops_the_transition),
        cmocka_unit_test(a_lost_node_is_not_awaited),
        cmocka_unit_test(an_offer_from_an_earlier_term_is_not_awaited),
        cmocka_unit_test(a_new_ring_neither_stalls_nor_repeats_the_join),
        cmocka_unit_test(a_lost_node_is_not_asked_for_its_cib),
        cmocka_unit_test(no_cib_is_chosen_before_all_of_a_new_ring_are_asked),
        cmocka_unit_test(a_silent_node_is_not_left_out_at_the_timeout),
        cmocka_unit_test(a_stranger_takes_no_part),
        cmocka_unit_test(a_request_of_an_earlier_round_does_not_count),
        cmocka_unit_test(the_best_cib_of_an_earlier_round_hides_no_other),
        cmocka_unit_test(an_unfit_node_is_refused_and_the_others_go_on),
        cmocka_unit_test(a_refused_node_needs_a_new_offer),
        cmocka_unit_test(a_late_request_of_a_lost_node_is_neither_used_nor_refused),
        cmocka_unit_test(a_node_that_has_asked_to_join_is_fenced_if_it_goes),
        cmocka_unit_test(a_node_that_a_member_saw_shut_down_is_not_fenced),
        cmocka_unit_test(an_earlier_shutdown_does_not_excuse_what_the_dc_has_seen),
        cmocka_unit_test(a_node_that_another_saw_vanish_is_fenced_but_not_twice),
        cmocka_unit_test(the_newest_cib_wins_and_that_of_the_dc_among_equals),
        cmocka_unit_test(a_lone_dc_does_not_overwrite_the_newer_cib_of_a_newcomer),
        cmocka_unit_test(the_cib_of_a_newcomer_does_not_erase_the_history_of_members),
        cmocka_unit_test(a_version_that_outlives_its_round_decides_nothing),
        cmocka_unit_test(only_the_requested_replacement_of_the_cib_is_no_news),
        cmocka_unit_test(a_loss_during_the_sync_does_not_end_the_join),
        cmocka_unit_test(a_node_that_has_lost_its_controller_is_not_welcomed),
        cmocka_unit_test(a_node_that_has_lost_its_controller_does_not_stay_joined),
        cmocka_unit_test(a_failing_sync_welcomes_nobody_and_backs_off),
        cmocka_unit_test(the_end_of_a_pause_wins_no_election),
        cmocka_unit_test(a_pause_does_not_outlive_its_reason),
        cmocka_unit_test(a_sync_that_fails_after_new_offers_begins_a_new_round_at_once),
        cmocka_unit_test(a_node_with_an_unusable_cib_does_not_block_the_cluster),
        cmocka_unit_test(nobody_is_welcomed_before_all_can_take_the_cib),
        cmocka_unit_test(a_cib_that_all_can_take_is_sent_once),
        cmocka_unit_test(a_confirmation_out_of_turn_stores_no_history),
        cmocka_unit_test(the_dc_waits_for_its_own_confirmation_and_stores_its_present_history),
        cmocka_unit_test(a_renamed_node_loses_the_history_of_its_old_name),
        cmocka_unit_test(a_confirmation_without_a_history_does_not_stall_the_join),
        cmocka_unit_test(a_join_replaces_the_history_but_keeps_shutdown_locks),
        cmocka_unit_test(nothing_is_scheduled_without_the_history_of_a_node),
        cmocka_unit_test(a_newcomer_learns_where_remote_nodes_are_connected),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
