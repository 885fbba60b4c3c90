/* The connection to a remote node: its start, loss and stop, the node's attributes, and its clients. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define FAILURE "//lrm_rsc_op[@id='far_last_failure_0']"
#define LOST "Result of probe operation for far on node1: Cannot execute now (Lost connection to remote"

static void lose_connection(void)
{
    crmd_exec_lost(solo.core, "far");
    pass(1000);
}

static void begin_monitored(void)
{
    begin_connected();
    carry_out("monitor", "node1", CONNECTION, .interval = 5000);
}

static void a_remote_node_comes_is_lost_and_goes(void **state)
{
    begin_connected();
    assert_logged("aborted: Pacemaker Remote node integrated", "(far_start_0 on node1) confirmed: ok");
    assert_true(input_has(FAR "[@in_ccm='true'][@remote_node='true']"));
    carry_out("monitor", "node1", CONNECTION, .interval = 5000);
    pass(MINUTE);
    assert_int_equal(logged("Result of monitor operation for far on node1: ok"), 1);
    assert_false(did("pe_calc"));
    solo.hello.connection_rc = -ECONNREFUSED;
    pass(MINUTE);
    assert_logged("far on node1: Timed Out (Remote executor did not respond)");
    assert_int_equal(times("attribute[@node='node1'][@name='fail-count-far#monitor_5000']"), 1);
    carry_out("stop", "node1", CONNECTION);
    assert_logged("aborted: Node failure", "(far_stop_0 on node1) confirmed: ok");
    assert_true(input_has(FAR "[@in_ccm='false']"));
}

static void a_loss_in_the_second_of_the_first_monitor_is_the_newer_result(void **state)
{
    begin_connected();
    plan("monitor", "node1", CONNECTION, .interval = MINUTE);
    decide();
    pass(100);
    lose_connection();
    assert_true(cib_has(FAILURE "[@last-rc-change > ../*[@id='far_monitor_60000']/@last-rc-change]"));
}

static void a_loss_without_a_monitor_is_reported_at_the_next_request(void **state)
{
    begin_connected();
    lose_connection();
    pass(MINUTE);
    assert_false(cib_has(FAILURE));
    carry_out("monitor", "far", ROUTED);
    assert_logged(LOST);
    assert_true(cib_has(FAILURE "[@rc-code=1]"));
    assert_false(did("attribute[starts-with(@name,'fail-count-')]")); /* no DC has asked for that monitor */
}

#define TRIAL .meta = "CRM_meta_container='vm' CRM_meta_trial='true'"

static void a_failed_trial_leaves_only_a_stop(void **state)
{
    static const int errors[] = {-ECONNREFUSED, -ETIME, -EKEYREJECTED, -ENXIO};

    for_each(error, errors) {
        begin_dc();
        solo.graph_attributes = "failed-start-offset='INFINITY'";
        solo.hello.connection_rc = *error;
        plan("start", "node1", CONNECTION, TRIAL);
        carry_out("start", "node2", .after = 1);
        assert_true(input_has("//lrm_rsc_op[@id='far_last_0'][@operation='stop'][@rc-code=0]"));
        assert_false(cib_has("//lrm_rsc_op[@ended-in-maintenance]")); /* or another trial would follow */
        pass(MINUTE);
        assert_int_equal(times("connect"), 1);
        assert_false(cib_has(FAILURE) || did("attribute[starts-with(@name,'fail-count-')]") || sent("start"));
        assert_state("S_IDLE");
    }
}

static void a_trial_that_succeeds_is_a_start(void **state)
{
    begin_dc();
    carry_out("start", "node1", CONNECTION, TRIAL);
    assert_true(input_has("//lrm_rsc_op[@id='far_last_0'][@operation='start'][@rc-code=0]"));
}

