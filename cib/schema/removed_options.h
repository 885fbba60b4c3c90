/* Cluster options that schema 3.0 no longer allows (cib.md §1.13). Pure. */
#ifndef CIB_REMOVED_OPTIONS_H
#define CIB_REMOVED_OPTIONS_H

#include <stdbool.h>

struct removed_option {
    const char *successor; /* NULL: nothing has taken its place */
    const char *section;   /* "rsc_defaults" or "op_defaults"; NULL: the successor is a cluster option */
};

bool removed_option_find(const char *name, struct removed_option *found);

#endif
