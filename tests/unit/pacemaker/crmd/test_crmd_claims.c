/* When controllers make, keep and release claims (doc/design/claims.md). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"

#define ON_NODE3 "//claim[@rsc='r'][@node='node3'][not(@released)]"
#define TO_NODE3 "CRM_meta_migrate_source='node2' CRM_meta_migrate_target='node3'"

static void run_action(vcluster_t *vc, const char *op, int rc, const char *node, const char *extra)
{
    vc_operation(vc, "r", op, rc, 50);
    next_action(vc, rsc_op(1, "r", op, 0, MAX(rc, 0), node, extra));
    poke(vc, 1);
    vc_run(vc, 5000);
}

static vcluster_t *cluster_with_r_on(const char *node)
{
    vcluster_t *vc = cluster_of(3);

    configure(vc, "r");
    run_action(vc, "start", 0, node, "");
    return vc;
}

/* As when a copy without them wins. */
static void lose_evidence(vcluster_t *vc, unsigned node)
{
    xmlNode *status = xml_first(vc_cib(vc, node), "status");

    xml_free(xml_first(status, "claims"));
    xml_foreach(state, status, "node_state") {
        xml_free(xml_first(state, "lrm"));
    }
}

static void a_start_waits_for_its_claim(void **state)
{
    vcluster_t *vc = cluster_of(3);
    unsigned ms = 0;

    configure(vc, "r");
    vc_slow_cib(vc, 1, 1000);
    next_action(vc, rsc_op(1, "r", "start", 0, 0, "3", ""));
    poke(vc, 2);
    for (; vc_cib_get(vc, 3, ON_NODE3, "rsc") == NULL && ms < MINUTE; ms += 100) {
        value_is(vc, 3, "//lrm_rsc_op", "operation", NULL);
        vc_run(vc, 100);
    }
    vc_run(vc, 5000);
    value_is(vc, 3, "//lrm_rsc_op", "operation", "start");
    vc_free(vc);
}

static void a_start_that_is_not_sent_leaves_no_claim(void **state)
{
    vcluster_t *vc = cluster_of(3);
    g_autofree char *first = rsc_op(1, "x", "stop", 0, 0, "2", ""),
                    *then = rsc_op(2, "r", "start", 0, 0, "3", "");
    g_autofree char *graph = g_strdup_printf("<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
                                             "<synapse id='1'><action_set>%s</action_set><inputs><trigger>%s"
                                             "</trigger></inputs></synapse>",
                                             first, then, first);

    configure(vc, "r");
    vc_operation(vc, "x", "stop", 1, 5000);
    vc_next_graph(vc, graph);
    poke(vc, 1);
    vc_run(vc, 3000);
    value_is(vc, 2, ON_NODE3, "rsc", "r");
    vc_run(vc, MINUTE);
    value_is(vc, 2, ON_NODE3, "rsc", NULL);
    vc_free(vc);
}

static void only_proof_releases(void **state)
{
    static const struct {
        const char *op;
        int rc;
        bool releases;
    } cases[] = {{"stop", 0, true},
                 {"stop", 1, false},
                 {"monitor", 7, true},
                 {"monitor", 0, false},
                 {"delete", 0, false}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        vcluster_t *vc = cluster_with_r_on("3");

        run_action(vc, cases[i].op, cases[i].rc, "3", "");
        value_is(vc, 2, ON_NODE3, "rsc", cases[i].releases ? NULL : "r");
        vc_free(vc);
    }
}

static void a_demotion_releases_the_promotion_alone(void **state)
{
    vcluster_t *vc = cluster_with_r_on("3");

    run_action(vc, "promote", 0, "3", "");
    value_is(vc, 2, ON_NODE3 "[@role]", "role", "Promoted");
    run_action(vc, "demote", 0, "3", "");
    value_is(vc, 2, ON_NODE3 "[@role]", "role", NULL);
    value_is(vc, 2, ON_NODE3, "rsc", "r");
    vc_free(vc);
}

