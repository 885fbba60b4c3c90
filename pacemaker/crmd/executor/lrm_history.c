/* What a node did with its resources: memory of results and their form in the CIB (controller.md
 * §5.7). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/history_entry.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/transition_key.h"

char *op_key_text(const char *rsc, const char *op, unsigned interval_ms)
{
    return g_strdup_printf("%s_%s_%u", rsc, op, interval_ms);
}

void history_drop_failure(struct rsc_history *history)
{
    lrmd_event_free(history->failed);
    history->failed = NULL;
}

static void recurring_clear(struct rsc_history *history)
{
    g_list_free_full(history->recurring, lrmd_event_free);
    history->recurring = NULL;
}

void history_free(void *data)
{
    struct rsc_history *history = data;

    g_free(history->id);
    lrmd_rsc_info_clear(&history->info);
    lrmd_event_free(history->last);
    lrmd_event_free(history->failed);
    lrmd_event_free(history->moved);
    lrmd_event_free(history->before_demotion);
    recurring_clear(history);
    if (history->stop_params) {
        g_hash_table_destroy(history->stop_params);
    }
    g_free(history);
}

void pending_free(void *data)
{
    struct pending_op *pending = data;

    lrmd_rsc_info_clear(&pending->info);
    g_free(pending->op_type);
    g_free(pending->op_key);
    g_free(pending->user_data);
    if (pending->params) {
        g_hash_table_unref(pending->params);
    }
    g_free(pending);
}

/* Entry of a resource; created when info is given. */
struct rsc_history *history_get(struct exec_node *node, const char *rsc_id, const struct lrmd_rsc_info *info)
{
    struct rsc_history *history = g_hash_table_lookup(node->history, rsc_id);

    if (history || info == NULL) {
        return history;
    }
    history = g_new0(struct rsc_history, 1);
    history->id = g_strdup(rsc_id);
    history->info = lrmd_rsc_info_copy(info);
    g_hash_table_insert(node->history, g_strdup(rsc_id), history);
    return history;
}

static void recurring_drop(struct rsc_history *history, const char *op_type, unsigned interval_ms)
{
    for (GList *item = history->recurring; item; item = item->next) {
        lrmd_event_t *record = item->data;

        if (record->interval_ms == interval_ms && same_text(record->op_type, op_type)) {
            lrmd_event_free(record);
            history->recurring = g_list_delete_link(history->recurring, item);
            return;
        }
    }
}

static bool remembers_stop_params(enum pcmk_task task)
{
    return task == TASK_START || task == TASK_MONITOR || task_is_reload(task);
}

/* Instance parameters a stop will be run with: those of the last successful start, reload or probe. */
static void remember_stop_params(struct rsc_history *history, GHashTable *params)
{
    GHashTableIter iter;
    gpointer name, value;

    if (params == NULL) {
        return;
    }
    if (history->stop_params) {
        g_hash_table_destroy(history->stop_params);
    }
    history->stop_params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        if (strncmp(name, "CRM_meta_", 9) != 0) {
            g_hash_table_insert(history->stop_params, g_strdup(name), g_strdup(value));
        }
    }
}

/* A live migration ends with the stop at its source. Any other stop there says nothing of the target, which
 * may have been out of reach, so that our history must go on telling where the service went. */
static void remember_move(struct rsc_history *history, const lrmd_event_t *event)
{
    bool move = event->task == TASK_MIGRATE_TO;
    int order;

    if (move || event->task == TASK_START || event->task == TASK_MIGRATE_FROM
        || (event->task == TASK_STOP && history->moved
            && transition_keys_in_order(history->moved->user_data, event->user_data, &order) && order == 0)) {
        lrmd_event_free(history->moved);
        history->moved = move && event->rc == OCF_OK ? lrmd_event_keep(event) : NULL;
    }
}

/* The result that has the parameters with which the service runs; NULL: unknown. A probe that has found the
 * service is kept as a failure. */
static const lrmd_event_t *result_in_effect(const struct rsc_history *history)
{
    const lrmd_event_t *latest = history_latest(history), *last = history->last;

    if (latest != NULL && is_probe(latest->task, latest->interval_ms)) {
        return latest;
    }
    return last != NULL && last->task == TASK_DEMOTE ? history->before_demotion : last;
}

