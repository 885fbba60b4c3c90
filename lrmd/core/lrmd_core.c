/* The executor's core: queues, repetition, cancellation, notifications. */
#include "config.h"
#include "lrmd/core/lrmd_core.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/config/op_result.h"
#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/common/xml/xml_substitutes.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/transition_key.h"
#include "lib/services/agents.h"
#include "lrmd/core/checks.h"
#include "lrmd/core/hint.h"

#define OPT_ORIG_ONLY      2u
#define OPT_DROP_RECURRING 3u
#define OPT_CHANGES_ONLY   4u
#define POLL_DELAY_MAX_MS  2000      /* between two looks at what is starting */
#define FORGOTTEN_PROBE_MS 20000     /* its least timeout, which is the default of any operation */

struct lrmd_core {
    const lrmd_core_ops_t *ops;
    void *arg;
    GHashTable *resources;           /* id -> lrmd_rsc_t */
    GHashTable *waiting;             /* ids of the resources that may have something in their queue */
    GHashTable *active;              /* ids of the resources that are not known to be stopped */
    GList *deleted;                  /* lrmd_rsc_t of which something still executes */
    value_store_t *values;
    checks_t *checks;
};

/* ---- small helpers ---- */

static long long now_ms(const lrmd_core_t *core)
{
    return core->ops->now_ms(core->arg);
}

static bool is_recurring(const lrmd_op_t *op)
{
    return op->interval_ms > 0;
}

static bool op_is_probe(const lrmd_op_t *op)
{
    return is_probe(task_named_in_any_case(op->action), op->interval_ms);
}

static void set_result(lrmd_op_t *op, int rc, int status, const char *reason)
{
    svc_result_clear(&op->result);
    svc_result_set(&op->result, rc, status, reason);
}

/* What an agent says for people is on stderr, if it says it there. */
static const char *output_of(const svc_result_t *result)
{
    return result->err != NULL ? result->err : result->out;
}

static void op_free(lrmd_op_t *op)
{
    search_free(op->search);
    g_hash_table_unref(op->params);
    free(op->client_id);
    free(op->user_data);
    free(op->action);
    free(op->private_names);
    svc_result_clear(&op->result);
    free(op);
}

static void disarm(lrmd_op_t *op)
{
    lrmd_core_t *core = op->rsc->core;

    op->delayed = false;
    core->ops->disarm(core->arg, op);
}

/* ---- notifications ---- */

static bool is_news(const lrmd_op_t *op, const svc_result_t *result)
{
    return (op->options & OPT_CHANGES_ONLY) == 0 || !op->notified || op->notified_rc != result->rc
           || op->notified_status != result->status;
}

bool lrmd_op_reports_failure(const lrmd_op_t *op, const svc_result_t *result)
{
    int expected = transition_key_target_rc(op->user_data, op_is_probe(op) ? OCF_NOT_RUNNING : OCF_OK);
    const struct op_result meant = {op_is_probe(op), result->status, result->rc, expected};
    bool warns = rc_is_degraded(result->rc) && !op_is_probe(op); /* the status lists it among the failures */

    return is_news(op, result) && (result_is_unwanted(meant) || warns);
}

/* Upstream gives no duration for a later run of a recurring operation. One that has failed gets it here,
 * so that the status shows for how long it had hung. */
static long long exec_ms_of(const lrmd_op_t *op)
{
    int rc = rc_undegraded(op->result.rc);

    if (op->ended_ms == 0) {
        return 0;
    }
    if (op->started_ms != 0) {
        return op->ended_ms - op->started_ms;
    }
    bool has_failed = op->result.status != EXEC_CANCELLED && rc != OCF_OK && rc != OCF_RUNNING_PROMOTED;

    return has_failed && !op->rsc->fencing ? MAX(1, op->ended_ms - op->first_start_ms) : 0;
}

static xmlNode *result_message(const lrmd_op_t *op)
{
    xmlNode *msg = xml_new("lrmd_notify");
    g_autofree char *words = output_escape(op->result.words);
    long long exec_ms = exec_ms_of(op);
    long long queue_ms = op->started_ms != 0 ? op->first_start_ms - op->queued_ms : 0;

    xml_set(msg, "lrmd_origin", "send_cmd_complete_notify");
    xml_set_int(msg, "lrmd_timeout", op->asked_timeout_ms);
    xml_set_int(msg, "lrmd_rsc_interval", op->interval_ms);
    xml_set_int(msg, "lrmd_rsc_start_delay", op->start_delay_ms);
    xml_set_int(msg, "lrmd_exec_rc", op->result.rc);
    xml_set_int(msg, "lrmd_exec_op_status", op->result.status);
    xml_set_int(msg, "lrmd_callid", op->call_id);
    xml_set_int(msg, "lrmd_rsc_deleted", op->rsc->deleted);
    xml_set_int(msg, "lrmd_run_time", op->run_time);
    xml_set_int(msg, "lrmd_rcchange_time", op->rcchange_time);
    xml_set_int(msg, "lrmd_exec_time", exec_ms);
    xml_set_int(msg, "lrmd_queue_time", queue_ms);
    xml_set(msg, "lrmd_op", "lrmd_rsc_exec");
    xml_set(msg, "lrmd_rsc_id", op->rsc->id);
    xml_set(msg, "lrmd_rsc_action", op->action);
    xml_set(msg, "lrmd_rsc_userdata_str", op->user_data);
    xml_set_substituted(msg, "lrmd_rsc_exit_reason", op->result.reason);
    xml_set_substituted(msg, "lrmd_rsc_output", output_of(&op->result));
    xml_set(msg, "lrmd_rsc_words", words);
    rsc_params_to_xml(msg, op->params);
    return msg;
}

