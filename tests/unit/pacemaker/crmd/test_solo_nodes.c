/* What the DC records of nodes that start, are lost and return. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define NODE3 "//node_state[@id=3]"
#define NODE4 "//node_state[@id=4]"

static void begin_alone(void)
{
    create((struct crmd_settings){0});
    settle();
    node_comes(1);
    pass(MINUTE);
}

static void a_node_starts_alone(void **state)
{
    begin_alone();
    assert_logged("S_STARTING -> S_PENDING | input=I_PENDING", "S_PENDING -> S_ELECTION | input=I_DC_TIMEOUT",
                  "S_ELECTION -> S_INTEGRATION | input=I_ELECTION_DC",
                  "S_INTEGRATION -> S_FINALIZE_JOIN | input=I_INTEGRATED",
                  "Finalizing join-1 for 1 nodes (using our CIB)",
                  "S_FINALIZE_JOIN -> S_POLICY_ENGINE | input=I_FINALIZED");
    assert_state("S_IDLE");
    assert_true(cib_has("/cib[@dc-uuid=1][@have-quorum=1]//node_state[@join='member'][@crmd='online']"));
    assert_true(did("attribute[@name='#feature-set'][@value='%s']", OWN_FEATURE_SET));
}

static void the_announcement_of_a_lost_node_does_not_shorten_dc_deadtime(void **state)
{
    begin_pending();
    for (unsigned id = 1; id <= 3; id++) {
        peer(id)->configured = true;
    }
    hear(2, "join_announce", "", "");
    pass(17000);
    node_vanishes(2);
    hear(3, "join_announce", "", "");
    pass(1500);
    assert_false(did("vote"));
    pass(10000);
    assert_true(did("vote"));
}

static void another_dc_that_was_only_met_has_not_left_in_good_order(void **state)
{
    begin_alone();
    node_comes(3);
    hear(3, "noop", "crm_sys_from='dc'", "");
    assert_state("S_ELECTION");
    node_vanishes(3);
    pass(MINUTE);
    assert_true(input_has(NODE3 "[@expected='member']"));
}

/* The attribute manager writes a node's id, and the first DC its name. */
static void attributes_of_a_node_without_a_name_are_erased(void **state)
{
    begin_pending();
    cib_modify("status", "<node_state id='3'><transient_attributes id='3'/></node_state>");
    node_vanishes(3);
    assert_true(cib_has(NODE3 "[not(transient_attributes)]"));
}

/* All controllers ended, and one did not come back: the new DC never saw it, but the CIB has it online. */
static void a_node_lost_without_a_dc_is_offline(void **state)
{
    begin_pending();
    peer(4)->configured = true;
    cib_modify("nodes", "<node id='4' uname='node4'/>");
    cib_modify("status", "<node_state id='4' uname='node4' in_ccm='true' crmd='online' expected='member'/>");
    take_over();
    assert_true(cib_has("//node_state[@id=4][@in_ccm='false'][@crmd='offline'][@expected='member']"));
    assert_true(cib_has(NODE3 "[@in_ccm='true']"));
}

static void corosync_is(peer_t *node, enum peer_state state)
{
    peers_set_state(solo.peers, node, state, 0, WALL_START);
    new_ring();
}

static void corosync_comes_and_goes(unsigned id)
{
    corosync_is(peer(id), PEER_MEMBER);
    corosync_is(peer(id), PEER_LOST);
}

static void the_cib_says_what_to_expect_of_a_node_whose_controller_was_never_met(void **state)
{
    static const char *const stored[] = {"down", "member", ""};
    static void (*const beginnings[])(void) = {begin_pending, begin_member, begin_dc};

    for_each(begin, beginnings) {
        for_each(expected, stored) {
            (*begin)();
            cib_modify("status", text("<node_state id='4' uname='node4' in_ccm='true' %s/>",
                                      **expected ? text("expected='%s'", *expected) : ""));
            corosync_comes_and_goes(4);
            take_over();
            assert_true(input_has(NODE4 "[@in_ccm='false'][string(@expected)='%s']", *expected));
        }
    }
}

/* Its controller may have run services all along. Without a state, startup fencing applies. */
static void a_node_that_is_lost_before_the_first_join_counts_as_never_seen(void **state)
{
    begin_pending();
    corosync_comes_and_goes(4);
    take_over();
    assert_true(input_has("//nodes/node[@id=4]"));
    assert_false(input_has(NODE4));
    hear_of_fencing((struct crmd_fence_event){.target = "node4"});
    assert_true(cib_has(NODE4 "[@in_ccm='false'][@expected='down']"));
}

