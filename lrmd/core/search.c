/* How operations use and change the remembered values. The numbered rules are those of
 * doc/design/values.md. */
#include "config.h"
#include "lrmd/core/search.h"

#include "lib/common/config/op_result.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/services/agents.h"

enum phase : unsigned char {
    AS_ASKED,    /* the requested call of an operation that is no stop */
    LOOKING,     /* a probe's monitors with the other sets */
    STOPPING,    /* a stop with each set */
    SECOND_STOP, /* after a refusal, a stop with the set that a probe has replaced */
    CHECKING,    /* a monitor with each set whose stop has failed */
};

struct failed_stop {
    struct value_set *set;
    svc_result_t result;
};

struct search {
    value_store_t *store;
    const char *rsc_id;
    struct lrmd_call asked;
    enum pcmk_task task;
    bool recurs;
    struct value_set *asked_set; /* NULL for an operation that needs none */

    enum phase phase;
    GQueue to_do;            /* struct value_set, for the remaining calls of this phase */
    struct value_set *set;   /* of the present call */
    struct lrmd_call call;   /* the present one */
    GHashTable *call_params; /* its parameters, if they are not the request's */
    unsigned calls;          /* that have ended */
    long long due_ms;

    svc_result_t answer; /* of a probe's own call, or of the first stop that has succeeded */
    bool has_stopped;    /* there is such a stop */
    GQueue failed_stops; /* struct failed_stop */
    struct value_set *found;
};

/* ---- what a result says ---- */

static bool succeeded(const svc_result_t *result)
{
    return result->status == EXEC_DONE && result->rc == OCF_OK && !result->poll;
}

static bool says_absent(const svc_result_t *result)
{
    return result->status == EXEC_DONE && result->rc == OCF_NOT_RUNNING;
}

/* As the scheduler reads the result of a probe. */
static bool finds_nothing(const svc_result_t *result)
{
    return says_absent(result) || result_says_cannot_run(result->status, result->rc);
}

static bool says_running(const svc_result_t *result)
{
    return result->status == EXEC_DONE && rc_names_role(result->rc) && result->rc != OCF_NOT_RUNNING;
}

/* The agent has run, and has found fault with the values. */
static bool refuses_values(const svc_result_t *result)
{
    bool is_about_values = result->rc == OCF_NOT_CONFIGURED || result_says_cannot_run(EXEC_DONE, result->rc);

    return result->status == EXEC_DONE && is_about_values;
}

/* A monitor has met something that is neither a healthy service nor nothing, or has not answered. */
static bool leaves_doubt(const svc_result_t *result)
{
    bool has_failed = result->rc == OCF_UNKNOWN_ERROR || result->rc == OCF_FAILED_PROMOTED;

    return has_failed && result->status != EXEC_NOT_INSTALLED && result->status != EXEC_NO_SECRETS;
}

static void move_result(svc_result_t *to, svc_result_t *from)
{
    svc_result_clear(to);
    *to = *from;
    *from = (svc_result_t){0};
}

/* ---- calls ---- */

static void set_param(GHashTable *params, const char *name, char *value)
{
    g_hash_table_replace(params, g_strdup(name), value);
}

/* Takes the reference to the set. */
static void prepare_call(search_t *s, struct value_set *set, const char *action, unsigned timeout_ms)
{
    value_set_unref(s->set);
    s->set = set;
    g_clear_pointer(&s->call_params, g_hash_table_unref);
    s->call_params = value_set_params(set, s->asked.params);
    if (!same_text(action, s->asked.action)) {
        set_param(s->call_params, "CRM_meta_name", g_strdup(action));
    }
    if (timeout_ms != s->asked.timeout_ms) { /* agents divide this time among their own steps */
        set_param(s->call_params, "CRM_meta_timeout", g_strdup_printf("%u", timeout_ms));
    }
    s->call = (struct lrmd_call){set->agent, action, s->call_params, timeout_ms};
}

/* Rule 7. When the time is over, a call gets the least timeout that exists, and so counts as timed out. */
static unsigned time_left(const search_t *s, long long now_ms)
{
    if (s->calls == 0 || s->asked.timeout_ms == 0) {
        return s->asked.timeout_ms;
    }
    return (unsigned)MAX(1, s->due_ms - now_ms);
}

static void allow_least_time(search_t *s, long long now_ms)
{
    s->due_ms = MAX(s->due_ms, now_ms + MIN(SEARCH_LEAST_MS, s->asked.timeout_ms));
}

