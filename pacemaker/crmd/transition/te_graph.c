/* The transition graph: reading it, and finding its actions (controller.md §4.2). */
#include "pacemaker/crmd/transition/transition_private.h"
#include "lib/common/config/connection.h"

int te_id(const struct te_action *action)
{
    return action->id;
}

const char *te_meta(const struct te_action *action, const char *name)
{
    return xml_get(xml_first(action->xml, "attributes"), name);
}

enum pcmk_task te_task(const struct te_action *action)
{
    return action->task;
}

const char *te_task_text(const struct te_action *action)
{
    return xml_get(action->xml, "operation");
}

bool te_is_awaited(const struct te_action *action)
{
    return action->executed && !action->confirmed && !action->synapse->failed;
}

bool te_is_remote_connection(const struct te_action *action)
{
    return xml_is_connection(xml_first(action->xml, "primitive"));
}

const char *te_key(const struct te_action *action)
{
    return text_or(xml_get(action->xml, "operation_key"), te_task_text(action));
}

const char *te_node(const struct te_action *action)
{
    return xml_get(action->xml, "on_node");
}

const char *te_node_uuid(const struct te_action *action)
{
    return xml_get(action->xml, "on_node_uuid");
}

const char *te_router(struct crmd *c, const struct te_action *action)
{
    const char *router = xml_get(action->xml, "router_node");

    if (router) {
        return router;
    }
    /* No host has a connection to that node, so only the monitor's entry is left to remove. */
    if (action->task == TASK_CANCEL && peers_find_remote(c->peers, text_or(te_node(action), ""))) {
        return c->name;
    }
    /* the node of a change that is made only in the CIB is offline */
    return same_text(xml_get(action->xml, "mode"), "cib") ? c->name : te_node(action);
}

static unsigned meta_ms(const struct te_action *action, const char *name)
{
    long long ms = int_parse(te_meta(action, name), 0);

    return ms < 0 ? 0 : ms > INT32_MAX ? INT32_MAX : (unsigned)ms;
}

static bool type_of(const xmlNode *xml, enum te_type *type)
{
    if (xml_is(xml, "rsc_op")) {
        *type = TE_RSC;
    } else if (xml_is(xml, "pseudo_event")) {
        *type = TE_PSEUDO;
    } else if (xml_is(xml, "crm_event")) {
        *type = TE_CRM;
    } else {
        return false;
    }
    return true;
}

static struct te_action *action_parse(xmlNode *xml, struct te_synapse *synapse)
{
    long long id = 0;
    enum te_type type;

    if (xml_get_int(xml, "id", &id) != 0 || id < 0 || id > INT32_MAX) {
        log_err("Ignoring transition graph action without id");
        return NULL;
    }
    if (!type_of(xml, &type)) {
        log_err("Ignoring transition graph action of unknown type '%s' | action=%lld", xml_name(xml), id);
        return NULL;
    }

    struct te_action *action = g_new0(struct te_action, 1);

    action->id = (int)id;
    action->type = type;
    action->task = task_named(xml_get(xml, "operation"));
    action->xml = xml;
    action->synapse = synapse;
    action->timeout_ms = meta_ms(action, "CRM_meta_timeout") + meta_ms(action, "CRM_meta_start_delay");
    action->interval_ms = meta_ms(action, "CRM_meta_interval");
    return action;
}

static void action_free(gpointer data)
{
    struct te_action *action = data;

    g_free(action);
}

static void synapse_free(gpointer data)
{
    struct te_synapse *synapse = data;

    g_ptr_array_free(synapse->actions, TRUE);
    g_ptr_array_free(synapse->inputs, TRUE);
    g_free(synapse);
}

static void list_add(GHashTable *lists, const void *key, struct te_action *action)
{
    GPtrArray *list = g_hash_table_lookup(lists, key);

    if (list == NULL) {
        list = g_ptr_array_sized_new(1);
        g_hash_table_insert(lists, (gpointer)key, list);
    }
    g_ptr_array_add(list, action);
}

