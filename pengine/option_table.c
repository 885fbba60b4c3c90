/* The scheduler's cluster options (cib.md §1.5). */
#include "pengine/pe.h"

/* Unlike other words, these are not taken in any case. */
static bool valid_stonith_action(const char *value)
{
    return strcmp(value, "reboot") == 0 || strcmp(value, "off") == 0 || strcmp(value, "poweroff") == 0;
}

const struct option_def pe_options[] = {
    OPTION_NO_QUORUM_POLICY,
    {"symmetric-cluster", "symmetric_cluster", "boolean", NULL, "true", NULL,
     "Allow every resource on every node unless a constraint forbids it",
     "If false, a resource runs only on the nodes that a location constraint gives it a score for."},
    {"maintenance-mode", NULL, "boolean", NULL, "false", NULL,
     "Leave all resources as they are, unmanaged and unmonitored",
     "While this is true, services can be stopped, started or upgraded by hand, and one that fails is not "
     "recovered."},
    {"start-failure-is-fatal", NULL, "boolean", NULL, "true", NULL,
     "Move a resource away after a single failed start",
     "If true, a failed start sets the fail count on that node to INFINITY, so the resource stays away "
     "until the failure is cleaned up or expires. If false, it adds 1, and migration-threshold decides."},
    {"enable-startup-probes", NULL, "boolean", NULL, "true", NULL,
     "Probe each resource on each node where its state is unknown",
     "If false, a service that already runs there goes unnoticed and may be started a second time."},
    OPTION_SHUTDOWN_LOCK,
    {"shutdown-lock-limit", NULL, "time", NULL, "0", NULL,
     "Time after which shutdown-lock lets resources start elsewhere",
     "Counted from the node's shutdown, in seconds or with a unit. With 0 they wait until the node returns."},
    {"stonith-enabled", "stonith_enabled", "boolean", NULL, "true", NULL,
     "*** Advanced Use Only *** Fence a lost node before its resources start elsewhere",
     "If false, the cluster takes a silent node for dead. Should it still be running (split brain), a "
     "service is active twice and can destroy its data."},
    {"stonith-action", "stonith_action", "select", "reboot, off, poweroff", "reboot", valid_stonith_action,
     "What fencing does to a node",
     "With reboot the node can come back by itself; with off it stays down until someone switches it on. "
     "The value poweroff is an old name for off."},
    {"stonith-timeout", NULL, "time", NULL, "60s", NULL,
     "*** Advanced Use Only *** Time that a fence device gets for one action",
     "In seconds or with a unit. A device's own pcmk_reboot_timeout, pcmk_off_timeout or pcmk_on_timeout "
     "takes precedence."},
    {"have-watchdog", NULL, "boolean", NULL, "false", NULL, "True when sbd runs on the DC",
     "The DC writes this, and overrides a value set by hand. To rely on the watchdog for fencing, see "
     "stonith-watchdog-timeout."},
    {"concurrent-fencing", NULL, "boolean", NULL, "false", NULL, "Fence several nodes at the same time",
     "If false, nodes are fenced one after another, which makes recovery from the loss of several slower."},
    {"startup-fencing", "startup_fencing", "boolean", NULL, "true", NULL,
     "*** Advanced Use Only *** Fence configured nodes that have not joined since the cluster formed",
     "If false, such a node is taken to run nothing. That is unsafe when it is only unreachable."},
    {"priority-fencing-delay", NULL, "time", NULL, "0", NULL,
     "Head start in a fencing race for the node whose resources matter most",
     "In a partition with at most half of the nodes, fencing waits this long if the lost node has the "
     "highest sum of resource priorities. In seconds or with a unit; 0 turns it off. Choose it well above "
     "the devices' pcmk_delay_max, which is added."},
    {"cluster-delay", "transition_idle_timeout", "time", NULL, "60s", NULL,
     "Allowance for the network, on top of an action's timeout",
     "The DC counts an action as lost when no result has come after its timeout plus this time. In seconds "
     "or with a unit."},
    {"batch-limit", NULL, "integer", NULL, "0", NULL, "Limit on actions in progress in the whole cluster",
     "With 0, a limit applies only while nodes report high load."},
    {"migration-limit", NULL, "integer", NULL, "-1", NULL,
     "Limit on simultaneous live migrations to or from one node", "With -1 there is none."},
    {"stop-all-resources", NULL, "boolean", NULL, "false", NULL, "Keep every managed resource stopped",
     "They start again when this is false; their target-role is not changed."},
    {"stop-orphan-resources", "stop_orphan_resources", "boolean", NULL, "true", NULL,
     "Stop a running resource once it is deleted from the CIB", "If false, it keeps running, unmanaged."},
    {"stop-orphan-actions", "stop_orphan_actions", "boolean", NULL, "true", NULL,
     "Cancel a monitor once it is deleted from the CIB", "If false, it keeps recurring."},
    {"remove-after-stop", "remove_after_stop", "boolean", NULL, "false", NULL,
     "*** Deprecated *** Erase a resource's history on a node after each stop there", "Leave this false."},
    {"pe-error-series-max", NULL, "integer", NULL, "-1", NULL, "How many pe-error files to keep",
     "Each holds the CIB of a scheduler run that reported errors; crm_simulate replays it. 0 keeps none, "
     "-1 all."},
    {"pe-warn-series-max", NULL, "integer", NULL, "5000", NULL, "How many pe-warn files to keep",
     "Each holds the CIB of a scheduler run that reported warnings; crm_simulate replays it. 0 keeps none, "
     "-1 all."},
    {"pe-input-series-max", NULL, "integer", NULL, "4000", NULL, "How many pe-input files to keep",
     "Each holds the CIB of a scheduler run that reported no problem; crm_simulate replays it. 0 keeps "
     "none, -1 all."},
    {"node-health-strategy", NULL, "select", "none, migrate-on-red, only-green, progressive, custom", "none",
     NULL, "What node attributes named #health... do to placement",
     "With none they are ignored. With migrate-on-red, resources leave a node that has a red one; with "
     "only-green, a yellow one too. With progressive and custom, each counts as node-health-red, "
     "node-health-yellow or node-health-green says, and progressive adds node-health-base."},
    {"node-health-base", NULL, "integer", NULL, "0", NULL,
     "Score that each node has before its health attributes are added",
     "It counts only with node-health-strategy=progressive."},
    {"node-health-green", NULL, "integer", NULL, "0", NULL,
     "What each green health attribute adds to its node's score",
     "It counts only with the strategies progressive and custom."},
    {"node-health-yellow", NULL, "integer", NULL, "0", NULL,
     "What each yellow health attribute adds to its node's score",
     "It counts only with the strategies progressive and custom."},
    {"node-health-red", NULL, "integer", NULL, "-INFINITY", NULL,
     "What each red health attribute adds to its node's score",
     "It counts only with the strategies progressive and custom. -INFINITY keeps resources off the node."},
    {"rehearse-node-loss", NULL, "boolean", NULL, "false", NULL,
     "Whether to find out, each time the cluster has come to rest, if all services survive the loss of any "
     "one node",
     "The answer is the attribute survives-node-loss of the node that is DC; crm_mon shows it, and alerts "
     "that select it tell of its changes."},
    {"placement-strategy", NULL, "select", "default, utilization, minimal, balanced", "default", NULL,
     "Whether node capacity counts, and which node wins when scores are equal",
     "With default, capacity is ignored and the node with the fewest resources wins. The others use only "
     "nodes with enough capacity left: utilization prefers the fewest resources, balanced the most free "
     "capacity, and minimal fills one node after another."},
};
const size_t pe_options_count = sizeof(pe_options) / sizeof(pe_options[0]);
