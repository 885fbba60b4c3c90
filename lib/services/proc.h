/* Running a program with captured output, an optional stdin text and a time limit (executor.md §6.2, §6.5).
 * Used for resource agents, fence agents and alert agents. */
#ifndef PCMK_SERVICES_PROC_H
#define PCMK_SERVICES_PROC_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/services/watcher.h"

/* What is kept of stdout unless the caller asks for more, bytes; of a longer output, the first and the
 * last halves are kept. */
#define PROC_OUTPUT_MAX (10u * 1024 * 1024)
/* The same for stderr, which is logged. */
#define PROC_ERRORS_MAX (512u * 1024)
/* The longest stdin text, bytes: what a pipe takes at once. */
#define PROC_INPUT_MAX 65536u

typedef struct {
    const char *name;            /* for the log, e.g. resource_action_interval */
    const char *path;            /* searched in PATH when it has no slash */
    char *const *argv;           /* NULL-terminated, argv[0] included; NULL: just path */
    char *const *envp;           /* whole environment; NULL: ours */
    const char *input;           /* text for stdin; NULL: stdin is inherited */
    unsigned timeout_ms;         /* 0 = no limit */
    size_t output_max;           /* bytes kept of stdout, 0 = PROC_OUTPUT_MAX */
    bool kill_child_only;        /* only the process is ever killed, not its process group */
    bool as_user;                /* run as uid/gid below, without supplementary groups */
    uid_t uid;
    gid_t gid;
    /* In the child, when the program cannot be executed: may print, returns the exit status. NULL: 1. */
    int (*exec_failed)(int error, void *arg);
    void *exec_failed_arg;
    /* Runs the program for proc_start(); or NULL. It must outlive the run, which nobody may kill or abandon.
     * If the program's status is lost with the watcher's process, the program is run once more without it. */
    watcher_t *watcher;
} proc_spec_t;

typedef struct {
    int exit_status;             /* when signo is 0 */
    int signo;                   /* signal that ended it, or 0 */
    bool timed_out;              /* we killed it at its limit */
    bool out_cut;                /* out lacks its middle: there was more than is kept */
    char *out, *err;             /* captured streams; never NULL, owned by the result */
} proc_result_t;

void proc_result_clear(proc_result_t *result);

typedef struct proc proc_t;
/* Called once from the main loop; the callee may take out/err by setting them NULL. proc is freed after. */
typedef void (*proc_done_fn)(proc_t *proc, proc_result_t *result, void *arg);

/* As far as the hard limit allows, and for this process only: its programs get the limit that it had. */
void proc_raise_descriptor_limit(void);

/* Start in the default main context. NULL and *error (positive errno) when it cannot be started. While too
 * many run for the limit of descriptors it waits, without a process id; its time counts from its start. */
proc_t *proc_start(const proc_spec_t *spec, proc_done_fn done, void *arg, int *error);
pid_t proc_pid(const proc_t *proc);
/* Kill it as at its time limit, reap and free; no callback. */
void proc_kill(proc_t *proc);
/* The same, without waiting for its end. */
void proc_abandon(proc_t *proc);

/* Run to the end without a main loop. 0 or positive errno when it cannot be started. */
int proc_run(const proc_spec_t *spec, proc_result_t *result);

/* The words of any process's command line; none if it has ended. To g_strfreev(). */
char **proc_command(pid_t pid);

#endif
