/* Failures that nothing can be done about yet are not forgotten. */
#include "pengine/own/own.h"

/* Not when anything before it is missing. A cycle does not count: the failure's expiry may end it. */
static bool may_run(GHashTable *known, pe_action *a)
{
    gpointer result = NULL;

    if (g_hash_table_lookup_extended(known, a, NULL, &result)) {
        return result != NULL;
    }
    bool may = (a->flags & AF_IN_GRAPH) != 0;

    g_hash_table_insert(known, a, a);
    for (uint32_t i = 0; may && i < a->n_inputs; i++) {
        may = !a->inputs[i].accepted || may_run(known, a->inputs[i].action);
    }
    g_hash_table_insert(known, a, may ? a : NULL);
    return may;
}

static void drop_synapse(pe_sched *s, const pe_action *a)
{
    int synapses = 0;

    for (xmlNode *synapse = xml_first(s->graph, "synapse"), *next; synapse != NULL; synapse = next) {
        next = xml_next(synapse, "synapse");
        if (xml_int_or(xml_first(xml_first(synapse, "action_set"), NULL), "id", -1) == a->id) {
            xml_free(synapse);
        } else {
            xml_set_int(synapse, "id", synapses++);
        }
    }
}

/* The service cannot be stopped, since what depends on it cannot. With its failure forgotten it would seem to
 * run well when that is mended. */
void own_keep_failures(pe_sched *s)
{
    GHashTable *known = g_hash_table_new(NULL, NULL);

    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i], *stop;

        if (!a->needs_recovery || !(a->flags & AF_IN_GRAPH)) {
            continue;
        }
        stop = pe_find_first(a->rsc, TASK_STOP, a->node);
        if (stop == NULL || !may_run(known, stop)) {
            drop_synapse(s, a);
        }
    }
    g_hash_table_destroy(known);
}
