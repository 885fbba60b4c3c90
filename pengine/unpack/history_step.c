/* What one history entry changes in the state of a resource on a node. */
#include "pengine/unpack/history.h"

/* An entry's result as the scheduler understands it, which may not be what was recorded. */
struct outcome {
    enum ocf_exit rc;
    enum exec_status status;
};

/* ---- what is said of an entry ---- */

static const char *reason_of(const struct history_entry *op)
{
    return text_or(xml_get(op->xml, "exit-reason"), "");
}

static const char *when(pe_sched *s, const struct history_entry *op)
{
    return op->changed > 0 ? pe_time_text(s, op->changed) : "unknown time";
}

/* The arguments of "(%s%s%s)": what an operation ended with, and why. */
#define RESULT(rc, op) ocf_exit_str(rc), *reason_of(op) != '\0' ? ": " : "", reason_of(op)

/* In old histories the id of an entry is its key. */
static const char *key_of_entry(const struct history_entry *op)
{
    return text_or(xml_get(op->xml, "operation_key"), op->id);
}

static pe_node *migration_target(pe_sched *s, const struct history_entry *op)
{
    return pe_node_by_name(s, xml_get(op->xml, "migrate_target"));
}

/* ---- state changes ---- */

static void record_failure(struct evaluation *e, const struct history_entry *op)
{
    pe_sched *s = e->s;
    const char *key = xml_get(op->xml, "operation_key"), *task;
    uint32_t interval;

    if (!e->node->online) {
        return;
    }
    g_autofree char *combined = g_strdup_printf("%s\n%s", text_or(key, ""), e->node->name);

    if (!g_hash_table_add(s->priv->failed_keys, g_ascii_strdown(combined, -1))) {
        return;
    }
    if (s->n_failed == s->cap_failed) {
        s->failed = pe_grow(s, s->failed, &s->cap_failed, s->n_failed, sizeof(*s->failed));
    }
    struct pe_failed_op *failed = &s->failed[s->n_failed++];

    *failed = (struct pe_failed_op){
        .xml = (xmlNode *)op->xml, .entry = op, .node = e->node->name, .rsc_id = e->r->id};
    if (key != NULL && !pe_parse_op_key(s, key, &failed->key_rsc, &task, &interval)) {
        failed->key_rsc = NULL;
    }
}

static void set_active(pe_rsc *r)
{
    r->role = pe_top(r)->promotable ? ROLE_UNPROMOTED : ROLE_STARTED;
}

static void set_at_least_active(pe_rsc *r)
{
    if (r->role < ROLE_STARTED) {
        set_active(r);
    }
}

/* What a ban because of a failure on the node applies to. */
static pe_rsc *fail_parent(pe_rsc *r)
{
    return r->unique ? r : pe_top(r);
}

static void block_if_unrecoverable(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    if (!e->expired && op->task == TASK_STOP && !pe_can_fence(e->s, e->node)) {
        pe_graph_error(e->s, "check_recoverable",
                       "No further recovery can be attempted for %s because %s on %s failed (%s%s%s) at %s | "
                       "rc=%d id=%s",
                       e->r->id, op->task_text, e->node->name, RESULT(rc, op), when(e->s, op), rc, op->id);
        e->r->managed = false;
        e->r->blocked = true;
    }
}

static void forget_recovery(struct evaluation *e)
{
    e->on_fail = ONFAIL_IGNORE;
    e->r->next = ROLE_UNKNOWN;
}

static void clear_failure(struct evaluation *e)
{
    switch (e->on_fail) {
    case ONFAIL_BLOCK:
    case ONFAIL_IGNORE:
    case ONFAIL_DEMOTE:
    case ONFAIL_RECOVER:
    case ONFAIL_RESTART_CONTAINER: forget_recovery(e); break;
    case ONFAIL_RESET_REMOTE:
        if (e->r->reconnect_ms == 0) {
            forget_recovery(e);
        }
        break;
    default: break;
    }
}

/* ---- a success ---- */

