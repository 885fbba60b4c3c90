/* Processes that are known for sure (process.h). */
#include "config.h"
#include "pacemaker/pacemakerd/process.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SLEEPS "\nvoluntary_ctxt_switches:"
#define SKIP_9 " %*s %*s %*s %*s %*s %*s %*s %*s %*s"

/* The beginning of /proc/PID/NAME; empty when there is none. */
static void read_proc(pid_t pid, const char *name, char *text, size_t size)
{
    char path[48];

    snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, name);
    FILE *file = fopen(path, "re");

    text[file != NULL ? fread(text, 1, size - 1, file) : 0] = '\0';
    if (file != NULL) {
        fclose(file);
    }
}

/* When the process with this id started; 0: there is none, or it has ended and waits for its parent. */
static unsigned long long start_time(pid_t pid)
{
    char text[512], state = 'Z';
    unsigned long long started = 0;

    read_proc(pid, "stat", text, sizeof(text));
    const char *name_end = strrchr(text, ')');       /* the 3rd field follows, the start time is the 22nd */
    if (name_end == NULL
        || sscanf(name_end + 1, " %c" SKIP_9 SKIP_9 " %llu", &state, &started) != 2) {
        return 0;
    }
    return state == 'Z' || state == 'X' ? 0 : started;
}

void process_forget(process_t *process)
{
    if (process->fd > 0) {
        close(process->fd - 1);
    }
    *process = (process_t){0};
}

void process_remember(process_t *process, pid_t pid)
{
    process_forget(process);
    process->started = start_time(pid);
    if (process->started != 0) {
        process->pid = pid;
        process->fd = (int)syscall(SYS_pidfd_open, pid, 0) + 1;
    }
}

bool process_runs(const process_t *process)
{
    if (process->pid == 0) {
        return false;
    }
    if (process->fd > 0) {
        struct pollfd end = {.fd = process->fd - 1, .events = POLLIN};

        return poll(&end, 1, 0) == 0;
    }
    return start_time(process->pid) == process->started;
}

struct process_usage process_usage(const process_t *process)
{
    struct process_usage usage = {0};
    char text[8192], state = 0;
    long long user = 0, system = 0;

    read_proc(process->pid, "stat", text, sizeof(text));
    const char *found = strrchr(text, ')');          /* the times are the 14th and 15th field */
    if (found == NULL || sscanf(found + 1, " %c %*s" SKIP_9 " %lld %lld", &state, &user, &system) != 3) {
        return usage;
    }
    usage.runnable = state == 'R';
    usage.cpu_ms = (user + system) * 1000 / sysconf(_SC_CLK_TCK);
    read_proc(process->pid, "status", text, sizeof(text));
    found = strstr(text, SLEEPS);
    usage.sleeps = found != NULL ? strtoll(found + strlen(SLEEPS), NULL, 10) : 0;
    return usage;
}

int process_signal(const process_t *process, int signum)
{
    if (!process_runs(process)) {
        return -ESRCH;
    }
    int rc = process->fd > 0 ? (int)syscall(SYS_pidfd_send_signal, process->fd - 1, signum, NULL, 0)
                             : kill(process->pid, signum);
    return rc < 0 ? -errno : 0;
}
