/*
 * A fencing operation as a thing: its fields from a message, its timers,
 * its place in the table of operations.
 */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include <string.h>
#include <strings.h>

#include "lib/common/results.h"

/* ---- small helpers ---- */

const char *op_client(const fencing_op_t *op)
{
    return text_or(op->client_name, "(unknown)");
}

bool op_finished(const fencing_op_t *op)
{
    return op->state == FENCING_DONE || op->state == FENCING_FAILED;
}

bool op_uses_topology(const fencing_op_t *op)
{
    return (op->options & ST_OPT_TOPOLOGY) != 0;
}

const char *op_device(const fencing_op_t *op)
{
    return op->devices != NULL ? op->devices->data : NULL;
}

void op_arm(fencing_op_t *op, enum fencing_timer timer, unsigned seconds)
{
    op->armed[timer] = true;
    op->fencing->ops->arm(op->fencing->arg, op, timer, seconds);
}

void op_disarm(fencing_op_t *op, enum fencing_timer timer)
{
    if (op->armed[timer]) {
        op->armed[timer] = false;
        op->fencing->ops->disarm(op->fencing->arg, op, timer);
    }
}

/* ---- operations and their table ---- */

fencing_op_t *fencing_find(fencing_t *fencing, const char *id)
{
    return id != NULL ? g_hash_table_lookup(fencing->by_id, id) : NULL;
}

static void free_peers(fencing_op_t *op)
{
    g_list_free_full(op->peers, (GDestroyNotify)peer_free);
    op->peers = NULL;
}

void op_free_level(fencing_op_t *op)
{
    g_list_free_full(op->devices, g_free);
    g_list_free_full(op->used, g_free);
    op->devices = op->used = NULL;
}

/* What only a running operation needs. */
void op_release_progress(fencing_op_t *op)
{
    for (int timer = 0; timer < TIMER_COUNT; timer++) {
        op_disarm(op, (enum fencing_timer)timer);
    }
    op->watchdog = WAIT_NONE;
    free_peers(op);
    op_free_level(op);
    g_list_free_full(op->required, g_free);
    op->required = NULL;
}

static void op_free(fencing_op_t *op)
{
    op_release_progress(op);
    for (GList *item = op->merged; item != NULL; item = item->next) {
        ((fencing_op_t *)item->data)->merged_into = NULL;
    }
    g_list_free(op->merged);
    if (op->merged_into != NULL) {
        op->merged_into->merged = g_list_remove(op->merged_into->merged, op);
    }
    fence_result_clear(&op->result);
    fence_grounds_clear(&op->grounds);
    fence_message_free(op->unreported);
    g_free(op->id);
    g_free(op->target);
    g_free(op->asked_action);
    g_free(op->action);
    g_free(op->originator);
    g_free(op->client_id);
    g_free(op->client_name);
    g_free(op->client_node);
    g_free(op->delegate);
    g_free(op->target_boot);
    g_free(op->asked_peer);
    g_free(op->relay_id);
    g_free(op->successor_id);
    g_free(op);
}

void op_remove(fencing_op_t *op)
{
    g_hash_table_remove(op->fencing->by_id, op->id);
    g_queue_remove(&op->fencing->order, op);
    op_free(op);
}

/* Record an operation: of a client's request, or a copy of a peer's. NULL: the message lacks something. */
fencing_op_t *op_create(fencing_t *f, const fence_message_t *msg, bool from_peer)
{
    const char *id = from_peer ? msg->operation : NULL;
    const char *target = msg->target, *action = msg->action, *origin = msg->origin;
    char uuid[37];
    long nsec = 0;

    if (target == NULL || action == NULL || (from_peer && id == NULL)) {
        return NULL;
    }
    if (!from_peer) {
        f->ops->uuid(f->arg, uuid);
        id = uuid;
    }
    fencing_op_t *op = g_new0(fencing_op_t, 1);
    *op = (fencing_op_t){
        .fencing = f,
        .id = g_strdup(id),
        .target = g_strdup(target),
        .asked_action = g_strdup(action),
        .action = g_strdup(action),
        .originator = g_strdup(from_peer && origin != NULL ? origin : f->own_name),
        .client_id = g_strdup(msg->caller.id),
        .client_name = g_strdup(msg->caller.name),
        .client_node = g_strdup(msg->caller.node),
        .client_call_id = msg->caller.call_id,
        .options = msg->caller.options,
        .base_timeout_s = msg->timeout_s,
        .delay_s = msg->delay_s,
        .owner = !from_peer,
        .state = FENCING_QUERY,
        .created_ms = f->ops->monotonic_ms(f->arg),
        .replies_expected = f->ops->active_peers(f->arg),
    };
    if (op->base_timeout_s < 0) {
        op->base_timeout_s = 0;
    }
    fence_result_set(&op->result, CRM_EX_ERROR, EXEC_UNKNOWN, NULL);
    f->ops->now(f->arg, &op->created, &nsec);
    op->target_was_member = f->ops->is_member(f->arg, op->target);
    bool begins_now = !from_peer || msg->kind == ST_QUERY;
    op->grounds.asked = begins_now ? op->created : 0;
    fence_grounds_complete(&op->grounds, &msg->grounds);
    fencing_op_t *old = fencing_find(f, op->id);
    if (old != NULL) {
        op_remove(old);
    }
    g_hash_table_replace(f->by_id, op->id, op);
    g_queue_push_tail(&f->order, op);
    history_trim(f);
    return op;
}
