/* The fencing core: life of an operation, from the request to the result everybody hears of (fencer.md §8).
 */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/config/fence_action.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "stonithd/devices/device.h"

#define TIMEOUT_TEXT "Fencing did not complete in the time allowed for all its devices together"
#define HEARTBEAT_S 20u
#define SILENCE_S 60u                    /* beyond a request's own time, as upstream's clients wait */

/* What holds between two events. */
static void check(const fencing_t *f)
{
    must_hold(g_hash_table_size(f->by_id) == f->order.length, "%u fencing operations are known, %u listed",
              g_hash_table_size(f->by_id), f->order.length);
}

/* An operation of ours that goes on must have an end, whatever the others do. */
static void check_ends(const fencing_op_t *op)
{
    must_hold(op_finished(op) || op->armed[TIMER_QUERY] || op->armed[TIMER_TOTAL] || op->armed[TIMER_DEVICE],
              "nothing would ever end operation %.8s, which fences %s", op->id, op->target);
}

/* ---- the end, as every node sees it ---- */

static void report_end(fencing_op_t *op, const fence_message_t *broadcast);
static void record_end(fencing_op_t *op, bool merged);
static void start(fencing_op_t *op);
static void resume_predecessors(const fencing_op_t *successor);
static void note_unfencing(const fencing_op_t *unfencing);

static void finish_merged(fencing_op_t *op, const fence_message_t *broadcast)
{
    while (op->merged != NULL) {
        fencing_op_t *other = op->merged->data;

        op->merged = g_list_delete_link(op->merged, op->merged);
        other->merged_into = NULL;
        replace_text(&other->delegate, op->delegate);
        fence_result_copy(&other->result, &op->result);
        other->grounds.by_watchdog = op->grounds.by_watchdog;
        other->grounds.by_disk = op->grounds.by_disk;
        replace_text(&other->grounds.passed_over, op->grounds.passed_over);
        record_end(other, true);
        report_end(other, broadcast);
    }
}

static void log_end(const fencing_op_t *op, bool merged)
{
    const char *reason = text_or(op->result.exit_reason, "");
    char *text = g_strdup_printf(
        "Operation '%s'%s targeting %s by %s for %s@%s: %s (%s%s%s)", op->action, merged ? " (merged)" : "",
        op->target, text_or(op->delegate, "unknown node"), text_or(op->client_name, "unknown client"),
        op->originator, crm_exit_str((crm_exit_t)op->result.exit_status),
        exec_status_str(op->result.op_status), reason[0] != '\0' ? ": " : "", reason);

    if (fence_result_ok(&op->result)) {
        log_notice("%s | id=%.8s", text, op->id);
    } else {
        log_err("%s | id=%.8s", text, op->id);
    }
    g_free(text);
}

/* The result is in op. */
static void record_end(fencing_op_t *op, bool merged)
{
    fencing_t *f = op->fencing;

    op_release_progress(op);
    f->ops->now(f->arg, &op->completed, &op->completed_nsec);
    op->state = fence_result_ok(&op->result) ? FENCING_DONE : FENCING_FAILED;
    log_end(op, merged);
}

static void report_end(fencing_op_t *op, const fence_message_t *broadcast)
{
    fencing_t *f = op->fencing;

    op_reply_client(op, broadcast);
    op_notify_end(op, broadcast->age_ms);
    notify_history(f);
    finish_merged(op, broadcast);
    resume_predecessors(op);
}

void fencing_on_broadcast(fencing_t *f, const fence_message_t *msg)
{
    fencing_op_t *op = fencing_find(f, msg->operation);
    const fence_result_t *result = &msg->result;

    check(f);
    if (op == NULL && fence_result_ok(result)) {
        op = op_create(f, msg, true);       /* we came too late for the query */
    }
    if (op != NULL) {
        op->result_under_way = false;
    }
    bool late_success = op != NULL && op->state == FENCING_FAILED && fence_result_ok(result);
    if (op == NULL || (op_finished(op) && op->completed != 0 && !late_success)) {
        log_debug("Ignoring result of an unknown or finished fencing operation from %s", msg->from);
        return;
    }
    const char *delegate = msg->delegate;
    if (delegate == NULL && result->op_status != EXEC_NO_FENCE_DEVICE
        && !(result->op_status == EXEC_INVALID && result->exit_status == CRM_EX_EXPIRED)) {
        delegate = msg->from;
    }
    if (delegate != NULL) {
        replace_text(&op->delegate, delegate);
    }
    fence_result_copy(&op->result, result);
    op->target_joined = op->target_joined || msg->target_joined;
    fence_grounds_complete(&op->grounds, &msg->grounds);
    record_end(op, msg->merged);
    note_unfencing(op);
    if (op->state == FENCING_DONE) {
        op->unreported = fence_message_copy(msg);
        op_arm(op, TIMER_CATCH_UP, 0);
    } else {
        report_end(op, msg);
    }
}

/* A fencer that has paused reads a request or a success while the target's return still waits in the ring's
 * messages, and the target may serve again. So a success is reported, and a merge stands, only when those
 * have been read. A merge precedes the success that it shares, and so does its check. */