static void one_of_two_nodes_does_not_trust_the_cib_before_its_first_join(void **state)
{
    create((struct crmd_settings){0});
    settle();
    node_comes(1);
    cib_modify("status", "<node_state id='4' uname='node4' in_ccm='true' expected='down'/>");
    corosync_comes_and_goes(4);
    pass(MINUTE);
    assert_true(input_has(NODE4 "[@expected='member']"));
}

static void a_loss_counts_against_a_node_only_until_it_is_fenced(void **state)
{
    for (int fenced = 0; fenced <= 1; fenced++) {
        begin_member();
        node_vanishes(3);
        if (fenced) {
            hear_of_fencing((struct crmd_fence_event){.target = "node3"});
        }
        corosync_comes_and_goes(3);
        take_over();
        assert_true(input_has(NODE3 "[@expected='%s']", fenced ? "down" : "member"));
    }
}

static void a_merge_counts_against_a_node_only_until_its_controller_has_left(void **state)
{
    begin_member();
    peer(3)->joined_by_merge = true;
    hear(3, "req_shutdown", "", "");
    node_leaves(3);
    corosync_is(peer(3), PEER_MEMBER);
    take_over();
    corosync_is(peer(3), PEER_LOST);
    assert_true(cib_has(NODE3 "[@in_ccm='false'][not(@expected='member')]"));
}

static void a_member_without_a_name_has_that_of_the_nodes_section(void **state)
{
    begin_pending();
    cib_modify("nodes", "<node id='4' uname='node4'/>");
    corosync_is(peers_get(solo.peers, 4, NULL), PEER_MEMBER);
    corosync_is(peers_get(solo.peers, 5, NULL), PEER_MEMBER);
    take_over();
    assert_true(input_has(NODE4 "[@uname='node4'][@in_ccm='true'][@crmd='offline'][not(@expected)]"));
    assert_true(cib_has(NODE4 "[@in_ccm='true']"));
    assert_false(cib_has("//node_state[@id=5]"));
    decide();
    assert_false(did("cib_modify" NODE4));
    corosync_is(peers_get(solo.peers, 4, NULL), PEER_LOST);
    assert_true(cib_has(NODE4 "[@in_ccm='false'][not(@expected)]"));
}

/* The partition with quorum may have fenced it meanwhile. */
static void a_node_that_comes_to_a_partition_without_quorum_is_marked(void **state)
{
    begin_dc();
    solo.lacks_quorum = true;
    node_vanishes(2);
    node_vanishes(3);
    node_comes(3);
    join_node(3);
    assert_true(input_has(NODE3 "[@never-quorate='true']"));
    assert_false(input_has("//node_state[@id=1][@never-quorate]"));
    solo.lacks_quorum = false;
    node_comes(2);
    join_node(2);
    assert_false(input_has("//@never-quorate"));
}

/* A fence handler of DRBD waits for the fencing only if it finds join and expected like this. */
static void a_lost_node_is_down_at_once_but_expected(void **state)
{
    begin_dc();
    node_vanishes(3);
    assert_true(input_has(NODE3 "[@in_ccm='false'][@join='down'][@expected='member']"));
}

static void controller_of_node3_ends(bool by_reboot)
{
    begin_dc();
    departure_step(peer(3), by_reboot ? ON_PROCESS_VANISHED : ON_PROCESS_EXITED);
    peers_set_processes(solo.peers, peer(3), 0);
    new_ring();
}

/* The scheduler fences a member of the ring that has no controller. */
static void the_dc_waits_a_moment_for_a_new_controller(void **state)
{
    for (int rebooted = 0; rebooted <= 1; rebooted++) {
        controller_of_node3_ends(rebooted);
        pass(rebooted ? 2500 : 1500);
        assert_false(did("pe_calc"));
        node_returns(3);
        join_node(3);
        pass(1000);
        assert_true(did("pe_calc") && input_has(NODE3 "[@crmd='online'][@join='member']"));

        controller_of_node3_ends(rebooted);
        pass(3500);
        assert_true(input_has(NODE3 "[@crmd='offline']"));
    }
}

/* ---- the time of a recovery ---- */

static void start_takes_seconds(unsigned seconds)
{
    solo.planned[1].more =
        text("last-rc-change='%lld' exec-time='%u000'", WALL_START + solo.now_ms / 1000, seconds);
    pass(seconds * 1000);
    finish(1, OCF_OK);
}

static void the_next_dc_records_how_long_the_recovery_took(void **state)
{
    begin_member();
    node_comes(4);
    node_leaves(4);
    plan("start", "node3");
    node_vanishes(2);
    take_over();
    start_takes_seconds(7);
    assert_true(cib_has("//node_state[@id=2][@lost=%d][@recovered - @lost = 7]", WALL_START));
    assert_false(cib_has("//node_state[@id=4][@lost]"));
    carry_out("start", "node3");
    start_takes_seconds(1);
    assert_true(cib_has("//node_state[@id=2][@recovered - @lost = 7]"));
}

