/* Starting, watching, restarting and stopping the daemons, as a story (messaging.md §6). */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "pacemaker/pacemakerd/launcher.h"
#include "tests/unit/story.h"

static struct story story;
static launcher_t *l;
static pid_t next_pid;
static pid_t serving[CHILDREN];             /* who answers at the end-points, 0 = nobody */
static enum check_result results[CHILDREN]; /* CHECK_GONE = by serving[] */
static bool cluster, no_fork, never_answers;
static long long moment;
static struct activity doing;               /* of a daemon that does not answer */

static pid_t start_child(void *arg, unsigned child)
{
    if (no_fork) {
        tell(&story, "%s cannot be started", child_defs[child].name);
        return -1;
    }
    tell(&story, "start %s as %d", child_defs[child].name, (int)next_pid);
    serving[child] = next_pid;
    return next_pid++;
}

static enum check_result check(void *arg, unsigned child, pid_t *pid)
{
    if (results[child] != CHECK_GONE) {
        *pid = *pid > 0 ? *pid : serving[child];
        return results[child];
    }
    *pid = serving[child];
    return serving[child] > 0 && !never_answers ? CHECK_OK : CHECK_GONE;
}

static void kill_child(void *arg, unsigned child, pid_t pid, int signum)
{
    tell(&story, "signal %d to %s (%d)", signum, child_defs[child].name, (int)pid);
}

static bool cluster_up(void *arg)
{
    return cluster;
}

static void arm_stop(void *arg, unsigned ms)
{
    tell(&story, "stop limit %u", ms);
}

static void panic(void *arg)
{
    tell(&story, "panic");
}

static void down(void *arg, bool fatal)
{
    tell(&story, "down%s", fatal ? ", for good" : "");
}

static long long now(void *arg)
{
    return moment;
}

static struct activity activity(void *arg, unsigned child)
{
    return doing;
}

static const launcher_ops_t ops = {start_child, check, kill_child, cluster_up, arm_stop, panic, down, now,
                                   activity, NULL};

static int begin(void **state)
{
    forget(&story);
    next_pid = 11;
    cluster = true;
    no_fork = never_answers = false;
    moment = 1000;
    doing = (struct activity){0};
    for (unsigned i = 0; i < CHILDREN; i++) {
        serving[i] = 0;
        results[i] = CHECK_GONE;
    }
    l = launcher_new(false, &ops, NULL);
    return 0;
}

static int end(void **state)
{
    launcher_free(l);
    return 0;
}

static void started(void)
{
    launcher_start(l);
    forget(&story);
}

static void ended(unsigned child, int status, int signo)
{
    pid_t pid = serving[child];

    serving[child] = 0;
    launcher_child_ended(l, pid, status, signo);
}

static void test_start(void **state)
{
    assert_int_equal(launcher_adopt(l), 0);
    assert_string_equal(launcher_state_text(launcher_state(l)), "init");
    launcher_start(l);
    expect_story(&story,
                 "start pacemaker-based as 11\nstart pacemaker-fenced as 12\nstart pacemaker-execd as 13\n"
                 "start pacemaker-attrd as 14\nstart pacemaker-schedulerd as 15\n"
                 "start pacemaker-controld as 16\n");
    assert_string_equal(launcher_state_text(launcher_state(l)), "running");
}

static void test_adopting(void **state)
{
    serving[2] = 500;
    assert_int_equal(launcher_adopt(l), 1);
    assert_int_equal(launcher_adopt(l), 0);
    launcher_start(l);
    expect_story(&story,
                 "start pacemaker-based as 11\nstart pacemaker-fenced as 12\nstart pacemaker-attrd as 13\n"
                 "start pacemaker-schedulerd as 14\nstart pacemaker-controld as 15\n");
    /* its end is noticed by looking */
    serving[2] = 0;
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "start pacemaker-execd as 16\n");
}

