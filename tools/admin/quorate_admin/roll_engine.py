"""What the roll asks of `quorate`, which plans every change: the replicas as they are, the plan for a standby
or a move, and the change itself. quorate(8) has the JSON."""
import tempfile
from dataclasses import dataclass, field
from typing import Optional

from quorate_admin.view import Surprise, ask

PROMOTED = "Promoted"
# An interruption of the roll kills its child. A move must go on, and remove its constraint.
DETACHED = ("setsid", "--fork", "--wait")


@dataclass(frozen=True)
class Place:
    host: str       # the node, or the one on which that guest node runs
    role: str


@dataclass
class Replica:
    """An instance of a promotable clone or bundle."""
    host: str
    role: str
    score: Optional[int]
    fit: Optional[bool]     # None: no node has a score

    def is_promoted(self) -> bool:
        return self.role == PROMOTED


Replicas = dict[str, list[Replica]]     # by service


@dataclass
class Service:
    id: str
    replicas: list[Replica]


@dataclass
class Status:
    services: list[Service]


@dataclass
class Forecast:
    """For one service."""
    id: str
    service: bool       # False: a fence device or a connection
    before: list[Place]
    after: list[Place]
    may_stay_down: bool
    depends_on: Optional[str]

    def gains(self) -> set[Place]:
        return set(self.after) - set(self.before) if self.service else set()


@dataclass
class Obstacle:
    code: str
    text: str
    resource: Optional[str]
    depends_on: Optional[str] = None    # a score or attribute that an agent may yet set


@dataclass
class Plan:
    id: str = ""
    obstacles: list[Obstacle] = field(default_factory=list)
    services: list[Forecast] = field(default_factory=list)
    removed_pins: list[str] = field(default_factory=list)

    def refusals(self) -> list[str]:
        return [each.text for each in self.obstacles if each.depends_on is None]

    def up_to_agents(self) -> list[str]:
        """The services that are down unless an agent sets a score or an attribute."""
        needs = {each.id: each.depends_on for each in self.services if each.may_stay_down}
        needs.update({each.resource or "": each.depends_on for each in self.obstacles if each.depends_on})
        return [f"{name} (it needs {what})" for name, what in needs.items()]

    def successors(self) -> set[str]:
        """The nodes that get a service or a role."""
        return {place.host for each in self.services for place in each.gains()}

    def promoted_on(self, nodes: list[str]) -> list[str]:
        """The services that get a primary on one of these nodes."""
        return [each.id for each in self.services
                if any(Place(node, PROMOTED) in each.gains() for node in nodes)]


@dataclass
class Result:
    result: str
    message: str
    plan: Optional[Plan]

    def is_stale(self) -> bool:
        return self.plan is not None and any(each.code == "stale-plan" for each in self.plan.obstacles)


def replicas() -> Replicas:
    return {each.id: each.replicas for each in ask(Status, "status").services if each.replicas}


def plan(subcommand: str, *names: str) -> Plan:
    answer = ask(Result, subcommand, "--dry-run", "--", *names)
    if answer.plan is None:
        raise Surprise(f"`quorate {subcommand}` has no plan: {answer.message.rstrip('.')}")
    return answer.plan


def plan_move(subcommand: str, service: str, node: str) -> Plan:
    """Of a move or switchover. Both delete a pin, but the roll must leave the configuration as it was."""
    found = plan(subcommand, service, node)
    found.obstacles += [Obstacle("pinned", f"It is pinned by {pin}.", service) for pin in found.removed_pins]
    return found


def carry_out(judged: Plan, seconds: int, subcommand: str, *names: str) -> Result:
    """Only if the plan is still that one. Its obstacles are overridden, so the caller must have judged them.

    The roll judges the outcome itself, and has its own way back. The administrator's undo record stays."""
    with tempfile.TemporaryDirectory() as folder:
        answer = ask(Result, subcommand, "--yes", "--keep", "--expect=" + judged.id, f"--timeout={seconds}s",
                     *(["--force"] if judged.obstacles else []), "--", *names, launcher=DETACHED,
                     XDG_STATE_HOME=folder)
    if answer.result == "timed-out":
        command = " ".join(["quorate", subcommand, *names])
        raise Surprise(f"`{command}` has not ended: {answer.message.rstrip('.')}")
    return answer
