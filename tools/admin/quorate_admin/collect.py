"""Gathers the facts of the node that this runs on, which needs nothing of Quorate. Changes nothing.

The asking node first gets a Survey, reads its files with Quorate's programs, and sends back a Request."""
import dataclasses
import hashlib
import json
import os
import re
import socket
import tempfile
from dataclasses import dataclass
from typing import Any, Optional

from quorate_admin import agents, cib, conf, environment, facts, mistakes, proof, release, sbd, system, verify
from quorate_admin.facts import (NOTE, PROBLEM, SKIPPED, CibFacts, Conf, Facts, Finding, Interface, Sbd,
                                 Versions)
from quorate_admin.facts import rejection
from quorate_admin.programs import INSTALLED, Programs

UNITS = ("corosync", "pacemaker", "sbd", "corosync-qdevice")
PCSD_PORT = 2224
CONNECT_S = 3
MOST_KEYS = 10


@dataclass
class Survey:
    """It contains secrets."""
    is_root: bool
    has_pcsd: bool
    conf_text: Optional[str]
    live_cib: Optional[str]
    stored_cib: Optional[str]       # only without a live one
    is_manager_silent: bool = False     # Pacemaker runs, but the live CIB could not be read


@dataclass
class Request:
    """It contains secrets."""
    node: str
    names: list[str]                # of the nodes that are compared
    pcsd_nodes: list[str]           # those of them on which pcsd runs
    conf_path: str
    conf_text: Optional[str]
    parsed: conf.Parsed
    settings_path: Optional[str]    # of Pacemaker's environment, if that is not the usual one
    cib_text: Optional[str]         # for crm_verify
    unconfined: bool


def unit_files(node: cib.Node) -> dict[str, str]:
    """Without comments, which have the paths of the files."""
    digests = {}
    for unit in {resource.unit for resource in node.resources if resource.unit}:
        if (ran := system.run("systemctl", "cat", "--", unit)).status == 0:
            lines = [line for line in map(str.strip, ran.out.splitlines()) if line[:1] not in ("", "#", ";")]
            digests[unit] = hashlib.sha256("\n".join(lines).encode()).hexdigest()
    return dict(sorted(digests.items()))


def is_active(unit: str) -> bool:
    return system.unit_state("is-active", unit) == "active"


def take_survey(conf_path: str, wants_cib: bool) -> Survey:
    if os.geteuid() != 0:
        return Survey(False, False, None, None, None)
    live = verify.live_cib() if wants_cib else None
    stored = system.read_text(verify.STORED_CIB) if wants_cib and live is None else None
    is_manager_silent = wants_cib and live is None and is_active("pacemaker")
    return Survey(True, is_active("pcsd"), system.read_text(conf_path), live, stored, is_manager_silent)


def resolve(name: str) -> list[str]:
    try:
        return sorted({str(entry[4][0]) for entry in socket.getaddrinfo(name, None)})
    except (OSError, ValueError):
        return []


def reaches_pcsd(name: str) -> bool:
    try:
        socket.create_connection((name, PCSD_PORT), CONNECT_S).close()
        return True
    except OSError:
        return False


def versions() -> Versions:
    said = system.run("pacemakerd", "--features").out
    feature_set = re.search(r"Supporting v([\d.]+)", said)
    engine = re.search(r"version '?(\d[\d.]*)", system.run("corosync", "-v").out)
    installed = release.installed() if feature_set else ""
    return Versions(feature_set[1] if feature_set else "", engine[1] if engine else "", bool(installed),
                    installed)


def proof_remark(node: cib.Node) -> tuple[str, Finding]:
    """The time of the node's proof, unless that has lapsed, and the line about it."""
    recorded = node.attributes.get(proof.ATTRIBUTE, "")
    verdict = proof.judge(recorded, node.fencing.digest)
    when = "" if verdict.standing is proof.Standing.LAPSED else recorded.partition(proof.BEFORE_DIGEST)[0]
    return when, Finding("", node.name, f"fencing of {node.name}: {verdict.text}",
                         verdict=SKIPPED if verdict.standing is proof.Standing.UNKNOWN else NOTE)


def with_cib_file(node: cib.Node, path: str) -> cib.Node:
    """Agents such as pgsqlms read the CIB when they validate, and the sandbox keeps them from the cluster."""
    return dataclasses.replace(node, resources=[
        dataclasses.replace(resource, environment={**resource.environment, "CIB_file": path})
        for resource in node.resources])


