/* One action of a systemd unit (executor.md §8).
 *
 * An operation asks for a job and then looks at the unit until that says how it went: at the signal that the
 * job has ended, when systemd or the bus has come back, and now and then in case that a signal is lost. So it
 * does not matter what was lost when systemd or the bus starts anew in the middle. A call that did not reach
 * systemd is made again; only the operation's own time limit ends that. */
#include "config.h"
#include "lib/services/systemd.h"

#include <string.h>
#include <strings.h>
#include <systemd/sd-daemon.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/shell_words.h"
#include "lib/services/systemd_bus.h"
#include "lib/services/systemd_dropin.h"
#include "lib/services/systemd_order.h"
#include "lib/services/systemd_pace.h"
#include "lib/services/systemd_survey.h"

#define RETRY_MS   200u               /* until a call that did not reach systemd is made again */
#define LOOK_MS    2000u              /* between two looks at a unit without any signal */
#define LEFT_MS    100u               /* between two looks at processes that outlive their unit */
#define ANSWER_MS  25000u             /* for the looks after the time limit; the default of D-Bus */

typedef enum {
    KIND_STATUS, KIND_START, KIND_STOP, KIND_RESTART, KIND_UNKNOWN,
    KIND_AGENT,                       /* see systemd_watch_agent() */
} op_kind_t;

typedef enum {
    STEP_DROPIN,                      /* a start: write the drop-in that fits the unit's order */
    STEP_PREPARE,                     /* read what has to be known before the job */
    STEP_QUEUE,                       /* ask for the job */
    STEP_WATCH,                       /* look until the unit has come to rest */
} op_step_t;

typedef enum {
    RELOAD_NONE,
    RELOAD_WANTED,                    /* before the next step */
    RELOAD_SENT,                      /* the one under way serves this operation */
} op_reload_t;

typedef void (*op_units_fn)(systemd_op_t *op, const GPtrArray *units);

struct systemd_op {
    char *agent, *action, *unit;
    char *transition_key;             /* see svc_request_t */
    char own_job[UNIT_WORD_MAX];      /* path of the one that it has asked for */
    char job_result[UNIT_WORD_MAX];   /* of that one, when it has ended */
    char job[UNIT_WORD_MAX];          /* path of the one to wait for */
    op_kind_t kind;
    op_step_t step;
    unsigned timeout_ms;
    op_reload_t reload;
    bool reloaded;
    bool shares_reload;               /* systemd knew the files when the operation began */
    bool keeps_dropin;                /* a stop without a reload: systemd still has the drop-in in memory */
    bool follows_job;                 /* see svc_request_t */
    bool checks_readiness;            /* the same */
    bool is_probe;                    /* no later monitor would report how the unit has come to rest */
    bool must_settle;                 /* a start: whatever the unit promises */
    bool is_server;                   /* see systemd_unit_is_server() */
    bool is_contained;                /* a stop: it concerns nothing outside the unit's control group */
    bool begun;                       /* its job is running, and no longer waits for others */
    bool ignores_order;               /* a stop: systemd would run it only after the cluster's own */
    bool ordered;                     /* a start: its drop-in has Before= */
    uint32_t main_pid;                /* a stop: the main process that it is to end, or 0 */
    bool main_survives;               /* that was still there after the unit had stopped */
    bool unreached;                   /* systemd did not answer when it was asked last */
    int64_t queued;                   /* monotonic, us: when systemd answered the request for the job */
    int64_t settled;                  /* monotonic, us: see settling_ms(); 0 = not known yet */
    int64_t due;                      /* monotonic, us: the time limit */
    bool overdue;                     /* that has passed */
    bool last_look;                   /* the next look decides */
    sd_bus_slot *slot;                /* the request for the job, while in flight */
    survey_t *survey;                 /* the questions in flight */
    op_units_fn surveyed;             /* takes their answers */
    GSource *next, *limit;            /* the next try or look; end of the operation's time */
    bool finished;
    svc_result_t result;
    systemd_done_fn done;             /* NULL when pumped */
    void *arg;
};

static GList *ops;                    /* under way */
static sd_bus_slot *reload_slot;      /* a reload under way */
static bool has_resources;            /* an operation was started in the main loop */

static void op_step(systemd_op_t *op);
static bool reload_units(void);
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

static int64_t now_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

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

static void drop_calls(systemd_op_t *op)
{
    op->slot = sd_bus_slot_unref(op->slot);
    g_clear_pointer(&op->survey, systemd_survey_free);
}

