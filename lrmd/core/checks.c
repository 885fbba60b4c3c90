/* Health checks and the operations of their resources (checks.h). */
#include "config.h"
#include "lrmd/core/checks.h"

#include <errno.h>

#include "lib/common/config/op_result.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"
#include "lib/common/xml/xml.h"
#include "lrmd/core/health.h"

static constexpr unsigned LOOK_MS = 1000;        /* between two looks at a unit whose start waits */
static constexpr unsigned SETTLE_MS = 2000;      /* as a unit's start without a check */
static constexpr unsigned QUIET_START_MS = 2000; /* a start that waits no longer is not worth a record */
static constexpr unsigned REWORD_MS = 30000;     /* between two records that differ only in the fault */

/* A start whose agent has succeeded. */
struct waiting_start {
    lrmd_op_t *op; /* NULL: there is none */
    svc_result_t result;
    struct health_start times;
    bool is_unit;
    bool is_looking;     /* the unit's monitor runs */
    long long looked_ms; /* when it last began */
    bool is_overdue;     /* an attempt has failed after the deadline */
};

struct check {
    char *rsc_id, *client_id;
    struct health health; /* without a URL, the check is kept only until its start has ended */
    struct waiting_start start;
    unsigned ticket;   /* of the last attempt */
    long long wake_ms; /* or HEALTH_NEVER */

    enum health_state recorded_state;
    char *recorded_fault;
    long long recorded_ms;
};

struct checks {
    lrmd_core_t *core;
    const lrmd_core_ops_t *ops;
    void *arg;
    GHashTable *by_id;     /* struct check */
    GHashTable *by_ticket; /* the same, for those that have made an attempt */
    unsigned last_ticket;
    long long wake_ms; /* of the timer, or HEALTH_NEVER */
};

static long long now_ms(const checks_t *checks)
{
    return checks->ops->now_ms(checks->arg);
}

static struct check *check_of(const checks_t *checks, const lrmd_op_t *op)
{
    return op->rsc->fencing ? nullptr : g_hash_table_lookup(checks->by_id, op->rsc->id);
}

static void wake_at(checks_t *checks, struct check *check, long long due_ms)
{
    check->wake_ms = due_ms;
    if (due_ms < checks->wake_ms) {
        checks->wake_ms = due_ms;
        checks->ops->checks->arm(checks->arg, (unsigned)CLAMP(due_ms - now_ms(checks), 0, INT32_MAX));
    }
}

/* The core's hooks only ask for a step, because a step may end an operation. */
static void wake(checks_t *checks, struct check *check)
{
    wake_at(checks, check, now_ms(checks));
}

/* ---- kinds of operations ---- */

static int expected_rc(const lrmd_op_t *op)
{
    return transition_key_target_rc(op->user_data, OCF_OK);
}

static bool watches_service(const lrmd_op_t *op)
{
    return op->interval_ms > 0 && same_word(op->action, "monitor") && expected_rc(op) != OCF_NOT_RUNNING;
}

/* After a probe, nobody knows what has been done to the service. */
static bool may_change_service(const lrmd_op_t *op)
{
    return op != nullptr && op->interval_ms == 0 && !same_word(op->action, "notify");
}

/* The most frequent monitor that expects the service to run, or NULL. */
static lrmd_op_t *monitor_of(const lrmd_rsc_t *rsc)
{
    lrmd_op_t *chosen = nullptr;

    for (const GList *item = rsc != nullptr && !rsc->fencing ? rsc->recurring : nullptr; item != nullptr;
         item = item->next) {
        lrmd_op_t *op = item->data;

        if (watches_service(op) && !op->cancelled &&
            (chosen == nullptr || op->interval_ms < chosen->interval_ms)) {
            chosen = op;
        }
    }
    return chosen;
}

/* ---- the record ---- */

