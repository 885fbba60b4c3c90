/* Calls to an executor (doc/design/remote-connections.md). The local one answers at once. A remote one
 * answers later or never, and the controller does not wait for it. While a remote executor owes a reply, the
 * requests and results of that node are held back, so each still finds the effects of those before it. */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/secrets.h"

/* Beyond this the node sends results faster than it answers, and its connection is given up. */
#define HELD_MAX 100000u

/* A request of the cluster, or a result of the executor. */
struct held {
    xmlNode *request;
    lrmd_event_t *result;
};

static void held_free(gpointer data)
{
    struct held *held = data;

    xml_free(held->request);
    if (held->result != NULL) {
        lrmd_event_free(held->result);
    }
    g_free(held);
}

static void call_free(gpointer data)
{
    struct exec_call *call = data;

    g_free((char *)call->rsc_id);
    g_free((char *)call->key);
    xml_free((xmlNode *)call->request);
    g_free(call);
}

static void info_free(gpointer info)
{
    if (info != NULL) {
        lrmd_rsc_info_clear(info);
        g_free(info);
    }
}

void exec_calls_init(struct exec_calls *calls)
{
    *calls =
        (struct exec_calls){.resources = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, info_free)};
}

void exec_calls_clear(struct exec_calls *calls)
{
    g_queue_clear_full(&calls->sent, call_free);
    g_queue_clear_full(&calls->held, held_free);
    g_hash_table_destroy(calls->resources);
}

bool exec_is_busy(const struct exec_node *node)
{
    return node->calls.sent.length > 0;
}

/* rc: what the effect has returned. The local executor's answer, or 0 if that of a remote one will follow. */
static int await(struct exec_node *node, int rc, const struct exec_call *call)
{
    if (node->name != NULL && rc == 0) {
        struct exec_call *kept = g_new(struct exec_call, 1);

        *kept = (struct exec_call){call->then, g_strdup(call->rsc_id), g_strdup(call->key),
                                   call->request != NULL ? xml_copy(call->request) : NULL};
        g_queue_push_tail(&node->calls.sent, kept);
    }
    return rc;
}

/* ---- which resources an executor has ---- */

/* info NULL: it does not have that one. */
static void note_resource(struct exec_node *node, const char *rsc_id, const struct lrmd_rsc_info *info)
{
    struct lrmd_rsc_info *copy = NULL;

    if (node->name == NULL) {
        return;
    }
    if (info != NULL) {
        copy = g_new(struct lrmd_rsc_info, 1);
        *copy = lrmd_rsc_info_copy(info);
    }
    g_hash_table_replace(node->calls.resources, g_strdup(rsc_id), copy);
}

/* What was registered or unregistered since the question is newer than its answer. */
static void resource_told(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                          const xmlNode *reply)
{
    struct lrmd_rsc_info info = {0};

    if (!g_hash_table_contains(node->calls.resources, call->rsc_id)) {
        note_resource(node, call->rsc_id, lrmd_rsc_info_read(&info, call->rsc_id, reply) == 0 ? &info : NULL);
    }
    lrmd_rsc_info_clear(&info);
}

/* Once for each resource and connection: a former host may have registered it, with an earlier agent. */
static void ask_for_resource(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    if (rsc_id != NULL && node->connected && !g_hash_table_contains(node->calls.resources, rsc_id)) {
        await(node, c->ops.exec_rsc_info(c->arg, node->name, rsc_id, NULL),
              &(struct exec_call){.then = resource_told, .rsc_id = rsc_id});
    }
}

int exec_rsc_info(struct crmd *c, struct exec_node *node, const char *rsc_id, struct lrmd_rsc_info *info)
{
    if (node->name == NULL) {
        return c->ops.exec_rsc_info(c->arg, NULL, rsc_id, info);
    }
    const struct lrmd_rsc_info *known = g_hash_table_lookup(node->calls.resources, rsc_id);

    if (known != NULL) {
        *info = lrmd_rsc_info_copy(known);
    }
    return known != NULL ? 0 : -ENODEV;
}

/* ---- calls ---- */

int exec_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info)
{
    note_resource(node, info->id, info);
    return await(node, c->ops.exec_register(c->arg, node->name, info), &(struct exec_call){0});
}

int exec_unregister(struct crmd *c, struct exec_node *node, const struct exec_call *call)
{
    note_resource(node, call->rsc_id, NULL);
    return await(node, c->ops.exec_unregister(c->arg, node->name, call->rsc_id), call);
}

