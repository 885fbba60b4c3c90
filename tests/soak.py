#!/usr/bin/env python3
"""Runs a simulator on new seeds for a number of minutes, in all its modes in turn (TAP).

It goes on after a failure. A fault of a kind in KNOWN is listed and passes, unless it has become frequent;
any other fails. Each comes with the command that repeats it."""
import argparse
import collections
import itertools
import os
import re
import subprocess
import sys
import time

from lib import tap, tree

# what it simulates -> program, seeds in one call, modes
SIMULATORS = {
    "rings": ("totem/totem-sim", 200, [""]),
    "clusters": ("cluster/cluster-sim", 10,
                 ["", "--rough", "--dense", "--disks", "--watchdog", "--slow 20", "--guests 60",
                  "--fencing", "--pauses", "--rehearsals", "--rehearsals --fencing", "--healthy",
                  "--healthy --one-failure", "--unattended", "--busy"]),
}
# the faults of tests/sim/README.md, "Known and not fixed", by the check that finds them
KNOWN = {
    "a node is fenced twice": "is fenced again although the last fencing worked",
    "a what-if prediction is wrong": ": rehearsed: ",
    "a transition's actions wait for each other in a cycle": ": actions wait in a circle:",
}
USUAL, SHARE = 3, 1 / 200       # a known kind may have so many seeds, and that share of all


def faults_of(command):
    """(reason, command that repeats it) for each seed that fails."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)
    found = re.findall(r"(?ms)^# (seed [^\n]*)\n.*?^# again: ([^\n]*)", done.stdout)
    if done.returncode != 0 and not found:
        return [(f"ended with status {done.returncode}: {done.stdout[-300:]!r}", " ".join(command))]
    return found


def soak(args):
    """The number of seeds, and the faults by kind; None is the kind of new ones."""
    program, batch, modes = SIMULATORS[args.what]
    end, kinds = time.monotonic() + 60 * args.minutes, collections.defaultdict(list)
    for calls, mode in enumerate(itertools.cycle(modes)):
        for reason, again in faults_of([os.path.join(args.build, "tests/sim", program), "--seed",
                                        str(args.seed + calls * batch), "--seeds", str(batch),
                                        *mode.split()]):
            kind = next((kind for kind, text in KNOWN.items() if text in reason), None)
            kinds[kind].append((reason, again))
            tap.note(f"{kind or 'NEW'}: {again}")
        if time.monotonic() >= end:
            return (calls + 1) * batch, kinds


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("what", choices=SIMULATORS)
    parser.add_argument("--minutes", type=float, required=True)
    parser.add_argument("--seed", type=int, default=int(time.time()), help="the first")
    parser.add_argument("--build", default=tree.BUILD)
    args = parser.parse_args()
    seeds, kinds = soak(args)
    new = kinds.pop(None, [])
    results = [(not new, f"{len(new)} of {seeds} seeds of {args.what} show a new fault", new)]
    results += [(len(faults) <= max(USUAL, seeds * SHARE), f"known, in {len(faults)} seeds: {kind}", faults)
                for kind, faults in kinds.items()]
    for good, name, faults in results:
        tap.report(name, good)
        tap.note([f"{reason}\n  {again}" for reason, again in faults])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