static void log_state(const struct check *check)
{
    const struct health *health = &check->health;

    switch (health->state) {
    case HEALTH_STATE_PASSING: log_notice("The health check of %s passes", check->rsc_id); break;
    case HEALTH_STATE_UNPROVEN:
        log_notice("The health check of %s has not passed yet: %s", check->rsc_id, health->fault);
        break;
    case HEALTH_STATE_FAILING:
        log_warn("The health check of %s fails: %s", check->rsc_id, health->fault);
        break;
    case HEALTH_STATE_UNABLE:
        log_warn("The health check of %s cannot be tried: %s", check->rsc_id, health->fault);
        break;
    case HEALTH_STATE_UNKNOWN: break;
    }
}

/* Each record is a change of the CIB. */
static bool is_news(const struct check *check, long long now)
{
    const struct health *health = &check->health;

    if (health->state == HEALTH_STATE_UNPROVEN && check->start.op != nullptr &&
        now < check->start.times.since_ms + QUIET_START_MS) {
        return false;
    }
    if (health->state != check->recorded_state) {
        return true;
    }
    return health->state != HEALTH_STATE_PASSING && !same_text(health->fault, check->recorded_fault) &&
           now >= check->recorded_ms + REWORD_MS;
}

static void record(checks_t *checks, struct check *check)
{
    const struct health *health = &check->health;
    long long now = now_ms(checks);

    if (health->url == nullptr || !is_news(check, now)) {
        return;
    }
    bool fails = health->state == HEALTH_STATE_UNPROVEN || health->state == HEALTH_STATE_FAILING;
    const struct health_record found = {
        .state = health->state,
        .digest = health->digest,
        .fault = health->state != HEALTH_STATE_PASSING ? text_or(health->fault, "") : "",
        .since = fails ? checks->ops->epoch(checks->arg) - (now - health->since_ms) / 1000 : 0,
    };
    XML_AUTO xmlNode *msg = xml_new("lrmd_notify");

    log_state(check);
    check->recorded_state = health->state;
    check->recorded_ms = now;
    replace_text(&check->recorded_fault, health->fault);
    xml_set(msg, "lrmd_op", "lrmd_rsc_health");
    xml_set(msg, "lrmd_rsc_id", check->rsc_id);
    health_record_write(msg, &found);
    checks->ops->notify(checks->arg, check->client_id, msg);
}

static void reset(checks_t *checks, struct check *check)
{
    health_reset(&check->health);
    record(checks, check);
    wake(checks, check);
}

/* ---- a start that waits ---- */

static const struct health_start *start_times(const struct check *check)
{
    return check->start.op != nullptr ? &check->start.times : nullptr;
}

/* A stop or a probe must not wait for a check. After a cleanup it belongs to another registration. */
static bool is_in_the_way(const checks_t *checks, const lrmd_op_t *start)
{
    const lrmd_rsc_t *rsc = lrmd_core_find(checks->core, start->rsc->id);

    if (rsc == nullptr) {
        return false;
    }
    for (const GList *item = rsc->pending.head; item != nullptr; item = item->next) {
        if (may_change_service(item->data)) {
            return true;
        }
    }
    return rsc->active != start && may_change_service(rsc->active);
}

static void end_start(checks_t *checks, struct check *check)
{
    struct waiting_start start = check->start;

    check->start = (struct waiting_start){};
    start.op->call = (struct lrmd_call){};
    start.op->has_waited = true;
    lrmd_core_ended(start.op, &start.result);
}

static void look_at_unit(checks_t *checks, struct waiting_start *start, long long now)
{
    const lrmd_rsc_t *rsc = start->op->rsc;
    unsigned timeout_ms = (unsigned)CLAMP(start->times.deadline_ms - now, LOOK_MS, INT32_MAX);

    start->is_looking = true;
    start->looked_ms = now;
    start->op->call = (struct lrmd_call){
        {rsc->standard, rsc->provider, rsc->type}, "monitor", start->op->params, timeout_ms};
    checks->ops->execute(checks->arg, start->op);
}

