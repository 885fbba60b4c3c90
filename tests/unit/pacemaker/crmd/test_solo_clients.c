/* What tools ask a controller for (controller.md §5.9, §5.11, §8). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define HISTORY "//lrm_resource[@id='r']"
#define CLAIM "//claim[not(@released)]"

static void a_member_passes_a_ping_to_the_dc_and_the_answer_back(void **state)
{
    begin_member();
    client_asks("ping", "crm_sys_to='dc'", "");
    assert_true(did("ping[@crm_sys_to='dc'][@crm_sys_from='client']") && !did("to_client"));
    hear(2, "ping", "crm_sys_to='client' crm_host_to='node1'", "");
    assert_true(did("to_client/*[@src='node2']"));

    begin_dc();
    hear(2, "ping", "crm_sys_to='dc' crm_sys_from='tool'", "");
    assert_true(did("ping[@to='node2'][@crm_sys_to='tool']//ping_response[@crmd_state='S_IDLE']"));
}

static void a_member_answers_questions_about_nodes(void **state)
{
    begin_member();
    client_asks("node-info", "id='2'", "");
    assert_true(did("to_client//crm_xml/node[@uname='node2']"));
    client_asks("list-nodes", "", "");
    assert_int_equal(times("to_client//nodes/node"), 3);
}

static void a_request_for_another_node_goes_there(void **state)
{
    begin_dc();
    client_asks_about_r("lrm_delete", "node2");
    assert_true(did("lrm_delete[@to='node2']"));
}

/* A removed resource is not probed either, so that it is left running. */
static void a_cleanup_erases_the_history(void **state)
{
    for (int configured = 0; configured <= 1; configured++) {
        begin_dc();
        if (configured) {
            add_resource("r");
        }
        start_and_monitor("node1");
        forget();
        client_asks_about_r("lrm_delete", "node1");
        assert_false(cib_has(HISTORY) || did("run"));
        assert_logged("Resource state removal");
        assert_true(input_has("//nvpair[@name='last-lrm-refresh']"));
        assert_true(did("to_client/*[@crm_task='lrm_invoke']"));
    }
}

/* crm_resource --fail: it counts as a failure, though no transition asked for the operation. */
static void a_client_fails_a_resource(void **state)
{
    begin_dc();
    start_and_monitor("node1");
    client_asks_about_r("lrm_fail", "node1");
    assert_true(cib_has("//lrm_rsc_op[@id='r_last_failure_0'][@operation_key='r_asyncmon_0']"));
    assert_true(did("attribute[@name='fail-count-r#asyncmon_0'][@value='value++']"));
    assert_true(did("attribute[@name='last-failure-r#asyncmon_0']"));
}

static void permit(const char *user, const char *permission)
{
    cib_modify("configuration",
               text("<configuration><acls><acl_role id='as-%s'><acl_permission id='for-%s' %s/></acl_role>"
                    "<acl_target id='%s'><role id='as-%s'/></acl_target></acls></configuration>",
                    user, user, permission, user, user));
    set_option("enable-acl", "true");
}

static bool may_refresh_all(const char *permission)
{
    begin_dc();
    add_resource("r");
    add_resource("other");
    start_and_monitor("node1");
    permit("user", permission);
    client_asks("probe_again", "crm_user='user' crm_host_to='node1'",
                "<data_for_probe_again on_node='node1'/>");
    assert_true(did("to_client"));
    return !cib_has(HISTORY);
}

static void a_refresh_needs_the_right_to_write_the_history_or_all_resources(void **state)
{
    assert_false(may_refresh_all("kind='read' xpath='/cib'"));
    assert_true(may_refresh_all("kind='write' xpath='//lrm'"));
    assert_false(may_refresh_all("kind='write' object-type='primitive' reference='r'"));
    assert_true(may_refresh_all("kind='write' xpath='//primitive'"));
}

/* ---- a node that is offline ---- */

