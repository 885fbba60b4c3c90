/* The walk over the primitives within a resource. */
#include "pengine/primitives.h"

void pe_add_primitives(const pe_rsc *r, GPtrArray *primitives)
{
    if (r == nullptr) {
        return;
    }
    if (r->variant == PE_PRIMITIVE) {
        g_ptr_array_add(primitives, (gpointer)r);
    } else if (r->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < r->bundle->n; i++) {
            const struct pe_replica *replica = &r->bundle->replicas[i];

            pe_add_primitives(replica->ip, primitives);
            pe_add_primitives(replica->container, primitives);
            pe_add_primitives(replica->remote, primitives);
            pe_add_primitives(replica->child, primitives);
        }
    } else {
        for (uint32_t i = 0; i < r->children.n; i++) {
            pe_add_primitives(r->children.v[i], primitives);
        }
    }
}

GPtrArray *pe_all_primitives(const pe_sched *s)
{
    GPtrArray *primitives = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        pe_add_primitives(s->resources.v[i], primitives);
    }
    return primitives;
}
