#!/usr/bin/env python3
# check: full, 60 s
# check: rest all-cases, 200 s: --all
"""Upstream's libraries read every CIB with the schema folder that Quorate installs, as sbd needs (TAP).

sbd has the libraries upgrade a copy of the CIB in memory, and is blind if they cannot. Upstream's crm_mon
does the same, and stands in for it here. What sbd looks at must survive: the nodes, the options, and which
resources are active and managed.

With --all it takes every recorded state instead of a sample, and more generated configurations."""
import functools
import os
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree, upgradable, upstream
from lib.sched import archive

RELEASES = {"bookworm": "Pacemaker 2.1", "trixie": "Pacemaker 3.0"}
TAKES_ALL = sys.argv[1:] == ["--all"]
BOUNDED = ["prlimit", "--cpu=120"]      # an endless loop is a refusal, and does not take all memory


def install_schemas(folder):
    """The folder that `make install` fills."""
    environment = {name: value for name, value in os.environ.items() if name != "MAKEFLAGS"}
    subprocess.run(["make", "-s", "-C", tree.BUILD, "install-dist_pcmkschemaDATA",
                    "install-nodist_pcmkschemaDATA", "pcmkschemadir=" + folder],
                   env=environment, stdout=subprocess.DEVNULL, check=True)
    return folder


def facts(status):
    """What sbd goes by, as lines, from the XML output of crm_mon."""
    options, dc = status.find("summary/cluster_options"), status.find("summary/current_dc")
    found = ["%s=%s" % (name, options.get(name))
             for name in ("no-quorum-policy", "stonith-enabled", "maintenance-mode")]
    found.append("DC %s, quorum %s" % (dc.get("name"), dc.get("with_quorum")))
    for node in status.findall("nodes/node"):
        states = [name for name in ("online", "unclean", "pending", "shutdown") if node.get(name) == "true"]
        found.append("node %s %s" % (node.get("name"), " ".join(states)))
    for resource in status.iterfind("resources//resource"):
        name = resource.get("id").split(":")[0].replace("-rkt-", "-docker-")
        found += ["%s on %s, managed=%s" % (name, node.get("name"), resource.get("managed"))
                  for node in resource.findall("node")]
    return sorted(found)


def read(text, crm_mon, environment, upgrade=lambda path: None):
    """The facts() that a crm_mon finds in a CIB; None if it refuses the CIB. upgrade: the words of a command
    that upgrades the file first, or None."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "cib.xml")
        with open(path, "w") as file:
            file.write(text)
        for words in filter(None, [upgrade(path), crm_mon + ["--output-as=xml", "--inactive"]]):
            done = subprocess.run(words, capture_output=True, text=True,
                                  env={**environment, "CIB_file": path, "CIB_shadow_dir": folder})
    return facts(ET.fromstring(done.stdout)) if "<summary>" in done.stdout else None


def by_quorate(text):
    """The scheduler upgrades a CIB older than schema 3.0 before it reads it."""
    is_old = re.search(r'validate-with="pacemaker-[12]\.', text)
    return read(text, [tree.named("crm_mon")], tree.environment(),
                lambda path: [tree.named("cibadmin"), "--upgrade", "--force"] if is_old else None)


@functools.cache
def command(program, release, schemas):
    """The command's script names the release's own folder, so it is copied with another."""
    own = upstream.root(release) + "/usr/share/pacemaker"
    with open(upstream.command(program, release)[0]) as file:
        return [*BOUNDED, "/bin/sh", "-c", cibs.changed(file.read(), own, schemas or own), program]


def by_libraries(release, schemas, text):
    """schemas: None for the release's own.

    crm_mon refuses a file of an unknown schema before the upgrade, which would find another schema for it.
    sbd gets the CIB from the cluster without that check, and crm_simulate reads a file without it."""
    def upgrade(path):
        if release == "bookworm" and 'validate-with="pacemaker-4.0"' in text:
            return command("crm_simulate", release, schemas) + ["-Q", "-x", path, "--save-input", path]
        return None

    return read(text, command("crm_mon", release, schemas), {}, upgrade)


def differences(name, found, wanted):
    if found is None or wanted is None:
        return ["%s: %s refuse it" % (name, "the libraries" if found is None else "Quorate's tools")]
    if found == wanted:
        return []
    return ["%s: lacks %s, and has %s" % (name, [line for line in wanted if line not in found],
                                          [line for line in found if line not in wanted])]


def without_repeated_sets(text):
    """Upstream's crm_mon loops for ever, with its own folder too, if a constraint has a resource set and
    then a reference to that set."""
    def once(constraint):
        own = re.findall(r'<resource_set [^>]*?\bid="([^"]+)"', constraint[0])
        return re.sub(r'<resource_set id-ref="(%s)"/>' % "|".join(own), "", constraint[0])

    return re.sub(r"<(rsc_location|rsc_colocation|rsc_order|rsc_ticket) .*?</\1>", once, text, flags=re.S)


def check_against_quorate(what, cases, schemas):
    wanted = {name: by_quorate(text) for name, text in cases.items()}
    for release, libraries in RELEASES.items():
        faults = [fault for name, text in cases.items()
                  for fault in differences(name, by_libraries(release, schemas, text), wanted[name])]
        tap.empty("%s reads %d %s as Quorate does" % (libraries, len(cases), what), faults)


def is_as_close(found, other, wanted):
    if found is None or other is None:
        return other is None
    return set(found) ^ set(wanted) <= set(other) ^ set(wanted)


def check_recorded_states(schemas):
    """Upstream judges some of these states differently from Quorate, and its crm_mon fails on a few. What it
    does with its own folder too is not the fault of Quorate's."""
    states = {"%s/%s" % (folder, name): upgradable.with_two_rules(text)
              for folder in ("states", "scheduler") for name, text in archive.states(folder).items()}
    faults = {release: [] for release in RELEASES}
    names = sorted(states)[::1 if TAKES_ALL else 25]
    for name in names:
        wanted = by_quorate(states[name])
        for release in RELEASES:
            found = by_libraries(release, schemas, states[name])
            if found != wanted and not is_as_close(found, by_libraries(release, None, states[name]), wanted):
                faults[release] += differences(name, found, wanted)
    for release, libraries in RELEASES.items():
        tap.empty("%s reads %d recorded states" % (libraries, len(names)), faults[release])


def check_unreadable(schemas):
    """[schema-beyond-sbd] No schema before 4.0 has both that option and that role."""
    job = cibs.primitive("job", ops=cibs.op("job", "monitor", 1, role="Promoted"))
    cases = [("trixie", "next", cibs.configuration("", nodes="")),
             ("bookworm", "4.0", cibs.configuration(job, options={"expected-quorum-votes": 2}, nodes=""))]
    for release, schema, configuration in cases:
        text = cibs.document(configuration, validate_with="pacemaker-" + schema)
        tap.report("%s cannot read a CIB of pacemaker-%s that Quorate takes" % (RELEASES[release], schema),
                   by_quorate(text) is not None and by_libraries(release, schemas, text) is None)


def main():
    for release in RELEASES:
        upstream.root(release)
    seeds = range(100 if TAKES_ALL else 10)
    generated = {"seed %d" % seed: without_repeated_sets(upgradable.Configuration(seed).text())
                 for seed in seeds}
    with tempfile.TemporaryDirectory() as folder:
        schemas = install_schemas(folder)
        check_against_quorate("constructs of older schemas", upgradable.constructs(), schemas)
        check_against_quorate("generated configurations", generated, schemas)
        check_recorded_states(schemas)
        check_unreadable(schemas)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
