/* What one controller does for sbd: the records of nodes that are left, and what sbd reads in the CIB. */
#include "tests/unit/pacemaker/crmd/solo.h"

#include "lib/common/xml/message.h"

/* ---- this node stops ---- */

#define OWN_RECORD "//node[@uname='node1']//nvpair[@name='sbd-watchdog-timeout']"
#define LEFT_ON(node) "//node[@uname='" node "']//nvpair[@name='left-running-r']"
#define OWN_LEFT LEFT_ON("node1")
#define OWN_WRITE "cib_modify[." OWN_LEFT "]"
#define CLAIM "<claims dc='2'><claim id='c' rsc='r' node='%s' transition='1' %s/></claims>"

static void shut_down(void)
{
    crmd_shutdown_signal(solo.core);
    settle();
    hear(2, "do_shutdown", "crm_sys_from='tengine'", "");
}

static void begin_with_own_sbd(const char *fencing)
{
    begin_member();
    solo.sbd_ms = 5000;
    set_option("stonith-enabled", fencing);
    set_option("stonith-watchdog-timeout", "10");
    pass(1000);
    assert_true(cib_has(OWN_RECORD "[@value='5s']"));
}

static void start_service(void)
{
    dc_requests("start", "node1", .rsc = "r");
}

static void start_and_stop_service(void)
{
    cib_modify("status", text(CLAIM, "node1", ""));
    start_service();
    dc_requests("stop", "node1", .rsc = "r");
}

static void probe_after_stop(int rc)
{
    start_and_stop_service();
    hold("run[@task='monitor']");
    dc_requests("monitor", "node1", .rsc = "r", .target_rc = OCF_NOT_RUNNING);
    answer(rc);
}

/* The administrator has started the service by hand. */
static void find_service_again(void)
{
    probe_after_stop(OCF_OK);
}

static void find_service_stopped(void)
{
    probe_after_stop(OCF_NOT_RUNNING);
}

static void monitor_reports(int expected, int rc)
{
    hold("run[@task='monitor']");
    dc_requests("monitor", "node1", .rsc = "r", .interval = MINUTE, .target_rc = expected);
    answer(expected);
    monitor_finds("r", rc);
}

static void stop_by_hand(void)
{
    cib_modify("status", text(CLAIM, "node1", ""));
    start_service();
    monitor_reports(OCF_OK, OCF_NOT_RUNNING);
}

static void stop_by_hand_before_maintenance(void)
{
    stop_by_hand();
    dc_requests("cancel", "node1", .rsc = "r", .interval = MINUTE, .meta = "CRM_meta_operation='monitor'");
    assert_true(did("cancel"));
}

static void restart_by_hand(void)
{
    stop_by_hand();
    monitor_finds("r", OCF_OK);
}

static void start_by_hand(void)
{
    start_and_stop_service();
    monitor_reports(OCF_NOT_RUNNING, OCF_OK);
}

static void start_and_stop_by_hand(void)
{
    start_by_hand();
    monitor_finds("r", OCF_NOT_RUNNING);
}

static void stop_after_start_by_hand(void)
{
    start_by_hand();
    dc_requests("stop", "node1", .rsc = "r");
}

static void lose_the_program(void)
{
    start_by_hand();
    monitor_finds("r", OCF_NOT_INSTALLED);
}

static void promote_by_hand(void)
{
    start_service();
    monitor_reports(OCF_OK, OCF_RUNNING_PROMOTED);
}

static void start_device(void)
{
    dc_requests("start", "node1", .agent = "class='stonith' type='fence_dummy'");
}

static void start_connection(void)
{
    dc_requests("start", "node1", CONNECTION);
    pass(1000);
}

static void claim_here(void)
{
    cib_modify("status", text(CLAIM, "node1", ""));
}

static void claim_elsewhere(void)
{
    cib_modify("status", text(CLAIM, "node2", ""));
}

static void claim_promotion(void)
{
    cib_modify("status", text(CLAIM, "node1", "role='Promoted'"));
    start_service();
}

static void demote_by_hand(void)
{
    claim_promotion();
    monitor_reports(OCF_RUNNING_PROMOTED, OCF_OK);
}

