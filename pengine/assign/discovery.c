/* Where a resource may be probed (decisions §10.2). The choice of instances to promote depends on it. */
#include "pengine/assign/assign.h"

/* A virtual machine that is a node runs on no other such node; a bundle's container may. */
static bool never_on_guests(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->fillers.n; i++) {
        if (r->fillers.v[i]->is_conn && !r->fillers.v[i]->nested_ok) {
            return true;
        }
    }
    return false;
}

static void order_guest(pe_sched *s, pe_rsc *guest, enum pe_task task, pe_rsc *r)
{
    pe_order(s, guest, task, pe_top(r), TASK_START, LF_SEQ);
}

/* A guest node can be probed only while its guest stays up. It does when it moves live: it is asked before
 * that, or, when nobody is connected to it, after that. */
bool pe_guest_allows_probe(pe_sched *s, pe_rsc *r, const pe_node *n)
{
    pe_rsc *guest = n->conn->container;

    if (guest->role == ROLE_STOPPED) {
        if (guest->assigned != NULL && !pe_known_on(guest, guest->assigned)) {
            order_guest(s, guest, TASK_MONITOR, r);
        }
        return false;
    }
    if (n->reset_needed || n->unclean || guest->failed || guest->next == ROLE_STOPPED ||
        (guest->assigned != NULL && !pe_runs_on(guest, guest->assigned) && !pe_moves_live(guest))) {
        order_guest(s, guest, TASK_STOP, r);
        return false;
    }
    return true;
}

bool pe_wants_probe(const pe_rsc *r, const pe_node *n)
{
    const struct pe_entry *e = pe_entry_of(&r->allowed, n);
    bool guest = pe_is_guest(n);

    if (n->type == PE_REMOTE && (r->fencedev || r->is_conn || (guest && never_on_guests(r)))) {
        return false;
    }
    if ((r->container != NULL && !r->is_conn) || r->orphan || pe_known_on(r, n)) {
        return false;
    }
    if ((r->exclusive || pe_top(r)->exclusive) && (e == NULL || e->discover != DISCOVER_EXCLUSIVE)) {
        return false;
    }
    return (e != NULL ? (enum pe_discover)e->discover : n->discover) != DISCOVER_NEVER;
}

bool pe_may_probe(pe_sched *s, pe_rsc *r, pe_node *n)
{
    return pe_wants_probe(r, n) && (!pe_is_guest(n) || pe_guest_allows_probe(s, r, n));
}

bool pe_known_anywhere(const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (pe_known_anywhere(r->children.v[i], n)) {
            return true;
        }
    }
    return r->children.n == 0 && pe_known_on(r, n);
}

bool pe_may_be_on_pending_node(pe_sched *s, pe_rsc *clone)
{
    pe_rsc *leaf = clone;

    while (leaf->children.n > 0) {
        leaf = leaf->children.v[0];
    }
    for (uint32_t i = 0; s->startup_probes && i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (n->pending && n->never_met && !n->unclean && !pe_known_anywhere(clone, n) &&
            pe_may_probe(s, leaf, n)) {
            return true;
        }
    }
    return false;
}