/* Returns whether the operation ends an earlier failure. */
static bool take_role_after(struct evaluation *e, const struct history_entry *op)
{
    pe_rsc *r = e->r;

    switch (op->task) {
    case TASK_MONITOR:
        if (entry_is_probe(op) && own_has_recovered(op, e->last_failure)) {
            if (rc_undegraded(op->rc) == OCF_OK) { /* the failure may have left the role Promoted */
                set_active(r);
            }
            return true;
        }
        set_at_least_active(r);
        return e->last_failure != NULL && same_text(key_of_entry(op), key_of_entry(e->last_failure));
    case TASK_START:
    case TASK_MIGRATE_FROM: r->role = ROLE_STARTED; return true;
    case TASK_STOP: r->role = ROLE_STOPPED; return true;
    case TASK_PROMOTE: r->role = ROLE_PROMOTED; return true;
    case TASK_DEMOTE:
        r->role = ROLE_UNPROMOTED;
        return e->on_fail == ONFAIL_DEMOTE || own_has_recovered(op, e->last_failure);
    case TASK_MIGRATE_TO: history_migration(e, op, DEPARTED); return false;
    default: set_at_least_active(r); return false;
    }
}

static void success(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    bool is_down = rc == OCF_NOT_INSTALLED || rc == OCF_NOT_RUNNING || op->task == TASK_STOP;

    e->last_sound = !is_down && op->task != TASK_MIGRATE_TO;
    e->r->supposed = e->r->supposed && is_down;
    if (rc == OCF_NOT_INSTALLED || e->maskable) {
        e->r->role = ROLE_STOPPED;
        return;
    }
    bool ends_failure = rc == OCF_NOT_RUNNING ? true : take_role_after(e, op);

    if (ends_failure) {
        clear_failure(e);
    }
}

/* ---- a failure ---- */

static void report_failure(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    pe_message(e->s, PE_WARNING, "unpack_rsc_op_failure",
               "Unexpected result (%s%s%s) was recorded for %s of %s on %s at %s | rc=%d id=%s",
               RESULT(rc, op), entry_is_probe(op) ? "probe" : op->task_text, e->r->id, e->node->name,
               when(e->s, op), rc, op->id);
    if (entry_is_probe(op) && rc != OCF_OK) {
        pe_message(e->s, PE_NOTICE, "unpack_rsc_op_failure",
                   "To stop probing %s on %s, ban it from that node by a location constraint with "
                   "resource-discovery=never",
                   e->r->id, e->node->name);
    }
}

static void take_role_after_failure(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc,
                                    enum pe_on_fail on_fail)
{
    pe_rsc *r = e->r;

    if (op->task == TASK_MIGRATE_TO) {
        history_migration(e, op, DEPARTURE_FAILED);
    } else if (op->task == TASK_MIGRATE_FROM) {
        history_migration(e, op, ARRIVAL_FAILED);
    } else if (op->task == TASK_PROMOTE) {
        r->role = ROLE_PROMOTED;
    } else if (op->task == TASK_DEMOTE && on_fail == ONFAIL_BLOCK) {
        r->role = ROLE_PROMOTED;
        r->next = ROLE_STOPPED;
    } else if (op->task == TASK_DEMOTE) {
        r->role = rc == OCF_NOT_RUNNING ? ROLE_STOPPED : ROLE_UNPROMOTED;
    }
    if (entry_is_probe(op) && rc == OCF_NOT_INSTALLED) {
        r->role = ROLE_STOPPED;
    } else if (r->role < ROLE_STARTED) {
        set_active(r);
        r->supposed = entry_is_probe(op) && !r->fencedev; /* a device harms nobody where it is twice */
    }
}

static void failure(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    pe_rsc *r = e->r;
    enum pcmk_role fail_role;
    enum pe_on_fail on_fail = pe_entry_on_fail(e->s, r, op, &fail_role);

    e->last_failure = op;
    e->last_sound = false;
    if (e->s->symmetric || rc != OCF_NOT_INSTALLED) {
        report_failure(e, op, rc);
        record_failure(e, op);
    }
    if (e->on_fail < on_fail) {
        e->on_fail = on_fail;
    }
    if (op->task == TASK_STOP) {
        pe_ban(e->s, r, e->node, WHY_STOP_FAILED);
    }
    take_role_after_failure(e, op, rc, on_fail);
    if (fail_role != ROLE_STARTED && r->next < fail_role) {
        r->next = fail_role;
    }
    if (fail_role == ROLE_STOPPED) {
        pe_rsc *top = pe_top(r);

        pe_message(e->s, PE_NOTICE, "unpack_rsc_op_failure",
                   "%s will not be started under current conditions", r->id);
        pe_rebuild_allowed(e->s, pe_is_clone(top) && !r->unique ? top : r, WHY_ON_FAIL_STOP);
    }
}

