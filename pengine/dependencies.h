/* The orders and colocations between two resources that the scheduler has made of the constraints. */
#ifndef PE_DEPENDENCIES_H
#define PE_DEPENDENCIES_H

#include "pengine/pengine.h"

/* The caller's <dependencies>, after pe_unpack_constraints(). In each child, `then` depends on `first`, and
 * id is that of the constraint or of its set:
 *
 *   <order id first then kind first-action then-action>   mandatory, asymmetric, optional or serialize
 *   <colocation id first then kind apart first-role then-role attribute>   mandatory or optional
 *   <omitted id>   it says more than its pairs do, such as "after any of these"
 *
 * The opposite direction of a symmetrical order is implied. */
xmlNode *pe_dependencies(const pe_sched *s);

#endif
