/* One action of a systemd unit (executor.md §8).
 *
 * An operation asks for a job and then looks at the unit until that says how it went: at the signal that the
 * job has ended, when systemd or the bus has come back, and now and then in case that a signal is lost. So it
 * does not matter what was lost when systemd or the bus starts anew in the middle. A call that did not reach
 * systemd is made again; only the operation's own time limit ends that. */
#include "config.h"
#include "pacemaker/services/systemd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <systemd/sd-daemon.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/services/systemd_bus.h"
#include "pacemaker/services/systemd_dropin.h"
#include "pacemaker/services/systemd_unit.h"

#define RETRY_MS   200u               /* until a call that did not reach systemd is made again */
#define LOOK_MS    2000u              /* between two looks at a unit without any signal */
#define LEFT_MS    200u               /* between two looks at processes that outlive their unit */
#define STEADY_MS  50u                /* see "is a service that was just started here to stay?" */
#define STEADY_MAX_MS 2000u
#define ANSWER_MS  25000u             /* for the looks after the time limit; the default of D-Bus */

typedef enum {
    KIND_STATUS, KIND_START, KIND_STOP, KIND_RESTART, KIND_UNKNOWN,
} op_kind_t;

typedef enum {
    STEP_ORDER,                       /* a stop: would it wait for that of the cluster? */
    STEP_PREPARE,                     /* is systemd's idea of the unit that of the files? */
    STEP_QUEUE,                       /* ask for the job */
    STEP_WATCH,                       /* look until the unit has come to rest */
} op_step_t;

struct systemd_op {
    char *agent, *action, *unit, *path;
    char *job;                        /* path of the one to wait for, or NULL */
    op_kind_t kind;
    op_step_t step;
    unsigned timeout_ms;
    bool reloaded, awaits_reload;
    bool cluster_stops;               /* a stop: the drop-in has to go first */
    uint32_t main_pid;                /* a stop: the main process that it is to end, or 0 */
    bool main_survives;               /* that was still there after the unit had stopped */
    bool waiting;                     /* its job had not begun at the last look */
    bool unreached;                   /* systemd did not answer when it was asked last */
    bool no_process;                  /* active without a process that could end */
    bool doubtful;                    /* it failed right after its last start */
    int64_t active_since;             /* monotonic, us: when a look first found it active; 0 = not yet */
    int64_t due;                      /* monotonic, us: the time limit */
    bool overdue;                     /* that has passed */
    bool last_look;                   /* the next look decides */
    sd_bus_slot *slot;                /* the call in flight */
    GSource *next, *limit;            /* the next try or look; end of the operation's time */
    bool finished;
    svc_result_t result;
    systemd_done_fn done;             /* NULL when pumped */
    void *arg;
};

static GList *ops;                    /* under way */
static sd_bus_slot *reload_slot;      /* a reload under way */

static void op_step(systemd_op_t *op);
static gboolean on_time_limit(gpointer data);

/* ---- names ---- */

const char *systemd_unit_suffix(const char *name)
{
    static const char *const suffixes[] = {".service", ".socket", ".mount", ".timer", ".path"};

    for (size_t i = 0; i < G_N_ELEMENTS(suffixes); i++) {
        if (g_str_has_suffix(name, suffixes[i])) {
            return suffixes[i];
        }
    }
    return NULL;
}

char *systemd_unit_name(const char *agent, bool instance)
{
    const char *suffix = systemd_unit_suffix(agent);
    char *stem = suffix != NULL ? g_strndup(agent, strlen(agent) - strlen(suffix)) : g_strdup(agent);
    bool template = g_str_has_suffix(stem, "@") && (instance || suffix != NULL);
    char *name =
        g_strdup_printf("%s%s%s", stem, template ? "pacemaker" : "", suffix != NULL ? suffix : ".service");

    g_free(stem);
    return name;
}

/* ---- timers, the end of an operation ---- */

