/* The tables of meta-attributes (meta_options.h). */
#include "config.h"

#include "lib/common/output/meta_options.h"

#include <glib.h>
#include <string.h>

#include "lib/common/places.h"

static const struct cluster_option primitive_options[] = {
    {.name = "priority",
     .type = "score",
     .default_value = "0",
     .short_desc = "Rank of the resource when there is no room for all",
     .long_desc = "Resources with a higher number are placed first, so those with a lower one stay stopped."},
    {.name = "critical",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "Whether the resources that this one is colocated with move for its sake",
     .long_desc = "Suppose that backup is colocated with db, and reaches its migration-threshold. With "
                  "critical=true on backup, both move. With false, db stays and backup stops. A colocation's "
                  "influence overrides this."},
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
     .long_desc = "If false, it is left as it is, but its monitors go on. It does not keep a resource that "
                  "it is ordered after from stopping."},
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
     .long_desc = "In seconds or with a unit. With 0 they stay until they are cleaned up, as does a failure "
                  "with on-fail=block."},
    {.name = "health-check",
     .since = "Quorate 0.13",
     .type = "string",
     .short_desc = "URL on the resource's own node that shows whether the service works",
     .long_desc =
         "It begins with http://, https:// or tcp://. A start ends when the check passes. Once it has "
         "passed, a check that keeps failing fails the monitor. With none, the resource inherits no "
         "check."},
    {.name = "health-check-timeout",
     .since = "Quorate 0.13",
     .type = "duration",
     .default_value = "15s",
     .short_desc = "Time for which the health check may fail before the monitor does",
     .long_desc = "One answer may take half of it. The minimum is 1s."},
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
     .default_value = REMOTE_PORT_TEXT,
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
    {.name = "clone-max",
     .type = "integer",
     .short_desc = "Number of instances of a clone",
     .long_desc = "Without it, there is one for each node, remote nodes included."},
    {.name = "clone-min",
     .type = "integer",
     .default_value = "0",
     .short_desc = "Instances that must be able to run before what is ordered after the clone starts"},
    {.name = "clone-node-max",
     .type = "integer",
     .default_value = "1",
     .short_desc = "Instances of a clone that may run on one node",
     .long_desc = "More than 1 needs globally-unique."},
    {.name = "promoted-max",
     .type = "integer",
     .default_value = "1",
     .short_desc = "Instances of a promotable clone that may be promoted at a time"},
    {.name = "promoted-node-max",
     .type = "integer",
     .default_value = "1",
     .short_desc = "Instances of a promotable clone that may be promoted on one node"},
    {.name = "master-max",
     .type = "integer",
     .flags = OPTION_DEPRECATED,
     .short_desc = "Former name of promoted-max"},
    {.name = "master-node-max",
     .type = "integer",
     .flags = OPTION_DEPRECATED,
     .short_desc = "Former name of promoted-node-max"},
    {.name = "collocated",
     .type = "boolean",
     .default_value = "true",
     .flags = OPTION_DEPRECATED,
     .short_desc = "Keep the members of a group on one node"},
    {.name = "globally-unique",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Treat the instances of a clone as different services",
     .long_desc = "Each then has its own number, and its agent must be able to tell them apart. In a CIB of "
                  "Pacemaker 3.0 the default is true if clone-node-max is above 1."},
    {.name = "interleave",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Order an instance only after the other clone's instance on its own node",
     .long_desc = "If false, it waits for all instances of that clone, and restarts with any of them. Set it "
                  "on the clone that starts second."},
    {.name = "notify",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Call the agent's notify action before and after any instance changes its role",
     .long_desc = "Agents of replicated services, such as DRBD's, need this."},
    {.name = "ordered",
     .type = "boolean",
     .short_desc = "Start the members or instances one after the other",
     .long_desc = "Without it, a group is ordered and a clone is not."},
    {.name = "promotable",
     .type = "boolean",
     .default_value = "false",
     .short_desc = "Give the instances of a clone the roles Unpromoted and Promoted",
     .long_desc = "The agent needs the actions promote and demote, and sets a promotion score on each node."},
    {.name = "container",
     .type = "string",
     .flags = OPTION_ADVANCED,
     .short_desc = "Resource inside which this one runs",
     .long_desc = "A failure then restarts that resource."},
    {.name = "provides",
     .type = "string",
     .short_desc = "With unfencing, a fence device must unfence a node before resources start there",
     .long_desc = "Devices that cut off storage, such as fence_scsi, need this."},
    {.name = "restart-type",
     .type = "string",
     .flags = OPTION_DEPRECATED,
     .short_desc = "With restart, an optional order also restarts this resource with the first one"},
};

const struct option_list other_meta_options = {
    .title = "Meta-attributes of clones and groups, and rare ones",
    .description = "A clone or group also takes those of a primitive, and passes them on to its members.",
    .options = other_options,
    .n = G_N_ELEMENTS(other_options),
};

static const struct cluster_option operation_options[] = {
    {.name = "interval",
     .type = "duration",
     .default_value = "0",
     .short_desc = "Time from the end of a monitor to the next one",
     .long_desc = "It is 0 for actions that do not recur. Two monitors of one resource need different "
                  "intervals."},
    {.name = "timeout",
     .type = "timeout",
     .default_value = "20s",
     .short_desc = "Time after which the agent is killed and the action has failed",
     .long_desc = "The timeouts in an agent's metadata are only advice: they do not apply by themselves. A "
                  "probe has the timeout of the monitor with the shortest interval."},
    {.name = "start-delay",
     .type = "timeout",
     .default_value = "0",
     .short_desc = "Pause before the action runs, or before the first run of a monitor"},
    {.name = "enabled",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "If false, a monitor is paused and its definition stays"},
    {.name = "record-pending",
     .type = "boolean",
     .default_value = "true",
     .short_desc = "Record the action in the status while it runs",
     .long_desc = "Tools then show the resource as Starting or Stopping."},
    {.name = "interval-origin",
     .type = "string",
     .short_desc = "Date and time, in ISO 8601, from which the intervals of a monitor are counted",
     .long_desc = "With 02:00 and an interval of 24h, it runs at that time every night."},
    {.name = "on-fail",
     .type = "string",
     .short_desc = "Reaction to a failure: restart, ignore, block, stop, standby, fence or demote",
     .long_desc = "restart recovers the resource. ignore takes the failure for a success. block leaves the "
                  "resource as it is, and stop keeps it stopped. standby moves all resources off the node, "
                  "and fence fences it. demote is for a promotion and for the monitor of the Promoted role. "
                  "The default is restart, but for a stop it is fence, or block if fencing is off. "
                  "After a failed stop, the resources that the blocked one needs are not stopped either."},
    {.name = "role",
     .type = "string",
     .short_desc = "Role in which a monitor runs: Started, Stopped, Unpromoted or Promoted",
     .long_desc = "Without it, the monitor runs for a started or unpromoted instance. A promoted one needs a "
                  "monitor of its own."},
};

const struct option_list operation_meta_options = {
    .title = "Attributes of operations",
    .description = "They are set on an op of a resource, or for all resources in op_defaults.",
    .options = operation_options,
    .n = G_N_ELEMENTS(operation_options),
};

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
