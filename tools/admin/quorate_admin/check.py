"""quorate-check --cluster, --facts and --compare: collects the facts of the nodes, and reports the
findings."""
import argparse
import json
import sys
import time
import xml.etree.ElementTree as ET
from typing import Any, Optional

from quorate_admin import facts, findings, remote, system
from quorate_admin.cib import Cib
from quorate_admin.findings import Finding, Nodes
from quorate_admin.system import plain

FILE_MAX = 64 << 20


class Unusable(Exception):
    """The input is; the text says why."""


def offset_of(shell: remote.Remote, node: str) -> float:
    """By how much its clock is ahead at least, or behind (negative)."""
    before = time.time()
    said = shell.run(node, "date +%s.%N").out
    after = time.time()
    try:
        return max(float(said) - after, 0) or min(float(said) - before, 0)
    except ValueError:
        return 0


def probe_ports(shell: remote.Remote, nodes: Nodes) -> None:
    links: dict[str, Any] = {}
    for name, known in nodes.items():
        for link in findings.own_links(known):
            place = links.setdefault(link, {"port": known["conf"]["ports"][link], "addresses": {}})
            place["addresses"][name] = findings.link_address(known, name, link)
    usable = {link: place for link, place in links.items()
              if set(place["addresses"]) == set(nodes) and all(place["addresses"].values())
              and not any(known["is_running"] for known in nodes.values())}

    def probe(name: str) -> None:
        pcsd = {peer: nodes[name]["resolved"][peer][0] for peer, known in nodes.items()
                if known["has_pcsd"] and peer != name and nodes[name]["resolved"].get(peer)}
        nodes[name]["probed"] = shell.call(name, "probe", name, usable, pcsd)

    remote.on_each(nodes, probe)


def collect_all(args: argparse.Namespace, cib: Optional[str]) -> tuple[Nodes, list[Finding]]:
    own, shell = facts.own_conf(), remote.Remote(args.rsh)
    names = args.nodes or list(own.links() if own else ())
    if not names:
        raise Unusable("corosync.conf is missing or names no nodes: give them with --nodes")
    nodes, lost = {}, []

    def ask(name: str) -> None:
        try:
            nodes[name] = {**shell.call(name, "collect", names, cib, name), "offset": offset_of(shell, name)}
        except remote.Unreachable as error:
            lost.append(Finding("unreachable", name, f"{name} could not be asked, so nothing is known of it: "
                                f"{error} Allow root's ssh from here, or use --facts there and --compare."))

    remote.on_each(names, ask)
    nodes = {name: nodes[name] for name in names if name in nodes}
    probe_ports(shell, nodes)
    return nodes, sorted(lost)


def read_files(paths: list[str]) -> Nodes:
    nodes: Nodes = {}
    for path in paths:
        try:
            with open(path, "rb") as file:
                known = json.loads(file.read(FILE_MAX))
            if known["format"] != facts.FORMAT:
                raise Unusable(f"{path} has format {known['format']}, not {facts.FORMAT}")
            if known["node"] in nodes:
                raise Unusable(f"{path} is the second file of {known['node']}")
            findings.compare({known["node"]: known})
        except OSError as error:
            raise Unusable(f"{path}: {error.strerror}") from None
        except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
            raise Unusable(f"{path} is not the output of quorate-check --facts: {error}") from None
        nodes[known["node"]] = known
    return nodes


def notes(nodes: Nodes, from_files: bool) -> list[tuple[str, str]]:
    """Verdict and text of what is no finding."""
    proven = {name: when for known in nodes.values() if known["cib"] and known["cib"]["needs_fencing"]
              for name, when in known["cib"]["proven"].items()}
    found = [("note", f"fencing of {name}: " + (f"last proven {when}" if when else
                                                "never proven; quorate-roll --fence does that"))
             for name, when in sorted(proven.items())]
    if from_files:
        found.append(("skipped", "closed ports and clock offsets: only --cluster finds them"))
    if missing := {name for known in nodes.values() for name in known["nodes"]} - set(nodes):
        found.append(("skipped", f"{findings.listed(missing)}: no facts"))
    if not any(known["cib"] for known in nodes.values()):
        found.append(("skipped", "resources and fencing: there is no CIB yet; --cib names a file"))
    return found


def report(nodes: Nodes, found: list[Finding], other: list[tuple[str, str]], as_xml: bool) -> None:
    if as_xml:
        root = ET.Element("cluster-check", nodes=plain(" ".join(nodes)), problems=str(len(found)))
        for finding in found:
            ET.SubElement(root, "finding", {name: plain(value) for name, value in finding._asdict().items()})
        for verdict, text in other:
            ET.SubElement(root, verdict, text=plain(text))
        ET.indent(root)
        print(ET.tostring(root, encoding="unicode"))
        return
    for finding in found:
        print(plain(f"problem  [{finding.id}] {finding.text}" +
                    (" Type: " + finding.remedy if finding.remedy else "")))
    for verdict, text in other:
        print(plain(f"{verdict:8} {text}"))
    print(f"{system.counted(len(found), 'problem')} on {system.counted(len(nodes), 'node')}")


def given_cib(path: Optional[str]) -> Optional[str]:
    text = system.read_text(path) if path else None
    try:
        if path and Cib(text or "").root.tag != "cib":
            raise Unusable(f"{path} is no CIB")
    except ET.ParseError as error:
        raise Unusable(f"{path} is no CIB: {error}") from None
    return text


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="quorate-check", description="Compares the nodes of a cluster.")
    modes = parser.add_mutually_exclusive_group(required=True)
    modes.add_argument("--cluster", action="store_true", help="ask all nodes, through ssh")
    modes.add_argument("--facts", action="store_true", help="print this node's facts")
    modes.add_argument("--compare", metavar="FILE", nargs="+", help="compare such files")
    parser.add_argument("--cib", metavar="FILE", help="a CIB in a file instead of the cluster's")
    parser.add_argument("--output-as", choices=("text", "xml"), default="text")
    remote.add_options(parser)
    args = parser.parse_args(arguments)
    try:
        if args.facts:
            print(json.dumps(facts.collect(args.nodes, given_cib(args.cib)), indent=1))
            return 0
        nodes, found = (read_files(args.compare), []) if args.compare else \
            collect_all(args, given_cib(args.cib))
    except (Unusable, remote.Unreachable) as error:
        print(f"quorate-check: {error}", file=sys.stderr)
        return 2
    found += findings.compare(nodes)
    report(nodes, found, notes(nodes, bool(args.compare)), args.output_as == "xml")
    return 1 if found else 0