/* Whether the start has its result. */
static bool decide_start(const checks_t *checks, struct check *check, long long now)
{
    const struct health *health = &check->health;
    struct waiting_start *start = &check->start;
    bool unit_is_down = start->result.rc != OCF_OK;

    if (unit_is_down || health->is_proven || is_in_the_way(checks, start->op)) {
        return true;
    }
    if (health->url == nullptr || health->state == HEALTH_STATE_UNABLE) { /* as without a check */
        return !start->is_unit || start->looked_ms >= start->times.since_ms + SETTLE_MS ||
               now >= start->times.deadline_ms;
    }
    if (start->is_overdue && health->state == HEALTH_STATE_UNPROVEN) {
        g_autofree char *reason = health_reason(health, now);

        svc_result_clear(&start->result);
        svc_result_set(&start->result, OCF_UNKNOWN_ERROR, EXEC_DONE, reason);
        return true;
    }
    return false;
}

/* A unit that has died would otherwise keep its start waiting until the timeout. An agent is not asked: some
 * return before their monitor succeeds, and a check is the cure for just that. Returns when to come back. */
static long long step_start(checks_t *checks, struct check *check, long long now)
{
    struct waiting_start *start = &check->start;

    if (start->op == nullptr || start->is_looking) {
        return HEALTH_NEVER;
    }
    if (decide_start(checks, check, now)) {
        end_start(checks, check);
        return HEALTH_NEVER;
    }
    if (!start->is_unit) {
        return HEALTH_NEVER;
    }
    if (now < start->looked_ms + LOOK_MS) {
        return start->looked_ms + LOOK_MS;
    }
    look_at_unit(checks, start, now);
    return HEALTH_NEVER;
}

static void begin_wait(checks_t *checks, struct check *check, lrmd_op_t *op, svc_result_t *result)
{
    long long now = now_ms(checks);

    check->start = (struct waiting_start){
        .op = op,
        .result = *result,
        .times = {now, op->asked_timeout_ms > 0 ? op->first_start_ms + op->asked_timeout_ms : HEALTH_NEVER},
        .is_unit = checks->ops->checks->is_unit(checks->arg, op->rsc),
        .looked_ms = now,
    };
    *result = (svc_result_t){};
}

static void end_look(struct waiting_start *start, svc_result_t *result)
{
    start->is_looking = false;
    if (result->status == EXEC_DONE && result->rc != OCF_OK) {
        svc_result_clear(&start->result);
        start->result = *result;
        *result = (svc_result_t){};
    } else {
        svc_result_clear(result);
    }
}

/* ---- attempts ---- */

/* One that executes or is blocked gets the verdict when it ends. */
static void run_monitor(checks_t *checks, const struct check *check)
{
    lrmd_op_t *monitor = monitor_of(lrmd_core_find(checks->core, check->rsc_id));

    if (monitor != nullptr && !monitor->executing && !monitor->blocked) {
        monitor->due_ms = now_ms(checks);
        checks->ops->arm(checks->arg, monitor, 0);
    }
}

static void take_answer(checks_t *checks, struct check *check, struct check_answer answer)
{
    long long now = now_ms(checks);
    bool was_expired = check->health.is_expired;

    if (!health_end(&check->health, answer, start_times(check), now)) {
        return;
    }
    check->start.is_overdue = check->start.op != nullptr && now >= check->start.times.deadline_ms;
    record(checks, check);
    if (check->health.is_expired && !was_expired) {
        run_monitor(checks, check);
    }
}

static void attempt(checks_t *checks, struct check *check, long long now)
{
    unsigned limit_ms = health_begin(&check->health, start_times(check), now);

    g_hash_table_remove(checks->by_ticket, GUINT_TO_POINTER(check->ticket));
    check->ticket = checks->last_ticket = checks->last_ticket % INT32_MAX + 1;
    g_hash_table_insert(checks->by_ticket, GUINT_TO_POINTER(check->ticket), check);
    if (!checks->ops->checks->attempt(checks->arg, check->ticket, check->health.url, limit_ms)) {
        take_answer(checks, check, (struct check_answer){.outcome = CHECK_UNABLE});
    }
}

