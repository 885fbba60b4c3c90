/* Actions after which the DC has to decide once more, because only their results show the remaining work.
 *
 * Upstream leaves that work to cluster-recheck-interval. Another decision after every transition would do
 * harm: it gives a remote node no time to reboot, and stops services beneath a blocked member of a group.
 * Without fencing, it starts a second copy of what runs on a remote node whose connection has failed. */
#include "lib/common/config/claim.h"
#include "pengine/own/own.h"

static bool leaves_work(pe_sched *s, const pe_action *a)
{
    if (a->flags & AF_PSEUDO) {
        return false;
    }
    /* 1. A fencing also ends what the decision may not touch there, such as unmanaged resources. */
    if (a->task == TASK_STONITH) {
        return !same_text(pe_table_get(&a->meta, "stonith_action"), "on");
    }
    /* 2. A controller keeps a failure until its recovery has begun, so the clearing may come too early. */
    if (a->task == TASK_CLEAR_FAILCOUNT) {
        return a->needs_recovery && !a->rsc->is_conn;
    }
    /* 3. Only a decision gives the claim the name under which the result has come. */
    if (a->answers_claim) {
        return own_answers_under_other_name(s, a);
    }
    /* 4. The stop on the source of a live migration displaces a reload on its target. */
    if ((a->flags & AF_DANGLE) && pe_actions_of(a->rsc, TASK_RELOAD)->n > 0) {
        return true;
    }
    /* 5. Without quorum, an unfinished live migration ends with only the stop on its source. */
    if (a->task == TASK_STOP && a->rsc != nullptr && a->rsc->partial_target != nullptr &&
        !own_quorum_lets_run(s)) {
        return true;
    }
    /* 6. The history of a failed orphan is deleted only when that has stopped. */
    return a->task == TASK_STOP && a->rsc != nullptr && a->rsc->failed && a->rsc->orphan;
}

void own_ask_for_second_look(pe_sched *s)
{
    if (claims_of(s->cib) == nullptr) { /* the input is not from Quorate's DC */
        return;
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if ((a->flags & AF_IN_GRAPH) && leaves_work(s, a)) {
            xml_set(a->triggers->parent, "decide-again", "true");
        }
    }
}