static void caught_up(fencing_op_t *op)
{
    g_autoptr(fence_message_t) success = g_steal_pointer(&op->unreported);
    fencing_op_t *shared = op->merged_into;

    if (success != NULL) {
        report_end(op, success);
    } else if (shared != NULL && shared->target_joined) {
        log_notice("Undoing the merge for client %s: %s may have returned before the request", op_client(op),
                   op->target);
        shared->merged = g_list_remove(shared->merged, op);
        op_disarm(op, TIMER_SILENCE);
        op->merged_into = NULL;
        op->state = FENCING_QUERY;
        op->target_joined = false;
        op->total_timeout_s = 0;
        op->replies_expected = op->fencing->ops->active_peers(op->fencing->arg);
        start(op);
    }
}

/* ---- topology levels ---- */

/* The client's own delay is for the first device; -1, no delays at all, holds for each. */
static void drop_requested_delay(fencing_op_t *op)
{
    op->delay_s = op->delay_s < 0 ? op->delay_s : 0;
}

/* Take the devices of the next level that has any. */
bool op_next_level(fencing_op_t *op)
{
    const topology_entry_t *entry = topology_find(op->fencing->topology, op->target);

    /* a remapped reboot starts over as a reboot */
    if (op->phase != PHASE_REQUESTED) {
        log_info("Undoing remap of reboot targeting %s", op->target);
        op->phase = PHASE_REQUESTED;
        replace_text(&op->action, op->asked_action);
    }
    op_free_level(op);
    if (entry == NULL) {
        return false;
    }
    if (op->level > 0) {
        drop_requested_delay(op);
    }
    do {
        op->level++;
    } while (op->level <= TOPOLOGY_LEVEL_MAX
             && (entry->levels[op->level] == NULL || entry->levels[op->level]->len == 0));
    if (op->level > TOPOLOGY_LEVEL_MAX) {
        log_info("All fencing options targeting %s for client %s failed", op->target,
                 op_client(op));
        return false;
    }
    const GPtrArray *ids = entry->levels[op->level];
    for (guint i = 0; i < ids->len; i++) {
        op->devices = g_list_append(op->devices, g_strdup(g_ptr_array_index(ids, i)));
    }
    if (ids->len > 1 && same_text(op->asked_action, "reboot")) {
        log_info("Remapping multiple-device reboot targeting %s | id=%.8s", op->target, op->id);
        op->phase = PHASE_OFF;
        replace_text(&op->action, "off");
    }
    return true;
}

/* The current device has failed with op->result. The history keeps that if another level follows. */
static bool pass_over_level(fencing_op_t *op)
{
    const char *before = op->grounds.passed_over;
    g_autofree char *text = g_strdup_printf("%s%s%s %s", text_or(before, ""), before != NULL ? " and " : "",
                                            text_or(op_device(op), "a device"),
                                            op->result.op_status == EXEC_TIMEOUT ? "timed out" : "failed");

    if (!op_next_level(op)) {
        return false;
    }
    replace_text(&op->grounds.passed_over, text);
    return true;
}

/* All devices of the level are off: turn them on again, those that may be. The topology may have changed. */
static void begin_on_phase(fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    log_info("Remapped 'off' targeting %s complete, remapping to 'on' for %s | id=%.8s", op->target,
             op_client(op), op->id);
    op->phase = PHASE_ON;
    replace_text(&op->action, "on");
    for (GList *item = op->used; item != NULL; item = item->next) {
        const char *id = item->data;

        if (op_device_required(op, id)) {
            continue;                    /* unfenced by the cluster later */
        }
        if (f->ops->may_turn_on(f->arg, id)) {
            op->devices = g_list_append(op->devices, g_strdup(id));
        } else {
            log_info("Leaving %s off: %s is set up not to turn nodes on", op->target, id);
        }
    }
}

static void drop_required(fencing_op_t *op, const char *device)
{
    GList *found = g_list_find_custom(op->required, device, (GCompareFunc)strcmp);

    if (found != NULL) {
        g_free(found->data);
        op->required = g_list_delete_link(op->required, found);
    }
}

/* They stay required until each has succeeded: no later level makes up for one that fails. */
static void take_required(fencing_op_t *op)
{
    for (GList *item = op->required; item != NULL; item = item->next) {
        op->devices = g_list_append(op->devices, g_strdup(item->data));
    }
}

/* Without a topology a peer uses all required devices that it has. Others, as those that only the target may
 * use, follow as if they were a level. */
static bool has_more_to_unfence(fencing_op_t *op, const char *done_by)
{
    if (!same_text(op->asked_action, "on")) {
        return false;
    }
    for (GList *item = op->peers; item != NULL; item = item->next) {
        const fencing_peer_t *peer = item->data;

        for (guint i = 0; same_word(peer->host, done_by) && i < peer->devices->len; i++) {
            drop_required(op, ((fencing_device_t *)g_ptr_array_index(peer->devices, i))->id);
        }
    }
    return op->required != NULL;
}

