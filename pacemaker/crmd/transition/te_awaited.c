/* Reports the running actions of the transition, and what waits for each, to the diagnosis. */
#include "pacemaker/crmd/transition/transition_private.h"

#define AWAITED_MAX 16u /* actions in one answer */
#define LATER_MAX 200u  /* for each of them */

struct listing {
    struct te_graph *graph;
    xmlNode *answer;
    unsigned count;
};

static bool is_listed(const struct te_action *action)
{
    return action->type == TE_RSC || (action->type == TE_CRM && action->task == TASK_STONITH);
}

static xmlNode *add_action(xmlNode *parent, const char *name, const struct te_action *action)
{
    const xmlNode *primitive = xml_first(action->xml, "primitive");
    xmlNode *xml = xml_add(parent, name);

    xml_set(xml, "task", te_task_text(action));
    xml_set(xml, "resource", text_or(xml_get(primitive, "long-id"), xml_id(primitive)));
    xml_set(xml, "node", te_node(action));
    return xml;
}

/* Appends the actions that have this one as an input, unless their synapse has been seen. */
static void add_successors(const struct te_graph *graph, const struct te_action *action, GHashTable *seen,
                           GPtrArray *found)
{
    const GPtrArray *inputs = g_hash_table_lookup(graph->inputs_by_id, &action->id);

    for (guint i = 0; inputs != NULL && i < inputs->len; i++) {
        const struct te_action *input = inputs->pdata[i];

        if (!input->synapse->executed && g_hash_table_add(seen, input->synapse)) {
            g_ptr_array_extend(found, input->synapse->actions, NULL, NULL);
        }
    }
}

/* What the graph orders after the action, the nearest first. */
static void add_later(xmlNode *parent, const struct te_graph *graph, const struct te_action *action)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) found = g_ptr_array_new();
    unsigned count = 0;

    add_successors(graph, action, seen, found);
    for (guint i = 0; i < found->len && count < LATER_MAX; i++) {
        const struct te_action *later = found->pdata[i];

        if (is_listed(later) && later->interval_ms == 0) {
            add_action(parent, "later", later);
            count++;
        }
        add_successors(graph, later, seen, found);
    }
}

static void add_awaited(struct te_action *action, void *arg)
{
    struct listing *listing = arg;

    if (!te_is_awaited(action) || !is_listed(action) || listing->count >= AWAITED_MAX) {
        return;
    }
    xmlNode *xml = add_action(listing->answer, "awaited", action);

    listing->count++;
    if (action->type == TE_RSC) { /* only the fencer knows how long a fencing may take */
        xml_set_int(xml, "timeout", action->timeout_ms);
    }
    if (listing->graph->abort_priority > 0) { /* the next decision waits for all actions in flight */
        xml_set_bool(xml, "holds-all", true);
    } else {
        add_later(xml, listing->graph, action);
    }
}

void te_list_awaited(const struct crmd *c, xmlNode *answer)
{
    struct te_graph *graph = c->te->graph;

    if (graph == NULL || graph->complete) {
        return;
    }
    struct listing listing = {graph, answer, 0};

    graph_foreach(graph, add_awaited, &listing);
}
