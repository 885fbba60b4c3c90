#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""guide/whole-cluster.md, typed in a cluster with a remote node and a guest node. Nobody is fenced, and every
service comes back where it was. A restart of Pacemaker alone leaves them all running (TAP)."""
import os
import re

from lib import cibs
from lib.hosts import guide, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.hosts.power import Hypervisor
from lib.tap import expect

MEMBERS = ["node1", "node2", "node3"]
PLACES = {"at-home": "node2", "on-edge": "edge", "in-guest": "guest1"}      # of each service
RESOURCES = (
    device("power", ipport=PORT_A, pcmk_host_map="node1:node1;node2:node2;node3:node3;edge:node4") +
    cibs.primitive("edge", "ocf:pacemaker:remote", {"server": L.NET[0] + ".4"},
                   ops=cibs.op("edge", "monitor", "30s")) +
    cibs.primitive("vm", "ocf:lab:VirtualHost", {"machine": "node5"},
                   {"remote-node": "guest1", "remote-addr": L.NET[0] + ".5"},
                   ops=cibs.op("vm", "start", timeout="120s")) +
    "".join(cibs.primitive(service, "ocf:pacemaker:Dummy") for service in PLACES))
CONSTRAINTS = "".join('<rsc_location id="place-%s" rsc="%s" node="%s" score="INFINITY"/>' % (rsc, rsc, node)
                      for rsc, node in {**PLACES, "vm": "node3"}.items())

DATABASE = cibs.clone("db-clone", cibs.primitive("db", "ocf:pacemaker:Stateful"), promotable="true")
PROMOTED_ON_EDGE = (cibs.location("db-clone", "edge", 1000, role="Promoted") +
                    cibs.order("db-clone", "at-home", first_action="promote", then_action="start"))


def start_units(hosts):
    """Of what the page leaves enabled."""
    for h in hosts:
        h.run("systemctl", "start", "corosync" if h.name in MEMBERS else "pacemaker_remote")


class WholeCluster(Fenced):
    def __init__(self, args):
        super().__init__(["ours+shells"] * 5, args.build, "t-whole", after_boot=start_units, members=3,
                         switch=Hypervisor)
        self.all = self.c.hosts
        self.c.hosts, self.edge, self.guest = self.all[:3], self.all[3], self.all[4]
        self.page = guide.Recipe("guide/whole-cluster.md", self.c.hosts,
                                 {"db-clone web": " ".join(["db-clone", *PLACES])})

    def services(self):
        return [[rsc for rsc in PLACES if h.running() and
                 h.run("test", "-e", "/run/Dummy-%s.state" % rsc, check=False).returncode == 0]
                for h in self.all]

    def wait_services(self):
        L.wait_until(lambda: self.services() == [[], ["at-home"], [], ["on-edge"], ["in-guest"]], 180,
                     lambda: "each service in its place, not %s" % self.services())
        self.c.wait_rest()

    def expect_no_fencing(self):
        expect(not self.a.requests, "the power switch was asked for %s" % self.a.requests)

    def switch_on(self):
        for h in self.all[:4]:
            h.boot()
        start_units(self.all[:4])

    def set_up(self):
        key = os.urandom(256)
        for h in self.all:
            h.write("/etc/pacemaker/authkey", key, 0o644)
        self.switch_on()
        self.c.form()
        self.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                            configuration(RESOURCES, CONSTRAINTS, stonith_enabled="true"))
        self.wait_services()

    def stop_all(self):
        self.page.follow("Stop")
        expect(not any(self.services()), "these services still run: %s" % self.services())
        expect(not self.guest.running(), "the guest still runs")
        self.expect_no_fencing()
        for h in self.all[:4]:
            h.power_off()

    def wait_at_rest(self):
        self.c.wait_complete()
        self.c.wait_rest()
        self.expect_no_fencing()
        expect(not any(self.services()), "these services have started early: %s" % self.services())

    def start_all(self):
        def all_votes():
            return "Total votes:      3" in self.c.hosts[0].run("corosync-quorumtool", check=False).stdout

        self.switch_on()
        self.page.follow("Start", {"corosync-quorumtool": lambda: L.wait_until(all_votes, 60, "three votes"),
                                   "crm_mon": self.wait_at_rest})
        self.wait_services()
        self.expect_no_fencing()
        calls = [request[1] for request in self.a.machine_requests]
        expect(calls == ["start", "stop", "start"], "the guest's machine had the calls %s" % calls)

    def promoted(self):
        return [h.name for h in self.all
                if "Promoted" in h.run("cat", "/run/Stateful-db.state", check=False).stdout]

    def actions(self):
        """What any DC has requested for the services so far, other than monitors."""
        logs = "".join(h.out("cat", "/var/log/pacemaker/pacemaker.log") for h in self.c.hosts)
        return re.findall(r"Initiating \w+ operation ((?:db|vm|%s)\S*_(?:start|stop|promote|demote)_0)" %
                          "|".join(PLACES), logs)

    def promote_on_edge(self):
        self.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                            configuration(DATABASE, PROMOTED_ON_EDGE, stonith_enabled="true"))
        L.wait_until(lambda: self.promoted() == [self.edge.name], 60, "the promotion on the remote node")
        self.wait_services()

    def restart_pacemaker(self):
        def slow_remote_node():
            self.edge.sh("pid=$(pidof pacemaker-remoted); kill -STOP $pid; "
                         "systemd-run --on-active=4 --timer-property=AccuracySec=100ms kill -CONT $pid")

        def wait_online(pattern):
            L.wait_until(lambda: re.search(pattern, self.c.mon()), 120, self.c.mon)

        before = self.actions()
        for command in self.page.section("Restart Pacemaker while the services run"):
            if command.text == "crm_mon -1":
                wait_online(r"Online: \[ node1 node2 node3 \]")
            elif command.text.endswith("maintenance-mode=false"):
                slow_remote_node()
            elif command.text == "crm_mon -1A":
                wait_online(r"(?s)(?=.*RemoteOnline)(?=.*GuestOnline).*Promoted edge")
            self.page.type(command)
        self.wait_services()
        expect(before and self.actions() == before, "%s became %s" % (before, self.actions()))
        expect(self.promoted() == [self.edge.name], "promoted: %s" % self.promoted())
        expect(not re.search("maintenance|unmanaged", self.c.mon()), self.c.mon())
        self.expect_no_fencing()

    def steps(self):
        return [("a cluster node, a remote node and a guest node each run a service", self.set_up),
                ("the whole cluster stops", self.stop_all),
                ("it starts again, and fences nobody", self.start_all),
                ("an instance is promoted on the remote node", self.promote_on_edge),
                ("Pacemaker restarts on all nodes, and no service notices", self.restart_pacemaker)]


if __name__ == "__main__":
    labtest.main(WholeCluster)