static void notify(lrmd_op_t *op)
{
    lrmd_core_t *core = op->rsc->core;
    XML_AUTO xmlNode *msg = NULL;

    if (!is_news(op, &op->result)) {
        log_debug("Result of %s of %s is unchanged: no notification", op->action, op->rsc->id);
        return;
    }
    /* crmsh's "history" looks for "finished - rsc:" and "executing - rsc:" */
    log_info("%s %s of %s (call %d, interval %ums): %s (%s%s%s) | %s - rsc:%s action:%s call_id:%d "
             "exit-code:%d",
             op->cancelled ? "Cancelled" : "Finished", op->action, op->rsc->id, op->call_id,
             op->interval_ms, ocf_exit_str(op->result.rc), exec_status_str(op->result.status),
             op->result.reason != NULL ? ": " : "", op->result.reason != NULL ? op->result.reason : "",
             op->cancelled ? "cancelled" : "finished", op->rsc->id, op->action, op->call_id,
             op->result.rc);
    op->notified = true;
    op->notified_rc = op->result.rc;
    op->notified_status = op->result.status;
    msg = result_message(op);
    core->ops->notify(core->arg, (op->options & OPT_ORIG_ONLY) != 0 ? op->client_id : NULL, msg);
}

/* ---- life of a resource ---- */

static void rsc_free(lrmd_rsc_t *rsc)
{
    free(rsc->id);
    free(rsc->standard);
    free(rsc->provider);
    free(rsc->type);
    free(rsc->asker);
    svc_result_clear(&rsc->probe);
    free(rsc);
}

/* The operation of the resource that executes now, NULL = none. */
static lrmd_op_t *executing_op(const lrmd_rsc_t *rsc)
{
    if (rsc->active != NULL && rsc->active->executing) {
        return rsc->active;
    }
    for (GList *item = rsc->recurring; item != NULL; item = item->next) {
        lrmd_op_t *op = item->data;

        if (op->executing) {
            return op;
        }
    }
    return NULL;
}

/* A resource that was unregistered and registered again is the same one to its agent: a probe beside the stop
 * that still executes would say that it does not run. */
static bool is_busy(const lrmd_rsc_t *rsc)
{
    for (GList *item = rsc->core->deleted; item != NULL; item = item->next) {
        const lrmd_rsc_t *earlier = item->data;

        if (strcmp(earlier->id, rsc->id) == 0 && executing_op(earlier) != NULL) {
            return true;
        }
    }
    return executing_op(rsc) != NULL;
}

/* Free a deleted resource once nothing of it executes. */
static void rsc_release(lrmd_rsc_t *rsc)
{
    if (rsc->deleted && rsc->active == NULL && rsc->recurring == NULL && g_queue_is_empty(&rsc->pending)) {
        rsc->core->deleted = g_list_remove(rsc->core->deleted, rsc);
        rsc_free(rsc);
    }
}

/* ---- execution ---- */

/* The result is NULL when the operation begins. A monitor that finds nothing, or cannot look, does not make
 * a resource active. Only a stop or a probe ends that, since a failed service may have left parts. */
static void note_activity(const lrmd_op_t *op, const svc_result_t *result)
{
    GHashTable *active = op->rsc->core->active;
    bool is_stop = g_str_equal(op->action, "stop");
    bool is_monitor = g_str_equal(op->action, "monitor");
    bool probes = is_probe(task_named(op->action), op->interval_ms);
    bool done = result != NULL && result->status == EXEC_DONE;
    bool absent = done && (result->rc == OCF_NOT_RUNNING || result->rc == OCF_NOT_INSTALLED);
    bool may_have_found = result != NULL && !absent && !result_says_cannot_run(result->status, result->rc);

    if (op->rsc->fencing || g_str_equal(op->action, "notify")) {
        return;
    }
    if ((is_stop && done && result->rc == OCF_OK) || ((is_stop || probes) && absent)) {
        g_hash_table_remove(active, op->rsc->id);
    } else if (!is_monitor || may_have_found) {
        g_hash_table_add(active, g_strdup(op->rsc->id));
    }
}

bool lrmd_core_has_active(const lrmd_core_t *core)
{
    return g_hash_table_size(core->active) > 0;
}

static void plan_calls(lrmd_op_t *op)
{
    const lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;

    op->call = (struct lrmd_call){
        {rsc->standard, rsc->provider, rsc->type}, op->action, op->params, op->timeout_ms};
    if (rsc->fencing) {
        return;
    }
    search_free(op->search);
    if (op->is_unasked) {
        op->search = search_begin_unasked(core->values, rsc->id, op->call, now_ms(core));
    } else {
        op->search = search_begin(core->values, rsc->id, op->call, op->interval_ms, now_ms(core));
    }
    op->call = search_call(op->search);
}

