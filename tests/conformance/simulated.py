#!/usr/bin/env python3
# check: default, 30 s
"""Gives states of the cluster simulator to the schedulers of Quorate, Pacemaker 3.0.0 and 2.1.5 (TAP).

Where Quorate's actions are those of neither, the difference must have one of the causes in
simulated_causes.py. Without options it takes a small sample that is always the same."""
import argparse
import collections
import copy
import glob
import itertools
import os
import random
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import faults, tap, tree, upstream
from lib.sched.plans import Invalid, actions

from simulated_causes import CAUSES

MODES = ("", "--rough", "--dense", "--slow 20", "--guests 60", "--watchdog", "--disks", "--fencing",
         "--pauses", "--unattended", "--healthy", "--healthy --one-failure", "--rehearsals")
RELEASES = ("trixie", "bookworm")
AGREED, UNNAMED, INVALID = "the same actions", "unnamed", "invalid"


def states(first_seed, per_run):
    """(name, CIB) without end: some inputs of a run of each mode in turn."""
    for seed, mode in zip(itertools.count(first_seed), itertools.cycle(MODES)):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([tree.program("tests/sim/cluster/cluster-sim"), "--seed", str(seed), "--seeds",
                            "1", "--inputs", folder, *mode.split()], capture_output=True, check=False)
            files = sorted(glob.glob(folder + "/*.xml"))
            chosen = random.Random(seed).sample(files, min(per_run, len(files)))
            found = [("%d%s-%s" % (seed, mode.replace(" ", ""), os.path.basename(file)),
                      ET.parse(file).getroot()) for file in chosen]
        tap.expect(found, "seed %d %s has saved no input" % (seed, mode))
        yield from found


def remove_live_marks(cib):
    """No upstream DC has claims, or awaits an earlier DC's operations. The simulator checks those."""
    for claims in cib.findall("status/claims"):
        cib.find("status").remove(claims)
    for entry in cib.iter("lrm_rsc_op"):
        entry.attrib.pop("under-way", None)


def without(resources, planned):
    return {action for action in planned if action.split()[0] not in resources}


def combinations_in(cib):
    yield ()
    present = [cause for cause in CAUSES if cause.is_in(cib)]
    for count in (1, 2, 3):
        yield from itertools.combinations(present, count)


class Judge:
    def __init__(self):
        self.quorate = tree.named("crm_simulate")
        self.upstream = [upstream.command("crm_simulate", release)[0] for release in RELEASES]

    def agreement_without(self, causes, cib):
        """The causes that make the schedulers agree: these, and perhaps one that judges the rest; or None."""
        own_state, other_state = copy.deepcopy(cib), copy.deepcopy(cib)
        for cause in causes:
            cause.remove(own_state, other_state)
        ignored = set().union(*(cause.ignored(cib) for cause in causes))
        own, others = without(ignored, actions(self.quorate, own_state)), []
        for program in self.upstream:
            others.append(without(ignored, actions(program, other_state)))
            if own == others[-1]:
                return causes
        return next(((*causes, cause) for cause in CAUSES for other in others
                     if cause.explains(cib, own, other)), None)

    def verdict(self, cib):
        """AGREED, UNNAMED, or the names of the fewest causes without which the schedulers agree."""
        for causes in combinations_in(cib):
            found = self.agreement_without(causes, cib)
            if found is not None:
                return " and ".join(sorted({cause.name for cause in found})) or AGREED
        return UNNAMED

    def difference(self, cib):
        own, other = actions(self.quorate, cib), actions(self.upstream[0], cib)
        return "only Quorate: %s; only 3.0.0: %s" % (sorted(own - other), sorted(other - own))


def chosen_states(args):
    if args.files:
        return ((os.path.basename(file), ET.parse(file).getroot()) for file in args.files)
    if args.minutes is None:
        return itertools.islice(states(args.seed or 1000, 4), 4 * len(MODES))
    end = time.monotonic() + 60 * args.minutes
    return itertools.takewhile(lambda _: time.monotonic() < end, states(args.seed or int(time.time()), 15))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, help="take fresh seeds for so long")
    parser.add_argument("--seed", type=int, help="the first")
    parser.add_argument("--keep", metavar="FOLDER", help="save the states that differ there")
    parser.add_argument("files", nargs="*", help="judge these saved states instead")
    args = parser.parse_args()
    judge, found = Judge(), collections.defaultdict(list)
    for name, cib in chosen_states(args):
        remove_live_marks(cib)
        try:
            verdict = judge.verdict(cib)
            found[verdict].append("%s: %s" % (name, judge.difference(cib) if verdict == UNNAMED else ""))
        except Invalid as error:
            verdict = INVALID
            found[verdict].append("%s: %s" % (name, error))
        if args.keep and verdict != AGREED:
            os.makedirs(args.keep, exist_ok=True)
            ET.ElementTree(cib).write(os.path.join(args.keep, name))
    tap.note("%5d %s" % (len(names), verdict) for verdict, names in sorted(found.items()))
    tap.empty("each cause has a row in the manual",
              faults.unknown_differences(cause.name for cause in CAUSES))
    tap.empty("all schedulers accept the saved states", found[INVALID])
    tap.empty("each difference in %d states has a named cause" % sum(map(len, found.values())),
              found[UNNAMED])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