static void remember_before_demotion(struct rsc_history *history)
{
    const lrmd_event_t *before = result_in_effect(history);
    lrmd_event_t *kept = before != NULL ? lrmd_event_keep(before) : NULL;

    lrmd_event_free(history->before_demotion);
    history->before_demotion = kept;
}

static bool is_recovery(const struct rsc_history *history, const lrmd_event_t *success)
{
    return (success->task == TASK_START || success->task == TASK_PROMOTE) && history->failed != nullptr &&
           success->call_id > history->failed->call_id;
}

static void remember_result(struct rsc_history *history, const lrmd_event_t *event)
{
    lrm_note_finding(history, event);
    remember_move(history, event);
    if (op_failed(event->rc, event->status, event_target_rc(event->user_data))) {
        lrmd_event_free(history->failed);
        history->failed = lrmd_event_keep(event);
        history->has_recovered = false;
    } else if (event->interval_ms == 0) {
        history->has_recovered |= is_recovery(history, event);
        if (event->task == TASK_DEMOTE) {
            remember_before_demotion(history);
        }
        lrmd_event_free(history->last);
        history->last = lrmd_event_keep(event);
        if (remembers_stop_params(event->task)) {
            remember_stop_params(history, event->params);
        }
    }
    if (event->interval_ms > 0) {
        recurring_drop(history, event->op_type, event->interval_ms);
        history->recurring = g_list_prepend(history->recurring, lrmd_event_keep(event));
    } else if (event->task != TASK_MONITOR) {
        recurring_clear(history);
    }
}

const lrmd_event_t *history_latest(const struct rsc_history *history)
{
    const lrmd_event_t *last = history->last, *failed = history->failed;

    return failed && (last == NULL || failed->call_id > last->call_id) ? failed : last;
}

void history_update(struct exec_node *node, const struct lrmd_rsc_info *info, const lrmd_event_t *event)
{
    struct rsc_history *history;

    if (event->task == TASK_NOTIFY) {
        return;
    }
    history = history_get(node, event->rsc_id, info);
    if (history == NULL) {
        log_info("Resource %s no longer exists here: its result is not remembered", event->rsc_id);
        return;
    }
    history->last_callid = event->call_id;
    if (event->status == EXEC_CANCELLED) {
        if (event->interval_ms > 0) {
            recurring_drop(history, event->op_type, event->interval_ms);
        }
        return;
    }
    remember_result(history, event);
}

/* ---- the form in the CIB ---- */

static char *notify_key(const lrmd_event_t *event)
{
    const char *type = event->params ? g_hash_table_lookup(event->params, "CRM_meta_notify_type") : NULL;
    const char *op = event->params ? g_hash_table_lookup(event->params, "CRM_meta_notify_operation") : NULL;

    return g_strdup_printf("%s_%s_notify_%s_0", event->rsc_id, text_or(type, "pre"), text_or(op, "start"));
}

/* A successful reload is remembered as a start, another as a probe. */
static lrmd_event_t as_recorded(const lrmd_event_t *event)
{
    lrmd_event_t recorded = *event;

    if (task_is_reload(event->task)) {
        recorded.task = event->status == EXEC_DONE ? TASK_START : TASK_MONITOR;
        recorded.op_type = task_name(recorded.task);
    }
    return recorded;
}

struct entry_ids {
    char *id, *second;          /* second: another entry with the same content, or NULL */
    char *key;
};

static void choose_ids(struct entry_ids *ids, const lrmd_event_t *event, bool failed)
{
    ids->key = op_key_text(event->rsc_id, event->op_type, event->interval_ms);
    if (event->task == TASK_NOTIFY) {
        ids->id = notify_key(event);
    } else if (task_is_migration(event->task)) {
        ids->id = g_strdup(ids->key);
    } else if (failed) {
        ids->id = op_key_text(event->rsc_id, "last_failure", 0);
        ids->second = event->interval_ms == 0 ? op_key_text(event->rsc_id, "last", 0) : NULL;
    } else if (event->interval_ms > 0) {
        ids->id = g_strdup(ids->key);
    } else {
        ids->id = op_key_text(event->rsc_id, "last", 0);
    }
}

long long history_date(const lrmd_event_t *event)
{
    return event->interval_ms > 0 && event->rcchange_time > 0 ? event->rcchange_time : event->run_time;
}