static void stop_timer(GSource **timer)
{
    if (*timer != NULL) {
        g_source_destroy(*timer);
        g_source_unref(*timer);
        *timer = NULL;
    }
}

/* (Re)start a timer of the operation; its callback finds it in *timer and stops it. */
static void start_timer(GSource **timer, unsigned ms, GSourceFunc expired, systemd_op_t *op)
{
    stop_timer(timer);
    *timer = g_timeout_source_new(ms);
    g_source_set_callback(*timer, expired, op, NULL);
    g_source_attach(*timer, g_main_context_get_thread_default());
}

static void op_free(systemd_op_t *op)
{
    ops = g_list_remove(ops, op);
    sd_bus_slot_unref(op->slot);
    stop_timer(&op->next);
    stop_timer(&op->limit);
    svc_result_clear(&op->result);
    free(op->path);
    g_free(op->job);
    g_free(op->agent);
    g_free(op->action);
    g_free(op->unit);
    g_free(op);
}

static gboolean report(gpointer data)
{
    systemd_op_t *op = data;

    op->done(op, &op->result, op->arg);
    op_free(op);
    return G_SOURCE_REMOVE;
}

/* The result is set: report it from the main loop, or let the pump see it. */
static void op_end(systemd_op_t *op)
{
    op->finished = true;
    op->slot = sd_bus_slot_unref(op->slot);
    stop_timer(&op->limit);
    stop_timer(&op->next);
    if (op->done != NULL) {
        start_timer(&op->next, 0, report, op);
    }
}

static void op_fail(systemd_op_t *op, int rc, int status, const char *reason)
{
    svc_result_set(&op->result, rc, status, reason);
    op_end(op);
}

static void time_out(systemd_op_t *op)
{
    if (op->unreached) {
        op_fail(op, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT, "systemd could not be reached in time");
    } else if (op->main_survives) {
        svc_result_setf(&op->result, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                        "Process %u of %s still runs although systemd tried to end it",
                        (unsigned)op->main_pid, op->unit);
        op_end(op);
    } else if (op->kind == KIND_STATUS) {
        svc_result_setf(&op->result, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                        "%s action for systemd unit %s did not complete in time", op->action, op->agent);
        op_end(op);
    } else {
        op_fail(op, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                "Investigate reason for timeout, and adjust configured operation timeout if necessary");
    }
}

/* ---- the begin of an operation ---- */

static op_kind_t kind_of(const char *action)
{
    static const struct {
        const char *name;
        op_kind_t kind;
    } kinds[] = {{"status", KIND_STATUS}, {"start", KIND_START},
                 {"stop", KIND_STOP},     {"restart", KIND_RESTART}};

    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (strcasecmp(action, kinds[i].name) == 0) {
            return kinds[i].kind;
        }
    }
    return KIND_UNKNOWN;
}

static systemd_op_t *op_new(const svc_request_t *request, systemd_done_fn done, void *arg)
{
    systemd_op_t *op = g_new0(systemd_op_t, 1);

    op->agent = g_strdup(request->agent);
    op->action = g_strdup(rsc_class_action(CLASS_SYSTEMD, request->action));
    op->kind = kind_of(op->action);
    op->unit = systemd_unit_name(request->agent, false);
    (void)sd_bus_path_encode(SYSTEMD_PATH "/unit", op->unit, &op->path);
    op->timeout_ms = request->timeout_ms;
    op->done = done;
    op->arg = arg;
    ops = g_list_append(ops, op);
    if (op->timeout_ms != 0) {
        op->due = g_get_monotonic_time() + (int64_t)op->timeout_ms * 1000;
        start_timer(&op->limit, op->timeout_ms, on_time_limit, op);
    }
    return op;
}

/* ---- going on ---- */

static gboolean on_next(gpointer data)
{
    systemd_op_t *op = data;

    stop_timer(&op->next);
    op_step(op);
    return G_SOURCE_REMOVE;
}

static void step_after(systemd_op_t *op, unsigned ms)
{
    start_timer(&op->next, ms, on_next, op);
}