static void execute(lrmd_op_t *op)
{
    lrmd_core_t *core = op->rsc->core;

    /* what agents rely on */
    must_hold(op->rsc->fencing || executing_op(op->rsc) == NULL, "%s would run two operations at once",
              op->rsc->id);
    op->blocked = false;
    op->is_hinted = false;
    op->executing = true;
    if (op->started_ms == 0) {
        op->first_start_ms = now_ms(core);
    }
    if (op->interval_ms == 0 && strcmp(op->action, "monitor") != 0) {
        log_info("executing - rsc:%s action:%s call_id:%d", op->rsc->id, op->action, op->call_id);
    } else {
        log_debug("Executing %s of %s (call %d)", op->action, op->rsc->id, op->call_id);
    }
    note_activity(op, NULL);
    checks_op_begins(core->checks, op);
    plan_calls(op);
    core->ops->execute(core->arg, op);
}

/* Execute, or wait until what executes of the same resource has ended. Fence devices have their
 * queue only. */
static void execute_when_free(lrmd_op_t *op)
{
    if (!op->rsc->fencing && is_busy(op->rsc)) {
        log_debug("%s of %s waits for another operation of the resource", op->action, op->rsc->id);
        op->blocked = true;
    } else {
        execute(op);
    }
}

/* Something of the resource ended: let a waiting operation execute, the queue's first. */
static void execute_blocked(lrmd_rsc_t *rsc)
{
    if (is_busy(rsc)) {
        return;
    }
    if (rsc->active != NULL && rsc->active->blocked) {
        execute(rsc->active);
        return;
    }
    for (GList *item = rsc->recurring; item != NULL; item = item->next) {
        lrmd_op_t *op = item->data;

        if (op->blocked) {
            execute(op);
            return;
        }
    }
    lrmd_rsc_t *next = rsc->deleted ? g_hash_table_lookup(rsc->core->resources, rsc->id) : NULL;

    if (next != NULL) {
        execute_blocked(next);
    }
}

/* An operation leaves everything it is in and is freed. */
static void op_remove(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;

    disarm(op);
    g_queue_remove(&rsc->pending, op);
    rsc->recurring = g_list_remove(rsc->recurring, op);
    if (rsc->active == op) {
        rsc->active = NULL;
        rsc->core->ops->wake(rsc->core->arg);
    }
    if (rsc->core->ops->retire != NULL) {
        rsc->core->ops->retire(rsc->core->arg, op);
    }
    op_free(op);
}

/* The queue's share of one resource: start its first operation if nothing is active. */
static void run_queue(lrmd_rsc_t *rsc)
{
    lrmd_core_t *core = rsc->core;
    lrmd_op_t *op = g_queue_peek_head(&rsc->pending);

    if (rsc->active != NULL || op == NULL || op->delayed) {
        return;
    }
    g_queue_pop_head(&rsc->pending);
    rsc->active = op;
    if (!op->repeated) {
        op->started_ms = op->first_start_ms = now_ms(core);
        op->run_time = core->ops->epoch(core->arg);
        op->ended_ms = 0;
    }
    if (is_recurring(op) && g_list_find(rsc->recurring, op) == NULL) {
        rsc->recurring = g_list_append(rsc->recurring, op);
    }
    if (rsc->fencing && op_is_probe(op)) {
        svc_result_t known = {0};

        svc_result_set(&known, rsc->probe.rc, rsc->probe.status, rsc->probe.reason);
        op->executing = true;
        lrmd_core_ended(op, &known);
    } else {
        execute_when_free(op);
    }
}

static void enqueue(lrmd_op_t *op)
{
    g_queue_push_tail(&op->rsc->pending, op);
    if (!g_hash_table_contains(op->rsc->core->waiting, op->rsc->id)) {
        g_hash_table_add(op->rsc->core->waiting, g_strdup(op->rsc->id));
    }
}

void lrmd_core_run(lrmd_core_t *core)
{
    GList *ids = g_hash_table_get_keys(core->waiting);

    for (GList *item = ids; item != NULL; item = item->next) {
        lrmd_rsc_t *rsc = g_hash_table_lookup(core->resources, item->data);

        if (rsc == NULL || g_queue_is_empty(&rsc->pending)) {
            g_hash_table_remove(core->waiting, item->data);
        } else {
            run_queue(rsc);
        }
    }
    g_list_free(ids);
}

/* ---- the end of an execution ---- */

/* Put a start that has not come up yet back into the queue. false: out of time. */
static bool watch_completion(lrmd_op_t *op)
{
    lrmd_core_t *core = op->rsc->core;
    long long left = (long long)op->asked_timeout_ms - (now_ms(core) - op->first_start_ms);
    long long delay = op->asked_timeout_ms / 10;

    if (delay >= left && left > 20) {
        delay = left / 2;
    }
    if (delay > POLL_DELAY_MAX_MS) {
        delay = POLL_DELAY_MAX_MS;
    }
    if (delay >= left) {
        set_result(op, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                   "Investigate reason for timeout, and adjust configured operation timeout if necessary");
        return false;
    }
    op->repeated = true;
    op->start_delay_ms = (unsigned)delay;
    op->timeout_ms = (unsigned)left;
    op->rsc->active = NULL;
    enqueue(op);
    if (delay > 0) {
        op->delayed = true;
        core->ops->arm(core->arg, op, op->start_delay_ms);
    }
    core->ops->wake(core->arg);
    return true;
}

/* A start of class nagios has succeeded when the plug-in says that what it looks at has come up. */
static bool needs_watching(const lrmd_op_t *op)
{
    return !is_recurring(op) && !op->rsc->fencing && op->result.poll && same_word(op->action, "start");
}

