/* Running the transition: initiating actions, timers, aborts, completion (controller.md §4.3, §4.4, §4.6,
 * §4.7). */
#include "lib/common/config/claim.h"
#include "lib/common/must_hold.h"
#include "lib/common/transition_key.h"
#include "pacemaker/crmd/transition/claims.h"
#include "pacemaker/crmd/transition/transition_private.h"

bool te_state_idle(const struct crmd *c)
{
    switch (c->state) {
        case S_STARTING:
        case S_PENDING:
        case S_NOT_DC:
        case S_STOPPING:
        case S_TERMINATE:
            return true;
        default:
            return false;
    }
}

bool te_has_run(const struct crmd *c)
{
    return c->te->graph && c->te->graph->id >= 0;
}

/* ---- the engine's life ---- */

void te_init(struct crmd *c)
{
    struct transition *te = g_new0(struct transition, 1);

    te->claims = claims_new();
    te->losses = name_table(recovery_loss_free);
    te->guest_machines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    te->jobs = name_table(g_free);
    te->throttle = name_table(g_free);
    te->fence_failures = name_table(NULL);
    te->fence_calls = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, g_free);
    te->fence_lives = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    te->action_timers = g_hash_table_new(g_direct_hash, g_direct_equal);
    te->failed_start_offset = g_strdup(INFINITY_TEXT);
    te->failed_stop_offset = g_strdup(INFINITY_TEXT);
    c->te = te;
}

void te_clear(struct crmd *c)
{
    struct transition *te = g_steal_pointer(&c->te);

    graph_free(te->graph);
    claims_free(te->claims);
    g_hash_table_destroy(te->losses);
    g_hash_table_destroy(te->guest_machines);
    g_hash_table_destroy(te->jobs);
    g_hash_table_destroy(te->throttle);
    g_hash_table_destroy(te->fence_failures);
    g_hash_table_destroy(te->fence_calls);
    g_hash_table_destroy(te->fence_lives);
    g_hash_table_destroy(te->action_timers);
    g_list_free_full(te->fence_cleanup, g_free);
    xml_free(te->sched_reply);
    g_free(te->sched_ref);
    g_free(te->failed_start_offset);
    g_free(te->failed_stop_offset);
    g_free(te->delayed_abort);
    g_free(te->last_unexpected);
    g_free(te);
}

static void graph_replace(struct crmd *c, struct te_graph *graph)
{
    GHashTableIter iter;
    gpointer id;

    g_hash_table_iter_init(&iter, c->te->action_timers);
    while (g_hash_table_iter_next(&iter, &id, NULL)) {
        c->ops.timer_stop(c->arg, GPOINTER_TO_UINT(id));
    }
    g_hash_table_remove_all(c->te->action_timers);
    if (c->te->graph && !c->te->graph->complete) {
        graph_log_given_up(c->te->graph);
    }
    graph_free(c->te->graph);
    c->te->graph = graph;
    jobs_reset(c);
    fsa_timer_halt(c, CRMD_TIMER_LONG_WAIT);
}

void te_drop_graph(struct crmd *c)
{
    if (c->stopped) {
        graph_free(c->te->graph);
        c->te->graph = NULL;
        return;
    }
    graph_replace(c, NULL);
}

/* A DC that wins another election keeps its transition until the actions in flight have ended. The histories
 * do not show a fencing, a notification, or all that has to wait for an operation. */
void act_te_start(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (c->te->uuid[0] == '\0') {
        c->ops.uuid(c->arg, c->te->uuid);
        transition_uuid_mark(c->te->uuid);
        log_info("Registering transition engine UUID: %s", c->te->uuid);
    }
    if (c->te->graph != NULL && !c->te->graph->complete) {
        log_notice("Keeping transition %d after the election: it awaits results", c->te->graph->id);
        te_abort(c, SCORE_INF, DONE_WAIT, "DC Takeover", NULL);
    } else {
        graph_replace(c, graph_blank());
    }
    crmd_set_flag(c, F_TE_CONNECTED);
}

void act_te_stop(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    fsa_timer_halt(c, CRMD_TIMER_UNDER_WAY);
    te_drop_graph(c);
    crmd_clear_flag(c, F_TE_CONNECTED);
}

void te_trigger(struct crmd *c)
{
    if (!c->stopped) {
        c->ops.wake_graph(c->arg);
    }
}