static void fail_while_promoted(void)
{
    claim_promotion();
    monitor_reports(OCF_RUNNING_PROMOTED, OCF_UNKNOWN_ERROR);
}

static void shut_machine_down(void)
{
    start_service();
    solo.machine_is_stopping = true;
}

static void what_stays_is_recorded(void **state)
{
    static const struct {
        void (*before)(void);
        const char *role; /* NULL: nothing is recorded */
    } cases[] = {
        {settle, NULL},
        {start_service, "Started"},
        {start_and_stop_service, NULL},
        {find_service_again, "Started"},
        {find_service_stopped, NULL},
        {stop_by_hand, NULL},
        {stop_by_hand_before_maintenance, NULL},
        {restart_by_hand, "Started"},
        {start_by_hand, "Started"},
        {start_and_stop_by_hand, NULL},
        {stop_after_start_by_hand, NULL},
        {lose_the_program, "Started"},
        {promote_by_hand, "Promoted"},
        {demote_by_hand, "Started"},
        {fail_while_promoted, "Promoted"},
        {start_device, NULL},
        {claim_here, "Started"},
        {claim_elsewhere, NULL},
        {start_connection, NULL},
        {claim_promotion, "Promoted"},
        {shut_machine_down, NULL},
    };

    for_each(c, cases) {
        begin_with_own_sbd("true");
        c->before();
        forget();
        shut_down();
        assert_int_equal(matches(solo.cib, "//nvpair[starts-with(@name,'left-')]"), c->role != NULL ? 2 : 0);
        assert_true(c->role == NULL || cib_has(OWN_LEFT "[@value='%s']", c->role));
        assert_true(did("quit[@status=0]") && cib_has(OWN_RECORD "[@value='5s']"));
    }
}

static void lose_two_nodes(void (*first)(unsigned id), void (*second)(unsigned id))
{
    first(2);
    solo.lacks_quorum = true;
    second(3);
}

static void be_cut_off(void)
{
    lose_two_nodes(node_vanishes, node_vanishes);
}

static void be_cut_off_after_a_stop(void)
{
    lose_two_nodes(node_leaves, node_vanishes);
}

static void be_stopped_last(void)
{
    lose_two_nodes(node_leaves, node_leaves);
}

static void be_stopped_last_after_a_failure(void)
{
    lose_two_nodes(node_vanishes, node_leaves);
}

static void be_cut_off_and_go_down(void)
{
    solo.machine_is_stopping = true;
    be_cut_off();
}

static void lose_one_node(void)
{
    node_vanishes(3);
}

static void turn_fencing_off(void)
{
    start_service();
    set_option("stonith-enabled", "false");
}

static void count_on_devices_only(void)
{
    start_service();
    set_option("stonith-watchdog-timeout", "0");
}

static void count_on_a_disk(void)
{
    solo.sbd_has_disk = true;
    count_on_devices_only();
}

static void a_refused_record_resets_no_node(void **state)
{
    begin_with_own_sbd("true");
    start_service();
    hold(OWN_WRITE);
    shut_down();
    assert_false(solo.has_quit);
    answer(-ETIME);
    assert_true(did("quit[@status=0]") && !did("panic"));
}

/* [stop-while-cut-off] The node learns of the event while it waits for its record. */
static void only_a_node_that_is_cut_off_with_a_service_resets_itself(void **state)
{
    static const struct {
        void (*before)(void), (*event)(void);
        bool is_reset;
    } cases[] = {
        {start_service, be_cut_off, true},
        {start_service, be_cut_off_after_a_stop, true},
        {count_on_a_disk, be_cut_off, true},
        {start_service, lose_one_node, false},
        {start_service, be_stopped_last, false},
        {start_service, be_stopped_last_after_a_failure, false},
        {start_service, be_cut_off_and_go_down, false},
        {turn_fencing_off, be_cut_off, false},
        {count_on_devices_only, be_cut_off, false},
    };

    for_each(c, cases) {
        begin_with_own_sbd("true");
        c->before();
        pass(2000);
        hold(OWN_WRITE);
        shut_down();
        c->event();
        assert_false(solo.has_quit);
        answer(0);
        assert_int_equal(did("panic"), c->is_reset);
        assert_int_equal(did("quit[@status=0]"), !c->is_reset);
    }
}

