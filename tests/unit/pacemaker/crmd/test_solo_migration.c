/* A service may be on the target of a live migration until a later answer says otherwise. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define TO_NODE3 "CRM_meta_migrate_source='node2' CRM_meta_migrate_target='node3'"
#define ON_NODE3 "//claim[@node='node3'][not(@released)]"

/* Returns the history that the node would report in a join. */
static const char *probe_finds_nothing(const char *node)
{
    carry_out("monitor", node, .target_rc = OCF_NOT_RUNNING, .rc = OCF_NOT_RUNNING);
    finish(1, OCF_NOT_RUNNING);
    return history_text(solo.planned[1]);
}

static void is_away_and_joins_with(unsigned id, const char *history)
{
    node_vanishes(id);
    pass(2 * MINUTE);
    node_comes(id);
    hear_request(id, 1);
    hear(id, "join_confirm", text("join_id='%d'", solo.round), text("<crm_xml>%s</crm_xml>", history));
    assert_state("S_IDLE");
}

static void source_joins_without_history(void)
{
    is_away_and_joins_with(2, "<node_state id='2'><lrm id='2'/></node_state>");
}

/* Otherwise the DC's record could take the place of the result. */
static void a_migration_is_recorded_before_it_begins(void **state)
{
    begin_dc();
    hold("cib_modify[.//lrm_rsc_op]");
    carry_out("migrate_to", "node2", .meta = TO_NODE3);
    assert_false(sent("migrate_to"));
    answer(0);
    assert_true(sent("migrate_to"));
}

static void the_target_is_believed_when_the_migration_has_ended(void **state)
{
    begin_dc();
    carry_out("start", "node2");
    finish(1, OCF_OK);
    carry_out("migrate_to", "node2", .meta = TO_NODE3);
    source_joins_without_history();
    probe_finds_nothing("node3");
    carry_out("stop", "node3");
    finish(1, OCF_OK);
    assert_true(cib_has(ON_NODE3 "[@from='node2']"));
    probe_finds_nothing("node2");
    assert_true(cib_has(ON_NODE3 "[not(@from)]"));
    assert_true(input_claims("r", "node3"));
    probe_finds_nothing("node3");
    assert_false(input_claims("r", "node3"));
}

static void record_migration(const char *source, const char *target, int transition)
{
    record("migrate_to", source, .uuid = OTHER_UUID, .transition = transition,
           .more = text("migrate_source='%s' migrate_target='%s'", source, target));
}

/* The stop was requested later, but may have come first. */
static void a_migration_ends_after_a_stop_on_its_target(void **state)
{
    begin_dc();
    record("stop", "node3", .uuid = OTHER_UUID, .transition = 6);
    assert_false(input_claims("r", "node3"));
    record_migration("node2", "node3", 5);
    assert_true(input_claims("r", "node3"));
}

static void an_old_migration_does_not_erase_the_history_of_its_target(void **state)
{
    begin_dc();
    record_migration("node3", "node1", 6);
    record_migration("node2", "node3", 5);
    assert_true(cib_has("//node_state[@id=3]//lrm_resource"));
}

static void a_target_that_returns_with_an_older_probe_is_not_believed(void **state)
{
    for (int migrates = 0; migrates <= 1; migrates++) {
        begin_dc();
        const char *history = probe_finds_nothing("node3");

        carry_out(migrates ? "migrate_to" : "stop", "node2", .meta = TO_NODE3);
        is_away_and_joins_with(3, history);
        assert_int_equal(input_claims("r", "node3"), migrates);
    }
}

static void only_a_new_probe_of_the_target_counts_when_the_source_has_been_away(void **state)
{
    for (int forgets = 0; forgets <= 1; forgets++) {
        begin_dc();
        probe_finds_nothing("node3");
        carry_out("migrate_to", "node2", .meta = TO_NODE3);
        finish(1, OCF_OK);
        if (forgets) {
            source_joins_without_history();
        } else {
            is_away_and_joins_with(2, history_text(solo.planned[1]));
        }
        assert_true(input_claims("r", "node3"));
        const char *history = probe_finds_nothing("node3");

        assert_false(input_claims("r", "node3"));
        is_away_and_joins_with(3, history);
        assert_false(input_claims("r", "node3"));
    }
}

/* "Not running" is what probes are expected to find, but it may mean that a live migration never arrived. */
static void probes_after_a_migration_lead_to_another_decision(void **state)
{
    begin_dc();
    probe_finds_nothing("node3");
    assert_false(did("pe_calc"));
    carry_out("migrate_to", "node1");
    assert_false(did("pe_calc"));
    probe_finds_nothing("node3");
    assert_int_equal(times("pe_calc"), 1);
}

/* The monitor failed because the service had moved. */
static void a_cleanup_of_the_source_leaves_the_claim_on_the_target(void **state)
{
    begin_dc();
    add_resource("r");
    plan("migrate_to", "node1", .meta = "CRM_meta_migrate_source='node1' CRM_meta_migrate_target='node3'");
    carry_out("monitor", "node1", .interval = 10000, .after = 1);
    monitor_finds("r", OCF_NOT_RUNNING);
    client_asks_about_r("lrm_delete", "node1");
    assert_false(cib_has("//lrm_resource"));
    assert_true(input_claims("r", "node3"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_migration_is_recorded_before_it_begins),
        cmocka_unit_test(the_target_is_believed_when_the_migration_has_ended),
        cmocka_unit_test(a_migration_ends_after_a_stop_on_its_target),
        cmocka_unit_test(an_old_migration_does_not_erase_the_history_of_its_target),
        cmocka_unit_test(a_target_that_returns_with_an_older_probe_is_not_believed),
        cmocka_unit_test(only_a_new_probe_of_the_target_counts_when_the_source_has_been_away),
        cmocka_unit_test(probes_after_a_migration_lead_to_another_decision),
        cmocka_unit_test(a_cleanup_of_the_source_leaves_the_claim_on_the_target),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
