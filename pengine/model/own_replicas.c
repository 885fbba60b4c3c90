/* Quorate's own rule for the orphan that a removed replica leaves (doc/design/own-rules.md). */
#include "pengine/model/pe.h"

/* All replicas of a bundle report under one name, so the history of a removed replica makes an orphan of that
 * name. Returns the bundle's clone for such an orphan, and NULL for any other resource. */
pe_rsc *own_former_clone(const pe_sched *s, const pe_rsc *r)
{
    if (!r->orphan || r->parent != NULL) {
        return NULL;
    }
    g_autofree char *name = g_strdup_printf("%s:0", r->id);
    pe_rsc *first = pe_rsc_by_id(s, name);

    return first != NULL && !first->unique && pe_bundled(first) ? pe_top(first) : NULL;
}

/* On that node the orphan's name means a replica that remains. */
bool own_shadows_replica(const pe_sched *s, const pe_rsc *r, const pe_node *node)
{
    const pe_rsc *clone = own_former_clone(s, r);

    return clone != NULL && pe_replica_on_node(clone->parent, node) != NULL;
}
