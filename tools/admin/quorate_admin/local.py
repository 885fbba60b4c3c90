"""quorate-check without a mode: what of this node's cluster would not work with Quorate, before it takes the
place of upstream's corosync and pacemaker, or of an earlier Quorate."""
import os
import re
import shutil
import xml.etree.ElementTree as ET
from typing import Iterator, NamedTuple, Optional

from quorate_admin import cib, conf, failovers, programs, release, sbd, system, verify
from quorate_admin.facts import ADVICE, NOTE, PROBLEM, SKIPPED
from quorate_admin.programs import INSTALLED, Programs
from quorate_admin.verify import Line

OK = "ok"
# what takes over from the packages that apt removes
REPLACED = re.compile(r"corosync|corosync-notifyd|"
                      r"pacemaker|pacemaker-(cli-utils|common|remote|resource-agents)|"
                      r"lib(cfg|cmap|corosync-common|cpg|quorum|sam|votequorum)(\d+|-dev)")
CHANGE = re.compile(r"^ {2}\* ((?:Start|Stop|Move|Restart|Recover|Promote|Demote|Fence|Migrate|Reload)\b.*)",
                    re.MULTILINE)
# feature: how to keep its effect in a build without it
BUILD_DEFAULTS = {"default-concurrent-fencing": "set the cluster property concurrent-fencing",
                  "default-resource-stickiness": "set resource-stickiness in a new CIB; this one keeps it",
                  "default-sbd-sync": "set SBD_SYNC_RESOURCE_STARTUP if you use sbd"}


def check_packages(package: Optional[str]) -> Line:
    if not package:
        return Line(SKIPPED, "packages: name the package file to see what apt would remove")
    ran = INSTALLED.run("apt-get", "-s", "install", os.path.realpath(package))
    if ran.status != 0:
        return Line(PROBLEM, f"apt cannot install {package}", tuple(programs.lines(ran)[-10:]))
    removed = [line.split()[1] for line in ran.out.splitlines() if line.startswith("Remv ")]
    if lost := [name for name in removed if not REPLACED.fullmatch(name)]:
        return Line(PROBLEM, "packages: apt would also remove " + " ".join(lost))
    if removed:
        return Line(OK, "packages: takes the places of " + " ".join(sorted(removed)))
    return Line(OK, "packages: none has to go")


def check_release() -> Iterator[Line]:
    if release.is_too_old(release.installed()):
        yield Line(PROBLEM, "release: the installed stack is " + release.TOO_OLD)


def check_corosync(own: Programs, path: str) -> Iterator[Line]:
    if not os.path.exists(path):
        yield Line(SKIPPED, "corosync: there is no " + path)
        return
    ran = verify.run_corosync(own, path, conf.parse(own, system.read_text(path) or "").log_files())
    if ran.status == 0:
        yield Line(OK, f"corosync: {path} is understood")
        yield from (Line(NOTE, "corosync: " + finding.text) for finding in verify.corosync_findings(ran))
    elif os.geteuid() != 0 and "Permission denied" in ran.err:
        yield Line(SKIPPED, f"corosync: {path} is not checked, because that needs root")
    else:
        yield Line(PROBLEM, f"corosync: {path} is refused", tuple(programs.lines(ran)))


def check_sbd(own: Programs, conf_path: str) -> Iterator[Line]:
    for finding in sbd.check(conf.parse(own, system.read_text(conf_path) or "")):
        yield Line(PROBLEM, "sbd: " + finding.text)


def check_units() -> Iterator[Line]:
    is_disabled = system.unit_state("is-enabled", "pacemaker") == "disabled"
    if is_disabled and system.unit_state("is-active", "pacemaker") == "inactive":
        yield Line(NOTE, "units: Pacemaker does not run here, and is not enabled, so it does not start at "
                   "boot. `systemctl start pacemaker` starts it")


def check_validity(own: Programs, path: str) -> Line:
    ran = own.run("crm_verify", "--xml-file=" + path)
    if ran.status == 0:
        return Line(OK, "configuration: valid")
    return Line(PROBLEM, f"configuration: not valid (status {ran.status})", tuple(programs.lines(ran)))


