/* Processes of agents and daemons: what ends with an agent that takes too long and what does not, process ids
 * that are used again, and descriptors where close_range(2) is refused. */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>
#include <glib.h>

#include "lib/common/daemon/daemon.h"
#include "pacemaker/pacemakerd/process.h"
#include "lib/services/agents.h"
#include "lib/services/proc.h"
#include "lib/services/services.h"

#define HANGS 2000u                     /* ms; a busy machine has to say who was started in that time */

/* ---- agents ---- */

/* Run a shell script as an agent; what it prints is returned, free(). */
static char *agent(const char *script, unsigned timeout_ms, bool *timed_out)
{
    char *const argv[] = {"sh", "-c", (char *)(uintptr_t)script, NULL};
    const proc_spec_t spec = {.path = "sh", .argv = argv, .timeout_ms = timeout_ms};
    proc_result_t result;

    assert_int_equal(proc_run(&spec, &result), 0);
    char *out = strdup(result.out);
    *timed_out = result.timed_out;
    proc_result_clear(&result);
    return out;
}

static bool alive(pid_t pid)
{
    process_t process = {0};

    process_remember(&process, pid);
    bool runs = process_runs(&process);
    process_forget(&process);
    return runs;
}

static void wait_end(pid_t pid)
{
    for (int i = 0; alive(pid) && i < 6000; i++) {
        usleep(10000);
    }
    assert_false(alive(pid));
}

/* A daemon: a session of its own, and its parent has gone. */
#define DAEMON "$(setsid sh -c 'sleep 1000 >/dev/null 2>&1 & echo $!')"

static void a_time_out_ends_the_process_group_and_no_server(void **state)
{
    bool timed_out = false;
    int daemon = 0, session = 0, helper = 0;
    char *out = agent("echo " DAEMON "; setsid sleep 1000 >/dev/null 2>&1 & echo $!;"
                      "sleep 1000 >/dev/null 2>&1 & echo $!; sleep 1000", HANGS, &timed_out);

    assert_true(timed_out);
    assert_int_equal(sscanf(out, "%d %d %d", &daemon, &session, &helper), 3);
    wait_end(helper);
    bool servers_live = alive(daemon) && alive(session);
    kill(daemon, SIGKILL);
    kill(session, SIGKILL);
    assert_true(servers_live);
    free(out);
}

/* The helper keeps the pipes open, so the end of the agent is noticed only after its time limit. */
static void an_exit_before_the_signal_is_no_timeout(void **state)
{
    char *const argv[] = {"sh", "-c", "sleep 0.1 &", NULL};
    const proc_spec_t spec = {.path = "sh", .argv = argv, .timeout_ms = 10};

    for (int i = 0; i < 10; i++) {
        proc_result_t result;

        assert_int_equal(proc_run(&spec, &result), 0);
        assert_int_equal(result.timed_out, result.signo == SIGKILL);
        proc_result_clear(&result);
    }
}

static void what_an_earlier_run_started_lives_on(void **state)
{
    bool timed_out = true;
    char *out = agent("echo " DAEMON, 60000, &timed_out);
    pid_t daemon = atoi(out);

    assert_false(timed_out);
    assert_true(daemon > 1 && alive(daemon));
    free(agent("sleep 1000", HANGS, &timed_out));
    assert_true(timed_out);
    assert_true(alive(daemon));
    kill(daemon, SIGKILL);
    free(out);
}

/* A member of the agent's group ends by the first fatal signal that it is sent. */
static void a_cancellation_kills_what_a_time_out_would(void **state)
{
    char *const argv[] = {"sleep", "1000", NULL};

    for (int child_only = 0; child_only < 2; child_only++) {
        const proc_spec_t spec = {.path = "sleep", .argv = argv, .kill_child_only = child_only};
        int error = 0, status = 0;
        proc_t *proc = proc_start(&spec, NULL, NULL, &error);
        pid_t member = fork();

        while (member == 0) {
            pause();
        }
        assert_true(member > 0);
        setpgid(member, proc_pid(proc));
        proc_kill(proc);
        kill(member, SIGTERM);
        waitpid(member, &status, 0);
        assert_int_equal(WTERMSIG(status), child_only ? SIGTERM : SIGKILL);
    }
}

static void a_program_may_be_named_by_its_full_path(void **state)
{
    g_autofree char *path = svc_agent_path(CLASS_NAGIOS, NULL, "/bin/sh");

    assert_string_equal(path, "/bin/sh");
    assert_true(rsc_agent_exists("nagios", NULL, "/bin/sh"));
    assert_true(rsc_agent_exists("lsb", NULL, "/bin/sh"));
    assert_true(rsc_agent_exists("service", NULL, "/bin/sh"));
}

