/* Lets the diagnosis quote failed units from this node's journal, as far as the caller may read it. */
#ifndef TOOLS_RESOURCE_UNIT_LINES_H
#define TOOLS_RESOURCE_UNIT_LINES_H

#include "analysis/diagnosis/diagnosis.h"

typedef struct unit_lines unit_lines_t;

/* Only for the diagnosis of the cluster that this node is in. To be freed after the last finding was made. */
unit_lines_t *unit_lines_for(diagnosis_t *d);
void unit_lines_free(unit_lines_t *lines);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(unit_lines_t, unit_lines_free)

#endif
