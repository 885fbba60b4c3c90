"""Compares the facts of the nodes. Pure."""
import collections
import dataclasses
import ipaddress
import shlex
from typing import Iterable, Iterator, Mapping

from quorate_admin import proof, release
from quorate_admin.agents import REJECTIONS, Answer
from quorate_admin.collect import PCSD_PORT
from quorate_admin.facts import ADVICE, NOTE, PROBLEM, SKIPPED, CibFacts, Facts, Finding, Interface, Nodes
from quorate_admin.facts import not_checked, note, rejection
from quorate_admin.ports import Heard, Link

STATUS_ON, STATUS_OFF = 0, 2        # of a fence agent
OFFSET_MAX_S = 2.0
WRONG_TIME = "Logs cannot be compared, and rules, failure timeouts and certificates go by the wrong time."
OWN_TO_EACH_NODE = ("SBD_WATCHDOG_DEV", "SBD_OPTS")

Camps = dict[str, list[str]]        # the nodes by their value


def listed(names: Iterable[str]) -> str:
    *first, last = sorted(names)
    return f"{', '.join(first)} and {last}" if first else last


def disagreement(values: Mapping[str, object]) -> Camps:
    """values: by node. Empty if all agree."""
    camps: Camps = collections.defaultdict(list)
    for name, value in values.items():
        camps[str(value)].append(name)
    return camps if len(camps) > 1 else {}


def with_values(camps: Camps) -> str:
    return "; ".join(f"{value} on {listed(names)}" for value, names in sorted(camps.items()))


def against(camps: Camps) -> str:
    return " against ".join(listed(names) for names in sorted(camps.values()))


def cibs(nodes: Nodes) -> dict[str, CibFacts]:
    return {name: facts.cib for name, facts in nodes.items() if facts.cib}


# ---- network ----

def own_addresses(facts: Facts) -> dict[str, str]:
    """By link, for those whose address resolves."""
    written = facts.conf.links.get(facts.node, {}) if facts.conf else {}
    resolved = {link: facts.resolved[name] for link, name in written.items() if facts.resolved.get(name)}
    return {link: next((address for address in addresses if address in facts.interfaces), addresses[0])
            for link, addresses in resolved.items()}


def own_interfaces(facts: Facts) -> dict[str, Interface]:
    """By link, for those that have one."""
    return {link: facts.interfaces[address] for link, address in own_addresses(facts).items()
            if address in facts.interfaces}


def port_of(facts: Facts, link: str) -> int:
    return facts.conf.ports.get(link, 0) if facts.conf else 0


def common_links(nodes: Nodes) -> list[Link]:
    """Those on which every node has an address, and the same port."""
    addresses = {name: own_addresses(facts) for name, facts in nodes.items()}
    links = []
    for link in sorted(set.intersection(*(set(own) for own in addresses.values()))):
        port, *others = {port_of(facts, link) for facts in nodes.values()}
        if not others:
            links.append(Link(link, port, {name: addresses[name][link] for name in nodes}))
    return links


def is_loopback(address: str) -> bool:
    try:
        return ipaddress.ip_address(address.split("%")[0]).is_loopback
    except ValueError:
        return False


def check_name(name: str, seen: dict[str, list[str]], is_alone: bool) -> Iterator[Finding]:
    """seen: what each node resolves the name to."""
    unknown = [node for node, addresses in seen.items() if not addresses]
    looped = [node for node, addresses in seen.items() if any(map(is_loopback, addresses))]
    # a node also finds its own name on each of its interfaces
    routed = {node: {address for address in addresses if not address.startswith("fe80")}
              for node, addresses in seen.items() if node not in unknown + looped}
    camps = disagreement({node: " ".join(sorted(addresses)) for node, addresses in routed.items()})
    if unknown:
        yield Finding("name-unknown", name, f"{listed(unknown)} cannot resolve {name}, so pcs, ssh and "
                      "corosync do not reach it by that name. Add it to DNS or to /etc/hosts.")
    if looped and not is_alone:
        yield Finding("name-loopback", name, f"{name} resolves to a loopback address on {listed(looped)}, so "
                      "a cluster that uses the name does not form. Give it the node's real address in "
                      "/etc/hosts; Debian's installer writes 127.0.1.1 there.")
    if camps and not set.intersection(*routed.values()):
        yield Finding("name-differs", name, f"{name} resolves to {with_values(camps)}, so they talk to "
                      "different machines. Correct DNS or /etc/hosts.")