/* The current device is done: next one, or the end of the level. */
static void next_device(fencing_op_t *op)
{
    if (op->devices != NULL) {
        if (same_text(op->asked_action, "on")) {
            drop_required(op, op_device(op));
        }
        op->used = g_list_append(op->used, op->devices->data);
        op->devices = g_list_delete_link(op->devices, op->devices);
    }
    if (op->devices == NULL && same_text(op->asked_action, "on")) {
        take_required(op);
    }
    if (op->devices == NULL && op->phase == PHASE_OFF) {
        begin_on_phase(op);
    }
    if (op->devices != NULL) {
        log_notice("Next targeting %s on behalf of %s@%s using %s", op->target,
                   op_client(op), op->originator, op_device(op));
        drop_requested_delay(op);
        op_continue(op, NULL);
    } else {
        log_info("Marking complex fencing op targeting %s as complete", op->target);
        fence_result_set(&op->result, CRM_EX_OK, EXEC_DONE, NULL);
        op_broadcast_result(op, false);
    }
}

/* ---- asking peers ---- */

void op_fail(fencing_op_t *op, int exit_status, int op_status, const char *reason)
{
    fence_result_set(&op->result, exit_status, op_status, reason);
    op_broadcast_result(op, false);
}

/* The client's own delay, which comes before the first device's. */
static int requested_delay(const fencing_op_t *op)
{
    return op->delay_s > 0 ? op->delay_s : 0;
}

void op_set_total_timer(fencing_op_t *op, int total_s)
{
    op->total_timeout_s = total_s;
    op_arm(op, TIMER_TOTAL, (unsigned)total_s);
    op_report_timeout(op);
    for (GList *item = op->merged; item != NULL; item = item->next) {
        fencing_op_t *merged = item->data;

        merged->total_timeout_s = total_s;
        op_report_timeout(merged);
    }
}

static void start_total_timer(fencing_op_t *op, const fencing_peer_t *peer)
{
    if (op->armed[TIMER_TOTAL]) {
        return;
    }
    op_set_total_timer(op, (int)(TIMEOUT_FACTOR * op_total_timeout(op, peer)) + requested_delay(op));
    log_info("Total timeout set to %ds for peer's fencing targeting %s for %s | id=%.8s",
             op->total_timeout_s, op->target, op_client(op), op->id);
}

/* Seconds after which the target's watchdog will have done it, 0 = that is not how it is fenced now. */
static unsigned watchdog_wait(const fencing_op_t *op, const fencing_peer_t *peer, const char *device)
{
    fencing_t *f = op->fencing;
    bool itself = same_word(peer->host, op->target) && !same_text(op->action, "on");

    return same_text(device, WATCHDOG_DEVICE) || itself ? f->ops->watchdog_s(f->arg, op->target) : 0;
}

/* Without a device's name the peer tries all that it has. */
static bool may_run_agent(const fencing_peer_t *peer, const char *device)
{
    if (device != NULL) {
        return !same_text(device, WATCHDOG_DEVICE);
    }
    const fencing_device_t *first = g_ptr_array_index(peer->devices, 0);

    return peer->devices->len > 1 || !same_text(first->id, WATCHDOG_DEVICE);
}

static void ask_peer(fencing_op_t *op, fencing_peer_t *peer)
{
    const char *device = op_device(op);
    int timeout_s = (int)(TIMEOUT_FACTOR * (device != NULL ? op_device_timeout(op, peer, device)
                                                          : op_peer_timeout(op, peer)))
                    + requested_delay(op);
    unsigned watchdog_s = watchdog_wait(op, peer, device);

    start_total_timer(op, peer);
    if (device != NULL) {
        log_notice("Requesting that %s perform '%s' action targeting %s using %s | for client %s (%ds)",
                   peer->host, op->action, op->target, device, op_client(op), timeout_s);
    } else {
        log_notice("Requesting that %s perform '%s' action targeting %s | for client %s (%ds, %ds)",
                   peer->host, op->action, op->target, op_client(op), timeout_s, op->total_timeout_s);
        peer->tried = true;
    }
    op->state = FENCING_EXEC;
    replace_text(&op->asked_peer, peer->host);
    if (watchdog_s > 0) {
        enum watchdog_state of_target = may_run_agent(peer, device) ? WAIT_OWN_DEVICE : WAIT_ORDERED;

        watchdog_begin(op, same_word(peer->host, op->target) ? of_target : WAIT_MEMBER, watchdog_s);
    } else {
        watchdog_end(op);
        op_arm(op, TIMER_DEVICE, (unsigned)timeout_s);
        watchdog_begin_beside(op, op_peer_delay(op, peer));
    }
    op_send_execute(op, peer->host, device, op_agent_timeout(op, peer, device));
}

/* Nobody is left to ask, and every answer is in: maybe the target's watchdog does it. */
static void nobody_left(fencing_op_t *op)
{
    fencing_t *f = op->fencing;
    unsigned watchdog_s = f->ops->watchdog_s(f->arg, op->target);
    bool has_watchdog = watchdog_s > 0 && !same_text(op->action, "on");

    if (has_watchdog && watchdog_would_not_act(op)) {
        /* not "no device", after which a DC that shares this result would give up */
        op_fail(op, CRM_EX_ERROR, EXEC_ERROR,
                "Only the watchdog is left, and a remote node cannot be told to reset itself");
    } else if (has_watchdog) {
        watchdog_take_over(op, WAIT_ORDERED, watchdog_s);
    } else if (op->state == FENCING_QUERY) {
        log_notice("Couldn't find anyone to fence (%s) %s using any device | for client %s", op->action,
                   op->target, op_client(op));
        log_warn("No peers (out of %u) have devices capable of '%s' targeting %s for client %s", op->replies,
                 op->action, op->target, op_client(op));
        op_fail(op, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, NULL);
    } else if (fence_result_ok(&op->result)) {
        op_fail(op, CRM_EX_ERROR, EXEC_ERROR, "Some devices have succeeded, but no node can use the rest");
    } else {
        /* the last device's failure: after "no device" the DC would not try again */
        log_info("No peers can '%s' %s any more", op->action, op->target);
        op_broadcast_result(op, false);
    }
}

