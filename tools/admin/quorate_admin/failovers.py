"""Compares the installed scheduler with Quorate's after the loss of each node, and after its return.

Quorate's crm_simulate plays the events, and the installed one is asked what it would do in each state on the
way. It plays nothing itself: upstream's takes most of a minute for one return in a large cluster."""
import collections
import os
import re
import sys
import xml.etree.ElementTree as ET
from typing import Iterator, NamedTuple

from quorate_admin import system
from quorate_admin.facts import PROBLEM, SKIPPED
from quorate_admin.programs import INSTALLED, Programs
from quorate_admin.verify import Line

TRANSITIONS_MAX = 8     # after one event
BEGINNINGS, ENDINGS = ("start", "migrate_from", "promote"), ("stop", "demote")
# The transient attributes that a node does not get again when it returns. No agent runs that could decide on
# a promotion score.
PASSING = re.compile(r"(fail-count|last-failure|master)-.*|#node-unfenced|#digests-.*|shutdown|terminate")


class NoAnswer(Exception):
    """A scheduler has failed; the text says which."""


class Place(NamedTuple):
    resource: str       # without the number of an instance
    node: str
    is_promoted: bool   # a promoted instance has a place of each kind


Places = collections.Counter[Place]


class Node(NamedTuple):
    name: str
    id: str
    is_remote: bool


class Plan(NamedTuple):
    """A restart is in both."""
    ended: Places
    begun: Places


class Transition(NamedTuple):
    plan: Plan
    before: ET.Element      # the cluster's status, as crm_simulate prints it
    after: ET.Element
    is_empty: bool          # it has no operation of a resource


def place(resource: str, node: str, is_promoted: bool) -> Place:
    return Place(re.sub(r":\d+$", "", resource), node, is_promoted)


def places_in(status: ET.Element) -> Places:
    places: Places = collections.Counter()
    for resource in status.iterfind("resources//resource"):
        kinds = (False, True) if resource.get("role") in ("Promoted", "Master") else (False,)
        places.update(place(resource.get("id", ""), node.get("name", ""), kind)
                      for node in resource.iterfind("node") for kind in kinds)
    return places


def plan_of(graph: ET.Element) -> Plan:
    def places_of(operations: tuple[str, ...]) -> Places:
        return collections.Counter(
            place(primitive.get("id", ""), action.get("on_node", ""),
                  action.get("operation") in ("promote", "demote"))
            for action in graph.iterfind("synapse/action_set/rsc_op") if action.get("operation") in operations
            for primitive in action.iterfind("primitive"))

    return Plan(places_of(ENDINGS), places_of(BEGINNINGS))


def outcome(plan: Plan, instead_of: Transition) -> Places:
    """A graph has no stops for what was on a fenced node, so those are taken from the other transition."""
    ours = instead_of.plan
    surviving = (places_in(instead_of.after) - ours.begun + ours.ended) & places_in(instead_of.before)
    return surviving - plan.ended + plan.begun


def disputed(one: Plan, other: Plan) -> set[str]:
    """The resources for which the plans differ."""
    return {at.resource for these, those in zip(one, other) for at in (these - those) + (those - these)}


def where(places: Places, resource: str) -> str:
    nodes = [at.node + (" (promoted)" if places[at._replace(is_promoted=True)] > 0 else "")
             for at in sorted(places.elements()) if at.resource == resource and not at.is_promoted]
    return "on " + ", ".join(nodes) if nodes else "nowhere"


class Simulation:
    """A cluster's state in a file, and the two schedulers."""

    def __init__(self, own: Programs, installed: str, folder: str) -> None:
        self.own, self.installed = own, installed
        self.state, self.graph = os.path.join(folder, "failover.xml"), os.path.join(folder, "failover.graph")

    def ask(self, stack: Programs, program: str, *options: str) -> tuple[str, ET.Element]:
        """What it prints about the state, and its graph."""
        whose = "the installed scheduler" if stack is INSTALLED else "Quorate's scheduler"
        ran = stack.run(program, "--xml-file=" + self.state, "--save-graph=" + self.graph, *options,
                        CIB_shadow_dir=os.path.dirname(self.state))     # for upstream's working copy
        try:
            graph = ET.parse(self.graph).getroot()
            os.unlink(self.graph)
        except (OSError, ET.ParseError):
            raise NoAnswer(f"{whose} gives no answer") from None
        if ran.status != 0:
            raise NoAnswer(f"{whose} ends with status {ran.status}")
        return ran.out, graph

    def inject(self, event: str) -> None:
        self.ask(self.own, "crm_simulate", "--quiet", event, "--save-input=" + self.state)

    def play(self) -> Transition:
        """Quorate's next transition, which changes the state."""
        text, graph = self.ask(self.own, "crm_simulate", "--simulate", "--output-as=xml",
                               "--save-output=" + self.state)
        shown = ET.fromstring(text)
        before, after = shown.find("cluster_status"), shown.find("revised_cluster_status")
        if before is None or after is None:
            raise NoAnswer("Quorate's scheduler shows no outcome")
        return Transition(plan_of(graph), before, after, graph.find("synapse/action_set/rsc_op") is None)

    def transitions(self, asks_installed: bool) -> Iterator[tuple[Transition, Plan]]:
        """Until the cluster is at rest; each with the installed scheduler's plan for the same state, or
        else with its own. What leaves no trace in a simulation, such as unfencing, is done again and again,
        so two transitions in a row that move nothing count as rest too."""
        still = 0
        for _ in range(TRANSITIONS_MAX):
            plan = plan_of(self.ask(INSTALLED, self.installed, "--run")[1]) if asks_installed else None
            transition = self.play()
            yield transition, plan or transition.plan
            still = still + 1 if places_in(transition.before) == places_in(transition.after) else 0
            if transition.is_empty or still == 2:
                return
        raise NoAnswer("the simulated cluster does not come to rest")

    def come_to_rest(self) -> ET.Element:
        return [transition.after for transition, _ in self.transitions(asks_installed=False)][-1]

    def differences(self) -> Iterator[str]:
        """Plays until nothing is left to do. Where the installed scheduler first decides otherwise about a
        resource, its choice is compared with where Quorate ends, which may take one more transition."""
        chosen: dict[str, str] = {}
        for transition, plan in self.transitions(asks_installed=True):
            theirs, ours = outcome(plan, transition), places_in(transition.after)
            for resource in disputed(plan, transition.plan):
                if where(theirs, resource) != where(ours, resource):
                    chosen.setdefault(resource, where(theirs, resource))
        for resource, other in sorted(chosen.items()):
            if where(ours, resource) != other:
                yield f"{resource} would run {where(ours, resource)}; with the installed scheduler {other}"


