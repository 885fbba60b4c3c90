/* Early decisions: recovering from a failure while unrelated actions are in flight
 * (doc/design/transitions.md).
 *
 * 1. The DC decides early only because an operation has failed or a node was lost.
 * 2. It does so only if all that it awaits are starts, stops and monitors of plain resources. Any other
 *    action brings back an answer that the decision needs, or is one step of several that belong together.
 * 3. The scheduler holds every action that is tied to one in flight. The new graph runs the others.
 * 4. The actions in flight are carried into the new graph, and the end of each brings another decision. */
#include "pacemaker/crmd/transition/transition_private.h"
#include "pacemaker/common/transition_key.h"
#include "pacemaker/common/config/history_entry.h"
#include "pacemaker/common/config/connection.h"

bool te_is_awaited(const struct te_action *action)
{
    return action->executed && !action->confirmed && !action->synapse->failed;
}

static const char *rsc_of(const struct te_action *action)
{
    return xml_id(xml_first(action->xml, "primitive"));
}

bool te_is_remote_connection(const struct te_action *action)
{
    return xml_is_connection(xml_first(action->xml, "primitive"));
}

static bool is_of_plain_resource(const struct te_action *action)
{
    bool is_instance = te_meta(action, "CRM_meta_clone") != NULL;
    bool is_in_guest = te_meta(action, "CRM_meta_container") || te_meta(action, "CRM_meta_physical_host");

    return action->type == TE_RSC && rsc_of(action) != NULL && te_node_uuid(action) != NULL && !is_instance &&
           !is_in_guest && !te_is_remote_connection(action);
}

static bool is_reload(struct te_action *action, const void *arg)
{
    (void)arg;
    return same_text(te_task(action), "reload-agent") || same_text(te_task(action), "reload");
}

/* A reload is recorded as a start, and only the monitor after it shows the resource's state. */
static bool can_be_carried(const struct te_graph *graph, const struct te_action *action)
{
    bool is_recorded = lrm_wants_pending(te_meta(action, "CRM_meta_record_pending"));

    if (!is_of_plain_resource(action) || !is_recorded || action->synapse->actions->len != 1) {
        return false;
    }
    if (action->interval_ms > 0 && same_text(te_task(action), "monitor")) {
        return graph_find_of((struct te_graph *)graph, rsc_of(action), is_reload, NULL) == NULL;
    }
    return same_text(te_task(action), "start") || same_text(te_task(action), "stop");
}

bool carry_is_obstacle(struct te_action *action, const void *graph)
{
    return te_is_awaited(action) && !can_be_carried(graph, action);
}

static bool is_awaited(struct te_action *action, const void *arg)
{
    (void)arg;
    return te_is_awaited(action);
}

static bool may_decide(struct crmd *c)
{
    struct te_graph *graph = c->te->graph;

    if (graph == NULL || graph->complete || !graph->after_failure) {
        return false;
    }
    bool wants_decision = graph->abort_priority > 0 && graph->completion == DONE_RESTART;
    bool can_schedule = c->state == S_TRANSITION_ENGINE && crmd_has(c, F_THE_DC) &&
                        crmd_has(c, F_PE_CONNECTED) && fsa_timer_period(c, CRMD_TIMER_TRANSITION) == 0;

    return wants_decision && can_schedule && graph_find(graph, is_awaited, NULL) != NULL &&
           graph_find(graph, carry_is_obstacle, graph) == NULL;
}

void te_note_failure(struct crmd *c)
{
    if (c->te->graph != NULL) {
        c->te->graph->after_failure = true;
    }
}

bool carry_deciding(const struct crmd *c)
{
    return c->state == S_TRANSITION_ENGINE && c->te->graph && c->te->graph->deciding;
}

void carry_forget(struct crmd *c)
{
    if (c->te->graph->deciding) {
        c->te->graph->deciding = false;
        pe_query_forget(c);
        sched_clear_expected(c);
        xml_free(c->te->sched_reply);
        c->te->sched_reply = NULL;
    }
}

static bool is_left_to_do(struct te_action *action, const void *arg)
{
    (void)arg;
    return !action->confirmed && action->sent_as == NULL && action->synapse->held_by == NULL;
}

void carry_consider(struct crmd *c)
{
    struct te_graph *graph = c->te->graph;

    /* The fail count, or an agent's attribute, may abort a recovery. Later changes are no part of it. */
    if (graph->after_failure && graph->abort_priority == 0) {
        graph->after_failure = graph_find(graph, is_left_to_do, NULL) != NULL;
    }
    if (c->te->graph->undecided && !c->te->graph->deciding && may_decide(c)) {
        fsa_timer_run(c, CRMD_TIMER_CARRY);
    }
}

void carry_decide(struct crmd *c)
{
    if (c->te->graph && c->te->graph->undecided && !c->te->graph->deciding && may_decide(c)) {
        c->te->graph->undecided = false;
        c->te->graph->deciding = true;
        fsa_add_actions(c, A_PE_INVOKE);
    }
}

void carry_recorded(struct crmd *c)
{
    if (!c->te->graph->complete && c->te->graph->abort_priority > 0) {
        c->te->graph->undecided = true;
        te_trigger(c);
    }
}

/* ---- what the scheduler is told ---- */

char *carry_key(const struct crmd *c, const struct te_graph *graph, const struct te_action *action)
{
    if (action->sent_as) {
        return g_strdup(action->sent_as);
    }
    return transition_key_text(action->id, graph->id,
                               (int)int_parse(te_meta(action, "CRM_meta_op_target_rc"), 0), c->te->uuid);
}