/* Of the agent: descriptor 200, blocked and ignored signals up to 28, whether it leads a process group. */
#define STATE                                                                                              \
    "echo $(ls /proc/$$/fd | grep -c 200)"                                                                 \
    " $(sed -n 's/^Sig\\(Blk\\|Ign\\).*\\(.......\\)$/\\2/p' /proc/$$/status)"                             \
    " $(($(cut -d' ' -f5 /proc/$$/stat) == $$))"

/* However it is started: with another priority than usual it is done in another way. */
static void nothing_of_ours_is_left_in_an_agent(void **state)
{
    int high = fcntl(STDOUT_FILENO, F_DUPFD, 200);
    sigset_t blocked, before;
    bool timed_out = true;

    assert_int_equal(high, 200);
    if (setpriority(PRIO_PROCESS, 0, 0) != 0) {
        close(high);
        skip();     /* an ordinary user under nice */
    }
    signal(SIGHUP, SIG_DFL);            /* what shells ignore for a program in the background */
    signal(SIGINT, SIG_DFL);
    signal(SIGQUIT, SIG_DFL);
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTERM);
    sigprocmask(SIG_BLOCK, &blocked, &before);
    signal(SIGPIPE, SIG_IGN);
    for (int priority = 0; priority < 2; priority++) {
        assert_int_equal(setpriority(PRIO_PROCESS, 0, priority), 0);
        char *out = agent(STATE, 60000, &timed_out);

        assert_false(timed_out);
        assert_string_equal(out, "0 0000000 0000000 1\n");
        free(out);
    }
    signal(SIGPIPE, SIG_DFL);
    sigprocmask(SIG_SETMASK, &before, NULL);
    close(high);
}

/* ---- process ids ---- */

/* As the first process of a namespace: a process ends and another one gets its id. Returns what failed. */
static int reuse_an_id(void)
{
    process_t process = {0}, plain;

    if (mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL) < 0
        || mount("proc", "/proc", "proc", 0, NULL) < 0) {
        return 77;
    }
    pid_t first = fork();
    if (first == 0) {
        pause();
    }
    process_remember(&process, first);
    plain = process;
    plain.fd = 0;                    /* as on a kernel without pidfds */
    if (!process_runs(&process) || !process_runs(&plain)) {
        return 1;
    }
    usleep(50000);                   /* start times are told apart by clock ticks */
    kill(first, SIGKILL);
    waitpid(first, NULL, 0);
    FILE *last = fopen("/proc/sys/kernel/ns_last_pid", "w");
    if (last == NULL || fprintf(last, "%d", (int)first - 1) < 0 || fclose(last) != 0) {
        return 77;
    }
    pid_t second = fork();
    if (second == 0) {
        pause();
    }
    if (second != first) {
        return 2;
    }
    if (process_runs(&process) || process_runs(&plain) || process_signal(&process, SIGKILL) != -ESRCH
        || process_signal(&plain, SIGKILL) != -ESRCH) {
        return 3;
    }
    return waitpid(second, NULL, WNOHANG) == 0 ? 0 : 4;
}

static void an_id_that_is_used_again_is_another_process(void **state)
{
    int status = 0;
    pid_t pid = fork();

    if (pid == 0) {
        if (unshare(CLONE_NEWPID | CLONE_NEWNS) < 0) {
            _exit(77);
        }
        pid_t inside = fork();       /* all of the namespace ends with it */
        if (inside == 0) {
            _exit(reuse_an_id());
        }
        waitpid(inside, &status, 0);
        _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 99);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    if (WIFEXITED(status) && WEXITSTATUS(status) == 77) {
        skip();
    }
    assert_int_equal(status, 0);
}

/* ---- descriptors ---- */

static void refuse_close_range(int error)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_close_range, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (unsigned)error),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog program = {.len = sizeof(code) / sizeof(code[0]), .filter = code};

    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0
        || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) < 0) {
        _exit(77);
    }
}

