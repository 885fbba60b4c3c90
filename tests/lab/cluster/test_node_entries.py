#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Nodes whose entry, state, name or id changes while a service runs, and an instance that is promoted again.
Nothing may be fenced, stop or run twice. Upstream runs the steps that it gets right (TAP)."""
import re

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, configuration, device
from lib.tap import expect

CONF = "/etc/corosync/corosync.conf"
NO_DC = 114


class Entries:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def create(self):
        for earlier in list(L.MADE):
            earlier.down()
        self.site = Fenced([self.stack] * 3, self.build, "t-ent-" + self.stack[-4:])
        self.c = self.site.c
        self.busy, self.other, self.idle = self.c.hosts
        ticket = cibs.element("rsc_ticket", id="needs", rsc="dependent", ticket="site")
        self.site.start(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3") + LEDGER,
                        constraints=cibs.location("ledger", self.busy.name, 100), stonith_enabled="true",
                        dc_deadtime="5s", load_threshold="10000%")
        self.busy.run("crm_ticket", "-t", "site", "--grant", "--force")
        self.add(cibs.primitive("dependent", "ocf:pacemaker:Dummy"),
                 ticket + cibs.location("dependent", self.busy.name, 100))
        self.calls = self.last_calls()

    def add(self, resources, constraints=""):
        self.busy.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                      configuration(resources, constraints))
        self.c.wait_rest()

    def query(self, path):
        found = self.busy.run("cibadmin", "-Q", "-A", path, check=False)
        return found.stdout if found.returncode == 0 else ""

    def last_calls(self):
        starts = self.query(f"//node_state[@uname='{self.busy.name}']//lrm_rsc_op[@operation='start']"
                            "[starts-with(@id, 'ledger') or starts-with(@id, 'dependent')]")
        return sorted(re.findall(r'call-id="(\d+)"', starts))

    def undisturbed(self, names=None):
        self.c.wait_complete(names)
        L.wait_until(self.c.idle, 90, "an idle DC")
        expect(not self.site.a.requests, f"the switch was asked for {self.site.a.requests}")
        expect(len(self.calls) == 2 and self.last_calls() == self.calls, "a service has been stopped")
        self.site.one_writer()

    def deleted(self, section, element):
        self.other.run("cibadmin", "-D", "-o", section, "-X", f'<{element} uname="{self.busy.name}"/>')
        L.wait_until(lambda: self.query(f"//{element}[@uname='{self.busy.name}']") and self.last_calls(), 60,
                     "the repair")
        self.undisturbed()

    def spare_is_confirmed(self):
        self.busy.run("cibadmin", "-C", "-o", "nodes", "-X", '<node id="spare" uname="spare"/>')
        L.wait_until(lambda: "spare: UNCLEAN" in self.c.mon(self.busy) and self.c.idle(), 90, "its doubt")
        self.busy.run("stonith_admin", "--confirm", "spare")
        L.wait_until(lambda: self.query("//node_state[@id='spare'][@expected='down']"), 60, "its state")
        expect("UNCLEAN" not in self.c.mon(self.busy), self.c.mon(self.busy))
        self.busy.run("crm_node", "--force", "--remove", "spare")
        self.undisturbed()

    def removed_node_returns(self):
        self.idle.run("systemctl", "stop", "pacemaker")
        self.c.wait_complete([self.busy.name, self.other.name])
        self.busy.run("crm_node", "--force", "--remove", self.idle.name)
        L.wait_until(self.c.idle, 90, "an idle DC")
        self.idle.run("systemctl", "start", "pacemaker")
        self.undisturbed()

    def stop_idle(self):
        self.idle.run("systemctl", "stop", "pacemaker", "corosync")
        self.c.wait_complete([self.busy.name, self.other.name])

    def name_twice(self):
        self.stop_idle()
        right = self.idle.read(CONF)
        self.idle.write(CONF, right.replace("name: " + self.other.name, "name: " + self.busy.name))
        self.idle.run("systemctl", "start", "corosync")
        self.idle.run("systemctl", "start", "pacemaker", check=False)
        L.wait_until(lambda: not self.idle.pids("corosync"), 90, "the node to leave the ring")
        self.undisturbed([self.busy.name, self.other.name])
        self.idle.write(CONF, right)
        self.idle.run("systemctl", "stop", "pacemaker", "corosync")
        self.c.start_stack([self.idle])
        self.undisturbed()

    def new_id_apart(self):
        self.busy.run("crm_attribute", "-n", "dc-deadtime", "-v", "20s")
        self.stop_idle()
        whole = self.busy.read(CONF)
        without = re.sub(r"node \{[^}]*nodeid: 3\b[^}]*\}", "", whole)
        for text in (without, whole.replace("nodeid: 3", "nodeid: 8")):
            for h in self.c.hosts:
                h.write(CONF, text)
            self.busy.run("corosync-cfgtool", "-R")
        self.idle.part_from([self.busy, self.other])
        self.c.start_stack([self.idle])
        L.wait_until(lambda: self.idle.run("crm_node", "-l", check=False).returncode == 0, 60, "its start")
        early = self.idle.run("crmadmin", "-D", "-t", "1s", check=False)
        # [crmadmin-without-dc]
        expect(early.returncode == NO_DC, f"crmadmin -D: {early.returncode} {early.stdout} {early.stderr}")
        L.wait_until(lambda: "node_state" in self.idle.out("cibadmin", "-Q", "-o", "status"), 90,
                     "its own DC")
        self.idle.part_from([])
        self.undisturbed()
        former = self.query("//node_state[@id=3]")
        expect(not former, "the former id has a state: " + former)

    # [monitor-after-demote]
    def promoted_again(self):
        monitors = (cibs.op("db", "monitor", interval="2s", role="Promoted", **{"on-fail": "demote"}) +
                    cibs.op("db", "monitor", interval="3s", role="Unpromoted"))
        db = cibs.primitive("db", cibs.STATEFUL, {"state": "/run/db.state"}, ops=monitors)
        self.add(cibs.clone("dbs", db, promotable="true", clone_max="1"),
                 cibs.location("dbs", self.busy.name, 100))
        for count in (1, 2):
            L.wait_until(lambda: self.query("//lrm_rsc_op[@id='db_last_0'][@operation='promote'][@rc-code=0]")
                         and self.c.idle(), 60, "a promoted instance")
            self.busy.sh("echo Unpromoted >/run/db.state")
            failures = f"//nvpair[starts-with(@name, 'fail-count-db')][@value={count}]"
            L.wait_until(lambda path=failures: self.query(path), 60, f"failure {count} to be noticed")
        self.undisturbed()

    def steps(self):
        everywhere, new, own = ("ours", "debian", "debian13"), ("ours", "debian13"), ("ours",)
        steps = [("three nodes run two services", self.create, everywhere),
                 ("a deleted entry is written again", lambda: self.deleted("nodes", "node"), new),
                 ("a deleted state is written again", lambda: self.deleted("status", "node_state"), new),
                 ("a node whose id is no number is confirmed down", self.spare_is_confirmed, everywhere),
                 ("a removed node starts Pacemaker again", self.removed_node_returns, own),
                 ("a node that has one name twice leaves the ring", self.name_twice, new),
                 ("an instance that is promoted again is monitored again", self.promoted_again, own),
                 ("a node starts apart under a new id, and the ticket stays", self.new_id_apart, own)]
        return [(f"{self.stack}: {name}", step) for name, step, stacks in steps if self.stack in stacks]


if __name__ == "__main__":
    labtest.main(lambda args: [Entries(stack, args.build) for stack in ("ours", "debian", "debian13")])
