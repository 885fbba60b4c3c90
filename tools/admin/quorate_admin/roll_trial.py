"""Trying the services on a node that has had the job, before another node gets it, and moving them back.

A service is moved only if it will stay. That is then the one move that it needs in the roll anyway."""
import time
from typing import Callable

from quorate_admin import remote, roll_engine, roll_guard, roll_replicas, view
from quorate_admin.roll_engine import Plan
from quorate_admin.roll_host import Host
from quorate_admin.roll_state import State
from quorate_admin.view import Failure, Status, Surprise, listed

HEALTHY_S = 60      # at least so long --healthy may fail on a node that has just taken over


def order(status: Status, plans: dict[str, Plan], is_last: Callable[[str], bool]) -> list[str]:
    """For a command. plans: of each node's standby. The first node should be one that can take over."""
    busy = set(status.homes().values())
    nodes = sorted(plans, key=lambda node: (is_last(node), status.has_promoted(node), node in busy,
                                            node == status.dc))
    donor = next((node for node in nodes if node in busy), None)
    takers = [node for node in nodes if not is_last(node) and node not in status.standby]
    spares = [node for node in takers if node not in busy]
    successors = [node for node in spares if donor is not None and node in plans[donor].successors()]
    first = (successors or takers or nodes)[0]
    return sorted(nodes, key=lambda node: node != first)


class Trial:
    """In the turn of the first of the nodes that are left."""

    def __init__(self, state: State, shell: remote.Remote, say: Callable[[str], None]) -> None:
        self.state, self.shell, self.say = state, shell, say
        self.node = state.left[0]

    def note_origins(self, status: Status) -> None:
        """Before the services move. After a stop, the first record is the one to go back to."""
        self.state.turn.origins = status.homes() | self.state.turn.origins
        self.state.save()

    # ---- there ----

    def is_harmless(self, plan: Plan, donor: str) -> bool:
        is_sure = not plan.obstacles and not plan.up_to_agents()
        return is_sure and all(any(place.host == donor for place in each.before)
                               for each in plan.services if each.gains())

    def may_take(self, service: str, status: Status) -> bool:
        if service not in status.promotable():
            return True
        others = [node for node in status.members if node != self.node]
        return roll_replicas.finished_successor(roll_engine.replicas().get(service, []), others) is not None

    def move_here(self, donor: str, rest: Callable[[], Status]) -> None:
        """A primary goes first, since other services follow it."""
        status = view.read_status()
        wanted = [service for service, host in status.homes().items() if host == donor]
        for service in sorted(wanted, key=lambda each: each not in status.promotable()):
            if status.homes().get(service) != donor or not self.may_take(service, status):
                continue
            plan = roll_engine.plan_move("move", service, self.node)
            if self.is_harmless(plan, donor):
                self.say(f"moving {service} here from {donor}, to try it")
                roll_engine.carry_out(plan, self.state.timeout, "move", service, self.node)
                status = rest()

    def bring_services(self, rest: Callable[[], Status]) -> None:
        """Those of one node. What would not stay here is tried during the standby of its node."""
        status = view.read_status()
        donor = next((node for node in self.state.left[1:] if node in status.homes().values()), None)
        if donor is None or self.node in status.standby:
            return
        # A scheduler that has brought some by itself may be balancing, and would move a further one again.
        if self.node not in status.homes().values():
            self.move_here(donor, rest)
        status = view.read_status()
        has_some = self.node in status.homes().values()
        if not has_some and self.node in self.state.suspects and (failed := status.failed_on(self.node)):
            raise Surprise(f"{listed(failed)} has failed on {self.node}, so it cannot be tried there again. "
                           "When that node is repaired, erase the failure with `quorate cleanup`")
        successors = roll_engine.plan("standby", donor).successors()
        would_come = donor in status.homes().values() and self.node in successors
        moves_twice = bool(successors.intersection(self.state.left[1:]))
        can_be_next = not (self.state.resets() and self.shell.is_local(donor))
        if would_come and can_be_next and not (has_some and moves_twice):
            self.state.left = sorted(self.state.left, key=lambda node: (node != self.node, node != donor))
            self.state.save()
            self.say(f"{donor} comes next, since its services would stay here only during its standby")
        elif not has_some:
            self.say(f"no service of {donor} would stay here, so none is tried here now")

    # ---- watching ----

    def untried(self, status: Status, nodes: list[str]) -> dict[str, str]:
        """The services that are on one of the nodes, and have not been watched on any, with their nodes."""
        return {service: host for service, host in status.homes().items()
                if host in nodes and service not in self.state.tried}

    def watch(self, services: dict[str, str], monitor: Callable[[], None]) -> None:
        """monitor: has the cluster run the monitors now, and raises a Failure if one fails."""
        hosts = set(services.values())
        self.say(f"watching {view.placed(set(services.items()))} for {self.state.stable} s")
        end = time.monotonic() + self.state.stable
        while time.monotonic() < end:
            time.sleep(view.POLL_S)
            roll_guard.nothing_has_failed(self.state, view.read_status())
        monitor()
        status = view.read_status()
        if problems := [each.diagnosis or each.id for each in status.judged
                        if each.id in services and each.problem and not each.promotable]:
            raise Failure(" ".join(problems).rstrip("."), hosts)
        if self.state.healthy is not None:
            seconds = min(self.state.timeout, max(self.state.stable, HEALTHY_S))
            for host in sorted(hosts):
                await_health(Host(self.shell, host), self.state.healthy, seconds)
        self.state.tried = sorted({*self.state.tried, *services})
        self.state.save()

    # ---- back ----

    def astray(self, origins: dict[str, str]) -> list[str]:
        status = view.read_status()
        homes, known = status.homes(), {each.id for each in status.judged if not each.disabled}
        found = [each for each, host in origins.items() if each in known and homes.get(each) != host]
        return sorted(found, key=lambda each: each not in status.promotable())

    def move_back(self, origins: dict[str, str]) -> None:
        for service in self.astray(origins):
            if service not in self.astray(origins):     # it has followed another one
                continue
            plan = roll_engine.plan_move("move", service, origins[service])
            if plan.obstacles:
                self.say(f"{service} is not moved back to {origins[service]}: " +
                         " ".join(each.text for each in plan.obstacles).rstrip("."))
                continue
            self.say(f"moving {service} back to {origins[service]}")
            roll_engine.carry_out(plan, self.state.timeout, "move", service, origins[service])

    def stranded(self, origins: dict[str, str], node: str) -> set[str]:
        """The services that have come to that node and are still there, or are down."""
        homes = view.read_status().homes()
        return {service for service in self.astray(origins) if homes.get(service, node) == node}

    def whereabouts(self, origins: dict[str, str], concerned: set[str]) -> str:
        """Sentences, each after a blank."""
        status = view.read_status()
        homes, text = status.homes(), ""
        failed = {name for node in self.state.suspects for name in status.failed_on(node)}
        concerned = concerned | {each.id for each in status.judged
                                 if any(instance.name in failed for instance in each.instances)}
        if down := {service for service in self.astray(origins) if service not in homes}:
            text += f" {listed(down)} is DOWN; `quorate why` has the reason."
        if running := {(service, homes[service]) for service in concerned if service in homes}:
            text += f" Running now: {view.placed(running)}."
        return text


def await_health(host: Host, command: str, seconds: int) -> None:
    try:
        host.wait_for_success(f"{host.name} to be healthy", command, seconds)
    except Surprise as error:
        raise Failure(str(error), {host.name}) from None
