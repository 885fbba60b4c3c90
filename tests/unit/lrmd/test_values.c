/* The executor's memory of values (doc/design/values.md), through its core. An agent answers each call by a
 * table that the test gives, and the test compares the calls and the reported result. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lrmd/core/lrmd_core.h"

static constexpr int TIMEOUT_MS = 20000;

static struct {
    lrmd_core_t *core;
    GHashTable *files; /* resource -> text */
    const char *client, *type, *nic;
    lrmd_op_t *executing;
    long long now_ms;
    GString *trace;
    unsigned last_timeout_ms;
} world;

static void add_word(const char *word)
{
    g_string_append_printf(world.trace, "%s%s", world.trace->len > 0 ? ", " : "", word);
}

static void on_notify(void *, const char *, const xmlNode *msg)
{
    bool is_probe = same_text(xml_get(msg, "lrmd_rsc_action"), "monitor");
    bool has_hung = xml_int_or(msg, "lrmd_exec_op_status", 0) == EXEC_TIMEOUT;
    g_autofree char *word =
        g_strdup_printf("=%s%s%s", has_hung ? "timeout" : xml_get(msg, "lrmd_exec_rc"), is_probe ? " " : "",
                        is_probe ? xml_get(xml_first(msg, "attributes"), "ip") : "");

    add_word(word);
}

static void on_execute(void *, lrmd_op_t *op)
{
    world.executing = op;
}

static void on_save(void *, const char *rsc_id, const xmlNode *record)
{
    if (record != nullptr) {
        g_hash_table_replace(world.files, g_strdup(rsc_id), xml_text(record));
    } else {
        g_hash_table_remove(world.files, rsc_id);
    }
}

static void ignore_op(void *, lrmd_op_t *)
{
}

static void ignore_timer(void *, lrmd_op_t *, unsigned)
{
}

static void ignore_wake(void *)
{
}

static long long now_ms(void *)
{
    return world.now_ms;
}

static const lrmd_core_ops_t effects = {
    .notify = on_notify,
    .execute = on_execute,
    .abort = ignore_op,
    .arm = ignore_timer,
    .disarm = ignore_op,
    .wake = ignore_wake,
    .now_ms = now_ms,
    .epoch = now_ms,
    .save_values = on_save,
};

static void load_file(gpointer, gpointer text, gpointer)
{
    XML_AUTO xmlNode *record = xml_parse(text, nullptr);

    assert_int_equal(lrmd_core_load_values(world.core, record), 0);
}

static void restart_executor(void)
{
    g_clear_pointer(&world.core, lrmd_core_free);
    world.core = lrmd_core_new(&effects, nullptr);
    g_hash_table_foreach(world.files, load_file, nullptr);
}

static int set_up(void **)
{
    world.files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    world.trace = g_string_new(nullptr);
    world.client = "first";
    world.type = "Address";
    world.nic = nullptr;
    world.now_ms = 1000;
    restart_executor();
    return 0;
}

static int tear_down(void **)
{
    g_clear_pointer(&world.core, lrmd_core_free);
    g_hash_table_unref(world.files);
    g_string_free(world.trace, TRUE);
    return 0;
}

/* answers: one word for each call. It is an exit status, "hang", or "slow" for a success at the last moment.
 * Returns each call as "ACTION IP", with its agent if that is another one, and the report as "=RC". */
static const char *play(const char *answers)
{
    g_auto(GStrv) words = g_strsplit(answers, " ", -1);

    g_string_truncate(world.trace, 0);
    for (char **word = words; lrmd_core_run(world.core), world.executing != nullptr; word++) {
        lrmd_op_t *op = g_steal_pointer(&world.executing);
        bool is_other_agent = !same_text(op->call.agent.type, world.type);
        g_autofree char *call = g_strdup_printf(
            "%s %s%s%s", op->call.action, text_or(g_hash_table_lookup(op->call.params, "ip"), "-"),
            is_other_agent ? " by " : "", is_other_agent ? op->call.agent.type : "");
        bool hangs = same_text(*word, "hang");
        svc_result_t result = {0};

        add_word(call);
        if (*word == nullptr) {
            fail_msg("no answer for the last call of: %s", world.trace->str);
        }
        world.last_timeout_ms = op->call.timeout_ms;
        world.now_ms += hangs || same_text(*word, "slow") ? op->call.timeout_ms : 10;
        svc_result_set(&result, hangs ? OCF_UNKNOWN_ERROR : (int)g_ascii_strtoll(*word, nullptr, 10),
                       hangs ? EXEC_TIMEOUT : EXEC_DONE, nullptr);
        lrmd_core_ended(op, &result);
    }
    return world.trace->str;
}