static xmlNode *recorded(struct crmd *c, const xmlNode *cib, const struct te_action *action)
{
    xmlNode *state = xml_find(xml_first(cib, "status"), "node_state", "id", te_node_uuid(action));
    xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");
    char *key = carry_key(c, c->te->graph, action);
    xmlNode *op = xml_find(xml_find(resources, "lrm_resource", "id", rsc_of(action)), "lrm_rsc_op",
                           "transition-key", key);

    g_free(key);
    return op;
}

struct marking {
    struct crmd *c;
    xmlNode *cib;
    bool complete;
};

static void mark(struct te_action *action, void *arg)
{
    struct marking *marking = arg;
    xmlNode *op;

    action->decided = false;
    if (!te_is_awaited(action)) {
        return;
    }
    op = recorded(marking->c, marking->cib, action);
    if (op && entry_status(op) == EXEC_PENDING) {
        xml_set(op, "under-way", "true");
        xml_set(op, "carried", "true");
        action->decided = true;
    } else {
        /* its node has not begun yet, or we are about to hear of its result */
        log_debug("%s on %s is %s", te_key(action), te_node(action), op ? "done" : "not recorded yet");
        marking->complete = false;
    }
}

bool carry_mark(struct crmd *c, xmlNode *cib)
{
    struct marking marking = {c, cib, true};

    if (may_decide(c)) {
        graph_foreach(c->te->graph, mark, &marking);
        if (marking.complete) {
            return true;
        }
    }
    c->te->graph->deciding = false;
    te_trigger(c);
    return false;
}

/* ---- from the old graph to the new one ---- */

/* An action that has begun or ended since the scheduler was asked, or of which the scheduler knows nothing.
 * Upstream's scheduler knows of none. */
static bool is_not_as_decided(struct te_action *old, const void *graph_xml)
{
    if (old->decided != te_is_awaited(old)) {
        return true;
    }
    return old->decided && xml_find(graph_xml, "carried", "id", rsc_of(old)) == NULL;
}

static bool is_monitor(const struct te_action *action)
{
    return same_text(te_task(action), "monitor") || same_text(te_task(action), "cancel");
}

static bool is_same_operation(struct te_action *old, const void *action)
{
    return te_is_awaited(old) && same_text(te_task(old), te_task(action)) &&
           same_text(te_node_uuid(old), te_node_uuid(action));
}

/* A held action that changes something. The scheduler lists those in flight again; they do not count. */
static bool is_held_change(struct te_action *action, const void *old_graph)
{
    return action->synapse->held_by != NULL && action->type != TE_PSEUDO && !is_monitor(action) &&
           graph_find_of((struct te_graph *)old_graph, rsc_of(action), is_same_operation, action) == NULL;
}

/* A cancellation runs no agent. Upstream's starts wait for a fencing too. */
static bool will_be_obstacle(struct te_action *action, const void *graph)
{
    return action->type == TE_RSC && is_left_to_do(action, NULL) && !same_text(te_task(action), "cancel") &&
           !can_be_carried(graph, action);
}

static bool will_migrate(struct te_action *action, const void *arg)
{
    return is_left_to_do(action, arg) &&
           (same_text(te_task(action), "migrate_to") || same_text(te_task(action), "migrate_from"));
}

const char *carry_objection(struct te_graph *old, struct te_graph *graph)
{
    if (graph_find(old, is_not_as_decided, graph->xml)) {
        return "the decision does not match the actions in flight";
    }
    if (graph_find(graph, will_migrate, NULL)) {
        return "their results could interrupt a live migration";
    }
    /* Upstream begins the held actions as soon as those in flight have ended. */
    if (graph_find(graph, will_be_obstacle, graph) && graph_find(graph, is_held_change, old)) {
        return "the recovery could delay what follows them";
    }
    return NULL;
}

struct carrying {
    struct crmd *c;
    struct te_graph *graph;
};

static void carry_one(struct te_action *old, void *arg)
{
    const struct carrying *carrying = arg;
    struct crmd *c = carrying->c;

    if (!te_is_awaited(old)) {
        return;
    }
    struct te_action *action = graph_add(carrying->graph, old->xml, old->synapse->priority);

    action->sent_as = carry_key(c, c->te->graph, old);
    action->executed = action->synapse->executed = true;
    graph_sort_in(carrying->graph, action->synapse);
    g_ptr_array_add(carrying->graph->carried, action);
    if (old->timer) {
        action->timer = old->timer;
        g_hash_table_replace(c->te->action_timers, GUINT_TO_POINTER(old->timer), action);
        old->timer = 0;
    }
    log_debug("%s on %s stays under way | action %d", te_key(action), te_node(action), action->id);
}

void carry_over(struct crmd *c, struct te_graph *graph)
{
    graph_foreach(c->te->graph, carry_one, &(struct carrying){c, graph});
    graph->after_failure = true;
    graph->completion = DONE_RESTART;
}

/* ---- while the new graph runs ---- */

static bool was_sent_as(struct te_action *action, const void *key)
{
    return action->sent_as && same_text(action->sent_as, key);
}

struct te_action *carry_find(struct te_graph *graph, const char *key)
{
    return actions_find(graph->carried, was_sent_as, key);
}

/* What was held for the action must not wait for the recovery instead. The recovery of a clone is not
 * interrupted: by carry_objection() only monitors are held beside it. */
void carry_ended(struct crmd *c)
{
    if (graph_find(c->te->graph, will_be_obstacle, c->te->graph) == NULL) {
        te_note_failure(c);
        te_abort(c, SCORE_INF, DONE_RESTART, "Action of an earlier transition ended", NULL);
    }
}