/* What the fencer's answers say about the device (§10). */
static void update_probe_state(const lrmd_op_t *op)
{
    if (op->result.status != EXEC_DONE || op->result.rc != OCF_OK) {
        return;
    }
    if (same_word(op->action, "start")) {
        svc_result_set(&op->rsc->probe, OCF_OK, EXEC_DONE, NULL);
    } else if (same_word(op->action, "stop")) {
        svc_result_set(&op->rsc->probe, OCF_NOT_RUNNING, EXEC_ERROR, NULL);
    }
}

static void run_at(lrmd_op_t *op, long long due_ms)
{
    lrmd_core_t *core = op->rsc->core;

    op->due_ms = due_ms;
    core->ops->arm(core->arg, op, (unsigned)MAX(0, due_ms - now_ms(core)));
}

/* Report an operation and let it wait for its next turn, or forget it. */
static void op_finish(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;

    if (op->cancelled) {
        set_result(op, op->result.rc, EXEC_CANCELLED, NULL);
    }
    if (!op->cancelled && !op_is_probe(op) && hint_is_failure(op)) {
        rsc->failed_ms = now_ms(core);
    }
    notify(op);
    if (rsc->active == op) {
        rsc->active = NULL;
        core->ops->wake(core->arg);
    }
    if (is_recurring(op) && !op->cancelled && !rsc->deleted) {
        op->started_ms = op->ended_ms = op->run_time = 0;
        run_at(op, op->is_hinted ? hint_due_ms(op, now_ms(core)) : now_ms(core) + op->interval_ms);
    } else {
        checks_op_removed(core->checks, op);
        op_remove(op);
    }
}

/* A call has ended. False if it was the operation's last; the result is then that of the operation. */
static bool make_next_call(lrmd_op_t *op, svc_result_t *result)
{
    lrmd_core_t *core = op->rsc->core;

    if (search_step(op->search, result, now_ms(core))) {
        op->call = search_call(op->search);
        core->ops->execute(core->arg, op);
        return true;
    }
    const struct value_set *found = search_found(op->search);

    if (found != NULL) {
        GHashTable *params = value_set_params(found, op->params);

        g_hash_table_unref(op->params);
        op->params = params;
    }
    if (lrmd_core_find(core, op->rsc->id) == NULL) { /* it was cleaned up meanwhile */
        value_store_set_released(core->values, op->rsc->id, true);
    }
    op->call = (struct lrmd_call){0};
    g_clear_pointer(&op->search, search_free);
    return false;
}

static void rsc_delete(lrmd_rsc_t *rsc);

/* The cluster need not hear of a forgotten resource that has stopped, nor of one that it has remembered
 * meanwhile. A registration that only served this probe would tie a later resource of that name to its agent.
 */
static void drop_unasked(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;

    op_remove(op);
    execute_blocked(rsc);
    if (rsc->asker == NULL && !rsc->deleted) {
        g_hash_table_remove(rsc->core->resources, rsc->id);
        rsc_delete(rsc);
    } else {
        rsc_release(rsc);
    }
}

static bool is_worth_reporting(const lrmd_op_t *op)
{
    bool is_remembered_again = same_text(op->rsc->asker, op->client_id) || op->rsc->deleted;

    return !op->is_unasked || (op->result.rc != OCF_NOT_RUNNING && !is_remembered_again);
}

void lrmd_core_ended(lrmd_op_t *op, svc_result_t *result)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;

    if (op->search != NULL && make_next_call(op, result)) {
        return;
    }
    if (checks_op_ended(core->checks, op, result)) {
        return;
    }
    note_activity(op, result);
    op->executing = false;
    op->ended_ms = now_ms(core) - result->collecting_ms;
    if (result->rc != op->result.rc && !rsc->fencing && !result->unprepared) {
        op->rcchange_time = core->ops->epoch(core->arg);
    }
    svc_result_clear(&op->result);
    op->result = *result;
    *result = (svc_result_t){0};
    if (rsc->fencing) {
        update_probe_state(op);
    }
    if (!op->cancelled && needs_watching(op) && watch_completion(op)) {
        execute_blocked(rsc);
        return;
    }
    if (!is_worth_reporting(op)) {
        drop_unasked(op);
        return;
    }
    op_finish(op);
    execute_blocked(rsc);
    rsc_release(rsc);
}

void lrmd_core_timer(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;

    if (op->delayed) {
        op->delayed = false;
        core->ops->wake(core->arg);
    } else if (rsc->fencing) {
        op->queued_ms = now_ms(core);
        enqueue(op);
        core->ops->wake(core->arg);
    } else if (!op->executing && !op->blocked) {
        execute_when_free(op);
    }
}

void lrmd_core_hint(lrmd_rsc_t *rsc, const char *reason)
{
    lrmd_op_t *monitor = hint_monitor(rsc);

    if (monitor == NULL) {
        log_debug("No monitor of %s runs early, although %s", rsc->id, reason);
        return;
    }
    long long now = now_ms(rsc->core);
    long long due_ms = hint_due_ms(monitor, now);

    log_notice("Monitoring %s %s: %s", rsc->id,
               due_ms == now ? "at once" : "one interval after its last failure", reason);
    if (monitor->executing || monitor->blocked) {
        monitor->is_hinted = true;
    } else if (due_ms < monitor->due_ms) {
        run_at(monitor, due_ms);
    }
}

/* ---- cancelling ---- */

