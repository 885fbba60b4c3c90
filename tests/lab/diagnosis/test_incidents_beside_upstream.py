#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""The history beside a node of upstream, which has no recorder: its operations and its loss are listed once,
without a duration that nobody has witnessed (TAP)."""
from lib import cibs, tap
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, configuration, device
from lib.hosts.power import PowerSwitch
from lib.tap import expect


class BesideUpstream:
    def __init__(self, args):
        self.lab = L.new_lab("t-hist-mixed", ["debian", "ours", "ours"], args.build)
        self.c = cluster.Cluster(self.lab)
        self.switch = PowerSwitch(self.lab, PORT_A, lambda hosts: None)
        self.upstream, *self.ours = self.c.hosts

    def wait_listed(self, *texts):
        def agree():
            lists = {host.out("quorate", "history") for host in self.ours}
            return len(lists) == 1 and all(text in said for said in lists for text in texts)
        L.wait_until(agree, 90, lambda: "both nodes to list %s" % (texts,))

    def start(self):
        self.c.configure()
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
        for host in self.ours:
            host.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        tap.note("the DC is " + self.c.dc())
        self.upstream.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                          configuration(device("power", ipport=PORT_A), stonith_enabled="true"))
        self.upstream.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                          cibs.configuration(cibs.primitive("db"), cibs.location("db", "node2", 100)))
        self.c.wait_rest()
        self.wait_listed("with cibadmin on node1", "start of db on node2")

    def move(self):
        self.upstream.run("crm_resource", "--move", "-r", "db", "-N", "node1")
        self.c.wait_rest()
        self.wait_listed("moved from node2 to node1", "not timed: a gap, since node1 had no recorder")

    def loss(self):
        self.upstream.power_off()
        self.wait_listed("node1 was lost and fenced; the recovery of db took", "moved from node1 to node2")
        said = self.ours[0].out("quorate", "history")
        tap.note(said)
        expect(said.count("Incident") == 1 and "times" not in said, said)

    def report(self):
        return "\n".join(host.run("quorate", "history", "-V", check=False).stdout for host in self.ours)

    def steps(self):
        return [("a change on the upstream node is listed with its author", self.start),
                ("a move to that node is listed, and not timed", self.move),
                ("its loss is listed, and the recovery is timed", self.loss)]


if __name__ == "__main__":
    labtest.main(BesideUpstream)
