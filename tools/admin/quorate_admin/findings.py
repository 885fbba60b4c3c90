"""Compares the facts of the nodes. Pure."""
import collections
import ipaddress
import shlex
from typing import Any, Callable, Iterator, NamedTuple, Optional

from quorate_admin.facts import PCSD_PORT, Facts

Nodes = dict[str, Facts]
STATUS_OFF = 2          # of a fence agent
OFFSET_MAX_S = 2.0


class Finding(NamedTuple):
    id: str
    subject: str
    text: str           # what is wrong, its consequence, and what to do
    remedy: str = ""    # a command; empty where the right one is not known


def listed(names: Any) -> str:
    *first, last = sorted(names)
    return f"{', '.join(first)} and {last}" if first else str(last)


def variants(nodes: Nodes, value: Callable[[Facts], Any]) -> dict[str, list[str]]:
    """The nodes by their value; None counts for nothing. Empty if all agree."""
    groups: dict[str, list[str]] = collections.defaultdict(list)
    for name, facts in nodes.items():
        if value(facts) is not None:
            groups[str(value(facts))].append(name)
    return groups if len(groups) > 1 else {}


def with_values(groups: dict[str, list[str]]) -> str:
    return "; ".join(f"{value} on {listed(names)}" for value, names in sorted(groups.items()))


def as_camps(groups: dict[str, list[str]]) -> str:
    return " against ".join(listed(names) for names in sorted(groups.values()))


# ---- network ----

def link_address(facts: Facts, node: str, link: str) -> Optional[str]:
    """As the node with these facts sees it."""
    written = (facts["conf"] or {}).get("links", {}).get(node, {}).get(link)
    found = facts["resolved"].get(written)
    return next((a for a in found if a in facts["interfaces"]), found[0]) if found else None


def own_links(facts: Facts) -> dict[str, Any]:
    """Link -> interface, or None."""
    numbers = (facts["conf"] or {}).get("links", {}).get(facts["node"], {})
    return {link: facts["interfaces"].get(link_address(facts, facts["node"], link)) for link in numbers}


def is_loopback(address: str) -> bool:
    return ipaddress.ip_address(address.split("%")[0]).is_loopback


def check_names(nodes: Nodes) -> Iterator[Finding]:
    for name in sorted({name for facts in nodes.values() for name in facts["resolved"]}):
        seen = {node: facts for node, facts in nodes.items() if name in facts["resolved"]}
        unknown = [node for node, facts in seen.items() if not facts["resolved"][name]]
        looped = [node for node, facts in seen.items() if any(map(is_loopback, facts["resolved"][name]))]
        # a node also finds its own name on each of its interfaces
        groups = variants({n: f for n, f in seen.items() if n not in unknown + looped},
                          lambda facts: " ".join(a for a in facts["resolved"][name]
                                                 if not a.startswith("fe80")))
        if unknown:
            yield Finding("name-unknown", name, f"{listed(unknown)} cannot resolve {name}, so pcs, ssh and "
                          "corosync do not reach it by that name. Add it to DNS or to /etc/hosts.")
        if looped and len(nodes) > 1:
            yield Finding("name-loopback", name, f"{name} resolves to a loopback address on "
                          f"{listed(looped)}, so a cluster that uses the name does not form. Give it the "
                          "node's real address in /etc/hosts; Debian's installer writes 127.0.1.1 there.")
        if groups and not set.intersection(*(set(addresses.split()) for addresses in groups)):
            yield Finding("name-differs", name, f"{name} resolves to {with_values(groups)}, so they talk to "
                          "different machines. Correct DNS or /etc/hosts.")


def check_links(nodes: Nodes) -> Iterator[Finding]:
    for name, facts in nodes.items():
        links = own_links(facts)
        for link in (link for link in links if links[link] is None and link_address(facts, name, link)):
            yield Finding("address-missing", name, f"No interface of {name} has "
                          f"{link_address(facts, name, link)}, its address on link {link}, so corosync "
                          "cannot use that link. Correct corosync.conf or the interface.")
        used = [interface["name"] for interface in links.values() if interface]
        for interface in sorted({interface for interface in used if used.count(interface) > 1}):
            yield Finding("links-share-interface", name, f"Two links of {name} use {interface}, so they fail "
                          "together. Give each link its own interface.")
        for peer, link in facts["links_down"]:
            if peer != name and nodes.get(peer, {}).get("is_running"):
                yield Finding("link-down", name, f"{name} does not reach {peer} on link {link}, so the "
                              "cluster has one link less to lose, or is split. Check the cable, the key, and "
                              f"that UDP port {facts['conf']['ports'].get(link)} is open in both directions.")
    for link in sorted({link for facts in nodes.values() for link in own_links(facts)}):
        if groups := variants(nodes, lambda facts: (own_links(facts).get(link) or {}).get("mtu")):
            yield Finding("mtu-differs", "link " + link, f"The MTU of link {link} is {with_values(groups)}, "
                          "so large messages can be lost. Give the interfaces and the switches between them "
                          "the same.")