int exec_run(struct crmd *c, struct exec_node *node, const lrmd_event_t *op, const struct exec_call *call)
{
    g_autoptr(GHashTable) declared = metadata_private_names(c);
    g_autofree char *private_names = secret_declared_list(declared);
    const struct lrmd_exec_notes notes = {private_names, recent_failure_age_ms(c, op->rsc_id)};

    return await(node,
                 c->ops.exec_run(c->arg, node->name, op->rsc_id, op->op_type, op->user_data, op->interval_ms,
                                 op->timeout_ms, op->start_delay_ms, op->params, &notes),
                 call);
}

int exec_cancel(struct crmd *c, struct exec_node *node, const struct pending_op *op,
                const struct exec_call *call)
{
    return await(node, c->ops.exec_cancel(c->arg, node->name, op->info.id, op->op_type, op->interval_ms),
                 call);
}

void exec_list_recurring(struct crmd *c, struct exec_node *node, exec_reply_fn then)
{
    await(node, c->ops.exec_list_recurring(c->arg, node->name), &(struct exec_call){.then = then});
}

void exec_forgotten(struct crmd *c, struct exec_node *node, const char *action, exec_reply_fn then)
{
    const struct exec_call call = {.then = then};
    int rc = await(node, c->ops.exec_forgotten(c->arg, node->name, action), &call);

    if (node->name == NULL && then != NULL) {
        then(c, node, &call, rc, NULL);
    }
}

void exec_health(struct crmd *c, struct exec_node *node, const char *rsc_id, const char *url,
                 unsigned timeout_ms)
{
    await(node, c->ops.exec_health(c->arg, node->name, rsc_id, url, timeout_ms), &(struct exec_call){0});
}

/* ---- holding back ---- */

/* Whether nothing more has to be heard from the executor before that is dealt with. */
static bool is_ready(struct crmd *c, struct exec_node *node, const xmlNode *request,
                     const lrmd_event_t *result)
{
    const xmlNode *primitive = request != NULL ? xml_first(message_data(request), "primitive") : NULL;
    const char *rsc_id = result != NULL ? result->rsc_id : xml_id(primitive);

    if (!exec_is_busy(node)) {
        ask_for_resource(c, node, rsc_id);
    }
    if (!exec_is_busy(node) && rsc_id != NULL && g_hash_table_lookup(node->calls.resources, rsc_id) == NULL) {
        ask_for_resource(c, node, xml_get(primitive, "long-id"));
    }
    return !exec_is_busy(node);
}

bool exec_holds(struct crmd *c, struct exec_node *node, const xmlNode *request, const lrmd_event_t *result)
{
    if (node->name == NULL || (node->calls.held.length == 0 && is_ready(c, node, request, result))) {
        return false;
    }
    struct held *held = g_new(struct held, 1);

    *held = (struct held){request != NULL ? xml_copy(request) : NULL,
                          result != NULL ? lrmd_event_keep(result) : NULL};
    g_queue_push_tail(&node->calls.held, held);
    if (node->calls.held.length > HELD_MAX) {
        crmd_exec_lost(c, node->name);
    }
    return true;
}

void exec_foreach_held(struct exec_node *node, void (*fn)(xmlNode *request, void *arg), void *arg)
{
    for (const GList *item = node->calls.held.head; item != NULL; item = item->next) {
        const struct held *held = item->data;

        if (held->request != NULL) {
            fn(held->request, arg);
        }
    }
}

static void release(struct crmd *c, struct exec_node *node)
{
    struct held *held;

    while ((held = g_queue_peek_head(&node->calls.held)) != NULL && !c->stopped &&
           is_ready(c, node, held->request, held->result)) {
        g_queue_pop_head(&node->calls.held);
        if (held->request != NULL) {
            lrm_dispatch(c, node, held->request);
        } else {
            lrm_handle_result(c, node, held->result, NULL);
        }
        held_free(held);
    }
}

static void answer_oldest(struct crmd *c, struct exec_node *node, int rc, const xmlNode *reply)
{
    struct exec_call *call = g_queue_pop_head(&node->calls.sent);

    if (call->then != NULL) {
        call->then(c, node, call, rc, reply);
    }
    call_free(call);
}

void crmd_remote_reply(crmd_t *c, const char *name, const xmlNode *reply)
{
    struct exec_node *node = lrm_node_find(c, name);

    if (c->stopped || node == NULL || !exec_is_busy(node)) {
        return;
    }
    answer_oldest(c, node, xml_int_or(reply, "lrmd_rc", -ENOMSG), reply);
    release(c, node);
    c->lrm->connections->answered(c, node);
}

void exec_calls_end(struct crmd *c, struct exec_node *node)
{
    while (exec_is_busy(node)) {
        answer_oldest(c, node, -ENOTCONN, NULL);
    }
    release(c, node);
    g_hash_table_remove_all(node->calls.resources);
    g_hash_table_remove_all(node->checks);
}
