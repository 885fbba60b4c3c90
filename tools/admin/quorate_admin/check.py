"""The command line of quorate-check, and its reports."""
import argparse
import dataclasses
import json
import os
import sys
import tempfile
import xml.etree.ElementTree as ET

from quorate_admin import cluster, conf, environment, facts, findings, local, programs, remote, system
from quorate_admin.cluster import Inquiry, Unusable
from quorate_admin.facts import ADVICE, PROBLEM, SKIPPED, VERDICTS, Facts, Finding, Nodes
from quorate_admin.programs import Programs
from quorate_admin.system import plain

FILE_MAX = 64 << 20
DESCRIPTION = """Finds what would not work, and changes nothing. Without a mode it says what of this node's
cluster would not work with Quorate, before that takes the place of upstream's corosync and pacemaker, or of
an earlier Quorate. --cluster also checks and compares all nodes."""
EPILOG = """Exit status: 0 no problem was found, 1 something would not work, 2 wrong usage or unusable input.
What could not be checked is listed as skipped."""


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="quorate-check", description=DESCRIPTION, epilog=EPILOG)
    parser.add_argument("package", nargs="?", help="without a mode: the package file that is to be installed")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--cluster", action="store_true", help="mode: ask all nodes, through ssh")
    modes.add_argument("--facts", action="store_true", help="mode: print this node's facts")
    modes.add_argument("--compare", metavar="FILE", nargs="+", help="mode: compare such files")
    parser.add_argument("--cib", metavar="FILE", help="a CIB in a file instead of the cluster's")
    parser.add_argument("--corosync-conf", metavar="FILE", default=conf.PATH, help=f"[{conf.PATH}]")
    parser.add_argument("--environment", metavar="FILE",
                        help="the daemons' environment [/etc/default/pacemaker or /etc/sysconfig/pacemaker]")
    remote.add_options(parser)
    parser.add_argument("--unconfined", action="store_true",
                        help="let agents validate outside the sandbox, where they may change the node")
    parser.add_argument("--output-as", choices=("text", "xml"), default="text",
                        help="the format of --cluster and --compare")
    parser.add_argument("--version", action="store_true", help="print the version of Quorate and exit")
    args = parser.parse_args(arguments)
    args.has_mode = bool(args.cluster or args.facts or args.compare)
    if args.has_mode and args.package:
        parser.error(f"{args.package}: a package file does not go with --cluster, --facts or --compare")
    for name in ("nodes", "rsh", "unconfined", "output_as"):
        if not args.has_mode and getattr(args, name) != parser.get_default(name):
            parser.error(f"--{name.replace('_', '-')} needs --cluster, --facts or --compare")
    for path in (args.package, args.cib, args.environment):
        if path and not os.path.isfile(path):
            parser.error("there is no file " + path)
    return args


# ---- saved facts ----

def read_facts(path: str) -> Facts:
    try:
        with open(path, "rb") as file:
            data = file.read(FILE_MAX + 1)
        if len(data) > FILE_MAX:
            raise Unusable(f"{path} is larger than {FILE_MAX >> 20} MiB")
        saved = json.loads(data)
        if isinstance(saved, dict) and saved.get("format", facts.FORMAT) != facts.FORMAT:
            raise Unusable(f"{path} has format {saved['format']!r}, not {facts.FORMAT}")
        known = facts.decode(Facts, saved)
        for remark in [*(known.remarks or ()), *(known.cib and known.cib.proofs or ())]:
            if remark.verdict not in VERDICTS:
                raise facts.Damaged(f"{remark.verdict!r} is no verdict")
        return known
    except OSError as error:
        raise Unusable(f"{path}: {error.strerror}") from None
    except (ValueError, RecursionError, facts.Damaged) as error:
        raise Unusable(f"{path} is not the output of quorate-check --facts: {error}") from None


def read_files(paths: list[str]) -> Nodes:
    nodes: Nodes = {}
    for path in paths:
        known = read_facts(path)
        if known.node in nodes:
            raise Unusable(f"{path} is the second file of {known.node}")
        nodes[known.node] = known
    return nodes


# ---- reports ----

def print_xml(nodes: Nodes, found: list[Finding], problems: int) -> None:
    root = ET.Element("cluster-check", nodes=plain(" ".join(nodes)), problems=str(problems))
    for finding in found:
        has_id = finding.verdict in (PROBLEM, ADVICE)
        names = ("id", "subject", "text", "remedy") if has_id else ("text",)
        ET.SubElement(root, "finding" if finding.verdict == PROBLEM else finding.verdict,
                      {name: plain(getattr(finding, name)) for name in names})
    ET.indent(root)
    print(ET.tostring(root, encoding="unicode"))


def print_text(nodes: Nodes, found: list[Finding], problems: int) -> None:
    for finding in found:
        label = {PROBLEM: f"[{finding.id}] ", ADVICE: f"[{finding.id}:{finding.subject}] "}
        remedy = " Type: " + finding.remedy if finding.remedy else ""
        print(plain(f"{finding.verdict:8} {label.get(finding.verdict, '')}{finding.text}{remedy}"))
    print(f"{system.counted(problems, 'problem')} on {system.counted(len(nodes), 'node')}")


def report(nodes: Nodes, others: list[Finding], output_as: str) -> int:
    found = sorted(findings.compare(nodes, others), key=lambda finding: VERDICTS.index(finding.verdict))
    problems = sum(finding.verdict == PROBLEM for finding in found)
    (print_xml if output_as == "xml" else print_text)(nodes, found, problems)
    return 1 if problems else 0


def report_local(args: argparse.Namespace, own: Programs, folder: str) -> int:
    problems = 0
    settings_path = args.environment or environment.find("pacemaker")
    for line in local.check(own, args.package, args.corosync_conf, args.cib, settings_path, folder):
        problems += line.verdict == PROBLEM
        print(plain(f"{line.verdict:8} {line.text}"), *(" " * 11 + plain(text) for text in line.details),
              sep="\n")
    print(system.counted(problems, "problem"))
    return 1 if problems else 0


def run(args: argparse.Namespace, own: Programs, folder: str) -> int:
    if not args.has_mode:
        return report_local(args, own, folder)
    if args.compare:
        unseen = Finding("", "", "closed ports and clock offsets: only --cluster finds them", verdict=SKIPPED)
        return report(read_files(args.compare), [unseen], args.output_as)
    inquiry = Inquiry(own, folder, list(dict.fromkeys(args.nodes)), args.corosync_conf, args.cib,
                      args.environment, args.unconfined)
    if args.facts:
        print(json.dumps(dataclasses.asdict(cluster.own_facts(inquiry)), indent=1))
        return 0
    nodes = cluster.all_facts(inquiry, remote.Remote(args.rsh))
    return report(nodes, inquiry.found, args.output_as)


def main(arguments: list[str], commands: str) -> int:
    """commands: the folder of quorate-check, which has Quorate's other commands too."""
    args, own = parse(arguments), Programs(commands)
    if args.version:
        ran = own.run("crm_verify", "--version")
        print(*programs.lines(ran), sep="\n")
        return 1 if ran.status else 0
    try:
        with tempfile.TemporaryDirectory(prefix="quorate-check.") as folder:
            return run(args, own, folder)
    except (Unusable, remote.Unreachable, OSError) as error:
        print(plain(f"quorate-check: {error}"), file=sys.stderr)
        return 2