def check_advice(own: Programs, path: str) -> Iterator[Line]:
    """A mistake in the configuration is no obstacle to the upgrade, so none is a problem here."""
    for finding in verify.cib_findings(own, path):
        if finding.id not in ("", "cib-invalid"):      # check_validity() has reported those
            yield Line(ADVICE, f"[{finding.id}:{finding.subject}] {finding.text}")


# ---- decisions ----

class Decision(NamedTuple):
    """What a crm_simulate would do about a CIB."""
    output: list[str]
    changes: list[str]      # the lines of its summary
    actions: set[str]       # those of its graph that do something
    is_made: bool

    def beyond(self, other: "Decision") -> list[str]:
        """What only this one would do. Versions word their reasons differently, so those do not count."""
        known = {line.split(" due to ")[0] for line in other.changes}
        changes = [line for line in self.changes if line.split(" due to ")[0] not in known]
        actions = sorted(self.actions - other.actions)
        return changes + (["actions: " + ", ".join(actions)] if actions else [])


def decide(stack: Programs, program: str, path: str, graph: str) -> Decision:
    ran = stack.run(program, "--run", "--xml-file=" + path, "--save-graph=" + graph)
    changes = [" ".join(line.split()) for line in CHANGE.findall(ran.out)]
    try:
        actions = {f"{action.get('operation_key')} on {action.get('on_node')}"
                   for action in ET.parse(graph).iterfind("synapse/action_set/*")
                   if action.tag != "pseudo_event"}
    except (OSError, ET.ParseError):
        return Decision(programs.lines(ran), changes, set(), False)
    return Decision(programs.lines(ran), changes, actions, ran.status == 0)


def other_scheduler(own: Programs) -> Optional[str]:
    """The crm_simulate of the stack that is installed here; None if there is none but the own one."""
    path = shutil.which("crm_simulate") or shutil.which("crm_simulate", path="/usr/sbin")
    return path if path and os.path.realpath(path) != os.path.realpath(own.path("crm_simulate")) else None


def has_status(path: str) -> bool:
    return ET.parse(path).find("status/node_state") is not None


def check_decisions(own: Programs, path: str, folder: str) -> Line:
    new = decide(own, "crm_simulate", path, os.path.join(folder, "new.graph"))
    if not new.is_made:
        return Line(PROBLEM, "decisions: the scheduler cannot use the configuration", tuple(new.output[-5:]))
    if not has_status(path):        # the scheduler would fence each node, which no cluster does at its start
        return Line(SKIPPED, "decisions: not checked, because the CIB has no status, as when Pacemaker does "
                    "not run here")
    program = other_scheduler(own)
    old = decide(INSTALLED, program, path, os.path.join(folder, "old.graph")) if program else None
    if old and old.is_made and old.actions != new.actions:
        return Line(PROBLEM, "decisions: Quorate would do something else now than the installed scheduler:",
                    (*("after the upgrade: " + line for line in new.beyond(old)),
                     *("no longer: " + line for line in old.beyond(new))))
    if not new.changes:
        return Line(OK, "decisions: nothing would be moved, stopped or started now")
    if old and old.is_made:
        return Line(OK, "decisions: the same as the installed scheduler's; "
                    f"{len(new.changes)} changes are due")
    why = "the installed scheduler gives no answer" if program else "no other scheduler is installed"
    return Line(SKIPPED, f"decisions: not compared, because {why}; Quorate would do this now:",
                tuple(new.changes))


def check_failovers(own: Programs, path: str, folder: str) -> Iterator[Line]:
    if program := other_scheduler(own):
        yield failovers.check(own, program, path, folder)


# ---- defaults of the build ----

def built_in(stack: Programs, program: str) -> set[str]:
    """The features that stand for a distribution's defaults."""
    features = re.search(r'features="([^"]*)"', stack.run(program, "--version", "--output-as=xml").out)
    return BUILD_DEFAULTS.keys() & (features[1].split() if features else ())


def check_defaults(own: Programs) -> Iterator[Line]:
    program = other_scheduler(own)
    if program and (lost := built_in(INSTALLED, program) - built_in(own, "crm_simulate")):
        yield Line(NOTE, "defaults: the installed stack was built with these, and this Quorate was not",
                   tuple(f"{feature}: {BUILD_DEFAULTS[feature]}" for feature in sorted(lost)))


