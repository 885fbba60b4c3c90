/* Where a resource may be probed. */
#include "pengine/assign/assign.h"

static void order_guest(pe_sched *s, pe_rsc *guest, enum pcmk_task task, pe_rsc *r)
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

bool pe_is_discovered(const pe_rsc *r, const pe_node *n)
{
    const struct pe_entry *e = pe_entry_of(&r->allowed, n);

    if ((r->exclusive || pe_top(r)->exclusive) && (e == NULL || e->discover != DISCOVER_EXCLUSIVE)) {
        return false;
    }
    return (e != NULL ? (enum pe_discover)e->discover : n->discover) != DISCOVER_NEVER;
}

bool pe_lacks_probe(const pe_rsc *r, const pe_node *n)
{
    if (n->type == PE_REMOTE && (r->fencedev || r->is_conn || (pe_is_guest(n) && own_never_on_guest(r, n)))) {
        return false;
    }
    if ((r->container != NULL && !r->is_conn) || r->orphan || pe_known_on(r, n)) {
        return false;
    }
    return pe_is_discovered(r, n);
}

bool pe_may_probe(pe_sched *s, pe_rsc *r, pe_node *n)
{
    return pe_lacks_probe(r, n) && (!pe_is_guest(n) || pe_guest_allows_probe(s, r, n));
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