static void op_free(systemd_op_t *op)
{
    ops = g_list_remove(ops, op);
    drop_calls(op);
    stop_timer(&op->next);
    stop_timer(&op->limit);
    svc_result_clear(&op->result);
    g_free(op->agent);
    g_free(op->action);
    g_free(op->unit);
    g_free(op->transition_key);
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
    if (op->kind != KIND_STATUS && !op->is_server) {
        systemd_files_may_have_changed();
    }
    if (op->keeps_dropin) {
        (void)reload_units();
    }
    drop_calls(op);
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
    op->transition_key = g_strdup(request->transition_key);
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
        drop_calls(op);                  /* its answer may be from before the pause */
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

static void on_news(const char *job, const char *result)
{
    if (job == NULL) {
        reload_slot = sd_bus_slot_unref(reload_slot);
    }
    for (GList *item = ops; item != NULL; item = item->next) {
        systemd_op_t *op = item->data;
        bool concerned = job == NULL || (op->step == STEP_WATCH && strcmp(op->job, job) == 0);

        if (job != NULL && strcmp(op->own_job, job) == 0) {
            g_strlcpy(op->job_result, result, sizeof(op->job_result));
        }
        if (concerned && !op->finished) {
            drop_calls(op);
            step_after(op, 0);
        }
    }
}

static void ask_again(systemd_op_t *op)
{
    log_info("%s of %s: systemd does not answer now, asking again", op->action, op->unit);
    step_after(op, RETRY_MS);
}

static void on_surveyed(const GPtrArray *units, void *arg)
{
    systemd_op_t *op = arg;

    op->unreached = units == NULL;
    if (op->unreached) {
        ask_again(op);
    } else {
        op->surveyed(op, units);
    }
}

/* If the survey does not get through, the step is made again. */
static void survey_units(systemd_op_t *op, const char *const *names, const survey_plan_t *plan,
                         op_units_fn surveyed)
{
    drop_calls(op);
    op->surveyed = surveyed;
    op->survey = systemd_survey(names, plan, on_surveyed, op);
    if (op->survey == NULL) {
        step_after(op, RETRY_MS);
    }
}

/* The operation's own unit is the first in the answer. */
static void survey_unit(systemd_op_t *op, const survey_plan_t *plan, op_units_fn surveyed)
{
    survey_units(op, (const char *const[]){op->unit, NULL}, plan, surveyed);
}

static void go_to(systemd_op_t *op, op_step_t step)
{
    op->step = step;
    op_step(op);
}

/* ---- status ---- */

void systemd_state_result(svc_result_t *result, const char *state)
{
    if (systemd_state_is_running(state)) {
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

static const survey_plan_t state_plan = {.questions = {ASK_STATE}};
/* The job comes first: if there is none, the state is from after its end. */
static const survey_plan_t watch_plan = {.questions = {ASK_JOB, ASK_STATE}};

static void warn_of_cycle(const systemd_op_t *op)
{
    log_warn("Omitting Before=pacemaker.service for %s, because it is ordered after the cluster: a shutdown "
             "of the host will stop it before the resources that depend on it", op->unit);
}

/* A unit with a job may have lost its order to systemd_order_release(), and must not get it back. */
static void on_present_order(systemd_op_t *op, const GPtrArray *units)
{
    bool changed = false;

    if (systemd_order_closes_cycle(units)) {
        changed = systemd_dropin_remove_order(op->unit);
        if (changed) {
            warn_of_cycle(op);
        }
    } else if (systemd_dropin_lacks_order(op->unit) && !systemd_unit_has_job(units->pdata[0])) {
        log_notice("Ordering %s before the cluster again", op->unit);
        changed = systemd_dropin_write(op->unit, op->agent, true);
    }
    if (changed) {
        (void)reload_units();
    }
    op_end(op);
}

/* While a unit runs, it can be edited, and the units before it start and stop. Only with a suffix does an
 * order after the cluster work on upstream, so most monitors are spared the questions. */
static void on_state(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];

    if (unit->state[0] == '\0') {
        no_such_object(op);
        return;
    }
    if (op->follows_job && systemd_unit_has_job(unit)) {
        step_after(op, LOOK_MS);
        return;
    }
    systemd_state_result(&op->result, unit->state);
    if (op->is_probe && op->result.status == EXEC_PENDING) {
        await_unit(op, LOOK_MS);
        return;
    }
    bool may_differ = systemd_unit_suffix(op->agent) != NULL || systemd_dropin_lacks_order(op->unit);

    if (op->result.rc == OCF_OK && may_differ) {
        survey_unit(op, &systemd_earlier_units, on_present_order);
    } else {
        op_end(op);
    }
}

/* ---- the files on disk count (systemd_pace.h) ---- */

static int on_reloaded(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    const sd_bus_error *error = sd_bus_message_get_error(reply);
    /* LimitsExceeded is also how systemd refuses a reload beyond its ReloadLimitBurst. */
    bool lost = systemd_unreached(error) && !sd_bus_error_has_name(error, SD_BUS_ERROR_LIMITS_EXCEEDED);

    if (error != NULL && !lost) {
        log_warn("systemd refuses to reload, so it may use outdated unit files: %s",
                 error->message != NULL ? error->message : error->name);
    }
    reload_slot = sd_bus_slot_unref(reload_slot);
    for (GList *item = ops; item != NULL; item = item->next) {
        systemd_op_t *op = item->data;

        if (op->finished || op->reload == RELOAD_NONE) {
            continue;
        }
        if (op->reload == RELOAD_SENT && !lost) {
            op->reload = RELOAD_NONE;
            op->reloaded = true;
            op->keeps_dropin = false;
            systemd_files_reload_ends(error == NULL ? op->transition_key : NULL, now_ms());
        }
        op->unreached = lost;
        step_after(op, lost ? RETRY_MS : 0);
    }
    return 1;
}

/* One reload serves all operations that want one when it is sent. The others get the next one, because this
 * one may have missed their files. Returns whether one is under way. */
static bool reload_units(void)
{
    if (reload_slot != NULL) {
        return true;
    }
    for (GList *item = ops; item != NULL; item = item->next) {
        systemd_op_t *op = item->data;

        if (op->reload == RELOAD_WANTED) {
            op->reload = RELOAD_SENT;
        }
    }
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "Reload");

    systemd_files_reload_begins();
    return systemd_send(call, &reload_slot, on_reloaded, NULL);
}

/* ---- the drop-in closes no cycle and holds up no job ---- */

static const survey_plan_t dropin_plan = {.questions = {ASK_DROP_INS, ASK_BEFORE}};

/* systemd forgets a unit that is down and that no other one names, and then reads its files afresh. */
static void on_dropins(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];

    if (systemd_dropin_is_among(unit->drop_ins) && systemd_order_names_cluster(unit)) {
        go_to(op, STEP_PREPARE);
    } else {
        op->reload = RELOAD_WANTED;
        go_to(op, STEP_DROPIN);
    }
}

