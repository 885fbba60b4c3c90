/* When the DC makes and releases a claim. The rules have the numbers of doc/design/claims.md. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define CLAIM "//claim[not(@released)]"
#define ON_NODE3 CLAIM "[@rsc='r'][@node='node3']"
#define WRITE "cib_modify[.//claim]"
#define TO_NODE3 "CRM_meta_migrate_target='node3'"

static bool is_claimed(const char *node)
{
    return crmd_has_claim(solo.core, "r", node, false);
}

static void run(const char *task, const char *node)
{
    plan(task, node);
    decide();
    finish(1, OCF_OK);
}

/* Of an earlier DC. */
static void store_claim(const char *node, int transition, const char *more)
{
    cib_modify("status", text("<claims><claim id='old-%s' rsc='r' node='%s' transition='%d' %s/></claims>",
                              node, node, transition, more));
    decide();
}

/* ---- rule 1: claim first ---- */

static void nothing_is_activated_before_the_cib_has_its_claim(void **state)
{
    static const struct {
        struct op op;
        const char *claim;
    } cases[] = {
        {{.task = "start", .node = "node3"}, "[not(@role)][not(@from)]"},
        {{.task = "promote", .node = "node3"}, "[@role='Promoted'][not(@from)]"},
        {{.task = "migrate_to", .node = "node2", .meta = TO_NODE3}, "[not(@role)][@from='node2']"},
        {{.task = "start", .node = "node3", .agent = "class='ocf' provider='own' type='remote'"}, ""},
    };

    for_each(c, cases) {
        begin_dc();
        run("start", "node3"); /* the claim of an earlier transition does not do */
        plan_op(c->op);
        hold(WRITE);
        decide();
        assert_false(did("lrm_invoke"));
        answer(0);
        assert_true(sent(c->op.task));
        assert_true(cib_has(ON_NODE3 "[@transition=%d]%s", solo.transition, c->claim));
        assert_int_equal(matches(solo.cib, CLAIM), 2);
    }
}

static void a_start_keeps_its_turn_while_it_waits_for_its_claim(void **state)
{
    static const struct {
        const char *graph, *action_limit, *stop_on;
        bool stop_goes_first;
    } cases[] = {
        {"batch-limit='1'", "2", "node2", false}, {"batch-limit='2'", "2", "node2", true},
        {"batch-limit='0'", "1", "node3", false}, {"batch-limit='0'", "1", "node2", true},
        {"batch-limit='0'", "2", "node3", true},
    };

    for_each(c, cases) {
        begin_dc();
        hear(3, "throttle", text("crm-limit-mode='0' crm-limit-max='%s'", c->action_limit), "");
        solo.graph_attributes = c->graph;
        plan("start", "node3");
        plan("stop", c->stop_on, .rsc = "other");
        hold(WRITE);
        decide();
        assert_int_equal(sent("stop"), c->stop_goes_first);
        answer(0);
        assert_true(sent("start"));
        finish(1, OCF_OK);
        assert_true(sent("stop"));
    }
}

static void a_waiting_migration_keeps_a_place_on_its_target(void **state)
{
    begin_dc();
    hear(3, "throttle", "crm-limit-mode='0' crm-limit-max='1'", "");
    plan("migrate_to", "node2", .meta = "CRM_meta_migrate_source='node2' " TO_NODE3);
    plan("stop", "node3", .rsc = "other");
    hold(WRITE);
    decide();
    assert_false(sent("stop"));
    answer(0);
    assert_true(sent("migrate_to"));
    finish(1, OCF_OK);
    assert_true(sent("stop"));
}

/* Upstream would have sent as many of the starts as node3 has places. */
static void each_waiting_start_keeps_a_place(void **state)
{
    static const struct {
        const char *graph, *action_limit, *stop_on;
        bool stop_goes_first;
    } cases[] = {
        {"batch-limit='2'", "2", "node2", false}, {"batch-limit='3'", "2", "node2", true},
        {"batch-limit='2'", "1", "node2", true},  {"batch-limit='0'", "2", "node3", false},
        {"batch-limit='0'", "3", "node3", true},
    };

    for_each(c, cases) {
        begin_dc();
        hear(3, "throttle", text("crm-limit-mode='0' crm-limit-max='%s'", c->action_limit), "");
        solo.graph_attributes = c->graph;
        plan("start", "node3");
        plan("start", "node3", .rsc = "second");
        plan("stop", c->stop_on, .rsc = "other");
        hold(WRITE);
        decide();
        assert_int_equal(sent("stop"), c->stop_goes_first);
        answer(0);
        assert_true(sent("start"));
    }
}

