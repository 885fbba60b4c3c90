"""How far a roll has come. It is kept in a file of the node that runs it, so that it can be continued."""
import dataclasses
import enum
import json
import os
import shlex
import xml.etree.ElementTree as ET
from dataclasses import dataclass, field
from typing import Optional

from quorate_admin import remote, system
from quorate_admin.records import record
from quorate_admin.view import Surprise

FOLDER = "/var/lib/pacemaker"
FILE = FOLDER + "/roll-v1.json"
FILE_MAX = 16 << 20
LIFETIMES = ("reboot", "forever")
TIMEOUT_S = 900
STABLE_S = 30
Scores = dict[str, dict[str, int]]      # promotion scores, by service and node


class Damaged(Surprise):
    """The file is."""


class Step(str, enum.Enum):
    """What comes next for a node. A command goes through all, and the drill skips REBOOT."""
    BEGIN = "begin"         # nothing is changed yet
    EMPTY = "empty"         # only its standby may be changed, so that can be taken back
    WORK = "work"           # the command or a fencing may have begun
    REBOOT = "reboot"       # the command has succeeded; the node reboots if it shall, and joins
    RELEASE = "release"     # its standby ends
    VERIFY = "verify"       # the node is healthy, and the services work on it


@dataclass
class Changes:
    """What a roll has changed of one node, as it was before. None: not changed."""
    node: str
    standby: Optional[dict[str, Optional[str]]] = None      # by lifetime; a value None: it was not set
    levels: Optional[list[str]] = None                      # as XML

    def validate(self) -> None:
        if self.standby is not None and set(self.standby) != set(LIFETIMES):
            raise ValueError("standby needs the keys reboot and forever")
        for level in self.levels or []:
            try:
                ET.fromstring(level)
            except ET.ParseError as error:
                raise ValueError(f"levels has no XML: {error}") from None


@dataclass
class Turn:
    """The progress of the node that is being worked on."""
    step: Step = Step.BEGIN
    standby: Optional[dict[str, Optional[str]]] = None      # as in Changes
    levels: Optional[list[str]] = None                      # likewise
    units: list[str] = field(default_factory=list)          # that were active on the empty node
    votes: int = 0                                          # that it saw, and must see again
    instances: dict[str, int] = field(default_factory=dict)     # how many must work again, of what it ran
    probes: Optional[list[str]] = None                      # the earlier ones that found a service there
    foreign: list[str] = field(default_factory=list)        # resources' units that ran there on their own
    job: Optional[str] = None                               # the id of a run whose result is not known yet
    boot_ids: Optional[dict[str, str]] = None               # before a reboot or fencing that was begun
    fenced: bool = False                                    # that fencing was seen to succeed
    rounds_done: int = 0                                    # of the drill
    digest: str = ""                                        # of the fencing that these rounds have tried
    origins: dict[str, str] = field(default_factory=dict)       # where the services worked before they moved


@dataclass
class State:
    command: str                    # empty: the fencing drill
    reboot: bool
    timeout: int
    rsh: str
    left: list[str]                 # the first is being worked on
    total: int
    services: list[str]             # that ran at the beginning
    online: list[str] = field(default_factory=list)         # the nodes at the beginning
    id: str = ""                    # in the cluster's lock; empty: it has not been taken yet
    job_timeout: Optional[int] = None
    healthy: Optional[str] = None
    trusts_agents: bool = False
    failures: Optional[list[str]] = None    # that were there at the beginning, or have been reported
    ignores_scores: bool = False
    scores: Optional[Scores] = None         # of the instances that were fit at the beginning
    rollback: Optional[str] = None
    stable: int = STABLE_S
    done: list[str] = field(default_factory=list)           # the nodes that have had the command
    tried: list[str] = field(default_factory=list)          # the services that were watched on one of those
    suspects: list[str] = field(default_factory=list)       # the nodes on which a service has failed since
    setback: Optional[str] = None           # what has failed; the job of the nodes that are left is rollback
    turn: Turn = field(default_factory=Turn)

    def job(self) -> str:
        return self.rollback if self.setback is not None and self.rollback is not None else self.command

    def deploys(self) -> bool:
        """Whether services are tried and moved back. A drill or a rollback brings no new version."""
        return bool(self.command) and self.setback is None

    def changes(self) -> Changes:
        return Changes(self.left[0] if self.left else "", self.turn.standby, self.turn.levels)

    def resets(self) -> bool:
        return self.reboot or not self.command

    def options(self) -> list[str]:
        """Of a new roll with the same job."""
        words = ["--command", self.command] if self.command else ["--fence"]
        if self.reboot:
            words.append("--reboot")
        if self.trusts_agents:
            words.append("--trust-agents")
        if self.ignores_scores:
            words.append("--ignore-scores")
        for option, value, default in (("--job-timeout", self.job_timeout, None),
                                       ("--healthy", self.healthy, None),
                                       ("--rollback", self.rollback, None),
                                       ("--stable", self.stable, STABLE_S),
                                       ("--timeout", self.timeout, TIMEOUT_S),
                                       ("--rsh", self.rsh, remote.RSH)):
            if value != default:
                words += [option, str(value)]
        return words

    def validate(self) -> None:
        self.changes().validate()
        if self.timeout < 1 or self.turn.rounds_done < 0:
            raise ValueError("timeout or rounds_done is too small")
        if not shlex.split(self.rsh):
            raise ValueError("rsh is empty")
        if self.turn.boot_ids is not None and self.changes().node not in self.turn.boot_ids:
            raise ValueError("boot_ids lacks the first node of left")
        is_in_standby = self.turn.step not in (Step.BEGIN, Step.VERIFY)
        if is_in_standby and self.turn.standby is None:
            raise ValueError(f"the step {self.turn.step.value} needs standby")

    def save(self) -> None:
        """The file is flat: the fields of the turn stand beside the others."""
        fields = dataclasses.asdict(self)
        fields.update(fields.pop("turn"))
        system.write_durably(FILE, json.dumps(fields))


def parse(text: bytes) -> State:
    """Raises ValueError."""
    fields = json.loads(text)
    state = record(State, fields)
    state.turn = record(Turn, fields)
    if "step" not in fields:
        raise ValueError("step is missing")
    state.validate()
    return state


def load() -> Optional[State]:
    """None: there is no file."""
    try:
        with open(FILE, "rb") as file:
            return parse(file.read(FILE_MAX))
    except FileNotFoundError:
        return None
    except (ValueError, RecursionError) as error:
        raise Damaged(f"{FILE} is damaged: {error}") from None


def forget() -> None:
    if os.path.lexists(FILE):
        os.unlink(FILE)