static void begin_graph(struct crmd *c)
{
    const struct te_graph *graph = c->te->graph;
    const char *offset = xml_get(graph->xml, "failed-stop-offset");

    log_info("Processing graph %d (ref=%s) derived from %s", graph->id,
             text_or(xml_get(c->te->sched_reply, "reference"), "none"), graph->source);
    if (offset) {
        replace_text(&c->te->failed_stop_offset, offset);
    }
    offset = xml_get(graph->xml, "failed-start-offset");
    if (offset) {
        replace_text(&c->te->failed_start_offset, offset);
    }
    c->te->recheck_by = int_parse(xml_get(graph->xml, "recheck-by"), 0);
    claims_graph_begins(c);
    te_trigger(c);
}

static void run_new_graph(struct crmd *c)
{
    const xmlNode *reply = c->te->sched_reply;
    const char *ref = xml_get(reply, "reference");
    const char *source = xml_get(reply, "crm-tgraph-in");

    if (!same_text(c->te->sched_ref, ref)) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Transition Redundant", NULL);
    }
    if (fsa_timer_running(c, CRMD_TIMER_TRANSITION)) {
        log_info("Another transition is already scheduled");
        return;
    }

    struct te_graph *graph = graph_parse(message_data(reply), source);

    if (graph == NULL) {
        FSA_INTERNAL(c, I_FAIL);
        return;
    }
    te_number_graph(c, graph);
    graph_replace(c, graph);
    begin_graph(c);
}

void act_te_invoke(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (!crmd_has(c, F_THE_DC) || c->te->sched_reply == NULL) {
        log_info("No need to invoke the transition engine in state %s", fsa_state_name(c->state));
        return;
    }
    if (c->te->graph && !c->te->graph->complete) {
        log_info("Another transition is already active");
        te_abort(c, SCORE_INF, DONE_RESTART, "Transition Active", NULL);
        return;
    }
    run_new_graph(c);
    xml_free(c->te->sched_reply);
    c->te->sched_reply = NULL;
}

void act_te_halt(struct crmd *c, const struct fsa_entry *entry)
{
    te_abort(c, SCORE_INF, DONE_WAIT, "Peer Halt", NULL);
}

void act_te_cancel(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    te_abort(c, SCORE_INF, DONE_RESTART, "Peer Cancelled", NULL);
}

/* ---- aborts ---- */

#define CONNECTING_MS 3000

static bool raise_abort(struct te_graph *graph, int priority, enum completion completion, const char *text)
{
    bool changed = false;

    if (graph->abort_priority < priority) {
        graph->abort_priority = priority;
        replace_text(&graph->reason, text);
        changed = true;
    }
    if (graph->completion < completion) {
        graph->completion = completion;
        changed = true;
    }
    return changed;
}

static void log_abort(const struct te_graph *graph, const char *text, const char *detail, bool changed)
{
    if (changed) {
        log_notice("Transition %d aborted%s: %s | complete=%s", graph->id, detail ? detail : "", text,
                   graph->complete ? "true" : "false");
    } else {
        log_info("Transition %d aborted%s: %s | complete=%s", graph->id, detail ? detail : "", text,
                 graph->complete ? "true" : "false");
    }
}

void te_abort(struct crmd *c, int priority, enum completion completion, const char *text, const char *detail)
{
    if (c->te->graph == NULL || te_state_idle(c)) {
        log_debug("Ignoring abort (%s) in state %s", text, fsa_state_name(c->state));
        return;
    }
    fsa_timer_halt(c, CRMD_TIMER_DELAYED_ABORT);
    g_clear_pointer(&c->te->delayed_abort, g_free);
    sched_clear_expected(c);
    if (c->te->graph->complete) {
        log_abort(c->te->graph, text, detail, false);
        if (fsa_timer_period(c, CRMD_TIMER_TRANSITION) > 0) {
            fsa_timer_halt(c, CRMD_TIMER_TRANSITION);
            fsa_timer_run(c, CRMD_TIMER_TRANSITION);
        } else {
            FSA_INTERNAL(c, I_PE_CALC);
        }
        return;
    }
    log_abort(c->te->graph, text, detail, raise_abort(c->te->graph, priority, completion, text));
    c->te->graph->connects_until = 0;
    te_trigger(c);
}