static void a_node_that_is_cut_off_stops_if_nothing_stays(void **state)
{
    begin_with_own_sbd("true");
    start_and_stop_service();
    node_vanishes(3);
    solo.lacks_quorum = true;
    new_ring();
    shut_down();
    assert_true(did("quit[@status=0]") && !did("panic"));
}

static void the_record_lists_what_is_configured(void **state)
{
    begin_with_own_sbd("true");
    cib_modify("resources", "<resources><template id='t' class='systemd' type='httpd'/>"
                            "<group id='g'><primitive id='web' template='t'/></group>"
                            "<primitive id='db' class='ocf' provider='heartbeat' type='pgsql'/>"
                            "<bundle id='box'><docker image='image'/></bundle></resources>");
    pass(2000);
    start_service();
    shut_down();
    assert_true(cib_has("//nvpair[@name='left-running-#configured']"
                        "[contains(@value,'web=httpd db=pgsql box=#bundle')]"));
}

/* ---- the end of a record ---- */

static void record_left(const char *id, const char *node)
{
    cib_modify("nodes", text("<node id='%s' uname='%s'><instance_attributes id='nodes-%s'>"
                             "<nvpair id='left-%s' name='left-running-r' value='Started'/>"
                             "</instance_attributes></node>",
                             id, node, id, id));
    pass(2000);
}

static void the_own_record_ends_when_the_node_has_been_probed(void **state)
{
    begin_with_own_sbd("true");
    record_left("1", "node1");
    assert_true(cib_has(OWN_LEFT));
    dc_requests("monitor", "node1", .rsc = "q");
    hold("run");
    dc_requests("monitor", "node1", .rsc = "r");
    answer(OCF_NOT_RUNNING);
    pass(2000);
    assert_false(cib_has(OWN_LEFT));
}

static void only_a_fencing_without_sbd_ends_a_record(void **state)
{
    static const struct crmd_fence_event events[] = {
        {.target = "node3", .by_watchdog = true}, {.target = "node3", .by_disk = true}, {.target = "node3"}};

    for_each(event, events) {
        begin_with_own_sbd("true");
        node_leaves(3);
        record_left("3", "node3");
        hear_of_fencing(*event);
        assert_int_equal(cib_has(LEFT_ON("node3")), event->by_watchdog || event->by_disk);
    }
}

/* ---- sbd ends ---- */

static void a_node_promises_its_reset_until_it_has_outlived_its_sbd(void **state)
{
    begin_with_own_sbd("true");
    start_service();
    forget();
    solo.sbd_ms = 0;
    pass(9000);
    assert_true(cib_has(OWN_RECORD "[@value='5s']") && !sent("req_shutdown"));
    pass(3000);
    assert_true(cib_has(OWN_RECORD "[@value='none']"));
}

/* ---- a remote node with sbd that is left with its resources ---- */

#define RELEASED "check_watchdog[@node='far'][@timeout='0']"
#define NO_SBD "//nvpair[@name='sbd-watchdog-timeout'][@value='none']"
#define FAR_LEFT LEFT_ON("far")
#define STOPPED "//lrm_resource[@id='far']/*[@operation='stop'][@rc-code=0]"

static void connect_with_sbd(const char *task)
{
    dc_requests(task, "node1", CONNECTION);
    pass(1000);
    crmd_remote_sbd(solo.core, "far", 5000, 0);
    pass(1000);
    assert_true(cib_has("//node[@id='far']//nvpair[@value='5s']"));
}

static void stop_connection(void)
{
    dc_requests("stop", "node1", CONNECTION);
    pass(1000);
}

static void begin_maintenance(void)
{
    hear(2, "maintenance_nodes", "",
         "<crm_xml><pseudo_event><maintenance><node id='far' node_in_maintenance='1'/></maintenance>"
         "</pseudo_event></crm_xml>");
}

static void shut_down_in_maintenance(void)
{
    begin_maintenance();
    shut_down();
}

static void ask_to_leave(const char *more)
{
    XML_AUTO xmlNode *request =
        parsed(text("<lrmd_ipc_proxy lrmd_ipc_op='shutdown_req' lrmd_ipc_session='0' %s/>", more));

    crmd_remote_proxy(solo.core, "far", request);
    settle();
}

