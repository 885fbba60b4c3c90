/* Results of operations as the transition engine sees them: classification, confirmation, fail counts
 * (controller.md §4.7, §4.8). */
#include "pacemaker/crmd/transition/claims.h"
#include "pacemaker/crmd/transition/transition_private.h"

#include "lib/common/op_key.h"
#include "lib/common/transition_key.h"
#include "lib/common/config/history_entry.h"
#include "lib/common/config/op_result.h"

/* ---- fail counts ---- */

static const char *failure_value(struct crmd *c, enum pcmk_task task, unsigned interval_ms, bool forced)
{
    const char *value = NULL;

    if (task == TASK_START) {
        value = c->te->failed_start_offset;
    } else if (task == TASK_STOP) {
        value = c->te->failed_stop_offset;
    } else if (interval_ms > 0 || task == TASK_PROMOTE || task == TASK_DEMOTE || forced) {
        return "value++";
    }
    if (value && strcasecmp(value, INFINITY_TEXT) != 0) {
        value = "value++";
    }
    return value;
}

static void update_failcount(struct crmd *c, const xmlNode *op, const char *node, int rc, int target_rc,
                             bool forced, bool ignore)
{
    const char *key = xml_get(op, "operation_key");
    struct op_key parts;

    if (rc == target_rc || same_text(xml_get(op, "crm-debug-origin"), "build_active_RAs")) {
        return;
    }
    if (!op_key_parse(key, &parts)) {
        log_err("Could not parse operation key '%s' of a failure", text_or(key, "none"));
        return;
    }

    char *rsc = g_strndup(parts.rsc, parts.rsc_length);
    char *task = g_strndup(parts.task, parts.task_length);
    const char *value = failure_value(c, task_named(task), parts.interval_ms, forced);

    if (value) {
        char *fail_name = g_strdup_printf("fail-count-%s#%s_%u", rsc, task, parts.interval_ms);
        char *last_name = g_strdup_printf("last-failure-%s#%s_%u", rsc, task, parts.interval_ms);
        char *now = g_strdup_printf("%lld", c->ops.wall(c->arg));
        struct crmd_attr attrs[] = {{last_name, now}, {fail_name, value}};

        log_info("Updating %s for %s on %s after failed %s: rc=%d (update=%s, time=%s)",
                 ignore ? "last failure" : "failcount", rsc, node, task, rc, value, now);
        c->ops.attr_update(c->arg, node, peers_find_remote(c->peers, node) != NULL, attrs, ignore ? 1 : 2);
        if (!ignore && c->attrd_is_missing) {
            c->attrd_is_needed = true;
        }
        g_free(fail_name);
        g_free(last_name);
        g_free(now);
    }
    g_free(rsc);
    g_free(task);
}

/* ---- one result ---- */

struct cancel_match {
    const char *key, *uuid;
};

static bool is_cancel_of(struct te_action *action, const void *arg)
{
    const struct cancel_match *match = arg;

    return action->executed && action->task == TASK_CANCEL
           && same_text(xml_get(action->xml, "operation_key"), match->key)
           && same_text(te_node_uuid(action), match->uuid);
}

/* Confirm the graph's cancellation of an operation on a node; false when none has been sent. */
bool te_confirm_cancel(struct crmd *c, const char *key, const char *uuid)
{
    struct cancel_match match = {key, uuid};
    struct te_action *cancel = c->te->graph ? graph_find_key(c->te->graph, key, is_cancel_of, &match) : NULL;

    if (cancel == NULL) {
        return false;
    }
    log_info("Cancellation of %s on %s confirmed (action %d)", key, text_or(te_node(cancel), uuid),
             cancel->id);
    te_confirm(c, cancel);
    return true;
}

struct result {
    const xmlNode *op;
    const char *node;           /* uuid */
    const char *name;
    const char *key;
    int rc, status, call_id;
    struct transition_key asked;        /* the parts of key */
    long long interval_ms;
    bool ignore;
};

static void abort_for_result(struct crmd *c, const struct result *r, int priority, const char *text)
{
    char *detail = g_strdup_printf(" by operation %s '%s' on %s",
                                   text_or(xml_get(r->op, "operation_key"), xml_id(r->op)),
                                   text_or(xml_get(r->op, "operation"), "?"), text_or(r->name, r->node));

    te_abort(c, priority, DONE_RESTART, text, detail);
    g_free(detail);
}