static void take_error(struct evaluation *e, const struct history_entry *op, struct outcome outcome)
{
    enum ocf_exit rc = outcome.rc;
    enum pcmk_role fail_role;
    enum pe_on_fail configured = pe_entry_on_fail(e->s, e->r, op, &fail_role);

    if (configured == ONFAIL_IGNORE || (configured == ONFAIL_RESTART_CONTAINER && op->task == TASK_STOP)) {
        pe_message(e->s, PE_WARNING, "unpack_rsc_op",
                   "Pretending failed %s (%s%s%s) of %s on %s at %s succeeded | rc=%d id=%s", op->task_text,
                   RESULT(rc, op), e->r->id, e->node->name, when(e->s, op), rc, op->id);
        success(e, op, op->expected);
        e->r->fail_ignored = true;
        record_failure(e, op);
        if (configured == ONFAIL_RESTART_CONTAINER && e->on_fail <= ONFAIL_RECOVER) {
            e->on_fail = configured;
        }
        return;
    }
    failure(e, op, rc);
    if (outcome.status == EXEC_ERROR_HARD) {
        pe_message(e->s, rc == OCF_NOT_INSTALLED ? PE_NOTICE : PE_ERROR, "unpack_rsc_op",
                   "Preventing %s from restarting on %s because of hard failure (%s%s%s)| rc=%d id=%s",
                   fail_parent(e->r)->id, e->node->name, RESULT(rc, op), rc, op->id);
        pe_ban(e->s, fail_parent(e->r), e->node, WHY_HARD_ERROR);
    } else if (outcome.status == EXEC_ERROR_FATAL) {
        pe_message(e->s, PE_ERROR, "unpack_rsc_op",
                   "Preventing %s from restarting anywhere because of fatal failure (%s%s%s) | rc=%d id=%s",
                   fail_parent(e->r)->id, RESULT(rc, op), rc, op->id);
        pe_ban(e->s, fail_parent(e->r), NULL, WHY_FATAL_ERROR);
    }
}

static void not_installed(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    enum pcmk_role fail_role;

    if (pe_entry_on_fail(e->s, e->r, op, &fail_role) == ONFAIL_IGNORE) {
        e->on_fail = ONFAIL_MIGRATE;
    }
    pe_ban(e->s, fail_parent(e->r), e->node, WHY_NOT_INSTALLED);
    failure(e, op, rc);
}

static void cannot_run_here(struct evaluation *e, const struct history_entry *op)
{
    pe_message(e->s, PE_NOTICE, "unpack_rsc_op", "Treating probe result '%s' for %s on %s as 'not running'",
               ocf_exit_str(op->rc), e->r->id, e->node->name);
    success(e, op, op->expected);
    record_failure(e, op);
    pe_ban(e->s, fail_parent(e->r), e->node, WHY_PROBE);
}

/* ---- an operation without a result ---- */

/* An operation that the DC awaits will end: a start is as good as done, though what depends on it waits; what
 * stops or is demoted still has its role, loses it, and gets it again if that is wanted. Where nodes live is
 * not decided before it ended. */
static void under_way(struct evaluation *e, const struct history_entry *op)
{
    pe_node *target = op->task == TASK_MIGRATE_TO ? migration_target(e->s, op) : NULL;

    if (op->task == TASK_MONITOR) { /* only inputs that earlier releases have saved mark one */
        return;
    }
    PE_PUSH(e->s, &e->s->in_flight, ((struct pe_in_flight){e->r, e->node, op->task, target}));
    if (pe_carries_node(e->r)) {
        return;
    }
    if (op->task == TASK_START) {
        clear_failure(e);
    } else if (op->task == TASK_STOP) {
        e->r->stop_under_way = true;
        clear_failure(e);
        set_at_least_active(e->r);
    } else if (op->task == TASK_DEMOTE) {
        e->r->demote_under_way = true;
        e->r->role = ROLE_PROMOTED;
    }
}

