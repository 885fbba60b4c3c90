/* Supervision of the daemons (launcher.h). */
#include "config.h"

#include "pacemaker/pacemakerd/launcher.h"
#include <glib.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include "lib/common/log.h"
#include "lib/common/results.h"

#define CIB_MANAGER 0
#define EXECUTOR 2u
#define CONTROLLER 5u

const struct child_def child_defs[CHILDREN] = {
    {"pacemaker-based", "cib_ro", false, true},       {"pacemaker-fenced", "stonith-ng", true, true},
    {"pacemaker-execd", "lrmd", true, false},         {"pacemaker-attrd", "attrd", false, true},
    {"pacemaker-schedulerd", "pengine", false, false}, {"pacemaker-controld", "crmd", false, true},
};

struct child {
    pid_t pid;                  /* 0 = not running */
    bool adopted;               /* started by an earlier pacemakerd */
    bool respawn;
    bool wait_cluster;          /* start when corosync is back */
    bool yielded;               /* another process serves its end-point; tolerated once */
    bool served;                /* it has answered a check */
    unsigned restarts, failures, excuses;
    unsigned vain_starts;       /* since it last answered a check */
    unsigned pause_s;           /* until it may be started again */
};

struct launcher {
    struct child children[CHILDREN];
    enum launcher_state state;
    bool fail_fast, fatal;
    unsigned next_check;
    int stopping;               /* child being stopped, CHILDREN = none yet, -1 = all are */
    pid_t asked;                /* the process that was asked to stop last */
    bool unfinished;            /* the last controller ended before it had stopped the node's services */
    unsigned ticks_stopping;
    long long progress;
    const launcher_ops_t *ops;
    void *arg;
};

const char *launcher_state_text(enum launcher_state state)
{
    static const char *const texts[] = {"init",    "starting_daemons", "wait_for_ping",
                                        "running", "shutting_down",    "shutdown_complete"};

    return texts[state];
}

launcher_t *launcher_new(bool fail_fast, const launcher_ops_t *ops, void *arg)
{
    launcher_t *l = g_malloc0(sizeof(*l));

    l->fail_fast = fail_fast;
    l->ops = ops;
    l->arg = arg;
    l->stopping = CHILDREN;
    l->progress = ops->now(arg);
    for (unsigned i = 0; i < CHILDREN; i++) {
        l->children[i].respawn = true;
    }
    return l;
}

void launcher_free(launcher_t *l)
{
    free(l);
}

enum launcher_state launcher_state(const launcher_t *l)
{
    return l->state;
}

bool launcher_is_stopping_cib(const launcher_t *l)
{
    return l->stopping == CIB_MANAGER;
}

/* The next pacemakerd would know nothing of a shutdown, and start all daemons again. */
unsigned launcher_hang_limit_s(const launcher_t *l)
{
    return l->state == LAUNCHER_SHUTTING_DOWN || l->state == LAUNCHER_DOWN ? 0 : HANG_LIMIT_S;
}

long long launcher_progress(const launcher_t *l)
{
    return l->progress;
}

static void progress(launcher_t *l)
{
    l->progress = l->ops->now(l->arg);
}

static void report(const launcher_t *l, enum fact_kind kind, int number, const char *daemon)
{
    if (l->ops->report != NULL) {
        l->ops->report(l->arg, kind, number, daemon);
    }
}

/* Without a pause, a fault of a few seconds would use up all restarts. */
static unsigned pause_after(unsigned vain_starts)
{
    return vain_starts > RESTARTS_AT_ONCE ? MIN(vain_starts - RESTARTS_AT_ONCE, RESTART_PAUSE_MAX_S) : 0;
}

static void start_child(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];
    pid_t pid = l->ops->start(l->arg, i);

    child->wait_cluster = child->adopted = child->served = false;
    child->failures = child->excuses = 0;
    child->pid = pid > 0 ? pid : 0;
    if (pid > 0) {
        child->vain_starts++;
        child->pause_s = pause_after(child->vain_starts);
        log_info("Forked process %d for subdaemon %s", (int)pid, child_defs[i].name);
    }
}