void te_schedule_again(struct crmd *c, const char *text)
{
    struct te_graph *graph = c->te->graph;

    log_info("Scheduling again after transition %d: %s", graph->id, text);
    if (graph->complete) {
        te_abort(c, SCORE_INF, DONE_RESTART, text, NULL);
    } else {
        raise_abort(graph, 0, DONE_RESTART, text);
    }
}

/* The new node has to be probed before anything goes on, but other connections need not wait for that. With a
 * decision for every few of them, hundreds would cost the square of their number. */
void te_remote_integrated(struct crmd *c)
{
    const struct te_graph *graph = c->te->graph;
    long long until = graph == NULL                ? 0
                      : graph->abort_priority == 0 ? c->ops.mono_ms(c->arg) + CONNECTING_MS
                                                   : graph->connects_until;

    te_abort(c, SCORE_INF, DONE_RESTART, "Pacemaker Remote node integrated", NULL);
    if (c->te->graph) {
        c->te->graph->connects_until = until;
    }
}

void te_delayed_abort(struct crmd *c, const char *text, unsigned ms)
{
    replace_text(&c->te->delayed_abort, text);
    fsa_timer_halt(c, CRMD_TIMER_DELAYED_ABORT);
    fsa_timer_run_for(c, CRMD_TIMER_DELAYED_ABORT, ms);
}

void te_delayed_abort_fire(struct crmd *c)
{
    char *text = c->te->delayed_abort;

    c->te->delayed_abort = NULL;
    if (text) {
        te_abort(c, SCORE_INF, DONE_RESTART, text, NULL);
    }
    g_free(text);
}

/* ---- a pass and its end ---- */

static bool has_probed(struct te_action *action, const void *arg)
{
    (void)arg;
    return action->type == TE_RSC && action->confirmed && is_probe(action->task, action->interval_ms);
}

static bool has_left_work(struct te_action *action, const void *arg)
{
    return action->confirmed && !action->failed && xml_get_true(action->xml->parent->parent, "decide-again");
}

/* Why the DC decides once more, although all went as planned; or nullptr. Each reason counts once in a row,
 * so that a decision which repeats an action does not do so without end. */
static const char *look_again(struct transition *te)
{
    /* "Not running" was expected of the probes, and yet it is news: what was to arrive there never did. */
    if (!te->looked_after_probes && te->moves_known && graph_find(te->graph, has_probed, NULL)) {
        te->looked_after_probes = true;
        return "probes may show the result of a live migration";
    }
    if (!te->looked_after_marked && graph_find(te->graph, has_left_work, NULL)) {
        te->looked_after_marked = true;
        return "a fencing or a stop may have left work";
    }
    return nullptr;
}

static void completed_in_transition(struct crmd *c, enum completion completion)
{
    const char *reason = completion == DONE_DONE ? look_again(c->te) : nullptr;

    if (reason == nullptr) {
        c->te->looked_after_probes = c->te->looked_after_marked = false;
    }
    if (reason != nullptr) {
        log_info("Scheduling again: %s", reason);
        FSA_INTERNAL(c, I_PE_CALC);
    } else if (completion == DONE_RESTART) {
        if (fsa_timer_period(c, CRMD_TIMER_TRANSITION) > 0) {
            fsa_timer_halt(c, CRMD_TIMER_TRANSITION);
            fsa_timer_run(c, CRMD_TIMER_TRANSITION);
        } else {
            FSA_INTERNAL(c, I_PE_CALC);
        }
    } else {
        FSA_INTERNAL(c, I_TE_SUCCESS);
    }
}

void te_graph_complete(struct crmd *c)
{
    static const char *const words[] = {"done", "stop", "restart", "shutdown"};
    struct te_graph *graph = c->te->graph;
    enum completion completion = graph->completion;

    if (completion == DONE_SHUTDOWN) {
        if (is_shutting_down(c)) {
            FSA_INTERNAL(c, I_STOP);
        } else {
            log_err("We didn't ask to be shut down, yet the transition says so");
            FSA_INTERNAL(c, I_TERMINATE);
        }
    } else if (c->state == S_TRANSITION_ENGINE) {
        completed_in_transition(c, completion);
    } else if (completion == DONE_RESTART && c->state == S_POLICY_ENGINE) {
        fsa_add_actions(c, A_PE_INVOKE);
    }
    log_debug("Transition %d status: %s - %s", graph->id, words[completion],
              text_or(graph->reason, "unspecified"));
    graph->completion = DONE_DONE;
    g_clear_pointer(&graph->reason, g_free);
    c->ops.wake_fsa(c->arg);
}