/* The limit alone says nothing about the unit: the executor, the bus or systemd may have paused while the
 * unit did its work in time. So the operation goes on until systemd says that the unit is still busy. */
static gboolean on_time_limit(gpointer data)
{
    systemd_op_t *op = data;

    if (op->overdue) {
        time_out(op);
        return G_SOURCE_REMOVE;
    }
    op->overdue = true;
    start_timer(&op->limit, ANSWER_MS, on_time_limit, op);
    if (op->step == STEP_WATCH) {
        op->slot = sd_bus_slot_unref(op->slot);     /* its answer may be from before the pause */
        step_after(op, 0);
    }
    return G_SOURCE_REMOVE;
}

/* The unit has not come to rest. A systemd that has paused answers before it has caught up with the unit's
 * processes, so the last look follows after as long as this answer was late: at once if nothing paused. */
static void await_unit(systemd_op_t *op, unsigned ms)
{
    if (!op->overdue) {
        step_after(op, ms);
    } else if (!op->last_look) {
        int64_t late_ms = (g_get_monotonic_time() - op->due) / 1000;

        op->last_look = true;
        step_after(op, (unsigned)CLAMP(late_ms, 0, (int64_t)LOOK_MS));
    } else {
        time_out(op);
    }
}

static void on_news(const char *job)
{
    if (job == NULL) {
        reload_slot = sd_bus_slot_unref(reload_slot);
    }
    for (GList *item = ops; item != NULL; item = item->next) {
        systemd_op_t *op = item->data;

        if (!op->finished && job == NULL) {
            op->slot = sd_bus_slot_unref(op->slot);
            op->awaits_reload = false;
            step_after(op, 0);
        } else if (!op->finished && op->step == STEP_WATCH && g_strcmp0(op->job, job) == 0) {
            step_after(op, 0);
        }
    }
}

/* Whether the answer is none, so that the step is made again later. */
static bool unanswered(systemd_op_t *op, sd_bus_message *reply)
{
    const sd_bus_error *error = sd_bus_message_get_error(reply);

    op->unreached = error != NULL && systemd_unreached(error);
    if (!op->unreached) {
        return false;
    }
    log_info("%s of %s: systemd does not answer now, asking again: %s", op->action, op->unit,
             error->message != NULL ? error->message : error->name);
    step_after(op, RETRY_MS);
    return true;
}

/* Send a call; what cannot be sent is tried again. */
static void op_call(systemd_op_t *op, sd_bus_message *call, sd_bus_message_handler_t handler)
{
    op->slot = sd_bus_slot_unref(op->slot);
    if (call == NULL || sd_bus_call_async(systemd_bus(), &op->slot, call, handler, op, UINT64_MAX) < 0) {
        step_after(op, RETRY_MS);
    }
    sd_bus_message_unref(call);
}

static void ask_properties(systemd_op_t *op, const char *method, const char *interface, const char *property,
                           sd_bus_message_handler_t handler)
{
    sd_bus_message *call = systemd_call(op->path, "org.freedesktop.DBus.Properties", method);

    if (call != NULL) {
        (void)sd_bus_message_append(call, "s", interface);
    }
    if (call != NULL && property != NULL) {
        (void)sd_bus_message_append(call, "s", property);
    }
    op_call(op, call, handler);
}

/* ---- status ---- */

void systemd_state_result(svc_result_t *result, const char *state)
{
    if (strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0 || strcmp(state, "refreshing") == 0) {
        svc_result_set(result, OCF_OK, EXEC_DONE, NULL);
    } else if (strcmp(state, "activating") == 0 || strcmp(state, "deactivating") == 0) {
        svc_result_set(result, OCF_UNKNOWN, EXEC_PENDING, state);
    } else {
        svc_result_set(result, OCF_NOT_RUNNING, EXEC_DONE, state);
    }
}

