/* Agents that have outlived an earlier executor of this node.
 *
 * 1. The executor crashes while an agent starts a service. The agent goes on.
 * 2. The next executor is asked for a probe, which finds nothing yet.
 * 3. The cluster starts the service elsewhere, and the first agent then completes its start too.
 *
 * So each operation that changes a resource leaves a record while it runs. An operation that finds a record
 * of its resource waits for that agent, as it would behind an operation of this executor. The timeout of
 * either operation ends the wait: the agent is then killed, and a probe fails, so that a stop follows.
 *
 * A record is a symbolic link, because that is written in one step and needs no room in a full /run. */
#include "config.h"
#include "lrmd/daemon/former_agents.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lrmd/daemon/execd.h"

#define LOOK_MS 100
#define FIELD_OF_STATE 3 /* in /proc/PID/stat, the first after the program's name */
#define FIELD_OF_START 22

struct agent {
    pid_t pid;
    long long started; /* tells it from a later process with that id */
    long long due_ms;  /* monotonic */
    bool has_group;    /* its timeout also kills its children */
};

struct hold {
    lrmd_op_t *op;
    void (*run)(lrmd_op_t *op);
    struct agent agent;
    bool is_killed;
};

/* When the process started, in clock ticks since the boot. -1: it has ended. */
static long long start_of(pid_t pid)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/stat", (int)pid);
    g_autofree char *stat = NULL;
    const char *after_name = g_file_get_contents(path, &stat, NULL, NULL) ? strrchr(stat, ')') : NULL;

    if (after_name == NULL || after_name[1] != ' ') {
        return -1;
    }
    g_auto(GStrv) fields = g_strsplit(after_name + 2, " ", -1);

    if (g_strv_length(fields) <= FIELD_OF_START - FIELD_OF_STATE || strpbrk(fields[0], "ZX") != NULL) {
        return -1;
    }
    return int_parse(fields[FIELD_OF_START - FIELD_OF_STATE], -1);
}

static bool is_running(const struct agent *agent)
{
    return agent->pid > 1 && agent->started >= 0 && start_of(agent->pid) == agent->started;
}

static long long now_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

static long long due_ms_of(const lrmd_op_t *op)
{
    return op->timeout_ms > 0 ? now_ms() + op->timeout_ms : G_MAXINT64;
}

/* ---- records ---- */

static char *record_of(const lrmd_op_t *op)
{
    g_autofree char *name = md5_hex(op->rsc->id, strlen(op->rsc->id));

    return g_build_filename(EXECD_RUN_DIR, name, NULL);
}

void former_agents_forget(const lrmd_op_t *op)
{
    g_autofree char *path = record_of(op);

    (void)unlink(path);
}

void former_agents_note(const lrmd_op_t *op, pid_t pid)
{
    if (same_word(op->action, "monitor") || same_word(op->action, "notify")) {
        return;
    }
    bool has_group = !same_text(g_hash_table_lookup(op->params, "CRM_meta_on_fail"), "block");
    g_autofree char *path = record_of(op);
    g_autofree char *text =
        g_strdup_printf("%d %lld %lld %d", (int)pid, start_of(pid), due_ms_of(op), has_group);

    (void)mkdir(EXECD_RUN_DIR, 0700);
    (void)unlink(path);
    if (symlink(text, path) < 0) {
        log_warn("Could not record the %s of %s in " EXECD_RUN_DIR
                 ", so the next executor would not wait for it: %s",
                 op->action, op->rsc->id, strerror(errno));
    }
}

static bool read_record(const lrmd_op_t *op, struct agent *agent)
{
    g_autofree char *path = record_of(op);
    g_autofree char *text = g_file_read_link(path, NULL);
    g_auto(GStrv) fields = g_strsplit(text_or(text, ""), " ", -1);

    if (g_strv_length(fields) != 4) {
        return false;
    }
    *agent = (struct agent){
        .pid = (pid_t)int_parse(fields[0], 0),
        .started = int_parse(fields[1], -1),
        .due_ms = int_parse(fields[2], 0),
        .has_group = int_parse(fields[3], 0) != 0,
    };
    return true;
}

bool former_agents_left(const lrmd_op_t *op)
{
    struct agent agent;

    return read_record(op, &agent);
}

/* ---- the wait ---- */

static GHashTable *held; /* lrmd_op_t -> the id of its timer */

static void end_hold(const struct hold *hold)
{
    lrmd_op_t *op = hold->op;
    svc_result_t result = {0};

    g_hash_table_remove(held, op);
    if (!hold->is_killed || op->interval_ms > 0 || !same_word(op->action, "monitor")) {
        hold->run(op);
        return;
    }
    former_agents_forget(op);
    svc_result_set(&result, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                   "An action of an earlier executor did not complete in time");
    lrmd_core_ended(op, &result);
}

static gboolean look_at_agent(gpointer data)
{
    struct hold *hold = data;
    const struct agent *agent = &hold->agent;

    if (!is_running(agent)) {
        end_hold(hold);
        return G_SOURCE_REMOVE;
    }
    if (!hold->is_killed && now_ms() >= agent->due_ms) {
        log_warn("Killing the agent of %s that an earlier executor has left (process %d): its time is over",
                 hold->op->rsc->id, (int)agent->pid);
        if (agent->has_group) {
            (void)kill(-agent->pid, SIGKILL);
        }
        (void)kill(agent->pid, SIGKILL);
        hold->is_killed = true;
    }
    return G_SOURCE_CONTINUE;
}

bool former_agents_hold(lrmd_op_t *op, void (*run)(lrmd_op_t *op))
{
    struct hold hold = {.op = op, .run = run};

    if (!read_record(op, &hold.agent) || !is_running(&hold.agent)) {
        return false;
    }
    log_notice("The %s of %s waits for the agent that an earlier executor has left (process %d)", op->action,
               op->rsc->id, (int)hold.agent.pid);
    hold.agent.due_ms = MIN(hold.agent.due_ms, due_ms_of(op));
    if (held == NULL) {
        held = g_hash_table_new(NULL, NULL);
    }
    guint timer = g_timeout_add_full(G_PRIORITY_DEFAULT, LOOK_MS, look_at_agent,
                                     g_memdup2(&hold, sizeof(hold)), g_free);

    g_hash_table_insert(held, op, GUINT_TO_POINTER(timer));
    return true;
}

void former_agents_abort(const lrmd_op_t *op)
{
    gpointer timer = NULL;

    if (held != NULL && g_hash_table_steal_extended(held, op, NULL, &timer)) {
        g_source_remove(GPOINTER_TO_UINT(timer));
    }
}