static void add_times(xmlNode *op, const lrmd_event_t *event)
{
    if (event->run_time == 0 && event->rcchange_time == 0 && event->exec_time_ms == 0
        && event->queue_time_ms == 0) {
        return;
    }
    xml_set_int(op, "last-rc-change", history_date(event));
    xml_set_int(op, "exec-time", event->exec_time_ms);
    xml_set_int(op, "queue-time", event->queue_time_ms);
}

static void add_migration(xmlNode *op, const lrmd_event_t *event)
{
    if (event->params && task_is_migration(event->task)) {
        xml_set(op, "migrate_source", g_hash_table_lookup(event->params, "CRM_meta_migrate_source"));
        xml_set(op, "migrate_target", g_hash_table_lookup(event->params, "CRM_meta_migrate_target"));
    }
}

static const char *event_feature_set(const struct crmd *c, const lrmd_event_t *event)
{
    const char *version = event->params ? g_hash_table_lookup(event->params, "crm_feature_set") : NULL;

    return text_or(version, text_or(c->dc_version, CRM_FEATURE_SET));
}

static xmlNode *entry_write(struct crmd *c, xmlNode *parent, const char *id, const char *key,
                            const lrmd_event_t *event, const char *origin, bool failed)
{
    xmlNode *op = xml_find(parent, "lrm_rsc_op", "id", id);
    bool notify_done = event->task == TASK_NOTIFY && event->status != EXEC_PENDING;
    int rc = notify_done ? OCF_OK : event->rc;
    int status = notify_done ? EXEC_DONE : event->status;
    bool has_reason = failed || status == EXEC_PENDING; /* such as a unit's "deactivating" */
    char *made_key = NULL;
    g_autofree char *magic = NULL;
    const char *transition = event->user_data;

    if (op == NULL) {
        op = xml_add(parent, "lrm_rsc_op");
    }
    if (transition == NULL) {
        /* nobody asked for it, so anything but success is a failure */
        made_key = transition_key_text(event->call_id, -1, OCF_OK, TRANSITION_NO_UUID);
        transition = made_key;
    }
    xml_set(op, "id", id);
    xml_set(op, "operation_key", key);
    xml_set(op, "operation", event->op_type);
    xml_set(op, "crm-debug-origin", origin);
    xml_set(op, "crm_feature_set", event_feature_set(c, event));
    xml_set(op, "transition-key", transition);
    magic = transition_magic_text(status, rc, transition);
    xml_set(op, "transition-magic", magic);
    xml_set(op, "exit-reason", has_reason && event->exit_reason ? event->exit_reason : "");
    xml_set(op, "on_node", c->name);
    xml_set_int(op, "call-id", event->call_id);
    xml_set_int(op, "rc-code", rc);
    xml_set_int(op, "op-status", status);
    xml_set_int(op, "interval", event->interval_ms);
    if (event->user_data == NULL && same_text(event->exit_reason, ENTRY_ENDED_IN_MAINTENANCE)) {
        xml_set_int(op, ENTRY_ENDED_IN_MAINTENANCE, event->call_id);
    }
    add_times(op, event);
    add_migration(op, event);
    if (event->params) {
        digest_add(c, op, event->params);
    }
    g_free(made_key);
    return op;
}

/* 1. An instance fails. Its next start or promotion shows the scheduler that it has recovered.
 * 2. The entry of a demotion or probe replaces that one. The failure would count again.
 * So these entries name the failure that has ended. The start has the mark too, because the merge keeps it
 * when a new host of a remote connection, which does not know the failure, records the demotion. */
static void add_recovery(struct crmd *c, xmlNode *op, const lrmd_event_t *success)
{
    struct exec_node *node = lrm_node_find(c, success->node);
    const struct rsc_history *history =
        node != nullptr ? history_get(node, success->rsc_id, nullptr) : nullptr;

    if (history == nullptr || history->failed == nullptr) {
        return;
    }
    if (history->has_recovered || is_recovery(history, success)) {
        xml_setf(op, "recovered-from", "%d:%lld", history->failed->call_id, history_date(history->failed));
    }
}