static xmlNode *request_for(const char *rsc)
{
    xmlNode *request = xml_new("lrmd_rsc");

    xml_set(request, "lrmd_rsc_id", rsc);
    xml_set(request, "lrmd_class", "ocf");
    xml_set(request, "lrmd_provider", "test");
    xml_set(request, "lrmd_type", world.type);
    return request;
}

static const char *run_every(unsigned interval_ms, const char *rsc, const char *action, const char *ip,
                             const char *answers)
{
    XML_AUTO xmlNode *request = request_for(rsc);

    assert_int_equal(lrmd_core_register(world.core, request), 0);
    xml_set(request, "lrmd_rsc_action", action);
    xml_set_int(request, "lrmd_callid", 1);
    xml_set_int(request, "lrmd_timeout", TIMEOUT_MS);
    xml_set_int(request, "lrmd_rsc_interval", interval_ms);
    xmlNode *attributes = xml_add(request, "attributes");

    xml_set(attributes, "ip", ip);
    xml_set(attributes, "nic", world.nic);
    xml_set(attributes, "CRM_meta_name", action);
    assert_int_equal(lrmd_core_exec(world.core, world.client, request), 1);
    return play(answers);
}

#define expect_of(rsc, action, ip, answers, trace)                                                           \
    assert_string_equal(run_every(0, rsc, action, ip, answers), trace)
#define expect_calls(action, ip, answers, trace) expect_of("app", action, ip, answers, trace)

static void start(const char *ip)
{
    run_every(0, "app", "start", ip, "0");
}

static void clean_up(const char *rsc)
{
    XML_AUTO xmlNode *request = request_for(rsc);

    assert_int_equal(lrmd_core_unregister(world.core, request), 0);
}

static int count_forgotten(const char *action)
{
    XML_AUTO xmlNode *request = xml_new("lrmd_rsc");

    xml_set(request, "lrmd_rsc_action", action);
    return lrmd_core_forgotten(world.core, world.client, request);
}

static void expect_nothing_remembered(void)
{
    assert_int_equal(g_hash_table_size(world.files), 0);
}

/* ---- the ordinary cases ---- */

static void unchanged_values_add_no_call(void **)
{
    expect_calls("monitor", "a", "7", "monitor a, =7 a");
    expect_calls("start", "a", "0", "start a, =0");
    expect_calls("monitor", "a", "0", "monitor a, =0 a");
    expect_calls("stop", "a", "1", "stop a, =1");
    expect_calls("stop", "a", "6", "stop a, =6");
    expect_calls("stop", "a", "0", "stop a, =0");
    expect_nothing_remembered();
    expect_calls("stop", "a", "6", "stop a, =6");
    expect_calls("start", "a", "1", "start a, =1");
    expect_calls("stop", "a", "6", "stop a, =6");
}

static void a_stop_gets_the_values_of_the_start(void **)
{
    start("a");
    clean_up("app");
    expect_calls("monitor", "a", "0", "monitor a, =0 a");
    restart_executor();
    expect_calls("stop", "b", "0 0", "stop b, stop a, =0");
    expect_nothing_remembered();
    start("a");
    expect_calls("stop", nullptr, "0", "stop a, =0");
}

static void a_live_migration_and_a_reload_count_as_starts(void **)
{
    expect_calls("migrate_from", "a", "0", "migrate_from a, =0");
    expect_calls("reload-agent", "b", "1", "reload-agent b, =1");
    expect_calls("monitor", "c", "7 0", "monitor c, monitor a, =0 a");
    expect_calls("reload-agent", "b", "0", "reload-agent b, =0");
    expect_calls("stop", "c", "0 0", "stop c, stop b, =0");
}

