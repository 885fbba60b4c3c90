#!/usr/bin/env python3
# check: full lab, 190 s: --steps 5 --only '^(?!stack_restarted|started_by_hand_without)'
# check: rest long-lab, 330 s: --steps 5
"""Generated routines of an administrator have the same outcome on a cluster of Quorate and on one of upstream
(TAP, one test for each seed). tests/twin/README.md describes it.

Without options it runs a fixed sample, and each routine of handwork.py once. With --minutes it runs fresh
seeds, which draw those routines too."""
import collections
import contextlib
import itertools
import random
import re
import sys
import time

from lib import faults, tap
from lib.hosts import labtest

import compare
import handwork
import newcomer
import options
import routines
from admin import Admin, Impossible
from twins import Twins

STEPS = 30
routines.WEIGHTS[newcomer.joins_from_another_cluster] = 1
SHOWN_LINES = 12        # of a command's output, and of the agents' calls


class Run:
    def __init__(self, args):
        self.args, self.twins = args, Twins(args.lab, args.build)
        drawn, in_turn = (routines.WEIGHTS | handwork.WEIGHTS, {}) if args.minutes else (
            routines.WEIGHTS, handwork.WEIGHTS)
        self.weights = {routine: drawn[routine] for routine in drawn if self.is_chosen(routine)}
        self.in_turn = list(filter(self.is_chosen, in_turn))
        self.end = None
        self.kinds, self.verdicts = collections.Counter(), collections.Counter()
        self.seed, self.number, self.failures = None, 0, []     # of the present seed

    def is_chosen(self, routine):
        return re.search(self.args.only, routine.__name__)

    def has_time(self):
        return self.end is None or time.monotonic() < self.end

    def report(self, step, outcomes, found):
        lines = ["seed %d, step %d:" % (self.seed, self.number), str(step), *compare.describe(found)]
        for side, outcome in zip(self.twins.sides, outcomes):
            lines.append("%s (DC: %s):" % (side.title, outcome.view.dc()))
            lines += ["  said: " + line for line in outcome.said.splitlines()[-SHOWN_LINES:]]
            actions = [call for call in outcome.calls if not re.search(r" monitor [078] ", call)]
            lines += ["  agent: " + call for call in actions[:SHOWN_LINES]]
            if self.args.logs:
                side.save_logs("%s/%d-%d" % (self.args.logs, self.seed, self.number))
        return lines

    def verdict(self, step, outcomes, found):
        if not outcomes[0].rests:
            return "upstream does not come to rest"
        if not found:
            return "same"
        if compare.is_tie(step, found):
            return "tie"
        row = compare.allowed_by(step, found, outcomes[0])
        return "allowed by `%s`" % row if row else "different"

    def take(self, step):
        """Whether both clusters are in the same state afterwards."""
        self.number += 1
        began = time.monotonic()
        tap.note(["%d.%d %s" % (self.seed, self.number, line) for line in str(step).splitlines()])
        outcomes, found = self.twins.type(step)
        verdict = self.verdict(step, outcomes, found)
        self.kinds[step.kind] += 1
        self.verdicts[verdict] += 1
        statuses = " ".join(map(str, outcomes[0].statuses)) or "-"
        tap.note("    %s; exit status %s; %.0f s" % (verdict, statuses, time.monotonic() - began))
        if verdict != "same":
            lines = self.report(step, outcomes, found)
            tap.note("    " + line for line in "\n".join(lines).splitlines()[1 + len(step.commands):])
            self.failures += lines if verdict == "different" else []
        return verdict == "same" or outcomes[0].rests and set(found) <= compare.PASSING

    def follow(self, admin, routine):
        """A lasting difference ends the routine, and both clusters start again from the baseline."""
        for steps in routine(admin), routines.whole(admin):
            with contextlib.suppress(Impossible):
                if not all(map(self.take, steps)):
                    self.twins.start_afresh()
                    return

    def begin(self, seed):
        """Returns the administrator, with both clusters at the baseline."""
        self.seed, self.number, self.failures = seed, 0, []
        admin = Admin(random.Random(seed), lambda: self.twins.upstream.view)
        if not self.twins.at_baseline():
            self.follow(admin, routines.back_to_baseline)
        if not self.twins.at_baseline():
            tap.note(["the baseline needs a restart"])
            self.twins.start_afresh()
        self.number = 0
        return admin

    def run_in_turn(self):
        admin = self.begin(self.args.seed)
        for routine in self.in_turn:
            self.number, self.failures = 0, []
            self.follow(admin, routine)
            tap.report(routine.__name__.replace("_", " "), self.number > 0 and not self.failures,
                       self.failures)

    def run_seed(self, seed):
        """What has failed."""
        admin = self.begin(seed)
        for index in itertools.count():
            if self.number >= self.args.steps or not self.has_time():
                break
            admin.random.seed("%d %d" % (seed, index))      # a difference changes no later routine's draws
            routine, = admin.random.choices(list(self.weights), list(self.weights.values()))
            tap.note(["%s:" % routine.__name__])
            self.follow(admin, routine)
        return self.failures

    def run(self):
        self.twins.create()
        if self.args.minutes:
            self.end = time.monotonic() + 60 * self.args.minutes
        if self.in_turn:
            self.run_in_turn()
        for seed in itertools.count(self.args.seed) if self.weights else ():
            failures = self.run_seed(seed)
            tap.report("seed %d, %d steps" % (seed, self.number), not failures, failures)
            if not self.args.minutes or not self.has_time():
                break
        for counter in self.kinds, self.verdicts:
            tap.note([", ".join("%s: %d" % pair for pair in counter.most_common())])
        return tap.finish()


def main():
    parser = options.parser("t-twin")
    parser.add_argument("--steps", type=int, default=STEPS, help="a seed begins no routine after so many")
    args = options.parse(parser)
    run = Run(args)
    if not run.weights and not run.in_turn:
        parser.error("no routine matches; there are: " +
                     " ".join(r.__name__ for r in routines.WEIGHTS | handwork.WEIGHTS))
    if faults.unknown_differences(compare.ALLOWED):
        parser.error("doc/differences.md lacks " + " ".join(faults.unknown_differences(compare.ALLOWED)))
    with labtest.teardown():
        return run.run()


if __name__ == "__main__":
    sys.exit(main())
