"""The cluster as the roll sees and changes it, through the tools of this node."""
import collections
import dataclasses
import json
import shlex
import time
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from typing import Callable, NamedTuple, Optional, TypeVar

from quorate_admin import cib, records, remote, system

T = TypeVar("T")
POLL_S = 1
NO_SUCH_OBJECT = 105                # an exit status of the tools
PROMOTED = " (promoted)"
SWITCHED_OFF = ("target-role", "removed")       # causes of the diagnosis
CONNECTION = "ocf:pacemaker:remote"


class Surprise(Exception):
    """The roll must stop; the text says what was found."""


class Failure(Surprise):
    """A service has failed, which a job may have caused. nodes: where; none if that is not known."""

    def __init__(self, text: str, nodes: set[str]) -> None:
        super().__init__(text)
        self.nodes = nodes


def listed(names: set[str]) -> str:
    return ", ".join(sorted(names))


def placed(pairs: set[tuple[str, str]]) -> str:
    """Of resources and their nodes."""
    return listed({f"{resource} on {node}" for resource, node in pairs})


def tool(*command: str, timeout: Optional[float] = 120) -> str:
    ran = system.run(*command, timeout=timeout)
    if ran.status != 0:
        raise Surprise(f"`{shlex.join(command)[:200]}` failed: {ran.last_line() or ran.status}")
    return ran.out


def tool_xml(*command: str) -> ET.Element:
    try:
        return ET.fromstring(tool(*command))
    except ET.ParseError as error:
        raise Surprise(f"{command[0]} gave no XML: {error}") from None


def ask(kind: type[T], subcommand: str, *words: str, launcher: tuple[str, ...] = (), **environment: str) -> T:
    """The JSON of `quorate`. A refusal has an exit status other than 0, so only the answer counts."""
    ran = system.run(*launcher, "quorate", subcommand, "--json", *words, timeout=None, **environment)
    try:
        answer = json.loads(ran.out)
        if isinstance(answer, dict) and answer.get("result") == "error":
            raise Surprise(f"`quorate {subcommand}` failed: {str(answer.get('message')).rstrip('.')}")
        return records.record(kind, answer)
    except ValueError as error:
        why = system.Ran(ran.status, "", ran.err).last_line() or error
        raise Surprise(f"`quorate {subcommand}` gave no answer: {why}") from None


def configuration() -> ET.Element:
    return tool_xml("cibadmin", "--query", "--scope", "configuration")


def read_cib(nodes: list[str]) -> cib.Cib:
    try:
        return cib.read(nodes=nodes)
    except cib.Unreadable as error:
        raise Surprise(str(error)) from None


def wait_for(what: str, condition: Callable[[], bool], seconds: float) -> None:
    """A tool or a login that fails meanwhile means "not yet"."""
    end = time.monotonic() + seconds
    while True:
        reason = ""
        try:
            if condition():
                return
        except (Surprise, remote.Unreachable) as error:
            reason = f" ({error})"
        if time.monotonic() > end:
            raise Surprise(f"waited {seconds:.0f} s in vain for {what}{reason}")
        time.sleep(POLL_S)


def wait_for_rest(seconds: int) -> None:
    tool("crm_resource", "--wait", f"--timeout={seconds}s", timeout=None)


@dataclass
class Instance:
    """A primitive that is or may be active on a node. This and the next three classes are in quorate(8)."""
    resource: str
    name: str               # as in its history: with its number if it is an instance of a unique clone
    kind: str
    node: str
    host: str               # the same, or the node on which that guest node runs
    unique: bool            # no other instance can take its place
    managed: bool
    working: bool
    promoted: bool


@dataclass
class Service:
    id: str
    kind: str
    service: bool           # False: a fence device or a connection
    promotable: bool
    disabled: bool
    problem: bool
    state: str
    diagnosis: Optional[str]
    instances: list[Instance]

    def home(self) -> Optional[str]:
        """The one node on which it, or its primary, works. A guest node's services move with that guest."""
        hosts = {each.host for each in self.instances if each.working and
                 (each.promoted if self.promotable else each.node == each.host)}
        moves = self.service and (self.promotable or self.kind in ("primitive", "group"))
        return hosts.pop() if moves and len(hosts) == 1 and self.state not in ("down", "blocked") else None


@dataclass
class Node:
    name: str
    kind: str
    state: str
    standby: bool
    maintenance: bool
    shutting_down: bool


