/* A device's queue: results, retries, limits, delays and merging (fencer.md §6.3, §6.4). */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#include "lib/common/log.h"

static void only_an_agent_that_exits_with_0_in_time_has_succeeded(void **state)
{
    static const struct {
        proc_result_t end;
        const char *answer, *fields;
    } cases[] = {
        {{.out = "done", .err = "warning"}, SUCCEEDED("a"), "st_output=done st_rc=0"},
        {{.exit_status = 1}, FAILED("a"), "st_output=- st_rc=-61"},
        {{.exit_status = 2, .err = "bad sesame"}, "node2 hears 2/0 of a: bad ****\n", "st_rc=-201"},
        {{.signo = 9}, "node2 hears 1/4 of a: Fence agent interrupted by Killed signal\n", ""},
        {{.timed_out = true}, "node2 hears 1/2 of a: Fence agent did not complete within 10s\n", ""},
    };

    add_device("a", "fence_plain", "pcmk_off_retries=1 password=sesame");
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        order("");
        expect(RUN("a", "off"));
        agent_ends("a", cases[i].end);
        expect(cases[i].answer);
        expect_fields(shell.sent, cases[i].fields);
    }
}

static void an_agent_that_cannot_start_fails_each_command(void **state)
{
    add_device("a", "fence_missing", "");
    order("");
    order("");
    expect("read fence_missing\nnode2 hears 1/7 of a\nnode2 hears 1/7 of a\n");
}

