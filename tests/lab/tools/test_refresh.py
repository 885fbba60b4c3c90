#!/usr/bin/env python3
# check: full lab, 60 s
"""What crm_resource --refresh makes the cluster forget, also on a node that is offline (TAP).

With --stack debian the same steps run on upstream."""
import os

from lib import cibs
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.tap import expect


class Refresh:
    def __init__(self, build, stack):
        self.build, self.stack = build, stack
        self.lab, self.c = L.Lab(os.environ.get("LAB", "t-refresh")), None

    def add(self, name, file=None):
        service = cibs.primitive(name, "ocf:heartbeat:Dummy", {"state": "/run/lab-" + (file or name)})
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(service, cibs.location(name, "node2", 100, id=name + "-l")))

    def option(self, name, value):
        self.one.run("crm_attribute", "-n", name, "-v", value)
        self.c.wait_rest()

    @staticmethod
    def runs(host, name):
        return host.run("test", "-e", "/run/lab-" + name, check=False).returncode == 0

    def has(self, xpath):
        return self.one.run("cibadmin", "-Q", "--xpath", xpath, check=False).returncode == 0

    def wait_forgotten(self, name):
        xpath = ("//node_state[@uname='node2']//lrm_resource[@id='%s']|"
                 "//claim[@node='node2'][@rsc='%s'][not(@released)]" % (name, name))
        L.wait_until(lambda: not self.has(xpath), 30, "the history and the claim of %s to go" % name)

    def stop_second(self):
        self.two.run("systemctl", "stop", "pacemaker", "corosync")
        self.c.wait_complete(["node1"])
        self.c.wait_rest()

    def start(self):
        self.lab.down()
        self.lab.create([self.stack] * 2, self.build)
        self.c = cluster.Cluster(self.lab)
        self.one, self.two = self.c.hosts
        self.c.configure(extra_quorum="    two_node: 1\n")
        self.c.boot()
        self.c.form()
        self.option("stonith-enabled", "false")
        for name in "old", "named", "unnamed", "locked":
            self.add(name)
        L.wait_until(lambda: self.runs(self.two, "locked"), 60, "the services")
        self.c.wait_rest()

    def rename(self):
        self.two.sh("echo first >/run/lab-old")
        self.option("maintenance-mode", "true")
        self.one.run("cibadmin", "-D", "-X", '<rsc_location id="old-l"/>')
        self.one.run("cibadmin", "-D", "-X", '<primitive id="old"/>')
        self.add("new", "old")
        self.one.run("crm_resource", "--refresh")
        self.wait_forgotten("old")
        self.option("maintenance-mode", "false")
        expect(self.two.run("cat", "/run/lab-old", check=False).stdout == "first\n",
               "the service was stopped")

    def lock(self):
        self.option("shutdown-lock", "true")
        for name in "named", "unnamed":
            self.one.run("crm_resource", "-r", name, "--meta", "-p", "is-managed", "-v", "false")
        self.c.wait_rest()
        self.stop_second()
        expect(not self.runs(self.one, "locked"), "the service is not locked")

    def no_node_named(self):
        history = self.one.out("cibadmin", "-Q", "--xpath", "//node_state[@uname='node2']/lrm")
        for verb in "--refresh", "--cleanup":
            for what in [], ["-r", "unnamed"], ["-r", "locked"], ["-r", "locked", "--force"]:
                said = self.one.out("crm_resource", verb, *what)
                expect(" on node2" not in said, "crm_resource says:\n" + said)
        self.c.wait_rest()
        expect(self.one.out("cibadmin", "-Q", "--xpath", "//node_state[@uname='node2']/lrm") == history,
               "the history of node2 has changed")
        expect(self.stack == "debian" or self.has("//claim[@node='node2'][@rsc='unnamed'][not(@released)]"),
               "the claim is released")
        expect(not self.runs(self.one, "locked"), "the lock is lifted")

    def unlock(self):
        self.one.run("crm_resource", "--refresh", "-r", "locked", "-N", "node2")
        L.wait_until(lambda: self.runs(self.one, "locked"), 30, "the service to start elsewhere")
        expect(not self.runs(self.one, "new"), "the lock of another service was lifted, too")

    def offline(self):
        expect(self.has("//node_state[@uname='node2']//lrm_resource[@id='named']"), "no history")
        said = self.one.out("crm_resource", "--refresh", "-r", "named", "-N", "node2")
        expect("Cleaned up named on node2" in said, "crm_resource says:\n" + said)
        self.wait_forgotten("named")
        if self.stack != "debian":
            line = "Forgetting named on offline node node2 by order of root on node1"
            L.wait_until(lambda: line in self.one.read("/var/log/pacemaker/pacemaker.log"), 30, line)

    def steps(self):
        return [("two nodes run services", self.start),
                ("a service that is renamed in maintenance mode keeps running", self.rename),
                ("a node leaves with services that are locked or unmanaged", self.lock),
                ("a refresh or cleanup that names no node leaves it alone", self.no_node_named),
                ("a refresh that names it lifts a shutdown lock", self.unlock),
                ("it erases the history and releases the claim of what was left running", self.offline)]

    def report(self):
        return self.c.mon() if self.c else ""


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--stack", default="ours")
    labtest.main(lambda args: Refresh(args.build, args.stack), parser)
