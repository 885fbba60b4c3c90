#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Daemons that never answer again: reports name them, pacemakerd replaces them, and commands end (TAP)."""
import os
import signal

from lib.hosts import labtest, pauses
from lib.tap import expect

from pause_cluster import PauseCluster

DISCONNECTED = 102


class HungDaemons(PauseCluster):
    def __init__(self, args):
        super().__init__("ours", args.build, "t-hung")

    def hang(self, node, daemon):
        os.kill(pauses.process(self.hosts[node], daemon), signal.SIGSTOP)

    def metrics_name(self, node, daemon):
        said = self.hosts[node].sh("crm_mon --output-as=prometheus 2>&1 >/dev/null", check=False).stdout
        expect("(%s) does not answer" % daemon in said, said)

    def fencer_hangs(self):
        self.hang("other", "pacemaker-fenced")
        self.metrics_name("other", "pacemaker-fenced")
        done = self.hosts["remote"].run("stonith_admin", "-L", check=False, timeout=120)
        expect(done.returncode == DISCONNECTED, done)
        self.settle()

    def cib_manager_hangs(self):
        self.dc.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.hang("third", "pacemaker-based")
        self.metrics_name("third", "pacemaker-based")
        said = self.third.sh("quorate-check & crm_mon -1; echo crm_mon: $?; wait", timeout=180).stdout
        expect("crm_mon: %d" % DISCONNECTED in said and "(pacemaker-based) did not answer" in said, said)

    def steps(self):
        return [("a cluster with a remote node runs", self.create),
                ("a remote node's command ends when the fencer is replaced", self.fencer_hangs),
                ("crm_mon fails and the check names the CIB manager", self.cib_manager_hangs)]


if __name__ == "__main__":
    labtest.main(HungDaemons)
