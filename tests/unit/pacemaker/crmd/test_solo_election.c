/* When a controller votes, and what it does when it has won or lost (controller.md §3.3). */
#include "tests/unit/pacemaker/crmd/solo.h"

enum { WORSE = OWN_CPU_S - 1, BETTER = OWN_CPU_S + 1 };

static void concedes(unsigned node)
{
    hear(node, "no-vote", "election-owner='1' election-id='1'", "");
}

static void nobody_leads_before_all_have_answered(void **state)
{
    begin_pending();
    hear_vote(2, WORSE);
    assert_true(did("vote[not(@to)][@election-age-sec=%d]", OWN_CPU_S));
    concedes(2);
    assert_false(crmd_is_dc(solo.core));
    concedes(3);
    assert_true(crmd_is_dc(solo.core));
    assert_int_equal(solo.timers[CRMD_TIMER_ELECTION], 0);
}

static void the_answer_of_a_lost_node_does_not_replace_a_missing_one(void **state)
{
    begin_pending();
    hear_vote(2, WORSE);
    concedes(2);
    node_vanishes(2);
    assert_false(crmd_is_dc(solo.core));
    node_vanishes(3);
    assert_true(crmd_is_dc(solo.core));
}

static void a_new_candidate_voids_the_answers_so_far(void **state)
{
    begin_pending();
    hear_vote(2, WORSE);
    concedes(2);
    solo.busy = true;
    hear_vote(2, WORSE);
    solo.busy = false;
    node_vanishes(3);
    assert_state("S_ELECTION");
    assert_int_equal(times("vote"), 2);
}

static void a_silent_node_is_awaited_for_the_election_timeout(void **state)
{
    begin_pending();
    set_option("election-timeout", "7s");
    hear_vote(2, WORSE);
    assert_int_equal(solo.timers[CRMD_TIMER_ELECTION], 7000);
    expire(CRMD_TIMER_ELECTION);
    assert_true(crmd_is_dc(solo.core));
}

static void no_timer_outlives_its_election(void **state)
{
    for (int fails = 0; fails <= 1; fails++) {
        begin_pending();
        hear_vote(2, WORSE);
        if (fails) {
            crmd_cib_lost(solo.core);
            settle();
        } else {
            hear_vote(3, BETTER);
        }
        assert_int_equal(solo.timers[CRMD_TIMER_ELECTION], 0);
    }
}

static void accept_an_offer(void)
{
    begin_pending();
    hear_offer(2, "");
}

static void the_loser_neither_leads_nor_follows_its_former_dc(void **state)
{
    void (*const beginnings[])(void) = {accept_an_offer, begin_member, begin_elected, begin_dc};

    for_each(begin, beginnings) {
        (*begin)();
        bool was_dc = crmd_is_dc(solo.core);

        forget();
        hear_vote(3, BETTER);
        assert_state("S_PENDING");
        assert_false(crmd_is_dc(solo.core));
        assert_null(crmd_dc(solo.core));
        assert_true(did("no-vote[@to='node3']"));
        assert_false(did("vote"));
        assert_true(was_dc ? did("cib_slave") : solo.timers[CRMD_TIMER_ELECTION_TRIGGER] > 0);
    }
}

static void a_starting_node_never_wins(void **state)
{
    create((struct crmd_settings){0});
    hold("cib_query[contains(@section, 'crm_config')]");
    hear_vote(2, WORSE);
    assert_false(did("no-vote")); /* it has no membership yet */
    node_comes(1);
    node_comes(2);
    hear_vote(2, WORSE);
    new_ring(); /* while it waits for the CIB, each event lets it handle one input */
    assert_true(did("no-vote[@to='node2']"));
    assert_state("S_STARTING");
}

static void events_before_the_cluster_connection_do_not_crash(void **state)
{
    create((struct crmd_settings){0});
    solo.cluster_rc = -ENOTCONN;
    solo.busy = true;
    node_comes(2);
    hear(2, "hello", "", "");
    hear_vote(2, WORSE);
    node_leaves(2);
    solo.busy = false;
    settle();
    assert_true(did("quit[@status=%d]", CRM_EX_ERROR));
}

static void a_failing_dc_does_not_stand_again(void **state)
{
    begin_dc();
    crmd_cib_lost(solo.core);
    settle();
    assert_true(did("quit"));
    assert_false(did("vote"));
}

static void waiting_votes_cause_no_storm(void **state)
{
    begin_member();
    solo.busy = true;
    hear_vote(2, WORSE);
    solo.busy = false;
    hear_vote(3, WORSE);
    assert_int_equal(times("vote"), 1);
}

