/* A bundle is one thing to its user. The scheduler makes a container, an address and a connection for each
 * replica, and ties them together. A finding leaves those ties out, and names a part only for its own
 * fault. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"

bool is_bundle_plumbing(const pe_rsc *r)
{
    return r != NULL && r->variant == PE_PRIMITIVE && r->parent != NULL && r->parent->variant == PE_BUNDLE;
}

bool is_step_within_bundle(const struct clause *c)
{
    if (c->why == WHY_CONNECTION) {
        return pe_is_bundle_node(c->node);
    }
    return c->step && pe_bundle_of(c->rsc) != NULL && pe_bundle_of(c->rsc) == pe_bundle_of(c->leads_to);
}

/* What a bundle depends on holds back each of its parts. */
static bool is_dependency(enum pe_why why)
{
    return why == WHY_PRIMARY || why == WHY_ORDER ||
           g_str_has_prefix(text_or(cause_row(why)->code, ""), "ticket");
}

/* The scheduler places a replica by placing its container and its address. */
static bool is_of_placing(enum pe_why why)
{
    switch (why) {
    case WHY_DEPENDENT:
    case WHY_ON_LOST_NODE:
    case WHY_LOCATION:
    case WHY_RULE:
    case WHY_ATTRIBUTE_MISSING:
    case WHY_LEFTOVER_BAN:
    case WHY_DRBD_FENCE:
    case WHY_OPT_IN:
    case WHY_EXCLUSIVE:
    case WHY_CAPACITY:
    case WHY_CAPACITY_USED:
    case WHY_CAPACITY_UNSET:
    case WHY_ENOUGH:
    case WHY_ENOUGH_THERE:
    case WHY_NOT_ON_REMOTE:
    case WHY_NOT_NESTED: return true;
    default: return false;
    }
}

struct clause as_of_bundle(struct clause c)
{
    if (pe_bundle_of(c.rsc) != NULL &&
        (is_dependency(c.why) || (is_bundle_plumbing(c.rsc) && is_of_placing(c.why)))) {
        c.rsc = pe_bundle_of(c.rsc);
    }
    return c;
}

void why_replicas_are_fenced(struct inquiry *q, const pe_rsc *r)
{
    for (uint32_t i = 0; r->variant == PE_BUNDLE && i < r->bundle->n; i++) {
        const struct pe_replica *replica = &r->bundle->replicas[i];

        if (replica->node != NULL && replica->container->failed) {
            why_ticket_fences(q, replica->node);
        }
    }
}

const char *idle_replicas_text(pe_sched *s, const pe_rsc *r)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    bool may_run = false;

    for (uint32_t i = 0; r->variant == PE_BUNDLE && i < r->bundle->n; i++) {
        const struct pe_replica *replica = &r->bundle->replicas[i];

        if (!serves(instance_of(r, i))) {
            may_run = may_run || instance_of(r, i)->running.n > 0;
            g_ptr_array_add(names,
                            (char *)(replica->remote != NULL ? replica->remote : replica->container)->id);
        }
    }
    if (names->len == 0) {
        return NULL;
    }
    const char *replicas = pe_printf(s, "replica%s %s", names->len > 1 ? "s" : "", list_text(s, names));

    return pe_printf(s, " %s %s in the %s.", r->bundle->child != NULL ? name_of(s, first_leaf(r)) : r->id,
                     may_run ? "is not known to work" : "does not run", replicas);
}