static gboolean is_overdue(gpointer timer, gpointer action, gpointer unused)
{
    return ((const struct te_action *)action)->is_overdue;
}

/* The longer wait for a claim's probe protects one resource, so the next decision must not wait for it. The
 * probe is not recorded as failed. Its claim stays in doubt, and that decision asks again.
 * Scenarios: waits/queued-probe-*. */
static void give_up_overdue_probes(struct crmd *c, const struct te_graph *graph)
{
    struct te_action *probe;

    while (graph->completion != DONE_DONE &&
           (probe = g_hash_table_find(c->te->action_timers, is_overdue, NULL)) != NULL) {
        log_notice("No longer waiting for %s on %s: there is something else to decide",
                   text_or(te_key(probe), "?"), text_or(te_node(probe), "?"));
        probe->failed = true;
        te_confirm(c, probe);
    }
}

void crmd_run_graph(crmd_t *c)
{
    static const struct graph_fns fns = {te_allowed, te_initiate};
    enum pass_result result;

    if (c->stopped || c->te->graph == NULL || te_state_idle(c)) {
        return;
    }
    if (c->te->graph->complete) {
        te_graph_complete(c);
        return;
    }
    give_up_overdue_probes(c, c->te->graph);
    result = graph_pass(c, c->te->graph, throttle_batch_limit(c, c->te->graph->batch_limit), &fns);
    if (c->stopped || c->te->graph == NULL) {
        return;
    }
    if (c->te->graph->complete) {
        fsa_timer_halt(c, CRMD_TIMER_LONG_WAIT);
        claims_graph_ends(c);
    } else if (c->te->claims->made > c->te->claims->sent) {
        claims_write(c);
    }
    graph_log_summary(c->te->graph, result);
    if (result == PASS_ACTIVE) {
        te_trigger(c);
    } else if (result == PASS_PENDING) {
        fsa_timer_run(c, CRMD_TIMER_LONG_WAIT);
    } else if (result == PASS_COMPLETE || result == PASS_TERMINATED) {
        te_graph_complete(c);
    }
}

/* ---- a transition that takes long ---- */

#define REPORT_AGAIN_MS (5 * 60 * 1000)

static bool is_awaited(struct te_action *action, const void *arg)
{
    (void)arg;
    return te_is_awaited(action);
}

void te_log_wait(struct crmd *c)
{
    struct te_graph *graph = c->te->graph;

    if (graph == NULL || graph->complete) {
        return;
    }
    const struct te_action *action = graph_find(graph, is_awaited, NULL);

    if (action != NULL) {
        log_notice("Transition %d is waiting for %s on %s (actions under way: %u)", graph->id,
                   text_or(te_key(action), "?"), text_or(te_node(action), "?"), graph->pending);
    }
    if (graph->holds_back && !fsa_timer_running(c, CRMD_TIMER_FENCE_PAUSE)) {
        log_notice("Transition %d is waiting for %s", graph->id,
                   fsa_timer_running(c, CRMD_TIMER_ATTRD) ? "the attribute manager to take an update"
                                                          : "the CIB manager to store a claim");
    }
    fsa_timer_run_for(c, CRMD_TIMER_LONG_WAIT, REPORT_AGAIN_MS);
}

/* ---- initiating ---- */

/* While a fail count is queued, the scheduler decides without it, and would repeat a failed start again and
 * again. So the actions of resources wait; the new attribute then aborts the transition. What protects data
 * does not wait: a fencing, the end of a transition that a lost node has aborted, a stop without quorum. */
static bool waits_for_attributes(struct crmd *c, const struct te_graph *graph)
{
    return c->quorate && graph->abort_priority == 0 && attrd_await(c);
}

void te_resume(struct crmd *c)
{
    if (c->te->graph != NULL && c->te->graph->holds_back && !c->te->graph->complete) {
        te_trigger(c);
    }
}