static void test_adopted_daemon_ends(void **state)
{
    serving[2] = 500;
    serving[4] = 501;
    assert_int_equal(launcher_adopt(l), 2);
    /* nothing starts before sbd allows it */
    launcher_wait_ping(l);
    serving[2] = 0;
    launcher_adopted_ended(l, 500);
    expect_story(&story, "");
    started();
    assert_int_equal(serving[2], 13);
    serving[4] = 0;
    launcher_adopted_ended(l, 501);
    expect_story(&story, "start pacemaker-schedulerd as 16\n");
    /* of a child, the exit status counts */
    serving[4] = 0;
    launcher_adopted_ended(l, 16);
    expect_story(&story, "");
}

static void test_no_replacement_during_a_shutdown(void **state)
{
    started();
    assert_int_equal(launcher_hang_limit_s(l), HANG_LIMIT_S);
    ended(5, 100, 0);
    assert_int_equal(launcher_state(l), LAUNCHER_SHUTTING_DOWN);
    assert_int_equal(launcher_hang_limit_s(l), 0);
}

static void test_foreign_process(void **state)
{
    results[3] = CHECK_UNAUTHORIZED;
    assert_int_equal(launcher_adopt(l), -1);
}

static void test_respawn(void **state)
{
    started();
    ended(5, 0, SIGSEGV);
    ended(0, 1, 0);
    ended(0, 0, 0);
    launcher_child_ended(l, 99, 0, 0);      /* none of ours */
    expect_story(
        &story, "start pacemaker-controld as 17\nstart pacemaker-based as 18\nstart pacemaker-based as 19\n");
}

static unsigned seconds_to_replace(unsigned child)
{
    unsigned seconds = 0;

    for (ended(child, 1, 0); serving[child] == 0 && seconds < 60; seconds++) {
        launcher_tick(l);
    }
    return seconds;
}

static void test_restarts_in_vain_pause(void **state)
{
    static const unsigned pauses[] = {0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 10};

    started();
    never_answers = true;
    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++) {
        assert_int_equal(seconds_to_replace(2), pauses[i]);
    }
    never_answers = false;
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    assert_int_equal(seconds_to_replace(2), 0);
    assert_int_equal(seconds_to_replace(2), 0);
}

static void test_no_controllers_without_an_executor(void **state)
{
    started();
    never_answers = true;
    for (unsigned i = 0; i < RESTARTS_AT_ONCE; i++) {
        seconds_to_replace(2);
    }
    seconds_to_replace(5);
    assert_int_equal(serving[5], 0);
    never_answers = false;
    for (unsigned i = 0; i < 2 * CHILDREN; i++) {
        launcher_tick(l);
    }
    assert_int_not_equal(serving[5], 0);
}

static void test_too_many_restarts(void **state)
{
    started();
    for (unsigned i = 0; i < RESTARTS_MAX; i++) {
        seconds_to_replace(2);
    }
    forget(&story);
    seconds_to_replace(2);
    expect_story(&story, "");
}

static void test_fail_fast(void **state)
{
    launcher_free(l);
    l = launcher_new(true, &ops, NULL);
    started();
    ended(1, 0, SIGKILL);
    expect_story(&story, "panic\n");
}

static void test_waits_for_corosync(void **state)
{
    started();
    cluster = false;
    ended(3, 102, 0);
    ended(4, 1, 0);                         /* the scheduler needs no corosync */
    expect_story(&story, "start pacemaker-schedulerd as 17\n");
    cluster = true;
    launcher_cluster_restored(l);
    launcher_cluster_restored(l);
    expect_story(&story, "start pacemaker-attrd as 18\n");
}

static void test_corosync_was_only_busy(void **state)
{
    started();
    cluster = false;
    ended(0, 0, SIGKILL);
    launcher_tick(l);
    expect_story(&story, "");
    cluster = true;
    launcher_tick(l);
    launcher_tick(l);
    expect_story(&story, "start pacemaker-based as 17\n");
}

