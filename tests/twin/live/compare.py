"""What differs between the outcomes of a step, and which row of doc/differences.md allows that."""
import collections
import difflib

DISTURBED = "stopped, demoted or reloaded"
# name -> the facts of an outcome
ASPECTS = {
    "exit status": lambda outcome: list(enumerate(outcome.statuses, 1)),
    "rest": lambda outcome: [] if outcome.rests else ["never comes to rest"],
    "fenced": lambda outcome: outcome.fenced,
    "nodes": lambda outcome: [(name, *flags) for name, flags in outcome.view.nodes().items()],
    "running": lambda outcome: [(*place, role) for place, role in outcome.view.running.items()],
    "shown by crm_mon": lambda outcome: outcome.view.shown(),
    DISTURBED: lambda outcome: outcome.disturbed,
    "fail counts": lambda outcome: outcome.view.failed(),
}
PLACEMENT = {"running", "shown by crm_mon"}
PASSING = {DISTURBED}       # the clusters are alike afterwards
# The facts that only one of the two has
Difference = collections.namedtuple("Difference", "upstream quorate")


def differences(upstream, quorate):
    """Aspect -> Difference."""
    found = {}
    for aspect, facts in ASPECTS.items():
        theirs, ours = collections.Counter(facts(upstream)), collections.Counter(facts(quorate))
        if theirs != ours:
            found[aspect] = Difference(sorted(theirs - ours, key=str), sorted(ours - theirs, key=str))
    lines = list(difflib.unified_diff(upstream.view.configuration(), quorate.view.configuration(), n=0))[2:]
    if lines:
        found["configuration"] = Difference(*([line[1:].strip() for line in lines if line[0] == sign]
                                              for sign in "-+"))
    return found


def is_tie(step, found):
    """The same runs in the same roles, on other nodes, after a step that leaves the choice to chance."""
    def anywhere(facts):
        return sorted((name, role) for name, _, role in facts)
    return step.ties and set(found) <= PLACEMENT and all(
        anywhere(difference.upstream) == anywhere(difference.quorate) for difference in found.values())


def shuffles_instances(step, found, upstream):
    """Pacemaker 2.1.5 renumbers the instances of a clone when a node comes or goes, and so restarts them."""
    if set(found) != PASSING or "colour" in str(step):
        return False
    clones = {pair.get("value") for pair in upstream.view.cib.findall(".//clone//nvpair[@name='service']")}
    only_upstream, only_quorate = found[DISTURBED]
    return all(service in clones and (service, node) in upstream.view.running
               for service, node, _ in only_upstream) and all(
        action == "reload-agent" and (service, node, "stop") in only_upstream
        for service, node, action in only_quorate)


def hides_a_group(step, found, upstream):
    """Upstream's crm_mon leaves out a group that is active only on an offline node."""
    if set(found) != {"shown by crm_mon"}:
        return False
    members = {primitive.get("id") for primitive in upstream.view.cib.findall(".//group/primitive")}
    offline = {node.get("name") for node in upstream.view.mon.findall("nodes/node[@online='false']")}
    only_upstream, only_quorate = found["shown by crm_mon"]
    return not only_upstream and all(name in members and node in offline for name, node, _ in only_quorate)


# name of a row of doc/differences.md -> whether it explains all that was found
ALLOWED = {"as-in-3-0": shuffles_instances, "group-shown": hides_a_group}


def allowed_by(step, found, upstream):
    """upstream: its outcome."""
    return next((name for name, explains in ALLOWED.items() if explains(step, found, upstream)), None)


def describe(found):
    for aspect, difference in found.items():
        yield aspect + ":"
        for title, facts in zip(("upstream", "Quorate"), difference):
            for fact in facts:
                yield "  only %s: %s" % (title, fact if isinstance(fact, str) else " ".join(map(str, fact)))