def check_ports(nodes: Nodes) -> Iterator[Finding]:
    probed = {name: facts["probed"] for name, facts in nodes.items() if "probed" in facts}
    for name, found in probed.items():
        for link, senders in found["heard"].items():
            silent = [peer for peer in probed
                      if peer != name and peer not in senders and link in probed[peer]["heard"]]
            if silent:
                port = nodes[name]["conf"]["ports"][link]
                yield Finding("port-closed", name, f"Nothing from {listed(silent)} arrives at {name} on link "
                              f"{link}, so they cannot form a cluster over it. Open UDP port {port} in that "
                              "direction.")
        for peer in found["pcsd_closed"]:
            yield Finding("port-closed", peer, f"{name} cannot connect to pcsd on {peer}, so pcs cannot "
                          f"manage that node from there. Open TCP port {PCSD_PORT} in that direction.")


# ---- files, versions and clocks ----

def check_files(nodes: Nodes) -> Iterator[Finding]:
    if groups := variants(nodes, lambda facts: facts["conf"]["digest"] if facts["conf"] else "none"):
        yield Finding("conf-differs", "corosync.conf", f"corosync.conf differs: {as_camps(groups)}. They may "
                      "disagree about quorum, or not join. Copy the right one to all nodes.")
    keyed = {name: facts for name, facts in nodes.items() if facts["conf"] and facts["conf"]["needs_key"]}
    if keyless := [name for name, facts in keyed.items() if not facts["conf"]["key"]]:
        yield Finding("key-missing", "authkey", f"Corosync's key is missing on {listed(keyless)}, so it does "
                      "not start there. Copy it from another node.")
    if groups := variants(keyed, lambda facts: facts["conf"]["key"] or None):
        yield Finding("key-differs", "authkey", f"Corosync's key differs: {as_camps(groups)}. After their "
                      "next start they reject each other. Copy the one that is in use to all nodes.")
    for name in \
            sorted({name for facts in nodes.values() if facts["sbd"] for name in facts["sbd"]["settings"]}):
        groups = variants(nodes, lambda facts: facts["sbd"] and facts["sbd"]["settings"].get(name, "unset"))
        if groups and name not in ("SBD_WATCHDOG_DEV", "SBD_OPTS"):
            yield Finding("sbd-differs", name, f"{name} is {with_values(groups)}, so a node may not be reset "
                          "when the others count on it. Give all the same.")
    for unit in next(iter(nodes.values()))["units"]:
        if groups := variants(nodes, lambda facts: "enabled" if facts["units"][unit] == "enabled"
                              else "not enabled"):
            yield Finding("unit-differs", unit, f"{unit} is {with_values(groups)}, so they behave "
                          "differently after a boot. Enable or disable it on all.")


def check_versions(nodes: Nodes) -> Iterator[Finding]:
    def generation(facts: Facts) -> Optional[str]:
        versions = facts["versions"]
        return None if versions["is_quorate"] else ".".join(versions["feature_set"].split(".")[:2]) or None

    if absent := [name for name, facts in nodes.items() if not facts["versions"]["feature_set"]]:
        yield Finding("not-installed", "pacemaker",
                      f"Pacemaker is not installed on {listed(absent)}. Install it.")
    if groups := variants(nodes, generation):
        yield Finding("versions-differ", "pacemaker", f"Pacemaker's feature set is {with_values(groups)}. An "
                      "older node cannot join again under a newer DC. Finish the upgrade.")
    if groups := variants(nodes, lambda facts: facts["versions"]["corosync"].split(".")[0] or None):
        yield Finding("versions-differ", "corosync", f"Corosync's major version is {with_values(groups)}, "
                      "and those cannot form a ring. Upgrade the older ones.")
    for name, facts in nodes.items():
        if facts["cib"] and not facts["cib"]["has_schema"]:
            yield Finding("schema-missing", name, f"{name} lacks the schema {facts['cib']['schema']}, so it "
                          "cannot accept the CIB. Upgrade that node.")


def check_clocks(nodes: Nodes) -> Iterator[Finding]:
    consequence = "Logs cannot be compared, and rules, failure timeouts and certificates go by the wrong " \
        "time."
    for name, facts in nodes.items():
        if abs(facts.get("offset", 0)) > OFFSET_MAX_S:
            yield Finding("clock-offset", name, f"The clock of {name} is at least {abs(facts['offset']):.0f} "
                          f"s {'ahead of' if facts['offset'] > 0 else 'behind'} this machine's. "
                          f"{consequence} Synchronise both with the same source.")
    if free := [name for name, facts in nodes.items() if facts["synchronised"] == "no"]:
        yield Finding("clock-unsynchronised", listed(free), "The clock is not synchronised on "
                      f"{listed(free)}, so it drifts. {consequence} Run chrony or systemd-timesyncd.")


