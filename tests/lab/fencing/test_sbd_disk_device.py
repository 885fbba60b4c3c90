#!/usr/bin/env python3
# check: rest long-lab, 200 s
"""An sbd with a disk spares a node that is cut off, so only the slow fence device counts, whatever
stonith-watchdog-timeout says. With the real sbd, on Quorate and on Pacemaker 2.1.5 (TAP)."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.cluster import Cluster, store_cib
from lib.tap import expect

WATCHDOG_S = 10
# It notes that it is at work, and answers when the test has cut the power.
AGENT = """#!/bin/sh
while read -r line; do
    case $line in action=*) action=${line#*=} ;; esac
done
case $action in
metadata) echo '<resource-agent name="x"><parameters/><actions><action name="off"/></actions>
    </resource-agent>' ;;
off) touch /root/asked; until [ -e /root/done ]; do sleep 1; done ;;
esac
"""
RESOURCES = cibs.primitive("job") + cibs.primitive("switch", "stonith:fence_own", {"pcmk_host_list": "node3"})
OPTIONS = {"stonith-watchdog-timeout": 2 * WATCHDOG_S, "stonith-timeout": 300, "startup-fencing": "false",
           "no-quorum-policy": "freeze"}
CIB = cibs.document(cibs.configuration(RESOURCES, cibs.location("job", "node3", 100), OPTIONS, nodes=""))


def has(host, path):
    return host.running() and host.run("test", "-e", path, check=False).returncode == 0


def serves(host):
    return has(host, "/run/Dummy-job.state")


class Site:
    def __init__(self, stack, build):
        self.stack, self.build, self.lab = stack, build, None

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def start(self):
        self.lab = L.new_lab("t-sbd-slow", [self.stack] * 3, self.build)
        self.c = Cluster(self.lab)
        *self.others, self.three = self.c.hosts
        self.lab.cleanup.enter_context(sbd.shared_disk(self.lab))
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        for h in self.c.hosts:
            h.write("/usr/sbin/fence_own", AGENT, 0o755)
            store_cib(h, CIB)
        sbd.install(self.c.hosts, SBD_WATCHDOG_TIMEOUT=WATCHDOG_S, SBD_DEVICE=sbd.DISK)
        sbd.enable(self.c.hosts)
        self.three.run("sbd", "-d", sbd.DISK, "-1", str(WATCHDOG_S), "-4", str(2 * WATCHDOG_S), "create")
        for h in self.c.hosts:
            self.three.run("sbd", "-d", sbd.DISK, "allocate", h.name)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        L.wait_until(lambda: serves(self.three), 60, "the service on node3")
        self.c.wait_rest()

    def cut_off(self):
        self.three.cut()
        L.wait_until(lambda: any(has(h, "/root/asked") for h in self.others), 90, "the fencing to begin")
        time.sleep(3 * WATCHDOG_S)
        expect(serves(self.three), "sbd has reset a node that can read its disk")
        expect(not any(map(serves, self.others)), "the service runs twice")
        self.three.power_off()
        for h in self.others:
            h.write("/root/done", "")
        L.wait_until(lambda: any(map(serves, self.others)), 90, "the service elsewhere")

    def advice(self):
        said = self.others[0].run("crm_verify", "-LV", check=False)
        expect("watchdog-with-disk" in said.stdout + (said.stderr or ""), "crm_verify says: " + said.stdout)

    def steps(self):
        steps = [("start", self.start), ("a node that is cut off waits for its device", self.cut_off)]
        if self.stack == "ours":
            steps.append(("crm_verify names the disk beside the timeout", self.advice))
        return [(self.stack + ": " + name, step) for name, step in steps + [("end", self.down)]]

    def report(self):
        return self.c.mon(self.others[0]) if self.lab else ""


if __name__ == "__main__":
    labtest.main(lambda args: [Site("ours", args.build), Site("debian", None)])