static xmlNode *add_entries(struct crmd *c, xmlNode *parent, const struct lrmd_rsc_info *info,
                            const lrmd_event_t *event, const char *origin)
{
    const lrmd_event_t recorded = as_recorded(event);
    bool failed = event->status != EXEC_PENDING
                  && op_failed(event->rc, event->status, event_target_rc(event->user_data));
    struct entry_ids ids = {NULL, NULL, NULL};
    xmlNode *op;

    choose_ids(&ids, &recorded, failed);
    op = entry_write(c, parent, ids.id, ids.key, &recorded, origin, failed);
    output_to_history(op, failed ? event->words : NULL);
    if (ids.second) {
        op = entry_write(c, parent, ids.second, ids.key, &recorded, origin, failed);
    }
    if (!failed && event->status == EXEC_DONE && event->interval_ms == 0 && event->task != TASK_NOTIFY) {
        add_recovery(c, op, event);
    }
    if (info) {
        digests_add(c, op, info, event, event_feature_set(c, event));
    }
    g_free(ids.id);
    g_free(ids.second);
    g_free(ids.key);
    return op;
}

/* 1. A parameter of a promoted instance changes, so the instance is to be demoted, stopped and started.
 * 2. The agent lowers its promotion score in the demotion, and that aborts the transition.
 * 3. The demotion's entry has replaced the only one that showed the old parameters. No restart follows.
 * So that entry keeps the digests of the one that it replaces, and is marked as such. Upstream compares
 * no digest of a demotion. A new host of a remote connection does not know the earlier result. It writes no
 * digests, which leaves the earlier ones in the CIB, and so does a pending demotion. */
static void add_demotion(struct crmd *c, xmlNode *parent, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, const char *origin)
{
    struct exec_node *node = event->status == EXEC_DONE ? lrm_node_find(c, event->node) : NULL;
    const struct rsc_history *history = node != NULL ? history_get(node, event->rsc_id, NULL) : NULL;
    const lrmd_event_t *before = history != NULL ? result_in_effect(history) : NULL;
    lrmd_event_t recorded = *event;

    recorded.params = before != NULL ? before->params : NULL;

    xmlNode *op = add_entries(c, parent, info, &recorded, origin);

    if (event->status == EXEC_DONE) {
        xml_set_bool(op, ENTRY_DIGESTS_KEPT, true);
    }
}

void history_add_op(struct crmd *c, xmlNode *parent, const struct lrmd_rsc_info *info,
                    const lrmd_event_t *event, const char *origin)
{
    if (event->task == TASK_DEMOTE &&
        !op_failed(event->rc, event->status, event_target_rc(event->user_data))) {
        add_demotion(c, parent, info, event, origin);
    } else {
        add_entries(c, parent, info, event, origin);
    }
}

static xmlNode *resource_add(xmlNode *parent, const char *id, const struct lrmd_rsc_info *info,
                             GHashTable *params)
{
    xmlNode *resource = xml_add(parent, "lrm_resource");

    xml_set(resource, "id", id);
    if (info) {
        xml_set(resource, "type", info->type);
        xml_set(resource, "class", info->class);
        xml_set(resource, "provider", info->provider);
    }
    if (params) {
        xml_set(resource, "container", g_hash_table_lookup(params, "CRM_meta_container"));
    }
    return resource;
}

/* <node_state><lrm><lrm_resources> of a node; returns lrm_resources. */
static xmlNode *lrm_skeleton(struct crmd *c, xmlNode *state, const char *node, const char *origin)
{
    const char *uuid = node ? node : c->uuid;
    xmlNode *lrm;

    if (node) {
        xml_set(state, "remote_node", "true");
    }
    xml_set(state, "id", uuid);
    xml_set(state, "uname", node ? node : c->name);
    xml_set(state, "crm-debug-origin", origin);
    lrm = xml_add(state, "lrm");
    xml_set(lrm, "id", uuid);
    return xml_add(lrm, "lrm_resources");
}

static void write_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *cookie)
{
    bool written = rc == 0 || rc == -PCMK_ERR_DIFF_FAILED || rc == -PCMK_ERR_DIFF_RESYNC;

    (void)output;
    if (written) {
        log_trace("Resource history update completed (call=%d rc=%d)", call_id, rc);
    } else {
        log_warn("Resource update %d failed: (rc=%d) %s", call_id, rc, pcmk_strerror(rc));
    }
    if (call_id == c->lrm->last_history_call) {
        c->lrm->last_history_call = 0;
        c->ops.wake_fsa(c->arg);
    }
    if (cookie) {
        lrm_recorded(c, GPOINTER_TO_UINT(cookie), written);
    }
}

