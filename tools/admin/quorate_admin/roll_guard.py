"""The conditions under which a roll may go on. Each function raises a Surprise if its condition fails."""
import collections
import xml.etree.ElementTree as ET
from typing import Optional

from quorate_admin import roll_engine, roll_replicas, view
from quorate_admin.roll_engine import Plan
from quorate_admin.roll_state import State, Turn
from quorate_admin.view import Failure, Status, Surprise, listed

COUNTED = ("live", "arbiter")       # the bases of a verdict on quorum that come from the present votes


def nodes_are_there(state: State, status: Status) -> None:
    """Those that were online at the beginning, unless they are done and were removed from the cluster."""
    expected = set(state.left) | (set(state.online) & set(status.members))
    present = status.online & view.partition()
    if absent := (expected - present) | status.unclean:
        raise Surprise(f"{listed(absent)} is not online")
    if status.being_fenced:
        raise Surprise(f"{listed(status.being_fenced)} is being fenced")


def nothing_has_failed(state: State, status: Status) -> None:
    """A failure stops the roll once: whoever continues has read of it."""
    if failed := set(status.failures) - set(state.failures or ()):
        state.failures = sorted(status.failures)
        state.save()
        raise Failure(f"an action has failed: {listed(failed)}",
                      {status.failures[each][1] for each in failed})


def services_run(state: State, status: Status) -> None:
    """A service that was disabled stops the roll once, as a failure does."""
    nothing_has_failed(state, status)
    expected = set(state.services)
    down = expected - status.services()
    if switched_off := set(filter(view.is_switched_off, down)):
        state.services = sorted(expected - switched_off)
        state.save()
        raise Surprise(f"{listed(switched_off)} is down, because it or a service that it needs was disabled "
                       "or deleted. If you continue, the roll no longer expects it")
    if down:
        raise Failure(f"{listed(down)} is down; `quorate why` has the reason", set())


def instances_are_back(turn: Turn, status: Status) -> None:
    """A clone whose program is gone from a node only shrinks, without a failure."""
    now = collections.Counter(each.resource for each in status.instances if each.working)
    shrunk = {name for name, before in turn.instances.items() if now[name] < before}
    if fewer := {name for name in shrunk if not view.is_switched_off(name)}:
        raise Failure(f"{listed(fewer)} has fewer instances than before; `quorate why` has the reason", set())


def can_be_emptied(node: str, status: Status) -> None:
    if status.in_maintenance:
        raise Surprise("the cluster or a node is in maintenance mode, so its services would not move")
    if unmanaged := {each.resource for each in status.on(node) if not each.managed}:
        raise Surprise(f"{listed(unmanaged)} is unmanaged or in maintenance, so it would stay on {node}")


def is_empty(node: str, status: Status) -> None:
    if node not in status.standby:
        raise Surprise(f"{node} has left its standby")
    if active := {each.resource for each in status.on(node)}:
        raise Surprise(f"{listed(active)} is still active on {node}")


def quorum_holds(node: str) -> None:
    """Once the node has left, since any job may restart corosync."""
    answer = view.tool_xml("crm_simulate", "--live-check", "--what-if=" + node, "--output-as=xml")
    if (why := quorum_problem(answer)) is not None:
        raise Surprise(f"without {node}, {why.rstrip('.')}")


def quorum_problem(answer: ET.Element) -> Optional[str]:
    """answer: of the what-if analysis, for the loss of one node."""
    quorum = answer.find("rehearsal/failure[lost]/quorum")
    if quorum is None:
        return "the what-if analysis has no answer"
    if quorum.get("outcome") == "lost":
        return f"the cluster would lose quorum: {quorum.get('text')}"
    if (reset := answer.find("rehearsal/failure[lost]/risk[@code='sbd-reset']")) is not None:
        return f"the whole cluster would go down. {reset.get('text')}"
    if quorum.get("outcome") != "survives" or quorum.get("basis") not in COUNTED:
        return f"quorum is not checked: {quorum.get('text')}"
    return None


def services_survive(node: str, plan: Plan, trusts_agents: bool) -> None:
    if plan.refusals():
        raise Surprise(f"a standby of {node} is refused: " + " ".join(plan.refusals()).rstrip("."))
    if plan.up_to_agents() and not trusts_agents:
        raise Surprise(f"it cannot be predicted whether these services survive a standby of {node}: " +
                       "; ".join(plan.up_to_agents()) + ".\nThat depends on a score or attribute that an "
                       "agent may set only then. If you know that it does, add --trust-agents: the roll then "
                       "tries the standby, and takes it back if a service does not return")


def replicas_are_fit(node: str, state: State) -> None:
    if not state.ignores_scores:
        roll_replicas.others_are_fit(node, roll_engine.replicas(), state.scores or {})


def can_be_spared(node: str, state: State) -> Plan:
    quorum_holds(node)
    plan = roll_engine.plan("standby", node)
    services_survive(node, plan, state.trusts_agents)
    return plan
