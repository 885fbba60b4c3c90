#!/usr/bin/env python3
# check: full lab, 120 s
"""Three nodes of Debian 13 with its sbd, which reads the CIB with the libraries of Pacemaker 3.0 (TAP).

Those need Quorate's stylesheets for this CIB. An sbd that cannot read it never resets its node."""
from lib import cibs
from lib.hosts import labtest, sbd
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster, store_cib
from lib.tap import expect

WATCHDOG_S = 10
# Without quorum the service goes on running: only a reset stops it on a node that is cut off.
OPTIONS = {"stonith-watchdog-timeout": 2 * WATCHDOG_S, "no-quorum-policy": "freeze",
           "startup-fencing": "false"}
JOB = cibs.primitive("job", "systemd:job")
CIB = cibs.document(cibs.configuration(JOB, sbd.TWO_RULES, OPTIONS, nodes=""))


class Watched(Cluster):
    def holders(self):
        return [h.name for h in self.up_hosts()
                if h.run("systemctl", "is-active", "job", check=False).returncode == 0]

    def start(self):
        L.configure_corosync(self.hosts)
        self.boot()
        for h in self.hosts:
            h.write("/etc/systemd/system/job.service", "[Service]\nExecStart=sleep infinity\n")
            store_cib(h, CIB)
        sbd.install(self.hosts, SBD_WATCHDOG_TIMEOUT=WATCHDOG_S, SBD_OPTS='"-R -v"')
        sbd.enable(self.hosts)
        self.start_stack(self.hosts)
        self.wait_complete()
        L.wait_until(lambda: self.holders() == ["node3"], 60, "the service on node3")

    def watched(self):
        for h in self.hosts:
            sbd.wait_logged(h, "Node state: online")

    def cut_off(self):
        self.hosts[2].cut()
        L.wait_until(lambda: "node2" in self.holders(), 90, "the service on node2")
        up = [h.name for h in self.up_hosts()]
        expect(up == ["node1", "node2"], "up are %s, and the service runs on %s" % (up, self.holders()))

    def steps(self):
        return [("a cluster starts with a constraint of two rules", self.start),
                ("each sbd finds its node online", self.watched),
                ("a node that is cut off is reset before its service starts elsewhere", self.cut_off)]


if __name__ == "__main__":
    labtest.main(lambda args: Watched(L.new_lab("t-sbd13", ["ours13-small"] * 3, args.build)))