static void a_failed_trial_on_a_host_of_upstream_is_not_counted(void **state)
{
    begin_dc();
    solo.graph_attributes = "failed-start-offset='INFINITY'";
    carry_out("start", "node2", CONNECTION, TRIAL);
    finish(1, OCF_UNKNOWN_ERROR);
    assert_true(did("attribute[@name='last-failure-far#start_0']"));
    assert_false(did("attribute[@name='fail-count-far#start_0']"));
}

/* As when the connection is an orphan. Until then, the node behind it counts as offline. */
static void the_failure_of_a_lost_connection_can_be_cleared(void **state)
{
    begin_monitored();
    lose_connection();
    assert_true(cib_has(FAILURE));
    carry_out("clear_failcount", "node1", CONNECTION, .element = "crm_event",
              .meta = "CRM_meta_op_no_wait='true'");
    assert_false(cib_has(FAILURE));
}

static void plan_through_lost_host(const char *task)
{
    begin_dc();
    add_remote_node();
    node_vanishes(3);
    plan(task, "far", .more = "router_node='node3'");
    plan("monitor", "node1", .rsc = "dependent", .after = 1);
}

static void nothing_waits_for_an_action_through_a_lost_host(void **state)
{
    static const char *const tasks[] = {"notify", "cancel", "monitor", "demote", "stop", "migrate_to"};

    for_each(task, tasks) {
        bool leaves_entry = task >= &tasks[2];

        plan_through_lost_host(*task);
        carry_out("stonith", "node3");
        assert_true(did("fence[@target='node3']"));
        fencer_answers(0, EXEC_DONE);
        pass(5000);
        assert_state("S_IDLE");
        assert_false(did("lrm_invoke[@to='node3']") || cib_has(FAR "//lrm_rsc_op"));
        assert_int_equal(did("run[@rsc='dependent']"), !leaves_entry);
        assert_true(did("pe_calc") || !leaves_entry);
    }
}

/* As after its stop in maintenance. Without the failure, the service would never be recovered. */
static void a_stop_through_a_host_that_is_not_fenced_times_out(void **state)
{
    plan_through_lost_host("stop");
    run_plan();
    assert_false(cib_has(FAR "//lrm_rsc_op"));
    pass(3 * MINUTE);
    assert_true(cib_has(FAR "//lrm_rsc_op[@operation='stop'][@op-status=2]"));
}

static void an_unknown_name_fails_the_start_at_once(void **state)
{
    begin_dc();
    solo.hello = (lrmd_event_t){.connection_rc = -ENXIO, .exit_reason = "Cannot resolve far"};
    carry_out("start", "node1", CONNECTION);
    assert_true(cib_has(FAILURE "[@rc-code=1][@op-status=4][@exit-reason='Cannot resolve far']"));
}

/* It is the failure of the recurring monitor that has the node fenced. */
static void a_failed_monitor_stays_on_record(void **state)
{
    begin_monitored();
    solo.hello.connection_rc = -ECONNREFUSED;
    pass(MINUTE);
    carry_out("monitor", "far", ROUTED);
    assert_logged("Not connected to remote executor");
    assert_true(cib_has(FAILURE "[@operation_key='far_monitor_5000']"));
}

static void the_monitor_notices_the_loss_first(void **state)
{
    begin_monitored();
    solo.executors_are_gone = true;
    pass(MINUTE);
    assert_logged("Could not send to the remote executor");
    lose_connection();
    assert_true(cib_has(FAILURE "[@operation_key='far_monitor_5000']"));
}

static void a_call_notices_the_loss_first(void **state)
{
    begin_connected();
    solo.graph_attributes = "failed-start-offset='INFINITY'";
    solo.executors_are_gone = true;
    carry_out("start", "far", ROUTED);
    assert_logged(LOST);
    assert_true(did("attribute[@node='far'][@name='last-failure-r#start_0']"));
    assert_false(did("attribute[@name='fail-count-r#start_0']")); /* the connection has failed, and not r */
}