/* The step is repeated after the reload, which may have changed the order. */
static void on_earlier_units(systemd_op_t *op, const GPtrArray *units)
{
    bool ordered = !systemd_order_closes_cycle(units);

    if (!op->reloaded || ordered != op->ordered) {
        op->ordered = ordered;
        (void)systemd_dropin_write(op->unit, op->agent, ordered);
        if (ordered && !op->reloaded && op->shares_reload) {
            survey_unit(op, &dropin_plan, on_dropins);
        } else {
            op->reload = RELOAD_WANTED;
            go_to(op, STEP_DROPIN);
        }
        return;
    }
    if (!ordered) {
        warn_of_cycle(op);
    }
    go_to(op, STEP_PREPARE);
}

static const survey_plan_t job_plan = {.questions = {ASK_JOB}};

/* An order can outlast the drop-ins: a socket has one by default, and systemd may refuse to reload. */
static void on_later_units(systemd_op_t *op, const GPtrArray *units)
{
    bool is_waiting_stop = op->kind == KIND_STOP && !op->begun && !op->ignores_order;

    if (systemd_order_release(units)) {
        op->reload = RELOAD_WANTED;
        op_step(op);
    } else if (is_waiting_stop && systemd_order_awaits_only_cluster(units)) {
        log_notice("Stopping %s out of systemd's order, which has it wait for the cluster", op->unit);
        op->ignores_order = true;
        go_to(op, STEP_QUEUE);
    } else {
        await_unit(op, LOOK_MS);
    }
}

static void on_callers(systemd_op_t *op, const GPtrArray *units)
{
    g_auto(GStrv) awaited = systemd_order_awaited(units);

    if (awaited[0] != NULL) {
        survey_units(op, (const char *const *)awaited, &systemd_later_units, on_later_units);
    } else {
        await_unit(op, LOOK_MS);
    }
}

/* While the cluster stops, find the jobs that the operation waits for: its own, or those of a systemctl that
 * the agent or the unit's command runs. Agents are processes of the cluster's unit. */
