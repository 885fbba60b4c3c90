/* Fencing as the transition engine and the controllers see it (controller.md §4.9). */
#include "pacemaker/crmd/transition/claims.h"
#include "pacemaker/crmd/transition/transition_private.h"
#include "lib/common/config/claim.h"
#include "lib/common/transition_key.h"

void fence_connect(struct crmd *c)
{
    crmd_set_flag(c, F_ST_REQUIRED);
    c->ops.fencer_connect(c->arg);
}

void crmd_fencer_connected(crmd_t *c)
{
    if (c->stopped) {
        return;
    }
    log_notice("Fencer successfully connected");
    fsa_timer_halt(c, CRMD_TIMER_FENCE_SYNC_LONG);
    fsa_timer_run(c, CRMD_TIMER_FENCE_SYNC_LONG);
}

void crmd_history_synced(crmd_t *c)
{
    fsa_timer_halt(c, CRMD_TIMER_FENCE_SYNC_SHORT);
    fsa_timer_halt(c, CRMD_TIMER_FENCE_SYNC_LONG);
}

/* ---- failures per target ---- */

static unsigned failures(const struct crmd *c, const char *target)
{
    return GPOINTER_TO_UINT(g_hash_table_lookup(c->te->fence_failures, target));
}

static void count_failure(struct crmd *c, const char *target)
{
    g_hash_table_replace(c->te->fence_failures, g_strdup(target), GUINT_TO_POINTER(failures(c, target) + 1));
    fsa_timer_halt(c, CRMD_TIMER_FENCE_PAUSE);
    fsa_timer_run(c, CRMD_TIMER_FENCE_PAUSE);
}

/* Without a pause, a fault of a moment would use up stonith-max-attempts. */
bool fence_must_pause(const struct crmd *c, const struct te_action *action)
{
    return fsa_timer_running(c, CRMD_TIMER_FENCE_PAUSE) && action->task == TASK_STONITH
           && failures(c, text_or(te_node(action), "")) > 0;
}

void fence_reset_count(struct crmd *c, const char *target)
{
    g_hash_table_remove(c->te->fence_failures, target);
}

static bool too_many_failures(struct crmd *c, const char *target)
{
    int max = score_parse(option_text(c, "fencing-max-attempts"), NULL);
    unsigned most = 0;
    const char *who = target;
    GHashTableIter iter;
    gpointer name, count;

    if (target) {
        most = failures(c, target);
    } else {
        g_hash_table_iter_init(&iter, c->te->fence_failures);
        while (g_hash_table_iter_next(&iter, &name, &count)) {
            if (GPOINTER_TO_UINT(count) > most) {
                most = GPOINTER_TO_UINT(count);
                who = name;
            }
        }
    }
    if (max > 0 && most >= (unsigned)max) {
        log_notice("Too many failures (%u) to fence %s, giving up", most, who);
        return true;
    }
    return false;
}

static void abort_for_failure(struct crmd *c, enum completion completion, const char *target)
{
    if (completion != DONE_WAIT && too_many_failures(c, target)) {
        completion = DONE_WAIT;
    }
    if (completion == DONE_WAIT && c->te->graph != nullptr) {
        c->te->graph->gave_up = true;
    }
    te_abort(c, SCORE_INF, completion, "Stonith failed", NULL);
}

/* ---- recording ---- */

static void update_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    (void)output;
    (void)data;
    if (rc < 0) {
        log_err("CIB update for a fenced node failed: %s | call=%d", pcmk_strerror(rc), call_id);
        te_abort(c, SCORE_INF, DONE_SHUTDOWN, "CIB update failed", NULL);
    }
}

