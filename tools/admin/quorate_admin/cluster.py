"""quorate-check --cluster and --facts: reads the nodes' files with Quorate's programs, and gets the facts."""
import dataclasses
import os
import secrets
import socket
import time
from dataclasses import dataclass
from typing import Callable, Iterable, Iterator, NamedTuple, Optional, TypeVar

from quorate_admin import cib, collect, conf, facts, findings, local, ports, remote, system, verify
from quorate_admin.collect import Request, Survey
from quorate_admin.facts import Facts, Finding, Nodes, not_checked
from quorate_admin.programs import Programs

T = TypeVar("T")


class Unusable(Exception):
    """The input is; the text says why."""


class Configuration(NamedTuple):
    """The one CIB against which all nodes are checked."""
    path: str                   # as plain XML
    text: str                   # for crm_verify
    view: Optional[cib.Cib]     # None: the scheduler cannot use it


@dataclass
class Inquiry:
    own: Programs
    folder: str                 # for temporary files
    names: list[str]            # if empty, those of corosync.conf
    conf_path: str
    cib_path: Optional[str]
    settings_path: Optional[str]
    unconfined: bool
    found: list[Finding] = dataclasses.field(default_factory=list)      # what is in no node's facts

    def choose_cib(self, surveys: dict[str, Survey]) -> Optional[str]:
        """The file that was given, the running cluster's CIB, or else the newest copy."""
        if self.cib_path:
            return self.cib_path
        self.found += [not_checked(f"the running CIB of {name}", verify.SILENT_MANAGER)
                       for name, survey in surveys.items() if survey.is_manager_silent]
        live = [survey.live_cib for survey in surveys.values() if survey.live_cib]
        stored = {name: survey.stored_cib for name, survey in surveys.items() if survey.stored_cib}
        newest_first = sorted(stored, key=lambda name: verify.version_of(stored[name]) or [], reverse=True)
        if not live and len(set(stored.values())) > 1:
            self.found.append(not_checked(f"the stored CIBs that differ from that of {newest_first[0]}",
                                          "the cluster runs on no node"))
        texts = live or [stored[name] for name in newest_first]
        return verify.write(self.folder, "cib.xml", texts[0]) if texts else None

    def configuration(self, surveys: dict[str, Survey], names: list[str]) -> Optional[Configuration]:
        path = self.choose_cib(surveys)
        if path is None:
            return None
        try:
            copy = verify.plain_copy(self.own, path, self.folder)
            text = verify.as_shut_down(copy, names) or system.read_text(copy) or ""
        except cib.Unreadable as error:
            if self.cib_path:
                raise Unusable(f"{path} is no CIB: {error}") from None
            self.found.append(Finding("cib-invalid", "CIB", f"The CIB cannot be read: {error}"))
            return None
        try:
            return Configuration(copy, text, cib.read(copy, names, **self.own.environment()))
        except cib.Unreadable as error:
            self.found.append(Finding("cib-invalid", "CIB", "The scheduler cannot use the CIB, so resources "
                                      f"and fencing are not checked: {error}"))
            return Configuration(copy, text, None)

    def request(self, node: str, surveys: dict[str, Survey], parsed: conf.Parsed,
                config: Optional[Configuration]) -> Request:
        return Request(node, self.names, [name for name, survey in surveys.items() if survey.has_pcsd],
                       self.conf_path, surveys[node].conf_text, parsed, self.settings_path,
                       config.text if config else None, self.unconfined)


# ---- this node alone ----

def own_name(parsed: conf.Parsed, names: list[str]) -> str:
    """What the cluster calls this node, or else what corosync would."""
    leading_here = filter(remote.leads_here, names)
    return remote.own_name() or parsed.own_name() or next(leading_here, socket.gethostname())


def own_facts(inquiry: Inquiry) -> Facts:
    survey = collect.take_survey(inquiry.conf_path, not inquiry.cib_path)
    if not survey.is_root:
        raise Unusable("you are not root, and only root can read the keys and ask the agents")
    parsed = conf.parse(inquiry.own, survey.conf_text or "", find_self=True)
    inquiry.names = inquiry.names or list(parsed.links())
    node = own_name(parsed, inquiry.names)
    config = inquiry.configuration({node: survey}, list(dict.fromkeys([*inquiry.names, node])))
    request = inquiry.request(node, {node: survey}, parsed, config)
    collector = collect.Collector(inquiry.own, request)
    collector.remarks += inquiry.found
    return collector.collect(config.view if config else None)