int launcher_adopt(launcher_t *l)
{
    int found = 0;

    for (unsigned i = 0; i < CHILDREN; i++) {
        struct child *child = &l->children[i];
        pid_t pid = 0;

        switch (child->pid > 0 ? CHECK_GONE : l->ops->check(l->arg, i, &pid)) {
            case CHECK_OK:
            case CHECK_PID_ONLY:        /* hangs: the checks will see whether for ever */
                log_notice("Tracking existing %s process %d", child_defs[i].name, (int)pid);
                child->pid = pid;
                child->adopted = child->served = true;
                found++;
                break;
            case CHECK_UNAUTHORIZED:
                log_crit("Cannot use %s: its end-point is served by an unauthorized process",
                         child_defs[i].name);
                return -1;
            default:
                break;
        }
    }
    return found;
}

void launcher_wait_ping(launcher_t *l)
{
    log_notice("Waiting for startup-trigger from SBD");
    l->state = LAUNCHER_WAIT_PING;
}

void launcher_start(launcher_t *l)
{
    l->state = LAUNCHER_STARTING;
    report(l, FACT_STACK_STARTED, 0, NULL);
    for (unsigned i = 0; i < CHILDREN; i++) {
        if (l->children[i].pid == 0) {
            start_child(l, i);
        }
    }
    l->state = LAUNCHER_RUNNING;
    progress(l);
}

/* ---- stopping ---- */

static void ask_to_stop(launcher_t *l, unsigned i)
{
    l->asked = l->children[i].pid;
    log_notice("Stopping %s | sent signal %d to process %d", child_defs[i].name, SIGTERM, (int)l->asked);
    l->ops->kill(l->arg, i, l->asked, SIGTERM);
}

/* Stop one daemon after the other; called again whenever one has ended. */
static void stop_next(launcher_t *l)
{
    while (l->stopping >= 0) {
        if (l->stopping < (int)CHILDREN
            && (l->children[l->stopping].pid > 0 || l->children[l->stopping].respawn)) {
            return;                     /* wait for it, or the one that replaces it */
        }
        if (l->stopping == CONTROLLER && l->unfinished) {
            log_err("Services may still run on this node: %s ended before it had stopped them all",
                    child_defs[CONTROLLER].name);
        }
        if (--l->stopping < 0) {
            break;
        }
        struct child *child = &l->children[l->stopping];

        if (l->stopping == CONTROLLER && child->pid == 0 && child->respawn && child->restarts > 0) {
            l->unfinished = true;       /* it has died, and its replacement was still waiting */
        }
        child->respawn = l->stopping == CONTROLLER && child->pid > 0;
        child->wait_cluster = false;
        if (child->pid > 0) {
            l->ticks_stopping = 0;
            ask_to_stop(l, (unsigned)l->stopping);
            l->ops->arm_stop(l->arg, l->stopping == CONTROLLER ? 0 : STOP_LIMIT_MS);
        }
    }
    if (l->state != LAUNCHER_DOWN) {
        l->ops->arm_stop(l->arg, 0);
        l->state = LAUNCHER_DOWN;
        log_notice("Shutdown complete");
        report(l, FACT_STACK_STOPPED, l->fatal, NULL);
        l->ops->down(l->arg, l->fatal);
    }
}

void launcher_shut_down(launcher_t *l)
{
    if (l->state == LAUNCHER_SHUTTING_DOWN || l->state == LAUNCHER_DOWN) {
        return;
    }
    log_notice("Shutting down Pacemaker");
    if (!l->fatal) {
        report(l, FACT_STACK_STOPPING, 0, NULL);
    }
    l->state = LAUNCHER_SHUTTING_DOWN;
    stop_next(l);
}

/* The controller has ended in its turn. When it gave up, nobody has stopped the node's services: a new one
 * joins the cluster for that, and is asked to leave it again. */
static void controller_ended(launcher_t *l, bool in_order)
{
    struct child *controller = &l->children[CONTROLLER];

    controller->respawn = controller->respawn && !in_order && !l->fatal;
    if (controller->respawn && !l->unfinished) {
        l->ops->arm_stop(l->arg, STOP_LIMIT_MS);
    }
    l->unfinished = !in_order;
}

