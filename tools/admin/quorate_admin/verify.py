"""Lets the stack's own programs judge a node's files: corosync -t, crm_verify, and the limits of versions."""
import json
import os
import re
import shlex
import xml.etree.ElementTree as ET
from typing import NamedTuple, Optional

from quorate_admin import cib, environment, programs, system
from quorate_admin.facts import ADVICE, NOTE, PROBLEM, SKIPPED, Finding, not_checked
from quorate_admin.programs import Programs

STORED_CIB = "/var/lib/pacemaker/cib/cib.xml"
CERTIFICATES = ("PCMK_ca_file", "PCMK_cert_file", "PCMK_key_file", "PCMK_crl_file")
LOG_LINE = re.compile(r"(?P<level>\w+) +\[(?P<part>\w+) *\] (?P<text>.*)")
NOT_ENCRYPTED = "The ring is not encrypted"
# Advice that a lost node cannot be fenced or is not waited for, or that an agent is broken. Other advice may
# be about what is intended.
GRAVE_ADVICE = ("no-fencing", "quorum-ignored", "node-without-device", "device-only-on-target",
                "remote-not-unfenced", "watchdog-without-sbd", "agent-broken", "level-unusable",
                "device-too-slow")
SHUT_DOWN = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"}
MOST_ERRORS = 10


class Line(NamedTuple):
    """Of the report on one node."""
    verdict: str
    text: str
    details: tuple[str, ...] = ()


# ---- corosync.conf ----

def run_corosync(stack: Programs, path: str, log_files: list[str]) -> system.Ran:
    """Even a test writes to the logs, that the daemon exits. So they are covered, where that is possible."""
    command = [stack.path("corosync"), "-t", "-c", path]
    folders = {os.path.dirname(file) for file in log_files if os.path.isabs(file)}
    needed = (os.path.abspath(path), stack.folder)
    covers = [f"-t tmpfs tmpfs {shlex.quote(folder)}" for folder in sorted(folders)
              if not any(place.startswith(folder) for place in needed)]
    mounts = [f"mount -n {cover} 2>/dev/null" for cover in (*covers, "--bind /dev/null /dev/log")]
    script = "; ".join([*mounts, 'exec "$@"'])
    if system.run("unshare", "--mount", "true").status == 0:
        command = ["unshare", "--mount", "sh", "-c", script, "sh", *command]
    return system.run(*command, text="", timeout=programs.TIMEOUT_S, STATE_DIRECTORY="/",
                      **stack.environment())


def corosync_findings(ran: system.Ran) -> list[Finding]:
    if ran.status in (system.NOT_THERE, system.TIMED_OUT):
        return [not_checked("corosync.conf", f"corosync -t did not run: {ran.last_line()}")]
    found, errors = [], []
    for line in (line for line in programs.lines(ran) if "Cluster Engine exiting" not in line):
        logged = LOG_LINE.search(line)
        if logged is None or logged["level"] not in ("warning", "notice", "info", "debug"):
            errors.append(logged["text"] if logged else line)
        elif logged["text"].startswith(NOT_ENCRYPTED):      # no problem: the cluster works
            found.append(Finding("ring-unencrypted", "corosync.conf", logged["text"], verdict=ADVICE))
        elif logged["level"] == "warning":
            is_mistake = logged["part"] == "TOTEM"      # the others are about old spellings and quorum
            found.append(Finding("conf-mistake", "corosync.conf", logged["text"],
                                 verdict=PROBLEM if is_mistake else ADVICE))
        elif logged["level"] == "notice" and logged["part"] == "TOTEM":
            found.append(Finding("conf-mistake", "corosync.conf", logged["text"], verdict=ADVICE))
    if ran.status != 0:
        words = " ".join(errors[:MOST_ERRORS]) or f"status {ran.status}"
        found.append(Finding("conf-invalid", "corosync.conf",
                             f"corosync -t refuses corosync.conf, so corosync does not start: {words}"))
    return found


# ---- the CIB ----

SILENT_MANAGER = "the CIB manager (pacemaker-based) did not answer"


def live_cib() -> Optional[str]:
    ran = system.run("cibadmin", "--query", timeout=None)
    return ran.out if ran.status == 0 and ran.out.startswith("<cib") else None


def version_of(text: Optional[str]) -> Optional[list[int]]:
    """admin_epoch and epoch of a CIB; None if it cannot be read."""
    try:
        root = ET.fromstring(text or "")
        return [int(root.get(name, "0")) for name in ("admin_epoch", "epoch")]
    except (ET.ParseError, ValueError):
        return None