static void a_child_keeps_its_files_and_one_socket(void **state)
{
    int status = 0;
    pid_t pid = fork();

    if (pid == 0) {
        int ends[2], file = open("/dev/zero", O_RDONLY);
        char byte;

        (void)socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
        process_drop_sockets(ends[0]);
        bool has_ended = recv(ends[0], &byte, 1, 0) == 0, number_is_taken = fcntl(ends[1], F_GETFD) >= 0;

        _exit(has_ended && number_is_taken && read(file, &byte, 1) == 1 ? 0 : 1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

static void descriptors_close_without_close_range(void **state)
{
    const int errors[] = {0, ENOSYS, EPERM};

    for (size_t i = 0; i < 3; i++) {
        int status = 0;
        pid_t pid = fork();

        if (pid == 0) {
            int high = fcntl(STDOUT_FILENO, F_DUPFD, 200);

            if (errors[i] != 0) {
                refuse_close_range(errors[i]);
            }
            process_close_from(3);
            _exit(fcntl(high, F_GETFD) < 0 && fcntl(STDOUT_FILENO, F_GETFD) >= 0 ? 0 : 1);
        }
        assert_int_equal(waitpid(pid, &status, 0), pid);
        assert_true(WIFEXITED(status) && (WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == 77));
    }
}

static void a_process_that_spins_is_told_from_one_that_is_stopped(void **state)
{
    process_t process = {0};
    pid_t pid = fork();
    int status = 0;

    while (pid == 0) {
        getppid();
    }
    process_remember(&process, pid);
    struct process_usage spinning = process_usage(&process);

    for (int i = 0; i < 6000 && !(spinning.runnable && spinning.cpu_ms > 0); i++) {
        usleep(10000);
        spinning = process_usage(&process);
    }
    kill(pid, SIGSTOP);
    waitpid(pid, &status, WUNTRACED);
    struct process_usage stopped = process_usage(&process);

    for (int i = 0; i < 6000 && stopped.sleeps <= spinning.sleeps; i++) {
        usleep(10000);
        stopped = process_usage(&process);
    }
    kill(pid, SIGKILL);
    waitpid(pid, &status, 0);
    process_forget(&process);
    assert_true(spinning.runnable && spinning.cpu_ms > 0);
    assert_true(!stopped.runnable && stopped.sleeps > spinning.sleeps);
}

static void count_usual(proc_t *proc, proc_result_t *result, void *counts)
{
    ((unsigned *)counts)[0]++;
    ((unsigned *)counts)[1] += strcmp(result->out, "40\n") == 0;
}

static int run_with_few_descriptors(void)
{
    enum { AGENTS = 100 };
    char *const argv[] = {"sh", "-c", "ulimit -Sn", NULL};
    struct rlimit limit = {40, 80};
    unsigned counts[2] = {0, 0};
    int error = 0;

    setrlimit(RLIMIT_NOFILE, &limit);
    proc_raise_descriptor_limit();
    for (unsigned i = 0; i < AGENTS && error == 0; i++) {
        proc_start(&(proc_spec_t){.path = "sh", .argv = argv}, count_usual, counts, &error);
    }
    while (error == 0 && counts[0] < AGENTS) {
        g_main_context_iteration(NULL, TRUE);
    }
    getrlimit(RLIMIT_NOFILE, &limit);
    return counts[1] == AGENTS && limit.rlim_cur == 80 ? 0 : 1;
}

static const char *program;

/* In a new program, because a hard limit cannot be raised again, and valgrind only pretends to set one. */
static void agents_wait_for_descriptors_and_get_the_usual_limit(void **state)
{
    int status = 0;
    pid_t pid = fork();

    if (pid == 0) {
        execl("/bin/sh", "sh", "-c", "exec $QUORATE_EMULATOR \"$0\" --few-descriptors", program, NULL);
        _exit(1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_time_out_ends_the_process_group_and_no_server),
        cmocka_unit_test(an_exit_before_the_signal_is_no_timeout),
        cmocka_unit_test(what_an_earlier_run_started_lives_on),
        cmocka_unit_test(an_id_that_is_used_again_is_another_process),
        cmocka_unit_test(a_process_that_spins_is_told_from_one_that_is_stopped),
        cmocka_unit_test(a_child_keeps_its_files_and_one_socket),
        cmocka_unit_test(descriptors_close_without_close_range),
        cmocka_unit_test(nothing_of_ours_is_left_in_an_agent),
        cmocka_unit_test(agents_wait_for_descriptors_and_get_the_usual_limit),
        cmocka_unit_test(a_cancellation_kills_what_a_time_out_would),
        cmocka_unit_test(a_program_may_be_named_by_its_full_path),
    };

    if (argc > 1 && strcmp(argv[1], "--few-descriptors") == 0) {
        return run_with_few_descriptors();
    }
    program = argv[0];
    return cmocka_run_group_tests(tests, NULL, NULL);
}
