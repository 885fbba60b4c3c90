"""The fencing drill: a node is really fenced, and must be the only one that goes down."""
import time
import xml.etree.ElementTree as ET
from typing import Optional

from quorate_admin import remote, system, view
from quorate_admin.cib import PROVEN, Cib, names_target
from quorate_admin.view import Surprise

LEVEL_ID = "quorate-roll-level"
# They leave the node running, so that its end cannot be seen.
NO_RESET = ("fence_scsi", "fence_mpath", "fence_kdump")


def boot_id(shell: remote.Remote, node: str) -> Optional[str]:
    """None: it does not answer."""
    ran = shell.run(node, "cat /proc/sys/kernel/random/boot_id", timeout=20)
    return ran.out.strip() if ran.status == 0 else None


def rounds(cib: Cib, node: str) -> list[list[str]]:
    """The devices of each fencing of the node that resets it. An empty list stands for the fencer's
    choice."""
    gentle = {d.id for d in cib.devices() if d.type in NO_RESET or d.meta.get("provides") == "unfencing"}
    if levels := cib.levels(node):
        return [level for level in levels if not set(level) <= gentle]
    own = {d.id for d in cib.devices() if names_target(d, node) is not False}
    return [[device] for device in sorted(own - gentle)] if own & gentle else [[]]


def own_levels(cib: Cib, node: str) -> list[str]:
    """Those that name the node itself, as XML."""
    return [ET.tostring(level, encoding="unicode").strip()
            for level in cib.root.iterfind("configuration/fencing-topology/fencing-level")
            if level.get("target") == node]


def replace_levels(node: str, levels: list[str]) -> None:
    """In one change. Levels that name a node take precedence over those with a pattern or an attribute."""
    present = view.read_cib().root.find("configuration/fencing-topology")
    topology = ET.Element("fencing-topology")
    if present is not None:
        topology.extend([level for level in present if level.get("target") != node])
    topology.extend(map(ET.fromstring, levels))
    text = ET.tostring(topology, encoding="unicode")
    if present is not None:
        view.tool("cibadmin", "--replace", "--scope", "fencing-topology", "--xml-text", text)
    elif levels:
        view.tool("cibadmin", "--create", "--scope", "configuration", "--xml-text", text)


def only_level(node: str, devices: list[str]) -> list[str]:
    level = ET.Element("fencing-level", id=LEVEL_ID, target=node, index="1", devices=",".join(devices))
    return [ET.tostring(level, encoding="unicode")]


def fence(node: str, seconds: int) -> Optional[str]:
    """None, or why it failed."""
    ran = system.run("stonith_admin", "--reboot", node, "--timeout", str(seconds), timeout=None)
    return None if ran.status == 0 else ran.last_line() or f"status {ran.status}"


def judge(shell: remote.Remote, node: str, through: str, before: dict[str, str],
          failure: Optional[str]) -> None:
    """Right after a fencing has ended, the node must be off or have booted again, and no other."""
    now = remote.on_each(before, lambda name: boot_id(shell, name))
    others = sorted(name for name in before if name != node and now[name] != before[name])
    if others:
        raise Surprise(f"fencing {node}{through} reset {', '.join(others)}: the plug or address that is "
                       f"configured for {node} belongs to {others[0]}. Correct the devices of both before "
                       "anything else")
    if failure:
        raise Surprise(f"fencing {node}{through} failed: {failure}")
    if now[node] == before[node]:
        raise Surprise(f"fencing {node}{through} reported success, but {node} still runs: the device "
                       f"controls another machine. Correct it, and start the cluster on {node} again")


def record_proof(node: str, count: int) -> None:
    """A change of the configuration, so the record of incidents keeps it too."""
    view.tool("crm_attribute", "--node", node, "--name", PROVEN, "--update",
              f"{time.strftime('%Y-%m-%d %H:%M:%SZ', time.gmtime())}, {system.counted(count, 'level')}")
