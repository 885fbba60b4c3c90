/* The parts of quorate-test-agent. */
#ifndef TOOLS_AGENT_TESTER_H
#define TOOLS_AGENT_TESTER_H

#include <sys/types.h>

#include "lib/common/output/output.h"
#include "lib/services/agent_flaws.h"
#include "lib/services/services.h"

/* What the cluster would believe of the service. */
enum belief { IS_UNKNOWN, IS_STOPPED, IS_STARTED, IS_PROMOTED };

struct call {
    const char *action;
    const char *when; /* the circumstances: "directly after the start" */
    unsigned interval_ms;
    enum belief before;
    bool promotable;
    svc_result_t result;
    unsigned took_ms, limit_ms;
    char *waited_for;         /* of one that timed out: the command that still ran, or NULL */
    const struct call *after; /* the failure for which the cluster would have made this call, or NULL */
};

struct test {
    output_t *out;
    const char *path, *provider, *type, *name;
    GHashTable *params;
    unsigned timeout_ms; /* for each action; 0: what the metadata advises */
    bool verbose;
    bool live;          /* the agent's commands reach this node's cluster, and not a made-up one */
    const char *folder; /* for the files of this run */
    xmlDoc *metadata;
    bool promotable; /* it is run as an instance of a promotable clone */
    enum belief belief;
    GPtrArray *calls;
    GHashTable *reported; /* ids */
    unsigned errors, warnings, notes, unchecked;
    bool refused, interrupted;
};

/* ---- calls.c ---- */

/* Makes this process's environment that of the executor. false: said why not. */
bool calls_prepare(struct test *t);
void calls_free(struct test *t);
/* more: NAME=VALUE for the agent's parameters, or NULL. The call lasts as long as the test. */
struct call *call_with(struct test *t, const char *action, unsigned interval_ms, const char *when,
                       const char *const *more);
struct call *call(struct test *t, const char *action, const char *when);
struct call *call_monitor(struct test *t, const char *when); /* a recurring one */
/* Whether the agent itself has ended with that code. "Degraded" counts as running. */
bool returned(const struct call *c, int rc);
unsigned advised_ms(const struct test *t, const char *action); /* 0: the metadata advises nothing */
void pause_ms(unsigned ms);                                    /* signals are noticed meanwhile */
bool has_promotion_score(const struct test *t);

/* ---- family.c: the processes that the agent has started ---- */

/* Runs test() in a process of its own and adopts the orphans. Then kills all that is left, and returns its
 * status. */
int family_supervise(int (*test)(void *arg), void *arg);

struct member {
    pid_t pid;
    bool is_root; /* its parent has ended */
    char *command;
};

GArray *family_list(void); /* of struct member, without zombies */
bool family_is_empty(void);
bool family_has(pid_t pid);
pid_t family_parent_of_zombie(pid_t pid); /* 0: it is no zombie */
void family_kill(void);                   /* and waits a while for their end */
/* Whether its output goes to a pipe that none of the family reads. */
bool family_writes_to_nobody(const GArray *family, pid_t pid);
bool family_is_filter(pid_t pid); /* it reads a pipe, as a logger does that prints nothing itself */
/* The executable or the script that it runs, to g_free(); NULL: unknown. */
char *family_program(pid_t pid);
bool family_has_pending(pid_t pid, int signo); /* it was sent that signal, and has not acted on it yet */
bool is_same_file(const char *one, const char *other);

/* ---- freezer.c ---- */

int family_freeze(void); /* all of it, or nothing and a negative errno */
void family_thaw(void);
/* Whether TERM, INT or QUIT waits for that frozen process, and did not come from the service itself. */
bool family_was_told_to_end(pid_t pid);

/* ---- in_use.c ---- */

/* A clause, to g_free(); NULL: nothing shows that a cluster uses the agent. */
char *why_agent_may_be_in_use(struct test *t);

/* ---- findings.c ---- */

/* Each id is reported once. c may be NULL; so may the detail, which is a sentence. */
void report(struct test *t, const char *id, const struct call *c, const char *detail);
/* c: the call of meta-data; it may be NULL unless a flaw is fatal. */
void report_flaws(struct test *t, const GPtrArray *flaws, const struct call *c);
void report_call(struct test *t, const struct call *c);
void report_unchecked(struct test *t, const char *what, const char *why);

/* ---- reaction.c ---- */

/* What the scheduler decides after that result, for a resource with default settings in a cluster with
 * fencing: a sentence, to g_free(). */
char *cluster_reaction(const struct call *c);
/* The same for a file that cannot be executed, so that each action ends as that call did. */
char *cluster_reaction_to_file(const struct call *any);

/* ---- steps.c ---- */

#define EXERCISE "start, stop and all that follows" /* for report_unchecked() */

bool inspect_agent(struct test *t); /* its file and metadata; false: it cannot be run */
void exercise_agent(struct test *t);

#endif
