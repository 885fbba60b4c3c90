#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The system logs of Quorate and Pacemaker 2.1.5, from `notice` up, through the same routines (TAP).

A kind of line is its daemon and its first words, without names and numbers. Each kind that upstream logs must
be in Quorate's log, or in log_kinds.txt. Some of upstream's lines come from races, so a kind counts only if
two of its clusters have logged it. Quorate has such races too: if its cluster lacks a kind, three more of
its clusters get the chance to log it."""
import concurrent.futures
import json
import os
import re
import sys
import time

from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, Fenced

WORDS = 3
VARIABLE = re.compile(r"'[^']*'|\([^)]*\)|\S*\d\S*|\b(web|ledger|switch|S_[A-Z_]+)\b")
LEVEL = re.compile(r"^\s*(notice|warning|error|crit):")
HIGH_LOAD = "High CPU load detected"
SWITCH = cibs.primitive("switch", "stonith:fence_lab", {"ipport": PORT_A},
                        ops=cibs.op("switch", "monitor", "5s"))
WEB = cibs.primitive("web", "ocf:pacemaker:Dummy", ops=cibs.op("web", "monitor", "2s"))

# One event has two texts on both stacks, as the process group or the quorum service reports it first.
SAME_KIND = {"pacemaker-controld: Our peer on": "pacemaker-controld: Our DC node"}


def kind_of(line):
    daemon, text = line.split(": ", 1)
    kind = " ".join([daemon + ":", *re.findall(r"[A-Za-z][\w'/-]*", VARIABLE.sub("", text))[:WORDS]])
    return SAME_KIND.get(kind, kind)


def logged(hosts, since):
    lines = []
    for host in hosts:
        host.run("journalctl", "--sync")
        for entry in map(json.loads, host.out("journalctl", "-q", "-o", "json", "-p", "notice", "--since",
                                              "@%f" % since).splitlines()):
            daemon = entry.get("SYSLOG_IDENTIFIER", "")
            if daemon.startswith(("pacemaker", "corosync")):
                lines.append("%s: %s" % (daemon, LEVEL.sub("", str(entry["MESSAGE"])).strip()))
    return lines


class Routines(Fenced):
    def option(self, name, value):
        self.c.hosts[0].run("crm_attribute", "-n", name, "-v", value)
        self.c.wait_rest()

    def first_start(self):
        self.start(SWITCH + LEDGER, stonith_enabled="true", load_threshold="10000%")
        self.c.wait_rest()

    def change(self):
        self.c.hosts[0].run("cibadmin", "-C", "-o", "resources", "-X", WEB)
        self.c.wait_rest()

    def failure(self):
        for host in self.c.hosts:
            host.sh("rm -f /run/Dummy-web.state /run/resource-agents/Dummy-web.state")
        L.wait_until(lambda: "Failed Resource Actions" in self.c.mon(), 60, "the monitor to fail")
        self.c.wait_rest()

    def fencing(self):
        lost = self.by_name(self.c.dc())
        lost.power_off()
        L.wait_until(lambda: self.a.count("reboot", lost.name), 120, "the fencing")
        self.settle()

    def high_load(self):
        since = time.time()
        self.option("load-threshold", "1%")
        L.wait_until(lambda: HIGH_LOAD in "".join(logged(self.c.hosts[:1], since)), 120, HIGH_LOAD)
        self.option("load-threshold", "10000%")

    def idleness(self):
        time.sleep(35)      # longer than all periodic work but the recheck

    def shutdown(self):
        """A DC logs other lines for a peer's shutdown than for its own."""
        dc = self.by_name(self.c.dc())
        first, last = self.others(dc)
        for host in first, dc, last:
            host.run("systemctl", "stop", "pacemaker", "corosync", timeout=300)

    def logs(self):
        """{routine: its lines on all nodes}"""
        found = {}
        for routine in (self.first_start, self.change, self.failure, self.fencing, self.high_load,
                        self.idleness, self.shutdown):
            since = time.time()
            routine()
            found[routine.__name__.replace("_", " ")] = logged(self.c.hosts, since)
        return found


def logs_of(stack, build, name):
    with labtest.teardown():
        cluster = Routines([stack] * 3, build, name)
        try:
            return cluster.logs()
        finally:
            cluster.down()


def logs_of_three(stacks, build):
    with concurrent.futures.ProcessPoolExecutor(3) as pool:
        return list(pool.map(logs_of, stacks, [build] * 3, ("t-kinds%d" % i for i in range(3))))


def kinds_in(*logs):
    return {kind_of(line) for log in logs for lines in log.values() for line in lines}


def main():
    args = labtest.parser(steps=False).parse_args()
    with open(os.path.join(os.path.dirname(__file__), "log_kinds.txt"), encoding="utf-8") as file:
        accepted = {line.strip() for line in file if line.startswith(" ")}
    own, one, other = logs_of_three(["ours", "debian", "debian"], args.build)
    wanted = {routine: (set(map(kind_of, one[routine])) & set(map(kind_of, other[routine]))) - accepted
              for routine in own}
    found = kinds_in(own)
    if any(kinds - found for kinds in wanted.values()):
        found |= kinds_in(*logs_of_three(["ours"] * 3, args.build))
    for routine, kinds in wanted.items():
        examples = {kind_of(line): line for line in one[routine]}
        tap.empty("%s: Quorate has upstream's %d kinds of lines" % (routine, len(kinds)),
                  ["%s  (%s)" % (kind, examples[kind]) for kind in sorted(kinds - found)])
    tap.equal("[change-logged] each node logs the change",
              sum("added primitive web" in line for line in own["change"]), 3)
    tap.empty("an idle cluster logs nothing",
              [line for line in own["idleness"] if line.startswith("pacemaker")])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