/* Cancel one operation of the queue or the recurring list. */
static void cancel_op(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;
    op->cancelled = true;
    disarm(op);
    if (op->executing && rsc->fencing) {
        return;                      /* reported when the fencer answers */
    }
    if (op->executing) {
        core->ops->abort(core->arg, op);
        op->executing = false;
        set_result(op, OCF_OK, EXEC_CANCELLED, NULL);
    }
    op_finish(op);
    execute_blocked(rsc);
}

static bool matches(const lrmd_op_t *op, const char *action, unsigned interval_ms)
{
    return op->interval_ms == interval_ms && same_word(op->action, action);
}

static lrmd_op_t *find_op(GList *list, const char *action, unsigned interval_ms)
{
    for (GList *item = list; item != NULL; item = item->next) {
        if (matches(item->data, action, interval_ms)) {
            return item->data;
        }
    }
    return NULL;
}

/* Recurring operations, queued or not, of that client (NULL = of any); what executes comes last, so that its
 * end lets nothing start that is to be cancelled too. List of lrmd_op_t. */
static GList *recurring_ops(lrmd_rsc_t *rsc, const char *client_id)
{
    GList *all = g_list_concat(g_list_copy(rsc->pending.head), g_list_copy(rsc->recurring));
    GList *found = NULL;

    for (GList *item = all; item != NULL; item = item->next) {
        lrmd_op_t *op = item->data;

        if (is_recurring(op) && g_list_find(found, op) == NULL
            && (client_id == NULL || same_word(op->client_id, client_id))) {
            found = op->executing ? g_list_append(found, op) : g_list_prepend(found, op);
        }
    }
    g_list_free(all);
    return found;
}

static void cancel_recurring(lrmd_rsc_t *rsc, const char *client_id)
{
    GList *ops = recurring_ops(rsc, client_id);

    for (GList *item = ops; item != NULL; item = item->next) {
        cancel_op(item->data);
    }
    g_list_free(ops);
}

/* The resource is no longer ours: cancel what waits, let what executes end. */
static void rsc_delete(lrmd_rsc_t *rsc)
{
    rsc->deleted = true;
    rsc->core->deleted = g_list_prepend(rsc->core->deleted, rsc);
    while (!g_queue_is_empty(&rsc->pending)) {
        cancel_op(g_queue_peek_head(&rsc->pending));
    }
    cancel_recurring(rsc, NULL);
    rsc_release(rsc);
}

/* ---- requests ---- */

const xmlNode *lrmd_request_rsc(const xmlNode *request)
{
    return xml_is(request, "lrmd_rsc") ? request : xml_find_below(request, "lrmd_rsc", 8);
}

lrmd_rsc_t *lrmd_core_find(lrmd_core_t *core, const char *rsc_id)
{
    return rsc_id != NULL ? g_hash_table_lookup(core->resources, rsc_id) : NULL;
}

static char *copy(const char *text)
{
    return g_strdup(text);
}

static int get_option(const xmlNode *request, unsigned *options)
{
    long long value = 0;
    int rc = xml_get_int(request, "lrmd_callopt", &value);

    *options = rc == 0 && value >= 0 && value <= UINT32_MAX ? (unsigned)value : 0;
    return rc == -EINVAL ? rc : 0;
}

static lrmd_rsc_t *rsc_add(lrmd_core_t *core, const char *id, struct lrmd_agent agent)
{
    lrmd_rsc_t *rsc = g_malloc0(sizeof(*rsc));

    *rsc = (lrmd_rsc_t){
        .core = core,
        .id = g_strdup(id),
        .standard = copy(agent.standard),
        .provider = copy(agent.provider),
        .type = copy(agent.type),
        .fencing = same_word(agent.standard, "stonith"),
    };
    svc_result_set(&rsc->probe, OCF_NOT_RUNNING, EXEC_ERROR, NULL);
    g_hash_table_replace(core->resources, rsc->id, rsc);
    return rsc;
}

int lrmd_core_register(lrmd_core_t *core, const xmlNode *request)
{
    const xmlNode *data = lrmd_request_rsc(request);
    const char *id = xml_get(data, "lrmd_rsc_id");
    const char *standard = xml_get(data, "lrmd_class");
    const char *provider = xml_get(data, "lrmd_provider");
    const char *type = xml_get(data, "lrmd_type");
    lrmd_rsc_t *old = lrmd_core_find(core, id);

    if (id == NULL) {
        return -EINVAL;
    }
    if (old != NULL && same_word(old->standard, standard) && same_word(old->provider, provider)
        && same_word(old->type, type)) {
        log_debug("Resource %s is registered already", id);
        return 0;
    }
    if (old == NULL && g_hash_table_size(core->resources) >= LRMD_RESOURCES_MAX) {
        log_err("Cannot register resource %s: there are %u already", id, LRMD_RESOURCES_MAX);
        return -ENOSPC;
    }
    lrmd_rsc_t *rsc = rsc_add(core, id, (struct lrmd_agent){standard, provider, type});

    get_option(request, &rsc->options);
    if (old != NULL) {
        log_info("Resource %s gets another agent", id);
        rsc_delete(old);
    }
    return 0;
}

int lrmd_core_unregister(lrmd_core_t *core, const xmlNode *request)
{
    const char *id = xml_get(lrmd_request_rsc(request), "lrmd_rsc_id");
    lrmd_rsc_t *rsc = lrmd_core_find(core, id);

    if (id == NULL) {
        return -ENODEV;
    }
    value_store_set_released(core->values, id, true);
    if (rsc == NULL) {
        return 0;
    }
    int rc = rsc->active != NULL ? -EINPROGRESS : 0;
    g_hash_table_remove(core->resources, id);
    rsc_delete(rsc);
    return rc;
}

