#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Watchdog fencing of an absent node whose sbd was slow or missing, with the real sbd on both stacks (TAP).

[watchdog-record]"""
import re

from lib import cibs
from lib.hosts import labtest, sbd
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

SLOW_S, LOWERED_S = 12, 2 * sbd.WATCHDOG_TIMEOUT


class Absent:
    """node3 is the one that is away."""

    def __init__(self, stack, build):
        self.stack, self.build, self.lab = stack, build, None
        self.upstream = stack != "ours"

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def start(self):
        self.lab = L.new_lab("t-wd-record", [self.stack] * 3, self.build)
        self.c = Cluster(self.lab)
        self.one, _, self.three = self.c.hosts
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        sbd.install(self.c.hosts[:2])
        sbd.install([self.three], SBD_WATCHDOG_TIMEOUT=SLOW_S)
        sbd.enable(self.c.hosts)
        for h in self.c.hosts:
            h.run("systemctl", "start", "--no-block", "corosync", "pacemaker")
        self.c.wait_complete()
        options = {"stonith-enabled": "true", "stonith-watchdog-timeout": 2 * SLOW_S}
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(cibs.primitive("job"), options=options))
        self.wait_record("%ds" % SLOW_S)

    def wait_record(self, value):
        query = ["crm_attribute", "-N", "node3", "-n", "sbd-watchdog-timeout", "-G", "-q"]
        L.wait_until(lambda: self.upstream or self.one.out(*query).strip() == value, 90,
                     "the record " + value)

    def fence(self):
        """Whether it succeeds. The command's own timeout is shorter than a slow sbd needs."""
        return self.one.run("stonith_admin", "--reboot", "node3", "--timeout", str(LOWERED_S + 2),
                            check=False).returncode == 0

    def slow_node(self):
        self.three.run("systemctl", "stop", "pacemaker", "corosync")
        self.three.power_off()
        self.one.run("crm_attribute", "-n", "stonith-watchdog-timeout", "-v", str(LOWERED_S))
        self.c.hosts = self.c.hosts[:2]
        self.c.wait_rest()
        expect(self.fence(), "the fencing failed")
        waits = re.findall(r"Waiting (\d+)s for node3 to self-fence",
                           self.one.read("/var/log/pacemaker/pacemaker.log"))
        expect(waits == [str(LOWERED_S if self.upstream else 2 * SLOW_S)], "the fencer waited %s s" % waits)
        self.one.run("crm_verify", "-L")
        is_named = "node3 takes %ds to fence by watchdog" % (2 * SLOW_S) in self.one.out("crm_mon", "-1")
        expect(is_named != self.upstream, "crm_mon says:\n" + self.report())

    def node_without_sbd(self):
        self.three.boot()
        self.three.run("systemctl", "disable", "sbd")
        self.three.run("systemctl", "start", "corosync", "pacemaker")
        self.wait_record("none")
        is_active = ["systemctl", "is-active", "pacemaker"]
        L.wait_until(lambda: self.three.run(*is_active, check=False).returncode != 0, 90, "node3 to leave")
        self.three.power_off()
        expect(self.fence() == self.upstream, "the fencing " + ("failed" if self.upstream else "succeeded"))

    def steps(self):
        steps = [("start", self.start),
                 ("a node that was slower than the lowered timeout is fenced after " +
                  ("that timeout" if self.upstream else "twice its own"), self.slow_node),
                 ("a node without sbd " + ("counts" if self.upstream else "does not count") + " as fenced",
                  self.node_without_sbd),
                 ("end", self.down)]
        return [(("upstream: " if self.upstream else "Quorate: ") + name, step) for name, step in steps]

    def report(self):
        return self.c.mon(self.one) if self.lab and self.one.running() else ""


if __name__ == "__main__":
    labtest.main(lambda args: [Absent("ours", args.build), Absent("debian", None)])
