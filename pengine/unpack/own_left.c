/* Which resources the record of a node with sbd is about (left_running.h). */
#include "lib/common/config/left_running.h"
#include "pengine/unpack/unpack.h"

pe_rsc *own_named_resource(pe_sched *s, const char *id)
{
    pe_rsc *r = pe_rsc_by_id(s, id);

    if (r == NULL) {
        r = pe_rsc_by_id(s, pe_printf(s, "%s:0", pe_base_name(s, id)));
        r = r != NULL && !r->unique ? r : NULL;
    }
    return r;
}

bool own_left_name_is_gone(pe_sched *s, const char *attribute)
{
    g_autofree char *id = left_running_resource(attribute);
    const pe_rsc *r = own_named_resource(s, id);

    if (r != NULL && r->orphan && r->parent == NULL) {
        r = pe_rsc_by_id(s, pe_printf(s, "%s:0", pe_base_name(s, id))); /* an old history may hide a clone */
        r = r != NULL && !r->unique ? r : NULL;
    }
    return r == NULL || r->orphan || r->variant != PE_PRIMITIVE;
}

/* 1. old is left running on beta, and the administrator then renames it to new.
 * 2. Nothing links the two names, and the parameters may have changed too. beta's fencing erases its history.
 * 3. But the record lists what was configured when beta left. Only a resource that has come since can be old.
 * A clone that becomes unique or anonymous keeps its id, and changes the names of its instances.
 * Scenario: a_renamed_resource_waits_for_the_node_where_it_was_left. */
bool own_may_be_renamed(pe_sched *s, const pe_rsc *r, const pe_node *machine, const char *attribute)
{
    if (r->orphan || r->fencedev || r->is_conn) {
        return false;
    }
    g_autofree char *former = left_running_resource(attribute);
    const char *id = pe_bundled(r) && !pe_is_inner_clone(pe_top(r)) ? pe_outer(r)->id : pe_config_id(s, r);

    return same_text(pe_base_name(s, former), id) ||
           !left_running_lists(pe_attr(machine, LEFT_RUNNING_CONFIGURED), id);
}

bool own_was_left_on(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    g_autofree char *name = left_running_name(r->id, NULL);

    if (pe_table_get(&n->attrs, name) != NULL) {
        return true;
    }
    for (uint32_t i = 0; i < n->attrs.n; i++) {
        const char *attribute = n->attrs.pairs[i].name;

        if (left_running_is(attribute) && left_running_guest(attribute) == NULL &&
            own_left_name_is_gone(s, attribute) && own_may_be_renamed(s, r, n, attribute)) {
            return true;
        }
    }
    return false;
}
