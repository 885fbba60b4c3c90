/* How claims pass between the CIB and the memory of controllers (rule 4 of doc/design/claims.md). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define CLAIM "//claim[not(@released)]"
#define WRITE "cib_modify[.//claim]"
#define READ "cib_query[contains(@section, 'claims')]"
#define ON_NODE3 "<claim id='a' rsc='r' node='node3' transition='5'/>"

static bool is_claimed(void)
{
    return crmd_has_claim(solo.core, "r", "node3", false);
}

static void store(const char *claims)
{
    const char *dc = crmd_is_dc(solo.core) ? "1" : "2";

    xml_set(solo.cib, "dc-uuid", dc);
    cib_modify("status", text("<claims dc='%s'>%s</claims>", dc, claims));
}

static void store_many(unsigned count, const char *more)
{
    xmlNode *claims = xml_first(xml_first(solo.cib, "status"), "claims");
    XML_AUTO xmlNode *claim = xml_parse(text("<claim rsc='r' node='node3' %s/>", more), NULL);
    static unsigned serial;

    for (unsigned i = 0; i < count; i++) {
        xml_setf(xml_add_copy(claims, claim), "id", "many-%u", ++serial);
    }
}

static void join_again(bool dc_keeps_claims)
{
    forget();
    hear_offer(2, "");
    hear_welcome(2, dc_keeps_claims ? "keeps-claims='true'" : "");
}

static void node2_joins_with(const char *claims)
{
    hear(2, "join_announce", "", "");
    hear_request(2, 1);
    hear_confirmation(2, text("<claims>%s</claims>", claims));
}

/* ---- on a member ---- */

static void a_member_reports_each_claim_until_it_sees_the_release(void **state)
{
    begin_member();
    store(ON_NODE3);
    store("<claim id='c' rsc='r' node='NODE3' transition='6' role='Promoted' from='node2'/>");
    store("<claim id='b' rsc='r' node='node3'/><claim id='d' rsc='r' node='node3'/>");
    store("<claim id='z' rsc='q' node='node3'/><claim id='damaged' rsc='r'/>");
    store("<claim id='b' released='true'/><claim id='d' released='true'/>");
    cib_delete("//claims");
    assert_true(crmd_has_claim(solo.core, "r", "node3", true));
    assert_false(crmd_has_claim(solo.core, "R", "node3", false));
    join_again(true);
    assert_int_equal(times("join_confirm/claims/claim"), 3);
    assert_true(did("//claim[1][@id='z']"));
    assert_true(did("//claim[2][@id='a'][@rsc='r'][@node='node3'][@transition=5][not(@role)][not(@from)]"));
    assert_true(did("//claim[3][@id='c'][@transition=6][@role='Promoted'][@from='node2']"));
}

static void a_new_member_reads_only_the_claims_of_the_present_dc(void **state)
{
    for (int stale = 0; stale <= 1; stale++) {
        begin_pending();
        store(ON_NODE3);
        xml_set(solo.cib, "dc-uuid", stale ? "3" : "2");
        join_again(true);
        assert_false(did("join_confirm/claims"));
        assert_int_equal(is_claimed(), !stale);
    }
}

/* Such a DC stops resources and releases nothing. */
static void no_claim_outlives_a_dc_without_claims(void **state)
{
    begin_member();
    store("<claim id='m' rsc='r' node='node3' from='node2'/>");
    hold(READ);
    join_again(true);
    join_again(false);
    answer(0);
    store(ON_NODE3);
    assert_false(is_claimed() || did("join_confirm/claims"));

    xml_set(solo.cib, "dc-uuid", "3");
    win_election();
    complete_join();
    record("stop", "node2", .transition = 1);
    assert_false(input_has("//claim") || cib_has("//claim"));
}

static void a_fencing_without_a_dc_releases_the_claims_of_its_target(void **state)
{
    void (*const beginnings[])(void) = {begin_pending, begin_member};

    for_each(begin, beginnings) {
        (*begin)();
        store(ON_NODE3
              "<claim id='b' rsc='r' node='node2'/><claim id='m' rsc='s' node='node3' from='node2'/>");
        hear_of_fencing((struct crmd_fence_event){.target = "node2", .executioner = "node1"});
        assert_true(cib_has("//claims[@dc=2]/claim[@id='b'][@released]"));
        assert_int_equal(matches(solo.cib, "//claim[@released]"), 1);
    }
}

/* ---- on the DC ---- */