/* No more controllers. One that is leaving has a limit of its own. */
static void stop_replacing(launcher_t *l)
{
    struct child *controller = &l->children[CONTROLLER];

    controller->respawn = controller->wait_cluster = false;
    if (controller->pid == 0) {
        stop_next(l);
    } else if (controller->pid != l->asked) {
        l->ops->kill(l->arg, CONTROLLER, controller->pid, SIGKILL);
    }
}

void launcher_stop_expired(launcher_t *l)
{
    if (l->state != LAUNCHER_SHUTTING_DOWN || l->stopping < 0 || l->stopping >= (int)CHILDREN) {
        return;
    }
    if (l->stopping == CONTROLLER) {
        stop_replacing(l);
        return;
    }
    const struct child *child = &l->children[l->stopping];

    log_err("%s is taking more than %u s to stop: forcing an exit", child_defs[l->stopping].name,
            STOP_LIMIT_MS / 1000);
    l->ops->kill(l->arg, (unsigned)l->stopping, child->pid, SIGSEGV);
}

/* ---- ends of daemons ---- */

/* A controller without an executor never completes its join, and the DC decides nothing while one after the
 * other tries. Without a controller the node is fenced, and the cluster goes on. */
static bool lacks_executor(const launcher_t *l)
{
    const struct child *executor = &l->children[EXECUTOR];

    return executor->vain_starts > RESTARTS_AT_ONCE || executor->restarts > RESTARTS_MAX;
}

static void replace_child(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];
    pid_t pid = 0;

    if (child->pause_s > 0) {
        return;                         /* count_pauses() comes back */
    }
    if (i == CONTROLLER && child->vain_starts > 0 && lacks_executor(l)) {
        log_warn("Not respawning %s while %s cannot start", child_defs[i].name, child_defs[EXECUTOR].name);
        return;
    }
    enum check_result result = child->yielded ? CHECK_GONE : l->ops->check(l->arg, i, &pid);

    if (result == CHECK_OK || result == CHECK_PID_ONLY) {
        log_warn("Not starting %s: process %d serves its end-point", child_defs[i].name, (int)pid);
        child->yielded = true;
        child->pid = pid;
        child->adopted = true;
        return;
    }
    child->yielded = false;
    bool lacks_cluster = child_defs[i].needs_cluster && !l->ops->cluster_up(l->arg);

    if (lacks_cluster && i == CONTROLLER && l->stopping == CONTROLLER) {
        stop_replacing(l);              /* without corosync no controller can stop the services */
        return;
    }
    if (lacks_cluster) {
        log_notice("Not respawning %s until corosync is available again", child_defs[i].name);
        child->wait_cluster = true;
        return;
    }
    log_notice("Respawning %s subdaemon after unexpected exit", child_defs[i].name);
    start_child(l, i);
    if (child->pid > 0) {
        report(l, FACT_DAEMON_REPLACED, 0, child_defs[i].name);
    }
}

static void child_gone(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];

    child->pid = 0;
    child->failures = 0;
    if (++child->restarts > RESTARTS_MAX && child->respawn) {
        log_err("Child respawn count exceeded by %s", child_defs[i].name);
        child->respawn = false;
    }
    if (l->stopping == CONTROLLER && child->respawn) {
        replace_child(l, i);            /* the controller needs all of them to stop the node's services */
    } else if (l->state == LAUNCHER_SHUTTING_DOWN) {
        stop_next(l);
    } else if (!child->respawn) {
        return;
    } else if (l->fail_fast) {
        log_err("Rebooting system because of %s", child_defs[i].name);
        l->ops->panic(l->arg);
    } else {
        replace_child(l, i);
    }
}

static void log_end(unsigned i, pid_t pid, int status, int signo)
{
    const char *name = child_defs[i].name;

    if (signo != 0) {
        log_warn("%s[%d] terminated with signal %d (%s)", name, (int)pid, signo, strsignal(signo));
    } else if (status == CRM_EX_OK) {
        log_info("%s[%d] exited with status %d (%s)", name, (int)pid, status, crm_exit_str(CRM_EX_OK));
    } else if (status == CRM_EX_FATAL || status == CRM_EX_PANIC) {
        log_crit("%s[%d] exited with status %d (%s)", name, (int)pid, status,
                 crm_exit_str((crm_exit_t)status));
    } else {
        log_err("%s[%d] exited with status %d (%s)", name, (int)pid, status,
                crm_exit_str((crm_exit_t)status));
    }
}