static void on_cluster_jobs(systemd_op_t *op, const GPtrArray *units)
{
    static const survey_plan_t callers_plan = {.questions = {ASK_PROCESSES}};
    bool cluster_has_job = false;

    for (guint i = 0; i < units->len; i++) {
        cluster_has_job = cluster_has_job || systemd_unit_has_job(units->pdata[i]);
    }
    if (!cluster_has_job) {
        await_unit(op, LOOK_MS);
    } else if (op->keeps_dropin) {       /* its Before= holds up the job */
        op->reload = RELOAD_WANTED;
        op_step(op);
    } else if (op->kind == KIND_AGENT) {
        survey_units(op, systemd_cluster_units, &callers_plan, on_callers);
    } else if (op->begun) {
        survey_unit(op, &callers_plan, on_callers);
    } else {
        survey_unit(op, &systemd_later_units, on_later_units);
    }
}

/* ---- before the job ---- */

static const survey_plan_t settings_plan = {.questions = {ASK_LOAD, ASK_RESTART, ASK_BEFORE}};

/* The drop-in may be unwritable, or overridden by one of the administrator's. The unit runs even so. */
static void warn_of_settings(const unit_t *unit, bool lacks_order)
{
    g_autofree char *word = shell_word(unit->name);

    if (unit->restart[0] != '\0' && strcmp(unit->restart, "no") != 0) {
        log_warn("%s keeps Restart=%s, so the cluster may miss its failures: see 'systemctl cat %s'",
                 unit->name, unit->restart, word);
    }
    if (lacks_order) {
        log_warn("%s lacks Before=pacemaker.service, so a shutdown of the host may stop it before the "
                 "cluster does: see 'systemctl cat %s'", unit->name, word);
    }
}

static void on_settings(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];

    if (unit->load[0] == '\0') {
        no_such_object(op);
        return;
    }
    if (op->kind == KIND_START && strcmp(unit->load, "loaded") == 0) {
        warn_of_settings(unit, op->ordered && !systemd_order_names_cluster(unit));
    }
    go_to(op, STEP_QUEUE);
}

static void on_companions(systemd_op_t *op, const GPtrArray *units)
{
    op->is_contained = !systemd_survey_found_busy(units);
    go_to(op, STEP_QUEUE);
}

static void on_needed_units(systemd_op_t *op, const GPtrArray *units)
{
    if (systemd_any_stops_when_unneeded(units)) {
        go_to(op, STEP_QUEUE);
    } else {
        survey_unit(op, &systemd_companions_plan, on_companions);
    }
}

/* Once systemd has given up on the main process it names none, so it is noted before the stop. */
static void on_main_process(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];
    g_auto(GStrv) needed = systemd_needed_units(unit);

    op->main_pid = strcmp(unit->kill_mode, "none") == 0 ? 0 : unit->main_pid;
    op->is_server = systemd_unit_is_server(unit);
    if (!systemd_holds_its_server(unit)) {
        go_to(op, STEP_QUEUE);
    } else if (needed[0] == NULL) {
        survey_unit(op, &systemd_companions_plan, on_companions);
    } else {
        survey_units(op, (const char *const *)needed, &systemd_needed_plan, on_needed_units);
    }
}

/* ---- the job ---- */

/* systemd refuses the job. */
static void job_refused(systemd_op_t *op, const sd_bus_error *error)
{
    const char *words = error->message != NULL ? error->message : error->name;
    g_autofree char *own = g_strdup_printf("Unit %s not found", op->unit);

    if (!systemd_unit_missing(error->name)) {
        log_err("systemd %s of %s failed: %s", op->action, op->unit, words);
        svc_result_setf(&op->result, OCF_UNKNOWN_ERROR, EXEC_ERROR,
                        "Unable to invoke systemd DBus method: %s", words);
        op_end(op);
    } else if (op->kind == KIND_STOP) {
        go_to(op, STEP_WATCH);           /* has it stopped even so? */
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
    const sd_bus_error *error = sd_bus_message_get_error(reply);
    const char *job = "";

    op->queued = g_get_monotonic_time();
    op->settled = 0;
    op->unreached = systemd_unreached(error);
    if (op->unreached) {
        ask_again(op);
    } else if (error != NULL) {
        job_refused(op, error);
    } else {
        (void)sd_bus_message_read(reply, "o", &job);
        g_strlcpy(op->own_job, job, sizeof(op->own_job));
        g_strlcpy(op->job, job, sizeof(op->job));
        if (op->kind != KIND_STOP) {
            systemd_note_start(op->unit, now_ms());
        }
        go_to(op, STEP_WATCH);
    }
    return 1;
}

static void queue_job(systemd_op_t *op)
{
    const char *method = op->kind == KIND_STOP ? "StopUnit"
                         : op->kind == KIND_RESTART ? "RestartUnit" : "StartUnit";
    unsigned delay_ms =
        op->kind == KIND_STOP ? 0 : systemd_start_delay_ms(op->unit, now_ms(), op->timeout_ms);

    if (delay_ms > 0) {
        log_info("Delaying the %s of %s by %u ms, because it has just been started", op->action, op->unit,
                 delay_ms);
        step_after(op, delay_ms);
        return;
    }
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, method);

    if (call != NULL) {
        (void)sd_bus_message_append(call, "ss", op->unit,
                                    op->ignores_order ? "ignore-dependencies" : "replace");
    }
    if (!systemd_send(call, &op->slot, on_queued, op)) {
        step_after(op, RETRY_MS);
    }
}