/* ---- probes ---- */

static void a_probe_reports_the_values_that_it_finds(void **)
{
    start("a");
    expect_calls("monitor", "b", "7 8", "monitor b, monitor a, =8 a");
    expect_calls("monitor", "b", "5 0", "monitor b, monitor a, =0 a");
    expect_calls("monitor", "b", "2 7", "monitor b, monitor a, =2 b");
    expect_nothing_remembered();
}

static void a_probe_that_finds_the_service_accepts_its_values(void **)
{
    start("a");
    expect_calls("monitor", "b", "0", "monitor b, =0 b");
    expect_calls("stop", "b", "0", "stop b, =0");
    expect_nothing_remembered();
}

static void a_failed_probe_leaves_the_values_to_the_stop(void **)
{
    start("a");
    expect_calls("monitor", "typo", "6", "monitor typo, =6 typo");
    expect_calls("stop", "typo", "6 0 6", "stop typo, stop a, monitor typo, =0");
}

static void a_service_of_a_former_agent_is_stopped_by_that_agent(void **)
{
    start("a");
    clean_up("app");
    world.type = "Other";
    expect_calls("monitor", "a", "7 0", "monitor a, monitor a by Address, =1 a");
    expect_calls("stop", "a", "0 0", "stop a, stop a by Address, =0");
}

static void a_doubtful_finding_fails_no_stop(void **)
{
    start("a");
    expect_calls("monitor", "b", "7 1", "monitor b, monitor a, =0 a");
    expect_calls("stop", "b", "1 0", "stop a, monitor a, =1");
    expect_calls("stop", "b", "1 1", "stop a, monitor a, =0");
    start("a");
    expect_calls("monitor", "b", "7 1", "monitor b, monitor a, =0 a");
    expect_calls("stop", "a", "1 1", "stop a, monitor a, =0");
}

/* ---- failed starts, and typing mistakes ---- */

static void the_remains_of_a_failed_start_are_stopped(void **)
{
    expect_calls("start", "b", "1", "start b, =1");
    expect_calls("stop", "a", "0 1 0", "stop a, stop b, monitor b, =1");
    expect_calls("stop", "a", "0 0", "stop a, stop b, =0");
    expect_nothing_remembered();
}

static void values_that_run_nothing_fail_no_stop(void **)
{
    expect_calls("start", "typo", "1", "start typo, =1");
    expect_calls("stop", "a", "0 1 1", "stop a, stop typo, monitor typo, =0");
    expect_calls("start", "typo", "6", "start typo, =6");
    expect_calls("stop", "typo", "1", "stop typo, =1");
    expect_calls("stop", "typo", "6 0", "stop typo, monitor typo, =6");
    expect_calls("stop", "typo", "6 7", "stop typo, monitor typo, =0");
    expect_nothing_remembered();
}

static void a_stop_in_which_no_call_succeeds_fails(void **)
{
    expect_calls("start", "b", "1", "start b, =1");
    expect_calls("stop", "typo", "6 1 6", "stop typo, stop b, monitor typo, =1");
    expect_calls("stop", "a", "1 1", "stop a, stop b, =1");
}

static void a_mistake_that_a_probe_has_accepted_fails_no_stop(void **)
{
    start("a");
    expect_calls("monitor", "typo", "0", "monitor typo, =0 typo");
    restart_executor();
    expect_calls("stop", "typo", "1", "stop typo, =1");
    expect_calls("stop", "typo", "6 0 7", "stop typo, stop a, monitor typo, =0");
    expect_calls("monitor", "typo", "0", "monitor typo, =0 typo");
    expect_calls("stop", "corrected", "0 6 7", "stop corrected, stop typo, monitor typo, =0");
}

static void only_a_refusal_brings_the_replaced_values_back(void **)
{
    start("a");
    expect_calls("monitor", "b", "0", "monitor b, =0 b");
    expect_calls("stop", "c", "0 1 7", "stop c, stop b, monitor b, =0");
}

