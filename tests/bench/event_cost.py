#!/usr/bin/env python3
"""Processor time of one event in a cluster of three nodes with 300 resources: of all daemons on all nodes
together and of the processes that write the CIB, less what they use while nothing happens. The command's own
time and the agent's do not count. Exit status 1: Quorate needs more than a third of the faster upstream's.
Needs root."""
import argparse
import collections
import os
import sys
import time

from lib import cibs
from lib.hosts import lab as L

import resource_cost
import stacks

SHARE_MOST = 1 / 3
QUIET_S = 6         # for what follows an event: the CIB is written, and its digests are compared after 5 s
WATCHED = "watched"
EVENTS = {
    "a change of the configuration": "crm_resource -r d0-0 --meta -p note -v {number}",
    "an attribute update": "attrd_updater -n load -U {number}",
    "a failure": "for i in $(seq 600); do [ -s /run/light-%s ] && break; sleep 0.1; done; : >/run/light-%s; "
                 "until [ -s /run/light-%s ]; do sleep 0.1; done" % (WATCHED, WATCHED, WATCHED),
}


class Events(resource_cost.Run):
    def load(self):
        self.dc.write("/root/many.xml", resource_cost.groups.configuration(self.groups, "ocf:bench:Light",
                                                                           "1h"))
        self.deadline = time.monotonic() + self.args.limit
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/many.xml")
        if not self.settles():
            sys.exit("%s has not started its resources" % self.stack)
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", cibs.configuration(
            cibs.primitive(WATCHED, "ocf:bench:Light", ops=cibs.op(WATCHED, "monitor", "1s")),
            cibs.location(WATCHED, self.dc.name, "INFINITY")))
        self.rest()

    def seconds(self):
        """On both stacks, children of the CIB manager write the CIB. Its stat has the time of ended ones."""
        script = "cut -d' ' -f16,17 /proc/$(pgrep -o pacemaker-based)/stat"
        ticks = sum(int(word) for host in self.cluster.hosts for word in host.sh(script).stdout.split())
        return {**super().seconds(), "CIB writers": ticks / os.sysconf("SC_CLK_TCK")}

    def rest(self):
        time.sleep(QUIET_S)
        L.wait_until(lambda: "S_IDLE" in self.dc.out("crmadmin", "-S", self.dc.name), 120, "rest",
                     interval=0.5)

    def during(self, work):
        """Seconds by daemon, and of the clock."""
        before, begin = self.seconds(), time.monotonic()
        work()
        after = self.seconds()
        return {daemon: after[daemon] - before[daemon] for daemon in after}, time.monotonic() - begin

    def repeat(self, command):
        for number in range(self.args.rounds):
            self.dc.sh(command.format(number=number))
            self.rest()

    def costs(self):
        """{event: {daemon: seconds}}"""
        try:
            self.form()
            self.load()
            idle, idle_time = self.during(lambda: self.repeat("true"))
            found = {}
            for event, command in EVENTS.items():
                used, took = self.during(lambda command=command: self.repeat(command))
                found[event] = collections.Counter(
                    {daemon: (seconds - idle[daemon] * took / idle_time) / self.args.rounds
                     for daemon, seconds in used.items()})
            return found
        finally:
            self.lab.down()


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--build", required=True)
    ap.add_argument("--resources", type=int, default=300)
    ap.add_argument("--rounds", type=int, default=10)
    ap.add_argument("--limit", type=int, default=400, help="seconds in which the resources must start")
    ap.add_argument("--name", default="b-event")
    stacks.add_option(ap)
    ap.set_defaults(watch=False)
    args = ap.parse_args()
    costs, holds = {}, True
    for stack in args.stacks:
        costs[stack] = Events(stack, args.resources, args).costs()
        for event, by_daemon in costs[stack].items():
            print("%s, %s: %.0f ms (%s)" % (stacks.TITLES[stack], event, 1000 * by_daemon.total(), ", ".join(
                "%s %.0f" % (daemon.replace("pacemaker-", ""), 1000 * seconds)
                for daemon, seconds in by_daemon.most_common())), flush=True)
    for event in EVENTS if "ours" in costs and len(costs) > 1 else ():
        theirs = min(costs[stack][event].total() for stack in costs if stack != "ours")
        share = costs["ours"][event].total() / theirs
        print("%s: 1/%.1f of the faster upstream" % (event, 1 / share))
        holds = holds and share <= SHARE_MOST
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