/* Prepares the next call of this phase. False if it has none. */
static bool call_next(search_t *s, const char *action, long long now_ms)
{
    struct value_set *set = g_queue_pop_head(&s->to_do);

    if (set == nullptr) {
        return false;
    }
    if (!value_set_equal(set, s->asked_set)) {
        log_info("The %s of %s calls %s of %s with earlier values", s->asked.action, s->rsc_id, action,
                 set->agent.type);
    }
    prepare_call(s, set, action, time_left(s, now_ms));
    return true;
}

static void add_to_do(search_t *s, struct value_set *set)
{
    g_queue_push_tail(&s->to_do, value_set_ref(set));
}

static void add_remembered_sets(search_t *s, const struct value_set *except)
{
    const struct remembered *rsc = value_store_find(s->store, s->rsc_id);

    for (guint i = 0; rsc != nullptr && i < rsc->sets->len; i++) {
        if (!value_set_equal(rsc->sets->pdata[i], except)) {
            add_to_do(s, rsc->sets->pdata[i]);
        }
    }
}

/* ---- a probe ---- */

/* The digest of the reported values makes the scheduler restart the service. No digest shows an agent, so a
 * service of another agent is reported as failed. */
static void report_found(search_t *s, svc_result_t *result)
{
    bool is_running = says_running(result);

    value_store_note(s->store, s->rsc_id, s->set,
                     is_running ? MAX(s->set->evidence, SET_FOUND) : SET_SUSPECTED);
    log_notice("Resource %s %s with the values of an earlier start", s->rsc_id,
               is_running ? "still runs" : "may still run");
    if (!same_agent(s->set->agent, s->asked.agent)) {
        svc_result_clear(result);
        svc_result_setf(result, OCF_UNKNOWN_ERROR, EXEC_DONE, "Still active under its former agent %s",
                        s->set->agent.type);
        return;
    }
    if (!is_running) {
        int rc = result->rc == OCF_FAILED_PROMOTED ? OCF_RUNNING_PROMOTED : OCF_OK;

        svc_result_clear(result);
        svc_result_set(result, rc, EXEC_DONE, nullptr);
    }
    s->found = value_set_ref(s->set);
}

static bool look_further(search_t *s, svc_result_t *result, long long now_ms)
{
    if (call_next(s, "monitor", now_ms)) {
        return true;
    }
    move_result(result, &s->answer);
    return false;
}

static bool probe_ended(search_t *s, svc_result_t *result, long long now_ms)
{
    /* Rule 2 */
    if (says_running(result)) {
        value_store_probed(s->store, s->rsc_id, s->asked_set);
        return false;
    }
    /* A failed probe is followed by a stop, which goes through all sets. */
    if (!finds_nothing(result)) {
        return false;
    }
    /* Rule 3 */
    if (says_absent(result)) {
        value_store_drop(s->store, s->rsc_id, s->asked_set);
    }
    s->phase = LOOKING;
    move_result(&s->answer, result);
    add_remembered_sets(s, s->asked_set);
    return look_further(s, result, now_ms);
}

static bool look_ended(search_t *s, svc_result_t *result, long long now_ms)
{
    /* The probe of a new name may have taken the set meanwhile. */
    bool is_still_ours = value_store_equal(s->store, s->rsc_id, s->set) != nullptr;

    if (is_still_ours && (says_running(result) || leaves_doubt(result))) {
        report_found(s, result);
        return false;
    }
    value_store_drop(s->store, s->rsc_id, s->set);
    return look_further(s, result, now_ms);
}

/* ---- a stop ---- */

static bool was_seen_running(const struct value_set *set)
{
    return set->evidence >= SET_FOUND;
}

/* Rule 4. The requested call comes first, and so has the whole timeout, as it does upstream. The service may
 * also have been restarted by hand with those values. */
static void plan_stops(search_t *s)
{
    const struct remembered *rsc = value_store_find(s->store, s->rsc_id);
    const struct value_set *strongest = rsc != nullptr ? rsc->sets->pdata[0] : nullptr;
    struct value_set *remembered = value_store_equal(s->store, s->rsc_id, s->asked_set);
    bool was_just_probed = strongest != nullptr && strongest->evidence == SET_SUSPECTED;
    /* With its defaults, the agent of a deleted resource could stop another service. */
    bool lacks_values =
        strongest != nullptr && was_seen_running(strongest) && value_set_is_empty(s->asked_set);

    s->phase = STOPPING;
    if (remembered != nullptr) {
        add_to_do(s, remembered);
    } else if (!was_just_probed && !lacks_values) {
        add_to_do(s, s->asked_set);
    }
    add_remembered_sets(s, s->asked_set);
}