bool te_allowed(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    if (fence_must_pause(c, action)) {
        graph->holds_back = true;
        return false;
    }
    if (action->type != TE_RSC) {
        return true;
    }
    if (!jobs_allowed(c, graph, action)) {
        return false;
    }
    if (waits_for_attributes(c, graph)) {
        graph->holds_back = true;
        return false;
    }
    bool has_place = graph->kept_places == 0 || jobs_have_place(c, graph, action);

    if (claims_allow(c, action)) {
        return has_place;
    }
    /* Upstream would send this action now, so it keeps its turn. Otherwise a later one could stop a service
     * whose start is then put off for as long as this action aborts each transition. */
    if (has_place) {
        jobs_keep_place(c, graph, action);
    }
    graph->holds_back = true;
    return false;
}

char *te_transition_key(const struct crmd *c, const struct te_graph *graph, const struct te_action *action)
{
    return transition_key_text(action->id, graph->id,
                               (int)int_parse(te_meta(action, "CRM_meta_op_target_rc"), 0), c->te->uuid);
}

void te_stop_timer(struct crmd *c, struct te_action *action)
{
    if (action->timer) {
        c->ops.timer_stop(c->arg, action->timer);
        g_hash_table_remove(c->te->action_timers, GUINT_TO_POINTER(action->timer));
        action->timer = 0;
    }
}

static void run_timer(struct crmd *c, struct te_action *action, unsigned long long ms)
{
    action->timer = dynamic_timer(c);
    g_hash_table_insert(c->te->action_timers, GUINT_TO_POINTER(action->timer), action);
    c->ops.timer_start(c->arg, action->timer, ms > INT32_MAX ? INT32_MAX : (unsigned)ms);
}

void te_start_timer(struct crmd *c, const struct te_graph *graph, struct te_action *action)
{
    unsigned long long ms = (action->timeout_ms ? action->timeout_ms : graph->network_delay_ms);

    run_timer(c, action, ms + graph->network_delay_ms);
}

void te_confirm(struct crmd *c, struct te_action *action)
{
    if (!action->confirmed && action->type == TE_RSC && te_node(action)) {
        jobs_add(c, action, -1);
    }
    te_stop_timer(c, action);
    action->confirmed = true;
    graph_update(c->te->graph, action);
    te_trigger(c);
}

/* ---- entries that the DC makes in a node's history ---- */

struct request {
    char *router;
    xmlNode *msg;
};

static void request_free(void *data)
{
    struct request *request = data;

    xml_free(request->msg);
    g_free(request->router);
    g_free(request);
}

/* False: there is no such node. */
static bool request_post(struct crmd *c, const struct request *request)
{
    if (peers_find(c->peers, 0, request->router)) {
        c->ops.cluster_send(c->arg, request->router, CMSG_LRMD, request->msg);
        return true;
    }
    return false;
}

static bool request_send(struct crmd *c, const struct request *request)
{
    if (same_name(request->router, c->name)) {
        lrm_invoke(c, request->msg);
        return true;
    }
    return request_post(c, request);
}

/* Also to ourselves it goes by the process group, which tells first who has left meanwhile. */
static void action_recorded(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct request *request = data;

    (void)call_id;
    (void)output;
    if (rc < 0) {
        log_warn("The CIB does not know of what %s is asked for: %s", request->router, strerror(-rc));
    }
    if (!request_post(c, request)) {
        log_warn("%s is gone before it was asked", request->router);    /* the action's time will run out */
    }
}

