/* The controller and its options: names and values that Pacemaker added after 2.1.5, and load-threshold. */
#include "tests/unit/pacemaker/crmd/solo.h"

static void a_new_name_alone_is_warned_of_once(void **state)
{
    begin_dc();
    set_option("fencing-action", "off");
    set_option("batch-limit", "7");
    assert_int_equal(logged("ignore fencing-action and act on stonith-action=reboot"), 1);
}

static void both_names_with_one_value_are_not_warned_of(void **state)
{
    begin_dc();
    set_option("stonith-action", "off");
    set_option("fencing-action", "off");
    assert_false(logged("ignore fencing-action"));
}

static void policy_fence_is_warned_of(void **state)
{
    begin_dc();
    set_option("no-quorum-policy", "fence");
    assert_int_equal(logged("take no-quorum-policy=fence for stop"), 1);
}

static bool panics_without_quorum(const char *policy)
{
    begin_member();
    solo.watchdog = true;
    set_option("no-quorum-policy", policy);
    solo.lacks_quorum = true;
    new_ring();
    return did("panic");
}

static void policy_fence_is_suicide(void **state)
{
    assert_true(panics_without_quorum("fence"));
    assert_true(panics_without_quorum("suicide"));
    assert_false(panics_without_quorum("stop"));
}

static void a_shutdown_escalation_of_0_means_the_default(void **state)
{
    begin_member();
    set_option("shutdown-escalation", "0");
    crmd_shutdown_signal(solo.core);
    settle();
    assert_int_equal(solo.timers[CRMD_TIMER_ESCALATION], 20 * MINUTE);
}

static unsigned migrations_at_once(const char *from, const char *more)
{
    begin_connected();
    solo.graph_attributes = "migration-limit='1'";
    for (int i = 0; i < 2; i++) {
        plan("migrate_to", from, .rsc = text("r%d", i), .more = more,
             .meta = text("CRM_meta_migrate_source='%s' CRM_meta_migrate_target='node3'", from));
    }
    decide();
    return times("lrm_invoke");
}

static void the_migration_limit_does_not_count_for_the_host_of_a_connection(void **state)
{
    assert_int_equal(migrations_at_once("node2", NULL), 1);
    assert_int_equal(migrations_at_once("far", "router_node='node2'"), 2);
}

enum load { LOAD_NONE = 0, LOAD_MEDIUM = 0x10, LOAD_HIGH = 0x0100, LOAD_EXTREME = 0x1000 };

static void begin_with_load_on_node3(enum load load)
{
    begin_dc();
    for (unsigned id = 1; id <= 3; id++) {
        hear(id, "throttle", text("crm-limit-mode='%d' crm-limit-max='8'", id == 3 ? load : LOAD_NONE), "");
    }
}

/* How many of four starts on node2 begin at once. */
static unsigned starts_beside(enum load load)
{
    begin_with_load_on_node3(load);
    for (int i = 0; i < 4; i++) {
        plan("start", "node2", .rsc = text("r%d", i));
    }
    decide();
    return times("lrm_invoke");
}

static void high_load_of_one_node_limits_the_others(void **state)
{
    assert_int_equal(starts_beside(LOAD_MEDIUM), 4);
    assert_int_equal(starts_beside(LOAD_HIGH), 1);
    assert_int_equal(starts_beside(LOAD_EXTREME), 1);
}

static void a_node_with_medium_load_gets_a_quarter_of_its_jobs_and_the_others_go_on(void **state)
{
    begin_with_load_on_node3(LOAD_MEDIUM);
    plan("start", "node3", .rsc = "a");
    plan("start", "node3", .rsc = "b");
    plan("start", "node3", .rsc = "c");
    plan("start", "node2", .rsc = "d");
    plan("start", "node1", .rsc = "e");
    decide();
    assert_int_equal(times("lrm_invoke[@to='node3']"), 2);
    assert_true(did("lrm_invoke[@to='node2']") && did("run[@rsc='e']"));
    finish(1, OCF_OK);
    assert_int_equal(times("lrm_invoke[@to='node3']"), 3);
}

/* A node that has not reported its load gets half of the DC's own limit. The DC has four cores. */
static void a_limit_of_0_on_the_node_overrides_the_option(void **state)
{
    start_with((struct crmd_settings){.first_life = true, .node_action_limit = "0"});
    take_over();
    set_option("node-action-limit", "1");
    for (int i = 0; i < 6; i++) {
        plan("start", "node2", .rsc = text("r%d", i));
    }
    decide();
    assert_int_equal(times("lrm_invoke"), 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_name_alone_is_warned_of_once),
        cmocka_unit_test(both_names_with_one_value_are_not_warned_of),
        cmocka_unit_test(policy_fence_is_warned_of),
        cmocka_unit_test(policy_fence_is_suicide),
        cmocka_unit_test(a_shutdown_escalation_of_0_means_the_default),
        cmocka_unit_test(the_migration_limit_does_not_count_for_the_host_of_a_connection),
        cmocka_unit_test(a_limit_of_0_on_the_node_overrides_the_option),
        cmocka_unit_test(high_load_of_one_node_limits_the_others),
        cmocka_unit_test(a_node_with_medium_load_gets_a_quarter_of_its_jobs_and_the_others_go_on),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
