#!/usr/bin/env python3
# check: rest long-lab, 500 s
# check: rest debian13, 500 s: --debian13
"""The guide's recipes for sbd: each command in its order, on three nodes, on two with a quorum device, and on
a remote node. Each fencing in them resets the node that it names, and nothing else resets one (TAP)."""
import functools
import os

from lib import cibs
from lib.hosts import cluster, guide, labtest, sbd
from lib.hosts import lab as L
from lib.tap import expect

PAGE = "guide/sbd.md"
IN_THE_LAB = {**guide.NAMES, r"\bedge\b": "node4", "/dev/watchdog": "/dev/null",
              "/dev/disk/by-id/small-disk": sbd.DISK, "SBD_DELAY_START=yes": "SBD_DELAY_START=2"}
SETTINGS = "/etc/default/sbd"
DEVICE = "    device {\n model: net\n votes: 1\n net {\n host: %s.3\n algorithm: ffsplit\n tls: off\n }\n }\n"
INSTALL, WATCHDOG_ONLY = "Install sbd", "With a watchdog only"


class Site:
    """Its steps type these sections of the page."""
    what, stacks, members = "three nodes", ["ours+shells"] * 3, 3
    sections = [INSTALL, WATCHDOG_ONLY, "With a shared disk", "Test the disk"]

    def __init__(self, build):
        self.build, self.lab = build, None

    def boot(self, **corosync):
        self.lab = L.new_lab("t-guide-sbd", self.stacks, self.build)
        self.lab.cleanup.enter_context(sbd.shared_disk(self.lab))
        self.c = cluster.Cluster(self.lab)
        self.hosts = self.c.hosts
        self.one = self.hosts[0]
        L.configure_corosync(self.hosts[:self.members], **corosync)
        self.c.boot()
        self.c.hosts = self.hosts[:self.members]

    def start_stack(self, hosts):
        self.c.start_stack(hosts)
        self.c.wait_complete()

    def start(self):
        self.boot()
        self.start_stack(self.c.hosts)

    def fence(self, command):
        """The host is booted only when the command has ended, as with a real machine's self-test."""
        victim = self.c.by_name(command.split()[-1])
        self.c.wait_rest()
        sbd.prepare_self_fencing(victim)
        guide.type_at(self.one, command)
        expect(self.c.up_hosts() == [h for h in self.c.hosts if h is not victim],
               "only %s must be down; up are %s" % (victim.name, [h.name for h in self.c.up_hosts()]))
        victim.boot()
        self.start_stack([victim])

    def type(self, typed):
        command, output = guide.in_the_lab(typed.text, IN_THE_LAB), ""
        hosts = {"every node": self.c.hosts, "edge": self.hosts[-1:]}.get(typed.where, [self.one])
        if command.startswith("apt install sbd"):
            sbd.install(hosts)
        elif command.startswith("$EDITOR"):
            expect(command.split()[1] == SETTINGS, "sbd reads " + SETTINGS)
            for h in hosts:
                h.append(SETTINGS, guide.in_the_lab("\n".join(typed.lines), IN_THE_LAB) + "\n")
        elif command.startswith("stonith_admin --reboot"):
            self.fence(command)
        else:
            for h in hosts:
                output = guide.type_at(h, command)
                self.c.wait_complete()
        return output

    def follow(self, section):
        commands = [typed for typed in guide.commands(PAGE) if typed.section == section]
        expect(commands, "the page has no such section")
        outputs = [self.type(typed) for typed in commands]
        expect(all(h.running() for h in self.hosts), "a host was reset")
        self.check(section, outputs[-1])

    def check(self, section, output):
        """What must hold after a section, whose last command has printed that."""
        if section == self.sections[-1]:
            guide.expect_no_findings(self.c.hosts)

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def steps(self):
        typed = [(section, functools.partial(self.follow, section)) for section in self.sections]
        return [(self.what + ": " + name, step)
                for name, step in [("start", self.start), *typed, ("end", self.down)]]

    def report(self):
        return self.c.mon() if self.lab else ""


class WithQuorumDevice(Site):
    what, stacks, members = "two nodes", ["ours+shells"] * 3, 2
    sections = [INSTALL, "With a quorum device"]

    def start_stack(self, hosts):
        for h in hosts:
            h.run("systemctl", "start", "--no-block", "corosync-qdevice")
        super().start_stack(hosts)

    def start(self):
        self.boot(links=1, extra_quorum=DEVICE % L.NET[0])
        self.hosts[-1].run("systemd-run", "-p", "RuntimeDirectory=corosync-qnetd", "corosync-qnetd", "-f",
                           "-s", "off")
        self.start_stack(self.c.hosts)


class WithRemoteNode(Site):
    what, stacks = "a remote node", ["ours+shells"] * 4
    sections = [INSTALL, "On a remote node", WATCHDOG_ONLY, "Change the timeouts", "Turn sbd off"]

    def start(self):
        super().start()
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")       # it has no device yet
        key, edge = os.urandom(256), self.hosts[-1]
        for h in self.hosts:
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        edge.run("systemctl", "start", "pacemaker_remote")
        connection = cibs.primitive(edge.name, "ocf:pacemaker:remote")
        self.one.run("cibadmin", "-C", "-o", "resources", "-X", connection)
        self.c.wait_rest()

    def check(self, section, output):
        if section == "On a remote node":
            self.c.wait_rest()
            self.one.run("crm_attribute", "-n", "stonith-enabled", "-D")
        elif section == WATCHDOG_ONLY:
            sbd.wait_logged(self.hosts[-1], "Servant pcmk is healthy")
        elif section == "Change the timeouts":
            expect("value=10s" in output, output)
        elif section == "Turn sbd off":
            expect(not any(h.pids("sbd") for h in self.c.hosts), "sbd still runs")


def sites(args):
    kinds = (Site, WithQuorumDevice, WithRemoteNode)
    untyped = {typed.section for typed in guide.commands(PAGE)}.difference(*(kind.sections for kind in kinds))
    expect(not untyped, "no site types %s" % untyped)
    return [kind(args.build) for kind in kinds]


if __name__ == "__main__":
    labtest.main(sites)
