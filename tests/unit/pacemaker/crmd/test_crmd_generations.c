/* The controller among nodes of other generations (generations.md). A foreign node is a controller of Quorate
 * whose messages carry that generation's numbers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include <glib.h>
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"
#include "tests/unit/in_range.h"

#define STATE(id) "//node_state[@id='" id "']"
#define START_OF_R "//lrm_rsc_op[@id='r_last_0']"

static unsigned occurrences(const char *log, const char *text)
{
    unsigned n = 0;

    for (const char *at = strstr(log, text); at != NULL; at = strstr(at + 1, text)) {
        n++;
    }
    return n;
}

static unsigned logged(vcluster_t *vc, const char *text)
{
    g_autofree char *log = vc_story(vc);

    return occurrences(log, text);
}

static void join(vcluster_t *vc, unsigned node, const char *generation)
{
    vc_generation(vc, node, generation);
    vc_start(vc, node);
    vc_run(vc, MINUTE);
}

/* node1 is the DC; NULL stands for Quorate. A third node has not started. */
static vcluster_t *pair(const char *first, const char *second)
{
    vcluster_t *vc = vc_new(3, NULL);

    join(vc, 1, first);
    join(vc, 2, second);
    return vc;
}

static void elect(vcluster_t *vc, unsigned dc)
{
    crmd_cib_replaced(vc_core(vc, dc), -1);
    vc_run(vc, MINUTE);
}

/* ---- joining and electing ---- */

static void a_newer_dc_is_joined_and_stays_dc(void **state)
{
    const char *const generations[] = {"3.17.4", "3.19.0", "3.19.6", "3.20.0", "3.20.5", "3.20.9"};

    for (size_t i = 0; i < G_N_ELEMENTS(generations); i++) {
        vcluster_t *vc = pair(generations[i], NULL);

        state_is(vc, 2, "S_NOT_DC");
        assert_string_equal(vc_attribute(vc, "node2", "#feature-set"), "3.20.5");
        elect(vc, 1);
        assert_string_equal(dc_of(vc, 2), "node1");
        vc_free(vc);
    }
}

static void an_unknown_generation_is_not_joined(void **state)
{
    vcluster_t *vc = pair(NULL, NULL);

    vc_inject(vc, 2, "node1",
              "<m t='crmd' subt='request' crm_task='join_offer' crm_sys_to='crmd' crm_sys_from='dc' "
              "join_id='9' version='3.21.0' crm_feature_set='3.21.0'/>");
    assert_int_equal(vc_exit_status(vc, 2), CRM_EX_FATAL);
    vc_free(vc);
}

static void lead_newer_wins_the_next_election(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

    join(vc, 1, "3.20.0");
    vc_lead_newer(vc);
    join(vc, 2, NULL);
    elect(vc, 1);
    assert_string_equal(dc_of(vc, 1), "node2");
    vc_free(vc);
}

static void a_refused_node_stays_down(void **state)
{
    vcluster_t *vc = pair(NULL, NULL);

    join(vc, 3, "3.15.0");
    assert_int_equal(vc_exit_status(vc, 3), CRM_EX_FATAL);
    vc_free(vc);
}

/* ---- a sync that fails ---- */

static vcluster_t *best_copy_fails(const char *generation, int rc)
{
    vcluster_t *vc = vc_new(2, NULL);

    join(vc, 1, NULL);
    xml_set(vc_cib(vc, 2), "admin_epoch", "1");
    vc_sync_result(vc, 2, rc);
    vc_forget(vc);
    join(vc, 2, generation);
    return vc;
}

static void a_failing_join_backs_off_and_names_its_cause(void **state)
{
    vcluster_t *vc = best_copy_fails("3.20.0", -PCMK_ERR_OLD_DATA);
    g_autofree char *log = vc_story(vc);

    assert_uint_in_range(occurrences(log, "Could not sync"), 4, 9);
    assert_int_equal(occurrences(log, "does not match its digest"), occurrences(log, "Could not sync"));
    vc_sync_result(vc, 2, 0);
    vc_run(vc, MINUTE);
    state_is(vc, 1, "S_IDLE");
    state_is(vc, 2, "S_NOT_DC");
    vc_free(vc);
}

static void a_foreign_node_with_an_unusable_cib_is_refused(void **state)
{
    vcluster_t *vc = best_copy_fails("3.20.0", -PCMK_ERR_SCHEMA_VALIDATION);

    assert_int_equal(vc_exit_status(vc, 2), CRM_EX_FATAL);
    state_is(vc, 1, "S_IDLE");
    vc_free(vc);
}

static void the_newest_cib_of_a_quorate_node_is_never_given_up(void **state)
{
    vcluster_t *vc = best_copy_fails(NULL, -PCMK_ERR_SCHEMA_VALIDATION);

    assert_int_equal(vc_exit_status(vc, 2), -1);
    state_is(vc, 1, "S_FINALIZE_JOIN");
    vc_free(vc);
}

/* ---- history ---- */

