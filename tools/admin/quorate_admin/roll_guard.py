"""The conditions under which a roll may go on. Each function raises a Surprise if its condition fails."""
import collections

from quorate_admin import view
from quorate_admin.roll_state import State, Turn
from quorate_admin.view import Status, Surprise, listed


def nodes_are_there(state: State, status: Status) -> None:
    """Those that were online at the beginning, unless they are done and were removed from the cluster."""
    expected = set(state.left) | (set(state.online) & set(status.members))
    present = status.online & view.partition()
    if absent := (expected - present) | status.unclean:
        raise Surprise(f"{listed(absent)} is not online")
    if status.being_fenced:
        raise Surprise(f"{listed(status.being_fenced)} is being fenced")


def services_run(state: State, status: Status) -> None:
    """A failure stops the roll once: whoever continues has read of it."""
    if failed := status.failures - set(state.failures or ()):
        state.failures = sorted(status.failures)
        state.save()
        raise Surprise(f"an action has failed: {listed(failed)}")
    if down := set(state.services) - status.services():
        raise Surprise(f"{listed(down)} is down; crm_resource --why has the reason")


def instances_are_back(turn: Turn, status: Status) -> None:
    """A clone whose program is gone from a node only shrinks, without a failure."""
    now = collections.Counter(each.resource for each in status.instances if each.is_working)
    if fewer := {name for name, before in turn.instances.items() if now[name] < before}:
        raise Surprise(f"{listed(fewer)} has fewer instances than before; crm_resource --why has the reason")


def can_be_emptied(node: str, status: Status) -> None:
    if status.in_maintenance:
        raise Surprise("the cluster or a node is in maintenance mode, so its services would not move")
    if unmanaged := {each.resource for each in status.on(node) if not each.is_managed}:
        raise Surprise(f"{listed(unmanaged)} is unmanaged or in maintenance, so it would stay on {node}")


def is_empty(node: str, status: Status) -> None:
    if node not in status.standby:
        raise Surprise(f"{node} has left its standby")
    if active := {each.resource for each in status.on(node)}:
        raise Surprise(f"{listed(active)} is still active on {node}")


def can_be_spared(node: str, trusts_agents: bool) -> list[str]:
    """Returns the services for which it takes that trust."""
    forecast = view.forecast(node)
    if forecast.losses:
        raise Surprise(f"without {node}, " + "; ".join(text.rstrip(".") for text in forecast.losses))
    if forecast.up_to_agents and not trusts_agents:
        raise Surprise(f"it cannot be predicted whether these services survive a standby of {node}: " +
                       "; ".join(forecast.up_to_agents) + ".\nThat depends on a score or attribute that an "
                       "agent may set only then. If you know that it does, add --trust-agents: the roll then "
                       "tries the standby, and takes it back if a service does not return")
    return forecast.up_to_agents
