#!/usr/bin/env python3
"""The soak goes on after a failing seed, and counts the seeds that each known fault excuses (TAP)."""
import os
import re
import subprocess
import sys
import tempfile

from lib import faults, tap, tree

SOAK = tree.source("tests/soak.py")
RARE, FREQUENT = (next(r.name for r in faults.records() if r.frequent == value) for value in ("no", "yes"))


def fails(seed):
    reason = f"echo '# seed {seed}: runs twice'\n"
    return f"{reason}echo '# [ 0.000] event'\n{reason}echo '# again: sim --seed {seed} --trace'\n"


def excuses(name, seeds):
    return f"echo '# excused by {name}: {seeds} seeds, the first is 7'\n"


# name, the simulator's script, the numbers of the results that fail, what the soak must print
CASES = [
    ("no fault", "", [], ["0 of 10 seeds fail"]),
    ("a known fault passes, and is counted", excuses(RARE, 3), [], [f"# excused by {RARE}: 3 seeds"]),
    ("other faults fail, also beside a known one", fails(1) + fails(2) + excuses(RARE, 1) + "exit 1", [1],
     ["2 of 10 seeds fail", "sim --seed 1 ", "sim --seed 2 ", f"# excused by {RARE}: 1 seeds"]),
    ("an excuse without a record fails", excuses("no-such-fault", 1), [2], ["no-such-fault"]),
    ("a rare fault that has become frequent fails", excuses(RARE, 4), [3], [RARE]),
    ("a fault that the simulator provokes may be frequent", excuses(FREQUENT, 9), [], [FREQUENT]),
    ("a crash of the simulator fails", "kill -9 $$", [1], ["1 of 10 seeds fail"]),
]


def check(name, script, failing, texts):
    with tempfile.TemporaryDirectory() as build:
        os.makedirs(build + "/tests/sim/cluster")
        with open(build + "/tests/sim/cluster/cluster-sim", "w") as file:
            file.write("#!/bin/sh\n" + script)
            os.fchmod(file.fileno(), 0o755)
        done = subprocess.run([sys.executable, SOAK, "clusters", "--minutes", "0", "--build", build],
                              capture_output=True, text=True, check=False)
    failed = [int(number) for number in re.findall(r"(?m)^not ok (\d+)", done.stdout)]
    is_printed = all(text in done.stdout for text in texts)
    tap.report(name, failed == failing and done.returncode == bool(failing) and is_printed,
               done.stdout + done.stderr)


def main():
    for case in CASES:
        check(*case)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