static bool is_wanted(const checks_t *checks, const struct check *check)
{
    if (check->health.url == nullptr || check->start.op != nullptr) {
        return check->health.url != nullptr && !check->health.is_proven;
    }
    const lrmd_rsc_t *rsc = lrmd_core_find(checks->core, check->rsc_id);

    return monitor_of(rsc) != nullptr && !may_change_service(rsc->active);
}

static void step(checks_t *checks, struct check *check)
{
    struct health *health = &check->health;
    long long now = now_ms(checks);
    long long due_ms = step_start(checks, check, now);

    if (is_wanted(checks, check)) {
        if (health_abandon(health, now)) {
            log_info("An attempt of the health check of %s does not count: its result is late",
                     check->rsc_id);
        }
        if (!health->is_trying && now >= health->due_ms) {
            attempt(checks, check, now);
        }
        due_ms = MIN(due_ms, health_wake_ms(health));
    }
    wake_at(checks, check, due_ms);
}

static gboolean is_over(gpointer, gpointer value, gpointer by_ticket)
{
    const struct check *check = value;

    if (check->health.url != nullptr || check->start.op != nullptr) {
        return false;
    }
    g_hash_table_remove(by_ticket, GUINT_TO_POINTER(check->ticket));
    return true;
}

void checks_timer(checks_t *checks)
{
    g_autoptr(GList) all = g_hash_table_get_values(checks->by_id);
    long long now = now_ms(checks);

    checks->wake_ms = HEALTH_NEVER;
    for (const GList *item = all; item != nullptr; item = item->next) {
        struct check *check = item->data;

        if (check->wake_ms <= now) {
            step(checks, check);
        } else {
            wake_at(checks, check, check->wake_ms);
        }
    }
    g_hash_table_foreach_remove(checks->by_id, is_over, checks->by_ticket);
}

void checks_answer(checks_t *checks, struct check_answer answer)
{
    struct check *check = g_hash_table_lookup(checks->by_ticket, GUINT_TO_POINTER(answer.ticket));

    if (check != nullptr && check->health.is_trying) {
        take_answer(checks, check, answer);
        step(checks, check);
    }
}

void checks_checker_lost(checks_t *checks)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, checks->by_id); g_hash_table_iter_next(&iter, nullptr, &value);) {
        struct check *check = value;

        if (check->health.is_trying) {
            take_answer(checks, check, (struct check_answer){.outcome = CHECK_UNABLE});
            wake(checks, check);
        }
    }
}

/* ---- the core's hooks ---- */

bool checks_await(const checks_t *checks, const lrmd_op_t *op)
{
    const struct check *check = check_of(checks, op);

    return check != nullptr && check->health.url != nullptr && op->interval_ms == 0 &&
           same_word(op->action, "start") && !op->has_waited;
}

void checks_op_queued(checks_t *checks, const lrmd_op_t *op)
{
    struct check *check = check_of(checks, op);

    if (check != nullptr && check->start.op != nullptr) {
        wake(checks, check);
    }
}

void checks_op_begins(checks_t *checks, const lrmd_op_t *op)
{
    struct check *check = check_of(checks, op);

    if (check != nullptr && may_change_service(op)) {
        reset(checks, check);
    } else if (check != nullptr && check->wake_ms == HEALTH_NEVER) {
        wake(checks, check);
    }
}

/* What the agent finds comes first. Somebody may then start the service by hand, which takes its time. */
static void judge_monitor(const checks_t *checks, struct check *check, const lrmd_op_t *op,
                          svc_result_t *result)
{
    if (result_is_unwanted((struct op_result){false, result->status, result->rc, expected_rc(op)})) {
        health_unprove(&check->health);
    } else if (check->health.is_expired) {
        g_autofree char *reason = health_reason(&check->health, now_ms(checks));
        int rc = expected_rc(op) == OCF_RUNNING_PROMOTED ? OCF_FAILED_PROMOTED : OCF_UNKNOWN_ERROR;

        svc_result_clear(result);
        svc_result_set(result, rc, EXEC_DONE, reason);
    }
}

