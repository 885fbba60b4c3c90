"""What the cluster's own code makes of a CIB: a typed reader of the output of quorate-check-nodes.

This module has no rule of the scheduler or the fencer. Only read() needs Quorate; to_json() and from_json()
carry its result to a node that lacks it. A Cib contains passwords: it must never get into the facts."""
import dataclasses
import json
import os
from dataclasses import dataclass
from typing import Any, Iterable, Optional

from quorate_admin import system

PROGRAM = "quorate-check-nodes"
PROGRAM_TIMEOUT_S = 600
NO_CLUSTER = 102                # its exit status when the CIB manager does not answer
PROVEN = "fencing-proven"       # a node attribute: what the last drill has recorded


class Unreadable(Exception):
    """The CIB is; the text says which and why."""


class NoCluster(Unreadable):
    """No file was given, and the cluster does not run on this node."""


@dataclass(frozen=True)
class Secrets:
    """What must not be shown of the messages of one resource's or device's agent."""
    texts: list[str]            # each secret value, in each form that the daemons mask
    files: dict[str, str]       # parameter -> the file in which cibsecret keeps its value on each node
    from_script: bool           # the agent gets a password from a script, so it cannot be recognised


@dataclass(frozen=True)
class Resource:
    """A primitive as it would run on one node. Fence devices and the parts of bundles are not among them."""
    id: str
    standard: str               # in lower case
    provider: str
    type: str
    path: str                   # of the agent; empty for the class systemd
    unit: str                   # for the class systemd, and for service on a node without path; else empty
    parameters: dict[str, str]  # with templates, inheritance and rules resolved
    environment: dict[str, str]     # what the executor adds for an OCF agent; empty for other classes
    is_cloned: bool
    is_connection: bool         # to a remote node
    has_started: bool           # the status shows it as active on this node, or its last start there as good
    after_storage: str          # a resource that starts before it and brings a disk or file system, or empty
    after_unit: str             # likewise one that may be a systemd unit
    secrets: Secrets

    def agent(self) -> str:
        return ":".join(part for part in (self.standard, self.provider, self.type) if part)


@dataclass(frozen=True)
class Service:
    """The agent of a primitive, wherever that may run. The fields are those of Resource."""
    standard: str
    provider: str
    type: str
    path: str
    unit: str


@dataclass(frozen=True)
class Question:
    """How to ask a device whether another node is on. That changes nothing."""
    target: str
    is_listed: bool             # the configuration names the target; otherwise only the agent can tell
    input: str                  # what the fencer would give the agent
    machine: str                # the address and plug in that input; empty if they are not known
    refusal: str                # why the fencer would not run the agent; empty if it would


@dataclass(frozen=True)
class Device:
    """A fence device that one node's fencer may use."""
    id: str
    agent: str
    path: str
    parameters: dict[str, str]
    cuts_storage: bool          # as in Step
    questions: list[Question]   # for the other nodes that it may fence; none for the watchdog
    secrets: Secrets


@dataclass(frozen=True)
class Step:
    """What one device does when one node is fenced."""
    device: str
    agent: str
    nodes: list[str]            # the other nodes that may use it; if empty, only the target itself may
    is_listed: bool             # as in Question
    action: str                 # the cluster's, the device's own for that, or "off" if it cannot reboot
    timeout_s: int              # the device's own for that action, or else the cluster's
    delay_s: int                # the longest wait before that time begins (pcmk_delay_base, pcmk_delay_max)
    cuts_storage: bool          # it leaves the node running: provides=unfencing, or the metadata says so
    has_metadata: bool          # False: its agent gave none here, so only the configuration was seen


