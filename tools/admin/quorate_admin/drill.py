"""The fencing drill: a node is really fenced, as the cluster would do it, and must be the only one that goes
down."""
import time
import xml.etree.ElementTree as ET
from typing import NamedTuple, Optional

from quorate_admin import cib, proof, system, view
from quorate_admin.view import Surprise, listed

LEVEL_ID = "quorate-roll-level"
LISTENER = "fence_kdump"        # it only waits for a node that has crashed


class Plan(NamedTuple):
    """Of one node's drill."""
    fencing: cib.Fencing
    rounds: list[list[str]]     # the devices of each fencing; none stands for the fencer's choice
    left_out: set[str]          # the devices that the cluster would also try, and that no round tests


class Outcome(NamedTuple):
    failure: Optional[str]
    seconds: float


def read_plans(nodes: list[str]) -> dict[str, Plan]:
    """Refuses if one of the nodes' fencing cannot be tried."""
    cluster = view.read_cib(nodes)
    if not cluster.fencing_is_on:
        raise Surprise("fencing is off")
    if cluster.panics_when_fenced:
        raise Surprise("with fence-reaction=panic, a node resets itself when it hears that it was fenced, so "
                       "its reset would say nothing about the device. Set it to stop for the drill")
    return {node: plan_for(node, cluster.nodes[node].fencing) for node in nodes}


def plan_for(node: str, fencing: cib.Fencing) -> Plan:
    if not fencing.is_possible:
        raise Surprise(f"no device resets {node}: {fencing.why_not}")
    if unknown := {step.device for step in fencing.steps if not step.has_metadata}:
        raise Surprise(f"the agent of {listed(unknown)} gives no metadata on this node, so it is not known "
                       "whether it only cuts off storage")
    gentle = {step.device for step in fencing.steps if step.cuts_storage or step.agent == LISTENER}
    # Only its agent knows whether it has the node, so a round of its own might fail for no fault.
    unlisted = {step.device for step in fencing.steps if not step.is_listed} - gentle
    if fencing.levels:
        ways, untested = fencing.levels, gentle
    elif not gentle and len(fencing.steps) < 2:
        return Plan(fencing, [[]], set())
    elif not gentle and len(unlisted) == len(fencing.steps):
        return Plan(fencing, [[]], {"all but one of " + " ".join(sorted(unlisted))})
    else:
        ways = [[step.device] for step in fencing.steps]
        untested = gentle | unlisted if len(gentle | unlisted) < len(ways) else gentle
    rounds = [devices for devices in ways if not untested.issuperset(devices)]
    left_out = {device for devices in ways if untested.issuperset(devices) for device in devices}
    if not rounds:
        raise Surprise(f"no device resets {node}: {listed(left_out)} only cuts it off its storage or waits "
                       "for its crash, which the drill cannot observe")
    return Plan(fencing, rounds, left_out)


def own_levels(node: str) -> list[str]:
    """Those that name the node itself, as XML."""
    return [ET.tostring(level, encoding="unicode").strip()
            for level in view.configuration().iterfind("fencing-topology/fencing-level")
            if level.get("target") == node]


def has_level_under_test() -> bool:
    return view.configuration().find(f"fencing-topology/fencing-level[@id='{LEVEL_ID}']") is not None


def replace_levels(node: str, levels: list[str]) -> None:
    """In one change. Levels that name a node take precedence over those with a pattern or an attribute."""
    present = view.configuration().find("fencing-topology")
    topology = ET.Element("fencing-topology")
    if present is not None:
        topology.extend([level for level in present if level.get("target") != node])
    topology.extend([ET.fromstring(level) for level in levels])
    text = ET.tostring(topology, encoding="unicode")
    if present is not None:
        view.tool("cibadmin", "--replace", "--scope", "fencing-topology", "--xml-text", text)
    elif levels:
        view.tool("cibadmin", "--create", "--scope", "configuration", "--xml-text", text)