static void add_lock(xmlNode *resource, const lrmd_event_t *event, long long lock_time)
{
    bool stopped = (event->task == TASK_STOP && event->rc == OCF_OK)
                   || (event->task == TASK_MONITOR && event->rc == OCF_NOT_RUNNING);

    if (lock_time > 0) {
        xml_set_int(resource, "shutdown-lock", stopped ? lock_time : 0);
    }
}

static void write_entry(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                        const lrmd_event_t *event, long long lock_time, unsigned cookie, unsigned timeout_s)
{
    xmlNode *status XML_AUTO = xml_new("status");
    xmlNode *resources = lrm_skeleton(c, xml_add(status, "node_state"), node->name, __func__);
    xmlNode *resource = resource_add(resources, event->rsc_id, info, event->params);
    int options = CIB_QUORUM_OVERRIDE;

    if (c->state == S_ELECTION || c->state == S_PENDING) {
        options |= CIB_SCOPE_LOCAL;
    }
    if (event->status != EXEC_PENDING) {
        add_lock(resource, event, lock_time);
    }
    checks_add_record(node, resource);
    history_add_op(c, resource, info, event, "do_update_resource");
    lrm_late_note(c, node, info, event, lock_time);

    struct crmd_cib_call call = {.op = "cib_modify", .section = "status", .data = status,
                                 .options = options | CIB_CAN_CREATE, .timeout_s = timeout_s};

    c->lrm->last_history_call = core_cib_call_full(c, &call, write_done, GUINT_TO_POINTER(cookie), NULL);
}

void history_write(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time)
{
    write_entry(c, node, info, event, lock_time, 0, 0);
}

void history_write_first(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info,
                         const lrmd_event_t *event, unsigned cookie, unsigned timeout_s)
{
    write_entry(c, node, info, event, 0, cookie, timeout_s);
}

int history_unanswered_call(const struct crmd *c)
{
    return c->lrm->last_history_call;
}

/* ---- the whole history at join ---- */

static gint compare_text(gconstpointer a, gconstpointer b)
{
    return strcmp(a, b);
}

static void dump_record(struct crmd *c, xmlNode *resource, const struct rsc_history *history,
                        const lrmd_event_t *record)
{
    if (record) {
        history_add_op(c, resource, &history->info, record, "build_active_RAs");
    }
}

static void dump_history(struct crmd *c, const struct exec_node *node, xmlNode *resources,
                         const struct rsc_history *history)
{
    GHashTable *params = history->last ? history->last->params : NULL;
    xmlNode *resource = resource_add(resources, history->id, &history->info, params);

    checks_add_record(node, resource);
    dump_record(c, resource, history, history->failed);
    dump_record(c, resource, history, history->moved);
    dump_record(c, resource, history, history->last);
    for (GList *item = history->recurring; item; item = item->next) {
        dump_record(c, resource, history, item->data);
    }
}

static xmlNode *resource_of(xmlNode *resources, const struct lrmd_rsc_info *info, const lrmd_event_t *event)
{
    xmlNode *resource = xml_find(resources, "lrm_resource", "id", event->rsc_id);

    return resource != NULL ? resource : resource_add(resources, event->rsc_id, info, event->params);
}

/* As record-pending writes it: in the place of the last result. */
static void dump_pending(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                         void *resources)
{
    history_add_op(c, resource_of(resources, info, event), info, event, "build_active_RAs");
}

static void dump_pending_beside(struct crmd *c, const struct lrmd_rsc_info *info, const lrmd_event_t *event,
                                void *resources)
{
    XML_AUTO xmlNode *scratch = xml_new("lrm_resource");

    history_add_op(c, scratch, info, event, "build_active_RAs");
    pending_report_add(resource_of(resources, info, event), xml_first(scratch, "lrm_rsc_op"));
}