static void no_such_object(systemd_op_t *op)
{
    svc_result_setf(&op->result, OCF_UNKNOWN_ERROR, EXEC_ERROR, "No DBus object found for systemd unit %s",
                    op->agent);
    op_end(op);
}

static int on_state(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;
    const char *state = NULL;

    if (unanswered(op, reply)) {
        return 1;
    }
    if (sd_bus_message_read(reply, "v", "s", &state) < 0) {
        no_such_object(op);
        return 1;
    }
    systemd_state_result(&op->result, state);
    op_end(op);
    return 1;
}

/* ---- files that changed are read again first ---- */

static int on_reloaded(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    reload_slot = sd_bus_slot_unref(reload_slot);
    for (GList *item = ops; item != NULL; item = item->next) {
        systemd_op_t *op = item->data;

        if (op->awaits_reload) {
            op->awaits_reload = false;
            step_after(op, 0);
        }
    }
    return 1;
}

/* One reload serves everybody who needs one now. */
static void reload_units(void)
{
    sd_bus_message *call =
        reload_slot == NULL ? systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "Reload") : NULL;

    if (call != NULL) {
        (void)sd_bus_call_async(systemd_bus(), &reload_slot, call, on_reloaded, NULL, UINT64_MAX);
        sd_bus_message_unref(call);
    }
}

/* ---- a stop while the cluster itself stops ----
 *
 * The drop-in orders a unit before the cluster's own, so systemd would let its stop wait for that of the
 * cluster, which waits for the unit. Then the drop-in has to go first, which costs a reload. */

/* Whether systemd has a job for one of the units listed. */
static bool any_job(sd_bus_message *reply)
{
    uint32_t job = 0;

    if (sd_bus_message_enter_container(reply, 'a', "(ssssssouso)") < 0) {
        return true;                     /* who knows */
    }
    while (job == 0 && sd_bus_message_enter_container(reply, 'r', "ssssssouso") > 0) {
        if (sd_bus_message_skip(reply, "sssssso") < 0 || sd_bus_message_read(reply, "u", &job) < 0
            || sd_bus_message_skip(reply, "so") < 0 || sd_bus_message_exit_container(reply) < 0) {
            return true;
        }
    }
    return job != 0;
}

static int on_cluster_units(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;

    if (unanswered(op, reply)) {
        return 1;
    }
    if (sd_bus_message_is_method_error(reply, NULL) || any_job(reply)) {
        (void)systemd_dropin_remove(op->unit);
        op->cluster_stops = true;
    }
    op->step = STEP_PREPARE;
    op_step(op);
    return 1;
}

static void ask_cluster_units(systemd_op_t *op)
{
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "ListUnitsByNames");

    if (call != NULL) {
        (void)sd_bus_message_append(call, "as", 2, "pacemaker.service", "pacemaker_remote.service");
    }
    op_call(op, call, on_cluster_units);
}

/* ---- before the job ---- */

/* NeedDaemonReload alone is not enough: systemd 252 misses a new drop-in folder of a unit in its memory. */
static bool needs_reload(const systemd_op_t *op, const unit_t *unit)
{
    if (op->kind == KIND_STOP) {
        return op->cluster_stops && (unit->stale || unit->has_dropin);
    }
    return unit->stale || (op->kind == KIND_START && !unit->has_dropin);
}

/* The drop-in may be unwritable, or overridden by one of the administrator's. The unit runs even so. */
static void warn_of_settings(const systemd_op_t *op, const unit_t *unit)
{
    if (op->kind != KIND_START || strcmp(unit->load, "loaded") != 0) {
        return;
    }
    if (unit->restart[0] != '\0' && strcmp(unit->restart, "no") != 0) {
        log_warn("%s keeps Restart=%s, so the cluster may miss its failures: see 'systemctl cat %s'",
                 op->unit, unit->restart, op->unit);
    }
    if (!unit->before_cluster) {
        log_warn("%s lacks Before=pacemaker.service, so a shutdown of the host may stop it before the "
                 "cluster does: see 'systemctl cat %s'", op->unit, op->unit);
    }
}