bool checks_op_ended(checks_t *checks, lrmd_op_t *op, svc_result_t *result)
{
    struct check *check = check_of(checks, op);

    if (check == nullptr) {
        return false;
    }
    if (check->start.op == op) {
        end_look(&check->start, result);
    } else if (checks_await(checks, op) && result->status == EXEC_DONE && result->rc == OCF_OK) {
        begin_wait(checks, check, op, result);
    } else {
        if (watches_service(op)) {
            judge_monitor(checks, check, op, result);
        }
        return false;
    }
    wake(checks, check);
    return true;
}

void checks_op_removed(checks_t *checks, const lrmd_op_t *op)
{
    struct check *check = check_of(checks, op);

    if (check == nullptr) {
        return;
    }
    if (watches_service(op) && monitor_of(op->rsc) == nullptr) {
        reset(checks, check);
    } else if (monitor_of(op->rsc) != nullptr) {
        wake(checks, check);
    }
}

/* ---- requests ---- */

static void check_free(void *data)
{
    struct check *check = data;

    health_configure(&check->health, nullptr, 0);
    svc_result_clear(&check->start.result);
    g_free(check->recorded_fault);
    g_free(check->client_id);
    g_free(check->rsc_id);
    g_free(check);
}

static void configure(checks_t *checks, struct check *check, const char *url, unsigned timeout_ms)
{
    if (!same_text(check->health.url, url)) {
        log_info("The health check of %s is %s", check->rsc_id, url != nullptr ? "set" : "removed");
        check->recorded_state = HEALTH_STATE_UNKNOWN;
    }
    health_configure(&check->health, url, timeout_ms);
    wake(checks, check);
}

int checks_set(checks_t *checks, const char *client_id, const xmlNode *request)
{
    const xmlNode *data = lrmd_request_rsc(request);
    const char *rsc_id = xml_get(data, "lrmd_rsc_id"), *url = xml_get(data, "lrmd_health_url");
    int timeout_ms = xml_int_or(data, "lrmd_timeout", 0);
    g_autoptr(GUri) uri = url != nullptr ? health_url_parse(url, nullptr) : nullptr;

    if (rsc_id == nullptr ||
        (url != nullptr && (uri == nullptr || timeout_ms < (int)HEALTH_TIMEOUT_MIN_MS))) {
        return -EINVAL;
    }
    struct check *check = g_hash_table_lookup(checks->by_id, rsc_id);

    if (check == nullptr && g_hash_table_size(checks->by_id) >= LRMD_RESOURCES_MAX) {
        return -ENOSPC;
    }
    if (check == nullptr) {
        check = g_new0(struct check, 1);
        check->rsc_id = g_strdup(rsc_id);
        g_hash_table_insert(checks->by_id, check->rsc_id, check);
    }
    if (!same_text(check->client_id, client_id)) { /* a new host of the connection has no record yet */
        replace_text(&check->client_id, client_id);
        check->recorded_state = HEALTH_STATE_UNKNOWN;
    }
    configure(checks, check, url, (unsigned)MAX(0, timeout_ms));
    record(checks, check);
    return 0;
}

/* The next controller may be upstream's, which would never correct or remove the check. */
void checks_client_gone(checks_t *checks, const char *client_id)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, checks->by_id); g_hash_table_iter_next(&iter, nullptr, &value);) {
        struct check *check = value;

        if (same_text(check->client_id, client_id)) {
            configure(checks, check, nullptr, 0);
        }
    }
}

checks_t *checks_new(lrmd_core_t *core, const lrmd_core_ops_t *ops, void *arg)
{
    checks_t *checks = g_new(checks_t, 1);

    *checks = (checks_t){
        .core = core,
        .ops = ops,
        .arg = arg,
        .by_id = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, check_free),
        .by_ticket = g_hash_table_new(nullptr, nullptr),
        .wake_ms = HEALTH_NEVER,
    };
    return checks;
}

void checks_free(checks_t *checks)
{
    g_hash_table_unref(checks->by_ticket);
    g_hash_table_unref(checks->by_id);
    g_free(checks);
}
