#!/usr/bin/env python3
"""Both stacks' daemons on a link that half works: who is dropped, whether a healthy node suffers, and how
long the messages stall (TAP).

Without --all, it runs two faults whose outcome does not depend on chance, and expects the same of both
stacks. With --all, it runs each setting several times, prints the table, and fails where Quorate is worse
beyond chance."""
import argparse
import concurrent.futures
import json
import os
import random
import re
import shutil
import statistics
import subprocess
import sys

from lib import rings, tap, tree, upstream
from lib.bad_link import Outcome

STACKS = ("upstream", "quorate")
# The times of a flap are in token times. A link is pinged four times in one, and needs three answers.
BRIEFLY_UP = "down 2.5 up 0.2"
FAULTS = [*(f"{percent}% {direction}" for percent in (5, 20, 50, 80) for direction in ("in", "out", "both")),
          "40% out", "65% in", BRIEFLY_UP, "down 0.6 up 0.35", "down 2.5 up 1"]
SETTINGS = [f"{count} nodes, {fault}" for count in (3, 2) for fault in FAULTS]
SAMPLE = [f"3 nodes, {BRIEFLY_UP}", f"2 nodes, {BRIEFLY_UP} with reloads"]
SAMPLE_TOKEN_TIMES = 6

# By how much the mean of a figure may exceed upstream's and still count as equal; times are in token times.
TOLERANCE = {"longest_stall": 0.5, "stalled": 1, "one_sided": 0.5, "repair": 0.5}
ROUNDS = 3      # of runs, while a setting looks worse
CHANCE = 0.01
SHUFFLES = 5000


def run_once(args, setting, stack, number):
    kept = args.results and os.path.join(args.results, f"{setting}, {stack}, {number}.json")
    if kept and os.path.exists(kept):
        with open(kept, encoding="utf8") as file:
            return Outcome(**json.load(file))
    done = subprocess.run([rings.BRIDGES, sys.executable, "-B", "-m", "lib.bad_link", setting, stack,
                           str(args.token), str(args.token_times)], cwd=tree.source("tests"), text=True,
                          env={**os.environ, "top_builddir": tree.BUILD}, capture_output=True, check=False)
    tap.expect(done.returncode == 0, f"{setting}, {stack}:\n{done.stdout}{done.stderr}")
    if kept:
        rings.write(kept, done.stdout)
    return Outcome(**json.loads(done.stdout))


def run_side_by_side(args, settings, numbers, results):
    """Adds to results[setting][stack]."""
    runs = [(setting, stack, number) for number in numbers for setting in settings for stack in STACKS]
    with concurrent.futures.ThreadPoolExecutor(args.jobs) as pool:
        for (setting, stack, _), outcome in zip(runs, pool.map(lambda run: run_once(args, *run), runs)):
            results.setdefault(setting, {}).setdefault(stack, []).append(outcome)


def values(outcomes, figure):
    return [getattr(outcome, figure) for outcome in outcomes]


def chance_of(ours, theirs):
    """How often Quorate's sum would be so high if the runs were dealt to the stacks at random."""
    dice = random.Random(0)
    sums = [sum(dice.sample(ours + theirs, len(ours))) for _ in range(SHUFFLES)]
    return statistics.mean(dealt >= sum(ours) - 1e-9 for dealt in sums)


def higher_figures(args, runs):
    """{figure: its chance} for those that are higher on Quorate."""
    tolerances = {name: share * args.token / 1000 for name, share in TOLERANCE.items()}
    tolerances["healthy_dropped"] = 0
    higher = {}
    for figure, tolerance in tolerances.items():
        ours, theirs = values(runs["quorate"], figure), values(runs["upstream"], figure)
        if statistics.mean(ours) > statistics.mean(theirs) + tolerance:
            higher[figure] = chance_of(ours, theirs)
    return higher


def table_row(setting, runs):
    def cell(figure, summary):
        return " / ".join("%.0f" % summary(values(runs[stack], figure)) for stack in reversed(STACKS))

    cells = [setting, str(len(runs["quorate"])), cell("dropped", lambda counts: sum(map(bool, counts))),
             cell("healthy_dropped", sum), *(cell(figure, statistics.mean) for figure in TOLERANCE)]
    return "| %s |" % " | ".join(cells)


def whole_table(args):
    settings = doubtful = [setting for setting in SETTINGS if re.search(args.only, setting)]
    results = {}
    for first in range(0, ROUNDS * args.runs, args.runs):
        run_side_by_side(args, doubtful, range(first, first + args.runs), results)
        doubtful = [setting for setting in doubtful if higher_figures(args, results[setting])]
    tap.note("Quorate / upstream: | setting | runs | dropped | healthy_dropped | %s |"
             % " | ".join(TOLERANCE))
    tap.note([table_row(setting, results[setting]) for setting in settings])
    for setting in settings:
        higher = higher_figures(args, results[setting])
        problems = [f"{figure} is higher, with a chance of {p}" for figure, p in higher.items() if p < CHANCE]
        stuck = {stack: sum(values(results[setting][stack], "stuck")) for stack in STACKS}
        if any(stuck.values()):
            tap.note(f"{setting}: runs that did not recover after the repair: {stuck}")
        tap.empty(f"{setting}: Quorate is not worse", problems + ["it does not recover"] * stuck["quorate"])


def sample(args):
    results = {}
    run_side_by_side(args, SAMPLE, [0], results)
    for setting in SAMPLE:
        for stack in STACKS:
            outcome = results[setting][stack][0]
            found = (outcome.dropped, outcome.link_ups, outcome.healthy_dropped, outcome.stuck)
            tap.report(f"{setting}, {stack}: the node stays out until the repair, and no other suffers",
                       found == (1, 0, 0, 0), outcome)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="the whole table")
    parser.add_argument("--only", default="", metavar="REGEX", help="only these settings of the table")
    parser.add_argument("--runs", type=int, default=3, help="of each setting and stack, in each round")
    parser.add_argument("--jobs", type=int, default=16, help="rings at a time; each needs up to 500 MB")
    parser.add_argument("--token", type=int, default=3000, metavar="MS", help="totem.token")
    parser.add_argument("--token-times", type=int, metavar="N", help="how long a fault lasts (12)")
    parser.add_argument("--results", metavar="FOLDER", help="keeps the outcomes, which are not repeated")
    args = parser.parse_args()
    args.token_times = args.token_times or (12 if args.all else SAMPLE_TOKEN_TIMES)
    upstream.root()
    if not shutil.which("nft") or subprocess.call([rings.BRIDGES, "true"]) != 0:
        tap.skip_all("needs nft and network namespaces")
    if args.results:
        os.makedirs(args.results, exist_ok=True)
    try:
        (whole_table if args.all else sample)(args)
    except tap.Failure as error:
        tap.report("every run can be made", False, error)
    return tap.finish()


sys.exit(main())
