/* Groups: unpacking. */
#include "pengine/unpack/unpack.h"
#include "pengine/limits.h"

/* A value that is no boolean counts as true. */
static bool group_flag(pe_sched *s, const pe_rsc *r, const char *name, enum pe_once once)
{
    bool is_on = bool_parse(pe_meta(r, name)) != 0;

    if (!is_on) {
        pe_warn_once(s, once, "set_group_flag",
                     "Turning '%s' off in a group is deprecated: replace the group by constraints with "
                     "resource sets",
                     name);
    }
    return is_on;
}

bool pe_unpack_group(pe_sched *s, pe_rsc *r)
{
    r->group = pe_alloc(s, sizeof(*r->group));
    r->group->ordered = group_flag(s, r, "ordered", PE_ONCE_GROUP_ORDERED);
    r->group->colocated = group_flag(s, r, "collocated", PE_ONCE_GROUP_COLOCATED);
    xml_foreach(xml, r->xml, "primitive") {
        pe_rsc *member;

        if (r->children.n >= PE_MAX_MEMBERS) {
            pe_config_error(s, __func__, "Group %s: its members from the %uth on (%s) are ignored", r->id,
                            PE_MAX_MEMBERS + 1, xml_id(xml) != NULL ? xml_id(xml) : "without id");
            s->findings |= PE_PAST_LIMIT;
            break;
        }
        member = pe_unpack_rsc(s, xml, r, r->clone_number);
        if (member != NULL) {
            PE_PUSH(s, &r->children, member);
        }
    }
    if (r->children.n == 0) {
        pe_config_warn(s, "group_unpack", "Group %s will be ignored because it does not have any members",
                       r->id);
    }
    return true;
}