static void what_cannot_run_twice_is_not_claimed(void **state)
{
    static const struct op harmless[] = {
        {.task = "stop", .node = "node3"},
        {.task = "start", .node = "node3", .agent = "class='stonith' type='fence_x'"},
        {.task = "start", .node = "node3", .agent = "class='ocf' provider='pacemaker' type='remote'"},
        {.task = "start", .node = "node3", .element = "pseudo_event"},
        {.task = "migrate_to", .node = "node3"}, /* without a target */
    };

    for_each(op, harmless) {
        begin_dc();
        plan_op(*op);
        decide();
        assert_int_equal(did("lrm_invoke"), op->element == NULL);
        assert_false(cib_has("//claim"));
    }
}

static void a_claim_that_was_not_stored_starts_nothing(void **state)
{
    begin_dc();
    plan("start", "node3", .priority = 1000000);
    hold(WRITE);
    decide();
    solo.busy = true;
    answer(-EIO);
    crmd_run_graph(solo.core);
    solo.busy = false;
    settle();
    assert_false(sent("start"));
    assert_true(did("quit"));
}

static void one_claim_does_not_stand_in_for_another_kind(void **state)
{
    begin_dc();
    plan("start", "node3");
    plan("promote", "node3", .after = 1);
    plan("migrate_to", "node2", .meta = TO_NODE3, .after = 1);
    decide();
    assert_int_equal(times(WRITE), 1);
    finish(1, OCF_OK);
    assert_true(cib_has(ON_NODE3 "[@role]") && cib_has(ON_NODE3 "[@from]"));
}

static void what_is_not_to_be_probed_is_claimed_only_when_it_is_ready(void **state)
{
    begin_dc();
    plan("stop", "node2");
    plan("start", "node3", .after = 1, .is_claimed_late = true);
    decide();
    assert_false(cib_has(ON_NODE3));
    finish(1, OCF_OK);
    assert_true(sent("start") && cib_has(ON_NODE3));
}

static void a_claim_that_only_a_member_remembers_allows_no_start(void **state)
{
    begin_dc();
    add_remote_node();
    plan("stop", "node3");
    plan("start", "far", .after = 1, .priority = 1000000, .more = "router_node='node2'");
    decide();
    hear_request(2, 1);
    hear_request(2, 1);
    hear_confirmation(
        2, text("<claims><claim id='a' rsc='r' node='far' transition='%d'/></claims>", solo.transition));
    finish(1, OCF_OK);
    assert_false(sent("start")); /* the join has aborted the transition, whatever the priority */
}

static void a_deposed_dc_starts_nothing_when_its_claim_is_stored(void **state)
{
    begin_dc();
    plan("start", "node3");
    hold(WRITE);
    decide();
    hear_vote(2, OWN_CPU_S + 1);
    answer(0);
    assert_false(sent("start"));
}

static void no_node_is_fenced_for_an_action_that_was_not_sent(void **state)
{
    begin_dc();
    add_remote_node();
    plan("stop", "node2");
    plan("start", "node3", .after = 1);
    plan("start", "far", .after = 1, .more = "router_node='node2'");
    plan("migrate_to", "node2", .after = 1, .meta = TO_NODE3);
    decide();
    assert_true(cib_has(ON_NODE3 "[not(@from)]"));
    assert_int_equal(matches(solo.cib, CLAIM), 1);
    hold("cib_query[not(@section)]"); /* the DC may be lost before it decides again */
    finish(1, OCF_UNKNOWN_ERROR);
    assert_false(cib_has(CLAIM));
}

static void an_election_withdraws_only_the_unused_claims(void **state)
{
    begin_dc();
    plan("start", "node2");
    plan("start", "node3", .after = 1);
    decide();
    win_election();
    complete_join();
    finish(1, OCF_UNKNOWN_ERROR);
    assert_true(input_has(CLAIM "[@node='node2']"));
    assert_false(input_has(ON_NODE3) || cib_has(ON_NODE3));
}

