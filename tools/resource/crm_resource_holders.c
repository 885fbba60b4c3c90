/* crm_resource: on which resources a setting is changed, so that the change takes effect. A member's own
 * value outranks that of its group or clone. */
#include "config.h"
#include "tools/resource/crm_resource.h"

static bool has_nvpair(const struct res *r, const pe_rsc *rsc, const char *tag, const char *name,
                       enum res_pairs which)
{
    unsigned count;

    if (res_find_nvpair(r, rsc, tag, name, &count) != NULL) {
        return true;
    }
    g_autofree char *shared = which == RES_ALSO_SHARED ? res_providing_set(r, rsc, tag, name) : NULL;

    return shared != NULL;
}

/* The clone or bundle that has this resource as its content, or NULL. */
static const pe_rsc *cloned_by(const pe_rsc *rsc)
{
    if (!pe_is_clone(rsc->parent)) {
        return NULL;
    }
    return rsc->parent->parent != NULL ? rsc->parent->parent : rsc->parent;
}

/* The members, and what a clone or bundle contains; NULL after the last. One instance stands for all. */
static const pe_rsc *member_of(const pe_rsc *rsc, uint32_t i)
{
    if (rsc->variant == PE_BUNDLE) {
        return i == 0 && rsc->bundle->n > 0 ? rsc->bundle->replicas[0].child : NULL;
    }
    return i < rsc->children.n && (i == 0 || rsc->variant != PE_CLONE) ? rsc->children.v[i] : NULL;
}

void res_add_members_with(const struct res *r, const pe_rsc *rsc, const char *tag, const char *name,
                          enum res_pairs which, GPtrArray *holders)
{
    const pe_rsc *member;

    for (uint32_t i = 0; (member = member_of(rsc, i)) != NULL; i++) {
        res_add_members_with(r, member, tag, name, which, holders);
        if (has_nvpair(r, member, tag, name, which)) {
            g_ptr_array_add(holders, (gpointer)member);
        }
    }
}

/* A clone and its content count as one resource, and the setting is changed in one of the two. */
static const pe_rsc *holder_in_clone(struct res *r, const pe_rsc *rsc, const char *tag, const char *change)
{
    const char *name = r->o.argument;
    const pe_rsc *parent = cloned_by(rsc), *child = member_of(rsc, 0);
    /* A value that the named resource shares has to be overridden there, but is not its to delete. */
    enum res_pairs of_named = r->deletes ? RES_OWN : RES_ALSO_SHARED;

    /* a clone has no utilization */
    if (parent != NULL && r->o.meta && !has_nvpair(r, rsc, tag, name, of_named)) {
        out_info(r->out, "Performing %s of '%s' on '%s', the parent of '%s'", change, name, parent->id,
                 rsc == r->rsc ? r->o.resource : xml_id(rsc->xml));
        return parent;
    }
    if (parent == NULL && child != NULL && child->variant == PE_PRIMITIVE &&
        has_nvpair(r, child, tag, name, RES_OWN)) {
        out_info(r->out, "'%s' is set in the child '%s', so the %s applies to the child and not to '%s'",
                 name, xml_id(child->xml), change, rsc->id);
        return child;
    }
    return rsc;
}

GPtrArray *res_holders(struct res *r, const pe_rsc *rsc, const char *tag, const char *change)
{
    GPtrArray *holders = g_ptr_array_new();

    if (r->o.force || (!r->o.meta && !r->o.utilization)) {
        g_ptr_array_add(holders, (gpointer)rsc);
    } else if (rsc->variant == PE_CLONE || cloned_by(rsc) != NULL) {
        g_ptr_array_add(holders, (gpointer)holder_in_clone(r, rsc, tag, change));
    } else {
        res_add_members_with(r, rsc, tag, r->o.argument, RES_OWN, holders);
        g_ptr_array_add(holders, (gpointer)rsc);
    }
    return holders;
}

/* Such a member gets no value of its own: pcs and crmsh would not remove that when they undo the change. */
void res_warn_of_sharing_members(struct res *r, const pe_rsc *rsc, const char *value)
{
    const char *name = r->o.argument;
    g_autoptr(GPtrArray) members = g_ptr_array_new();

    res_add_members_with(r, rsc, "meta_attributes", name, RES_ALSO_SHARED, members);
    for (guint i = 0; i < members->len; i++) {
        const pe_rsc *member = members->pdata[i];
        const char *kept = pe_meta(member, name);

        if (!has_nvpair(r, member, "meta_attributes", name, RES_OWN) && kept != NULL &&
            g_ascii_strcasecmp(kept, value) != 0) {
            out_tool_err(r->out, "%s keeps %s=%s from its template or a shared set. Set it on %s too",
                         xml_id(member->xml), name, kept, xml_id(member->xml));
        }
    }
}