static void the_log_has_a_recovery_only_if_the_services_run_again(void **state)
{
    for (int rc = OCF_OK; rc <= OCF_UNKNOWN_ERROR; rc++) {
        begin_dc();
        carry_out("start", "node3");
        finish(1, OCF_OK);
        plan("start", "node2");
        node_vanishes(3);
        finish(1, rc);
        pass(MINUTE);
        assert_int_equal(logged("Services were recovered"), rc == OCF_OK);
        assert_int_equal(logged("has not recovered r"), rc != OCF_OK);
    }
}

static void each_loss_of_a_node_counts(void **state)
{
    begin_dc();
    for (int second = 0; second <= 20; second += 20) {
        node_vanishes(3);
        assert_true(cib_has(NODE3 "[@lost=%d][@recovered >= @lost]", WALL_START + second));
        node_returns(3);
        join_node(3);
        pass(20000);
    }
}

static void the_next_dc_times_a_loss_and_not_an_earlier_one(void **state)
{
    begin_member();
    node_vanishes(3);
    pass(20000);
    node_returns(3);
    node_vanishes(3);
    node_vanishes(2);
    take_over();
    assert_true(cib_has(NODE3 "[@lost=%d]", WALL_START + 20));
}

static void a_node_that_was_cut_off_forgets_whom_it_missed(void **state)
{
    begin_dc();
    solo.lacks_quorum = true;
    node_vanishes(2);
    node_vanishes(3);
    pass(20000);
    solo.lacks_quorum = false;
    node_returns(2);
    node_returns(3);
    hear_vote(2, 10 * OWN_CPU_S);
    hear_offer(2, AS_QUORATE);
    hear_welcome(2, AS_QUORATE);
    assert_state("S_NOT_DC");
    node_vanishes(2);
    take_over();
    assert_true(cib_has("//node_state[@id=2][@lost=%d]", WALL_START + 20));
    assert_false(cib_has(NODE3 "[@lost]"));
}

