#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The guide's first table of pcs commands, typed in its order on two fresh nodes and an arbiter (TAP)."""
import re

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect


class Table:
    def __init__(self, lab):
        self.c = cluster.Cluster(lab)
        self.recipe = guide.Recipe("guide/pcs.md", lab.hosts(), {r"\barbiter\b": "node3"})
        self.arbiter = self.c.hosts.pop()
        self.alpha = self.c.hosts[0]
        guide.install_boards(self.c.hosts)
        self.switch = PowerSwitch(lab, guide.POWER_PORT, self.c.start_stack)

    def boot(self):
        for h in self.c.lab.hosts():
            premises.at_boot(h, "pcsd")
            h.boot()
            h.sh("echo hacluster:secret | chpasswd")
        self.arbiter.run("systemctl", "start", "corosync-qnetd")

    def configured(self):
        self.c.wait_rest()
        shown = self.alpha.out("crm", "configure", "show")
        for wanted in ("primitive power-node1 stonith:", "group website vip", "promotable=true",
                       "resource-stickiness=200", "website 500: node1", "db-clone:Promoted",
                       "db-clone:promote website:start", "stonith-timeout=120s", "fencing_topology"):
            expect(wanted in shown, "crmsh does not show %s:\n%s" % (wanted, shown))
        expect([guide.has_address(h) for h in self.c.hosts].count(True) == 1, self.c.mon())
        L.wait_until(lambda: all(re.search(r"Total votes: +3\n", h.out("corosync-quorumtool"))
                                 for h in self.c.hosts), 60, "the arbiter's vote", 1)

    def steps(self):
        return [("three fresh hosts", self.boot),
                *[(c.text, lambda c=c: self.recipe.type(c))
                  for c in self.recipe.section("pcs instead of crmsh")],
                ("crmsh shows that configuration, the address runs, and the arbiter votes", self.configured)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Table(L.new_lab("t-pcs", ["ours+shells"] * 2 + ["debian"], args.build)))
