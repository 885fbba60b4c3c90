/* The primitives within a resource. */
#ifndef PE_PRIMITIVES_H
#define PE_PRIMITIVES_H

#include <glib.h>

#include "pengine/pengine.h"

/* Adds r itself, or its members and instances, or all parts of a bundle's replicas. r may be NULL. */
void pe_add_primitives(const pe_rsc *r, GPtrArray *primitives);
/* Those of all resources, orphans included. To g_ptr_array_unref(). */
GPtrArray *pe_all_primitives(const pe_sched *s);

#endif