# ---- events ----

def state_of(cib: "ET.ElementTree[ET.Element]", node: Node) -> ET.Element:
    return next((state for state in cib.iterfind("status/node_state") if state.get("id") == node.id),
                ET.Element("node_state"))


def set_attributes(state: ET.Element, values: dict[str, str]) -> None:
    """They become the node's only transient ones."""
    for old in state.findall("transient_attributes"):
        state.remove(old)
    name = "status-" + state.get("id", "")
    parent = ET.SubElement(ET.SubElement(state, "transient_attributes", id=state.get("id", "")),
                           "instance_attributes", id=name)
    for number, (key, value) in enumerate(values.items()):
        ET.SubElement(parent, "nvpair", id=f"{name}-{number}", name=key, value=value)


def lose_and_return(simulation: Simulation, start: str, node: Node) -> Iterator[str]:
    """crm_simulate cannot lose a remote node, so that is put in standby."""
    cib = ET.parse(start)
    attributes = {pair.get("name", ""): pair.get("value", "")
                  for pair in state_of(cib, node).iterfind("transient_attributes/instance_attributes/nvpair")}
    if node.is_remote:
        set_attributes(state_of(cib, node), attributes | {"standby": "on"})
    cib.write(simulation.state, encoding="utf-8")
    if not node.is_remote:
        simulation.inject("--node-fail=" + node.name)
    yield from (f"after the loss of {node.name}: {text}" for text in simulation.differences())

    cib = ET.parse(simulation.state)
    state = state_of(cib, node)
    for history in state.findall("lrm"):
        state.remove(history)
    set_attributes(state, {key: value for key, value in attributes.items() if not PASSING.fullmatch(key)})
    cib.write(simulation.state, encoding="utf-8")
    if not node.is_remote:
        simulation.inject("--node-up=" + node.name)
    yield from (f"after the return of {node.name}: {text}" for text in simulation.differences())


def online_nodes(status: ET.Element) -> list[Node]:
    """Guest nodes are lost with their hosts."""
    return [Node(node.get("name", ""), node.get("id", ""), node.get("type") == "remote")
            for node in status.iterfind("nodes/node[@online='true']") if node.get("id_as_resource") is None]


def without_standby(cib: "ET.ElementTree[ET.Element]") -> "ET.ElementTree[ET.Element]":
    """A node is in standby just before its upgrade, and would hide what happens when it returns."""
    for parent in ("configuration/nodes/node", "status/node_state/transient_attributes"):
        for pair in cib.iterfind(parent + "/instance_attributes/nvpair[@name='standby']"):
            pair.set("value", "off")
    return cib


def compare(simulation: Simulation, path: str) -> Line:
    start = simulation.state + ".start"
    without_standby(ET.parse(path)).write(simulation.state, encoding="utf-8")
    status = simulation.come_to_rest()
    os.rename(simulation.state, start)
    nodes = online_nodes(status)
    if len(nodes) < 2:
        return Line(SKIPPED, "failovers: not compared, because fewer than two nodes are online")
    if status.find("resources//resource[@managed='true']") is None:
        return Line(SKIPPED, "failovers: not compared, because the cluster manages no resource")
    found: list[str] = []
    unanswered: list[str] = []
    for number, node in enumerate(nodes, 1):
        print(system.plain(f"quorate-check: simulating the loss and return of {node.name} "
                           f"({number} of {len(nodes)})"), file=sys.stderr, flush=True)
        try:
            for text in lose_and_return(simulation, start, node):
                found.append(text)
        except NoAnswer as error:
            unanswered.append(f"not compared for {node.name}, because {error}")
    if found:
        return Line(PROBLEM, "failovers: Quorate would run resources elsewhere than the installed scheduler:",
                    (*found, *unanswered))
    if unanswered:
        return Line(SKIPPED, "failovers: no difference was found, but not all were compared:",
                    tuple(unanswered))
    return Line("ok", "failovers: both schedulers choose the same nodes after the loss and the return of "
                f"each of {len(nodes)} nodes")


def check(own: Programs, installed: str, path: str, folder: str) -> Line:
    """installed: the path of the other crm_simulate."""
    try:
        return compare(Simulation(own, installed, folder), path)
    except (NoAnswer, ET.ParseError) as error:
        return Line(SKIPPED, f"failovers: not compared, because {error}")
