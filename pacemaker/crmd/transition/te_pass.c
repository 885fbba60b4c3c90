/* One execution pass through the transition graph, and confirmation of its actions (controller.md §4.3).
 *
 * A pass fires, in the order of the graph, every synapse that may fire. There is a pass after each result, so
 * it must not look at all of them. It looks at those whose inputs are confirmed, and these stand in lanes:
 * all in one lane count against the same job limit, so that one question settles them while a node is
 * busy. */
#include "pacemaker/crmd/transition/transition_private.h"

/* ---- states and lanes ---- */

/* The lane of what no single job limit holds back. */
#define FREE_LANE ""

static int by_number(const void *a, const void *b)
{
    unsigned first = *(const unsigned *)a, second = *(const unsigned *)b;

    return (first > second) - (first < second);
}

GTree *synapse_tree_new(void)
{
    return g_tree_new(by_number);
}

/* A negative priority is skipped, and counted as such, even in a graph that is not aborted. */
static bool is_one_job(const struct te_synapse *synapse)
{
    const struct te_action *action = synapse->actions->len == 1 ? synapse->actions->pdata[0] : NULL;

    return action && action->type == TE_RSC && synapse->priority >= 0;
}

static GTree *lane_for(struct te_graph *graph, const struct te_synapse *synapse)
{
    g_autofree char *name = is_one_job(synapse) ? jobs_lane(synapse->actions->pdata[0]) : g_strdup(FREE_LANE);
    GTree *lane = g_hash_table_lookup(graph->lanes, name);

    if (lane == NULL) {
        lane = synapse_tree_new();
        g_hash_table_insert(graph->lanes, g_steal_pointer(&name), lane);
    }
    return lane;
}

static enum synapse_state state_of(const struct te_synapse *synapse)
{
    if (synapse->confirmed) {
        return SYNAPSE_CONFIRMED;
    }
    if (synapse->failed || synapse->held_by != NULL) {
        return SYNAPSE_FAILED;
    }
    if (synapse->executed) {
        return SYNAPSE_UNDER_WAY;
    }
    return synapse->open_inputs == 0 ? SYNAPSE_READY : SYNAPSE_WAITING;
}

void graph_sort_in(struct te_graph *graph, struct te_synapse *synapse)
{
    enum synapse_state state = state_of(synapse);

    if (state == synapse->state) {
        return;
    }
    if (synapse->state == SYNAPSE_READY) {
        g_tree_remove(graph->ready, &synapse->number);
        g_tree_remove(synapse->lane, &synapse->number);
    } else if (state == SYNAPSE_READY) {
        synapse->lane = lane_for(graph, synapse);
        g_tree_insert(graph->ready, &synapse->number, synapse);
        g_tree_insert(synapse->lane, &synapse->number, synapse);
    }
    graph->in_state[synapse->state]--;
    graph->in_state[state]++;
    synapse->state = state;
}

static struct te_synapse *first_after(GTree *synapses, unsigned number)
{
    GTreeNode *node = g_tree_upper_bound(synapses, &number);

    return node ? g_tree_node_value(node) : NULL;
}

/* The next ready synapse after that number, but for those that a job limit holds back. */
static struct te_synapse *next_to_try(struct crmd *c, struct te_graph *graph, unsigned number)
{
    struct te_synapse *next = NULL;
    GHashTableIter iter;
    gpointer lane;

    if (graph->abort_priority > 0) { /* what is skipped is counted, whether its node is busy or not */
        return first_after(graph->ready, number);
    }
    g_hash_table_iter_init(&iter, graph->lanes);
    while (g_hash_table_iter_next(&iter, NULL, &lane)) {
        struct te_synapse *first = first_after(lane, number);

        if (first && (next == NULL || first->number < next->number) &&
            (!is_one_job(first) || jobs_allowed(c, graph, first->actions->pdata[0]))) {
            next = first;
        }
    }
    return next;
}

/* ---- execution ---- */

static bool still_connects(struct crmd *c, const struct te_graph *graph, const struct te_action *action)
{
    return graph->connects_until > 0 && action->synapse->priority >= 0 && te_is_remote_connection(action) &&
           (action->task == TASK_START || action->task == TASK_MONITOR) &&
           c->ops.mono_ms(c->arg) < graph->connects_until;
}

static bool should_fire(struct crmd *c, struct te_graph *graph, const struct te_synapse *synapse,
                        const struct graph_fns *fns)
{
    for (guint i = 0; i < synapse->actions->len; i++) {
        struct te_action *action = g_ptr_array_index(synapse->actions, i);

        if (action->type == TE_PSEUDO) {
            continue;
        }
        if (synapse->priority < graph->abort_priority && !still_connects(c, graph, action)) {
            log_trace("Skipping synapse %d: aborting", synapse->id);
            graph->skipped++;
            return false;
        }
        if (!fns->allowed(c, graph, action)) {
            return false;
        }
    }
    return true;
}

