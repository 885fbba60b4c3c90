"""Begins and ends the standby of a node in a roll, each by a plan of `quorate` that the roll has judged."""
from typing import Callable, Optional

from quorate_admin import drill, roll_engine, view
from quorate_admin.roll_engine import Plan
from quorate_admin.roll_state import LIFETIMES, Changes
from quorate_admin.view import Surprise

ATTEMPTS = 3        # a plan becomes stale if the cluster changes between the look and the write


def values(node: str) -> dict[str, Optional[str]]:
    return {lifetime: view.attribute("--node", node, "--name", "standby", "--lifetime", lifetime)
            for lifetime in LIFETIMES}


def is_on(value: Optional[str]) -> bool:
    return (value or "").lower() in ("true", "on", "yes", "y", "1")


def change(subcommand: str, node: str, look: Callable[[], Plan], seconds: int) -> None:
    """look: gives the plan, or raises a Surprise if it is not good enough. The caller judges the outcome."""
    for _ in range(ATTEMPTS):
        answer = roll_engine.carry_out(look(), seconds, subcommand, node)
        if not answer.is_stale():
            break
    if answer.result == "refused":
        raise Surprise(f"`quorate {subcommand} {node}` is refused: {answer.message.rstrip('.')}")


def unrefused(subcommand: str, node: str) -> Plan:
    plan = roll_engine.plan(subcommand, node)
    if plan.refusals():
        raise Surprise(f"`quorate {subcommand} {node}` is refused: " + " ".join(plan.refusals()).rstrip("."))
    return plan


def put_back(node: str, lifetime: str, value: Optional[str]) -> None:
    """None deletes it."""
    if values(node)[lifetime] != value:
        view.tool("crm_attribute", "--node", node, "--name", "standby", "--lifetime", lifetime,
                  *(["--delete"] if value is None else ["--update", value]))


def end(node: str, seconds: int, insists: bool) -> None:
    """insists: the earlier configuration is to be restored, whatever the cluster then does."""
    if not insists:
        change("unstandby", node, lambda: unrefused("unstandby", node), seconds)
        return
    try:
        change("unstandby", node, lambda: roll_engine.plan("unstandby", node), seconds)
    except Surprise:
        put_back(node, "forever", None)


def restore(changes: Changes, seconds: int, insists: bool) -> None:
    """A node that was removed needs nothing back, and one that is offline has no transient attributes."""
    status, node, before = view.read_status(), changes.node, changes.standby
    is_member = node in status.members
    if changes.levels is not None:
        drill.replace_levels(node, changes.levels if is_member else [])
    if before is None or not is_member:
        return
    has_transient = before["reboot"] is not None and node in status.online
    if node in status.standby and not is_on(before["reboot" if has_transient else "forever"]):
        end(node, seconds, insists)
    # What is left is the form of the values, which moves no service.
    if has_transient:
        put_back(node, "reboot", before["reboot"])
    put_back(node, "forever", before["forever"])