/* When it is in the CIB, the node is asked for it, if there is a request. False: nothing can be recorded. */
static bool record_action(struct crmd *c, const struct te_action *action, int status, int rc,
                          const char *reason, struct request *then)
{
    const char *node = te_node(action), *uuid = te_node_uuid(action);
    const xmlNode *primitive = xml_first(action->xml, "primitive");
    const char *rsc = text_or(xml_id(primitive), "");
    const char *long_id = xml_get(primitive, "long-id");

    if (node == NULL || uuid == NULL || primitive == NULL || !task_is_recorded(action->task)) {
        return false;
    }

    char *key = te_transition_key(c, c->te->graph, action);
    GHashTable *params = status == EXEC_PENDING ? request_params(action->xml) : NULL;
    struct lrmd_rsc_info info = {
        .id = (char *)(long_id ? long_id : rsc), .class = (char *)xml_get(primitive, "class"),
        .provider = (char *)xml_get(primitive, "provider"), .type = (char *)xml_get(primitive, "type"),
    };
    lrmd_event_t event = {
        .rsc_id = rsc,
        .op_type = te_task_text(action),
        .task = action->task,
        .user_data = key,
        .exit_reason = reason,
        .interval_ms = action->interval_ms,
        .timeout_ms = action->timeout_ms,
        .call_id = -1,
        .rc = rc,
        .status = status,
        .run_time = c->ops.wall(c->arg),
        .rcchange_time = c->ops.wall(c->arg),
        .params = params,
    };
    xmlNode *change XML_AUTO = xml_new("status");
    xmlNode *state = xml_add(change, "node_state");
    xmlNode *lrm, *resource;

    if (peers_find_remote(c->peers, node)) {
        xml_set(state, "remote_node", "true");
    }
    xml_set(state, "id", uuid);
    xml_set(state, "uname", node);
    lrm = xml_add(state, "lrm");
    xml_set(lrm, "id", uuid);
    resource = xml_add(xml_add(lrm, "lrm_resources"), "lrm_resource");
    xml_set(resource, "id", rsc);
    xml_set(resource, "type", info.type);
    xml_set(resource, "class", info.class);
    xml_set(resource, "provider", info.provider);
    history_add_op(c, resource, NULL, &event, __func__);
    xml_set(xml_first(resource, "lrm_rsc_op"), "on_node", node);
    core_cib_call(c, "cib_modify", "status", change, CIB_QUORUM_OVERRIDE | CIB_SCOPE_LOCAL | CIB_CAN_CREATE,
                  then ? action_recorded : NULL, then, then ? request_free : NULL);
    if (params) {
        g_hash_table_unref(params);
    }
    g_free(key);
    return true;
}

/* When the source of a live migration is lost before it says anything, the record tells that the service may
 * be on the target. It is there before the source is asked, or it could take the place of the result. */
static bool ask_to_move(struct crmd *c, const struct te_action *action, const struct request *request)
{
    struct request *later = g_new(struct request, 1);

    *later = (struct request){g_strdup(request->router), xml_copy(request->msg)};
    lrm_count_witnesses(c, later->msg);
    if (record_action(c, action, EXEC_PENDING, OCF_UNKNOWN, NULL, later)) {
        return true;
    }
    request_free(later);
    return request_send(c, request);
}

static void send_maintenance(peer_t *peer, void *arg)
{
    void **args = arg;
    struct crmd *c = args[0];

    if (peer->name && !same_name(peer->name, c->name)) {
        xmlNode *msg XML_AUTO =
            message_request("maintenance_nodes", args[1], peer->name, SYS_CRMD, SYS_TENGINE, NULL);

        c->ops.cluster_send(c->arg, peer->name, CMSG_CRMD, msg);
    }
}

static void initiate_pseudo(struct crmd *c, struct te_action *action)
{
    const xmlNode *downed = xml_first(action->xml, "downed");

    if (action->task == TASK_MAINTENANCE_NODES) {
        void *args[] = {c, action->xml};

        peers_foreach(c->peers, send_maintenance, args);
        remote_record_maintenance(c, action->xml);
    } else if (action->task == TASK_STONITH && downed) {
        const xmlNode *node = xml_first(downed, "node");

        if (node && xml_next(node, "node") == NULL && xml_id(node)) {
            claims_node_fenced(c, xml_id(node));
            remote_guest_down(c, xml_id(node));
        }
    }
    log_debug("Pseudo-action %d (%s) fired and confirmed", action->id, text_or(te_key(action), "?"));
    te_confirm(c, action);
}

static bool fences(struct te_action *action, const void *node)
{
    return action->task == TASK_STONITH && same_name(te_node(action), node);
}

/* The scheduler routes some actions through the former host of a connection, also when that host is gone. No
 * result would come, so the action ends here. False: it is sent all the same.
 * 1. What leaves no entry in the history, such as a notification, counts as done.
 * 2. Another action fails without an entry if the next decision will have another route. It does not abort
 *    the transition, which has yet to fence the host.
 * 3. Otherwise the host was stopped in maintenance, and still has the connection on record. Only the action's
 *    timeout leads on from there, to the fencing of the remote node, and the host may be back before. */
