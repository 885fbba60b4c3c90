/* Quorate's own rules for where a resource may start, be promoted and be probed (doc/design/own-rules.md). */
#include "pengine/assign/assign.h"

/* The part that has quorum may not know that such a node is up: it fences only those that it has seen since,
 * and starts what ran on them. So nothing new starts there, nor on a remote node, which it takes over
 * unfenced. What runs on a remote node stays there, for each part may take it for its own. */
void own_freeze_out(pe_sched *s, pe_rsc *r)
{
    bool stays = false;

    for (uint32_t i = 0; i < r->running.n; i++) {
        stays = stays || (r->running.v[i]->never_quorate && pe_is_remote(r->running.v[i]));
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if ((stays || s->nodes.v[i]->never_quorate) && !pe_runs_on(r, s->nodes.v[i])) {
            pe_ban(s, r, s->nodes.v[i], WHY_FREEZE);
        }
    }
}

/* Nobody can demote it, or one of its members: it is unmanaged, its node's controller is away, or its node is
 * a guest that cannot be fenced (a_promoted_instance_keeps_its_place_in_a_guest_that_cannot_be_fenced). */
bool own_stays_promoted(pe_sched *s, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (own_stays_promoted(s, r->children.v[i])) {
            return true;
        }
    }
    pe_node *n = r->children.n == 0 ? pe_where_is(r, WHERE_CURRENT) : NULL;

    if (n == NULL || r->role != ROLE_PROMOTED) {
        return false;
    }
    if (!pe_waits_for_fencing(s, r)) {
        return !r->managed && pe_clean(n) && !n->pending;
    }
    if (pe_is_guest(n) && !pe_can_fence(s, n)) {
        return true;
    }
    return !n->unclean && (!r->managed || n->pending) && !pe_is_switched_off(s, n);
}

/* What holds a node is not probed on guest nodes, except a bundle's container where the bundle may run. */
bool own_never_on_guest(const pe_rsc *r, const pe_node *guest)
{
    for (uint32_t i = 0; i < r->fillers.n; i++) {
        if (r->fillers.v[i]->is_conn) {
            const struct pe_entry *e = pe_bundled(r) ? pe_entry_of(&r->parent->allowed, guest) : NULL;

            return e == NULL || e->score < 0;
        }
    }
    return false;
}
