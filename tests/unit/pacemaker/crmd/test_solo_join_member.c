/* The join as a member sees it (controller.md §3.5, §3.6). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define VERSION_QUERY "cib_query[not(@section)]"
#define HISTORY_QUERY "cib_query[contains(@section, '/lrm')]"

static void only_a_node_that_looks_for_a_dc_announces_itself(void **state)
{
    enum { WAITS, HAS_AN_OFFER, VOTES, LEAVES };

    for (int it = WAITS; it <= LEAVES; it++) {
        begin_pending();
        if (it == HAS_AN_OFFER) {
            hear_offer(2, "");
        } else if (it == VOTES) {
            hear_vote(2, 0);
        } else if (it == LEAVES) {
            crmd_shutdown_signal(solo.core);
        }
        expire(CRMD_TIMER_JOIN_QUERY);
        assert_int_equal(did("join_announce[@crm_sys_to='dc']"), it == WAITS || it == LEAVES);
    }
}

static void an_unexpected_welcome_starts_the_join_again(void **state)
{
    begin_member();
    hear_welcome(2, "");
    assert_true(did("join_announce"));
    assert_false(did("join_confirm"));
    assert_null(crmd_dc(solo.core));
}

/* ---- the request ---- */

static void the_dc_learns_the_version_and_abilities_of_a_node(void **state)
{
    begin_pending();
    hear_offer(2, "");
    assert_true(did("join_request[@to='node2'][@join_id=1][@crm_feature_set='%s'][@quorate-follows]"
                    "[@sbd-recorded][not(@vanished)]//generation_tuple[@epoch=%s]",
                    OWN_FEATURE_SET, xml_get(solo.cib, "epoch")));
    assert_false(did(HISTORY_QUERY));
    assert_int_equal(solo.timers[CRMD_TIMER_ELECTION_TRIGGER], 0);
    hear_welcome(2, "");
    assert_true(did("join_confirm[@to='node2'][@join_id=1][@quorate-follows][@keeps-lineage]//lrm[@id=1]"));
    assert_true(did("attribute[@node='node1'][@name='#feature-set'][@value='%s']", OWN_FEATURE_SET));
    assert_state("S_NOT_DC");
}

static void an_offer_without_a_valid_round_makes_no_dc(void **state)
{
    static const struct {
        const char *round;
        bool valid;
    } cases[] = {{"0", true}, {"2147483647", true}, {"-1", false}, {"2147483648", false}, {"x", false}};

    for_each(c, cases) {
        begin_pending();
        hear(2, "join_offer", text("join_id='%s'", c->round), "");
        assert_int_equal(did("join_request[@join_id='%s']", c->round), c->valid);
        assert_int_equal(crmd_dc(solo.core) != NULL, c->valid);
    }
}

static void a_dc_of_an_unknown_generation_is_not_followed(void **state)
{
    static const struct {
        const char *feature_set;
        bool followed;
    } cases[] = {{"3.20.9", true}, {"3.9.0", true},  {"3.21.0", false},
                 {"4.0.0", false}, {"2.0.0", false}, {"3", false}};

    for_each(c, cases) {
        begin_pending();
        hear(2, "join_offer", text("join_id='1' crm_feature_set='%s'", c->feature_set), "");
        assert_int_equal(did("join_request"), c->followed);
        assert_int_equal(did("quit[@status=%d]", CRM_EX_FATAL), !c->followed);
    }
}

static void a_second_dc_is_not_followed(void **state)
{
    begin_pending();
    hold(VERSION_QUERY);
    hear_offer(2, "");
    hear_offer(3, "");
    answer(0);
    hear_welcome(3, "");
    assert_false(did("join_request | join_confirm"));
    assert_string_equal(crmd_dc(solo.core), "node2");
    assert_true(solo.timers[CRMD_TIMER_ELECTION_TRIGGER] > 0);
}

