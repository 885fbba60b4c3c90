/* Which resources the record of a node with sbd is about (left_running.h). */
#include "lib/common/config/left_running.h"
#include "pengine/unpack/unpack.h"

pe_rsc *own_named_resource(pe_sched *s, const char *id)
{
    pe_rsc *r = pe_rsc_by_id(s, id);

    if (r == nullptr) {
        r = pe_rsc_by_id(s, pe_printf(s, "%s:0", pe_base_name(s, id)));
        r = r != nullptr && !r->unique ? r : nullptr;
    }
    return r;
}

bool own_left_name_is_gone(pe_sched *s, const char *attribute)
{
    g_autofree char *id = left_running_resource(attribute);
    const pe_rsc *r = own_named_resource(s, id);

    if (r != nullptr && r->orphan && r->parent == nullptr) {
        r = pe_rsc_by_id(s, pe_printf(s, "%s:0", pe_base_name(s, id))); /* an old history may hide a clone */
        r = r != nullptr && !r->unique ? r : nullptr;
    }
    return r == nullptr || r->orphan || r->variant != PE_PRIMITIVE;
}

/* The ids of a bundle's containers and addresses begin with that of the bundle. */
static bool was_part_of_bundle(pe_sched *s, const char *configured, const char *former)
{
    for (const char *dash = strchr(former, '-'); dash != nullptr; dash = strchr(dash + 1, '-')) {
        if (left_running_lists(configured,
                               pe_printf(s, "%.*s=" LEFT_RUNNING_BUNDLE, (int)(dash - former), former))) {
            return true;
        }
    }
    return false;
}

/* The list has no type for a resource that was deleted before the node left, so that may have had any. */
static bool may_have_had_type(pe_sched *s, const char *configured, const char *former, const char *type)
{
    const char *rest = left_running_after(configured, former);

    if (rest != nullptr && *rest == '=') {
        return left_running_lists(configured, pe_printf(s, "%s=%s", former, type));
    }
    return same_text(type, LEFT_RUNNING_BUNDLE) || !was_part_of_bundle(s, configured, former);
}

/* Each instance of a unique clone is a service of its own. */
static bool is_other_instance(const pe_rsc *r, const char *former)
{
    const char *number = strrchr(r->id, ':'), *former_number = strrchr(former, ':');

    return r->unique && number != nullptr && former_number != nullptr && !same_text(number, former_number);
}

/* 1. old is left running on beta, and the administrator then renames it to new.
 * 2. Nothing links the two names, and the parameters may have changed too. beta's fencing erases its history.
 * 3. But the record lists what was configured when beta left. Only a resource that has come since, and has an
 *    agent of the same type, can be old. Without that list, no resource is known to have come since.
 * A clone that becomes unique or anonymous keeps its id, and changes the names of its instances.
 * Scenario: a_renamed_resource_waits_for_the_node_where_it_was_left, and those after it. */
bool own_may_be_renamed(pe_sched *s, const pe_rsc *r, const pe_node *machine, const char *attribute)
{
    g_autofree char *name = left_running_resource(attribute);

    if (r->orphan || r->fencedev || r->is_conn || is_other_instance(r, name)) {
        return false;
    }
    bool is_implied = pe_bundled(r) && !pe_is_inner_clone(pe_top(r));
    const char *id = is_implied ? pe_outer(r)->id : pe_config_id(s, r), *former = pe_base_name(s, name);
    const char *configured = pe_attr(machine, LEFT_RUNNING_CONFIGURED);

    if (same_text(former, id)) {
        return true;
    }
    return configured != nullptr && !left_running_lists(configured, id) &&
           may_have_had_type(s, configured, former, is_implied ? LEFT_RUNNING_BUNDLE : text_or(r->type, ""));
}

bool own_was_left_on(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    g_autofree char *name = left_running_name(r->id, nullptr);

    if (pe_table_get(&n->attrs, name) != nullptr) {
        return true;
    }
    for (uint32_t i = 0; i < n->attrs.n; i++) {
        const char *attribute = n->attrs.pairs[i].name;

        if (left_running_is(attribute) && left_running_guest(attribute) == nullptr &&
            own_left_name_is_gone(s, attribute) && own_may_be_renamed(s, r, n, attribute)) {
            return true;
        }
    }
    return false;
}