static void list_action(struct te_graph *graph, struct te_action *action)
{
    const char *rsc = xml_id(xml_first(action->xml, "primitive"));
    const char *key = xml_get(action->xml, "operation_key");

    list_add(graph->by_id, &action->id, action);
    if (rsc) {
        list_add(graph->by_resource, rsc, action);
    }
    if (key) {
        list_add(graph->by_key, key, action);
    }
}

/* A synapse has its resource's priority. With the highest, it fires in spite of an abort or a failed input,
 * such as the stop on another node or a fencing. What activates a resource must never do that. */
static int highest_priority_for(const struct te_action *action)
{
    bool activates =
        action->task == TASK_START || action->task == TASK_PROMOTE || task_is_migration(action->task);

    return activates ? SCORE_INF - 1 : SCORE_INF;
}

static bool synapse_parse(struct te_graph *graph, xmlNode *xml, unsigned *count)
{
    struct te_synapse *synapse = g_new0(struct te_synapse, 1);

    synapse->actions = g_ptr_array_new_with_free_func(action_free);
    synapse->inputs = g_ptr_array_new_with_free_func(action_free);
    synapse->id = (int)int_parse(xml_id(xml), -1);
    synapse->stated_priority = score_parse(xml_get(xml, "priority"), NULL);
    synapse->priority = synapse->stated_priority;
    synapse->held_by = xml_get(xml, "held-by");
    g_ptr_array_add(graph->synapses, synapse);
    xml_foreach(set, xml, "action_set") {
        xml_foreach(child, set, NULL) {
            struct te_action *action = action_parse(child, synapse);

            if (action) {
                g_ptr_array_add(synapse->actions, action);
                synapse->priority = MIN(synapse->priority, highest_priority_for(action));
                list_action(graph, action);
                (*count)++;
            }
        }
    }
    xml_foreach(inputs, xml, "inputs") {
        xml_foreach(trigger, inputs, "trigger") {
            xml_foreach(child, trigger, NULL) {
                struct te_action *input = action_parse(child, synapse);

                if (input) {
                    g_ptr_array_add(synapse->inputs, input);
                    list_add(graph->inputs_by_id, &input->id, input);
                    (*count)++;
                }
            }
        }
    }
    synapse->number = graph->synapses->len;
    synapse->open_inputs = synapse->inputs->len;
    graph->in_state[SYNAPSE_WAITING]++;
    graph_sort_in(graph, synapse);
    return *count <= MAX_GRAPH_ACTIONS;
}

static GHashTable *lists_new(GHashFunc hash, GEqualFunc equal)
{
    return g_hash_table_new_full(hash, equal, NULL, (GDestroyNotify)g_ptr_array_unref);
}

static struct te_graph *graph_new(void)
{
    struct te_graph *graph = g_new0(struct te_graph, 1);

    graph->id = -1;
    graph->migration_limit = -1;
    graph->completion = DONE_DONE;
    graph->synapses = g_ptr_array_new_with_free_func(synapse_free);
    graph->ready = synapse_tree_new();
    graph->lanes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_tree_unref);
    graph->by_id = lists_new(g_int_hash, g_int_equal);
    graph->inputs_by_id = lists_new(g_int_hash, g_int_equal);
    graph->by_resource = lists_new(g_str_hash, g_str_equal);
    graph->by_key = lists_new(g_str_hash, g_str_equal);
    return graph;
}

struct te_graph *graph_blank(void)
{
    struct te_graph *graph = graph_new();

    graph->complete = true;
    graph->completion = DONE_RESTART;
    graph->reason = g_strdup("DC Takeover");
    return graph;
}