# ---- resources and fencing ----

def check_resources(nodes: Nodes) -> Iterator[Finding]:
    for name, facts in nodes.items():
        for problem in facts["cib"]["resources"] if facts["cib"] else []:
            rsc, kind, words = problem["id"], problem["kind"], problem["words"]
            if kind == "unit-enabled":
                yield Finding(kind, rsc, f"The unit {words} of {rsc} is enabled on {name}: systemd starts it "
                              "at boot, and it then runs twice.",
                              shlex.join(["ssh", name, "systemctl", "disable", words]))
            elif kind == "invalid":
                yield Finding("resource-invalid", rsc, f"The agent of {rsc} rejects its parameters on "
                              f"{name}: \"{words}\". It cannot start there. Correct them, or that node.")
            else:
                yield Finding("agent-missing" if kind == "missing" else "program-missing", rsc,
                              f"{rsc} cannot start on {name}: {words}. Install what is missing, or ban it "
                              "there.")


def answers(nodes: Nodes) -> Iterator[tuple[str, dict[str, Any]]]:
    """The asking node and each answer of a device that is meant for its target, or knows it."""
    for name, facts in nodes.items():
        for answer in facts["cib"]["fencing"] if facts["cib"] else []:
            if answer["is_listed"] or answer["status"] in (0, STATUS_OFF):
                yield name, answer


def check_devices(nodes: Nodes) -> Iterator[Finding]:
    machines = collections.defaultdict(set)
    for name, answer in answers(nodes):
        device, target = answer["device"], answer["target"]
        if answer["machine"]:
            machines[answer["agent"], answer["machine"]].add(target)
        if answer["status"] not in (0, STATUS_OFF):
            yield Finding("device-fails", device, f"{device} gives {name} no status for {target}: "
                          f"\"{answer['words']}\". {name} cannot fence {target} with it. Correct its "
                          "parameters, or the way to the device.")
        elif answer["status"] == STATUS_OFF and target in nodes and not answer["unfences"]:
            yield Finding("device-wrong-machine", device, f"{device} tells {name} that {target} is off, but "
                          "it is running. The device controls another machine, so a fencing would report "
                          f"success while {target} goes on. Correct its plug or address.")
    for (_, machine), targets in sorted(machines.items()):
        if len(targets) > 1:
            yield Finding("plug-shared", listed(targets), f"{listed(targets)} are mapped to one machine "
                          f"({machine}), so fencing one of them hits the other. Correct the host map or the "
                          "devices.")


def check_reach(nodes: Nodes) -> Iterator[Finding]:
    cibs = [facts["cib"] for facts in nodes.values() if facts["cib"]]
    whole = len(nodes) > 1 and all(set(facts["nodes"]) <= set(nodes) for facts in nodes.values())
    if whole and cibs and all(c["needs_fencing"] and not c["self_fences"] and not c["has_plugins"]
                              for c in cibs):
        for target in sorted(set(nodes) - {answer["target"] for _, answer in answers(nodes)}):
            yield Finding("node-without-device", target, f"No other node has a device for {target}: once it "
                          "is lost, nothing is recovered. Add a device for it.")


def check_sbd(nodes: Nodes) -> Iterator[Finding]:
    for name, facts in nodes.items():
        if facts["cib"] and facts["cib"]["self_fences"] and not facts["sbd"]:
            yield Finding("sbd-missing", name, "stonith-watchdog-timeout is set, but sbd is not enabled on "
                          f"{name}, so that node is not reset when the others count on it. Set up sbd there.")
        if facts["sbd"] and not facts["sbd"]["has_watchdog"]:
            yield Finding("watchdog-missing", name, f"{name} has no {facts['sbd']['watchdog']}, so sbd and "
                          "with it the cluster do not start. Load the watchdog's driver at boot.")
        for disk, words in facts["sbd"]["disks"].items() if facts["sbd"] else ():
            if words:
                yield Finding("sbd-disk", name, f"sbd on {name} cannot use {disk}: {words}. The node cannot "
                              "be fenced through it. Connect the disk, or initialise it if no node uses it "
                              "yet.")


CHECKS = (check_names, check_links, check_ports, check_files, check_versions, check_clocks, check_resources,
          check_devices, check_reach, check_sbd)


def compare(nodes: Nodes) -> list[Finding]:
    return [finding for check in CHECKS for finding in check(nodes)] if nodes else []