# ---- agents ----

def agent_file(standard: str, provider: str, kind: str) -> Optional[str]:
    """Where an agent has to be, or None when that is not a matter of one file."""
    if standard == "ocf":
        return f"/usr/lib/ocf/resource.d/{provider}/{kind}"
    if standard == "lsb":
        return "/etc/init.d/" + kind
    if standard == "stonith" and kind.startswith("fence_"):
        return "/usr/sbin/" + kind
    return None


def would_be_missing(own: Programs, standard: str, provider: str, kind: str) -> bool:
    """After the installation, which replaces the agents of the provider pacemaker."""
    path = agent_file(standard, provider, kind)
    if path is None:
        return False
    packaged = own.prefix() + path.removeprefix("/usr")
    if os.path.exists(packaged):
        return False
    if os.path.islink(packaged):    # to an agent of another package, which is not unpacked beside this one
        target = os.path.join(os.path.dirname(path), os.readlink(packaged))
        return not os.path.exists(os.path.normpath(target))
    return provider == "pacemaker" or not os.path.exists(path)


def check_agents(own: Programs, path: str) -> Line:
    root = ET.parse(path).getroot()
    missing: dict[str, list[str]] = {}
    files = set()
    for resource in (*root.iter("primitive"), *root.iter("template")):
        standard, provider, kind = parts = [resource.get(name, "") for name in ("class", "provider", "type")]
        files.add(agent_file(standard, provider, kind))
        if kind and would_be_missing(own, standard, provider, kind):
            missing.setdefault(":".join(filter(None, parts)), []).append(resource.get("id", "?"))
    if missing:
        return Line(PROBLEM, "agents: these would not be there",
                    tuple(f"{agent} ({' '.join(ids)})" for agent, ids in sorted(missing.items())))
    return Line(OK, f"agents: {system.counted(len(files - {None}), 'file')} looked for on this node, and "
                "none is missing; units and plugins are not looked for")


# ---- all of it ----

def find_cib(folder: str) -> Optional[str]:
    """A file with the running cluster's CIB, or else this node's copy."""
    if text := verify.live_cib():
        return verify.write(folder, "cib.xml", text)
    return verify.STORED_CIB if os.path.exists(verify.STORED_CIB) else None


def check_cib(own: Programs, path: str, settings_path: Optional[str], folder: str) -> Iterator[Line]:
    try:
        copy = verify.plain_copy(own, path, folder)
        shut_down = verify.as_shut_down(copy, [])
    except cib.Unreadable as error:
        yield Line(PROBLEM, "versions: not checked, because the CIB cannot be read")
        yield from verify.generations(own, None, settings_path)
        yield Line(PROBLEM, f"configuration: {error}")
        return
    yield from verify.generations(own, copy, settings_path)
    judged = verify.write(folder, "shut-down.xml", shut_down) if shut_down else path
    yield check_validity(own, judged)
    yield from check_advice(own, judged)
    yield check_decisions(own, copy, folder)
    yield check_agents(own, copy)
    yield from check_failovers(own, copy, folder)


def check(own: Programs, package: Optional[str], conf_path: str, cib_path: Optional[str],
          settings_path: Optional[str], folder: str) -> Iterator[Line]:
    is_root = os.geteuid() == 0
    if not is_root:
        yield Line(NOTE, "user: you are not root, so files that are there may seem to be missing")
    yield from check_release()
    yield check_packages(package)
    yield from check_defaults(own)
    yield from check_corosync(own, conf_path)
    yield from check_sbd(own, conf_path)
    yield from check_units()
    if path := cib_path or find_cib(folder):
        is_fallback = cib_path is None and path == verify.STORED_CIB
        if is_fallback and system.unit_state("is-active", "pacemaker") == "active":
            yield Line(SKIPPED, f"the running CIB: {verify.SILENT_MANAGER}, so the stored copy is checked")
        yield from check_cib(own, path, settings_path, folder)
    else:
        yield from verify.generations(own, None, settings_path)
        yield Line(SKIPPED, "configuration: " + ("there is none" if is_root else "only root can read it"))
    yield Line(SKIPPED, "other nodes, parameters and fence devices: quorate-check --cluster looks at them")