static void quit_in_maintenance(void)
{
    begin_maintenance();
    ask_to_leave("");
    assert_true(did("to_remote[@op='shutdown_nack']"));
}

static void go_down_in_maintenance(void)
{
    begin_maintenance();
    ask_to_leave("machine_stops='true'");
}

static void go_down(void)
{
    ask_to_leave("machine_stops='true'");
    stop_connection();
}

static void lose_quorum(void)
{
    node_leaves(3);
    crmd_quorum(solo.core, false, 1000);
    settle();
}

static void stop_connection_without_quorum(void)
{
    lose_quorum();
    stop_connection();
}

static void shut_down_without_quorum(void)
{
    lose_quorum();
    shut_down_in_maintenance();
}

static void shut_down_while_cut_off(void)
{
    solo.lacks_quorum = true;
    node_vanishes(3);
    shut_down_in_maintenance();
}

static void a_remote_node_that_is_left_on_request_is_not_reset(void **state)
{
    static const struct {
        void (*leave)(void);
        bool is_released, is_recorded;
    } cases[] = {{stop_connection, true, true},
                 {shut_down_in_maintenance, true, true},
                 {quit_in_maintenance, true, true},
                 {go_down_in_maintenance, true, false},
                 {go_down, true, false},
                 {shut_down_without_quorum, true, false},
                 {shut_down_while_cut_off, false, false},
                 {stop_connection_without_quorum, false, false}};

    for_each(c, cases) {
        begin_with_own_sbd("true");
        connect_with_sbd("start");
        dc_requests("start", "far", ROUTED);
        forget();
        c->leave();
        pass(2000);
        assert_int_equal(did(RELEASED), c->is_released);
        assert_int_equal(cib_has(FAR_LEFT), c->is_recorded);
        assert_false(cib_has("//node[@id='far']" NO_SBD));
    }
}

/* If the failure calls for a fencing, the DC stops the connection only after that. */
static void a_failed_resource_stays_too(void **state)
{
    begin_with_own_sbd("true");
    connect_with_sbd("start");
    hold("run[@node='far']");
    dc_requests("start", "far", ROUTED);
    answer(OCF_UNKNOWN_ERROR);
    stop_connection();
    assert_true(did(RELEASED) && cib_has(FAR_LEFT));
}

static void a_new_host_goes_by_the_claims(void **state)
{
    for (int is_claimed = 0; is_claimed <= 1; is_claimed++) {
        begin_with_own_sbd("true");
        connect_with_sbd("migrate_from");
        if (is_claimed) {
            cib_modify("status", text(CLAIM, "far", ""));
        }
        stop_connection();
        assert_true(cib_has(STOPPED) && did(RELEASED));
        assert_int_equal(cib_has(FAR_LEFT), is_claimed);
    }
}

static void a_remote_node_promises_no_reset_unless_it_is_asked_for_one(void **state)
{
    static const char *const options[][3] = {{"stonith-enabled", "false", "true"},
                                             {"stonith-watchdog-timeout", "0", "10"}};

    for_each(option, options) {
        begin_with_own_sbd("true");
        connect_with_sbd("start");
        forget();
        set_option((*option)[0], (*option)[1]);
        pass(1000);
        assert_true(did(RELEASED) && cib_has("//node[@id='far']" NO_SBD));
        dc_requests("monitor", "far", ROUTED, .interval = MINUTE); /* so the executor can list something */
        set_option((*option)[0], (*option)[2]);
        pass(2000);
        assert_true(did("check_watchdog[@timeout='10']") && !cib_has("//node[@id='far']" NO_SBD));
    }
}

/* ---- a remote node with sbd is fenced ---- */

#define CLOSE "ping[@close-connection='far']"
#define LOST "//lrm_resource[@id='far']/*[@id='far_last_failure_0']"

static void record_sbd_of_far(const char *value)
{
    solo.sbd_ms = 5000;
    set_option("stonith-watchdog-timeout", "10");
    cib_modify("nodes", text("<node id='far' uname='far' type='remote'><instance_attributes id='far-a'>"
                             "<nvpair id='far-sbd' name='sbd-watchdog-timeout' value='%s'/>"
                             "</instance_attributes></node>",
                             value));
    pass(2000);
}

