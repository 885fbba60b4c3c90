/* The controller among nodes of other generations (generations.md). NULL stands for Quorate. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define NODE4 "//node_state[@id=4]"

static const char *of_generation(const char *feature_set)
{
    if (feature_set == NULL) {
        return text("join_id='%d' crm_feature_set='%s' keeps-lineage='true'" AS_QUORATE, solo.round,
                    OWN_FEATURE_SET);
    }
    return text("join_id='%d' crm_feature_set='%s' version='%s'", solo.round, feature_set, feature_set);
}

static void follow(const char *feature_set)
{
    solo.round++;
    hear(2, "join_offer", of_generation(feature_set), "");
    hear(2, "join_ack_nack", text("join_ack_nack='true' %s", of_generation(feature_set)), "");
    assert_state("S_NOT_DC");
}

static void requests(unsigned id, const char *feature_set, int epoch)
{
    hear(id, "join_request", of_generation(feature_set),
         text("<crm_xml><generation_tuple admin_epoch='0' epoch='%d' num_updates='0'/></crm_xml>", epoch));
}

static void confirms(unsigned id, const char *feature_set)
{
    hear(id, "join_confirm", of_generation(feature_set),
         text("<crm_xml><node_state id='%u'><lrm id='%u'/></node_state></crm_xml>", id, id));
}

/* node2 is of that generation, and node3 is Quorate. */
static void lead(const char *feature_set)
{
    win_election();
    requests(2, feature_set, 1);
    requests(3, NULL, 1);
    confirms(2, feature_set);
    confirms(3, NULL);
    assert_state("S_IDLE");
}

static void admit(unsigned id, const char *feature_set)
{
    node_comes(id);
    requests(id, feature_set, 1);
    confirms(id, feature_set);
    assert_state("S_IDLE");
}

/* ---- joining and electing ---- */

static void a_newer_dc_is_joined_and_stays_dc_unless_this_node_is_to_lead(void **state)
{
    static const char *const generations[] = {"3.17.4", "3.19.0", "3.19.6", "3.20.0", "3.20.5", "3.20.9"};

    for_each(generation, generations) {
        for (int leads = 0; leads <= 1; leads++) {
            start_with((struct crmd_settings){.lead_newer = leads});
            follow(*generation);
            assert_true(did("attribute[@name='#feature-set'][@value='3.20.5']"));
            hear(2, "vote",
                 text("version='%s' election-owner='2' election-id='1' election-age-sec='%d' "
                      "election-age-nano-sec='0'",
                      *generation, OWN_CPU_S + 1),
                 "");
            assert_int_equal(did("vote"), leads);
            assert_int_equal(did("no-vote[@to='node2']"), !leads);
        }
    }
}

static void sync_from_node2_fails(const char *feature_set, int rc)
{
    hold("cib_sync[@host='node2']");
    requests(2, feature_set, 100);
    requests(3, NULL, 1);
    answer(rc);
}

static void a_failing_sync_names_its_cause(void **state)
{
    begin_elected();
    sync_from_node2_fails("3.20.0", -PCMK_ERR_OLD_DATA);
    assert_logged("(sync'ing CIB from node2)", "Could not sync", "does not match its digest");
}

static void the_newest_cib_of_a_quorate_node_is_never_given_up(void **state)
{
    begin_elected();
    for (int attempt = 0; attempt < 3; attempt++) {
        sync_from_node2_fails(NULL, -PCMK_ERR_SCHEMA_VALIDATION);
    }
    assert_false(did("join_ack_nack"));
    assert_state("S_FINALIZE_JOIN");
}

/* A new value raises the epoch, with which an outdated copy could replace that of an upstream node. */
static void dc_version_changes_when_all_nodes_keep_a_lineage(void **state)
{
    begin_pending();
    peer(4)->configured = true;
    set_option("dc-version", "other");
    lead(NULL);
    admit(4, "3.16.1");
    node_leaves(4);
    assert_true(cib_has("//nvpair[@name='dc-version'][@value='other']"));
    admit(4, NULL);
    assert_true(cib_has("//nvpair[@name='dc-version'][@value='2.1.5-test']"));
}

