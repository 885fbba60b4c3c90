/*
 * What the fencing core says about an operation: to the peers, the client that asked,
 * the subscribers (fencer.md §8, §9).
 */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include "lib/common/log.h"
#include "lib/common/results.h"

void fencing_name_target(fencing_t *f, fence_message_t *request)
{
    guint64 id = 0;

    if ((request->caller.options & ST_OPT_CS_NODEID) == 0 || request->target == NULL) {
        return;
    }
    bool is_id = g_ascii_string_to_unsigned(request->target, 10, 1, G_MAXUINT, &id, NULL);
    const char *name = is_id ? f->ops->node_name(f->arg, (unsigned)id) : NULL;
    if (name == NULL) {
        log_warn("No node with the id '%s' is known, which %s is about", request->target, request->op);
        return;
    }
    request->target = name;
    request->caller.options &= ~ST_OPT_CS_NODEID;
}

/* What every message about the operation has. */
static fence_message_t about(const fencing_op_t *op, enum fence_kind kind)
{
    return (fence_message_t){
        .kind = kind,
        .caller = {.id = op->client_id, .name = op->client_name, .call_id = op->client_call_id,
                   .options = op->options},
        .operation = op->id,
        .origin = op->originator,
        .target = op->target,
        .action = op->action,
        .delegate = op->delegate,
        .state = op->state,
        .result = op->result,
        .grounds = op->grounds,
        .target_joined = op->target_joined,
    };
}

void op_send_query(fencing_op_t *op)
{
    fencing_t *f = op->fencing;
    fence_message_t msg = about(op, ST_QUERY);

    msg.action = op->asked_action;
    msg.timeout_s = op->base_timeout_s;
    msg.relayed = op->relay_id;
    log_info("Querying peers about devices for %s of %s | id=%.8s", op->action, op->target, op->id);
    f->ops->send(f->arg, NULL, &msg);
    op_arm(op, TIMER_QUERY, (unsigned)(op->base_timeout_s * TIMEOUT_FACTOR));
}

void op_send_execute(fencing_op_t *op, const char *peer, const char *device, int timeout_s)
{
    fence_message_t msg = about(op, ST_ORDER);

    msg.timeout_s = timeout_s;
    msg.delay_s = op->delay_s;
    msg.device = device;
    op->fencing->ops->send(op->fencing->arg, peer, &msg);
}

/* A poke, because every fencer that does not know heartbeats ignores it. */
void op_send_heartbeat(const fencing_op_t *op)
{
    fence_message_t msg = about(op, ST_POKE);

    msg.caller.options = ST_OPT_NONE;
    op->fencing->ops->send(op->fencing->arg, NULL, &msg);
}

/* Tell the client how long it may take in all (§9). */
void op_report_timeout(fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    if ((op->options & (ST_OPT_SYNC_CALL | ST_OPT_MANUAL_ACK)) != 0 || op->client_node == NULL
        || op->client_id == NULL || op->client_call_id <= 0) {
        return;
    }
    bool is_local = same_word(op->client_node, f->own_name);
    fence_message_t msg = about(op, is_local ? ST_TIMEOUT : ST_PEER_TIMEOUT);

    msg.timeout_s = op->total_timeout_s;
    if (is_local) {
        f->ops->reply(f->arg, &msg);
    } else {
        f->ops->send(f->arg, op->client_node, &msg);
    }
}

void op_notify_end(const fencing_op_t *op, long long age_ms)
{
    fence_message_t notice = about(op, ST_NOTICE);

    notice.op = ST_NOTIFY_FENCE;
    notice.age_ms = age_ms;
    op->fencing->ops->notify(op->fencing->arg, &notice);
}

void notify_history(fencing_t *f)
{
    f->ops->notify(f->arg, &(fence_message_t){.kind = ST_NOTICE, .op = ST_NOTIFY_HISTORY});
}

static bool result_final(const fence_result_t *result)
{
    return result->op_status != EXEC_UNKNOWN;
}

void op_broadcast_result(fencing_op_t *op, bool merged)
{
    fencing_t *f = op->fencing;

    if (!result_final(&op->result)) {
        fence_result_set(&op->result, CRM_EX_ERROR, EXEC_ERROR, NULL);
    }
    op->state = fence_result_ok(&op->result) ? FENCING_DONE : FENCING_FAILED;
    op->result_under_way = true;
    op->phase = PHASE_REQUESTED;
    replace_text(&op->action, op->asked_action);
    op_release_progress(op);
    fence_message_t msg = about(op, ST_RESULT);
    msg.age_ms = f->ops->monotonic_ms(f->arg) - op->created_ms;
    msg.boot_id = op->target_boot;
    msg.count = fencing_history_size(f);
    msg.merged = merged;
    f->ops->send(f->arg, NULL, &msg);
}

/* What the client that started it here gets. */
void op_reply_client(fencing_op_t *op, const fence_message_t *broadcast)
{
    fence_message_t reply = about(op, ST_REPLY);

    if (op->client_id == NULL || op->client_call_id <= 0 || op->client_answered) {
        return;
    }
    op->client_answered = true;
    reply.op = fence_kind_name(ST_FENCE);
    reply.broadcast = broadcast;
    op->fencing->ops->reply(op->fencing->arg, &reply);
}