def write(folder: str, name: str, text: str) -> str:
    path = os.path.join(folder, name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path


def plain_copy(own: Programs, path: str, folder: str) -> str:
    """crm_verify reads the file, however it is compressed or encoded, and saves it as plain XML."""
    copy = os.path.join(folder, "plain.xml")
    ran = own.run("crm_verify", "--xml-file=" + path, "--save-xml=" + copy)
    if not os.path.exists(copy):
        raise cib.Unreadable(" ".join(programs.lines(ran)[:2]) or f"crm_verify's status is {ran.status}")
    return copy


def as_shut_down(path: str, names: list[str]) -> Optional[str]:
    """The CIB with a status in which all nodes have shut down; None if it has a status of its own. Otherwise
    crm_verify would warn that they have to be fenced. names: the nodes, for a CIB that has none yet."""
    try:
        root = ET.parse(path).getroot()
        if root.find("status/node_state") is not None:
            return None
        nodes, status = root.find("configuration/nodes"), root.find("status")
        if nodes is not None and len(nodes) == 0:
            nodes.extend([ET.Element("node", id=str(k), uname=name) for k, name in enumerate(names, 1)])
        if status is None:
            status = ET.SubElement(root, "status")
        members = [node for node in root.iterfind("configuration/nodes/node") if node.get("type") != "remote"]
        for node in members:
            ET.SubElement(status, "node_state", SHUT_DOWN, id=node.get("id", ""), uname=node.get("uname", ""))
        for connection in root.iterfind("configuration//primitive[@provider='pacemaker'][@type='remote']"):
            name = connection.get("id", "")
            ET.SubElement(status, "node_state", id=name, uname=name, remote_node="true")
        return ET.tostring(root, encoding="unicode")
    except (ET.ParseError, RecursionError) as error:
        raise cib.Unreadable(str(error)) from None


def cib_findings(stack: Programs, path: str) -> list[Finding]:
    """What crm_verify -V says."""
    ran = stack.run("crm_verify", "--xml-file=" + path, "--output-as=xml")
    try:
        result = ET.fromstring(ran.out)
    except ET.ParseError:
        return [not_checked("the CIB", f"crm_verify gave no result: {ran.last_line() or ran.status}")]
    found = [Finding(a.get("id", ""), a.get("subject", ""), a.get("text", ""), a.get("remedy", ""),
                     PROBLEM if a.get("id") in GRAVE_ADVICE else ADVICE) for a in result.iter("advice")]
    if ran.status != 0:
        errors = [re.sub(re.escape(path) + r"(:\d+: )?", "", error.text or "").strip()
                  for error in result.iterfind("status/errors/error")]
        words = "; ".join(errors[:MOST_ERRORS]) or f"status {ran.status}"
        found.append(Finding("cib-invalid", "CIB", f"crm_verify rejects the CIB: {words}"))
    return found


# ---- limits of versions ----

def generations(stack: Programs, cib_path: Optional[str], settings_path: Optional[str]) -> list[Line]:
    """The DC, the schema, spellings, options and certificates. The program has the daemons' tables."""
    lines = []
    try:
        settings = environment.read(settings_path)
    except environment.Unreadable as error:
        lines.append(Line(PROBLEM, f"certificates: {error}"))
        settings = {}
    program = stack.part(cib.PROGRAM)
    certificates = {name: settings.get(name, "") for name in CERTIFICATES}
    if program is None and stack.folder:
        return [*lines, Line(PROBLEM, f"versions: {cib.PROGRAM} is missing below {stack.prefix()}")]
    if program is None:
        unknown = Line(SKIPPED, "certificates: not checked, because Quorate is not installed")
        return [*lines, unknown] if any(certificates.values()) else lines
    file = ["--xml-file=" + os.path.abspath(cib_path)] if cib_path else []
    ran = stack.run(program, "--generations", *file, text="", **certificates)
    if ran.status == os.EX_USAGE:       # --cluster runs this code on each node, whatever is installed there
        return [*lines, Line(SKIPPED, "versions: not checked, because another Quorate release is installed")]
    if ran.status != 0:
        return [*lines, Line(PROBLEM, f"versions: not checked (status {ran.status})",
                             tuple(programs.lines(ran)))]
    is_unread = bool(lines)
    for line in json.loads(ran.out):
        if not (is_unread and line["text"].startswith("certificates:")):
            lines.append(Line(line["verdict"], line["text"], tuple(line["details"])))
    return lines


def as_findings(lines: list[Line]) -> list[Finding]:
    """Each text begins with its topic."""
    return [Finding("node-check", line.text.partition(":")[0], "; ".join([line.text, *line.details]),
                    verdict=line.verdict)
            for line in lines if line.verdict in (PROBLEM, NOTE, SKIPPED)]
