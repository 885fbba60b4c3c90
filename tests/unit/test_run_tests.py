#!/usr/bin/env python3
"""What ./check counts: nothing that went wrong or did not run looks like success (TAP)."""
import re
import shutil
import subprocess
import sys
import tempfile

from lib import tap, tree

RUNNER = tree.source("tests/run_tests.py")
GOOD = "echo 1..2; echo ok 1; echo ok 2"
SKIPS = "echo 1..2; echo ok 1; echo 'ok 2 - b # SKIP no disk'"
# name, the scripts of one stage, expected skips, the last line
CASES = [
    ("parallel tests are counted exactly", ["echo 1..500; seq -f 'ok %g' 500"] * 8, None,
     "4000 passed, 0 failed, 0 skipped"),
    ("a failure", ["echo 1..2; echo ok 1; echo not ok 2; exit 1"], None, "1 passed, 1 failed, 0 skipped"),
    ("a test that ends early", ["echo 1..2; echo ok 1"], None, "1 passed, 1 failed, 0 skipped"),
    ("a test without a plan", [GOOD, "true"], None, "2 passed, 1 failed, 0 skipped"),
    ("a crash after the last result", [GOOD + "; kill -9 $$"], None, "2 passed, 1 failed, 0 skipped"),
    ("skips of results and of whole tests", [SKIPS, "echo '1..0 # SKIP no root'"], None,
     "1 passed, 0 failed, 2 skipped"),
    ("cmocka's form of a skip", [GOOD, "echo 1..1; echo 'not ok 1 # SKIP a'"], None,
     "2 passed, 0 failed, 1 skipped"),
    ("a stage without tests", [], None, "0 passed, 1 failed, 0 skipped"),
    ("a stage of skips alone", ["echo '1..0 # SKIP no root'"], None, "0 passed, 1 failed, 1 skipped"),
    ("an expected skip", [SKIPS], "no disk", "1 passed, 0 failed, 1 skipped"),
    ("an unexpected skip", [SKIPS], "no root", "1 passed, 1 failed, 0 skipped"),
]


def summed_up(scripts, expected_skips, folder, *options):
    for number, script in enumerate(scripts):
        with open(f"{folder}/{number}.sh", "w") as file:
            file.write(script)
    run = [sys.executable, RUNNER, "--logs", folder + "/logs", "--build", folder]
    subprocess.run(run + ["--stage", "stage", "--jobs", "8", *options] +
                   [f"{n}.sh" for n in range(len(scripts))],
                   stdout=subprocess.DEVNULL, check=False)
    if expected_skips:
        with open(folder + "/skips", "w") as file:
            file.write(expected_skips)
        run += ["--expected-skips", folder + "/skips"]
    return subprocess.run(run, capture_output=True, text=True, check=False)


def continues(folder):
    """The second test kills the first run. The next run begins with that test, and counts both."""
    scripts = [f"echo a >>runs; {GOOD}", f"echo b >>runs; mkdir once && kill -9 $PPID; {GOOD}",
               "echo c >>runs; echo 1..1; echo not ok 1"]
    for _ in range(3):
        shutil.rmtree(folder + "/logs", ignore_errors=True)
        done = summed_up(scripts, None, folder, "--jobs", "1", "--passed", folder + "/passed")
    with open(folder + "/runs") as file:
        return file.read().split() == list("abbcc") and \
            done.stdout.endswith("4 passed, 1 failed, 0 skipped\n")


def main():
    tap.plan(len(CASES) + 3)
    for name, scripts, expected_skips, last_line in CASES:
        with tempfile.TemporaryDirectory() as folder:
            done = summed_up(scripts, expected_skips, folder)
        status = int(" 0 failed" not in last_line)
        right = done.stdout.endswith(f"\n{last_line}\n") and done.returncode == status
        named = SKIPS not in scripts or "no disk" in done.stdout
        tap.report(name, right and named, done.stdout + done.stderr)
    tap.report("the summary has the stage's time", re.search(r" \d+ s  stage \(", done.stdout), done.stdout)
    with tempfile.TemporaryDirectory() as folder:
        tap.report("an interrupted run continues", continues(folder))
    with tempfile.TemporaryDirectory() as folder:
        done = summed_up([GOOD + "; echo '# excused by late: 2 seeds, the first is 7'"] * 2, None, folder)
        tap.report("the summary adds up the excused seeds", " 4  late\n" in done.stdout, done.stdout)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