static void dump_node(struct crmd *c, struct exec_node *node, xmlNode *resources, lrm_pending_fn add_pending)
{
    GList *names = g_list_sort(g_hash_table_get_keys(node->history), compare_text);

    for (GList *item = names; item; item = item->next) {
        dump_history(c, node, resources, g_hash_table_lookup(node->history, item->data));
    }
    g_list_free(names);
    lrm_foreach_pending(c, node, add_pending, resources);
}

xmlNode *history_add_remote(struct crmd *c, struct exec_node *node, xmlNode *status)
{
    xmlNode *resources = lrm_skeleton(c, xml_add(status, "node_state"), node->name, __func__);

    dump_node(c, node, resources, dump_pending);
    return resources;
}

xmlNode *history_node_state(struct crmd *c)
{
    xmlNode *parent XML_AUTO = xml_new("status");
    xmlNode *state = node_state_add(c, parent, local_peer(c), UPDATE_CLUSTER | UPDATE_PEER, __func__);
    xmlNode *lrm, *resources;

    if (state == NULL) {
        return NULL;
    }
    lrm = xml_add(state, "lrm");
    xml_set(lrm, "id", c->uuid);
    resources = xml_add(lrm, "lrm_resources");
    dump_node(c, c->lrm->local, resources, dump_pending_beside);
    if (end_minds_former(c)) {
        former_add(c, resources);
    }
    return xml_copy(state);
}

/* ---- digests of remote nodes for a new DC ---- */

static gboolean spellings_differ(gpointer name, gpointer value, gpointer arg)
{
    return value != NULL && xml_value_spellings_differ(value);
}

/* Only the digests change, and only if the CIB has that very result. */
static void respell(struct crmd *c, const char *node, const struct rsc_history *history,
                    const lrmd_event_t *record)
{
    static const char *const copied[] = {"id", "op-digest", "op-restart-digest", "op-secure-digest"};

    if (record == NULL || record->params == NULL || !g_hash_table_find(record->params, spellings_differ, NULL)
        || op_failed(record->rc, record->status, event_target_rc(record->user_data))) {
        return;
    }
    xmlNode *resource XML_AUTO = xml_new("lrm_resource");
    xmlNode *change XML_AUTO = xml_new("lrm_rsc_op");

    dump_record(c, resource, history, record);

    const xmlNode *op = xml_first(resource, "lrm_rsc_op");
    g_autofree char *path =
        g_strdup_printf(STATE_PATH "/lrm//lrm_rsc_op[@id='%s' and @transition-magic='%s']", node, xml_id(op),
                        xml_get(op, "transition-magic"));

    for (size_t i = 0; i < G_N_ELEMENTS(copied); i++) {
        xml_set(change, copied[i], xml_get(op, copied[i]));
    }
    core_cib_call(c, "cib_modify", path, change, CIB_XPATH | CIB_QUORUM_OVERRIDE, NULL, NULL, NULL);
}

/* A join reports our own history again, but not that of the remote nodes that we are connected to. */
void history_respell_remotes(struct crmd *c)
{
    GHashTableIter nodes, resources;
    gpointer value;

    g_hash_table_iter_init(&nodes, c->lrm->remotes);
    while (g_hash_table_iter_next(&nodes, NULL, &value)) {
        const struct exec_node *node = value;

        g_hash_table_iter_init(&resources, node->history);
        while (node->connected && g_hash_table_iter_next(&resources, NULL, &value)) {
            const struct rsc_history *history = value;

            respell(c, node->name, history, history->last);
            for (GList *item = history->recurring; item; item = item->next) {
                respell(c, node->name, history, item->data);
            }
        }
    }
}

/* ---- deletion ---- */

static void erased(struct crmd *c, int call_id, int rc, const xmlNode *output, void *xpath)
{
    (void)c;
    (void)output;
    if (rc < 0) {
        log_warn("Could not delete resource history %s: %s | call=%d", (const char *)xpath,
                 pcmk_strerror(rc), call_id);
    }
}

void history_erase(struct crmd *c, const char *node, const char *rsc_id)
{
    char *xpath =
        g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource[@id='%s']", node, rsc_id);
    struct crmd_cib_call call = {
        .op = "cib_delete", .section = xpath, .options = CIB_QUORUM_OVERRIDE | CIB_XPATH,
    };

    lrm_late_forget(c, node, rsc_id);
    core_cib_call_full(c, &call, erased, xpath, g_free);
}
