/* Deciding anew while actions are under way.
 *
 * What the DC asked for and awaits is in the CIB as pending. When a transition is aborted, the scheduler is
 * given that CIB with those entries marked, and its graph has the same actions again: they are not sent
 * twice, but taken over from the old graph, and their results confirm them in the new one. So what depends on
 * them waits, and nothing else does. A start that is not wanted any more stays in the new graph beside the
 * stop that waits for it.
 *
 * Not everything can be taken over: fencing, live migrations, promotions and what clones are notified of wait
 * for each other in ways that the history does not tell. While such an action is under way, or when the new
 * graph does not know one, the old graph ends first. */
#include "pacemaker/crmd/transition/transition_private.h"
#include "pacemaker/common/transition_key.h"
#include "pacemaker/common/config/history_entry.h"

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
    const xmlNode *primitive = xml_first(action->xml, "primitive");

    return same_text(xml_get(primitive, "provider"), "pacemaker") &&
           same_text(xml_get(primitive, "type"), "remote");
}

static bool can_be_carried(const struct te_action *action)
{
    const char *task = te_task(action);

    if (action->type != TE_RSC || action->synapse->actions->len != 1 || rsc_of(action) == NULL ||
        te_node_uuid(action) == NULL || te_is_remote_connection(action) ||
        te_meta(action, "CRM_meta_container") || te_meta(action, "CRM_meta_physical_host")) {
        return false;
    }
    if (same_text(task, "start") || same_text(task, "stop")) {
        return !bool_true(te_meta(action, "CRM_meta_notify")) && !te_meta(action, "CRM_meta_promoted_max");
    }
    return same_text(task, "monitor");
}

bool carry_is_obstacle(struct te_action *action, const void *arg)
{
    (void)arg;
    return te_is_awaited(action) && !can_be_carried(action);
}

static bool is_awaited(struct te_action *action, const void *arg)
{
    (void)arg;
    return te_is_awaited(action);
}

