/* The fencing core: history of operations, and its agreement between nodes (fencer.md §10). */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include <stdlib.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/results.h"

unsigned fencing_history_size(const fencing_t *f)
{
    return g_queue_get_length((GQueue *)(uintptr_t)&f->order);
}

static gint newest_first(gconstpointer a, gconstpointer b)
{
    const fencing_op_t *x = a, *y = b;

    if (x->completed != y->completed) {
        return x->completed > y->completed ? -1 : 1;
    }
    return x->completed_nsec > y->completed_nsec ? -1 : x->completed_nsec < y->completed_nsec;
}

/* Clients and merged requests are answered when the result comes back, and have no other end. That can take
 * seconds, since the ring stands still after a member's power is cut. */
static bool may_be_forgotten(const fencing_op_t *op)
{
    return op_finished(op) && !op->result_under_way && op->unreported == NULL;
}

void history_trim(fencing_t *f)
{
    if (fencing_history_size(f) <= FENCING_HISTORY_MAX) {
        return;
    }
    GList *done = NULL;
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        if (may_be_forgotten(item->data)) {
            done = g_list_prepend(done, item->data);
        }
    }
    done = g_list_sort(done, newest_first);
    for (GList *item = g_list_nth(done, FENCING_HISTORY_KEEP); item != NULL; item = item->next) {
        op_remove(item->data);
    }
    g_list_free(done);
    log_debug("Fencing history trimmed to %u operations", fencing_history_size(f));
}

static void list_op(const fencing_op_t *op, GPtrArray *records)
{
    fence_record_t *record = g_new0(fence_record_t, 1);

    record->id = g_strdup(op->id);
    record->event = (stonith_history_t){
        .target = g_strdup(op->target),
        .action = g_strdup(op->action),
        .origin = g_strdup(op->originator),
        .delegate = g_strdup(op->delegate),
        .client = g_strdup(op->client_name),
        .completed = op->completed,
        .completed_nsec = op->completed_nsec,
        .state = (int)op->state,
    };
    fence_result_copy(&record->event.result, &op->result);
    fence_grounds_complete(&record->event.grounds, &op->grounds);
    g_ptr_array_add(records, record);
}

GPtrArray *fencing_history_list(fencing_t *f, const char *target)
{
    GPtrArray *records = fence_records_new();

    for (GList *item = f->order.head; item != NULL; item = item->next) {
        const fencing_op_t *op = item->data;

        if (target == NULL || same_text(op->target, target)) {
            list_op(op, records);
        }
    }
    return records;
}

void fencing_history_clean(fencing_t *f, const char *target)
{
    GList *all = g_list_copy(f->order.head);

    for (GList *item = all; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (may_be_forgotten(op) && (target == NULL || same_text(op->target, target))) {
            op_remove(op);
        }
    }
    g_list_free(all);
    notify_history(f);
}

/* ---- merging ---- */

static bool state_final(int state)
{
    return state == FENCING_DONE || state == FENCING_FAILED;
}

/* Take over what the peer knows. */
static void update_op(fencing_op_t *op, const stonith_history_t *event)
{
    int state = event->state;

    op->state =
        state >= FENCING_QUERY && state <= FENCING_FAILED ? (enum fencing_state)state : FENCING_FAILED;
    op->completed = event->completed;
    op->completed_nsec = event->completed_nsec;
    if (event->delegate != NULL) {
        replace_text(&op->delegate, event->delegate);
    }
    fence_result_copy(&op->result, &event->result);
}

/* The peer knows as ended what is pending here. Whoever waits for it must still get an answer. A failure of
 * our own operation does not count: a peer that had lost us has only presumed it. */
static void take_end(fencing_op_t *op, const stonith_history_t *event)
{
    if (!op->owner) {
        op_stop_following(op);
        update_op(op, event);
    } else if (event->state == FENCING_DONE) {
        update_op(op, event);
        op->completed = 0;               /* until the broadcast comes back */
        op_broadcast_result(op, false);
    }
}

/* An operation only the peer knows. */
static void add_remote(fencing_t *f, const char *id, const stonith_history_t *event)
{
    const fence_message_t known = {.operation = id, .origin = event->origin, .caller.name = event->client,
                                   .target = event->target, .action = event->action,
                                   .grounds = event->grounds};
    fencing_op_t *op = op_create(f, &known, true);

    if (op == NULL) {
        log_warn("Ignoring incomplete entry in a peer's fencing history");
        return;
    }
    update_op(op, event);
    if (!op_finished(op) && same_word(op->originator, f->own_name)) {
        log_warn("Failing pending fencing of %s (%s) of an earlier fencer process here", op->target,
                 op->action);
        op->state = FENCING_FAILED;
        fence_result_set(&op->result, CRM_EX_EXPIRED, EXEC_INVALID,
                         "Initiated by earlier fencer process and presumed failed");
        op_broadcast_result(op, false);
    }
}

GPtrArray *fencing_history_merge(fencing_t *f, const GPtrArray *remote)
{
    GHashTable *known = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *ours = fence_records_new();

    for (guint i = 0; i < remote->len; i++) {
        const fence_record_t *record = remote->pdata[i];
        const stonith_history_t *event = &record->event;
        const char *id = record->id;
        fencing_op_t *op = fencing_find(f, id);
        bool remote_final = state_final(event->state);

        if (id == NULL) {
            continue;
        }
        if (op != NULL) {
            fence_grounds_complete(&op->grounds, &event->grounds);
        }
        if (op == NULL) {
            add_remote(f, id, event);
            g_hash_table_add(known, (gpointer)(uintptr_t)id);
        } else if (!op_finished(op) && remote_final) {
            take_end(op, event);
            g_hash_table_add(known, (gpointer)(uintptr_t)id);
        } else if (op_finished(op) == remote_final) {
            g_hash_table_add(known, (gpointer)(uintptr_t)id);
        }
    }
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        const fencing_op_t *op = item->data;

        if (!g_hash_table_contains(known, op->id)) {
            list_op(op, ours);
        }
    }
    g_hash_table_unref(known);
    notify_history(f);
    return ours;
}