void op_continue(fencing_op_t *op, fencing_peer_t *preferred)
{
    bool wait = false;
    fencing_peer_t *peer = preferred != NULL ? preferred : op_choose_peer(op, &wait);

    op->waiting = op->awaits_successor = false;
    if (peer != NULL) {
        ask_peer(op, peer);
    } else if (wait) {
        log_info("Waiting for more replies (%u of %u so far) to %s %s", op->replies, op->replies_expected,
                 op->action, op->target);
        op->waiting = true;
    } else if (op->phase == PHASE_ON) {
        log_info("Ignoring %s 'on' failure (no capable peers) targeting %s after successful 'off'",
                 op_device(op), op->target);
        next_device(op);
    } else if (!op->armed[TIMER_QUERY] && !op_has_all_replies(op)) {
        g_autofree char *reason =
            g_strjoin(": ", "All nodes failed, or are unable, to fence target", op->result.exit_reason, NULL);

        op_fail(op, CRM_EX_ERROR, EXEC_TIMEOUT, reason);
    } else if (op_has_all_replies(op)) {
        nobody_left(op);
    } else {
        op->waiting = true;
    }
    check_ends(op);
}

void fencing_on_query_reply(fencing_t *f, const fence_message_t *reply)
{
    fencing_op_t *op = fencing_find(f, reply->operation);
    const char *from = reply->from;

    check(f);
    if (op == NULL || !op->owner || op_finished(op) || op->state == FENCING_DUPLICATE) {
        log_debug("Ignoring query reply of %s: no such operation is running", from);
        return;
    }
    op->replies++;
    if (same_word(from, op->target)) {
        op->target_answered = true;
        replace_text(&op->target_boot, reply->boot_id);
    }
    fencing_peer_t *peer = peer_from_reply(op, reply);
    if (peer->devices->len == 0) {
        peer_free(peer);
        peer = NULL;
    } else {
        op_add_peer(op, peer);
    }
    bool all_in = op_has_all_replies(op);
    bool may_start = op->state == FENCING_QUERY || op->waiting;
    log_debug("Query reply %u of %u for %s from %s: %u devices", op->replies, op->replies_expected,
              op->target, from, peer != NULL ? peer->devices->len : 0);
    if (!may_start) {
        return;
    }
    if (all_in) {
        op_continue(op, NULL);
    } else if (same_text(op->asked_action, "on")) {
        return;                          /* any answer may name a device that is required */
    } else if (op_uses_topology(op)) {
        if (op->state == FENCING_QUERY && op_topology_covered(op)) {
            op_continue(op, NULL);
        }
    } else if (peer != NULL && !same_word(from, op->target) && peer_has_verified(op, peer)) {
        op_continue(op, peer);
    }
}

/* A request is not merged into an operation whose target has joined since, so two equal ones can run. The
 * later one's success also answers the earlier request, whose next attempt would fence the node again. */
static void note_successor(fencing_t *f, const fencing_op_t *later)
{
    for (GList *item = f->order.head; item->data != later; item = item->next) {
        fencing_op_t *op = item->data;
        bool equal = same_word(op->target, later->target) && same_text(op->asked_action, later->asked_action);

        if (equal && op->owner && op->target_joined && action_fences(op->asked_action)) {
            replace_text(&op->successor_id, later->id);
        }
    }
}

/* An attempt has failed. The wait for a successor leaves time for an attempt of our own. */
static void try_again(fencing_op_t *op)
{
    const fencing_op_t *successor = fencing_find(op->fencing, op->successor_id);

    if (successor == NULL || successor->target_joined || successor->state == FENCING_FAILED) {
        op_continue(op, NULL);
    } else if (successor->state == FENCING_DONE) {
        log_notice("Not retrying '%s' targeting %s for %s: a later request has succeeded", op->asked_action,
                   op->target, op_client(op));
        replace_text(&op->delegate, successor->delegate);
        fence_result_copy(&op->result, &successor->result);
        op_broadcast_result(op, true);
    } else {
        op->awaits_successor = true;
        op_arm(op, TIMER_DEVICE, (unsigned)op->base_timeout_s / 2);
    }
}

static void resume_predecessors(const fencing_op_t *successor)
{
    for (GList *item = successor->fencing->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (op->awaits_successor && !op_finished(op) && same_text(op->successor_id, successor->id)) {
            op_disarm(op, TIMER_DEVICE);
            try_again(op);
        }
    }
}

