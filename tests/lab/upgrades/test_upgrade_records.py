#!/usr/bin/env python3
# check: rest long-lab, 180 s
"""Three nodes and a remote node of the previous release, with sbd as their only fencing, move to this version
as doc/guide/migration.md says. No node is reset, and the service on the remote node stops only for that
node's standby. Afterwards the old incidents are listed, and the old changes can be undone (TAP)."""
import xml.etree.ElementTree as ET

from lib import cibs, releases
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.sbd_cluster import SbdCluster
from lib.hosts.source import previous_build, with_earlier
from lib.tap import expect

# One for each member, since a node remembers only its last change
CHANGES = ["quorate stop stopped --yes", "quorate ban banned node1 --yes",
           "quorate export | sed s/before/after/ | quorate apply - --yes"]
# What a record says, as opposed to the words and sums that a release makes of it
RECORDED = {"change": ("at", "version", "user", "client", "origin"),
            "trouble": ("at", "kind", "node", "resource")}


def is_old(host):
    return "Quorate %s." % releases.previous().version in host.out("pacemakerd", "--version")


def history(host):
    root = ET.fromstring(host.out("quorate", "history", "--output-as=xml"))
    return {(tag, *map(found.get, names)) for tag, names in RECORDED.items() for found in root.iter(tag)
            if found.get("kind") != "hint"}


def failures(records):
    return {record for record in records if record[0] == "trouble" and record[2] == "failed"}


class Upgrade:
    def __init__(self, args):
        self.build = args.build
        self.s = SbdCluster("ours", previous_build(args), "t-records", outsider=True)
        self.boots = self.unchanged = self.recorded = None

    # ---- parts of the steps ----

    def settings(self):
        root = ET.fromstring(self.s.first.out("cibadmin", "-Q", "-o", "configuration"))
        return sorted((element.tag, sorted(element.items())) for part in ("resources", "constraints")
                      for element in root.find(part).iter())

    def fail_job(self):
        """Returns when the failure is in the history."""
        s, before = self.s, failures(history(self.s.first))
        for host in s.members:
            host.sh("rm -f /run/Dummy-job.state")
        L.wait_until(lambda: failures(history(s.first)) - before, 60, "the failure to be recorded")
        s.c.wait_rest()

    def move(self, host, units):
        s = self.s
        helper = s.others(host)[0]
        helper.run("crm_standby", "-v", "on", "-N", host.name)
        s.c.wait_rest()
        host.run("systemctl", "stop", *reversed(units))
        host.replace_stack(self.build)
        host.run("systemctl", "start", *units)
        L.wait_until(lambda: host.name + ": standby" in s.c.mon(host), 90, host.name + " to be back")
        s.c.wait_rest()
        helper.run("crm_standby", "-D", "-N", host.name)
        s.c.wait_rest()
        expect(not is_old(host), "it has the previous release")

    def is_unharmed(self, starts):
        s = self.s
        s.wait_writer([s.target.name])
        s.intact()
        expect(s.text("ledger").count("begin") == starts, "starts: %d" % s.text("ledger").count("begin"))
        expect([h.nspawn_pid() for h in s.hosts] == self.boots, "a node was reset")
        status = s.c.mon(s.first, "--include=fencing")
        expect("Fencing" not in status and "Failed" not in status, status)

    # ---- steps ----

    def begin(self):
        s, name = self.s, self.s.target.name
        s.form()
        for host in s.members:
            host.run("systemctl", "enable", "--now", "quorate-incidents")
        s.start_remote()
        # without it the scheduler would move services to balance the load
        s.first.run("crm_attribute", "-t", "rsc_defaults", "-n", "resource-stickiness", "-v", "1")
        s.serve(cibs.primitive(name, "ocf:pacemaker:remote", ops=cibs.op(name, "monitor", "10s")) +
                cibs.primitive("job", ops=cibs.op("job", "monitor", "3s")) +
                cibs.primitive("stopped") + cibs.primitive("banned") +
                cibs.primitive("edited", params={"fake": "before"}),
                cibs.ban("job", name))
        sbd.wait_logged(s.target, "Servant pcmk is healthy")
        self.boots = [h.nspawn_pid() for h in s.hosts]
        expect(all(map(is_old, s.hosts)), "the hosts run another release")

    def record(self):
        s = self.s
        self.fail_job()
        s.first.run("crm_resource", "--cleanup", "-r", "job")
        s.c.wait_rest()
        self.unchanged = self.settings()
        for host, command in zip(s.members, CHANGES):
            before = self.settings()
            host.sh(command)
            expect(self.settings() != before, "nothing was changed by " + command)
        self.recorded = {host.name: history(host) for host in s.members}
        for name, records in self.recorded.items():
            expect({record[0] for record in records} == set(RECORDED), "%s has only %s" % (name, records))

    def move_members(self):
        s = self.s
        dc = s.c.dc()
        for host in sorted(s.members, key=lambda member: member.name == dc):
            self.move(host, ["corosync", "pacemaker"])
            self.is_unharmed(starts=1)

    def move_remote_node(self):
        self.move(self.s.target, ["pacemaker_remote"])
        self.is_unharmed(starts=3)      # away, and back
        expect(self.s.target.pids("sbd"), "its sbd does not run")

    def history_is_kept(self):
        self.fail_job()
        self.s.first.run("crm_resource", "--cleanup", "-r", "job")
        self.s.c.wait_rest()
        for host in self.s.members:
            lost = self.recorded[host.name] - history(host)
            expect(not lost, "%s no longer lists %s" % (host.name, lost))

    def changes_are_undone(self):
        for host in self.s.members:
            host.run("quorate", "undo", "--yes")
        now = self.settings()
        expect(now == self.unchanged, "the configuration was\n%s\nand is\n%s" % (self.unchanged, now))
        self.is_unharmed(starts=3)

    def report(self):
        return self.s.c.report() + self.s.first.out("quorate", "history") + self.s.report()

    def steps(self):
        return [("three nodes and a remote node of the previous release serve", self.begin),
                ("it records a failure, and a change on each node", self.record),
                ("the nodes move, the DC last, and the remote node's service runs on", self.move_members),
                ("the remote node moves", self.move_remote_node),
                ("the history has a new failure, and what the previous release has recorded",
                 self.history_is_kept),
                ("quorate undo takes back the previous release's changes", self.changes_are_undone)]


if __name__ == "__main__":
    labtest.main(Upgrade, with_earlier(labtest.parser()))
