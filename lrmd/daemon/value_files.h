/* The files in which the remembered values of resources outlast an executor (executor.md §5.1). */
#ifndef LRMD_VALUE_FILES_H
#define LRMD_VALUE_FILES_H

#include "lrmd/core/lrmd_core.h"

void value_files_load(lrmd_core_t *core);
void value_files_save(void *unused, const char *rsc_id, const xmlNode *record); /* a value_store_save_fn */

#endif
