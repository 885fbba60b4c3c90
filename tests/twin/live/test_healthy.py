#!/usr/bin/env python3
# check: rest long-lab, 500 s
"""While nothing fails, Quorate does no harm to a service that upstream leaves alone (TAP, one test for each
routine). tests/twin/README.md describes it.

Without options it runs each routine of harmless.py once. With --minutes fresh seeds draw the routines.
The last lines have each stack's totals, which include what the routines have asked for."""
import collections
import itertools
import random
import re
import sys
import time

from lib import tap
from lib.hosts import labtest
from lib.hosts import lab as L

import harmless
import options
import workload
from admin import Admin
from twins import Twins
from workload import WorkingSide

ROUTINES = 10       # of a seed
DISTURBING = ("stop", "demote", "promote", "migrate_to")
TOTALS = {"stop": "stops", "demote": "demotions", "migrate_to": "live migrations", "fenced": "fencings"}


def harm(outcome):
    """How often each thing happened that a user would notice. The stop of an inactive service is none."""
    found = collections.Counter("fenced " + node for node in outcome.fenced)
    active, in_transit = set(outcome.ran_before), set()
    for node, service, action, status, _ in map(str.split, outcome.calls):
        if action in DISTURBING and (service, node) in active:
            found["%s %s" % (action, service)] += 1
        if action == "migrate_to":
            in_transit.add(service)
        elif action in ("start", "migrate_from") and service in in_transit:
            in_transit.remove(service)
            found["stop " + service] += action == "start"       # the migration has broken off
        if action != "monitor" and status != "0":
            found["failed %s of %s" % (action, service)] += 1
        elif action in ("start", "migrate_from"):
            active.add((service, node))
        elif action in ("stop", "migrate_to"):
            active.discard((service, node))
        elif action in ("pre-promote", "post-promote"):
            found["no post-promote on " + node] = int(action == "pre-promote")
    found.update("fail count of " + name for name, _ in outcome.view.failed())
    found.update("command %d failed" % number for number, status in enumerate(outcome.statuses, 1) if status)
    found.update(service + " is down" for service in set(workload.SERVICES) - {name for name, _ in active})
    found["no rest"] = int(not outcome.rests)
    return +found


def excess(ours, theirs):
    """A live migration is less harm than the stop that it replaces."""
    spared = {fact.replace("stop", "migrate_to"): count for fact, count in (theirs - ours).items()
              if fact.startswith("stop ")}
    return ours - theirs - collections.Counter(spared)


class Run:
    def __init__(self, args, routines):
        self.args, self.routines = args, routines
        self.twins = Twins(args.lab, args.build, WorkingSide)
        self.alike, self.steps, self.verdicts = False, 0, collections.Counter()
        self.totals = {side.title: collections.Counter() for side in self.twins.sides}

    def describe(self, outcomes):
        for side, outcome in zip(self.twins.sides, outcomes):
            yield "%s (DC: %s): %s" % (side.title, outcome.view.dc(), dict(harm(outcome)))
            yield from ("  agent: " + call for call in outcome.calls if " monitor " not in call)
            if any(outcome.statuses):
                yield from ("  said: " + line for line in outcome.said.splitlines())

    def take(self, step):
        """The harm that only Quorate does."""
        self.steps += 1
        tap.note("%d %s" % (self.steps, line) for line in str(step).splitlines())
        outcomes = self.twins.on_both(WorkingSide.type, step)
        if all(outcome.rests for outcome in outcomes):      # the first to rest may have acted again since
            outcomes = self.twins.on_both(WorkingSide.outcome)
        upstream, quorate = outcomes
        theirs, ours = harm(upstream), harm(quorate)
        for total, found in zip(self.totals.values(), (theirs, ours)):
            total.update(fact.split()[0] for fact in found.elements())
        self.alike = upstream.view.running == quorate.view.running and all(
            outcome.rests and not outcome.fenced for outcome in outcomes)
        more = excess(ours, theirs)
        verdict = "Quorate does more" if more else "upstream does more" if theirs - ours else "same"
        self.verdicts[verdict] += 1
        tap.note(["    %s: %s" % (verdict, ", ".join(ours) or "nothing")] if ours == theirs else
                 ["    " + line for line in (verdict, *self.describe(outcomes))])
        if ours != theirs and self.args.logs:
            self.twins.on_both(WorkingSide.save_logs, "%s/%d" % (self.args.logs, self.steps))
        return ["step %d, %s: %s" % (self.steps, step.kind, fact) for fact in more]

    def is_healthy(self):
        return all(side.serves() and not side.view.failed() for side in self.twins.sides)

    def follow(self, seed, routine, admin):
        if not self.alike or not self.is_healthy():
            draws = random.Random(seed)
            self.twins.on_both(WorkingSide.begin, workload.cib(draws), workload.habits(draws))
        failures = []
        for step in routine(admin):
            failures += self.take(step)
            if not self.alike:
                break
        tap.report("seed %d: %s" % (seed, routine.__name__.replace("_", " ")), not failures, failures)

    def drawn(self):
        """(seed, index, routine), until the time is over."""
        end = time.monotonic() + 60 * self.args.minutes
        weights = [harmless.WEIGHTS[routine] for routine in self.routines]
        for seed in itertools.count(self.args.seed):
            self.alike = False
            for index, routine in enumerate(random.Random(seed).choices(self.routines, weights, k=ROUTINES)):
                if time.monotonic() > end:
                    return
                yield seed, index, routine

    def run(self):
        self.twins.on_both(WorkingSide.create)
        admin = Admin(random.Random(), lambda: self.twins.upstream.view)
        in_turn = [(self.args.seed, 0, routine) for routine in self.routines]
        for seed, index, routine in self.drawn() if self.args.minutes else in_turn:
            admin.random.seed("%d %d %s" % (seed, index, routine.__name__))
            self.follow(seed, routine, admin)
        tap.note([", ".join("%s: %d" % pair for pair in self.verdicts.most_common())])
        tap.note("%s: %s" % (title, ", ".join("%d %s" % (total[kind], name) for kind, name in TOTALS.items()))
                 for title, total in self.totals.items())
        return tap.finish()


def main():
    parser = options.parser("t-healthy")
    parser.add_argument("--debian13", action="store_true", help="beside Pacemaker 3.0")
    args = options.parse(parser)
    L.Lab.on_debian13 = args.debian13
    routines = [routine for routine in harmless.WEIGHTS if re.search(args.only, routine.__name__)]
    if not routines:
        sys.exit("no routine matches; there are: " + " ".join(r.__name__ for r in harmless.WEIGHTS))
    with labtest.teardown():
        return Run(args, routines).run()


if __name__ == "__main__":
    sys.exit(main())
