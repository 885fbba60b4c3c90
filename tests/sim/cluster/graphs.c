/* What must hold of each transition graph. Actions that wait for each other stop the cluster until something
 * else changes, which in a run with faults mostly comes soon enough to hide it. */
#include "tests/sim/cluster/excuses.h"

#include "pacemaker/crmd/transition/transition_private.h"

struct search {
    GHashTable *synapses; /* by the id of their action; without those that are known to be in no circle */
    GPtrArray *path;      /* of synapses, each waiting for the next */
};

static const xmlNode *action_of(const xmlNode *synapse)
{
    return xml_first(xml_first(synapse, "action_set"), NULL);
}

/* Leaves the circle in the path. */
static bool finds_circle(struct search *search, const xmlNode *action)
{
    xmlNode *synapse = g_hash_table_lookup(search->synapses, xml_id(action));
    guint place;

    if (synapse == NULL) {
        return false;
    }
    if (g_ptr_array_find(search->path, synapse, &place)) {
        g_ptr_array_remove_range(search->path, 0, place);
        return true;
    }
    g_ptr_array_add(search->path, synapse);
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (finds_circle(search, xml_first(trigger, NULL))) {
            return true;
        }
    }
    g_ptr_array_remove_index(search->path, search->path->len - 1);
    g_hash_table_remove(search->synapses, xml_id(action));
    return false;
}

static void tell_circle(struct host *h, const GPtrArray *circle)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (guint i = circle->len; i > 0; i--) {
        const xmlNode *action = action_of(circle->pdata[i - 1]);

        g_string_append_printf(text, " %s", xml_get(action, "operation_key"));
        if (xml_get(action, "on_node") != NULL) {
            g_string_append_printf(text, "@%s", xml_get(action, "on_node"));
        }
    }
    bool awaits_unfencing =
        g_regex_match_simple("stonith-\\S+-on@", text->str, 0, 0) && strstr(text->str, "_monitor_0@") != NULL;

    fail_unless_known(h->cluster, awaits_unfencing ? KNOWN("unfencing-cycle") : NULL, h,
                      "actions wait in a circle:%s", text->str);
}

static bool waits_only_for_fencing(const xmlNode *synapse)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (g_strcmp0(xml_get(xml_first(trigger, NULL), "operation"), "stonith") != 0) {
            return false;
        }
    }
    return true;
}

/* For the checks in service_is_monitored() and unattended/exceptions.c. An abort can skip what a stop waits
 * for, on upstream too. */
static void note_action(struct host *dc, const xmlNode *synapse)
{
    const xmlNode *action = action_of(synapse);
    struct host *h = host_find(dc->cluster, xml_get(action, "on_node"));
    const char *rsc = xml_id(xml_first(action, "primitive"));
    struct service *service = h != NULL && rsc != NULL ? service_find(h, rsc) : NULL;
    const char *task = xml_get(action, "operation");

    if (service != NULL && (same_text(task, "start") || same_text(task, "migrate_from"))) {
        service->start_is_planned = true;
        service->seen_stopped_at = 0;
    }
    if (service != NULL && same_text(task, "stop")) {
        service->stop_was_planned = true;
        service->stop_owed_by = waits_only_for_fencing(synapse) ? dc : NULL;
        service->stop_owed_life = daemon_of(dc, CONTROLD)->life;
        service->stop_router_life = daemon_of(h, CONTROLD)->life;
        service->stop_owed_in = xml_int_or(synapse->parent, "transition_id", -1);
    }
}

/* A join can overtake the scheduler's answer. The DC never takes that graph, and owes none of its stops. */
static void forget_last_graph(gpointer name, gpointer data, gpointer dc)
{
    struct service *service = data;
    const struct te_graph *taken = controld_core(dc) != NULL ? controld_core(dc)->te->graph : NULL;

    service->start_is_planned = false;
    if (service->stop_owed_by == dc && taken != NULL && taken->id < service->stop_owed_in) {
        service->stop_owed_by = NULL;
    }
}

void invariants_graph(struct host *h, const xmlNode *graph)
{
    struct search search = {g_hash_table_new(g_str_hash, g_str_equal), g_ptr_array_new()};

    for (unsigned i = 0; i < h->cluster->n + h->cluster->remotes; i++) {
        g_hash_table_foreach(h->cluster->host[i].services, forget_last_graph, h);
    }
    xml_foreach(synapse, graph, "synapse") {
        g_hash_table_insert(search.synapses, (gpointer)xml_id(action_of(synapse)), synapse);
        note_action(h, synapse);
    }
    xml_foreach(synapse, graph, "synapse") {
        if (finds_circle(&search, action_of(synapse))) {
            tell_circle(h, search.path);
            break;
        }
    }
    g_ptr_array_unref(search.path);
    g_hash_table_destroy(search.synapses);
}