def check_names(nodes: Nodes) -> Iterator[Finding]:
    seen: dict[str, dict[str, list[str]]] = collections.defaultdict(dict)
    for node, facts in nodes.items():
        for name, addresses in facts.resolved.items():
            seen[name][node] = addresses
    for name in sorted(seen):
        yield from check_name(name, seen[name], is_alone=len(nodes) == 1)


def check_interfaces(nodes: Nodes) -> Iterator[Finding]:
    mtus: dict[str, dict[str, int]] = collections.defaultdict(dict)
    for name, facts in nodes.items():
        interfaces = own_interfaces(facts)
        for link, address in own_addresses(facts).items():
            if link in interfaces:
                mtus[link][name] = interfaces[link].mtu
            elif facts.interfaces:
                yield Finding("address-missing", name, f"No interface of {name} has {address}, its address "
                              f"on link {link}, so corosync cannot use that link. Correct corosync.conf or "
                              "the interface.")
        uses = collections.Counter(interface.name for interface in interfaces.values())
        for shared in sorted(interface for interface, count in uses.items() if count > 1):
            yield Finding("links-share-interface", name, f"Two links of {name} use {shared}, so they fail "
                          "together. Give each link its own interface.")
    for link in sorted(mtus):
        if camps := disagreement(mtus[link]):
            yield Finding("mtu-differs", "link " + link, f"The MTU of link {link} is {with_values(camps)}, "
                          "so large messages can be lost. Give the interfaces and the switches between them "
                          "the same.")


def check_connections(nodes: Nodes) -> Iterator[Finding]:
    running = {name for name, facts in nodes.items() if facts.is_running}
    for name, facts in nodes.items():
        for peer, link in facts.links_down:
            if peer != name and peer in running:
                yield Finding("link-down", name, f"{name} does not reach {peer} on link {link}, so the "
                              "cluster has one link less to lose, or is split. Check the cable, the key, and "
                              f"that UDP port {port_of(facts, link)} is open in both directions.")
        for peer in facts.pcsd_closed:
            yield Finding("port-closed", peer, f"{name} cannot connect to pcsd on {peer}, so pcs cannot "
                          f"manage that node from there. Open TCP port {PCSD_PORT} in that direction.")


def check_ports(nodes: Nodes, heard: dict[str, Heard]) -> Iterator[Finding]:
    """heard: by the nodes that listened at the same time."""
    for link in sorted({link for facts in nodes.values() if facts.conf for link in facts.conf.ports}):
        listeners = {name: links[link] for name, links in heard.items() if link in links}
        if absent := set(nodes) - set(listeners):
            yield not_checked(f"the port of link {link} on {listed(absent)}", "it could not be listened on")
        for name, senders in listeners.items():
            if silent := set(listeners) - {name, *senders}:
                yield Finding("port-closed", name, f"Nothing from {listed(silent)} arrives at {name} on link "
                              f"{link}, so they cannot form a cluster over it. Open UDP port "
                              f"{port_of(nodes[name], link)} in that direction.")


# ---- files, units, versions and clocks ----