/* Rule 5 */
static bool fails_at_once(const search_t *s, const svc_result_t *result)
{
    const struct remembered *rsc = value_store_find(s->store, s->rsc_id);

    if (!value_set_equal(s->set, s->asked_set)) {
        return false;
    }
    switch (s->set->evidence) {
    case SET_ASKED: return rsc == nullptr;
    case SET_REFUSED: return !refuses_values(result);
    case SET_SUSPECTED: return false;
    case SET_FOUND: return !refuses_values(result) || rsc == nullptr || rsc->replaced == nullptr;
    default: return true;
    }
}

/* Rule 5. A probe may have accepted a mistyped value that the agent checks only in its other actions. */
static void plan_second_stop(search_t *s)
{
    const struct remembered *rsc = value_store_find(s->store, s->rsc_id);
    bool was_refused = false;

    for (const GList *item = s->failed_stops.head; item != nullptr; item = item->next) {
        was_refused |= refuses_values(&((struct failed_stop *)item->data)->result);
    }
    s->phase = SECOND_STOP;
    if (was_refused && rsc != nullptr && rsc->replaced != nullptr &&
        !value_set_equal(rsc->replaced, s->asked_set)) {
        add_to_do(s, rsc->replaced);
    }
}

/* Rule 6, before the monitor. Something may run with that set, and no stop at all has worked. */
static bool needs_another_success(const struct failed_stop *stop)
{
    enum evidence evidence = stop->set->evidence;
    bool is_mistyped = evidence == SET_REFUSED || (evidence == SET_ASKED && refuses_values(&stop->result));

    return !is_mistyped && evidence != SET_SUSPECTED;
}

/* Rule 6, by the monitor's result. */
static bool failure_stands(const struct failed_stop *stop, const svc_result_t *monitor)
{
    bool has_hung = stop->result.status != EXEC_DONE || monitor->status != EXEC_DONE;
    bool may_be_the_service = was_seen_running(stop->set) || stop->set->evidence == SET_ASKED;

    if (stop->set->evidence == SET_PROVEN || (may_be_the_service && has_hung)) {
        return !finds_nothing(monitor);
    }
    return says_running(monitor);
}

static void failed_stop_free(gpointer data)
{
    struct failed_stop *stop = data;

    value_set_unref(stop->set);
    svc_result_clear(&stop->result);
    g_free(stop);
}

static bool check_next(search_t *s, svc_result_t *result, long long now_ms)
{
    struct failed_stop *stop = g_queue_peek_head(&s->failed_stops);

    if (s->phase != CHECKING) {
        s->phase = CHECKING;
        allow_least_time(s, now_ms);
    }
    if (stop == nullptr && s->has_stopped) {
        move_result(result, &s->answer);
        return false;
    }
    if (stop == nullptr) {
        svc_result_clear(result);
        svc_result_set(result, OCF_OK, EXEC_DONE, nullptr);
        return false;
    }
    if (!s->has_stopped && needs_another_success(stop)) {
        move_result(result, &stop->result);
        return false;
    }
    add_to_do(s, stop->set);
    return call_next(s, "monitor", now_ms);
}

static bool check_ended(search_t *s, svc_result_t *result, long long now_ms)
{
    struct failed_stop *stop = g_queue_peek_head(&s->failed_stops);

    if (failure_stands(stop, result)) {
        move_result(result, &stop->result);
        return false;
    }
    if (leaves_doubt(result)) {
        log_warn("The stop of %s has failed with values that no start has proven, and so has its monitor. "
                 "They are taken for mistyped: look for what they may have left on this node",
                 s->rsc_id);
    } else {
        log_notice("Ignoring a failed stop of %s: its monitor finds nothing with those values", s->rsc_id);
    }
    value_store_drop(s->store, s->rsc_id, stop->set);
    failed_stop_free(g_queue_pop_head(&s->failed_stops));
    return check_next(s, result, now_ms);
}

static bool stop_ended(search_t *s, svc_result_t *result, long long now_ms)
{
    if (succeeded(result) || says_absent(result)) {
        value_store_drop(s->store, s->rsc_id, s->set);
        if (!s->has_stopped) {
            move_result(&s->answer, result);
        }
        s->has_stopped = true;
    } else if (fails_at_once(s, result)) {
        return false;
    } else if (s->phase == STOPPING) {
        struct failed_stop *stop = g_new0(struct failed_stop, 1);

        stop->set = value_set_ref(s->set);
        move_result(&stop->result, result);
        g_queue_push_tail(&s->failed_stops, stop);
    }
    if (s->phase == STOPPING && s->to_do.length == 0) {
        plan_second_stop(s);
    }
    return call_next(s, "stop", now_ms) || check_next(s, result, now_ms);
}

/* ---- other operations ---- */

static bool activates(enum pcmk_task task)
{
    return task == TASK_START || task == TASK_MIGRATE_FROM;
}