static void what_the_history_shows_is_claimed_once(void **state)
{
    static const struct {
        struct op op;
        unsigned active, promoted, arriving;
    } cases[] = {
        {{.task = "monitor", .rc = OCF_NOT_RUNNING}, 0, 0, 0},
        {{.task = "monitor"}, 1, 0, 0},
        {{.task = "monitor", .rc = OCF_RUNNING_PROMOTED}, 1, 1, 0},
        {{.task = "monitor", .rc = OCF_DEGRADED}, 1, 0, 0},
        {{.task = "monitor", .rc = OCF_DEGRADED_PROMOTED}, 1, 1, 0},
        {{.task = "start", .agent = "class='stonith'"}, 0, 0, 0},
        {{.task = "migrate_to", .status = EXEC_PENDING, .more = "migrate_target='node3'"}, 1, 0, 1},
        {{.task = "migrate_to"}, 1, 0, 0},
        {{.task = "start", .more = "migrate_target='node3'"}, 1, 0, 0},
    };

    for_each(c, cases) {
        struct op found = c->op;

        begin_dc();
        found.node = "node2";
        record_op(found);
        decide();
        decide();
        assert_int_equal(matches(solo.input, "//claims[@dc=1]/*[@node='node2'][not(@role)]"), c->active);
        assert_int_equal(matches(solo.input, CLAIM "[@node='node2'][@role]"), c->promoted);
        assert_int_equal(matches(solo.input, ON_NODE3 "[@from='node2']"), c->arriving);
        assert_int_equal(matches(solo.cib, "//claim"), c->active + c->promoted + c->arriving);
        assert_int_equal(input_has("//claims/claim"), c->active);
    }
}

static void a_finding_is_as_old_as_its_request_if_that_is_known(void **state)
{
    begin_dc();
    decide();
    record("start", "node2", .transition = 0);
    assert_true(cib_has(CLAIM "[@node='node2'][@transition=0]"));
    hold("pe_calc");
    record("start", "node3", .uuid = UPSTREAM_UUID);
    assert_true(cib_has(ON_NODE3 "[@transition=%d]", solo.transition));
}

static void only_the_history_of_a_reachable_node_makes_claims(void **state)
{
    begin_dc();
    add_remote_node();
    peers_set_processes(solo.peers, peer(3), 0);
    solo.now_ms += 5000;
    record("start", "node3");
    record("start", "far");
    cib_modify("status", "<node_state id='9' crmd='online'/>");
    record("start", "node9");
    assert_true(is_claimed("far"));
    assert_int_equal(matches(solo.cib, "//claim"), 1);
}

/* ---- rule 2: only later evidence releases ---- */

static void only_proof_releases_a_claim(void **state)
{
    static const struct {
        struct op op;
        bool active, promoted;
    } cases[] = {
        {{.task = "stop"}, false, false},
        {{.task = "stop", .rc = 1}, true, true},
        {{.task = "stop", .rsc = "other"}, true, true},
        {{.task = "stop", .uuid = OTHER_UUID}, true, true},
        {{.task = "monitor", .rc = OCF_NOT_RUNNING}, false, false},
        {{.task = "monitor", .rc = OCF_NOT_RUNNING, .interval = 10}, true, true},
        {{.task = "monitor"}, true, false},
        {{.task = "demote"}, true, false},
        {{.task = "demote", .rc = 1}, true, true},
        {{.task = "demote", .status = EXEC_TIMEOUT}, true, true},
        {{.task = "notify"}, true, true},
        {{.task = "delete"}, true, true},
    };

    for_each(c, cases) {
        struct op evidence = c->op;

        begin_dc();
        run("promote", "node3");
        run("start", "node3");
        evidence.node = "node3";
        plan_op(evidence);
        plan("notify", "node2"); /* keeps the transition running */
        decide();
        finish(1, evidence.rc);
        assert_int_equal(is_claimed("node3"), c->active);
        assert_int_equal(crmd_has_claim(solo.core, "r", "node3", true), c->promoted);
    }
}

static void the_stop_of_a_restart_does_not_release_its_start(void **state)
{
    begin_dc();
    plan("stop", "node3");
    plan("start", "node3", .after = 1);
    decide();
    finish(1, OCF_OK);
    assert_true(sent("start"));
    assert_false(cib_has("//claim[@released]"));
}

static void a_stored_result_releases_only_if_it_is_later_and_does_not_recur(void **state)
{
    for (int transition = 4; transition <= 6; transition++) {
        for (int interval = 0; interval <= 1; interval++) {
            begin_dc();
            node_vanishes(3);
            store_claim("node3", 5, "");
            assert_true(solo.transition >= 15); /* the last DC may have gone further than the CIB shows */
            record("monitor", "node3", .rc = OCF_NOT_RUNNING, .interval = interval, .transition = transition,
                   .uuid = OTHER_UUID);
            assert_int_equal(input_has("//claim"), transition <= 5 || interval > 0);
            assert_int_equal(cib_has(CLAIM), transition <= 5 || interval > 0);
        }
    }
}

