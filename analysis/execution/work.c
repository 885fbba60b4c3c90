/* What the cluster has yet to do before a step can be judged. */
#include "analysis/execution/progress_parts.h"

#include "analysis/execution/cleanups.h"
#include "pengine/primitives.h"
#include "pengine/summary.h"

#define PING_DAMPEN "5s"           /* the default of that agent */
constexpr unsigned DELIVERY_S = 2; /* of an attribute, after its dampening */

/* The scheduler plans no second probe while one is pending, so only the status shows it. */
const char *pending_operation(const progress_t *p, pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        xml_foreach(history, pe_clean(n) ? histories_of(n) : NULL, "lrm_resource") {
            const xmlNode *entry = xml_find(history, "lrm_rsc_op", "op-status", "-1");

            if (entry != NULL && entry_read(entry, ENTRY_AS_UPSTREAM).interval_ms == 0 &&
                is_concerned(p, pe_rsc_by_id(s, xml_id(history)))) {
                return plan_text(p->plan, "The %s of %s on %s is under way.",
                                 text_or(xml_get(entry, "operation"), "operation"), xml_id(history), n->name);
            }
        }
    }
    return NULL;
}

/* The scheduler also makes actions for an unmanaged resource that is active twice, but leaves them out of the
 * graph. */
static bool is_due(const pe_action *a)
{
    return pe_action_left(a) && is_executed(a) && (a->flags & AF_IN_GRAPH) && a->interval == 0 &&
           a->node != NULL;
}

static bool has_planned_probe(const progress_t *p, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && a->task == TASK_MONITOR && is_concerned(p, a->rsc)) {
            return true;
        }
    }
    return false;
}

/* all: also for the services that the plan does not concern. */
const pe_action *planned_action(const progress_t *p, const pe_sched *s, bool all)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && (all || is_concerned(p, a->rsc))) {
            return a;
        }
    }
    return NULL;
}

static const char *action_text(const progress_t *p, const pe_action *a, const char *predicate)
{
    return plan_text(p->plan, "The %s of %s on %s %s.", a->task_text,
                     a->rsc != NULL ? a->rsc->id : "the node", a->node->name, predicate);
}

static bool has_old_history(progress_t *p, pe_sched *s)
{
    GHashTableIter iter;
    gpointer key, old;

    g_hash_table_iter_init(&iter, p->histories);
    while (g_hash_table_iter_next(&iter, &key, &old)) {
        g_auto(GStrv) names = g_strsplit(key, " ", 2);
        const xmlNode *history = pe_history_on(s, names[0], names[1])->xml;
        g_autofree char *text = history != NULL ? xml_text(history) : NULL;

        if (!same_text(text, old)) {
            g_hash_table_iter_remove(&iter);
        }
    }
    return g_hash_table_size(p->histories) > 0;
}

/* The first run of such a monitor may be far away. */
static bool delays_a_monitor(const pe_rsc *r)
{
    for (uint32_t i = 0; r->ops != nullptr && i < r->ops->n; i++) {
        const xmlNode *op = r->ops->v[i].xml;

        if (xml_get(op, "start-delay") != nullptr || xml_get(op, "interval-origin") != nullptr) {
            return true;
        }
    }
    return false;
}

/* Many a start succeeds although the service does not work, and only the monitor after it finds that. */
const char *awaited_monitor(const progress_t *p, pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        bool is_awaited = same_text(r->pending_task, "monitor") && serves(r);

        for (uint32_t k = 0; k < r->actions.n; k++) {
            const pe_action *a = r->actions.v[k];

            is_awaited = is_awaited || (a->task == TASK_MONITOR && a->interval > 0 && is_executed(a) &&
                                        (a->flags & AF_IN_GRAPH));
        }
        if (is_awaited && is_concerned(p, r) && !delays_a_monitor(r)) {
            return plan_text(p->plan, "The first monitor of %s has yet to answer.", name_of(s, r));
        }
    }
    return nullptr;
}

