/* Operations that are under way: listing them, and recording them in the CIB. */
#include "pacemaker/crmd/executor/executor_private.h"

char *pending_key(const char *rsc_id, int call_id)
{
    return g_strdup_printf("%s:%d", rsc_id, call_id);
}

bool lrm_wants_pending(const char *setting)
{
    return setting == NULL || bool_parse(setting) != 0;
}

/* A pending reload would be recorded as a probe, in the place of the start. A new DC would then take its
 * resource for stopped. */
static bool is_recorded_pending(enum pcmk_task task)
{
    return task_is_recorded(task) && !task_is_reload(task);
}

/* Where the connection has moved on, its new host gets the result, and may record that before. */
bool lrm_records_pending(const struct exec_node *node, const lrmd_event_t *event)
{
    const char *wanted = g_hash_table_lookup(event->params, "CRM_meta_record_pending");

    return is_recorded_pending(event->task) && lrm_wants_pending(wanted) && !lrm_ignores_results(node);
}

static bool changes_state(enum pcmk_task task, unsigned interval_ms)
{
    return interval_ms == 0 && is_recorded_pending(task) && task != TASK_MONITOR;
}

static void tell_started(struct crmd *c, struct exec_node *node, const struct pending_op *pending,
                         lrm_pending_fn fn, void *arg)
{
    const lrmd_event_t event = {
        .node = node->name,
        .rsc_id = pending->info.id,
        .op_type = pending->op_type,
        .task = pending->task,
        .user_data = pending->user_data,
        .interval_ms = pending->interval_ms,
        .call_id = -1,
        .rc = OCF_UNKNOWN,
        .status = EXEC_PENDING,
        .run_time = pending->start_time,
        .rcchange_time = pending->start_time,
        .params = pending->params,
    };

    fn(c, &pending->info, &event, arg);
}

struct listener {
    struct crmd *c;
    struct exec_node *node;
    lrm_pending_fn fn;
    void *arg;
};

static void tell_waiting(const struct listener *to, const xmlNode *msg, const struct lrmd_rsc_info *info)
{
    const xmlNode *data = message_data(msg);
    const char *op = xml_get(data, "operation");
    lrmd_event_t event;

    event_of_request(to->node, data, info->id, info->class, op, &event);
    if (op != NULL && changes_state(event.task, event.interval_ms)) {
        event.run_time = event.rcchange_time = to->c->ops.wall(to->c->arg);
        to->fn(to->c, info, &event, to->arg);
    }
    g_hash_table_unref(event.params);
}

static void tell_held(xmlNode *msg, void *listener)
{
    struct lrmd_rsc_info info = {0};

    if (same_text(xml_get(msg, "crm_task"), "lrm_invoke") && info_of_request(message_data(msg), &info)) {
        tell_waiting(listener, msg, &info);
    }
    lrmd_rsc_info_clear(&info);
}

void lrm_foreach_pending(struct crmd *c, struct exec_node *node, lrm_pending_fn fn, void *arg)
{
    struct listener listener = {c, node, fn, arg};
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct pending_op *pending = value;

        if (changes_state(pending->task, pending->interval_ms)) {
            tell_started(c, node, pending, fn, arg);
        }
    }
    g_hash_table_iter_init(&iter, c->lrm->waiting);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct lrm_waiting *waiting = value;

        if (waiting->msg != NULL && same_text(waiting->node, node->name)) {
            tell_waiting(&listener, waiting->msg, &waiting->info);
        }
    }
    exec_foreach_held(node, tell_held, &listener);
}

static void record(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event, void *node)
{
    history_write(c, node, info, event, 0);
}

static void record_if_wanted(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                             void *node)
{
    const struct rsc_history *history = history_get(node, info->id, NULL);

    if (lrm_records_pending(node, event)) {
        history_write(c, node, history ? &history->info : info, event, 0);
    }
}

/* The DC can decide anew beside an action only if that is recorded (doc/design/transitions.md). */
static void record_held(xmlNode *msg, void *listener)
{
    if (!xml_get_true(msg, "recorded")) {
        xml_set_bool(msg, "recorded", true);
        tell_held(msg, listener);
    }
}

static void record_slow(struct crmd *c, struct exec_node *node)
{
    GHashTableIter iter;
    gpointer value;

    exec_foreach_held(node, record_held, &(struct listener){c, node, record_if_wanted, node});
    g_hash_table_iter_init(&iter, node->pending);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct pending_op *pending = value;

        if (pending->unrecorded == 0 || pending->cancelled) {
            continue;
        }
        pending->unrecorded--;
        if (pending->unrecorded == 0) {
            tell_started(c, node, pending, record, node);
        } else {
            fsa_timer_run(c, CRMD_TIMER_RECORD);
        }
    }
}

void lrm_record_slow(struct crmd *c)
{
    lrm_foreach_node(c, record_slow);
}
