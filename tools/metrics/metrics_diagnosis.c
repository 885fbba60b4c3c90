/* Metrics of the judgement: which services are down or lack their promoted instance, and why, and which
 * nodes cannot be fenced. */
#include "config.h"

#include "analysis/diagnosis/judgement.h"
#include "cib/cib_view.h"
#include "tools/metrics/metrics_internal.h"
#include "tools/live/live_facts.h"

static void collect_service(metrics_t *m, const struct judged_service *service)
{
    const struct diagnosis_finding *f = service->finding;

    GAUGE(state, "resource_state", "The state of each top-level resource; the value is always 1.");
    GAUGE(down, "resource_down", "Whether a top-level resource should run and does not.");
    GAUGE(unpromoted, "resource_lacks_promoted",
          "Whether a promotable resource should have a promoted instance and has none.");
    GAUGE(causes, "resource_cause",
          "Root causes of a resource that is degraded, down or blocked; the value is always 1.");

    metric_set(m, &state, 1, "resource", f->subject, "state", diagnosis_state_name(f->state), NULL);
    metric_set(m, &down, service->is_down, "resource", f->subject, NULL);
    if (service->is_promotable) {
        metric_set(m, &unpromoted, service->lacks_promoted, "resource", f->subject, NULL);
    }
    for (size_t i = 0; f->state >= DIAGNOSIS_DEGRADED && i < f->n_causes; i++) {
        if (f->causes[i].root) {
            metric_set(m, &causes, 1, "cause", f->causes[i].code, "resource", f->subject, NULL);
        }
    }
}

static void collect_node(metrics_t *m, const struct judged_node *n)
{
    GAUGE(state, "node_state", "The state of each node; the value is always 1.");
    GAUGE(unfenceable, "node_unfenceable", "Whether a node cannot be fenced although fencing is on.");

    metric_set(m, &state, 1, "node", n->node->name, "state", diagnosis_state_name(n->finding->state), NULL);
    metric_set(m, &unfenceable, n->unfenceable != NULL, "node", n->node->name, NULL);
}

void metrics_diagnosis(metrics_t *m, const struct pe_input *input, bool live)
{
    GAUGE(problems, "problems", "How many problems quorate status lists.");

    if (live && cib_view_is_partial("crm_mon")) {
        return;
    }
    diagnosis_t *d = diagnosis_new(input);
    g_autoptr(live_facts_t) facts = live ? live_facts_for(d, input->cib) : NULL;
    const judgement_t *j = judgement_of(d, false);

    for (size_t i = 0; i < j->n_services; i++) {
        collect_service(m, &j->services[i]);
    }
    for (size_t i = 0; i < j->n_nodes; i++) {
        collect_node(m, &j->nodes[i]);
    }
    metric_set(m, &problems, (double)j->n_problems, NULL);
    diagnosis_free(d);
}