static void the_connection_to_a_fenced_node_fails_at_once(void **state)
{
    begin_monitored();
    hear_of_fencing((struct crmd_fence_event){.target = "far"});
    pass(1000);
    assert_true(cib_has(FAILURE "[@operation='monitor']"));
}

static void a_remote_node_is_fenced_that_only_the_configuration_names(void **state)
{
    begin_dc();
    cib_modify("resources", "<primitive id='far' " REMOTE_AGENT "/>");
    cib_modify("status", "<node_state id='far' uname='far'><lrm id='far'/></node_state>");
    run_plan();
    assert_true(cib_has(FAR "/lrm"));
    hear_of_fencing((struct crmd_fence_event){.target = "far"});
    assert_false(cib_has(FAR "/lrm"));
}

static void a_refused_certificate_is_the_exit_reason(void **state)
{
    begin_dc();
    solo.hello = (lrmd_event_t){.connection_rc = -ECONNREFUSED, .exit_reason = "revoked (CN=far)"};
    carry_out("start", "node1", CONNECTION);
    assert_false(cib_has(FAILURE));
    pass(23000);
    assert_true(cib_has(FAILURE "[@exit-reason='revoked (CN=far)']"));
}

static void what_is_asked_for_after_a_stop_is_answered(void **state)
{
    begin_connected();
    plan("stop", "node1", CONNECTION);
    carry_out("monitor", "node1", CONNECTION);
    assert_logged("Result of probe operation for far on node1: not running");
}

static void a_remote_node_that_the_cib_lacks_is_forgotten(void **state)
{
    begin_dc();
    add_remote_node();
    hear(2, "remote_state", "id='far' in_ccm='false'", "");
    cib_delete(FAR);
    node_vanishes(3);
    node_returns(3);
    join_node(3);
    assert_false(cib_has(FAR));
}

/* crm_node --remove */
static void the_former_host_of_a_removed_node_does_not_bring_it_back(void **state)
{
    begin_member();
    dc_requests("start", "node1", CONNECTION);
    dc_requests("stop", "node1", CONNECTION);
    client_asks("rm_node_cache", "uname='far'", "");
    cib_delete(FAR);
    node_vanishes(2);
    take_over();
    assert_false(cib_has(FAR));
}

/* ---- attributes ---- */

/* The attribute manager may write into a CIB that does not know the node's name. */
static void write_attribute(const char *name)
{
    cib_modify("status",
               text("<node_state id='far'><transient_attributes id='far'><instance_attributes id='s'>"
                    "<nvpair id='n' name='%s' value='1'/></instance_attributes>"
                    "</transient_attributes></node_state>",
                    name));
}

static void connect_again(const char *life)
{
    carry_out("stop", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_ccm='false']"));
    solo.hello.executor_life = life;
    carry_out("start", "node1", CONNECTION);
}

static void attributes_of_an_earlier_life_go(void **state)
{
    begin_dc();
    write_attribute("colour");
    carry_out("start", "node1", CONNECTION);
    assert_false(cib_has(FAR "//nvpair"));
}

static void attributes_outlive_a_connection_but_not_the_executor(void **state)
{
    begin_connected();
    connect_again("first");
    write_attribute("colour");
    lose_connection();
    connect_again("first");
    assert_true(cib_has(FAR "//nvpair"));
    lose_connection();
    connect_again("second");
    assert_false(cib_has(FAR "//nvpair"));
}

