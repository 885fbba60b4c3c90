/* What one controller does for sbd: the records of nodes that are left, and what sbd reads in the CIB. */
#include "tests/unit/pacemaker/crmd/solo.h"

/* ---- this node stops ---- */

#define OWN_RECORD "//node[@uname='node1']//nvpair[@name='sbd-watchdog-timeout']"
#define OWN_WRITE "cib_modify[." OWN_RECORD "[@value='none']]"
#define CLAIM "<claims><claim id='c' rsc='r' node='%s' transition='1'/></claims>"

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
    cib_modify("status", text(CLAIM, "node1"));
    start_service();
    dc_requests("stop", "node1", .rsc = "r");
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
    cib_modify("status", text(CLAIM, "node1"));
}

static void claim_elsewhere(void)
{
    cib_modify("status", text(CLAIM, "node2"));
}

static void the_record_is_withdrawn_only_if_something_stays(void **state)
{
    static const struct {
        void (*before)(void);
        bool stays;
    } cases[] = {{settle, false},          {start_service, true}, {start_and_stop_service, false},
                 {start_device, false},    {claim_here, true},    {claim_elsewhere, false},
                 {start_connection, false}};

    for_each(c, cases) {
        begin_with_own_sbd("true");
        c->before();
        forget();
        shut_down();
        assert_int_equal(did(OWN_WRITE), c->stays);
        assert_true(did("quit[@status=0]") && !did("panic"));
        assert_true(cib_has("//node[@uname='node1']//nvpair[@name='sbd-has-disk']"));
    }
}

static void refuse_record(void)
{
    answer(-ETIME);
}

static void lose_quorum(void (*lose)(unsigned id))
{
    lose(2);
    solo.lacks_quorum = true;
    lose(3);
    answer(0);
}

static void be_cut_off(void)
{
    lose_quorum(node_vanishes);
}

static void be_left_alone(void)
{
    lose_quorum(node_leaves);
}

static void be_left_after_a_fencing(void)
{
    node_vanishes(3);
    hear_of_fencing((struct crmd_fence_event){.target = "node3"});
    solo.lacks_quorum = true;
    node_leaves(2);
    answer(0);
}

/* [stop-unrecorded] */
static void a_node_that_cannot_withdraw_its_record_is_reset(void **state)
{
    static const struct {
        void (*event)(void);
        const char *fencing;
        bool panics;
    } cases[] = {{refuse_record, "true", true},  {refuse_record, "false", false},
                 {be_cut_off, "true", true},     {be_cut_off, "false", false},
                 {be_left_alone, "true", false}, {be_left_after_a_fencing, "true", false}};

    for_each(c, cases) {
        begin_with_own_sbd(c->fencing);
        start_service();
        hold(OWN_WRITE);
        shut_down();
        assert_false(solo.has_quit || did("panic"));
        c->event();
        assert_int_equal(did("panic"), c->panics);
        assert_int_equal(did("quit[@status=0]"), !c->panics);
    }
}

/* ---- a remote node with sbd that is left with its resources ---- */

#define RELEASED "check_watchdog[@node='far'][@timeout='0']"
#define NO_SBD "//nvpair[@name='sbd-watchdog-timeout'][@value='none']"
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

/* [remote-release-unrecorded] */
static void the_watchdog_is_released_only_after_its_record(void **state)
{
    static const struct {
        void (*leave)(void);
        int rc;
    } cases[] = {{stop_connection, 0},
                 {stop_connection, -ETIME},
                 {shut_down_in_maintenance, 0},
                 {shut_down_in_maintenance, -ETIME}};

    for_each(c, cases) {
        begin_with_own_sbd("true");
        connect_with_sbd("start");
        dc_requests("start", "far", ROUTED);
        forget();
        hold("cib_modify[.//node[@id='far']" NO_SBD "]");
        c->leave();
        assert_false(did(RELEASED));
        assert_false(cib_has(STOPPED) || solo.has_quit);
        answer(c->rc);
        pass(1000);
        assert_int_equal(did(RELEASED), c->rc == 0);
        assert_int_equal(cib_has("//node[@id='far']" NO_SBD), c->rc == 0);
        assert_true(cib_has(STOPPED) || solo.has_quit);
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
    assert_true(did(RELEASED) && cib_has("//node[@id='far']" NO_SBD));
}

static void a_new_host_asks_the_cib_what_stays(void **state)
{
    static const struct {
        const char *last_task; /* NULL: there is no history */
        bool is_claimed, stays;
    } cases[] = {{"start", false, true}, {"stop", true, false}, {NULL, true, true}, {NULL, false, false}};

    for_each(c, cases) {
        begin_with_own_sbd("true");
        connect_with_sbd("migrate_from");
        if (c->last_task != NULL) {
            record(c->last_task, "far", .rsc = "r");
        }
        if (c->is_claimed) {
            cib_modify("status", text(CLAIM, "far"));
        }
        forget();
        stop_connection();
        assert_true(cib_has(STOPPED));
        assert_int_equal(did(RELEASED), c->stays);
        assert_int_equal(cib_has("//node[@id='far']" NO_SBD), c->stays);
    }
}

static void an_executor_quits_in_maintenance_only_after_its_record(void **state)
{
    XML_AUTO xmlNode *request = parsed("<lrmd_ipc_proxy lrmd_ipc_op='shutdown_req' lrmd_ipc_session='0'/>");

    begin_with_own_sbd("true");
    connect_with_sbd("start");
    dc_requests("start", "far", ROUTED);
    begin_maintenance();
    hold("cib_modify[.//node[@id='far']" NO_SBD "]");
    crmd_remote_proxy(solo.core, "far", request);
    settle();
    answer(-ETIME);
    assert_false(did("to_remote[@op='shutdown_nack']"));
    pass(MINUTE);
    assert_int_equal(times("to_remote[@op='shutdown_nack']"), 1);
    assert_true(cib_has("//node[@id='far']" NO_SBD));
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
        cmocka_unit_test(the_record_is_withdrawn_only_if_something_stays),
        cmocka_unit_test(a_node_that_cannot_withdraw_its_record_is_reset),
        cmocka_unit_test(the_watchdog_is_released_only_after_its_record),
        cmocka_unit_test(a_failed_resource_stays_too),
        cmocka_unit_test(a_new_host_asks_the_cib_what_stays),
        cmocka_unit_test(an_executor_quits_in_maintenance_only_after_its_record),
        cmocka_unit_test(a_remote_node_promises_no_reset_unless_it_is_asked_for_one),
        cmocka_unit_test(a_refresh_keeps_the_connection_that_sbd_reads),
        cmocka_unit_test(sbd_reads_what_the_new_name_says),
        cmocka_unit_test(notices_on_disks_abort_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