static void a_new_dc_keeps_the_claims_of_the_last(void **state)
{
    begin_member();
    store(ON_NODE3);
    win_election();
    complete_join();
    assert_true(input_has("//claims[@dc=1]/claim[@id='a'][@transition=5]"));
    assert_true(cib_has("//claims[@dc=1]"));
    assert_false(did("join_confirm/claims"));
}

static void a_release_at_any_step_of_a_takeover_outlasts_it(void **state)
{
    static const char *const steps[] = {"S_ELECTION", "S_INTEGRATION", "S_FINALIZE_JOIN"};

    for_each(step, steps) {
        begin_member();
        store(ON_NODE3);
        node_vanishes(3);
        win_election();
        if (same_text(*step, "S_ELECTION")) {
            hear_vote(2, 0);
        } else if (same_text(*step, "S_FINALIZE_JOIN")) {
            hear_request(2, 1);
        }
        assert_state(*step);
        hear_of_fencing((struct crmd_fence_event){.target = "node3"});
        win_election();
        complete_join();
        node2_joins_with(ON_NODE3);
        assert_false(input_has("//claim"));
    }
}

/* Before its first decision, a DC does not know how far the transitions have been counted. */
static void a_fencing_during_a_takeover_does_not_backdate_a_migration(void **state)
{
    begin_member();
    store("<claim id='m' rsc='r' node='node3' from='node2' transition='5'/>");
    win_election();
    hear_of_fencing((struct crmd_fence_event){.target = "node2"});
    complete_join();
    assert_true(input_has("//claim[not(@from)][@transition >= 5]"));
}

static void a_claim_counts_again_if_the_cib_has_lost_its_release(void **state)
{
    begin_dc();
    store(ON_NODE3);
    decide();
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    cib_delete("//claim[@released]");
    node2_joins_with(ON_NODE3);
    assert_true(input_has("//claim"));
}

static void an_unwritten_release_does_not_outlive_a_dc_without_claims(void **state)
{
    begin_dc();
    store(ON_NODE3);
    plan("stop", "node3");
    plan("stop", "node2");
    decide();
    finish(1, OCF_OK);
    hear_vote(2, OWN_CPU_S + 1);
    join_again(false);
    xml_set(solo.cib, "dc-uuid", "2");
    solo.now_ms += 5000;
    win_election();
    complete_join();
    assert_false(did(WRITE));
}

static void a_claim_that_the_cib_has_lost_is_restored_and_counts_from_now(void **state)
{
    begin_dc();
    node2_joins_with("<claim id='m' rsc='r' node='node3' from='node2' transition='500'/>");
    assert_true(cib_has(CLAIM "[@from='node2'][@transition=%d]", solo.transition - 1));
    decide();
    assert_false(did(WRITE));
    cib_delete("//claims");
    decide();
    assert_true(cib_has("//claims[@dc=1]" CLAIM "[@from='node2'][@transition=%d]", solo.transition - 1));
    assert_int_equal(matches(solo.input, "//claim"), 1);
}

static void a_member_does_not_revive_a_released_claim(void **state)
{
    begin_dc();
    store(ON_NODE3);
    store("<claim id='a' released='true'/>");
    node2_joins_with(ON_NODE3);
    assert_false(input_has("//claim") || cib_has(CLAIM));
}

static void a_release_on_its_way_is_not_undone(void **state)
{
    begin_dc();
    store(ON_NODE3 "<claim id='b' rsc='r' node='node4'/>");
    cib_modify("nodes", "<node id='4' uname='node4'/>");
    hold(WRITE);
    hear_of_fencing((struct crmd_fence_event){.target = "node4"});
    hold(WRITE);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    answer(0);
    node2_joins_with(ON_NODE3);
    assert_false(is_claimed());
}

static void a_release_that_is_yet_to_be_written_is_not_undone(void **state)
{
    begin_dc();
    store(ON_NODE3);
    plan("stop", "node3");
    plan("start", "node2", .rsc = "other");
    hold(WRITE);
    decide();
    finish(1, OCF_OK);
    answer(0);
    hear_request(2, 1);
    hear_request(2, 1);
    hear_confirmation(2, "<claims>" ON_NODE3 "</claims>");
    assert_false(is_claimed());
}

static void a_flood_of_claims_is_limited(void **state)
{
    begin_dc();
    store_many(65, "");
    for (int decisions = 0; decisions < 2; decisions++) {
        decide();
        assert_int_equal(matches(solo.input, "//claim"), 64);
        assert_false(did(WRITE));
    }
}