static void a_proven_service_must_be_seen_to_be_gone(void **)
{
    start("a");
    expect_calls("stop", "b", "0 1 1", "stop b, stop a, monitor a, =1");
    expect_calls("stop", "typo", "6 1 6", "stop typo, stop a, monitor typo, =1");
    expect_calls("stop", "b", "0 1 7", "stop b, stop a, monitor a, =0");
    start("a");
    expect_calls("stop", "moved", "0 5 5", "stop moved, stop a, monitor a, =0");
}

/* It may have been restarted by hand with the requested values. */
static void a_failure_with_new_values_counts_if_they_find_the_service(void **)
{
    start("a");
    expect_calls("stop", "b", "1 0 0", "stop b, stop a, monitor b, =1");
    start("a");
    expect_calls("stop", "b", "hang 0 1", "stop b, stop a, monitor b, =timeout");
    start("a");
    expect_calls("stop", "typo", "1 0 1", "stop typo, stop a, monitor typo, =0");
}

/* No stop lies between two starts if the failure of a monitor is ignored. */
static void only_the_last_start_is_proven(void **)
{
    start("a");
    start("b");
    expect_calls("stop", "b", "0 1 1", "stop b, stop a, monitor a, =0");
}

/* ---- time ---- */

static void the_added_calls_share_the_timeout(void **)
{
    expect_calls("start", "b", "1", "start b, =1");
    expect_calls("stop", "a", "0 0", "stop a, stop b, =0");
    assert_int_equal(world.last_timeout_ms, TIMEOUT_MS - 10);
    expect_calls("start", "b", "1", "start b, =1");
    expect_calls("stop", "a", "slow 0", "stop a, stop b, =0");
    assert_int_equal(world.last_timeout_ms, SEARCH_LEAST_MS);
    start("a");
    expect_calls("stop", "b", "0 hang 7", "stop b, stop a, monitor a, =0");
    assert_int_equal(world.last_timeout_ms, SEARCH_LEAST_MS);
}

static void only_a_service_that_was_seen_fails_a_stop_by_hanging(void **)
{
    expect_calls("start", "typo", "hang", "start typo, =timeout");
    expect_calls("stop", "a", "0 hang hang", "stop a, stop typo, monitor typo, =0");
    expect_calls("monitor", "a", "0", "monitor a, =0 a");
    expect_calls("stop", "b", "0 hang 1", "stop b, stop a, monitor a, =timeout");
}

/* ---- deleted and renamed resources ---- */

static void a_resource_that_nobody_asks_about_is_reported_if_it_runs(void **)
{
    start("a");
    assert_int_equal(count_forgotten(nullptr), 0);
    world.client = "second";
    assert_int_equal(count_forgotten(nullptr), 1);
    assert_string_equal(play(""), "");
    restart_executor();
    assert_int_equal(count_forgotten("monitor"), 1);
    assert_string_equal(play("0"), "monitor a, =0 a");
    restart_executor();
    assert_int_equal(count_forgotten("monitor"), 1);
    assert_string_equal(play("7"), "monitor a");
    assert_null(lrmd_core_find(world.core, "app"));
    expect_nothing_remembered();
}

static void a_cleanup_releases_a_resource_until_its_next_operation(void **)
{
    start("a");
    clean_up("app");
    restart_executor();
    assert_int_equal(count_forgotten(nullptr), 0);
    expect_calls("monitor", "a", "0", "monitor a, =0 a");
    restart_executor();
    assert_int_equal(count_forgotten(nullptr), 1);
}

static void a_new_name_takes_the_service_from_the_old_one(void **)
{
    start("a");
    restart_executor();
    expect_of("renamed", "monitor", "a", "0", "monitor a, =0 a");
    assert_int_equal(count_forgotten(nullptr), 0);
    expect_calls("monitor", "b", "7", "monitor b, =7 b");
}

static void a_service_without_parameters_is_no_part_of_another(void **)
{
    start(nullptr);
    expect_of("other", "monitor", "a", "0", "monitor a, =0 a");
    expect_calls("monitor", "b", "7 7", "monitor b, monitor -, =7 b");
}