static bool ends_without_route(struct crmd *c, struct te_graph *graph, struct te_action *action,
                               const char *router)
{
    const peer_t *host = peers_find(c->peers, 0, router);
    bool is_relayed = !same_name(router, c->name) && !same_name(router, te_node(action));

    if (!is_relayed || host == NULL || peer_active(host)) {
        return false;
    }
    bool has_entry = task_is_recorded(action->task);

    if (has_entry && graph->abort_priority == 0) {
        if (graph_find(graph, fences, router) == NULL) {
            return false;
        }
        te_schedule_again(c, "An action had no route");
    }
    log_notice("Not sending %s operation %s for %s: its route leads through %s, which is gone | action %d",
               te_task_text(action), te_key(action), te_node(action), router, action->id);
    action->failed = has_entry;
    jobs_add(c, action, 1);
    te_confirm(c, action);
    return true;
}

static bool initiate_resource(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    const char *node = te_node(action);
    const char *router = te_router(c, action);

    if (node == NULL || router == NULL || te_task_text(action) == NULL) {
        log_err("Corrupted resource action %d: no %s", action->id, node ? "operation" : "node");
        return false;
    }
    if (ends_without_route(c, graph, action, router)) {
        return true;
    }

    char *key = te_transition_key(c, graph, action);
    bool local = same_name(router, c->name);

    claims_action_sent(c, action);
    xml_set(action->xml, "transition-key", key);
    g_free(key);
    log_notice("Initiating %s operation %s %son %s | action %d", te_task_text(action), te_key(action),
               local ? "locally " : "", node, action->id);

    xmlNode *msg XML_AUTO = message_request("lrm_invoke", action->xml, router, SYS_LRMD, SYS_TENGINE, NULL);
    const struct request request = {(char *)router, msg};
    xmlNode *attributes = xml_first(message_data(msg), "attributes");

    /* agents choose the options of tools by it; the tools of a remote node are of an unknown generation */
    if (attributes && same_name(router, node)) {
        xml_set(attributes, "crm_feature_set", generations_oldest(c));
    }
    jobs_add(c, action, 1);
    if (bool_true(te_meta(action, "CRM_meta_op_no_wait"))) {
        te_confirm(c, action);
    } else {
        te_start_timer(c, graph, action);
    }
    if (!(action->task == TASK_MIGRATE_TO ? ask_to_move(c, action, &request) : request_send(c, &request))) {
        log_err("Could not send action %d: node %s is not known", action->id, router);
        te_stop_timer(c, action);
        return false;
    }
    return true;
}

static bool initiate_cluster(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    const char *task = te_task_text(action);
    const char *router = te_router(c, action);

    if (action->task == TASK_STONITH) {
        return fence_execute(c, graph, action);
    }
    if (task == NULL || router == NULL) {
        log_err("Corrupted cluster action %d: no %s", action->id, task ? "node" : "operation");
        return false;
    }
    if (action->task == TASK_SHUTDOWN && same_name(router, c->name)) {
        log_info("Handling local do_shutdown of action %d: leaving when the transition is complete",
                 action->id);
        te_confirm(c, action);
        raise_abort(graph, 0, DONE_SHUTDOWN, "local shutdown");
        replace_text(&graph->reason, "local shutdown");
        return true;
    }
    if (action->task == TASK_SHUTDOWN) {
        expectation_step(peers_find(c->peers, 0, router), ON_SHUTDOWN);
    }
    if (peers_find(c->peers, 0, router) == NULL) {
        log_err("Could not send action %d: node %s is not known", action->id, router);
        return false;
    }

    xmlNode *msg XML_AUTO = message_request(task, action->xml, router, SYS_CRMD, SYS_TENGINE, NULL);
    char *key = te_transition_key(c, graph, action);

    log_notice("Requesting %s of %s operation on %s | action %d", "execution", task, router, action->id);
    xml_set(msg, "transition-key", key);
    g_free(key);
    c->ops.cluster_send(c->arg, router, CMSG_CRMD, msg);
    if (bool_true(te_meta(action, "CRM_meta_op_no_wait"))) {
        te_confirm(c, action);
    } else {
        te_start_timer(c, graph, action);
    }
    return true;
}

bool te_initiate(struct crmd *c, struct te_graph *graph, struct te_action *action)
{
    must_hold(!action->confirmed, "action %d (%s) of transition %d is begun twice", action->id,
              text_or(te_key(action), "?"), graph->id);
    switch (action->type) {
        case TE_PSEUDO:
            initiate_pseudo(c, action);
            return true;
        case TE_RSC:
            return initiate_resource(c, graph, action);
        default:
            return initiate_cluster(c, graph, action);
    }
}

