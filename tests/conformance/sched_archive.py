#!/usr/bin/env python3
"""Makes tests/conformance/scheduler.tar.xz: cluster states of this project's generator, and some written by
hand (lib/sched/written_states.py), with what upstream's crm_simulate decides about each.

usage: sched_archive.py [SEED ...]

Records the states of the archive again; with seeds it makes a new archive of theirs. A state is named after
what is special in it and its seed. The archive has three folders:

  states      each state as a cluster of Pacemaker 2.1.5 has it
  scheduler   each as a cluster of 3.0 has it (lib/sched/modern.py), with the decision of 3.0.0
  old-syntax  the decision of 2.1.5 about those of the first folder that have old syntax or an old meaning,
              unless 3.0.0 has corrected it: the two must agree about the state of the second folder

States that upstream refuses or does not survive are named, and have no decision."""
import argparse
import io
import os
import tarfile
import xml.etree.ElementTree as ET

from lib.sched.archive import ARCHIVE, states
from lib.sched.case import environment, simulate_text, upstream_simulator, without_log
from lib.sched.generator import Gen
from lib.sched.modern import modern_text
from lib.sched.written_states import STATES
import sched_mutations
from sched_decision import decision

# from the seldom to the usual; a name has the first two that are there
SPECIAL = (
    ("bundle", ".//bundle"),
    ("ticket", ".//rsc_ticket"),
    ("guest", ".//nvpair[@name='remote-node']"),
    ("remote", ".//primitive[@provider='pacemaker'][@type='remote']"),
    ("levels", ".//fencing-level"),
    ("migration", ".//lrm_rsc_op[@operation='migrate_to']"),
    ("capacity", ".//utilization/nvpair"),
    ("template", ".//template"),
    ("tag", ".//tag"),
    ("set", ".//resource_set"),
    ("promotable", ".//nvpair[@name='promotable'][@value='true']"),
    ("rule", ".//rule"),
    ("clone", ".//clone"),
    ("group", ".//group"),
    ("order", ".//rsc_order"),
    ("colocation", ".//rsc_colocation"),
    ("location", ".//rsc_location"),
    ("primitive", ".//primitive"),
)


def generated(seed: int) -> tuple[str, str]:
    """Name and text of the state of a seed"""
    cib = Gen(seed).build()
    if seed % 2:  # every second state is changed at random as well: histories as no cluster writes them
        sched_mutations.mutate(cib, seed)
    ET.indent(cib)
    words = [word for word, path in SPECIAL if cib.find(path) is not None][:2] or ["empty"]
    return "%s-%d" % ("-".join(words), seed), ET.tostring(cib, "unicode") + "\n"


def decided(release, text, args):
    return simulate_text(upstream_simulator(release), text, args, environment())


def recordings(text: str) -> dict[str, str]:
    """The files about a state; their names have %s in the place of its name."""
    modern, old_syntax = modern_text(text)
    new = decided("trixie", modern, ["-S"])
    if not new.graph or new.status not in (0, 1):  # 1: the simulated transition cannot be finished
        return {}
    files = {
        "scheduler/%s.xml": modern,
        "scheduler/%s.summary": without_log(new.text) + ("exit status 1\n" if new.status else ""),
        "scheduler/%s.scores": without_log(decided("trixie", modern, ["-sSQ"]).text),
        "scheduler/%s.dot": new.dot,
        "scheduler/%s.exp": new.graph,
    }
    old, between = decided("bookworm", text, ["-S"]), decided("bookworm", modern, ["-S"])
    by_old, by_between, by_new = (decision(x.text, x.dot) for x in (old, between, new))
    if old.graph and (old_syntax or by_old != by_new) and by_between["actions"] == by_new["actions"]:
        files["old-syntax/%s.dot"] = old.dot
    return files


def add(archive: tarfile.TarFile, name: str, text: str) -> None:
    data = text.encode()
    entry = tarfile.TarInfo(name)
    entry.size = len(data)
    archive.addfile(entry, io.BytesIO(data))


def main() -> None:
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("seed", nargs="*", type=int)
    options = ap.parse_args()
    todo = dict(generated(seed) for seed in options.seed) or states()
    todo.update((name, make()) for name, make in STATES.items())
    with tarfile.open(ARCHIVE + ".new", "w:xz", preset=9) as archive:
        for name, text in sorted(todo.items()):
            files = recordings(text)
            if not files:
                print("%s: upstream decides nothing" % name)
            for pattern, content in {"states/%s.xml": text, **files}.items():
                add(archive, pattern % name, content)
    os.replace(ARCHIVE + ".new", ARCHIVE)


if __name__ == "__main__":
    main()