/* Has the target surely been fenced when this device alone succeeded? */
static bool enough_alone(const fencing_op_t *op, const char *device)
{
    const topology_entry_t *entry =
        op_uses_topology(op) ? topology_find(op->fencing->topology, op->target) : NULL;

    for (unsigned level = 1; entry != NULL && level <= TOPOLOGY_LEVEL_MAX; level++) {
        const GPtrArray *ids = entry->levels[level];

        if (ids != NULL && ids->len == 1 && same_text(g_ptr_array_index(ids, 0), device)) {
            return !same_text(op->asked_action, "on");
        }
    }
    return !op_uses_topology(op) && !same_text(op->asked_action, "on");
}

static void target_returns(fencing_op_t *op)
{
    bool is_upstream = op->target_answered && op->target_boot == NULL;

    op->target_joined = true;
    watchdog_event(op, is_upstream ? UPSTREAM_RETURNS : TARGET_RETURNS);
}

void fencing_peer_joined(fencing_t *f, const char *node)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (same_word(op->target, node)) {
            target_returns(op);
        }
    }
}

/* A new fencer may only replace one that has crashed. Its node has outlived the fencing only if it has
 * rebooted, which takes a new ring, or if it was unfenced. These events can come in either order. A wait for
 * the watchdog has its own rules, in which each new fencer counts. */
void fencing_fencer_joined(fencing_t *f, const char *node)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (!same_word(op->target, node)) {
            continue;
        }
        op->has_new_fencer = true;
        if (op->may_be_outlived || op->watchdog != WAIT_NONE) {
            target_returns(op);
        }
    }
}

static void note_way_back(fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    op->may_be_outlived = true;
    if (op->has_new_fencer && f->ops->is_member(f->arg, op->target)) {
        op->target_joined = true;
    }
}

void fencing_ring_changed(fencing_t *f)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        note_way_back(item->data);
    }
}

/* Its agent acts at some moment between the query and the result, so both call this. */
static void note_unfencing(const fencing_op_t *unfencing)
{
    if (action_fences(unfencing->asked_action)) {
        return;
    }
    for (GList *item = unfencing->fencing->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (op != unfencing && same_word(op->target, unfencing->target)) {
            note_way_back(op);
        }
    }
}

void fencing_node_restarted(fencing_t *f, const char *node)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        op->target_joined = op->target_joined || same_word(op->target, node);
    }
}

void fencing_peer_booted(fencing_t *f, const char *node, const char *boot_id)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (same_word(op->target, node) && op->target_boot != NULL && boot_id != NULL) {
            watchdog_event(op, same_text(op->target_boot, boot_id) ? TARGET_SAME_BOOT : TARGET_NEW_BOOT);
        }
    }
}

void op_stop_following(fencing_op_t *op)
{
    static const char reason[] = "Lost contact with the fencer that was in charge of the operation";

    if (op->followed && same_word(op->target, op->fencing->own_name)) {  /* we may have relayed it */
        fence_result_set(&op->result, CRM_EX_ERROR, EXEC_ERROR, reason);
        op_reply_client(op, NULL);
    }
    op->followed = false;
    op_disarm(op, TIMER_SILENCE);
    while (op->merged != NULL) {
        fencing_op_t *merged = op->merged->data;

        op->merged = g_list_delete_link(op->merged, op->merged);
        merged->merged_into = NULL;
        op_fail(merged, CRM_EX_ERROR, EXEC_ERROR, reason);
    }
}

void fencing_peer_left(fencing_t *f, const char *node)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (!op_finished(op) && op->followed && same_word(op->originator, node)) {
            op_stop_following(op);
        }
    }
}

void fencing_member_left(fencing_t *f, const char *node)
{
    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *op = item->data;

        if (same_word(op->target, node)) {
            watchdog_event(op, TARGET_LEAVES);
        }
    }
}

/* sbd ends with corosync, so a target that was outside the ring may never read an order on its disk. One
 * other device in the level is enough to show that the target is fenced. */
static void note_success_of(fencing_op_t *op, const char *device)
{
    bool is_only_kind = op->used == NULL || op->grounds.by_disk;

    op->grounds.by_disk = is_only_kind && op_device_is_sbd(op, device) && !op->target_was_member;
}

/* The result of a device that we no longer wait for. A success counts all the same: the target was fenced.
 * Unless it is back: then it runs services again. */
static void take_late_result(fencing_op_t *op, const fence_message_t *reply)
{
    const char *from = reply->from, *device = reply->device;

    if (op->state != FENCING_DONE && op->state != FENCING_DUPLICATE && fence_result_ok(&reply->result)
        && enough_alone(op, device) && !op->target_joined) {
        log_notice("Action '%s' targeting %s using %s succeeded on %s after its time limit", op->asked_action,
                   op->target, text_or(device, "any device"), from);
        replace_text(&op->delegate, text_or(reply->delegate, from));
        fence_result_copy(&op->result, &reply->result);
        note_success_of(op, device);
        op->completed = 0;
        op_broadcast_result(op, false);
    } else {
        log_info("Ignoring outdated result of %s from %s (current device is %s)",
                 text_or(device, "any device"), from, text_or(op_device(op), "none"));
    }
}

