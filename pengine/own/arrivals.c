/* What may still arrive from the lost source of a live migration. */
#include "pengine/own/own.h"

/* A source that is fenced never reports how its migrate_to ended, so the resource is stopped on the target.
 * Whether a node is fenced is known only when all histories are read. The fencing, or a new connection to a
 * remote source, erases the history that calls for this stop, so no later transition would plan it again.
 * With the highest priority the DC sends it even if the transition is aborted. */
static void stop_arrivals_of(pe_sched *s, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        pe_rsc *r = resources->v[i];

        if (r->arrives_on != NULL && (r->arrives_from->unclean || r->arrives_from->reset_needed)) {
            pe_action *a = pe_act(s, r, TASK_STOP, r->arrives_on, false, "its migration source is unclean");

            a->priority = SCORE_INF;
        }
        stop_arrivals_of(s, &r->children);
    }
}

void own_stop_arrivals(pe_sched *s)
{
    stop_arrivals_of(s, &s->resources);
}
