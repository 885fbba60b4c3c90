/* Is the cluster at rest? Most rounds of a play only find out that it is. Where each resource stays as
 * it is, and nothing makes others wait for it, the plan has no moves and need not be made. */
#include "analysis/play/parts.h"

#include "pengine/model/pe.h"

static bool nothing_required(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        if (!(s->actions.v[i]->flags & AF_OPTIONAL)) {
            return false;
        }
    }
    return true;
}

static bool nodes_stay(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (n->type != PE_MEMBER || n->unclean || n->pending || (n->online && n->shutdown)) {
            return false;
        }
    }
    return true;
}

static bool primitive_stays(const pe_rsc *r)
{
    bool undisturbed = r->managed && !r->orphan && !r->blocked && !r->failed && !r->stop_wanted &&
                       !r->reload && !r->req_unfencing && r->pending_task == NULL &&
                       r->partial_target == NULL && r->dangling.n == 0;
    enum pcmk_role next = r->next != ROLE_UNKNOWN ? r->next
                          : r->assigned != NULL   ? ROLE_STARTED
                                                  : ROLE_STOPPED;

    return undisturbed && r->role == next && r->running.n <= 1 &&
           r->assigned == (r->running.n == 1 ? r->running.v[0] : NULL);
}

/* Primitives of r that run: all of them or, of an instance, none. False: r does not stay as it is. */
static bool stays(const pe_rsc *r, uint32_t *active)
{
    uint32_t before = *active, complete = 0;

    if (r->variant == PE_PRIMITIVE) {
        *active += r->running.n;
        return primitive_stays(r);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        uint32_t own = *active;

        if (!stays(r->children.v[i], active)) {
            return false;
        }
        complete += *active > own;
    }
    return r->variant == PE_CLONE ||
           (r->variant == PE_GROUP && (complete == r->children.n || *active == before));
}

/* What is stopped may keep others from running: only instances of a clone may be, that has others. */
bool rest_is_certain(const pe_sched *s)
{
    if (!s->quorum || !nodes_stay(s) || !nothing_required(s)) {
        return false;
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        uint32_t active = 0;

        if (!stays(s->resources.v[i], &active) || active == 0) {
            return false;
        }
    }
    return true;
}