void fence_update_node(struct crmd *c, const char *target, const char *uuid)
{
    unsigned flags = UPDATE_JOIN | UPDATE_EXPECTED;
    peer_t *peer = peers_find_remote(c->peers, target);
    xmlNode *status XML_AUTO = xml_new("status");
    xmlNode *state;

    if (peer == NULL) {
        peer = uuid ? peers_get(c->peers, (uint32_t)int_parse(uuid, 0), target)
                    : peers_find(c->peers, 0, target);
    }
    if (peer == NULL) {
        log_warn("Cannot record fencing of %s: it is not known", target);
        return;
    }
    if (peer->uuid == NULL) { /* only the nodes section has it, with an id that is no number */
        peer->uuid = g_strdup(uuid);
    }
    if (peer->state == PEER_UNKNOWN) {
        flags |= UPDATE_CLUSTER;
        peers_set_state(c->peers, peer, PEER_LOST, 0, c->ops.wall(c->arg));
        peers_set_processes(c->peers, peer, 0);
    }
    /* A node that reboots within the token time stays a member. Its new controller gets the whole timeout. */
    if (node_pending_restart(c, peer)) {
        flags |= UPDATE_CLUSTER;
    }
    join_phase_set(c, peer, JOIN_NONE, __func__);
    expectation_step(peer, ON_FENCED);
    state = node_state_add(c, status, peer, flags, __func__);
    if (state == NULL) {
        return;
    }
    if (peer->remote) {
        xml_setf(state, "node_fenced", "%lld", c->ops.wall(c->arg));
        /* Its connection's failure can expire only now, and reconnect_interval may have passed already. */
        c->te->recheck_by = c->ops.wall(c->arg);
        pe_await_remote_report(c);
    }
    core_cib_call(c, "cib_modify", "status", status, CIB_QUORUM_OVERRIDE | CIB_SCOPE_LOCAL | CIB_CAN_CREATE,
                  update_done, NULL, NULL);
    recovery_node_fenced(c, peer->name);
    claims_release_stored(c, peer->name);
    erase_node_state(c, peer->name, STATE_ALL, CIB_SCOPE_LOCAL);
}

static GList *cleanup_find(const struct crmd *c, const char *target)
{
    for (GList *item = c->te->fence_cleanup; item; item = item->next) {
        if (same_name(item->data, target)) {
            return item;
        }
    }
    return NULL;
}

static void cleanup_add(struct crmd *c, const char *target)
{
    if (cleanup_find(c, target) == NULL) {
        c->te->fence_cleanup = g_list_append(c->te->fence_cleanup, g_strdup(target));
    }
}

void fence_cleanup_remove(struct crmd *c, const char *target)
{
    GList *item = cleanup_find(c, target);

    if (item) {
        g_free(item->data);
        c->te->fence_cleanup = g_list_delete_link(c->te->fence_cleanup, item);
    }
}

void fence_cleanup_purge(struct crmd *c)
{
    g_list_free_full(c->te->fence_cleanup, g_free);
    c->te->fence_cleanup = NULL;
}

void fence_cleanup_execute(struct crmd *c)
{
    for (GList *item = c->te->fence_cleanup; item; item = item->next) {
        log_info("Marking %s, target of a previous fencing action, as clean", (const char *)item->data);
        fence_update_node(c, item->data, node_uuid(c, item->data));
    }
    fence_cleanup_purge(c);
}

/* ---- executing ---- */

/* Our last request to fence a node. */
struct fence_request {
    unsigned life;                  /* of its peer then */
    int transition;                 /* that asked */
    int call_id;
    bool unfences;
    bool succeeded;                 /* its result has come, which precedes its notification */
    bool rebooted;                  /* the answer has counted for a node that was back already */
    bool doubted;                   /* the answer did not count ... */
    bool to_repeat;                 /* ... and the node was lost */
    bool repeated;                  /* so it was with the one before */
};

static void remember_life(struct crmd *c, const char *target, int transition, int call_id, bool unfences)
{
    const peer_t *peer = peers_find(c->peers, 0, target);
    const struct fence_request *last = g_hash_table_lookup(c->te->fence_lives, target);
    struct fence_request request = {
        .life = peer ? peer->life : 0, .transition = transition, .repeated = last && last->to_repeat,
        .call_id = call_id, .unfences = unfences,
    };

    g_hash_table_replace(c->te->fence_lives, g_strdup(target), g_memdup2(&request, sizeof request));
}

/* The target may return before its power is cut. If it won the election then, it would run resources, and the
 * result would not count. So the controller that awaits the result ranks first, unless it is a target itself.
 * Scenarios: fencing/target-votes-*. */
