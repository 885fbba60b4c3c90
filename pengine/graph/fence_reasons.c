/* The reasons of fencings (fence_reasons.h). */
#include "config.h"
#include "pengine/fence_reasons.h"

#include "pacemaker/common/text.h"
#include "pengine/model/pe.h"

const char *pe_fence_reason(const pe_action *a)
{
    if (a->task != TASK_STONITH || a->node == NULL || !a->node->unclean ||
        same_text(pe_table_get(&a->meta, "stonith_action"), "on")) {
        return NULL;
    }
    if (a->node->unseen && a->node->type != PE_REMOTE) { /* its action says only that it is unclean */
        return "it has not been seen since the cluster started (startup-fencing)";
    }
    return a->reason;
}

static void add_reason(xmlNode *graph, const pe_action *a, const char *reason)
{
    xml_foreach(synapse, graph, "synapse") {
        xmlNode *event = xml_first(xml_first(synapse, "action_set"), "crm_event");

        if (same_text(xml_get(event, "operation_key"), a->key)) {
            xml_set(event, "reason", reason);
        }
    }
}

void pe_add_fence_reasons(pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const char *reason = pe_fence_reason(s->actions.v[i]);

        if (reason != NULL) {
            add_reason(s->graph, s->actions.v[i], reason);
        }
    }
}