static void a_loser_keeps_quiet_for_two_seconds_or_until_its_dc_is_lost(void **state)
{
    static const struct {
        unsigned ms, lost;
        bool concedes;
    } cases[] = {{2000, 4, true}, {3000, 4, false}, {0, 2, false}};

    for_each(c, cases) {
        begin_pending();
        node_comes(4);
        hear_vote(2, BETTER);
        hear_offer(2, "");
        solo.now_ms += c->ms;
        node_vanishes(c->lost);
        hear_vote(3, WORSE);
        assert_int_equal(did("no-vote[@to='node3']"), c->concedes);
    }
}

static void a_newer_upstream_dc_is_displaced_only_on_request(void **state)
{
    for (int leads = 0; leads <= 1; leads++) {
        start_with((struct crmd_settings){.lead_newer = leads});
        hear(2, "hello", "version='3.19.6'", "");
        expire(CRMD_TIMER_ELECTION_TRIGGER);
        assert_true(did("vote[@version='%s']", leads ? "3.16.1" : "3.19.6"));
    }
}

/* ---- the takeover ---- */

static void the_winner_describes_the_cluster_and_never_renames_it(void **state)
{
    static const struct {
        const char *configured, *of_corosync, *name;
        bool watchdog;
    } cases[] = {{NULL, "ring", "ring", true},
                 {"own", "ring", "own", false},
                 {NULL, "", NULL, false},
                 {NULL, NULL, NULL, false}};

    for_each(c, cases) {
        begin_pending();
        solo.cluster_name = c->of_corosync;
        solo.watchdog = c->watchdog;
        if (c->configured != NULL) {
            set_option("cluster-name", c->configured);
        }
        win_election();
        assert_true(did("cib_master"));
        assert_true(cib_has("//nvpair[@name='have-watchdog'][@value='%s']", c->watchdog ? "true" : "false"));
        assert_true(cib_has("//nvpair[@name='cluster-infrastructure'][@value='corosync']"));
        assert_true(cib_has("//nvpair[@name='dc-version'][@value='2.1.5-test']"));
        assert_int_equal(cib_has("//nvpair[@name='cluster-name']"), c->name != NULL);
        assert_false(cib_has("//nvpair[@name='cluster-name'][@value!='%s']", text_or(c->name, "")));
    }
}

static void attributes_of_a_lost_node_do_not_outlive_the_takeover(void **state)
{
    begin_pending();
    node_vanishes(3);
    cib_modify("status", "<node_state id='3'><transient_attributes id='3'/></node_state>");
    win_election();
    assert_false(cib_has("//transient_attributes"));
}

static void date_rules_of_options_are_in_local_time(void **state)
{
    for (int hours_east = 0; hours_east <= 1; hours_east++) {
        begin_pending();
        solo.utc_offset = hours_east * 3600;
        cib_modify("crm_config",
                   "<cluster_property_set id='night'><rule id='r' score='1'>"
                   "<date_expression id='e' operation='date_spec'><date_spec id='d' hours='23'/>"
                   "</date_expression></rule><nvpair id='n' name='election-timeout' value='7s'/>"
                   "</cluster_property_set>");
        hear_vote(2, WORSE);
        assert_int_equal(solo.timers[CRMD_TIMER_ELECTION], hours_east ? 7000 : 120000);
    }
}

/* ---- an election before dc-deadtime has passed ---- */

/* A set of nodes has bit 0 for node1. */
static void configure_and_announce(unsigned configured, unsigned announced)
{
    for (unsigned id = 1; id <= 3; id++) {
        peer(id)->configured = (configured >> (id - 1)) & 1;
    }
    for (unsigned id = 1; id <= 3; id++) {
        if ((announced >> (id - 1)) & 1) {
            hear(id, "join_announce", "", "");
        }
    }
}

static void it_waits_until_every_configured_node_has_announced_itself(void **state)
{
    static const unsigned node_lists[] = {0, 1, 3, 7};

    for_each(configured, node_lists) {
        for (unsigned announced = 0; announced <= 7; announced++) {
            begin_pending();
            configure_and_announce(*configured, announced);
            assert_int_equal(times("vote"), *configured != 0 && (*configured & ~announced) == 0);
        }
    }
}

static void a_cluster_that_has_had_a_dc_waits_for_dc_deadtime(void **state)
{
    begin_pending();
    set_option("dc-version", "2.1.5");
    configure_and_announce(7, 7);
    assert_false(did("vote"));
    pass(25000);
    assert_true(did("vote"));
}

