/* The tables of meta-attributes (meta_options.h). */
#include "config.h"

#include "pacemaker/common/output/meta_options.h"

#include <glib.h>
#include <string.h>

static const struct cluster_option primitive_options[] = {
    {.name = "priority",
     .type = "score",
     .default_value = "0",
     .short_desc = "Rank of the resource when there is no room for all",
     .long_desc = "Resources with a higher number are placed first, so those with a lower one stay stopped."},
    {.name = "critical",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "Let the resource pull along what it is colocated with",
     .long_desc = "This is the influence of its colocations that name none. If false, the resource stops "
                  "rather than make an active one move."},
    {.name = "target-role",
     .type = "select",
     .values = "Stopped, Started, Unpromoted, Promoted",
     .default_value = "Started",
     .short_desc = "How far the cluster may bring the resource",
     .long_desc = "Stopped keeps it down. Unpromoted lets it run but never be promoted. Started and Promoted "
                  "set no limit."},
    {.name = "is-managed",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "Let the cluster start, stop and recover the resource",
     .long_desc = "If false, it is left as it is, but its monitors go on."},
    {.name = "maintenance",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Leave the resource unmanaged and unmonitored",
     .long_desc = "While this is true, the service can be stopped or started by hand."},
    {.name = "resource-stickiness",
     .type = "score",
     .short_desc = "How strongly the resource prefers the node where it runs",
     .long_desc = "It is weighed against the scores of constraints. Without it, a clone instance has 1 and "
                  "anything else 0."},
    {.name = "requires",
     .type = "select",
     .values = "nothing, quorum, fencing, unfencing",
     .short_desc = "What must hold before the resource starts",
     .long_desc = "With quorum, the partition needs quorum. With fencing, lost nodes must have been fenced "
                  "too. With unfencing, its own node must also have been unfenced. Without it, a fence "
                  "device needs quorum, and other resources as much as the cluster's fencing provides."},
    {.name = "migration-threshold",
     .type = "score",
     .default_value = "INFINITY",
     .short_desc = "Fail count at which the resource leaves a node",
     .long_desc = "It stays away until the failures are cleaned up or expire. 0 turns this off."},
    {.name = "failure-timeout",
     .type = "duration",
     .default_value = "0",
     .short_desc = "Time without a new failure after which the old ones are forgotten",
     .long_desc = "In seconds or with a unit. With 0 they stay until they are cleaned up."},
    {.name = "multiple-active",
     .type = "select",
     .values = "block, stop_only, stop_start, stop_unexpected",
     .default_value = "stop_start",
     .short_desc = "Reaction to finding the resource active on several nodes",
     .long_desc = "With block, it is left alone. With stop_only, every copy is stopped, and with stop_start "
                  "one is then started again. With stop_unexpected, the copy on the chosen node keeps "
                  "running and the others are stopped."},
    {.name = "allow-migrate",
     .type = "boolean",
     .short_desc = "Move the resource by live migration instead of a stop and a start",
     .long_desc = "Its agent needs the actions migrate_to and migrate_from. Without it, only connections to "
                  "remote nodes migrate."},
    {.name = "allow-unhealthy-nodes",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Exempt the resource from node-health-strategy",
     .long_desc = "This is meant for the agents that measure health: they must stay to report a recovery."},
    {.name = "container-attribute-target",
     .type = "string",
     .short_desc = "Whose node attributes count for a resource in a bundle",
     .long_desc = "With host, they are those of the node that runs the container; otherwise the container "
                  "has its own."},
    {.name = "remote-node",
     .type = "string",
     .short_desc = "Make the resource a guest node of this name",
     .long_desc = "The resource, such as a virtual machine, must run pacemaker-remoted. No other node or "
                  "resource may have the name."},
    {.name = "remote-addr",
     .type = "string",
     .short_desc = "Address or host name at which the guest node is reached",
     .long_desc = "Without it, the name in remote-node is resolved."},
    {.name = "remote-port",
     .type = "port",
     .default_value = "3121",
     .short_desc = "TCP port of pacemaker-remoted in the guest node"},
    {.name = "remote-connect-timeout",
     .type = "timeout",
     .default_value = "60s",
     .short_desc = "Time that the guest node gets to accept the connection",
     .long_desc = "In seconds or with a unit. It must cover the boot of the guest."},
    {.name = "remote-allow-migrate",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "Let the connection to the guest node survive a live migration"},
};

const struct option_list primitive_meta_options = {
    .name = "primitive-meta",
    .title = "Meta-attributes of a primitive",
    .description = "They tell the cluster how to treat the resource, whatever its agent is.",
    .options = primitive_options,
    .n = G_N_ELEMENTS(primitive_options),
};

static const struct cluster_option other_options[] = {
    {.name = "clone-max", .type = "integer"},
    {.name = "clone-min", .type = "integer"},
    {.name = "clone-node-max", .type = "integer"},
    {.name = "promoted-max", .type = "integer"},
    {.name = "promoted-node-max", .type = "integer"},
    {.name = "master-max", .type = "integer"},
    {.name = "master-node-max", .type = "integer"},
    {.name = "collocated", .type = "boolean"},
    {.name = "globally-unique", .type = "boolean"},
    {.name = "interleave", .type = "boolean"},
    {.name = "notify", .type = "boolean"},
    {.name = "ordered", .type = "boolean"},
    {.name = "promotable", .type = "boolean"},
    {.name = "container", .type = "string"},
    {.name = "provides", .type = "string"},
    {.name = "restart-type", .type = "string"},
};

const struct option_list other_meta_options = {.options = other_options, .n = G_N_ELEMENTS(other_options)};

static const struct cluster_option operation_options[] = {
    {.name = "interval", .type = "duration"},      {.name = "timeout", .type = "timeout"},
    {.name = "start-delay", .type = "timeout"},    {.name = "enabled", .type = "boolean"},
    {.name = "record-pending", .type = "boolean"}, {.name = "interval-origin", .type = "string"},
    {.name = "on-fail", .type = "string"},         {.name = "role", .type = "string"},
};

const struct option_list operation_meta_options = {.options = operation_options,
                                                   .n = G_N_ELEMENTS(operation_options)};

static const struct cluster_option *find(const struct option_list *list, const char *name)
{
    for (size_t i = 0; i < list->n; i++) {
        if (strcmp(list->options[i].name, name) == 0) {
            return &list->options[i];
        }
    }
    return NULL;
}

const struct cluster_option *meta_option_find(const char *name)
{
    const struct cluster_option *option = find(&primitive_meta_options, name);

    return option != NULL ? option : find(&other_meta_options, name);
}
