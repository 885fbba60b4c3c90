#!/usr/bin/env python3
"""What many remote nodes cost three cluster nodes, and what happens when hosts or remote nodes are lost.

usage: remote_nodes.py --build DIR [--remotes 50,500] [--stacks ours,debian,debian13] [--limit SECONDS]

A cloned service runs on every node. Prints a table; a stack that needs more than the limit for a step is
stopped there."""
import argparse
import os
import re
import signal
import statistics
import sys
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts.rack import Rack, primitive

import stacks

ROWS = ("seconds until all serve", "processor seconds for that", "MB more on a node, for each remote node",
        "a host is lost: remote nodes fenced, services restarted", "the DC is lost: the same",
        "crm_node -l, ms: at rest / a tenth has lost power", "an unrelated recovery, ms: the same",
        "of that tenth fenced; daemons restarted")


def processor_seconds(pid):
    with open("/proc/%d/schedstat" % pid) as f:
        return int(f.read().split()[0]) / 1e9


def megabytes(pid):
    """What is the process's own: libraries and the buffers of IPC do not count."""
    with open("/proc/%d/status" % pid) as f:
        return int(re.search(r"RssAnon:\s+(\d+)", f.read())[1]) / 1024


class Bench:
    def __init__(self, stack, count, args):
        self.rack, self.limit, self.cells = Rack("b-remotes", stack, args.build, count), args.limit, []
        self.verbose = args.verbose

    def wait(self, condition, what, interval=0.5):
        return L.wait_until(condition, self.limit / L.PATIENCE, what, interval)

    def rest(self):
        def rests():
            """Twice, because a DC is idle for moments between transitions."""
            return all(self.rack.c.idle() and not time.sleep(1) for _ in range(2))
        self.wait(rests, "rest")

    def total(self, measure):
        return [sum(map(measure, self.rack.daemons(host).values())) for host in self.rack.hosts]

    def by_daemon(self, title):
        for host in self.rack.hosts if self.verbose else ():
            print(title, host.name, ", ".join("%s %.1f s %.0f MB" % (
                name.replace("pacemaker-", ""), processor_seconds(pid), megabytes(pid))
                for name, pid in self.rack.daemons(host).items()), file=sys.stderr)

    def come_online(self):
        rack = self.rack
        seconds, memory = sum(self.total(processor_seconds)), self.total(megabytes)
        rack.connect()
        took = self.wait(lambda: len(rack.serving()) == len(rack.remotes), "all services")
        self.rest()
        grown = max(after - before for after, before in zip(self.total(megabytes), memory))
        self.cells += ["%.0f" % took, "%.1f" % (sum(self.total(processor_seconds)) - seconds),
                       "%.2f" % (grown / len(rack.remotes))]
        self.by_daemon("online:")

    def lose(self, host):
        rack = self.rack
        starts, fencings = sum(remote.starts() for remote in rack.remotes.values()), len(rack.switch.requests)
        rack.switch.cut_power(host)
        self.wait(lambda: len(rack.switch.requests) > fencings, "the fencing")
        self.wait(rack.c.complete, "the host's return", 3)
        self.rest()
        self.wait(lambda: len(rack.serving()) + len(self.fenced_remotes()) == len(rack.remotes),
                  "the services")
        starts = sum(remote.starts() for remote in rack.remotes.values() if remote.process) - starts
        self.cells.append("%d, %d" % (len(self.fenced_remotes()), max(starts, 0)))
        self.by_daemon("lost:")

    def fenced_remotes(self):
        return [name for name in self.rack.fenced() if name in self.rack.remotes]

    def listing_ms(self, times):
        def once(host):
            began = time.monotonic()
            host.run("crm_node", "-l", check=False)
            return 1000 * (time.monotonic() - began)
        return max(statistics.median(once(host) for _ in range(times)) for host in self.rack.hosts)

    def recovery_ms(self):
        path = "/proc/%d/root/run/light.unrelated" % self.rack.hosts[0].leader()
        self.wait(lambda: os.path.exists(path), "the unrelated service")
        os.unlink(path)
        return 1000 * self.wait(lambda: os.path.exists(path), "the recovery", 0.02)

    def lose_a_tenth(self):
        """They are told to stop their service just after they have lost their power."""
        rack = self.rack
        rack.configure(primitive("unrelated", "ocf:lab:Light", interval="200ms"),
                       cibs.location("unrelated", rack.hosts[0].name, "INFINITY"))
        self.rest()
        at_rest = self.listing_ms(3), self.recovery_ms()
        self.rest()
        daemons = [rack.daemons(host) for host in rack.hosts]
        lost = list(rack.remotes.values())[::10]
        rack.power_off(lost)
        rack.configure(constraints="".join(cibs.ban("all", remote.name) for remote in lost))
        time.sleep(at_rest[1] / 1000)
        meanwhile = self.listing_ms(3), self.recovery_ms()
        self.cells += ["%.0f / %.0f" % pair for pair in zip(at_rest, meanwhile)]
        self.wait(lambda: len(self.fenced_remotes()) >= len(lost), "the fencings")
        restarted = sum(len(set(before.items()) - set(rack.daemons(host).items()))
                        for before, host in zip(daemons, rack.hosts))
        self.cells.append("%d of %d; %d" % (len(self.fenced_remotes()), len(lost), restarted))

    def run(self, steps):
        rack = self.rack
        try:
            rack.form()
            for step in (self.come_online,
                         lambda: self.lose(next(host for host in rack.hosts if host.name != rack.c.dc())),
                         lambda: self.lose(rack.c.by_name(rack.c.dc())), self.lose_a_tenth)[:steps]:
                step()
        except L.LabError as error:
            print("stopped:", error, file=sys.stderr)
            self.by_daemon("stopped:")
            self.cells.append("over %d s" % self.limit)
        finally:
            rack.down()
        return self.cells + [""] * (len(ROWS) - len(self.cells))


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", required=True)
    parser.add_argument("--remotes", type=lambda text: list(map(int, text.split(","))), default=[50, 500])
    parser.add_argument("--limit", type=int, default=300, help="seconds for each wait")
    parser.add_argument("--steps", type=int, default=4, help="only so many of the four")
    parser.add_argument("--verbose", action="store_true", help="tell what each daemon has used")
    stacks.add_option(parser)
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    columns = {"%s, %d" % (stacks.TITLES[stack], count): Bench(stack, count, args).run(args.steps)
               for count in args.remotes for stack in args.stacks}
    print("| | %s |\n|%s" % (" | ".join(columns), "---|" * (len(columns) + 1)))
    for row in zip(ROWS, *columns.values()):
        print("| %s |" % " | ".join(row))


if __name__ == "__main__":
    main()
