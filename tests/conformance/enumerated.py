#!/usr/bin/env python3
# check: full, 20 s
# check: rest all-cases, 400 s: --pairs
"""Plays small clusters with the schedulers of Quorate and Pacemaker 3.0.0, and compares the harm (TAP).

A case is a situation of lib/sched/situations.py and a request. Both schedulers play each step to its end,
from the state in which Quorate's has left the step before. A step fails if only Quorate stops, demotes,
migrates, fences or fails to start something. That is accepted only if upstream starts or promotes a service
a second time instead, or stalls for good. A step also fails if Quorate runs a second copy, or stops a service
whose start can never run. A case ends where both stall.

Every situation gets every request. The situations have all --pairs or --triples of their factors' values, or
are --all. Without options they are a sample that is always the same."""
import argparse
import collections
import dbm
import itertools
import os
import sys

from lib import tap, tree, upstream
from lib.faults import unknown_differences
from lib.sched.covering import covering
from lib.sched.daemon import Daemon
from lib.sched.situations import FACTORS, REQUESTS, Cluster, Situation, is_possible, requests_in, steps_to
from lib.sched.transition import Play, Scheduler

SAMPLE = 20


def combinations(situation, together):
    """No two factors share a value. A kind of resource meets a state best on the node that has it."""
    found = set(itertools.combinations(situation, together))
    return found if situation.place == "there" else found - {(situation.kind, situation.state)}


def situations(args):
    if args.cases:
        return [Situation(*case.split("/")[:len(FACTORS)]) for case in args.cases]
    every = filter(is_possible, itertools.starmap(Situation, itertools.product(*FACTORS)))
    chosen = covering(every, lambda situation: combinations(situation, args.together or 2))
    return chosen if args.together else chosen[:SAMPLE]


def excess(own, other):
    """What only Quorate does to services and nodes, or leaves undone."""
    return sorted([*(own.harm - other.harm), *("no " + what for what in other.running() - own.running())])


class Judge:
    def __init__(self, args):
        self.args = args
        self.quorate = Scheduler(Daemon([args.scheduler or tree.named("pacemaker-schedulerd")]), True)
        self.upstream = Scheduler(Daemon(upstream.command("pacemaker-schedulerd", "trixie")), False,
                                  dbm.open(args.cache, "c") if args.cache else None)
        self.without_claims = Scheduler(self.quorate.daemon, False)
        self.cases = self.steps = self.stalls = 0
        self.accepted, self.failures = collections.Counter(), []

    def close(self):
        self.quorate.daemon.close()
        self.upstream.daemon.close()
        if self.upstream.known is not None:
            self.upstream.known.close()

    def cause(self, cluster, own, other):
        """The row of doc/differences.md by which Quorate rightly does more harm than upstream, or None:
        [claims] [promoted-group] [connection-stall]"""
        if other.second_copies or other.second_starts:
            without_claims = Play(cluster.world, self.without_claims).run(rechecks=True)
            if not excess(without_claims, other):
                return "claims"
        is_group_in_maintenance = (cluster.situation.kind.startswith("promotable-group") and
                                   "maintenance" in cluster.situation.state)
        only_promotes_fewer = all(what.startswith("no promotion") for what in excess(own, other))
        if is_group_in_maintenance and only_promotes_fewer and other.second_copies:
            return "promoted-group"
        if other.is_stalled and not own.is_stalled:
            return "connection-stall"
        return None

    def step(self, name, cluster, step):
        """Returns the cluster after it, or None if it fails or both stall."""
        cluster = cluster.on(cluster.world)
        step(cluster)
        self.steps += 1
        own = Play(cluster.world, self.quorate).run(rechecks=True)
        other = Play(cluster.world, self.upstream).run(rechecks=False)
        if excess(own, other):
            other.run(rechecks=True)
        faults = sorted(own.wrong | own.second_copies)
        if excess(own, other) and (cause := self.cause(cluster, own, other)):
            self.accepted[cause] += 1
        else:
            faults += excess(own, other)
        if faults:
            shared = sorted(other.wrong | other.second_copies)
            self.failures.append("%s, at %s: %s%s" % (name, step.__name__, "; ".join(faults),
                                                      " (upstream %s)" % "; ".join(shared) if shared else ""))
            tap.note(self.failures[-1])
        if self.args.cases:
            self.show(step, own, other)
        both_stall = own.is_stalled and other.is_stalled
        self.stalls += both_stall
        return None if faults or both_stall else cluster.on(own.world)

    def show(self, step, own, other):
        for stack, play in (("quorate", own), ("upstream", other)):
            for number, (cib, actions) in enumerate(play.log):
                name = "%d-%s-%s-%d" % (self.steps, step.__name__, stack, number)
                tap.note("%s: %s" % (name, ", ".join(actions)))
                if self.args.keep:
                    with open(os.path.join(self.args.keep, name + ".xml"), "w") as f:
                        f.write(cib)

    def case(self, name, cluster, steps):
        self.cases += 1
        for step in steps:
            cluster = cluster and self.step(name, cluster, step)
        return cluster

    def situation(self, situation, requests):
        name = "/".join(situation)
        reached = self.case(name + "/none", Cluster(situation), steps_to(situation))
        for request in requests if reached else ():
            self.case(name + "/" + request, reached, REQUESTS[request])


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--pairs", dest="together", action="store_const", const=2)
    parser.add_argument("--triples", dest="together", action="store_const", const=3)
    parser.add_argument("--all", dest="together", action="store_const", const=len(FACTORS))
    parser.add_argument("--scheduler", metavar="PROGRAM", help="another pacemaker-schedulerd of Quorate")
    parser.add_argument("--keep", metavar="FOLDER", help="save the inputs of the named cases there")
    parser.add_argument("--cache", metavar="FILE", help="keep upstream's decisions there for the next run")
    parser.add_argument("cases", nargs="*", help="play only these, named as in a failure, and print actions")
    args = parser.parse_args()
    judge, chosen = Judge(args), situations(args)
    try:
        for number, situation in enumerate(chosen):
            named = args.cases[number].split("/")[len(FACTORS):] if args.cases else None
            judge.situation(situation, [r for r in requests_in(situation) if not named or r in named])
    finally:
        judge.close()
    tap.note("%d situations, %d cases, %d steps, %d decisions" % (
        len(chosen), judge.cases, judge.steps, judge.quorate.decisions + judge.upstream.decisions))
    tap.note("%5d end where both stall" % judge.stalls)
    tap.note("%5d accepted: %s" % (count, cause) for cause, count in judge.accepted.items())
    tap.empty("each accepted cause has a row in the manual", unknown_differences(judge.accepted))
    tap.report("Quorate does no harm that upstream safely avoids", not judge.failures,
               "%d cases fail, as listed above" % len(judge.failures))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