static void test_fatal_exit(void **state)
{
    started();
    ended(0, 100, 0);
    expect_story(&story, "signal 15 to pacemaker-controld (16)\nstop limit 0\n");
    for (unsigned i = CHILDREN - 1; i > 0; i--) {
        ended(i, 0, 0);
    }
    expect_story(&story, "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n"
                         "signal 15 to pacemaker-attrd (14)\nstop limit 180000\n"
                         "signal 15 to pacemaker-execd (13)\nstop limit 180000\n"
                         "signal 15 to pacemaker-fenced (12)\nstop limit 180000\n"
                         "stop limit 0\ndown, for good\n");
}

static void test_panic_exit(void **state)
{
    started();
    ended(5, 101, 0);
    expect_story(&story, "panic\nsignal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_shutdown(void **state)
{
    started();
    launcher_shut_down(l);
    launcher_shut_down(l);
    assert_string_equal(launcher_state_text(launcher_state(l)), "shutting_down");
    ended(5, 0, 0);
    /* nobody needs one that dies before its turn now */
    ended(3, 0, SIGKILL);
    launcher_stop_expired(l);
    ended(4, 0, SIGSEGV);
    ended(2, 0, 0);
    ended(1, 0, 0);
    ended(0, 0, 0);
    expect_story(&story, "signal 15 to pacemaker-controld (16)\nstop limit 0\n"
                         "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n"
                         "signal 11 to pacemaker-schedulerd (15)\n"
                         "signal 15 to pacemaker-execd (13)\nstop limit 180000\n"
                         "signal 15 to pacemaker-fenced (12)\nstop limit 180000\n"
                         "signal 15 to pacemaker-based (11)\nstop limit 180000\n"
                         "stop limit 0\ndown\n");
    assert_string_equal(launcher_state_text(launcher_state(l)), "shutdown_complete");
}

static void test_the_controller_stops_with_the_help_of_the_others(void **state)
{
    started();
    launcher_shut_down(l);
    forget(&story);
    ended(3, 0, SIGKILL);
    expect_story(&story, "start pacemaker-attrd as 17\n");
    no_fork = true;
    ended(0, 0, SIGKILL);
    no_fork = false;
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "pacemaker-based cannot be started\nstart pacemaker-based as 18\n");
    ended(5, 0, 0);
    forget(&story);
    ended(2, 0, SIGKILL);
    expect_story(&story, "");
}

static void stop_without_controller(void)
{
    started();
    launcher_shut_down(l);
    ended(5, 1, 0);
    expect_story(&story, "signal 15 to pacemaker-controld (16)\nstop limit 0\n"
                         "stop limit 180000\nstart pacemaker-controld as 17\n");
}

static void test_a_controller_that_gave_up_is_replaced(void **state)
{
    pid_t pid;

    stop_without_controller();
    pid = serving[5];
    serving[5] = 0;                         /* it is not ready yet */
    launcher_tick(l);
    expect_story(&story, "");
    serving[5] = pid;
    launcher_tick(l);
    launcher_tick(l);
    expect_story(&story, "signal 15 to pacemaker-controld (17)\n");
    ended(5, 0, SIGKILL);
    launcher_tick(l);
    expect_story(&story, "start pacemaker-controld as 18\nsignal 15 to pacemaker-controld (18)\n");
    ended(5, 0, 0);
    expect_story(&story, "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_controllers_are_replaced_for_a_while(void **state)
{
    stop_without_controller();
    launcher_tick(l);
    forget(&story);
    launcher_stop_expired(l);               /* the one that leaves now may go on */
    expect_story(&story, "");
    ended(5, 1, 0);
    expect_story(&story, "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_a_new_controller_that_hangs_is_ended(void **state)
{
    stop_without_controller();
    results[5] = CHECK_PID_ONLY;
    launcher_tick(l);
    launcher_stop_expired(l);
    ended(5, 0, SIGKILL);
    expect_story(&story, "signal 9 to pacemaker-controld (17)\n"
                         "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_a_new_controller_needs_corosync(void **state)
{
    started();
    launcher_shut_down(l);
    forget(&story);
    cluster = false;
    ended(5, 102, 0);
    expect_story(&story, "stop limit 180000\nsignal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_no_new_controller_after_a_fatal_error(void **state)
{
    started();
    ended(0, 100, 0);
    forget(&story);
    ended(5, 1, 0);
    expect_story(&story, "signal 15 to pacemaker-schedulerd (15)\nstop limit 180000\n");
}

static void test_shutdown_of_adopted(void **state)
{
    for (unsigned i = 0; i < CHILDREN; i++) {
        serving[i] = 500 + (pid_t)i;
    }
    launcher_adopt(l);
    started();
    launcher_shut_down(l);
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
        serving[CHILDREN - 1 - i] = 0;
        launcher_tick(l);
    }
    assert_string_equal(launcher_state_text(launcher_state(l)), "shutdown_complete");
}

static void test_hanging_daemon(void **state)
{
    started();
    results[0] = CHECK_PID_ONLY;
    moment = 2000;
    for (unsigned i = 0; i < CHECK_FAILURES_MAX * CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "signal 9 to pacemaker-based (11)\n");
    assert_int_equal(launcher_progress(l), 2000);
}

static void check_all(unsigned times)
{
    for (unsigned i = 0; i < times * CHILDREN; i++) {
        launcher_tick(l);
    }
}

static void killed_at_check(unsigned number)
{
    check_all(number - 1);
    expect_story(&story, "");
    check_all(1);
    expect_story(&story, "signal 9 to pacemaker-based (11)\n");
}

static void test_a_controller_that_hangs_while_it_leaves_is_replaced(void **state)
{
    started();
    launcher_shut_down(l);
    forget(&story);
    check_all(2 * CHECK_FAILURES_MAX);      /* it may take as long as it likes while it answers */
    results[5] = CHECK_PID_ONLY;
    check_all(CHECK_FAILURES_MAX - 1);
    expect_story(&story, "");
    check_all(1);
    expect_story(&story, "signal 9 to pacemaker-controld (16)\n");
    results[5] = CHECK_GONE;
    ended(5, 0, SIGKILL);
    launcher_tick(l);
    expect_story(&story, "stop limit 180000\nstart pacemaker-controld as 17\n"
                         "signal 15 to pacemaker-controld (17)\n");
}

static void test_daemons_are_watched_after_the_controller_has_gone(void **state)
{
    started();
    launcher_shut_down(l);
    ended(5, 0, 0);
    ended(3, 0, SIGKILL);                   /* it is not started again */
    forget(&story);
    results[0] = results[4] = CHECK_PID_ONLY;
    check_all(CHECK_FAILURES_MAX - 1);
    expect_story(&story, "");
    check_all(1);
    expect_story(&story, "signal 9 to pacemaker-based (11)\nsignal 9 to pacemaker-schedulerd (15)\n");
    ended(4, 0, SIGKILL);
    expect_story(&story, "signal 15 to pacemaker-execd (13)\nstop limit 180000\n");
}

static void test_a_spinning_daemon_is_killed(void **state)
{
    started();
    results[0] = CHECK_PID_ONLY;
    doing = (struct activity){.runnable = true, .slept_again = true, .percent = STARVED_PERCENT};
    killed_at_check(CHECK_FAILURES_MAX);
}

/* [starved-daemon] */
static void test_a_starved_daemon_gets_time(void **state)
{
    started();
    check_all(1);
    results[0] = CHECK_PID_ONLY;
    doing.runnable = true;
    moment = 2000;
    launcher_tick(l);
    assert_int_equal(launcher_progress(l), 2000);       /* sbd looks at it */
    for (unsigned i = 1; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    killed_at_check(CHECK_EXCUSES_MAX + CHECK_FAILURES_MAX - 1);
}

static void test_a_daemon_that_answers_late_is_killed_only_when_it_stops(void **state)
{
    started();
    doing = (struct activity){.runnable = true, .percent = 100};
    results[0] = CHECK_LATE;
    check_all(2 * CHECK_EXCUSES_MAX);
    results[0] = CHECK_PID_ONLY;
    killed_at_check(CHECK_FAILURES_MAX - 1);
}

static void test_only_a_starting_daemon_may_wait_for_others(void **state)
{
    started();
    results[0] = CHECK_PID_ONLY;
    doing.slept_again = true;
    check_all(CHECK_EXCUSES_MAX - 1);
    results[0] = CHECK_OK;
    check_all(1);
    results[0] = CHECK_PID_ONLY;
    killed_at_check(CHECK_FAILURES_MAX);
}

/* A daemon of an earlier launcher has the end-point and does not answer:
 * none is started beside it, it is killed. */
static void test_hanging_daemon_of_before(void **state)
{
    serving[2] = 500;
    results[2] = CHECK_PID_ONLY;
    assert_int_equal(launcher_adopt(l), 1);
    started();
    for (unsigned i = 0; i < CHECK_FAILURES_MAX * CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "signal 9 to pacemaker-execd (500)\n");
    results[2] = CHECK_GONE;
    serving[2] = 0;
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "start pacemaker-execd as 16\n");
}

static void test_fork_fails(void **state)
{
    started();
    no_fork = true;
    ended(4, 0, SIGKILL);
    expect_story(&story, "pacemaker-schedulerd cannot be started\n");
    no_fork = false;
    for (unsigned i = 0; i < CHILDREN; i++) {
        launcher_tick(l);
    }
    expect_story(&story, "start pacemaker-schedulerd as 17\n");
}

static void test_hijacked_end_point(void **state)
{
    started();
    results[1] = CHECK_UNAUTHORIZED;
    launcher_tick(l);
    launcher_tick(l);
    expect_story(&story, "down, for good\n");
}

/* Somebody else's process serves after the daemon's end: once it is let be. */
static void test_replaced_by_another(void **state)
{
    started();
    launcher_child_ended(l, serving[4], 1, 0);
    expect_story(&story, "");
    ended(4, 1, 0);
    expect_story(&story, "start pacemaker-schedulerd as 17\n");
}

static void test_wait_ping(void **state)
{
    launcher_wait_ping(l);
    launcher_tick(l);
    expect_story(&story, "");
    assert_string_equal(launcher_state_text(launcher_state(l)), "wait_for_ping");
    started();
    assert_string_equal(launcher_state_text(launcher_state(l)), "running");
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_start),           TEST(test_adopting),       TEST(test_foreign_process),
        TEST(test_restarts_in_vain_pause), TEST(test_adopted_daemon_ends),
        TEST(test_no_replacement_during_a_shutdown),
        TEST(test_no_controllers_without_an_executor),
        TEST(test_respawn),         TEST(test_too_many_restarts), TEST(test_fail_fast),
        TEST(test_waits_for_corosync), TEST(test_fatal_exit),  TEST(test_panic_exit),
        TEST(test_shutdown),        TEST(test_shutdown_of_adopted), TEST(test_hanging_daemon),
        TEST(test_hijacked_end_point), TEST(test_replaced_by_another), TEST(test_wait_ping),
        TEST(test_corosync_was_only_busy), TEST(test_hanging_daemon_of_before), TEST(test_fork_fails),
        TEST(test_the_controller_stops_with_the_help_of_the_others),
        TEST(test_a_controller_that_gave_up_is_replaced), TEST(test_controllers_are_replaced_for_a_while),
        TEST(test_a_new_controller_that_hangs_is_ended), TEST(test_a_new_controller_needs_corosync),
        TEST(test_no_new_controller_after_a_fatal_error),
        TEST(test_a_controller_that_hangs_while_it_leaves_is_replaced),
        TEST(test_daemons_are_watched_after_the_controller_has_gone),
        TEST(test_a_spinning_daemon_is_killed),
        TEST(test_a_starved_daemon_gets_time), TEST(test_only_a_starting_daemon_may_wait_for_others),
        TEST(test_a_daemon_that_answers_late_is_killed_only_when_it_stops),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
