#!/usr/bin/env python3
"""The soak goes on after a failing seed, and tells known kinds of fault from new ones (TAP)."""
import os
import subprocess
import sys
import tempfile

from lib import tap, tree

SOAK = tree.source("tests/soak.py")
TWICE = "at 1.000 ms, node 2: is fenced again although the last fencing worked"
# name, the reasons of the failing seeds, how the simulator ends, the results
CASES = [
    ("no fault", [], "exit 0", ["ok 1 - 0 of 10"]),
    ("a known kind passes", [TWICE], "exit 1", ["ok 1 - 0 of 10", "ok 2 - known, in 1 seeds"]),
    ("a new kind fails, also after a known one", [TWICE, "runs twice", "runs twice"], "exit 1",
     ["not ok 1 - 2 of 10", "ok 2 - known, in 1 seeds"]),
    ("a known kind that has become frequent fails", [TWICE] * 4, "exit 1",
     ["ok 1 - 0 of 10", "not ok 2 - known, in 4 seeds"]),
    ("a crash of the simulator fails", [], "kill -9 $$", ["not ok 1 - 1 of 10"]),
]


def soaked(reasons, end):
    with tempfile.TemporaryDirectory() as build:
        os.makedirs(build + "/tests/sim/cluster")
        with open(build + "/tests/sim/cluster/cluster-sim", "w") as file:
            file.write("#!/bin/sh\n")
            for seed, reason in enumerate(reasons):
                line = f"echo '# seed {seed}: {reason}'\n"
                file.write(f"{line}echo '# [ 0.000] event'\n{line}echo '# again: sim --seed {seed}'\n")
            file.write(end)
            os.fchmod(file.fileno(), 0o755)
        return subprocess.run([sys.executable, SOAK, "clusters", "--minutes", "0", "--build", build],
                              capture_output=True, text=True, check=False)


def main():
    tap.plan(len(CASES))
    for name, reasons, end, expected in CASES:
        done = soaked(reasons, end)
        results = [line for line in done.stdout.splitlines() if line.startswith(("ok", "not ok"))]
        right = (len(results) == len(expected) and all(map(str.startswith, results, expected)) and
                 done.returncode == any(line.startswith("not") for line in expected) and
                 all(f"sim --seed {seed}" in done.stdout for seed in range(len(reasons))))
        tap.report(name, right, done.stdout + done.stderr)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