static void a_start_does_not_end_a_recovery_that_waits_for_fencing(void **state)
{
    begin_dc();
    plan("stonith", "node3");
    node_vanishes(3);
    fencer_answers(CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
    carry_out("start", "node2");
    start_takes_seconds(9);
    assert_false(cib_has(NODE3 "[@recovered]"));
    pass(90000);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_true(cib_has(NODE3 "[@recovered - @lost = 100]"));
}

static void a_node_that_had_no_controller_in_a_working_ring_is_not_doubted(void **state)
{
    create((struct crmd_settings){0});
    settle();
    node_comes(1);
    corosync_is(peer(4), PEER_MEMBER);
    pass(5000);
    assert_state("S_PENDING");
    corosync_is(peer(4), PEER_LOST);
    pass(MINUTE);
    assert_true(input_has(NODE4 "[@in_ccm='false'][not(@expected='member')]"));
}

static void edit(const char *client, const char *op, const char *path)
{
    XML_AUTO xmlNode *notification = parsed(text("<notify cib_clientname='%s' cib_op='%s'/>", client, op));
    XML_AUTO xmlNode *patch = parsed(text("<diff><change operation='delete' path=\"%s\"/></diff>", path));

    forget();
    crmd_cib_edited(solo.core, notification, patch);
    settle();
}

static void the_dc_repairs_nodes_and_status_after_an_edit_from_outside(void **state)
{
    static const struct {
        const char *client, *op, *path;
        bool repairs;
    } cases[] = {
        {"cibadmin", "cib_delete", "/cib/configuration/nodes/node[@id='3']", true},
        {"cibadmin", "cib_apply_diff", "/cib/status/node_state[@id='3']", true},
        {"cibadmin", "cib_delete", "/cib/status/node_state/lrm/lrm_rsc_op[@id='r_last_0']", true},
        {"cibadmin", "cib_delete", "/cib/status/node_state/lrm/lrm_rsc_op[@id='r_monitor_10000']", false},
        {"cibadmin", "cib_modify", "/cib/configuration/resources", false},
        {"cibadmin", "cib_delete", "/cib/configuration/nodes/node[@id='3']/instance_attributes[@id='a']",
         false},
        {"cibadmin", "cib_delete", "/cib/configuration/nodes/node[@id='3']/utilization[@id='a']/nvpair",
         false},
        {"cibadmin", "cib_delete", "/cib/status/node_state[@id='3']/transient_attributes[@id='3']", false},
        {"cibadmin", "cib_replace", "/cib/status", false}, /* it has a notification of its own */
        {"cibadmin_status", "cib_apply_diff", "/cib/status/node_state[@id='3']", false},
        {"crm_attribute", "cib_modify", "/cib/configuration/nodes/node[@id='3']", false},
        {"pacemaker-attrd", "cib_modify", "/cib/status/node_state[@id='3']", false},
    };

    for_each(c, cases) {
        begin_dc();
        edit(c->client, c->op, c->path);
        assert_int_equal(did("vote"), c->repairs);
        assert_int_equal(did("cib_modify//node[@id=3]") && did("cib_modify//node_state[@id=3]"), c->repairs);
    }
    begin_member();
    edit("cibadmin", "cib_delete", "/cib/status/node_state[@id='3']");
    assert_false(did("vote"));
}

static void a_node_that_corosync_has_dropped_is_not_written_again(void **state)
{
    for (int dropped = 0; dropped <= 1; dropped++) {
        begin_dc();
        peers_get(solo.peers, 4, "node4")->configured = true;
        solo.dropped_id = dropped ? 4 : 0;
        edit("cibadmin", "cib_delete", "/cib/configuration/nodes/node[@id='4']");
        take_over();
        assert_int_equal(cib_has("//node[@id=4]"), !dropped);
    }
}

static void the_fencing_of_a_node_whose_id_is_no_number_is_recorded(void **state)
{
    begin_dc();
    cib_modify("nodes", "<node id='spare-id' uname='spare'/>");
    decide();
    hear_of_fencing((struct crmd_fence_event){.target = "spare"});
    assert_true(cib_has("//node_state[@id='spare-id'][@uname='spare'][@expected='down'][@in_ccm='false']"));
}

static void the_state_under_a_former_id_is_deleted(void **state)
{
    begin_dc();
    cib_modify("status", "<node_state id='8' uname='node3'/>");
    new_ring();
    assert_false(cib_has("//node_state[@id=8]"));
    assert_true(cib_has(NODE3));
}

static void two_nodes_of_one_name_keep_the_controller_down(void **state)
{
    create((struct crmd_settings){0});
    solo.cluster_rc = -ENOTUNIQ;
    settle();
    assert_true(did("quit[@status=%d]", CRM_EX_FATAL));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_starts_alone),
        cmocka_unit_test(the_announcement_of_a_lost_node_does_not_shorten_dc_deadtime),
        cmocka_unit_test(another_dc_that_was_only_met_has_not_left_in_good_order),
        cmocka_unit_test(attributes_of_a_node_without_a_name_are_erased),
        cmocka_unit_test(a_node_lost_without_a_dc_is_offline),
        cmocka_unit_test(the_dc_repairs_nodes_and_status_after_an_edit_from_outside),
        cmocka_unit_test(a_node_that_corosync_has_dropped_is_not_written_again),
        cmocka_unit_test(the_fencing_of_a_node_whose_id_is_no_number_is_recorded),
        cmocka_unit_test(the_state_under_a_former_id_is_deleted),
        cmocka_unit_test(two_nodes_of_one_name_keep_the_controller_down),
        cmocka_unit_test(the_cib_says_what_to_expect_of_a_node_whose_controller_was_never_met),
        cmocka_unit_test(a_node_that_is_lost_before_the_first_join_counts_as_never_seen),
        cmocka_unit_test(one_of_two_nodes_does_not_trust_the_cib_before_its_first_join),
        cmocka_unit_test(a_loss_counts_against_a_node_only_until_it_is_fenced),
        cmocka_unit_test(a_merge_counts_against_a_node_only_until_its_controller_has_left),
        cmocka_unit_test(a_member_without_a_name_has_that_of_the_nodes_section),
        cmocka_unit_test(a_node_that_comes_to_a_partition_without_quorum_is_marked),
        cmocka_unit_test(a_lost_node_is_down_at_once_but_expected),
        cmocka_unit_test(the_dc_waits_a_moment_for_a_new_controller),
        cmocka_unit_test(the_next_dc_records_how_long_the_recovery_took),
        cmocka_unit_test(each_loss_of_a_node_counts),
        cmocka_unit_test(the_next_dc_times_a_loss_and_not_an_earlier_one),
        cmocka_unit_test(a_node_that_was_cut_off_forgets_whom_it_missed),
        cmocka_unit_test(the_log_has_a_recovery_only_if_the_services_run_again),
        cmocka_unit_test(a_start_does_not_end_a_recovery_that_waits_for_fencing),
        cmocka_unit_test(a_node_that_had_no_controller_in_a_working_ring_is_not_doubted),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