def check_conf(nodes: Nodes) -> Iterator[Finding]:
    confs = {name: facts.conf for name, facts in nodes.items() if facts.conf}
    all_are_parsed = all(conf.settings_digest for conf in confs.values())
    digests = {name: conf.settings_digest if all_are_parsed else conf.digest for name, conf in confs.items()}
    if camps := disagreement({name: digests.get(name) for name in nodes}):
        yield Finding("conf-differs", "corosync.conf", f"corosync.conf differs: {against(camps)}. They may "
                      "disagree about quorum, or not join. Copy the right one to all nodes.")
    keys = {name: conf.key for name, conf in confs.items() if conf.needs_key}
    if keyless := [name for name, key in keys.items() if not key]:
        yield Finding("key-missing", "authkey", f"Corosync's key is missing on {listed(keyless)}, so it does "
                      "not start there. Copy it from another node.")
    if camps := disagreement({name: key for name, key in keys.items() if key}):
        yield Finding("key-differs", "authkey", f"Corosync's key differs: {against(camps)}. After their next "
                      "start they reject each other. Copy the one that is in use to all nodes.")


def check_remote_key(nodes: Nodes) -> Iterator[Finding]:
    keys = {name: cib.remote_key for name, cib in cibs(nodes).items() if cib.remote_key is not None}
    if keyless := [name for name, key in keys.items() if not key]:
        yield Finding("remote-key-missing", "authkey", "The key for remote nodes is missing on "
                      f"{listed(keyless)}, so no connection starts there. Copy /etc/pacemaker/authkey to it.")
    if camps := disagreement({name: key for name, key in keys.items() if key}):
        yield Finding("remote-key-differs", "authkey", f"The key for remote nodes differs: {against(camps)}. "
                      "A remote node accepts only one. Copy /etc/pacemaker/authkey to all nodes.")


def caution_before_start(nodes: Nodes, which: str) -> str:
    """A primary that has crashed may have data that the others lack, and its agent may fail on those."""
    if not any(cib.has_promotable for cib in cibs(nodes).values()):
        return ""
    return f" But if {which} had a promoted instance when it failed, and another node took over, repair " \
        "its data first."


def newest_configuration(nodes: Nodes) -> Iterator[Finding]:
    """For a cluster that is down."""
    versions = {name: facts.stored_version for name, facts in nodes.items() if facts.stored_version}
    if not versions:
        return
    newest = [name for name, version in versions.items() if version == max(versions.values())]
    words = {name: ".".join(map(str, version)) for name, version in versions.items()}
    unknown = without_facts(nodes) | (set(nodes) - set(versions))
    doubt = f" The version on {listed(unknown)} is not known, and may be higher." if unknown else ""
    if camps := disagreement(words):
        text = f"the newest configuration is on {listed(newest)}: the version is {with_values(camps)}." \
            f"{doubt} Start the cluster first on {min(newest)}, and right afterwards on the others."
    else:
        text = f"the configuration has the version {words[newest[0]]} on {listed(newest)}.{doubt} " \
            "Start the cluster on all nodes together."
    yield note(text + caution_before_start(nodes, "a node"))


def starts_only_by_hand(facts: Facts) -> bool:
    return facts.units.get("pacemaker") == "disabled"


def check_units(nodes: Nodes) -> Iterator[Finding]:
    for unit in dict.fromkeys(unit for facts in nodes.values() for unit in facts.units):
        states = {name: "enabled" if facts.units.get(unit) == "enabled" else "not enabled"
                  for name, facts in nodes.items()}
        if camps := disagreement(states):
            yield Finding("unit-differs", unit, f"{unit} is {with_values(camps)}, so they behave differently "
                          "after a boot. Enable or disable it on all.")
    if not any(facts.is_running for facts in nodes.values()):
        yield note("the cluster runs on none of these nodes")
        if all(map(starts_only_by_hand, nodes.values())):
            yield note("Pacemaker is not enabled on any of them, so it does not start at boot")
        yield from newest_configuration(nodes)
        return
    for name, facts in nodes.items():
        if not facts.is_running or facts.runs_pacemaker is False:
            daemon = "Pacemaker" if facts.is_running else "Corosync"
            at_boot = " Pacemaker is not enabled, so it does not start at boot." * starts_only_by_hand(facts)
            yield Finding("node-stopped", name, f"{daemon} does not run on {name}, so that node takes over "
                          f"no service.{at_boot} Start the cluster there." +
                          caution_before_start(nodes, "it"))


