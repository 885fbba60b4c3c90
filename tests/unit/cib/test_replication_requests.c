/* Which node executes a request, who gets the reply, and what subscribers learn (cib.md §3.7, §3.8, §8). */
#include "config.h"

#include "cib/schema/schema_files.h"
#include "tests/unit/cib/one_manager.h"

#define TRANSACTION(op, section, data)                                                                       \
    "<cib_transaction><cib_command cib_op='" op "' cib_section='" section "'><cib_calldata>" data            \
    "</cib_calldata></cib_command></cib_transaction>"

/* ---- routes ---- */

static void a_clients_request_goes_to_the_nodes_that_must_execute_it(void **state)
{
    static const struct {
        const char *op, *attributes;
        bool privileged;
        const char *sent, *replies;
    } cases[] = {
        {CIB_OP_QUERY, "", false, "", "ok"},
        {CIB_OP_QUERY, "cib_host=''", false, "", "ok"},
        {CIB_OP_QUERY, "cib_host='N1'", false, "", "ok"},
        {CIB_OP_QUERY, "cib_host='n2'", false, "cib_query>n2", ""},
        {CIB_OP_QUERY, "cib_callopt='16'", false, "", ""},
        {CIB_OP_QUERY, "cib_clientid='-'", false, "", ""},
        {CIB_OP_BUMP, "cib_host='n2'", true, "cib_bump", "ok"},
        {CIB_OP_BUMP, "", false, "", "-13"},
        {CIB_OP_BUMP, "cib_callopt='1024'", true, "", "-22"},
        {CIB_OP_UPGRADE, "cib_host='n2'", true, "cib_upgrade>n2", ""},
        {CIB_OP_UPGRADE, "cib_host=''", true, "cib_upgrade", ""},
        {CIB_OP_PRIMARY, "", false, "", "-13"},
        {CIB_OP_PRIMARY, "cib_host='n2'", true, "", "ok"},
        {CIB_OP_IS_PRIMARY, "", true, "", "ok"},
        {CIB_OP_SECONDARY_ALL, "", true, "", "ok"},
        {CIB_OP_IS_PRIMARY, "", true, "", "-1"},
        {CIB_OP_SECONDARY, "cib_host='n2'", true, "", "ok"},
        {"unknown", "", true, "", ""},
    };

    boot(3);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *request = with(command(cases[i].op, NULL, NULL), cases[i].attributes);

        cib_core_request(n1.core, request, cases[i].privileged);
        echo();
        expect_sent(cases[i].sent);
        expect_replies(cases[i].replies);
    }
}

