/* The meta-attributes of resources and of operations. Pure. */
#ifndef PCMK_META_OPTIONS_H
#define PCMK_META_OPTIONS_H

#include "lib/common/output/option_list.h"

extern const struct option_list primitive_meta_options;
/* --list-options leaves these two out, as upstream does. */
extern const struct option_list other_meta_options; /* of clones and groups, and rare or old ones */
extern const struct option_list operation_meta_options;

/* A meta-attribute of any kind of resource; NULL when there is none. */
const struct cluster_option *meta_option_find(const char *name);

#endif
