"""The cluster as the roll sees and changes it, through the tools of this node."""
import collections
import time
import xml.etree.ElementTree as ET
from typing import Callable, NamedTuple, Optional

from quorate_admin import cib, remote, system

POLL_S = 1
NO_SUCH_OBJECT = 105                # an exit status of the tools
COUNTED = ("live", "arbiter")       # the bases of a verdict on quorum that come from the present votes
CONNECTION = "ocf:pacemaker:remote"


class Surprise(Exception):
    """The roll must stop; the text says what was found."""


def listed(names: set[str]) -> str:
    return ", ".join(sorted(names))


def placed(pairs: set[tuple[str, str]]) -> str:
    """Of resources and their nodes."""
    return listed({f"{resource} on {node}" for resource, node in pairs})


def tool(*command: str, timeout: Optional[float] = 120) -> str:
    ran = system.run(*command, timeout=timeout)
    if ran.status != 0:
        raise Surprise(f"`{' '.join(command)[:200]}` failed: {ran.last_line() or ran.status}")
    return ran.out


def tool_xml(*command: str) -> ET.Element:
    try:
        return ET.fromstring(tool(*command))
    except ET.ParseError as error:
        raise Surprise(f"{command[0]} gave no XML: {error}") from None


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


class Instance(NamedTuple):
    """A resource that is or may be active on a node. Fence devices are none."""
    resource: str
    name: str               # the same, but with its number if it is an instance of a unique clone
    node: str
    is_connection: bool     # to a remote node
    is_managed: bool
    is_working: bool
    is_promoted: bool


class Status(NamedTuple):
    members: list[str]
    online: set[str]
    unclean: set[str]
    standby: set[str]
    dc: str
    in_maintenance: bool
    instances: list[Instance]
    failures: set[str]
    being_fenced: set[str]

    def services(self) -> set[str]:
        """Such as "web", "db (promoted)", and both "shard" and "shard:0"."""
        working = [each for each in self.instances if each.is_working]
        promoted = {each.resource + " (promoted)" for each in working if each.is_promoted}
        return {each.resource for each in working} | {each.name for each in working} | promoted

    def counts(self, node: str) -> dict[str, int]:
        """Of each resource that works on the node: its working instances in the whole cluster."""
        everywhere = collections.Counter(each.resource for each in self.instances if each.is_working)
        return {each.resource: everywhere[each.resource] for each in self.on(node) if each.is_working}

    def on(self, node: str) -> list[Instance]:
        return [each for each in self.instances if each.node == node]


def instances_in(root: ET.Element) -> list[Instance]:
    found = []
    unique = set(root.iterfind("resources//clone[@unique='true']//resource"))
    for resource in root.iterfind("resources//resource"):
        if resource.get("resource_agent", "").startswith("stonith"):
            continue
        full = resource.get("id", "")
        base = full.split(":")[0]
        for node in resource.iterfind("node"):
            found.append(Instance(
                resource=base, name=full if resource in unique else base, node=node.get("name", ""),
                is_connection=resource.get("resource_agent", "").replace("::", ":") == CONNECTION,
                is_managed=resource.get("managed") == "true",
                is_working=resource.get("active") == "true" and resource.get("failed") != "true",
                is_promoted=resource.get("role") in ("Promoted", "Master")))
    return found


def read_status() -> Status:
    root = tool_xml("crm_mon", "--include=all", "--output-as=xml")
    members = root.findall("nodes/node[@type='member']")
    dc = root.find("summary/current_dc")
    fencings = root.findall(".//fence_event[@status='pending']")
    maintenance_mode = root.find("summary/cluster_options[@maintenance-mode='true']") is not None

    def having(attribute: str) -> set[str]:
        return {node.get("name", "") for node in members if node.get(attribute) == "true"}

    return Status(
        members=[node.get("name", "") for node in members],
        online=having("online") - having("pending") - having("shutdown"),
        unclean=having("unclean"),
        standby=having("standby"),
        dc=dc.get("name", "") if dc is not None else "",
        in_maintenance=maintenance_mode or bool(having("maintenance")),
        instances=instances_in(root),
        failures={f"{failure.get('op_key')} on {failure.get('node')} at {failure.get('last-rc-change')}"
                  for failure in root.iterfind("failures/failure")},
        being_fenced={event.get("target", "") for event in fencings})


def partition() -> set[str]:
    """The members of this node's ring. The CIB learns of a loss later."""
    return set(tool("crm_node", "--partition").split())


def has_joined(node: str) -> bool:
    """The CIB may still show it as online from before, so its own controller is asked too."""
    said = system.run("crmadmin", "--status", node, "--timeout", "5s", timeout=30)
    is_settled = any(state in said.out + said.err for state in ("S_NOT_DC", "S_IDLE"))
    return is_settled and node in read_status().online


class Forecast(NamedTuple):
    """What the what-if analysis says of a standby, in words."""
    losses: list[str]           # and what it could not establish
    up_to_agents: list[str]     # the services that are down unless an agent sets a score or an attribute


def forecast(node: str) -> Forecast:
    """The services after its standby, and quorum once it has left: any job may restart corosync."""
    return forecast_in(tool_xml("crm_simulate", "--live-check", "--what-if=standby:" + node,
                                "--what-if=" + node, "--output-as=xml"), node)


def forecast_in(answer: ET.Element, node: str) -> Forecast:
    standby, quorum = answer.find("rehearsal/failure[standby]"), answer.find("rehearsal/failure[lost]/quorum")
    if standby is None or quorum is None:
        raise Surprise(f"the what-if analysis has no answer for {node}")
    if quorum.get("outcome") == "lost":
        return Forecast([f"the cluster would lose quorum: {quorum.get('text')}"], [])
    if (reset := answer.find("rehearsal/failure[lost]/risk[@code='sbd-reset']")) is not None:
        return Forecast([f"the whole cluster would go down. {reset.get('text')}"], [])
    if quorum.get("outcome") != "survives" or quorum.get("basis") not in COUNTED:
        return Forecast([f"quorum is not checked: {quorum.get('text')}"], [])
    if standby.get("settled") == "false":
        return Forecast(["the cluster would not come to rest"], [])
    found = Forecast([], [])
    for service in standby.iterfind("service[@outcome='stops']"):
        name, why = service.get("id"), service.get("text", "").rstrip(".")
        if service.get("depends-on-agent") == "true":
            found.up_to_agents.append(f"{name} ({why})")
        else:
            part = "part of " if service.find("place") is not None else ""
            found.losses.append(f"{part}{name} would stay down: {why}")
    return found


def attribute(*which: str) -> Optional[str]:
    """None: it is not set. which: options of crm_attribute."""
    ran = system.run("crm_attribute", *which, "--query", "--quiet")
    if ran.status == NO_SUCH_OBJECT:
        return None
    if ran.status != 0:
        raise Surprise(f"`crm_attribute {' '.join(which)} --query` failed: {ran.last_line() or ran.status}")
    return ran.out.strip()


def standby_value(node: str, lifetime: str) -> Optional[str]:
    return attribute("--node", node, "--name", "standby", "--lifetime", lifetime)


def set_standby(node: str, lifetime: str, value: Optional[str]) -> None:
    """None deletes it."""
    change = ["--delete"] if value is None else ["--update", value]
    tool("crm_attribute", "--node", node, "--name", "standby", "--lifetime", lifetime, *change)