/* A failure is recorded under an id of its own, so the entry of the pending operation may stay behind. */
static bool has_failed_since(const struct evaluation *e, const struct history_entry *op)
{
    const struct history_entry *failed = e->last_failure;

    return failed != NULL && entry_is_of(failed, op->task, op->task_text, op->interval_ms) &&
           op->changed >= 0 && failed->changed >= op->changed;
}

static void pending(struct evaluation *e, const struct history_entry *op)
{
    if (xml_get_true(op->xml, "under-way")) {
        under_way(e, op);
    } else if (has_failed_since(e, op)) {
        return;
    }
    if (op->task == TASK_START) {
        e->r->start_pending = true;
        e->last_sound = false; /* the start has replaced the stop, so an old monitor may precede it */
        set_active(e->r);
    } else if (op->task == TASK_PROMOTE) {
        e->r->role = ROLE_PROMOTED;
    } else if (op->task == TASK_MIGRATE_TO) {
        e->r->arrives_on = migration_target(e->s, op);
        e->r->arrives_from = e->node;
    }
    if (e->r->pending_task == NULL && !entry_is_probe(op)) {
        e->r->pending_task = op->task_text;
        e->r->pending_node = e->node;
    }
}

/* ---- the outcome ---- */

/* What the agent's exit code says of the resource's role, and of how grave a failure is. */
static enum exec_status judge_exit(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc,
                                   bool is_unwanted)
{
    enum exec_status plain = is_unwanted ? EXEC_ERROR : EXEC_DONE;

    switch (rc) {
    case OCF_OK: return plain;
    case OCF_NOT_RUNNING:
        if (is_unwanted && e->r->managed) {
            return EXEC_ERROR;
        }
        e->r->role = ROLE_STOPPED;
        forget_recovery(e);
        return EXEC_DONE;
    case OCF_RUNNING_PROMOTED:
        if (!e->expired || op->expected == OCF_RUNNING_PROMOTED) {
            e->r->role = ROLE_PROMOTED;
        }
        return plain;
    case OCF_FAILED_PROMOTED:
        if (!e->expired) {
            e->r->role = ROLE_PROMOTED;
        }
        return EXEC_ERROR;
    case OCF_NOT_CONFIGURED: return EXEC_ERROR_FATAL;
    case OCF_UNIMPLEMENTED:
        if (op->interval_ms > 0) {
            return EXEC_NOT_SUPPORTED;
        }
        block_if_unrecoverable(e, op, rc);
        return EXEC_ERROR_HARD;
    case OCF_NOT_INSTALLED:
    case OCF_INVALID_PARAM:
    case OCF_INSUFFICIENT_PRIV: block_if_unrecoverable(e, op, rc); return EXEC_ERROR_HARD;
    default: return EXEC_ERROR;
    }
}

static struct outcome outcome_of(struct evaluation *e, const struct history_entry *op)
{
    struct outcome outcome = {rc_undegraded(op->rc), op->status};

    if (rc_is_degraded(op->rc) && !e->expired) {
        record_failure(e, op);
    }
    if (e->maskable) {
        outcome = (struct outcome){OCF_NOT_RUNNING, EXEC_DONE};
    }
    if (outcome.status != EXEC_DONE && outcome.status != EXEC_ERROR) {
        return outcome; /* the agent has not answered */
    }
    const struct op_result result = {op->expected != outcome.rc && entry_is_probe(op), outcome.status,
                                     outcome.rc, op->expected};

    if (op->expected < 0) {
        pe_message(e->s, PE_WARNING, "remap_operation",
                   "Expected result not found for %s on %s (corrupt or obsolete CIB?)", key_of_entry(op),
                   e->node->name);
    }
    outcome.status = judge_exit(e, op, outcome.rc, result_is_unwanted(result));
    return outcome;
}