/* A device may be gone since the query. After "no device" the DC would not try the earlier ones again. */
static void take_result(fencing_op_t *op, const fence_result_t *result)
{
    bool has_tried = op->result.op_status != EXEC_UNKNOWN && op->result.op_status != EXEC_NO_FENCE_DEVICE;

    fence_result_copy(&op->result, result);
    if (has_tried && result->op_status == EXEC_NO_FENCE_DEVICE) {
        op->result.op_status = EXEC_ERROR;
    }
}

/* The history names the node whose agent has failed, so that its log can be found. */
static void end_with_reply(fencing_op_t *op, const fence_message_t *reply)
{
    if (reply->result.op_status != EXEC_NO_FENCE_DEVICE) {
        replace_text(&op->delegate, text_or(reply->delegate, reply->from));
    }
    op_broadcast_result(op, false);
}

void fencing_on_exec_reply(fencing_t *f, const fence_message_t *reply)
{
    fencing_op_t *op = fencing_find(f, reply->operation);
    const char *from = reply->from;
    const char *device = reply->device;

    check(f);
    if (op == NULL || !op->owner) {
        log_debug("Ignoring fencing result of %s: this node owns no such operation", from);
        return;
    }
    if (op_finished(op) || (op_uses_topology(op) && device != NULL && !same_text(device, op_device(op)))) {
        take_late_result(op, reply);
        return;
    }
    if (op->watchdog != WAIT_NONE && op->asked_peer == NULL && same_word(from, op->target)) {
        log_warn("%s answered instead of resetting itself: waiting for its sbd", from);
        watchdog_event(op, TARGET_ANSWERS);
        return;
    }
    if (!fence_result_ok(&reply->result) && op->state == FENCING_EXEC && !same_word(from, op->asked_peer)) {
        log_info("Ignoring the late failure of %s, which has been given up", from);
        return;
    }
    op_disarm(op, TIMER_DEVICE);
    watchdog_end(op);
    take_result(op, &reply->result);
    bool ok = fence_result_ok(&op->result);
    if (ok) {
        replace_text(&op->delegate, text_or(reply->delegate, from));
        note_success_of(op, device);
    }
    log_notice("Action '%s' targeting %s%s%s on behalf of %s@%s: %s%s%s", op->action, op->target,
               device != NULL ? " using " : "", text_or(device, ""), op_client(op), op->originator,
               exec_status_str(op->result.op_status), op->result.exit_reason != NULL ? ": " : "",
               text_or(op->result.exit_reason, ""));
    if (op_uses_topology(op)) {
        if (ok) {
            next_device(op);
        } else if (op->phase == PHASE_ON) {
            log_warn("Ignoring %s 'on' failure (%s) targeting %s after successful 'off'",
                     text_or(device, "device"), exec_status_str(op->result.op_status), op->target);
            next_device(op);
        } else if (pass_over_level(op)) {
            try_again(op);
        } else {
            end_with_reply(op, reply);
        }
    } else if (ok && has_more_to_unfence(op, from)) {
        op->options |= ST_OPT_TOPOLOGY;
        next_device(op);
    } else if (ok) {
        op_broadcast_result(op, false);
    } else if (op->result.op_status != EXEC_TIMEOUT) {
        try_again(op);
    } else if (!watchdog_follows_timeout(op)) {
        end_with_reply(op, reply);
    }
}

static void give_up_silent_owner(fencing_op_t *request)
{
    fencing_op_t *shared = request->merged_into != NULL ? request->merged_into : request;

    if (shared->unreported == NULL) {
        log_warn("The fencer of %s has been silent about its '%s' targeting %s for too long | id=%.8s",
                 shared->originator, shared->action, shared->target, shared->id);
        op_stop_following(shared);
    }
}

/* Its silence says nothing about the device, so another peer is asked for the same one. */
static void give_up_silent_peer(fencing_op_t *op)
{
    bool level_has_failed = op_uses_topology(op) && !op_device_is_left(op);

    log_notice("Peer's '%s' action targeting %s for client %s timed out", op->action, op->target,
               op_client(op));
    watchdog_end(op);
    fence_result_set(&op->result, CRM_EX_ERROR, EXEC_TIMEOUT,
                     "Peer did not return fence result within timeout");
    if (op->phase == PHASE_ON) {
        op_continue(op, NULL);
    } else if (level_has_failed && !pass_over_level(op)) {
        op_broadcast_result(op, false);
    } else {
        try_again(op);
    }
}

void fencing_on_timer(fencing_op_t *op, enum fencing_timer timer)
{
    op->armed[timer] = false;
    if (timer == TIMER_CATCH_UP) {
        caught_up(op);
        return;
    }
    if (op_finished(op)) {
        return;
    }
    if (timer == TIMER_HEARTBEAT) {
        op_send_heartbeat(op);
        op_arm(op, TIMER_HEARTBEAT, HEARTBEAT_S);
    } else if (timer == TIMER_SILENCE) {
        give_up_silent_owner(op);
    } else if (timer == TIMER_QUERY) {
        if (op->state == FENCING_QUERY || op->waiting) {
            if (op->peers != NULL) {
                op_continue(op, NULL);
            } else {
                op_fail(op, CRM_EX_ERROR, EXEC_TIMEOUT,
                        "No capable peers replied to device query within timeout");
            }
        }
    } else if (timer == TIMER_TOTAL) {
        if (op->phase == PHASE_ON) {
            /* it was off: that is what fencing is for */
            fence_result_set(&op->result, CRM_EX_OK, EXEC_DONE, NULL);
            op_broadcast_result(op, false);
        } else if (!watchdog_follows_timeout(op)) {
            op_fail(op, CRM_EX_ERROR, EXEC_TIMEOUT, TIMEOUT_TEXT);
        }
    } else if (timer == TIMER_BESIDE) {
        if (op->watchdog == WAIT_BESIDE_DEVICE) {
            watchdog_on_timer(op);
        }
    } else if (op->awaits_successor) {
        g_clear_pointer(&op->successor_id, g_free);
        op_continue(op, NULL);
    } else if (watchdog_has_replaced_timeout(op)) {
        watchdog_on_timer(op);
    } else {
        give_up_silent_peer(op);
    }
}