static bool is_on_new_node(const progress_t *p, const pe_rsc *r)
{
    const pe_rsc *before = pe_rsc_by_id(p->plan->model, pe_outer(r)->id);
    const pe_node *n = pe_node_by_name(p->plan->model, r->running.v[0]->name);

    return is_concerned(p, r) && (before == nullptr || n == nullptr || !pe_runs_on(before, n));
}

/* An agent such as ping has the attribute manager hold back its value for the time of its parameter dampen.
 * So what a new definition or a new instance of it does to other services is seen only then. */
unsigned dampening_s(const progress_t *p, pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);
    unsigned longest = 0;

    for (guint i = 0; i < primitives->len; i++) {
        pe_rsc *r = primitives->pdata[i];

        if (serves(r) && (g_hash_table_contains(p->redefined, pe_outer(r)->id) || is_on_new_node(p, r))) {
            const char *dampen = pe_table_get(pe_params(s, r, r->running.v[0]), "dampen");

            dampen = dampen == nullptr && same_text(r->type, "ping") ? PING_DAMPEN : dampen;
            longest = dampen != nullptr ? MAX(longest, interval_parse(dampen, nullptr) / 1000 + DELIVERY_S)
                                        : longest;
        }
    }
    return longest;
}

/* The result has to say how it has ended. */
static const char *awaited_fencing(const progress_t *p)
{
    const GPtrArray *fencings = observation_fencings(p->observation);

    for (guint i = 0; i < fencings->len; i++) {
        const struct observed_fencing *fencing = fencings->pdata[i];

        if (!fencing->is_forecast && !fencing->is_done) {
            return plan_text(p->plan, "%s has yet to be fenced.", fencing->node);
        }
    }
    return nullptr;
}

static bool has_failed_in_step(const progress_t *p, const struct cleanup *cleanup)
{
    const GArray *failures = observation_failures(p->observation);

    for (guint i = p->failures_before; i < failures->len; i++) {
        const struct observed_failure *failure = &g_array_index(failures, struct observed_failure, i);

        if (same_text(failure->service, cleanup->service) && same_name(failure->node, cleanup->node)) {
            return true;
        }
    }
    return false;
}

/* The daemon's answer comes before its change of the CIB. */
static bool has_old_failure(const progress_t *p, pe_sched *s)
{
    const GArray *cleanups = plan_step(p->plan, p->step)->cleanups;

    for (guint i = 0; p->phase == PHASE_STEP && cleanups != nullptr && i < cleanups->len; i++) {
        const struct cleanup *cleanup = &g_array_index(cleanups, struct cleanup, i);

        if (cleanup_is_due(s, cleanup) && !has_failed_in_step(p, cleanup)) {
            return true;
        }
    }
    return false;
}

/* Until such a node has joined and has been probed, services wait for it, also while the DC is idle. */
bool awaits_node(const progress_t *p, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (observation_is_joining(p->observation, s->nodes.v[i])) {
            return true;
        }
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && a->task == TASK_MONITOR && observation_has_returned(p->observation, a->node)) {
            return true;
        }
    }
    return xml_get(s->cib, "dc-uuid") == nullptr;
}

/* What the cluster has yet to do for the step; or NULL. */
const char *awaited_work(progress_t *p, pe_sched *s, bool dc_is_idle)
{
    const char *pending = pending_operation(p, s);
    const pe_action *planned = planned_action(p, s, false);
    /* An idle DC leaves the rest to its next decision, which may be a quarter of an hour away. One of
     * upstream's may not want it at all. But no maintenance ends without its probes. */
    bool lacks_probe = plan_step(p->plan, p->step)->request == REQUEST_PROBE && has_planned_probe(p, s);

    if (has_old_history(p, s)) {
        return "The probes have yet to begin.";
    }
    if (has_old_failure(p, s)) {
        return "The cleanup has yet to take effect.";
    }
    if (pending != nullptr) {
        return pending;
    }
    if (planned != NULL && (!dc_is_idle || lacks_probe)) {
        return action_text(p, planned, "has yet to be done");
    }
    if (planned != NULL && !awaits_node(p, s)) {
        g_ptr_array_add(p->news,
                        (gpointer)action_text(p, planned, "is left undone by the DC, which is idle"));
    }
    return dc_is_idle ? nullptr : awaited_fencing(p);
}
