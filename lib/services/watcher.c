/* The executor's side of pacemaker-hintd (watcher.h). */
#include "config.h"
#include "lib/services/watcher.h"

#include <errno.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <glib-unix.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/services/proc.h"
#include "lib/services/watcher_report.h"

struct watcher {
    const char *program;
    watcher_crash_fn crashed;
    void *crashed_arg;
    pid_t pid; /* 0: it has no process */
    pid_t agent;
    int fd;               /* its socket; after its end the pidfd of an agent that still runs; or -1 */
    watcher_end_fn ended; /* NULL once the agent has ended */
    void *ended_arg;
};

/* One descriptor for all, since the main loop would look at each of them in every iteration. */
static int all_watchers = -1;
static unsigned process_count;

watcher_t *watcher_new(const char *program, watcher_crash_fn crashed, void *arg)
{
    watcher_t *watcher = g_new(watcher_t, 1);

    *watcher = (watcher_t){.program = program, .crashed = crashed, .crashed_arg = arg, .fd = -1};
    return watcher;
}

unsigned watcher_count(void)
{
    return process_count;
}

/* Without a watcher, a server's parent is process 1, and "pgrep -P 1 nginx" finds the master. */
bool watcher_suits(const char *agent_path)
{
    static GRegex *asks_for_parent;
    g_autoptr(GMappedFile) file = g_mapped_file_new(agent_path, FALSE, nullptr);

    if (file == nullptr || g_mapped_file_get_length(file) == 0) {
        return false;
    }
    if (asks_for_parent == nullptr) {
        asks_for_parent = g_regex_new(
            "(?i:\\bppid\\b)|\\bp(grep|kill)\\b.*(-[a-z]*P|--parent)[ =\"']*1\\b|\\$3 *== *\"?1\\b",
            G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, nullptr);
    }
    return !g_regex_match_full(asks_for_parent, g_mapped_file_get_contents(file),
                               (gssize)g_mapped_file_get_length(file), 0, 0, nullptr, nullptr);
}

/* The kernel names a process after its script, or after the shell that the caller or "env" has chosen. Other
 * processes are not asked for their arguments, because that waits for one that is stuck in a page fault. */
static bool may_run_script(pid_t pid, const char *script)
{
    static const char *const shells[] = {"sh", "bash", "dash", "ksh", nullptr};
    constexpr int NAME_KEPT = 15; /* bytes */
    g_autofree char *path = g_strdup_printf("/proc/%d/comm", (int)pid);
    g_autofree char *own_name = g_strndup(script, NAME_KEPT);
    g_autofree char *name = nullptr;

    if (!g_file_get_contents(path, &name, nullptr, nullptr)) {
        return false;
    }
    return same_text(g_strchomp(name), own_name) || g_strv_contains(shells, name);
}

static bool runs_stop(pid_t pid, const char *agent)
{
    static const char *const ending[] = {"stop",        "force-stop", "restart",      "try-restart",
                                         "condrestart", "reload",     "force-reload", nullptr};
    g_auto(GStrv) words = proc_command(pid);

    for (size_t i = 0; words[i] != nullptr && words[i + 1] != nullptr; i++) {
        g_autofree char *name = g_path_get_basename(words[i]);

        if (same_text(name, agent) && g_strv_contains(ending, words[i + 1])) {
            return true;
        }
    }
    return false;
}

bool watcher_finds_stop(const char *agent)
{
    g_autofree char *script = g_path_get_basename(agent);
    g_autoptr(GDir) processes = g_dir_open("/proc", 0, nullptr);

    for (const char *entry; processes != nullptr && (entry = g_dir_read_name(processes)) != nullptr;) {
        pid_t pid = (pid_t)int_parse(entry, 0);

        if (pid > 0 && may_run_script(pid, script) && runs_stop(pid, script)) {
            return true;
        }
    }
    return false;
}

static bool listen_to(watcher_t *watcher, int fd)
{
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = watcher};

    watcher->fd = fd;
    return fd >= 0 && epoll_ctl(all_watchers, EPOLL_CTL_ADD, fd, &event) == 0;
}