/* Partitions count their transitions separately. */
static void a_history_that_a_node_brings_is_believed_only_if_one_dc_numbered_both(void **state)
{
    for (int own_claim = 0; own_claim <= 1; own_claim++) {
        for (int own_stop = 0; own_stop <= 1; own_stop++) {
            struct op result = {
                .task = "stop", .node = "node3", .transition = 50, .uuid = own_stop ? OWN_UUID : OTHER_UUID};

            begin_dc();
            if (own_claim) {
                run("start", "node3");
            } else {
                store_claim("node3", 5, "");
            }
            hear(3, "join_announce", "", "");
            hear_request(3, 1);
            hear(3, "join_confirm", "join_id='1'", text("<crm_xml>%s</crm_xml>", history_text(result)));
            assert_int_equal(matches(solo.input, "//claim"), !(own_claim && own_stop));
            assert_false(input_has("//claim[@transition!=%d]", solo.transition - 1));
        }
    }
}

static void a_claim_from_another_partition_is_not_released_by_its_number(void **state)
{
    begin_dc();
    plan("stop", "node3");
    decide();
    hear_request(2, 1);
    hear_request(2, 1);
    hear_confirmation(2, "<claims><claim id='a' rsc='r' node='node3' transition='0'/>"
                         "<claim id='b' rsc='r' node='node2' from='node3' transition='0'/></claims>");
    finish(1, OCF_OK);
    assert_true(input_has(ON_NODE3));
    assert_true(input_has(CLAIM "[@from='node3']"));
}

static void two_proofs_release_a_claim_once(void **state)
{
    begin_dc();
    node_vanishes(3);
    record("stop", "node3", .transition = 6);
    record("monitor", "node3", .transition = 7, .rc = OCF_NOT_RUNNING);
    store_claim("node3", 5, "");
    assert_int_equal(times("cib_modify//claim[@released]"), 1);
}

static void a_removed_node_blocks_nothing(void **state)
{
    begin_dc();
    store_claim("node9", 5, "from='node8'");
    assert_false(input_has("//claim") || cib_has(CLAIM));
}

static void a_node_that_leaves_with_a_claim_is_not_overlooked(void **state)
{
    for (unsigned claimed = 2; claimed <= 3; claimed++) {
        begin_dc();
        run("start", text("node%u", claimed));
        plan("do_shutdown", "node3", .element = "crm_event");
        decide();
        node_leaves(3);
        assert_int_equal(did("pe_calc"), claimed == 3);
    }
}

/* ---- rule 3: a migration ends first ---- */

/* An earlier DC has begun to migrate r from node2 to node3. */
static void begin_migration(void)
{
    begin_dc();
    store_claim("node2", 4, "");
    store_claim("node3", 5, "from='node2'");
}

static bool is_migrating(void)
{
    assert_int_equal(matches(solo.cib, ON_NODE3), 1);
    return cib_has(ON_NODE3 "[@from='node2']");
}

static void the_result_of_a_migration_does_not_interrupt_it(void **state)
{
    begin_dc();
    plan("migrate_to", "node2", .meta = TO_NODE3);
    plan("migrate_from", "node3", .after = 1);
    decide();
    assert_true(is_migrating());
    finish(1, OCF_OK);
    assert_true(sent("migrate_from"));
    assert_false(is_migrating());
}

static void a_migration_that_ends_an_earlier_one_is_followed_by_a_decision(void **state)
{
    for (int has_earlier = 0; has_earlier <= 1; has_earlier++) {
        begin_dc();
        if (has_earlier) {
            store_claim("node1", 5, "from='node2'");
        }
        plan("migrate_to", "node2", .meta = TO_NODE3);
        plan("migrate_from", "node3", .after = 1);
        decide();
        finish(1, OCF_OK);
        assert_true(sent("migrate_from"));
        finish(2, OCF_OK);
        assert_int_equal(did("pe_calc"), has_earlier);
    }
}

