/* What the commands that are offered as remedies do to a CIB. Only their forms are known, not all options of
 * the tools; tests/unit/pengine/test_remedies.py compares the outcome with that of the tools. Pure. */
#ifndef PE_DIAGNOSIS_TYPED_H
#define PE_DIAGNOSIS_TYPED_H

#include "pengine/pengine.h"

/* False: it only shows something, or is another manager's. */
bool changes_cluster(const char *command);
/* Changes the CIB, a copy of the model's. Several commands may be joined by "&&". */
void as_if_typed(xmlNode *cib, const pe_sched *model, const char *command);

#endif
