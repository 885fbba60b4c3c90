/* What the executor and pacemaker-hintd agree on. */
#ifndef PCMK_SERVICES_WATCHER_REPORT_H
#define PCMK_SERVICES_WATCHER_REPORT_H

#include <signal.h>
#include <sys/types.h>
#include <sys/wait.h>

/* Agents search the process list for the name of their server, so it shows nothing but this. */
#define WATCHER_NAME "pacemaker-hintd"
/* The only variable of its environment: the agent's process id. */
#define WATCHER_AGENT_VARIABLE "AGENT"

/* The first report is the agent's end, and each later one a crash. */
struct watcher_report {
    pid_t pid;
    int status; /* of wait() */
};

static constexpr int BY_SIGNAL = 128; /* how shells and container monitors pass on a signal */

/* False for each way in which a server may end when somebody stops it. Right after such a stop, a monitor
 * would count a failure in the middle of a restart by hand. */
static inline bool watcher_is_crash(int status)
{
    if (WIFEXITED(status)) {
        switch (WEXITSTATUS(status)) {
        case 0:
        case BY_SIGNAL + SIGHUP:
        case BY_SIGNAL + SIGINT:
        case BY_SIGNAL + SIGKILL: /* "podman restart" of a program that ignores SIGTERM */
        case BY_SIGNAL + SIGTERM: return false;
        default: return true;
        }
    }
    switch (WTERMSIG(status)) {
    case SIGABRT:
    case SIGBUS:
    case SIGFPE:
    case SIGILL:
    case SIGKILL:
    case SIGPIPE:
    case SIGSEGV:
    case SIGSYS:
    case SIGTRAP:
    case SIGXCPU:
    case SIGXFSZ: return true;
    default: return false;
    }
}

#endif