static void a_node_outside_the_ring_is_awaited(void **state)
{
    begin_pending();
    peer(4)->configured = true;
    hear(4, "join_announce", "", "");
    configure_and_announce(7, 7);
    assert_false(did("vote"));
    node_comes(4);
    assert_true(did("vote"));
}

static void a_node_without_a_name_is_awaited(void **state)
{
    begin_pending();
    hear(4, "join_announce", "", "");
    peer_t *nameless = peers_get(solo.peers, 4, NULL);

    nameless->configured = true;
    peers_set_state(solo.peers, nameless, PEER_MEMBER, 0, 0);
    peers_set_processes(solo.peers, nameless, PEER_PROC_CPG);
    configure_and_announce(7, 7);
    node_comes(4); /* what was heard under an unknown name does not count either */
    configure_and_announce(7, 7);
    assert_false(did("vote"));
}

static void a_node_that_leaves_or_votes_calls_no_election(void **state)
{
    begin_pending();
    crmd_shutdown_signal(solo.core);
    configure_and_announce(7, 7);
    assert_false(did("vote"));

    begin_pending();
    hear_vote(2, WORSE);
    configure_and_announce(7, 7);
    assert_int_equal(times("vote"), 1);
}

static void old_announcements_call_no_election(void **state)
{
    void (*const beginnings[])(void) = {begin_pending, accept_an_offer};

    for_each(begin, beginnings) {
        (*begin)();
        configure_and_announce(7, 7);
        hear_vote(3, BETTER);
        forget();
        configure_and_announce(7, 1);
        assert_false(did("vote"));
    }
}

static void a_winner_without_a_scheduler_gives_up(void **state)
{
    static const int errors[] = {-ETIME, -ECONNREFUSED};

    for_each(error, errors) {
        begin_pending();
        solo.scheduler_rc = *error;
        hear_vote(2, 0);
        expire(CRMD_TIMER_ELECTION);
        pass(2 * MINUTE + 5000);
        assert_true(did("quit[@status=100]"));
    }
}

static void the_winner_waits_for_a_slow_scheduler(void **state)
{
    begin_pending();
    solo.scheduler_rc = -ETIME;
    hear_vote(2, 0);
    expire(CRMD_TIMER_ELECTION);
    for (int attempt = 0; attempt < 3; attempt++) {
        solo.now_ms += 39000;
        expire(CRMD_TIMER_WAIT);
        assert_false(did("join_offer"));
    }
    solo.scheduler_rc = 0;
    expire(CRMD_TIMER_WAIT);
    complete_join();
    assert_state("S_IDLE");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nobody_leads_before_all_have_answered),
        cmocka_unit_test(the_answer_of_a_lost_node_does_not_replace_a_missing_one),
        cmocka_unit_test(a_new_candidate_voids_the_answers_so_far),
        cmocka_unit_test(a_silent_node_is_awaited_for_the_election_timeout),
        cmocka_unit_test(no_timer_outlives_its_election),
        cmocka_unit_test(the_loser_neither_leads_nor_follows_its_former_dc),
        cmocka_unit_test(a_starting_node_never_wins),
        cmocka_unit_test(events_before_the_cluster_connection_do_not_crash),
        cmocka_unit_test(a_failing_dc_does_not_stand_again),
        cmocka_unit_test(waiting_votes_cause_no_storm),
        cmocka_unit_test(a_loser_keeps_quiet_for_two_seconds_or_until_its_dc_is_lost),
        cmocka_unit_test(a_newer_upstream_dc_is_displaced_only_on_request),
        cmocka_unit_test(the_winner_describes_the_cluster_and_never_renames_it),
        cmocka_unit_test(attributes_of_a_lost_node_do_not_outlive_the_takeover),
        cmocka_unit_test(date_rules_of_options_are_in_local_time),
        cmocka_unit_test(it_waits_until_every_configured_node_has_announced_itself),
        cmocka_unit_test(a_cluster_that_has_had_a_dc_waits_for_dc_deadtime),
        cmocka_unit_test(a_node_outside_the_ring_is_awaited),
        cmocka_unit_test(a_node_without_a_name_is_awaited),
        cmocka_unit_test(a_node_that_leaves_or_votes_calls_no_election),
        cmocka_unit_test(a_winner_without_a_scheduler_gives_up),
        cmocka_unit_test(the_winner_waits_for_a_slow_scheduler),
        cmocka_unit_test(old_announcements_call_no_election),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
