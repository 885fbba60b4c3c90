"""What one node knows about itself, without secrets. Changes nothing."""
import contextlib
import hashlib
import json
import os
import re
import select
import shlex
import socket
import time
import xml.etree.ElementTree as ET
from typing import Any, Optional

from quorate_admin import agents, conf, system
from quorate_admin.cib import PROVEN, Cib

Facts = dict[str, Any]
FORMAT = 1
UNITS = ("corosync", "pacemaker", "sbd", "corosync-qdevice")
PCSD_PORT = 2224
LISTEN_S = 5


def own_conf() -> Optional[conf.Conf]:
    text = system.read_text(conf.PATH)
    return conf.Conf(text) if text is not None else None


def own_name(names: list[str]) -> str:
    host = socket.gethostname()
    known = [name for name in names if name.split(".")[0].lower() == host.split(".")[0].lower()]
    return known[0] if known else system.run("crm_node", "--name", timeout=10).out.strip() or host


def resolve(name: str) -> list[str]:
    try:
        return sorted({str(entry[4][0]) for entry in socket.getaddrinfo(name, None)})
    except (OSError, UnicodeError):
        return []


def interfaces() -> dict[str, Any]:
    """Address -> its interface."""
    listed = json.loads(system.run("ip", "-json", "address").out or "[]")
    return {address["local"]: {"name": interface["ifname"], "mtu": interface["mtu"]}
            for interface in listed for address in interface.get("addr_info", []) if "local" in address}


def links_down(own: conf.Conf) -> list[list[str]]:
    """Pairs of node name and link."""
    said = system.run("corosync-cmapctl", "-m", "stats", "stats.knet.").out
    names = {node.get("nodeid"): node.get("name", "") for node in own.nodes}
    down = re.findall(r"node(\d+)\.link(\d)\.connected \(u8\) = 0", said)
    return [[names[node], link] for node, link in down if node in names]


def versions() -> dict[str, Any]:
    said = system.run("pacemakerd", "--features").out
    feature_set = re.search(r"Supporting v([\d.]+)", said)
    engine = re.search(r"version '?(\d[\d.]*)", system.run("corosync", "-v").out)
    return {"feature_set": feature_set[1] if feature_set else "", "corosync": engine[1] if engine else "",
            "is_quorate": "quorate" in (said + system.run("pacemakerd", "--version").out).lower()}


def sbd_facts(node: str, is_running: bool) -> dict[str, Any]:
    text = system.read_text("/etc/default/sbd") or system.read_text("/etc/sysconfig/sbd") or ""
    settings = {}
    for name, value in re.findall(r"(?m)^\s*(SBD_\w+)=(.*)", text):
        with contextlib.suppress(ValueError):
            settings[name] = " ".join(shlex.split(value, comments=True))
    watchdog = settings.get("SBD_WATCHDOG_DEV", "/dev/watchdog")
    disks = {}
    for disk in filter(None, settings.get("SBD_DEVICE", "").split(";")):
        ran = system.run("sbd", "-d", disk, "list", timeout=30)
        has_slot = node in [line.split()[1] for line in ran.out.splitlines() if len(line.split()) > 1]
        disks[disk] = ran.last_line() or "it cannot be read" if ran.status != 0 else \
            "it has no slot for this node" if is_running and not has_slot else ""
    return {"settings": settings, "watchdog": watchdog, "has_watchdog": os.path.exists(watchdog),
            "disks": disks}


def own_cib(given: Optional[str]) -> Optional[Cib]:
    text = given or system.run("cibadmin", "--query", timeout=30).out or \
        system.read_text("/var/lib/pacemaker/cib/cib.xml")
    try:
        return Cib(text) if text else None
    except ET.ParseError:
        return None


def cib_facts(cib: Cib, node: str, names: list[str]) -> dict[str, Any]:
    schema = cib.root.get("validate-with", "none")
    timeout = cib.options.get("fencing-watchdog-timeout", cib.options.get("stonith-watchdog-timeout", "0"))
    return {"schema": schema,
            "has_schema": schema == "none" or os.path.exists(f"/usr/share/pacemaker/{schema}.rng"),
            "needs_fencing": cib.fencing_is_on() and bool(cib.resources),
            "self_fences": not re.fullmatch(r"0+[a-z]*", timeout),
            "has_plugins": any(not r.type.startswith("fence_") for r in cib.devices()),
            "proven": {name: attributes.get(PROVEN, "") for name, attributes in cib.nodes.items()},
            "resources": agents.resource_facts(cib, node),
            "fencing": agents.fencing_facts(cib, node, names) if cib.fencing_is_on() else []}


def collect(names: list[str], cib_text: Optional[str] = None, node: str = "") -> Facts:
    """names: the nodes; if empty, those of corosync.conf. node: this one's, if it is known."""
    own = own_conf()
    links = own.links() if own else {}
    names = names or list(links)
    node = node or own_name(names)
    key = system.read(own.key_file()) if own else None
    is_running = system.unit_state("is-active", "corosync") == "active"
    units = {unit: system.unit_state("is-enabled", unit) for unit in UNITS}
    cib = own_cib(cib_text)
    return {
        "format": FORMAT, "node": node, "nodes": names, "is_running": is_running, "units": units,
        "has_pcsd": system.unit_state("is-active", "pcsd") == "active",
        "conf": own and {"digest": own.digest, "links": links, "needs_key": own.needs_key_file(),
                         "ports": {link: own.port(link) for link in links.get(node, {})},
                         "key": hashlib.sha256(key).hexdigest() if key is not None else ""},
        "resolved": {name: resolve(name)
                     for name in {*names, *(a for n in links.values() for a in n.values())}},
        "interfaces": interfaces(),
        "links_down": links_down(own) if own and is_running else [],
        "versions": versions(),
        "synchronised": system.run("timedatectl", "show", "--value", "-p", "NTPSynchronized").out.strip(),
        "sbd": sbd_facts(node, is_running) if units["sbd"] == "enabled" else None,
        "cib": cib and cib_facts(cib, node, names),
    }


def can_connect(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), 3).close()
        return True
    except OSError:
        return False


def listen(address: str, port: int) -> Optional[socket.socket]:
    s = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
    try:
        s.bind((address, port))
        return s
    except OSError:
        s.close()
        return None


def probe(node: str, links: dict[str, Any], pcsd: dict[str, str]) -> Facts:
    """All nodes do this at once, while corosync runs on none: each sends datagrams from its place on a link
    to the others' places, and notes whose arrive.

    links: link -> {"port": port, "addresses": {node: address}}. pcsd: node -> address."""
    sockets = {s: link for link, place in links.items()
               if (s := listen(place["addresses"][node], place["port"]))}
    heard: dict[str, set[str]] = {link: set() for link in sockets.values()}
    end = time.monotonic() + LISTEN_S
    while sockets and time.monotonic() < end:
        for s, link in sockets.items():
            for address in links[link]["addresses"].values():
                with contextlib.suppress(OSError):
                    s.sendto(b"quorate-check " + node.encode(), (address, links[link]["port"]))
        time.sleep(0.2)
        while (ready := select.select(list(sockets), [], [], 0)[0]) and time.monotonic() < end:
            sender = ready[0].recv(512).decode(errors="replace").removeprefix("quorate-check ")
            heard[sockets[ready[0]]] |= {sender} & set(links[sockets[ready[0]]]["addresses"])
    return {"heard": {link: sorted(senders) for link, senders in heard.items()},
            "pcsd_closed": [name for name, address in pcsd.items() if not can_connect(address, PCSD_PORT)]}