static void a_superseded_offer_is_not_answered(void **state)
{
    begin_pending();
    hold(VERSION_QUERY);
    hear_offer(2, "");
    hear_offer(2, "");
    answer(0);
    assert_int_equal(times("join_request"), 1);
    assert_true(did("join_request[@join_id=2]"));
}

static void the_offer_of_a_deposed_dc_is_not_answered(void **state)
{
    begin_pending();
    hold(VERSION_QUERY);
    hear_offer(2, "");
    hear_vote(3, OWN_CPU_S + 1);
    answer(0);
    assert_false(did("join_request"));
}

static void a_node_that_cannot_read_its_cib_does_not_join(void **state)
{
    for (int with_output = 0; with_output <= 1; with_output++) {
        begin_pending();
        forget();
        hold(VERSION_QUERY);
        hear_offer(2, "");
        crmd_cib_reply(solo.core, xml_int_or(xml_first(solo.effects, "cib_query"), "call", 0),
                       with_output ? -EIO : 0, with_output ? solo.cib : NULL);
        settle();
        assert_false(did("join_request"));
        assert_true(did("quit[@status=%d]", CRM_EX_ERROR));
    }
}

static void a_shutdown_is_reported_until_that_controller_returns(void **state)
{
    begin_member();
    for (unsigned id = 4; id <= 7; id++) {
        node_comes(id);
        if (id != 7) {
            hear(id, "req_shutdown", "", "");
        }
    }
    node_leaves(4);
    node_leaves(5);
    node_comes(5);
    node_vanishes(6); /* before its shutdown has ended */
    node_leaves(7);   /* its controller has crashed */
    hear_offer(2, "");
    assert_true(did("join_request[@left-in-order='4']"));
}

static void only_nodes_that_need_fencing_are_reported_as_vanished(void **state)
{
    begin_pending();
    hear_offer(3, "");
    node_leaves(3);
    hear_vote(2, OWN_CPU_S + 1);
    for (unsigned id = 4; id <= 7; id++) {
        node_comes(id);
    }
    node_vanishes(4);
    node_vanishes(5);
    node_vanishes(6);
    hear_of_fencing((struct crmd_fence_event){.target = "node5"});
    departure_step(peer(7), ON_PROCESS_VANISHED); /* and its corosync is back already */
    peers_set_processes(solo.peers, peer(7), 0);
    hear_offer(2, "");
    assert_true(did("join_request[@vanished='4 6']"));
}

/* ---- a CIB that is too new for the DC ---- */

static void the_feature_set_is_lowered_only_for_an_older_upstream_dc(void **state)
{
    static const struct {
        const char *before, *offer, *after;
        unsigned queries;
    } cases[] = {{"3.19.0", "", "3.16.1", 3},
                 {"3.19.0", AS_QUORATE, "3.19.0", 1},
                 {"3.16.1", "", "3.16.1", 1},
                 {"3.10.0", "", "3.10.0", 1}};

    for_each(c, cases) {
        begin_pending();
        xml_set(solo.cib, "crm_feature_set", c->before);
        hear_offer(2, c->offer);
        assert_int_equal(times("join_request"), 1);
        assert_true(did("join_request//generation_tuple[@crm_feature_set='%s']", c->after));
        assert_true(times(VERSION_QUERY) <= c->queries);
    }
}

static void a_failure_to_lower_it_does_not_block_the_join(void **state)
{
    const char *const steps[] = {text(VERSION_QUERY "[@options=%d]", CIB_SCOPE_LOCAL), "cib_modify[cib]"};

    for_each(step, steps) {
        begin_pending();
        xml_set(solo.cib, "crm_feature_set", "3.19.0");
        hold(*step);
        hear_offer(2, "");
        forget();
        answer(-EIO);
        assert_int_equal(times("join_request"), 1);
        assert_false(did("cib_modify"));
    }
}

/* ---- the DC's answer ---- */

