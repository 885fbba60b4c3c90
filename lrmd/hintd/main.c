/* pacemaker-hintd: the parent of what an agent's start has left behind (doc/design/hints.md).
 *
 * lib/services/watcher.c starts it as a subreaper, with all signals blocked, and with the agent as its child.
 * It reports the agent's end, and then each crash among the children that it has at that moment. Later
 * orphans are only reaped: they are workers and helpers, which may end in any way when their server stops. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/services/watcher_report.h"

/* Their reports all fit into the socket, so an executor that is paused delays no reaping. */
static constexpr size_t LEFT_MAX = 64;

struct left_behind {
    pid_t pids[LEFT_MAX];
    size_t count;
};

static void report(pid_t pid, int status)
{
    const struct watcher_report message = {pid, status};

    (void)send(STDIN_FILENO, &message, sizeof(message), MSG_NOSIGNAL);
}

static struct left_behind own_children(void)
{
    struct left_behind left = {};
    char text[LEFT_MAX * 16] = "";
    FILE *file = fopen("/proc/thread-self/children", "re");

    if (file == nullptr) {
        return left;
    }
    char *rest = fgets(text, sizeof(text), file);

    while (rest != nullptr && left.count < LEFT_MAX) {
        pid_t pid = (pid_t)strtol(rest, &rest, 10);

        if (pid <= 0) {
            break;
        }
        left.pids[left.count++] = pid;
    }
    (void)fclose(file);
    return left;
}

/* False if it was not among them. */
static bool strike_off(struct left_behind *left, pid_t pid)
{
    for (size_t i = 0; i < left->count; i++) {
        if (left->pids[i] == pid) {
            left->pids[i] = left->pids[--left->count];
            return true;
        }
    }
    return false;
}

int main(void)
{
    const char *agent_text = getenv(WATCHER_AGENT_VARIABLE);
    int status = 0;
    pid_t pid = 0;

    if (agent_text == nullptr) {
        (void)fputs(WATCHER_NAME " is started by the executor, and is of no use by itself\n", stderr);
        return EXIT_FAILURE;
    }
    const pid_t agent = (pid_t)strtol(agent_text, nullptr, 10);

    while (pid != agent) {
        pid = wait(&status);
        if (pid < 0) {
            return EXIT_FAILURE;
        }
    }
    struct left_behind left = own_children();

    report(agent, status);
    while (left.count > 0 && (pid = wait(&status)) > 0) {
        if (strike_off(&left, pid) && watcher_is_crash(status)) {
            report(pid, status);
        }
    }
    return EXIT_SUCCESS;
}