static void start_r_on_node2(vcluster_t *vc)
{
    next_action(vc, rsc_op(1, "r", "start", 0, 0, "2", "fake=\"it's\""));
    poke(vc, 1);
    vc_run(vc, MINUTE);
}

static void digests_are_spelled(vcluster_t *vc, enum spelling spelling)
{
    const struct xml_pair params[] = {{"fake", "it's"}, {"state", "/run/x"}};
    g_autofree char *all = xml_digest_pairs("parameters", params, 2, spelling);
    g_autofree char *restart = xml_digest_pairs("parameters", params, 1, spelling);

    value_is(vc, 2, START_OF_R, "op-digest", all);
    value_is(vc, 2, START_OF_R, "op-secure-digest", all);
    value_is(vc, 2, START_OF_R, "op-restart-digest", restart);
}

static void digests_follow_the_dc(void **state)
{
    vcluster_t *vc = pair("3.20.0", NULL);

    start_r_on_node2(vc);
    digests_are_spelled(vc, SPELLING_2_1_8);
    vc_crash(vc, 1);
    vc_run(vc, MINUTE);
    digests_are_spelled(vc, SPELLING_2_1_5);
    vc_free(vc);
}

static void actions_carry_the_oldest_feature_set(void **state)
{
    const char *const members[] = {NULL, "3.19.6", "3.16.1"};

    for (size_t i = 0; i < G_N_ELEMENTS(members); i++) {
        vcluster_t *vc = pair(NULL, members[i]);

        start_r_on_node2(vc);
        value_is(vc, 1, START_OF_R, "crm_feature_set", members[i] ? members[i] : "3.20.5");
        vc_free(vc);
    }
}

/* The DC's transaction changes lrm where an older DC creates it. */
static void a_result_is_recorded_again_after_a_transaction(void **state)
{
    vcluster_t *vc = pair("3.20.0", NULL);

    vc_cib_modify(vc, 1, "crm_config",
                  "<cluster_property_set id='l'><nvpair id='l1' name='shutdown-lock' value='true'/>"
                  "</cluster_property_set>"); /* so this DC leaves lrm in place, too */
    vc_run(vc, MINUTE);
    graph_start_and_monitor(vc, "r", "2");
    poke(vc, 1);
    vc_run(vc, MINUTE);
    vc_slow_cib(vc, 1, 1000);
    crmd_cib_replaced(vc_core(vc, 1), -1);
    for (unsigned i = 0; i < 600 && strcmp(crmd_state_name(vc_core(vc, 2)), "S_PENDING") != 0; i++) {
        vc_run(vc, 50);
    }
    for (unsigned i = 0; i < 600 && strcmp(crmd_state_name(vc_core(vc, 2)), "S_NOT_DC") != 0; i++) {
        vc_run(vc, 50);
    }
    vc_monitor_result(vc, 2, "r", 7);
    vc_run(vc, MINUTE);
    value_is(vc, 1, "//lrm_rsc_op[@id='r_last_failure_0']", "rc-code", "7");
    vc_free(vc);
}

/* ---- node_state ---- */

/* Of what node2 reports when it joins; the DC here is Quorate's code, and writes words soon after. */
static bool reports_times(const char *dc)
{
    vcluster_t *vc = vc_new(2, NULL);
    bool times = false;

    join(vc, 1, dc);
    vc_slow_cib(vc, 1, 100);
    vc_start(vc, 2);
    for (unsigned i = 0; i < 200 && !times; i++) {
        vc_run(vc, 50);
        times = vc_cib_get(vc, 1, STATE("2") "[@in_ccm > 1700000000 and @crmd > 1700000000]", "id") != NULL;
    }
    vc_free(vc);
    return times;
}

static void a_member_writes_what_its_dc_reads(void **state)
{
    assert_true(reports_times("3.19.0"));
    assert_false(reports_times("3.17.4"));
    assert_false(reports_times(NULL));
}

static void a_dc_rewrites_times_as_words(void **state)
{
    vcluster_t *vc = pair(NULL, NULL);

    vc_cib_modify(vc, 1, "status",
                  "<status><node_state id='7' uname='absent' in_ccm='0' crmd='0'/>"
                  "<node_state id='far' uname='far' remote_node='true' in_ccm='1700000001'/></status>");
    elect(vc, 1);
    value_is(vc, 2, STATE("7"), "in_ccm", "false");
    value_is(vc, 2, STATE("7"), "crmd", "offline");
    value_is(vc, 2, STATE("far"), "in_ccm", "true");
    vc_free(vc);
}

static vcluster_t *with_pending_timeout(const char *second)
{
    vcluster_t *vc = pair(NULL, second);

    vc_cib_modify(vc, 1, "crm_config",
                  "<cluster_property_set id='p'><nvpair id='p1' name='node-pending-timeout' value='2min'/>"
                  "</cluster_property_set>");
    vc_run(vc, MINUTE);
    vc_start_corosync(vc, 3);
    vc_run(vc, 119 * 1000);
    return vc;
}

