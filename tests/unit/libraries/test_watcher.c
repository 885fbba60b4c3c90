/* Shell scripts as agents, below the real pacemaker-hintd. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>
#include <cmocka.h>
#include <glib.h>

#include "lib/services/proc.h"
#include "lib/services/watcher_report.h"

static struct {
    watcher_t *watcher;
    bool is_done;
    proc_result_t result;
    GString *crashes; /* their statuses */
} run;

static void on_crash(pid_t, int status, void *)
{
    g_string_append_printf(run.crashes, "%s %d;", WIFEXITED(status) ? "exit" : "signal",
                           WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
}

static void on_done(proc_t *, proc_result_t *result, void *)
{
    run.is_done = true;
    run.result = *result;
    *result = (proc_result_t){};
}

static int end(void **)
{
    if (run.watcher != nullptr) {
        g_clear_pointer(&run.watcher, watcher_free);
        g_string_free(run.crashes, TRUE);
    }
    proc_result_clear(&run.result);
    return 0;
}

static void run_agent(const char *program, const char *script, unsigned timeout_ms)
{
    g_auto(GStrv) argv = g_strdupv((char *[]){"sh", "-c", (char *)script, nullptr});
    int error = 0;

    end(nullptr);
    run = (typeof(run)){.watcher = watcher_new(program, on_crash, nullptr), .crashes = g_string_new("")};
    const proc_spec_t spec = {.path = "sh", .argv = argv, .timeout_ms = timeout_ms, .watcher = run.watcher};

    assert_non_null(proc_start(&spec, on_done, nullptr, &error));
    while (!run.is_done) {
        g_main_context_iteration(nullptr, TRUE);
    }
}

/* The script prints the process id. */
static pid_t start_server(const char *script)
{
    run_agent(HINTD, script, 0);
    assert_int_equal(run.result.exit_status, 0);
    return (pid_t)strtol(run.result.out, nullptr, 10);
}

static const char *crashes_until_the_watcher_ends(void)
{
    while (watcher_count() > 0) {
        g_main_context_iteration(nullptr, TRUE);
    }
    return run.crashes->str;
}

static void the_agents_result_arrives(void **)
{
    run_agent(HINTD, "echo out; echo err >&2; exit 7", 0);
    assert_int_equal(run.result.exit_status, 7);
    assert_string_equal(run.result.out, "out\n");
    assert_string_equal(run.result.err, "err\n");
    assert_string_equal(crashes_until_the_watcher_ends(), "");

    run_agent(HINTD, "exec sleep 1000", 1);
    assert_true(run.result.timed_out);
}

static void only_a_crash_is_reported(void **)
{
    static const struct {
        int signal;
        const char *reported;
    } ends[] = {{SIGKILL, "signal 9;"}, {SIGTERM, ""}, {SIGHUP, ""}};

    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        assert_int_equal(kill(start_server("sleep 1000 & echo $!"), ends[i].signal), 0);
        assert_string_equal(crashes_until_the_watcher_ends(), ends[i].reported);
    }
    assert_true(watcher_is_crash(W_EXITCODE(1, 0)));
    assert_true(watcher_is_crash(W_EXITCODE(128 + SIGSEGV, 0)));
    assert_false(watcher_is_crash(W_EXITCODE(0, 0)));
    assert_false(watcher_is_crash(W_EXITCODE(128 + SIGKILL, 0)));
    assert_false(watcher_is_crash(W_EXITCODE(128 + SIGTERM, 0)));
}

/* The server leaves an orphan that fails, waits until that has been reaped, and ends well. */
static void a_later_orphan_is_only_reaped(void **)
{
    pid_t server =
        start_server("ready=$(mktemp -u); mkfifo $ready; "
                     "(trap 'orphan=$( (sleep 0.05; exit 3) >/dev/null & echo $!); "
                     "       while kill -0 $orphan 2>/dev/null; do sleep 0.01; done; exit 0' USR1; "
                     " echo >$ready; while :; do sleep 0.01; done) & read line <$ready; rm $ready; echo $!");

    assert_int_equal(kill(server, SIGUSR1), 0);
    assert_string_equal(crashes_until_the_watcher_ends(), "");
}