static void a_peers_message_is_executed_and_answered_only_where_it_is_meant(void **state)
{
    static const struct {
        const char *from, *op, *attributes, *sent, *replies;
        bool changes;
    } cases[] = {
        {"n2", CIB_OP_BUMP, "", "", "", true},
        {NULL, CIB_OP_BUMP, "", "", "", true},
        {"n2", CIB_OP_BUMP, "cib_host=''", "", "", true},
        {"n2", CIB_OP_BUMP, "cib_host='n1'", "", "", true},
        {"n2", CIB_OP_BUMP, "cib_host='n3'", "", "", false},
        {"n2", CIB_OP_BUMP, "cib_update='true'", "", "", false},
        {"n2", CIB_OP_BUMP, "cib_isreplyto='n1'", "", "", false},
        {"n2", CIB_OP_BUMP, "cib_step='unknown'", "", "", false},
        {"n2", CIB_OP_REPLACE, "cib_host='n3' cib_delegated_from='n1'", "", "", false},
        {"n2", CIB_OP_QUERY, "", "", "", false},
        {"n2", CIB_OP_QUERY, "cib_host='n1'", "cib_query>n2", "", false},
        {"n1", CIB_OP_QUERY, "cib_host='n1' cib_delegated_from='n1'", "", "ok", false},
        {NULL, CIB_OP_QUERY, "cib_host='n1'", "", "", false},
        {"n2", CIB_OP_QUERY, "cib_isreplyto='n1' cib_rc='-6'", "", "-6", false},
        {NULL, CIB_OP_SYNC_ONE, "src='n3'", "cib_replace", "", false},
        {"n2", CIB_OP_SHUTDOWN, "", "cib_shutdown_req>n2", "", false},
        {"n2", CIB_OP_SHUTDOWN, "cib_isreplyto='n1'", "", "", false},
        {"n2", CIB_OP_UPGRADE, "cib_isreplyto='n1' cib_upgrade_rc='-211'", "", "-211", false},
        {"n2", CIB_OP_UPGRADE, "cib_isreplyto='n3' cib_upgrade_rc='-211'", "", "", false},
        {"n2", "unknown", "", "", "", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot(3);
        receive(cases[i].from, with(command(cases[i].op, NULL, NULL), cases[i].attributes));
        expect_sent(cases[i].sent);
        expect_replies(cases[i].replies);
        expect_attributes(own_cib(), cases[i].changes ? "epoch='2'" : "epoch='1'");
    }
}

static void a_reply_names_its_call_and_why_it_failed(void **state)
{
    boot(3);
    submit(with_number(command(CIB_OP_QUERY, "nodes", NULL), "cib_callopt", CIB_OPT_SYNC_CALL));
    expect_attributes(last("reply"), "t='cib' cib_op='cib_query' cib_callid='1' cib_callopt='4096'");
    assert_non_null(below(last("reply"), "nodes"));
    assert_true(n1.reply_is_sync);
    assert_int_equal(n1.digest_ms, NOT_ARMED);
    submit(with_number(change(), "cib_callopt", CIB_OPT_TRANSACTION));
    expect_attributes(below(last("reply"), "failed_update"),
                      "id='r1' object_type='primitive' operation='cib_create'");
    assert_false(n1.reply_is_sync);
    n1.send_rc = -EIO;
    submit(change());
    expect_replies("ok -22 -5");
    assert_null(below(last("reply"), "cib_calldata"));
}

static void a_manager_leaves_only_on_the_first_answer_to_its_own_wish(void **state)
{
    boot(3);
    assert_int_equal(cib_core_leave(n1.core), 0);
    echo_one();
    assert_int_equal(n1.leaves, 0);
    echo();
    assert_int_equal(n1.leaves, 1);
    receive("n2", xml_copy(last(CIB_OP_SHUTDOWN)));
    assert_int_equal(n1.leaves, 1);
}

/* ---- schemas ---- */

static xmlNode *schemas_after(const char *name, const char *in_use)
{
    assert_string_equal(in_use, xml_get(own_cib(), "validate-with"));
    return xml_new(name);
}

static void schemas_come_from_the_node_that_is_asked(void **state)
{
    boot(3);
    submit(command(CIB_OP_SCHEMAS, NULL, NULL));
    assert_int_equal(xml_int_or(last("reply"), "cib_rc", 0), -EPROTO);
    n1.env.schemas_after = schemas_after;
    submit(with(command(CIB_OP_SCHEMAS, NULL, "<schema version='known'/>"), "cib_host='n2'"));
    expect_attributes(last("reply"), "cib_rc='0'");
    assert_non_null(below(last("reply"), "known"));
}

/* In place from 3.0, and into a new tree from older schemas. */
static int upgrade(void *arg, xmlNode *cib, const char *max, xmlNode **fresh)
{
    if (strcmp(xml_get(cib, "validate-with"), max) == 0) {
        return -PCMK_ERR_SCHEMA_UNCHANGED;
    }
    if (strcmp(xml_get(cib, "validate-with"), "pacemaker-3.0") != 0) {
        cib = *fresh = xml_copy(cib);
    }
    xml_set(cib, "validate-with", max);
    return 0;
}

static void boot_for_upgrade(const char *root)
{
    boot_into_term(3, "12");
    n1.env.upgrade = upgrade;
    submit(command(CIB_OP_PRIMARY, NULL, NULL));
    record(NULL, root);
}

static void the_primary_tells_all_how_far_to_upgrade_or_the_client_why_not(void **state)
{
    boot_for_upgrade("<cib validate-with='pacemaker-2.0'/>");
    receive("n2", with(command(CIB_OP_UPGRADE, NULL, NULL), "cib_user='ann' cib_callopt='1' cib_callid='7'"));
    expect_sent("cib_upgrade");
    expect_attributes(last(CIB_OP_UPGRADE), "cib_schema_max='pacemaker-3.9' cib_delegated_from='n2' "
                                            "cib_clientid='c' cib_user='ann' cib_callopt='1' cib_callid='7'");
    submit(command(CIB_OP_SECONDARY, NULL, NULL));
    echo();
    expect_attributes(own_cib(), "validate-with='pacemaker-3.9' admin_epoch='1'");
    submit(command(CIB_OP_PRIMARY, NULL, NULL));
    forget();
    receive(NULL, command(CIB_OP_UPGRADE, NULL, NULL));
    receive("n2", command(CIB_OP_UPGRADE, NULL, NULL));
    expect_sent("cib_upgrade>n2");
    expect_attributes(last(CIB_OP_UPGRADE), "cib_isreplyto='n2' cib_upgrade_rc='-211'");
    run_tool(command(CIB_OP_UPGRADE, NULL, NULL));
    expect_replies("-211");
    n1.env.upgrade = NULL;
    run_tool(command(CIB_OP_UPGRADE, NULL, NULL));
    assert_int_equal(xml_int_or(last("reply"), "cib_rc", 0), -EPROTONOSUPPORT);
}

static void an_upgrade_is_not_acknowledged_before_the_disks_have_it(void **state)
{
    boot_for_upgrade("<cib validate-with='pacemaker-3.0'/>");
    run_tool(command(CIB_OP_UPGRADE, NULL, NULL));
    expect_attributes(own_cib(), "validate-with='pacemaker-3.9'");
    expect_replies("");
    disk_writes(true);
    expect_replies("");
    receive("n2", xml_copy(last("saved")));
    expect_replies("ok");
}

static const char *unknown_to_pacemaker_2(void)
{
    return "pacemaker-4.0";
}

static void no_client_sets_a_schema_that_sbd_cannot_read(void **state)
{
    static const char *const changes[][2] = {
        {CIB_OP_MODIFY, "<cib validate-with='pacemaker-4.0'/>"},
        {CIB_OP_REPLACE, "<cib epoch='99' validate-with='pacemaker-4.0'><configuration/></cib>"},
        {CIB_OP_APPLY_DIFF, "<diff format='2'><change operation='modify' path='/cib'><change-result>"
                            "<cib validate-with='pacemaker-4.0'/></change-result></change></diff>"},
    };

    boot_for_upgrade("<cib validate-with='pacemaker-3.9'/>");
    n1.env.unreadable_schema = unknown_to_pacemaker_2;
    for (size_t i = 0; i < G_N_ELEMENTS(changes); i++) {
        submit(command(changes[i][0], NULL, changes[i][1]));
        expect_sent("");
        expect_replies("-22");
    }
    record(NULL, "<cib validate-with='pacemaker-3.10'/>");
    expect_attributes(own_cib(), "validate-with='pacemaker-3.10'");
    /* A peer's change is not refused, since the copies would differ. Nor is a schema that is in use. */
    receive("n2", command(CIB_OP_MODIFY, NULL, "<cib validate-with='pacemaker-4.0'/>"));
    record(NULL, "<cib validate-with='pacemaker-4.0' remote-tls-port='9'/>");
    expect_attributes(own_cib(), "validate-with='pacemaker-4.0' remote-tls-port='9'");
}

#define MEMBER_OF_3_0(id)                                                                                    \
    "<node_state id='" id "' join='member'><transient_attributes><instance_attributes>"                      \
    "<nvpair name='#feature-set' value='3.20.0'/></instance_attributes></transient_attributes></node_state>"

static void an_upgrade_stops_at_a_schema_that_sbd_can_read(void **state)
{
    boot_for_upgrade("<cib validate-with='pacemaker-3.0'/>");
    record("status", MEMBER_OF_3_0("1"));
    record("status", MEMBER_OF_3_0("2"));
    receive("n2", command(CIB_OP_UPGRADE, NULL, NULL));
    expect_attributes(last(CIB_OP_UPGRADE), "cib_schema_max='pacemaker-4.0'");
    n1.env.unreadable_schema = unknown_to_pacemaker_2;
    receive("n2", command(CIB_OP_UPGRADE, NULL, NULL));
    expect_attributes(last(CIB_OP_UPGRADE), "cib_schema_max='pacemaker-3.9'");
}

static void a_stand_alone_manager_upgrades_by_itself(void **state)
{
    boot_with(with(cib_empty(1), "validate-with='pacemaker-3.0'"), 0, 0);
    n1.env.upgrade = upgrade;
    cib_core_set_alone(n1.core, true);
    submit(with(command(CIB_OP_UPGRADE, NULL, NULL), "cib_schema_max='pacemaker-3.5'"));
    expect_attributes(own_cib(), "validate-with='pacemaker-3.5'");
    run_tool(command(CIB_OP_UPGRADE, NULL, NULL));
    expect_attributes(own_cib(), "validate-with='pacemaker-3.9'");
    disk_writes(true);
    expect_replies("ok ok");
    expect_sent("");
}

static void a_saved_file_keeps_the_feature_set_of_the_cluster(void **state)
{
    static const char *const cases[][2] = {
        {"crm_feature_set='3.17.4'", "crm_feature_set='3.17.4'"},
        {"crm_feature_set='3.10.0'", "crm_feature_set='" CRM_FEATURE_SET "'"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        boot_with(with(cib_empty(1), cases[i][0]), 0, 3);
        submit(command(CIB_OP_REPLACE, NULL, "<cib crm_feature_set='3.19.0'/>"));
        expect_attributes(below(last(CIB_OP_REPLACE), "cib"), cases[i][1]);
    }
    record(NULL, "<cib crm_feature_set='3.16.2'/>"); /* the DC may raise it */
    expect_attributes(own_cib(), "crm_feature_set='3.16.2'");
}

/* ---- what follows a change ---- */

static void a_daemons_change_reaches_the_disk_and_all_whom_it_concerns(void **state)
{
    static const struct {
        const char *op, *section, *data;
        int writes, options_read, refreshed;
    } cases[] = {
        {CIB_OP_CREATE, "status", "<node_state id='1'/>", 0, 0, 0},
        {CIB_OP_MODIFY, NULL, "<cib dc-uuid='1'/>", 0, 0, 0},
        {CIB_OP_CREATE, "nodes", "<node id='1'/>", 1, 0, 0},
        {CIB_OP_CREATE, "crm_config", "<cluster_property_set id='s'/>", 1, 1, 0},
        {CIB_OP_DELETE, "nodes", "<node id='none'/>", 0, 0, 0},
        {CIB_OP_REPLACE, "status", "<node_state id='1' join='down'/>", 1, 0, CIB_CHANGED_STATUS},
        {CIB_OP_REPLACE, "status", "<node_state id='1' join='down'/>", 1, 0, 0},
        {CIB_OP_REPLACE, NULL, "<node_state id='1'/>", 1, 0, CIB_CHANGED_STATUS},
        {CIB_OP_REPLACE, "nodes", "<node id='1' uname='n1'/>", 1, 0, CIB_CHANGED_NODES},
        {CIB_OP_COMMIT, NULL, TRANSACTION("cib_create", "status", "<node_state id='2'/>"), 0, 0, 0},
        {CIB_OP_COMMIT, NULL, TRANSACTION("cib_bump", "all", ""), 1, 0, 0},
        {CIB_OP_COMMIT, NULL, TRANSACTION("cib_replace", "nodes", "<nodes/>"), 1, 0, CIB_CHANGED_NODES},
        {CIB_OP_REPLACE, NULL, "<configuration><nodes/><alerts/></configuration>", 1, 1, CIB_CHANGED_ALERTS},
        {CIB_OP_REPLACE, NULL, "<configuration><nodes/></configuration>", 1, 0, CIB_CHANGED_ALERTS},
        {CIB_OP_MODIFY, NULL, "<configuration><crm_config id='c'/></configuration>", 1, 1, 0},
        {CIB_OP_DELETE, NULL, "<configuration/>", 1, 1, 0},
        {CIB_OP_ERASE, NULL, NULL, 1, 1, CIB_CHANGED_NODES | CIB_CHANGED_ALERTS | CIB_CHANGED_STATUS},
    };

    boot(3);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        forget();
        receive("n2", with(command(cases[i].op, cases[i].section, cases[i].data), "cib_clientname='crmd'"));
        int refreshed = xml_int_or(last(CIB_NOTIFY_REFRESH), "cib_change_section", 0);

        if ((int)n1.writes != cases[i].writes || (int)n1.options_read != cases[i].options_read ||
            refreshed != cases[i].refreshed) {
            fail_msg("case %zu has the effects %u, %u, %d", i, n1.writes, n1.options_read, refreshed);
        }
        expect_sent("");
    }
}

static void a_patch_of_the_old_format_may_touch_anything(void **state)
{
    boot_with(with(cib_empty(1), "crm_feature_set='3.0.8'"), 0, 3);
    receive("n2", command(CIB_OP_CREATE, "crm_config", "<cluster_property_set id='s'/>"));
    assert_int_equal(n1.options_read, 1);
}

static void subscribers_learn_what_has_changed_unless_the_client_forbids_it(void **state)
{
    boot(3);
    receive("n2", command(CIB_OP_REPLACE, "nodes", "<nodes><node id='1'/></nodes>"));
    expect_attributes(last(CIB_NOTIFY_DIFF),
                      "t='cib_notify' subt='cib_diff_notify' cib_op='cib_replace' cib_rc='0' "
                      "cib_object_type='nodes' cib_clientid='c' cib_clientname='cibadmin'");
    expect_attributes(below(last(CIB_NOTIFY_DIFF), "generation_tuple"), "epoch='2'");
    assert_non_null(below(below(last(CIB_NOTIFY_DIFF), "cib_update"), "node"));
    assert_non_null(below(last(CIB_NOTIFY_DIFF), "diff"));
    expect_attributes(last(CIB_NOTIFY_REFRESH),
                      "t='cib_notify' subt='cib_refresh_notify' cib_op='cib_replace' cib_rc='0'");
    expect_attributes(below(last(CIB_NOTIFY_REFRESH), "generation_tuple"), "epoch='2'");
    receive("n2", command(CIB_OP_BUMP, NULL, NULL));
    assert_null(below(last(CIB_NOTIFY_DIFF), "cib_update"));
    forget();
    receive("n2", with_number(change(), "cib_callopt", CIB_OPT_INHIBIT_NOTIFY | CIB_OPT_INHIBIT_BCAST));
    receive("n2", with_number(change(), "cib_callopt", CIB_OPT_DRYRUN));
    assert_null(last(CIB_NOTIFY_DIFF));
    expect_attributes(own_cib(), "epoch='3'");
}

static void only_a_transaction_that_changes_something_is_followed_by_a_copy(void **state)
{
    boot(3);
    run_tool(command(CIB_OP_COMMIT, NULL, TRANSACTION("cib_delete", "status", "<node_state id='2'/>")));
    expect_sent("cib_commit_transact");
    run_tool(command(CIB_OP_COMMIT, NULL, TRANSACTION("cib_create", "status", "<node_state id='2'/>")));
    expect_sent("cib_commit_transact cib_replace");
    expect_attributes(last(CIB_OP_REPLACE), "cib_clientname='cibadmin'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        manager_test(a_clients_request_goes_to_the_nodes_that_must_execute_it),
        manager_test(a_peers_message_is_executed_and_answered_only_where_it_is_meant),
        manager_test(a_reply_names_its_call_and_why_it_failed),
        manager_test(a_manager_leaves_only_on_the_first_answer_to_its_own_wish),
        manager_test(schemas_come_from_the_node_that_is_asked),
        manager_test(the_primary_tells_all_how_far_to_upgrade_or_the_client_why_not),
        manager_test(an_upgrade_is_not_acknowledged_before_the_disks_have_it),
        manager_test(no_client_sets_a_schema_that_sbd_cannot_read),
        manager_test(an_upgrade_stops_at_a_schema_that_sbd_can_read),
        manager_test(a_stand_alone_manager_upgrades_by_itself),
        manager_test(a_saved_file_keeps_the_feature_set_of_the_cluster),
        manager_test(a_daemons_change_reaches_the_disk_and_all_whom_it_concerns),
        manager_test(a_patch_of_the_old_format_may_touch_anything),
        manager_test(subscribers_learn_what_has_changed_unless_the_client_forbids_it),
        manager_test(only_a_transaction_that_changes_something_is_followed_by_a_copy),
    };

    return cmocka_run_group_tests_name("replication: requests", tests, NULL, NULL);
}