static void the_scheduler_is_asked_when_a_node_has_been_pending_too_long(void **state)
{
    vcluster_t *vc = with_pending_timeout("3.20.0");
    unsigned calls = vc_scheduler_calls(vc);

    vc_run(vc, 2000);
    assert_int_equal(vc_scheduler_calls(vc), calls + 1);
    assert_string_equal(vc_scheduler_given(vc, STATE("3"), "in_ccm"), "1700000180");
    value_is(vc, 1, STATE("2"), "in_ccm", "true");
    join(vc, 3, NULL);
    value_is(vc, 1, STATE("3"), "in_ccm", "true");
    vc_free(vc);
}

static void no_time_is_written_beside_an_old_member(void **state)
{
    vcluster_t *vc = with_pending_timeout("3.17.4");

    value_is(vc, 1, STATE("3"), "in_ccm", "true");
    vc_free(vc);
}

static void a_controller_that_left_is_not_waited_for(void **state)
{
    vcluster_t *vc = with_pending_timeout(NULL);

    join(vc, 3, NULL);
    vc_start_corosync(vc, 3);
    vc_kill_controller(vc, 3);
    vc_run(vc, 5 * MINUTE);
    assert_string_equal(vc_scheduler_given(vc, STATE("3"), "in_ccm"), "true");
    vc_free(vc);
}

/* ---- the CIB's feature set ---- */

static void mark(vcluster_t *vc, unsigned node, const char *feature_set, bool needed)
{
    xmlNode *cib = vc_cib(vc, node);

    xml_set(cib, "crm_feature_set", feature_set);
    if (needed) {
        xmlNode *set = xml_add(xml_add(xml_first(cib, "configuration"), "rsc_defaults"), "meta_attributes");
        xmlNode *pair = xml_add(set, "nvpair");

        xml_set(set, "id", "defaults");
        xml_set(pair, "id", "threshold");
        xml_set(pair, "name", "migration-threshold");
        xml_set(pair, "value", "-1");
    }
}

static void a_dc_lowers_a_mark_that_means_nothing(void **state)
{
    vcluster_t *vc = vc_new(1, NULL);

    mark(vc, 1, "3.20.0", false);
    join(vc, 1, NULL);
    value_is(vc, 1, "/cib", "crm_feature_set", "3.16.1");
    assert_int_equal(logged(vc, "Lowering"), 0);
    vc_free(vc);
}

static void a_needed_mark_is_kept_until_an_older_node_joins(void **state)
{
    vcluster_t *vc = vc_new(3, NULL);

    mark(vc, 1, "3.20.5", true);
    join(vc, 1, NULL);
    value_is(vc, 1, "/cib", "crm_feature_set", "3.20.5");
    join(vc, 2, "3.20.0");
    value_is(vc, 2, "/cib", "crm_feature_set", "3.20.0");
    assert_int_equal(logged(vc, "Lowering"), 0);
    join(vc, 3, "3.16.1");
    value_is(vc, 3, "/cib", "crm_feature_set", "3.16.1");
    assert_int_equal(logged(vc, "Lowering the CIB's feature set from 3.20.0 to 3.16.1"), 1);
    vc_free(vc);
}

static void a_member_lowers_its_mark_for_a_foreign_dc(void **state)
{
    vcluster_t *vc = vc_new(2, NULL);

    join(vc, 1, "3.16.1");
    mark(vc, 2, "3.20.0", true);
    join(vc, 2, NULL);
    assert_int_equal(logged(vc, "node2 Lowering"), 1);
    state_is(vc, 2, "S_NOT_DC");
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_newer_dc_is_joined_and_stays_dc),
        cmocka_unit_test(an_unknown_generation_is_not_joined),
        cmocka_unit_test(lead_newer_wins_the_next_election),
        cmocka_unit_test(a_refused_node_stays_down),
        cmocka_unit_test(a_failing_join_backs_off_and_names_its_cause),
        cmocka_unit_test(a_foreign_node_with_an_unusable_cib_is_refused),
        cmocka_unit_test(the_newest_cib_of_a_quorate_node_is_never_given_up),
        cmocka_unit_test(digests_follow_the_dc),
        cmocka_unit_test(actions_carry_the_oldest_feature_set),
        cmocka_unit_test(a_result_is_recorded_again_after_a_transaction),
        cmocka_unit_test(a_member_writes_what_its_dc_reads),
        cmocka_unit_test(a_dc_rewrites_times_as_words),
        cmocka_unit_test(the_scheduler_is_asked_when_a_node_has_been_pending_too_long),
        cmocka_unit_test(no_time_is_written_beside_an_old_member),
        cmocka_unit_test(a_controller_that_left_is_not_waited_for),
        cmocka_unit_test(a_dc_lowers_a_mark_that_means_nothing),
        cmocka_unit_test(a_needed_mark_is_kept_until_an_older_node_joins),
        cmocka_unit_test(a_member_lowers_its_mark_for_a_foreign_dc),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