/* ---- lost actions ---- */

static void record_lost(struct crmd *c, const struct te_action *action)
{
    const char *router = te_router(c, action);
    char *reason = same_name(router, c->name)
        ? g_strdup("Local executor did not return result in time")
        : g_strdup_printf("Controller on %s did not return result in time", router);

    (void)record_action(c, action, EXEC_TIMEOUT, OCF_UNKNOWN_ERROR, reason, NULL);
    g_free(reason);
}

static unsigned may_be_queued_ms(const struct te_action *action)
{
    return (unsigned)MAX(xml_int_or(action->xml->parent->parent, CLAIM_PROBE_QUEUED, 0), 0);
}

void te_action_timeout(struct crmd *c, unsigned timer)
{
    struct te_action *action = g_hash_table_lookup(c->te->action_timers, GUINT_TO_POINTER(timer));

    if (action == NULL || c->te->graph == NULL) {
        return;
    }
    g_hash_table_remove(c->te->action_timers, GUINT_TO_POINTER(timer));
    action->timer = 0;
    if (c->te->graph->complete) {
        log_notice("Node %s did not send %s result (via %s) within %ums after the transition was complete",
                   text_or(te_node(action), "?"), text_or(te_task_text(action), "?"),
                   text_or(te_router(c, action), "?"), action->timeout_ms + c->te->graph->network_delay_ms);
        return;
    }
    if (!action->is_overdue && may_be_queued_ms(action) > 0) {
        action->is_overdue = true;
        run_timer(c, action, may_be_queued_ms(action));
        te_trigger(c);
        return;
    }
    log_err("Node %s did not send %s result (via %s) within %ums (action timeout plus cluster-delay)",
            text_or(te_node(action), "?"), text_or(te_task_text(action), "?"),
            text_or(te_router(c, action), "?"),
            action->timeout_ms + c->te->graph->network_delay_ms + may_be_queued_ms(action));
    action->failed = true;
    te_confirm(c, action);
    te_abort(c, SCORE_INF, DONE_RESTART, "Action lost", NULL);
    if (action->type == TE_RSC) {
        record_lost(c, action);
    }
}

static bool lost_with(struct crmd *c, const struct te_action *action, const char *uuid)
{
    const char *router;

    if (action->type == TE_PSEUDO || action->confirmed) {
        return false;
    }
    if (action->task == TASK_STONITH) {
        const peer_t *peer = peers_find_uuid(c->peers, uuid);

        return action->closer != 0 && peer != NULL && peer->id == action->closer;
    }
    if (action->executed && action->task == TASK_SHUTDOWN) {
        return false;           /* the node's departure confirms it */
    }
    if (same_text(te_node_uuid(action), uuid)) {
        return true;
    }
    router = xml_get(action->xml, "router_node");
    return router && same_text(node_uuid(c, router), uuid);
}

void te_fail_incompletable(struct crmd *c, const char *uuid)
{
    bool any = false;

    if (c->te->graph == NULL || c->te->graph->complete) {
        return;
    }
    for (guint i = 0; i < c->te->graph->synapses->len; i++) {
        struct te_synapse *synapse = g_ptr_array_index(c->te->graph->synapses, i);

        for (guint j = 0; j < synapse->actions->len && !synapse->confirmed && !synapse->failed; j++) {
            struct te_action *action = g_ptr_array_index(synapse->actions, j);

            if (lost_with(c, action, uuid)) {
                action->failed = true;
                synapse->failed = true;
                te_stop_timer(c, action);
                log_notice("Action %d (%s) was pending on %s (offline)", action->id,
                           text_or(te_key(action), "?"), text_or(te_node(action), "?"));
                graph_update(c->te->graph, action);
                any = true;
            }
        }
    }
    if (any) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Node failure", NULL);
    }
}

static bool downs(struct te_action *action, const void *uuid)
{
    if (!action->executed) {
        return false;
    }
    xml_foreach(node, xml_first(action->xml, "downed"), "node") {
        if (same_text(xml_id(node), uuid)) {
            return true;
        }
    }
    return false;
}

struct te_action *te_find_downed(struct crmd *c, const char *uuid)
{
    return c->te->graph && uuid ? graph_find(c->te->graph, downs, uuid) : NULL;
}
