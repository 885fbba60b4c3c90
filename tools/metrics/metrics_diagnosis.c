/* Metrics of the diagnosis: which services are down, which lack their promoted instance, and why. */
#include "config.h"

#include "analysis/diagnosis/diagnosis.h"
#include "tools/metrics/metrics_internal.h"
#include "tools/live/live_facts.h"

static void collect_finding(metrics_t *m, const struct diagnosis_finding *f, bool promotable)
{
    GAUGE(state, "resource_state", "The state of each top-level resource; the value is always 1.");
    GAUGE(down, "resource_down", "Whether a top-level resource should run and does not.");
    GAUGE(unpromoted, "resource_lacks_promoted",
          "Whether a promotable resource should have a promoted instance and has none.");
    GAUGE(causes, "resource_cause",
          "Root causes of a resource that is degraded, down or blocked; the value is always 1.");

    metric_set(m, &state, 1, "resource", f->subject, "state", diagnosis_state_name(f->state), NULL);
    metric_set(m, &down, f->should_run && !f->active, "resource", f->subject, NULL);
    if (promotable) {
        metric_set(m, &unpromoted, f->should_run && f->lacks_promoted, "resource", f->subject, NULL);
    }
    for (size_t i = 0; f->state >= DIAGNOSIS_DEGRADED && i < f->n_causes; i++) {
        if (f->causes[i].root) {
            metric_set(m, &causes, 1, "cause", f->causes[i].code, "resource", f->subject, NULL);
        }
    }
}

static bool is_promotable(const pe_rsc *r)
{
    const pe_rsc *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;

    return clone != NULL && clone->promotable;
}

void metrics_diagnosis(metrics_t *m, const struct pe_input *input, bool live)
{
    diagnosis_t *d = diagnosis_new(input);
    g_autoptr(live_facts_t) facts = live ? live_facts_for(d, input->cib) : NULL;
    GPtrArray *all = diagnosis_all(d);

    for (guint i = 0; i < all->len; i++) {
        const struct diagnosis_finding *f = all->pdata[i];
        const pe_rsc *r = f->of_node ? NULL : pe_rsc_by_id(diagnosis_model(d), f->subject);

        if (!f->of_node) {
            collect_finding(m, f, r != NULL && is_promotable(r));
        }
    }
    g_ptr_array_unref(all);
    diagnosis_free(d);
}
