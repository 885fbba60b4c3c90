#!/usr/bin/env python3
# check: full lab, 60 s
# check: rest debian13, 60 s: --debian13
"""Debian's dlm_stonith, which dlm_controld runs for a failed node, fences with Quorate's libstonithd alone,
and also when sbd has brought Pacemaker's library of the same name (TAP)."""

import time

from lib.hosts import labtest, sbd, unpacked
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

NAME = "t-dlm"
# Debian 13's dlm_stonith still loads the older name, so it takes Quorate's library even beside Pacemaker's.
UPSTREAM_LIBRARY = {"bookworm": "libstonithd.so.26", "trixie": "libstonithd.so.56"}
# Records what it is asked to do and leaves the node running.
AGENT = """#!/bin/sh
action=$(sed -n 's/^action=//p')
case $action in
metadata) echo '<resource-agent name="fence_note"><parameters/><actions><action name="reboot"/>
<action name="on"/></actions></resource-agent>' ;;
reboot | off | on) [ ! -e /run/broken ] && echo "$action" >>/run/actions ;;
esac
"""


class Dlm:
    def __init__(self, build):
        self.lab = L.Lab(NAME)
        self.build = build
        self.host = None

    def start(self):
        """node2 is configured and never comes."""
        self.lab.down()
        self.lab.create(["ours"] * 2, self.build)
        L.configure_corosync(self.lab.hosts(), extra_quorum="    two_node: 1\n    wait_for_all: 0\n")
        self.host = host = self.lab.host(1)
        files = unpacked.files(host.release(), "dlm-controld")
        L.run("cp", files + "/usr/sbin/dlm_stonith", host.path("/usr/sbin/dlm_stonith"))
        host.write("/usr/sbin/fence_note", AGENT, 0o755)
        host.boot()
        host.run("ldconfig")
        Cluster.start_stack([host])
        for name, value in (("startup-fencing", "false"), ("dc-deadtime", "1s")):
            command = ("crm_attribute", "-n", name, "-v", value)
            L.wait_until(lambda c=command: host.run(*c, check=False).returncode == 0, 90, "the CIB")
        Cluster(self.lab).wait_complete(["node1"])
        host.run("stonith_admin", "-R", "note", "-a", "fence_note", "-o", "pcmk_host_list=node2")

    def dlm_stonith(self, failed_at):
        """Its exit status and what the agent did meanwhile."""
        self.host.sh(": >/run/actions")
        done = self.host.run("dlm_stonith", "-n", "2", "-t", str(failed_at), check=False)
        return done.returncode, self.host.out("cat", "/run/actions").split()

    def fences(self, failed_at):
        got = self.dlm_stonith(failed_at)
        expect(got == (0, ["reboot"]), f"status and actions are {got}")

    def library(self, name="libstonithd.so.26"):
        loads = f"import ctypes; ctypes.CDLL('{name}'); print(open('/proc/self/maps').read())"
        return next(word for word in self.host.out("python3", "-c", loads).split() if "libstonithd" in word)

    def failure(self):
        self.host.sh("touch /run/broken")
        status, _ = self.dlm_stonith(1)
        self.host.sh("rm /run/broken")
        expect(status != 0, "a failed fencing counts")

    def unfencing(self):
        self.host.run("stonith_admin", "--unfence", "node2")
        self.fences(1)
        expect("/quorate/" in self.library(), self.library())

    def once(self):
        got = self.dlm_stonith(1)
        expect(got == (0, []), f"status and actions are {got}")

    def other_node(self):
        done = self.host.run("dlm_stonith", "-n", "3", "-t", "1", check=False)
        expect(done.returncode != 0, "a node that nobody fenced counts as fenced")

    def later_failure(self):
        self.fences(int(time.time()) + 1)

    def later_name(self):
        asks = "import ctypes; print(ctypes.CDLL('libstonithd.so.56').stonith_api_time(2, None, False))"
        expect(int(self.host.out("python3", "-c", asks)) != 0, "it knows of no fencing")

    def beside_upstream(self):
        sbd.install([self.host])
        name = UPSTREAM_LIBRARY[self.host.release()]
        expect("/quorate/" not in self.library(name), "Quorate's library hides Pacemaker's")
        self.later_failure()

    def steps(self):
        return [
            ("a node starts", self.start),
            ("a fencing that fails is reported as failed", self.failure),
            ("a node is fenced although it has a failed fencing and an unfencing", self.unfencing),
            ("a node that was fenced after its failure is not fenced again", self.once),
            ("that fencing does not count for another node", self.other_node),
            ("a later failure is fenced", self.later_failure),
            ("the library also has the name of Pacemaker 3.0.1", self.later_name),
            ("Pacemaker's library takes precedence, and fencing still works", self.beside_upstream),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Dlm(args.build))