bool fence_is_in_flight(const struct crmd *c)
{
    bool awaits_result = false;
    GHashTableIter iter;
    gpointer target, value;

    g_hash_table_iter_init(&iter, c->te->fence_lives);
    while (g_hash_table_iter_next(&iter, &target, &value)) {
        const struct fence_request *request = value;
        bool is_open = g_hash_table_contains(c->te->fence_calls, GINT_TO_POINTER(request->call_id));

        if (request->unfences || !is_open) {
            continue;
        }
        if (same_name(target, c->name)) {
            return false;
        }
        awaits_result = true;
    }
    return awaits_result;
}

/* A node that reboots within the token time is back before the answer, which waits for the next ring. While
 * the transition that asked is the present one, no other has given the node anything to run, and on its own
 * it would have had to fence us first. So the fencing counts: what the CIB says of the node is void. But the
 * node is not taken for down, for nothing would bring it back; it joins again. True if that is the case, also
 * for the later one of result and notification. */
static bool count_as_reboot(struct crmd *c, const char *target)
{
    const peer_t *peer = peers_find(c->peers, 0, target);
    struct fence_request *request = g_hash_table_lookup(c->te->fence_lives, target);

    if (peer == NULL || request == NULL || request->doubted) {
        return false;
    }
    bool same_transition = crmd_has(c, F_THE_DC) && c->te->graph && c->te->graph->id == request->transition;

    if (!request->rebooted && same_transition && request->life != peer->life) {
        log_notice("Node %s has started again since its fencing was requested, and has run nothing: it "
                   "counts as fenced", target);
        request->rebooted = true;
        fence_update_node(c, target, peer->uuid);
        if (peer_active(peer)) {
            fsa_append(c, C_FSA_INTERNAL, I_NODE_JOIN, NULL, __func__);
        }
    }
    return request->rebooted;
}

bool fence_counted_as_reboot(struct crmd *c, const peer_t *peer)
{
    const struct fence_request *request = g_hash_table_lookup(c->te->fence_lives, peer->name);

    return request != NULL && request->rebooted && c->te->graph != NULL
           && c->te->graph->id == request->transition;
}

/* The node that is back may be the one whose power was cut: then its request to join, which has waited in
 * the queue, is from before the fencing. With it the node would be fenced again when it is missed. */
bool fence_voids_join_request(struct crmd *c, const peer_t *peer)
{
    return fence_counted_as_reboot(c, peer) && peer->join_phase == JOIN_NONE;
}

/* A fence agent may answer when the node has long been up again, and may run services. If it is lost by then
 * that is another loss, after which it must be fenced anew. But not for ever, for it may start each time
 * before its power is cut: the second answer counts unless the node is here. */
static bool has_lived_since(struct crmd *c, const char *target)
{
    const peer_t *peer = peers_find(c->peers, 0, target);
    struct fence_request *request = g_hash_table_lookup(c->te->fence_lives, target);
    bool lost = peer && (peer_has_vanished(peer) || peer->state != PEER_MEMBER);

    if (peer == NULL || request == NULL || request->life == peer->life) {
        return false;
    }
    if (request->doubted) {
        return true;
    }
    if (request->repeated && lost) {
        request->life = peer->life;
        return false;
    }
    log_notice("Node %s has started again since its fencing was requested: it does not count as down",
               target);
    request->doubted = true;
    request->to_repeat = lost;
    return true;
}

/* A member that was cut off from its storage stays in the ring while its daemons stop. The scheduler takes it
 * for a node that is about to join, and its fencer may still be there to undo the fencing. Nothing runs on it
 * before it joins, and the transition after that unfences it. */
static bool would_unfence_lost_node(const struct crmd *c, const char *target, const char *type)
{
    const peer_t *peer = peers_find(c->peers, 0, target);

    if (!same_text(type, "on") || peer == NULL) {
        return false;
    }
    bool controller_has_left = peer_was_seen(peer) && !peer->node_was_lost && !peer_active(peer);

    return peer->state == PEER_LOST || controller_has_left;
}