def check_unit_files(nodes: Nodes) -> Iterator[Finding]:
    """Only a note, since a drop-in may have a node's own address."""
    for unit in dict.fromkeys(unit for facts in nodes.values() for unit in facts.unit_files):
        digests = {name: facts.unit_files[unit] for name, facts in nodes.items() if unit in facts.unit_files}
        if camps := disagreement(digests):
            yield note(f"the unit {unit} or its drop-ins differ: {against(camps)}; see `systemctl cat`")


def check_versions(nodes: Nodes) -> Iterator[Finding]:
    versions = {name: facts.versions for name, facts in nodes.items()}
    generations = {name: ".".join(version.feature_set.split(".")[:2]) for name, version in versions.items()
                   if version.feature_set and not version.is_quorate}
    engines = {name: version.corosync.split(".")[0] for name, version in versions.items() if version.corosync}
    if absent := [name for name, version in versions.items() if not version.feature_set]:
        yield Finding("not-installed", "pacemaker",
                      f"Pacemaker is not installed on {listed(absent)}. Install it.")
    if absent := [name for name in versions if name not in engines]:
        yield Finding("not-installed", "corosync",
                      f"Corosync is not installed on {listed(absent)}. Install it.")
    if camps := disagreement(generations):
        yield Finding("versions-differ", "pacemaker", f"Pacemaker's feature set is {with_values(camps)}. An "
                      "older node cannot join again under a newer DC. Finish the upgrade.")
    if camps := disagreement(engines):
        yield Finding("versions-differ", "corosync", f"Corosync's major version is {with_values(camps)}, "
                      "and those cannot form a ring. Upgrade the older ones.")
    for name, cib in cibs(nodes).items():
        if not cib.has_schema:
            yield Finding("schema-missing", name, f"{name} lacks the schema {cib.schema}, so it cannot "
                          "accept the CIB. Upgrade that node.")


def check_releases(nodes: Nodes) -> Iterator[Finding]:
    versions = {name: facts.versions for name, facts in nodes.items() if facts.versions.is_quorate}
    if old := [name for name, version in versions.items() if release.is_too_old(version.release or "")]:
        yield Finding("release-too-old", listed(old), f"On {listed(old)}, the stack is {release.TOO_OLD}")
    if unknown := [name for name, version in versions.items() if version.release is None]:
        yield not_checked(f"the release of Quorate on {listed(unknown)}", "the facts do not name it")


def check_offset(name: str, least: float, most: float) -> Iterator[Finding]:
    """The node's clock is ahead of this machine's by something between the two, in seconds."""
    if least > OFFSET_MAX_S or most < -OFFSET_MAX_S:
        how = f"{least:.0f} s ahead of" if least > 0 else f"{-most:.0f} s behind"
        yield Finding("clock-offset", name, f"The clock of {name} is at least {how} this machine's. "
                      f"{WRONG_TIME} Synchronise both with the same source.")
    elif most > OFFSET_MAX_S or least < -OFFSET_MAX_S:
        yield not_checked(f"the clock of {name}", f"reading it took {most - least:.1f} s")


def check_clocks(nodes: Nodes) -> Iterator[Finding]:
    if free := [name for name, facts in nodes.items() if facts.synchronised == "no"]:
        yield Finding("clock-unsynchronised", listed(free), "The clock is not synchronised on "
                      f"{listed(free)}, so it drifts. {WRONG_TIME} Run chrony or systemd-timesyncd.")
    if unknown := [name for name, facts in nodes.items() if facts.synchronised not in ("yes", "no")]:
        yield not_checked(f"the synchronisation of the clock on {listed(unknown)}",
                          "timedatectl gave no answer")


# ---- resources and fencing ----