/* ---- time to settle (systemd_pace.h) ---- */

/* What is left of that time. The first call marks the end of the job. After a pause the wait may outlast the
 * time limit, but it ends well before on_time_limit() gives up. */
static unsigned settling_ms(systemd_op_t *op)
{
    int64_t now = g_get_monotonic_time();

    if (op->settled == 0) {
        op->settled = op->queued + systemd_settled_ms((now - op->queued) / 1000, op->timeout_ms) * 1000;
    }
    bool out_of_time = op->overdue && (now - op->due) / 1000 > ANSWER_MS / 2;

    if (out_of_time || now >= op->settled) {
        return 0;
    }
    return (unsigned)((op->settled - now + 999) / 1000);
}

/* ---- after the job of a start ---- */

static const survey_plan_t failure_plan = {.questions = {ASK_STATE, ASK_RESULT, ASK_MAIN_STATUS}};

static void on_failure(systemd_op_t *op, const GPtrArray *units)
{
    g_autofree char *why = systemd_unit_failure(units->pdata[0], op->job_result);

    if (systemd_dropin_remove(op->unit)) { /* nobody may stop it: it may have been removed meanwhile */
        (void)reload_units();
    }
    op_fail(op, OCF_UNKNOWN_ERROR, EXEC_DONE, why);
}

/* The start may have activated units through which this one is ordered after the cluster. */
static void on_readiness(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];
    bool ends_with_job = !op->must_settle && (op->checks_readiness || systemd_promises_readiness(unit));

    op->is_server = systemd_unit_is_server(unit);
    if (ends_with_job) {
        survey_unit(op, &systemd_earlier_units, on_present_order);
    } else {
        step_after(op, settling_ms(op));
    }
}

static void watch_start(systemd_op_t *op)
{
    if (op->result.rc != OCF_OK) {
        survey_unit(op, &failure_plan, on_failure);
    } else if (settling_ms(op) > 0) {
        survey_unit(op, &systemd_readiness_plan, on_readiness);
    } else {
        survey_unit(op, &systemd_earlier_units, on_present_order);
    }
}

/* ---- after the job of a stop ---- */

static const survey_plan_t leftovers_plan = {.questions = {ASK_PROCESSES, ASK_DROP_INS}};

static void warn_of_leftovers(const unit_t *unit)
{
    if (unit->processes_unknown) {
        log_warn("%s has stopped, but its processes could not be listed", unit->name);
    } else if (unit->processes->len > 0) {
        g_autofree char *word = shell_word(unit->name);

        log_warn("%s has stopped, but %u of its processes remain, such as %u: see 'systemctl status %s'",
                 unit->name, unit->processes->len, g_array_index(unit->processes, uint32_t, 0), word);
    }
}

/* A main process that systemd failed to end is the service itself, which must not start elsewhere. It has
 * until the operation's time limit. Nothing says what any other process is for, so that has only the time to
 * settle, and is then logged. */
static void on_leftovers(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];
    bool is_gone = op->is_contained && unit->processes->len == 0 && !unit->processes_unknown;
    unsigned left_ms = is_gone ? 0 : settling_ms(op);

    op->keeps_dropin = op->keeps_dropin && systemd_dropin_is_among(unit->drop_ins);
    op->main_survives = op->main_pid != 0 && systemd_unit_has_process(unit, op->main_pid);
    if (op->main_survives) {
        await_unit(op, LEFT_MS);
    } else if (left_ms > 0) {
        step_after(op, op->is_contained ? MIN(left_ms, LEFT_MS) : left_ms);
    } else {
        warn_of_leftovers(unit);
        op->result.rc = OCF_OK;
        op_end(op);
    }
}

