/* Pacemaker was stopped on a node in maintenance, and db goes on running there.
 *
 * Nothing can run on that node, so upstream stops whatever is ordered after db. Quorate lets it run, but
 * starts nothing that upstream would not start: the machine may have been switched off since. The orders are
 * therefore followed twice:
 * 1. db counts as available, since check_runnable() spares its start. This finds the other stops.
 * 2. db counts as unavailable. This blocks the starts and promotions, and no longer stops what runs.
 * Scenarios: *_left_in_maintenance_* in order.txt. */
#include "pengine/own/own.h"

void own_block_behind_absent_nodes(pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if ((a->flags & AF_RUNNABLE) && own_is_done_on_absent_node(s, a)) {
            s->priv->blocks_only_starts = true;
            pe_block_action(s, a);
        }
    }
    if (s->priv->blocks_only_starts) {
        pe_propagate_all(s);
    }
}