void launcher_child_ended(launcher_t *l, pid_t pid, int status, int signo)
{
    unsigned i = 0;

    while (i < CHILDREN && l->children[i].pid != pid) {
        i++;
    }
    if (i == CHILDREN) {
        return;
    }
    log_end(i, pid, status, signo);
    if (signo != 0 && (pid != l->asked || signo != SIGTERM)) {
        report(l, FACT_DAEMON_KILLED, signo, child_defs[i].name);
    } else if (signo == 0 && (pid != l->asked || status != CRM_EX_OK)) {
        report(l, FACT_DAEMON_EXITED, status, child_defs[i].name);
    }
    if (signo == 0 && (status == CRM_EX_FATAL || status == CRM_EX_PANIC)) {
        l->children[i].respawn = false;
        l->fatal = true;
        if (status == CRM_EX_PANIC) {
            l->ops->panic(l->arg);
        }
        l->children[i].pid = 0;
        launcher_shut_down(l);
    }
    if (l->stopping == CONTROLLER && i == CONTROLLER) {
        controller_ended(l, signo == 0 && status == CRM_EX_OK);
    }
    child_gone(l, i);
}

void launcher_cluster_restored(launcher_t *l)
{
    for (unsigned i = 0; i < CHILDREN; i++) {
        if (l->children[i].wait_cluster && (l->state == LAUNCHER_RUNNING || l->stopping == CONTROLLER)) {
            log_notice("Respawning %s now that corosync is available", child_defs[i].name);
            start_child(l, i);
        }
    }
}

/* Corosync may have been busy, not gone, when a daemon ended: then nobody reports its return. */
static void start_waiting(launcher_t *l)
{
    for (unsigned i = 0; i < CHILDREN; i++) {
        if (l->children[i].wait_cluster) {
            if (l->ops->cluster_up(l->arg)) {
                launcher_cluster_restored(l);
            }
            return;
        }
    }
}

static void count_pauses(launcher_t *l)
{
    for (unsigned i = 0; i < CHILDREN; i++) {
        struct child *child = &l->children[i];

        if (child->pause_s == 0) {
            continue;
        }
        child->pause_s--;
        if (child->pid == 0 && child->respawn) {
            replace_child(l, i);
        }
    }
}

/* ---- checks ---- */

static void give_up(launcher_t *l)
{
    l->fatal = true;
    l->state = LAUNCHER_DOWN;
    l->ops->down(l->arg, true);
}

static void has_answered(struct child *child)
{
    child->served = true;
    child->vain_starts = child->pause_s = 0;
    child->failures = child->excuses = 0;
}

/* Killing a daemon that is merely slow adds a start and a join to the load that made it slow. One that is
 * stopped or deadlocked is neither runnable nor wakes up, and one that spins uses a processor: these have
 * no excuse. NULL: none. */
static const char *excuse_of(launcher_t *l, unsigned i)
{
    const struct child *child = &l->children[i];
    struct activity activity = l->ops->activity(l->arg, i);

    if (child->excuses >= CHECK_EXCUSES_MAX || activity.percent >= STARVED_PERCENT) {
        return NULL;
    }
    if (activity.runnable) {
        return "it waits for a processor";
    }
    return !child->served && activity.slept_again ? "it is starting and waits for other daemons" : NULL;
}

static void not_answering(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];
    const char *excuse = excuse_of(l, i);

    if (excuse != NULL) {
        log_notice("%s[%d] does not answer yet: %s", child_defs[i].name, (int)child->pid, excuse);
        child->excuses++;
        progress(l);
        return;
    }
    if (++child->failures >= CHECK_FAILURES_MAX) {
        log_crit("%s[%d] is unresponsive to ipc after %u tries: killing it", child_defs[i].name,
                 (int)child->pid, child->failures);
        child->failures = 0;
        report(l, FACT_DAEMON_HUNG, 0, child_defs[i].name);
        l->ops->kill(l->arg, i, child->pid, SIGKILL);
        return;
    }
    log_notice("%s[%d] is unresponsive to ipc after %u tries", child_defs[i].name, (int)child->pid,
               child->failures);
    if (child->respawn) {
        progress(l);
    }
}

