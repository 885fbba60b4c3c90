"""Fresh results of the services' monitors, and the probes that have found a service, from the CIB's status.

The status keeps only a monitor's first result and its changes, so a success there may be an interval old. The
roll deletes that one entry. The scheduler then orders the monitor again, and the executor runs it at once, as
it always does: with the same environment, and never beside another action of the resource. A monitor that was
run by hand would have neither, and a refresh would erase the resource's failures."""
import os
import re
import tempfile
import xml.etree.ElementTree as ET
from typing import Iterator, NamedTuple

from quorate_admin import view
from quorate_admin.view import Surprise

ACTIVE = (0, 8, 190, 191)       # results of a monitor: running, promoted, and each of these but degraded
NOT_RUNNING = 7
DONE, PENDING = "0", "-1"       # values of op-status
MAGIC = re.compile(r"[\w:;-]+")
PER_CALL = 200                  # entries that one command line deletes
NAMED_MAX = 5                   # actions that a message names


class Entry(NamedTuple):
    """The result of one operation in the status."""
    node: str
    resource: str
    operation: ET.Element

    def key(self) -> tuple[str, str]:
        return self.node, self.operation.get("id", "")

    def magic(self) -> str:
        """The result and the request that it answers. No other run has the same."""
        return self.operation.get("transition-magic", "")

    def interval(self) -> int:
        text = self.operation.get("interval", "")
        return int(text) if text.isdecimal() else 0

    def is_failure(self) -> bool:
        return self.operation.get("id", "").endswith("_last_failure_0")

    def is_last_action(self) -> bool:
        """The latest of those that do not recur: a start, a stop, a promotion and so on."""
        return self.operation.get("id", "").endswith("_last_0")

    def is_pending(self) -> bool:
        return self.operation.get("op-status") == PENDING

    def saw_it_active(self) -> bool:
        get = self.operation.get
        is_result = get("operation") == "monitor" and get("op-status") == DONE
        return is_result and get("rc-code") in [str(code) for code in ACTIVE]


class Results(NamedTuple):
    passed: set[tuple[str, str]]    # resource and node
    failed: set[tuple[str, str]]
    awaited: set[tuple[str, str]]


class NotRepeatable(Surprise):
    """No monitor is; the text says why."""


def read() -> ET.Element:
    return view.tool_xml("cibadmin", "--query")


def histories(root: ET.Element) -> Iterator[tuple[str, ET.Element]]:
    """Each with its node. Fence devices and connections to remote nodes are no services."""
    for state in root.iterfind("status/node_state"):
        for history in state.iterfind("lrm/lrm_resources/lrm_resource"):
            agent = ":".join(history.get(part, "") for part in ("class", "provider", "type"))
            if not agent.startswith("stonith:") and agent != view.CONNECTION:
                yield state.get("uname", ""), history


def entries(root: ET.Element) -> list[Entry]:
    return [Entry(node, history.get("id", ""), operation)
            for node, history in histories(root) for operation in history]


def known_on(node: str) -> list[str]:
    """The resources that the cluster probes there. That leaves out those with resource-discovery=never."""
    return sorted(history.get("id", "") for name, history in histories(read()) if name == node)


def found_by_probes(node: str) -> dict[str, str]:
    """The magic of each probe that has found its resource active there -> that resource.

    The entry stays when the cluster stops the resource."""
    return {entry.magic(): entry.resource for entry in entries(read())
            if entry.node == node and entry.interval() == 0 and entry.saw_it_active()}


def failures_of(resource: str, node: str) -> list[str]:
    """What a refresh erases: the last failed action, and the fail counts."""
    root = read()
    failed = [f"{entry.operation.get('operation_key')} returned {entry.operation.get('rc-code')}"
              for entry in entries(root) if (entry.resource, entry.node) == (resource, node)
              and entry.is_failure() and not entry.saw_it_active()]
    return failed + [f"{pair.get('name')}={pair.get('value')}"
                     for state in root.iterfind("status/node_state") if state.get("uname") == node
                     for pair in state.iterfind("transient_attributes//nvpair")
                     if pair.get("name", "").partition("#")[0] == "fail-count-" + resource]