static void begin_fencing_of_far(const char *record, const char *action)
{
    begin_dc();
    add_remote_node();
    record_sbd_of_far(record);
    carry_out("stonith", "far", .meta = text("CRM_meta_stonith_action='%s'", action));
}

static void node_answers(const char *node)
{
    XML_AUTO xmlNode *reply = message_reply(xml_first(solo.effects, "ping"), NULL);

    crmd_cluster_message(solo.core, node, reply);
    settle();
}

/* [fenced-remote-is-closed] */
static void the_fencer_is_asked_when_the_host_has_closed_the_connection(void **state)
{
    begin_fencing_of_far("5s", "reboot");
    node_answers("node3");
    assert_true(did(CLOSE) && !did("fence"));
    node_answers("node2");
    node_answers("node2");
    assert_int_equal(times("fence[@target='far']"), 1);
    pass(10 * MINUTE);
    assert_false(did("pe_calc"));
}

static void host_is_lost(void)
{
    node_vanishes(2);
}

static void host_stays_silent(void)
{
    pass(2 * MINUTE);
}

static void a_fencing_is_planned_again_if_the_host_does_not_answer(void **state)
{
    static void (*const events[])(void) = {host_is_lost, host_stays_silent};

    for_each(event, events) {
        begin_fencing_of_far("5s", "reboot");
        (*event)();
        pass(1000);
        assert_true(did("pe_calc") && !did("fence"));
    }
}

static void a_lost_host_is_not_awaited(void **state)
{
    begin_dc();
    add_remote_node();
    record_sbd_of_far("5s");
    node_vanishes(2);
    carry_out("stonith", "far");
    assert_true(did(CLOSE) && did("fence"));
}

static void no_connection_is_closed_unless_a_reset_is_promised_and_wanted(void **state)
{
    static const char *const cases[][2] = {{"none", "reboot"}, {"assumed", "reboot"}, {"5s", "on"}};

    for_each(c, cases) {
        begin_fencing_of_far((*c)[0], (*c)[1]);
        assert_true(did("fence") && !did("ping"));
    }
}

static void only_a_dc_has_a_connection_closed(void **state)
{
    begin_with_own_sbd("true");
    connect_with_sbd("start");
    dc_requests("monitor", "node1", CONNECTION, .interval = MINUTE);
    forget();
    client_asks("ping", "crm_host_to='node1' crm_sys_from='tengine' close-connection='far'", "");
    pass(1000);
    assert_false(cib_has(LOST));
    hear(2, "ping", "crm_sys_from='tengine' close-connection='far'", "");
    pass(1000);
    assert_true(cib_has(LOST) && did("ping[@subt='response'][@to='node2']"));
    assert_true(!did(RELEASED) && cib_has("//node[@id='far']//nvpair[@value='5s']"));
}

/* ---- what sbd reads in the CIB ---- */

#define CONNECTION_HISTORY "//node_state[@uname='node1']//lrm_resource[@id='far']"

static void refresh_connection(void)
{
    client_asks("lrm_delete", "crm_host_to='node1' crm_user='root'",
                "<rsc_op on_node='node1' transition-key='1:0:0:x'><primitive id='far' " REMOTE_AGENT
                "/><attributes/></rsc_op>");
}

static void refresh_all(void)
{
    client_asks("probe_again", "crm_host_to='node1' crm_user='root'", "<rsc_op/>");
}

static void a_refresh_keeps_the_connection_that_sbd_reads(void **state)
{
    static const struct {
        void (*refresh)(void);
        bool has_sbd;
    } cases[] = {{refresh_connection, true},
                 {refresh_all, true},
                 {refresh_connection, false},
                 {refresh_all, false},
                 {begin_maintenance, true}};

    for_each(c, cases) {
        begin_with_own_sbd("true");
        solo.hello.connection_rc = -ECONNREFUSED;
        dc_requests("start", "node1", CONNECTION);
        pass(MINUTE);
        solo.hello.connection_rc = 0;
        stop_connection();
        start_connection();
        crmd_remote_sbd(solo.core, "far", c->has_sbd ? 5000 : 0, 0);
        pass(1000);
        start_service();
        assert_true(cib_has(CONNECTION_HISTORY "/*[@id='far_last_failure_0']"));
        c->refresh();
        assert_false(cib_has(CONNECTION_HISTORY "/*[@id='far_last_failure_0']"));
        assert_int_equal(cib_has(CONNECTION_HISTORY "/*[@operation='start'][@rc-code=0]"), c->has_sbd);
        assert_int_equal(cib_has("//lrm_resource[@id='r']"), c->refresh != refresh_all);
    }
}