static void prepare(systemd_op_t *op, const unit_t *unit)
{
    op->doubtful = strcmp(unit->state, "failed") == 0 && unit->down > unit->up
                   && unit->down - unit->up < STEADY_MAX_MS * 1000;
    if (!needs_reload(op, unit) || op->reloaded) {
        warn_of_settings(op, unit);
        op->step = STEP_QUEUE;
        op_step(op);
        return;
    }
    /* one that is under way may have begun before our files were written: look once more after it */
    op->reloaded = reload_slot == NULL;
    reload_units();
    op->awaits_reload = reload_slot != NULL;
    if (!op->awaits_reload) {
        step_after(op, RETRY_MS);
    }
}

/* ---- the job ---- */

static bool unit_missing(const char *error)
{
    return strstr(error, "systemd1.InvalidName") != NULL || strstr(error, "systemd1.LoadFailed") != NULL
           || strstr(error, "systemd1.NoSuchUnit") != NULL;
}

/* systemd refuses the job. */
static void job_refused(systemd_op_t *op, const sd_bus_error *error)
{
    const char *words = error->message != NULL ? error->message : error->name;
    g_autofree char *own = g_strdup_printf("Unit %s not found", op->unit);

    if (!unit_missing(error->name)) {
        log_err("systemd %s of %s failed: %s", op->action, op->unit, words);
        svc_result_setf(&op->result, OCF_UNKNOWN_ERROR, EXEC_ERROR,
                        "Unable to invoke systemd DBus method: %s", words);
        op_end(op);
    } else if (op->kind == KIND_STOP) {
        op->step = STEP_WATCH;           /* has it stopped even so? */
        op_step(op);
    } else if (!g_str_has_prefix(words, own)) { /* one that it requires */
        svc_result_setf(&op->result, OCF_NOT_INSTALLED, EXEC_NOT_INSTALLED, "systemd cannot %s %s: %s",
                        op->action, op->agent, words);
        op_end(op);
    } else {
        svc_result_setf(&op->result, OCF_NOT_INSTALLED, EXEC_NOT_INSTALLED, "systemd unit %s not found",
                        op->agent);
        op_end(op);
    }
}

static int on_queued(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;

    if (unanswered(op, reply)) {
        return 1;
    }
    if (sd_bus_message_is_method_error(reply, NULL)) {
        job_refused(op, sd_bus_message_get_error(reply));
    } else {
        op->step = STEP_WATCH;
        op_step(op);
    }
    return 1;
}

static void queue_job(systemd_op_t *op)
{
    const char *method = op->kind == KIND_STOP ? "StopUnit"
                         : op->kind == KIND_RESTART ? "RestartUnit" : "StartUnit";
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, method);

    if (call != NULL) {
        (void)sd_bus_message_append(call, "ss", op->unit, "replace");
    }
    op_call(op, call, on_queued);
}

/* ---- is a service that was just started here to stay? ----
 *
 * systemd calls a simple service active as soon as it is forked. It counts as started when it still runs
 * after STEADY_MS and waits for something instead of being busy with its start, or after STEADY_MAX_MS. One
 * that failed soon after its last start has to last that long, so that a service that cannot run here fails
 * to start instead of being repaired for ever. */

/* Whether the process waits for something, instead of being busy, waiting for a processor, or about to become
 * the program: systemd's child has a name in brackets until then. */
static bool process_waits(uint32_t pid)
{
    char *path = g_strdup_printf("/proc/%u/stat", pid);
    char *text = NULL;
    const char *end = g_file_get_contents(path, &text, NULL, NULL) ? strrchr(text, ')') : NULL;
    bool waits = end != NULL && g_str_has_prefix(end, ") S") && strstr(text, " ((") == NULL;

    g_free(text);
    g_free(path);
    return waits;
}

static void started(systemd_op_t *op)
{
    svc_result_set(&op->result, OCF_OK, EXEC_DONE, NULL);
    op_end(op);
}