static void lose_node3_with_r(bool stays_dc)
{
    begin_dc();
    add_resource("r");
    record("start", "node3");
    node_vanishes(3);
    if (!stays_dc) {
        hear_vote(2, OWN_CPU_S + 1);
        hear_offer(2, AS_QUORATE);
        hear_welcome(2, "keeps-claims='true'");
    }
}

static void refresh_offline(const char *rsc, const char *user)
{
    client_asks("lrm_delete", text("crm_user='%s'", user),
                text("<rsc_op on_node='node3' mode='cib'><primitive id='%s'/></rsc_op>", rsc));
}

/* That is stonith_admin --confirm, too. */
static void a_fencing_releases_a_claim_and_a_loss_does_not(void **state)
{
    lose_node3_with_r(true);
    assert_true(input_claims("r", "node3"));
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    assert_false(cib_has(CLAIM) || input_claims("r", "node3"));
}

static void a_refresh_of_an_offline_node_releases(void **state)
{
    for (int on_dc = 0; on_dc <= 1; on_dc++) {
        lose_node3_with_r(on_dc);
        refresh_offline("other", "root");
        assert_true(cib_has(CLAIM));
        refresh_offline("r", "root");
        assert_false(cib_has(HISTORY " | " CLAIM));
        assert_true(cib_has("//claim[@released-by='root on node1']"));
        assert_false(on_dc && input_claims("r", "node3"));
    }
}

static void a_release_by_order_needs_the_right_to_write(void **state)
{
    for (int with_history = 0; with_history <= 1; with_history++) {
        lose_node3_with_r(false);
        permit("viewer", "kind='read' xpath='/cib'");
        permit("operator", "kind='write' xpath='//status'");
        if (!with_history) {
            cib_delete("//lrm[@id=3]");
        }
        refresh_offline("r", "viewer");
        refresh_offline("r", "stranger");
        assert_true(cib_has(CLAIM));
        refresh_offline("r", "operator");
        assert_false(cib_has(CLAIM));
    }
}

/* The resource is not configured, and has neither a history nor a claim. */
static void the_release_of_what_was_left_needs_the_right_to_write(void **state)
{
    lose_node3_with_r(false);
    cib_modify("nodes", "<node id='3' uname='node3'><instance_attributes id='nodes-3'>"
                        "<nvpair id='sbd' name='sbd-watchdog-timeout' value='5s'/>"
                        "<nvpair id='left' name='left-running-gone' value='Started'/>"
                        "</instance_attributes></node>");
    permit("viewer", "kind='read' xpath='/cib'");
    permit("operator", "kind='write' xpath='//status'");
    pass(2000);
    refresh_offline("gone", "viewer");
    assert_true(cib_has("//nvpair[@id='left']"));
    refresh_offline("gone", "operator");
    assert_false(cib_has("//nvpair[@id='left']"));
}

static void the_end_of_a_shutdown_lock_releases_nothing(void **state)
{
    lose_node3_with_r(true);
    carry_out("lrm_delete", "node3", .element = "crm_event", .more = "mode='cib'");
    assert_false(cib_has(HISTORY));
    assert_true(input_claims("r", "node3"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_member_passes_a_ping_to_the_dc_and_the_answer_back),
        cmocka_unit_test(a_member_answers_questions_about_nodes),
        cmocka_unit_test(a_request_for_another_node_goes_there),
        cmocka_unit_test(a_cleanup_erases_the_history),
        cmocka_unit_test(a_client_fails_a_resource),
        cmocka_unit_test(a_refresh_needs_the_right_to_write_the_history_or_all_resources),
        cmocka_unit_test(a_fencing_releases_a_claim_and_a_loss_does_not),
        cmocka_unit_test(a_refresh_of_an_offline_node_releases),
        cmocka_unit_test(a_release_by_order_needs_the_right_to_write),
        cmocka_unit_test(the_release_of_what_was_left_needs_the_right_to_write),
        cmocka_unit_test(the_end_of_a_shutdown_lock_releases_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
