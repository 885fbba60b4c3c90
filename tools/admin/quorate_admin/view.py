"""The cluster as the roll sees and changes it, through the tools of this node."""
import collections
import re
import shlex
import time
import xml.etree.ElementTree as ET
from typing import Callable, NamedTuple, Optional

from quorate_admin import cib, remote, system

POLL_S = 1
NO_SUCH_OBJECT = 105                # an exit status of the tools
PROMOTED = " (promoted)"
SWITCHED_OFF = ("target-role", "removed")       # causes of the diagnosis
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
        raise Surprise(f"`{shlex.join(command)[:200]}` failed: {ran.last_line() or ran.status}")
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
    resource: str           # of a replica's container, address and connection: their bundle
    name: str               # as in its history: with its number if it is an instance of a unique clone
    node: str
    host: str               # the same, or the node on which that guest node runs
    is_unique: bool         # no other instance can take its place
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
        promoted = {each.resource + PROMOTED for each in working if each.is_promoted}
        unique = {each.name for each in working if each.is_unique}
        return {each.resource for each in working} | unique | promoted

    def counts(self, node: str) -> dict[str, int]:
        """Of each resource that works on the node: its working instances in the whole cluster."""
        everywhere = collections.Counter(each.resource for each in self.instances if each.is_working)
        return {each.resource: everywhere[each.resource] for each in self.on(node) if each.is_working}

    def on(self, node: str) -> list[Instance]:
        return [each for each in self.instances if each.host == node]


def bundles_in(root: ET.Element) -> dict[str, str]:
    """The cluster names those parts after their bundle. The resource inside has a name of its own."""
    parts: dict[str, str] = {}
    for bundle in root.iterfind("resources/bundle"):
        name = bundle.get("id", "")
        form = re.compile(re.escape(name) + "(-(docker|podman|rkt))?-[0-9]+|" + re.escape(name) + "-ip-.+")
        ids = [each.get("id", "") for each in bundle.iterfind("replica/resource")]
        parts.update(dict.fromkeys(filter(form.fullmatch, ids), name))
    return parts


def hosts_in(root: ET.Element) -> dict[str, str]:
    """Of the guest nodes that run."""
    places = {resource.get("id"): node.get("name", "")
              for resource in root.iterfind("resources//resource") for node in resource.iterfind("node")}
    return {node.get("name", ""): places[node.get("id_as_resource")]
            for node in root.iterfind("nodes/node[@id_as_resource]") if node.get("id_as_resource") in places}


def instances_in(root: ET.Element) -> list[Instance]:
    found = []
    unique = set(root.iterfind("resources//clone[@unique='true']//resource"))
    bundles, hosts = bundles_in(root), hosts_in(root)
    for resource in root.iterfind("resources//resource"):
        if resource.get("resource_agent", "").startswith("stonith"):
            continue
        full = resource.get("id", "")
        base = full if full in bundles else full.split(":")[0]
        for node in (each.get("name", "") for each in resource.iterfind("node")):
            found.append(Instance(
                resource=bundles.get(full, base), name=full if resource in unique else base, node=node,
                host=hosts.get(node, node), is_unique=resource in unique,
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


def standby_value(node: str, lifetime: str) -> Optional[str]:
    return attribute("--node", node, "--name", "standby", "--lifetime", lifetime)


def set_standby(node: str, lifetime: str, value: Optional[str]) -> None:
    """None deletes it."""
    change = ["--delete"] if value is None else ["--update", value]
    tool("crm_attribute", "--node", node, "--name", "standby", "--lifetime", lifetime, *change)
