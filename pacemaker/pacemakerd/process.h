/* Which process a process id means: the kernel gives the id to another program when the process has ended. */
#ifndef PCMK_PACEMAKERD_PROCESS_H
#define PCMK_PACEMAKERD_PROCESS_H

#include <stdbool.h>
#include <sys/types.h>

typedef struct {
    pid_t pid;                       /* 0 = none */
    int fd;                          /* its pidfd plus 1; 0 where the kernel has none */
    unsigned long long started;      /* clock ticks since boot, to know it by without a pidfd */
} process_t;

struct process_usage {
    bool runnable;                   /* it runs or waits for a processor */
    long long cpu_ms;
    long long sleeps;                /* how often it has given the processor up to wait */
};

/* The process that has this id now. */
void process_remember(process_t *process, pid_t pid);
void process_forget(process_t *process);
bool process_runs(const process_t *process);
struct process_usage process_usage(const process_t *process);       /* all 0 when unknown */
/* 0, or -ESRCH when it has ended, whoever has its id now. */
int process_signal(const process_t *process, int signum);

#endif