static void end_process(watcher_t *watcher)
{
    if (watcher->fd >= 0) {
        (void)epoll_ctl(all_watchers, EPOLL_CTL_DEL, watcher->fd, nullptr);
        close(watcher->fd);
        watcher->fd = -1;
    }
    if (watcher->pid != 0) {
        (void)kill(watcher->pid, SIGKILL);
        (void)TEMP_FAILURE_RETRY(waitpid(watcher->pid, nullptr, 0));
        watcher->pid = 0;
        process_count--;
    }
}

void watcher_free(watcher_t *watcher)
{
    end_process(watcher);
    g_free(watcher);
}

/* The callee may free the watcher. */
static void report_end(watcher_t *watcher, const int *status)
{
    watcher_end_fn ended = watcher->ended;

    watcher->ended = nullptr;
    ended(status, watcher->ended_arg);
}

/* The process has ended, or after it the agent. */
static void take_end(watcher_t *watcher)
{
    bool agent_may_run = watcher->pid != 0;

    end_process(watcher);
    if (watcher->ended == nullptr) {
        return;
    }
    if (!agent_may_run || !listen_to(watcher, (int)syscall(SYS_pidfd_open, watcher->agent, 0))) {
        end_process(watcher);
        report_end(watcher, nullptr);
    }
}

/* One event at a time, since a callback may free any watcher. */
static gboolean on_readable(gint, GIOCondition, gpointer)
{
    struct epoll_event event;
    struct watcher_report report;

    if (epoll_wait(all_watchers, &event, 1, 0) != 1) {
        return G_SOURCE_CONTINUE;
    }
    watcher_t *watcher = event.data.ptr;

    if (watcher->pid == 0 || recv(watcher->fd, &report, sizeof(report), MSG_DONTWAIT) != sizeof(report)) {
        take_end(watcher);
    } else if (watcher->ended != nullptr) {
        report_end(watcher, &report.status);
    } else {
        watcher->crashed(report.pid, report.status, watcher->crashed_arg);
    }
    return G_SOURCE_CONTINUE;
}

/* In the watcher's process. It returns only in the agent's.
 *
 * The session of its own matters. If the watcher shared the agent's, its end would orphan the server's
 * process group, and the kernel sends SIGHUP to such a group if one of its members is stopped. */
static void become_watcher(const char *program, pid_t executor, int channel)
{
    char variable[64];
    char name[] = WATCHER_NAME;
    sigset_t all;

    sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, nullptr);
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    pid_t agent = fork();

    if (agent == 0) {
        return;
    }
    (void)send(channel, &agent, sizeof(agent), MSG_NOSIGNAL);
    (void)setsid();
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)snprintf(variable, sizeof(variable), WATCHER_AGENT_VARIABLE "=%d", (int)agent);
    if (agent > 0 && getppid() == executor && dup2(channel, STDIN_FILENO) == STDIN_FILENO &&
        chdir("/") == 0) {
        process_close_from(STDERR_FILENO + 1);
        execve(program, (char *[]){name, nullptr}, (char *[]){variable, nullptr});
    }
    _exit(1);
}

static bool start_listening(void)
{
    if (all_watchers < 0 && (all_watchers = epoll_create1(EPOLL_CLOEXEC)) >= 0) {
        g_unix_fd_add(all_watchers, G_IO_IN, on_readable, nullptr);
    }
    return all_watchers >= 0;
}

pid_t watcher_fork(watcher_t *watcher, watcher_end_fn ended, void *arg)
{
    const pid_t executor = getpid();
    int ends[2];

    if (!start_listening() || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) {
        return -1;
    }
    pid_t pid = listen_to(watcher, ends[0]) ? fork() : -1;

    if (pid == 0) {
        become_watcher(watcher->program, executor, ends[1]);
        return 0;
    }
    close(ends[1]);
    watcher->agent = -1;
    if (pid > 0) {
        watcher->pid = pid;
        process_count++;
        (void)TEMP_FAILURE_RETRY(recv(watcher->fd, &watcher->agent, sizeof(watcher->agent), 0));
    }
    if (watcher->agent < 0) {
        end_process(watcher);
        return -1;
    }
    watcher->ended = ended;
    watcher->ended_arg = arg;
    return watcher->agent;
}