class Collector:
    def __init__(self, stack: Programs, request: Request) -> None:
        self.stack, self.request = stack, request
        self.is_running = is_active("corosync")
        self.settings_path = request.settings_path or environment.find("pacemaker")
        self.remarks: list[Finding] = []

    def skip(self, what: str, why: str) -> None:
        self.remarks.append(facts.not_checked(what, why))

    def interfaces(self) -> dict[str, Interface]:
        ran = system.run("ip", "-json", "address")
        try:
            return {address["local"]: Interface(interface["ifname"], interface["mtu"])
                    for interface in json.loads(ran.out)
                    for address in interface.get("addr_info", []) if "local" in address}
        except (ValueError, KeyError):
            self.skip("interfaces", f"ip -json address failed: {ran.last_line()}")
            return {}

    # ---- corosync ----

    def conf_facts(self) -> Optional[Conf]:
        request, parsed = self.request, self.request.parsed
        if request.conf_text is None:
            self.skip("corosync.conf, its key and its links", f"there is no {request.conf_path}")
            return None
        self.remarks += verify.corosync_findings(
            verify.run_corosync(self.stack, request.conf_path, parsed.log_files()))
        if parsed.error:
            self.skip("corosync's key and links", parsed.error)
        elif self.is_running:
            self.compare_loaded()
        links = parsed.links()
        key = system.read(parsed.key_file)
        return Conf(conf.text_digest(request.conf_text), links, bool(parsed.key_file),
                    {link: parsed.ports[link] for link in links.get(request.node, {})},
                    hashlib.sha256(key).hexdigest() if key is not None else "",
                    "" if parsed.error else parsed.digest())

    def compare_loaded(self) -> None:
        ran = system.run("corosync-cmapctl")
        running = dict(re.findall(r"(?m)^(\S+) \(\w+\) = (.*)", ran.out))
        if "quorum.device.model" in running:
            self.check_device_vote()
        if ran.status != 0 or not running:
            self.skip("the settings that corosync runs with", f"corosync-cmapctl failed: {ran.last_line()}")
        elif keys := self.request.parsed.differences(running):
            more = f" and {len(keys) - MOST_KEYS} more" if len(keys) > MOST_KEYS else ""
            self.remarks.append(Finding(
                "conf-not-loaded", "corosync.conf", "Corosync runs with other values than corosync.conf has "
                f"for {', '.join(keys[:MOST_KEYS])}{more}, so they change at its next start. Undo the edit, "
                "or, only if it is meant and all nodes have the same file, reload with corosync-cfgtool -R; "
                "some keys need a restart."))

    def check_device_vote(self) -> None:
        """corosync lists a device that is registered as node 0, with the votes that it gives now."""
        said = system.run("corosync-quorumtool", "-s").out
        if "Total votes:" not in said:
            self.skip("the vote of the quorum device", "corosync-quorumtool shows no votes")
        elif not re.search(r"(?m)^\s*0\s+[1-9]", said):
            self.remarks.append(Finding(
                "quorum-device-silent", "quorum", "The quorum device gives no vote, so the loss of a node "
                "may cost quorum. corosync-qdevice-tool -s -v says why."))

    def links_down(self) -> list[tuple[str, str]]:
        if not self.is_running:
            return []
        said = system.run("corosync-cmapctl", "-m", "stats", "stats.knet.").out
        states = re.findall(r"node(\d+)\.link(\d)\.connected \(u8\) = (\d)", said)
        if not states:
            self.skip("the state of the links", "corosync reports it only with knet")
        names = {node.get("nodeid"): conf.name_of(node) for node in self.request.parsed.nodes().values()}
        return [(names[node], link) for node, link, connected in states if connected == "0" and node in names]

    # ---- sbd ----

    def disk_fault(self, disk: str) -> str:
        ran = system.run("sbd", "-d", disk, "list", timeout=30)
        if ran.status != 0:
            return ran.last_line() or "it cannot be read"
        has_slot = any(line.split()[1:2] == [self.request.node] for line in ran.out.splitlines())
        return "it has no slot for this node" if self.is_running and not has_slot else ""

    def sbd_facts(self) -> Optional[Sbd]:
        try:
            settings = {name: value for name, value in environment.read(environment.find("sbd")).items()
                        if name.startswith("SBD_")}
        except environment.Unreadable:
            return None     # sbd.check() reports that
        watchdog = settings.get("SBD_WATCHDOG_DEV", "/dev/watchdog")
        disks = filter(None, map(str.strip, settings.get("SBD_DEVICE", "").split(";")))
        faults = {disk: self.disk_fault(disk) for disk in disks}
        return Sbd(settings, watchdog, os.path.exists(watchdog), faults)

    # ---- resources and fencing ----

    def verify_cib(self, path: Optional[str]) -> None:
        self.remarks += verify.as_findings(verify.generations(self.stack, path, self.settings_path))
        for finding in verify.cib_findings(self.stack, path) if path else []:
            if finding.id != "sbd-resets-both" or self.request.parsed.error:
                self.remarks.append(finding)
            elif self.has_two_node_and_no_disk():
                self.remarks.append(dataclasses.replace(finding, verdict=PROBLEM))

    def has_two_node_and_no_disk(self) -> bool:
        """crm_verify has to assume both, and this node's files show them."""
        try:
            disks = environment.read(environment.find("sbd")).get("SBD_DEVICE", "")
        except environment.Unreadable:
            disks = ""      # sbd.check() reports that
        settings = self.request.parsed.settings
        has_two_node = settings.get("quorum.two_node") == "1"
        return has_two_node and settings.get("quorum.auto_tie_breaker") != "1" and not disks.strip()

    def resource_problems(self, node: cib.Node) -> list[agents.Problem]:
        """A missing agent and an enabled unit. The other problems become remarks."""
        problems = []
        for problem in agents.resource_facts(node, self.request.unconfined):
            if problem.kind == agents.NOT_CHECKED:
                self.skip("parameters of " + problem.id, problem.words)
            elif problem.kind in agents.REJECTIONS:
                where = "" if self.request.unconfined else " in a sandbox without network, disks and daemons"
                self.remarks.append(rejection(problem, where))
            elif problem.kind == "secret-missing":
                self.remarks.append(Finding(
                    problem.kind, problem.id,
                    f"{problem.id} cannot work: {problem.words}. Run cibsecret sync, but only on a node "
                    "whose secrets are all up to date: they replace those of the others."))
            else:
                problems.append(problem)
        return problems

    def remote_key(self, view: cib.Cib, node: cib.Node) -> Optional[str]:
        try:
            return mistakes.remote_key(view, node, environment.read(self.settings_path))
        except environment.Unreadable as error:
            self.skip("the key for remote nodes", str(error))
            return None

    def cib_facts(self, view: cib.Cib, path: str) -> CibFacts:
        node = view.nodes[self.request.node]
        self.remarks += mistakes.find(view, node)
        for name in view.unplaced:
            self.skip(name, "it is a bundle, or may run on no cluster node")
        for name in node.kept_off:
            self.skip(name, "a transient node attribute keeps it off this node at present")
        for connection in (resource for resource in node.resources if resource.is_connection):
            self.skip("the remote node " + connection.id, "only cluster nodes are asked")
        for_others = {step.device for known in view.nodes.values() if known is not node
                      for step in known.fencing.steps}
        for device in node.devices:
            if device.id in for_others and not device.questions:
                self.skip("the device " + device.id, "it cannot be asked for the status of a node")
        proofs = {name: proof_remark(known) for name, known in view.nodes.items() if not known.is_remote}
        agents_used = {step.agent for known in view.nodes.values() for step in known.fencing.steps}
        schema_file = f"/usr/share/pacemaker/{view.schema}.rng"
        return CibFacts(schema=view.schema, has_schema=view.schema == "none" or os.path.exists(schema_file),
                        needs_fencing=view.fencing_is_on and view.has_resources, self_fences=view.self_fences,
                        has_plugins=any(not agent.startswith("fence_") for agent in agents_used),
                        proven={name: when for name, (when, _) in proofs.items()},
                        proofs=[remark for _, remark in proofs.values()],
                        unconfirmed={name: known.fencing.unconfirmed() for name, known in view.nodes.items()},
                        resources=self.resource_problems(with_cib_file(node, path)),
                        fencing=agents.fencing_facts(node), remote_key=self.remote_key(view, node),
                        has_promotable=view.has_promotable)

    def collect(self, view: Optional[cib.Cib]) -> Facts:
        with tempfile.TemporaryDirectory(prefix="quorate-check.") as folder:
            path = verify.write(folder, "cib.xml", self.request.cib_text) if self.request.cib_text else None
            self.verify_cib(path)
            found = self.all_facts(self.cib_facts(view, path) if view and path else None)
        found.unit_files = unit_files(view.nodes[self.request.node]) if view else {}
        return found

    def all_facts(self, of_cib: Optional[CibFacts]) -> Facts:
        request = self.request
        self.remarks += sbd.check(request.parsed)
        units = {unit: system.unit_state("is-enabled", unit) for unit in UNITS}
        addresses = (address for links in request.parsed.links().values() for address in links.values())
        resolved = {name: resolve(name) for name in dict.fromkeys([*request.names, *addresses])}
        pcsd_peers = [name for name in request.pcsd_nodes if name != request.node and resolved[name]]
        return Facts(
            format=facts.FORMAT, node=request.node, nodes=request.names, units=units,
            is_running=self.is_running, runs_pacemaker=is_active("pacemaker"), has_pcsd=is_active("pcsd"),
            conf=self.conf_facts(), resolved=resolved, interfaces=self.interfaces(),
            links_down=self.links_down(), pcsd_closed=[name for name in pcsd_peers if not reaches_pcsd(name)],
            versions=versions(),
            synchronised=system.run("timedatectl", "show", "--value", "-p", "NTPSynchronized").out.strip(),
            sbd=self.sbd_facts() if units["sbd"] == "enabled" else None,
            cib=of_cib, remarks=self.remarks,
            stored_version=verify.version_of(system.read_text(verify.STORED_CIB)))


# ---- for Remote.call(): arguments and results are JSON ----

def answer_survey(conf_path: str, wants_cib: bool) -> dict[str, Any]:
    return dataclasses.asdict(take_survey(conf_path, wants_cib))


def answer_request(request: dict[str, Any], view: Optional[dict[str, Any]]) -> dict[str, Any]:
    collector = Collector(INSTALLED, facts.decode(Request, request))
    return dataclasses.asdict(collector.collect(cib.from_json(view) if view else None))
