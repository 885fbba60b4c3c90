/* The DC decides early, while the resource r starts on node2 (doc/design/transitions.md). */
#include "tests/unit/pacemaker/crmd/solo.h"

#define INSTANCE .meta = "CRM_meta_clone='0'"
#define sent_for(rsc, task) did("lrm_invoke//rsc_op[@operation='%s']/primitive[@id='%s']", task, rsc)

static struct op slow;

static void record_pending(struct op op)
{
    op.status = EXEC_PENDING;
    record_op(op);
}

static void begin_with(struct op op)
{
    begin_dc();
    plan_op(op);
    run_plan();
    slow = solo.planned[1];
    record_pending(slow);
    forget();
}

static void begin_slow_start(void)
{
    begin_with((struct op){.task = "start", .node = "node2"});
}

static void scheduler_knows(const char *rsc)
{
    solo.graph_children = text("<carried id='%s'/>", rsc);
}

static void s_fails(void)
{
    record("monitor", "node3", .rsc = "s", .interval = 10000, .rc = OCF_NOT_RUNNING, .uuid = OTHER_UUID);
    pass(1000);
}

/* The graph has these two actions. */
static void begin_recovery(void)
{
    begin_slow_start();
    scheduler_knows("r");
    plan("stop", "node3", .rsc = "s");
    plan("start", "node2", .rsc = "next", .held_by = "r");
    s_fails();
}

static void only_what_is_not_held_runs_early(void **state)
{
    begin_recovery();
    assert_true(input_has("//lrm_rsc_op[@operation='start'][@under-way][@carried]"));
    assert_true(sent_for("s", "stop"));
    assert_false(sent("start") || cib_has("//claim[@rsc='next']"));
    forget();
    finish(1, OCF_OK);
    pass(1000);
    assert_false(did("pe_calc"));
    record_op(slow);
    assert_int_equal(times("pe_calc"), 1);
    assert_state("S_IDLE");
}

static void a_change_is_no_reason_to_decide_early(void **state)
{
    begin_slow_start();
    change_configuration();
    record("monitor", "node3", .rsc = "s", .target_rc = OCF_NOT_RUNNING, .uuid = OTHER_UUID);
    pass(5000);
    assert_false(did("pe_calc"));
    record_op(slow);
    assert_true(did("pe_calc"));
}

static void a_lost_node_is_a_reason(void **state)
{
    begin_slow_start();
    node_vanishes(3);
    pass(1000);
    assert_true(did("pe_calc"));
}

static void only_an_unfinished_recovery_goes_on_after_a_change(void **state)
{
    for (int finished = 0; finished <= 1; finished++) {
        begin_recovery();
        record_pending(solo.planned[1]);
        if (finished) {
            finish(1, OCF_OK);
        }
        forget();
        change_configuration();
        pass(1000);
        assert_int_equal(did("pe_calc"), !finished);
    }
}

static void answers_that_the_decision_needs_are_awaited(void **state)
{
    static const struct op obstacles[] = {
        {.task = "monitor", .node = "node2"},
        {.task = "monitor", .node = "node2", .interval = 10000, INSTANCE},
        {.task = "reload-agent", .node = "node2"},
        {.task = "start", .node = "node2", INSTANCE},
        {.task = "stop", .node = "node2", INSTANCE},
        {.task = "promote", .node = "node2"},
    };

    for_each(op, obstacles) {
        begin_with(*op);
        s_fails();
        assert_false(did("pe_calc"));
    }
}

static void an_action_has_to_be_recorded_first(void **state)
{
    begin_dc();
    carry_out("stop", "node2");
    s_fails();
    assert_false(did("pe_calc"));
    record_pending(solo.planned[1]);
    pass(1000);
    assert_true(did("pe_calc"));
}

static void a_graph_that_does_not_know_the_start_is_not_used(void **state)
{
    begin_slow_start();
    plan("stop", "node3", .rsc = "s");
    s_fails();
    assert_true(did("pe_calc"));
    assert_false(sent("stop"));
}