static int on_main_pid(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;
    uint32_t pid = 0;
    unsigned enough = op->timeout_ms == 0 ? STEADY_MAX_MS : MIN(STEADY_MAX_MS, op->timeout_ms / 10);
    int64_t up_ms = (g_get_monotonic_time() - op->active_since) / 1000;

    if (unanswered(op, reply)) {
        return 1;
    }
    if (sd_bus_message_read(reply, "v", "u", &pid) < 0 || pid == 0) {
        op->no_process = true;           /* never had one, or it ended after the last look at the unit */
        step_after(op, 0);
    } else if (up_ms >= enough || (up_ms >= STEADY_MS && !op->doubtful && process_waits(pid))) {
        started(op);
    } else {
        step_after(op, op->doubtful ? enough : STEADY_MS);
    }
    return 1;
}

/* ---- watching ---- */

/* The unit is down, and the cluster's no more. */
static void release(const systemd_op_t *op)
{
    if (systemd_dropin_remove(op->unit)) {
        reload_units();
    }
}

static void watch_start(systemd_op_t *op, const unit_t *unit)
{
    systemd_state_result(&op->result, unit->state);
    if (op->result.rc == OCF_NOT_RUNNING) {
        release(op);                    /* nobody may stop it: it may have been removed meanwhile */
        g_autofree char *why = systemd_unit_failure(unit);

        svc_result_set(&op->result, OCF_UNKNOWN_ERROR, EXEC_DONE, why);
        op_end(op);
        return;
    }
    if (op->active_since == 0) {
        op->active_since = g_get_monotonic_time();
    }
    if (g_str_has_suffix(op->unit, ".service") && !op->no_process) {
        ask_properties(op, "Get", SYSTEMD_SERVICE, "MainPID", on_main_pid);
    } else {
        started(op);
    }
}

static void stopped(systemd_op_t *op)
{
    release(op);
    op->result.rc = OCF_OK;
    op_end(op);
}

/* A main process that systemd failed to end is the service itself, which must not start elsewhere. It has
 * until the operation's time limit. Nothing says what any other process is for, so that is only logged. */
static int on_processes(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;
    const sd_bus_error *error = sd_bus_message_get_error(reply);
    unit_leftovers_t left = {0};

    if (unanswered(op, reply)) {
        return 1;
    }
    if (error != NULL && unit_missing(error->name)) {
        stopped(op);                     /* systemd forgets a unit only when it has no processes */
    } else if (error != NULL || systemd_unit_read_leftovers(reply, op->main_pid, &left) < 0) {
        log_warn("%s has stopped, but its processes could not be listed: %s", op->unit,
                 error != NULL ? error->name : "unusable reply");
        stopped(op);
    } else if (left.has_main) {
        op->main_survives = true;
        release(op);
        await_unit(op, LEFT_MS);
    } else {
        if (left.count > 0) {
            log_warn("%s has stopped, but %u of its processes remain, such as %u: see 'systemctl status %s'",
                     op->unit, left.count, (unsigned)left.first, op->unit);
        }
        stopped(op);
    }
    return 1;
}

static void ask_processes(systemd_op_t *op)
{
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "GetUnitProcesses");

    if (call != NULL) {
        (void)sd_bus_message_append(call, "s", op->unit);
    }
    op_call(op, call, on_processes);
}

/* The unit's Result does not count: "timeout" may be that of its start or of RuntimeMaxSec, and after that of
 * a stop SIGKILL has usually ended everything. */
static void watch_stop(systemd_op_t *op, const unit_t *unit)
{
    systemd_state_result(&op->result, unit->state);
    if (op->result.rc == OCF_OK) {       /* another job took the place of ours */
        op->step = STEP_QUEUE;
        await_unit(op, LOOK_MS);
    } else if (unit->has_cgroup) {
        ask_processes(op);
    } else {
        stopped(op);
    }
}