#define FORMER_NAME "//nvpair[@name='stonith-enabled']"

/* [former-name-for-sbd] */
static void sbd_reads_what_the_new_name_says(void **state)
{
    static const struct {
        long long sbd_ms;
        const char *former, *new; /* as the administrator sets them */
        const char *seen, *left;  /* the former name then, and without the new one */
    } cases[] = {{5000, NULL, "false", "false", NULL},  {5000, "true", "false", "false", NULL},
                 {5000, "false", "true", "true", NULL}, {5000, "no", "false", "no", "no"},
                 {5000, NULL, "true", NULL, NULL},      {0, "true", "false", "true", "true"}};

    for_each(c, cases) {
        begin_dc();
        solo.sbd_ms = c->sbd_ms;
        if (cib_has(FORMER_NAME)) {
            cib_delete(FORMER_NAME);
        }
        set_option("stonith-watchdog-timeout", "0");
        if (c->former != NULL) {
            set_option("stonith-enabled", c->former);
        }
        set_option("fencing-enabled", c->new);
        pass(2000);
        assert_int_equal(matches(solo.cib, FORMER_NAME), c->seen != NULL);
        assert_true(c->seen == NULL || cib_has(FORMER_NAME "[@value='%s']", c->seen));
        forget();
        pass(5000);
        assert_false(did("cib_modify[@section='crm_config']") || did("cib_delete"));
        cib_delete("//nvpair[@name='fencing-enabled']");
        pass(2000);
        assert_int_equal(matches(solo.cib, FORMER_NAME), c->left != NULL);
        assert_true(c->left == NULL || cib_has(FORMER_NAME "[@value='%s']", c->left));
    }
}

/* With SBD_DELAY_START, a second decision would find the fenced node pending, and wait for it. */
static void notices_on_disks_abort_nothing(void **state)
{
    static const char *const notices[] = {"cib_unreplicated", "cib_unsaved"};

    for_each(notice, notices) {
        begin_dc();
        forget();
        cib_modify("status", text("<node_state id='2'><%s/></node_state>", *notice));
        cib_delete(text("//%s", *notice));
        pass(1000);
        assert_false(did("pe_calc"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_stays_is_recorded),
        cmocka_unit_test(a_refused_record_resets_no_node),
        cmocka_unit_test(only_a_node_that_is_cut_off_with_a_service_resets_itself),
        cmocka_unit_test(a_node_that_is_cut_off_stops_if_nothing_stays),
        cmocka_unit_test(the_record_lists_what_is_configured),
        cmocka_unit_test(the_own_record_ends_when_the_node_has_been_probed),
        cmocka_unit_test(only_a_fencing_without_sbd_ends_a_record),
        cmocka_unit_test(a_node_promises_its_reset_until_it_has_outlived_its_sbd),
        cmocka_unit_test(a_remote_node_that_is_left_on_request_is_not_reset),
        cmocka_unit_test(a_failed_resource_stays_too),
        cmocka_unit_test(a_new_host_goes_by_the_claims),
        cmocka_unit_test(a_remote_node_promises_no_reset_unless_it_is_asked_for_one),
        cmocka_unit_test(the_fencer_is_asked_when_the_host_has_closed_the_connection),
        cmocka_unit_test(a_fencing_is_planned_again_if_the_host_does_not_answer),
        cmocka_unit_test(a_lost_host_is_not_awaited),
        cmocka_unit_test(no_connection_is_closed_unless_a_reset_is_promised_and_wanted),
        cmocka_unit_test(only_a_dc_has_a_connection_closed),
        cmocka_unit_test(a_refresh_keeps_the_connection_that_sbd_reads),
        cmocka_unit_test(sbd_reads_what_the_new_name_says),
        cmocka_unit_test(notices_on_disks_abort_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
