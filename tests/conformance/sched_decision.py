"""What a scheduler decided, in the terms that all versions of Pacemaker share, and how two decisions differ.

A decision has three parts: the actions (lines of the dot file without an arrow), the orderings (those with
one) and the summary (the lines under "Transition Summary:"). The project's own states are also
compared in the details: scores, attributes of the graph, and the status before the transition."""

import collections
import re
import xml.etree.ElementTree as ET

PARTS = ("actions", "orderings", "summary")


def plain(line):
    return " ".join(line.split())


def summary_lines(text):
    section = re.search(r"^Transition Summary:\n((?:[ \t]+\S.*\n)*)", text, flags=re.M)
    return [plain(line).removeprefix("* ") for line in section[1].splitlines()] if section else []


def decision(text, dot):
    """The lines of each part, from what crm_simulate printed and its dot file."""
    lines = sorted({plain(line) for line in dot.splitlines() if line.lstrip().startswith('"')})
    return {
        "actions": [line for line in lines if "->" not in line],
        "orderings": [line for line in lines if "->" in line],
        "summary": summary_lines(text),
    }


def difference(got, wanted, parts=PARTS):
    """One line for each that only upstream has (PART - LINE) or only Quorate has (PART + LINE)."""
    out = []
    for part in parts:
        ours, theirs = collections.Counter(got[part]), collections.Counter(wanted[part])
        lines = ["%s - %s" % (part, line) for line in (theirs - ours).elements()]
        lines += ["%s + %s" % (part, line) for line in (ours - theirs).elements()]
        if not lines and got[part] != wanted[part]:
            lines = ["%s + (the same lines in another order)" % part]
        out += lines
    return out


def parts_of(lines):
    """The names of the parts in which there is a difference."""
    return list(dict.fromkeys(line.split()[0] for line in lines))


def real_actions(graph):
    """What a graph has the cluster do: all but its pseudo actions."""
    actions = ET.fromstring(graph).findall("synapse/action_set/*")
    real = [action for action in actions if action.tag != "pseudo_event"]
    return sorted("%s %s" % (action.get("operation_key"), action.get("on_node")) for action in real)


def score_lines(text):
    """The scores that -s prints, without the names of the functions that print them. Only Quorate and 2.1.5
    print that an instance without a node cannot be promoted."""
    found = re.findall(r"(\S+ (?:allocation|promotion) score on \S+: \S+)", text)
    return sorted(line for line in found if not line.endswith(" promotion score on none: -INFINITY"))


def status_lines(text):
    """The status before the transition, without the case of letters and the order of words in brackets."""
    section = re.search(r"^Current cluster status:\n(.*?)^(?=\w|\Z)", text, flags=re.M | re.S)
    lines = [plain(line).lower() for line in section[1].splitlines() if line.strip()] if section else []
    return [re.sub(r"\((.*?)\)", lambda m: "(%s)" % ", ".join(sorted(m[1].split(", "))), x) for x in lines]


def graph_attributes(graph):
    """For the graph and each of its actions, by name: what it says, without numbers of actions."""
    root = ET.fromstring(graph or "<none/>")
    found = collections.defaultdict(set)
    found["graph"] = {"%s=%s" % pair for pair in root.attrib.items() if pair[0] != "transition_id"}
    for synapse in root.findall("synapse"):
        action = synapse.find("action_set/*")
        said = found["%s %s" % (action.get("operation_key"), action.get("on_node"))]
        said.add("%s priority=%s" % (action.tag, synapse.get("priority")))
        for e in action.iter():
            unstable = ("id",) if e is action else ("crm_feature_set",)
            said.update("%s %s=%s" % (e.tag, *pair) for pair in e.attrib.items() if pair[0] not in unstable)
    return found


def graph_difference(got, wanted):
    """Of the actions that both have; the others show as a difference of the actions. A fence action may say
    more than upstream's: like 2.1.5, Quorate sends the attributes of the node with it."""
    ours, theirs = graph_attributes(got), graph_attributes(wanted)
    out = []
    for name in sorted(ours.keys() & theirs.keys()):
        out += ["graph - %s: %s" % (name, line) for line in sorted(theirs[name] - ours[name])]
        more = sorted(ours[name] - theirs[name])
        if name.startswith("stonith-"):
            more = [line for line in more if not line.startswith("attributes CRM_meta_")]
        out += ["graph + %s: %s" % (name, line) for line in more]
    return out


def detailed(result):
    parts = decision(result.text, result.dot)
    more = {"exit": [str(result.status)], "scores": score_lines(result.text)}
    return {**parts, **more, "status": status_lines(result.text)}


def detailed_difference(got, wanted, without=()):
    """Between two results of lib.sched.case.simulate()."""
    ours, theirs = detailed(got), detailed(wanted)
    parts = [part for part in ours if part not in without]
    return difference(ours, theirs, parts) + graph_difference(got.graph, wanted.graph)
