#!/usr/bin/python3
"""Plants one-line bugs in the cores, one at a time, and prints those that the cores' tests do not notice.

The exit status is 1 if a bug has survived. README.md has the method."""
import argparse
import contextlib
import dataclasses
import functools
import os
import random
import re
import signal
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bugs import Bug
from cores import CORES
from lib import tree
from workshop import BUG_NUMBERS, FILES, Workshop, for_objects

MEMORY_MAX = 8 << 30    # of address space, of which the simulator reserves several GiB
PATIENCE_S = 600    # for a test that neither ends nor computes


@dataclasses.dataclass
class Test:
    name: str
    seconds: float  # of processor time, without a bug
    reach: bytes    # for each bug, whether it would change a value


def end_group(process: subprocess.Popen) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def run(shop: Workshop, test: str, cpu_s: int, **switches: str) -> tuple[bool, float]:
    """Whether the test passes, and its processor time. It ends at its first failure."""
    limits = ["prlimit", f"--cpu={cpu_s}", f"--as={MEMORY_MAX}", "--core=0"]
    with tempfile.TemporaryDirectory() as scratch, subprocess.Popen(
            limits + shop.command(test), cwd=shop.folder, env=shop.environment(TMPDIR=scratch, **switches),
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
            process_group=0) as process:
        timer = threading.Timer(PATIENCE_S, end_group, [process])
        timer.daemon = True
        timer.start()
        failed = any(line.startswith(b"not ok") and b"SKIP" not in line for line in process.stdout)
        if failed:
            end_group(process)
        _, status, usage = os.wait4(process.pid, 0)
        timer.cancel()
        return status == 0 and not failed, usage.ru_utime + usage.ru_stime


@functools.cache
def measured(shop: Workshop, test: str) -> Test:
    with tempfile.NamedTemporaryFile() as reach:
        reach.truncate(BUG_NUMBERS)
        passed, seconds = run(shop, test, PATIENCE_S, PLANTED_REACH=reach.name)
        if not passed:
            sys.exit(f"{test} fails in {shop.folder} without a planted bug.")
        return Test(test, seconds, reach.read())


def is_caught(shop: Workshop, tests: list[Test], bug: Bug) -> bool:
    return any(not run(shop, test.name, 1 + round(4 * test.seconds), PLANTED_BUG=str(bug.number))[0]
               for test in tests if test.reach[bug.number])


def write_copies(shop: Workshop, wanted: set[str]) -> list[str]:
    """make prefers a source in the build folder to the one in the source folder. So the copies of earlier
    runs are brought up to date too. Returns the options of make."""
    files = [file for file in FILES if file in wanted or (shop.folder / file).exists()]
    for file in files:
        copy, text = shop.folder / file, shop.planted(file)[1].encode("latin-1")
        if not copy.exists() or copy.read_bytes() != text:
            copy.write_bytes(text)
    return [for_objects(files, "CFLAGS += -w -O1 -iquote $(top_srcdir)/$(@D)")]


@functools.cache
def changed_lines(revision: str, file: str) -> set[int]:
    diff = subprocess.run(["git", "diff", "-U0", revision, "--", file], cwd=tree.SOURCE,
                          stdout=subprocess.PIPE, text=True, check=False)
    if diff.returncode != 0:
        sys.exit(2)
    return {int(first) + i for first, count in re.findall(r"(?m)^@@ \S+ \+(\d+),?(\d*)", diff.stdout)
            for i in range(int(count or 1))}


def without_line(description: str) -> str:
    return re.sub(r":\d+:", ":", description.removesuffix(" [not reached]"), count=1)


def drawn(shop: Workshop, name: str, args: argparse.Namespace) -> list[Bug]:
    found = [bug for file in CORES[name].files for bug in shop.planted(file)[0]
             if re.search(args.match, str(bug))]
    if args.diff:
        found = [bug for bug in found
                 if changed_lines(args.diff, bug.file) & set(range(bug.line, bug.last_line + 1))]
    if args.again:
        earlier = set(map(without_line, args.again.read_text().splitlines()))
        found = [bug for bug in found if without_line(str(bug)) in earlier]
    if args.sample is not None and args.sample < len(found):
        found = random.Random(f"{args.seed} {name}").sample(found, args.sample)
    return sorted(found, key=lambda bug: bug.number)


def try_core(shop: Workshop, name: str, chosen: list[Bug], args: argparse.Namespace) -> int:
    """Returns the number of survivors."""
    tests = sorted((measured(shop, test) for test in shop.tests_of(CORES[name], args.tests)),
                   key=lambda test: test.seconds)
    survivors = 0
    with ThreadPoolExecutor(args.jobs) as pool:
        for bug, caught in zip(chosen, pool.map(functools.partial(is_caught, shop, tests), chosen)):
            if not caught:
                survivors += 1
                reached = any(test.reach[bug.number] for test in tests)
                print(f"{bug}{'' if reached else ' [not reached]'}", flush=True)
    print(f"== {name}: {len(chosen) - survivors} of {len(chosen)} caught", flush=True)
    return survivors


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--core", action="append", choices=CORES, help="default: all")
    parser.add_argument("--sample", type=int, metavar="N", help="so many bugs of each core; default: all")
    parser.add_argument("--seed", type=int, default=1, help="chooses the sample")
    parser.add_argument("--diff", metavar="REVISION", help="only in lines that have changed since then")
    parser.add_argument("--match", default="", metavar="REGEX", help="only bugs whose description matches")
    parser.add_argument("--again", type=Path, metavar="FILE", help="only the survivors of that output")
    parser.add_argument("--tests", default="", metavar="REGEX", help="only these of a core's tests")
    parser.add_argument("--list", action="store_true", help="print the bugs, and try none")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="bugs at a time")
    args = parser.parse_args()
    shop = Workshop(tree.source("build-planted"))
    chosen = {name: found for name in args.core or CORES if (found := drawn(shop, name, args))}
    if args.list or not chosen:
        print("\n".join(str(bug) for found in chosen.values() for bug in found) or "There is no such bug.")
        return 0
    options = write_copies(shop, {bug.file for found in chosen.values() for bug in found})
    for name in chosen:
        shop.make(CORES[name], shop.tests_of(CORES[name], args.tests), *options)
    return int(sum(try_core(shop, name, found, args) for name, found in chosen.items()) > 0)


if __name__ == "__main__":
    sys.exit(main())
