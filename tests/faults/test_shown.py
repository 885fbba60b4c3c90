#!/usr/bin/env python3
# check: full, 30 s
"""Each run of the simulator that a record names still shows that fault (TAP).

Arguments choose records, by their names or those of their files."""
import functools
import os
import shlex
import subprocess
import sys

from lib import faults, tap, tree

SIMULATOR = os.path.join(tree.BUILD, "tests/sim/cluster/cluster-sim")
OPTIONS = {"scenario": "--scenario ", "cluster-sim": ""}


@functools.lru_cache(maxsize=None)
def simulate(arguments):
    return subprocess.run([SIMULATOR, *shlex.split(arguments)], capture_output=True, text=True,
                          errors="replace", check=False)


def main(chosen):
    for record in faults.records():
        if chosen and not chosen & {record.name, record.file}:
            continue
        for test in record.tests():
            kind, _, rest = test.partition(" ")
            if kind in OPTIONS:
                done = simulate(OPTIONS[kind] + rest)
                is_shown = done.returncode == 0 and f"# excused by {record.name}:" in done.stdout
                tap.report(f"{record.name}: {test}", is_shown, (done.stdout + done.stderr).splitlines()[-5:])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main(set(sys.argv[1:])))