static void no_migration_begins_early(void **state)
{
    begin_slow_start();
    scheduler_knows("r");
    plan("migrate_to", "node3", .rsc = "s");
    s_fails();
    assert_logged("could interrupt a live migration");
    assert_false(sent("migrate_to"));
}

static void what_was_held_does_not_wait_for_the_recovery(void **state)
{
    begin_recovery();
    record_pending(solo.planned[1]);
    scheduler_knows("s");
    plan("start", "node2", .rsc = "next");
    record_op(slow);
    pass(1000);
    assert_true(sent_for("next", "start"));
}

static void a_clone_is_not_recovered_early_if_that_could_delay_a_start(void **state)
{
    begin_slow_start();
    scheduler_knows("r");
    plan("stop", "node3", .rsc = "s", INSTANCE);
    plan("start", "node2", .rsc = "next", .held_by = "r");
    s_fails();
    assert_logged("could delay what follows");
    assert_false(sent("stop"));
}

static void the_early_recovery_of_a_clone_is_not_interrupted(void **state)
{
    begin_slow_start();
    scheduler_knows("r");
    plan("stop", "node3", .rsc = "s", INSTANCE);
    plan("start", "node3", .rsc = "s", INSTANCE, .after = 1);
    plan("start", "node2", .held_by = "r");
    plan("monitor", "node2", .interval = 10000, .held_by = "r");
    s_fails();
    forget();
    record_op(slow);
    finish(1, OCF_OK);
    assert_true(sent_for("s", "start"));
    assert_false(did("pe_calc") || sent_for("r", "start"));
    finish(2, OCF_OK);
    assert_true(did("pe_calc"));
}

static void a_first_monitor_is_carried_unless_it_follows_a_reload(void **state)
{
    for (int reloads = 0; reloads <= 1; reloads++) {
        begin_dc();
        plan(reloads ? "reload-agent" : "start", "node2");
        carry_out("monitor", "node2", .interval = 10000, .after = 1);
        finish(1, OCF_OK);
        record_pending(solo.planned[2]);
        s_fails();
        assert_int_equal(did("pe_calc"), !reloads);
    }
}

static void a_resource_that_once_migrated_is_carried(void **state)
{
    begin_slow_start();
    record("migrate_to", "node3", .uuid = OTHER_UUID);
    s_fails();
    assert_true(did("pe_calc"));
}

static void a_recovery_that_is_not_recorded_delays_no_start(void **state)
{
    begin_slow_start();
    scheduler_knows("r");
    plan("stop", "node3", .rsc = "s", .meta = "CRM_meta_record_pending='false'");
    plan("start", "node2", .rsc = "next", .held_by = "r");
    s_fails();
    assert_false(sent("stop"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_what_is_not_held_runs_early),
        cmocka_unit_test(a_change_is_no_reason_to_decide_early),
        cmocka_unit_test(a_lost_node_is_a_reason),
        cmocka_unit_test(only_an_unfinished_recovery_goes_on_after_a_change),
        cmocka_unit_test(answers_that_the_decision_needs_are_awaited),
        cmocka_unit_test(an_action_has_to_be_recorded_first),
        cmocka_unit_test(a_graph_that_does_not_know_the_start_is_not_used),
        cmocka_unit_test(no_migration_begins_early),
        cmocka_unit_test(what_was_held_does_not_wait_for_the_recovery),
        cmocka_unit_test(a_clone_is_not_recovered_early_if_that_could_delay_a_start),
        cmocka_unit_test(the_early_recovery_of_a_clone_is_not_interrupted),
        cmocka_unit_test(a_first_monitor_is_carried_unless_it_follows_a_reload),
        cmocka_unit_test(a_resource_that_once_migrated_is_carried),
        cmocka_unit_test(a_recovery_that_is_not_recorded_delays_no_start),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