@dataclass
class Judgement:
    dc: Optional[str]
    maintenance: bool
    nodes: list[Node]
    services: list[Service]


class Status(NamedTuple):
    members: list[str]
    online: set[str]
    unclean: set[str]
    standby: set[str]
    dc: str
    in_maintenance: bool
    judged: list[Service]
    instances: list[Instance]       # without fence devices; what the cluster adds to a bundle has its name
    failures: dict[str, tuple[str, str]]        # in words -> the resource and the node
    being_fenced: set[str]

    def services(self) -> set[str]:
        """Such as "web", "db (promoted)", and both "shard" and "shard:0"."""
        working = [each for each in self.instances if each.working]
        promoted = {each.resource + PROMOTED for each in working if each.promoted}
        unique = {each.name for each in working if each.unique}
        return {each.resource for each in working} | unique | promoted

    def counts(self, node: str) -> dict[str, int]:
        """Of each resource that works on the node: its working instances in the whole cluster."""
        everywhere = collections.Counter(each.resource for each in self.instances if each.working)
        return {each.resource: everywhere[each.resource] for each in self.on(node) if each.working}

    def on(self, node: str) -> list[Instance]:
        return [each for each in self.instances if each.host == node]

    def has_promoted(self, node: str) -> bool:
        return any(each.promoted for each in self.on(node))

    def failed_on(self, node: str) -> set[str]:
        return {resource for resource, where in self.failures.values() if where == node}

    def homes(self) -> dict[str, str]:
        """Of the services that `quorate move` can take from one node to another."""
        return {each.id: home for each in self.judged if (home := each.home()) is not None}

    def promotable(self) -> set[str]:
        return {each.id for each in self.judged if each.promotable}


def failure_in(element: ET.Element) -> tuple[str, tuple[str, str]]:
    key, node = element.get("op_key", ""), element.get("node", "")
    resource = key.rpartition(f"_{element.get('task')}_")[0] or key.rsplit("_", 2)[0]
    return f"{key} on {node} at {element.get('last-rc-change')}", (resource, node)


def read_status() -> Status:
    """The failed actions and the fencings are records, and no part of the judgement."""
    now = ask(Judgement, "status")
    root = tool_xml("crm_mon", "--include=all", "--output-as=xml")
    members = [node for node in now.nodes if node.kind == "cluster"]
    return Status(
        members=[node.name for node in members],
        online={node.name for node in members if node.state == "online" and not node.shutting_down},
        unclean={node.name for node in members if node.state == "unclean"},
        standby={node.name for node in members if node.standby},
        dc=now.dc or "",
        in_maintenance=now.maintenance or any(node.maintenance for node in members),
        judged=now.services,
        instances=[dataclasses.replace(each, resource=service.id) if each.kind == "bundle" else each
                   for service in now.services for each in service.instances if each.kind != "device"],
        failures=dict(map(failure_in, root.iterfind("failures/failure"))),
        being_fenced={each.get("target", "") for each in root.iterfind(".//fence_event[@status='pending']")})


def is_switched_off(service: str) -> bool:
    """Whether one of Status.services() is deleted, or down because it or what it needs is disabled."""
    name = service.removesuffix(PROMOTED).split(":")[0]
    if not any(each.get("id") == name for each in configuration().iterfind("resources//*")):
        return True
    answer = tool_xml("crm_resource", "--why", "--resource", name, "--output-as=xml")
    return any(cause.get("code") in SWITCHED_OFF for cause in answer.iterfind(".//finding/cause"))


def partition() -> set[str]:
    """The members of this node's ring. The CIB learns of a loss later."""
    return set(tool("crm_node", "--partition").split())


def has_joined(node: str) -> bool:
    """The CIB may still show it as online from before, so its own controller is asked too."""
    said = system.run("crmadmin", "--status", node, "--timeout", "5s", timeout=30)
    is_settled = any(state in said.out + said.err for state in ("S_NOT_DC", "S_IDLE"))
    return is_settled and node in read_status().online


def attribute(*which: str) -> Optional[str]:
    """None: it is not set. which: options of crm_attribute."""
    ran = system.run("crm_attribute", *which, "--query", "--quiet")
    if ran.status == NO_SUCH_OBJECT:
        return None
    if ran.status != 0:
        raise Surprise(f"`crm_attribute {shlex.join(which)} --query` failed: {ran.last_line() or ran.status}")
    return ran.out.strip()