@dataclass(frozen=True)
class Fencing:
    """How one node would be fenced if all nodes were online, as the fencer has rehearsed it."""
    is_possible: bool           # by another node, or by its own watchdog; False if fencing is off
    why_not: str                # a clause; empty if it is possible
    needs_unlisted: bool        # that assumes that the agent of a step without is_listed knows the node
    by_watchdog: bool           # the others count on its watchdog when no device succeeds
    action: str                 # stonith-action: "reboot" or "off"
    timeout_s: int              # stonith-timeout
    levels: list[list[str]]     # the device ids of each level that applies, in order; empty without levels
    steps: list[Step]           # of the devices that a fencer would try; a level may name others
    digest: str                 # of the action, timeout, levels and the devices' parameters, also secret ones

    def unconfirmed(self) -> Optional[list[str]]:
        """The devices of which one has yet to show that it knows the node. Empty: none could help. None: the
        configuration is enough."""
        if not self.is_possible:
            return []
        return [step.device for step in self.steps if not step.is_listed] if self.needs_unlisted else None


@dataclass(frozen=True)
class Node:
    name: str
    is_remote: bool
    attributes: dict[str, str]  # the permanent ones
    resources: list[Resource]   # that may run here, also if they are disabled or the node is in standby
    kept_off: list[str]         # those that only a transient node attribute keeps off it at present
    devices: list[Device]       # empty if fencing is off
    fencing: Fencing


@dataclass(frozen=True)
class Cib:
    schema: str                 # validate-with, or "none"
    fencing_is_on: bool
    has_resources: bool
    has_promotable: bool
    self_fences: bool           # stonith-watchdog-timeout is set
    panics_when_fenced: bool    # a node resets itself when it hears that it was fenced
    remote_keys: list[str]      # where the controller looks for its key after PCMK_authkey_location
    alerts: dict[str, str]      # id -> the path of its agent
    unplaced: list[str]         # bundles, and resources that may run on none of these nodes: none is checked
    services: dict[str, Service]    # by id; without fence devices, connections and the parts of bundles
    nodes: dict[str, Node]      # the CIB's cluster nodes, and those that read() was given, spelled as given

    def only(self, node: str) -> "Cib":
        """What that node needs to know: the other nodes lose their resources and devices."""
        return dataclasses.replace(self, nodes={
            name: known if name == node else dataclasses.replace(known, resources=[], kept_off=[], devices=[])
            for name, known in self.nodes.items()})


def to_json(cib: Cib) -> dict[str, Any]:
    """For json.dumps()."""
    return dataclasses.asdict(cib)


def from_json(data: dict[str, Any]) -> Cib:
    """data: from to_json(), or the program's output."""
    def resource(fields: dict[str, Any]) -> Resource:
        return dataclasses.replace(Resource(**fields), secrets=Secrets(**fields["secrets"]))

    def device(fields: dict[str, Any]) -> Device:
        return dataclasses.replace(Device(**fields), secrets=Secrets(**fields["secrets"]),
                                   questions=[Question(**question) for question in fields["questions"]])

    def fencing(fields: dict[str, Any]) -> Fencing:
        return dataclasses.replace(Fencing(**fields), steps=[Step(**step) for step in fields["steps"]])

    def node(fields: dict[str, Any]) -> Node:
        return dataclasses.replace(Node(**fields), resources=list(map(resource, fields["resources"])),
                                   devices=list(map(device, fields["devices"])),
                                   fencing=fencing(fields["fencing"]))

    return dataclasses.replace(Cib(**data), nodes={name: node(each) for name, each in data["nodes"].items()},
                               services={name: Service(**each) for name, each in data["services"].items()})


def program() -> str:
    """It is installed beside this package."""
    return os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), PROGRAM)


def read(path: Optional[str] = None, nodes: Iterable[str] = (), **environment: str) -> Cib:
    """The cluster's CIB, or any file that crm_verify reads. Raises Unreadable.

    nodes: each is in the result, as a cluster node if the CIB does not know it yet."""
    ran = system.run(program(), *(["--xml-file=" + path] if path is not None else []),
                     *("--node=" + name for name in nodes), timeout=PROGRAM_TIMEOUT_S, **environment)
    if ran.status != 0:
        why = system.Ran(ran.status, "", ran.err).last_line() or f"{PROGRAM} ended with status {ran.status}"
        raise NoCluster(why) if ran.status == NO_CLUSTER else Unreadable(why)
    return from_json(json.loads(ran.out))