def only_level(node: str, devices: list[str]) -> list[str]:
    level = ET.Element("fencing-level", id=LEVEL_ID, target=node, index="1", devices=",".join(devices))
    return [ET.tostring(level, encoding="unicode")]


def request(option: str, node: str, fencing: cib.Fencing) -> Outcome:
    """With the timeout that the cluster would give the fencer, which applies the devices' own."""
    begin = time.monotonic()
    ran = system.run("stonith_admin", option, node, "--timeout", str(fencing.timeout_s), timeout=None)
    failure = None if ran.status == 0 else ran.last_line() or f"status {ran.status}"
    return Outcome(failure, time.monotonic() - begin)


def fence(node: str, fencing: cib.Fencing) -> Outcome:
    return request("--reboot" if fencing.action == "reboot" else "--fence", node, fencing)


def has_fenced_itself(node: str, fencing: cib.Fencing) -> bool:
    """The fencer asks the target last. A lost node cannot do that, unless its watchdog is meant to."""
    history = view.tool_xml("stonith_admin", "--history", node, "--verbose", "--output-as=xml")
    done = history.iterfind(".//fence_event[@status='success']")
    latest = max(done, key=lambda event: event.get("completed", ""), default=ET.Element("none"))
    return latest.get("delegate", "").lower() == node.lower() and not fencing.by_watchdog


def leaves_off(fencing: cib.Fencing) -> bool:
    return any(action != "reboot" for action in (fencing.action, *(step.action for step in fencing.steps)))


def switch_on(node: str, fencing: cib.Fencing) -> Outcome:
    return request("--unfence", node, fencing)


def time_used(outcome: Outcome, fencing: cib.Fencing, devices: list[str]) -> str:
    """In words."""
    limits = []
    for step in fencing.steps:
        if step.device in devices or not devices:
            delay = f" after a delay of up to {step.delay_s} s" if step.delay_s else ""
            limits.append(f"{step.timeout_s} s for {step.device}{delay}")
    return f"{outcome.seconds:.1f} s of a timeout of " + (", and ".join(limits) or f"{fencing.timeout_s} s")


def judge(node: str, what: str, before: dict[str, str], now: dict[str, Optional[str]],
          failure: Optional[str]) -> Optional[str]:
    """Right after a fencing has ended, the node must be off or have booted again, and no other. Returns
    None, or what is wrong.

    what: the fencing, in words. before and now: boot IDs; None for a node that does not answer."""
    still_runs = now[node] == before[node]
    others = {name for name in before if name != node and now[name] != before[name]}
    if others and still_runs:
        return (f"{what} left it running, while {listed(others)} went down or no longer answers: probably "
                f"the plug or address that is configured for {node} belongs to {min(others)}. Look at the "
                "devices of both before anything else")
    if others:
        return f"during {what}, {listed(others)} went down or no longer answers, so it does not count"
    if failure:
        return f"{what} failed: {failure}"
    if still_runs:
        return (f"{what} reported success, but {node} still runs: the device resets nothing, or controls "
                f"another machine. Correct it, and start the cluster on {node} again")
    return None


def devices_of(plan: Plan) -> list[str]:
    """What each round has fenced through, in words."""
    chosen = " or ".join(step.device for step in plan.fencing.steps) or "its watchdog"
    return [" with ".join(devices) or chosen for devices in plan.rounds]


def seen(node: str, plan: Plan) -> str:
    """All that a drill without a complaint has observed."""
    each = " each" if len(plan.rounds) > 1 else ""
    return (f"{' and '.join(devices_of(plan))}{each} reset {node}, and no other node, while {node} was "
            "healthy; a hung node was not tried")


def record_proof(node: str, plan: Plan) -> None:
    """A change of the configuration, so the record of incidents keeps it too."""
    value = proof.value(devices_of(plan), plan.fencing.digest, plan.left_out)
    view.tool("crm_attribute", "--node", node, "--name", proof.ATTRIBUTE, "--update", value)


def withdraw_proof(node: str) -> None:
    view.tool("crm_attribute", "--node", node, "--name", proof.ATTRIBUTE, "--delete")