/* Rule 1. A migrating service arrives whatever the agent on the target says. */
static void note_activation(search_t *s)
{
    const struct value_set *known = value_store_equal(s->store, s->rsc_id, s->asked_set);
    enum evidence evidence = known != nullptr ? MAX(known->evidence, SET_TRIED) : SET_TRIED;

    value_store_note(s->store, s->rsc_id, s->asked_set, evidence);
}

static void note_result(search_t *s, const svc_result_t *result, long long now_ms)
{
    bool is_first_try = s->asked_set != nullptr && s->asked_set->evidence == SET_TRIED;

    if (activates(s->task) && succeeded(result)) {
        value_store_note(s->store, s->rsc_id, s->asked_set, SET_PROVEN);
    } else if (s->task == TASK_START && is_first_try && refuses_values(result)) {
        value_store_note(s->store, s->rsc_id, s->asked_set, SET_REFUSED);
    } else if (task_is_reload(s->task) && succeeded(result)) {
        value_store_reloaded(s->store, s->rsc_id, s->asked_set);
    } else if (s->task == TASK_MONITOR && says_running(result) && !value_store_find(s->store, s->rsc_id)) {
        /* It was started by hand, or another resource with equal values has taken its set. */
        struct value_set *set = value_set_new(s->asked.agent, s->asked.params, now_ms);

        value_store_note(s->store, s->rsc_id, set, SET_FOUND);
        value_set_unref(set);
    }
}

/* ---- the search ---- */

static search_t *search_new(value_store_t *store, const char *rsc_id, struct lrmd_call asked,
                            long long now_ms)
{
    search_t *s = g_new(search_t, 1);

    *s = (search_t){
        .store = store,
        .rsc_id = rsc_id,
        .asked = asked,
        .task = task_named_in_any_case(asked.action),
        .call = asked,
        .due_ms = now_ms + asked.timeout_ms,
    };
    return s;
}

search_t *search_begin(value_store_t *store, const char *rsc_id, struct lrmd_call asked, unsigned interval_ms,
                       long long now_ms)
{
    search_t *s = search_new(store, rsc_id, asked, now_ms);

    s->recurs = interval_ms > 0;
    if (s->recurs) {
        s->task = s->task == TASK_MONITOR ? TASK_MONITOR : TASK_OTHER; /* no other says anything new */
        return s;
    }
    if (s->task == TASK_MONITOR || s->task == TASK_STOP || activates(s->task) || task_is_reload(s->task)) {
        s->asked_set = value_set_new(asked.agent, asked.params, now_ms);
    }
    if (activates(s->task)) {
        note_activation(s);
    } else if (s->task == TASK_STOP) {
        plan_stops(s);
        call_next(s, asked.action, now_ms);
    }
    return s;
}

search_t *search_begin_unasked(value_store_t *store, const char *rsc_id, struct lrmd_call asked,
                               long long now_ms)
{
    search_t *s = search_new(store, rsc_id, asked, now_ms);

    s->phase = LOOKING;
    svc_result_set(&s->answer, OCF_NOT_RUNNING, EXEC_DONE, nullptr);
    add_remembered_sets(s, nullptr);
    call_next(s, "monitor", now_ms);
    return s;
}

void search_free(search_t *s)
{
    if (s == nullptr) {
        return;
    }
    value_set_unref(s->asked_set);
    value_set_unref(s->set);
    value_set_unref(s->found);
    g_queue_clear_full(&s->to_do, value_set_unref);
    g_queue_clear_full(&s->failed_stops, failed_stop_free);
    g_clear_pointer(&s->call_params, g_hash_table_unref);
    svc_result_clear(&s->answer);
    g_free(s);
}

struct lrmd_call search_call(const search_t *s)
{
    return s->call;
}

static bool step(search_t *s, svc_result_t *result, long long now_ms)
{
    switch (s->phase) {
    case AS_ASKED:
        if (s->task == TASK_MONITOR && !s->recurs) {
            return probe_ended(s, result, now_ms);
        }
        note_result(s, result, now_ms);
        return false;
    case LOOKING: return look_ended(s, result, now_ms);
    case STOPPING:
    case SECOND_STOP: return stop_ended(s, result, now_ms);
    case CHECKING: return check_ended(s, result, now_ms);
    }
    return false;
}

bool search_step(search_t *s, svc_result_t *result, long long now_ms)
{
    if (s->calls++ == 0) {
        allow_least_time(s, now_ms);
    }
    bool goes_on = step(s, result, now_ms);

    if (goes_on) {
        svc_result_clear(result);
    }
    return goes_on;
}

const struct value_set *search_found(const search_t *s)
{
    return s->found;
}