static void a_new_name_may_have_more_parameters(void **)
{
    start("a");
    world.nic = "eth0";
    expect_of("renamed", "monitor", "a", "0", "monitor a, =0 a");
    expect_calls("monitor", "b", "7", "monitor b, =7 b");
}

static void a_resource_is_not_reported_if_a_later_discovery_may_be_its_service(void **)
{
    expect_of("adopted", "monitor", "c", "0", "monitor c, =0 c");
    start("a");
    run_every(0, "moved", "start", "d", "0");
    expect_of("moved-too", "monitor", "d", "0", "monitor d, =0 d");
    restart_executor();
    assert_int_equal(count_forgotten(nullptr), 3);
    expect_of("renamed", "monitor", "a/24", "0", "monitor a/24, =0 a/24");
    restart_executor();
    expect_of("renamed", "monitor", "a/24", "0", "monitor a/24, =0 a/24");
    assert_int_equal(count_forgotten(nullptr), 0);
}

/* A refresh releases a resource until its probe, and an agent may tell equal services apart by name. */
static void a_start_takes_no_values_from_another_resource(void **)
{
    start("a");
    restart_executor();
    assert_int_equal(count_forgotten("delete"), 1);
    assert_int_equal(count_forgotten(nullptr), 0);
    run_every(0, "twin", "start", "a", "0");
    expect_calls("monitor", "b", "7 0", "monitor b, monitor a, =0 a");
}

/* Such agents tell their services apart by the resource's name. */
static void a_monitor_restores_the_values_that_an_equal_resource_has_taken(void **)
{
    start("a");
    expect_of("twin", "monitor", "a", "0", "monitor a, =0 a");
    run_every(10000, "app", "monitor", "a", "0");
    assert_int_equal(count_forgotten(nullptr), 0);
    clean_up("app");
    expect_calls("stop", "b", "0 0", "stop b, stop a, =0");
}

static void the_number_of_sets_is_limited(void **)
{
    for (unsigned i = 0; i <= VALUE_SETS_MAX; i++) {
        g_autofree char *ip = g_strdup_printf("%u", i);

        run_every(0, "app", "start", ip, "1");
    }
    XML_AUTO xmlNode *record = xml_parse(g_hash_table_lookup(world.files, "app"), nullptr);

    assert_int_equal(xmlChildElementCount(record), VALUE_SETS_MAX);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(unchanged_values_add_no_call),
        TEST(a_stop_gets_the_values_of_the_start),
        TEST(a_live_migration_and_a_reload_count_as_starts),
        TEST(a_probe_reports_the_values_that_it_finds),
        TEST(a_probe_that_finds_the_service_accepts_its_values),
        TEST(a_failed_probe_leaves_the_values_to_the_stop),
        TEST(a_service_of_a_former_agent_is_stopped_by_that_agent),
        TEST(a_doubtful_finding_fails_no_stop),
        TEST(the_remains_of_a_failed_start_are_stopped),
        TEST(values_that_run_nothing_fail_no_stop),
        TEST(a_stop_in_which_no_call_succeeds_fails),
        TEST(a_mistake_that_a_probe_has_accepted_fails_no_stop),
        TEST(only_a_refusal_brings_the_replaced_values_back),
        TEST(a_proven_service_must_be_seen_to_be_gone),
        TEST(only_the_last_start_is_proven),
        TEST(the_added_calls_share_the_timeout),
        TEST(only_a_service_that_was_seen_fails_a_stop_by_hanging),
        TEST(a_resource_that_nobody_asks_about_is_reported_if_it_runs),
        TEST(a_cleanup_releases_a_resource_until_its_next_operation),
        TEST(a_new_name_takes_the_service_from_the_old_one),
        TEST(a_monitor_restores_the_values_that_an_equal_resource_has_taken),
        TEST(a_failure_with_new_values_counts_if_they_find_the_service),
        TEST(a_service_without_parameters_is_no_part_of_another),
        TEST(a_new_name_may_have_more_parameters),
        TEST(a_resource_is_not_reported_if_a_later_discovery_may_be_its_service),
        TEST(a_start_takes_no_values_from_another_resource),
        TEST(the_number_of_sets_is_limited),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