static void apply_outcome(struct evaluation *e, const struct history_entry *op, struct outcome outcome)
{
    pe_rsc *connection = e->node->type == PE_REMOTE ? e->node->conn : NULL;

    switch (outcome.status) {
    case EXEC_PENDING: pending(e, op); break;
    case EXEC_DONE: success(e, op, outcome.rc); break;
    case EXEC_NOT_INSTALLED: not_installed(e, op, outcome.rc); break;
    case EXEC_NOT_CONNECTED:
        if (connection != NULL && connection->managed) {
            connection->failed = connection->stop_wanted = true;
        }
        take_error(e, op, outcome);
        break;
    case EXEC_NO_FENCE_DEVICE:
    case EXEC_NO_SECRETS: take_error(e, op, (struct outcome){outcome.rc, EXEC_ERROR_HARD}); break;
    default: take_error(e, op, outcome);
    }
}

/* ---- entries that do not count ---- */

static bool is_usable(struct evaluation *e, const struct history_entry *op)
{
    if (op->task_text == NULL || op->id == NULL) {
        pe_config_error(e->s, "unpack_rsc_op", "Ignoring a history entry of %s on %s without %s", e->r->id,
                        e->node->name, op->task_text == NULL ? "operation" : "id");
        return false;
    }
    bool has_known_status = op->status >= EXEC_PENDING && op->status <= EXEC_NO_SECRETS;

    if (op->task == TASK_NOTIFY || op->task == TASK_META_DATA || !has_known_status) {
        return false;
    }
    if (op->status == EXEC_CANCELLED) {
        pe_error(e->s, "unpack_rsc_op", "Resource history contains cancellation '%s' (%s of %s on %s at %s)",
                 op->id, op->task_text, e->r->id, e->node->name, when(e->s, op));
        return false;
    }
    return true;
}

static void reschedule(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    struct pe_private *p = e->s->priv;

    pe_message(e->s, PE_NOTICE, "unpack_rsc_op",
               "Rescheduling %s after failure expired on %s | actual=%d expected=%d magic=%s",
               key_of_entry(op), e->node->name, rc, op->expected, xml_get(op->xml, "transition-magic"));
    if (p->override == NULL) {
        p->override = g_hash_table_new(g_direct_hash, g_direct_equal);
    }
    g_hash_table_insert(p->override, (gpointer)op->xml, (char *)"calculated-failure-timeout");
}

/* Returns false if the expired entry counts all the same. */
static bool forget_expired(struct evaluation *e, const struct history_entry *op, enum ocf_exit rc)
{
    if (e->maskable && op->rc != op->expected) {
        if (e->r->role <= ROLE_STOPPED) {
            e->r->role = ROLE_UNKNOWN;
        }
        return true;
    }
    if (rc == op->expected) {
        return false;
    }
    if (op->interval_ms == 0) {
        return true;
    }
    if (pe_clean(e->node)) {
        reschedule(e, op, rc);
        return true;
    }
    return false;
}

void history_step(struct evaluation *e, const struct history_entry *op)
{
    if (!is_usable(e, op)) {
        return;
    }
    e->expired = op->status != EXEC_NOT_INSTALLED && pe_check_expired(e->s, e->r, e->node, e->history, op);
    if (e->expired && op->rc != op->expected && op->task == TASK_START &&
        g_str_has_suffix(op->id, "_last_0")) {
        e->r->role = ROLE_UNKNOWN; /* this entry replaced the stop that ended what older monitors tell */
    }
    /* A guest node need not be able to run containers: upstream does not even probe them there. */
    bool is_container_on_guest = pe_is_guest(e->node) && pe_contained_connection(e->s, e->r) != NULL;

    e->maskable = pe_maskable_probe(op) && (!pe_bundled(e->r) || is_container_on_guest);
    const struct outcome outcome = outcome_of(e, op);

    if (e->expired && forget_expired(e, op, outcome.rc)) {
        return;
    }
    if (e->maskable) {
        cannot_run_here(e, op);
    } else {
        apply_outcome(e, op, outcome);
    }
}