/* Nobody knows how an adopted daemon has ended. */
static void adopted_has_gone(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];

    if ((int)i == l->stopping) {
        child->respawn = false;
    } else {
        log_err("%s[%d] has gone", child_defs[i].name, (int)child->pid);
        report(l, FACT_DAEMON_EXITED, -1, child_defs[i].name);
    }
    child_gone(l, i);
}

/* The next check would come too late: the DC waits only 3 s for a member's missing controller. */
void launcher_adopted_ended(launcher_t *l, pid_t pid)
{
    for (unsigned i = 0; i < CHILDREN && l->state != LAUNCHER_DOWN; i++) {
        struct child *child = &l->children[i];

        if (child->pid != pid || !child->adopted) {
            continue;
        }
        if (l->state == LAUNCHER_RUNNING || l->state == LAUNCHER_SHUTTING_DOWN) {
            adopted_has_gone(l, i);
        } else {
            child->pid = 0;             /* launcher_start() replaces it, when sbd allows that */
        }
    }
}

static void check_child(launcher_t *l, unsigned i)
{
    struct child *child = &l->children[i];
    pid_t pid = child->pid;

    switch (l->ops->check(l->arg, i, &pid)) {
        case CHECK_OK:
            if (child->pid == 0 ? child->respawn && !child->wait_cluster : child->adopted) {
                child->pid = pid;           /* an adopted one may have been replaced by somebody else */
                child->adopted = true;
            }
            has_answered(child);
            progress(l);
            break;
        case CHECK_LATE:
            has_answered(child);
            not_answering(l, i);
            break;
        case CHECK_PID_ONLY:
            not_answering(l, i);
            break;
        case CHECK_GONE:
            if (child->pid > 0 && child->adopted) {
                adopted_has_gone(l, i);
            } else if (child->pid == 0 && child->respawn && !child->wait_cluster) {
                replace_child(l, i);        /* it could not be forked */
            } else if (!child->respawn && child->restarts <= RESTARTS_MAX) {
                progress(l);
            }
            break;
        default:
            log_crit("Could not check %s: another user owns its IPC endpoint", child_defs[i].name);
            give_up(l);
            break;
    }
}

/* One daemon at a time, until it has gone for good: one that hangs would never end a shutdown. */
static void check_next(launcher_t *l)
{
    unsigned i = l->next_check;
    bool still_needed = l->stopping >= (int)CONTROLLER;

    l->next_check = (i + 1) % CHILDREN;
    if (still_needed || l->children[i].pid > 0) {
        check_child(l, i);
    }
}

/* While the controller leaves it needs all the others. A new one can be asked to as soon as it serves. */
static void watch_leaving(launcher_t *l)
{
    const struct child *controller = &l->children[CONTROLLER];
    pid_t pid = controller->pid;

    if (pid > 0 && pid != l->asked && l->ops->check(l->arg, CONTROLLER, &pid) == CHECK_OK) {
        ask_to_stop(l, CONTROLLER);
    }
    count_pauses(l);
    start_waiting(l);
}

static void watch_stopping(launcher_t *l)
{
    if (l->stopping == CONTROLLER) {
        watch_leaving(l);
    }
    check_next(l);
    pid_t pid = l->stopping >= 0 && l->stopping < (int)CHILDREN ? l->children[l->stopping].pid : 0;

    progress(l);
    if (pid == 0) {
        return;
    }
    if (++l->ticks_stopping % 30 == 0) {
        log_notice("Still waiting for %s to terminate | pid=%d", child_defs[l->stopping].name, (int)pid);
    }
    if (l->children[l->stopping].adopted &&
        l->ops->check(l->arg, (unsigned)l->stopping, &pid) == CHECK_GONE) {
        adopted_has_gone(l, (unsigned)l->stopping);
    }
}

void launcher_tick(launcher_t *l)
{
    if (l->state == LAUNCHER_SHUTTING_DOWN) {
        watch_stopping(l);
    } else if (l->state == LAUNCHER_RUNNING) {
        count_pauses(l);
        start_waiting(l);
        check_next(l);
    } else if (l->state != LAUNCHER_DOWN) {
        progress(l);
    }
}
