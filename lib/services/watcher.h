/* A process that runs an agent, and stays as the parent of what the agent leaves behind
 * (doc/design/hints.md). */
#ifndef PCMK_SERVICES_WATCHER_H
#define PCMK_SERVICES_WATCHER_H

#include <sys/types.h>

typedef struct watcher watcher_t;
/* A process that the agent has left behind has crashed. status: of wait(). */
typedef void (*watcher_crash_fn)(pid_t pid, int status, void *arg);

/* No process exists until it is given to proc_start(). program must outlive it. */
watcher_t *watcher_new(const char *program, watcher_crash_fn crashed, void *arg);
/* On return its process has ended, and its children have the parent that they would have had without it. */
void watcher_free(watcher_t *watcher);
/* The number of watchers that have a process. Each costs a file descriptor. */
unsigned watcher_count(void);
/* False if the agent's text suggests that it knows its server by the server's parent. */
bool watcher_suits(const char *agent_path);
/* Whether some process runs the agent of that name to end a server, as "service NAME restart" does. */
bool watcher_finds_stop(const char *agent);

/* ---- for proc.c ---- */

/* The agent has ended. status: of wait(), or NULL if it was lost with the watcher's process. */
typedef void (*watcher_end_fn)(const int *status, void *arg);
/* As fork(), but the new process is a child of the watcher's. At most once for a watcher. */
pid_t watcher_fork(watcher_t *watcher, watcher_end_fn ended, void *arg);

#endif