static bool ask_fencer(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    const char *target = te_node(action), *type = te_meta(action, "CRM_meta_stonith_action");
    const char *priority_delay = te_meta(action, "CRM_meta_priority_fencing_delay");
    unsigned delay_ms = priority_delay ? interval_parse(priority_delay, NULL) : 0;
    bool only_us = join_count(c, JOIN_CONFIRMED) <= 1;
    int call_id;

    if (priority_delay) {
        log_notice("Requesting fencing (%s) of node %s | action=%d timeout=%u priority_delay=%us", type,
                   target, action->id, graph->stonith_timeout_ms, delay_ms / 1000);
    } else {
        log_notice("Requesting fencing (%s) of node %s | action=%d timeout=%u", type, target, action->id,
                   graph->stonith_timeout_ms);
    }
    call_id = c->ops.fencer_fence(c->arg, target, type, graph->stonith_timeout_ms / 1000,
                                  (int)(delay_ms / 1000), only_us, xml_get(action->xml, "reason"));
    if (call_id <= 0) {
        log_err("Could not ask the fencer to %s %s: %s", type, target, pcmk_strerror(call_id));
        count_failure(c, target);
        abort_for_failure(c, DONE_RESTART, target);
        return false;
    }
    remember_life(c, target, graph->id, call_id, same_text(type, "on"));
    g_hash_table_insert(c->te->fence_calls, GINT_TO_POINTER(call_id),
                        transition_key_text(action->id, graph->id, 0, c->te->uuid));
    return true;
}

/* A remote node that stays connected is reset only if its sbd sees a failure in the CIB, and a lost ticket is
 * none. But its executor resets it when the connection ends. So the connection's host closes that, and the
 * fencer is asked when the host has answered: the wait for the watchdog must not begin earlier.
 *
 * The request is a ping, which a host that does not know the attribute answers too. All nodes get it, since
 * a DC that was away may not know the host. The wait also ends when the host is lost, or with the action's
 * timeout; the fencing is then planned again. Returns whether an answer is awaited.
 * Scenarios: watchdog/remote-ticket*. */
static bool have_connection_closed(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    const char *name = remote_host_of(c, te_node(action));
    const peer_t *host = name != NULL ? peers_find(c->peers, 0, name) : NULL;
    g_autofree char *key = transition_key_text(action->id, graph->id, 0, c->te->uuid);
    XML_AUTO xmlNode *request = message_request("ping", NULL, NULL, SYS_CRMD, SYS_TENGINE, NULL);

    xml_set(request, "reference", key);
    xml_set(request, REMOTE_TO_CLOSE, te_node(action));
    send_to_peer(c, NULL, request);
    if (host == NULL || !peer_active(host)) {
        return false;
    }
    log_notice("Asking %s to close the connection to %s before its fencing | action=%d", name,
               te_node(action), action->id);
    action->closer = host->id;
    te_start_timer(c, graph, action);
    return true;
}

bool fence_execute(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    const char *target = te_node(action), *uuid = te_node_uuid(action);
    const char *type = te_meta(action, "CRM_meta_stonith_action");

    if (target == NULL || uuid == NULL || type == NULL) {
        log_err("Corrupted fencing action %d: no %s", action->id,
                target ? uuid ? "action" : "uuid" : "target");
        return false;
    }
    if (would_unfence_lost_node(c, target, type)) {
        log_notice("Not unfencing %s until it is back | action=%d", target, action->id);
        te_confirm(c, action);
        return true;
    }
    bool may_rest_on_sbd = !same_text(type, "on") && watchdog_guards_remote(c, target);

    if (may_rest_on_sbd && have_connection_closed(c, graph, action)) {
        return true;
    }
    return ask_fencer(c, graph, action);
}

static bool is_fencing_with_id(struct te_action *action, const void *id)
{
    return action->id == *(const int *)id && action->task == TASK_STONITH;
}

static struct te_action *action_of_call(struct crmd *c, const char *text)
{
    struct transition_key key;

    if (!crmd_has(c, F_THE_DC) || c->te->graph == NULL || c->te->graph->complete
        || !transition_key_parse(text, &key)) {
        return NULL;
    }
    if (key.transition != c->te->graph->id || !transition_key_is_from(&key, c->te->uuid)) {
        return NULL;
    }
    return graph_find(c->te->graph, is_fencing_with_id, &key.action);
}

void fence_connection_closed(struct crmd *c, const xmlNode *answer)
{
    struct te_action *action = action_of_call(c, text_or(xml_get(answer, "reference"), ""));
    const peer_t *sender = peers_find(c->peers, 0, text_or(xml_get(answer, "src"), c->name));

    if (action == NULL || action->failed || action->closer == 0 || sender == NULL ||
        sender->id != action->closer) {
        return;
    }
    action->closer = 0;
    te_stop_timer(c, action);
    if (!ask_fencer(c, c->te->graph, action)) {
        action->failed = true;
        te_confirm(c, action);
    }
}