int lrmd_core_info(lrmd_core_t *core, const xmlNode *request, xmlNode *reply)
{
    const lrmd_rsc_t *rsc = lrmd_core_find(core, xml_get(lrmd_request_rsc(request), "lrmd_rsc_id"));

    if (rsc == NULL) {
        return -ENODEV;
    }
    xml_set(reply, "lrmd_rsc_id", rsc->id);
    xml_set(reply, "lrmd_class", rsc->standard);
    xml_set(reply, "lrmd_provider", rsc->provider);
    xml_set(reply, "lrmd_type", rsc->type);
    return 0;
}

static unsigned get_ms(const xmlNode *data, const char *name)
{
    long long value = 0;

    return xml_get_int(data, name, &value) != 0 || value < 0 ? 0
           : value > INT32_MAX ? INT32_MAX : (unsigned)value;
}

static bool add_param(GHashTable *params, const char *name, const char *value)
{
    if (name != NULL && value != NULL && !g_hash_table_contains(params, name)) {
        g_hash_table_insert(params, g_strdup(name), g_strdup(value));
    }
    return g_hash_table_size(params) <= LRMD_PARAMS_MAX;
}

static GHashTable *read_params(const xmlNode *attributes)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, free, free);
    bool ok = true;

    for (const xmlAttr *a = attributes != NULL ? attributes->properties : NULL; ok && a != NULL;
         a = a->next) {
        ok = add_param(params, (const char *)a->name, xml_get(attributes, (const char *)a->name));
    }
    xml_foreach (param, attributes, "param") {
        ok = ok && add_param(params, xml_get(param, "name"), xml_get(param, "value"));
    }
    if (!ok) {
        g_hash_table_unref(params);
        params = NULL;
    }
    return params;
}

static lrmd_op_t *op_new(lrmd_rsc_t *rsc, const char *client_id, const xmlNode *request, const xmlNode *data)
{
    GHashTable *params = read_params(data != NULL ? xml_first(data, "attributes") : NULL);
    long long call_id = 0;

    if (params == NULL) {
        return NULL;
    }
    lrmd_op_t *op = g_malloc0(sizeof(*op));
    const char *action = xml_get(data, "lrmd_rsc_action");
    (void)xml_get_int(request, "lrmd_callid", &call_id);
    *op = (lrmd_op_t){
        .rsc = rsc,
        .call_id = (int)call_id,
        .client_id = copy(client_id),
        .user_data = copy(xml_get(data, "lrmd_rsc_userdata_str")),
        .action = copy(action),
        .interval_ms = get_ms(data, "lrmd_rsc_interval"),
        .timeout_ms = get_ms(data, "lrmd_timeout"),
        .start_delay_ms = get_ms(data, "lrmd_rsc_start_delay"),
        .params = params,
        .private_names = copy(xml_get(data, "lrmd_rsc_private")),
    };
    op->asked_timeout_ms = op->timeout_ms;
    get_option(request, &op->options);
    return op;
}

/* Let an equal recurring operation take over the request (§4). */
static bool merge(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_op_t *queued = find_op(rsc->pending.head, op->action, op->interval_ms);
    lrmd_op_t *old = queued != NULL ? queued : find_op(rsc->recurring, op->action, op->interval_ms);

    if (!is_recurring(op) || old == NULL || (rsc->fencing && old->cancelled)) {
        return false;
    }
    log_debug("Merging recurring %s of %s (call %d) into call %d", op->action, rsc->id, op->call_id,
              old->call_id);
    old->call_id = op->call_id;
    free(old->user_data);
    old->user_data = op->user_data;
    op->user_data = NULL;
    old->notified = false;
    if (queued == NULL && !old->executing && !old->blocked && rsc->active != old) {
        disarm(old);
        lrmd_core_timer(old);
    }
    return true;
}

/* An operation of a fence device may wait for minutes behind a fencing. The stop must not wait with it: the
 * DC would count the stop as failed, and fence this node. So a cancelled or overdue operation ends now. */
static void make_way_for_device_stop(lrmd_rsc_t *rsc)
{
    lrmd_core_t *core = rsc->core;
    lrmd_op_t *op = executing_op(rsc);

    if (op != NULL && (op->cancelled || now_ms(core) - op->started_ms >= op->timeout_ms)) {
        core->ops->abort(core->arg, op);
        op->executing = false;
        op->ended_ms = now_ms(core);
        set_result(op, op->cancelled ? OCF_OK : OCF_UNKNOWN_ERROR, EXEC_TIMEOUT, NULL);
        op_finish(op);
    }
}

static void schedule(lrmd_op_t *op)
{
    lrmd_rsc_t *rsc = op->rsc;
    lrmd_core_t *core = rsc->core;

    if (same_word(op->action, "stop")) {
        cancel_recurring(rsc, NULL);
        if (rsc->fencing) {
            make_way_for_device_stop(rsc);
        }
    }
    op->queued_ms = now_ms(core);
    enqueue(op);
    checks_op_queued(core->checks, op);
    if (op->start_delay_ms > 0) {
        op->delayed = true;
        core->ops->arm(core->arg, op, op->start_delay_ms);
    }
    core->ops->wake(core->arg);
}

