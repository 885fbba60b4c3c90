#!/usr/bin/env python3
"""The guide's recipe for sbd: each command in its order on three hosts, and each fencing in it resets the
node that it names (TAP)."""
import sys

from lib.hosts import cluster
from lib.hosts import guide
from lib.hosts import lab as L
from lib.hosts import mixes
from lib.hosts import sbd
from lib.tap import expect, run_steps

IN_THE_LAB = {**guide.NAMES, "/dev/watchdog": "/dev/null", "/dev/disk/by-id/shared": sbd.DISK}
SETTINGS = "/etc/default/sbd"


class Section:
    def __init__(self, lab):
        self.c = cluster.Cluster(lab)
        self.one = self.c.hosts[0]

    def start(self):
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()

    def fence(self, command):
        """The host is booted only when the command has ended, as with a real machine's self-test."""
        victim = self.c.by_name(command.split()[-1])
        self.c.wait_rest()
        guide.type_at(self.one, command)
        expect(self.c.up_hosts() == [h for h in self.c.hosts if h is not victim],
               "only %s must be down; up are %s" % (victim.name, [h.name for h in self.c.up_hosts()]))
        victim.boot()
        self.c.start_stack([victim])
        self.c.wait_complete()

    def type(self, typed):
        command = guide.in_the_lab(typed.text, IN_THE_LAB)
        if command == "apt install sbd":
            sbd.install(self.c.hosts)
        elif command.startswith("$EDITOR"):
            expect(command.split()[1] == SETTINGS, "sbd reads " + SETTINGS)
            added = guide.in_the_lab("\n".join(typed.lines), IN_THE_LAB)
            for h in self.c.hosts:
                h.write(SETTINGS, h.read(SETTINGS) + added + "\n")
        elif command.startswith("stonith_admin --reboot"):
            self.fence(command)
        else:
            for h in self.c.hosts if typed.where == "every node" else [self.one]:
                guide.type_at(h, command)
                self.c.wait_complete()

    def steps(self):
        return [("three hosts are a cluster", self.start)] + [
            (typed.text, lambda typed=typed: self.type(typed)) for typed in guide.commands("guide/sbd.md")
        ] + [("the check finds nothing", lambda: guide.expect_no_findings(self.c.hosts))]


def main():
    build = mixes.build_parser().parse_args().build
    lab = L.Lab("t-guide-sbd")
    lab.down()
    lab.create(["ours+shells"] * 3, build)
    try:
        with sbd.shared_disk(lab):
            section = Section(lab)
            return run_steps(section.steps(), lambda: section.c.mon() if section.c.up_hosts() else "")
    finally:
        lab.down()


if __name__ == "__main__":
    sys.exit(main())