static void a_refused_node_stays_down_unless_the_reason_may_pass(void **state)
{
    static const struct {
        const char *dc;
        int status;
    } cases[] = {
        {"version='3.16.1'", CRM_EX_ERROR}, {"version='3.19.6'", CRM_EX_FATAL}, {AS_QUORATE, CRM_EX_FATAL}};

    for_each(c, cases) {
        begin_pending();
        hear_offer(2, c->dc);
        hear(2, "join_ack_nack", text("join_id='1' join_ack_nack='false' %s", c->dc), "");
        assert_true(did("quit[@status=%d]", c->status));
        assert_false(did("join_confirm"));
    }
}

static void a_node_that_is_not_in_its_own_ring_confirms_nothing(void **state)
{
    create((struct crmd_settings){0});
    settle();
    node_comes(2);
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_false(did("join_confirm"));
    assert_state("S_STOPPING");
}

static void a_deposed_dc_does_not_follow_its_own_welcome(void **state)
{
    begin_elected();
    hold("join_ack_nack");
    complete_join();
    hear_vote(2, OWN_CPU_S + 1);
    answer(0);
    assert_null(crmd_dc(solo.core));
    assert_state("S_PENDING");
}

static void a_dc_that_said_it_would_leave_is_not_fenced(void **state)
{
    enum { NEVER, IN_OFFER, IN_WELCOME };

    for (int said = NEVER; said <= IN_WELCOME; said++) {
        begin_pending();
        hear_offer(2, said == IN_OFFER ? "dc-leaving='true'" : "");
        hear_welcome(2, said == IN_WELCOME ? "dc-leaving='true'" : "");
        node_leaves(2);
        win_election();
        complete_join();
        assert_true(input_has("//node_state[@id=2][@expected='%s']", said == NEVER ? "member" : "down"));
    }
}

static void only_the_first_join_resets_the_node(void **state)
{
    start_with((struct crmd_settings){.node_start_state = "standby"});
    for (int first = 1; first >= 0; first--) {
        forget();
        hear_offer(2, "");
        hear_welcome(2, "");
        assert_int_equal(did("attribute[@name='shutdown'][not(@value)]"), first);
        assert_int_equal(did("cib_modify//nvpair[@name='standby'][@value='on']"), first);
        assert_int_equal(did("refresh"), first);
    }
}

static void the_start_state_changes_the_pair_that_the_node_has(void **state)
{
    static const struct {
        const char *set, *pair;
    } cases[] = {{"nodes-1", "nodes-1-standby"}, {"nodes-1", "p"}, {"s", "nodes-1-standby"}, {"s", "p"}};

    for_each(ids, cases) {
        start_with((struct crmd_settings){.node_start_state = "standby"});
        cib_modify("nodes", text("<node id='1' uname='node1'><instance_attributes id='%s'>"
                                 "<nvpair id='site' name='site' value='a'/>"
                                 "<nvpair id='%s' name='standby' value='off'/></instance_attributes></node>",
                                 ids->set, ids->pair));
        hear_offer(2, "");
        hear_welcome(2, "");
        assert_int_equal(matches(solo.cib, "//nvpair[@name='standby']"), 1);
        assert_true(cib_has("//*[@id='%s']/nvpair[@id='%s'][@value='on']", ids->set, ids->pair));
        assert_true(cib_has("//nvpair[@id='site'][@value='a']"));
        assert_state("S_NOT_DC");
    }
}

static void a_join_does_not_cancel_a_shutdown(void **state)
{
    begin_pending();
    crmd_shutdown_signal(solo.core);
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_true(did("join_confirm"));
    assert_false(did("attribute[@name='shutdown']"));
}

static void a_new_attribute_manager_gets_what_the_old_one_knew(void **state)
{
    begin_pending();
    crmd_attrd_restarted(solo.core);
    assert_false(did("attribute"));

    begin_dc();
    crmd_attrd_restarted(solo.core);
    assert_true(did("attribute[@name='#feature-set']"));
}

/* ---- a new controller on a node that is being stopped ---- */