/* ---- history ---- */

static bool digests_are_spelled(enum spelling spelling)
{
    const struct xml_pair params[] = {{"fake", "it's"}, {"state", "/run/x"}};
    g_autofree char *all = xml_digest_pairs("parameters", params, 2, spelling);
    g_autofree char *restart = xml_digest_pairs("parameters", params, 1, spelling);

    return cib_has("//*[@id='r_last_0'][@op-digest='%s'][@op-secure-digest='%s'][@op-restart-digest='%s']",
                   all, all, restart);
}

/* A DC restarts a service whose digest is not in its own spelling. */
static void digests_follow_the_dc(void **state)
{
    begin_pending();
    follow("3.20.0");
    dc_requests("start", "node1", .meta = "fake=\"it's\" state='/run/x'");
    assert_true(digests_are_spelled(SPELLING_2_1_8));
    node_vanishes(2);
    take_over();
    assert_true(digests_are_spelled(SPELLING_2_1_5));
}

/* Upstream's crm_resource --wait would expect a restart for ever. */
static void a_quorate_dc_asks_for_the_spelling_of_its_upstream_members(void **state)
{
    static const char *const members[] = {NULL, "3.16.1", "3.19.0", "3.20.0", "3.20.5"};

    for_each(member, members) {
        bool is_new = generation_has(*member, TRAIT_NEW_SPELLING);

        begin_pending();
        follow(NULL);
        dc_requests("start", "node1", .meta = "fake=\"it's\" state='/run/x'");
        lead(*member);
        assert_true(digests_are_spelled(is_new ? SPELLING_2_1_8 : SPELLING_2_1_5));
    }
}

static void digests_on_a_remote_node_follow_the_dc(void **state)
{
    begin_member();
    dc_requests("start", "node1", CONNECTION);
    dc_requests("start", "far", .meta = "fake=\"it's\" state='/run/x'");
    assert_true(digests_are_spelled(SPELLING_2_1_5));
    follow("3.20.0");
    assert_true(digests_are_spelled(SPELLING_2_1_8));
}

static void actions_carry_the_oldest_feature_set(void **state)
{
    static const char *const members[] = {NULL, "3.19.6", "3.16.1"};

    for_each(member, members) {
        begin_pending();
        lead(*member);
        carry_out("start", "node1");
        assert_true(cib_has("//lrm_rsc_op[@crm_feature_set='%s']", text_or(*member, "3.20.5")));
    }
}

/* ---- node_state ---- */

static bool reports_times(const char *dc)
{
    begin_pending();
    follow(dc);
    return did("join_confirm//node_state[@in_ccm=%d][@crmd=%d]", WALL_START, WALL_START);
}

static void a_member_writes_what_its_dc_reads(void **state)
{
    assert_true(reports_times("3.19.0"));
    assert_false(reports_times("3.17.4"));
    assert_false(reports_times(NULL));
}

static void a_dc_rewrites_times_as_words(void **state)
{
    begin_pending();
    cib_modify("status",
               "<status><node_state id='7' uname='absent' in_ccm='0' crmd='0'/>"
               "<node_state id='far' uname='far' remote_node='true' in_ccm='1700000001'/></status>");
    lead(NULL);
    assert_true(cib_has("//node_state[@id=7][@in_ccm='false'][@crmd='offline']"));
    assert_true(cib_has("//node_state[@id='far'][@in_ccm='true']"));
}

static void node4_is_pending_beside(const char *feature_set)
{
    begin_pending();
    lead(feature_set);
    set_option("node-pending-timeout", "2min");
    peers_set_state(solo.peers, peer(4), PEER_MEMBER, 0, 0);
    new_ring();
    pass(119000);
    forget();
}

