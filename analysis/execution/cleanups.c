/* Which failures may be erased without a person's look (cleanups.h). */
#include "analysis/execution/cleanups.h"

#include "analysis/plan/parts.h"
#include "pengine/primitives.h"

bool cleanup_is_due(pe_sched *s, const struct cleanup *cleanup)
{
    const pe_rsc *r = pe_rsc_by_id(s, cleanup->service);
    pe_node *n = pe_node_by_name(s, cleanup->node);
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    if (r == nullptr || r->orphan || n == nullptr || !n->online) {
        return false;
    }
    pe_add_primitives(r, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        if (pe_fail_count(s, primitives->pdata[i], n, nullptr, 0, nullptr) > 0) {
            return true;
        }
    }
    for (uint32_t i = 0; i < s->n_failed; i++) {
        if (failure_concerns(s, &s->failed[i], r, n)) {
            return true;
        }
    }
    return false;
}

/* A probe can call a service stopped that has failed halfway, and that no stop has cleared away. And the
 * failure may be the only reason for which the cluster still means to fence a node. */
bool cleanup_is_safe(pe_sched *s, const struct cleanup *cleanup)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->unclean) {
            return false;
        }
    }
    pe_add_primitives(pe_rsc_by_id(s, cleanup->service), primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        bool is_changing = r->pending_task != nullptr && !same_text(r->pending_task, "monitor");

        if (r->blocked || !r->managed || is_changing || (r->failed && r->running.n > 0)) {
            return false;
        }
    }
    return cleanup_is_due(s, cleanup);
}