# ---- all nodes ----

def ask_each(inquiry: Inquiry, names: Iterable[str], ask: Callable[[str], T]) -> dict[str, T]:
    """The answers of those that give one. The others are findings."""
    def attempt(name: str) -> tuple[Optional[T], str]:
        try:
            return ask(name), ""
        except (remote.Unreachable, facts.Damaged) as error:
            return None, str(error)

    answers = {}
    for name, (answer, why) in remote.on_each(names, attempt).items():
        if answer is not None:
            answers[name] = answer
        else:
            inquiry.found.append(Finding(
                "unreachable", name, f"{name} could not be asked, so nothing is known of it: "
                f"{why.rstrip('.')}. Allow root's ssh from here, or use --facts there and --compare."))
    return answers


def survey_all(inquiry: Inquiry, shell: remote.Remote) -> dict[str, Survey]:
    def ask(name: str) -> Survey:
        answer = shell.call(name, "collect.answer_survey", inquiry.conf_path, not inquiry.cib_path)
        return facts.decode(Survey, answer)

    surveys = ask_each(inquiry, inquiry.names, ask)
    for name in (name for name, survey in surveys.items() if not survey.is_root):
        inquiry.found.append(Finding(
            "not-root", name, f"The check does not run as root on {name}, so nothing is known of that node. "
            "Run it as root, and let --rsh log in as root."))
    return {name: survey for name, survey in surveys.items() if survey.is_root}


def check_clock(shell: remote.Remote, node: str) -> list[Finding]:
    before = time.time()
    try:
        theirs = float(shell.run(node, "date +%s.%N").out)
    except (remote.Unreachable, ValueError) as error:
        return [not_checked(f"the clock of {node}", f"it could not be read: {error}")]
    return list(findings.check_offset(node, theirs - time.time(), theirs - before))


def check_ports(shell: remote.Remote, nodes: Nodes) -> Iterator[Finding]:
    stopped = [name for name, known in nodes.items() if not known.is_running]
    if len(nodes) < 2 or not stopped:
        return
    links = findings.common_links(nodes)
    if len(stopped) < len(nodes):
        yield not_checked(f"corosync's ports on {findings.listed(stopped)}", "it runs on other nodes")
    elif not links:
        yield not_checked("corosync's ports", "no link has an address on every node")
    else:
        yield from findings.check_ports(nodes, ports.probe(shell.python_argv, secrets.token_hex(8), links))


def judge_here(inquiry: Inquiry, config: Configuration, nodes: Nodes) -> list[Finding]:
    """What this Quorate says of the CIB, if the nodes have another stack installed."""
    own = inquiry.own
    is_only_unpacked = local.other_scheduler(own) is not None
    if not is_only_unpacked and any(known.versions.is_quorate for known in nodes.values()):
        return []
    lines = verify.generations(own, config.path, None)
    lines.append(local.check_decisions(own, config.path, inquiry.folder))
    lines.extend(local.check_failovers(own, config.path, inquiry.folder))
    path = verify.write(inquiry.folder, "verified.xml", config.text)
    return verify.as_findings(lines) + verify.cib_findings(own, path)


def all_facts(inquiry: Inquiry, shell: remote.Remote) -> Nodes:
    if not inquiry.names:
        parsed = conf.parse(inquiry.own, system.read_text(inquiry.conf_path) or "")
        inquiry.names = list(parsed.links())
        if not inquiry.names:
            why = parsed.error or f"{os.path.basename(inquiry.conf_path)} is missing or names no nodes"
            raise Unusable(f"{why}: give them with --nodes")
    surveys = survey_all(inquiry, shell)
    config = inquiry.configuration(surveys, inquiry.names)

    def ask(name: str) -> Facts:
        parsed = conf.parse(inquiry.own, surveys[name].conf_text or "")
        request = dataclasses.asdict(inquiry.request(name, surveys, parsed, config))
        view = cib.to_json(config.view.only(name)) if config and config.view else None
        return facts.decode(Facts, shell.call(name, "collect.answer_request", request, view))

    nodes = ask_each(inquiry, surveys, ask)
    for found in remote.on_each(nodes, lambda name: check_clock(shell, name)).values():
        inquiry.found += found
    inquiry.found += check_ports(shell, nodes)
    inquiry.found += judge_here(inquiry, config, nodes) if config else []
    return nodes