static void the_scheduler_is_asked_when_a_node_has_been_pending_too_long(void **state)
{
    node4_is_pending_beside("3.20.0");
    pass(2000);
    assert_int_equal(times("pe_calc"), 1);
    assert_true(input_has(NODE4 "[@in_ccm=%d]", WALL_START));
    assert_true(cib_has("//node_state[@id=2][@in_ccm='true']"));
    admit(4, NULL);
    assert_true(cib_has(NODE4 "[@in_ccm='true']"));
}

static void no_time_is_written_beside_an_old_member(void **state)
{
    node4_is_pending_beside("3.17.4");
    assert_true(cib_has(NODE4 "[@in_ccm='true']"));
}

static void a_controller_that_left_is_not_waited_for(void **state)
{
    node4_is_pending_beside(NULL);
    admit(4, NULL);
    peers_set_processes(solo.peers, peer(4), 0);
    pass(5 * MINUTE);
    assert_true(input_has(NODE4 "[@in_ccm='true'][@crmd='offline']"));
}

/* ---- the CIB's feature set ---- */

static void begin_with_mark(const char *feature_set, bool needed)
{
    begin_pending();
    if (needed) {
        cib_modify("configuration", "<configuration><rsc_defaults><meta_attributes id='defaults'>"
                                    "<nvpair id='threshold' name='migration-threshold' value='-1'/>"
                                    "</meta_attributes></rsc_defaults></configuration>");
    }
    xml_set(solo.cib, "crm_feature_set", feature_set);
}

static void a_dc_lowers_a_mark_that_means_nothing(void **state)
{
    begin_with_mark("3.20.0", false);
    lead(NULL);
    assert_true(cib_has("/cib[@crm_feature_set='3.16.1']"));
    assert_false(logged("Lowering"));
}

static void a_needed_mark_is_kept_until_an_older_node_joins(void **state)
{
    begin_with_mark("3.20.5", true);
    lead(NULL);
    assert_true(cib_has("/cib[@crm_feature_set='3.20.5']"));
    admit(4, "3.20.0");
    assert_true(cib_has("/cib[@crm_feature_set='3.20.0']"));
    assert_false(logged("Lowering"));
    admit(5, "3.16.1");
    assert_true(cib_has("/cib[@crm_feature_set='3.16.1']"));
    assert_int_equal(logged("Lowering the CIB's feature set from 3.20.0 to 3.16.1"), 1);
}

static void a_member_lowers_its_mark_for_a_foreign_dc(void **state)
{
    begin_with_mark("3.20.0", true);
    follow("3.16.1");
    assert_int_equal(logged("Lowering"), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_newer_dc_is_joined_and_stays_dc_unless_this_node_is_to_lead),
        cmocka_unit_test(a_failing_sync_names_its_cause),
        cmocka_unit_test(the_newest_cib_of_a_quorate_node_is_never_given_up),
        cmocka_unit_test(dc_version_changes_when_all_nodes_keep_a_lineage),
        cmocka_unit_test(digests_follow_the_dc),
        cmocka_unit_test(a_quorate_dc_asks_for_the_spelling_of_its_upstream_members),
        cmocka_unit_test(digests_on_a_remote_node_follow_the_dc),
        cmocka_unit_test(actions_carry_the_oldest_feature_set),
        cmocka_unit_test(a_member_writes_what_its_dc_reads),
        cmocka_unit_test(a_dc_rewrites_times_as_words),
        cmocka_unit_test(the_scheduler_is_asked_when_a_node_has_been_pending_too_long),
        cmocka_unit_test(no_time_is_written_beside_an_old_member),
        cmocka_unit_test(a_controller_that_left_is_not_waited_for),
        cmocka_unit_test(a_dc_lowers_a_mark_that_means_nothing),
        cmocka_unit_test(a_needed_mark_is_kept_until_an_older_node_joins),
        cmocka_unit_test(a_member_lowers_its_mark_for_a_foreign_dc),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