static void only_an_answer_of_the_source_ends_a_migration(void **state)
{
    static const struct {
        struct op op;
        bool ends;
    } cases[] = {
        {{.task = "stop", .node = "node2"}, true},
        {{.task = "stop", .node = "node3"}, false},
        {{.task = "stop", .node = "node2", .rsc = "other"}, false},
        {{.task = "stop", .node = "node2", .status = EXEC_NOT_CONNECTED}, false},
        {{.task = "monitor", .node = "node2", .interval = 10}, false},
    };

    for_each(c, cases) {
        begin_migration();
        plan_op(c->op);
        decide();
        finish(1, OCF_OK);
        assert_int_equal(did("pe_calc"), c->ends);
        decide();
        assert_int_equal(is_migrating(), !c->ends);
        assert_true(cib_has(ON_NODE3 "[@transition=%d]", c->ends ? solo.planned[1].transition : 5));
    }
}

static void a_probe_from_before_the_end_of_a_migration_releases_nothing(void **state)
{
    begin_migration();
    record("monitor", "node3", .rc = OCF_NOT_RUNNING, .transition = 6, .uuid = OTHER_UUID);
    record("migrate_to", "node2", .transition = 4, .uuid = OTHER_UUID);
    assert_true(is_migrating());
    record("migrate_to", "node2", .transition = 5, .uuid = OTHER_UUID);
    decide();
    assert_false(is_migrating());
}

static void a_lost_source_may_go_on_until_it_is_fenced(void **state)
{
    for (int fencing = 0; fencing <= 1; fencing++) {
        begin_migration();
        set_option("stonith-enabled", fencing ? "true" : "false");
        assert_true(is_migrating());
        node_vanishes(2);
        assert_int_equal(is_migrating(), fencing);
        hear_of_fencing((struct crmd_fence_event){.target = "node2"});
        assert_false(is_migrating());
    }
}

static void the_fencing_of_a_target_counts_only_after_the_migration(void **state)
{
    begin_migration();
    node_vanishes(3);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_true(is_migrating());
    record("migrate_to", "node2", .transition = 5, .uuid = OTHER_UUID);
    decide();
    assert_false(is_migrating());
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_false(is_claimed("node3"));
}

static void an_administrators_confirmation_counts_during_a_migration(void **state)
{
    begin_migration();
    node_vanishes(3);
    hear_of_fencing((struct crmd_fence_event){.target = "node3", .executioner = "a human"});
    assert_false(is_claimed("node3"));
    assert_true(is_claimed("node2"));
}

static void a_promotion_stays_on_record_after_its_claim(void **state)
{
    begin_dc();
    run("start", "node2");
    run("promote", "node3");
    run("stop", "node2");
    assert_false(cib_has("//was_promoted"));
    node_vanishes(3);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_false(cib_has(CLAIM));
    assert_true(input_has("//claims[@dc]/was_promoted[@rsc='r'][@node='node3']"));
}

static void the_fencing_of_a_source_aborts_unless_the_target_is_stopped_afterwards(void **state)
{
    static const struct {
        struct op op;
        bool goes_on;
    } cases[] = {
        {{.task = "stop", .node = "node3", .after = 1}, true},
        {{.task = "stop", .node = "node3"}, false},
        {{.task = "stop", .node = "node2", .after = 3}, false},
        {{.task = "stop", .node = "node3", .after = 1, .rsc = "other"}, false},
        {{.task = "stop", .node = "node3", .after = 1, .element = "pseudo_event"}, false},
        {{.task = "monitor", .node = "node3", .after = 1}, false},
    };

    for_each(c, cases) {
        begin_migration();
        store_claim("node1", 5, "from='node3'"); /* another source does not matter */
        node_vanishes(2);
        plan("stonith", "node2");
        plan_op(c->op);
        plan("notify", "node3", .rsc = "next", .after = 1);
        decide();
        fencer_answers(CRM_EX_OK, EXEC_DONE);
        assert_false(is_migrating());
        assert_true(cib_has(CLAIM "[@from='node3']"));
        assert_int_equal(sent("notify"), c->goes_on);
    }
}

static void the_claim_on_a_stopped_target_gets_another_decision(void **state)
{
    for (int migrating = 0; migrating <= 1; migrating++) {
        begin_dc();
        store_claim("node2", 4, "");
        store_claim("node3", 5, migrating ? "from='node2'" : "");
        plan("stonith", "node2");
        plan("stop", "node3", .after = 1);
        decide();
        fencer_answers(CRM_EX_OK, EXEC_DONE);
        finish(2, OCF_OK);
        assert_int_equal(did("pe_calc"), migrating);
    }
}

