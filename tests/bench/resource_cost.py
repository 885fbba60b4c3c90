#!/usr/bin/env python3
"""Processor time of each daemon for few and for many resources on three lab hosts, and the ratio.

usage: resource_cost.py --build DIR [--resources 500,5000] [--stacks ours,debian,debian13]
                        [--limit SECONDS] [--dummy] [--watch] [--name LAB]

Each size gets a new cluster. The resources, in groups of three, are loaded in one change, probed, started
and monitored; then one host goes to standby and its resources move. A figure is the processor time of that
daemon on all hosts together, from loading until the DC is idle after the move. The smallest size is measured
three times, and the median counts. An upstream cluster that is not done after --limit seconds (default: 120)
is given up; its figures are lower bounds, marked with ">".

The agent is a shell script that starts no program, and is monitored once, so that the daemons get most of the
machine; --dummy takes ocf:pacemaker:Dummy, monitored every 10 s, which at this size needs an idle machine.
--watch also runs crm_mon every second, each time a query of the whole CIB. Needs root."""
import argparse
import statistics
import sys
import time

from lib.hosts import cluster
from lib.hosts import lab as L

import groups
import stacks

DAEMONS = [daemon for daemon in groups.DAEMONS if daemon != "pacemakerd"]
FOLLOWERS = ["crm_incidents",
             "quorate-web-feed"]       # of Quorate alone: the recorder, and one user's web view
FEED = "/usr/lib/quorate-web/quorate-web-feed | cat >/dev/null"
QUORATE_LIMIT = 1800
AGENT = """#!/bin/sh
state=/run/light-$OCF_RESOURCE_INSTANCE
case $1 in
start) echo on > "$state" ;;
stop) : > "$state" ;;
monitor) [ -s "$state" ] || exit 7 ;;
meta-data) echo '<resource-agent name="Light"><version>1.1</version><parameters/></resource-agent>' ;;
*) exit 3 ;;
esac
"""


class Run:
    def __init__(self, stack, resources, args):
        self.stack, self.groups, self.args = stack, resources // 3, args
        self.lab = L.Lab(args.name)
        self.cluster = self.dc = self.deadline = None
        self.daemons = DAEMONS

    def form(self):
        self.lab.down()
        self.lab.create([self.stack] * 3, self.args.build)
        self.cluster = cluster.Cluster(self.lab)
        self.cluster.configure()
        for host in self.cluster.hosts:
            host.write("/usr/lib/ocf/resource.d/bench/Light", AGENT, 0o755)
        self.cluster.boot()
        self.cluster.form()
        self.cluster.hosts[0].run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.cluster.wait_rest()
        self.dc = self.cluster.by_name(self.cluster.dc())

    def follow(self):
        for host in self.cluster.hosts:
            host.run("systemctl", "start", "quorate-incidents")
        self.dc.run("systemd-run", "--quiet", "sh", "-c", FEED)
        L.wait_until(lambda: self.dc.pids("quorate-web-feed"), 30, "the feed")
        self.daemons = DAEMONS + FOLLOWERS

    def processes(self):
        return [host.run("pidof", *self.daemons).stdout for host in self.cluster.hosts]

    def seconds(self):
        """Processor time so far, by daemon. The scheduler's statistics are finer than the ticks of stat."""
        script = "for p in $(pidof %s); do cat /proc/$p/task/*/schedstat; done"
        return {
            daemon: sum(
                int(line.split()[0]) / 1e9
                for host in self.cluster.hosts
                for line in host.sh(script % daemon).stdout.splitlines()
            )
            for daemon in self.daemons
        }

    def settles(self, without=None):
        """Wait until all resources run, none of them on that node. False: the time is up."""
        while time.monotonic() < self.deadline:
            time.sleep(1)
            state = self.dc.run("crmadmin", "-S", self.dc.name, check=False).stdout
            if self.args.watch or "S_IDLE" in state:
                text = self.cluster.mon(self.dc)
                moved = without is None or "Started " + without not in text
                if "S_IDLE" in state and moved and text.count("Started node") == 3 * self.groups:
                    return True
        return False

    def work(self):
        kind = () if self.args.dummy else ("ocf:bench:Light", "1h")
        self.dc.write("/root/many.xml", groups.configuration(self.groups, *kind))
        self.deadline = time.monotonic() + (QUORATE_LIMIT if self.stack == "ours" else self.args.limit)
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/many.xml")
        if not self.settles():
            return False
        leaving = next(host.name for host in self.cluster.hosts if host is not self.dc)
        self.dc.run("crm_standby", "-v", "on", "-N", leaving)
        return self.settles(leaving)

    def measure(self):
        """Seconds by daemon, and whether the work was done."""
        try:
            self.form()
            if self.stack == "ours":
                self.follow()
            before, begin, processes = self.seconds(), time.monotonic(), self.processes()
            done = self.work()
            restarted = self.processes() != processes
            figures = {daemon: seconds - before[daemon] for daemon, seconds in self.seconds().items()}
        finally:
            self.lab.down()
        print(
            "%s, %d resources: %s after %d s, %s daemon restarted"
            % (stacks.TITLES[self.stack], 3 * self.groups, "done" if done else "given up",
               time.monotonic() - begin, "a" if restarted else "no"),
            file=sys.stderr,
        )
        return figures, done


def measure(stack, resources, times, args):
    runs = [Run(stack, resources, args).measure() for _ in range(times)]
    medians = {daemon: statistics.median(figures[daemon] for figures, _ in runs) for daemon in runs[0][0]}
    return medians, all(done for _, done in runs)


def cells(daemon, few, many):
    (small, small_done), (large, large_done) = few, many
    if daemon not in small:
        return [""] * 3
    ratio = "%s%.1f" % ("" if large_done else "> ", large[daemon] / small[daemon]) if small_done else ""
    return ["%s%.2f" % ("" if done else "> ", figures[daemon]) for figures, done in (few, many)] + [ratio]


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True)
    ap.add_argument("--resources", default="500,5000")
    stacks.add_option(ap)
    ap.add_argument("--limit", type=int, default=120)
    ap.add_argument("--dummy", action="store_true")
    ap.add_argument("--watch", action="store_true")
    ap.add_argument("--name", default="b-cost")
    args = ap.parse_args()
    few, many = (int(number) for number in args.resources.split(","))
    results = [
        (measure(stack, few, 3 if stack == "ours" else 1, args), measure(stack, many, 1, args))
        for stack in args.stacks
    ]
    heads = ["%s, %d | %d | ratio" % (stacks.TITLES[stack], few, many) for stack in args.stacks]
    print("| seconds | %s |\n|---|%s" % (" | ".join(heads), "---|" * 3 * len(args.stacks)))
    for daemon in DAEMONS + FOLLOWERS:
        row = [cell for result in results for cell in cells(daemon, *result)]
        print("| %s | %s |" % (daemon, " | ".join(row)))


if __name__ == "__main__":
    main()