/* ---- the beginning ---- */

/* For all other nodes an operation lasts until its result is delivered. That can take long when the ring
 * has just lost the target, and a DC that asks meanwhile would have the node fenced a second time. */
static bool is_under_way(const fencing_op_t *op)
{
    bool success_is_undelivered = op->state == FENCING_DONE && op->result_under_way;

    return op->state == FENCING_QUERY || op->state == FENCING_EXEC || success_is_undelivered;
}

/* An equal operation that is under way, NULL = none (§8.3). */
static fencing_op_t *find_equal(const fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    for (GList *item = f->order.head; item != NULL; item = item->next) {
        fencing_op_t *other = item->data;

        if (other == op || !is_under_way(other)
            || !same_word(op->target, other->target) || !same_text(op->asked_action, other->asked_action)
            || (op->client_name != NULL && same_text(op->client_name, other->client_name))
            || same_word(other->target, other->originator)) {
            continue;
        }
        if (!f->ops->peer_active(f->arg, other->originator)) {
            log_notice("Not merging with operation of %s: its owner is gone", other->originator);
            other->state = FENCING_FAILED;
            continue;
        }
        if (other->target_joined) {
            continue;                    /* it may have cut the power before the target came back */
        }
        if (!other->owner && !other->followed) {
            continue;                    /* it may have ended unheard, and nothing would end the request */
        }
        /* no fencer hears of a remote node's return */
        return action_fences(op->asked_action) && f->ops->is_remote(f->arg, op->target) ? NULL : other;
    }
    return NULL;
}

/* For upstream's clients, which have timers. Only an owner knows the time, and only after its query. */
static int estimate_timeout(const fencing_op_t *op, const fencing_op_t *shared)
{
    fencing_t *f = op->fencing;

    if (shared->total_timeout_s > 0) {
        return shared->total_timeout_s;
    }
    double needed_s = (double)op->base_timeout_s + f->ops->watchdog_s(f->arg, op->target);

    return (int)(TIMEOUT_FACTOR * needed_s) + requested_delay(shared);
}

/* The owner may hang and stay a member. A request cannot know the devices' timeouts, so it limits only the
 * time between the owner's heartbeats. */
static void await_heartbeat(fencing_op_t *request, const fencing_op_t *shared)
{
    op_arm(request, TIMER_SILENCE, (unsigned)estimate_timeout(request, shared) + SILENCE_S);
}

void fencing_on_heartbeat(fencing_t *f, const char *id)
{
    fencing_op_t *op = fencing_find(f, id);

    if (op == NULL || !op->followed || op_finished(op)) {
        return;
    }
    if (same_word(op->target, f->own_name)) {    /* we may have relayed it */
        await_heartbeat(op, op);
    }
    for (GList *item = op->merged; item != NULL; item = item->next) {
        await_heartbeat(item->data, op);
    }
}

/* A merged request ends with the operation that it shares, or when that one's owner leaves or is silent. */
static bool merge(fencing_op_t *op)
{
    fencing_op_t *other = find_equal(op);

    if (other == NULL) {
        return false;
    }
    op->total_timeout_s = estimate_timeout(op, other);
    log_notice("Merging fencing action '%s' targeting %s originating from client %s with identical request "
               "from %s@%s | "
               "original=%.8s duplicate=%.8s total_timeout=%ds",
               op->action, op->target, op_client(op), op_client(other), other->originator, other->id, op->id,
               op->total_timeout_s);
    other->merged = g_list_append(other->merged, op);
    op->merged_into = other;
    op->state = FENCING_DUPLICATE;
    op_arm(op, TIMER_CATCH_UP, 0);
    if (!other->owner) {
        await_heartbeat(op, other);
    }
    op_report_timeout(op);
    return true;
}

/* Drive the operation: topology, then ask who can do it. */
static void start(fencing_op_t *op)
{
    fencing_t *f = op->fencing;

    if (merge(op)) {
        return;
    }
    notify_history(f);
    if (topology_find(f->topology, op->target) != NULL) {
        op->options |= ST_OPT_TOPOLOGY;
        if (!op_next_level(op)) {
            op_fail(op, CRM_EX_ERROR, EXEC_ERROR, "All topology levels failed");
            return;
        }
    }
    log_notice("Requesting peer fencing (%s) targeting %s | id=%.8s state=%d base_timeout=%ds", op->action,
               op->target, op->id, op->state, op->base_timeout_s);
    op_send_query(op);
    op_arm(op, TIMER_HEARTBEAT, HEARTBEAT_S);
    check_ends(op);
}

