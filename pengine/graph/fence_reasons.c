/* The reasons of fencings (fence_reasons.h). */
#include "config.h"
#include "pengine/fence_reasons.h"

#include "lib/common/text.h"
#include "pengine/inspect.h"
#include "pengine/model/pe.h"

const struct pe_ticket_constraint *pe_deadman_constraint(const pe_rsc *r)
{
    for (const pe_rsc *holder = r; holder != NULL; holder = holder->parent) {
        for (uint32_t i = 0; i < holder->n_tickets; i++) {
            const struct pe_ticket_constraint *c = holder->tickets[i];

            if (c->policy == LOSS_FENCE && !c->ticket->granted &&
                (c->role == ROLE_UNKNOWN || c->role == r->role)) {
                return c;
            }
        }
    }
    return NULL;
}

/* The action has upstream's words, which name no ticket. */
static const char *with_ticket(pe_sched *s, const pe_action *a)
{
    for (uint32_t i = 0; i < a->node->running.n; i++) {
        const struct pe_ticket_constraint *c = pe_deadman_constraint(a->node->running.v[i]);

        if (c != NULL) {
            return pe_printf(s, "%s: the ticket %s was not granted, and constraint %s has loss-policy=fence",
                             a->reason, c->ticket->id, c->id);
        }
    }
    return a->reason;
}

const char *pe_fence_reason(pe_sched *s, const pe_action *a)
{
    if (a->task != TASK_STONITH || a->node == NULL || !a->node->unclean ||
        same_text(pe_table_get(&a->meta, "stonith_action"), "on")) {
        return NULL;
    }
    if (a->node->unseen && a->node->type != PE_REMOTE) { /* its action says only that it is unclean */
        return "it has not been seen since the cluster started (startup-fencing)";
    }
    return same_text(a->reason, PE_TICKET_LOST) ? with_ticket(s, a) : a->reason;
}

const char *pe_chosen_on_fail(pe_sched *s, pe_rsc *r, const struct pe_failed_op *failed)
{
    const struct history_entry *entry = failed->entry;
    enum pcmk_role role;

    if (pe_maskable_probe(entry)) {
        return NULL;
    }
    enum pe_on_fail on_fail = pe_entry_on_fail(s, r, entry, &role);

    if (entry->task == TASK_STOP && (on_fail == ONFAIL_FENCE || !s->stonith_enabled)) { /* the defaults */
        return NULL;
    }
    return on_fail == ONFAIL_FENCE ? "fence" : on_fail == ONFAIL_BLOCK ? "block" : NULL;
}

const char *pe_decisive_on_fail(pe_sched *s, const struct pe_failed_op *failed)
{
    pe_rsc *r = pe_rsc_by_id(s, failed->rsc_id);
    const pe_node *n = pe_node_by_name(s, failed->node);

    if (r == NULL || n == NULL) {
        return NULL;
    }
    const char *value = pe_chosen_on_fail(s, r, failed);
    bool has_taken_effect = same_text(value, "fence") ? n->unclean : r->blocked;

    return has_taken_effect ? value : NULL;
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
        const char *reason = pe_fence_reason(s, s->actions.v[i]);

        if (reason != NULL) {
            add_reason(s->graph, s->actions.v[i], reason);
        }
    }
}
