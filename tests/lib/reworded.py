"""Messages that Quorate has in its own words [own-texts], for the tests that compare output with upstream's.

usage: python3 -m lib.reworded <OUTPUT

in_own_words() puts Quorate's text, with the same values, in the place of upstream's. So a comparison still
checks when the message is printed, every word of it, and the names and numbers in it."""
import re
import sys

# The outline of upstream's message: Quorate's text. In an outline, [N] stands for N words, {} for a value
# and {...} for a value of several words.
TEXTS = {
    "Cannot upgrade configuration [2] {}) [3] {} [9] {} to {}":
        "The configuration names the schema {0}, but is valid by none from {2} to {3}, so it cannot be "
        "upgraded to {1} or later",
    "Schema validation of [9] misconfigurations)":
        "Schema validation of configuration is disabled, so mistakes can go unnoticed (set validate-with to"
        " the name of a schema)",
    "Resource functionality and [12] this)":
        "Without fencing, an unclean node may still run resources and damage their data: set up a fence "
        "device, and set stonith-enabled to true",
    "Unclean nodes will [12] ignore": "Fencing of the unclean nodes waits for quorum (see no-quorum-policy)",
    "Operation {} is [2] {} [12] resource)":
        "Operation {0} is duplicate of {1}: remove one of them, or give them different intervals",
    "due to reaching [7] again)|":
        "due to reaching migration threshold, until its failures there expire or are cleaned up |",
    "Not fencing guest node {} [3] {...}): [3] {} is unmanaged":
        "Not fencing guest node {0} although {1}: that would stop {2}, which is unmanaged",
    "Resetting 'on-fail' for {} [6] '{}' [4] stop":
        "The stop of {0} cannot have on-fail={1}, which needs a stop that works: using the default",
    "Resetting 'on-fail' for {} {} [10] it":
        "Using the default on-fail for {0} {1}: demote is only for a promote, or a recurring monitor of the"
        " promoted role",
    "Resetting 'on-fail' for operation '{}_{}_{}' [10] disabled":
        "Operation {0}_{1}_{2} has on-fail=fence, but fencing is disabled: a failure stops the resource "
        "instead",
    "Support for stonith-action [14] instead)":
        "stonith-action=poweroff is deprecated: write off, which does the same",
    "Invalid operation spec: {}. [2] {} fields":
        "Invalid operation spec: {0} is not of the form OPERATION@NODE=STATUS",
    "Ignoring constraint '{}' [2] '{}' [6] '{}' was requested":
        "Ignoring constraint '{0}': only clones have instances, so '{1}' has no instance '{2}'",
    "Support for the '{}' [16] instead)":
        "Turning '{0}' off in a group is deprecated: replace the group by constraints with resource sets",
    "If it is not possible for {} [3] {}, [6] constraints":
        "To stop probing {0} on {1}, ban it from that node by a location constraint with "
        "resource-discovery=never",
    "Resource '{}' must [4] {} [8] orphans":
        "Resource '{0}' is no longer configured, but is left running on {1}: stop it by hand, or see "
        "stop-orphan-resources",
    "Support for nodes [5] {}) [9] release":
        "Node {0} has the deprecated type ping: to keep resources off a node, put it in standby",
    "Support for first-instance [11] release.":
        "first-instance and then-instance are deprecated: order the whole clone",
    "Support for require-all [17] instead)":
        "require-all is deprecated in an ordering of two resources: set clone-min on the first clone",
    "Ignoring globally-unique for {} because {} [3] {} [6] clones":
        "Ignoring globally-unique for {0}: the {1} agent of {2} cannot tell one instance from another",
    "Resource {} is of type {} [8] clone resource":
        "Resource {0} cannot be promotable: that needs an agent of the class ocf, not {1}",
    "Support for restart-type [9] release":
        "restart-type is deprecated: a mandatory ordering restarts one resource with another",
    "Ignoring resource-discovery-enabled attribute for {} [9] nodes":
        "Ignoring resource-discovery-enabled on {0}: only a Pacemaker Remote node can turn probes off that "
        "way",
    "Ignoring recorded node [2] '{}' [7] configuration":
        "Ignoring recorded node state for '{0}': the nodes section has no such node",
    "Ignoring resource sets [2] '{}' because '{}' [6] tag":
        "Ignoring resource sets for constraint '{0}': no resource or tag has the ID '{1}'",
    "Fencing did not [15] attempted":
        "Fencing did not complete in the time allowed for all its devices together",
    "-p/--promotion must be [11] specified":
        "-p/--promotion needs the ID of a resource, unless an OCF agent is the caller",
    "Please choose from [10] --attr-id": "Several attributes match: select one of them with --id",
    "Invalid --list-options value '{}'. [2] cluster":
        "Invalid --list-options value '{0}': the only list is cluster",
    "Rule must either [10] moon=": "A date_spec can be checked only if it has years and no moon",
    "To prevent accidental [12] proceed.": "Nothing was done; add --force to go ahead.",
    "Please remember to [10] shell:": "To make this shell use the live cluster again, run:",
    "A new shadow [12] shell:": "The shadow copy is ready. To make this shell use it, run:",
    "To switch to [9] shell:": "To make this shell use that shadow copy, run:",
    "The supplied shadow instance ({}) [8] ({}).":
        "The command names the shadow copy {0}, but CIB_shadow names {1}.",
    "This command cannot [4] '{}' [11] '{}' [13] --force.":
        "If another site holds '{0}', granting it here lets its resources run at both sites.\ncrm_ticket "
        "sees only this site. Check the others, then add --force.",
    "Revoking '{}' can [6] '{}'. [7] {} [4] '{}', [5] {...} with: [2] {} [7] '{}' [13] --force.":
        "Without '{0}', the resources that depend on it follow their loss-policy, which may fence "
        "nodes.\n\nTo list their constraints:\ncrm_ticket --ticket {2} --constraints\n\nTo stop or demote "
        "them first, without fencing:\ncrm_ticket --ticket {5} --standby\n\nTo revoke the ticket now, add "
        "--force.",
    "No configuration source [5] information.":
        "No configuration source specified: give --live-check, --xml-file, --xml-pipe or --xml-text",
    "This tool can [8] {...}).": "The input is not a whole configuration: its root element must be cib",
    "Invalid ordering option. [7] n(name)": "-o takes a, i or n, to sort by address, node ID or name",
    "New votes value [8] zero": "-v takes a number of votes, 0 or more",
    "--class, --agent, and [8] --force-*":
        "Only --validate and the --force-* commands take --class, --provider and --agent",
    "It is not safe to {} {} [7] active":
        "Refusing to {0} {1} by hand while the cluster runs instances of that clone",
    "Resource '{}' is currently {} in {} [6] {}":
        "Resource '{0}' is {1} on {2} nodes, so the cluster chooses which instance, if any, moves to {3}",
    "A value for '{}' [4] '{}', performing {} [4] '{}'":
        "'{0}' is set in the child '{1}', so the {2} applies to the child and not to '{3}'",
    "WARNING: There is [5] '{}' called '{}' (id={}) [8] override":
        "WARNING: '{0}' has a meta-attribute '{1}' (id={2})\nAdd --meta to change it, or --force to set a "
        "parameter of the same name",
    "{} is active on more [7] for {}":
        "{0} is active on several nodes, so rules that ask for the node do not count for {1}",
    "The supplied command [2] dangerous.": "This command makes a change that cannot be undone.",
    "constraint '{}' with [6] {} on {}.":
        "constraint '{0}' for {1} on {2} (score -INFINITY).",
    "This will prevent {} from {...} on {} [4] removed":
        "The ban keeps {0} from {1} there. To lift it, remove the constraint",
    "This will be [4] {} [6] cluster":
        "While the ban holds, {0} does not take over even if all other nodes fail",
}


def pattern(outline):
    def word(text):
        if re.fullmatch(r"\[\d+\]", text):
            return r"\S+(?:\s+\S+){%d}" % (int(text[1:-1]) - 1)
        return re.escape(text).replace(r"\{\}", r"([^\s<]*)").replace(r"\{\.\.\.\}", "(.+?)")

    return re.compile(r"\s+".join(map(word, outline.split())))


PATTERNS = {pattern(outline): own for outline, own in TEXTS.items()}


def in_own_words(output):
    for theirs, own in PATTERNS.items():
        output = theirs.sub(lambda found, own=own: own.format(*found.groups()), output)
    return output


if __name__ == "__main__":
    sys.stdout.buffer.write(in_own_words(sys.stdin.buffer.read().decode("latin-1")).encode("latin-1"))