static void the_server_outlives_its_watcher(void **)
{
    pid_t server = start_server("sleep 1000 & echo $!");

    end(nullptr);
    assert_int_equal(watcher_count(), 0);
    assert_int_equal(kill(server, SIGKILL), 0);
}

/* The first run kills its parent, and fails. The second has this test as its parent. */
static void a_start_is_repeated_if_its_result_is_lost(void **)
{
    g_autofree char *script = g_strdup_printf("[ $PPID = %d ] && exit 5; kill -KILL $PPID; exit 1", getpid());

    run_agent(HINTD, script, 0);
    assert_int_equal(run.result.exit_status, 5);

    run_agent("/nonexistent", "exit 6", 0);
    assert_int_equal(run.result.exit_status, 6);
}

static void an_agent_that_asks_for_a_parent_does_not_suit(void **)
{
    static const struct {
        const char *text;
        bool suits;
    } agents[] = {{"pgrep -P 1 nginx", false},
                  {"pkill -xP1 nginx", false},
                  {"pgrep --parent=1 nginx", false},
                  {"start-stop-daemon --ppid 1", false},
                  {"ps -ef | awk '$3 == 1'", false},
                  {"pgrep -P $master", true},
                  {"pgrep -P 12", true},
                  {"SENDARPPIDFILE=x", true}};

    for (size_t i = 0; i < G_N_ELEMENTS(agents); i++) {
        g_autofree char *path = nullptr;

        close(g_file_open_tmp(nullptr, &path, nullptr));
        assert_true(g_file_set_contents(path, agents[i].text, -1, nullptr));
        bool suits = watcher_suits(path);

        unlink(path);
        assert_int_equal(suits, agents[i].suits);
    }
}

/* The shell has the arguments that a script would have, and waits for the end of its input. */
static void a_stop_by_hand_is_found(void **)
{
    static const struct {
        const char *script, *action;
        bool is_found;
    } calls[] = {{"/etc/init.d/%s", "restart", true},
                 {"./%s", "stop", true},
                 {"/etc/init.d/%s", "status", false},
                 {"/etc/init.d/other-%s", "stop", false}};
    g_autofree char *agent = g_strdup_printf("agent%d", getpid());

    for (size_t i = 0; i < G_N_ELEMENTS(calls); i++) {
        g_autoptr(GString) script = g_string_new(calls[i].script);

        g_string_replace(script, "%s", agent, 1);
        g_auto(GStrv) argv = g_strdupv(
            (char *[]){"sh", "-c", "echo; read line", script->str, (char *)calls[i].action, nullptr});
        GPid pid = 0;
        int input = -1, output = -1;

        assert_true(g_spawn_async_with_pipes(nullptr, argv, nullptr,
                                             G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD, nullptr,
                                             nullptr, &pid, &input, &output, nullptr, nullptr));
        assert_int_equal(read(output, &(char){}, 1), 1);
        bool is_found = watcher_finds_stop(agent);

        close(input);
        close(output);
        assert_int_equal(waitpid(pid, nullptr, 0), pid);
        assert_int_equal(is_found, calls[i].is_found);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(the_agents_result_arrives, end),
        cmocka_unit_test_teardown(only_a_crash_is_reported, end),
        cmocka_unit_test_teardown(a_later_orphan_is_only_reaped, end),
        cmocka_unit_test_teardown(the_server_outlives_its_watcher, end),
        cmocka_unit_test_teardown(a_start_is_repeated_if_its_result_is_lost, end),
        cmocka_unit_test(an_agent_that_asks_for_a_parent_does_not_suit),
        cmocka_unit_test(a_stop_by_hand_is_found),
    };

    (void)signal(SIGHUP, SIG_DFL); /* nohup would pass its choice on to the servers */
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
