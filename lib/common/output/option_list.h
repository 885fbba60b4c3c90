/* --list-options: the description of a set of options, for people and for pcs and crmsh (agents-and-tools.md
 * B3). */
#ifndef PCMK_OPTION_LIST_H
#define PCMK_OPTION_LIST_H

#include "lib/common/config/cluster_options.h"
#include "lib/common/output/output.h"

struct option_list {
    const char *name; /* of the resource-agent element */
    const char *title, *description;
    const struct cluster_option *options;
    size_t n;
};

struct option_list cluster_option_list(void);

/* Text leaves out advanced and deprecated options unless all is set; XML always has them. */
void option_list_print(output_t *out, const struct option_list *list, bool all);

/* Every cluster option, under each name that Pacemaker 3.0 knows. */
void option_list_cluster(output_t *out, bool all);

#endif