static void set_attr(struct crmd *c, const char *node, const char *name, const char *value)
{
    struct crmd_attr attr = {name, value};

    c->ops.attr_update(c->arg, node, peers_find_remote(c->peers, node) != NULL, &attr, 1);
}

static void unfenced(struct crmd *c, const struct te_action *action, const char *target)
{
    const char *all = te_meta(action, "CRM_meta_digests_all");
    const char *secure = te_meta(action, "CRM_meta_digests_secure");
    char *now = g_strdup_printf("%lld", c->ops.wall(c->arg));

    set_attr(c, target, "#node-unfenced", now);
    set_attr(c, target, "#digests-all", all);
    set_attr(c, target, "#digests-secure", secure);
    g_free(now);
}

static void record_fencing(struct crmd *c, const struct te_action *action, const char *target)
{
    if (count_as_reboot(c, target)) {
        return;
    }
    if (has_lived_since(c, target)) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Node started after its fencing", NULL);
    } else {
        fence_update_node(c, target, te_node_uuid(action));
    }
}

static void fencing_succeeded(struct crmd *c, struct te_action *action, const char *target)
{
    log_info("Fencing operation %d for %s passed", action->id, target);
    if (!action->confirmed) {
        te_confirm(c, action);
        if (same_text(te_meta(action, "CRM_meta_stonith_action"), "on")) {
            unfenced(c, action, target);
        } else {
            record_fencing(c, action, target);
        }
    }
    fence_reset_count(c, target);
}

/* The rest of the transition goes on, because upstream would not have asked for this fencing.
 * Scenarios: waits/unfenceable-claim-*. */
static void claim_fencing_failed(struct crmd *c, const char *target, int status, const char *reason)
{
    log_warn("Fencing of %s failed: %s (only the resources that may be active there wait for it)", target,
             text_or(reason, exec_status_str(status)));
    if (status != EXEC_NO_FENCE_DEVICE && !too_many_failures(c, target)) {
        te_schedule_again(c, "Stonith failed");
    } else {
        c->te->graph->gave_up = true;
    }
}

static void fencing_failed(struct crmd *c, struct te_action *action, const char *target, int status,
                           const char *reason)
{
    action->failed = true;
    count_failure(c, target);
    if (status == EXEC_NO_FENCE_DEVICE && te_meta(action, "CRM_meta_unseen")) {
        remote_assume_unused(c, target);
        abort_for_failure(c, DONE_RESTART, target);
    } else if (xml_get_true(action->xml->parent->parent, CLAIM_ONLY_FENCING)) {
        claim_fencing_failed(c, target, status, reason);
    } else if (status == EXEC_NO_FENCE_DEVICE) {
        log_warn("Fencing operation %d for %s failed: %s (aborting transition and giving up for now)",
                 action->id, target, text_or(reason, exec_status_str(status)));
        abort_for_failure(c, DONE_WAIT, target);
    } else {
        log_notice("Fencing operation %d for %s failed: %s (aborting transition)", action->id, target,
                   text_or(reason, exec_status_str(status)));
        abort_for_failure(c, DONE_RESTART, target);
    }
}

static void note_success(gpointer target, gpointer value, gpointer call_id)
{
    struct fence_request *request = value;

    if (request->call_id == GPOINTER_TO_INT(call_id)) {
        request->succeeded = true;
    }
}

void crmd_fence_result(crmd_t *c, int call_id, int exit_status, int status, const char *reason)
{
    bool ok = exit_status == CRM_EX_OK && status == EXEC_DONE;
    char *key = NULL;
    struct te_action *action;

    if (c->stopped
        || !g_hash_table_steal_extended(c->te->fence_calls, GINT_TO_POINTER(call_id), NULL,
                                        (gpointer *)&key)) {
        return;
    }
    if (ok) {
        g_hash_table_foreach(c->te->fence_lives, note_success, GINT_TO_POINTER(call_id));
    }
    action = action_of_call(c, key);
    if (action == NULL) {
        log_info("Ignoring result of fencing call %d: it is not from this transition (%s)", call_id, key);
        g_free(key);
        return;
    }

    const char *target = te_node(action);

    if (ok) {
        fencing_succeeded(c, action, target);
    } else {
        fencing_failed(c, action, target, status, reason);
    }
    graph_update(c->te->graph, action);
    te_trigger(c);
    g_free(key);
}

