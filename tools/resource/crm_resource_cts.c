/* crm_resource --list-cts: resources and colocations as Pacemaker's cluster test suite reads
 * them. */
#include "config.h"

#include "lib/common/text.h"
#include "tools/resource/crm_resource.h"

#define ABSENT "NA"

/* The state of a resource in the bits that Pacemaker 2.1.5 prints. */
static unsigned long long flags_of(const pe_rsc *rsc)
{
    const struct {
        bool set;
        unsigned long long bits;
    } flags[] = {
        {rsc->orphan, 0x1},
        {rsc->managed, 0x2},
        {rsc->blocked, 0x4},
        {rsc->filler_orphan, 0x8},
        {rsc->notify, 0x10},
        {rsc->unique, 0x20},
        {rsc->fencedev, 0x40},
        {rsc->promotable, 0x80},
        {true, 0x40100}, /* runnable and not assigned: nothing has been scheduled */
        {rsc->stop_wanted, 0x201000},
        {rsc->nested_ok, 0x4000},
        {rsc->critical, 0x8000},
        {rsc->failed, 0x10000},
        {rsc->start_pending, 0x80000},
        {rsc->migratable, 0x800000},
        {rsc->fail_ignored, 0x1000000},
        {rsc->maint, 0x4000000},
        {rsc->is_container, 0x8000000},
        {rsc->req_quorum, 0x10000000},
        {rsc->req_fencing, 0x20000000},
        {rsc->req_unfencing, 0x40000000},
    };
    unsigned long long bits = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(flags); i++) {
        bits |= flags[i].set ? flags[i].bits : 0;
    }
    return bits;
}

static void print_resources(struct res *r, const struct pe_rsc_vec *list)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const pe_rsc *rsc = list->v[i];
        unsigned long long flags = flags_of(rsc);

        out_info(r->out, "Resource: %s %s %s %s %s %s %s %s %d %llu 0x%016llx", (const char *)rsc->xml->name,
                 rsc->id, text_or(rsc->hname, rsc->id), rsc->parent != NULL ? rsc->parent->id : ABSENT,
                 text_or(rsc->provider, ABSENT), text_or(rsc->class, "(null)"), text_or(rsc->type, "(null)"),
                 rsc->running.n > 0 ? rsc->running.v[0]->name : ABSENT, !rsc->fencedev, flags, flags);
        print_resources(r, &rsc->children);
    }
}

static const char *attribute(const xmlNode *element, const char *name)
{
    return text_or(xml_get(element, name), ABSENT);
}

crm_exit_t res_cmd_list_cts(struct res *r)
{
    print_resources(r, &r->s->resources);
    xml_foreach(c, xml_first(xml_first(r->doc, "configuration"), "constraints"), "rsc_colocation") {
        out_info(r->out, "Constraint rsc_colocation %s %s %s %s %s %s", attribute(c, "id"),
                 attribute(c, "rsc"), attribute(c, "with-rsc"), attribute(c, "score"),
                 attribute(c, "rsc-role"), attribute(c, "with-rsc-role"));
    }
    return CRM_EX_OK;
}
