#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Fencing with a power switch and the real sbd while a fencer or the switch is out of order, on Quorate and
on Pacemaker 3.0 (TAP). "far" and "half" are names that no host has."""
import re

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.cluster import Cluster, store_cib
from lib.tap import expect

WATCHDOG_S = 10
# For a fencing it does what /root/agent.TARGET says.
AGENT = """#!/bin/sh
while read -r line; do
    case $line in action=*) action=${line#*=} ;; nodename=*) target=${line#*=} ;; esac
done
case $action in
metadata) echo '<resource-agent name="x"><parameters/><actions><action name="off"/></actions>
    </resource-agent>' ;;
off) . "/root/agent.$target" ;;
esac
"""
RESOURCES = (cibs.primitive("job") +
             cibs.primitive("switch", "stonith:fence_own", {"pcmk_host_list": "far half node3"}) +
             cibs.primitive("spare", "stonith:fence_own", {"pcmk_host_list": "far"}))
CONSTRAINTS = (cibs.location("job", "node3", 100) + cibs.location("switch", "node2", 100) +
               cibs.location("spare", "node2", 100))
OPTIONS = {"stonith-watchdog-timeout": 2 * WATCHDOG_S, "startup-fencing": "false"}
LEVELS = cibs.element("fencing-topology", cibs.fencing_levels("far", "switch", "spare") +
                      cibs.fencing_levels("half", "switch", "missing"))
CIB = cibs.document(cibs.configuration(RESOURCES, CONSTRAINTS, OPTIONS, nodes="", more=LEVELS))


class Site:
    def __init__(self, stack, build):
        self.stack, self.build, self.lab = stack, build, None

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def start(self):
        self.lab = L.new_lab("t-fenfaults", [self.stack] * 3, self.build)
        self.c = Cluster(self.lab)
        self.one, self.two, self.three = self.c.hosts
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        for h in self.c.hosts:
            h.write("/usr/sbin/fence_own", AGENT, 0o755)
            store_cib(h, CIB)
        sbd.install(self.c.hosts, SBD_WATCHDOG_TIMEOUT=WATCHDOG_S)
        sbd.enable(self.c.hosts)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        L.wait_until(lambda: self.serves(self.three), 60, "the service on node3")
        self.c.wait_rest()

    @staticmethod
    def serves(h):
        return h.running() and h.run("test", "-e", "/run/Dummy-job.state", check=False).returncode == 0

    def agents_do(self, target, text):
        for h in self.c.hosts:
            h.write("/root/agent." + target, text + "\n")

    def fence(self, target, timeout):
        done = self.one.run("stonith_admin", "--fence", target, "--timeout", str(timeout), check=False)
        return done.returncode

    def failure_names_its_node(self):
        self.agents_do("far", "echo no plug >&2; echo see above >&2; exit 1")
        expect(self.fence("far", 20) != 0, "the fencing has succeeded")
        history = self.one.out("stonith_admin", "--history", "far", "--verbose", "--output-as=xml")
        expect(re.search('delegate="node2"', history), history)
        expect("no plug" in self.two.out("journalctl", "-b"), "the agent's first line is not in the journal")

    def tried_device_is_not_missing(self):
        """[level-retried] After "No fence device" the DC gives up."""
        self.agents_do("half", "exit 1")
        self.one.run("crm_attribute", "-n", "stonith-watchdog-timeout", "-v", "0")
        self.c.wait_rest()
        expect(self.fence("half", 20) != 0, "the fencing has succeeded")
        self.one.run("crm_attribute", "-n", "stonith-watchdog-timeout", "-v", str(2 * WATCHDOG_S))
        self.c.wait_rest()
        ends = re.findall(r"Operation 'off' targeting half .*", self.one.out("journalctl", "-b"))
        expect(ends and ("No fence device" in ends[-1]) == (self.stack != "ours"), str(ends))

    def silent_peer_is_replaced(self):
        """The agent outlasts the owner's patience, because its fencer is stopped and cannot end it."""
        self.agents_do("far", "exit 0")
        self.two.write("/root/agent.far", "kill -STOP $PPID\n")
        attempts = 1 if self.stack == "ours" else 3     # on a busy machine, upstream's can time out
        expect(any(self.fences_despite_silence() for _ in range(attempts)), "the fencing has failed")

    def fences_despite_silence(self):
        fencer = self.two.pids("pacemaker-fenced")[0]
        try:
            return self.fence("far", 5) == 0
        finally:
            self.two.run("kill", "-CONT", str(fencer))

    def switch_is_dead_too(self):
        self.agents_do("node3", "exec sleep 1000")
        self.three.power_off()
        L.wait_until(lambda: self.serves(self.one) or self.serves(self.two), 180, "the service elsewhere")

    def member_without_fencer(self):
        """[watchdog-record] Upstream reports a success here."""
        self.three.boot()
        self.c.start_stack([self.three])
        self.c.wait_complete()
        self.agents_do("node3", "exit 1")
        sbd.prepare_self_fencing(self.three)
        self.three.run("kill", "-KILL", str(self.three.pids("pacemaker-fenced")[0]))
        succeeded = self.fence("node3", 10) == 0
        expect(not succeeded or not self.three.running(), "a running node counts as fenced")

    def steps(self):
        steps = [("start", self.start),
                 ("a failure names the node that ran the agent", self.failure_names_its_node),
                 ("a level that has failed is told from a missing device", self.tried_device_is_not_missing),
                 ("another node is asked in place of a silent one", self.silent_peer_is_replaced),
                 ("a node that is lost with its switch is fenced by its watchdog", self.switch_is_dead_too)]
        if self.stack == "ours":
            steps.append(("a member without a fencer does not count as reset", self.member_without_fencer))
        return [(self.stack + ": " + name, step) for name, step in steps + [("end", self.down)]]

    def report(self):
        return self.c.mon(self.one) if self.lab else ""


if __name__ == "__main__":
    labtest.main(lambda args: [Site("ours", args.build), Site("debian13", None)])