static bool may_decide(struct crmd *c)
{
    const struct te_graph *graph = c->te->graph;

    return graph && !graph->complete && graph->abort_priority > 0 && graph->completion == DONE_RESTART &&
           c->state == S_TRANSITION_ENGINE && crmd_has(c, F_THE_DC) && crmd_has(c, F_PE_CONNECTED) &&
           fsa_timer_period(c, CRMD_TIMER_TRANSITION) == 0 && graph_find(c->te->graph, is_awaited, NULL) &&
           graph_find(c->te->graph, carry_is_obstacle, NULL) == NULL;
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

void carry_consider(struct crmd *c)
{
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

/* Where it runs is then told by the histories of several nodes together. */
static bool has_migrated(const xmlNode *cib, const char *rsc)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");
        const xmlNode *resource = xml_find(resources, "lrm_resource", "id", rsc);

        if (xml_find(resource, "lrm_rsc_op", "operation", "migrate_to") ||
            xml_find(resource, "lrm_rsc_op", "operation", "migrate_from")) {
            return true;
        }
    }
    return false;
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
    if (!same_text(te_task(action), "monitor") && has_migrated(marking->cib, rsc_of(action))) {
        marking->complete = false;
    } else if (op && entry_status(op) == EXEC_PENDING) {
        xml_set(op, "under-way", "true");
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

struct pair {
    struct te_action *old, *new; /* new NULL: the old one is added to the new graph */
};

struct wanted {
    const char *rsc, *node; /* node NULL: any */
    const char *task;
    unsigned interval_ms;
};

static bool is_wanted(struct te_action *action, const void *arg)
{
    const struct wanted *wanted = arg;

    return action->type == TE_RSC && same_text(rsc_of(action), wanted->rsc) &&
           same_text(te_task(action), wanted->task) && action->interval_ms == wanted->interval_ms &&
           (wanted->node == NULL || same_text(te_node_uuid(action), wanted->node));
}

static bool wants_stop(struct te_graph *graph, const struct te_action *old)
{
    struct wanted stop = {rsc_of(old), te_node_uuid(old), "stop", 0};

    return graph_find_of(graph, stop.rsc, is_wanted, &stop) != NULL;
}

/* While a service moves live only times tell which history is right, and clocks differ: nothing else that is
 * under way may interrupt it, so it begins when all has ended. */
static bool is_migration(struct te_action *action, const void *arg)
{
    (void)arg;
    return same_text(te_task(action), "migrate_to") || same_text(te_task(action), "migrate_from");
}

/* The agent's parameters, which the configuration may have changed meanwhile. */
static bool has_params_of(const struct te_action *a, const struct te_action *b)
{
    const xmlNode *attributes = xml_first(a->xml, "attributes"), *others = xml_first(b->xml, "attributes");

    for (const xmlAttr *attr = attributes ? attributes->properties : NULL; attr; attr = attr->next) {
        const char *name = (const char *)attr->name;

        if (strncmp(name, "CRM_meta_", 9) != 0 &&
            !same_text(xml_get(attributes, name), xml_get(others, name))) {
            return false;
        }
    }
    return true;
}

/* False: the new graph does not know what to do with it. */
static bool match(struct te_graph *graph, struct te_action *old, struct pair *pair)
{
    struct wanted same = {rsc_of(old), te_node_uuid(old), te_task(old), old->interval_ms};
    bool start = same_text(te_task(old), "start"), stop = same_text(te_task(old), "stop");

    *pair = (struct pair){old, NULL};
    if (!stop && wants_stop(graph, old)) {
        return start;
    }
    pair->new = graph_find_of(graph, same.rsc, is_wanted, &same);
    if (pair->new == NULL || pair->new->synapse->actions->len != 1 ||
        !same_text(xml_get(old->xml, "router_node"), xml_get(pair->new->xml, "router_node"))) {
        return false;
    }
    if (start && !bool_true(te_meta(pair->new, "CRM_meta_under_way"))) {
        return false; /* of a scheduler that does not let others wait for it */
    }
    return stop || (has_params_of(old, pair->new) && has_params_of(pair->new, old));
}

struct matching {
    struct te_graph *graph;
    GArray *pairs;
    bool ok;
};

static void match_one(struct te_action *old, void *arg)
{
    struct matching *matching = arg;
    bool monitored = old->confirmed && same_text(te_task(old), "monitor");
    struct pair pair;

    if (!matching->ok || (!old->decided && !te_is_awaited(old))) {
        return;
    }
    matching->ok = old->decided && !old->failed && !old->synapse->failed;
    if (matching->ok && !match(matching->graph, old, &pair)) {
        pair.new = NULL; /* another monitor, if any: it is yet to begin */
        matching->ok = monitored;
    }
    if (matching->ok) {
        g_array_append_val(matching->pairs, pair);
    } else {
        log_info("%s on %s has to end first", te_key(old), te_node(old));
    }
}

GArray *carry_match(struct te_graph *old, struct te_graph *graph)
{
    struct matching matching = {graph, g_array_new(FALSE, FALSE, sizeof(struct pair)), true};

    if (graph_find(graph, is_migration, NULL)) {
        log_info("A live migration waits for what is under way");
        matching.ok = false;
    }
    graph_foreach(old, match_one, &matching);
    if (!matching.ok) {
        g_array_free(matching.pairs, TRUE);
        return NULL;
    }
    return matching.pairs;
}

/* Put the old action into the new graph, which has a stop that waits for it. */
static struct te_action *add_leftover(struct te_graph *graph, const struct te_action *old)
{
    struct te_action *action = graph_add(graph, old->xml, old->synapse->priority);

    if (action) {
        action->leftover = true;
    }
    return action;
}

static void take_over(struct crmd *c, struct te_graph *graph, struct te_action *old, struct te_action *action)
{
    action->sent_as = carry_key(c, c->te->graph, old);
    action->executed = action->synapse->executed = true;
    graph_sort_in(graph, action->synapse);
    g_ptr_array_add(graph->carried, action);
    if (old->timer) {
        action->timer = old->timer;
        g_hash_table_replace(c->te->action_timers, GUINT_TO_POINTER(old->timer), action);
        old->timer = 0;
    }
    log_debug("%s on %s stays under way | action %d", te_key(action), te_node(action), action->id);
    if (old->confirmed) {
        action->confirmed = true;
        graph_update(graph, action);
    }
}

void carry_over(struct crmd *c, struct te_graph *graph, GArray *pairs)
{
    for (guint i = 0; i < pairs->len; i++) {
        struct pair *pair = &g_array_index(pairs, struct pair, i);

        if (pair->new == NULL && !pair->old->confirmed) {
            pair->new = add_leftover(graph, pair->old);
        }
        if (pair->new) {
            take_over(c, graph, pair->old, pair->new);
        }
    }
    g_array_free(pairs, TRUE);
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

static bool is_leftover_of(struct te_action *action, const void *arg)
{
    const struct te_action *next = arg;

    return action->leftover && te_is_awaited(action) && same_text(rsc_of(action), rsc_of(next)) &&
           (te_meta(next, "CRM_meta_clone") == NULL || same_text(te_node(action), te_node(next)));
}

bool carry_blocks(struct te_graph *graph, const struct te_action *action)
{
    return actions_find(graph->carried, is_leftover_of, action) != NULL;
}