static void a_migration_that_was_not_sent_leaves_no_claim_when_its_source_is_fenced(void **state)
{
    begin_dc();
    plan("migrate_to", "node2", .meta = TO_NODE3);
    hold(WRITE);
    decide();
    hear_of_fencing((struct crmd_fence_event){.target = "node2"});
    answer(0);
    assert_false(sent("migrate_to") || is_claimed("node3"));
}

/* ---- rule 6: the scheduler says what a claim names ---- */

static void only_the_misnamed_claim_is_renamed_or_dropped(void **state)
{
    for (int renamed = 0; renamed <= 1; renamed++) {
        begin_dc();
        store_claim("node3", 5, "role='Promoted'");
        run("start", "node3");
        solo.graph_children = text("<misnamed_claim id='x'/><misnamed_claim id='x' rsc='r' node='node3'/>"
                                   "<misnamed_claim id='old-node3' rsc='r' node='node3' %s/>",
                                   renamed ? "name='s'" : "");
        decide();
        assert_true(cib_has(ON_NODE3 "[not(@role)]"));
        assert_int_equal(cib_has(CLAIM "[@rsc='s'][@role='Promoted'][@transition=5]"), renamed);
        assert_int_equal(matches(solo.cib, CLAIM), 1 + renamed);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nothing_is_activated_before_the_cib_has_its_claim),
        cmocka_unit_test(a_start_keeps_its_turn_while_it_waits_for_its_claim),
        cmocka_unit_test(a_waiting_migration_keeps_a_place_on_its_target),
        cmocka_unit_test(each_waiting_start_keeps_a_place),
        cmocka_unit_test(what_cannot_run_twice_is_not_claimed),
        cmocka_unit_test(a_claim_that_was_not_stored_starts_nothing),
        cmocka_unit_test(one_claim_does_not_stand_in_for_another_kind),
        cmocka_unit_test(what_is_not_to_be_probed_is_claimed_only_when_it_is_ready),
        cmocka_unit_test(a_claim_that_only_a_member_remembers_allows_no_start),
        cmocka_unit_test(a_deposed_dc_starts_nothing_when_its_claim_is_stored),
        cmocka_unit_test(no_node_is_fenced_for_an_action_that_was_not_sent),
        cmocka_unit_test(an_election_withdraws_only_the_unused_claims),
        cmocka_unit_test(what_the_history_shows_is_claimed_once),
        cmocka_unit_test(a_finding_is_as_old_as_its_request_if_that_is_known),
        cmocka_unit_test(only_the_history_of_a_reachable_node_makes_claims),
        cmocka_unit_test(only_proof_releases_a_claim),
        cmocka_unit_test(the_stop_of_a_restart_does_not_release_its_start),
        cmocka_unit_test(a_stored_result_releases_only_if_it_is_later_and_does_not_recur),
        cmocka_unit_test(a_history_that_a_node_brings_is_believed_only_if_one_dc_numbered_both),
        cmocka_unit_test(a_claim_from_another_partition_is_not_released_by_its_number),
        cmocka_unit_test(two_proofs_release_a_claim_once),
        cmocka_unit_test(a_removed_node_blocks_nothing),
        cmocka_unit_test(a_node_that_leaves_with_a_claim_is_not_overlooked),
        cmocka_unit_test(the_result_of_a_migration_does_not_interrupt_it),
        cmocka_unit_test(a_migration_that_ends_an_earlier_one_is_followed_by_a_decision),
        cmocka_unit_test(only_an_answer_of_the_source_ends_a_migration),
        cmocka_unit_test(a_probe_from_before_the_end_of_a_migration_releases_nothing),
        cmocka_unit_test(a_lost_source_may_go_on_until_it_is_fenced),
        cmocka_unit_test(the_fencing_of_a_target_counts_only_after_the_migration),
        cmocka_unit_test(an_administrators_confirmation_counts_during_a_migration),
        cmocka_unit_test(a_promotion_stays_on_record_after_its_claim),
        cmocka_unit_test(the_fencing_of_a_source_aborts_unless_the_target_is_stopped_afterwards),
        cmocka_unit_test(the_claim_on_a_stopped_target_gets_another_decision),
        cmocka_unit_test(a_migration_that_was_not_sent_leaves_no_claim_when_its_source_is_fenced),
        cmocka_unit_test(only_the_misnamed_claim_is_renamed_or_dropped),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