static int on_unit(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    systemd_op_t *op = data;
    unit_t unit = {0};
    g_autofree char *dropin = systemd_dropin_path(op->unit);
    int rc = sd_bus_message_is_method_error(reply, NULL) ? -EIO : systemd_unit_read(reply, dropin, &unit);

    if (unanswered(op, reply)) {
        return 1;
    }
    /* Once systemd has given up on the main process it names none, so it is noted before the stop. */
    if (rc >= 0 && op->kind == KIND_STOP && op->step == STEP_PREPARE) {
        op->main_pid = strcmp(unit.kill_mode, "none") == 0 ? 0 : unit.main_pid;
    }
    if (rc < 0) {
        no_such_object(op);
    } else if (op->step == STEP_PREPARE) {
        prepare(op, &unit);
    } else if (unit.job_id != 0 || strcmp(unit.state, "activating") == 0
               || strcmp(unit.state, "deactivating") == 0) {
        g_free(op->job);
        op->job = g_strdup(unit.job);
        if (op->kind == KIND_STOP && strcmp(unit.state, "active") == 0 && op->waiting) {
            op->step = STEP_ORDER;       /* the cluster began to stop in the same moment? */
        }
        op->waiting = strcmp(unit.state, "active") == 0;
        await_unit(op, op->step == STEP_ORDER ? 0 : LOOK_MS);
    } else if (op->kind == KIND_STOP) {
        watch_stop(op, &unit);
    } else {
        watch_start(op, &unit);
    }
    return 1;
}

/* Do what is due; called again when it did not get through. */
static void op_step(systemd_op_t *op)
{
    if (systemd_bus() == NULL) {
        step_after(op, RETRY_MS);
        return;
    }
    systemd_bus_attach(g_main_context_get_thread_default(), on_news);
    if (op->kind == KIND_STATUS) {
        ask_properties(op, "Get", SYSTEMD_UNIT, "ActiveState", on_state);
    } else if (op->step == STEP_ORDER) {
        ask_cluster_units(op);
    } else if (op->step == STEP_QUEUE) {
        queue_job(op);
    } else {
        ask_properties(op, "GetAll", "", NULL, on_unit);       /* of all interfaces */
    }
}

/* ---- from outside ---- */

static void op_begin(systemd_op_t *op)
{
    if (op->kind == KIND_UNKNOWN) {
        svc_result_setf(&op->result, OCF_UNIMPLEMENTED, EXEC_ERROR,
                        "Action %s not implemented for systemd resources", op->action);
        op_end(op);
        return;
    }
    if (sd_booted() == 0 && systemd_bus() == NULL) {
        op_fail(op, OCF_UNKNOWN_ERROR, EXEC_ERROR, "No DBus connection");
        return;
    }
    if (op->kind == KIND_START) {
        systemd_dropin_write(op->unit, op->agent);
    }
    op->step = op->kind == KIND_STOP ? STEP_ORDER : STEP_PREPARE;
    op_step(op);
}

systemd_op_t *systemd_start(const svc_request_t *request, systemd_done_fn done, void *arg)
{
    systemd_op_t *op = op_new(request, done, arg);

    op_begin(op);
    return op;
}

void systemd_abandon(systemd_op_t *op)
{
    op_free(op);
}

/* In a main context of its own, so that nothing else of the process runs meanwhile. For processes that have
 * no operations in their main loop. */
void systemd_run(const svc_request_t *request, svc_result_t *result)
{
    GMainContext *context = g_main_context_new();

    g_main_context_push_thread_default(context);
    systemd_op_t *op = op_new(request, NULL, NULL);
    op_begin(op);
    while (!op->finished) {
        g_main_context_iteration(context, TRUE);
    }
    *result = op->result;
    op->result = (svc_result_t){0};
    op_free(op);
    reload_slot = sd_bus_slot_unref(reload_slot);
    systemd_bus_close();
    g_main_context_pop_thread_default(context);
    g_main_context_unref(context);
}