static void releases_are_kept_for_a_lost_node_and_do_not_pile_up_otherwise(void **state)
{
    begin_dc();
    store(ON_NODE3);
    store_many(100, "released='true'");
    decide();
    node_vanishes(2);
    store_many(1, "released='true'");
    decide();
    assert_int_equal(matches(solo.cib, "//claim"), 102);
    hear_of_fencing((struct crmd_fence_event){.target = "node2"});
    assert_int_equal(matches(solo.cib, "//claim"), 1);
    assert_true(cib_has(CLAIM));
}

/* ---- an administrator's order ---- */

static void refresh_on_node3(const char *rsc)
{
    XML_AUTO xmlNode *request = xml_parse(
        text("<m t='crmd' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd'>"
             "<crm_xml><rsc_op on_node='node3' mode='cib'><primitive id='%s'/></rsc_op></crm_xml></m>",
             rsc),
        NULL);

    crmd_ipc_request(solo.core, "client", request);
    settle();
}

static void an_order_releases_only_its_resource_on_its_node(void **state)
{
    void (*const beginnings[])(void) = {begin_pending, begin_member};

    for_each(begin, beginnings) {
        (*begin)();
        store("<claim id='a' rsc='r:0' node='node3'/><claim id='b' rsc='r:1' node='node3'/>"
              "<claim id='other-node' rsc='r:0' node='node2'/><claim id='other-rsc' rsc='rr' node='node3'/>");
        refresh_on_node3("r:0");
        assert_true(cib_has("//claim[@id='a'][@released][@released-by='root on node1']"));
        assert_int_equal(matches(solo.cib, CLAIM), 3);
        refresh_on_node3("r");
        assert_true(cib_has("//claim[@id='b'][@released]"));
        assert_int_equal(matches(solo.cib, CLAIM), 2);
    }
}

static void only_a_release_by_order_causes_a_decision(void **state)
{
    begin_dc();
    store(ON_NODE3 "<claim id='damaged' released-by='root'/>");
    store("<claim id='a' released='true'/>");
    assert_false(did("pe_calc"));
    store("<claim id='a' released-by='root on node2'/>");
    assert_true(did("pe_calc"));
}

/* It was the DC of another partition, and its copy of the CIB has been replaced. */
static void a_node_learns_of_the_releases_it_has_missed(void **state)
{
    begin_dc();
    store(ON_NODE3);
    decide();
    hear_vote(2, OWN_CPU_S + 1);
    xmlNode *claims = xml_first(xml_first(solo.cib, "status"), "claims");

    xml_set(solo.cib, "dc-uuid", "2");
    xml_set(claims, "dc", "2");
    xml_set(xml_first(claims, "claim"), "released", "true");
    assert_true(is_claimed());
    join_again(true);
    assert_false(is_claimed());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_member_reports_each_claim_until_it_sees_the_release),
        cmocka_unit_test(a_new_member_reads_only_the_claims_of_the_present_dc),
        cmocka_unit_test(no_claim_outlives_a_dc_without_claims),
        cmocka_unit_test(a_fencing_without_a_dc_releases_the_claims_of_its_target),
        cmocka_unit_test(a_new_dc_keeps_the_claims_of_the_last),
        cmocka_unit_test(a_release_at_any_step_of_a_takeover_outlasts_it),
        cmocka_unit_test(a_fencing_during_a_takeover_does_not_backdate_a_migration),
        cmocka_unit_test(a_claim_counts_again_if_the_cib_has_lost_its_release),
        cmocka_unit_test(an_unwritten_release_does_not_outlive_a_dc_without_claims),
        cmocka_unit_test(a_claim_that_the_cib_has_lost_is_restored_and_counts_from_now),
        cmocka_unit_test(a_member_does_not_revive_a_released_claim),
        cmocka_unit_test(a_release_on_its_way_is_not_undone),
        cmocka_unit_test(a_release_that_is_yet_to_be_written_is_not_undone),
        cmocka_unit_test(a_flood_of_claims_is_limited),
        cmocka_unit_test(releases_are_kept_for_a_lost_node_and_do_not_pile_up_otherwise),
        cmocka_unit_test(an_order_releases_only_its_resource_on_its_node),
        cmocka_unit_test(only_a_release_by_order_causes_a_decision),
        cmocka_unit_test(a_node_learns_of_the_releases_it_has_missed),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