def check_resources(nodes: Nodes) -> Iterator[Finding]:
    for name, cib in cibs(nodes).items():
        for problem in cib.resources:
            rsc, words = problem.id, problem.words
            if problem.kind == "unit-enabled":
                yield Finding("unit-enabled", rsc, f"The unit {words} of {rsc} is enabled on {name}: systemd "
                              "starts it at boot, and it then runs twice.",
                              shlex.join(["ssh", name, "systemctl", "disable", shlex.quote(words)]))
            elif problem.kind in REJECTIONS:        # in the facts of releases 0.4 and 0.5
                yield rejection(problem, f" on {name}")
            else:
                yield Finding("agent-missing", rsc, f"{rsc} cannot start on {name}: {words}. Install what is "
                              "missing, or ban it there.")


def has_status(answer: Answer) -> bool:
    return answer.status in (STATUS_ON, STATUS_OFF)


def answers(nodes: Nodes) -> list[tuple[str, Answer]]:
    """The asking node and each answer of a device that is meant for its target, or knows it."""
    return [(name, answer) for name, cib in cibs(nodes).items() for answer in cib.fencing
            if answer.is_listed or has_status(answer)]


def check_devices(nodes: Nodes) -> Iterator[Finding]:
    machines = collections.defaultdict(set)
    for name, answer in answers(nodes):
        device, target = answer.device, answer.target
        if answer.machine:
            machines[answer.agent, answer.machine].add(target)
        if not has_status(answer):
            yield Finding("device-fails", device, f"{device} gives {name} no status for {target}: "
                          f"\"{answer.words}\". {name} cannot fence {target} with it. Correct its "
                          "parameters, or the way to the device.")
        elif answer.status == STATUS_OFF and target in nodes and not answer.unfences:
            yield Finding("device-wrong-machine", device, f"{device} tells {name} that {target} is off, but "
                          "it is running. The device controls another machine, so a fencing would report "
                          f"success while {target} goes on. Correct its plug or address.")
    for (_, machine), targets in sorted(machines.items()):
        if len(targets) > 1:
            yield Finding("plug-shared", listed(targets), f"{listed(targets)} are mapped to one machine "
                          f"({machine}), so fencing one of them hits the other. Correct the host map or the "
                          "devices.")


def without_facts(nodes: Nodes) -> set[str]:
    """The nodes that the others know of."""
    named = {name for facts in nodes.values() for name in facts.nodes}
    configured = {name for cib in cibs(nodes).values() for name in cib.proven}
    return (named | configured) - set(nodes)


def is_confirmed(cib: CibFacts, target: str, knowing: set[str]) -> bool:
    """knowing: the devices that have the target."""
    if cib.unconfirmed is None:     # the facts of releases 0.4 and 0.5 lack the fencer's answer
        return cib.self_fences or bool(knowing)
    devices = cib.unconfirmed.get(target)
    return devices is None or not knowing.isdisjoint(devices)


def check_assumed_targets(nodes: Nodes) -> Iterator[Finding]:
    """The fencer's rehearsal assumes that a device without a host list knows each node. The agents' answers
    can refute that, once all nodes have asked."""
    known = cibs(nodes).values()
    all_have_asked = len(known) == len(nodes) > 1 and not without_facts(nodes)
    if not all_have_asked or not all(cib.needs_fencing and not cib.has_plugins for cib in known):
        return
    knowing = collections.defaultdict(set)
    for _, answer in answers(nodes):
        knowing[answer.target].add(answer.device)
    reported = {remark.subject for facts in nodes.values() for remark in facts.remarks or ()
                if remark.id == "node-without-device"}
    for target in sorted(set(nodes) - reported):
        if not any(is_confirmed(cib, target, knowing[target]) for cib in known):
            yield Finding("node-without-device", target, f"No other node has a device for {target}: once it "
                          "is lost, nothing is recovered. Add a device for it. If one lists the machine "
                          "under another name, set its pcmk_host_map instead.")


