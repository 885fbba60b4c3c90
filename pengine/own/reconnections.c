/* Probes that the restart of their node's connection waits for. */
#include "pengine/own/own.h"

/* 1. A new resource is ordered before a connection, or before the machine of a guest node.
 * 2. Its start restarts the connection, whose start so waits for the resource's probes.
 * 3. Its probe on that very node would also wait for the connection's start. It uses the present connection.
 * Scenario: a_new_resource_before_a_connection_is_probed_through_the_present_one. */
static void probe_before_reconnection(pe_sched *s, pe_node *n, pe_action *stop)
{
    g_autoptr(GHashTable) awaited = g_hash_table_new(NULL, NULL);
    pe_action *start = pe_find_first(n->conn, TASK_START, NULL);

    own_add_with_inputs(s, awaited, start);
    for (uint32_t i = 0; start != NULL && i < start->after.n; i++) {
        pe_action *a = start->after.v[i].action;

        if (a->node != n || !is_probe(a->task, a->interval) || !g_hash_table_contains(awaited, a)) {
            continue;
        }
        for (uint32_t k = 0; k < a->before.n; k++) {
            if (a->before.v[k].action == start) {
                a->before.v[k].flags = LF_NONE;
            }
        }
        a->precedes_reconnection = true;
        pe_link(s, a, stop, LF_SEQ);
        pe_link(s, a, pe_find_first(n->conn, TASK_MIGRATE_TO, NULL), LF_SEQ);
    }
}

void own_probe_before_reconnections(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];
        bool is_usable =
            n->conn != NULL && (pe_is_guest(n) ? own_guest_is_connected(n) : own_connection_works(n->conn));
        pe_action *stop = is_usable ? pe_find_first(n->conn, TASK_STOP, NULL) : NULL;

        if (stop != NULL && pe_eligible(s, stop)) {
            probe_before_reconnection(s, n, stop);
        }
    }
}
