#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""pacemakerd starts while the ring waits for a quorum device. It stops just after corosync has returned, and
while corosync dies. On Quorate and on Pacemaker 2.1.5 (TAP); node2 runs only the arbiter."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import Cluster, store_cib
from lib.tap import expect

DEVICE = """device {
model: net
votes: 1
sync_timeout: 600000
net {
host: %s
tls: off
}
}
"""
LOG = "/var/log/pacemaker/pacemaker.log"
CONNECTED = "Cluster node node2 is now"
STOP = "stop operation for job"
JOB = cibs.primitive("job", params={"op_sleep": "10"})
CIB = cibs.document(cibs.configuration(JOB, options={"stonith-enabled": "false"}, nodes=""))


class Site:
    def __init__(self, stack, build):
        self.stack, self.build, self.lab = stack, build, None

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def start(self):
        self.lab = L.new_lab("t-launcher", [self.stack, "debian"], self.build)
        c = Cluster(self.lab)
        self.one, arbiter = c.hosts
        L.configure_corosync(c.hosts, links=1, extra_quorum=DEVICE % arbiter.addresses[0])
        c.boot()
        store_cib(self.one, CIB)
        arbiter.run("systemd-run", "-p", "RuntimeDirectory=corosync-qnetd", "corosync-qnetd", "-f",
                    "-s", "off")
        self.one.run("systemctl", "start", "corosync", "corosync-qdevice")
        L.wait_until(lambda: self.one.run("corosync-quorumtool"), 90, "the arbiter's vote")

    def unit(self, name):
        return self.one.out("systemctl", "show", "--value", "-p", name, "pacemaker").strip()

    def ring_waits(self):
        self.one.run("systemctl", "kill", "-s", "STOP", "corosync-qdevice")
        self.one.run("corosync-cmapctl", "-s", "runtime.force_gather", "str", "yes")
        self.one.run("systemctl", "start", "pacemaker")
        time.sleep(10)
        self.one.run("systemctl", "kill", "-s", "CONT", "corosync-qdevice")
        expect(self.unit("NRestarts") == "0" and self.unit("ActiveState") == "active", "pacemakerd has ended")
        self.wait_for_service()

    def wait_for_service(self):
        L.wait_until(lambda: self.service_runs() and "S_IDLE" in self.state(), 120, "the service")

    def state(self):
        return self.one.out("crmadmin", "--status", "node1")

    def service_runs(self):
        return bool(self.one.out("find", "/run", "-name", "Dummy-job.state"))

    def corosync_returns(self):
        """The stop comes while the new controller still waits for the executor."""
        former = self.one.pids("pacemaker-controld")
        self.one.run("systemctl", "kill", "-s", "KILL", "corosync")
        L.wait_until(lambda: self.one.pids("pacemaker-controld") != former, 40, "the controller to end")
        connections = self.one.read(LOG).count(CONNECTED)
        self.one.run("pkill", "-STOP", "-x", "pacemaker-execd")
        self.one.run("systemctl", "start", "corosync", "corosync-qdevice")
        L.wait_until(lambda: self.one.read(LOG).count(CONNECTED) > connections, 60, "a new controller")
        expect(self.service_runs(), "the service has ended with corosync")
        self.one.run("systemctl", "stop", "--no-block", "pacemaker")
        L.wait_until(lambda: "Stopping pacemaker-controld" in self.one.read(LOG), 40, "its stop")
        self.one.run("pkill", "-CONT", "-x", "pacemaker-execd")
        L.wait_until(lambda: self.unit("MainPID") == "0", 90, "pacemakerd to end")
        expect(self.service_runs(), "the controller has joined, and has stopped the service")
        self.one.run("systemctl", "start", "pacemaker")
        self.wait_for_service()

    def corosync_dies(self):
        """Quorate replaces a controller for 180 s, but only one that has a corosync."""
        stops = self.one.read(LOG).count(STOP)
        self.one.run("systemctl", "stop", "--no-block", "pacemaker")
        L.wait_until(lambda: self.one.read(LOG).count(STOP) > stops, 60, "the service's stop")
        self.one.run("systemctl", "kill", "-s", "KILL", "corosync")
        L.wait_until(lambda: self.unit("MainPID") == "0", 40, "pacemakerd to end")

    def steps(self):
        steps = [("start", self.start),
                 ("pacemakerd waits with the ring for the quorum device", self.ring_waits),
                 ("without sbd, a stop just after corosync's return leaves the service",
                  self.corosync_returns),
                 ("it does not wait for a corosync that dies during its shutdown", self.corosync_dies),
                 ("end", self.down)]
        return [(self.stack + ": " + name, step) for name, step in steps]

    def report(self):
        return self.one.sh("tail -n 40 " + LOG, check=False).stdout if self.lab else ""


if __name__ == "__main__":
    labtest.main(lambda args: [Site("ours+shells", args.build), Site("debian", None)])