def check_sbd(nodes: Nodes) -> Iterator[Finding]:
    sbds = {name: facts.sbd for name, facts in nodes.items() if facts.sbd}
    for setting in sorted({setting for sbd in sbds.values() for setting in sbd.settings}):
        camps = disagreement({name: sbd.settings.get(setting, "unset") for name, sbd in sbds.items()})
        if camps and setting not in OWN_TO_EACH_NODE:
            yield Finding("sbd-differs", setting, f"{setting} is {with_values(camps)}, so a node may not be "
                          "reset when the others count on it. Give all the same.")
    for name, cib in cibs(nodes).items():
        if cib.self_fences and nodes[name].units.get("sbd") != "enabled":
            yield Finding("sbd-missing", name, "stonith-watchdog-timeout is set, but sbd is not enabled on "
                          f"{name}, so that node is not reset when the others count on it. Set up sbd there.")
    for name, sbd in sbds.items():
        if not sbd.has_watchdog:
            yield Finding("watchdog-missing", name, f"{name} has no {sbd.watchdog}, so sbd and with it the "
                          "cluster do not start. Load the watchdog's driver at boot.")
        for disk, fault in sbd.disks.items():
            if fault:
                yield Finding("sbd-disk", name, f"sbd on {name} cannot use {disk}: {fault}. The node cannot "
                              "be fenced through it. Connect the disk, or initialise it if no node uses it "
                              "yet.")


def show_proofs(nodes: Nodes) -> Iterator[Finding]:
    needed = [cib for cib in cibs(nodes).values() if cib.needs_fencing]
    judged = [remark for cib in needed for remark in cib.proofs or ()]
    if judged:
        yield from (dataclasses.replace(each, text=proof.in_present_words(each.text)) for each in judged)
        return
    for cib in needed:      # the facts of release 0.4 do not say whether a proof still holds
        for name, when in sorted(cib.proven.items()):
            yield Finding("", name, f"fencing of {name}: {proof.judge(when, None).text}",
                          verdict=SKIPPED if when else NOTE)


# ---- all of it ----

def check_coverage(nodes: Nodes) -> Iterator[Finding]:
    if missing := without_facts(nodes):
        yield Finding("", "", f"{listed(missing)}: no facts", verdict=SKIPPED)
    if not cibs(nodes):
        yield Finding("", "", "resources and fencing: there is no usable CIB yet; --cib names a file",
                      verdict=SKIPPED)
    elif lacking := set(nodes) - set(cibs(nodes)):
        yield not_checked(f"resources and fencing on {listed(lacking)}", "there was no usable CIB")
    if old := [name for name, facts in nodes.items() if facts.remarks is None]:
        yield not_checked(f"corosync -t, crm_verify, mounts, alerts and levels on {listed(old)}",
                          "the facts are from release 0.4")


def merge_remarks(nodes: Nodes) -> Iterator[Finding]:
    """What several nodes have found is said once."""
    places: dict[Finding, dict[str, None]] = collections.defaultdict(dict)
    for name, facts in nodes.items():
        for remark in facts.remarks or ():
            places[remark][name] = None
    for remark, names in places.items():
        yield dataclasses.replace(remark, text=f"On {listed(names)}: {remark.text}")


CHECKS = (check_names, check_interfaces, check_connections, check_conf, check_remote_key, check_units,
          check_versions, check_releases, check_clocks, check_resources, check_devices,
          check_unit_files, check_assumed_targets, check_sbd, show_proofs, check_coverage)


def compare(nodes: Nodes, others: list[Finding]) -> list[Finding]:
    """others: what was found beside the facts."""
    if not nodes:
        return others
    found = [*others, *(finding for check in CHECKS for finding in check(nodes)), *merge_remarks(nodes)]
    problems = {(finding.id, finding.subject) for finding in found if finding.verdict == PROBLEM}
    return [finding for finding in dict.fromkeys(found)
            if finding.verdict != ADVICE or (finding.id, finding.subject) not in problems]