static bool is_pending_fencing(struct te_action *action, const void *arg)
{
    (void)arg;
    return action->executed && !action->confirmed && action->task == TASK_STONITH;
}

bool fence_is_awaited(struct crmd *c)
{
    return c->te->graph && !c->te->graph->complete && graph_find(c->te->graph, is_pending_fencing, NULL);
}

static void fail_if_pending(struct te_action *action, void *c)
{
    if (is_pending_fencing(action, NULL)) {
        log_notice("Fencing action %d (%s) of %s failed: the fencer is gone", action->id,
                   text_or(te_key(action), "?"), text_or(te_node(action), "?"));
        action->failed = true;
        te_confirm(c, action);
    }
}

static void fence_fail_pending(struct crmd *c)
{
    if (fence_is_awaited(c)) {
        graph_foreach(c->te->graph, fail_if_pending, c);
        abort_for_failure(c, DONE_RESTART, NULL);
    }
}

void crmd_fencer_lost(crmd_t *c)
{
    if (c->stopped) {
        return;
    }
    if (!crmd_has(c, F_ST_REQUIRED)) {
        log_info("Fencer disconnected");
        return;
    }
    log_ipc_lost("stonith-ng");
    log_crit("Fencing daemon connection failed");
    g_hash_table_remove_all(c->te->fence_calls);
    if (crmd_has(c, F_THE_DC)) {
        fence_fail_pending(c);
        te_trigger(c);
    }
    c->ops.fencer_connect(c->arg);
}

/* ---- notifications ---- */

/* A host may be up again before its fence agent has answered. The others take it for down from now on; a new
 * controller makes them take it in again. That is right only if the cluster services here were started after
 * the fencing began: otherwise the node has outlived it, as when it is cut off from its storage. */
static bool fenced_before_our_time(struct crmd *c, const struct crmd_fence_event *event)
{
    long long began_ms = c->ops.mono_ms(c->arg) - event->age_ms;

    return c->settings.first_life && c->started_ms > began_ms && !lrm_has_begun(c);
}

static void fenced_ourselves(struct crmd *c, const struct crmd_fence_event *event)
{
    if (fenced_before_our_time(c, event)) {
        log_notice("%s fenced this node for %s before it started: joining again",
                   text_or(event->executioner, "The cluster"), text_or(event->origin, "unknown"));
        crmd_quit(c, CRM_EX_TEMPFAIL);
        return;
    }
    log_crit("We were allegedly just fenced by %s for %s!", text_or(event->executioner, "the cluster"),
             text_or(event->origin, "unknown"));
    if (same_name(option_text(c, "fencing-reaction"), "panic")) {
        c->ops.panic(c->arg);
    } else {
        crmd_quit(c, CRM_EX_FATAL);
    }
}

static void log_notification(const struct crmd_fence_event *event, bool ok)
{
    log_notice("Peer %s was%s terminated (%s) by %s on behalf of %s@%s: %s%s%s%s | event=%s", event->target,
               ok ? "" : " not", text_or(event->action, "?"), text_or(event->executioner, "<anyone>"),
               text_or(event->client, "?"), text_or(event->origin, "?"),
               ok ? "OK" : exec_status_str(event->status), event->reason ? " (" : "",
               text_or(event->reason, ""), event->reason ? ")" : "", text_or(event->id, "?"));
}

/* The controller of another node may have the same process id. */
static bool own_client(const struct crmd *c, const struct crmd_fence_event *event)
{
    char *own = g_strdup_printf("pacemaker-controld.%d", c->settings.pid);
    bool same = same_text(own, event->client) && same_name(event->origin, c->name);

    g_free(own);
    return same;
}