static void begin_leaving(void)
{
    start_with((struct crmd_settings){.leaving = true});
    cib_modify("status", "<node_state id='1' uname='node1'/>");
    record("start", "node1");
}

static void services_of_the_former_controller_are_not_left_running(void **state)
{
    for (int failures = 0; failures <= 2; failures++) {
        begin_leaving();
        hold(HISTORY_QUERY);
        hear_offer(2, "");
        hold(HISTORY_QUERY "[@host='node2']");
        answer(failures > 0 ? -ENXIO : 0);
        if (failures > 0) {
            assert_false(did("join_request"));
            answer(failures > 1 ? -ENXIO : 0);
        }
        assert_int_equal(times("join_request"), 1);
        assert_false(did("req_shutdown"));
        hear_welcome(2, "");
        assert_int_equal(did("join_confirm//lrm_rsc_op[@operation='start']"), failures < 2);
        assert_true(did("req_shutdown"));
        forget();
        hear_offer(2, "");
        assert_false(did(HISTORY_QUERY));
    }
}

static void without_a_dc_the_former_history_is_not_requested_for_ever(void **state)
{
    begin_leaving();
    hold(HISTORY_QUERY);
    hear_offer(2, "");
    hear_vote(3, OWN_CPU_S + 1);
    answer(-ENXIO);
    assert_int_equal(times(HISTORY_QUERY), 1);
}

static void the_start_state_leaves_a_scheduled_standby_alone(void **state)
{
    start_with((struct crmd_settings){.node_start_state = "online"});
    cib_modify("nodes", "<node id='1' uname='node1'><instance_attributes id='s'><rule id='night'/>"
                        "<nvpair id='p' name='standby' value='on'/></instance_attributes></node>");
    hear_offer(2, "");
    hear_welcome(2, "");
    assert_true(cib_has("//nvpair[@id='p'][@value='on']"));
    assert_true(cib_has("//nvpair[@id='nodes-1-standby'][@value='off']"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_node_that_looks_for_a_dc_announces_itself),
        cmocka_unit_test(an_unexpected_welcome_starts_the_join_again),
        cmocka_unit_test(the_dc_learns_the_version_and_abilities_of_a_node),
        cmocka_unit_test(an_offer_without_a_valid_round_makes_no_dc),
        cmocka_unit_test(a_dc_of_an_unknown_generation_is_not_followed),
        cmocka_unit_test(a_second_dc_is_not_followed),
        cmocka_unit_test(a_superseded_offer_is_not_answered),
        cmocka_unit_test(the_offer_of_a_deposed_dc_is_not_answered),
        cmocka_unit_test(a_node_that_cannot_read_its_cib_does_not_join),
        cmocka_unit_test(a_shutdown_is_reported_until_that_controller_returns),
        cmocka_unit_test(only_nodes_that_need_fencing_are_reported_as_vanished),
        cmocka_unit_test(the_feature_set_is_lowered_only_for_an_older_upstream_dc),
        cmocka_unit_test(a_failure_to_lower_it_does_not_block_the_join),
        cmocka_unit_test(a_refused_node_stays_down_unless_the_reason_may_pass),
        cmocka_unit_test(a_node_that_is_not_in_its_own_ring_confirms_nothing),
        cmocka_unit_test(a_deposed_dc_does_not_follow_its_own_welcome),
        cmocka_unit_test(a_dc_that_said_it_would_leave_is_not_fenced),
        cmocka_unit_test(only_the_first_join_resets_the_node),
        cmocka_unit_test(the_start_state_changes_the_pair_that_the_node_has),
        cmocka_unit_test(a_join_does_not_cancel_a_shutdown),
        cmocka_unit_test(a_new_attribute_manager_gets_what_the_old_one_knew),
        cmocka_unit_test(services_of_the_former_controller_are_not_left_running),
        cmocka_unit_test(without_a_dc_the_former_history_is_not_requested_for_ever),
        cmocka_unit_test(the_start_state_leaves_a_scheduled_standby_alone),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
