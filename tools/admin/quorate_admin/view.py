"""The cluster as the roll sees and changes it, through the tools of this node."""
import time
import xml.etree.ElementTree as ET
from typing import Callable, NamedTuple, Optional

from quorate_admin import system
from quorate_admin.cib import Cib, is_true

POLL_S = 1


class Surprise(Exception):
    """The roll must stop; the text says what was found."""


def tool(*command: str, timeout: Optional[float] = 120) -> str:
    ran = system.run(*command, timeout=timeout)
    if ran.status != 0:
        raise Surprise(f"`{' '.join(command)}` failed: {ran.last_line() or ran.status}")
    return ran.out


def tool_xml(*command: str) -> ET.Element:
    try:
        return ET.fromstring(tool(*command, "--output-as=xml"))
    except ET.ParseError as error:
        raise Surprise(f"{command[0]} gave no XML: {error}") from None


def read_cib() -> Cib:
    return Cib(tool("cibadmin", "--query"))


def wait_for(what: str, condition: Callable[[], bool], seconds: float) -> None:
    """A tool that fails meanwhile means "not yet"."""
    end, last = time.monotonic() + seconds, ""
    while True:
        try:
            if condition():
                return
        except Surprise as error:
            last = f" ({error})"
        if time.monotonic() > end:
            raise Surprise(f"waited {seconds:.0f} s in vain for {what}{last}")
        time.sleep(POLL_S)


class Status(NamedTuple):
    members: list[str]
    online: set[str]
    unclean: set[str]
    standby: set[str]
    dc: str
    in_maintenance: bool
    promoted_on: set[str]
    services: set[str]      # "web", or "db (promoted)"
    failures: set[str]


def read_status() -> Status:
    root = tool_xml("crm_mon", "--include=all")
    members = root.findall("nodes/node[@type='member']")
    active = [r for r in root.iterfind("resources//resource[@active='true']")
              if not r.get("resource_agent", "").startswith("stonith") and r.get("failed") != "true"]
    promoted = [r for r in active if r.get("role") in ("Promoted", "Master")]

    def having(attribute: str) -> set[str]:
        return {node.get("name", "") for node in members if is_true(node.get(attribute))}

    def name(resource: ET.Element) -> str:
        return resource.get("id", "").split(":")[0]

    return Status(
        [node.get("name", "") for node in members], having("online") - having("pending"), having("unclean"),
        having("standby"), next((dc.get("name", "") for dc in root.iterfind("summary/current_dc")), ""),
        root.find("summary/cluster_options[@maintenance-mode='true']") is not None or
        bool(having("maintenance")),
        {node.get("name", "") for r in promoted for node in r.iterfind("node")},
        {name(r) for r in active} | {name(r) + " (promoted)" for r in promoted},
        {f"{f.get('op_key')} on {f.get('node')} at {f.get('last-rc-change')}"
         for f in root.iterfind("failures/failure")})


def lost_without(node: str) -> list[str]:
    """What the what-if analysis says would be lost, in words."""
    failure = tool_xml("crm_simulate", "--live-check", "--what-if=" + node).find("rehearsal/failure")
    if failure is None:
        raise Surprise(f"the what-if analysis has no answer for {node}")
    lost = [f"{service.get('id')} would stay down: {service.get('text')}"
            for service in failure.iterfind("service[@outcome='stops']")]
    return lost + ([] if is_true(failure.get("quorum")) else ["the cluster would lose quorum"])


def standby_value(node: str, lifetime: str) -> Optional[str]:
    ran = system.run("crm_attribute", "--node", node, "--name", "standby", "--lifetime", lifetime, "--query",
                     "--quiet")
    return ran.out.strip() if ran.status == 0 else None


def set_standby(node: str, lifetime: str, value: Optional[str]) -> None:
    """None deletes it."""
    tool("crm_attribute", "--node", node, "--name", "standby", "--lifetime", lifetime,
         *(["--delete"] if value is None else ["--update", value]))