/* A node is certainly down: what the rest of the cluster must know. */
static void target_down(struct crmd *c, const struct crmd_fence_event *event)
{
    const char *uuid = node_uuid(c, event->target);
    peer_t *peer = peers_find_remote(c->peers, event->target);
    bool remote = peer != NULL;

    /* Every controller does this, because the DC may be lost, or may be upstream's. */
    if (!event->by_watchdog && !event->by_disk) {
        watchdog_forget_left(c, event->target, "the node is fenced");
    }
    if (crmd_has(c, F_THE_DC)) {
        claims_fencing_began(c, event->target, c->ops.mono_ms(c->arg) - event->age_ms);
        fence_update_node(c, event->target, uuid);
        if (same_text(event->executioner, "a human")) { /* no device could repeat it after a migration */
            claims_release_by_order(c, NULL, event->target, event->executioner);
        }
        if (!own_client(c, event)) {
            te_abort(c, SCORE_INF, DONE_RESTART, "External Fencing Operation", NULL);
        }
    } else if (!remote && (c->dc == NULL || same_name(c->dc, event->target))) {
        if (same_name(event->executioner, c->name)) {
            fence_update_node(c, event->target, uuid);
        }
        cleanup_add(c, event->target);
    }
    if (remote) {
        remote_fenced(c, event->target);
    } else {
        peer = peers_find(c->peers, 0, event->target);
    }
    if (peer) {
        recovery_node_fenced(c, peer->name);
        join_phase_set(c, peer, JOIN_NONE, __func__);
        expectation_step(peer, ON_FENCED);
        if (remote || peer->state != PEER_MEMBER) { /* only corosync ends a membership of the ring */
            peers_set_state(c->peers, peer, PEER_LOST, peer->last_seen, c->ops.wall(c->arg));
        }
        if (!remote) {
            peers_set_processes(c->peers, peer, 0);
        }
    }
}

/* No fencer sees a remote node return. */
static bool has_connected_since(struct crmd *c, const struct crmd_fence_event *event)
{
    const peer_t *remote = peers_find_remote(c->peers, event->target);

    return remote != NULL && remote->when_member > c->ops.wall(c->arg) - event->age_ms / 1000;
}

/* A controller that has its old process ID after a reboot, and arrives with a merge of rings, looks like one
 * that was only cut off. But the wait for a watchdog succeeds for a node that is back only after a reset. */
static void note_reset(struct crmd *c, const struct crmd_fence_event *event,
                       const struct fence_request *request)
{
    peer_t *peer = peers_find(c->peers, 0, event->target);
    bool is_back = event->target_joined && peer != NULL && peer_active(peer);

    if (event->by_watchdog && is_back && request != NULL && request->life == peer->life) {
        peer->life++;
    }
}

/* Of what others asked for, an earlier DC or a user, only the fencer knows when it began. The same holds for
 * our own requests before the last. */
static bool is_outlived(struct crmd *c, const struct crmd_fence_event *event)
{
    const struct fence_request *last = g_hash_table_lookup(c->te->fence_lives, event->target);
    bool may_be_earlier = event->target_joined && last != NULL && !last->succeeded;

    if (own_client(c, event) && !may_be_earlier) {
        note_reset(c, event, last);
        return count_as_reboot(c, event->target) || has_lived_since(c, event->target);
    }
    bool is_back = event->target_joined || has_connected_since(c, event);

    if (is_back) {
        log_notice("Node %s came back while it was being fenced: it does not count as down", event->target);
    }
    return is_back;
}

void crmd_fence_notify(crmd_t *c, const struct crmd_fence_event *event)
{
    bool ok = event->exit_status == CRM_EX_OK && event->status == EXEC_DONE;

    if (c->stopped || event->target == NULL) {
        return;
    }
    alert_fencing(c, event);
    if (same_text(event->action, "on")) {
        log_notice("Peer %s was%s unfenced by %s at the request of %s@%s", event->target, ok ? "" : " not",
                   text_or(event->executioner, "<anyone>"), text_or(event->client, "?"),
                   text_or(event->origin, "?"));
        return;
    }
    if (ok && same_name(event->target, c->name)) {
        fenced_ourselves(c, event);
        return;
    }
    if (ok) {
        fence_reset_count(c, event->target);
    } else if (!crmd_has(c, F_THE_DC)) {
        count_failure(c, event->target);
    }
    log_notification(event, ok);
    if (ok && node_known(c, event->target) && !is_outlived(c, event)) {
        target_down(c, event);
    }
    /* If the target was cut off and came back, it may have written its old history of a remote node. */
    if (ok && peers_find(c->peers, 0, event->target) != NULL) {
        remote_restore_histories(c);
    }
}