static void a_guest_keeps_its_attributes_only_across_a_migration(void **state)
{
    static const struct {
        const char *stop, *next_life;
        bool kept_at_stop, kept_at_start;
    } cases[] = {
        {"CRM_meta_guest_migrates='true'", "first", true, true},
        {"CRM_meta_guest_migrates='true'", "second", true, false},
        {"", "first", false, false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        begin_connected();
        connect_again("first");
        write_attribute("colour");
        carry_out("stop", "node1", CONNECTION, .meta = cases[i].stop);
        assert_int_equal(cib_has(FAR "//nvpair"), cases[i].kept_at_stop);
        solo.hello.executor_life = cases[i].next_life;
        carry_out("start", "node1", CONNECTION);
        assert_int_equal(cib_has(FAR "//nvpair"), cases[i].kept_at_start);
    }
}

/* A fence agent may set an attribute for its target, as fence_compute does. */
static void attributes_are_purged_before_the_fencing_and_not_after_it(void **state)
{
    for (int fencing = 0; fencing <= 1; fencing++) {
        begin_connected();
        set_option("stonith-enabled", fencing ? "true" : "false");
        connect_again("first");
        carry_out("monitor", "node1", CONNECTION, .interval = 5000);
        lose_connection();
        carry_out("stop", "node1", CONNECTION);
        assert_int_equal(did("purge"), fencing);
        forget();
        hear_of_fencing((struct crmd_fence_event){.target = "far"});
        pass(1000);
        assert_false(did("purge"));
        carry_out("start", "node1", CONNECTION);
        assert_true(did("purge"));
    }
}

static void a_fencing_by_hand_leaves_the_purge_to_the_stop(void **state)
{
    begin_connected();
    connect_again("first");
    lose_connection();
    forget();
    hear_of_fencing((struct crmd_fence_event){.target = "far"});
    pass(1000);
    assert_false(did("purge"));
    carry_out("stop", "node1", CONNECTION);
    assert_true(did("purge"));
}

static void the_start_state_holds_once_for_each_executor(void **state)
{
    static const char standby[] = "//nodes/node[@uname='far'][@type='remote']//nvpair[@name='standby']";

    begin_connected();
    solo.hello.start_state = "standby";
    connect_again("first");
    assert_true(cib_has("%s[@value='on']", standby));
    cib_modify("nodes", "<nvpair id='nodes-far-standby' value='off'/>");
    connect_again("first");
    assert_true(cib_has("%s[@value='off']", standby));
    connect_again("second");
    assert_true(cib_has("%s[@value='on']", standby));
}

static void the_host_of_a_connection_makes_itself_known(void **state)
{
    static const char *const tasks[] = {"start", "migrate_from", "monitor"};

    for_each(task, tasks) {
        begin_member();
        dc_requests(*task, "node1", CONNECTION);
        assert_int_equal(did("remote_state[not(@to)][@in_ccm='true'][@connection_host='node1']"),
                         !same_text(*task, "monitor"));
    }
}

enum informant { NOBODY, THE_HOST, THE_DC };

/* node3 has the connection and is lost. A minute later, the executor reports only its uptime. */
static bool attributes_outlive_the_host(enum informant informant, long long uptime_s)
{
    begin_member();
    if (informant == THE_HOST) {
        hear(3, "remote_state", "id='far' in_ccm='true' connection_host='node3'", "");
    } else if (informant == THE_DC) {
        hear_offer(2, "");
        hear(2, "join_ack_nack", text("join_id='%d' join_ack_nack='true'", solo.round),
             "<nodes><node id='far' connection_host='node3'/></nodes>");
    }
    write_attribute("colour");
    node_vanishes(3);
    pass(MINUTE);
    solo.hello.uptime_s = uptime_s;
    dc_requests("start", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_ccm='true']"));
    return cib_has(FAR "//nvpair");
}

static void attributes_stay_if_the_executor_is_older_than_the_loss(void **state)
{
    assert_true(attributes_outlive_the_host(THE_HOST, 100));
    assert_true(attributes_outlive_the_host(THE_DC, 100));
    assert_false(attributes_outlive_the_host(THE_HOST, 65)); /* started just before it was noticed */
    assert_false(attributes_outlive_the_host(THE_HOST, 0));
    assert_false(attributes_outlive_the_host(NOBODY, 100));
}

static void a_start_ends_without_an_attribute_manager(void **state)
{
    begin_member();
    solo.attrd_is_slow = true;
    dc_requests("start", "node1", CONNECTION);
    pass(MINUTE);
    assert_logged("Result of start operation for far on node1: ok");
}

static void a_start_ends_when_the_former_attributes_are_purged(void **state)
{
    begin_member();
    solo.attrd_is_slow = true;
    dc_requests("start", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_ccm='true']"));
    assert_false(logged("Result of start"));
    solo.attrd_is_slow = false;
    crmd_attrd_caught_up(solo.core);
    pass(1000);
    assert_logged("Result of start operation for far on node1: ok");
}

/* ---- the clients on the remote node ---- */

static void proxy_says(const char *op, const char *attributes, const char *request)
{
    XML_AUTO xmlNode *msg = parsed(text("<lrmd_ipc_proxy lrmd_ipc_op='%s' lrmd_ipc_session='s' %s>"
                                        "<lrmd_ipc_msg>%s</lrmd_ipc_msg></lrmd_ipc_proxy>",
                                        op, attributes, request));

    forget();
    crmd_remote_proxy(solo.core, "far", msg);
    settle();
}

static void begin_session(const char *server, int flags, const char *request)
{
    begin_connected();
    proxy_says("new", text("lrmd_ipc_server='%s'", server), "");
    proxy_says("request", text("lrmd_ipc_user='u' lrmd_ipc_msg_id='7' lrmd_ipc_msg_flags='%d'", flags),
               request);
}

static void a_client_gets_the_events_and_one_response_of_the_daemon(void **state)
{
    XML_AUTO xmlNode *ack = xml_new("ack");

    for (int waits = 0; waits <= 1; waits++) {
        begin_session("attrd", waits ? 0x300 : 0x200,
                      text("<x task='update' attr_name='a' %s/>", waits ? "attr_sync_point='cluster'" : ""));
        assert_true(did("relay[@task='update'][@attr_host='far']"));
        assert_false(did("to_remote"));
        crmd_proxy_event(solo.core, "s", ack);
        crmd_proxy_response(solo.core, "s", ack);
        crmd_proxy_response(solo.core, "s", ack);
        assert_int_equal(times("to_remote"), 2);
        assert_true(did("to_remote[1][@op='event']") && did("to_remote[2][@op='response']"));
    }
}

static void the_controller_answers_its_own_clients(void **state)
{
    begin_session("crmd", 0x200, "<x t='crmd' crm_task='node-info' subt='request' crm_sys_to='crmd'/>");
    assert_true(did("to_remote[1][@op='response']") && did("to_remote[2][@op='event']"));
}

static void a_remote_node_reaches_only_the_proxied_servers(void **state)
{
    static const struct {
        const char *server;
        bool is_opened;
    } cases[] = {{"cib_ro", true},     {"cib_rw", true}, {"cib_shm", true},     {"attrd", true},
                 {"stonith-ng", true}, {"lrmd", false},  {"pacemakerd", false}, {"pengine", false},
                 {"cmap", false},      {"", false}};

    for_each(c, cases) {
        begin_connected();
        proxy_says("new", text("lrmd_ipc_server='%s'", c->server), "");
        assert_int_equal(did("open"), c->is_opened);
        assert_true(c->is_opened || did("to_remote[@op='destroy']"));
    }
}

static void a_request_of_an_unknown_session_ends_it(void **state)
{
    begin_connected();
    proxy_says("request", "", "");
    assert_true(did("to_remote[@op='destroy']"));
}

/* A client such as sbd, which follows the CIB, cannot say goodbye over a connection that has ended. */
static void the_sessions_of_its_clients_end_with_the_connection(void **state)
{
    XML_AUTO xmlNode *event = xml_new("notify");

    begin_session("attrd", 0x200, "<x task='query'/>");
    carry_out("stop", "node1", CONNECTION);
    forget();
    crmd_proxy_event(solo.core, "s", event);
    assert_false(did("to_remote"));
}

/* No DC would connect to a node that has the attribute. */
static void a_request_to_leave_ends_with_the_connection(void **state)
{
    begin_monitored();
    proxy_says("shutdown_req", "", "");
    assert_true(did("to_remote[@op='shutdown_ack']"));
    assert_true(did("attribute[@node='far'][@name='shutdown'][@value]"));
    write_attribute("shutdown");
    carry_out("stop", "node1", CONNECTION);
    assert_true(cib_has(FAR "[@in_ccm='false'][not(.//nvpair)]"));
}

static void a_member_with_a_new_executor_is_probed(void **state)
{
    begin_dc();
    add_remote_node();
    run_plan();
    forget();
    hear(2, "remote_state", "id='far' in_ccm='true'", "");
    assert_false(did("pe_calc"));
    hear(2, "remote_state", "id='far' in_ccm='true' new_executor='true'", "");
    assert_true(did("pe_calc"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_remote_node_comes_is_lost_and_goes),
        cmocka_unit_test(a_member_with_a_new_executor_is_probed),
        cmocka_unit_test(a_loss_in_the_second_of_the_first_monitor_is_the_newer_result),
        cmocka_unit_test(a_loss_without_a_monitor_is_reported_at_the_next_request),
        cmocka_unit_test(a_failed_trial_leaves_only_a_stop),
        cmocka_unit_test(a_trial_that_succeeds_is_a_start),
        cmocka_unit_test(a_failed_trial_on_a_host_of_upstream_is_not_counted),
        cmocka_unit_test(the_failure_of_a_lost_connection_can_be_cleared),
        cmocka_unit_test(nothing_waits_for_an_action_through_a_lost_host),
        cmocka_unit_test(a_stop_through_a_host_that_is_not_fenced_times_out),
        cmocka_unit_test(an_unknown_name_fails_the_start_at_once),
        cmocka_unit_test(a_failed_monitor_stays_on_record),
        cmocka_unit_test(the_monitor_notices_the_loss_first),
        cmocka_unit_test(a_call_notices_the_loss_first),
        cmocka_unit_test(the_connection_to_a_fenced_node_fails_at_once),
        cmocka_unit_test(a_remote_node_is_fenced_that_only_the_configuration_names),
        cmocka_unit_test(a_refused_certificate_is_the_exit_reason),
        cmocka_unit_test(what_is_asked_for_after_a_stop_is_answered),
        cmocka_unit_test(a_remote_node_that_the_cib_lacks_is_forgotten),
        cmocka_unit_test(the_former_host_of_a_removed_node_does_not_bring_it_back),
        cmocka_unit_test(attributes_of_an_earlier_life_go),
        cmocka_unit_test(attributes_outlive_a_connection_but_not_the_executor),
        cmocka_unit_test(a_guest_keeps_its_attributes_only_across_a_migration),
        cmocka_unit_test(attributes_are_purged_before_the_fencing_and_not_after_it),
        cmocka_unit_test(a_fencing_by_hand_leaves_the_purge_to_the_stop),
        cmocka_unit_test(the_start_state_holds_once_for_each_executor),
        cmocka_unit_test(the_host_of_a_connection_makes_itself_known),
        cmocka_unit_test(attributes_stay_if_the_executor_is_older_than_the_loss),
        cmocka_unit_test(a_start_ends_without_an_attribute_manager),
        cmocka_unit_test(a_start_ends_when_the_former_attributes_are_purged),
        cmocka_unit_test(a_client_gets_the_events_and_one_response_of_the_daemon),
        cmocka_unit_test(the_controller_answers_its_own_clients),
        cmocka_unit_test(a_remote_node_reaches_only_the_proxied_servers),
        cmocka_unit_test(a_request_of_an_unknown_session_ends_it),
        cmocka_unit_test(the_sessions_of_its_clients_end_with_the_connection),
        cmocka_unit_test(a_request_to_leave_ends_with_the_connection),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