def recurring_monitors(root: ET.Element) -> list[Entry]:
    """Those that have not last failed. Some may be left from an earlier role or start of their resource."""
    return [entry for entry in entries(root) if entry.interval() > 0 and not entry.is_failure()
            and (entry.saw_it_active() or entry.is_pending()) and MAGIC.fullmatch(entry.magic())]


def plan_of(root: ET.Element) -> list[ET.Element]:
    """The actions that the scheduler would order in that state."""
    with tempfile.TemporaryDirectory() as folder:
        state, graph = os.path.join(folder, "cib.xml"), os.path.join(folder, "graph.xml")
        ET.ElementTree(root).write(state, encoding="utf-8")
        view.tool("crm_simulate", "--xml-file", state, "--run", "--save-graph", graph)
        return [action for action in ET.parse(graph).iterfind("synapse/action_set/*")
                if action.tag != "pseudo_event"]


def in_words(action: ET.Element) -> str:
    of = "".join(f" of {resource.get('id')}" for resource in action.iterfind("primitive"))
    return f"{action.get('operation')}{of} on {action.get('on_node')}"


def repeatable(root: ET.Element) -> list[Entry]:
    """The monitors that the scheduler would order again at once without their entries, which root loses.

    Of each resource and node it is the most frequent one, since the others may be deep and costly. Raises
    NotRepeatable if the scheduler would then do anything else."""
    monitors = recurring_monitors(root)
    dropped = {entry.operation for entry in monitors}
    for _, history in histories(root):
        history[:] = [operation for operation in history if operation not in dropped]
    plan = plan_of(root)
    if others := sorted(in_words(action) for action in plan if action.get("operation") != "monitor"):
        more = ", and more" if len(others) > NAMED_MAX else ""
        raise NotRepeatable("the scheduler would order other actions with the monitors: "
                            f"{', '.join(others[:NAMED_MAX])}{more}")
    at_once = {(action.get("on_node"), action.get("operation_key")) for action in plan
               if all(meta.get("CRM_meta_start_delay", "0") == "0" for meta in action.iterfind("attributes"))}
    rarest_first = sorted(monitors, key=Entry.interval, reverse=True)
    return list({(each.node, each.resource): each for each in rarest_first if each.key() in at_once}.values())


def delete(monitors: list[Entry]) -> None:
    """An entry that a failure has replaced meanwhile has another magic, and stays."""
    for first in range(0, len(monitors), PER_CALL):
        some = monitors[first:first + PER_CALL]
        which = " or ".join(f"@transition-magic='{entry.magic()}'" for entry in some)
        view.tool("cibadmin", "--delete-all", "--force", "--xpath", f"/cib/status//lrm_rsc_op[{which}]")


def results_since(old: set[str], monitors: list[Entry], root: ET.Element) -> Results:
    """old: the magic of all earlier entries."""
    keys = {entry.key() for entry in monitors}
    asked = {(entry.resource, entry.node) for entry in monitors}
    new = [entry for entry in entries(root) if entry.magic() not in old]
    failed = {(entry.resource, entry.node) for entry in new if entry.is_failure()} & asked
    passed = {(entry.resource, entry.node) for entry in new if entry.key() in keys and entry.saw_it_active()}
    # A resource that the cluster has stopped, demoted or lost meanwhile may never run that monitor again.
    unchanged = {(entry.resource, entry.node) for entry in entries(root)
                 if entry.is_last_action() and entry.magic() in old}
    return Results(passed - failed, failed, (asked & unchanged) - passed - failed)


def repeat(seconds: int) -> Results:
    """Has the cluster run the monitors now. Returns when none is awaited, or one has failed."""
    root = read()
    old = {entry.magic() for entry in entries(root)}
    monitors = repeatable(root)
    delete([entry for entry in monitors if not entry.is_pending()])     # the others run already
    results = Results(set(), set(), set())

    def has_ended() -> bool:
        nonlocal results
        results = results_since(old, monitors, read())
        if results.awaited and not results.failed:
            raise Surprise(f"there is none of {view.placed(results.awaited)}")
        return True

    view.wait_for("the results of the monitors", has_ended, seconds)
    return results
