/* What one controller does for sbd: the records of nodes that are left, and what sbd reads in the CIB. */
#include "tests/unit/pacemaker/crmd/solo.h"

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
        assert_int_equal(matches(solo.cib, "//nvpair[starts-with(@name,'left-')]"), c->role != NULL);
        assert_true(c->role == NULL || cib_has(OWN_LEFT "[@value='%s']", c->role));
        assert_true(did("quit[@status=0]") && cib_has(OWN_RECORD "[@value='5s']"));
    }
}

static void refuse_record(void)
{
    answer(-ETIME);
}

static void be_cut_off(void)
{
    node_vanishes(2);
    solo.lacks_quorum = true;
    node_vanishes(3);
    answer(0);
}

static void a_node_that_cannot_record_what_stays_is_not_reset(void **state)
{
    static void (*const events[])(void) = {refuse_record, be_cut_off};

    for_each(event, events) {
        begin_with_own_sbd("true");
        start_service();
        hold(OWN_WRITE);
        shut_down();
        assert_false(solo.has_quit);
        (*event)();
        assert_true(did("quit[@status=0]") && !did("panic"));
    }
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
        dc_requests("monitor", "far", ROUTED, .interval = MINUTE);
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
        cmocka_unit_test(a_node_that_cannot_record_what_stays_is_not_reset),
        cmocka_unit_test(the_own_record_ends_when_the_node_has_been_probed),
        cmocka_unit_test(only_a_fencing_without_sbd_ends_a_record),
        cmocka_unit_test(a_node_promises_its_reset_until_it_has_outlived_its_sbd),
        cmocka_unit_test(a_remote_node_that_is_left_on_request_is_not_reset),
        cmocka_unit_test(a_failed_resource_stays_too),
        cmocka_unit_test(a_new_host_goes_by_the_claims),
        cmocka_unit_test(a_remote_node_promises_no_reset_unless_it_is_asked_for_one),
        cmocka_unit_test(a_refresh_keeps_the_connection_that_sbd_reads),
        cmocka_unit_test(sbd_reads_what_the_new_name_says),
        cmocka_unit_test(notices_on_disks_abort_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