int lrmd_core_exec(lrmd_core_t *core, const char *client_id, const xmlNode *request)
{
    const xmlNode *data = lrmd_request_rsc(request);
    const char *id = xml_get(data, "lrmd_rsc_id");
    lrmd_rsc_t *rsc = lrmd_core_find(core, id);

    if (id == NULL || (rsc != NULL && xml_get(data, "lrmd_rsc_action") == NULL)) {
        return -EINVAL;
    }
    if (rsc == NULL) {
        return -ENODEV;
    }
    if (g_queue_get_length(&rsc->pending) + g_list_length(rsc->recurring) >= LRMD_QUEUE_MAX) {
        log_err("Resource %s has %u operations waiting already", id, LRMD_QUEUE_MAX);
        return -ENOBUFS;
    }
    lrmd_op_t *op = op_new(rsc, client_id, request, data);
    if (op == NULL) {
        log_err("Operation of resource %s has more than %u parameters", id, LRMD_PARAMS_MAX);
        return -E2BIG;
    }
    int call_id = op->call_id;
    replace_text(&rsc->asker, client_id);
    value_store_set_released(core->values, id, false);
    hint_note_failure(rsc, get_ms(data, "lrmd_rsc_failed_ago"), now_ms(core));
    if (merge(op)) {
        op_free(op);
    } else {
        schedule(op);
    }
    return call_id;
}

/* As the start of its strongest set was requested, since no configuration has it any more. Nobody says which
 * of its parameters are private, so all count as such. */
static void probe_forgotten(lrmd_core_t *core, const char *rsc_id, const char *client_id, int call_id)
{
    const struct value_set *set = value_store_find(core->values, rsc_id)->sets->pdata[0];
    lrmd_rsc_t *rsc = lrmd_core_find(core, rsc_id);
    lrmd_op_t *op = g_malloc0(sizeof(*op));
    long long timeout_ms = int_parse(g_hash_table_lookup(set->params, "CRM_meta_timeout"), 0);

    if (rsc == NULL) {
        rsc = rsc_add(core, rsc_id, set->agent);
        rsc->options = OPT_DROP_RECURRING;
    }
    *op = (lrmd_op_t){
        .rsc = rsc,
        .call_id = call_id,
        .client_id = copy(client_id),
        .action = copy("monitor"),
        .timeout_ms = (unsigned)CLAMP(timeout_ms, FORGOTTEN_PROBE_MS, INT32_MAX),
        .params = rsc_params_copy(set->params),
        .private_names = secret_declared_list(set->params),
        .is_unasked = true,
    };
    op->asked_timeout_ms = op->timeout_ms;
    g_hash_table_replace(op->params, copy("CRM_meta_name"), copy("monitor"));
    g_hash_table_remove(op->params, "CRM_meta_interval");
    log_info("Probing %s, which may be active although the cluster has not asked about it", rsc_id);
    schedule(op);
}

int lrmd_core_forgotten(lrmd_core_t *core, const char *client_id, const xmlNode *request)
{
    g_autoptr(GPtrArray) ids = value_store_reportable(core->values);
    const char *action = xml_get(lrmd_request_rsc(request), "lrmd_rsc_action");
    int count = 0;

    for (guint i = 0; i < ids->len; i++) {
        const lrmd_rsc_t *rsc = lrmd_core_find(core, ids->pdata[i]);

        if (rsc != NULL && (rsc->fencing || same_text(rsc->asker, client_id))) {
            continue;
        }
        count++;
        if (same_text(action, "monitor")) {
            probe_forgotten(core, ids->pdata[i], client_id, xml_int_or(request, "lrmd_callid", 0));
        } else if (same_text(action, "delete")) {
            value_store_set_released(core->values, ids->pdata[i], true);
        }
    }
    return count;
}

int lrmd_core_cancel(lrmd_core_t *core, const xmlNode *request)
{
    const xmlNode *data = lrmd_request_rsc(request);
    const char *id = xml_get(data, "lrmd_rsc_id");
    const char *action = xml_get(data, "lrmd_rsc_action");
    unsigned interval_ms = get_ms(data, "lrmd_rsc_interval");
    lrmd_rsc_t *rsc = lrmd_core_find(core, id);

    if (id == NULL || action == NULL) {
        return -EINVAL;
    }
    if (rsc == NULL) {
        return -ENODEV;
    }
    lrmd_op_t *op = find_op(rsc->pending.head, action, interval_ms);
    if (op == NULL && interval_ms > 0) {
        op = find_op(rsc->recurring, action, interval_ms);
    }
    if (op == NULL) {
        return -EOPNOTSUPP;
    }
    cancel_op(op);
    return 0;
}

static void add_recurring(xmlNode *reply, const lrmd_rsc_t *rsc)
{
    xmlNode *xml_rsc = xml_add(reply, "lrmd_rsc");

    xml_set(xml_rsc, "lrmd_rsc_id", rsc->id);
    for (GList *item = rsc->recurring; item != NULL; item = item->next) {
        const lrmd_op_t *op = item->data;
        xmlNode *xml_op = xml_add(xml_rsc, "lrmd_rsc_op");

        xml_set(xml_op, "lrmd_rsc_action", op->action);
        xml_set_int(xml_op, "lrmd_rsc_interval", op->interval_ms);
        xml_set_int(xml_op, "lrmd_timeout", op->asked_timeout_ms);
    }
}