static void the_agent_gets_the_right_machine_action_and_time(void **state)
{
    static const struct {
        const char *agent, *params, *order, *run, *passed;
    } cases[] = {
        {"fence_plain", "password=p", "st_timeout=0", "run a off node3 60s\n", "- 0 p"},
        {"fence_list", "pcmk_host_map=node2:7;node3:8", "st_timeout=1", "run a off node3 1s\n", "8 3 -"},
        {"fence_off", "pcmk_off_timeout=1", "st_device_action=reboot", "run a off node3 1s\n", "- 0 -"},
        {"fence_plain", "pcmk_off_timeout=1", "st_device_action=reboot", RUN("a", "reboot"), "- 0 -"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        add_device("a", cases[i].agent, cases[i].params);
        order(cases[i].order);
        expect(cases[i].run);
        assert_string_equal(shell.passed, cases[i].passed);
    }
}

static bool load_secret_of_a(void *arg, const char *device, GHashTable *params)
{
    g_hash_table_replace(params, g_strdup("password"), g_strdup("sesame"));
    return strcmp(device, "a") == 0;
}

static void no_agent_runs_without_its_secrets(void **state)
{
    shell.effects.load_secrets = load_secret_of_a;
    add_device("a", "fence_plain", "password=lrm://");
    add_device("b", "fence_plain", "password=lrm://");
    order("st_device_id=a");
    order("st_device_id=b");
    expect(RUN("a", "off") "node2 hears 1/11 of b: Failed to get CIB secrets\n");
    assert_string_equal(shell.passed, "- 0 sesame");
    query("st_target");
    expect_fields(shell.sent, "password=lrm://");
}

static void a_failure_is_retried_with_the_rest_of_the_time(void **state)
{
    static const struct {
        const char *order;
        unsigned after_s;
        proc_result_t end;
        const char *at_once, *a_second_later;
    } cases[] = {
        {"st_timeout=100", 69, {.exit_status = 1}, "", "run a off node3 30s\n"},
        {"st_timeout=100", 70, {.exit_status = 1}, FAILED("a"), ""},
        {"st_timeout=1", 0, {.signo = 9}, "", "run a off node3 1s\n"},
        {"", 0, {.exit_status = 0}, SUCCEEDED("a"), ""},
        {"", 0, {.timed_out = true}, "node2 hears 1/2 of a: Fence agent did not complete within 10s\n", ""},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_plain", "");
        order(cases[i].order);
        shell.clock_step_s = 3600;
        pass(cases[i].after_s);
        forget();
        agent_ends("a", cases[i].end);
        expect(cases[i].at_once);
        pass(1);
        expect(cases[i].a_second_later);
    }
}

static void retries_are_limited_and_keep_the_device(void **state)
{
    add_device("a", "fence_plain", "pcmk_off_retries=3");
    order("");
    order("st_clientid=c2");
    for (int i = 0; i < 3; i++) {
        agent_exits("a", 1);
        pass(1);
    }
    expect(RUN("a", "off") "run a off node3 9s\nrun a off node3 8s\n" FAILED("a") RUN("a", "off"));
}

static void a_device_runs_no_more_agents_than_its_limit(void **state)
{
    static const struct {
        const char *params, *at_once, *after_the_first;
    } cases[] = {
        {"", RUN("a", "off"), SUCCEEDED("a") RUN("a", "on")},
        {"pcmk_action_limit=2", RUN("a", "off") RUN("a", "on"), SUCCEEDED("a") RUN("a", "reboot")},
        {"pcmk_action_limit=-1", RUN("a", "off") RUN("a", "on") RUN("a", "reboot"), SUCCEEDED("a")},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_plain", cases[i].params);
        order("st_remote_op=first");
        order("st_device_action=on");
        order("st_device_action=reboot");
        expect(cases[i].at_once);
        agent_exits("a", 0);
        expect(cases[i].after_the_first);
        expect_fields(shell.sent, "st_remote_op=first");
    }
}

/* The shell always draws the longest random delay. */
static void a_fencing_waits_for_exactly_its_delays(void **state)
{
    static const struct {
        const char *params, *order;
        unsigned delay_s;
    } cases[] = {
        {"", "st_delay=1", 1},
        {"pcmk_delay_base=5", "", 5},
        {"pcmk_delay_base=P0000-00-00T00:00:05", "", 5},
        {"pcmk_delay_base=node3:P0000-00-00T00:00:05", "", 5},
        {"pcmk_delay_base=node2:9;node3:5", "st_delay=3", 8},
        {"pcmk_delay_base=5 pcmk_delay_max=9", "", 8},
        {"pcmk_delay_base=5 pcmk_delay_max=2", "", 2},
        {"pcmk_delay_base=5", "st_delay=-1", 0},
        {"pcmk_delay_base=5", "st_delay=3 st_device_action=on", 0},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_plain", cases[i].params);
        order(cases[i].order);
        for (unsigned s = 0; s < cases[i].delay_s; s++) {
            expect("");
            pass(1);
        }
        assert_true(g_str_has_suffix(take_narration(), " node3 10s\n"));
    }
}

static void a_delayed_command_blocks_no_other_and_does_not_fence_again(void **state)
{
    add_device("a", "fence_plain", "");
    order("st_delay=5");
    order("st_delay=5 st_clientid=c2");
    order("st_clientid=c3");
    agent_exits("a", 0);
    pass(5);
    expect(RUN("a", "off") "node2 hears 0/0 of a merged\nnode2 hears 0/0 of a merged\n" SUCCEEDED("a"));
    order("");
    expect(RUN("a", "off"));
}

/* Ends the agent that runs. The command behind it either shares the success, or runs. */
static bool next_is_merged(void)
{
    forget();
    agent_exits("a", 0);
    const char *narration = take_narration();
    bool merged = strstr(narration, "merged") != NULL;

    assert_int_equal(strstr(narration, "run a") == NULL, merged);
    return merged;
}

static void only_another_clients_equal_command_shares_a_success(void **state)
{
    static const struct {
        const char *first, *second;
        bool merged;
    } cases[] = {
        {"", "st_clientid=c2 st_target=NODE3", true},
        {"", "st_clientid=c2 st_target=node4", false},
        {"st_device_action=on", "st_clientid=c2", false},
        {"", "", false},
        {"", "st_clientname", false},
        {"st_clientname", "", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_plain", "");
        order(cases[i].first);
        order(cases[i].second);
        assert_int_equal(next_is_merged(), cases[i].merged);
    }
}

/* While the agent runs: 2 or 3 is that node's join, q queues the second command, and r is a retry. */
static void no_success_is_shared_across_the_targets_return(void **state)
{
    static const struct {
        const char *events;
        bool merged;
    } cases[] = {{"3q", false}, {"3q3", false}, {"3q2", false}, {"q3", true},
                 {"2q", true},  {"3qr", true},  {"q3r", true},  {"r3q", false}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_plain", "");
        order("");
        for (const char *event = cases[i].events; *event != '\0'; event++) {
            if (*event == 'q') {
                order("st_clientid=c2");
            } else if (*event == 'r') {
                agent_exits("a", 1);
                pass(1);
            } else {
                joins(*event == '2' ? "node2" : "node3");
            }
        }
        assert_int_equal(next_is_merged(), cases[i].merged);
    }
}

static void a_merged_command_passes_the_success_to_no_third(void **state)
{
    add_device("a", "fence_plain", "");
    order("");
    order("st_clientid=c2");
    order("");
    agent_exits("a", 0);
    expect(RUN("a", "off") "node2 hears 0/0 of a merged\n" SUCCEEDED("a") RUN("a", "off"));
}

static void a_device_is_verified_by_a_successful_check(void **state)
{
    static const char *const actions[] = {"off", "list", "monitor", "status"};

    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++) {
        g_autofree char *fields = g_strconcat("st_device_id=a st_device_action=", actions[i], NULL);

        start_over();
        add_device("a", "fence_plain", "");
        for (int status = 1; status >= 0; status--) {
            client_asks("st_execute", fields);
            pass(9);
            agent_exits("a", status);
            forget();
            query("");
            expect(i > 0 && status == 0 ? "offer a*\n" : "offer a\n");
        }
    }
}

static void a_fencer_that_stops_fails_only_what_has_not_begun(void **state)
{
    add_device("a", "fence_plain", "pcmk_action_limit=2");
    order("");
    order("");
    order("st_delay=5");
    agent_exits("a", 1);
    forget();
    shut_down();
    expect(REMOVED("a"));
}

static void a_reboot_that_is_run_as_off_has_the_settings_of_off(void **state)
{
    add_device("a", "fence_slow",
               "pcmk_off_retries=3 pcmk_off_timeout=50 pcmk_reboot_retries=1 pcmk_reboot_timeout=5");
    order("st_device_action=reboot st_device_id=a");
    forget();
    metadata_ends("fence_slow", true);
    for (int run = 0; run < 3; run++) {
        agent_exits("a", 1);
        pass(1);
    }
    expect("run a off node3 50s\nrun a off node3 49s\nrun a off node3 48s\n" FAILED("a"));
}

static void an_agent_without_metadata_gets_off_for_a_reboot(void **state)
{
    add_device("a", "fence_slow", "pcmk_off_timeout=50");
    metadata_ends("fence_slow", false);
    add_device("later", "fence_slow", "pcmk_off_timeout=50");
    forget();
    order("st_device_action=reboot st_device_id=a");
    order("st_device_action=reboot st_device_id=later");
    expect("run a off node3 50s\nrun later off node3 50s\n");
}

static void the_start_of_a_device_asks_for_missing_metadata_again(void **state)
{
    add_device("a", "fence_slow", "");
    metadata_ends("fence_slow", false);
    forget();
    add_device("a", "fence_slow", "");
    add_device("a", "fence_slow", "");
    expect("read fence_slow\n");
}

static void the_return_of_a_node_that_corosync_does_not_name_is_noticed(void **state)
{
    add_device("a", "fence_plain", "");
    order("");
    leaves("node3");
    joins_unnamed("node3");
    order("st_clientid=c2");
    forget();
    agent_exits("a", 0);
    expect(SUCCEEDED("a") RUN("a", "off"));
}

static bool cannot_fork(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    fence_result_set(failure, CRM_EX_ERROR, EXEC_ERROR, NULL);
    return false;
}

static void a_failed_fork_is_retried_after_a_pause(void **state)
{
    const fencer_effects_t usual = shell.effects;

    add_device("a", "fence_plain", "");
    shell.effects.run_agent = cannot_fork;
    order("");
    expect("");
    pass(1);
    expect("node2 hears 1/4 of a\n");
    order("");
    shell.effects = usual;
    pass(1);
    expect("run a off node3 9s\n");
}

static void an_agent_that_cannot_be_killed_frees_its_device(void **state)
{
    add_device("a", "fence_plain", "");
    order("");
    order("");
    pass(19);
    expect(RUN("a", "off"));
    pass(1);
    expect("node2 hears 1/2 of a: Fence agent timed out, and does not end\n" RUN("a", "off"));
    agent_exits("a", 0);
    expect("");
    agent_exits("a", 0);
    expect(SUCCEEDED("a"));
}

static void metadata_that_never_ends_holds_no_device_up(void **state)
{
    add_device("a", "fence_slow", "");
    order("st_device_id=a");
    pass(19);
    expect("read fence_slow\n");
    pass(1);
    add_device("b", "fence_slow", "");
    order("st_device_id=b");
    expect(RUN("a", "off") RUN("b", "off"));
}

static void commands_for_a_remote_node_are_not_merged(void **state)
{
    configure(RESOURCES("<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>"));
    add_device("a", "fence_plain", "");
    order("st_target=far");
    order("st_target=far st_clientid=c2");
    forget();
    agent_exits("a", 0);
    expect(SUCCEEDED("a") "run a off far 10s\n");
}

static GString *warnings;

static void keep_agents_warning(const struct log_site *site, va_list args)
{
    if (site->level == LOG_WARNING && strstr(site->format, "stderr") != NULL) {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
        g_string_append_vprintf(warnings, site->format, args);
#pragma GCC diagnostic pop
        g_string_append_c(warnings, '|');
    }
}

static void a_failed_agents_lines_are_warnings_without_secrets(void **state)
{
    static const struct {
        const char *params;
        int status;
        const char *warned;
    } cases[] = {
        {"password=sesame", 1, "fence_plain[1] stderr: no disk|fence_plain[1] stderr: **** is wrong|"},
        {"password=sesame", 0, ""},
        {"password_script=/bin/get", 1, ""},
    };
    log_sink_fn before = log_set_sink(keep_agents_warning);

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        char errors[] = "no disk\n\nsesame is wrong\n";

        start_over();
        warnings = g_string_new(NULL);
        add_device("a", "fence_plain", cases[i].params);
        order("");
        agent_ends("a", (proc_result_t){.exit_status = cases[i].status, .err = errors});
        assert_string_equal(warnings->str, cases[i].warned);
        g_string_free(warnings, TRUE);
    }
    log_set_sink(before);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(only_an_agent_that_exits_with_0_in_time_has_succeeded),
        TEST(an_agent_that_cannot_start_fails_each_command),
        TEST(the_agent_gets_the_right_machine_action_and_time),
        TEST(no_agent_runs_without_its_secrets),
        TEST(a_failure_is_retried_with_the_rest_of_the_time),
        TEST(retries_are_limited_and_keep_the_device),
        TEST(a_device_runs_no_more_agents_than_its_limit),
        TEST(a_fencing_waits_for_exactly_its_delays),
        TEST(a_delayed_command_blocks_no_other_and_does_not_fence_again),
        TEST(only_another_clients_equal_command_shares_a_success),
        TEST(no_success_is_shared_across_the_targets_return),
        TEST(a_merged_command_passes_the_success_to_no_third),
        TEST(a_device_is_verified_by_a_successful_check),
        TEST(a_fencer_that_stops_fails_only_what_has_not_begun),
        TEST(a_reboot_that_is_run_as_off_has_the_settings_of_off),
        TEST(the_start_of_a_device_asks_for_missing_metadata_again),
        TEST(an_agent_without_metadata_gets_off_for_a_reboot),
        TEST(the_return_of_a_node_that_corosync_does_not_name_is_noticed),
        TEST(a_failed_fork_is_retried_after_a_pause),
        TEST(an_agent_that_cannot_be_killed_frees_its_device),
        TEST(metadata_that_never_ends_holds_no_device_up),
        TEST(commands_for_a_remote_node_are_not_merged),
        TEST(a_failed_agents_lines_are_warnings_without_secrets),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