static void what_a_probe_finds_is_claimed(void **state)
{
    static const struct {
        int rc;
        const char *role;
    } cases[] = {{0, NULL}, {190, NULL}, {8, "Promoted"}, {191, "Promoted"}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        vcluster_t *vc = cluster_of(3);

        configure(vc, "r");
        run_action(vc, "monitor", cases[i].rc, "3", "");
        assert_true(is_claimed(vc, 1, "r", "node3"));
        value_is(vc, 2, ON_NODE3 "[@role]", "role", cases[i].role);
        vc_free(vc);
    }
}

/* That is stonith_admin --confirm, too. */
static void fencing_releases_and_a_loss_does_not(void **state)
{
    vcluster_t *vc = cluster_with_r_on("3");

    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    assert_true(is_claimed(vc, 1, "r", "node3"));
    vc_fence_by_hand(vc, 3);
    vc_run(vc, 5000);
    value_is(vc, 2, ON_NODE3, "rsc", NULL);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

/* The source's controller is lost during the migration, so that nobody reports its end. */
static void the_target_is_believed_when_the_migration_has_ended(void **state)
{
    vcluster_t *vc = cluster_with_r_on("2");

    run_action(vc, "migrate_to", -1, "2", TO_NODE3);
    vc_kill_controller(vc, 2);
    vc_run(vc, 5000);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    run_action(vc, "monitor", 7, "3", "");
    run_action(vc, "stop", 0, "3", "");
    value_is(vc, 2, ON_NODE3, "from", "node2");
    run_action(vc, "monitor", 7, "2", "");
    value_is(vc, 2, ON_NODE3, "from", NULL);
    assert_true(is_claimed(vc, 1, "r", "node3"));
    run_action(vc, "monitor", 7, "3", "");
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

/* Only the target is left of those who knew, and its copy of the CIB loses. */
static void a_join_brings_a_claim_back(void **state)
{
    static const int split[] = {1, 1, 2}, whole[] = {1, 1, 1};
    vcluster_t *vc = cluster_with_r_on("2");

    run_action(vc, "migrate_to", 0, "2", TO_NODE3);
    vc_partition(vc, split);
    for (unsigned node = 1; node <= 2; node++) {
        vc_crash(vc, node);
        lose_evidence(vc, node);
    }
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, MINUTE);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    lose_evidence(vc, 3);
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    assert_true(is_claimed(vc, 1, "r", "node3"));
    value_is(vc, 2, ON_NODE3, "rsc", "r");
    vc_free(vc);
}

static void a_join_brings_no_released_claim_back(void **state)
{
    static const int split[] = {1, 2, 1}, whole[] = {1, 1, 1};
    vcluster_t *vc = cluster_with_r_on("3");

    vc_partition(vc, split);
    vc_run(vc, MINUTE);
    vc_crash(vc, 3);
    vc_fence_by_hand(vc, 3);
    vc_run(vc, MINUTE);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    assert_false(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

/* Node2 was a DC of its own when the claim was released. */
static void a_node_learns_of_the_releases_it_has_missed(void **state)
{
    static const int split[] = {1, 2, 1}, whole[] = {1, 1, 1};
    vcluster_t *vc = cluster_with_r_on("3");

    vc_partition(vc, split);
    vc_run(vc, MINUTE);
    run_action(vc, "stop", 0, "3", "");
    assert_true(crmd_has_claim(vc_core(vc, 2), "r", "node3", false));
    vc_partition(vc, whole);
    vc_run(vc, MINUTE);
    assert_false(crmd_has_claim(vc_core(vc, 2), "r", "node3", false));
    vc_free(vc);
}

/* Such a DC has written its uuid, and may have fenced the node since. */
static void a_dc_without_claims_voids_them(void **state)
{
    for (int foreign = 0; foreign < 2; foreign++) {
        vcluster_t *vc = cluster_with_r_on("3");

        vc_crash(vc, 3);
        vc_run(vc, MINUTE);
        vc_upstream(vc, 1, foreign);
        crmd_cib_replaced(vc_core(vc, 1), -1);
        vc_run(vc, MINUTE);
        vc_crash(vc, 1);
        if (foreign) {
            xml_set(vc_cib(vc, 2), "dc-uuid", "9");
        }
        vc_run(vc, MINUTE);
        assert_int_equal(is_claimed(vc, 2, "r", "node3"), !foreign);
        value_is(vc, 2, ON_NODE3, "rsc", foreign ? NULL : "r");
        vc_free(vc);
    }
}

static void released_claims_do_not_pile_up(void **state)
{
    vcluster_t *vc = cluster_of(3);

    configure(vc, "r");
    for (int i = 0; i < 105; i++) {
        run_action(vc, "start", 0, "3", "");
        run_action(vc, "stop", 0, "3", "");
    }
    value_is(vc, 2, "//claim[1]", "released", "true");
    value_is(vc, 2, "//claim[10]", "released", NULL);
    vc_free(vc);
}

static vcluster_t *cluster_with_r_on_a_lost_node(void)
{
    vcluster_t *vc = cluster_with_r_on("3");

    vc_crash(vc, 3);
    vc_run(vc, MINUTE);
    return vc;
}

/* crm_resource --refresh -r RSC -N node3 */
static void refresh_offline(vcluster_t *vc, unsigned on, const char *rsc, const char *user)
{
    g_autofree char *request = g_strdup_printf(
        "<m t='crmd' subt='request' reference='r' crm_task='lrm_delete' crm_sys_to='crmd' crm_user='%s'>"
        "<crm_xml><rsc_op on_node='node3' mode='cib'><primitive id='%s'/></rsc_op></crm_xml></m>",
        user, rsc);

    vc_inject(vc, on, NULL, request);
    vc_run(vc, 5000);
}

static void a_refresh_of_an_offline_node_releases(void **state)
{
    for (unsigned on = 1; on <= 2; on++) {
        vcluster_t *vc = cluster_with_r_on_a_lost_node();
        g_autofree char *who = g_strdup_printf("root on node%u", on);

        refresh_offline(vc, on, "other", "root");
        assert_true(is_claimed(vc, 1, "r", "node3"));
        refresh_offline(vc, on, "r", "root");
        value_is(vc, 2, "//lrm_resource[@id='r']", "id", NULL);
        value_is(vc, 2, "//claim[@released]", "released-by", who);
        assert_false(is_claimed(vc, 1, "r", "node3"));
        vc_free(vc);
    }
}

static void lose_history(vcluster_t *vc)
{
    for (unsigned node = 1; node <= 2; node++) {
        xml_free(xml_first(xml_find(xml_first(vc_cib(vc, node), "status"), "node_state", "id", "3"), "lrm"));
    }
}

static void a_release_by_order_needs_the_right_to_write(void **state)
{
    for (int with_history = 0; with_history < 2; with_history++) {
        vcluster_t *vc = cluster_with_r_on_a_lost_node();

        vc_cib_modify(
            vc, 1, "configuration",
            "<configuration><crm_config><cluster_property_set id='acl'><nvpair id='acl-on' "
            "name='enable-acl' value='true'/></cluster_property_set></crm_config><acls>"
            "<acl_role id='reads'><acl_permission id='p' kind='read' xpath='/cib'/></acl_role>"
            "<acl_role id='cleans'><acl_permission id='q' kind='write' xpath='//status'/></acl_role>"
            "<acl_target id='viewer'><role id='reads'/></acl_target>"
            "<acl_target id='operator'><role id='cleans'/></acl_target></acls></configuration>");
        vc_run(vc, 5000);
        if (!with_history) {
            lose_history(vc);
        }
        refresh_offline(vc, 2, "r", "viewer");
        refresh_offline(vc, 2, "r", "stranger");
        value_is(vc, 1, ON_NODE3, "rsc", "r");
        refresh_offline(vc, 2, "r", "operator");
        value_is(vc, 1, ON_NODE3, "rsc", NULL);
        vc_free(vc);
    }
}

static void the_end_of_a_shutdown_lock_releases_nothing(void **state)
{
    vcluster_t *vc = cluster_with_r_on_a_lost_node();

    next_action(vc, strdup("<crm_event id='1' operation='lrm_delete' mode='cib' on_node='node3' "
                           "on_node_uuid='3'><primitive id='r'/><attributes/></crm_event>"));
    poke(vc, 1);
    vc_run(vc, 5000);
    value_is(vc, 2, "//lrm_resource[@id='r']", "id", NULL);
    assert_true(is_claimed(vc, 1, "r", "node3"));
    vc_free(vc);
}

static void the_scheduler_renames_or_drops_a_claim(void **state)
{
    for (int renames = 0; renames < 2; renames++) {
        vcluster_t *vc = cluster_with_r_on_a_lost_node();
        g_autofree char *transition = g_strdup(vc_cib_get(vc, 1, ON_NODE3, "transition"));
        g_autofree char *graph =
            g_strdup_printf("<misnamed_claim id='%s' rsc='r' node='node3' %s/>",
                            vc_cib_get(vc, 1, ON_NODE3, "id"), renames ? "name='s'" : "");

        vc_next_graph(vc, graph);
        poke(vc, 1);
        vc_run(vc, 5000);
        value_is(vc, 2, ON_NODE3, "rsc", NULL);
        value_is(vc, 2, "//claim[not(@released)]", "rsc", renames ? "s" : NULL);
        value_is(vc, 2, "//claim[@rsc='s']", "transition", renames ? transition : NULL);
        vc_free(vc);
    }
}

/* Without the mark, a node that joins with the claim in its memory would have it restored. */
static void a_release_outlasts_the_takeover(void **state)
{
    vcluster_t *vc = cluster_with_r_on("1");

    vc_slow_cib(vc, 2, 100);
    vc_crash(vc, 1);
    for (unsigned ms = 0; ms < MINUTE && strcmp(crmd_state_name(vc_core(vc, 2)), "S_FINALIZE_JOIN") != 0;
         ms++) {
        vc_run(vc, 1);
    }
    state_is(vc, 2, "S_FINALIZE_JOIN");
    vc_fence_by_hand(vc, 1);
    vc_run(vc, MINUTE);
    value_is(vc, 2, "//claim[@node='node1']", "released", "true");
    value_is(vc, 2, "//claims", "dc", "2");
    assert_false(is_claimed(vc, 2, "r", "node1"));
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_start_waits_for_its_claim),
        cmocka_unit_test(a_start_that_is_not_sent_leaves_no_claim),
        cmocka_unit_test(only_proof_releases),
        cmocka_unit_test(a_demotion_releases_the_promotion_alone),
        cmocka_unit_test(what_a_probe_finds_is_claimed),
        cmocka_unit_test(fencing_releases_and_a_loss_does_not),
        cmocka_unit_test(the_target_is_believed_when_the_migration_has_ended),
        cmocka_unit_test(a_join_brings_a_claim_back),
        cmocka_unit_test(a_join_brings_no_released_claim_back),
        cmocka_unit_test(a_node_learns_of_the_releases_it_has_missed),
        cmocka_unit_test(a_dc_without_claims_voids_them),
        cmocka_unit_test(released_claims_do_not_pile_up),
        cmocka_unit_test(a_refresh_of_an_offline_node_releases),
        cmocka_unit_test(a_release_by_order_needs_the_right_to_write),
        cmocka_unit_test(the_end_of_a_shutdown_lock_releases_nothing),
        cmocka_unit_test(the_scheduler_renames_or_drops_a_claim),
        cmocka_unit_test(a_release_outlasts_the_takeover),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
