/* A resource that the administrator renames, groups, ungroups, clones and unclones while it runs. */
#ifndef TESTS_SIM_CLUSTER_SHAPES_H
#define TESTS_SIM_CLUSTER_SHAPES_H

#include "tests/sim/cluster/cluster.h"

#define SHAPE_PREFIX "app" /* of all its names */

enum cloning { NOT_CLONED, ANONYMOUS, UNIQUE, CLONINGS };

struct shape {
    bool renamed; /* "app-new" rather than "app" */
    bool grouped;
    enum cloning cloning;
};

void plan_pick_shapes(struct world *c); /* for some seeds */
void shape_add(xmlNode *resources, struct shape shape);
void admin_reshape(struct host *h, struct shape shape);
void shapes_start_changes(struct world *c);
/* Whether the service is one of that resource, and the cluster no longer monitors it. A refresh makes the
 * cluster forget what runs under a name that is not configured any more. */
bool shape_is_forgotten(const struct host *h, const char *service);
const char *shapes_at_rest(struct world *c); /* NULL, or what is wrong */

#endif
