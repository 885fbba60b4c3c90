/* Decides which actions wait for an operation of an earlier DC (doc/design/transitions.md), and marks them.
 * The DC does not run them. It decides again when that operation has ended. */
#include "pengine/own/own.h"

#include "lib/common/text.h"

static void hold(const pe_action *a, const struct pe_in_flight *op)
{
    if (a->triggers != NULL) {
        xml_set(a->triggers->parent, "held-by", op->rsc->hname != NULL ? op->rsc->hname : op->rsc->id);
    }
}

/* ---- actions of the same resource ---- */

static bool is_of_same_primitive(pe_sched *s, const pe_action *a, const struct pe_in_flight *op)
{
    return a->rsc == op->rsc || same_text(pe_config_id(s, a->rsc), pe_config_id(s, op->rsc));
}

/* The instances of an anonymous clone have one name, so on one node they are one service. */
static bool is_of_same_service(const pe_action *a, const struct pe_in_flight *op, const pe_node *node)
{
    return a->rsc == op->rsc || (!a->rsc->unique && a->node == node);
}

static bool has_to_wait(const pe_action *a, const struct pe_in_flight *op)
{
    bool is_on_target = a->node == op->target && is_of_same_service(a, op, op->target);
    bool is_same_service = is_of_same_service(a, op, op->node);

    switch (a->task) {
    case TASK_MONITOR:
        /* A probe could report "not running" just before the resource arrives. On the operation's own node it
         * would be queued behind the operation, and count as failed if that outlasts the probe's timer. */
        return a->interval == 0 && (is_on_target || (is_same_service && a->node == op->node));
    case TASK_STOP:
        /* With this priority the scheduler has given up on the source, which reports no result. If the
         * service arrives after this stop, the migration's claim has the target probed. */
        return is_same_service && !(is_on_target && a->priority == SCORE_INF);
    case TASK_PROMOTE: return is_same_service || op->task == TASK_PROMOTE || op->task == TASK_DEMOTE;
    case TASK_START:
    case TASK_DEMOTE:
    case TASK_MIGRATE_TO:
    case TASK_MIGRATE_FROM: return is_same_service;
    case TASK_RELOAD:
    case TASK_DELETE:
        /* A reload would be queued too. If a stop fails, the resource must not have been forgotten. */
        return is_same_service && a->node == op->node;
    default: return false;
    }
}

static void hold_own_actions(pe_sched *s, const struct pe_in_flight *op)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        bool is_for_an_agent = a->rsc != NULL && a->node != NULL && !(a->flags & AF_PSEUDO);

        if (is_for_an_agent && a->triggers != NULL && has_to_wait(a, op) && is_of_same_primitive(s, a, op)) {
            hold(a, op);
        }
    }
}

/* ---- what is ordered after a start or promotion ---- */

/* Of the actions that the graph lacks, only these pass an order on: they stand for the operation's end in its
 * group or clone, or for clone-min. Any other has been done, and what follows it need not wait. */
static bool marks_the_end(const pe_action *a, const struct pe_in_flight *op)
{
    enum pcmk_task end = op->task == TASK_START ? TASK_STARTED : TASK_PROMOTED;

    if (!(a->flags & AF_PSEUDO) || a->rsc == NULL) {
        return (a->flags & AF_PSEUDO) != 0;
    }
    return pe_outer(a->rsc) == pe_outer(op->rsc) &&
           (a->task == end || a->task == TASK_NOTIFY || a->task == TASK_NOTIFIED);
}

/* The history counts the operation as done, so the graph makes nothing wait for it. The links of the action
 * still show what would have waited. A fencing never waits, because the operation may need it in order to
 * end. */
static void hold_followers(pe_sched *s, const struct pe_in_flight *op, GHashTable *seen)
{
    const struct pe_keyset *awaited = pe_key(s, op->rsc, op->task);
    GQueue open = G_QUEUE_INIT;

    for (uint32_t i = 0; i < awaited->actions.n; i++) {
        g_queue_push_tail(&open, awaited->actions.v[i]);
    }
    for (pe_action *a = g_queue_pop_head(&open); a != NULL; a = g_queue_pop_head(&open)) {
        if (a->task == TASK_STONITH || !g_hash_table_add(seen, a)) {
            continue;
        }
        hold(a, op);
        for (uint32_t i = 0; i < a->after.n; i++) {
            pe_action *next = a->after.v[i].action;

            if (a->after.v[i].flags != LF_NONE && ((next->flags & AF_IN_GRAPH) || marks_the_end(next, op))) {
                g_queue_push_tail(&open, next);
            }
        }
    }
}

void own_hold_for_in_flight(pe_sched *s)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    for (uint32_t i = 0; i < s->in_flight.n; i++) {
        const struct pe_in_flight *op = &s->in_flight.v[i];
        bool is_fenced = pe_is_guest(op->node) ? op->node->reset_needed : op->node->unclean;
        bool is_given_up = !op->node->online && !pe_is_guest(op->node) && !pe_waits_for_fencing(s, op->rsc);
        bool activates = op->task == TASK_START || op->task == TASK_PROMOTE;

        if (is_fenced || is_given_up) { /* no result will come */
            continue;
        }
        hold_own_actions(s, op);
        if (activates && op->node->online && !pe_carries_node(op->rsc)) {
            hold_followers(s, op, seen);
        }
    }
}
