/* What an unfinished live migration may have brought to its target. */
#include "lib/common/config/claim.h"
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

static bool has_left_as_configured(pe_sched *s, pe_rsc *r, pe_node *source, const pe_node *target)
{
    const struct pe_history *history = pe_history_on(s, source->name, r->id);

    pe_foreach_entry(op, history) {
        if (op->task == TASK_MIGRATE_TO && same_word(xml_get(op->xml, "migrate_target"), target->name) &&
            pe_digest_compare(s, r, op, source)->rc == DIGEST_MATCH) {
            return true;
        }
    }
    return false;
}

static bool stops_arrival_as_configured(pe_sched *s, const pe_action *stop)
{
    const struct history_entry last = pe_latest_entry(pe_history_on(s, stop->node->name, stop->rsc->id));

    if (entry_shows(&last) != SHOWS_STOPPED) {
        return false;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (has_left_as_configured(s, stop->rsc, s->nodes.v[i], stop->node)) {
            return true;
        }
    }
    return false;
}

/* 1. A node probes a resource. Later, a parameter by which the agent finds the service changes.
 * 2. The service migrates to that node, and is to be stopped there before any migrate_from has run.
 * 3. The controller gives a stop the values of its last probe or start, which would miss the service.
 * So the stop keeps the configured values, if the migration has had them too. */
void own_mark_stops_of_arrivals(pe_sched *s)
{
    if (claims_of(s->cib) == nullptr) { /* the input is not from Quorate's DC */
        return;
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];
        bool is_real_stop = a->task == TASK_STOP && !(a->flags & AF_PSEUDO) && pe_eligible(s, a);

        if (is_real_stop && a->rsc != nullptr && !a->rsc->is_conn && stops_arrival_as_configured(s, a)) {
            pe_table_set(s, &a->meta, "as_configured", "true");
        }
    }
}
