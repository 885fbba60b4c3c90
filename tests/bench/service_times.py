#!/usr/bin/env python3
"""What users feel of a cluster is how long a service is away: the times that make it up, beside upstream.

usage: service_times.py [--build DIR] [--minutes N] [--rings 3,16,32,48] [--resources N]
                        [--stacks ours,debian,debian13]

Everything runs on this machine, in lab hosts and network namespaces: rings of many corosync daemons, a power
cut in a cluster of three hosts, many resources started at once. Progress is told on standard
error, the table comes at the end on standard output, as doc/performance.md has it. A part that fails is tried
once more at the end. After --minutes (default: 24) it ends, and what was not reached is missing from the
table. Without --build the tree in $top_builddir (default: build) is installed
into a folder of its own first. Needs root, and a machine that does nothing else: seconds depend on it,
processor time less."""
import argparse
import contextlib
import os
import re
import signal
import subprocess
import sys
import time

from lib import tree
from lib.hosts import lab as L

import failover
import groups
import stacks

NAME = "b-times"
BEGIN = time.monotonic()


class TimeIsUp(BaseException):
    pass


def say(text):
    print("[%3d s] %s" % (time.monotonic() - BEGIN, text), file=sys.stderr, flush=True)


def time_is_up(signum, frame):
    raise TimeIsUp


class Table:
    """Figures by row and stack, in the order in which the rows are first named."""

    def __init__(self, rows, columns):
        self.columns = columns
        self.rows = {row: {} for row in rows}

    def note(self, row, stack, seconds, at_least=False):
        self.rows[row][stack] = "%s%.1f" % ("> " if at_least else "", seconds)
        say("%s: %s: %s" % (stack, row, self.rows[row][stack]))

    def print(self):
        titles = [stacks.TITLES[stack] for stack in self.columns]
        print("| seconds | %s |\n|---|%s" % (" | ".join(titles), "---|" * len(titles)), flush=True)
        for row, figures in self.rows.items():
            print("| %s | %s |" % (row, " | ".join(figures.get(stack, "") for stack in self.columns)))


STARTED = "first start of three hosts: there is a DC"
LOST = "power cut in a ring of %d: known to all"
LOST_EARLY = "power cut in a ring of %d with detect_silent_nodes: known to all"
FORMED = "start of %d daemons: one ring"
ELSEWHERE = "membership known: service up elsewhere"
MANY = "%d resources probed, started and monitored on three hosts"
CPU = "processor time of the three corosync meanwhile"
MEMORY = "memory of one host's daemons then (PSS), MB"
RING_MEMORY = "of which corosync, MB"


def ring(table, stack, nodes, detect=False):
    """ring_size.py makes a network of its own, so it is a process of its own."""
    command = [sys.executable, tree.source("tests/bench/ring_size.py"), "--no-return", str(nodes)]
    command += [] if stack == "ours" else ["--debian", "1", "--upstream", stack]
    command += ["--key", "detect_silent_nodes: yes"] if detect else []
    p = subprocess.Popen(command, stdout=subprocess.PIPE, text=True, start_new_session=True)
    try:
        found = re.findall(r"(over )?([\d.]+) s", p.communicate()[0])
    except TimeIsUp:
        p.send_signal(signal.SIGINT)        # it ends its daemons
        p.communicate()
        raise
    if p.returncode != 0 or len(found) != 2:
        raise L.LabError("no ring of %d" % nodes)
    rows = [(LOST_EARLY, found[1])] if detect else zip((FORMED, LOST), found)
    for row, (over, seconds) in rows:
        table.note(row % nodes, stack, float(seconds), bool(over))


def failures(table, stack, build):
    run = failover.Run(stack, build, NAME)
    try:
        table.note(STARTED, stack, run.first_start())
        gone, moved = run.failover()
        table.note(ELSEWHERE, stack, moved - gone)
    finally:
        run.lab.down()


def many(table, stack, args):
    run = groups.Run(stack, args.build, NAME, args.groups)
    try:
        run.start()
        before = run.usage()["corosync"][0]
        table.note(MANY % run.resources, stack, run.load())
        usage = run.usage()
        table.note(CPU, stack, usage["corosync"][0] - before)
        table.note(MEMORY, stack, sum(kb for _, kb in usage.values()) / 1024 / len(run.c.hosts))
        table.note(RING_MEMORY, stack, usage["corosync"][1] / 1024 / len(run.c.hosts))
    finally:
        run.lab.down()


def attempt(part):
    """False: it failed, in whatever way, which the other figures must survive."""
    what, *args = part
    try:
        what(*args)
        return True
    except Exception as err:
        say("%s failed: %s: %s" % (what.__name__, type(err).__name__, err))
        return False


def install(build):
    target = os.path.realpath(os.path.join(build, "installed"))
    say("installing into %s" % target)
    subprocess.run(["make", "-s", "-C", build, "install", "DESTDIR=" + target], check=True,
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return target


def measure(table, args, rings):
    """What takes longest comes last."""
    parts = []
    for stack in args.stacks:
        parts += [(many, table, stack, args), (failures, table, stack, args.build)]
    parts += [(ring, table, stack, nodes) for nodes in rings for stack in args.stacks]
    parts += [(ring, table, "ours", nodes, True) for nodes in rings if "ours" in args.stacks]
    failed = [part for part in parts if not attempt(part)]
    for part in failed:
        attempt(part)


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build")
    ap.add_argument("--minutes", type=int, default=24)
    ap.add_argument("--rings", default="3,16,32,48")
    ap.add_argument("--resources", type=int, default=240)
    stacks.add_option(ap)
    args = ap.parse_args()
    rings = [int(n) for n in args.rings.split(",") if n]
    args.groups = args.resources // 3
    args.build = args.build or install(tree.BUILD)
    table = Table([row % n for row in (LOST, LOST_EARLY, FORMED) for n in rings] +
                  [STARTED, ELSEWHERE, MANY % (3 * args.groups), CPU, MEMORY, RING_MEMORY],
                  args.stacks)
    for number in (signal.SIGALRM, signal.SIGTERM):
        signal.signal(number, time_is_up)
    signal.alarm(60 * args.minutes)
    say("%d processors, load %.1f" % (os.cpu_count(), os.getloadavg()[0]))
    with contextlib.suppress(TimeIsUp):
        measure(table, args, rings)
        say("done")
    signal.alarm(0)
    L.Lab(NAME).down()
    table.print()


if __name__ == "__main__":
    main()