/* What runs by itself since may fail while the transition that began it still goes on. */
static bool failed_since(const struct te_action *action, const struct result *r)
{
    return r->interval_ms != 0 && !action->failed && r->status != EXEC_CANCELLED
           && r->rc != r->asked.target_rc;
}

static bool is_stop_on(struct te_action *action, const void *node)
{
    return action->task == TASK_STOP && same_text(te_node(action), node);
}

/* A demotion takes the place of a reload that is due, and cancels the instance's monitors. A stop and a start
 * make up for both. Without them, only the next decision plans the reload, or the monitors of an instance
 * that is promoted again. */
static bool demotes_without_stop(struct crmd *c, const struct te_action *action)
{
    const char *rsc = xml_id(xml_first(action->xml, "primitive")), *node = te_node(action);

    return action->task == TASK_DEMOTE && graph_find_of(c->te->graph, rsc, is_stop_on, node) == NULL;
}

/* A cleanup cancels the operations that wait in the executor's queue, and they end with the code of a
 * success. A service whose stop is cancelled still runs. */
static bool was_never_run(const struct result *r)
{
    return r->interval_ms == 0 && r->status == EXEC_CANCELLED;
}

/* The result belongs to the running transition: confirm its action. False: nothing more to do. */
static bool result_of_graph(struct crmd *c, struct result *r, struct te_action *action)
{
    if (action == NULL) {
        abort_for_result(c, r, SCORE_INF, "Unknown event");
        return true;
    }
    r->name = te_node(action);      /* who answers for a remote node may be the one that is connected to it */
    if (action->confirmed && failed_since(action, r)) {
        action->failed = true;
        r->ignore = same_text(te_meta(action, "CRM_meta_on_fail"), "ignore");
        abort_for_result(c, r, SCORE_INF, "Change in recurring result");
        return true;
    }
    if (action->confirmed) {
        log_debug("Action %d was already confirmed", r->asked.action);
        return false;
    }
    if (same_text(te_meta(action, "CRM_meta_on_fail"), "ignore")) {
        r->ignore = true;
    } else if (r->rc != r->asked.target_rc || was_never_run(r)) {
        action->failed = true;
        r->ignore = te_meta(action, "CRM_meta_trial") != NULL; /* a host of upstream records its failure */
    }
    te_confirm(c, action);
    if (action->failed) {
        abort_for_result(c, r, action->synapse->stated_priority + 1, "Event failed");
    } else if (demotes_without_stop(c, action)) {
        te_schedule_again(c, "A reload or monitor may be due after a demotion");
    }
    return true;
}

/* A result nobody asked for stands twice in the history (last and last failure) and must be counted once. */
static bool seen_before(struct crmd *c, const struct result *r)
{
    char *same = g_strdup_printf("%s %s %d %s %s", r->node, text_or(xml_get(r->op, "operation_key"), ""),
                                 r->call_id, r->key, text_or(xml_get(r->op, "last-rc-change"), ""));
    bool seen = same_text(same, c->te->last_unexpected);

    replace_text(&c->te->last_unexpected, same);
    g_free(same);
    return seen;
}

/* Decide what the result means (§4.7). False: it is of no further interest. */
static bool classify(struct crmd *c, struct result *r, bool *forced)
{
    bool ours = transition_key_is_from(&r->asked, c->te->uuid);

    if (r->interval_ms != 0 && r->status == EXEC_CANCELLED &&
        te_confirm_cancel(c, xml_get(r->op, "operation_key"), r->node)) {
        return false;
    }
    if (r->asked.transition == -1) {
        if (seen_before(c, r)) {
            return false;
        }
        *forced = true;
        abort_for_result(c, r, SCORE_INF, "Unexpected event");
    } else if (r->asked.action < 0 || !ours) {
        abort_for_result(c, r, SCORE_INF, "Foreign event");
    } else if (r->asked.transition != c->te->graph->id || c->te->graph->complete) {
        if (r->interval_ms != 0 && r->status == EXEC_CANCELLED) {
            return false;
        }
        abort_for_result(c, r, SCORE_INF, r->interval_ms != 0 ? "Change in recurring result"
                         : r->asked.transition != c->te->graph->id ? "Old event" : "Inactive graph");
    } else {
        return result_of_graph(c, r, graph_action(c->te->graph, r->asked.action));
    }
    return true;
}