static bool fire(struct crmd *c, struct te_graph *graph, struct te_synapse *synapse,
                 const struct graph_fns *fns)
{
    synapse->executed = true;
    synapse->confirmed = synapse->actions->len == 0;
    for (guint i = 0; i < synapse->actions->len; i++) {
        struct te_action *action = g_ptr_array_index(synapse->actions, i);

        action->executed = true;
        if (!fns->initiate(c, graph, action)) {
            log_err("Failed initiating action %d (%s) in synapse %d", action->id,
                    text_or(te_key(action), "?"), synapse->id);
            synapse->confirmed = true;
            action->confirmed = true;
            action->failed = true;
            return false;
        }
    }
    return true;
}

static void count_states(struct te_graph *graph)
{
    graph->completed = graph->in_state[SYNAPSE_CONFIRMED];
    graph->pending = graph->in_state[SYNAPSE_UNDER_WAY];
    graph->skipped = graph->in_state[SYNAPSE_FAILED];
    graph->incomplete = graph->in_state[SYNAPSE_WAITING] + graph->in_state[SYNAPSE_READY];
    graph->fired = 0;
}

static void try_synapse(struct crmd *c, struct te_graph *graph, struct te_synapse *synapse,
                        const struct graph_fns *fns)
{
    if (!should_fire(c, graph, synapse, fns)) {
        return;
    }
    if (fire(c, graph, synapse, fns)) {
        graph->fired++;
        graph->incomplete--;
    } else {
        graph->abort_priority = SCORE_INF;
        graph->connects_until = 0;
    }
    graph_sort_in(graph, synapse);
    if (!synapse->confirmed) {
        graph->pending++;
    }
}

enum pass_result graph_pass(struct crmd *c, struct te_graph *graph, int batch_limit,
                            const struct graph_fns *fns)
{
    count_states(graph);
    graph->holds_back = false;
    jobs_free_places(c, graph);
    for (struct te_synapse *synapse = next_to_try(c, graph, 0); synapse;
         synapse = next_to_try(c, graph, synapse->number)) {
        if (batch_limit > 0 && graph->pending >= (unsigned)batch_limit) {
            log_debug("Throttling output: batch limit (%d) reached", batch_limit);
            break;
        }
        try_synapse(c, graph, synapse, fns);
    }
    if (graph->pending == 0 && graph->fired == 0 && !graph->holds_back) {
        graph->complete = true;
        if (graph->incomplete != 0 && graph->abort_priority <= 0) {
            return PASS_TERMINATED;
        }
        return PASS_COMPLETE;
    }
    return graph->fired ? PASS_ACTIVE : PASS_PENDING;
}

#define SUMMARY "Transition %d (Complete=%u, Pending=%u, Fired=%u, Skipped=%u, Incomplete=%u, Source=%s): %s"
#define VALUES                                                                                               \
    graph->id, graph->completed, graph->pending, graph->fired, graph->skipped, graph->incomplete,            \
        text_or(graph->source, "none")

void graph_log_summary(const struct te_graph *graph, enum pass_result result)
{
    switch (result) {
    case PASS_TERMINATED: log_warn(SUMMARY, VALUES, "Terminated"); break;
    case PASS_COMPLETE: log_notice(SUMMARY, VALUES, graph->skipped ? "Stopped" : "Complete"); break;
    case PASS_ACTIVE: log_debug(SUMMARY, VALUES, "In-progress"); break;
    case PASS_PENDING: log_debug(SUMMARY, VALUES, "Pending"); break;
    }
}

void graph_log_given_up(struct te_graph *graph)
{
    count_states(graph);
    graph->incomplete += graph->skipped;
    graph->skipped = 0;
    log_notice(SUMMARY, VALUES, "Stopped");
}

/* ---- confirmation ---- */

static void confirm_executed(struct te_synapse *synapse, const struct te_action *done)
{
    bool all = true;

    for (guint i = 0; i < synapse->actions->len; i++) {
        struct te_action *action = g_ptr_array_index(synapse->actions, i);

        if (action->id == done->id) {
            action->confirmed = true;
        }
        all = all && action->confirmed;
    }
    synapse->confirmed = synapse->confirmed || all;
}

static void confirm_input(struct te_graph *graph, struct te_action *input, const struct te_action *done)
{
    struct te_synapse *synapse = input->synapse;

    if (state_of(synapse) == SYNAPSE_WAITING && !input->confirmed &&
        (!done->failed || synapse->priority >= SCORE_INF)) {
        input->confirmed = true;
        synapse->open_inputs--;
        graph_sort_in(graph, synapse);
    }
}

/* A finished action confirms its own synapse and, unless it failed, the inputs of those that wait for it. */
void graph_update(struct te_graph *graph, const struct te_action *action)
{
    const GPtrArray *same = g_hash_table_lookup(graph->by_id, &action->id);
    const GPtrArray *inputs = g_hash_table_lookup(graph->inputs_by_id, &action->id);

    for (guint i = 0; same && i < same->len; i++) {
        struct te_synapse *synapse = ((struct te_action *)g_ptr_array_index(same, i))->synapse;

        if (state_of(synapse) == SYNAPSE_UNDER_WAY) {
            confirm_executed(synapse, action);
        }
        graph_sort_in(graph, synapse);
    }
    for (guint i = 0; inputs && i < inputs->len; i++) {
        confirm_input(graph, g_ptr_array_index(inputs, i), action);
    }
}