static gint compare_rsc(gconstpointer a, gconstpointer b)
{
    return strcmp(((const lrmd_rsc_t *)a)->id, ((const lrmd_rsc_t *)b)->id);
}

int lrmd_core_recurring(lrmd_core_t *core, const xmlNode *request, xmlNode *reply)
{
    xmlNode *calldata = xml_first(request, "lrmd_calldata");
    const char *id = calldata != NULL ? xml_get(xml_first(calldata, "lrmd_rsc"), "lrmd_rsc_id") : NULL;

    if (id != NULL) {
        const lrmd_rsc_t *rsc = lrmd_core_find(core, id);

        if (rsc == NULL) {
            return -ENODEV;
        }
        add_recurring(reply, rsc);
        return 0;
    }
    GList *all = g_list_sort(g_hash_table_get_values(core->resources), compare_rsc);
    for (GList *item = all; item != NULL; item = item->next) {
        add_recurring(reply, item->data);
    }
    g_list_free(all);
    return 0;
}

/* ---- lost connections ---- */

static bool drops_recurring(const lrmd_rsc_t *rsc)
{
    return (rsc->options & OPT_DROP_RECURRING) == OPT_DROP_RECURRING;
}

void lrmd_core_client_gone(lrmd_core_t *core, const char *client_id)
{
    GList *all = g_hash_table_get_values(core->resources);

    for (GList *item = all; item != NULL; item = item->next) {
        if (drops_recurring(item->data)) {
            cancel_recurring(item->data, client_id);
        }
    }
    g_list_free(all);
}

void lrmd_core_drop_all_recurring(lrmd_core_t *core)
{
    GList *all = g_hash_table_get_values(core->resources);

    for (GList *item = all; item != NULL; item = item->next) {
        if (drops_recurring(item->data)) {
            cancel_recurring(item->data, NULL);
        }
    }
    g_list_free(all);
}

/* Every operation of the device ends with this result; recurring ones go on later. */
static void fence_rsc_lost(lrmd_rsc_t *rsc)
{
    const char *reason = "Lost connection to fencer";
    GList *ops = g_list_copy(rsc->recurring);

    if (rsc->probe.status == EXEC_DONE && rsc->probe.rc == OCF_OK) {
        svc_result_set(&rsc->probe, OCF_UNKNOWN_ERROR, EXEC_ERROR, reason);
    }
    if (rsc->active != NULL && g_list_find(ops, rsc->active) == NULL) {
        ops = g_list_append(ops, rsc->active);
    }
    for (GList *item = rsc->pending.head; item != NULL; item = item->next) {
        if (g_list_find(ops, item->data) == NULL) {
            ops = g_list_append(ops, item->data);
        }
    }
    for (GList *item = ops; item != NULL; item = item->next) {
        lrmd_op_t *op = item->data;

        if (op->executing) {
            rsc->core->ops->abort(rsc->core->arg, op);
            op->executing = false;
        }
        g_queue_remove(&rsc->pending, op);
        disarm(op);
        if (is_recurring(op) && g_list_find(rsc->recurring, op) == NULL) {
            rsc->recurring = g_list_append(rsc->recurring, op);
        }
        op->ended_ms = now_ms(rsc->core);
        set_result(op, OCF_UNKNOWN_ERROR, EXEC_ERROR, reason);
        op_finish(op);
    }
    g_list_free(ops);
    rsc_release(rsc);
}

void lrmd_core_fencer_lost(lrmd_core_t *core)
{
    GList *all = g_hash_table_get_values(core->resources);

    for (GList *item = all; item != NULL; item = item->next) {
        lrmd_rsc_t *rsc = item->data;

        if (rsc->fencing) {
            fence_rsc_lost(rsc);
        }
    }
    g_list_free(all);
}

/* ---- the core itself ---- */

lrmd_core_t *lrmd_core_new(const lrmd_core_ops_t *ops, void *arg)
{
    lrmd_core_t *core = g_malloc0(sizeof(*core));

    core->ops = ops;
    core->arg = arg;
    core->resources = g_hash_table_new(g_str_hash, g_str_equal);
    core->waiting = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    core->active = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    core->values = value_store_new(ops->save_values, arg);
    core->checks = checks_new(core, ops, arg);
    return core;
}

checks_t *lrmd_core_checks(const lrmd_core_t *core)
{
    return core->checks;
}

int lrmd_core_load_values(lrmd_core_t *core, const xmlNode *record)
{
    return value_store_load(core->values, record);
}

static void drop_op(lrmd_op_t *op)
{
    lrmd_core_t *core = op->rsc->core;

    if (op->executing) {
        core->ops->abort(core->arg, op);
    }
    op_remove(op);
}

void lrmd_core_free(lrmd_core_t *core)
{
    GList *all = g_list_concat(g_hash_table_get_values(core->resources), core->deleted);

    for (GList *item = all; item != NULL; item = item->next) {
        lrmd_rsc_t *rsc = item->data;

        while (rsc->recurring != NULL) {
            drop_op(rsc->recurring->data);
        }
        if (rsc->active != NULL) {
            drop_op(rsc->active);
        }
        while (!g_queue_is_empty(&rsc->pending)) {
            drop_op(g_queue_peek_head(&rsc->pending));
        }
        rsc_free(rsc);
    }
    g_list_free(all);
    g_hash_table_unref(core->resources);
    g_hash_table_unref(core->waiting);
    g_hash_table_unref(core->active);
    value_store_free(core->values);
    checks_free(core->checks);
    free(core);
}