/* The unit's Result does not count: "timeout" may be that of its start or of RuntimeMaxSec, and after that of
 * a stop SIGKILL has usually ended everything. */
static void watch_stop(systemd_op_t *op)
{
    if (op->result.rc == OCF_OK) {       /* another job took the place of ours */
        op->step = STEP_QUEUE;
        op->is_contained = false;
        await_unit(op, LOOK_MS);
    } else {
        survey_unit(op, &leftovers_plan, on_leftovers);
    }
}

/* ---- watching ---- */

/* A job counts only until the unit is as the operation wants it, since upstream looks at the state alone. The
 * job of a unit that was so already may still wait for other units. And a unit that has started may have its
 * next job, such as the stop by a shutdown of the host. */
static bool awaits_job(const systemd_op_t *op, const unit_t *unit)
{
    bool is_own = strcmp(unit->job, op->own_job) == 0, is_active = op->result.rc == OCF_OK;
    bool started = op->kind == KIND_START && is_active;
    bool restarted = op->kind == KIND_RESTART && is_active && !is_own;
    bool stopped = op->kind == KIND_STOP && systemd_unit_is_down(unit) && is_own;

    return systemd_unit_has_job(unit) && !started && !restarted && !stopped;
}

static void on_unit(systemd_op_t *op, const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];

    op->begun = strcmp(unit->state, op->kind == KIND_STOP ? "deactivating" : "activating") == 0;
    g_strlcpy(op->job, unit->job, sizeof(op->job));
    systemd_state_result(&op->result, unit->state);
    if (unit->state[0] == '\0') {
        no_such_object(op);
    } else if (awaits_job(op, unit)) {
        survey_units(op, systemd_cluster_units, &job_plan, on_cluster_jobs);
    } else if (op->result.status == EXEC_PENDING) {
        await_unit(op, LOOK_MS);
    } else if (op->kind == KIND_STOP) {
        watch_stop(op);
    } else {
        watch_start(op);
    }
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
        survey_unit(op, op->follows_job ? &watch_plan : &state_plan, on_state);
    } else if (op->reload != RELOAD_NONE) {
        if (!reload_units()) {
            step_after(op, RETRY_MS);
        }
    } else if (op->kind == KIND_AGENT) {
        survey_units(op, systemd_cluster_units, &job_plan, on_cluster_jobs);
    } else if (op->step == STEP_DROPIN) {
        survey_unit(op, &systemd_earlier_units, on_earlier_units);
    } else if (op->step == STEP_PREPARE && op->kind == KIND_STOP) {
        survey_unit(op, &systemd_main_process_plan, on_main_process);
    } else if (op->step == STEP_PREPARE) {
        survey_unit(op, &settings_plan, on_settings);
    } else if (op->step == STEP_QUEUE) {
        queue_job(op);
    } else {
        survey_unit(op, &watch_plan, on_unit);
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
    op->shares_reload = systemd_files_are_known(op->transition_key, now_ms());
    if (op->kind == KIND_STOP) {
        (void)systemd_dropin_remove(op->unit);
        op->keeps_dropin = op->shares_reload;
    }
    if ((op->kind == KIND_STOP && !op->shares_reload) || op->kind == KIND_RESTART) {
        op->reload = RELOAD_WANTED;
    }
    go_to(op, op->kind == KIND_START ? STEP_DROPIN : STEP_PREPARE);
}

systemd_op_t *systemd_start(const svc_request_t *request, systemd_done_fn done, void *arg)
{
    systemd_op_t *op = op_new(request, done, arg);

    op->follows_job = request->follows_job;
    op->is_probe = op->kind == KIND_STATUS && request->interval_ms == 0;
    op->checks_readiness = request->checks_readiness;
    op->must_settle = request->has_failed;
    has_resources = true;
    op_begin(op);
    return op;
}

systemd_op_t *systemd_watch_agent(const svc_request_t *request)
{
    if (!has_resources || sd_booted() <= 0) {
        return NULL;
    }
    const svc_request_t unlimited = {.agent = request->agent, .action = request->action};
    systemd_op_t *op = op_new(&unlimited, NULL, NULL);

    op->kind = KIND_AGENT;
    step_after(op, LOOK_MS);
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
    op->must_settle = true;              /* no monitor follows */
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