static void log_result(const struct result *r)
{
    const char *key = text_or(xml_get(r->op, "operation_key"), xml_id(r->op));
    const char *reason = xml_get(r->op, "exit-reason");
    bool has_reason = reason && reason[0];

    if (r->rc == r->asked.target_rc) {
        log_info("Transition %d action %d (%s on %s) confirmed: %s | rc=%d call-id=%d", r->asked.transition,
                 r->asked.action, key, text_or(r->name, r->node), ocf_exit_str(r->rc), r->rc, r->call_id);
    } else {
        log_notice("Transition %d action %d (%s on %s): expected '%s' but got '%s'%s%s%s | target-rc=%d "
                   "rc=%d call-id=%d",
                   r->asked.transition, r->asked.action, key, text_or(r->name, r->node),
                   ocf_exit_str(r->asked.target_rc), ocf_exit_str(r->rc), has_reason ? " (" : "",
                   has_reason ? reason : "", has_reason ? ")" : "", r->asked.target_rc, r->rc, r->call_id);
    }
}

const char *name_of_uuid(struct crmd *c, const char *uuid)
{
    peer_t *peer = uuid ? peers_find_uuid(c->peers, uuid) : NULL;

    return peer ? peer->name : NULL;
}

/* The connection has failed, and not the resource. Its count would outlast the connection's recovery. */
static bool is_lost_remotely(struct crmd *c, const struct result *r)
{
    return r->status == EXEC_NOT_CONNECTED && peers_find_remote(c->peers, r->name) != NULL;
}

/* node is the uuid of the node the history belongs to. */
void te_process_result(struct crmd *c, const xmlNode *op, const char *node)
{
    struct result r = {.op = op, .node = node, .name = name_of_uuid(c, node)};
    bool forced = false;

    r.key = xml_get(op, "transition-key");
    if (r.key == NULL || c->te->graph == NULL) {
        return;
    }
    r.status = entry_status(op);
    if (r.status == EXEC_PENDING) {
        return;
    }
    r.rc = rc_undegraded((int)int_parse(xml_get(op, "rc-code"), OCF_UNKNOWN_ERROR));
    r.call_id = (int)int_parse(xml_get(op, "call-id"), 0);
    r.interval_ms = int_parse(xml_get(op, "interval"), 0);
    if (!transition_key_parse(r.key, &r.asked) || r.asked.uuid[0] == '\0') {
        abort_for_result(c, &r, SCORE_INF, "Bad event");
        return;
    }
    if (!classify(c, &r, &forced)) {
        return;
    }
    if (r.name && transition_key_is_from(&r.asked, c->te->uuid)) {
        claims_result(c, op, r.name);
    }
    if (r.name && r.status != EXEC_INVALID && r.status != EXEC_CANCELLED) {
        update_failcount(c, op, r.name, r.rc, r.asked.target_rc, forced, r.ignore || is_lost_remotely(c, &r));
    }
    log_result(&r);
}

/* A direct acknowledgement: results that are not stored (§4.7). */
void te_process_message(struct crmd *c, const xmlNode *msg)
{
    const xmlNode *state = message_data(msg);

    if (same_text(xml_get(msg, "crm_task"), "ping") && same_text(xml_get(msg, "crm_sys_from"), SYS_CRMD)) {
        fence_connection_closed(c, msg);
        return;
    }
    if (!same_text(xml_get(msg, "crm_task"), "lrm_invoke")
        || !same_text(xml_get(msg, "crm_sys_from"), SYS_LRMD)) {
        log_err("Unexpected message to the transition engine: %s",
                text_or(xml_get(msg, "crm_task"), "no task"));
        return;
    }
    if (state == NULL || xml_id(state) == NULL) {
        log_warn("Ignoring operation result without node");
        return;
    }
    xml_foreach(lrm, state, "lrm") {
        xml_foreach(resources, lrm, "lrm_resources") {
            xml_foreach(resource, resources, "lrm_resource") {
                xml_foreach(op, resource, "lrm_rsc_op") {
                    te_process_result(c, op, xml_id(state));
                }
            }
        }
    }
}
