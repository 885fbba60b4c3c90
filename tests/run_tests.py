#!/usr/bin/env python3
"""Runs one stage of ./check, or sums up all stages.

A test is a program that prints TAP. Its output goes to a file of its own, so the counts are exact however
many tests run at a time. A test also fails when it breaks its plan or ends with a status that no result
explains, and a stage fails when it runs no test.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import glob
import json
import os
import re
import shlex
import subprocess
import sys
import time

from lib import faults

SOURCE = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
INTERPRETERS = {".sh": ["bash"], ".py": [sys.executable]}
RESULT = re.compile(r"(not )?ok\b *(.*)")
SKIP = re.compile(r"#\s*SKIP\b", re.IGNORECASE)
SHOWN_LINES = 8     # of what a test says about a failure
SLOWEST = 10
TIMES = "times"     # in the folder of the logs: a line for each stage, with its seconds and its name


@dataclasses.dataclass
class Outcome:
    test: str
    seconds: float = 0
    passed: int = 0
    failed: list[list[str]] = dataclasses.field(default_factory=list)      # the result, then its comments
    skipped: list[str] = dataclasses.field(default_factory=list)
    excused: dict[str, int] = dataclasses.field(default_factory=dict)      # seeds, by known fault


def read_tap(test: str, output: str, status: int) -> Outcome:
    outcome, planned, comments = Outcome(test, excused=dict(faults.excused_seeds(output))), None, None
    lines = output.splitlines()
    for line in lines:
        plan, result = re.match(r"1\.\.(\d+)(.*)", line), RESULT.match(line)
        if plan:
            planned = (planned or 0) + int(plan[1])
            if plan[1] == "0":
                outcome.skipped.append(plan[2].strip())
                planned += 1
        elif result and result[1] and not SKIP.search(line):       # cmocka's skips begin with "not ok"
            comments = [result[2]]
            outcome.failed.append(comments)
        elif result:
            comments = None
            if SKIP.search(result[2]):
                outcome.skipped.append(result[2])
            else:
                outcome.passed += 1
        elif comments is not None and len(comments) <= SHOWN_LINES:
            comments.append(line)
    results = outcome.passed + len(outcome.failed) + len(outcome.skipped)
    if results != planned:
        outcome.failed.append([f"{results} results, but {planned or 'none'} planned; status {status}",
                               *lines[-SHOWN_LINES:]])
    elif status != 0 and not outcome.failed:
        outcome.failed.append([f"ended with status {status}", *lines[-SHOWN_LINES:]])
    return outcome


def file_name(test: str) -> str:
    return re.sub(r"[^\w.]+", "-", test)


def run_test(test: str, args: argparse.Namespace) -> Outcome:
    """test: a path below the build tree or the sources, and its arguments."""
    path, *arguments = shlex.split(test)
    program = os.path.join(args.build, path)
    if not os.path.exists(program):
        program = os.path.join(SOURCE, path)
    command = [*INTERPRETERS.get(os.path.splitext(path)[1], shlex.split(args.wrapper)), program, *arguments,
               *shlex.split(args.arguments)]
    environment = {**os.environ, "CMOCKA_MESSAGE_OUTPUT": "TAP", "top_srcdir": SOURCE, "srcdir": SOURCE,
                   "top_builddir": args.build}
    log = os.path.join(args.logs, args.stage, file_name(test))
    begin = time.monotonic()
    with open(log + ".tap", "w+", errors="replace") as tap, open(log + ".stderr", "w+") as stderr:
        try:
            status = subprocess.run(command, cwd=args.build, env=environment, stdin=subprocess.DEVNULL,
                                    stdout=tap, stderr=stderr, check=False).returncode
        except OSError as error:
            return Outcome(test, failed=[[f"could not be started: {error}"]])
        tap.seek(0)
        outcome = read_tap(test, tap.read(), status)
    outcome.seconds = time.monotonic() - begin
    if outcome.failed:
        with open(log + ".stderr", errors="replace") as stderr:
            outcome.failed[-1] += stderr.read().splitlines()[-SHOWN_LINES:]
        outcome.failed[-1].append(f"see {log}.*")
    return outcome


def run_unless_passed(test: str, args: argparse.Namespace) -> Outcome:
    if not args.passed:
        return run_test(test, args)
    record = os.path.join(args.passed, file_name(test) + ".json")
    if os.path.exists(record):
        print(f"   {test} has passed before\n", end="", flush=True)  # one write: threads share the output
        with open(record) as file:
            return Outcome(**json.load(file))
    outcome = run_test(test, args)
    if outcome.passed and not outcome.failed:
        os.makedirs(args.passed, exist_ok=True)
        with open(record + ".new", "w") as file:
            json.dump(dataclasses.asdict(outcome), file)
        os.replace(record + ".new", record)
    return outcome


def counts(outcomes: list[Outcome]) -> str:
    return (f"{sum(o.passed for o in outcomes)} passed, {sum(len(o.failed) for o in outcomes)} failed, "
            f"{sum(len(o.skipped) for o in outcomes)} skipped")


def show_failures(outcome: Outcome) -> None:
    for what, *comments in outcome.failed[:5]:
        print(f"      FAILED {outcome.test}: {what}")
        for line in comments:
            print("         " + line[:200])


def run_stage(args: argparse.Namespace) -> int:
    begin, outcomes = time.monotonic(), []
    os.makedirs(os.path.join(args.logs, args.stage))
    print(f"== {args.stage}: {len(args.tests)} test programs", flush=True)
    with concurrent.futures.ThreadPoolExecutor(args.jobs) as pool:
        runs = [pool.submit(run_unless_passed, test, args) for test in args.tests]
        try:
            for done in concurrent.futures.as_completed(runs):
                outcomes.append(done.result())
                show_failures(outcomes[-1])
                sys.stdout.flush()
        except KeyboardInterrupt:
            pool.shutdown(cancel_futures=True)
            raise
    if not any(o.passed or o.failed for o in outcomes):
        outcomes.append(Outcome(args.stage, failed=[["this stage ran no test"]]))
        show_failures(outcomes[-1])
    with open(os.path.join(args.logs, args.stage, "results.json"), "w") as file:
        json.dump([dataclasses.asdict(o) for o in outcomes], file)
    print(f"   {args.stage} took {time.monotonic() - begin:.0f} s ({counts(outcomes)})", flush=True)
    with open(os.path.join(args.logs, TIMES), "a") as file:
        print(f"{time.monotonic() - begin:.0f} {args.stage} ({counts(outcomes)})", file=file)
    return int(any(o.failed for o in outcomes))


def read_stage(folder: str) -> list[Outcome]:
    stage = os.path.basename(folder)
    try:
        with open(os.path.join(folder, "results.json")) as file:
            return [Outcome(**{**o, "test": f"{stage}: {o['test']}"}) for o in json.load(file)]
    except FileNotFoundError:
        return [Outcome(stage, failed=[["this stage did not finish"]])]


def fail_unexpected_skips(outcomes: list[Outcome], expected: str) -> None:
    with open(expected) as file:
        patterns = [line.strip() for line in file if line.strip() and not line.startswith("#")]
    for outcome in outcomes:
        for skip in list(outcome.skipped):
            if not any(re.search(pattern, f"{outcome.test}: {skip}") for pattern in patterns):
                outcome.skipped.remove(skip)
                outcome.failed.append([f"must not be skipped here: {skip}"])


def sum_up(args: argparse.Namespace) -> int:
    outcomes = [o for folder in sorted(glob.glob(args.logs + "/*/")) for o in read_stage(folder.rstrip("/"))]
    if args.expected_skips:
        fail_unexpected_skips(outcomes, args.expected_skips)
    print("== The slowest tests")
    for outcome in sorted(outcomes, key=lambda o: -o.seconds)[:SLOWEST]:
        print(f"   {outcome.seconds:5.0f} s  {outcome.test}")
    print("== The stages, of which some run side by side")
    with contextlib.suppress(FileNotFoundError), open(os.path.join(args.logs, TIMES)) as file:
        for seconds, stage in (line.rstrip().split(" ", 1) for line in file):
            print(f"   {seconds:>5} s  {stage}")
    excused = sum((collections.Counter(o.excused) for o in outcomes), collections.Counter())
    for title, lines in (("Seeds that a known fault has excused",
                          [f"{seeds:5}  {name}" for name, seeds in excused.most_common()]),
                         ("Skipped", [f"{o.test}: {what}" for o in outcomes for what in o.skipped]),
                         ("Failed", [f"{o.test}: {what[0]}" for o in outcomes for what in o.failed])):
        if lines:
            print(f"== {title}", *lines, sep="\n   ")
    print("\n" + counts(outcomes))
    return int(any(o.failed for o in outcomes) or not any(o.passed for o in outcomes))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--logs", required=True, type=os.path.abspath, help="gets a folder for each stage")
    parser.add_argument("--stage", help="the name of the stage to run; without it, the stages are summed up")
    parser.add_argument("--build", default="build", type=os.path.abspath)
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="tests at a time")
    parser.add_argument("--wrapper", default="", help="a command that runs the compiled tests")
    parser.add_argument("--arguments", default="", help="for each test")
    parser.add_argument("--passed", help="a folder that remembers the tests that pass; they do not run again")
    parser.add_argument("--expected-skips", help="a file of patterns; any other skip is a failure")
    parser.add_argument("tests", nargs="*")
    args = parser.parse_args()
    return run_stage(args) if args.stage else sum_up(args)


if __name__ == "__main__":
    sys.exit(main())