/* Attributes of the graph; false when a required one is missing. */
static bool graph_attributes(struct te_graph *graph)
{
    const char *id = xml_get(graph->xml, "transition_id");
    const char *delay = xml_get(graph->xml, "cluster-delay");
    const char *fencing = xml_get(graph->xml, "stonith-timeout");
    const char *batch = xml_get(graph->xml, "batch-limit");
    bool valid = false;

    if (id == NULL || delay == NULL) {
        log_err("Invalid transition graph: no %s", id ? "cluster-delay" : "transition_id");
        return false;
    }
    graph->id = (int)int_parse(id, -1);
    graph->network_delay_ms = interval_parse(delay, &valid);
    if (graph->id < 0 || !valid) {
        log_err("Invalid transition graph: bad %s", graph->id < 0 ? "transition_id" : "cluster-delay");
        return false;
    }
    graph->stonith_timeout_ms = fencing ? interval_parse(fencing, NULL) : graph->network_delay_ms;
    graph->batch_limit = (int)int_parse(batch, 0);
    if (graph->batch_limit < -1) {
        graph->batch_limit = 0;
    }
    graph->migration_limit = int_parse_min(xml_get(graph->xml, "migration-limit"), -1);
    return true;
}

struct te_graph *graph_parse(const xmlNode *xml, const char *source)
{
    struct te_graph *graph = graph_new();
    unsigned count = 0;

    if (!xml_is(xml, "transition_graph")) {
        log_err("Invalid transition graph: the scheduler's reply has none");
        graph_free(graph);
        return NULL;
    }
    graph->xml = xml_copy(xml);
    graph->source = g_strdup(text_or(source, "unknown"));
    if (!graph_attributes(graph)) {
        graph_free(graph);
        return NULL;
    }
    xml_foreach(child, graph->xml, "synapse") {
        if (!synapse_parse(graph, child, &count)) {
            log_err("Invalid transition graph: more than %u actions", MAX_GRAPH_ACTIONS);
            graph_free(graph);
            return NULL;
        }
    }
    log_debug("Unpacked transition %d from %s: %u actions in %u synapses", graph->id, graph->source, count,
              graph->synapses->len);
    return graph;
}

void graph_free(struct te_graph *graph)
{
    if (graph == NULL) {
        return;
    }
    g_tree_unref(graph->ready);
    g_hash_table_destroy(graph->lanes);
    g_hash_table_destroy(graph->by_id);
    g_hash_table_destroy(graph->inputs_by_id);
    g_hash_table_destroy(graph->by_resource);
    g_hash_table_destroy(graph->by_key);
    g_ptr_array_free(graph->synapses, TRUE);
    xml_free(graph->xml);
    g_free(graph->source);
    g_free(graph->reason);
    g_free(graph);
}

void graph_foreach(struct te_graph *graph, void (*fn)(struct te_action *action, void *arg), void *arg)
{
    for (guint i = 0; i < graph->synapses->len; i++) {
        struct te_synapse *synapse = g_ptr_array_index(graph->synapses, i);

        for (guint j = 0; j < synapse->actions->len; j++) {
            fn(g_ptr_array_index(synapse->actions, j), arg);
        }
    }
}

struct te_action *actions_find(const GPtrArray *actions, te_match_fn match, const void *arg)
{
    for (guint i = 0; actions && i < actions->len; i++) {
        if (match(g_ptr_array_index(actions, i), arg)) {
            return g_ptr_array_index(actions, i);
        }
    }
    return NULL;
}

struct te_action *graph_find(struct te_graph *graph, te_match_fn match, const void *arg)
{
    struct te_action *found = NULL;

    for (guint i = 0; found == NULL && i < graph->synapses->len; i++) {
        const struct te_synapse *synapse = g_ptr_array_index(graph->synapses, i);

        found = actions_find(synapse->actions, match, arg);
    }
    return found;
}

struct te_action *graph_action(struct te_graph *graph, int id)
{
    const GPtrArray *actions = g_hash_table_lookup(graph->by_id, &id);

    return actions ? g_ptr_array_index(actions, 0) : NULL;
}

struct te_action *graph_find_of(struct te_graph *graph, const char *rsc, te_match_fn match, const void *arg)
{
    return rsc ? actions_find(g_hash_table_lookup(graph->by_resource, rsc), match, arg) : NULL;
}

struct te_action *graph_find_key(struct te_graph *graph, const char *key, te_match_fn match, const void *arg)
{
    return key ? actions_find(g_hash_table_lookup(graph->by_key, key), match, arg) : NULL;
}