/* A recent equal success will do. Of one that seems to lie in the future, the age is not known. */
static bool tolerated(fencing_t *f, const char *target, const char *action, int tolerance_s)
{
    long long now = 0;
    long nsec = 0;

    f->ops->now(f->arg, &now, &nsec);
    for (GList *item = f->order.head; tolerance_s > 0 && item != NULL; item = item->next) {
        const fencing_op_t *op = item->data;

        if (op->state == FENCING_DONE && same_word(op->target, target) && same_text(op->action, action)
            && op->completed <= now && op->completed + tolerance_s >= now) {
            log_notice("Target %s was fenced (%s) less than %ds ago by %s on behalf of %s", target, action,
                       tolerance_s, op->delegate, op->originator);
            return true;
        }
    }
    return false;
}

/* Let another node fence us; what we keep is only a placeholder (§8.9). A peer that merged the request would
 * not answer it, so that is done here. */
static void relay(fencing_t *f, const fence_message_t *request, const char *peer)
{
    fencing_op_t *op = op_create(f, request, false);

    if (merge(op)) {
        return;
    }
    log_notice("Forwarding self-fencing request to peer %s due to topology or suicide rules", peer);
    op->owner = false;
    fence_message_t msg = *request;
    msg.kind = ST_RELAY;
    msg.operation = op->id;
    f->ops->send(f->arg, peer, &msg);
    op_arm(op, TIMER_QUERY, (unsigned)(op->base_timeout_s * TIMEOUT_FACTOR));
}

static void confirm_manually(fencing_op_t *op)
{
    log_notice("Received manual confirmation that %s has been fenced", op->target);
    replace_text(&op->delegate, "a human");
    fence_result_set(&op->result, CRM_EX_OK, EXEC_DONE, NULL);
    op_broadcast_result(op, false);
}

bool fencing_request(fencing_t *f, const fence_message_t *request, fence_result_t *result)
{
    const char *target = request->target, *action = request->action;
    unsigned options = request->caller.options;

    check(f);
    if ((options & ST_OPT_MANUAL_ACK) == 0) {
        const char *peer = f->ops->other_peer(f->arg);

        log_notice("Client %s wants to fence (%s) %s using %s",
                   text_or(request->caller.name, "unknown client"), action, target,
                   text_or(request->device, "any device"));
        if (tolerated(f, target, action, request->tolerance_s)) {
            fence_result_set(result, CRM_EX_OK, EXEC_DONE, NULL);
            return false;
        }
        if (same_word(target, f->own_name) && peer != NULL) {
            relay(f, request, peer);
            return true;
        }
    }
    fencing_op_t *op = op_create(f, request, false);
    if ((options & ST_OPT_MANUAL_ACK) != 0) {
        confirm_manually(op);
    } else {
        start(op);
    }
    return true;
}

void fencing_on_relay(fencing_t *f, const fence_message_t *request)
{
    fencing_op_t *op = op_create(f, request, false);

    op->relay_id = g_strdup(request->operation);
    replace_text(&op->grounds.relayed_for, op->client_name);
    replace_text(&op->client_name, f->own_client_name);
    log_notice("Received forwarded fencing request from %s to fence (%s) peer %s", request->from, op->action,
               op->target);
    start(op);
}

void fencing_on_query(fencing_t *f, const fence_message_t *query)
{
    const char *id = query->operation;
    bool is_target = same_word(query->target, f->own_name);
    fencing_op_t *placeholder = is_target ? fencing_find(f, query->relayed) : NULL;

    if (placeholder != NULL && !placeholder->owner) {
        op_remove(placeholder);
    }
    if (fencing_find(f, id) == NULL && op_create(f, query, true) != NULL) {
        fencing_find(f, id)->followed = true;
        fencing_on_heartbeat(f, id);
        notify_history(f);
    }
    if (fencing_find(f, id) != NULL) {
        note_successor(f, fencing_find(f, id));
        note_unfencing(fencing_find(f, id));
    }
}

/* ---- the core itself ---- */

static bool node_has_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    fencing_t *f = arg;

    return f->ops->node_has_attribute(f->arg, node, attribute, value);
}

fencing_t *fencing_new(const char *own_name, const char *own_client_name, const fencing_ops_t *ops, void *arg)
{
    fencing_t *f = g_new0(fencing_t, 1);

    f->own_name = g_strdup(own_name);
    f->own_client_name = g_strdup(own_client_name);
    f->ops = ops;
    f->arg = arg;
    f->watchdog_rules = watchdog_rules;
    f->topology = topology_new(ops->node_has_attribute != NULL ? node_has_attribute : NULL, f);
    f->by_id = g_hash_table_new(g_str_hash, g_str_equal);
    g_queue_init(&f->order);
    return f;
}

void fencing_free(fencing_t *f)
{
    while (!g_queue_is_empty(&f->order)) {
        op_remove(g_queue_peek_head(&f->order));
    }
    g_hash_table_unref(f->by_id);
    topology_free(f->topology);
    g_free(f->own_name);
    g_free(f->own_client_name);
    g_free(f);
}

topology_t *fencing_topology(fencing_t *f)
{
    return f->topology;
}
