#!/usr/bin/env python3
"""Runs a simulator on new seeds for a number of minutes, in all its modes in turn (TAP).

It goes on after a failure. A seed that meets a known fault passes, unless that fault has become
frequent (tests/faults/README.md). Each seed that fails comes with the command that repeats it."""
import argparse
import collections
import itertools
import os
import re
import subprocess
import sys
import time

from lib import faults, tap, tree

# what it simulates -> program, seeds in one call, modes
SIMULATORS = {
    "rings": ("totem/totem-sim", 200, [""]),
    "clusters": ("cluster/cluster-sim", 10,
                 ["", "--rough", "--dense", "--disks", "--watchdog", "--slow 20", "--guests 60",
                  "--fencing", "--pauses", "--rehearsals", "--rehearsals --fencing", "--healthy",
                  "--healthy --one-failure", "--unattended", "--busy", "--forecasts", "--results"]),
}
USUAL, SHARE = 3, 1 / 200       # a record may excuse so many seeds, and that share of all


def in_turn(args):
    """The first seed, the number of seeds and the mode of each call, until the time is over."""
    _, batch, modes = SIMULATORS[args.what]
    end = time.monotonic() + 60 * args.minutes
    for calls, mode in enumerate(itertools.cycle(modes)):
        yield args.seed + calls * batch, batch, mode.split()
        if time.monotonic() >= end:
            return


def failures_of(done):
    """The reason and the command that repeats it, for each seed that has failed."""
    found = re.findall(r"(?ms)^# (seed [^\n]*)\n.*?^# again: ([^\n]*)", done.stdout)
    if done.returncode != 0 and not found:
        found = [(f"ended with status {done.returncode}: {done.stdout[-300:]!r}", " ".join(done.args))]
    return [f"{reason}\n  {again}" for reason, again in found]


def soak(program, calls):
    total, failures, excused, examples = 0, [], collections.Counter(), {}
    for first, seeds, mode in calls:
        arguments = ["--seed", str(first), "--seeds", str(seeds), *mode]
        done = subprocess.run([program, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, errors="replace", check=False)
        total += seeds
        for failure in failures_of(done):
            tap.note(failure)
            failures.append(failure)
        for name, count in faults.excused_seeds(done.stdout).items():
            excused[name] += count
            examples.setdefault(name, " ".join(arguments))
    tap.empty(f"{len(failures)} of {total} seeds fail", failures)
    judge_excuses(excused, max(USUAL, int(total * SHARE)))
    tap.note([f"excused by {name}: {count} seeds, as in {examples[name]}"
              for name, count in excused.most_common()])


def judge_excuses(excused, limit):
    records = {record.name: record for record in faults.records()}
    rare = [name for name, record in records.items() if record.frequent != "yes"]
    tap.empty("each excuse has a record", [name for name in excused if name not in records])
    tap.empty(f"no rare fault has more than {limit} seeds", [name for name in rare if excused[name] > limit])


def main():
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("what", choices=SIMULATORS)
    parser.add_argument("--minutes", type=float, required=True)
    parser.add_argument("--seed", type=int, default=int(time.time()), help="the first")
    parser.add_argument("--build", default=tree.BUILD)
    args = parser.parse_args()
    soak(os.path.join(args.build, "tests/sim", SIMULATORS[args.what][0]), in_turn(args))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
