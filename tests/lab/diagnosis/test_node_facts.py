#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""Why a node was fenced: after each real fault, what the DC saw, and what the node adds when it is
back (TAP)."""
import time
import xml.etree.ElementTree as ET

from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, configuration, device
from lib.hosts.power import PowerSwitch
from lib.tap import expect

CAUSES = ("corosync died", "was shut down", "no carrier", "firewalls", "halts or is reset", "corosync hung")


class NodeFacts:
    def __init__(self, args):
        self.lab = L.new_lab("t-facts", ["ours+shells"] * 3, args.build)
        self.c = cluster.Cluster(self.lab)
        self.switch = PowerSwitch(self.lab, PORT_A, lambda hosts: None)
        self.witness, self.since = self.c.hosts[0], 0

    def start(self):
        self.c.configure(extra_totem="    token: 6000\n")
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            host.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.witness.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                         configuration(device("power", ipport=PORT_A), stonith_enabled="true"))
        self.c.wait_rest()

    def listed(self, host):
        troubles = ET.fromstring(host.out("crm_incidents", "--output-as=xml")).iter("trouble")
        return "\n".join(t.get("text") for t in troubles if int(t.get("at")) >= self.since)

    def wait_listed(self, host, *texts):
        L.wait_until(lambda: all(text in self.listed(host) for text in texts), 120,
                     lambda: "%s to list %s" % (host.name, texts))
        wrong = [cause for cause in CAUSES if cause in self.listed(host) and cause not in " ".join(texts)]
        expect(not wrong, "%s also lists %s" % (host.name, wrong))

    def fenced_after(self, fault, seen, own):
        """The pause lets the recorder hear corosync, and the previous entry end. That takes 30 s, and the
        node's own record can end one tick of 10 s before the fault."""
        host = self.c.hosts[2]
        time.sleep(42)
        self.since = int(time.time())
        fault(host)
        self.wait_listed(self.witness, "node3 was fenced", *seen)
        L.wait_until(lambda: host.running() and host.booted(), 120, "node3 to boot")
        host.part_from([])
        self.c.start_stack([host])
        self.c.wait_complete()
        for reader in host, self.witness:
            self.wait_listed(reader, "; reason: ", "the machine booted", *own, *seen)
        self.c.wait_rest()

    def signal(self, name, seen, own):
        self.fenced_after(lambda host: host.run("kill", "-" + name, str(host.pids("corosync")[0])), seen, own)

    def daemon_killed(self):
        self.since = int(time.time())
        self.witness.run("kill", "-KILL", str(self.witness.pids("pacemaker-attrd")[0]))
        self.wait_listed(self.witness, "pacemaker-attrd was ended by signal 9", "attrd was started again")

    def report(self):
        return "\n".join("%s:\n%s" % (host.name, host.run("crm_incidents", check=False).stdout)
                         for host in self.c.up_hosts())

    def steps(self):
        silent = ["link 0 to node3 went down", "without a leave message"]
        return [
            ("a cluster of three", self.start),
            ("corosync does not run until the fencing",
             lambda: self.signal("STOP", silent, ["corosync hung"])),
            ("a firewall drops the ring's packets",
             lambda: self.fenced_after(lambda host: host.part_from(self.c.hosts[:2]), silent, ["firewalls"])),
            ("the power fails",
             lambda: self.fenced_after(lambda host: host.power_off(), silent, ["halts or is reset"])),
            ("the cable is pulled",
             lambda: self.fenced_after(lambda host: host.cut(), silent, ["no carrier"])),
            ("corosync is killed", lambda: self.signal("KILL", silent, ["corosync died"])),
            ("corosync is shut down under Pacemaker",
             lambda: self.signal("TERM", ["corosync on node3 was shut down"], ["was shut down by a signal"])),
            ("a daemon is killed and replaced", self.daemon_killed),
        ]


if __name__ == "__main__":
    labtest.main(NodeFacts)
